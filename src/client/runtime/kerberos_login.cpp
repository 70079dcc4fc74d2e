// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/kerberos_login.hpp"

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <cstdlib>
#include <exception>
#include <map>
#include <memory>
#include <mutex>
#include <system_error>
#include <utility>

#include "base/process.hpp"
#include "client/runtime/canonical_names.hpp"
#include "client/runtime/kerberos_tickets.hpp"
#include "client/runtime/thread_start.hpp"
#include "system/addresses.hpp"
#include "system/thread.hpp"

namespace kafka::client {

namespace {

/// Counts a thread that uses the GSS-API library. MIT's library destroys its locks when the process exits, and aborts
/// if it is used after that, so an exit handler waits briefly for the counted threads. A thread that takes longer is
/// presumably waiting for the network, and not running library code.
class gss_user {
 public:
  gss_user() {
    count(1);
    await_at_exit();
  }
  gss_user(const gss_user&) = delete;
  gss_user& operator=(const gss_user&) = delete;
  ~gss_user() { count(-1); }

  /// Registers an exit handler that waits for the counted threads, unless one is pending. A client that a global object
  /// owns may still be in use after an earlier handler has run. A handler that is registered at that point runs after
  /// the destructor of that object.
  static void await_at_exit() {
    const std::lock_guard lock(all().mutex);
    if (all().count != 0 && !all().is_awaited) all().is_awaited = std::atexit(wait_for_all) == 0;
  }

 private:
  struct users {
    std::mutex mutex;
    std::condition_variable changed;
    int count = 0;
    bool is_awaited = false;
  };

  static users& all() { return per_process<users>(); }
  static void count(int change) {
    const std::lock_guard lock(all().mutex);
    all().count += change;
    all().changed.notify_all();
  }
  static void wait_for_all() {
    std::unique_lock lock(all().mutex);
    all().changed.wait_for(lock, std::chrono::milliseconds(200), [] { return all().count == 0; });
    all().is_awaited = false;
  }
};

/// Returns the host name of `address`, or `address` if it has none. The name becomes a part of the broker's principal,
/// so it is used only if it resolves back to the address.
std::string confirmed_name(const std::string& address) {
  return system::name_of_address(address) == address ? address
                                                     : canonical_names(address, net::resolve_by_system).front();
}

/// Hands the logins that threads have prepared to the connections. Used on the strand.
class kerberos_service final : public token_supply, public std::enable_shared_from_this<kerberos_service> {
 public:
  using login_handler = std::function<void(const error&, net::login_attempt)>;

  kerberos_service(const system::gss::library& library, kerberos_settings settings, const io::executor_ptr& strand,
                   log_handler log, const thread_start_handler& on_start)
      : shared_(std::make_shared<shared>(library, std::move(settings))), log_(std::move(log)) {
    shared_->strand = strand;
    shared_->threads.on_thread_start = on_start;
  }
  kerberos_service(const kerberos_service&) = delete;
  kerberos_service& operator=(const kerberos_service&) = delete;
  ~kerberos_service() override {
    gss_user::await_at_exit();
    const std::lock_guard lock(shared_->mutex);
    shared_->strand = {};
  }

  void on_wait(listener hears) override { hears_ = std::move(hears); }

  void want(const std::string& host, login_handler done) {
    const std::uint64_t number = ++last_number_;
    try {
      system::thread(task{std::make_unique<gss_user>(), shared_, weak_from_this(), host, number}).detach();
    } catch (const std::system_error& failure) {
      return done(
          missing_ticket(client_errc::connect_failed, std::string("cannot start a thread: ") + failure.what(), {}), {});
    }
    waiting_.emplace(number, std::move(done));
    if (!hears_ || waiting_.size() != 1) return;
    hears_(missing_ticket(client_errc::connect_failed, "the KDC has not responded yet",
                          "check that the KDC in krb5.conf is running and reachable from here, usually on port 88"),
           false);
  }

 private:
  struct shared {
    shared(const system::gss::library& library, kerberos_settings settings)
        : tickets(library, std::move(settings), confirmed_name) {}

    kerberos_tickets tickets;
    connection_config threads;  // only on_thread_start is set
    std::mutex mutex;
    /// Guarded by the mutex. Empty once the service is gone, because an executor must not outlive its context.
    io::executor_ptr strand;
  };

  /// What a thread reports: the result of preparing the login with this `number` or, if `number` is 0, the failure of a
  /// ticket refresh.
  struct result {
    std::uint64_t number = 0;
    error failure = {};
    std::unique_ptr<net::sasl_login> login = {};
  };

  struct task {
    std::unique_ptr<gss_user> user;  // first, so that it is destroyed after the tickets
    std::shared_ptr<shared> state;
    std::weak_ptr<kerberos_service> service;
    std::string host;
    std::uint64_t number;

    void operator()() const {
      begin_thread(state->threads, "kerberos");
      try {
        net::gssapi_start start;
        const error failure = state->tickets.start_login(host, std::chrono::system_clock::now(), start);
        const bool has_client = report({number, failure, failure ? nullptr : net::make_gssapi_login(std::move(start))});
        if (failure || !has_client) return;
        if (error stale = state->tickets.refresh(std::chrono::system_clock::now())) report({0, std::move(stale)});
      } catch (const std::exception& thrown) {
        report({number, missing_ticket(client_errc::connect_failed, thrown.what(), {})});
      }
    }

    bool report(result outcome) const {
      const std::lock_guard lock(state->mutex);
      if (!state->strand) return false;
      state->strand->post([weak = service, outcome = std::move(outcome)]() mutable {
        if (const auto self = weak.lock()) self->deliver(std::move(outcome));
      });
      return true;
    }
  };

  void deliver(result outcome) {
    if (outcome.number == 0 && log_)
      log_(log_level::warning, "the current ticket stays in use after a failed refresh: " + outcome.failure.cause());
    const auto waiter = waiting_.extract(outcome.number);
    if (!waiter) return;
    if (hears_ && waiting_.empty()) hears_({}, false);
    waiter.mapped()(outcome.failure, {"GSSAPI", std::move(outcome.login), random_renewal_point()});
  }

  std::shared_ptr<shared> shared_;
  log_handler log_;
  listener hears_;
  std::map<std::uint64_t, login_handler> waiting_;
  std::uint64_t last_number_ = 0;
};

}  // namespace

const system::gss::library& kerberos_library(const kerberos_settings& settings) {
  // A failure throws, so a later client tries again.
  const auto load = [](bool prefers_stores) {
    system::gss::library loaded;
    const std::string problem = system::gss::load(system::gss::library_names(), prefers_stores, loaded);
    if (!problem.empty()) throw error(client_errc::invalid_config, "sasl.mechanism is GSSAPI, but " + problem);
    return loaded;
  };
  if (settings.keytab.empty() && settings.cache.empty()) {
    static const system::gss::library any = load(false);
    return any;
  }
  static const system::gss::library with_stores = load(true);
  // Without `acquire_cred_from`, the library can use only the default ticket cache. Settings that try this cache before
  // their keytab can still work.
  if (with_stores.acquire_cred_from || (settings.uses_cache && settings.cache.empty())) return with_stores;
  throw error(client_errc::invalid_config,
              "sasl.kerberos.keytab, and keyTab and ticketCache in sasl.jaas.config, need the GSS-API library of MIT "
              "Kerberos: install it, or remove the setting and run kinit");
}

login_supply make_kerberos_supply(const system::gss::library& library, kerberos_settings settings,
                                  const io::executor_ptr& strand, const log_handler& log,
                                  const thread_start_handler& on_thread_start) {
  auto service = std::make_shared<kerberos_service>(library, std::move(settings), strand, log, on_thread_start);
  // The service keeps waiting connections alive through their handlers. A strong reference from the connections to the
  // service would be a cycle.
  const auto source = [weak = std::weak_ptr(service)](const net::login_request& broker,
                                                      kerberos_service::login_handler done) {
    if (const auto alive = weak.lock()) alive->want(broker.host, std::move(done));
  };
  return {source, std::move(service)};
}

}  // namespace kafka::client
