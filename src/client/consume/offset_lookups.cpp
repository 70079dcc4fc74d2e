// SPDX-License-Identifier: Apache-2.0
#include "client/consume/offset_lookups.hpp"

#include <algorithm>
#include <string>

namespace kafka::client {

offset_lookups::lookup offset_lookups::start() noexcept {
  has_unrequested_ = true;
  return {offsets_.commits_requested()};
}

void offset_lookups::add_call(operation_id operation, const std::set<topic_partition>& partitions,
                              steady_time deadline) {
  if (partitions.empty()) return results_.push_back({operation, {}, {}});
  calls_.push_back({operation, {}, {}, deadline});
  for (const topic_partition& where : partitions) calls_.back().missing[where] = start();
}

void offset_lookups::cancel_call(operation_id operation) {
  const auto found = std::ranges::find(calls_, operation, &call::operation);
  if (found == calls_.end()) return;
  finish(*found, client_errc::cancelled);
  calls_.erase(found);
}

bool offset_lookups::cancel_assigned(const topic_partition& partition) {
  if (assigned_.erase(partition) == 0) return false;
  release(partition);
  return true;
}

void offset_lookups::cancel_manual() {
  for (const auto& [where, one] : std::exchange(manual_, {})) release(where);
}

std::vector<topic_partition> offset_lookups::waiting() const {
  std::vector<topic_partition> out;
  for (const lookups* kind : {&assigned_, &manual_}) {
    for (const auto& [where, one] : *kind) out.push_back(where);
  }
  return out;
}

void offset_lookups::release(const topic_partition& partition) {
  const bool is_needed = assigned_.contains(partition) || manual_.contains(partition) ||
                         std::ranges::any_of(calls_, [&](const call& one) { return one.missing.contains(partition); });
  if (!is_needed) offsets_.cancel_fetch(partition);
}

void offset_lookups::finish(call& one, error failure) {
  results_.push_back({one.operation, std::move(one.found), std::move(failure)});
  for (const auto& [where, unanswered] : std::exchange(one.missing, {})) release(where);
}

void offset_lookups::fail_calls(const error& why) {
  for (call& one : calls_) {
    one.found.clear();
    finish(one, why);
  }
  calls_.clear();
}

void offset_lookups::request() {
  if (!std::exchange(has_unrequested_, false)) return;
  const std::map<topic_partition, std::uint64_t> open = offsets_.oldest_open_commits();
  std::set<topic_partition> due;
  const auto add_due = [&](lookups& waiting) {
    for (auto& [where, one] : waiting) {
      if (one.first_fetch != unrequested) continue;
      if (const auto commit = open.find(where); commit != open.end() && commit->second <= one.last_commit) {
        has_unrequested_ = true;
        continue;
      }
      one.first_fetch = offsets_.fetches_sent() + 1;
      due.insert(where);
    }
  };
  add_due(assigned_);
  add_due(manual_);
  for (call& one : calls_) add_due(one.missing);
  offsets_.fetch(due);
}

std::vector<topic_partition> offset_lookups::collect(const group::offsets::found& response, lookups& waiting,
                                                     positions& out) {
  const auto counts_for = [&](const topic_partition& where) {
    const auto one = waiting.find(where);
    return one != waiting.end() && one->second.first_fetch <= response.fetch;
  };
  for (const auto& [where, offset] : response.what) {
    if (!counts_for(where)) continue;
    waiting.erase(where);
    out[where] = offset;
  }
  std::vector<topic_partition> failed;
  for (const auto& [where, why] : response.failed) {
    if (counts_for(where)) failed.push_back(where);
  }
  return failed;
}

offset_lookups::positions offset_lookups::receive() {
  positions out;
  for (group::offsets::found& response : offsets_.take_found()) {
    for (call& one : calls_) {
      const std::vector<topic_partition> failed = collect(response, one.missing, one.found);
      if (!failed.empty() || one.missing.empty()) finish(one, failed.empty() ? error() : response.failed.at(failed[0]));
    }
    std::erase_if(calls_, [](const call& one) { return one.missing.empty(); });
    if (offsets_.awaits_extent()) {
      // The extent (how many partitions the group has read of each topic) decides where a partition without a committed
      // offset starts. Until the extent is known, such partitions are marked as failed, so that they are looked up
      // again.
      for (const auto& [where, stored] : response.what) {
        if (stored.offset < 0) response.failed.try_emplace(where);
      }
      std::erase_if(response.what, [](const auto& one) { return one.second.offset < 0; });
    }
    for (const topic_partition& where : collect(response, assigned_, out)) offsets_.fetch({where});
    for (const topic_partition& where : collect(response, manual_, manual_found_)) offsets_.fetch({where});
  }
  return out;
}

void offset_lookups::expire(steady_time now, const error& cause) {
  for (call& one : calls_) {
    if (now < one.deadline) continue;
    const auto& [where, first] = *one.missing.begin();
    std::string why = "the group's coordinator did not respond";
    if (first.first_fetch == unrequested) why = "an earlier commit for the partition has not completed";
    if (cause) why = cause.message();
    finish(one, {client_errc::timed_out, "could not fetch the committed offset of " + to_string(where) + ": " + why});
  }
  std::erase_if(calls_, [](const call& one) { return one.missing.empty(); });
}

steady_time offset_lookups::deadline() const {
  steady_time first = never;
  for (const call& one : calls_) first = std::min(first, one.deadline);
  return first;
}

}  // namespace kafka::client
