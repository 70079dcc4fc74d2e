// SPDX-License-Identifier: Apache-2.0
// The part of a connection between the TCP connect to a SOCKS5 proxy and the first byte for the broker. The dialer's
// deadline keeps running meanwhile.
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
    if (failure) return;  // the pending read reports it, after any reply that gives the reason
  }
}

void connection::on_proxy_read(const io::status& failure, std::size_t count) {
  socks_->commit(count);
  if (failure) socks_->lost(failure.code ? failure.code.message() : std::string());
  follow_proxy();
  run();
}

void connection::on_proxy_timeout() {
  ++memory_->dial.failures;  // lengthens the next timeout
  socks_->timed_out();
  follow_proxy();
}

void connection::follow_proxy() {
  if (const error& why = socks_->failure()) {
    // Every broker is behind the same proxy, so wrong credentials are not tried again for each of them.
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
