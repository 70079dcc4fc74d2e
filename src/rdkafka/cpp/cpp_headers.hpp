// SPDX-License-Identifier: Apache-2.0
// The headers of a message.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "rdkafka/cpp/cpp_basics.hpp"

namespace kafka::rdkafka::cpp {

class header_list final : public RdKafka::Headers {
 public:
  explicit header_list(owned<rd_kafka_headers_t> own) noexcept : headers_(own.get()), own_(std::move(own)) {}
  /// Those of a C message, which keeps them.
  explicit header_list(rd_kafka_headers_t& borrowed) noexcept : headers_(&borrowed) {}

  /// Calls `send` with C headers, which that takes over if it succeeds. `headers` is then deleted, unless it belongs to
  /// a message.
  template <class Send>
  [[nodiscard]] static rd_kafka_resp_err_t hand_over(RdKafka::Headers* headers, const Send& send) {
    auto* const list = static_cast<header_list*>(headers);
    const bool is_borrowed = !list->own_;
    owned<rd_kafka_headers_t> copy(is_borrowed ? rd_kafka_headers_copy(list->headers_) : nullptr);
    owned<rd_kafka_headers_t>& sent = is_borrowed ? copy : list->own_;
    const rd_kafka_resp_err_t code = send(sent.get());
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return code;
    [[maybe_unused]] const auto* const taken = sent.release();
    if (!is_borrowed) delete list;
    return code;
  }

  RdKafka::ErrorCode add(const std::string& key, const void* value, size_t value_size) override;
  RdKafka::ErrorCode add(const std::string& key, const std::string& value) override;
  RdKafka::ErrorCode add(const Header& header) override;
  RdKafka::ErrorCode remove(const std::string& key) override;
  std::vector<Header> get(const std::string& key) const override;
  Header get_last(const std::string& key) const override;
  std::vector<Header> get_all() const override;
  size_t size() const override { return rd_kafka_header_cnt(headers_); }

 private:
  rd_kafka_headers_t* headers_;
  owned<rd_kafka_headers_t> own_;
};

}  // namespace kafka::rdkafka::cpp
