// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/replica_balance.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include "base/backoff.hpp"
#include "support/catch.hpp"

namespace kafka::cli {
namespace {

/// A problem that is small enough to try every placement. A placement has a bit mask of brokers for each partition.
struct small_cluster {
  /// The four goals of choose_brokers; less is better.
  using score = std::array<int, 4>;

  explicit small_cluster(std::uint64_t seed) {
    random_source random(seed);
    const auto below = [&](std::size_t limit) { return static_cast<std::size_t>(random.below(limit)); };
    racks.resize(2 + below(4));
    const std::size_t rack_count = 1 + below(3);
    for (std::size_t& rack : racks) {
      rack = below(rack_count);
      loads.push_back(static_cast<std::int32_t>(seed % 4 == 0 ? below(5) : 0));
    }
    const std::size_t topics = 1 + below(3);
    partitions.resize(2 + below(9 - racks.size()));
    for (broker_choice& each : partitions) {
      each.topic = below(topics);
      each.any_below = seed % 3 == 0 ? 1 + below(racks.size()) : racks.size();
      for (std::size_t broker = 0; broker < racks.size(); ++broker) {
        const std::size_t kind = below(4 + 2 * broker);
        if (kind < 3) each.current.push_back(broker);
        if (kind == 3 && seed % 3 == 0) (below(2) == 0 ? each.fixed : each.others).push_back(broker);
      }
      each.count = std::max(each.fixed.size(), 1 + below(static_cast<std::size_t>(std::popcount(allowed(each)))));
    }
  }

  static unsigned mask_of(const std::vector<std::size_t>& brokers) {
    unsigned mask = 0;
    for (const std::size_t each : brokers) mask |= 1U << each;
    return mask;
  }
  static unsigned allowed(const broker_choice& of) {
    return mask_of(of.fixed) | mask_of(of.current) | mask_of(of.others) | ((1U << of.any_below) - 1);
  }
  static bool is_valid(const broker_choice& of, unsigned mask) {
    return std::popcount(mask) == static_cast<int>(of.count) && (mask & ~allowed(of)) == 0 &&
           (mask_of(of.fixed) & ~mask) == 0;
  }

  [[nodiscard]] score score_of(const std::vector<unsigned>& placement) const {
    score out{};
    int of_topic[3][5] = {};
    int of_broker[5] = {};
    for (std::size_t at = 0; at < partitions.size(); ++at) {
      int of_rack[3] = {};
      for (std::size_t broker = 0; broker < racks.size(); ++broker) {
        if ((placement[at] >> broker & 1U) == 0) continue;
        out[0] += of_rack[racks[broker]]++;
        out[1] += of_topic[partitions[at].topic][broker]++;
        out[2] += loads[broker] + of_broker[broker]++;
      }
      out[3] += std::popcount(placement[at] & ~mask_of(partitions[at].current));
    }
    return out;
  }

  /// The best score of all placements that begin like this.
  score best_score(std::vector<unsigned>& placement) const {
    if (placement.size() == partitions.size()) return score_of(placement);
    score best{1000};
    for (unsigned mask = 1; mask < 1U << racks.size(); ++mask) {
      if (!is_valid(partitions[placement.size()], mask)) continue;
      placement.push_back(mask);
      best = std::min(best, best_score(placement));
      placement.pop_back();
    }
    return best;
  }

  std::vector<std::size_t> racks;
  std::vector<std::int32_t> loads;
  std::vector<broker_choice> partitions;
};

TEST_CASE("no placement in a small cluster has a better spread than the chosen one, or the same with fewer changes") {
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    CAPTURE(seed);
    const small_cluster cluster(seed);
    std::vector<unsigned> chosen, tried;
    for (const auto& brokers : choose_brokers(cluster.partitions, cluster.racks, cluster.loads)) {
      REQUIRE(small_cluster::is_valid(cluster.partitions.at(chosen.size()), small_cluster::mask_of(brokers)));
      chosen.push_back(small_cluster::mask_of(brokers));
    }
    REQUIRE(chosen.size() == cluster.partitions.size());
    REQUIRE(cluster.score_of(chosen) == cluster.best_score(tried));
  }
}

}  // namespace
}  // namespace kafka::cli
