// SPDX-License-Identifier: Apache-2.0
// The conditions of kafka-cli copy --cut-over, and what a copy without that option says about them.
#include <thread>

#include "fake/two_clusters.hpp"
#include "support/wait_until.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;

/// "ab" is copied, and the group g has read "a".
struct migration : two_clusters {
  migration() {
    append("ab");
    commit(source, "g", 1);
    copy({"--no-transactions"});
  }

  std::string cut_over(words line = {}) {
    line.insert(line.end(), {"--cut-over", "-g", "g"});
    return try_copy(line);
  }
  std::string copy_back(const std::string& from = "newest") {
    run(target, {"copy", "t", "--to-brokers", source.bootstrap_servers(), "--append", "-o", from});
    return failure;
  }
  /// A run that writes no claim leaves a follower running.
  void check_refused(const std::string& cause, const words& line = {}) {
    const auto state = [this] {
      return std::pair(target.end_offset("_kafka-cli-copy", 0), target.committed_offset("g", "t", 0));
    };
    const auto before = state();
    CHECK_THAT(cut_over(line), Contains("nothing was changed"));
    CHECK_THAT(said, Contains(cause));
    CHECK((state() == before));
  }
  void check_needs_force(const std::string& cause) {
    check_refused(cause);
    CHECK(cut_over({"--force"}).empty());
    CHECK_THAT(said, Contains(cause));
  }
  /// Calls `step` at the first request of this API that the target gets.
  void at_first(api_key key, const std::function<void()>& step) {
    target.control(
        key,
        [step](fake_request& one) {
          step();
          return one.delay(std::chrono::milliseconds(1));
        },
        1);
  }
  static std::jthread after(int seconds, const std::function<void()>& step) {
    return std::jthread([step, due = std::chrono::steady_clock::now() + std::chrono::seconds(seconds)] {
      test::wait_until([due] { return std::chrono::steady_clock::now() >= due; });
      step();
    });
  }
  static producer open_transaction(const fake_cluster& cluster) {
    producer writer({.bootstrap_servers = cluster.bootstrap_servers(),
                     .transactional_id = "stuck",
                     .transaction_timeout = std::chrono::minutes(10)});
    writer.init_transactions();
    writer.begin();
    writer.send("t", "X", "X");
    return writer;
  }
  void configure(const fake_cluster& cluster, const std::string& setting) {
    run(cluster, {"configs", "set", "t", setting});
    REQUIRE(failure.empty());
  }
};

TEST_CASE_METHOD(migration, "a cut-over copies the last records, moves the group and can be repeated") {
  if (GENERATE(false, true)) target.delete_topic("t");
  transaction("cd").commit();
  commit(source, "g", 3);
  CHECK(cut_over({"--dry-run"}).empty());
  CHECK_FALSE(target.committed_offset("g", "t", 0));
  const words mode = GENERATE(words{}, words{"--no-transactions"});
  for (int round = 0; round < 2; ++round) {
    CHECK(cut_over(mode).empty());
    CHECK_THAT(said, Contains("the application can start"));
    CHECK(read(target) == "abcd");
    CHECK(unread("g") == "d");
  }
}

TEST_CASE("a cut-over of a part of a topic or without an end is a usage error") {
  for (const char* option : {"--follow", "--status", "--append", "--partition=0", "--from=1:2"})
    CHECK_THAT(parse_command_line({"copy", "t", "--to-topic", "u", "--cut-over", option}).complaint,
               Contains("--cut-over cannot"));
}

TEST_CASE_METHOD(migration, "a cut-over is refused while the source gets records, even with force") {
  const std::jthread writer = after(4, [this] { append("c"); });
  check_refused("t-0 is still written to", {"--force"});
}

TEST_CASE_METHOD(migration, "a cut-over fails if the source changes after the takeover") {
  const bool is_record = GENERATE(true, false);
  if (is_record) at_first(api_key::offset_commit, [this] { append("c"); });
  if (!is_record) at_first(api_key::produce, [this] { source.add_partitions("t", 2); });
  CHECK_THAT(cut_over(), Contains("the cut-over is incomplete"));
  CHECK_THAT(said, Contains("still written to") && !Contains("can start"));
  CHECK(cut_over().empty());
  CHECK(unread("g") == (is_record ? "bc" : "b"));
}

TEST_CASE_METHOD(migration, "a cut-over of a pattern fails if a matching topic appears") {
  at_first(api_key::produce, [this] { source.create_topic("t2"); });
  run(source, {"copy", "--pattern", "t.*", "--to-brokers", target.bootstrap_servers(), "--cut-over", "-g", "g"});
  CHECK_THAT(said + failure, Contains("t2") && Contains("the cut-over is incomplete"));
}

TEST_CASE_METHOD(two_clusters, "a run waits for a transaction that hides late records of its range of time") {
  append("ab", 1'600'000'000'000);
  producer open = migration::open_transaction(source);
  append("c", 1'600'000'000'000);
  const std::jthread ending = migration::after(10, [&open] { open.commit(); });
  copy({"-o", "@1500000000000:1600000001000"});
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(migration, "a run waits for the records after an open transaction") {
  producer open = open_transaction(source);
  append("c");
  const words line = GENERATE(words{}, words{"-g", "g"}, words{"-g", "g", "--cut-over"});
  const std::jthread ending = after(10, [&open] { open.abort(); });
  copy(line);
  CHECK_THAT(said, Contains("waiting for an open transaction in the source t-0"));
  CHECK(read(target) == "abc");
  if (!line.empty()) CHECK(unread("g") == "bc");
}

TEST_CASE_METHOD(migration, "a run that moves groups fails if a transaction in its range stays open") {
  const producer open = open_transaction(source);
  check_refused("open transaction in the source", {"--force"});
  CHECK_THAT(try_copy({"-g", "g"}), Contains("open transaction in the source"));
  copy({"-g", "g", "-o", ":2"});
}

TEST_CASE_METHOD(migration, "a run stops waiting for a transaction whose topic is recreated") {
  const producer open = open_transaction(source);
  const std::jthread recreating = after(10, [this] {
    source.delete_topic("t");
    source.create_topic("t");
  });
  CHECK_FALSE(try_copy({"-g", "g"}).empty());
  CHECK_THAT(said + failure, Contains("recreated") && !Contains("timed out"));
}

TEST_CASE_METHOD(migration, "a cut-over fails if a transaction stays open in the target") {
  const producer open = open_transaction(target);
  CHECK_FALSE(cut_over().empty());
  CHECK_THAT(said, Contains("open transaction in the target"));
}

TEST_CASE_METHOD(migration, "a cut-over is refused for a group that has members or no offsets") {
  check_refused("no committed offsets", {"-g", "typo"});
  const fake_cluster& cluster = GENERATE(true, false) ? source : target;
  consumer member(cluster.bootstrap_servers(), "t", "g", offset_reset::earliest);
  while (member.assigned().empty()) member.poll(std::chrono::milliseconds(10));
  member.commit();
  check_refused("stop its consumers", {"--force"});
}

TEST_CASE_METHOD(migration, "a cut-over needs all topics of its groups, and another run names the missing ones") {
  source.create_topic("returns");
  admin_of(source).alter_group_offsets("g", {{{"returns", 0}, 0}});
  check_refused("also reads returns", {"--force"});
  copy({"-g", "g"});
  CHECK_THAT(said, Contains("also reads returns"));
  CHECK(cut_over({"-t", "returns"}).empty());
  CHECK(target.committed_offset("g", "returns", 0) == 0);
  run(source, {"copy", "t", "--to-topic", "renamed", "-g", "g", "--cut-over"});
  CHECK(failure.empty());
}

TEST_CASE_METHOD(migration, "a cut-over needs force if a group has no source offset in a partition with records") {
  source.add_partitions("t", 3);
  source.append("t", 1, {{.value = "c"}});
  check_needs_force("has no offset in t-1, so");
  admin_of(target).alter_group_offsets("g", {{{"t", 1}, 1}});
  check_needs_force("t-1, but has none in the source");
}

TEST_CASE_METHOD(migration, "a cut-over takes no topic over if one of them is refused") {
  source.create_topic("wide", 2);
  target.create_topic("wide", 1);
  check_refused("fewer partitions", {"-t", "wide", "--force"});
}

TEST_CASE_METHOD(migration, "a cut-over needs force if the target is not like the source") {
  SECTION("the group is further there") {
    commit(target, "g", 2);
    check_needs_force("further than in the source");
  }
  SECTION("it has deleted records") {
    target.delete_records_before("t", 0, 1);
    check_needs_force("has deleted records that the source keeps");
  }
  SECTION("it has more partitions") {
    target.add_partitions("t", 2);
    check_needs_force("additional partitions");
  }
  SECTION("it will delete records") {
    configure(target, "retention.ms=604800000");
    CHECK_THAT(try_copy(), Contains("will delete records"));
    check_needs_force("will delete records");
  }
  SECTION("its settings are unknown") {
    target.control(api_key::describe_configs,
                   [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
    check_needs_force("cannot be compared");
  }
  SECTION("it may have missed tombstones") {
    for (const char* each : {"cleanup.policy=compact", "delete.retention.ms=1"}) configure(source, each);
    append("ccc");
    source.compact("t", 0);
    check_needs_force("may keep keys");
  }
  SECTION("it has records of another writer") {
    append("c");
    target.control(
        api_key::produce,
        [this](fake_request& one) {
          if (!writes_records(one)) return one.pass();
          target.append("t", 0, {{.value = "X"}});
          return one.delay(std::chrono::milliseconds(1));
        },
        1);
    copy();
    commit(source, "g", 3);
    check_refused("would skip records", {"--force"});
    commit(source, "g", 1);
    check_needs_force("another writer");
  }
}

TEST_CASE_METHOD(two_clusters,
                 "a cut-over accepts that the target has deleted overdue records unless they are unread") {
  append("a", 1000);
  append("b");
  copy();
  run(source, {"configs", "set", "t", "retention.ms=604800000"});
  target.delete_records_before("t", 0, 1);
  REQUIRE(read(source) == "ab");
  copy({"--cut-over"});
  commit(source, "g", 0);
  CHECK_THAT(try_copy({"--cut-over", "-g", "g"}), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("that group g has not read"));
}

TEST_CASE_METHOD(migration,
                 "records that were deleted before they were copied show in the status and stop a cut-over") {
  append("cd");
  source.delete_records_before("t", 0, 4);
  for (const char* cause : {"deleted before they were copied", "lacks records that t-0 had before offset 4"}) {
    copy({"--status", "--json"});
    CHECK_THAT(printed, Contains(R"("state":"incomplete")") && Contains(cause));
    check_needs_force(cause);
  }
}

TEST_CASE_METHOD(migration, "the summary of a run that is forced past a loss says incomplete, as do later ones") {
  append("cd");
  source.delete_records_before("t", 0, 3);
  for (const words& line : {words{"--json", "--force"}, words{"--json"}}) {
    copy(line);
    CHECK_THAT(printed, Contains(R"("state":"incomplete")"));
  }
}

TEST_CASE_METHOD(migration, "a truncated log shows in the status and stops a cut-over") {
  (GENERATE(true, false) ? source : target).elect_uncleanly("t", 0, 1, 1);
  copy({"--status"});
  CHECK(printed == "t\tt\tincomplete\t0\t2\n");
  check_refused("truncated", {"--force"});
}

TEST_CASE_METHOD(migration, "the way back from a cut-over copies only the records that were written since") {
  REQUIRE(cut_over().empty());
  const words back{"copy",     "t",  "--to-brokers", source.bootstrap_servers(), "--no-transactions",
                   "--append", "-o", "newest"};
  run(target, back);
  target.append("t", 0, {{.value = "c"}});
  run(target, back);
  CHECK(failure.empty());
  CHECK(read(source) == "abc");
}

TEST_CASE_METHOD(migration, "the way back skips the records that were copied forward after its first run") {
  REQUIRE(copy_back().empty());
  for (const char* letters : {"cd", "e"}) {
    append(letters);
    copy({"--append"});
    target.append("t", 0, {{.value = "X"}});
  }
  if (GENERATE(false, true)) target.compact("_kafka-cli-copy", 0);
  CHECK(copy_back().empty());
  CHECK_THAT(said, Contains("skipping"));
  CHECK(read(source) == "abcdeXX");
}

TEST_CASE_METHOD(migration, "the way back returns the copies whose originals are deleted") {
  REQUIRE(copy_back().empty());
  append("cde");
  copy();
  source.delete_records_before("t", 0, 4);
  CHECK(copy_back().empty());
  CHECK(read(source) == "ecd");
}

TEST_CASE_METHOD(two_clusters, "a copy to another name replays the records that came from there") {
  append("ab");
  source.create_topic("parked", 1, {.configs = {{"retention.ms", "-1"}}});
  const words replay{"copy", "parked", "--to-topic", "t", "--append", "-o", "newest"};
  for (const words& line : {replay, words{"copy", "t", "--to-topic", "parked"}, replay}) run(source, line);
  CHECK(read(source) == "abab");
}

TEST_CASE_METHOD(two_clusters, "a copy from the newest offset does not wait for an unrelated copy into its source") {
  const words line{"--append", "-o", "newest"};
  copy(line);
  append("a");
  source.create_topic("_kafka-cli-copy");
  producer other({.bootstrap_servers = source.bootstrap_servers(), .transactional_id = "other"});
  other.init_transactions();
  other.begin();
  other.send("_kafka-cli-copy", "c:x:y/0:0", "{}");
  copy(line);
  CHECK_THAT(said, !Contains("waiting"));
  CHECK(read(target) == "a");
}

TEST_CASE_METHOD(migration, "the way back copies records that have replaced truncated copies") {
  REQUIRE(copy_back().empty());
  append("cde");
  copy({"--no-transactions"});
  target.elect_uncleanly("t", 0, 1, 2);
  const std::string written = GENERATE("X", "WXYZ");
  for (const char each : written) target.append("t", 0, {{.value = std::string(1, each)}});
  CHECK(copy_back().empty());
  CHECK(read(source) == "abcde" + written);
}

TEST_CASE_METHOD(migration, "the way back from a time is refused only if the old topic would get its records twice") {
  const timestamp_ms last = source.records("t", 0).back().timestamp;
  target.append("t", 0, {{.timestamp = last + 1, .value = "c"}});
  CHECK_THAT(copy_back("@1500000000000"), Contains("'-p 0 -o 2'"));
  const bool restores = GENERATE(false, true);
  if (restores) source.delete_records_before("t", 0, 2);
  CHECK(copy_back(restores ? "@1500000000000" : '@' + std::to_string(last + 1)).empty());
  CHECK(read(source) == "abc");
}

TEST_CASE_METHOD(migration, "copying forward again is refused after the way back has returned records") {
  REQUIRE(copy_back().empty());
  target.append("t", 0, {{.value = "c"}});
  REQUIRE(copy_back().empty());
  CHECK_THAT(try_copy({"--append"}), Contains("delete the target"));
  CHECK(read(target) == "abc");
}

TEST_CASE_METHOD(migration, "a cut-over needs force if its topics have other groups, or if it cannot tell") {
  commit(source, "audit", 1);
  source.create_topic("u");
  admin client = admin_of(source);
  for (int number = 0; number < 100; ++number)
    client.alter_group_offsets("b-unrelated-" + std::to_string(number), {{{"u", 0}, 0}});
  admin_of(source).alter_share_group_offsets("queue", {{{"t", 0}, 0}});
  consumer member({.bootstrap_servers = source.bootstrap_servers(), .group_id = "live", .auto_commit = false});
  member.subscribe({"t"});
  while (member.assigned().empty()) member.poll(std::chrono::milliseconds(10));
  check_needs_force("but is not moved");
  CHECK_THAT(said, Contains("group audit also") && Contains("group queue also") && Contains("group live also") &&
                       !Contains("group g also") && !Contains("unrelated") && !Contains("cannot tell"));
  source.control(api_key::list_groups,
                 [](fake_request& one) { return one.fail(broker_errc::cluster_authorization_failed); });
  CHECK(cut_over().empty());
  CHECK_THAT(said, Contains("cannot tell whether more groups"));
}

TEST_CASE_METHOD(migration, "a cut-over finds an omitted group however long the search takes") {
  source.create_topic("u");
  admin client = admin_of(source);
  for (int number = 0; number < 100; ++number)
    REQUIRE_FALSE(client.alter_group_offsets("a-" + std::to_string(number), {{{"u", 0}, 0}}).at(0).failure);
  commit(source, "last", 1);
  source.set_service_time(api_key::list_groups, std::chrono::seconds(6));
  check_refused("group last also reads t");
}

TEST_CASE_METHOD(migration, "a cut-over names once an omitted group that reads several of its topics") {
  source.create_topic("u");
  admin_of(source).alter_group_offsets("audit", {{{"t", 0}, 1}, {{"u", 0}, 0}});
  CHECK_THAT(try_copy({"u", "--cut-over", "-g", "g"}), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("group audit also reads t, u, but is not moved"));
  CHECK(said.find("group audit") == said.rfind("group audit"));
}

TEST_CASE_METHOD(migration, "a cut-over is refused while a group without members commits, even with force") {
  const std::jthread reader = after(4, [this] { admin_of(source).alter_group_offsets("g", {{{"t", 0}, 2}}); });
  check_refused("still commits", {"--force"});
}

TEST_CASE_METHOD(migration, "a run that moves a group for some partitions names its other ones") {
  source.add_partitions("t", 3);
  admin_of(source).alter_group_offsets("g", {{{"t", 1}, 0}});
  copy({"-p", "0", "-g", "g"});
  CHECK_THAT(said, Contains("group g also reads t-1, for which"));
  run(source, {"copy", "t", "--to-topic", "renamed", "-p", "0", "-g", "g"});
  CHECK_THAT(said, Contains("group g also reads t-1, for which"));
}

TEST_CASE_METHOD(migration, "a cut-over needs no force for omitted records once both logs begin after them") {
  append("cde");
  commit(source, "g", 4);
  copy({"--force", "-o", "3"});
  const bool is_source_first = GENERATE(false, true);
  for (const bool is_source : {is_source_first, !is_source_first}) {
    check_refused("lacks records", {"-o", "3"});
    (is_source ? source : target).delete_records_before("t", 0, is_source ? 3 : 2);
  }
  CHECK(cut_over({"-o", "3"}).empty());
  CHECK(unread("g") == "e");
}

TEST_CASE_METHOD(two_clusters, "copy compares a new target although its brokers learn of it late") {
  target = fake_cluster({.broker_configs = {{"unclean.leader.election.enable", "true"}}, .seed = 2});
  target.control(
      api_key::describe_configs, [](fake_request& one) { return one.fail(broker_errc::unknown_topic_or_partition); },
      3);
  copy();
  CHECK_THAT(said, Contains("unclean.leader.election.enable is true") && !Contains("cannot compare"));
}

TEST_CASE_METHOD(two_clusters, "copy needs force if records have keys and the partition counts differ") {
  const auto [partitions, appends] = GENERATE(table<int, bool>({{1, true}, {3, true}, {3, false}}));
  source.add_partitions("t", 2);
  target.create_topic("t", partitions, {.configs = {{"retention.ms", "-1"}}});
  words line{"-p", "0"};
  if (appends) line.emplace_back("--append");
  source.append("t", 0, {{.value = "a"}});
  copy(line);
  append("b");
  CHECK_THAT(try_copy(line), Contains("by key"));
  CHECK(read(target) == "a");
  line.emplace_back("--dry-run");
  CHECK_THAT(try_copy(line), Contains("by key"));
  line.back() = "--force";
  copy(line);
  CHECK(read(target) == "ab");
}

}  // namespace
}  // namespace kafka::cli
