// SPDX-License-Identifier: Apache-2.0
#include "client/config/placeholders.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdlib>

#include "base/text.hpp"

namespace kafka::client {
namespace {

/// These constants limit the work for one value, whose references may be circular or may expand exponentially.
constexpr int replacements_max = 1024;
constexpr int reference_depth_max = 64;

/// The position of the first character `one` in `text` that is not inside a nested `${...}`, or npos.
std::size_t find_outside(std::string_view text, char one) noexcept {
  std::size_t depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (depth == 0 && text[at] == one) return at;
    if (text.substr(at).starts_with("${")) ++depth;
    if (text[at] == '}' && depth > 0) --depth;
  }
  return std::string_view::npos;
}

/// The name of the environment variable for `name`: `name` itself, or else its upper-case form (MY_NAME for my.name).
/// Returns an empty string if neither variable is set.
std::string variable_of(const std::string& name) {
  if (std::getenv(name.c_str())) return name;
  std::string upper;
  for (const char one : name) upper += one == '.' || one == '-' ? '_' : to_upper(one);
  return std::getenv(upper.c_str()) ? upper : std::string();
}

std::string replace_all_in(std::string_view value, const application_values& properties, int depth, int& left);

/// The text that replaces `${inside}`. `left` is the number of replacements that are still allowed.
std::string replacement_of(std::string_view inside, const application_values& properties, int depth, int& left) {
  const std::size_t colon = std::min(find_outside(inside, ':'), inside.size());
  const std::string name(inside.substr(0, colon));
  const bool has_default = colon < inside.size();
  if (has_default && (name == "env" || name == "file" || name == "directory")) return "${" + std::string(inside) + "}";
  if (const std::string variable = variable_of(name); !variable.empty()) return "${env:" + variable + "}";
  if (left > 0 && depth < reference_depth_max) {
    --left;
    if (const auto found = properties.find(name); found != properties.end())
      return replace_all_in(found->second, properties, depth + 1, left);
    if (has_default) return replace_all_in(inside.substr(colon + 1), properties, depth + 1, left);
  }
  return "${env:" + name + "}";
}

std::string replace_all_in(std::string_view value, const application_values& properties, int depth, int& left) {
  std::string out;
  for (std::size_t begin = value.find("${"); begin != value.npos; begin = value.find("${")) {
    const std::size_t length = find_outside(value.substr(begin + 2), '}');
    if (length == value.npos) break;
    out += value.substr(0, begin);
    out += replacement_of(value.substr(begin + 2, length), properties, depth, left);
    value.remove_prefix(begin + 2 + length + 1);
  }
  return out.append(value);
}

}  // namespace

std::string replace_placeholders(std::string_view value, const application_values& properties) {
  int left = replacements_max;
  return replace_all_in(value, properties, 0, left);
}

}  // namespace kafka::client
