// SPDX-License-Identifier: Apache-2.0
#include "guarantees/sending/ledger.hpp"

#include <algorithm>
#include <set>

#include <kafka/consumer.hpp>

#include "guarantees/promises.hpp"

namespace kafka::test {

std::vector<message> ledger::make(int thread, std::size_t count, std::size_t size) {
  const std::lock_guard lock(mutex_);
  std::vector<message> out;
  out.reserve(count);
  for (std::size_t number = 0; number < count; ++number) {
    const std::size_t id = entries_.size();
    entries_.push_back({std::to_string(id) + std::string(size, ' '), thread});
    out.push_back({.topic = topic,
                   .value = entries_.back().value,
                   .partition = static_cast<std::int32_t>(number % partitions),
                   .opaque = id});
  }
  return out;
}

void ledger::report(std::uint64_t id, const delivery_result& result) {
  note(result ? text("record ", id, " is written") : text("record ", id, " fails: ", result.error()));
  const std::lock_guard lock(mutex_);
  if (std::exchange(entries_.at(id).outcome, result))
    broken(guarantee::one_true_outcome, text("record ", id, " has a second outcome"));
}

void ledger::flushed(std::span<const message> records, const error& result) {
  note(text("the flush after record ", records.back().opaque, " returns ", result ? result.message() : "no error"));
  const std::lock_guard lock(mutex_);
  for (const message& record : records) {
    entry& one = entries_[record.opaque];
    if (one.outcome || result) continue;
    one.is_flushed = true;
    if (outcomes_ == told_by::callback)
      broken(guarantee::flush_tells, text("flush returns before the outcome of record ", record.opaque));
  }
}

void ledger::disregard_flush(std::span<const message> records) {
  const std::lock_guard lock(mutex_);
  for (const message& record : records) entries_[record.opaque].is_flushed = false;
}

void ledger::ended(std::span<const message> records, const error& commit_result) {
  note(text("the commit after record ", records.back().opaque, " returns ",
            commit_result ? commit_result.message() : "no error"));
  const std::lock_guard lock(mutex_);
  has_transactions_ = true;
  if (commit_result.severity() == error_class::fatal && commit_result.outcome() == write_outcome::unknown) return;
  for (const message& record : records) entries_[record.opaque].is_committed = !commit_result;
}

bool ledger::has_failure(std::span<const message> records) {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(records, [this](const message& record) {
    const std::optional<delivery_result>& outcome = entries_[record.opaque].outcome;
    return outcome && !*outcome;
  });
}

void ledger::delete_topic() {
  read_log();
  cluster_->delete_topic(topic);
  const std::lock_guard lock(mutex_);
  for (entry& one : entries_) one.is_deleted |= one.place.has_value();
}

void ledger::allow_late_copies() {
  const std::lock_guard lock(mutex_);
  allows_late_copies_ = true;
}

void ledger::leave_cluster() {
  read_log();
  const std::lock_guard lock(mutex_);
  for (entry& one : entries_) {
    if (one.place) one.former_place = std::exchange(one.place, std::nullopt);
    one.is_deleted = one.is_committed.has_value();  // an open transaction can be committed only in the next cluster
  }
}

void ledger::read_log() {
  for (std::int32_t partition = 0; partition < partitions; ++partition) {
    const std::vector<fake_record> log = cluster_->records(topic, partition);
    const std::lock_guard lock(mutex_);
    std::map<int, std::size_t> last_of_thread;
    for (const fake_record& record : log) {
      const std::size_t id = std::stoul(*record.value);
      entry& one = entries_.at(id);
      if (allows_late_copies_ && one.is_deleted && one.place) continue;
      if (std::exchange(one.place, delivery{partition, record.offset}))
        broken(guarantee::written_once_and_in_order, text("record ", id, " is written twice"));
      if (const std::size_t last = std::exchange(last_of_thread[one.thread], id); last > id)
        broken(guarantee::written_once_and_in_order, text("record ", id, " is written after ", last));
    }
  }
}

void ledger::check(bool may_fail, const connection_config& connection) {
  read_log();
  if (has_transactions_) check_transactions(connection);
  const std::lock_guard lock(mutex_);
  for (std::size_t id = 0; id < entries_.size(); ++id) {
    entry& one = entries_[id];
    if (!one.place) one.place = one.former_place;
    if (!one.place && !may_fail) broken(guarantee::written_once_and_in_order, text("record ", id, " is not written"));
    if (!one.place && one.is_flushed)
      broken(guarantee::flush_tells, text("record ", id, " is not written, but its sender's flush has succeeded"));
    if (!one.outcome) {
      if (outcomes_ == told_by::callback) broken(guarantee::one_true_outcome, text("record ", id, " has no outcome"));
    } else if (*one.outcome) {
      const delivery& said = one.outcome->delivery();
      if (!one.place || one.place->partition != said.partition || one.place->offset != said.offset)
        broken(guarantee::one_true_outcome, text("record ", id, " is not at its reported offset ", said.offset));
    } else if (one.place && one.outcome->error().outcome() == write_outcome::not_written) {
      broken(guarantee::one_true_outcome, text("record ", id, " is written despite ", one.outcome->error()));
    }
  }
}

void ledger::check_transactions(const connection_config& connection) {
  std::set<std::size_t> visible;
  consumer client(
      {.bootstrap_servers = cluster_->bootstrap_servers(), .connection = connection, .read_committed = true});
  for (std::int32_t partition = 0; partition < partitions; ++partition) {
    client.assign({{topic, partition, position::oldest()}});
    while (!client.is_at_end({topic, partition})) {
      for (const record_view& record : client.poll(100ms)) visible.insert(std::stoul(record.value().str()));
    }
  }
  const std::lock_guard lock(mutex_);
  for (std::size_t id = 0; id < entries_.size(); ++id) {
    const std::optional<bool> is_committed = entries_[id].is_committed;
    if (is_committed && !entries_[id].is_deleted && *is_committed != visible.contains(id)) {
      broken(guarantee::all_or_nothing,
             text("record ", id,
                  *is_committed ? " of a committed transaction is missing" : " of a failed transaction is visible"));
    }
  }
}

}  // namespace kafka::test
