// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <cstdlib>
#include <limits>
#include <string>

#include <CLI/CLI.hpp>

#include "cli/text/integer.hpp"

namespace kafka::cli {

/// Checks that the text of an option is a whole number of at least `least`, and reports that. CLI11 itself reads 010 as
/// octal, and replaces a number that is too large by the largest possible one.
inline CLI::Validator whole_number_from(std::int64_t least) {
  return {[least](std::string& text) {
            const auto value = parse_integer(text);
            const bool read = value && *value >= least;
            const bool octal = read && std::strtoll(text.c_str(), nullptr, 0) != *value;
            if (read && !octal) return std::string();
            const bool any = least == std::numeric_limits<std::int64_t>::min();
            return "\"" + text + "\" is not a whole number" + (any ? "" : " of at least " + std::to_string(least)) +
                   (octal ? ", written without leading zeros" : "");
          },
          "NUMBER"};
}

/// The same for a number of any size.
inline CLI::Validator whole_number() {
  return whole_number_from(std::numeric_limits<std::int64_t>::min());
}

}  // namespace kafka::cli
