// SPDX-License-Identifier: Apache-2.0
// Reads given ranges of offsets, for commands that look something up in a log.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>

#include <kafka/consumer.hpp>

#include "cli/session/admin_session.hpp"

namespace kafka::cli {

/// The offsets from `from` up to, not including, `to`.
struct offset_span {
  std::int64_t from = 0;
  std::int64_t to = 0;
};
using partition_spans = std::map<topic_partition, offset_span>;

/// Gets each record of a span, in order. Returns false to end the span there.
using record_visitor = std::function<bool(const topic_partition& where, const record_view& record)>;

struct scan_handlers {
  record_visitor on_record;
  /// Called when a span was read, or on_record has ended it. Returns the partition's next span, if there is one. That
  /// may be anywhere in the log, but must not be empty.
  std::function<std::optional<offset_span>(const topic_partition& where)> on_span_end = nullptr;
  /// Gets the errors that waiting does not resolve. If it returns, the scan goes on without the error's partition, or
  /// ends if the error has none. Null: they are thrown.
  std::function<void(const error& failure)> on_failure = nullptr;
};

/// Makes `config` that of a consumer for scan_spans, which has no group and does not move its position by itself.
[[nodiscard]] consumer_config scan_config(consumer_config config);

/// Assigns the partitions to `reader`, and reads until its position has passed the end of each span. Records that are
/// deleted meanwhile are skipped. A log that ends before its span is a failure (no_such_offset), and so is a partition
/// that cannot be fetched for `timeout` (timed_out). Throws client_errc::closed after a signal.
void scan_spans(consumer& reader, admin_session& admin, const partition_spans& spans, const scan_handlers& handlers,
                std::chrono::milliseconds timeout, const interrupts& interrupted);

/// Whether this error may go away by itself, so that it is worth waiting or retrying.
[[nodiscard]] bool is_transient(const error& failure) noexcept;

}  // namespace kafka::cli
