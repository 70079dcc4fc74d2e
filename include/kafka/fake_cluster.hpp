// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/api_key.hpp>
#include <kafka/fake_registry.hpp>
#include <kafka/fake_request.hpp>
#include <kafka/fake_security.hpp>
#include <kafka/fake_telemetry.hpp>
#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The options of a fake cluster. Its nodes have the ids 1 to `nodes`.
struct fake_cluster_options {
  std::int32_t nodes = 1;
  /// The port of node 1; node n gets port + n - 1. 0: any free ports.
  std::uint16_t port = 0;
  /// The IP address to listen on and to advertise.
  std::string host = "127.0.0.1";
  /// Supports the requests and versions of this broker: "2.1", "2.8", "3.9", "4.3" or "4.4".
  std::string broker_version = "4.4";
  /// As Kafka's auto.create.topics.enable: a Metadata request that allows it creates the topics that it names.
  bool auto_create_topics = true;
  std::int32_t default_partitions = 1;
  std::int16_t default_replication_factor = 1;
  /// Broker configuration: settings of group coordinators, and replica.selector.class. An empty group does not wait for
  /// more members, unless {"group.initial.rebalance.delay.ms", "3000"} asks for that, which is a broker's default.
  std::map<std::string, std::string> broker_configs = {};
  /// The rack of node n is racks[n - 1]; nodes without an entry have none.
  std::vector<std::string> racks = {};
  /// A larger request closes its connection, as with Kafka's socket.request.max.bytes.
  std::size_t request_bytes_max = 100U << 20U;
  /// Validates every produced record, as brokers do. Off: checks only batch headers and checksums.
  bool check_records = true;
  /// How many requests `requests()` and `registry_requests()` each keep. Older ones are dropped.
  std::size_t recorded_requests_max = 100'000;
  /// The seed for topic ids and other random values. The same seed and the same requests give the same responses.
  std::uint64_t seed = 1;
  /// Whether the listeners use TLS, and which users can authenticate.
  fake_security security = {};
  /// The id that brokers report for the cluster. Empty: the seed decides.
  std::string cluster_id = {};
  /// The round-trip time between clients and nodes, up to one hour. Bytes take half of it in each direction, so
  /// requests in flight overlap as on a real network. A new connection takes one round trip before its first bytes
  /// leave.
  std::chrono::milliseconds delay = {};
  /// Whether `append` compresses its batch as the topic's compression.type says.
  bool compress_appended = false;
  /// Also runs a schema registry with Confluent's REST API, on `host`. It has neither TLS nor logins.
  bool registry = false;
  /// 0: any free port.
  std::uint16_t registry_port = 0;
};

struct fake_topic_options {
  /// -1: the cluster's default.
  std::int16_t replication_factor = -1;
  /// Topic configuration such as {"cleanup.policy", "compact"} or {"message.timestamp.type", "LogAppendTime"}.
  std::map<std::string, std::string> configs = {};
};

/// A record in the fake cluster's log.
struct fake_record {
  std::int64_t offset = -1;
  timestamp_ms timestamp = -1;
  std::optional<std::string> key = {};
  std::optional<std::string> value = {};
  std::vector<std::pair<std::string, std::optional<std::string>>> headers = {};

  friend bool operator==(const fake_record&, const fake_record&) = default;
};

/// The state of a share group in one partition.
struct fake_share_state {
  /// `archived`: rejected, out of attempts, or not a record that consumers receive.
  enum class status : std::uint8_t { available, acquired, acknowledged, archived };
  struct record {
    status now = status::available;
    int attempts = 0;

    friend bool operator==(const record&, const record&) = default;
  };

  /// All records before it are finished. -1: the group has not read the partition.
  std::int64_t start_offset = -1;
  /// From the start offset up to the last record that was ever acquired.
  std::vector<record> records = {};
};

/// A complete Kafka cluster inside this process, for tests. It listens on loopback TCP ports and speaks the wire
/// protocol, so any client can use it. It writes nothing to disk: records stay in memory until the cluster is
/// destroyed, their topic is deleted or its retention.bytes is reached.
///
/// Threads: the cluster has one thread, which serves all nodes. Any thread may call any member function, also inside a
/// control function; each call returns after it has taken effect. Control functions run on the cluster's thread, one at
/// a time. They must not block, and must not wait for another thread that calls this cluster. The destructor stops the
/// thread and closes all connections; it must not run inside a control function.
///
/// Errors: std::system_error if a port cannot be opened. std::invalid_argument for a topic, partition or node that does
/// not exist, for a configuration that a broker would reject, and for TLS in a build without OpenSSL.
class fake_cluster {
 public:
  KAFKA_SAME_CONTAINERS explicit fake_cluster(const fake_cluster_options& options = {});
  fake_cluster(fake_cluster&&) noexcept;
  fake_cluster& operator=(fake_cluster&&) noexcept;
  ~fake_cluster();

  /// `host:port` of every node, separated by commas.
  [[nodiscard]] std::string bootstrap_servers() const;
  /// The node's port, even while the node is stopped.
  [[nodiscard]] std::uint16_t port(std::int32_t node) const;

  // --- TLS and SASL; see fake_security

  /// The CA certificate that clients must trust, as PEM. This function and the next two throw std::invalid_argument if
  /// the listeners do not use TLS.
  [[nodiscard]] std::string ca_pem() const;
  /// A certificate for a client with mutual TLS. Access control sees the client as `User:CN=name`.
  [[nodiscard]] fake_client_certificate make_client_certificate(std::string_view name = "client",
                                                                fake_certificate kind = fake_certificate::valid) const;
  /// Replaces the servers' certificate for new connections.
  void renew_certificate(fake_certificate kind = fake_certificate::valid);
  /// Adds a user, or changes the password of an existing one. Authenticated clients stay authenticated.
  void set_password(std::string_view user, const secret& password);
  /// For this long, the node rejects every SASL authentication and reauthentication as if its credentials were wrong.
  /// Authenticated clients stay authenticated. Node 0: all nodes. Replaces an earlier call, so zero ends the
  /// rejections.
  void reject_logins(std::chrono::milliseconds duration, std::int32_t node = 0);
  /// Applies to later authentications.
  void set_session_lifetime(std::chrono::milliseconds lifetime);
  /// The number of successful authentications so far, including reauthentications.
  [[nodiscard]] std::size_t login_count() const;

  // --- topics and records

  uuid create_topic(std::string_view name, std::int32_t partitions = 1, const fake_topic_options& options = {});
  /// Raises the number of partitions to `count`.
  void add_partitions(std::string_view topic, std::int32_t count);
  void delete_topic(std::string_view name);
  /// The id of a topic. Empty if the topic does not exist.
  [[nodiscard]] std::optional<uuid> topic_id(std::string_view name) const;
  /// Appends records as one batch, without a producer. Ignores their offsets; a timestamp of -1 means now. Returns the
  /// offset of the first record.
  std::int64_t append(std::string_view topic, std::int32_t partition, const std::vector<fake_record>& records);
  /// All records that the partition still has, without control records.
  [[nodiscard]] std::vector<fake_record> records(std::string_view topic, std::int32_t partition) const;
  /// Those of them that a read_committed consumer gets: none of an aborted transaction, and none from the first open
  /// transaction or the high watermark on.
  [[nodiscard]] std::vector<fake_record> committed_records(std::string_view topic, std::int32_t partition) const;
  [[nodiscard]] std::int64_t start_offset(std::string_view topic, std::int32_t partition) const;
  [[nodiscard]] std::int64_t end_offset(std::string_view topic, std::int32_t partition) const;
  /// The offset that a group committed for a partition. Empty if there is none.
  [[nodiscard]] std::optional<std::int64_t> committed_offset(std::string_view group, std::string_view topic,
                                                             std::int32_t partition) const;
  [[nodiscard]] fake_share_state share_state(std::string_view group, std::string_view topic,
                                             std::int32_t partition) const;

  /// Copies the topics and group offsets of `source` to this cluster, for tests of a failover. Each call adds the
  /// records that are new since the last one, except those of open or aborted transactions. The copies get this
  /// cluster's topic ids, leader epochs and offsets. Group offsets are translated, but keep the source's leader epochs,
  /// and replace those that this cluster has. Throws std::invalid_argument if the two have the same cluster id, which
  /// by default follows from the seed. Must not be called inside a control function.
  void mirror_from(const fake_cluster& source);

  // --- client telemetry (KIP-714)

  /// Sets the metrics subscription of all clients. Until the first call, the nodes do not list the telemetry APIs, like
  /// brokers without a telemetry plugin; clients notice that change only when they open a connection. Requires
  /// broker_version 3.9 or later.
  void subscribe_to_telemetry(const fake_telemetry_subscription& subscription = {});
  /// The pushes that the nodes have accepted or rejected, oldest first; at most recorded_requests_max.
  [[nodiscard]] std::vector<fake_telemetry_push> telemetry_pushes() const;

  // --- intercepting requests

  using control_function = std::function<fake_verdict(fake_request&)>;
  using control_id = std::uint64_t;
  /// For `times` in `control`: no limit.
  static constexpr std::size_t always = SIZE_MAX;
  /// Calls `function` for each request of this API before the request is handled. The functions are called in the order
  /// in which they were added; the first one that does not return pass() decides. A function is removed after `times`
  /// decisions.
  control_id control(api_key key, control_function function, std::size_t times = always);
  /// Removes a control function. Does nothing if it was already removed.
  void remove_control(control_id id);
  void remove_all_controls();

  /// All requests received since the start or the last clear_requests(), oldest first.
  [[nodiscard]] std::vector<recorded_request> requests() const;
  /// Also clears registry_requests().
  void clear_requests();

  // --- the schema registry; these throw std::invalid_argument without fake_cluster_options::registry

  /// The value for `schema.registry.url`, such as `http://127.0.0.1:40123`.
  [[nodiscard]] std::string registry_url() const;
  /// Adds a version to the subject, unless it has this schema, and returns the schema's id. `type` is AVRO, JSON or
  /// PROTOBUF. Throws std::invalid_argument if the schema is invalid or incompatible.
  std::int32_t register_schema(std::string_view subject, std::string_view schema, std::string_view type = "AVRO",
                               const std::vector<fake_schema_reference>& references = {});
  /// Sets the compatibility level of a subject, or else of all that have none: NONE, or BACKWARD (the default), FORWARD
  /// or FULL, each also with _TRANSITIVE. Only Avro schemas are compared.
  void set_compatibility(std::string_view level, std::string_view subject = {});
  using registry_control_function = std::function<fake_registry_verdict(const fake_registry_request&)>;
  /// Like `control`, for the requests to the registry. remove_control and remove_all_controls apply to both.
  control_id control_registry(registry_control_function function, std::size_t times = always);
  /// Like `requests`.
  [[nodiscard]] std::vector<fake_registry_request> registry_requests() const;

  // --- stopping brokers, moving leaders and replicas

  /// Closes the node's connections and refuses new ones. For each partition it led, an in-sync replica becomes leader
  /// with a higher epoch; if there is none, the partition has no leader.
  void stop_node(std::int32_t node);
  /// Starts a stopped node. It begins as a follower, except for partitions that have no leader.
  void start_node(std::int32_t node);
  [[nodiscard]] bool is_running(std::int32_t node) const;
  void drop_connections(std::int32_t node);
  /// Whether Metadata lists the node. Clients cannot find an unlisted node, nor the partitions and groups it is
  /// responsible for.
  void set_listed(std::int32_t node, bool listed = true);
  /// Changes the address that Metadata reports for the node. The node still listens on its old address.
  void set_advertised_address(std::int32_t node, std::string_view host, std::int32_t port);

  [[nodiscard]] std::int32_t leader(std::string_view topic, std::int32_t partition) const;
  [[nodiscard]] std::int32_t leader_epoch(std::string_view topic, std::int32_t partition) const;
  /// Makes `node` the leader, with the next epoch; if it was not a replica, it becomes one. For `metadata_lag`, all
  /// other nodes still report the old leader in Metadata. The old leader rejects requests at once.
  void move_leader(std::string_view topic, std::int32_t partition, std::int32_t node,
                   std::chrono::milliseconds metadata_lag = std::chrono::milliseconds(0));
  void set_leader_epoch(std::string_view topic, std::int32_t partition, std::int32_t epoch);
  /// Makes these replicas, and the leader, the in-sync replicas. Requests no longer wait for replicas that were
  /// removed.
  void set_in_sync(std::string_view topic, std::int32_t partition, const std::vector<std::int32_t>& nodes);
  /// Makes these nodes (at least one) the replicas, as at the end of a reassignment. If the leader is not among them,
  /// the first running one becomes leader, with the next epoch.
  void set_replicas(std::string_view topic, std::int32_t partition, const std::vector<std::int32_t>& nodes);
  /// While held, the high watermark does not move, as if the followers had stopped replicating: consumers do not get
  /// newly appended records, and Produce requests with acks=all wait.
  void hold_replication(std::string_view topic, std::int32_t partition, bool held = true);

  /// Makes `node` the leader although its log ends at `end_offset`, as an unclean election does. Records from there on
  /// are lost, and the next leader epoch starts there (KIP-320).
  void elect_uncleanly(std::string_view topic, std::int32_t partition, std::int32_t node, std::int64_t end_offset);
  /// Makes a follower's log end at `end_offset`, as if it had stopped replicating. -1: it has all records again.
  /// Consumers read from followers in their rack if broker_configs contains {"replica.selector.class",
  /// "org.apache.kafka.common.replica.RackAwareReplicaSelector"} and `racks` sets the nodes' racks (KIP-392).
  void set_follower_end(std::string_view topic, std::int32_t partition, std::int32_t node, std::int64_t end_offset);
  /// Lets a follower lose its log, as with a new disk, and copy it again up to `end_offset`. It is not in sync
  /// meanwhile, so the leader does not recommend it. To a consumer that is further, it reports a diverging epoch or
  /// OFFSET_OUT_OF_RANGE, as Kafka does. Call it again to let the follower advance; with -1, it has caught up. Throws
  /// std::invalid_argument if the node is not a follower of the partition.
  void rebuild_follower(std::string_view topic, std::int32_t partition, std::int32_t node, std::int64_t end_offset);
  /// Deletes the records below `offset`, as DeleteRecords and retention do.
  void delete_records_before(std::string_view topic, std::int32_t partition, std::int64_t offset);
  /// Compacts the partition now, except for its newest batch, whatever the topic's cleanup.policy is. The last record
  /// of each key stays. A tombstone is removed by the first compaction that runs delete.retention.ms or more after the
  /// compaction that first found it. Open transactions and everything after them stay unchanged. Topics with
  /// cleanup.policy=compact are also compacted automatically as they grow, except for their newest segment.
  void compact(std::string_view topic, std::int32_t partition);

  /// How long after EndTxn the transaction markers are written. Until then the producer gets CONCURRENT_TRANSACTIONS.
  void set_marker_delay(std::chrono::milliseconds delay);
  /// Makes `node` the coordinator of this group or transactional id. Requests waiting at the old coordinator get an
  /// error. The new coordinator knows the group after `loading`; until then it responds with
  /// COORDINATOR_LOAD_IN_PROGRESS.
  void set_coordinator(std::string_view key, std::int32_t node,
                       std::chrono::milliseconds loading = std::chrono::milliseconds(0));

  /// From now on, advertises at most this version of the API and rejects higher ones (node 0: on all nodes). -1 makes
  /// the API unknown.
  void cap_version(api_key key, std::int16_t max, std::int32_t node = 0);
  /// Responds to requests of this API with this throttle time, then reads nothing from the connection until that time
  /// has passed (KIP-219). Zero turns throttling off.
  void throttle(api_key key, std::chrono::milliseconds duration);

  // --- slow brokers and slow links

  /// From now on, the node (0: every node) takes this long for each request of this API, before control functions see
  /// it. Later requests of the same connection wait meanwhile; other connections do not. Zero turns it off. Throws
  /// std::invalid_argument for a time that is negative or above one hour.
  void set_service_time(api_key key, std::chrono::milliseconds time, std::int32_t node = 0);
  /// Limits the bytes per second in each direction, also for open connections. With node 0, all connections to all
  /// nodes share one link of this bandwidth. Any other node gets a link of its own instead, which its connections
  /// share. Zero removes the limit that was set for the same `node`.
  void set_bandwidth(std::size_t bytes_per_second, std::int32_t node = 0);
  /// From now on, each response of the node (0: every node) arrives later, by a random time from `least` to `most`,
  /// but in order. The node handles the next requests meanwhile, so they overlap. Zero turns it off. Throws
  /// std::invalid_argument unless 0 <= least <= most <= one hour.
  void set_latency(std::chrono::milliseconds least, std::chrono::milliseconds most, std::int32_t node = 0);
  /// The same for the responses of one API, in addition. With api_key::produce, this is a broker that works on all
  /// requests at once and responds after an upload to object storage.
  void set_latency(api_key key, std::chrono::milliseconds least, std::chrono::milliseconds most, std::int32_t node = 0);

 private:
  struct impl;
  std::unique_ptr<impl> impl_;
};

}  // namespace kafka
KAFKA_END_EXPORTS
