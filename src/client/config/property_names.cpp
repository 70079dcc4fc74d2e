// SPDX-License-Identifier: Apache-2.0
#include "client/config/property_names.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <string>

#include "base/error_parts.hpp"
#include "base/text.hpp"

namespace kafka::client {
namespace {

constexpr std::int64_t kibi = 1024;

constexpr std::array aliases{
    property_alias{"auto.commit.enable", "enable.auto.commit"},
    property_alias{"compression.codec", "compression.type"},
    property_alias{"fetch.message.max.bytes", "max.partition.fetch.bytes"},
    property_alias{"fetch.wait.max.ms", "fetch.max.wait.ms"},
    property_alias{"max.in.flight", "max.in.flight.requests.per.connection"},
    property_alias{"message.max.bytes", "max.request.size"},
    property_alias{"message.send.max.retries", "retries"},
    property_alias{"message.timeout.ms", "delivery.timeout.ms"},
    property_alias{"metadata.broker.list", "bootstrap.servers"},
    property_alias{"partitioner.class", "partitioner"},
    property_alias{"queue.buffering.max.kbytes", "buffer.memory", kibi},
    property_alias{"queue.buffering.max.ms", "linger.ms"},
    property_alias{"queued.max.messages.kbytes", "prefetch.max.bytes", kibi},
    property_alias{"request.required.acks", "acks"},
    property_alias{"sasl.mechanisms", "sasl.mechanism"},
    property_alias{"sasl.oauthbearer.assertion.jwt.template.file", "sasl.oauthbearer.assertion.template.file"},
    property_alias{"sasl.oauthbearer.client.id", "sasl.oauthbearer.client.credentials.client.id"},
    property_alias{"sasl.oauthbearer.client.secret", "sasl.oauthbearer.client.credentials.client.secret"},
    property_alias{"socket.receive.buffer.bytes", "receive.buffer.bytes"},
    property_alias{"socket.send.buffer.bytes", "send.buffer.bytes"},
    property_alias{"socket.timeout.ms", "request.timeout.ms", 1, true},
    property_alias{"ssl.ca.location", "ssl.truststore.location"},
    property_alias{"ssl.ca.pem", "ssl.truststore.certificates"},
    property_alias{"ssl.certificate.pem", "ssl.keystore.certificate.chain"},
    property_alias{"ssl.key.pem", "ssl.keystore.key"},
    property_alias{"topic.metadata.refresh.interval.ms", "metadata.max.age.ms", 1, true},
};

/// Properties that are accepted and ignored. Most of them name Java classes, configure Java's metrics, enable something
/// that this client always does, or tune something that it tunes by itself. A property that changes records, their
/// order or their protection does not belong here.
constexpr std::array without_effect{
    memberless_property{"api.version.fallback.ms"},
    memberless_property{"api.version.request"},
    memberless_property{"api.version.request.timeout.ms"},
    memberless_property{"auto.include.jmx.reporter"},
    memberless_property{"batch.num.messages"},
    memberless_property{"broker.address.ttl"},
    memberless_property{"broker.version.fallback"},
    memberless_property{"buffer.memory.allocation.strategy"},
    memberless_property{"builtin.features"},
    memberless_property{"check.crcs"},
    memberless_property{"client.software.name"},
    memberless_property{"client.software.version"},
    memberless_property{"consume.callback.max.messages"},
    memberless_property{"coordinator.query.interval.ms"},
    memberless_property{"debug"},
    memberless_property{"default.api.timeout.ms"},
    memberless_property{"delivery.report.only.error"},
    memberless_property{"enable.partition.eof"},
    memberless_property{"enable.random.seed"},
    memberless_property{"exclude.internal.topics"},
    memberless_property{"fetch.error.backoff.ms"},
    memberless_property{"fetch.queue.backoff.ms"},
    memberless_property{"interceptor.classes"},
    memberless_property{"internal.termination.signal"},
    memberless_property{"key.deserializer"},
    memberless_property{"key.serializer"},
    memberless_property{"log.connection.close"},
    memberless_property{"log.queue"},
    memberless_property{"log.thread.name"},
    memberless_property{"log_level"},
    memberless_property{"message.copy.max.bytes"},
    memberless_property{"metric.reporters"},
    memberless_property{"metrics.num.samples"},
    memberless_property{"metrics.recording.level"},
    memberless_property{"metrics.sample.window.ms"},
    memberless_property{"offset.store.path"},
    memberless_property{"offset.store.sync.interval.ms"},
    memberless_property{"partitioner.availability.timeout.ms"},
    memberless_property{"produce.offset.report"},
    memberless_property{"queue.buffering.backpressure.threshold"},
    memberless_property{"queue.buffering.max.messages"},
    memberless_property{"queued.min.messages"},
    memberless_property{"reconnect.backoff.jitter.ms"},
    memberless_property{"sasl.kerberos.kinit.*"},  // a pattern, so that is_secret_property() hides the value
    memberless_property{"sasl.kerberos.min.time.before.relogin"},
    memberless_property{"sasl.kerberos.ticket.renew.jitter"},
    memberless_property{"sasl.kerberos.ticket.renew.window.factor"},
    memberless_property{"sasl.oauthbearer.allow.unverified.audience"},
    memberless_property{"sasl.oauthbearer.allow.unverified.issuer"},
    memberless_property{"sasl.oauthbearer.clock.skew.seconds"},
    memberless_property{"sasl.oauthbearer.expected.audience"},
    memberless_property{"sasl.oauthbearer.expected.issuer"},
    memberless_property{"sasl.oauthbearer.jwks.endpoint.refresh.ms"},
    memberless_property{"sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms"},
    memberless_property{"sasl.oauthbearer.jwks.endpoint.retry.backoff.ms"},
    memberless_property{"sasl.oauthbearer.jwks.endpoint.url"},
    memberless_property{"sasl.oauthbearer.jwt.validator.class"},
    memberless_property{"sasl.oauthbearer.scope.claim.name"},
    memberless_property{"sasl.oauthbearer.sub.claim.name"},
    memberless_property{"security.providers"},
    memberless_property{"share.acknowledgement.mode"},
    memberless_property{"share.acquire.mode"},
    memberless_property{"socket.blocking.max.ms"},
    memberless_property{"socket.keepalive.enable"},
    memberless_property{"socket.max.fails"},
    memberless_property{"socket.nagle.disable"},
    memberless_property{"ssl.ca.certificate.stores"},
    memberless_property{"ssl.keymanager.algorithm"},
    memberless_property{"ssl.keystore.type"},
    memberless_property{"ssl.protocol"},
    memberless_property{"ssl.provider"},
    memberless_property{"ssl.secure.random.implementation"},
    memberless_property{"ssl.trustmanager.algorithm"},
    memberless_property{"ssl.truststore.type"},
    memberless_property{"statistics.interval.ms"},
    memberless_property{"sticky.partitioning.linger.ms"},
    memberless_property{"topic.metadata.propagation.max.ms"},
    memberless_property{"topic.metadata.refresh.fast.cnt"},
    memberless_property{"topic.metadata.refresh.fast.interval.ms"},
    memberless_property{"topic.metadata.refresh.sparse"},
    memberless_property{"value.deserializer"},
    memberless_property{"value.serializer"},
};

constexpr std::string_view no_java = "is a Java class, which this client cannot load";
constexpr std::string_view no_callback =
    "is a Java class; set security_config::token_provider, sasl.oauthbearer.token.endpoint.url for an OpenID provider, "
    "or sasl.mechanism=AWS_MSK_IAM for Amazon MSK";

constexpr std::array refused_properties{
    memberless_property{"bootstrap.controllers", "this client connects to brokers: set bootstrap.servers"},
    memberless_property{"config.providers",
                        "only works in properties files, where it lets values refer to variables and files"},
    memberless_property{
        "enable.auto.offset.store",
        "enable.auto.commit commits what polls returned; without it, the application must commit what it processed",
        "true", "consumer"},
    memberless_property{"enable.gapless.guarantee",
                        "there is no such guarantee: check which records failed and decide what to do", "false",
                        "producer"},
    memberless_property{"enable.sasl.oauthbearer.unsecure.jwt",
                        "this client does not create unsigned tokens: set security_config::token_provider", "false"},
    memberless_property{"group.protocol.type", "is always consumer", "consumer", "consumer"},
    memberless_property{"oauthbearer_token_refresh_cb", "is a function: set security_config::token_provider"},
    memberless_property{"offset.store.method", "only the group coordinator stores offsets", "broker", "consumer"},
    memberless_property{"plugin.library.paths", "this client does not load plugins"},
    memberless_property{"queuing.strategy", "records are always sent in order", "fifo", "producer"},
    memberless_property{"retries",
                        "only a producer limits the number of retries; other calls are retried until they time out",
                        "2147483647"},
    memberless_property{"sasl.client.callback.handler.class", no_callback,
                        "software.amazon.msk.auth.iam.IAMClientCallbackHandler"},
    memberless_property{"sasl.kerberos.*",
                        "is not a Kerberos client setting; use sasl.kerberos.service.name, sasl.kerberos.principal or "
                        "sasl.kerberos.keytab"},
    memberless_property{"sasl.login.callback.handler.class", no_callback,
                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler "
                        "org.apache.kafka.common.security.oauthbearer.secured.OAuthBearerLoginCallbackHandler "
                        "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler"},
    memberless_property{"sasl.login.class", no_java},
    memberless_property{"sasl.oauthbearer.jwt.retriever.class", no_callback,
                        "org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever "
                        "org.apache.kafka.common.security.oauthbearer.ClientCredentialsJwtRetriever "
                        "org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever "
                        "org.apache.kafka.common.security.oauthbearer.FileJwtRetriever"},
    memberless_property{"sasl.oauthbearer.method",
                        "tokens come from an OpenID provider or security_config::token_provider", "default oidc"},
    memberless_property{"ssl.bundle", "names certificates that only Spring Boot knows: set ssl.truststore.location"},
    memberless_property{"ssl.engine.*", "this client reads keys only from files and PEM text"},
    memberless_property{"ssl.sigalgs.list", "must be set in OpenSSL's own configuration file"},
    memberless_property{"ssl_engine_callback_data", "this client reads keys only from files and PEM text"},
    memberless_property{"topic.blacklist", "only the subscription selects topics"},
    memberless_property{"transaction.two.phase.commit.enable",
                        "this client does not support two-phase commit with another system (KIP-939)", "false",
                        "producer"},
};

constexpr auto memberless = [] {
  std::array<memberless_property, without_effect.size() + refused_properties.size()> all;
  std::copy(refused_properties.begin(), refused_properties.end(),
            std::copy(without_effect.begin(), without_effect.end(), all.begin()));
  return all;
}();

constexpr std::string_view foreign_names[] = {
    // schema registries, and serializers that use them
    "apicurio.*", "auto.register.schemas", "avro.*", "basic.auth.*", "bearer.auth.*", "confluent.*", "json.*",
    "key.converter*", "key.subject.*", "latest.*", "normalize.schemas", "protobuf.*", "proxy.*", "schema.registry.*",
    "schemas.*", "specific.*", "spring.deserializer.*", "spring.json.*", "spring.kafka.serialization.*", "use.latest.*",
    "use.schema.*", "value.converter*", "value.subject.*",
    // Kafka Streams
    "acceptable.recovery.lag", "application.id", "application.server", "buffered.records.per.partition",
    "built.in.metrics.version", "cache.max.bytes.buffering", "commit.interval.ms", "default.client.supplier",
    "default.dsl.store", "default.timestamp.extractor", "dsl.store.*", "ensure.explicit.internal.resource.naming",
    "errors.*", "log.summary.interval.ms", "max.task.idle.ms", "max.warmup.replicas", "num.standby.replicas",
    "num.stream.threads", "poll.ms", "probing.rebalance.interval.ms", "processing.guarantee", "processor.wrapper.class",
    "rack.aware.assignment.*", "repartition.purge.interval.ms", "replication.factor", "rocksdb.*",
    "state.cleanup.delay.ms", "state.dir", "statestore.*", "task.*", "topology.*", "upgrade.from", "window.size.ms",
    "windowed.*", "windowstore.*",
    // Kafka Connect, ksqlDB and ZooKeeper; Streams has some of these, too
    "admin.listeners*", "config.storage.*", "connector.*", "consumer.timeout.ms", "exactly.once.source.support",
    "header.converter*", "internal.*", "ksql.*", "listeners", "offset.flush.*", "offset.storage.*", "plugin.*",
    "producer.type", "rest.*", "scheduled.rebalance.max.delay.ms", "status.storage.*", "tasks.max", "worker.*",
    "zookeeper.*"};
constexpr std::array<std::string_view, 4> foreign_ends{".serializer", ".deserializer", ".serde", ".exception.handler"};

constexpr bool matches(std::string_view pattern, std::string_view name) noexcept {
  if (!pattern.ends_with('*')) return pattern == name;
  return name.starts_with(pattern.substr(0, pattern.size() - 1));
}

}  // namespace

std::span<const property_alias> property_aliases() noexcept {
  return aliases;
}

std::span<const memberless_property> memberless_properties() noexcept {
  return memberless;
}

error with_both_names(const error& failure) {
  const std::string_view key = error_parts::subject_of(failure);
  const auto other = std::find_if(aliases.begin(), aliases.end(), [key](const auto& each) { return each.key == key; });
  return other == aliases.end()
             ? failure
             : error_parts::rename_subject(failure, std::string(key) + " (" + std::string(other->name) + ")");
}

const property_alias* find_alias(std::string_view name) noexcept {
  const auto found =
      std::find_if(aliases.begin(), aliases.end(), [&](const property_alias& each) { return each.name == name; });
  return found == aliases.end() ? nullptr : &*found;
}

const memberless_property* find_memberless(std::string_view name) noexcept {
  const auto found = std::find_if(memberless.begin(), memberless.end(),
                                  [&](const memberless_property& each) { return matches(each.name, name); });
  return found == memberless.end() ? nullptr : &*found;
}

bool is_harmless(const memberless_property& property, std::string_view value) noexcept {
  value = trimmed(value, " \t\r\n\f");
  if (property.refusal.empty() || value.empty()) return true;
  for (std::string_view left = property.harmless; !left.empty();) {
    const std::size_t end = std::min(left.find(' '), left.size());
    if (equal_ignoring_case(left.substr(0, end), value)) return true;
    left.remove_prefix(std::min(end + 1, left.size()));
  }
  return false;
}

bool is_foreign(std::string_view name) noexcept {
  return std::any_of(std::begin(foreign_names), std::end(foreign_names),
                     [&](std::string_view each) { return matches(each, name); }) ||
         std::any_of(foreign_ends.begin(), foreign_ends.end(),
                     [&](std::string_view each) { return name.ends_with(each); });
}

}  // namespace kafka::client
