// SPDX-License-Identifier: Apache-2.0
#include "random/consuming/handled_records.hpp"

#include <algorithm>

#include "random/frame/faults.hpp"

// The cluster's thread takes mutex_, so nobody calls the cluster while holding it.

namespace kafka::test {
namespace {

/// The loops have a loop_commit_interval of at most a second.
constexpr millis commit_lag_max = 3s;

}  // namespace

handled_records::handled_records(program_cluster& cluster, const history& written)
    : cluster_(cluster),
      history_(written),
      control_(cluster.control(api_key::offset_commit,
                               [this](fake_request& request) {
                                 judge_commit(request.body_json(), is_late(request));
                                 return request.pass();
                               })),
      query_control_(cluster.control(api_key::list_offsets, [this](fake_request& request) {
        if (request.body_json().find(joined({R"("timestamp":)", slow_query})) == std::string::npos)
          return request.pass();
        query_connections_.insert(request.connection());
        return fake_verdict{fake_verdict::kind::apply_then_delay, {}, slow_query_time};
      })) {}

void handled_records::assigned(int member, bool polls, const std::vector<topic_partition>& partitions) {
  for (const topic_partition& one : partitions) {
    const auto committed = cluster_.committed_offset(group, one.topic, one.partition);
    const std::lock_guard lock(mutex_);
    note({"member ", member, " gets partition ", one.partition, ", committed at ", committed.value_or(-1)});
    partition_state& state = partitions_[one.partition];
    state.owners[member] = {++state.ownerships, polls, committed};
    // If a member that polls commits nothing, its successor cannot know that it has repeated old records.
    for (auto& [key, value] : state.table)
      value.is_excused |= value.under.polls && value.under.committed_before == committed;
  }
}

void handled_records::released(int member, const std::vector<topic_partition>& partitions) {
  const std::lock_guard lock(mutex_);
  for (const topic_partition& one : partitions) {
    if (partitions_[one.partition].owners.erase(member) != 0) note({"member ", member, " gives up ", one.partition});
  }
}

int handled_records::ownership_of(int member, std::int32_t partition) {
  const std::lock_guard lock(mutex_);
  const std::map<int, ownership>& owners = partitions_[partition].owners;
  return owners.contains(member) ? owners.at(member).serial : 0;
}

bool handled_records::has_owners_for_all() {
  const std::lock_guard lock(mutex_);
  return std::ranges::none_of(history_.partitions(),
                              [this](const topic_partition& one) { return partitions_[one.partition].owners.empty(); });
}

void handled_records::goes_back(int member, std::int32_t partition, std::int64_t offset) {
  const std::lock_guard lock(mutex_);
  partition_state& state = partitions_[partition];
  state.lowest_seek = std::min(state.lowest_seek, offset);
  if (state.owners.contains(member)) state.owners[member].has_gone_back = true;
}

void handled_records::forget_handled(int member) {
  const std::lock_guard lock(mutex_);
  for (auto& [partition, state] : partitions_) {
    if (!state.owners.contains(member)) continue;
    state.handled.clear();
    state.handled_offsets.clear();
  }
}

void handled_records::retries_in_parallel(int member, std::int32_t partition) {
  const std::lock_guard lock(mutex_);
  partition_state& state = partitions_[partition];
  state.keeps_key_order = false;
  if (!state.owners.contains(member)) return;
  const ownership& under = state.owners[member];
  const auto is_finished = [&](std::int64_t offset) {
    const auto is_last = [&](const auto& one) {
      return one.first != std::this_thread::get_id() && one.second == std::pair(partition, offset);
    };
    return state.handled_offsets.contains({under.serial, offset}) && std::ranges::none_of(last_handled_, is_last);
  };
  std::int64_t unfinished = std::max(state.committed, under.committed_before.value_or(0));
  while (is_finished(unfinished)) ++unfinished;
  state.lowest_seek = std::min(state.lowest_seek, unfinished);
}

void handled_records::excuse_key_order(std::int32_t partition) {
  const std::lock_guard lock(mutex_);
  partitions_[partition].keeps_key_order = false;
}

std::optional<std::int64_t> handled_records::first_unprocessed(std::int32_t partition) {
  const std::vector<fake_record> log = history_.visible(partition);
  const std::lock_guard lock(mutex_);
  return first_open(log);
}

void handled_records::handle(int member, const record_view& record, const std::function<void()>& work) {
  const int number = number_in(record.value());
  const std::string key = record.key().str();
  if (history_.is_aborted(number)) broken("aborted-visible", {"member ", member, " gets record ", number});
  std::unique_lock lock(mutex_);
  partition_state& state = partitions_[record.partition()];
  const auto owner = state.owners.find(member);
  const ownership under = owner == state.owners.end() ? ownership() : owner->second;
  if (!state.busy.emplace(under.serial, key).second && under.serial != 0)
    broken("key-overlap", {"member ", member, " handles two records of key ", key, " at a time"});
  lock.unlock();
  try {
    work();
  } catch (...) {
    lock.lock();
    state.busy.erase({under.serial, key});
    throw;
  }
  lock.lock();
  state.busy.erase({under.serial, key});
  processed_.insert(number);
  state.handled_offsets.emplace(under.serial, record.offset());
  last_handled_[std::this_thread::get_id()] = {record.partition(), record.offset()};
  // Only a new assignment, a seek or a truncation takes a member back.
  const bool may_repeat = under.serial == 0 || under.has_gone_back || !state.keeps_key_order || history_.truncates();
  if (!state.handled.emplace(under.serial, number).second && !may_repeat)
    broken("repeated-record", {"member ", member, " handles record ", number, " twice in one assignment"});
  note({"member ", member, " has handled record ", number, ", key ", key, ", at ", record.partition(), "/",
        record.offset()});
  // A member whose session has expired finishes what it has in hand, beside the new owner.
  const bool is_sole_owner = under.serial == state.ownerships && state.owners.size() == 1;
  state.table[key] = {number, member, under, !is_sole_owner};
}

std::optional<std::int64_t> handled_records::first_open(const std::vector<fake_record>& log) const {
  for (const fake_record& one : log) {
    if (!processed_.contains(number_in(*one.value))) return one.offset;
  }
  return std::nullopt;
}

bool handled_records::is_late(const fake_request& commit) {
  // A client has one commit in flight, so it has given up an older connection before it commits on a newer one.
  const std::uint64_t before = std::exchange(commit_connections_[commit.client_id()], commit.connection());
  return commit.connection() < before && cluster_.expects_faults() && !query_connections_.contains(commit.connection());
}

void handled_records::judge_commit(const std::string& request, bool is_late) {
  std::string_view rest = request;
  while (const auto partition = take_field(rest, R"("partitionIndex":)")) {
    const std::int64_t offset = take_field(rest, R"("committedOffset":)").value();
    const int epoch = take_field(rest, R"("committedLeaderEpoch":)").value();
    const bool has_text = !rest.substr(rest.find(',')).starts_with(R"(,"committedMetadata":"")");
    note({"OffsetCommit of ", *partition, "/", offset, ", epoch ", epoch, has_text ? ", with metadata" : "",
          is_late ? ", late" : ""});
    // After a truncation, the offset may be one of the old log.
    if (history_.truncates()) continue;
    judge_fall(*partition, is_late ? std::optional(offset) : std::nullopt);
    if (const auto open = first_unprocessed(*partition); open && *open < offset)
      broken("commit-beyond", {"offset ", offset, " of partition ", *partition, ", but ", *open, " is not processed"});
  }
}

void handled_records::judge_fall(std::int32_t partition, std::optional<std::int64_t> late_offset) {
  const std::int64_t offset = cluster_.committed_offset(group, history::topic, partition).value_or(-1);
  const std::lock_guard lock(mutex_);
  partition_state& state = partitions_[partition];
  const std::int64_t before = std::exchange(state.committed, offset);
  const bool was_late = std::exchange(state.late_offset, late_offset) == offset;
  if (offset < before && offset < state.lowest_seek && !was_late)
    broken("commit-falls", {"partition ", partition, " went from ", before, " to ", offset, " without a seek"});
}

void handled_records::judge_commit_lag() {
  if (history_.truncates()) return;
  for (const topic_partition& one : history_.partitions()) {
    const std::vector<fake_record> log = history_.visible(one.partition);
    const std::int64_t committed = cluster_.committed_offset(group, one.topic, one.partition).value_or(0);
    const std::lock_guard lock(mutex_);
    partition_state& state = partitions_[one.partition];
    if (state.ownerships != 1 || state.owners.empty() || state.owners.begin()->second.polls) continue;
    for (const fake_record& record : log) state.numbers.emplace(record.offset, number_in(*record.value));
    std::int64_t reached = 0;
    for (auto at = state.numbers.begin(); at != state.numbers.end() && processed_.contains(at->second); ++at)
      reached = at->first + 1;
    state.progress.emplace_back(now(), reached);
    for (const auto& [when, offset] : state.progress) {
      if (now() - when < commit_lag_max || committed >= offset) continue;
      return broken("commit-lag", {"partition ", one.partition, " has been processed up to ", offset, " for ",
                                   now() - when, ", but is committed at ", committed});
    }
  }
}

void handled_records::judge_end() {
  for (const topic_partition& one : history_.partitions()) {
    const std::vector<fake_record> log = history_.visible(one.partition);
    const std::lock_guard lock(mutex_);
    if (const auto open = first_open(log)) {
      broken(history_.truncates() ? "skipped-after-truncation" : "skipped-record",
             {"the lag is 0, but offset ", *open, " of partition ", one.partition, " was never processed"});
      continue;
    }
    if (!partitions_[one.partition].keeps_key_order) continue;
    for (const fake_record& found : log) {
      const last_value& last = partitions_[one.partition].table[*found.key];
      if (last.number >= number_in(*found.value) || last.is_excused) continue;
      broken("stale-key", {"key ", *found.key, " of partition ", one.partition, " ends with record ", last.number,
                           " from member ", last.member, ", although record ", *found.value, " is newer"});
      break;
    }
  }
}

}  // namespace kafka::test
