// SPDX-License-Identifier: Apache-2.0
// Bindings refuse a library that is older than the one they were built with, even if they need nothing new. Other
// programs choose workarounds, properties or declarations by the version, so a newer one is reported only on request.
#include "rdkafka/base/version.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>

#include <librdkafka/rdkafka.h>

#include "base/text.hpp"

namespace kafka::rdkafka {

namespace {

constexpr char version_variable[] = "ASIO_KAFKA_RDKAFKA_VERSION";

/// MAJOR.MINOR.PATCH as librdkafka's number: a byte for each part, and then 0xff for a final release.
std::optional<int> parse_version(std::string_view text) noexcept {
  if (std::ranges::count(text, '.') != 2) return std::nullopt;
  const std::size_t first_dot = text.find('.');
  const std::size_t last_dot = text.rfind('.');
  const auto first = parse_integer<std::uint8_t>(text.substr(0, first_dot));
  const auto second = parse_integer<std::uint8_t>(text.substr(first_dot + 1, last_dot - first_dot - 1));
  const auto third = parse_integer<std::uint8_t>(text.substr(last_dot + 1));
  if (!first || !second || !third) return std::nullopt;
  if (*first > INT8_MAX) return std::nullopt;  // the number would be negative
  return (*first << 24) | (*second << 16) | (*third << 8) | 0xff;
}

struct reported_version {
  int number = RD_KAFKA_VERSION;
  std::array<char, sizeof "255.255.255"> text{};
  bool is_variable_valid = true;
};

reported_version choose_version() noexcept {
  reported_version out;
  const char* const wanted = std::getenv(version_variable);
  if (wanted && *wanted) {
    const std::optional<int> parsed = parse_version(wanted);
    out.is_variable_valid = parsed.has_value();
    // A variable that is left over after an upgrade must not hide the newer version.
    out.number = std::max(out.number, parsed.value_or(0));
  }
  const auto byte_at = [&](int shift) { return (out.number >> shift) & 0xff; };
  (void)std::snprintf(out.text.data(), out.text.size(), "%d.%d.%d", byte_at(24), byte_at(16), byte_at(8));
  return out;
}

/// Chosen once, so that all parts of a program see the same.
const reported_version& version_of_process() noexcept {
  static const reported_version chosen = choose_version();
  return chosen;
}

}  // namespace

void check_version_variable() {
  if (version_of_process().is_variable_valid) return;
  throw std::invalid_argument(std::string("the environment variable ") + version_variable +
                              " must be a version with three numbers, such as " + rd_kafka_version_str());
}

}  // namespace kafka::rdkafka

int rd_kafka_version(void) {
  return kafka::rdkafka::version_of_process().number;
}
const char* rd_kafka_version_str(void) {
  return kafka::rdkafka::version_of_process().text.data();
}
