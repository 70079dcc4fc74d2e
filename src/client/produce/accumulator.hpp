// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/producer.hpp>
#include <kafka/record.hpp>

#include "base/buffer_pool.hpp"
#include "base/time.hpp"
#include "client/config/work_outlet.hpp"
#include "client/produce/batch_callbacks.hpp"
#include "client/produce/produce_limits.hpp"
#include "client/produce/produce_rules.hpp"
#include "client/produce/produce_status.hpp"
#include "client/produce/room_claims.hpp"
#include "client/produce/sealing_budget.hpp"
#include "client/produce/send_permit.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "system/compiler.hpp"

namespace kafka::client {

class accumulator;
struct sealing_group;

/// Who seals a closed batch.
enum class sealer : std::uint8_t {
  its_holder,  ///< The thread that has closed it, or a worker that has begun.
  any_worker,  ///< It is offered to the workers, and none has begun.
  strand,      ///< The offer was withdrawn, because the batch fails.
};

/// Whether a batch was rejected with an error that may_follow_append(). Unlike a request without a response, such an
/// attempt is over: the batch is in the log or never will be, and the next leader's response shows which.
enum class append_doubt : std::uint8_t {
  none,
  whole,
  /// It is a part of such a batch, so a leader that has its records does not recognize it as a duplicate.
  part,
};

/// Records of one partition that are gathered, sealed, sent and acknowledged together. Appending threads access the
/// batch under their partition's lock until it is closed, then the sealing thread until `sealed`, then the strand.
/// Until it has an outcome, it is in exactly one place: its queue, the purged batches, or its partition_line.
struct producer_batch {
  /// Increases over all partitions, so that a flush can wait for all lower ids.
  std::uint64_t id = 0;
  topic_partition partition;
  protocol::record_batch_writer writer;
  protocol::sealed_batch sealed_bytes;
  /// Why the batch could not be sealed.
  error seal_failure;
  batch_callbacks waiters;
  /// The index and send_permit::watch of each record that has one.
  std::vector<std::pair<std::int32_t, record_watch*>> watches;
  /// message::opaque of each record; empty without producer_config::on_delivery.
  std::vector<std::uint64_t> opaques;
  /// With produce_rules::has_notes: the note of each record, and the bytes of all keys and values.
  std::vector<record_note> notes;
  std::size_t content_bytes = 0;
  /// See produce_rules::keeps_uncompressed. Sealing sets the records, unless it does not compress them.
  bool keeps_uncompressed = false;
  shared_bytes uncompressed;
  /// The one that it was sealed with.
  std::optional<std::int32_t> compression_level;
  /// A record was sent without a callback.
  bool has_detached = false;
  /// The senders of the records whose outcome only a flush reports.
  std::vector<sender_id> senders;
  sender_id last_sender = no_sender;
  steady_time opened_at{};
  /// When the batch was first seen with its last record. The delivery timeout counts from then, so that no record
  /// fails early although no clock is read per record.
  steady_time filled_at{};
  std::int32_t records_seen = 1;
  /// The accumulator whose memory limit its buffer counts against, and how many bytes of it.
  accumulator* charged_to = nullptr;
  std::size_t charged_bytes = 0;
  /// If the last record was not appended because its larger buffer exceeded the memory limit: the size of that buffer.
  std::size_t refused_capacity = 0;
  /// In its queue: the place in room_claims of the record that is being appended.
  const std::uint64_t* place = nullptr;
  /// In closed_batches: the batch that was closed after this one.
  std::shared_ptr<producer_batch> next_closed;
  /// A caller waits for one of its records: the batch does not linger.
  bool urgent = false;
  std::atomic<sealer> sealed_by{sealer::its_holder};
  /// The strand may take the batch. Written once, after everything above.
  std::atomic<bool> sealed{false};

  // The following members belong to produce_machine.

  /// See accumulator::seal_together.
  std::shared_ptr<const sealing_group> group;
  /// The number of the last purge before the batch left its queue. Only later purges apply to it.
  std::uint64_t taken_after_purge = 0;
  /// What the bytes carry; without a producer id, nothing yet.
  protocol::producer_stamp stamp;
  unsigned attempts = 0;
  /// Those of the attempts that do not count against `retries`.
  unsigned free_attempts = 0;
  bool under_way = false;
  /// The result was reported to the user. The batch stays in line until its sequence numbers are accounted for, and its
  /// memory counts against buffer_memory until then.
  bool reported = false;
  error last_error;
  /// Some of its bytes may have been sent. Never goes back to false: from then on, errors of the batch have the outcome
  /// `unknown`.
  bool maybe_written = false;
  /// Never goes back to `none` either, and has the same effect on the outcome.
  append_doubt doubt = append_doubt::none;
  steady_time first_sent_at = never;
  std::int32_t node_id = -1;
  /// While under_way: the request that carries it.
  std::uint64_t request = 0;

  [[nodiscard]] bool may_be_in_log() const noexcept { return maybe_written || doubt != append_doubt::none; }
  [[nodiscard]] std::int32_t record_count() const noexcept {
    return sealed_bytes ? sealed_bytes.header().record_count : writer.record_count();
  }
  [[nodiscard]] record_amount amount() const noexcept {
    return {static_cast<std::uint64_t>(record_count()), content_bytes};
  }
  /// Call it before the record is encoded: add_note() then allocates nothing, and so no record lacks its note.
  void reserve_note() {
    if (notes.size() == notes.capacity()) notes.reserve(std::max<std::size_t>(2 * notes.size(), 1));
  }
  KAFKA_ALWAYS_INLINE void add_note(const message& record, const record_note& note) {
    notes.push_back(note);
    content_bytes += record.key.size() + record.value.size();
  }
  /// No record was appended later than this.
  [[nodiscard]] steady_time last_record_at() const noexcept { return std::max(opened_at, filled_at); }
  [[nodiscard]] bool stamped() const noexcept { return stamp.producer_id >= 0; }
};

/// Compresses the batch and computes its checksum. If that fails, producer_batch::seal_failure says why.
void seal(producer_batch& batch, compression codec, std::optional<std::int32_t> level);
/// A batch that was sent is copied before it gets another stamp. This does so in advance, and may set seal_failure.
void clear_old_stamp(producer_batch& batch);

using batch_ptr = std::shared_ptr<producer_batch>;

/// A partition's closed batches, oldest first. They link to each other, so that closing one cannot fail, and a
/// partition without any needs no memory for them.
class closed_batches {
 public:
  closed_batches() = default;
  closed_batches(const closed_batches&) = delete;
  closed_batches& operator=(const closed_batches&) = delete;
  ~closed_batches() {
    while (first_) (void)pop_front();  // without recursion
  }

  [[nodiscard]] bool empty() const noexcept { return !first_; }
  /// Null if there is none.
  [[nodiscard]] const batch_ptr& front() const noexcept { return first_; }
  [[nodiscard]] producer_batch& back() const noexcept { return *last_; }
  void push_back(batch_ptr batch) noexcept {
    batch_ptr& end = first_ ? last_->next_closed : first_;
    last_ = batch.get();
    end = std::move(batch);
  }
  [[nodiscard]] batch_ptr pop_front() noexcept { return std::exchange(first_, std::move(first_->next_closed)); }

 private:
  batch_ptr first_;
  producer_batch* last_ = nullptr;
};

/// The place where user threads put records. It has one open batch per partition, and a record is encoded into it at
/// once, under a lock held only for that. The strand is woken when a batch is closed or its linger time ends, never per
/// record.
///
/// Thread-safe. The clock is read when a batch is opened.
class accumulator {
 public:
  enum class append_status : std::uint8_t {
    appended,
    no_room,
    too_large,
    impossible_time,
    closed,
    not_permitted,
    no_memory
  };
  struct append_result {
    append_status status = append_status::appended;
    /// How many records were appended.
    std::size_t count = 0;
    /// With no_room: how much memory must be free for the next record. With too_large: the memory that the record
    /// needs, if that exceeds buffer_memory; 0 if the record exceeds the maximum size of a batch.
    std::size_t wanted_bytes = 0;
  };
  struct hooks {
    /// Tells the strand to call take_changes(). Called without any lock, from any thread.
    std::function<void()> wake;
    std::function<steady_time()> clock;
    /// Memory was released. Called without any lock, on the strand. May be null.
    std::function<void()> room = nullptr;
    /// Like `wake`, but the call may come as late as this. If it is null, `wake` is used.
    std::function<void(steady_time)> wake_by = nullptr;
    /// No task may run after the accumulator's end.
    work_outlet workers = {};
  };

  accumulator(const producer_config& config, buffer_pool& pool, hooks with, const produce_rules& rules = {});

  /// The batches of one partition. Lives as long as the accumulator.
  class queue {
   public:
    queue(topic_partition partition, const topic_settings& settings)
        : partition_(std::move(partition)), settings_(&settings) {}
    [[nodiscard]] const topic_settings& settings() const noexcept { return *settings_; }
    /// As of the latest metadata that the engine has seen.
    [[nodiscard]] bool has_leader() const noexcept { return has_leader_.load(std::memory_order_relaxed); }
    void set_has_leader(bool has) noexcept { has_leader_.store(has, std::memory_order_relaxed); }
    /// See accumulator::suspend.
    [[nodiscard]] bool is_suspended() const noexcept { return is_suspended_.load(std::memory_order_relaxed); }
    [[nodiscard]] const topic_partition& partition() const noexcept { return partition_; }
    /// How many full batches wait to be sent: the measure of load for KIP-794.
    [[nodiscard]] std::uint32_t backlog() const noexcept { return backlog_.load(std::memory_order_relaxed); }

   private:
    friend class accumulator;
    const topic_partition partition_;
    const topic_settings* settings_;
    std::atomic<bool> has_leader_{false};
    std::atomic<bool> is_suspended_{false};
    std::mutex mutex_;
    batch_ptr open_;
    closed_batches closed_;              // sealed or being sealed
    steady_time announced_for_ = never;  // guarded by the accumulator's mutex
    std::size_t bytes_limit_ = SIZE_MAX;
    std::size_t last_size_ = 0;  // of the batch closed last: the expected size of the next
    std::int32_t last_count_ = 1;
    std::atomic<std::uint32_t> backlog_{0};
    std::uint64_t appended_ = 0;
    std::uint64_t appended_for_flush_ = 0;
    std::uint64_t place_ = room_claims::last;
  };

  /// Gives a topic other settings than those of the producer. Call it once, before the topic's first record.
  void configure(const std::string& topic, const topic_settings& settings);
  /// The queue of a partition, created on first use.
  [[nodiscard]] queue& queue_of(std::string_view topic, std::int32_t partition);

  /// Where the strand tells the partitioners produce_flow::slowness. Lives as long as the accumulator.
  [[nodiscard]] std::atomic<steady_time::duration>& slowness_of(std::int32_t node_id);

  /// Encodes the records into the queue's open batch, one after the other. Records without a timestamp get `now`.
  /// `done` (for a single record; may be null) is moved from only if the record was appended. `urgent`: the caller
  /// waits for the records, so the batch does not linger. `sender`: set if only a flush reports their outcome.
  append_result append(queue& to, std::span<const message> run, timestamp_ms now, delivery_callback* done, bool urgent,
                       const send_permit& permit = send_permit(), sender_id sender = no_sender);

  /// The same for a record with a note. Its timestamp is written as it is, also -1. `since`: if the record had to wait,
  /// when it was sent; its linger time and its timeout count from then.
  append_result append(queue& to, const message& record, const record_note& note, steady_time since = never,
                       const send_permit& permit = send_permit());
  /// The short way for that, if the open batch takes the record and stays open.
  KAFKA_ALWAYS_INLINE bool append_if_open(queue& to, const message& record, const record_note& note,
                                          const send_permit& permit) {
    const std::lock_guard lock(to.mutex_);
    producer_batch* const batch = to.open_.get();
    if (!batch || !accepts(permit) || batch->writer.size() >= to.bytes_limit_ ||
        batch->writer.record_count() + 1 >= rules_.batch_records_max ||
        batch->notes.size() == batch->notes.capacity() ||
        !batch->writer.append(record.timestamp, record.key, record.value, record.headers))
      return false;
    batch->writer.prefetch();
    batch->add_note(record, note);
    ++to.appended_;
    return true;
  }

  /// Whether a record is larger than any batch may be, regardless of free memory.
  [[nodiscard]] bool exceeds_limit(const message& record, const send_permit& permit) const noexcept;
  [[nodiscard]] std::size_t record_limit(const send_permit& permit) const noexcept {
    return permit.is_letter ? limits_.letter : limits_.record;
  }
  [[nodiscard]] const produce_limits& limits() const noexcept { return limits_; }
  [[nodiscard]] const produce_rules& rules() const noexcept { return rules_; }
  /// How long beyond its linger time a batch that is held up accepts records. Its first record may fail so much later
  /// than its timeout says. `service_time`: what the broker needs per request. A request holds one batch per partition,
  /// so batches would pile up if they were closed more often.
  [[nodiscard]] static std::chrono::milliseconds open_time(const topic_settings& settings,
                                                           steady_time::duration service_time = {}) noexcept;
  /// The batches that are open now do not linger.
  void hurry();
  /// Open batches with lower ids do not linger.
  [[nodiscard]] std::uint64_t hurried_before() const noexcept {
    return hurried_before_.load(std::memory_order_relaxed);
  }
  /// While a queue is suspended, it accepts records, and they expire, but none is sent.
  void suspend(queue& which, bool is_suspended);
  /// Fills in what is in the queue, and what has been.
  static void describe(queue& of, produce_status::partition& out);

  /// Keeps memory for a record that has to wait for it; see room_claims. Call drop_claim() when it no longer waits.
  void claim_room(std::uint64_t& place, std::size_t bytes);
  /// False if there is no claim at this place.
  bool drop_claim(std::uint64_t& place);
  /// Waits until this many bytes are free beside the claims before `place`, or until `until`. False when `until` passed
  /// or the accumulator was closed, and after wake_waiters() if `interrupted` is set.
  bool wait_for_room(std::size_t bytes, steady_time until, const std::atomic<bool>* interrupted = nullptr,
                     std::uint64_t place = room_claims::last);
  void wake_waiters();
  /// Whether the record that was last refused for lack of memory might fit now.
  [[nodiscard]] bool may_have_room() const noexcept {
    return fits(refused_bytes_.load(std::memory_order_relaxed), buffered_bytes(), claims_.total());
  }

  /// Accepts no more records, and wakes threads that wait for room. Includes pause().
  void close();
  [[nodiscard]] bool is_closed() const noexcept { return closed_.load(std::memory_order_acquire); }

  /// Accepts no records until resume(). When it returns, no thread is in the middle of appending one.
  void pause();
  /// Accepts the records of this transaction, and no others. Not after close().
  void resume(std::uint64_t transaction) noexcept { accepted_.store(transaction, std::memory_order_relaxed); }
  [[nodiscard]] bool accepts(const send_permit& permit) const noexcept {
    return permit.is_valid_for(accepted_.load(std::memory_order_acquire));
  }

  /// Fixes which batches the next step of the strand fails. No record that is appended after this call is in them.
  void purge(kafka::purge what, const error& why = {client_errc::cancelled, "purged"});
  /// Waits for the batches that other threads are sealing now, not for those that wait for a worker. These threads run
  /// no application code meanwhile.
  void await_sealing();

  // --- for the strand

  struct purged_batch {
    queue* from = nullptr;
    batch_ptr batch;
    /// No thread has begun to seal it, and none will.
    bool is_unsealed = false;
    error why;
  };
  struct purge_request {
    /// The numbers of the last purges of each kind, or 0; see producer_batch::taken_after_purge.
    std::uint64_t queued = 0;
    std::uint64_t in_flight = 0;
    error why;
    /// Those that the strand had not taken, in the order of each queue.
    std::vector<purged_batch> batches;
  };
  [[nodiscard]] bool has_purge() const noexcept { return has_purge_.load(std::memory_order_relaxed); }
  /// What was purged since the last call, all sealed. Batches from the first that is being sealed are left for the
  /// next.
  [[nodiscard]] purge_request take_purge();

  /// The queues in which a batch was opened or closed since the last call.
  [[nodiscard]] std::vector<queue*> take_changes();
  /// What a queue has to send.
  struct head {
    /// The next batch, already sealed; or null.
    batch_ptr ready;
    /// When the open batch's linger ends; `never` if there is none.
    steady_time linger_until = never;
    /// The open batch is due, and waits only because it is `queued`.
    bool waits_for_broker = false;
    /// `ready` or `offered` was the open batch, and its linger time is over.
    bool has_lingered = false;
    /// The open batch, if it was closed for the workers. Pass it to seal_together().
    batch_ptr offered;
    /// While the next batch is with the workers: when to ask again, unless the queue is announced before.
    steady_time sealing_until = never;
  };
  /// How long an open batch waits for more records.
  enum class lingering : std::uint8_t {
    none,     ///< A request leaves for its broker anyway.
    usual,    ///< For its linger time.
    blocked,  ///< For open_time() longer, because its partition may send no more now.
    queued,   ///< The same, because its broker takes no more; even if somebody waits for it.
  };
  /// Takes the queue's oldest batch if it is sealed. If no batch is closed, takes the open one when its linger time is
  /// over, or when it is urgent or has an id below `flush_before`. The open batch is then sealed here, on the strand,
  /// or offered to the workers. `service_time`: see open_time().
  [[nodiscard]] head take_head(queue& from, std::uint64_t flush_before, steady_time now,
                               lingering waits = lingering::usual, steady_time::duration service_time = {});
  struct offered_batch {
    queue* from = nullptr;
    batch_ptr batch;
  };
  /// Has the workers seal these batches. take_head() returns none of them until all are sealed, or it has expired.
  void seal_together(std::span<const offered_batch> batches);
  /// For a queue whose earlier batches are held up. Closes the open batch once it is so old that further records would
  /// delay the timeout of its first ones noticeably. Returns when to call it again.
  [[nodiscard]] steady_time close_if_old(queue& of, steady_time now, steady_time::duration service_time = {});
  /// The queues that may hold batches.
  [[nodiscard]] std::vector<queue*> all_queues() const;
  /// The result of the batch was reported to the user: no flush waits for it any more.
  void forget(const producer_batch& batch);
  /// The batch's bytes are no longer needed: its memory stops counting against the limit. A request that is still being
  /// written holds its own reference to the bytes, so they are never freed under a socket.
  void release(producer_batch& batch);
  /// The broker accepts no batch of this partition larger than `bytes`: batches are closed at that size. A single
  /// record is never refused for that.
  void limit(queue& of, std::size_t bytes);
  /// Counts a batch that the strand made by splitting another one, like an appended batch. Its memory is counted
  /// without waiting for room, so buffer_memory may be exceeded until the original batch is released.
  void adopt(producer_batch& batch);

  /// Ids of batches opened from now on are at least this.
  [[nodiscard]] std::uint64_t next_batch_id() const;
  /// The lowest id among batches that are not settled; next_batch_id() if there is none.
  [[nodiscard]] std::uint64_t oldest_batch_id() const;
  /// How many records were appended.
  [[nodiscard]] std::uint64_t appended() const { return sum_of(&queue::appended_); }
  /// How many of them were appended with a sender.
  [[nodiscard]] std::uint64_t appended_for_flush() const { return sum_of(&queue::appended_for_flush_); }
  [[nodiscard]] std::size_t buffered_bytes() const noexcept { return charged_.load(std::memory_order_relaxed); }

 private:
  /// `alone`: the batch is for a single record that exceeds the usual size of a batch.
  [[nodiscard]] batch_ptr open_batch(queue& in, const message& first, const send_permit& permit, bool alone,
                                     append_result& result);
  /// Returns too_large if the record does not fit. Unless it is appended, the batch keeps its content.
  append_status append_to_open(producer_batch& batch, const message& record, timestamp_ms now, delivery_callback* done);
  append_status append_one(queue& to, const message& record, timestamp_ms now, delivery_callback* done,
                           const send_permit& permit, std::vector<batch_ptr>& full, append_result& result);
  void close_open(queue& in, steady_time now);
  /// With the lock of the queue: closes the open batch, which the caller has to seal, before it is full of bytes.
  [[nodiscard]] batch_ptr close_early(queue& in, steady_time now);
  [[nodiscard]] append_result rejected() const noexcept {
    return {is_closed() ? append_status::closed : append_status::not_permitted};
  }
  void uncharge(producer_batch& batch);
  [[nodiscard]] std::uint64_t sum_of(std::uint64_t queue::* counter) const;
  [[nodiscard]] bool fits(std::size_t more, std::size_t charged, std::size_t claimed) const noexcept {
    return charged <= buffers_max_ && more <= buffers_max_ - charged && claimed <= buffers_max_ - charged - more;
  }
  /// Counts `held` bytes in all for the batch. False if the total would exceed buffer_memory. Called before the buffer
  /// is allocated.
  [[nodiscard]] bool reserve(producer_batch& batch, std::size_t held) noexcept;
  /// If only lingering batches can release memory, ends their linger time. Call it under the lock. If it returns true,
  /// wake the strand.
  [[nodiscard]] bool hurry_if_stuck();
  /// When the strand must see a batch that was just opened, if nothing else has changed. With the lock of the queue.
  [[nodiscard]] steady_time needed_by(const queue& in) const noexcept;
  /// Makes the strand look at the queue, by this time at the latest.
  void announce(queue& changed, steady_time by = steady_time::min());
  /// With the lock: makes the next step look at the queue. The caller wakes the strand.
  void mark_changed(queue& changed) {
    if (std::exchange(changed.announced_for_, steady_time::min()) == never) changed_.push_back(&changed);
  }

  // accumulator_sealing.cpp
  /// For a batch that this thread closes: leaves it to the workers, if that is worthwhile. A task must follow.
  /// `is_due`: the strand would send it at once.
  [[nodiscard]] bool offer(const queue& of, producer_batch& batch, bool is_due);
  /// Seals batches that this thread has closed, or has the workers do so. Without a lock.
  void seal_closed(queue& of, std::span<const batch_ptr> batches);
  void post_sealing(queue& of, const batch_ptr& batch, std::shared_ptr<sealing_group> group);
  void on_task_end(queue& of, sealing_group* group);
  /// Returns `now` if the strand may take this closed batch, otherwise head::sealing_until. With the lock of the queue.
  [[nodiscard]] steady_time await_head(const queue& of, producer_batch& batch, steady_time now) const;
  /// Whether no thread is sealing the batch. No worker begins afterwards.
  static bool is_at_rest(purged_batch& one) noexcept;

  producer_config config_;
  const produce_limits limits_;
  const produce_rules rules_;
  const std::size_t buffers_max_;
  const topic_settings defaults_;
  buffer_pool& pool_;
  hooks hooks_;

  std::mutex purge_mutex_;    // held while batches move from the queues to purged_; lock it first
  mutable std::mutex mutex_;  // guards the members below; lock it after a queue's mutex, never before
  std::map<topic_partition, std::unique_ptr<queue>> queues_;
  std::map<std::string, topic_settings, std::less<>> topics_;
  std::map<std::int32_t, std::atomic<steady_time::duration>> slowness_;
  std::vector<queue*> changed_;
  std::multiset<std::uint64_t> live_batches_;  // the parts of a batch share its id
  std::uint64_t next_batch_ = 1;
  std::condition_variable room_;
  std::condition_variable sealed_;
  purge_request purged_;
  room_claims claims_;
  sealing_budget budget_;

  std::atomic<std::size_t> charged_{0};
  std::atomic<bool> closed_{false};
  std::atomic<std::uint64_t> accepted_{send_permit::untransacted};
  std::atomic<std::uint64_t> purges_{0};
  std::atomic<bool> has_purge_{false};
  std::atomic<std::size_t> waiting_for_room_{0};
  std::atomic<std::size_t> refused_bytes_{1};
  std::atomic<std::size_t> open_batches_{0};
  std::atomic<std::size_t> sealing_backlog_{0};   // tasks without a sealing_group that have not ended
  std::atomic<std::uint64_t> hurried_before_{0};  // open batches with lower ids do not linger
};

}  // namespace kafka::client
