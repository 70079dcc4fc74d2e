// SPDX-License-Identifier: Apache-2.0
// The types of producer_config::on_send, which lets an application trace every record that a producer sends.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// Headers that own their keys and values.
using header_list = std::vector<std::pair<std::string, std::string>>;

/// The outcome of one record. Borrows; valid during the call.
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

/// Called exactly once, before the record's own callback, where the client does its IO (see producer). If the send
/// itself rejects or cancels the record, the thread that does so calls it. Must not block. An exception is logged.
using record_observer = std::function<void(const record_observation& outcome)>;

/// Called once for each record, inside the call that sends it and on its thread, so several threads may call it at
/// once. Retries do not call it again. Headers that it puts into `added` follow those of the record. It returns a
/// function that receives the record's outcome, or null. If it throws, the exception is logged and the record is sent
/// unchanged.
///
/// try_send does not call it while the topic is unknown or the buffer is known to be full. The one record that finds
/// out that the buffer is full has the outcome client_errc::buffer_full, and sending it again calls the hook again.
using send_hook = std::function<record_observer(const message& record, header_list& added)>;

}  // namespace kafka
KAFKA_END_EXPORTS
