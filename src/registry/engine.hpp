// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/time.hpp"
#include "io/executor.hpp"
#include "registry/bounded_cache.hpp"
#include "registry/lookup.hpp"
#include "registry/transport.hpp"
#include "system/module.hpp"

namespace kafka::registry {

/// Runs the calls of one client, with their deadlines and the cache. Any thread may call its functions; callbacks run
/// on its strand.
class engine : public std::enable_shared_from_this<engine> {
 public:
  using call_id = std::uint64_t;
  using finished = std::function<void(error why, call_result result)>;

  /// Throws kafka::error.
  engine(io::executor_ptr strand, const config& settings);

  [[nodiscard]] const io::executor& strand() const noexcept { return *strand_; }
  /// For async_operation, which asks `executor_of(engine.running())`.
  [[nodiscard]] const engine& running() const noexcept { return *this; }

  /// Null unless the schema is cached. Sets `failure` if the id is known not to exist.
  [[nodiscard]] schema_ptr cached(std::string_view subject, const schema_id& id, error& failure) const;
  /// Calls `done` exactly once, later.
  call_id start(call wanted, finished done);
  void cancel(call_id id);
  /// Ends all calls with client_errc::closed.
  void close();
  /// Calls `function` with this engine, on the strand.
  template <class Function>
  void post(Function function) {
    strand_->post([self = shared_from_this(), function = std::move(function)] { function(*self); });
  }

  /// Its address identifies the engine to its asynchronous operations, which may outlive the engine.
  const std::shared_ptr<const void> identity = std::make_shared<char>();

 private:
  /// An id, and the subject that selects its context or an empty text.
  using scoped_id = std::tuple<schema_id, std::string>;

  struct open_call {
    open_call(const io::executor_ptr& strand, call wanted, finished callback);

    /// Set for by_id.
    std::optional<scoped_id> id;
    lookup requests;
    finished done;
    std::unique_ptr<io::timer> deadline;
    /// The engine's when the call began.
    std::uint64_t generation = 0;
  };
  struct known_id {
    schema_ptr schema = {};
    error failure = {};
    steady_time until = never;
    std::uint64_t generation = 0;
  };

  void begin(call_id id, call&& wanted, finished&& done);
  void advance(call_id id);
  void on_response(call_id id, const error& why, std::string_view body);
  /// Does nothing if the call has ended.
  void end(call_id id, error why);
  void remember(const scoped_id& id, std::uint64_t generation, const error& why, const schema_ptr& found);
  /// Forgets the failures, because a subject has this schema, which may be what they lacked.
  void forget_failures(const registered_schema& found);

  io::executor_ptr strand_;
  std::chrono::milliseconds api_timeout_;
  std::chrono::milliseconds missing_id_ttl_;
  std::atomic<call_id> last_id_{0};

  // On the strand.
  std::shared_ptr<transport> transport_;
  std::map<call_id, open_call> calls_;
  /// By path.
  bounded_cache<std::string, std::string> responses_;
  bool is_closed_ = false;
  system::module_hold hold_;

  mutable std::mutex mutex_;  // guards what follows
  bounded_cache<scoped_id, known_id> ids_;
  /// Failures of earlier generations do not count. Only the strand changes it.
  std::uint64_t generation_ = 0;
};

}  // namespace kafka::registry
