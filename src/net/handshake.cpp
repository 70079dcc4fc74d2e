// SPDX-License-Identifier: Apache-2.0
#include "net/handshake.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include <kafka/broker_errc.hpp>

#include "base/syntax/characters.hpp"
#include "base/syntax/words.hpp"
#include "net/connection_event.hpp"
#include "protocol/messages/api_versions.hpp"
#include "protocol/messages/metadata.hpp"
#include "protocol/messages/sasl.hpp"
#include "protocol/reader.hpp"

namespace kafka::net {

namespace {

/// After this many lost connections, the client tries version 0 (Azure Event Hubs resets the connection on version 4).
constexpr unsigned resets_before_version_0 = 2;
/// How long lost connections count. A broker that only restarted or was upgraded soon gets the newest version again.
constexpr std::chrono::minutes resets_remembered{5};
/// After this many connections that ended at their first request, a client without a login asks whether it needs one.
constexpr unsigned unheard_before_login_check = 2;
/// Since this version, the request contains the name of the client software.
constexpr std::int16_t software_name_since = 3;
/// Since this version, it also names the intended broker. Nothing else is new in it.
constexpr std::int16_t broker_named_since = 5;
/// Since this version, a Metadata response has the cluster id.
constexpr std::int16_t cluster_named_since = 2;
/// Before this version, the messages after the mechanism have no header, and a refusal is a closed connection.
constexpr std::int16_t framed_login_since = 1;

bool is_known(const broker_identity& broker) noexcept {
  return !broker.cluster_id.empty() && broker.node_id >= 0;
}

error refused(std::int16_t code, std::int16_t version) {
  return {static_cast<broker_errc>(code), "ApiVersions version " + std::to_string(version)};
}

std::string_view text_of(const shared_bytes& bytes) noexcept {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::string mechanisms_of(const protocol::sasl_handshake_response& response) {
  const std::string offered = join_list(response.mechanisms, ", ");
  return offered.empty() ? "no mechanism" : offered;
}

}  // namespace

std::string sanitised_software_text(std::string_view text) {
  const auto is_kept = [](char value) { return is_alphanumeric(value); };
  const auto first = std::find_if(text.begin(), text.end(), is_kept);
  const auto last = std::find_if(text.rbegin(), text.rend(), is_kept).base();
  if (first >= last) return "unknown";
  std::string out(first, last);
  for (char& value : out) {
    if (!is_alphanumeric(value, ".")) value = '-';
  }
  return out;
}

handshake::handshake(std::string_view software_name, std::string_view software_version, handshake_memory& memory,
                     broker_identity meant, protocol::version_limits limits)
    : software_name_(sanitised_software_text(software_name)),
      software_version_(sanitised_software_text(software_version)),
      memory_(memory),
      meant_(std::move(meant)),
      limits_(std::move(limits)) {}

handshake::step handshake::start(steady_time now, login_attempt login) {
  started_ = now;
  login_ = std::move(login);
  if (memory_.resets != 0 && now - memory_.last_reset >= resets_remembered) forget_resets();
  const bool careful = memory_.resets >= resets_before_version_0;
  if (careful) return ask_api_versions(0);
  // Without a broker to name, the previous version is enough. That saves a second request to every broker that does
  // not support the newest.
  const std::int16_t wanted = is_known(meant_) ? broker_named_since : broker_named_since - 1;
  return ask_api_versions(limits_.capped(api_key::api_versions, wanted));
}

handshake::step handshake::ask_api_versions(std::int16_t version) {
  state_ = state::api_versions;
  version_ = version;
  protocol::api_versions_request request;
  request.client_software_name = software_name_;
  request.client_software_version = software_version_;
  if (is_known(meant_)) {
    request.cluster_id = meant_.cluster_id;
    request.node_id = meant_.node_id;
  }
  question asked{api_key::api_versions, version, {}};
  if (error failure = protocol::encode(request, version, asked.body)) return fail(std::move(failure));
  return asked;
}

handshake::step handshake::answered(const shared_bytes& body, steady_time now) {
  if (state_ == state::login_check) return take_login_check(body);
  if (state_ == state::mechanism) return take_mechanism(body);
  if (state_ == state::login) return take_login(body);
  if (state_ == state::cluster_check) return take_cluster(body);
  return take_versions(body, now);
}

handshake::step handshake::take_versions(const shared_bytes& body, steady_time) {
  answered_ = true;
  protocol::reader start(body);
  const auto code = start.integer<std::int16_t>();
  if (!start.ok()) return fail(start.to_error("ApiVersionsResponse"));
  if (code == static_cast<std::int16_t>(broker_errc::unsupported_version)) return ask_lower_version(body);
  if (code == static_cast<std::int16_t>(broker_errc::invalid_request) && version_ >= software_name_since) {
    // The broker does not accept the software name. Version 0 has none.
    return ask_api_versions(0);
  }
  if (code == static_cast<std::int16_t>(broker_errc::rebootstrap_required) && is_known(meant_)) {
    return fail({broker_errc::rebootstrap_required, "the broker at this address is not node " +
                                                        std::to_string(meant_.node_id) + " of cluster " +
                                                        meant_.cluster_id});
  }
  if (code != 0) return fail(refused(code, version_));
  protocol::api_versions_response response;
  if (error failure = protocol::decode(body, version_, response)) return fail(std::move(failure));
  if (version_ > 0) forget_resets();
  const bool follows_login = versions_.range(api_key::api_versions).has_value();
  for (auto& entry : response.api_keys)
    entry.max_version = limits_.capped(static_cast<api_key>(entry.api_key), entry.max_version);
  versions_ = protocol::api_versions(response);
  pause_ = std::chrono::milliseconds(response.throttle_time_ms);
  if (login_.machine) return ask_for_mechanism(state::mechanism, login_.mechanism);
  if (version_ >= broker_named_since) meant_.verifies_cluster = false;
  if (follows_login) return finish();
  if (memory_.unheard >= unheard_before_login_check && versions_.at_least(api_key::sasl_handshake, framed_login_since))
    return ask_for_mechanism(state::login_check, "NONE");
  return finish();
}

handshake::step handshake::finish() {
  state_ = state::finished;
  const auto version = versions_.best(api_key::metadata);
  if (!std::exchange(meant_.verifies_cluster, false) || !version || *version < cluster_named_since) return versions_;
  state_ = state::cluster_check;
  version_ = *version;
  question asked{api_key::metadata, version_, {}};
  if (error failure = protocol::encode(protocol::metadata_request(), version_, asked.body))
    return fail(std::move(failure));
  return asked;
}

handshake::step handshake::take_cluster(const shared_bytes& body) {
  protocol::metadata_response response;
  if (error failure = protocol::decode(body, version_, response)) return fail(std::move(failure));
  const std::string found = response.cluster_id.value_or("");
  if (identifies_cluster(found) && found != meant_.cluster_id) return fail(foreign_cluster(found, meant_.cluster_id));
  pause_ = std::chrono::milliseconds(response.throttle_time_ms);
  return finish();
}

handshake::step handshake::log_in_again(login_attempt login) {
  login_ = std::move(login);
  return ask_for_mechanism(state::mechanism, login_.mechanism);
}

handshake::step handshake::ask_for_mechanism(state next, std::string mechanism) {
  state_ = next;
  question asked{api_key::sasl_handshake, framed_login_since, {}};
  const protocol::sasl_handshake_request request{std::move(mechanism)};
  if (error failure = protocol::encode(request, asked.version, asked.body)) return fail(std::move(failure));
  return asked;
}

handshake::step handshake::take_login_check(const shared_bytes& body) {
  protocol::sasl_handshake_response response;
  if (error failure = protocol::decode(body, framed_login_since, response)) return fail(std::move(failure));
  state_ = state::finished;
  if (static_cast<broker_errc>(response.error_code) != broker_errc::unsupported_sasl_mechanism ||
      response.mechanisms.empty()) {
    memory_.unheard = 0;
    return finish();
  }
  return error_parts::mended_by(remedy::none,
                                {client_errc::authentication_failed,
                                 "the port requires SASL authentication and supports " + mechanisms_of(response)},
                                " (security.protocol, sasl.mechanism)");
}

handshake::step handshake::take_mechanism(const shared_bytes& body) {
  protocol::sasl_handshake_response response;
  if (error failure = protocol::decode(body, framed_login_since, response)) return fail(std::move(failure));
  const auto code = static_cast<broker_errc>(response.error_code);
  if (code == broker_errc::none) return send_login(login_.machine->start());
  if (code == broker_errc::unsupported_sasl_mechanism) {
    return refused_login("this listener supports " + mechanisms_of(response), remedy::mechanism, " (sasl.mechanism)");
  }
  if (code == broker_errc::illegal_sasl_state) {
    return refused_login("this listener does not use SASL", remedy::protocol, " (security.protocol)");
  }
  return refused_login(error(code).message());
}

handshake::step handshake::send_login(const secret& message) {
  state_ = state::login;
  question asked{
      api_key::sasl_authenticate,
      versions_.best(api_key::sasl_authenticate).value_or(protocol::sasl_authenticate_request::api.versions.min),
      {}};
  version_ = asked.version;
  protocol::sasl_authenticate_request request;
  request.auth_bytes = shared_bytes::copy_of(message.reveal());
  if (error failure = protocol::encode(request, asked.version, asked.body)) return fail(std::move(failure));
  return asked;
}

handshake::step handshake::take_login(const shared_bytes& body) {
  protocol::sasl_authenticate_response response;
  if (error failure = protocol::decode(body, version_, response)) return fail(std::move(failure));
  if (response.error_code != 0) {
    const error code(static_cast<broker_errc>(response.error_code));
    const std::string text = response.error_message.value_or("");
    if (code.retriable()) return fail(code.with_context(text));
    return refused_login(text.empty() ? code.message() : text);
  }
  sasl_login::step next = login_.machine->answered(text_of(response.auth_bytes));
  if (next.failure) return std::move(next.failure);
  if (!next.is_done) return send_login(next.next);
  session_lifetime_ = std::chrono::milliseconds(
      std::clamp<std::int64_t>(response.session_lifetime_ms, 0, std::numeric_limits<std::int32_t>::max()));
  login_ = {};
  // Before the login, a broker responds to ApiVersions without comparing the ids.
  if (meant_.verifies_cluster && is_known(meant_) && versions_.at_least(api_key::api_versions, broker_named_since))
    return ask_api_versions(broker_named_since);
  return finish();
}

/// Keeps the state, so that is_logging_in() shows that the login caused the end.
handshake::step handshake::refused_login(std::string_view why, remedy mend, std::string_view advice) const {
  const std::string plain = login_.machine->explain(why);
  const std::string whole = login_.machine->explain(std::string(why) + std::string(advice));
  // More may follow the advice.
  const auto end = std::mismatch(plain.begin(), plain.end(), whole.begin(), whole.end()).second;
  return error_parts::mended_by(mend, {client_errc::authentication_failed, std::string(whole.begin(), end)},
                                std::string_view(end, whole.end()));
}

/// The response with error 35 is encoded in version 0, because the broker does not support the requested version. Since
/// KIP-511, it names the highest version to request. Only a strictly lower version is accepted, so that this ends.
handshake::step handshake::ask_lower_version(const shared_bytes& body) {
  if (version_ == 0) return fail(refused(static_cast<std::int16_t>(broker_errc::unsupported_version), 0));
  protocol::api_versions_response response;
  if (!protocol::decode(body, 0, response)) {
    for (const auto& entry : response.api_keys) {
      if (entry.api_key != static_cast<std::int16_t>(api_key::api_versions)) continue;
      if (entry.max_version >= 0 && entry.max_version < version_) return ask_api_versions(entry.max_version);
    }
  }
  return ask_api_versions(0);
}

handshake::step handshake::fail(error why) {
  state_ = state::finished;
  return why;
}

std::string_view handshake::lost(std::error_code reason, steady_time now) {
  if (is_logging_in()) return "the connection was closed during authentication";
  if (state_ == state::login_check) {
    memory_.unheard = 0;  // the peer may not know this request, so the next connection goes without it
    return "the connection was closed while checking whether the port requires SASL (security.protocol)";
  }
  if (state_ != state::api_versions) return {};
  state_ = state::finished;
  if (answered_) return {};
  if (version_ == 0) {
    // The version was not the cause, so the next connection starts with the newest again.
    forget_resets();
  } else if (memory_.resets == 0 || started_ >= memory_.last_reset) {
    ++memory_.resets;
    memory_.last_reset = now;
  }
  if (!reason) return "the peer closed the connection after the ApiVersions request; the port probably expects TLS";
  return "the connection was lost during the ApiVersions request; the port possibly expects TLS";
}

}  // namespace kafka::net
