// SPDX-License-Identifier: Apache-2.0
#include "client/progress/processed_ranges.hpp"

#include "base/backoff.hpp"
#include "base/syntax/base64.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

uuid topic_id(std::uint8_t first) {
  uuid out;
  for (std::uint8_t& byte : out.bytes) byte = first++;
  return out;
}

const progress_place somewhere{"orders", topic_id(1), 3, 1000};

struct stored_text {
  const char* text;
  processed_ranges means;
  std::int64_t offset;
};

// Every later release reads them: never change a line here, only add some.
const stored_text version_1[] = {
    {"asio-kafka:1:6AcBAfMDQM6IBOJZ5GQ=", {{{1001, 1500}}, 0, true}, 1000},
    {"asio-kafka:1:AAgAAQEBqQLEoARz47cIvwbH4Q==", {{{0, 1}, {2, 3}, {300, 70'000}}, 7, true}, 0},
    {"asio-kafka:1:gOSX0BIAAQFFsrSl2Nu97g==", {{{5'000'000'001, 5'000'000'002}}, -1, true}, 5'000'000'000},
};
const stored_text version_2[] = {
    {"asio-kafka:2:6AcBAfMDmSic9btjlZw=", {{{1001, 1500}}, 0}, 1000},
    {"asio-kafka:2:AAgAAQEBqQLEoATxKM6UMumN+Q==", {{{0, 1}, {2, 3}, {300, 70'000}}, 7}, 0},
    {"asio-kafka:2:gOSX0BIAAQEd61FTR/aM1g==", {{{5'000'000'001, 5'000'000'002}}, -1}, 5'000'000'000},
};

TEST_CASE("stored progress of all versions is read") {
  for (const stored_text& one : version_1) {
    progress_place where = somewhere;
    where.offset = one.offset;
    REQUIRE(read_handled(one.text, where) == one.means);
  }
  for (const stored_text& one : version_2) {
    progress_place where = somewhere;
    where.offset = one.offset;
    REQUIRE(read_handled(one.text, where) == one.means);
    REQUIRE(text_of(one.means, where) == one.text);
  }
}

TEST_CASE("stored progress is valid only for the group, partition and offset that it was written for") {
  const processed_ranges handled{{{1001, 1500}}, 2};
  const std::string text = text_of(handled, somewhere);
  REQUIRE(read_handled(text, somewhere) == handled);
  REQUIRE_FALSE(read_handled(text, {"other", somewhere.topic, 3, 1000}));
  REQUIRE_FALSE(read_handled(text, {"orders", topic_id(2), 3, 1000}));
  REQUIRE_FALSE(read_handled(text, {"orders", uuid{}, 3, 1000}));
  REQUIRE_FALSE(read_handled(text, {"orders", somewhere.topic, 4, 1000}));
  for (const std::int64_t offset : {-1, 0, 999, 1001, 1200}) {
    REQUIRE_FALSE(read_handled(text, {"orders", somewhere.topic, 3, offset}));
  }
  // Without an id the topic could not be told from its successor.
  REQUIRE(text_of(handled, {"orders", uuid{}, 3, 1000}).empty());
  REQUIRE(text_of({}, somewhere).empty());
}

TEST_CASE("records that replaced the handled ones are not covered") {
  const processed_ranges handled{{{10, 20}, {30, 31}}, 5};
  REQUIRE(handled.covers(10, 5));
  REQUIRE(handled.covers(19, 4));
  REQUIRE_FALSE(handled.covers(10, 6));
  for (const std::int64_t offset : {9, 20, 29, 31}) REQUIRE_FALSE(handled.covers(offset, 5));
}

TEST_CASE("if there are too many ranges, the first ones are committed, well below the brokers' size limit") {
  processed_ranges handled{{}, 3};
  std::int64_t at = 1001;
  for (int count = 0; count < 20'000; ++count) {
    const std::int64_t length = count % 100 == 0 ? 1000 : 1 + count % 3;
    handled.ranges.push_back({at, at + length});
    at += length + 1 + count % 2;
  }
  const std::string text = text_of(handled, somewhere);
  REQUIRE(text.size() < 1500);
  REQUIRE(text.size() > 1000);
  const auto read = read_handled(text, somewhere);
  REQUIRE(read);
  handled.ranges.resize(read->ranges.size());
  REQUIRE(read->ranges == handled.ranges);
}

TEST_CASE("unrelated commit metadata is never parsed as stored progress") {
  const std::string good = text_of({{{1001, 1500}, {1600, 1700}}, 2}, somewhere);
  for (const std::string text : {"", "asio-kafka:", "asio-kafka:1:", "asio-kafka:1:AAAA", "a user's own words"}) {
    REQUIRE_FALSE(read_handled(text, somewhere));
  }
  for (const char version : {'1', '3'}) {
    std::string other = good;
    other[11] = version;
    REQUIRE_FALSE(read_handled(other, somewhere));
  }
  random_source random(1);
  for (int round = 0; round < 20'000; ++round) {
    std::string text = good;
    text[random.size_below(text.size())] = static_cast<char>(random.next());
    if (text != good) REQUIRE_FALSE(read_handled(text, somewhere));
    text.resize(random.size_below(text.size()));
    REQUIRE_FALSE(read_handled(text, somewhere));
    std::string bytes;
    for (std::uint64_t left = random.below(40); left > 0; --left) bytes += static_cast<char>(random.next());
    text = round % 2 == 0 ? "asio-kafka:1:" : "asio-kafka:2:";
    append_base64(text, bytes);
    REQUIRE_FALSE(read_handled(text, somewhere));
  }
}

TEST_CASE("ranges are extended by the part of earlier ones that reading has not reached") {
  const processed_ranges earlier{{{2, 5}, {8, 12}, {20, 30}}, 3};
  const auto extended = [&](processed_ranges own, std::int64_t from) {
    own.extend(earlier, from);
    return own;
  };
  CHECK(extended({{}, 2}, 10) == processed_ranges{{{10, 12}, {20, 30}}, 3});
  CHECK(extended({{{6, 10}}, 3}, 10) == processed_ranges{{{6, 12}, {20, 30}}, 3});
  CHECK(extended({{{6, 9}}, 3}, 12) == processed_ranges{{{6, 9}, {20, 30}}, 3});
  // Reading has passed them, or has reached a newer epoch, which has replaced their records.
  CHECK(extended({{{6, 9}}, 2}, 30) == processed_ranges{{{6, 9}}, 2});
  CHECK(extended({{{6, 9}}, 4}, 10) == processed_ranges{{{6, 9}}, 4});
}

TEST_CASE("the text leaves out the ranges before its offset") {
  const processed_ranges all{{{900, 950}, {990, 1000}, {1005, 1010}}, 3};
  CHECK(read_handled(text_of(all, somewhere), somewhere) == processed_ranges{{{1005, 1010}}, 3});
}

TEST_CASE("a few ranges, or none, can be stored however many offsets they span") {
  CHECK(can_store(0, INT64_MAX));
  CHECK(can_store(ranges_always_stored, INT64_MAX));
}

}  // namespace
}  // namespace kafka::client
