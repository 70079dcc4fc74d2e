// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>

#include "system/compiler.hpp"

namespace kafka::schemas {

/// Copies `size` bytes, from one to two times `Part`, as two parts that may overlap.
template <std::size_t Part>
KAFKA_ALWAYS_INLINE inline void copy_both_ends(char* to, const char* from, std::size_t size) noexcept {
  std::memcpy(to, from, Part);
  std::memcpy(to + size - Part, from + size - Part, Part);
}

/// Most texts are so short that calling memcpy would take longer than copying.
KAFKA_ALWAYS_INLINE inline void copy_text(char* to, std::string_view text) noexcept {
  const std::size_t size = text.size();
  if (size > 16) {
    std::memcpy(to, text.data(), size);
  } else if (size >= 8) {
    copy_both_ends<8>(to, text.data(), size);
  } else if (size >= 4) {
    copy_both_ends<4>(to, text.data(), size);
  } else if (size > 0) {
    copy_both_ends<1>(to, text.data(), size);
    to[size / 2] = text[size / 2];
  }
}

/// Quicker than assign, which allows for a text inside the string.
inline void assign_text(std::string& to, std::string_view text) {
  to.clear();
  to.append(text.data(), text.size());
}

/// Builds a string from many small parts. A short one stays on the stack until its size is known, and is allocated
/// once.
class output_buffer {
 public:
  output_buffer() noexcept : begin_(first_), at_(first_), end_(first_ + sizeof first_) {}
  output_buffer(const output_buffer&) = delete;
  output_buffer& operator=(const output_buffer&) = delete;

  [[nodiscard]] std::size_t size() const noexcept { return static_cast<std::size_t>(at_ - begin_); }

  [[nodiscard]] std::string_view view() const noexcept { return {begin_, size()}; }

  /// Where up to `count` bytes may be written. Pass their end to advance_to.
  KAFKA_ALWAYS_INLINE char* room(std::size_t count) {
    if (static_cast<std::size_t>(end_ - at_) < count) grow(count);
    return at_;
  }
  void advance_to(char* end) noexcept { at_ = end; }

  KAFKA_ALWAYS_INLINE void push_back(char one) {
    char* const to = room(1);
    *to = one;
    at_ = to + 1;
  }
  KAFKA_ALWAYS_INLINE void append(std::string_view text) {
    const std::size_t count = text.size();
    char* const to = room(count);
    copy_text(to, text);
    at_ = to + count;
  }

  /// The last call.
  [[nodiscard]] std::string finish() {
    if (begin_ == first_) return {first_, size()};
    long_.resize(size());
    return std::move(long_);
  }

 private:
  KAFKA_NEVER_INLINE void grow(std::size_t count) {
    const std::size_t used = size();
    long_.resize(2 * used + count + sizeof first_);
    if (begin_ == first_) std::memcpy(long_.data(), first_, used);
    begin_ = long_.data();
    at_ = begin_ + used;
    end_ = begin_ + long_.size();
  }

  char* begin_;
  char* at_;
  char* end_;
  std::string long_;
  char first_[4096];
};

/// Appends at most `Max` bytes, which `write` puts at its argument. It returns their end.
template <std::size_t Max, class Write>
KAFKA_ALWAYS_INLINE inline void append_up_to(output_buffer& out, const Write& write) {
  out.advance_to(write(out.room(Max)));
}
template <std::size_t Max, class Write>
void append_up_to(std::string& out, const Write& write) {
  char bytes[Max];
  out.append(bytes, static_cast<std::size_t>(write(bytes) - bytes));
}

}  // namespace kafka::schemas
