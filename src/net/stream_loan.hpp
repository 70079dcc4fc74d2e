// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <variant>

#include "io/executor.hpp"
#include "net/stream.hpp"
#include "net/tls_workers.hpp"

namespace kafka::net {

/// Lends a TLS stream to a worker, for one job at a time: a large read or write, which never waits for the socket.
///
/// From a successful offer() until take_back(), the worker owns the stream's TLS and the memory of the job. Once
/// take_back() or the destructor has returned, no worker uses those. After the destructor, none uses the executor.
/// Workers own nothing of the connection, so it is never destroyed on their threads. Used on the executor.
class stream_loan {
 public:
  struct read_job {
    std::span<std::byte> into;
  };
  struct write_job {
    std::span<std::span<const std::byte>> pieces;
  };
  using job = std::variant<read_job, write_job>;

  enum class stage : std::uint8_t { none, offered, working, done };

  /// `on_done` is posted to `executor` after each job, unless there is no memory for that. It may run after the job was
  /// taken back, and after this object is gone.
  stream_loan(stream& lent, io::executor& executor, std::function<void()> on_done);
  stream_loan(const stream_loan&) = delete;
  stream_loan& operator=(const stream_loan&) = delete;
  ~stream_loan();

  /// False if no worker is free. Throws std::bad_alloc; the stream is not lent then.
  [[nodiscard]] bool offer(const job& what, const tls_workers::outlet& workers);
  [[nodiscard]] stage progress() const;
  /// Ends the loan, and waits for that if a worker has begun the job. A job that has not begun has moved no bytes.
  /// Returns no result if the job ran out of memory: the stream must be closed then.
  [[nodiscard]] std::optional<transfer> take_back();

 private:
  class state;
  std::shared_ptr<state> state_;
};

}  // namespace kafka::net
