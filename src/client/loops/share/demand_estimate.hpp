// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

#include "client/engine/share_engine.hpp"

namespace kafka::client {

/// Estimates from a handler's recent speed how many records a share loop will soon need.
class demand_estimate {
 public:
  explicit demand_estimate(share_engine& engine) noexcept : engine_(engine) {}

  /// Failed records count towards `spent` but not towards `succeeded`, because a quick failure says nothing about how
  /// long successful handling takes.
  void learn(steady_time::duration spent, std::size_t succeeded) noexcept;
  [[nodiscard]] share_demand demand(std::size_t free_workers) const noexcept;

 private:
  share_engine& engine_;
  std::size_t records_per_worker_ = 1;
  steady_time valid_until_{};
};

}  // namespace kafka::client
