// SPDX-License-Identifier: Apache-2.0
// Configuration: plain structs whose members carry their defaults. The defaults are those of Kafka's own Java
// client 4.x except where a comment says otherwise. docs/configuration.md lists every member with its Java key and its
// range.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/assignor.hpp>
#include <kafka/error.hpp>
#include <kafka/failure_policy.hpp>
#include <kafka/language.hpp>
#include <kafka/log.hpp>
#include <kafka/metrics.hpp>
#include <kafka/partitioner.hpp>
#include <kafka/security.hpp>
#include <kafka/send_hook.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// What the client does when it can reach none of the brokers in its metadata: go back to the bootstrap servers
/// (`rebootstrap`), or keep trying those brokers (`none`) (KIP-899).
enum class metadata_recovery : std::uint8_t { rebootstrap, none };

/// The addresses of brokers to which the client connects: all, or only those of IPv4 or IPv6.
enum class address_family : std::uint8_t { any, v4, v6 };

/// Runs a function, at once or later, for example on a thread pool. Several threads call it, including the client's IO
/// thread, so it must not block. The function may run after the client was destroyed. To use a Boost.Asio executor,
/// write `[executor](std::function<void()> work) { boost::asio::post(executor, std::move(work)); }`.
using work_executor = std::function<void(std::function<void()> work)>;

/// Called by a new thread of a client, to set its name, priority or CPU affinity. `purpose` is `io`, `lookup` (of a
/// host name; such a thread ends with its result), `kerberos` (likewise, for a ticket), `worker` (of
/// consumer::run_parallel) or `compression` (such a thread also serves other clients). Several threads may call it at
/// once, also after the client was destroyed. Must not throw.
using thread_start_handler = std::function<void(std::string_view purpose)>;

/// How the client connects to brokers. The same for every kind of client.
struct connection_config {
  /// The longest time from queueing a request until its response. Each 32 KiB of a message in transit restarts it.
  std::chrono::milliseconds request_timeout = std::chrono::seconds(30);
  /// connect_timeout limits one attempt to connect, without the DNS lookup, and then the wait for the first response.
  /// Repeated failures lengthen the timeout up to connect_timeout_max (KIP-601).
  std::chrono::milliseconds connect_timeout = std::chrono::seconds(10);
  std::chrono::milliseconds connect_timeout_max = std::chrono::seconds(30);
  /// The wait before the client reconnects to a broker. Each failure doubles it, up to the maximum, with 20 % jitter
  /// (KIP-144).
  std::chrono::milliseconds reconnect_backoff = std::chrono::milliseconds(50);
  std::chrono::milliseconds reconnect_backoff_max = std::chrono::seconds(1);
  /// The wait before the client resends a request after a retriable error. Each failure doubles it in the same way
  /// (KIP-580).
  std::chrono::milliseconds retry_backoff = std::chrono::milliseconds(100);
  std::chrono::milliseconds retry_backoff_max = std::chrono::seconds(1);
  /// The client closes a connection that has been idle for this long. The default is less than the brokers' ten
  /// minutes, so that the client closes idle connections before a broker does. With the default, connections to Azure
  /// Event Hubs are closed after three minutes, because Azure drops them after four.
  std::chrono::milliseconds connections_max_idle = std::chrono::minutes(9);
  /// The client refreshes metadata that is older than this, even if nothing needs it.
  std::chrono::milliseconds metadata_max_age = std::chrono::minutes(5);
  /// The largest response the client accepts, in bytes. It must have room for fetch_bytes_max and one oversize batch.
  std::size_t response_bytes_max = 100U << 20U;
  /// TLS and SASL.
  security_config security = {};
  /// Socket buffer sizes, in bytes. With -1 or 0 the operating system sizes the buffers and adjusts them as needed.
  std::int32_t send_buffer_bytes = -1;
  std::int32_t receive_buffer_bytes = -1;
  kafka::metadata_recovery metadata_recovery = kafka::metadata_recovery::rebootstrap;
  /// Only with `rebootstrap`: after failing to get metadata for this long, the client goes back to the bootstrap
  /// servers (KIP-1102).
  std::chrono::milliseconds rebootstrap_trigger = std::chrono::minutes(5);
  /// Keeps requests from a different broker that reuses an address. Since Kafka 4.4, brokers check the cluster id and
  /// node id that the client expects (KIP-1242). With older ones, the client checks the cluster id.
  bool check_cluster = true;
  /// Calls fail at once with resolve_failed when no name in bootstrap_servers could be resolved for this long and no
  /// broker was ever reached (KIP-909). 0: each call waits until its own timeout.
  std::chrono::milliseconds bootstrap_resolve_timeout = std::chrono::milliseconds(0);
  /// Called first by each thread that the client starts.
  thread_start_handler on_thread_start = {};
  /// If no broker was ever reached, calls fail at once, with the reason, when every bootstrap server has failed and at
  /// least this long has passed since the first attempt. A temporary DNS failure does not count. Intended for
  /// interactive applications. 0: each call waits until its own timeout.
  std::chrono::milliseconds bootstrap_connect_timeout = std::chrono::milliseconds(0);
  kafka::address_family address_family = kafka::address_family::any;
  /// For brokers that are not reachable at their advertised addresses: comma-separated `ADVERTISED=REACHABLE`, such as
  /// `kafka:9092=localhost:19092`. Each side is `host:port` or `host`. Also applies to bootstrap servers. TLS and SASL
  /// still use the advertised name. See docs/tunnels.md.
  std::string address_map = {};
  /// The `host:port` of a SOCKS5 proxy for all connections to brokers. The proxy resolves their names, and
  /// connect_timeout includes its handshake. Token requests do not use it. Empty: no proxy.
  std::string socks5_proxy = {};
  /// The credentials for socks5_proxy, if it requires them. SOCKS5 sends them unencrypted.
  std::string socks5_username = {};
  secret socks5_password = {};
  /// Called when a request ends, for metrics and traces.
  request_observer on_request = {};
  /// Pushes the client metrics that the cluster subscribes to, over a separate connection (KIP-714). Has no effect
  /// unless the brokers have a client telemetry plugin.
  bool push_metrics = true;
  /// Whether to replace each bootstrap server with the canonical host names of its addresses when the client starts
  /// (KIP-235). Kerberos needs this if a bootstrap server is a DNS alias for several brokers. Ignored with
  /// socks5_proxy.
  bool canonical_bootstrap_servers = false;
  /// For a server that advertises a version which it cannot parse: the highest version to use, as comma-separated
  /// `API=VERSION`, such as `Fetch=12,Produce=9`. The names are those of Kafka's protocol guide.
  std::string api_versions_max = {};
};

/// Idempotence needs acks::all and at most five requests in flight. With any other configuration, `on` is an error,
/// while `automatic` (the default, as in Java) turns idempotence off; a retry may then write records twice or out of
/// order.
enum class idempotence : std::uint8_t { automatic, on, off };

class delivery_batch;
/// Called once for each batch that contains a record sent without its own callback. Runs where the client does its IO
/// (see producer). Must not block and must not throw.
using delivery_batch_handler = std::function<void(const delivery_batch& batch)>;

/// Configuration of kafka::producer.
struct producer_config {
  /// Comma-separated `host:port`. At least one must be reachable at the start.
  std::string bootstrap_servers = {};
  /// Sent with every request. Brokers use it in logs and for quotas.
  std::string client_id = "asio-kafka";
  connection_config connection = {};
  /// Which replicas must have a record before it counts as delivered.
  kafka::acks acks = kafka::acks::all;
  /// How long a batch waits for more records. 0 sends whatever is there at once.
  std::chrono::milliseconds linger = std::chrono::milliseconds(5);
  /// A batch is closed when it reaches this size, in bytes before compression. This does not limit records: a larger
  /// record gets a batch of its own, up to request_bytes_max. The default is larger than Java's 16 KiB because small
  /// batches cost more system calls.
  std::size_t batch_bytes_max = 1'000'000;
  /// The most bytes of records that may be queued or in flight. Beyond that, sending blocks for at most max_block.
  std::size_t buffer_memory = 32U << 20U;
  /// The longest time a call may block while it waits for metadata or for buffer space.
  std::chrono::milliseconds max_block = std::chrono::seconds(60);
  /// A record that is not acknowledged this long after it was sent fails, with its last error as the cause. It may
  /// get a little longer, because it times out together with the later records of its batch.
  std::chrono::milliseconds delivery_timeout = std::chrono::seconds(120);
  /// Whether brokers discard duplicates, so that a retry never writes a record twice or out of order (KIP-98).
  kafka::idempotence idempotence = kafka::idempotence::automatic;
  /// The most requests in flight that contain batches of the same partition. 1 keeps records in order even without
  /// idempotence.
  std::int32_t in_flight_max = 5;
  /// The most times a batch is resent; attempts to connect do not count. Normally delivery_timeout ends the retries
  /// first.
  std::int32_t retries = 2'147'483'647;
  /// Identifies this producer for transactions. A later producer with the same id fences this one (KIP-98). Empty: no
  /// transactions.
  std::string transactional_id = {};
  /// The transaction coordinator aborts a transaction that takes longer than this.
  std::chrono::milliseconds transaction_timeout = std::chrono::seconds(60);
  kafka::partitioning partitioner = kafka::partitioning::murmur2_uniform;
  /// Sends fewer batches without a key to partitions whose brokers are slow (KIP-794). Off: all partitions get the same
  /// share.
  bool adaptive_partitioning = true;
  /// If set, chooses partitions instead of `partitioner`.
  partition_function custom_partitioner = {};
  kafka::compression compression = kafka::compression::none;
  /// For gzip (0 to 9), lz4 (0 to 12) and zstd (-131072 to 22), as in librdkafka. Unset or -1: the codec's own default.
  std::optional<int> compression_level = {};
  /// Whether the broker may create an unknown topic. The broker's auto.create.topics.enable must allow it too.
  bool allow_auto_create_topics = true;
  /// The client stops refreshing the metadata of a topic after sending nothing to it for this long. The next record for
  /// that topic waits for a metadata lookup.
  std::chrono::milliseconds metadata_max_idle = std::chrono::minutes(5);
  /// Reports the outcome of whole batches; see delivery_batch. Without this handler, flush returns the first failure of
  /// records sent without a callback.
  delivery_batch_handler on_delivery = {};
  /// Called for every completed batch, for metrics.
  produce_observer observer = {};
  log_handler log = {};
  /// The largest record, in bytes before compression. A larger one is rejected at once. If set, this also limits each
  /// request. Unset: the limit for a record is 1 MiB as in Java, or batch_bytes_max if that is larger, and a request
  /// holds up to 4 MiB. With Azure Event Hubs the unset limit is 1,000,000 bytes for records and requests, because
  /// Event Hubs closes a connection that receives a request of more than 1,046,528 bytes.
  std::optional<std::int32_t> request_bytes_max = {};
  /// The rack of this producer, named as in the brokers' `broker.rack`.
  std::string client_rack = {};
  /// Sends records without a key to partitions whose leader is in client_rack, as long as there are any (KIP-1123). Run
  /// producers in every rack; otherwise the partitions of the other racks get fewer records.
  bool rack_aware_partitioning = false;
  /// Distributes records with a key like records without one.
  bool ignore_keys = false;
  /// Java's compression levels for single codecs. compression_level takes precedence.
  std::optional<std::int32_t> gzip_level = {};
  std::optional<std::int32_t> lz4_level = {};
  std::optional<std::int32_t> zstd_level = {};
  /// With transactional_id: the producer's first call decides. After init_transactions it uses transactions; after a
  /// send it works without them. load_properties sets this for an id that is meant for a framework's own producers,
  /// such as Spring's transaction-id-prefix.
  bool transactions_optional = false;
  /// Called for every record that is sent, for traces. It may add headers, and can receive the outcome.
  send_hook on_send = {};
  /// The most threads that compress batches at a time, so that neither sends nor the IO thread do. They start under
  /// load, end when idle, and are shared by the clients of the process. -1: one for each processor that the CPU
  /// affinity and the container's quota allow. 0: none. While they have time, they also encrypt large requests for TLS,
  /// even without compression.
  std::int32_t compression_threads = 0;
  /// If set, all batches are compressed on this executor instead. Records keep their order. They time out if it does
  /// not run, so do not block all its threads in calls of the producer.
  work_executor compress_on = {};
};

/// Where a group starts if it has no committed offset, and where a consumer continues if its position is outside the
/// log. `none` reports no_such_offset instead. `automatic` is `earliest` with a group_id, so that a group skips no
/// record, and otherwise `latest`.
enum class offset_reset : std::uint8_t { earliest, latest, none, by_duration, automatic };

/// A value that converts to and from `Value`, and knows whether the application has set it.
template <class Value, Value Default>
class defaulted {
 public:
  constexpr defaulted() noexcept = default;
  constexpr defaulted(Value value) noexcept : value_(value), is_set_(true) {}
  constexpr operator Value() const noexcept { return value_; }
  [[nodiscard]] constexpr bool is_set() const noexcept { return is_set_; }

 private:
  Value value_ = Default;
  bool is_set_ = false;
};

/// Who assigns partitions to the members of a group. `classic`: one of the members, with an assignor of the client.
/// `consumer`: the group coordinator (KIP-848, brokers 4.0 or newer); it moves single partitions while members keep
/// reading the others. `automatic`: the coordinator if the brokers support that, otherwise a member.
enum class group_protocol : std::uint8_t { classic, consumer, automatic };

/// Which records a parallel loop processes one after the other, in the order of their offsets. `key`: those of a
/// partition that have the same key, or no key. `partition`: all records of a partition. `none`: no records.
enum class processing_order : std::uint8_t { key, partition, none };

/// Callbacks for changes of a group member's partitions. They only observe: the library does the assignment. The
/// polling thread calls them, inside poll, keep_alive or run; the asynchronous client calls them on its strand. If one
/// throws, the rebalance continues, and the poll, loop or close that called it fails with the exception. After a failed
/// on_revoked, the consumer makes no last commit of those partitions.
struct rebalance_listener {
  /// Partitions that were assigned; the list may be empty. Their positions are already set, so the callback may call
  /// seek.
  std::function<void(const std::vector<topic_partition>& partitions)> on_assigned = {};
  /// Partitions that are being revoked. Offsets can still be committed inside this callback.
  std::function<void(const std::vector<topic_partition>& partitions)> on_revoked = {};
  /// Partitions that were lost without notice. Other members may already own them, so their offsets can no longer be
  /// committed.
  std::function<void(const std::vector<topic_partition>& partitions)> on_lost = {};
  /// Called in addition to on_lost, with the reason: timed_out if nothing polled for max_poll_interval, otherwise the
  /// coordinator's error (unknown_member_id, illegal_generation, fenced_instance_id, ...).
  std::function<void(const std::vector<topic_partition>& partitions, const error& why)> on_lost_with_reason = {};
};

/// Called when the consumer reaches the end of a partition, with the offset of that end.
using partition_end_handler = std::function<void(const topic_partition& partition, std::int64_t end_offset)>;

/// The consumer has moved the position of a partition by itself, so that records are skipped or read again.
struct position_move {
  topic_partition partition = {};
  /// The offset that was to be read next, and the one at which reading continues. `from` is -1 if it is not known,
  /// as when the group assigns a recreated topic anew.
  std::int64_t from = -1;
  std::int64_t to = -1;
  /// offset_out_of_range if `from` is not in the log, for example because of retention; log_truncated;
  /// topic_recreated; or inconsistent_cluster_id if `from` belongs to a cluster that another one has replaced.
  error cause = {};
};
using position_move_handler = std::function<void(const position_move& move)>;

/// Configuration of kafka::consumer.
struct consumer_config {
  /// Comma-separated `host:port`. At least one must be reachable at the start.
  std::string bootstrap_servers = {};
  std::string client_id = "asio-kafka";
  connection_config connection = {};
  /// The consumer group. Empty: no group; the application assigns partitions itself and no offsets are committed.
  std::string group_id = {};
  /// With `consumer`, the broker sets session_timeout, heartbeat_interval and the assignors. Setting them here is an
  /// error.
  kafka::group_protocol group_protocol = kafka::group_protocol::classic;
  /// The assignor that the coordinator uses with the `consumer` protocol: `uniform` or `range`. Empty: the broker's
  /// default.
  std::string remote_assignor = {};
  /// Makes this consumer a static member (KIP-345): while it restarts, its partitions stay reserved for it, for up to
  /// session_timeout. Must be unique in the group.
  std::string group_instance_id = {};
  /// The rack of this consumer. It fetches from followers in its rack if the brokers support that (KIP-392), and
  /// assignors use it to reduce traffic between racks (KIP-881).
  std::string client_rack = {};
  /// If a member sends no heartbeat for this long, the group assigns its partitions to other members.
  std::chrono::milliseconds session_timeout = std::chrono::seconds(45);
  /// The IO thread sends the heartbeats, whatever the application's thread is doing.
  std::chrono::milliseconds heartbeat_interval = std::chrono::seconds(3);
  /// A member that does not poll for this long leaves the group and reports it.
  std::chrono::milliseconds max_poll_interval = std::chrono::minutes(5);
  /// The assignors, in order of preference: names for make_assignor, separated by commas. All members of a group need
  /// at least one assignor in common.
  std::string assignors = "range,cooperative-sticky";
  /// The application's own assignor. Preferred to `assignors`.
  std::shared_ptr<kafka::assignor> custom_assignor = {};
  rebalance_listener on_rebalance = {};
  /// Each poll marks the records of earlier polls as processed. Their positions are committed every
  /// auto_commit_interval, before partitions are revoked, and on close. Off: polls commit nothing but
  /// commit_first_position. The loops, such as run(), commit in either case.
  bool auto_commit = true;
  std::chrono::milliseconds auto_commit_interval = std::chrono::seconds(5);
  /// Commits the start position if the group has no committed offset. Otherwise a restart with `latest` would skip the
  /// records written in the meantime. The commit follows a poll, and waits for the listener unless the member closes.
  bool commit_first_position = true;
  /// `latest` and `by_duration` apply only to a group's first start in a topic. Partitions and topics that appear later
  /// are read from their beginning. With `latest`, a position outside the log continues at the oldest record too.
  bool new_partitions_from_start = true;
  /// The broker responds to a fetch when it has this many bytes, or after fetch_wait_max.
  std::int32_t fetch_bytes_min = 1;
  std::chrono::milliseconds fetch_wait_max = std::chrono::milliseconds(500);
  /// Limits for one Fetch response and for each partition in it, in bytes. The first batch is always returned whole, so
  /// that a large batch cannot block the consumer.
  std::int32_t fetch_bytes_max = 50 << 20;
  std::int32_t partition_fetch_bytes_max = 1 << 20;
  /// The most fetched bytes that may wait to be polled, over all partitions. Fetching pauses at this limit. Each
  /// response counts in full until polls have returned its last record. What polls returned does not count, but while
  /// the application keeps any of it, the whole response stays in memory; see record_view::retain.
  std::size_t prefetch_bytes_max = 64U << 20U;
  /// The most records that one poll returns. The application must process them within max_poll_interval. A few thousand
  /// are fastest: the views of more no longer fit in the processor's cache.
  std::size_t poll_records_max = 500;
  /// The largest size of one compressed batch after decompression, in bytes.
  std::size_t decompressed_batch_bytes_max = 128U << 20U;
  /// If set, batches are decompressed on this executor, many at a time, while the application processes earlier
  /// records. The order of records and errors does not change. Unset: see compression_threads.
  ///
  /// Decompressed batches that wait count towards prefetch_bytes_max with their full size. When they reach half of that
  /// limit, no further batches are decompressed ahead; poll decompresses the rest. A blocking poll that has nothing
  /// else to return decompresses a batch itself if the executor has not started on it, so it never waits for a busy
  /// executor. An async_poll does wait.
  ///
  /// For a share consumer, the executor helps with each response, which waits only for batches that it has begun.
  work_executor unpack_on = {};
  /// Where to continue when a position is outside the log: its records were deleted, or the offset never existed. Also
  /// where a group starts that has no committed offset.
  kafka::offset_reset offset_reset = kafka::offset_reset::automatic;
  /// For offset_reset::by_duration (KIP-1106): continue at the first record that is not older than this.
  std::chrono::milliseconds offset_reset_duration = std::chrono::milliseconds(0);
  /// The polling thread calls this inside poll when earlier polls have returned everything up to the end of a
  /// partition, as last reported by its leader; in a loop, when the handler has finished all of it. Called once for
  /// each end that is reached. An exception fails that poll or loop.
  partition_end_handler on_partition_end = {};
  /// Whether fetching an unknown topic may create it. The broker's auto.create.topics.enable must allow it too. This
  /// default differs from Java's, which is true.
  bool allow_auto_create_topics = false;
  /// Hides the records of aborted transactions, and waits at an open one until it ends. This default differs from
  /// Java's. A share consumer rejects an explicit `true`, because only its group's setting on the broker decides that.
  defaulted<bool, true> read_committed = {};
  log_handler log = {};
  /// For share consumers: acquire no more records than a poll returns (KIP-1206). Off: brokers complete the last batch,
  /// which is faster, as long as the application keeps up.
  bool exact_records = false;
  /// For share consumers: how long a record that failed on its first attempt stays locked before it is released for the
  /// next one. Each attempt doubles the delay, up to share_retry_backoff_max. 0: failed records are released at once.
  std::chrono::milliseconds share_retry_backoff = std::chrono::seconds(1);
  std::chrono::milliseconds share_retry_backoff_max = std::chrono::seconds(10);
  /// For share consumers: the group's share.delivery.count.limit, at least 2. With 0, the member reads it from the
  /// brokers; if it cannot, every redelivery may be the last. If both are known, the lower one counts. On the last
  /// delivery, the member avoids releasing a record, because the group would skip it permanently.
  std::int32_t share_delivery_count_limit = 0;
  /// Called when the consumer has moved a position by itself, before any record from the new position is returned. Not
  /// for a seek. A first position counts only if it follows a recreation or a failover. Runs where on_partition_end
  /// does. Without this handler, each move is logged as an error.
  position_move_handler on_position_moved = {};
  /// The most threads that decompress batches at a time, before they are polled, and decrypt large responses over TLS;
  /// see producer_config::compression_threads. unpack_on takes precedence.
  std::int32_t compression_threads = 0;
  /// Collects records into larger batches: polls and loops hold back fewer records than this, for at most
  /// poll_wait_max after the first of them has arrived. At most poll_records_max. Not for share consumers.
  std::size_t poll_records_min = 1;
  std::chrono::milliseconds poll_wait_max = std::chrono::milliseconds(500);
  /// The loops commit at most this often. They also commit when they end, at a rebalance or a seek, and before
  /// commit(), committed() or group_metadata(). A longer interval spares the brokers, but a crash repeats more records.
  /// With 0, they commit after each poll, and parallel loops every 100 ms. They also do once a kafka::producer of this
  /// process calls send_offsets for the group while the loop runs.
  std::chrono::milliseconds loop_commit_interval = std::chrono::milliseconds(100);
  /// What stays in order in run_parallel(), and in async_run() with a concurrency.
  kafka::processing_order processing_order = kafka::processing_order::key;
  /// What the loops do when a handler throws: retries and dead letters.
  failure_policy on_failure = {};
  /// How long a loop that is ending waits for its running handlers and for dead letters. It then commits the finished
  /// records and cancels the coroutines, whose records are read again. A thread cannot be cancelled, so a blocking loop
  /// still returns only after its handlers; see loop_handler. Unset: handlers may take as long as they need.
  std::optional<std::chrono::milliseconds> stop_timeout = {};
};

/// Configuration of kafka::admin.
struct admin_config {
  /// Comma-separated `host:port`. At least one must be reachable at the start.
  std::string bootstrap_servers = {};
  std::string client_id = "asio-kafka";
  connection_config connection = {};
  /// The longest time one call may take, including retries.
  std::chrono::milliseconds api_timeout = std::chrono::seconds(60);
  log_handler log = {};
};

}  // namespace kafka
KAFKA_END_EXPORTS
