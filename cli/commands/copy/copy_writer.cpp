// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_writer.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "cli/commands/copy/copy_topics.hpp"
#include "cli/commands/produce_options.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "client/facade/tool_producer.hpp"

namespace kafka::cli::copying {
namespace {

bool denies_transactions(const error& failure) {
  return failure == broker_errc::transactional_id_authorization_failed ||
         failure == broker_errc::cluster_authorization_failed || failure == broker_errc::unsupported_version ||
         failure == client_errc::unsupported_version || failure == broker_errc::unsupported_for_message_format;
}

bool needs_new_producer(const error& failure) {
  return failure == client_errc::timed_out || failure == broker_errc::invalid_producer_id_mapping ||
         failure == broker_errc::unknown_producer_id || failure == broker_errc::out_of_order_sequence_number ||
         failure == broker_errc::transaction_abortable || failure == broker_errc::invalid_txn_state;
}

/// If the error concerns only one topic, the advice to append to its message, which may be empty. Otherwise nullopt.
std::optional<const char*> advice_for_topic(const error& failure) {
  if (failure == broker_errc::message_too_large)
    return "; raise the target's max.message.bytes, or compress more with -z";
  if (failure == broker_errc::record_list_too_large)
    return "; raise the target's segment.bytes, or compress more with -z";
  if (failure == broker_errc::invalid_timestamp)
    return "; raise the target's message.timestamp.after.max.ms or before.max.ms";
  if (failure == broker_errc::unsupported_compression_type) return "; select another codec with -z";
  if (failure == broker_errc::invalid_record || failure == broker_errc::topic_authorization_failed ||
      failure == broker_errc::invalid_topic_exception || failure == broker_errc::policy_violation ||
      failure == broker_errc::unsupported_for_message_format || failure == client_errc::record_too_large)
    return "";
  return std::nullopt;
}

}  // namespace

copy_writer::copy_writer(copy_job& job, std::optional<compression> codec) : job_(job), codec_(codec) {
  if (codec) {
    is_transactional_ = job.uses_transactions.value_or(!job.options.without_transactions) && init_transactions();
    job.uses_transactions = is_transactional_;
    job.unsettled.erase(*codec);
  }
  if (!is_transactional_) start({});
}

copy_writer::~copy_writer() {
  if (is_open_ && codec_) settle();
  // The producer's destructor would still send what is queued, possibly after another run has taken over.
  (void)producer_->close(std::chrono::milliseconds(0));
}

void copy_writer::settle() {
  error failure;
  if (is_transactional_) {
    producer_->abort(failure, job_.interrupted.closing_time());
  } else {
    // Wait for the Produce requests in flight. The producer that continues the copy must find their records in the
    // target, and they must not be appended between that producer's own records.
    const auto drain = [this](std::chrono::milliseconds timeout) {
      producer_->purge(purge::queued);
      return producer_->flush(timeout);
    };
    failure = has_timed_out_ ? drain(job_.interrupted.closing_time()) : wait_for(drain, std::chrono::seconds(30));
  }
  if (!failure) job_.unsettled.erase(*codec_);
}

producer_config writer_config(const copy_job& job, std::optional<compression> codec, const std::string& id) {
  const cluster_options& options = job.target.options;
  // The buffer has room for the largest record that a consumer reads. send_window limits how much of the buffer is
  // used.
  producer_config config = make_config(options, producer_config{.client_id = options.program,
                                                                .linger = std::chrono::milliseconds(100),
                                                                .buffer_memory = 256U << 20U,
                                                                .max_block = options.timeout,
                                                                .metadata_max_idle = std::chrono::hours(24 * 20),
                                                                .compression_threads = -1});
  if (options.timeout_given) config.max_block = options.timeout;
  config.compression = codec.value_or(compression::none);
  if (codec != job.fixed_codec) config.compression_level.reset();
  lift_size_limit(config);
  // The user's properties may come from an application's configuration file. They must neither weaken the copy's
  // guarantees nor fence that application's producers.
  config.acks = acks::all;
  config.allow_auto_create_topics = false;
  config.retries = producer_config().retries;
  config.transactional_id = id;
  config.transactions_optional = false;
  if (!id.empty()) config.idempotence = idempotence::on;
  // The producer without a codec writes only `run_claim` records and heartbeats. It needs no idempotence, because
  // duplicates of those are harmless. Before Kafka 2.8, idempotence would require a permission that transactions do
  // not.
  if (!job.gets_producer_ids || !codec) config.idempotence = idempotence::off;
  config.in_flight_max = std::min(config.in_flight_max, config.idempotence == idempotence::off ? 1 : 5);
  if (!codec) config.linger = std::min(config.linger, std::chrono::milliseconds(100));
  return config;
}

void copy_writer::start(const std::string& id) {
  producer_config config = writer_config(job_, codec_, id);
  config.on_delivery = [this](const delivery_batch& batch) { note_delivery(batch); };
  producer_ = codec_ ? client::tool_producer::for_copies(std::move(config)) : producer(std::move(config));
}

bool copy_writer::init_transactions() {
  start(transactional_id(job_.options, job_.run, *codec_));
  const auto init = [this](std::chrono::milliseconds timeout) {
    error outcome;
    producer_->init_transactions(outcome, timeout);
    return outcome;
  };
  const error failure = wait_for(init, std::chrono::minutes(1));
  const bool is_first = !job_.uses_transactions.has_value();
  if (is_first && denies_transactions(failure)) {
    job_.gets_producer_ids = failure == broker_errc::transactional_id_authorization_failed;
    job_.warn("the target allows no transactions, so the copy works as with --no-transactions: " + failure.message() +
              (job_.gets_producer_ids ? "; allow the ids that begin with " + job_.options.progress_topic : ""));
    return false;
  }
  // A cluster with too few brokers for its transaction log never gets a coordinator.
  if (is_first && failure == client_errc::timed_out)
    throw std::runtime_error(failure.message() + "; if the target cannot have transactions, use --no-transactions");
  check(failure);
  return true;
}

error copy_writer::await_topics(std::vector<std::string> names, std::chrono::milliseconds timeout) {
  return producer_->wait_ready(std::move(names), timeout);
}

void copy_writer::begin() {
  if (is_open_) return;
  if (is_transactional_) {
    error failure;
    producer_->begin(failure);
    check(failure);
  }
  if (codec_) job_.unsettled.insert(*codec_);
  is_open_ = true;
}

void copy_writer::send(std::span<const message> records, std::uint64_t bytes) {
  begin();
  const topic_partition where{std::string(records.front().topic), *records.front().partition};
  std::unique_lock lock(mutex_);
  pending_[where].records += records.size();
  pending_[where].bytes += bytes;
  pending_bytes_ += bytes;
  lock.unlock();
  error failure;
  producer_->send(records, detached, failure);
  if (failure && !failure.partition() && failure.severity() != error_class::abortable)
    failure = failure.with_partition(where);
  check(failure);
}

void copy_writer::send_progress(const std::string& key, bytes_view value) {
  begin();
  error failure;
  producer_->send(
      {.topic = job_.options.progress_topic, .key = key, .value = value, .timestamp = wall_clock_now(), .partition = 0},
      detached, failure);
  check(failure);
}

void copy_writer::note_delivery(const delivery_batch& batch) {
  acknowledged_at_ = clock::now();
  topic_partition where{std::string(batch.topic()), batch.partition()};
  std::int64_t target = batch.base_offset();
  const std::lock_guard lock(mutex_);
  if (work_done& left = pending_[where]; left.records > 0) {
    const std::uint64_t bytes = left.bytes * batch.count() / left.records;
    left.records -= batch.count();
    left.bytes -= bytes;
    pending_bytes_ -= bytes;
  }
  if (batch.error()) {
    delivery_failures_.push_back(batch.error().with_partition(where));
  } else if (where.topic == job_.options.progress_topic) {
    job_.progress.note_written({target, target + static_cast<std::int64_t>(batch.count())}, codec_.has_value());
  } else if (target < 0) {
    delivery_failures_.push_back(
        error(broker_errc::duplicate_sequence_number, "a response for " + where.topic + " has no offset")
            .with_severity(error_class::retriable));
  } else {
    std::vector<offset_run>& runs = acknowledged_[std::move(where)];
    for (const std::uint64_t source : batch.opaques()) {
      const offset_run one{static_cast<std::int64_t>(source), target++, 1};
      if (!runs.empty() && runs.back().continues_with(one)) {
        ++runs.back().count;
      } else {
        runs.push_back(one);
      }
    }
  }
}

void copy_writer::take_acknowledged(acknowledged_runs& runs) {
  const std::lock_guard lock(mutex_);
  runs.merge(acknowledged_);
}

void copy_writer::push() {
  if (is_open_) (void)producer_->flush(std::chrono::milliseconds(1));
}

void copy_writer::drop_queued() {
  is_void_ = true;
  producer_->purge(purge::queued);
}

void copy_writer::flush(std::optional<std::chrono::milliseconds> patience, const std::function<void()>& on_delay) {
  if (!is_open_) return;
  int attempts = 0;
  const auto attempt = [&](std::chrono::milliseconds timeout) {
    if (on_delay && attempts > 0) on_delay();
    if (codec_ && ++attempts % 4 == 0) look_for_deleted_targets();
    return producer_->flush(timeout);
  };
  const error failure = wait_for(attempt, patience);
  if (!is_void_) check(failure);
}

void copy_writer::look_for_deleted_targets() {
  if (clock::now() - acknowledged_at_.load() < std::chrono::seconds(1)) return;
  const std::size_t ended = job_.ended_count();
  try {
    refresh_side(job_, job_.target);
  } catch (const error&) {
    return;  // if the target is down, the flush reports that
  }
  if (job_.ended_count() != ended) throw session_void();
}

void copy_writer::commit() {
  if (is_open_ && is_transactional_) {
    check(wait_for([this](std::chrono::milliseconds timeout) {
      error outcome;
      producer_->commit(outcome, timeout);
      return outcome;
    }));
  }
  job_.unsettled.erase(*codec_);
  is_open_ = false;
}

error copy_writer::wait_for(const std::function<error(std::chrono::milliseconds)>& call,
                            std::optional<std::chrono::milliseconds> patience) {
  if (job_.target.options.timeout_given && (codec_ || !patience)) patience = job_.target.options.timeout;
  const clock::time_point began = clock::now();
  for (bool is_reported = false;;) {
    error failure = call(std::chrono::milliseconds(500));
    if (codec_ && job_.uses_transactions == false)
      job_.is_stalled = failure && clock::now() - began >= std::chrono::milliseconds(1500);
    if (failure != client_errc::timed_out || !failure.retriable()) return failure;
    if (job_.interrupted.late().stop_requested()) return client_errc::closed;
    const auto silence = clock::now() - std::max(began, acknowledged_at_.load());
    has_timed_out_ = patience && silence >= *patience;
    if (has_timed_out_) return failure;
    if (silence >= std::chrono::seconds(5) && !std::exchange(is_reported, true))
      notice("kafka-cli: copy: waiting for the target: " + failure.cause());
  }
}

void copy_writer::check(const error& failure) {
  std::unique_lock lock(mutex_);
  std::vector<error> causes = std::exchange(delivery_failures_, {});
  lock.unlock();
  if (failure) causes.push_back(failure);
  if (causes.empty()) return;
  if (is_transactional_ && is_open_ && causes.front().severity() == error_class::abortable) {
    // In a failed transaction, the records of all topics get the same error. send_offsets() without offsets sends
    // nothing, but returns an error that names the partition at fault.
    error reason;
    producer_->send_offsets({}, {.group_id = job_.run}, reason, std::chrono::milliseconds(500));
    if (reason.code() == causes.front().code() && reason.partition()) causes.front() = reason;
  }
  for (const error& cause : causes) {
    if (end_rejected_topic(cause)) {
      if (is_transactional_) throw session_void();
      continue;
    }
    // The producer was fenced: either another copy process has taken over a topic, or the transaction has timed out.
    // The code that catches `session_void` finds out which by reading the progress topic.
    if (cause == broker_errc::producer_fenced || cause == broker_errc::invalid_producer_epoch)
      throw session_void{cause.with_context(job_.target.role)};
    job_.target.check(needs_new_producer(cause) ? cause.with_severity(error_class::retriable) : cause);
  }
}

bool copy_writer::end_rejected_topic(const error& failure) {
  if (!failure.partition() || failure.partition()->topic == job_.options.progress_topic) return false;
  topic_copy& topic = job_.with_target(failure.partition()->topic);
  const auto advice = advice_for_topic(failure);
  // The producer cancels the records that follow a rejected record, whose error has already stopped the copying of this
  // topic. Such a cancellation needs no further handling.
  if (!advice) return failure == client_errc::cancelled && topic.has_ended();
  job_.end(topic, failure.with_context(job_.target.role).message() + *advice);
  return true;
}

}  // namespace kafka::cli::copying
