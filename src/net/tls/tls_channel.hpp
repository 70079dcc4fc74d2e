// SPDX-License-Identifier: Apache-2.0
// One TLS connection without a socket: plain bytes on one side, encrypted bytes on the other. Does no I/O.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include <kafka/error.hpp>

#include "net/tls/certificate_judge.hpp"
#include "net/tls/tls_context.hpp"

namespace kafka::net {

/// The caller moves the encrypted bytes between this object and the socket. After every call, it sends outgoing(). It
/// writes received bytes into prepare(), calls commit(), and then calls decrypt() until that returns 0. The handshake
/// happens during these calls. Single-threaded.
class tls_channel {
 public:
  /// The client's side. `host` is the name or address from the configuration or from metadata, never a result of DNS.
  /// start() begins the handshake.
  tls_channel(std::shared_ptr<const tls_context> context, const std::string& host);
  /// The server's side.
  explicit tls_channel(std::shared_ptr<const tls_context> context);
  tls_channel(const tls_channel&) = delete;
  tls_channel& operator=(const tls_channel&) = delete;
  ~tls_channel();

  void start(certificate_judge judge = {});
  /// Makes the client present no certificate, even if its tls_context has one. Must be called before anything is
  /// received.
  void withhold_certificate() noexcept;

  /// Encrypts plain bytes, in order, until about 256 KiB wait to be sent. Returns how many it took: none before the
  /// handshake is done, and none after the TLS connection was closed or has failed.
  [[nodiscard]] std::size_t encrypt(std::span<const std::span<const std::byte>> pieces);
  /// Encrypted bytes for the peer, kept until sent(). Valid until the next call of a member that is not const.
  [[nodiscard]] std::span<const std::byte> outgoing() const noexcept;
  void sent(std::size_t count) noexcept;

  /// Announces that the peer will send at least `count` more plain bytes. If that is a large amount, prepare() returns
  /// a larger buffer.
  void expect(std::size_t count) noexcept;
  /// The memory to read encrypted bytes into; never empty. Valid until commit().
  [[nodiscard]] std::span<std::byte> prepare();
  void commit(std::size_t count) noexcept;
  /// Decrypts received bytes into `into`, and returns the number of plain bytes. Returns 0 if more must be received
  /// first, or if the TLS connection has ended or failed.
  [[nodiscard]] std::size_t decrypt(std::span<std::byte> into);

  /// The handshake is done, as far as this side knows. With TLS 1.3, a server checks the client's certificate
  /// afterwards: only the first plain bytes from the server show that it accepted the certificate.
  [[nodiscard]] bool is_ready() const noexcept;
  /// The peer announced that it sends nothing more.
  [[nodiscard]] bool is_ended() const noexcept;
  /// Why nothing more can be sent or received. authentication_failed: either side rejects a certificate, or the two
  /// sides cannot agree on the handshake, for example on the TLS version or the cipher suite. not_kafka: the peer does
  /// not use TLS. connection_lost: the connection was aborted, or its data was corrupted. invalid_argument: `host` is
  /// not a valid host name.
  [[nodiscard]] const error& failure() const noexcept;
  /// The error to report if the socket was closed before the handshake was done. If the peer has sent nothing, the
  /// error says that the port may not use TLS.
  [[nodiscard]] error ended_early() const;

  /// Whether failure() is the rejection of a client certificate whose CA is not among those that the server named.
  [[nodiscard]] bool was_unlisted_certificate_rejected() const noexcept;

  /// Adds close_notify to outgoing(), once. Does not wait for anything.
  void close();

  /// The TLS version and the cipher suite, such as "TLSv1.3 TLS_AES_256_GCM_SHA384"; empty before the handshake is
  /// done.
  [[nodiscard]] std::string description() const;
  /// The peer's certificates as PEM, its own first, for tools that show them. Also available after a failed handshake.
  [[nodiscard]] std::string peer_chain_pem() const;
  /// On a server: the subject of the client's certificate, such as "CN=user,O=Example"; empty without one.
  [[nodiscard]] std::string client_subject() const;

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace kafka::net
