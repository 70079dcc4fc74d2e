// SPDX-License-Identifier: Apache-2.0
// Compares measured figures with their row in bounds.txt.
#pragma once

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <map>
#include <sstream>

#include "fake/costs/clients.hpp"
#include "support/source_folder.hpp"

namespace kafka::test {

using namespace std::chrono_literals;
using figures = std::map<std::string, std::int64_t>;

inline constexpr int partitions = 6;

struct workload {
  std::string load;
  std::string role;
  std::string library;
  std::string version;

  friend bool operator==(const workload&, const workload&) = default;
};

inline figures bounds_of(const workload& wanted) {
  std::ifstream table(source_folder() + "/tests/fake/costs/bounds.txt");
  figures out;
  for (std::string line; std::getline(table, line);) {
    std::istringstream words(line);
    workload row;
    words >> row.load >> row.role >> row.library >> row.version;
    for (std::string name; row == wanted && std::getline(words >> std::ws, name, '=');) words >> out[name];
  }
  return out;
}

/// VIRTUAL_TIME would end before a client's first periodic Metadata request.
struct virtual_hour {
  virtual_hour() {
    const char* const seed = std::getenv("KAFKA_TEST_SEED");
    world::enter(seed ? std::stoull(seed) : 1, world::threading::serial, std::chrono::nanoseconds(1h).count(),
                 std::abort);
    world::ensure_preemption();
  }
  ~virtual_hour() {
    pass(1s);  // detached threads end
    world::leave();
  }
};

inline void check_bounds(const workload& row, const figures& measured) {
  std::ostringstream line;
  line << row.load << ' ' << row.role << ' ' << row.library << ' ' << row.version;
  for (const auto& [name, value] : measured) line << ' ' << name << '=' << value;
  if (std::getenv("KAFKA_TEST_PRINT_COSTS")) std::cout << line.str() << '\n';
  INFO(line.str());
  figures bounds = bounds_of(row);
  for (const auto& one : measured) {
    INFO(one.first);
    CHECK(one.second <= bounds[one.first]);
  }
}

}  // namespace kafka::test
