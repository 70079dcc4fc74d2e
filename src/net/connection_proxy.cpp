// SPDX-License-Identifier: Apache-2.0
// The SOCKS5 handshake of a connection, which runs after the TCP connect to the proxy and before anything is sent to
// the broker. The connect timeout also covers this handshake.
#include <memory>
#include <span>
#include <string>

#include "base/error_parts.hpp"
#include "net/connection.hpp"

namespace kafka::net {

void connection::greet_proxy() {
  socks_ = std::make_unique<socks_exchange>(options_->proxy, route_.target);
  follow_proxy();
}

void connection::write_to_proxy() {
  while (!waiting_for_room_ && !session_.is_closed() && !socks_->outgoing().empty()) {
    const std::span<const std::byte> piece = std::as_bytes(std::span(socks_->outgoing()));
    io::status failure;
    socks_->sent(stream_.write_now({&piece, 1}, failure));
    if (failure.outcome == io::outcome::would_block) return wait_for_room();
    if (failure) return;  // the pending read reports the failure, after any reply with the reason
  }
}

void connection::on_proxy_read(const io::status& failure, std::size_t count) {
  socks_->commit(count);
  if (failure) socks_->lost(failure.code ? failure.code.message() : std::string());
  follow_proxy();
  run();
}

void connection::on_proxy_timeout() {
  ++memory_->dial.failures;  // lengthens the connect timeout of the next attempt
  socks_->timed_out();
  follow_proxy();
}

void connection::follow_proxy() {
  if (const error& why = socks_->failure()) {
    // Report rejected proxy credentials as a rejected login (refusal::login). Every broker is behind the same proxy, so
    // the client should not try the same credentials again for each broker.
    const refusal refused = why == client_errc::authentication_failed ? refusal::login
                            : why.retriable()                         ? refusal::none
                                                                      : refusal::protection;
    return session_.close(error_parts::about(route_.name(), why), refused);
  }
  if (!socks_->is_done()) return read();
  socks_.reset();
  start_tls();
  start_session();
}

}  // namespace kafka::net
