// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include <kafka/error.hpp>

#include "client/core.hpp"

namespace kafka::client {

/// What the group and the brokers have told a consumer, until its polling thread takes it: decisions of the group, and
/// errors. The polling thread applies a decision when it has taken it, and only then the consumer knows the generation
/// that came with it. Guarded by the lock of its consumer_engine.
class group_inbox {
 public:
  /// Which errors a poll returns. A lasting problem that may pass by itself is only for callers that ask for errors,
  /// and for the log. Thrown as an exception, it would only end the caller's loop.
  enum class error_filter : std::uint8_t { all, thrown_only, none };

  [[nodiscard]] bool is_empty() const noexcept { return changes_.empty() && errors_.empty(); }

  // --- decisions

  /// False: nothing but generation and member id changed, which hold at once.
  [[nodiscard]] bool add(action::change_group&& change) {
    if (changes_.empty() && change.renamed) {
      // There is no news that the user must get first, so a transaction may use the new generation.
      enter_generation(change);
      return false;
    }
    changes_.push_back(std::move(change));
    return true;
  }
  /// Takes all decisions, in order. A member loses all its partitions at once, also those that it was asked to give up
  /// before. These have a reason then: nobody can store their offsets any more.
  [[nodiscard]] std::vector<action::change_group> take_changes() {
    error why;
    for (auto one = changes_.rbegin(); one != changes_.rend(); ++one) {
      if (one->is_loss()) why = one->news.why;
      if (one->news.what == group::membership_news::kind::revoking) one->news.why = why;
    }
    return std::exchange(changes_, {});
  }
  /// Call it before a decision is applied, not earlier: a transaction with records of lost partitions must not use the
  /// generation that came after the loss.
  void enter_generation(action::change_group& change) {
    generation_ = change.generation;
    member_id_ = std::move(change.member_id);
  }
  [[nodiscard]] std::int32_t generation() const noexcept { return generation_; }
  [[nodiscard]] const std::string& member_id() const noexcept { return member_id_; }

  // --- errors

  /// `to`: the polls that return it. `of_group`: a new subscription makes it pointless.
  void add_error(error why, error_filter to, bool of_group) { errors_.push_back({std::move(why), to, of_group}); }
  /// The next error for a poll to return. Errors that it should not return are dropped.
  [[nodiscard]] error take_error(error_filter wanted_errors) {
    while (!errors_.empty()) {
      const report first = std::move(errors_.front());
      errors_.pop_front();
      if (wanted_errors == error_filter::all || first.to == wanted_errors) return first.why;
    }
    return {};
  }
  /// The group does not admit this member, but may do so later; no error: it does.
  void set_refusal(error why) {
    if (!has_ended_) refusal_ = std::move(why);
  }
  /// The group never admits this member again, unless it subscribes anew.
  void end_membership(const error& why) {
    refusal_ = why;
    has_ended_ = true;
    add_error(why, error_filter::thrown_only, true);
  }
  /// Topics or partitions are chosen anew, and the group has not answered that yet.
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
  std::int32_t generation_ = -1;
  std::string member_id_;
  std::deque<report> errors_;
  error refusal_;
  bool has_ended_ = false;  // whether the refusal is final
};

}  // namespace kafka::client
