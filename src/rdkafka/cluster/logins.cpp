// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cluster/logins.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <map>
#include <utility>

#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/syntax/characters.hpp"
#include "protocol/printer.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/system/system_log.hpp"

namespace kafka::rdkafka {

namespace {

/// Without its expiry, so that each login asks again and gets the token that was set last.
bearer_token for_one_login(bearer_token token) {
  token.expires = {};
  return token;
}

/// What RFC 7628 allows as the name and as the value of an extension.
bool is_extension_name(std::string_view text) {
  return !text.empty() && text != "auth" && std::ranges::all_of(text, is_letter);
}
bool is_extension_value(std::string_view text) {
  return std::ranges::all_of(
      text, [](char one) { return (one >= ' ' && one <= '~') || one == '\t' || one == '\r' || one == '\n'; });
}

bool uses_tokens(const property_texts& texts) {
  return texts.get("security.protocol").starts_with("sasl") && texts.get("sasl.mechanisms") == "OAUTHBEARER";
}

}  // namespace

logins::logins(rd_kafka_t& client)
    : client_(client),
      has_own_tokens_(uses_tokens(client.conf->texts) &&
                      (client.conf->on_token_needed || client.conf->texts.get("sasl.oauthbearer.method") != "oidc")),
      // librdkafka enables the queue by itself for an OpenID provider. Here, that queue stays empty.
      has_sasl_queue_(uses_tokens(client.conf->texts) &&
                      (client.conf->texts.flag("enable_sasl_queue") || !has_own_tokens_)),
      questions_(has_sasl_queue_ ? std::make_shared<queue>(&client) : client.main),
      ask_at_(has_own_tokens_ ? steady_time{} : never) {}

steady_time logins::tick(steady_time now) {
  {
    const std::lock_guard lock(mutex_);
    if (now < ask_at_) return ask_at_;
    ask_at_ = never;
  }
  const rd_kafka_conf_t& conf = *client_.conf;
  if (conf.texts.flag("enable.sasl.oauthbearer.unsecure.jwt")) return make_unsecured_token(), never;
  const auto call = [this, &conf](notice_op& op) {
    if (conf.on_token_needed) conf.on_token_needed(&client_, *op.text() ? op.text() : nullptr, conf.opaque);
  };
  questions_->push(std::make_unique<notice_op>(RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH, RD_KAFKA_RESP_ERR_NO_ERROR,
                                               conf.texts.get("sasl.oauthbearer.config"), call));
  return never;
}

/// A token without a signature (RFC 7515, A.5), which brokers accept only if they are set up for tests.
void logins::make_unsecured_token() {
  std::map<std::string, std::string> given{{"principalClaimName", "sub"},
                                           {"principal", ""},
                                           {"scopeClaimName", "scope"},
                                           {"scope", ""},
                                           {"lifeSeconds", "3600"}};
  constexpr std::string_view extension = "extension_";
  bearer_token token;
  for (const std::string& word : words_of(client_.conf->texts.get("sasl.oauthbearer.config"), " ")) {
    const std::string name = word.substr(0, word.find('='));
    if (name == word || !(name.starts_with(extension) || given.contains(name)))
      return set_failure("sasl.oauthbearer.config has an unknown entry");
    (given.contains(name) ? given[name] : token.extensions[name.substr(extension.size())]) =
        word.substr(name.size() + 1);
  }
  const long life = std::strtol(given["lifeSeconds"].c_str(), nullptr, 10);
  if (given["principal"].empty() || life <= 0 || life > INT32_MAX)
    return set_failure("sasl.oauthbearer.config needs a principal, and lifeSeconds above 0");
  const auto now = std::chrono::system_clock::now();
  const auto issued = std::chrono::system_clock::to_time_t(now);
  const auto quoted = [](std::string_view text) {
    std::string out;
    protocol::append_json_string(out, text);
    return out;
  };
  std::string claims = "{" + quoted(given["principalClaimName"]) + ":" + quoted(given["principal"]) +
                       ",\"iat\":" + std::to_string(issued) + ",\"exp\":" + std::to_string(issued + life);
  std::string scopes;
  for (const std::string& one : words_of(given["scope"], ","))
    scopes.append(scopes.empty() ? "" : ",").append(quoted(one));
  if (!scopes.empty()) claims += "," + quoted(given["scopeClaimName"]) + ":[" + scopes + "]";
  secret_text value;
  append_base64url(value, R"({"alg":"none"})");
  value.push_back('.');
  append_base64url(value, claims + "}");
  value.push_back('.');
  token.value = value.view();
  token.expires = now + std::chrono::seconds(life);
  set_token(std::move(token));
}

void logins::want_token(token_answer answer) {
  constexpr std::size_t waiting_max = 64;  // older questions have timed out, and were asked again
  std::unique_lock lock(mutex_);
  if (token_.expires <= std::chrono::system_clock::now()) {
    if (waiting_.size() == waiting_max) waiting_.erase(waiting_.begin());
    waiting_.push_back(std::move(answer));
    if (ask_at_ == never || !failure_.empty()) return;
    // The refresh is overdue, because the steady clock stands still while the machine is suspended.
    ask_at_ = {};
    lock.unlock();
    return client_.tick_soon();
  }
  const bearer_token valid = for_one_login(token_);
  lock.unlock();
  answer({}, valid);
}

void logins::set_token(bearer_token token) {
  std::vector<token_answer> waiting;
  const bearer_token valid = for_one_login(token);
  {
    const std::lock_guard lock(mutex_);
    ask_at_ = std::chrono::steady_clock::now() + (token.expires - std::chrono::system_clock::now()) / 5 * 4;
    token_ = std::move(token);
    failure_.clear();
    waiting.swap(waiting_);
  }
  client_.tick_soon();
  for (const token_answer& one : waiting) one({}, valid);
}

void logins::set_failure(const std::string& text) {
  bool is_new = false;
  {
    const std::lock_guard lock(mutex_);
    ask_at_ = std::chrono::steady_clock::now() + std::chrono::seconds(10);
    is_new = std::exchange(failure_, text) != text;
  }
  client_.tick_soon();
  const std::string line = "Failed to acquire SASL OAUTHBEARER token: " + text;
  if (is_new)
    client_.wants_errors() ? client_.report_error(RD_KAFKA_RESP_ERR__AUTHENTICATION, line)
                           : client_.log(severity::error, "ERROR", line);
}

void logins::end() {
  if (questions_ != client_.main) questions_->close();
}

void logins::change_account(sasl_credentials to) {
  const std::lock_guard lock(mutex_);
  account_ = std::move(to);
}

std::optional<sasl_credentials> logins::changed_account() {
  const std::lock_guard lock(mutex_);
  return account_;
}

}  // namespace kafka::rdkafka

using namespace kafka::rdkafka;

rd_kafka_resp_err_t rd_kafka_oauthbearer_set_token(rd_kafka_t* client, const char* token, int64_t expires_ms,
                                                   const char*, const char** extensions, size_t extension_count,
                                                   char* text, size_t text_size) {
  const auto refuse = [&](const char* why, rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR__INVALID_ARG) {
    write_text(why, text, text_size);
    return code;
  };
  if (!logins_of(*client).has_own_tokens())
    return refuse("this client is not configured for OAUTHBEARER with tokens supplied by the application",
                  RD_KAFKA_RESP_ERR__STATE);
  constexpr std::int64_t latest_ms = 7'000'000'000'000;  // the clock holds no time far beyond the year 2191
  const std::chrono::system_clock::time_point expires{
      std::chrono::milliseconds(std::clamp<std::int64_t>(expires_ms, 0, latest_ms))};
  if (!token || !*token || !is_extension_value(token)) return refuse("a token must be printable text");
  if (expires <= std::chrono::system_clock::now()) return refuse("Must supply an unexpired token");
  if (extension_count % 2 != 0) return refuse("Incorrect extension size: names and values must come in pairs");
  kafka::bearer_token made{.value = std::string_view(token), .expires = expires};
  for (size_t index = 0; index < extension_count; index += 2) {
    if (!is_extension_name(extensions[index]))
      return refuse("an extension name must contain only letters and must not be `auth`");
    if (!is_extension_value(extensions[index + 1])) return refuse("the value of an extension must be printable text");
    made.extensions.insert_or_assign(extensions[index], extensions[index + 1]);
  }
  logins_of(*client).set_token(std::move(made));
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_oauthbearer_set_token_failure(rd_kafka_t* client, const char* text) {
  if (!logins_of(*client).has_own_tokens()) return RD_KAFKA_RESP_ERR__STATE;
  if (!text || !*text) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  logins_of(*client).set_failure(text);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_queue_t* rd_kafka_queue_get_sasl(rd_kafka_t* client) {
  return logins_of(*client).has_sasl_queue() ? new rd_kafka_queue_t{logins_of(*client).questions(), client} : nullptr;
}
rd_kafka_error_t* rd_kafka_sasl_background_callbacks_enable(rd_kafka_t* client) {
  const std::unique_ptr<rd_kafka_queue_t> from(rd_kafka_queue_get_sasl(client));
  if (!from)
    return new_error(RD_KAFKA_RESP_ERR__NOT_CONFIGURED,
                     "the SASL queue is not enabled: it requires OAUTHBEARER and rd_kafka_conf_enable_sasl_queue()");
  const std::unique_ptr<rd_kafka_queue_t> to(rd_kafka_queue_get_background(client));
  if (!to) return new_error(RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE, "the background thread cannot be started");
  from->to->forward(to->to);
  return nullptr;
}
rd_kafka_error_t* rd_kafka_sasl_set_credentials(rd_kafka_t* client, const char* user, const char* password) {
  if (!user || !password) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "Username and password are required");
  logins_of(*client).change_account({user, std::string_view(password)});
  brokers_of(*client).reconnect();
  return nullptr;
}
