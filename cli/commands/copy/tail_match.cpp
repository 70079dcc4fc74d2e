// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/tail_match.hpp"

#include <algorithm>
#include <utility>

#include "base/fnv1a.hpp"

namespace kafka::cli::copying {
namespace {

/// FNV-1a, because std::hash has only 32 bits on some systems. The size is hashed too, to separate consecutive fields
/// and to distinguish null from empty.
void add_to_hash(std::uint64_t& hash, bytes_view bytes) noexcept {
  hash = fnv1a_64(bytes.view(), fnv1a_step(hash, bytes.is_null() ? 0 : bytes.size() + 1));
}

bool is_copy_of(const record_digest& original, const record_digest& copy) noexcept {
  return original.content == copy.content &&
         (original.timestamp == copy.timestamp || original.timestamp < 0 || copy.timestamp < 0);
}

}  // namespace

std::uint64_t hash_of(const record_view& record) {
  std::uint64_t hash = fnv1a_start;
  add_to_hash(hash, record.key());
  add_to_hash(hash, record.value());
  for (const header& each : record.headers()) {
    add_to_hash(hash, each.key);
    add_to_hash(hash, each.value);
  }
  return hash;
}

tail_match match_tail(const progress_page& page, std::span<const record_digest> source,
                      std::span<const record_digest> target, std::int64_t cleaned_to) {
  std::vector<record_digest> by_content(source.begin(), source.end());
  std::ranges::sort(by_content, {}, [](const record_digest& each) { return std::pair(each.content, each.timestamp); });
  const auto is_from_source = [&by_content](const record_digest& copy) {
    const auto same = std::ranges::equal_range(by_content, copy.content, {}, &record_digest::content);
    // An original without a timestamp matches any copy, and is sorted first.
    return !same.empty() && (is_copy_of(same.front(), copy) ||
                             std::ranges::binary_search(same, copy.timestamp, {}, &record_digest::timestamp));
  };
  tail_match match{.page = page};
  auto next = source.begin();
  for (const record_digest& copy : target) {
    const auto list = [&](const record_digest& original) {
      if (match.page.others_from < 0) match.page.others_from = match.first_other;
      if (original.follows_omission) match.page.complete_from = original.offset;
      match.page.leader_epoch = original.leader_epoch;
      if (auto full = match.page.add({original.offset, copy.offset, 1})) match.full_pages.push_back(std::move(*full));
    };
    const bool has_gap = match.page.next < cleaned_to && (next == source.end() || match.page.next < next->offset);
    if (next != source.end() && is_copy_of(*next, copy)) {
      list(*next++);
    } else if (is_from_source(copy) || (copy.is_own && !has_gap)) {
      ++match.repeats;
      match.page.repeats_end = copy.offset + 1;
    } else if (copy.is_own) {
      // This copy has written the record, but the source has since removed the original, so its source offset is
      // unknown. Assume the lowest possible offset. Then a group whose offsets are translated does not read the record
      // twice, and the copy skips no source record that the target lacks.
      list({.offset = match.page.next});
      ++match.without_original;
    } else if (match.first_other < 0) {
      match.first_other = copy.offset;
    }
  }
  return match;
}

}  // namespace kafka::cli::copying
