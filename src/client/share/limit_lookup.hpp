// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/cluster/attached_machine.hpp"
#include "client/share/share_context.hpp"

namespace kafka::client {

/// Keeps share_link::confirmed_limit up to date, by reading the group's delivery limit from the brokers. Pure.
class limit_lookup {
 public:
  explicit limit_lookup(share_context& context) : context_(context) {}

  struct need {
    /// The broker whose own setting counts for a group that has none.
    std::int32_t leader = any_node;
    /// See released_records::broker_to_ask().
    std::optional<std::int32_t> check_at;
    /// The member waits for that check.
    bool is_hurried = false;
  };
  /// Sends DescribeConfigs if it is due.
  void step(const attached_machine::turn& core, const need& of);
  /// How many lookups have begun.
  [[nodiscard]] std::uint64_t lookups() const noexcept { return lookups_; }
  /// Whether a lookup that began after so many others has had a response that counts for this broker, or another one
  /// could tell nothing new: the member may not read the limit, or only a broker's restart can change it.
  [[nodiscard]] bool has_read_after(std::uint64_t others, std::int32_t broker) const noexcept {
    if (context_.link->confirmed_limit == 0 || asks_broker_) return true;
    return last_read_.number > others && (last_read_.broker == broker || last_read_.broker == any_node);
  }
  /// Why the last lookup has failed, unless it was denied.
  [[nodiscard]] const error& last_failure() const noexcept { return last_failure_; }
  [[nodiscard]] bool awaits(request_id id) const noexcept { return request_ == id; }
  /// Whether fetches should wait for the response, because there is no recent one. Each redelivered record would
  /// otherwise count as a last delivery, or be judged by an outdated limit.
  [[nodiscard]] bool holds_up_fetches() { return !context_.has_reached(hold_until_); }
  void on_reply(reply& answer);

 private:
  struct lookup {
    std::uint64_t number = 0;
    /// any_node if the response counts for all brokers.
    std::int32_t broker = any_node;
  };

  [[nodiscard]] steady_time next_due(const need& of) const noexcept;
  /// `limit` is 0 after a `failure`.
  void conclude(int limit, const error& failure);

  share_context& context_;
  request_id request_ = 0;
  std::uint64_t lookups_ = 0;
  lookup last_sent_;
  lookup last_read_;
  std::optional<steady_time> due_at_;
  /// When the last lookup ended.
  steady_time ended_at_{};
  unsigned failures_ = 0;
  error last_failure_;
  steady_time hold_until_ = {};
  /// The group has no limit of its own, so requests include the broker's settings. These need a permission on the
  /// cluster, and brokers log each denial.
  bool asks_broker_ = false;
  bool has_warned_ = false;
};

}  // namespace kafka::client
