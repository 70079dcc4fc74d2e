// SPDX-License-Identifier: Apache-2.0
#include "client/loops/parallel/claimed_records.hpp"

#include <atomic>
#include <mutex>
#include <thread>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

TEST_CASE("each claimed record is either started by its thread or taken back, never both") {
  constexpr key_schedule::ticket rounds = 3000;
  constexpr key_schedule::ticket size = 16;
  claimed_records taken;
  std::mutex mutex;
  std::vector<int> handled(rounds * size);
  std::vector<int> reported(rounds * size);
  std::vector<int> returned(rounds * size);
  std::atomic<bool> over = false;
  const auto look = [&] {  // with the lock
    taken.collect_finished([&](key_schedule::ticket one) { ++reported[one]; });
    taken.take_back([&](key_schedule::ticket one) { ++returned[one]; });
  };
  std::thread other([&] {
    while (!over) {
      const std::lock_guard lock(mutex);
      look();
    }
  });
  for (key_schedule::ticket round = 0; round < rounds; ++round) {
    {
      const std::lock_guard lock(mutex);
      look();
      taken.clear();
      for (key_schedule::ticket index = 0; index < size; ++index) taken.add({round * size + index, {}});
      taken.publish();
    }
    while (const claimed_records::entry* const next = taken.start_next()) {
      ++handled[next->ticket];
      taken.finish();
    }
  }
  over = true;
  other.join();
  look();
  bool as_it_should_be = true;
  for (std::size_t one = 0; one < handled.size(); ++one) {
    as_it_should_be = as_it_should_be && handled[one] + returned[one] == 1 && handled[one] == reported[one];
  }
  REQUIRE(as_it_should_be);
}

}  // namespace
}  // namespace kafka::client
