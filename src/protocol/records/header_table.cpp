// SPDX-License-Identifier: Apache-2.0
#include "protocol/records/header_table.hpp"

#include <memory>

namespace kafka::protocol {

std::span<const header> header_table::of(const record_cursor& cursor, std::size_t count) const {
  const std::vector<header>* known = decoded_.load(std::memory_order_acquire);
  if (known) return *known;
  const auto for_each_range = [&](const auto& use) {
    record_cursor walk = cursor;
    record_ref record;
    for (std::size_t left = count; left > 0 && walk.next(record); --left) use(record.headers);
  };
  std::size_t total = 0;
  for_each_range([&](const header_range& some) { total += some.size(); });
  auto made = std::make_unique<std::vector<header>>();
  made->reserve(total);
  for_each_range([&](const header_range& some) {
    for (const header& one : some) made->push_back(one);
  });
  // If another thread was faster, its array counts.
  return decoded_.compare_exchange_strong(known, made.get(), std::memory_order_acq_rel) ? *made.release() : *known;
}

}  // namespace kafka::protocol
