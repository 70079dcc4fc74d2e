// SPDX-License-Identifier: Apache-2.0
#include "copy/restore_judge.hpp"

#include <algorithm>
#include <span>

#include <kafka/admin.hpp>

#include "random/frame/injection.hpp"

namespace kafka::test {
namespace {

/// Brokers give a segment with only negative timestamps the age of its file.
bool is_overdue(timestamp_ms time, const config_values& configs) {
  return time >= 0 && wall_now() - time > retention_of(configs);
}

}  // namespace

cli_process& restore_judge::start(const words& topics, const words& groups, words options) {
  options.insert(options.begin(), {"restore", saved_.directory});
  cli_process& started = start_on(both_.target, std::move(options));
  run_ = &started;
  groups_ = groups;
  selected_ = topics;
  for (const auto& [name, topic] : saved_.topics) topics_.try_emplace(name);
  if (started.has("--dry-run")) return started;
  for (const std::string& name : selected_) topics_.at(name).runs.push_back(run_);
  movable_.insert(groups.begin(), groups.end());
  return started;
}

std::vector<topic_partition> restore_judge::existing_partitions(const std::string& topic) const {
  std::vector<topic_partition> all;
  while (both_.target_has({topic, static_cast<int>(all.size())})) all.push_back({topic, static_cast<int>(all.size())});
  return all;
}

const saved_partition& restore_judge::saved_in(const topic_partition& where) const {
  return saved_.topics.at(where.topic).partitions.at(static_cast<std::size_t>(where.partition));
}

restore_judge::target_partition& restore_judge::known(const topic_partition& where) {
  return topics_[where.topic].partitions[where.partition];
}

bool restore_judge::has_foreign_records(const std::string& topic) const {
  for (const auto& [index, partition] : topics_.at(topic).partitions) {
    for (const auto& [offset, each] : partition.written) {
      if (foreign_.contains(number_of(each))) return true;
    }
  }
  return false;
}

bool restore_judge::has_obstacle(const std::string& topic) const {
  const target_topic& state = topics_.at(topic);
  const auto has_lost = [](const auto& each) { return !each.second.deleted.empty(); };
  // An emptied partition beside one with saved records looks as if retention had deleted its saved records.
  const auto is_emptied = [](const auto& each) { return each.second.start > 0 && each.second.written.empty(); };
  const auto is_begun = [](const auto& each) { return !each.second.written.empty(); };
  if (std::ranges::any_of(state.partitions, is_emptied) && std::ranges::any_of(state.partitions, is_begun)) return true;
  return state.may_have_strays || has_foreign_records(topic) || std::ranges::any_of(state.partitions, has_lost);
}

bool restore_judge::was_warned(const std::string& topic, std::string_view cause) const {
  return std::ranges::any_of(topics_.at(topic).runs, [&](const cli_process* run) { return run->warned(topic, cause); });
}

// --- what others do to the target

void restore_judge::delete_topic(const std::string& topic, bool is_in_use) {
  judge_target();
  note({"the target ", topic, " is deleted"});
  if (both_.target_has({topic, 0})) both_.target.delete_topic(topic);
  target_topic& state = topics_[topic] = {};
  state.deleted = now();
  state.may_have_strays = is_in_use;
  if (is_in_use) state.runs = {run_};
}

void restore_judge::delete_before(const topic_partition& where, std::int64_t offset) {
  judge_target();
  target_partition& state = known(where);
  if (offset <= state.start) return;
  note({"the target ", to_string(where), " now starts at offset ", offset});
  both_.target.delete_records_before(where.topic, where.partition, offset);
  state.start = offset;
  if (state.deleted.empty() && run_ && run_->said(where.topic + ": has all")) state.deleted_after = run_;
  while (!state.written.empty() && state.written.begin()->first < offset) {
    const int number = number_of(state.written.extract(state.written.begin()).mapped());
    if (!foreign_.contains(number)) state.deleted[number] = now();
  }
}

void restore_judge::clean(const topic_partition& where) {
  const config_values configs = configs_of(both_.target, where.topic);
  std::int64_t start = 0;
  for (const fake_record& each : both_.target.records(where.topic, where.partition)) {
    if (!is_overdue(each.timestamp, configs)) break;
    start = each.offset + 1;
  }
  delete_before(where, start);
  if (!compacts(configs)) return;
  note({"the target ", to_string(where), " is compacted"});
  both_.target.compact(where.topic, where.partition);
}

void restore_judge::write(const topic_partition& where, int count) {
  note({"an application writes ", count, " records from ", both_.next_number, " to the target ", to_string(where)});
  for (int left = count; left > 0; --left) {
    foreign_.insert(both_.next_number);
    const fake_record content{.key = std::to_string(-between(1, 4)), .value = std::to_string(both_.next_number++)};
    both_.target.append(where.topic, where.partition, {content});
    judge_target();
  }
  topics_.at(where.topic).configs = configs_of(both_.target, where.topic);
}

void restore_judge::commit_offset(const std::string& group, const topic_partition& where, std::int64_t offset) {
  note({"group ", group, " commits offset ", offset, " of the target ", to_string(where)});
  admin client({.bootstrap_servers = both_.target.bootstrap_servers()});
  raise(client.alter_group_offsets(group, {{where, offset}}).at(0).failure);
  known(where).groups[group] = offset;
}

// --- at any moment

void restore_judge::judge_target() {
  for (const auto& [name, topic] : saved_.topics) {
    for (const topic_partition& where : existing_partitions(name)) {
      target_partition& state = known(where);
      const std::vector<fake_record> held = both_.target.records(name, where.partition);
      const std::size_t before = state.written.size();
      for (const fake_record& each : held) state.written.try_emplace(each.offset, each);
      if (state.written.size() > before) {
        if (topics_.at(name).runs.empty() && !foreign_.contains(number_of(held.back())))
          broken("unasked-change", {"the target ", to_string(where), " gets records that no run was to restore"});
        std::vector<fake_record> all;
        all.reserve(state.written.size());
        for (const auto& [offset, each] : state.written) all.push_back(each);
        judge_order(where, all);
      }
      judge_damage(where, held);
      judge_moves(where);
    }
  }
}

void restore_judge::judge_order(const topic_partition& where, const std::vector<fake_record>& records) const {
  const auto& originals = saved_in(where).records;
  int last = -1;
  for (const fake_record& each : records) {
    const int number = number_of(each);
    if (foreign_.contains(number)) continue;
    const auto report = [&](const char* kind) {
      broken(kind, {"record ", number, " is at offset ", each.offset, " of the target ", to_string(where)});
    };
    const auto original = originals.find(number);
    if (original == originals.end() || original->second.key != each.key || original->second.value != each.value ||
        original->second.headers != each.headers)
      return report("foreign-record");
    // No run can prevent that the last request of a killed one reaches a topic that was recreated just then.
    if (number <= std::exchange(last, number) && !topics_.at(where.topic).may_have_strays)
      return report("repeated-record");
  }
}

void restore_judge::judge_damage(const topic_partition& where, const std::vector<fake_record>& held) {
  const config_values& configs = topics_.at(where.topic).configs;
  const bool is_compacted = !configs.empty() && compacts(configs);
  const auto& written = known(where).written;
  for (auto each = written.begin(); each != written.end(); ++each) {
    const int number = number_of(each->second);
    if (!foreign_.contains(number)) continue;
    const auto next = std::find_if(std::next(each), written.end(),
                                   [&each](const auto& later) { return later.second.key == each->second.key; });
    if (is_compacted && next != written.end() && !foreign_.contains(number_of(next->second)))
      return broken("old-value", {"the saved record ", number_of(next->second), " replaces the newer record ", number,
                                  " in ", to_string(where)});
    if (next == written.end() && std::ranges::count(held, each->first, &fake_record::offset) == 0)
      return broken("damaged-target", {"the target ", to_string(where), " has lost record ", number});
  }
}

void restore_judge::judge_moves(const topic_partition& where) {
  target_partition& state = known(where);
  for (const char* group : group_names) {
    const auto offset = both_.target.committed_offset(group, where.topic, where.partition);
    const auto before = state.groups.contains(group) ? std::optional(state.groups.at(group)) : std::nullopt;
    if (offset == before) continue;
    const std::string moved = joined({"group ", group, " at offset ", offset.value_or(-1), " of ", to_string(where)});
    if (!movable_.contains(group)) return broken("unasked-change", {"no run was to position ", moved});
    state.groups[group] = *offset;
    // A commit can reach a topic that was recreated since the run's last check. The next run takes it back.
    if (topics_.at(where.topic).may_have_strays) continue;
    if (offset < before && before <= both_.target.end_offset(where.topic, where.partition))
      return broken("group-moved-back", {moved, " was at ", *before});
    if (*offset > both_.target.end_offset(where.topic, where.partition))
      return broken("group-skips", {moved, " is past the end"});
    const saved_partition& saved = saved_in(where);
    const std::int64_t next = saved.groups.contains(group) ? saved.groups.at(group).last : 0;
    const auto unread = std::ranges::find_if(state.written, [&](const auto& each) {
      const auto original = saved.records.find(number_of(each.second));
      return original != saved.records.end() && original->second.offset >= next;
    });
    if (unread == state.written.end()) continue;
    if (*offset > unread->first || (*offset == unread->first && injects(bug::premature)))
      broken("group-skips", {moved, " skips record ", number_of(unread->second)});
  }
}

// --- exit codes

void restore_judge::judge_exit(bool is_disturbed) {
  judge_target();
  for (const auto& [name, topic] : topics_) {
    if (!has_foreign_records(name)) continue;
    for (const std::string& key : weaker_keys(topic.configs, configs_of(both_.target, name)))
      broken("damaged-target", {"with its new ", key, ", the target ", name, " loses an application's records"});
  }
  if (run_->exit_code == 0 && !run_->has("--dry-run")) {
    for (const std::string& name : selected_) judge_success(name);
  }
  if (run_->exit_code != 1 || is_disturbed) return;
  if (std::ranges::count(groups_, active_group) > 0 && run_->said(active_group)) return;
  if (std::ranges::none_of(selected_, [this](const std::string& name) { return has_cause_to_fail(name); }))
    broken("needless-failure", {run_->name, ": ", run_->failure});
}

bool restore_judge::has_cause_to_fail(const std::string& topic) const {
  if (topics_.at(topic).deleted >= run_->began) return true;
  if (!run_->said(topic)) return false;
  if (has_obstacle(topic)) return true;
  if (run_->said(topic + " keeps less") && !run_->has("--keep-records") && both_.target_has({topic, 0})) {
    const config_values &saved = saved_.topics.at(topic).configs, configs = configs_of(both_.target, topic);
    const auto is_no_limit = [](const std::string& key) { return !key.starts_with("retention."); };
    config_values planned = configs;  // the restore gives an empty topic the saved policy
    planned["cleanup.policy"] = saved.at("cleanup.policy");
    if (std::ranges::any_of(weaker_keys(saved, configs), is_no_limit) ||
        std::ranges::any_of(weaker_keys(saved, planned), is_no_limit) ||
        saved.at("message.timestamp.type") != configs.at("message.timestamp.type"))
      return true;
  }
  for (const saved_partition& partition : saved_.topics.at(topic).partitions) {
    for (const auto& [number, each] : partition.records) {
      if (run_->said("message.timestamp.") && std::abs(wall_now() - each.timestamp) > hour_ms) return true;
      if (run_->said("compacted") && !each.key) return true;
      if (run_->said("max.message.bytes") && each.value && each.value->size() > small_batch_bytes) return true;
    }
  }
  return false;
}

void restore_judge::judge_success(const std::string& topic) {
  const saved_topic& saved = saved_.topics.at(topic);
  const std::vector<topic_partition> partitions = existing_partitions(topic);
  const auto is_unused = [this](const topic_partition& where) { return known(where).written.empty(); };
  // It may have been deleted after the run's last request.
  if (topics_.at(topic).deleted >= run_->began && std::ranges::all_of(partitions, is_unused)) return;
  const auto has_records = [](const saved_partition& each) { return !each.records.empty(); };
  const bool is_empty = std::ranges::none_of(saved.partitions, has_records);
  if (is_empty && has_foreign_records(topic)) return;
  // A restore need not add partitions to a topic that has records.
  const auto lacking = std::span(saved.partitions).subspan(partitions.size());
  const bool may_lack = topics_.at(topic).may_have_strays && !partitions.empty();
  if (may_lack ? std::ranges::any_of(lacking, has_records) : !lacking.empty())
    return broken("lost-partition", {"the target ", topic, " has only ", partitions.size(), " partitions"});
  const config_values configs = configs_of(both_.target, topic);
  for (const std::string& key : weaker_keys(saved.configs, configs)) {
    // A run does not change a complete topic, which one that was recreated under its predecessor may be.
    const bool may_stay = key.starts_with("retention.") || topics_.at(topic).may_have_strays;
    if (!is_empty && !(may_stay && was_warned(topic, key)))
      broken("keeps-less", {key, " of ", topic, " is ", configs.at(key), " instead of ", saved.configs.at(key)});
  }
  for (const topic_partition& where : partitions) {
    judge_records(where, configs);
    judge_positions(where);
  }
}

void restore_judge::judge_records(const topic_partition& where, const config_values& configs) {
  const auto& originals = saved_in(where).records;
  const auto& deleted = known(where).deleted;
  const auto is_suitable = [&](const fake_record& each) {
    return !compacts(configs) && !has_obstacle(where.topic) && originals.contains(number_of(each));
  };
  const std::vector<fake_record> held = with_injection(both_.target.records(where.topic, where.partition), is_suitable);
  judge_order(where, held);
  // The operator may have corrected the policy since, which brings no record back.
  const bool was_recreated = topics_.at(where.topic).may_have_strays;
  const bool may_be_compacted =
      compacts(configs) || (was_recreated && was_warned(where.topic, "cleanup.policy is compact"));
  std::map<int, timestamp_ms> times;
  std::map<std::optional<std::string>, int> last_of_key;
  for (const fake_record& each : held) {
    times[number_of(each)] = each.timestamp;
    last_of_key[each.key] = number_of(each);
  }
  for (const auto& [number, original] : originals) {
    const std::string record = joined({"record ", number, " of the target ", to_string(where)});
    if (times.contains(number)) {
      if (times.at(number) != original.timestamp)
        return broken("replaced-timestamp", {record, " has ", times.at(number), " instead of ", original.timestamp});
      if (is_overdue(times.at(number), configs) && !(was_recreated && was_warned(where.topic, "retention")))
        return broken("overdue-record", {record, " is older than its retention.ms"});
      continue;
    }
    if (may_be_compacted && last_of_key.contains(original.key) && last_of_key.at(original.key) > number) continue;
    if (!deleted.contains(number)) return broken("lost-record", {record, " is missing"});
    if (known(where).deleted_after == run_) continue;
    return broken("deleted-record", {run_->name, " succeeds, although ", record, " was deleted"});
  }
}

void restore_judge::judge_positions(const topic_partition& where) {
  const saved_partition& saved = saved_in(where);
  const target_partition& state = known(where);
  for (const std::string& group : groups_) {
    if (!saved.groups.contains(group) || !saved.groups.at(group).first) continue;
    if (!state.groups.contains(group))
      return broken("group-not-moved", {"group ", group, " has no offset in ", to_string(where)});
    if (topics_.at(where.topic).may_have_strays) continue;
    for (auto each = state.written.lower_bound(state.groups.at(group)); each != state.written.end(); ++each) {
      const auto original = saved.records.find(number_of(each->second));
      if (original != saved.records.end() && original->second.offset < *saved.groups.at(group).first)
        return broken("group-repeats", {"group ", group, " repeats record ", original->first, " of ", to_string(where),
                                        ", which it had processed before the backup"});
    }
  }
}

}  // namespace kafka::test
