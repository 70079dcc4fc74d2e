// SPDX-License-Identifier: Apache-2.0
// What the variant `workers` changes in each kind of client.
#pragma once

#include <atomic>
#include <memory>
#include <thread>

#include <kafka/config.hpp>

#include "guarantees/cell.hpp"

namespace kafka::test {

/// The compression.type of the topics that consumers read.
constexpr const char* input_codec = "lz4";

/// Of three jobs that are submitted together, the last finishes first.
inline work_executor reordering_executor() {
  return [submitted = std::make_shared<std::atomic<int>>()](std::function<void()> job) {
    std::thread([delay = millis(2 - (*submitted)++ % 3), job = std::move(job)] {
      pass(delay);
      job();
    }).detach();
  };
}

inline void use_workers(producer_config& config) {
  config.compression = compression::lz4;
}

inline void use_workers(consumer_config& config) {
  config.unpack_on = reordering_executor();
}

}  // namespace kafka::test
