// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume_plan.hpp"

#include <algorithm>

#include "base/syntax/phrases.hpp"

namespace kafka::cli {

position begin_of(starting_point from, const offset_bounds& bounds) {
  switch (from.what) {
    case starting_point::kind::newest:
      // Uses the newest offset from when the command began, so that it matches an end that was looked up at the same
      // time.
      return bounds.newest >= 0 ? position::at(bounds.newest) : position::newest();
    case starting_point::kind::absolute:
      return position::at(from.value);
    case starting_point::kind::last:
      return position::at(std::max(bounds.oldest, bounds.newest - std::min(from.value, bounds.newest)));
    case starting_point::kind::after_oldest:
      return position::at(std::min(bounds.newest, bounds.oldest + std::min(from.value, bounds.newest)));
    case starting_point::kind::timestamp:
      return position::since(from.value);
    case starting_point::kind::oldest:
      break;
  }
  return position::oldest();
}

std::string describe_short(std::int64_t begin, const std::map<topic_partition, std::int64_t>& ends) {
  constexpr std::size_t named_max = 5;
  std::string out = "offset " + std::to_string(begin) + " does not exist yet:";
  std::size_t named = 0;
  for (const auto& [where, end] : ends) {
    if (named == named_max) break;
    out += (named++ == 0 ? " " : ", ") + to_string(where) + " ends at " + std::to_string(end);
  }
  if (named < ends.size()) out += ", and " + std::to_string(ends.size() - named) + " more partitions end before it";
  return out;
}

error describe_failed(const std::map<topic_partition, error>& failed) {
  constexpr std::size_t named_max = 5;
  const std::string names = join_first(failed, named_max, [](const auto& each) { return to_string(each.first); });
  return failed.begin()->second.with_context("could not read " + names);
}

void reading_limits::add(std::int32_t partition, std::int64_t begin, std::int64_t end,
                         std::optional<std::int64_t> likely_end) {
  const auto index = static_cast<std::size_t>(partition);
  if (limits_.size() <= index) limits_.resize(index + 1);
  limit& added = limits_[index];
  added = {.bounded = true, .finished = false, .end = end, .next = begin, .likely_end = likely_end.value_or(end)};
  ++bounded_;
  ++open_;
  if (begin < 0) {
    total_.reset();
  } else {
    if (begin >= end) finish(added);
    if (total_ && begin < end) *total_ += static_cast<std::uint64_t>(end - begin);
  }
}

void reading_limits::move_begin(std::int32_t partition, std::int64_t begin) {
  limit& of = limits_[static_cast<std::size_t>(partition)];
  of.next = begin;
  if (!of.finished || begin >= of.end) return;
  of.finished = false;
  ++open_;
  std::erase(newly_finished_, partition);
}

bool reading_limits::take_time(std::int32_t partition, const time_range& range, timestamp_ms timestamp,
                               timestamp_type type) {
  if (timestamp < range.end) return timestamp >= range.begin;
  limit& of = limits_[static_cast<std::size_t>(partition)];
  of.has_later_record = true;
  if (range.is_ordered || type == timestamp_type::log_append_time) {
    of.end = of.next;
    finish(of);
  }
  return false;
}

void reading_limits::set_position(std::int32_t partition, std::int64_t position) {
  limit& of = limits_[static_cast<std::size_t>(partition)];
  of.next = std::max(of.next, position);
  if (of.bounded && position >= of.end) reach_end(of);
}

std::uint64_t reading_limits::left() const noexcept {
  std::uint64_t sum = 0;
  for (const limit& each : limits_) {
    if (each.bounded && !each.finished && each.next < each.end) sum += static_cast<std::uint64_t>(each.end - each.next);
  }
  return sum;
}

bool reading_limits::scans_after_likely_ends() const noexcept {
  return std::ranges::any_of(limits_, [](const limit& each) { return !each.finished && each.likely_end < each.end; });
}

bool reading_limits::has_passed_time_range() const noexcept {
  return std::ranges::all_of(limits_, [](const limit& each) {
    // A reader never stops at a marker, so the index has found a record there.
    const bool is_before_later_record = each.next == each.likely_end;
    return each.finished || each.has_later_record || is_before_later_record;
  });
}

std::vector<std::int32_t> reading_limits::unfinished() const {
  std::vector<std::int32_t> open;
  for (std::size_t index = 0; index < limits_.size(); ++index) {
    if (limits_[index].bounded && !limits_[index].finished) open.push_back(static_cast<std::int32_t>(index));
  }
  return open;
}

void reading_limits::reach_end(limit& of) {
  if (extend_ && !of.finished) of.end = extend_(static_cast<std::int32_t>(&of - limits_.data()), of.end);
  if (of.next >= of.end) finish(of);
}

void reading_limits::finish(limit& of) {
  if (of.finished) return;
  of.finished = true;
  --open_;
  newly_finished_.push_back(static_cast<std::int32_t>(&of - limits_.data()));
}

reading_limits& topics_limits::of(std::string_view topic) {
  for (topic_entry& each : topics_) {
    if (each.name == topic) return each.limits;
  }
  return topics_.emplace_back(topic_entry{std::string(topic), {}}).limits;
}

bool topics_limits::finished() const noexcept {
  return !topics_.empty() &&
         std::all_of(topics_.begin(), topics_.end(), [](const topic_entry& each) { return each.limits.finished(); });
}

std::optional<std::uint64_t> topics_limits::total() const noexcept {
  std::uint64_t sum = 0;
  for (const topic_entry& each : topics_) {
    const auto total = each.limits.total();
    if (!total) return std::nullopt;
    sum += *total;
  }
  return sum;
}

std::optional<double> topics_limits::share() const noexcept {
  const auto all = total();
  if (topics_.empty() || !all) return std::nullopt;
  return *all == 0 ? 1.0 : 1.0 - static_cast<double>(left()) / static_cast<double>(*all);
}

std::uint64_t topics_limits::left() const noexcept {
  std::uint64_t sum = 0;
  for (const topic_entry& each : topics_) sum += each.limits.left();
  return sum;
}

bool topics_limits::scans_after_likely_ends() const noexcept {
  return std::ranges::any_of(topics_, [](const topic_entry& each) { return each.limits.scans_after_likely_ends(); });
}

bool topics_limits::has_passed_time_range() const noexcept {
  return times_ &&
         std::ranges::all_of(topics_, [](const topic_entry& each) { return each.limits.has_passed_time_range(); });
}

std::vector<topic_partition> topics_limits::unfinished() const {
  std::vector<topic_partition> open;
  for (const topic_entry& each : topics_) {
    for (const std::int32_t partition : each.limits.unfinished()) open.push_back({each.name, partition});
  }
  return open;
}

void topics_limits::extend_with(const std::function<std::int64_t(const topic_partition&, std::int64_t)>& extend) {
  for (topic_entry& each : topics_) {
    each.limits.extend_with([extend, topic = each.name](std::int32_t partition, std::int64_t end) {
      return extend({topic, partition}, end);
    });
  }
}

void topics_limits::set_positions(const consumer& reader) {
  for (const topic_partition& where : unfinished()) {
    if (const auto position = reader.position_of(where)) of(where.topic).set_position(where.partition, *position);
  }
}

void topics_limits::pause_finished(consumer& reader) {
  std::vector<topic_partition> finished;
  for (topic_entry& each : topics_) {
    for (const std::int32_t partition : each.limits.take_finished()) finished.push_back({each.name, partition});
  }
  if (!finished.empty()) reader.pause(finished);
}

}  // namespace kafka::cli
