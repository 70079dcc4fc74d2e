// SPDX-License-Identifier: Apache-2.0
// The bandwidth between clients and nodes. Pure, so that it is the same over TCP and in virtual time.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>

#include "base/time.hpp"

namespace kafka::fake {

/// One direction of a link. It carries one segment at a time, in the order of the calls. Connections that hand over
/// their next segment only when an earlier one has left therefore get equal shares.
class link_capacity {
 public:
  /// Zero: unlimited. Segments that were handed over keep their times.
  void set_bandwidth(std::size_t bytes_per_second) noexcept { bytes_per_second_ = bytes_per_second; }
  [[nodiscard]] bool is_limited() const noexcept { return bytes_per_second_ != 0; }

  /// The largest segment: what the link carries in 10 ms, so that large messages arrive gradually.
  [[nodiscard]] std::size_t segment_bytes() const noexcept {
    return is_limited() ? std::clamp<std::size_t>(bytes_per_second_ / 100, 1, 64U << 10U) : SIZE_MAX;
  }
  /// Takes a segment that can leave at `ready`, and returns when its last byte has left.
  [[nodiscard]] steady_time carry(std::size_t bytes, steady_time ready) noexcept {
    if (!is_limited()) return ready;
    const std::chrono::duration<double> time(static_cast<double>(bytes) / static_cast<double>(bytes_per_second_));
    free_at_ = std::max(free_at_, ready) + std::chrono::round<steady_time::duration>(time);
    return free_at_;
  }

 private:
  std::size_t bytes_per_second_ = 0;
  steady_time free_at_ = steady_time::min();
};

enum class link_direction : bool { to_node, to_client };

/// The links to the nodes of a cluster. All nodes share one link, except those that have a bandwidth of their own.
class node_links {
 public:
  /// Applies to each direction. Node 0: the shared link, where zero means unlimited. For any other node, zero puts it
  /// back on the shared link.
  void set_bandwidth(std::size_t bytes_per_second, std::int32_t node) {
    link& changed = node == 0 ? shared_ : own_[node];
    changed.to_node.set_bandwidth(bytes_per_second);
    changed.to_client.set_bandwidth(bytes_per_second);
  }
  [[nodiscard]] link_capacity& of(std::int32_t node, link_direction direction) noexcept {
    const auto own = own_.find(node);
    link& used = own != own_.end() && own->second.to_node.is_limited() ? own->second : shared_;
    return direction == link_direction::to_node ? used.to_node : used.to_client;
  }

 private:
  struct link {
    link_capacity to_node;
    link_capacity to_client;
  };

  link shared_;
  std::map<std::int32_t, link> own_;
};

}  // namespace kafka::fake
