// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "base/timed_list.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

class admin_operation;

/// A finished admin call.
struct completed_call {
  operation_id id = 0;
  /// See admin_call::take().
  std::shared_ptr<void> result;
  error failure;
};

/// Runs admin calls side by side: sends the requests of their operations, lets what went wrong pause, and ends each
/// call at its deadline with the outcomes that its items have by then. Pure.
class admin_requests {
 public:
  admin_requests(const connection_config& config, std::uint64_t seed) : config_(config), random_(seed) {}

  /// Keeps all calls off lane::control, on which this client sends requests that must not be abandoned.
  void use_own_lane() noexcept { has_own_lane_ = true; }
  void start(operation_id id, std::shared_ptr<admin_operation> call, steady_time deadline);
  /// Forgets a call; no completion follows. Returns its requests that have no reply yet.
  [[nodiscard]] std::vector<request_id> cancel(operation_id id);
  /// Ends every call.
  void fail_all(const error& why);

  /// `brokers` tell why they could not be reached, as the cause in errors of calls that time out.
  void step(request_id& next_id, const broker_directory& brokers, steady_time now, std::vector<outgoing>& out);
  /// Handles the reply to a request; returns the brokers that it named. After a metadata response, these are all
  /// brokers.
  std::vector<node> on_reply(reply& answer, steady_time now);

  [[nodiscard]] std::vector<completed_call> take_completed() { return std::exchange(completed_, {}); }
  [[nodiscard]] steady_time deadline() const noexcept { return running_.deadline(); }

 private:
  struct running {
    operation_id id = 0;
    std::shared_ptr<admin_operation> operation;
    steady_time deadline = never;
    /// When the pause ends of all items that wait for one; never: none does.
    steady_time retry_at = never;
    unsigned pauses = 0;
    /// Whether something happened since the operation was last asked for requests.
    bool has_news = true;
    /// Its requests that have no reply yet.
    std::vector<request_id> requests = {};
  };
  struct sent_request {
    operation_id operation = 0;
    std::int32_t node = any_node;
    api_key key{};
    steady_time deadline = never;
    /// As in admin_operation::addressed.
    std::vector<std::size_t> about;
    bool looks_up = false;
  };

  void send(operation_id id, running& call, request_id& next_id, const broker_directory& brokers, steady_time now,
            std::vector<outgoing>& out);
  /// Whom to ask what any broker can answer.
  [[nodiscard]] std::int32_t choose(const running& call, const broker_directory& brokers);
  void pause(running& call, steady_time now);
  /// Ends a call whose time is up.
  void expire(operation_id id, running& call, const broker_directory& brokers);
  void complete(operation_id id, running& call, const error& unfinished);

  connection_config config_;
  random_source random_;
  /// A call is due at its deadline, or at the end of its pause.
  timed_list<running> running_;
  /// The calls that have started or got a reply since the last step. It looks at no others until they are due.
  std::vector<operation_id> with_news_;
  std::unordered_map<request_id, sent_request> in_flight_;
  std::vector<completed_call> completed_;
  bool has_own_lane_ = false;
};

}  // namespace kafka::client
