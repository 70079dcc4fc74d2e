// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/kerberos_tickets.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <system_error>
#include <utility>

#include "base/error_parts.hpp"
#include "system/file.hpp"

namespace kafka::client {

namespace {

using net::kerberos_code;

/// A broker may reject a ticket because the broker's key has changed, which a new ticket fixes. But a rejection may
/// have other causes, so a ticket cache with a rejected ticket is replaced only when it is at least this old.
constexpr std::chrono::seconds rejected_cache_age{5};

/// Checks that the file is a readable keytab. The GSS-API library reports an unreadable keytab with the same error as a
/// keytab that lacks the principal.
error check_keytab(const std::string& path) {
  const system::owned_file file = system::open_for_reading(path);
  std::array<char, 2> version{};
  if (!file || (std::fread(version.data(), 1, version.size(), file.get()) == 0 && std::ferror(file.get()) != 0)) {
    const std::string reason = std::generic_category().message(errno);
    return missing_ticket(client_errc::authentication_failed, "cannot read the keytab " + path + ": " + reason,
                          "set sasl.kerberos.keytab, or keyTab in sasl.jaas.config, to a file that this user can read");
  }
  if (version[0] == 5 && (version[1] == 1 || version[1] == 2)) return {};
  return missing_ticket(client_errc::authentication_failed, path + " is not a keytab",
                        "export the keytab again, and copy it as a binary file");
}

/// Returns a retriable copy of the error, for credentials that are probably about to be replaced. Retrying is safe,
/// because the KDC does not count these attempts as failed logins.
error as_retriable(const error& why) {
  return error_parts::with_fields({why.code(), {}, error_class::retriable}, error_parts::fields_of(why));
}

bool lacks_ticket(kerberos_code code) noexcept {
  using enum kerberos_code;
  return code == ticket_expired || code == ticket_not_found || code == cache_not_found;
}

const char* kerberos_advice(kerberos_code code, bool has_keytab) noexcept {
  switch (code) {
    case kerberos_code::client_unknown:
      return "check the client's principal, or ask the KDC's administrator to create it";
    case kerberos_code::client_revoked:
      return "ask the KDC's administrator to unlock the client's principal";
    case kerberos_code::server_unknown:
      return "check sasl.kerberos.service.name, that bootstrap.servers and advertised.listeners have the host names of "
             "the brokers' principals, and rdns in krb5.conf; for a DNS alias, set "
             "client.dns.lookup=resolve_canonical_bootstrap_servers_only";
    case kerberos_code::no_common_encryption:
    case kerberos_code::no_permitted_ticket:
      return "check permitted_enctypes in krb5.conf, or create keys with one of those encryption types";
    case kerberos_code::preauthentication_failed:
    case kerberos_code::bad_integrity:
      return has_keytab ? "export the keytab again, because the principal's key has probably changed"
                        : "run kinit again";
    case kerberos_code::clock_skew:
    case kerberos_code::clock_skew_in_reply:
    case kerberos_code::ticket_not_yet_valid:
      return "synchronize this machine's clock with that of the KDC";
    case kerberos_code::ticket_expired:
      return has_keytab ? "synchronize this machine's clock with that of the KDC"
                        : "run kinit, or set sasl.kerberos.keytab";
    case kerberos_code::ticket_not_found:
    case kerberos_code::cache_not_found:
      return has_keytab ? "" : "run kinit, or set sasl.kerberos.keytab";
    case kerberos_code::realm_unknown:
      return "add the realm and its KDC to krb5.conf, or set KRB5_CONFIG to a file that has them";
    case kerberos_code::kdc_unreachable:
    case kerberos_code::kdc_not_resolved:
    case kerberos_code::service_unavailable:
      return "check that the KDC in krb5.conf is running and reachable from here, usually on port 88";
    default:
      return "";
  }
}

}  // namespace

error missing_ticket(client_errc code, const std::string& problem, const std::string& advice) {
  return error_parts::with_fields(error(code), {.problem = "getting a Kerberos ticket: " + problem,
                                                .advice = advice.empty() ? "" : "; " + advice,
                                                .lacks_token = true});
}

/// Owns a ticket cache in memory. Unless the cache is destroyed explicitly, the Kerberos library keeps it, and the keys
/// in it, until the process ends.
struct kerberos_tickets::memory_cache {
  explicit memory_cache(const system::gss::library& functions)
      : library(functions), name("MEMORY:asio-kafka-" + std::to_string(reinterpret_cast<std::uintptr_t>(this))) {
    // Errors are ignored here: the login then fails too, and reports a better error.
    if (library.init_context(&context) != 0) context = nullptr;
    if (context && library.cc_resolve(context, name.c_str(), &cache) != 0) cache = nullptr;
  }
  memory_cache(const memory_cache&) = delete;
  memory_cache& operator=(const memory_cache&) = delete;
  ~memory_cache() {
    if (cache) library.cc_destroy(context, cache);
    if (context) library.free_context(context);
  }

  const system::gss::library& library;
  const std::string name;
  system::gss::handle context = nullptr;
  system::gss::handle cache = nullptr;
  time_point obtained;
  time_point usable_until;
  /// The cache that this one has replaced, whose service tickets are needed if the KDC is down. Guarded by `mutex_`.
  std::shared_ptr<memory_cache> previous;
  /// Whether a broker or the KDC has rejected one of its tickets.
  std::atomic<bool> is_rejected{false};
};

error kerberos_tickets::turn::take(const std::function<error()>& attempt) {
  const std::uint32_t earlier_failures = failures;
  const std::lock_guard lock(mutex);
  if (failures != earlier_failures) return last_failure;
  error failure = attempt();
  if (failure) {
    last_failure = failure;
    ++failures;
  }
  return failure;
}

kerberos_tickets::kerberos_tickets(const system::gss::library& library, kerberos_settings settings,
                                   reverse_lookup name_of)
    : library_(library), settings_(std::move(settings)), name_of_(std::move(name_of)) {}

error kerberos_tickets::start_login(const std::string& host, time_point now, net::gssapi_start& out) {
  std::unique_lock lock(mutex_);
  broker& known = brokers_[host];
  lock.unlock();
  out.client = settings_.principal;
  return known.logins.take([&] {
    if (settings_.uses_cache) {
      error failure = from_cache(host, known, out);
      if (!failure || settings_.keytab.empty()) return failure;
    }
    return from_keytab(host, known, now, out);
  });
}

error kerberos_tickets::from_cache(const std::string& host, broker& known, net::gssapi_start& out) {
  out.context = std::make_unique<net::gss_context>(library_);
  std::string subject = settings_.cache.empty() ? "default ticket cache" : "ticket cache " + settings_.cache;
  net::gss_failure failure = out.context->acquire(settings_.principal, settings_.cache, {});
  if (!failure) {
    failure = initiate(host, known, out);
    subject = "service " + out.server;
  }
  if (!failure) has_used_cache_ = true;
  const error why = explain(failure, subject, false);
  return has_used_cache_ && lacks_ticket(failure.code) ? as_retriable(why) : why;
}

error kerberos_tickets::from_keytab(const std::string& host, broker& known, time_point now, net::gssapi_start& out) {
  if (!library_.acquire_cred_from) {
    return missing_ticket(client_errc::authentication_failed, "the system's GSS-API library cannot use a keytab",
                          "install MIT Kerberos, or run kinit");
  }
  std::shared_ptr<memory_cache> cache = usable_cache(now);
  if (!cache) {
    const auto fetch_unless_done = [&] {
      cache = usable_cache(now);
      return cache ? error() : fetch(now, cache);
    };
    if (error failure = fetches_.take(fetch_unless_done)) {
      // No new ticket could be obtained, so use the current cache while it is valid. Even if one broker has rejected
      // its ticket, it may still be good for the other brokers.
      const std::lock_guard lock(mutex_);
      if (!cache_ || now >= cache_->usable_until) return failure;
      cache = cache_;
    }
  }
  const auto start_with = [&](const std::shared_ptr<memory_cache>& from) {
    out.context = std::make_unique<net::gss_context>(library_);
    out.on_rejected = [from] { from->is_rejected = true; };
    out.server = settings_.service + "/" + host;
    // Naming an empty keytab is the only way to keep the library from refreshing an old ticket here. If no keytab were
    // named, the library would contact the KDC first.
    const net::gss_failure failure = out.context->acquire(settings_.principal, from->name, "MEMORY:asio-kafka-empty");
    return failure ? failure : initiate(host, known, out);
  };
  const net::gss_failure failure = start_with(cache);
  if (failure.is_temporary()) {
    std::unique_lock lock(mutex_);
    const std::shared_ptr<memory_cache> previous = cache->previous;
    lock.unlock();
    if (previous && now < previous->usable_until && !start_with(previous)) return {};
  }
  // Mark the cache for replacement, unless a new ticket cannot help: the failure is temporary, or the KDC does not know
  // the broker's principal.
  if (failure && !failure.is_temporary() && failure.code != kerberos_code::server_unknown) cache->is_rejected = true;
  const error why = explain(failure, "service " + out.server, true);
  // With clock skew, a ticket expires earlier than its lifetime says. Such an error is retriable, because the next
  // attempt replaces the ticket.
  const bool is_outdated = failure.code == kerberos_code::ticket_expired && now >= cache->obtained + rejected_cache_age;
  return is_outdated ? as_retriable(why) : why;
}

/// If `host` is an IP address, Java puts its host name into the broker's principal, but MIT's library does so only if
/// `rdns` is enabled. So this tries the address first, since a principal may contain an address too, and then the host
/// name.
net::gss_failure kerberos_tickets::initiate(const std::string& host, broker& known, net::gssapi_start& out) {
  std::string name = known.host.empty() ? host : known.host;
  net::gss_failure failure = out.context->initiate(settings_.service, name, out.token);
  if (failure && !failure.is_temporary()) {
    if (std::string other = name_of_(host); other != name) {
      name = std::move(other);
      failure = out.context->initiate(settings_.service, name, out.token);
    }
  }
  // The library also reports a failed lookup of SRV records as an unknown realm. The client's realm has worked before,
  // so treat the failure as a temporary DNS problem.
  if (failure.code == kerberos_code::realm_unknown) failure.code = kerberos_code::kdc_not_resolved;
  out.server = settings_.service + "/" + name;
  if (!failure) known.host = std::move(name);
  return failure;
}

std::shared_ptr<kerberos_tickets::memory_cache> kerberos_tickets::usable_cache(time_point now) {
  const std::lock_guard lock(mutex_);
  if (!cache_ || now >= cache_->usable_until) return nullptr;
  return cache_->is_rejected && now >= cache_->obtained + rejected_cache_age ? nullptr : cache_;
}

error kerberos_tickets::fetch(time_point now, std::shared_ptr<memory_cache>& out) {
  if (const error failure = check_keytab(settings_.keytab)) {
    const std::lock_guard lock(mutex_);
    return cache_ ? as_retriable(failure) : failure;
  }
  auto cache = std::make_shared<memory_cache>(library_);
  net::gss_context context(library_);
  if (net::gss_failure failure = context.acquire(settings_.principal, cache->name, "FILE:" + settings_.keytab)) {
    if (const std::lock_guard lock(mutex_); cache_ && failure.code == kerberos_code::realm_unknown)
      failure.code = kerberos_code::kdc_not_resolved;  // as in initiate()
    if (failure.code != kerberos_code::cache_not_found && failure.code != kerberos_code::ticket_not_found)
      return explain(failure, "keytab " + settings_.keytab, true);
    return missing_ticket(
        client_errc::authentication_failed,
        "the keytab " + settings_.keytab + " has no key" +
            (settings_.principal.empty() ? "" : " for " + settings_.principal),
        "set sasl.kerberos.principal, or principal in sasl.jaas.config, to a name that klist -k shows for this file");
  }
  const std::chrono::milliseconds lifetime = context.lifetime();
  cache->obtained = now;
  cache->usable_until = now + lifetime * 9 / 10;  // the ticket must still be valid when it reaches the broker
  out = cache;
  const std::lock_guard lock(mutex_);
  if (cache_) cache_->previous.reset();
  cache->previous = std::exchange(cache_, cache);
  refresh_at_ = now + lifetime / 2;
  return {};
}

error kerberos_tickets::refresh(time_point now) {
  {
    const std::lock_guard lock(mutex_);
    if (!cache_ || now < refresh_at_ || now >= cache_->usable_until) return {};
    // The time of the next attempt, if this one fails.
    refresh_at_ = now + (cache_->usable_until - cache_->obtained) / 10;
    if (std::exchange(is_refreshing_, true)) return {};
  }
  std::shared_ptr<memory_cache> fresh;
  error failure = fetches_.take([&] { return fetch(now, fresh); });
  const std::lock_guard lock(mutex_);
  is_refreshing_ = false;
  return failure;
}

error kerberos_tickets::explain(const net::gss_failure& failure, const std::string& subject, bool has_keytab) const {
  if (!failure) return {};
  const error why = missing_ticket(
      failure.is_temporary() ? client_errc::connect_failed : client_errc::authentication_failed,
      (settings_.principal.empty() ? "" : "principal " + settings_.principal + ", ") + subject + ": " + failure.text,
      kerberos_advice(failure.code, has_keytab));
  if (failure.code != kerberos_code::server_unknown) return why;
  error_fields fields = error_parts::fields_of(why);
  fields.remedy = remedy::host_name;  // other brokers may have a principal
  return error_parts::with_fields(why, std::move(fields));
}

}  // namespace kafka::client
