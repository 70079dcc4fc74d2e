// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/dead_letters/replay_progress.hpp"

#include <algorithm>

#include "base/keys_of.hpp"
#include "cli/session/topic_offsets.hpp"

namespace kafka::cli::letters {
namespace {

constexpr std::string_view topic_id_key = "topic-id=";

}  // namespace

replay_progress::replay_progress(const letter_topic& topic, std::string_view letters_group)
    : topic_(topic),
      name_("kafka-cli-replay:" + topic.name() + ':' + std::string(letters_group)),
      metadata_(topic.id().is_zero() ? std::string() : std::string(topic_id_key) + topic.id().str()) {}

partition_spans replay_progress::unsent(admin_session& admin, bool require_stable) const {
  partition_spans spans = topic_.spans();
  const group_offsets progress = admin->list_group_offsets({{name_, keys_of(spans)}}, require_stable).at(0);
  if (progress.failure) throw explained(progress.failure);
  for (const auto& [stored, failure] : progress.offsets) {
    if (failure) throw explained(failure);
    // Brokers remove the offsets of a deleted topic, but not at once. An offset without an id was set by an operator.
    const bool has_ids = !metadata_.empty() && stored.metadata.starts_with(topic_id_key);
    if (has_ids && stored.metadata != metadata_) continue;
    offset_span& span = spans.at(stored.partition);
    if (stored.offset > span.to) check_within_log(admin, stored);
    span.from = std::max(span.from, stored.offset);
  }
  return spans;
}

group_offset replay_progress::offset_at(const topic_partition& where, std::int64_t next) const {
  return {.partition = where, .offset = next, .metadata = metadata_, .topic_id = topic_.id()};
}

error replay_progress::explained(const error& failure) const {
  const bool is_denied = failure == broker_errc::group_authorization_failed ||
                         failure == broker_errc::transactional_id_authorization_failed;
  if (!is_denied) return failure;
  return failure.with_context("replay needs Read on the group and Write on the transactional id " + name_);
}

void replay_progress::check_within_log(admin_session& admin, const group_offset& stored) const {
  const offset_bounds log = look_up_bounds(admin, {stored.partition}).at(stored.partition);
  if (log.failure) throw error(log.failure);
  if (stored.offset <= log.newest) return;
  throw error(client_errc::no_such_offset,
              to_string(stored.partition) + " ends at offset " + std::to_string(log.newest) +
                  ", but was replayed up to " + std::to_string(stored.offset) +
                  ", so it was truncated or recreated; choose where to continue with kafka-cli groups reset-offsets " +
                  name_);
}

}  // namespace kafka::cli::letters
