// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "cli/text/byte_source.hpp"

namespace kafka::cli {

/// Returns the text of another source without its byte-order mark. Converts UTF-16 with a byte-order mark to UTF-8, and
/// leaves everything else unchanged.
class utf8_source final : public byte_source {
 public:
  /// `name` is for errors. `from` must outlive this.
  utf8_source(byte_source& from, std::string name) : from_(from), name_(std::move(name)) {}

  /// Throws std::runtime_error for invalid UTF-16, and what the source throws.
  std::size_t read(char* to, std::size_t size) override;
  [[nodiscard]] bool stopped() const noexcept override { return from_.stopped(); }

 private:
  enum class encoding { unknown, bytes, utf16_little_endian, utf16_big_endian };

  void begin();
  /// Reads and converts until there is text; false at the end.
  bool convert();
  [[noreturn]] void refuse() const;

  byte_source& from_;
  std::string name_;
  encoding encoding_ = encoding::unknown;
  /// UTF-16 that is not converted yet.
  std::string wide_;
  /// Text that was read, and how many of its bytes were returned.
  std::string text_;
  std::size_t given_ = 0;
};

}  // namespace kafka::cli
