// SPDX-License-Identifier: Apache-2.0
#include "copy/backup_judge.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "cli/text/files/input_file.hpp"
#include "cli/text/line_reader.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {
namespace {

std::optional<int> number_after(std::string_view prefix, std::string_view text) {
  const std::size_t at = text.find(prefix);
  if (at == std::string_view::npos) return {};
  return std::stoi(std::string(text.substr(at + prefix.size(), 10)));
}

/// The rest of each record is compared after a restore.
std::map<int, std::vector<int>> read_numbers(const std::string& path) {
  cli::input_file file(path, nullptr);
  cli::line_reader lines(file, 1U << 16U);
  std::map<int, std::vector<int>> numbers;
  while (const auto text = lines.next()) {
    const std::optional<int> in_value = number_after(R"("value":")", *text);
    numbers[number_after(R"("partition":)", *text).value()].push_back(
        in_value ? *in_value : number_after(R"(["number",")", *text).value());
  }
  return numbers;
}

bool is_committed(const source_record& record) {
  return record.state == source_record::status::committed;
}

}  // namespace

backup_judge::backup_judge(migration& both, std::string directory, const words& topics, words options)
    : both_(both), directory_(std::move(directory)), selected_(topics) {
  options.insert(options.begin(), topics.begin(), topics.end());
  options.insert(options.begin(), {"backup", directory_});
  process_ = &start_on(both.source, std::move(options));
}

void backup_judge::keep_topic(const std::string& name) {
  deleted_[name].push_back(state_of(name));
}

backup_judge::topic_state backup_judge::state_of(const std::string& name) const {
  topic_state state{both_.topics.at(name), configs_of(both_.source, name), {}};
  for (const topic_partition& where : both_.partitions_of(name)) {
    for (const fake_record& each : both_.source.records(name, where.partition)) state.held.insert(number_of(each));
  }
  return state;
}

backup_judge::topic_state backup_judge::origin_of(const std::string& name, const file_numbers& numbers) const {
  if (!deleted_.contains(name)) return state_of(name);
  for (const topic_state& former : deleted_.at(name)) {
    const auto is_from_it = [&former](const auto& each) {
      return former.known.partitions.at(static_cast<std::size_t>(each.first)).records.contains(each.second.front());
    };
    if (std::ranges::any_of(numbers, is_from_it)) return former;
  }
  return both_.topics.contains(name) ? state_of(name) : deleted_.at(name).back();
}

std::optional<saved_backup> backup_judge::judge_exit(bool is_disturbed) {
  const cli_process& run = *process_;
  if (run.exit_code == 1) judge_failure(is_disturbed);
  if (run.exit_code != 0 && (run.exit_code != 1 || !std::filesystem::exists(directory_))) return {};
  saved_backup saved{directory_, {}};
  std::map<std::string, topic_state> origins;
  for (const auto& [name, first] : at_start_) {
    if (!selected_.empty() && std::ranges::count(selected_, name) == 0) continue;
    const std::string path = joined({directory_, "/", name, ".gz"});
    if (!std::filesystem::exists(path)) {
      // A topic that is gone before the run lists the topics is not missing.
      if (!deleted_.contains(name) || (both_.topics.contains(name) && !admits(name, "deleted")))
        broken("lost-topic", {run.name, " has not saved ", name});
      continue;
    }
    file_numbers numbers = read_numbers(path);
    const topic_state& origin = origins[name] = origin_of(name, numbers);
    saved_topic& topic = saved.topics[name] = {{}, origin.configs};
    for (int partition = 0; partition < std::ssize(first.partitions); ++partition) {
      const topic_partition where{name, partition};
      const auto is_suitable = [&](int number) {
        return takes_injection_ && number < next_number_ && origin.held.contains(number) &&
               !origin.known.partitions[static_cast<std::size_t>(partition)].records.at(number).transaction;
      };
      judge_missing(where, origin, judge_partition(where, origin, with_injection(numbers[partition], is_suitable)));
      topic.partitions.push_back(judge_partition(where, origin, numbers[partition]));
    }
    if (both_.next_number == next_number_ && admits(name, "compact"))
      broken("false-alarm", {run.name, " doubts the keys of ", name, ", although nothing was written"});
  }
  judge_transactions(saved, origins);
  if (is_disturbed) excuse_groups(saved);
  return saved;
}

bool backup_judge::admits(std::string_view subject, std::string_view cause) const {
  return process_->exit_code == 1 && has_line_with(subject, cause);
}

bool backup_judge::has_line_with(std::string_view subject, std::string_view cause) const {
  std::istringstream lines(process_->errors());
  for (std::string text; std::getline(lines, text);) {
    if (text.find(subject) != std::string::npos && text.find(cause) != std::string::npos) return true;
  }
  return false;
}

bool backup_judge::has_changed() const {
  if (both_.next_number != next_number_ || !deleted_.empty()) return true;
  for (const auto& [name, topic] : both_.topics) {
    for (const source_partition& partition : topic.partitions) {
      for (const auto& [number, each] : partition.records) {
        if (each.deleted != never && each.deleted >= process_->began) return true;
      }
    }
  }
  return false;
}

void backup_judge::excuse_groups(saved_backup& saved) const {
  for (auto& [name, topic] : saved.topics) {
    for (saved_partition& partition : topic.partitions) {
      for (auto& [group, offsets] : partition.groups) {
        if (admits(group, "not saved") || admits("groups", "may be missing")) offsets.first.reset();
      }
    }
  }
}

void backup_judge::judge_failure(bool is_disturbed) const {
  const cli_process& run = *process_;
  const bool is_kept = std::filesystem::exists(directory_);
  if (is_kept != run.said("has everything else"))
    broken("failed-backup-remains", {run.name, " misreports its directory"});
  if (is_kept && has_changed()) return;
  const bool has_lost_topic =
      std::ranges::any_of(selected_, [this](const std::string& name) { return deleted_.contains(name); });
  const bool has_waited = run.said("transaction") && run.ended - run.began >= 90s;
  if (!is_disturbed && !has_lost_topic && !has_waited) broken("needless-failure", {run.name, ": ", run.failure});
}

saved_partition backup_judge::judge_partition(const topic_partition& where, const topic_state& origin,
                                              const std::vector<int>& numbers) const {
  const auto index = static_cast<std::size_t>(where.partition);
  const source_partition& known = origin.known.partitions.at(index);
  saved_partition saved;
  for (const int number : numbers) {
    const auto original = known.records.find(number);
    if (original == known.records.end() || !is_committed(original->second)) {
      broken("foreign-record", {"the backup of ", to_string(where), " has record ", number});
    } else if (!saved.records.empty() && number <= saved.records.rbegin()->first) {
      broken("repeated-record", {"the backup of ", to_string(where), " has record ", number, " again or too late"});
    } else {
      saved.records[number] = original->second.content;
    }
  }
  const auto& first = at_start_.at(where.topic).partitions.at(index).groups;
  for (const auto& [group, offset] : known.groups) {
    saved.groups[group].last = offset;
    // Its offsets are deleted with a topic.
    if (first.contains(group) && !deleted_.contains(where.topic)) saved.groups[group].first = first.at(group);
  }
  return saved;
}

void backup_judge::judge_missing(const topic_partition& where, const topic_state& origin,
                                 const saved_partition& saved) const {
  const auto index = static_cast<std::size_t>(where.partition);
  const auto& before = at_start_.at(where.topic).partitions.at(index).records;
  const auto& records = origin.known.partitions.at(index).records;
  std::map<std::optional<std::string>, int> last_saved, last_tombstone;
  for (const auto& [number, each] : saved.records) last_saved[each.key] = number;
  for (const auto& [number, each] : records) {
    if (!each.content.value) last_tombstone[each.content.key] = number;
  }
  for (const auto& [number, each] : records) {
    const bool is_due = (before.contains(number) && is_committed(before.at(number))) ||
                        (is_committed(each) && saved.records.upper_bound(number) != saved.records.end());
    if (!is_due || saved.records.contains(number)) continue;
    if (origin.held.contains(number))
      return broken("lost-record", {"the backup of ", to_string(where), " lacks record ", number});
    const auto& key = each.content.key;
    const auto& last = last_saved.contains(key) ? last_saved : last_tombstone;
    if (origin.known.is_compacted && last.contains(key) && last.at(key) > number) continue;
    if (origin.known.is_compacted && admits(where.topic, "compact")) continue;
    if (each.deleted == never)
      return broken("lost-key", {"the backup of ", to_string(where), " has neither record ", number,
                                 " nor a later one of its key"});
    const bool leaves_gap = saved.records.lower_bound(number) != saved.records.begin();
    if (leaves_gap && !admits(where.topic, "deleted"))
      return broken("silent-gap", {"record ", number, " of ", to_string(where), " was deleted before it was saved"});
  }
}

void backup_judge::judge_transactions(const saved_backup& saved,
                                      const std::map<std::string, topic_state>& origins) const {
  /// For each transaction, a topic with a record that is saved, and one with a record that is not.
  std::map<int, std::string> with, without;
  for (const auto& [name, origin] : origins) {
    for (std::size_t index = 0; index < origin.known.partitions.size() && !deleted_.contains(name); ++index) {
      for (const auto& [number, each] : origin.known.partitions[index].records) {
        const bool is_saved = saved.topics.at(name).partitions[index].records.contains(number);
        if (each.transaction && (is_saved || origin.held.contains(number)))
          (is_saved ? with : without)[*each.transaction] = name;
      }
    }
  }
  for (const auto& [transaction, name] : without) {
    if (!with.contains(transaction)) continue;
    // judge_missing has checked that the backup lacks nothing that was committed before its start.
    if (has_line_with(name, "saved in part") || has_line_with(with.at(transaction), "saved in part")) continue;
    return broken("half-transaction", {"the backup has records of the transaction that begins with record ",
                                       transaction, " in ", with.at(transaction), ", but lacks some in ", name});
  }
}

}  // namespace kafka::test
