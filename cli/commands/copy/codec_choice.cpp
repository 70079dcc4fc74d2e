// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/codec_choice.hpp"

#include <algorithm>
#include <functional>
#include <utility>

#include "cli/commands/copy/batch_headers.hpp"

namespace kafka::cli::copying {
namespace {

using next_offsets = std::map<topic_partition, std::int64_t>;

std::map<topic_partition, batch_summary> fetch_headers(copy_job& job, const next_offsets& offsets,
                                                       std::int32_t bytes_max) {
  std::map<std::int32_t, next_offsets> by_leader;
  for (const auto& [where, offset] : offsets) {
    const auto& partitions = job.topics.at(where.topic).source.partitions;
    const auto found = std::ranges::find(partitions, where.partition, &partition_description::partition);
    if (found != partitions.end() && found->leader >= 0) by_leader[found->leader][where] = offset;
  }
  std::map<topic_partition, batch_summary> summaries;
  for (const auto& [leader, led] : by_leader) {
    try {
      summaries.merge(decode_header_fetch(job.source.admin->request(
          {api_key::fetch, header_fetch_version, encode_header_fetch(led, bytes_max), leader})));
    } catch (const error& failure) {
      if (!is_transient(failure) && !job.interrupted)
        job.warn("cannot find out how the source is compressed (-z selects a codec): " + failure.name());
    }
  }
  std::erase_if(summaries, [&offsets](const auto& each) { return !offsets.contains(each.first); });
  return summaries;
}

void set_codec(topic_copy& topic, compression codec) {
  topic.knows_codec = true;
  if (codec == compression::none || codec == std::exchange(topic.codec, codec)) return;
  // The next producer's records may precede the marker of the last one.
  for (auto& [number, part] : topic.partitions) part.watch.awaits_marker = false;
}

}  // namespace

void look_up_codecs(copy_job& job, const topic_list& topics, const std::set<topic_copy*>& needed) {
  next_offsets open;
  for (const topic_copy* topic : topics) {
    for (const auto& [number, part] : topic->partitions) {
      if (!topic->knows_codec) open[{topic->source.name, number}] = part.page.next;
    }
  }
  // Brokers omit a batch that exceeds the limit, unless it is the first of the response.
  for (std::int32_t bytes_max = 16 << 10; !open.empty(); bytes_max = std::min(bytes_max * 4, 4 << 20)) {
    std::map<std::string, bytes_by_codec> sums;
    next_offsets later;
    bool has_advanced = false;
    for (const auto& [where, summary] : fetch_headers(job, open, bytes_max)) {
      bytes_by_codec& sum = sums[where.topic];
      std::ranges::transform(sum, summary.bytes, sum.begin(), std::plus());
      const std::int64_t next = std::max(summary.next, open.at(where));
      has_advanced = has_advanced || next > open.at(where);
      if (next < summary.end) later[where] = next;
    }
    for (const auto& [name, sum] : sums) {
      if (sum != bytes_by_codec{}) set_codec(job.topics.at(name), main_codec(sum));
    }
    if (!has_advanced) return;
    // One partition of each topic is enough, now that it is known which have batches. A large limit lets few topics
    // fill a response, so asking for all would hold up the copy for a round trip for each.
    std::set<std::string> asked;
    open.clear();
    for (const auto& [where, next] : later) {
      topic_copy& topic = job.topics.at(where.topic);
      if (!topic.knows_codec && needed.contains(&topic) && asked.insert(where.topic).second) open[where] = next;
    }
  }
}

void size_comparison::compare(copy_job& job, const consumer_metrics& read,
                              const std::map<std::string, std::uint64_t>& written) {
  constexpr std::uint64_t first_limit = 32U << 10U;
  for (const auto& [name, counts] : read.topics) {
    topic_copy& topic = job.topics.at(name);
    const auto target = written.find(topic.target.name);
    const std::uint64_t tolerated = counts.bytes + counts.bytes / 4;
    std::uint64_t& limit = limits_.try_emplace(name, first_limit).first->second;
    if (target == written.end() || target->second <= tolerated + limit) continue;
    if (topic.has_size_retention && (job.fixed_codec || limit > first_limit))
      job.warn("the target " + topic.target.name +
               " is less compressed than its source, so its retention.bytes may delete records that the source keeps");
    limit = 2 * (target->second - tolerated);
    topic.knows_codec = job.fixed_codec.has_value();
  }
}

}  // namespace kafka::cli::copying
