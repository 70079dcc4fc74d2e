// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/cluster/attached_machine.hpp"
#include "client/share/share_context.hpp"

namespace kafka::client {

/// Reads the group's delivery limit from a broker into share_link::confirmed_limit. Pure.
class limit_lookup {
 public:
  explicit limit_lookup(share_context& context) : context_(context) {}

  /// Sends DescribeConfigs to `node`. Does nothing while a request is in flight, or until the last result has expired,
  /// even if that result was a failure.
  void ask(const attached_machine::turn& core, std::int32_t node);
  [[nodiscard]] bool awaits(request_id id) const noexcept { return request_ == id; }
  /// Whether fetches should wait for the first response. Until then, a record on its last delivery would look like any
  /// other, and a stop would release it.
  [[nodiscard]] bool holds_up_fetches();
  void on_reply(reply& answer);

 private:
  share_context& context_;
  request_id request_ = 0;
  steady_time asked_at_ = {};
};

}  // namespace kafka::client
