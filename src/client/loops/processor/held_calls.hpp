// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/transactional_processor.hpp>

#include "base/time.hpp"
#include "client/loops/processor/held_output.hpp"
#include "client/loops/processor/processor_session.hpp"

namespace kafka::client {

/// One call of an asynchronous processor's handler, from its start until its output is in a transaction. It is reused.
class held_call final : private output_sink {
 public:
  void begin(const record_view& record, const std::shared_ptr<producer_engine>& producer) {
    offset = record.offset();
    leader_epoch = record.leader_epoch();
    timestamp = record.timestamp();
    is_letter = false;
    send_failure = {};
    destinations_found = 0;
    waits_since = never;
    if (producer_ != producer) producer_ = producer;
  }
  /// It may run on any thread, because a handler may continue on another executor.
  void send(const message& record) override {
    if (!send_failure) send_failure = processor_session::check_content(*producer_, record, is_letter);
    if (send_failure) throw error(send_failure);
    held.add(*producer_, record);
  }
  [[nodiscard]] processed_record as_record_of(const topic_partition& where) const noexcept {
    processed_record out{where.topic, where.partition, offset, leader_epoch};
    if (!held.empty()) out.has = is_letter ? processed_record::result::letter : processed_record::result::output;
    return out;
  }

  transactional_output output = make_output();
  held_output held;
  std::int64_t offset = 0;
  std::int32_t leader_epoch = -1;
  timestamp_ms timestamp = -1;
  /// `held` has the record's dead letter.
  bool is_letter = false;
  /// The error of its first send that has failed.
  error send_failure;
  /// How many records of `held` are known to have a topic and a partition, and since when the next one waits for that.
  std::size_t destinations_found = 0;
  steady_time waits_since = never;

 private:
  std::shared_ptr<producer_engine> producer_;
};

/// The finished calls of one partition whose output is not in a transaction yet. They finish in any order, and leave in
/// offset order.
class held_calls {
 public:
  using pointer = std::unique_ptr<held_call>;

  [[nodiscard]] bool empty() const noexcept { return heap_.empty(); }
  [[nodiscard]] std::size_t size() const noexcept { return heap_.size(); }
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }
  [[nodiscard]] held_call& first() const noexcept { return *heap_.front().call; }

  void add(pointer call) {
    const std::size_t size = sizeof(held_call) + call->held.bytes();
    heap_.push_back({call->offset, size, std::move(call)});
    std::ranges::push_heap(heap_, std::greater(), &entry::offset);
    bytes_ += size;
  }
  [[nodiscard]] pointer take_first() noexcept {
    std::ranges::pop_heap(heap_, std::greater(), &entry::offset);
    return take_back();
  }
  /// Moves the calls from this offset on to `dropped`.
  void drop_from(std::int64_t offset, std::vector<pointer>& dropped) {
    std::ranges::sort(heap_, {}, &entry::offset);  // a sorted range is still a heap
    while (!heap_.empty() && heap_.back().offset >= offset) dropped.push_back(take_back());
  }

  topic_partition where;
  /// Whether the loop lists the partition among those that it releases in turn.
  bool has_turn = false;

 private:
  struct entry {
    std::int64_t offset = 0;
    std::size_t bytes = 0;
    pointer call;
  };

  [[nodiscard]] pointer take_back() noexcept {
    bytes_ -= heap_.back().bytes;
    pointer out = std::move(heap_.back().call);
    heap_.pop_back();
    return out;
  }

  std::vector<entry> heap_;
  std::size_t bytes_ = 0;
};

}  // namespace kafka::client
