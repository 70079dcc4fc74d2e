// SPDX-License-Identifier: Apache-2.0
// The loop of async::transactional_processor. Handlers run as in a consumer's concurrent async_run, also while a
// transaction commits. The output of each is held until all earlier records of its partition have finished, and is then
// released into the transaction. Only released records count as processed, so a commit needs no stored progress.
#include "client/loops/processor/async_processor_run.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <deque>
#include <set>
#include <utility>
#include <vector>

#include "client/loops/processor/async_processor_handlers.hpp"
#include "client/loops/processor/held_calls.hpp"

namespace kafka::async {

namespace {

using client::processor_machine;
using std::chrono::milliseconds;

/// Output is released this long after a handler has returned, together with that of the handlers that follow.
constexpr milliseconds release_delay{1};
/// How often output that waits for the producer's buffer is tried again.
constexpr milliseconds append_interval{2};

class processor_run final : public processor_handlers {
 public:
  using processor_handlers::processor_handlers;
  ~processor_run() override { processor_run::detach(); }

 private:
  using held_call = client::held_call;
  using held_calls = client::held_calls;
  using processor_session = client::processor_session;
  using queue_id = client::key_schedule::queue_id;
  using throttle = client::key_schedule::throttle;
  using phase = processor_machine::phase;

  enum class stage : std::uint8_t {
    running,
    /// No handler is waited for any more. What has finished is committed, unless a transaction fails.
    draining,
    /// The time for that is over, so no further transaction begins.
    out_of_time,
  };

  // --- the beginning and the end

  void on_attached() override {
    engine_.share_prefetching();
    processor_session::run_callbacks callbacks;
    if (options_.on_error) {
      callbacks.on_error = [this](const error& failure) {
        if (!engine_.is_abandoned()) options_.on_error(failure);
      };
    }
    callbacks.wake = [weak = weak_from_this()] {
      if (const auto self = std::static_pointer_cast<processor_run>(weak.lock())) self->post_drive();
    };
    callbacks.on_committed = [this](const std::vector<group_offset>& offsets) {
      for (const group_offset& one : offsets) history_.remove_before(one.partition, one.offset);
    };
    session_->begin_run(std::move(callbacks));
    post_drive();
  }

  [[nodiscard]] bool may_detach() override {
    if (engine_.is_abandoned()) return true;
    if (stage_ == stage::running) {
      stage_ = stage::draining;
      machine_.skip_backoff(client::after({}));
    }
    drive();
    if (session_->is_calling() || machine_.has_transaction()) return false;
    if (error failure = machine_.final_error()) end_with(std::move(failure));
    return true;
  }

  void detach() override {
    if (!is_attached()) return;
    concurrent_run::detach();
    session_->end_run();
    drive_timer_.cancel();
    recycle_dropped();
  }

  /// From this time on, each call of the producer gets only one attempt.
  [[nodiscard]] steady_time stop_deadline() const {
    if (requested_mode() == client::shutdown_mode::immediate) return {};
    return control_.deadline();
  }

  // --- held output

  void on_record_finished(const runner& own) override {
    held_calls::pointer call = take_call(own);
    const queue_id queue = schedule_.queue_of(own.ticket);
    if (queue == none) return dropped_.push_back(std::move(call));

    if (queue >= held_.size()) held_.resize(queue + 1);
    held_calls& held = held_[queue];
    if (held.empty()) {
      held.where.topic = own.record.topic();
      held.where.partition = own.record.partition();
    }
    // A suspect counts when a broker has accepted its output.
    if (!call->is_letter && !machine_.is_suspect(call->as_record_of(held.where))) control_.on_processed();
    if (!held.has_turn) turns_.push_back(queue);
    held.has_turn = true;
    held_bytes_ -= held.bytes();
    held.add(std::move(call));
    held_bytes_ += held.bytes();
    if (exceeds_memory_share(queue)) throttle_handlers(queue);
    if (!session_->is_calling()) drive_by({});
  }

  // --- what parallel_loop asks

  [[nodiscard]] bool has_releasable(queue_id queue) const {
    if (queue >= held_.size() || held_[queue].empty()) return false;
    return held_[queue].first().offset < schedule_.position_of(queue).offset;
  }

  [[nodiscard]] client::key_schedule::position processed_position(queue_id queue) const override {
    if (!has_releasable(queue)) return schedule_.position_of(queue);
    const held_call& first = held_[queue].first();
    return {first.offset, first.leader_epoch};
  }

  /// A partition may use any memory that is free, and its equal share otherwise.
  [[nodiscard]] bool exceeds_memory_share(queue_id queue) const {
    const std::size_t limit = session_->config().producer.buffer_memory / 2;
    return held_bytes_ > limit && held_[queue].bytes() * partition_count_ > limit;
  }

  /// With the lock. Unless the partition's output only waits for the producer, it needs the first unfinished record.
  void throttle_handlers(queue_id queue) {
    schedule_.set_throttle(queue, has_releasable(queue) ? throttle::all : throttle::first_only);
    has_suspended_partition_ = true;
  }

  [[nodiscard]] bool holds_too_much(queue_id queue, std::size_t partitions) override {
    partition_count_ = partitions;
    if (queue >= held_.size()) return false;
    if (exceeds_memory_share(queue)) {
      throttle_handlers(queue);
      return true;
    }
    schedule_.set_throttle(queue, throttle::off);

    // The transactions are slower than the handlers. More results would only be lost in an abort.
    const std::size_t enough = std::max({session_->config().batch_records_max, handlers_max_, partitions});
    const bool is_ahead = has_releasable(queue) && held_[queue].size() * partitions / 4 > enough;
    if (is_ahead) has_suspended_partition_ = true;
    return is_ahead;
  }

  void on_dropped(queue_id queue, std::int64_t from) override {
    if (queue >= held_.size()) return;
    held_calls& held = held_[queue];
    if (adding_ == queue && held.first().offset >= from) {
      // A part of its output is in the transaction.
      adding_ = none;
      machine_.abort_transaction({}, client::after({}));
      post_drive();
    }
    held_bytes_ -= held.bytes();
    held.drop_from(from, dropped_);
    held_bytes_ += held.bytes();
  }

  void on_poll_error(const error& failure) override {
    if (engine_.is_abandoned()) return;
    session_->check_poll_error(failure);
    if (failure == client_errc::topic_recreated) history_.clear();
  }

  [[nodiscard]] bool has_uncommitted(const std::vector<topic_partition>& partitions) override {
    session_->take_first_positions();
    bool waits = machine_.is_committing_any(partitions);
    if (!waits && machine_.is_ready()) {
      const std::set<topic_partition> revoked(partitions.begin(), partitions.end());
      const auto is_awaited = [&](queue_id queue) {
        return has_releasable(queue) && revoked.contains(held_[queue].where);
      };
      waits = std::ranges::any_of(turns_, is_awaited);
    }
    if (!waits) return false;
    is_commit_awaited_ = true;
    post_drive();
    return true;
  }

  void give_up(const std::vector<topic_partition>& partitions, bool may_commit) override {
    if (may_commit) {
      machine_.on_revoked(partitions, client::after({}));
    } else {
      machine_.on_lost(partitions, client::after({}));
    }
    concurrent_run::give_up(partitions, may_commit);
    for (const topic_partition& where : partitions) history_.remove_before(where, INT64_MAX);
    post_drive();
  }

  // --- transactions

  void advance() override {
    drive();
    released_bytes_ = 0;
    concurrent_run::advance();
  }

  void post_drive() override {
    // The destructor gets here too, if it drops a record whose output is being added.
    if (auto self = weak_from_this().lock()) boost::asio::post(strand_, [this, self = std::move(self)] { drive(); });
  }

  void drive_by(steady_time when) {
    if (when >= drive_at_ || !is_attached()) return;
    // A time in the past would let each handler's end start the timer again.
    drive_at_ = {};
    const steady_time soon = client::after(release_delay);
    if (when > soon) drive_at_ = when;
    drive_timer_.expires_at(std::max(when, soon));
    drive_timer_.async_wait([this, self = shared_from_this()](const boost::system::error_code& cancelled) {
      if (cancelled) return;
      drive_at_ = never;
      drive();
    });
  }

  /// Takes the result of the producer's call, releases what output it can, and starts the next call.
  void drive() {
    if (!is_attached() || engine_.is_abandoned()) return;
    const std::uint64_t changes = engine_.change_count();
    const bool was_running = is_running();
    try {
      step_machine();
    } catch (...) {
      fail(std::current_exception());
      machine_.abort_transaction({}, client::after({}));
      post_drive();
    }
    if (session_->failure()) fail(session_->failure());
    const bool has_sought = engine_.change_count() != changes;
    if (has_sought || was_running != is_running()) post_advance();
  }

  void step_machine() {
    if (!is_running()) machine_.stop(stop_deadline());
    if (stage_ == stage::running) machine_.resume(client::after({}));
    session_->apply_result();
    if (engine_.is_abandoned()) return;
    session_->take_first_positions();
    const bool has_more_output = !release_output();
    resume_partitions_if_due(has_more_output);
    recycle_dropped();

    const steady_time now = client::after({});
    const bool is_out_of_time = stage_ != stage::running && now >= stop_deadline();
    if (is_out_of_time && machine_.current() == phase::adding) machine_.abort_transaction({}, now);
    if (machine_.current() == phase::open) {
      if (std::exchange(is_commit_awaited_, false) || stage_ != stage::running) machine_.commit();
      machine_.commit_if_due(now);
    }
    if (is_out_of_time && machine_.record_count() > 0) stage_ = stage::out_of_time;
    if (session_->start_call()) return;
    if (machine_.current() == phase::adding) return drive_by(now + append_interval);
    if (stage_ == stage::running) drive_by(machine_.deadline());
  }

  /// Resuming looks at all partitions, here and in the engine. So that the cost of a record does not grow with their
  /// number, it waits until as much as one call for each is released, unless the transactions run out of output.
  void resume_partitions_if_due(bool has_more_output) {
    if (!has_suspended_partition_ || released_bytes_ == 0) return;
    if (has_more_output && released_bytes_ < partition_count_ * sizeof(held_call)) return;
    has_suspended_partition_ = false;
    post_advance();
  }

  /// Moves held output into the transaction. Returns false if that is full, or the producer has to be waited for.
  [[nodiscard]] bool release_output() {
    if (adding_ != none && !continue_record()) return false;
    if (stage_ == stage::out_of_time) return false;
    // The partitions take turns, so that each gets into some transaction.
    for (std::size_t left = turns_.size(); left > 0; --left) {
      const queue_id queue = turns_.front();
      if (held_[queue].empty()) {
        held_[queue].has_turn = false;
        turns_.pop_front();
        continue;
      }
      const std::size_t begun_before = records_begun_;
      const bool takes_more = release_partition(queue);
      // A partition that has got nothing into a full transaction keeps its turn.
      if (!takes_more && records_begun_ == begun_before) return false;
      turns_.push_back(queue);
      turns_.pop_front();
      if (!takes_more) return false;
    }
    return true;
  }

  /// Returns false if the transaction takes no more records now.
  [[nodiscard]] bool release_partition(queue_id queue) {
    if (!has_releasable(queue)) return true;
    const held_calls& held = held_[queue];
    // After a seek or a loss, the next step() drops what is held.
    if (engine_.change_since_poll(held.where) != client::consumer_engine::partition_change::none) return true;
    while (has_releasable(queue)) {
      if (!session_->begin_record(held.first().as_record_of(held.where))) return false;
      adding_ = queue;
      ++records_begun_;
      if (!continue_record()) return false;
    }
    return true;
  }

  /// Appends the output of the first call of `adding_`. Returns true when that is complete.
  [[nodiscard]] bool continue_record() {
    held_calls& held = held_[adding_];
    held_call& call = held.first();
    if (machine_.current() == phase::adding) {
      const auto result = session_->append(call.held, call.is_letter, processor_session::waiting::never);
      if (result == processor_session::append_result::appended && !machine_.start_check()) {
        end_record(held);
        return true;
      }
    }
    if (const std::exception_ptr rejection = session_->take_rejection()) {
      // The policy gets it when the record is read again.
      history_.find_or_add(held.where, call.offset, call.timestamp).rejection = rejection;
    }
    if (!machine_.is_adding()) adding_ = none;
    return false;
  }

  void end_record(held_calls& held) {
    const held_call& call = held.first();
    if (!call.is_letter && machine_.is_suspect(call.as_record_of(held.where))) control_.on_processed();
    dropped_.emplace_back();
    {
      const std::lock_guard lock(mutex_);
      const std::size_t before = held.bytes();
      dropped_.back() = held.take_first();
      const std::size_t freed = before - held.bytes();
      held_bytes_ -= freed;
      released_bytes_ += freed;
    }
    machine_.end_record();
    adding_ = none;
  }

  processor_machine& machine_ = session_->machine();
  stage stage_ = stage::running;

  /// By queue. Other threads read it for the progress, so it changes with the lock.
  std::vector<held_calls> held_;
  std::size_t held_bytes_ = 0;
  /// How many partitions share the limit of that.
  std::size_t partition_count_ = 1;
  /// The queue whose first call is being added to the transaction, or `none`.
  queue_id adding_ = none;
  /// The queues that may hold output, in the order in which they are released.
  std::deque<queue_id> turns_;
  /// How many records have been added to transactions, at least in part.
  std::size_t records_begun_ = 0;

  /// A revocation waits for the transaction.
  bool is_commit_awaited_ = false;
  /// A release may let holds_too_much() resume a partition.
  bool has_suspended_partition_ = false;
  /// How much of `held_bytes_` was released since the partitions were last looked at.
  std::size_t released_bytes_ = 0;
  boost::asio::steady_timer drive_timer_{strand_};
  /// When that timer expires; the epoch if that is within `release_delay`.
  steady_time drive_at_ = never;
};

}  // namespace

std::shared_ptr<run_operation> make_processor_run(run_operation::arguments&& given,
                                                  std::shared_ptr<client::processor_session> session,
                                                  transactional_processor::any_handler handler) {
  given.takes_token = handler.takes_token();
  given.letter_sender = client::loop_control::letter_sender::transaction;
  return std::make_shared<processor_run>(concurrent_run::limited(std::move(given)), std::move(session),
                                         std::move(handler));
}

}  // namespace kafka::async
