// SPDX-License-Identifier: Apache-2.0
#include "fake/tcp_server_link.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <deque>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "system/socket.hpp"

namespace kafka::fake {

namespace {

/// One direction of a delayed link. Its pending operations keep it alive.
class delay_line : public std::enable_shared_from_this<delay_line> {
 public:
  using socket_pointer = std::shared_ptr<server_socket>;
  /// Where the line finds its bandwidth, which may change.
  struct route {
    std::shared_ptr<node_links> links;
    std::int32_t node;
    link_direction direction;
  };

  /// Nothing leaves before `opens`.
  delay_line(socket_pointer from, socket_pointer to, std::chrono::nanoseconds delay, steady_time opens, route way)
      : from_(std::move(from)),
        to_(std::move(to)),
        delay_(delay),
        opens_(opens),
        route_(std::move(way)),
        timer_(from_->get_executor()),
        pace_(from_->get_executor()) {}

  void read() {
    if (reading_ || has_ended_ || held_bytes_ >= window_bytes) return;
    reading_ = true;
    from_->async_read_some(boost::asio::buffer(buffer_, segment_bytes()),
                           [self = shared_from_this()](const boost::system::error_code& failure, std::size_t count) {
                             self->on_read(failure ? 0 : count);
                           });
  }

 private:
  /// About the largest window of Linux's TCP.
  static constexpr std::size_t window_bytes = 4U << 20U;

  struct segment {
    steady_time due;
    /// Empty: the end of the stream.
    std::vector<std::byte> bytes;
    std::size_t written = 0;
  };

  [[nodiscard]] link_capacity& capacity() const noexcept { return route_.links->of(route_.node, route_.direction); }
  [[nodiscard]] std::size_t segment_bytes() const noexcept { return is_lost_ ? SIZE_MAX : capacity().segment_bytes(); }

  void on_read(std::size_t count) {
    has_ended_ = count == 0;
    held_bytes_ += count;
    const steady_time now = std::chrono::steady_clock::now();
    // The wait for the connect is added afterwards, so that it does not block the link for other connections.
    const auto latency = delay_ + (std::max(now, opens_) - now);
    const bool was_empty = in_flight_.empty();
    steady_time previous{};
    // There are several segments only if the bandwidth fell during the read.
    for (auto rest = std::span(buffer_).first(count);;) {
      const auto bytes = rest.first(std::min(rest.size(), segment_bytes()));
      previous = std::exchange(sent_at_, is_lost_ ? now : capacity().carry(bytes.size(), now));
      in_flight_.push_back({sent_at_ + latency, {bytes.begin(), bytes.end()}});
      rest = rest.subspan(bytes.size());
      if (rest.empty()) break;
    }
    if (was_empty) wait_for_first();
    // Reading one segment ahead keeps the link busy although timers are late.
    if (previous <= now) return read_on();
    pace_.expires_at(previous);
    pace_.async_wait([self = shared_from_this()](const boost::system::error_code&) { self->read_on(); });
  }

  void read_on() {
    reading_ = false;
    read();
  }

  void wait_for_first() {
    timer_.expires_at(in_flight_.front().due);
    timer_.async_wait([self = shared_from_this()](const boost::system::error_code&) { self->write_first(); });
  }

  void write_first() {
    const segment& first = in_flight_.front();
    if (first.bytes.empty()) return end();
    to_->async_write_some(boost::asio::buffer(first.bytes) + first.written,
                          [self = shared_from_this()](const boost::system::error_code& failure, std::size_t count) {
                            self->on_written(static_cast<bool>(failure), count);
                          });
  }

  /// Bytes for a side that has gone are dropped. The other direction reports that, after the bytes that it still holds.
  void on_written(bool failed, std::size_t count) {
    segment& first = in_flight_.front();
    first.written += count;
    is_lost_ = is_lost_ || failed;
    if (!failed && first.written < first.bytes.size()) return write_first();
    held_bytes_ -= first.bytes.size();
    in_flight_.pop_front();
    if (!in_flight_.empty()) wait_for_first();
    read();
  }

  void end() {
    boost::system::error_code ignored;
    if (route_.direction == link_direction::to_client) {
      to_->close(ignored);
    } else {
      to_->shutdown(server_socket::shutdown_send, ignored);
    }
  }

  socket_pointer from_;
  socket_pointer to_;
  std::chrono::nanoseconds delay_;
  steady_time opens_;
  route route_;
  boost::asio::steady_timer timer_;
  boost::asio::steady_timer pace_;
  /// When the newest segment has left.
  steady_time sent_at_ = steady_time::min();
  /// The first one is being waited for or written.
  std::deque<segment> in_flight_;
  std::size_t held_bytes_ = 0;
  bool reading_ = false;
  bool has_ended_ = false;
  /// The destination has gone. What is dropped takes no bandwidth.
  bool is_lost_ = false;
  std::array<std::byte, 64U << 10U> buffer_{};
};

}  // namespace

server_socket through_delayed_link(server_socket client, std::chrono::nanoseconds round_trip,
                                   const std::shared_ptr<node_links>& links, std::int32_t node,
                                   boost::system::error_code& failure) {
  server_socket broker(client.get_executor());
  const auto inner = std::make_shared<server_socket>(client.get_executor());
  // Asio's connect_pair would make descriptors that child processes of the application inherit.
  std::array<native_descriptor, 2> ends{};
  if (!system::open_socket_pair(ends)) {
    failure = {system::last_socket_error(), boost::system::system_category()};
    return broker;
  }
  const boost::asio::generic::stream_protocol local(0, 0);  // Asio needs no family for an open socket
  broker.assign(local, ends[0], failure);
  if (!failure) inner->assign(local, ends[1], failure);
  if (!broker.is_open()) system::close_socket(ends[0]);
  if (!inner->is_open()) system::close_socket(ends[1]);
  if (failure) return broker;

  const auto outer = std::make_shared<server_socket>(std::move(client));
  const steady_time now = std::chrono::steady_clock::now();
  std::make_shared<delay_line>(outer, inner, round_trip / 2, now + round_trip,
                               delay_line::route{links, node, link_direction::to_node})
      ->read();
  std::make_shared<delay_line>(inner, outer, round_trip / 2, now,
                               delay_line::route{links, node, link_direction::to_client})
      ->read();
  return broker;
}

}  // namespace kafka::fake
