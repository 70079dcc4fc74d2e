// SPDX-License-Identifier: Apache-2.0
// A transactional processor throws, reports or logs each error that keeps it from committing.
#include <algorithm>
#include <atomic>
#include <kafka/transactional_processor.hpp>
#include <optional>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct failing_processor : group_cluster {
  failing_processor() : group_cluster(1) {
    cluster.create_topic("copy");
    cluster.append("t", 0, {{.value = "v"}});
    config.consumer.log = [this](log_level level, std::string_view line) {
      if (line.starts_with("the processor") && line.find("TxnOffsetCommit") != std::string_view::npos)
        logged.push_back(level);
    };
  }
  ~failing_processor() { finish(); }

  void reject(api_key key, broker_errc code) {
    cluster.control(key, [code](fake_request& request) { return request.fail(code); });
  }
  void launch(const transactional_processor::error_handler& on_error = {}) {
    finish();
    if (!copier) copier.emplace(config);
    has_ended = false;
    stop = {};
    runner = std::thread([this, on_error] {
      const auto copy = [](const record_view& record, transactional_output& output) {
        output.send({.topic = "copy", .value = record.value()});
      };
      copier->run(copy, thrown, stop.get_token(), on_error);
      has_ended = true;
    });
  }
  void finish() {
    stop.request_stop();
    if (runner.joinable()) runner.join();
  }
  [[nodiscard]] bool stalls_with(broker_errc code, std::chrono::seconds at_least) const {
    return until([&] {
      const std::vector<stall> stalls = copier->metrics().stalls;
      return stalls.size() == 1 && stalls[0].last_error == code && stalls[0].lasts >= at_least;
    });
  }
  void check_recovery() {
    cluster.remove_all_controls();
    if (has_ended) launch();
    REQUIRE(until([&] { return copier->counts().records == 1; }));
    CHECK(copier->metrics().stalls.empty());
    finish();
    CHECK(thrown == error());
  }

  transactional_processor_config config{.consumer = settings(),
                                        .producer = {.bootstrap_servers = cluster.bootstrap_servers(),
                                                     .transactional_id = "copier",
                                                     .log = [](log_level, std::string_view) {}},
                                        .topics = {"t"}};
  std::vector<log_level> logged;
  std::optional<transactional_processor> copier;
  error thrown;
  std::atomic<bool> has_ended = false;
  std::atomic<int> reports = 0;
  std::stop_source stop;
  std::thread runner;
};

TEST_CASE_METHOD(failing_processor, "a processor without on_error throws a permanent error, and can run again") {
  const auto rejected = GENERATE(std::pair(api_key::produce, broker_errc::topic_authorization_failed),
                                 std::pair(api_key::produce, broker_errc::message_too_large),
                                 std::pair(api_key::produce, broker_errc::invalid_record),
                                 std::pair(api_key::produce, broker_errc::record_list_too_large),
                                 std::pair(api_key::produce, broker_errc::invalid_timestamp),
                                 std::pair(api_key::produce, broker_errc::unsupported_compression_type),
                                 std::pair(api_key::produce, broker_errc::policy_violation),
                                 std::pair(api_key::txn_offset_commit, broker_errc::group_authorization_failed),
                                 std::pair(api_key::fetch, broker_errc::topic_authorization_failed));
  CAPTURE(to_string(rejected.first), static_cast<int>(rejected.second));
  reject(rejected.first, rejected.second);
  launch();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK(thrown == rejected.second);
  CHECK(copier->counts().aborted <= 1);
  check_recovery();
}

TEST_CASE_METHOD(failing_processor, "a processor without on_error throws if a partition has no offset to start at") {
  config.consumer.offset_reset = offset_reset::none;
  launch();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK(thrown == client_errc::no_such_offset);
}

TEST_CASE_METHOD(failing_processor, "a processor with on_error retries a permanent error, and shows a stall") {
  constexpr auto denied = broker_errc::topic_authorization_failed;
  reject(api_key::produce, denied);
  launch([this](const error&) { ++reports; });
  REQUIRE(stalls_with(denied, 3s));
  CHECK(reports > 1);
  check_recovery();
}

TEST_CASE_METHOD(failing_processor,
                 "a processor without on_error logs a transient error, and as an error if it lasts") {
  reject(api_key::txn_offset_commit, broker_errc::illegal_generation);
  launch();
  REQUIRE(stalls_with(broker_errc::illegal_generation, 11s));
  check_recovery();
  REQUIRE(logged.size() >= 2);
  CHECK(logged.size() < copier->counts().aborted);
  CHECK(logged[0] == log_level::warning);
  CHECK(logged[1] == log_level::error);
}

TEST_CASE_METHOD(failing_processor, "a processor logs a slow commit only if it lasts") {
  const std::chrono::seconds delay = GENERATE(3s, 15s);
  config.consumer.log = [this](log_level level, std::string_view line) {
    if (line.starts_with("the processor")) logged.push_back(level);
  };
  cluster.set_service_time(api_key::end_txn, delay);
  launch();
  check_recovery();
  CHECK(logged == std::vector<log_level>(delay == 3s ? 0 : 1, log_level::error));
}

TEST_CASE_METHOD(failing_processor, "an idle processor that cannot commit its first position shows a stall") {
  config.consumer.offset_reset = offset_reset::latest;
  reject(api_key::txn_offset_commit, broker_errc::group_authorization_failed);
  launch([](const error&) {});
  REQUIRE(stalls_with(broker_errc::group_authorization_failed, 3s));
  cluster.append("t", 0, {{.value = "new"}});
  check_recovery();
}

TEST_CASE_METHOD(failing_processor, "a processor's stall ends when the record that fails is gone") {
  reject(api_key::produce, broker_errc::invalid_record);
  launch([](const error&) {});
  REQUIRE(stalls_with(broker_errc::invalid_record, 1s));
  cluster.delete_records_before("t", 0, 1);
  CHECK(until([&] { return copier->metrics().stalls.empty(); }));
}

TEST_CASE_METHOD(failing_processor, "a stopped processor throws if its last commit is fenced or has no known outcome") {
  const broker_errc code =
      GENERATE(broker_errc::producer_fenced, broker_errc::invalid_producer_epoch, broker_errc::concurrent_transactions);
  config.batch_time_max = 20s;
  reject(api_key::end_txn, code);
  launch();
  REQUIRE(until([&] { return cluster.end_offset("copy", 0) == 1; }));
  finish();
  CHECK(thrown.code() == (is_retriable(code) ? make_error_code(client_errc::timed_out) : make_error_code(code)));
}

TEST_CASE_METHOD(failing_processor, "a stopped processor waits for its last commit only until stop_timeout") {
  config.batch_time_max = 20s;
  config.consumer.stop_timeout = 2s;
  reject(api_key::end_txn, broker_errc::concurrent_transactions);
  launch();
  REQUIRE(until([&] { return cluster.end_offset("copy", 0) == 1; }));
  const auto stopped_at = std::chrono::steady_clock::now();
  finish();
  CHECK(thrown == client_errc::timed_out);
  CHECK(std::chrono::steady_clock::now() - stopped_at < 2500ms);
}

TEST_CASE_METHOD(failing_processor, "a processor reports no error if its coordinator is busy for some seconds") {
  SECTION("a late response") {
    cluster.set_latency(GENERATE(api_key::init_producer_id, api_key::end_txn), 4s, 4s);
  }
  SECTION("rejections at the start") {
    const auto loading = [](fake_request& one) { return one.fail(broker_errc::coordinator_load_in_progress); };
    cluster.control(api_key::init_producer_id, loading, 6);
  }
  launch([this](const error&) { ++reports; });
  REQUIRE(until([&] { return copier->counts().records == 1; }));
  CHECK(reports == 0);
}

TEST_CASE_METHOD(failing_processor, "a processor reports a leader that fails its output within a few seconds") {
  SECTION("a rejection") {
    reject(api_key::produce, broker_errc::not_enough_replicas);
  }
  SECTION("a lost connection") {
    cluster.control(api_key::produce, [](fake_request& one) { return one.drop_connection(); });
  }
  launch([this](const error&) { ++reports; });
  CHECK(until([&] { return reports > 0; }, 5s));
  cluster.remove_all_controls();
  CHECK(until([&] { return copier->counts().records == 1; }));
}

TEST_CASE_METHOD(failing_processor, "a processor that waits for a slow coordinator starts no health checks") {
  const auto count = [&](api_key key) { return std::ranges::count(cluster.requests(), key, &recorded_request::key); };
  cluster.control(api_key::end_txn, [](fake_request& request) { return request.delay(5s); });
  launch();
  REQUIRE(until([&] { return copier->counts().records == 1; }));
  cluster.clear_requests();
  cluster.append("t", 0, {{.value = "next"}});
  REQUIRE(until([&] { return copier->counts().records == 2; }));
  CHECK(count(api_key::api_versions) == 0);
}

TEST_CASE_METHOD(failing_processor, "a processor reports a coordinator that becomes unavailable within a few seconds") {
  reject(api_key::end_txn, GENERATE(broker_errc::coordinator_not_available, broker_errc::not_coordinator));
  launch([this](const error&) { ++reports; });
  CHECK(until([&] { return reports > 0; }, 5s));
  cluster.remove_all_controls();
  CHECK(until([&] { return copier->counts().records == 1; }));
}

TEST_CASE_METHOD(failing_processor, "a processor reports a silent coordinator after ten seconds") {
  cluster.set_latency(GENERATE(api_key::init_producer_id, api_key::end_txn), 15s, 15s);
  launch([this](const error& failure) { reports += failure == client_errc::timed_out ? 1 : 0; });
  CHECK_FALSE(until([&] { return reports > 0; }, 9s));
  CHECK(until([&] { return reports > 0; }, 3s));
  CHECK(until([&] { return copier->counts().records == 1; }));
}

TEST_CASE_METHOD(failing_processor, "a processor aborts a transaction whose offsets are not accepted for 30 seconds") {
  reject(api_key::txn_offset_commit, broker_errc::coordinator_load_in_progress);
  launch();
  REQUIRE(test::wait_until([&] { return copier->counts().aborted == 1; }, 45s));
  check_recovery();
}

TEST_CASE_METHOD(failing_processor, "a processor throws for an invalid output, and for a send outside its handler") {
  std::optional<transactional_output> kept;
  copier.emplace(config).run(
      [&](const record_view&, transactional_output& output) { kept.emplace(output).send({.topic = ""}); }, thrown);
  CHECK(thrown == client_errc::invalid_argument);
  kept.value().send({.topic = "copy"}, thrown);
  CHECK(thrown == client_errc::invalid_state);
}

TEST_CASE_METHOD(failing_processor, "a processor whose first login is rejected throws") {
  constexpr auto sasl = security_protocol::sasl_plaintext;
  const fake_cluster guarded({.security = {.protocol = sasl, .users = {{"alice", "sesame"}}}});
  config.producer.bootstrap_servers = guarded.bootstrap_servers();
  config.producer.connection.security = {.protocol = sasl, .mechanism = "PLAIN", .username = "alice", .password = "no"};
  launch();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK(thrown == client_errc::authentication_failed);
}

TEST_CASE_METHOD(failing_processor, "a processor with a new producer reads nothing until it knows where to continue") {
  const auto fail = [this](fake_request& commit) {
    reject(api_key::offset_fetch, broker_errc::coordinator_load_in_progress);
    cluster.append("t", 0, {{.value = "next"}});
    return commit.fail(broker_errc::unsupported_for_message_format);
  };
  cluster.control(api_key::end_txn, fail, 1);
  launch([this](const error&) { ++reports; });
  CHECK(until([&] { return reports >= 4; }));
  cluster.remove_all_controls();
  CHECK(until([&] { return copier->counts().records == 2; }));
}

TEST_CASE_METHOD(failing_processor, "a processor without on_error or a reset policy throws if its input is truncated") {
  launch();
  check_recovery();
  REQUIRE_FALSE(copier->close());
  cluster.elect_uncleanly("t", 0, 1, 0);
  cluster.append("t", 0, std::vector<fake_record>(2));
  config.consumer.offset_reset = offset_reset::none;
  copier.reset();
  launch();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK(thrown == client_errc::log_truncated);
}

TEST_CASE_METHOD(failing_processor, "a processor whose instance is fenced throws from every run") {
  reject(api_key::join_group, broker_errc::fenced_instance_id);
  config.consumer.group_protocol = group_protocol::classic;
  for (int run = 0; run < 2; ++run) {
    launch();
    REQUIRE(until([&] { return has_ended.load(); }));
    CHECK(thrown == broker_errc::fenced_instance_id);
  }
}

TEST_CASE_METHOD(failing_processor, "a processor with an uncommitted first position") {
  config.consumer.offset_reset = offset_reset::latest;
  reject(api_key::txn_offset_commit, broker_errc::illegal_generation);
  launch([this](const error& why) { reports += why.cause() == "t-0 was deleted" ? 1 : 0; });
  REQUIRE(until([&] { return copier->counts().aborted > 0; }));
  SECTION("closes within its timeout") {
    finish();
    reject(api_key::end_txn, broker_errc::concurrent_transactions);
    const auto before = std::chrono::steady_clock::now();
    (void)copier->close(1s);
    CHECK(std::chrono::steady_clock::now() - before < 20s);
  }
  SECTION("reports the deletion of its topic") {
    cluster.delete_topic("t");
    cluster.remove_all_controls();
    CHECK(until([&] { return reports > 0; }));
  }
}

}  // namespace
}  // namespace kafka
