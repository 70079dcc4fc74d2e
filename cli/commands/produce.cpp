// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <future>
#include <memory>
#include <stdexcept>
#include <utility>

#include <kafka/producer.hpp>

#include "base/syntax/phrases.hpp"
#include "cli/commands/produce_options.hpp"
#include "cli/commands/record_input.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/session/delivery_count.hpp"
#include "cli/session/progress.hpp"
#include "cli/session/rate_limit.hpp"
#include "cli/session/retention_watch.hpp"
#include "cli/session/send_window.hpp"
#include "cli/session/topic_trouble.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"
#include "cli/text/value_program.hpp"
#include "client/facade/tool_producer.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

void check(const produce_options& options) {
  const auto exclude = [](bool both, const char* words) {
    if (both) throw usage_error(std::string(words) + " cannot be used together");
  };
  exclude(options.value && !options.files.empty(), "-v and files");
  exclude(options.value && options.json, "-v and --json");
  exclude(options.value && options.csv, "-v and --csv");
  exclude(options.value && options.rate, "-v and --rate");
  exclude(options.value && !options.key_delimiter.empty(), "-v and -K");
  exclude(options.json && !options.key_delimiter.empty(), "--json and -K");
  exclude(options.csv && !options.key_delimiter.empty(), "--csv and -K");
  exclude(options.csv && options.json, "--csv and --json");
  exclude(options.delimiter && (options.value || options.csv), "-D and -v or --csv");
  exclude(options.whole_files && (options.value || options.csv || options.delimiter || !options.key_delimiter.empty()),
          "--whole-files and -v, --csv, -D or -K");
  exclude(options.encoder && (options.schemas.value.is_given() || options.schemas.registry.url),
          "--encode-with and a schema");
  exclude(options.keep_partition && options.partition, "--keep-partition and -p");
  if (options.keep_partition && !options.json && !options.csv)
    throw usage_error("--keep-partition requires --json or --csv");
  if (options.uses_current_time && !options.json && !options.csv)
    throw usage_error("--current-time requires --json or --csv");
  if (options.topic.empty()) throw usage_error("produce requires a topic name");
}

/// What to change if a record is too large, or too few replicas are in sync. Empty for any other error.
std::string remedy_for(const error& failure, const std::string& topic) {
  if (failure == broker_errc::message_too_large)
    return "kafka-cli configs set " + topic + " max.message.bytes=... raises the limit";
  if (failure == broker_errc::record_list_too_large)
    return "kafka-cli configs set " + topic + " segment.bytes=... raises the limit";
  if (failure == client_errc::record_too_large)
    return "use -X max.request.size=... and -X buffer.memory=... to raise the limit";
  if (failure == broker_errc::not_enough_replicas || failure == broker_errc::not_enough_replicas_after_append)
    return "start the missing brokers, or lower the minimum with kafka-cli configs set " + topic +
           " min.insync.replicas=...";
  return {};
}

/// Whether brokers respond in this way once the coordinator has aborted the producer's transaction.
bool follows_abort(const error& failure) {
  return failure == broker_errc::invalid_producer_epoch || failure == broker_errc::producer_fenced ||
         failure == broker_errc::invalid_txn_state || failure == broker_errc::transaction_abortable ||
         failure == broker_errc::invalid_producer_id_mapping;
}

error with_remedy(const error& failure, const std::string& remedy) {
  if (remedy.empty()) return failure;
  return error(failure.code(), failure.cause() + "; " + remedy, failure.severity(), failure.outcome());
}

/// Throws if the topic does not have the partition `wanted`. The producer would wait for it for max.block.ms. Brokers
/// learn of new partitions one after the other, but in less than a second. Whatever else is wrong is left to the
/// producer. Returns how many partitions need no further check.
std::int32_t check_partition(const produce_options& options, std::int32_t wanted, interrupts& interrupted) {
  constexpr std::chrono::milliseconds patience = 1s;
  cluster_options asked = options.cluster;
  if (asked.timeout_given) asked.timeout = std::min(asked.timeout, patience);
  admin_session admin(asked, interrupted);
  const auto until = std::chrono::steady_clock::now() + patience;
  while (!interrupted) {
    error failure;
    const std::vector<topic_description> topics = admin->describe_topics({options.topic}, failure);
    // What does not pass is final: a refused login, as accounts get locked, and an address where no broker is.
    if (failure && !failure.retriable() && failure != client_errc::closed) throw error(failure);
    if (failure || topics.at(0).failure) break;
    const auto count = static_cast<std::int32_t>(topics[0].partitions.size());
    if (wanted < count) return count;
    if (std::chrono::steady_clock::now() >= until) {
      throw error(client_errc::invalid_argument, "topic " + options.topic + " has " + counted(count, "partition") +
                                                     ", so there is no partition " + std::to_string(wanted) +
                                                     "; to add partitions, use kafka-cli topics add-partitions " +
                                                     options.topic + " COUNT");
    }
    interrupted.wait_until(std::chrono::steady_clock::now() + 100ms);
  }
  return wanted + 1;
}

/// Whether records are typed at a terminal. A progress line would appear between them.
bool are_typed(const produce_options& options) {
  const std::vector<std::string>& files = options.files;
  const bool reads_input = files.empty() || std::find(files.begin(), files.end(), standard_input) != files.end();
  return reads_input && is_terminal(input_descriptor);
}

/// About the size of the lines from which these records came.
std::uint64_t line_bytes_of(const records& of) {
  std::uint64_t bytes = 0;
  for (const record_view& each : of) bytes += each.key().size() + each.value().size() + 1;
  return bytes;
}

/// About the size of the record in a batch, before compression.
std::uint64_t batch_bytes_of(const message& record) {
  constexpr std::uint64_t framing = 8;
  std::uint64_t bytes = framing + record.key.size() + record.value.size();
  for (const bytes_view piece : record.value_pieces) bytes += piece.size();
  for (const header& one : record.headers) bytes += one.key.size() + one.value.size();
  return bytes;
}

/// Gives a batch the time to fill from a file. A slow broker needs as long for a part of a batch as for a full one.
/// This adds no idle time, because the command flushes whenever it stops reading.
constexpr auto file_linger = 50ms;

/// `lost_bytes` counts what was not delivered.
producer_config config_of(const produce_options& options, bool reads_files, delivery_count& count,
                          std::atomic<std::uint64_t>& lost_bytes, warning_log& warnings, interrupts& interrupted) {
  producer_config config = make_producer_config(options.cluster);
  if (options.compression) config.compression = *options.compression;
  lift_size_limit(config);
  if (reads_files && !options.rate && !options.encoder && config.delivery_timeout >= 1s)
    config.linger = make_producer_config(options.cluster, file_linger).linger;
  config.on_delivery = [&](const delivery_batch& batch) {
    count.note(batch);
    if (batch) return;
    lost_bytes += line_bytes_of(batch.content());
    // Ends the command, even if its input never ends.
    interrupted.end_waiting();
  };
  config.log = warnings.before(std::move(config.log));
  give_up_soon(options.cluster, config.connection);
  return config;
}

/// No record that this producer accepts is larger. Low settings do not lower it, because input may be padded.
std::uint64_t record_bytes_max(const producer_config& config) {
  const auto request = static_cast<std::size_t>(config.request_bytes_max.value_or(INT32_MAX));
  return std::max(std::min(request, config.buffer_memory), producer_config().buffer_memory);
}

std::unique_ptr<value_program> encoder_of(const produce_options& options, const context& work) {
  if (!options.encoder) return nullptr;
  return std::make_unique<value_program>(*options.encoder, "--encode-with", options.cluster.timeout,
                                         work.interrupted.stop());
}

/// One run of the command. Sends everything; with a transactional id, in one transaction.
class production {
 public:
  /// `reads_files`: the input never makes the command wait, as a pipe or a terminal can.
  production(const produce_options& options, context& work, bool reads_files = false)
      : options_(options),
        work_(work),
        encoder_(encoder_of(options, work)),
        config_(config_of(options, reads_files, count_, lost_bytes_, warnings_, work.interrupted)),
        to_(options.is_restore ? client::tool_producer::for_copies(config_)
                               : client::tool_producer::for_input(config_)),
        window_(config_.delivery_timeout),
        retention_(options.cluster, options.topic, config_, work.interrupted),
        watch_(options.cluster, warnings_, watched()) {
    work.interrupted.set_last_words([this] { return "produce: interrupted: " + counts(); });
  }
  production(const production&) = delete;
  production& operator=(const production&) = delete;
  ~production() { work_.interrupted.set_last_words({}); }

  void run(record_input& input) {
    input.limit_records(record_bytes_max(config_));
    if (transactional()) begin();
    // Saves a round trip for each further topic. No record waits for this, and closing the producer ends it.
    std::future<error> lookup;
    if (options_.topics_of_files.size() > 1)
      lookup = std::async(std::launch::async, [this] { return to_.wait_ready(options_.topics_of_files); });
    {
      progress_meter meter(!are_typed(options_));
      send_all(input, meter);
      update_progress(input, meter);
      lines_read_ = input.lines_read();
      if (const error verdict = watch_.verdict()) failure_ = verdict;
      const bool good = complete();
      if (transactional()) end(good);
      if (const error closed = to_.close(closing_time()); closed && !failure_) failure_ = closed;
      if (const auto number = count_.first_failed(); number != delivery_count::first_failed_none)
        note_failure(input, number);
      if (is_refused()) {
        erase_progress();
      } else if (!transactional() || committed_) {
        show_summary(meter);
      }
    }
    for (const std::string& remark : input.remarks()) notice("produce: " + remark);
    remark_on_export(input);
    report();
  }

  void run_one(const message& given) {
    const message* record = encoded(given);
    if (!record) return;
    if (transactional()) begin();
    delivery sent;
    {
      const interrupts::guard waking(work_.interrupted, [this] { give_up_waiting(); });
      sending_ = true;
      sent = to_.send(*record, failure_);
      if (!failure_) accepted_ = 1;
    }
    if (transactional()) end(!failure_ && !work_.interrupted);
    (void)to_.close(closing_time());
    if (const error verdict = watch_.verdict()) throw error(with_ending(verdict));
    if (failure_ && work_.interrupted && ending_.empty()) {
      ending_ = failure_.outcome() == write_outcome::unknown ? "it is not known whether the record was delivered"
                                                             : "the record was not delivered";
    }
    if (failure_ && !work_.interrupted) throw error(with_ending(explained(failure_)));
    if (!ending_.empty()) return say_interrupted();
    work_.out.text += std::to_string(sent.partition) + '\t' + std::to_string(sent.offset) + '\n';
  }

 private:
  [[nodiscard]] bool transactional() const noexcept { return !config_.transactional_id.empty(); }

  /// The callbacks run on the watch's thread, which ends before the producer does.
  broker_watch::subject watched() {
    return {.command = "produce",
            .consequence = "records are waiting to be sent",
            .patience = answer_patience + 500ms + config_.linger,
            .look =
                [this] {
                  const producer_metrics now = to_.metrics();
                  // A record that is not accepted yet may wait for its topic. That alone is no outage. If there never
                  // was a broker, the command ends by itself, unless the user set a timeout.
                  const bool waits =
                      now.records_pending > 0 ||
                      (sending_ && warnings_.count() > 0 && (options_.cluster.timeout_given || !now.brokers.empty()));
                  outage::signs seen = signs_of(now, count_.delivered(), waits);
                  seen.is_slow = is_slow_;
                  return seen;
                },
            .give_up =
                [this] {
                  work_.interrupted.end_waiting();
                  give_up_waiting();
                },
            .obstacle = [this] { return obstacle(); }};
  }

  /// For the watch. If no broker can be reached, asking would only delay its report.
  [[nodiscard]] error obstacle() const {
    const producer_metrics now = to_.metrics();
    const bool is_connected =
        std::any_of(now.brokers.begin(), now.brokers.end(), [](const auto& one) { return one.second.connected; });
    if (!is_connected && warnings_.count() > 0) return {};
    const stall longest = longest_stall(now.stalls, {});
    const std::string& topic = longest.partition.topic.empty() ? options_.topic : longest.partition.topic;
    const error why = why_not_stored(options_.cluster, topic, options_.partition);
    return why ? with_remedy(why, remedy_for(why, topic)) : longest.last_error;
  }

  void note_failure(const record_input& input, std::uint64_t number) {
    failed_at_ = input.place_of(number);
    failed_topic_ = input.topic_of(number);
  }

  /// An error of a record, with what to change. If the record waited in vain, asks the cluster what for.
  [[nodiscard]] error explained(const error& failure) const {
    std::string remedy = remedy_for(failure, failed_topic_);
    if (failure == client_errc::timed_out && !work_.interrupted && !lacks_brokers())
      remedy = remedy_for(why_not_stored(options_.cluster, failed_topic_, options_.partition), failed_topic_);
    if (is_overdue_ && follows_abort(failure)) {
      remedy = "the load took longer than the transaction timeout of " + seconds_text(config_.transaction_timeout) +
               "; raise it with -X transaction.timeout.ms=..., up to the brokers' transaction.max.timeout.ms";
    }
    return with_remedy(failure, remedy);
  }

  /// Whether the error says it all, because nothing was delivered.
  [[nodiscard]] bool is_refused() const {
    return count_.delivered() == 0 && (failure_ || count_.failed() > 0 || !complaint_.empty());
  }

  /// Whether a record waited in vain for the first answer of any broker.
  [[nodiscard]] bool lacks_brokers() const {
    return failure_ && warnings_.count() > 0 && to_.metrics().brokers.empty();
  }

  void begin() {
    const interrupts::guard closing(work_.interrupted, [this] { (void)to_.close(0ms); });
    try {
      to_.init_transactions(std::max(options_.cluster.timeout, std::chrono::milliseconds(1)));
      to_.begin();
      began_at_ = std::chrono::steady_clock::now();
    } catch (const error&) {
      if (work_.interrupted) ending_ = "nothing was sent";
      say_interrupted();
      throw;
    }
  }

  /// How long to wait for records in flight. While brokers are unreachable, these are as good as lost.
  [[nodiscard]] std::chrono::milliseconds closing_time() const {
    return watch_.sees_outage() ? 500ms : work_.interrupted ? work_.interrupted.closing_time() : 5000ms;
  }

  /// Ends whatever the command waits for. Called on the signal's thread or the watch's. An open transaction must still
  /// be aborted, which a closed producer could not do.
  void give_up_waiting() {
    if (transactional() && accepted_ > 0) {
      to_.purge(purge::all);
    } else {
      (void)to_.close(closing_time());
    }
  }

  /// Whether to continue: no signal arrived, no record failed, and brokers were not unreachable for too long.
  [[nodiscard]] bool goes_on() const { return !work_.interrupted.waiting_ended(); }

  /// Sends all records and waits for their outcomes. Ends early after a signal, or when a record fails.
  void send_all(record_input& input, progress_meter& meter) {
    // The guard ends before the producer is closed or the transaction aborted. By then, the signal's call has returned
    // or will never come.
    const interrupts::guard waking(work_.interrupted, [this] { give_up_waiting(); });
    try {
      send_records(input, meter);
    } catch (const refused_timestamp& wrong) {
      complaint_ = input.place_of(wrong.opaque) + ": " + wrong.what();
    } catch (const error& failure) {
      // A signal ends a wait for the schema registry, or for the topic's settings, in this way.
      if (failure != client_errc::closed) complaint_ = failure.what();
    } catch (const std::exception& wrong) {
      complaint_ = wrong.what();
    }
    flush();
  }

  /// Waits for the outcome of all records, but no longer after the first failure. Returns whether to continue.
  bool flush() {
    while (goes_on()) {
      const error late = to_.flush(200ms);
      if (late == client_errc::timed_out) continue;
      if (!failure_) failure_ = late;
      break;
    }
    return !failure_ && goes_on();
  }

  void send_records(record_input& input, progress_meter& meter) {
    if (!options_.is_restore && input.has_timestamps() && input.can_rewind()) preview(input);
    std::optional<rate_limit> limit;
    if (options_.rate) limit.emplace(*options_.rate, std::chrono::steady_clock::now());
    std::string_view topic = options_.topic;
    while (goes_on()) {
      // During an outage, nothing is read: input that is not read cannot be lost.
      if (watch_.sees_outage()) {
        work_.interrupted.wait_until(std::chrono::steady_clock::now() + 50ms);
        continue;
      }
      if (window_.is_due() && !wait_for_room(input, meter)) return;
      const message* record = input.next();
      if (record && encoder_) record = encoded(*record, input);
      if (!record) return;
      // One topic at a time: a request that a broker has queued after another topic's could be appended long after a
      // kill, and the next restore would see no sign of it in this topic.
      if (options_.is_restore && std::exchange(topic, record->topic) != record->topic) {
        if (!flush()) return;
        window_.restart();
      }
      if (options_.omits && options_.omits(*record)) continue;
      if (limit && !wait_for_turn(*limit, input, meter)) return;
      if (!options_.is_restore && retention_.is_due(record->timestamp)) {
        old_record_ = *record;
        record = &old_record_;
        if (!retention_.admit(old_record_)) {
          if (!flush()) return;
          retention_.check(old_record_, count_.delivered());
        }
      }
      if (!send(*record)) {
        note_failure(input, record->opaque);
        return;
      }
      window_.add(batch_bytes_of(*record));
      accepted_bytes_ = input.line_bytes();
      // Only for some records, because reading the clock takes time.
      if (accepted_.fetch_add(1, std::memory_order_relaxed) % 1024 == 0) update_progress(input, meter);
    }
  }

  /// Reads the files ahead, so that an old record is refused before any other is sent.
  void preview(record_input& input) {
    bool has_record = false;
    const auto next = [&]() -> const message* {
      try {
        const message* record = input.next();
        has_record = true;
        return record;
      } catch (const std::runtime_error&) {
        if (!has_record) throw;
        return nullptr;  // the records before an invalid line are sent first
      }
    };
    retention_.preview(next, options_.partition);
    input.rewind();
  }

  /// The producer counts a response's throttle time before it reports the outcomes, so `finished` is read first.
  bool has_room(std::uint64_t finished, std::chrono::steady_clock::time_point now) {
    if (std::exchange(finished_before_, finished) != finished) {
      std::uint64_t throttle_ms = 0;
      for (const auto& [id, broker] : to_.metrics().brokers) throttle_ms += broker.throttle_ms;
      window_.note_throttling(std::chrono::milliseconds(throttle_ms), now);
    }
    return window_.has_room(finished, now);
  }

  /// Waits until brokers have taken enough of the earlier records. Returns false if the command ends before that.
  bool wait_for_room(const record_input& input, progress_meter& meter) {
    const auto began = std::chrono::steady_clock::now();
    std::uint64_t finished = count_.finished();
    if (has_room(finished, began)) return true;
    // Open batches get no more records for now, so they need not linger.
    (void)to_.flush(0ms);
    bool had_outage = false;
    do {
      update_progress(input, meter);
      count_.wait_for_more(finished, 100ms);
      if (!goes_on()) return false;
      had_outage = had_outage || watch_.sees_outage();
      finished = count_.finished();
    } while (!has_room(finished, std::chrono::steady_clock::now()));
    if (!had_outage) held_up_ += std::chrono::steady_clock::now() - began;
    is_slow_ = held_up_ >= 3s;
    return true;
  }

  /// The record with the value that the program makes of it. Null after a signal. Valid until the next call.
  const message* encoded(const message& record) {
    if (!encoder_ || record.value.is_null()) return &record;
    const auto value = encoder_->answer_to(record.value.view());
    if (!value) return nullptr;
    encoded_ = record;
    encoded_.value = bytes_view(*value);
    return &encoded_;
  }
  const message* encoded(const message& record, const record_input& input) {
    try {
      return encoded(record);
    } catch (const std::exception& wrong) {
      throw std::runtime_error(input.place_of(record.opaque) + ": " + wrong.what());
    }
  }

  /// Waits for the time of the next record. Returns false if the command ends before that.
  bool wait_for_turn(rate_limit& limit, const record_input& input, progress_meter& meter) {
    const auto now = std::chrono::steady_clock::now();
    const auto turn = limit.take(now);
    if (turn <= now) return goes_on();
    update_progress(input, meter);
    work_.interrupted.wait_until(turn);
    return goes_on();
  }

  /// Whether the topic has the partition that the record's line names. If not, see failure_. Also false after a signal.
  bool has_partition(const message& record) {
    const std::int32_t wanted = record.partition.value_or(-1);
    if (wanted < partitions_) return true;
    try {
      partitions_ = check_partition(options_, wanted, work_.interrupted);
    } catch (const error& thrown) {
      failure_ = thrown;
      refused_ = 1;
    }
    return !failure_ && goes_on();
  }

  /// Waits for buffer space as long as the command continues. Returns false if the record was not sent; see failure_.
  bool send(const message& record) {
    if (options_.keep_partition && !options_.is_restore && !has_partition(record)) return false;
    sending_.store(true, std::memory_order_relaxed);
    for (;;) {
      try {
        to_.send(record, detached);
        sending_.store(false, std::memory_order_relaxed);
        return true;
      } catch (const error& thrown) {
        if (thrown == client_errc::buffer_full && goes_on()) continue;
        sending_.store(false, std::memory_order_relaxed);
        failure_ = thrown;
        refused_ = 1;
        return false;
      }
    }
  }

  void update_progress(const record_input& input, progress_meter& meter) {
    done_.records = accepted_;
    done_.bytes = input.line_bytes();
    done_.bytes_read = input.bytes_read();
    done_.bytes_total = input.bytes_total();
    meter.update(done_);
  }

  [[nodiscard]] bool complete() const {
    return !work_.interrupted && complaint_.empty() && !failure_ && count_.failed() == 0 &&
           count_.delivered() == accepted_;
  }

  void note_duration() { is_overdue_ = std::chrono::steady_clock::now() - began_at_ >= config_.transaction_timeout; }

  /// Commits or aborts. Unless it commits, `ending_` says what happened.
  void end(bool good) {
    if (good) {
      const interrupts::guard closing(work_.interrupted, [this] { (void)to_.close(0ms); });
      to_.commit(failure_, std::max<std::chrono::milliseconds>(options_.cluster.timeout, config_.delivery_timeout));
      committed_ = !failure_;
      if (committed_) return;
      note_duration();
      // If a record timed out, the error has the same code, but the transaction must be aborted.
      const bool open_end = failure_ == client_errc::timed_out && failure_.retriable();
      if (open_end || failure_ == client_errc::closed || failure_.outcome() == write_outcome::unknown) {
        ending_ = "it is not known whether the transaction was committed";
        return;
      }
    } else {
      note_duration();
    }
    // This needs no guard, because a second Ctrl-C ends the program.
    error failure;
    to_.abort(failure, work_.interrupted.closing_time());
    if (is_overdue_ && follows_abort(failure) && failure_.outcome() != write_outcome::unknown) {
      ending_ = "the coordinator has aborted the transaction";
      return;
    }
    ending_ = failure ? std::string("the transaction could not be aborted, so the coordinator will abort it: ") +
                            failure.what()
                      : "the transaction was aborted";
  }

  void show_summary(const progress_meter& meter) const {
    const std::uint64_t lost =
        count_.delivered() == 0 ? accepted_bytes_ : std::min(accepted_bytes_, lost_bytes_.load());
    const work_done delivered{.records = count_.delivered(), .bytes = accepted_bytes_ - lost};
    notice(summary_text(delivered, meter.elapsed()));
  }

  /// Says where the result of `consume | produce` is not a copy.
  void remark_on_export(const record_input& input) const {
    if (input.highest_partition() > 0 && count_.delivered() > 0 && !options_.keep_partition && !options_.partition)
      notice("produce: the partitions in the input were ignored; --keep-partition and kafka-cli copy keep them");
    if (input.highest_partition() >= 0 && !input.bytes_total() && !complete())
      notice(
          "produce: if the input comes from consume --group, the group may have committed undelivered records; "
          "kafka-cli copy --append loses none");
  }

  void say_interrupted() const {
    if (!ending_.empty()) std::fprintf(stderr, "kafka-cli: produce: interrupted: %s\n", visible(ending_).c_str());
  }

  /// The outcomes of the records that the producer accepted. Thread-safe.
  [[nodiscard]] std::string counts() const {
    const std::uint64_t delivered = count_.delivered();
    const std::uint64_t failed = count_.failed();
    const std::uint64_t open = accepted_ - std::min<std::uint64_t>(accepted_, delivered + failed);
    std::string text = "records delivered: " + std::to_string(delivered) + ", failed: " + std::to_string(failed);
    if (open > 0) text += ", outcome unknown: " + std::to_string(open);
    return text;
  }

  /// The same for a run without a transaction, with the lines that were read but not sent.
  void distinguish() const {
    std::string text = counts() + ", read but not sent: " + std::to_string(lines_read_ - accepted_);
    if (count_.failed() > 0) {
      text += std::string("; first failure: ") + count_.first_failure().with_context(failed_at_).what();
    }
    std::fprintf(stderr, "kafka-cli: produce: interrupted: %s\n", visible(text).c_str());
  }

  [[nodiscard]] error with_ending(const error& failure) const {
    return ending_.empty() ? failure : failure.with_context(ending_);
  }

  /// Throws an error if anything went wrong. After a signal, prints the outcomes instead.
  void report() const {
    const std::uint64_t tried = accepted_ + refused_;
    const std::uint64_t lost = tried - std::min(tried, count_.delivered());
    error first = watch_.verdict();
    if (!first) first = explained(count_.failed() > 0 ? count_.first_failure() : failure_);
    // Without any broker, the records do not matter.
    if (first && complaint_.empty() && !work_.interrupted && lacks_brokers()) throw error(with_ending(first));
    if (!failed_at_.empty()) first = first.with_context(failed_at_);
    std::string losses = std::to_string(lost) + " of " + std::to_string(tried) + " records were not delivered";
    if (lines_read_ > tried) losses += ", " + std::to_string(lines_read_ - tried) + " more were read but not sent";
    if (!complaint_.empty()) {
      std::string text = complaint_;
      if (lost > 0) text += "; " + losses + ": " + first.what();
      throw std::runtime_error(ending_.empty() ? text : text + "; " + ending_);
    }
    if (work_.interrupted) return transactional() ? say_interrupted() : distinguish();
    if (lost > 0) throw error(with_ending(first.with_context(losses)));
    if (failure_) throw error(with_ending(explained(failure_)));
  }

  const produce_options& options_;
  context& work_;
  delivery_count count_;
  std::atomic<std::uint64_t> lost_bytes_{0};
  warning_log warnings_;
  /// How many records the producer accepted, and whether one waits to be accepted. Other threads read these.
  std::atomic<std::uint64_t> accepted_{0};
  std::atomic<bool> sending_{false};
  const std::unique_ptr<value_program> encoder_;
  message encoded_;
  /// The last record with an old timestamp, for which `retention_` may choose the partition.
  message old_record_;
  const producer_config config_;
  producer to_;
  send_window window_;
  retention_watch retention_;
  std::uint64_t finished_before_ = 0;
  /// How long the input has waited for brokers, apart from outages. The watch reads whether that is long.
  std::chrono::steady_clock::duration held_up_{};
  std::atomic<bool> is_slow_{false};
  /// The size of the lines whose records the producer accepted.
  std::uint64_t accepted_bytes_ = 0;
  std::uint64_t refused_ = 0;
  /// With --keep-partition: the topic has at least this many.
  std::int32_t partitions_ = 0;
  std::uint64_t lines_read_ = 0;
  work_done done_;
  /// Why a record could not be sent, or why the end could not be reached.
  error failure_;
  /// The line of the first record that could not be delivered.
  std::string failed_at_;
  std::string failed_topic_ = options_.topic;
  /// What is wrong with the input.
  std::string complaint_;
  std::chrono::steady_clock::time_point began_at_;
  /// Whether the transaction failed after its timeout had passed.
  bool is_overdue_ = false;
  bool committed_ = false;
  std::string ending_;
  /// The last member, because its thread uses the others.
  broker_watch watch_;
};

}  // namespace

void produce(const produce_options& options, context& work) {
  check(options);
  if (options.partition) (void)check_partition(options, *options.partition, work.interrupted);
  if (options.value) {
    line_records form(options, work.interrupted);
    const message& record = form.with_value(*options.value);
    production(options, work).run_one(record);
    return;
  }
  record_input input(options, work.interrupted);
  production(options, work, input.bytes_total().has_value()).run(input);
}

}  // namespace kafka::cli
