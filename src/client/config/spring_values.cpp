// SPDX-License-Identifier: Apache-2.0
#include "client/config/spring_values.hpp"

#include <array>
#include <charconv>
#include <cstdlib>
#include <limits>
#include <optional>
#include <system_error>
#include <utility>

#include "base/iso_duration.hpp"
#include "client/config/name_lookup.hpp"

namespace kafka::client {
namespace {

struct measure {
  std::string_view unit;
  std::int64_t factor;
};

/// Parses a non-negative integer followed by one of the units in `measures`, and multiplies it by the unit's factor.
/// Returns nullopt for any other text, and on overflow.
template <std::size_t Count>
std::optional<std::int64_t> parse_measure(std::string_view text, const std::array<measure, Count>& measures) {
  std::int64_t number = 0;
  const char* const text_end = text.data() + text.size();
  const auto [end, failure] = std::from_chars(text.data(), text_end, number);
  if (failure != std::errc{} || number < 0) return std::nullopt;
  const std::string_view unit(end, static_cast<std::size_t>(text_end - end));
  for (const measure& each : measures) {
    if (each.unit != unit) continue;
    if (number > std::numeric_limits<std::int64_t>::max() / each.factor) return std::nullopt;
    return number * each.factor;
  }
  return std::nullopt;
}

std::optional<std::int64_t> parse_duration(std::string_view text) {
  constexpr std::array<measure, 6> units{
      {{"", 1}, {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}, {"d", 86'400'000}}};
  if (const auto duration = parse_iso_duration(text)) return duration->count();
  return parse_measure(text, units);
}

std::optional<std::int64_t> parse_size(std::string_view text) {
  constexpr std::int64_t kibi = 1024;
  constexpr std::array<measure, 6> units{{{"", 1},
                                          {"B", 1},
                                          {"KB", kibi},
                                          {"MB", kibi * kibi},
                                          {"GB", kibi * kibi * kibi},
                                          {"TB", kibi * kibi * kibi * kibi}}};
  return parse_measure(text, units);
}

std::string_view parse_truth(std::string_view text) {
  const std::string word = letters_of(text);
  if (word == "true" || word == "on" || word == "yes" || word == "1") return "true";
  return word == "false" || word == "off" || word == "no" || word == "0" ? "false" : std::string_view();
}

std::string_view parse_word(std::string_view text) {
  for (const std::string_view word : {"read_committed", "read_uncommitted"}) {
    if (letters_of(text) == letters_of(word)) return word;
  }
  return {};
}

/// If `value` is exactly `${env:NAME}` and that variable is set, returns the variable's value. Otherwise returns
/// `value`.
std::string_view read_variable(std::string_view value) {
  constexpr std::string_view begin = "${env:";
  if (!value.starts_with(begin) || value.find('}') + 1 != value.size()) return value;
  const std::string name(value.substr(begin.size(), value.size() - begin.size() - 1));
  const char* const text = std::getenv(name.c_str());
  return text ? std::string_view(text) : value;
}

}  // namespace

std::string from_spring(spring_type type, std::string_view value) {
  constexpr std::string_view scheme = "file:";
  if (type == spring_type::file && value.starts_with(scheme)) return std::string(value.substr(scheme.size()));
  if (type == spring_type::text || type == spring_type::file) return std::string(value);
  const std::string_view text = read_variable(value);
  if (type == spring_type::duration || type == spring_type::size) {
    const auto number = type == spring_type::size ? parse_size(text) : parse_duration(text);
    return number ? std::to_string(*number) : std::string(value);
  }
  const std::string_view word = type == spring_type::truth ? parse_truth(text) : parse_word(text);
  return std::string(word.empty() ? value : word);
}

}  // namespace kafka::client
