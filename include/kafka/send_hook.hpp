// SPDX-License-Identifier: Apache-2.0
// The types of producer_config::on_send, which lets an application trace every record that a producer sends.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>

namespace kafka::client {
class hooked_record;
}

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The headers that a hook adds to a record.
class header_list {
 public:
  header_list(const header_list&) = delete;
  header_list& operator=(const header_list&) = delete;

  /// Copies the key and the value.
  void add(std::string_view key, std::string_view value);

 private:
  // Only the library may construct or read `entries_`, because the layout of a vector depends on _GLIBCXX_DEBUG, which
  // the application may set differently.
  friend class client::hooked_record;
  header_list() = default;

  std::vector<std::pair<std::string, std::string>> entries_;
};

/// The outcome of one record. Valid only during the call of the record_observer.
struct record_observation {
  /// -1 if the record failed before it was in a batch.
  std::int32_t partition = -1;
  /// -1 after a failure, and with acks::none.
  std::int64_t offset = -1;
  /// The last broker that the record was sent to. Its host is empty if there was none.
  broker_address broker = {};
  /// Null if the record was delivered.
  const error* failure = nullptr;
};

/// Receives the outcome of a record. Called exactly once, on the producer's IO thread or strand, or inside a call that
/// rejects or cancels the record. The call precedes the record's own callback, unless an async_send is cancelled while
/// its record is in a batch. Must not block. An exception is logged.
using record_observer = std::function<void(const record_observation& outcome)>;

/// Called once for each record, inside the call that sends it and on its thread, so several threads may call it at
/// once. Retries do not call it again. Headers that it puts into `added` follow those of the record. It returns a
/// function that receives the record's outcome, or null. If it throws, the exception is logged and the record is sent
/// unchanged.
///
/// try_send does not call the hook while the topic is unknown or the buffer is known to be full. If the buffer turns
/// out to be full after the hook, the outcome is client_errc::buffer_full, and the next try_send counts as a new
/// record.
using send_hook = std::function<record_observer(const message& record, header_list& added)>;

}  // namespace kafka
KAFKA_END_EXPORTS
