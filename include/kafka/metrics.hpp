// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/api_key.hpp>
#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// Count, sum, minimum and maximum of a measured value. Each member of this type documents its unit.
struct summary {
  std::uint64_t count = 0;
  std::uint64_t sum = 0;
  std::uint64_t min = 0;
  std::uint64_t max = 0;

  [[nodiscard]] double mean() const noexcept {
    return count == 0 ? 0.0 : static_cast<double>(sum) / static_cast<double>(count);
  }
  void add(std::uint64_t value) noexcept {
    if (count == 0 || value < min) min = value;
    if (value > max) max = value;
    sum += value;
    ++count;
  }
};

/// A partition or group that has made no progress for a second or more, although there may be records to read or to
/// write, or a group to join. After ten seconds a consumer also reports it as an error. A partition counts at once
/// if failure_policy::letter_allowance holds back one of its records.
struct stall {
  /// Without a topic: the group of the consumer.
  topic_partition partition;
  std::chrono::milliseconds lasts{};
  /// The last response, with its broker and request, or the response that is missing.
  error last_error;
};

/// How a broker serves this client now.
enum class broker_state : std::uint8_t {
  /// No response is overdue.
  fine,
  /// It can be reached, but it responds late, or the link to it is slow.
  slow,
  /// It makes the client wait, because a quota was exceeded.
  throttled,
  /// Connections to it fail, or it has stopped responding.
  unreachable
};

/// Counters of a client's connections to brokers and bootstrap servers since it was created.
struct connection_counts {
  /// Connections that became usable, after the TLS handshake and the login.
  std::uint64_t created = 0;
  /// How many of those have been closed, by either side.
  std::uint64_t closed = 0;
  /// Attempts to connect that failed before the connection was usable.
  std::uint64_t failed = 0;
  /// SASL logins and reauthentications that failed. A failed login also counts as a failed attempt to connect.
  std::uint64_t logins_failed = 0;
};

/// Counters of a producer since it was created, for one topic or for all.
struct produce_counts {
  std::uint64_t records_delivered = 0;
  std::uint64_t records_failed = 0;
  /// Bytes of delivered batches as sent: compressed, with batch headers.
  std::uint64_t bytes_delivered = 0;
  std::uint64_t batches_delivered = 0;
  /// How many times batches were resent.
  std::uint64_t retries = 0;
};

/// A snapshot. Taking it does not slow down the sending threads.
struct producer_metrics {
  produce_counts total;
  std::map<std::string, produce_counts, std::less<>> topics;
  /// Bytes of each batch when it was first sent.
  summary batch_bytes;
  /// Number of records in each batch when it was first sent.
  summary batch_records;
  /// Microseconds from a batch's first record until the batch was first sent.
  summary queue_time_us;

  struct broker {
    std::uint64_t requests = 0;
    std::uint64_t requests_failed = 0;
    std::uint64_t bytes_sent = 0;
    /// Microseconds from submitting a request until its response.
    summary request_latency_us;
    /// Milliseconds for which the broker has throttled this client because a quota was exceeded.
    std::uint64_t throttle_ms = 0;
    /// Whether there is a connection now.
    bool connected = false;
    /// Whether the broker is throttling the client now.
    bool throttled = false;
    /// Why the last connection failed. No error once a new one has succeeded.
    error last_error = {};
    /// The throttle time of each request in milliseconds, including those that were not throttled.
    summary throttle_time_ms = {};
    broker_state state = broker_state::fine;
    /// The limits of flow control after the last response: how many requests may be in flight while their batches
    /// could still grow, and how many bytes in all requests. They fall if the broker or the link is slow.
    std::uint64_t small_requests_limit = 0;
    std::uint64_t in_flight_bytes_limit = 0;
  };
  /// By node id.
  std::map<std::int32_t, broker> brokers;

  /// Current use and limit of buffer_memory, in bytes.
  std::uint64_t buffer_bytes_used = 0;
  std::uint64_t buffer_bytes_max = 0;
  /// Records that were accepted and have no outcome yet.
  std::uint64_t records_pending = 0;
  /// The partitions whose records are stalled now.
  std::vector<stall> stalls = {};

  connection_counts connections = {};
  std::string client_id = {};
  /// Empty until a broker has reported it.
  std::string cluster_id = {};
  /// The CPU time of the client's IO thread. If it grows by nearly a second per second, that thread limits the
  /// throughput. 0 for an asynchronous client, which has no such thread.
  std::uint64_t io_thread_cpu_us = 0;
};

/// What the polls of a consumer have returned since it was created, for one topic or for all.
struct consume_counts {
  std::uint64_t records = 0;
  /// The batches that contained these records, and their bytes as fetched: compressed, with batch headers.
  std::uint64_t batches = 0;
  std::uint64_t bytes = 0;
};

/// What consumer_config::on_failure has done.
struct failure_counts {
  /// Retries that were scheduled.
  std::uint64_t retries = 0;
  /// Records that wait for their retry, or for the acknowledgement of their dead letter, now.
  std::uint64_t waiting = 0;
  /// Dead letters that were acknowledged.
  std::uint64_t dead_letters = 0;
};

/// A snapshot. Any thread may take it.
struct consumer_metrics {
  consume_counts total;
  std::map<std::string, consume_counts, std::less<>> topics;
  /// Number of records of each poll that returned any.
  summary poll_records;
  /// Microseconds from such a poll until the next one. max_poll_interval limits this time.
  summary handling_time_us;

  /// Counts everything fetched, including prefetched records, and records dropped because the position changed.
  struct broker {
    std::uint64_t requests = 0;
    std::uint64_t requests_failed = 0;
    std::uint64_t bytes_received = 0;
    /// Microseconds from submitting a request until its response. A broker without new records delays its response by
    /// up to fetch_wait_max.
    summary request_latency_us;
    /// Milliseconds for which the broker has throttled this client because a quota was exceeded.
    std::uint64_t throttle_ms = 0;
    /// Whether there is a connection now.
    bool connected = false;
    /// Whether the broker is throttling the client now.
    bool throttled = false;
    /// Why the last connection failed. No error once a new one has succeeded.
    error last_error = {};
    /// The throttle time of each request in milliseconds, including those that were not throttled.
    summary throttle_time_ms = {};
    broker_state state = broker_state::fine;
    /// The most bytes that the last completed fetch asked for. At most fetch_bytes_max.
    std::uint64_t fetch_bytes_limit = 0;
  };
  /// By node id.
  std::map<std::int32_t, broker> brokers;

  /// How far the polls are behind the end of each assigned partition, in offsets, where known. See consumer::lag_of.
  /// While a loop runs, such as run_parallel, it counts from the first record that the handler has not finished.
  std::map<topic_partition, std::int64_t> lag;

  /// Current use and limit of prefetch_bytes_max, in bytes.
  std::uint64_t prefetch_bytes_used = 0;
  std::uint64_t prefetch_bytes_max = 0;

  /// How many generations (or member epochs) of the group this member has been in. Each rebalance adds one.
  std::uint64_t generations = 0;
  /// Partitions lost without notice; see rebalance_listener::on_lost.
  std::uint64_t partitions_lost = 0;
  /// Successful and failed commits, both automatic ones and those of the application.
  std::uint64_t commits = 0;
  std::uint64_t commits_failed = 0;
  /// Microseconds from requesting a commit until its result.
  summary commit_time_us;

  /// The offset of the next record that polls return, by assigned partition, where known. See consumer::position_of.
  std::map<topic_partition, std::int64_t> positions = {};
  /// The member id of this consumer; empty outside a group.
  std::string member_id = {};
  /// Records that were fetched and wait for polls.
  std::uint64_t records_waiting = 0;
  /// The current stalls. Partitions that are paused or read up to their end are not stalled. While a loop runs, a
  /// handler that has not returned for max_poll_interval is a stall too, with the error timed_out. It is not logged.
  std::vector<stall> stalls = {};

  connection_counts connections = {};
  std::string client_id = {};
  /// Empty until a broker has reported it.
  std::string cluster_id = {};
  /// Microseconds of each completed rebalance, from when this member begins to join or to give up partitions until it
  /// is in the new generation. With group_protocol::consumer, a rebalance that revokes nothing takes no time.
  summary rebalance_time_us = {};
  /// The number of partitions that are assigned now.
  std::uint64_t partitions_assigned = 0;
  /// How many times the consumer has moved a position by itself; see consumer_config::on_position_moved.
  std::uint64_t positions_moved = 0;
  /// While a loop runs: the partitions whose records wait for a handler that has not returned for a second.
  std::vector<stall> slow_handlers = {};
  /// Fetching stops when prefetch_bytes_used reaches this, and continues at half of it. It grows up to
  /// prefetch_bytes_max if polls run out of records.
  std::uint64_t prefetch_bytes_limit = 0;
  /// See producer_metrics::io_thread_cpu_us.
  std::uint64_t io_thread_cpu_us = 0;
  failure_counts failures = {};
};

/// A snapshot of an admin client. Any thread may take it.
struct admin_metrics {
  connection_counts connections = {};
  std::string client_id = {};
};

/// A completed batch, for producer_config::observer. Borrows; valid during the call.
struct produce_observation {
  std::string_view topic = {};
  std::int32_t partition = -1;
  /// The last broker that the batch was sent to; -1 if there was none.
  std::int32_t node_id = -1;
  std::int64_t base_offset = -1;
  std::uint32_t records = 0;
  std::uint64_t bytes = 0;
  /// How many times the batch was sent.
  std::uint32_t attempts = 0;
  /// queue_time: from the batch's first record until the batch was first sent. delivery_time: from then until now.
  std::chrono::microseconds queue_time{};
  std::chrono::microseconds delivery_time{};
  /// Null if the batch was delivered.
  const error* failure = nullptr;
};

/// Called once for each batch, where the client does its IO (see producer). Must not block and must not throw.
using produce_observer = std::function<void(const produce_observation& batch)>;

/// The broker that a record or a request was sent to. Borrows.
struct broker_address {
  /// -1 for a bootstrap server.
  std::int32_t node_id = -1;
  /// As the broker advertises it, or as in bootstrap_servers.
  std::string_view host = {};
  std::int32_t port = 0;
  /// Empty until a broker has reported it, and for admin clients; see admin::describe_cluster.
  std::string_view cluster_id = {};
};

/// A request that has ended, for connection_config::on_request. Borrows; valid during the call.
struct request_observation {
  api_key api{};
  std::int16_t version = 0;
  broker_address broker = {};
  /// The sizes of the request and of the response, without their headers.
  std::uint64_t request_bytes = 0;
  std::uint64_t response_bytes = 0;
  /// From when the request was queued on its connection until it ended.
  std::chrono::microseconds duration{};
  /// Why no valid response arrived. Null if one did, whatever error codes it has, or if none was expected (acks::none).
  const error* failure = nullptr;
};

/// Called once for each request that was given to a connection, where the client does its IO (see producer). Each retry
/// is a new request. The requests that set up a connection, such as ApiVersions and those of SASL, are not reported.
/// Requests in flight when the client closes fail with client_errc::closed; the destructor of an asynchronous client
/// stops the calls instead. Must not block. An exception is logged.
using request_observer = std::function<void(const request_observation& request)>;

}  // namespace kafka
KAFKA_END_EXPORTS
