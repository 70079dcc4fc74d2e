// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <chrono>
#include <optional>
#include <stdexcept>
#include <utility>

#include <kafka/consumer.hpp>
#include <kafka/share_consumer.hpp>

#include "bench/program/single/interruption.hpp"
#include "bench/program/single/steady_link.hpp"
#include "bench/program/single/steady_roles.hpp"
#include "bench/program/single/steady_tally.hpp"
#include "bench/program/single/wall_clock.hpp"

namespace kafka::bench {
namespace {

class steady_member {
 public:
  steady_member(consumer_config config, const steady_load& load, const steady_context& context, producer_link* link)
      : load_(load),
        context_(context),
        link_(link),
        tally_(created_, link != nullptr, context.latencies),
        measured_{.role = "consumer", .latencies = &context.latencies},
        reader_(with_listener(std::move(config))),
        wakes_(context.stop, [this] { reader_.wakeup(); }) {}

  steady_report run() {
    reader_.subscribe({load_.topic});
    if (link_) start_at_end();
    // Without a warm-up, the records of the first poll count.
    if (load_.warm_up_seconds == 0) tally_.count_between(created_, std::numeric_limits<std::int64_t>::max());
    if (read_first_record()) {
      steady_progress progress("read", load_.seconds, link_ == nullptr);
      try {
        while (!measure(progress)) continue;
        link_ ? await_announced_records() : await_stored_records();
      } catch (const error& failure) {
        if (!is_interruption(failure, context_.stop)) measured_.error = failure.what();
      }
      progress.finish(tally_.counted());
    }
    measured_.records = tally_.counted();
    measured_.skipped = tally_.skipped();
    measured_.oldest_skipped_ms = static_cast<double>(tally_.oldest_skipped()) / 1e6;
    measured_.interrupted = stopped();
    if (const auto sent = link_ ? link_->totals() : std::nullopt)
      measured_.missing = sent->due - std::min(sent->due, measured_.records);
    return measured_;
  }

  /// After a failure or a signal, the brokers may not respond, and the exit code says enough.
  void close() {
    if (stopped() || !measured_.error.empty()) {
      (void)reader_.close(grace_time);
    } else if (const error failure = reader_.close()) {
      throw failure;
    }
  }

 private:
  /// How often the member looks for something that does not end a poll. It never does so while it measures.
  static constexpr std::int64_t check_interval = 10'000'000;
  /// A producer in another program is taken to have no more late records if none arrives for twice this time.
  static constexpr std::int64_t quiet_time = 500'000'000;

  consumer_config with_listener(consumer_config config) {
    config.on_rebalance.on_assigned = [this](const std::vector<topic_partition>& partitions) {
      if (!partitions.empty() && !std::exchange(is_assigned_, true)) context_.notify("assigned");
    };
    return config;
  }

  [[nodiscard]] bool stopped() const { return context_.stop.stop_requested(); }
  [[nodiscard]] std::int64_t after_timeout() const { return now_ + ns_of(load_.timeout_seconds); }

  /// Polls once. Returns the number of records.
  std::size_t read(std::int64_t until) {
    const records found = reader_.poll(ms_of(std::max<std::int64_t>(until - now_, 0)));
    now_ = wall_ns();
    for (const record_view& record : found)
      tally_.note(record.partition(), record.offset(), record.value().view(), now_);
    return found.size();
  }

  /// Calls run until that time, or until the first record of this benchmark run. Returns the number of records.
  std::size_t read_in_loop(std::int64_t until, steady_progress& progress) {
    timed_stop end(context_.stop, ms_of(until - now_));
    const bool is_idle = tally_.arrived() == 0;
    std::size_t count = 0;
    const auto handle = [&](const record_view& record) {
      ++count;
      tally_.note(record.partition(), record.offset(), record.value().view(), wall_ns());
      progress.update(tally_.counted());
      if (is_idle && tally_.arrived() != 0) end.request();
    };
    reader_.run(handle, end.token());
    now_ = wall_ns();
    return count;
  }

  /// The producer starts after this, so that its records do not queue behind those of earlier runs.
  void start_at_end() {
    const std::int64_t end = after_timeout();
    const auto wait_for = [&](const auto& condition) {
      while (!stopped() && !condition()) {
        if (now_ >= end)
          throw std::runtime_error("the consumer got no partition of " + load_.topic + " within --timeout");
        read(now_ + check_interval);
      }
    };
    wait_for([&] { return is_assigned_; });
    for (const topic_partition& each : reader_.assigned()) reader_.seek(each, position::newest());
    wait_for([&] {
      return std::ranges::all_of(reader_.assigned(),
                                 [&](const auto& each) { return reader_.position_of(each).has_value(); });
    });
    if (!stopped()) producer_link::report_ready();
  }

  /// Returns false after a stop request.
  bool read_first_record() {
    const std::int64_t end = after_timeout();
    std::size_t count = 0;
    while (count == 0) {
      if (stopped()) return false;
      if (now_ >= end) throw std::runtime_error("no record of " + load_.topic + " arrived within --timeout");
      count = read(end);
    }
    if (load_.warm_up_seconds == 0) measured_.records_while_measuring = count;
    measured_.first_record_ms = static_cast<double>(now_ - created_) / 1e6;
    context_.notify("first_record");
    return true;
  }

  /// Warms up and measures. A member that has read only records of earlier runs measures, too, because it may be meant
  /// to be idle. It returns false if a producer starts after all: the warm-up must begin again.
  bool measure(steady_progress& progress) {
    const bool is_idle = tally_.arrived() == 0;
    std::size_t last_count = 0;
    const auto read_until = [&](std::int64_t end, std::uint64_t& count) {
      while (now_ < end && !stopped()) {
        count += last_count = load_.runs ? read_in_loop(end, progress) : read(end);
        if (is_idle && tally_.arrived() != 0) return false;
        progress.update(tally_.counted());
      }
      return true;
    };
    const auto restart = [&] {
      measured_.records_while_measuring = load_.warm_up_seconds == 0 ? last_count : 0;
      return false;
    };
    const std::int64_t start = now_ + ns_of(load_.warm_up_seconds);
    const std::int64_t end = start + ns_of(load_.seconds);
    if (!is_idle) tally_.count_between(load_.warm_up_seconds == 0 ? created_ : start, end);
    if (std::uint64_t ignored = 0; !read_until(start, ignored)) return restart();
    measured_.memory_at_start = resident_memory::now();
    measured_.start = measured_.end = steady_sample::of(reader_);
    progress.start_measuring();
    const auto end_measuring = [&] {
      measured_.end = steady_sample::of(reader_);
      measured_.memory_at_end = resident_memory::now();
    };
    try {
      if (!read_until(now_ + ns_of(load_.seconds), measured_.records_while_measuring)) return restart();
    } catch (const error&) {
      end_measuring();
      throw;
    }
    end_measuring();
    return true;
  }

  /// The producer reports its totals when it has ended, which its own timeout ensures.
  void await_announced_records() {
    std::optional<std::int64_t> end;
    bool was_stopped = false;
    for (;; read(now_ + check_interval)) {
      const std::optional<producer_totals> sent = link_->totals();
      if (sent && tally_.counted() >= sent->acknowledged) return;
      if (sent && !end) end = after_timeout();
      if (stopped() && !std::exchange(was_stopped, true)) end = now_ + std::chrono::nanoseconds(grace_time).count();
      if (end && now_ >= *end) break;
    }
    if (!was_stopped) measured_.error = "acknowledged records did not arrive within --timeout";
  }

  /// The partitions that may have more records that count.
  [[nodiscard]] std::vector<topic_partition> open_partitions() const {
    std::vector<topic_partition> open = reader_.assigned();
    std::erase_if(open, [this](const topic_partition& each) { return tally_.is_past_end(each.partition); });
    return open;
  }

  /// Reads for as long as records arrive that were due before the end of the measurement.
  void read_until_quiet(std::int64_t end) {
    for (std::int64_t quiet = now_ + quiet_time; now_ < std::min(quiet, end) && !stopped();) {
      if (open_partitions().empty()) return;
      const std::uint64_t before = tally_.arrived();
      read(std::min(quiet, end));
      if (tally_.arrived() != before) quiet = now_ + quiet_time;
    }
  }

  /// Without the producer's totals, only the brokers can confirm that nothing is left. Silence may be a stall.
  void await_stored_records() {
    if (tally_.arrived() == 0 || load_.seconds == 0) return;
    const std::int64_t end = after_timeout();
    do {
      read_until_quiet(end);
      const std::vector<topic_partition> open = open_partitions();
      if (open.empty() || stopped()) return;
      const auto ends = reader_.end_offsets(open, std::max(ms_of(end - now_), grace_time), context_.stop);
      now_ = wall_ns();
      read_until_quiet(end);
      measured_.missing = 0;
      for (const topic_partition& each : open_partitions()) {
        const auto found = ends.find(each);
        if (found == ends.end()) continue;
        const std::int64_t unread = found->second - reader_.position_of(each).value_or(found->second);
        if (unread > 0) measured_.missing += static_cast<std::uint64_t>(unread);
      }
    } while (measured_.missing != 0 && now_ < end && !stopped());
    if (measured_.missing != 0 && !stopped()) measured_.error = "stored records did not arrive within --timeout";
  }

  const steady_load& load_;
  const steady_context& context_;
  producer_link* link_;
  const std::int64_t created_ = wall_ns();
  std::int64_t now_ = created_;
  bool is_assigned_ = false;
  steady_tally tally_;
  steady_report measured_;
  consumer reader_;
  std::stop_callback<std::function<void()>> wakes_;
};

}  // namespace

void consume_steadily(consumer_config config, const steady_load& load, const steady_context& context,
                      producer_link* link, const std::function<void(const steady_report& measured)>& publish) {
  steady_member member(std::move(config), load, context, link);
  publish(member.run());
  member.close();
}

steady_report share_steadily(consumer_config config, const steady_load& load, const steady_context& context) {
  config.offset_reset = offset_reset::latest;  // the group's own setting decides
  steady_report measured{.role = "consumer", .latencies = &context.latencies};
  const std::int64_t created = wall_ns();
  steady_tally tally(created, false, context.latencies);
  std::atomic<std::uint64_t> fetches = 0;
  config.connection.on_request = [&fetches](const request_observation& sent) {
    if (sent.api == api_key::share_fetch) ++fetches;
  };
  const auto sample = [&fetches] { return steady_sample{process_usage::now(), voluntary_switches(), fetches}; };
  share_consumer member(std::move(config));
  member.subscribe({load.topic});

  {
    timed_stop end(context.stop, ms_of(ns_of(load.timeout_seconds)));
    const auto take_first = [&](const acquired_record& job) {
      const std::int64_t wait = wall_ns() - steady_stamp_of(job.value().view());
      if (!measured.first_wait_ms) measured.first_wait_ms = static_cast<double>(wait) / 1e6;
      end.request();
    };
    member.run(take_first, end.token());
  }
  if (!measured.first_wait_ms && !context.stop.stop_requested())
    throw std::runtime_error("no record of " + load.topic + " arrived within --timeout");
  measured.first_record_ms = static_cast<double>(wall_ns() - created) / 1e6;
  context.notify("first_record");

  // The first job of each loop may wait longer than the others, so one loop does both the warm-up and the measurement.
  const std::int64_t warm_up = ns_of(load.warm_up_seconds);
  tally.count_between(wall_ns() + warm_up, std::numeric_limits<std::int64_t>::max());
  {
    const auto start_measuring = [&] {
      measured.memory_at_start = resident_memory::now();
      measured.start = sample();
    };
    const auto note = [&tally](const acquired_record& job) {
      tally.note(job.partition(), job.offset(), job.value().view(), wall_ns());
    };
    timed_stop warmed_up(context.stop, ms_of(warm_up));
    const std::stop_callback on_warmed_up(warmed_up.token(), start_measuring);
    member.run(note, timed_stop(context.stop, ms_of(warm_up + ns_of(load.seconds))).token());
    warmed_up.request();
  }
  measured.end = sample();
  measured.memory_at_end = resident_memory::now();
  measured.records = measured.records_while_measuring = tally.counted();
  measured.skipped = tally.skipped();
  measured.interrupted = context.stop.stop_requested();
  (void)member.close(grace_time);
  return measured;
}

}  // namespace kafka::bench
