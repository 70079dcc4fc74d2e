// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "cli/text/files/utf8_source.hpp"
#include "cli/text/unpacking_source.hpp"

namespace kafka::cli {

/// Stands for standard input where a command line names files.
inline constexpr std::string_view standard_input = "-";
/// The name of a file in messages.
[[nodiscard]] std::string shown_name(const std::string& file);

/// A file from the command line, or standard input.
class input_file final : public byte_source {
 public:
  enum class form : std::uint8_t {
    /// Decompressed if needed, and without a byte-order mark.
    text,
    unchanged,
  };

  /// Reading ends when `stop` (null: none) is set. Throws std::system_error naming the file.
  input_file(const std::string& name, const stop_event* stop, form read_as = form::text);
  ~input_file() override;

  std::size_t read(char* to, std::size_t size) override {
    return form_ == form::text ? text_.read(to, size) : raw_.read(to, size);
  }
  [[nodiscard]] bool stopped() const noexcept override { return raw_.stopped(); }
  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  /// How many bytes of the file itself were read, before decompression.
  [[nodiscard]] std::uint64_t taken() const noexcept { return raw_.taken(); }

 private:
  std::string name_;
  form form_;
  int descriptor_;
  descriptor_source raw_;
  unpacking_source unpacked_;
  utf8_source text_;
};

}  // namespace kafka::cli
