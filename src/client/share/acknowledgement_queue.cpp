// SPDX-License-Identifier: Apache-2.0
#include "client/share/acknowledgement_queue.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/assertion.hpp"

namespace kafka::client {

namespace {

std::int8_t type_on_wire(acknowledgement type) noexcept {
  if (type == acknowledgement::implicit_release) type = acknowledgement::release;
  if (type == acknowledgement::implicit_reject) type = acknowledgement::reject;
  return static_cast<std::int8_t>(type);
}

/// Whether the application has asked for the acknowledgement, and so gets its result.
bool is_explicit(acknowledgement type, const share_lease& lease) noexcept {
  switch (type) {
    case acknowledgement::accept:
    case acknowledgement::release:
    case acknowledgement::reject:
      return true;
    case acknowledgement::renew:
      return lease.lock.reports_renewal;
    default:
      return false;
  }
}

/// Whether the error means that the locks are lost. A former leader may also report the topic as unknown.
bool ends_locks(const error& why) noexcept {
  return why == broker_errc::not_leader_or_follower || why == broker_errc::fenced_leader_epoch ||
         why == broker_errc::unknown_topic_or_partition || why == broker_errc::unknown_topic_id;
}

/// Whether the broker has objected to an offset, and so has applied nothing in that partition.
bool objects_to_offset(const error& why) noexcept {
  return why == broker_errc::invalid_record_state || why == broker_errc::invalid_request;
}

error result_for(const share_key& key, const std::map<share_key, error>& results) {
  const auto found = results.find(key);
  if (found == results.end()) return {client_errc::malformed_response, "the response omits this partition"};
  return found->second;
}

/// Appends to ranges that are sorted by their first offsets. Merging is not only shorter: the renewals of a share_lease
/// and of its successor may overlap, which brokers reject.
void append_range(std::vector<protocol::acknowledged_range>& ranges, offset_span offsets, std::int8_t type) {
  if (!ranges.empty()) {
    protocol::acknowledged_range& previous = ranges.back();
    const bool touches = previous.last_offset + 1 >= offsets.first;
    if (touches && previous.acknowledge_types.front() == type) {
      previous.last_offset = std::max(previous.last_offset, offsets.last);
      return;
    }
  }
  ranges.push_back({offsets.first, offsets.last, {type}});
}

bool continues(const decided_range& next, const decided_range& previous) {
  if (next.first_offset != previous.last_offset + 1) return false;
  return std::tie(next.decision, next.partition, next.failure) ==
         std::tie(previous.decision, previous.partition, previous.failure);
}

}  // namespace

void acknowledgement_queue::add(const std::shared_ptr<share_lease>& lease, offset_span offsets, acknowledgement type) {
  KAFKA_ASSERT(offsets.first <= offsets.last, "an acknowledgement has at least one offset");
  queued_.push_back({lease, offsets, type, lease->lock.expires, context_.flushes});
}

void acknowledgement_queue::fail_expired() {
  std::erase_if(queued_, [this](const entry& one) {
    if (one.lease->is_lost) {
      if (!one.is_renewal()) finish(one, one.lease->lock.why_lost);
      return true;
    }
    if (!context_.due_or_schedule(one.expires)) return false;
    if (!one.is_renewal()) finish(one, client_errc::lock_expired);
    return true;
  });
}

void acknowledgement_queue::lose_overlapping(const share_key& key, offset_span offsets) {
  for (const entry& one : queued_) {
    if (one.offsets.overlaps(offsets) && one.key() == key) one.lease->lose_lock_to_redelivery();
  }
}

void acknowledgement_queue::for_each_lease(const std::function<void(share_lease&)>& visit) const {
  for (const entry& one : queued_) visit(*one.lease);
  for (const entry& one : sent_) visit(*one.lease);
}

// --- requests

bool acknowledgement_queue::may_share_request(const entry& one, const entry& other) noexcept {
  if (one.lease->from == other.lease->from) return true;
  return !one.is_isolated && !other.is_isolated;
}

acknowledgement_queue::request_ranges acknowledgement_queue::take_for_request() {
  // Renewals go first, because a broker rejects the renewal of an acknowledged record.
  const bool takes_renewals = has_renewals();
  std::ranges::sort(queued_, {}, [](const entry& one) { return std::tie(one.key(), one.offsets.first); });
  request_ranges request;
  std::erase_if(queued_, [&](const entry& one) {
    if (one.is_renewal() != takes_renewals) return false;
    auto& ranges = request[one.key()];
    if (!ranges.empty() && !may_share_request(one, sent_.back())) return false;
    append_range(ranges, one.offsets, type_on_wire(one.type));
    sent_.push_back(one);
    return true;
  });
  return request;
}

// --- responses

std::set<share_key> acknowledgement_queue::partitions_of_several_fetches() const {
  std::set<share_key> partitions;
  for (std::size_t at = 1; at < sent_.size(); ++at) {
    const entry& one = sent_[at];
    const entry& previous = sent_[at - 1];
    if (one.lease->from != previous.lease->from && one.key() == previous.key()) partitions.insert(one.key());
  }
  return partitions;
}

acknowledgement_queue::next_request acknowledgement_queue::on_response(const std::map<share_key, error>& results,
                                                                       steady_time sent_at,
                                                                       std::chrono::milliseconds lock_duration) {
  const std::set<share_key> mixed = partitions_of_several_fetches();
  next_request next = next_request::at_once;
  for (entry& one : sent_) {
    const error why = result_for(one.key(), results);
    if (objects_to_offset(why) && mixed.contains(one.key())) {
      one.is_isolated = true;
      queued_.push_back(one);
    } else if (why.retriable() && !ends_locks(why)) {
      one.earlier_failure = std::make_shared<error>(why);
      queued_.push_back(one);
      next = next_request::after_backoff;
    } else {
      on_result(one, why, sent_at, lock_duration);
    }
  }
  sent_.clear();
  return next;
}

void acknowledgement_queue::on_result(const entry& one, const error& why, steady_time sent_at,
                                      std::chrono::milliseconds lock_duration) {
  if (!why) {
    if (one.is_renewal())
      one.lease->lock.start(sent_at, lock_duration, context_.config.connection.connections_max_idle);
    return finish(one, why);
  }
  // A group that forbids renewals rejects them with the error for a lost lock, although the lock remains.
  if (!one.is_renewal() || ends_locks(why)) one.lease->lose_lock(why);
  if (objects_to_offset(why)) return finish(one, why);
  finish(one, why.with_outcome(write_outcome::unknown));
}

void acknowledgement_queue::requeue_sent(const error& why) {
  const auto failure = std::make_shared<error>(why);
  for (entry& one : std::exchange(sent_, {})) {
    one.earlier_failure = failure;
    queued_.push_back(std::move(one));
  }
}

void acknowledgement_queue::fail_sent(const error& why) {
  for (const entry& one : std::exchange(sent_, {})) finish(one, why);
}

// --- results

void acknowledgement_queue::finish(const entry& one, const error& why) {
  if (one.is_renewal() && !one.lease->is_lost) note_renewal_result(one, why);
  if (is_explicit(one.type, *one.lease)) report_to_application(one, why);
}

void acknowledgement_queue::note_renewal_result(const entry& one, const error& why) {
  const bool was_failing = context_.is_renewal_failing;
  context_.is_renewal_failing = static_cast<bool>(why);
  if (why && !was_failing)
    context_.report(why.with_context("could not renew the locks in " + to_string(one.lease->from->partition())));
}

void acknowledgement_queue::report_to_application(const entry& one, const error& why) {
  decided_range result{one.lease->from->partition(), one.offsets.first, one.offsets.last,
                       static_cast<decision>(one.type), why};
  if (why) {
    if (one.earlier_failure)
      result.failure = why.with_context("after " + one.earlier_failure->message()).with_outcome(write_outcome::unknown);
    result.failure = result.failure.with_partition(result.partition);
  }
  std::vector<decided_range>& reported = context_.out.decided;
  if (!reported.empty() && continues(result, reported.back())) {
    reported.back().last_offset = result.last_offset;
  } else {
    reported.push_back(std::move(result));
  }
}

// --- questions

bool acknowledgement_queue::has_renewals() const noexcept {
  return std::ranges::any_of(queued_, &entry::is_renewal);
}

bool acknowledgement_queue::has_retries() const noexcept {
  return std::ranges::any_of(queued_, [](const entry& one) { return one.is_isolated || one.earlier_failure; });
}

bool acknowledgement_queue::delays_flush(std::uint64_t number) const noexcept {
  const auto is_earlier = [number](const entry& one) { return one.flushes_before < number; };
  return std::ranges::any_of(queued_, is_earlier) || std::ranges::any_of(sent_, is_earlier);
}

}  // namespace kafka::client
