// SPDX-License-Identifier: Apache-2.0
// pthread_cancel in a callback of librdkafka's C++ API.
#include <pthread.h>

#include "cpp_session.hpp"

// Other C libraries do not unwind a cancelled thread.
#ifdef __GLIBC__
namespace cpp_api_tests {
namespace {

TEST_CASE("a thread can be cancelled inside a callback", "[real_time]") {
  on_event callback;
  callback.call = [](Event& event) {
    if (event.type() != Event::EVENT_STATS) return;
    pthread_cancel(pthread_self());
    pthread_testcancel();
  };
  const auto conf = conf_of({{"statistics.interval.ms", "1"}});
  set(*conf, "event_cb", &callback);
  const auto client = make<Producer>(conf);
  const auto serve = [](void* producer) -> void* {
    while (true) static_cast<Producer*>(producer)->poll(100);
  };
  pthread_t thread{};
  void* result = nullptr;
  REQUIRE(pthread_create(&thread, nullptr, serve, client.get()) == 0);
  REQUIRE(pthread_join(thread, &result) == 0);
  CHECK(result == PTHREAD_CANCELED);
}

}  // namespace
}  // namespace cpp_api_tests
#endif
