// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <tuple>
#include <utility>

#include "io/executor.hpp"
#include "net/stream_options.hpp"
#include "net/tls/tls_channel.hpp"
#include "net/transfer_watch.hpp"
#include "system/socket.hpp"

namespace kafka::net {

/// The result of a read or write. Bytes may have been moved before a failure.
struct transfer {
  std::size_t bytes = 0;
  io::status failure = {};
};

/// The bytes of one connection, in both directions, over TCP or TLS.
/// Used on the executor. Handlers get an io::status, and those of reads a count. At most one read and one wait at a
/// time.
///
/// This does not use `asio::ssl::stream`: when the socket takes no more bytes, its synchronous `write_some` loses what
/// it has encrypted. Instead, this class drives a `tls_channel` and reports bytes as written once the socket has taken
/// all that was encrypted from them.
class stream {
 public:
  explicit stream(const io::executor_ptr& executor) : socket_(executor->make_socket()) {}

  static constexpr std::size_t pieces_max = io::socket::pieces_max;
  /// See expect().
  static constexpr std::size_t wake_bytes_max = 128U << 10U;
  /// Fewer are not worth a system call.
  static constexpr std::size_t wake_bytes_min = 24U << 10U;
  static constexpr std::size_t tls_record_max = 17U << 10U;

  /// The next connection uses TLS. `host` is the name that the peer's certificate must have.
  void protect(std::shared_ptr<const tls_context> context, const std::string& host, certificate_judge judge = {}) {
    close_socket();
    protect_now(std::move(context), host, std::move(judge));
  }
  /// The same for the present connection, where a proxy has opened the way to the peer.
  void protect_now(std::shared_ptr<const tls_context> context, const std::string& host, certificate_judge judge = {}) {
    tls_ = std::make_unique<tls_channel>(std::move(context), host);
    tls_->start(std::move(judge));
    unreported_ = 0;
  }
  /// See tls_channel. The connection must use TLS.
  void withhold_certificate() noexcept { tls_->withhold_certificate(); }
  /// Closes the connection. The next one begins without TLS.
  void reset() noexcept {
    close();
    tls_.reset();
    unreported_ = 0;
  }
  [[nodiscard]] native_descriptor descriptor() noexcept { return socket_->descriptor(); }
  /// Null without TLS.
  [[nodiscard]] const tls_channel* tls() const noexcept { return tls_.get(); }
  /// Why TLS failed. Says more than the status of the failed operation; no error without TLS.
  [[nodiscard]] error tls_failure() const { return tls_ ? tls_->failure() : error(); }
  /// If the transport ended before the TLS handshake was done: what that probably means.
  [[nodiscard]] error ended_early() const { return tls_ && !tls_->is_ready() ? tls_->ended_early() : error(); }

  /// Closes the previous connection and connects again.
  template <class Handler>
  void async_connect(const io::endpoint& to, const stream_options& options, Handler&& handler,
                     const std::string& peer = {}) {
    close_socket();
    int failure = open(to, options);
    if (failure == 0 && !options.connect) return socket_->connect(to, std::forward<Handler>(handler));
    if (failure == 0) failure = options.connect(socket_->descriptor(), to.address(), to.size, peer);
    if (failure == EINPROGRESS) failure = 0;
    if (failure != 0) close_socket();  // the wait ends at once then
    async_wait_for_room([this, failure, handler = std::forward<Handler>(handler)](const io::status& waited) mutable {
      if (!waited) failure = system::connect_result(socket_->descriptor());
      handler(failure != 0 ? io::system_failure(failure) : waited);
    });
  }

  [[nodiscard]] bool is_own_peer() const noexcept { return socket_->is_own_peer(); }

  /// The peer will send at least `count` more bytes. The next reads wait until many of them are there, which saves most
  /// of the wake-ups while a large response arrives. They wait for `enough` at most.
  void expect(std::size_t count, std::size_t enough = wake_bytes_max) noexcept {
    if (tls_) tls_->expect(count);
    if (!system::has_receive_low_watermark) return;
    // Up to one TLS record of them may have left the socket already.
    const std::size_t coming = count - std::min(count, tls_ ? tls_record_max : 0);
    const int wanted = coming < wake_bytes_min ? 1 : static_cast<int>(std::min(coming, enough));
    if (wanted == wake_at_) return;
    wake_at_ = wanted;
    socket_->set(io::socket::option::receive_low_watermark, wanted);  // if that fails, it wakes up more often
  }

  /// What the socket holds. Neither reads nor writes show slow progress, because both wait for large amounts.
  [[nodiscard]] transport_backlog backlog() noexcept {
    if (!socket_->is_open()) return {};
    return {wake_at_ > 1 ? socket_->available() : 0, system::unsent_bytes(socket_->descriptor())};
  }

  /// May complete with neither bytes nor an error: TLS then has something to write.
  template <class Handler>
  void async_read_some(std::span<std::byte> into, Handler&& handler) {
    async_receive(
        into, SIZE_MAX,
        [this, into, handler = std::forward<Handler>(handler)](const io::status& failure, std::size_t count) mutable {
          const transfer plain = finish_read(into, {count, failure});
          handler(plain.failure, plain.bytes);
        });
  }
  /// The first half of async_read_some(): takes up to `limit` bytes from the socket. After this call has returned, it
  /// does not use TLS, so write_much() may run meanwhile.
  template <class Handler>
  void async_receive(std::span<std::byte> into, std::size_t limit, Handler&& handler) {
    std::span<std::byte> room = tls_ ? tls_->prepare() : into;
    room = room.first(std::min(room.size(), limit));
    if (wake_at_ == 1 || !tls_) return socket_->read(room, std::forward<Handler>(handler));
    // A read would take at once what is there, however little. Decrypting that costs more than waiting for more.
    async_wait_for_bytes([this, room, handler = std::forward<Handler>(handler)](io::status failure) mutable {
      const std::size_t count = failure ? 0 : socket_->read_now(room, failure);
      if (failure.outcome == io::outcome::would_block) failure = {};
      handler(failure, count);
    });
  }
  /// The second half: decrypts what was `received`. `into` is the same as in the first.
  [[nodiscard]] transfer finish_read(std::span<std::byte> into, const transfer& received) {
    // Cancelled: the stream may be closed or already have a new TLS channel.
    if (!tls_ || received.failure.outcome == io::outcome::cancelled) return received;
    tls_->commit(received.bytes);
    transfer plain{tls_->decrypt(into), received.failure};
    if (tls_->failure()) plain.failure = {io::outcome::failed};  // see tls_failure()
    if (plain.bytes == 0 && !plain.failure && tls_->is_ended()) plain.failure = {io::outcome::end_of_stream};
    return plain;
  }
  /// Calls the handler when the bytes that expect() waits for have arrived, or the connection has ended.
  template <class Handler>
  void async_wait_for_bytes(Handler&& handler) {
    socket_->wait(io::socket::direction::read, std::forward<Handler>(handler));
  }
  /// How many bytes can be taken from the socket now.
  [[nodiscard]] std::size_t available() const noexcept { return socket_->available(); }
  /// Returns more of what the last read received over TLS; 0 if there is no more. Must be called until then.
  std::size_t read_on(std::span<std::byte> into) { return tls_ ? tls_->decrypt(into) : 0; }
  [[nodiscard]] bool is_protected() const noexcept { return tls_ != nullptr; }
  /// The peer has ended or broken TLS: nothing more can be read, whatever the transport does.
  [[nodiscard]] bool is_over() const noexcept { return tls_ && (tls_->is_ended() || tls_->failure()); }

  /// Writes what it can without waiting, and returns how many bytes. Clears or sets `failure`: would_block if it could
  /// write nothing. While is_writing(), the same pieces are still being written and must not be passed again.
  std::size_t write_now(std::span<const std::span<const std::byte>> pieces, io::status& failure) {
    return tls_ ? write_encrypted(pieces, failure) : socket_->write_now(pieces, failure);
  }
  [[nodiscard]] bool is_writing() const noexcept { return unreported_ != 0; }
  /// How many bytes of the pieces are still being written.
  [[nodiscard]] std::size_t writing_bytes() const noexcept { return unreported_; }
  /// Whether TLS has something to write: its own messages or encrypted data.
  [[nodiscard]] bool wants_write() const noexcept { return tls_ && !tls_->outgoing().empty(); }
  /// Whether nothing can be written until the peer sends more.
  [[nodiscard]] bool waits_for_peer() const noexcept { return tls_ && !tls_->is_ready() && tls_->outgoing().empty(); }
  /// Calls the handler when something can be written again.
  template <class Handler>
  void async_wait_for_room(Handler&& handler) {
    socket_->wait(io::socket::direction::write, std::forward<Handler>(handler));
  }

  // These two move about `limit` bytes over established TLS, and never wait. Any thread may call them, because they use
  // the descriptor(), and not Asio's socket. Until they return, nobody else may use TLS or close the stream.

  /// No read may be pending, and read_on() must have returned 0. Having nothing to read is no failure.
  [[nodiscard]] transfer read_much(native_descriptor socket, std::span<std::byte> into, std::size_t limit);
  /// Unlike those of write_now(), `pieces` begin with the writing_bytes(), and they are changed. The result may have
  /// bytes although is_writing().
  [[nodiscard]] transfer write_much(native_descriptor socket, std::span<std::span<const std::byte>> pieces,
                                    std::size_t limit);

  /// Pending operations end as cancelled.
  void close() noexcept {
    if (tls_ && socket_->is_open()) {
      tls_->close();
      io::status ignored;
      send_outgoing(ignored);
    }
    close_socket();
  }
  /// Closes without sending what TLS has prepared, which may be the client's certificate.
  void abandon() noexcept { close_socket(); }
  /// The same in a child process, if a thread of the parent may have been inside TLS at the fork. Its state may be
  /// inconsistent, so it is never freed.
  void forsake() noexcept {
    std::ignore = tls_.release();
    close_socket();
  }

 private:
  void close_socket() noexcept {
    wake_at_ = 1;
    if (close_ && socket_->is_open()) close_(socket_->release());
    socket_->close();
  }

  /// Bytes count as written once the socket has taken everything encrypted from them: the caller may close the
  /// connection then.
  std::size_t write_encrypted(std::span<const std::span<const std::byte>> pieces, io::status& failure) {
    if (unreported_ == 0 && !pieces.empty()) unreported_ = tls_->encrypt(pieces);
    send_outgoing(failure);
    if (failure) return 0;
    if (unreported_ == 0 && !pieces.empty()) failure = {io::outcome::would_block};
    return std::exchange(unreported_, 0);
  }

  void send_outgoing(io::status& failure) noexcept {
    failure = {};
    while (!failure && !tls_->outgoing().empty()) {
      const std::span<const std::byte> next = tls_->outgoing();
      tls_->sent(socket_->write_now({&next, 1}, failure));
    }
  }

  /// Programs that the application starts do not inherit the socket, not even one that it starts at this moment.
  /// Returns 0, or the number of an error.
  int open(const io::endpoint& to, const stream_options& options) {
    errno = EINVAL;
    const native_descriptor made = options.open ? options.open(to.family, to.type, to.protocol)
                                                : system::open_socket(to.family, to.type, to.protocol);
    if (!system::is_socket(made)) return system::last_socket_error();
    if (options.open) system::prevent_sigpipe(made);
    close_ = options.close;
    const io::status failure = socket_->assign(to, made);
    if (failure) system::close_socket(made);
    set_options(options);
    return failure.code.value();
  }

  /// No failure of these options justifies failing the connection.
  void set_options(const stream_options& options) noexcept {
    using option = io::socket::option;
    socket_->set(option::no_delay, options.no_delay ? 1 : 0);
    socket_->set(option::keep_alive, options.keep_alive ? 1 : 0);
    if (options.send_buffer_bytes >= 0) socket_->set(option::send_buffer, options.send_buffer_bytes);
    if (options.receive_buffer_bytes >= 0) socket_->set(option::receive_buffer, options.receive_buffer_bytes);
  }

  std::unique_ptr<io::socket> socket_;
  std::function<void(native_descriptor)> close_;
  std::unique_ptr<tls_channel> tls_;
  int wake_at_ = 1;             // the socket's low-water mark
  std::size_t unreported_ = 0;  // bytes that are encrypted but not yet reported as written
};

}  // namespace kafka::net
