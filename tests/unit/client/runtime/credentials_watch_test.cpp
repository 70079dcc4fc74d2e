// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/credentials_watch.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

TEST_CASE("credentials are watched only for the pause after a rejection, and a change is reported once") {
  bool differ = false;
  credentials_watch watch;
  watch.watch([&] { return differ; });
  const steady_time start{1h};
  CHECK(watch.deadline() == never);
  watch.on_rejection(start);
  steady_time now = start;
  while (watch.deadline() != never && now < start + 1min) REQUIRE_FALSE(watch.check(now = watch.deadline()));
  CHECK(now - start == 15s);
  differ = true;
  watch.on_rejection(now);
  CHECK(watch.check(now));
  CHECK_FALSE(watch.check(now + 1s));
}

TEST_CASE("credentials that differ at every look end the pause only once in ten seconds") {
  credentials_watch watch;
  watch.watch([] { return true; });
  const steady_time start{1h};
  int changes = 0;
  for (steady_time now = start; now < start + 10min; now += 100ms) {
    watch.on_rejection(now);
    changes += watch.check(now) ? 1 : 0;
  }
  CHECK(changes == 62);
}

}  // namespace
}  // namespace kafka::client
