// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <system_error>

#include <kafka/types.hpp>

#include "io/callback.hpp"

struct sockaddr;

namespace kafka::io {

enum class outcome : std::uint8_t {
  done,
  would_block,
  /// The socket was closed on this side.
  cancelled,
  /// The peer has sent all that it will.
  end_of_stream,
  /// The peer has reset the connection, or no longer reads from it.
  reset,
  failed,
};

/// How an operation on a socket ended. True unless it succeeded.
struct status {
  io::outcome outcome = io::outcome::done;
  /// None at the end of the stream.
  std::error_code code = {};

  explicit operator bool() const noexcept { return outcome != io::outcome::done; }
};

/// For a value of errno, or of Winsock's last error.
[[nodiscard]] status system_failure(int number);

/// An address and a TCP port, in the form that socket() and connect() take.
struct endpoint {
  int family = 0;
  int type = 0;
  int protocol = 0;
  std::size_t size = 0;
  /// Large enough for a sockaddr_in6.
  alignas(std::uint64_t) std::array<std::byte, 32> bytes = {};

  [[nodiscard]] const sockaddr* address() const noexcept { return reinterpret_cast<const sockaddr*>(bytes.data()); }
};

/// None unless `address` is a literal IPv4 or IPv6 address.
[[nodiscard]] std::optional<endpoint> parse_endpoint(const std::string& address, std::uint16_t port = 0);

/// A TCP socket that never blocks. It is used on the executor that made it. Each callback is called there once, and
/// never inside the call that takes it.
class socket {
 public:
  enum class direction : std::uint8_t { read, write };
  enum class option : std::uint8_t { no_delay, keep_alive, send_buffer, receive_buffer, receive_low_watermark };
  /// As many pieces as Asio passes to one system call.
  static constexpr std::size_t pieces_max = 64;

  socket() = default;
  socket(const socket&) = delete;
  socket(socket&&) = delete;
  socket& operator=(const socket&) = delete;
  socket& operator=(socket&&) = delete;
  virtual ~socket() = default;

  /// Takes over a descriptor that was opened for this endpoint, unless that fails.
  [[nodiscard]] virtual status assign(const endpoint& to, native_descriptor descriptor) = 0;
  /// Ignores a failure.
  virtual void set(option which, int value) noexcept = 0;
  [[nodiscard]] virtual bool is_open() const noexcept = 0;
  [[nodiscard]] virtual native_descriptor descriptor() noexcept = 0;
  /// Whether the socket is connected to itself, which can happen with a free ephemeral port of this host.
  [[nodiscard]] virtual bool is_own_peer() const noexcept = 0;
  /// How many bytes can be read now.
  [[nodiscard]] virtual std::size_t available() const noexcept = 0;

  virtual void connect(const endpoint& to, callback<const status&> done) = 0;
  /// Waits until the socket is ready in this direction.
  virtual void wait(direction ready, callback<const status&> done) = 0;
  /// Waits for at least one byte.
  virtual void read(std::span<std::byte> into, callback<const status&, std::size_t> done) = 0;
  /// Both set `result`, and return the number of bytes.
  virtual std::size_t read_now(std::span<std::byte> into, status& result) noexcept = 0;
  virtual std::size_t write_now(std::span<const std::span<const std::byte>> pieces, status& result) noexcept = 0;

  /// Both cancel the pending operations. After release(), the caller closes the descriptor.
  virtual void close() noexcept = 0;
  [[nodiscard]] virtual native_descriptor release() noexcept = 0;
};

}  // namespace kafka::io
