// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/omb_files.hpp"

#include "bench/program/load/load_test.hpp"
#include "support/catch.hpp"
#include "support/scratch_file.hpp"

namespace kafka::bench {
namespace {

using Catch::Matchers::Contains;

const std::string least_workload =
    "topics: 2\npartitionsPerTopic: 3\nproducersPerTopic: 4\nmessageSize: 100\ntestDurationMinutes: 5\n";

workload workload_from(const std::string& text) {
  workload load;
  read_omb_workload(scratch_file(text).path(), load);
  return load;
}

#if KAFKA_BENCH_YAML

TEST_CASE("an OMB workload sets what its keys mean there, also with a byte order mark and CRLF") {
  const workload load = workload_from(
      "\xEF\xBB\xBFname: \"a: b\"\r\n" + least_workload +
      "subscriptionsPerTopic: 5\r\nconsumerPerSubscription: 6\r\nproducerRate: 50_000\nkeyDistributor: "
      "\"RANDOM_NANO\"\n"
      "useRandomizedPayloads: true\nrandomBytesRatio: 0.25\nrandomizedPayloadPoolSize: 7\nconsumerBacklogSizeGB: 2\n"
      "backlogDrainRatio: 0.9 # most of it\n");
  CHECK(load.title == "a: b");
  CHECK(std::array{load.topics, load.partitions, load.producers, load.groups, load.members} ==
        std::array<std::uint64_t, 5>{2, 3, 4, 5, 6});
  CHECK((load.pace == pace::fixed && load.rate == 50'000));
  CHECK((load.seconds == 300 && load.warm_up_seconds == 60));
  CHECK((load.keys == 10'000 && load.random_keys));
  CHECK((load.backlog_bytes == 0x8000'0000 && load.backlog_drain_share == 0.9));
  const payload values = make_payload(load);
  REQUIRE(values.count() == 7);
  CHECK(values.at(6).substr(0, 75) == std::string(75, '\0'));
  CHECK(values.at(6).substr(75) != values.at(5).substr(75));
}

TEST_CASE("an OMB rate of 0 searches, and one of ten million is flat out") {
  CHECK(workload_from(least_workload + "producerRate: 0").pace == pace::search);
  CHECK(workload_from(least_workload + "producerRate: 10000000").pace == pace::flat_out);
}

TEST_CASE("the payload of an OMB workload is found from the workload's folder") {
  const scratch_folder folder;
  const std::string value(100, 'v');
  (void)folder.write("value.data", value);
  workload load;
  read_omb_workload(folder.write("load.yaml", least_workload + "payloadFile: value.data"), load);
  CHECK(make_payload(load).at(0) == value);
}

TEST_CASE("a mistake in an OMB workload is reported with its line") {
  CHECK_THROWS_WITH(workload_from(least_workload + "producerRate: fast"),
                    Contains("line 6: producerRate must be a number"));
  CHECK_THROWS_WITH(workload_from(least_workload + "topics: 1.5"), Contains("line 6: topics must be a whole"));
  CHECK_THROWS_WITH(workload_from(least_workload + "topics: [1]"), Contains("line 6: topics must be a single"));
  CHECK_THROWS_WITH(workload_from(least_workload + "keyDistributor: ZIPF"), Contains("line 6: keyDistributor"));
  CHECK_THROWS_WITH(workload_from(least_workload + "name: a: b"), Contains("line 6: "));
  CHECK_THROWS_WITH(workload_from("topics: 1"), Contains("partitionsPerTopic is missing"));
  CHECK_THROWS_WITH(workload_from(""), Contains("line 1"));
  workload load;
  CHECK_THAT(read_omb_workload(scratch_file(least_workload + "producerRat: 5").path(), load).at(0),
             Contains("line 6: ignoring the unknown key producerRat"));
}

TEST_CASE("an OMB driver configures topics and clients, the command line overrides it, and no secret is shown") {
  const std::string driver =
      "driverClass: some.KafkaBenchmarkDriver\nreplicationFactor: 3\ntopicConfig: |\n  flush.ms=0\ncommonConfig: |\n"
      "  bootstrap.servers=file:1\n  default.api.timeout.ms=5000\n  security.protocol=SASL_PLAINTEXT\n  "
      "sasl.mechanism=PLAIN\n"
      "  sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=\"u\" "
      "password=\"sesame\";\n"
      "producerConfig: |\n  linger.ms=200\n  acks=1\nconsumerConfig: |\n  enable.auto.commit=false\n  "
      "group.id=theirs\n";
  workload load;
  client_settings defaults;
  CHECK(read_omb_driver(scratch_file(driver).path(), load, defaults).empty());
  const client_settings clients =
      make_client_settings({.brokers = "option:2", .properties = {"linger.ms=7"}}, load, defaults);
  CHECK(load.replication == 3);
  CHECK(load.topic_configs == named_values{{"flush.ms", "0"}});
  CHECK(clients.admin.bootstrap_servers == "option:2");
  CHECK(clients.admin.connection.security.protocol == security_protocol::sasl_plaintext);
  CHECK(clients.producer.linger.count() == 7);
  CHECK(clients.producer.acks == acks::leader);
  CHECK((!clients.consumer.auto_commit && clients.consumer.group_id.empty()));
  for (const auto& [name, value] : describe(clients, load)) CHECK_THAT(value, !Contains("sesame"));
  CHECK_THROWS_WITH(read_omb_driver(scratch_file(driver + "  fetch.min.bytes=many\n").path(), load, defaults),
                    Contains("line 17: ") && Contains("fetch.min.bytes"));
  CHECK_THAT(read_omb_driver(scratch_file(driver + "  of.a.plugin=1\n").path(), load, defaults).at(0),
             Contains("line 17: ignoring"));
  CHECK_THROWS_WITH(read_omb_driver(scratch_file("driverClass: some.PulsarBenchmarkDriver").path(), load, defaults),
                    Contains("line 1: only Kafka"));
}

TEST_CASE("a property of a driver that the command line overrides is shown once, with the value that counts") {
  workload load;
  client_settings defaults;
  read_omb_driver(
      scratch_file("driverClass: a.KafkaBenchmarkDriver\nreplicationFactor: 1\ncommonConfig: retries=7").path(), load,
      defaults);
  const client_settings clients =
      make_client_settings({.properties = {"retries=8", "enable.ssl.certificate.verification=true"}}, load, defaults);
  CHECK(clients.shown == named_values{{"producer: retries", "8"}});
}

TEST_CASE("a file that expands beyond its limit or has too many properties is rejected") {
  std::string aliases = "a: &large " + std::string(100'000, 'x') + "\n";
  for (int count = 0; count < 20; ++count) aliases += "b: *large\n";
  CHECK_THROWS_WITH(workload_from(aliases), Contains("1 MiB when its aliases are expanded"));
  std::string driver = "driverClass: a.KafkaBenchmarkDriver\nreplicationFactor: 1\ntopicConfig: |\n";
  for (int count = 0; count <= 1000; ++count) driver += "  key" + std::to_string(count) + "=1\n";
  workload load;
  client_settings defaults;
  CHECK_THROWS_WITH(read_omb_driver(scratch_file(driver).path(), load, defaults), Contains("1,000 properties"));
}

#else

TEST_CASE("without yaml-cpp, an OMB workload is rejected with the name of the build option") {
  CHECK_THROWS_WITH(workload_from(least_workload), Contains("KAFKA_WITH_YAML"));
}

#endif

}  // namespace
}  // namespace kafka::bench
