// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_writer.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "cli/commands/produce_options.hpp"
#include "cli/text/notice.hpp"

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

}  // namespace

copy_writer::copy_writer(copy_job& job, topic_copy& topic) : job_(job), topic_(topic) {
  job.uses_transactions = job.uses_transactions.value_or(!job.options.without_transactions) && init_transactions();
  if (!*job.uses_transactions) producer_.emplace(config_for(false));
}

copy_writer::~copy_writer() {
  error ignored;
  if (open_since_) producer_->abort(ignored, job_.interrupted.closing_time());
}

producer_config copy_writer::config_for(bool transactional) {
  // The buffer has room for the largest record that a consumer reads. transaction_size limits its use.
  producer_config config = make_config(job_.target.options, producer_config{.client_id = job_.target.options.program,
                                                                            .linger = std::chrono::milliseconds(100),
                                                                            .buffer_memory = 256U << 20U});
  if (job_.target.options.timeout_given) config.max_block = job_.target.options.timeout;
  if (job_.options.codec) config.compression = parse_compression(*job_.options.codec).value_or(config.compression);
  lift_size_limit(config);
  // The properties may be an application's. They must neither weaken the guarantees nor fence its producers.
  config.acks = acks::all;
  config.allow_auto_create_topics = false;
  config.retries = producer_config().retries;
  config.transactional_id = transactional ? job_.transactional_id(topic_) : "";
  config.transactions_optional = false;
  if (transactional) config.idempotence = idempotence::on;
  if (!job_.gets_producer_ids) config.idempotence = idempotence::off;
  config.in_flight_max = std::min(config.in_flight_max, config.idempotence == idempotence::off ? 1 : 5);
  config.on_delivery = [this](const delivery_batch& batch) { note_delivery(batch); };
  transaction_timeout_ = config.transaction_timeout;
  return config;
}

bool copy_writer::init_transactions() {
  producer_.emplace(config_for(true));
  const auto init = [this](std::chrono::milliseconds timeout) {
    error outcome;
    producer_->init_transactions(outcome, timeout);
    return outcome;
  };
  const error failure = wait_for(init, std::chrono::minutes(1));
  const bool is_first = !job_.uses_transactions.has_value();
  if (is_first && denies_transactions(failure)) {
    job_.gets_producer_ids = failure == broker_errc::transactional_id_authorization_failed;
    job_.warn("the target allows no transactions, so a run after a failure may repeat records: " + failure.message());
    return false;
  }
  // A cluster with too few brokers for its transaction log never gets a coordinator.
  if (is_first && failure == client_errc::timed_out)
    throw std::runtime_error(failure.message() + "; if the target cannot have transactions, use --no-transactions");
  check(failure);
  return true;
}

void copy_writer::start() {
  for (auto& [number, part] : topic_.partitions) {
    if (!part.page.may_repeat) clean_.insert(number);
    if (!*job_.uses_transactions) part.page.may_repeat = true;
  }
  commit();
}

void copy_writer::finish() {
  commit();
  for (const std::int32_t number : clean_) topic_.partitions.at(number).page.may_repeat = false;
  commit();
}

std::uint64_t copy_writer::add(const record_view& record) {
  if (record.timestamp() < 0 && !std::exchange(has_reported_timestamp_, true))
    job_.warn("records of " + topic_.source.name + " without a timestamp get the time of the copy");
  unsent_.push_back({.topic = topic_.target.name,
                     .key = record.key(),
                     .value = record.value(),
                     .headers = record.headers(),
                     .timestamp = std::max<timestamp_ms>(record.timestamp(), -1),
                     .partition = record.partition(),
                     .opaque = static_cast<std::uint64_t>(record.offset())});
  ++pending_[record.partition()].read;
  std::uint64_t bytes = sizeof(offset_run) + record.key().size() + record.value().size();
  for (const header& each : unsent_.back().headers) bytes += each.key.size() + each.value.size();
  return bytes;
}

void copy_writer::begin() {
  if (!*job_.uses_transactions || open_since_) return;
  error failure;
  producer_->begin(failure);
  check(failure);
  open_since_ = clock::now();
}

void copy_writer::send() {
  if (unsent_.empty()) return;
  begin();
  error failure;
  producer_->send(std::span<const message>(unsent_), failure);
  check(failure);
  unsent_.clear();
}

void copy_writer::note_delivery(const delivery_batch& batch) {
  acknowledged_at_ = clock::now();
  const std::lock_guard lock(mutex_);
  if (!delivery_failure_) delivery_failure_ = batch.error();
  if (delivery_failure_ || batch.topic() != topic_.target.name) return;
  if (batch.base_offset() < 0) {
    delivery_failure_ =
        error(broker_errc::duplicate_sequence_number, "a response for " + topic_.target.name + " has no offset")
            .with_severity(error_class::retriable);
    return;
  }
  std::vector<offset_run>& runs = acknowledged_[batch.partition()];
  std::int64_t target = batch.base_offset();
  for (const std::uint64_t source : batch.opaques()) {
    const offset_run one{static_cast<std::int64_t>(source), target++, 1};
    if (!runs.empty() && runs.back().continues_with(one)) {
      ++runs.back().count;
    } else {
      runs.push_back(one);
    }
  }
}

void copy_writer::flush() {
  check(wait_for([this](std::chrono::milliseconds timeout) { return producer_->flush(timeout); }));
}

void copy_writer::send_page(const progress_page& page) {
  begin();
  error failure;
  producer_->send({.topic = job_.options.progress_topic,
                   .key = page_key(topic_.name, page),
                   .value = encode_page(page),
                   .partition = 0},
                  detached, failure);
  check(failure);
}

void copy_writer::add_runs(partition_copy& part, const std::vector<offset_run>& runs) {
  const std::int32_t number = part.page.partition;
  for (const offset_run& run : runs) {
    if (run.target < part.page.target_end())
      throw std::runtime_error("the target " + to_string(topic_partition{topic_.target.name, number}) +
                               " was truncated or recreated during the copy");
    if (const auto full = part.page.add(run)) send_page(*full);
    pending_[number].written += run.count;
  }
  clean_.insert(number);
}

void copy_writer::commit() {
  send();
  flush();
  std::unique_lock lock(mutex_);
  auto acknowledged = std::exchange(acknowledged_, {});
  lock.unlock();
  for (auto& [number, runs] : acknowledged) {
    // After a retry, batches may be reported in another order than they were written.
    std::ranges::sort(runs, {}, &offset_run::source);
    add_runs(topic_.partitions.at(number), runs);
  }
  for (const auto& [number, part] : topic_.partitions) {
    if (part.page != part.stored) send_page(part.page);
  }
  flush();
  if (open_since_) {
    check(wait_for([this](std::chrono::milliseconds timeout) {
      error outcome;
      producer_->commit(outcome, timeout);
      return outcome;
    }));
    open_since_.reset();
  }
  for (auto& [number, part] : topic_.partitions) {
    const pending_records counts = std::exchange(pending_[number], {});
    part.stored = part.page;
    part.read += counts.read;
    part.written += counts.written;
  }
}

error copy_writer::wait_for(const std::function<error(std::chrono::milliseconds)>& call,
                            std::optional<std::chrono::milliseconds> patience) {
  if (job_.target.options.timeout_given) patience = job_.target.options.timeout;
  const clock::time_point began = clock::now();
  for (bool is_reported = false;;) {
    error failure = call(std::chrono::milliseconds(500));
    if (failure != client_errc::timed_out || !failure.retriable()) return failure;
    if (job_.interrupted.late().stop_requested()) return client_errc::closed;
    const auto silence = clock::now() - std::max(began, acknowledged_at_.load());
    if (patience && silence >= *patience) return failure;
    if (silence >= std::chrono::seconds(5) && !std::exchange(is_reported, true))
      notice("kafka-cli: copy: waiting for the target: " + failure.cause());
  }
}

void copy_writer::check(const error& failure) {
  std::unique_lock lock(mutex_);
  const error cause = delivery_failure_ ? delivery_failure_ : failure;
  lock.unlock();
  if (!cause) return;
  // Brokers respond alike after they have aborted a transaction for its age. Only then may this run take over again.
  const bool is_fenced = cause == broker_errc::producer_fenced || cause == broker_errc::invalid_producer_epoch;
  if (is_fenced && (!open_since_ || clock::now() - *open_since_ < transaction_timeout_))
    throw std::runtime_error("another run has taken over the copy of " + topic_.source.name + ": " + cause.message());
  if (cause == broker_errc::message_too_large)
    throw std::runtime_error(cause.message() +
                             "; raise the target's max.message.bytes, or use -z if the source is compressed");
  if (cause == broker_errc::invalid_timestamp)
    throw std::runtime_error(cause.message() + "; raise the target's message.timestamp.after.max.ms or before.max.ms");
  job_.target.check(is_fenced || needs_new_producer(cause) ? cause.with_severity(error_class::retriable) : cause);
}

}  // namespace kafka::cli::copying
