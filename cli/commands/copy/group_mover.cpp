// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/group_mover.hpp"

#include <algorithm>
#include <functional>
#include <stdexcept>
#include <utility>

#include "cli/text/notice.hpp"

namespace kafka::cli::copying {
namespace {

void check_no_members(const copy_cluster& cluster, const group_description& group) {
  if (group.failure != broker_errc::group_id_not_found) cluster.check(group.failure);
  if (!group.members.empty())
    throw std::runtime_error("it has members in the " + cluster.role + " cluster; stop its consumers");
}

std::vector<group_offsets> list_offsets_of(copy_cluster& cluster, const std::vector<group_query>& queries) {
  if (queries.empty()) return {};
  std::vector<group_offsets> listed = cluster.admin->list_group_offsets(queries, true);
  const bool is_too_old = std::ranges::any_of(listed, [](const group_offsets& each) {
    return each.failure == client_errc::unsupported_version || each.failure == client_errc::value_not_encodable;
  });
  return is_too_old ? cluster.admin->list_group_offsets(queries) : listed;
}

partition_offsets offsets_in(copy_cluster& cluster, const std::string& group,
                             const std::vector<topic_partition>& partitions) {
  if (partitions.empty()) return {};
  const group_offsets listed = list_offsets_of(cluster, {{group, partitions}}).at(0);
  cluster.check(listed.failure);
  partition_offsets offsets;
  for (const group_offset_result& each : listed.offsets) {
    cluster.check(each.failure);
    offsets[each.stored.partition] = each.stored.offset;
  }
  return offsets;
}

/// Runs `step`, and returns the message of its exception, so that one group's failure does not stop the other groups.
/// Empty if `step` succeeds. Rethrows client_errc::closed, which a signal causes.
std::string obstacle_of(const std::function<void()>& step) {
  try {
    step();
    return {};
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    return failure.message();
  } catch (const std::runtime_error& obstacle) {
    return obstacle.what();
  }
}

template <class Positions, class Side>
std::vector<topic_partition> partitions_in(const Positions& positions, Side side) {
  std::vector<topic_partition> partitions;
  partitions.reserve(positions.size());
  for (const auto& each : positions) partitions.push_back((each.*side).partition);
  return partitions;
}

template <class Positions>
partition_offsets source_offsets(const Positions& positions) {
  partition_offsets offsets;
  for (const auto& each : positions) offsets[each.source.partition] = each.source.offset;
  return offsets;
}

}  // namespace

partition_offsets translated(copy_job& job, const partition_offsets& offsets) {
  partition_offsets result;
  std::map<std::string_view, const topic_copy*> earlier;
  std::set<std::string_view> copies;
  for (const auto& [where, offset] : offsets) {
    const topic_copy& topic = job.topics.at(where.topic);
    const progress_page& last = topic.partitions.at(where.partition).page;
    const std::int64_t wanted = std::max(offset, last.begin);
    result[where] = last.translate(wanted).value_or(wanted < last.from ? -1 : last.target_end());
    if (wanted < last.from && copies.insert(topic.name).second) earlier[topic.name] = &topic;
  }
  if (earlier.empty()) return result;
  job.progress.for_each_page(copies, [&](std::string_view copy, const progress_page& page) {
    const auto found = offsets.find({earlier.at(copy)->source.name, page.partition});
    if (found == offsets.end()) return;
    const progress_page& last = earlier.at(copy)->partitions.at(page.partition).page;
    const auto offset = page.translate(std::max(found->second, last.begin));
    if (offset && page.started == last.started && page.number < last.number) result[found->first] = *offset;
  });
  return result;
}

std::vector<group_mover::group_view> group_mover::look_up() {
  const std::vector<std::string>& names = job_.options.groups;
  if (names.empty()) return {};
  const auto describe = [&names](copy_cluster& cluster) {
    error failure;
    std::vector<group_description> described = cluster.admin->describe_groups(names, failure);
    if (failure == client_errc::closed) throw error(failure);
    if (failure) described.assign(names.size(), {.failure = failure});
    return described;
  };
  const std::vector<group_description> in_source = describe(job_.source), in_target = describe(job_.target);
  std::vector<group_view> groups;
  std::vector<group_query> queries;
  for (std::size_t index = 0; index < names.size(); ++index) {
    groups.push_back({names[index], in_source.at(index), in_target.at(index)});
    if (in_source[index].members.empty()) queries.push_back({names[index]});
  }
  std::vector<group_offsets> listed = list_offsets_of(job_.source, queries);
  auto next = listed.begin();
  for (group_view& group : groups) {
    if (group.in_source.members.empty()) group.offsets = std::move(*next++);
  }
  return groups;
}

bool group_mover::has_committed(const group_view& group) {
  if (!group.in_source.members.empty() || group.offsets.failure) return false;
  partition_offsets offsets;
  for (const group_offset_result& each : group.offsets.offsets) {
    if (job_.topics.contains(each.stored.partition.topic)) offsets[each.stored.partition] = each.stored.offset;
  }
  return observed_.try_emplace(group.name, offsets).first->second != offsets;
}

void group_mover::observe() {
  for (const group_view& group : look_up()) has_committed(group);
}

void group_mover::preview(findings& found) {
  for (const group_view& group : look_up()) {
    const std::string obstacle = obstacle_of([&] {
      group_positions positions = positions_of(group);
      check_no_members(job_.target, group.in_target);
      check_copied(positions, true);
      if (!job_.options.cuts_over) return;
      check_uncommitted(group.name, source_offsets(positions));
      translate(positions);
      std::erase_if(positions, [](const group_position& each) {
        return !each.part->stored || each.source.offset > each.part->page.next;
      });
      skip_to_records(group.name, positions);
      drop_reached(group.name, positions);
    });
    const std::string text = "group " + group.name + " cannot be moved now: " + obstacle;
    if (obstacle.empty()) {
      if (job_.options.dry_run) notice("would move group " + group.name);
    } else if (job_.options.cuts_over) {
      found.push_back({finding::needs::repair, text});
    } else {
      job_.warn(text);
    }
  }
}

findings group_mover::move() {
  const std::vector<group_view> groups = look_up();
  const auto began = std::chrono::steady_clock::now();
  findings found;
  for (std::size_t count = 0; count < groups.size(); ++count) {
    if (job_.options.follows && std::chrono::steady_clock::now() - began >= std::chrono::seconds(1)) break;
    const group_view& group = groups[std::exchange(next_, (next_ + 1) % groups.size())];
    const std::string obstacle = obstacle_of([&] { move(group); });
    if (!obstacle.empty())
      found.push_back({finding::needs::repair, "group " + group.name + " was not moved: " + obstacle});
  }
  return found;
}

void group_mover::move(const group_view& group) {
  group_positions positions = positions_of(group);
  partition_offsets offsets = source_offsets(positions);
  if (offsets == moved_[group.name]) return;
  check_no_members(job_.target, group.in_target);
  check_copied(positions, false);
  translate(positions);
  skip_to_records(group.name, positions);
  drop_reached(group.name, positions);
  commit(group.name, positions);
  moved_[group.name] = std::move(offsets);
}

group_mover::group_positions group_mover::positions_of(const group_view& group) {
  check_no_members(job_.source, group.in_source);
  job_.source.check(group.offsets.failure);
  group_positions positions;
  std::set<std::string> others;
  for (const group_offset_result& each : group.offsets.offsets) {
    const topic_partition& where = each.stored.partition;
    const auto found = job_.topics.find(where.topic);
    const bool is_copied = found != job_.topics.end();
    if (!is_copied || !job_.is_selected(where.partition)) {
      // Collect what the group reads but the command does not copy. In a copy within one cluster, other topics do not
      // count, because the group can keep reading them.
      if ((each.stored.offset >= 0 || each.failure) && (is_copied || job_.options.has_own_target))
        others.insert(is_copied ? to_string(where) : where.topic);
      continue;
    }
    job_.source.check(each.failure);
    if (each.stored.offset < 0) continue;
    const topic_copy& topic = found->second;
    const auto part = topic.partitions.find(where.partition);
    if (topic.has_ended()) throw std::runtime_error("this run has given up " + where.topic + ": " + topic.cause);
    if (part == topic.partitions.end()) throw std::runtime_error(to_string(where) + " is not copied");
    if (part->second.page.is_appended)
      throw std::runtime_error("it could skip other records, because a run had --append");
    positions.push_back({&topic, &part->second, each.stored, {.partition = {topic.target.name, where.partition}}});
  }
  if (positions.empty()) {
    check_no_members(job_.target, group.in_target);
    throw std::runtime_error("it has no committed offsets for the source");
  }
  if (job_.options.cuts_over && has_committed(group))
    throw std::runtime_error("it still commits offsets in the source; stop its consumers");
  if (others.empty()) return positions;
  const std::string text = " also reads " + list_names({others.begin(), others.end()});
  if (job_.options.cuts_over)
    throw std::runtime_error("it" + text +
                             "; name all its topics, or remove unused offsets with kafka-cli groups delete-offsets");
  job_.warn("group " + group.name + text + ", for which this run does not move it");
  return positions;
}

/// Throws if the group's offset in a partition is outside the copied range. Such an offset is accepted if no records
/// lie between it and the range.
void group_mover::check_copied(group_positions& positions, bool is_preview) {
  const auto ahead = [](const topic_partition& where) {
    return std::runtime_error("it is ahead of the copy in " + to_string(where));
  };
  const partition_spans logs =
      job_.source.logs_of(partitions_in(positions, &group_position::source), copy_cluster::up_to::last_stable);
  partition_spans before, after;
  for (group_position& each : positions) {
    const topic_partition& where = each.source.partition;
    const offset_span log = logs.at(where);
    each.source_end = log.to;
    if (each.source.offset > log.to) throw ahead(where);
    if (each.part->page.complete_from > log.to)
      throw std::runtime_error("an open transaction precedes the range in " + to_string(where));
    before[where] = {std::max(each.source.offset, log.from), each.part->page.complete_from};
    // With --follow, the copy will catch up with any group, so a preview does not check whether the group is ahead.
    if (is_preview && job_.options.follows) continue;
    after[where] = {std::max(is_preview ? each.part->likely_end : each.part->page.next, log.from), each.source.offset};
  }
  if (const auto unread = job_.source.first_records(before); !unread.empty())
    throw std::runtime_error("it has yet to read records of " + to_string(unread.begin()->first) +
                             " that are outside the range");
  if (const auto uncopied = job_.source.first_records(after); !uncopied.empty()) throw ahead(uncopied.begin()->first);
}

/// Checks the partitions in which the group has no offset in the source. Nothing is committed for them, so consumers
/// would start where auto.offset.reset says, or at an offset that an earlier test of the application has left in the
/// target.
void group_mover::check_uncommitted(const std::string& group, const partition_offsets& committed) {
  std::vector<topic_partition> targets;
  std::vector<std::string> unread;
  for (const topic_copy* topic : job_.active()) {
    const auto first = committed.lower_bound({topic->source.name, 0});
    const bool is_read = first != committed.end() && first->first.topic == topic->source.name;
    for (const auto& [number, part] : topic->partitions) {
      const topic_partition where{topic->source.name, number};
      if (committed.contains(where)) continue;
      if (is_read && part.likely_end > part.page.begin) unread.push_back(to_string(where));
      if (part.page.records > 0) targets.push_back({topic->target.name, number});
    }
  }
  for (const auto& [where, offset] : offsets_in(job_.target, group, targets)) {
    if (offset > 0)
      allow_skipping("group " + group + " keeps its offset in the target " + to_string(where) +
                     ", but has none in the source; kafka-cli groups delete-offsets removes it");
  }
  if (!unread.empty())
    allow_skipping("group " + group + " has no offset in " + list_names(unread) +
                   ", so auto.offset.reset=latest may skip the records there; kafka-cli groups reset-offsets sets one");
}

void group_mover::translate(group_positions& positions) {
  const partition_offsets offsets = translated(job_, source_offsets(positions));
  for (group_position& each : positions) {
    each.target.offset = offsets.at(each.source.partition);
    if (each.target.offset < 0)
      throw std::runtime_error("the progress topic has lost its offset in " + to_string(each.source.partition));
    const std::int64_t others_from = each.part->page.others_from;
    if (others_from >= 0 && each.target.offset > others_from)
      throw std::runtime_error("at offset " + std::to_string(each.target.offset) + " of the target " +
                               to_string(each.target.partition) +
                               ", it would skip records of another writer from offset " + std::to_string(others_from) +
                               " on; kafka-cli groups reset-offsets can set either offset");
  }
}

/// Throws if a translated offset is beyond the end of the target, which must then have been truncated or recreated. The
/// group would skip the records that are copied there later.
void group_mover::check_ends(const group_positions& positions, const partition_spans& stable) {
  group_positions beyond = positions;
  std::erase_if(beyond, [&](const auto& each) { return each.target.offset <= stable.at(each.target.partition).to; });
  if (beyond.empty()) return;
  const partition_spans logs =
      job_.target.logs_of(partitions_in(beyond, &group_position::target), copy_cluster::up_to::high_watermark);
  for (const group_position& each : beyond) {
    if (each.target.offset > logs.at(each.target.partition).to)
      throw std::runtime_error("the target " + to_string(each.target.partition) + " was truncated or recreated");
  }
}

/// Advances each target offset to the next committed record that exists. Otherwise markers and aborted records would
/// count as lag, and a deleted offset would make the group apply auto.offset.reset.
void group_mover::skip_to_records(const std::string& group, group_positions& positions) {
  partition_spans rest =
      job_.target.logs_of(partitions_in(positions, &group_position::target), copy_cluster::up_to::last_stable);
  check_ends(positions, rest);
  for (group_position& each : positions) {
    offset_span& log = rest.at(each.target.partition);
    if (each.target.offset < std::min(log.from, each.part->page.target_end()))
      allow_skipping("the target " + to_string(each.target.partition) + " has deleted records that group " + group +
                     " has not read in the source");
    log.from = each.target.offset = std::max(each.target.offset, log.from);
  }
  try {
    const auto firsts = job_.target.first_records(rest);
    for (group_position& each : positions) {
      const auto first = firsts.find(each.target.partition);
      each.target.offset =
          first != firsts.end() ? first->second : std::max(each.target.offset, rest.at(each.target.partition).to);
    }
  } catch (const error& failure) {
    if (failure != broker_errc::topic_authorization_failed) throw;
  }
}

void group_mover::drop_reached(const std::string& group, group_positions& positions) {
  partition_offsets present = offsets_in(job_.target, group, partitions_in(positions, &group_position::target));
  std::erase_if(positions, [&](const group_position& each) {
    const std::int64_t reached = present.try_emplace(each.target.partition, -1).first->second;
    if (reached > each.target.offset)
      allow_skipping("group " + group + " keeps its offset in the target " + to_string(each.target.partition) +
                     ", where it is further than in the source; kafka-cli groups delete-offsets removes it");
    return reached >= each.target.offset;
  });
}

void group_mover::allow_skipping(const std::string& text) {
  if (!job_.options.forces) throw std::runtime_error(text + "; --force moves it anyway");
  job_.warn(text);
}

bool group_mover::group_position::keeps_distances() const {
  const progress_page& last = part->page;
  // Markers may come before the records that are not copied yet, and earlier pages are not at hand.
  if (source_end > last.next || source.offset < last.from || last.others_from >= 0) return false;
  return std::ranges::all_of(last.runs, [this](const offset_run& run) {
    return run.source + run.count <= source.offset || run.target - target.offset == run.source - source.offset;
  });
}

void group_mover::commit(const std::string& group, const group_positions& positions) {
  std::vector<group_offset> offsets;
  std::string moves;
  for (const group_position& each : positions) {
    offsets.push_back(each.target);
    if (is_portable(each.source.metadata, each.source.offset, each.source_end, each.keeps_distances())) {
      offsets.back().metadata = each.source.metadata;
    } else {
      job_.warn("group " + group + " will repeat any records that it has processed beyond its committed offsets, " +
                "because their metadata could cover other records in the target");
    }
    moves += (moves.empty() ? "" : ", ") + to_string(each.target.partition) + " at " +
             std::to_string(each.target.offset) + " (source: " + std::to_string(each.source.offset) + ")";
  }
  if (offsets.empty()) return notice("group " + group + " needs no move");
  for (const group_offset_result& each : job_.target.admin->alter_group_offsets(group, offsets))
    job_.target.check(each.failure);
  notice("moved group " + group + ": " + moves);
}

}  // namespace kafka::cli::copying
