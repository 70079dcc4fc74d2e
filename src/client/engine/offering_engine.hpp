// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/engine/consumer_reader.hpp"
#include "client/engine/group_offers.hpp"

namespace kafka::client {

/// A consumer whose application applies assignments itself. The group's decisions are offers, and change nothing of
/// what is read: the application reads what it likes, with or without a subscription. Polls are no sign of life.
class offering_engine final : public consumer_reader {
 public:
  /// `on_offer` is called on the strand when next_offer() may have one, and `after_fetch` after that, in each step
  /// with fetch results. Throws kafka::error (invalid_config).
  static std::shared_ptr<offering_engine> make(consumer_config config, consumer_rules rules,
                                               std::shared_ptr<runtime> running, std::function<void()> on_offer,
                                               std::function<void()> after_fetch);
  offering_engine(consumer_config config, std::shared_ptr<runtime> running, std::function<void()> on_offer,
                  std::function<void()> after_fetch)
      : consumer_reader(std::move(config), std::move(running), false),
        on_offer_(std::move(on_offer)),
        after_fetch_(std::move(after_fetch)) {}
  ~offering_engine() { stop_workers(); }

  // --- the group

  /// The group's next decision; nothing while the last one is not answered.
  [[nodiscard]] std::optional<assignment_change> next_offer();
  /// The application has followed the last decision, if one is open. A group that waits for partitions gets them when
  /// earlier commits have completed.
  void answer_offer();
  /// Whether the decision that is not answered yet, or a later one, is a loss. Any thread.
  [[nodiscard]] bool is_losing() const {
    return locked([&] { return offers_.has_loss(); });
  }
  /// The partitions that the offers so far have left to this member.
  [[nodiscard]] std::vector<topic_partition> owned() const;
  /// With the generation of the last offer. Any thread.
  [[nodiscard]] group_metadata metadata_of_group() const {
    return locked([&] { return metadata_of(generation_, member_id_); });
  }
  /// The application is alive; see consumer_config::max_poll_interval.
  void report_poll() { runtime_->post(event::user_polled{}); }
  /// Leaves the group after the open commits, and closes the fetch sessions. `done` is called on the strand. Only once.
  void leave(steady_time deadline, std::function<void()> done);

  // --- partitions

  /// Starts to read these, too, or starts them again.
  void add_partitions(const std::vector<assignment>& partitions, offset_reset reset);
  void remove_partitions(std::vector<topic_partition> partitions);
  enum class flow : std::uint8_t {
    open,
    draining,   ///< Nothing more is fetched.
    suspended,  ///< Polls do not return what was fetched, either.
  };
  void set_flow(std::vector<topic_partition> partitions, flow to);
  /// Whole batches. Fails only for a partition, and when the consumer is closed.
  std::vector<record_chunk> poll_batches(error& failure);
  /// The leader epoch before the position, and whether offsets without a record were passed on the way there.
  struct way_to_position {
    std::int32_t leader_epoch = -1;
    bool has_passed_offsets = false;
  };
  [[nodiscard]] way_to_position way_of(const topic_partition& partition) const {
    return read(partition, [](const assigned_partition& one) {
      return way_to_position{one.at.leader_epoch, one.log.has_passed_offsets};
    });
  }
  /// How many fetched records wait to be polled.
  [[nodiscard]] std::uint64_t records_waiting() const {
    return locked([&] { return fetched_.records_waiting(); });
  }
  /// Whether a result that waits to be polled matches. `matches` is called under the lock.
  [[nodiscard]] bool has_fetched(const std::function<bool(const fetched&)>& matches) const {
    return locked([&] { return std::ranges::any_of(fetched_.sets(), matches, &fetched_set::what); });
  }
  /// Whether fetching has stopped because too many bytes wait.
  [[nodiscard]] bool is_full() const noexcept { return budget_->is_full(); }

 private:
  void take_group_changes(actions& step) override;
  void after_fetch() override { after_fetch_(); }
  [[nodiscard]] error prepare_subscription(const std::set<std::string>&) override { return {}; }
  void unsubscribe() override {
    locked([&] { is_subscribed_ = false; });
    runtime_->post(event::topics_subscribed{});
  }
  [[nodiscard]] ownership_ids ownership_ids_of(group::offsets::positions& what) const override;
  [[nodiscard]] bool is_of_group(const topic_partition& where, const assigned_partition&) const override {
    return offers_.granted().contains(where);
  }

  const std::function<void()> on_offer_;
  const std::function<void()> after_fetch_;
  // With the lock.
  group_offers offers_;
  std::int32_t generation_ = -1;
  std::string member_id_;
};

}  // namespace kafka::client
