// SPDX-License-Identifier: Apache-2.0
// Configurations as programs build them: texts by name, and functions.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/secret.hpp>

#include "base/syntax/words.hpp"
#include "rdkafka/config/interceptors.hpp"
#include "rdkafka/config/property_rows.hpp"

namespace kafka::rdkafka {

/// The properties of a client or a topic that were set, by their own names.
class property_texts {
 public:
  explicit property_texts(property_row::scope of) noexcept : scope_(of) {}

  /// Null resets the property. Writes what is wrong into `text`.
  rd_kafka_conf_res_t set(std::string_view name, const char* value, char* text, std::size_t text_size);
  /// What was set, or the default. Null for an unknown name.
  [[nodiscard]] const std::string* find_set(std::string_view name) const;
  [[nodiscard]] std::string get(std::string_view name) const;
  /// Without its fraction.
  [[nodiscard]] std::int64_t number(std::string_view name) const;
  [[nodiscard]] bool flag(std::string_view name) const { return get(name) == "true"; }
  [[nodiscard]] bool is_set(std::string_view name) const { return find_set(name) != nullptr; }
  [[nodiscard]] const std::map<std::string, std::string, std::less<>>& all() const noexcept { return texts_; }
  [[nodiscard]] property_row::scope scope() const noexcept { return scope_; }
  friend bool operator==(const property_texts&, const property_texts&) = default;

 private:
  property_row::scope scope_;
  std::map<std::string, std::string, std::less<>> texts_;
};

/// What is set by functions of its own.
struct conf_objects {
  void* opaque = nullptr;
  int events = 0;
  /// Those of rd_kafka_conf_set_ssl_cert(), as PEM, by rd_kafka_cert_type_t. No function shows them.
  std::array<secret, RD_KAFKA_CERT__CNT> certificates;
  /// What the file of https.ca.location held when the client was made, as PEM.
  std::string token_authorities;

  void (*on_background_event)(rd_kafka_t*, rd_kafka_event_t*, void*) = nullptr;
  void (*on_delivery)(rd_kafka_t*, void*, size_t, rd_kafka_resp_err_t, void*, void*) = nullptr;
  void (*on_delivered_message)(rd_kafka_t*, const rd_kafka_message_t*, void*) = nullptr;
  void (*on_message)(rd_kafka_message_t*, void*) = nullptr;
  void (*on_rebalance)(rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*, void*) = nullptr;
  void (*on_commit)(rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*, void*) = nullptr;
  void (*on_error)(rd_kafka_t*, int, const char*, void*) = nullptr;
  void (*on_throttle)(rd_kafka_t*, const char*, int32_t, int, void*) = nullptr;
  void (*on_log)(const rd_kafka_t*, int, const char*, const char*) = rd_kafka_log_print;
  int (*on_statistics)(rd_kafka_t*, char*, size_t, void*) = nullptr;
  void (*on_token_needed)(rd_kafka_t*, const char*, void*) = nullptr;
  int (*open_file)(const char*, int, mode_t, void*) = nullptr;
  int (*open_socket)(int, int, int, void*) = nullptr;
  int (*connect)(int, const sockaddr*, int, const char*, void*) = nullptr;
  int (*close_socket)(int, void*) = nullptr;
  int (*resolve)(const char*, const char*, const addrinfo*, addrinfo**, void*) = nullptr;
  int (*verify_certificate)(rd_kafka_t*, const char*, int32_t, int*, int, const char*, size_t, char*, size_t,
                            void*) = nullptr;
};

}  // namespace kafka::rdkafka

struct rd_kafka_topic_conf_s {
  kafka::rdkafka::property_texts texts{kafka::rdkafka::property_row::scope::topic};
  void* opaque = nullptr;
  std::int32_t (*partitioner)(const rd_kafka_topic_t*, const void*, size_t, int32_t, void*, void*) = nullptr;

  friend bool operator==(const rd_kafka_topic_conf_s&, const rd_kafka_topic_conf_s&) = default;
};

struct rd_kafka_conf_s : kafka::rdkafka::conf_objects {
  rd_kafka_conf_s() = default;
  /// Without the interceptors.
  rd_kafka_conf_s(const rd_kafka_conf_s& other);
  rd_kafka_conf_s& operator=(const rd_kafka_conf_s&) = delete;

  /// The defaults of topics, made when first needed.
  [[nodiscard]] rd_kafka_topic_conf_t& topic();

  kafka::rdkafka::property_texts texts{kafka::rdkafka::property_row::scope::client};
  std::unique_ptr<rd_kafka_topic_conf_t> topic_defaults;
  kafka::rdkafka::conf_interceptors interceptors;
};
