// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/record_search.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <kafka/consumer.hpp>

#include "cli/session/range_scan.hpp"

namespace kafka::cli {

record_search::record_search(side from, std::int64_t oldest, std::int64_t newest, std::int64_t count)
    : from_(from), oldest_(oldest), begin_(oldest), end_(newest), wanted_(count), result_(oldest) {
  if (from == side::last) begin_ = newest - std::min(count, newest);
  if (oldest >= newest || (count == 0 && from == side::last)) {
    finish(newest);
  } else if (count == 0 || (begin_ <= oldest && from == side::last)) {
    finish(oldest);
  }
}

void record_search::finish(std::int64_t result) {
  result_ = result;
  finished_ = true;
}

void record_search::count_record(std::int64_t offset) {
  if (finished_ || offset < begin_ || offset >= end_) return;
  ++found_;
  if (from_ == side::first) {
    if (found_ == wanted_) finish(offset + 1);
  } else if (end_ - begin_ > wanted_) {
    offsets_.push_back(offset);
    if (static_cast<std::int64_t>(offsets_.size()) > wanted_) offsets_.pop_front();
    result_ = offsets_.front();
  } else if (found_ == 1) {
    result_ = offset;
  }
}

void record_search::end_window() {
  if (finished_) return;
  if (from_ == side::first) return finish(end_);
  if (found_ >= wanted_) return finish(result_);
  if (begin_ == oldest_) return finish(oldest_);
  wanted_ -= std::exchange(found_, 0);
  offsets_.clear();
  const std::int64_t width = std::max(wanted_, 2 * (end_ - begin_));
  end_ = begin_;
  begin_ = std::max(oldest_, end_ - std::min(width, end_));
}

std::map<topic_partition, std::int64_t> find_records(admin_session& admin, const consumer_config& config,
                                                     record_search::side from, std::int64_t count,
                                                     const std::map<topic_partition, range_bounds>& logs,
                                                     std::chrono::milliseconds timeout, interrupts& interrupted) {
  const auto window_of = [](const record_search& search) -> std::optional<offset_span> {
    if (search.finished()) return std::nullopt;
    return offset_span{search.window_begin(), search.window_end()};
  };
  std::map<topic_partition, record_search> searches;
  partition_spans windows;
  for (const auto& [where, known] : logs) {
    const auto added = searches.try_emplace(where, from, known.bounds.oldest, known.bounds.newest, count).first;
    if (const std::optional<offset_span> window = window_of(added->second)) windows[where] = *window;
  }
  const auto on_record = [&searches](const topic_partition& where, const record_view& record) {
    record_search& search = searches.at(where);
    search.count_record(record.offset());
    return !search.finished();
  };
  const auto on_window_end = [&](const topic_partition& where) {
    record_search& search = searches.at(where);
    search.end_window();
    return window_of(search);
  };
  if (!windows.empty()) {
    consumer reader(scan_config(config));
    scan_spans(reader, admin, windows, {on_record, on_window_end}, timeout, interrupted);
  }
  std::map<topic_partition, std::int64_t> out;
  for (const auto& [where, one] : searches) out.emplace(where, one.result());
  return out;
}

}  // namespace kafka::cli
