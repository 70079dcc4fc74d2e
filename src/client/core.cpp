// SPDX-License-Identifier: Apache-2.0
#include "client/core.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assertion.hpp"
#include "client/cluster/telemetry_machine.hpp"
#include "client/consume/group_log.hpp"

namespace kafka::client {

namespace {

template <class List>
void append(List& to, List&& from) {
  if (from.empty()) return;
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

}  // namespace

core::core(const core_config& config)
    : config_(config),
      router_(config.connection, config.bootstrap, config.seed, out_),
      metadata_(config.connection, config.allow_auto_create_topics, config.seed + 1),
      admin_(config.connection, config.seed + 2) {}

core::~core() = default;

void core::add_producer(const producer_config& config, accumulator& records, buffer_pool& pool) {
  telemetry_source_ = {
      .is = telemetry_source::role::producer, .rack = config.client_rack, .transactional_id = config.transactional_id};
  const bool has_id = !config.transactional_id.empty();
  make_producer(config, records, pool, has_id && !config.transactions_optional);
  if (has_id && !transaction_)
    make_transactional_ = [this, config, &records, &pool] { make_producer(config, records, pool, true); };
}

void core::make_producer(const producer_config& config, accumulator& records, buffer_pool& pool, bool transactional) {
  if (transactional) transaction_.emplace(config, config_.seed + 5, records.rules());
  producer_.emplace(config, records, pool, transaction_ ? &*transaction_ : nullptr, config_.seed + 3);
  producer_->explain_with(router_.directory().last_failure());
  const auto take_back = [this](request_id id) { return router_.take_back(id); };
  producer_->take_back_with(take_back);
  if (transaction_) {
    transaction_->use(producer_->identity());
    transaction_->take_back_with(take_back);
  }
  records_ = &records;
  metadata_.forget_after(config.metadata_max_idle);
  metadata_.collect_changes();
}

void core::add_consumer(const consumer_config& config, std::shared_ptr<fetch_budget> budget,
                        std::vector<std::shared_ptr<assignor>> assignors, const consumer_rules& rules) {
  telemetry_source_ = {.is = telemetry_source::role::consumer,
                       .rack = config.client_rack,
                       .group_id = config.group_id,
                       .group_instance_id = config.group_instance_id};
  fetcher_.emplace(config, std::move(budget), config_.wall_clock, config_.seed + 4, rules);
  if (!config.group_id.empty()) group_.emplace(config, std::move(assignors), config_.seed + 6, rules);
  note_group_deadlines();
}

void core::on_user_call(steady_time now) {
  broker_directory& brokers = router_.directory();
  brokers.user_called(now);
  if (brokers.why_refused(any_node, now)) reported_last_failure_ = {};  // report it again, or the caller waits in vain
}

void core::take(event::bootstrap_changed& event, steady_time now) {
  on_user_call(now);
  router_.directory().set_bootstrap(std::move(event.servers), out_);
  if (event.connects) metadata_.invalidate();
}

void core::take(event::admin_call_started& event, steady_time now) {
  on_user_call(now);
  admin_.start(event.operation, std::move(event.call), event.deadline);
  if (closed_) admin_.fail_all({client_errc::closed});
}

void core::take(event::operation_cancelled& event, steady_time) {
  for (const request_id id : admin_.cancel(event.operation)) (void)router_.take_back(id);
  if (group_) group_->cancel(event.operation, [this](request_id id) { return router_.take_back(id); });
  if (telemetry_) telemetry_->cancel(event.operation);
  std::erase_if(flushes_, [&](const flush& one) { return one.operation == event.operation; });
}

void core::take(event::transaction_cancelled& event, steady_time) {
  if (transaction_) return transaction_->cancel(event.operation);
  out_.transaction_calls.push_back({event.operation, {client_errc::cancelled, "the transaction call was cancelled"}});
}

void core::take(event::record_rejected& event, steady_time) {
  if (transaction_) transaction_->on_record_rejected(event.why);
}

void core::take(event::topic_wanted& event, steady_time now) {
  on_user_call(now);
  metadata_.want(event.topic, event.until, now);
}

void core::take(event::flush_requested& event, steady_time) {
  if (!records_) return out_.flushes.push_back({event.operation, {}});
  const std::uint64_t before = records_->next_batch_id();
  producer_->flush_before(before);
  flushes_.push_back({event.operation, std::min(before, event.before), event.deadline});
}

void core::take(event::transaction_asked& event, steady_time now) {
  on_user_call(now);
  if (make_transactional_ && std::holds_alternative<transaction_call::init>(event.call))
    std::exchange(make_transactional_, nullptr)();
  if (!transaction_) {
    const error why(client_errc::invalid_state,
                    make_transactional_ ? "init_transactions was not called" : "transactional.id is not configured");
    return out_.transaction_calls.push_back({event.operation, why});
  }
  if (auto* end = std::get_if<transaction_call::end>(&event.call)) {
    end->before = records_->next_batch_id();
    if (end->commit) producer_->flush_before(end->before);
  }
  const bool is_cancelled = event.stop.stop_requested();
  // The other calls take effect as far as they would have after a later cancellation.
  if (!is_cancelled || !std::holds_alternative<transaction_call::begin>(event.call)) {
    transaction_->start(event.operation, std::move(event.call), event.deadline, now);
  }
  if (is_cancelled) transaction_->cancel(event.operation);
}

void core::take(event::partitions_assigned& event, steady_time now) {
  on_user_call(now);
  looked_at_ = 0;
  outages_.ask_again(now);
  if (group_) group_->forget_positions();
  whole_topics_.follow({}, metadata_, now);
  if (fetcher_) fetcher_->assign(event.partitions, metadata_, now);
}

void core::take(event::whole_topics_assigned& event, steady_time now) {
  event::partitions_assigned none;
  take(none, now);
  whole_topics_.follow(event.topics, metadata_, now);
  whole_assignment_ = event.assignment;
}

void core::take(event::partitions_added& event, steady_time now) {
  looked_at_ = 0;
  if (!fetcher_) return;
  for (const fetch_machine::assigned& one : event.partitions) {
    if (event.reset) fetcher_->set_reset(one.partition.topic, *event.reset);
  }
  fetcher_->add(event.partitions, metadata_, now);
}

void core::take(event::partitions_given_up& event, steady_time now) {
  looked_at_ = 0;
  if (fetcher_) fetcher_->remove(event.partitions);
  if (!group_ || !event.asked_for) return;
  if (!event.last.what.empty()) take(event.last, now);
  group_->give_up(std::move(event.partitions), event.until);
}

void core::take(event::revocation_confirmed& event, steady_time) {
  if (group_) group_->give_up(std::move(event.partitions), event.until);
}

void core::take(event::topics_subscribed& event, steady_time now) {
  on_user_call(now);
  looked_at_ = 0;
  outages_.observe(outage::subject::group, error(), now);  // so that a new refusal is reported again
  outages_.ask_again(now);
  if (!group_) return;
  if (fetcher_ && event.topics.empty() && event.pattern.empty()) fetcher_->let_go();
  if (event.pattern.empty()) return group_->subscribe(std::move(event.topics), metadata_, now);
  group_->subscribe_matching(event.pattern, metadata_, now, std::move(event.matcher));
}

void core::take(event::user_polled&, steady_time now) {
  if (group_) group_->polled(now);
}

void core::take(event::commit_requested& event, steady_time now) {
  on_user_call(now);
  if (group_ && !closed_) return group_->commit(event.operation, std::move(event.what), event.heard, event.deadline);
  const error why =
      closed_ ? error(client_errc::closed) : error(client_errc::invalid_state, "group.id is not configured");
  out_.commits.push_back({event.operation, std::move(event.what), why});
}

void core::take(event::stored_offsets_wanted& event, steady_time) {
  if (group_ && !closed_) return group_->look_up(event.operation, event.partitions, event.deadline);
  const error why =
      closed_ ? error(client_errc::closed) : error(client_errc::invalid_state, "group.id is not configured");
  out_.look_ups.push_back({event.operation, {}, why});
}

void core::take(event::group_left& event, steady_time now) {
  leaving_group_ = true;
  if (fetcher_) fetcher_->assign({}, metadata_, now);
  if (!event.last.what.empty()) take(event.last, now);
  if (group_) group_->leave(event.until);
}

void core::take(event::position_sought& event, steady_time) {
  if (fetcher_) fetcher_->seek(event.to);
}

void core::take(event::partitions_paused& event, steady_time) {
  if (fetcher_) fetcher_->set_paused(event.partitions, event.paused);
}

void core::take(event::partition_stopped& event, steady_time) {
  if (fetcher_) fetcher_->stop(event.partition, event.version);
}

void core::take(event::closed& event, steady_time now) {
  closed_ = true;
  admin_.fail_all(event.why);
  if (transaction_) transaction_->fail_all(event.why);
  if (producer_) producer_->fail_all(event.why, now);
  if (fetcher_) fetcher_->assign({}, metadata_, now);
  if (group_) group_->fail_all(event.why);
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
        learn(admin_.on_reply(answer, now), holds<protocol::metadata_response>(answer.response));
        break;
      case owner::producer:
        if (producer_) learn(producer_->on_reply(answer, metadata_, now), false);
        break;
      case owner::transaction:
        if (transaction_) learn(transaction_->on_reply(answer, now), false);
        break;
      case owner::group:
        if (group_) learn(group_->on_reply(answer, now), false);
        break;
      case owner::attached:
        if (attached_) learn(attached_->on_reply(answer, metadata_, now), false);
        break;
      case owner::telemetry:
        telemetry_->on_reply(answer, now, out_);
        break;
      case owner::fetcher:
        if (fetcher_) learn(fetcher_->on_reply(answer, metadata_, now), false);
        break;
    }
  }
  replies_.clear();
}

void core::step_transaction(std::vector<outgoing>& out, steady_time now) {
  if (transaction_->wants_purge()) producer_->purge(purge::queued, transaction_->purge_reason(), now);
  transaction_->step({records_->oldest_batch_id(), producer_->idle()}, next_request_, now, out);
}

void core::step_group(std::vector<outgoing>& out, steady_time now) {
  group_has_news_ = group_has_news_ || now >= group_due_;
  if (!group_has_news_) return;
  if (const auto without_position = fetcher_->take_without_position(); !without_position.empty())
    group_->look_up_positions(without_position, !whole_topics_.is_empty());
  group_->step(metadata_, next_request_, now, out, [this](request_id id) { return router_.take_back(id); });
  if (const auto placed = group_->take_stored_positions(); !placed.empty()) {
    fetcher_->set_positions(placed, now, [this](const topic_partition& where) {
      return !whole_topics_.is_empty() && group_->was_added(where);
    });
  }
  if (early_connections_.step(*group_, metadata_, router_.directory(), now, out_))
    fetcher_->look_ahead(group_->membership().assigned(), metadata_, next_request_, now, out);
}

void core::step_metadata(std::vector<outgoing>& out, steady_time now) {
  if (router_.directory().notices_silence(now)) metadata_.invalidate();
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
  if (producer_) producer_->step(metadata_, next_request_, now, out);
  if (transaction_) step_transaction(out, now);
  if (group_ && !closed_) step_group(out, now);
  // Only then, because a request that closes a fetch session counts as reading: if a quota for that is used up, the
  // broker would let everything behind it wait.
  if (leaving_group_ && fetcher_ && (!group_ || group_->is_over())) fetcher_->end(now);
  if (fetcher_) fetcher_->step(metadata_, next_request_, now, out);
  if (attached_) attached_->step({metadata_, router_.directory(), now, next_request_, out});
  admin_.step(next_request_, router_.directory(), now, out);
  if (telemetry_) step_telemetry(out, now);
  if (!closed_) step_metadata(out, now);
  for (outgoing& request : out) router_.submit(std::move(request), now);
  out.clear();
}

outage_reporter::findings core::missing_topics() const {
  outage_reporter::findings out = fetcher_->missing(metadata_.view());
  whole_topics_.add_missing(metadata_.view(), out);
  if (!group_) return out;
  for (const std::string& topic : group_->topics()) {
    const topic_view* known = metadata_.view().find(topic);
    if (known && known->failure) out.emplace(topic, known->failure);
  }
  return out;
}

void core::look_for_outages(steady_time now) {
  const error none;
  const bool is_refused = group_ && group_->last_failure();
  const error& stalled = group_ && !outages_.has_reported(outage::subject::brokers) ? group_->stalled() : none;
  const error& refusal = is_refused ? group_->last_failure() : stalled;
  group_is_stalled_ = refusal && (group_is_stalled_ || !is_refused);
  // What was reported as a stalled group stays that.
  const bool is_silence = breaks_connection(refusal) && !group_is_stalled_;
  // A single broker that fails is no problem while others know which one took over. A login that takes long has not
  // failed yet.
  const bool is_silent = metadata_.asked() != metadata_.answered() && !router_.directory().awaits_login();
  const error& silence = is_silent ? last_failure() : none;
  outages_.observe(outage::subject::brokers, is_silence ? refusal : silence, now);
  outages_.observe(outage::subject::group, is_silence ? none : refusal, now, group_is_stalled_);
  if (std::exchange(looked_at_, metadata_.view().version) != metadata_.view().version) {
    outages_.observe(outage::subject::topics, missing_topics(), now);
  }
}

bool core::has_work() const {
  if (closed_ || leaving_group_) return false;
  return (producer_ && producer_->has_records()) || (fetcher_ && fetcher_->is_reading()) ||
         (group_ && group_->is_wanted());
}

steady_time core::stall_check_due() const {
  const steady_time regular = stalls_checked_at_ + stall_check;
  if (reported_stalls_ && !closed_) return regular;
  if (!has_work()) return never;
  if ((producer_ && producer_->has_records()) || group_may_stall_) return regular;
  return fetcher_ ? std::max(regular, fetcher_->may_stall_from()) : never;
}

void core::check_stalls(steady_time now) {
  if (now < stalls_checked_at_ + stall_check || !(has_work() || reported_stalls_)) return;
  const steady_time::duration step = now - std::exchange(stalls_checked_at_, now);
  std::vector<found_stall> found;
  if (has_work()) {
    if (producer_) producer_->check_stalls(router_.directory(), now, step, found);
    if (fetcher_) fetcher_->check_stalls(metadata_, router_.directory(), now, step, found);
    if (group_) group_->check_stall(metadata_, router_.directory(), now, step, found);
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

void core::collect_group(steady_time now) {
  if (group_) {
    const std::int32_t generation = group_->membership().generation();
    const std::string& member_id = group_->membership().member_id();
    out_.rebalance_time = rebalance_timer_.update(group_->membership().current_state(), generation, now);
    std::vector<assignment_change> changes = group_->take_news();
    const std::string& group = group_->membership().settings().group_id;
    if (std::exchange(reported_generation_, generation) != generation) {
      if (generation >= 0) out_.log.push_back(line_of_join(group, member_id, generation));
      if (changes.empty()) out_.group_changes.push_back({{}, generation, member_id, true});
    }
    for (assignment_change& news : changes) {
      out_.log.push_back(line_of(group, news));
      out_.group_changes.push_back({std::move(news), generation, member_id, false});
    }
    append(out_.commits, group_->take_committed());
    append(out_.look_ups, group_->take_looked_up());
  }
  if (leaving_group_ && (!group_ || group_->is_over()) && (!fetcher_ || fetcher_->is_over())) {
    leaving_group_ = false;
    out_.left_group = true;
    if (group_) out_.uncommitted = group_->uncommitted();
  }
}

void core::note_group_deadlines() {
  if (!group_) return;
  group_due_ = group_->deadline();
  group_may_stall_ = group_->may_stall();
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
  append(out_.brokers, router_.directory().take_conditions());
  if (producer_) {
    out_.requests.swap(producer_->observed());
    out_.batches.swap(producer_->completed());
  }
  if (transaction_) {
    if (auto why = transaction_->take_failure()) out_.transaction_failure.push_back(std::move(*why));
    append(out_.transaction_calls, transaction_->take_completed());
  }
  if (fetcher_) {
    out_.requests.swap(fetcher_->observed());
    out_.fetches.swap(fetcher_->results());
    append(out_.log, fetcher_->take_log());
    if (auto found = whole_topics_.take_found(metadata_.view()); !found.empty()) {
      out_.found.push_back({std::move(found), whole_assignment_});
    }
  }
  check_stalls(now);
  if (fetcher_ && !closed_) look_for_outages(now);
  for (outage& one : outages_.take(now)) {
    const bool is_of_group = one.about == outage::subject::group || (group_ && one.why == group_->last_failure());
    if (one.why && is_of_group) one.why = group_->named(one.why);
    out_.log.push_back(line_of(one));
    out_.outages.push_back(std::move(one));
  }
  const bool concerns_group = had_group_news || leaving_group_;
  if (concerns_group) collect_group(now);
  if (concerns_group || group_has_news_) note_group_deadlines();
  if (telemetry_) measure(had_group_news || leaving_group_);
  append(out_.calls, admin_.take_completed());
  std::erase_if(flushes_, [&](const flush& one) {
    const bool over = records_->oldest_batch_id() >= one.before;
    if (!over && now < one.deadline) return false;
    error late;
    if (!over) late = {client_errc::timed_out, "records are still unacknowledged"};
    out_.flushes.push_back({one.operation, std::move(late)});
    return true;
  });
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
  if (!closed_) first = std::min({first, metadata_.deadline(), router_.directory().silence_at()});
  first = std::min(first, admin_.deadline());
  if (producer_) first = std::min(first, producer_->deadline());
  if (transaction_) first = std::min(first, transaction_->deadline());
  if (fetcher_) first = std::min(first, fetcher_->deadline(metadata_));
  if (attached_) first = std::min(first, attached_->deadline());
  first = std::min(first, outages_.deadline());
  KAFKA_ASSERT(!group_ || (group_due_ == group_->deadline() && group_may_stall_ == group_->may_stall()),
               "the group changes only in steps with news for it");
  if (!closed_) first = std::min(first, group_due_);
  first = std::min(first, stall_check_due());
  for (const flush& one : flushes_) first = std::min(first, one.deadline);
  return first;
}

const error& core::last_failure() const noexcept {
  const error& connection = router_.directory().last_failure();
  return connection ? connection : metadata_.last_failure();
}

}  // namespace kafka::client
