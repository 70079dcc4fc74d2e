// SPDX-License-Identifier: Apache-2.0
#include "guarantees/combinations.hpp"

#include <algorithm>
#include <map>
#include <random>
#include <utility>

namespace kafka::test {
namespace {

std::vector<unsigned> bits_of(unsigned mask) {
  std::vector<unsigned> out;
  for (; mask != 0; mask &= mask - 1) out.push_back(1U << static_cast<unsigned>(std::countr_zero(mask)));
  return out;
}

/// One of `allowed` in each dimension, and one of `preferred` where there is one.
unsigned draw_variants(unsigned allowed, unsigned preferred, std::mt19937_64& random) {
  unsigned out = 0;
  for (const unsigned dimension : dimensions) {
    const std::vector<unsigned> values = bits_of(dimension & (dimension & preferred ? preferred : allowed));
    out |= values[random() % values.size()];
  }
  return out;
}

/// Depends only on the name, so that a new event changes few of the cells of other events.
std::uint64_t seed_of(const cell& one) {
  std::uint64_t out = 0;
  for (const std::string_view part : {one.way, one.mode, one.event}) {
    for (const char letter : part)
      out = std::rotl((out + static_cast<unsigned char>(letter)) * 0x9E3779B97F4A7C15U, 29);
  }
  return out;
}

/// The variants that each way, mode, event and variant has met.
class coverage {
 public:
  void add(const cell& one) {
    ways_[one.way] |= one.variants;
    modes_[one.mode] |= one.variants;
    events_[one.event] |= one.variants;
    for (unsigned rest = one.variants; rest != 0; rest &= rest - 1) variants_[std::countr_zero(rest)] |= one.variants;
  }

  /// Variants with which `one` would cover a new pair. Zero if there are none.
  unsigned wanted_for(const cell& one) {
    if (const unsigned unmet = one.allowed & ~events_[one.event]) return unmet;
    if (const unsigned unmet = one.allowed & ~(ways_[one.way] & modes_[one.mode])) return unmet;
    for (const unsigned dimension : dimensions) {
      for (unsigned rest = one.allowed & dimension; rest != 0; rest &= rest - 1) {
        const auto index = static_cast<unsigned>(std::countr_zero(rest));
        if (const unsigned unmet = one.allowed & ~dimension & ~variants_[index]) return unmet | 1U << index;
      }
    }
    return 0;
  }

 private:
  std::map<std::string_view, unsigned> ways_, modes_, events_;
  unsigned variants_[std::size(variant_names)] = {};
};

}  // namespace

std::vector<cell> pairwise_cells(const std::vector<cell>& usual) {
  coverage met;
  std::multimap<std::uint64_t, const cell*> shuffled;
  for (const cell& one : usual) {
    if (one.is_optional) continue;
    met.add(one);
    shuffled.emplace(seed_of(one), &one);
  }
  std::vector<cell> out;
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    for (const auto& [seed, one] : shuffled) {
      const unsigned wanted = met.wanted_for(*one);
      if (wanted == 0) continue;
      std::mt19937_64 random(seed);
      out.emplace_back(*one).variants = draw_variants(one->allowed, wanted, random);
      met.add(out.back());
      has_grown = true;
    }
  }
  return out;
}

std::optional<cell> varied_cell(cell one, unsigned changes, std::string_view second_event) {
  if (!second_event.empty()) {
    const std::vector<sequel> sequels = one.sequels();
    const auto found = std::ranges::find(sequels, second_event, &sequel::event);
    if (found == sequels.end()) return {};
    one.second_event = found->event;
    one.allowed &= found->allowed;
  }
  one.variants = changed(one.variants, changes);
  if (one.variants & ~one.allowed) return {};
  return one;
}

cell drawn_cell(const std::vector<cell>& cells, unsigned kept, std::uint64_t seed) {
  std::mt19937_64 random(seed);
  cell out = cells[random() % cells.size()];
  std::vector<sequel> sequels = out.sequels();
  std::erase_if(sequels, [&](const sequel& one) {
    const auto has_no_value = [&](unsigned dimension) { return (dimension & out.allowed & one.allowed) == 0; };
    return (kept & ~one.allowed) != 0 || std::ranges::any_of(dimensions, has_no_value);
  });
  if (out.second_event.empty() && !sequels.empty()) {
    const sequel& next = sequels[random() % sequels.size()];
    out.second_event = next.event;
    out.allowed &= next.allowed;
  }
  out.variants = draw_variants(out.allowed, kept, random);
  return out;
}

}  // namespace kafka::test
