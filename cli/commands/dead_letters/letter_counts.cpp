// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/dead_letters/letter_counts.hpp"

#include <algorithm>

#include "base/syntax/utf8.hpp"

namespace kafka::cli::letters {
namespace {

/// The whole characters that fit into `bytes_max`.
std::string_view beginning_of(std::string_view text, std::size_t bytes_max) {
  if (text.size() <= bytes_max) return text;
  std::size_t size = 0;
  while (true) {
    const std::size_t longer = size + std::max<std::size_t>(character_length(text.substr(size)), 1);
    if (longer > bytes_max) return text.substr(0, size);
    size = longer;
  }
}

}  // namespace

void letter_tally::add(const letter_tally& more) {
  count += more.count;
  if (more.first < 0) return;
  first = first < 0 ? more.first : std::min(first, more.first);
  last = std::max(last, more.last);
}

void letter_counts::add(std::string_view origin, std::string_view group, std::string_view reason, timestamp_ms time) {
  reason = beginning_of(reason, reason_bytes_max);
  auto& reasons = source_of(origin, group).reasons;
  auto found = reasons.find(reason);
  if (found == reasons.end()) {
    if (reason_count_ == reasons_max) merge_rare_reasons();
    found = reasons.emplace(reason, letter_tally()).first;
    ++reason_count_;
  }
  found->second.add(time);
}

std::vector<letter_counts::row> letter_counts::rows() const {
  std::vector<row> out;
  for (const auto& [names, one] : sources_) {
    const auto& [origin, group] = names;
    const auto begin = std::ssize(out);
    for (const auto& [reason, letters] : one.reasons) out.push_back({origin, group, reason, letters});
    std::sort(out.begin() + begin, out.end(), [](const row& left, const row& right) {
      if (left.letters.count != right.letters.count) return left.letters.count > right.letters.count;
      return left.reason < right.reason;
    });
    if (one.merged.count > 0) out.push_back({origin, group, other_reasons, one.merged});
  }
  return out;
}

letter_counts::source& letter_counts::source_of(std::string_view origin, std::string_view group) {
  const auto found = sources_.find(std::tuple(origin, group));
  if (found != sources_.end()) return found->second;
  if (sources_.size() >= sources_max) return sources_[{std::string(other_origins), std::string()}];
  return sources_[{std::string(origin), std::string(group)}];
}

void letter_counts::merge_rare_reasons() {
  std::vector<std::int64_t> counts;
  counts.reserve(reason_count_);
  for (const auto& [names, one] : sources_) {
    for (const auto& [reason, letters] : one.reasons) counts.push_back(letters.count);
  }
  const auto median = counts.begin() + std::ssize(counts) / 2;
  std::ranges::nth_element(counts, median);
  const auto is_rare = [&median](const auto& entry) { return entry.second.count <= *median; };
  for (auto& [names, one] : sources_) {
    for (const auto& entry : one.reasons) {
      if (is_rare(entry)) one.merged.add(entry.second);
    }
    reason_count_ -= std::erase_if(one.reasons, is_rare);
  }
  has_merged_ = true;
}

}  // namespace kafka::cli::letters
