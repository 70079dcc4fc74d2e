// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_basics.hpp"

#include <utility>

namespace kafka::rdkafka::cpp {

namespace {

class error_object final : public RdKafka::Error {
 public:
  explicit error_object(owned<rd_kafka_error_t> error) noexcept : error_(std::move(error)) {}

  RdKafka::ErrorCode code() const override { return code_of(rd_kafka_error_code(error_.get())); }
  std::string name() const override { return rd_kafka_error_name(error_.get()); }
  std::string str() const override { return rd_kafka_error_string(error_.get()); }
  bool is_fatal() const override { return rd_kafka_error_is_fatal(error_.get()) != 0; }
  bool is_retriable() const override { return rd_kafka_error_is_retriable(error_.get()) != 0; }
  bool txn_requires_abort() const override { return rd_kafka_error_txn_requires_abort(error_.get()) != 0; }

 private:
  owned<rd_kafka_error_t> error_;
};

}  // namespace

std::unique_ptr<RdKafka::Error> error_of(rd_kafka_error_t* error) {
  if (!error) return nullptr;
  return std::make_unique<error_object>(owned<rd_kafka_error_t>(error));
}

}  // namespace kafka::rdkafka::cpp

RdKafka::Error* RdKafka::Error::create(ErrorCode code, const std::string* text) {
  const auto number = static_cast<rd_kafka_resp_err_t>(code);
  return kafka::rdkafka::cpp::error_of(rd_kafka_error_new(number, "%s", text ? text->c_str() : "")).release();
}

std::string RdKafka::err2str(ErrorCode code) {
  return rd_kafka_err2str(static_cast<rd_kafka_resp_err_t>(code));
}
int RdKafka::version() {
  return rd_kafka_version();
}
std::string RdKafka::version_str() {
  return rd_kafka_version_str();
}
std::string RdKafka::get_debug_contexts() {
  return rd_kafka_get_debug_contexts();
}
int RdKafka::wait_destroyed(int timeout_ms) {
  return rd_kafka_wait_destroyed(timeout_ms);
}
void* RdKafka::mem_malloc(size_t size) {
  return rd_kafka_mem_malloc(nullptr, size);
}
void RdKafka::mem_free(void* memory) {
  rd_kafka_mem_free(nullptr, memory);
}
