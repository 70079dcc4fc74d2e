// SPDX-License-Identifier: Apache-2.0
// How often a consumer checks topic ids with a coordinator that takes commits by name.
#include <algorithm>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

TEST_CASE("a paused consumer that commits two topics in turn checks the id of each once a second") {
  group_cluster self(1, {.broker_version = "3.9"});
  self.cluster.create_topic("u");
  consumer reader(self.settings());
  reader.assign({{"t", 0, position::oldest()}, {"u", 0, position::oldest()}});
  REQUIRE(self.until(
      [&] { return reader.poll(10ms).empty() && reader.is_at_end({"t", 0}) && reader.is_at_end({"u", 0}); }));
  reader.pause(reader.assigned());
  (void)reader.poll(2s);

  self.cluster.clear_requests();
  const auto begun = std::chrono::steady_clock::now();
  for (int count = 0; count < 50; ++count) {
    reader.commit(std::vector<group_offset>{{{count % 2 == 0 ? "t" : "u", 0}, count}});
    (void)reader.poll(50ms);
  }
  const auto checks = std::ranges::count(self.cluster.requests(), api_key::metadata, &recorded_request::key);
  CHECK(checks >= 4);
  CHECK(checks <= 2 * (1 + (std::chrono::steady_clock::now() - begun) / 1s));
}

}  // namespace
}  // namespace kafka
