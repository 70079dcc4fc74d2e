// SPDX-License-Identifier: Apache-2.0
#include "client/engine/consumer_engine.hpp"

#include <algorithm>
#include <utility>

#include "client/consume/topic_pattern.hpp"
#include "client/engine/consumer_arguments.hpp"

namespace kafka::client {

namespace {

/// The assignors that the configuration names. validate() has checked that they exist.
std::vector<std::shared_ptr<assignor>> assignors_of(const consumer_config& config) {
  std::vector<std::shared_ptr<assignor>> out;
  if (config.custom_assignor) out.push_back(config.custom_assignor);
  for (const std::string& name : assignor_names(config)) {
    if (auto made = make_assignor(name)) out.push_back(std::move(made));
  }
  return out;
}

std::chrono::milliseconds sign_interval_of(const consumer_config& config) {
  if (config.group_id.empty()) return std::chrono::hours(24);
  constexpr std::chrono::milliseconds least{10};
  const auto interval = config.max_poll_interval / 3;
  return std::max(least, config.auto_commit ? std::min(interval, config.auto_commit_interval) : interval);
}

}  // namespace

consumer_engine::consumer_engine(consumer_config config, std::shared_ptr<runtime> running, bool helps)
    : poll_waiter(sign_interval_of(config)),
      config_(std::move(config)),
      helps_(helps),
      runtime_(std::move(running)),
      budget_(std::make_shared<fetch_budget>(config_.prefetch_bytes_max)),
      unpacker_(config_.unpack_on ? std::make_shared<unpacker>(config_.unpack_on, budget_,
                                                               config_.prefetch_bytes_max / 2, config_.log)
                                  : nullptr),
      partitions_(config_),
      fetched_(partitions_, unpacker_) {
  if (unpacker_) unpacker_->on_opened([this] { return call_waiter(); });
}

consumer_engine::~consumer_engine() {
  if (unpacker_) unpacker_->on_opened(nullptr);
}

std::shared_ptr<consumer_engine> consumer_engine::make(consumer_config config, std::shared_ptr<runtime> running,
                                                       bool helps, std::function<void()> on_offer) {
  const core_config settings = checked_core_config(config, config.allow_auto_create_topics);
  auto made = std::make_shared<consumer_engine>(std::move(config), std::move(running), helps);
  made->on_offer_ = std::move(on_offer);
  made->start(settings);
  return made;
}

void consumer_engine::start(const core_config& settings) {
  auto machine = std::make_unique<core>(settings);
  machine->add_consumer(config_, budget_, assignors_of(config_));
  if (on_offer_) machine->make_offers();
  // Batches that the user's executor opens may outlive the consumer, so releasing them must not depend on it.
  budget_->on_room([running = std::weak_ptr<runtime>(runtime_)] {
    if (const auto alive = running.lock()) alive->wake();
  });
  runtime_->start(std::move(machine), sink_of(weak_from_this()));
}

error consumer_engine::end_of_use() const {
  return is_closed() ? error(client_errc::closed, "the consumer was closed") : error();
}

// --- which partitions to read

template <class Event, class Fill>
error consumer_engine::assign_by_application(Event event, const Fill& fill) {
  const auto going = locked([&] { return partitions_.part_from_group(); });
  if (config_.auto_commit) store_processed(going, nullptr);
  {
    const auto guard = lock();
    if (!partitions_.begin_assignment()) {
      return {client_errc::invalid_state, "topics are subscribed to; unsubscribe() before assigning partitions"};
    }
    fetched_.clear();
    inbox_.forget_refusal();
    fill(event);
  }
  runtime_->post(std::move(event));
  return {};
}

error consumer_engine::assign(std::vector<assignment> partitions) {
  if (partitions.empty()) return unsubscribe(), error();
  if (error ended = end_of_use()) return ended;
  for (const assignment& one : partitions) {
    if (error bad = check_position({one.topic, one.partition}, one.from)) return bad;
  }
  return assign_by_application(event::partitions_assigned(), [&](event::partitions_assigned& event) {
    event.partitions.reserve(partitions.size());
    for (assignment& one : partitions) {
      event.partitions.push_back(partitions_.assign({std::move(one.topic), one.partition}, one.from));
    }
  });
}

error consumer_engine::assign_topics(std::vector<std::string> topics, position from) {
  if (topics.empty()) return unsubscribe(), error();
  if (error ended = end_of_use()) return ended;
  if (error bad = check_topics(topics)) return bad;
  if (error bad = check_position({topics.front(), 0}, from)) return bad;
  return assign_by_application(
      event::whole_topics_assigned{std::move(topics)},
      [&](event::whole_topics_assigned& event) { event.assignment = partitions_.assign_topics(from); });
}

void consumer_engine::add_found(const action::find_partitions& reported) {
  event::partitions_added event;
  event::partitions_paused held{{}, true};
  event.partitions =
      locked([&] { return partitions_.add_found(reported.partitions, reported.assignment, held.partitions); });
  if (event.partitions.empty()) return;
  runtime_->post(std::move(event));
  if (!held.partitions.empty()) runtime_->post(std::move(held));
}

error consumer_engine::subscribe(const std::vector<std::string>& topics) {
  if (topics.empty()) return unsubscribe(), error();
  if (error bad = check_topics(topics)) return bad;
  return join_group({{topics.begin(), topics.end()}});
}

error consumer_engine::subscribe_matching(std::string pattern, topic_matcher own) {
  if (pattern.empty()) return {client_errc::invalid_argument, "an empty pattern matches no topic"};
  std::string problem;
  if (config_.group_protocol != group_protocol::consumer && !own && !matcher_of(pattern, problem)) {
    return {client_errc::invalid_argument, "the pattern " + pattern + ": " + problem};
  }
  return join_group({{}, std::move(pattern), std::move(own)});
}

error consumer_engine::join_group(event::topics_subscribed wanted) {
  if (error ended = end_of_use()) return ended;
  if (config_.group_id.empty()) return {client_errc::invalid_state, "subscribing needs group.id"};
  {
    const auto guard = lock();
    if (!on_offer_ && !partitions_.subscribe(wanted.topics)) {
      return {client_errc::invalid_state,
              "partitions are assigned by hand; assign({}) or unsubscribe() before subscribing"};
    }
    inbox_.forget_refusal();
    fetched_.look_again();
  }
  runtime_->post(std::move(wanted));
  return {};
}

void consumer_engine::unsubscribe() {
  const bool by_application = locked([&] {
    const bool ends = !on_offer_ && partitions_.unsubscribe();
    if (ends) fetched_.clear();
    return ends;
  });
  if (by_application) return runtime_->post(event::partitions_assigned{});
  runtime_->post(event::topics_subscribed{});
}

error consumer_engine::seek(const topic_partition& partition, position to, const handled_beyond* rest) {
  if (error ended = end_of_use()) return ended;
  if (error bad = check_position(partition, to)) return bad;
  event::position_sought event{{partition, to, 0}};
  {
    const auto guard = lock();
    const partition_state* const found = partitions_.seek(partition, to, rest);
    if (!found)
      return error(client_errc::invalid_argument, to_string(partition) + " is not assigned").with_partition(partition);
    event.to.version = found->version;
    event.to.topic_id = found->topic_id;
    fetched_.drop(partition);
  }
  runtime_->post(std::move(event));
  open_ahead();
  return {};
}

void consumer_engine::set_held(const std::vector<topic_partition>& partitions, bool held) {
  event::partitions_paused changed{{}, held};
  {
    const auto guard = lock();
    changed.partitions = partitions_.set_held(partitions, held);
    fetched_.look_again();
  }
  if (!changed.partitions.empty()) runtime_->post(std::move(changed));
}

void consumer_engine::set_paused(const std::vector<topic_partition>& partitions, bool paused) {
  {
    const auto guard = lock();
    partitions_.set_paused(partitions, paused);
    fetched_.look_again();
  }
  runtime_->post(event::partitions_paused{partitions, paused});
  open_ahead();
  wake_waiter();
  drop_unwanted();
}

// --- what is known

consumer_metrics consumer_engine::metrics() const {
  consumer_metrics out = metrics_.snapshot(std::chrono::steady_clock::now());
  out.prefetch_bytes_used = budget_->used();
  out.prefetch_bytes_max = config_.prefetch_bytes_max;
  const auto guard = lock();
  for (const auto& [where, one] : partitions_) {
    if (const auto lag = partitions_.lag_of(one)) out.lag.emplace(where, *lag);
    if (one.position) out.positions.emplace(where, *one.position);
  }
  out.member_id = inbox_.member_id();
  out.records_waiting = fetched_.records_waiting();
  return out;
}

operation_id consumer_engine::list_offsets(std::vector<assignment> queries, steady_time deadline,
                                           std::function<void(error, std::vector<offset_result>)> done,
                                           const std::stop_token& stop) {
  if (is_closed()) return done(end_of_use(), {}), 0;
  if (queries.empty()) return done({}, {}), 0;
  const operation_id id = calls_.add([done = std::move(done)](completed_call call) {
    std::vector<offset_result> offsets = admin_call<std::vector<offset_result>>::take(call.result);
    for (const offset_result& one : offsets) {
      if (!call.failure) call.failure = one.failure;
    }
    done(std::move(call.failure), std::move(offsets));
  });
  auto call = admin_calls::list_offsets(std::move(queries), config_.read_committed);
  runtime_->post(event::admin_call_started{id, std::move(call.operation), deadline}, stop);
  return id;
}

operation_id consumer_engine::list_partitions(std::string topic, steady_time deadline,
                                              std::function<void(error, std::vector<topic_partition>)> done,
                                              const std::stop_token& stop) {
  if (is_closed()) return done(end_of_use(), {}), 0;
  if (error bad = check_topics({topic})) return done(std::move(bad), {}), 0;
  const operation_id id = calls_.add([done = std::move(done)](completed_call call) {
    std::vector<topic_partition> out;
    for (const topic_description& one : admin_call<std::vector<topic_description>>::take(call.result)) {
      if (!call.failure) call.failure = one.failure;
      for (const partition_description& each : one.partitions) out.push_back({one.name, each.partition});
    }
    done(std::move(call.failure), std::move(out));
  });
  runtime_->post(event::admin_call_started{id, admin_calls::describe_topics({std::move(topic)}).operation, deadline},
                 stop);
  return id;
}

void consumer_engine::cancel(operation_id id) {
  if (id == 0) return;  // the call had ended at once
  runtime_->post(event::operation_cancelled{id});
  if (const auto done = calls_.take(id)) done({id, nullptr, cancelled_by_user()});
  if (const auto done = commits_.take(id)) done(cancelled_by_user().with_outcome(write_outcome::unknown));
  if (const auto done = look_ups_.take(id)) done(cancelled_by_user(), {});
}

// --- what the core reports, on the strand

void consumer_engine::take(actions& step) {
  for (const observed_request& seen : step.requests) metrics_.count(seen);
  for (const broker_condition& now : step.brokers) metrics_.update(now);
  for (std::vector<stall>& now : step.stalls) metrics_.update(std::move(now));
  if (!step.fetches.empty()) deliver(std::move(step.fetches));
  for (const auto& reported : step.found) add_found(reported);
  for (outage& reported : step.outages) take_outage(std::move(reported));
  for (auto& changed : step.group_changes) take_decision(changed);
  if (on_offer_ && !step.group_changes.empty()) on_offer_();
  for (auto& stored : step.commits) take_stored(stored);
  for (auto& [operation, what, failure] : step.look_ups) {
    if (const auto done = look_ups_.take(operation)) done(std::move(failure), std::move(what));
  }
  for (completed_call& call : step.calls) {
    if (const auto done = calls_.take(call.id)) done(std::move(call));
  }
  if (step.left_group && left_) std::exchange(left_, nullptr)();
}

void consumer_engine::take_outage(outage&& reported) {
  const bool of_group = reported.about == outage::subject::group;
  const bool is_refusal = of_group && needs_help(reported.why);
  const bool is_refused_topic = reported.about == outage::subject::topics && needs_help(reported.why);
  const bool is_lasting = reported.about == outage::subject::stalled && !reported.why.retriable();
  {
    const auto guard = lock();
    if (of_group) inbox_.set_refusal(is_refusal ? reported.why : error());
    if (!reported.why || on_offer_) return;
    // A user who assigned partitions manually may do without the group.
    const bool is_thrown = is_lasting || (is_refusal && partitions_.is_chosen_by_group()) ||
                           (is_refused_topic && partitions_.reads_whole_topics());
    inbox_.add_error(std::move(reported.why), is_thrown ? hearing::what_is_thrown : hearing::everything, of_group);
  }
  wake_waiter();
}

void consumer_engine::deliver(std::vector<fetched>&& results) {
  bool has_news = false;
  group::offsets::positions first;
  tenures heard;
  {
    const auto guard = lock();
    for (fetched& result : results) {
      partition_state* const where = partitions_.current(result);
      if (!where) continue;
      if (where->store_first && !result.failure) {
        where->store_first = false;
        first[result.partition] = {
            result.from_offset, result.from_offset == result.next_offset ? result.next_epoch : -1, {}};
        heard[result.partition] = where->tenure;
      }
      has_news = keep(result, *where) || has_news;
    }
  }
  if (!first.empty()) request_commit(std::move(first), std::move(heard), never, nullptr);
  if (!has_news) return;
  open_ahead();
  wake_waiter();
  drop_unwanted();
}

bool consumer_engine::keep(fetched& result, partition_state& where) {
  if (result.failure == client_errc::topic_recreated) {
    fetched_.drop(result.partition);
    partitions_.restart(where);
  }
  partitions_.learn(where, result);
  if (fetched_.is_repeated(result)) return false;
  const bool is_empty = result.batches.empty() && !result.failure;  // only control or compacted batches
  if (is_empty && !fetched_.has_before(result)) return partitions_.pass(where, result);
  fetched_.add(std::move(result), where);
  return true;
}

// --- polls

bool consumer_engine::has_ready() {
  return !inbox_.is_empty() || partitions_.has_new_end() || fetched_.has_ready(helps_);
}

void consumer_engine::open_ahead() {
  if (!unpacker_) return;
  for (const auto& one : locked([&] { return fetched_.begin_ahead(); })) unpacker_->post(one);
}

void consumer_engine::report_ends() {
  if (!config_.on_partition_end) return;
  for (const auto& [where, end] : locked([&] { return partitions_.take_new_ends(); })) {
    guarded(config_.log, "on_partition_end", [&] { config_.on_partition_end(where, end); });
  }
}

void consumer_engine::drop_unwanted() {
  if (!budget_->is_full()) return;
  std::vector<fetch_machine::assigned> moved;
  {
    const auto guard = lock();
    if (has_ready() || !fetched_.has_only_unwanted() || budget_->run_out() || budget_->may_widen()) return;
    moved = fetched_.drop_unwanted();
  }
  for (fetch_machine::assigned& one : moved) runtime_->post(event::position_sought{std::move(one)});
}

bool consumer_engine::poll_nothing() {
  const steady_time now = std::chrono::steady_clock::now();
  const bool is_member = !config_.group_id.empty();
  if (config_.on_partition_end || is_woken()) return false;
  if (budget_->is_full() || budget_->was_held_back()) return false;
  if (is_member && (must_notify_poll(now) || must_store(now))) return false;
  {
    const auto guard = lock();
    if (is_closed() || inbox_.has_ended() || !inbox_.is_empty() || !fetched_.is_empty()) return false;
    if (is_member && !giving_up_) partitions_.begin_poll();
  }
  metrics_.begin_poll(now);
  return true;
}

std::vector<record_chunk> consumer_engine::poll_chunks(error& failure, std::size_t records_max, hearing hears,
                                                       bool only_unhandled) {
  failure = {};
  const steady_time now = std::chrono::steady_clock::now();
  metrics_.begin_poll(now);
  serve_group(now, !giving_up_);  // with giving_up_, the caller itself keeps track of what is processed
  report_ends();
  std::vector<record_chunk> out;
  std::size_t room = std::min(records_max, config_.poll_records_max);
  failure = is_closed() ? end_of_use() : locked([&] { return inbox_.take_error(hears); });
  if (failure) return out;
  group::offsets::positions removals;
  while (room > 0 && !failure) {
    open_ahead();
    auto next = locked([&] { return fetched_.pop(helps_ && out.empty(), !out.empty(), only_unhandled, removals); });
    if (!next) break;
    const std::size_t first = out.size();
    error unopened = next->open(pool_, helps_, room, out, on_offer_ != nullptr);
    if (only_unhandled) room += locked([&] { return partitions_.skip_handled(next->what(), out, first); });
    failure = finish(std::move(*next), std::move(unopened), !out.empty());
  }
  if (!removals.empty()) remove_ranges(std::move(removals));
  if (out.empty() && !failure && !budget_->run_out()) drop_unwanted();
  if (!out.empty()) metrics_.count(out, std::chrono::steady_clock::now());
  return out;
}

error consumer_engine::finish(fetched_set&& opened, error failure, bool has_records) {
  const fetched& set = opened.what();
  const bool stops = failure && !opened.is_stopped();
  const auto [offset, leader_epoch] = opened.reached();
  event::partition_stopped stopped;
  {
    const auto guard = lock();
    fetched_.end_opening();
    partition_state* const where = partitions_.current(set);
    if (where) {
      if (!set.topic_id.is_zero()) where->topic_id = set.topic_id;
      where->polled_course = where->course;
      if (offset >= 0) partitions_.move(*where, offset, leader_epoch);
    }
    if (!failure && !opened.is_over()) {
      if (where) fetched_.put_back(std::move(opened));
      return {};
    }
    if (!failure) failure = set.failure;
    if (!failure) return {};
    if (stops) {
      stopped = {set.partition, set.version};
      fetched_.drop(set.partition);
      if (where) partitions_.renew(*where);  // later batches that are still being fetched must not be returned either
    }
    // The records that were opened before come first.
    const std::uint64_t version = where ? where->version : set.version;
    if (has_records) fetched_.add_failure(set.partition, version, std::exchange(failure, {}), true);
  }
  if (stops) runtime_->post(std::move(stopped));
  return failure;
}

void consumer_engine::put_back(error failure) {
  const topic_partition where = failure.partition().value();
  const auto guard = lock();
  const partition_state* const state = partitions_.find(where);
  if (state && state->course == state->polled_course)
    fetched_.add_failure(where, state->version, std::move(failure), true);
}

void consumer_engine::shut_down(std::function<void()> done) {
  {
    const auto guard = lock();
    close();
    fetched_.clear();  // batches that nobody has started to open stay closed
  }
  if (unpacker_) unpacker_->on_opened(nullptr);
  nudge();
  wake_waiter();
  runtime_->shut_down(end_of_use(), [self = shared_from_this(), done = std::move(done)]() mutable {
    if (const auto left = self->locked([&] { return std::exchange(self->left_, nullptr); })) left();
    keeping_alive(std::move(self), std::move(done))();
  });
}

}  // namespace kafka::client
