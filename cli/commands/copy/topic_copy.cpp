// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/topic_copy.hpp"
#include "cli/session/topic_codec.hpp"

#include <algorithm>
#include <utility>

#include "base/syntax/phrases.hpp"

namespace kafka::cli::copying {

std::optional<std::int64_t> forwarded_records::oldest_original(std::int32_t partition) const {
  const auto found = originals.find(partition);
  return found == originals.end() ? std::nullopt : std::optional(found->second.first);
}

bool forwarded_records::contains(const record_view& record, std::optional<std::int64_t> oldest) const {
  if (!oldest || !originals.contains(record.partition())) return false;
  const std::int64_t unlisted = originals.at(record.partition()).second;
  const auto run = runs.upper_bound({record.partition(), record.offset()});
  if (run != runs.end() && run->first.first == record.partition() && run->second.target <= record.offset())
    return run->second.source + record.offset() - run->second.target >= *oldest;
  return unlisted >= *oldest && producers.contains(record.batch().producer_id);
}

void topic_copy::check_record(const record_view& record) {
  if (misplaces_keys && !record.key().is_null() && !std::exchange(has_noted_keys, true)) {
    found.push_back({finding::needs::force,
                     "the target " + target.name +
                         " has another partition count than its source, so records would not be in the partitions of "
                         "their keys; kafka-cli consume --json | kafka-cli produce --json places them by key"});
  }
  if (record.timestamp() >= -1) return;
  has_time_before_1970 = true;
  check_codec();
}

void topic_copy::check_codec() {
  if (has_time_before_1970 && target_codec && *target_codec != codec)
    found.push_back({finding::needs::repair, describe_recompression(target.name, *target_codec)});
}

void topic_copy::doubt_tombstones() {
  found.push_back(
      {finding::needs::force,
       "the target " + target.name +
           " may keep keys that the source has deleted, because the copy has been behind for longer than the "
           "source's delete.retention.ms; delete the target, and copy faster or with a higher setting"});
}

bool topic_copy::has_open_records() const noexcept {
  return std::ranges::any_of(partitions, [](const auto& each) { return each.second.open_read > 0; });
}

std::int64_t topic_copy::lag() const noexcept {
  std::int64_t sum = 0;
  for (const auto& [number, part] : partitions) sum += lag_of(part);
  return sum;
}

const char* topic_copy::state() const noexcept {
  if (stage_ == topic_stage::failed) return "failed";
  if (stage_ == topic_stage::deleted) return "deleted";
  if (stage_ == topic_stage::taken_over) return "taken-over";
  const auto any = [this](const auto& condition) {
    return std::ranges::any_of(partitions, [&condition](const auto& each) { return condition(each.second); });
  };
  if (!any([](const partition_copy& part) { return part.stored.has_value(); })) return "new";
  if (any([](const partition_copy& part) { return part.page.others_from >= 0; })) return "mixed";
  if (any([](const partition_copy& part) { return part.page.repeats_end > 0; })) return "repeated";
  if (lag() > 0) return "behind";
  if (any([](const partition_copy& part) { return part.page.lacks_records(); })) return "incomplete";
  return any([](const partition_copy& part) { return part.watch.first_other >= 0; }) ? "cut-over" : "current";
}

std::int64_t lag_of(const partition_copy& part) noexcept {
  return std::max<std::int64_t>(part.likely_end - part.page.next, 0);
}

std::vector<std::string> names_of(const topic_list& topics, topic_description topic_copy::* side) {
  std::vector<std::string> names;
  names.reserve(topics.size());
  for (const topic_copy* topic : topics) names.push_back((topic->*side).name);
  return names;
}

std::string list_names(const std::vector<std::string>& names) {
  return join_first(names, 5);
}

}  // namespace kafka::cli::copying
