// SPDX-License-Identifier: Apache-2.0
#include "fleet/listeners.hpp"

#include <endian.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <span>
#include <string_view>
#include <system_error>
#include <utility>

#include "random/world/scheduler.hpp"

namespace kafka::test::fleet {
namespace {

using namespace std::chrono_literals;

/// Node N advertises this port plus N.
constexpr unsigned entrance_port = 9000;
/// Three network threads each queue 20 new connections. Then the acceptor blocks.
constexpr std::size_t handshakes_max = 60;
constexpr auto resolution = 10ms;

std::array<char, 65536> buffer;

int checked(int result) {
  if (result < 0) throw std::system_error(errno, std::generic_category());
  return result;
}

int at_port(auto call, int socket, unsigned port) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htobe16(static_cast<std::uint16_t>(port));
  checked(call(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address));
  return socket;
}

int new_socket() {
  return checked(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
}

void close_socket(int& socket) {
  if (socket >= 0) ::close(std::exchange(socket, -1));
}

bool has_hung_up(int socket) {
  pollfd watched{socket, POLLRDHUP, 0};
  return ::poll(&watched, 1, 0) != 0;
}

/// False once the connection has ended.
bool pass_on(int from, int to) {
  const ssize_t count = ::recv(from, buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (count <= 0) return count < 0 && errno == EAGAIN;
  return ::send(to, buffer.data(), static_cast<std::size_t>(count), MSG_DONTWAIT | MSG_NOSIGNAL) == count;
}

}  // namespace

listeners::listeners(fake_cluster& cluster, int nodes, bool has_several_addresses)
    : entrance_(at_port(::bind, new_socket(), entrance_port)), events_(checked(::epoll_create1(0))) {
  checked(::listen(entrance_, 1));
  const std::string host = has_several_addresses ? "kafka.test" : "127.0.0.1";
  for (int node = 1; node <= nodes; ++node) {
    const int port = static_cast<int>(entrance_port) + node;
    brokers_.push_back({cluster.port(node)});
    cluster.set_advertised_address(node, host, port);
    servers_ += (node == 1 ? "" : ",") + host + ':' + std::to_string(port);
  }
  static listeners* const self = this;
  world::intercept_connects(entrance_port + 1, entrance_port + static_cast<unsigned>(nodes),
                            [](int socket, std::uint32_t, unsigned port) {
                              return self->connect(socket, self->brokers_[port - entrance_port - 1]);
                            });
}

int listeners::connect(int socket, broker& to) {
  ++sockets;
  if (state_ == state::stopped) return ECONNREFUSED;
  at_port(::connect, socket, entrance_port);
  connection& made = connections_.emplace_back(connection{&to, checked(::accept(entrance_, nullptr, nullptr))});
  if (enqueue(made)) return 0;
  // A connect is complete when its socket becomes writable.
  for (pollfd watched{socket, POLLOUT, 0}; ::poll(&watched, 1, 0) != 0;)
    made.filler += static_cast<std::size_t>(::send(socket, buffer.data(), buffer.size(), MSG_DONTWAIT));
  made.begun_at = clock::now();
  made.repeats_at = made.begun_at + 1s;
  to.connecting.push_back(&made);
  return EINPROGRESS;
}

bool listeners::enqueue(connection& one) {
  if (state_ == state::vanished || one.at->queue.size() >= capacity_.backlog) return false;
  while (one.filler != 0)
    one.filler -= static_cast<std::size_t>(::recv(one.client, buffer.data(), std::min(one.filler, buffer.size()), 0));
  one.at->queue.push_back(&one);
  ++queued;
  return true;
}

void listeners::set_state(state next) {
  state_ = next;
  if (next != state::stopped) return;
  for (connection& one : connections_) {
    close_socket(one.client);
    close_socket(one.server);
  }
  for (broker& one : brokers_) one = {one.port};
}

void listeners::advance(broker& one, clock::time_point now) {
  one.connecting.remove_if([&](connection* attempt) {
    if (now < attempt->repeats_at) return false;
    attempt->repeats_at += attempt->repeats_at - attempt->begun_at + 1s;  // after 1, 3, 7 and 15 seconds
    if (has_hung_up(attempt->client)) close_socket(attempt->client);
    return attempt->client < 0 || enqueue(*attempt);
  });
  if (state_ != state::running || one.handshakes.empty()) one.handshake_begins_at = now;
  if (state_ != state::running) return;
  one.accepts_at = std::max(one.accepts_at, now - resolution);
  while (!one.queue.empty() && one.accepts_at <= now && one.open < capacity_.connections &&
         one.handshakes.size() < handshakes_max) {
    one.accepts_at += capacity_.accept;
    one.handshakes.push_back(one.queue.front());
    one.queue.pop_front();
    ++one.open;
  }
  while (!one.handshakes.empty() && one.handshake_begins_at + capacity_.handshake <= now) {
    one.handshake_begins_at += capacity_.handshake;
    connection& done = *one.handshakes.front();
    one.handshakes.pop_front();
    done.server = at_port(::connect, new_socket(), one.port);
    epoll_event wanted{EPOLLIN, {&done}};
    for (const int socket : {done.client, done.server}) checked(::epoll_ctl(events_, EPOLL_CTL_ADD, socket, &wanted));
  }
}

void listeners::relay(connection& one) {
  if (one.client < 0 || (pass_on(one.client, one.server) && pass_on(one.server, one.client))) return;
  close_socket(one.client);
  close_socket(one.server);
  --one.at->open;
}

void listeners::run_for(std::chrono::milliseconds time) {
  for (const auto end = clock::now() + time; clock::now() < end;) {
    world::pass_ns(std::chrono::nanoseconds(resolution).count());
    for (broker& one : brokers_) advance(one, clock::now());
    std::array<epoll_event, 4096> ready;
    const int count = state_ == state::running ? checked(::epoll_wait(events_, ready.data(), ready.size(), 0)) : 0;
    for (const epoll_event& one : std::span(ready).first(static_cast<std::size_t>(count)))
      relay(*static_cast<connection*>(one.data.ptr));
  }
}

}  // namespace kafka::test::fleet

/// Every name has three addresses, except that `repeated.test` has one three times. In virtual time, only the port
/// decides where a connection leads.
extern "C" int getaddrinfo(const char* host, const char* port, const addrinfo*, addrinfo** out) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  hints.ai_family = AF_INET;
  hints.ai_socktype = SOCK_STREAM;
  const bool repeats = host && std::string_view(host) == "repeated.test";
  for (const char* address : {"127.0.0.1", "127.0.0.2", "127.0.0.3"}) {
    if (const int failure = KAFKA_REPLACED(getaddrinfo)(repeats ? "127.0.0.1" : address, port, &hints, out))
      return failure;
    out = &(*out)->ai_next;
  }
  return 0;
}
