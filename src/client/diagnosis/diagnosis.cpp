// SPDX-License-Identifier: Apache-2.0
#include "client/diagnosis/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <kafka/broker_errc.hpp>

#include "base/error_parts.hpp"
#include "base/syntax/phrases.hpp"
#include "client/cluster/coordinator_advice.hpp"
#include "client/config/jaas.hpp"

namespace kafka {

std::string_view to_string(diagnosis_step step) noexcept {
  constexpr std::array<std::string_view, 9> names{"name",  "tcp",      "tls",   "certificate", "api_versions",
                                                  "login", "metadata", "topic", "group"};
  const auto at = static_cast<std::size_t>(step);
  return at < names.size() ? names[at] : "unknown";
}

std::string_view to_string(verdict outcome) noexcept {
  constexpr std::array<std::string_view, 4> names{"ok", "warning", "failed", "skipped"};
  const auto at = static_cast<std::size_t>(outcome);
  return at < names.size() ? names[at] : "unknown";
}

namespace client {

namespace {

using step = diagnosis_step;

constexpr std::int64_t days_left_min = 30;
constexpr std::size_t names_shown_max = 8;

bool has_tls(const security_config& used) noexcept {
  return used.protocol == security_protocol::ssl || used.protocol == security_protocol::sasl_ssl;
}
bool has_login(const security_config& used) noexcept {
  return used.protocol == security_protocol::sasl_plaintext || used.protocol == security_protocol::sasl_ssl;
}

bool is_loopback(std::string_view host) noexcept {
  return host == "localhost" || host == "::1" || host == "[::1]" || host.starts_with("127.");
}

std::string joined(const std::vector<std::string>& names) {
  return join_first(names, names_shown_max);
}

using mend_row = std::pair<remedy, std::string_view>;

template <std::size_t Count>
std::string mend_in(const std::array<mend_row, Count>& mends, remedy wanted) {
  const auto found = std::find_if(mends.begin(), mends.end(), [&](const mend_row& row) { return row.first == wanted; });
  return found == mends.end() ? "" : std::string(found->second);
}

/// The advice for an error that points to a setting, which `wanted` identifies. Empty if there is no such advice.
std::string mend_setting(remedy wanted, step failed, const node& server, const security_config& used) {
  if (wanted == remedy::protocol) {
    // The connection worked up to authentication, so the TLS setting is right, but this port does not use SASL.
    if (failed == step::login) {
      return std::string("set security.protocol to ") + (has_tls(used) ? "SSL" : "PLAINTEXT") +
             ", or use a port with SASL";
    }
    if (has_tls(used)) {
      return std::string("use the TLS port, or set security.protocol to ") +
             (has_login(used) ? "SASL_PLAINTEXT, which does not encrypt the login or the records" : "PLAINTEXT");
    }
    return std::string("set security.protocol to ") +
           (has_login(used) ? "SASL_SSL" : "SSL (SASL_SSL if the cluster requires SASL)");
  }
  if (wanted == remedy::host_name) {
    return (server.id < 0 ? std::string("use a host name from the certificate in bootstrap.servers")
                          : "set advertised.listeners of broker " + std::to_string(server.id) +
                                " to a host name from the certificate") +
           ", or set ssl.endpoint.identification.algorithm to an empty value";
  }
  constexpr std::array mends{
      mend_row{remedy::truststore, "set ssl.truststore.location to the cluster's CA certificate"},
      mend_row{remedy::cipher_suites,
               "leave ssl.cipher.suites and ssl.enabled.protocols unset, or set ssl.keystore.location if the cluster "
               "requires client certificates"},
      mend_row{remedy::tls_versions, "set ssl.enabled.protocols to TLSv1.2,TLSv1.3"},
      mend_row{remedy::revoked, "replace the broker's certificate"},
      mend_row{remedy::revocation_list,
               "set ssl.crl.location to a current revocation list from the issuer of the broker's certificate"},
      mend_row{remedy::keystore, "set ssl.keystore.location to this client's certificate and key"},
      mend_row{remedy::own_certificate,
               "set ssl.keystore.location to a certificate that the cluster trusts and that has not expired"},
      mend_row{remedy::mechanism, "set sasl.mechanism to a mechanism that the broker supports"}};
  return mend_in(mends, wanted);
}

std::string mend_unreachable(step failed, const node& server) {
  if (server.id < 0) {
    return failed == step::name ? "correct the name in bootstrap.servers, or add it to DNS or /etc/hosts"
                                : "check that the broker is running, that bootstrap.servers has the right port, and "
                                  "that no firewall blocks it";
  }
  const std::string own = is_loopback(server.host) ? " (a loopback address points to the client's own machine)" : "";
  return "set advertised.listeners of broker " + std::to_string(server.id) + " to an address that " +
         (failed == step::name
              ? "resolves here, or add this name to DNS or /etc/hosts"
              : "can be reached from here" + own + ", or allow this machine to connect to the current address");
}

/// The general advice for a failed step. Used if mend_setting() has no advice for the error.
std::string mend_step(step failed, const node& server, const error& why, const security_config& used) {
  switch (failed) {
    case step::name:
    case step::tcp:
      return mend_unreachable(failed, server);
    case step::tls:
      return why.retriable() ? "check whether this port uses TLS (security.protocol)"
                             : "renew the broker's certificate, or correct the system clock";
    case step::login:
      if (uses_kerberos(used)) {
        return why == client_errc::authentication_failed
                   ? "check that the broker's keytab has the current key of this principal, and that the clocks of the "
                     "broker and the KDC agree"
                   : "retry, because brokers close the connection after a temporary Kerberos error; if it persists, "
                     "check the broker's log";
      }
      if (why != client_errc::authentication_failed)
        return "check that this port uses SASL (security.protocol) and that the user name and password are correct";
      if (used.mechanism == "OAUTHBEARER")
        return "check that the token was issued for this cluster and that its principal has access";
      return "correct the user name or the password (sasl.username and sasl.password, or sasl.jaas.config)";
    case step::metadata:
      if (why == client_errc::authentication_failed && !has_login(used)) {
        return std::string("set security.protocol to ") + (has_tls(used) ? "SASL_SSL" : "SASL_PLAINTEXT") +
               ", and set sasl.mechanism";
      }
      return "check the broker's log";
    default:
      if (why == broker_errc::rebootstrap_required) {
        return "set advertised.listeners of broker " + std::to_string(server.id) +
               " to an address that no other broker uses";
      }
      return "check the port in bootstrap.servers, and whether it uses TLS (security.protocol)";
  }
}

/// The advice for a client that could not get a token or a Kerberos ticket.
std::string mend_token(const error& why, const security_config& used) {
  if (uses_kerberos(used)) {
    // Kerberos errors may carry their own advice, which begins with a semicolon and a space.
    const std::string& advice = error_parts::fields_of(why).advice;
    return advice.empty() ? "check krb5.conf; KRB5_TRACE=/dev/stderr shows what the Kerberos library does"
                          : advice.substr(2);
  }
  if (used.token_provider) return "check why security_config::token_provider returns no token";
  if (used.mechanism == "AWS_MSK_IAM") return "correct the AWS access keys, profile or role named in the error";
  constexpr std::string_view tls = "correct the token endpoint's TLS options in sasl.jaas.config";
  constexpr std::array mends{
      mend_row{remedy::proxy, "correct the proxy environment variable, or list the token endpoint in no_proxy"},
      mend_row{remedy::token_file,
               "set sasl.oauthbearer.token.endpoint.url to a file with a token that has not expired"},
      mend_row{remedy::truststore, "set https.ca.location to the token endpoint's CA certificate"},
      mend_row{remedy::protocol, "use the https port in sasl.oauthbearer.token.endpoint.url"},
      mend_row{remedy::https, "check whether sasl.oauthbearer.token.endpoint.url must begin with https://"},
      mend_row{remedy::host_name, "use a host name from the certificate in sasl.oauthbearer.token.endpoint.url"},
      mend_row{remedy::renewal, "renew the token endpoint's certificate, or correct the system clock"},
      mend_row{remedy::keystore, tls},
      mend_row{remedy::own_certificate, tls},
      mend_row{remedy::cipher_suites, tls},
      mend_row{remedy::tls_versions, tls},
      mend_row{
          remedy::token_assertion,
          "check the sasl.oauthbearer.assertion settings, and that the OpenID provider has the matching public key"},
      mend_row{remedy::token_identity,
               "check the query in sasl.oauthbearer.config, and that the managed identity is assigned to this machine"},
      mend_row{remedy::token_scope, "correct sasl.oauthbearer.scope"},
      mend_row{remedy::token_credentials,
               "correct sasl.oauthbearer.client.credentials.client.id or "
               "sasl.oauthbearer.client.credentials.client.secret"},
      mend_row{remedy::token_rights, "ask the OpenID provider's administrator to allow this client to request tokens"},
      mend_row{remedy::retry_later, "retry later, or check the token endpoint's log"}};
  if (std::string mend = mend_in(mends, error_parts::remedy_of(why)); !mend.empty()) return mend;
  if (!why.retriable()) {
    return "set sasl.oauthbearer.token.endpoint.url to the URL at which the OpenID provider issues tokens";
  }
  return "check that the token endpoint is running and reachable from here, and that "
         "sasl.oauthbearer.token.endpoint.url is correct";
}

/// The authorized operations of KIP-430. The bits are numbered like Kafka's operations.
struct rights {
  explicit rights(std::int32_t bits) noexcept : bits_(bits) {}
  [[nodiscard]] bool are_known() const noexcept { return bits_ != INT32_MIN; }
  [[nodiscard]] bool read() const noexcept { return has(3); }
  [[nodiscard]] bool write() const noexcept { return has(4); }

 private:
  [[nodiscard]] bool has(unsigned operation) const noexcept {
    return (static_cast<std::uint32_t>(bits_) >> operation & 1U) != 0;
  }
  std::int32_t bits_;
};

finding about(step what, const std::string& subject, verdict outcome, std::string text, std::string mend = {}) {
  return {.step = what, .subject = subject, .verdict = outcome, .text = std::move(text), .mend = std::move(mend)};
}

finding explain_certificate(const std::string& subject, const server_visit::certificate& shown) {
  finding out = about(step::certificate, subject, verdict::ok, shown.text + ", ");
  if (!shown.valid_from.empty()) {
    out.verdict = verdict::warning;
    out.text += "not valid before " + shown.valid_from;
    out.mend = "renew the certificate, or correct the system clock";
    return out;
  }
  if (shown.days_left < 0) {
    out.text += "expired " + counted(-shown.days_left, "day") + " ago";
  } else {
    out.text += counted(shown.days_left, "day") + " left";
  }
  if (shown.days_left < days_left_min) {
    out.verdict = verdict::warning;
    out.mend = "renew the certificate";
  }
  return out;
}

/// Reports the worst problem of the topic's partitions: no leader, fewer in-sync replicas than `in_sync_min`, or
/// out-of-sync replicas.
finding explain_partitions(const std::string& name, const protocol::metadata_response::topic& topic,
                           std::size_t in_sync_min) {
  using partition = protocol::metadata_response::partition;
  std::vector<std::string> found;
  std::set<std::int32_t> offline;
  const auto find = [&](const auto& is_meant) {
    for (const partition& each : topic.partitions) {
      if (!is_meant(each)) continue;
      found.push_back(name + "-" + std::to_string(each.partition_index));
      offline.insert(each.offline_replicas.begin(), each.offline_replicas.end());
    }
    return !found.empty();
  };
  const auto finding_of = [&](verdict outcome, const std::string& lack, const std::string& otherwise = {}) {
    std::vector<std::string> brokers;
    brokers.reserve(offline.size());
    for (const std::int32_t id : offline) brokers.push_back(std::to_string(id));
    const std::string mend = "start the offline brokers" + (brokers.empty() ? "" : ": " + joined(brokers));
    return about(step::topic, name, outcome, joined(found) + (found.size() == 1 ? " has " : " have ") + lack,
                 mend + otherwise);
  };
  if (find([](const partition& each) { return each.leader_id < 0; }))
    return finding_of(verdict::failed, "no leader and cannot be read or written");
  // Since Kafka 3.7, brokers cap min.insync.replicas at the partition's number of replicas.
  if (find([&](const partition& each) {
        return each.isr_nodes.size() < std::min(in_sync_min, each.replica_nodes.size());
      })) {
    return finding_of(verdict::failed,
                      "fewer in-sync replicas than min.insync.replicas=" + std::to_string(in_sync_min) +
                          ", so writes with acks=all fail",
                      ", or lower the topic's min.insync.replicas");
  }
  if (find([](const partition& each) { return each.isr_nodes.size() < each.replica_nodes.size(); }))
    return finding_of(verdict::warning, "out-of-sync replicas");
  return about(step::topic, name, verdict::ok, "");
}

finding explain_rights(const std::string& name, const protocol::metadata_response::topic& topic) {
  const std::string size = counted(topic.partitions.size(), "partition");
  const rights may(topic.topic_authorized_operations);
  if (!may.are_known()) return about(step::topic, name, verdict::ok, size + "; the broker does not report permissions");
  if (may.read() && may.write()) return about(step::topic, name, verdict::ok, size + ", Read and Write allowed");
  if (!may.read() && !may.write()) {
    return about(step::topic, name, verdict::failed, size + ", this user has neither Read nor Write permission",
                 "ask the cluster's administrator to grant Read or Write on topic " + name);
  }
  const std::string missing = may.read() ? "Write" : "Read";
  return about(
      step::topic, name, verdict::warning,
      size + (may.read() ? ", Read allowed, Write denied" : ", Write allowed, Read denied"),
      "if the application needs it, ask the cluster's administrator to grant " + missing + " on topic " + name);
}

std::string describe_login(const server_visit& visit) {
  if (visit.session_lifetime.count() == 0) return visit.login;
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(visit.session_lifetime);
  return visit.login + ", re-authentication within " + std::to_string(seconds.count()) + " s";
}

}  // namespace

std::string address_of(const node& server) {
  const bool is_bare_ipv6 = server.host.find(':') != std::string::npos && server.host.front() != '[';
  return (is_bare_ipv6 ? "[" + server.host + "]" : server.host) + ":" + std::to_string(server.port);
}

std::string_view release_like(const protocol::api_versions& versions) {
  using row = std::pair<std::int16_t, std::string_view>;
  const auto last_up_to = [](const auto& rows, std::int16_t version) {
    std::string_view found = rows.front().second;
    for (const row& each : rows) {
      if (each.first <= version) found = each.second;
    }
    return found;
  };
  // Maps the highest supported level of metadata.version to a release. Brokers without that feature are older, use
  // ZooKeeper or are not Apache Kafka, and are judged by their Metadata version below.
  constexpr std::array levels{row{1, "3.3"},  row{8, "3.4"},  row{9, "3.5"},  row{12, "3.6"},
                              row{15, "3.7"}, row{20, "3.8"}, row{21, "3.9"}, row{22, "4.0"},
                              row{26, "4.1"}, row{28, "4.2"}, row{30, "4.3"}, row{31, "4.4"}};
  if (const auto level = versions.supported_feature("metadata.version")) return last_up_to(levels, level->max);
  constexpr std::array metadata{row{0, "0.10"}, row{3, "0.11"}, row{5, "1.0"},  row{6, "2.0"},  row{7, "2.1"},
                                row{8, "2.3"},  row{9, "2.4"},  row{10, "2.8"}, row{12, "3.1"}, row{13, "4.0"}};
  const auto range = versions.range(api_key::metadata);
  return last_up_to(metadata, range ? range->max : std::int16_t{0});
}

finding explain_failure(diagnosis_step failed, const node& server, const error& why, const security_config& used) {
  const std::string subject = address_of(server);
  const error own = error_parts::without_subject(why);
  const std::string problem(error_parts::problem_of(own));
  std::string mend = mend_setting(error_parts::remedy_of(why), failed, server, used);
  if (mend.empty()) mend = mend_step(failed, server, why, used);
  // A port forward accepts the connection first, and closes it if it cannot reach the broker.
  if ((failed == step::tls || failed == step::api_versions) && why == client_errc::connection_lost)
    mend.insert(0,
                "if this is a port forward or a load balancer, check that the broker behind it is running; otherwise ");
  return about(failed, subject, verdict::failed, problem.empty() ? why.message() : problem, std::move(mend));
}

finding explain_missing_token(const node& server, const error& why, const security_config& used) {
  return about(step::login, address_of(server), verdict::failed, std::string(error_parts::problem_of(why)),
               mend_token(why, used));
}

std::vector<finding> explain(const server_visit& visit, const security_config& used) {
  std::vector<finding> all;
  const std::string subject = address_of(visit.server);
  const auto add = [&](step what, std::string text) {
    const auto found = visit.done.find(what);
    if (found == visit.done.end()) return;
    all.push_back(about(what, subject, verdict::ok, std::move(text)));
    all.back().time = found->second;
  };
  const auto add_failure = [&](step what) {
    if (visit.failed != what) return;
    all.push_back(visit.lacks_token ? explain_missing_token(visit.server, visit.failure, used)
                                    : explain_failure(what, visit.server, visit.failure, used));
    all.back().time = visit.failed_after;
  };
  const bool has_name = visit.addresses != std::vector{visit.server.host};
  if (has_name) add(step::name, joined(visit.addresses));
  add_failure(step::name);
  add(step::tcp, visit.address);
  add_failure(step::tcp);
  add(step::tls, visit.tls);
  if (!used.check_certificate && visit.done.contains(step::tls)) {
    all.back().verdict = verdict::warning;
    all.back().text += ", certificate not verified";
    const bool has_own = !used.ca_location.empty() || !used.ca_pem.empty();
    all.back().mend = std::string("remove enable.ssl.certificate.verification=false") +
                      (has_own ? "" : "; if the cluster has a private CA, also set ssl.truststore.location");
  }
  add_failure(step::tls);
  for (const auto& each : visit.certificates) all.push_back(explain_certificate(subject, each));
  add(step::api_versions, "API versions match Kafka " + std::string(release_like(visit.versions)));
  add_failure(step::api_versions);
  add(step::login, describe_login(visit));
  add_failure(step::login);
  if (!visit.login_skipped.empty()) {
    all.push_back(about(step::login, subject, verdict::skipped, visit.login_skipped));
  }
  return all;
}

finding explain(const node& server, const protocol::metadata_response& cluster, std::string_view known_cluster) {
  const std::string id = cluster.cluster_id.value_or("");
  std::vector<std::string> brokers;
  brokers.reserve(cluster.brokers.size());
  for (const auto& each : cluster.brokers) brokers.push_back(address_of({each.node_id, each.host, each.port}));
  finding out =
      about(step::metadata, address_of(server), verdict::ok, "cluster " + (id.empty() ? "without an id" : id));
  // List the brokers only while no cluster id is known, normally for the first server, because all servers of a cluster
  // report the same brokers.
  if (known_cluster.empty()) out.text += ", with brokers " + joined(brokers);
  if (brokers.empty()) {
    out.verdict = verdict::failed;
    out.text = "the metadata lists no brokers";
    out.mend = "wait until the cluster has started";
  } else if (!known_cluster.empty() && !id.empty() && id != known_cluster) {
    out.verdict = verdict::failed;
    out.text = "cluster " + id + ", but the previous servers belong to " + std::string(known_cluster);
    out.mend = "list only brokers of one cluster in bootstrap.servers";
  }
  return out;
}

finding explain_refusal(diagnosis_step what, const std::string& name, const error& why) {
  const std::string kind(to_string(what));
  if (why == broker_errc::topic_authorization_failed || why == broker_errc::group_authorization_failed) {
    return about(what, name, verdict::failed, "this user has no permission to describe the " + kind,
                 "ask the cluster's administrator to grant " +
                     std::string(what == step::group ? "Read" : "Read or Write") + " on " + kind + " " + name);
  }
  if (why == broker_errc::unknown_topic_or_partition) {
    return about(what, name, verdict::failed, "the topic does not exist", "create it, or correct its name");
  }
  if (why == broker_errc::coordinator_not_available)
    return about(what, name, verdict::failed, why.message(), std::string(group_coordinator_advice));
  return about(what, name, verdict::failed, why.message(),
               why.retriable() ? "retry shortly" : "check the brokers' logs");
}

bool lacks_replicas(const protocol::metadata_response::topic& topic) noexcept {
  return std::any_of(topic.partitions.begin(), topic.partitions.end(),
                     [](const auto& each) { return each.isr_nodes.size() < each.replica_nodes.size(); });
}

finding explain(const std::string& name, const protocol::metadata_response::topic& topic, std::size_t in_sync_min) {
  if (topic.error_code != 0)
    return explain_refusal(step::topic, name, error(static_cast<broker_errc>(topic.error_code)));
  finding state = explain_partitions(name, topic, in_sync_min);
  if (state.verdict == verdict::failed) return state;
  finding allowed = explain_rights(name, topic);
  return allowed.verdict == verdict::ok && state.verdict == verdict::warning ? state : allowed;
}

finding explain(const std::string& name, const protocol::describe_groups_response::group& group) {
  if (group.error_code != 0)
    return explain_refusal(step::group, name, error(static_cast<broker_errc>(group.error_code)));
  const rights may(group.authorized_operations);
  if (!may.are_known()) {
    return about(step::group, name, verdict::ok,
                 "this user can describe the group; the broker does not report permissions");
  }
  if (may.read()) return about(step::group, name, verdict::ok, "this user can join the group and commit offsets");
  return about(step::group, name, verdict::failed, "this user can describe the group but has no permission to join it",
               "ask the cluster's administrator to grant Read on group " + name);
}

}  // namespace client
}  // namespace kafka
