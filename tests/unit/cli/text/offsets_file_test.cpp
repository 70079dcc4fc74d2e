// SPDX-License-Identifier: Apache-2.0
#include "cli/text/files/offsets_file.hpp"

#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::cli;

namespace {

/// `group/topic-partition@offset ...` of a file.
std::string offsets_in(std::string_view text) {
  std::string out;
  for (const file_offset& each : parse_offsets_file(text)) {
    out += (out.empty() ? "" : " ") + each.group + "/" + to_string(each.where) + "@" + std::to_string(each.offset);
  }
  return out;
}

}  // namespace

TEST_CASE("files of Kafka's own tool are read, with and without groups") {
  const auto read = parse_offsets_file("t,0,5\r\n\ng,\"odd \"\"name, here\",2,7\n");
  REQUIRE(read.size() == 2);
  CHECK(read[0].group.empty());
  CHECK(read[0].where == topic_partition{"t", 0});
  CHECK(read[0].offset == 5);
  CHECK(read[1].group == "g");
  CHECK(read[1].where == topic_partition{"odd \"name, here", 2});
  CHECK(read[1].offset == 7);
  CHECK(parse_offsets_file("").empty());
}

TEST_CASE("a file in an unknown format is rejected with the line number") {
  for (const char* text : {"t,0", "t,0,x", "t,x,1", "t,-1,5", "t,0,-5", "a,b,c,d,e", ",0,5", "\"t,0,5", "\"t\"x,0,5",
                           "t,0,99999999999999999999"}) {
    INFO(text);
    CHECK_THROWS_AS(parse_offsets_file(text), usage_error);
  }
  CHECK_THROWS_WITH(parse_offsets_file("t,0,1\nt"), Catch::Matchers::Contains("line 2"));
}

TEST_CASE("a file saved by a spreadsheet yields the same offsets") {
  for (const char* text :
       {"t,0,5", "t;0;5", "t\t0\t5", "t, 0, 5", " t , 0 ,5 ", "\"t\";\"0\";\"5\"", "\"t\" , 0, 5", "t,0,5\r\n",
        "t,0,5\r", "t,0,5\n\n", "\r\nt,0,5", "t,0,5,,", "t;0;5\n;;\n", "t 0  5", "topic,partition,offset\nt,0,5",
        "Topic;Partition;Offset\nt;0;5", "offset,topic,partition\n5,t,0", "sep=;\r\nt;0;5"}) {
    INFO(text);
    CHECK(offsets_in(text) == "/t-0@5");
  }
  CHECK(offsets_in("t,0,5\rt,1,6\r") == "/t-0@5 /t-1@6");
  CHECK(offsets_in("g;t;0;5") == "g/t-0@5");
  CHECK(offsets_in("g;h,t,0,5") == "g;h/t-0@5");
  CHECK(offsets_in("topic,partition,offset\n").empty());
}

TEST_CASE("tables printed by kafka-cli are parsed as offsets") {
  CHECK(offsets_in("g\tt\t0\t4\t10\t6\t-\t-\t-\ng\tt\t1\t-\t10\t-\tid-1,2,3\t/127.0.0.1\tc\n") == "g/t-0@4");
  CHECK(offsets_in("group\ttopic\tpartition\tcommitted\tend\tlag\tmember_id\thost\tclient_id\n"
                   "g\tt\t0\t4\t10\t6\t-\t-\t-\n") == "g/t-0@4");
  CHECK(offsets_in("g\tt\t0\t-\t7\ng\tt\t1\t3\t8\n") == "g/t-0@7 g/t-1@8");
  CHECK(offsets_in("group\ttopic\tpartition\tbefore\tafter\ng\tt\t1\t3\t8\n") == "g/t-1@8");
  CHECK(offsets_in("t\t0\t2\t10\n") == "/t-0@10");
  CHECK(offsets_in("t\t0\t2\t10\t4\nt\t1\t2\t10\t-\n") == "/t-0@4 /t-1@10");
  CHECK(offsets_in("topic\tpartition\toldest\tnewest\tsince ...\nt\t0\t2\t10\t4\n") == "/t-0@4");
  // Which of two times is meant?
  CHECK_THROWS_AS(offsets_in("t\t0\t2\t10\t4\t5\n"), usage_error);
}

TEST_CASE("JSON that the command prints is read") {
  CHECK(offsets_in(R"({"group":"g","lag":6,"partitions":[{"topic":"t","partition":0,"committed":4,"end":10,"lag":6},)"
                   R"({"topic":"t","partition":1,"committed":null,"end":10,"lag":null}]})") == "g/t-0@4");
  CHECK(offsets_in(R"({"group":"g","topic":"t","partition":1,"before":7,"after":5,"stored":true})") == "g/t-1@5");
  CHECK(offsets_in(R"({"topic":"t","partition":1,"oldest":0,"newest":10,"since":[]})") == "/t-1@10");
  CHECK(offsets_in(R"({"topic":"t","partition":1,"oldest":0,"newest":10,"since":[{"timestamp":5,"offset":3}]})") ==
        "/t-1@3");
  CHECK(offsets_in(R"({"topic":"t","partition":1,"oldest":0,"newest":10,"since":[{"timestamp":5,"offset":null}]})") ==
        "/t-1@10");
  for (const char* text : {"{", "{}", R"({"group":"g","lag":6})", R"({"topic":"t","partition":-1,"after":5})",
                           R"({"topic":"t","partition":0,"after":-5})", R"({"partitions":[5]})",
                           R"({"topic":"t","partition":1,"newest":10,"since":[{"offset":3},{"offset":4}]})"}) {
    INFO(text);
    CHECK_THROWS_AS(offsets_in(text), usage_error);
  }
}

TEST_CASE("the table of Kafka's own tool is read by its heading") {
  CHECK(offsets_in(
            "\nGROUP           TOPIC           PARTITION  CURRENT-OFFSET  LOG-END-OFFSET  LAG  CONSUMER-ID  HOST  "
            "CLIENT-ID\ng               t               0          4               10              6    -            "
            "-     -\n") == "g/t-0@4");
  CHECK(offsets_in("\nGROUP   TOPIC   PARTITION  NEW-OFFSET\ng       t       0          4\n") == "g/t-0@4");
}

TEST_CASE("a table is read as a terminal shows it, also a narrow one") {
  CHECK(offsets_in("group  topic  partition  committed  end  lag  member_id  host  client_id\n"
                   "g      t      0          4          10   6    -          -     -\n") == "g/t-0@4");
  CHECK(offsets_in("group  topic  parti\u2026  commi\u2026  end  lag  membe\u2026  host   clien\u2026\n"
                   "g      t      0       4       10   6    kafk\u2026   /127\u2026  my a\u2026\n") == "g/t-0@4");
}

TEST_CASE("a line with numbers is not a header, even if its topic is named like a column") {
  CHECK(offsets_in("partition,topic,0,5") == "partition/topic-0@5");
}
