// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/report.hpp"

#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli::settings {

std::string counted(std::size_t count, std::string_view noun) {
  return std::to_string(count).append(" ").append(noun).append(count == 1 ? "" : "s");
}

void reject(const origin& where, std::string_view cause) {
  throw usage_error(where.text().append(": ").append(cause));
}

void problem_log::add(std::string_view text) {
  if (!is_full()) print_warning(std::string("kafka-cli: ").append(text));
  ++count_;
}

void problem_log::add(const origin& where, std::string_view cause) {
  add(where.file.empty() ? std::string(cause) : where.text().append(": ").append(cause));
}

std::string problem_log::summary() const {
  return counted(count_, "problem") +
         (count_ > shown_max ? ", of which " + std::to_string(shown_max) + " are shown" : "");
}

}  // namespace kafka::cli::settings
