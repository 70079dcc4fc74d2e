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
class share_session {
 public:
  using turn = attached_machine::turn;
  /// Other sessions stop waiting for a fetch that has exceeded its wait time by this much. On a slow link (see
  /// needs_link_alone()), they wait four times as long, and while the response is still arriving.
  static constexpr std::chrono::milliseconds response_grace{250};

  share_session(share_context& context, buffer_pool& pool, std::int32_t node)
      : context_(context), pool_(pool), node_(node), ledger_(context, node) {}

  /// Sets the partitions to fetch from this broker. Locks in other partitions remain as long as this broker is their
  /// leader.
  void read(const std::set<share_key>& partitions, const cluster_view& view);
  /// The first part of a step: notices a lost connection, the application's acknowledgements and expired locks.
  void look(const turn& core);
  /// Sends a fetch with the queued acknowledgements. Returns false if that is not possible now.
  [[nodiscard]] bool fetch(const turn& core, share_demand demand, std::chrono::milliseconds wait);
  /// The last part of a step: opens or closes the session, or sends acknowledgements. With `hurries`, it does not wait
  /// to combine them with later ones.
  void maintain(const turn& core, bool hurries);
  std::vector<node> on_reply(reply& answer, metadata& topics);
  /// Ends the session and its locks, because the connection is gone.
  void lose(const error& why);

  [[nodiscard]] bool awaits(request_id id) const noexcept { return request_ == id; }
  /// Whether the broker probably has more records: the last fetch has brought records or skipped offsets, and the
  /// broker is responding promptly.
  [[nodiscard]] bool has_backlog() noexcept;
  /// Whether a fetch is in flight and not overdue.
  [[nodiscard]] bool is_fetching() noexcept;
  /// Whether a response is arriving slowly, but is still making progress.
  [[nodiscard]] bool is_receiving(const turn& core) const {
    return request_ != 0 && !core.brokers.slow_transfer(node_, lane::fetch, core.now).empty();
  }
  /// Tells the session how many sessions fetch at once, which reduces the size of its first fetch. If the brokers share
  /// a slow link, all first responses together must arrive before their locks expire.
  void share_link(std::size_t sessions) noexcept { size_.divide_first(sessions); }
  /// Whether single batches take so long that their locks could expire if this many brokers sent one at the same time.
  [[nodiscard]] bool needs_link_alone(std::int64_t brokers) const noexcept {
    return batch_transfer_ * brokers > lock_duration_ / 2;
  }
  /// The id of the last fetch. Ids increase across all sessions.
  [[nodiscard]] request_id last_fetch() const noexcept { return last_fetch_; }
  /// Whether the session is closed and has no partitions, locks or acknowledgements.
  [[nodiscard]] bool is_over() const noexcept { return partitions_.empty() && ledger_.empty() && epoch_ == 0; }
  [[nodiscard]] share_ledger& ledger() noexcept { return ledger_; }
  /// Adds the cause for each stalled partition, and logs unacknowledged records that seem to block their partition.
  void find_stalls(const turn& core, outage_reporter::findings& out);

  /// The wait time for a fetch that could delay other work. It is shorter if records have arrived recently.
  [[nodiscard]] static std::chrono::milliseconds short_wait(steady_time::duration since_records) noexcept;

 private:
  enum class asking : std::uint8_t { opening, records, decisions, ending };
  struct partition {
    error failure;
    unsigned failures = 0;
    steady_time retry_at{};
    std::int64_t last_offset = -1;
    steady_time acquired_at = never;
  };

  template <class Request>
  void send(const turn& core, asking what, Request request, share_ledger::ranges named);
  /// May raise the request's max_bytes so that each partition's part holds whole batches. It then reduces `records` to
  /// about as many as fit into the former max_bytes.
  void fit_to_link(protocol::share_fetch_request& request, std::int32_t& records) const;
  /// Adds the partitions that join the session to `named`, and those that leave it to the request.
  void update_partitions(protocol::share_fetch_request& request, share_ledger::ranges& named);
  template <class Response>
  std::vector<node> on_response(Response& response, const reply& answer, metadata& topics);
  void judge_leader(const share_key& key, bool has_served, metadata& topics) const;
  void on_refusal(const error& why);
  void on_records(protocol::share_fetch_response& response, const reply& answer);
  void measure(const protocol::share_fetch_response& response, const response_timing& timing);
  void acquire(const share_key& key, protocol::share_fetch_response::partition& fetched, const opened_batches& opened,
               const reply& answer);

  share_context& context_;
  buffer_pool& pool_;
  const std::int32_t node_;
  share_ledger ledger_;
  std::map<share_key, partition> partitions_;
  /// The partitions that the broker has in the session.
  std::set<share_key> known_;
  /// The session epoch of the next request, or 0 if there is no session.
  std::int32_t epoch_ = 0;
  connection_id connection_ = 0;
  /// The broker may not have noticed that the last session's connection is gone. A new session would inherit that
  /// session's locks, so the old session is closed first.
  bool is_left_open_ = false;
  /// The broker's version of ShareFetch. Renewals and exact numbers of records need version 2.
  std::int16_t version_ = 0;
  std::chrono::milliseconds lock_duration_{1000};

  request_id request_ = 0;
  asking asked_{};
  steady_time sent_at_{};
  std::chrono::milliseconds wait_{};
  bool sent_decisions_ = false;

  request_id last_fetch_ = 0;
  std::int32_t asked_records_ = 0;
  std::int32_t asked_bytes_ = 0;
  fetch_size size_;
  /// The batch sizes of the last response with records.
  batch_sizes last_batches_;
  /// How long the last response with records took to arrive, if it consisted mostly of one batch; otherwise zero.
  steady_time::duration batch_transfer_{};
  bool has_backlog_ = false;
  /// The latest consecutive fetches that only skipped aborted or compacted offsets.
  struct {
    std::int64_t fetches = 0;
    std::int64_t offsets = 0;
  } skipped_;
  /// Until this time, the broker may still be initializing the partitions.
  steady_time settled_at_{};

  error failure_;
  unsigned failures_ = 0;
  steady_time send_at_{};
  steady_time fetch_at_{};
  /// Until this time, acknowledgements wait to be combined with later ones or with a fetch.
  steady_time gather_until_{};
  steady_time acquired_at_{};
};

}  // namespace kafka::client
