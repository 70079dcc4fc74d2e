// SPDX-License-Identifier: Apache-2.0
// Members of one share group that come and go, with jobs that are quick, slow, or fail.
#include <algorithm>
#include <list>
#include <stdexcept>
#include <stop_token>
#include <thread>

#include <kafka/admin.hpp>
#include <kafka/producer.hpp>
#include <kafka/share_consumer.hpp>

#include "random/families.hpp"
#include "random/frame/client_watch.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"
#include "random/sharing/job_board.hpp"

namespace kafka::test {
namespace {

/// After this time, a fetch that was under way has its response.
constexpr millis fetch_time_max = 1500ms;

/// A template, so that the suite can also be built against releases without this setting.
template <class Config>
void set_retry_delay(Config& config, millis delay) {
  if constexpr (requires { config.share_retry_backoff; }) config.share_retry_backoff = delay;
}

template <class Config>
void set_delivery_limit(Config& config, int limit) {
  if constexpr (requires { config.share_delivery_count_limit; }) config.share_delivery_count_limit = limit;
}

/// Runs on a thread of its own from its construction on.
class share_member {
 public:
  share_member(int number, const program_cluster& cluster, job_board& board, const board_rules& rules, bool is_calm,
               int threads)
      : number_(number), cluster_(cluster), board_(board), rules_(rules), is_calm_(is_calm), threads_(threads) {
    config_ = {.bootstrap_servers = cluster.bootstrap_servers(), .client_id = joined({"member ", number})};
    config_.connection = cluster.any_connection();
    config_.group_id = job_board::group;
    config_.fetch_wait_max = 1s;
    config_.poll_records_max = one_of<std::size_t>({1, 4, 500});
    config_.exact_records = chance(40);
    config_.log = [&board, log = log_as(config_.client_id)](log_level level, std::string_view text) {
      log(level, text);
      if (level == log_level::error) board.logged(text);
    };
    set_retry_delay(config_, rules.retry_delay);
    // With dead letters, their attempts name the limit.
    if (!rules.has_dead_letters) set_delivery_limit(config_, rules.attempts_max);
    note({config_.client_id, " starts with ", threads, " threads (0: it polls), poll_records_max ",
          config_.poll_records_max, config_.exact_records ? ", exact" : ""});
    board_.starts(number, threads);
    thread_ = std::jthread([this](const std::stop_token& stop) { live(stop); });
  }

  void stop() {
    if (thread_.get_stop_token().stop_requested()) return;
    board_.stops(number_);
    thread_.request_stop();
  }
  [[nodiscard]] bool has_ended() const { return has_ended_; }

 private:
  void live(const std::stop_token& stop) {
    {
      client_watch watch(cluster_, config_.connection);
      if (!is_calm_) watch_fetches();
      share_consumer client(config_, [this](const decided_range& range) { board_.decided(range); });
      client.subscribe({job_board::topic});
      if (chance(10)) watch.ask_for_id(client);
      acquired_records held;
      try {
        threads_ == 0 ? void(held = poll_until(stop, client)) : run_until(stop, client);
      } catch (const error& failure) {
        broken("loop-ends", {"member ", number_, ": ", failure});
      }
      watch.judge_metrics(client.metrics());
      if (chance(70)) {
        timed({"member ", number_, " closes"}, 8s, [&] { raise(client.close(8s)); });
        watch.judge_metrics(client.metrics());
        for (const acquired_record& record : held) {
          if (!record.is_lost()) broken("lost-flag", {"a record that close has released is not lost"});
        }
      }
    }
    note({"member ", number_, " has ended"});
    has_ended_ = true;
  }

  void watch_fetches() {
    config_.connection.on_request = [this, next = config_.connection.on_request](const request_observation& request) {
      if (request.api == api_key::share_fetch && request.failure) board_.fetch_failed();
      if (next) next(request);
    };
  }

  void report(const error& problem) const {
    if (problem && problem != client_errc::handler_failed) note({"member ", number_, " reports: ", problem});
    if (problem == client_errc::authentication_failed) broken("false-verdict", {problem});
  }

  /// Passes a loop's job to the board, with the injected bug if there is one.
  job_result work(const acquired_record& record) {
    if (!is_calm_) return board_.work(number_, record);
    if (!rules_.has_dead_letters && record.attempt() == rules_.attempts_max && injects(bug::lost))
      return job_result::failed;
    if (injects(bug::premature) && record.accept()) pass(fetch_time_max);
    const job_result result = board_.work(number_, record);
    return result == job_result::done && injects(bug::repeated) ? board_.work(number_, record) : result;
  }

  void run_until(const std::stop_token& stop, share_consumer& client) {
    share_consumer::record_handler handler = [this](const acquired_record& record) {
      const job_result result = work(record);
      if (result == job_result::failed) throw std::runtime_error("the job fails");
      if (result == job_result::rejected) record.reject();
    };
    std::optional<producer> writer;
    if (rules_.has_dead_letters) {
      writer.emplace(producer_config{.bootstrap_servers = config_.bootstrap_servers,
                                     .connection = cluster_.connection(),
                                     .max_block = one_of({300ms, 2000ms}),
                                     .delivery_timeout = 5s,
                                     .log = log_as("the writer of letters")});
      handler = with_dead_letters(*writer, {job_board::letter_topic, job_board::group, rules_.attempts_max}, handler);
    }
    std::atomic<bool> has_returned = false;
    const std::jthread watch([&] {
      if (!is_calm_) return;
      while (!stop.stop_requested() && !has_returned) pass(500ms);
      judge_idle(client, [&] { return has_returned.load(); }, "a loop that was stopped");
    });
    const error failure = timed({"member ", number_, " runs"}, never, [&] {
      client.run_parallel(static_cast<std::size_t>(threads_), handler, stop, [this](const error& one) { report(one); });
    });
    has_returned = true;
    raise(failure);
  }

  /// A member that asks for no jobs gets none.
  void judge_idle(const share_consumer& client, const std::function<bool()>& is_over, const char* who) const {
    if (pass_until(is_over, fetch_time_max, 500ms)) return;
    const std::uint64_t before = client.metrics().acquired;
    pass_until(is_over, 1min, 500ms);
    if (is_calm_ && client.metrics().acquired != before)
      broken("hidden-job", {"member ", number_, ", ", who, ", acquires jobs"});
  }

  /// Returns records without a decision.
  acquired_records poll_until(const std::stop_token& stop, share_consumer& client) {
    while (!stop.stop_requested()) {
      const millis timeout = one_of({100ms, 1000ms, 3000ms});
      error problem;
      acquired_records found = client.poll(timeout, problem, stop);
      report(problem);
      if (found.size() > config_.poll_records_max) broken("memory", {"a poll returns ", found.size(), " records"});
      for (const acquired_record& record : found) board_.shown(record);
      if (!found.empty() && chance(10)) {
        board_.stops(number_);
        return found;
      }
      for (const acquired_record& record : found) decide(record);
      if (chance(15)) timed({"member ", number_, " flushes"}, 5s, [&] { client.flush(5s); });
      if (!found.empty() || !chance(20)) continue;
      note({"member ", number_, " takes a break"});
      const millis end = now() + 4s;
      judge_idle(client, [end] { return now() > end; }, "whose poll has returned");
    }
    return {};
  }

  void decide(const acquired_record& record) {
    if (record.is_lost()) return;
    const job_result result = board_.work(number_, record);
    if (result == job_result::done) record.accept();
    if (result == job_result::rejected) record.reject();
    // Otherwise the end of the poll's records releases it.
    if (result == job_result::failed && chance(50)) record.release();
  }

  int number_;
  const program_cluster& cluster_;
  job_board& board_;
  const board_rules& rules_;
  bool is_calm_;
  int threads_;
  consumer_config config_;
  std::atomic<bool> has_ended_ = false;
  std::jthread thread_;
};

class share_program {
 public:
  void run() {
    note({rules_.attempts_max, " attempts, retries after ", rules_.retry_delay,
          rules_.has_dead_letters ? ", dead letters" : ""});
    start_at_the_beginning();
    if (!rules_.has_dead_letters || chance(40)) board_.create_letter_topic();
    faults trouble(
        cluster_,
        {{api_key::share_fetch, api_key::share_acknowledge, api_key::share_group_heartbeat, api_key::produce},
         partitions_,
         {job_board::group}},
        65);
    board_.set_calm(is_calm_ = trouble.is_calm());
    const std::ptrdiff_t members_max = between(1, 3);
    const int stop_percent = one_of({0, 10, 30});
    for (int steps = between(4, 14); steps > 0; --steps) {
      if (chance(50)) add_jobs();
      if (members_.size() < 4 && std::ranges::count(members_, false, &share_member::has_ended) < members_max)
        add_member(!rules_.has_dead_letters && chance(35) ? 0 : one_of({1, 2, 4}));
      pass(up_to(3s));
      board_.judge_waiting();
      if (chance(8)) board_.create_letter_topic();
      if (chance(stop_percent)) std::next(members_.begin(), between(0, static_cast<int>(members_.size()) - 1))->stop();
    }
    trouble.heal();
    board_.create_letter_topic();
    finish();
    for (share_member& one : members_) one.stop();
    members_.clear();
  }

 private:
  static fake_cluster_options with_limits(const board_rules& rules) {
    fake_cluster_options out = any_cluster();
    out.broker_configs["group.share.delivery.count.limit"] = std::to_string(rules.attempts_max);
    out.broker_configs["group.share.min.record.lock.duration.ms"] = "1000";
    out.broker_configs["group.share.record.lock.duration.ms"] = one_of({"6000", "15000"});
    return out;
  }

  void start_at_the_beginning() {
    const config_resource group{config_resource::kind::group, job_board::group};
    admin({.bootstrap_servers = cluster_.bootstrap_servers(), .connection = cluster_.connection()})
        .alter_configs({{group, {{"share.auto.offset.reset", "earliest"}}}});
  }

  void add_jobs() {
    std::vector<job_plan> plans(static_cast<std::size_t>(between(1, one_of({1, 3, 12}))));
    // Slow jobs may follow quick ones.
    int quick = chance(slow_percent_) ? between(0, 3) : 12;
    for (job_plan& plan : plans) {
      plan.duration = quick-- <= 0 ? one_of({300ms, 1000ms, 3000ms, 11'000ms}) : one_of({0ms, 0ms, 20ms});
      if (!chance(failing_percent_)) continue;
      plan.failures = one_of({0, 1, 100, 100});
      plan.is_rejected = plan.failures == 0;
      plan.duration = std::min(plan.duration, 500ms);
    }
    board_.add(any_in(partitions_).partition, plans);
  }

  void add_member(int threads) {
    members_.emplace_back(static_cast<int>(members_.size()) + 1, cluster_, board_, rules_, is_calm_, threads);
  }

  void finish() {
    add_member(4);
    const auto is_finished = [this] {
      board_.judge_waiting();
      return board_.is_finished();
    };
    if (!pass_until(is_finished, 5min, 1s)) return broken("no-progress", {"jobs stay open on a healthy cluster"});
    for (share_member& one : members_) one.stop();
    if (!pass_until([this] { return std::ranges::all_of(members_, &share_member::has_ended); }, 3min, 500ms))
      broken("no-progress", {"a member does not stop"});
    board_.judge_end();
  }

  board_rules rules_{one_of({2, 3, 5}), chance(50), one_of({0ms, 200ms, 1000ms})};
  fake_cluster_options options_ = with_limits(rules_);
  program_cluster cluster_{options_};
  std::vector<topic_partition> partitions_ = create_partitions(cluster_, job_board::topic, one_of({1, 1, 2, 3}));
  job_board board_{cluster_, partitions_.size(), rules_};
  int slow_percent_ = one_of({0, 20, 50});
  // A failing job that is accepted prematurely would be lost, too.
  int failing_percent_ = planned_bug() == bug::premature ? 0 : one_of({0, 10, 30});
  bool is_calm_ = true;
  std::list<share_member> members_;
};

}  // namespace

void run_share_program() {
  share_program().run();
}

}  // namespace kafka::test
