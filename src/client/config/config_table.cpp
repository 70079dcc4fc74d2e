// SPDX-License-Identifier: Apache-2.0
#include "client/config/config_table.hpp"

#include <array>

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t longest = longest_wait.count();
constexpr std::int64_t century = 3'155'760'000'000;
constexpr std::int64_t int_max = 2'147'483'647;
// A size is limited to what fits in a protocol frame; memory, to more than any machine has.
constexpr std::int64_t memory_max = std::int64_t{1} << 46U;

constexpr std::string_view own = "asio-kafka";
constexpr std::string_view librdkafka = "librdkafka";

constexpr std::array<config_word, 2> truth{{{"true", 1}, {"false", 0}}};
constexpr std::array<config_word, 3> idempotence_words{{{"default", static_cast<int>(idempotence::automatic)},
                                                        {"true", static_cast<int>(idempotence::on)},
                                                        {"false", static_cast<int>(idempotence::off)}}};
constexpr std::array<config_word, 4> acks_words{{{"all", -1}, {"-1", -1}, {"0", 0}, {"1", 1}}};
constexpr std::array<config_word, 5> codec_words{{{"none", 0}, {"gzip", 1}, {"snappy", 2}, {"lz4", 3}, {"zstd", 4}}};
constexpr std::array<config_word, 8> partitioning_words{
    {{"murmur2_random", static_cast<int>(partitioning::murmur2_uniform)},
     {"default", static_cast<int>(partitioning::murmur2_uniform)},
     {"consistent_random", static_cast<int>(partitioning::consistent_random)},
     {"consistent", static_cast<int>(partitioning::consistent)},
     {"uniform", static_cast<int>(partitioning::uniform)},
     {"round_robin", static_cast<int>(partitioning::round_robin)},
     {"random", static_cast<int>(partitioning::random)},
     {"manual", static_cast<int>(partitioning::manual)}}};
constexpr std::array<config_word, 5> reset_words{
    {{"automatic", static_cast<int>(offset_reset::automatic)},
     {"earliest", static_cast<int>(offset_reset::earliest)},
     {"latest", static_cast<int>(offset_reset::latest)},
     {"none", static_cast<int>(offset_reset::none)},
     {"by_duration:PnDTnHnMn.nS", static_cast<int>(offset_reset::by_duration)}}};
constexpr std::array<config_word, 2> isolation_words{{{"read_uncommitted", 0}, {"read_committed", 1}}};
constexpr std::array<config_word, 2> acquire_words{{{"batch_optimized", 0}, {"record_limit", 1}}};

constexpr std::array<config_word, 3> protocol_words{{{"classic", static_cast<int>(group_protocol::classic)},
                                                     {"consumer", static_cast<int>(group_protocol::consumer)},
                                                     {"automatic", static_cast<int>(group_protocol::automatic)}}};
constexpr std::array<config_word, 3> order_words{{{"key", static_cast<int>(processing_order::key)},
                                                  {"partition", static_cast<int>(processing_order::partition)},
                                                  {"none", static_cast<int>(processing_order::none)}}};
constexpr std::array<config_word, 1> zero_word{{{"0", 0}}};
constexpr std::array<config_word, 1> unset_default{{{"default", config_unset}}};
constexpr std::array<config_word, 2> recovery_words{{{"rebootstrap", static_cast<int>(metadata_recovery::rebootstrap)},
                                                     {"none", static_cast<int>(metadata_recovery::none)}}};
constexpr std::array<config_word, 3> family_words{{{"any", static_cast<int>(address_family::any)},
                                                   {"v4", static_cast<int>(address_family::v4)},
                                                   {"v6", static_cast<int>(address_family::v6)}}};
constexpr std::array<config_word, 2> lookup_words{
    {{"use_all_dns_ips", 0}, {"resolve_canonical_bootstrap_servers_only", 1}}};

// Words of other clients, and numbers to which they give another meaning.
constexpr std::array<config_word, 2> lookup_words_of_java{{{"default", 0}, {"", 0}}};
constexpr std::array<config_word, 4> truth_of_librdkafka{{{"1", 1}, {"t", 1}, {"0", 0}, {"f", 0}}};
constexpr std::array<config_word, 5> reset_words_of_librdkafka{{{"smallest", static_cast<int>(offset_reset::earliest)},
                                                                {"beginning", static_cast<int>(offset_reset::earliest)},
                                                                {"largest", static_cast<int>(offset_reset::latest)},
                                                                {"end", static_cast<int>(offset_reset::latest)},
                                                                {"error", static_cast<int>(offset_reset::none)}}};
constexpr std::array<config_word, 4> partitioners_of_java{
    {{"", static_cast<int>(partitioning::murmur2_uniform)},
     {"org.apache.kafka.clients.producer.internals.DefaultPartitioner",
      static_cast<int>(partitioning::murmur2_uniform)},
     {"org.apache.kafka.clients.producer.UniformStickyPartitioner", static_cast<int>(partitioning::uniform)},
     {"org.apache.kafka.clients.producer.RoundRobinPartitioner", static_cast<int>(partitioning::round_robin)}}};
constexpr std::array<config_word, 2> zero_or_less_is_never{{{"0", longest}, {"-1", longest}}};
constexpr std::array<config_word, 1> less_is_never{{{"-1", longest}}};
constexpr std::array<config_word, 1> zero_is_never{{{"0", longest}}};
constexpr std::array<config_word, 1> zero_is_least{{{"0", 1}}};
constexpr std::array<config_word, 1> less_is_default{{{"-1", config_unset}}};

constexpr std::string_view servers_doc =
    "Comma-separated `host:port` of the brokers to connect to first. At least one must be reachable.";
constexpr std::string_view client_id_doc = "Sent with every request. Brokers use it in logs and for quotas.";
constexpr std::string_view log_doc = "Receives the log messages of the client, one line at a time.";

using connection_row = config_row<connection_config>;
constexpr std::array connection_rows{
    connection_row{"request.timeout.ms", "request_timeout", &connection_config::request_timeout,
                   "The longest time one request may take, from when it is queued until its response arrives. "
                   "[Progress on a slow link](tuning.md#slow-links) restarts it.",
                   1, longest},
    connection_row{"socket.connection.setup.timeout.ms", "connect_timeout", &connection_config::connect_timeout,
                   "The longest time one attempt to connect may take, without the DNS lookup (KIP-601).", 1, longest},
    connection_row{"socket.connection.setup.timeout.max.ms", "connect_timeout_max",
                   &connection_config::connect_timeout_max,
                   "Repeated failures to connect lengthen the timeout up to this limit.", 1, longest},
    connection_row{
        "reconnect.backoff.ms", "reconnect_backoff", &connection_config::reconnect_backoff,
        "The wait before the client reconnects to a broker. Each failure doubles it, with 20 % jitter (KIP-144).", 0,
        longest},
    connection_row{"reconnect.backoff.max.ms", "reconnect_backoff_max", &connection_config::reconnect_backoff_max,
                   "The longest wait before the client reconnects.", 0, longest},
    connection_row{"retry.backoff.ms", "retry_backoff", &connection_config::retry_backoff,
                   "The wait before the client resends a request after a retriable error. Each failure doubles it, "
                   "with the same jitter (KIP-580).",
                   0, longest},
    connection_row{"retry.backoff.max.ms", "retry_backoff_max", &connection_config::retry_backoff_max,
                   "The longest wait before the client resends a request.", 0, longest},
    connection_row{"connections.max.idle.ms",
                   "connections_max_idle",
                   &connection_config::connections_max_idle,
                   "The client closes a connection that has been idle for this long. Keep it below the brokers' limit, "
                   "which is ten minutes by default. With the default, connections to Azure Event Hubs are closed "
                   "after three minutes, because Azure drops them after four.",
                   1,
                   longest,
                   {},
                   "",
                   zero_or_less_is_never},
    connection_row{"metadata.max.age.ms",
                   "metadata_max_age",
                   &connection_config::metadata_max_age,
                   "The client refreshes metadata that is older than this, even if nothing needs it.",
                   1,
                   longest,
                   {},
                   "",
                   less_is_never},
    connection_row{"bootstrap.resolve.timeout.ms", "bootstrap_resolve_timeout",
                   &connection_config::bootstrap_resolve_timeout,
                   "If no name in `bootstrap.servers` can be resolved for this long, calls fail at once (KIP-909). 0: "
                   "each call waits until its own timeout.",
                   0, longest},
    connection_row{"bootstrap.connect.timeout.ms",
                   "bootstrap_connect_timeout",
                   &connection_config::bootstrap_connect_timeout,
                   "If no broker has been reached this long after the first attempt and all `bootstrap.servers` have "
                   "failed, calls fail at once. 0: each call waits until its own timeout.",
                   0,
                   longest,
                   {},
                   own},
    connection_row{"broker.address.family", "address_family", &connection_config::address_family,
                   "Whether the client connects to all addresses of a broker (`any`), or only to those of IPv4 or "
                   "IPv6. DNS lookups are restricted in the same way.",
                   0, 0, family_words, librdkafka},
    connection_row{"broker.address.map",
                   "address_map",
                   &connection_config::address_map,
                   "Comma-separated `ADVERTISED=REACHABLE`, each side `host:port` or `host`, for brokers that are "
                   "[not reachable at their advertised addresses](tunnels.md).",
                   0,
                   0,
                   {},
                   own},
    connection_row{"socks5.proxy",
                   "socks5_proxy",
                   &connection_config::socks5_proxy,
                   "The `host:port` of a SOCKS5 proxy for all connections to brokers. The proxy resolves their names.",
                   0,
                   0,
                   {},
                   own},
    connection_row{"socks5.username",
                   "socks5_username",
                   &connection_config::socks5_username,
                   "The user name for `socks5.proxy`, if it requires authentication.",
                   0,
                   0,
                   {},
                   own},
    connection_row{.key = "socks5.password",
                   .name = "socks5_password",
                   .member = &connection_config::socks5_password,
                   .doc = "The password for `socks5.proxy`. White space around it is part of it.",
                   .origin = own,
                   .is_verbatim = true},
    connection_row{"client.dns.lookup", "canonical_bootstrap_servers", &connection_config::canonical_bootstrap_servers,
                   "Whether the client replaces each bootstrap server with the canonical host names of its addresses, "
                   "as Kerberos requires for a DNS alias. It always tries all addresses of a host.",
                   0, 0, lookup_words, "", lookup_words_of_java},
    connection_row{.key = "api.max.versions",
                   .name = "api_versions_max",
                   .member = &connection_config::api_versions_max,
                   .doc = "The highest versions to use, such as `Fetch=12,Produce=9`.",
                   .origin = own},
    connection_row{"", "on_thread_start", &connection_config::on_thread_start,
                   "Called at the start of each of the client's threads."},
    connection_row{"", "on_request", &connection_config::on_request, "Called when a request ends."},
    connection_row{"receive.message.max.bytes",
                   "response_bytes_max",
                   &connection_config::response_bytes_max,
                   "The largest response that the client accepts, in bytes. It must fit `fetch.max.bytes` plus one "
                   "large batch; the default grows accordingly.",
                   1024,
                   int_max,
                   {},
                   librdkafka},
    connection_row{"send.buffer.bytes", "send_buffer_bytes", &connection_config::send_buffer_bytes,
                   "The size of the sockets' send buffer. -1 or 0: the operating system chooses it, which suits more "
                   "networks than Java's 131072.",
                   -1, int_max},
    connection_row{"receive.buffer.bytes", "receive_buffer_bytes", &connection_config::receive_buffer_bytes,
                   "The size of the sockets' receive buffer. -1 or 0: the operating system chooses it.", -1, int_max},
    connection_row{"metadata.recovery.strategy", "metadata_recovery", &connection_config::metadata_recovery,
                   "What the client does when it can reach none of the brokers in its metadata: ask the bootstrap "
                   "servers again (`rebootstrap`), or keep trying those brokers (`none`) (KIP-899).",
                   0, 0, recovery_words},
    connection_row{"metadata.recovery.rebootstrap.trigger.ms", "rebootstrap_trigger",
                   &connection_config::rebootstrap_trigger,
                   "With `rebootstrap`: after failing to get metadata for this long, the client asks the bootstrap "
                   "servers (KIP-1102).",
                   0, longest},
    connection_row{
        "metadata.cluster.check.enable", "check_cluster", &connection_config::check_cluster,
        "Keeps requests from a different broker that [reuses an address](failures.md#addresses-that-change-hands).", 0,
        0, truth},
    connection_row{"enable.metrics.push",
                   "push_metrics",
                   &connection_config::push_metrics,
                   "Pushes the [client metrics](telemetry.md) that the cluster subscribes to.",
                   0,
                   0,
                   truth,
                   {},
                   truth_of_librdkafka},
};

using producer_row = config_row<producer_config>;
constexpr std::array producer_rows{
    producer_row{"bootstrap.servers", "bootstrap_servers", &producer_config::bootstrap_servers, servers_doc},
    producer_row{"client.id", "client_id", &producer_config::client_id, client_id_doc},
    producer_row{"acks", "acks", &producer_config::acks,
                 "Which replicas must have a record before it counts as delivered: all in-sync replicas (`all`, `-1`), "
                 "none (`0`) or the leader (`1`).",
                 0, 0, acks_words},
    producer_row{"linger.ms", "linger", &producer_config::linger,
                 "How long a batch waits for more records. 0: the producer sends queued records immediately.", 0,
                 longest},
    producer_row{"batch.size",
                 "batch_bytes_max",
                 &producer_config::batch_bytes_max,
                 "A batch is closed when it reaches this size, in bytes before compression. A larger record gets a "
                 "batch of its own. Java's default of 16 KiB costs more system calls.",
                 1,
                 int_max,
                 {},
                 "",
                 zero_is_least},
    producer_row{"buffer.memory", "buffer_memory", &producer_config::buffer_memory,
                 "The most bytes of records that may be queued or in flight. Beyond that, sending blocks.", 1,
                 memory_max},
    producer_row{"max.block.ms", "max_block", &producer_config::max_block,
                 "The longest time a call may block while it waits for metadata or for buffer space.", 0, longest},
    producer_row{"delivery.timeout.ms",
                 "delivery_timeout",
                 &producer_config::delivery_timeout,
                 "A record fails if it is not acknowledged this long after it was sent. Must be at least `linger.ms`.",
                 1,
                 longest,
                 {},
                 "",
                 zero_is_never},
    producer_row{"enable.idempotence", "idempotence", &producer_config::idempotence,
                 "Whether brokers discard duplicates, so that a retry never writes a record twice or out of order. "
                 "`default`: on if `acks` is `all` and at most 5 requests may be in flight.",
                 0, 0, idempotence_words},
    producer_row{
        "max.in.flight.requests.per.connection", "in_flight_max", &producer_config::in_flight_max,
        "The most batches of one partition that may be in flight at the same time. At most 5 with idempotence.", 1,
        1000000},
    producer_row{"retries", "retries", &producer_config::retries,
                 "The most times a batch is resent. Normally `delivery.timeout.ms` ends the retries first.", 0,
                 int_max},
    producer_row{"transactional.id", "transactional_id", &producer_config::transactional_id,
                 "Identifies this producer for transactions. A later producer with the same id fences this one. Empty: "
                 "no transactions."},
    producer_row{"transaction.timeout.ms", "transaction_timeout", &producer_config::transaction_timeout,
                 "The transaction coordinator aborts a transaction that takes longer than this.", 1, longest},
    producer_row{"partitioner", "partitioner", &producer_config::partitioner,
                 "How the producer chooses the partition of a record that does not name one. `murmur2_random` "
                 "(`partitioning::murmur2_uniform`) chooses as Java does.",
                 0, 0, partitioning_words, librdkafka, partitioners_of_java},
    producer_row{"partitioner.adaptive.partitioning.enable", "adaptive_partitioning",
                 &producer_config::adaptive_partitioning,
                 "Sends fewer batches without a key to partitions whose brokers are slow (KIP-794). `false`: all "
                 "partitions get the same share.",
                 0, 0, truth},
    producer_row{"", "custom_partitioner", &producer_config::custom_partitioner,
                 "If set, chooses partitions instead of `partitioner`."},
    producer_row{"compression.type", "compression", &producer_config::compression, "The codec that compresses batches.",
                 0, 0, codec_words},
    producer_row{"compression.level", "compression_level", &producer_config::compression_level,
                 "The compression level for gzip (0 ... 9), lz4 (0 ... 12) and zstd, as in librdkafka. `default`, -1: "
                 "the codec's own default (6, 0, 3).",
                 -131'072, 22, unset_default, librdkafka},
    producer_row{
        "allow.auto.create.topics", "allow_auto_create_topics", &producer_config::allow_auto_create_topics,
        "Whether the broker may create an unknown topic. The broker's `auto.create.topics.enable` must allow it too.",
        0, 0, truth},
    producer_row{"metadata.max.idle.ms", "metadata_max_idle", &producer_config::metadata_max_idle,
                 "The client stops refreshing the metadata of a topic after sending nothing to it for this long. The "
                 "next record for that topic waits for a metadata lookup.",
                 5000, longest},
    producer_row{"", "on_delivery", &producer_config::on_delivery, "Reports the outcome of whole batches."},
    producer_row{"", "observer", &producer_config::observer, "Called for every completed batch."},
    producer_row{"", "on_send", &producer_config::on_send, "Called for every record that is sent; may add headers."},
    producer_row{"", "log", &producer_config::log, log_doc},
    producer_row{"max.request.size", "request_bytes_max", &producer_config::request_bytes_max,
                 "The largest record, in bytes before compression. If set, this also limits each request. `default`: "
                 "1048576, or `batch.size` if that is larger; with Azure Event Hubs 1000000, for records and requests.",
                 1, int_max, unset_default},
    producer_row{"client.rack", "client_rack", &producer_config::client_rack,
                 "The rack of this producer, named as in the brokers' `broker.rack`."},
    producer_row{"partitioner.rack.aware", "rack_aware_partitioning", &producer_config::rack_aware_partitioning,
                 "Sends records without a key to partitions whose leader is in `client.rack`, as long as there are any "
                 "(KIP-1123).",
                 0, 0, truth},
    producer_row{"partitioner.ignore.keys", "ignore_keys", &producer_config::ignore_keys,
                 "Distributes records with a key like records without one.", 0, 0, truth},
    producer_row{"compression.gzip.level", "gzip_level", &producer_config::gzip_level,
                 "The compression level for gzip. `compression.level` takes precedence.", 1, 9, unset_default, "",
                 less_is_default},
    producer_row{
        "compression.lz4.level", "lz4_level", &producer_config::lz4_level,
        "The compression level for lz4, as in Java: 9, the default, is the fast compressor. `compression.level` "
        "takes precedence.",
        1, 17, unset_default},
    producer_row{"compression.zstd.level", "zstd_level", &producer_config::zstd_level,
                 "The compression level for zstd. `compression.level` takes precedence.", -131'072, 22, unset_default},
    producer_row{
        "", "transactions_optional", &producer_config::transactions_optional,
        "With `transactional.id`: the producer uses transactions only if its first call is `init_transactions`.", 0, 0,
        truth},
    producer_row{"compression.threads",
                 "compression_threads",
                 &producer_config::compression_threads,
                 "The most [workers](tuning.md#compression) that compress batches or encrypt for TLS at a time. -1: "
                 "one per available processor.",
                 -1,
                 1024,
                 {},
                 own},
    producer_row{"", "compress_on", &producer_config::compress_on, "Compresses batches on threads of the application."},
};

using consumer_row = config_row<consumer_config>;
constexpr std::array consumer_rows{
    consumer_row{"bootstrap.servers", "bootstrap_servers", &consumer_config::bootstrap_servers, servers_doc},
    consumer_row{"client.id", "client_id", &consumer_config::client_id, client_id_doc},
    consumer_row{"group.id", "group_id", &consumer_config::group_id,
                 "The consumer group. Empty: no group; the application assigns partitions itself."},
    consumer_row{"group.protocol", "group_protocol", &consumer_config::group_protocol,
                 "[Who assigns partitions](groups.md#group-protocols-and-assignors) to the members of a group.", 0, 0,
                 protocol_words},
    consumer_row{"group.remote.assignor", "remote_assignor", &consumer_config::remote_assignor,
                 "The assignor that the broker uses if it assigns the partitions. Empty: the broker's default."},
    consumer_row{
        "group.instance.id", "group_instance_id", &consumer_config::group_instance_id,
        "Makes this consumer a static member: its partitions stay reserved for it while it restarts (KIP-345)."},
    consumer_row{"client.rack", "client_rack", &consumer_config::client_rack,
                 "The rack of this consumer. It fetches from followers in its rack (KIP-392), and assignors use it to "
                 "reduce traffic between racks (KIP-881)."},
    consumer_row{"session.timeout.ms", "session_timeout", &consumer_config::session_timeout,
                 "If a member sends no heartbeat for this long, the group assigns its partitions to other members.", 1,
                 longest},
    consumer_row{"heartbeat.interval.ms", "heartbeat_interval", &consumer_config::heartbeat_interval,
                 "How often a member sends a heartbeat. Must be less than `session.timeout.ms`.", 1, longest},
    consumer_row{"max.poll.interval.ms", "max_poll_interval", &consumer_config::max_poll_interval,
                 "A member that does not poll for this long leaves the group.", 1, longest},
    consumer_row{"partition.assignment.strategy", "assignors", &consumer_config::assignors,
                 "The assignors, in order of preference: range, roundrobin, sticky, cooperative-sticky, or the names "
                 "of Java's classes."},
    consumer_row{"", "custom_assignor", &consumer_config::custom_assignor, "The application's own assignor."},
    consumer_row{"", "on_rebalance", &consumer_config::on_rebalance,
                 "Called when partitions of this member are assigned, revoked or lost."},
    consumer_row{"enable.auto.commit", "auto_commit", &consumer_config::auto_commit,
                 "Commits the offsets of processed records automatically. Each poll marks the records of earlier polls "
                 "as processed.",
                 0, 0, truth},
    consumer_row{"auto.commit.interval.ms",
                 "auto_commit_interval",
                 &consumer_config::auto_commit_interval,
                 "How often offsets are committed automatically.",
                 1,
                 longest,
                 {},
                 "",
                 zero_is_least},
    consumer_row{"commit.first.position", "commit_first_position", &consumer_config::commit_first_position,
                 "If the group has no committed offset, commits the start position after a poll, so that a restart "
                 "skips no records.",
                 0, 0, truth, own},
    consumer_row{
        "new.partitions.from.start", "new_partitions_from_start", &consumer_config::new_partitions_from_start,
        "`latest` applies only to a group's [first start](new-partitions.md) in a topic. Added partitions, and "
        "positions outside the log, start at the oldest record.",
        0, 0, truth, own},
    consumer_row{"fetch.min.bytes", "fetch_bytes_min", &consumer_config::fetch_bytes_min,
                 "The broker responds to a fetch when it has this many bytes, or after `fetch.max.wait.ms`.", 0,
                 int_max},
    consumer_row{"fetch.max.wait.ms", "fetch_wait_max", &consumer_config::fetch_wait_max,
                 "The longest time the broker may wait for `fetch.min.bytes`. Must be less than `request.timeout.ms`.",
                 0, longest},
    consumer_row{
        "fetch.max.bytes",
        "fetch_bytes_max",
        &consumer_config::fetch_bytes_max,
        "The largest fetch response, in bytes. The first batch is always returned whole, even if it is larger.",
        1,
        int_max,
        {},
        "",
        zero_is_least},
    consumer_row{"max.partition.fetch.bytes",
                 "partition_fetch_bytes_max",
                 &consumer_config::partition_fetch_bytes_max,
                 "The same limit for each partition in the response.",
                 1,
                 int_max,
                 {},
                 "",
                 zero_is_least},
    consumer_row{"prefetch.max.bytes",
                 "prefetch_bytes_max",
                 &consumer_config::prefetch_bytes_max,
                 "The most fetched bytes that may wait to be polled, over all partitions.",
                 1,
                 memory_max,
                 {},
                 own},
    consumer_row{
        "max.poll.records", "poll_records_max", &consumer_config::poll_records_max,
        "The most records that one poll returns. The application must process them within `max.poll.interval.ms`.", 1,
        int_max},
    consumer_row{.key = "min.poll.records",
                 .name = "poll_records_min",
                 .member = &consumer_config::poll_records_min,
                 .doc = "Polls and loops wait for this many records, for at most `poll.max.wait.ms`.",
                 .min = 1,
                 .max = int_max,
                 .origin = own},
    consumer_row{.key = "poll.max.wait.ms",
                 .name = "poll_wait_max",
                 .member = &consumer_config::poll_wait_max,
                 .doc = "The longest time that a record waits for `min.poll.records`.",
                 .min = 0,
                 .max = longest,
                 .origin = own},
    consumer_row{.key = "loop.commit.interval.ms",
                 .name = "loop_commit_interval",
                 .member = &consumer_config::loop_commit_interval,
                 .doc = "The loops, such as `run`, commit at most this often. 0: after each poll, or every 100 ms in a "
                        "parallel loop.",
                 .min = 0,
                 .max = longest,
                 .origin = own},
    consumer_row{.key = "processing.order",
                 .name = "processing_order",
                 .member = &consumer_config::processing_order,
                 .doc = "What the parallel loops keep in order: each key, each partition, or nothing.",
                 .words = order_words,
                 .origin = own},
    consumer_row{"handler.attempts",
                 "on_failure.attempts",
                 &failure_policy::attempts,
                 "How often a loop [calls its handler](dead-letters.md) for a record. "
                 "0: once, or in a share group, as often as the group allows.",
                 0,
                 INT32_MAX,
                 {},
                 own},
    consumer_row{"handler.backoff.ms",
                 "on_failure.backoff",
                 &failure_policy::backoff,
                 "The wait before a failed record is retried. Each failure doubles it.",
                 0,
                 longest,
                 {},
                 own},
    consumer_row{"handler.backoff.max.ms",
                 "on_failure.backoff_max",
                 &failure_policy::backoff_max,
                 "The longest wait before a failed record is retried.",
                 0,
                 longest,
                 {},
                 own},
    consumer_row{"handler.letter.allowance",
                 "on_failure.letter_allowance",
                 &failure_policy::letter_allowance,
                 "How many [dead letters](dead-letters.md#outages) may be written beyond one for each processed "
                 "record. -1: any number.",
                 -1,
                 INT32_MAX,
                 {},
                 own},
    consumer_row{"loop.stop.timeout.ms", "stop_timeout", &consumer_config::stop_timeout,
                 "How long a loop that is [ending](parallel-processing.md#stopping) waits for its handlers. `default`: "
                 "without a limit.",
                 0, longest, unset_default, own},
    consumer_row{"decompressed.batch.max.bytes",
                 "decompressed_batch_bytes_max",
                 &consumer_config::decompressed_batch_bytes_max,
                 "The largest size of one compressed batch after decompression, in bytes.",
                 1024,
                 memory_max,
                 {},
                 own},
    consumer_row{"", "unpack_on", &consumer_config::unpack_on,
                 "Decompresses batches before they are polled, on threads of the application."},
    consumer_row{"auto.offset.reset", "offset_reset", &consumer_config::offset_reset,
                 "[Where to start](consuming.md#positions) without a committed offset, and where to continue if the "
                 "position is outside the log. `automatic` is `earliest` with a `group.id`, and otherwise `latest`.",
                 0, 0, reset_words, "", reset_words_of_librdkafka},
    consumer_row{"", "offset_reset_duration", &consumer_config::offset_reset_duration,
                 "The duration of `by_duration` (KIP-1106).", 0, century},
    consumer_row{"", "on_partition_end", &consumer_config::on_partition_end,
                 "Called when polls have returned everything up to the end of a partition."},
    consumer_row{"allow.auto.create.topics", "allow_auto_create_topics", &consumer_config::allow_auto_create_topics,
                 "Whether fetching an unknown topic may create it. The broker's `auto.create.topics.enable` must allow "
                 "it too. Java's default is true.",
                 0, 0, truth},
    consumer_row{
        "isolation.level", "read_committed", &consumer_config::read_committed,
        "`read_committed` hides records of open and aborted transactions. Java's default is `read_uncommitted`.", 0, 0,
        isolation_words},
    consumer_row{"", "log", &consumer_config::log, log_doc},
    consumer_row{"share.acquire.mode", "exact_records", &consumer_config::exact_records,
                 "For share consumers: `record_limit` acquires no more than `max.poll.records`; otherwise brokers "
                 "complete the last batch.",
                 0, 0, acquire_words},
    consumer_row{"share.retry.backoff.ms",
                 "share_retry_backoff",
                 &consumer_config::share_retry_backoff,
                 "For share consumers: the backoff before a failed record is retried. Each attempt doubles it.",
                 0,
                 longest,
                 {},
                 own},
    consumer_row{"share.retry.backoff.max.ms",
                 "share_retry_backoff_max",
                 &consumer_config::share_retry_backoff_max,
                 "For share consumers: the longest backoff for a failed record.",
                 0,
                 longest,
                 {},
                 own},
    consumer_row{"share.delivery.count.limit", "share_delivery_count_limit",
                 &consumer_config::share_delivery_count_limit,
                 "For share consumers: the group's setting of this name. 0: read it from the brokers.", 2, INT16_MAX,
                 zero_word, own},
    consumer_row{
        "", "on_position_moved", &consumer_config::on_position_moved,
        "Called when the consumer has moved a position by itself. If it is not set, each move is logged as an error."},
    consumer_row{"compression.threads",
                 "compression_threads",
                 &consumer_config::compression_threads,
                 "The most [workers](tuning.md#compression) that decompress batches or decrypt TLS at a time. -1: one "
                 "per available processor.",
                 -1,
                 1024,
                 {},
                 own},
};

using admin_row = config_row<admin_config>;
constexpr std::array admin_rows{
    admin_row{"bootstrap.servers", "bootstrap_servers", &admin_config::bootstrap_servers, servers_doc},
    admin_row{"client.id", "client_id", &admin_config::client_id, client_id_doc},
    admin_row{"default.api.timeout.ms", "api_timeout", &admin_config::api_timeout,
              "The longest time one call may take, including retries.", 1, longest},
    admin_row{"", "log", &admin_config::log, log_doc},
};

}  // namespace

template <>
std::span<const config_row<connection_config>> config_rows() noexcept {
  return connection_rows;
}
template <>
std::span<const config_row<producer_config>> config_rows() noexcept {
  return producer_rows;
}
template <>
std::span<const config_row<consumer_config>> config_rows() noexcept {
  return consumer_rows;
}
template <>
std::span<const config_row<admin_config>> config_rows() noexcept {
  return admin_rows;
}

}  // namespace kafka::client
