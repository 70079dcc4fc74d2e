// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/record.hpp>

namespace kafka::bench {

/// The user's own records, which a run sends over and over.
class sample {
 public:
  static constexpr std::size_t bytes_max = 256U << 20U;
  static constexpr std::size_t records_max = 1'000'000;

  /// Borrows from the sample.
  struct entry {
    bytes_view key = {};
    bytes_view value = {};
    std::vector<header> headers = {};
    /// Of the key, the value and the headers.
    std::size_t bytes = 0;
  };

  /// Reads the output of `kafka-cli consume --json`, or else a value per line. Throws cli::usage_error, which names the
  /// file and the line.
  explicit sample(std::string path);
  sample(const sample&) = delete;
  sample& operator=(const sample&) = delete;

  [[nodiscard]] const std::string& path() const noexcept { return path_; }
  [[nodiscard]] bool is_export() const noexcept { return is_export_; }
  /// Why the lines of the file are probably not the values that the user means. Empty if nothing suggests that.
  [[nodiscard]] const std::string& warning() const noexcept { return warning_; }
  /// From which the records were exported.
  [[nodiscard]] const std::set<std::string>& topics() const noexcept { return topics_; }
  /// At least one.
  [[nodiscard]] const std::vector<entry>& entries() const noexcept { return entries_; }
  [[nodiscard]] std::size_t with_key() const noexcept { return with_key_; }
  /// Rounded, and at least 1.
  [[nodiscard]] std::uint64_t mean_value_bytes() const noexcept;
  /// Of entry::bytes.
  [[nodiscard]] std::uint64_t total_bytes() const noexcept { return total_bytes_; }
  [[nodiscard]] std::size_t largest_bytes() const noexcept { return largest_bytes_; }

 private:
  void read_lines(std::string_view text);
  void add(entry record);

  std::string path_;
  bool is_export_ = false;
  std::string warning_;
  std::set<std::string> topics_;
  std::deque<std::string> storage_;
  std::vector<entry> entries_;
  std::size_t with_key_ = 0;
  std::uint64_t value_bytes_ = 0;
  std::uint64_t total_bytes_ = 0;
  std::size_t largest_bytes_ = 0;
};

}  // namespace kafka::bench
