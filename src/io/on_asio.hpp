// SPDX-License-Identifier: Apache-2.0
// The interfaces of io/executor.hpp on an Asio executor. This is compiled once for each copy of Asio, so everything
// here must be a template on one of Asio's types: the linker would merge anything else.
#pragma once

#include <algorithm>
#include <array>
#include <boost/asio/basic_stream_socket.hpp>
#include <boost/asio/basic_waitable_timer.hpp>
#include <boost/asio/buffer.hpp>
#include <boost/asio/dispatch.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/system/error_code.hpp>
#include <boost/system/system_error.hpp>
#include <boost/version.hpp>
#include <chrono>
#include <cstring>
#include <memory>
#include <system_error>
#include <utility>

#include "io/executor.hpp"

namespace kafka::io::on_asio {

template <class ErrorCode>
std::error_code to_standard(const ErrorCode& code) {
  // Older versions convert to a category of their own, which differs from the standard one and is destroyed at exit.
  if constexpr (BOOST_VERSION < 108100) {
    if (code.category() == boost::system::system_category()) return {code.value(), std::system_category()};
  }
  return code;
}

template <class ErrorCode>
status status_of(const ErrorCode& code) {
  namespace asio_error = boost::asio::error;
  if (!code) return {};
  if (code == asio_error::would_block || code == asio_error::try_again)
    return {outcome::would_block, to_standard(code)};
  if (code == asio_error::operation_aborted) return {outcome::cancelled, to_standard(code)};
  if (code == asio_error::eof) return {outcome::end_of_stream};
  // The last is how Windows reports a write to a peer that has closed.
  const bool is_reset =
      code == asio_error::connection_reset || code == asio_error::broken_pipe || code == asio_error::connection_aborted;
  return {is_reset ? outcome::reset : outcome::failed, to_standard(code)};
}

/// Returns `create()`, and throws std::system_error instead of Boost's exception.
template <class Create>
auto with_standard_errors(const Create& create) {
  try {
    return create();
  } catch (const boost::system::system_error& denied) {
    throw std::system_error(to_standard(denied.code()));
  }
}

template <class Executor>
class timer final : public io::timer {
 public:
  explicit timer(const Executor& on) : timer_(on) {}

  void wait_until(steady_time when, callback<bool> done) override {
    timer_.expires_at(when);
    timer_.async_wait([done = std::move(done)](const boost::system::error_code& code) mutable { done(code.failed()); });
  }
  void cancel() override { timer_.cancel(); }

 private:
  using clock = std::chrono::steady_clock;
  boost::asio::basic_waitable_timer<clock, boost::asio::wait_traits<clock>, Executor> timer_;
};

template <class Executor>
class socket final : public io::socket {
 public:
  explicit socket(const Executor& on) : socket_(on) {}

  [[nodiscard]] status assign(const endpoint& to, native_descriptor descriptor) override {
    error_code failure;
    socket_.assign(converted(to).protocol(), descriptor, failure);
    error_code ignored;
    socket_.non_blocking(true, ignored);
    return status_of(failure);
  }

  void set(option which, int value) noexcept override {
    error_code ignored;
    const auto apply = [&](const auto& wanted) { socket_.set_option(wanted, ignored); };
    switch (which) {
      case option::no_delay:
        return apply(tcp::no_delay(value != 0));
      case option::keep_alive:
        return apply(base::keep_alive(value != 0));
      case option::send_buffer:
        return apply(base::send_buffer_size(value));
      case option::receive_buffer:
        return apply(base::receive_buffer_size(value));
      case option::receive_low_watermark:
        return apply(base::receive_low_watermark(value));
    }
  }

  [[nodiscard]] bool is_open() const noexcept override { return socket_.is_open(); }
  [[nodiscard]] native_descriptor descriptor() noexcept override { return socket_.native_handle(); }
  [[nodiscard]] bool is_own_peer() const noexcept override {
    error_code failure;
    const tcp::endpoint local = socket_.local_endpoint(failure);
    const tcp::endpoint remote = socket_.remote_endpoint(failure);
    return !failure && local == remote;
  }
  [[nodiscard]] std::size_t available() const noexcept override {
    error_code ignored;
    return socket_.available(ignored);
  }

  void connect(const endpoint& to, callback<const status&> done) override {
    socket_.async_connect(converted(to), reporting{std::move(done)});
  }
  void wait(direction ready, callback<const status&> done) override {
    socket_.async_wait(ready == direction::read ? base::wait_read : base::wait_write, reporting{std::move(done)});
  }
  void read(std::span<std::byte> into, callback<const status&, std::size_t> done) override {
    socket_.async_read_some(
        boost::asio::buffer(into.data(), into.size()),
        [done = std::move(done)](const error_code& code, std::size_t count) mutable { done(status_of(code), count); });
  }

  std::size_t read_now(std::span<std::byte> into, status& result) noexcept override {
    error_code code;
    const std::size_t count = socket_.read_some(boost::asio::buffer(into.data(), into.size()), code);
    result = status_of(code);
    return count;
  }
  std::size_t write_now(std::span<const std::span<const std::byte>> pieces, status& result) noexcept override {
    const std::size_t used = std::min(pieces.size(), pieces_.size());
    for (std::size_t at = 0; at != used; ++at) pieces_[at] = {pieces[at].data(), pieces[at].size()};
    error_code code;
    const std::size_t count = socket_.write_some(std::span<const piece>(pieces_).first(used), code);
    result = status_of(code);
    return count;
  }

  void close() noexcept override {
    error_code ignored;
    socket_.close(ignored);
  }
  [[nodiscard]] native_descriptor release() noexcept override {
    error_code ignored;
    return socket_.release(ignored);
  }

 private:
  using error_code = boost::system::error_code;
  using tcp = boost::asio::ip::tcp;
  using base = boost::asio::socket_base;
  using piece = boost::asio::const_buffer;

  struct reporting {
    callback<const status&> done;
    void operator()(const error_code& code) { done(status_of(code)); }
  };

  static tcp::endpoint converted(const endpoint& from) noexcept {
    tcp::endpoint out;
    std::memcpy(out.data(), from.bytes.data(), std::min(from.size, out.capacity()));
    return out;
  }

  boost::asio::basic_stream_socket<tcp, Executor> socket_;
  std::array<piece, pieces_max> pieces_;  // a member, so that a write need not clear all of them
};

/// `Executor` runs one function at a time.
template <class Executor>
class executor : public io::executor {
 public:
  /// Asio opens the descriptors of a context with its first timer or socket, and throws if it cannot. That happens
  /// here, and not in a handler, where nobody could catch it.
  explicit executor(Executor serial) : serial_(std::move(serial)) { const on_asio::timer<Executor> first(serial_); }

  void post(callback<> function) override { boost::asio::post(serial_, handler{std::move(function)}); }
  void dispatch(callback<> function) override { boost::asio::dispatch(serial_, handler{std::move(function)}); }
  [[nodiscard]] bool inside() const noexcept override { return serial_.running_in_this_thread(); }

  [[nodiscard]] std::unique_ptr<io::timer> make_timer() override {
    return std::make_unique<on_asio::timer<Executor>>(serial_);
  }
  [[nodiscard]] std::unique_ptr<io::socket> make_socket() override {
    return std::make_unique<on_asio::socket<Executor>>(serial_);
  }

 protected:
  [[nodiscard]] const Executor& serial() const noexcept { return serial_; }

 private:
  /// Gives each copy of Asio its own type, and thus its own instances of Asio's helpers outside namespace boost.
  struct handler {
    callback<> function;
    void operator()() { function(); }
  };

  Executor serial_;
};

}  // namespace kafka::io::on_asio
