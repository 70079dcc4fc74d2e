// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/backoff.hpp"
#include "io/executor.hpp"
#include "net/http/http_fetch.hpp"
#include "registry/endpoints.hpp"

namespace kafka::registry {

/// Sends requests to the registry, and retries each for as long as somebody waits for it. Equal GET requests share one
/// response. Except for the constructor, it is used only on its strand.
class transport : public std::enable_shared_from_this<transport> {
 public:
  using waiter_id = std::uint64_t;
  /// The error names the registry and the request.
  using responded = std::function<void(const error& why, std::string_view body)>;

  /// Throws kafka::error.
  transport(io::executor_ptr strand, const config& settings);

  /// The endpoint that is in use, for errors.
  [[nodiscard]] const std::string& name() const noexcept { return endpoints_.all[current_].name; }
  /// Calls `done` later, unless the waiter withdraws. A waiter has one request at a time.
  void send(waiter_id who, const rest_request& request, responded done);
  /// Returns timed_out with what the waiter was waiting for: the last error, or else the request without a response.
  /// No error if it was not waiting.
  error withdraw(waiter_id who);
  /// Later requests for this path, with any query, do not share the response to an earlier one.
  void stop_sharing(const std::string& path);

 private:
  /// A connection is opened for each request.
  static constexpr std::size_t connections_max = 8;

  struct exchange {
    exchange(const io::executor_ptr& strand, std::uint64_t place, rest_request wanted)
        : number(place), request(std::move(wanted)), pause(strand->make_timer()) {}

    /// Exchanges that are ready start in the order of their numbers.
    std::uint64_t number;
    rest_request request;
    std::map<waiter_id, responded> waiters;
    std::unique_ptr<io::timer> pause;
    /// Set while a request is in flight.
    std::shared_ptr<void> fetch;
    std::size_t endpoint = 0;
    unsigned failures = 0;
    bool has_replaced_token = false;
    error last_failure;
  };
  using exchange_ptr = std::shared_ptr<exchange>;

  void prepare_token_requests(const kafka::client::token_endpoint& provider, const config& settings);
  /// Starts the exchanges that are ready, after getting a token if one is needed.
  void advance();
  [[nodiscard]] bool has_token() const;
  void request_token();
  void on_token(const error& why, const net::oidc_token& token, std::chrono::milliseconds retry_after);
  void start(const exchange_ptr& one);
  void on_response(const exchange_ptr& one, const error& why, const net::http_answer& answer);
  void retry_or_fail(const exchange_ptr& one, const error& why, std::chrono::milliseconds retry_after);
  void complete(const exchange_ptr& one, const error& why, std::string_view body);
  /// Ends the exchange, whether it is ready, in flight or pausing.
  void remove(exchange& one);
  void warn(const std::string& line) const;

  io::executor_ptr strand_;
  log_handler log_;
  backoff backoff_;
  random_source random_;
  endpoints endpoints_;
  std::shared_ptr<const net::http_fetch_options> options_;
  /// Owns the exchanges. Each has at least one waiter.
  std::map<waiter_id, exchange_ptr> by_waiter_;
  /// The GET requests, by path.
  std::map<std::string, exchange_ptr> shared_;
  /// Those that are neither in flight nor pausing, by number.
  std::map<std::uint64_t, exchange_ptr> ready_;
  std::size_t in_flight_ = 0;
  std::uint64_t next_number_ = 0;
  /// The endpoint that new requests use.
  std::size_t current_ = 0;
  bool has_warned_ = false;

  /// With the provider's own TLS settings, and with those of the registry if they add anything. Token requests use the
  /// first. After a rejection the two change places, and the request is repeated once.
  std::vector<std::shared_ptr<const net::http_fetch_options>> token_options_;
  bool is_repeating_token_request_ = false;
  std::shared_ptr<void> token_fetch_;
  secret token_;
  std::chrono::system_clock::time_point token_until_;
};

}  // namespace kafka::registry
