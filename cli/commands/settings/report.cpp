// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/report.hpp"

#include "base/syntax/phrases.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli::settings {

void reject(const origin& where, std::string_view cause) {
  throw usage_error(where.text().append(": ").append(cause));
}

void problem_log::add(std::string_view text) {
  ++count_;
  if (is_full()) return;
  ++shown_;
  print_warning(std::string("kafka-cli: ").append(text));
}

void problem_log::add(const origin& where, std::string_view cause) {
  add(where.file.empty() ? std::string(cause) : where.text().append(": ").append(cause));
}

std::string problem_log::summary() const {
  return counted(count_, "problem") + (count_ > shown_ ? ", of which " + std::to_string(shown_) + " are shown" : "");
}

}  // namespace kafka::cli::settings
