// SPDX-License-Identifier: Apache-2.0
// Hints for the compiler, and arithmetic that standard C++ lacks.
#pragma once

#include <cstdint>

// The first three precede a function. The last follows the parameters of a lambda.
#if defined(__GNUC__) || defined(__clang__)
#define KAFKA_ALWAYS_INLINE [[gnu::always_inline]]
#define KAFKA_NEVER_INLINE [[gnu::noinline]]
#define KAFKA_FLATTEN [[gnu::flatten]]
#define KAFKA_NEVER_INLINE_LAMBDA __attribute__((noinline))
#else
#define KAFKA_ALWAYS_INLINE [[msvc::forceinline]]
#define KAFKA_NEVER_INLINE [[msvc::noinline]]
#define KAFKA_FLATTEN
#define KAFKA_NEVER_INLINE_LAMBDA
#endif

namespace kafka::system {

/// For compilers without the built-in functions. Tests compare the two.
namespace portable {

constexpr bool add_overflows(std::int64_t left, std::int64_t right, std::int64_t& sum) noexcept {
  sum = static_cast<std::int64_t>(static_cast<std::uint64_t>(left) + static_cast<std::uint64_t>(right));
  return right < 0 ? sum > left : sum < left;
}

constexpr bool subtract_overflows(std::int64_t left, std::int64_t right, std::int64_t& difference) noexcept {
  difference = static_cast<std::int64_t>(static_cast<std::uint64_t>(left) - static_cast<std::uint64_t>(right));
  return right < 0 ? difference < left : difference > left;
}

constexpr std::uint64_t multiply_high(std::uint64_t left, std::uint64_t right) noexcept {
  constexpr std::uint64_t low = 0xFFFF'FFFFU;
  const std::uint64_t first = (left >> 32U) * (right & low) + (((left & low) * (right & low)) >> 32U);
  const std::uint64_t second = (left & low) * (right >> 32U) + (first & low);
  return (left >> 32U) * (right >> 32U) + (first >> 32U) + (second >> 32U);
}

}  // namespace portable

#if defined(__GNUC__) || defined(__clang__)
/// Whether the result does not fit. It is stored in any case, wrapped around.
KAFKA_ALWAYS_INLINE constexpr bool add_overflows(std::int64_t left, std::int64_t right, std::int64_t& sum) noexcept {
  return __builtin_add_overflow(left, right, &sum);
}
KAFKA_ALWAYS_INLINE constexpr bool subtract_overflows(std::int64_t left, std::int64_t right,
                                                      std::int64_t& difference) noexcept {
  return __builtin_sub_overflow(left, right, &difference);
}

/// Starts to load the cache line of `address`, which need not be valid.
KAFKA_ALWAYS_INLINE inline void prefetch_for_reading(const void* address) noexcept {
  __builtin_prefetch(address, 0);
}
KAFKA_ALWAYS_INLINE inline void prefetch_for_writing(const void* address) noexcept {
  __builtin_prefetch(address, 1);
}
#else
using portable::add_overflows;
using portable::subtract_overflows;

// MSVC declares its prefetch instructions only in a system header.
inline void prefetch_for_reading(const void* /*address*/) noexcept {}
inline void prefetch_for_writing(const void* /*address*/) noexcept {}
#endif

#ifdef __SIZEOF_INT128__
/// The upper 64 bits of the product.
constexpr std::uint64_t multiply_high(std::uint64_t left, std::uint64_t right) noexcept {
  __extension__ using wide = unsigned __int128;
  return static_cast<std::uint64_t>((static_cast<wide>(left) * right) >> 64U);
}
#else
using portable::multiply_high;
#endif

}  // namespace kafka::system
