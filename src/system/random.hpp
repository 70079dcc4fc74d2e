// SPDX-License-Identifier: Apache-2.0
// Unpredictable bits from the operating system. std::random_device may use an instruction of the processor instead,
// which repeats values on some machines. Each call may be a system call, and throws std::system_error if that fails.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace kafka::system {

void fill_random(void* to, std::size_t size);

[[nodiscard]] inline std::string random_bytes(std::size_t size) {
  std::string out(size, '\0');
  fill_random(out.data(), size);
  return out;
}

template <class Number = std::uint64_t>
[[nodiscard]] Number random_number() {
  Number out = 0;
  fill_random(&out, sizeof out);
  return out;
}

}  // namespace kafka::system
