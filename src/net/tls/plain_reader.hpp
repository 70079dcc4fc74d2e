// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <span>

namespace kafka::net {

/// The maximum number of unencrypted bytes in a TLS record.
inline constexpr std::size_t tls_record_bytes = 16U << 10U;

/// Divides the unencrypted buffers of one write into chunks that fill whole TLS records where possible.
class plain_reader {
 public:
  explicit plain_reader(std::span<const std::span<const std::byte>> pieces) noexcept : pieces_(pieces) { skip_empty(); }

  [[nodiscard]] bool empty() const noexcept { return pieces_.empty(); }

  /// Returns the next bytes to encrypt, which fill at most `records` TLS records. If the current buffer still holds a
  /// whole TLS record or is the last one, the result points into it. Otherwise bytes from several buffers are copied
  /// together into `room`, which must be as large as a TLS record.
  [[nodiscard]] std::span<const std::byte> next(std::size_t records, std::span<std::byte> room) const noexcept {
    const auto first = pieces_.front().subspan(offset_);
    if (first.size() >= tls_record_bytes)
      return first.first(std::min(first.size() / tls_record_bytes, records) * tls_record_bytes);
    if (pieces_.size() == 1) return first;
    std::size_t filled = 0;
    std::size_t offset = offset_;
    for (const auto piece : pieces_) {
      const auto part = piece.subspan(offset, std::min(piece.size() - offset, room.size() - filled));
      if (!part.empty()) std::memcpy(room.data() + filled, part.data(), part.size());
      filled += part.size();
      offset = 0;
      if (filled == room.size()) break;
    }
    return room.first(filled);
  }

  void skip(std::size_t count) noexcept {
    offset_ += count;
    skip_empty();
  }

 private:
  void skip_empty() noexcept {
    while (!pieces_.empty() && offset_ >= pieces_.front().size()) {
      offset_ -= pieces_.front().size();
      pieces_ = pieces_.subspan(1);
    }
  }

  std::span<const std::span<const std::byte>> pieces_;
  std::size_t offset_ = 0;
};

}  // namespace kafka::net
