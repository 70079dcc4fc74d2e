// SPDX-License-Identifier: Apache-2.0
#include "cli/text/lag_filter.hpp"

#include <string_view>
#include <utility>

#include "cli/text/integer.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

bool lag_filter::passes(std::optional<std::int64_t> lag) const {
  if (is == relation::any) return true;
  if (!lag) return false;
  switch (is) {
    case relation::above:
      return *lag > number;
    case relation::at_least:
      return *lag >= number;
    case relation::below:
      return *lag < number;
    case relation::at_most:
      return *lag <= number;
    case relation::equal:
    case relation::any:
      break;
  }
  return *lag == number;
}

lag_filter parse_lag_filter(const std::string& text) {
  using relation = lag_filter::relation;
  constexpr std::pair<std::string_view, relation> relations[] = {{">=", relation::at_least},
                                                                 {"<=", relation::at_most},
                                                                 {">", relation::above},
                                                                 {"<", relation::below},
                                                                 {"=", relation::equal}};
  for (const auto& [sign, meaning] : relations) {
    if (!text.starts_with(sign)) continue;
    if (const auto number = parse_integer(text.substr(sign.size()))) return {meaning, *number};
  }
  throw usage_error("--lag: \"" + text + "\" is not a condition such as '>0', '>=10' or '=0'");
}

}  // namespace kafka::cli
