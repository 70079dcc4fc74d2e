// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/topics/hot_keys.hpp"

#include <algorithm>
#include <cstring>

namespace kafka::cli {

std::size_t hot_keys::hash_of(std::int32_t partition, std::string_view key) noexcept {
  return std::hash<std::string_view>()(key) + static_cast<std::size_t>(partition) * 0x9E3779B1U;
}

bool hot_keys::add(std::size_t hash, std::int32_t partition, std::int64_t offset, std::string_view key,
                   std::uint64_t weight) {
  for (std::size_t slot = hash % slot_count; slots_[slot] != 0; slot = (slot + 1) % slot_count) {
    entry& known = entries_[slots_[slot] - 1U];
    if (known.hash != hash || known.partition != partition || known.size != key.size() ||
        !key.starts_with(known.prefix()))
      continue;
    known.at_least += weight;
    known.at_most += weight;
    known.offset = offset;
    return false;
  }
  if (used_ == capacity) evict();
  append({weight, evicted_ + weight, hash, offset, partition, static_cast<std::uint32_t>(key.size()), key.data()});
  return true;
}

void hot_keys::append(const entry& added) {
  const std::string_view prefix = added.prefix();
  char* const kept = prefixes_.data() + prefixes_used_;
  if (!prefix.empty()) std::memmove(kept, prefix.data(), prefix.size());
  prefixes_used_ += prefix.size();
  entries_[used_] = {added.at_least, added.at_most, added.hash, added.offset, added.partition, added.size, kept};
  std::size_t slot = added.hash % slot_count;
  while (slots_[slot] != 0) slot = (slot + 1) % slot_count;
  slots_[slot] = static_cast<std::uint16_t>(++used_);
}

void hot_keys::evict() {
  for (std::size_t at = 0; at < capacity; ++at) weights_[at] = entries_[at].at_most;
  std::nth_element(weights_.begin(), weights_.begin() + capacity / 2, weights_.end());
  evicted_ = weights_[capacity / 2];
  std::memset(slots_.data(), 0, slot_count * sizeof slots_[0]);
  used_ = prefixes_used_ = 0;
  for (const entry& each : entries_) {
    if (each.at_most > evicted_) append(each);
  }
}

hot_keys::ranking hot_keys::top(std::size_t count) const {
  std::vector<const entry*> order(used_);
  for (std::size_t at = 0; at < used_; ++at) order[at] = &entries_[at];
  std::sort(order.begin(), order.end(), [](const entry* a, const entry* b) {
    if (a->at_least != b->at_least) return a->at_least > b->at_least;
    return a->partition != b->partition ? a->partition < b->partition : a->prefix() < b->prefix();
  });
  ranking out{{}, evicted_};
  for (const entry* each : order) {
    if (out.keys.size() < count && each->at_least > evicted_) {
      out.keys.push_back(*each);
    } else {
      out.others_at_most = std::max(out.others_at_most, each->at_most);
    }
  }
  return out;
}

}  // namespace kafka::cli
