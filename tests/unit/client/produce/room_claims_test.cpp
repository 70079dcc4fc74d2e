// SPDX-License-Identifier: Apache-2.0
#include "client/produce/room_claims.hpp"

#include <atomic>
#include <future>
#include <thread>

#include "client/produce/record_budget.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

TEST_CASE("a record must leave free what earlier records have claimed, and keeps its place if its claim changes") {
  room_claims claims;
  const std::uint64_t first = claims.claim(room_claims::last, 100);
  const std::uint64_t second = claims.claim(room_claims::last, 10);
  CHECK(claims.claim(first, 200) == first);
  CHECK(claims.before(first) == 0);
  CHECK(claims.before(second) == 200);
  CHECK(claims.total() == 210);
  claims.drop(first);
  CHECK(claims.before(second) == 0);
  CHECK(claims.total() == 10);
}

TEST_CASE("a large record that waits for a budget gets it, although small records keep it from becoming empty") {
  record_budget budget(0, 100);
  REQUIRE(budget.take(10, false));
  std::atomic<bool> has_large{false};
  std::promise<void> small_passed;
  // Before the claim of the large record, each small one comes while the one before it still counts.
  std::future<void> overlapping = std::async(std::launch::async, [&] {
    for (bool is_first = true; !has_large; is_first = false) {
      std::future<bool> next = std::async(std::launch::async, [&] { return budget.take(10, true); });
      const bool is_blocked = next.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready;
      budget.give_back(1, 10);
      if (is_blocked) next.wait();
      if (is_first) small_passed.set_value();
    }
  });
  small_passed.get_future().wait();
  CHECK(budget.take(95, true));
  has_large = true;
  budget.give_back(1, 95);
  overlapping.get();
  CHECK(budget.bytes() == 10);
}

}  // namespace
}  // namespace kafka::client
