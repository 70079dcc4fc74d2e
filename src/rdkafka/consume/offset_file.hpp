// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "rdkafka/handle/topics.hpp"

namespace kafka::rdkafka {

/// The offset of one partition with offset.store.method=file. Names and content, a decimal number and a line feed, are
/// librdkafka's, so that each library continues where the other has stopped. Failures throw std::system_error.
class offset_file {
 public:
  offset_file(const rd_kafka_conf_t& conf, const rd_kafka_topic_t& topic, std::int32_t partition);
  offset_file(const offset_file&) = delete;
  offset_file& operator=(const offset_file&) = delete;
  ~offset_file();

  /// Creates the file if there is none; does nothing if it is open. May call the application, and throws nothing:
  /// read() and write() report a failure. Any thread.
  void open() noexcept;
  /// RD_KAFKA_OFFSET_INVALID if the file is empty.
  [[nodiscard]] std::int64_t read() const;
  void write(std::int64_t offset) const;

 private:
  [[noreturn]] void fail(int code, const char* what) const;
  [[nodiscard]] int descriptor() const;

  const rd_kafka_conf_t& conf_;
  const std::string path_;
  const bool syncs_;
  std::atomic<int> file_{-1};
  std::atomic<int> open_failure_{0};
};

}  // namespace kafka::rdkafka
