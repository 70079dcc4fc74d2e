// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_session.hpp"

#include <algorithm>

#include "base/assertion.hpp"
#include "client/cluster/outages/stall_clock.hpp"

namespace kafka::client {

namespace {

/// The session epochs with which a request opens and closes a session.
constexpr std::int32_t opening_epoch = 0;
constexpr std::int32_t closing_epoch = -1;
/// The least value that brokers allow for share.partition.max.record.locks.
constexpr std::int64_t record_locks_min = 100;
/// While a session skips offsets without records, each fetch requests one extra record per this many skipped offsets.
/// Thus only a few records are acquired beyond those that the application wants, and the number of fetches grows with
/// the logarithm of the skipped range, until share_demand::records_max is reached.
constexpr std::int64_t skipped_per_extra_record = 32;

template <class Topic>
auto& partitions_under(std::vector<Topic>& topics, const uuid& id) {
  if (topics.empty() || topics.back().topic_id != id) topics.emplace_back().topic_id = id;
  return topics.back().partitions;
}

/// Why the metadata shows that locks at this broker are lost, if it does.
error lock_loss_in(const cluster_view& view, const share_lease::origin& from, std::int32_t broker) {
  const partition_view* const known = view.find(*from.topic, from.key.second);
  if (!known) return {};
  if (view.find(*from.topic)->id != from.key.first) return client_errc::topic_recreated;
  if (known->leader < 0 || known->leader == broker) return {};
  return {broker_errc::not_leader_or_follower,
          "the locks were lost when broker " + std::to_string(known->leader) + " became the leader"};
}

}  // namespace

void share_session::assign(const std::set<share_key>& partitions, const cluster_view& view) {
  std::erase_if(partitions_, [&](const auto& one) { return !partitions.contains(one.first); });
  for (const share_key& key : partitions) partitions_.try_emplace(key);
  ledger_.lose_locks([&](const share_lease::origin& from) { return lock_loss_in(view, from, node_); });
}

void share_session::on_connection_lost(const error& why) {
  ledger_.lose_locks([&](const share_lease::origin&) { return why; });
  acknowledgements_.fail_sent(why);
  if (state_ == state::open) state_ = state::orphaned;
  connection_ = 0;
}

// --- the beginning of a step

void share_session::begin_step(const turn& core) {
  // A request in flight would report the loss itself.
  const bool has_idle_connection = is_idle() && connection_ != 0;
  if (has_idle_connection && !core.brokers.find(connection_)) {
    on_connection_lost(
        {client_errc::connection_lost, "the locks were lost with the connection to " + core.brokers.describe(node_)});
    send_at_ = context_.back_off(failures_);
  }
  if (ledger_.empty() && acknowledgements_.empty()) return;
  collect_acknowledgements();
  if (is_idle() && is_before_kafka_4_2()) fail_unsupported_renewals(core);
}

void share_session::collect_acknowledgements() {
  // An acknowledgement has to wake the machine only if no step is coming anyway.
  const bool has_work = !is_idle() || acknowledgements_.has_queued();
  if (has_work || !context_.due_or_schedule(linger_until_)) {
    ledger_.collect(false);
    return;
  }
  const bool has_changes = ledger_.collect(true);
  if (has_changes && !acknowledgements_.has_queued()) linger_until_ = context_.now + linger;
}

void share_session::fail_unsupported_renewals(const turn& core) {
  while (acknowledgements_.has_renewals()) {
    (void)acknowledgements_.take_for_request();
    acknowledgements_.fail_sent(
        {client_errc::unsupported_version, core.brokers.describe(node_) + " is older than Kafka 4.2"});
  }
}

// --- requests

template <class Request>
void share_session::send(const turn& core, purpose what, Request request, request_ranges named,
                         std::chrono::milliseconds wait) {
  KAFKA_ASSERT(is_idle(), "a session has one request in flight");
  request.group_id = context_.config.group_id;
  request.member_id = context_.member_id;
  request.share_session_epoch = epoch_;
  if (what == purpose::open) request.share_session_epoch = opening_epoch;
  if (what == purpose::close) request.share_session_epoch = closing_epoch;
  for (auto& [key, ranges] : named)
    partitions_under(request.topics, key.first).push_back({key.second, std::move(ranges)});
  const auto timeout = wait + context_.config.connection.request_timeout;
  request_ = {core.send(node_, lane::fetch, remote(std::move(request)), timeout), what, context_.now, wait};
}

void share_session::update_partitions(protocol::share_fetch_request& request, request_ranges& named) {
  // Each partition in the request joins the session, even if it only has acknowledgements. Brokers add partitions
  // before they remove the forgotten ones.
  for (const auto& [key, ranges] : named) in_session_.insert(key);
  for (const auto& [key, one] : partitions_) {
    if (one.retry_at > context_.now) continue;
    const bool is_new = in_session_.insert(key).second;
    if (is_new) named.try_emplace(key);
  }
  std::erase_if(in_session_, [&](const share_key& key) {
    if (is_fetchable(key)) return false;
    partitions_under(request.forgotten_topics_data, key.first).push_back(key.second);
    return true;
  });
}

bool share_session::prepare_fetch(const turn& core) {
  if (!is_idle() || state_ != state::open) return false;
  // Renewals need a ShareAcknowledge request of their own.
  if (acknowledgements_.has_renewals()) return false;
  if (acknowledgements_.has_retries()) return false;
  if (!context_.due_or_schedule(std::max(send_at_, fetch_at_))) return false;
  const auto is_due = [this](const auto& one) { return context_.due_or_schedule(one.second.retry_at); };
  if (std::ranges::none_of(partitions_, is_due)) return false;
  if (context_.config.exact_records && is_before_kafka_4_2()) {
    failure_ = {client_errc::unsupported_version,
                "share.acquire.mode=record_limit requires Kafka 4.2 or later on " + core.brokers.describe(node_)};
    return false;
  }
  return true;
}

std::chrono::milliseconds share_session::short_wait(steady_time::duration since_records) noexcept {
  return std::clamp(std::chrono::floor<std::chrono::milliseconds>(since_records), short_wait_min, short_wait_max);
}

std::chrono::milliseconds share_session::wait_of_fetch(const share_demand& demand, std::chrono::milliseconds wait,
                                                       bool has_acknowledgements) const {
  // While offsets are skipped, the wait must be long enough to recognize a response that comes early.
  if (skipped_.fetches > 0) wait = short_wait_max;
  const steady_time demand_changes_at = std::min(demand.until, demand.shrinks_at);
  wait = std::min(wait, std::chrono::ceil<std::chrono::milliseconds>(demand_changes_at - context_.now));
  // A waiting fetch delays the results of its acknowledgements, and all later acknowledgements.
  if (has_acknowledgements) wait = std::min(wait, short_wait_max);
  if (ledger_.holds_locks()) wait = std::min(wait, short_wait(context_.now - acquired_at_));
  // The client counts a lock's duration from the time of the request, because a broker's wait cannot be distinguished
  // from a delayed response. The fetch's max_wait_ms must therefore be a small part of the lock duration.
  return std::clamp(wait, short_wait_min, lock_duration_ / 6);
}

void share_session::fit_to_link(protocol::share_fetch_request& request, std::int32_t& records) const {
  const std::int32_t most = context_.config.fetch_bytes_max;
  if (request.max_bytes == most) return;
  // A broker divides max_bytes equally among the partitions. It returns nothing for a partition whose part is smaller
  // than a batch, and drops a batch that it has cut off only if two complete batches precede it. It also counts at most
  // one part per partition against min_bytes. So each part gets room for three batches and for min_bytes, and the
  // number of records limits the response instead.
  const auto limit = static_cast<std::uint64_t>(request.max_bytes);
  const auto least = static_cast<std::uint64_t>(request.min_bytes);
  const bool takes_one_batch = last_batches_.records == 0 || size_.takes_single_batches();
  const bool parts_hold_min_bytes = least * partitions_.size() <= limit;
  if (takes_one_batch && parts_hold_min_bytes) return;

  // While the size of records is unknown, this gives one record, which yields one batch.
  const std::uint64_t fitting = limit * last_batches_.records / std::max<std::size_t>(last_batches_.bytes, 1);
  records =
      static_cast<std::int32_t>(std::min(std::max<std::uint64_t>(fitting, 1), static_cast<std::uint64_t>(records)));
  const std::uint64_t parts = std::max(std::uint64_t{3} * last_batches_.largest, least) * partitions_.size();
  request.max_bytes = static_cast<std::int32_t>(std::clamp(parts, limit, static_cast<std::uint64_t>(most)));
}

bool share_session::fetch(const turn& core, share_demand demand, std::chrono::milliseconds wait) {
  if (!prepare_fetch(core)) return false;
  request_ranges named = acknowledgements_.take_for_request();
  last_fetch_.has_acknowledgements = !named.empty();
  wait = wait_of_fetch(demand, wait, last_fetch_.has_acknowledgements);

  protocol::share_fetch_request request;
  request.max_wait_ms = static_cast<std::int32_t>(wait.count());
  request.min_bytes = std::max(1, context_.config.fetch_bytes_min);
  request.max_bytes = size_.limit(request.min_bytes, context_.config.fetch_bytes_max);
  last_fetch_.bytes = request.max_bytes;
  fit_to_link(request, demand.records);
  const std::int64_t wanted = demand.records + skipped_.offsets / skipped_per_extra_record;
  const std::int64_t allowed = std::max(demand.records, demand.records_max);
  last_fetch_.records = static_cast<std::int32_t>(std::min(wanted, allowed));
  request.max_records = last_fetch_.records;
  request.batch_size = last_fetch_.records;
  request.share_acquire_mode = static_cast<std::int8_t>(demand.is_exact);
  update_partitions(request, named);
  send(core, purpose::fetch, std::move(request), std::move(named), wait);
  last_fetch_.id = request_.id;
  return true;
}

// --- the end of a step

void share_session::end_step(const turn& core, urgency of_acknowledgements) {
  if (!is_idle()) return;
  const bool must_stay_open = is_needed();
  if (!must_stay_open && state_ != state::open) return;
  if (!context_.due_or_schedule(send_at_)) return;
  if (!must_stay_open || state_ == state::orphaned) {
    send(core, purpose::close, protocol::share_acknowledge_request(), {});
  } else if (state_ == state::closed) {
    send_open(core);
  } else if (acknowledgements_.has_queued()) {
    send_acknowledgements(core, of_acknowledgements);
  }
}

void share_session::send_open(const turn& core) {
  // The request that opens a session must not have acknowledgements. It acquires no records, so the queued
  // acknowledgements still refer to the same deliveries afterwards.
  protocol::share_fetch_request request;
  request.max_bytes = 0;
  request_ranges named;
  in_session_.clear();
  update_partitions(request, named);
  send(core, purpose::open, std::move(request), std::move(named));
}

void share_session::send_acknowledgements(const turn& core, urgency how) {
  // Retries hold up the fetches, so they do not linger.
  const bool lingers = how == urgency::may_linger && !acknowledgements_.has_retries();
  if (lingers && !context_.due_or_schedule(linger_until_)) return;
  protocol::share_acknowledge_request request;
  request.is_renew_ack = acknowledgements_.has_renewals();
  send(core, purpose::acknowledge, std::move(request), acknowledgements_.take_for_request());
}

// --- questions

bool share_session::is_needed() const noexcept {
  if (!partitions_.empty()) return true;
  return acknowledgements_.has_queued() || ledger_.holds_locks();
}

bool share_session::is_finished() const noexcept {
  if (state_ == state::open || !partitions_.empty()) return false;
  return ledger_.empty() && acknowledgements_.empty();
}

bool share_session::is_fetchable(const share_key& key) const {
  const auto found = partitions_.find(key);
  return found != partitions_.end() && found->second.retry_at <= context_.now;
}

topic_partition share_session::name_of(const share_key& key) const {
  return {*context_.names.at(key.first), key.second};
}

bool share_session::has_backlog() const noexcept {
  if (last_result_ != fetch_result::records && last_result_ != fetch_result::skipped_offsets) return false;
  // A broker that cannot be fetched from now must not count, or it would hold up the fetches from the other brokers.
  if (state_ != state::open || partitions_.empty()) return false;
  if (failure_ || send_at_ > context_.now) return false;
  return is_idle() || context_.now < response_due() + response_grace;
}

void share_session::watch_backlog() noexcept {
  if (!is_idle() && has_backlog()) context_.schedule_step(response_due() + response_grace);
}

bool share_session::is_fetching() const noexcept {
  if (is_idle() || request_.what != purpose::fetch) return false;
  return context_.now < response_due() + 4 * response_grace;
}

void share_session::watch_fetch() noexcept {
  if (is_fetching()) context_.schedule_step(response_due() + 4 * response_grace);
}

bool share_session::is_receiving(const turn& core) const {
  return !is_idle() && !core.brokers.slow_transfer(node_, lane::fetch, core.now).empty();
}

// --- stalls

void share_session::find_stalls(const turn& core, outage_reporter::findings& out) {
  for (auto& [key, one] : partitions_) {
    if (error why = why_stalled(core, one)) {
      out.emplace(to_string(name_of(key)), std::move(why));
    } else {
      warn_of_blocking_record(key, one);
    }
  }
}

error share_session::why_stalled(const turn& core, const partition& one) const {
  const bool is_late = !is_idle() && context_.now > response_due() + stall_check;
  if (is_late) {
    const std::string transfer = core.brokers.slow_transfer(node_, lane::fetch, core.now);
    if (!transfer.empty())
      return {client_errc::timed_out, "ShareFetch to " + core.brokers.describe(node_) + " is slow: " + transfer};
  }
  if (failure_) return failure_;
  if (one.failure) return one.failure;
  if (is_late) return {client_errc::request_timed_out, "broker " + std::to_string(node_) + " has not responded yet"};
  return {};
}

void share_session::warn_of_blocking_record(const share_key& key, partition& one) {
  if (one.acquired_at >= context_.now - stall_threshold) return;
  const bool has_fetched_in_vain = fetch_at_ > one.acquired_at;
  if (!has_fetched_in_vain) return;
  // One check is enough until records arrive again.
  one.acquired_at = never;
  const std::int64_t oldest = ledger_.first_unacknowledged(key);
  if (oldest > one.last_offset - record_locks_min + 1) return;
  context_.log(log_level::warning,
               "offset " + std::to_string(oldest) + " of " + to_string(name_of(key)) +
                   " is unacknowledged, and no records are arriving after offset " + std::to_string(one.last_offset) +
                   "; a partition delivers at most share.partition.max.record.locks offsets, counted from its oldest "
                   "unacknowledged record");
}

}  // namespace kafka::client
