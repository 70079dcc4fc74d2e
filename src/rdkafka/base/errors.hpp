// SPDX-License-Identifier: Apache-2.0
// Errors as programs written for librdkafka know them: numbers, names, texts, objects.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include <librdkafka/rdkafka.h>

#include <kafka/error.hpp>

struct rd_kafka_error_s {
  rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string text;
  bool is_fatal = false;
  bool is_retriable = false;
  bool requires_abort = false;
};

namespace kafka::rdkafka {

[[nodiscard]] rd_kafka_resp_err_t code_of(const error& why) noexcept;
/// The same for a record that was not delivered.
[[nodiscard]] rd_kafka_resp_err_t delivery_code_of(const error& why) noexcept;

/// The caller owns the result. Null: no error.
[[nodiscard]] rd_kafka_error_t* new_error(const error& why);
[[nodiscard]] rd_kafka_error_t* new_error(rd_kafka_resp_err_t code, std::string text);

/// Stores `code` for rd_kafka_last_error() and errno on this thread, and returns it.
rd_kafka_resp_err_t report(rd_kafka_resp_err_t code) noexcept;
/// Writes as much of the text as fits, and a zero. `to` may be null.
void write_text(std::string_view text, char* to, std::size_t size) noexcept;
/// A copy for rd_kafka_mem_free().
[[nodiscard]] char* copy_text(std::string_view text);

}  // namespace kafka::rdkafka
