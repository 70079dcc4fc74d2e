// SPDX-License-Identifier: Apache-2.0
#include "client/core.hpp"

#include <algorithm>
#include <utility>

#include "base/error_parts.hpp"
#include "client/cluster/outages/silence_rule.hpp"
#include "client/cluster/telemetry_machine.hpp"
#include "client/core_parts.hpp"

namespace kafka::client {

namespace {

/// While no broker can be reached, the lookup of a coordinator only waits, so a call has no last error of its own.
void name_unreachable(error& failure, const router& routes) {
  if (failure != client_errc::timed_out || failure.underlying_code() != failure.code()) return;
  if (std::ranges::none_of(routes.silence().links(), &watched_link::is_ready))
    failure = error_parts::caused_by(routes.directory().last_failure(), failure);
}

}  // namespace

completed_transaction_call cancelled_call(operation_id operation) {
  return {operation, {client_errc::cancelled, "the transaction call was cancelled"}};
}

error lack_of_transactional_id() {
  return {client_errc::invalid_state, "transactional.id is not configured"};
}

core::core(const core_config& config)
    : config_(config),
      router_(config.connection, config.bootstrap, config.seed, out_),
      metadata_(config.connection, config.allow_auto_create_topics, config.seed + 1),
      admin_(config.connection, config.seed + 2) {}

core::~core() = default;

void core::on_user_call(steady_time now) {
  broker_directory& brokers = router_.directory();
  brokers.user_called(now);
  if (brokers.why_refused(any_node, now)) reported_last_failure_ = {};  // report it again, or the caller waits in vain
}

void core::take(event::bootstrap_changed& event, steady_time now) {
  on_user_call(now);
  router_.directory().set_bootstrap(std::move(event.servers), out_);
  if (event.was_accepted) router_.directory().on_accepted_elsewhere();
  if (event.rebootstraps_quickly) router_.directory().rebootstrap_quickly();
  if (event.connects) metadata_.invalidate();
}

void core::take(event::admin_call_started& event, steady_time now) {
  on_user_call(now);
  admin_.start(event.operation, std::move(event.call), event.deadline);
  if (closed_) admin_.fail_all({client_errc::closed});
}

void core::take(event::operation_cancelled& event, steady_time now) {
  for (const request_id id : admin_.cancel(event.operation)) (void)router_.take_back(id);
  if (consumer_) consumer_->take(event, now);
  if (telemetry_) telemetry_->cancel(event.operation);
  if (producer_) producer_->take(event, now);
}

void core::take(event::transaction_cancelled& event, steady_time now) {
  if (producer_) return producer_->take(event, now);
  out_.transaction_calls.push_back(cancelled_call(event.operation));
}

void core::take(event::record_rejected& event, steady_time now) {
  if (producer_) producer_->take(event, now);
}

void core::take(event::topic_wanted& event, steady_time now) {
  on_user_call(now);
  metadata_.want(event.topic, event.until, now);
}

void core::take(event::flush_requested& event, steady_time now) {
  if (producer_) return producer_->take(event, now);
  out_.flushes.push_back({event.operation, {}});
}

void core::take(event::transaction_asked& event, steady_time now) {
  on_user_call(now);
  if (producer_) return producer_->take(event, now);
  out_.transaction_calls.push_back({event.operation, lack_of_transactional_id()});
}

void core::take(event::commit_requested& event, steady_time now) {
  on_user_call(now);
  if (consumer_ && !closed_ && consumer_->commit(event)) return;
  const error why =
      closed_ ? error(client_errc::closed) : error(client_errc::invalid_state, "group.id is not configured");
  out_.commits.push_back({event.operation, std::move(event.what), why});
}

void core::take(event::stored_offsets_wanted& event, steady_time) {
  if (consumer_ && !closed_ && consumer_->look_up(event)) return;
  const error why =
      closed_ ? error(client_errc::closed) : error(client_errc::invalid_state, "group.id is not configured");
  out_.look_ups.push_back({event.operation, {}, why});
}

void core::take(event::group_left& event, steady_time now) {
  leaving_group_ = true;
  if (consumer_) return consumer_->take(event, now);
  if (!event.last.what.empty()) take(event.last, now);
}

template <class Event>
void core::take(Event& event, steady_time now) {
  if (consumer_) consumer_->take(event, now);
}

void core::take(event::closed& event, steady_time now) {
  closed_ = true;
  admin_.fail_all(event.why);
  if (producer_) producer_->take(event, now);
  if (consumer_) consumer_->take(event, now);
  if (attached_) std::exchange(attached_, nullptr)->fail_all(event.why);
  if (telemetry_) telemetry_->close(event.why);
}

void core::learn(const std::vector<node>& brokers, bool whole_cluster) {
  if (whole_cluster) {
    router_.directory().update(brokers, out_);
  } else {
    router_.directory().learn(brokers, out_);
  }
}

void core::take_metadata(reply& answer, steady_time now) {
  broker_directory& directory = router_.directory();
  const std::vector<node> brokers = metadata_.on_reply(answer, now);
  directory.update(brokers, out_, metadata_.was_outdated());
  if (metadata_.doubts_source()) directory.look_elsewhere(answer.connection, now, out_);
  if (metadata_.is_lost(now)) directory.ask_bootstrap_next();
}

void core::deliver_replies(steady_time now) {
  router_.take_replies(replies_);
  for (auto& [to, answer] : replies_) {
    group_has_news_ = group_has_news_ || to != owner::fetcher;
    switch (to) {
      case owner::metadata:
        take_metadata(answer, now);
        break;
      case owner::admin:
        if (consumer_) consumer_->on_reply(to, answer, now);
        learn(admin_.on_reply(answer, now), holds<protocol::metadata_response>(answer.response));
        break;
      case owner::producer:
      case owner::transaction:
        if (producer_) producer_->on_reply(to, answer, now);
        break;
      case owner::group:
        // A consumer that only commits needs no metadata, but without the cluster id, it would not notice a failover.
        if (metadata_.asked() == 0) metadata_.invalidate();
        [[fallthrough]];
      case owner::fetcher:
        if (consumer_) consumer_->on_reply(to, answer, now);
        break;
      case owner::attached:
        if (attached_) learn(attached_->on_reply(answer, metadata_, now), false);
        break;
      case owner::telemetry:
        telemetry_->on_reply(answer, now, out_);
        break;
    }
  }
  replies_.clear();
}

void core::step_metadata(std::vector<outgoing>& out, steady_time now) {
  if (router_.silence().check(now)) metadata_.invalidate();
  if (router_.directory().take_misrouting()) metadata_.invalidate();
  if (const request_id id = metadata_.replaceable_request(); id != 0 && !router_.is_sent(id) && router_.take_back(id))
    metadata_.on_taken_back();
  if (auto request = metadata_.next_request(next_request_, now)) {
    ++next_request_;
    out.push_back(std::move(*request));
  }
}

void core::step_machines(steady_time now) {
  std::vector<outgoing>& out = requests_;
  if (producer_) producer_->step(out, now);
  if (consumer_) consumer_->step(out, now);
  if (attached_) attached_->step({metadata_, router_.directory(), now, next_request_, out});
  admin_.step(next_request_, router_.directory(), now, out);
  if (telemetry_) step_telemetry(out, now);
  if (!closed_) step_metadata(out, now);
  for (outgoing& request : out) router_.submit(std::move(request), now);
  out.clear();
}

bool core::has_work() const {
  if (closed_ || leaving_group_) return false;
  return (producer_ && producer_->has_records()) || (consumer_ && consumer_->has_work());
}

steady_time core::stall_check_due() const {
  const steady_time regular = stalls_checked_at_ + stall_check;
  if (reported_stalls_ && !closed_) return regular;
  if (!has_work()) return never;
  if (producer_ && producer_->has_records()) return regular;
  return consumer_ ? std::max(regular, consumer_->may_stall_from()) : never;
}

void core::check_stalls(steady_time now) {
  if (now < stalls_checked_at_ + stall_check || !(has_work() || reported_stalls_)) return;
  const steady_time::duration step = now - std::exchange(stalls_checked_at_, now);
  std::vector<found_stall> found;
  if (has_work()) {
    if (producer_) producer_->check_stalls(now, step, found);
    if (consumer_) consumer_->check_stalls(now, step, found);
    group_has_news_ = true;  // it may want to ask for the group's status
  }
  outage_reporter::findings lasting;
  std::vector<stall> all;
  for (found_stall& one : found) {
    const bool of_group = one.what.partition.topic.empty();
    if (!of_group) one.what.last_error = one.what.last_error.with_partition(one.what.partition);
    if (!one.is_reported && one.what.lasts >= stall_threshold) {
      lasting.emplace(to_string(one.what.partition), one.what.last_error);
    }
    all.push_back(std::move(one.what));
  }
  // During an outage that was reported as such, nothing can make progress.
  if (!outages_.has_reported(outage::subject::brokers)) {
    outages_.observe(outage::subject::stalled, std::move(lasting), now);
  }
  if (std::exchange(reported_stalls_, !all.empty()) || !all.empty()) out_.stalls.push_back(std::move(all));
}

void core::collect(steady_time now) {
  const bool had_group_news = std::exchange(group_has_news_, false);
  if (producer_ && metadata_.view().version != published_version_) {
    published_version_ = metadata_.view().version;
    out_.view.push_back({&metadata_.view(), metadata_.take_changes()});
  }
  const error& latest = last_failure();
  const bool is_refusal = static_cast<bool>(router_.directory().why_refused(any_node, now));
  const bool was_refusal = std::exchange(reported_refusal_, is_refusal);
  if (!(latest == reported_last_failure_) || (is_refusal && !was_refusal)) {
    reported_last_failure_ = latest;
    out_.reachability.push_back({latest, is_refusal});
  }
  append_all(out_.brokers, router_.directory().take_conditions());
  if (producer_) producer_->collect();
  if (consumer_) consumer_->collect();
  check_stalls(now);
  if (consumer_ && !closed_) consumer_->look_for_outages(now);
  for (outage& one : outages_.take(now)) {
    if (consumer_) consumer_->name_group_in(one);
    out_.log.push_back(line_of(one));
    out_.outages.push_back(std::move(one));
  }
  const bool concerns_group = had_group_news || leaving_group_;
  if (consumer_) {
    if (concerns_group) consumer_->collect_group(now);
    if (concerns_group || group_has_news_) consumer_->note_group_deadlines();
  } else if (std::exchange(leaving_group_, false)) {
    out_.left_group = true;
  }
  for (auto& call : out_.transaction_calls) name_unreachable(call.failure, router_);
  for (auto& call : out_.commits) name_unreachable(call.failure, router_);
  for (auto& call : out_.look_ups) name_unreachable(call.failure, router_);
  if (telemetry_) measure(had_group_news || leaving_group_);
  append_all(out_.calls, admin_.take_completed());
  if (producer_) producer_->collect_flushes(now);
}

actions& core::next(any_event event, steady_time now) {
  group_has_news_ = true;
  visit([&](auto& typed) { take(typed, now); }, event);
  return work(now);
}

actions& core::next(connection_id connection, net::connection_event& what, steady_time now) {
  router_.take(connection, what, now);
  if (!telemetry_ && router_.directory().offers_telemetry()) start_telemetry(now);
  return work(now);
}

actions& core::work(steady_time now) {
  if (only_telemetry_) return push_last(now);
  // A reply may allow the next request, and a request may fail at once. So repeat until nothing changes. Failures carry
  // a back-off, so this ends.
  do {
    deliver_replies(now);
    step_machines(now);
    router_.flush(now);
  } while (router_.has_replies());
  collect(now);
  return out_;
}

steady_time core::deadline() const {
  steady_time first = router_.deadline();
  if (telemetry_) first = std::min(first, telemetry_->deadline());
  if (only_telemetry_) return is_pushing_last() ? first : never;
  if (!closed_) first = std::min({first, metadata_.deadline(), router_.silence().deadline()});
  first = std::min(first, admin_.deadline());
  if (producer_) first = std::min(first, producer_->deadline());
  if (consumer_) first = std::min(first, consumer_->deadline());
  if (attached_) first = std::min(first, attached_->deadline());
  first = std::min(first, outages_.deadline());
  return std::min(first, stall_check_due());
}

const error& core::last_failure() const noexcept {
  const error& connection = router_.directory().last_failure();
  return connection ? connection : metadata_.last_failure();
}

}  // namespace kafka::client
