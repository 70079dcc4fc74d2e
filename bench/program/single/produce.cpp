// SPDX-License-Identifier: Apache-2.0

// Sends records as fast as possible and counts their outcomes batch by batch.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <kafka/partitioner.hpp>
#include <kafka/producer.hpp>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/payload.hpp"
#include "bench/program/single/awaited_sends.hpp"
#include "bench/program/single/interruption.hpp"
#include "bench/program/single/producer_options.hpp"
#include "bench/program/single/quantities.hpp"
#include "bench/program/single/report.hpp"
#include "bench/program/single/thread_times.hpp"
#include "client/facade/tool_producer.hpp"

namespace kafka::bench {
namespace {

using std::chrono::steady_clock;

struct produce_options : producer_options {
  std::size_t threads = 1;
  std::size_t producers = 1;
  std::size_t span = 64;
  std::size_t coroutines = 0;
  bool on_strand = false;
  std::string partitions_key = "none";
  bool thread_times = false;
};

std::uint64_t nanoseconds(steady_clock::time_point time) {
  return static_cast<std::uint64_t>(std::chrono::nanoseconds(time.time_since_epoch()).count());
}

// The outcomes of the records. The producers' IO threads report them to `note`. Read the results after the last report.
class outcomes {
 public:
  // In a long run, only a sample of the records is timed, because timing all would show in the CPU time.
  outcomes(bool report_first, std::uint64_t records)
      : report_first_(report_first),
        stride_(static_cast<std::size_t>(std::clamp<std::uint64_t>(records / 100'000, 1, 61))) {}

  void begin(progress_line* progress) {
    acknowledged_ = 0;
    failed_ = 0;
    next_timed_ = 0;
    latencies_ = {};
    progress_ = progress;
  }

  void note(const delivery_batch& batch) {
    const std::lock_guard lock(mutex_);
    const auto now = steady_clock::now();
    if (!batch) {
      if (error_.empty()) error_ = batch.error().what();
      failed_ += batch.count();
      failing_.store(true, std::memory_order_relaxed);
      return;
    }
    acknowledged_ += batch.count();
    time(batch.opaques(), nanoseconds(now));
    if (progress_) progress_->update(acknowledged_, now);
    if (!report_first_) return;
    report_first_ = false;
    std::printf("first_ack %.3f\n", milliseconds_since_start());
    std::fflush(stdout);
  }

  // Whether a record failed, so that there is no point in sending more. Thread-safe.
  [[nodiscard]] bool failing() const noexcept { return failing_.load(std::memory_order_relaxed); }
  [[nodiscard]] std::uint64_t acknowledged() const noexcept { return acknowledged_; }
  [[nodiscard]] std::uint64_t failed() const noexcept { return failed_; }
  [[nodiscard]] const histogram& latencies() const noexcept { return latencies_; }
  [[nodiscard]] const std::string& error() const noexcept { return error_; }

 private:
  // Each record has the same weight, whatever the size of its batch.
  void time(std::span<const std::uint64_t> sent, std::uint64_t now) {
    // The first record waited longest, and the maximum must not depend on the sample.
    if (next_timed_ != 0 && now - sent.front() > latencies_.max())
      latencies_.add(static_cast<std::int64_t>(now - sent.front()));
    for (; next_timed_ < sent.size(); next_timed_ += stride_)
      latencies_.add(static_cast<std::int64_t>(now - sent[next_timed_]));
    next_timed_ -= sent.size();
  }

  std::mutex mutex_;
  bool report_first_;
  std::size_t stride_;
  std::size_t next_timed_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t acknowledged_ = 0;
  histogram latencies_;
  std::string error_;
  std::atomic<bool> failing_{false};
  progress_line* progress_ = nullptr;
};

// Producers that divide the keys among them, so that the records of each key stay in order.
class producer_set {
 public:
  producer_set(const producer_config& config, std::size_t count) {
    while (all_.size() < count) all_.push_back(client::tool_producer::for_benchmark(config));
  }

  [[nodiscard]] producer& for_key(bytes_view key) {
    if (all_.size() == 1) return all_.front();
    return all_[static_cast<std::size_t>(murmur2_partition(key, static_cast<std::int32_t>(all_.size())))];
  }

  // Returns the first error.
  [[nodiscard]] error flush(std::chrono::milliseconds timeout) {
    error first;
    for (producer& each : all_) {
      if (error failure = each.flush(timeout); !first) first = std::move(failure);
    }
    return first;
  }

  // Records that closing abandons are reported to on_delivery.
  void close(std::chrono::milliseconds timeout) {
    for (producer& each : all_) (void)each.close(timeout);
  }

 private:
  std::deque<producer> all_;
};

// Sends from any number of threads until a record fails or a stop is requested. Keeps the first error of `send` or
// `flush`.
class load {
 public:
  load(const produce_options& options, producer_set& to, const outcomes& reported, std::stop_token stop)
      : options_(options),
        stop_(std::move(stop)),
        to_(to),
        reported_(reported),
        values_(options.payload, options.size, options.records),
        keys_("random", options.partitions_key == "random" ? 8 : 0, 4096) {}

  // Returns when all records are acknowledged or have failed.
  void send(std::uint64_t records, std::size_t threads) {
    longest_ = {};
    std::vector<std::jthread> others;
    for (std::size_t index = 1; index < threads; ++index)
      others.emplace_back([this, index, share = records / threads] { send_share(index, share); });
    send_share(0, records - records / threads * (threads - 1));
    others.clear();
    // The producer's own timeout decides.
    refuse(to_.flush(std::chrono::hours(24 * 30)));
  }

  [[nodiscard]] std::size_t record_bytes() const noexcept { return values_.size() + keys_.size(); }
  [[nodiscard]] double longest_send_seconds() const noexcept { return longest_.seconds(); }
  [[nodiscard]] std::string failure() const {
    const std::lock_guard lock(mutex_);
    return failure_;
  }

 private:
  void send_share(std::size_t thread, std::uint64_t records) {
    payload_cursor value(values_, thread * 7919);
    payload_cursor key(keys_, thread * 7919);
    std::vector<message> span(options_.span, message{.topic = options_.topic});
    try {
      while (records != 0 && !stopped_.load(std::memory_order_relaxed) && !reported_.failing() &&
             !stop_.stop_requested()) {
        const auto count = static_cast<std::size_t>(std::min<std::uint64_t>(span.size(), records));
        const std::uint64_t now = nanoseconds(steady_clock::now());
        for (std::size_t index = 0; index < count; ++index) {
          span[index].value = value.next();
          if (keys_.size() != 0) span[index].key = key.next();
          span[index].opaque = now;
        }
        producer& sender = to_.for_key(span.front().key);  // with several producers, a span has one record
        if (options_.thread_times)
          send_timed(sender, std::span(span).first(count));
        else if (count == 1)
          sender.send(span.front(), detached);
        else
          sender.send(std::span(span).first(count), detached);
        records -= count;
      }
    } catch (const error& failure) {
      refuse(failure);
    }
  }

  void send_timed(producer& sender, std::span<const message> records) {
    const std::size_t accepted = longest_.time([&] { return sender.try_send(records); });
    if (accepted < records.size()) sender.send(records.subspan(accepted), detached);
  }

  void refuse(const error& why) {
    if (!why || is_interruption(why, stop_)) return;
    const std::lock_guard lock(mutex_);
    if (failure_.empty()) failure_ = why.what();
    stopped_ = true;
  }

  const produce_options& options_;
  const std::stop_token stop_;
  producer_set& to_;
  const outcomes& reported_;
  const payload values_;
  const payload keys_;
  longest_call longest_;  // used only if one thread sends
  mutable std::mutex mutex_;
  std::string failure_;
  std::atomic<bool> stopped_{false};
};

report run(const produce_options& options, outcomes& reported, producer_set& sender, const std::stop_token& stop) {
  const after_stop closer = close_after_stop(sender, stop, grace_time);
  load work(options, sender, reported, stop);
  reported.begin(nullptr);
  if (options.warm_up != 0) work.send(options.warm_up, 1);
  progress_line progress(options.records);
  report measured{.benchmark = "produce", .latencies = &reported.latencies()};
  const bool warm = work.failure().empty() && reported.error().empty() && !stop.stop_requested();
  if (!warm) sender.close(std::chrono::milliseconds(0));
  reported.begin(&progress);
  const auto busiest = options.thread_times ? std::make_optional<busiest_thread>() : std::nullopt;
  const process_usage before = process_usage::now();
  if (warm) work.send(options.records, options.threads);
  measured.used = process_usage::now() - before;
  if (busiest) {
    measured.busiest_thread_seconds = busiest->seconds();
    measured.longest_send_seconds = work.longest_send_seconds();
  }
  // After this, no more outcomes are reported.
  sender.close(std::chrono::milliseconds(0));
  measured.records = reported.acknowledged();
  measured.interrupted = stop.stop_requested();
  measured.failed = measured.interrupted ? reported.failed() : options.records - measured.records;
  measured.bytes = measured.records * work.record_bytes();
  measured.error = reported.error().empty() ? work.failure() : reported.error();
  return measured;
}

}  // namespace

int produce(int argc, char** argv) {
  produce_options options;
  options.records = 1'000'000;
  options.warm_up = 1000;
  CLI::App app("Produce records as fast as possible and measure the throughput", "kafka-bench produce");
  add_options(app, options);
  app.add_option("--partitions-key", options.partitions_key,
                 "Record keys: none, or random to spread the records over the partitions")
      ->capture_default_str()
      ->check(CLI::IsMember({"none", "random"}));
  app.add_option("--threads", options.threads, "Number of threads that share the producer")
      ->capture_default_str()
      ->transform(as_count(1, 1024));
  app.add_option("--span", options.span, "Number of records passed to each send call")
      ->capture_default_str()
      ->transform(as_count(1, 1e6));
  app.add_flag("--thread-times", options.thread_times,
               "Send with try_send, and also report the CPU time of its longest call and of the busiest thread")
      ->excludes("--threads");
  app.add_option("--producers", options.producers,
                 "Divide random keys among this many producers, and pass one record to each send call")
      ->transform(as_count(1, 1024))
      ->excludes("--partitions-key", "--span");
  app.add_option("--coroutines", options.coroutines,
                 "Send from this many coroutines on one thread, each of which awaits async_send for every record")
      ->transform(as_count(1, 1e6))
      ->excludes("--threads", "--span", "--thread-times", "--producers", "--first-ack");
  app.add_flag("--strand", options.on_strand, "The coroutines share a strand and can be cancelled, as in async_run")
      ->needs("--coroutines");
  if (const auto code = parse(app, argc, argv)) return *code;
  if (app.count("--producers") != 0) {
    options.partitions_key = "random";
    options.span = 1;
  }
  options.cluster.select(app, true, false);
  if (options.coroutines != 0) {
    return run_until_signal([&](const stop_signals& signals) {
      const awaiting_options how{.coroutines = options.coroutines,
                                 .has_keys = options.partitions_key == "random",
                                 .on_strand = options.on_strand};
      return finish(produce_in_coroutines(options, how, signals.token()), options.json);
    });
  }

  outcomes reported(options.first_ack, options.records);
  producer_config config = make_config(options);
  config.on_delivery = [&reported](const delivery_batch& batch) { reported.note(batch); };
  return run_until_signal([&](const stop_signals& signals) {
    producer_set sender(config, options.producers);
    return finish(run(options, reported, sender, signals.token()), options.json);
  });
}

}  // namespace kafka::bench
