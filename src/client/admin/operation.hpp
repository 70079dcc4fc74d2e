// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/error.hpp>

#include "base/shared_as.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// The logic of one admin call: who must answer for each of its items, what to ask, and what an answer means. Pure.
/// admin_requests does the rest (routing, back-off, deadlines), so an operation never deals with time. The caller makes
/// it on its own thread; then it belongs to the strand.
///
/// Each item has a course of its own. One that has no leader, whose broker hangs or whose name is impossible delays and
/// fails no other.
class admin_operation {
 public:
  /// Indexes of items, in the order in which the user named them.
  using items = std::vector<std::size_t>;

  struct question {
    any_request request;
    /// The newest version to use.
    std::int16_t version_max = protocol::no_version;
  };
  struct addressed {
    std::int32_t node = any_node;
    question what;
    /// Returned with the reply, as `looks_up` is.
    items about;
    /// Whether the request only finds out whom to ask.
    bool looks_up = false;
  };

  explicit admin_operation(std::size_t size) : entries_(size), open_count_(size) {}
  admin_operation(const admin_operation&) = delete;
  admin_operation& operator=(const admin_operation&) = delete;
  virtual ~admin_operation() = default;

  /// The requests to send now: for all items that are open, not in flight and not pausing.
  [[nodiscard]] std::vector<addressed> requests();
  /// Handles one reply. Failures of a whole request come here too.
  void on_reply(reply& answer, const items& about, bool looks_up);
  /// Whether something went wrong since the last call of this function. The items concerned wait for end_pause().
  [[nodiscard]] bool take_failure() noexcept { return std::exchange(had_failure_, false); }
  void end_pause();
  /// Time runs out while a request about these items is in flight.
  void on_timeout(const items& about, const error& why);
  [[nodiscard]] bool finished() const noexcept { return open_count_ == 0; }
  [[nodiscard]] lane used_lane() const noexcept { return lane_; }

  /// What the user gets, as admin_call::take() wants it; see prepare(). `unfinished` is the outcome of items that have
  /// none when the call ends; otherwise it is no error.
  [[nodiscard]] virtual std::shared_ptr<void> take_result(const error& unfinished) = 0;
  /// Why the call failed as a whole: all its items were refused together, or its result cannot report errors of items.
  [[nodiscard]] error failure(const error& unfinished) const;

  /// For a caller that wants more than the result has: `amend` may change each request, and `inspect` sees each reply
  /// first.
  void amend_with(std::function<void(addressed&)> amend) { amendments_.push_back(std::move(amend)); }
  void inspect_with(std::function<void(reply&)> inspect) { inspect_ = std::move(inspect); }
  /// How long brokers may take for a request.
  void set_timeout(std::chrono::milliseconds timeout) noexcept {
    timeout_ms_ = static_cast<std::int32_t>(timeout.count());
  }

 protected:
  /// The node that must answer for the item. No value: look_up() has to find it.
  [[nodiscard]] virtual std::optional<std::int32_t> node_of(std::size_t /*item*/) const { return any_node; }
  [[nodiscard]] virtual question look_up(const items& wanted);
  /// Handles the response to look_up(). Calls go_on() for each item whose node is known now.
  virtual void on_found(reply& /*answer*/, const items& /*wanted*/) {}
  /// The node failed to answer for the item, or says that it is not responsible.
  virtual void forget_node(std::size_t /*item*/) {}

  /// The request for these items, which one node must answer.
  [[nodiscard]] virtual question ask(const items& asked) = 0;
  /// Handles the response to ask(). An item for which it calls neither complete(), retry() nor go_on() was not
  /// answered, and gets an error for that.
  virtual void on_answer(reply& answer, const items& asked) = 0;

  /// Whether the item cannot be asked for yet, because of another one.
  [[nodiscard]] virtual bool waits(std::size_t /*item*/) const { return false; }
  /// Items with different numbers never share a request.
  [[nodiscard]] virtual std::size_t turn_of(std::size_t /*item*/) const { return 0; }
  /// How much an item adds to a request; see set_weight_max().
  [[nodiscard]] virtual std::size_t weight_of(std::size_t /*item*/) const { return 1; }
  /// The broker supports no version that can carry the request. True if there is another way to ask, which ask() or
  /// look_up() uses from then on.
  [[nodiscard]] virtual bool finds_another_way(const items& /*asked*/, bool /*looks_up*/) { return false; }
  /// The request may have taken effect although there is no answer. False if it must not be sent again.
  virtual bool on_unknown_outcome(const items& /*asked*/) { return true; }
  /// For errors of whole requests: what the item is about.
  [[nodiscard]] virtual std::string name_of(std::size_t /*item*/) const { return {}; }
  /// The partition that the item is about, if any.
  [[nodiscard]] virtual const topic_partition* partition_of(std::size_t /*item*/) const { return nullptr; }
  /// Whether the result has an error for each item.
  [[nodiscard]] virtual bool has_items() const { return true; }

  [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
  [[nodiscard]] bool is_open(std::size_t item) const { return entries_[item].now != stage::done; }
  /// Whether the response that is being handled has to say something about the item.
  [[nodiscard]] bool awaits_answer(std::size_t item) const { return entries_[item].now == stage::in_flight; }
  /// The item is asked about again at once: there is another step, or another way.
  void go_on(std::size_t item);
  /// The item is asked about again after a pause. `why` is the cause if time runs out.
  void retry(std::size_t item, const error& why);
  void complete(std::size_t item, error outcome = {});
  /// Like complete(), for an error that concerns the whole request.
  void refuse(std::size_t item, const error& why);
  /// The item has succeeded, whatever becomes of the steps that remain.
  void succeed(std::size_t item) { entries_[item].succeeded = true; }
  /// Adds an item that is ready to be asked about.
  void add_item();
  /// Asks for an item again that has an outcome.
  void reopen(std::size_t item);
  [[nodiscard]] error outcome(std::size_t item, const error& unfinished) const;

  /// A result for each item: what it is about, which is a part of `all[item]`, and its outcome.
  template <class Result, class Item, class Part = std::identity>
  [[nodiscard]] std::vector<Result> results(std::vector<Item>& all, const error& unfinished, Part part = {}) const {
    std::vector<Result> out;
    out.reserve(size());
    for (std::size_t item = 0; item < size(); ++item)
      out.push_back({std::move(std::invoke(part, all[item])), outcome(item, unfinished)});
    return out;
  }

  /// The maximum weight of a request, unless a single item weighs more.
  void set_weight_max(std::size_t weight) noexcept { weight_max_ = weight; }
  /// The maximum number of items in a request of look_up().
  void set_lookup_max(std::size_t count) noexcept { lookup_max_ = count; }
  /// Sends one request of ask() at a time.
  void ask_in_sequence() noexcept { in_sequence_ = true; }
  /// A request that its broker can never answer fails its own items, and not the call as a whole.
  void refuse_each() noexcept { refuses_each_ = true; }
  void use_lane(lane on) noexcept { lane_ = on; }
  [[nodiscard]] std::int32_t timeout_ms() const noexcept { return timeout_ms_; }

 private:
  enum class stage : std::uint8_t { ready, in_flight, pausing, done };
  struct progress {
    stage now = stage::ready;
    bool succeeded = false;
    /// Whether the outcome is that of a whole request.
    bool refused = false;
    /// How many items a request about it may name.
    std::size_t together = SIZE_MAX;
    /// The outcome. Before there is one: what went wrong last.
    error failure;
  };

  [[nodiscard]] error of_item(std::size_t item, const error& why) const;
  void add_requests(std::int32_t node, const items& ready, bool looks_up, std::vector<addressed>& out);
  void on_failure(const reply& answer, const items& about, bool looks_up);

  std::vector<progress> entries_;
  std::vector<std::function<void(addressed&)>> amendments_;
  std::function<void(reply&)> inspect_;
  std::size_t open_count_;
  std::size_t asks_in_flight_ = 0;
  std::size_t weight_max_ = SIZE_MAX;
  std::size_t lookup_max_ = SIZE_MAX;
  std::int32_t timeout_ms_ = 30'000;
  bool in_sequence_ = false;
  bool refuses_each_ = false;
  bool had_failure_ = false;
  lane lane_ = lane::control;
};

/// A call that does this. Its result has the type that `Operation::result(const error& unfinished)` returns.
template <class Operation, class... Arguments>
[[nodiscard]] auto prepare(Arguments&&... arguments) {
  using result_type = decltype(std::declval<Operation&>().result(error()));
  class with_result final : public Operation {
   public:
    using Operation::Operation;
    std::shared_ptr<void> take_result(const error& unfinished) override {
      return make_shared_as<void, result_type>(this->result(unfinished));
    }
  };
  return admin_call<result_type>{make_shared_as<admin_operation, with_result>(std::forward<Arguments>(arguments)...)};
}

/// An error if no cluster can know the name, because it is empty, too long or not UTF-8. `kind` says what has the name.
[[nodiscard]] error check_name(std::string_view kind, std::string_view name);
/// The same for the topic of a partition.
[[nodiscard]] error check_topic(const topic_partition& where);
/// The same for names that may be empty.
[[nodiscard]] error check_text(std::string_view kind, std::string_view name);

/// timed_out, with the last error before the timeout as its cause.
[[nodiscard]] error timed_out_after(const error& last);

/// `context: message`, if there is one.
[[nodiscard]] std::string with_message(std::string context, const std::optional<std::string>& message);

/// The partition of each item.
template <class Item>
[[nodiscard]] std::vector<topic_partition> partitions_in(const std::vector<Item>& items) {
  std::vector<topic_partition> out;
  out.reserve(items.size());
  for (const Item& one : items) out.push_back(one.partition);
  return out;
}

/// The last of a request's `topics` if it has this name, or else a new one. So partitions must be added in order.
template <class Topic>
Topic& last_topic(std::vector<Topic>& topics, const std::string& name) {
  if (topics.empty() || topics.back().name != name) topics.emplace_back().name = name;
  return topics.back();
}

/// Whether a partition's error in a list of offsets may pass. That of an unknown topic is an answer.
[[nodiscard]] inline bool is_passing_offset_error(const error& why) noexcept {
  return why.retriable() && why != broker_errc::unknown_topic_or_partition && why != broker_errc::unknown_topic_id;
}

/// A request for the metadata of these topics, which never creates one. A topic that is named twice is asked for once.
[[nodiscard]] protocol::metadata_request metadata_of(std::vector<std::string> topics);
/// The topics of a Metadata response in their public form, by name.
[[nodiscard]] std::map<std::string, topic_description> topics_in(const protocol::metadata_response& response,
                                                                 const std::string& broker);

}  // namespace kafka::client
