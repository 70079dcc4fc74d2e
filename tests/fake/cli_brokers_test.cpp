// SPDX-License-Identifier: Apache-2.0
// Commands of kafka-cli, run inside the test, while a broker of the embedded cluster is stopped or refuses something.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <future>
#include <memory>
#include <sstream>
#include <thread>
#include <utility>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/diagnosis.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "cli/commands/admin/replication_throttle.hpp"
#include "cli/options.hpp"
#include "support/captured_errors.hpp"
#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "unit/cli/pipes_and_signals.hpp"

namespace kafka::cli {
namespace {

struct temporary_file {
  [[nodiscard]] int descriptor() const { return fileno(file.get()); }
  [[nodiscard]] std::string text() const { return folder.read("written"); }
  scratch_folder folder;
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{std::fopen(folder.at("written").c_str(), "wb"), std::fclose};
};

/// Topic t has partition 0, with three records, on node 1 and partition 1 on node 2.
struct two_brokers : test::blocked_signals {
  explicit two_brokers(const fake_security& security = {}) : cluster{{.nodes = 2, .security = security}} {
    cluster.create_topic("t", 2);
    cluster.set_replicas("t", 0, {1});
    cluster.set_replicas("t", 1, {2});
    cluster.append("t", 0, {{.value = "a"}, {.value = "b"}, {.value = "c"}});
  }

  /// Returns what the command wrote to standard output. `failure` is what it threw.
  std::string run(std::vector<std::string> words) {
    words.insert(words.end(), {"-b", cluster.bootstrap_servers()});
    const request wanted = parse_command_line(words);
    REQUIRE(wanted.run);
    const temporary_file written;
    output out(written.descriptor());
    interrupts interrupted;
    context work{out, interrupted};
    failure = {};
    try {
      wanted.run(work);
    } catch (const error& thrown) {
      failure = thrown;
    }
    out.flush();
    return written.text();
  }

  std::atomic<int> requests{0};  // outlives the cluster, where a request may arrive after a command has ended
  fake_cluster cluster;
  error failure;
};

/// Standard error, while this exists.
struct captured_errors {
  captured_errors() { ::dup2(file.descriptor(), error_descriptor); }
  captured_errors(const captured_errors&) = delete;
  captured_errors& operator=(const captured_errors&) = delete;
  ~captured_errors() {
    ::dup2(before, error_descriptor);
    ::close(before);
  }
  const int before = ::dup(error_descriptor);
  const temporary_file file;
};

struct read_by_group : two_brokers {
  read_by_group() {
    cluster.set_coordinator("g", 1);
    run({"groups", "reset-offsets", "g", "-t", "t", "--to-earliest", "--yes"});
    REQUIRE_FALSE(failure);
  }
};

/// Clients must log in again twice a second.
struct with_logins : two_brokers {
  with_logins()
      : two_brokers({.protocol = security_protocol::sasl_plaintext,
                     .mechanisms = {"PLAIN"},
                     .users = {{"alice", secret("one")}},
                     .session_lifetime = std::chrono::milliseconds(500)}) {}
};

/// Topic t has one record, which an open transaction may follow.
struct distant_transaction : two_brokers {
  distant_transaction() {
    cluster = fake_cluster({.delay = std::chrono::milliseconds(100)});
    cluster.create_topic("t", 1);
    cluster.append("t", 0, {{.value = "a"}});
  }
  producer open() {
    producer writer({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "load"});
    writer.init_transactions();
    writer.begin();
    writer.send("t", "", "b");
    return writer;
  }
  /// Sets `said`.
  std::string consume(std::vector<std::string> words) {
    words.insert(words.begin(), {"consume", "t"});
    std::string printed;
    said = test::errors_of([&] { printed = run(words); });
    return printed;
  }

  std::string said;
};

std::vector<std::vector<std::string>> ways_to_end() {
  return {{"-e"},
          {"-o", ":end"},
          {"-o", "@0:2099-01-01"},
          {"--idle-timeout", "1s"},
          {"-e", "-g", "g"},
          {"-e", "-g", "g", "-X", "group.protocol=consumer"},
          {"-e", "-g", "g", "-p", "0"},
          {"--idle-timeout", "1s", "-g", "g"}};
}

TEST_CASE_METHOD(distant_transaction, "consume waits for the records that an open transaction hides") {
  const std::vector<std::string> way = GENERATE(from_range(ways_to_end()));
  const bool commits = GENERATE(false, true);
  CAPTURE(way, commits);
  producer writer = open();
  cluster.append("t", 0, {{.value = "c"}});
  std::promise<void> fetched;
  std::jthread ending([&, begun = fetched.get_future()] {
    begun.wait();
    commits ? writer.commit() : writer.abort();
  });
  cluster.control(api_key::fetch, [&](fake_request& one) {
    if (++requests == 8) fetched.set_value();
    return one.pass();
  });
  CHECK(consume(way) == (commits ? "a\nb\nc\n" : "a\nc\n"));
  cluster.remove_all_controls();
  if (requests < 8) fetched.set_value();
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(distant_transaction, "consume fails if an open transaction outlasts the timeout, and names it") {
  std::vector<std::string> way = GENERATE(from_range(ways_to_end()));
  if (GENERATE(false, true)) way.insert(way.end(), {"--timeout", "7"});
  CAPTURE(way);
  const producer writer = open();
  CHECK(consume(way) == "a\n");
  CHECK(failure == client_errc::timed_out);
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("stopped before an open transaction in t:0"));
  CHECK_THAT(said, Catch::Matchers::Contains("offset 1 for transaction load"));
  if (std::ranges::count(way, "-g") > 0) CHECK(cluster.committed_offset("g", "t", 0) == 1);
}

TEST_CASE_METHOD(distant_transaction, "a share group is not idle while an open transaction hides records") {
  run({"configs", "set", "group:s", "share.auto.offset.reset=earliest", "share.isolation.level=read_committed"});
  producer writer = open();
  cluster.append("t", 0, {{.value = "c"}});
  const std::vector<std::string> way{"--share-group", "s", "--idle-timeout", "1s"};
  CHECK(consume(way) == "a\n");
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("stopped before an open transaction in t:0"));
  std::promise<void> waited;
  std::jthread ending([&, begun = waited.get_future()] {
    begun.wait();
    writer.abort();
  });
  cluster.control(api_key::list_offsets, [&](fake_request& one) {
    if (++requests == 4) waited.set_value();
    return one.pass();
  });
  CHECK(consume(way) == "c\n");
  cluster.remove_all_controls();
  if (requests < 4) waited.set_value();
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(distant_transaction, "consume counts the last records back from an open transaction, and names it") {
  using words = std::vector<std::string>;
  const words way = GENERATE(words{"--last", "1"}, words{"--last", "1", "--grep", "[a-z]"}, words{"-o", "-1", "-e"},
                             words{"-o", "-1", "-e", "-g", "g", "-p", "0"});
  CAPTURE(way);
  cluster.append("t", 0, {{.value = "z"}});
  const producer writer = open();
  cluster.append("t", 0, {{.value = "c"}});
  const auto began = std::chrono::steady_clock::now();
  CHECK(consume(way) == "z\n");
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(9));
  CHECK_FALSE(failure);
  CHECK_THAT(said, Catch::Matchers::Contains("warning: stopped before an open transaction in t:0"));
  CHECK_THAT(said, Catch::Matchers::Contains("offset 2 for transaction load"));
}

TEST_CASE_METHOD(distant_transaction, "consume finds the last records behind transaction markers, without a warning") {
  producer writer = open();
  writer.commit();
  for (int count = 0; count < 3; ++count) {
    writer.begin();
    writer.send("t", "", "aborted");
    writer.abort();
  }
  CHECK(consume({"--last", "2"}) == "a\nb\n");
  CHECK(consume({"-o", "-1", "-e"}) == "b\n");
  CHECK_THAT(said, !Catch::Matchers::Contains("warning"));
}

TEST_CASE_METHOD(distant_transaction, "consume prints the sorted records before it fails at an open transaction") {
  const producer writer = open();
  CHECK(consume({"-e", "--sort-by-time"}) == "a\n");
  CHECK(failure == client_errc::timed_out);
}

TEST_CASE_METHOD(distant_transaction, "an open transaction after a range of time causes only a warning") {
  cluster.create_topic("times", 1);
  cluster.append("times", 0, {{.timestamp = 1'600'000'000'000, .value = "in"}});
  cluster.append("times", 0, {{.timestamp = 1'700'000'000'000, .value = "after"}});
  producer writer = open();
  writer.send("times", "", "hidden");
  std::string printed;
  said = test::errors_of([&] { printed = run({"consume", "times", "-o", "@2020-01-01:2021-01-01"}); });
  CHECK(printed == "in\n");
  CHECK_FALSE(failure);
  CHECK_THAT(said, Catch::Matchers::Contains("warning: stopped before an open transaction in times:0"));
}

TEST_CASE_METHOD(distant_transaction, "a transaction marker does not end a range of time") {
  cluster.create_topic("times", 1);
  producer writer({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "job"});
  writer.init_transactions();
  const auto send = [&writer](const char* value) {
    writer.begin();
    writer.send({.topic = "times", .value = value, .timestamp = 1'600'000'000'000});
  };
  for (const char* value : {"a", "b"}) {
    send(value);
    writer.commit();
  }
  CHECK(run({"consume", "times", "-o", "@2020-01-01:2021-01-01", "--assume-ordered"}) == "a\nb\n");
  CHECK_FALSE(failure);
  send("hidden");
  CHECK(run({"consume", "times", "-o", "@2020-01-01:2021-01-01"}) == "a\nb\n");
  CHECK(failure == client_errc::timed_out);
}

TEST_CASE_METHOD(distant_transaction,
                 "consume skips the first records where it can, before it fails at a transaction") {
  cluster.create_topic("long", 1);
  cluster.append("long", 0, {{.value = "1"}, {.value = "2"}, {.value = "3"}});
  const producer writer = open();
  CHECK(consume({"long", "-o", "+2", "-e"}) == "3\n");
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("an open transaction hides"));
}

TEST_CASE_METHOD(two_brokers, "produce raises the limit of its new topic before it sends an old record") {
  std::atomic<bool> is_raised = false;
  cluster.control(api_key::incremental_alter_configs, [&is_raised](fake_request& one) {
    is_raised = true;
    return one.pass();
  });
  cluster.control(api_key::produce, [&](fake_request& one) {
    if (!is_raised) ++requests;
    return one.pass();
  });
  const scratch_folder folder;
  run({"produce", "new", "--json", "-q", folder.write("input", R"({"value":"d","timestamp":1000})")});
  cluster.remove_all_controls();
  CHECK_FALSE(failure);
  CHECK(is_raised);
  CHECK(requests == 0);
}

TEST_CASE_METHOD(two_brokers, "a range of time says what is left to scan, and --assume-ordered leaves that out") {
  cluster.create_topic("times", 1);
  cluster.append("times", 0, {{.timestamp = 1'600'000'000'000, .value = "in"}});
  for (int count = 0; count < 30; ++count) cluster.append("times", 0, {{.timestamp = 1'700'000'000'000, .value = "-"}});
  cluster.append("times", 0, {{.timestamp = 1'600'000'000'000, .value = "late"}});
  cluster.control(api_key::fetch, [this](fake_request& one) {
    ++requests;
    return one.delay(std::chrono::milliseconds(200));
  });
  std::vector<std::string> words{
      "consume", "times", "-o", "@2020-01-01:2021-01-01", "-X", "max.partition.fetch.bytes=1"};
  std::string printed;
  const std::string said = test::errors_of([&] { printed = run(words); });
  CHECK(printed == "in\nlate\n");
  CHECK_THAT(said, Catch::Matchers::Contains("offsets left to scan") && Catch::Matchers::Contains("--assume-ordered"));

  requests = 0;
  words.emplace_back("--assume-ordered");
  CHECK(run(words) == "in\n");
  CHECK_FALSE(failure);
  CHECK(requests < 5);
}

TEST_CASE_METHOD(distant_transaction, "an open transaction fails --duration only if it outlasts the timeout") {
  const producer writer = open();
  CHECK(consume({"--duration", "5s"}) == "a\n");
  CHECK_FALSE(failure);
  CHECK(consume({"--duration", "20s"}) == "a\n");
  CHECK(failure == client_errc::timed_out);
}

TEST_CASE_METHOD(distant_transaction, "an open transaction holds up no command that does not need its records") {
  const producer writer = open();
  CHECK(consume({"-e", "-X", "isolation.level=read_uncommitted"}) == "a\nb\n");
  CHECK(consume({"-e", "-g", "g", "-X", "isolation.level=read_uncommitted"}) == "a\nb\n");
  CHECK(consume({"-o", ":1"}) == "a\n");
  CHECK_FALSE(failure);
  CHECK(consume({"-e", "-o", "newest"}).empty());
  CHECK_FALSE(failure);
  CHECK_THAT(run({"topics", "analyze", "t", "--json"}), Catch::Matchers::Contains(R"("records":2,)"));
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(distant_transaction, "consume soon ends at an open transaction whose coordinator does not respond") {
  const producer writer = open();
  cluster.control(api_key::list_transactions, [](fake_request& one) { return one.swallow(); });
  const auto began = std::chrono::steady_clock::now();
  CHECK(consume({"-e", "--timeout", "30"}) == "a\n");
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(40));
  CHECK_THAT(said, Catch::Matchers::Contains("offset 1 for an open transaction of producer"));
}

TEST_CASE_METHOD(two_brokers, "consume -e reads on if compaction has replaced an unread record by a later one") {
  const bool is_compacted = GENERATE(true, false);
  cluster.create_topic("keyed", 1);
  if (is_compacted) run({"configs", "set", "keyed", "cleanup.policy=compact"});
  for (const char* key : {"a", "b"}) cluster.append("keyed", 0, {{.key = key, .value = "old"}});
  cluster.control(api_key::fetch, [this](fake_request& one) {
    if (requests++ > 0) return one.pass();
    for (const char* key : {"a", "c"}) cluster.append("keyed", 0, {{.key = key, .value = "new"}});
    cluster.compact("keyed", 0);
    return one.pass();
  });
  // The gap does not matter if the topic is no longer compacted.
  CHECK(run({"consume", "keyed", "-e", "-f", "%k=%s "}) == (is_compacted ? "b=old a=new c=new " : "b=old "));
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(two_brokers, "consume -e does not take transaction markers and aborted records for compaction") {
  cluster.create_topic("keyed", 1);
  if (GENERATE(true, false)) {
    run({"configs", "set", "keyed", "cleanup.policy=compact"});
  } else {
    cluster.control(api_key::describe_configs,
                    [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  }
  producer writer({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "job"});
  writer.init_transactions();
  for (const std::string key : {"a", "aborted", "b"}) {
    writer.begin();
    writer.send("keyed", key, "old");
    if (key == "aborted") {
      writer.abort();
    } else {
      writer.commit();
    }
  }
  cluster.control(api_key::fetch, [this](fake_request& one) {
    if (requests++ == 0) cluster.append("keyed", 0, {{.key = "c", .value = "new"}});
    return one.pass();
  });
  CHECK(run({"consume", "keyed", "-e", "-f", "%k=%s "}) == "a=old b=old ");
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(two_brokers, "consume -e reads on if compaction has removed a record from the middle of a batch") {
  cluster.create_topic("keyed", 1);
  run({"configs", "set", "keyed", "cleanup.policy=compact"});
  cluster.append("keyed", 0,
                 {{.key = "a", .value = "old"}, {.key = "b", .value = "old"}, {.key = "c", .value = "old"}});
  cluster.control(api_key::fetch, [this](fake_request& one) {
    if (requests++ > 0) return one.pass();
    for (const char* key : {"b", "d"}) cluster.append("keyed", 0, {{.key = key, .value = "new"}});
    cluster.compact("keyed", 0);
    return one.pass();
  });
  CHECK(run({"consume", "keyed", "-e", "-f", "%k=%s "}) == "a=old c=old b=new d=new ");
}

TEST_CASE_METHOD(two_brokers, "consume -e fails if compaction stays ahead of it") {
  cluster.create_topic("keyed", 1);
  run({"configs", "set", "keyed", "cleanup.policy=compact"});
  cluster.append("keyed", 0, {{.key = "hot", .value = "v"}});
  cluster.control(api_key::fetch, [this](fake_request& one) {
    for (int count = 0; count < 2; ++count) {
      cluster.append("keyed", 0, {{.key = "hot", .value = "v"}});
      cluster.append("keyed", 0, {{.key = std::to_string(++requests), .value = "v"}});
    }
    cluster.compact("keyed", 0);
    return one.delay(std::chrono::milliseconds(200));
  });
  run({"consume", "keyed", "-e", "-X", "max.partition.fetch.bytes=1"});
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("keys of keyed:0 may be missing"));
}

TEST_CASE_METHOD(two_brokers, "groups lag --time looks up the starts of all shortened logs together") {
  constexpr int partitions = 40;
  cluster.create_topic("wide", partitions);
  for (int each = 0; each < partitions; ++each) cluster.append("wide", each, {{.value = "a"}, {.value = "b"}});
  run({"groups", "reset-offsets", "g", "-t", "wide", "--to-earliest", "--yes"});
  run({"records", "delete", "wide", "--before", "1", "--yes"});
  cluster.control(api_key::list_offsets, [this](fake_request& one) {
    ++requests;
    return one.pass();
  });
  CHECK(std::ranges::count(run({"groups", "lag", "g", "--time"}), '\n') == partitions);
  CHECK_FALSE(failure);
  CHECK(requests < partitions / 2);
}

TEST_CASE_METHOD(two_brokers, "groups lag --time reads on in the other partitions if one leader does not respond") {
  constexpr int groups = 12;
  cluster.append("t", 1, {{.value = "z"}});
  for (int group = 0; group < groups; ++group) {
    cluster.append("t", 0, {{.value = std::string(20'000, '.')}});
    run({"groups", "reset-offsets", "g" + std::to_string(group), "-t", "t:0", "--to-offset", std::to_string(group + 3),
         "--yes"});
  }
  run({"groups", "reset-offsets", "other", "-t", "t:1", "--to-earliest", "--yes"});
  cluster.control(api_key::fetch, [](fake_request& one) {
    return one.node() == 2 ? one.swallow() : one.delay(std::chrono::milliseconds(900));
  });
  std::istringstream rows(run({"groups", "lag", "--time", "--timeout", "2"}));
  CHECK(failure == client_errc::timed_out);
  int times = 0;
  for (std::string row; std::getline(rows, row);) {
    const bool is_healthy = row.find("\tt\t0\t") != std::string::npos;
    if (is_healthy && !row.ends_with('-')) ++times;
  }
  CHECK(times == groups);
}

TEST_CASE_METHOD(two_brokers, "produce of a file without timestamps looks up no settings") {
  cluster.control(api_key::describe_configs, [this](fake_request& one) {
    ++requests;
    return one.pass();
  });
  const scratch_folder folder;
  run({"produce", "t", "--json", "-p", "1", "-q", folder.write("input", R"({"value":"d"})")});
  CHECK_FALSE(failure);
  CHECK(cluster.records("t", 1).size() == 1);
  CHECK(requests == 0);
}

TEST_CASE_METHOD(two_brokers, "consume with automatic commits fails if its last commit does") {
  cluster.control(api_key::offset_commit, [](fake_request& one) { return one.swallow(); });
  CHECK(run({"consume", "t", "-e", "-X", "group.id=g"}) == "a\nb\nc\n");
  CHECK(failure == client_errc::timed_out);
}

TEST_CASE_METHOD(two_brokers, "the reset policy automatic starts a group at the oldest record, and others at the end") {
  std::vector<std::string> words{"consume", "t", "-p", "0", "-o", "9", "-e", "-X", "auto.offset.reset=automatic"};
  CHECK(run(words).empty());
  words.insert(words.end(), {"-g", "g"});
  CHECK(run(words) == "a\nb\nc\n");
  CHECK(run({"consume", "t", "-g", "member", "-e", "-X", "auto.offset.reset=automatic"}) == "a\nb\nc\n");
}

TEST_CASE_METHOD(two_brokers, "produce does not announce an abort if the outcome of its commit is unknown") {
  cluster.control(api_key::end_txn,
                  [](fake_request& request) { return request.apply_then_fail(broker_errc::invalid_config); });
  const scratch_folder folder;
  run({"produce", "t", folder.write("input", "d\n"), "--transactional-id", "load", "-q"});
  REQUIRE(failure == broker_errc::invalid_config);
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("it is not known whether the transaction was committed"));
  CHECK_THAT(failure.message(), !Catch::Matchers::Contains("abort"));
}

TEST_CASE_METHOD(with_logins, "consuming in a group reports a rejected login that follows an outage") {
  const captured_errors reported;
  const auto has_said = [&](const char* text) { return reported.file.text().find(text) != std::string::npos; };
  bool has_fetched = false;
  cluster.control(api_key::fetch, [&](fake_request& one) { return has_fetched = true, one.drop_connection(); }, 1);
  cluster.control(api_key::sasl_authenticate, [&](fake_request& one) {
    if (!has_fetched) return one.pass();
    if (!has_said("unreachable")) return one.drop_connection();
    return has_said("authentication_failed") ? one.pass() : one.fail(broker_errc::sasl_authentication_failed);
  });
  CHECK(run({"consume", "t", "-g", "g", "-n", "3", "--duration", "40s", "-X", "auto.offset.reset=earliest", "-X",
             "security.protocol=SASL_PLAINTEXT", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=alice", "-X",
             "sasl.password=one"}) == "a\nb\nc\n");
  cluster.remove_all_controls();
}

TEST_CASE_METHOD(with_logins, "consuming ends if logins are rejected for longer than their limit") {
  cluster.control(
      api_key::fetch, [this](fake_request& one) { return cluster.reject_logins(std::chrono::hours(1)), one.pass(); },
      1);
  std::vector<std::string> words{"consume", "t",
                                 "-X",      "security.protocol=SASL_PLAINTEXT",
                                 "-X",      "sasl.mechanism=PLAIN",
                                 "-X",      "sasl.username=alice",
                                 "-X",      "sasl.password=one",
                                 "-X"};
  words.push_back(std::string("rejected.login.timeout.ms=") + GENERATE("0", "3000"));
  if (GENERATE(false, true)) words.insert(words.end(), {"-g", "g"});
  const captured_errors reported;
  run(words);
  CHECK(failure == client_errc::authentication_failed);
}

TEST_CASE_METHOD(two_brokers, "consuming given partitions in a group ends if their topic is recreated") {
  const auto recreate = [this](fake_request& one) {
    cluster.delete_topic("t");
    cluster.create_topic("t", 2);
    return one.pass();
  };
  cluster.control(api_key::offset_commit, recreate, 1);
  run({"consume", "t", "-g", "g", "-p", "0", "-o", "0", "--duration", "20s"});
  CHECK(failure == client_errc::topic_recreated);
}

TEST_CASE_METHOD(with_logins, "consuming in a group continues after rejected logins, which are not called an outage") {
  cluster.set_coordinator("g", 1);
  // How many logins are still to be rejected; empty before the first fetch.
  const auto left = std::make_shared<std::optional<int>>();
  cluster.control(api_key::fetch, [left](fake_request& one) {
    *left = left->value_or(3);
    return one.pass();
  });
  cluster.control(api_key::sasl_authenticate, [this, left](fake_request& one) {
    if (left->value_or(0) == 0) return one.pass();
    if (--**left == 0) cluster.append("t", 0, {{.value = "d"}});
    return one.fail(broker_errc::sasl_authentication_failed);
  });
  const captured_errors reported;
  CHECK(run({"consume", "t", "-g", "g", "-n", "4", "-X", "auto.offset.reset=earliest", "-X",
             "security.protocol=SASL_PLAINTEXT", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=alice", "-X",
             "sasl.password=one"}) == "a\nb\nc\nd\n");
  CHECK(failure == error());
  CHECK_THAT(reported.file.text(), !Catch::Matchers::Contains("unreachable"));
}

TEST_CASE_METHOD(read_by_group, "consume outlasts the rejected commit of a revoked partition only if it can rejoin") {
  const auto code = GENERATE(broker_errc::fenced_member_epoch, broker_errc::topic_authorization_failed);
  // A rebalance begins while the commit of the first record times out, so the next commit is the listener's.
  enum class step : std::uint8_t { reading, committing, rejoined };
  const auto now = std::make_shared<step>(step::reading);
  const captured_errors reported;
  cluster.control(api_key::heartbeat, [now](fake_request& one) {
    return *now == step::committing ? one.fail(broker_errc::rebalance_in_progress) : one.pass();
  });
  cluster.control(api_key::join_group, [now](fake_request& one) {
    if (*now == step::committing) *now = step::rejoined;
    return one.pass();
  });
  const auto failing = cluster.control(api_key::offset_commit, [now, code, &reported](fake_request& one) {
    if (*now == step::rejoined || one.body_json().find("\"committedOffset\":1") == std::string::npos) return one.pass();
    *now = step::committing;
    const bool has_timed_out = reported.file.text().find("commit failed") != std::string::npos;
    return one.fail(has_timed_out ? code : broker_errc::coordinator_load_in_progress);
  });
  const std::string printed = run({"consume", "t", "-g", "g", "-n", "4", "-X", "heartbeat.interval.ms=50"});
  cluster.remove_control(failing);
  const bool rejoins = code == broker_errc::fenced_member_epoch;
  CHECK(printed == (rejoins ? "a\na\nb\nc\n" : "a\n"));
  CHECK((rejoins ? !failure : failure == code));
  CHECK(cluster.committed_offset("g", "t", 0) == (rejoins ? 3 : 0));
}

TEST_CASE_METHOD(read_by_group, "a sum of lags is not known while one of them is not") {
  CHECK(run({"groups", "lag", "g", "-s"}) == "g\t3\n");
  CHECK(run({"groups", "lag", "g", "--by-topic"}) == "g\tt\t3\n");
  cluster.control(api_key::list_offsets, [](fake_request& asked) {
    return asked.node() == 2 ? asked.fail(broker_errc::topic_authorization_failed) : asked.pass();
  });
  CHECK(run({"groups", "lag", "g", "-s"}) == "g\t-\n");
  CHECK(run({"groups", "lag", "g", "--by-topic"}) == "g\tt\t-\n");
  CHECK(failure == broker_errc::topic_authorization_failed);
  CHECK(run({"groups", "lag", "g", "-s", "--json"}) == "{\"group\":\"g\",\"lag\":null}\n");
}

TEST_CASE_METHOD(read_by_group, "the lag is not known if the committed offset is beyond the end") {
  run({"groups", "reset-offsets", "g", "-t", "t", "--to-latest", "--yes"});
  CHECK(run({"groups", "lag", "g", "-s"}) == "g\t0\n");
  cluster.elect_uncleanly("t", 0, 1, 0);
  cluster.append("t", 0, {{.value = "new"}});
  CHECK(run({"groups", "lag", "g", "-s"}) == "g\t-\n");
  CHECK(run({"groups", "lag", "g", "--lag", ">0"}) == "g\tt\t0\t3\t1\t-\t-\t-\t-\n");
}

TEST_CASE_METHOD(read_by_group, "consume warns if the offset of its group is beyond the end of the log") {
  run({"groups", "reset-offsets", "g", "-t", "t", "--to-latest", "--yes"});
  cluster.elect_uncleanly("t", 0, 1, 0);
  cluster.append("t", 0, {{.value = "new"}});
  const captured_errors reported;
  CHECK(run({"consume", "t", "-g", "g", "-n", "1"}) == "new\n");
  CHECK_THAT(reported.file.text(),
             Catch::Matchers::Contains("warning: t-0: the group's offset 3 is not in the log, which was truncated or "
                                       "belongs to a recreated topic; continuing at offset 0\n"));
}

TEST_CASE_METHOD(read_by_group, "consume does not commit a reset position if it cannot look up what was deleted") {
  run({"records", "delete", "t:0", "--before", "1", "--yes"});
  REQUIRE_FALSE(failure);
  cluster.control(api_key::list_offsets, [](fake_request& one) {
    const bool wants_oldest = one.body_json().find("\"timestamp\":-2") != std::string::npos;
    return wants_oldest ? one.fail(broker_errc::topic_authorization_failed) : one.pass();
  });
  CHECK(run({"consume", "t", "-g", "g", "-o", "newest", "-n", "1"}).empty());
  CHECK(failure == broker_errc::topic_authorization_failed);
  CHECK(cluster.committed_offset("g", "t", 0) == 0);
}

TEST_CASE_METHOD(read_by_group, "with a topic that cannot be described, a sum of lags is unknown only if it is 0") {
  const std::string total = GENERATE("3", "-");
  if (total == "-") run({"groups", "reset-offsets", "g", "-t", "t", "--to-latest", "--yes"});
  cluster.cap_version(api_key::metadata, 12);  // later versions would fail as a whole
  // The topics are described right after the offsets are fetched.
  const auto describes = std::make_shared<bool>(false);
  cluster.control(api_key::offset_fetch, [describes](fake_request& asked) {
    *describes = true;
    return asked.pass();
  });
  cluster.control(api_key::metadata, [describes](fake_request& asked) {
    return std::exchange(*describes, false) ? asked.fail(broker_errc::topic_authorization_failed) : asked.pass();
  });
  CHECK(run({"groups", "lag", "g", "-s"}) == "g\t" + total + "\n");
  CHECK(run({"groups", "lag", "g", "--by-topic"}) == "g\tt\t" + total + "\n");
}

TEST_CASE_METHOD(read_by_group, "a partition without a leader does not hide the lag of the others") {
  cluster.stop_node(2);
  CHECK(run({"groups", "lag", "g"}) == "g\tt\t0\t0\t3\t3\t-\t-\t-\ng\tt\t1\t0\t-\t-\t-\t-\t-\n");
  CHECK(failure == broker_errc::leader_not_available);
}

TEST_CASE_METHOD(two_brokers, "a partition without a leader does not hide the offsets of the others") {
  cluster.stop_node(2);
  CHECK(run({"offsets", "t"}) == "t\t0\t0\t3\n");
  CHECK(failure == broker_errc::leader_not_available);
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("topic t, partition 1"));
}

TEST_CASE_METHOD(two_brokers, "consume -e prints the available records and then names the partition without a leader") {
  cluster.stop_node(2);
  const bool as_member = GENERATE(false, true);
  std::vector<std::string> words = {"consume", "t", "-e", "--timeout", "2"};
  if (as_member) {
    cluster.set_coordinator("g", 1);
    words.insert(words.end(), {"-g", "g"});
  }
  CHECK(run(words) == "a\nb\nc\n");
  CHECK(failure == broker_errc::leader_not_available);
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("t-1"));
}

TEST_CASE_METHOD(two_brokers, "a partition that gets a leader while the others are printed is read, too") {
  cluster.append("t", 1, {{.value = "d"}});
  cluster.stop_node(2);
  bool is_started = false;
  cluster.control(api_key::fetch, [&](fake_request& one) {
    if (!std::exchange(is_started, true)) cluster.start_node(2);
    return one.pass();
  });
  CHECK(run({"consume", "t", "-e"}) == "a\nb\nc\nd\n");
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(two_brokers, "a command that makes no progress fails after --timeout and reports the cause") {
  SECTION("reading") {
    cluster.control(api_key::fetch, [](fake_request& one) { return one.fail(broker_errc::fenced_leader_epoch); });
    CHECK(run({"consume", "t", "--timeout", "2"}).empty());
    CHECK(failure == broker_errc::fenced_leader_epoch);
    CHECK_THAT(failure.what(), Catch::Matchers::Contains("no progress for 2.0 s: t-"));
  }
  SECTION("joining a group") {
    cluster.control(api_key::join_group,
                    [](fake_request& one) { return one.fail(broker_errc::rebalance_in_progress); });
    CHECK(run({"consume", "t", "-g", "billing", "--timeout", "2"}).empty());
    CHECK(failure == broker_errc::rebalance_in_progress);
    CHECK_THAT(failure.what(), Catch::Matchers::Contains("no progress for 2.0 s: group billing"));
  }
}

TEST_CASE_METHOD(two_brokers, "commands report a broker that takes seconds as slow, and finish") {
  const auto [api, words] = GENERATE(table<api_key, std::vector<std::string>>(
      {{api_key::produce, {"produce", "t", "-p", "0", "-v", "d"}},
       {api_key::produce, {"verifiable-producer", "--topic", "t", "--max-messages", "1"}},
       {api_key::fetch, {"consume", "t", "--count", "3"}}}));
  cluster.control(api, [](fake_request& one) { return one.delay(std::chrono::seconds(5)); });
  const captured_errors reported;
  CHECK_FALSE(run(words).empty());
  CHECK_FALSE(failure);
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains(words[0] + ": brokers are slow"));
  CHECK_THAT(reported.file.text(), !Catch::Matchers::Contains("unreachable"));
}

TEST_CASE_METHOD(two_brokers, "consume -g -e leaves at the ends if their lookup takes more than a second") {
  const std::chrono::milliseconds delay(GENERATE(1100, 3000));
  cluster.control(api_key::list_offsets, [delay](fake_request& one) { return one.delay(delay); });
  const captured_errors reported;
  const auto began = std::chrono::steady_clock::now();
  CHECK(run({"consume", "t", "-g", "g", "-e", "--duration", "120s"}) == "a\nb\nc\n");
  CHECK_FALSE(failure);
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(60));
}

TEST_CASE_METHOD(two_brokers, "consume -g -e keeps printing a backlog while the lookups of the ends time out") {
  using clock = std::chrono::steady_clock;
  for (int count = 0; count < 200; ++count) cluster.append("t", 0, {{.value = "d"}});
  cluster.control(api_key::list_offsets,
                  [](fake_request& one) { return one.node() == 2 ? one.delay(std::chrono::seconds(20)) : one.pass(); });
  cluster.control(api_key::fetch, [](fake_request& one) { return one.delay(std::chrono::milliseconds(200)); });
  std::vector<clock::time_point> commits;
  cluster.control(api_key::offset_commit, [&commits](fake_request& one) {
    commits.push_back(clock::now());
    return one.pass();
  });
  const captured_errors reported;
  run({"consume", "t", "-g", "g", "-e", "-n", "200", "-X", "max.partition.fetch.bytes=1"});
  cluster.remove_all_controls();
  CHECK_FALSE(failure);
  REQUIRE(commits.size() > 10);
  const auto is_pause = [](clock::time_point one, clock::time_point next) {
    return next - one > std::chrono::seconds(3);
  };
  CHECK(std::ranges::adjacent_find(commits, is_pause) == commits.end());
}

TEST_CASE_METHOD(two_brokers, "produce gives up on a slow broker at --timeout, and the error calls it slow") {
  cluster.control(api_key::produce, [](fake_request& one) { return one.delay(std::chrono::minutes(1)); });
  const std::string request_timeout = GENERATE("request.timeout.ms=60000", "request.timeout.ms=1000");
  run({"produce", "t", "-v", "d", "--timeout", "4", "-X", request_timeout});
  CHECK(failure == client_errc::timed_out);
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("no progress for 4.0 s: brokers are slow"));
}

TEST_CASE_METHOD(two_brokers, "produce reports throttling, and waits out a pause that is longer than --timeout") {
  cluster.throttle(api_key::produce, std::chrono::seconds(5));
  // The second record is not read before the first has been acknowledged.
  const scratch_folder folder;
  const std::string line = std::string(300'000, 'x') + '\n';
  folder.write("lines", line + "last\n");
  const captured_errors reported;
  run({"produce", "t", "-p", "1", folder.at("lines"), "--timeout", "4"});
  CHECK_FALSE(failure);
  CHECK(cluster.end_offset("t", 1) == 2);
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("produce: throttled by brokers"));
  CHECK_THAT(reported.file.text(), !Catch::Matchers::Contains("unreachable"));
}

TEST_CASE_METHOD(two_brokers, "consume waits out a pause of a quota that is longer than --timeout") {
  // The first response has one record, and is the only one that is throttled.
  cluster.create_topic("u", 1);
  cluster.append("u", 0, {{.value = "a"}});
  cluster.append("u", 0, {{.value = "b"}});
  cluster.throttle(api_key::fetch, std::chrono::seconds(6));
  int fetches = 0;
  cluster.control(api_key::fetch, [&](fake_request& one) {
    if (++fetches == 2) cluster.throttle(api_key::fetch, {});
    return one.pass();
  });
  const captured_errors reported;
  CHECK(run({"consume", "u", "-e", "-g", "g", "-X", "max.partition.fetch.bytes=1", "--timeout", "4"}) == "a\nb\n");
  CHECK_FALSE(failure);
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("consume: throttled by brokers"));
}

/// The share group s reads from the beginning of each partition.
struct read_by_share_group : two_brokers {
  read_by_share_group() {
    run({"configs", "set", "group:s", "share.auto.offset.reset=earliest"});
    REQUIRE_FALSE(failure);
  }
};

TEST_CASE_METHOD(read_by_share_group, "consume --share-group reports a slow broker, and finishes") {
  cluster.set_service_time(api_key::share_fetch, std::chrono::seconds(2), 1);
  const captured_errors reported;
  CHECK(run({"consume", "t", "--share-group", "s", "-n", "3"}) == "a\nb\nc\n");
  CHECK_FALSE(failure);
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("consume: brokers are slow"));
}

TEST_CASE_METHOD(read_by_share_group, "consume --share-group stops waiting for a slow broker after --timeout") {
  cluster.set_service_time(api_key::share_fetch, std::chrono::minutes(1));
  run({"consume", "t", "--share-group", "s", "--timeout", "5"});
  CHECK(failure == client_errc::timed_out);
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("no progress for 5.0 s"));
}

TEST_CASE_METHOD(two_brokers, "consume reports a response that takes long to arrive as a slow link, not as an error") {
  cluster.create_topic("u", 1);
  const std::string value(1'200'000, 'x');
  cluster.append("u", 0, {{.value = value}});
  cluster.set_bandwidth(100'000);
  const captured_errors reported;
  CHECK(run({"consume", "u", "-n", "1"}).size() == value.size() + 1);
  CHECK_FALSE(failure);
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("consume: brokers are slow"));
  CHECK_THAT(reported.file.text(), !Catch::Matchers::Contains("error"));
}

TEST_CASE_METHOD(two_brokers, "partitions that lack a leader or a replica are found among all topics") {
  CHECK(run({"topics", "describe", "--under-replicated"}).empty());
  cluster.create_topic("u", 2);
  cluster.set_replicas("u", 0, {1, 2});
  cluster.set_replicas("u", 1, {1});
  cluster.stop_node(2);
  CHECK_THAT(run({"topics", "describe", "--under-replicated"}),
             Catch::Matchers::Matches("t\t1\t-1\t2\t2?\t-\t-\nu\t0\t1\t1,2\t1\t0\t0\n"));
}

TEST_CASE_METHOD(read_by_group, "an internal topic that lacks a replica is found, too") {
  cluster.set_replicas("__consumer_offsets", 0, {1, 2});
  cluster.set_in_sync("__consumer_offsets", 0, {cluster.leader("__consumer_offsets", 0)});
  for (const char* pattern : {"", ".*"}) {
    std::vector<std::string> words{"topics", "describe", "--under-replicated"};
    if (*pattern != '\0') words.insert(words.end(), {"--pattern", pattern});
    CHECK_THAT(run(words), Catch::Matchers::StartsWith("__consumer_offsets\t0\t"));
  }
}

TEST_CASE_METHOD(two_brokers, "cluster describe shows the quorum leader as controller, or unknown without permission") {
  const captured_errors reported;
  CHECK_THAT(run({"cluster", "describe", "--json"}), Catch::Matchers::Contains("\"controller\":1,\"brokers\""));
  cluster.control(api_key::describe_quorum,
                  [](fake_request& one) { return one.fail(broker_errc::cluster_authorization_failed); });
  CHECK_THAT(run({"cluster", "describe"}), Catch::Matchers::StartsWith("1\t127.0.0.1:"));
  CHECK_FALSE(failure);
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("controller unknown: this user is not authorized"));
  CHECK_THAT(run({"cluster", "describe", "--json"}),
             Catch::Matchers::Contains("\"controller\":null,\"controller_failure\":\"CLUSTER_AUTHORIZATION_FAILED"));
  // With ZooKeeper, there is no quorum, and brokers know the controller.
  cluster.cap_version(api_key::describe_quorum, -1);
  CHECK_THAT(run({"cluster", "describe", "--json"}), Catch::Matchers::Contains("\"controller\":1,\"brokers\""));
}

TEST_CASE_METHOD(two_brokers, "cluster describe names a broker that is down, before Kafka 4.0 by its replicas") {
  const captured_errors reported;
  CHECK_THAT(run({"cluster", "describe", "--json"}), Catch::Matchers::Contains(R"("down_brokers":[])"));
  cluster.stop_node(2);
  CHECK(run({"cluster", "describe"}) == "1\t127.0.0.1:" + std::to_string(cluster.port(1)) + "\t-\n");
  CHECK_FALSE(failure);
  CHECK_THAT(reported.file.text(),
             Catch::Matchers::Contains("broker 2 is registered at 127.0.0.1:" + std::to_string(cluster.port(2))));
  CHECK_THAT(run({"cluster", "describe", "--json"}), Catch::Matchers::Contains(R"("down_brokers":[{"id":2,"host")"));
  for (const int version : {1, -1}) {
    cluster.cap_version(api_key::describe_cluster, static_cast<std::int16_t>(version));
    CHECK_THAT(run({"cluster", "describe", "--json"}), Catch::Matchers::Contains(R"("down_brokers":[{"id":2}])"));
  }
}

TEST_CASE_METHOD(two_brokers, "unthrottle names a broker that fails or is down, and changes the others") {
  const captured_errors reported;
  run({"configs", "set", "broker:1", "leader.replication.throttled.rate=5"});
  cluster.control(api_key::describe_configs, [](fake_request& one) {
    return one.node() == 2 ? one.fail(broker_errc::cluster_authorization_failed) : one.pass();
  });
  run({"reassign", "unthrottle"});
  CHECK(failure == broker_errc::cluster_authorization_failed);
  CHECK_THAT(reported.file.text() + failure.message(), Catch::Matchers::Contains("broker 2 may keep its throttle"));
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("removed the throttle from broker 1"));
  cluster.stop_node(2);
  run({"reassign", "unthrottle"});
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("broker 2 is down and keeps any throttle"));
}

TEST_CASE_METHOD(two_brokers, "cancelled moves fail only for a throttle that is known to remain") {
  const captured_errors reported;
  const bool is_known = GENERATE(false, true);
  run({"configs", "set", "t", "leader.replication.throttled.replicas=0:1"});
  cluster.control(is_known ? api_key::incremental_alter_configs : api_key::describe_configs,
                  [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  interrupts interrupted;
  admin_session admin({.brokers = cluster.bootstrap_servers()}, interrupted);
  CHECK(unlimit_partitions(admin, {{{"t", 0}, std::nullopt}}).failed.empty() != is_known);
  CHECK((reported.file.text().find("cannot tell whether") == std::string::npos) == is_known);
}

TEST_CASE_METHOD(two_brokers, "a broker that is down is drained with a warning, also with a throttle") {
  const captured_errors reported;
  cluster.stop_node(2);
  const scratch_folder folder;
  run({"reassign", "start", folder.write("plan", run({"reassign", "plan", "t"})), "--throttle", "5", "--yes"});
  CHECK_FALSE(failure);
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("broker 2 is down, so the plan moves its replicas away"));
}

TEST_CASE_METHOD(two_brokers, "records delete keeps all records if an old broker finds no time and reading is denied") {
  cluster.delete_records_before("t", 0, 1);
  cluster.control(api_key::fetch, [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  const std::vector<std::string> words{"records", "delete", "t:0", "--before", "2099-01-01", "--yes"};
  SECTION("an old broker") {
    cluster.cap_version(api_key::list_offsets, 6);
    run(words);
    CHECK(failure == broker_errc::topic_authorization_failed);
    CHECK(cluster.start_offset("t", 0) == 1);
  }
  SECTION("one that reports the largest timestamp") {
    CHECK(run(words) == "t\t0\t3\n");
  }
}

TEST_CASE_METHOD(two_brokers, "records delete relies on the broker's lookup alone only if reading is denied") {
  const captured_errors reported;
  const broker_errc code = GENERATE(broker_errc::topic_authorization_failed, broker_errc::kafka_storage_error);
  const bool is_denied = code == broker_errc::topic_authorization_failed;
  cluster.control(api_key::fetch, [code](fake_request& one) { return one.fail(code); });
  run({"records", "delete", "t:0", "--before", "2099-01-01", "--yes", "--timeout", is_denied ? "60" : "2"});
  CHECK(!failure == is_denied);
  CHECK(cluster.start_offset("t", 0) == (is_denied ? 3 : 0));
  if (is_denied)
    CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("not checking that all records are earlier"));
}

TEST_CASE_METHOD(two_brokers, "reassign plan does not wait its whole timeout for the sizes of replicas") {
  const captured_errors reported;
  cluster.control(api_key::describe_log_dirs, [](fake_request& one) { return one.swallow(); });
  CHECK_FALSE(run({"reassign", "plan", "t", "--to", "1", "--timeout", "3600"}).empty());
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("to copy: 1 replica(s) of unknown size"));
}

/// Transaction `load` is open from offset 3 of partition 0.
struct behind_transaction : read_by_group {
  behind_transaction() {
    writer.init_transactions();
    writer.begin();
    writer.send({.topic = "t", .value = "d", .partition = 0});
  }
  static producer_config config_for(const fake_cluster& of) {
    producer_config config{.bootstrap_servers = of.bootstrap_servers()};
    config.transactional_id = "load";
    config.transaction_timeout = std::chrono::minutes(10);
    return config;
  }
  void refuse(api_key api, broker_errc code) {
    cluster.control(api, [code](fake_request& one) { return one.fail(code); });
  }
  std::string find_hanging() { return run({"transactions", "find-hanging", "--idle-for", "0s"}); }

  producer writer{config_for(cluster)};
};

TEST_CASE_METHOD(behind_transaction, "groups lag names an open transaction until the group has read past its start") {
  const captured_errors reported;
  CHECK(run({"groups", "lag", "g", "-s"}) == "g\t4\n");
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("must wait at offset 3 for transaction load of producer"));
  CHECK_THAT(run({"groups", "lag", "g", "--json"}),
             Catch::Matchers::Contains(R"("open_transaction":{"offset":3,"transactional_id":"load")"));
  refuse(api_key::describe_producers, broker_errc::topic_authorization_failed);
  CHECK_THAT(run({"groups", "lag", "g", "--json"}),
             Catch::Matchers::Contains(R"("open_transaction":{"offset":3,"transactional_id":null)"));
  CHECK_FALSE(failure);
  cluster.append("t", 0, {{.value = "e"}});
  run({"groups", "reset-offsets", "g", "-t", "t:0", "--to-offset", "4", "--yes"});
  CHECK_THAT(run({"groups", "lag", "g", "--json"}), !Catch::Matchers::Contains("open_transaction"));
}

TEST_CASE_METHOD(behind_transaction,
                 "find-hanging lists a transaction only if it is old and its coordinator denies it") {
  CHECK(find_hanging().empty());
  CHECK_FALSE(failure);
  refuse(api_key::describe_transactions, broker_errc::transactional_id_not_found);
  CHECK_THAT(find_hanging(), Catch::Matchers::StartsWith("t\t0\t") && Catch::Matchers::EndsWith("\t3\tload\n"));
  CHECK(run({"transactions", "find-hanging"}).empty());
  CHECK(run({"transactions", "find-hanging", "t:1", "--idle-for", "0s"}).empty());
  refuse(api_key::list_transactions, broker_errc::unknown_server_error);
  CHECK(find_hanging().empty());
  CHECK(failure);
}

TEST_CASE_METHOD(two_brokers, "diagnosis fails for a topic without a leader or enough in-sync replicas") {
  const auto examine = [&](const char* topic) {
    finding reported;
    const bool works = diagnose({.bootstrap_servers = cluster.bootstrap_servers()}, {.topic = topic}, [&](auto& found) {
      if (found.step == diagnosis_step::topic) reported = found;
    });
    CHECK(works == (reported.verdict != verdict::failed));
    return reported;
  };
  CHECK(examine("t").verdict == verdict::ok);
  cluster.create_topic("u", 1, {.replication_factor = 2, .configs = {{"min.insync.replicas", "2"}}});
  cluster.set_in_sync("u", 0, {});
  CHECK_THAT(examine("u").text,
             Catch::Matchers::StartsWith("u-0 has fewer in-sync replicas than min.insync.replicas=2"));
  cluster.set_listed(2, false);
  CHECK_THAT(examine("t").text, Catch::Matchers::StartsWith("t-1 has no leader"));
}

TEST_CASE_METHOD(two_brokers,
                 "records of a topic are deleted where there is a leader, and the other partition is named") {
  cluster.stop_node(2);
  CHECK(run({"records", "delete", "t", "--all", "--dry-run"}) == "t\t0\t3\n");
  CHECK(failure == broker_errc::leader_not_available);
  CHECK(run({"records", "delete", "t", "--all", "--yes"}) == "t\t0\t3\n");
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("topic t, partition 1"));
  CHECK(cluster.records("t", 0).empty());
}

TEST_CASE_METHOD(two_brokers, "an unclean election names the partitions that it is for, and changes no others") {
  cluster.create_topic("u");
  cluster.set_replicas("u", 0, {2});
  cluster.stop_node(2);
  const captured_errors reported;
  CHECK_THROWS_WITH(run({"cluster", "elect-leaders", "--unclean"}),
                    Catch::Matchers::Contains("of t:1 u:0 and lose the records"));
  CHECK_THROWS_WITH(run({"cluster", "elect-leaders", "t", "--unclean"}),
                    Catch::Matchers::Contains("of t:1 and lose the records"));
}

TEST_CASE_METHOD(two_brokers, "the records of a topic are not known while one of its partitions has no leader") {
  cluster.create_topic("u");
  cluster.set_replicas("u", 0, {1});
  cluster.append("u", 0, {{.value = "a"}});
  cluster.stop_node(2);
  CHECK_THAT(run({"topics", "list", "--sizes"}), Catch::Matchers::Matches("t\t2\t2\t-\t[0-9]+\nu\t1\t1\t1\t[0-9]+\n"));
  CHECK(failure == broker_errc::leader_not_available);
}

TEST_CASE_METHOD(read_by_group, "reset-offsets commits nothing while a partition has no leader") {
  cluster.stop_node(2);
  const std::vector<std::string> reset{"groups", "reset-offsets", "g", "-t", "t", "--to-latest", "--yes"};
  const captured_errors reported;
  CHECK(run(reset) == "g\tt\t0\t0\t3\n");
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("no offsets were committed"));
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("LEADER_NOT_AVAILABLE"));
  CHECK(run({"groups", "reset-offsets", "g", "-t", "t", "--to-latest", "--yes", "--json"}) ==
        "{\"group\":\"g\",\"topic\":\"t\",\"partition\":0,\"before\":0,\"after\":3,\"stored\":false}\n");
  CHECK(run({"groups", "reset-offsets", "g", "-t", "t:0", "--to-latest", "--yes"}) == "g\tt\t0\t0\t3\n");
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(two_brokers, "produce reports too few replicas in sync, and what to do") {
  cluster.create_topic("u", 1, {.replication_factor = 2, .configs = {{"min.insync.replicas", "2"}}});
  cluster.set_in_sync("u", 0, {});
  run({"produce", "u", "-v", "x", "--timeout", "1"});
  CHECK(failure == broker_errc::not_enough_replicas);
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("u-0 has 1 in-sync replica(s) but needs 2"));
  CHECK_THAT(failure.what(), Catch::Matchers::Contains("kafka-cli configs set u min.insync.replicas="));
}

TEST_CASE_METHOD(two_brokers, "topics rate --watch keeps refreshing while a broker is stopped") {
  cluster.create_topic("u");
  cluster.set_replicas("u", 0, {1});
  cluster.control(api_key::list_offsets, [&](fake_request& one) {
    ++requests;
    if (requests == 6) cluster.stop_node(2);
    if (requests == 16) test::terminate_this_process();
    return one.pass();
  });
  const std::string shown = run({"topics", "rate", "--watch", "--interval", "100ms", "--timeout", "1"});
  CHECK(requests >= 16);
  CHECK_THAT(shown, Catch::Matchers::StartsWith("t\t0.0\t3\nu\t0.0\t0\n"));
  CHECK_THAT(shown, Catch::Matchers::Contains("\nt\t-\t-\nu\t0.0\t0\n\nt\t-\t-\nu\t0.0\t0\n"));
}

TEST_CASE_METHOD(two_brokers, "consume reports a partition without a leader, in a group and without one") {
  const std::vector<std::string> more = GENERATE(std::vector<std::string>{}, std::vector<std::string>{"-g", "g"});
  CAPTURE(more);
  cluster.set_coordinator("g", 1);
  cluster.stop_node(2);
  const captured_errors reported;
  // The command asks for records twice a second, and is ended once it has told something.
  cluster.control(api_key::fetch, [&](fake_request& one) {
    const bool has_reported = reported.file.text().find("continuing") != std::string::npos;
    if (requests < 60 && (has_reported || ++requests == 60)) {
      requests = 60;
      test::terminate_this_process();
    }
    return one.pass();
  });
  std::vector<std::string> words{"consume", "t"};
  words.insert(words.end(), more.begin(), more.end());
  CHECK(run(words) == "a\nb\nc\n");
  CHECK_THAT(reported.file.text(),
             Catch::Matchers::Contains("kafka-cli: consume: continuing after an error: LEADER_NOT_AVAILABLE"));
  CHECK_THAT(reported.file.text(), Catch::Matchers::Contains("t-1"));
}

TEST_CASE_METHOD(two_brokers, "verifiable-consumer and consume continue if it takes long to rejoin the group") {
  const bool is_classic = GENERATE(true, false);
  CAPTURE(is_classic);
  const captured_errors reported;
  const auto give_up_at = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  cluster.control(is_classic ? api_key::sync_group : api_key::consumer_group_heartbeat, [&](fake_request& one) {
    const bool has_reported = reported.file.text().find("continuing after an error") != std::string::npos;
    if (has_reported || std::chrono::steady_clock::now() > give_up_at) return one.pass();
    return one.fail(is_classic ? broker_errc::unknown_member_id : broker_errc::fenced_member_epoch);
  });
  if (is_classic) {
    // The group waits for the session of the rejected member.
    CHECK_THAT(run({"verifiable-consumer", "--topic", "t", "--group-id", "g", "--max-messages", "3",
                    "--session-timeout", "10000"}),
               Catch::Matchers::Contains("records_consumed"));
  } else {
    CHECK(run({"consume", "t", "-g", "g", "--from", "oldest", "-n", "3", "-X", "group.protocol=consumer"}) ==
          "a\nb\nc\n");
  }
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(two_brokers, "consume does not call brokers unreachable that respond with an error") {
  cluster.control(api_key::list_offsets, [](fake_request& one) { return one.fail(broker_errc::offset_not_available); });
  const std::string said = test::errors_of([this] { run({"consume", "t", "--timeout", "20"}); });
  CHECK_THAT(said, Catch::Matchers::Contains("brokers respond") && !Catch::Matchers::Contains("unreachable"));
  CHECK(failure == broker_errc::offset_not_available);
}

TEST_CASE_METHOD(two_brokers, "produce does not call brokers unreachable that reject its records") {
  cluster.control(api_key::produce, [](fake_request& one) { return one.fail(broker_errc::not_enough_replicas); });
  const temporary_file lines;
  std::fputs("x\n", lines.file.get());
  std::fflush(lines.file.get());
  const std::string said =
      test::errors_of([&] { run({"produce", "t", lines.folder.at("written"), "--timeout", "20"}); });
  CHECK_THAT(said, Catch::Matchers::Contains("brokers respond") && Catch::Matchers::Contains("NOT_ENOUGH_REPLICAS"));
  CHECK_THAT(said + failure.message(), !Catch::Matchers::Contains("unreachable"));
}

TEST_CASE_METHOD(two_brokers,
                 "export counts no additional replica of a move that ends or begins between its requests") {
  const bool ends = GENERATE(true, false);
  const auto show_move = [this](bool is_moving) {
    for (const int partition : {0, 1})
      cluster.set_replicas("t", partition, is_moving ? std::vector{1, 2} : std::vector{1});
  };
  show_move(ends);
  cluster.control(api_key::list_partition_reassignments, [&](fake_request& one) {
    show_move(!ends);
    return one.pass();
  });
  CHECK_THAT(run({"export", "t"}), Catch::Matchers::Contains("replicas: 1\n"));
}

/// The loop of group g has written a letter for each record of t-0.
struct failed_records : two_brokers {
  void fail_records(letter_headers style = letter_headers::kafka) {
    producer writer({.bootstrap_servers = cluster.bootstrap_servers()});
    consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"};
    config.on_failure.dead_letters = dead_letters_to(writer, "dead", style);
    consumer reader(config);
    cluster.append("t", 0, {{.value = "last"}});
    reader.subscribe({"t"});
    reader.run([&reader](const record_view& record) {
      if (record.value() != "last") throw error(client_errc::malformed_record);
      reader.stop();
    });
    REQUIRE_FALSE(reader.close());
  }

  void store(const std::string& group, const group_offset& offset) {
    REQUIRE_FALSE(client.alter_group_offsets(group, {offset}).at(0).failure);
  }
  group_offset stored(const std::string& group, const topic_partition& where) {
    return client.list_group_offsets({{group, std::vector{where}}}).at(0).offsets.at(0).stored;
  }
  /// The number of records that a replay sends.
  std::int64_t replay() {
    const std::size_t earlier = cluster.records("t", 0).size();
    run({"dead-letters", "replay", "dead", "--yes"});
    return static_cast<std::int64_t>(cluster.records("t", 0).size() - earlier);
  }

  const uuid letters_id = cluster.create_topic("dead", 1);
  const std::string progress = "kafka-cli-replay:dead:g";
  admin client{{.bootstrap_servers = cluster.bootstrap_servers()}};
};

TEST_CASE_METHOD(failed_records, "replay restores the records from the letters that a loop writes in each style") {
  fail_records(
      GENERATE(letter_headers::kafka, letter_headers::spring, letter_headers::connect, letter_headers::streams));
  REQUIRE(replay() == 3);
  std::vector<fake_record> all = cluster.records("t", 0);
  for (std::size_t index = 0; index < 3; ++index) {
    all[index + 4].offset = all[index].offset;
    CHECK(all[index + 4] == all[index]);
  }
}

TEST_CASE_METHOD(failed_records, "replay stores its progress with the topic's id, and ignores that of another topic") {
  fail_records();
  store(progress, {.partition = {"dead", 0}, .offset = 2, .metadata = "topic-id=" + letters_id.str()});
  CHECK(replay() == 1);
  store(progress, {.partition = {"dead", 0}, .offset = 9, .metadata = "topic-id=AQIDBAUGBwgJCgsMDQ4PEA"});
  CHECK(replay() == 3);
  CHECK(stored(progress, {"dead", 0}).offset == 3);
  CHECK(stored(progress, {"dead", 0}).metadata == "topic-id=" + letters_id.str());
}

TEST_CASE_METHOD(failed_records, "a replay without letters commits its progress again, so that it does not expire") {
  fail_records();
  store(progress, {.partition = {"dead", 0}, .offset = 3});
  CHECK(replay() == 0);
  CHECK(stored(progress, {"dead", 0}).metadata == "topic-id=" + letters_id.str());
}

TEST_CASE_METHOD(failed_records, "replay refuses a progress that is beyond the end of the letters") {
  fail_records();
  store(progress, {.partition = {"dead", 0}, .offset = 4});
  CHECK(replay() == 0);
  CHECK(failure == client_errc::no_such_offset);
}

TEST_CASE_METHOD(failed_records, "rewind clears the stored progress even if the offset stays") {
  fail_records();
  store("g", {.partition = {"t", 0}, .offset = 0, .metadata = "asio-kafka:2:6AcBAfMDmSic9btjlZw="});
  run({"dead-letters", "rewind", "dead", "--group", "g", "--yes"});
  CHECK(stored("g", {"t", 0}).offset == 0);
  CHECK(stored("g", {"t", 0}).metadata.empty());
}

}  // namespace
}  // namespace kafka::cli
