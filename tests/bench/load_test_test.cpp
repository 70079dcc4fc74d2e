// SPDX-License-Identifier: Apache-2.0
// Load tests of an embedded cluster whose faults are known. A busy machine only adds latency, so the tests check lower
// bounds and exact counts.
#include "bench/program/load/load_test.hpp"

#include <atomic>
#include <set>
#include <span>
#include <thread>

#include <kafka/fake_cluster.hpp>
#include <kafka/partitioner.hpp>

#include "bench/program/load/stamp.hpp"
#include "bench/program/result/summary.hpp"
#include "bench/program/result/verdict.hpp"
#include "support/catch.hpp"
#include "support/scratch_file.hpp"
#include "support/wait_until.hpp"

namespace kafka::bench {
namespace {

using Catch::Matchers::Contains;
using namespace std::chrono_literals;

/// 500 records per second for one second, to the topic `t`.
struct load_fixture {
  explicit load_fixture(std::chrono::milliseconds delay = {}, std::int32_t partitions = 1)
      : cluster({.nodes = 3, .delay = delay}) {
    cluster.create_topic("t", partitions, {.replication_factor = 3});
  }

  run_result run(const std::vector<std::string>& properties = {}) {
    const client_settings clients = make_client_settings(
        {.brokers = cluster.bootstrap_servers(), .properties = properties, .timeout = 60s, .timeout_given = true},
        load);
    load_test test(load, clients, listener, stop.get_token());
    run_result result = test.run();
    cluster.remove_all_controls();
    CHECK(test.clean_up().empty());
    text = summary_text(result);
    UNSCOPED_INFO(text);
    CHECK(result.records.due == result.records.acknowledged + result.records.failed + result.records.unsent);
    return result;
  }

  /// Lets `decide` handle the Produce requests that arrive once the log has this many records.
  void from_offset(std::int64_t offset, const fake_cluster::control_function& decide, std::size_t times = 1) {
    cluster.control(
        api_key::produce,
        [=, this](fake_request& request) { return end() < offset ? request.pass() : decide(request); }, times);
  }
  [[nodiscard]] std::int64_t end() const { return cluster.end_offset("t", 0); }
  [[nodiscard]] std::uint64_t in_log() const { return static_cast<std::uint64_t>(end()); }

  fake_cluster cluster;
  workload load{
      .existing_topics = {"t"}, .pace = pace::fixed, .rate = 500, .seconds = 1, .warm_up_seconds = 0, .size = 100};
  load_listener listener;
  std::stop_source stop;
  std::string text;
};

const std::vector<std::string> not_idempotent{"acks=1", "enable.idempotence=false", "batch.size=1000"};

TEST_CASE("a load test sends each record once, and each group reads it after the known delay") {
  load_fixture test(100ms, 4);
  test.load.warm_up_seconds = 0.5;
  test.load.producers = test.load.groups = test.load.members = 2;
  test.load.keys = 10;
  test.load.threads = GENERATE(1U, 4U);
  const run_result result = test.run({"heartbeat.interval.ms=200"});
  CHECK(result.records == accounts{.due = 750, .acknowledged = 750, .read = 1500});
  const phase& measured = *result.main_phase();
  CHECK((measured.due == 500 && measured.until_acknowledged.count == 500 && measured.until_read.count == 1000));
  CHECK(seconds_until_acknowledged(measured, 0.001) >= 0.1);
  CHECK(seconds_until_read(result, measured, 0.001) >= 0.1);
  CHECK(seconds_until_read(result, measured, 1) < 30);

  std::set<std::string> keys;
  for (std::int32_t partition = 0; partition < 4; ++partition) {
    for (const fake_record& each : test.cluster.records("t", partition)) {
      REQUIRE((murmur2_partition(each.key, 4) == partition && each.value->size() == 100));
      keys.insert(*each.key);
    }
  }
  CHECK(keys.size() == 10);
}

TEST_CASE("a sample with keys alternates between the partitions from which it was exported") {
  std::string lines;
  for (const char* each : {"0", "0", "1", "1"})
    lines += R"({"offset":0,"key":"k","partition":)" + std::string(each) + R"(,"value":")" + each + "\"}\n";
  const sample records(scratch_file(lines).path());
  std::string order;
  for (const sample::entry& each : records.entries()) order += each.value.view();
  CHECK(order == "0101");
}

TEST_CASE("a stall counts in the latency of every record that was due, also of those that the buffer did not take") {
  load_fixture test;
  test.from_offset(0, [](fake_request& request) { return request.delay(2s); });
  const run_result result = test.run({"buffer.memory=20000", "batch.size=2000"});
  CHECK(result.records == accounts{.due = 500, .acknowledged = 500, .read = 500});
  CHECK(seconds_until_acknowledged(*result.main_phase(), 1) >= 2);
  CHECK(seconds_until_read(result, *result.main_phase(), 0.5) >= 1.49);
  CHECK(seconds_until_read(result, *result.main_phase(), 0.001) >= 1);
  CHECK_THAT(test.text, Contains("was not sustained") && Contains("No record was acknowledged for"));
}

TEST_CASE("records that a stopped broker never acknowledges are failed or unsent, and have no finite latency") {
  load_fixture test;
  test.load.drain_seconds = 0.2;
  test.from_offset(0, [](fake_request& request) { return request.swallow(); }, fake_cluster::always);
  const run_result result = test.run({"buffer.memory=20000", "batch.size=2000"});
  CHECK((result.records.due == 500 && result.records.acknowledged == 0 && result.records.unsent != 0));
  CHECK(!seconds_until_acknowledged(*result.main_phase(), 0.5));
  CHECK(!judge(result).passed);
}

TEST_CASE("a failed batch is counted as failed and not as lost") {
  load_fixture test;
  if (GENERATE(false, true)) test.load.use_sample(scratch_file("one\ntwo\n").path());
  test.from_offset(100, [](fake_request& request) { return request.fail(broker_errc::not_enough_replicas); });
  const run_result result = test.run({"retries=0", "enable.idempotence=false", "batch.size=1000"});
  CHECK(result.records ==
        accounts{.due = 500, .acknowledged = test.in_log(), .failed = 500 - test.in_log(), .read = test.in_log()});
  CHECK_THAT(test.text, Contains("NOT_ENOUGH_REPLICAS"));
}

TEST_CASE("the records that a truncation removes before they are read are lost") {
  load_fixture test;
  std::atomic<bool> truncated = false;
  test.cluster.control(api_key::fetch, [&](fake_request& request) {
    return truncated ? request.pass() : request.fail(broker_errc::offset_not_available);
  });
  test.from_offset(200, [&](fake_request& request) {
    test.cluster.elect_uncleanly("t", 0, test.cluster.leader("t", 0) % 3 + 1, 50);
    truncated = true;
    return request.delay(1ms);
  });
  const run_result result = test.run(not_idempotent);
  CHECK(test.in_log() <= 350);
  CHECK(result.records.lost == 500 - test.in_log());
  CHECK((result.records.acknowledged == 500 && result.records.read == test.in_log() && result.records.unread == 0));
  CHECK(!judge(result).passed);
}

TEST_CASE("the records that a truncation removes after they were read are reported too") {
  load_fixture test;
  test.load.seconds = 60;
  test.load.interval_seconds = 0.1;
  std::uint64_t read = 0;
  std::uint64_t written_at_truncation = 0;
  test.listener.on_interval = [&](const progress& line) {
    read += line.figures.read;
    if (written_at_truncation == 0 && read >= 200) {
      written_at_truncation = test.in_log();
      test.cluster.elect_uncleanly("t", 0, test.cluster.leader("t", 0) % 3 + 1, 50);
    }
    if (written_at_truncation != 0 && read > written_at_truncation + 300 && line.backlog < 100)
      test.stop.request_stop();
  };
  const run_result result = test.run(not_idempotent);
  CHECK(result.records.truncated >= 150);
  CHECK(result.records.truncated + result.records.lost == result.records.acknowledged - test.in_log());
}

TEST_CASE("a batch that is written twice is repeated, and one that is overtaken is out of order") {
  load_fixture test;
  test.cluster.set_service_time(api_key::produce, 30ms);
  test.from_offset(50, [](fake_request& request) { return request.apply_then_drop(); });
  test.from_offset(200, [](fake_request& request) { return request.fail(broker_errc::not_enough_replicas); });
  const run_result result = test.run(not_idempotent);
  std::set<std::uint64_t> seen;
  std::uint64_t overtaken = 0;
  for (const fake_record& each : test.cluster.records("t", 0)) {
    const auto [at, is_new] = seen.insert(stamp::read(each.value->data()).number);
    if (is_new && *at != *seen.rbegin()) ++overtaken;
  }
  CHECK((overtaken != 0 && test.in_log() > 500));
  CHECK(result.records ==
        accounts{
            .due = 500, .acknowledged = 500, .read = 500, .repeated = test.in_log() - 500, .out_of_order = overtaken});
}

TEST_CASE("records of an earlier run and of other producers are not measured") {
  load_fixture test;
  test.load.seconds = 0.2;
  (void)test.run();
  const fake_record earlier = test.cluster.records("t", 0).at(0);
  test.from_offset(0, [&](fake_request& request) {
    test.cluster.append("t", 0, {earlier, {.value = "short"}, {}});
    return request.delay(1ms);
  });
  CHECK(test.run().records == accounts{.due = 100, .acknowledged = 100, .read = 100, .foreign = 3});
}

TEST_CASE("a slow broker and a quota are named") {
  load_fixture test({}, 3);
  test.load.groups = 0;
  test.cluster.set_service_time(api_key::produce, 1s, 2);
  (void)test.run();
  CHECK_THAT(test.text, Contains("Broker 2 (127.0.0.1:" + std::to_string(test.cluster.port(2)) + ") was slow"));
  test.cluster.set_service_time(api_key::produce, 0s, 2);
  test.cluster.throttle(api_key::produce, 100ms);
  (void)test.run();
  CHECK_THAT(test.text, Contains("enforced a quota"));
}

TEST_CASE("consumers that cannot keep up are named, and what they did not reach is unread") {
  load_fixture test;
  test.load.seconds = 2;
  test.load.drain_seconds = 0.5;
  test.cluster.control(api_key::fetch,
                       [](fake_request& request) { return request.fail(broker_errc::offset_not_available); });
  const run_result result = test.run();
  CHECK((result.records.unread == result.records.acknowledged && result.records.lost == 0));
  CHECK_THAT(test.text, Contains("The consumers fell behind"));
}

TEST_CASE("a backlog run pauses the consumers, lets them catch up, and then measures") {
  load_fixture test;
  test.load.backlog_bytes = 50'000;
  test.load.seconds = 0.2;
  const run_result result = test.run();
  REQUIRE(result.phases.size() == 3);
  CHECK((result.phases[0].kind == phase_kind::backlog && result.phases[1].kind == phase_kind::catch_up));
  CHECK(result.phases[0].acknowledged - result.phases[0].read >= 500);
  CHECK(seconds_until_read(result, result.phases[0], 1) >= 0.9);
  CHECK(result.phases[2].due == 100);
  CHECK(result.records.read == test.in_log());
}

TEST_CASE("a run waits for a broker that does not know its new topic yet") {
  load_fixture test;
  test.load.existing_topics.clear();
  test.load.seconds = 0.2;
  std::set<std::uint64_t> informed;
  int refusals = 0;
  // The client that has created the topic sees it. Others do not, at first.
  test.cluster.control(api_key::metadata, [&](fake_request& request) {
    if (request.body_json().find("kafka-bench-") == std::string::npos) return request.pass();
    if (informed.empty()) informed.insert(request.connection());
    if (informed.contains(request.connection()) || ++refusals > 3) return request.pass();
    return request.fail(broker_errc::unknown_topic_or_partition);
  });
  CHECK(test.run().records.read == 100);
  CHECK(refusals > 3);
}

TEST_CASE("a run flat out loads every broker of a large cluster, with or without racks") {
  load_fixture test;
  std::vector<std::string> racks(GENERATE(0U, 14U), "a");
  std::fill_n(racks.begin(), racks.size() / 2, "b");
  test.cluster = fake_cluster({.nodes = 14, .default_replication_factor = 2, .racks = racks});
  test.cluster.control(api_key::describe_configs,
                       [](fake_request& request) { return request.fail(broker_errc::cluster_authorization_failed); });
  test.load = {.replication = GENERATE(0U, 2U),
               .keep_topics = true,
               .groups = 0,
               .pace = pace::flat_out,
               .warm_up_seconds = 0,
               .size = 100,
               .keys = 1000,
               .disk_bytes = 200'000};
  const run_result result = test.run();
  CHECK(result.main_phase()->brokers.size() == 14);
  if (racks.empty()) return;
  admin asking({.bootstrap_servers = test.cluster.bootstrap_servers()});
  CHECK(asking.list_topics().size() == 1);
  const auto topics = asking.describe_topics({result.id + "-0"});
  // The controller places partition 0, and the embedded one ignores racks.
  for (const partition_description& each : std::span(topics.at(0).partitions).subspan(1))
    CHECK((each.replicas.at(0) <= 7) != (each.replicas.at(1) <= 7));
}

TEST_CASE("a run on racks names no replicas in CreateTopics, and warns if it may not add partitions") {
  load_fixture test;
  const bool may_alter = GENERATE(false, true);
  test.cluster = fake_cluster({.nodes = 4, .racks = {"a", "a", "b", "b"}});
  test.load = {.topics = 2,
               .replication = 2,
               .keep_topics = true,
               .groups = 0,
               .pace = pace::flat_out,
               .warm_up_seconds = 0,
               .size = 100,
               .disk_bytes = 200'000};
  std::atomic<bool> has_placed = false;
  test.cluster.control(api_key::create_topics, [&has_placed](fake_request& request) {
    if (request.body_json().find("rokerIds") != std::string::npos) has_placed = true;
    return request.pass();
  });
  test.cluster.control(api_key::create_partitions, [may_alter](fake_request& request) {
    return may_alter ? request.pass() : request.fail(broker_errc::topic_authorization_failed);
  });
  std::string warnings;
  test.listener.on_warning = [&warnings](const std::string& line) { warnings += line; };
  (void)test.run();
  CHECK_FALSE(has_placed);
  CHECK(warnings.empty() == may_alter);
  admin asking({.bootstrap_servers = test.cluster.bootstrap_servers()});
  const auto topics = asking.describe_topics(asking.list_topics());
  CHECK(topics.size() == 2);
  for (const topic_description& each : topics) CHECK(each.partitions.size() == 12);
}

TEST_CASE("records that are read before a process has heard of their trial count for that trial") {
  const load_fixture test;
  const client_settings clients = make_client_settings({.brokers = test.cluster.bootstrap_servers()}, test.load);
  const payload values = make_payload(test.load);
  plan shared{test.load, clients, values, 1, {{"t", 1, {"g"}}}};
  generator source(shared);
  run_result result;
  recorder late(shared, source, result, {});
  const std::int64_t start = load_time();
  const pacing times{.start = start, .end = start + nanoseconds_of(0.1), .rate = 100};
  shared.schedule.add(times);
  source.follow_schedule();
  CHECK(kafka::test::wait_until([&] { return source.glance().read == 10; }));
  late.collect();
  late.add_phase(phase_kind::search, times);
  CHECK(result.phases.at(0).until_read.count == 10);
}

TEST_CASE("a run flat out keeps twelve partitions if the cluster's policy refuses more") {
  load_fixture test;
  test.cluster = fake_cluster({.nodes = 5});
  test.load = {.groups = 0, .pace = pace::flat_out, .warm_up_seconds = 0, .size = 100, .disk_bytes = 200'000};
  test.cluster.control(
      api_key::create_topics, [](fake_request& request) { return request.fail(broker_errc::policy_violation); }, 1);
  CHECK(test.run().setting("partitions per topic") == "12");
}

TEST_CASE("a quota of one core does not put the clients of a given rate on one thread") {
  load_fixture test;
  test.load.seconds = 0.2;
  test.load.cores = 1;
  CHECK(test.run().setting("threads") == (std::thread::hardware_concurrency() > 1 ? "2" : "1"));
}

TEST_CASE("an error that no retry fixes ends a run early with its cause") {
  load_fixture test;
  test.load.seconds = 3600;
  test.from_offset(
      0, [](fake_request& request) { return request.fail(broker_errc::topic_authorization_failed); },
      fake_cluster::always);
  CHECK_THAT(test.run().failure, Contains("TOPIC_AUTHORIZATION_FAILED"));
}

TEST_CASE("the timeline of a long run keeps its length and all records") {
  load_fixture test;
  test.load.interval_seconds = 0.1;
  const client_settings clients = make_client_settings({.brokers = test.cluster.bootstrap_servers()}, test.load);
  const payload values = make_payload(test.load);
  plan shared{test.load, clients, values, 1, {{"t", 1, {"g"}}}};
  generator source(shared);
  run_result result{.interval_seconds = 0.1};
  recorder figures(shared, source, result, {});
  const std::int64_t start = load_time() - nanoseconds_of(3601);
  const pacing hour{.start = start, .end = start + nanoseconds_of(3600), .rate = 10};
  figures.add_phase(phase_kind::measure, hour);
  shared.schedule.add(hour);
  figures.finish();
  CHECK(result.timeline.size() <= run_result::intervals_max);
  CHECK(result.interval_seconds == Approx(12.8));
  CHECK(result.timeline[100].due == 128);
  CHECK(result.records.due == 36'000);
}

TEST_CASE("the accounts stay exact when producers and members are added and removed between phases") {
  load_fixture test({}, 4);
  const client_settings clients = make_client_settings(
      {.brokers = test.cluster.bootstrap_servers(), .properties = {"heartbeat.interval.ms=100"}}, test.load);
  const payload values = make_payload(test.load);
  plan shared{test.load, clients, values, 1, {{"t", 4, {"g"}}}};
  shared.most_clients = {4, 4};
  generator source(shared);
  std::uint64_t due = 0;
  for (const std::uint32_t count : {1U, 3U, 2U}) {
    source.set_clients({count, count});
    const std::int64_t start = load_time();
    shared.schedule.add({.start = start, .end = start + nanoseconds_of(0.1), .rate = 600, .producers = count});
    source.follow_schedule();
    due += 60;
    while (!source.members_are_ready() || source.glance().read < due) {
      if (seconds_between(start, load_time()) > 90) FAIL("records are missing with " << count << " clients");
    }
  }
  std::array<std::uint64_t, 4> sent{};
  for (const auto& [id, stream] : source.make_ledger().streams) sent.at(id.producer) += stream.sent;
  CHECK(sent == std::array<std::uint64_t, 4>{110, 50, 20, 0});
}

TEST_CASE("the range of a search is within a tenth of the cluster's bandwidth", "[.bandwidth]") {
  load_fixture test({}, 3);
  test.cluster.set_bandwidth(3'000'000);
  test.load.pace = pace::search;
  test.load.size = 1000;
  test.load.seconds = test.load.step_seconds = 3;
  test.load.producers_given = test.load.members_given = true;  // the queues of several clients take longer to even out
  const run_result result = test.run();
  INFO(test.text);
  CHECK((result.search->failed_rate >= 2700 && result.search->confirmed_rate <= 3300));
  CHECK(result.records.read == result.records.acknowledged);
  CHECK(judge(result).passed);
}

}  // namespace
}  // namespace kafka::bench
