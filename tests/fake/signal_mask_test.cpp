// SPDX-License-Identifier: Apache-2.0
// The signal masks of the threads that run the application's code.
#ifndef _WIN32
#include <pthread.h>

#include <atomic>
#include <csignal>
#include <string_view>

#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

bool is_signal_blocked(int number) {
  sigset_t mask;
  ::pthread_sigmask(SIG_BLOCK, nullptr, &mask);
  return sigismember(&mask, number) == 1;
}

TEST_CASE("the IO thread blocks asynchronous signals, but not those of a crash") {
  const fake_cluster cluster;
  const int number = GENERATE(SIGTERM, SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGSYS);
  std::atomic<int> blocked = -1;
  admin_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  config.connection.on_thread_start = [&](std::string_view) { blocked = is_signal_blocked(number) ? 1 : 0; };
  const admin client(config);
  REQUIRE(wait_until([&] { return blocked >= 0; }));
  CHECK((blocked == 1) == (number == SIGTERM));
}

TEST_CASE("the threads of run_parallel have the signal mask of its caller") {
  fake_cluster cluster;
  cluster.create_topic("t");
  std::stop_source stop;
  std::atomic<bool> has_callers_mask = false;
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"};
  config.connection.on_thread_start = [&](std::string_view purpose) {
    if (purpose != "worker") return;
    has_callers_mask = is_signal_blocked(SIGUSR1) && !is_signal_blocked(SIGTERM);
    stop.request_stop();
  };
  const auto run = [&](auto member) {
    member.subscribe({"t"});
    sigset_t own;
    sigset_t before;
    sigemptyset(&own);
    sigaddset(&own, SIGUSR1);
    ::pthread_sigmask(SIG_SETMASK, &own, &before);
    member.run_parallel(2, [](const auto&) {}, stop.get_token());
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  };
  GENERATE(true, false) ? run(consumer(config)) : run(share_consumer(config));
  CHECK(has_callers_mask);
}

}  // namespace
}  // namespace kafka::test
#endif
