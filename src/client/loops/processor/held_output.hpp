// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <kafka/producer.hpp>
#include <kafka/record.hpp>
#include <kafka/transactional_processor.hpp>

namespace kafka::client {

class producer_engine;
class record_watch;

/// What a transactional_output passes its records to.
class output_sink {
 public:
  output_sink(const output_sink&) = delete;
  output_sink& operator=(const output_sink&) = delete;

  /// Throws kafka::error.
  virtual void send(const message& record) = 0;
  [[nodiscard]] transactional_output make_output() { return transactional_output(*this); }

 protected:
  output_sink() = default;
  ~output_sink() = default;
};

/// Copies of the records that one call of a handler has sent, until they enter a transaction. It is reused for many
/// calls, so that a record needs no allocation.
class held_output {
 public:
  /// Passes the record through producer_config::on_send, which must run in the handler's context, and copies it.
  void add(const producer_engine& producer, const message& record);
  /// Drops the records. The observers of on_send hear that they were cancelled, so hold no lock.
  void clear();

  [[nodiscard]] bool empty() const noexcept { return records_.empty(); }
  [[nodiscard]] std::size_t size() const noexcept { return records_.size(); }
  /// The memory that the records occupy.
  [[nodiscard]] std::size_t bytes() const noexcept {
    return bytes_.size() + records_.size() * sizeof(held_record) + headers_.size() * sizeof(held_header);
  }
  /// Only the record's topic and partition. Valid until the next change.
  [[nodiscard]] message destination_of(std::size_t index) const noexcept;

  /// A record as the producer takes it. Valid until the next call that is not const.
  struct unpacked {
    message record;
    /// These two are set if on_send has returned an observer.
    delivery_callback* done = nullptr;
    record_watch* watch = nullptr;
  };
  [[nodiscard]] unpacked unpack(std::size_t index);

  /// How many of the records the producer has accepted.
  std::size_t appended = 0;

 private:
  /// A part of `bytes_`.
  struct slice {
    static constexpr std::size_t null = SIZE_MAX;
    std::size_t begin = null;
    std::size_t size = 0;
  };
  struct held_header {
    slice key;
    slice value;
  };
  struct held_record {
    slice topic;
    slice key;
    slice value;
    std::size_t first_header = 0;
    std::size_t header_count = 0;
    timestamp_ms timestamp = -1;
    std::optional<std::int32_t> partition;
    std::uint64_t opaque = 0;
    delivery_callback done;
    record_watch* watch = nullptr;
  };

  held_record& copy(const message& record);
  [[nodiscard]] slice keep(bytes_view bytes);
  [[nodiscard]] bytes_view view_of(slice part) const noexcept;

  std::vector<char> bytes_;
  std::vector<held_record> records_;
  std::vector<held_header> headers_;
  /// Those of the last unpack().
  std::vector<header> unpacked_headers_;
};

}  // namespace kafka::client
