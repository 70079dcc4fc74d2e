// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/outages/stall_clock.hpp"
#include "client/cluster/wire.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/partition_line.hpp"
#include "client/produce/produce_flow.hpp"
#include "client/produce/produce_limits.hpp"
#include "client/produce/produce_messages.hpp"
#include "client/produce/produce_verdict.hpp"
#include "client/produce/producer_identity.hpp"

namespace kafka::client {

/// From this version on, Produce identifies topics only by their ids.
constexpr std::int16_t produce_by_id_version = 13;

class router;
class transaction;

/// Takes batches from the accumulator, groups them into requests by the leaders of their partitions, and decides what
/// each response means: delivered, to be retried, or failed. Pure except for the accumulator, which is shared with the
/// appending threads. partition_line takes care of order and sequence numbers, and produce_flow of how much is in
/// flight.
class produce_machine {
 public:
  /// `transactional`: null without transactions; otherwise it must outlive this.
  produce_machine(const producer_config& config, accumulator& records, buffer_pool& pool, transaction* transactional,
                  std::uint64_t seed);

  /// Sets the reason why brokers could not be reached lately, for errors of batches that were never sent. It must
  /// outlive this.
  void explain_with(const error& connection_failure) noexcept { connection_failure_ = &connection_failure; }
  /// `take_back` is asked whether a request has certainly not left this client, and then prevents that it does.
  void take_back_with(std::function<bool(request_id)> take_back) { take_back_ = std::move(take_back); }
  /// Sends what can be sent now.
  void step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out);
  /// The client has moved to another cluster, where its producer id may belong to another producer. Call it before any
  /// further request leaves.
  void on_new_cluster(metadata& cluster, steady_time now);
  /// Handles the reply to a request; returns brokers that it named (KIP-951).
  std::vector<node> on_reply(reply& answer, metadata& cluster, steady_time now);

  /// Batches with ids below `before` do not linger.
  void flush_before(std::uint64_t before) noexcept;
  /// Fails batches with `why`: those that were not sent, those in flight, or both. A request that waits for a
  /// connection was not sent. A batch that another thread is sealing fails in a later step.
  void purge(kafka::purge what, const error& why, steady_time now);
  /// Fails all batches, now and from now on. The errors of batches that may have been written say so.
  void fail_all(const error& why, steady_time now);

  [[nodiscard]] std::vector<completed_batch>& completed() noexcept { return completed_; }
  [[nodiscard]] std::vector<observed_request>& observed() noexcept { return observed_; }
  [[nodiscard]] bool has_records() const noexcept { return !active_.empty(); }
  /// Checks all partitions that have records; `step` is the time since the last check. Appends those that make no
  /// progress.
  void check_stalls(const broker_directory& brokers, steady_time now, steady_time::duration step,
                    std::vector<found_stall>& out);
  /// Whether no request is in flight.
  [[nodiscard]] bool idle() const noexcept { return in_flight_.empty(); }
  [[nodiscard]] steady_time deadline() const;
  [[nodiscard]] producer_identity& identity() noexcept { return identity_; }
  [[nodiscard]] const producer_identity& identity() const noexcept { return identity_; }
  [[nodiscard]] produce_status status(const metadata& cluster, const router& requests) const;

 private:
  struct produce_state {
    produce_state(accumulator::queue& from, bool sequenced) : queue(from), line(sequenced) {}

    accumulator::queue& queue;
    partition_line line;
    bool active = false;
    std::int32_t node_id = -1;  // the broker that the batches in flight went to
    uuid topic_id;
    /// The ids that the topic had before.
    std::vector<uuid> former_ids;
    /// The line still belongs to the cluster that the client has left.
    bool has_moved = false;
    /// The partition certainly does not exist, so no batch that a leader has rejected is in its log.
    bool is_deleted = false;
    unsigned failures = 0;
    steady_time retry_at{};
    /// Why the partition backs off until retry_at.
    error retry_cause;
    steady_time acknowledged_at{};
    /// When to look at the partition again if no event comes before.
    steady_time wake_at = never;
    /// Only wake_at, an announcement of the accumulator or a response about one of its batches matters until then.
    bool rests = false;
    /// The broker in whose broker_load::waiting it is; -1: none.
    std::int32_t waits_for = -1;
    /// It counts in that broker_load::closed_waiting.
    bool waits_closed = false;
    /// It has an open batch that could be sent now, and goes with the next request to its broker.
    bool lingers = false;
    /// The version of the view that proved wrong. The partition waits for a newer one, not for a time; 0: not waiting.
    std::uint64_t waits_for_metadata_after = 0;
    /// During a step: the first request that may take the partition's next batch.
    std::size_t next_request = 0;
    /// Restarts when the oldest records are acknowledged, purged or rejected for good, but not when they run out of
    /// time or retries.
    stall_clock stalled;
    steady_time stall_checked_at{};
    // For produce_status.
    record_amount sent;
    std::uint64_t acknowledged = 0;
    std::int32_t next_sequence = 0;

    /// Call this before `line` learns of the batch's result. A stall continues while an older batch still waits.
    void end_stall_if_oldest(const producer_batch& batch) noexcept {
      if (&batch == line.oldest_unreported()) stalled = {};
    }
  };
  struct sent_batch {
    produce_state* state = nullptr;
    batch_ptr batch;
    bool is_answered = false;
    /// It counts in small_batches_.
    bool is_small = false;
  };
  /// All its batches have the same acks and acks_timeout.
  struct request_plan {
    std::vector<sent_batch> batches;
    std::size_t bytes = 0;
    /// The size of the whole request, at most.
    std::size_t whole_bytes = 0;
    /// What its largest batch adds to that.
    std::size_t largest_bytes = 0;
  };
  struct sent_request {
    std::vector<sent_batch> batches;
    std::int32_t node_id = -1;
    std::size_t bytes = 0;
    steady_time sent_at{};
  };
  /// What a step sends to one broker.
  struct broker_plan {
    std::vector<request_plan> requests;
    produce_flow::amount all;
    /// One of the batches is sent because its linger time is over.
    bool has_lingered = false;
    /// For a request of a later step.
    std::vector<accumulator::offered_batch> offered;
  };
  using plans = std::map<std::int32_t, broker_plan>;
  struct broker_load {
    std::unique_ptr<produce_flow> flow;
    /// See accumulator::slowness_of.
    std::atomic<steady_time::duration>* slowness = nullptr;
    /// The partitions with a batch that is due, but that the flow has not allowed yet. Only the first may send.
    std::deque<produce_state*> waiting;
    /// Those of them whose batch is closed. Open batches in front of these do not hold them up.
    std::size_t closed_waiting = 0;
    /// When the flow allows them a request, if no response comes before.
    steady_time wake_at = never;
  };
  /// What a partition has to send next.
  struct next_step {
    batch_ptr batch;
    /// The batch was closed because its linger time is over.
    bool has_lingered = false;
    /// Without a batch: the broker for which the open one waits; -1: none.
    std::int32_t waits_for = -1;
  };

  produce_state& activate(accumulator::queue& queue);
  void adopt_changes();
  /// Fails the batches that accumulator::purge has selected.
  void apply_purge(steady_time now);
  /// Adds to `out` what this partition may send now. False: it has nothing to do until the accumulator announces it
  /// again. `ends_linger`: its open batch is sent, too.
  bool advance(produce_state& state, metadata& cluster, steady_time now, plans& out, bool ends_linger = false);
  /// Adds the batches that still linger for brokers to which `out` sends a batch whose linger time is over.
  void take_along(metadata& cluster, steady_time now, plans& out);
  void expire(produce_state& state, steady_time now);
  void end_failed_batches(produce_state& state, steady_time now);
  /// Why the batch will never be sent: its producer has failed for good, or was refused an id. Null while it may be
  /// sent.
  [[nodiscard]] const error* hopeless(const producer_batch& batch);
  void on_batch_failed(const error& why);
  [[nodiscard]] next_step next_batch(produce_state& state, const metadata& cluster, plans& out, steady_time now,
                                     bool ends_linger);
  /// For a partition whose next batch is with the workers, or goes there at the end of this step.
  void await_workers(produce_state& state, accumulator::head& head, const metadata& cluster, plans& out,
                     steady_time now);
  [[nodiscard]] bool may_send(produce_state& state, const producer_batch& batch, steady_time now);
  [[nodiscard]] const partition_view* leader_for(produce_state& state, const batch_ptr& batch, metadata& cluster,
                                                 steady_time now);
  /// Tells the line if the topic's log is not the one that its numbers belong to.
  void follow_topic(produce_state& state, const uuid& id);
  /// A cluster that is set up again under its old id shows that only by new topic ids, and assigns its producer ids
  /// again. So a recreated topic gets no records under an id from before.
  void renew_identity_for(const std::string& topic, const uuid& id);
  void add_to_plan(produce_state& state, batch_ptr batch, std::int32_t node_id, steady_time now, broker_plan& out);
  [[nodiscard]] outgoing make_request(const request_plan& plan, const produce_flow& flow, const metadata& cluster,
                                      steady_time now);
  void send(std::int32_t node_id, request_plan&& plan, const metadata& cluster, request_id id, steady_time now,
            std::vector<outgoing>& out);

  // produce_machine_flow.cpp
  broker_load& load_of(std::int32_t node_id);
  /// -1 if there is none.
  [[nodiscard]] static std::int32_t known_leader(const produce_state& state, const metadata& cluster);
  /// The most that a batch adds to the size of a request.
  [[nodiscard]] static std::size_t framed_size(const produce_state& state, std::size_t batch_bytes) noexcept;
  /// The index of the request for the partition's next batch; the number of requests if it needs a new one.
  [[nodiscard]] std::size_t place_for(const produce_state& state, std::size_t batch_bytes,
                                      const broker_plan& planned) const;
  [[nodiscard]] produce_flow::amount amount_of(const request_plan& plan) const noexcept;
  /// Whether it is the partition's turn, and the flow allows such a batch in addition to `out`. No bytes: its open one.
  [[nodiscard]] bool broker_takes(const produce_state& state, std::int32_t node_id, std::size_t batch_bytes,
                                  const plans& out, steady_time now);
  /// The partition's leader if it takes no batch of any size now; otherwise -1.
  [[nodiscard]] std::int32_t full_broker(const produce_state& state, const metadata& cluster, const plans& out,
                                         steady_time now);
  [[nodiscard]] steady_time::duration service_time(std::int32_t node_id) const;
  /// Sets the broker that the partition waits for, or -1. It keeps its place unless it `has_had_turn`.
  void wait_for(produce_state& state, std::int32_t node_id, bool has_had_turn);
  void serve_waiting(metadata& cluster, steady_time now, plans& out);
  /// Call it after the step's requests were sent.
  void schedule_waiting(steady_time now);

  /// Puts the batches of the request back in line if nothing of it has left this client; otherwise returns false.
  bool recall(request_id id, steady_time now);
  /// Does that for the request with this batch, and for those behind it.
  void recall(const producer_batch& batch, steady_time now);
  /// The requests in flight to a broker, or to all (any_node), in the order of sending.
  [[nodiscard]] std::vector<request_id> requests_to(std::int32_t node_id) const;
  /// The request is no longer in flight.
  sent_request take_request(std::unordered_map<request_id, sent_request>::iterator found, produce_flow::ending how,
                            steady_time now);
  void on_failed_request(sent_request& request, const reply& answer, metadata& cluster, steady_time now);
  void on_answer(sent_batch& sent, const protocol::produce_response::partition& answer, const reply& whole,
                 metadata& cluster, steady_time now);
  void on_again(sent_batch& sent, produce_verdict verdict, error why, metadata& cluster, steady_time now,
                bool was_sent = true);
  void on_out_of_order(sent_batch& sent, produce_verdict verdict, error why, metadata& cluster, steady_time now);
  void split(sent_batch& sent, const error& why, steady_time now);
  void drop_bad_records(sent_batch& sent, const protocol::produce_response::partition& answer, const error& why,
                        steady_time now);
  void deliver(sent_batch& sent, std::int64_t base_offset, timestamp_ms log_append_time, steady_time now);
  void give_up(produce_state& state, const batch_ptr& batch, error why, steady_time now);
  void release(const std::vector<batch_ptr>& batches);
  [[nodiscard]] error why_stalled(const produce_state& state, const producer_batch& batch,
                                  const broker_directory& brokers, steady_time now) const;
  [[nodiscard]] static steady_time expiry(const produce_state& state, const producer_batch& batch) noexcept {
    return batch.last_record_at() + state.queue.settings().delivery_timeout;
  }
  void count_sent(const sent_request& request);

  producer_config config_;
  const std::size_t request_bytes_max_;
  accumulator& records_;
  buffer_pool& pool_;
  transaction* transaction_;
  bool sequenced_;
  random_source random_;
  producer_identity identity_;
  std::unordered_map<accumulator::queue*, std::unique_ptr<produce_state>> states_;
  std::vector<produce_state*> active_;  // partitions that have, or may soon have, something to send
  std::unordered_map<request_id, sent_request> in_flight_;
  /// How many small batches are in flight, or planned for this step's requests.
  std::size_t small_batches_ = 0;
  std::map<std::int32_t, broker_load> loads_;
  std::unordered_map<std::int32_t, steady_time> paused_until_;  // because of a quota, by broker
  std::unordered_map<std::int32_t, std::uint64_t> node_retries_;
  std::vector<completed_batch> completed_;
  std::vector<observed_request> observed_;
  std::uint64_t flush_before_ = 0;
  bool disturb_all_ = false;
  /// The version of the view in the last step.
  std::uint64_t view_version_ = 0;
  /// The ids of the topics that batches were sent to, and the version of the view in which one of them last changed.
  std::unordered_map<std::string, uuid> topic_ids_;
  std::uint64_t renewed_in_ = 0;
  /// When the client last moved to another cluster. Older metadata may describe the one that it has left.
  steady_time moved_at_{};
  /// Batches with ids below this waited for a producer id when brokers last refused one.
  std::uint64_t refused_before_ = 0;
  /// Why nothing is sent any more; see produce_rules::stops_at_gap.
  error stopped_;
  std::map<topic_partition, error> stopped_partitions_;
  error given_up_;
  const error* connection_failure_ = nullptr;
  std::function<bool(request_id)> take_back_;
};

}  // namespace kafka::client
