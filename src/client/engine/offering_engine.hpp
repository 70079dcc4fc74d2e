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

/// A consumer whose application applies assignments itself, as in librdkafka. The group's assignment changes ("offers")
/// are only passed to the application, which decides what to read, with or without a subscription. Polls do not reset
/// the max.poll.interval.ms timer; report_poll() does.
class offering_engine final : public consumer_reader {
 public:
  /// `on_offer` is called on the strand when next_offer() may have a new assignment change. `after_fetch` is called on
  /// the strand in each step with fetch results, after any call of `on_offer`. Throws kafka::error (invalid_config).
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

  /// Returns the group's next assignment change. Returns nothing until answer_offer() has been called for the previous
  /// one.
  [[nodiscard]] std::optional<assignment_change> next_offer();
  /// Confirms that the application has applied the assignment change from next_offer(). Does nothing if that change is
  /// already confirmed. Revoked partitions are released to the group once earlier commits have completed, or after
  /// commit_wait_max().
  void answer_offer();
  /// Whether an assignment change that answer_offer() has not confirmed yet reports lost partitions. Callable from any
  /// thread.
  [[nodiscard]] bool is_losing() const {
    return locked([&] { return offers_.has_loss(); });
  }
  /// The partitions that this member owns according to the assignment changes that next_offer() has returned. Revoked
  /// and lost partitions are included until answer_offer().
  [[nodiscard]] std::vector<topic_partition> owned() const;
  /// The group metadata, with the generation of the last assignment change that next_offer() has taken. Callable from
  /// any thread.
  [[nodiscard]] group_metadata metadata_of_group() const {
    return locked([&] { return metadata_of(generation_, member_id_); });
  }
  /// Tells the group member that the application has polled, which resets the timer of
  /// consumer_config::max_poll_interval.
  void report_poll() { runtime_->post(event::user_polled{}); }
  /// Leaves the group after the pending commits, and closes the fetch sessions. `done` is called on the strand. Call
  /// this function only once.
  void leave(steady_time deadline, std::function<void()> done);

  // --- partitions

  /// Starts to read these partitions in addition to the present ones. A partition that is already being read starts
  /// again at the given position.
  void add_partitions(const std::vector<assignment>& partitions, offset_reset reset);
  void remove_partitions(std::vector<topic_partition> partitions);
  enum class flow : std::uint8_t {
    open,
    draining,   ///< Nothing more is fetched, but polls still return the queued records.
    suspended,  ///< Nothing more is fetched, and polls do not return the queued records.
  };
  void set_flow(std::vector<topic_partition> partitions, flow to);
  /// Polls, and returns whole batches even if the last one exceeds poll_records_max. `failure` is either the error of
  /// one partition, or `closed`.
  std::vector<record_chunk> poll_batches(error& failure);

  struct poll_outlook {
    bool may_succeed = false;
    /// The batches that must be decompressed first, or null.
    std::shared_ptr<unpacking> awaits{};
  };
  /// For a poll that found nothing: whether another one may succeed without a further fetch.
  [[nodiscard]] poll_outlook next_poll();
  /// Decompresses the batches on the calling thread, or waits for the thread that already does. Any thread.
  void help_workers(unpacking& work);
  /// The leader epoch that belongs to a partition's position, and whether the position has skipped offsets without
  /// records, such as transaction markers.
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
  /// Whether `matches` returns true for any queued fetch result. `matches` is called under the lock.
  [[nodiscard]] bool has_fetched(const std::function<bool(const fetched&)>& matches) const {
    return locked([&] { return std::ranges::any_of(fetched_.sets(), matches, &fetched_set::what); });
  }
  /// Whether fetching has stopped because too many fetched bytes wait to be polled.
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
  // Guarded by the lock of poll_waiter.
  group_offers offers_;
  std::int32_t generation_ = -1;
  std::string member_id_;
};

}  // namespace kafka::client
