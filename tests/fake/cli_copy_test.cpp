// SPDX-License-Identifier: Apache-2.0
// kafka-cli copy, run inside the test, between two embedded clusters whose logs and responses the test changes.
#include <thread>

#include "cli/commands/copy/progress_page.hpp"
#include "cli/text/moment.hpp"
#include "fake/two_clusters.hpp"
#include "support/wait_until.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;

TEST_CASE_METHOD(two_clusters, "copy keeps bytes, headers, timestamps and partitions, also of large records") {
  source.delete_topic("t");
  source.create_topic("t", 3, {.configs = {{"max.message.bytes", "4000000"}, {"retention.ms", "-1"}}});
  source.append("t", 2,
                {{.timestamp = 0, .key = "", .headers = {{"h", std::nullopt}, {"h", "\xFF"}}},
                 {.timestamp = 7, .value = ""},
                 {.timestamp = 5, .value = std::string(3'000'000, '\2')}});
  copy({"--dry-run", "-p", "2"});
  CHECK(printed == "t\tt\t2\t0\t3\t-\t-\t0\n");
  CHECK(admin_of(target).list_topics().empty());
  copy();
  CHECK_THAT(printed, Contains("t\tt\t2\t0\t3\t3\t3\t3\n"));
  CHECK(target.records("t", 2) == source.records("t", 2));
  copy();
  CHECK_THAT(printed, Contains("t\tt\t2\t3\t3\t0\t0\t3\n"));
}

TEST_CASE("copy moves a group from any offset to its next committed record") {
  two_clusters both(GENERATE("2.1", "2.8", "4.4"));
  both.append("abbc");
  both.source.compact("t", 0);
  both.transaction("X").abort();
  both.transaction("de").commit();
  both.copy();
  both.transaction("f").commit();
  const words expected{"abcdef", "bcdef", "bcdef", "cdef", "def", "def", "def", "ef", "f", "f", "", ""};
  words groups;
  for (std::int64_t offset = 0; offset < std::ssize(expected); ++offset) {
    two_clusters::commit(both.source, std::to_string(offset), offset);
    groups.push_back("--groups=" + std::to_string(offset));
  }
  both.copy(groups);
  for (std::size_t offset = 0; offset < expected.size(); ++offset)
    CHECK(both.unread(std::to_string(offset)) == expected[offset]);
  CHECK(both.target.committed_offset("11", "t", 0) == both.target.end_offset("t", 0));
}

TEST_CASE_METHOD(two_clusters, "copy translates an early offset after both logs and its progress were cleaned") {
  for (int each = 0; each < 1000; ++each)
    source.append("t", 0, {{.key = std::to_string(each / 2), .value = std::to_string(each) + ' '}});
  source.compact("t", 0);
  copy();
  append("12");
  copy();
  source.compact("t", 0);
  source.delete_records_before("t", 0, 50);
  target.compact("t", 0);
  target.delete_records_before("t", 0, 10);
  target.compact("_kafka-cli-copy", 0);
  commit(source, "g", 300);
  copy({"-g", "g"});
  CHECK(unread("g").substr(0, 8) == "301 303 ");
}

TEST_CASE_METHOD(two_clusters,
                 "copy does not move a group that is outside the range, unknown or further in the target") {
  append("abcdef");
  commit(source, "g", 1);
  CHECK_THAT(try_copy({"-o", "2:4", "-g", "g"}), Contains("outside the range"));
  commit(source, "g", 5);
  CHECK_THAT(try_copy({"-o", "2:4", "-g", "g"}), Contains("ahead of the copy"));
  CHECK_FALSE(target.committed_offset("g", "t", 0));
  CHECK_THAT(try_copy({"-o", "2", "-g", "typo,g"}), Contains("no committed offsets"));
  CHECK(unread("g") == "f");
  commit(target, "g", target.end_offset("t", 0));
  CHECK_THAT(try_copy({"-o", "2", "-g", "g"}), Contains("further than in the source"));
  copy({"-o", "2", "-g", "g", "--force"});
  CHECK(unread("g").empty());
  CHECK_THAT(try_copy(), Contains("would lack offsets 0 to 1"));
}

TEST_CASE_METHOD(two_clusters, "copy moves a group past records that the target has deleted only with force") {
  append("abc");
  copy();
  commit(source, "g", 1);
  target.delete_records_before("t", 0, 2);
  CHECK_THAT(try_copy({"-g", "g"}), Contains("has deleted records that group g has not read"));
  CHECK_FALSE(target.committed_offset("g", "t", 0));
  copy({"-g", "g", "--force"});
  CHECK(unread("g") == "c");
}

TEST_CASE_METHOD(two_clusters, "copy does not touch a group that has members on either side") {
  append("ab");
  commit(source, "g", 1);
  for (fake_cluster* cluster : {&source, &target}) {
    cluster->create_topic("other");
    consumer member(cluster->bootstrap_servers(), "other", "g", offset_reset::earliest);
    while (member.assigned().empty()) member.poll(std::chrono::milliseconds(10));
    CHECK_THAT(try_copy({"-g", "g"}), Contains(cluster == &source ? "members in the source" : "members in the target"));
    CHECK_FALSE(target.committed_offset("g", "t", 0));
    member.close();
  }
}

TEST_CASE_METHOD(two_clusters,
                 "copy keeps the metadata of an offset but not its epoch or the progress of run_parallel") {
  append("ab");
  commit(source, "own", 1, "note");
  commit(source, "parallel", 1, "asio-kafka:2:6AcBAfMDmSic9btjlZw=");
  copy({"-g", "own,parallel"});
  CHECK_THAT(said, Contains("group parallel will repeat"));
  const auto groups = admin_of(target).list_group_offsets({{"own"}, {"parallel"}});
  CHECK(groups[0].offsets.at(0).stored.metadata == "note");
  CHECK(groups[0].offsets.at(0).stored.leader_epoch == -1);
  CHECK(groups[1].offsets.at(0).stored.metadata.empty());
}

TEST_CASE_METHOD(two_clusters,
                 "copy fails if an open transaction hides records until its timeout, and continues there") {
  append("a");
  producer open({.bootstrap_servers = source.bootstrap_servers(),
                 .transactional_id = "load",
                 .transaction_timeout = std::chrono::minutes(10)});
  open.init_transactions();
  open.begin();
  open.send("t", "b", "b");
  append("c");
  copy({"--dry-run"});
  CHECK_THAT(said, Contains("for which the copy will wait"));
  CHECK_THAT(try_copy({"--force"}), Contains("open transaction in the source t-0"));
  CHECK(target.records("t", 0).size() == 1);
  open.commit();
  copy();
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(two_clusters, "copy reads on if compaction has moved a key past its end") {
  run(source, {"configs", "set", "t", "cleanup.policy=compact"});
  append("ab");
  // The run stores its plan before it reads the source.
  target.control(
      api_key::end_txn,
      [this](fake_request& one) {
        append("ac");
        source.compact("t", 0);
        return one.delay(std::chrono::milliseconds(1));
      },
      1);
  copy();
  CHECK(read(target) == "bac");
}

TEST_CASE_METHOD(two_clusters, "copy and consume finish a compacted topic that gets one transaction after another") {
  run(source, {"configs", "set", "t", "cleanup.policy=compact"});
  source.set_service_time(api_key::produce, std::chrono::milliseconds(2));
  producer writer = transaction("a");
  writer.commit();
  const std::jthread application([&writer](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      writer.begin();
      writer.send("t", "b", "b");
      writer.commit();
    }
  });
  source.set_service_time(api_key::list_offsets, std::chrono::milliseconds(20));
  const auto began = std::chrono::steady_clock::now();
  copy();
  CHECK(read(target).starts_with("ab"));
  CHECK(read(source).starts_with("ab"));
  CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(30));
}

TEST_CASE_METHOD(two_clusters, "copy fails if compaction stays ahead of it") {
  run(source, {"configs", "set", "t", "cleanup.policy=compact"});
  append("a");
  source.control(api_key::fetch, [this, count = 0](fake_request& one) mutable {
    for (int round = 0; round < 2; ++round) {
      append("a");
      source.append("t", 0, {{.key = std::to_string(++count), .value = "v"}});
    }
    source.compact("t", 0);
    return one.delay(std::chrono::seconds(1));
  });
  CHECK_THAT(try_copy({"-X", "max.partition.fetch.bytes=1"}), Contains("keys of t:0 may be missing"));
  source.remove_all_controls();
}

TEST_CASE_METHOD(two_clusters, "copy continues a compacted topic only while it cannot have missed a tombstone") {
  const auto pass_retention = [] {
    const auto due = std::chrono::steady_clock::now() + std::chrono::seconds(11);
    test::wait_until([due] { return std::chrono::steady_clock::now() >= due; });
  };
  run(source, {"configs", "set", "t", "cleanup.policy=compact", "delete.retention.ms=10000"});
  append("a");
  copy();
  pass_retention();
  append("b");
  copy();
  source.append("t", 0, {{.key = "a"}});
  append("c");
  for (int round = 0; round < 2; ++round) {
    source.compact("t", 0);
    pass_retention();
  }
  REQUIRE(read(source) == "bc");
  for (const words& line : {words{"--dry-run"}, words{}}) CHECK_THAT(try_copy(line), Contains("may keep keys"));
  CHECK(read(target) == "ab");
  copy({"--force"});
  CHECK(target.records("t", 0).size() == 3);  // the key a, and no tombstone
}

/// Tombstones of t stay for a minute. Its records have old timestamps, which prove nothing.
struct expiring_tombstones : two_clusters {
  expiring_tombstones() { run(source, {"configs", "set", "t", "cleanup.policy=compact", "delete.retention.ms=60000"}); }

  static void pass(int seconds) {
    for (; seconds > 0; seconds -= 10) {
      const auto due = std::chrono::steady_clock::now() + std::chrono::seconds(10);
      test::wait_until([due] { return std::chrono::steady_clock::now() >= due; });
    }
  }

  void check_slow_copy(words line) {
    append("abcdefgh", old);
    source.append("t", 0, {{.timestamp = old, .key = "a"}});
    append("z", old);
    // Compaction begins when the key a is copied.
    source.control(api_key::fetch, [this](fake_request& one) {
      if (!target.topic_id("t")) return one.pass();
      if (target.end_offset("t", 0) > 0) source.compact("t", 0);
      return one.delay(std::chrono::seconds(15));
    });
    line.insert(line.end(), {"-X", "max.partition.fetch.bytes=1"});
    CHECK_THAT(try_copy(line), Contains("may keep keys"));
    source.remove_all_controls();
    CHECK(read(target) == "abcdefgh");
    CHECK_THAT(try_copy(), Contains("may keep keys"));
    copy({"--force"});
    CHECK(read(target) == "abcdefghz");
  }

  static constexpr timestamp_ms old = 1000;
};

TEST_CASE_METHOD(expiring_tombstones, "a slow copy stops before a tombstone that has expired during the run") {
  check_slow_copy({});
}

TEST_CASE_METHOD(expiring_tombstones, "a slow follower stops before a tombstone that has expired") {
  check_slow_copy({"--follow"});
}

TEST_CASE_METHOD(expiring_tombstones, "a slow copy fails if an expired tombstone ends its range") {
  check_slow_copy({"-o", ":9"});
}

TEST_CASE_METHOD(expiring_tombstones, "frequent runs miss no tombstone only if they reach the end") {
  const bool is_partial = GENERATE(false, true);
  append("abc", old);
  copy({"-o", ":1"});
  source.append("t", 0, {{.timestamp = old, .key = "a"}});
  append("d", old);
  pass(40);
  copy(is_partial ? words{"-o", ":2"} : words{});
  pass(40);
  append("eee", old);  // compaction leaves the newest batch out
  source.compact("t", 0);
  CHECK((try_copy().find("may keep keys") != std::string::npos) == is_partial);
}

TEST_CASE_METHOD(expiring_tombstones, "a follower that is current doubts no gap, however long it was idle") {
  append("a", old);
  bool is_copied = false;
  std::thread application([&] {
    pass(90);
    transaction("x").abort();
    append("b", old);
    is_copied = test::wait_until([&] { return target.records("t", 0).size() == 2; });
    pass(90);
    test::terminate_this_process();
  });
  try_copy({"--follow"});
  application.join();
  CHECK(is_copied);
  CHECK(failure.empty());
  append("c", old);
  copy();
}

TEST_CASE_METHOD(expiring_tombstones, "an old copy takes no transaction marker for an expired tombstone") {
  append("a", old);
  copy();
  producer writer({.bootstrap_servers = source.bootstrap_servers(), .transactional_id = "job"});
  writer.init_transactions();
  for (const char* key : {"b", "c"}) {
    writer.begin();
    writer.send({.topic = "t", .key = key, .value = key, .timestamp = old});
    writer.commit();
  }
  pass(70);
  copy();
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(expiring_tombstones, "a young record lets an old copy continue, even if it is aborted") {
  append("a", old);
  copy();
  pass(90);
  transaction("x").abort();
  append("b", old);
  copy();
  CHECK(read(target) == "ab");
}

TEST_CASE_METHOD(two_clusters, "produce keeps an exported timestamp before 1970") {
  append("a", -5000);
  const char* const format = GENERATE("--json", "--csv");
  run(source, {"consume", "t", "-e", format});
  const scratch_folder folder;
  target.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}}});
  run(target, {"produce", "t", format, folder.write("export", printed), "-q"});
  REQUIRE_THAT(failure, Catch::Matchers::Equals(""));
  CHECK(target.records("t", 0).at(0).timestamp == -5000);
}

TEST_CASE_METHOD(two_clusters, "produce and copy name the codec in which a topic accepts a timestamp before 1970") {
  const int earlier = GENERATE(0, 1001);  // the checks in advance see 1,000 records
  append(std::string(static_cast<std::size_t>(earlier), 'a'));
  append("b", -5000);
  target.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}, {"compression.type", "gzip"}}});
  const scratch_folder folder;
  run(target, {"produce", "t", "--json", folder.write("export", R"({"value":"b","timestamp":-5000})")});
  CHECK_THAT(failure, Contains("before 1970") && Contains("pass -z gzip"));
  CHECK(try_copy({"--dry-run"}).empty() == (earlier > 0));
  CHECK_THAT(try_copy(), Contains("pass -z gzip"));
  copy({"-z", "gzip"});
  CHECK(read(target) == std::string(static_cast<std::size_t>(earlier), 'a') + 'b');
}

TEST_CASE_METHOD(two_clusters, "copy needs force if a new target cannot get a setting that keeps its records") {
  const std::string key = GENERATE("retention.ms", "flush.ms");
  run(source, {"configs", "set", "t", "flush.ms=5"});
  target.control(api_key::create_topics, [key](fake_request& one) {
    const bool has_key = one.body_json().find('"' + key + '"') != std::string::npos;
    return has_key ? one.fail(broker_errc::invalid_config) : one.pass();
  });
  CHECK(try_copy().empty() == (key == "flush.ms"));
  CHECK_THAT(said + failure, Contains("does not get " + key));
  CHECK(target.topic_id("t").has_value() == (key == "flush.ms"));
  copy({"--force"});
}

TEST_CASE_METHOD(two_clusters, "copy writes each record once whether or not a failed commit was applied") {
  append("abc");
  commit(source, "g", 1);
  after_records(api_key::end_txn, {GENERATE(fake_verdict::kind::fail, fake_verdict::kind::apply_then_fail),
                                   broker_errc::producer_fenced});
  copy();
  append("d");
  copy({"-g", "g"});
  CHECK(read(target) == "abcd");
  CHECK(unread("g") == "bcd");
}

TEST_CASE_METHOD(two_clusters, "copy starts a new producer if the target has forgotten its own") {
  append("abc");
  after_records(api_key::end_txn, {fake_verdict::kind::fail, broker_errc::invalid_producer_id_mapping});
  copy();
  CHECK_THAT(said, Contains("continuing from the stored progress"));
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(two_clusters, "copy without the permission for transactions says so and skips nothing") {
  target = fake_cluster(
      {.broker_configs = {{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
                          {"allow.everyone.if.no.acl.found", "true"}},
       .seed = 2});
  target.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}}});
  admin_of(target).create_acls({{.type = acl_resource::transactional_id,
                                 .name = "*",
                                 .principal = "User:other",
                                 .operation = acl_operation::all},
                                {.name = "t", .principal = "User:ANONYMOUS", .operation = acl_operation::write}});
  append("abc");
  commit(source, "g", 1);
  after_records(api_key::produce, {fake_verdict::kind::fail, broker_errc::topic_authorization_failed});
  CHECK_THAT(try_copy(), Contains("TOPIC_AUTHORIZATION_FAILED"));
  CHECK_THAT(said, Contains("allows no transactions") && Contains("DescribeConfigs"));
  copy({"--force"});
  CHECK_THAT(said, Contains("some records twice"));
  admin_of(target).create_acls({{.name = "t", .principal = "User:ANONYMOUS", .operation = acl_operation::all}});
  copy({"-g", "g"});
  CHECK_THAT(said, !Contains("twice"));
  CHECK_THAT(read(target), Catch::Matchers::Matches("ab?c?abc"));
  CHECK(unread("g") == "bc");
}

TEST_CASE_METHOD(two_clusters, "copy writes to a target that has no producer ids") {
  target.cap_version(api_key::init_producer_id, -1);
  append("abc");
  copy();
  CHECK_THAT(said, Contains("allows no transactions"));
  copy();
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(two_clusters, "copy appends an overdue record only after a recent one") {
  constexpr std::int64_t hour = 3'600'000;
  target.create_topic("t", 1, {.configs = {{"retention.ms", std::to_string(10 * hour)}}});
  target.append("t", 0, {{.timestamp = wall_clock_now() - 6 * hour, .value = "X"}});
  SECTION("of the source") {
    append("a", wall_clock_now() - 4 * hour);
    append("b", wall_clock_now() - 11 * hour);
    copy({"--append"});
    CHECK(read(target) == "Xab");
  }
  SECTION("of the target") {
    append("a", wall_clock_now() - 11 * hour);
    CHECK_THAT(try_copy({"--append"}), Contains("--current-time") && Contains("configs set t retention.ms=756"));
    target.append("t", 0, {{.timestamp = wall_clock_now() - 4 * hour, .value = "Y"}});
    copy({"--append"});
    CHECK(read(target) == "XYa");
  }
}

TEST_CASE_METHOD(two_clusters, "copy only warns if it may not read the settings of an existing target") {
  append("a", 1000);
  target.create_topic("t");
  target.control(api_key::describe_configs,
                 [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  copy({"--append"});
  CHECK_THAT(said, Contains("cannot be compared"));
  CHECK(read(target) == "a");
}

TEST_CASE_METHOD(two_clusters, "produce does not take a topic for its own that somebody else has created") {
  const scratch_folder folder;
  const words line{"produce", "t", "--json", folder.write("export", R"({"value":"a","timestamp":1000})")};
  std::int64_t records = 0;
  SECTION("before, although a broker does not know it yet") {
    target.create_topic("t");
    target.control(api_key::metadata, [asked = std::make_shared<bool>(false)](fake_request& one) {
      const bool is_stale = one.body_json().find(R"("t")") != std::string::npos && !std::exchange(*asked, true);
      return is_stale ? one.fail(broker_errc::unknown_topic_or_partition) : one.pass();
    });
  }
  SECTION("at the same moment") {
    records = 1;
    target.control(
        api_key::describe_configs,
        [this](fake_request& one) {
          target.append("t", 0, {{.timestamp = 1000, .value = "X"}});
          return one.delay(std::chrono::milliseconds(1));
        },
        1);
  }
  run(target, line);
  CHECK_THAT(failure, Contains("no recent record"));
  CHECK(target.end_offset("t", 0) == records);
  run(target, {"configs", "get", "t"});
  CHECK(printed.empty());
}

TEST_CASE_METHOD(two_clusters, "copy reports all problems of a target before it writes") {
  source.add_partitions("t", 2);
  append("a", 1000);
  target.create_topic("t", 1, {.configs = {{"max.message.bytes", "1000"}}});
  target.append("t", 0, {{.value = "X"}});
  CHECK_THAT(try_copy(), Contains("delete the oldest records at once"));
  CHECK_THAT(said, Contains("fewer partitions") && Contains("other records") && Contains("smaller size limit"));
  CHECK_THAT(try_copy({"--force", "--append"}), Contains("fewer partitions"));
  CHECK_THAT(try_copy({"--progress-topic", "t"}), Contains("cleanup.policy=compact"));
  CHECK(admin_of(target).list_topics() == words{"t"});
  copy({"--force", "--append", "-p", "0"});
  CHECK(read(target) == "Xa");
  run(source, {"copy", "t", "--to-brokers", source.bootstrap_servers(), "--force", "--append"});
  CHECK_THAT(failure, Contains("the source itself"));
}

TEST_CASE_METHOD(two_clusters, "copy moves a group but adds no records after producers have moved to the target") {
  append("ab");
  copy();
  target.append("t", 0, {{.value = "X"}});
  commit(source, "g", 2);
  copy({"-g", "g"});
  CHECK(unread("g") == "X");
  append("c");
  CHECK_THAT(try_copy(), Contains("other records"));
}

TEST_CASE("copy starts again for a recreated target and rejects a recreated source") {
  two_clusters both(GENERATE("2.1", "4.4"));
  both.append("abc");
  both.copy();
  both.target.delete_topic("t");
  both.copy();
  both.source.delete_topic("t");
  both.source.create_topic("t");
  both.append("X");
  CHECK_FALSE(both.try_copy().empty());
  CHECK_THAT(both.said + both.failure, Contains("recreated"));
  CHECK(both.read(both.target) == "abc");
}

TEST_CASE_METHOD(two_clusters, "copy fails if the source has lost records since the last run") {
  append("abc");
  copy();
  SECTION("to retention") {
    append("de");
    source.delete_records_before("t", 0, 4);
    CHECK_THAT(try_copy(), Contains("offsets 3 to 3 of t-0 were deleted"));
    copy({"--force"});
    CHECK(read(target) == "abce");
  }
  SECTION("to an unclean election") {
    source.elect_uncleanly("t", 0, 1, 1);
    append("XYZ");
    CHECK_THAT(try_copy(), Contains("log_truncated"));
  }
}

TEST_CASE_METHOD(two_clusters, "copy keeps the start of a relative range and copies added partitions completely") {
  transaction("abc").commit();
  copy({"-o", "-1"});
  append("de");
  source.add_partitions("t", 2);
  source.append("t", 1, {{.value = "1"}, {.value = "2"}});
  copy({"-o", "-1"});
  CHECK(read(target) == "cde");
  CHECK(target.records("t", 1).size() == 2);
}

TEST_CASE_METHOD(two_clusters, "copy extends a range of time only if it has left out no record") {
  append("a", 1000);
  append("b", 2000);
  append("c", 3000);
  append("d", 5000);
  append("e", 3500);
  copy({"-o", "@2000:3000"});
  CHECK(read(target) == "b");
  commit(source, "g", 2);
  CHECK_THAT(try_copy({"-o", "@2000:4000", "-g", "g"}), Contains("outside the range"));
  CHECK(read(target) == "bce");
  CHECK_THAT(try_copy({"-o", "@2000"}), Contains("would lack some"));
}

TEST_CASE_METHOD(two_clusters, "copy creates a target that keeps the append times and fits a smaller cluster") {
  source = fake_cluster({.nodes = 3});
  source.create_topic(
      "t", 1,
      {3, {{"message.timestamp.type", "LogAppendTime"}, {"min.insync.replicas", "2"}, {"max.message.bytes", "200"}}});
  append("abcdefghijklmnopqrstuvwxyz");
  commit(source, "g", 23);
  copy({"-g", "g"});
  CHECK_THAT(said, Contains("replication factor 1 instead of 3"));
  CHECK(target.records("t", 0).at(0) == source.records("t", 0).at(0));
  CHECK(unread("g") == "xyz");
}

TEST_CASE_METHOD(two_clusters, "copy fails despite force if it would copy nothing of its range") {
  append("abcdefgh");
  copy({"--append", "-o", "5:6"});
  CHECK_THAT(try_copy({"--append", "--force", "-o", "2:3"}), Contains("would copy nothing"));
  copy({"--append", "-o", "2:3", "--progress-topic", "second"});
  copy({"--append", "--force", "-o", "5:6"});
  source.delete_records_before("t", 0, 2);
  CHECK_THAT(try_copy({"--append", "--force", "-o", "0:1", "--progress-topic", "third"}),
             Contains("would copy nothing"));
  CHECK(read(target) == "fc");
}

TEST_CASE_METHOD(two_clusters, "copy with force continues if retention overtakes it") {
  append("abcd");
  // The run stores its plan before it reads the source.
  target.control(
      api_key::end_txn,
      [this](fake_request& one) {
        source.delete_records_before("t", 0, 2);
        return one.delay(std::chrono::milliseconds(1));
      },
      1);
  if (GENERATE(false, true)) {
    CHECK_THAT(try_copy(), Contains("offsets 0 to 1 of t-0 were deleted"));
  } else {
    copy({"--force"});
    CHECK(read(target) == "cd");
  }
}

TEST_CASE_METHOD(two_clusters, "copy gives a new target the durability of the source and warns about the rest") {
  source = fake_cluster({.nodes = 3, .broker_configs = {{"min.insync.replicas", "2"}}});
  target = fake_cluster({.nodes = 3, .broker_configs = {{"unclean.leader.election.enable", "true"}}, .seed = 2});
  source.create_topic("t", 1, {3});
  copy({"-r", "2"});
  CHECK_THAT(said, Contains("unclean.leader.election.enable is true") && !Contains("replication factor"));
  CHECK(admin_of(target).describe_topics({"t"}).at(0).partitions.at(0).replicas.size() == 2);
  run(target, {"configs", "get", "t"});
  CHECK_THAT(printed, Contains("min.insync.replicas\t2"));
  run(target, {"configs", "set", "t", "min.insync.replicas=1"});
  copy();
  CHECK_THAT(said, Contains("min.insync.replicas is 1, and 2") && Contains("replication factor is 2, and 3"));
}

TEST_CASE_METHOD(two_clusters, "copy with transactions needs no permission for idempotent writes") {
  target.control(api_key::init_producer_id, [](fake_request& one) {
    const bool has_id = one.body_json().find("_kafka-cli-copy") != std::string::npos;
    return has_id ? one.pass() : one.fail(broker_errc::cluster_authorization_failed);
  });
  append("ab");
  copy();
  CHECK(read(target) == "ab");
}

/// A run without transactions has copied "ab" and written "cd", but not their page.
struct unlisted_records : two_clusters {
  void fail_after_records(const words& line) {
    append("ab");
    copy(line);
    append("cd");
    target.control(api_key::produce, [this](fake_request& one) {
      return target.end_offset("t", 0) < 4 ? one.pass() : one.fail(broker_errc::topic_authorization_failed);
    });
    REQUIRE_FALSE(try_copy(line).empty());
    target.remove_all_controls();
    append("e");
  }
};

TEST_CASE_METHOD(unlisted_records, "copy finds the unlisted records of a run without transactions in the target") {
  fail_after_records({"--no-transactions"});
  commit(source, "g", 3);
  const bool stays_plain = GENERATE(true, false);
  copy(stays_plain ? words{"-g", "g", "--no-transactions"} : words{"-g", "g"});
  CHECK_THAT(said, !Contains("twice"));
  CHECK(printed == "t\tt\t0\t4\t5\t1\t1\t5\n");
  CHECK(target.records("t", 0) == source.records("t", 0));
  CHECK(target.end_offset("t", 0) == (stays_plain ? 5 : 6));
  CHECK(unread("g") == "de");
}

TEST_CASE_METHOD(unlisted_records, "copy without transactions says why it cannot continue exactly and skips nothing") {
  SECTION("with append") {
    fail_after_records({"--no-transactions", "--append"});
    target.append("t", 0, {source.records("t", 0).back()});
    copy({"--no-transactions", "--append"});
    CHECK_THAT(said, Contains("twice") && Contains("--append"));
    CHECK(read(target) == "abcdee");
  }
  SECTION("after retention") {
    fail_after_records({"--no-transactions"});
    target.delete_records_before("t", 0, 3);
    copy({"--no-transactions"});
    CHECK_THAT(said, Contains("twice") && Contains("has deleted"));
    CHECK(read(target) == "dcde");
    copy({"--status"});
    CHECK_THAT(printed, Contains("repeated"));
  }
}

TEST_CASE_METHOD(unlisted_records,
                 "records that a run has written after a gap show in the status and stop a cut-over") {
  fail_after_records({"--no-transactions"});
  append("f");
  target.append("t", 0, {source.records("t", 0).back()});
  copy({"--no-transactions"});
  REQUIRE(read(target) == "abcdfef");
  copy({"--status"});
  CHECK_THAT(printed, Contains("repeated"));
  CHECK_THAT(try_copy({"--cut-over"}), Contains("nothing was changed"));
  copy({"--cut-over", "--force"});
  CHECK_THAT(said, Contains("twice"));
  for (const int oldest : {4, 5}) {
    target.delete_records_before("t", 0, oldest);
    copy({"--status"});
    CHECK_THAT(printed, Contains(oldest == 4 ? "repeated" : "current"));
  }
}

TEST_CASE_METHOD(two_clusters, "copy warns about a stricter timestamp limit and about a record beyond it") {
  run(source, {"configs", "set", "t", "message.timestamp.after.max.ms=86400000"});
  target.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}}});
  append("ab");
  append("c", source.records("t", 0).back().timestamp + 7'200'000);
  copy({"--dry-run"});
  CHECK_THAT(said, Contains("would reject the timestamp at offset 2 of t-0"));
  copy({"-o", ":2"});
  CHECK_THAT(said, Contains("rejects timestamps that the source accepts"));
}

TEST_CASE_METHOD(unlisted_records, "copy knows unlisted records by their producer after the source has lost them") {
  run(source, {"configs", "set", "t", "cleanup.policy=compact"});
  fail_after_records({"--no-transactions"});
  source.append("t", 0, {{.key = "c", .value = "C"}});
  append("f");
  source.compact("t", 0);
  commit(source, "g", 3);
  copy({"--no-transactions", "-g", "g"});
  CHECK_THAT(said, !Contains("another writer") && !Contains("twice"));
  CHECK(unread("g") == "deCf");
  CHECK(read(target) == "abcdeCf");
}

TEST_CASE_METHOD(unlisted_records, "copy knows unlisted records whose originals are deleted during its comparison") {
  fail_after_records({"--no-transactions"});
  commit(source, "g", 2);
  // The comparison that counts follows the run's claim.
  source.control(api_key::fetch, [this, before = target.end_offset("_kafka-cli-copy", 0)](fake_request& one) {
    if (target.end_offset("_kafka-cli-copy", 0) > before) source.delete_records_before("t", 0, 3);
    return one.pass();
  });
  copy({"--no-transactions", "-g", "g"});
  source.remove_all_controls();
  CHECK_THAT(said, !Contains("twice"));
  CHECK(unread("g") == "cde");
  CHECK(read(target) == "abcde");
}

TEST_CASE_METHOD(two_clusters, "copy with status shows the state and the lag and changes nothing") {
  const auto status = [this] {
    copy({"--status"});
    return printed;
  };
  append("abc");
  CHECK(status() == "t\tt\tnew\t3\t0\n");
  CHECK(admin_of(target).list_topics().empty());
  copy({"-o", ":1"});
  CHECK(status() == "t\tt\tbehind\t2\t1\n");
  copy();
  CHECK(status() == "t\tt\tcurrent\t0\t3\n");
  target.append("t", 0, {{.value = "X"}});
  copy({"--status", "--json"});
  CHECK(printed == R"({"topic":"t","target":"t","state":"cut-over","lag":0,"total":3,"error":null})"
                   "\n");
}

TEST_CASE_METHOD(two_clusters, "copy with force copies a partition although another has lost the whole range") {
  append("abc");
  source.add_partitions("t", 2);
  source.append("t", 1, std::vector<fake_record>(3));
  source.delete_records_before("t", 1, 3);
  copy({"-o", "0:2", "--force"});
  CHECK(read(target) == "ab");
}

TEST_CASE_METHOD(two_clusters, "copy stores nothing if it has nothing to copy") {
  const words mode = GENERATE(words{}, words{"--no-transactions"});
  append("a");
  copy(mode);
  const std::int64_t end = target.end_offset("_kafka-cli-copy", 0);
  copy(mode);
  CHECK(target.end_offset("_kafka-cli-copy", 0) == end);
}

TEST_CASE_METHOD(two_clusters, "copy keeps sending while it waits for a distant target") {
  for (int each = 0; each < 40; ++each) source.append("t", 0, {{.value = std::string(100'000, 'v')}});
  target.set_service_time(api_key::produce, std::chrono::milliseconds(200));
  copy();
  CHECK(target.end_offset("t", 0) <= 40 + 2);  // a marker for each commit
}

/// The test plays a run that follows t without transactions.
struct other_run : two_clusters {
  other_run() {
    append("a");
    for (fake_cluster* each : {&source, &target})
      each->create_topic(progress, 1, {.configs = {{"cleanup.policy", "compact"}}});
    target.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}}});
  }
  static void claim(const fake_cluster& from, fake_cluster& to) {
    const std::string name = copying::copy_name(admin_of(from).describe_cluster().cluster_id, "t", "t");
    to.append(progress, 0,
              {{.key = copying::claim_key(name, "other"),
                .value = copying::encode_claim({.run = "other", .follows = true})}});
  }
  /// How long a copy takes while the other run lives for so many seconds.
  double seconds_beside(fake_cluster& to, int lifetime, bool is_stalled = false) {
    const auto began = std::chrono::steady_clock::now();
    const auto seconds = [began] {
      return std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
    };
    const std::jthread beats([&] {
      for (int second = 1; second <= lifetime; ++second) {
        test::wait_until([&] { return seconds() >= second; });
        to.append(progress, 0, {{.key = "heartbeat/run:other", .value = copying::encode_heartbeat(is_stalled)}});
      }
    });
    try_copy();
    return seconds();
  }

  static constexpr const char* progress = "_kafka-cli-copy";
};

TEST_CASE_METHOD(other_run, "copy waits for a predecessor while it lives, and longer if it was stalled") {
  claim(source, target);
  const bool is_stalled = GENERATE(false, true);
  CHECK(seconds_beside(target, 10, is_stalled) == Approx(is_stalled ? 46 : 16).margin(2));
  CHECK(read(target) == "a");
}

TEST_CASE_METHOD(other_run, "a run in the other direction blocks a copy only while it lives") {
  claim(target, source);
  seconds_beside(source, 3);
  CHECK_THAT(failure, Contains("would loop"));
  copy();
}

TEST_CASE_METHOD(other_run, "a run in the other direction does not block a copy once it has lost its source") {
  claim(target, source);
  target.delete_topic("t");
  seconds_beside(source, 3);
  CHECK(read(target) == "a");
}

TEST_CASE_METHOD(other_run,
                 "a run without transactions sends heartbeats while the target stalls, and then deletes them") {
  target.control(
      api_key::produce,
      [this](fake_request& one) {
        return target.end_offset("t", 0) > 0 ? one.delay(std::chrono::seconds(12)) : one.pass();
      },
      1);
  copy({"--no-transactions"});
  std::vector<fake_record> beats = target.records(progress, 0);
  std::erase_if(beats, [](const fake_record& each) { return !each.key->starts_with("heartbeat/"); });
  REQUIRE(std::ranges::count(beats, copying::encode_heartbeat(true), &fake_record::value) >= 6);
  CHECK_FALSE(beats.back().value);
}

/// Copies all topics of the source.
struct many_topics : two_clusters {
  using two_clusters::two_clusters;

  std::string copy_all(words line = {}) {
    line.insert(line.begin(), {"copy", "--pattern", ".*", "--to-brokers", target.bootstrap_servers()});
    run(source, line);
    return failure;
  }
  /// Calls `steps` during a run with --follow, and then ends that by deleting the source's topics.
  void follow(words line, const std::function<bool()>& steps) {
    bool has_succeeded = false;
    std::thread other([&] {
      has_succeeded = steps();
      for (const std::string& name : admin_of(source).list_topics()) source.delete_topic(name);
    });
    line.emplace_back("--follow");
    copy_all(line);
    other.join();
    INFO(said << failure);
    REQUIRE(has_succeeded);
  }
  /// Appends a record to the source, and waits until the target has it, committed or not.
  bool passes(const std::string& topic, const std::string& value) {
    source.append(topic, 0, {{.value = value}});
    return test::wait_until([&] {
      return target.topic_id(topic) && std::ranges::count(target.records(topic, 0), value, &fake_record::value) > 0;
    });
  }
  std::string committed(const std::string& topic) {
    run(target, {"consume", topic, "-e", "--read-committed", "-f", "%s"});
    return printed;
  }

  void fill(const std::string& topic, compression codec, int count) {
    producer writer({.bootstrap_servers = source.bootstrap_servers(), .batch_bytes_max = 50'000, .compression = codec});
    const std::string value(1000, 'v');
    while (count-- > 0) writer.send({.topic = topic, .value = value}, detached);
    REQUIRE_FALSE(writer.close());
  }
  /// How many of the target's records have this codec.
  int count_with(const std::string& topic, compression codec) {
    consumer reader({.bootstrap_servers = target.bootstrap_servers()});
    reader.assign({{topic, 0, position::oldest()}});
    int count = 0;
    while (reader.position_of({topic, 0}).value_or(0) < target.end_offset(topic, 0)) {
      for (const record_view& each : reader.poll(std::chrono::milliseconds(100))) count += each.batch().codec == codec;
    }
    return count;
  }
};

TEST_CASE("copy needs no more requests and connections for forty topics than for four") {
  const auto requests_for = [](int count) {
    many_topics both;
    for (int each = 0; each < count; ++each) {
      both.source.create_topic(std::to_string(each), 3);
      both.source.append(std::to_string(each), 1, {{.value = "a"}});
    }
    REQUIRE(both.copy_all().empty());
    CHECK(both.target.records(std::to_string(count - 1), 1).size() == 1);
    CHECK(admin_of(both.target).list_transactions().transactions.size() == 1);
    // A new connection begins with a request too. How often a client fetches depends on time.
    const auto is_counted = [](const recorded_request& one) { return one.key != api_key::fetch; };
    return std::ranges::count_if(both.source.requests(), is_counted) +
           std::ranges::count_if(both.target.requests(), is_counted);
  };
  CHECK(requests_for(40) < requests_for(4) + 30);
}

TEST_CASE_METHOD(many_topics, "copy creates many large topics although that takes longer than the timeout") {
  for (int each = 0; each < 11; ++each) source.create_topic(std::to_string(each), 1000);
  target.control(api_key::create_topics, [](fake_request& one) {
    const std::string body = one.body_json();
    int count = 0;
    for (std::size_t at = 0; (at = body.find(R"("numPartitions":1000)", at)) != std::string::npos; ++at) ++count;
    const bool is_real = body.find(R"("validateOnly":false)") != std::string::npos;
    return is_real ? one.delay(std::chrono::seconds(10 * count)) : one.pass();
  });
  CHECK(copy_all({"-p", "0"}).empty());
}

TEST_CASE_METHOD(many_topics, "a slow run without transactions stops writing a topic that is taken over") {
  source.create_topic("z");
  for (const char* name : {"t", "z"}) {
    target.create_topic(name, 1, {.configs = {{"retention.ms", "-1"}}});
    for (int each = 0; each < 30; ++each)
      source.append(name, 0, {{.value = std::to_string(each) + std::string(1000, 'v')}});
  }
  const std::string key =
      copying::claim_key(copying::copy_name(admin_of(source).describe_cluster().cluster_id, "t", "t"), "later");
  target.control(
      api_key::produce,
      [&](fake_request& one) {
        if (target.end_offset("t", 0) == 0) return one.pass();
        target.append("_kafka-cli-copy", 0,
                      {{.key = key, .value = copying::encode_claim({.run = "later", .turn = 1000})}});
        return one.delay(std::chrono::seconds(1));
      },
      1);
  target.control(api_key::produce, [](fake_request& one) { return one.delay(std::chrono::seconds(1)); });
  CHECK(copy_all({"--no-transactions", "--to-property", "batch.size=1100", "--to-property",
                  "max.in.flight.requests.per.connection=1"}) == "another run has taken over 1 of 2 topics: t");
  target.remove_all_controls();
  CHECK_THAT(said, !Contains("twice") && !Contains("another writer"));
  CHECK(target.end_offset("t", 0) <= 5);
  CHECK(target.records("z", 0) == source.records("z", 0));
}

TEST_CASE_METHOD(many_topics, "copy keeps the codec of each topic unless an option or a property selects one") {
  for (const compression codec : {compression::none, compression::lz4, compression::zstd})
    fill(std::string(to_string(codec)), codec, 100);
  const words line = GENERATE(words{}, words{"-z", "none"}, words{"--to-property", "compression.type=none"});
  REQUIRE(copy_all(line).empty());
  for (const compression codec : {compression::none, compression::lz4, compression::zstd}) {
    CHECK(count_with(std::string(to_string(codec)), line.empty() ? codec : compression::none) == 100);
    CHECK(committed(std::string(to_string(codec))).size() == 100'000);
  }
}

TEST_CASE_METHOD(many_topics, "copy follows a source that begins to compress, and warns if it must not") {
  source.create_topic("logs", 1, {.configs = {{"retention.bytes", "100000000"}}});
  fill("logs", compression::none, 1100);
  fill("logs", compression::zstd, 3000);
  if (GENERATE(true, false)) {
    REQUIRE(copy_all().empty());
    CHECK(count_with("logs", compression::zstd) >= 2900);
    CHECK(committed("logs").size() == 4'100'000);
  } else {
    REQUIRE(copy_all({"-z", "none"}).empty());
    CHECK_THAT(said, Contains("less compressed than its source"));
  }
}

TEST_CASE_METHOD(many_topics, "copy fails if a less compressed target outgrows the retention of its source") {
  source.create_topic("logs", 1, {.configs = {{"retention.bytes", "2000000"}}});
  fill("logs", compression::zstd, 3000);
  CHECK(copy_all({"-z", "none"}) == "gave up 1 of 2 topics: logs");
  CHECK_THAT(said, Contains("retention.bytes deletes records"));
}

TEST_CASE("copy gives up a topic whose records are rejected, and copies the others once") {
  many_topics both(GENERATE("2.8", "4.4"));
  const words mode = GENERATE(words{"--force"}, words{"--force", "--no-transactions"});
  both.append("abc");
  for (const char* name : {"large", "z"}) both.source.create_topic(name);
  both.target.create_topic("large", 1, {.configs = {{"max.message.bytes", "200"}}});
  both.source.append("large", 0, {{.value = std::string(300, 'v')}});
  both.source.append("z", 0, {{.value = "z"}});
  CHECK(both.copy_all(mode) == "gave up 1 of 3 topics: large");
  CHECK_THAT(both.said, Contains("MESSAGE_TOO_LARGE") && Contains("current: t, z") && !Contains("twice"));
  CHECK(both.committed("t") + both.committed("z") == "abcz");
  CHECK(both.copy_all({"--status", "--json"}).empty());
  CHECK_THAT(both.printed, Contains(R"("state":"failed","lag":1,"total":0,"error":"MESSAGE_TOO_LARGE)"));
}

TEST_CASE_METHOD(many_topics,
                 "copy without transactions writes nothing after a rejected record, and continues exactly") {
  const bool is_large = GENERATE(false, true);
  const words lift{"configs", "set", "t", "message.timestamp.after.max.ms=86400000", "max.message.bytes=100000"};
  run(source, lift);
  target.create_topic("t", 1, {.configs = {{"max.message.bytes", "5000"}, {"retention.ms", "-1"}}});
  target.set_service_time(api_key::produce, std::chrono::milliseconds(20));
  fill("t", compression::none, 10);
  source.append("t", 0,
                {{.timestamp = source.records("t", 0).back().timestamp + (is_large ? 0 : 7'200'000),
                  .value = std::string(is_large ? 6000 : 1, 'X')}});
  for (const char* name : {"t", "z"}) fill(name, compression::none, 40);
  CHECK(copy_all({"--no-transactions", "--force", "--to-property", "batch.size=4000"}) == "gave up 1 of 2 topics: t");
  CHECK(target.end_offset("t", 0) <= 10);
  CHECK(target.records("z", 0) == source.records("z", 0));
  run(target, lift);
  copy({"--no-transactions"});
  CHECK(target.records("t", 0) == source.records("t", 0));
}

TEST_CASE("copy gives up only the topic that it may not write to") {
  const std::string version = GENERATE("2.8", "4.4");
  many_topics both(version);
  both.target = fake_cluster(
      {.broker_version = version,
       .broker_configs = {{"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
                          {"allow.everyone.if.no.acl.found", "true"}},
       .seed = 2});
  for (const char* name : {"a", "denied"}) both.source.create_topic(name);
  both.target.create_topic("denied");
  for (const acl_operation each : {acl_operation::read, acl_operation::describe_configs})
    admin_of(both.target).create_acls({{.name = "denied", .principal = "User:ANONYMOUS", .operation = each}});
  for (const char* name : {"a", "denied", "t"}) both.source.append(name, 0, {{.value = name}});
  CHECK(both.copy_all() == "gave up 1 of 3 topics: denied");
  CHECK(both.committed("a") + both.committed("t") == "at");
}

TEST_CASE_METHOD(many_topics, "a follower continues with the other topics if a source or a target is deleted") {
  for (const char* name : {"no-source", "no-target"}) source.create_topic(name);
  follow(GENERATE(words{}, words{"--no-transactions"}), [&] {
    if (!passes("t", "a") || !passes("no-target", "a")) return false;
    source.delete_topic("no-source");
    target.delete_topic("no-target");
    source.append("no-target", 0, {{.value = "b"}});
    const auto began = std::chrono::steady_clock::now();
    source.create_topic("late");
    return passes("t", "b") &&
           test::wait_until([&] { return std::chrono::steady_clock::now() > began + std::chrono::seconds(15); }) &&
           passes("t", "c");
  });
  CHECK_THAT(said, Contains("the source no-source was deleted") && Contains("the target no-target was deleted") &&
                       Contains("the new topic late matches"));
  CHECK_FALSE(target.topic_id("late"));
  CHECK(committed("t") == "abc");
}

TEST_CASE_METHOD(two_clusters, "copy moves no group past a record that another producer has written during the copy") {
  words line = GENERATE(words{}, words{"--no-transactions"});
  append("ab");
  copy(line);
  append("cd");
  // It comes just before the run's first batch, so only the acknowledged offsets show it.
  target.control(
      api_key::produce,
      [this](fake_request& one) {
        if (!writes_records(one)) return one.pass();
        target.append("t", 0, {{.value = "X"}});
        return one.delay(std::chrono::milliseconds(1));
      },
      1);
  copy(line);
  CHECK_THAT(said, Contains("records of another writer"));
  commit(source, "before", 1);
  commit(source, "after", 3);
  line.insert(line.end(), {"-g", "before,after"});
  CHECK_THAT(try_copy(line), Contains("group after was not moved") && Contains("another writer"));
  CHECK_FALSE(target.committed_offset("after", "t", 0));
  CHECK(unread("before") == "bXcd");
  copy({"--status"});
  CHECK_THAT(printed, Contains("mixed"));
}

TEST_CASE_METHOD(many_topics, "a follower with a distant target commits soon after a burst") {
  target = fake_cluster({.seed = 2, .delay = std::chrono::milliseconds(150)});
  fill("t", compression::none, 200);
  follow({}, [&] {
    if (!passes("t", "last")) return false;
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds(1500);
    const auto has_marker = [&] { return target.end_offset("t", 0) > 201; };
    return test::wait_until(has_marker) && std::chrono::steady_clock::now() < deadline;
  });
}

TEST_CASE_METHOD(many_topics, "an idle follower opens no connections for its own heartbeats or those of others") {
  std::ptrdiff_t connections = 0;
  const std::chrono::seconds delay(GENERATE(0, 2));  // late claims make heartbeats urgent
  follow({"--no-transactions"}, [&] {
    if (!passes("t", "a")) return false;
    if (delay.count() > 0)
      target.control(api_key::list_offsets, [delay](fake_request& one) { return one.delay(delay); });
    for (int beat = 0; beat < 12; ++beat) {
      if (beat == 6) target.clear_requests();
      if (delay.count() == 0) target.append("_kafka-cli-copy", 0, {{.key = "heartbeat/run:other", .value = "{}"}});
      const auto due = std::chrono::steady_clock::now() + std::chrono::seconds(5);
      test::wait_until([due] { return std::chrono::steady_clock::now() >= due; });
    }
    connections = std::ranges::count(target.requests(), api_key::api_versions, &recorded_request::key);
    return passes("t", "b");
  });
  CHECK(connections <= 2);
}

TEST_CASE_METHOD(many_topics, "a quota does not hold up the urgent heartbeats of a follower") {
  std::int64_t beats = 0;
  follow({"--no-transactions"}, [&] {
    if (!passes("t", "a")) return false;
    target.throttle(api_key::produce, std::chrono::seconds(25));
    if (!passes("t", "b")) return false;
    beats = -target.end_offset("_kafka-cli-copy", 0);
    const auto due = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    test::wait_until([due] { return std::chrono::steady_clock::now() >= due; });
    beats += target.end_offset("_kafka-cli-copy", 0);
    target.throttle(api_key::produce, {});
    return true;
  });
  CHECK(beats >= 13);
}

TEST_CASE_METHOD(many_topics, "a follower keeps to its rate and warns that the lag grows") {
  std::size_t copied = 0;
  follow({"--rate", "10"}, [&] {
    if (!passes("t", "a")) return false;
    const auto began = std::chrono::steady_clock::now();
    for (int second = 1; second <= 30; ++second) {
      source.append("t", 0, std::vector<fake_record>(50));
      test::wait_until([&] { return std::chrono::steady_clock::now() >= began + std::chrono::seconds(second); });
    }
    copied = target.records("t", 0).size();
    return true;
  });
  CHECK(copied > 100);
  CHECK(copied < 330);
  CHECK_THAT(said, Contains("the lag grows"));
}

}  // namespace
}  // namespace kafka::cli
