// SPDX-License-Identifier: Apache-2.0
// What the variant `workers` changes in each kind of client.
#pragma once

#include <atomic>
#include <memory>
#include <random>
#include <string>
#include <thread>

#include <kafka/config.hpp>

#include "guarantees/cell.hpp"

namespace kafka::test {

/// The compression.type of the topics that consumers read.
constexpr const char* input_codec = "lz4";
/// With this level of zstd, batches of 1,500 bytes go to the library's threads.
constexpr int slow_level = 12;

/// The value of a header that makes a compressed batch large enough for a consumer's threads.
inline std::string input_padding() {
  std::string out(17'000, ' ');
  for (std::minstd_rand random(1); char& one : out) one = static_cast<char>(random());
  return out;
}

/// Of three jobs that are submitted together, the last finishes first.
inline work_executor reordering_executor() {
  return [submitted = std::make_shared<std::atomic<int>>()](std::function<void()> job) {
    std::thread([delay = millis(2 - (*submitted)++ % 3), job = std::move(job)] {
      pass(delay);
      job();
    }).detach();
  };
}

/// `are_own`: the library's threads instead of an executor. librdkafka.so.1 always has those.
inline void use_workers(producer_config& config, bool are_own) {
  config.compression = compression::zstd;
  config.compression_threads = 3;
  if (are_own) config.compression_level = slow_level;
  if (!are_own) config.compress_on = reordering_executor();
}

inline void use_workers(consumer_config& config, bool are_own) {
  config.compression_threads = 3;
  if (!are_own) config.unpack_on = reordering_executor();
}

}  // namespace kafka::test
