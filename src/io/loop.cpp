// SPDX-License-Identifier: Apache-2.0
#include "io/private_asio.hpp"
// The header above must come first.
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <cstring>

#include "io/loop.hpp"
#include "io/on_asio.hpp"

namespace kafka::io {

namespace asio = boost::asio;

struct loop::context {
  /// Engines rely on functions running in the order of their posts, from whichever thread. With a concurrency hint of
  /// 1, Asio would hold back the posts of a running function, and those of other threads could overtake them.
  asio::io_context events;
  asio::executor_work_guard<asio::io_context::executor_type> work{events.get_executor()};
};

loop::loop() {
  on_asio::with_standard_errors([this] {
    context_ = std::make_unique<context>();
    executor_ = std::make_shared<on_asio::executor<asio::io_context::executor_type>>(context_->events.get_executor());
  });
}

loop::~loop() = default;

bool loop::run_one(steady_time until) {
  return (until == never ? context_->events.run_one() : context_->events.run_one_until(until)) != 0;
}

bool loop::poll() {
  return context_->events.poll() != 0;
}

void loop::end() {
  context_->work.reset();
}

bool loop::has_ended() const {
  return context_->events.stopped();
}

// The functions of io/socket.hpp. They involve no executor, so this copy of Asio serves all clients.

status system_failure(int number) {
  return on_asio::status_of(boost::system::error_code(number, boost::system::system_category()));
}

std::optional<endpoint> parse_endpoint(const std::string& address, std::uint16_t port) {
  boost::system::error_code failure;
  const asio::ip::tcp::endpoint parsed(asio::ip::make_address(address, failure), port);
  if (failure) return std::nullopt;
  const asio::ip::tcp kind = parsed.protocol();
  endpoint out{.family = kind.family(), .type = kind.type(), .protocol = kind.protocol(), .size = parsed.size()};
  static_assert(sizeof parsed <= sizeof out.bytes);
  std::memcpy(out.bytes.data(), parsed.data(), out.size);
  return out;
}

}  // namespace kafka::io
