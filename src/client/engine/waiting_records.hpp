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

  /// The bytes of its topic, key, value and headers.
  [[nodiscard]] std::size_t size() const noexcept { return bytes_.size(); }

  message record;

 private:
  std::string_view keep(std::string_view text);

  std::string bytes_;
  std::vector<header> headers_;
};

/// A record whose call has returned, and that is in no batch yet; or a run of such records with notes.
struct waiting_record {
  waiting_record(const message& from, delivery_callback to) : kept(from), done(std::move(to)) {}

  owned_message kept;
  /// May be null.
  delivery_callback done;
  steady_time since{};
  /// When it fails. Never earlier than for the one before it in its topic.
  steady_time until = never;
  /// Increases with each record that waits.
  std::uint64_t turn = 0;
  /// Set if the record was removed while somebody tried to append it: why it must not wait any longer.
  error removed_for;
  send_permit permit;

  // Only of a run, whose `kept` has nothing but the topic.
  declared_topic* topic = nullptr;
  std::shared_ptr<producer_batch> run;
  /// The one that each record names.
  std::vector<std::optional<std::int32_t>> partitions;
};

/// The records of a producer that wait for their topic or for room. Those of one topic keep their order, and a missing
/// topic delays no other. Pure.
class waiting_records {
 public:
  using record_ptr = std::shared_ptr<waiting_record>;

  [[nodiscard]] bool empty() const noexcept { return by_turn_.empty(); }
  [[nodiscard]] std::size_t size() const noexcept { return by_turn_.size(); }
  /// What counts against the limit: the data of all records, and a fixed amount for each.
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }
  /// Null if there is none.
  [[nodiscard]] record_ptr oldest() const { return empty() ? nullptr : by_turn_.begin()->second; }
  /// The one whose time is over first; null if there is none.
  [[nodiscard]] record_ptr first_due() const { return empty() ? nullptr : by_turn_.at(due_.begin()->second); }
  /// The oldest record that is worth trying; null if there is none.
  [[nodiscard]] record_ptr next() const { return ready_.empty() ? nullptr : by_turn_.at(*ready_.begin()); }
  [[nodiscard]] bool has_topic(std::string_view topic) const { return topics_.contains(topic); }
  /// Whether a record of this sender waits that may go to this partition.
  [[nodiscard]] bool has_from(sender_id sender, const topic_partition& where) const;
  /// Whether the records of the topic wait for its metadata, and not for room.
  [[nodiscard]] bool is_missing(std::string_view topic) const;

  /// Its turn must be higher than all others.
  void add(record_ptr record);
  /// Null if no record has this turn.
  record_ptr remove(std::uint64_t turn);
  /// Oldest first.
  [[nodiscard]] std::vector<record_ptr> remove_all();
  /// The topic or partition of the record that next() returned is not known. next() skips that topic until
  /// retry_missing(), or until the record is removed.
  void set_missing(const waiting_record& record) { ready_.erase(record.turn); }
  void retry_missing();

 private:
  struct of_topic {
    std::set<std::uint64_t> turns;  // never none
    /// The number of records by their sender and the partition that they name.
    std::map<std::pair<sender_id, std::optional<std::int32_t>>, std::size_t> counts;
  };

  std::map<std::uint64_t, record_ptr> by_turn_;
  std::map<std::string, of_topic, std::less<>> topics_;
  std::set<std::uint64_t> ready_;                        // the first turns of topics that are not missing
  std::set<std::pair<steady_time, std::uint64_t>> due_;  // `until` and turn of the first of each topic
  std::size_t bytes_ = 0;
};

}  // namespace kafka::client
