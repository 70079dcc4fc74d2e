// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/share/share_member.hpp"
#include "client/share/share_session.hpp"

namespace kafka::client {

/// A share consumer without threads: the member, and a session at each leader of its partitions. It fetches only while
/// the user waits, because each acquired record uses up an attempt. Pure except for the demand and the leases. A step
/// must follow each call.
class share_machine final : public attached_machine {
 public:
  /// `wake`: asks for a step; any thread may call it, also after the end of the machine.
  share_machine(consumer_config config, std::function<void()> wake, std::uint64_t seed);

  /// For users who rely on locks to expire. Records that wait for polls are still renewed.
  void let_locks_expire() noexcept { context_.renews_in_hand = false; }
  void subscribe(std::set<std::string> topics) { subscription_ = std::move(topics); }
  /// Any thread. Stays until the next call, so whoever takes records from the results ends it. Returns whether it
  /// changed.
  bool want(share_demand demand) noexcept {
    const std::int32_t packed = demand.is_exact ? -demand.records : demand.records;
    return demand_.exchange(packed) != packed;
  }
  void flush(operation_id operation, steady_time until) { flushes_.push_back({operation, until}); }
  /// Sends the decisions, releases all other records, ends the sessions and leaves.
  void close(steady_time until) { close_by_ = std::min(until, close_by_.value_or(never)); }
  [[nodiscard]] share_results take_results() { return std::exchange(context_.out, {}); }

  void step(const turn& core) override;
  std::vector<node> on_reply(reply& answer, metadata& topics, steady_time now) override;
  [[nodiscard]] steady_time deadline() const override { return context_.deadline; }
  void fail_all(const error& why) override;

 private:
  struct waiting_flush {
    operation_id operation = 0;
    steady_time until = never;
    /// 0 until the decisions before it are collected.
    std::uint64_t number = 0;
  };

  void follow_user(const turn& core);
  void place_partitions(const turn& core);
  void fetch(const turn& core, share_demand demand);
  void end_flushes();
  void look_for_outages(const turn& core, bool is_wanted);

  share_context context_;
  buffer_pool pool_;
  share_member member_{context_};
  std::map<std::int32_t, share_session> sessions_;
  /// Negative: exactly so many.
  std::atomic<std::int32_t> demand_{0};
  /// Until the next step.
  std::optional<std::set<std::string>> subscription_;
  std::set<std::string> topics_;
  bool is_resting_ = false;
  std::uint64_t view_version_ = 0;
  /// Assigned partitions for which metadata name no leader.
  outage_reporter::findings unplaced_;
  /// For exact demands: the broker that was asked last, and until when the others wait for its answer.
  std::int32_t asked_node_ = -1;
  steady_time asked_until_{};
  steady_time acquired_at_{};
  std::vector<waiting_flush> flushes_;
  std::optional<steady_time> close_by_;
  bool has_ended_ = false;
  outage_reporter outages_;
  steady_time check_at_{};
  std::map<std::string, steady_time> stalled_since_;
};

}  // namespace kafka::client
