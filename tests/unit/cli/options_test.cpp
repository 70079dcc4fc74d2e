// SPDX-License-Identifier: Apache-2.0
#include "cli/options.hpp"

#include "cli/commands/produce_options.hpp"
#include "support/catch.hpp"

using kafka::cli::parse_command_line;
using kafka::cli::request;
using words = std::vector<std::string>;

TEST_CASE("help and version are answers, for the program and for each command") {
  CHECK_THAT(parse_command_line({"--help"}).answer, Catch::Matchers::Contains("Examples:"));
  CHECK_THAT(parse_command_line({"--version"}).answer, Catch::Matchers::StartsWith("kafka-cli "));
  for (const words& command : std::vector<words>{{"topics"},
                                                 {"topics", "list"},
                                                 {"topics", "describe"},
                                                 {"topics", "create"},
                                                 {"topics", "delete"},
                                                 {"produce"},
                                                 {"verifiable-producer"},
                                                 {"verifiable-consumer"},
                                                 {"consume"},
                                                 {"fake"},
                                                 {"demo"}}) {
    words args = command;
    args.emplace_back("--help");
    const request found = parse_command_line(args);
    CAPTURE(args);
    CHECK_FALSE(found.run);
    CHECK(found.complaint.empty());
    CHECK_THAT(found.answer, Catch::Matchers::Contains("Examples:") && Catch::Matchers::Contains(command.back()));
  }
}

TEST_CASE("the main help lists everyday commands first, and the verifiable tools and go-kafka's syntax last") {
  const std::string help = parse_command_line({"--help"}).answer;
  std::size_t at = 0;
  for (const char* next : {"\nEveryday commands:\n  produce ",
                           "\n  consume ",
                           "\n  topics ",
                           "\n  groups ",
                           "\n  offsets ",
                           "\n  configs ",
                           "\n  doctor ",
                           "\nCluster administration:\n  cluster ",
                           "\n  reassign ",
                           "\n  records ",
                           "\n  transactions ",
                           "\n  acls ",
                           "\n  users ",
                           "\n  quotas ",
                           "\nSetup and local testing:\n  profile ",
                           "\n  completion ",
                           "\n  fake ",
                           "\n  demo ",
                           "\nTools for Kafka's system tests:\n  verifiable-producer",
                           "\n  verifiable-consumer",
                           "\n  verifiable-share-consumer",
                           "\n  -b,--brokers",
                           "\nExamples:\n"}) {
    CAPTURE(next, help);
    at = help.find(next, at);
    REQUIRE(at != std::string::npos);
  }
  CHECK_THAT(help, Catch::Matchers::EndsWith("go-kafka command-line syntax is also supported:\n"
                                             "  kafka-cli -brokers a:9092,b:9092 -consume -topic orders -offset 1\n"));
  CHECK_THAT(help, !Catch::Matchers::Contains("\nCommands:") && !Catch::Matchers::Contains("config-doc"));
  CHECK_THAT(parse_command_line({"topics", "--help"}).answer, Catch::Matchers::Contains("\nCommands:\n  list "));
}

TEST_CASE("an invalid command line is reported in one line") {
  for (const words& args : std::vector<words>{{"nonsense"},
                                              {"topics"},
                                              {"topics", "describe", "t", "--pattern", "t"},
                                              {"topics", "list", "extra"},
                                              {"topics", "create", "t", "--partitions", "0"},
                                              {"topics", "create", "t", "--partitions", "many"},
                                              {"consume"},
                                              {"consume", "t", "--from", "yesterday"},
                                              {"consume", "t", "--pattern", "t"},
                                              {"consume", "--pattern", "("},
                                              {"consume", "t", "--grep", "("},
                                              {"consume", "t", "-n", "-1"},
                                              {"consume", "t", "-p", "-1"},
                                              {"consume", "t", "--no-such-option"},
                                              {"produce", "t", "-z", "lzma"},
                                              {"produce", "t", "--acks", "2"},
                                              {"produce", "t", "--linger", "soon"},
                                              {"produce", "t", "--batch-bytes", "-1"},
                                              {"produce", "t", "--partitioner", "by_name"},
                                              {"produce", "t", "--idempotence", "true"},
                                              {"produce", "t", "--transactional-id", ""},
                                              {"produce", "t", "--rate", "0"},
                                              {"produce", "t", "--rate", "fast"},
                                              {"produce", "t", "-X", "linger"},
                                              {"topics", "list", "-X", "sasl.mechansim=PLAIN"},
                                              {"produce", "t", "-X", "lingr.ms=5"},
                                              {"produce", "t", "-X", "fetch.min.bytes=5"},
                                              {"fake", "--port", "70000"},
                                              {"fake", "--nodes", "0"},
                                              {"demo", "--records", "0"},
                                              {"consume", "t", "--timeout", "0"},
                                              {"topics", "list", "-b", ""},
                                              {"topics", "list", "-b", ","},
                                              {"-consume", "-topic", "t", "-list"}}) {
    const request found = parse_command_line(args);
    CAPTURE(args, found.complaint);
    CHECK_FALSE(found.run);
    CHECK(found.answer.empty());
    CHECK_THAT(found.complaint, Catch::Matchers::StartsWith("kafka-cli: ") && Catch::Matchers::EndsWith("\n"));
    CHECK(std::count(found.complaint.begin(), found.complaint.end(), '\n') == 1);
  }
}

TEST_CASE("a word that is not understood is named") {
  CHECK_THAT(parse_command_line({"topics", "lst"}).complaint, Catch::Matchers::Contains("\"lst\" is not recognized"));
  CHECK_THAT(parse_command_line({"nonsense"}).complaint, Catch::Matchers::Contains("\"nonsense\" is not recognized"));
  CHECK(parse_command_line({"topics", "list"}).name == "topics list");
  CHECK(parse_command_line({"-list"}).name == "topics list");
  CHECK(parse_command_line({"consume", "t"}).name == "consume");
}

TEST_CASE("an empty command line prints the help and fails") {
  const request found = parse_command_line({});
  CHECK_FALSE(found.run);
  CHECK_THAT(found.complaint, Catch::Matchers::Contains("consume"));
}

TEST_CASE("a valid command line can be run") {
  for (const words& args :
       std::vector<words>{{"topics", "list"},
                          {"-b", "a:1", "topics", "list", "--json"},
                          {"topics", "list", "-b", "a:1"},
                          {"topics", "create", "t", "--partitions", "3", "--replication-factor", "2", "--config", "a=b",
                           "--config", "c=[d]"},
                          {"topics", "delete", "t", "--yes"},
                          {"produce", "t"},
                          {"produce", "t", "-v", "", "-k", "", "-H", "a=b", "-H", "c"},
                          {"produce", "-H", "a=b", "t", "-v", "-5", "-z", "zstd", "-p", "0"},
                          {"produce", "t", "-X", "linger.ms=0", "-X", "request.timeout.ms=5"},
                          {"produce", "t", "one.gz", "-", "two", "--json", "--keep-partition"},
                          {"produce", "--rate", "0.5", "t", "--acks", "all", "--linger", "0"},
                          {"produce", "t", "--batch-bytes", "16384", "--partitioner", "consistent"},
                          {"produce", "t", "--idempotence", "off", "--acks", "1"},
                          {"produce", "t", "--idempotence", "on", "--transactional-id", "a"},
                          {"consume", "t", "--from", "-5", "-e"},
                          {"consume", "t", "u", "-o", "@-48h:-24h", "--read-committed"},
                          {"consume", "t", "-o", ":end", "--grep", "a", "--grep-key", "b", "--grep-header", "c=d"},
                          {"consume", "--pattern", "t.*", "-o", "-48h"},
                          {"consume", "-p", "0,2", "t", "-p", "1", "-n", "3", "-f", "%s"},
                          {"fake", "--port", "0", "--nodes", "3"},
                          {"demo"},
                          {"-q", "topics", "list"},
                          {"produce", "t", "--quiet"},
                          {"config-doc"},
                          {"-list"},
                          {"-consume", "-topic", "t", "-offset", "1", "-e"}}) {
    const request found = parse_command_line(args);
    CAPTURE(args, found.complaint);
    CHECK(found.run);
    CHECK(found.complaint.empty());
  }
}

namespace {

request verifiable(words more) {
  words args{"verifiable-producer", "--topic", "t", "--bootstrap-server", "a:1"};
  args.insert(args.end(), more.begin(), more.end());
  return parse_command_line(args);
}

}  // namespace

TEST_CASE("the verifiable producer says what it takes when it is told nothing, and minds anything wrong with a 1") {
  const request nothing = parse_command_line({"verifiable-producer"});
  CHECK_FALSE(nothing.run);
  CHECK(nothing.complaint.empty());
  for (const char* option :
       {"--topic", "--bootstrap-server", "--max-messages", "--throughput", "--acks", "--command-config",
        "--producer.config", "--message-create-time", "--value-prefix", "--repeating-keys"})
    CHECK_THAT(nothing.answer, Catch::Matchers::Contains(option));
  for (const words& args : std::vector<words>{{"--acks", "2"},
                                              {"--acks", "all"},
                                              {"--max-messages", "many"},
                                              {"--throughput"},
                                              {"--repeating-keys", "0"},
                                              {"--value-prefix", "x"},
                                              {"--no-such-option"},
                                              {"extra"},
                                              {"--command-config", "a", "--producer.config", "b"}}) {
    const request found = verifiable(args);
    CAPTURE(args, found.complaint);
    CHECK_FALSE(found.run);
    CHECK(found.complaint_code == 1);
    CHECK(std::count(found.complaint.begin(), found.complaint.end(), '\n') == 1);
  }
  for (const words& args : std::vector<words>{{"verifiable-producer", "--topic", "t"},
                                              {"verifiable-producer", "--bootstrap-server", "a:1"}}) {
    const request found = parse_command_line(args);
    CHECK_THAT(found.complaint, Catch::Matchers::Contains("required"));
    CHECK(found.complaint_code == 1);
  }
  CHECK(parse_command_line({"produce"}).complaint_code == 2);
}

TEST_CASE("the verifiable producer takes every option of Kafka's own") {
  for (const words& args : std::vector<words>{{},
                                              {"--max-messages", "-1", "--throughput", "-1", "--acks", "-1"},
                                              {"--acks", "0", "--value-prefix", "3", "--repeating-keys", "5"},
                                              {"--acks", "1", "--message-create-time", "1795498969174"},
                                              {"--command-config", "a"},
                                              {"--producer.config", "a"}}) {
    const request found = verifiable(args);
    CAPTURE(args, found.complaint);
    CHECK(found.run);
    CHECK(found.name == "verifiable-producer");
  }
}

namespace {

request reading(words more) {
  words args{"verifiable-consumer", "--topic", "t", "--group-id", "g", "--bootstrap-server", "a:1"};
  args.insert(args.end(), more.begin(), more.end());
  return parse_command_line(args);
}

}  // namespace

TEST_CASE("the verifiable consumer takes every option of Kafka's own") {
  for (const words& args : std::vector<words>{{},
                                              {"--group-protocol", "consumer", "--group-remote-assignor", "range"},
                                              {"--group-protocol", "CLASSIC", "--session-timeout", "30000"},
                                              {"--group-instance-id", "i", "--max-messages", "7", "--verbose"},
                                              {"--enable-autocommit", "--reset-policy", "none"},
                                              {"--assignment-strategy", "a.b.RoundRobinAssignor"},
                                              {"--command-config", "a"},
                                              {"--consumer.config", "a"}}) {
    const request found = reading(args);
    CAPTURE(args, found.complaint);
    CHECK(found.run);
    CHECK(found.name == "verifiable-consumer");
  }
}

TEST_CASE("the verifiable commands take a cluster in every way") {
  for (const words& args : std::vector<words>{{"--bootstrap-server", "a:1"},
                                              {"-b", "a:1"},
                                              {"-X", "bootstrap.servers=a:1"},
                                              {"--bootstrap-server", "a:1", "-F", "file"}}) {
    words producing{"verifiable-producer", "--topic", "t"};
    words consuming{"verifiable-consumer", "--topic", "t", "--group-id", "g"};
    producing.insert(producing.end(), args.begin(), args.end());
    consuming.insert(consuming.end(), args.begin(), args.end());
    CAPTURE(args);
    CHECK(parse_command_line(producing).run);
    CHECK(parse_command_line(consuming).run);
  }
  const request without = parse_command_line({"verifiable-producer", "--topic", "t"});
  CHECK(without.complaint_code == 1);
  CHECK_THAT(without.complaint, Catch::Matchers::Contains("--bootstrap-server"));
}

TEST_CASE("the verifiable consumer says what it takes when it is told nothing, and minds anything wrong with a 1") {
  const request nothing = parse_command_line({"verifiable-consumer"});
  CHECK_FALSE(nothing.run);
  CHECK(nothing.complaint.empty());
  CHECK_THAT(nothing.answer, Catch::Matchers::Contains("--group-remote-assignor"));
  for (const words& args : std::vector<words>{{"--reset-policy", "middle"},
                                              {"--group-protocol", "share"},
                                              {"--max-messages", "many"},
                                              {"--no-such-option"},
                                              {"extra"},
                                              {"--command-config", "a", "--consumer.config", "b"}}) {
    const request found = reading(args);
    CAPTURE(args, found.complaint);
    CHECK_FALSE(found.run);
    CHECK(found.complaint_code == 1);
    CHECK(std::count(found.complaint.begin(), found.complaint.end(), '\n') == 1);
  }
}

TEST_CASE("commands about groups and offsets are understood") {
  for (const words& args :
       std::vector<words>{{"groups", "list"},
                          {"groups", "list", "--state", "stable", "--state", "Empty", "--type", "classic", "--json"},
                          {"groups", "describe"},
                          {"groups", "describe", "a", "b", "--json"},
                          {"groups", "members", "a"},
                          {"groups", "lag", "-s"},
                          {"groups", "lag", "a", "--lag", ">=5"},
                          {"groups", "delete", "a", "b", "--yes"},
                          {"groups", "reset-offsets", "a", "--all-topics", "--to-earliest"},
                          {"groups", "reset-offsets", "a", "-t", "t:0,1", "-t", "u", "--shift-by", "-5", "--yes"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--to-datetime", "2026-11-24T08:15"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--to-datetime", "@1700000000000"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--by-duration", "PT5M", "--json"},
                          {"groups", "reset-offsets", "a", "--from-file", "-", "--csv"},
                          {"offsets", "t"},
                          {"offsets", "t", "u:0,1", "--since", "-24h", "--since", "2026-11-24", "--json"}}) {
    const request read = parse_command_line(args);
    INFO(args[0] << ' ' << args[1] << ": " << read.complaint);
    CHECK(read.run);
  }
  CHECK(parse_command_line({"groups", "reset-offsets", "g", "--all-topics", "--to-latest"}).name ==
        "groups reset-offsets");
}

TEST_CASE("the commands for dead letters need a topic, and rewind also a group") {
  for (const words& args :
       std::vector<words>{{"dead-letters", "list", "t", "--json"},
                          {"dead-letters", "replay", "t", "--group", "", "--skip-unusable", "--yes"},
                          {"dead-letters", "replay", "-t", "t", "--current-time", "-X", "linger.ms=1"},
                          {"dead-letters", "rewind", "t", "-g", "g", "--since", "-2h", "--dry-run"}}) {
    CAPTURE(args);
    CHECK(parse_command_line(args).run);
  }
  for (const words& args : std::vector<words>{{"dead-letters"},
                                              {"dead-letters", "list"},
                                              {"dead-letters", "replay", "t", "--since", "-2h"},
                                              {"dead-letters", "rewind", "t"},
                                              {"dead-letters", "rewind", "t", "-g", "g", "--since", "soon"}}) {
    CAPTURE(args);
    CHECK_FALSE(parse_command_line(args).complaint.empty());
  }
}

TEST_CASE("commands about groups that make no sense are refused") {
  for (const words& args :
       std::vector<words>{{"groups"},
                          {"groups", "list", "--state", "sleepy"},
                          {"groups", "list", "--type", "odd"},
                          {"groups", "lag", "--lag", "5"},
                          {"groups", "lag", "--lag", ">x"},
                          {"groups", "delete"},
                          {"groups", "reset-offsets", "a"},
                          {"groups", "reset-offsets", "--all-topics", "--to-earliest"},
                          {"groups", "reset-offsets", "a", "--to-earliest"},
                          {"groups", "reset-offsets", "a", "--all-topics"},
                          {"groups", "reset-offsets", "a", "--all-topics", "-t", "t", "--to-earliest"},
                          {"groups", "reset-offsets", "a", "--all-topics", "--to-earliest", "--to-latest"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--from-file", "f"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--to-datetime", "tomorrow"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--by-duration", "long"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--to-offset", "010"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--to-offset", "99999999999999999999"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--shift-by", "-0100"},
                          {"groups", "reset-offsets", "a", "-t", "t", "--shift-by", "0x10"},
                          {"groups", "reset-offsets", "a", "-t", "t:x", "--to-latest"},
                          {"groups", "reset-offsets", "a", "--all-topics", "--to-latest", "--csv", "--json"},
                          {"offsets"},
                          {"offsets", "t", "--since", "soon"}}) {
    const request read = parse_command_line(args);
    INFO(args.front() << ' ' << args.back());
    CHECK_FALSE(read.run);
    CHECK_FALSE(read.complaint.empty());
    CHECK(read.complaint_code == 2);
  }
}

TEST_CASE("ordinary spellings are understood") {
  for (const words& args : std::vector<words>{{"consume", "t", "-p", "0, 2"},
                                              {"consume", "t", "--from", "OLDEST"},
                                              {"produce", "t", "-z", "GZIP"},
                                              {"produce", "t", "-H", "a: b"},
                                              {"topics", "list", "--timeout", "5s"},
                                              {"topics", "list", "--timeout", "0.5"},
                                              {"topics", "list", "-b", "PLAINTEXT://a:1"},
                                              {"topics", "describe", "t", "u"},
                                              {"topics", "delete", "t", "u", "--yes"}}) {
    const request found = parse_command_line(args);
    CAPTURE(args, found.complaint);
    CHECK(found.run);
  }
  for (const char* text : {"0", "-1", "soon", "", "1e300"}) {
    CAPTURE(text);
    CHECK_THAT(parse_command_line({"topics", "list", "--timeout", text}).complaint,
               Catch::Matchers::Contains("--timeout"));
  }
}

TEST_CASE("produce leaves the size of records to the brokers, except in each cloud of Azure") {
  for (const char* servers : {"a.servicebus.windows.net:9093", "A.ServiceBus.ChinaCloudApi.CN:9093",
                              "a.servicebus.usgovcloudapi.net:9093", "a:1,b.servicebus.cloudapi.de:9093"}) {
    kafka::producer_config config{.bootstrap_servers = servers};
    kafka::cli::lift_size_limit(config);
    CHECK_FALSE(config.request_bytes_max);
  }
  kafka::producer_config config{.bootstrap_servers = "servicebus.example:9092"};
  kafka::cli::lift_size_limit(config);
  CHECK(config.request_bytes_max == 100'000'000);
  config.request_bytes_max = 5;
  kafka::cli::lift_size_limit(config);
  CHECK(config.request_bytes_max == 5);
}
