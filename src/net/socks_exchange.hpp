// SPDX-License-Identifier: Apache-2.0
// The client's side of a SOCKS5 CONNECT (RFC 1928), with user name and password (RFC 1929). Pure.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>

#include "base/secret_text.hpp"
#include "base/syntax/address_map.hpp"

namespace kafka::net {

struct socks_proxy {
  /// The host is empty if no proxy is used.
  host_port address = {};
  /// The user name and the password have at most 255 bytes each. If the user name is empty, the client offers no
  /// authentication.
  std::string username = {};
  secret password = {};
};

/// The SOCKS5 handshake, without I/O. The caller sends outgoing(), reads into prepare() and calls commit(), until
/// is_done() or failure(). No byte after the proxy's last reply is read, so the socket can then be used for TLS or
/// Kafka.
///
/// Errors are authentication_failed if the credentials are missing or wrong, and otherwise connect_failed, which is
/// retriable unless the proxy would reject the request again. They have remedy::proxy if the handshake or the
/// authentication with the proxy fails, but not if the proxy cannot or will not connect to the broker. The caller adds
/// the addresses.
class socks_exchange {
 public:
  /// `proxy` must outlive this. A host name in `target` is resolved by the proxy.
  socks_exchange(const socks_proxy& proxy, host_port target);

  [[nodiscard]] std::string_view outgoing() const noexcept { return outgoing_.view().substr(sent_); }
  void sent(std::size_t count) noexcept { sent_ += count; }

  /// The memory to read into; never empty until is_done() or failure().
  [[nodiscard]] std::span<std::byte> prepare() noexcept;
  void commit(std::size_t count);

  /// The connection to the proxy ended. `reason` is empty if the proxy closed it.
  void lost(std::string_view reason);
  void timed_out();

  [[nodiscard]] bool is_done() const noexcept { return stage_ == stage::done; }
  [[nodiscard]] const error& failure() const noexcept { return failure_; }

 private:
  enum class stage : std::uint8_t { method, login, reply, done };

  /// The size of the reply that is being received, or a lower bound while that is not known.
  [[nodiscard]] std::size_t reply_size() const noexcept;
  [[nodiscard]] unsigned byte_at(std::size_t index) const noexcept { return std::to_integer<unsigned>(reply_[index]); }
  void take_method();
  void take_login_status();
  void take_reply();
  void request_connect();
  void put(std::size_t byte) { outgoing_.push_back(static_cast<char>(byte)); }
  void put_counted(std::string_view text);
  void begin(stage next) noexcept;

  const socks_proxy& proxy_;
  host_port target_;
  stage stage_ = stage::method;
  secret_text outgoing_;
  std::size_t sent_ = 0;
  std::array<std::byte, 4 + 1 + 255 + 2> reply_{};  // header, the longest host name with its length, port
  std::size_t received_ = 0;
  error failure_;
};

}  // namespace kafka::net
