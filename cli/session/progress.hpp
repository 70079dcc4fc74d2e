// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::cli {

/// The progress of a long operation.
struct work_done {
  std::uint64_t records = 0;
  std::uint64_t bytes = 0;
  /// The total number of records or bytes, if known.
  std::optional<std::uint64_t> records_total = {};
  std::optional<std::uint64_t> bytes_total = {};
  /// How many of `bytes_total` are done, if that is not `bytes`, as for compressed input.
  std::optional<std::uint64_t> bytes_read = {};
  /// How many of the records were wanted, if they are searched.
  std::optional<std::uint64_t> found = {};
  /// How much is done, from 0 to 1, where neither records nor bytes tell it.
  std::optional<double> share = {};
};

/// `120000 records, 14.4 MB in 0.25 s: 480000 records/s, 57.6 MB/s`. MB are 10^6 bytes.
[[nodiscard]] std::string summary_text(const work_done& work, std::chrono::duration<double> elapsed);
/// The same with `30 % of 400000 records`, or `30 %`, where that is known, for a line that is rewritten in place.
[[nodiscard]] std::string progress_text(const work_done& work, std::chrono::duration<double> elapsed);

/// `1:02:03 left`, if the rest of the work goes as fast as this share of it. Empty if that cannot be estimated.
[[nodiscard]] std::string time_left_text(double share, std::chrono::duration<double> elapsed);
/// Leaves out the last parts of a progress text until it fits into `width` columns. Never cuts a number.
[[nodiscard]] std::string_view fitted_progress(std::string_view text, std::size_t width);

/// Shows progress on one line of standard error, five times a second, if that is a terminal and `wanted` is true.
class progress_meter {
 public:
  explicit progress_meter(bool wanted);
  progress_meter(const progress_meter&) = delete;
  progress_meter& operator=(const progress_meter&) = delete;
  /// Ends the line, so that its last state stays on the screen, unless a notice replaced it.
  ~progress_meter();

  /// Begins the line with the remaining time, while work_done::share is known.
  void show_time_left() noexcept { shows_time_left_ = true; }
  void update(const work_done& work);
  /// Whether update() would draw now.
  [[nodiscard]] bool is_due() const { return shown_ && std::chrono::steady_clock::now() >= next_; }
  /// The time since construction.
  [[nodiscard]] std::chrono::duration<double> elapsed() const;

 private:
  void draw(const work_done& work);

  bool shown_;
  bool shows_time_left_ = false;
  work_done last_;
  std::chrono::steady_clock::time_point started_;
  std::chrono::steady_clock::time_point next_;
};

}  // namespace kafka::cli
