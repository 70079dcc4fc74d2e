// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "client/share/limit_lookup.hpp"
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

  ~share_machine() override { mark_closed(); }

  /// For users who rely on locks to expire.
  void let_locks_expire() noexcept { context_.renews_locks = false; }
  /// See share_link::letter_attempts. Any thread.
  void expect_letters(int attempts) noexcept { context_.link->letter_attempts = attempts; }
  void subscribe(std::set<std::string> topics) { subscription_ = std::move(topics); }
  /// Any thread. Stays until its time or the next call, so whoever takes records from the results ends it. Returns
  /// whether a step must follow.
  bool want(share_demand demand);
  /// Any thread. The present demand ends then at the latest.
  void end_demand_at(steady_time until);
  /// See share_link::is_stopping. A flush then also waits for the fetches in flight. Async-signal-safe.
  void stop() noexcept { context_.link->is_stopping = true; }
  /// Ends stop(). Any thread.
  void resume();
  /// From now on, all records say that they are lost. Any thread.
  void mark_closed() noexcept { context_.link->is_closed = true; }
  void flush(operation_id operation, steady_time until) { flushes_.push_back({operation, until}); }
  void cancel_flush(operation_id operation) {
    std::erase_if(flushes_, [operation](const waiting_flush& one) { return one.operation == operation; });
  }
  /// Sends the decisions, releases all other records, ends the sessions and leaves.
  void close(steady_time until) {
    mark_closed();
    close_by_ = std::min(until, close_by_.value_or(never));
  }
  [[nodiscard]] share_results take_results() { return std::exchange(context_.out, {}); }

  void step(const turn& core) override;
  std::vector<node> on_reply(reply& answer, metadata& topics, steady_time now) override;
  [[nodiscard]] steady_time deadline() const override { return context_.deadline; }
  void fail_all(const error& why) override;
  [[nodiscard]] const std::string& member_id() const noexcept { return context_.member_id; }
  /// The memory for decompressed batches.
  [[nodiscard]] buffer_pool& buffers() noexcept { return pool_; }

 private:
  struct waiting_flush {
    operation_id operation = 0;
    steady_time until = never;
    /// 0 until the decisions before it are collected.
    std::uint64_t number = 0;
  };

  void follow_user(const turn& core);
  void place_partitions(const turn& core);
  [[nodiscard]] share_demand present_demand();
  void fetch(const turn& core, share_demand demand);
  /// Asks one broker for an exact number of records: of those with a backlog, or of the others.
  bool fetch_from_next(const turn& core, share_demand demand, bool with_backlog, std::chrono::milliseconds wait);
  void end_flushes();
  void look_for_outages(const turn& core, bool is_wanted);

  share_context context_;
  buffer_pool pool_;
  share_member member_{context_};
  limit_lookup limit_{context_};
  std::map<std::int32_t, share_session> sessions_;
  std::mutex demand_mutex_;
  share_demand demand_;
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
  /// While a broker has a backlog: when one of the others is asked next.
  steady_time probe_at_{};
  std::vector<waiting_flush> flushes_;
  std::optional<steady_time> close_by_;
  bool has_ended_ = false;
  outage_reporter outages_;
  steady_time check_at_{};
  std::map<std::string, steady_time> stalled_since_;
};

}  // namespace kafka::client
