// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>

#include "client/share/share_session.hpp"

namespace kafka::client {

/// Decides which brokers get a fetch for a share_demand. Each broker may send as many records as it is asked for, and a
/// waiting fetch cannot be withdrawn, so an exact demand never goes to several brokers at once. Pure.
class fetch_scheduler {
 public:
  using turn = attached_machine::turn;

  fetch_scheduler(share_context& context, share_sessions& sessions) : context_(context), sessions_(sessions) {}

  void fetch(const turn& core, const share_demand& demand);
  /// Call this before the session gets the reply.
  void on_reply(std::int32_t broker, request_id id);
  void on_records_acquired() noexcept { acquired_at_ = context_.now; }

 private:
  enum class strategy : std::uint8_t {
    all_at_once,           ///< Each broker gets the whole demand.
    wait_at_all,           ///< Brokers with a backlog take turns, and the others wait for a single record.
    in_turn,               ///< One broker at a time gets the demand.
    in_turn_on_slow_link,  ///< Likewise, because the brokers' batches would delay each other until their locks expire.
  };
  enum class among : std::uint8_t { with_backlog, without_backlog };

  [[nodiscard]] strategy strategy_for(const share_demand& demand) const noexcept;
  void fetch_from_all(const turn& core, const share_demand& demand);
  void wait_at_all(const turn& core, const share_demand& demand);
  void fetch_in_turn(const turn& core, const share_demand& demand);
  [[nodiscard]] bool is_link_busy(const turn& core) const;
  /// Fetches from the least recently used of these brokers that can take a fetch. Returns false if there is none.
  bool give_turn(const turn& core, const share_demand& demand, among which, std::chrono::milliseconds wait = {});

  share_context& context_;
  share_sessions& sessions_;
  /// The broker whose turn it is, and until when the others wait for its response.
  std::int32_t turn_of_ = -1;
  steady_time turn_ends_at_{};
  /// While one broker has a backlog, the time of the next fetch from a broker without one.
  steady_time probe_at_{};
  steady_time acquired_at_{};
};

}  // namespace kafka::client
