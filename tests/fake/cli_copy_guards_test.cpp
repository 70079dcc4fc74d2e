// SPDX-License-Identifier: Apache-2.0
// kafka-cli copy with rare responses, properties, ranges and stored states.
#include <atomic>
#include <thread>

#include "cli/commands/copy/progress_page.hpp"
#include "cli/text/moment.hpp"
#include "fake/two_clusters.hpp"
#include "support/wait_until.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;
using namespace std::chrono_literals;

struct guarded_copy : two_clusters {
  explicit guarded_copy(const std::string& version = "4.4") : two_clusters(version) {
    target.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}}});
    target.create_topic(progress, 1, {.configs = {{"cleanup.policy", "compact"}}});
  }

  static void reject(fake_cluster& cluster, api_key key, broker_errc code) {
    cluster.control(key, [code](fake_request& one) { return one.fail(code); });
  }
  /// Decides about the next Produce or Fetch requests for the target t.
  void for_target(api_key key, const fake_verdict& verdict, std::size_t times = fake_cluster::always) {
    target.control(
        key, [this, verdict](fake_request& one) { return writes_records(one) ? verdict : one.pass(); }, times);
  }
  void deny_reading() {
    for_target(api_key::fetch, {fake_verdict::kind::fail, broker_errc::topic_authorization_failed});
  }
  void store(const copying::run_claim& claim) {
    target.append(progress, 0,
                  {{.key = copying::claim_key(copy_id, claim.run), .value = copying::encode_claim(claim)}});
  }
  copying::progress_page stored_page(const std::string& numbers) {
    std::string text;
    for (const fake_record& each : target.records(progress, 0)) {
      if (each.key == copy_id + '/' + numbers) text = each.value.value();
    }
    return copying::decode_page(text);
  }
  void store_as_version_1() {
    std::string page = copying::encode_page(stored_page("0:0"));
    page.at(page.find('2')) = '1';
    target.append(progress, 0, {{.key = copy_id + "/0:0", .value = page}});
  }
  /// A run without transactions writes records, but not their page.
  void leave_unlisted(words line = {}) {
    target.control(api_key::produce, [this, end = target.end_offset("t", 0)](fake_request& one) {
      return target.end_offset("t", 0) == end ? one.pass() : one.fail(broker_errc::topic_authorization_failed);
    });
    line.emplace_back("--no-transactions");
    REQUIRE_FALSE(try_copy(line).empty());
    target.remove_all_controls();
  }
  producer open_in_target(const char* topic) {
    producer writer({.bootstrap_servers = target.bootstrap_servers(), .transactional_id = "other"});
    writer.init_transactions();
    writer.begin();
    writer.send(topic, "X", "X");
    return writer;
  }
  void check_not_moved(words line, const std::string& cause) {
    line.emplace_back("--groups=g");
    CHECK_THAT(try_copy(line), Contains(cause));
    CHECK_FALSE(target.committed_offset("g", "t", 0));
  }

  static constexpr const char* progress = "_kafka-cli-copy";
  const std::string copy_id = copying::copy_name(admin_of(source).describe_cluster().cluster_id, "t", "t");
};

TEST_CASE_METHOD(guarded_copy, "copy keeps acks=all and the order of retried batches whatever its properties say") {
  words line = GENERATE(words{}, words{"--no-transactions"});
  for (const char* each : {"acks=1", "enable.idempotence=false", "retries=0", "max.block.ms=1", "batch.size=1100",
                           "max.in.flight.requests.per.connection=10"})
    line.insert(line.end(), {"--to-property", each});
  for (const char each : {'a', 'b', 'c', 'd'}) source.append("t", 0, {{.value = std::string(1000, each)}});
  std::atomic<bool> is_weak = false;
  target.control(api_key::produce, [&](fake_request& one) {
    if (one.body_json().find(R"("acks":-1)") == std::string::npos) is_weak = true;
    return one.pass();
  });
  for (const api_key key : {api_key::metadata, api_key::produce}) target.set_service_time(key, 20ms);
  for_target(api_key::produce, {fake_verdict::kind::fail, broker_errc::not_enough_replicas}, 1);
  copy(line);
  CHECK_FALSE(is_weak);
  CHECK_THAT(said, !Contains("error") && !Contains("warning"));
  CHECK(target.records("t", 0) == source.records("t", 0));
}

TEST_CASE_METHOD(guarded_copy, "copy writes, counts and translates records once if their response has no offset") {
  append("abc");
  commit(source, "g", 1);
  for_target(api_key::produce, {fake_verdict::kind::apply_then_fail, broker_errc::duplicate_sequence_number}, 1);
  copy(GENERATE(words{"-g", "g"}, words{"-g", "g", "--no-transactions"}));
  CHECK(printed == "t\tt\t0\t0\t3\t3\t3\t3\n");
  CHECK(read(target) == "abc");
  CHECK(unread("g") == "bc");
}

TEST_CASE_METHOD(guarded_copy, "copy repeats a transaction whose producer or state the target rejects") {
  using enum broker_errc;
  const auto code = GENERATE(unknown_producer_id, out_of_order_sequence_number, transaction_abortable,
                             invalid_txn_state, invalid_producer_epoch);
  CAPTURE(code);
  append("ab");
  for_target(api_key::produce, {fake_verdict::kind::fail, code}, 1);
  copy();
  CHECK(read(target) == "ab");
}

TEST_CASE_METHOD(guarded_copy, "copy continues with other topics after each error that concerns one topic") {
  using enum broker_errc;
  const auto code = GENERATE(record_list_too_large, unsupported_compression_type, invalid_record,
                             invalid_topic_exception, policy_violation, unsupported_for_message_format);
  append("a");
  // Another codec has another producer, so no request has both topics.
  producer({.bootstrap_servers = source.bootstrap_servers(), .compression = compression::lz4})
      .send("z", "", std::string(1000, 'z'));
  for_target(api_key::produce, {fake_verdict::kind::fail, code});
  CHECK(try_copy({"-t", "z", "--no-transactions"}) == "gave up 1 of 2 topics: t");
  CHECK(target.records("z", 0) == source.records("z", 0));
}

TEST_CASE_METHOD(guarded_copy, "copy works without transactions after each error that denies them") {
  using enum broker_errc;
  reject(target, api_key::init_producer_id,
         GENERATE(cluster_authorization_failed, unsupported_version, unsupported_for_message_format));
  append("ab");
  copy();
  CHECK(target.end_offset("t", 0) == 2);
}

TEST_CASE_METHOD(guarded_copy, "copy waits for a transaction coordinator for its timeout, or else for a minute") {
  reject(target, api_key::find_coordinator, broker_errc::coordinator_not_available);
  words line{"copy", "t", "-b", source.bootstrap_servers(), "--to-brokers", target.bootstrap_servers()};
  const bool has_timeout = GENERATE(true, false);
  if (has_timeout) line.emplace_back("--timeout=2");
  const request wanted = parse_command_line(line);
  output out(fileno(stdout));
  interrupts interrupted;
  context work{out, interrupted};
  const auto began = std::chrono::steady_clock::now();
  said = test::errors_of([&] { CHECK_THROWS_WITH(wanted.run(work), Contains("use --no-transactions")); });
  CHECK((std::chrono::steady_clock::now() - began < 60s) == has_timeout);
}

TEST_CASE_METHOD(guarded_copy, "a follower without transactions that was held up sends nothing after a takeover") {
  append("a");
  // Between two reads of the source, the follower waits for the description of its group.
  source.control(
      api_key::describe_groups,
      [this](fake_request& one) {
        if (target.end_offset("t", 0) == 0) return one.pass();
        store({.run = "0", .turn = 1000});  // listed before the follower's claim
        append("b");
        return one.delay(10s);
      },
      1);
  CHECK_THAT(try_copy({"--follow", "--no-transactions", "-g", "g"}), Contains("taken over"));
  CHECK(read(target) == "a");
}

TEST_CASE("copy writes nothing if it cannot fence an earlier run") {
  guarded_copy both("2.8");
  both.append("a");
  both.store({.run = "killed", .has_transactions = true});
  guarded_copy::reject(both.target, api_key::init_producer_id, broker_errc::transactional_id_authorization_failed);
  CHECK_THAT(both.try_copy(), Contains("cannot stop an earlier run"));
  CHECK(both.target.end_offset("t", 0) == 0);
}

TEST_CASE("copy fences the id that is named after the copy only if the stored progress calls for it") {
  guarded_copy both(GENERATE("2.8", "4.4"));
  both.copy();
  const std::string stored = GENERATE("version 1", "copy_id", "neither");
  CAPTURE(stored);
  if (stored == "version 1") both.store_as_version_1();
  if (stored == "copy_id") {
    std::string claim = copying::encode_claim({.run = "killed", .has_transactions = true});
    claim.insert(claim.size() - 1, R"(,"copy_id":true)");
    both.target.append(guarded_copy::progress, 0,
                       {{.key = copying::claim_key(both.copy_id, "killed"), .value = claim}});
  }
  producer earlier({.bootstrap_servers = both.target.bootstrap_servers(),
                    .transactional_id = guarded_copy::progress + (':' + both.copy_id)});
  earlier.init_transactions();
  both.append("a");
  both.copy();
  CHECK(both.read(both.target) == "a");
  earlier.begin();
  error failure;
  (void)earlier.send({.topic = "t"}, failure);
  CHECK(static_cast<bool>(failure) == (stored != "neither"));
}

TEST_CASE("copy without transactions continues progress of version 1 although it may not fence") {
  guarded_copy both("2.8");
  both.copy();
  both.store_as_version_1();
  both.append("a");
  guarded_copy::reject(both.target, api_key::find_coordinator, broker_errc::transactional_id_authorization_failed);
  both.target.clear_requests();
  both.copy({"--no-transactions"});
  CHECK(std::ranges::count(both.target.requests(), api_key::find_coordinator, &recorded_request::key) > 0);
}

TEST_CASE_METHOD(guarded_copy, "a run that has begun with transactions does not continue without them") {
  append("a");
  after_records(api_key::end_txn, {fake_verdict::kind::fail, broker_errc::invalid_producer_id_mapping});
  after_records(api_key::init_producer_id, {fake_verdict::kind::fail, broker_errc::cluster_authorization_failed});
  CHECK_THAT(try_copy(), Contains("CLUSTER_AUTHORIZATION_FAILED"));
}

TEST_CASE_METHOD(guarded_copy, "copy skips the search for a loop only for a missing permission") {
  const auto code = GENERATE(broker_errc::topic_authorization_failed, broker_errc::invalid_request);
  source.create_topic(progress);
  source.control(api_key::list_offsets, [code](fake_request& one) {
    return one.body_json().find(progress) == std::string::npos ? one.pass() : one.fail(code);
  });
  CHECK(try_copy().empty() == (code == broker_errc::topic_authorization_failed));
}

TEST_CASE_METHOD(guarded_copy, "a follower that has lost all topics sends heartbeats again for a new one") {
  const auto is_beating = [this] {
    const std::vector<fake_record> stored = target.records(progress, 0);
    return !stored.empty() && stored.back().key->starts_with("heartbeat/") && stored.back().value;
  };
  bool beats_again = false;
  std::thread application([&] {
    test::wait_until(is_beating);
    source.delete_topic("t");
    const bool is_silent = test::wait_until(std::not_fn(is_beating));
    source.create_topic("u");
    beats_again = is_silent && test::wait_until(is_beating);
    test::terminate_this_process();
  });
  run(source, {"copy", "--pattern", "t|u", "--to-brokers", target.bootstrap_servers(), "--follow-new"});
  application.join();
  CHECK(beats_again);
}

TEST_CASE_METHOD(guarded_copy, "copy times out if an earlier run without transactions keeps writing") {
  store({.run = "other"});
  const std::jthread beats([this](const std::stop_token& stop) {
    for (int beat = 0; beat < 4 && !stop.stop_requested(); ++beat) {
      target.append(progress, 0, {{.key = "heartbeat/run:other", .value = copying::encode_heartbeat(true)}});
      test::wait_until([&] { return stop.stop_requested(); }, 22s);
    }
  });
  target.set_service_time(api_key::list_offsets, 300ms);
  CHECK_THAT(try_copy(), Contains("is still writing"));
}

TEST_CASE_METHOD(guarded_copy, "copy within a cluster finds a loop through the default progress topic") {
  const std::string back = copying::copy_name(admin_of(target).describe_cluster().cluster_id, "u", "t");
  target.create_topic("u");
  target.append(
      progress, 0,
      {{.key = copying::claim_key(back, "other"), .value = copying::encode_claim({.run = "other", .follows = true})}});
  const std::jthread beats([this](const std::stop_token& stop) {
    while (!test::wait_until([&] { return stop.stop_requested(); }, 1s))
      target.append(progress, 0, {{.key = "heartbeat/run:other", .value = copying::encode_heartbeat(false)}});
  });
  run(target, {"copy", "t", "--to-topic", "u", "--progress-topic", GENERATE("_kafka-cli-copy", "second")});
  CHECK_THAT(failure, Contains("would loop"));
}

TEST_CASE_METHOD(guarded_copy, "a relative range of time keeps the times of its first run in an added partition") {
  const timestamp_ms now = wall_clock_now();
  copy({"-o", "-2h:-1h"});
  test::wait_until([now] { return wall_clock_now() > now + 10'000; });
  source.add_partitions("t", 2);
  source.append("t", 1,
                {{.timestamp = now - 7'195'000, .value = "in"}, {.timestamp = now - 3'595'000, .value = "out"}});
  copy({"-o", "-2h:-1h"});
  CHECK(target.records("t", 1) == std::vector{source.records("t", 1).front()});
}

TEST_CASE_METHOD(guarded_copy, "a range of time without a start stores one that admits records without a timestamp") {
  copy({"-o", "@:1500000000000"});
  CHECK(stored_page("0:0").time_from == -1);
}

TEST_CASE_METHOD(guarded_copy, "a start beyond a partition's end is an error for all partitions or for a follower") {
  append("abc");
  for (fake_cluster* each : {&source, &target}) each->add_partitions("t", 2);
  CHECK_THAT(try_copy({"-o", "4"}), Contains("t-1"));
  CHECK_THAT(try_copy({"-o", "2", "--follow"}), Contains("t-1"));
  copy({"-o", "2"});
  CHECK(read(target) == "c");
  admin_of(source).alter_group_offsets("g", {{{"t", 0}, 2}, {{"t", 1}, 0}});
  check_not_moved({"-o", "2"}, "t-1 is not copied");
}

TEST_CASE_METHOD(guarded_copy, "a follower copies added partitions and topics whole, whatever its start") {
  append("ab");
  bool is_whole = false;
  std::thread application([&] {
    test::wait_until([&] { return target.end_offset("t", 0) > 1; });
    source.add_partitions("t", 2);
    source.create_topic("u", 2);
    for (const char* name : {"t", "u"}) source.append(name, 1, {{.value = "c"}});
    is_whole = test::wait_until([&] { return target.topic_id("u") && target.end_offset("u", 1) > 1; });
    test::terminate_this_process();
  });
  run(source, {"copy", "--pattern", "t|u", "--to-brokers", target.bootstrap_servers(), "--follow-new", "-o", "1"});
  application.join();
  CHECK(is_whole);
  CHECK(target.records("t", 1).size() == 1);
}

TEST_CASE_METHOD(guarded_copy, "a run that is interrupted while it counts records stores no start") {
  transaction("abc").commit();
  const auto interrupt_after_claim = [this](fake_request& one) {
    return target.end_offset(progress, 0) > 0 && test::terminate_this_process() ? one.swallow() : one.pass();
  };
  source.control(api_key::fetch, interrupt_after_claim, 1);
  try_copy({"-o", "-2"});
  CHECK(read(target).empty());
  copy({"-o", "-2"});
  CHECK(read(target) == "bc");
}

TEST_CASE_METHOD(guarded_copy, "a run after a partial copy is judged by its own range and records") {
  append("abc");
  copy({"-o", ":1", "--no-transactions"});
  SECTION("force skips to the end") {
    copy({"-o", "newest", "--force"});
  }
  SECTION("another writer's equal record is no copy") {
    target.append("t", 0, {source.records("t", 0).at(1)});
    CHECK_THAT(try_copy(), Contains("other records"));
    copy({"--append"});
    CHECK(read(target) == "abbc");
  }
  SECTION("returned records after the range are no obstacle") {
    target.append("t", 0, {{.value = "X"}});
    run(target, {"copy", "t", "--to-brokers", source.bootstrap_servers(), "--append", "-o", "1"});
    copy({"--append", "-o", ":3"});
    CHECK(read(source) + ' ' + read(target) == "abcX aXbc");
  }
  SECTION("a dry run names a group after the range") {
    commit(source, "g", 3);
    copy({"--dry-run", "-o", ":2", "-g", "g"});
    CHECK_THAT(said, Contains("ahead of the copy"));
  }
}

TEST_CASE_METHOD(guarded_copy, "copy with append adds no partitions to its target") {
  copy({"--append"});
  source.add_partitions("t", 2);
  CHECK_THAT(try_copy({"--append"}), Contains("fewer partitions"));
}

TEST_CASE_METHOD(guarded_copy, "an open transaction in a new target counts as other records unless a run may own it") {
  append("a");
  const producer open = open_in_target("t");
  CHECK_THAT(try_copy({"--dry-run"}), Contains("other records"));
  store({.run = "killed", .has_transactions = true});
  copy({"--dry-run"});
  CHECK_THAT(try_copy(), Contains("other records"));
  CHECK(target.end_offset("t", 0) == 1);
}

TEST_CASE_METHOD(guarded_copy, "a dry run waits for an open transaction in the progress, and then checks the target") {
  producer open = open_in_target(progress);
  const std::jthread other_run([&open, due = wall_clock_now() + 5000] {
    test::wait_until([due] { return wall_clock_now() > due; });
    open.abort();
  });
  CHECK_THAT(try_copy({"--dry-run", "-o", "5"}), Contains("does not exist yet"));
}

TEST_CASE_METHOD(guarded_copy, "the way back warns if it cannot tell which records came from the target") {
  const words line{"--append", "-o", "newest"};
  copy(line);
  append("a");
  source.create_topic(progress);
  source.control(api_key::list_offsets, [](fake_request& one) {
    const bool is_denied = one.body_json().find(progress) != std::string::npos;
    return is_denied ? one.fail(broker_errc::topic_authorization_failed) : one.pass();
  });
  copy({"--append", "-o", "newest", "--dry-run"});
  CHECK_THAT(said, Contains("cannot tell which records"));
  copy(line);
  CHECK_THAT(said, Contains("cannot tell which records"));
  CHECK(read(target) == "a");
}

TEST_CASE_METHOD(guarded_copy, "a key after the sampled records stops a copy to more partitions, also after an error") {
  target.add_partitions("t", 2);
  source.append("t", 0, std::vector<fake_record>(1000));
  append("a");
  if (GENERATE(false, true))
    after_records(api_key::end_txn, {fake_verdict::kind::fail, broker_errc::invalid_producer_id_mapping});
  CHECK_THAT(try_copy(), Contains("by key"));
  CHECK(read(target).empty());
}

TEST_CASE_METHOD(guarded_copy, "a target that cannot be read has other records where no run has written") {
  for (fake_cluster* each : {&source, &target}) each->add_partitions("t", 3);
  append("a");
  copy({"-p", "0"});
  append("b");
  target.append("t", 1, {{.value = "X"}});
  deny_reading();
  CHECK_THAT(try_copy(), Contains("the target t:1 has other records"));
}

TEST_CASE("copy from the newest offset keeps its start for an empty target without a topic id") {
  guarded_copy both("2.1");
  for (const char* letters : {"a", "b"}) {
    both.append(letters);
    both.copy({"-o", "newest"});
  }
  CHECK(both.read(both.target) == "b");
}

TEST_CASE_METHOD(guarded_copy, "copy finds the unlisted records of a range of time among those that it leaves out") {
  for (const auto& [letter, time] : {std::pair{"a", 2000}, {"X", 1000}, {"b", 2000}, {"Y", 3000}, {"c", 2000}})
    append(letter, time);
  leave_unlisted({"-o", "@2000:3000"});
  copy({"-o", "@2000:3000"});
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(guarded_copy, "the way back finds its unlisted records among those that were copied forward") {
  const words line{"--append", "-o", "newest"};
  copy(line);
  target.append("t", 0, {{.value = "X"}});
  run(target, {"copy", "t", "--to-brokers", source.bootstrap_servers()});
  append("a");
  leave_unlisted(line);
  copy({"--append", "-o", "newest", "--no-transactions"});
  CHECK(read(target) == "Xa");
}

TEST_CASE_METHOD(guarded_copy,
                 "the way back repeats no unlisted record after retention has deleted skipped originals") {
  const words line{"--append", "-o", "newest"};
  const bool starts_before_originals = GENERATE(false, true);
  const std::int64_t deleted_before = GENERATE(0, 1), deleted_after = GENERATE(1, 2);
  CAPTURE(starts_before_originals, deleted_before, deleted_after);
  if (starts_before_originals) copy(line);
  target.append("t", 0, {{.value = "X"}, {.value = "Y"}});
  copy(line);
  run(target, {"copy", "t", "--to-brokers", source.bootstrap_servers()});
  append("ab");
  target.delete_records_before("t", 0, deleted_before);
  leave_unlisted(line);
  target.delete_records_before("t", 0, deleted_after);
  append("c");
  copy({"--append", "-o", "newest", "--no-transactions"});
  CHECK(read(target) ==
        std::string(deleted_before == 0 ? "XYabc" : "XYXabc").substr(static_cast<std::size_t>(deleted_after)));
}

TEST_CASE_METHOD(guarded_copy, "copy repeats records only with an option if retention has deleted unlisted ones") {
  append("ab");
  leave_unlisted({"--append"});
  const std::int64_t deleted = GENERATE(1, 2);
  target.delete_records_before("t", 0, deleted);
  append("c");
  CHECK_THAT(try_copy({"--append"}), Contains("may get some records twice"));
  CHECK(target.end_offset("t", 0) == 2);
  copy({"--append", GENERATE("--force", "--no-transactions")});
  CHECK_THAT(said, Contains("may get some records twice"));
  CHECK(read(target) == (deleted == 1 ? "babc" : "abc"));
}

TEST_CASE_METHOD(guarded_copy, "a replay or restore is not refused for records that came from its target") {
  append("ab", 2000);
  SECTION("to another name") {
    source.create_topic("parked", 1, {.configs = {{"retention.ms", "-1"}}});
    const words replay{"copy", "parked", "--to-topic", "t", "--append"};
    for (const words& line : {replay, words{"copy", "t", "--to-topic", "parked"}, replay}) run(source, line);
    CHECK(read(source) == "abab");
  }
  SECTION("of a range of time") {
    copy();
    run(target, {"copy", "t", "--to-brokers", source.bootstrap_servers(), "--append", "-o", "@1000:3000"});
    CHECK(read(source) == "abab");
  }
  SECTION("by a copy without append that mirrors the replayed topic") {
    copy();
    run(target, {"copy", "t", "--to-brokers", source.bootstrap_servers(), "--append"});
    copy();
    CHECK(read(target) == "abab");
  }
}

TEST_CASE_METHOD(guarded_copy, "copy without transactions stores the progress of other topics when one is rejected") {
  append("a");
  // Another codec has another producer, so no request has both topics.
  producer({.bootstrap_servers = source.bootstrap_servers(), .compression = compression::lz4})
      .send("z", "", std::string(1000, 'z'));
  for_target(api_key::produce, {fake_verdict::kind::fail, broker_errc::invalid_record});
  // Unlisted records could not be found, and would be repeated.
  target.control(api_key::fetch, [this](fake_request& one) {
    const auto id = target.topic_id("z");
    const bool reads_z = id && one.body_json().find(id->str()) != std::string::npos;
    return reads_z ? one.fail(broker_errc::topic_authorization_failed) : one.pass();
  });
  CHECK(try_copy({"-t", "z", "--no-transactions"}) == "gave up 1 of 2 topics: t");
  CHECK(target.records("z", 0) == source.records("z", 0));
}

TEST_CASE_METHOD(guarded_copy, "an unknown record after unlisted ones stops a copy unless its source is compacted") {
  append("a");
  leave_unlisted();
  target.append("t", 0, {{.value = "X"}});
  append("b");
  CHECK_THAT(try_copy(), Contains("other records"));
  CHECK_THAT(said, !Contains("may be copies"));
  run(source, {"configs", "set", "t", "cleanup.policy=compact"});
  copy();
  CHECK_THAT(said, Contains("may be copies"));
  CHECK(read(target) == "aXb");
}

TEST_CASE_METHOD(guarded_copy, "copy does not move a group whose offset in the target would be a guess") {
  append("ab");
  commit(source, "g", 1);
  SECTION("an earlier run had append") {
    target.append("t", 0, {{.value = "X"}});
    copy({"--append"});
    check_not_moved({}, "a run had --append");
  }
  SECTION("it is beyond the source's end") {
    commit(source, "g", 3);
    check_not_moved({}, "ahead of the copy");
  }
  SECTION("its topic has failed") {
    source.create_topic("z");
    commit(source, "g", 0);
    for_target(api_key::produce, {fake_verdict::kind::fail, broker_errc::invalid_record});
    check_not_moved({"-t", "z"}, "gave up 1 of 2");
  }
  SECTION("its members are unknown") {
    reject(GENERATE(true, false) ? source : target, api_key::describe_groups, broker_errc::group_authorization_failed);
    check_not_moved({}, "GROUP_AUTHORIZATION_FAILED");
  }
}

TEST_CASE_METHOD(guarded_copy, "copy translates an early offset only by a page of its partition and its own copy") {
  for (fake_cluster* each : {&source, &target}) each->add_partitions("t", 2);
  for (int each = 0; each < 300; ++each) source.append("t", 0, {{.key = std::to_string(each / 2), .value = "v"}});
  source.compact("t", 0);
  copy({"--no-transactions"});
  commit(source, "early", 10);
  copy({"-g", "early"});
  CHECK(target.committed_offset("early", "t", 0) == 5);
  // Only the last page belongs to the copy from now on.
  copying::progress_page last = stored_page("0:1");
  ++last.started;
  target.append(progress, 0, {{.key = copying::page_key(copy_id, last), .value = copying::encode_page(last)}});
  commit(source, "g", 10);
  check_not_moved({}, "has lost its offset");
}

TEST_CASE_METHOD(guarded_copy, "a cut-over is refused for a transaction that opens just before it watches the source") {
  append("a");
  commit(source, "g", 1);
  source.control(api_key::offset_fetch, [](fake_request& one) { return one.delay(5s); }, 1);
  std::optional<producer> open;
  const std::jthread application([&] {
    test::wait_until(
        [&] { return std::ranges::count(source.requests(), api_key::offset_fetch, &recorded_request::key) > 0; });
    open = transaction("b");
  });
  check_not_moved({"--cut-over"}, "nothing was changed");
  CHECK_THAT(said, Contains("still written to"));
}

TEST_CASE_METHOD(guarded_copy, "a run that moves a group waits for a transaction in a range that ends in the future") {
  append("a");
  commit(source, "g", 1);
  producer open = transaction("b");
  const std::jthread application([&open, due = wall_clock_now() + 3000] {
    test::wait_until([due] { return wall_clock_now() > due; });
    open.commit();
  });
  copy({"-g", "g", "-o", "@1500000000000:" + std::to_string(wall_clock_now() + 3'600'000)});
  CHECK(unread("g") == "b");
}

TEST_CASE_METHOD(guarded_copy, "a cut-over warns if it cannot search the target for late records") {
  append("a");
  store({.run = "killed"});
  copy({"--no-transactions"});
  target.append("t", 0, {{.value = "X"}});
  deny_reading();
  copy({"--cut-over"});
  CHECK_THAT(said, Contains("cannot be searched for late records"));
}

TEST_CASE_METHOD(guarded_copy, "a cut-over is refused for omitted records if it cannot read what precedes them") {
  append("abc");
  copy({"-o", ":1"});
  source.delete_records_before("t", 0, 2);
  copy({"--force"});
  deny_reading();
  CHECK_THAT(try_copy({"--cut-over"}), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("lacks records"));
}

}  // namespace
}  // namespace kafka::cli
