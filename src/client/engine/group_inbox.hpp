// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iterator>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <kafka/error.hpp>

#include "client/core.hpp"

namespace kafka::client {

/// Holds assignment changes and errors until the consumer's polling thread takes them. The generation that comes with
/// an assignment change takes effect only when the polling thread applies that change. Guarded by the lock of its
/// consumer_engine.
class group_inbox {
 public:
  /// Which errors a poll returns: `all` for callers that take errors as values, and `thrown_only` for callers that get
  /// exceptions. A persistent problem that may still resolve itself is not thrown, because an exception would only end
  /// the caller's loop. `none` matches no error.
  enum class error_filter : std::uint8_t { all, thrown_only, none };

  [[nodiscard]] bool is_empty() const noexcept { return changes_.empty() && errors_.empty(); }
  [[nodiscard]] bool has_loss() const noexcept { return std::ranges::any_of(changes_, &action::change_group::is_loss); }

  // --- assignment changes

  /// Queues an assignment change. Returns false if it was applied at once instead, because only the generation and the
  /// member id have changed and no earlier change is queued, nor a loss taken and not yet applied.
  [[nodiscard]] bool add(action::change_group&& change) {
    if (changes_.empty() && taken_losses_ == 0 && change.renamed) {
      // The application has no earlier change to see first, so a transaction may use the new generation.
      enter_generation(change);
      return false;
    }
    changes_.push_back(std::move(change));
    return true;
  }
  /// Takes all queued changes, in order. When a member loses its partitions, it also loses those of an earlier
  /// revocation that is still queued. Such a revocation gets the error of the loss, because the offsets of its
  /// partitions can no longer be committed.
  [[nodiscard]] std::vector<action::change_group> take_changes() {
    error why;
    for (auto one = changes_.rbegin(); one != changes_.rend(); ++one) {
      if (one->is_loss()) why = one->news.why;
      if (one->news.what == group::membership_news::kind::revoking) one->news.why = why;
    }
    taken_losses_ = std::ranges::count_if(changes_, &action::change_group::is_loss);
    return std::exchange(changes_, {});
  }
  /// Queues taken changes again, before those that have arrived since.
  void put_back(std::span<action::change_group> changes) {
    changes_.insert(changes_.begin(), std::move_iterator(changes.begin()), std::move_iterator(changes.end()));
    taken_losses_ = 0;
  }
  /// Adopts the generation and member id of a change. Call it just before the change is applied, and no earlier: a
  /// transaction with records of lost partitions must not use the generation that came after the loss.
  void enter_generation(const action::change_group& change) {
    generation_ = change.generation;
    member_id_ = change.member_id;
    if (change.is_loss() && taken_losses_ > 0) --taken_losses_;
  }
  [[nodiscard]] std::int32_t generation() const noexcept { return generation_; }
  [[nodiscard]] const std::string& member_id() const noexcept { return member_id_; }

  // --- errors

  /// Queues an error. With `to` = `thrown_only`, even polls that throw return it; with `all`, only polls that want all
  /// errors do. If `of_group` is set, a new subscription or assignment discards the error.
  void add_error(error why, error_filter to, bool of_group) { errors_.push_back({std::move(why), to, of_group}); }
  /// Removes and returns the first queued error that matches `wanted_errors`, and drops the errors before it. Returns
  /// an empty error if there is none.
  [[nodiscard]] error take_error(error_filter wanted_errors) {
    while (!errors_.empty()) {
      const report first = std::move(errors_.front());
      errors_.pop_front();
      if (wanted_errors == error_filter::all || first.to == wanted_errors) return first.why;
    }
    return {};
  }
  /// Records why the group rejects this member for now. An empty error means that the rejection is over.
  void set_refusal(error why) {
    if (!has_ended_) refusal_ = std::move(why);
  }
  /// Records a final rejection by the group, which lasts until the next subscription or manual assignment, and queues
  /// it as an error.
  void end_membership(const error& why) {
    refusal_ = why;
    has_ended_ = true;
    add_error(why, error_filter::thrown_only, true);
  }
  /// Clears the rejection and the group's queued errors, because the application has subscribed or assigned again.
  void forget_refusal() {
    refusal_ = {};
    has_ended_ = false;
    std::erase_if(errors_, [](const report& one) { return one.of_group; });
  }
  [[nodiscard]] const error& refusal() const noexcept { return refusal_; }
  [[nodiscard]] bool has_ended() const noexcept { return has_ended_; }

 private:
  struct report {
    error why;
    error_filter to = error_filter::all;
    bool of_group = false;
  };

  std::vector<action::change_group> changes_;
  /// The losses among the taken changes whose generation has not been entered.
  std::ptrdiff_t taken_losses_ = 0;
  std::int32_t generation_ = -1;
  std::string member_id_;
  std::deque<report> errors_;
  error refusal_;
  bool has_ended_ = false;  // whether `refusal_` is final
};

}  // namespace kafka::client
