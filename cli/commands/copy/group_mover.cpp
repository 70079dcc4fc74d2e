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
  if (!group.members.empty()) throw std::runtime_error("it has members in the " + cluster.role + " cluster");
}

std::vector<group_offsets> list_offsets_of(copy_cluster& cluster, const std::vector<group_query>& queries) {
  if (queries.empty()) return {};
  std::vector<group_offsets> listed = cluster.admin->list_group_offsets(queries, true);
  const bool is_too_old = std::ranges::any_of(listed, [](const group_offsets& each) {
    return each.failure == client_errc::unsupported_version || each.failure == client_errc::value_not_encodable;
  });
  return is_too_old ? cluster.admin->list_group_offsets(queries) : listed;
}

std::map<topic_partition, group_offset> committed_offsets(copy_cluster& cluster, const std::string& group,
                                                          const std::vector<topic_partition>& partitions) {
  const group_offsets listed = list_offsets_of(cluster, {{group, partitions}}).at(0);
  cluster.check(listed.failure);
  std::map<topic_partition, group_offset> offsets;
  for (const group_offset_result& each : listed.offsets) {
    cluster.check(each.failure);
    if (each.stored.offset >= 0) offsets[each.stored.partition] = each.stored;
  }
  return offsets;
}

/// What `step` throws, so that one group does not stop the others. Empty if it succeeds.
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

}  // namespace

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

void group_mover::preview() {
  for (const group_view& group : look_up()) {
    const std::string obstacle = obstacle_of([&] {
      const group_positions positions = positions_of(group);
      check_no_members(job_.target, group.in_target);
      check_copied(positions, true);
    });
    if (!obstacle.empty()) {
      job_.warn("group " + group.name + " cannot be moved now: " + obstacle);
    } else if (job_.options.dry_run) {
      notice("would move group " + group.name);
    }
  }
}

findings group_mover::move() {
  return move_for(std::chrono::steady_clock::duration::max());
}

findings group_mover::move_some() {
  return move_for(std::chrono::seconds(1));
}

findings group_mover::move_for(std::chrono::steady_clock::duration time) {
  const std::vector<group_view> groups = look_up();
  const auto began = std::chrono::steady_clock::now();
  findings found;
  for (std::size_t count = 0; count < groups.size() && std::chrono::steady_clock::now() - began < time; ++count) {
    const group_view& group = groups[std::exchange(next_, (next_ + 1) % groups.size())];
    const std::string obstacle = obstacle_of([&] { move(group); });
    if (!obstacle.empty())
      found.push_back({finding::needs::repair, "group " + group.name + " was not moved: " + obstacle});
  }
  return found;
}

void group_mover::move(const group_view& group) {
  group_positions positions = positions_of(group);
  std::map<topic_partition, std::int64_t> offsets;
  for (const group_position& each : positions) offsets[each.source.partition] = each.source.offset;
  if (offsets == moved_[group.name]) return;
  check_no_members(job_.target, group.in_target);
  check_copied(positions, false);
  translate(positions);
  check_other_records(positions);
  skip_to_records(group.name, positions);
  commit(group.name, positions);
  moved_[group.name] = std::move(offsets);
}

group_mover::group_positions group_mover::positions_of(const group_view& group) {
  check_no_members(job_.source, group.in_source);
  job_.source.check(group.offsets.failure);
  group_positions positions;
  for (const group_offset_result& each : group.offsets.offsets) {
    const topic_partition& where = each.stored.partition;
    const auto found = job_.topics.find(where.topic);
    if (found == job_.topics.end() || !job_.is_selected(where.partition)) continue;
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
  if (!positions.empty()) return positions;
  check_no_members(job_.target, group.in_target);
  throw std::runtime_error("it has no committed offsets for the source");
}

/// An offset outside the copied range is as good as the nearest one inside, if there are no records between them.
void group_mover::check_copied(const group_positions& positions, bool is_preview) {
  const auto ahead = [](const topic_partition& where) {
    return std::runtime_error("it is ahead of the copy in " + to_string(where));
  };
  const partition_spans logs =
      job_.source.logs_of(partitions_in(positions, &group_position::source), copy_cluster::up_to::last_stable);
  partition_spans before, after;
  for (const group_position& each : positions) {
    const topic_partition& where = each.source.partition;
    const offset_span log = logs.at(where);
    if (each.source.offset > log.to) throw ahead(where);
    if (each.part->page.complete_from > log.to)
      throw std::runtime_error("an open transaction precedes the range in " + to_string(where));
    before[where] = {std::max(each.source.offset, log.from), each.part->page.complete_from};
    // A run that follows catches up with any group.
    if (is_preview && job_.options.follows) continue;
    after[where] = {std::max(is_preview ? each.part->likely_end : each.part->page.next, log.from), each.source.offset};
  }
  if (const auto unread = job_.source.first_records(before); !unread.empty())
    throw std::runtime_error("it has yet to read records of " + to_string(unread.begin()->first) +
                             " that are outside the range");
  if (const auto uncopied = job_.source.first_records(after); !uncopied.empty()) throw ahead(uncopied.begin()->first);
}

void group_mover::translate(group_positions& positions) {
  const auto offset_of = [](const group_position& one) { return std::max(one.source.offset, one.part->page.begin); };
  std::map<std::pair<std::string_view, std::int32_t>, group_position*> earlier;
  for (group_position& each : positions) {
    const progress_page& last = each.part->page;
    if (offset_of(each) < last.from) {
      earlier[{each.topic->name, last.partition}] = &each;
    } else {
      each.target.offset = last.translate(offset_of(each)).value_or(last.target_end());
    }
  }
  if (earlier.empty()) return;
  std::set<std::string_view> copies;
  for (const auto& [where, position] : earlier) copies.insert(where.first);
  job_.progress.for_each_page(copies, [&](std::string_view copy, const progress_page& page) {
    const auto found = earlier.find({copy, page.partition});
    if (found == earlier.end() || page.started != found->second->part->page.started) return;
    if (const auto offset = page.translate(offset_of(*found->second))) found->second->target.offset = *offset;
  });
  for (const group_position& each : positions) {
    if (each.target.offset < 0)
      throw std::runtime_error("the progress topic has lost its offset in " + to_string(each.source.partition));
  }
}

void group_mover::check_other_records(const group_positions& positions) {
  for (const group_position& each : positions) {
    const std::int64_t others_from = each.part->page.others_from;
    if (others_from >= 0 && each.target.offset > others_from)
      throw std::runtime_error("at offset " + std::to_string(each.target.offset) + " of the target " +
                               to_string(each.target.partition) +
                               ", it would skip records of another writer from offset " + std::to_string(others_from) +
                               " on; kafka-cli groups reset-offsets can set either offset");
  }
}

/// Markers and aborted records would count as lag, and a deleted offset would make the group apply its reset policy.
void group_mover::skip_to_records(const std::string& group, group_positions& positions) {
  partition_spans rest =
      job_.target.logs_of(partitions_in(positions, &group_position::target), copy_cluster::up_to::last_stable);
  for (group_position& each : positions) {
    offset_span& log = rest.at(each.target.partition);
    if (each.target.offset < std::min(log.from, each.part->page.target_end()))
      job_.warn("the target " + to_string(each.target.partition) + " has deleted records that group " + group +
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

void group_mover::commit(const std::string& group, const group_positions& positions) {
  const auto present = committed_offsets(job_.target, group, partitions_in(positions, &group_position::target));
  std::vector<group_offset> offsets;
  std::string moves;
  for (const group_position& each : positions) {
    const std::string name = to_string(each.target.partition);
    const auto old = present.find(each.target.partition);
    const std::int64_t reached = old == present.end() ? -1 : old->second.offset;
    if (reached > each.target.offset)
      job_.warn("group " + group + " keeps its offset in the target " + name +
                ", where it is further than in the source");
    if (reached >= each.target.offset) continue;
    offsets.push_back(each.target);
    if (each.source.metadata.starts_with("asio-kafka:")) {
      job_.warn("group " + group +
                " will repeat the records that run_parallel has processed beyond its committed offsets");
    } else {
      offsets.back().metadata = each.source.metadata;
    }
    moves += (moves.empty() ? "" : ", ") + name + " at " + std::to_string(each.target.offset) +
             " (source: " + std::to_string(each.source.offset) + ")";
  }
  if (offsets.empty()) return notice("group " + group + " needs no move");
  for (const group_offset_result& each : job_.target.admin->alter_group_offsets(group, offsets))
    job_.target.check(each.failure);
  notice("moved group " + group + ": " + moves);
}

}  // namespace kafka::cli::copying
