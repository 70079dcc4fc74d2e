// SPDX-License-Identifier: Apache-2.0
// kafka-cli copy, run inside the test, between two embedded clusters whose logs and responses the test changes.
#include <cstdio>
#include <memory>

#include <kafka/admin.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "cli/options.hpp"
#include "support/captured_errors.hpp"
#include "unit/cli/pipes_and_signals.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;
using words = std::vector<std::string>;

admin admin_of(const fake_cluster& cluster) {
  return admin({.bootstrap_servers = cluster.bootstrap_servers()});
}

/// The source has the topic t. Each letter of a text stands for a record.
struct two_clusters : test::blocked_signals {
  explicit two_clusters(const std::string& version = "4.4")
      : source({.broker_version = version}), target({.broker_version = version, .seed = 2}) {
    source.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}}});
  }

  /// Sets `printed`, `said` and `failure`.
  void run(const fake_cluster& cluster, words line) {
    line.insert(line.end(), {"-b", cluster.bootstrap_servers(), "--timeout", "60"});
    const request wanted = parse_command_line(line);
    REQUIRE(wanted.run);
    const scratch_folder folder;
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{std::fopen(folder.at("out").c_str(), "wb"), std::fclose};
    output out(fileno(file.get()));
    interrupts interrupted;
    context work{out, interrupted};
    failure.clear();
    said = test::errors_of([&] {
      try {
        wanted.run(work);
      } catch (const std::exception& thrown) {
        failure = thrown.what();
      }
    });
    out.flush();
    printed = folder.read("out");
  }

  std::string try_copy(words line = {}) {
    line.insert(line.begin(), {"copy", "t", "--to-brokers", target.bootstrap_servers()});
    run(source, line);
    return failure;
  }
  void copy(const words& line = {}) { REQUIRE_THAT(try_copy(line), Catch::Matchers::Equals("")); }

  std::string read(const fake_cluster& cluster, const std::string& from = "oldest") {
    run(cluster, {"consume", "t", "-p", "0", "-e", "--read-committed", "-f", "%s", "-o", from});
    REQUIRE(failure.empty());
    return printed;
  }
  std::string unread(const std::string& group) {
    return read(target, std::to_string(target.committed_offset(group, "t", 0).value()));
  }

  void append(std::string_view letters, timestamp_ms time = -1) {
    for (const char each : letters)
      source.append("t", 0, {{.timestamp = time, .key = std::string(1, each), .value = std::string(1, each)}});
  }
  producer transaction(std::string_view letters) {
    producer writer({.bootstrap_servers = source.bootstrap_servers(), .transactional_id = "load"});
    writer.init_transactions();
    writer.begin();
    for (const char& each : letters) writer.send("t", std::string_view(&each, 1), std::string_view(&each, 1));
    return writer;
  }
  static void commit(const fake_cluster& cluster, const std::string& group, std::int64_t offset,
                     const std::string& metadata = "") {
    REQUIRE_FALSE(admin_of(cluster).alter_group_offsets(group, {{{"t", 0}, offset, 0, metadata}}).at(0).failure);
  }
  /// Decides about the first request of this API after the target has got records.
  void after_records(api_key key, const fake_verdict& verdict) {
    target.control(
        key, [this, verdict](fake_request& one) { return target.end_offset("t", 0) > 0 ? verdict : one.pass(); }, 1);
  }

  fake_cluster source;
  fake_cluster target;
  std::string printed;
  std::string said;
  std::string failure;
};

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
  copy({"-o", "2", "-g", "g"});
  CHECK(unread("g").empty());
  CHECK_THAT(try_copy(), Contains("would lack offsets 0 to 1"));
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

TEST_CASE_METHOD(two_clusters, "copy stops before an open transaction and continues there") {
  append("a");
  producer open = transaction("b");
  append("c");
  copy();
  CHECK_THAT(said, Contains("open transaction"));
  CHECK(read(target) == "a");
  open.commit();
  copy();
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(two_clusters, "copy writes each record once whether or not a failed commit was applied") {
  append("abc");
  commit(source, "g", 1);
  after_records(api_key::end_txn, {GENERATE(fake_verdict::kind::fail, fake_verdict::kind::apply_then_fail),
                                   broker_errc::producer_fenced});
  CHECK_THAT(try_copy(), Contains("another run"));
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
  target.create_topic("t");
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
  copy();
  CHECK_THAT(said, Contains("some records twice"));
  admin_of(target).create_acls({{.name = "t", .principal = "User:ANONYMOUS"}});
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

}  // namespace
}  // namespace kafka::cli
