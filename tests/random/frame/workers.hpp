// SPDX-License-Identifier: Apache-2.0
// Who compresses and decompresses for the clients of a program.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <thread>
#include <utility>

#include <kafka/config.hpp>

#include "random/frame/program.hpp"
#include "random/world/world.hpp"

namespace kafka::test {

/// Gives a client the library's workers, an executor whose tasks finish in any order, or neither.
inline void choose_workers(std::int32_t& threads, work_executor& executor) {
  if (chance(50)) return;
  if (chance(25)) {
    threads = between(1, 4);
    return note({"the next client has ", threads, " workers"});
  }
  note({"the next client has an executor for its batches"});
  executor = [running = std::make_shared<std::atomic<int>>()](std::function<void()> task) {
    if (*running >= 16 || chance(10)) return task();
    ++*running;
    std::thread([running, task = std::move(task), delay_ns = between(0, one_of({1000, 100'000, 5'000'000}))] {
      world::stall_ns(delay_ns);
      task();
      --*running;
    }).detach();
  };
}

}  // namespace kafka::test
