// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <functional>
#include <limits>
#include <stop_token>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/commands/commands.hpp"
#include "cli/commands/verifiable/verifiable_config.hpp"
#include "cli/commands/verifiable/verifiable_events.hpp"
#include "cli/commands/verifiable/verifiable_options.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/session/rejoining.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/event_log.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/output_reader.hpp"

namespace kafka::cli {
namespace {

void complain(const std::string& what) {
  std::fprintf(stderr, "kafka-cli: verifiable-consumer: %s\n", visible(what).c_str());
}

class verifiable_reading {
 public:
  verifiable_reading(const verifiable_consumer_options& options, context& work)
      : options_(options),
        work_(work),
        events_(work.out),
        left_(options.messages_max < 0 ? std::numeric_limits<std::uint64_t>::max()
                                       : static_cast<std::uint64_t>(options.messages_max)),
        from_(config()),
        watch_(options.cluster, warnings_, watched()) {}

  void run() {
    events_.print([](std::string& out) { append_event(out, wall_clock_now(), "startup_complete"); });
    {
      const interrupts::guard ending(work_.interrupted, [this] {
        events_.print([](std::string& out) { append_event(out, wall_clock_now(), "shutdown_requested"); });
        stop_.request_stop();
      });
      try {
        from_.subscribe({options_.topic});
        while (left_ != 0 && !stop_.stop_requested() && !events_.broken()) poll();
      } catch (const error& failure) {
        // As in Kafka's own tool, this is the end, but not a failure.
        complain(failure.what());
      } catch (const closed_pipe&) {
        (void)from_.close(work_.interrupted.closing_time());
        throw;
      }
    }
    if (const error failure = from_.close(work_.interrupted.closing_time())) complain(failure.what());
    events_.print([](std::string& out) { append_event(out, wall_clock_now(), "shutdown_complete"); });
    events_.rethrow();
    if (const error verdict = watch_.verdict()) throw error(verdict);
  }

 private:
  broker_watch::subject watched() {
    return {.command = "verifiable-consumer",
            .consequence = "waiting to resume reading",
            .patience = answer_patience + fetch_wait_max_,
            .look =
                [this] {
                  outage::signs seen = signs_of(from_.metrics(), waiting_, owned_ == 0);
                  seen.answers += assignments_;
                  return seen;
                },
            .give_up =
                [this] {
                  stop_.request_stop();
                  stop_commit_.request_stop();
                },
            .stalled = [this] { return longest_stall(from_.metrics().stalls, last_read_, options_.group_id); }};
  }

  consumer_config config() {
    consumer_config made = make_verifiable_config(options_, complain);
    made.log = warnings_.before(std::move(made.log));
    fetch_wait_max_ = made.fetch_wait_max;
    const auto listener = [this](std::string_view name, std::int64_t sign) {
      return [this, name, sign](const std::vector<topic_partition>& partitions) {
        ++assignments_;
        owned_ += sign * static_cast<std::int64_t>(partitions.size());
        events_.print([&](std::string& out) { append_partitions(out, wall_clock_now(), name, partitions); });
      };
    };
    made.on_rebalance = {.on_assigned = listener("partitions_assigned", 1),
                         .on_revoked = listener("partitions_revoked", -1),
                         .on_lost = listener("partitions_revoked", -1)};
    return made;
  }

  void poll() {
    error failure;
    waiting_ = true;
    const records found = from_.poll(std::chrono::seconds(1), stop_.get_token(), failure);
    waiting_ = false;
    if (failure) get_over(failure);
    if (found.empty()) return check_reader();
    last_read_ = std::chrono::steady_clock::now();
    const std::vector<consumed_range> ranges = take(found);
    events_.print([&](std::string& out) { append_records_consumed(out, wall_clock_now(), found.size(), ranges); });
    if (!options_.auto_commit) commit(ranges);
  }

  /// Like Java's consumer, this one continues when its topic is deleted or recreated, and while it rejoins its group.
  void get_over(const error& failure) {
    const bool may_pass = failure == client_errc::topic_recreated ||
                          failure == broker_errc::unknown_topic_or_partition || leads_to_rejoin(failure);
    if (from_.is_refused() || !(failure.retriable() || may_pass)) throw error(failure);
    if (may_pass) complain(std::string("continuing after an error: ") + failure.what());
  }

  /// The ranges of offsets that were read, up to the number of records that is still needed.
  std::vector<consumed_range> take(const records& found) {
    std::vector<consumed_range> ranges;
    consumed_range* range = nullptr;
    const auto is_of = [](const consumed_range& each, const record_view& record) {
      return each.partition.partition == record.partition() && each.partition.topic == record.topic();
    };
    for (const record_view& record : found) {
      if (left_ == 0) break;
      --left_;
      if (options_.verbose) {
        events_.print([&](std::string& out) { append_record_data(out, wall_clock_now(), record); });
      }
      if (!range || !is_of(*range, record)) {
        const auto known =
            std::find_if(ranges.begin(), ranges.end(), [&](const consumed_range& each) { return is_of(each, record); });
        range = known != ranges.end()
                    ? &*known
                    : &ranges.emplace_back(consumed_range{{std::string(record.topic()), record.partition()},
                                                          0,
                                                          record.offset(),
                                                          record.offset(),
                                                          record.leader_epoch()});
      }
      ++range->count;
      range->offset_max = record.offset();
      range->leader_epoch = record.leader_epoch();
    }
    return ranges;
  }

  void commit(const std::vector<consumed_range>& ranges) {
    std::vector<group_offset> offsets;
    offsets.reserve(ranges.size());
    for (const consumed_range& each : ranges) {
      offsets.push_back({each.partition, each.offset_max + 1, each.leader_epoch, {}});
    }
    error failure;
    waiting_ = true;
    try {
      from_.commit(offsets, std::chrono::minutes(1), stop_commit_.get_token());
    } catch (const error& why) {
      if (why == broker_errc::fenced_instance_id) throw;
      failure = why;
    }
    waiting_ = false;
    events_.print([&](std::string& out) { append_offsets_committed(out, wall_clock_now(), offsets, failure); });
  }

  const verifiable_consumer_options& options_;
  context& work_;
  event_log events_;
  std::uint64_t left_;
  /// Stops a poll, but not a commit.
  std::stop_source stop_;
  std::stop_source stop_commit_;
  const std::stop_callback<std::function<void()>> late_{work_.interrupted.late(),
                                                        [this] { stop_commit_.request_stop(); }};
  /// For the watch: how long a broker may hold a fetch, how often partitions were assigned or revoked, how many there
  /// are, and whether a poll or a commit is waiting.
  std::chrono::milliseconds fetch_wait_max_{};
  std::atomic<std::uint64_t> assignments_{0};
  std::atomic<std::int64_t> owned_{0};
  std::atomic<bool> waiting_{false};
  std::atomic<std::chrono::steady_clock::time_point> last_read_{std::chrono::steady_clock::now()};
  warning_log warnings_;
  consumer from_;
  broker_watch watch_;
};

}  // namespace

void declare_verifiable_consumer(command_set& program) {
  const shared_options<verifiable_consumer_options> options;
  const command consume = program.add(
      "verifiable-consumer", "Consume in a group and print JSON events, like Kafka's VerifiableConsumer",
      "Examples:\n"
      "  kafka-cli verifiable-consumer --bootstrap-server localhost:9092 --topic orders --group-id g\n"
      "  kafka-cli verifiable-consumer --bootstrap-server localhost:9092 --topic orders --group-id g --verbose \\\n  "
      "--assignment-strategy org.apache.kafka.clients.consumer.CooperativeStickyAssignor\n"
      "The command prints one JSON event per line: startup_complete, partitions_assigned, partitions_revoked,\n"
      "record_data (with --verbose), records_consumed, offsets_committed (without --enable-autocommit),\n"
      "shutdown_requested, shutdown_complete. It shuts down cleanly after --max-messages, or on SIGTERM or "
      "Ctrl-C. The exit code for invalid arguments is 1.\n");
  consume.stands_for_tool();
  consume.add("--topic", options->topic, "Topic name").required();
  consume.add("--group-id", options->group_id, "Group ID").required();
  consume.add("--bootstrap-server", options->bootstrap_servers, "Comma-separated bootstrap servers (same as -b)");
  consume.add("--group-protocol", options->group_protocol, "Group protocol: classic (default) or consumer")
      .one_of_any_case({"classic", "consumer"});
  consume.add("--group-remote-assignor", options->group_remote_assignor,
              "Server-side assignor to use with --group-protocol consumer");
  consume.add("--group-instance-id", options->group_instance_id, "Join as a static member with this instance ID");
  consume.add("--max-messages", options->messages_max, "Exit after this many messages (default: -1, no limit)");
  consume.add("--session-timeout", options->session_timeout, "Session timeout in milliseconds (classic protocol only)");
  consume.flag("--verbose", options->verbose, "Also print an event for each record");
  consume.flag("--enable-autocommit", options->auto_commit, "Commit periodically instead of after each poll");
  consume.add("--reset-policy", options->reset_policy, "Offset reset policy: earliest (default), latest or none")
      .one_of({"earliest", "latest", "none"});
  consume.add("--assignment-strategy", options->assignment_strategy,
              "Partition assignor, as a Java class name or a short name such as range");
  const option file = consume.add("--command-config", options->properties_file,
                                  "Java properties file. The other options override its settings.");
  consume.add("--consumer.config", options->properties_file, "Older name for --command-config").excludes(file);
  consume.runs(run_tool<verifiable_reading>, options, client_kind::consumer,
               [](verifiable_consumer_options& read) { name_cluster(read); });
}

}  // namespace kafka::cli
