// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace kafka::rdkafka {

struct property_row {
  enum class scope : std::uint8_t { client, topic };
  /// `object`: set by a function of its own, not by a text.
  enum class kind : std::uint8_t { text, flag, number, fraction, word, words, object };

  const char* name;
  scope of;
  kind what;
  const char* standard;
  /// Of a number.
  std::int64_t min;
  std::int64_t max;
  /// What a word may be, separated by commas; empty: anything. Of a number: the word for -1.
  const char* words;
  /// The property that this is another name of; empty: none.
  const char* alias_of;
};

/// Those of clients first.
[[nodiscard]] std::span<const property_row> all_properties() noexcept;
/// The property itself if the name is an alias. Null for an unknown name.
[[nodiscard]] const property_row* find_property(property_row::scope of, std::string_view name) noexcept;

}  // namespace kafka::rdkafka
