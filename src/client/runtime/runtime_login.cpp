// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/runtime_login.hpp"

#include <chrono>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "base/error_parts.hpp"
#include "base/syntax/base64.hpp"
#include "client/cluster/outages/outage_log.hpp"
#include "client/config/login_settings.hpp"
#include "client/runtime/aws_fetch.hpp"
#include "client/runtime/kerberos_login.hpp"
#include "client/runtime/token_source.hpp"
#include "net/http/http_fetch.hpp"
#include "net/sasl/sasl.hpp"
#include "net/sasl/secret_file.hpp"
#include "system/random.hpp"

namespace kafka::client {

namespace {

using login_done = std::function<void(const error&, net::login_attempt)>;

/// 32 random characters, 192 bits, that nobody can predict.
std::string make_nonce() {
  std::string out;
  append_base64(out, system::random_bytes(24));
  return out;
}

void answer_with(const net::credentials& who, const login_done& done) {
  net::login_attempt login;
  login.mechanism = who.mechanism;
  login.renew_at = random_renewal_point();
  login.expires = who.token.expires;
  const error failure = net::make_login(who, make_nonce(), login.machine);
  done(failure, std::move(login));
}

net::credentials with_password(const std::string& mechanism, sasl_credentials account) {
  return {.mechanism = mechanism,
          .username = std::move(account.username),
          .password = std::move(account.password),
          .salted = std::make_shared<net::salted_password>()};
}

/// Creates logins with the credentials from the user's credentials_provider. Used on the strand.
class password_service {
 public:
  password_service(std::string mechanism, credentials_provider provider)
      : provider_(std::move(provider)), used_{.mechanism = std::move(mechanism)} {}

  void want(const login_done& done) {
    sasl_credentials current;
    const error failure = ask(current);
    // Replace the credentials only if they have changed, so that SCRAM can reuse the key that it has derived from the
    // password.
    if (differs(current)) used_ = with_password(used_.mechanism, std::move(current));
    failure ? done(failure, {}) : answer_with(used_, done);
  }

  [[nodiscard]] bool has_changed() const {
    sasl_credentials current;
    return !ask(current) && differs(current);
  }

 private:
  error ask(sasl_credentials& out) const {
    const std::string threw = "the credentials provider threw an exception";
    try {
      out = provider_();
      return {};
    } catch (const std::exception& thrown) {
      return {client_errc::authentication_failed, threw + ": " + thrown.what()};
    } catch (...) {
      return {client_errc::authentication_failed, threw};
    }
  }

  [[nodiscard]] bool differs(const sasl_credentials& current) const {
    return current.username != used_.username || current.password != used_.password;
  }

  credentials_provider provider_;
  net::credentials used_;
};

/// Drives a token_source: requests tokens from the user's provider, a file, an OpenID provider or AWS, and passes them
/// to the connections. Used on the strand, except that the user's provider may respond on any thread.
class token_service final : public token_supply, public std::enable_shared_from_this<token_service> {
 public:
  /// Fetches one token over its own HTTP connections. Destroying the returned object cancels the fetch.
  using fetcher = std::function<std::shared_ptr<void>(const token_request& broker, fetched_token done)>;

  token_service(const security_config& config, const io::executor_ptr& strand, log_handler log)
      : tokens_(config, random_source(system::random_number())),
        provider_(config.token_provider),
        log_(std::move(log)),
        timer_(strand->make_timer()),
        mailbox_(std::make_shared<mailbox>()),
        silence_(silence_of("the token provider")) {
    mailbox_->strand = strand;
  }
  token_service(const token_service&) = delete;
  token_service& operator=(const token_service&) = delete;
  ~token_service() override {
    const std::lock_guard lock(mailbox_->mutex);
    mailbox_->strand = {};
  }

  /// Takes tokens from `provider` instead of the provider in the configuration.
  void provide_from(token_provider provider) { provider_ = std::move(provider); }
  /// Takes tokens from `fetch` instead of a provider. `source` is the name of the token's origin in error messages.
  void fetch_from(const std::string& source, fetcher fetch) {
    fetcher_ = std::move(fetch);
    silence_ = silence_of(source);
  }

  void on_wait(listener hears) override { hears_ = std::move(hears); }

  void want(const net::login_request& broker, login_done done) {
    const token_source::waiter_id who = next_waiter_++;
    waiting_.emplace(who, std::move(done));
    tokens_.want(who, {broker.host, broker.port}, now(), broker.later_than);
    deliver();
  }

 private:
  /// Lets any thread post the provider's result to the strand. A provider may respond at any time, but an executor must
  /// not outlive its context, so the service clears `strand` when it is destroyed.
  struct mailbox {
    std::mutex mutex;
    io::executor_ptr strand;
  };

  static error silence_of(const std::string& source) {
    return error_parts::lacking_token({client_errc::connect_failed, source + " has not responded yet"});
  }

  static instant now() {
    return {std::chrono::steady_clock::now(),
            std::chrono::time_point_cast<std::chrono::milliseconds>(std::chrono::system_clock::now())};
  }

  void answered(std::uint64_t number, const error& why, const bearer_token& token, std::chrono::milliseconds pause) {
    last_failure_ = {};
    tokens_.answered(number, why, token, now(), pause);
    deliver();
    if (!last_failure_) outages_.forget({});
  }

  void deliver() {
    const auto alive = shared_from_this();
    for (token_source::event event; tokens_.next(event);) std::visit([this](auto& reported) { take(reported); }, event);
    arm();
    report_wait();
  }

  void report_wait() {
    const error why = waiting_.empty() ? error() : last_failure_ ? last_failure_ : silence_;
    if (!hears_ || why == reported_) return;
    reported_ = why;
    hears_(why, static_cast<bool>(last_failure_));
  }

  void take(const token_source::question& asked) {
    if (fetcher_) {
      fetch_ =
          fetcher_(asked.request, [weak = weak_from_this(), number = asked.number](
                                      const error& why, const bearer_token& token, std::chrono::milliseconds pause) {
            if (const auto self = weak.lock()) self->answered(number, why, token, pause);
          });
      return;
    }
    const token_answer answer = [box = mailbox_, weak = weak_from_this(), number = asked.number](const error& why,
                                                                                                 bearer_token token) {
      const std::lock_guard lock(box->mutex);
      if (!box->strand) return;
      box->strand->post([weak, number, why, token = std::move(token)] {
        if (const auto self = weak.lock()) self->answered(number, why, token, {});
      });
    };
    try {
      provider_(asked.request, answer);
    } catch (const std::exception& thrown) {
      answer(
          {client_errc::authentication_failed, std::string("the token provider threw an exception: ") + thrown.what()},
          {});
    } catch (...) {
      answer({client_errc::authentication_failed, "the token provider threw an exception"}, {});
    }
  }

  void take(const token_source::answer& reported) {
    const auto found = waiting_.extract(reported.who);
    if (!found) return;
    if (reported.why) return found.mapped()(reported.why, {});
    answer_with({.mechanism = "OAUTHBEARER", .token = reported.token}, found.mapped());
  }

  void take(const token_source::failure& reported) {
    last_failure_ = reported.why;
    const auto line = outages_.failed({}, "no token", reported.why, now().steady);
    if (log_ && line) log_(line->level, line->line);
  }

  void arm() {
    const steady_time wanted = tokens_.deadline();
    if (wanted == armed_for_) return;
    armed_for_ = wanted;
    if (wanted == never) return timer_->cancel();
    timer_->wait_until(wanted, [weak = weak_from_this()](bool cancelled) {
      const auto self = cancelled ? nullptr : weak.lock();
      if (!self) return;
      self->armed_for_ = never;
      self->tokens_.tick(now());
      self->deliver();
    });
  }

  token_source tokens_;
  token_provider provider_;
  fetcher fetcher_;
  log_handler log_;
  outage_log outages_;  // limits the log lines about failed token requests
  std::unique_ptr<io::timer> timer_;
  steady_time armed_for_ = never;
  std::shared_ptr<mailbox> mailbox_;
  std::shared_ptr<void> fetch_;
  std::map<token_source::waiter_id, login_done> waiting_;
  token_source::waiter_id next_waiter_ = 1;
  listener hears_;
  error silence_;       // the reason that is reported for waiting while no request has failed
  error last_failure_;  // why there was no token the last time
  error reported_;
};

std::shared_ptr<const net::http_fetch_options> fetch_options(const security_config& config,
                                                             const security_config* tls) {
  auto out = std::make_shared<net::http_fetch_options>();
  if (tls) {
    error failure;
    out->tls = std::make_shared<net::tls_source>(*tls, failure, net::tls_peer::token_endpoint);
    if (failure) throw failure.with_context("the token endpoint");
  }
  out->connect_timeout = config.login_connect_timeout;
  out->read_timeout = config.login_read_timeout;
  return out;
}

/// Adds the advice to check the endpoint's URL to a retriable error, unless the error already blames the proxy or the
/// protocol.
error with_setting(const error& why) {
  const remedy known = error_parts::remedy_of(why);
  if (!why.retriable() || known == remedy::proxy || known == remedy::protocol) return why;
  return error_parts::mended_by(known, why, "; check sasl.oauthbearer.token.endpoint.url");
}

token_service::fetcher from_oidc(const security_config& config, token_endpoint from, const io::executor_ptr& strand) {
  const auto options = fetch_options(config, from.client.url.is_secure ? &from.tls : nullptr);
  if (from.client.uses_assertion() && from.client.assertion.file.empty()) {
    // A key or template that cannot be used is reported when the client is created.
    secret trial;
    if (const error why = net::make_assertion(from.client.assertion, std::chrono::system_clock::now(), {}, trial))
      throw why;
  }
  return [options, strand, from = std::make_shared<const token_endpoint>(std::move(from))](const token_request&,
                                                                                           fetched_token done) {
    const net::oidc_client& client = from->client;
    secret assertion;
    if (const error why = client.uses_assertion()
                              ? net::make_assertion(client.assertion, std::chrono::system_clock::now(),
                                                    {system::random_number(), system::random_number()}, assertion)
                              : error()) {
      // The key and template were usable when the client was created, so they are probably being replaced. Make an
      // error about them retriable.
      const error passing(client_errc::authentication_failed, why.cause(), error_class::retriable);
      done(error_parts::mended_by(remedy::token_assertion, why == client_errc::invalid_config ? passing : why), {}, {});
      return std::shared_ptr<void>();
    }
    return net::http_fetch(
        strand, options, net::oidc_http_request(client, assertion),
        [from, assertion, done = std::move(done)](const error& why, const net::http_answer& answer) {
          const auto now = std::chrono::system_clock::now();
          net::oidc_token got;
          const error failure =
              why ? with_setting(why) : net::read_oidc_token(from->client, answer, now, got, assertion);
          done(failure, {.value = std::move(got.value), .expires = got.expires, .extensions = from->extensions},
               answer.retry_after(now));
        });
  };
}

/// Reads the file for each login, so that a new token in the file is used at once.
token_provider from_file(token_file from) {
  return [from = std::move(from)](const token_request&, const token_answer& answer) {
    bearer_token token{.extensions = from.extensions};
    const error why = net::read_token_file(from.path, std::chrono::system_clock::now(), token);
    answer(error_parts::mended_by(remedy::token_file, why), std::move(token));
  };
}

token_service::fetcher from_aws(const security_config& config, aws_access access, const io::executor_ptr& strand) {
  const auto options = fetch_options(config, &access.tls);
  return [options, strand, login = std::move(access.login)](const token_request& broker, fetched_token done) {
    return fetch_aws_token(strand, options, login, broker.host, std::move(done));
  };
}

}  // namespace

double random_renewal_point() {
  // Between 85 and 95 % of the login's lifetime, as in Java's clients.
  return 0.85 + 0.1 * static_cast<double>(system::random_number<std::uint32_t>() & 0xFFFFU) / 0x10000;
}

login_supply make_login_supply(const security_config& config, const io::executor_ptr& strand, const log_handler& log,
                               const thread_start_handler& on_thread_start) {
  login_settings settings;
  if (const error failure = read_login_settings(config, settings)) throw failure;
  if (!settings.warning.empty() && log) log(log_level::warning, settings.warning);
  if (settings.mechanism.empty()) return {};
  if (settings.kerberos) {
    const system::gss::library& library = kerberos_library(*settings.kerberos);
    return make_kerberos_supply(library, std::move(*settings.kerberos), strand, log, on_thread_start);
  }
  if (settings.mechanism == "OAUTHBEARER") {
    auto service = std::make_shared<token_service>(config, strand, log);
    if (settings.endpoint) {
      const http_url& url = settings.endpoint->client.url;
      const std::string source = "token endpoint " + url.host + ":" + std::to_string(url.port);
      service->fetch_from(source, from_oidc(config, std::move(*settings.endpoint), strand));
    }
    if (settings.file) service->provide_from(from_file(std::move(*settings.file)));
    if (settings.aws) service->fetch_from("AWS", from_aws(config, std::move(*settings.aws), strand));
    // The service keeps connections that wait for a token alive through their handlers. A strong reference from the
    // connections to the service would be a cycle.
    const auto source = [asked = std::weak_ptr(service)](const net::login_request& broker, login_done done) {
      if (const auto alive = asked.lock()) alive->want(broker, std::move(done));
    };
    return {source, std::move(service)};
  }
  if (!config.credentials_provider) {
    return {[who = with_password(settings.mechanism, {std::move(settings.username), std::move(settings.password)})](
                const net::login_request&, const login_done& done) { answer_with(who, done); }};
  }
  const auto passwords = std::make_shared<password_service>(std::move(settings.mechanism), config.credentials_provider);
  return {.source = [passwords](const net::login_request&, const login_done& done) { passwords->want(done); },
          .has_new_password = [passwords] { return passwords->has_changed(); }};
}

}  // namespace kafka::client
