// SPDX-License-Identifier: Apache-2.0
// Members of one share group that come and go, with jobs that are quick, slow, or fail.
#include <algorithm>
#include <list>

#include <kafka/admin.hpp>

#include "random/families.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"
#include "random/sharing/share_member.hpp"
#include "random/world/world.hpp"

namespace kafka::test {
namespace {

class share_program {
 public:
  void run() {
    note({rules_.attempts_max, " attempts, retries after ", rules_.retry_delay,
          rules_.has_dead_letters ? ", dead letters" : "", rules_.hides_limit ? ", a hidden limit" : "",
          ", an allowance of ", rules_.letter_allowance});
    configure_group("share.auto.offset.reset", "earliest");
    if (rules_.hides_limit) {
      cluster_.control(api_key::describe_configs,
                       [](fake_request& request) { return request.fail(broker_errc::group_authorization_failed); });
    }
    if (!rules_.has_dead_letters || chance(40)) board_.create_letter_topic();
    if (rules_.has_dead_letters && injects(bug::flooded)) flood();
    faults trouble(cluster_,
                   {{api_key::share_fetch, api_key::share_acknowledge, api_key::share_group_heartbeat, api_key::produce,
                     api_key::describe_configs},
                    partitions_,
                    {job_board::group}},
                   65);
    board_.set_calm(is_calm_ = trouble.is_calm());
    if (chance(50)) world::allow_stalls(std::chrono::nanoseconds(20ms).count());
    const std::ptrdiff_t members_max = between(1, 3);
    const int stop_percent = one_of({0, 10, 30});
    for (int steps = between(4, 14); steps > 0; --steps) {
      if (chance(50)) add_jobs();
      if (rules_.has_dead_letters && chance(10) && planned_bug() != bug::premature)
        meet_outage(up_to(20s), between(0, 20));
      if (members_.size() < 4 && std::ranges::count(members_, false, &share_member::has_ended) < members_max)
        add_member(false);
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
  static board_rules any_rules() {
    board_rules drawn{one_of({2, 3, 5}), chance(60), one_of({0ms, 200ms, 1000ms})};
    drawn.hides_limit = chance(30);
    if (has_default_settings) {
      drawn.retry_delay = consumer_config().share_retry_backoff;
    } else if (chance(60)) {
      drawn.letter_allowance = one_of({1, 3});
      drawn.backoff_max = 2s;
    }
    return drawn;
  }

  static fake_cluster_options with_limits(const board_rules& rules) {
    fake_cluster_options out = any_cluster();
    out.broker_configs["group.share.delivery.count.limit"] = std::to_string(rules.attempts_max);
    out.broker_configs["group.share.min.record.lock.duration.ms"] = "1000";
    out.broker_configs["group.share.record.lock.duration.ms"] = one_of({"6000", "15000"});
    return out;
  }

  void configure_group(const std::string& key, const std::string& value) {
    note({"the group gets ", key, "=", value});
    const config_resource group{config_resource::kind::group, job_board::group};
    (void)admin({.bootstrap_servers = cluster_.bootstrap_servers(), .connection = cluster_.connection()})
        .alter_configs({{group, {{key, value}}}});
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

  /// These many quick jobs arrive at its beginning.
  void meet_outage(millis time, int jobs) {
    board_.begin_outage(now() + time);
    if (jobs > 0) board_.add(any_in(partitions_).partition, std::vector<job_plan>(static_cast<std::size_t>(jobs)));
  }

  /// The injected bug.
  void flood() {
    board_.create_letter_topic();
    meet_outage(15s, 60);
    add_member(true, /*floods=*/true);
    pass(15s);
  }

  void add_member(bool is_steady, bool floods = false) {
    members_.emplace_back(static_cast<int>(members_.size()) + 1, cluster_, board_, rules_, is_calm_, is_steady, floods);
  }

  void finish() {
    add_member(true);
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

  board_rules rules_ = any_rules();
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
