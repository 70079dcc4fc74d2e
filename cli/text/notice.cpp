// SPDX-License-Identifier: Apache-2.0
#include "cli/text/notice.hpp"

#include <cstdio>
#include <string>

#include "cli/system/console.hpp"
#include "cli/text/escapes.hpp"

namespace kafka::cli {
namespace {

std::atomic<bool>& silence() noexcept {
  static std::atomic<bool> is_wanted{false};
  return is_wanted;
}

}  // namespace

void notice(std::string_view line) {
  if (!notices_are_silent()) print_warning(line);
}

void print_warning(std::string_view line) {
  erase_progress();
  write_message(visible(line) + '\n');
}

void print_warning(std::string_view command, std::string_view line) {
  erase_progress();
  write_message("kafka-cli: " + std::string(command) + ": warning: " + visible(line) + '\n');
}

void silence_notices() noexcept {
  silence() = true;
}

bool notices_are_silent() noexcept {
  return silence();
}

std::atomic<bool>& progress_is_shown() noexcept {
  static std::atomic<bool> is_shown{false};
  return is_shown;
}

void erase_progress() {
  if (progress_is_shown().exchange(false)) std::fputs("\r\x1b[K", stderr);
}

}  // namespace kafka::cli
