// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "client/progress/processed_ranges.hpp"

namespace kafka::test {

/// Knows the logs of the group g, and what its members have handled of them. Keeps the first violation.
///
/// Handlers are taken to write each record into a table with one row per key. Records have numbers that rise in the
/// order in which they are written, so those that replace others after a truncation can be told apart.
class parallel_judge {
 public:
  /// Appends a record to the partition. Returns its number.
  std::uint64_t written(const topic_partition& where, const std::string& key, std::int32_t leader_epoch) {
    log& of = logs_[where];
    const std::size_t row = of.rows.try_emplace(key, of.rows.size()).first->second;
    of.table.resize(of.rows.size());
    of.records.push_back({++last_number_, row, leader_epoch});
    return last_number_;
  }
  void truncated(const topic_partition& where, std::int64_t end) {
    log& of = logs_[where];
    of.records.resize(static_cast<std::size_t>(end));
    of.checked = std::min(of.checked, end);
  }
  void handled(const topic_partition& where, std::int64_t offset, std::uint64_t number) {
    log& of = logs_[where];
    if (offset >= of.end() || of.at(offset).number != number) return;  // it is no longer in the log
    record& one = of.at(offset);
    for (std::int64_t earlier = offset - 1; earlier >= 0; --earlier) {
      if (of.at(earlier).key != one.key) continue;
      if (of.at(earlier).times > 0) break;
      return blame(at(where, offset) + " is handled before " + std::to_string(earlier) + ", which has its key");
    }
    if (one.times++ > 0) ++repeated_;
    of.table[one.key] = number;
  }
  /// The next owner of the partition starts at `start`: at the committed offset, or where its leader epoch shows that
  /// the log was truncated. It skips what the text says.
  void committed(const topic_partition& where, std::int64_t offset, std::int64_t start, const std::string& text,
                 const uuid& topic) {
    log& of = logs_[where];
    if (start > of.end()) return blame(at(where, start) + " is committed, which is after the end of the log");
    for (; of.checked < start; ++of.checked) {
      check_skipped(where, of.checked, "the committed offset " + std::to_string(offset));
    }
    if (text.empty() || text == of.checked_text) return;
    of.checked_text = text;
    const auto beyond = client::read_handled(text, {"g", topic, where.partition, offset});
    if (!beyond) return blame(at(where, offset) + " has a text that cannot be read");
    std::map<std::size_t, std::int64_t> delivered;
    for (std::int64_t each = offset; each < std::min(beyond->end(), of.end()); ++each) {
      const record& one = of.at(each);
      if (!beyond->covers(each, one.leader_epoch)) {
        delivered.try_emplace(one.key, each);
      } else if (const auto earlier = delivered.find(one.key); earlier != delivered.end()) {
        return blame(at(where, each) + " is skipped by the text, but not " + std::to_string(earlier->second) +
                     ", which has its key");
      } else {
        check_skipped(where, each, "the text");
      }
    }
  }
  void storms(const std::string& what) { blame(what); }

  /// How many records were never handled, or are newer than what the table has for their key.
  [[nodiscard]] std::size_t missing() const {
    std::size_t out = 0;
    for (const auto& [where, of] : logs_) {
      for (const record& one : of.records) out += one.times == 0 || of.table.at(one.key) < one.number ? 1U : 0U;
    }
    return out;
  }
  [[nodiscard]] std::size_t repeated() const noexcept { return repeated_; }
  [[nodiscard]] std::size_t all() const noexcept { return static_cast<std::size_t>(last_number_); }
  [[nodiscard]] const std::string& verdict() const noexcept { return verdict_; }

 private:
  struct record {
    std::uint64_t number = 0;
    /// The key's row in the table. Looking up its text in each check would take most of the simulation's time.
    std::size_t key = 0;
    std::int32_t leader_epoch = -1;
    int times = 0;
  };
  struct log {
    std::vector<record> records;
    std::map<std::string, std::size_t> rows;
    /// The number of the record that was handled last, by key.
    std::vector<std::uint64_t> table;
    std::int64_t checked = 0;
    std::string checked_text;

    [[nodiscard]] std::int64_t end() const { return static_cast<std::int64_t>(records.size()); }
    [[nodiscard]] record& at(std::int64_t offset) { return records.at(static_cast<std::size_t>(offset)); }
  };

  static std::string at(const topic_partition& where, std::int64_t offset) {
    return to_string(where) + " at " + std::to_string(offset);
  }
  void check_skipped(const topic_partition& where, std::int64_t offset, const std::string& by) {
    log& of = logs_[where];
    const record& one = of.at(offset);
    if (one.times == 0) return blame(at(where, offset) + " is skipped by " + by);
    if (of.table.at(one.key) < one.number) blame(at(where, offset) + " leaves an older value, because of " + by);
  }
  void blame(const std::string& what) {
    if (verdict_.empty()) verdict_ = what;
  }

  std::map<topic_partition, log> logs_;
  std::uint64_t last_number_ = 0;
  std::size_t repeated_ = 0;
  std::string verdict_;
};

}  // namespace kafka::test
