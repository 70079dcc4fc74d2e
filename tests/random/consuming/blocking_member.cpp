// SPDX-License-Identifier: Apache-2.0
// A group member that uses kafka::consumer, with poll and all loops.
#include <mutex>
#include <optional>

#include "random/consuming/callback_calls.hpp"
#include "random/consuming/group_member.hpp"
#include "random/frame/client_watch.hpp"
#include "support/cut_off.hpp"

namespace kafka::test {
namespace {

class blocking_member final : public group_member {
 public:
  blocking_member(const group_plan& plan, member_role role) : group_member(plan, role) {
    config_.auto_commit = chance(loop_ == loop::poll ? 50 : 80) || has_default_settings;
  }

  void interrupt() override {
    if (habits_.alternates) turn().request_stop();
  }
  [[nodiscard]] bool commits_by_time() const override {
    return loop_ == loop::run_parallel && habits_ == member_habits() && !is_ending_;
  }
  [[nodiscard]] std::uint64_t successful_commits() const override { return client_->metrics().commits; }

 private:
  enum class loop : std::uint8_t { poll, run, run_batches, run_parallel, catch_up };

  static loop any_loop() {
    return one_of({loop::poll, loop::poll, loop::run, loop::catch_up, loop::run_batches, loop::run_parallel});
  }

  [[nodiscard]] bool ignores_stored_progress() const override {
    return loop_ == loop::poll || habits_.alternates || habits_.retries;
  }
  void seek(const topic_partition& partition, position to) override { client_->seek(partition, to); }

  // --- the member's thread

  void consume(const std::stop_token& stop) override {
    client_watch watch(plan_.cluster, config_.connection);
    if (habits_.makes_forbidden_calls) io_calls_.add_to(config_.connection);
    client_.emplace(config_);
    if (habits_.makes_forbidden_calls) io_calls_.set_client(&*client_);
    while (!stop.stop_requested() && !is_ending_) {
      if (must_subscribe_.exchange(false)) client_->subscribe({history::topic});
      take_turn(stop, watch);
      watch.judge_metrics(client_->metrics());
      if (habits_.alternates && !is_ending_) change_loop();
    }
    if (closes_) close(name_);
    watch.judge_metrics(client_->metrics());
    io_calls_.set_client(nullptr);
    // Of the members that do not close, one half crashes. The other leaves in its destructor.
    if (!closes_ && role_.number % 2 == 0) cut_off(plan_.cluster, config_.client_id);
    client_.reset();
  }

  /// Ends the current loop.
  std::stop_source turn() {
    const std::lock_guard lock(mutex_);
    return turn_;
  }

  void take_turn(const std::stop_token& stop, client_watch& watch) {
    constexpr const char* names[] = {"poll", "run", "run_batches", "run_parallel", "catch_up and run"};
    note({name_, " uses ", names[static_cast<int>(loop_.load())]});
    const std::stop_callback forward(stop, [this] { turn().request_stop(); });
    try {
      loop_ == loop::poll ? poll_until(turn().get_token(), watch) : run_until(turn().get_token());
    } catch (const callback_failure&) {
      note({"a callback of ", name_, " has thrown"});
    } catch (const error& failure) {
      if (is_instance_conflict(plan_.cluster, failure)) return report(failure);
      if (failure != client_errc::closed || !is_closed_) broken("loop-ends", {name_, ": ", failure});
      is_ending_ = true;
    }
    if (!habits_.alternates && !must_subscribe_) is_ending_ = true;
  }

  void change_loop() {
    // What it has processed beyond its position may come again.
    if (loop_ == loop::run_parallel) plan_.judge.forget_handled(role_.number);
    for (int left = between(0, 2); left > 0 && !is_ending_; --left) {
      pass(up_to(1s));
      chance(70) ? keep_alive(name_) : commit(name_);
    }
    client_->resume(plan_.written.partitions());
    loop_ = any_loop();
    calls_until_failure_ = any_calls_until_failure();
    const std::lock_guard lock(mutex_);
    turn_ = {};
  }

  void run_until(const std::stop_token& stop) {
    const auto on_error = [this](const error& problem) {
      report(problem);
      act_in_callback("on_error");
      if (habits_.has_throwing_callbacks && chance(50)) throw callback_failure();
    };
    const auto maybe_commit = [this](int percent) {
      if (habits_.commits_in_handler && chance(percent)) commit("the handler of " + name_);
    };
    const auto each = [&](const record_view& record) {
      handle(record);
      maybe_commit(10);
    };
    const auto all = [&](const records& batch) {
      handle_batch(batch);
      maybe_commit(40);
    };
    if (loop_ == loop::catch_up && !client_->catch_up(each, stop, on_error)) return;
    if (loop_ == loop::run || loop_ == loop::catch_up) return client_->run(each, stop, on_error);
    if (loop_ == loop::run_parallel) return client_->run_parallel(one_of<std::size_t>({2, 4}), each, stop, on_error);
    client_->run_batches(all, stop, on_error);
  }

  void poll_until(const std::stop_token& stop, client_watch& watch) {
    // Some members end after a few polls, in the middle of what there is to read.
    int left = calls_until_failure_.exchange(-1) < 0 ? -1 : between(1, 3);
    error commit_failure;
    while (!stop.stop_requested() && left != 0 && !is_ending_ && !must_subscribe_) {
      error problem;
      const records found = client_->poll(1s, stop, problem);
      report(problem);
      if (chance(20)) watch.judge_metrics(client_->metrics());
      has_polled_records_ = true;
      const bool is_complete = handle_batch(found);
      has_polled_records_ = false;
      left -= !found.empty();
      if (config_.auto_commit || (found.empty() && !commit_failure)) continue;
      commit_failure = timed({name_, " commits"}, 5s, [&] {
        !is_complete || commit_failure || chance(50) ? client_->commit(5s) : client_->commit(found, 5s);
      });
      if (!commit_failure) ++awaited_commits_;
      report(commit_failure);
    }
  }

  // --- callbacks

  bool handle_batch(const records& batch) {
    try {
      return for_each_owned(batch, [this](const record_view& record) { return handle(record); });
    } catch (const callback_failure&) {
      for (const record_view& record : batch) plan_.judge.goes_back(role_.number, record.partition(), record.offset());
      throw;
    }
  }

  /// Returns whether the record is processed.
  bool handle(const record_view& record) {
    if (retries(record, loop_ == loop::run_parallel)) return false;
    const int ownership = plan_.judge.ownership_of(role_.number, record.partition());
    process(record, [&] { work_on(record); });
    // This also commits all earlier records, which run_parallel may not have processed.
    if (habits_.commits_in_handler && loop_ != loop::run_parallel && chance(5) &&
        ownership == plan_.judge.ownership_of(role_.number, record.partition()))
      commit_record(record);
    return true;
  }

  void work_on(const record_view& record) {
    if (chance(15)) act_in_handler();
    const bool fails = (!fails_at_busy_key_ || record.key() == "busy") && calls_until_failure_-- == 0;
    // While one record stalls, the other threads of run_parallel get far ahead.
    const bool stalls = loop_ == loop::run_parallel && (fails || (chance(5) && stalls_-- > 0));
    pass(stalls ? up_to(4s) : time_for(record));
    if (!fails) return;
    if (!habits_.alternates) is_ending_ = true;
    throw callback_failure();
  }

  void act_in_handler() {
    const std::string caller = "the handler of " + name_;
    // In run and run_batches, a commit includes what the handler is working on.
    act(caller, habits_.commits_in_handler && loop_ == loop::run_parallel);
    if (habits_.keeps_alive) keep_alive(caller);
    // The other threads commit meanwhile.
    if (habits_.has_slow_callbacks && loop_ == loop::run_parallel && chance(50)) give_up_query(caller);
    if (habits_.makes_forbidden_calls && loop_ != loop::poll && chance(30)) make_forbidden_call(*client_, caller);
  }

  void act_in_callback(const char* callback) override {
    const std::string caller = joined({callback, " of ", name_});
    act(caller, habits_.commits_in_listener);
    if (habits_.keeps_alive && chance(20)) keep_alive(caller);
    if (habits_.makes_forbidden_calls && chance(30)) make_forbidden_call(*client_, caller);
  }

  /// What every callback may do.
  void act(const std::string& caller, bool commits) {
    if (habits_ == member_habits()) return;
    make_query(*client_, plan_.written.any_partition());
    if (habits_.has_slow_callbacks && chance(30) && delays_-- > 0) pass(up_to(one_of({2000ms, 10'000ms})));
    if (chance(20)) rewind();
    if (habits_.pauses && chance(30)) pause(caller);
    if (chance(10)) interrupt();
    if (commits && chance(70)) commit(caller);
    if (has_polled_records_ || !habits_.ends_in_callback || !chance(15)) return;
    is_ending_ = true;
    if (chance(50)) return close(caller);
    note({caller, " calls stop"});
    client_->stop();
  }

  // --- calls

  void keep_alive(const std::string& caller) {
    note({caller, " calls keep_alive"});
    client_->keep_alive();
  }

  void give_up_query(const std::string& caller) {
    const millis timeout = handled_records::slow_query_time / 3;
    timed({caller, " calls offsets_for_times"}, timeout, [&] {
      (void)client_->offsets_for_times({{plan_.written.any_partition(), handled_records::slow_query}}, timeout);
    });
  }

  void pause(const std::string& caller) {
    const topic_partition where = plan_.written.any_partition();
    note({caller, " pauses ", where.partition});
    client_->pause({where});
    if (chance(20)) return;
    pass(up_to(300ms));
    note({caller, " resumes all"});
    client_->resume(plan_.written.partitions());
  }

  void commit(const std::string& caller) {
    if (chance(50)) {
      timed({caller, " calls commit"}, 2s, [this] { client_->commit(2s); });
    } else {
      timed({caller, " calls commit_async"}, 0ms, [this] { client_->commit_async(io_calls_.commit_callback()); });
    }
  }

  void commit_record(const record_view& record) {
    const group_offset next[] = {{{history::topic, record.partition()}, record.offset() + 1, record.leader_epoch()}};
    timed({name_, " commits the offset ", record.partition(), "/", next[0].offset}, 2s, [&] {
      if (chance(30)) return client_->commit_async(next, io_calls_.commit_callback());
      if (chance(20)) return client_->commit(record.retain(), 2s);
      chance(50) ? client_->commit(record, 2s) : client_->commit(next, 2s);
    });
  }

  void close(const std::string& caller) {
    is_closed_ = true;
    // The timeout does not interrupt callbacks.
    const millis limit = habits_ == member_habits() ? 10s : never;
    if (timed({caller, " closes"}, limit, [this] { raise(client_->close(10s)); })) has_failed_to_close_ = true;
  }

  [[nodiscard]] int any_calls_until_failure() const {
    return role_.is_reliable || !chance(plan_.failing_percent) ? -1 : between(0, 20);
  }

  // A handover between different loops is where progress gets lost.
  std::atomic<loop> loop_ =
      chance(role_.number % 2 == 1 && habits_ == member_habits() ? 70 : 10) ? loop::run_parallel : any_loop();
  const bool fails_at_busy_key_ = plan_.is_large || chance(30);
  std::atomic<int> calls_until_failure_ = any_calls_until_failure();
  std::atomic<int> stalls_ = role_.is_reliable ? 0 : one_of({0, 1, 1, 2});
  std::atomic<int> delays_ = 3;
  /// poll has returned records that are not all processed. close() would rightly commit them.
  std::atomic<bool> has_polled_records_ = false;
  std::atomic<bool> is_ending_ = false;
  std::atomic<bool> is_closed_ = false;
  std::mutex mutex_;
  std::stop_source turn_;
  io_thread_calls io_calls_;
  std::optional<consumer> client_;
};

}  // namespace

std::unique_ptr<group_member> make_blocking_member(const group_plan& plan, member_role role) {
  return std::make_unique<blocking_member>(plan, role);
}

}  // namespace kafka::test
