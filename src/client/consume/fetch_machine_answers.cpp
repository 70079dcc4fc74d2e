// SPDX-License-Identifier: Apache-2.0
// Handles the responses to the fetch machine's requests.
#include <algorithm>

#include "client/consume/aborted_filter.hpp"
#include "client/consume/fetch_machine.hpp"

namespace kafka::client {

namespace {

/// A leader may recommend a follower that is gone or behind until it notices that itself. For this time it is not asked
/// for a nearer replica again.
constexpr auto follower_pause = std::chrono::seconds(10);
/// After records without a topic id, metadata follows within this time, because the last may be from a lagging broker.
constexpr auto name_check_delay = std::chrono::seconds(5);
/// A probe only avoids repeated records, so a broker that keeps rejecting it must not stop the partition.
constexpr unsigned probe_failures_max = 3;

/// The size of the records.
std::size_t bytes_of(const protocol::fetch_response& response) {
  std::size_t out = 0;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) out += partition.records ? partition.records->size() : 0;
  }
  return out;
}

/// The size of the largest complete batch; 0 if the response arrived too fast for that to matter.
std::size_t largest_batch_of(const protocol::fetch_response& response, const response_timing& timing) {
  if (timing.transfer < fetch_size::slow_batch) return 0;
  batch_sizes sizes;
  for (const auto& topic : response.responses) {
    for (const auto& partition : topic.partitions) {
      if (partition.records) sizes.add(*partition.records);
    }
  }
  return sizes.largest;
}

/// Where reading can continue after the batch at `position` that `reader` has just failed on. The header of that batch
/// may be damaged too, so the result is rather too low than too high.
std::int64_t offset_after_failure(protocol::record_batch_reader reader, std::int64_t position) {
  const protocol::batch_failure bad = reader.failure();
  const protocol::record_batch_header header = reader.batch().header();
  std::int64_t next = bad.next_offset;
  if (reader.next() == protocol::batch_step::batch && reader.batch().header().magic >= 2) {
    next = reader.batch().base_offset();
  } else if (header.magic >= 2 && header.base_offset == bad.base_offset && next > bad.base_offset) {
    next = bad.base_offset + std::clamp<std::int64_t>(header.record_count, 1, next - bad.base_offset);
  }
  return std::max(next, position + 1);
}

/// An offset after the last one that is missing before this batch or in it; -1 if none is. The log is read from
/// `position`.
std::int64_t gap_end_of(const protocol::record_batch& batch, std::int64_t position) {
  const protocol::record_batch_header& header = batch.header();
  const bool counts_records = header.magic >= 2;
  if (counts_records && header.record_count < batch.next_offset() - batch.base_offset()) return batch.next_offset();
  return batch.base_offset() > position ? batch.base_offset() : -1;
}

}  // namespace

fetched fetch_machine::news_of(const entry& partition) const {
  fetched result;
  result.partition = partition.first;
  result.version = partition.second.version;
  result.topic_id = partition.second.seen.id;
  result.from_offset = result.next_offset = partition.second.state.offset;
  result.next_epoch = partition.second.state.offset_epoch;
  return result;
}

void fetch_machine::report(const entry& partition, const error& failure) {
  fetched result = news_of(partition);
  result.failure = failure.with_context("fetch of " + to_string(partition.first))
                       .with_partition(partition.first, failure.next_offset());
  fetched_.push_back(std::move(result));
}

fetch_machine::entry* fetch_machine::asked(request_id id, std::string_view topic, std::int32_t partition) {
  const auto found = states_.find(topic_partition{std::string(topic), partition});
  return found != states_.end() && found->second.state.asked_by == id ? &*found : nullptr;
}

std::vector<node> fetch_machine::on_reply(reply& answer, metadata& cluster, steady_time now) {
  const auto found = in_flight_.find(answer.id);
  if (found == in_flight_.end()) return {};
  const sent_request sent = found->second;
  if (keep_lookup_ahead(answer)) return {};
  changed_ = changed_ || sent.what != purpose::fetch || answer.failure;
  in_flight_.erase(found);
  if (sent.what == purpose::farewell) {
    if (closing_ != 0) --closing_;
    return {};
  }
  if (sent.what == purpose::abandoned) {
    sources_[sent.node_id].has_abandoned = false;
    observe(sent, answer, now);
    return {};
  }
  if (sent.what == purpose::fetch) {
    source& from = sources_[sent.node_id];
    from.busy = false;
    observe(sent, answer, now);
    from.was_throttled = from.was_throttled || observed_.back().throttle_ms > 0;
    // Fetches on the spare connection do not wait, so empty ones must not be repeated.
    if (answer.failure || (answer.connection == from.spare && observed_.back().bytes == 0)) from.spare_until = {};
  }
  std::vector<node> named;
  if (sent.what == purpose::check && answer.failure == client_errc::unsupported_version) {
    skip_check(answer.id);
  } else if (answer.failure) {
    if (sent.what == purpose::fetch) {
      sources_[sent.node_id].session.lost();
      sources_[sent.node_id].size.on_failure();
      sources_[sent.node_id].version = -1;
    }
    on_failure(sent.asker, answer.failure, cluster, now);
  } else if (auto* checked = get_if<protocol::offset_for_leader_epoch_response>(&answer.response)) {
    on_check(*checked, answer, cluster, now);
  } else if (auto* lookup = get_if<protocol::list_offsets_response>(&answer.response)) {
    on_query_reply(answer, now);
    on_lookup(*lookup, answer, cluster, now);
  } else if (auto* response = get_if<protocol::fetch_response>(&answer.response)) {
    on_fetch(sent, *response, answer, cluster, now);
    for (auto& endpoint : response->node_endpoints) {
      named.push_back({endpoint.node_id, std::move(endpoint.host), endpoint.port, std::move(endpoint.rack)});
    }
  }
  // Partitions that the response left out may be requested again. After a fetch, that happens at once, because a
  // session returns only news.
  if (sent.what == purpose::fetch) {
    answered_fetches_.push_back({sent.node_id, sent.asker});
    return named;
  }
  for (auto& [where, partition] : states_) {
    fetch_state& state = partition.state;
    if (state.asked_by != answer.id) continue;
    state.asked_by = 0;
    if (!answer.failure) state.retry_at = now + pause_.wait(state.failures++, random_);
  }
  return named;
}

void fetch_machine::observe(const sent_request& sent, const reply& answer, steady_time now) {
  const auto* response = get_if<protocol::fetch_response>(&answer.response);
  observed_request seen{sent.node_id, 0, now - sent.at, !response || response->error_code != 0};
  seen.bytes_limit = static_cast<std::size_t>(sources_[sent.node_id].bytes_max);
  if (response) {
    seen.bytes = bytes_of(*response);
    seen.throttle_ms = response->throttle_time_ms;
  }
  observed_.push_back(seen);
}

void fetch_machine::on_failure(request_id id, const error& why, metadata& cluster, steady_time now) {
  for (entry& partition : states_) {
    if (partition.second.state.asked_by == id) on_error(partition, why, cluster, now);
  }
}

void fetch_machine::on_lookup(const protocol::list_offsets_response& response, const reply& answer, metadata& cluster,
                              steady_time now) {
  for (const auto& topic : response.topics) {
    for (const auto& reported : topic.partitions) {
      entry* partition = asked(answer.id, topic.name, reported.partition_index);
      if (!partition || partition->second.state.now != phase::looking_up) continue;
      fetch_state& state = partition->second.state;
      state.asked_by = 0;
      const auto code = static_cast<broker_errc>(reported.error_code);
      if (code != broker_errc::none) {
        on_error(*partition, error(code, "ListOffsets to " + answer.broker), cluster, now);
        continue;
      }
      const bool by_time = state.wanted.what() == position::kind::timestamp;
      if (by_time && state.end_before < 0 && reported.offset >= 0) {
        state.end_before = reported.offset;
        continue;
      }
      const bool is_found = reported.offset >= 0;
      if (!is_found && state.end_before < 0) {
        on_error(
            *partition,
            {client_errc::malformed_response, "ListOffsets to " + answer.broker + ": the response contains no offset"},
            cluster, now);
        continue;
      }
      // There is no record that recent: continue with those that arrived since the look-up began.
      state.offset = is_found ? reported.offset : state.end_before;
      state.offset_epoch = is_found ? reported.leader_epoch : -1;
      state.checked_epoch = state.asked_epoch;
      state.now = phase::fetching;
      state.failures = 0;
      fetched result = news_of(*partition);
      result.moved_by = std::exchange(state.moved_by, {});
      if (state.wanted.what() == position::kind::newest) {
        (config_.read_committed ? result.last_stable_offset : result.high_watermark) = reported.offset;
      }
      fetched_.push_back(std::move(result));
    }
  }
}

void fetch_machine::on_fetch(const sent_request& sent, protocol::fetch_response& response, reply& answer,
                             metadata& cluster, steady_time now) {
  source& from = sources_[sent.node_id];
  // A server without transactions may report no last stable offset.
  for (auto& topic : response.responses) {
    for (auto& one : topic.partitions) {
      if (one.last_stable_offset < 0) one.last_stable_offset = one.high_watermark;
    }
  }
  if (!from.session.take(response)) {
    // The first time, the next request follows at once and names all partitions. After that there is a pause.
    const error why(static_cast<broker_errc>(response.error_code), "Fetch to " + answer.broker);
    const bool again = why.retriable() && from.refused_sessions++ == 0;
    if (!again) on_failure(sent.asker, why, cluster, now);
    return;
  }
  from.refused_sessions = 0;
  from.version = answer.version;
  if (response.throttle_time_ms > 0 || now - sent.at > config_.fetch_wait_max + name_trust)
    from.overdue_at = now + std::chrono::milliseconds(response.throttle_time_ms);
  if (now - sent.at > name_trust) from.slow_at = now;
  ++from.responses;
  ++turn_;
  const std::size_t bytes = bytes_of(response);
  // A batch that does not fit into half of the limit comes first in a later response, which then counts.
  const std::int32_t room = std::min(config_.partition_fetch_bytes_max, from.bytes_max / 2);
  if (bytes > 0 && bytes >= static_cast<std::size_t>(from.bytes_max - room)) ++from.full_responses;
  const answer_origin origin{std::move(answer.broker),
                             bytes > 0 ? std::make_shared<fetch_charge>(budget_, bytes) : nullptr};
  is_idle_ = is_idle_ && response.responses.empty();
  const fetch_size::response seen{answer.timing, largest_batch_of(response, answer.timing)};
  for (auto& topic : response.responses) {
    const std::string_view name = from.session.name_of(topic);
    for (auto& reported : topic.partitions) {
      entry* partition = asked(sent.asker, name, reported.partition_index);
      if (!partition) continue;
      partition->second.state.asked_by = 0;
      partition->second.state.watched_until = reported.error_code == 0 ? now : steady_time::min();
      from.named.push_back(partition);
      if (partition->second.state.now != phase::fetching) continue;
      const bool by_name = answer.version <= last_fetch_version_with_names;
      if (partition->second.seen.queried && !confirms_queried(*partition, reported.error_code, by_name)) continue;
      if (by_name && !partition->second.seen.queried && doubts(*partition, reported, origin, cluster, now)) continue;
      on_partition(*partition, reported, origin, cluster, now);
    }
  }
  fit_size(sent, from, seen, bytes, response.throttle_time_ms > 0);
  if (!from.awaits_ends) return;
  for (entry& partition : states_) {
    fetch_state& state = partition.second.state;
    if (state.asked_by != sent.asker || state.reported_end || state.now != phase::fetching) continue;
    // A session does not repeat an unchanged end of a partition. It may have been reported for a position that was
    // replaced since.
    const fetch_marks marks = from.session.marks_of(partition.first);
    if (marks.high_watermark < 0) continue;
    state.reported_end = true;
    state.end = marks.high_watermark;
    state.stable_end = marks.last_stable_offset;
    fetched result = news_of(partition);
    result.high_watermark = marks.high_watermark;
    result.last_stable_offset = marks.last_stable_offset;
    fetched_.push_back(std::move(result));
  }
}

void fetch_machine::skip_check(request_id id) {
  for (auto& [where, partition] : states_) {
    if (partition.state.asked_by == id) skip_check(partition.state);
  }
}

void fetch_machine::skip_check(fetch_state& state) {
  if (state.probe) state.probe->give_up();
  state.checked_epoch = state.asked_epoch;
  state.now = phase::fetching;
}

void fetch_machine::on_check(const protocol::offset_for_leader_epoch_response& response, const reply& answer,
                             metadata& cluster, steady_time now) {
  for (const auto& topic : response.topics) {
    for (const auto& reported : topic.partitions) {
      entry* partition = asked(answer.id, topic.topic, reported.partition);
      if (!partition || !asks_for_epoch(partition->second.state)) continue;
      fetch_state& state = partition->second.state;
      state.asked_by = 0;
      const auto code = static_cast<broker_errc>(reported.error_code);
      // Brokers before 2.3 require a permission for this request that consumers do not have.
      if (code != broker_errc::none && code != broker_errc::cluster_authorization_failed) {
        const error why(code, "OffsetForLeaderEpoch to " + answer.broker);
        on_error(*partition, why, cluster, now);
        if (state.now == phase::probing && !why.retriable() && state.failures >= probe_failures_max) {
          state.probe->give_up();
          state.now = phase::fetching;
        }
        continue;
      }
      state.failures = 0;
      if (code != broker_errc::none) {
        skip_check(state);
      } else if (std::exchange(state.now, phase::fetching) == phase::probing) {
        state.probe->on_response(state.asked_epoch, reported.leader_epoch, reported.end_offset);
      } else {
        state.checked_epoch = state.asked_epoch;
        diverged(*partition, reported.leader_epoch, reported.end_offset, now);
      }
    }
  }
}

void fetch_machine::diverged(entry& partition, std::int32_t epoch, std::int64_t end_offset, steady_time now) {
  fetch_state& state = partition.second.state;
  if (epoch >= 0 && end_offset >= state.offset) {
    state.offset_epoch = std::min(state.offset_epoch, epoch);  // everything that was read is still in the log
    state.fetched_epoch = std::min(state.fetched_epoch, epoch);
    return;
  }
  const bool is_known = epoch >= 0 && end_offset >= 0;
  if (!is_known && state.offset_epoch > partition.second.served_epoch) {
    // The offset was copied from another cluster. Whether the log has it is for the next fetch to show.
    log_.push_back({log_level::info, to_string(partition.first) + " has never had leader epoch " +
                                         std::to_string(state.offset_epoch) + "; continuing at offset " +
                                         std::to_string(state.offset) + " without it"});
    state.offset_epoch = -1;
    return;
  }
  std::string what = "the records read up to offset " + std::to_string(state.offset) + " (leader epoch " +
                     std::to_string(state.offset_epoch) + ") are no longer in the log, which ";
  what += is_known ? "has leader epoch " + std::to_string(epoch) + " up to offset " + std::to_string(end_offset)
                   : std::string("has no records from that epoch");
  if (reset_of(partition.first) != offset_reset::none) {
    log_.push_back({log_level::warning, to_string(partition.first) + " was truncated: " + what});
  }
  const error why(client_errc::log_truncated, std::move(what));
  // After a failover, the epoch may be one of the former cluster, so its end here may lie behind records that are new.
  const std::optional<position> fallback = start_for(partition, state.otherwise);
  if (!is_known || !fallback ||
      (state.otherwise == start_cause::failover && fallback->what() == position::kind::oldest)) {
    state.moved_by = why;
    return reset(partition, state.otherwise, is_known ? why.with_partition(partition.first, end_offset) : why, now);
  }
  state.offset = end_offset;
  state.offset_epoch = epoch;
  state.fetched_epoch = std::min(state.fetched_epoch, epoch);
  fetched_.push_back(news_of(partition));
  fetched_.back().moved_by = why;
}

std::optional<position> fetch_machine::start_for(const entry& partition, start_cause cause) const {
  const start_settings settings{reset_of(partition.first), config_.offset_reset_duration,
                                config_.new_partitions_from_start, rules_.rereads_after_failover};
  return start_of(cause, settings, wall_clock_());
}

void fetch_machine::recreated(entry& partition, const topic_view& topic) {
  fetch_state& state = partition.second.state;
  std::string what = state.awaits_restart
                         ? "the client has moved to another cluster, where it has no committed offset"
                         : "the topic id is now " + topic.id.str() + " instead of " + partition.second.seen.id.str();
  if (static_cast<std::size_t>(partition.first.partition) >= topic.partitions.size()) {
    what += ", and the topic has only " + std::to_string(topic.partitions.size()) + " partitions";
  }
  report(partition, {client_errc::topic_recreated, std::move(what)});
  fetched_.back().next_offset = -1;
  fetched_.back().topic_id = topic.id;
  // All records of the new topic arrived while the old one was being read.
  const start_cause cause = state.otherwise == start_cause::failover ? start_cause::failover : start_cause::recreated;
  const std::optional<position> to = start_for(partition, cause);
  partition.second.served_epoch = -1;
  state = {};
  state.now = to ? phase::looking_up : phase::stopped;
  state.wanted = to.value_or(position::newest());
}

bool fetch_machine::doubts(entry& partition, protocol::fetch_response::partition_data& response,
                           const answer_origin& from, metadata& cluster, steady_time now) {
  fetch_state& state = partition.second.state;
  // A recreated topic with fewer records looks like a truncated one.
  const bool is_truncated = response.diverging_epoch.epoch >= 0 && state.preferred < 0;
  const bool has_records = response.records && !response.records->empty();
  if (response.error_code != 0 || !(has_records || is_truncated)) return false;
  const topic_view* topic = cluster.view().find(partition.first.topic);
  const uuid& id = partition.second.seen.id;
  const bool is_sure = topic && !topic->failure && topic->id == id;
  if (id.is_zero()) return false;
  // A slow fetch may have been on its way instead of waiting. That hides a recreation only if the new topic, which
  // begins with leader epoch 0, accepts it.
  const source& broker = sources_[state.source];
  const steady_time gap =
      std::max({state.watched_since, broker.overdue_at, state.asked_epoch > 0 ? steady_time() : broker.slow_at});
  const steady_time needed = is_sure && !is_truncated ? std::min(now, gap) - name_trust : now;
  if (is_sure && cluster.as_of() >= needed) {
    cluster.refresh_by(now + name_check_delay);
    return false;
  }
  state.deferred = deferred_response{std::move(response), from, needed};
  is_sure ? cluster.refresh_since(needed, now) : cluster.invalidate();
  return true;
}

bool fetch_machine::resume_deferred(entry& partition, metadata& cluster, steady_time now) {
  fetch_state& state = partition.second.state;
  look(partition, cluster);
  if (!state.deferred) return true;  // the topic was recreated, and the held response dropped
  const topic_view* const topic = partition.second.seen.topic;
  if (cluster.as_of() < state.deferred->needs_view_of || !topic || topic->failure) return false;
  deferred_response deferred = std::move(*state.deferred);
  state.deferred.reset();
  on_partition(partition, deferred.reported, deferred.from, cluster, now);
  state.has_backlog = state.offset < (config_.read_committed ? state.stable_end : state.end);
  if (state.has_backlog) ++sources_[state.source].backlogs;
  return true;
}

void fetch_machine::on_partition(entry& partition, protocol::fetch_response::partition_data& response,
                                 const answer_origin& from, metadata& cluster, steady_time now) {
  const auto code = static_cast<broker_errc>(response.error_code);
  fetch_state& state = partition.second.state;
  if (code == broker_errc::none) {
    const bool diverges = response.diverging_epoch.epoch >= 0;
    // A follower that is being rebuilt reports where its own log ends. Only the leader can declare a truncation.
    if (diverges && state.preferred >= 0) return leave_follower(state, now);
    if (cluster.has_disputes()) cluster.on_leader_served(partition.first);
    state.checked_epoch = std::max(state.checked_epoch, state.asked_epoch);
    partition.second.served_epoch = std::max(partition.second.served_epoch, state.asked_epoch);
    if (diverges) {
      if (state.failures++ > 0) state.retry_at = now + pause_.wait(state.failures - 2, random_);
      return diverged(partition, response.diverging_epoch.epoch, response.diverging_epoch.end_offset, now);
    }
    on_records(partition, response, from, now);
    if (response.preferred_read_replica >= 0) {
      const std::string node = std::to_string(response.preferred_read_replica);
      log_.push_back({log_level::debug, to_string(partition.first) + " is now fetched from node " + node +
                                            ", the preferred read replica"});
      state.preferred = response.preferred_read_replica;
      state.preferred_until = now + config_.connection.metadata_max_age;
    }
    return;
  }
  error why(code, "Fetch to " + from.broker);
  if (code == broker_errc::offset_out_of_range) return out_of_range(partition, why, now);
  if (code == broker_errc::corrupt_message && state.preferred < 0) {
    // Kafka calls this error retriable, but a damaged log does not repair itself. Another replica may be intact.
    why = {client_errc::corrupt_batch, "the broker reports a corrupt log at offset " + std::to_string(state.offset) +
                                           " (seek past it to continue): " + why.message()};
    why = why.with_partition(partition.first, state.offset + 1);
  }
  const std::uint64_t before = cluster.view().version;
  cluster.learn_leader(partition.first.topic, partition.first.partition, response.current_leader.leader_id,
                       response.current_leader.leader_epoch);
  const bool learned = cluster.view().version != before;
  on_error(partition, why, cluster, now);
  if (learned) {
    partition.second.state.retry_at = now;  // the broker named the new leader (KIP-951)
    partition.second.state.waits_for_metadata_after = 0;
  }
}

void fetch_machine::on_records(entry& partition, protocol::fetch_response::partition_data& response,
                               const answer_origin& from, steady_time now) {
  fetch_state& state = partition.second.state;
  const std::int64_t begin = state.offset;
  state.failures = state.resets = 0;
  if (state.last_error) state.last_error = {};
  state.otherwise = start_cause::out_of_range;
  if (const auto moved = moved_topics_.find(partition.first.topic); moved != moved_topics_.end())
    moved->second.insert(partition.first.partition);
  state.reported_end = true;
  state.end = response.high_watermark;
  state.stable_end = response.last_stable_offset;
  fetched result = news_of(partition);
  result.high_watermark = response.high_watermark;
  result.last_stable_offset = response.last_stable_offset;
  result.log_start_offset = response.log_start_offset;
  result.follower = state.preferred;
  if (state.probe) result.has_probed_epoch = state.preferred < 0 && state.probe->confirms(begin, state.asked_epoch);
  const shared_bytes set = response.records ? std::move(*response.records) : shared_bytes();
  if (!set.empty()) {
    state.served = turn_;
    state.batch_bytes = 0;
  }
  protocol::read_limits limits;
  limits.decompressed_bytes_max = config_.decompressed_batch_bytes_max;
  limits.checks_crc = rules_.checks_crcs;
  protocol::record_batch_reader reader(set, limits);
  std::vector<protocol::fetch_response::aborted_transaction> aborted;
  if (config_.read_committed && response.aborted_transactions) aborted = std::move(*response.aborted_transactions);
  aborted_filter filter(std::move(aborted));
  error failure;
  for (auto step = reader.next(); step != protocol::batch_step::end; step = reader.next()) {
    if (step == protocol::batch_step::failed) {
      const protocol::batch_failure& bad = reader.failure();
      failure = bad.reason.with_context("offsets " + std::to_string(bad.base_offset) + " to " +
                                        std::to_string(bad.next_offset - 1) + " (seek past them to continue)");
      failure = failure.with_partition(partition.first, offset_after_failure(reader, state.offset));
      state.now = phase::stopped;
      break;
    }
    const protocol::record_batch& batch = reader.batch();
    const bool wanted = filter.keeps(batch) && batch.next_offset() > state.offset;
    state.batch_bytes = std::max(state.batch_bytes, batch.bytes().size());
    if (wanted) result.batches.push_back(batch);
    result.gap_end = std::max(result.gap_end, gap_end_of(batch, state.offset));
    // Compaction may have emptied the batch's end: its header, not its last record, says where to continue.
    state.offset = std::max(state.offset, batch.next_offset());
    state.offset_epoch = state.fetched_epoch = batch.header().partition_leader_epoch;
  }
  if (state.offset != begin) ++state.moves;
  if (!failure && state.offset == begin && reader.valid_bytes() > 0) return on_standstill(partition, now);
  state.standstills = 0;
  state.reported_failure = {};
  const bool is_cut = !failure && reader.valid_bytes() == 0 && !set.empty();
  if (is_cut && std::cmp_less(state.asked_bytes, config_.partition_fetch_bytes_max)) {
    state.batch_bytes = state.asked_bytes;  // only the partition's share was too small
  } else if (is_cut) {
    failure = {client_errc::limit_exceeded,
               "the batch at offset " + std::to_string(state.offset) + " is larger than max.partition.fetch.bytes"};
    failure = failure.with_partition(partition.first, state.offset + 1);
    state.now = phase::stopped;
  }
  result.next_offset = state.offset;
  result.next_epoch = state.offset_epoch;
  if (!result.batches.empty()) result.charge = from.charge;
  fetched_.push_back(std::move(result));
  if (failure) report(partition, failure);
}

void fetch_machine::on_standstill(entry& partition, steady_time now) {
  fetch_state& state = partition.second.state;
  state.retry_at = now + pause_.wait(state.standstills++, random_);
  state.last_error = {client_errc::corrupt_batch,
                      "the broker keeps returning only batches that end before offset " + std::to_string(state.offset)};
  constexpr unsigned lasting = 3;
  if (state.standstills != lasting) return;
  state.reported_failure = state.last_error.code();
  report(partition, state.last_error.with_partition(partition.first, state.offset + 1));
}

void fetch_machine::leave_follower(fetch_state& state, steady_time now) {
  state.preferred = -1;
  state.leader_only_until = now + follower_pause;
}

void fetch_machine::out_of_range(entry& partition, const error& why, steady_time now) {
  fetch_state& state = partition.second.state;
  if (state.preferred >= 0) return leave_follower(state, now);  // it may be behind; only the leader knows the range
  if (state.offset_epoch >= 0 && state.checked_epoch < state.asked_epoch && state.otherwise != start_cause::failover) {
    state.now = phase::checking;  // the log may have been truncated
    return;
  }
  if (state.resets == 0 && reset_of(partition.first) != offset_reset::none) {
    log_.push_back({log_level::warning, to_string(partition.first) + " has no offset " + std::to_string(state.offset) +
                                            "; resetting the position"});
  }
  state.moved_by = why;
  reset(partition, state.otherwise,
        {client_errc::no_such_offset, "offset " + std::to_string(state.offset) + ": " + why.message()}, now);
}

void fetch_machine::reset(entry& partition, start_cause cause, const error& otherwise, steady_time now) {
  fetch_state& state = partition.second.state;
  // Resets in a row need a pause: a broker may refuse the very offset that it returned.
  if (state.resets++ > 0) state.retry_at = now + pause_.wait(state.resets - 2, random_);
  move_to_start(partition, cause, otherwise);
}

void fetch_machine::move_to_start(entry& partition, start_cause cause, const error& otherwise) {
  fetch_state& state = partition.second.state;
  const std::optional<position> to = start_for(partition, cause);
  if (!to) {
    report(partition, otherwise);
    state.now = phase::stopped;
    return;
  }
  state.wanted = *to;
  state.now = phase::looking_up;
  state.offset_epoch = state.fetched_epoch = -1;
  state.end_before = -1;
}

void fetch_machine::on_error(entry& partition, const error& why, metadata& cluster, steady_time now) {
  fetch_state& state = partition.second.state;
  state.retry_at = now + pause_.wait(state.failures++, random_);
  state.waits_for_metadata_after = cluster.view().version;
  if (state.preferred >= 0) leave_follower(state, now);
  cluster.on_leader_failed(partition.first);
  const bool is_new = std::exchange(state.last_error, why).code() != why.code();
  if (rules_.fetch_error_backoff) state.retry_at = now + *rules_.fetch_error_backoff;
  if (why.retriable()) return;
  // An outside change may fix it (an ACL, a recreated topic). So it is reported once, and retried at the slowest pace.
  if (!rules_.fetch_error_backoff || needs_help(why)) {
    state.retry_at = now + std::max(config_.connection.retry_backoff_max,
                                    rules_.fetch_error_backoff.value_or(std::chrono::milliseconds(0)));
  }
  if (why.code().category() == broker_category() && !needs_help(why)) {
    // Such as UNKNOWN_SERVER_ERROR. The next response may be good; otherwise the partition is reported as stalled.
    const std::string line = "fetch of " + to_string(partition.first) + " failed and will be retried: " + why.message();
    if (is_new) log_.push_back({log_level::warning, line});
    return;
  }
  if (std::exchange(state.reported_failure, why.code()) != why.code()) report(partition, why);
}

}  // namespace kafka::client
