// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/left_runs.hpp"

#include <array>
#include <cstdio>

namespace kafka::bench {
namespace {

/// What precedes a hyphen and some of these digits at the end. Empty if the name has no such end.
std::string_view without_number(std::string_view name, std::string_view digits = "0123456789") {
  const std::size_t last = name.find_last_not_of(digits);
  return last != std::string_view::npos && last + 1 < name.size() && name[last] == '-' ? name.substr(0, last) : "";
}

}  // namespace

std::string run_id(const std::string& start, std::uint32_t tag) {
  std::array<char, 9> digits{};
  std::snprintf(digits.data(), digits.size(), "%08x", static_cast<unsigned>(tag));
  return start + "-" + digits.data();
}

std::string_view run_of_topic(std::string_view name) {
  const std::string_view id = without_number(name);
  return id.starts_with("kafka-bench-") && without_number(id, "0123456789abcdef").size() + 9 == id.size() ? id : "";
}

std::string_view run_of_group(std::string_view name) {
  return run_of_topic(without_number(name));
}

std::map<std::string, std::vector<std::string>> topics_by_run(const std::vector<std::string>& topics) {
  std::map<std::string, std::vector<std::string>> runs;
  for (const std::string& each : topics) {
    if (const std::string_view id = run_of_topic(each); !id.empty()) runs[std::string(id)].push_back(each);
  }
  return runs;
}

}  // namespace kafka::bench
