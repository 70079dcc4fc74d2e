// SPDX-License-Identifier: Apache-2.0
// The names of all metrics. Dashboards depend on them, so a name must not be changed.
#include <array>
#include <map>
#include <set>
#include <string>

#include <kafka/metric_list.hpp>

#include "protocol/printer.hpp"

namespace kafka {

namespace {

constexpr std::string_view in_seconds = "s";
constexpr std::string_view in_bytes = "By";
constexpr std::string_view in_records = "{record}";
constexpr std::string_view in_batches = "{batch}";
constexpr std::string_view in_requests = "{request}";
constexpr std::string_view in_partitions = "{partition}";
constexpr double microseconds_per_second = 1e6;
constexpr double milliseconds_per_second = 1e3;

/// What all values of a metric have in common.
struct metric_info {
  std::string_view name;
  std::string_view unit;
  std::string_view help;
  /// What a value of the snapshot is divided by to get the unit.
  double divisor = 1;
};

/// Passes the values of one client to a visitor. As in Prometheus, a name that ends in `_total` is that of a counter.
class metric_lister {
 public:
  metric_lister(std::string_view client_id, const metric_visitor& visit) : client_id_(client_id), visit_(visit) {}

  void add(const metric_info& info, std::uint64_t value, metric_label first = {}, metric_label second = {}) const {
    const metric_kind kind = info.name.ends_with("_total") ? metric_kind::counter : metric_kind::gauge;
    pass_on(info, kind, {.sum = value}, first, second);
  }
  /// Reports a broker's state as the numeric value of the metric. If the state were a label, that label's name could
  /// clash with one that an application already adds.
  void add(const metric_info& info, broker_state value, metric_label first) const {
    add(info, static_cast<std::uint64_t>(value), first);
  }
  void add(const metric_info& info, const summary& value, metric_label first = {}) const {
    pass_on(info, metric_kind::summary, value, first, {});
  }

  /// Labels must be valid UTF-8, so malformed bytes in topic names are replaced. Two names may then get the same label.
  /// Their values are added up, because a series must not appear twice.
  template <class Topics, class Member>
  void per_topic(const metric_info& info, const Topics& topics, Member member) const {
    std::map<std::string, std::uint64_t> sums;
    for (const auto& [name, counts] : topics) sums[protocol::replace_malformed_utf8(name)] += counts.*member;
    for (const auto& [label, sum] : sums) add(info, sum, {"topic", label});
  }
  template <class Brokers, class Member>
  void per_broker(const metric_info& info, const Brokers& brokers, Member member) const {
    for (const auto& [id, broker] : brokers) add(info, broker.*member, {"node_id", std::to_string(id)});
  }
  void per_partition(const metric_info& info, const std::map<topic_partition, std::int64_t>& values) const {
    std::set<topic_partition> listed;
    for (const auto& [where, value] : values) {
      const std::string label = protocol::replace_malformed_utf8(where.topic);
      if (value < 0 || !listed.insert({label, where.partition}).second) continue;
      add(info, static_cast<std::uint64_t>(value), {"topic", label}, {"partition", std::to_string(where.partition)});
    }
  }

  /// `names` has the metric names for connections created, closed and failed, and for failed logins, in this order.
  void connections(const connection_counts& counts, const std::array<std::string_view, 4>& names) const {
    add({names[0], "{connection}", "Connections that became usable."}, counts.created);
    add({names[1], "{connection}", "Usable connections that were closed."}, counts.closed);
    add({names[2], "{connection}", "Attempts to connect that failed."}, counts.failed);
    add({names[3], "{login}", "SASL logins and reauthentications that failed."}, counts.logins_failed);
  }
  /// `names` has the metric names for retries, waiting records and dead letters, in this order.
  void failures(const failure_counts& counts, const std::array<std::string_view, 3>& names) const {
    add({names[0], "{retry}", "Retries that were scheduled after a handler had failed."}, counts.retries);
    add({names[1], in_records, "Failed records that wait for their retry or their dead letter."}, counts.waiting);
    add({names[2], in_records, "Dead letters that were written."}, counts.dead_letters);
  }
  void io_thread(std::string_view name, std::uint64_t microseconds) const {
    add({name, in_seconds, "The CPU time of the client's IO thread.", microseconds_per_second}, microseconds);
  }

 private:
  void pass_on(const metric_info& info, metric_kind kind, const summary& value, metric_label first,
               metric_label second) const {
    const std::array<metric_label, 3> labels{metric_label{"client_id", client_id_}, first, second};
    const std::size_t used = first.name.empty() ? 1 : second.name.empty() ? 2 : 3;
    const auto in_unit = [&](std::uint64_t raw) { return static_cast<double>(raw) / info.divisor; };
    visit_({info.name, info.help, info.unit, kind, std::span(labels).first(used), in_unit(value.sum), value.count,
            in_unit(value.min), in_unit(value.max)});
  }

  std::string_view client_id_;
  const metric_visitor& visit_;
};

constexpr std::string_view throttle_help = "The throttle time that the broker reported for each request.";
constexpr std::string_view connected_help = "Whether there is a connection to the broker.";
constexpr std::string_view throttled_help = "Whether the broker is throttling the client.";
constexpr std::string_view state_help = "The state of the broker: 0 fine, 1 slow, 2 throttled, 3 unreachable.";
}  // namespace

// Each overload of for_each_metric() begins with a metric that every client of its kind has, so that prometheus_writer
// rejects a duplicate client before it has added any of that client's metrics.

void for_each_metric(const producer_metrics& snapshot, const metric_visitor& visit) {
  const metric_lister list(snapshot.client_id, visit);
  list.connections(snapshot.connections,
                   {"kafka_producer_connections_created_total", "kafka_producer_connections_closed_total",
                    "kafka_producer_connections_failed_total", "kafka_producer_logins_failed_total"});

  const auto& topics = snapshot.topics;
  list.per_topic({"kafka_producer_records_delivered_total", in_records, "Records that were delivered."}, topics,
                 &produce_counts::records_delivered);
  list.per_topic({"kafka_producer_records_failed_total", in_records, "Records that failed."}, topics,
                 &produce_counts::records_failed);
  list.per_topic({"kafka_producer_delivered_bytes_total", in_bytes, "The compressed size of delivered batches."},
                 topics, &produce_counts::bytes_delivered);
  list.per_topic({"kafka_producer_batches_delivered_total", in_batches, "Batches that were delivered."}, topics,
                 &produce_counts::batches_delivered);
  list.per_topic({"kafka_producer_retries_total", in_batches, "How many times batches were resent."}, topics,
                 &produce_counts::retries);

  list.add({"kafka_producer_batch_size_bytes", in_bytes, "The compressed size of each batch."}, snapshot.batch_bytes);
  list.add({"kafka_producer_batch_records", in_records, "The number of records in each batch."},
           snapshot.batch_records);
  list.add({"kafka_producer_queue_time_seconds", in_seconds, "The time from a batch's first record until it is sent.",
            microseconds_per_second},
           snapshot.queue_time_us);
  list.add({"kafka_producer_buffer_used_bytes", in_bytes, "The part of buffer.memory that is in use."},
           snapshot.buffer_bytes_used);
  list.add({"kafka_producer_buffer_limit_bytes", in_bytes, "The value of buffer.memory."}, snapshot.buffer_bytes_max);
  list.add({"kafka_producer_records_pending", in_records, "Records that were accepted and have no outcome yet."},
           snapshot.records_pending);
  list.add({"kafka_producer_stalls", "{stall}", "Partitions that make no progress."}, snapshot.stalls.size());

  using broker = producer_metrics::broker;
  const auto& brokers = snapshot.brokers;
  list.per_broker({"kafka_producer_requests_total", in_requests, "Produce requests that have ended."}, brokers,
                  &broker::requests);
  list.per_broker({"kafka_producer_requests_failed_total", in_requests, "Produce requests that failed."}, brokers,
                  &broker::requests_failed);
  list.per_broker({"kafka_producer_sent_bytes_total", in_bytes, "The size of the batches sent, including retries."},
                  brokers, &broker::bytes_sent);
  list.per_broker({"kafka_producer_request_latency_seconds", in_seconds, "The latency of each Produce request.",
                   microseconds_per_second},
                  brokers, &broker::request_latency_us);
  list.per_broker({"kafka_producer_throttle_time_seconds", in_seconds, throttle_help, milliseconds_per_second}, brokers,
                  &broker::throttle_time_ms);
  list.per_broker({"kafka_producer_broker_connected", "", connected_help}, brokers, &broker::connected);
  list.per_broker({"kafka_producer_broker_throttled", "", throttled_help}, brokers, &broker::throttled);
  list.per_broker({"kafka_producer_broker_state", "", state_help}, brokers, &broker::state);
  list.per_broker({"kafka_producer_small_requests_limit", in_requests,
                   "How many requests may now be in flight while their batches could still grow."},
                  brokers, &broker::small_requests_limit);
  list.per_broker({"kafka_producer_in_flight_limit_bytes", in_bytes, "How many bytes may now be in flight."}, brokers,
                  &broker::in_flight_bytes_limit);
  list.io_thread("kafka_producer_io_thread_cpu_seconds_total", snapshot.io_thread_cpu_us);
}

void for_each_metric(const consumer_metrics& snapshot, const metric_visitor& visit) {
  const metric_lister list(snapshot.client_id, visit);
  list.connections(snapshot.connections,
                   {"kafka_consumer_connections_created_total", "kafka_consumer_connections_closed_total",
                    "kafka_consumer_connections_failed_total", "kafka_consumer_logins_failed_total"});

  const auto& topics = snapshot.topics;
  list.per_topic({"kafka_consumer_records_consumed_total", in_records, "Records that polls returned."}, topics,
                 &consume_counts::records);
  list.per_topic({"kafka_consumer_batches_consumed_total", in_batches, "Batches that polls returned."}, topics,
                 &consume_counts::batches);
  list.per_topic({"kafka_consumer_consumed_bytes_total", in_bytes, "The compressed size of the batches polled."},
                 topics, &consume_counts::bytes);
  list.per_partition({"kafka_consumer_lag", "{offset}", "How far the application is from the end of the partition."},
                     snapshot.lag);
  list.per_partition({"kafka_consumer_position", "{offset}", "The offset of the next record that polls return."},
                     snapshot.positions);

  list.add({"kafka_consumer_poll_records", in_records, "The number of records of each poll that returned any."},
           snapshot.poll_records);
  list.add({"kafka_consumer_handling_time_seconds", in_seconds,
            "The time from a poll that returned records until the next poll.", microseconds_per_second},
           snapshot.handling_time_us);
  list.add({"kafka_consumer_prefetch_used_bytes", in_bytes, "The size of the fetched data that waits to be polled."},
           snapshot.prefetch_bytes_used);
  list.add({"kafka_consumer_prefetch_limit_bytes", in_bytes, "The limit for fetched data that waits to be polled."},
           snapshot.prefetch_bytes_max);
  list.add({"kafka_consumer_prefetch_current_limit_bytes", in_bytes,
            "The size of waiting data at which fetching now stops. It continues at half of it."},
           snapshot.prefetch_bytes_limit);
  list.add({"kafka_consumer_records_waiting", in_records, "Fetched records that wait to be polled."},
           snapshot.records_waiting);
  list.add({"kafka_consumer_stalls", "{stall}", "Partitions and groups that make no progress."},
           snapshot.stalls.size());
  list.add({"kafka_consumer_slow_handlers", in_partitions, "Partitions whose records wait for a slow handler."},
           snapshot.slow_handlers.size());
  list.failures(snapshot.failures, {"kafka_consumer_handler_retries_total", "kafka_consumer_failed_records_waiting",
                                    "kafka_consumer_dead_letters_total"});
  list.add(
      {"kafka_consumer_positions_moved_total", "{move}", "How many times the consumer moved a position by itself."},
      snapshot.positions_moved);

  list.add({"kafka_consumer_partitions_assigned", in_partitions, "Partitions that are assigned."},
           snapshot.partitions_assigned);
  list.add({"kafka_consumer_partitions_lost_total", in_partitions, "Partitions lost without being revoked."},
           snapshot.partitions_lost);
  list.add({"kafka_consumer_generations_total", "{generation}", "Generations or epochs that the member has been in."},
           snapshot.generations);
  list.add({"kafka_consumer_rebalance_time_seconds", in_seconds, "The duration of each completed rebalance.",
            microseconds_per_second},
           snapshot.rebalance_time_us);
  list.add({"kafka_consumer_commits_total", "{commit}", "Offset commits, including those that failed."},
           snapshot.commits);
  list.add({"kafka_consumer_commits_failed_total", "{commit}", "Offset commits that failed."}, snapshot.commits_failed);
  list.add({"kafka_consumer_commit_time_seconds", in_seconds, "The duration of each offset commit.",
            microseconds_per_second},
           snapshot.commit_time_us);

  using broker = consumer_metrics::broker;
  const auto& brokers = snapshot.brokers;
  list.per_broker({"kafka_consumer_requests_total", in_requests, "Fetch requests that have ended."}, brokers,
                  &broker::requests);
  list.per_broker({"kafka_consumer_requests_failed_total", in_requests, "Fetch requests that failed."}, brokers,
                  &broker::requests_failed);
  list.per_broker({"kafka_consumer_received_bytes_total", in_bytes, "The compressed size of all batches fetched."},
                  brokers, &broker::bytes_received);
  list.per_broker({"kafka_consumer_request_latency_seconds", in_seconds,
                   "The latency of each Fetch request, including the wait for new records.", microseconds_per_second},
                  brokers, &broker::request_latency_us);
  list.per_broker({"kafka_consumer_throttle_time_seconds", in_seconds, throttle_help, milliseconds_per_second}, brokers,
                  &broker::throttle_time_ms);
  list.per_broker({"kafka_consumer_broker_connected", "", connected_help}, brokers, &broker::connected);
  list.per_broker({"kafka_consumer_broker_throttled", "", throttled_help}, brokers, &broker::throttled);
  list.per_broker({"kafka_consumer_broker_state", "", state_help}, brokers, &broker::state);
  list.per_broker(
      {"kafka_consumer_fetch_limit_bytes", in_bytes, "The most bytes that the last completed fetch asked for."},
      brokers, &broker::fetch_bytes_limit);
  list.io_thread("kafka_consumer_io_thread_cpu_seconds_total", snapshot.io_thread_cpu_us);
}

void for_each_metric(const share_metrics& snapshot, const metric_visitor& visit) {
  const metric_lister list(snapshot.client_id, visit);
  list.add({"kafka_share_consumer_records_acquired_total", in_records, "Records that were acquired."},
           snapshot.acquired);
  list.add({"kafka_share_consumer_records_redelivered_total", in_records, "Acquired records that were redeliveries."},
           snapshot.redelivered);
  list.add({"kafka_share_consumer_records_accepted_total", in_records, "Records that brokers confirmed as accepted."},
           snapshot.accepted);
  list.add({"kafka_share_consumer_records_released_total", in_records, "Records that brokers confirmed as released."},
           snapshot.released);
  list.add({"kafka_share_consumer_records_rejected_total", in_records, "Records that brokers confirmed as rejected."},
           snapshot.rejected);
  list.add({"kafka_share_consumer_acknowledgements_failed_total", in_records, "Records whose acknowledgement failed."},
           snapshot.failed_decisions);
  list.add({"kafka_share_consumer_stalls", "{stall}", "Partitions whose failed records are held back."},
           snapshot.stalls.size());
  list.failures(snapshot.failures,
                {"kafka_share_consumer_handler_retries_total", "kafka_share_consumer_failed_records_waiting",
                 "kafka_share_consumer_dead_letters_total"});
  list.connections(snapshot.connections,
                   {"kafka_share_consumer_connections_created_total", "kafka_share_consumer_connections_closed_total",
                    "kafka_share_consumer_connections_failed_total", "kafka_share_consumer_logins_failed_total"});
  for (const auto& [id, state] : snapshot.broker_states)
    list.add({"kafka_share_consumer_broker_state", "", state_help}, state, {"node_id", std::to_string(id)});
  for (const auto& [id, bytes] : snapshot.fetch_bytes_limits)
    list.add({"kafka_share_consumer_fetch_limit_bytes", in_bytes,
              "The response size that the last completed fetch aimed at."},
             bytes, {"node_id", std::to_string(id)});
  list.io_thread("kafka_share_consumer_io_thread_cpu_seconds_total", snapshot.io_thread_cpu_us);
}

void for_each_metric(const admin_metrics& snapshot, const metric_visitor& visit) {
  metric_lister(snapshot.client_id, visit)
      .connections(snapshot.connections,
                   {"kafka_admin_connections_created_total", "kafka_admin_connections_closed_total",
                    "kafka_admin_connections_failed_total", "kafka_admin_logins_failed_total"});
}

}  // namespace kafka
