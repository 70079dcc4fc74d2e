// SPDX-License-Identifier: Apache-2.0
#include "cli/session/time_lookup.hpp"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <utility>

#include <kafka/consumer.hpp>

#include "cli/session/range_scan.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

/// How many offsets at the end of a log are read to test a result. The very last may be transaction markers.
constexpr std::int64_t tail_offsets = 100;
/// Asks for the record with the largest timestamp in any local segment, even a deleted record (KIP-734). A broker that
/// does not know this query or the next takes it for a time, and returns the first record.
constexpr position largest_timestamp = position::since(-3);
/// Asks for the first offset that is not only in tiered storage (KIP-405).
constexpr position earliest_local = position::since(-4);

/// The times for which a broker has found no record in a partition.
struct open_times {
  std::vector<std::pair<timestamp_ms, offset_result*>> results;
  /// The offsets that are searched.
  std::int64_t begin = 0;
  std::int64_t end = 0;
  /// The offset of the first record.
  std::int64_t first = -1;
  /// Whether a record without a timestamp fails the search, instead of counting as earlier.
  bool needs_timestamps = false;
};
using open_partitions = std::map<topic_partition, open_times>;

/// Returns whether times remain open.
bool resolve_with(const record_view& record, const topic_partition& where, open_times& times) {
  auto& results = times.results;
  if (record.timestamp() < 0 && times.needs_timestamps) {
    for (const auto& [time, result] : std::exchange(results, {})) {
      result->failure = {client_errc::invalid_argument,
                         "the record at offset " + std::to_string(record.offset()) + " of " + to_string(where) +
                             " has no timestamp, so its age is not known; pass an offset instead of a time"};
    }
  }
  const auto is_reached = [&record](const auto& each) { return record.timestamp() >= each.first; };
  for (const auto& each : results) {
    if (!is_reached(each)) continue;
    each.second->offset = record.offset();
    each.second->timestamp = record.timestamp();
    each.second->leader_epoch = record.leader_epoch();
  }
  std::erase_if(results, is_reached);
  return !results.empty();
}

void read_for_times(open_partitions open, admin_session& admin, const cluster_options& cluster,
                    interrupts& interrupted) {
  partition_spans spans;
  for (const auto& [where, times] : open) spans[where] = {times.begin, times.end};
  const auto on_record = [&open](const topic_partition& where, const record_view& record) {
    return resolve_with(record, where, open.at(where));
  };
  consumer_config config = scan_config(make_consumer_config(cluster));
  config.read_committed = false;
  consumer reader(std::move(config));
  scan_spans(reader, admin, spans, {on_record}, cluster.timeout, interrupted);
}

std::string names_of(const open_partitions& open) {
  return to_string(open.begin()->first) + (open.size() > 1 ? " and " + std::to_string(open.size() - 1) + " more" : "");
}

/// The partitions that have, or may have, a record as late as a time that was not found. Does not change the results.
std::set<topic_partition> with_later_record(open_partitions open, time_check check, admin_session& admin,
                                            const cluster_options& cluster, interrupts& interrupted,
                                            bool only_last = false) {
  if (open.empty()) return {};
  std::map<topic_partition, offset_result> found;
  bool is_long = false;
  for (auto& [where, times] : open) {
    if (only_last || check == time_check::last_records) times.begin = std::max(times.begin, times.end - tail_offsets);
    is_long = is_long || times.end - times.begin > tail_offsets;
    for (auto& [time, result] : times.results) result = &found[where];
  }
  const std::string action = "reading " + names_of(open) + " to check that all records are earlier";
  if (is_long) notice(action);
  try {
    read_for_times(std::move(open), admin, cluster, interrupted);
  } catch (const error& why) {
    if (interrupted) throw;
    if (check == time_check::for_deletion) throw why.with_context(action);
    // Nothing suggests that these results are wrong, and a lookup does not need the permission to read.
    if (check == time_check::all_records) {
      if (why != broker_errc::topic_authorization_failed) throw why.with_context(action);
      notice(std::string("not checking that all records are earlier: ") + why.what());
    }
  }
  std::set<topic_partition> later;
  for (const auto& [where, result] : found) {
    if (result.offset >= 0 || result.failure) later.insert(where);
  }
  return later;
}

/// Of the partitions whose broker is known to report it for the whole log.
std::map<topic_partition, timestamp_ms> largest_timestamps(admin_session& admin, const open_partitions& open) {
  if (open.empty()) return {};
  const auto look_up = [&](position sought) {
    std::vector<assignment> queries;
    for (const auto& [where, times] : open) queries.push_back({where.topic, where.partition, sought});
    return admin->list_offsets(queries);
  };
  const std::vector<offset_result> largest = look_up(largest_timestamp);
  // Asked second, this also shows a deletion that has changed what an old broker returns.
  const std::vector<offset_result> local = look_up(earliest_local);
  std::map<topic_partition, timestamp_ms> out;
  for (std::size_t index = 0; index < largest.size(); ++index) {
    const offset_result& found = largest[index];
    const topic_partition where{found.topic, found.partition};
    const std::int64_t first = open.at(where).first;
    const bool is_local = !local.at(index).failure && local[index].offset >= 0 && local[index].offset <= first;
    // A broker that knows the second query returns no timestamp for it.
    const bool is_understood = found.offset != first || local[index].timestamp < 0;
    if (is_local && !found.failure && found.timestamp >= 0 && is_understood) out.emplace(where, found.timestamp);
  }
  return out;
}

/// Since the first lookup, records may have arrived, and deleted segments may have been removed.
void look_up_again(admin_session& admin, const open_partitions& open) {
  std::vector<assignment> queries;
  std::vector<offset_result*> targets;
  for (const auto& [where, times] : open) {
    for (const auto& [time, result] : times.results) {
      queries.push_back({where.topic, where.partition, position::since(time)});
      targets.push_back(result);
    }
  }
  if (queries.empty()) return;
  const std::vector<offset_result> results = admin->list_offsets(queries);
  for (std::size_t index = 0; index < targets.size(); ++index) *targets[index] = results.at(index);
}

void search_by_reading(open_partitions hidden, admin_session& admin, const cluster_options& cluster,
                       interrupts& interrupted) {
  const std::string names = names_of(hidden);
  const bool is_shortened = hidden.begin()->second.begin > 0;
  notice("reading " + names + " to find the time, because " +
         (is_shortened ? "deleted records keep brokers from looking it up" : "brokers have not found it"));
  try {
    read_for_times(std::move(hidden), admin, cluster, interrupted);
  } catch (const error& why) {
    throw why.with_context("searching " + names + " for a time" + (is_shortened ? " after records were deleted" : ""));
  }
}

/// Brokers pass over records without timestamps. This fails the results that have only such records before them.
void check_skipped_records(admin_session& admin, const cluster_options& cluster, interrupts& interrupted,
                           const std::vector<assignment>& queries, std::vector<offset_result>& results) {
  open_partitions skipped;
  std::vector<topic_partition> partitions;
  for (std::size_t index = 0; index < queries.size(); ++index) {
    const assignment& query = queries[index];
    offset_result& result = results.at(index);
    if (query.from.what() != position::kind::timestamp || result.failure || result.offset <= 0) continue;
    partitions.push_back({query.topic, query.partition});
    skipped[partitions.back()] = {
        .results = {{query.from.value(), &result}}, .end = result.offset, .needs_timestamps = true};
  }
  for (const auto& [where, log] : look_up_bounds(admin, partitions, 0, {}, false)) {
    open_times& times = skipped.at(where);
    times.begin = log.bounds.oldest;
    if (log.bounds.failure) times.results.front().second->failure = log.bounds.failure;
    // Compaction leaves such a gap too, and only reading tells them apart.
    if (log.bounds.failure || log.since_begin != times.end || times.begin >= times.end) skipped.erase(where);
  }
  if (skipped.empty()) return;
  try {
    read_for_times(skipped, admin, cluster, interrupted);
  } catch (const error& why) {
    throw why.with_context("reading " + names_of(skipped) + " to check that the oldest records have timestamps");
  }
}

}  // namespace

std::vector<offset_result> list_checked_offsets(admin_session& admin, const cluster_options& cluster,
                                                interrupts& interrupted, const std::vector<assignment>& queries,
                                                time_check check) {
  std::vector<offset_result> results = admin->list_offsets(queries);
  const bool deletes = check == time_check::for_deletion;
  if (deletes) check_skipped_records(admin, cluster, interrupted, queries, results);
  open_partitions open;
  std::vector<topic_partition> partitions;
  for (std::size_t index = 0; index < queries.size(); ++index) {
    const assignment& query = queries[index];
    offset_result& result = results.at(index);
    if (query.from.what() != position::kind::timestamp || result.failure || result.offset >= 0) continue;
    const auto [entry, is_new] = open.try_emplace({query.topic, query.partition});
    if (is_new) partitions.push_back(entry->first);
    entry->second.results.emplace_back(query.from.value(), &result);
  }

  // Time 0 finds a record in any log that is not empty, unless deleted segments are in the way.
  open_partitions hidden, shortened, whole;
  for (const auto& [where, log] : look_up_bounds(admin, partitions, 0, {}, false)) {
    open_times& times = open.at(where);
    times.begin = log.bounds.oldest;
    times.end = log.bounds.newest;
    times.first = log.since_begin;
    times.needs_timestamps = deletes;
    if (log.bounds.failure) {
      for (const auto& [time, result] : times.results) result->failure = log.bounds.failure;
    } else if (log.bounds.oldest > 0 && log.bounds.oldest < log.bounds.newest) {
      (log.since_begin < 0 ? hidden : shortened).emplace(where, std::move(times));
    } else if (deletes && log.bounds.oldest < log.bounds.newest) {
      // A segment without timestamps can end a broker's search, too.
      (log.since_begin < 0 ? hidden : whole).emplace(where, std::move(times));
    }
  }
  // In this order, a record that has just arrived does not look like one that the broker misses.
  const std::map<topic_partition, timestamp_ms> largest = largest_timestamps(admin, shortened);
  look_up_again(admin, shortened);
  for (auto& [where, times] : shortened)
    std::erase_if(times.results, [](const auto& each) { return each.second->failure || each.second->offset >= 0; });
  std::erase_if(shortened, [](const auto& each) { return each.second.results.empty(); });
  // If timestamps do not ascend, the deleted part of the first segment may be in the way.
  open_partitions suspected;
  for (const auto& [where, time] : largest) {
    auto entry = shortened.extract(where);
    if (!entry || std::ranges::min(entry.mapped().results | std::views::keys) > time) continue;
    // The late record may be a deleted one. Without the permission to read, only a deletion has to fail.
    (deletes ? hidden : suspected).insert(std::move(entry));
  }
  for (const topic_partition& where :
       with_later_record(suspected, time_check::all_records, admin, cluster, interrupted))
    hidden.insert(suspected.extract(where));
  for (const topic_partition& where : with_later_record(shortened, check, admin, cluster, interrupted))
    hidden.insert(shortened.extract(where));
  for (const topic_partition& where :
       with_later_record(whole, time_check::all_records, admin, cluster, interrupted, true))
    hidden.insert(whole.extract(where));
  if (!hidden.empty()) search_by_reading(std::move(hidden), admin, cluster, interrupted);
  return results;
}

}  // namespace kafka::cli
