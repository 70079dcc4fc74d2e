// SPDX-License-Identifier: Apache-2.0
// What must hold for admin calls whatever goes wrong: each item has a right result or a cause, no call outlives its
// deadline, no question is asked in a storm, and a broker that is ill spoils nothing for items of the others.
#include "sim/admin_world.hpp"
#include "sim/seeds.hpp"

namespace kafka::test {
namespace {

TEST_CASE("each item of an admin call has a correct result or a cause, regardless of the other items", "[seeded]") {
  const seeds tried(100, /*once_failed=*/{94006819});
  std::size_t succeeded = 0;
  std::size_t failed = 0;
  for (const std::uint64_t seed : tried) {
    admin_world world(seed);
    INFO("again: KAFKA_SIM_FIRST=" << seed << " KAFKA_SIM_SEEDS=1");
    REQUIRE_THAT(world.run(12), Catch::Matchers::Equals(""));
    REQUIRE_THAT(world.heal(), Catch::Matchers::Equals(""));
    succeeded += world.succeeded;
    failed += world.failed;
  }
  // The faults bite, and mostly the client gets over them.
  REQUIRE(failed > 0);
  REQUIRE(succeeded > failed);
}

}  // namespace
}  // namespace kafka::test
