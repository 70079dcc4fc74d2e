// SPDX-License-Identifier: Apache-2.0
// kafka-cli backup of topics that are in use, and restore into clusters that are not fresh.
#include <atomic>
#include <filesystem>
#include <fstream>
#include <random>
#include <thread>

#include <kafka/consumer.hpp>

#include "fake/two_clusters.hpp"
#include "support/wait_until.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;
using Catch::Matchers::Equals;
using namespace std::chrono_literals;

std::chrono::steady_clock::duration time_of(const std::function<void()>& work) {
  const auto began = std::chrono::steady_clock::now();
  work();
  return std::chrono::steady_clock::now() - began;
}

constexpr std::int64_t day_ms = 86'400'000;
/// A cluster.yaml with which an existing topic keeps its own settings.
constexpr const char* topic_without_settings =
    "apiVersion: kafka.jikkou.io/v1\nkind: KafkaTopic\nmetadata: {name: t}\nspec: {partitions: 1}\n";

timestamp_ms days_ago(int days) {
  return std::chrono::system_clock::now().time_since_epoch() / 1ms - days * day_ms;
}

std::string random_bytes(std::size_t count) {
  std::string bytes(count, ' ');
  std::ranges::generate(bytes, [draw = std::mt19937(1)]() mutable { return static_cast<char>(draw()); });
  return bytes;
}

struct saved_cluster : two_clusters {
  using two_clusters::two_clusters;

  void back_up(words line = {}) {
    line.insert(line.begin(), {"backup", folder.at("backup")});
    run(source, line);
    REQUIRE_THAT(failure, Equals(""));
  }
  /// The command must fail, but keep the directory.
  void back_up_in_part(words line = {}) {
    line.insert(line.begin(), {"backup", folder.at("backup")});
    run(source, line);
    REQUIRE_THAT(failure, Contains("has everything else"));
    REQUIRE(std::filesystem::exists(folder.at("backup/counts")));
  }
  /// Returns the error.
  std::string try_restore(words line = {}) {
    line.insert(line.begin(), {"restore", folder.at("backup")});
    run(target, line);
    return failure;
  }
  void restore(const words& line = {}) {
    (void)try_restore(line);
    CAPTURE(said);
    REQUIRE_THAT(failure, Equals(""));
  }
  void set(const fake_cluster& cluster, const std::string& setting) {
    run(cluster, {"configs", "set", "t", setting});
    REQUIRE(failure.empty());
  }
  std::string setting(const std::string& key) {
    const auto entries = admin_of(target).describe_configs({{config_resource::kind::topic, "t"}}).at(0).entries;
    const auto found = std::ranges::find(entries, key, &config_entry::name);
    REQUIRE(found != entries.end());
    return found->value.value();
  }
  std::string metadata_of(const std::string& group) {
    return admin_of(target).list_group_offsets({{group}}).at(0).offsets.at(0).stored.metadata;
  }
  void rewrite(const std::string& file, const std::string& text) {
    std::ofstream(folder.at("backup/" + file), std::ios::binary) << text;
  }
  /// Removes the first line that contains `part`.
  void remove_line(const std::string& file, const std::string& part) {
    std::string text = '\n' + folder.read("backup/" + file);
    const std::size_t at = text.find(part);
    REQUIRE(at != std::string::npos);
    const std::size_t begin = text.rfind('\n', at);
    rewrite(file, text.erase(begin, text.find('\n', at) - begin).substr(1));
  }
  /// Makes the backup look like one of release 0.10.0.
  void remove_id() {
    const std::string lines = folder.read("backup/t.cfg");
    rewrite("t.cfg", lines.substr(0, lines.find('#')));
  }
  /// Before each of the source's first `fetches` Fetch requests, adds a key, updates the key z, and compacts.
  void keep_compacting(int fetches) {
    set(source, "cleanup.policy=compact");
    const auto write = [this](const std::string& key) {
      source.append("t", 0, {{.key = key, .value = key == "z" ? key : std::string(1000, '.')}});
    };
    for (const char* key : {"a", "b", "c", "d", "z"}) write(key);
    source.set_service_time(api_key::fetch, 200ms);
    source.control(api_key::fetch, [this, write, fetches](fake_request& one) {
      if (const int number = ++requests; number <= fetches) {
        for (const std::string& key : {std::to_string(number), std::to_string(-number), std::string("z")}) write(key);
        source.compact("t", 0);
      }
      return one.pass();
    });
  }

  std::atomic<int> requests = 0;
  scratch_folder folder;
};

TEST_CASE_METHOD(saved_cluster, "a backup of a busy compacted topic reads on until it has each key") {
  keep_compacting(20);
  back_up({"-X", "max.partition.fetch.bytes=1200"});
  CHECK_THAT(said, !Contains("warning"));
  restore();
  CHECK_THAT(read(target), Contains("z"));
}

TEST_CASE_METHOD(saved_cluster, "a backup that cannot catch up with compaction fails, but keeps its directory") {
  keep_compacting(INT32_MAX);
  back_up_in_part({"-X", "max.partition.fetch.bytes=1200"});
  CHECK_THAT(said, Contains("keys of t:0 may be missing"));
}

TEST_CASE("a backup has the rest of a transaction that was open at its start, also in another topic") {
  saved_cluster test(GENERATE("2.1", "4.4"));
  test.source.create_topic("u", 1);
  producer writer = test.transaction("a");
  test.source.control(api_key::fetch, [&test](fake_request& one) { return ++test.requests, one.pass(); });
  const std::jthread application([&] {
    test::wait_until([&] { return test.requests > 0; });
    writer.send("t", "b", "b");
    writer.send("u", "c", "c");
    writer.commit();
  });
  test.back_up({"t", "u"});
  CHECK(test.folder.read("backup/counts") == "t 2\nu 1\n");
  CHECK_THAT(test.said, !Contains("warning"));
}

TEST_CASE_METHOD(saved_cluster,
                 "a backup warns of a topic that always has an open transaction, but no other busy one") {
  source.create_topic("u", 1);
  producer writer = transaction("a");
  source.control(api_key::fetch, [this](fake_request& one) {
    if (++requests == 1) source.append("u", 0, {{.value = "after the start"}});
    return one.pass();
  });
  producer other({.bootstrap_servers = source.bootstrap_servers(), .transactional_id = "other"});
  other.init_transactions();
  const std::jthread application([&] {
    test::wait_until([&] { return requests > 0; });
    other.begin();
    other.send("t", "b", "b");
    writer.commit();
  });
  back_up();
  CHECK_THAT(said, Contains("warning: transactions in t that were committed after the start"));
  CHECK(folder.read("backup/counts") == "t 1\nu 0\n");
}

TEST_CASE_METHOD(saved_cluster, "a restore waits for the records of an earlier one that are not replicated yet") {
  append("abcd", 1000);
  back_up();
  fake_cluster spare({.nodes = 3});
  spare.create_topic("t", 1);
  spare.set_replicas("t", 0, {1, 2, 3});
  spare.hold_replication("t", 0);
  std::string yaml = folder.read("backup/cluster.yaml");
  rewrite("cluster.yaml", yaml.replace(yaml.find("replicas: 1"), 11, "replicas: 3"));
  producer({.bootstrap_servers = spare.bootstrap_servers(), .acks = acks::leader})
      .send({.topic = "t", .key = "a", .value = "a", .timestamp = 1000});
  run(spare, {"restore", folder.at("backup")});
  CHECK_THAT(failure, Contains("t-0 has records that are not replicated yet"));
  spare.control(api_key::offset_for_leader_epoch, [&](fake_request& one) {
    if (++requests == 20) spare.hold_replication("t", 0, false);
    return one.pass();
  });
  run(spare, {"restore", folder.at("backup")});
  CHECK_THAT(failure, Equals(""));
  CHECK(read(spare) == "abcd");
}

TEST_CASE_METHOD(saved_cluster, "a restore writes nothing if the first request of a failed one arrives a second late") {
  append("ab", 1000);
  back_up();
  target.create_topic("t", 1);
  target.control(api_key::produce, [](fake_request& one) { return one.drop_then_apply(1s); }, 1);
  CHECK_THAT(try_restore({"-X", "enable.idempotence=false", "-X", "retries=0"}), Contains("not delivered"));
  CHECK_THAT(try_restore(), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("if that is an earlier restore, run the command again"));
  restore();
  CHECK(read(target) == "ab");
}

TEST_CASE_METHOD(saved_cluster, "a restore sets the limits again if a topic is recreated just after its creation") {
  append("ab");
  back_up();
  // The first of these requests confirms the new topic's settings.
  target.control(api_key::describe_configs, [this](fake_request& one) {
    const bool is_for_topic = target.topic_id("t") && one.body_json().find(R"("t")") != std::string::npos;
    if (!is_for_topic || ++requests != 2) return one.pass();
    target.delete_topic("t");
    target.create_topic("t", 1);
    return one.pass();
  });
  restore();
  CHECK(requests > 2);
  CHECK(setting("retention.ms") == "-1");
}

TEST_CASE_METHOD(saved_cluster, "a restore writes nothing to a topic that keeps being recreated") {
  append("ab");
  back_up();
  target.control(api_key::describe_configs, [this](fake_request& one) {
    if (!target.topic_id("t") || one.body_json().find(R"("t")") == std::string::npos) return one.pass();
    target.delete_topic("t");
    target.create_topic("t", 1);
    return one.pass();
  });
  has_timeout = false;  // each round waits that long for its settings
  CHECK_THAT(try_restore({"--timeout", "5"}), Contains("keep being recreated"));
  CHECK(target.records("t", 0).empty());
}

TEST_CASE_METHOD(saved_cluster, "a restore fails if a topic is recreated with other settings before its records") {
  append("ab");
  back_up();
  target.control(api_key::init_producer_id, [this](fake_request& one) {
    if (++requests > 1) return one.pass();
    target.delete_topic("t");
    target.create_topic("t", 1);
    return one.pass();
  });
  CHECK_THAT(try_restore(), Contains("run the command again"));
  CHECK_THAT(said, Contains("topic t was recreated meanwhile"));
  restore();
  CHECK_THAT(said, Contains("kafka-cli configs set t retention.ms=-1"));
}

TEST_CASE_METHOD(saved_cluster, "a restore into an emptied topic continues between two partitions") {
  for (fake_cluster* cluster : {&source, &target}) cluster->create_topic("u", 2);
  for (const int partition : {0, 1}) source.append("u", partition, {{.timestamp = 1000, .value = "saved"}});
  back_up();
  target.append("u", 0, {{.value = "of an earlier use"}, {.timestamp = 1000, .value = "saved"}});
  target.delete_records_before("u", 0, 1);
  restore();
  CHECK(target.end_offset("u", 0) == 2);
  CHECK(target.end_offset("u", 1) == 1);
}

TEST_CASE_METHOD(saved_cluster, "a restore watches an existing topic for an earlier run, but not a missing one") {
  append("ab");
  back_up();
  CHECK(time_of([this] { restore(); }) < 1s);
  target.delete_topic("t");
  target.create_topic("t", 1);
  CHECK(time_of([this] { restore(); }) >= 2s);
}

TEST_CASE_METHOD(saved_cluster, "a restore without acks=all needs no idempotence, and counts after replication") {
  append("ab");
  back_up();
  std::string yaml = folder.read("backup/cluster.yaml");
  rewrite("cluster.yaml", yaml.replace(yaml.find("replicas: 1"), 11, "replicas: 3"));
  fake_cluster spare({.nodes = 3});
  spare.create_topic("t", 1);
  spare.set_replicas("t", 0, {1, 2, 3});
  spare.hold_replication("t", 0);
  spare.control(api_key::init_producer_id,
                [](fake_request& one) { return one.fail(broker_errc::cluster_authorization_failed); });
  spare.control(api_key::offset_for_leader_epoch, [&](fake_request& one) {
    if (++requests == 20) spare.hold_replication("t", 0, false);
    return one.pass();
  });
  run(spare, {"restore", folder.at("backup"), "-X", GENERATE("acks=0", "acks=1")});
  CHECK_THAT(failure, Equals(""));
  CHECK(read(spare) == "ab");
}

TEST_CASE_METHOD(saved_cluster, "a restore without idempotence keeps the order under a size limit below its batches") {
  std::mt19937 draw(1);
  std::string noise(200, ' ');
  for (int number = 0; number < 12'000; ++number) {
    std::ranges::generate(noise, [&draw] { return static_cast<char>('0' + draw() % 40); });
    source.append("t", 0, {{.key = std::to_string(number), .value = noise}});
  }
  source.create_topic("u", 1);
  source.append("u", 0, {{.value = "a"}});
  set(source, "max.message.bytes=5000");
  back_up();
  restore({"-X", GENERATE("acks=1", "enable.idempotence=false")});
  const bool is_in_order =
      std::ranges::equal(target.records("t", 0), source.records("t", 0), {}, &fake_record::key, &fake_record::key);
  CHECK(is_in_order);
  CHECK(target.end_offset("u", 0) == 1);
}

TEST_CASE_METHOD(saved_cluster, "a restore raises an exceeded retention by the age of the records") {
  set(source, "retention.ms=86400000");
  append("a", days_ago(2));
  append("b");
  back_up();
  SECTION("by default") {
    restore();
    CHECK_THAT(said, Contains("warning: topic t gets retention.ms="));
    CHECK(std::stoll(setting("retention.ms")) / 60'000 == 3 * day_ms / 60'000);
  }
  SECTION("without advising the saved value for a topic that had a lower one") {
    rewrite("t.cfg", folder.read("backup/t.cfg") + "retention.ms=86400000\n");
    rewrite("cluster.yaml", topic_without_settings);
    target.create_topic("t", 1, {.configs = {{"retention.ms", "5000"}}});
    restore();
    CHECK_THAT(said, !Contains("keeps less"));
    CHECK(std::stoll(setting("retention.ms")) / 60'000 == 3 * day_ms / 60'000);
  }
  SECTION("with keep-records") {
    restore({"--keep-records"});
    CHECK(setting("retention.ms") == "-1");
  }
  SECTION("with no-keep-records") {
    restore({"--no-keep-records"});
    CHECK(setting("retention.ms") == "86400000");
    target.delete_records_before("t", 0, 1);
    restore({"--no-keep-records"});
    CHECK_THAT(try_restore(), Contains("1 problem"));
  }
}

TEST_CASE_METHOD(saved_cluster, "a restore raises the retention for records that become overdue while it writes") {
  set(source, "retention.ms=86400000");
  append("a", days_ago(1) + 5000);
  back_up();
  target.set_service_time(api_key::produce, 10s);
  restore();
  CHECK(std::stoll(setting("retention.ms")) > 2 * day_ms);
}

TEST_CASE_METHOD(saved_cluster, "a second restore leaves a retention that was set back") {
  set(source, "retention.ms=5000");
  append("ab", 1000);
  back_up();
  restore();
  set(target, "retention.ms=5000");
  restore(GENERATE(words{}, words{"--keep-records"}));
  CHECK(setting("retention.ms") == "5000");
  CHECK_THAT(said, Contains("configs set t retention.ms=-1 lifts"));
}

TEST_CASE_METHOD(saved_cluster, "one overdue record does not excuse others that the saved topic has lost") {
  set(source, "retention.ms=86400000");
  append("a", days_ago(2));
  append("bc");
  back_up();
  source.delete_records_before("t", 0, 2);
  run(source, {"restore", folder.at("backup"), GENERATE("-q", "--dry-run", "--no-keep-records")});
  CHECK_THAT(failure, Contains("1 problem"));
  CHECK_THAT(said, Contains("t has lost 2 of its 3 saved records"));
}

TEST_CASE_METHOD(saved_cluster, "a restore to the source only warns of a topic that retention has shortened") {
  set(source, "retention.ms=5000");
  append("ab", 1000);
  back_up();
  source.delete_records_before("t", 0, 1);
  const bool has_id = GENERATE(true, false);
  const std::string option = GENERATE("-q", "--dry-run", "--keep-records");
  const std::string lines = folder.read("backup/t.cfg");
  CHECK(lines.ends_with("\n# topic id " + source.topic_id("t").value().str() + '\n'));  // a stored format
  if (!has_id) remove_id();
  run(source, {"restore", folder.at("backup"), option});
  CHECK_THAT(failure, Equals(""));
  CHECK_THAT(said, Contains("warning: records of t are older") && Contains("configs set t retention.ms=-1 lifts"));
  CHECK_THAT(said, !Contains("delete the topic"));
  run(source, {"configs", "get", "t"});
  CHECK_THAT(printed, Contains("5000"));
}

TEST_CASE_METHOD(saved_cluster, "a second restore without topic ids knows a restored topic by its lower offsets") {
  set(source, "retention.ms=5000");
  append("abc", 1000);
  source.delete_records_before("t", 0, 1);
  back_up();
  remove_id();
  restore();
  target.delete_records_before("t", 0, 1);
  CHECK_THAT(try_restore(), Contains("1 problem"));
  CHECK_THAT(try_restore({"--keep-records"}), Contains("1 problem"));
  CHECK_THAT(said, Contains("t has lost 1 of its 2 saved records"));
}

TEST_CASE_METHOD(saved_cluster, "a second restore with keep-records leaves a limit that no saved record exceeds") {
  append("ab");
  back_up();
  restore({"--keep-records"});
  set(target, "retention.ms=86400000");
  restore({"--keep-records"});
  CHECK(setting("retention.ms") == "86400000");
}

TEST_CASE_METHOD(saved_cluster, "an empty topic gets a saved lower size limit if no record exceeds it") {
  set(source, "max.message.bytes=100000");
  source.append("t", 0, {{.value = std::string(GENERATE(1U, 500'000U), 'x')}});
  back_up();
  target.create_topic("t", 1, {.configs = {{"max.message.bytes", "5000000"}}});
  restore();
  CHECK(setting("max.message.bytes") == "100000");
}

TEST_CASE_METHOD(saved_cluster, "a restore needs the permission to alter a delay of compaction only if it is lower") {
  set(source, "cleanup.policy=compact");
  append("ab");
  back_up();
  target.create_topic("t", 1, {.configs = {{"cleanup.policy", "compact"}, {"retention.ms", "-1"}}});
  target.control(api_key::incremental_alter_configs,
                 [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  const bool keeps_less = GENERATE(false, true);
  rewrite("t.cfg", folder.read("backup/t.cfg") + "delete.retention.ms=" + (keeps_less ? "900000000" : "1000"));
  CHECK(try_restore().empty() != keeps_less);
  CHECK((said.find("topic t keeps less than its source: delete.retention.ms") != said.npos) == keeps_less);
  CHECK(read(target) == (keeps_less ? "" : "ab"));
}

TEST_CASE_METHOD(saved_cluster, "a limit on timestamps that LogAppendTime would have ignored does not stop a restore") {
  append("a", 1000);
  back_up();
  const fake_cluster spare({.broker_configs = {{"log.message.timestamp.type", "LogAppendTime"},
                                               {"log.message.timestamp.before.max.ms", "3600000"}}});
  run(spare, {"restore", folder.at("backup")});
  REQUIRE_THAT(failure, Equals(""));
  CHECK(spare.records("t", 0).at(0).timestamp == 1000);
}

TEST_CASE("a restored topic keeps its timestamps and its compaction lag under other defaults") {
  saved_cluster test;
  const fake_cluster old({.broker_configs = {{"log.cleaner.min.compaction.lag.ms", "900000"}}}),
      spare({.broker_configs = {{"log.message.timestamp.type", "LogAppendTime"},
                                {"log.cleaner.max.compaction.lag.ms", "60000"}}});
  REQUIRE_FALSE(admin_of(old).create_topics({{"t", 1, 1, {{"cleanup.policy", "compact"}}}}).at(0).failure);
  producer({.bootstrap_servers = old.bootstrap_servers()}).send({.topic = "t", .key = "a", .timestamp = 1000});
  test.run(old, {"backup", test.folder.at("backup")});
  test.run(spare, {"restore", test.folder.at("backup")});
  CHECK_THAT(test.failure + test.said, !Contains("warning") && Contains("has all 1"));
  CHECK_THAT(test.printed, Contains("min.compaction.lag.ms: 900000"));
  CHECK(spare.records("t", 0).at(0).timestamp == 1000);
}

TEST_CASE_METHOD(saved_cluster, "a topic gets its LogAppendTime only after its records, also in a second run") {
  append("a", 1000);
  set(source, "message.timestamp.type=LogAppendTime");
  back_up();
  if (GENERATE(false, true)) {
    after_records(api_key::incremental_alter_configs, {fake_verdict::kind::fail, broker_errc::policy_violation});
    CHECK_THAT(try_restore(), Contains("1 problem"));
    CHECK_THAT(said, Contains("topic t needs message.timestamp.type=LogAppendTime"));
  }
  restore();
  CHECK(target.records("t", 0).at(0).timestamp == 1000);
  CHECK(setting("message.timestamp.type") == "LogAppendTime");
}

TEST_CASE_METHOD(saved_cluster, "a restore refuses an empty topic that would remove or change its records") {
  append("aba", 1000);
  back_up();
  const auto [key, own, saved] = GENERATE(table<std::string, std::string, std::string>(
      {{"cleanup.policy", "compact", "delete"}, {"message.timestamp.type", "LogAppendTime", "CreateTime"}}));
  target.create_topic("t", 1, {.configs = {{key, own}}});
  CHECK_THAT(try_restore({GENERATE("-q", "--dry-run")}), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("keeps less than its source: " + key + " is " + own + ", and " + saved));
  restore({"--keep-records"});
  CHECK(setting(key) == saved);
}

TEST_CASE_METHOD(saved_cluster, "a restore compares its records with both size limits of an existing topic") {
  set(source, "max.message.bytes=5000000");
  const std::string large = random_bytes(1'100'000), key = GENERATE("max.message.bytes", "segment.bytes");
  for (const std::string& value : {std::string("a"), large}) source.append("t", 0, {{.value = value}});
  back_up();
  rewrite("cluster.yaml", topic_without_settings);
  rewrite("t.cfg", folder.read("backup/t.cfg") + "max.message.bytes=5000000\nretention.ms=-1\n");
  target.create_topic("t", 1, {.configs = {{key, "1048576"}}});
  CHECK_THAT(try_restore(), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("would reject a record because of its " + key));
  restore({"--keep-records"});
  CHECK(target.end_offset("t", 0) == 2);
}

TEST_CASE_METHOD(saved_cluster, "a copy names segment.bytes if its target rejects a batch for that reason") {
  set(source, "max.message.bytes=5000000");
  source.append("t", 0, {{.value = random_bytes(1'100'000)}});
  target.create_topic("t", 1, {.configs = {{"max.message.bytes", "5000000"}, {"segment.bytes", "1048576"}}});
  CHECK_THAT(try_copy(), Contains("has a smaller size limit: segment.bytes"));
  CHECK_THAT(try_copy({"--force"}), Contains("RECORD_LIST_TOO_LARGE") && Contains("raise the target's segment.bytes"));
}

TEST_CASE_METHOD(saved_cluster, "a restore estimates the size of a record with the level of its producer") {
  // The halves are too far apart for zstd's default level.
  const std::string half = random_bytes(80'000);
  std::string letters;
  for (const char each : half) letters += static_cast<char>('a' + static_cast<unsigned char>(each) % 16);
  source.append("t", 0, {{.value = letters + std::string(2'500'000, ' ') + letters}});
  set(source, "max.message.bytes=60000");
  back_up();
  CHECK_THAT(try_restore(), Contains("nothing was changed"));
  restore({"-X", "compression.zstd.level=17"});
  CHECK(setting("max.message.bytes") == "60000");
}

TEST_CASE_METHOD(saved_cluster, "a record above the size limit stops a restore early, and a higher limit stays") {
  const std::string noise = random_bytes(20'000);
  source.append("t", 0, {{.value = noise}});
  set(source, "max.message.bytes=5000");
  back_up();
  CHECK_THAT(try_restore({"--dry-run"}), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("would reject a record because of its max.message.bytes of 5000; --keep-records"));
  const bool was_raised = GENERATE(true, false);
  if (was_raised) target.create_topic("t", 1, {.configs = {{"max.message.bytes", "30000"}}});
  restore(was_raised ? words{} : words{"--keep-records"});
  CHECK(read(target) == noise);
}

TEST_CASE_METHOD(saved_cluster,
                 "a record that fits the size limit only with compression is restored under that limit") {
  source.append("t", 0, {{.value = std::string(20'000, 'x')}});
  set(source, "max.message.bytes=5000");
  back_up();
  restore({"--keep-records"});
  CHECK(setting("max.message.bytes") == "5000");
}

TEST_CASE_METHOD(saved_cluster, "a restore leaves out excluded and internal topics, but not the quotas") {
  append("a");
  for (fake_cluster* cluster : {&source, &target}) {
    cluster->create_topic("canary", 1);
    cluster->append("canary", 0, {{.value = cluster->bootstrap_servers()}});
  }
  run(source, {"quotas", "set", "user:bob", "producer_byte_rate=5"});
  REQUIRE(failure.empty());
  back_up();
  rewrite("counts", folder.read("backup/counts") + "__consumer_offsets 1\n");
  CHECK_THAT(try_restore(), Contains("--exclude canary") && !Contains("produce"));
  restore({"--exclude", "canary"});
  CHECK_THAT(said, Contains("topic __consumer_offsets is not restored"));
  CHECK(read(target) == "a");
  CHECK(admin_of(target).describe_quotas().size() == 1);
}

TEST_CASE_METHOD(saved_cluster, "a restore refuses a file that was cut off at any line") {
  source.create_topic("u", 1, {.configs = {{"cleanup.policy", "compact"}}});
  append("a");
  back_up();
  const std::string file = GENERATE("counts", "cluster.yaml", "u.cfg"), whole = folder.read("backup/" + file);
  // The id of a topic is optional.
  for (std::size_t size = 0; size < std::min(whole.size(), whole.find("# topic id"));
       size = whole.find('\n', size) + 1) {
    rewrite(file, whole.substr(0, size));
    CAPTURE(file, size);
    CHECK_THAT(try_restore(), Contains("nothing was changed"));
  }
  CHECK_FALSE(target.topic_id("t"));
}

TEST_CASE_METHOD(saved_cluster, "a restore accepts CRLF, but no settings of an earlier release that look cut off") {
  source.create_topic("u", 1);
  back_up();
  const std::string marked = folder.read("backup/cluster.yaml");
  CHECK(marked.starts_with(
      "# kafka-cli backup: the line \"# end\" shows that this file is complete\n"));  // a stored format
  const std::string yaml = marked.substr(marked.find("---"), marked.rfind("# end") - marked.find("---"));
  rewrite("counts", "t 0\r\nu 0\r\n");
  rewrite("cluster.yaml", yaml);
  restore({"--dry-run"});
  CHECK_THAT(said, !Contains("warning"));
  rewrite("cluster.yaml", yaml.substr(0, GENERATE_REF(yaml.size() - 1, yaml.rfind("---"))));
  CHECK_THAT(try_restore(), Contains("may be cut off"));
}

TEST_CASE_METHOD(saved_cluster, "the quotas that cluster.yaml cannot express are saved and restored") {
  const std::vector<quota_alteration> quotas{
      {{{"ip", std::nullopt}}, {{"connection_creation_rate", 7}}},
      {{{"user", "bob"}}, {{"controller_mutation_rate", 2.5}, {"producer_byte_rate", 5}}}};
  for (const auto& each : admin_of(source).alter_quotas(quotas)) REQUIRE_FALSE(each.failure);
  back_up();
  CHECK_THAT(said, !Contains("warning"));
  CHECK(folder.read("backup/quotas") == R"({"entity":{"ip":null},"key":"connection_creation_rate","value":7}
{"entity":{"user":"bob"},"key":"controller_mutation_rate","value":2.5}
)");
  restore({"t"});
  CHECK(admin_of(target).describe_quotas().empty());
  restore();
  CHECK(std::ranges::is_permutation(admin_of(target).describe_quotas(), admin_of(source).describe_quotas()));
}

TEST_CASE_METHOD(saved_cluster, "a backup whose settings no restore could read saves nothing") {
  // Each of these characters takes six bytes in the file.
  std::vector<quota_alteration> quotas(200);
  for (std::size_t at = 0; at < quotas.size(); ++at)
    quotas[at] = {{{"user", std::to_string(at) + std::string(30'000, '{')}}, {{"producer_byte_rate", 5}}};
  for (const auto& each : admin_of(source).alter_quotas(quotas)) REQUIRE_FALSE(each.failure);
  run(source, {"backup", folder.at("backup")});
  CHECK_THAT(failure, Contains("32 MiB"));
  CHECK_FALSE(std::filesystem::exists(folder.at("backup")));
}

TEST_CASE_METHOD(saved_cluster, "a restore and a copy keep timestamps before 1970, and give none to a record without") {
  append("abc");
  back_up();
  rewrite("t.gz", R"({"partition":0,"timestamp":-62135596800000,"value":"a"}
{"partition":0,"timestamp":-1,"value":"b"}
{"partition":0,"value":"c"})");
  restore();
  CHECK_THAT(said, Contains("records of t whose lines have no timestamp get the time of the restore"));
  words line{"copy", "t", "--to-topic", "u"};
  if (GENERATE(false, true)) line.emplace_back("--no-transactions");
  run(target, line);
  REQUIRE_THAT(failure, Equals(""));
  for (const char* topic : {"t", "u"}) {
    run(target, {"consume", topic, "-e", "-f", "%T "});
    CHECK_THAT(printed, Catch::Matchers::Matches("-62135596800000 -1 [0-9]{13} "));
  }
}

TEST_CASE_METHOD(saved_cluster, "a restore sends a timestamp before 1970 with the codec of its topic") {
  append("a", -5000);
  const std::string codec = GENERATE("gzip", "uncompressed");
  set(source, "compression.type=" + codec);
  back_up();
  restore();
  consumer reader({.bootstrap_servers = target.bootstrap_servers()});
  reader.assign({{"t", 0, position::oldest()}});
  const records found = reader.poll(30s);
  REQUIRE(found.size() == 1);
  CHECK(found.begin()->timestamp() == -5000);
  CHECK(found.begin()->batch().codec == (codec == "gzip" ? compression::gzip : compression::none));
}

TEST_CASE_METHOD(saved_cluster, "a restore compares a timestamp before 1970 with the limit before it writes") {
  append("a");
  append("b", -5000);
  set(source, "message.timestamp.before.max.ms=3600000");
  back_up();
  CHECK_THAT(try_restore(), Contains("nothing was changed"));
  CHECK_THAT(said, Contains("message.timestamp.before.max.ms"));
  restore({"--keep-records"});
  CHECK(target.records("t", 0).at(1).timestamp == -5000);
}

TEST_CASE_METHOD(saved_cluster, "a restore outlasts a quota on creating topics, unless it has a timeout") {
  back_up();
  target.throttle(api_key::create_topics, GENERATE(0s, 3s, 35s));
  const auto end = std::chrono::steady_clock::now() + 45s;
  target.control(api_key::create_topics, [this, end](fake_request& one) {
    if (std::chrono::steady_clock::now() < end) return one.fail(broker_errc::throttling_quota_exceeded);
    target.throttle(api_key::create_topics, 0s);
    return one.pass();
  });
  has_timeout = false;
  CHECK_THAT(try_restore({"--timeout", "5"}), Contains("nothing was changed"));
  restore();
  CHECK(target.topic_id("t"));
}

TEST_CASE_METHOD(saved_cluster, "a restore soon gives up on a controller that hangs, also after it has throttled") {
  back_up();
  const int throttled = GENERATE(0, 20);
  target.control(api_key::create_topics, [this, throttled](fake_request& one) {
    return ++requests <= throttled ? one.fail(broker_errc::throttling_quota_exceeded) : one.swallow();
  });
  has_timeout = false;
  CHECK(time_of([this] { CHECK_THAT(try_restore(), Contains("nothing was changed")); }) < 45s);
}

TEST_CASE_METHOD(saved_cluster, "a backup waits as long for groups as for records, and then fails") {
  append("a");
  commit(source, "readers", 1);
  const api_key hanging = GENERATE(api_key::list_groups, api_key::offset_fetch);
  source.control(hanging, [](fake_request& one) { return one.swallow(); });
  has_timeout = false;
  CHECK(time_of([this] { back_up_in_part(); }) >= 90s);
  CHECK_THAT(said, Contains("groups may be missing") || Contains("group readers is not saved"));
  CHECK_THAT(said, Contains("--timeout") && Contains("saved 1 records"));
}

TEST_CASE_METHOD(saved_cluster, "a backup with no-wait-for-groups saves no groups") {
  commit(source, "readers", 0);
  source.control(api_key::list_groups, [](fake_request& one) { return one.swallow(); });
  CHECK(time_of([this] { back_up({"--no-wait-for-groups"}); }) < 1s);
  CHECK_FALSE(std::filesystem::exists(folder.at("backup/groups")));
}

TEST_CASE_METHOD(saved_cluster, "a backup over a slow link looks up the groups while it reads the settings") {
  append("a");
  commit(source, "readers", 1);
  source.set_latency(200ms, 200ms);
  CHECK(time_of([this] { back_up(); }) < 13 * 200ms);  // without groups, it needs 12 round trips
  CHECK_THAT(folder.read("backup/groups"), Contains("readers"));
}

TEST_CASE_METHOD(saved_cluster, "a backup has the records that were written before it saved a group's offset") {
  source.create_topic("empty", 1);
  append("a");
  commit(source, "readers", 1);
  const bool may_look_up = GENERATE(true, false);
  source.set_latency(api_key::list_groups, 300ms, 300ms);
  source.control(api_key::offset_fetch, [this](fake_request& one) {
    for (const char* topic : {"t", "empty"}) source.append(topic, 0, {{.value = "b"}});
    return ++requests, one.pass();
  });
  source.control(api_key::list_offsets, [this, may_look_up](fake_request& one) {
    return !may_look_up && requests == 1 && ++requests == 2 ? one.swallow() : one.pass();
  });
  back_up();
  CHECK_THAT(said, Contains("t: saved 2 records") && Contains("empty: saved 1 records") && !Contains("warning"));
}

TEST_CASE_METHOD(saved_cluster, "a backup reads its records while it waits for groups") {
  for (int number = 0; number < 10; ++number) source.append("t", 0, {{.value = std::string(1000, '.')}});
  source.set_latency(api_key::list_groups, 2s, 2s);
  source.set_service_time(api_key::fetch, 200ms);
  const words options{"-X", "max.partition.fetch.bytes=1200", "-X", "prefetch.max.bytes=1"};
  CHECK(time_of([&] { back_up(options); }) < 2500ms);
  CHECK_THAT(said, Contains("saved 10 records"));
}

TEST_CASE_METHOD(saved_cluster, "a backup omits a topic that is recreated before its groups' offsets are read") {
  append("abc");
  source.create_topic("u", 1);
  source.control(api_key::list_groups, [](fake_request& one) { return one.delay(3s); });
  source.control(api_key::fetch, [this](fake_request& one) { return ++requests, one.pass(); });
  const std::jthread application([&] {
    test::wait_until([&] { return requests > 1; });  // the records are read
    source.delete_topic("t");
    source.create_topic("t", 1);
    append("xy");
    commit(source, "readers", 2);
  });
  back_up_in_part();
  CHECK_THAT(said, Contains("topic t was deleted meanwhile"));
  CHECK(folder.read("backup/counts") == "u 0\n");
}

TEST_CASE_METHOD(saved_cluster, "a backup saves all of many groups from a slow coordinator") {
  source.create_topic("u", 20);
  for (int number = 0; number < 1200; ++number) commit(source, std::to_string(number), 0);
  source.set_latency(api_key::offset_fetch, 15s, 15s);
  has_timeout = false;
  back_up();
  CHECK(std::ranges::count(folder.read("backup/groups"), '\n') == 1200);
}

TEST_CASE_METHOD(saved_cluster, "a backup fails if it cannot look up a topic's end after the groups' offsets") {
  append("a");
  commit(source, "readers", 1);
  source.set_latency(api_key::list_groups, 300ms, 300ms);
  source.control(api_key::offset_fetch, [this](fake_request& one) { return ++requests, one.pass(); });
  source.control(api_key::list_offsets,
                 [this](fake_request& one) { return requests > 0 ? one.swallow() : one.pass(); });
  back_up_in_part();
  CHECK_THAT(said, Contains("t may lack records that were written before the groups' offsets"));
  CHECK_THAT(said, Contains("saved 1 records"));
}

TEST_CASE_METHOD(saved_cluster, "a backup that fails does not wait for groups") {
  append("a");
  source.control(api_key::list_groups, [](fake_request& one) { return one.swallow(); });
  source.control(GENERATE(api_key::list_offsets, api_key::describe_configs),
                 [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  CHECK(time_of([this] { run(source, {"backup", folder.at("backup")}); }) < 1s);
  CHECK_THAT(failure, Contains("TOPIC_AUTHORIZATION_FAILED"));
}

TEST_CASE_METHOD(saved_cluster, "a backup waits once for the offsets of many groups, and fails in a few lines") {
  for (int number = 0; number < 300; ++number) commit(source, std::to_string(number), 0);
  source.create_topic("u", 20);
  source.control(api_key::offset_fetch, [](fake_request& one) { return one.swallow(); });
  CHECK(time_of([this] { back_up_in_part(); }) < 65s);
  CHECK(std::ranges::count(said, '\n') < 15);
  CHECK_THAT(said, Contains("295 further groups may be missing"));
}

TEST_CASE_METHOD(saved_cluster, "a backup saves all of many groups, but fetches few of their offsets in other topics") {
  source.create_topic("u", 20);
  source.create_topic("other", 50);
  std::vector<group_offset> offsets{{{"u", 19}, 0}};
  for (int partition = 0; partition < 50; ++partition) offsets.push_back({{"other", partition}, 0});
  admin client = admin_of(source);
  for (int number = 0; number < 300; ++number)
    REQUIRE_FALSE(client.alter_group_offsets(std::to_string(number), offsets).at(0).failure);
  source.control(api_key::offset_fetch, [this](fake_request& one) {
    const std::string body = one.body_json();
    for (std::size_t at = 0; (at = body.find(R"("u")", at + 1)) != std::string::npos;) ++requests;
    return one.pass();
  });
  back_up({"u"});
  CHECK(std::ranges::count(folder.read("backup/groups"), '\n') == 300);
  CHECK(requests >= 200);
}

TEST_CASE_METHOD(saved_cluster, "a backup neither waits for nor warns of a transaction that begins after it") {
  producer writer = transaction("a");
  writer.commit();
  source.create_topic("plain", 1);
  const bool is_busy = GENERATE(false, true);
  source.control(api_key::list_offsets, [this, is_busy](fake_request& one) {
    if (is_busy) source.append("plain", 0, {{.value = "a"}});
    return one.pass();
  });
  source.set_latency(api_key::fetch, 200ms, 200ms);
  source.control(api_key::fetch, [this](fake_request& one) { return ++requests, one.pass(); });
  const std::jthread application([&] {
    test::wait_until([&] { return requests > 0; });
    writer.begin();
    writer.send("t", "b", "b");
  });
  CHECK(time_of([this] { back_up(); }) < 1s);
  CHECK_THAT(said, !Contains("warning") && Contains("t: saved 1 records"));
}

TEST_CASE_METHOD(saved_cluster, "a restore of several topics has one producer, and names the topic that fails") {
  append("a");
  source.create_topic("u", 1);
  source.append("u", 0, {{.value = std::string(1000, 'x')}});
  back_up();
  // The limit is lowered after the restore has checked it.
  target.control(api_key::init_producer_id, [this](fake_request& one) {
    target.delete_topic("u");
    target.create_topic("u", 1, {.configs = {{"max.message.bytes", "70"}}});
    return one.pass();
  });
  CHECK_THAT(try_restore(), Contains("kafka-cli configs set u max.message.bytes"));
  CHECK_THAT(said, Contains("restore: u is incomplete"));
  CHECK(std::ranges::count(target.requests(), api_key::init_producer_id, &recorded_request::key) == 1);
}

TEST_CASE_METHOD(saved_cluster, "a restore over a slow link does not expect a topic to compress like the one before") {
  source.create_topic("u", 1);
  std::mt19937 draw(1);
  std::string noise(10'000, ' ');
  for (int number = 0; number < 1000; ++number) source.append("t", 0, {{.value = noise}});
  for (int number = 0; number < 200; ++number) {
    std::ranges::generate(noise, [&draw] { return static_cast<char>('0' + draw() % 40); });
    source.append("u", 0, {{.value = noise}});
  }
  back_up();
  target.set_bandwidth(50'000);
  restore({"-X", "delivery.timeout.ms=10000", "-X", "request.timeout.ms=5000"});
  CHECK(target.end_offset("u", 0) == 200);
}

TEST_CASE_METHOD(saved_cluster, "restored groups continue at their next record, despite gaps and earlier records") {
  append("abcb");
  source.delete_records_before("t", 0, 1);
  producer writer = transaction("X");
  writer.abort();
  writer.begin();
  writer.send("t", "d", "d");
  writer.commit();
  append("e");
  source.compact("t", 0);
  const std::vector<std::string> rests{"cbde", "cbde", "cbde", "bde", "de", "de", "de", "e", "e", "", "cbde"};
  for (std::size_t at = 0; at < rests.size(); ++at) commit(source, std::to_string(at), static_cast<std::int64_t>(at));
  back_up();
  target.create_topic("t", 1);
  target.append("t", 0, {{.value = "of an earlier use"}});
  target.delete_records_before("t", 0, 1);
  restore({"--dry-run"});
  CHECK_FALSE(target.committed_offset("0", "t", 0));
  restore();
  for (std::size_t at = 0; at < rests.size(); ++at) CHECK(unread(std::to_string(at)) == rests[at]);
}

TEST_CASE_METHOD(saved_cluster, "a group gets the start of a partition in which it has not committed") {
  source.create_topic("u", 2);
  for (const int partition : {0, 1}) source.append("u", partition, {{.value = "a"}});
  REQUIRE_FALSE(admin_of(source).alter_group_offsets("g", {{{"u", 1}, 1}}).at(0).failure);
  back_up();
  restore({"--groups"});
  CHECK(target.committed_offset("g", "u", 0) == 0);
  CHECK(target.committed_offset("g", "u", 1) == 1);
  CHECK_FALSE(target.committed_offset("g", "t", 0));
}

TEST_CASE_METHOD(saved_cluster, "a group skips no record of a file that was edited") {
  append("abc");
  commit(source, "g", 2);
  back_up();
  const auto [first, rest] = GENERATE(table<std::string, std::string>(
      {{R"("partition":0,"offset":1)", "c"}, {R"("partition":0)", "bc"}, {R"("offset":1)", "bc"}}));
  rewrite("t.gz", R"({"value":"b",)" + first + "}\n" + R"({"value":"c","partition":0,"offset":2})");
  rewrite("counts", "t 2\n");
  restore({"--groups"});
  CHECK(unread("g") == rest);
}

TEST_CASE_METHOD(saved_cluster, "a restore leaves groups alone that are not named or are further") {
  append("abc");
  for (const char* group : {"further", "other", "plain"}) commit(source, group, 1);
  back_up();
  CHECK_THAT(try_restore({"--groups", "typo"}), Contains("no offsets of group typo"));
  CHECK_FALSE(target.topic_id("t"));
  restore({"--groups", "further"});
  commit(target, "further", 2);
  restore({"--groups", "further", "-g", "plain"});
  CHECK_THAT(said, Contains("further keeps its offset"));
  CHECK(unread("further") == "c");
  CHECK(unread("plain") == "bc");
  CHECK_FALSE(target.committed_offset("other", "t", 0));
}

TEST_CASE_METHOD(saved_cluster, "a restore changes nothing while a saved group has members") {
  append("abc");
  for (const char* group : {"busy", "plain"}) commit(source, group, 1);
  back_up();
  target.create_topic("u");
  consumer member(target.bootstrap_servers(), "u", "busy", offset_reset::earliest);
  while (member.assigned().empty()) (void)member.poll(10ms);
  CHECK_THAT(try_restore({GENERATE("-q", "--dry-run")}), Contains("1 problem; nothing was changed"));
  CHECK_THAT(said, Contains("group busy cannot be positioned: it has members"));
  CHECK_THAT(failure, Contains("--no-groups"));
  CHECK_FALSE(target.topic_id("t"));
  restore({"--no-groups"});
  CHECK(read(target) == "abc");
  CHECK_FALSE(target.committed_offset("plain", "t", 0));
  restore({"--groups", "plain"});
  CHECK(unread("plain") == "bc");
}

TEST_CASE_METHOD(saved_cluster, "a restore positions a group whose offset is from an earlier topic of that name") {
  append("abc");
  commit(source, "g", 1);
  back_up();
  SECTION("beyond the end of the restored log") {
    restore();
    commit(target, "g", 4);
  }
  SECTION("among the records that a failed run has written") {
    target.create_topic("t", 1);
    commit(target, "g", 2);
    after_records(api_key::offset_commit, {fake_verdict::kind::fail, broker_errc::group_authorization_failed});
    CHECK_THAT(try_restore(), Contains("1 problem"));
  }
  restore();
  CHECK(target.committed_offset("g", "t", 0) == 1);
}

TEST_CASE("the round trips of positioning hardly grow with the number of groups") {
  const auto round_trips_for = [](int groups) {
    saved_cluster test;
    test.append("ab");
    for (int number = 0; number < groups; ++number) saved_cluster::commit(test.source, std::to_string(number), 1);
    test.back_up();
    test.target.set_latency(200ms, 200ms);
    const auto took = time_of([&test] { test.restore(); });
    for (int number = 0; number < groups; ++number)
      REQUIRE(test.target.committed_offset(std::to_string(number), "t", 0) == 1);
    return took / 200ms;
  };
  const auto without = round_trips_for(0), few = round_trips_for(50) - without, many = round_trips_for(500) - without;
  CHECK(few <= 15);
  CHECK(many <= few + 6);
}

TEST_CASE_METHOD(saved_cluster, "the metadata of an offset moves only to where it covers the same records") {
  append("abcbde");
  source.compact("t", 0);
  for (const int offset : {0, 1, 2}) commit(source, std::to_string(offset), offset, "bgABAAw=");
  commit(source, "list", 0, "done 1 2");
  commit(source, "count", 0, "skip 3");
  commit(source, "remark", 0, "nightly run");
  SECTION("in a restore") {
    back_up();
    restore();
  }
  SECTION("in a copy") {
    copy({"-g", "0,1,2,list,count,remark"});
    CHECK_THAT(said, Contains("group 0 will repeat") && !Contains("group 2 will repeat"));
  }
  for (const char* group : {"0", "1", "list", "count"}) CHECK(metadata_of(group).empty());
  CHECK(metadata_of("2") == "bgABAAw=");
  CHECK(metadata_of("remark") == "nightly run");
}

TEST_CASE_METHOD(saved_cluster, "metadata may name its own offset only if that cannot be a count of records") {
  append("abcdefgfh");
  source.compact("t", 0);
  commit(source, "own", 5, "batch 5");
  commit(source, "other", 5, "batch 55");
  commit(source, "count", 4, "batch 4");
  SECTION("in a restore") {
    back_up();
    restore();
  }
  SECTION("in a copy") {
    copy({"-g", "own,other,count"});
  }
  CHECK(metadata_of("own") == "batch 5");
  for (const char* group : {"other", "count"}) CHECK(metadata_of(group).empty());
}

TEST_CASE_METHOD(saved_cluster, "a copy omits metadata that would cover a marker of the target") {
  append("ab");
  copy();
  append("cd");
  commit(source, "g", 1, "bgABAAw=");
  copy({"-g", "g"});
  CHECK(unread("g") == "bcd");
  CHECK(metadata_of("g").empty());
}

TEST_CASE_METHOD(saved_cluster, "a backup warns of a group that it may not read, and saves the others") {
  append("a");
  for (const char* group : {"open", "secret"}) commit(source, group, 1);
  run(source, {"backup", folder.at("all")});
  CHECK_THAT(folder.read("all/groups"), Contains("open") && Contains("secret"));
  source.control(api_key::offset_fetch,
                 [](fake_request& one) { return one.fail(broker_errc::group_authorization_failed); });
  back_up();
  CHECK_THAT(said, Contains("warning: group secret is not saved"));
  restore({"--groups"});
  CHECK_THAT(said, Contains("warning: the backup has no offsets of groups"));
}

TEST_CASE_METHOD(saved_cluster, "a restore notices that groups or quotas are cut off or missing, but allows edits") {
  append("a");
  for (const char* name : {"10.0.0.1", "10.0.0.2"}) {
    commit(source, name, 1);
    REQUIRE_FALSE(admin_of(source).alter_quotas({{{{"ip", name}}, {{"connection_creation_rate", 7}}}}).at(0).failure);
  }
  back_up();
  const std::string file = GENERATE("groups", "quotas"), whole = folder.read("backup/" + file);
  const auto restored = [&] {
    return file == "groups" ? admin_of(target).list_groups().groups.size() : admin_of(target).describe_quotas().size();
  };
  rewrite(file, whole.substr(0, whole.find('\n') + 1));
  CHECK_THAT(try_restore(), Contains(file + " may be cut off, because it has 1 of 2 lines"));
  std::filesystem::remove(folder.at("backup/" + file));
  CHECK_THAT(try_restore(), Contains(file + " is missing"));
  CHECK(admin_of(target).list_topics().empty());
  SECTION("without a line") {
    rewrite(file, whole);
    remove_line(file, "10.0.0.2");
    remove_line("cluster.yaml", "lines in " + file);
    restore();
    CHECK(restored() == 1);
  }
  SECTION("without the file and its comment") {
    remove_line("cluster.yaml", "lines in " + file);
    restore();
    CHECK(restored() == 0);
  }
}

TEST_CASE_METHOD(saved_cluster, "the file of groups has the lines of release 0.11.0, whose files are read") {
  const std::string sample =
      R"({"group":"a \"b\"","offsets":[{"topic":"t","partition":0,"offset":1,"metadata":"mine"}]}
{"group":"c","offsets":[{"topic":"t","partition":0,"offset":2,"metadata":"asio-kafka:2:"}]}
)";
  append("abc");
  commit(source, R"(a "b")", 1, "mine");
  commit(source, "c", 2, "asio-kafka:2:");
  back_up();
  CHECK(folder.read("backup/groups") == sample);
  remove_line("cluster.yaml", "# kafka-cli backup: lines in groups: 2");
  rewrite("groups", sample.substr(0, 100));
  CHECK_THAT(try_restore(), Contains("groups: line 2") && Contains("or remove it"));
  rewrite("groups", "");
  CHECK_THAT(try_restore(), Contains("groups is empty"));
  rewrite("groups", sample);
  restore();
  const auto listed = admin_of(target).list_group_offsets({{R"(a "b")"}, {"c"}});
  CHECK(listed.at(0).offsets.at(0).stored.metadata == "mine");
  CHECK(listed.at(1).offsets.at(0).stored.metadata.empty());
  CHECK(unread("c") == "c");
}

}  // namespace
}  // namespace kafka::cli
