// SPDX-License-Identifier: Apache-2.0
// Lines that people know by heart from kcat, from Kafka's own tools and from rpk.
#include "cli/other_tools.hpp"

#include "cli/options.hpp"
#include "support/catch.hpp"

using kafka::cli::parse_command_line;
using kafka::cli::request;
using words = std::vector<std::string>;

TEST_CASE("a topic or group can be named by an option wherever it is an argument") {
  for (const words& args :
       std::vector<words>{{"consume", "-t", "a", "-o", "beginning", "-e"},
                          {"consume", "--topic", "a", "--from-beginning", "--max-messages", "5"},
                          {"consume", "--include", "a.*", "--group", "g"},
                          {"consume", "-topic", "a", "-group", "g"},
                          {"produce", "-t", "a", "-K:"},
                          {"produce", "--topic", "a", "file"},
                          {"produce", "file", "--topic=a"},
                          {"topic", "list"},
                          {"topics", "create", "-t", "a", "-p", "3", "-r", "1", "--if-not-exists"},
                          {"topics", "describe", "--topic", "a"},
                          {"topics", "alter", "--topic", "a", "--partitions", "4"},
                          {"topics", "add-partitions", "6", "--topic", "a"},
                          {"topics", "delete", "-t", "a", "-t", "b", "--if-exists", "--yes"},
                          {"topics", "rate", "-t", "a"},
                          {"configs", "get", "-t", "a"},
                          {"configs", "set", "retention.ms=1", "-t", "a"},
                          {"offsets", "-t", "a:0,1"},
                          {"records", "delete", "-t", "a", "--all"},
                          {"groups", "describe", "--group", "g"},
                          {"groups", "lag", "-g", "g"},
                          {"groups", "delete", "--group", "g", "--yes"},
                          {"group", "reset-offsets", "--group", "g", "--topic", "a", "--to-earliest", "--execute"},
                          {"groups", "reset-offsets", "g", "-t", "a", "--to-earliest", "--dry-run"}}) {
    const request found = parse_command_line(args);
    CAPTURE(args, found.complaint);
    CHECK(found.run);
  }
}

TEST_CASE("an option of another tool is rejected with its equivalent") {
  const std::vector<std::pair<words, std::string>> expected{
      {{"-b", "a:1", "-t", "a", "-C"}, "\"-C\" is not recognized; use kafka-cli consume TOPIC"},
      {{"-P", "-t", "a", "-K:"}, "kafka-cli produce TOPIC"},
      {{"-L"}, "kafka-cli topics list"},
      {{"-Q", "-t", "a:0:-1"}, "kafka-cli offsets TOPIC"},
      {{"consume", "a", "-J"}, "--json"},
      {{"consume", "a", "-c", "5"}, "-n 5"},
      {{"consume", "--topic", "a", "--property", "print.key=true"}, "-f '%k\\t%s\\n'"},
      {{"produce", "a", "--property", "parse.key=true"}, "-K"},
      {{"topics", "-b", "a:1", "--list"}, "use kafka-cli topics list\n"},
      {{"topics", "--topic", "a", "--describe"}, "use kafka-cli topics describe\n"},
      {{"topic", "consume", "a"}, "kafka-cli consume TOPIC"},
      {{"topics", "create", "a", "-c", "cleanup.policy=compact"}, "--config"},
      {{"groups", "--describe", "--group", "g"}, "kafka-cli groups lag GROUP"},
      {{"groups", "--group", "g", "--topic", "a", "--reset-offsets"}, "kafka-cli groups reset-offsets"},
      {{"configs", "--entity-type", "topics", "--entity-name", "a", "--alter"}, "kafka-cli configs set"}};
  for (const auto& [args, answer] : expected) {
    const request found = parse_command_line(args);
    CAPTURE(args);
    CHECK_FALSE(found.run);
    CHECK(found.complaint_code == 2);
    CHECK_THAT(found.complaint, Catch::Matchers::Contains(answer));
  }
}

TEST_CASE("a misspelled command or option is rejected with a suggestion") {
  CHECK_THAT(parse_command_line({"topics", "lst"}).complaint, Catch::Matchers::Contains("did you mean list?"));
  CHECK_THAT(parse_command_line({"consume", "a", "--cuont", "5"}).complaint,
             Catch::Matchers::Contains("mean --count?"));
  CHECK_THAT(parse_command_line({"consume", "a", "--part", "5"}).complaint,
             Catch::Matchers::Contains("mean --partition?"));
  CHECK(kafka::cli::nearest_word("xyz", {"list", "acls"}).empty());
  CHECK(kafka::cli::nearest_word("-x", {"-e", "--end"}).empty());
}

TEST_CASE("a missing or repeated argument is reported by its name in the help") {
  CHECK_THAT(parse_command_line({"produce"}).complaint, Catch::Matchers::Contains("TOPIC is required"));
  CHECK_THAT(parse_command_line({"topics", "add-partitions"}).complaint, Catch::Matchers::Contains("NAME is required"));
  CHECK_THAT(parse_command_line({"produce", "-t", "a", "-t", "b"}).complaint,
             Catch::Matchers::Contains("TOPIC is given more than once"));
  CHECK_THAT(parse_command_line({"consume", "a", "-n", "1", "-n", "2"}).complaint,
             Catch::Matchers::Contains("--count is given more than once"));
  CHECK_THAT(parse_command_line({"consume", "a", "-g"}).complaint,
             Catch::Matchers::Contains("--group requires a value"));
}

TEST_CASE("a missing subcommand lists the choices, and the help command prints the help") {
  CHECK_THAT(parse_command_line({"profile"}).complaint,
             Catch::Matchers::Contains("profile: a subcommand is required: list, check, show;"));
  CHECK(parse_command_line({"help", "topics", "create"}).answer ==
        parse_command_line({"topics", "create", "--help"}).answer);
  CHECK(parse_command_line({"help"}).answer == parse_command_line({"--help"}).answer);
}

TEST_CASE("the help lists each argument once and omits the options of other tools") {
  const std::string help = parse_command_line({"consume", "--help"}).answer;
  CHECK_THAT(help, Catch::Matchers::Contains("TOPIC"));
  CHECK_THAT(help, !Catch::Matchers::Contains("--topic") && !Catch::Matchers::Contains("--max-messages"));
}
