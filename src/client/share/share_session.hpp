// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <vector>

#include "client/cluster/attached_machine.hpp"
#include "client/cluster/fetch_size.hpp"
#include "client/cluster/outages/outage_reporter.hpp"
#include "client/share/share_ledger.hpp"

namespace kafka::client {

/// A member's share session at one leader. It has at most one request in flight, because a broker fails a waiting fetch
/// if acknowledgements overtake it. The session and its locks end with the connection. Pure.
///
/// A step calls begin_step(), then fetch() if records are wanted, and then end_step(). share_session_responses.cpp has
/// the handling of responses.
class share_session {
 public:
  using turn = attached_machine::turn;
  /// Other sessions stop waiting for a fetch that has exceeded its wait time by this much. On a slow link (see
  /// needs_link_alone()), they wait four times as long, and while the response is still arriving.
  static constexpr std::chrono::milliseconds response_grace{250};
  enum class urgency : std::uint8_t { may_linger, send_now };

  share_session(share_context& context, buffer_pool& pool, std::int32_t node)
      : context_(context), pool_(pool), node_(node) {}
  share_session(const share_session&) = delete;
  share_session& operator=(const share_session&) = delete;

  /// Sets the partitions to fetch from this broker. Locks in other partitions remain as long as this broker is their
  /// leader.
  void assign(const std::set<share_key>& partitions, const cluster_view& view);
  /// Notices a lost connection, the application's acknowledgements and expired locks.
  void begin_step(const turn& core);
  /// Sends a fetch with the queued acknowledgements. Returns false if that is not possible now.
  [[nodiscard]] bool fetch(const turn& core, share_demand demand, std::chrono::milliseconds wait);
  /// Opens or closes the session, or sends acknowledgements.
  void end_step(const turn& core, urgency of_acknowledgements);
  std::vector<node> on_reply(reply& answer, metadata& topics);
  /// Ends the session and its locks, because the connection is gone.
  void on_connection_lost(const error& why);

  /// Tells the session how many sessions fetch at once, which reduces the size of its first fetch. If the brokers share
  /// a slow link, all first responses together must arrive before their locks expire.
  void divide_link_among(std::size_t sessions) noexcept { size_.divide_first(sessions); }
  /// These two schedule a step for the time at which has_backlog() or is_fetching() becomes false without a response.
  void watch_backlog() noexcept;
  void watch_fetch() noexcept;
  /// Adds the cause for each stalled partition, and logs unacknowledged records that seem to block their partition.
  void find_stalls(const turn& core, outage_reporter::findings& out);

  [[nodiscard]] bool awaits(request_id id) const noexcept { return request_.id == id; }
  /// Whether the broker probably has more records: the last fetch has brought records or skipped offsets, and the
  /// broker is responding promptly.
  [[nodiscard]] bool has_backlog() const noexcept;
  /// Whether a fetch is in flight and not long overdue.
  [[nodiscard]] bool is_fetching() const noexcept;
  /// Whether a response is arriving slowly, but is still making progress.
  [[nodiscard]] bool is_receiving(const turn& core) const;
  /// Whether single batches take so long that their locks could expire if this many brokers sent one at the same time.
  [[nodiscard]] bool needs_link_alone(std::int64_t brokers) const noexcept {
    return batch_transfer_ * brokers > lock_duration_ / 2;
  }
  /// The id of the last fetch. Ids increase across all sessions.
  [[nodiscard]] request_id last_fetch() const noexcept { return last_fetch_.id; }
  /// Whether the session is not open and has no partitions, locks or acknowledgements.
  [[nodiscard]] bool is_finished() const noexcept;
  [[nodiscard]] share_ledger& ledger() noexcept { return ledger_; }
  [[nodiscard]] const acknowledgement_queue& acknowledgements() const noexcept { return acknowledgements_; }

  /// The wait time for a fetch that could delay other work. It is shorter if records have arrived recently.
  [[nodiscard]] static std::chrono::milliseconds short_wait(steady_time::duration since_records) noexcept;

 private:
  using request_ranges = acknowledgement_queue::request_ranges;
  using fetched_partition = protocol::share_fetch_response::partition;

  /// Acknowledgements wait this long to be combined with later ones or with a fetch.
  static constexpr std::chrono::milliseconds linger{10};
  static constexpr std::chrono::milliseconds short_wait_min{5};
  static constexpr std::chrono::milliseconds short_wait_max{100};

  enum class state : std::uint8_t {
    closed,
    open,
    /// The connection of an open session is gone, which the broker may not have noticed. A new session would inherit
    /// the locks, so the old one is closed first.
    orphaned,
  };
  enum class purpose : std::uint8_t { open, fetch, acknowledge, close };
  enum class fetch_result : std::uint8_t {
    nothing,
    records,
    skipped_offsets,  ///< Only aborted or compacted offsets.
    unreadable,       ///< Some batch could not be read.
  };
  /// What a ShareFetch response had, in any of its partitions.
  struct fetch_summary {
    bool has_acquired_offsets = false;
    bool has_records = false;
    bool has_unreadable_batch = false;
    bool has_partition_error = false;
  };
  struct partition {
    error failure;
    unsigned failures = 0;
    steady_time retry_at{};
    std::int64_t last_offset = -1;
    steady_time acquired_at = never;
  };

  [[nodiscard]] bool is_idle() const noexcept { return request_.id == 0; }
  /// When the broker should respond to the request in flight.
  [[nodiscard]] steady_time response_due() const noexcept { return request_.sent_at + request_.wait; }
  /// Renewals and exact numbers of records need version 2 of ShareFetch.
  [[nodiscard]] bool is_before_kafka_4_2() const noexcept { return version_ < 2; }
  [[nodiscard]] bool is_needed() const noexcept;
  [[nodiscard]] bool is_fetchable(const share_key& key) const;
  [[nodiscard]] topic_partition name_of(const share_key& key) const;

  // --- requests
  void collect_acknowledgements();
  void fail_unsupported_renewals(const turn& core);
  /// Returns whether a fetch may be sent now. If only time is missing, schedules a step.
  [[nodiscard]] bool prepare_fetch(const turn& core);
  [[nodiscard]] std::chrono::milliseconds wait_of_fetch(const share_demand& demand, std::chrono::milliseconds wait,
                                                        bool has_acknowledgements) const;
  /// May raise the request's max_bytes so that each partition's part holds whole batches. It then reduces `records` to
  /// about as many as fit into the former max_bytes.
  void fit_to_link(protocol::share_fetch_request& request, std::int32_t& records) const;
  /// Adds the partitions that join the session to `named`, and those that leave it to the request.
  void update_partitions(protocol::share_fetch_request& request, request_ranges& named);
  void send_open(const turn& core);
  void send_acknowledgements(const turn& core, urgency how);
  template <class Request>
  void send(const turn& core, purpose what, Request request, request_ranges named, std::chrono::milliseconds wait = {});

  // --- responses
  void on_request_failed(const reply& answer, metadata& topics);
  void on_closed() noexcept;
  /// The broker has rejected the whole request, which ends the session.
  void on_rejected(const error& why);
  void on_accepted(const reply& answer) noexcept;
  template <class Response>
  std::vector<node> on_response(Response& response, const reply& answer, metadata& topics);
  /// Updates the metadata and the locks. Returns the result of the partition's acknowledgements.
  template <class Partition>
  error on_partition(const share_key& key, const Partition& one, api_key api, const reply& answer, metadata& topics);
  void report_on_leader(const share_key& key, bool has_served, metadata& topics) const;
  void on_records(protocol::share_fetch_response& response, const reply& answer);
  void measure(const protocol::share_fetch_response& response, const response_timing& timing);
  [[nodiscard]] fetch_summary acquire_all(protocol::share_fetch_response& response, const reply& answer);
  void acquire(const share_key& key, fetched_partition& fetched, const opened_batches& opened, const reply& answer);
  void on_partition_error(const share_key& key, const fetched_partition& fetched, const reply& answer);
  [[nodiscard]] fetch_result result_of(const fetch_summary& summary) const noexcept;
  void pace_next_fetch(fetch_result result);

  // --- stalls
  [[nodiscard]] error why_stalled(const turn& core, const partition& one) const;
  void warn_of_blocking_record(const share_key& key, partition& one);

  share_context& context_;
  buffer_pool& pool_;
  const std::int32_t node_;
  acknowledgement_queue acknowledgements_{context_};
  share_ledger ledger_{context_, acknowledgements_};
  std::map<share_key, partition> partitions_;

  state state_ = state::closed;
  /// While the session is open: the epoch of the next request, and the partitions that the broker has in it.
  std::int32_t epoch_ = 0;
  std::set<share_key> in_session_;
  connection_id connection_ = 0;
  /// The broker's version of ShareFetch.
  std::int16_t version_ = 0;
  std::chrono::milliseconds lock_duration_{1000};
  /// Until this time, the broker may still be initializing the partitions.
  steady_time initialized_at_{};

  /// The latest request. Its id is 0 once it has a result.
  struct {
    request_id id = 0;
    purpose what{};
    steady_time sent_at{};
    std::chrono::milliseconds wait{};
  } request_;
  struct {
    request_id id = 0;
    std::int32_t records = 0;
    std::int32_t bytes = 0;
    bool has_acknowledgements = false;
  } last_fetch_;
  fetch_result last_result_ = fetch_result::nothing;
  /// The latest consecutive fetches with fetch_result::skipped_offsets.
  struct {
    std::int64_t fetches = 0;
    std::int64_t offsets = 0;
  } skipped_;

  fetch_size size_;
  /// The batch sizes of the last response with records.
  batch_sizes last_batches_;
  /// How long the last response with records took to arrive, if it consisted mostly of one batch; otherwise zero.
  steady_time::duration batch_transfer_{};

  error failure_;
  unsigned failures_ = 0;
  /// The earliest times for any request, for a fetch, and for acknowledgements that may linger.
  steady_time send_at_{};
  steady_time fetch_at_{};
  steady_time linger_until_{};
  steady_time acquired_at_{};
};

/// By the node id of the leader.
using share_sessions = std::map<std::int32_t, share_session>;

}  // namespace kafka::client
