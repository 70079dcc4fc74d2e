// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "cli/system/descriptors.hpp"

namespace kafka::cli {

/// A stream of bytes from any source. Not thread-safe.
class byte_source {
 public:
  byte_source() = default;
  byte_source(const byte_source&) = delete;
  byte_source& operator=(const byte_source&) = delete;
  virtual ~byte_source() = default;

  /// Writes at least one and at most `size` (> 0) bytes to `to` and returns how many; 0 at the end. Throws
  /// std::exception naming the source.
  virtual std::size_t read(char* to, std::size_t size) = 0;
  /// Whether the input ended because reading was stopped, so that data may be missing.
  [[nodiscard]] virtual bool stopped() const noexcept { return false; }
};

/// Reads from a file descriptor of any kind.
class descriptor_source final : public byte_source {
 public:
  /// Reading ends when `stop` (null: none) is set. `name` is for errors. The descriptor is not closed.
  descriptor_source(int descriptor, const stop_event* stop, std::string name)
      : descriptor_(descriptor), stop_(stop), name_(std::move(name)) {}

  /// Throws std::system_error.
  std::size_t read(char* to, std::size_t size) override;
  [[nodiscard]] bool stopped() const noexcept override { return stopped_; }
  /// How many bytes were read.
  [[nodiscard]] std::uint64_t taken() const noexcept { return taken_; }

 private:
  int descriptor_;
  const stop_event* stop_;
  std::string name_;
  std::uint64_t taken_ = 0;
  bool stopped_ = false;
};

}  // namespace kafka::cli
