// SPDX-License-Identifier: Apache-2.0

// Reads a topic from its beginning as fast as possible, with manually assigned partitions or as members of a group.
#include <algorithm>
#include <atomic>
#include <boost/asio/post.hpp>
#include <boost/asio/thread_pool.hpp>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/share_consumer.hpp>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/single/cluster_choice.hpp"
#include "bench/program/single/interruption.hpp"
#include "bench/program/single/offset_check.hpp"
#include "bench/program/single/quantities.hpp"
#include "bench/program/single/reading_goal.hpp"
#include "bench/program/single/report.hpp"
#include "bench/program/single/thread_times.hpp"
#include "cli/system/stop_sources.hpp"

namespace kafka::bench {
namespace {

using std::chrono::steady_clock;

struct consume_options {
  cluster_choice cluster;
  std::string topic;
  std::optional<std::uint64_t> records;
  std::string group;
  std::string share_group;
  std::string isolation = "read_uncommitted";
  bool check = false;
  std::size_t threads = 1;
  std::size_t unpack_threads = 0;
  double timeout_seconds = 30;
  bool json = false;
  bool thread_times = false;
  bool runs = false;
  bool commits_each = false;
  bool waits_for_commits = false;
};

constexpr std::chrono::milliseconds check_interval{100};
constexpr const char* silence_text = "timed out waiting for records; use --timeout to wait longer";
constexpr const char* check_help =
    "Verify that the offsets in each partition are consecutive, and include all key and value bytes in the "
    "checksum (by default, only the last byte of each value). Fails on compacted and transactional topics, "
    "whose offsets have gaps";

void add_options(CLI::App& app, consume_options& options) {
  options.cluster.add_to(app);
  app.add_option("-t,--topic", options.topic, "Topic to read from the beginning")->required();
  app.add_option("-n,--records", options.records,
                 "Number of records to read, such as 500k (default: all records that exist at startup)")
      ->transform(as_count(1));
  app.add_option(
      "-g,--group", options.group,
      "Read as members of this group, starting at its committed offsets (default: assign partitions manually)");
  app.add_option("--isolation", options.isolation, "read_uncommitted or read_committed")
      ->capture_default_str()
      ->check(CLI::IsMember({"read_uncommitted", "read_committed"}));
  app.add_flag("--check", options.check, check_help);
  app.add_option("--threads", options.threads, "Number of consumers that share the partitions, each in its own thread")
      ->capture_default_str()
      ->transform(as_count(1, 1024));
  app.add_option("--unpack-threads", options.unpack_threads,
                 "Number of threads that decompress batches for all consumers (0: decompress during the poll)")
      ->capture_default_str()
      ->transform(as_count(0, 1024));
  app.add_option("--timeout", options.timeout_seconds, "Fail if no record arrives for this many seconds")
      ->capture_default_str()
      ->transform(as_seconds(0.001));
  app.add_flag("--json", options.json, "Print one JSON object instead of a table");
  app.add_option("--share-group", options.share_group,
                 "Read as a member of this share group and accept each record individually")
      ->needs("--records")
      ->excludes("--group", "--isolation", "--check", "--threads", "--unpack-threads");
  app.add_flag("--thread-times", options.thread_times, "Also report the CPU time of the busiest thread")
      ->excludes("--share-group");
  app.add_flag("--run", options.runs, "Call run instead of poll")
      ->needs("--records")
      ->excludes("--share-group", "--threads");
  app.add_flag("--commit-each", options.commits_each, "Commit each record with commit_async, without auto-commit")
      ->needs("--group")
      ->excludes("--run", "--threads");
  app.add_flag("--blocking", options.waits_for_commits, "Poll single records, and commit each with commit()")
      ->needs("--commit-each");
}

consumer_config make_config(const consume_options& options, const CLI::App& app) {
  // Polls return many records, because the benchmark measures the cost of a record, not of a poll.
  const consumer_config defaults{.client_id = "kafka-bench",
                                 .group_id = options.group,
                                 .poll_records_max = 4000,
                                 .offset_reset = offset_reset::earliest,
                                 .read_committed = false};
  return options.cluster.configure(defaults, [&](consumer_config& config) {
    if (options.commits_each) config.auto_commit = false;
    if (options.waits_for_commits) config.poll_records_max = 1;
    // A share group has an isolation level of its own.
    if (app.count("--isolation") != 0 || !options.share_group.empty())
      config.read_committed = options.isolation == "read_committed";
  });
}

/// The current end offset of each partition of the topic.
std::map<std::int32_t, std::int64_t> look_up_ends(const consume_options& options, const consumer_config& config,
                                                  const std::stop_token& stop) {
  admin_config settings;
  settings.bootstrap_servers = config.bootstrap_servers;
  settings.client_id = config.client_id;
  settings.connection = config.connection;
  settings.log = config.log;
  settings.api_timeout =
      std::chrono::ceil<std::chrono::milliseconds>(std::chrono::duration<double>(options.timeout_seconds));
  admin looker(std::move(settings));
  const after_stop closer = close_after_stop(looker, stop, {});
  const std::vector<topic_description> described = looker.describe_topics({options.topic});
  if (described.front().failure) throw described.front().failure;
  std::vector<assignment> queries;
  for (const partition_description& each : described.front().partitions) {
    queries.push_back({options.topic, each.partition, position::newest()});
  }
  std::map<std::int32_t, std::int64_t> ends;
  for (const offset_result& each : looker.list_offsets(queries)) {
    if (each.failure) throw each.failure;
    ends[each.partition] = each.offset;
  }
  return ends;
}

std::uint64_t sum_of_bytes(bytes_view bytes) {
  std::uint64_t sum = 0;
  for (const char each : bytes.view()) sum += static_cast<unsigned char>(each);
  return sum;
}

/// What all readers share.
struct reading {
  reading(const consume_options& all_options, std::map<std::int32_t, std::int64_t> all_ends)
      : options(all_options),
        ends(std::move(all_ends)),
        goal(options.records, ends),
        progress(options.records.value_or(0)) {}

  const consume_options& options;
  const std::map<std::int32_t, std::int64_t> ends;
  reading_goal goal;
  std::mutex mutex;
  progress_line progress;
  std::optional<steady_clock::time_point> first;
  /// When any reader last had records. One without partitions must not time out while the others read.
  std::atomic<steady_clock::time_point> last{steady_clock::now()};

  void show(steady_clock::time_point now) {
    const std::lock_guard lock(mutex);
    if (!first) first = now;
    progress.update(goal.admitted(), now);
  }
};

/// One consumer, its thread, and what it counted.
class reader {
 public:
  reader(reading& shared, consumer_config config) : shared_(shared), from_(watched(std::move(config))) {}

  void begin(std::vector<assignment> by_hand) {
    if (shared_.options.group.empty()) {
      from_.assign(std::move(by_hand));
    } else {
      from_.subscribe({shared_.options.topic});
    }
  }

  /// Returns when the goal is reached or reading fails.
  void run(const std::stop_token& stop) {
    shared_.options.runs ? read_in_loop() : read_by_polls();
    if (!error_.empty()) shared_.goal.give_up();
    // Each commit has a result within a minute.
    while (commits_ended_ < commits_begun_ && !stop.stop_requested()) {
      error ignored;
      (void)from_.poll(std::chrono::milliseconds(10), ignored);
    }
  }

  void wake() { from_.wakeup(); }

  [[nodiscard]] error close() { return from_.close(); }

  void add_to(report& measured) const {
    measured.bytes += bytes_;
    measured.checksum = measured.checksum.value_or(0) + checksum_;
    if (shared_.options.commits_each) measured.commits = {commit_requests_, commits_failed_};
    if (measured.error.empty()) measured.error = !error_.empty() ? error_ : check_.gap().value_or("");
  }

 private:
  consumer_config watched(consumer_config config) {
    // Partitions that come back to this member may have been read by others, or are read again.
    config.on_rebalance.on_assigned = [this](const std::vector<topic_partition>& partitions) {
      for (const topic_partition& each : partitions) check_.forget(each.partition);
    };
    if (shared_.options.commits_each) {
      config.connection.on_request = [this](const request_observation& sent) {
        if (sent.api == api_key::offset_commit) ++commit_requests_;
      };
    }
    return config;
  }

  [[nodiscard]] bool is_out_of_patience(steady_clock::time_point now) const {
    return now - shared_.last.load() > std::chrono::duration<double>(shared_.options.timeout_seconds);
  }

  void read_by_polls() {
    while (!shared_.goal.reached() && error_.empty()) {
      error failure;
      const kafka::records found = from_.poll(check_interval, failure);
      if (failure && !failure.retriable()) error_ = failure.what();
      const auto now = steady_clock::now();
      if (!found.empty()) {
        shared_.show(now);
        take(found);
        shared_.last = steady_clock::now();
      } else if (is_out_of_patience(now)) {
        error_ = failure ? failure.what() : silence_text;
      }
      if (!shared_.goal.is_counted()) update_positions();
    }
  }

  /// The handler only counts. Another thread watches that count, because a clock or a lock would show in the CPU time.
  void read_in_loop() {
    const std::uint64_t wanted = shared_.options.records.value_or(0);
    std::atomic<std::uint64_t> handled = 0;
    const auto admit_handled = [&] { return shared_.goal.admit(handled - shared_.goal.admitted()) != 0; };
    std::jthread watcher([&](const std::stop_token& ended) {
      std::mutex mutex;
      std::unique_lock lock(mutex);
      std::condition_variable_any never;
      while (!never.wait_for(lock, ended, check_interval, [&] { return ended.stop_requested(); })) {
        const auto now = steady_clock::now();
        if (admit_handled() && handled < wanted) shared_.show(shared_.last = now);
        if (shared_.goal.reached() || is_out_of_patience(now)) from_.stop();
      }
    });
    steady_clock::time_point done_at;
    const auto handle = [&](const record_view& record) {
      const std::uint64_t count = handled.load(std::memory_order_relaxed) + 1;
      if (count == 1) shared_.show(steady_clock::now());
      inspect(record);
      handled.store(count, std::memory_order_relaxed);
      if (count < wanted) return;
      done_at = steady_clock::now();
      from_.stop();
    };
    error failure;
    from_.run(handle, failure);
    watcher = {};
    const bool was_stopped = shared_.goal.reached();
    (void)admit_handled();
    if (handled == wanted) shared_.last = done_at;
    if (failure || (handled < wanted && !was_stopped)) error_ = failure ? failure.what() : silence_text;
  }

  void take(const kafka::records& found) {
    std::size_t left = shared_.goal.admit(found.size());
    for (const record_view& record : found) {
      if (left-- == 0) return;
      inspect(record);
      if (shared_.options.commits_each) commit(record);
    }
  }

  void inspect(const record_view& record) {
    bytes_ += record.key().size() + record.value().size();
    if (shared_.options.check) {
      check_.note(record.partition(), record.offset());
      checksum_ += sum_of_bytes(record.key()) + sum_of_bytes(record.value());
    } else if (const std::string_view value = record.value().view(); !value.empty()) {
      checksum_ += static_cast<unsigned char>(value.back());
    }
  }

  void commit(const record_view& record) {
    if (shared_.options.waits_for_commits) {
      error failure;
      from_.commit(failure);
      if (failure) ++commits_failed_;
      return;
    }
    const group_offset next{{shared_.options.topic, record.partition()}, record.offset() + 1};
    ++commits_begun_;
    from_.commit_async({&next, 1}, [this](const error& failure) {
      if (failure) ++commits_failed_;
      ++commits_ended_;
    });
  }

  void update_positions() {
    for (const auto& [partition, end] : shared_.ends) {
      const auto position = from_.position_of({shared_.options.topic, partition});
      if (position) shared_.goal.set_position(partition, *position);
    }
  }

  reading& shared_;
  offset_check check_;
  std::uint64_t commits_begun_ = 0;
  std::atomic<std::uint64_t> commits_ended_ = 0;
  std::atomic<std::uint64_t> commits_failed_ = 0;
  std::atomic<std::uint64_t> commit_requests_ = 0;
  consumer from_;
  std::uint64_t bytes_ = 0;
  std::uint64_t checksum_ = 0;
  std::string error_;
};

int run(const consume_options& options, const consumer_config& config, const stop_signals& signals) {
  reading shared(options, look_up_ends(options, config, signals.token()));
  std::vector<std::vector<assignment>> shares(options.threads);
  std::size_t next = 0;
  for (const auto& [partition, end] : shared.ends) {
    shares[next++ % shares.size()].push_back({options.topic, partition, position::oldest()});
  }
  report measured{.benchmark = "consume", .outcome = "read"};
  std::list<reader> readers;
  const auto busiest = options.thread_times ? std::make_optional<busiest_thread>() : std::nullopt;
  const process_usage before = process_usage::now();
  const auto began = steady_clock::now();
  for (const std::vector<assignment>& share : shares) readers.emplace_back(shared, config).begin(share);
  const auto read = [&](reader& mine) {
    mine.run(signals.token());
    for (reader& each : readers) each.wake();  // the goal is shared: if one is done, all are
  };
  double busiest_ended_seconds = 0;  // busiest_thread cannot see the readers' threads once they have ended
  {
    const std::stop_callback on_signal(signals.token(), [&shared] { shared.goal.give_up(); });
    std::vector<std::jthread> others;
    for (auto each = std::next(readers.begin()); each != readers.end(); ++each) {
      others.emplace_back([&, each] {
        read(*each);
        const std::lock_guard lock(shared.mutex);
        busiest_ended_seconds = std::max(busiest_ended_seconds, thread_cpu_seconds());
      });
    }
    read(readers.front());
  }
  measured.used = process_usage::now() - before;
  if (const auto running = busiest ? busiest->seconds() : std::nullopt)
    measured.busiest_thread_seconds = std::max(*running, busiest_ended_seconds);
  shared.progress.update(shared.goal.admitted(), steady_clock::now());
  measured.records = shared.goal.admitted();
  measured.interrupted = static_cast<bool>(signals);
  measured.failed = options.records && !measured.interrupted ? *options.records - measured.records : 0;
  for (const reader& each : readers) each.add_to(measured);
  if (shared.first) {
    measured.first_record_ms = std::chrono::duration<double, std::milli>(*shared.first - began).count();
    // Waiting for records that do not exist is no part of the throughput.
    measured.used.seconds = std::chrono::duration<double>(shared.last.load() - began).count();
  }
  {
    // Leaving a group cannot be interrupted.
    const after_stop leaves(signals.token(), grace_time, [&options, &signals, measured] {
      cli::exit_at_once(signals.exit_code(finish(measured, options.json)));
    });
    for (reader& each : readers) {
      const error failure = each.close();
      if (failure && measured.error.empty()) measured.error = failure.what();
    }
  }
  return finish(measured, options.json);
}

/// The time ends when the brokers have stored the last decision.
report run_in_share_group(const consume_options& options, consumer_config config, const std::stop_token& stop) {
  config.group_id = options.share_group;
  config.offset_reset = offset_reset::latest;  // the group's own setting decides
  const auto patience =
      std::chrono::ceil<std::chrono::milliseconds>(std::chrono::duration<double>(options.timeout_seconds));
  report measured{.benchmark = "consume", .outcome = "accepted", .checksum = 0};
  const process_usage before = process_usage::now();
  const auto began = steady_clock::now();
  share_consumer from(std::move(config));
  from.subscribe({options.topic});
  std::chrono::duration<double> waited_in_vain{};
  for (std::uint64_t left = *options.records; left > 0 && !stop.stop_requested();) {
    const auto asked = steady_clock::now();
    const acquired_records found = from.poll(patience, stop);
    if (found.empty()) {
      if (!stop.stop_requested()) measured.error = silence_text;
      if (measured.first_record_ms) waited_in_vain = steady_clock::now() - asked;
      break;
    }
    if (!measured.first_record_ms)
      measured.first_record_ms = std::chrono::duration<double, std::milli>(steady_clock::now() - began).count();
    for (const acquired_record& record : found) {
      const std::string_view value = record.value().view();
      measured.bytes += record.key().size() + value.size();
      if (!value.empty()) *measured.checksum += static_cast<unsigned char>(value.back());
      record.accept();
      if (--left == 0) break;
    }
  }
  std::stop_source late = cli::make_stop_source();
  const after_stop hurries(stop, grace_time, [&late] { late.request_stop(); });
  if (const auto failed = from.flush(patience, late.get_token()); !failed.empty())
    measured.error = failed.front().failure.what();
  measured.used = process_usage::now() - before;
  measured.used.seconds -= waited_in_vain.count();
  measured.records = from.metrics().accepted;
  measured.interrupted = stop.stop_requested();
  measured.failed = measured.interrupted ? 0 : *options.records - measured.records;
  if (measured.interrupted) (void)from.close(grace_time);  // the destructor would wait longer
  return measured;
}

}  // namespace

int consume(int argc, char** argv) {
  consume_options options;
  CLI::App app("Consume records as fast as possible and measure the throughput", "kafka-bench consume");
  add_options(app, options);
  if (const auto code = parse(app, argc, argv)) return *code;
  options.cluster.select(app, false, true);
  consumer_config config = make_config(options, app);
  return run_until_signal([&](const stop_signals& signals) {
    if (!options.share_group.empty()) return finish(run_in_share_group(options, config, signals.token()), options.json);
    std::optional<boost::asio::thread_pool> unpacking;
    if (options.unpack_threads > 0) {
      unpacking.emplace(options.unpack_threads);
      config.unpack_on = [&unpacking](std::function<void()> work) { boost::asio::post(*unpacking, std::move(work)); };
    }
    return run(options, config, signals);
  });
}

}  // namespace kafka::bench
