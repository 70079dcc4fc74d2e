// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/time_order.hpp"

#include <algorithm>
#include <stdexcept>
#include <tuple>
#include <utility>

namespace kafka::cli {

bool time_order::is_earlier(const entry& left, const entry& right) noexcept {
  if (left.timestamp != right.timestamp) return left.timestamp < right.timestamp;
  if (left.topic != right.topic) return *left.topic < *right.topic;
  return std::tie(left.partition, left.offset) < std::tie(right.partition, right.offset);
}

void time_order::add(const shown_record& record, std::string_view text) {
  const auto is_preferred = [this](const entry& left, const entry& right) {
    return which_ == keep::earliest ? is_earlier(left, right) : is_earlier(right, left);
  };
  auto topic = topics_.find(record.topic);
  if (topic == topics_.end()) topic = topics_.emplace(record.topic).first;
  entry added{record.timestamp, &*topic, record.partition, record.offset, {}};
  if (entries_.size() >= count_) {
    if (entries_.empty() || !is_preferred(added, entries_.front())) return;
    std::pop_heap(entries_.begin(), entries_.end(), is_preferred);
    bytes_ -= sizeof(entry) + entries_.back().text.size();
    entries_.pop_back();
  }
  bytes_ += sizeof(entry) + text.size();
  if (bytes_ > bytes_max_) {
    throw std::runtime_error("sorting by time needs more than " + std::to_string(bytes_max_ >> 20U) +
                             " MiB of memory for " + std::to_string(entries_.size() + 1) +
                             " records; select fewer with --from, --grep, -n or --last, or print less with -f");
  }
  added.text = text;
  entries_.push_back(std::move(added));
  std::push_heap(entries_.begin(), entries_.end(), is_preferred);
}

void time_order::finish(const std::function<bool(std::string_view)>& print) {
  std::sort(entries_.begin(), entries_.end(), is_earlier);
  for (const entry& each : entries_) {
    if (!print(each.text)) return;
  }
}

}  // namespace kafka::cli
