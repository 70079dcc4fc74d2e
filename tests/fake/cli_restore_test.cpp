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

struct saved_cluster : two_clusters {
  using two_clusters::two_clusters;

  void back_up(words line = {}) {
    line.insert(line.begin(), {"backup", folder.at("backup")});
    run(source, line);
    REQUIRE_THAT(failure, Equals(""));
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
  void rewrite(const std::string& file, const std::string& text) {
    std::ofstream(folder.at("backup/" + file), std::ios::binary) << text;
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

TEST_CASE_METHOD(saved_cluster, "a backup that cannot catch up with compaction ends with a warning") {
  keep_compacting(INT32_MAX);
  back_up({"-X", "max.partition.fetch.bytes=1200"});
  CHECK_THAT(said, Contains("keys of t may be missing"));
}

TEST_CASE_METHOD(saved_cluster, "a single copy warns only if compaction may have taken keys from it") {
  const bool is_busy = GENERATE(true, false);
  keep_compacting(is_busy ? INT32_MAX : 0);
  copy({"-X", "max.partition.fetch.bytes=1200"});
  CHECK((said.find("keys of t may be missing") != std::string::npos) == is_busy);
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

TEST_CASE_METHOD(saved_cluster, "a backup names a topic that always has an open transaction, but no other busy one") {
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
  CHECK_THAT(said, Contains("transactions in t may be saved in part") && !Contains("transactions in u"));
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

TEST_CASE_METHOD(saved_cluster, "a restore into an empty topic waits for no earlier one that has succeeded") {
  append("ab");
  back_up();
  restore();
  target.delete_topic("t");
  target.create_topic("t", 1);
  CHECK(time_of([this] { restore(); }) < 1s);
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

TEST_CASE_METHOD(saved_cluster, "a second restore with keep-records lifts the limit that the first one warned of") {
  set(source, "retention.ms=5000");
  append("ab", 1000);
  back_up();
  restore();
  CHECK_THAT(said, Contains("--keep-records lifts"));
  restore({"--keep-records"});
  CHECK(setting("retention.ms") == "-1");
  target.delete_records_before("t", 0, 1);
  restore({"--dry-run"});
  CHECK_THAT(said, Contains("warning: topic t has lost 1 of its 2 saved records"));
  CHECK_THAT(try_restore({"--keep-records"}), Contains("1 problem"));
  CHECK_THAT(said, Contains("t has lost 1 of its 2 saved records") && !Contains("delete the topic"));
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
  CHECK(setting("retention.ms") == "-1");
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
  append("ab");
  back_up();
  target.create_topic("t", 1, {.configs = {{"max.message.bytes", "5000000"}}});
  restore();
  CHECK(setting("max.message.bytes") == "100000");
}

TEST_CASE_METHOD(saved_cluster, "a restore needs no permission to alter the delays of compaction") {
  set(source, "cleanup.policy=compact");
  append("ab");
  back_up();
  target.create_topic("t", 1, {.configs = {{"cleanup.policy", "compact"}, {"retention.ms", "-1"}}});
  target.control(api_key::incremental_alter_configs,
                 [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  const bool keeps_less = GENERATE(false, true);
  rewrite("t.cfg", folder.read("backup/t.cfg") + "delete.retention.ms=" + (keeps_less ? "900000000" : "1000"));
  restore();
  CHECK((said.find("warning: topic t keeps less than its source: delete.retention.ms") != said.npos) == keeps_less);
  CHECK(read(target) == "ab");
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

TEST_CASE_METHOD(saved_cluster, "a restore says so if a topic replaces timestamps, as its source did") {
  set(source, "message.timestamp.type=LogAppendTime");
  append("a");
  back_up();
  restore();
  CHECK_THAT(said, Contains("records of t get the time of the restore"));
  CHECK(setting("message.timestamp.type") == "LogAppendTime");
}

TEST_CASE_METHOD(saved_cluster,
                 "an empty topic that keeps less than its source is changed only if it would reject records") {
  append("ab");
  const bool lacks_key = GENERATE(false, true);
  if (lacks_key) source.append("t", 0, {{.value = "c"}});
  back_up();
  target.create_topic("t", 1, {.configs = {{"cleanup.policy", "compact"}}});
  CHECK(try_restore({"--dry-run"}).empty() != lacks_key);
  CHECK_THAT(said, Contains("keeps less than its source: cleanup.policy is compact, and delete in the backup"));
  restore({"--keep-records"});
  CHECK(setting("cleanup.policy") == (lacks_key ? "delete" : "compact"));
}

TEST_CASE_METHOD(saved_cluster, "a record above the size limit stops a restore early, and a higher limit stays") {
  std::string noise(20'000, ' ');
  std::ranges::generate(noise, [draw = std::mt19937(1)]() mutable { return static_cast<char>(draw()); });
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

TEST_CASE_METHOD(saved_cluster, "a restore accepts CRLF, and warns of settings that damaged files have lost") {
  append("a");
  back_up();
  const std::string yaml = folder.read("backup/cluster.yaml");
  rewrite("counts", "t 1\r\n");
  restore({"--dry-run"});
  CHECK_THAT(said, !Contains("warning"));
  rewrite("cluster.yaml", yaml.substr(0, yaml.find("\n  configs")));
  rewrite("t.cfg", "");
  restore();
  CHECK_THAT(said,
             Contains("if it was cut off") && Contains("lack cleanup.policy, max.message.bytes, retention.bytes"));
}

TEST_CASE_METHOD(saved_cluster, "a timestamp before 1970 becomes the present time in a restore and in produce") {
  append("a");
  back_up();
  rewrite("t.gz", R"({"partition":0,"timestamp":-62135596800000,"value":"a"})");
  restore();
  CHECK_THAT(said, Contains("records of t without a timestamp get the time of the restore"));
  run(target, {"produce", "t", "--json", folder.at("backup/t.gz")});
  CHECK_THAT(said, Contains("before 1970 get the current time"));
  REQUIRE(read(target) == "aa");
  for (const fake_record& each : target.records("t", 0)) CHECK(each.timestamp > 0);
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

TEST_CASE_METHOD(saved_cluster, "a backup waits long for groups and their offsets only with wait-for-groups") {
  append("a");
  commit(source, "readers", 1);
  const api_key hanging = GENERATE(api_key::list_groups, api_key::offset_fetch);
  source.control(hanging, [](fake_request& one) { return one.swallow(); });
  const bool waits = GENERATE(false, true);
  const words options = waits ? words{"--wait-for-groups"} : words{"-X", "default.api.timeout.ms=20000"};
  const auto took = time_of([&] { back_up(options); });
  CHECK((waits ? took > 30s : took < 2s));
  CHECK_THAT(said, Contains(hanging == api_key::list_groups ? "groups may be missing" : "group readers is not saved"));
  CHECK_THAT(said, Contains("--wait-for-groups") && Contains("saved 1 records"));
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
  source.control(api_key::list_groups, [](fake_request& one) { return one.swallow(); });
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
  back_up({"--wait-for-groups"});
  CHECK_THAT(said, Contains("topic t was deleted meanwhile"));
  CHECK(folder.read("backup/counts") == "u 0\n");
}

TEST_CASE_METHOD(saved_cluster, "a backup saves all of many groups if each batch of offsets arrives in time") {
  source.create_topic("u", 20);
  for (int number = 0; number < 1200; ++number) commit(source, std::to_string(number), 0);
  source.set_latency(api_key::offset_fetch, 600ms, 600ms);
  words options;
  SECTION("while it reads records") {
    append("a");
    source.set_latency(api_key::fetch, 3s, 3s);
  }
  SECTION("with wait-for-groups") {
    options = {"--wait-for-groups"};
  }
  back_up(options);
  CHECK_THAT(said, !Contains("warning"));
  CHECK(std::ranges::count(folder.read("backup/groups"), '\n') == 1200);
}

TEST_CASE_METHOD(saved_cluster, "a backup that has read its records warns of many groups instead of waiting") {
  source.create_topic("u", 20);
  for (int number = 0; number < 1200; ++number) commit(source, std::to_string(number), 0);
  source.set_latency(api_key::offset_fetch, 600ms, 600ms);
  CHECK(time_of([this] { back_up(); }) < 1s);
  CHECK_THAT(said, Contains("1100 further groups may be missing") && Contains("--wait-for-groups"));
}

TEST_CASE_METHOD(saved_cluster, "a backup warns if it cannot look up a topic's end after the groups' offsets") {
  append("a");
  commit(source, "readers", 1);
  source.set_latency(api_key::list_groups, 300ms, 300ms);
  source.control(api_key::offset_fetch, [this](fake_request& one) { return ++requests, one.pass(); });
  source.control(api_key::list_offsets,
                 [this](fake_request& one) { return requests > 0 ? one.swallow() : one.pass(); });
  back_up();
  CHECK_THAT(said, Contains("warning: t may lack records that were written before the groups' offsets"));
  CHECK_THAT(said, Contains("saved 1 records"));
}

TEST_CASE_METHOD(saved_cluster, "a backup that fails does not wait for groups") {
  append("a");
  source.control(api_key::list_groups, [](fake_request& one) { return one.swallow(); });
  source.control(GENERATE(api_key::list_offsets, api_key::describe_configs),
                 [](fake_request& one) { return one.fail(broker_errc::topic_authorization_failed); });
  CHECK(time_of([this] { run(source, {"backup", folder.at("backup"), "--wait-for-groups"}); }) < 1s);
  CHECK_THAT(failure, Contains("TOPIC_AUTHORIZATION_FAILED"));
}

TEST_CASE_METHOD(saved_cluster, "a backup waits once for the offsets of many groups, and warns in a few lines") {
  for (int number = 0; number < 300; ++number) commit(source, std::to_string(number), 0);
  source.create_topic("u", 20);
  source.control(api_key::offset_fetch, [](fake_request& one) { return one.swallow(); });
  CHECK(time_of([this] { back_up(); }) < 2s);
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
  target.create_topic("u", 1, {.configs = {{"max.message.bytes", "70"}}});
  CHECK_THAT(try_restore(), Contains("kafka-cli configs set u max.message.bytes"));
  CHECK_THAT(said, Contains("restore: u is incomplete"));
  CHECK(std::ranges::count(target.requests(), api_key::init_producer_id, &recorded_request::key) == 1);
}

TEST_CASE_METHOD(saved_cluster, "a restore does not wait for a topic that a failed one has not begun") {
  append("a");
  source.create_topic("u", 1);
  source.append("u", 0, {{.value = "a"}});
  back_up();
  // An earlier test may have left marks for a folder of the same name.
  restore();
  for (const char* topic : {"t", "u"}) target.delete_topic(topic);
  target.control(api_key::produce, [](fake_request& one) { return one.fail(broker_errc::invalid_record); }, 1);
  CHECK_THAT(try_restore(), Contains("not delivered"));
  CHECK(time_of([this] { restore({"u"}); }) < 1s);
  restore();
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
  restore();
  CHECK_THAT(said, Contains("--groups restores them"));
  restore({"--groups", "--dry-run"});
  CHECK_FALSE(target.committed_offset("0", "t", 0));
  restore({"--groups"});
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

TEST_CASE_METHOD(saved_cluster, "a restore leaves groups alone that are not named, have members or are further") {
  append("abc");
  for (const char* group : {"busy", "further", "other", "plain"}) commit(source, group, 1);
  back_up();
  CHECK_THAT(try_restore({"--groups", "typo"}), Contains("no offsets of group typo"));
  CHECK_FALSE(target.topic_id("t"));
  restore();
  commit(target, "further", 2);
  target.create_topic("u");
  consumer member(target.bootstrap_servers(), "u", "busy", offset_reset::earliest);
  while (member.assigned().empty()) member.poll(10ms);
  CHECK_THAT(try_restore({"--groups", "busy,further", "-g", "plain"}), Contains("1 problem"));
  CHECK_THAT(said, Contains("group busy was not positioned: it has members") && Contains("further keeps its offset"));
  CHECK(unread("further") == "c");
  CHECK(unread("plain") == "bc");
  for (const char* group : {"busy", "other"}) CHECK_FALSE(target.committed_offset(group, "t", 0));
}

TEST_CASE_METHOD(saved_cluster, "a restore positions a group whose offset is beyond the end of the restored log") {
  append("abc");
  commit(source, "g", 1);
  back_up();
  restore();
  commit(target, "g", 4);
  restore({"--groups"});
  CHECK(target.committed_offset("g", "t", 0) == 1);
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

TEST_CASE_METHOD(saved_cluster, "the file of groups is written and read as in release 0.11.0") {
  const std::string sample =
      R"({"group":"a \"b\"","offsets":[{"topic":"t","partition":0,"offset":1,"metadata":"mine"}]}
{"group":"c","offsets":[{"topic":"t","partition":0,"offset":2,"metadata":"asio-kafka:2:"}]}
)";
  append("abc");
  commit(source, R"(a "b")", 1, "mine");
  commit(source, "c", 2, "asio-kafka:2:");
  back_up();
  CHECK(folder.read("backup/groups") == sample);
  rewrite("groups", sample.substr(0, 100));
  restore();
  CHECK_THAT(try_restore({"--groups"}), Contains("groups: line 2") && Contains("omit --groups"));
  rewrite("groups", sample);
  restore({"--groups"});
  const auto listed = admin_of(target).list_group_offsets({{R"(a "b")"}, {"c"}});
  CHECK(listed.at(0).offsets.at(0).stored.metadata == "mine");
  CHECK(listed.at(1).offsets.at(0).stored.metadata.empty());
  CHECK(unread("c") == "c");
}

}  // namespace
}  // namespace kafka::cli
