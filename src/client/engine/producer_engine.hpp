// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/producer.hpp>

#include "base/buffer_pool.hpp"
#include "client/engine/client_base.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/partition_chooser.hpp"
#include "client/produce/produce_metrics.hpp"
#include "client/runtime/runtime.hpp"

namespace kafka::client {

enum class engine_status : std::uint8_t {
  accepted,
  needs_topic,  ///< The topic, or the partition, is not known yet; try again when the view changes.
  needs_room,   ///< buffer_memory is used up; try again when there is room.
  failed,       ///< `failure` says why.
};

/// The common part of the blocking and the asynchronous producer: puts records into batches, and calls the callbacks of
/// completed batches. Thread-safe.
class producer_engine : public std::enable_shared_from_this<producer_engine> {
 public:
  /// Throws kafka::error (invalid_config).
  static std::shared_ptr<producer_engine> make(producer_config config, std::shared_ptr<runtime> running);

  struct taken {
    engine_status status = engine_status::accepted;
    /// How many records were appended.
    std::size_t count = 0;
    /// With needs_room: how much memory must be free for the next record.
    std::size_t wanted_bytes = 0;
  };
  /// Appends records in order, for as long as that is possible now; never blocks. `done`: for a single record, may be
  /// null. `urgent`: do not linger. A refused topic fails the record only if the brokers were asked about it at `since`
  /// or later; otherwise it must be looked up again.
  taken try_append(std::span<const message> records, delivery_callback* done, bool urgent, error& failure,
                   steady_time since = never);
  /// Appends all records. Blocks for at most max_block while the topic is unknown or there is no room. False: `failure`
  /// says why.
  bool append(std::span<const message> records, delivery_callback* done, bool urgent, error& failure);
  /// try_append for callers that cannot wait: starts the look-up of a missing topic, and returns how many records were
  /// appended. Throws if the first one cannot be sent, as far as is known now.
  std::size_t try_send(std::span<const message> records, delivery_callback* done);

  /// Requests a look-up of the topic until `until`.
  void want(std::string_view topic, steady_time until);
  /// Calls `again` once: on the strand when the view changes or memory is released, or on the thread that ends the
  /// sending of records. All of that may have happened before this call, so the caller must try once more after it.
  void on_change(std::function<void()> again);
  /// The error for a record whose topic or partition did not appear in time.
  [[nodiscard]] error topic_timed_out(const message& record) const;
  [[nodiscard]] error buffer_timed_out() const;
  /// What the record lacks that try_send refused last on this thread: its topic or partition (-1: any), or, without a
  /// name, room.
  [[nodiscard]] topic_partition lacking() const;
  /// The error for whoever waited for that in vain.
  [[nodiscard]] error wait_timed_out(const topic_partition& lacking) const;
  /// Where the records of one topic go.
  struct topic_route {
    std::vector<accumulator::queue*> queues;
    error failure;
    steady_time failure_as_of{};
    /// Null if there are no partitions.
    std::unique_ptr<partition_chooser> chooser;
    /// What it was made from. A later view that says the same takes the route over.
    topic_view reported;
    std::shared_ptr<const std::map<std::int32_t, std::string>> racks;
  };
  /// What the client knows of the topic; null: nothing. Valid until this thread uses a producer again.
  [[nodiscard]] const topic_view* view_of(std::string_view topic) const;
  [[nodiscard]] const topic_route* route_to(std::string_view topic) const;
  /// The short way, with on_delivery: see accumulator::append_if_open. False: the record needs try_append().
  [[nodiscard, gnu::always_inline]] bool append_to(accumulator::queue& to, const message& record) {
    return may_append_.load(std::memory_order_relaxed) && records_.append_if_open(to, record);
  }
  /// Why brokers refuse this client, if that was found out at `since` or later.
  [[nodiscard]] error refusal_since(steady_time since) const;
  /// Makes the next flush report the failure of a record for which nobody else waits.
  void keep_failure(const error& failure);
  /// The same for a record that was not accepted. In a transaction, its commit fails too. Calls nobody who waits.
  void on_refusal(const error& failure);
  /// Increases with each published version of the cluster view.
  [[nodiscard]] std::uint64_t view_version() const noexcept { return version_.load(std::memory_order_acquire); }

  /// Whether the record that this thread could not send last might be accepted now.
  [[nodiscard]] bool may_send() const { return !remembered().misses_topic && records_.may_have_room(); }

  /// `done` is called on the strand when all records that were sent before have their results. It gets the first
  /// failure, since the last flush, of a record that has no other way to report it; or timed_out at `deadline`.
  operation_id flush(steady_time deadline, std::function<void(error)> done);
  void cancel_flush(operation_id id);
  void purge(kafka::purge what) { runtime_->post(event::purge_requested{what}); }

  /// `done` is called on the strand.
  void transact(transaction_call::any call, steady_time deadline, std::function<void(error)> done);
  [[nodiscard]] producer_metrics metrics() const;

  /// Accepts no more records, and releases callers that wait to send one. Records that were accepted are still sent.
  void stop_accepting();
  /// Ends everything; unfinished records fail with `why` and with what kept them waiting. `done` is called on the
  /// strand.
  void shut_down(error why, std::function<void()> done);

  [[nodiscard]] runtime& running() noexcept { return *runtime_; }
  [[nodiscard]] const producer_config& config() const noexcept { return config_; }
  [[nodiscard]] const accumulator& records() const noexcept { return records_; }
  [[nodiscard]] accumulator& records() noexcept { return records_; }

  /// Handles the results of a step of the core; on the strand.
  void take(actions& step);

  producer_engine(producer_config config, std::shared_ptr<runtime> running);

 private:
  /// The routes of all topics. Never changed once the sending threads can see it: the next table shares what stayed the
  /// same, which is why the topics are spread over many small maps.
  class route_table {
   public:
    using routes = std::map<std::string, std::shared_ptr<const topic_route>, std::less<>>;

    explicit route_table(std::uint64_t version = 0) : version_(version) {}
    route_table(const route_table& before, std::uint64_t version) : version_(version), parts_(before.parts_) {}

    [[nodiscard]] std::uint64_t version() const noexcept { return version_; }
    /// Null if the topic is not known. The name and the route live as long as the table.
    [[nodiscard]] const routes::value_type* find(std::string_view topic) const;
    /// A null route removes the topic.
    void set(const std::string& topic, std::shared_ptr<const topic_route> route);

   private:
    static constexpr std::size_t parts = 256;
    [[nodiscard]] static std::size_t part_of(std::string_view topic) noexcept {
      return std::hash<std::string_view>()(topic) % parts;
    }

    std::uint64_t version_;
    std::array<std::shared_ptr<const routes>, parts> parts_;
  };
  /// What a thread remembers of its last send. So sending takes no lock that all threads share, and the topic is not
  /// looked up for each record.
  struct last_send {
    std::uint64_t identity = 0;
    std::shared_ptr<const route_table> table;
    std::string_view topic;
    const topic_route* route = nullptr;
    /// The record that this thread tried to send last needs a newer table.
    bool misses_topic = false;
  };
  /// A partition that try_send was asked for and brokers do not have: since when, and how many partitions there are
  /// instead.
  struct missing_partition {
    steady_time since{};
    std::size_t known_partitions = 0;
  };

  void start(const core_config& settings);
  void publish(const action::publish_view& reported);
  [[nodiscard]] std::shared_ptr<const topic_route> make_route(const cluster_view& view, const topic_view& topic);
  void complete(completed_batch& done);
  void call_waiters(completed_batch& done);
  /// After the end, no event reaches the core, so a late call is completed here.
  void complete_if_closed(pending_calls<error>& calls, operation_id id);
  [[nodiscard]] error take_kept_failure();
  void on_last_failure(const action::report_last_failure& reported);
  void keep_transaction_failure(error why);
  [[nodiscard]] error transaction_failure() const;
  void run_waiting();
  /// The last_send of this thread. Until remembered() is called, it may be that of another producer, or have an
  /// outdated table.
  [[nodiscard]] static last_send& last_sent();
  [[nodiscard]] last_send& remembered() const;
  struct destination {
    /// Null: the status and the failure say why not.
    accumulator::queue* queue = nullptr;
    /// How many of the records, from the first on, go to this queue.
    std::size_t count = 0;
  };
  [[nodiscard]] destination find_destination(std::span<const message> records, steady_time since, engine_status& status,
                                             error& failure) const;
  /// Why no cluster would accept the record, if the record alone shows that.
  [[nodiscard]] error why_impossible(const message& record) const;
  /// The error for a missing topic or partition; no error while it may still appear.
  [[nodiscard]] error why_missing(const message& record);
  [[nodiscard]] error no_partition(const topic_route& route, const message& record, std::int32_t partition) const;
  [[nodiscard]] error why_refused(const accumulator::append_result& refused, const message& record) const;
  bool wait_for_view(std::uint64_t seen, steady_time since, steady_time until);

  const producer_config config_;
  const std::uint64_t identity_;
  std::shared_ptr<runtime> runtime_;
  buffer_pool pool_;
  accumulator records_;
  pending_calls<error> flushes_;
  pending_calls<error> transactions_;
  produce_metrics metrics_;

  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::shared_ptr<const route_table> table_;
  std::vector<std::function<void()>> waiting_;
  std::map<topic_partition, missing_partition> missing_;
  error kept_failure_;
  error unreachable_;                      // why brokers cannot be reached; no error if they can
  std::optional<steady_time> refused_at_;  // when it became certain that waiting does not help
  std::atomic<std::uint64_t> version_{0};
  std::atomic<bool> anyone_waiting_{false};
  std::atomic<bool> over_{false};
  std::atomic<bool> uses_transactions_;
  /// Always true without transactions.
  std::atomic<bool> may_append_;
  std::atomic<bool> transaction_failed_{false};
  error transaction_failure_;     // guarded by mutex_
  topic_partition last_missing_;  // what try_send was asked for last, of all that is not known; guarded by mutex_
};

}  // namespace kafka::client
