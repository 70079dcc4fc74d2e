// SPDX-License-Identifier: Apache-2.0
// What load_test does after the load: it waits for the last records, and deletes what it has created.
#include <future>
#include <thread>
#include <utility>

#include "bench/program/load/load_test.hpp"

namespace kafka::bench {

void load_test::end_sending() {
  plan_.schedule.cut();
  generator_->follow_schedule();
  std::this_thread::sleep_until(steady_time_of(load_time() + pacing::tick));
  linger(load_.drain_seconds, [&] { return recorder_->waiting() <= 0; });
  plan_.schedule.abandon();
  producers_closed_ = true;
  generator_->close_producers();
  if (team_) team_->announce(team::step::sent);
}

void load_test::end_reading() {
  const bool all_sent = !team_ || linger(silence_seconds(), [&] { return team_->all_have(team::step::sent); });
  // With acks=all, the end of a log is after every acknowledged record that it still has. Otherwise it may yet move.
  const bool ends_are_final = all_sent && plan_.clients.producer.acks == acks::all;
  std::future<end_offsets> asked;
  std::optional<end_offsets> ends;
  std::int64_t next_question = 0;
  const auto has_read_all = [&] {
    if (load_.groups == 0 || (!team_ && recorder_->backlog() <= 0 && recorder_->counts().failed == 0)) return true;
    if (!asked.valid() && load_time() >= next_question && !(ends && ends_are_final))
      asked = std::async(std::launch::async, [this] { return topics_.ends(plan_.topics); });
    bool is_settled = ends && ends_are_final;
    if (asked.valid() && asked.wait_for(std::chrono::seconds(0)) == std::future_status::ready) {
      next_question = in_seconds(1);
      try {
        is_settled = std::exchange(ends, asked.get()) == ends || ends_are_final;
      } catch (const error&) {  // without the ends, what is missing counts as unread
      }
    }
    return is_settled && generator_->members_have_reached(*ends, ends_are_final);
  };
  linger(load_.drain_seconds, has_read_all);
  topics_.stop_asking();
  if (team_) {
    // A member that left would make the others read its partitions again.
    team_->announce(team::step::read);
    linger(silence_seconds(), [&] { return !all_sent || team_->all_have(team::step::read); });
  }
  members_closed_ = true;
  generator_->close_members(must_end() ? std::chrono::milliseconds(1500) : std::chrono::seconds(10));
}

std::vector<std::string> load_test::clean_up() {
  if (is_in_team_ && !members_closed_ && !stop_announced_)
    team_->stop(stop_.stop_requested() ? team::interrupted : team::failed, "");
  stop_announced_ = true;
  topics_.stop_asking();
  disks_.reset();
  recorder_.reset();
  if (generator_ && !members_closed_) generator_->close_members(std::chrono::milliseconds(1500));
  generator_.reset();
  if (is_in_team_) {
    team_->announce(team::step::left);
    team_->flush(std::chrono::seconds(10));
    const auto others_have_left = [&] {
      team_->listen();
      return team_->announced(team::step::left).size() + (misses_process_ ? 1 : 0) >=
             team_->announced(team::step::joined).size();
    };
    for (const std::int64_t deadline = in_seconds(20);
         load_.index == 0 && !others_have_left() && load_time() < deadline;)
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  team_.reset();
  if (topics_.has_created())
    listener_.on_notice(load_.keep_topics ? "deleting the groups of the run"
                                          : "deleting the topics and groups of the run");
  return topics_.remove();
}

}  // namespace kafka::bench
