// SPDX-License-Identifier: Apache-2.0
// The requests of one connection, from the queue to the response. Pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <kafka/api_key.hpp>

#include "base/time.hpp"
#include "net/request.hpp"
#include "protocol/schema.hpp"

namespace kafka::net {

/// The progress of a request.
enum class request_state : std::uint8_t {
  waiting,  ///< The transport was given none of its bytes.
  staged,   ///< The transport was given some of its bytes, but is not known to have taken all of them.
  written,  ///< The transport took all its bytes; the response is still missing.
  done,     ///< Answered, written without expecting a response, or dropped.
};

/// Kafka answers the requests of a connection in order. So the n-th response belongs to the n-th request that expects
/// one, and its correlation id must match. Slots are reused: in steady state, a request needs no allocation here.
class inflight {
 public:
  /// The description of one request.
  struct entry {
    request_id id = 0;
    api_key key{};
    std::int16_t version = 0;
    request_state state = request_state::waiting;
    /// A request of the handshake, which the user of the connection does not see.
    bool internal = false;
    bool expects_response = true;
    steady_time deadline = never;
    std::int32_t correlation_id = 0;
    /// The time that it had when it was queued.
    std::chrono::milliseconds timeout{};
  };

  explicit inflight(std::string client_id) : client_id_(std::move(client_id)) {}

  /// Queues a request with the next correlation id. False if its frame is too large for the size prefix.
  [[nodiscard]] bool push(request&& what, const protocol::api_spec& api, bool internal, steady_time now);

  /// The next bytes to write, as in session::gather(). Their requests become `staged`.
  [[nodiscard]] std::size_t gather(std::span<std::span<const std::byte>> out);
  [[nodiscard]] bool wants_write() const noexcept { return write_at_ != end_; }
  /// The transport took `count` bytes of the last gather(), and no others. Appends the requests that are done with this
  /// to `completed`. Calls `on_written` for each request of the user that was written in full.
  void written(std::size_t count, std::vector<request_id>& completed,
               const std::function<void(request_id)>& on_written = {});

  /// The request that the next response must belong to; no value if no response is expected.
  [[nodiscard]] std::optional<entry> expected() const noexcept;
  /// The response to expected() has arrived. There must be an expected one.
  void answered() noexcept;
  /// Whether this is the correlation id of a request that was sent and expects no response. Of requests that are done,
  /// only the first and the last such id are remembered, and all between them count.
  [[nodiscard]] bool expects_none(std::int32_t id) const noexcept;

  /// The earliest deadline, or an earlier time.
  [[nodiscard]] steady_time deadline() const noexcept { return deadline_bound_; }
  /// Handles requests whose deadline has passed. Drops the waiting ones and appends them to `dropped`. Returns one
  /// whose bytes may have been sent, if there is any.
  [[nodiscard]] std::optional<entry> expire(steady_time now, std::vector<entry>& dropped);

  /// Drops a request if the transport was given none of its bytes; otherwise returns false.
  [[nodiscard]] bool take_back(request_id id) noexcept;
  /// Moves the deadlines of all requests.
  void postpone(std::chrono::milliseconds by) noexcept { postponed_ += by; }
  /// Restarts the timeouts of the requests that end after this position in the stream of written bytes.
  void restart_timeouts(std::uint64_t position, steady_time now) noexcept;
  /// Whether the oldest request that is not done ends after this position.
  [[nodiscard]] bool oldest_ends_after(std::uint64_t position) const noexcept;
  /// How many bytes the transport has taken so far.
  [[nodiscard]] std::uint64_t written_bytes() const noexcept { return written_bytes_; }
  /// The size of the bodies of all requests that are not done.
  [[nodiscard]] std::size_t pending_bytes() const noexcept { return pending_bytes_; }

  /// Calls `function` for all requests that are not done, in order.
  template <class Function>
  void for_each_pending(Function function) const {
    for (std::uint64_t at = begin_; at != end_; ++at) {
      if (const entry found = describe(at); found.state != request_state::done) function(found);
    }
  }
  /// The number of requests that are not done.
  [[nodiscard]] std::size_t size() const noexcept { return pending_; }
  /// The number of all slots. Grows with the highest number in use at the same time.
  [[nodiscard]] std::size_t capacity() const noexcept { return slots_.size(); }

 private:
  struct slot {
    request_id id = 0;
    steady_time deadline = never;           // see deadline_of()
    std::chrono::milliseconds postponed{};  // `postponed_` when `deadline` was set
    steady_time deadline_max = never;
    std::chrono::milliseconds timeout{};
    std::size_t body_bytes = 0;
    std::uint64_t ends_at = 0;  // in the stream of written bytes; the maximum until it is written
    api_key key{};
    std::int16_t version = 0;
    bool expects_response = true;
    bool internal = false;
    bool done = false;
    std::vector<std::byte> prefix;  // size and header, and a small body; its memory is reused
    std::vector<shared_bytes> body;
  };

  [[nodiscard]] slot& at(std::uint64_t index) noexcept { return slots_[index & (slots_.size() - 1)]; }
  [[nodiscard]] const slot& at(std::uint64_t index) const noexcept { return slots_[index & (slots_.size() - 1)]; }
  [[nodiscard]] steady_time deadline_of(const slot& which) const noexcept;
  [[nodiscard]] entry describe(std::uint64_t index) const noexcept;
  [[nodiscard]] request_state state_of(std::uint64_t index) const noexcept;
  [[nodiscard]] bool write_slot(slot& which, std::size_t& count) noexcept;
  void grow();
  void finish(slot& which) noexcept;
  void drop(slot& which) noexcept;
  void step_over_done() noexcept;

  std::string client_id_;
  // Indices count the requests since the connection began. Request i is in slots_[i mod capacity].
  std::vector<slot> slots_;
  std::uint64_t begin_ = 1;
  std::uint64_t end_ = 1;
  std::uint64_t expected_at_ = 1;  // the first that is not done and expects a response, or end_
  // The first request that is not completely written, and the position in it: its piece (0: prefix) and the offset
  // there.
  std::uint64_t write_at_ = 1;
  std::size_t write_piece_ = 0;
  std::size_t write_offset_ = 0;
  std::uint64_t staged_end_ = 1;                 // the transport was given bytes of all requests before this
  std::uint64_t first_unanswered_ = UINT64_MAX;  // of the requests that expect no response
  std::uint64_t last_unanswered_ = 0;
  std::uint64_t written_bytes_ = 0;
  std::size_t pending_ = 0;
  std::size_t pending_bytes_ = 0;
  steady_time deadline_bound_ = never;
  std::chrono::milliseconds postponed_{};  // the sum of all postpone()
};

}  // namespace kafka::net
