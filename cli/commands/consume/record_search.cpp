// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/record_search.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/commands/consume/end_check.hpp"

namespace kafka::cli {
namespace {

void count_records(const records& found, std::map<topic_partition, record_search>& searches) {
  record_search* search = nullptr;
  topic_partition where;
  for (const record_view& record : found) {
    // Records come in batches of one partition each.
    if (!search || record.partition() != where.partition || record.topic() != where.topic) {
      where = {std::string(record.topic()), record.partition()};
      search = &searches.at(where);
    }
    search->count_record(record.offset());
  }
}

/// Moves the reader to the next window if it has read the last one. Returns false if the search is finished.
bool goes_on(consumer& reader, const topic_partition& where, record_search& search) {
  const auto position = reader.position_of(where);
  if (!search.finished()) {
    if (!position || *position < search.window_end()) return true;
    search.end_window();
  }
  if (search.finished()) {
    reader.pause({where});
    return false;
  }
  reader.seek(where, position::at(search.window_begin()));
  return true;
}

}  // namespace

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

std::map<topic_partition, std::int64_t> find_records(consumer_config config, record_search::side from,
                                                     std::int64_t count,
                                                     const std::map<topic_partition, range_bounds>& logs,
                                                     std::chrono::milliseconds timeout, interrupts& interrupted) {
  std::map<topic_partition, record_search> searches;
  std::vector<assignment> windows;
  std::vector<topic_partition> open;
  for (const auto& [where, known] : logs) {
    const auto [added, fresh] = searches.try_emplace(where, from, known.bounds.oldest, known.bounds.newest, count);
    if (added->second.finished()) continue;
    windows.push_back({where.topic, where.partition, position::at(added->second.window_begin())});
    open.push_back(where);
  }
  if (!open.empty()) {
    // The first records of the log may be deleted meanwhile.
    config.offset_reset = offset_reset::earliest;
    consumer reader(std::move(config));
    const interrupts::guard waking(interrupted, [&reader] { reader.wakeup(); });
    reader.assign(std::move(windows));
    auto moved_at = std::chrono::steady_clock::now();
    std::int64_t last_sum = -1;
    while (!open.empty() && !interrupted) {
      count_records(reader.poll(std::chrono::milliseconds(20)), searches);
      std::int64_t sum = 0;
      for (const topic_partition& where : open) sum += reader.position_of(where).value_or(0);
      const auto now = std::chrono::steady_clock::now();
      if (std::exchange(last_sum, sum) != sum) moved_at = now;
      if (now - moved_at > timeout) {
        const blocked_offsets blocked = blocked_among(reader, open);
        throw error(client_errc::timed_out,
                    blocked.empty() ? "counting the records of " + to_string(open.front()) : describe_blocked(blocked));
      }
      std::erase_if(open, [&](const topic_partition& where) { return !goes_on(reader, where, searches.at(where)); });
    }
  }
  std::map<topic_partition, std::int64_t> out;
  for (const auto& [where, one] : searches) out.emplace(where, one.result());
  return out;
}

}  // namespace kafka::cli
