// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/dead_letters/letter_topic.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "cli/session/topic_offsets.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli::letters {

letter_topic::letter_topic(const std::string& name, const cluster_options& cluster, admin_session& admin,
                           const context& work)
    : name_(name), cluster_(cluster), admin_(admin), interrupted_(work.interrupted) {
  const topic_description topic = describe();
  id_ = topic.id;
  std::vector<topic_partition> partitions;
  partitions.reserve(topic.partitions.size());
  for (const partition_description& each : topic.partitions) partitions.push_back({name, each.partition});

  // The ends come first, so that only an open transaction can leave a stable offset before them.
  const auto written = look_up_bounds(admin, partitions, {}, {}, false);
  std::vector<topic_partition> blocked;
  for (const auto& [where, stable] : look_up_bounds(admin, partitions, {}, {}, true)) {
    if (stable.bounds.failure) throw error(stable.bounds.failure);
    spans_[where] = {stable.bounds.oldest, stable.bounds.newest};
    if (stable.bounds.newest < written.at(where).bounds.newest) blocked.push_back(where);
  }
  if (!blocked.empty())
    print_warning(work.command, "an open transaction hides the latest letters in " + text_of(blocked));
}

void letter_topic::check_not_recreated() const {
  if (describe().id != id_) throw error(client_errc::topic_recreated, "topic " + name_);
}

void letter_topic::read(const partition_spans& spans, const letter_visitor& visit) const {
  consumer_config config = scan_config(make_consumer_config(cluster_));
  // The record of an aborted letter is processed again anyway.
  config.read_committed = true;
  // Letters arrive faster than they are handled, so a large topic fills this buffer.
  config.prefetch_bytes_max = std::min<std::size_t>(config.prefetch_bytes_max, 16U << 20U);
  consumer source(std::move(config));
  letter_reader reader;
  const auto on_record = [&](const topic_partition&, const record_view& record) {
    visit(record, reader.read(record));
    return true;
  };
  scan_spans(source, admin_, spans, {on_record}, cluster_.timeout, interrupted_);
}

topic_description letter_topic::describe() const {
  topic_description topic = admin_->describe_topics({name_}).at(0);
  if (topic.failure) throw error(topic.failure);
  return topic;
}

}  // namespace kafka::cli::letters
