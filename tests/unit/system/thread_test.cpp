// SPDX-License-Identifier: Apache-2.0
#include "system/thread.hpp"

#ifndef _WIN32
#include <pthread.h>
#endif

#include <atomic>
#include <csignal>
#include <cstddef>
#include <future>
#include <memory>
#include <stop_token>
#include <thread>
#include <utility>

#include "base/thread_kept.hpp"
#include "support/catch.hpp"

namespace kafka::system {
namespace {

TEST_CASE("a thread is joined when it is replaced or destroyed, after its function was destroyed") {
  const auto runs = std::make_shared<std::atomic<int>>(0);
  {
    thread one([runs] { ++*runs; });
    one = thread([runs] { ++*runs; });
    CHECK(*runs >= 1);
    CHECK(one.joinable());
  }
  CHECK(*runs == 2);
  CHECK(runs.use_count() == 1);
}

TEST_CASE("a thread knows itself, and joining itself detaches it") {
  std::promise<void> assigned;
  std::promise<bool> result;
  std::future<bool> was_current = result.get_future();
  thread one;
  one = thread([&one, go = assigned.get_future(), result = std::move(result)]() mutable {
    go.wait();
    const bool is_current = one.is_current();
    one.join();
    result.set_value(is_current);
  });
  CHECK_FALSE(one.is_current());
  assigned.set_value();
  CHECK(was_current.get());
  CHECK_FALSE(one.joinable());
}

// The thread sanitizer has 768 KiB of thread-local data, which glibc takes from the stack.
#ifndef __SANITIZE_THREAD__
TEST_CASE("a thread can use half a MiB of stack, even if the system's default is smaller") {
#ifdef __GLIBC__
  pthread_attr_t usual;
  pthread_attr_t as_musl;
  REQUIRE(::pthread_getattr_default_np(&usual) == 0);
  ::pthread_attr_init(&as_musl);
  ::pthread_attr_setstacksize(&as_musl, 128U << 10U);
  REQUIRE(::pthread_setattr_default_np(&as_musl) == 0);
#endif
  std::size_t pages = 0;
  thread([&pages] {
    constexpr std::size_t bytes = thread::stack_bytes_min / 2;
    volatile unsigned char frame[bytes];
    for (std::size_t at = bytes; at > 0; at -= 4096) frame[at - 1] = 1;
    for (std::size_t at = bytes; at > 0; at -= 4096) pages += frame[at - 1];
  }).join();
  CHECK(pages == 128);
#ifdef __GLIBC__
  ::pthread_setattr_default_np(&usual);
  ::pthread_attr_destroy(&usual);
  ::pthread_attr_destroy(&as_musl);
#endif
}
#endif

#ifndef _WIN32
TEST_CASE("signals are blocked on a new thread, but not on the one that started it") {
  const auto is_blocked = [] {
    sigset_t mask;
    ::pthread_sigmask(SIG_BLOCK, nullptr, &mask);
    return sigismember(&mask, SIGTERM) == 1;
  };
  bool on_thread = false;
  thread([&] { on_thread = is_blocked(); }).join();
  CHECK(on_thread);
  CHECK_FALSE(is_blocked());
}
#endif

struct counted {
  counted() noexcept { ++made; }
  ~counted() { ++destroyed; }

  static inline std::atomic<int> made{0};
  static inline std::atomic<int> destroyed{0};
};

TEST_CASE("an object that a thread keeps is destroyed when the thread ends, whoever started the thread") {
  const auto use_twice = [] {
    (void)thread_kept<counted>::get();
    (void)thread_kept<counted>::get();
  };
  thread(use_twice).join();
  CHECK(counted::destroyed == 1);
  std::thread(use_twice).join();
  CHECK(counted::destroyed == 2);
  CHECK(counted::made == 2);
}

// The consumer loops end in this way. With an unsuitable semaphore in the standard library, this test hangs.
TEST_CASE("a stop callback can be destroyed while another thread runs it") {
  constexpr int rounds = 200;
  int finished = 0;
  for (int round = 0; round < rounds; ++round) {
    std::stop_source stop;
    std::atomic<bool> is_running = false;
    thread stopping;
    const std::stop_callback callback(stop.get_token(), [&] {
      is_running = true;
      for (int turn = 0; turn < round % 16; ++turn) std::this_thread::yield();
      ++finished;
    });
    stopping = thread([&] { stop.request_stop(); });
    while (!is_running) std::this_thread::yield();
  }
  CHECK(finished == rounds);
}

}  // namespace
}  // namespace kafka::system
