// SPDX-License-Identifier: Apache-2.0
// How a share_session handles the responses to ShareFetch and ShareAcknowledge.
#include <algorithm>
#include <iterator>
#include <type_traits>

#include "client/share/share_session.hpp"

namespace kafka::client {

namespace {

/// The least value that brokers allow for share.record.lock.duration.ms.
constexpr std::chrono::milliseconds lock_duration_min{1000};
/// How long a broker may need to initialize the partitions of a new session.
constexpr std::chrono::milliseconds initialization_time{1000};
/// A broker's wait may seem this much too short, because brokers count in whole milliseconds.
constexpr std::chrono::milliseconds timer_error{2};
/// The pause between fetches that only skip offsets grows by a millisecond per this many fetches, so that a broker
/// which always responds at once with nothing causes no busy loop.
constexpr std::int64_t skips_per_millisecond = 128;

/// Whether a response with this code has the current leader. Otherwise that field is 0, which is a valid node id.
bool names_leader(std::int16_t code) noexcept {
  const auto why = static_cast<broker_errc>(code);
  return why == broker_errc::not_leader_or_follower || why == broker_errc::fenced_leader_epoch;
}

}  // namespace

// --- the session

std::vector<node> share_session::on_reply(reply& answer, metadata& topics) {
  request_.id = 0;
  linger_until_ = context_.now + linger;
  if (answer.failure) {
    on_request_failed(answer, topics);
    return {};
  }
  if (request_.what == purpose::close) {
    on_closed();
    return {};
  }
  if (auto* const fetched = response_to<protocol::share_fetch_request>(answer.response))
    return on_response(*fetched, answer, topics);
  return on_response(*response_to<protocol::share_acknowledge_request>(answer.response), answer, topics);
}

void share_session::on_request_failed(const reply& answer, metadata& topics) {
  on_connection_lost(answer.failure.with_outcome(answer.outcome));
  size_.on_failure();
  failure_ = answer.failure;
  send_at_ = context_.back_off(failures_);
  topics.invalidate();
  for (const auto& [key, one] : partitions_) report_on_leader(key, false, topics);
}

void share_session::on_closed() noexcept {
  state_ = state::closed;
  connection_ = 0;
}

void share_session::on_rejected(const error& why) {
  acknowledgements_.requeue_sent(why);
  state_ = state::closed;
  failure_ = why;
  send_at_ = std::max(send_at_, context_.back_off(failures_));
}

void share_session::on_accepted(const reply& answer) noexcept {
  if (state_ == state::open) {
    epoch_ = epoch_ == INT32_MAX ? 1 : epoch_ + 1;
    return;
  }
  state_ = state::open;
  epoch_ = 1;
  connection_ = answer.connection;
  version_ = answer.version;
  initialized_at_ = context_.now + initialization_time;
}

template <class Response>
std::vector<node> share_session::on_response(Response& response, const reply& answer, metadata& topics) {
  // The router also enforces the throttle time. But lock times count from the sending, so a request that waited in the
  // router would make its locks seem older than they are.
  send_at_ = context_.now + std::chrono::milliseconds(response.throttle_time_ms);
  if (response.error_code != 0) {
    on_rejected(context_.error_of(response.error_code, response.error_message, Response::api.key, answer));
    return {};
  }
  on_accepted(answer);
  if (response.acquisition_lock_timeout_ms > 0)
    lock_duration_ = std::max(lock_duration_min, std::chrono::milliseconds(response.acquisition_lock_timeout_ms));

  std::map<share_key, error> results;
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) {
      const share_key key{topic.topic_id, one.partition_index};
      results[key] = on_partition(key, one, Response::api.key, answer, topics);
    }
  }
  const auto next = acknowledgements_.on_response(results, request_.sent_at, lock_duration_);
  if (next == acknowledgement_queue::next_request::after_backoff) {
    send_at_ = std::max(send_at_, context_.back_off(failures_));
  } else if (request_.what != purpose::open) {
    // Opening does not count as a success, or a session that fails right afterwards would never back off.
    failures_ = 0;
    failure_ = {};
  }
  if constexpr (std::is_same_v<Response, protocol::share_fetch_response>) on_records(response, answer);

  std::vector<node> leaders;
  leaders.reserve(response.node_endpoints.size());
  for (const auto& one : response.node_endpoints) leaders.push_back({one.node_id, one.host, one.port, one.rack});
  return leaders;
}

// --- leaders

template <class Partition>
error share_session::on_partition(const share_key& key, const Partition& one, api_key api, const reply& answer,
                                  metadata& topics) {
  const error failure = context_.error_of(one.error_code, one.error_message, api, answer);
  error result = failure;
  if constexpr (std::is_same_v<Partition, fetched_partition>)
    result = context_.error_of(one.acknowledge_error_code, one.acknowledge_error_message, api, answer);

  if (failure || result.retriable()) topics.invalidate();
  if (failure || request_.what == purpose::fetch) report_on_leader(key, !failure, topics);
  if (names_leader(one.error_code) && context_.names.contains(key.first)) {
    ledger_.lose_locks([&](const share_lease::origin& from) { return from.key == key ? failure : error(); });
    if (const topic_view* const known = topics.view().find(key.first))
      topics.learn_leader(known->name, key.second, one.current_leader.leader_id, one.current_leader.leader_epoch);
  }
  return result;
}

void share_session::report_on_leader(const share_key& key, bool has_served, metadata& topics) const {
  if (!topics.has_disputes() || !partitions_.contains(key)) return;
  if (has_served) {
    topics.on_leader_served(name_of(key));
  } else {
    topics.on_leader_failed(name_of(key));
  }
}

// --- records

void share_session::on_records(protocol::share_fetch_response& response, const reply& answer) {
  measure(response, answer.timing);
  const fetch_summary summary = acquire_all(response, answer);
  if (request_.what != purpose::fetch) return;
  // A partition whose backoff was over when the fetch was sent, and has not begun again, has recovered.
  for (auto& [key, one] : partitions_) {
    if (one.failures == 0 || one.retry_at > request_.sent_at) continue;
    one.failures = 0;
    one.failure = {};
  }
  if (summary.has_acquired_offsets) initialized_at_ = {};
  last_result_ = result_of(summary);
  pace_next_fetch(last_result_);
}

void share_session::measure(const protocol::share_fetch_response& response, const response_timing& timing) {
  batch_sizes sizes;
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) sizes.add(one.records);
  }
  if (request_.what == purpose::fetch) context_.out.fetch_limits.emplace_back(node_, last_fetch_.bytes);
  fetch_size::response seen{timing, sizes.largest};
  // A ShareFetch response does not show whether the broker had to wait for its records. So only the time beyond the
  // fetch's max_wait_ms counts as the broker's delay.
  if (sizes.records > 0) seen.backlog_wait = timing.wait - std::min<steady_time::duration>(timing.wait, request_.wait);
  // The locks are already running out while the response is in transit, so the transfer should take at most a quarter
  // of their duration.
  size_.on_response(seen, std::min<steady_time::duration>(fetch_size::transfer_max, lock_duration_ / 4));
  if (sizes.records == 0) return;
  last_batches_ = sizes;
  const bool is_mostly_one_batch = sizes.largest * 2 > timing.bytes;
  batch_transfer_ = is_mostly_one_batch ? timing.transfer : steady_time::duration();
}

share_session::fetch_summary share_session::acquire_all(protocol::share_fetch_response& response, const reply& answer) {
  const opened_batches opened(response, {context_.config.decompressed_batch_bytes_max}, pool_, context_.workers);
  const std::size_t chunks_before = context_.out.records.size();
  const std::size_t problems_before = context_.out.problems.size();
  fetch_summary summary;
  for (auto& topic : response.responses) {
    for (fetched_partition& one : topic.partitions) {
      const share_key key{topic.topic_id, one.partition_index};
      if (one.error_code != 0) {
        summary.has_partition_error = true;
        on_partition_error(key, one, answer);
      } else if (!one.acquired_records.empty()) {
        summary.has_acquired_offsets = true;
        acquire(key, one, opened, answer);
      }
    }
  }
  summary.has_records = context_.out.records.size() != chunks_before;
  summary.has_unreadable_batch = context_.out.problems.size() != problems_before;
  return summary;
}

void share_session::on_partition_error(const share_key& key, const fetched_partition& fetched, const reply& answer) {
  const auto found = partitions_.find(key);
  if (found == partitions_.end()) return;
  partition& one = found->second;
  one.failure = context_.error_of(fetched.error_code, fetched.error_message, api_key::share_fetch, answer);
  one.retry_at = context_.back_off(one.failures);
}

void share_session::acquire(const share_key& key, fetched_partition& fetched, const opened_batches& opened,
                            const reply& answer) {
  const auto name = context_.names.find(key.first);
  if (name == context_.names.end() || key.second < 0) {
    return context_.report(
        {client_errc::malformed_response,
         "ShareFetch to " + answer.broker + " returned records for a partition that was not requested"});
  }
  auto from = std::make_shared<share_lease::origin>(share_lease::origin{key, name->second, context_.member_state});
  acquisition read = read_acquisition(fetched, std::move(from), {context_.config.decompressed_batch_bytes_max}, opened);
  for (const error& problem : read.problems) {
    const topic_partition where = read.from->partition();
    const std::string request = "ShareFetch of " + to_string(where) + " to " + answer.broker;
    context_.report(problem.with_context(request).with_partition(where), log_level::error);
  }
  ledger_.add(read, request_.sent_at, lock_duration_);
  acquired_at_ = context_.now;
  if (read.records.empty()) return;
  if (const auto found = partitions_.find(key); found != partitions_.end()) {
    found->second.last_offset = std::max(found->second.last_offset, read.records.back().lease->last_offset());
    found->second.acquired_at = context_.now;
  }
  std::ranges::move(read.records, std::back_inserter(context_.out.records));
}

share_session::fetch_result share_session::result_of(const fetch_summary& summary) const noexcept {
  if (summary.has_unreadable_batch) return fetch_result::unreadable;
  if (summary.has_records) return fetch_result::records;
  if (summary.has_acquired_offsets) return fetch_result::skipped_offsets;
  // The only sign that a broker has skipped aborted records is an early, empty response. But a broker also responds
  // early after an error, and while it initializes partitions.
  if (summary.has_partition_error || context_.now < initialized_at_) return fetch_result::nothing;
  const bool is_early = context_.now + timer_error < response_due();
  return is_early ? fetch_result::skipped_offsets : fetch_result::nothing;
}

void share_session::pace_next_fetch(fetch_result result) {
  if (result != fetch_result::skipped_offsets) skipped_ = {};
  switch (result) {
    case fetch_result::records:
      break;
    case fetch_result::skipped_offsets:
      ++skipped_.fetches;
      skipped_.offsets += last_fetch_.records;
      fetch_at_ =
          context_.now + std::min(short_wait_max, std::chrono::milliseconds(skipped_.fetches / skips_per_millisecond));
      break;
    case fetch_result::unreadable:
      // Other members get a chance to acquire the records that this one could not read.
      fetch_at_ = context_.now + context_.config.connection.retry_backoff_max;
      break;
    case fetch_result::nothing:
      // A broker that responds at once with nothing must not cause a busy loop.
      if (!last_fetch_.has_acknowledgements) fetch_at_ = request_.sent_at + std::min(request_.wait, short_wait_max);
      break;
  }
}

}  // namespace kafka::client
