// SPDX-License-Identifier: Apache-2.0
#include "cli/session/compacted_ends.hpp"

#include <algorithm>
#include <utility>

#include "cli/text/table.hpp"
#include "client/facade/tool_consumer.hpp"

namespace kafka::cli {
namespace {

/// How far the log may be compacted. Compaction stops at an open transaction, and so does the lag.
std::int64_t head_of_log(const consumer& reader, const topic_partition& where) {
  // In this order, the head is never underestimated.
  const std::int64_t lag = reader.lag_of(where).value_or(0);
  const std::int64_t position = reader.position_of(where).value_or(0);
  const std::int64_t high_watermark = std::max(position, reader.end_offset_of(where).value_or(0));
  return std::min(position + lag, high_watermark);
}

}  // namespace

std::optional<bool> has_compaction(admin& client, const std::string& topic) {
  error unknown;
  for (const config_description& described : client.describe_configs({{.name = topic}}, unknown)) {
    for (const config_entry& each : described.entries) {
      if (each.name == "cleanup.policy" && each.value) return each.value->find("compact") != std::string::npos;
    }
  }
  return std::nullopt;
}

std::int64_t compacted_ends::extend(const consumer& reader, const topic_partition& where, std::int64_t end) {
  const std::int64_t gap_end = client::tool_consumer::last_gap_end(reader, where);
  if (gap_end < 0) return end;
  const std::int64_t checked_end = std::exchange(checked_ends_[where], end);
  if (gap_end <= checked_end) return end;
  const std::int64_t head = head_of_log(reader, where);
  if (head <= end || !is_compacted(where.topic)) return end;

  // A reader that is slower than the producers would never get there.
  const clock::time_point now = clock::now();
  const clock::time_point deadline =
      deadlines_.try_emplace(where, now + (now - began_) + cluster_.timeout).first->second;
  if (now < deadline) return head;
  outrun_.push_back(where);
  return end;
}

std::string compacted_ends::describe(const std::vector<topic_partition>& outrun) {
  return "keys of " + text_of(outrun) +
         " may be missing, because compaction may have replaced records by later ones that were not read; pause the "
         "producers, or raise --timeout";
}

bool compacted_ends::is_compacted(const std::string& topic) {
  const auto [known, is_new] = is_compacted_.try_emplace(topic, true);
  if (is_new) known->second = has_compaction(*admin_session(cluster_, interrupted_), topic).value_or(true);
  return known->second;
}

}  // namespace kafka::cli
