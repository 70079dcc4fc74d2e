// SPDX-License-Identifier: Apache-2.0
#include "client/progress/retry_log.hpp"

#include <chrono>
#include <string>
#include <vector>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct logged_outage {
  /// The lines for so many failures at this moment.
  std::vector<std::string> lines_for(int count, bool is_retried = true) {
    std::vector<std::string> lines;
    for (int done = 0; done < count; ++done) {
      if (const auto line = log.line_for(failure, is_retried, now)) lines.push_back(*line);
    }
    return lines;
  }

  const error failure{client_errc::handler_failed, "the database is down"};
  const std::string plain = failure.what();
  retry_log log;
  steady_time now = steady_time() + 1h;
};

TEST_CASE_METHOD(logged_outage, "ten retries are logged at once, and then one a second with a count of the others") {
  CHECK(lines_for(100) == std::vector(10, plain));
  now += 999ms;
  CHECK(lines_for(5).empty());
  now += 1ms;
  CHECK(lines_for(3) == std::vector{plain + " (95 other retries were not logged)"});
  now += 2s;
  CHECK(lines_for(2) == std::vector{plain + " (2 other retries were not logged)", plain});
  now += 1h;
  CHECK(lines_for(100) == std::vector(10, plain));
}

TEST_CASE_METHOD(logged_outage, "a failure that is not retried is always logged, and takes no line from the retries") {
  CHECK(lines_for(100, /*is_retried=*/false) == std::vector(100, plain));
  CHECK(lines_for(100).size() == 10);
  CHECK(lines_for(1, /*is_retried=*/false) == std::vector{plain});
}

}  // namespace
}  // namespace kafka::client
