// SPDX-License-Identifier: Apache-2.0
#include "client/share/released_records.hpp"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace kafka::client {

namespace {

/// The limit is read at once for this many ranges, or bytes of their records. Twice as many pause the fetches or,
/// without dead letters, are given up.
constexpr std::size_t many_ranges = 10'000;
constexpr std::size_t many_bytes = std::size_t{16} << 20U;
constexpr backoff letter_retry{std::chrono::milliseconds(100), std::chrono::seconds(30)};

}  // namespace

void released_records::add(released_range range) {
  // A release that a slow broker has just confirmed must leave time for its check.
  if (range.leader != any_node) close_by_ = never;
  std::size_t bytes = 0;
  if (auto own = context_.has_letters() ? range.lease->extract(range.first, range.last) : nullptr) {
    bytes = own->records_from(range.first, 1).data.bytes().pinned_bytes();
    range.lease = std::move(own);
  }
  bytes_ += bytes;
  unchecked_.push_back({std::move(range), limit_.lookups(), bytes});
}

void released_records::step(bool retries) {
  for (released_range& one : std::exchange(context_.released, {})) add(std::move(one));
  watch_lookup();
  const auto is_read = [this](const unchecked_range& one) { return limit_.has_read_after(one.lookups, one.leader); };
  // Each lookup is made for the oldest range, so the others need no look before that one has its result.
  if (!unchecked_.empty() && is_read(unchecked_.front())) {
    std::erase_if(unchecked_, [&](const unchecked_range& one) {
      if (!is_read(one)) return false;
      bytes_ -= one.bytes;
      if (one.lease->may_be_last()) skipped_.push_back({one});
      return true;
    });
  }
  is_writing_ = false;
  for (skipped_range& one : std::exchange(skipped_, {})) {
    if (context_.link->is_closed || write_letters(one, retries)) {
      abandoned_.add_released(one);
    } else {
      skipped_.push_back(std::move(one));
    }
  }
}

void released_records::watch_lookup() {
  if (context_.link->is_closed && !context_.policy_route)
    close_by_ = std::min(close_by_, context_.now + check_wait_without_policy);
  is_late_ = context_.has_reached(close_by_);
  if (context_.has_letters()) {
    const error& failure = limit_.last_failure();
    const bool is_stuck = failure && is_full();
    if (!std::exchange(has_reported_pause_, is_stuck) && is_stuck)
      context_.report(failure.with_context("fetching pauses until the group's delivery limit can be read"));
  } else if (is_full()) {
    (void)give_up();
  }
}

bool released_records::write_letters(skipped_range& range, bool retries) {
  const bool is_due = retries || context_.has_reached(range.write_at);
  if (is_due) range.write_at = never;
  const abandoned_records::letters letters = abandoned_.save(*range.lease, range.first, range.last, is_due);
  is_writing_ = is_writing_ || letters.is_writing;
  if (letters.is_writing) return false;
  if (!letters.failure) return true;
  if (range.write_at == never) {
    context_.report(letters.failure.with_context("could not write the dead letters of the released " +
                                                 describe(*range.lease, range.first, range.last)));
    range.write_at = context_.now + letter_retry.wait(range.failures++, context_.random);
    (void)context_.has_reached(range.write_at);
  }
  return letters.failure == client_errc::closed;
}

error released_records::give_up() {
  for (released_range& one : std::exchange(context_.released, {})) unchecked_.push_back({std::move(one)});
  std::map<topic_partition, std::pair<std::int64_t, std::int64_t>> spans;
  for (const unchecked_range& one : std::exchange(unchecked_, {})) {
    auto& [first, last] = spans.try_emplace(one.lease->from->partition(), one.first, one.last).first->second;
    first = std::min(first, one.first);
    last = std::max(last, one.last);
  }
  bytes_ = 0;
  for (const auto& [partition, span] : spans) {
    const error unknown(client_errc::timed_out,
                        "could not read the group's delivery limit after releasing redelivered records at " +
                            describe(partition, span.first, span.second) +
                            "; if it was lowered, the group may skip them");
    context_.out.log.push_back({log_level::warning, unknown.message()});
    if (unknown_spans_++ == 0) first_unknown_ = unknown.with_partition(partition);
  }
  return with_further(first_unknown_, unknown_spans_ - 1);
}

std::optional<std::int32_t> released_records::broker_to_ask() const noexcept {
  return unchecked_.empty() ? std::nullopt : std::optional(unchecked_.front().leader);
}

bool released_records::has_many() const noexcept {
  return unchecked_.size() >= many_ranges || bytes_ >= many_bytes;
}

bool released_records::is_full() const noexcept {
  return unchecked_.size() >= 2 * many_ranges || bytes_ >= 2 * many_bytes;
}

}  // namespace kafka::client
