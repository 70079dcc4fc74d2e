// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include <kafka/error.hpp>

#include "client/config/login_settings.hpp"
#include "net/sasl/sasl_gssapi.hpp"

namespace kafka::client {

/// Creates the error for a login that cannot get a Kerberos ticket. `advice` may be empty.
[[nodiscard]] error missing_ticket(client_errc code, const std::string& problem, const std::string& advice);

/// Obtains the Kerberos tickets of one client. Thread-safe. Its calls block for as long as the KDC or DNS takes, but a
/// login that needs neither waits only for other logins to the same host.
///
/// Tickets from a keytab are kept in a cache in memory that belongs to this object, so clients with different
/// principals do not affect each other. A refresh fills a new cache, while logins continue with the old one.
class kerberos_tickets {
 public:
  /// The wall clock, because tickets also expire while the machine is suspended.
  using time_point = std::chrono::system_clock::time_point;
  /// Returns the host name of a literal address, or else its argument.
  using reverse_lookup = std::function<std::string(const std::string& address)>;

  kerberos_tickets(const system::gss::library& library, kerberos_settings settings, reverse_lookup name_of);

  /// Prepares a login to the broker on `host`. The error is connect_failed if the KDC may respond later, and otherwise
  /// authentication_failed. The latter is retriable if a ticket cache or keytab that has worked before is missing or
  /// expired.
  [[nodiscard]] error start_login(const std::string& host, time_point now, net::gssapi_start& out);
  /// Obtains a new ticket with the keytab if half of the current one's lifetime has passed. Otherwise, or if another
  /// thread is doing so, it returns at once.
  [[nodiscard]] error refresh(time_point now);

 private:
  struct memory_cache;

  /// Serializes attempts of one kind that may contact the KDC, such as the logins to one broker. Threads that were
  /// waiting while an attempt failed return that attempt's error. So they neither queue up for an unresponsive KDC nor
  /// add to the failures that lock an account.
  struct turn {
    std::mutex mutex;
    std::atomic<std::uint32_t> failures{0};
    error last_failure;

    [[nodiscard]] error take(const std::function<error()>& attempt);
  };
  struct broker {
    turn logins;
    /// The host in the broker's principal, once a login has found it. Guarded by `logins`.
    std::string host;
  };

  [[nodiscard]] error from_cache(const std::string& host, broker& known, net::gssapi_start& out);
  [[nodiscard]] error from_keytab(const std::string& host, broker& known, time_point now, net::gssapi_start& out);
  [[nodiscard]] net::gss_failure initiate(const std::string& host, broker& known, net::gssapi_start& out);
  [[nodiscard]] std::shared_ptr<memory_cache> usable_cache(time_point now);
  /// Gets a ticket with the keytab, into a new cache that replaces `cache_`. Must be called inside `fetches_.take()`.
  [[nodiscard]] error fetch(time_point now, std::shared_ptr<memory_cache>& out);
  [[nodiscard]] error explain(const net::gss_failure& failure, const std::string& subject, bool has_keytab) const;

  const system::gss::library& library_;
  const kerberos_settings settings_;
  const reverse_lookup name_of_;
  turn fetches_;
  std::atomic<bool> has_used_cache_{false};
  std::mutex mutex_;  // guards what follows, and is never held during a call that blocks
  std::shared_ptr<memory_cache> cache_;
  time_point refresh_at_;
  bool is_refreshing_ = false;
  std::map<std::string, broker> brokers_;
};

}  // namespace kafka::client
