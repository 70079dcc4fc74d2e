// SPDX-License-Identifier: Apache-2.0
#include "cli/session/confirmation.hpp"

#include <cstdio>

#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/line_reader.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

void confirm(const std::string& question, const std::string& consequence, const interrupts& interrupted,
             const std::string& remedy) {
  if (!is_terminal(input_descriptor) || !is_terminal(error_descriptor)) throw usage_error(consequence + ": " + remedy);
  std::fprintf(stderr, "%s [y/N] ", visible(question).c_str());
  std::fflush(stderr);
  descriptor_source input(input_descriptor, interrupted.stop(), "standard input");
  line_reader answers(input);
  const std::optional<std::string_view> answer = answers.next();
  if (answer && (*answer == "y" || *answer == "Y" || *answer == "yes")) return;
  // Without an answer, the cursor is still on the line of the question.
  if (!answer) std::fputc('\n', stderr);
  throw usage_error("not confirmed; nothing was changed");
}

}  // namespace kafka::cli
