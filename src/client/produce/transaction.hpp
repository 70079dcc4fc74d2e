// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/producer.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/wire.hpp"
#include "client/produce/produce_messages.hpp"
#include "client/produce/produce_rules.hpp"
#include "client/produce/producer_identity.hpp"

namespace kafka::client {

/// Manages the transactions of a producer: its requests to the coordinators, and their responses (KIP-98, KIP-360,
/// KIP-447, KIP-890). Pure.
///
/// Handles one user call and one request at a time. A call whose deadline passes returns timed_out, but its operation
/// continues. The outcome of the end of a transaction may then be unknown. In that case the user can only repeat the
/// same call, and the request is repeated with the same producer id and epoch until the coordinator reports the
/// outcome. Other calls are refused until then.
///
/// A request without a response may still be applied at any later time: a broker continues to handle the requests of a
/// closed connection until it fails to send a second response. Under the same epoch, such a request would end the next
/// transaction, or add its partitions or offsets to it. So the next transaction gets another epoch. The second version
/// of transactions changes the epoch for each transaction. With the first version, the producer requests another epoch
/// after a transaction with such a request.
///
/// In another cluster, the producer initializes itself again. An open transaction continues there only if the old
/// cluster has accepted none of its records and offsets.
class transaction {
 public:
  transaction(const producer_config& config, std::uint64_t seed, const produce_rules& rules = {});
  void use(producer_identity& identity) noexcept { identity_ = &identity; }
  /// See produce_machine::take_back_with.
  void take_back_with(std::function<bool(request_id)> take_back) { take_back_ = std::move(take_back); }

  void start(operation_id operation, transaction_call::any call, steady_time deadline, steady_time now);
  /// Completes the call with `cancelled`. What it has not sent yet is not sent: the transaction stays open, and must
  /// get its offsets again before a commit. Only an abort, and a commit that may have been applied, continue.
  void cancel(operation_id operation);
  /// A record failed before it was in a batch. It concerns the transaction unless its end was requested first.
  void on_record_rejected(const error& why) {
    if (state_ == state::open) on_batch_failed(why);
  }
  /// The client has moved to another cluster, and the producer has no id any more. `awaits_batches`: the old cluster
  /// may still acknowledge some.
  void on_new_cluster(bool awaits_batches);
  /// `oldest_batch`: the results of all batches with lower ids are known. `idle`: no batch is in flight.
  /// `lacks_metadata`: set until metadata has arrived, to its last failure if any. A producer id from before that could
  /// be of any cluster.
  struct progress {
    std::uint64_t oldest_batch = 0;
    bool idle = false;
    const error* lacks_metadata = nullptr;
  };
  void step(const progress& records, request_id& next_id, steady_time now, std::vector<outgoing>& out);
  /// Handles the reply to a request; returns brokers that it named.
  std::vector<node> on_reply(reply& answer, steady_time now);
  void fail_all(const error& why);
  [[nodiscard]] steady_time deadline() const;
  [[nodiscard]] std::vector<completed_transaction_call> take_completed() { return std::exchange(completed_, {}); }

  // --- for produce_machine

  /// Whether a batch of the partition may be sent now. If the partition must be added to the transaction first, starts
  /// that.
  [[nodiscard]] bool admits(const topic_partition& partition);
  /// Whether producing to a partition adds it to the transaction.
  [[nodiscard]] bool adds_by_producing() const noexcept { return second_version_; }
  /// A batch failed: the transaction cannot be committed any more.
  void on_batch_failed(const error& why);
  void on_batch_written() noexcept { has_content_ = true; }
  /// Sequence numbers must start again, which needs another epoch and so the end of this transaction.
  void on_numbers_lost();
  /// Whether queued batches must be given up, because their transaction is being aborted or can only be aborted.
  [[nodiscard]] bool wants_purge() const noexcept {
    return state_ == state::aborting ? !ending_ : in_transaction() && abort_reason_;
  }
  /// Why this producer has failed for good; no error while it has not.
  [[nodiscard]] const error& fatal() const noexcept { return fatal_; }
  [[nodiscard]] const error& purge_reason() const noexcept { return purge_reason_; }
  /// Why nothing more can be sent until the next transaction, or ever; returned only once.
  [[nodiscard]] std::optional<error> take_failure() { return std::exchange(new_failure_, std::nullopt); }
  /// Whether the coordinator has rejected a partition as unknown since the last call.
  [[nodiscard]] bool take_unknown_partition() noexcept { return std::exchange(has_unknown_partition_, false); }

 private:
  enum class state : std::uint8_t { fresh, initializing, ready, open, committing, aborting, renewing, failed };
  enum class asked : std::uint8_t {
    nothing,
    coordinator,
    group_coordinator,
    producer_id,
    partitions,
    offsets_added,
    offsets,
    end
  };
  /// An operation that succeeded after its call had timed out. When the user repeats the call, it returns that success.
  enum class unclaimed : std::uint8_t { nothing, init, commit, aborted };
  struct running_call {
    operation_id operation = 0;
    steady_time deadline = never;
  };

  void start_init();
  void start_begin();
  void start_offsets(transaction_call::send_offsets&& call);
  void start_end(const transaction_call::end& call);
  void finish(error failure = {});
  void report(operation_id operation, error failure);
  /// Fails the running call, whose work continues and may therefore still take effect.
  void finish_early(const error& why);
  /// The operation that `what` names has succeeded.
  void succeed(unclaimed what);
  [[nodiscard]] bool claim(unclaimed what);
  [[nodiscard]] unclaimed ended() const noexcept { return commit_ ? unclaimed::commit : unclaimed::aborted; }
  /// Whether the transaction may have been committed by now. If the request for that has not left this client yet, it
  /// is taken back, and step() sends it anew.
  [[nodiscard]] write_outcome outcome_so_far();
  /// Whether no request of this kind is in flight, if necessary because it could be taken back.
  bool withdraw(asked what);
  void finish_end();
  void fail_fatally(const error& why, write_outcome committed = write_outcome::not_written);
  void must_abort(error why);
  [[nodiscard]] bool in_transaction() const noexcept { return state_ == state::open || state_ == state::committing; }

  void ask(asked what, any_request request, std::int32_t node_id, std::int16_t version_max, request_id& next_id,
           steady_time now, std::vector<outgoing>& out);
  bool ask_for_coordinator(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void ask_for_producer_id(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void ask_to_add(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void ask_for_offsets(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void ask_to_end(request_id& next_id, steady_time now, std::vector<outgoing>& out);

  /// A request that may have been sent got no response.
  void may_come_late(asked what);
  /// Handles the errors that all coordinators have in common. True if the request is to be sent again.
  bool retried(asked what, broker_errc code, const error& why, steady_time now);
  void retry(std::chrono::milliseconds first, steady_time now);
  void refused(asked what, broker_errc code, error why, steady_time now);
  std::vector<node> on_coordinator(asked what, const protocol::find_coordinator_response& response,
                                   const std::string& broker, steady_time now);
  void on_producer_id(const protocol::init_producer_id_response& response, const reply& whole, steady_time now);
  void on_partitions(const protocol::add_partitions_to_txn_response& response, const reply& whole, steady_time now);
  void on_offsets_added(const protocol::add_offsets_to_txn_response& response, const reply& whole, steady_time now);
  void on_offsets(const protocol::txn_offset_commit_response& response, const reply& whole, steady_time now);
  void on_end(const protocol::end_txn_response& response, const reply& whole, steady_time now);

  producer_config config_;
  bool librdkafka_retries_;
  random_source random_;
  producer_identity* identity_ = nullptr;
  state state_ = state::fresh;
  bool second_version_ = false;
  std::optional<running_call> call_;
  unclaimed unclaimed_ = unclaimed::nothing;
  /// The end was requested, and EndTxn was sent at least once.
  bool ending_ = false;
  /// One such request may have been applied: it got no response, or an error that may come after the write to the log.
  bool may_be_ended_ = false;
  /// With librdkafka's rules: the commit has failed with an unknown outcome, which the abort is to reveal.
  bool abort_decides_ = false;
  /// The client has moved to another cluster, and no abort has made the application go back to committed offsets since.
  bool doubts_offsets_ = false;
  bool commit_ = false;
  std::uint64_t end_before_ = 0;
  error abort_reason_;  // in a transaction: why it can only be aborted
  error fatal_;
  bool init_failed_ = false;  // fatal_ stands until the next call of init
  error purge_reason_;
  std::optional<error> new_failure_;
  error last_error_;
  error id_error_;  // of the last response to InitProducerId
  bool needs_epoch_ = false;
  /// The coordinator can give this producer a new epoch without fencing a later one (KIP-360).
  bool can_renew_epoch_ = true;
  bool touched_ = false;      // the coordinator may know of this transaction
  bool has_content_ = false;  // a broker has accepted records or offsets of it
  steady_time opened_at_{};
  /// When the coordinator first reported that somebody else has aborted this transaction.
  steady_time aborted_at_ = never;

  std::set<topic_partition> added_;
  std::set<topic_partition> to_add_;
  std::vector<topic_partition> adding_;
  bool has_unknown_partition_ = false;
  std::set<std::string> groups_added_;
  std::optional<transaction_call::send_offsets> offsets_;
  bool offsets_cancelled_ = false;
  /// Offsets of this transaction, by group, from requests without a response. Such a request may be applied after a
  /// later one with other offsets. The transaction can then only be aborted.
  std::map<std::pair<std::string, topic_partition>, std::int64_t> offsets_unheard_;

  std::int32_t coordinator_ = -1;
  std::int32_t group_coordinator_ = -1;
  std::string group_of_coordinator_;
  asked asked_ = asked::nothing;
  request_id request_ = 0;
  std::function<bool(request_id)> take_back_;
  unsigned failures_ = 0;
  steady_time retry_at_{};
  steady_time stepped_at_{};
  std::vector<completed_transaction_call> completed_;
};

}  // namespace kafka::client
