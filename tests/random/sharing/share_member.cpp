// SPDX-License-Identifier: Apache-2.0
#include "random/sharing/share_member.hpp"

#include <optional>
#include <stdexcept>

#include <kafka/producer.hpp>

#include "random/frame/client_watch.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"
#include "random/frame/workers.hpp"
#include "random/world/world.hpp"

namespace kafka::test {
namespace {

/// After this time, a fetch that was under way has its response.
constexpr millis fetch_time_max = 1500ms;
constexpr int threads_max = 4;
/// What on_error throws. No client reports it.
constexpr broker_errc thrown_by_on_error = broker_errc::policy_violation;

void expect_no_wait_on_io_thread(share_consumer& client) {
  const int call = between(0, 3);
  const error failure = timed({"blocking call ", call, " on the IO thread"}, 0ms, [&] {
    if (call == 0) (void)client.poll(1s);
    if (call == 1) client.flush();
    if (call == 2) (void)client.instance_id();
    if (call == 3) client.run_parallel(one_of<std::size_t>({1, 2}), [](const acquired_record&) {});
  });
  if (failure != client_errc::would_deadlock && failure != client_errc::closed)
    broken("forbidden-call", {"a blocking call on the IO thread ends with ", failure});
}

}  // namespace

share_member::share_member(int number, const program_cluster& cluster, job_board& board, const board_rules& rules,
                           bool is_calm, bool is_steady, bool floods)
    : number_(number),
      cluster_(cluster),
      board_(board),
      rules_(rules),
      is_calm_(is_calm),
      is_steady_(is_steady),
      floods_(floods),
      meddlings_left_(planned_bug() == bug::none ? one_of({0, 5, 20}) : 0) {
  config_ = {.bootstrap_servers = cluster.bootstrap_servers(), .client_id = joined({"member ", number})};
  config_.connection = cluster.any_connection();
  config_.group_id = job_board::group;
  config_.fetch_wait_max = 1s;
  config_.poll_records_max = one_of<std::size_t>({1, 4, 500});
  config_.exact_records = chance(40);
  choose_workers(config_.compression_threads, config_.unpack_on);
  config_.log = [this, log = log_as(config_.client_id)](log_level level, std::string_view text) {
    log(level, text);
    if (level == log_level::error) board_.logged(text);
    if (meddles(5)) meddle_in_hook(false);
  };
  config_.share_retry_backoff = rules.retry_delay;
  if (!rules.hides_limit && chance(30)) config_.share_delivery_count_limit = rules.attempts_max;
  apply_defaults(config_);
  thread_ = std::jthread([this](const std::stop_token& stop) {
    live(stop);
    note({"member ", number_, " has ended"});
    has_ended_ = true;
  });
}

void share_member::live(const std::stop_token& stop) {
  client_watch watch(cluster_, config_.connection);
  config_.connection.on_request = [this, next = config_.connection.on_request](const request_observation& request) {
    if (request.api == api_key::share_fetch && request.failure) board_.fetch_failed();
    if (next) next(request);
    if (meddles(3)) meddle_in_hook(true);
  };
  std::optional<producer> writer;
  if (rules_.has_dead_letters) set_policy(writer.emplace(letter_writer()));
  const bool is_asynchronous = chance(40);
  note({config_.client_id, " starts with poll_records_max ", config_.poll_records_max,
        config_.exact_records ? ", exact" : "", is_asynchronous ? ", asynchronous" : ""});
  client_ = make_member_client(is_asynchronous, config_, [this](const decided_range& range) {
    board_.decided(range);
    if (meddles(20)) meddle_in_hook(true);
  });
  let_hooks_call(client_.get());
  if (!is_asynchronous && chance(10)) watch.ask_for_id(*client_->blocking());
  {
    const acquired_records held = pass_phases(stop);
    watch.judge_metrics(client_->metrics());
    // The destructor of an asynchronous client ends on_request, so the board would miss a fetch that fails afterwards.
    if (chance(70) || (is_asynchronous && !is_calm_)) close(held);
    watch.judge_metrics(client_->metrics());
  }
  let_hooks_call(nullptr);
  client_.reset();
}

void share_member::set_policy(producer& writer) {
  config_.on_failure = {.attempts = one_of({0, 1, rules_.attempts_max, rules_.attempts_max + 2}),
                        .backoff = rules_.retry_delay,
                        .backoff_max = rules_.backoff_max,
                        .dead_letters = dead_letters_to(writer, job_board::letter_topic),
                        .letter_allowance = rules_.letter_allowance};
  if (chance(30)) config_.stop_timeout = one_of({200ms, 2000ms});
  board_.bound().add_consumer(number_, config_.on_failure, threads_max);
  if (!floods_) return;
  config_.on_failure.attempts = 1;
  config_.on_failure.letter_allowance = -1;
}

acquired_records share_member::pass_phases(const std::stop_token& stop) {
  const int count = is_steady_ ? 1 : one_of({1, 2, 5});
  for (int at = 1; at <= count && !stop.stop_requested() && !is_closed_; ++at) {
    phase current{.worker = 10 * number_ + at, .threads = threads_max, .is_last = at == count};
    if (!is_steady_) current.threads = !rules_.has_dead_letters && chance(40) ? 0 : one_of({1, 2, threads_max});
    note({"member ", number_, " becomes worker ", current.worker, " with ", current.threads, " threads (0: it polls)"});
    board_.starts(current.worker, current.threads);
    const std::stop_callback on_stop(stop, [&] { end(current); });
    if (current.threads > 0) {
      run_during(current);
    } else if (acquired_records held = poll_during(current); !held.empty()) {
      return held;
    }
  }
  return {};
}

void share_member::note_end(phase& current) {
  current.may_end = true;
  board_.bound().on_loop_ending(number_);
  board_.stops(current.worker);
}

void share_member::end(phase& current) {
  note_end(current);
  current.stop.request_stop();
}

void share_member::close(const acquired_records& held) {
  share_consumer::record_handler receive;
  if (!rules_.has_dead_letters) receive = [this](const acquired_record& record) { board_.shown(record); };
  timed({"member ", number_, " closes"}, 8300ms, [&] { raise(client_->close(8s, receive)); });
  for (const acquired_record& record : held) {
    if (!record.is_lost()) broken("lost-flag", {"a record that close has released is not lost"});
  }
}

// --- polls

acquired_records share_member::poll_during(phase& current) {
  while (!current.stop.stop_requested()) {
    error problem;
    acquired_records found = client_->poll(one_of({100ms, 1000ms, 3000ms}), problem, current.stop.get_token());
    report(problem);
    if (found.size() > config_.poll_records_max) broken("memory", {"a poll returns ", found.size(), " records"});
    for (const acquired_record& record : found) board_.shown(record);
    if (!found.empty() && chance(10)) return found;
    decide(current.worker, found);
    if (!current.is_last && chance(30)) break;
    if (chance(15)) timed({"member ", number_, " flushes"}, 5s, [&] { client_->flush(5s); });
    if (!found.empty() || !chance(20)) continue;
    note({"member ", number_, " takes a break"});
    const millis until = now() + 4s;
    judge_idle(current, [until] { return now() > until; }, "whose poll has returned");
  }
  return {};
}

void share_member::decide(int worker, const acquired_records& found) {
  for (const acquired_record& record : found) {
    if (record.is_lost()) continue;
    pass(board_.begin(worker, record));
    const job_result result = board_.end(worker, record);
    if (result == job_result::done) record.accept();
    if (result == job_result::rejected) record.reject();
    // Otherwise the end of the poll's records releases it.
    if (result == job_result::failed && chance(50)) record.release();
  }
}

// --- loops

void share_member::run_during(phase& current) {
  std::atomic<bool> has_returned = false;
  const std::jthread watch([&] {
    while (!current.stop.stop_requested() && !has_returned) {
      pass(500ms);
      if (!current.is_last && chance(15)) end(current);
    }
    judge_idle(current, [&] { return has_returned.load(); }, "a loop that was stopped");
  });
  const error failure =
      timed({"member ", number_, " runs"}, never, [&] { client_->run(plan_loop(current), current.stop.get_token()); });
  has_returned = true;
  if (failure && failure != thrown_by_on_error) broken("loop-ends", {"member ", number_, ": ", failure});
}

loop_plan share_member::plan_loop(phase& current) {
  loop_plan plan{static_cast<std::size_t>(current.threads)};
  plan.begin = [this, &current](const acquired_record& record) { return begin_job(current, record); };
  plan.end = [this, &current](const acquired_record& record) {
    const job_result result = end_job(current, record);
    if (result == job_result::failed) fail_job(current, record);
    if (result == job_result::rejected) record.reject();
    // A record that has lost its lock takes no decision, so the loop sees only that its handler has returned.
    if (result == job_result::done || !is_calm_) board_.bound().on_processed(number_, 1);
  };
  plan.cancelled = [this, &current](const acquired_record& record) {
    if (dropped_job_ != number_in(record.value())) (void)board_.end(current.worker, record, true);
  };
  plan.on_error = [this, &current](const error& problem) {
    report(problem);
    if (!meddles(40)) return;
    if (is_steady_ || chance(50)) return meddle_in_loop(current);
    note_end(current);
    throw error(thrown_by_on_error);
  };
  return plan;
}

producer_config share_member::letter_writer() const {
  return {.bootstrap_servers = config_.bootstrap_servers,
          .connection = cluster_.connection(),
          .max_block = one_of({300ms, 2000ms}),
          .delivery_timeout = 5s,
          .log = log_as("the writer of letters")};
}

millis share_member::begin_job(phase& current, const acquired_record& record) {
  if (is_calm_ && !rules_.has_dead_letters && record.attempt() == rules_.attempts_max && injects(bug::lost)) {
    dropped_job_ = number_in(record.value());
    return 0ms;
  }
  if (is_calm_ && injects(bug::premature) && record.accept()) pass(fetch_time_max);
  const millis duration = board_.begin(current.worker, record);
  if (meddles(5)) record.renew();
  if (meddles(20)) meddle_in_loop(current);
  if (client_->blocking() && !rules_.has_dead_letters && meddles(10)) poll_in_handler(current);
  return duration;
}

job_result share_member::end_job(const phase& current, const acquired_record& record) {
  if (dropped_job_ == number_in(record.value())) return job_result::failed;
  const job_result result = board_.end(current.worker, record);
  if (!is_calm_ || result != job_result::done || !injects(bug::repeated)) return result;
  (void)board_.begin(current.worker, record);
  return board_.end(current.worker, record);
}

void share_member::fail_job(const phase& current, const acquired_record& record) {
  if (rules_.has_dead_letters && chance(20))
    throw error(client_errc::connection_lost, "an outage, which uses up no attempt");
  const int job = number_in(record.value());
  board_.bound().on_failing(number_, job);
  if (chance(30)) return (void)record.release();
  if (board_.is_past_redelivery(record)) throw std::runtime_error("a last delivery, whose letter needs no allowance");
  const std::runtime_error failure = board_.bound().failure_of(number_, job);
  if (current.may_end) board_.bound().on_loop_ending(number_);
  throw failure;
}

// --- what callbacks do besides their job

bool share_member::meddles(int percent) {
  return chance(percent) && meddlings_left_.fetch_sub(1, std::memory_order_relaxed) > 0;
}

void share_member::meddle_in_loop(phase& current) {
  const int choice = between(0, 9);
  if (choice < 2) return pass(up_to(300ms));
  if (choice < 4 && !is_steady_) return end(current);
  if (choice < 7 || !client_->blocking()) return client_->call_without_waiting();
  // Closing releases the jobs in progress, so they run twice.
  if (choice < 9 || is_calm_ || is_steady_)
    return void(timed({"member ", number_, " flushes in a callback"}, 300ms, [&] { client_->flush(300ms); }));
  is_closed_ = true;
  note_end(current);
  close({});
}

void share_member::poll_in_handler(phase& current) {
  current.has_nested_polls = true;
  error problem;
  acquired_records found;
  timed({"worker ", current.worker, " polls in a handler"}, 100ms, [&] { found = client_->poll(100ms, problem, {}); });
  if (problem != client_errc::invalid_state || current.threads == 1) report(problem);
  for (const acquired_record& record : found) board_.shown(record);
  decide(10 * number_, found);
}

void share_member::meddle_in_hook(bool is_on_io_thread) {
  if (chance(25)) throw std::runtime_error("as planned");
  if (chance(25)) return world::stall_ns(std::chrono::nanoseconds(up_to(100ms)).count());
  const std::lock_guard lock(hook_mutex_);
  if (!hook_client_) return;
  if (!is_on_io_thread || !hook_client_->blocking() || chance(50)) return hook_client_->call_without_waiting();
  expect_no_wait_on_io_thread(*hook_client_->blocking());
}

void share_member::let_hooks_call(member_client* client) {
  const std::lock_guard lock(hook_mutex_);
  hook_client_ = client;
}

// --- checks

void share_member::report(const error& problem) const {
  if (problem && problem != client_errc::handler_failed) note({"member ", number_, " reports: ", problem});
  if (problem == client_errc::authentication_failed || problem == client_errc::invalid_state)
    broken("false-verdict", {problem});
}

void share_member::judge_idle(const phase& current, const std::function<bool()>& is_over, const char* who) const {
  if (pass_until(is_over, fetch_time_max, 500ms)) return;
  const std::uint64_t before = client_->metrics().acquired;
  pass_until(is_over, 1min, 500ms);
  if (is_calm_ && client_->metrics().acquired != before && !current.has_nested_polls)
    broken("hidden-job", {"member ", number_, ", ", who, ", acquires jobs"});
}

}  // namespace kafka::test
