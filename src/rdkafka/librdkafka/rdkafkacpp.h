// SPDX-License-Identifier: Apache-2.0
// The C++ interface of librdkafka 2.17, served by asio-kafka. Names, values and virtual functions are those that
// programs and their mocks were written for. It is compatible in source only, and compiles as C++11. docs/librdkafka.md
// says what differs.
//
// The caller deletes what a function returns by pointer, unless a comment names another owner. A null Error* means
// success. Timeouts are in milliseconds, and -1 means none. Objects that are passed to the library must come from it.
#ifndef _RDKAFKACPP_H_
#define _RDKAFKACPP_H_

// Programs rely on all of these.
#include <stdint.h>
#include <sys/types.h>

#include <cstdlib>
#include <cstring>
#include <list>
#include <string>
#include <vector>

// As in rdkafka.h, so that the two can be included in either order.
#ifdef __GNUC__
#define RD_EXPORT __attribute__((visibility("default")))
#else
#define RD_EXPORT
#endif
#define RD_KAFKA_VERSION 0x021100ff

extern "C" {
struct rd_kafka_s;
struct rd_kafka_conf_s;
struct rd_kafka_message_s;
struct rd_kafka_topic_s;
struct rd_kafka_topic_conf_s;
}

namespace RdKafka {

class Event;
class Handle;
class Headers;
class KafkaConsumer;
class Message;
class Metadata;
class Producer;
class Queue;
class Topic;
class TopicPartition;

// --- the library

RD_EXPORT int version();
RD_EXPORT std::string version_str();
RD_EXPORT std::string get_debug_contexts();
/// 0 once no client exists, -1 after the timeout.
RD_EXPORT int wait_destroyed(int timeout_ms);
RD_EXPORT void* mem_malloc(size_t size);
RD_EXPORT void mem_free(void* memory);

// --- errors

/// The values of rd_kafka_resp_err_t. Names with two underscores are the client's own errors.
enum ErrorCode {
  ERR__BEGIN = -200,
  ERR__BAD_MSG = -199,
  ERR__BAD_COMPRESSION = -198,
  ERR__DESTROY = -197,
  ERR__FAIL = -196,
  ERR__TRANSPORT = -195,
  ERR__CRIT_SYS_RESOURCE = -194,
  ERR__RESOLVE = -193,
  ERR__MSG_TIMED_OUT = -192,
  ERR__PARTITION_EOF = -191,
  ERR__UNKNOWN_PARTITION = -190,
  ERR__FS = -189,
  ERR__UNKNOWN_TOPIC = -188,
  ERR__ALL_BROKERS_DOWN = -187,
  ERR__INVALID_ARG = -186,
  ERR__TIMED_OUT = -185,
  ERR__QUEUE_FULL = -184,
  ERR__ISR_INSUFF = -183,
  ERR__NODE_UPDATE = -182,
  ERR__SSL = -181,
  ERR__WAIT_COORD = -180,
  ERR__UNKNOWN_GROUP = -179,
  ERR__IN_PROGRESS = -178,
  ERR__PREV_IN_PROGRESS = -177,
  ERR__EXISTING_SUBSCRIPTION = -176,
  ERR__ASSIGN_PARTITIONS = -175,
  ERR__REVOKE_PARTITIONS = -174,
  ERR__CONFLICT = -173,
  ERR__STATE = -172,
  ERR__UNKNOWN_PROTOCOL = -171,
  ERR__NOT_IMPLEMENTED = -170,
  ERR__AUTHENTICATION = -169,
  ERR__NO_OFFSET = -168,
  ERR__OUTDATED = -167,
  ERR__TIMED_OUT_QUEUE = -166,
  ERR__UNSUPPORTED_FEATURE = -165,
  ERR__WAIT_CACHE = -164,
  ERR__INTR = -163,
  ERR__KEY_SERIALIZATION = -162,
  ERR__VALUE_SERIALIZATION = -161,
  ERR__KEY_DESERIALIZATION = -160,
  ERR__VALUE_DESERIALIZATION = -159,
  ERR__PARTIAL = -158,
  ERR__READ_ONLY = -157,
  ERR__NOENT = -156,
  ERR__UNDERFLOW = -155,
  ERR__INVALID_TYPE = -154,
  ERR__RETRY = -153,
  ERR__PURGE_QUEUE = -152,
  ERR__PURGE_INFLIGHT = -151,
  ERR__FATAL = -150,
  ERR__INCONSISTENT = -149,
  ERR__GAPLESS_GUARANTEE = -148,
  ERR__MAX_POLL_EXCEEDED = -147,
  ERR__UNKNOWN_BROKER = -146,
  ERR__NOT_CONFIGURED = -145,
  ERR__FENCED = -144,
  ERR__APPLICATION = -143,
  ERR__ASSIGNMENT_LOST = -142,
  ERR__NOOP = -141,
  ERR__AUTO_OFFSET_RESET = -140,
  ERR__LOG_TRUNCATION = -139,
  ERR__INVALID_DIFFERENT_RECORD = -138,
  ERR__DESTROY_BROKER = -137,
  ERR__END = -100,
  ERR_UNKNOWN = -1,
  ERR_NO_ERROR = 0,
  ERR_OFFSET_OUT_OF_RANGE = 1,
  ERR_INVALID_MSG = 2,
  ERR_UNKNOWN_TOPIC_OR_PART = 3,
  ERR_INVALID_MSG_SIZE = 4,
  ERR_LEADER_NOT_AVAILABLE = 5,
  ERR_NOT_LEADER_FOR_PARTITION = 6,
  ERR_REQUEST_TIMED_OUT = 7,
  ERR_BROKER_NOT_AVAILABLE = 8,
  ERR_REPLICA_NOT_AVAILABLE = 9,
  ERR_MSG_SIZE_TOO_LARGE = 10,
  ERR_STALE_CTRL_EPOCH = 11,
  ERR_OFFSET_METADATA_TOO_LARGE = 12,
  ERR_NETWORK_EXCEPTION = 13,
  ERR_COORDINATOR_LOAD_IN_PROGRESS = 14,
  ERR_COORDINATOR_NOT_AVAILABLE = 15,
  ERR_NOT_COORDINATOR = 16,
  ERR_TOPIC_EXCEPTION = 17,
  ERR_RECORD_LIST_TOO_LARGE = 18,
  ERR_NOT_ENOUGH_REPLICAS = 19,
  ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND = 20,
  ERR_INVALID_REQUIRED_ACKS = 21,
  ERR_ILLEGAL_GENERATION = 22,
  ERR_INCONSISTENT_GROUP_PROTOCOL = 23,
  ERR_INVALID_GROUP_ID = 24,
  ERR_UNKNOWN_MEMBER_ID = 25,
  ERR_INVALID_SESSION_TIMEOUT = 26,
  ERR_REBALANCE_IN_PROGRESS = 27,
  ERR_INVALID_COMMIT_OFFSET_SIZE = 28,
  ERR_TOPIC_AUTHORIZATION_FAILED = 29,
  ERR_GROUP_AUTHORIZATION_FAILED = 30,
  ERR_CLUSTER_AUTHORIZATION_FAILED = 31,
  ERR_INVALID_TIMESTAMP = 32,
  ERR_UNSUPPORTED_SASL_MECHANISM = 33,
  ERR_ILLEGAL_SASL_STATE = 34,
  ERR_UNSUPPORTED_VERSION = 35,
  ERR_TOPIC_ALREADY_EXISTS = 36,
  ERR_INVALID_PARTITIONS = 37,
  ERR_INVALID_REPLICATION_FACTOR = 38,
  ERR_INVALID_REPLICA_ASSIGNMENT = 39,
  ERR_INVALID_CONFIG = 40,
  ERR_NOT_CONTROLLER = 41,
  ERR_INVALID_REQUEST = 42,
  ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT = 43,
  ERR_POLICY_VIOLATION = 44,
  ERR_OUT_OF_ORDER_SEQUENCE_NUMBER = 45,
  ERR_DUPLICATE_SEQUENCE_NUMBER = 46,
  ERR_INVALID_PRODUCER_EPOCH = 47,
  ERR_INVALID_TXN_STATE = 48,
  ERR_INVALID_PRODUCER_ID_MAPPING = 49,
  ERR_INVALID_TRANSACTION_TIMEOUT = 50,
  ERR_CONCURRENT_TRANSACTIONS = 51,
  ERR_TRANSACTION_COORDINATOR_FENCED = 52,
  ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED = 53,
  ERR_SECURITY_DISABLED = 54,
  ERR_OPERATION_NOT_ATTEMPTED = 55,
  ERR_KAFKA_STORAGE_ERROR = 56,
  ERR_LOG_DIR_NOT_FOUND = 57,
  ERR_SASL_AUTHENTICATION_FAILED = 58,
  ERR_UNKNOWN_PRODUCER_ID = 59,
  ERR_REASSIGNMENT_IN_PROGRESS = 60,
  ERR_DELEGATION_TOKEN_AUTH_DISABLED = 61,
  ERR_DELEGATION_TOKEN_NOT_FOUND = 62,
  ERR_DELEGATION_TOKEN_OWNER_MISMATCH = 63,
  ERR_DELEGATION_TOKEN_REQUEST_NOT_ALLOWED = 64,
  ERR_DELEGATION_TOKEN_AUTHORIZATION_FAILED = 65,
  ERR_DELEGATION_TOKEN_EXPIRED = 66,
  ERR_INVALID_PRINCIPAL_TYPE = 67,
  ERR_NON_EMPTY_GROUP = 68,
  ERR_GROUP_ID_NOT_FOUND = 69,
  ERR_FETCH_SESSION_ID_NOT_FOUND = 70,
  ERR_INVALID_FETCH_SESSION_EPOCH = 71,
  ERR_LISTENER_NOT_FOUND = 72,
  ERR_TOPIC_DELETION_DISABLED = 73,
  ERR_FENCED_LEADER_EPOCH = 74,
  ERR_UNKNOWN_LEADER_EPOCH = 75,
  ERR_UNSUPPORTED_COMPRESSION_TYPE = 76,
  ERR_STALE_BROKER_EPOCH = 77,
  ERR_OFFSET_NOT_AVAILABLE = 78,
  ERR_MEMBER_ID_REQUIRED = 79,
  ERR_PREFERRED_LEADER_NOT_AVAILABLE = 80,
  ERR_GROUP_MAX_SIZE_REACHED = 81,
  ERR_FENCED_INSTANCE_ID = 82,
  ERR_ELIGIBLE_LEADERS_NOT_AVAILABLE = 83,
  ERR_ELECTION_NOT_NEEDED = 84,
  ERR_NO_REASSIGNMENT_IN_PROGRESS = 85,
  ERR_GROUP_SUBSCRIBED_TO_TOPIC = 86,
  ERR_INVALID_RECORD = 87,
  ERR_UNSTABLE_OFFSET_COMMIT = 88,
  ERR_THROTTLING_QUOTA_EXCEEDED = 89,
  ERR_PRODUCER_FENCED = 90,
  ERR_RESOURCE_NOT_FOUND = 91,
  ERR_DUPLICATE_RESOURCE = 92,
  ERR_UNACCEPTABLE_CREDENTIAL = 93,
  ERR_INCONSISTENT_VOTER_SET = 94,
  ERR_INVALID_UPDATE_VERSION = 95,
  ERR_FEATURE_UPDATE_FAILED = 96,
  ERR_PRINCIPAL_DESERIALIZATION_FAILURE = 97,
  ERR_UNKNOWN_TOPIC_ID = 100,
  ERR_FENCED_MEMBER_EPOCH = 110,
  ERR_UNRELEASED_INSTANCE_ID = 111,
  ERR_UNSUPPORTED_ASSIGNOR = 112,
  ERR_STALE_MEMBER_EPOCH = 113,
  ERR_UNKNOWN_SUBSCRIPTION_ID = 117,
  ERR_TELEMETRY_TOO_LARGE = 118,
  ERR_REBOOTSTRAP_REQUIRED = 129,
};

// Other names of errors.
#define ERR_GROUP_LOAD_IN_PROGRESS ERR_COORDINATOR_LOAD_IN_PROGRESS
#define ERR_GROUP_COORDINATOR_NOT_AVAILABLE ERR_COORDINATOR_NOT_AVAILABLE
#define ERR_NOT_COORDINATOR_FOR_GROUP ERR_NOT_COORDINATOR

RD_EXPORT std::string err2str(ErrorCode code);

class RD_EXPORT Error {
 public:
  /// Without `text`, str() describes the code.
  static Error* create(ErrorCode code, const std::string* text);
  virtual ~Error() {}

  virtual ErrorCode code() const = 0;
  virtual std::string name() const = 0;
  virtual std::string str() const = 0;
  virtual bool is_fatal() const = 0;
  virtual bool is_retriable() const = 0;
  virtual bool txn_requires_abort() const = 0;
};

// --- callbacks that calls serve
// They run inside poll(), consume(), flush() and the like, on the caller's thread. If one throws, that call ends and
// throws the same exception; the remaining events wait for the next call. A callback must outlive its clients, and may
// use its arguments only until it returns.

class RD_EXPORT DeliveryReportCb {
 public:
  virtual void dr_cb(Message& message) = 0;
  virtual ~DeliveryReportCb() {}
};

/// Must call oauthbearer_set_token() or oauthbearer_set_token_failure().
class RD_EXPORT OAuthBearerTokenRefreshCb {
 public:
  virtual void oauthbearer_token_refresh_cb(Handle* client, const std::string& config) = 0;
  virtual ~OAuthBearerTokenRefreshCb() {}
};

class RD_EXPORT Event {
 public:
  enum Type { EVENT_ERROR, EVENT_STATS, EVENT_LOG, EVENT_THROTTLE };
  /// The levels of syslog.
  enum Severity {
    EVENT_SEVERITY_EMERG = 0,
    EVENT_SEVERITY_ALERT = 1,
    EVENT_SEVERITY_CRITICAL = 2,
    EVENT_SEVERITY_ERROR = 3,
    EVENT_SEVERITY_WARNING = 4,
    EVENT_SEVERITY_NOTICE = 5,
    EVENT_SEVERITY_INFO = 6,
    EVENT_SEVERITY_DEBUG = 7,
  };

  virtual ~Event() {}

  virtual Type type() const = 0;
  /// For a fatal error, its cause.
  virtual ErrorCode err() const = 0;
  virtual Severity severity() const = 0;
  virtual std::string fac() const = 0;
  /// The text of an error, the line of the log, or the statistics as JSON.
  virtual std::string str() const = 0;
  /// These three describe EVENT_THROTTLE.
  virtual int throttle_time() const = 0;
  virtual std::string broker_name() const = 0;
  virtual int broker_id() const = 0;
  virtual bool fatal() const = 0;
};

/// EVENT_LOG is treated like the callbacks of the next section.
class RD_EXPORT EventCb {
 public:
  virtual void event_cb(Event& event) = 0;
  virtual ~EventCb() {}
};

class RD_EXPORT ConsumeCb {
 public:
  virtual void consume_cb(Message& message, void* opaque) = 0;
  virtual ~ConsumeCb() {}
};

/// Must assign or unassign; the group waits for that. If it throws during a revocation, the library unassigns. The
/// library deletes the partitions that the vector holds afterwards.
class RD_EXPORT RebalanceCb {
 public:
  virtual void rebalance_cb(KafkaConsumer* consumer, ErrorCode what, std::vector<TopicPartition*>& partitions) = 0;
  virtual ~RebalanceCb() {}
};

/// The library deletes the partitions that the vector holds afterwards.
class RD_EXPORT OffsetCommitCb {
 public:
  virtual void offset_commit_cb(ErrorCode code, std::vector<TopicPartition*>& offsets) = 0;
  virtual ~OffsetCommitCb() {}
};

// --- callbacks that run on any thread
// An exception is written to standard error, and fails the message, connection or file that the callback was asked
// about.

/// Belongs to the configuration that Topic::create() gets. `key` is empty for a message without a key.
class RD_EXPORT PartitionerCb {
 public:
  virtual int32_t partitioner_cb(const Topic* topic, const std::string* key, int32_t partition_count,
                                 void* message_opaque) = 0;
  virtual ~PartitionerCb() {}
};

/// The same without a copy of the key, which may be null.
class RD_EXPORT PartitionerKeyPointerCb {
 public:
  virtual int32_t partitioner_cb(const Topic* topic, const void* key, size_t key_size, int32_t partition_count,
                                 void* message_opaque) = 0;
  virtual ~PartitionerKeyPointerCb() {}
};

/// Called for each certificate of a broker's chain, in DER. `x509_error` is OpenSSL's finding, and may be changed.
class RD_EXPORT SslCertificateVerifyCb {
 public:
  virtual bool ssl_cert_verify_cb(const std::string& broker_name, int32_t broker_id, int* x509_error, int depth,
                                  const char* certificate, size_t size, std::string& errstr) = 0;
  virtual ~SslCertificateVerifyCb() {}
};

/// Replaces socket().
class RD_EXPORT SocketCb {
 public:
  virtual int socket_cb(int domain, int type, int protocol) = 0;
  virtual ~SocketCb() {}
};

/// Replaces open() for offset files.
class RD_EXPORT OpenCb {
 public:
  virtual int open_cb(const std::string& path, int flags, int mode) = 0;
  virtual ~OpenCb() {}
};

// --- configuration

enum CertificateType { CERT_PUBLIC_KEY, CERT_PRIVATE_KEY, CERT_CA, CERT__CNT };
enum CertificateEncoding { CERT_ENC_PKCS12, CERT_ENC_DER, CERT_ENC_PEM, CERT_ENC__CNT };

/// Clients and topics copy it, so it can be changed or deleted afterwards.
class RD_EXPORT Conf {
 public:
  enum ConfType { CONF_GLOBAL, CONF_TOPIC };
  enum ConfResult { CONF_UNKNOWN = -2, CONF_INVALID = -1, CONF_OK = 0 };

  static Conf* create(ConfType type);
  virtual ~Conf() {}

  virtual ConfResult set(const std::string& name, const std::string& value, std::string& errstr) = 0;
  /// In the other forms, `name` must be that of the second parameter. Partitioners need CONF_TOPIC, the rest
  /// CONF_GLOBAL.
  virtual ConfResult set(const std::string& name, DeliveryReportCb* dr_cb, std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, OAuthBearerTokenRefreshCb* oauthbearer_token_refresh_cb,
                         std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, EventCb* event_cb, std::string& errstr) = 0;
  /// Copies its properties, but not its partitioner callback.
  virtual ConfResult set(const std::string& name, const Conf* default_topic_conf, std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, PartitionerCb* partitioner_cb, std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, PartitionerKeyPointerCb* partitioner_key_pointer_cb,
                         std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, SocketCb* socket_cb, std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, OpenCb* open_cb, std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, RebalanceCb* rebalance_cb, std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, OffsetCommitCb* offset_commit_cb, std::string& errstr) = 0;
  virtual ConfResult set(const std::string& name, SslCertificateVerifyCb* ssl_cert_verify_cb, std::string& errstr) = 0;
  virtual ConfResult set_ssl_cert(CertificateType type, CertificateEncoding encoding, const void* buffer, size_t size,
                                  std::string& errstr) = 0;

  virtual ConfResult get(const std::string& name, std::string& value) const = 0;
  virtual ConfResult get(DeliveryReportCb*& callback) const = 0;
  virtual ConfResult get(OAuthBearerTokenRefreshCb*& callback) const = 0;
  virtual ConfResult get(EventCb*& callback) const = 0;
  virtual ConfResult get(PartitionerCb*& callback) const = 0;
  virtual ConfResult get(PartitionerKeyPointerCb*& callback) const = 0;
  virtual ConfResult get(SocketCb*& callback) const = 0;
  virtual ConfResult get(OpenCb*& callback) const = 0;
  virtual ConfResult get(RebalanceCb*& callback) const = 0;
  virtual ConfResult get(OffsetCommitCb*& callback) const = 0;
  virtual ConfResult get(SslCertificateVerifyCb*& callback) const = 0;
  /// Names and values in turn.
  virtual std::list<std::string>* dump() = 0;

  virtual ConfResult set(const std::string& name, ConsumeCb* consume_cb, std::string& errstr) = 0;
  /// Here and below, a C object belongs to its C++ object. One of these two is null.
  virtual struct rd_kafka_conf_s* c_ptr_global() = 0;
  virtual struct rd_kafka_topic_conf_s* c_ptr_topic() = 0;
  /// Has no effect, because OpenSSL's engines are not supported.
  virtual ConfResult set_engine_callback_data(void* data, std::string& errstr) = 0;
  virtual ConfResult enable_sasl_queue(bool enable, std::string& errstr) = 0;
};

// --- topics and partitions

class RD_EXPORT TopicPartition {
 public:
  static TopicPartition* create(const std::string& topic, int partition);
  static TopicPartition* create(const std::string& topic, int partition, int64_t offset);
  virtual ~TopicPartition() = 0;
  /// Deletes each, and empties the vector.
  static void destroy(std::vector<TopicPartition*>& partitions);

  virtual const std::string& topic() const = 0;
  virtual int partition() const = 0;
  virtual int64_t offset() const = 0;
  virtual void set_offset(int64_t offset) = 0;
  /// What the last call reported for this partition.
  virtual ErrorCode err() const = 0;
  virtual int32_t get_leader_epoch() = 0;
  virtual void set_leader_epoch(int32_t leader_epoch) = 0;
  virtual std::vector<unsigned char> get_metadata() = 0;
  virtual void set_metadata(std::vector<unsigned char>& metadata) = 0;
};

class RD_EXPORT Topic {
 public:
  /// A partition that the partitioner chooses.
  static const int32_t PARTITION_UA;
  static const int64_t OFFSET_BEGINNING;
  static const int64_t OFFSET_END;
  static const int64_t OFFSET_STORED;
  static const int64_t OFFSET_INVALID;

  /// `conf` may be null. A client keeps the properties with which it first used a topic.
  static Topic* create(Handle* client, const std::string& name, const Conf* conf, std::string& errstr);
  virtual ~Topic() = 0;

  virtual std::string name() const = 0;
  virtual bool partition_available(int32_t partition) const = 0;
  /// The next commit has `offset` + 1.
  virtual ErrorCode offset_store(int32_t partition, int64_t offset) = 0;
  virtual struct rd_kafka_topic_s* c_ptr() = 0;
};

// --- messages

class RD_EXPORT MessageTimestamp {
 public:
  enum MessageTimestampType { MSG_TIMESTAMP_NOT_AVAILABLE, MSG_TIMESTAMP_CREATE_TIME, MSG_TIMESTAMP_LOG_APPEND_TIME };

  MessageTimestampType type;
  int64_t timestamp;
};

class RD_EXPORT Headers {
 public:
  virtual ~Headers() = 0;

  /// Has its own copy of key and value. A null value differs from an empty one.
  class Header {
   public:
    Header(const std::string& key, const void* value, size_t value_size);
    /// With an error, the value is null.
    Header(const std::string& key, const void* value, size_t value_size, ErrorCode code);
    Header(const Header& other);
    Header& operator=(const Header& other);
    ~Header() { mem_free(text_); }

    std::string key() const { return key_; }
    const void* value() const { return text_; }
    /// The value, followed by a zero byte.
    const char* value_string() const { return text_; }
    size_t value_size() const { return size_; }
    ErrorCode err() const { return code_; }

   private:
    std::string key_;
    ErrorCode code_;
    char* text_;
    size_t size_;
  };

  static Headers* create();
  static Headers* create(const std::vector<Header>& headers);

  virtual ErrorCode add(const std::string& key, const void* value, size_t value_size) = 0;
  virtual ErrorCode add(const std::string& key, const std::string& value) = 0;
  virtual ErrorCode add(const Header& header) = 0;
  /// Removes all with this key.
  virtual ErrorCode remove(const std::string& key) = 0;
  virtual std::vector<Header> get(const std::string& key) const = 0;
  /// Has ERR__NOENT if there is none.
  virtual Header get_last(const std::string& key) const = 0;
  virtual std::vector<Header> get_all() const = 0;
  virtual size_t size() const = 0;
};

/// A record, a delivery report or, if err() is set, an error. It owns its payload, key and headers.
class RD_EXPORT Message {
 public:
  enum Status { MSG_STATUS_NOT_PERSISTED = 0, MSG_STATUS_POSSIBLY_PERSISTED = 1, MSG_STATUS_PERSISTED = 2 };

  virtual std::string errstr() const = 0;
  virtual ErrorCode err() const = 0;
  /// The application's own object for this topic; null if it has none.
  virtual Topic* topic() const = 0;
  virtual std::string topic_name() const = 0;
  virtual int32_t partition() const = 0;
  virtual void* payload() const = 0;
  virtual size_t len() const = 0;
  virtual const std::string* key() const = 0;
  virtual const void* key_pointer() const = 0;
  virtual size_t key_len() const = 0;
  virtual int64_t offset() const = 0;
  virtual MessageTimestamp timestamp() const = 0;
  virtual void* msg_opaque() const = 0;
  virtual ~Message() = 0;
  /// Microseconds from produce() to the delivery report; otherwise -1.
  virtual int64_t latency() const = 0;
  virtual struct rd_kafka_message_s* c_ptr() = 0;
  virtual Status status() const = 0;
  /// Null if there are none.
  virtual Headers* headers() = 0;
  virtual Headers* headers(ErrorCode* code) = 0;
  virtual int32_t broker_id() const = 0;
  virtual int32_t leader_epoch() const = 0;
  /// The next commit has offset() + 1.
  virtual Error* offset_store() = 0;
};

class RD_EXPORT Queue {
 public:
  static Queue* create(Handle* client);

  /// Null ends the forwarding.
  virtual ErrorCode forward(Queue* to) = 0;
  /// Never null: without a message, the result has ERR__TIMED_OUT.
  virtual Message* consume(int timeout_ms) = 0;
  /// Returns the number of events that it has served.
  virtual int poll(int timeout_ms) = 0;
  virtual ~Queue() = 0;
  /// Writes the payload to `fd` when the empty queue gets an element. -1 ends that.
  virtual void io_event_enable(int fd, const void* payload, size_t size) = 0;
};

// --- metadata
// A Metadata owns all its parts.

class RD_EXPORT BrokerMetadata {
 public:
  virtual int32_t id() const = 0;
  virtual std::string host() const = 0;
  virtual int port() const = 0;
  virtual ~BrokerMetadata() = 0;
};

class RD_EXPORT PartitionMetadata {
 public:
  typedef std::vector<int32_t> ReplicasVector;
  typedef ReplicasVector::const_iterator ReplicasIterator;
  typedef std::vector<int32_t> ISRSVector;
  typedef ISRSVector::const_iterator ISRSIterator;

  virtual int32_t id() const = 0;
  virtual ErrorCode err() const = 0;
  virtual int32_t leader() const = 0;
  virtual const std::vector<int32_t>* replicas() const = 0;
  virtual const std::vector<int32_t>* isrs() const = 0;
  virtual ~PartitionMetadata() = 0;
};

class RD_EXPORT TopicMetadata {
 public:
  typedef std::vector<const PartitionMetadata*> PartitionMetadataVector;
  typedef PartitionMetadataVector::const_iterator PartitionMetadataIterator;

  virtual std::string topic() const = 0;
  virtual const PartitionMetadataVector* partitions() const = 0;
  virtual ErrorCode err() const = 0;
  virtual ~TopicMetadata() = 0;
};

class RD_EXPORT Metadata {
 public:
  typedef std::vector<const BrokerMetadata*> BrokerMetadataVector;
  typedef BrokerMetadataVector::const_iterator BrokerMetadataIterator;
  typedef std::vector<const TopicMetadata*> TopicMetadataVector;
  typedef TopicMetadataVector::const_iterator TopicMetadataIterator;

  virtual const BrokerMetadataVector* brokers() const = 0;
  virtual const TopicMetadataVector* topics() const = 0;
  /// The broker that responded.
  virtual int32_t orig_broker_id() const = 0;
  virtual std::string orig_broker_name() const = 0;
  virtual ~Metadata() = 0;
};

// --- clients
// Each function behaves like its counterpart in rdkafka.h. One that takes partitions by a non-const reference writes
// their results into them. create() returns null and sets `errstr` if it fails.

class RD_EXPORT Handle {
 public:
  virtual ~Handle() {}

  virtual std::string name() const = 0;
  virtual std::string memberid() const = 0;
  /// Returns the number of events that it has served. A KafkaConsumer uses consume() instead.
  virtual int poll(int timeout_ms) = 0;
  virtual int outq_len() = 0;
  virtual ErrorCode metadata(bool all_topics, const Topic* only, Metadata** result, int timeout_ms) = 0;
  virtual ErrorCode pause(std::vector<TopicPartition*>& partitions) = 0;
  virtual ErrorCode resume(std::vector<TopicPartition*>& partitions) = 0;
  /// The first asks the leader; the second returns what the consumer knows.
  virtual ErrorCode query_watermark_offsets(const std::string& topic, int32_t partition, int64_t* low, int64_t* high,
                                            int timeout_ms) = 0;
  virtual ErrorCode get_watermark_offsets(const std::string& topic, int32_t partition, int64_t* low, int64_t* high) = 0;
  /// Each offset is a timestamp before the call.
  virtual ErrorCode offsetsForTimes(std::vector<TopicPartition*>& offsets, int timeout_ms) = 0;
  virtual Queue* get_partition_queue(const TopicPartition* partition) = 0;
  /// Needs log.queue=true. Null is the queue that poll() serves.
  virtual ErrorCode set_log_queue(Queue* queue) = 0;
  /// In a callback: ends the call that serves it.
  virtual void yield() = 0;
  virtual std::string clusterid(int timeout_ms) = 0;
  /// Its opaque pointer belongs to the library.
  virtual struct rd_kafka_s* c_ptr() = 0;
  virtual int32_t controllerid(int timeout_ms) = 0;
  virtual ErrorCode fatal_error(std::string& errstr) const = 0;
  /// `expires_ms` counts from 1970. `extensions` has keys and values in turn.
  virtual ErrorCode oauthbearer_set_token(const std::string& token, int64_t expires_ms, const std::string& principal,
                                          const std::list<std::string>& extensions, std::string& errstr) = 0;
  virtual ErrorCode oauthbearer_set_token_failure(const std::string& errstr) = 0;
  virtual Error* sasl_background_callbacks_enable() = 0;
  /// Null without Conf::enable_sasl_queue().
  virtual Queue* get_sasl_queue() = 0;
  virtual Queue* get_background_queue() = 0;
  virtual void* mem_malloc(size_t size) = 0;
  virtual void mem_free(void* memory) = 0;
  virtual Error* sasl_set_credentials(const std::string& username, const std::string& password) = 0;
};

class RD_EXPORT ConsumerGroupMetadata {
 public:
  virtual ~ConsumerGroupMetadata() = 0;
};

/// A member of a group. Deleting it without close() neither commits nor calls back.
class RD_EXPORT KafkaConsumer : public virtual Handle {
 public:
  /// Needs group.id.
  static KafkaConsumer* create(const Conf* conf, std::string& errstr);
  virtual ~KafkaConsumer() = 0;

  /// Overwrites the vector with new objects, for TopicPartition::destroy().
  virtual ErrorCode assignment(std::vector<TopicPartition*>& partitions) = 0;
  virtual ErrorCode subscription(std::vector<std::string>& topics) = 0;
  virtual ErrorCode subscribe(const std::vector<std::string>& topics) = 0;
  virtual ErrorCode unsubscribe() = 0;
  virtual ErrorCode assign(const std::vector<TopicPartition*>& partitions) = 0;
  virtual ErrorCode unassign() = 0;
  /// Serves all callbacks. Never null: without a message, the result has ERR__TIMED_OUT.
  virtual Message* consume(int timeout_ms) = 0;

  virtual ErrorCode commitSync() = 0;
  virtual ErrorCode commitAsync() = 0;
  /// These commit the offset after the message.
  virtual ErrorCode commitSync(Message* message) = 0;
  virtual ErrorCode commitAsync(Message* message) = 0;
  virtual ErrorCode commitSync(std::vector<TopicPartition*>& offsets) = 0;
  virtual ErrorCode commitAsync(const std::vector<TopicPartition*>& offsets) = 0;
  /// These call back before they return.
  virtual ErrorCode commitSync(OffsetCommitCb* callback) = 0;
  virtual ErrorCode commitSync(std::vector<TopicPartition*>& offsets, OffsetCommitCb* callback) = 0;
  virtual ErrorCode committed(std::vector<TopicPartition*>& partitions, int timeout_ms) = 0;
  virtual ErrorCode position(std::vector<TopicPartition*>& partitions) = 0;

  virtual ErrorCode close() = 0;
  virtual ErrorCode seek(const TopicPartition& partition, int timeout_ms) = 0;
  /// The next commit has exactly these offsets.
  virtual ErrorCode offsets_store(std::vector<TopicPartition*>& offsets) = 0;
  virtual ConsumerGroupMetadata* groupMetadata() = 0;
  virtual bool assignment_lost() = 0;
  /// NONE, EAGER or COOPERATIVE.
  virtual std::string rebalance_protocol() = 0;
  virtual Error* incremental_assign(const std::vector<TopicPartition*>& partitions) = 0;
  virtual Error* incremental_unassign(const std::vector<TopicPartition*>& partitions) = 0;
  /// Does not wait: poll `queue` until closed().
  virtual Error* close(Queue* queue) = 0;
  virtual bool closed() = 0;
};

/// Reads single partitions, without a group.
class RD_EXPORT Consumer : public virtual Handle {
 public:
  static Consumer* create(const Conf* conf, std::string& errstr);
  virtual ~Consumer() = 0;

  virtual ErrorCode start(Topic* topic, int32_t partition, int64_t offset) = 0;
  virtual ErrorCode start(Topic* topic, int32_t partition, int64_t offset, Queue* queue) = 0;
  virtual ErrorCode stop(Topic* topic, int32_t partition) = 0;
  virtual ErrorCode seek(Topic* topic, int32_t partition, int64_t offset, int timeout_ms) = 0;
  /// Never null: without a message, the result has an error such as ERR__TIMED_OUT.
  virtual Message* consume(Topic* topic, int32_t partition, int timeout_ms) = 0;
  virtual Message* consume(Queue* queue, int timeout_ms) = 0;
  /// These return the number of messages, or -1.
  virtual int consume_callback(Topic* topic, int32_t partition, int timeout_ms, ConsumeCb* callback, void* opaque) = 0;
  virtual int consume_callback(Queue* queue, int timeout_ms, ConsumeCb* callback, void* opaque) = 0;

  /// For start(): `count` messages before the end.
  static int64_t OffsetTail(int64_t count);
};

class RD_EXPORT Producer : public virtual Handle {
 public:
  static Producer* create(const Conf* conf, std::string& errstr);
  virtual ~Producer() = 0;

  /// Flags of produce(): the library frees the payload, copies it, waits for room.
  enum {
    RK_MSG_FREE = 0x1,
    RK_MSG_COPY = 0x2,
    RK_MSG_BLOCK = 0x4,
#ifndef MSG_COPY  // a macro of <sys/msg.h>
    MSG_FREE = RK_MSG_FREE,
    MSG_COPY = RK_MSG_COPY,
#endif
  };

  /// If a call fails, its payload and headers remain the caller's.
  virtual ErrorCode produce(Topic* topic, int32_t partition, int flags, void* payload, size_t size,
                            const std::string* key, void* message_opaque) = 0;
  virtual ErrorCode produce(Topic* topic, int32_t partition, int flags, void* payload, size_t size, const void* key,
                            size_t key_size, void* message_opaque) = 0;
  /// A timestamp of 0 is the current time.
  virtual ErrorCode produce(std::string topic, int32_t partition, int flags, void* payload, size_t size,
                            const void* key, size_t key_size, int64_t timestamp, void* message_opaque) = 0;
  /// Deletes `headers` if it succeeds, unless they belong to a Message.
  virtual ErrorCode produce(std::string topic, int32_t partition, int flags, void* payload, size_t size,
                            const void* key, size_t key_size, int64_t timestamp, Headers* headers,
                            void* message_opaque) = 0;
  /// Copies both vectors.
  virtual ErrorCode produce(Topic* topic, int32_t partition, const std::vector<char>* payload,
                            const std::vector<char>* key, void* message_opaque) = 0;
  virtual ErrorCode flush(int timeout_ms) = 0;

  enum { PURGE_QUEUE = 0x1, PURGE_INFLIGHT = 0x2, PURGE_NON_BLOCKING = 0x4 };
  virtual ErrorCode purge(int flags) = 0;

  virtual Error* init_transactions(int timeout_ms) = 0;
  virtual Error* begin_transaction() = 0;
  virtual Error* send_offsets_to_transaction(const std::vector<TopicPartition*>& offsets,
                                             const ConsumerGroupMetadata* group, int timeout_ms) = 0;
  virtual Error* commit_transaction(int timeout_ms) = 0;
  virtual Error* abort_transaction(int timeout_ms) = 0;
};

}  // namespace RdKafka

#endif
