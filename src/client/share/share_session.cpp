// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_session.hpp"

#include <algorithm>
#include <type_traits>

#include "client/cluster/outages/stall_clock.hpp"

namespace kafka::client {

namespace {

using namespace std::chrono_literals;
using protocol::share_acknowledge_request;
using protocol::share_fetch_request;
using protocol::share_fetch_response;
using std::chrono::milliseconds;

constexpr milliseconds gathering = 10ms;
constexpr milliseconds short_wait_min = 5ms;
constexpr milliseconds short_wait_max = 100ms;
/// The least values that brokers allow for share.record.lock.duration.ms and share.partition.max.record.locks.
constexpr milliseconds lock_duration_min = 1s;
constexpr std::int64_t record_locks_min = 100;
constexpr milliseconds settling = 1s;
/// A broker's wait may seem this much too short, because brokers count in whole milliseconds.
constexpr milliseconds timer_error = 2ms;
/// While a session skips offsets without records, each fetch requests one extra record per this many skipped offsets.
/// Thus only a few records are acquired beyond those that the application wants, and the number of fetches grows with
/// the logarithm of the skipped range, until share_demand::records_max is reached.
constexpr std::int64_t skipped_per_extra_record = 32;
/// The pause between fetches that only skip offsets grows by a millisecond per this many fetches, so that a broker
/// which always responds at once with nothing causes no busy loop.
constexpr std::int64_t skips_per_millisecond = 128;

template <class Topic>
auto& partitions_under(std::vector<Topic>& topics, const uuid& id) {
  if (topics.empty() || topics.back().topic_id != id) topics.emplace_back().topic_id = id;
  return topics.back().partitions;
}

/// Whether a response with this code has the current leader. Otherwise that field is 0, which is a valid node id.
bool names_leader(std::int16_t code) noexcept {
  const auto why = static_cast<broker_errc>(code);
  return why == broker_errc::not_leader_or_follower || why == broker_errc::fenced_leader_epoch;
}

}  // namespace

milliseconds share_session::short_wait(steady_time::duration since_records) noexcept {
  return std::clamp(std::chrono::floor<milliseconds>(since_records), short_wait_min, short_wait_max);
}

void share_session::read(const std::set<share_key>& partitions, const cluster_view& view) {
  std::erase_if(partitions_, [&](const auto& one) { return !partitions.contains(one.first); });
  for (const share_key& key : partitions) partitions_.try_emplace(key);
  ledger_.lose([&](const share_lease::origin& from) -> error {
    const partition_view* const known = view.find(*from.topic, from.key.second);
    if (!known) return {};
    if (view.find(*from.topic)->id != from.key.first) return client_errc::topic_recreated;
    if (known->leader < 0 || known->leader == node_) return {};
    return {broker_errc::not_leader_or_follower,
            "the locks were lost when broker " + std::to_string(known->leader) + " became the leader"};
  });
}

void share_session::lose(const error& why) {
  ledger_.lose([&](const share_lease::origin&) { return why; });
  ledger_.fail_sent(why);
  is_left_open_ = is_left_open_ || epoch_ != 0;
  epoch_ = 0;
  connection_ = 0;
}

// --- requests

void share_session::look(const turn& core) {
  if (request_ == 0 && connection_ != 0 && !core.brokers.find(connection_)) {
    lose({client_errc::connection_lost, "the locks were lost with the connection to " + core.brokers.describe(node_)});
    send_at_ = context_.after_failure(failures_);
  }
  if (ledger_.empty()) return;
  const bool listens = request_ == 0 && !ledger_.has_queued() && context_.has_reached(gather_until_);
  if (ledger_.collect(listens) && listens && !ledger_.has_queued()) gather_until_ = context_.now + gathering;
  while (request_ == 0 && version_ < 2 && ledger_.renews_next()) {
    (void)ledger_.send();
    ledger_.fail_sent({client_errc::unsupported_version, core.brokers.describe(node_) + " is older than Kafka 4.2"});
  }
}

template <class Request>
void share_session::send(const turn& core, asking what, Request request, share_ledger::ranges named) {
  request.group_id = context_.config.group_id;
  request.member_id = context_.member_id;
  request.share_session_epoch = what == asking::ending ? -1 : epoch_;
  for (auto& [key, ranges] : named)
    partitions_under(request.topics, key.first).push_back({key.second, std::move(ranges)});
  if (what != asking::records) wait_ = {};
  asked_ = what;
  sent_at_ = context_.now;
  request_ =
      core.send(node_, lane::fetch, remote(std::move(request)), wait_ + context_.config.connection.request_timeout);
}

void share_session::update_partitions(share_fetch_request& request, share_ledger::ranges& named) {
  // Each partition in the request joins the session, even if it only has acknowledgements. Brokers add partitions
  // before they remove the forgotten ones.
  for (const auto& [key, ranges] : named) known_.insert(key);
  for (const auto& [key, one] : partitions_) {
    if (one.retry_at <= context_.now && known_.insert(key).second) named.try_emplace(key);
  }
  std::erase_if(known_, [&](const share_key& key) {
    const auto found = partitions_.find(key);
    if (found != partitions_.end() && found->second.retry_at <= context_.now) return false;
    partitions_under(request.forgotten_topics_data, key.first).push_back(key.second);
    return true;
  });
}

void share_session::fit_to_link(share_fetch_request& request, std::int32_t& records) const {
  const std::int32_t most = context_.config.fetch_bytes_max;
  const auto limit = static_cast<std::uint64_t>(request.max_bytes);
  const auto least = static_cast<std::uint64_t>(request.min_bytes);
  // A broker divides max_bytes equally among the partitions. It returns nothing for a partition whose part is smaller
  // than a batch, and drops a batch that it has cut off only if two complete batches precede it. It also counts at most
  // one part per partition against min_bytes. So each part gets room for three batches and for min_bytes, and the
  // number of records limits the response instead. While the size of records is unknown, or single batches are wanted,
  // the request changes only if a part would be smaller than min_bytes. With an unknown size, it then asks for one
  // record, which yields one batch.
  const bool takes_several = last_batches_.records != 0 && !size_.takes_single_batches();
  if (request.max_bytes == most || (!takes_several && least * partitions_.size() <= limit)) return;
  const std::uint64_t fitting = limit * last_batches_.records / std::max<std::size_t>(last_batches_.bytes, 1);
  records =
      static_cast<std::int32_t>(std::min(std::max<std::uint64_t>(fitting, 1), static_cast<std::uint64_t>(records)));
  const std::uint64_t parts = std::max(std::uint64_t{3} * last_batches_.largest, least) * partitions_.size();
  request.max_bytes = static_cast<std::int32_t>(std::clamp(parts, limit, static_cast<std::uint64_t>(most)));
}

bool share_session::fetch(const turn& core, share_demand demand, milliseconds wait) {
  // Renewals are sent in a ShareAcknowledge request of their own. Retried acknowledgements must complete before a
  // fetch, or they could apply to a new delivery of the same records.
  if (request_ != 0 || epoch_ == 0 || ledger_.renews_next() || ledger_.repeats()) return false;
  if (!context_.has_reached(std::max(send_at_, fetch_at_))) return false;
  if (std::ranges::none_of(partitions_, [&](const auto& one) { return context_.has_reached(one.second.retry_at); }))
    return false;
  if (context_.config.exact_records && version_ < 2) {
    failure_ = {client_errc::unsupported_version,
                "share.acquire.mode=record_limit requires Kafka 4.2 or later on " + core.brokers.describe(node_)};
    return false;
  }
  share_ledger::ranges named = ledger_.send();
  sent_decisions_ = !named.empty();
  if (skipped_.fetches > 0) wait = short_wait_max;  // long enough to recognize a response that comes early
  wait = std::min(wait, std::chrono::ceil<milliseconds>(std::min(demand.until, demand.shrinks_at) - context_.now));
  // A waiting fetch delays the results of its acknowledgements, and all later acknowledgements.
  if (sent_decisions_) wait = std::min(wait, short_wait_max);
  if (ledger_.holds_locks()) wait = std::min(wait, short_wait(context_.now - acquired_at_));
  // The client counts a lock's duration from the time of the request, because a broker's wait cannot be distinguished
  // from a delayed response. The fetch's max_wait_ms must therefore be a small part of the lock duration.
  wait_ = std::clamp(wait, short_wait_min, lock_duration_ / 6);
  share_fetch_request request;
  request.max_wait_ms = static_cast<std::int32_t>(wait_.count());
  request.min_bytes = std::max(1, context_.config.fetch_bytes_min);
  request.max_bytes = asked_bytes_ = size_.limit(request.min_bytes, context_.config.fetch_bytes_max);
  fit_to_link(request, demand.records);
  asked_records_ = static_cast<std::int32_t>(std::min<std::int64_t>(
      demand.records + skipped_.offsets / skipped_per_extra_record, std::max(demand.records, demand.records_max)));
  request.max_records = request.batch_size = asked_records_;
  request.share_acquire_mode = demand.is_exact ? 1 : 0;
  update_partitions(request, named);
  send(core, asking::records, std::move(request), std::move(named));
  last_fetch_ = request_;
  return true;
}

bool share_session::has_backlog() noexcept {
  // A broker that cannot be fetched from now must not count, or it would hold up the fetches from the other brokers.
  if (!has_backlog_ || partitions_.empty() || epoch_ == 0 || failure_ || send_at_ > context_.now) return false;
  return request_ == 0 || !context_.has_reached(sent_at_ + wait_ + response_grace);
}

bool share_session::is_fetching() noexcept {
  return request_ != 0 && asked_ == asking::records && !context_.has_reached(sent_at_ + wait_ + 4 * response_grace);
}

void share_session::maintain(const turn& core, bool hurries) {
  const bool is_needed = !partitions_.empty() || ledger_.has_queued() || ledger_.holds_locks();
  if (request_ != 0 || (!is_needed && epoch_ == 0) || !context_.has_reached(send_at_)) return;
  if (!is_needed || is_left_open_) return send(core, asking::ending, share_acknowledge_request(), {});
  if (epoch_ == 0) {
    // The request that opens a session must not have acknowledgements. It acquires no records, so the queued
    // acknowledgements still refer to the same deliveries afterwards.
    share_fetch_request request;
    request.max_bytes = 0;
    share_ledger::ranges named;
    known_.clear();
    update_partitions(request, named);
    return send(core, asking::opening, std::move(request), std::move(named));
  }
  if (!ledger_.has_queued() || !(hurries || ledger_.repeats() || context_.has_reached(gather_until_))) return;
  share_acknowledge_request request;
  request.is_renew_ack = ledger_.renews_next();
  send(core, asking::decisions, std::move(request), ledger_.send());
}

// --- responses

std::vector<node> share_session::on_reply(reply& answer, metadata& topics) {
  request_ = 0;
  gather_until_ = context_.now + gathering;
  if (answer.failure) {
    lose(answer.failure.with_outcome(answer.outcome));
    size_.on_failure();
    failure_ = answer.failure;
    send_at_ = context_.after_failure(failures_);
    topics.invalidate();
    for (const auto& [key, one] : partitions_) judge_leader(key, false, topics);
    return {};
  }
  if (asked_ == asking::ending) {
    is_left_open_ = false;
    epoch_ = 0;
    connection_ = 0;
    return {};
  }
  if (auto* const fetched = response_to<share_fetch_request>(answer.response))
    return on_response(*fetched, answer, topics);
  return on_response(*response_to<share_acknowledge_request>(answer.response), answer, topics);
}

void share_session::judge_leader(const share_key& key, bool has_served, metadata& topics) const {
  if (!topics.has_disputes() || !partitions_.contains(key)) return;
  const topic_partition where{*context_.names.at(key.first), key.second};
  has_served ? topics.on_leader_served(where) : topics.on_leader_failed(where);
}

void share_session::on_refusal(const error& why) {
  ledger_.put_back(why);
  epoch_ = 0;
  failure_ = why;
  send_at_ = std::max(send_at_, context_.after_failure(failures_));
}

template <class Response>
std::vector<node> share_session::on_response(Response& response, const reply& answer, metadata& topics) {
  constexpr bool is_fetch = std::is_same_v<Response, share_fetch_response>;
  const auto error_of = [&](std::int16_t code, const auto& message) {
    return context_.error_of(code, message, Response::api.key, answer);
  };
  // The router also enforces the throttle time. But lock times count from `sent_at_`, so a request that waited in the
  // router would make its locks seem older than they are.
  send_at_ = context_.now + milliseconds(response.throttle_time_ms);
  if (response.error_code != 0) {
    on_refusal(error_of(response.error_code, response.error_message));
    return {};
  }
  if (epoch_ == 0) {
    connection_ = answer.connection;
    version_ = answer.version;
    settled_at_ = context_.now + settling;
  }
  epoch_ = epoch_ == INT32_MAX ? 1 : epoch_ + 1;
  if (response.acquisition_lock_timeout_ms > 0)
    lock_duration_ = std::max(lock_duration_min, milliseconds(response.acquisition_lock_timeout_ms));

  std::map<share_key, error> results;
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) {
      const share_key key{topic.topic_id, one.partition_index};
      error& result = results[key];
      if constexpr (is_fetch) {
        result = error_of(one.acknowledge_error_code, one.acknowledge_error_message);
      } else {
        result = error_of(one.error_code, one.error_message);
      }
      if (one.error_code != 0 || result.retriable()) topics.invalidate();
      if (asked_ == asking::records || one.error_code != 0) judge_leader(key, one.error_code == 0, topics);
      if (!names_leader(one.error_code) || !context_.names.contains(key.first)) continue;
      ledger_.lose([&](const share_lease::origin& from) {
        return from.key == key ? error_of(one.error_code, one.error_message) : error();
      });
      if (const topic_view* const known = topics.view().find(key.first))
        topics.learn_leader(known->name, key.second, one.current_leader.leader_id, one.current_leader.leader_epoch);
    }
  }
  if (ledger_.on_answer(results, sent_at_, lock_duration_)) {
    send_at_ = std::max(send_at_, context_.after_failure(failures_));
  } else if (asked_ != asking::opening) {
    failures_ = 0;
    failure_ = {};
  }
  if constexpr (is_fetch) on_records(response, answer);
  std::vector<node> leaders;
  leaders.reserve(response.node_endpoints.size());
  for (const auto& one : response.node_endpoints) leaders.push_back({one.node_id, one.host, one.port, one.rack});
  return leaders;
}

void share_session::measure(const share_fetch_response& response, const response_timing& timing) {
  batch_sizes sizes;
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) sizes.add(one.records);
  }
  if (asked_ == asking::records) context_.out.fetch_limits.emplace_back(node_, asked_bytes_);
  fetch_size::response seen{timing, sizes.largest};
  // A ShareFetch response does not show whether the broker had to wait for its records. So only the time beyond the
  // fetch's max_wait_ms counts as the broker's delay.
  if (sizes.records > 0) seen.backlog_wait = timing.wait - std::min<steady_time::duration>(timing.wait, wait_);
  // The locks are already running out while the response is in transit, so the transfer should take at most a quarter
  // of their duration.
  size_.on_response(seen, std::min<steady_time::duration>(fetch_size::transfer_max, lock_duration_ / 4));
  if (sizes.records == 0) return;
  last_batches_ = sizes;
  batch_transfer_ = sizes.largest * 2 > timing.bytes ? timing.transfer : steady_time::duration();
}

void share_session::on_records(share_fetch_response& response, const reply& answer) {
  measure(response, answer.timing);
  const opened_batches opened(response, {context_.config.decompressed_batch_bytes_max}, pool_, context_.workers);
  bool has_acquired = false;
  bool has_failed = false;
  const std::size_t chunks = context_.out.records.size();
  const std::size_t problems = context_.out.problems.size();
  for (auto& topic : response.responses) {
    for (auto& one : topic.partitions) {
      const share_key key{topic.topic_id, one.partition_index};
      has_failed = has_failed || one.error_code != 0;
      if (one.error_code == 0 && !one.acquired_records.empty()) {
        has_acquired = true;
        acquire(key, one, opened, answer);
      } else if (const auto found = partitions_.find(key); one.error_code != 0 && found != partitions_.end()) {
        found->second.failure = context_.error_of(one.error_code, one.error_message, api_key::share_fetch, answer);
        found->second.retry_at = context_.after_failure(found->second.failures);
      }
    }
  }
  if (asked_ != asking::records) return;
  for (auto& [key, one] : partitions_) {
    if (one.failures == 0 || one.retry_at > sent_at_) continue;
    one.failures = 0;
    one.failure = {};
  }
  if (has_acquired) settled_at_ = {};
  const bool is_unreadable = context_.out.problems.size() != problems;
  const bool has_records = context_.out.records.size() != chunks;
  // The only sign that a broker has skipped aborted records is an early, empty response. A broker also responds early
  // while it initializes partitions, so early responses count only from `settled_at_` on.
  const bool is_early = context_.now - sent_at_ + timer_error < wait_ && context_.now >= settled_at_ && !has_failed;
  const bool has_skipped = !has_records && !is_unreadable && (has_acquired || is_early);
  has_backlog_ = !is_unreadable && (has_records || has_skipped);
  if (has_skipped) {
    skipped_.offsets += asked_records_;
    fetch_at_ = context_.now + std::min(short_wait_max, milliseconds(++skipped_.fetches / skips_per_millisecond));
    return;
  }
  skipped_ = {};
  if (!has_acquired && !sent_decisions_) fetch_at_ = sent_at_ + std::min(wait_, short_wait_max);
  // Let other members acquire the records that this one could not read.
  if (is_unreadable) fetch_at_ = context_.now + context_.config.connection.retry_backoff_max;
}

void share_session::acquire(const share_key& key, share_fetch_response::partition& fetched,
                            const opened_batches& opened, const reply& answer) {
  const auto name = context_.names.find(key.first);
  if (name == context_.names.end() || key.second < 0) {
    return context_.report(
        {client_errc::malformed_response,
         "ShareFetch to " + answer.broker + " returned records for a partition that was not requested"});
  }
  acquisition read = read_acquisition(
      fetched, std::make_shared<share_lease::origin>(share_lease::origin{key, name->second, context_.link}),
      {context_.config.decompressed_batch_bytes_max}, opened);
  for (const error& problem : read.problems)
    context_.report(problem.with_context("ShareFetch of " + to_string(read.from->partition()) + " to " + answer.broker)
                        .with_partition(read.from->partition()),
                    log_level::error);
  ledger_.add(read, sent_at_, lock_duration_);
  acquired_at_ = context_.now;
  if (const auto found = partitions_.find(key); found != partitions_.end() && !read.records.empty()) {
    found->second.last_offset = std::max(found->second.last_offset, read.records.back().lease->last_offset());
    found->second.acquired_at = context_.now;
  }
  std::ranges::move(read.records, std::back_inserter(context_.out.records));
}

void share_session::find_stalls(const turn& core, outage_reporter::findings& out) {
  const std::string transfer = core.brokers.slow_transfer(node_, lane::fetch, core.now);
  for (auto& [key, one] : partitions_) {
    const auto name = [this, where = key] {
      return to_string(topic_partition{*context_.names.at(where.first), where.second});
    };
    const bool is_late = request_ != 0 && context_.now - sent_at_ > wait_ + stall_check;
    if (is_late && !transfer.empty()) {
      out.emplace(name(), error(client_errc::timed_out,
                                "ShareFetch to " + core.brokers.describe(node_) + " is slow: " + transfer));
    } else if (failure_ || one.failure) {
      out.emplace(name(), failure_ ? failure_ : one.failure);
    } else if (is_late) {
      out.emplace(name(),
                  error(client_errc::request_timed_out, "broker " + std::to_string(node_) + " has not responded yet"));
    } else if (one.acquired_at < context_.now - stall_threshold && fetch_at_ > one.acquired_at) {
      one.acquired_at = never;
      const std::int64_t oldest = ledger_.first_undecided(key);
      if (oldest > one.last_offset - record_locks_min + 1) continue;
      context_.out.log.push_back(
          {log_level::warning, "offset " + std::to_string(oldest) + " of " + name() +
                                   " is unacknowledged, and no records are arriving after offset " +
                                   std::to_string(one.last_offset) +
                                   "; a partition delivers at most share.partition.max.record.locks offsets, counted "
                                   "from its oldest unacknowledged record"});
    }
  }
}

}  // namespace kafka::client
