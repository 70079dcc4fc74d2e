// SPDX-License-Identifier: Apache-2.0
// How the core runs a producer's machines.
#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "base/timed_list.hpp"
#include "client/cluster/telemetry_meter.hpp"
#include "client/core_parts.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/produce_machine.hpp"
#include "client/produce/transaction.hpp"

namespace kafka::client {

class core::producer_machines final : public producer_part {
 public:
  producer_machines(core& whole, const producer_config& config, accumulator& records, buffer_pool& pool)
      : core_(whole), records_(records) {
    const bool has_id = !config.transactional_id.empty();
    make_producer(config, pool, has_id && !config.transactions_optional);
    if (has_id && !transaction_) make_transactional_ = [this, config, &pool] { make_producer(config, pool, true); };
  }

  [[nodiscard]] const produce_machine& producer() const noexcept { return *producer_; }

  void take(event::flush_requested& event, steady_time) override {
    const std::uint64_t before = records_.next_batch_id();
    producer_->flush_before(before);
    const std::uint64_t awaited = flushes_.add(event.operation, std::min(before, event.before), event.deadline);
    flushes_by_batch_.emplace(awaited, event.operation);
  }

  void take(event::transaction_asked& event, steady_time now) override {
    if (make_transactional_ && std::holds_alternative<transaction_call::init>(event.call))
      std::exchange(make_transactional_, nullptr)();
    if (!transaction_) {
      const error why = make_transactional_ ? error(client_errc::invalid_state, "init_transactions was not called")
                                            : lack_of_transactional_id();
      return core_.out_.transaction_calls.push_back({event.operation, why});
    }
    if (auto* end = std::get_if<transaction_call::end>(&event.call)) {
      end->before = records_.next_batch_id();
      if (end->commit) producer_->flush_before(end->before);
    }
    // A move to another cluster can be noticed only if the current cluster's id is known, so request metadata.
    if (std::holds_alternative<transaction_call::init>(event.call) && cluster_id_.empty()) core_.metadata_.invalidate();
    const bool is_cancelled = event.stop.stop_requested();
    // A cancelled `begin` is not started. Any other cancelled call is started and then cancelled, so that it has the
    // same effect as if the cancellation had come later.
    if (!is_cancelled || !std::holds_alternative<transaction_call::begin>(event.call)) {
      transaction_->start(event.operation, std::move(event.call), event.deadline, now);
    }
    if (is_cancelled) transaction_->cancel(event.operation);
  }

  void take(event::transaction_cancelled& event, steady_time) override {
    if (transaction_) return transaction_->cancel(event.operation);
    core_.out_.transaction_calls.push_back(cancelled_call(event.operation));
  }

  void take(event::record_rejected& event, steady_time) override {
    if (transaction_) transaction_->on_record_rejected(event.why);
  }

  void take(event::operation_cancelled& event, steady_time) override {
    if (flushes_.find(event.operation)) flushes_by_batch_.erase({flushes_.take(event.operation), event.operation});
  }

  void take(event::closed& event, steady_time now) override {
    if (transaction_) transaction_->fail_all(event.why);
    producer_->fail_all(event.why, now);
  }

  void on_reply(owner to, reply& answer, steady_time now) override {
    follow_cluster(now);
    if (to == owner::producer) return core_.learn(producer_->on_reply(answer, core_.metadata_, now), false);
    if (!transaction_) return;
    core_.learn(transaction_->on_reply(answer, now), false);
    // If AddPartitionsToTxn has rejected a partition as unknown, its topic may have been deleted. Request metadata,
    // which lets the broker auto-create the topic. No Produce response would cause that request, because records are
    // not sent until their partition is in the transaction.
    if (transaction_->take_unknown_partition() && core_.config_.allow_auto_create_topics) core_.metadata_.invalidate();
  }

  void step(std::vector<outgoing>& out, steady_time now) override {
    follow_cluster(now);
    producer_->step(core_.metadata_, core_.next_request_, now, out);
    if (!transaction_) return;
    if (transaction_->wants_purge()) producer_->purge(purge::queued, transaction_->purge_reason(), now);
    const bool knows_cluster = !cluster_id_.empty() || core_.metadata_.as_of() != steady_time::min();
    const error* const lacks_metadata = knows_cluster ? nullptr : &core_.last_failure();
    transaction_->step({records_.oldest_batch_id(), producer_->idle(), lacks_metadata}, core_.next_request_, now, out);
  }

  void collect() override {
    core_.out_.requests.swap(producer_->observed());
    core_.out_.batches.swap(producer_->completed());
    if (transaction_) {
      if (auto why = transaction_->take_failure()) core_.out_.transaction_failure.push_back(std::move(*why));
      append_all(core_.out_.transaction_calls, transaction_->take_completed());
    }
  }

  void collect_flushes(steady_time now) override {
    if (flushes_.empty()) return;
    const std::uint64_t oldest = records_.oldest_batch_id();
    std::vector<operation_id> over;
    for (const auto& [before, operation] : flushes_by_batch_) {
      if (before > oldest) break;
      over.push_back(operation);
    }
    for (const operation_id operation : flushes_.due(now, std::move(over))) {
      const std::uint64_t before = flushes_.take(operation);
      flushes_by_batch_.erase({before, operation});
      error late;
      if (before > oldest) late = {client_errc::timed_out, "records are still unacknowledged"};
      core_.out_.flushes.push_back({operation, std::move(late)});
    }
  }

  void measure(telemetry_meter& meter) const override {
    for (const completed_batch& done : core_.out_.batches) {
      const producer_batch& batch = *done.batch;
      const auto records = static_cast<std::uint64_t>(batch.record_count());
      meter.add(done.failure ? telemetry_meter::record_errors : telemetry_meter::records, records);
      if (batch.attempts > 1) meter.add(telemetry_meter::record_retries, records * (batch.attempts - 1));
      if (batch.first_sent_at == never) continue;
      meter.add(telemetry_meter::queue_time, batch.first_sent_at - batch.opened_at);
      meter.add(telemetry_meter::batch_size, batch.sealed_bytes.size());
    }
  }

  bool has_records() const override { return producer_->has_records(); }

  void check_stalls(steady_time now, steady_time::duration step, std::vector<found_stall>& found) override {
    producer_->check_stalls(core_.router_.directory(), now, step, found);
  }

  steady_time deadline() const override {
    steady_time first = producer_->deadline();
    if (transaction_) first = std::min(first, transaction_->deadline());
    return std::min(first, flushes_.deadline());
  }

 private:
  /// Handles a move to another cluster. Every cluster assigns producer ids from the same first number, so an id is
  /// valid only in the cluster that has assigned it.
  void follow_cluster(steady_time now) {
    const broker_directory& brokers = core_.router_.directory();
    const std::uint64_t number = core_.metadata_.view().cluster_number;
    const bool has_other_logs = std::exchange(cluster_number_, number) != number;
    // Without `checks_cluster_`, a changed cluster id is not trusted. A move is then handled when the metadata's
    // cluster number changes, which may happen after the id has changed.
    if (brokers.cluster_id() == cluster_id_ && !(has_other_logs && !checks_cluster_)) return;
    if (std::exchange(cluster_id_, brokers.cluster_id()).empty()) {
      // The cluster id has just become known. An idempotent producer may have got its producer id before that. If the
      // connection that brought the producer id is gone, the id may come from another cluster, so it is discarded.
      producer_identity& identity = producer_->identity();
      if (identity.source() != 0 && !brokers.find(identity.source())) identity.reset();
      return;
    }
    if (!checks_cluster_ && !has_other_logs) return;
    producer_->on_new_cluster(core_.metadata_, now);
    if (transaction_) transaction_->on_new_cluster(!producer_->idle());
  }

  void make_producer(const producer_config& config, buffer_pool& pool, bool transactional) {
    checks_cluster_ = config.connection.check_cluster;
    if (transactional) transaction_.emplace(config, core_.config_.seed + 5, records_.rules());
    producer_.emplace(config, records_, pool, transaction_ ? &*transaction_ : nullptr, core_.config_.seed + 3);
    producer_->explain_with(core_.router_.directory().last_failure());
    const auto take_back = [this](request_id id) { return core_.router_.take_back(id); };
    producer_->take_back_with(take_back);
    if (transaction_) {
      transaction_->use(producer_->identity());
      transaction_->take_back_with(take_back);
    }
    core_.metadata_.forget_after(config.metadata_max_idle);
    core_.metadata_.collect_changes();
  }

  core& core_;
  accumulator& records_;
  std::optional<transaction> transaction_;
  /// For producer_config::transactions_optional: replaces the producer with a transactional one. No record may have
  /// been sent before.
  std::function<void()> make_transactional_;
  /// Never empty after construction.
  std::optional<produce_machine> producer_;
  /// For each flush, the id of the first batch that it does not wait for.
  timed_list<std::uint64_t> flushes_;
  std::set<std::pair<std::uint64_t, operation_id>> flushes_by_batch_;
  /// The cluster that the machines work with; empty while it is not known.
  std::string cluster_id_;
  std::uint64_t cluster_number_ = 0;
  /// connection_config::check_cluster. If false, a proxy may report changing cluster ids for one cluster, so only
  /// changed topic ids show a move.
  bool checks_cluster_ = true;
};

void core::add_producer(const producer_config& config, accumulator& records, buffer_pool& pool) {
  telemetry_source_ = {
      .is = telemetry_source::role::producer, .rack = config.client_rack, .transactional_id = config.transactional_id};
  if (records.rules().omits_unsupported_fields) router_.omit_unsupported_fields();
  producer_ = std::make_unique<producer_machines>(*this, config, records, pool);
}

const producer_identity& core::identity() const noexcept {
  return static_cast<const producer_machines&>(*producer_).producer().identity();
}

produce_status core::describe_producer() const {
  return static_cast<const producer_machines&>(*producer_).producer().status(metadata_, router_);
}

}  // namespace kafka::client
