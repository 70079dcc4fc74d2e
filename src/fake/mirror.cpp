// SPDX-License-Identifier: Apache-2.0
#include "fake/mirror.hpp"

#include <algorithm>
#include <iterator>
#include <stdexcept>
#include <utility>

#include "fake/log/records.hpp"

namespace kafka::fake {

mirror_source::batches committed_batches(const partition_state& partition, buffer_pool& buffers) {
  mirror_source::batches out;
  const std::int64_t start = partition.log.start_offset();
  const std::vector<aborted_range> aborted = partition.transactions.aborted(start, partition.log.end_offset());
  for_each_batch(partition.log, partition.last_stable_offset(), [&](const protocol::record_batch& batch) {
    const bool is_aborted = batch.header().is_transactional() && std::ranges::any_of(aborted, [&](const auto& one) {
                              return one.producer_id == batch.header().producer_id &&
                                     one.first_offset <= batch.base_offset() && batch.base_offset() < one.last_offset;
                            });
    if (!is_aborted) append_records(batch, start, buffers, out.emplace_back());
    return true;
  });
  return out;
}

namespace {

void throw_if_refused(const refusal& refused) {
  if (refused) throw std::invalid_argument("fake cluster: cannot mirror a topic: " + refused.message);
}

topic_state& mirrored_topic(const mirror_source::topic& source, cluster_state& to) {
  const auto count = static_cast<std::int32_t>(source.partitions.size());
  while (!to.find_topic(source.name)) {
    topic_plan plan{.name = source.name, .partitions = count};
    plan.configs.assign(source.configs.begin(), source.configs.end());
    throw_if_refused(to.create_topic(plan, false));
    // Clusters with the same seed draw the same ids.
    if (to.find_topic(source.name)->id == source.id) to.delete_topic(source.name);
  }
  topic_state& topic = *to.find_topic(source.name);
  if (topic.partitions.size() < source.partitions.size())
    throw_if_refused(to.add_partitions(source.name, count, std::nullopt, false));
  return topic;
}

void copy_records(const mirror_source::topic& source, cluster_state& to, instant now) {
  topic_state& topic = mirrored_topic(source, to);
  for (std::size_t index = 0; index < source.partitions.size(); ++index) {
    partition_state& partition = topic.partitions[index];
    if (std::exchange(partition.mirror_of, source.id) != source.id) partition.mirrored.clear();
    for (std::vector<fake_record> batch : source.partitions[index]) {
      const std::int64_t last = partition.mirrored.empty() ? -1 : partition.mirrored.rbegin()->first;
      std::erase_if(batch, [&](const fake_record& one) { return one.offset <= last; });
      if (batch.empty()) continue;
      std::int64_t offset = to.append(topic, partition, make_batch(batch, now.wall, to.buffers()).span(), now);
      for (const fake_record& one : batch) partition.mirrored[one.offset] = offset++;
    }
  }
}

/// The offset of the first copy that a group at `offset` of the source has not read.
std::int64_t translated(const partition_state& partition, std::int64_t offset) {
  const auto next = partition.mirrored.lower_bound(offset);
  if (next != partition.mirrored.end()) return next->second;
  return partition.mirrored.empty() ? partition.log.end_offset() : std::prev(next)->second + 1;
}

}  // namespace

mirror_source read_for_mirror(cluster_state& from) {
  mirror_source out{from.cluster_id(), {}, {}};
  for (const auto& [name, topic] : from.topics()) {
    if (topic.internal) continue;
    out.topics.push_back({name, topic.id, topic.configs, {}});
    for (const partition_state& partition : topic.partitions)
      out.topics.back().partitions.push_back(committed_batches(partition, from.buffers()));
  }
  for (const std::string& group : from.offsets().group_names()) out.groups[group] = from.offsets().all(group);
  return out;
}

void write_to_mirror(const mirror_source& from, cluster_state& to, instant now) {
  if (from.cluster_id == to.cluster_id())
    throw std::invalid_argument("fake cluster: a mirror requires another seed or cluster_id than its source");
  for (const mirror_source::topic& topic : from.topics) copy_records(topic, to, now);
  for (const auto& [group, offsets] : from.groups) {
    for (const auto& [where, committed] : offsets) {
      const partition_state* const partition = to.find_partition(where.first, where.second);
      if (!partition) continue;
      to.offsets().commit(group, where,
                          {translated(*partition, committed.offset), committed.leader_epoch, committed.metadata}, now);
    }
  }
}

}  // namespace kafka::fake
