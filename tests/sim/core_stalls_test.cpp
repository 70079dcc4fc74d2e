// SPDX-License-Identifier: Apache-2.0
// Who waits in vain says so once, with the partition and the last answer, whatever the brokers answer. Who only has
// nothing to do says nothing. Through the whole pure client against the fake cluster, in virtual time.
#include <algorithm>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using test::consumer_fixture;
using strings = std::vector<std::string>;

/// One record in t-0, and what the user hears of it.
class waiting_reader : public consumer_fixture {
 public:
  explicit waiting_reader(consumer_config settings = {}) : consumer_fixture(std::move(settings)) {
    create_topic("t");
    write("t", {"a"});
  }
  std::vector<error> heard(std::chrono::milliseconds time) {
    client.run_for(time);
    values_received();
    std::vector<error> out = std::exchange(failures, {});
    for (const outage& one : client.take(&actions::outages)) {
      if (one.why) out.push_back(one.why);
    }
    return out;
  }
  /// The stalls that the metrics show last.
  std::vector<stall> stalls() {
    const auto reported = client.take(&actions::stalls);
    return reported.empty() ? std::vector<stall>() : reported.back();
  }
  void check_reported_once(const std::string& cause) {
    const std::vector<error> reported = heard(10s);
    REQUIRE(reported.size() == 1);
    CHECK_THAT(reported[0].message(), Contains("t-0") && Contains(cause));
    const std::vector<stall> now = stalls();
    REQUIRE(now.size() == 1);
    CHECK(now[0].partition == topic_partition{"t", 0});
    CHECK(now[0].lasts >= 8s);
    CHECK_THAT(now[0].last_error.message(), Contains(cause));
    CHECK(heard(2min).empty());
    cluster.remove_all_controls();
    CHECK(run_until_received(1, 40s));
    CHECK(heard(2s).empty());
    CHECK(stalls().empty());
  }
};

fake::control_function failing(broker_errc code) {
  return [code](fake::call&) { return fake_verdict{fake_verdict::kind::fail, code, {}}; };
}
fake::verdict unanswered(fake::call&) {
  return fake_verdict{fake_verdict::kind::swallow, {}, {}};
}
/// Brokers that answer Fetch without an error, and yet bring nothing.
fake::verdict without_partitions(fake::call&) {
  return fake::verdict::edited<protocol::fetch_response>([](auto& response) { response.responses.clear(); });
}
fake::verdict of_another_partition(fake::call&) {
  return fake::verdict::edited<protocol::fetch_response>([](auto& response) {
    for (auto& topic : response.responses) {
      for (auto& one : topic.partitions) one.partition_index = 7;
    }
  });
}
fake::verdict without_records(fake::call&) {
  return fake::verdict::edited<protocol::fetch_response>([](auto& response) {
    for (auto& topic : response.responses) {
      for (auto& one : topic.partitions) one.records.reset();
    }
  });
}

TEST_CASE_METHOD(waiting_reader, "a stalled partition is reported once within ten seconds and appears in the metrics") {
  struct {
    api_key key;
    fake::control_function answer;
    std::string cause;
  } cases[] = {
      {api_key::fetch, failing(broker_errc::not_leader_or_follower), "NOT_LEADER_OR_FOLLOWER"},
      {api_key::fetch, failing(broker_errc::fenced_leader_epoch), "FENCED_LEADER_EPOCH"},
      {api_key::fetch, failing(broker_errc::unknown_server_error), "UNKNOWN_SERVER_ERROR"},
      {api_key::fetch, unanswered, "Fetch to 127.0.0.1:9092 (id 1) has received no response"},
      {api_key::fetch, without_partitions, "Fetch to 127.0.0.1:9092 (id 1): the response omits this partition"},
      {api_key::fetch, of_another_partition, "Fetch to 127.0.0.1:9092 (id 1): the response omits this partition"},
      {api_key::fetch, without_records, "returns no records from offset 0, although the end offset is 1"},
      {api_key::list_offsets, failing(broker_errc::not_leader_or_follower), "ListOffsets to 127.0.0.1:9092"},
      {api_key::list_offsets, unanswered, "ListOffsets to 127.0.0.1:9092"},
  };
  auto& chosen = cases[GENERATE(range(0, 9))];
  INFO(chosen.cause);
  cluster.control(chosen.key, chosen.answer);
  assign("t", position::oldest());
  check_reported_once(chosen.cause);
}

TEST_CASE("a partition that waits for an open transaction is reported as stalled") {
  consumer_config settings;
  settings.read_committed = true;
  waiting_reader self(settings);
  self.cluster.control(api_key::fetch, [](fake::call&) {
    return fake::verdict::edited<protocol::fetch_response>([](auto& response) {
      for (auto& topic : response.responses) {
        for (auto& one : topic.partitions) {
          one.last_stable_offset = 0;
          one.records.reset();
        }
      }
    });
  });
  self.assign("t", position::oldest());
  self.check_reported_once("waiting for an open transaction that begins at offset 0");
}

TEST_CASE("a partition that waits for an open transaction is reported while other partitions fill the responses") {
  consumer_config settings;
  settings.read_committed = true;
  settings.fetch_bytes_max = settings.partition_fetch_bytes_max = 1000;
  waiting_reader self(settings);
  self.create_topic("busy");
  const uuid waiting = self.cluster.state().find_topic("t")->id;
  self.cluster.control(api_key::fetch, [waiting](fake::call&) {
    return fake::verdict::edited<protocol::fetch_response>([waiting](auto& response) {
      for (auto& topic : response.responses) {
        for (auto& one : topic.partitions) {
          if (topic.topic_id != waiting) continue;
          one.last_stable_offset = 0;
          one.records.reset();
        }
      }
    });
  });
  const std::uint64_t version = ++self.version;
  self.client.post(event::partitions_assigned{
      {{{"busy", 0}, position::oldest(), version}, {{"t", 0}, position::oldest(), version}}});
  std::vector<error> reported;
  for (int times = 0; times != 100 && reported.empty(); ++times) {
    self.write("busy", {"b"});
    reported = self.heard(100ms);
  }
  REQUIRE(reported.size() == 1);
  CHECK_THAT(reported[0].message(), Contains("t-0") && Contains("waiting for an open transaction"));
}

TEST_CASE_METHOD(waiting_reader, "partitions that are stalled for the same reason are reported together") {
  create_topic("many", 8);
  cluster.control(api_key::fetch, failing(broker_errc::not_leader_or_follower));
  std::vector<fetch_machine::assigned> all;
  all.reserve(8);
  for (std::int32_t index = 0; index < 8; ++index) all.push_back({{"many", index}, position::at(0), ++version});
  client.post(event::partitions_assigned{all});
  const std::vector<error> reported = heard(11s);
  REQUIRE(reported.size() == 1);
  CHECK_THAT(reported[0].message(), Contains("many-0, many-1, many-2, many-3, many-4 and more"));
}

TEST_CASE_METHOD(waiting_reader, "a client with nothing to do is not stalled") {
  create_topic("quiet");
  SECTION("a topic without new records") {
    assign("t", position::oldest());
    REQUIRE(run_until_received(1));
  }
  SECTION("a topic that was always empty") {
    assign("quiet", position::newest());
  }
  SECTION("a paused partition") {
    assign("t", position::oldest());
    client.post(event::partitions_paused{{{"t", 0}}, true});
  }
  CHECK(heard(5min).empty());
  CHECK(stalls().empty());
}

TEST_CASE("a consumer is not stalled if the application does not poll its records") {
  consumer_config settings;
  settings.prefetch_bytes_max = 1;
  waiting_reader self(settings);
  self.keep = true;
  self.assign("t", position::oldest());
  REQUIRE(self.run_until_received(1));
  self.write("t", {"b"});
  CHECK(self.heard(1min).empty());
}

TEST_CASE_METHOD(waiting_reader, "a stall that is caused by throttling is reported with that cause") {
  cluster.control(api_key::fetch, [](fake::call&) {
    return fake::verdict::edited<protocol::fetch_response>([](auto& response) {
      response.throttle_time_ms = 30'000;
      for (auto& topic : response.responses) {
        for (auto& one : topic.partitions) one.records.reset();
      }
    });
  });
  assign("t", position::oldest());
  const std::vector<error> reported = heard(11s);
  REQUIRE(reported.size() == 1);
  CHECK_THAT(reported[0].message(), Contains("is throttling this client"));
}

TEST_CASE_METHOD(waiting_reader, "a corrupt log is reported immediately, and reading resumes once it is repaired") {
  cluster.control(api_key::fetch, failing(broker_errc::corrupt_message));
  assign("t", position::oldest());
  const std::vector<error> reported = heard(30s);
  REQUIRE(reported.size() == 1);
  CHECK(reported[0] == client_errc::corrupt_batch);
  CHECK_THAT(reported[0].message(), Contains("t-0") && Contains("CORRUPT_MESSAGE"));
  cluster.remove_all_controls();
  CHECK(run_until_received(1, 5s));
}

TEST_CASE_METHOD(waiting_reader, "a transient unknown broker error is only logged") {
  const api_key key = GENERATE(api_key::fetch, api_key::list_offsets);
  cluster.control(key, failing(broker_errc::unknown_server_error), 2);
  assign("t", position::oldest());
  REQUIRE(run_until_received(1, 5s));
  CHECK(heard(20s).empty());
  CHECK(std::any_of(client.log().begin(), client.log().end(), [](const std::string& line) {
    return line.find("fetch of t-0 failed and will be retried: UNKNOWN_SERVER_ERROR") != std::string::npos;
  }));
}

TEST_CASE_METHOD(waiting_reader, "an unanswered Metadata request after quick rejections is retried promptly") {
  cluster.control(api_key::metadata, [count = 0](fake::call&) mutable -> fake::verdict {
    ++count;
    if (count <= 3) return fake_verdict{fake_verdict::kind::fail, broker_errc::leader_not_available, {}};
    if (count == 4) return fake_verdict{fake_verdict::kind::swallow, {}, {}};
    return {};
  });
  assign("t", position::oldest());
  CHECK(run_until_received(1, 8s));
}

TEST_CASE("a missing topic is reported again when it is assigned again") {
  waiting_reader self;
  for (int round = 0; round < 3; ++round) {
    self.assign("missing", position::oldest());
    const std::vector<error> reported = self.heard(20s);
    REQUIRE(reported.size() == 1);
    CHECK(reported[0] == broker_errc::unknown_topic_or_partition);
  }
}

TEST_CASE("stalled unsent records appear in the metrics and the log") {
  test::producer_fixture self;
  self.create_topic("t");
  self.cluster.control(api_key::produce, failing(broker_errc::not_enough_replicas));
  self.send("t", "a");
  self.client.run_for(10s);
  const auto reported = self.client.take(&actions::stalls);
  REQUIRE_FALSE(reported.empty());
  REQUIRE(reported.back().size() == 1);
  CHECK(reported.back()[0].last_error == broker_errc::not_enough_replicas);
  const auto tells = [](const std::string& line) {
    return line.find("no progress in t-0") != std::string::npos &&
           line.find("NOT_ENOUGH_REPLICAS") != std::string::npos;
  };
  CHECK(std::count_if(self.client.log().begin(), self.client.log().end(), tells) == 1);
  self.cluster.remove_all_controls();
  REQUIRE(self.run_until_completed(1, 5s));
  self.client.run_for(2s);
  CHECK(self.client.take(&actions::stalls).back().empty());
}

TEST_CASE("a producer's stall lasts while its records expire, and ends with an acknowledgement") {
  const bool is_silent = GENERATE(false, true);
  const bool waits_for_each = GENERATE(false, true);
  producer_config config;
  config.idempotence = GENERATE(idempotence::off, producer_config().idempotence);
  config.connection.request_timeout = 5s;
  config.delivery_timeout = 6370ms;
  CAPTURE(is_silent, waits_for_each, config.idempotence);
  test::producer_fixture self(config);
  self.create_topic("t");
  self.cluster.control(api_key::produce, is_silent ? unanswered : failing(broker_errc::not_enough_replicas));
  auto send = [&, sent = std::size_t{0}](std::chrono::milliseconds time) mutable {
    for (; time > 0ms; time -= 10ms) {
      if (!waits_for_each || self.completed().size() == sent) {
        self.send("t", "a", 0, waits_for_each);
        ++sent;
      }
      self.client.run_for(10ms);
    }
  };
  const auto count_lines = [&](const std::string& part) {
    return std::ranges::count_if(self.client.log(), [&](const auto& line) { return line.find(part) != line.npos; });
  };
  send(3s);
  (void)self.client.take(&actions::stalls);
  send(40s);
  const auto reported = self.client.take(&actions::stalls);
  REQUIRE(reported.size() >= 39);
  for (const std::vector<stall>& check : reported) {
    REQUIRE(check.size() == 1);
    if (!is_silent) CHECK(check[0].last_error == broker_errc::not_enough_replicas);
  }
  CHECK(reported.back()[0].lasts >= 40s);
  CHECK(count_lines("no progress in t-0") == 1);
  CHECK(count_lines("making progress again") == 0);
  self.cluster.remove_all_controls();
  send(10s);
  CHECK(self.client.take(&actions::stalls).back().empty());
  CHECK(count_lines("making progress again") == 1);
}

TEST_CASE("a producer's stall lasts while its records run out of retries") {
  producer_config config;
  config.idempotence = idempotence::off;
  config.retries = 2;
  test::producer_fixture self(config);
  self.create_topic("t");
  self.cluster.control(api_key::produce, failing(broker_errc::not_enough_replicas));
  for (int sent = 0; sent < 2000; ++sent) {
    self.send("t", "a");
    self.client.run_for(10ms);
  }
  REQUIRE_FALSE(self.completed().empty());
  const auto reported = self.client.take(&actions::stalls);
  REQUIRE_FALSE(reported.empty());
  REQUIRE(reported.back().size() == 1);
  CHECK(reported.back()[0].lasts >= 15s);
}

TEST_CASE("a producer's stall does not continue with a record that follows a pause or a purge") {
  test::producer_fixture self;
  self.create_topic("t");
  self.cluster.control(api_key::produce, failing(broker_errc::not_enough_replicas));
  self.send("t", "a");
  if (GENERATE(false, true)) {
    self.client.run_for(130s);
  } else {
    self.client.run_for(20500ms);
    self.discard(purge::all);
  }
  REQUIRE(self.completed().size() == 1);
  self.send("t", "b", 0, true);
  self.client.run_for(3s);
  const std::vector<stall> latest = self.client.take(&actions::stalls).back();
  REQUIRE(latest.size() == 1);
  CHECK(latest[0].lasts <= 3s);
}

TEST_CASE("a producer's stall continues if a purge leaves its oldest record waiting") {
  test::producer_fixture self;
  self.create_topic("t");
  self.cluster.control(api_key::produce, [](auto&) { return fake_verdict{fake_verdict::kind::swallow, {}, {}}; });
  self.send("t", "in flight");
  self.client.run_for(5s);
  self.send("t", "queued", 0, true);
  self.client.run_for(100ms);
  self.discard(purge::queued);
  REQUIRE(self.completed().size() == 1);
  self.client.run_for(3s);
  const std::vector<stall> latest = self.client.take(&actions::stalls).back();
  REQUIRE(latest.size() == 1);
  CHECK(latest[0].lasts >= 6s);
}

}  // namespace
}  // namespace kafka::client
