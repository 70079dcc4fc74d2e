// SPDX-License-Identifier: Apache-2.0
#include "net/stream.hpp"

#include "base/assertion.hpp"

namespace kafka::net {

namespace {

transfer receive_from(native_descriptor socket, std::span<std::byte> into) {
  const std::ptrdiff_t count = system::receive_some(socket, into);
  if (count < 0) return {0, io::system_failure(system::last_socket_error())};
  if (count == 0) return {0, {io::outcome::end_of_stream}};
  return {static_cast<std::size_t>(count)};
}

io::status send_all_outgoing(native_descriptor socket, tls_channel& from) {
  while (!from.outgoing().empty()) {
    const std::ptrdiff_t count = system::send_some(socket, from.outgoing());
    if (count < 0) return io::system_failure(system::last_socket_error());
    from.sent(static_cast<std::size_t>(count));
  }
  return {};
}

void skip_bytes(std::span<std::span<const std::byte>>& pieces, std::size_t count) noexcept {
  while (!pieces.empty() && count >= pieces.front().size()) {
    count -= pieces.front().size();
    pieces = pieces.subspan(1);
  }
  KAFKA_ASSERT(count == 0 || !pieces.empty(), "the pieces contain all that is being written");
  if (count != 0) pieces.front() = pieces.front().subspan(count);
}

}  // namespace

transfer stream::read_much(native_descriptor socket, std::span<std::byte> into, std::size_t limit) {
  transfer total;
  while (!total.failure && !is_over() && total.bytes < std::min(into.size(), limit)) {
    const std::span<std::byte> rest = into.subspan(total.bytes);
    const std::span<std::byte> room = tls_->prepare();
    // Little more than fits, because the executor would have to decrypt the surplus.
    const std::size_t wanted = std::min(room.size(), rest.size() + tls_record_max);
    const transfer received = receive_from(socket, room.first(wanted));
    if (received.failure.outcome == io::outcome::would_block) break;
    const transfer plain = finish_read(rest, received);
    total.bytes += plain.bytes;
    total.failure = plain.failure;
  }
  return total;
}

transfer stream::write_much(native_descriptor socket, std::span<std::span<const std::byte>> pieces, std::size_t limit) {
  transfer total;
  while (!total.failure && !pieces.empty() && total.bytes < limit) {
    if (unreported_ == 0) unreported_ = tls_->encrypt(pieces);
    total.failure = send_all_outgoing(socket, *tls_);
    if (total.failure) break;
    if (unreported_ == 0) total.failure = {io::outcome::would_block};
    skip_bytes(pieces, unreported_);
    total.bytes += std::exchange(unreported_, 0);
  }
  return total;
}

}  // namespace kafka::net
