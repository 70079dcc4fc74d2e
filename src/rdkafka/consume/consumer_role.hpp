// SPDX-License-Identifier: Apache-2.0
// The consumer of a client.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "rdkafka/consume/consumer_monitor.hpp"
#include "rdkafka/consume/feeder.hpp"

namespace kafka::rdkafka {

/// Puts the parts together, and takes a turn for each call of the application, from any thread.
class consumer_role final : public client_role {
 public:
  explicit consumer_role(rd_kafka_t& client) : client_role(kind::consumer), context_(client) {}
  void start() override;
  void end() override;
  steady_time tick(steady_time now) override;
  [[nodiscard]] role_statistics describe() override;
  bool report_fatal_error(const std::string& text) override;
  void on_messages(std::span<rd_kafka_message_t* const> taken) noexcept override;

  [[nodiscard]] const rd_kafka_t& owner() const noexcept { return context_.client; }
  [[nodiscard]] bool has_group() const noexcept { return context_.has_group; }
  [[nodiscard]] bool stores_offsets() const noexcept { return partitions_.stores_offsets(); }
  [[nodiscard]] const queue_ptr& messages() const noexcept { return context_.messages; }
  /// The queue of a partition. Its messages go on to the consumer's queue until the application forwards it.
  [[nodiscard]] queue_ptr queue_of(const topic_partition& where);
  /// Null if the partition has none yet.
  [[nodiscard]] queue_ptr existing_queue(const rd_kafka_topic_t& topic, std::int32_t index) {
    return partitions_.existing_queue(topic, index);
  }

  // --- partitions

  /// Whether the application or metadata have named it.
  [[nodiscard]] bool knows(const topic_partition& where);
  /// These write the result of each partition into its entry.
  void seek(rd_kafka_topic_partition_list_t& which);
  void set_paused(rd_kafka_topic_partition_list_t& which, bool paused);
  void positions(rd_kafka_topic_partition_list_t& which);
  [[nodiscard]] std::pair<std::int64_t, std::int64_t> watermarks(const topic_partition& where);
  /// The simple consumer: single partitions, each with a queue of its own, or `to`.
  rd_kafka_resp_err_t start_simple(rd_kafka_topic_t& topic, std::int32_t index, std::int64_t offset,
                                   const queue_ptr& to);
  rd_kafka_resp_err_t stop_simple(const topic_partition& where);

  // --- the group

  /// Null: no topics any more.
  rd_kafka_resp_err_t subscribe(const rd_kafka_topic_partition_list_t* topics);
  [[nodiscard]] list_ptr subscribed();
  /// The application has seen these topics, and may name their partitions. If the subscription is affected, the group
  /// need not wait for the next refresh.
  void on_topics_seen(const std::vector<topic_description>& topics);
  /// The caller owns the error.
  [[nodiscard]] rd_kafka_error_t* assign(const rd_kafka_topic_partition_list_t* which, rebalancer::change how);
  [[nodiscard]] list_ptr assigned();
  [[nodiscard]] bool is_assignment_lost() const { return context_.engine().is_losing(); }
  [[nodiscard]] const char* protocol();
  [[nodiscard]] group_metadata group() const { return context_.engine().metadata_of_group(); }
  /// Serves the callbacks that closing needs.
  rd_kafka_resp_err_t close();
  /// Leaves that to whoever serves `to`.
  rd_kafka_resp_err_t begin_close(const queue_ptr& to);
  [[nodiscard]] bool is_closed() const noexcept { return group_.is_closed(); }

  // --- offsets

  rd_kafka_resp_err_t store(const group_offset& offset);
  /// Null `offsets`: those that are stored.
  void commit(list_ptr offsets, const commit_reply& reply);
  rd_kafka_resp_err_t committed(rd_kafka_topic_partition_list_t& which, int timeout_ms);
  /// Whether the calling thread may use query().
  [[nodiscard]] bool can_query() const;
  /// Runs a call on the connections that seeks use, and waits for its result.
  [[nodiscard]] client::completed_call query(std::shared_ptr<client::admin_operation> what, int timeout_ms);
  /// Queries fail with `closed` from now on, also those that wait. Their operations may still be running.
  void end_queries();

 private:
  using turn = consumer_context::turn;

  void on_step(const client::actions& step, const client::core& machine);

  client::pending_calls<client::completed_call> queries_;
  std::atomic<bool> has_ended_queries_{false};
  consumer_context context_;
  assignment partitions_{context_};
  feeder feeder_{context_, partitions_};
  committer commits_{context_, partitions_};
  subscription topics_{context_};
  poll_watch polls_{context_, partitions_};
  rebalancer group_{context_, partitions_, commits_, topics_, polls_};
  consumer_monitor monitor_{context_, partitions_, topics_, group_};
  /// The version of the metadata that the parts have seen; 0: what they read has changed since.
  std::uint64_t seen_metadata_ = 0;
  std::uint64_t seen_plans_ = 0;
  /// Whether records have arrived, or the group or the partitions have changed, since the last tick.
  bool has_news_ = true;
  /// Nothing is going on that needs frequent ticks. The next news ends this.
  bool is_idle_ = false;
};

/// Null: the client is no consumer, or that of a share consumer.
[[nodiscard]] inline consumer_role* consumer_of(const rd_kafka_t& client) noexcept {
  return client.role->what() == client_role::kind::consumer ? static_cast<consumer_role*>(client.role.get()) : nullptr;
}

}  // namespace kafka::rdkafka
