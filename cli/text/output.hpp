// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>

#include "cli/system/descriptors.hpp"
#include "cli/text/aligned_table.hpp"

namespace kafka::cli {

/// Thrown when the reader of standard output has closed it (`| head`). That is a normal end, not a failure.
struct closed_pipe {};

/// Buffered standard output. Data is appended to `text`, and `step` writes it once there is much of it. Throws
/// closed_pipe, or std::system_error for any other write error, such as a full disk. On a terminal, tables are aligned;
/// see aligned_table.
class output {
 public:
  explicit output(int descriptor);
  output(const output&) = delete;
  output& operator=(const output&) = delete;

  std::string text;

  /// Whether the output goes to a terminal.
  [[nodiscard]] bool is_terminal() const;

  void step() {
    if (text.size() >= write_at) flush();
  }
  void flush();
  /// The same in small pieces. While the reader does not read, `waiting` is called ten times a second with the number
  /// of unread bytes. It may throw; the rest then stays in `text`.
  void flush(const std::function<void(std::size_t left)>& waiting);

 private:
  void align_tables();
  /// Drops the text and throws if a write has failed.
  void check(const std::error_code& failure);

  static constexpr std::size_t write_at = 256U << 10U;
  int descriptor_;
  descriptor_writer writer_;
  /// Nothing if the output does not go to a terminal.
  std::optional<aligned_table> table_;
};

}  // namespace kafka::cli
