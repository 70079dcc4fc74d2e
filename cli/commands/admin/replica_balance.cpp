// SPDX-License-Identifier: Apache-2.0
// Moving one replica at a time to the emptiest broker gets stuck: if broker 4 already has every partition that broker 1
// could give up, 1 must pass one to 2, and 2 another to 4. So this solves a minimum-cost flow problem.
//
// Each replica is a unit that flows from its *pile* (a topic on a broker) through the broker to a common sink. The nth
// unit that leaves a pile or a broker costs n times a weight, so an even spread is the cheapest. An arc between two
// piles of a topic moves a replica. These arcs are too many to store, and are derived from the placement.
//
// The method is successive shortest paths. Every vertex has a price, and no arc costs less than the fall in price along
// it. A vertex may receive more or fewer units than it passes on. Each round adjusts the prices (Dijkstra), and sends
// surplus units along arcs that cost exactly that fall (Dinic). When no surplus is left, the placement is optimal. The
// first prices come from a greedy estimate, which affects only the number of rounds.
#include "cli/commands/admin/replica_balance.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <map>
#include <tuple>
#include <utility>

namespace kafka::cli {
namespace {

class replica_flow {
 public:
  replica_flow(std::span<const broker_choice> partitions, const std::vector<std::size_t>& racks,
               const std::vector<std::int32_t>& loads)
      : choices_(partitions), racks_(racks), brokers_(racks.size()), in_rack_(std::ranges::max(racks) + 1) {
    lay_out();
    set_weights(loads);
    link_vertices();
    estimate_prices();
    while (adjust_prices()) {
      for (const std::size_t at : usable_) {
        while (vertices_[at].surplus > 0 && send_unit(at)) --vertices_[at].surplus;
      }
    }
  }

  [[nodiscard]] std::vector<std::vector<std::size_t>> placement() const {
    std::vector<std::vector<std::size_t>> out(choices_.size());
    for (const replica& each : replicas_) out[each.partition].push_back(each.broker);
    return out;
  }

 private:
  static constexpr std::size_t none = std::numeric_limits<std::size_t>::max();
  static constexpr std::int64_t unreached = std::numeric_limits<std::int64_t>::max();

  struct replica {
    std::size_t partition = 0;
    std::size_t broker = none;
    /// The next movable replica that was in the same pile when the round began.
    std::size_t next = none;
  };
  struct vertex {
    std::int64_t price = 0;
    /// The length of the shortest path from a surplus. `steps` is its number of arcs, or -1 at a dead end.
    std::int64_t distance = 0;
    std::int32_t steps = 0;
    /// The units that it passes on towards the sink, and those that it receives beyond them.
    std::int32_t load = 0;
    std::int32_t surplus = 0;
    /// The first replica or child whose arcs this round has not used up.
    std::size_t cursor = 0;
  };

  /// The vertices are the piles, row by row, then the brokers, then the sink. Each topic has a row, except that those
  /// with one partition share row 0, because they are always even.
  void lay_out() {
    std::map<std::size_t, std::size_t> sizes, rows;
    for (const broker_choice& each : choices_) ++sizes[each.topic];
    for (const auto& [topic, size] : sizes) rows[topic] = size == 1 ? 0 : rows_++;
    for (std::size_t partition = 0; partition < choices_.size(); ++partition) {
      first_pile_.push_back(rows[choices_[partition].topic] * brokers_);
      first_replica_.push_back(replicas_.size());
      replicas_.resize(replicas_.size() + choices_[partition].count, {partition});
    }
    first_replica_.push_back(replicas_.size());
    first_broker_ = rows_ * brokers_;
    sink_ = first_broker_ + brokers_;
    vertices_.resize(sink_ + 1);
  }

  /// Each weight exceeds what a cycle can gain for the later goals.
  void set_weights(const std::vector<std::int32_t>& loads) {
    for (std::size_t broker = 0; broker < loads.size(); ++broker)
      vertices_[first_broker_ + broker].load = loads[broker];
    const std::int64_t load_max = std::ssize(choices_) + (loads.empty() ? 0 : std::ranges::max(loads));
    broker_weight_ = static_cast<std::int64_t>(std::min(replicas_.size(), brokers_ * brokers_)) + 1;
    pile_weight_ = broker_weight_ * (load_max + 2);
  }

  [[nodiscard]] std::size_t parent_of(std::size_t at) const {
    return at < first_broker_ ? first_broker_ + at % brokers_ : sink_;
  }
  [[nodiscard]] std::int64_t weight_of(std::size_t at) const {
    return at < brokers_ ? 0 : at < first_broker_ ? pile_weight_ : broker_weight_;
  }

  /// Calls `visit(broker, cost)` until it returns true. A current broker may come again with a higher cost.
  template <class Visit>
  bool any_candidate(std::size_t partition, const Visit& visit) const {
    const broker_choice& choice = choices_[partition];
    for (const std::size_t broker : choice.current) {
      if (visit(broker, 0)) return true;
    }
    for (const std::size_t broker : choice.others) {
      if (visit(broker, 1)) return true;
    }
    const std::size_t end = choice.any_below;
    if (end == 0) return false;
    // The start varies, so that ties do not always favour the same broker.
    std::size_t broker = (partition + (choice.fixed.empty() ? 0 : choice.fixed.front())) % end;
    for (std::size_t left = end; left > 0; --left) {
      if (visit(broker, 1)) return true;
      if (++broker == end) broker = 0;
    }
    return false;
  }

  [[nodiscard]] bool uses(std::size_t partition, std::size_t broker) const {
    for (std::size_t at = first_replica_[partition]; at < first_replica_[partition + 1]; ++at) {
      if (replicas_[at].broker == broker) return true;
    }
    return false;
  }

  /// Where partitions choose only among their replicas, most piles can never hold one. The rounds skip these.
  void link_vertices() {
    std::vector<bool> is_usable(first_broker_);
    for (std::size_t partition = 0; partition < choices_.size(); ++partition) {
      const auto mark = [&](std::size_t broker, std::int64_t) {
        is_usable[first_pile_[partition] + broker] = true;
        return false;
      };
      any_candidate(partition, mark);
      for (const std::size_t broker : choices_[partition].fixed) mark(broker, 0);
    }
    children_.resize(brokers_ + 1);
    for (std::size_t at = 0; at < sink_; ++at) {
      if (at < first_broker_ && !is_usable[at]) continue;
      usable_.push_back(at);
      children_[parent_of(at) - first_broker_].push_back(at);
    }
    usable_.push_back(sink_);
  }

  // --- the first placement

  /// For the next replica of a partition that is being placed. Without prices, changes cost nothing.
  [[nodiscard]] std::size_t best_broker(std::size_t partition, bool has_prices) const {
    const std::size_t row = first_pile_[partition];
    std::size_t best = none;
    std::tuple<int, std::int64_t, std::int32_t, std::int32_t> least{std::numeric_limits<int>::max(), 0, 0, 0};
    any_candidate(partition, [&](std::size_t broker, std::int64_t cost) {
      const vertex& pile = vertices_[row + broker];
      const decltype(least) rank{in_rack_[racks_[broker]], has_prices ? pile.price + cost : 0, row == 0 ? 0 : pile.load,
                                 vertices_[first_broker_ + broker].load};
      if (rank < least && !uses(partition, broker)) {
        least = rank;
        best = broker;
      }
      return false;
    });
    return best;
  }

  void put(replica& one, std::size_t broker) {
    for (const auto& [at, change] : {std::pair(one.broker, -1), std::pair(broker, 1)}) {
      if (at == none) continue;
      vertices_[first_pile_[one.partition] + at].load += change;
      vertices_[first_broker_ + at].load += change;
    }
    one.broker = broker;
  }

  /// Gives each partition in turn the brokers that are best for it.
  void place_greedily(bool has_prices) {
    for (std::size_t partition = 0; partition < choices_.size(); ++partition) {
      const std::vector<std::size_t>& fixed = choices_[partition].fixed;
      const std::size_t begin = first_replica_[partition];
      const std::size_t end = first_replica_[partition + 1];
      for (std::size_t at = begin; at < end; ++at) put(replicas_[at], none);
      for (std::size_t at = begin; at < end; ++at) {
        put(replicas_[at], at - begin < fixed.size() ? fixed[at - begin] : best_broker(partition, has_prices));
        ++in_rack_[racks_[replicas_[at].broker]];
      }
      for (std::size_t at = begin; at < end; ++at) in_rack_[racks_[replicas_[at].broker]] = 0;
    }
  }

  /// Prices a row, or the brokers, by their loads. Loads that differ by one get the same price.
  void price_by_load(std::size_t first) {
    std::vector<std::pair<std::int32_t, std::size_t>> sorted;
    sorted.reserve(brokers_);
    for (std::size_t at = first; at < first + brokers_; ++at) sorted.emplace_back(vertices_[at].load, at);
    std::ranges::sort(sorted);
    std::int32_t level = sorted.front().first;
    for (const auto& [load, at] : sorted) {
      if (load > level + 1) level = load;
      vertices_[at].price = vertices_[parent_of(at)].price + weight_of(at) * level;
    }
  }

  void estimate_prices() {
    constexpr int passes = 4;
    for (int pass = 0; pass < passes; ++pass) place_greedily(false);
    price_by_load(first_broker_);
    for (std::size_t row = 0; row < rows_; ++row) price_by_load(row * brokers_);
    place_greedily(true);
    // A vertex passes on only the load that its price stands for.
    for (std::size_t at = 0; at < sink_; ++at) {
      vertex& one = vertices_[at];
      vertex& parent = vertices_[parent_of(at)];
      if (weight_of(at) == 0) continue;
      const auto level = static_cast<std::int32_t>((one.price - parent.price) / weight_of(at));
      const std::int32_t change = std::clamp(one.load + one.surplus, level, level + 1) - one.load;
      one.load += change;
      one.surplus -= change;
      parent.surplus += change;
    }
  }

  // --- the rounds

  /// Whether the partition stays as evenly spread over racks if this replica moves to the pile `to`.
  [[nodiscard]] bool may_move(const replica& moved, std::size_t to) const {
    const std::size_t broker = to - first_pile_[moved.partition];
    int difference = 0;
    for (std::size_t at = first_replica_[moved.partition]; at < first_replica_[moved.partition + 1]; ++at) {
      const std::size_t other = replicas_[at].broker;
      if (other == broker) return false;
      if (other == moved.broker) continue;
      if (racks_[other] == racks_[broker]) ++difference;
      if (racks_[other] == racks_[moved.broker]) --difference;
    }
    return difference == 0;
  }

  /// Calls `visit(to, cost, moved replica or null)` for the arcs from `cursor` on, until it returns true. It must check
  /// may_move itself, which is slower than its other conditions.
  template <class Visit>
  bool any_arc(std::size_t from, std::size_t& cursor, const Visit& visit) {
    if (from != sink_ && visit(parent_of(from), weight_of(from) * vertices_[from].load, nullptr)) return true;
    if (from >= first_broker_) {
      for (const auto& children = children_[from - first_broker_]; cursor < children.size(); ++cursor) {
        const std::size_t child = children[cursor];
        const std::int32_t load = vertices_[child].load;
        if (load > 0 && visit(child, -weight_of(child) * (load - 1), nullptr)) return true;
      }
      return false;
    }
    for (; cursor != none; cursor = replicas_[cursor].next) {
      replica& one = replicas_[cursor];
      const std::size_t row = first_pile_[one.partition];
      if (row + one.broker != from) continue;
      const std::int64_t paid = 1 - std::ranges::count(choices_[one.partition].current, one.broker);
      const auto move = [&](std::size_t broker, std::int64_t cost) { return visit(row + broker, cost - paid, &one); };
      if (any_candidate(one.partition, move)) return true;
    }
    return false;
  }

  void begin_round() {
    for (const std::size_t at : usable_) {
      vertex& one = vertices_[at];
      one.distance = one.surplus > 0 ? 0 : unreached;
      one.steps = 0;
      one.cursor = at < first_broker_ ? none : 0;
    }
    for (std::size_t at = 0; at < replicas_.size(); ++at) {
      replica& one = replicas_[at];
      if (at - first_replica_[one.partition] < choices_[one.partition].fixed.size()) continue;
      one.next = std::exchange(vertices_[first_pile_[one.partition] + one.broker].cursor, at);
    }
  }

  using path_length = std::pair<std::int64_t, std::int32_t>;
  using frontier = std::map<path_length, std::vector<std::size_t>>;

  void extend_paths(std::size_t from, frontier& waiting) {
    vertex here = vertices_[from];
    any_arc(from, here.cursor, [&](std::size_t to, std::int64_t cost, const replica* moved) {
      vertex& there = vertices_[to];
      const std::int64_t distance = here.distance + cost + there.price - here.price;
      if (distance > there.distance || (distance == there.distance && here.steps + 1 >= there.steps)) return false;
      if (moved && !may_move(*moved, to)) return false;
      there.distance = distance;
      there.steps = here.steps + 1;
      waiting[{distance, there.steps}].push_back(to);
      return false;
    });
  }

  /// Opens a path from a surplus to each vertex that lacks units. Returns false if none does.
  bool adjust_prices() {
    const auto lacks = [this](std::size_t at) { return vertices_[at].surplus < 0; };
    auto lacking = std::ranges::count_if(usable_, lacks);
    if (lacking == 0) return false;
    begin_round();
    frontier waiting;
    for (const std::size_t at : usable_) {
      if (vertices_[at].surplus > 0) waiting[{0, 0}].push_back(at);
    }
    path_length reached;
    while (lacking > 0 && !waiting.empty()) {
      auto nearest = waiting.extract(waiting.begin());
      reached = nearest.key();
      std::vector<std::size_t>& found = nearest.mapped();
      std::erase_if(
          found, [&](std::size_t at) { return path_length(vertices_[at].distance, vertices_[at].steps) != reached; });
      lacking -= std::ranges::count_if(found, lacks);
      if (lacking == 0) break;
      for (const std::size_t at : found) extend_paths(at, waiting);
    }
    for (const std::size_t at : usable_) {
      vertex& each = vertices_[at];
      each.price -= std::min(each.distance, reached.first);
      if (path_length(each.distance, each.steps) > reached) each.steps = -1;
    }
    return true;
  }

  /// Follows only paths with the fewest arcs. Two moves of one partition on such a path cannot conflict over a rack,
  /// because a single move would then be a shortcut.
  bool send_unit(std::size_t from) {
    vertex& here = vertices_[from];
    if (here.surplus < 0) {
      ++here.surplus;
      return true;
    }
    const bool is_sent = any_arc(from, here.cursor, [&](std::size_t to, std::int64_t cost, replica* moved) {
      vertex& there = vertices_[to];
      if (there.steps != here.steps + 1 || cost != here.price - there.price) return false;
      if ((moved && !may_move(*moved, to)) || !send_unit(to)) return false;
      if (moved) {
        moved->broker = to % brokers_;
      } else if (to > from) {
        ++here.load;
      } else {
        --there.load;
      }
      return true;
    });
    if (!is_sent) here.steps = -1;
    return is_sent;
  }

  const std::span<const broker_choice> choices_;
  const std::vector<std::size_t>& racks_;
  const std::size_t brokers_;
  /// By rack: the replicas of the partition that is being placed.
  std::vector<int> in_rack_;
  /// By partition.
  std::vector<std::size_t> first_pile_;
  std::vector<std::size_t> first_replica_;
  std::vector<replica> replicas_;
  std::vector<vertex> vertices_;
  std::vector<std::size_t> usable_;
  /// The usable piles of each broker, and then the brokers of the sink.
  std::vector<std::vector<std::size_t>> children_;
  std::size_t rows_ = 1;
  std::size_t first_broker_ = 0;
  std::size_t sink_ = 0;
  std::int64_t broker_weight_ = 0;
  std::int64_t pile_weight_ = 0;
};

}  // namespace

std::vector<std::vector<std::size_t>> choose_brokers(std::span<const broker_choice> partitions,
                                                     const std::vector<std::size_t>& racks,
                                                     const std::vector<std::int32_t>& loads) {
  if (racks.empty()) return std::vector<std::vector<std::size_t>>(partitions.size());
  return replica_flow(partitions, racks, loads).placement();
}

}  // namespace kafka::cli
