// SPDX-License-Identifier: Apache-2.0
#include "cli/system/decimal.hpp"

#include <cerrno>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <string>

namespace kafka::cli {

std::optional<double> parse_decimal(std::string_view text) {
#ifdef __cpp_lib_to_chars
  double value = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
#else
  // libc++ lacks from_chars for double before version 20. kafka-cli stays in the C locale, where strtod differs only in
  // that it accepts leading spaces, a plus sign and hexadecimal numbers.
  if (text.empty() || text.front() == '+' || text.find_first_of(" \t\n\v\f\rxX") != std::string_view::npos)
    return std::nullopt;
  const std::string terminated(text);
  char* end = nullptr;
  errno = 0;
  const double value = std::strtod(terminated.c_str(), &end);
  // It also reports ERANGE for subnormal numbers, which are valid.
  const bool is_out_of_range = errno == ERANGE && (value == 0 || std::isinf(value));
  if (is_out_of_range || end != terminated.c_str() + terminated.size()) return std::nullopt;
#endif
  return value;
}

}  // namespace kafka::cli
