// SPDX-License-Identifier: Apache-2.0
// The consumer of a client. The application calls it from any thread, and gets messages from queues, which the engine's
// thread fills.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <kafka/admin.hpp>

#include "client/engine/consumer_engine.hpp"
#include "rdkafka/base/partitions.hpp"
#include "rdkafka/consume/fetched.hpp"
#include "rdkafka/consume/offset_file.hpp"

namespace kafka::rdkafka {

/// A partition that the application has named. It is kept when it is no longer read, with its queue and its pause.
struct read_partition {
  topic_partition where;
  rd_kafka_topic_t* topic = nullptr;
  std::shared_ptr<read_progress> progress = std::make_shared<read_progress>();
  /// Null: its messages go to the consumer's queue.
  queue_ptr own_queue = {};
  bool is_assigned = false;
  bool is_simple = false;  // read by rd_kafka_consume_start()
  bool commits_by_itself = false;
  bool stores_in_file = false;
  bool is_paused = false;
  bool is_going = false;  // halted until the application has answered the group
  bool is_held = false;   // its queue is full
  /// As the application gave it.
  std::int64_t begin = RD_KAFKA_OFFSET_STORED;
  /// The offset that the last assignment or seek named; -1: none.
  std::int64_t sought = -1;
  /// The first offset that was put into a queue since the position was set; -1: none.
  std::int64_t first_queued = -1;
  std::string stored_metadata = {};
  std::int64_t committed = RD_KAFKA_OFFSET_INVALID;
  std::int32_t committed_epoch = -1;
  std::shared_ptr<offset_file> file = {};

  // What brokers said last.
  client::partition_view leader = {};
  std::int32_t broker = -1;
  std::int64_t low = RD_KAFKA_OFFSET_INVALID, high = RD_KAFKA_OFFSET_INVALID, stable = RD_KAFKA_OFFSET_INVALID,
               end = RD_KAFKA_OFFSET_INVALID, fetched_to = 0;
  std::int64_t records_to = -1;  // behind the last fetched record; markers of transactions may follow
  std::int32_t fetched_epoch = -1;
  bool has_skipped = false;  // a fetch has passed offsets without a record, since the position was set
  bool is_at_end = false;
  steady_time assigned_at{};
  std::uint64_t messages = 0, bytes = 0;
};

/// Calls take turns under one lock, and none waits while it has that. Taking a message from a queue does not need it.
class reading final : public client_role {
 public:
  explicit reading(rd_kafka_t& client);
  void start() override;
  void end() override;
  /// Commits, and sees whether the application polls. Returns when to call it again.
  steady_time tick(steady_time now) override;
  [[nodiscard]] role_statistics describe() override;
  bool report_fatal_error(const std::string& text) override {
    if (has_group_) report(RD_KAFKA_RESP_ERR__FATAL, text);
    return has_group_;
  }

  [[nodiscard]] const rd_kafka_t& owner() const noexcept { return client_; }
  [[nodiscard]] bool has_group() const noexcept { return has_group_; }
  [[nodiscard]] bool stores_by_itself() const noexcept { return stores_by_itself_; }
  [[nodiscard]] const queue_ptr& messages() const noexcept { return messages_; }
  /// The queue of a partition. Its messages go on to the consumer's queue until the application forwards it.
  [[nodiscard]] queue_ptr queue_of(const topic_partition& where);
  /// The same without the lock of all calls, for a partition that has one; otherwise null.
  [[nodiscard]] queue_ptr started_queue(const rd_kafka_topic_t& topic, std::int32_t index);
  std::size_t hand_over(rd_kafka_message_t** messages, std::size_t count) noexcept override;
  /// An error among the messages.
  void report(rd_kafka_resp_err_t code, const std::string& text, rd_kafka_topic_t* topic = nullptr);

  // --- partitions (reading.cpp)

  /// These write the result of each partition into its entry.
  void seek(rd_kafka_topic_partition_list_t& partitions);
  void set_paused(rd_kafka_topic_partition_list_t& partitions, bool paused);
  void positions(rd_kafka_topic_partition_list_t& partitions);
  [[nodiscard]] std::pair<std::int64_t, std::int64_t> watermarks(const topic_partition& where);
  /// Single partitions, each with a queue of its own, or `to` (reading_simple.cpp).
  rd_kafka_resp_err_t start(rd_kafka_topic_t& topic, std::int32_t partition, std::int64_t offset, const queue_ptr& to);
  rd_kafka_resp_err_t stop(const topic_partition& where);

  struct snapshot {
    std::vector<read_partition> partitions;
    const char* join_state;
    std::uint64_t rebalances;
    steady_time rebalanced_at;
    std::string rebalance_reason;
  };
  [[nodiscard]] snapshot state();

  // --- the group (reading_subscription.cpp, reading_group.cpp)

  /// Null: no topics any more.
  rd_kafka_resp_err_t subscribe(const rd_kafka_topic_partition_list_t* topics);
  [[nodiscard]] list_ptr subscription();
  /// The application has seen these topics, and may name their partitions. If a pattern matches, the group need not
  /// wait for the next refresh.
  void on_topics_seen(const std::vector<topic_description>& topics);
  enum class change : std::uint8_t { replace, add, remove };
  /// What the application reads from now on. Answers the group if it has asked. The caller owns the error.
  [[nodiscard]] rd_kafka_error_t* assign(const rd_kafka_topic_partition_list_t* partitions, change how);
  /// Does what the group has asked for, unless the application has answered this question. `only_closing`: and only
  /// inside close().
  void answer_by_default(std::uint64_t question, bool only_closing);
  [[nodiscard]] list_ptr assignment();
  [[nodiscard]] bool is_assignment_lost() const { return engine_->is_losing(); }
  [[nodiscard]] const char* protocol();
  [[nodiscard]] group_metadata group() const { return engine_->metadata_of_group(); }
  /// Serves the callbacks that closing needs.
  rd_kafka_resp_err_t close();
  /// Leaves that to whoever serves `to`.
  rd_kafka_resp_err_t begin_close(const queue_ptr& to);
  [[nodiscard]] bool is_closed() const noexcept { return is_closed_; }

  // --- offsets (reading_offsets.cpp)

  rd_kafka_resp_err_t store(const group_offset& offset);
  using commit_function = void (*)(rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*, void*);
  /// Where the result of a commit goes. Without `call`, the configured callback gets it, too.
  struct commit_reply {
    queue_ptr to;
    commit_function call;
    void* opaque;
  };
  /// Null `offsets`: those that are stored here.
  void commit(const rd_kafka_topic_partition_list_t* offsets, const commit_reply& reply);
  rd_kafka_resp_err_t committed(rd_kafka_topic_partition_list_t& partitions, int timeout_ms);

 private:
  using some_partitions = std::vector<read_partition*>;

  /// Moves batches from the engine into the queues, as far as these have room; on the engine's thread.
  void pump();
  void on_step(const client::actions& step, const client::core& machine);

  // All others need the lock.
  [[nodiscard]] read_partition& partition(const topic_partition& where);
  [[nodiscard]] read_partition* find_assigned(const topic_partition& where);
  /// Whether the application has named it, or metadata have.
  [[nodiscard]] bool is_known(const topic_partition& where) const {
    const auto count = partition_counts_.find(where.topic);
    return partitions_.contains(where) ||
           (count != partition_counts_.end() && static_cast<std::size_t>(where.partition) < count->second);
  }
  [[nodiscard]] some_partitions assigned();
  [[nodiscard]] queue& queue_for(const read_partition& of) const { return of.own_queue ? *of.own_queue : *messages_; }
  [[nodiscard]] bool has_room();
  void report(read_partition& of, rd_kafka_resp_err_t code, const std::string& text);
  void on_end(const topic_partition& where, std::int64_t end);
  /// Reports what is missing of the topics and partitions that the application wants, each once.
  void check_topics(const client::metadata& cluster);
  /// What waits of these in queues is dropped.
  void outdate(const some_partitions& which);
  /// The same, and it is fetched again later.
  void halt(const some_partitions& which);
  void resume(const some_partitions& which);
  void report_end(read_partition& of);
  void read_from(std::span<const rd_kafka_topic_partition_t> entries);
  void read_tail(read_partition& of, std::int64_t count);
  void add(std::span<const rd_kafka_topic_partition_t> entries);
  void remove(const some_partitions& which);
  void start_from_file(read_partition& of);
  rd_kafka_resp_err_t write_file(read_partition& of);

  [[nodiscard]] error join_matching(const std::set<std::string>& topics);
  /// These are read on, if they were halted for the group.
  void go_on(const std::function<bool(const read_partition&)>& which);
  void take_offers();
  void ask(rd_kafka_resp_err_t what, std::vector<topic_partition> which);
  void apply_asked();
  void on_answer();
  [[nodiscard]] rd_kafka_error_t* check_change(const rd_kafka_topic_partition_list_t* partitions, change how);
  void check_polls(steady_time now);
  void leave();
  void finish_close();

  /// `repeats`: also those that were committed already.
  [[nodiscard]] static list_ptr stored_offsets(const some_partitions& which, bool repeats);
  /// Returns when the next commit is due.
  steady_time commit_if_due(steady_time now);
  void commit_automatically(some_partitions which, bool repeats);
  void send_commit(list_ptr offsets, const commit_reply& reply, rd_kafka_resp_err_t refusal);
  void on_committed(rd_kafka_topic_partition_list_t& offsets, rd_kafka_resp_err_t code, const std::string& cause,
                    const commit_reply& reply);

  rd_kafka_t& client_;
  const bool has_group_;
  const bool stores_by_itself_;
  const bool is_cooperative_;
  const bool reports_ends_;
  const std::size_t queued_bytes_max_;
  const queue_ptr messages_;
  /// Has pump() called soon. Any thread, also after the end.
  std::function<void()> wake_;
  std::atomic<bool> is_closed_{false};
  std::atomic<bool> waits_for_close_{false};

  std::mutex queues_mutex_;  // nothing else is locked under it
  std::map<std::pair<std::string_view, std::int32_t>, queue_ptr> own_queues_;

  std::recursive_mutex mutex_;  // the application's log and interceptors may call again
  std::map<topic_partition, read_partition> partitions_;
  bool has_own_queues_ = false;
  std::uint64_t checked_view_ = 0;
  std::map<std::string, std::size_t> partition_counts_;
  std::map<topic_partition, rd_kafka_resp_err_t> missing_;  // as reported
  steady_time commit_at_{};
  steady_time simple_commit_at_{};

  std::set<std::string> subscribed_;
  std::map<std::string, client::topic_matcher> matchers_;  // for each of these, if any is a pattern
  /// What the application was told that the group has assigned; nothing: it knows of no assignment.
  std::optional<std::set<topic_partition>> granted_;
  std::optional<client::assignment_change> offer_;  // not put to the application yet
  rd_kafka_resp_err_t asked_ = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::vector<topic_partition> asked_partitions_;
  const std::shared_ptr<std::atomic<std::uint64_t>> question_ = std::make_shared<std::atomic<std::uint64_t>>(0);
  bool has_joined_ = false;
  bool is_expelled_ = false;  // from the loss of its partitions until the next assignment
  std::uint64_t rebalances_ = 0;
  steady_time rebalanced_at_{};
  std::string rebalance_reason_;
  steady_time polled_at_{};
  bool is_late_ = false;
  steady_time rejoin_at_ = never;  // after the group has refused this member
  bool is_closing_ = false;
  bool is_leaving_ = false;
  steady_time closed_by_ = never;
  std::size_t open_commits_ = 0;

  std::shared_ptr<client::consumer_engine> engine_;  // last: its thread ends first
};

/// Null: the client is no consumer, or that of a share consumer.
[[nodiscard]] inline reading* consumer_of(const rd_kafka_t& client) noexcept {
  return client.role->what() == client_role::kind::consumer ? static_cast<reading*>(client.role.get()) : nullptr;
}

}  // namespace kafka::rdkafka
