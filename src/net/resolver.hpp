// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "io/executor.hpp"
#include "net/resolve.hpp"

namespace kafka::net {

/// Looks up names without ever blocking the executor or the owner. Each lookup runs on a detached thread that shares
/// only its own small state, so a lookup that hangs delays neither a close nor an exit. (Asio's own resolver joins its
/// thread when the execution context is destroyed.) Not thread-safe: used on the executor.
class resolver {
 public:
  using handler = std::function<void(const resolution&)>;
  using ticket = std::uint64_t;

  resolver(io::executor_ptr executor, resolve_function function);
  resolver(const resolver&) = delete;
  resolver& operator=(const resolver&) = delete;
  /// Never blocks; no handler is called afterwards.
  ~resolver();

  /// Calls `done` on the executor, later. Only one lookup runs at a time for a name, and all callers get its result.
  ticket resolve(const std::string& host, handler done);
  /// The handler will not be called, unless it was already.
  void cancel(ticket which);

 private:
  struct lookup;

  io::executor_ptr executor_;
  resolve_function function_;
  std::map<std::string, std::shared_ptr<lookup>> lookups_;
  ticket last_ticket_ = 0;
};

}  // namespace kafka::net
