// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

namespace kafka::protocol {

/// The CRC32C (Castagnoli, RFC 3720 appendix B.4) of `bytes`. With the CRC of the preceding bytes as `seed`, the CRC of
/// both together. Uses the processor's CRC instruction if there is one, which the first call finds out.
[[nodiscard]] std::uint32_t crc32c(std::span<const std::byte> bytes, std::uint32_t seed = 0) noexcept;

/// What `crc` contributes to the CRC of the whole when `bytes` more bytes follow. The function is linear: the shifted
/// exclusive or of two CRCs is the exclusive or of the shifted CRCs.
[[nodiscard]] std::uint32_t crc32c_shift(std::uint32_t crc, std::uint64_t bytes) noexcept;

/// The ways to compute it, for tests and benchmarks that compare them.
using crc32c_function = std::uint32_t (*)(std::span<const std::byte> bytes, std::uint32_t seed) noexcept;
[[nodiscard]] std::uint32_t crc32c_software(std::span<const std::byte> bytes, std::uint32_t seed) noexcept;
/// Null if this processor (or the compiler's target) has no instruction for it.
[[nodiscard]] crc32c_function crc32c_hardware() noexcept;
/// Uses carry-less multiplications of 256 bits beside it. Null if this processor has none.
[[nodiscard]] crc32c_function crc32c_wide_hardware() noexcept;

}  // namespace kafka::protocol
