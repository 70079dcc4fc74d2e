// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/ledger.hpp"

#include <random>
#include <set>

#include "support/catch.hpp"

namespace kafka::bench {
namespace {

TEST_CASE("a number set agrees with a plain set on random additions") {
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    number_set numbers;
    std::set<std::uint64_t> plain;
    for (int step = 0; step < 50; ++step) {
      const std::uint64_t begin = random() % 3 == 0 ? numbers.end() : random() % 150;
      const std::uint64_t length = random() % 4;
      std::uint64_t known = 0;
      for (std::uint64_t each = begin; each < begin + length; ++each) known += plain.insert(each).second ? 0U : 1U;
      REQUIRE((length == 1 ? std::uint64_t{numbers.add(begin)} : numbers.add({begin, begin + length})) == known);
    }
    std::vector<number_range> expected;
    for (const std::uint64_t each : plain) {
      if (expected.empty() || expected.back().end != each) expected.push_back({each, each});
      ++expected.back().end;
    }
    REQUIRE(numbers.ranges() == expected);
  }
}

TEST_CASE("a ledger with very many gaps keeps its size, still counts them, and says that it is not exact") {
  ledger book;
  stream_entry& stream = book.streams[{}];
  stream.sent = 199'999;
  for (std::uint64_t each = 0; each < stream.sent; each += 2) stream.read[0].add(each);
  CHECK(stream.read[0].ranges().size() == number_set::ranges_max);
  accounts counts;
  book.settle(1, counts);
  CHECK(counts.lost == 99'999);
  CHECK(!counts.exact);
}

TEST_CASE("a missing record is lost if its group has passed it, unread if not, and neither if it failed") {
  ledger book;
  stream_entry& stream = book.streams[{}];
  stream.sent = 100;
  stream.failed.add({10, 15});
  stream.failed.add({95, 100});
  stream.read[0].add({0, 12});
  stream.read[0].add({20, 60});
  accounts counts;
  book.settle(2, counts);
  CHECK(counts.lost == 5);
  CHECK(counts.unread == 35 + 90);

  book.finished.push_back({});
  book.settle(2, counts);
  CHECK(counts.lost == 5 + 35);
  CHECK(counts.unread == 90);
  CHECK(counts.exact);
}

TEST_CASE("the ledgers of processes close each other's gaps, and what both have read is repeated") {
  ledger first;
  first.streams[{}].sent = 100;
  first.streams[{}].read[0].add({0, 40});
  first.streams[{}].read[0].add({70, 100});
  ledger second;
  second.streams[{}].read[0].add({35, 69});
  CHECK(first.merge(second) == 5);
  accounts counts;
  first.settle(1, counts);
  CHECK(counts.lost == 1);
  CHECK(counts.unread == 0);
}

}  // namespace
}  // namespace kafka::bench
