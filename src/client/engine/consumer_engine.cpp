// SPDX-License-Identifier: Apache-2.0
#include "client/engine/consumer_engine.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "client/engine/consumer_arguments.hpp"

namespace kafka::client {

consumer_engine::consumer_engine(consumer_config config, std::shared_ptr<runtime> running, bool helps)
    : consumer_reader(std::move(config), std::move(running), helps) {}

consumer_engine::~consumer_engine() {
  stop_workers();
}

std::shared_ptr<consumer_engine> consumer_engine::make(consumer_config config, std::shared_ptr<runtime> running,
                                                       bool helps, const consumer_rules& rules) {
  const core_config settings = checked_core_config(config, config.allow_auto_create_topics);
  const dead_letter_topic& letters = config.on_failure.dead_letters;
  if (!letters.topic.empty() && !letters.writer && !rules.has_first_positions)
    throw error(client_errc::invalid_config, "on_failure: dead letters need a producer; pass one to dead_letters_to");
  auto made = std::make_shared<consumer_engine>(std::move(config), std::move(running), helps);
  made->is_of_processor_ = rules.has_first_positions;
  made->start(settings, rules);
  return made;
}

// --- which partitions to read

std::set<topic_partition> consumer_engine::end_manual_assignment() {
  end_renewal();
  std::set<topic_partition> known;
  const bool commits = !config_.group_id.empty() && schedule_.is_automatic();
  if (!commits || !partitions_.is_chosen_by_application()) return known;
  std::vector<topic_partition> moved;
  for (const auto& [where, one] : partitions_) {
    const bool has_position = one.at.offset || !one.at.wanted.is_stored();
    if (has_position && one.at.last != position_state::event::committed) known.insert(where);
    if (one.at.last == position_state::event::moved) moved.push_back(where);
  }
  if (!loop_) post_automatic_commit(partitions_.processed(moved));
  return known;
}

template <class Event, class Fill>
error consumer_engine::assign_by_application(Event event, const std::function<bool(const topic_partition&)>& may_stay,
                                             const Fill& fill) {
  commit_loop_now();
  const auto guard = lock();
  if (const auto going = partitions_.detach_from_group(); !going.empty() && config_.auto_commit) {
    end_processing(next_step::poll);
    post_automatic_commit(partitions_.processed(going));
  }
  std::set<topic_partition> kept = end_manual_assignment();
  std::erase_if(kept, std::not_fn(may_stay));
  if (!partitions_.begin_assignment(kept)) {
    return {client_errc::invalid_state,
            "the consumer is subscribed to topics; call unsubscribe() before assigning partitions"};
  }
  fetched_.clear();
  inbox_.forget_refusal();
  event::partitions_added again;
  for (auto& [where, one] : partitions_) again.partitions.push_back(partitions_.fetch_again(where, one));
  fill(event, kept);
  runtime_->post(std::move(event));
  if (!kept.empty()) runtime_->post(std::move(again));
  return {};
}

// Assigning the same partitions or topics again is how applications go back to the records that they have not
// processed, so none of them stays then.

error consumer_engine::assign(std::vector<assignment> partitions) {
  if (partitions.empty()) return unsubscribe(), error();
  if (error ended = end_of_use()) return ended;
  std::map<topic_partition, position> wanted;
  for (assignment& one : partitions) {
    if (error bad = check_position({one.topic, one.partition}, one.from)) return bad;
    wanted.insert_or_assign({std::move(one.topic), one.partition}, one.from);
  }
  const auto is_same = [](const auto& one, const topic_partition& present) { return one.first == present; };
  const std::vector<topic_partition> present = assignment_now();
  const bool changes = !std::equal(wanted.begin(), wanted.end(), present.begin(), present.end(), is_same);
  const auto may_stay = [&](const topic_partition& one) {
    return changes && wanted.contains(one) && wanted.at(one).is_stored();
  };
  return assign_by_application(event::partitions_assigned(), may_stay, [&](auto& event, const auto& kept) {
    for (const auto& [where, from] : wanted) {
      if (!kept.contains(where)) event.partitions.push_back(partitions_.assign(where, from));
    }
  });
}

error consumer_engine::assign_topics(std::vector<std::string> topics, position from) {
  if (topics.empty()) return unsubscribe(), error();
  if (error ended = end_of_use()) return ended;
  if (error bad = check_topics(topics)) return bad;
  if (error bad = check_position({topics.front(), 0}, from)) return bad;
  const std::set<std::string> wanted(topics.begin(), topics.end());
  const auto may_stay = [&](const topic_partition& one) {
    const bool changes = !partitions_.reads_whole_topics() || wanted != whole_topics_;
    return changes && wanted.contains(one.topic) && from.is_stored();
  };
  return assign_by_application(event::whole_topics_assigned{std::move(topics)}, may_stay,
                               [&](auto& event, const auto&) {
                                 whole_topics_ = wanted;
                                 unfound_topics_ = wanted;
                                 event.assignment = partitions_.assign_topics(from);
                               });
}

void consumer_engine::add_found(const action::find_partitions& reported) {
  event::partitions_added event;
  event::partitions_paused paused_early{{}, true};
  const auto guard = lock();
  event.partitions = partitions_.add_found(reported.partitions, reported.assignment, paused_early.partitions);
  if (partitions_.is_current_assignment(reported.assignment)) {
    for (const found_partition& one : reported.partitions) unfound_topics_.erase(one.partition.topic);
  }
  if (event.partitions.empty()) return;
  runtime_->post(std::move(event));
  if (!paused_early.partitions.empty()) runtime_->post(std::move(paused_early));
}

error consumer_engine::prepare_subscription(const std::set<std::string>& topics) {
  const auto guard = lock();
  if (!partitions_.subscribe(topics)) {
    return {client_errc::invalid_state,
            "partitions are assigned manually; call assign({}) or unsubscribe() before subscribing"};
  }
  subscribed_at_ = after({});
  inbox_.forget_refusal();
  fetched_.look_again();
  return {};
}

void consumer_engine::unsubscribe() {
  commit_loop_now();
  const auto guard = lock();
  is_subscribed_ = false;
  end_manual_assignment();
  if (!partitions_.unsubscribe()) return runtime_->post(event::topics_subscribed{});
  fetched_.clear();
  runtime_->post(event::partitions_assigned{});
}

// --- what is known

consumer_engine::assignment_state consumer_engine::state_of_assignment() const {
  const auto guard = lock();
  assignment_state out{.is_wanted = partitions_.is_chosen_by_application() || partitions_.is_chosen_by_group(),
                       .moves = partitions_.moves_count()};
  if (partitions_.has_moves()) return out;
  if (partitions_.is_chosen_by_group()) {
    if (inbox_.is_empty()) out.settled_since = std::max(group_settled_since_.load(), subscribed_at_);
  } else if (!partitions_.reads_whole_topics() || unfound_topics_.empty()) {
    out.settled_since = {};
  }
  return out;
}

consumer_metrics consumer_engine::metrics() const {
  consumer_metrics out = common_metrics();
  out.prefetch_bytes_used = budget_->used();
  out.prefetch_bytes_limit = budget_->window();
  out.prefetch_bytes_max = config_.prefetch_bytes_max;
  out.failures = {failures.retries, failures.waiting, failures.dead_letters};
  for (stall& held : allowance_.stalls(std::chrono::steady_clock::now())) out.stalls.push_back(std::move(held));
  const std::lock_guard attached(loop_mutex_);
  if (loop_) out.slow_handlers = loop_->slow_handlers(std::chrono::steady_clock::now());
  for (const stall& one : out.slow_handlers) {
    if (one.lasts >= config_.max_poll_interval) out.stalls.push_back(one);
  }
  const auto guard = lock();
  for (const auto& [where, one] : partitions_) {
    const auto unfinished = loop_ ? partitions_.progress_of(one, progress_stage::processed) : std::nullopt;
    if (const auto lag = partitions_.lag_at(one, unfinished ? unfinished->offset : one.at.offset))
      out.lag.emplace(where, *lag);
    if (one.at.offset) out.positions.emplace(where, *one.at.offset);
  }
  out.member_id = inbox_.member_id();
  out.records_waiting = fetched_.records_waiting();
  return out;
}

// --- what the core reports, on the strand

void consumer_engine::take_group_changes(actions& step) {
  if (has_unreported_poll_.load() && has_unreported_poll_.exchange(false)) runtime_->post(event::user_polled{});
  for (const auto& reported : step.found) add_found(reported);
  for (outage& reported : step.outages) take_outage(std::move(reported));
  // In this order, the polling thread never takes the assignment for settled between the changes of a rebalance.
  if (!step.is_settled.value_or(true)) group_settled_since_ = never;
  for (auto& changed : step.group_changes) queue_group_change(changed);
  if (step.is_settled.value_or(false) && group_settled_since_.load() == never) {
    group_settled_since_ = after({});
    wake_loop_if_asked();
  }
  if (schedule_.deadline() != never) {  // most steps need not read the clock
    commit_overdue();
    commit_held();
  }
  if (watches_loop_) watch_loop();
  runtime_->wake_at(schedule_.deadline());
}

void consumer_engine::wake_loop_if_asked() {
  if (wakes_after_fetches_) wake_loop_now();
}

void consumer_engine::take_outage(outage&& reported) {
  const bool of_group = reported.about == outage::subject::group;
  const bool is_refusal = of_group && needs_help(reported.why);
  const bool is_refused_topic = reported.about == outage::subject::topics && needs_help(reported.why);
  const bool is_lasting = (reported.about == outage::subject::stalled && !reported.why.retriable()) ||
                          exceeds_login_limit(reported.why, config_.connection.security);
  {
    const auto guard = lock();
    if (of_group) inbox_.set_refusal(is_refusal ? reported.why : error());
    if (!reported.why) return;
    // A user who assigned partitions manually may do without the group.
    const bool is_thrown = is_lasting || (is_refusal && partitions_.is_chosen_by_group()) ||
                           (is_refused_topic && partitions_.reads_whole_topics());
    inbox_.add_error(std::move(reported.why), is_thrown ? error_filter::thrown_only : error_filter::all, of_group);
  }
  wake_waiter();
}

// --- polls

bool consumer_engine::has_ready() {
  return !is_applying_ && ((!inbox_.is_empty() && !is_postponed_) || (signals_ && signals_->has_results) ||
                           partitions_.may_have_first_positions() || consumer_reader::has_ready());
}

bool consumer_engine::poll_nothing() {
  const steady_time now = std::chrono::steady_clock::now();
  const bool is_member = !config_.group_id.empty();
  if (config_.on_partition_end || is_woken()) return false;
  if (budget_->is_full() || budget_->was_held_back()) return false;
  {
    const auto guard = lock();
    if (is_closed() || inbox_.has_ended() || !inbox_.is_empty() || !fetched_.is_empty()) return false;
    if (partitions_.has_moves() || partitions_.may_have_first_positions()) return false;
    if (partitions_.has_open_polls() || partitions_.may_have_unreceived() || has_listener_exception()) return false;
    if (is_member && (must_notify_poll(now) || schedule_.is_periodic_due(now))) return false;
    partitions_.report_failover();
    partitions_.confirm_positions();
    if (config_.auto_commit) schedule_overdue_commit(now);
    end_processing(next_step::poll);
  }
  metrics_.begin_poll(now);
  return true;
}

records consumer_engine::poll_now(error& failure, error_filter wanted_errors) {
  std::vector<record_chunk> polled = poll_ahead(failure, wanted_errors);
  records out;
  try {
    out = records(std::move(polled));
    if (!out.empty()) locked([&] { partitions_.hand_out(out); });
  } catch (const std::bad_alloc&) {
    out = {};
    locked([&] { rewind_all(); });  // now, because an event loop polls again only when records are ready
    failure = {client_errc::out_of_memory, "returning the records of a poll; a later poll reads them again"};
  }
  return out;
}

std::vector<record_chunk> consumer_engine::poll_chunks(error& failure, std::size_t records_max,
                                                       error_filter wanted_errors, bool only_unprocessed) {
  failure = {};
  const steady_time now = std::chrono::steady_clock::now();
  metrics_.begin_poll(now);
  if (!serve_group(now, true) && !is_closed()) return {};
  give_notices();
  if (has_listener_exception()) return {};
  failure = is_closed() ? end_of_use() : locked([&] { return inbox_.take_error(wanted_errors); });
  if (failure) return {};
  return read_chunks(failure, records_max, only_unprocessed, false);
}

}  // namespace kafka::client
