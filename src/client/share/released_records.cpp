// SPDX-License-Identifier: Apache-2.0
#include "client/share/released_records.hpp"

#include <utility>

namespace kafka::client {

namespace {

constexpr std::size_t ranges_max = 100;
constexpr backoff letter_retry{std::chrono::milliseconds(100), std::chrono::seconds(30)};

}  // namespace

void released_records::step(bool retries) {
  for (released_range& one : std::exchange(context_.released, {}))
    unchecked_.push_back({std::move(one), limit_.lookups()});
  std::erase_if(unchecked_, [&](const unchecked_range& one) {
    if (!limit_.has_read_after(one.lookups, one.leader)) return false;
    if (one.lease->may_be_last()) skipped_.push_back({one});
    return true;
  });
  is_writing_ = false;
  const bool keeps_trying = context_.has_letters() && !context_.link->is_closed;
  for (skipped_range& one : std::exchange(skipped_, {})) {
    if (!keeps_trying) {
      abandoned_.add_released(one);
    } else if (!write_letters(one, retries)) {
      skipped_.push_back(std::move(one));
    }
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
  return false;
}

void released_records::give_up() {
  for (const unchecked_range& one : std::exchange(unchecked_, {})) {
    context_.out.log.push_back({log_level::warning, "could not read the group's delivery limit after the release of " +
                                                        describe(*one.lease, one.first, one.last)});
  }
}

std::optional<std::int32_t> released_records::broker_to_ask() const noexcept {
  return unchecked_.empty() ? std::nullopt : std::optional(unchecked_.front().leader);
}

bool released_records::is_full() const noexcept {
  return unchecked_.size() + skipped_.size() >= ranges_max;
}

}  // namespace kafka::client
