// SPDX-License-Identifier: Apache-2.0
// One connection without a socket or a clock: frames, handshake, requests in flight. A driver moves the bytes, passes
// the time and delivers the events.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <system_error>
#include <vector>

#include <kafka/error.hpp>

#include "base/buffer_pool.hpp"
#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "base/timed_list.hpp"
#include "net/connection_event.hpp"
#include "net/handshake.hpp"
#include "net/inflight.hpp"
#include "net/request.hpp"
#include "net/transfer_watch.hpp"
#include "protocol/api.hpp"
#include "protocol/frame.hpp"

namespace kafka::net {

struct session_options {
  /// The broker's name in error texts: "b1:9092 (id 1)".
  std::string peer;
  /// Sent with every request.
  std::string client_id = "asio-kafka";
  /// The client software reported to brokers (KIP-511). Converted to valid texts if necessary.
  std::string software_name = "asio-kafka";
  std::string software_version = "unknown";
  /// The intended broker. Another one at the same address ends the handshake with REBOOTSTRAP_REQUIRED.
  broker_identity broker = {};
  /// From opened() until the first answer.
  std::chrono::milliseconds handshake_timeout{30'000};
  /// From each answer until the next one, while the handshake lasts. A broker that answers is alive, but may have to
  /// ask a slow directory about the user. Has no effect if handshake_timeout ends later.
  std::chrono::milliseconds login_timeout{0};
  /// A connection without traffic and requests for this time is closed (without an error); zero: never. The session
  /// decides this and not the client's broker_directory, which sees requests but not the last byte.
  std::chrono::milliseconds idle_timeout{540'000};
  /// The largest accepted response, in bytes.
  std::size_t frame_bytes_max = 100U << 20U;
  /// How many requests may be unanswered. Further ones fail with limit_exceeded.
  std::size_t requests_max = 10'000;
  /// Provides the memory for large responses; null: the heap.
  std::shared_ptr<buffer_pool> buffers = {};
  /// For observers: the transport has taken the last byte of this request. It must not call the session.
  std::function<void(request_id)> on_written = {};
  /// Applies to the handshake's requests and to the versions that `ready` reports.
  protocol::version_limits version_limits = {};
};

/// Pure and single-threaded. A driver calls opened() once the transport is connected. It reads into prepare() and calls
/// commit(); it writes what gather() returns and calls written(). After each call, it delivers the events from next()
/// and writes what there is to write. It calls tick() at deadline(). It closes the transport at the `closed` event, at
/// the latest.
class session {
 public:
  /// `memory` belongs to the endpoint and is shared by its connections. It must outlive the session.
  session(session_options options, handshake_memory& memory);

  /// The transport is connected. Starts the handshake, including this login if there is one.
  void opened(steady_time now, login_attempt login = {});
  /// Undoes opened(), for another transport, and returns the unused login. Nothing must have been received.
  [[nodiscard]] login_attempt start_over();
  /// Logs in again on the same connection. Brokers accept no other request during a login, so requests sent meanwhile
  /// wait. The broker first answers the earlier ones.
  void log_in(login_attempt login, steady_time now);
  /// There are no new credentials: ends the connection.
  void renewal_failed(const error& why);

  /// The memory to read into; never empty. Valid until the next prepare() or commit(), at most as long as the session.
  [[nodiscard]] std::span<std::byte> prepare() { return frames_.prepare(); }
  /// How many bytes of an incomplete response have not arrived yet; 0 while its size is not known.
  [[nodiscard]] std::size_t missing_bytes() const noexcept {
    return frames_.partial_frame_bytes() - std::min(frames_.partial_frame_bytes(), frames_.partial_bytes());
  }
  /// `count` bytes were read into the memory from prepare().
  void commit(std::size_t count, steady_time now);
  /// prepare() and commit() for bytes that were already read elsewhere.
  void receive(std::span<const std::byte> bytes, steady_time now);

  /// Sends a request. Fails before `ready` and after the end (request_failed, not_written). Ignored once `closed` was
  /// delivered.
  void send(request what, steady_time now);

  /// Takes back a request of which the transport was given nothing. False if there is none: it may reach the broker.
  /// Nothing is reported of a request that was taken back.
  [[nodiscard]] bool take_back(request_id id);
  /// The broker reads nothing from this connection for this time (a quota), so all responses may come that much later.
  void postpone(std::chrono::milliseconds by) noexcept;

  /// Whether gather() has bytes to return.
  [[nodiscard]] bool wants_write() const noexcept;
  /// Fills `out` with the next bytes to write, in order, and returns the number of pieces. The bytes stay valid until
  /// written() is called, even if the session is closed, at most as long as the session lives. Without a written() in
  /// between, the next gather() begins with the same bytes.
  [[nodiscard]] std::size_t gather(std::span<std::span<const std::byte>> out);
  /// The transport took exactly `count` bytes of the last gather(), and certainly no others.
  void written(std::size_t count, steady_time now);

  /// Time has passed: checks the progress of messages in transit, and then the deadlines.
  void tick(steady_time now, transport_backlog backlog = {});
  /// When to call tick(). May be too early (tick() then only updates it), but never too late.
  [[nodiscard]] steady_time deadline() const noexcept;

  /// The transport ended; `reason` is empty if the peer closed it in order.
  void lost(std::error_code reason, steady_time now);
  /// The transport ended before it could carry requests.
  void lost_early(const error& why);
  /// Ends the session from this side: after a failed connect, after a response that the client could not decode, or on
  /// purpose (no error).
  void close(const error& why, refusal refused = refusal::none);

  /// The next event; false if there is none.
  [[nodiscard]] bool next(connection_event& out);
  [[nodiscard]] bool has_event() const noexcept {
    return event_at_ != events_.size() || (why_closed_ && !reported_closed_);
  }

  /// Whether opened() was called, no matter what happened later.
  [[nodiscard]] bool was_opened() const noexcept { return state_ != state::unopened; }
  /// The progress of the handshake.
  [[nodiscard]] const handshake& greeting() const noexcept { return handshake_; }
  [[nodiscard]] bool is_closed() const noexcept { return why_closed_.has_value(); }
  [[nodiscard]] bool is_ready() const noexcept { return was_ready() && !is_closed(); }
  /// Whether the handshake was completed, no matter what happened later.
  [[nodiscard]] bool was_ready() const noexcept { return state_ == state::ready; }
  /// The number of requests that are unanswered or not yet written.
  [[nodiscard]] std::size_t requests() const noexcept { return inflight_.size() + held_.size(); }

 private:
  enum class state : std::uint8_t { unopened, handshaking, ready };
  enum class renewal : std::uint8_t { none, wanted, under_way };

  void take_frames(steady_time now);
  void take_frame(const shared_bytes& frame, steady_time now);
  void take_step(handshake::step step, steady_time now);
  void enqueue(request&& what, steady_time now);
  void check_transfers_soon(steady_time now) noexcept;
  void check_transfers(steady_time now, transport_backlog backlog);
  [[nodiscard]] std::string how_late(const inflight::entry& overdue, steady_time now, transport_backlog backlog) const;
  /// How many bytes of the incomplete response have reached this host.
  [[nodiscard]] std::size_t arrived_bytes(transport_backlog backlog) const noexcept {
    return frames_.partial_bytes() + std::min(backlog.unread, missing_bytes());
  }
  /// How many of all written bytes have reached the peer.
  [[nodiscard]] std::uint64_t sent_bytes(transport_backlog backlog) const noexcept {
    return inflight_.written_bytes() - std::min<std::uint64_t>(backlog.unsent, inflight_.written_bytes());
  }
  void on_login(steady_time now);
  /// Whether a request must wait for a login, or for the answer that shows that the connection is alive.
  [[nodiscard]] bool holds(steady_time now);
  void probe(steady_time now);
  void send_held(steady_time now);
  void expire_held(steady_time now);
  /// Ends the session for a reason that is about the peer.
  void end(const error& why, refusal refused = refusal::none);
  void finish(error why, refusal refused);
  void fail(request_id id, const error& why, write_outcome outcome);
  [[nodiscard]] error why_refused(const request& what, steady_time now) const;
  [[nodiscard]] error wrong_correlation_id(std::int32_t got) const;
  [[nodiscard]] bool is_idle() const noexcept;
  [[nodiscard]] std::string how_lost(std::error_code reason, steady_time now);

  session_options options_;
  handshake_memory& memory_;
  handshake handshake_;
  inflight inflight_;
  protocol::frame_reader frames_;
  state state_ = state::unopened;
  steady_time handshake_deadline_ = never;
  steady_time last_activity_{};
  steady_time response_began_at_{};
  transfer_watch arriving_;  // the incomplete response
  transfer_watch leaving_;   // all requests
  steady_time check_transfers_at_ = never;
  std::vector<connection_event> events_;  // those before event_at_ were delivered
  std::size_t event_at_ = 0;
  std::vector<request_id> completed_;  // reused memory
  double renew_at_part_ = 0.9;
  steady_time renew_at_ = never;
  steady_time login_ends_ = never;
  renewal renewal_ = renewal::none;
  timed_list<request> held_;  // see holds()
  bool probing_ = false;
  steady_time paused_until_{};  // the broker reads nothing before; known from the handshake only
  std::optional<error> why_closed_;
  refusal refused_ = refusal::none;
  bool reported_closed_ = false;
};

}  // namespace kafka::net
