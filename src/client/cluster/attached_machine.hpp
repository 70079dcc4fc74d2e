// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "client/cluster/broker_directory.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// A machine that the core runs only through this interface, so that programs which do not use the machine do not link
/// it. Its requests have owner::attached, and the core's `pacer` does not delay them. The machine's engine calls the
/// machine, and takes its results, between the steps of the core.
class attached_machine {
 public:
  virtual ~attached_machine() = default;

  struct turn {
    metadata& topics;
    const broker_directory& brokers;
    steady_time now;
    request_id& next_id;
    std::vector<outgoing>& out;

    request_id send(std::int32_t node, lane on, any_request request, std::chrono::milliseconds timeout) const {
      out.push_back({.from = owner::attached,
                     .id = next_id,
                     .node = node,
                     .lane = on,
                     .request = std::move(request),
                     .deadline = now + timeout});
      return next_id++;
    }
  };

  virtual void step(const turn& core) = 0;
  /// Handles a reply. Returns the broker addresses in the response, for the core to remember. The core calls step()
  /// afterwards.
  virtual std::vector<node> on_reply(reply& answer, metadata& topics, steady_time now) = 0;
  /// When the next step is due.
  [[nodiscard]] virtual steady_time deadline() const = 0;
  /// Fails all unfinished work, because the client is closing. The core calls nothing afterwards.
  virtual void fail_all(const error& why) = 0;
};

}  // namespace kafka::client
