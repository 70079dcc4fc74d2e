// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "base/syntax/address_map.hpp"
#include "io/executor.hpp"
#include "net/connection_event.hpp"
#include "net/request.hpp"
#include "net/resolve.hpp"
#include "net/session.hpp"
#include "net/socks_exchange.hpp"
#include "net/stream_options.hpp"
#include "net/tls/tls_context.hpp"
#include "system/addresses.hpp"

namespace kafka::net {

class tls_workers;

/// The connection that needs a login. To log in again, it needs credentials that expire after `later_than`.
struct login_request {
  std::string host;
  std::int32_t port = 0;
  std::chrono::system_clock::time_point later_than = {};
};

/// Provides the login, at once or later, on the executor. Reports an error if there is none.
using login_source = std::function<void(const login_request&, std::function<void(const error&, login_attempt)>)>;

struct connection_options {
  /// The pool sets its `peer`, and also `buffers` if it is null.
  session_options session;
  /// For each address of a broker. Doubled after each attempt that reached none, up to the maximum (KIP-601).
  std::chrono::milliseconds connect_timeout{10'000};
  std::chrono::milliseconds connect_timeout_max{30'000};
  /// For looking up a host name.
  std::chrono::milliseconds resolve_timeout{30'000};
  stream_options stream;
  /// Looks up host names. Not called for literal addresses.
  resolve_function resolve = resolve_by_system;
  /// Null: no TLS.
  std::shared_ptr<tls_source> tls = {};
  /// Null: no login.
  login_source login = {};
  /// Called when changed certificate files cannot be used, and when a connection does without its certificate.
  std::function<void(const error&)> warn = {};
  /// Connects to literal addresses only if they are of this family: AF_INET or AF_INET6. AF_UNSPEC: to all.
  int family = system::any_family;
  /// The idle timeout of connections to a host; null: that of `session` for all.
  std::function<std::chrono::milliseconds(const std::string& host)> idle_timeout = {};
  /// `resolve` gets `host:port`, also for literal addresses.
  bool resolves_ports = false;
  /// Where connections go instead of a broker's own address. `resolve` and `family` apply to the first hop; see route.
  address_map addresses = {};
  socks_proxy proxy = {};
  /// Whether a connection without a login may do without a rejected client certificate, and so have no identity.
  bool may_be_anonymous = false;
  /// See dial_options::fails_fast.
  bool fails_fast = false;
  /// Null: all of TLS runs on the executor.
  std::shared_ptr<tls_workers> workers = {};
};

/// All connections of one client. Every call, including the destructor, must be made on the given executor. The
/// observer is called there, too. The pool must be destroyed before the execution context. Its destructor waits only
/// for the jobs that workers have begun, and the observer is not called afterwards.
class connection_pool {
 public:
  /// `observer` must outlive the pool.
  connection_pool(io::executor_ptr executor, connection_options options, connection_observer& observer);
  connection_pool(const connection_pool&) = delete;
  connection_pool& operator=(const connection_pool&) = delete;
  ~connection_pool();

  /// Between hold() and release(), requested work is only collected. release() does all of it together, earlier than
  /// the executor's next turn would. Neither may be called from inside a call of the observer.
  void hold();
  void release();

  /// Starts to connect: looks up the name, tries its addresses and does the handshake with the first that accepts.
  /// Then reports `ready`, or `closed` with resolve_failed, connect_failed or the error of the handshake. `connection`
  /// must never have been used before. The handshake contains `meant`: another broker at that address ends the
  /// connection with REBOOTSTRAP_REQUIRED.
  void open(connection_id connection, std::string host, std::int32_t port, broker_identity meant = {});
  /// Sends a request, after `ready`. Keeps its bytes until they are written or the socket is closed. Requests sent in
  /// one step of the executor are written together. Ignored after `closed`.
  void send(connection_id connection, request what);
  /// See session::take_back and session::postpone. Both may be called from inside a call of the observer.
  [[nodiscard]] bool take_back(connection_id connection, request_id id);
  void postpone(connection_id connection, std::chrono::milliseconds by);
  /// Closes a connection at once; `closed` follows. `why` without an error: closed on purpose.
  void close(connection_id connection, const error& why);

  /// Whether all connections are ready and have no unanswered request.
  [[nodiscard]] bool is_idle() const noexcept;
  /// The memory for large responses.
  [[nodiscard]] buffer_pool& response_buffers() const noexcept;
  /// The number of connections that did not report `closed` yet.
  [[nodiscard]] std::size_t size() const noexcept;

 private:
  class implementation;
  std::unique_ptr<implementation> implementation_;
};

}  // namespace kafka::net
