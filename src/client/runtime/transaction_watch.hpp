// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace kafka::client {

/// Tells a consumer that a producer of this process commits offsets for its group in a transaction. Consumers are found
/// by their group, because an application that assigns partitions may give the producer nothing else. Thread-safe.
class transaction_watch {
 public:
  /// `on_offsets` is called with a process-wide lock held, and not after the destructor has returned. Do not create or
  /// destroy a watch while holding a lock that it takes.
  transaction_watch(std::string group_id, std::function<void()> on_offsets);
  transaction_watch(const transaction_watch&) = delete;
  transaction_watch& operator=(const transaction_watch&) = delete;
  ~transaction_watch();

  /// Calls the watches of this group. A producer does so before it sends the offsets.
  static void announce_offsets(std::string_view group_id);

 private:
  const std::string group_id_;
  const std::function<void()> on_offsets_;
};

}  // namespace kafka::client
