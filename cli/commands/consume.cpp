// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <exception>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>

#include <kafka/consumer.hpp>

#include "base/keys_of.hpp"
#include "base/syntax/phrases.hpp"
#include "cli/commands/consume/consume_options.hpp"
#include "cli/commands/consume/end_check.hpp"
#include "cli/commands/consume/followed_topics.hpp"
#include "cli/commands/consume/member_reading.hpp"
#include "cli/commands/consume/reading_timer.hpp"
#include "cli/commands/consume/record_search.hpp"
#include "cli/commands/consume/time_order.hpp"
#include "cli/commands/consume_plan.hpp"
#include "cli/commands/record_writer.hpp"
#include "cli/commands/topics/topic_watch.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/session/compacted_ends.hpp"
#include "cli/session/progress.hpp"
#include "cli/session/time_lookup.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/output_reader.hpp"
#include "cli/text/records/csv_record.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

/// How often --follow-new looks for topics, unless metadata.max.age.ms is shorter.
constexpr std::chrono::milliseconds new_topics_pause = 5s;
/// How often the command looks whether a partition without a leader has one.
constexpr std::chrono::milliseconds retry_pause = 500ms;
/// How often a bounded read checks its positions. Offsets without a record (transaction markers, compacted records) do
/// not end a poll, and may be the last ones of a partition.
constexpr std::chrono::milliseconds position_pause = 20ms;
/// How long --idle-timeout waits for the ends of the partitions, unless --timeout is longer.
constexpr std::chrono::milliseconds end_patience = 10s;
/// How long a range of time is read before the command says that it scans the rest of the log.
constexpr std::chrono::milliseconds scan_notice_delay = 1s;

/// The named topics, or those that match the pattern. The pattern of a group's member never matches internal ones.
std::vector<std::string> chosen_topics(admin_session& admin, const consume_options& options) {
  if (!options.pattern) return options.topics;
  const bool is_member = options.group && options.partitions.empty();
  if (is_member) return named_or_matching(admin, {}, options.pattern);
  std::vector<std::string> names = matching_topics(*admin, name_filter("--pattern", options.pattern));
  if (!names.empty()) return names;
  const std::string reported = "no topic matches \"" + *options.pattern + "\"";
  if (!options.follow_new) throw error(client_errc::invalid_argument, reported);
  std::fprintf(stderr, "kafka-cli: consume: %s yet\n", visible(reported).c_str());
  return names;
}

std::vector<topic_partition> chosen_partitions(admin_session& admin, const consume_options& options,
                                               std::map<topic_partition, error>* unled = nullptr) {
  std::vector<topic_choice> chosen;
  for (const std::string& topic : chosen_topics(admin, options)) chosen.push_back({topic, options.partitions});
  if (chosen.empty()) return {};
  return partitions_of(admin, chosen, unled);
}

/// Where to begin in a partition whose bounds are known.
position begin_of(starting_point from, const range_bounds& known) {
  if (from.what != starting_point::kind::timestamp) return begin_of(from, known.bounds);
  return position::at(known.since_begin >= 0 ? known.since_begin : known.bounds.newest);
}

/// Where the reset policy continues if the start offset does not exist.
position reset_of(const consumer_config& config) {
  if (config.offset_reset == offset_reset::by_duration)
    return position::since(std::max<timestamp_ms>(0, wall_clock_now() - config.offset_reset_duration.count()));
  const bool is_earliest = config.offset_reset == offset_reset::automatic
                               ? !config.group_id.empty()
                               : config.offset_reset == offset_reset::earliest;
  return is_earliest ? position::oldest() : position::newest();
}

/// The start offsets for the last N records, or after the first N. Empty for any other starting point.
std::map<topic_partition, std::int64_t> count_records(admin_session& admin, const consume_options& options,
                                                      const consumer_config& config,
                                                      const std::map<topic_partition, range_bounds>& logs,
                                                      interrupts& interrupted) {
  using side = record_search::side;
  const starting_point from = options.range.from;
  const bool last = from.what == starting_point::kind::last;
  if (!last && from.what != starting_point::kind::after_oldest) return {};
  return find_records(admin, config, last ? side::last : side::first, from.value, logs, options.cluster.timeout,
                      interrupted);
}

/// Moves the ends of `logs` back to their last stable offsets, and returns those that differ.
blocked_offsets end_at_transactions(admin_session& admin, std::map<topic_partition, range_bounds>& logs) {
  blocked_offsets hidden;
  if (logs.empty()) return hidden;
  // These are looked up after the high watermarks, so a record that arrives in between does not look hidden.
  for (const offset_result& stable : admin->list_offsets(queries_at(keys_of(logs), position::newest()), true)) {
    const topic_partition where{stable.topic, stable.partition};
    offset_bounds& bounds = logs.at(where).bounds;
    if (stable.failure) {
      if (!bounds.failure) bounds.failure = stable.failure;
    } else if (stable.offset < bounds.newest) {
      bounds.newest = stable.offset;
      hidden[where] = stable.offset;
    }
  }
  return hidden;
}

/// Looks up the times again that brokers have not found in logs with deleted records; see list_checked_offsets.
void check_times(admin_session& admin, const cluster_options& cluster, interrupts& interrupted,
                 std::optional<timestamp_ms> begin, std::optional<timestamp_ms> end,
                 std::map<topic_partition, range_bounds>& logs) {
  std::vector<assignment> queries;
  std::vector<std::int64_t*> targets;
  for (auto& [where, known] : logs) {
    if (known.bounds.failure || known.bounds.oldest == 0) continue;
    for (const auto& [time, offset] : {std::pair(begin, &known.since_begin), std::pair(end, &known.since_end)}) {
      if (!time || *offset >= 0) continue;
      queries.push_back({where.topic, where.partition, position::since(*time)});
      targets.push_back(offset);
    }
  }
  if (queries.empty()) return;
  auto target = targets.begin();
  for (const offset_result& each : list_checked_offsets(admin, cluster, interrupted, queries)) {
    if (each.failure) logs.at({each.topic, each.partition}).bounds.failure = each.failure;
    **target++ = each.offset;
  }
}

/// Replaces start times by offsets; see list_checked_offsets. The consumer looks up those that remain, such as in
/// partitions without a leader.
void resolve_times(admin_session& admin, const cluster_options& cluster, interrupts& interrupted,
                   std::vector<assignment>& partitions) {
  std::set<topic_partition> names;
  for (const assignment& each : partitions) names.insert({each.topic, each.partition});
  const std::map<topic_partition, error> unled = without_leader(admin, names);
  std::vector<assignment> queries;
  std::vector<position*> targets;
  for (assignment& each : partitions) {
    if (unled.contains({each.topic, each.partition})) continue;
    queries.push_back(each);
    targets.push_back(&each.from);
  }
  if (queries.empty()) return;
  auto target = targets.begin();
  for (const offset_result& each : list_checked_offsets(admin, cluster, interrupted, queries)) {
    if (!each.failure && each.offset >= 0) **target = position::at(each.offset);
    ++target;
  }
}

/// Looks up the partitions of the topics and, if needed, their bounds, before anything is read. If a partition ends
/// before the start offset, a reset policy says where to begin instead. Without one, the partition is reported and not
/// read. It is an error if that happens to all partitions. `only`: the partitions to plan for, if not all that the
/// command line names.
reading_plan make_plan(const consume_options& options, const consumer_config& config, admin_session& admin,
                       interrupts& interrupted, const std::map<topic_partition, error>& only = {}) {
  std::map<topic_partition, error> unled;
  std::vector<topic_partition> chosen = keys_of(only);
  if (only.empty()) chosen = chosen_partitions(admin, options, &unled);
  reading_plan made;
  if (chosen.empty()) return made;
  if (!options.stop_at_end && !needs_bounds(options.range)) {
    for (const topic_partition& where : chosen)
      made.partitions.push_back({where.topic, where.partition, begin_of(options.range.from, offset_bounds{})});
    if (options.range.from.what == starting_point::kind::timestamp)
      resolve_times(admin, options.cluster, interrupted, made.partitions);
    return made;
  }
  std::optional<timestamp_ms> begin, end;
  if (options.range.from.what == starting_point::kind::timestamp) begin = options.range.from.value;
  if (options.range.until.what == range_end::kind::timestamp) end = options.range.until.value;
  const time_range times{begin.value_or(std::numeric_limits<timestamp_ms>::min()), end.value_or(0),
                         options.assumes_order};
  // A group commits offsets, so it could not leave out a later record and still come back to it.
  const bool commits = options.group || !config.group_id.empty();
  const bool by_time = end && times.begin < times.end && !commits;
  bool ends_at_later_record = false;
  if (by_time) made.limits.set_times(times);
  const bool by_offset = options.range.from.what == starting_point::kind::absolute;
  std::map<topic_partition, std::int64_t> too_short;
  made.failed = only.empty() ? std::move(unled) : without_leader(admin, {chosen.begin(), chosen.end()});
  std::erase_if(chosen, [&](const topic_partition& where) { return made.failed.contains(where); });
  // An end includes the records that an open transaction still hides.
  const bool has_end = options.stop_at_end || options.range.until != range_end{};
  auto logs = look_up_bounds(admin, chosen, begin, end, config.read_committed && !has_end);
  check_times(admin, options.cluster, interrupted, begin, end, logs);
  if (has_end && config.read_committed && options.wants_latest()) made.hidden = end_at_transactions(admin, logs);
  // The first records are counted only as far as they can be read, but reading then goes on to the end.
  std::map<topic_partition, range_bounds> countable = logs;
  blocked_offsets uncounted;
  if (has_end && config.read_committed && options.range.from.what == starting_point::kind::after_oldest)
    uncounted = end_at_transactions(admin, countable);
  std::erase_if(countable, [&](const auto& one) {
    if (one.second.bounds.failure) made.failed.emplace(one.first, one.second.bounds.failure);
    return static_cast<bool>(one.second.bounds.failure);
  });
  const std::map<topic_partition, std::int64_t> counted = count_records(admin, options, config, countable, interrupted);
  for (const auto& [where, offset] : uncounted) {
    if (!counted.contains(where) || counted.at(where) < offset) continue;
    made.failed.emplace(where, error(client_errc::timed_out,
                                     "an open transaction hides its first record to print; see "
                                     "kafka-cli transactions list"));
  }
  for (const auto& [where, known] : logs) {
    if (made.failed.contains(where)) continue;
    const auto found = counted.find(where);
    position from = found != counted.end() ? position::at(found->second) : begin_of(options.range.from, known);
    std::int64_t first = from.what() == position::kind::absolute ? from.value() : known.bounds.oldest;
    const auto last = end_of(options.range.until, known, options.stop_at_end);
    const bool is_beyond_log = first > known.bounds.newest && !made.hidden.contains(where);
    if (by_offset && last && *last <= first && is_beyond_log) {
      if (config.offset_reset == offset_reset::none) {
        too_short.emplace(where, known.bounds.newest);
        continue;
      }
      // The reset is not left to the consumer. Until it learns that the offset does not exist, its position is after
      // the end, as if everything were read.
      from = reset_of(config);
      first = -1;
    }
    made.partitions.push_back({where.topic, where.partition, from});
    if (last) made.limits.of(where.topic).add(where.partition, first, by_time ? known.bounds.newest : *last, last);
    if (end && commits && last && *last + 1 < known.bounds.newest) ends_at_later_record = true;
  }
  if (ends_at_later_record) {
    notice(
        "kafka-cli: consume: with a group, a partition ends before its first record with a timestamp after the range; "
        "any records of the range that follow it stay unread");
  }
  if (too_short.empty()) return made;
  const std::string reported = describe_short(options.range.from.value, too_short);
  if (made.partitions.empty()) throw error(client_errc::no_such_offset, reported);
  std::fprintf(stderr, "kafka-cli: %s: %s; reading the other partitions\n", options.command, reported.c_str());
  return made;
}

/// A consumer with the warnings that it has logged.
class logged_consumer {
 public:
  explicit logged_consumer(consumer_config config) : client(with_log(std::move(config))) {}

  warning_log warnings;
  consumer client;

 private:
  consumer_config with_log(consumer_config config) {
    config.log = warnings.before(std::move(config.log));
    return config;
  }
};

/// Whether the plan needs only the partitions of one topic. The consumer can look those up on a connection that it
/// needs anyway, which saves an admin client's handshake and login.
bool needs_only_partitions(const consume_options& options, const consumer_config& config) {
  return !options.pattern && options.topics.size() == 1 && config.group_id.empty() && !options.stop_at_end &&
         !needs_bounds(options.range) && options.range.from.what != starting_point::kind::timestamp;
}

/// Like make_plan, for that case.
reading_plan plan_with(consumer& reader, const consume_options& options, interrupts& interrupted) {
  std::stop_source stop;
  const interrupts::guard waking(interrupted, [&stop] { stop.request_stop(); });
  const topic_choice chosen{options.topics.front(), options.partitions};
  error failure;
  const std::vector<topic_partition> all =
      reader.partitions_of(chosen.topic, failure, make_admin_config(options.cluster).api_timeout, stop.get_token());
  if (failure) throw interrupted ? error(client_errc::closed) : failure;
  reading_plan made;
  for (const topic_partition& where : chosen_from({all.begin(), all.end()}, chosen))
    made.partitions.push_back({where.topic, where.partition, begin_of(options.range.from, offset_bounds{})});
  return made;
}

/// Finds the topics and partitions that are added while the command reads.
class follower {
 public:
  follower(const consume_options& options, const consumer_config& config, const reading_plan& planned)
      : topics_(planned.partitions), watch_(options.cluster, wanted(options), pause(config)) {}

  /// Makes `reader` read what was added. Does not wait for the cluster.
  void step(consumer& reader) {
    const auto there = watch_.take_news();
    if (!there) return;
    const auto progress_of = [&reader](const topic_partition& where) {
      return followed_topics::progress{reader.position_of(where), reader.topic_id_of(where)};
    };
    if (auto partitions = topics_.note(*there, progress_of)) reader.assign(*std::move(partitions));
  }

 private:
  static std::function<std::vector<std::string>(admin&, error&)> wanted(const consume_options& options) {
    if (!options.pattern) return [names = options.topics](const auto&...) { return names; };
    return [filter = name_filter("--pattern", options.pattern)](admin& client, error& failure) {
      return matching_topics(client, filter, failure);
    };
  }
  static std::chrono::milliseconds pause(const consumer_config& config) {
    return std::min(config.connection.metadata_max_age, new_topics_pause);
  }

  followed_topics topics_;
  topic_watch watch_;
};

/// Reads until the limits, the count or a time limit are reached, or until a signal arrives.
class reading {
 public:
  /// `order`: takes the records instead of the output, unless it is null. `starts_by`: until then, a consumer without
  /// a first fetch may only be far from its brokers.
  reading(const consume_options& options, const consumer_config& config, logged_consumer& source, reading_plan& planned,
          reading_timer& timer, time_order* order, record_sink& writer, context& work,
          outage::clock::time_point starts_by)
      : options_(options),
        limits_(planned.limits),
        timer_(timer),
        order_(order),
        work_(work),
        writer_(writer),
        compacted_(options.cluster, work.interrupted),
        commits_(config.auto_commit && !config.group_id.empty()),
        fetch_wait_max_(config.fetch_wait_max),
        follower_(options.follow_new ? std::make_unique<follower>(options, config, planned) : nullptr),
        idle_(planned.partitions.empty()),
        from_(source.client),
        watch_(options.cluster, source.warnings, watched(starts_by)) {
    from_.assign(planned.partitions);
    // A group gets the later records in its next run.
    const range_end::kind until = options.range.until.what;
    if (options.prints_records && config.group_id.empty() &&
        (until == range_end::kind::none || until == range_end::kind::newest)) {
      limits_.extend_with(
          [this](const topic_partition& where, std::int64_t end) { return compacted_.extend(from_, where, end); });
    }
    if (options.prints_records && !options.assumes_order && limits_.scans_after_likely_ends())
      announces_scan_at_ = std::chrono::steady_clock::now() + scan_notice_delay;
    const auto total = limits_.total();
    const bool has_fewer = limits_.bounded() && total && options.count && *total < *options.count;
    if (options.searches()) {
      done_.found = 0;
    } else if (!has_fewer) {
      done_.records_total = options.count;
    }
  }

  /// Returns how many records were printed.
  std::uint64_t run() {
    const interrupts::guard waking(work_.interrupted, [this] { from_.wakeup(); });
    {
      progress_meter meter(shows_progress(options_, limits_.bounded()));
      while (!finished() && !work_.interrupted.waiting_ended()) {
        const records ready = next();
        write(ready, meter);
        update_progress(meter);
        announce_scan();
        if (!goes_on_after(ready)) break;
      }
      done_.share = share();
      meter.update(done_);
      // On a terminal, the last records take the place of the progress.
      work_.out.flush();
    }
    const bool is_over = timer_.is_over(std::chrono::steady_clock::now());
    const shortfall missing =
        finished() ? shortfall() : shortfall(from_, unfinished(), options_, transactions_, is_over);
    if (const error verdict = watch_.verdict(); verdict && !missing.is_overdue()) throw error(verdict);
    const error unclosed = from_.close(work_.interrupted ? work_.interrupted.closing_time() : 5000ms);
    if (missing.is_overdue() && limits_.has_passed_time_range()) {
      // Nothing suggests that the hidden records belong to the range.
      warn_of_transactions(missing.overdue(), options_, work_.interrupted);
    } else {
      missing.report(options_, work_.interrupted);
    }
    if (commits_ && unclosed && unclosed != broker_errc::group_authorization_failed) throw error(unclosed);
    if (!compacted_.outrun().empty())
      throw error(client_errc::timed_out, compacted_ends::describe(compacted_.outrun()));
    return shown_;
  }

 private:
  broker_watch::subject watched(outage::clock::time_point starts_by) {
    return {.command = options_.command,
            .consequence = "waiting to resume reading",
            .patience = answer_patience + fetch_wait_max_,
            .look =
                [this, starts_by] {
                  outage::signs seen = signs_of(from_.metrics(), polling_ && !idle_);
                  if (!seen.state && outage::clock::now() < starts_by) seen.state = broker_state::fine;
                  return seen;
                },
            .give_up =
                [this] {
                  work_.interrupted.end_waiting();
                  from_.wakeup();
                },
            .stalled = [this] { return longest_stall(from_.metrics().stalls, last_read_); }};
  }

  [[nodiscard]] bool finished() const { return limits_.finished() || (options_.count && shown_ >= *options_.count); }

  /// Notes the positions after a poll whose records were written. Returns false if a time limit is reached.
  bool goes_on_after(const records& batch) {
    const auto now = std::chrono::steady_clock::now();
    if (batch.empty() || compacted_.has_extended()) limits_.set_positions(from_);
    limits_.pause_finished(from_);
    timer_.note_activity(batch.empty() ? watch_.unreachable_at() : now);
    if (batch.empty() && options_.has_current_end()) transactions_.check_ends(from_, unfinished(), last_read_);
    return !timer_.is_over(now) && !(timer_.is_idle(now) && has_read_all()) && transactions_.given_up().empty();
  }

  [[nodiscard]] std::vector<topic_partition> unfinished() const {
    return limits_.bounded() ? limits_.unfinished() : from_.assigned();
  }

  bool has_read_all() {
    const std::vector<topic_partition> open = unfinished();
    const auto is_at_end = [this](const topic_partition& where) { return from_.is_at_end(where); };
    if (!std::ranges::all_of(open, is_at_end) || !stalls_of_brokers(from_).empty()) return false;
    if (finished() || work_.interrupted.waiting_ended()) return true;
    if (transactions_.hides_records(from_, open)) return false;
    // The lookup may take long, and the reader of the output may be waiting.
    work_.out.flush();
    const auto patience = std::max(end_patience, options_.cluster.timeout);
    bool is_confirmed = false;
    polling_ = true;
    try {
      is_confirmed = confirms_end(from_, open, watch_, timer_, patience);
    } catch (const error& why) {
      get_over(why);
    }
    polling_ = false;
    return is_confirmed;
  }

  /// How much is read, of what there is or of what is wanted.
  [[nodiscard]] std::optional<double> share() const {
    const std::optional<double> of_all = limits_.share();
    if (!options_.count) return of_all;
    return std::max(of_all.value_or(0), static_cast<double>(shown_) / static_cast<double>(*options_.count));
  }

  void update_progress(progress_meter& meter) {
    if (!meter.is_due()) return;
    done_.share = share();
    meter.update(done_);
  }

  /// Explains once why a range of time takes long, although its records may all have been printed.
  void announce_scan() {
    if (!announces_scan_at_ || std::chrono::steady_clock::now() < *announces_scan_at_) return;
    announces_scan_at_.reset();
    if (finished()) return;
    work_.out.flush();
    notice(std::string("kafka-cli: ") + options_.command + ": " + counted(limits_.left(), "offset") +
           " left to scan, because timestamps need not ascend; --assume-ordered stops at the first later record");
  }

  /// Waits for records. Before that, writes the buffered output, because its reader may be waiting for it.
  records next() {
    if (follower_) follow();
    if (!work_.out.text.empty()) {
      // A search may find nothing more for long, although its polls are never empty.
      const bool has_printed = std::exchange(shown_before_poll_, shown_) < shown_;
      records ready = has_printed ? poll(0ms) : records();
      if (!ready.empty()) return ready;
      work_.out.flush();
    }
    polling_ = true;
    records ready = poll(timer_.wait(limits_.bounded() ? position_pause : 1000ms, std::chrono::steady_clock::now()));
    polling_ = false;
    if (ready.empty()) check_reader();
    return ready;
  }

  void follow() {
    follower_->step(from_);
    if (idle_) idle_ = from_.assigned().empty();
  }

  records poll(std::chrono::milliseconds timeout) {
    error failure;
    records ready = from_.poll(timeout, failure);
    if (failure) get_over(failure);
    return ready;
  }

  /// Reports what keeps a partition from being read for now. Throws what does not pass by itself.
  void get_over(const error& why) {
    // Without a reset policy the consumer stops there. The follower may have seen the new topic already, and would not
    // assign it again.
    if (follower_ && why == client_errc::topic_recreated) {
      if (const auto& where = why.partition()) from_.seek(*where, position::oldest());
      return;
    }
    // A group that the properties name is not needed for reading.
    if (why == broker_errc::group_authorization_failed) return;
    // The watch reports an outage.
    if (why == client_errc::request_timed_out || breaks_connections(why) || watch_.explains(why)) return;
    if (!why.retriable() && why != broker_errc::unknown_topic_or_partition) throw error(why);
    notice(std::string("kafka-cli: ") + options_.command + ": continuing after an error: " + why.what());
  }

  void write(const records& batch, progress_meter& meter) {
    if (!batch.empty()) last_read_ = std::chrono::steady_clock::now();
    bool has_ended = false;
    std::exception_ptr undecoded;
    for (const record_view& record : batch) {
      // Decoding a batch, or printing it for a slow reader, may take longer than the duration.
      has_ended = has_ended || (options_.count && shown_ >= *options_.count) ||
                  (options_.duration && timer_.is_over(std::chrono::steady_clock::now()));
      bool is_handled = false;
      try {
        is_handled = !has_ended && limits_.take(record) && write(record, meter);
      } catch (const undecoded_record&) {
        undecoded = std::current_exception();
        has_ended = true;
      }
      if (!is_handled && commits_)
        left_out_.try_emplace({std::string(record.topic()), record.partition()}, record.offset());
    }
    if (commits_) work_.out.flush();
    for (const auto& [where, offset] : std::exchange(left_out_, {})) from_.seek(where, position::at(offset));
    if (!undecoded) return;
    (void)from_.close(5000ms);  // commits the records before it
    std::rethrow_exception(undecoded);
  }

  /// Returns false if a signal kept the record from being printed or filtered out.
  bool write(const record_view& record, progress_meter& meter) {
    const std::size_t text_begin = work_.out.text.size();
    const bool is_wanted = writer_.write(record);
    ++done_.records;
    done_.bytes += record.key().size() + record.value().size();
    // A batch may take long to search.
    if (done_.found) update_progress(meter);
    if (!is_wanted) return !writer_.stopped();
    if (order_) {
      // Leaves the output first, so that it is not printed if there is no room for it.
      held_.assign(work_.out.text, text_begin);
      work_.out.text.resize(text_begin);
      order_->add(shown_record(record), held_);
    }
    work_.out.step();
    ++shown_;
    if (done_.found) ++*done_.found;
    return true;
  }

  const consume_options& options_;
  topics_limits& limits_;
  reading_timer& timer_;
  time_order* const order_;
  std::string held_;
  context& work_;
  record_sink& writer_;
  compacted_ends compacted_;
  transaction_wait transactions_{options_.cluster.timeout};
  work_done done_;
  std::uint64_t shown_ = 0;
  std::uint64_t shown_before_poll_ = 0;
  /// Unset if there is nothing to announce.
  std::optional<std::chrono::steady_clock::time_point> announces_scan_at_;
  /// Whether the consumer commits automatically, which covers all records that earlier polls have returned.
  const bool commits_;
  /// With `commits_`: in each partition, the first record of the current batch that was left out.
  std::map<topic_partition, std::int64_t> left_out_;
  /// For the watch: how long a broker may hold a fetch, and whether a poll is waiting.
  const std::chrono::milliseconds fetch_wait_max_;
  std::atomic<bool> polling_{false};
  std::atomic<std::chrono::steady_clock::time_point> last_read_{std::chrono::steady_clock::now()};
  /// Only with --follow-new.
  std::unique_ptr<follower> follower_;
  /// Whether there is nothing to read yet.
  std::atomic<bool> idle_;
  consumer& from_;
  broker_watch watch_;
};

void begin_output(const consume_options& options, context& work) {
  if (options.csv_mark) work.out.text += "\xEF\xBB\xBF";
  if (options.csv) append_csv_heading(work.out.text);
}

void check_member(const consume_options& options) {
  const auto from = options.range.from.what;
  if (options.range.until != range_end{} ||
      (from != starting_point::kind::oldest && from != starting_point::kind::newest))
    throw usage_error("with --group, --from must be oldest or newest unless --partition is also given");
}

void consume_for_group(const consume_options& options, record_writer& writer, context& work) {
  // With --partition, the command does not join the group, but still commits offsets for it.
  const bool by_hand = !options.partitions.empty();
  if (!by_hand) check_member(options);
  consumer_config config = make_consumer_config(options.cluster);
  config.group_id = *options.group;
  if (!by_hand) {
    const bool oldest = options.range.from.what == starting_point::kind::oldest;
    config.offset_reset = oldest ? offset_reset::earliest : offset_reset::latest;
  }
  apply_last(options.cluster, config);
  if (options.read_committed) config.read_committed = true;
  // The command commits what it has printed. Automatic commits would add the records that were only polled.
  config.auto_commit = false;
  writer.commit_for(config.group_id);
  std::optional<reading_plan> chosen;
  if (admin_session admin(options.cluster, work.interrupted); by_hand) {
    chosen = make_plan(options, config, admin, work.interrupted);
  } else {
    // A member searches for its coordinator forever, and waits for topics that may be created later. So this first
    // checks that there is a cluster at all, and topics for a command that is to end.
    if (!options.stop_at_end) (void)admin->describe_cluster();
    check_topics_of_member(options, admin);
  }
  if (work.interrupted) return;
  const auto failed = chosen ? chosen->failed : std::map<topic_partition, error>();
  const blocked_offsets hidden = chosen ? chosen->hidden : blocked_offsets();
  if (!failed.empty() && chosen->partitions.empty()) throw describe_failed(failed);
  begin_output(options, work);
  const auto wanted = [&options](admin_session& admin) { return chosen_partitions(admin, options); };
  member_reading(options, std::move(config), std::move(chosen), wanted, writer, work).run();
  warn_of_transactions(hidden, options, work.interrupted);
  if (!failed.empty() && !work.interrupted) throw describe_failed(failed);
}

/// The configuration for reading without --group. The group of a properties file is an application's, whose offsets
/// must not move because somebody looks at a topic. One that -X names is meant for this command.
consumer_config make_groupless_config(const cluster_options& options) {
  consumer_config config = make_consumer_config(options);
  consumer_config given;
  apply_last(options, given);
  if (config.group_id.empty() || !given.group_id.empty()) return config;
  notice("kafka-cli: consume: ignoring group.id=" + config.group_id + " in the properties file; pass -g " +
         config.group_id + " to use it");
  config.group_id.clear();
  config.group_instance_id.clear();
  return config;
}

/// `order`: takes the records instead of the output, unless it is null. Returns reading_plan::hidden.
[[nodiscard]] blocked_offsets consume_without_group(const consume_options& options, consumer_config config,
                                                    time_order* order, record_sink& writer, context& work) {
  if (order && !config.group_id.empty())
    throw usage_error(
        "--last and --sort-by-time cannot be used with -X group.id, which commits records that are not printed");
  if (options.read_committed) config.read_committed = true;
  const auto began = std::chrono::steady_clock::now();
  const auto give_up_at = began + options.cluster.timeout;
  std::optional<logged_consumer> source;
  if (needs_only_partitions(options, config)) {
    give_up_soon(options.cluster, config.connection);
    source.emplace(config);
  }
  const auto plan = [&](const std::map<topic_partition, error>& only) {
    admin_session admin(options.cluster, work.interrupted);
    return make_plan(options, config, admin, work.interrupted, only);
  };
  reading_plan planned = source ? plan_with(source->client, options, work.interrupted) : plan({});
  // Planning took one connection and a lookup. The first fetch needs up to two more of each.
  const auto starts_by = began + 4 * (std::chrono::steady_clock::now() - began);
  begin_output(options, work);
  reading_timer timer(options.duration, options.idle_timeout, std::chrono::steady_clock::now());
  consume_options rest = options;
  if (order) rest.count.reset();
  blocked_offsets hidden;
  while (!work.interrupted) {
    hidden.merge(planned.hidden);
    if (!planned.limits.finished() && (planned.failed.empty() || !planned.partitions.empty())) {
      if (!source) source.emplace(config);
      const std::uint64_t printed =
          reading(rest, config, *source, planned, timer, order, writer, work, starts_by).run();
      source.reset();
      if (rest.count && (*rest.count -= std::min(printed, *rest.count)) == 0) return {};
    }
    // A partition may get a leader soon. The others are read by now.
    if (planned.failed.empty() || work.interrupted.waiting_ended()) break;
    const bool may_pass = std::all_of(planned.failed.begin(), planned.failed.end(),
                                      [](const auto& one) { return one.second.retriable(); });
    const auto now = std::chrono::steady_clock::now();
    if (!may_pass || now >= give_up_at || timer.is_over(now)) throw describe_failed(planned.failed);
    work.interrupted.wait_until(now + retry_pause);
    if (!work.interrupted) planned = plan(planned.failed);
  }
  return hidden;
}

/// Prints no record after a signal, because a part of the records would look like the whole result.
void consume_in_time_order(const consume_options& options, record_writer& writer, context& work) {
  std::uint64_t left = options.count.value_or(UINT64_MAX);
  time_order order(options.last ? time_order::keep::latest : time_order::keep::earliest, options.last.value_or(left));
  blocked_offsets hidden;
  error failure;
  try {
    hidden = consume_without_group(options, make_groupless_config(options.cluster), &order, writer, work);
  } catch (const error& why) {
    // What was read is printed first, as it is without sorting.
    failure = why;
  }
  if (!work.interrupted) {
    order.finish([&](std::string_view text) {
      work.out.text += text;
      work.out.step();
      return --left > 0 && !work.interrupted;
    });
    work.out.flush();
  }
  if (failure) throw error(failure);
  warn_of_transactions(hidden, options, work.interrupted);
}

}  // namespace

void scan_records(consume_options options, record_sink& sink, context& work) {
  options.stop_at_end = true;
  options.prints_records = false;
  consumer_config config = make_consumer_config(options.cluster);
  config.group_id.clear();
  config.group_instance_id.clear();
  if (!config.read_committed.is_set()) config.read_committed = false;
  // Retention may delete the first records meanwhile.
  const bool names_offset = options.range.from.what == starting_point::kind::absolute;
  config.offset_reset = names_offset ? offset_reset::none : offset_reset::earliest;
  const blocked_offsets hidden = consume_without_group(options, std::move(config), nullptr, sink, work);
  warn_of_transactions(hidden, options, work.interrupted);
}

void check_topics_of_member(const consume_options& options, admin_session& admin) {
  const bool needs_topics = options.stop_at_end || options.idle_timeout;
  if (!needs_topics && !options.duration) return;
  try {
    (void)chosen_partitions(admin, options);
  } catch (const error& why) {
    const bool is_missing = why == broker_errc::unknown_topic_or_partition || why == client_errc::invalid_argument;
    if (needs_topics || !is_missing) throw;
    notice(std::string("kafka-cli: consume: waiting for a topic: ") + why.what());
  }
}

void consume(const consume_options& options, context& work) {
  if (options.json && options.format) throw usage_error("--json and -f cannot be used together");
  if (options.csv && (options.json || options.format)) throw usage_error("--csv cannot be used with --json or -f");
  if (options.csv_mark && !options.csv) throw usage_error("--csv-mark requires --csv");
  if (options.format) (void)record_format(*options.format);
  if (options.count == 0U || options.last == 0U) return;
  record_writer writer(options, work);
  if (options.share_group) {
    begin_output(options, work);
    consume_for_share_group(options, writer, work);
  } else if (options.group) {
    consume_for_group(options, writer, work);
  } else if (options.sort_by_time) {
    consume_in_time_order(options, writer, work);
  } else {
    consumer_config config = make_groupless_config(options.cluster);
    if (config.auto_commit && !config.group_id.empty()) writer.commit_for(config.group_id);
    const blocked_offsets hidden = consume_without_group(options, std::move(config), nullptr, writer, work);
    warn_of_transactions(hidden, options, work.interrupted);
  }
  writer.finish();
}

}  // namespace kafka::cli
