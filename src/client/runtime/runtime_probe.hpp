// SPDX-License-Identifier: Apache-2.0
// A single connection to a broker that one thread uses in a blocking way, waiting for each step.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "io/loop.hpp"
#include "net/connection.hpp"
#include "net/resolver.hpp"
#include "protocol/codec.hpp"

namespace kafka::client {

/// Runs an event loop on the calling thread until a condition is true.
class waiting_loop {
 public:
  /// Thrown by until() when the user requests a stop.
  struct stopped {};

  waiting_loop(const std::stop_token& stop, steady_time ends);

  [[nodiscard]] const io::executor_ptr& executor() const noexcept { return loop_->executor(); }

  /// Runs the loop until `happened()` is true. Returns false if `last` or the overall deadline (`ends`) comes first.
  template <class Condition>
  [[nodiscard]] bool until(const Condition& happened, steady_time last = never) {
    while (!happened()) {
      if (stop_.stop_requested()) throw stopped{};
      if (!loop_->run_one(std::min(last, ends_))) return false;
    }
    return true;
  }
  /// Whether the overall deadline has passed.
  [[nodiscard]] bool is_late() const { return std::chrono::steady_clock::now() >= ends_; }
  /// Runs the loop for `length`. Returns false at once if the pause would reach the overall deadline.
  [[nodiscard]] bool pause(std::chrono::milliseconds length);

 private:
  struct waker {
    io::executor* loop;
    void operator()() const;
  };

  std::unique_ptr<io::loop> loop_;
  std::stop_token stop_;
  steady_time ends_;
  std::stop_callback<waker> wake_;
};

/// A single connection that the constructor starts to open. It uses the same net::connection as the clients do.
class probe final : net::connection_owner {
 public:
  /// `addresses` are the resolved addresses of `server`. `memory` holds what earlier connections to that server have
  /// learned.
  probe(waiting_loop& loop, std::shared_ptr<const net::connection_options> options, const node& server,
        net::broker_identity meant, std::vector<std::string> addresses, std::shared_ptr<net::endpoint_memory> memory);
  probe(const probe&) = delete;
  probe& operator=(const probe&) = delete;
  ~probe();

  [[nodiscard]] const net::session& conversation() const noexcept { return connection_->conversation(); }
  /// Null without TLS.
  [[nodiscard]] const net::tls_channel* tls() const noexcept { return connection_->transport().tls(); }
  /// The address that was tried last.
  [[nodiscard]] const std::string& address() const noexcept { return memory_->dial.address; }
  /// Why the connection ended; no error while it lives.
  [[nodiscard]] const error& end() const noexcept { return end_; }

  /// Sends a request and waits for the response. Uses no version above `last_version`.
  template <class Request>
  [[nodiscard]] error ask(const Request& question, std::chrono::milliseconds timeout,
                          typename Request::response& answer, std::int16_t last_version = INT16_MAX) {
    const auto version = conversation().greeting().versions().best(Request::api.key, last_version);
    if (!version)
      return {client_errc::unsupported_version, std::string("the broker does not support ") + Request::name};
    net::request sent{.id = ++last_request_, .key = Request::api.key, .version = *version};
    if (error bad = protocol::encode(question, *version, sent.body)) return bad;
    shared_bytes body;
    if (error failed = exchange(std::move(sent), timeout, body)) return failed;
    return protocol::decode(body, *version, answer);
  }

 private:
  bool collect(net::connection&) override { return false; }
  void on_event(net::connection_id connection, net::connection_event& what) override;
  [[nodiscard]] error exchange(net::request question, std::chrono::milliseconds timeout, shared_bytes& answer);

  waiting_loop& loop_;
  std::shared_ptr<net::endpoint_memory> memory_;
  net::resolver names_;
  std::shared_ptr<net::connection> connection_;
  net::request_id last_request_ = 0;
  std::optional<shared_bytes> answer_;
  error end_;
};

}  // namespace kafka::client
