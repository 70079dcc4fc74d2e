// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/producer.hpp>
#include <kafka/record.hpp>

#include "base/time.hpp"
#include "client/produce/send_permit.hpp"

namespace kafka::client {

class declared_topic;
struct producer_batch;

/// A copy of a record, with everything that it refers to.
class owned_message {
 public:
  explicit owned_message(const message& from);
  owned_message(const owned_message&) = delete;
  owned_message& operator=(const owned_message&) = delete;

  /// The total size of the record's topic name, key, value and headers.
  [[nodiscard]] std::size_t size() const noexcept { return bytes_.size(); }

  message record;

 private:
  std::string_view keep(std::string_view text);

  std::string bytes_;
  std::vector<header> headers_;
};

/// A record whose send call has returned, but that is not in a batch yet. For a declared_topic, one object holds many
/// such records, encoded into a temporary batch (`run`).
struct waiting_record {
  waiting_record(const message& from, delivery_callback to) : kept(from), done(std::move(to)) {}

  owned_message kept;
  /// Null if the record has no delivery callback.
  delivery_callback done;
  steady_time since{};
  /// When the record times out. Never earlier than for the previous waiting record of its topic.
  steady_time until = never;
  /// The record's sequence number among the producer's waiting records. Older records have lower numbers.
  std::uint64_t turn = 0;
  /// Why the record was cancelled or discarded, if that happened while the strand was trying to append it without the
  /// lock.
  error removed_for;
  send_permit permit;

  // These members are used only for the records of a declared_topic, which are encoded into the temporary batch `run`.
  // `kept` then holds nothing but the topic name.
  declared_topic* topic = nullptr;
  std::shared_ptr<producer_batch> run;
  /// The partition that each record in `run` specifies, if any.
  std::vector<std::optional<std::int32_t>> partitions;
};

/// The records of a producer that wait for topic metadata or for buffer space. The records of one topic keep their
/// order, and a missing topic does not delay other topics. Does no IO and reads no clock.
class waiting_records {
 public:
  using record_ptr = std::shared_ptr<waiting_record>;

  [[nodiscard]] bool empty() const noexcept { return by_turn_.empty(); }
  [[nodiscard]] std::size_t size() const noexcept { return by_turn_.size(); }
  /// The size that counts against a waiting_limit: the data of all records, plus a fixed amount for each.
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }
  /// The oldest waiting record, or null if there is none.
  [[nodiscard]] record_ptr oldest() const { return empty() ? nullptr : by_turn_.begin()->second; }
  /// The record that times out first, or null if there is none.
  [[nodiscard]] record_ptr first_due() const { return empty() ? nullptr : by_turn_.at(due_.begin()->second); }
  /// The oldest record whose topic is not marked as missing, or null if there is none.
  [[nodiscard]] record_ptr next() const { return ready_.empty() ? nullptr : by_turn_.at(*ready_.begin()); }
  [[nodiscard]] bool has_topic(std::string_view topic) const { return topics_.contains(topic); }
  /// Whether this sender has a waiting record that specifies this partition, or that is for the same topic and
  /// specifies no partition.
  [[nodiscard]] bool has_from(sender_id sender, const topic_partition& where) const;
  /// Whether the records of the topic wait for its metadata, and not for buffer space.
  [[nodiscard]] bool is_missing(std::string_view topic) const;

  /// The record's `turn` must be higher than that of all waiting records.
  void add(record_ptr record);
  /// Removes and returns the record with this `turn`. Returns null if there is none.
  record_ptr remove(std::uint64_t turn);
  /// Removes and returns all records, the oldest first.
  [[nodiscard]] std::vector<record_ptr> remove_all();
  /// Call it if the metadata lacks the topic or partition of the record that next() returned. next() then skips that
  /// topic until retry_missing(), or until the record is removed.
  void set_missing(const waiting_record& record) { ready_.erase(record.turn); }
  void retry_missing();

 private:
  struct of_topic {
    std::set<std::uint64_t> turns;  // never empty
    /// The number of records by their sender and the partition that they name.
    std::map<std::pair<sender_id, std::optional<std::int32_t>>, std::size_t> counts;
  };

  std::map<std::uint64_t, record_ptr> by_turn_;
  std::map<std::string, of_topic, std::less<>> topics_;
  /// The `turn` of the oldest record of each topic that is not marked as missing.
  std::set<std::uint64_t> ready_;
  /// The `until` and `turn` of the oldest record of each topic.
  std::set<std::pair<steady_time, std::uint64_t>> due_;
  std::size_t bytes_ = 0;
};

}  // namespace kafka::client
