// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <string>

#include "fake/volume.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

// Sanitizers keep freed memory. Other systems take released pages only when they run short of memory.
#if defined(__linux__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
TEST_CASE("a producer and a consumer return the memory of a burst to the system", "[real_time]") {
  constexpr std::int32_t partitions = 24;
  constexpr std::size_t burst = 240;
  const volume::other_process cluster({}, [](fake_cluster& made) { made.create_topic("t", partitions); });
  producer writer({.bootstrap_servers = cluster.bootstrap_servers, .linger = 1min});
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers});
  const std::string value(100'000, 'v');
  const std::size_t limit = volume::resident_bytes() + (std::size_t{8} << 20U);

  std::vector<assignment> all;
  for (std::int32_t partition = 0; partition < partitions; ++partition) {
    all.push_back({"t", partition, position::oldest()});
    for (std::size_t count = 0; count < burst / partitions; ++count)
      writer.send({.topic = "t", .value = value, .partition = partition}, detached);
  }
  writer.flush();
  reader.assign(all);
  for (std::size_t count = 0; count < burst;) count += reader.poll(30s).size();
  REQUIRE(volume::resident_bytes() > limit);

  const auto end = std::chrono::steady_clock::now() + 30s;
  while (volume::resident_bytes() > limit && std::chrono::steady_clock::now() < end) (void)reader.poll(100ms);
  CHECK(volume::resident_bytes() <= limit);
}
#endif

}  // namespace
}  // namespace kafka
