// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <set>
#include <vector>

#include "client/cluster/attached_machine.hpp"
#include "client/cluster/outage_reporter.hpp"
#include "client/share/share_ledger.hpp"

namespace kafka::client {

/// The share session of a member at one leader. One request at a time: a broker ends a waiting fetch with an error if
/// decisions overtake it. The session and its locks end with the connection. Pure.
class share_session {
 public:
  using turn = attached_machine::turn;
  /// After this time beyond its wait, nothing else waits for a response.
  static constexpr std::chrono::milliseconds response_grace{250};

  share_session(share_context& context, buffer_pool& pool, std::int32_t node)
      : context_(context), pool_(pool), node_(node), ledger_(context) {}

  /// Sets the partitions to read here. Locks of others stay while this broker leads them.
  void read(const std::set<share_key>& partitions, const cluster_view& view);
  /// The first part of a step: notices a lost connection, decisions and expired locks.
  void look(const turn& core);
  /// Asks for records, and sends decisions along, if that is possible now.
  [[nodiscard]] bool fetch(const turn& core, share_demand demand, std::chrono::milliseconds wait);
  /// The last part: sends what else is due. `hurries`: decisions do not wait for more.
  void maintain(const turn& core, bool hurries);
  std::vector<node> on_reply(reply& answer, metadata& topics);
  /// The connection has ended.
  void lose(const error& why);

  [[nodiscard]] bool awaits(request_id id) const noexcept { return request_ == id; }
  /// Whether the last fetch found something, and the next one can follow now or after a response that is due.
  [[nodiscard]] bool has_backlog() noexcept;
  /// Whether a response is due that may bring records.
  [[nodiscard]] bool is_fetching() noexcept;
  /// Grows with each fetch of any session.
  [[nodiscard]] request_id last_fetch() const noexcept { return last_fetch_; }
  /// Nothing is to be read, and the broker holds nothing for this member.
  [[nodiscard]] bool is_over() const noexcept { return partitions_.empty() && ledger_.empty() && epoch_ == 0; }
  [[nodiscard]] share_ledger& ledger() noexcept { return ledger_; }
  /// Adds why partitions cannot be read, and logs records that seem to hold theirs back.
  void find_stalls(outage_reporter::findings& out);

  /// The time that a fetch may wait while something else may become urgent: short while records flow.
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
  /// Adds the partitions that join the session to `named`, and those that leave it to the request.
  void update_partitions(protocol::share_fetch_request& request, share_ledger::ranges& named);
  template <class Response>
  std::vector<node> on_response(Response& response, const reply& answer, metadata& topics);
  void on_refusal(const error& why);
  void on_records(protocol::share_fetch_response& response, const reply& answer);
  void acquire(const share_key& key, protocol::share_fetch_response::partition& fetched, const reply& answer);

  share_context& context_;
  buffer_pool& pool_;
  const std::int32_t node_;
  share_ledger ledger_;
  std::map<share_key, partition> partitions_;
  /// What the broker has in the session.
  std::set<share_key> known_;
  /// Of the next request; 0: there is no session.
  std::int32_t epoch_ = 0;
  connection_id connection_ = 0;
  /// The broker may not have noticed that the last session's connection is gone. A new session would inherit its locks.
  bool is_left_open_ = false;
  /// Renewals and exact numbers of records need version 2.
  std::int16_t version_ = 0;
  std::chrono::milliseconds lock_duration_{1000};

  request_id request_ = 0;
  asking asked_{};
  steady_time sent_at_{};
  std::chrono::milliseconds wait_{};
  bool sent_decisions_ = false;

  request_id last_fetch_ = 0;
  std::int32_t asked_records_ = 0;
  bool has_backlog_ = false;
  /// The latest fetches in a row that only passed aborted or compacted offsets.
  struct {
    std::int64_t fetches = 0;
    std::int64_t offsets = 0;
  } skipped_;
  /// Until then, the broker may still initialize the partitions.
  steady_time settled_at_{};

  error failure_;
  unsigned failures_ = 0;
  steady_time send_at_{};
  steady_time fetch_at_{};
  /// Until then, decisions wait for more and for a fetch that takes them along.
  steady_time gather_until_{};
  steady_time acquired_at_{};
};

}  // namespace kafka::client
