// SPDX-License-Identifier: Apache-2.0
#include "registry/transport.hpp"

#include <algorithm>
#include <utility>

#include "base/error_parts.hpp"
#include "client/engine/client_base.hpp"
#include "client/runtime/guarded.hpp"
#include "net/sasl/secret_file.hpp"
#include "net/tls/providers.hpp"
#include "system/random.hpp"

namespace kafka::registry {

namespace {

using std::chrono::milliseconds;
using std::chrono::system_clock;

std::string registry_setting(std::string_view of_brokers) {
  return "schema.registry." + std::string(of_brokers == "security.protocol" ? "url" : of_brokers);
}

std::string provider_setting(std::string_view of_brokers) {
  return of_brokers == "ssl.truststore.location" ? registry_setting(of_brokers)
                                                 : net::token_endpoint_setting(of_brokers);
}

bool has_ca(const security_config& tls) noexcept {
  return !tls.ca_location.empty() || !tls.ca_pem.empty();
}

bool has_certificate(const security_config& tls) noexcept {
  return !tls.keystore_location.empty() || !tls.certificate_location.empty() || !tls.certificate_pem.empty();
}

/// The registry's TLS settings as they apply to its OpenID provider, whose own are `own`. The provider receives the
/// client's secret, so no check is turned off for it. Its CA need not have a revocation list among the registry's.
security_config with_registry_tls(const security_config& own, security_config tls, bool adds_ca) {
  tls.check_certificate = own.check_certificate;
  tls.check_host_name = own.check_host_name;
  tls.crl_location = own.crl_location;
  if (adds_ca) return tls;
  tls.ca_location = own.ca_location;
  tls.ca_password = own.ca_password;
  tls.ca_pem = own.ca_pem;
  return tls;
}

std::shared_ptr<const net::http_fetch_options> fetch_options(const security_config* tls, const net::tls_peer& peer,
                                                             milliseconds timeout) {
  auto out = std::make_shared<net::http_fetch_options>();
  out->connect_timeout = out->read_timeout = std::clamp<milliseconds>(timeout, milliseconds(1), std::chrono::hours(24));
  if (!tls) return out;
  error failure;
  out->tls = std::make_shared<net::tls_source>(*tls, failure, peer);
  if (failure) throw failure.with_context(peer.name);
  return out;
}

}  // namespace

transport::transport(io::executor_ptr strand, const config& settings)
    : strand_(std::move(strand)),
      log_(settings.log),
      backoff_{settings.retry_backoff, settings.retry_backoff_max},
      random_(kafka::system::random_number()) {
  if (const error why = read_endpoints(settings, endpoints_)) throw why;
  const bool is_secure = std::ranges::any_of(endpoints_.all, [](const endpoint& one) { return one.url.is_secure; });
  if (const error why = net::load_providers(settings.tls.providers))
    throw error(client_errc::invalid_config, "schema.registry." + why.cause());
  options_ = fetch_options(is_secure ? &settings.tls : nullptr, {"the schema registry", registry_setting},
                           settings.request_timeout);
  if (const auto& provider = endpoints_.oauth.endpoint) prepare_token_requests(*provider, settings);
  for (const std::string& each : endpoints_.warnings) warn(each);
}

// The provider's own settings come first: a provider that accepts a client without a certificate may reject the
// registry's certificate, or take it for another user's.
void transport::prepare_token_requests(const kafka::client::token_endpoint& provider, const config& settings) {
  security_config own = provider.tls;
  if (own.providers.empty()) own.providers = settings.tls.providers;
  const bool is_secure = provider.client.url.is_secure;
  const bool has_other_ca =
      has_ca(own) && (own.ca_location != settings.tls.ca_location || own.ca_pem != settings.tls.ca_pem);
  net::tls_peer peer = net::tls_peer::token_endpoint;
  if (!has_other_ca) peer.own_setting = provider_setting;
  error failure;
  const auto add = [&](const security_config* tls) {
    try {
      token_options_.push_back(fetch_options(tls, peer, settings.request_timeout));
    } catch (const error& why) {
      failure = why;
    }
  };
  add(is_secure ? &own : nullptr);
  const bool adds_ca = !has_ca(own) && has_ca(settings.tls);
  if (is_secure && !has_certificate(own) && (adds_ca || has_certificate(settings.tls))) {
    const security_config shared = with_registry_tls(own, settings.tls, adds_ca);
    peer.keeps_system_trust = adds_ca;
    add(&shared);
  }
  if (token_options_.empty()) throw failure;
  if (failure) warn(failure.cause());
}

void transport::send(waiter_id who, const rest_request& request, responded done) {
  const auto equal = request.body.empty() ? shared_.find(request.path) : shared_.end();
  exchange_ptr& one = by_waiter_[who];
  if (equal != shared_.end()) {
    one = equal->second;
  } else {
    one = std::make_shared<exchange>(strand_, next_number_++, request);
    ready_.emplace(one->number, one);
    if (request.body.empty()) shared_.emplace(request.path, one);
  }
  one->waiters.emplace(who, std::move(done));
  advance();
}

error transport::withdraw(waiter_id who) {
  const auto found = by_waiter_.extract(who);
  if (!found) return {};
  exchange& one = *found.mapped();
  std::string cause = one.last_failure ? one.last_failure.cause()
                      : token_fetch_   ? "the token endpoint has not responded"
                                       : endpoints_.all[current_].name + ": " + one.request.name() + ": no response";
  one.waiters.erase(who);
  if (one.waiters.empty()) {
    remove(one);
    advance();
  }
  return error_parts::caused_by(one.last_failure, {client_errc::timed_out, std::move(cause)});
}

void transport::stop_sharing(const std::string& path) {
  shared_.erase(path);
  for (auto next = shared_.lower_bound(path + '?'); next != shared_.end() && next->first.starts_with(path + '?');)
    next = shared_.erase(next);
}

void transport::advance() {
  if (by_waiter_.empty()) {
    token_fetch_.reset();
    is_repeating_token_request_ = false;
  }
  if (!has_token()) {
    if (!token_fetch_ && !ready_.empty()) request_token();
    return;
  }
  while (in_flight_ < connections_max && !ready_.empty()) start(ready_.extract(ready_.begin()).mapped());
}

bool transport::has_token() const {
  return (!endpoints_.oauth.endpoint && !endpoints_.oauth.file) || system_clock::now() < token_until_;
}

void transport::request_token() {
  const auto now = system_clock::now();
  const auto fail_or_take = [this](const error& why, const net::oidc_token& token) {
    // Posted, because no callback may run inside send().
    token_fetch_ = std::make_shared<bool>();
    strand_->post([self = shared_from_this(), wanted = std::weak_ptr(token_fetch_), why, token] {
      if (!wanted.expired()) self->on_token(why, token, {});
    });
  };
  if (const auto& file = endpoints_.oauth.file) {
    bearer_token read;
    const error why = net::read_token_file(file->path, now, read);
    return fail_or_take(why, {.value = read.value});
  }
  if (!endpoints_.oauth.endpoint) return;
  const net::oidc_client& who = endpoints_.oauth.endpoint->client;
  secret assertion;
  if (who.uses_assertion()) {
    if (const error why = net::make_assertion(
            who.assertion, now, {kafka::system::random_number(), kafka::system::random_number()}, assertion))
      return fail_or_take(why, {});
  }
  // `who` lives as long as this object.
  token_fetch_ =
      net::http_fetch(strand_, token_options_.front(), net::oidc_http_request(who, assertion),
                      [weak = weak_from_this(), &who, assertion](const error& why, const net::http_answer& answer) {
                        const auto self = weak.lock();
                        if (!self) return;
                        const auto received = system_clock::now();
                        net::oidc_token token;
                        const error failure = why ? why : net::read_oidc_token(who, answer, received, token, assertion);
                        self->on_token(failure, token, answer.retry_after(received));
                      });
}

void transport::on_token(const error& why, const net::oidc_token& token, milliseconds retry_after) {
  token_fetch_.reset();
  const bool was_repeated = std::exchange(is_repeating_token_request_, false);
  if (why == client_errc::authentication_failed && token_options_.size() == 2) {
    std::swap(token_options_.front(), token_options_.back());
    is_repeating_token_request_ = !was_repeated;
  }
  if (is_repeating_token_request_) return advance();
  if (why) {
    for (const auto& [number, one] : std::map(ready_)) {
      if (ready_.contains(number))
        retry_or_fail(one, why.with_context("no token for the schema registry"), retry_after);
    }
  } else {
    // Keep the settings that have worked, so that a later rejection does not change the client's identity.
    if (token_options_.size() == 2) token_options_.pop_back();
    // A token without a known lifetime serves the requests that are waiting for it.
    const auto now = system_clock::now();
    token_ = token.value;
    token_until_ =
        now + std::max<system_clock::duration>((std::max(token.expires, now) - now) / 5 * 4, std::chrono::seconds(1));
  }
  advance();
}

void transport::start(const exchange_ptr& one) {
  one->endpoint = current_;
  one->fetch = net::http_fetch(
      strand_, options_, http_request_for(endpoints_.all[current_], endpoints_.headers, token_, one->request),
      [weak = weak_from_this(), which = std::weak_ptr(one)](const error& why, const net::http_answer& answer) {
        const auto self = weak.lock();
        const auto alive = which.lock();
        if (!self || !alive) return;
        self->on_response(alive, why, answer);
        self->advance();
      });
  ++in_flight_;
}

void transport::on_response(const exchange_ptr& one, const error& why, const net::http_answer& answer) {
  // Keeps `answer` alive.
  const std::shared_ptr<void> fetch = std::move(one->fetch);
  --in_flight_;
  ready_.emplace(one->number, one);
  error failure = why;
  if (!why)
    failure = answer.is_good() ? check_json(answer.body())
                               : read_rejection(answer.status(), answer.body(), one->request.may_be_unknown);
  if (!failure) {
    has_warned_ = false;
    return complete(one, {}, answer.body());
  }
  if (!why && answer.status() == 401 && !token_.empty()) {
    token_until_ = {};
    if (!std::exchange(one->has_replaced_token, true)) return;
  }
  const std::string& name = endpoints_.all[one->endpoint].name;
  // The errors of http_answer begin with the same name.
  failure = failure.with_context(answer.failure() ? one->request.name() : name + ": " + one->request.name());
  // A name that cannot be resolved now may be that of a restarting container, or of one node among several.
  if (failure == client_errc::resolve_failed) failure = failure.with_severity(error_class::retriable);
  if (failure.retriable() && one->endpoint == current_) current_ = (current_ + 1) % endpoints_.all.size();
  retry_or_fail(one, failure, answer.retry_after(system_clock::now()));
}

void transport::retry_or_fail(const exchange_ptr& one, const error& why, milliseconds retry_after) {
  if (!why.retriable()) return complete(one, why, {});
  one->last_failure = why;
  if (!std::exchange(has_warned_, true)) warn(why.cause() + "; retrying");
  const auto urls = static_cast<unsigned>(endpoints_.all.size());
  if (++one->failures % urls != 0 && retry_after.count() == 0) return;
  ready_.erase(one->number);
  const milliseconds pause = std::max(retry_after, backoff_.wait((one->failures - 1) / urls, random_));
  one->pause->wait_until(kafka::client::after(pause), [weak = weak_from_this(), which = std::weak_ptr(one)](bool) {
    const auto self = weak.lock();
    const auto alive = which.lock();
    if (!self || !alive) return;
    self->ready_.emplace(alive->number, alive);
    self->advance();
  });
}

void transport::complete(const exchange_ptr& one, const error& why, std::string_view body) {
  remove(*one);
  for (const auto& [who, done] : one->waiters) by_waiter_.erase(who);
  for (const auto& [who, done] : std::exchange(one->waiters, {})) done(why, body);
}

void transport::remove(exchange& one) {
  if (std::exchange(one.fetch, nullptr)) --in_flight_;
  ready_.erase(one.number);
  const auto shared = shared_.find(one.request.path);
  if (shared != shared_.end() && shared->second.get() == &one) shared_.erase(shared);
}

void transport::warn(const std::string& line) const {
  if (log_) kafka::client::guarded(nullptr, "the log handler", [&] { log_(log_level::warning, line); });
}

}  // namespace kafka::registry
