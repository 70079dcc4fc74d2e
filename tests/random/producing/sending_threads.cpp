// SPDX-License-Identifier: Apache-2.0
#include "random/producing/sending_threads.hpp"

#include "random/frame/program.hpp"
#include "random/world/world.hpp"

namespace kafka::test {

sending_threads::sending_threads(int count, std::function<int(int)> send_burst) : send_burst_(std::move(send_burst)) {
  for (int thread = 1; thread <= count; ++thread) threads_.emplace_back([this, thread] { run(thread); });
}

sending_threads::~sending_threads() {
  const std::lock_guard lock(mutex_);
  is_ending_ = true;
  changed_.notify_all();
}

void sending_threads::rush() {
  if (threads_.empty() || chance(35)) return;
  {
    const std::lock_guard lock(mutex_);
    ++rushes_;
  }
  changed_.notify_all();
  world::pass_until_stall(between(0, one_of({20'000, 300'000, 3'000'000})));
}

void sending_threads::run(int thread) {
  int seen = 0;
  for (int bursts_left = between(1, 5);; --bursts_left) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, bursts_left > 0 ? up_to(1s) : never, [&] { return is_ending_ || rushes_ != seen; });
    if (is_ending_) return;
    int records_left = rushes_ == seen ? 1 : between(1, 12);
    seen = rushes_;
    lock.unlock();
    while (records_left > 0) records_left -= send_burst_(thread);
  }
}

}  // namespace kafka::test
