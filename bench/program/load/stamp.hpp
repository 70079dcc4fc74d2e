// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

namespace kafka::bench {

/// The first bytes of each value of a load test, or the last header of a record from a sample, in little-endian order.
struct stamp {
  static constexpr std::size_t bytes = 24;
  static constexpr std::string_view header_name = "kafka-bench";
  /// What that header adds to a record, with its two lengths.
  static constexpr std::size_t header_bytes = header_name.size() + bytes + 2;

  /// Random; it tells the records of this run from all others.
  std::uint32_t run = 0;
  /// Among the producers of the topic.
  std::uint16_t producer = 0;
  std::uint16_t phase = 0;
  /// Counts the records of this producer in this partition, from 0.
  std::uint64_t number = 0;
  /// Nanoseconds since the epoch.
  std::int64_t due = 0;

  void write(char* to) const noexcept {
    put(to, run | std::uint64_t{producer} << 32U | std::uint64_t{phase} << 48U, word);
    put(to + 8, number, word);
    put(to + 16, static_cast<std::uint64_t>(due), word);
  }

  [[nodiscard]] static stamp read(const char* from) noexcept {
    const std::uint64_t first = get(from, word);
    return {static_cast<std::uint32_t>(first), static_cast<std::uint16_t>(first >> 32U),
            static_cast<std::uint16_t>(first >> 48U), get(from + 8, word),
            static_cast<std::int64_t>(get(from + 16, word))};
  }

 private:
  // Compilers turn these expressions into one load or store, which they do not do with a loop.
  static constexpr std::make_index_sequence<8> word{};
  template <std::size_t... Byte>
  static void put(char* to, std::uint64_t value, std::index_sequence<Byte...> /*bytes*/) noexcept {
    ((to[Byte] = static_cast<char>(value >> (8 * Byte))), ...);
  }
  template <std::size_t... Byte>
  static std::uint64_t get(const char* from, std::index_sequence<Byte...> /*bytes*/) noexcept {
    return ((std::uint64_t{static_cast<unsigned char>(from[Byte])} << (8 * Byte)) | ...);
  }
};

}  // namespace kafka::bench
