// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "support/catch.hpp"

namespace kafka::test {

/// Which seeds a simulation tries: KAFKA_SIM_SEEDS of them, from KAFKA_SIM_FIRST on. Unless KAFKA_SIM_SEEDS is set, it
/// also tries the seeds that once failed, which are listed as in `seeds(1000, {1473, 4416})`. Give the test the tag
/// [seeded], by which scripts/seeds finds it.
struct seeds {
  std::uint64_t first;
  std::uint64_t count;

  /// `usual` as many unless the environment says otherwise; far fewer where a sanitizer or an emulator makes each take
  /// a hundred times as long.
  explicit seeds(std::uint64_t usual, std::vector<std::uint64_t> once_failed = {})
      : first(setting("KAFKA_SIM_FIRST", 1)),
        count(setting("KAFKA_SIM_SEEDS", less(usual))),
        once_failed_(std::move(once_failed)) {
    for (std::uint64_t seed = first; seed < first + count; ++seed) all_.push_back(seed);
    if (std::getenv("KAFKA_SIM_SEEDS")) return;
    for (const std::uint64_t seed : once_failed_) {
      if (seed < first || seed >= first + count) all_.push_back(seed);
    }
  }

  [[nodiscard]] auto begin() const noexcept { return all_.begin(); }
  [[nodiscard]] auto end() const noexcept { return all_.end(); }
  [[nodiscard]] bool once_failed(std::uint64_t seed) const { return std::ranges::count(once_failed_, seed) > 0; }

 private:
  static std::uint64_t setting(const char* name, std::uint64_t otherwise) {
    const char* text = std::getenv(name);
    return text ? std::strtoull(text, nullptr, 10) : otherwise;
  }
  static constexpr std::uint64_t less(std::uint64_t all) {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__) || defined(KAFKA_TEST_EMULATED) || \
    defined(KAFKA_COVERAGE)
    return (all + 24) / 25;
#else
    return all;
#endif
  }

  std::vector<std::uint64_t> once_failed_;
  std::vector<std::uint64_t> all_;
};

/// The command that repeats the present test with this seed alone, for INFO.
inline std::string again(std::uint64_t seed) {
  std::string test;
  for (const char letter : Catch::getResultCapture().getCurrentTestName()) {
    if (letter == ',') test += '\\';  // it would end the name
    test += letter;
  }
  return "again: KAFKA_SIM_FIRST=" + std::to_string(seed) + " KAFKA_SIM_SEEDS=1 simulations \"" + test + "\"";
}

}  // namespace kafka::test
