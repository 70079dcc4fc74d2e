// SPDX-License-Identifier: Apache-2.0
#include "random/sharing/job_board.hpp"

#include <algorithm>
#include <set>

#include "random/frame/faults.hpp"

namespace kafka::test {
namespace {

/// A member hears of its partitions with a heartbeat, every five seconds.
constexpr millis waiting_time_max = 9s;
/// How long a fetch may still wait at a broker, and acquire jobs, after it has failed for the client.
constexpr millis fetch_wait_max = 1s;

}  // namespace

void job_board::add(std::int32_t partition, const std::vector<job_plan>& plans) {
  const std::lock_guard lock(mutex_);
  std::vector<fake_record> batch;
  std::int64_t offset = cluster_.end_offset(topic, partition);
  for (const job_plan& plan : plans) {
    note({"job ", jobs_.size(), " at ", partition, "/", offset, " takes ", plan.duration, ", fails ", plan.failures,
          " times", plan.is_rejected ? ", is rejected" : ""});
    batch.push_back({.value = std::to_string(jobs_.size())});
    jobs_.push_back({.plan = plan, .partition = partition, .offset = offset++, .added = now()});
  }
  cluster_.append(topic, partition, batch);
}

void job_board::create_letter_topic() {
  const std::lock_guard lock(mutex_);
  if (!has_letter_topic_) has_letter_topic_ = !create_partitions(cluster_, letter_topic, 1).empty();
}

void job_board::begin_outage(millis end) {
  const std::lock_guard lock(mutex_);
  note({"all jobs fail until ", end});
  outage_end_ = end;
}

void job_board::starts(int member, int threads) {
  const std::lock_guard lock(mutex_);
  workers_[member] = {.threads = threads, .free_since = now()};
}

void job_board::stops(int member) {
  const std::lock_guard lock(mutex_);
  note({"worker ", member, " is stopped"});
  workers_[member].stopped = std::min(now(), workers_[member].stopped);
}

void job_board::shown(const acquired_record& record) {
  const std::lock_guard lock(mutex_);
  job& one = jobs_.at(static_cast<std::size_t>(number_in(record.value())));
  one.attempt = std::max(one.attempt, record.attempt());
  one.seen = now();
}

millis job_board::begin(int member, const acquired_record& record) {
  shown(record);
  const int number = number_in(record.value());
  const std::lock_guard lock(mutex_);
  job& one = jobs_.at(static_cast<std::size_t>(number));
  worker& by = workers_[member];
  note({"worker ", member, " begins attempt ", record.attempt(), " of job ", number});
  if (is_calm_ && (one.is_done || one.is_in_work))
    broken("repeated-job", {"job ", number, one.is_done ? " is done already" : " is in work already"});
  if (const worker& before = workers_[one.member]; is_calm_ && one.calls > 0 && !one.is_done && before.threads > 0 &&
                                                   before.stopped == never &&
                                                   now() - one.ended < rules_.retry_delay / 2)
    broken("hasty-retry", {"job ", number, " is retried after ", now() - one.ended});
  one.is_in_work = true;
  if (++by.busy == by.threads) by.free_since = never;
  if (by.threads > 0 && by.busy > by.threads) broken("too-many-handlers", {"member ", member, " has ", by.busy});
  return one.plan.duration;
}

job_result job_board::end(int member, const acquired_record& record, bool is_cancelled) {
  const std::lock_guard lock(mutex_);
  job& one = jobs_.at(static_cast<std::size_t>(number_in(record.value())));
  worker& by = workers_[member];
  if (is_cancelled || now() < outage_end_) one.plan.failures = std::max(one.plan.failures, one.calls + 1);
  const bool fails = one.calls++ < one.plan.failures;
  if (by.busy-- == by.threads) by.free_since = now();
  one.is_in_work = false;
  one.ended = now();
  one.member = member;
  if (fails) {
    one.is_given_up |= record.attempt() >= rules_.attempts_max;
    return job_result::failed;
  }
  (one.plan.is_rejected ? one.is_given_up : one.is_done) = true;
  return one.plan.is_rejected ? job_result::rejected : job_result::done;
}

void job_board::decided(const decided_range& range) {
  const std::lock_guard lock(mutex_);
  for (int number = 0; const job& one : jobs_) {
    const bool is_named = one.partition == range.partition.partition && one.offset >= range.first_offset &&
                          one.offset <= range.last_offset;
    if (is_named && range.decision == decision::accept && !one.is_done)
      broken("false-decision", {"job ", number, " is accepted, but not done"});
    if (is_named && range.decision == decision::reject && one.plan.failures == 0 && !one.plan.is_rejected)
      broken("false-decision", {"job ", number, " is rejected, but has never failed"});
    ++number;
  }
}

void job_board::logged(std::string_view text) {
  if (text.find(", which may be the last") == std::string_view::npos) return;
  const auto number_after = [&text](std::string_view words) {
    text.remove_prefix(text.find(words) + words.size());
    return number_in(text);
  };
  const bool is_range = text.find(" offsets ") != std::string_view::npos;
  const int first = number_after(is_range ? " offsets " : " offset ");
  const int last = is_range ? number_after(" to ") : first;
  const int partition = number_after(joined({" of ", topic, "-"}));
  const std::lock_guard lock(mutex_);
  for (job& one : jobs_) one.is_reported |= one.partition == partition && one.offset >= first && one.offset <= last;
}

void job_board::fetch_failed() {
  const std::lock_guard lock(mutex_);
  note({"a ShareFetch gets no response"});
  last_failed_fetch_ = now();
}

void job_board::judge_waiting() {
  const std::lock_guard lock(mutex_);
  const millis long_ago = now() - waiting_time_max;
  const auto idle = std::ranges::find_if(workers_, [&](const auto& one) {
    return one.second.threads > 0 && one.second.stopped == never && one.second.free_since < long_ago;
  });
  // With several partitions, the idle member may not be assigned to the job's.
  if (!is_calm_ || idle == workers_.end() || partitions_ > 1) return;
  const fake_share_state state = cluster_.share_state(group, topic, 0);
  // A member passes a job on only if two deliveries remain.
  const auto may_be_kept = [&](const job& one) {
    const auto index = static_cast<std::size_t>(one.offset - state.start_offset);
    return index < state.records.size() && state.records[index].now == fake_share_state::status::acquired &&
           state.records[index].attempts + 2 > std::max(lowest_limit(), std::min(3, rules_.attempts_max));
  };
  // A member that ends may release a kept job on its last attempt. It then waits for nobody; judge_lost() checks it.
  const auto is_archived = [&](const job& one) {
    const auto index = static_cast<std::size_t>(one.offset - state.start_offset);
    return one.offset < state.start_offset ||
           (index < state.records.size() && state.records[index].now == fake_share_state::status::archived);
  };
  const auto waiting = std::ranges::find_if(jobs_, [&](const job& one) {
    return one.attempt == 0 && one.added < long_ago && !may_be_kept(one) && !is_archived(one);
  });
  if (waiting == jobs_.end()) return;
  broken("hoarded-job", {"job ", waiting - jobs_.begin(), " has waited for ", now() - waiting->added, ", and member ",
                         idle->first, " has had a free thread for ", now() - idle->second.free_since});
}

bool job_board::is_past_redelivery(const acquired_record& record) const {
  const fake_share_state state = cluster_.share_state(group, topic, record.partition());
  if (record.offset() < state.start_offset) return true;
  const auto index = static_cast<std::size_t>(record.offset() - state.start_offset);
  return index < state.records.size() && state.records[index].attempts >= rules_.attempts_max;
}

bool job_board::is_finished() {
  const std::lock_guard lock(mutex_);
  std::map<std::int32_t, std::int64_t> ends;
  for (const job& one : jobs_) ends[one.partition] = one.offset + 1;
  return std::ranges::all_of(ends, [this](const auto& end) {
    return cluster_.share_state(group, topic, end.first).start_offset >= end.second;
  });
}

void job_board::judge_end() {
  std::set<int> letters;
  std::set<int> accused;
  for (const fake_record& letter : cluster_.records(letter_topic, 0)) {
    letters.insert(number_in(*letter.value));
    // The end of a loop or member saves any waiting job whose delivery may be the last.
    const std::map<std::string, std::optional<std::string>> headers(letter.headers.begin(), letter.headers.end());
    if (!headers.at("__dlq.errors.message")->starts_with("the consumer left") ||
        number_in(*headers.at("__dlq.errors.delivery.count")) < lowest_limit())
      accused.insert(number_in(*letter.value));
    bound_.on_letter(*headers.at("__dlq.errors.message"), letter.timestamp);
  }
  bound_.judge();
  const std::lock_guard lock(mutex_);
  for (int number = 0; const job& one : jobs_) {
    if (accused.contains(number) && one.plan.failures == 0 && !one.plan.is_rejected)
      broken("false-letter", {"job ", number, " has never failed"});
    if (!one.is_done && !letters.contains(number)) judge_lost(number, one);
    ++number;
  }
}

void job_board::judge_lost(int number, const job& lost) const {
  if (lost.is_reported) return note({"job ", number, " is lost, as a member has reported"});
  // The application has rejected the job itself, or has received its last delivery.
  if (!rules_.has_dead_letters && (lost.is_given_up || lost.attempt >= rules_.attempts_max)) return;
  // The last delivery may have been in a response that never arrived. No client can name the jobs of that.
  if (!is_calm_ && last_failed_fetch_ >= std::max(lost.added, lost.seen) - fetch_wait_max)
    return note({"job ", number, " is lost after a failed ShareFetch"});
  if (!lost.is_given_up)
    return broken("lost-job", {"job ", number, " is finished after attempt ", lost.attempt, " of ", rules_.attempts_max,
                               ", and no member has reported it"});
  broken(lost.plan.is_rejected ? "rejected-without-letter" : "lost-letter",
         {"job ", number, " was given up at ", lost.ended, ", and there is no letter"});
}

}  // namespace kafka::test
