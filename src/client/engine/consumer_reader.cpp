// SPDX-License-Identifier: Apache-2.0
#include "client/engine/consumer_reader.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>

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

std::chrono::milliseconds keep_alive_interval_of(const consumer_config& config) {
  if (config.group_id.empty()) return std::chrono::hours(24);
  constexpr std::chrono::milliseconds least{10};
  const auto interval = config.max_poll_interval / 3;
  return std::max(least, config.auto_commit ? std::min(interval, config.auto_commit_interval) : interval);
}

std::string describe(const position_move& move) {
  std::string out = to_string(move.partition) + " continues at offset " + std::to_string(move.to);
  if (move.from >= 0 && move.from != move.to) out += " instead of " + std::to_string(move.from);
  return out + ", so records may be skipped or repeated: " + move.cause.message();
}

}  // namespace

consumer_reader::consumer_reader(consumer_config config, std::shared_ptr<runtime> running, bool helps)
    : poll_waiter(keep_alive_interval_of(config)),
      config_(std::move(config)),
      helps_(helps),
      runtime_(std::move(running)),
      budget_(std::make_shared<fetch_budget>(config_.prefetch_bytes_max)),
      workers_(config_, *runtime_),
      unpacker_(workers_.outlet().post
                    ? std::make_shared<unpacker>(workers_.outlet(), budget_, config_.prefetch_bytes_max)
                    : nullptr),
      partitions_(config_),
      fetched_(partitions_, unpacker_, config_.poll_records_min) {
  if (fetched_.collects()) budget_->widen_to(config_.prefetch_bytes_max);
}

void consumer_reader::start(const core_config& settings, const consumer_rules& rules) {
  logs_moves_ = rules.logs_moves;
  auto machine = std::make_unique<core>(settings);
  machine->add_consumer(config_, budget_, assignors_of(config_), rules);
  machine->telemetry().read = [this, handling_us = std::uint64_t{0}]() mutable {
    const consumer_metrics all = metrics_.snapshot();
    const auto busy =
        std::chrono::floor<std::chrono::microseconds>(metrics_.busy_time(std::chrono::steady_clock::now()));
    // The counter `handling_us` must not decrease, but busy_time() can: another thread may end a busy period with a
    // timestamp from before the previous call of busy_time().
    handling_us = std::max(handling_us, static_cast<std::uint64_t>(busy.count()));
    return application_counts{all.total.records, all.total.bytes, handling_us};
  };
  // Batches that the user's executor is decompressing may outlive the consumer. Releasing such a batch calls this
  // lambda, which therefore must not use the consumer.
  budget_->on_room([running = std::weak_ptr<runtime>(runtime_)] {
    if (const auto alive = running.lock()) alive->wake();
  });
  runtime_->sweep(pool_);
  if (unpacker_) {
    runtime_->sweep(unpacker_->pool());
    unpacker_->on_opened([this] { wake_waiter(); });
  }
  runtime_->start(std::move(machine), sink_of(weak_from_this()));
}

error consumer_reader::end_of_use() const {
  return is_closed() ? error(client_errc::closed, "the consumer was closed") : error();
}

// --- what to read

error consumer_reader::seek(const topic_partition& partition, position to) {
  if (error ended = end_of_use()) return ended;
  if (error bad = check_position(partition, to)) return bad;
  {
    const auto guard = lock();
    assigned_partition* const found = partitions_.find(partition);
    if (!found)
      return error(client_errc::invalid_argument, to_string(partition) + " is not assigned").with_partition(partition);
    if (!partitions_.accept_seek(partition, *found, to)) return {};
    release_held_commit();  // the new position may stay unknown, or be the committed offset
    partitions_.seek(partition, to, nullptr);
    partitions_.mark_provisional(*found);
    found->former_log.reset();
    fetch_from(partition, *found, to);
  }
  open_ahead();
  return {};
}

void consumer_reader::fetch_from(const topic_partition& partition, const assigned_partition& moved, position to) {
  fetched_.drop(partition);
  // drop() may have removed a topic_recreated error that no poll has returned yet. The core reports that error again
  // only if the new position is an offset in the old topic. In the other cases, queue the error again here.
  if (moved.log.recreation && !group::differ(moved.log.topic_id, moved.log.new_topic_id))
    fetched_.add_failure(partition, moved.version, moved.log.recreation);
  runtime_->post(event::position_sought{
      {.partition = partition, .from = to, .version = moved.version, .topic_id = moved.log.topic_id}});
}

uuid consumer_reader::tell_topic_of(const topic_partition& partition) {
  const auto guard = lock();
  assigned_partition* const one = partitions_.find(partition);
  if (one && one->former_log && one->former_log->cluster == partitions_.failover().cluster_number())
    one->former_log.reset();
  return one ? one->users_topic_id() : uuid{};
}

void consumer_reader::set_suspended(const std::vector<topic_partition>& partitions, bool suspended) {
  const auto guard = lock();
  (void)partitions_.set_suspended(partitions, suspended);
  fetched_.look_again();
  is_pacing_ = true;  // for the next poll or fetch result
}

void consumer_reader::pace_fetching() {
  if (!is_pacing_) return;
  bool needs_pacing = false;
  std::unordered_map<std::uint64_t, std::size_t> queued;  // by version, which differs for each partition
  for (const fetched_set& one : fetched_.sets()) ++queued[one.what().version];
  event::partitions_paused changed[] = {{{}, false}, {{}, true}};
  for (auto& [where, one] : partitions_) {
    if (!one.suspended && !one.is_paused_for_memory) continue;
    needs_pacing = true;
    // A suspended partition without fetch results is held too, or what drop_unwanted() drops would come again at once.
    const auto found = queued.find(one.version);
    const std::size_t count = found != queued.end() ? found->second : 0;
    const bool holds = count > 1 || (count == 0 && one.suspended);
    if (std::exchange(one.is_paused_for_memory, holds) != holds && !one.paused)
      changed[holds ? 1 : 0].partitions.push_back(where);
  }
  is_pacing_ = needs_pacing;
  for (event::partitions_paused& one : changed) {
    if (!one.partitions.empty()) runtime_->post(std::move(one));
  }
}

void consumer_reader::set_paused(const std::vector<topic_partition>& partitions, bool paused) {
  {
    const auto guard = lock();
    partitions_.set_paused(partitions, paused);
    fetched_.look_again();
    runtime_->post(event::partitions_paused{partitions, paused});
  }
  open_ahead();
  wake_waiter();
  drop_unwanted();
}

consumer_metrics consumer_reader::common_metrics() const {
  consumer_metrics out = runtime_->meter().added_to(metrics_.snapshot(std::chrono::steady_clock::now()));
  const auto guard = lock();
  out.partitions_assigned = partitions_.size();
  out.positions_moved = partitions_.moves_count();
  return out;
}

// --- what the core reports, on the strand

void consumer_reader::take(actions& step) {
  for (const observed_request& seen : step.requests) metrics_.count(seen);
  for (const broker_condition& now : step.brokers) metrics_.update(now);
  for (std::vector<stall>& now : step.stalls) {
    locked([&] { partitions_.on_stalls(now); });
    metrics_.update(std::move(now));
  }
  if (step.rebalance_time) metrics_.count_rebalance(*step.rebalance_time);
  const bool has_fetched = !step.fetches.empty();
  if (has_fetched) deliver(std::move(step.fetches));
  log_moves();
  for (action::replace_cluster& replaced : step.new_cluster) enter_cluster(replaced);
  for (const action::change_group& one : step.group_changes) update_fence(one);
  take_group_changes(step);
  // The core runs a step, and so gets here, after queued batches were dropped or their partitions became unwanted, and
  // when records that are held back for poll_records_min are due. In each case a waiting poll may now be able to
  // continue.
  if (fetched_.has_had_work() || fetched_.collects()) {
    open_ahead();
    wake_waiter();
  }
  if (fetched_.has_deferred()) {
    runtime_->wake_at(locked([&] { return fetched_.resume_deferred(std::chrono::steady_clock::now()); }));
    wake_waiter();
  }
  if (has_fetched) after_fetch();
  for (auto& stored : step.commits) take_stored(stored);
  for (auto& [operation, what, failure] : step.look_ups) {
    locked([this, &found = what] { partitions_.on_looked_up(found); });
    if (const auto done = look_ups_.take(operation)) done(std::move(failure), std::move(what));
  }
  for (completed_call& call : step.calls) {
    if (const auto done = calls_.take(call.id)) done(std::move(call));
  }
  if (step.left_group && step.uncommitted) locked([&] { commit_failure_ = step.uncommitted; });
  if (step.left_group && left_) std::exchange(left_, nullptr)();
}

void consumer_reader::enter_cluster(action::replace_cluster& replaced) {
  const auto guard = lock();
  partitions_.failover().enter_cluster(replaced.number, std::move(replaced.cause));
  for (auto& [where, one] : partitions_) {
    auto from = partitions_.restart_after_failover(where, one, is_of_group(where, one));
    if (!from) continue;
    fetched_.drop(where);
    runtime_->post(event::position_sought{std::move(*from)});
  }
}

void consumer_reader::update_fence(const action::change_group& change) {
  const auto guard = lock();
  if (!change.member_id.empty()) last_member_id_ = change.member_id;
  change.is_loss() ? fence_.on_loss(last_member_id_) : fence_.on_generation(change.generation);
}

void consumer_reader::deliver(std::vector<fetched>&& results) {
  bool has_news = false;
  {
    const auto guard = lock();
    for (fetched& result : results) {
      assigned_partition* const where = partitions_.current(result);
      if (where) has_news = keep(result, *where) || has_news;
    }
    has_news = commit_first_positions() || has_news;
    pace_fetching();
  }
  if (!has_news) return;
  open_ahead();
  wake_waiter();
  drop_unwanted();
}

bool consumer_reader::keep(fetched& result, assigned_partition& where) {
  if (result.failure == client_errc::topic_recreated) {
    fetched_.drop(result.partition);
    partitions_.restart(result.partition, where, result);
  }
  if (auto again = partitions_.on_fetched(where, result)) {
    fetched_.drop(result.partition);
    runtime_->post(event::position_sought{std::move(*again)});
    return false;
  }
  if (fetched_.is_repeated(result)) return false;
  const bool is_empty = result.batches.empty() && !result.failure;  // only control or compacted batches
  if (is_empty && !fetched_.has_before(result)) return partitions_.skip_empty_result(where, result);
  fetched_.add(std::move(result), where, fetched_.collects() ? after(config_.poll_wait_max) : never);
  return true;
}

// --- polls

bool consumer_reader::has_ready() {
  return has_listener_exception() || partitions_.has_notices() || (!is_collecting() && fetched_.has_ready(helps_));
}

bool consumer_reader::is_collecting() {
  if (!fetched_.collects() || budget_->is_full()) return false;
  const std::optional<steady_time> until = fetched_.held_until(std::chrono::steady_clock::now());
  if (until) runtime_->wake_by(*until);
  return until.has_value();
}

void consumer_reader::open_ahead() {
  if (!fetched_.has_had_work()) return;
  for (const auto& one : locked([&] { return fetched_.begin_ahead(); })) unpacker_->post(one);
}

void consumer_reader::give_notices() {
  if (!config_.on_position_moved && !config_.on_partition_end) return;
  for (const position_move& one : locked([&] { return partitions_.take_moves(); }))
    call_listener([&] { config_.on_position_moved(one); });
  if (!config_.on_partition_end) return;
  for (const auto& end : locked([&] { return partitions_.take_new_ends(); }))
    call_listener([&] { config_.on_partition_end(end.first, end.second); });
}

bool consumer_reader::call_listener(const std::function<void()>& call) try {
  if (is_abandoned()) return false;
  call();
  return true;
} catch (...) {
  if (has_listener_exception() || is_closed() || is_abandoned()) {
    guarded(config_.log, "a listener", [] { throw; });
  } else {
    const auto guard = lock();
    thrown_ = std::current_exception();
    has_thrown_ = true;
  }
  return false;
}

std::exception_ptr consumer_reader::take_listener_exception() {
  if (!has_listener_exception()) return nullptr;
  const auto guard = lock();
  has_thrown_ = false;
  return std::exchange(thrown_, nullptr);
}

void consumer_reader::log_moves() {
  if (!partitions_.has_unhandled_moves()) return;
  const std::vector<position_move> moves = locked([&] { return partitions_.take_unhandled_moves(); });
  if (!logs_moves_ || !config_.log) return;
  for (const position_move& one : moves) config_.log(log_level::error, describe(one));
}

void consumer_reader::drop_unwanted() {
  if (!budget_->is_full() || is_saturated_) return;
  const auto guard = lock();
  // Dropped records must be fetched again, so drop them only as a last resort: when polls have nothing to return, all
  // queued records belong to paused or otherwise unwanted partitions, and the prefetch limit cannot grow any more.
  if (has_ready() || !fetched_.has_only_unwanted() || budget_->run_out() || budget_->may_widen()) return;
  for (fetch_start& one : fetched_.drop_unwanted()) runtime_->post(event::position_sought{std::move(one)});
  pace_fetching();
}

std::vector<record_chunk> consumer_reader::read_chunks(error& failure, std::size_t records_max, bool only_unprocessed,
                                                       bool whole_batches) {
  std::vector<record_chunk> out;
  std::size_t room = records_max;
  group::offsets::positions removals;
  std::uint64_t chosen = 0;
  while (room > 0 && !failure) {
    open_ahead();
    auto next = locked([&]() -> std::optional<fetched_set> {
      // One poll must not mix records from before and after another thread's seek.
      if (std::exchange(chosen, change_count()) != change_count() && !out.empty()) return std::nullopt;
      if (partitions_.has_moves()) return std::nullopt;
      partitions_.report_failover();
      if (out.empty() && is_collecting()) return std::nullopt;
      return fetched_.pop(helps_ && out.empty(), !out.empty(), only_unprocessed, removals);
    });
    if (!next) break;
    const std::size_t first = out.size();
    const auto [offset, leader_epoch] = next->reached();
    error unopened = next->open(pool_, helps_, room, out, whole_batches);
    if (only_unprocessed) room += locked([&] { return partitions_.skip_processed(next->what(), out, first); });
    failure = finish(std::move(*next), std::move(unopened), {offset, leader_epoch}, out, first);
  }
  if (is_pacing_) locked([&] { pace_fetching(); });
  log_moves();
  if (!removals.empty()) remove_ranges(std::move(removals));
  const auto awaits_workers = [&] { return fetched_.has_had_work() && locked([&] { return fetched_.has_wanted(); }); };
  if (out.empty() && !failure && !awaits_workers() && !budget_->run_out()) drop_unwanted();
  if (!out.empty()) metrics_.count(out, std::chrono::steady_clock::now());
  return out;
}

error consumer_reader::finish(fetched_set&& opened, error failure, progress_mark from, std::vector<record_chunk>& out,
                              std::size_t first) {
  const fetched& set = opened.what();
  const bool stops = failure && !opened.is_stopped();
  const auto [offset, leader_epoch] = opened.reached();
  const auto guard = lock();
  fetched_.end_opening();
  assigned_partition* const where = partitions_.current(set);
  if (!where) {
    out.resize(first);
    return {};
  }
  partitions_.on_returned(*where, set, out.size() > first);
  if (out.size() > first) {
    partitions_.on_read(*where, from);
    // A callback may have called seek during this poll. If the partition's start position has yet to be committed,
    // commit it now. At the next poll these records count as processed, so the offset after them would be committed
    // instead.
    if (partitions_.is_provisional(*where)) {
      where->provisional_in = 0;
      commit_first_positions();
    }
  }
  if (offset >= 0) partitions_.advance_position(*where, set, {offset, leader_epoch});
  if (!failure && !opened.is_over()) {
    fetched_.put_back(std::move(opened));
    return {};
  }
  const bool lacks_memory = failure == client_errc::out_of_memory;
  if (!failure) failure = set.failure;
  if (!failure) return {};
  const topic_partition partition = set.partition;
  if (lacks_memory) {
    fetched_.defer(std::move(opened), std::chrono::steady_clock::now());
    runtime_->wake();
  } else if (stops) {
    fetched_.drop(set.partition);
    partitions_.renew(*where);  // later batches that are still being fetched must not be returned either
    runtime_->post(event::partition_stopped{set.partition, set.version});
  }
  // If this poll already has records, it returns them, and a later poll returns the error.
  if (!out.empty()) fetched_.add_failure(partition, where->version, std::exchange(failure, {}), true);
  return failure;
}

void consumer_reader::put_back(error failure) {
  const topic_partition where = failure.partition().value();
  const auto guard = lock();
  const assigned_partition* const state = partitions_.find(where);
  if (state && state->seek_version == state->polled_seek_version)
    fetched_.add_failure(where, state->version, std::move(failure), true);
}

void consumer_reader::shut_down(std::function<void()> done, steady_time push_by) {
  {
    const auto guard = lock();
    close();
    fetched_.clear();  // queued batches that no worker has started are never decompressed
  }
  stop_workers();
  nudge();
  wake_waiter();
  runtime_->shut_down(
      end_of_use(),
      [self = shared_from_this(), done = std::move(done)]() mutable {
        self->fail_calls();
        if (const auto left = self->locked([&] { return std::exchange(self->left_, nullptr); })) left();
        keeping_alive(std::move(self), std::move(done))();
      },
      push_by);
}

}  // namespace kafka::client
