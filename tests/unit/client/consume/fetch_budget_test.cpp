// SPDX-License-Identifier: Apache-2.0
#include "client/consume/fetch_budget.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

constexpr std::size_t mib = std::size_t{1} << 20U;

/// A budget of 64 MiB that fetches in responses of one MiB.
struct fetching {
  fetch_budget budget{64 * mib};
  int wakes = 0;
  bool stops_cost = true;

  fetching() {
    budget.on_room([this] { ++wakes; });
  }
  std::size_t fetch_until_full() {
    while (!budget.exhausted(stops_cost)) budget.charge(mib);
    return budget.used() / mib;
  }
  void poll_all() {
    while (budget.used() > 0) budget.release(mib);
  }
};

TEST_CASE("fetching reads further ahead each time that polls run out of records, up to the limit") {
  fetching one;
  std::size_t ahead = one.fetch_until_full();
  REQUIRE(ahead < 64);
  REQUIRE(one.fetch_until_full() == ahead);
  while (ahead < 64) {
    one.poll_all();
    REQUIRE(one.budget.run_out());
    REQUIRE_FALSE(one.budget.run_out());  // once for each time that fetching was stopped
    REQUIRE(one.fetch_until_full() == 2 * ahead);
    ahead *= 2;
  }
  one.poll_all();
  REQUIRE_FALSE(one.budget.run_out());
  REQUIRE(one.fetch_until_full() == 64);
}

TEST_CASE("fetching reads at most 16 MiB ahead while its stops cost little, unless the records cannot be polled") {
  fetching one;
  one.stops_cost = false;
  one.fetch_until_full();
  for (int round = 0; round < 5; ++round) {
    one.poll_all();
    REQUIRE(one.budget.run_out());
    REQUIRE(one.fetch_until_full() == 16);
  }
  REQUIRE(one.budget.run_out());  // all of it belongs to paused partitions
  REQUIRE(one.fetch_until_full() == 32);
}

TEST_CASE("fetching does not read further ahead while polls always find records") {
  fetching one;
  const std::size_t ahead = one.fetch_until_full();
  for (int round = 0; round < 10; ++round) {
    while (one.wakes == round) one.budget.release(mib);
    REQUIRE(one.budget.used() == ahead / 2 * mib);
    REQUIRE(one.fetch_until_full() == ahead);
  }
}

TEST_CASE("fetching resumes if polls find no records although much data is buffered") {
  fetching one;
  const std::size_t ahead = one.fetch_until_full();
  REQUIRE(one.budget.run_out());  // all of it belongs to paused partitions
  REQUIRE(one.wakes == 1);
  REQUIRE_FALSE(one.budget.exhausted(false));
  REQUIRE(one.fetch_until_full() == 2 * ahead);
}

TEST_CASE("a small prefetch limit is used as the initial window") {
  fetch_budget budget(1000);
  budget.charge(999);
  REQUIRE_FALSE(budget.exhausted(false));
  budget.charge(1);
  REQUIRE(budget.exhausted(false));
  REQUIRE_FALSE(budget.run_out());
  budget.release(499);
  REQUIRE(budget.exhausted(false));
  budget.release(1);
  REQUIRE_FALSE(budget.exhausted(false));
}

}  // namespace
}  // namespace kafka::client
