// SPDX-License-Identifier: Apache-2.0
// The partitions that a consumer reads, from where, and whether the application gets their messages.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "rdkafka/base/partitions.hpp"
#include "rdkafka/consume/consumer_context.hpp"
#include "rdkafka/consume/offset_file.hpp"
#include "rdkafka/consume/partition_buffer.hpp"

namespace kafka::rdkafka {

/// A partition that the application has named. It is kept when it is no longer read, with its queue and its pause.
struct consumed_partition {
  enum class use : std::uint8_t {
    none,
    assigned,
    simple,  ///< By rd_kafka_consume_start().
  };
  [[nodiscard]] bool is_read() const noexcept { return used != use::none; }
  /// Whether the application can only have this offset from a message of a topic that was recreated since.
  [[nodiscard]] bool is_of_replaced_topic(std::int64_t offset) const noexcept {
    return offset <= fed.replaced_position && offset > std::max<std::int64_t>(buffer->position().offset, 0);
  }

  topic_partition where;
  rd_kafka_topic_t* topic = nullptr;
  std::shared_ptr<partition_buffer> buffer;
  /// Null: its messages go to the consumer's queue.
  queue_ptr own_queue;

  // Only the assignment changes these.
  use used = use::none;
  bool was_read = false;
  /// As the application gave it.
  std::int64_t begin = RD_KAFKA_OFFSET_STORED;
  /// The offset that the last assignment or seek named; -1: none.
  std::int64_t sought = -1;
  /// Whether the last assignment or seek named a position, which may be logical, and not the committed offset.
  bool is_placed = false;
  /// Counts assignments, seeks and removals.
  std::uint64_t moves = 0;
  steady_time assigned_at{};
  bool is_paused = false;
  /// When the records that wait during the pause are dropped.
  steady_time dropped_at = never;
  bool is_missing = false;  // as reported
  /// From the last metadata since the partition was added; zero: none.
  uuid topic_id;
  /// What the engine was last told; nothing: it must be told again.
  std::optional<client::offering_engine::flow> flow = client::offering_engine::flow::open;

  /// The look-up of a start that is counted from the end.
  struct {
    std::int64_t count = 0;
    steady_time retry_at = never;
    rd_kafka_resp_err_t reported = RD_KAFKA_RESP_ERR_NO_ERROR;
  } tail;

  /// Of the feeder; the assignment resets it when the position is set.
  struct {
    bool has_records = false;
    /// Of the topic that they came from; zero: not known.
    uuid topic_id;
    /// When the position was set, or a fetch last advanced it.
    steady_time moved_at{};
    /// The end, while all before it is in the buffer; -1: it is not reached, or not to be reported.
    std::int64_t end = -1;
    /// If the topic was recreated: how far the application had read the old one.
    std::int64_t replaced_position = -1;
  } fed;

  /// Of the feeder: what brokers said last.
  struct {
    std::int32_t broker = -1;
    std::int64_t low = RD_KAFKA_OFFSET_INVALID, high = RD_KAFKA_OFFSET_INVALID, stable = RD_KAFKA_OFFSET_INVALID;
    std::int64_t next = 0, last_end = RD_KAFKA_OFFSET_INVALID;
    steady_time heard_at{};
    std::uint64_t messages = 0, bytes = 0;
  } fetched;

  /// Of the committer; the assignment resets it when the partition is added.
  struct {
    bool is_automatic = false;
    std::string stored_metadata;
    read_offset last;
    /// Of the topic that the stored offset was read from; zero: not known.
    uuid topic_id;
    /// Null: offsets go to the group.
    std::shared_ptr<offset_file> file;
  } commits;
};

/// Owns assignment and pause; the position is in each partition's buffer. The engine only fetches ahead: it is told
/// where to start and when to wait, and nothing that the application sees is read back from it.
class assignment {
 public:
  using partitions = std::vector<consumed_partition*>;
  using entries = std::span<const rd_kafka_topic_partition_t>;

  explicit assignment(consumer_context& context);

  /// Made if it is new.
  [[nodiscard]] consumed_partition& named(const topic_partition& where);
  /// Null if it was never named.
  [[nodiscard]] consumed_partition* find(const topic_partition& where);
  /// Null unless it is read.
  [[nodiscard]] consumed_partition* find_read(const topic_partition& where);
  /// Whether it is being read, or metadata have listed it.
  [[nodiscard]] bool is_known(const topic_partition& where) const;
  /// Whether a call may name it. As in librdkafka, that holds for any partition of a topic in use, existing or not, so
  /// the result does not depend on when metadata arrives.
  [[nodiscard]] bool accepts(const topic_partition& where) const;
  [[nodiscard]] const std::map<topic_partition, consumed_partition>& all() const noexcept { return partitions_; }
  /// Those that are read, or only those of one use.
  [[nodiscard]] partitions read(std::optional<consumed_partition::use> only = {});
  [[nodiscard]] bool stores_offsets() const noexcept { return stores_offsets_; }

  void add(entries which, consumed_partition::use how);
  /// Sets the position of partitions that are read.
  void seek(entries which);
  /// Repeats failed look-ups for RD_KAFKA_OFFSET_TAIL. Returns when to call it again.
  [[nodiscard]] steady_time retry_tails(steady_time now);
  /// The application gets no more of them, and nothing is fetched until seek().
  void stop(const partitions& which);
  /// After stop().
  void remove(const partitions& which);
  /// The partition's topic was recreated: offsets of the old one mean nothing.
  void restart(consumed_partition& of);
  /// The same for all partitions, after a failover.
  void restart_all();
  void set_paused(const partitions& which, bool paused);
  /// A pause of all that are not simple, while the application has to answer the group.
  void set_halted(bool halted);
  /// Frees the records of partitions that stay paused: each batch keeps a whole response.
  void drop_paused(steady_time now);

  /// Its messages go on to the consumer's queue until the application forwards it.
  [[nodiscard]] const queue_ptr& own_queue(const topic_partition& where);
  /// The same without a turn, for a partition that has one; otherwise null.
  [[nodiscard]] queue_ptr existing_queue(const rd_kafka_topic_t& topic, std::int32_t index);
  [[nodiscard]] std::vector<queue_ptr> queues();

  /// Lets the application take what is new in the buffer, unless the partition is paused.
  void offer_messages(consumed_partition& of, queue::deferred_wakeup* later = nullptr);
  void report(consumed_partition& of, rd_kafka_resp_err_t code, const std::string& text);
  /// Tells the engine which partitions have to wait, for a pause or for room in their queue. False: no queue has room.
  [[nodiscard]] bool update_flows();
  /// Whether the engine holds fetched records that would end up in this queue.
  [[nodiscard]] bool has_backlog_for(queue& polled);
  /// Whether the engine's next results may change these, or need room that waiting partitions occupy.
  [[nodiscard]] bool flows_follow_fetches() const;

  void learn(const std::string& topic, std::size_t partition_count) { partition_counts_[topic] = partition_count; }
  /// With `reports_missing`, partitions that do not exist get an error, once.
  void on_metadata(const client::metadata& cluster, bool reports_missing);

 private:
  using flow = client::offering_engine::flow;

  [[nodiscard]] queue& queue_for(const consumed_partition& of) const {
    return of.own_queue ? *of.own_queue : *context_.messages;
  }
  [[nodiscard]] bool is_open(const consumed_partition& of) const noexcept {
    return !of.is_paused && !(is_halted_ && of.used == consumed_partition::use::assigned);
  }
  [[nodiscard]] bool limits_messages() const noexcept { return queued_messages_max_ != SIZE_MAX; }
  void clear(const partitions& which);
  void drop_withdrawn_tickets(const partitions& which);
  void read_tail(consumed_partition& of);
  [[nodiscard]] bool has_too_much_paused(const partitions& latest) const;
  void on_change();

  consumer_context& context_;
  const bool stores_offsets_;
  const std::size_t queued_bytes_max_;
  const std::size_t queued_messages_max_;
  std::map<topic_partition, consumed_partition> partitions_;
  std::map<std::string, std::size_t> partition_counts_;
  bool is_halted_ = false;
  bool are_flows_outdated_ = false;
  bool has_held_ = false;

  std::mutex queues_mutex_;  // nothing else is locked under it; changes also need a turn
  std::map<std::pair<std::string_view, std::int32_t>, queue_ptr> own_queues_;
};

}  // namespace kafka::rdkafka
