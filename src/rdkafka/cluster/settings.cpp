// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cluster/settings.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/properties.hpp>

#include "base/sizes.hpp"
#include "base/text.hpp"
#include "client/config/config_table.hpp"
#include "rdkafka/base/version.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/cluster/core_rules.hpp"
#include "rdkafka/system/system_log.hpp"
#include "system/file.hpp"

namespace kafka::rdkafka {

namespace {

using std::chrono::milliseconds;

void demand(bool holds, const std::string& rule) {
  if (!holds) throw error(client_errc::invalid_config, rule);
}

bool is_idempotent(const property_texts& texts) {
  return texts.flag("enable.idempotence") || texts.is_set("transactional.id");
}

milliseconds time_of(const property_texts& texts, std::string_view name) {
  return milliseconds(texts.number(name));
}
std::int32_t count_of(const property_texts& texts, std::string_view name) {
  return static_cast<std::int32_t>(texts.number(name));
}

/// librdkafka passes the keytab and the principal only to kinit, which it does not run with a relogin time of 0.
bool uses_keytab(const property_texts& texts) {
  return texts.get("security.protocol").starts_with("sasl") && texts.get("sasl.mechanisms") == "GSSAPI" &&
         !texts.get("sasl.kerberos.keytab").empty() && texts.number("sasl.kerberos.min.time.before.relogin") != 0;
}

/// Whether librdkafka would run a command to get the ticket of `sasl.kerberos.principal`. Applications that leave the
/// ticket cache to others turn that off, and may then name any principal.
bool expects_kinit(const property_texts& texts) {
  const std::string command = texts.get("sasl.kerberos.kinit.cmd");
  const auto names = [&command](std::string_view what) { return command.find(what) != std::string::npos; };
  // Configurations copy this default without meaning it. It counts only if the command can get its ticket, which one
  // that needs the missing keytab cannot.
  if (texts.get("sasl.kerberos.principal") == "kafkaclient" &&
      (names("%{sasl.kerberos.keytab}") || !(names("%{sasl.kerberos.principal}") || names("kafkaclient"))))
    return false;
  constexpr std::array<std::string_view, 5> idle = {"", ":", "true", "/bin/true", "/usr/bin/true"};
  return texts.number("sasl.kerberos.min.time.before.relogin") != 0 &&
         std::ranges::find(idle, trimmed(command, " \t\r\n")) == idle.end();
}

/// Resolves librdkafka's escape sequences, except for the one that security_config::extensions has too.
std::string plain_extensions(std::string_view text) {
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '\\') {
      if (text[at] == ',' && out.ends_with('\\')) out += ' ';  // which is trimmed; this comma is not escaped
      out += text[at];
    } else if (++at < text.size()) {
      const char next = text[at];
      if (next == ',') out += '\\';
      out += next == 't' ? '\t' : next == 'n' ? '\n' : next == 'r' ? '\r' : next;
    }
  }
  return out;
}

bool lacks_keytab_file(const property_texts& texts) {
  std::string path = texts.get("sasl.kerberos.keytab");
  if (path.starts_with("FILE:") || path.starts_with("file:")) path.erase(0, path.find(':') + 1);
  return uses_keytab(texts) && !kafka::system::open_for_reading(path);
}

/// For rd_kafka_sasl_set_credentials. As in librdkafka, the configuration must have a user and a password all the same.
void allow_new_account(rd_kafka_t& client, security_config& security) {
  if (security.username.empty() || security.password.empty()) return;
  security.credentials_provider = [&client, configured = sasl_credentials{security.username, security.password}] {
    return logins_of(client).changed_account().value_or(configured);
  };
}

/// TLS is not among these settings: the client's connector adds it to each connection.
template <class Config>
void set_login(rd_kafka_t& client, Config& config) {
  const property_texts& texts = client.conf->texts;
  if (!texts.get("security.protocol").starts_with("sasl")) return;
  const auto take = [&](std::initializer_list<const char*> names) {
    for (const char* const name : names) {
      if (error why = texts.is_set(name) ? set_property(config, name, texts.get(name)) : error()) throw why;
    }
  };
  security_config& security = config.connection.security;
  security.protocol = security_protocol::sasl_plaintext;
  security.mechanism = texts.get("sasl.mechanisms");
  if (security.mechanism == "GSSAPI") {
    if (uses_keytab(texts)) take({"sasl.kerberos.keytab"});
    // No command is run, so the cache may hold another user's ticket.
    if (uses_keytab(texts) || expects_kinit(texts)) take({"sasl.kerberos.principal"});
    // librdkafka uses the ticket cache even if kinit fails. The keytab remains the second choice, as it may appear
    // later.
    if (lacks_keytab_file(texts))
      security.jaas_config = secret("com.sun.security.auth.module.Krb5LoginModule required useTicketCache=true;");
    return take({"sasl.kerberos.service.name"});
  }
  if (security.mechanism != "OAUTHBEARER") {
    take({"sasl.username", "sasl.password"});
    return allow_new_account(client, security);
  }
  if (logins_of(client).has_own_tokens()) {
    security.token_provider = [&client](const token_request&, token_answer answer) {
      logins_of(client).want_token(std::move(answer));
    };
    return;
  }
  take({"sasl.oauthbearer.client.id", "sasl.oauthbearer.client.secret", "sasl.oauthbearer.scope",
        "sasl.oauthbearer.audience", "sasl.oauthbearer.token.endpoint.url", "https.ca.location", "https.ca.pem",
        "ssl.providers"});
  security.extensions = plain_extensions(texts.get("sasl.oauthbearer.extensions"));
  demand(texts.get("sasl.oauthbearer.metadata.authentication.type") != "aws_iam",
         "`sasl.oauthbearer.metadata.authentication.type=aws_iam` requires a token refresh callback");
  take({"sasl.oauthbearer.grant.type", "sasl.oauthbearer.metadata.authentication.type"});
  if (security.metadata_authentication == metadata_authentication::azure_imds) take({"sasl.oauthbearer.config"});
  // librdkafka has no client assertions: it ignores these with the client_credentials grant.
  if (security.grant_type == oauth_grant::jwt_bearer) {
    take({"sasl.oauthbearer.assertion.file"});
    if (security.assertion_file.empty())
      take({"sasl.oauthbearer.assertion.private.key.file", "sasl.oauthbearer.assertion.private.key.pem"});
    take({"sasl.oauthbearer.assertion.algorithm", "sasl.oauthbearer.assertion.private.key.passphrase",
          "sasl.oauthbearer.assertion.jwt.template.file", "sasl.oauthbearer.assertion.claim.iss",
          "sasl.oauthbearer.assertion.claim.sub", "sasl.oauthbearer.assertion.claim.aud",
          "sasl.oauthbearer.assertion.claim.exp.seconds", "sasl.oauthbearer.assertion.claim.nbf.seconds",
          "sasl.oauthbearer.assertion.claim.jti.include"});
  }
  security.urlencode_header = security.client_id.find(':') != std::string::npos;
  if (client.conf->token_authorities.empty()) return;
  security.token_ca_location.clear();
  security.token_ca_pem.append("\n").append(client.conf->token_authorities);
}

template <class Config>
void set_common(rd_kafka_t& client, Config& config) {
  const property_texts& texts = client.conf->texts;
  config.bootstrap_servers = "localhost:9092";  // replaced by the broker_table before anything connects
  config.client_id = texts.get("client.id");
  config.log = client.log_handler();
  connection_config& to = config.connection;
  // librdkafka looks for late requests only once a second, and programs with very short timeouts depend on that.
  to.request_timeout = time_of(texts, "socket.timeout.ms") + std::chrono::seconds(1);
  to.connect_timeout = to.connect_timeout_max = time_of(texts, "socket.connection.setup.timeout.ms");
  to.reconnect_backoff = time_of(texts, "reconnect.backoff.ms");
  to.reconnect_backoff_max = time_of(texts, "reconnect.backoff.max.ms");
  to.retry_backoff_max = time_of(texts, "retry.backoff.max.ms");
  to.retry_backoff = std::min(time_of(texts, "retry.backoff.ms"), to.retry_backoff_max);
  // The last connection is replaced at once, so a lower limit would flood the brokers with connections.
  if (texts.number("connections.max.idle.ms") > 0)
    to.connections_max_idle = std::max(time_of(texts, "connections.max.idle.ms"), std::chrono::milliseconds(1000));
  to.metadata_max_age =
      time_of(texts, texts.number("topic.metadata.refresh.interval.ms") > 0 ? "topic.metadata.refresh.interval.ms"
                                                                            : "metadata.max.age.ms");
  to.api_versions_max = texts.get("api.max.versions");
  to.push_metrics = texts.flag("enable.metrics.push");
  if (texts.number("rejected.login.timeout.ms") >= 0)
    to.security.rejected_login_timeout = time_of(texts, "rejected.login.timeout.ms");
  constexpr std::int64_t least_limit = 1024;
  if (texts.is_set("receive.message.max.bytes"))
    to.response_bytes_max = static_cast<std::size_t>(std::max(texts.number("receive.message.max.bytes"), least_limit));
  for (const char* const name : {"socket.send.buffer.bytes", "socket.receive.buffer.bytes", "broker.address.family",
                                 "metadata.recovery.strategy", "metadata.recovery.rebootstrap.trigger.ms"}) {
    if (error why = texts.is_set(name) ? set_property(config, name, texts.get(name)) : error()) throw why;
  }
  if (client.conf->texts.number("test.mock.num.brokers") == 0) set_login(client, config);
}

void check_assignors(const property_texts& texts) {
  const std::vector<std::string> assignors = words_of(texts.get("partition.assignment.strategy"), ", ");
  for (const std::string& one : assignors) {
    demand(one == "range" || one == "roundrobin" || one == "cooperative-sticky",
           "Unsupported partition.assignment.strategy: " + one);
    demand((one == "cooperative-sticky") == (assignors.front() == "cooperative-sticky"),
           "partition.assignment.strategy: all assignors must have the same protocol type");
  }
}

void check_consumer(const property_texts& texts) {
  if (texts.get("group.protocol") == "classic") {
    demand(texts.number("max.poll.interval.ms") >= texts.number("session.timeout.ms"),
           "`max.poll.interval.ms` must be >= `session.timeout.ms`");
  } else {
    for (const std::string name :
         {"session.timeout.ms", "partition.assignment.strategy", "group.protocol.type", "heartbeat.interval.ms"}) {
      demand(!texts.is_set(name),
             "`" + name + "` is not supported for `group.protocol=consumer`: the broker controls it");
    }
  }
  demand(!texts.is_set("fetch.max.bytes") || texts.number("fetch.max.bytes") >= texts.number("message.max.bytes"),
         "`fetch.max.bytes` must be >= `message.max.bytes`");
}

void check_producer(const property_texts& texts) {
  constexpr int remembered_batches = 5;
  if (!is_idempotent(texts))
    return demand(!texts.flag("enable.gapless.guarantee"), "`enable.gapless.guarantee` requires `enable.idempotence`");
  demand(texts.flag("enable.idempotence") || !texts.is_set("enable.idempotence"),
         "`transactional.id` requires `enable.idempotence=true`");
  demand(!texts.is_set("max.in.flight") || texts.number("max.in.flight") <= remembered_batches,
         "`max.in.flight` must be set <= 5 with `enable.idempotence`");
  demand(texts.number("retries") >= 1, "`retries` must be set >= 1 with `enable.idempotence`");
}

}  // namespace

void check_client(rd_kafka_t& client, bool shares) {
  check_version_variable();
  const property_texts& texts = client.conf->texts;
  demand(texts.number("reconnect.backoff.max.ms") >= texts.number("reconnect.backoff.ms"),
         "`reconnect.backoff.max.ms` must be >= `reconnect.backoff.ms`");
  demand(!texts.is_set("ssl.keystore.location") || texts.is_set("ssl.keystore.password"),
         "`ssl.keystore.password` is mandatory with `ssl.keystore.location`");
  demand(texts.get("sasl.mechanisms") != "OAUTHBEARER" || !texts.flag("enable.sasl.oauthbearer.unsecure.jwt") ||
             !client.conf->on_token_needed,
         "`enable.sasl.oauthbearer.unsecure.jwt` cannot be combined with a token refresh callback");
  if (texts.get("security.protocol").starts_with("sasl") && texts.get("sasl.mechanisms") == "GSSAPI" &&
      texts.is_set("sasl.kerberos.kinit.cmd") && !texts.get("sasl.kerberos.kinit.cmd").empty() &&
      texts.get("sasl.kerberos.keytab").empty() && texts.number("sasl.kerberos.min.time.before.relogin") != 0) {
    client.log(
        severity::warning, "CONFWARN",
        "`sasl.kerberos.kinit.cmd` is not run: set `sasl.kerberos.keytab`, or run kinit outside the application");
  }
  if (lacks_keytab_file(texts)) {
    client.log(severity::warning, "CONFWARN",
               "`sasl.kerberos.keytab` cannot be read, so the ticket cache is tried first: " +
                   texts.get("sasl.kerberos.keytab"));
  }
  if (shares) return;
  check_assignors(texts);
  if (client.type != RD_KAFKA_PRODUCER) return check_consumer(texts);
  check_producer(texts);
  if (client.conf->topic_defaults) check_topic(*client.conf, *client.conf->topic_defaults);
  if (!is_idempotent(texts)) return;
  // rd_kafka_conf() shows what is in effect.
  (void)client.conf->texts.set("enable.idempotence", "true", nullptr, 0);
  if (!texts.is_set("max.in.flight")) (void)client.conf->texts.set("max.in.flight", "5", nullptr, 0);
}

void check_topic(const rd_kafka_conf_t& conf, const rd_kafka_topic_conf_t& topic) {
  const std::int64_t timeout = topic.texts.number("message.timeout.ms");
  demand(timeout == 0 || !conf.texts.is_set("linger.ms") || timeout > conf.texts.number("linger.ms"),
         "`message.timeout.ms` must be greater than `linger.ms`");
  if (!is_idempotent(conf.texts)) return;
  demand(topic.texts.number("acks") == -1, "`acks` must be set to `all` with `enable.idempotence`");
  demand(topic.texts.get("queuing.strategy") == "fifo",
         "`queuing.strategy` must be set to `fifo` with `enable.idempotence`");
  demand(!conf.texts.is_set("transactional.id") || !topic.texts.is_set("message.timeout.ms") ||
             timeout <= conf.texts.number("transaction.timeout.ms"),
         "`message.timeout.ms` must be set <= `transaction.timeout.ms`");
}

producer_config producer_settings(rd_kafka_t& client) {
  const property_texts& texts = client.conf->texts;
  producer_config config;
  set_common(client, config);
  config.idempotence = is_idempotent(texts) ? idempotence::on : idempotence::off;
  if (!is_idempotent(texts)) config.in_flight_max = in_flight_default;
  if (texts.is_set("max.in.flight")) config.in_flight_max = count_of(texts, "max.in.flight");
  config.retries = count_of(texts, "retries");
  config.compression_threads = count_of(texts, "compression.threads");
  config.transactional_id = texts.get("transactional.id");
  config.transaction_timeout = time_of(texts, "transaction.timeout.ms");
  config.allow_auto_create_topics = !texts.is_set("allow.auto.create.topics") || texts.flag("allow.auto.create.topics");
  // Messages are refused by their own sizes. These limits only leave room for what the format adds.
  constexpr std::int32_t framing = 1024;
  config.request_bytes_max = count_of(texts, "message.max.bytes") + framing;
  config.batch_bytes_max =
      static_cast<std::size_t>(std::min(texts.number("batch.size"), texts.number("message.max.bytes")));
  // A record_budget is the limit; see produce_rules::has_notes.
  constexpr std::int64_t kept_kbytes_min = 1024;
  config.buffer_memory = size_limit(std::max(texts.number("queue.buffering.max.kbytes"), kept_kbytes_min) * 1024);
  config.compression = settings_of(*client.conf, client.topics->defaults()).compression;  // so that it is checked
  return config;
}

client::topic_settings settings_of(const rd_kafka_conf_t& conf, const rd_kafka_topic_conf_t& topic) {
  const property_texts& texts = conf.texts;
  client::topic_settings out;
  const bool follows_transaction = texts.is_set("transactional.id") && !topic.texts.is_set("message.timeout.ms");
  const milliseconds timeout =
      follows_transaction ? time_of(texts, "transaction.timeout.ms") : time_of(topic.texts, "message.timeout.ms");
  out.delivery_timeout = timeout.count() == 0 ? milliseconds(INT32_MAX) : timeout;
  out.linger = std::min(time_of(texts, "linger.ms"), out.delivery_timeout - milliseconds(1));
  const std::int64_t acks = topic.texts.number("acks");
  out.acks = acks == 0 ? acks::none : acks == 1 ? acks::leader : acks::all;
  out.acks_timeout = time_of(topic.texts, "request.timeout.ms");
  const std::string codec = topic.texts.get("compression.codec");
  out.compression =
      parse_compression(codec == "inherit" ? texts.get("compression.codec") : codec).value_or(compression::none);
  producer_config level;
  if (topic.texts.number("compression.level") > 0) level.compression_level = count_of(topic.texts, "compression.level");
  out.compression_level = client::compression_level_for(out.compression, level);
  return out;
}

consumer_config consumer_settings(rd_kafka_t& client) {
  const property_texts& texts = client.conf->texts;
  consumer_config config;
  set_common(client, config);
  config.group_id = texts.get("group.id");
  if (!config.group_id.empty()) config.group_instance_id = texts.get("group.instance.id");
  if (texts.get("group.protocol") == "consumer") {
    config.group_protocol = group_protocol::consumer;
    config.remote_assignor = texts.get("group.remote.assignor");
  } else {
    config.assignors = texts.get("partition.assignment.strategy");
    config.session_timeout = std::max(time_of(texts, "session.timeout.ms"), milliseconds(3));
    config.heartbeat_interval = std::min(time_of(texts, "heartbeat.interval.ms"), config.session_timeout / 2);
  }
  config.max_poll_interval = time_of(texts, "max.poll.interval.ms");
  config.client_rack = texts.get("client.rack");
  config.compression_threads = count_of(texts, "compression.threads");
  config.read_committed = texts.get("isolation.level") == "read_committed";
  config.allow_auto_create_topics = texts.flag("allow.auto.create.topics");
  config.auto_commit = config.commit_first_position = config.new_partitions_from_start = false;
  // Partitions are added with the policy of their topic. This one only says what to expect.
  config.offset_reset = client.conf->topic_defaults ? reset_of(*client.conf->topic_defaults) : offset_reset::latest;
  config.fetch_bytes_min = count_of(texts, "fetch.min.bytes");
  config.fetch_wait_max = std::min(time_of(texts, "fetch.wait.max.ms"), time_of(texts, "socket.timeout.ms") / 2);
  if (config.fetch_wait_max < time_of(texts, "fetch.wait.max.ms"))
    client.log(severity::warning, "CONFWARN", "`fetch.wait.max.ms` was reduced to half of `socket.timeout.ms`");
  config.partition_fetch_bytes_max = count_of(texts, "fetch.message.max.bytes");
  const std::int64_t queued =
      std::max(texts.number("queued.max.messages.kbytes") * 1024, texts.number("message.max.bytes"));
  config.prefetch_bytes_max = static_cast<std::size_t>(texts.number("queued.max.messages.kbytes")) << 10U;
  config.fetch_bytes_max = static_cast<std::int32_t>(
      std::min(texts.number("fetch.max.bytes"), texts.is_set("fetch.max.bytes") ? INT32_MAX : queued));
  return config;
}

admin_config admin_settings(rd_kafka_t& client) {
  admin_config config;
  set_common(client, config);
  return config;
}

offset_reset reset_of(const rd_kafka_topic_conf_t& topic) {
  const std::string word = topic.texts.get("auto.offset.reset");
  if (word == "error") return offset_reset::none;
  return word == "smallest" ? offset_reset::earliest : offset_reset::latest;
}

}  // namespace kafka::rdkafka
