// SPDX-License-Identifier: Apache-2.0
// Two troubles in a row that close no connection, for a client with default settings.
#include "sim/outage_trials.hpp"
#include "sim/seeds.hpp"

namespace kafka::test::outages {
namespace {

/// In the order of what they may cost. The cluster replaces the broker in the last three.
enum class trouble : std::uint8_t {
  late_response,
  blocked_thread,
  short_pause,
  lost_network,
  forgetting,
  long_pause,
  vanishing,
  freezing
};

/// Returns when the cluster has recovered. No trouble delays a request until its timeout, unless it is lost.
void suffer(site& self, const trial& one, trouble kind, random_source& random) {
  const auto between = [&](std::uint64_t least, std::uint64_t most) {
    return std::chrono::milliseconds(least + random.below(most - least));
  };
  const auto length = kind == trouble::long_pause ? between(10'000, 16'000) : between(2'000, 8'000);
  const fake_verdict delay{fake_verdict::kind::delay, {}, length};
  const fake_verdict swallow{fake_verdict::kind::swallow};
  switch (kind) {
    case trouble::late_response:
      strike_at(self, one, [] {}, {fake_verdict::kind::apply_then_delay, {}, length});
      return self.work(length);
    case trouble::blocked_thread:
      strike_at(self, one, [&] { stall_open_connections(self, length); }, delay);
      return self.work(length);
    case trouble::short_pause:
      strike_at(self, one, [&] { pause_node(self, one.victim, length); }, delay);
      return self.work(length);
    case trouble::lost_network:
      strike_at(self, one, [&] { self.set_network(false); });
      self.work(length);
      return self.set_network(true);
    case trouble::forgetting:
      return strike_at(self, one, [&] { self.process().forget_connections(); });
    case trouble::long_pause:
      strike_at(self, one, [&] { pause_node(self, one.victim, length); }, delay);
      return fence(self, one.victim);
    case trouble::vanishing:
      strike_at(self, one, [&] { self.process().set_reachable(one.victim, false); });
      return fence(self, one.victim);
    case trouble::freezing:
      strike_at(self, one, [&] { control_node(self, one.victim, [=](fake::call&) { return swallow; }); }, swallow);
      return fence(self, one.victim);
  }
}

TEST_CASE("outage: two troubles in a row undo no change, and a replaced broker is left within ten seconds",
          "[seeded]") {
  std::vector<trial> all = trials();
  std::erase_if(all, [](const trial& one) { return one.is_at_start; });
  for (const std::uint64_t seed : seeds(400, /*once_failed=*/{1798940876423, 1798940879184})) {
    random_source random(seed);
    trial one = all[random.size_below(all.size())];
    if (random.below(6) == 0) one = {{job::change, one.with.rules, 1, 1}, api_key::incremental_alter_configs, false, 1};
    const auto first = static_cast<trouble>(random.below(4));
    const auto second = static_cast<trouble>(random.below(8));
    INFO(describe(one) << ", troubles " << static_cast<int>(first) << " and " << static_cast<int>(second) << ", "
                       << again(seed));
    site self(one.with);
    self.work(12s);
    const std::size_t accepted = self.process().accepted();
    suffer(self, one, first, random);
    REQUIRE(self.recovery() <= 15);
    self.work(std::chrono::milliseconds(random.below(16'000)));
    suffer(self, one, second, random);
    const bool must_wait = second == trouble::forgetting || one.with.does == job::change;
    CHECK(self.recovery() <= (must_wait ? 130 : second == trouble::lost_network ? 15 : 10));
    self.work(8s);  // a paused broker executes what it has received
    if (one.with.does != job::transact || second != trouble::forgetting) CHECK(self.failures == std::string_view());
    if (self.is_idempotent() || second < trouble::forgetting) CHECK_FALSE(self.has_duplicates());
    CHECK(self.process().accepted() - accepted <= (second == trouble::forgetting ? 24U : 16U));
  }
}

}  // namespace
}  // namespace kafka::test::outages
