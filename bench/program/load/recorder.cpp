// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/recorder.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

namespace kafka::bench {
namespace {

/// Not a multiple of usual linger times, whose rhythm would distort the samples.
constexpr std::int64_t sample_time = 17'300'000;
constexpr std::size_t queue_samples_max = 2048;

std::int64_t minus(std::uint64_t left, std::uint64_t right) {
  return static_cast<std::int64_t>(left - right);
}

}  // namespace

recorder::recorder(const plan& shared, generator& source, run_result& into,
                   std::function<void(const progress&)> on_interval)
    : shared_(shared), source_(source), result_(into), on_interval_(std::move(on_interval)) {}

void recorder::add_phase(phase_kind kind, const pacing& times) {
  if (result_.phases.empty()) {
    start_ = last_progress_ = times.start;
    result_.started_ms = start_ / 1'000'000;
  }
  result_.phases.push_back({.kind = kind, .start = seconds_between(start_, times.start), .rate = times.rate});
  result_.phases.back().add_counts(std::exchange(ahead_, {}));
}

std::uint64_t recorder::scheduled_by(std::int64_t time) const {
  // Record n of a phase belongs to producer n modulo their number. A search changes that number only if it is a
  // multiple of the processes, so their shares stay the same.
  const workload& load = shared_.load;
  const std::uint64_t producers = shared_.topics.size() * load.producers;
  std::uint64_t own = 0;
  for (const pacing& each : shared_.schedule.phases()) {
    const std::uint64_t all = each.due_by(time);
    own += all / producers * load.own_producers() + load.own_share(all % producers);
  }
  return own;
}

std::int64_t recorder::backlog() const noexcept {
  return minus(counts_.acknowledged * shared_.load.groups, counts_.read);
}

std::int64_t recorder::sample() {
  const totals before = std::exchange(counts_, source_.glance());
  const std::int64_t now = load_time();
  std::int64_t next = now + sample_time;
  if (result_.phases.empty()) return next;
  if (counts_.acknowledged != before.acknowledged || counts_.read != before.read) last_delivery_ = now;
  waiting_ = minus(scheduled_by(now) + counts_.due_flat_out, counts_.acknowledged + counts_.failed + counts_.unsent);

  for (const std::vector<pacing> phases = shared_.schedule.phases(); phase_ < phases.size(); ++phase_) {
    const pacing& times = phases[phase_];
    if (!in_phase_ && now >= times.start) {
      collect();
      usage_at_start_ = usage_;
      cpu_ = cpu_meter();
      in_phase_ = true;
    }
    if (now < times.end) {
      next = std::min(next, in_phase_ ? times.end : times.start);
      break;
    }
    end_phase(times);
  }
  watch_queues(now, counts_.acknowledged != before.acknowledged);

  const std::int64_t length = nanoseconds_of(shared_.load.interval_seconds);
  const auto interval_end = [&] { return start_ + static_cast<std::int64_t>(intervals_ + 1) * length; };
  // After this process was suspended, the figures go into the last interval that has ended.
  while (now >= interval_end()) end_interval(interval_end(), now < interval_end() + length);
  return std::min(next, interval_end());
}

void recorder::watch_queues(std::int64_t now, bool progressed) {
  if (progressed || waiting_ <= 0) last_progress_ = now;
  phase& current = result_.phases[shared_.schedule.current().index];
  if (const double stall = seconds_between(last_progress_, now); stall > current.stall_seconds) {
    current.stall_seconds = stall;
    current.stall_start = seconds_between(start_, std::max(last_progress_, start_));
  }
  if (!in_phase_ || (!queues_.empty() && now < queues_.back().time + queue_spacing_)) return;
  queues_.push_back({now, static_cast<double>(waiting_), static_cast<double>(backlog())});
  if (queues_.size() < queue_samples_max) return;
  for (std::size_t index = 0; index < queue_samples_max / 2; ++index) queues_[index] = queues_[2 * index + 1];
  queues_.resize(queue_samples_max / 2);
  queue_spacing_ = (now - queues_.front().time) / static_cast<std::int64_t>(queues_.size());
}

void recorder::end_phase(const pacing& times) {
  collect();
  phase& ended = result_.phases[phase_];
  ended.seconds = seconds_between(times.start, times.end);
  ended.due += scheduled_by(times.end - 1) - scheduled_by(times.start - 1);

  // A tenth without a sample gets the next one.
  queues_.push_back({times.end - 1, static_cast<double>(waiting_), static_cast<double>(backlog())});
  const auto tenths = static_cast<std::int64_t>(ended.waiting.size());
  auto from = queues_.begin();
  for (std::size_t tenth = 0; tenth < ended.waiting.size(); ++tenth) {
    const std::int64_t end = times.start + (times.end - times.start) / tenths * static_cast<std::int64_t>(tenth + 1);
    const auto to = std::find_if(from, queues_.end() - 1, [end](const queue_sample& each) { return each.time >= end; });
    const auto last = std::max(to, from + 1);
    for (auto each = from; each != last; ++each) {
      ended.waiting[tenth] += each->waiting / static_cast<double>(last - from);
      ended.backlog[tenth] += each->backlog / static_cast<double>(last - from);
    }
    from = to;
  }

  for (std::size_t thread = 0; thread < usage_.size(); ++thread) {
    const thread_usage& before = usage_at_start_[thread];
    const double seconds = std::max(seconds_between(before.time, usage_[thread].time), 0.01);
    const double cpu = usage_[thread].cpu_seconds - before.cpu_seconds;
    ended.cpu_seconds += cpu;
    ended.busiest_thread = std::max(ended.busiest_thread, cpu / seconds);
    ended.blocked += (usage_[thread].blocked_seconds - before.blocked_seconds) / seconds /
                     static_cast<double>(shared_.load.own_share(shared_.load.topic_count() * times.producers));
  }
  cpu_.complete(ended, shared_.load);
  queues_.clear();
  queue_spacing_ = 0;
  in_phase_ = false;
}

void recorder::collect() {
  collected_ = {};
  usage_.clear();
  for (const tally& seen : source_.take()) {
    add(seen);
    collected_ += seen.totals;
    usage_.push_back({seen.time, seen.cpu_seconds, seen.blocked_seconds});
  }
}

void recorder::add(const tally& seen) {
  for (const auto& [index, figures] : seen.phases) {
    if (index > result_.phases.size()) continue;
    (index < result_.phases.size() ? result_.phases[index] : ahead_).add_counts(figures);
    latest_.until_acknowledged.merge(figures.until_acknowledged);
    latest_.until_read.merge(figures.until_read);
  }
  result_.records.add(seen.records);
  result_.read_too_early += seen.read_too_early;
  result_.add_errors(seen.errors);
  if (!fatal_) fatal_ = seen.fatal;
}

void recorder::end_interval(std::int64_t end, bool has_figures) {
  const std::int64_t length = nanoseconds_of(shared_.load.interval_seconds);
  const std::int64_t begin = start_ + static_cast<std::int64_t>(intervals_) * length;
  if (has_figures) collect();
  const totals& now = has_figures ? collected_ : reported_;
  const std::uint64_t due = scheduled_by(end - 1) + now.due_flat_out;
  progress line{.time = seconds_between(start_, end), .figures = has_figures ? std::exchange(latest_, {}) : interval{}};
  interval& figures = line.figures;
  figures.seconds = seconds_between(begin, end);
  figures.due = due - std::exchange(due_reported_, due);
  figures.acknowledged = now.acknowledged - reported_.acknowledged;
  figures.failed = now.failed - reported_.failed;
  figures.unsent = now.unsent - reported_.unsent;
  figures.read = now.read - reported_.read;
  line.waiting = std::max<std::int64_t>(minus(due, now.acknowledged + now.failed + now.unsent), 0);
  line.backlog = std::max<std::int64_t>(minus(now.acknowledged * shared_.load.groups, now.read + now.skipped), 0);
  reported_ = now;

  const std::vector<pacing> phases = shared_.schedule.phases();
  for (std::size_t index = 0; index < phases.size(); ++index) {
    const std::int64_t middle = begin + (end - begin) / 2;
    if (phases[index].start <= middle && middle < phases[index].end) line.kind = result_.phases[index].kind;
  }
  if (has_figures && on_interval_) on_interval_(line);

  const auto slot = [&] {
    return intervals_ /
           static_cast<std::uint64_t>(std::llround(result_.interval_seconds * 1e9 / static_cast<double>(length)));
  };
  if (slot() == run_result::intervals_max) result_.join_intervals();
  result_.timeline.resize(static_cast<std::size_t>(slot() + 1));
  figures.until_acknowledged = figures.until_acknowledged.coarse();
  figures.until_read = figures.until_read.coarse();
  result_.timeline.back().merge(figures);
  result_.timeline.back().seconds += figures.seconds;
  ++intervals_;
}

void recorder::finish() {
  if (result_.phases.empty()) return;
  sample();
  on_interval_ = nullptr;  // rates over the rest of an interval say little
  const std::int64_t begin =
      start_ + static_cast<std::int64_t>(intervals_) * nanoseconds_of(shared_.load.interval_seconds);
  end_interval(std::max(load_time(), begin + 1), true);
  while (!result_.phases.empty() && result_.phases.back().seconds == 0) result_.phases.pop_back();
  accounts& all = result_.records;
  all.due = due_reported_;
  all.acknowledged = reported_.acknowledged;
  all.failed = reported_.failed;
  all.unsent = reported_.unsent;
  all.read = reported_.read;
}

}  // namespace kafka::bench
