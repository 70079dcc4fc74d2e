// SPDX-License-Identifier: Apache-2.0
// The part of a connection between the TCP connect to a SOCKS5 proxy and the first byte for the broker. The dialer's
// deadline keeps running meanwhile.
#include <boost/asio/error.hpp>
#include <memory>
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
    const boost::asio::const_buffer piece(socks_->outgoing().data(), socks_->outgoing().size());
    boost::system::error_code failure;
    socks_->sent(stream_.write_now({&piece, 1}, failure));
    if (failure == boost::asio::error::would_block || failure == boost::asio::error::try_again) return wait_for_room();
    if (failure) return;  // the pending read reports it, after any reply that gives the reason
  }
}

void connection::on_proxy_read(const boost::system::error_code& failure, std::size_t count) {
  socks_->commit(count);
  if (failure) socks_->lost(failure == boost::asio::error::eof ? std::string() : failure.message());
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
