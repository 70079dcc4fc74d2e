// SPDX-License-Identifier: Apache-2.0
// The calls and the actions of a processor_machine. processor_session_output.cpp has the output.
#include "client/loops/processor/processor_session.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>

#include "base/assertion.hpp"
#include "group/log_id.hpp"
#include "system/random.hpp"

namespace kafka::client {

namespace {

/// How long a call may be repeated before on_error hears of it. A new coordinator needs some seconds to load its log.
constexpr std::chrono::seconds slow_call_report{10};

/// What a healthy cluster responds to a new processor, while it creates the log of transactions or aborts the last
/// transaction of a predecessor.
bool is_starting_coordinator(const std::error_code& cause) {
  return cause == broker_errc::coordinator_load_in_progress || cause == broker_errc::coordinator_not_available ||
         cause == broker_errc::not_coordinator || cause == broker_errc::concurrent_transactions;
}

/// Whether the records that a transaction call waits for are rejected, or their connection fails. The call's timeout
/// does not tell.
bool is_failing(const stall& output) {
  const error& cause = output.last_error;
  return cause && cause != client_errc::timed_out;
}

void shut_down(producer_engine& producer) {
  if (producer.is_over()) return;
  producer.running().meter().silence();
  producer.shut_down(producer_closed(), nullptr);
}

transactional_processor_config checked(transactional_processor_config config) {
  const auto require = [](bool holds, const char* rule) {
    if (!holds) throw error(client_errc::invalid_config, rule);
  };
  require(!config.consumer.group_id.empty(), "a transactional processor requires group.id");
  require(!config.producer.transactional_id.empty(), "a transactional processor requires transactional.id");
  require(!config.topics.empty(), "a transactional processor requires topics to read");
  require(config.batch_records_max > 0, "batch_records_max: must be at least 1");
  require(config.batch_time_max.count() >= 0 && config.batch_time_max < config.producer.transaction_timeout,
          "batch_time_max: must be at least 0 and less than transaction.timeout.ms");
  return config;
}

/// The requests of processor_machine::phase::finding_deleted, one for each topic. Thread-safe.
class deletion_search {
 public:
  deletion_search(std::vector<group_offset> offsets, std::size_t topics,
                  std::function<void(processor_machine::call_result)> done)
      : offsets_(std::move(offsets)), pending_(topics), done_(std::move(done)) {}

  void on_described(const std::string& name, const error& failure, const topic_description& topic) {
    std::unique_lock lock(mutex_);
    // Without a broker's response, a partition does not count as deleted.
    if (!failure || failure == broker_errc::unknown_topic_or_partition) add_deleted(name, topic);
    if (--pending_ > 0) return;
    lock.unlock();
    done_({.deleted = std::move(deleted_)});
  }

 private:
  void add_deleted(const std::string& name, const topic_description& topic) {
    for (const group_offset& one : offsets_) {
      if (one.partition.topic != name) continue;
      const bool is_recreated = group::differ(one.topic_id, topic.id);
      const bool is_missing = std::cmp_greater_equal(one.partition.partition, topic.partitions.size());
      if (is_recreated || is_missing) deleted_.insert(one.partition);
    }
  }

  const std::vector<group_offset> offsets_;
  std::mutex mutex_;
  std::size_t pending_;
  std::set<topic_partition> deleted_;
  const std::function<void(processor_machine::call_result)> done_;
};

}  // namespace

processor_session::processor_session(transactional_processor_config config, producer_factory make_producer,
                                     std::chrono::milliseconds renewal_interval)
    : config_(checked(std::move(config))),
      make_producer_(std::move(make_producer)),
      producer_(make_producer_(config_.producer)),
      machine_(config_, renewal_interval, after({}), system::random_number()) {}

processor_session::~processor_session() {
  end_producer();
}

std::shared_ptr<producer_engine> processor_session::current_producer() const {
  const std::lock_guard lock(producer_mutex_);
  return producer_;
}

void processor_session::end_producer() {
  std::unique_lock lock(producer_mutex_);
  has_ended_producer_ = true;
  const std::shared_ptr<producer_engine> ending = producer_;
  lock.unlock();
  shut_down(*ending);
}

consumer_config processor_session::config_of_consumer() const {
  consumer_config out = config_.consumer;
  out.read_committed = true;
  out.auto_commit = false;
  out.poll_records_max = std::min(out.poll_records_max, config_.batch_records_max);
  out.poll_records_min = std::min(out.poll_records_min, config_.batch_records_max);
  // Without this listener, the engine would commit the beginning of a new topic itself, outside a transaction.
  if (!out.on_rebalance.on_assigned) out.on_rebalance.on_assigned = [](const std::vector<topic_partition>&) {};
  return out;
}

void processor_session::attach(std::shared_ptr<consumer_engine> consumer) {
  consumer_ = std::move(consumer);
  if (error failure = consumer_->subscribe(config_.topics)) throw failure;
}

transactional_processor_counts processor_session::counts() const noexcept {
  return {records_.load(), committed_.load(), aborted_.load()};
}

consumer_metrics processor_session::metrics() const {
  consumer_metrics out = consumer_->metrics();
  if (auto stalled = retries_.as_stall(after({}))) out.stalls.push_back(std::move(*stalled));
  return out;
}

// --- runs

void processor_session::begin_run(run_callbacks callbacks) {
  callbacks_ = std::move(callbacks);
  machine_.begin_run(static_cast<bool>(callbacks_.on_error));
}

void processor_session::end_run() {
  callbacks_ = {};
  failure_ = nullptr;
  rejection_ = nullptr;
  retries_.end();
}

void processor_session::end_run_with(std::exception_ptr thrown) {
  if (!failure_) failure_ = std::move(thrown);
  machine_.stop(after({}));
}

void processor_session::report(const error& failure) {
  if (failure_) return;
  if (!callbacks_.on_error) return consumer_->config().log(log_level::error, failure.what());
  try {
    callbacks_.on_error(failure);
  } catch (...) {
    // The exception must interrupt no change of state.
    end_run_with(std::current_exception());
  }
}

void processor_session::count_setback(const error& failure) {
  const std::optional<log_level> level = retries_.add(failure, is_open_outcome(failure), after({}));
  if (level && !callbacks_.on_error)
    consumer_->config().log(*level, "the processor retries after " + failure.message());
}

void processor_session::report_setback(const error& failure) {
  count_setback(failure);
  if (callbacks_.on_error) report(failure);
}

bool processor_session::is_only_slow(const error& failure) const {
  if (!is_open_outcome(failure)) return false;
  // The series begins when its first call has timed out.
  if (retries_.lasts(slow_call_report - processor_machine::call_timeout, after({}))) return false;
  const std::error_code& cause = failure.underlying_code();
  if (!machine_.was_accepted() && is_starting_coordinator(cause)) return true;
  if (cause != failure.code()) return false;
  return std::ranges::none_of(producer_->stalls(), is_failing);
}

// --- actions

void processor_session::apply_result() {
  if (result_ && result_->is_set()) machine_.on_result(std::exchange(result_, nullptr)->get(), after({}));
  execute(machine_.take_actions());
}

void processor_session::execute(const processor_actions& actions) {
  for (const group_offset& from : actions.seeks) {
    // This fails only if the partition is gone.
    (void)consumer_->seek(from.partition, position::at(from.offset, from.leader_epoch));
  }
  if (actions.commit) consumer_->count_commit(actions.commit->took, actions.commit->has_failed);
  if (actions.has_recovered) retries_.end();
  if (actions.committed) {
    consumer_->failures.dead_letters += actions.committed->letters;
    records_ += actions.committed->records;
    ++committed_;
    if (callbacks_.on_committed) callbacks_.on_committed(actions.committed->offsets);
  }
  if (actions.has_aborted) ++aborted_;
  if (actions.rejection) rejection_ = std::make_exception_ptr(actions.rejection);
  if (actions.fatal) end_run_with(std::make_exception_ptr(actions.fatal));

  for (const auto& [kind, failure] : actions.setbacks) {
    if (failure_) return;
    using setback = processor_actions::setback;
    const bool is_silent = kind == setback::silent || (kind == setback::repeated_call && is_only_slow(failure));
    if (is_silent) {
      count_setback(failure);
    } else {
      report_setback(failure);
    }
  }
}

// --- calls

bool processor_session::start_call() {
  while (machine_.start_call(after({}))) {
    // These two need no broker. Positions in particular must be read before the loop goes on.
    if (machine_.current() == processor_machine::phase::replacing_producer) {
      machine_.on_result({.failure = replace_producer()}, after({}));
    } else if (machine_.current() == processor_machine::phase::reading_positions) {
      machine_.on_result({.offsets = read_positions()}, after({}));
    } else {
      send_call();
    }
  }
  return is_calling();
}

void processor_session::send_call() try {
  auto result = std::make_shared<promised<call_result>>();
  make_call([result, wake = callbacks_.wake](call_result ended) {
    result->set(std::move(ended));
    if (wake) wake();
  });
  result_ = std::move(result);
} catch (...) {
  // Otherwise the machine would wait for this call for ever.
  machine_.on_result({.failure = error_of_handler(std::current_exception())}, after({}));
  throw;
}

void processor_session::await_result() const {
  (void)result_->wait_until(after(std::chrono::minutes(1)));
}

void processor_session::make_call(const result_callback& done) {
  using phase = processor_machine::phase;
  const steady_time deadline = after(processor_machine::call_timeout);
  const auto on_end = [done](error failure) { done({.failure = std::move(failure)}); };
  const auto transact = [&](transaction_call::any call, steady_time until) {
    producer_->transact(std::move(call), until, on_end);
  };
  switch (machine_.current()) {
    case phase::initializing:
      return transact(transaction_call::init{}, deadline);
    case phase::looking_up: {
      const std::vector<topic_partition> partitions = machine_.input_partitions();
      const auto on_found = [done](error failure, const group::offsets::positions& found) {
        call_result out{.failure = std::move(failure)};
        for (const auto& [where, one] : found) out.offsets.push_back({where, one.offset, one.leader_epoch});
        done(std::move(out));
      };
      consumer_->look_up({partitions.begin(), partitions.end()}, deadline, on_found);
      return;
    }
    case phase::beginning:
      // It is not repeated, and waits only if the producer needs a new epoch.
      return transact(transaction_call::begin{}, after(std::chrono::minutes(1)));
    case phase::flushing:
      producer_->flush(producer_->begin_flush(no_sender), deadline, on_end);
      return;
    case phase::checking:
    case phase::sending_offsets:
      return transact(transaction_call::send_offsets{machine_.offsets(), consumer_->metadata_of_group()}, deadline);
    case phase::finding_deleted:
      return find_deleted(done);
    case phase::committing:
      return transact(transaction_call::end{true, 0}, deadline);
    case phase::aborting:
      return transact(transaction_call::end{false, 0}, deadline);
    default:
      KAFKA_ASSERT(false, "the other phases have no call, or one that ends at once");
  }
}

error processor_session::replace_producer() try {
  std::shared_ptr<producer_engine> other = make_producer_(config_.producer);
  std::unique_lock lock(producer_mutex_);
  const bool is_too_late = has_ended_producer_;
  if (!is_too_late) producer_.swap(other);
  lock.unlock();
  shut_down(*other);
  if (is_too_late) return producer_closed();
  return {};
} catch (...) {
  return error_of_handler(std::current_exception());
}

std::vector<group_offset> processor_session::read_positions() {
  const std::vector<topic_partition> partitions =
      machine_.is_renewing() ? consumer_->assignment_now() : machine_.input_partitions();
  std::vector<group_offset> out;
  for (const auto& [where, one] : consumer_->offsets_of(partitions, progress_stage::processed))
    out.push_back({where, one.offset, one.leader_epoch, {}, consumer_->topic_of(where)});
  return out;
}

void processor_session::find_deleted(const result_callback& done) {
  std::set<std::string> topics;
  for (const group_offset& one : machine_.offsets()) topics.insert(one.partition.topic);
  const auto search = std::make_shared<deletion_search>(machine_.offsets(), topics.size(), done);
  for (const std::string& name : topics) {
    const auto on_described = [search, name](const error& failure, const topic_description& topic) {
      search->on_described(name, failure, topic);
    };
    consumer_->describe_topic(name, after(processor_machine::call_timeout), on_described);
  }
}

// --- input

void processor_session::take_first_positions() {
  for (const auto& [where, one] : consumer_->take_first_positions()) {
    machine_.add_first_position({where, one.offset, one.leader_epoch, {}, one.topic});
    // No poll has reported this recreation yet.
    if (group::differ(one.topic, consumer_->topic_of(where))) machine_.on_recreated({});
  }
}

void processor_session::check_poll_error(const error& failure) {
  if (failure == client_errc::closed || consumer_->is_refused()) throw error(failure);
  if (!callbacks_.on_error && is_permanent(failure, config_.consumer.connection)) throw error(failure);
  if (failure != client_errc::topic_recreated) return;

  std::vector<topic_partition> replaced;
  for (const group_offset& restart : machine_.restart_offsets()) {
    if (restart.topic_id.is_zero()) continue;
    if (restart.topic_id != consumer_->topic_of(restart.partition)) replaced.push_back(restart.partition);
  }
  machine_.on_recreated(replaced);
}

}  // namespace kafka::client
