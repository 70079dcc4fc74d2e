// SPDX-License-Identifier: Apache-2.0
// What the loops tell a processor_machine. processor_machine_answers.cpp has the results of its calls.
#include "client/loops/processor/processor_machine.hpp"

#include <algorithm>

#include "base/assertion.hpp"
#include "base/deadline.hpp"
#include "base/keys_of.hpp"
#include "client/cluster/login_pacer.hpp"
#include "client/cluster/outages/outage_reporter.hpp"
#include "client/progress/failure_rules.hpp"

namespace kafka::client {

namespace {

/// If nothing asks for a transaction for this long, whatever has failed before is gone, for example with its partition.
constexpr std::chrono::seconds idle_recovery{1};

bool is_fenced(const error& why) noexcept {
  return why == broker_errc::producer_fenced || why == broker_errc::invalid_producer_epoch;
}

}  // namespace

bool is_permanent(const error& why, const connection_config& connection) noexcept {
  // Output that is rejected.
  if (is_rejected_by_broker(why)) return true;
  if (why == broker_errc::unsupported_compression_type || why == broker_errc::policy_violation) return true;
  // Input that cannot be read.
  if (why == client_errc::no_such_offset || why == client_errc::log_truncated) return true;
  if (why.next_offset()) return true;
  return needs_help(why) || exceeds_login_limit(why, connection.security);
}

processor_machine::processor_machine(const transactional_processor_config& config,
                                     std::chrono::milliseconds renewal_interval, steady_time now, std::uint64_t seed)
    : config_(config),
      renewal_interval_(renewal_interval),
      random_(seed),
      records_max_(config.batch_records_max),
      renew_at_(now + renewal_interval) {}

// --- runs

void processor_machine::begin_run(bool has_error_handler) {
  has_error_handler_ = has_error_handler;
  stop_deadline_.reset();
  wants_transaction_ = false;
  resume_at_ = {};
}

void processor_machine::stop(steady_time deadline) {
  stop_deadline_ = std::min(stop_deadline_.value_or(never), deadline);
}

void processor_machine::resume(steady_time now) {
  if (phase_ == phase::paused) {
    if (now < resume_at_) return;
    if (after_pause_ == phase::replacing_producer) return recover_producer();
    phase_ = after_pause_;
    idle_since_ = now;
  }
  if (phase_ != phase::idle) return;
  if (now >= renew_at_ && !stop_deadline_) wants_transaction_ = true;
  if (now < deadline_after(idle_since_, idle_recovery)) return;
  idle_since_ = never;
  actions_.has_recovered = true;
}

void processor_machine::recover_producer() {
  if (is_fenced(producer_failure_) || is_replacement_) {
    is_replacement_ = false;  // the next run makes another attempt
    actions_.fatal = producer_failure_;
    resume_at_ = never;
    return;
  }
  // Its successor does not wait for the limit once more.
  if (exceeds_login_limit(producer_failure_, config_.producer.connection.security)) was_accepted_ = false;
  phase_ = phase::replacing_producer;
}

void processor_machine::skip_backoff(steady_time now) {
  if (phase_ == phase::paused && after_pause_ == phase::idle) become_idle(now);
}

error processor_machine::final_error() const {
  if (is_fenced(producer_failure_) || producer_failure_ == client_errc::timed_out) return producer_failure_;
  return {};
}

steady_time processor_machine::deadline() const noexcept {
  if (phase_ == phase::paused) return resume_at_;
  if (phase_ == phase::open) return transaction_.opened_at + config_.batch_time_max;
  if (phase_ != phase::idle || stop_deadline_) return never;
  return std::min(renew_at_, deadline_after(idle_since_, idle_recovery));
}

void processor_machine::become_idle(steady_time now) {
  phase_ = phase::idle;
  idle_since_ = now;
}

void processor_machine::pause(phase then, steady_time until) {
  phase_ = phase::paused;
  after_pause_ = then;
  resume_at_ = until;
  wants_transaction_ = false;
}

// --- calls

bool processor_machine::start_call(steady_time now) {
  if (is_calling_) return false;
  if (phase_ == phase::idle) {
    if (!wants_transaction_ && first_positions_.empty()) return false;
    phase_ = phase::beginning;
    transaction_ = {};
  }
  if (phase_ == phase::reading_positions) {
    transaction_.is_renewing = now >= renew_at_;
    transaction_.ending_since = now;
  }
  const bool waits_for_loop = phase_ == phase::paused || phase_ == phase::open || phase_ == phase::adding;
  is_calling_ = !waits_for_loop;
  return is_calling_;
}

std::vector<topic_partition> processor_machine::input_partitions() const {
  return keys_of(inputs_);
}

// --- records

bool processor_machine::request_transaction() {
  if (accepts_record()) return true;
  commit();
  if (phase_ != phase::paused) wants_transaction_ = true;
  return false;
}

bool processor_machine::request_transaction_for(const processed_record& record) {
  if (!request_transaction()) return false;
  if (record.has == processed_record::result::no_output) return true;
  const suspect_range* const suspects = find_suspects(record);
  if (!suspects) return true;

  // A rejection of unconfirmed output would look like one of this record.
  const bool is_ambiguous = transaction_.output == output_state::unconfirmed;
  // Otherwise each attempt of a rejected record would abort the records before it again.
  const bool risks_others = record.offset == suspects->rejected && transaction_.records > 0;
  // The blocking loop remembers one failed record of a partition, so two would undo each other's letters for ever.
  const bool risks_letter = transaction_.letters > 0;
  if (!is_ambiguous && !risks_others && !risks_letter) return true;
  commit();
  wants_transaction_ = true;
  return false;
}

const processor_machine::suspect_range* processor_machine::find_suspects(const processed_record& record) const {
  if (suspects_.empty()) return nullptr;
  const auto found = suspects_.find({std::string(record.topic), record.partition});
  if (found == suspects_.end()) return nullptr;
  if (record.offset >= found->second.end) return nullptr;
  return &found->second;
}

bool processor_machine::is_suspect(const processed_record& record) const {
  return find_suspects(record) != nullptr;
}

bool processor_machine::continues_partition(const processed_record& record) const noexcept {
  if (!last_input_) return false;
  return last_input_->first.partition == record.partition && last_input_->first.topic == record.topic;
}

void processor_machine::begin_record(const processed_record& record, const uuid& topic_id) {
  KAFKA_ASSERT(phase_ == phase::open, "a record is added to an open transaction");
  if (!continues_partition(record)) {
    auto& entry = *inputs_.try_emplace({std::string(record.topic), record.partition}).first;
    auto& [where, known] = entry;
    if (!known.restart) known.restart = {where, record.offset, record.leader_epoch, {}, topic_id};
    last_input_ = &entry;
  }
  last_input_->second.end = record.offset + 1;
  phase_ = phase::adding;

  if (record.has == processed_record::result::no_output) return;
  if (record.has == processed_record::result::letter) ++transaction_.letters;
  transaction_.output = is_suspect(record) ? output_state::needs_check : output_state::unconfirmed;
}

bool processor_machine::start_check() {
  KAFKA_ASSERT(phase_ == phase::adding, "only the current record is checked");
  if (transaction_.output != output_state::needs_check) return false;
  phase_ = phase::flushing;
  return true;
}

void processor_machine::end_record() {
  KAFKA_ASSERT(phase_ == phase::adding, "a record ends once, and not after an abort");
  KAFKA_ASSERT(transaction_.output != output_state::needs_check, "the output of a suspect is awaited");
  ++transaction_.records;
  phase_ = phase::open;
}

void processor_machine::reject_record(steady_time now) {
  if (last_input_) {
    const auto& [where, known] = *last_input_;
    suspect_range& suspects = suspects_[where];
    suspects.end = std::max(suspects.end, known.end);
    suspects.rejected = known.end - 1;
  }
  abort_transaction({}, now);
}

// --- the end of a transaction

bool processor_machine::is_due(steady_time now) const noexcept {
  if (transaction_.records >= records_max_) return true;
  if (must_commit_first_positions()) return true;
  return now >= transaction_.opened_at + config_.batch_time_max;
}

void processor_machine::commit() {
  if (phase_ == phase::open) phase_ = phase::reading_positions;
}

void processor_machine::abort_transaction(const error& why, steady_time now) {
  if (phase_ == phase::idle && why) {
    ++failures_;
    transaction_ = {};
    judge_abort_cause(why);
    return pause(phase::idle, end_of_backoff(now));
  }
  if (!has_transaction() || phase_ == phase::committing) return;
  if (transaction_.abort_cause) return;
  if (why) ++failures_;
  transaction_.abort_cause = why;
  // Otherwise on_result() goes on with the abort.
  if (!is_calling_) phase_ = phase::aborting;
}

void processor_machine::abort_for_exception(steady_time now) {
  if (!has_transaction()) return;
  records_max_ = std::max<std::size_t>(transaction_.records, 1);
  abort_transaction({}, now);
}

// --- partitions

void processor_machine::add_first_position(group_offset position) {
  const topic_partition where = position.partition;
  first_positions_.insert_or_assign(where, std::move(position));
}

std::vector<group_offset> processor_machine::restart_offsets() const {
  std::vector<group_offset> out;
  for (const auto& [where, known] : inputs_) {
    if (known.restart) out.push_back(*known.restart);
  }
  return out;
}

void processor_machine::on_recreated(const std::vector<topic_partition>& replaced) {
  transaction_.spans_recreation = true;
  for (const topic_partition& where : replaced) inputs_.at(where).restart.reset();
  if (phase_ == phase::open) last_input_ = nullptr;
}

bool processor_machine::has_offset_of(const topic_partition& where) const {
  if (!has_transaction()) return false;
  if (inputs_.contains(where)) return true;
  return std::ranges::count(transaction_.offsets, where, &group_offset::partition) > 0;
}

bool processor_machine::is_committing_any(const std::vector<topic_partition>& partitions) const {
  if (!is_ready()) return false;
  return std::ranges::any_of(partitions, [this](const topic_partition& where) {
    return has_offset_of(where) || first_positions_.contains(where);
  });
}

void processor_machine::on_revoked(const std::vector<topic_partition>& partitions, steady_time now) {
  const auto is_in_transaction = [this](const topic_partition& where) { return has_offset_of(where); };
  if (std::ranges::any_of(partitions, is_in_transaction)) return on_lost(partitions, now);
  forget(partitions);
}

void processor_machine::on_lost(const std::vector<topic_partition>& partitions, steady_time now) {
  // The new owner reads the same records, so ours must not count.
  if (has_transaction())
    abort_transaction({broker_errc::illegal_generation, "the partitions were reassigned during the transaction"}, now);
  forget(partitions);
}

void processor_machine::forget(const std::vector<topic_partition>& partitions) {
  for (const topic_partition& where : partitions) {
    first_positions_.erase(where);
    suspects_.erase(where);
    if (inputs_.erase(where) > 0) last_input_ = nullptr;
  }
}

}  // namespace kafka::client
