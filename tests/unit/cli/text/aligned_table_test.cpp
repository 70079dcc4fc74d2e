// SPDX-License-Identifier: Apache-2.0
#include "cli/text/aligned_table.hpp"

#include <algorithm>

#include "cli/text/terminal.hpp"
#include "support/catch.hpp"

using namespace kafka::cli;

namespace {

std::string marked(const std::string& lines) {
  return std::string(heading_mark) + lines;
}

std::size_t widest_line(std::string_view text) {
  std::size_t width = 0;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    width = std::max(width, shown_width(text.substr(0, end)));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return width;
}

}  // namespace

TEST_CASE("columns of a table are as wide as their widest cell") {
  aligned_table table(std::nullopt, false);
  CHECK(table.align(marked("topic\toldest\tnewest\norders\t0\t12345678\nr\t-\t0\n")) ==
        "topic   oldest  newest\n"
        "orders  0       12345678\n"
        "r       -       0\n");
}

TEST_CASE("rows that follow later keep the columns, and text without a table stays as it is") {
  aligned_table table(std::nullopt, false);
  CHECK(table.align("a\tb\nc") == "a\tb\nc");
  CHECK_FALSE(table.has_begun());
  CHECK(table.align(marked("key\tvalue\na\tb\n")) == "key  value\na    b\n");
  CHECK(table.has_begun());
  CHECK(table.align("c\td\nlonger\te\n") == "c    d\nlonger  e\n");
  CHECK(table.align("no cells\n") == "no cells\n");
}

TEST_CASE("a new heading begins a table with widths of its own") {
  aligned_table table(std::nullopt, false);
  CHECK(table.align(marked("key\tvalue\na\tb\n") + marked("k\tv\nlong name\tb\n")) ==
        "key  value\na    b\nk          v\nlong name  b\n");
}

TEST_CASE("on a narrow terminal the widest text is cut, never the name of a row or a number") {
  aligned_table table(48, false);
  const std::string name = "a-topic-with-a-long-name";
  const std::string shown =
      table.align(marked("topic\tlag\tmember_id\tend\n" + name + "\t0\tmember-0123456789-0123456789\t1234567\n"));
  CAPTURE(shown);
  CHECK(widest_line(shown) <= 48);
  CHECK_THAT(shown, Catch::Matchers::Contains(name) && Catch::Matchers::Contains("1234567\n") &&
                        Catch::Matchers::Contains("\xE2\x80\xA6"));
}

TEST_CASE("the widest column is cut first") {
  aligned_table table(30, false);
  CHECK(table.align(marked("key\tvalue\tsource\na\t0123456789abcdef0123456789abcdef\tbroker\n")) ==
        "key  value              source\n"
        "a    0123456789abcdef\xE2\x80\xA6  broker\n");
}

TEST_CASE("names that do not fit are printed whole") {
  aligned_table table(10, false);
  CHECK_THAT(table.align(marked("topic\tvalue\na-topic-with-a-long-name\ta long text\n")),
             Catch::Matchers::Contains("a-topic-with-a-long-name  a lo\xE2\x80\xA6\n"));
}

TEST_CASE("a table that follows a clear-screen sequence is aligned") {
  aligned_table table(std::nullopt, false);
  const std::string clear = "\x1b[H\x1b[2J";
  for (int times = 0; times < 2; ++times)
    CHECK(table.align(clear + marked("topic\tlag\norders\t5\n")) == clear + "topic   lag\norders  5\n");
}

TEST_CASE("a number is never cut, also among texts") {
  aligned_table table(30, false);
  CHECK_THAT(table.align(marked("key\tvalue\tsource\nretention.ms\t86400000000\ttopic\n"
                                "cleanup.policy\tcompact,delete\ttopic\n")),
             Catch::Matchers::Contains("86400000000") && Catch::Matchers::Contains("\xE2\x80\xA6"));
}

TEST_CASE("a long member ID is truncated before the assignment is") {
  aligned_table table(60, false);
  CHECK_THAT(table.align(marked("group\tmember_id\tassignment\n"
                                "billing\tkafka-cli-f7f929d3-c9b1-4ff7-b1cb-c444f32691b1\torders:0,1,2\n")),
             Catch::Matchers::EndsWith("orders:0,1,2\n") && Catch::Matchers::Contains("\xE2\x80\xA6"));
}

TEST_CASE("a heading can be bold") {
  aligned_table table(std::nullopt, true);
  CHECK(table.align(marked("key\tvalue\na\tb\n")) == "\x1b[1mkey  value\x1b[0m\na    b\n");
}
