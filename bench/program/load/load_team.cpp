// SPDX-License-Identifier: Apache-2.0
// How load_test keeps in step with the other processes of a run.
//
// A search has no leader. All processes exchange their figures in the same order and run the same rate_search on the
// sums, so each knows the next trial, and the answer so far if another one dies.
#include <algorithm>
#include <utility>

#include "bench/program/load/load_test.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {

void load_test::follow_team() {
  if (const auto& stopped = team_->first_stop(); stopped && !must_end()) {
    const std::int64_t cause = team_->announced(team::step::stopped).at(stopped->first);
    stop_announced_ = true;
    if (cause == team::interrupted) {
      result_.interrupted = true;
    } else if (cause == team::failed || stopped->second.empty()) {
      result_.failure = "process " + std::to_string(stopped->first) + " has failed";
    } else {
      result_.failure = stopped->second;
      result_.reached_disk_budget = cause == team::disk_budget_reached;
      misses_process_ = cause == team::process_missing;
    }
  }
  // For kafka-bench clean. Process 0 alone would be silent while it creates the topics.
  if (load_.index < 2 && !must_end()) team_->send_heartbeat();
  if (is_searching_ && !must_end()) {
    team_->keep_alive();
    if (const std::optional<std::uint64_t> silent = team_->silent_for(silence_seconds())) {
      const std::string topic = "kafka-bench-" + load_.run_name;
      misses_process_ = true;
      result_.failure =
          "process " + std::to_string(*silent) +
          (*silent == load_.index ? " was suspended, or could not use the topic " + topic + "," : " sent nothing") +
          " for " + time_text(silence_seconds()) +
          (*silent == 0 ? ", so topics and groups that begin with " + topic + " may be left" : "");
    }
  }
  if (!must_end() || std::exchange(stop_announced_, true)) return;
  if (result_.interrupted) return team_->stop(team::interrupted, "");
  if (result_.reached_disk_budget) return team_->stop(team::disk_budget_reached, result_.failure);
  if (misses_process_) return team_->stop(team::process_missing, result_.failure);
  team_->stop(team::failed, "");
}

client_counts load_test::agree_on_clients(client_counts own) {
  if (!team_ || load_.pace != pace::search) return own;
  const auto least = [this](team::step kind, std::uint32_t most, std::uint64_t first) {
    team_->announce(kind, most);
    set_up([&] { return team_->all_have(kind) ? "" : team_->missing(kind) + " is not ready"; });
    for (const auto& [index, count] : team_->announced(kind)) most = std::min(most, static_cast<std::uint32_t>(count));
    return std::max(most, static_cast<std::uint32_t>(first));
  };
  return {least(team::step::producers, own.producers, load_.producers),
          least(team::step::members, own.members, load_.members)};
}

std::vector<std::string> load_test::exchange(const std::string& own) {
  if (must_end()) return {};
  if (!team_) return {own};
  const std::string subject = std::to_string(++exchanges_);
  team_->share(subject, own);
  std::vector<std::string> all;
  // A process that still sends heartbeats may be waiting for its group.
  const double timeout = std::max(load_.setup_seconds, 2 * silence_seconds());
  if (!wait_until(in_seconds(timeout), [&] { return !(all = team_->take(subject)).empty(); }) && !must_end()) {
    misses_process_ = true;
    result_.failure = team_->missing(subject) + " fell behind by " + time_text(timeout) + " (--setup-timeout)";
  }
  return all;
}

std::vector<spread> load_test::combine(std::initializer_list<double> own) {
  const std::vector<std::string> all = exchange(figures_text(own));
  return all.empty() ? std::vector<spread>() : combine_figures(all, own.size());
}

std::int64_t load_test::agree_on_start(double seconds, double rate) {
  if (!team_) return in_seconds(0.01);
  // Far enough ahead for the others to hear of it.
  const auto all = combine({seconds_between(0, in_seconds(0.3)), seconds * rate});
  if (all.empty()) return load_time();
  if (all[1].most > all[1].least * (1 + 1e-9))
    result_.failure = "the processes chose different trials: run the same build of kafka-bench on all machines";
  // A start in the past would count as latency.
  return std::max(nanoseconds_of(all[0].most), in_seconds(0.01));
}

}  // namespace kafka::bench
