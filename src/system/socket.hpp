// SPDX-License-Identifier: Apache-2.0
// Sockets are created here and not by Asio, because child processes of the application would inherit Asio's. Writing to
// one of these through Asio never raises SIGPIPE.
#pragma once

#include <array>
#include <cstddef>
#include <span>
#include <type_traits>

#include <kafka/types.hpp>

namespace kafka::system {

inline constexpr auto no_socket = static_cast<native_descriptor>(-1);

[[nodiscard]] constexpr bool is_socket(native_descriptor result) noexcept {
  return static_cast<std::make_signed_t<native_descriptor>>(result) >= 0;
}

/// Whether SO_RCVLOWAT is safe with any value. Only Linux grows the receive buffer to match; elsewhere the window may
/// close before the mark is reached.
#ifdef __linux__
inline constexpr bool has_receive_low_watermark = true;
#else
inline constexpr bool has_receive_low_watermark = false;
#endif

/// Whether Asio can wait until a listening socket is readable. With IOCP it waits by receiving zero bytes, which fails.
#ifdef _WIN32
inline constexpr bool can_wait_for_listener = false;
#else
inline constexpr bool can_wait_for_listener = true;
#endif

/// Whether a port that is bound, but not listening, refuses connections. macOS does not respond at all.
#ifdef __APPLE__
inline constexpr bool bound_port_refuses = false;
#else
inline constexpr bool bound_port_refuses = true;
#endif

/// Why the last function here failed on this thread, as a value of the system category.
[[nodiscard]] int last_socket_error() noexcept;
/// Initializes Winsock on Windows. Thread-safe.
void start_sockets() noexcept;

/// Both return no_socket if they fail.
[[nodiscard]] native_descriptor open_socket(int family, int type, int protocol) noexcept;
[[nodiscard]] native_descriptor accept_socket(native_descriptor listener) noexcept;
/// Two stream sockets that are connected to each other. Returns false if it fails.
[[nodiscard]] bool open_socket_pair(std::array<native_descriptor, 2>& ends) noexcept;
void close_socket(native_descriptor socket) noexcept;

/// For sockets that were created elsewhere.
void prevent_inheritance(native_descriptor socket) noexcept;
void prevent_sigpipe(native_descriptor socket) noexcept;

/// Lets the socket bind a port that earlier connections still use, but not an address on which another socket
/// listens. Only on Linux does a listener on all addresses count as one. Returns false if it fails.
[[nodiscard]] bool allow_rebinding(native_descriptor socket) noexcept;
/// The result of a non-blocking connect, once the socket is writable: 0 or a value of the system category.
[[nodiscard]] int connect_result(native_descriptor socket) noexcept;
/// Both are for a socket that does not block. They return the number of bytes, or -1 if they fail. Receiving 0 bytes
/// means that the peer has sent all that it will. Sending never raises SIGPIPE.
[[nodiscard]] std::ptrdiff_t receive_some(native_descriptor socket, std::span<std::byte> into) noexcept;
[[nodiscard]] std::ptrdiff_t send_some(native_descriptor socket, std::span<const std::byte> bytes) noexcept;
/// How many of the written bytes the peer has not acknowledged; 0 if the system does not tell.
[[nodiscard]] std::size_t unsent_bytes(native_descriptor socket) noexcept;

}  // namespace kafka::system
