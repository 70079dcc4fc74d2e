// SPDX-License-Identifier: Apache-2.0
#include "bench/program/units.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <initializer_list>

#include "base/syntax/phrases.hpp"
#include "cli/text/moment.hpp"
#include "system/number.hpp"

namespace kafka::bench {
namespace {

struct unit {
  std::string_view name;
  double factor;
};

std::optional<double> in_units(std::string_view text, std::initializer_list<unit> units) {
  for (const unit& each : units) {
    if (!text.ends_with(each.name)) continue;
    std::string_view digits = text.substr(0, text.size() - each.name.size());
    if (!each.name.empty() && digits.ends_with(' ')) digits.remove_suffix(1);
    const std::optional<double> number = system::parse_double(digits);
    if (number && *number >= 0 && std::isfinite(*number * each.factor)) return *number * each.factor;
  }
  return std::nullopt;
}

}  // namespace

std::optional<double> parse_count(std::string_view text) {
  return in_units(text, {{"", 1}, {"k", 1e3}, {"K", 1e3}, {"M", 1e6}, {"G", 1e9}});
}

std::optional<double> parse_bytes(std::string_view text) {
  return in_units(text, {{"", 1},
                         {"B", 1},
                         {"kB", 1e3},
                         {"KB", 1e3},
                         {"MB", 1e6},
                         {"GB", 1e9},
                         {"TB", 1e12},
                         {"KiB", 0x1p10},
                         {"MiB", 0x1p20},
                         {"GiB", 0x1p30},
                         {"TiB", 0x1p40}});
}

std::optional<double> parse_seconds(std::string_view text) {
  const auto simple = in_units(text, {{"", 1}, {"us", 1e-6}, {"ms", 1e-3}, {"s", 1}, {"m", 60}, {"h", 3600}});
  if (simple) return simple;
  const auto compound = cli::parse_duration(text);
  if (!compound) return std::nullopt;
  return std::chrono::duration<double>(*compound).count();
}

std::optional<double> parse_rate(std::string_view text, std::uint64_t record_bytes) {
  if (text.ends_with("/s")) text.remove_suffix(2);
  if (!text.ends_with('B')) return parse_count(text);
  const std::optional<double> bytes = parse_bytes(text);
  if (!bytes || record_bytes == 0) return std::nullopt;
  return *bytes / static_cast<double>(record_bytes);
}

std::string count_text(std::uint64_t count) {
  std::string text = std::to_string(count);
  for (std::size_t at = text.size(); at > 3;) text.insert(at -= 3, 1, ',');
  return text;
}

std::string number_text(double number) {
  if (number < 0) return "-" + number_text(-number);
  if (!(number > 0)) return "0";
  if (number >= 99.95) return count_text(static_cast<std::uint64_t>(std::round(std::min(number, 1e19))));
  const int decimals = std::min(2 - static_cast<int>(std::floor(std::log10(number))), 9);
  std::string text = with_decimals(number, decimals);
  text.erase(text.find_last_not_of('0') + 1);
  if (text.ends_with('.')) text.pop_back();
  return text;
}

std::string bytes_text(double bytes) {
  for (const char* name : {" B", " kB", " MB", " GB"}) {
    if (bytes < 999.5) return number_text(bytes) + name;
    bytes /= 1000;
  }
  return number_text(bytes) + " TB";
}

std::string time_text(double seconds) {
  return seconds < 0.9995 ? number_text(seconds * 1000) + " ms" : number_text(seconds) + " s";
}

}  // namespace kafka::bench
