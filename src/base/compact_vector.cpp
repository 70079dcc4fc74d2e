// SPDX-License-Identifier: Apache-2.0
#include "base/compact_vector.hpp"

#include <cstdint>
#include <stdexcept>
#include <string>

namespace kafka::vector_detail {

void storage::allocate(std::size_t capacity, std::size_t element_size) {
  std::size_t bytes = 0;
  if (__builtin_mul_overflow(capacity, element_size, &bytes) || bytes > PTRDIFF_MAX) throw std::bad_array_new_length();
  data_ = ::operator new(bytes);
  capacity_ = capacity;
}

void storage::check_index(std::size_t index) const {
  if (index < size_) return;
  throw std::out_of_range("index " + std::to_string(index) + " is out of range for size " + std::to_string(size_));
}

}  // namespace kafka::vector_detail
