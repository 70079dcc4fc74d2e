// SPDX-License-Identifier: Apache-2.0
// Violates the kind of assertion that its argument names. Exits with 0 if nothing checked it.
#include <optional>
#include <string_view>

#include "base/assertion.hpp"

int main(int argc, char** argv) {
  if (argc == 2 && std::string_view(argv[1]) == "optional") {
    const std::optional<int> empty;
    static_cast<void>(*empty);
    return 0;
  }
  int evaluations = 0;
  KAFKA_ASSERT(++evaluations == 1, "a rule that holds");
  KAFKA_ASSERT(++evaluations == 1, "a violated rule");
  return evaluations;
}
