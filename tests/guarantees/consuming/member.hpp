// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <vector>

#include "guarantees/consuming/journal.hpp"
#include "guarantees/consuming/way.hpp"

namespace kafka::test {

/// An event may throw this while a record is processed. The application then starts its loop again.
struct processing_failure : std::runtime_error {
  processing_failure() : std::runtime_error("the record cannot be processed") {}
};

/// An event may throw this while a record is processed. The handler then returns with its work undone.
struct unfinished_record : std::exception {};

/// One run of an application, on a thread of its own, from its start until it closes or crashes. It must live until the
/// cell ends.
class member : public application {
 public:
  member(journal& records, const way& how, const mode& assigned_by, bool uses_pattern, bool takes_token,
         consumer_config config, producer_config output, const std::vector<std::string>& topics,
         std::function<void(member&)> before_loop);

  // --- for the scenario's thread

  /// Lets `action` run while the next record is processed, and waits for its end. False if no record arrives.
  [[nodiscard]] bool while_processing(const std::function<void()>& action);
  /// The same for the next turn.
  [[nodiscard]] bool in_turn(const std::function<void()>& action);
  /// Lets `action` run while this record is processed.
  void at_record(const topic_partition& partition, std::int64_t offset, std::function<void()> action);
  void on_revoked(std::function<void()> action);
  /// Lets `action` run in the listener when the group next assigns this partition.
  void on_next_assignment(const topic_partition& partition, std::function<void()> action);
  /// Ends the loop, and closes the client. False if that does not end.
  [[nodiscard]] bool stop();
  /// From now on, no record is finished.
  void freeze() { is_frozen_ = true; }
  /// From now on, the loop may end because its producer is fenced.
  void allow_fencing() { may_be_fenced_ = true; }
  /// From now on, the loop may end because a letter is rejected. It is then started again.
  void allow_failed_letters() { may_fail_letters_ = true; }
  [[nodiscard]] bool has_failed_letter() const { return has_failed_letter_; }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  [[nodiscard]] bool is_running() const { return !is_stopping_ && !is_frozen_; }
  [[nodiscard]] const std::string& name() const { return name_; }
  [[nodiscard]] std::vector<position_move> moves() const;
  /// How many times the group has assigned this partition.
  [[nodiscard]] int assignments_of(const topic_partition& partition) const;
  /// The partitions that it has, according to its listener.
  [[nodiscard]] std::set<topic_partition> owned() const;
  /// The record with the highest offset that it has processed in this partition.
  [[nodiscard]] record retained(const topic_partition& partition) const;

  // --- for actions

  [[nodiscard]] reader& client() { return *reader_; }
  /// The token of the handler for which this thread works.
  [[nodiscard]] static std::stop_token& token();
  /// Replaces the assignment or the subscription.
  void read(const std::vector<std::string>& topics);
  void close();
  void stop_after_record() { is_stopping_ = true; }
  /// Throws from the record that is being processed. The application then closes.
  [[noreturn]] void fail_and_exit() {
    is_stopping_ = true;
    throw processing_failure();
  }

  void process(const topic_partition& partition, std::int64_t offset, std::string_view value) override;
  void process(const record_view& next) override;
  void take_turn() override;
  [[nodiscard]] bool is_stopping() const override { return is_stopping_; }
  [[nodiscard]] bool takes_token() const override { return takes_token_; }
  void enter_handler() override;
  void use_token(const std::stop_token& stop) override { token() = stop; }

 private:
  void listen(consumer_config& config);
  void disown(const std::vector<topic_partition>& partitions);
  void run();
  bool hand_over(std::function<void()>& slot, const std::function<void()>& action);
  void perform(std::function<void()>& slot);

  journal& journal_;
  const mode& mode_;
  bool uses_pattern_;
  bool takes_token_;
  std::string name_;
  std::unique_ptr<reader> reader_;
  std::atomic<bool> is_stopping_ = false;
  std::atomic<bool> is_closed_ = false;
  std::atomic<bool> is_frozen_ = false;
  std::atomic<bool> may_be_fenced_ = false;
  std::atomic<bool> may_fail_letters_ = false;
  std::atomic<bool> has_failed_letter_ = false;
  std::atomic<bool> has_ended_ = false;
  std::atomic<bool> is_action_over_ = false;

  mutable std::mutex mutex_;
  std::optional<std::chrono::steady_clock::time_point> stopped_at_;
  std::function<void()> while_processing_;
  std::function<void()> in_turn_;
  std::function<void()> on_revoked_;
  std::vector<position_move> moves_;
  std::vector<topic_partition> assignments_;
  std::map<topic_partition, std::function<void()>> on_assigned_;
  std::map<std::pair<topic_partition, std::int64_t>, std::function<void()>> at_record_;
  std::set<topic_partition> owned_;
  std::map<topic_partition, record> retained_;
};

}  // namespace kafka::test
