// SPDX-License-Identifier: Apache-2.0
#include "guarantees/consuming/journal.hpp"

#include <algorithm>
#include <functional>
#include <stdexcept>

#include "guarantees/cell.hpp"
#include "guarantees/promises.hpp"
#include "guarantees/workers.hpp"

namespace kafka::test {
namespace {

/// A log is truncated only between batches.
constexpr std::ptrdiff_t batch_records_max = 10;
/// docs/failures.md: a commit by name that arrives this soon may put an old offset into a recreated topic.
constexpr millis commit_race_max = 1s;

/// Empty if the request has topic ids instead of names.
std::map<topic_partition, std::int64_t> offsets_by_name(const fake_request& commit) {
  std::map<topic_partition, std::int64_t> out;
  std::istringstream json(commit.body_json());
  topic_partition partition;
  for (std::string word; std::getline(json, word, '"');) {
    if (word == "name") std::getline(json.ignore(2), partition.topic, '"');
    if (word == "partitionIndex") json.ignore() >> partition.partition;
    if (word == "committedOffset" && !partition.topic.empty()) json.ignore() >> out[partition];
  }
  return out;
}

}  // namespace

journal::journal(fake_cluster& cluster, bool is_parallel, bool letters_are_outputs, fake_topic_options topics)
    : is_parallel_(is_parallel), letters_are_outputs_(letters_are_outputs), topic_options_(std::move(topics)) {
  move_to(cluster);
}

void journal::move_to(fake_cluster& cluster) {
  std::map<topic_partition, std::vector<fake_record>> copies;
  std::unique_lock lock(mutex_);
  for (const auto& [partition, log] : logs_) copies.try_emplace(partition);
  lock.unlock();
  for (auto& [partition, records] : copies) records = cluster.records(partition.topic, partition.partition);
  lock.lock();
  for (auto& [partition, log] : logs_) renumber(log, copies[partition]);
  cluster_ = &cluster;
  lock.unlock();
  for (const api_key key : {api_key::offset_commit, api_key::txn_offset_commit}) {
    cluster.control(key, [this](fake_request& request) {
      check_commits();
      note_old_offsets(request);
      return request.pass();
    });
  }
  cluster.control(api_key::offset_fetch, [this](fake_request& request) {
    note_lookup(request);
    return request.pass();
  });
}

void journal::note_lookup(const fake_request& lookup) {
  // A topic whose commit is still open is looked up after the others. A request with topic ids counts for all.
  const std::string json = lookup.body_json();
  const auto is_left_out = [&](const topic_partition& one) {
    return json.find(R"("name":)") != std::string::npos && json.find('"' + one.topic + '"') == std::string::npos;
  };
  std::unique_lock lock(mutex_);
  std::set<topic_partition> partitions = awaiting_lookup_;
  std::erase_if(partitions, is_left_out);
  std::erase_if(awaiting_lookup_, std::not_fn(is_left_out));
  lock.unlock();
  for (const topic_partition& partition : partitions) take_over(partition);
}

void journal::note_old_offsets(const fake_request& commit) {
  const std::lock_guard lock(mutex_);
  if (deleted_topics_.empty()) return;
  for (const auto& [partition, offset] : offsets_by_name(commit)) {
    const auto found = logs_.find(partition);
    if (found == logs_.end() || std::ranges::count(deleted_topics_, partition.topic) == 0) continue;
    partition_log& log = found->second;
    // A transaction has the offsets of all records that the application had in hand.
    const bool is_transactional = commit.key() == api_key::txn_offset_commit;
    const bool has_old_record = is_transactional && std::exchange(log.after_old_record, {}) == offset;
    const auto since = is_transactional ? log.old_record_at : log.created_at;
    const bool is_late = std::chrono::steady_clock::now() > since + commit_race_max;
    if ((is_late && !has_old_record) || std::cmp_less_equal(offset, log.progress)) continue;
    note(text("a commit by name has the old offset ", offset, " for ", partition));
    log.old_offsets.insert(offset);
  }
}

void journal::take_over(const topic_partition& partition) {
  const std::int64_t offset = committed(partition).value_or(-1);
  const std::lock_guard lock(mutex_);
  const auto found = logs_.find(partition);
  if (found == logs_.end()) return;
  partition_log& log = found->second;
  log.taken_over_at = offset;
  if (!log.old_offsets.contains(offset)) return;
  log.skipped_until = offset;
  for (std::size_t at = 0; at < log.entries.size() && std::cmp_less(at, offset); ++at)
    log.entries[at].is_excused = true;
  advance(log);
}

void journal::assign(const topic_partition& partition) {
  take_over(partition);
  const std::lock_guard lock(mutex_);
  awaiting_lookup_.insert(partition);
}

void journal::renumber(partition_log& log, const std::vector<fake_record>& copies) {
  if (copies.size() == log.entries.size() && (copies.empty() || copies.front().offset == 0)) return;
  partition_log copied;
  auto original = log.entries.begin();
  for (const fake_record& copy : copies) {
    original = std::ranges::find(original, log.entries.end(), *copy.value, &entry::value);
    copied.entries.resize(static_cast<std::size_t>(copy.offset), {.value = {}, .is_excused = true});
    copied.entries.push_back(*original);
  }
  copied.is_replaced = true;
  advance(copied);
  log = std::move(copied);
}

void journal::grow(const std::string& topic, std::int32_t partitions) {
  note(text(topic, " gets ", partitions, " partitions"));
  if (cluster().topic_id(topic)) {
    cluster().add_partitions(topic, partitions);
  } else {
    {  // note_old_offsets must see a commit that arrives right after the creation
      const std::lock_guard lock(mutex_);
      for (std::int32_t index = 0; index < partitions; ++index) logs_.try_emplace({topic, index});
    }
    cluster().create_topic(topic, partitions, topic_options_);
  }
  const std::lock_guard lock(mutex_);
  for (std::int32_t index = 0; index < partitions; ++index)
    logs_[{topic, index}].is_replaced |= std::ranges::count(deleted_topics_, topic) > 0;
}

void journal::delete_topic(const std::string& topic) {
  note(text(topic, " is deleted"));
  {
    const std::lock_guard lock(mutex_);
    std::erase_if(logs_, [&](const auto& one) { return one.first.topic == topic; });
    deleted_topics_.push_back(topic);
  }
  cluster().delete_topic(topic);
}

journal::entry& journal::add_entry(const topic_partition& partition) {
  partition_log& log = logs_.at(partition);
  std::vector<entry>& entries = log.entries;
  entries.push_back({partition.topic + '-' + std::to_string(partition.partition) + '@' +
                         std::to_string(entries.size()) + '#' + std::to_string(++appended_),
                     std::to_string(entries.size() % key_count)});
  entries.back().is_excused = std::ssize(entries) <= log.skipped_until;
  advance(log);
  return entries.back();
}

void journal::write(const topic_partition& partition, const std::vector<fake_record>& records) const {
  for (auto first = records.begin(); first != records.end();) {
    const auto last = std::ranges::next(first, batch_records_max, records.end());
    std::vector<fake_record> batch(first, last);
    if (first == records.begin() && topic_options_.configs.at("compression.type") == input_codec)
      batch.front().headers = {{"padding", input_padding()}};
    cluster().append(partition.topic, partition.partition, batch);
    first = last;
  }
}

void journal::append(const topic_partition& partition, int count, timestamp_ms time) {
  std::vector<fake_record> records;
  for (const std::lock_guard lock(mutex_); count > 0; --count) {
    const entry& added = add_entry(partition);
    records.push_back({.timestamp = time, .key = added.key, .value = added.value});
  }
  write(partition, records);
}

void journal::append_aborted(const std::vector<topic_partition>& partitions, int count, producer& writer) {
  writer.begin();
  for (const topic_partition& partition : partitions) {
    for (int number = 1; number <= count; ++number) {
      std::unique_lock lock(mutex_);
      entry& added = add_entry(partition);
      added.is_excused = added.is_aborted = true;
      const std::string value = added.value;
      advance(logs_.at(partition));
      lock.unlock();
      if (number < count)
        writer.send({.topic = partition.topic, .value = value, .partition = partition.partition}, detached);
    }
  }
  if (const error failure = writer.flush()) throw failure;
  writer.abort();
  for (const topic_partition& partition : partitions) {
    while (cluster().end_offset(partition.topic, partition.partition) < end_of(partition)) pass(5ms);
  }
}

void journal::append_compacted(const topic_partition& partition, std::string_view layout) {
  // Compaction neither changes the newest batch nor looks at its keys. The record before it replaces the removed ones.
  const std::size_t replacement = layout.size() - 2;
  std::vector<fake_record> records;
  for (const std::lock_guard lock(mutex_); const char kind : layout) {
    entry& added = add_entry(partition);
    added.is_excused = kind == '-';
    added.key = std::to_string(added.is_excused ? replacement : records.size());
    records.push_back({.key = added.key, .value = added.value});
  }
  write(partition, {records.begin(), records.end() - 1});
  write(partition, {records.back()});
  cluster().compact(partition.topic, partition.partition);
  if (std::ssize(cluster().records(partition.topic, partition.partition)) + std::ranges::count(layout, '-') !=
      std::ssize(layout))
    throw std::logic_error("compaction has not left the intended gaps");
}

void journal::append_to_all(int count) {
  for (const topic_partition& partition : expected_partitions()) append(partition, count);
}

void journal::truncate(const topic_partition& partition, std::int32_t node, std::int64_t end) {
  note(text(partition, " is truncated to ", end));
  {
    const std::lock_guard lock(mutex_);
    partition_log& log = logs_.at(partition);
    log.entries.resize(static_cast<std::size_t>(end));
    log.progress = std::min(log.progress, log.entries.size());
    log.highest_processed.clear();
    log.is_replaced = log.is_truncated = true;
  }
  cluster().elect_uncleanly(partition.topic, partition.partition, node, end);
}

std::vector<topic_partition> journal::partitions_of(const std::vector<std::string>& topics) const {
  const std::lock_guard lock(mutex_);
  std::vector<topic_partition> out;
  for (const auto& [partition, log] : logs_) {
    if (std::ranges::count(topics, partition.topic) > 0) out.push_back(partition);
  }
  return out;
}

std::vector<topic_partition> journal::expected_partitions() const {
  std::unique_lock lock(mutex_);
  const std::vector<std::string> topics = expected_topics_;
  lock.unlock();
  return partitions_of(topics);
}

std::int64_t journal::end_of(const topic_partition& partition) const {
  const std::lock_guard lock(mutex_);
  return std::ssize(logs_.at(partition).entries);
}

void journal::expect_topics(std::vector<std::string> topics) {
  const std::lock_guard lock(mutex_);
  expected_topics_ = std::move(topics);
}

void journal::excuse_before(const topic_partition& partition, std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  partition_log& log = logs_.at(partition);
  for (std::size_t at = 0; std::cmp_less(at, offset); ++at) log.entries[at].is_excused = true;
  advance(log);
}

void journal::declare_past() {
  const std::lock_guard lock(mutex_);
  for (auto& [partition, log] : logs_) {
    for (entry& one : log.entries) one.is_excused = one.is_past = true;
    advance(log);
  }
}

void journal::require_from(const topic_partition& partition, std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  partition_log& log = logs_.at(partition);
  log.progress = static_cast<std::size_t>(offset);
  for (std::size_t at = log.progress; at < log.entries.size(); ++at)
    log.entries[at].is_excused = log.entries[at].is_past = false;
}

void journal::allow_repeats(std::size_t count) {
  const std::lock_guard lock(mutex_);
  repeats_max_ += std::min(count, SIZE_MAX - repeats_max_);
}

void journal::allow_rewinds() {
  const std::lock_guard lock(mutex_);
  allows_rewinds_ = true;
}

void journal::allow_fetches_by_name() {
  const std::lock_guard lock(mutex_);
  allows_fetches_by_name_ = true;
}

bool journal::may_be_read_twice(std::string_view value) const {
  return allows_fetches_by_name_ && std::ranges::count(deleted_topics_, value.substr(0, value.find('-'))) > 0;
}

void journal::advance(partition_log& log) {
  while (log.progress < log.entries.size() &&
         (log.entries[log.progress].times_processed > 0 || log.entries[log.progress].is_excused))
    ++log.progress;
}

void journal::begin(const topic_partition& partition, std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  if (const auto found = logs_.find(partition); found != logs_.end()) found->second.begun.push_back(offset);
}

void journal::finish(const topic_partition& partition, std::int64_t offset, std::string_view value) {
  note_letters();
  const fake_cluster* const asked = cluster_;
  const std::int64_t committed_now = committed(partition).value_or(-1);
  const std::lock_guard lock(mutex_);
  const auto found = logs_.find(partition);
  if (found == logs_.end()) return;
  partition_log& log = found->second;
  if (offset >= std::ssize(log.entries) || log.entries[static_cast<std::size_t>(offset)].value != value) {
    // It was fetched before its deletion, or before a failover.
    log.after_old_record = offset + 1;
    for (auto& [other, its_log] : logs_) {
      if (other.topic == partition.topic) its_log.old_record_at = std::chrono::steady_clock::now();
    }
    const auto copy = std::ranges::find(log.entries, value, &entry::value);
    if (copy == log.entries.end() || !log.is_replaced) return;
    offset = copy - log.entries.begin();
  }

  const auto at = static_cast<std::size_t>(offset);
  entry& record = log.entries[at];
  if (record.is_aborted) broken(guarantee::all_or_nothing, text(value, " belongs to an aborted transaction"));
  if (record.is_past) broken(guarantee::latest_skips_the_past, text(value, " was written before the first start"));
  if (++record.times_processed > 1) {
    if (record.times_processed == 2 && may_be_read_twice(value)) return;
    if (++repeats_ > repeats_max_) broken(guarantee::no_needless_repeats, text(value, " is processed again"));
    return;
  }
  if (committed_now > offset && asked == cluster_ && !log.old_offsets.contains(committed_now) && !record.is_excused &&
      !log.is_truncated) {
    broken(guarantee::commits_follow_processing, text(committed_now, " is committed while ", value, " is processed"));
    // That commit has let the next owner overtake this record, which is no further fault.
    if (offset < log.taken_over_at) return advance(log);
  }
  if (offset < log.reported_end && !record.is_excused && !log.is_replaced)
    broken(guarantee::the_end_comes_last, text(value, " is processed after the end ", log.reported_end));
  check_order(log, at);
  advance(log);
}

void journal::check_order(partition_log& log, std::size_t at) const {
  const entry& record = log.entries[at];
  std::size_t& highest = log.highest_processed[is_parallel_ ? record.key : ""];
  if (at < highest && !record.is_excused && !may_be_read_twice(record.value))
    broken(guarantee::processed_in_order, text(record.value, " is processed after offset ", highest));
  highest = std::max(highest, at);
}

void journal::reach_end(const topic_partition& partition, std::int64_t end) {
  const std::lock_guard lock(mutex_);
  if (const auto found = logs_.find(partition); found != logs_.end()) found->second.reported_end = end;
}

std::int64_t journal::progress_of(const topic_partition& partition) const {
  const std::lock_guard lock(mutex_);
  return static_cast<std::int64_t>(logs_.at(partition).progress);
}

std::vector<std::int64_t> journal::begun(const topic_partition& partition) const {
  const std::lock_guard lock(mutex_);
  return logs_.at(partition).begun;
}

int journal::times_processed(const topic_partition& partition, std::int64_t offset) const {
  const std::lock_guard lock(mutex_);
  return logs_.at(partition).entries.at(static_cast<std::size_t>(offset)).times_processed;
}

std::optional<std::int64_t> journal::committed(const topic_partition& partition) const {
  try {
    return cluster().committed_offset(group_name, partition.topic, partition.partition);
  } catch (const std::invalid_argument&) {
    return {};  // the topic has just been deleted
  }
}

std::string journal::unprocessed() const {
  for (const topic_partition& partition : expected_partitions()) {
    if (const std::int64_t next = progress_of(partition); next < end_of(partition))
      return text(partition, " is processed up to ", next, " of ", end_of(partition));
  }
  return {};
}

std::string journal::uncommitted() const {
  for (const topic_partition& partition : expected_partitions()) {
    const std::int64_t offset = committed(partition).value_or(-1);
    const std::lock_guard lock(mutex_);
    const std::int64_t skipped_until = logs_.at(partition).skipped_until;
    if (offset > 0 && offset == skipped_until) continue;
    const std::vector<entry>& entries = logs_.at(partition).entries;
    // Nothing waits for the records below an old offset, so the application may stop in the middle of them.
    const auto needs_no_commit = [&](const entry& one) {
      return one.is_aborted || (one.times_processed == 0 && &one - entries.data() < skipped_until);
    };
    if (offset < 0 || offset > std::ssize(entries) ||
        !std::ranges::all_of(entries.begin() + offset, entries.end(), needs_no_commit))
      return text(partition, " is committed up to ", offset, " of ", entries.size());
  }
  return {};
}

std::string journal::unreported_end() const {
  for (const topic_partition& partition : expected_partitions()) {
    const std::lock_guard lock(mutex_);
    if (const partition_log& log = logs_.at(partition); log.reported_end != std::ssize(log.entries))
      return text(partition, " ends at ", log.entries.size(), ", but the last reported end is ", log.reported_end);
  }
  return {};
}

void journal::check_commits() {
  note_letters();
  for (const topic_partition& partition : expected_partitions()) {
    const std::optional<std::int64_t> offset = committed(partition);
    const std::lock_guard lock(mutex_);
    const auto found = logs_.find(partition);
    if (!offset || found == logs_.end() || found->second.is_truncated) continue;
    partition_log& log = found->second;
    if (log.old_offsets.contains(*offset)) continue;
    if (std::cmp_greater(*offset, log.progress)) {
      broken(guarantee::commits_follow_processing,
             text(partition, " is committed up to ", *offset, ", but ", log.progress, " is unprocessed"));
    }
    if (*offset < log.committed && !allows_rewinds_)
      broken(guarantee::commits_stay, text(partition, " goes back from ", log.committed, " to ", *offset));
    log.committed = *offset;
  }
}

void journal::check_outputs(const std::vector<std::string>& outputs) const {
  std::map<std::string_view, int> counts;
  const std::vector<topic_partition> partitions = expected_partitions();
  const std::lock_guard lock(mutex_);
  for (const std::string& value : outputs) {
    if (++counts[value] > (may_be_read_twice(value) ? 2 : 1) && !allows_rewinds_)
      return broken(guarantee::exactly_once, text(value, " has two outputs"));
  }
  for (const topic_partition& partition : partitions) {
    for (const entry& one : logs_.at(partition).entries) {
      if (!one.is_excused && !counts.contains(one.value))
        return broken(guarantee::exactly_once, text(one.value, " has no output"));
    }
  }
}

}  // namespace kafka::test
