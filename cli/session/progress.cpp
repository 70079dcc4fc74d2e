// SPDX-License-Identifier: Apache-2.0
#include "cli/session/progress.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "base/syntax/phrases.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/terminal.hpp"

namespace kafka::cli {
namespace {

constexpr std::size_t usual_width = 80;

std::string with_records(const std::string& number) {
  return number + (number == "1" ? " record" : " records");
}

std::string megabytes(double bytes) {
  return with_decimals(bytes / 1e6, 1) + " MB";
}

std::string rates(const work_done& work, std::chrono::duration<double> elapsed) {
  // Below a millisecond, the rate would measure the clock, not the work.
  const double seconds = std::max(elapsed.count(), 1e-3);
  return with_records(with_decimals(static_cast<double>(work.records) / seconds, 0)) + "/s, " +
         megabytes(static_cast<double>(work.bytes) / seconds) + "/s";
}

std::string percent(double share) {
  return with_decimals(std::floor(100.0 * std::min(share, 1.0)), 0) + " %";
}

std::string percent(std::uint64_t done, std::uint64_t total) {
  return percent(total == 0 ? 1.0 : static_cast<double>(done) / static_cast<double>(total)) + " of ";
}

}  // namespace

std::string summary_text(const work_done& work, std::chrono::duration<double> elapsed) {
  return with_records(std::to_string(work.records)) + ", " + megabytes(static_cast<double>(work.bytes)) + " in " +
         with_decimals(elapsed.count(), 2) + " s: " + rates(work, elapsed);
}

std::string progress_text(const work_done& work, std::chrono::duration<double> elapsed) {
  std::string text = with_records(std::to_string(work.records)) + ", ";
  if (work.found) text += std::to_string(*work.found) + " found, ";
  text += megabytes(static_cast<double>(work.bytes));
  if (work.records_total) {
    text += ", " + percent(work.records, *work.records_total) + with_records(std::to_string(*work.records_total));
  } else if (work.bytes_total) {
    text += ", " + percent(work.bytes_read.value_or(work.bytes), *work.bytes_total) +
            megabytes(static_cast<double>(*work.bytes_total));
  } else if (work.share) {
    text += ", " + percent(*work.share);
  }
  return text + ": " + rates(work, elapsed);
}

std::string time_left_text(double share, std::chrono::duration<double> elapsed) {
  if (share <= 0 || share >= 1) return {};
  const auto seconds = static_cast<int>(std::min(std::ceil(elapsed.count() * (1 - share) / share), 1e9));
  char text[64];
  std::snprintf(text, sizeof text, "%d:%02d:%02d left", seconds / 3600, seconds / 60 % 60, seconds % 60);
  return text;
}

std::string_view fitted_progress(std::string_view text, std::size_t width) {
  while (text.size() > width) {
    // The parts are separated by `, ` or `: `.
    const std::size_t end = std::max(text.rfind(", ") + 1, text.rfind(": ") + 1);
    text = text.substr(0, end == 0 ? 0 : end - 1);
  }
  return text;
}

progress_meter::progress_meter(bool wanted)
    : shown_(wanted && !notices_are_silent() && is_terminal(error_descriptor)),
      started_(std::chrono::steady_clock::now()),
      next_(started_) {}

progress_meter::~progress_meter() {
  if (!progress_is_shown()) return;
  draw(last_);
  std::fputc('\n', stderr);
  progress_is_shown() = false;
}

std::chrono::duration<double> progress_meter::elapsed() const {
  return std::chrono::steady_clock::now() - started_;
}

void progress_meter::update(const work_done& work) {
  last_ = work;
  if (!shown_) return;
  const auto now = std::chrono::steady_clock::now();
  if (now < next_) return;
  next_ = now + std::chrono::milliseconds(200);
  draw(work);
}

void progress_meter::draw(const work_done& work) {
  std::string text = shows_time_left_ ? time_left_text(work.share.value_or(0), elapsed()) : std::string();
  text += (text.empty() ? "" : ", ") + progress_text(work, elapsed());
  // A full line would move the cursor to the next one, and then the old line could not be drawn over.
  const std::string_view shown = fitted_progress(text, terminal_width(error_descriptor).value_or(usual_width) - 1);
  // Returns to the beginning of the line and erases what remains of a longer one.
  std::fprintf(stderr, "\r%.*s\x1b[K", static_cast<int>(shown.size()), shown.data());
  std::fflush(stderr);
  progress_is_shown() = true;
}

}  // namespace kafka::cli
