// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/serde_core.hpp>

#include "registry/lookup.hpp"

namespace kafka::registry {

/// How to read the data of one schema id, or else how to write.
struct serde_plan {
  schema_id id = {};
  kafka::client::serde_format::reader read = {};
  kafka::client::serde_format::writer write = {};
};
using plan_ptr = std::shared_ptr<const serde_plan>;

/// What the blocking and the asynchronous serdes share: subjects, the check of rules, and the plans. It does no IO, and
/// remembers no failure. Thread-safe. `failure` must be clear before a call.
class serde_state {
 public:
  /// Makes a call of the registry. Returns null after a failure.
  using asker = std::function<schema_ptr(call wanted, error& failure)>;

  serde_state(const serde_config& settings, kafka::client::serde_format of);

  /// Null until `prepare` has made it. Takes no lock.
  [[nodiscard]] const serde_plan* writer() const noexcept { return writer_.load(std::memory_order_acquire); }
  /// Reads a key or value. If its schema has no plan yet, returns the id instead.
  [[nodiscard]] std::optional<schema_id> read(bytes_view data, const std::optional<bytes_view>& header, void* to,
                                              error& failure) const;
  /// Makes the plan for reading this id, or else for writing. Given the same answers, it makes the same calls.
  [[nodiscard]] plan_ptr prepare(const std::optional<schema_id>& id, const asker& ask, error& failure);

  [[nodiscard]] bytes_view data_of(const record_view& record) const noexcept {
    return settings_.is_key ? record.key() : record.value();
  }
  [[nodiscard]] std::optional<bytes_view> header_of(const record_view& record) const {
    if (record.headers().empty()) return std::nullopt;
    return record.headers().find(settings_.is_key ? key_schema_header : value_schema_header);
  }
  /// Adds a record's partition and offset to an error.
  [[nodiscard]] static error at_record(const error& failure, const topic_partition& where, std::int64_t offset);

  const kafka::client::serde_format format;

 private:
  static constexpr std::size_t slots = 512;

  [[nodiscard]] std::size_t slot_of(const schema_id& id) const noexcept;
  [[nodiscard]] plan_ptr prepare_reader(const schema_id& id, const asker& ask, error& failure);
  [[nodiscard]] plan_ptr prepare_writer(const asker& ask, error& failure);
  [[nodiscard]] schema_ptr find_own_schema(const asker& ask, error& failure) const;
  [[nodiscard]] error cannot_run(const schema_rule& rule, const schema_id& id) const;

  const serde_config settings_;
  const std::string subject_;

  /// The plans for the first ids, in a hash table that is read without a lock. Nothing is ever removed from it.
  std::array<std::atomic<const serde_plan*>, slots> readers_{};
  std::atomic<const serde_plan*> writer_{nullptr};

  /// Guards what follows, and changes of the two above. It is held neither during calls nor while the format runs.
  mutable std::mutex mutex_;
  /// Owns what the two above point to.
  std::vector<plan_ptr> lasting_;
  /// The plans for ids that came after the table was half full.
  std::map<schema_id, plan_ptr> later_;
};

}  // namespace kafka::registry
