// SPDX-License-Identifier: Apache-2.0
#include "cli/session/range_scan.hpp"

#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/assertion.hpp"
#include "base/keys_of.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/session/topic_offsets.hpp"

namespace kafka::cli {
namespace {

/// Offsets without a record do not end a poll, and may be the last ones of a span.
constexpr std::chrono::milliseconds scan_poll_timeout{20};
/// How many empty polls lie between two checks for truncated logs.
constexpr int polls_between_end_checks = 100;

class span_scan {
 public:
  span_scan(consumer& reader, admin_session& admin, const scan_handlers& handlers)
      : reader_(reader), admin_(admin), handlers_(handlers) {}

  void start(const partition_spans& spans) {
    std::vector<assignment> starts;
    for (const auto& [where, span] : spans) {
      if (span.from >= span.to) continue;
      open_[where].span = span;
      starts.push_back({where.topic, where.partition, position::at(span.from)});
    }
    reader_.assign(std::move(starts));
  }

  [[nodiscard]] bool is_finished() const noexcept { return open_.empty(); }

  void poll(std::chrono::milliseconds timeout) {
    error failure;
    const records batch = reader_.poll(scan_poll_timeout, failure);
    const std::vector<topic_partition> polled = visit(batch);
    for (const topic_partition& where : batch.empty() ? keys_of(open_) : polled) follow_position(where);
    if (failure && !is_transient(failure)) handle(failure);
    // The errors of several partitions arrive in a row, and share one lookup.
    if (!failure && !out_of_range_.empty()) skip_deleted();
    if (!finished_.empty()) reader_.pause(std::exchange(finished_, {}));
    if (!batch.empty() || is_finished()) return;

    check_stalls(timeout);
    ++empty_polls_;
    if (empty_polls_ % polls_between_end_checks == 0) check_ends();
  }

 private:
  struct open_span {
    offset_span span;
    /// The span begins before records that were already polled.
    bool needs_rewind = false;
  };
  using open_spans = std::map<topic_partition, open_span>;

  /// Returns the partitions of the records.
  std::vector<topic_partition> visit(const records& batch) {
    std::vector<topic_partition> polled;
    auto current = open_.end();
    for (const record_view& record : batch) {
      const bool is_same_partition =
          !polled.empty() && record.partition() == polled.back().partition && record.topic() == polled.back().topic;
      if (!is_same_partition) {
        polled.push_back(record.to_topic_partition());
        current = open_.find(polled.back());
      }
      if (current != open_.end()) current = visit(current, record);
    }
    return polled;
  }

  /// Returns `current`, or the end of `open_` if the partition is finished.
  open_spans::iterator visit(open_spans::iterator current, const record_view& record) {
    const std::int64_t offset = record.offset();
    current = pass_to(current, offset);
    if (current == open_.end() || current->second.needs_rewind) return current;
    const offset_span span = current->second.span;
    if (offset < span.from) return current;
    const bool wants_more = handlers_.on_record(current->first, record);
    if (wants_more && offset + 1 < span.to) return current;
    return end_span(current, offset + 1);
  }

  /// Ends the spans that lie before `reached`, the first offset that was not passed yet. Returns like visit().
  open_spans::iterator pass_to(open_spans::iterator current, std::int64_t reached) {
    while (current != open_.end() && !current->second.needs_rewind && reached >= current->second.span.to)
      current = end_span(current, reached);
    return current;
  }

  open_spans::iterator end_span(open_spans::iterator current, std::int64_t reached) {
    const std::optional<offset_span> next =
        handlers_.on_span_end ? handlers_.on_span_end(current->first) : std::nullopt;
    if (!next) {
      finish(current->first);
      return open_.end();
    }
    KAFKA_ASSERT(next->from < next->to, "a further span is not empty");
    current->second = {.span = *next, .needs_rewind = next->from < reached};
    return current;
  }

  /// All polled records must have been visited.
  void follow_position(const topic_partition& where) {
    const std::optional<std::int64_t> reached = reader_.position_of(where);
    if (!reached) return;
    const auto current = pass_to(open_.find(where), *reached);
    if (current == open_.end()) return;
    open_span& wanted = current->second;
    if (wanted.needs_rewind || *reached < wanted.span.from) reader_.seek(where, position::at(wanted.span.from));
    wanted.needs_rewind = false;
  }

  void finish(const topic_partition& where) {
    finished_.push_back(where);
    open_.erase(finished_.back());
  }

  void handle(const error& failure) {
    const std::optional<topic_partition>& where = failure.partition();
    if (where && !open_.contains(*where)) return;
    if (where && failure == client_errc::no_such_offset) {
      out_of_range_.insert_or_assign(*where, failure);
    } else {
      fail(failure);
    }
  }

  /// Seeks to the log start offset in the partitions whose records at the reader's position were deleted.
  void skip_deleted() {
    const std::map<topic_partition, error> failures = std::exchange(out_of_range_, {});
    for (const auto& [where, log] : look_up_bounds(admin_, keys_of(failures), {}, {}, false)) {
      if (!open_.contains(where)) continue;
      if (log.bounds.failure) {
        fail(log.bounds.failure.with_partition(where));
      } else if (log.bounds.oldest > reader_.position_of(where).value_or(0)) {
        reader_.seek(where, position::at(log.bounds.oldest));
      } else {
        fail(failures.at(where));
      }
    }
  }

  void check_stalls(std::chrono::milliseconds timeout) {
    for (const stall& one : reader_.metrics().stalls) {
      if (one.lasts < timeout || !open_.contains(one.partition)) continue;
      const error late(client_errc::timed_out, one.last_error.with_context(to_string(one.partition)).message());
      fail(late.with_partition(one.partition));
    }
  }

  /// A scan of a log that has become shorter than its span would never finish.
  void check_ends() {
    std::set<topic_partition> at_end;
    for (const auto& [where, wanted] : open_) {
      if (reader_.is_at_end(where)) at_end.insert(where);
    }
    // A new leader may report a stale end offset in a Fetch response, so ListOffsets has to confirm it.
    for (const auto& [where, log] : look_up_bounds(admin_, at_end)) {
      if (!open_.contains(where)) continue;
      if (log.failure) {
        fail(log.failure.with_partition(where));
      } else if (log.newest < open_.at(where).span.to) {
        const error truncated(client_errc::no_such_offset,
                              to_string(where) + " was truncated or recreated while it was read");
        fail(truncated.with_partition(where));
      }
    }
  }

  void fail(const error& failure) {
    if (!handlers_.on_failure) throw error(failure);
    handlers_.on_failure(failure);
    const std::optional<topic_partition>& named = failure.partition();
    const bool is_about_topic =
        failure == broker_errc::topic_authorization_failed || failure == client_errc::topic_recreated;
    if (named && !is_about_topic) return finish(*named);
    for (const topic_partition& where : keys_of(open_)) {
      if (!named || named->topic == where.topic) finish(where);
    }
  }

  consumer& reader_;
  admin_session& admin_;
  const scan_handlers& handlers_;
  open_spans open_;
  /// The partitions whose position is outside their log, with the consumer's error.
  std::map<topic_partition, error> out_of_range_;
  /// The partitions that are yet to be paused.
  std::vector<topic_partition> finished_;
  int empty_polls_ = 0;
};

}  // namespace

consumer_config scan_config(consumer_config config) {
  config.group_id.clear();
  config.group_instance_id.clear();
  config.offset_reset = offset_reset::none;
  config.allow_auto_create_topics = false;
  // A fetch that waits at the end of one partition must not hold up a seek, or the other partitions.
  config.fetch_wait_max = scan_poll_timeout;
  return config;
}

void scan_spans(consumer& reader, admin_session& admin, const partition_spans& spans, const scan_handlers& handlers,
                std::chrono::milliseconds timeout, const interrupts& interrupted) {
  span_scan scan(reader, admin, handlers);
  scan.start(spans);
  while (!scan.is_finished()) {
    if (interrupted) throw error(client_errc::closed);
    scan.poll(timeout);
  }
}

bool is_transient(const error& failure) noexcept {
  if (failure == client_errc::topic_recreated || failure == client_errc::log_truncated) return false;
  return failure.retriable() || breaks_connections(failure) || failure == broker_errc::unknown_topic_or_partition;
}

}  // namespace kafka::cli
