// SPDX-License-Identifier: Apache-2.0
// The one translation unit with Catch2's own code; every test program links its object.
#if __has_include(<catch2/catch_session.hpp>)
#include <catch2/catch_session.hpp>
#include <catch2/catch_test_macros.hpp>
#else
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>
#endif

#include <cstdlib>

#include "support/skip.hpp"

namespace {

/// The SKIP_RETURN_CODE of kafka_add_test, and of Catch2 3.
constexpr int skipped_code = 4;
bool was_skipped = false;

}  // namespace

void kafka::test::skip(std::string_view reason) {
  was_skipped = true;
  WARN("skipped: " << reason);
  SUCCEED();  // a test without assertions fails
}

int main(int argc, char** argv) {
  // Set where a process runs one test case. In a run of many, a skip does not change the exit code.
  const bool reports_skip = std::getenv("KAFKA_TEST_REPORT_SKIP") != nullptr;
  const int code = Catch::Session().run(argc, argv);
  if (!reports_skip) return code;
  // Catch2 returns the number of failed assertions, which could be mistaken for skipped_code.
  if (code != 0) return EXIT_FAILURE;
  return was_skipped ? skipped_code : EXIT_SUCCESS;
}
