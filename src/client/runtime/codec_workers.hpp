// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include <kafka/config.hpp>

#include "client/config/work_outlet.hpp"

namespace kafka::client {

class runtime;

/// Decides where one client compresses or decompresses batches: on the application's executor, on the process's
/// worker_pool or, if neither is configured, without any workers. The runtime may use the pool, but not that executor,
/// for TLS. Thread-safe.
class codec_workers {
 public:
  /// `running` must exist until stop(), and must not have been started.
  codec_workers(const producer_config& config, runtime& running);
  codec_workers(const consumer_config& config, runtime& running);
  /// `own` is the application's executor, if any, and `own_name` the name of its setting.
  codec_workers(std::int32_t threads, const work_executor& own, const char* own_name,
                const connection_config& connection, const log_handler& log, runtime& running);
  codec_workers(const codec_workers&) = delete;
  codec_workers& operator=(const codec_workers&) = delete;
  ~codec_workers() { stop(); }

  [[nodiscard]] const work_outlet& outlet() const noexcept { return outlet_; }
  /// From now on, whoever posts a task runs it, so the application may destroy its executor.
  void work_in_place() noexcept;
  /// Waits for the tasks that other threads are running. No task begins afterwards, so tasks may refer to the client.
  void stop();

 private:
  class link;

  std::shared_ptr<link> link_;
  work_outlet outlet_;
};

}  // namespace kafka::client
