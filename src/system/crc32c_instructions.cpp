// SPDX-License-Identifier: Apache-2.0
#include "system/crc32c_instructions.hpp"

#if defined(__x86_64__) || (defined(_M_X64) && !defined(_M_ARM64EC))
#define KAFKA_CRC32C_X86 1
#include <immintrin.h>
#ifdef _MSC_VER
#include <intrin.h>
#else
#include <cpuid.h>
#endif
#elif defined(__AARCH64EL__) && (defined(__ARM_FEATURE_CRC32) || defined(__linux__) || defined(__FreeBSD__))
#define KAFKA_CRC32C_ARM 1
#include <arm_acle.h>
#ifndef __ARM_FEATURE_CRC32
#include <sys/auxv.h>
#endif
#endif

#include <array>
#include <bit>
#include <cstring>

// MSVC allows every instruction in every function.
#if defined(__GNUC__) || defined(__clang__)
#define KAFKA_TARGET(features) __attribute__((target(features)))
#else
#define KAFKA_TARGET(features)
#endif

namespace kafka::system::crc {

#if defined(KAFKA_CRC32C_X86) || defined(KAFKA_CRC32C_ARM)

namespace {

// The instruction takes three cycles, but a new one can start in each cycle. So the code works on three independent
// parts of the input ("lanes") in turn. At the end of a block, the CRCs of the first two lanes are shifted over the
// bytes that follow them, which is a multiplication by a power of x, and added to the third.

#if defined(KAFKA_CRC32C_X86)
#define KAFKA_CRC32C_TARGET KAFKA_TARGET("sse4.2,crc32,pclmul")

KAFKA_CRC32C_TARGET inline std::uint64_t step_8(std::uint64_t state, std::uint64_t word) noexcept {
  return _mm_crc32_u64(state, word);
}
KAFKA_CRC32C_TARGET inline std::uint32_t step_1(std::uint32_t state, std::uint8_t byte) noexcept {
  return _mm_crc32_u8(state, byte);
}
// The 63-bit product of two polynomials of 32 bits.
KAFKA_CRC32C_TARGET inline std::uint64_t product(std::uint64_t left, std::uint32_t right) noexcept {
  return static_cast<std::uint64_t>(_mm_cvtsi128_si64(_mm_clmulepi64_si128(
      _mm_cvtsi64_si128(static_cast<long long>(left)), _mm_cvtsi32_si128(static_cast<int>(right)), 0)));
}
#else
#define KAFKA_CRC32C_TARGET KAFKA_TARGET("+crc")

KAFKA_CRC32C_TARGET inline std::uint64_t step_8(std::uint64_t state, std::uint64_t word) noexcept {
  return __crc32cd(static_cast<std::uint32_t>(state), word);
}
KAFKA_CRC32C_TARGET inline std::uint32_t step_1(std::uint32_t state, std::uint8_t byte) noexcept {
  return __crc32cb(state, byte);
}
// Not every processor with the CRC instructions has a carry-less multiplication; this runs twice a block.
inline std::uint64_t product(std::uint64_t left, std::uint32_t right) noexcept {
  std::uint64_t sum = 0;
  for (unsigned bit = 0; bit < 32; ++bit) sum ^= (((right >> bit) & 1U) != 0 ? left << bit : 0U);
  return sum;
}
#endif

// These processors are little-endian.
std::uint64_t load(const unsigned char* at) noexcept {
  std::uint64_t word = 0;
  std::memcpy(&word, at, sizeof word);
  return word;
}

// One block of three lanes of `lane_bytes` each.
template <std::size_t lane_bytes>
KAFKA_CRC32C_TARGET inline std::uint64_t block(std::uint64_t state, const unsigned char* at) noexcept {
  static_assert(lane_bytes % 8 == 0 && lane_bytes >= 16);
  // The product of two reflected polynomials comes out one bit too low, and the step that adds it in multiplies by
  // x^32.
  constexpr std::uint32_t over_two = power_of_x(2 * 8 * lane_bytes - 33);
  constexpr std::uint32_t over_one = power_of_x(8 * lane_bytes - 33);
  std::uint64_t first = state;
  std::uint64_t second = 0;
  std::uint64_t third = 0;
  const unsigned char* const last = at + lane_bytes - 8;
  for (; at != last; at += 8) {
    first = step_8(first, load(at));
    second = step_8(second, load(at + lane_bytes));
    third = step_8(third, load(at + 2 * lane_bytes));
  }
  first = step_8(first, load(at));
  second = step_8(second, load(at + lane_bytes));
  return step_8(third, load(at + 2 * lane_bytes) ^ product(first, over_two) ^ product(second, over_one));
}

template <std::size_t lane_bytes>
KAFKA_CRC32C_TARGET inline void blocks(std::uint64_t& state, const unsigned char*& at, std::size_t& left) noexcept {
  for (; left >= 3 * lane_bytes; left -= 3 * lane_bytes, at += 3 * lane_bytes) state = block<lane_bytes>(state, at);
}

KAFKA_CRC32C_TARGET std::uint32_t compute(std::span<const std::byte> bytes, std::uint32_t seed) noexcept {
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  std::size_t left = bytes.size();
  std::uint64_t state = ~seed;
  blocks<4096>(state, at, left);
  blocks<512>(state, at, left);
  blocks<64>(state, at, left);
  for (; left >= 8; left -= 8, at += 8) state = step_8(state, load(at));
  auto narrow = static_cast<std::uint32_t>(state);
  for (; left != 0; --left, ++at) narrow = step_1(narrow, *at);
  return ~narrow;
}

#if defined(KAFKA_CRC32C_X86)
// Where carry-less multiplication has 256 bits, it does as much as the CRC instruction, and at the same time: it folds
// a fourth part of the block. Folding multiplies 16 bytes by the power of x that moves them over the following
// `distance` bytes, where they are added to the next 16.
#define KAFKA_CRC32C_WIDE_TARGET KAFKA_TARGET("avx2,vpclmulqdq,sse4.2,crc32,pclmul")

constexpr std::size_t folded_step = 128;  // four registers
constexpr std::size_t lane_step = 40;     // five words; with three lanes, they take as long

// The factors for the first eight of 16 bytes, and for the others. The product comes out one bit too low.
constexpr long long factor_of_first(std::uint64_t distance) noexcept {
  return static_cast<long long>(std::uint64_t{power_of_x(8 * distance + 64 - 1)} << 32U);
}
constexpr long long factor_of_second(std::uint64_t distance) noexcept {
  return static_cast<long long>(std::uint64_t{power_of_x(8 * distance - 1)} << 32U);
}

KAFKA_CRC32C_WIDE_TARGET inline __m256i load_32(const unsigned char* at) noexcept {
  return _mm256_loadu_si256(reinterpret_cast<const __m256i*>(at));
}
KAFKA_CRC32C_WIDE_TARGET inline void fold(__m256i& folded, __m256i factors, const unsigned char* next) noexcept {
  const __m256i first = _mm256_clmulepi64_epi128(folded, factors, 0x00);
  const __m256i second = _mm256_clmulepi64_epi128(folded, factors, 0x11);
  folded = _mm256_xor_si256(_mm256_xor_si256(first, second), load_32(next));
}
KAFKA_CRC32C_WIDE_TARGET inline void fold_into(__m128i& folded, __m128i next) noexcept {
  const __m128i factors = _mm_set_epi64x(factor_of_second(16), factor_of_first(16));
  const __m128i first = _mm_clmulepi64_si128(folded, factors, 0x00);
  const __m128i second = _mm_clmulepi64_si128(folded, factors, 0x11);
  folded = _mm_xor_si128(_mm_xor_si128(first, second), next);
}
KAFKA_CRC32C_WIDE_TARGET inline void fold_into(__m128i& folded, __m256i next) noexcept {
  fold_into(folded, _mm256_castsi256_si128(next));
  fold_into(folded, _mm256_extracti128_si256(next, 1));
}

struct lane_states {
  std::uint64_t first;
  std::uint64_t second;
  std::uint64_t third;
};
template <std::size_t lane_bytes>
KAFKA_CRC32C_TARGET inline void step_lanes(lane_states& states, const unsigned char*& at) noexcept {
  states.first = step_8(states.first, load(at));
  states.second = step_8(states.second, load(at + lane_bytes));
  states.third = step_8(states.third, load(at + 2 * lane_bytes));
  at += 8;
}

// Three lanes, and behind them the part that is folded.
template <std::size_t steps>
constexpr std::size_t wide_block_bytes = steps * (3 * lane_step + folded_step);

template <std::size_t steps>
KAFKA_CRC32C_WIDE_TARGET std::uint64_t wide_block(std::uint64_t state, const unsigned char* lanes) noexcept {
  constexpr std::size_t lane_bytes = steps * lane_step;
  constexpr std::uint32_t over_two = power_of_x(2 * 8 * lane_bytes - 33);
  constexpr std::uint32_t over_one = power_of_x(8 * lane_bytes - 33);
  constexpr std::uint32_t over_folded = power_of_x(8 * steps * folded_step - 33);
  const __m256i factors = _mm256_set_epi64x(factor_of_second(folded_step), factor_of_first(folded_step),
                                            factor_of_second(folded_step), factor_of_first(folded_step));
  const unsigned char* at = lanes + 3 * lane_bytes;
  __m256i a = load_32(at);
  __m256i b = load_32(at + 32);
  __m256i c = load_32(at + 64);
  __m256i d = load_32(at + 96);
  lane_states states{state, 0, 0};
  for (std::size_t step = 1; step != steps; ++step) {
    at += folded_step;
    fold(a, factors, at);
    fold(b, factors, at + 32);
    fold(c, factors, at + 64);
    fold(d, factors, at + 96);
    step_lanes<lane_bytes>(states, lanes);
    step_lanes<lane_bytes>(states, lanes);
    step_lanes<lane_bytes>(states, lanes);
    step_lanes<lane_bytes>(states, lanes);
    step_lanes<lane_bytes>(states, lanes);
  }
  step_lanes<lane_bytes>(states, lanes);
  step_lanes<lane_bytes>(states, lanes);
  step_lanes<lane_bytes>(states, lanes);
  step_lanes<lane_bytes>(states, lanes);
  const std::uint64_t first = step_8(states.first, load(lanes));
  const std::uint64_t second = step_8(states.second, load(lanes + lane_bytes));
  const std::uint64_t third =
      step_8(states.third, load(lanes + 2 * lane_bytes) ^ product(first, over_two) ^ product(second, over_one));

  __m128i folded = _mm256_castsi256_si128(a);
  fold_into(folded, _mm256_extracti128_si256(a, 1));
  fold_into(folded, b);
  fold_into(folded, c);
  fold_into(folded, d);
  const auto begin = static_cast<std::uint64_t>(_mm_extract_epi64(folded, 0));
  const auto end = static_cast<std::uint64_t>(_mm_extract_epi64(folded, 1));
  return step_8(step_8(0, begin), end ^ product(third, over_folded));
}

template <std::size_t steps>
KAFKA_CRC32C_WIDE_TARGET std::uint32_t wide_blocks(std::span<const std::byte>& bytes, std::uint32_t crc) noexcept {
  std::uint64_t state = ~crc;
  for (; bytes.size() >= wide_block_bytes<steps>; bytes = bytes.subspan(wide_block_bytes<steps>)) {
    state = wide_block<steps>(state, reinterpret_cast<const unsigned char*>(bytes.data()));
  }
  return ~static_cast<std::uint32_t>(state);
}

std::uint32_t compute_wide(std::span<const std::byte> bytes, std::uint32_t seed) noexcept {
  seed = wide_blocks<32>(bytes, seed);
  seed = wide_blocks<4>(bytes, seed);
  return compute(bytes, seed);
}

struct cpuid_result {
  std::uint32_t eax, ebx, ecx, edx;
};

cpuid_result read_cpuid(int leaf) noexcept {
#ifdef _MSC_VER
  std::array<int, 4> values{};
  __cpuidex(values.data(), leaf, 0);
  return std::bit_cast<cpuid_result>(values);
#else
  cpuid_result out{};
  __cpuid_count(leaf, 0, out.eax, out.ebx, out.ecx, out.edx);
  return out;
#endif
}

constexpr bool has_bits(std::uint64_t value, std::uint64_t bits) noexcept {
  return (value & bits) == bits;
}

bool processor_can() noexcept {
  constexpr std::uint32_t pclmul = 1U << 1U;
  constexpr std::uint32_t sse4_2 = 1U << 20U;
  return has_bits(read_cpuid(1).ecx, pclmul | sse4_2);
}

KAFKA_TARGET("xsave") bool processor_can_fold() noexcept {
  constexpr std::uint32_t osxsave = 1U << 27U;
  constexpr std::uint32_t avx2 = 1U << 5U;
  constexpr std::uint32_t vpclmulqdq = 1U << 10U;
  constexpr std::uint32_t xmm_and_ymm = 6;  // the registers that the operating system must preserve
  if (read_cpuid(0).eax < 7 || !has_bits(read_cpuid(1).ecx, osxsave)) return false;
  const cpuid_result extended = read_cpuid(7);
  return has_bits(extended.ebx, avx2) && has_bits(extended.ecx, vpclmulqdq) &&
         has_bits(static_cast<std::uint64_t>(_xgetbv(0)), xmm_and_ymm);
}
#else
bool processor_can() noexcept {
#if defined(__ARM_FEATURE_CRC32)  // all of Apple's
  return true;
#elif defined(__FreeBSD__)
  unsigned long features = 0;
  return elf_aux_info(AT_HWCAP, &features, sizeof features) == 0 && (features & (1UL << 7U)) != 0;  // HWCAP_CRC32
#else
  return (getauxval(AT_HWCAP) & (1UL << 7U)) != 0;  // HWCAP_CRC32
#endif
}
#endif

}  // namespace

function with_instruction() noexcept {
  return processor_can() ? compute : nullptr;
}

function with_wide_instructions() noexcept {
#if defined(KAFKA_CRC32C_X86)
  if (processor_can() && processor_can_fold()) return compute_wide;
#endif
  return nullptr;
}

#else

function with_instruction() noexcept {
  return nullptr;
}
function with_wide_instructions() noexcept {
  return nullptr;
}

#endif

}  // namespace kafka::system::crc
