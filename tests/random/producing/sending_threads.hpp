// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <thread>
#include <vector>

namespace kafka::test {

/// Threads that send now and then, whatever the program's main thread does. The destructor joins them.
class sending_threads {
 public:
  /// `send_burst` gets the number of the thread, from 1, and returns how many records it has sent.
  sending_threads(int count, std::function<int(int)> send_burst);
  ~sending_threads();

  /// Often makes them send without a pause, so that the caller's next call finds them inside the producer.
  void rush();

 private:
  void run(int thread);

  std::function<int(int)> send_burst_;
  std::mutex mutex_;
  std::condition_variable changed_;
  int rushes_ = 0;
  bool is_ending_ = false;
  std::vector<std::jthread> threads_;
};

}  // namespace kafka::test
