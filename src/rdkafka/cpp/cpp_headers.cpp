// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_headers.hpp"

#include <cstring>
#include <memory>
#include <new>

namespace kafka::rdkafka::cpp {

RdKafka::ErrorCode header_list::add(const std::string& key, const void* value, size_t value_size) {
  return code_of(rd_kafka_header_add(headers_, key.data(), static_cast<ssize_t>(key.size()), value,
                                     static_cast<ssize_t>(value_size)));
}
RdKafka::ErrorCode header_list::add(const std::string& key, const std::string& value) {
  return add(key, value.data(), value.size());
}
RdKafka::ErrorCode header_list::add(const Header& header) {
  return add(header.key(), header.value(), header.value_size());
}
RdKafka::ErrorCode header_list::remove(const std::string& key) {
  return code_of(rd_kafka_header_remove(headers_, key.c_str()));
}

std::vector<header_list::Header> header_list::get(const std::string& key) const {
  std::vector<Header> out;
  const void* value = nullptr;
  size_t value_size = 0;
  while (rd_kafka_header_get(headers_, out.size(), key.c_str(), &value, &value_size) == RD_KAFKA_RESP_ERR_NO_ERROR)
    out.emplace_back(key, value, value_size);
  return out;
}

header_list::Header header_list::get_last(const std::string& key) const {
  const void* value = nullptr;
  size_t value_size = 0;
  const rd_kafka_resp_err_t code = rd_kafka_header_get_last(headers_, key.c_str(), &value, &value_size);
  return {key, value, value_size, code_of(code)};
}

std::vector<header_list::Header> header_list::get_all() const {
  std::vector<Header> out;
  out.reserve(size());
  const char* key = nullptr;
  const void* value = nullptr;
  size_t value_size = 0;
  while (rd_kafka_header_get_all(headers_, out.size(), &key, &value, &value_size) == RD_KAFKA_RESP_ERR_NO_ERROR)
    out.emplace_back(key, value, value_size);
  return out;
}

}  // namespace kafka::rdkafka::cpp

RdKafka::Headers::~Headers() = default;

RdKafka::Headers* RdKafka::Headers::create() {
  return create({});
}
RdKafka::Headers* RdKafka::Headers::create(const std::vector<Header>& headers) {
  using namespace kafka::rdkafka::cpp;
  auto out = std::make_unique<header_list>(owned<rd_kafka_headers_t>(rd_kafka_headers_new(headers.size())));
  for (const Header& one : headers) out->add(one);
  return out.release();
}

// --- one header

RdKafka::Headers::Header::Header(const std::string& key, const void* value, size_t value_size)
    : Header(key, value, value_size, ERR_NO_ERROR) {}

RdKafka::Headers::Header::Header(const std::string& key, const void* value, size_t value_size, ErrorCode code)
    : key_(key), code_(code), text_(nullptr), size_(value_size) {
  if (!value || code != ERR_NO_ERROR) return;
  text_ = static_cast<char*>(rd_kafka_mem_calloc(nullptr, size_ + 1, 1));
  if (!text_) throw std::bad_alloc();
  std::memcpy(text_, value, size_);
}

RdKafka::Headers::Header::Header(const Header& other) : Header(other.key_, other.text_, other.size_, other.code_) {}

RdKafka::Headers::Header& RdKafka::Headers::Header::operator=(const Header& other) {
  Header copy(other);
  key_.swap(copy.key_);
  code_ = copy.code_;
  std::swap(text_, copy.text_);
  size_ = copy.size_;
  return *this;
}
