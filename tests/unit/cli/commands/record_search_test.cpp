// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/record_search.hpp"

#include <algorithm>
#include <vector>

#include "support/catch.hpp"

using kafka::cli::record_search;

namespace {

/// Reads the windows of a log that has records at these offsets only.
std::int64_t found_in(const std::vector<std::int64_t>& records, record_search::side from, std::int64_t oldest,
                      std::int64_t newest, std::int64_t count) {
  record_search search(from, oldest, newest, count);
  int windows = 0;
  while (!search.finished()) {
    REQUIRE(++windows < 70);
    REQUIRE(search.window_begin() >= oldest);
    REQUIRE(search.window_begin() < search.window_end());
    // Batches may reach over the window's end.
    for (const std::int64_t offset : records) {
      if (offset >= search.window_begin()) search.count_record(offset);
    }
    search.end_window();
  }
  return search.result();
}

constexpr auto last = record_search::side::last;
constexpr auto first = record_search::side::first;

}  // namespace

TEST_CASE("a search for the last N records skips offsets that have no record") {
  const std::vector<std::int64_t> records{0, 1, 2, 5, 9};
  CHECK(found_in(records, last, 0, 10, 1) == 9);
  CHECK(found_in(records, last, 0, 12, 1) == 9);
  CHECK(found_in(records, last, 0, 12, 2) == 5);
  CHECK(found_in(records, last, 0, 12, 3) == 2);
  CHECK(found_in(records, last, 0, 12, 5) == 0);
  CHECK(found_in(records, last, 0, 12, 99) == 0);
  CHECK(found_in(records, last, 0, 1'000'000'000'000, 2) == 5);
}

TEST_CASE("a search for zero records returns the end or the beginning of the log") {
  CHECK(found_in({3, 4}, last, 3, 5, 0) == 5);
  CHECK(found_in({3, 4}, first, 3, 5, 0) == 3);
  CHECK(found_in({}, last, 5, 5, 1) == 5);
  CHECK(found_in({}, first, 5, 5, 1) == 5);
  CHECK(found_in({}, last, 0, 5, 1) == 0);
}

TEST_CASE("a search from the beginning skips the first N records") {
  const std::vector<std::int64_t> records{10, 13, 14, 20};
  CHECK(found_in(records, first, 10, 22, 1) == 11);
  CHECK(found_in(records, first, 10, 22, 2) == 14);
  CHECK(found_in(records, first, 10, 22, 4) == 21);
  CHECK(found_in(records, first, 10, 22, 5) == 22);
}

TEST_CASE("the last N of every log are those that counting finds") {
  // Each number is a log: its bits say which offsets hold a record.
  for (std::uint32_t bits = 0; bits < 256; ++bits) {
    std::vector<std::int64_t> records;
    for (std::int64_t offset = 0; offset < 8; ++offset) {
      if ((bits >> offset & 1U) != 0) records.push_back(offset);
    }
    for (std::size_t count = 1; count <= records.size(); ++count) {
      const std::int64_t found = found_in(records, last, 0, 8, static_cast<std::int64_t>(count));
      // Offsets without a record before it make no difference.
      const auto after = std::count_if(records.begin(), records.end(), [&](auto each) { return each >= found; });
      REQUIRE(static_cast<std::size_t>(after) == count);
    }
  }
}
