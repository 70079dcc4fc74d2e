// SPDX-License-Identifier: Apache-2.0
// The group's assignments and revocations, as questions that the application answers.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "rdkafka/consume/committer.hpp"
#include "rdkafka/consume/poll_watch.hpp"
#include "rdkafka/consume/subscription.hpp"

namespace kafka::rdkafka {

/// At most one question is open. Meanwhile the assignment is halted, and the group waits. Without a rebalance callback
/// or event, each is answered at once, but is asked only when the messages that its commit would cover are finished.
class rebalancer {
 public:
  rebalancer(consumer_context& context, assignment& partitions, committer& commits, subscription& topics,
             poll_watch& polls);

  /// None: unsubscribes. What is no longer subscribed to is revoked before this returns.
  [[nodiscard]] error subscribe(std::set<std::string> names);
  /// Asks the next question, unless one is open.
  void advance();
  enum class change : std::uint8_t { replace, add, remove };
  /// What the application reads from now on; this may be its answer. The caller owns the error.
  [[nodiscard]] rd_kafka_error_t* assign(const rd_kafka_topic_partition_list_t* which, change how);
  /// Returns when to call it again.
  [[nodiscard]] steady_time tick(steady_time now);

  /// Revokes everything, and leaves the group after the answer. Then puts an element into the queue that ends a poll.
  void close();
  /// Without a question or a commit.
  void end();
  [[nodiscard]] bool is_closing() const noexcept { return stage_ != stage::open; }
  /// Needs no turn.
  [[nodiscard]] bool is_closed() const noexcept { return stage_ == stage::closed; }

  [[nodiscard]] const char* protocol() const;
  [[nodiscard]] bool is_cooperative() const noexcept { return is_cooperative_; }
  /// Whether the application knows of an assignment by the group.
  [[nodiscard]] bool has_assignment() const noexcept { return granted_.has_value(); }
  /// The open question; no error: there is none.
  [[nodiscard]] rd_kafka_resp_err_t asked() const noexcept {
    return question_ ? question_->what : RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  /// Why a commit of the application must not be sent. `of_stored`: it names no offsets.
  [[nodiscard]] rd_kafka_resp_err_t commit_refusal(bool of_stored) const;

  struct history {
    std::uint64_t count = 0;
    steady_time last_at{};
    std::string reason;
  };
  [[nodiscard]] const history& rebalances() const noexcept { return rebalances_; }

 private:
  class question_op;
  struct question {
    enum class delivery : std::uint8_t { waiting, delivered, withdrawn };
    rd_kafka_resp_err_t what = RD_KAFKA_RESP_ERR_NO_ERROR;
    std::vector<topic_partition> partitions;
    std::atomic<delivery> state{delivery::waiting};
    /// It was asked when there was no subscription any more.
    bool follows_unsubscribe = false;
    /// The thread that is in the application's callback for it.
    std::atomic<std::thread::id> served_by;
  };
  enum class stage : std::uint8_t { open, revoking, leaving, closed };

  [[nodiscard]] bool revoke_unsubscribed();
  [[nodiscard]] bool assign_again();
  [[nodiscard]] bool has_listener() const;
  /// The assigned partitions that are released when the group revokes or assigns `named`.
  [[nodiscard]] assignment::partitions replaced_by(const std::vector<topic_partition>& named);
  /// Whether the offer must wait for the application to finish its messages; the assignment is halted meanwhile. After
  /// a limited time, those messages are left to the next owner.
  [[nodiscard]] bool awaits_messages(const client::assignment_change& offer);
  void take(client::assignment_change offer);
  void ask(rd_kafka_resp_err_t what, std::vector<topic_partition> which);
  /// False if there is nothing to revoke.
  bool revoke_all();
  /// Whether the application has seen an assignment by the group, and has not applied it yet.
  [[nodiscard]] bool is_following() const noexcept {
    return to_follow_ && to_follow_->state == question::delivery::delivered;
  }
  /// Whether the group's assignment leaves the partition at the position that the application has chosen.
  [[nodiscard]] bool keeps_position(const topic_partition& where) const;
  /// Assigns `which` in place of `going`, as the group has asked.
  void follow(assignment::partitions going, assignment::entries which);
  /// Does what the open question asks for.
  void apply();
  /// Ends the open question.
  void settle();
  void on_answer();
  [[nodiscard]] rd_kafka_error_t* check(const rd_kafka_topic_partition_list_t* which, change how);
  void leave();
  void finish_close();

  consumer_context& context_;
  assignment& partitions_;
  committer& commits_;
  subscription& topics_;
  poll_watch& polls_;
  const bool is_cooperative_;

  /// What the application was told that the group has assigned; nothing: it knows of no assignment.
  std::optional<std::set<topic_partition>> granted_;
  std::shared_ptr<question> question_;
  /// The last assignment by the group, until it has been followed. Unlike question_, it outlasts an answer that the
  /// application gave before it saw the question.
  std::shared_ptr<const question> to_follow_;
  /// What the application has assigned by itself since it subscribed, and the group has not assigned since.
  std::set<topic_partition> self_assigned_;
  /// An offer that waits for unfinished messages, or an eager assignment that waits for the revocation of the last one.
  std::optional<client::assignment_change> next_offer_;
  steady_time awaits_messages_until_ = never;
  /// Subscriptions whose effects the engine has not offered yet.
  int unconfirmed_subscriptions_ = 0;
  bool has_joined_ = false;
  bool is_expelled_ = false;       // from the loss of its partitions until the next assignment
  steady_time rejoin_at_ = never;  // after the group has rejected this member
  std::atomic<stage> stage_{stage::open};
  steady_time stage_ends_at_ = never;
  history rebalances_;
};

}  // namespace kafka::rdkafka
