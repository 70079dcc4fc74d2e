// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/time_order.hpp"

#include <stdexcept>

#include "support/catch.hpp"

namespace {

/// Adds 1,000 records of 1 kB, whose timestamps are a permutation of 0 to 999. Returns the held timestamps.
std::string held_timestamps(kafka::cli::time_order::keep which, std::uint64_t count) {
  kafka::cli::time_order order(which, count, 10'000);
  kafka::cli::shown_record record;
  for (record.offset = 0; record.offset < 1000; ++record.offset) {
    record.timestamp = (record.offset * 7 + 500) % 1000;
    order.add(record, std::to_string(record.timestamp) + std::string(1000, ' '));
  }
  std::string out;
  order.finish([&out](std::string_view text) {
    out += text.substr(0, text.find(' ') + 1);
    return true;
  });
  return out;
}

}  // namespace

TEST_CASE("only the records that are held for sorting count towards the memory limit") {
  using keep = kafka::cli::time_order::keep;
  CHECK(held_timestamps(keep::earliest, 3) == "0 1 2 ");
  CHECK(held_timestamps(keep::latest, 3) == "997 998 999 ");
  CHECK_THROWS_AS(held_timestamps(keep::latest, 10), std::runtime_error);
}
