// SPDX-License-Identifier: Apache-2.0
// The records whose handlers fail, and their dead letters.
#include <algorithm>
#include <utility>

#include "guarantees/cell.hpp"
#include "guarantees/consuming/journal.hpp"
#include "guarantees/consuming/way.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {

void journal::expect_letters() {
  cluster().create_topic(letter_topic);
  has_letters_ = true;
}

void journal::append_planned(const topic_partition& partition, std::string_view plan) {
  std::vector<fake_record> records;
  for (const std::lock_guard lock(mutex_); const char fate : plan) {
    entry& added = add_entry(partition);
    added.key = fate == 'o' || fate == 'F' || fate == 'P' ? added.value : busy_key;
    added.fate = fate == 'F' ? 'f' : fate == 'P' ? 'p' : fate;
    records.push_back({.key = added.key, .value = added.value});
  }
  write(partition, records);
}

void journal::attempt(const topic_partition& partition, std::int64_t offset, std::string_view value) {
  const std::lock_guard lock(mutex_);
  const auto found = logs_.find(partition);
  if (found == logs_.end() || offset >= std::ssize(found->second.entries)) return;
  entry& one = found->second.entries[static_cast<std::size_t>(offset)];
  const int planned = one.fate == 'f' ? attempts_max - 1 : one.fate == 'w' ? attempts_max + 1 : 0;
  if (one.value != value || (!one.is_hopeless() && one.failures >= planned)) return;
  note(text(value, " fails, for time number ", ++one.failures));
  if (one.fate == 'w') throw error(broker_errc::not_enough_replicas);
  if (one.fate == 'm') throw error(client_errc::malformed_record);
  throw bad_record();
}

int journal::failures_of(const topic_partition& partition, std::int64_t offset) const {
  const std::lock_guard lock(mutex_);
  return logs_.at(partition).entries.at(static_cast<std::size_t>(offset)).failures;
}

void journal::note_letters() {
  if (!has_letters_) return;
  const std::vector<fake_record> letters = cluster().records(letter_topic, 0);
  const std::lock_guard lock(mutex_);
  for (; letters_noted_ < letters.size(); ++letters_noted_) {
    const std::string& value = *letters[letters_noted_].value;
    for (auto& [partition, log] : logs_) {
      const auto found = std::ranges::find(log.entries, value, &entry::value);
      if (found == log.entries.end()) continue;
      if (!found->is_hopeless() || found->failures < (found->fate == 'p' ? attempts_max : 1))
        broken(guarantee::letters_are_the_last_resort, text(value, " has one after ", found->failures, " failures"));
      if (++found->times_processed > 1) {
        if (++repeats_ > repeats_max_) broken(guarantee::no_needless_repeats, text(value, " has another letter"));
      } else if (!letters_are_outputs_) {
        check_order(log, static_cast<std::size_t>(found - log.entries.begin()));
      }
      advance(log);
    }
  }
}

}  // namespace kafka::test
