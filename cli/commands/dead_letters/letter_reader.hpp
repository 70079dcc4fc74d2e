// SPDX-License-Identifier: Apache-2.0
// Reads dead letters of all four styles: those of this library, of Kafka's brokers, Connect and Streams, and of Spring.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <kafka/record.hpp>

namespace kafka::cli::letters {

/// What a dead letter says about the record that failed. Borrows from the letter and from its letter_reader.
struct letter {
  std::string_view topic = {};
  std::int32_t partition = 0;
  std::int64_t offset = 0;
  /// That of the failed record; -1 if the letter does not have it.
  timestamp_ms timestamp = -1;
  /// Empty if the letter names none.
  std::string_view group = {};
  /// The error's message, or else its type.
  std::string_view reason = {};
  /// False if the letter's null key and value may only mean that its writer has not copied the record.
  bool has_record = true;
  /// Its writer may have dropped the record's own headers.
  bool may_lack_headers = false;
  std::span<const header> own_headers = {};
};

class letter_reader {
 public:
  /// Nothing unless the record's headers name a topic, partition and offset. If it has several sets of such headers,
  /// the last one counts, and those of other styles are own headers. The result is valid until the next call.
  [[nodiscard]] std::optional<letter> read(const record_view& record);

 private:
  /// The headers of the letter's style, without their prefix, and the others. Members, so that read() allocates
  /// nothing.
  std::vector<header> styled_;
  std::vector<header> own_;
};

}  // namespace kafka::cli::letters
