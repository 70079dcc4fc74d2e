// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace kafka::bench {

/// Values of one size, generated before the measurement starts. They differ and lie apart in memory, as in a real
/// application. The same arguments always generate the same values.
class payload {
 public:
  /// `kind` is `random` (incompressible bytes), `json` (objects like those that an application logs; lz4 compresses
  /// them to about two fifths) or the path of a file, whose bytes are cut into values. Throws std::runtime_error if the
  /// file cannot be read, exceeds 1 GiB or has fewer than `size` bytes.
  payload(std::string_view kind, std::size_t size, std::uint64_t records_wanted);
  /// `count` values (0: a suitable number) that begin with this share of zeros and end with random bytes. A load
  /// test replaces their first bytes with others that compress well.
  [[nodiscard]] static payload with_zeros(double zero_share, std::size_t size, std::size_t count);

  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  /// How many values there are.
  [[nodiscard]] std::size_t count() const noexcept { return count_; }
  [[nodiscard]] std::string_view at(std::size_t index) const noexcept { return {bytes_.data() + index * size_, size_}; }

 private:
  std::size_t size_;
  std::size_t count_;
  std::string bytes_;
};

/// Returns the values of a payload in turn, and starts again after the last.
class payload_cursor {
 public:
  payload_cursor(const payload& from, std::size_t begin) noexcept : from_(&from), next_(begin % from.count()) {}
  std::string_view next() noexcept {
    const std::string_view value = from_->at(next_);
    if (++next_ == from_->count()) next_ = 0;
    return value;
  }

 private:
  const payload* from_;
  std::size_t next_;
};

}  // namespace kafka::bench
