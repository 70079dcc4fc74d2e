// SPDX-License-Identifier: Apache-2.0
#include "random/producing/sent_records.hpp"

#include <algorithm>
#include <map>

#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {

message sent_record::as_message() const {
  return {
      .topic = topic, .key = key, .value = value, .partition = partition, .opaque = static_cast<std::uint64_t>(number)};
}

std::string sent_record::name() const {
  constexpr const char* ways[] = {"send and wait",  "send with callback", "send detached",
                                  "send in a span", "try_send",           "try_send without callback",
                                  "enqueue",        "enqueue detached",   "async_send"};
  return joined({"record ", number, " (", ways[static_cast<int>(how)], ", ", value.size(), " bytes to ", topic, ")"});
}

bool sent_record::is_queued() const {
  return how == way::enqueue || how == way::enqueue_detached || how == way::async_send;
}

bool sent_record::is_detached() const {
  return how == way::send_detached || how == way::send_span || how == way::try_send_detached ||
         how == way::enqueue_detached;
}

void sent_records::judge_hook(const sent_record& record) const {
  if (record.has_returned && !record.is_refused && record.hook_calls == 0) broken("no-hook", {record.name()});
  if (record.has_observer && !record.observed) broken("open-span", {record.name()});
  // A cancelled operation ends at once, although its record may still be delivered.
  if (!record.observed || !record.outcome || record.is_cancelled) return;
  const delivery_result &seen = *record.observed, &told = *record.outcome;
  if (seen.error().code() != told.error().code() || (told && (seen.delivery().partition != told.delivery().partition ||
                                                              seen.delivery().offset != told.delivery().offset)))
    broken("false-outcome", {"the observer of ", record.name(), " received another outcome: ", seen.error()});
}

sent_record& sent_records::add(sent_record made) {
  const std::lock_guard lock(mutex_);
  made.number = static_cast<int>(records_.size());
  made.value.insert(0, std::to_string(made.number));
  made.called = now();
  made.call = {};
  note({made.thread == from_callback ? "a callback" : joined({"thread ", made.thread}), ": ", made.name()});
  return records_.emplace_back(std::move(made));
}

void sent_records::returned(sent_record& record, bool is_accepted, const error& refusal) {
  const std::lock_guard lock(mutex_);
  record.call.end();
  record.has_returned = true;
  record.may_follow_close = !closes_.empty();
  record.is_refused = !is_accepted || refusal;
  if (record.is_refused) note({"record ", record.number, " is not accepted: ", refusal ? refusal.what() : "false"});
  if (refusal) judge_failure(record, refusal);
  millis limit = 0ms;
  if (record.how == way::send_and_wait) limit = config_.max_block + config_.delivery_timeout;
  if (record.how == way::send_with_callback || record.how == way::send_detached) limit = config_.max_block;
  if (record.thread == from_callback) limit = 0ms;
  if (record.how != way::send_span && is_past_limit(record.called, limit))
    broken("late-return", {"the call for ", record.name(), " took ", now() - record.called, ", not ", limit});
}

void sent_records::returned_in_doubt(sent_record& record) {
  const std::lock_guard lock(mutex_);
  record.call.end();
}

void sent_records::cancel(sent_record& record) {
  const std::lock_guard lock(mutex_);
  note({"record ", record.number, " is cancelled"});
  record.is_cancelled = true;
}

void sent_records::settle(sent_record& record, const delivery_result& result) {
  const std::lock_guard lock(mutex_);
  if (record.outcome) broken("second-outcome", {record.name(), ": ", result.error()});
  if (record.has_observer && !record.observed && !record.is_detached() && !record.is_cancelled)
    broken("late-observer", {record.name(), " has its outcome before its observer: ", result.error()});
  record.outcome = result;
  record.decided = now();
  if (!result) {
    const bool is_unknown = result.error().outcome() == write_outcome::unknown;
    note({"record ", record.number, is_unknown ? " may be written: " : " is not written: ", result.error()});
    judge_failure(record, result.error());
  }
  if (is_past_limit(record.due, 0ms))
    broken("missed-record", {record.name(), " has outlived a purge or its transaction by ", now() - record.due});
  if (result && std::ranges::any_of(closes_, [&](const call_span& close) { return close.precedes(record.call); }))
    broken("sent-after-close", {record.name()});
  // The records of a batch fail together, when the time of the newest one is over.
  const millis limit = config_.max_block + config_.linger + config_.delivery_timeout;
  if (record.how != way::send_span && is_past_limit(record.called, limit))
    broken("late-outcome", {record.name(), " has its outcome after ", now() - record.called});
}

bool sent_records::expects_outcome(const sent_record& record) const {
  if (record.is_refused || !record.has_returned) return false;
  // If a queued record never gets into a batch, the flush reports it.
  return !record.is_detached() || (by_batch_ && !record.is_queued());
}

void sent_records::judge_failure(const sent_record& record, const error& failure) const {
  if (failure == client_errc::authentication_failed)
    return broken("false-verdict", {record.name(), " fails on a cluster without logins: ", failure});
  if (record.is_cancelled) return;
  if (failure == client_errc::cancelled) return judge_discarded(record, failure);
  if (failure == client_errc::would_deadlock && record.thread != from_callback)
    return broken("false-verdict", {record.name(), " was not sent by a callback: ", failure});
  // In a transaction, one failure ends other records, too.
  if (is_transactional()) return;
  const millis age = now() - record.called + 2ms;
  const bool may_have_waited = record.is_queued() || record.is_refused || record.how == way::send_and_wait;
  if (failure == client_errc::timed_out) {
    if (age < (may_have_waited ? std::min(config_.max_block, config_.delivery_timeout) : config_.delivery_timeout))
      broken("early-timeout", {record.name(), " fails after ", age, ": ", failure});
    return;
  }
  if (age >= config_.delivery_timeout || record.is_refused || is_injected_rejection(failure)) return;
  if (failure == client_errc::closed && !closes_.empty()) return;
  if (failure == client_errc::handler_failed && record.has_partitioner_thrown) return;
  if (may_have_waited && (failure == client_errc::buffer_full || failure == client_errc::record_too_large)) return;
  if (may_have_waited && failure == broker_errc::unknown_topic_or_partition) return;
  // After a gap in the sequence numbers, a batch that may be written cannot be sent again.
  const auto has_failed_before = [&](const sent_record& other) {
    if (&other == &record) return false;
    if (other.outcome) return !*other.outcome;
    // Of a record without a callback, it is only known whether its time is over, and whether it can have been rejected
    // or purged.
    const bool is_unobserved =
        other.is_detached() && !other.is_refused && !expects_outcome(other) && other.topic == record.topic;
    const bool may_be_purged =
        std::ranges::any_of(discards_, [&](const call_span& call) { return !call.precedes(other.call); });
    return (is_unobserved && (has_rejection_ || may_be_purged)) || now() - other.called >= config_.delivery_timeout;
  };
  if (failure.outcome() == write_outcome::unknown && std::ranges::any_of(records_, has_failed_before)) return;
  if (failure == client_errc::connect_failed) {
    broken("unsent-retry", {record.name(), " is given up for a request that was never sent: ", failure});
  } else if (config_.retries == producer_config().retries) {
    broken("given-up", {record.name(), " fails after ", age, ": ", failure});
  }
}

void sent_records::judge_memory(const std::function<producer_metrics()>& metrics) {
  const millis settled = settled_time();
  const producer_metrics seen = metrics();
  const std::lock_guard lock(mutex_);
  if (seen.buffer_bytes_used > config_.buffer_memory)
    broken("memory", {"the buffer holds ", seen.buffer_bytes_used, " bytes of ", config_.buffer_memory});
  std::size_t open = 0, held_bytes = 0, largest = 0;
  for (const sent_record& record : records_) {
    const bool is_still_sent =
        record.is_cancelled && record.outcome && record.outcome->error().outcome() == write_outcome::unknown;
    // A snapshot counts a record twice if it moves into its batch meanwhile.
    const bool may_move = record.is_queued() && record.called + config_.max_block >= settled;
    if (!record.outcome || record.decided >= settled || is_still_sent) open += may_move ? 2 : 1;
    if (!expects_outcome(record) || record.outcome || record.called >= settled) continue;
    if (record.how == way::async_send) continue;  // any number may have started before an outage
    held_bytes += record.value.size();
    largest = std::max(largest, record.value.size());
  }
  if (seen.records_pending > open)
    broken("cancelled-copies", {seen.records_pending, " records are pending, but only ", open, " have no outcome"});
  // As much as the buffer holds may wait for it.
  if (config_.compression == compression::none && held_bytes > 2 * config_.buffer_memory + 2 * largest)
    broken("memory", {held_bytes, " bytes of records wait with a buffer_memory of ", config_.buffer_memory});
}

void sent_records::judge_outcomes() {
  const std::lock_guard lock(mutex_);
  for (const sent_record& record : records_) {
    if (expects_outcome(record) && !record.outcome) broken("no-outcome", {record.name()});
    if (record.is_refused && record.outcome) broken("second-outcome", {record.name(), " was not accepted"});
    if (record.must_fail && record.outcome && *record.outcome)
      broken("missed-record", {record.name(), " is delivered after a purge"});
    if (has_hook_) judge_hook(record);
  }
}

void sent_records::judge_log(const fake_cluster& cluster, const std::vector<topic_partition>& partitions) {
  const std::lock_guard lock(mutex_);
  const bool is_idempotent = config_.idempotence != idempotence::off;
  const auto takes_bug = [&](const fake_record& found) {
    const sent_record& record = records_.at(static_cast<std::size_t>(number_in(*found.value)));
    return is_idempotent && !is_transactional() && record.outcome && *record.outcome;
  };
  std::multimap<int, delivery> places;
  for (const topic_partition& one : partitions) {
    // By thread, the last acknowledged record, and the last one that was queued.
    std::map<int, int> last, last_queued;
    for (const fake_record& found : with_injection(cluster.records(one.topic, one.partition), takes_bug)) {
      const sent_record& record = records_.at(static_cast<std::size_t>(number_in(*found.value)));
      places.emplace(record.number, delivery{one.partition, found.offset});
      if (found.value != record.value || found.key != record.key || one.topic != record.topic ||
          record.partition.value_or(has_partitioner_ ? record.chosen_partition : one.partition) != one.partition)
        broken("changed-record", {record.name(), " is at offset ", found.offset, " of ", to_string(one)});
      decltype(found.headers) added;
      if (has_hook_ && !record.has_hook_thrown) added = {{"span", std::to_string(record.number)}};
      if (found.headers != added) broken("changed-record", {record.name(), " has other headers than on_send added"});
      if (!is_idempotent || record.thread == from_callback || !record.outcome || !*record.outcome) continue;
      // Other calls may overtake a record that is queued.
      if (const int later = (record.is_queued() ? last_queued : last)[record.thread]; later > record.number)
        broken("reordered", {record.name(), " is after record ", later, " in ", to_string(one)});
      last[record.thread] = std::max(last[record.thread], record.number);
      if (record.is_queued()) last_queued[record.thread] = std::max(last_queued[record.thread], record.number);
    }
  }
  for (const sent_record& record : records_) {
    const auto [first, end] = places.equal_range(record.number);
    if (is_idempotent && std::distance(first, end) > 1) broken("duplicate", {record.name()});
    const bool is_denied = record.is_refused || (record.outcome && !*record.outcome &&
                                                 record.outcome->error().outcome() == write_outcome::not_written);
    if (record.is_purged && first != end) broken("missed-record", {record.name(), " is written after a purge"});
    if (is_denied && first != end) broken("false-outcome", {record.name(), " is in the log, but was not to be"});
    if (!record.outcome || !*record.outcome) continue;
    const delivery& told = record.outcome->delivery();
    const auto is_there = [&](const auto& place) {
      return place.second.partition == told.partition && (told.offset < 0 || place.second.offset == told.offset);
    };
    if (std::none_of(first, end, is_there))
      broken("false-outcome", {record.name(), " is not at offset ", told.offset, " of partition ", told.partition});
  }
  for (const int number : confirmed_) {
    if (!places.contains(number)) broken("silent-loss", {"record ", number, " is missing, and its flush succeeded"});
  }
}

}  // namespace kafka::test
