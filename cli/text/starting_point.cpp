// SPDX-License-Identifier: Apache-2.0
#include "cli/text/starting_point.hpp"

#include <limits>
#include <optional>
#include <string>

#include "base/text.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

starting_point parse_starting_point(std::string_view text) {
  using kind = starting_point::kind;
  const std::string word = to_lower(text);
  if (word == "oldest" || word == "earliest" || word == "beginning") return {kind::oldest, 0};
  if (word == "newest" || word == "latest" || word == "end") return {kind::newest, 0};
  if (const auto number = parse_integer(text)) {
    if (!text.starts_with('-')) return {kind::absolute, *number};
    if (*number != std::numeric_limits<std::int64_t>::min()) return {kind::last, -*number};
  }
  throw usage_error("--from: \"" + std::string(text) +
                    "\" is not a valid position; expected oldest, newest, an offset N, -N (the last N records), +N, @ "
                    "followed by a time (" +
                    moment_forms + "), -48h, or a range of offsets (5:9, :end) or times (@-48h:-24h)" +
                    hint_for_moment(text));
}

}  // namespace kafka::cli
