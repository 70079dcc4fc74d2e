// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/load_test.hpp"

#include <algorithm>
#include <future>
#include <random>
#include <thread>
#include <utility>

#include <kafka/partitioner.hpp>

#include "bench/program/load/rate_search.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/system/resources.hpp"
#include "bench/program/units.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

/// How long each step of ending may take after an interruption.
constexpr double interrupted_seconds = 1.5;
/// A search gives up a rate when this many seconds' worth of records wait.
constexpr double overload_seconds = 2;

std::int64_t in_seconds(double seconds) {
  return load_time() + nanoseconds_of(seconds);
}

std::uint32_t random_number() {
  return std::random_device()();
}

/// For how many seconds the settings let a record wait in a producer and on a broker.
double intended_wait(const client_settings& clients, const workload& load) {
  const bool fetches_wait = load.groups != 0 && clients.consumer.fetch_bytes_min > 1;
  return std::chrono::duration<double>(clients.producer.linger +
                                       clients.consumer.fetch_wait_max * (fetches_wait ? 1 : 0))
      .count();
}

std::int64_t checksum_of(const workload& load, const producer_config& config) {
  std::string text = std::to_string(load.rate) + " " + std::to_string(static_cast<int>(config.acks)) + " " +
                     std::to_string(config.linger.count()) + " " + std::string(to_string(config.compression));
  // The path of a payload file may differ between machines.
  for (const auto& [name, value] : describe(load)) text += name == "payload" ? "" : name + "=" + value + "\n";
  return crc32_partition(text, INT32_MAX);
}

/// Rejects settings that do not fit together, which only the constructors of clients check.
const client_settings& checked(const client_settings& clients, const workload& load) {
  if (const double least = 10 * intended_wait(clients, load);
      load.pace == pace::search && std::min(load.step_seconds, load.seconds) < least) {
    throw cli::usage_error(
        "with this linger.ms and fetch.max.wait.ms, a search needs --step and --duration of at least " +
        time_text(least));
  }
  const producer sending(clients.producer);
  consumer_config config = clients.consumer;
  config.group_id = "kafka-bench";  // never joined
  if (load.groups != 0) const consumer reading(std::move(config));
  return clients;
}

}  // namespace

payload make_payload(const workload& load) {
  const auto size = static_cast<std::size_t>(load.size);
  if (load.zero_share) return payload::with_zeros(*load.zero_share, size, static_cast<std::size_t>(load.pool_size));
  try {
    return {load.payload, size, UINT64_MAX};
  } catch (const std::runtime_error& failure) {
    throw cli::usage_error(std::string("payload: ") + failure.what());
  }
}

load_test::load_test(const workload& load, const client_settings& clients, load_listener listener, std::stop_token stop)
    : load_((check(load), load)),
      listener_(std::move(listener)),
      stop_(std::move(stop)),
      values_(make_payload(load)),
      plan_{load, checked(clients, load), values_},
      result_{.title = load.title,
              .program = "kafka-bench " KAFKA_CLI_VERSION,
              .processes = static_cast<std::uint32_t>(load.processes),
              .indexes = {static_cast<std::uint32_t>(load.index)},
              .settings = describe(load),
              .record_bytes = load.size,
              .groups = static_cast<std::uint32_t>(load.groups),
              .limits = load.limits,
              .rate_min = load.rate_min,
              .searched = load.pace == pace::search,
              .interval_seconds = seconds_between(0, nanoseconds_of(load.interval_seconds))},
      topics_(load, clients, stop_) {}

// --- waiting

void load_test::pass_time(std::int64_t deadline) {
  std::this_thread::sleep_until(steady_time_of(std::min(next_sample_, deadline)));
  next_sample_ = recorder_ ? recorder_->sample() : in_seconds(0.02);
  if (team_) team_->listen();
  if (recorder_ && recorder_->fatal() && result_.failure.empty()) result_.failure = recorder_->fatal().what();
  if (stop_.stop_requested() && !std::exchange(result_.interrupted, true))
    listener_.on_notice("ending the run; another Ctrl-C exits at once, without results");
  if (is_in_team_ && !must_end() && !team_->announced(team::step::stopped).empty()) {
    const auto [index, failed] = *team_->announced(team::step::stopped).begin();
    result_.interrupted = failed == 0;
    if (failed != 0) result_.failure = "process " + std::to_string(index) + " has failed";
    stop_announced_ = true;
  }
  if (is_in_team_ && must_end() && !std::exchange(stop_announced_, true))
    team_->announce(team::step::stopped, result_.interrupted ? 0 : 1);
}

bool load_test::wait_until(std::int64_t deadline, const std::function<bool()>& done) {
  for (bool is_last = false; !is_last && !must_end();) {
    is_last = std::max(next_sample_, load_time()) >= deadline;
    pass_time(deadline);
    if (done && done()) return true;
  }
  return false;
}

bool load_test::linger(double seconds, const std::function<bool()>& done) {
  std::int64_t deadline = in_seconds(seconds);
  do {
    pass_time(deadline);
    if (done()) return true;
    if (must_end()) deadline = std::min(deadline, in_seconds(interrupted_seconds));
  } while (load_time() < deadline);
  return false;
}

void load_test::set_up(const std::function<std::string()>& missing) {
  const std::int64_t deadline = in_seconds(load_.setup_seconds);
  for (std::int64_t next_notice = in_seconds(10);; wait_until(in_seconds(0.1))) {
    if (recorder_) recorder_->collect();
    if (result_.interrupted || stop_.stop_requested())
      throw error(client_errc::cancelled, "interrupted before the load started");
    if (must_end()) throw std::runtime_error(result_.failure);
    const std::string what = missing();
    if (what.empty()) return;
    if (load_time() >= deadline) {
      throw error(client_errc::timed_out,
                  "after " + time_text(load_.setup_seconds) + " (--setup-timeout), " + what +
                      (result_.errors.empty() ? "" : "; " + result_.errors.begin()->second.first));
    }
    if (load_time() < next_notice) continue;
    listener_.on_notice("waiting: " + what);
    next_notice = in_seconds(10);
  }
}

// --- before the load

void load_test::meet() {
  const std::string topic = "kafka-bench-" + load_.run_name;
  if (load_.index == 0) {
    listener_.on_names(topic);
    topics_.create_meeting_topic(topic);
  }
  set_up([&] { return topics_.exists(topic) ? "" : "process 0 has not created the topic " + topic; });
  team_.emplace(load_, plan_.clients, topic);
  // Until process 0 has written to it, the topic may be somebody else's.
  set_up([&] {
    return load_.index == 0 || team_->announced(team::step::joined).contains(0)
               ? ""
               : "process 0 has not joined the run in " + topic;
  });
  const std::int64_t own = random_number();
  team_->announce(team::step::joined, own);
  set_up([&] {
    return team_->announced(team::step::joined).contains(load_.index) ? "" : "nothing was read from " + topic;
  });
  if (team_->announced(team::step::joined).at(load_.index) != own) {
    throw cli::usage_error("the run " + load_.run_name + " already has, or had, a process " +
                           std::to_string(load_.index) + ": check --index, or choose another --run-name");
  }
  is_in_team_ = true;
  const std::int64_t own_checksum = checksum_of(load_, plan_.clients.producer);
  team_->announce(team::step::agreed, own_checksum);
  set_up([&]() -> std::string {
    for (const auto& [index, checksum] : team_->announced(team::step::agreed)) {
      if (checksum != own_checksum)
        throw cli::usage_error("process " + std::to_string(index) + " has another workload: compare their --dry-run");
    }
    return team_->all_have(team::step::agreed) ? "" : team_->missing(team::step::agreed) + " has not joined the run";
  });
}

void load_test::prepare() {
  if (load_.processes > 1) meet();
  if (load_.index == 0) {
    plan_.tag = random_number();
  } else {
    set_up([&] { return team_->announced(team::step::created).empty() ? "process 0 has not created the topics" : ""; });
    plan_.tag = static_cast<std::uint32_t>(team_->announced(team::step::created).begin()->second);
  }
  plan_.topics = topics_.names(plan_.tag);
  result_.id = topics_.prefix(plan_.tag);
  if (load_.index == 0) {
    if (!team_) listener_.on_names(result_.id);
    listener_.on_notice("preparing " + result_.id);
    topics_.create(plan_.topics);
    set_up([&] { return topics_.unusable_topic(plan_.topics); });
    if (team_) team_->announce(team::step::created, plan_.tag);
  }
  generator_.emplace(plan_);
  recorder_.emplace(plan_, *generator_, result_, listener_.on_interval);
  set_up([&] {
    const std::string group = topics_.unsettled_group(plan_.topics);
    return !group.empty() || generator_->members_are_ready() ? group : "a member does not know its offsets yet";
  });
  // A new cluster has no coordinator at first. That is no finding about the load.
  recorder_->collect();
  result_.errors.clear();

  result_.settings.emplace_back("threads", count_text(generator_->threads()));
  result_.settings.emplace_back("brokers", count_text(topics_.brokers()));
  for (auto& each : describe(plan_.clients, load_)) result_.settings.push_back(std::move(each));
}

// --- the load

run_result load_test::run() {
  prepare();
  request_precise_timers();
  std::int64_t start = in_seconds(0.01);
  if (team_) {
    team_->announce(team::step::ready, load_time());
    set_up(
        [&] { return team_->all_have(team::step::ready) ? "" : team_->missing(team::step::ready) + " is not ready"; });
    start = 0;
    for (const auto& [index, time] : team_->announced(team::step::ready)) start = std::max(start, time);
    if (const double apart = std::abs(seconds_between(load_time(), start)); apart > 10)
      throw std::runtime_error("the clocks of the processes differ by about " + time_text(apart));
    start += nanoseconds_of(1);
  }
  load_.pace == pace::search ? run_search() : run_fixed(start);
  end_sending();
  end_reading();

  recorder_->finish();
  if (team_ && !team_->all_have(team::step::sent) && !must_end())
    result_.failure = team_->missing(team::step::sent) + " did not report that it had finished" +
                      (team_->announced(team::step::sent).contains(0)
                           ? ""
                           : ", so topics and groups that begin with kafka-bench-" + load_.run_name + " may be left");
  recorder_.reset();
  result_.peak_memory_bytes = static_cast<std::uint64_t>(peak_rss_kib()) * 1024;
  result_.ledger = generator_->make_ledger();
  if (result_.is_complete()) std::exchange(result_.ledger, {}).settle(result_.groups, result_.records);
  return result_;
}

void load_test::start_phase(phase_kind kind, std::int64_t start, std::optional<double> seconds, double rate) {
  const pacing times{.start = start, .end = seconds ? start + nanoseconds_of(*seconds) : pacing::open, .rate = rate};
  recorder_->add_phase(kind, times);
  plan_.schedule.add(times);
  generator_->follow_schedule();
  next_sample_ = std::min(next_sample_, start);
}

void load_test::run_fixed(std::int64_t start) {
  const double rate = load_.pace == pace::fixed ? load_.rate : 0;
  if (nanoseconds_of(load_.warm_up_seconds) != 0) start_phase(phase_kind::warm_up, start, load_.warm_up_seconds, rate);
  start += nanoseconds_of(load_.warm_up_seconds);
  if (load_.backlog_bytes != 0) start = run_backlog(start, rate);
  if (must_end()) return;
  start_phase(phase_kind::measure, start, load_.seconds, rate);
  wait_until(start + nanoseconds_of(load_.seconds));
}

/// Returns the time at which the consumers have caught up.
std::int64_t load_test::run_backlog(std::int64_t start, double rate) {
  // Waits until `distance` is 0 or less, for as long as it keeps reaching new lows.
  const auto approach = [this, rate](const char* otherwise, const std::function<double()>& distance) {
    const double patience = std::max(load_.drain_seconds * 2, rate > 0 ? 2 / rate : 0);
    for (double lowest = distance(); lowest > 0; lowest = distance()) {
      if (wait_until(in_seconds(patience), [&] { return distance() < lowest; })) continue;
      if (!must_end()) result_.failure = otherwise + (" for " + time_text(patience));
      break;
    }
    return plan_.schedule.cut();
  };
  const double wanted = static_cast<double>(load_.backlog_bytes) / static_cast<double>(load_.size);
  const auto backlog = [this] { return static_cast<double>(recorder_->backlog()); };

  start_phase(phase_kind::backlog, start, std::nullopt, rate);
  wait_until(start);
  generator_->pause_members(true);
  start = approach("the backlog did not grow", [&] { return wanted - backlog(); });
  if (!must_end()) start_phase(phase_kind::catch_up, start, std::nullopt, rate);
  wait_until(start);
  generator_->pause_members(false);
  if (must_end()) return start;
  // Some records are always on their way. Those that retention has deleted are never read, but they are no backlog.
  const double in_transit = std::min(std::max(1000.0, rate * static_cast<double>(load_.groups) * 0.1), wanted / 10);
  const double level = std::max(in_transit, wanted * (1 - load_.backlog_drain_share));
  if (load_.backlog_drain_share == 0) return plan_.schedule.cut();
  return approach("the consumers did not reduce their backlog",
                  [&] { return backlog() - static_cast<double>(recorder_->counts().skipped) - level; });
}

void load_test::run_search() {
  rate_search search(round_rate(std::clamp(1e6 / static_cast<double>(load_.size), 1.0, 1000.0)));
  if (nanoseconds_of(load_.warm_up_seconds) != 0 &&
      !try_rate(phase_kind::warm_up, load_.warm_up_seconds, *search.next()))
    return;
  const auto follow = [this](auto& rates, phase_kind kind, double seconds) {
    while (rates.next() && try_rate(kind, seconds, *rates.next())) {
      const phase& tried = result_.phases.back();
      const double read = load_.groups == 0 ? acknowledged_rate(tried) : read_rate(tried) / result_.groups;
      rates.report(!tried.rejected, std::min(acknowledged_rate(tried), read));
    }
  };
  follow(search, phase_kind::search, load_.step_seconds);
  rate_confirmation confirmation(must_end() ? 0 : search.best());
  follow(confirmation, phase_kind::measure, load_.seconds);
}

bool load_test::try_rate(phase_kind kind, double seconds, double rate) {
  // What the previous rate took beyond a quota must not count against this one.
  for (const std::int64_t deadline = in_seconds(300); generator_->is_throttled() && load_time() < deadline;) {
    if (wait_until(in_seconds(0.1)); must_end()) return false;
  }
  const std::int64_t start = in_seconds(0.01);
  listener_.on_notice(std::string(to_string(kind)) + ": " + rate_text(result_, rate));
  start_phase(kind, start, seconds, rate);
  phase& tried = result_.phases.back();
  const std::int64_t lost_before = recorder_->backlog();
  const double overload = rate * (overload_seconds + intended_wait(plan_.clients, load_)) + 10;
  tried.given_up = wait_until(start + nanoseconds_of(seconds), [&] {
    const std::int64_t unread = (recorder_->backlog() - lost_before) / std::max<std::int64_t>(result_.groups, 1);
    return static_cast<double>(recorder_->waiting() + unread) > overload;
  });
  const std::int64_t end = plan_.schedule.cut();
  if (tried.given_up) plan_.schedule.abandon();
  generator_->follow_schedule();
  wait_until(end);

  // The next rate starts with empty queues, however long that takes, as long as records keep getting through.
  std::uint64_t through = 0;
  for (std::int64_t deadline = in_seconds(load_.drain_seconds); !must_end() && load_time() < deadline;) {
    recorder_->collect();
    if (recorder_->waiting() <= 0 && tried.until_read.count >= tried.until_acknowledged.count * load_.groups) break;
    const std::uint64_t before = std::exchange(through, tried.until_acknowledged.count + tried.until_read.count);
    if (through != before) deadline = in_seconds(load_.drain_seconds);
    wait_until(in_seconds(0.05));
  }
  if (recorder_->waiting() > 0 && !must_end())
    result_.failure = "no record was acknowledged for " + time_text(load_.drain_seconds) + " (--drain)";
  tried.rejected = must_end() || !is_acceptable(result_, tried);
  return !must_end();
}

// --- after the load

void load_test::end_sending() {
  plan_.schedule.cut();
  generator_->follow_schedule();
  std::this_thread::sleep_until(steady_time_of(load_time() + pacing::tick));
  linger(load_.drain_seconds, [&] { return recorder_->waiting() <= 0; });
  plan_.schedule.abandon();
  generator_->close_producers();
  if (team_) team_->announce(team::step::sent);
}

void load_test::end_reading() {
  const bool all_sent = !team_ || linger(load_.drain_seconds + 10, [&] { return team_->all_have(team::step::sent); });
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
    linger(load_.drain_seconds + 10, [&] { return !all_sent || team_->all_have(team::step::read); });
  }
  members_closed_ = true;
  generator_->close_members(must_end() ? std::chrono::milliseconds(1500) : std::chrono::seconds(10));
}

std::vector<std::string> load_test::clean_up() {
  if (is_in_team_ && !members_closed_ && !stop_announced_)
    team_->announce(team::step::stopped, stop_.stop_requested() ? 0 : 1);
  stop_announced_ = true;
  recorder_.reset();
  if (generator_ && !members_closed_) generator_->close_members(std::chrono::milliseconds(1500));
  generator_.reset();
  if (is_in_team_) {
    team_->announce(team::step::left);
    team_->flush(std::chrono::seconds(10));
    const auto others_have_left = [&] {
      team_->listen();
      return team_->announced(team::step::left).size() >= team_->announced(team::step::joined).size();
    };
    for (const std::int64_t deadline = in_seconds(20);
         load_.index == 0 && !others_have_left() && load_time() < deadline;)
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
  }
  team_.reset();
  if (topics_.has_created()) listener_.on_notice("deleting the topics and groups of the run");
  return topics_.remove();
}

}  // namespace kafka::bench
