// SPDX-License-Identifier: Apache-2.0
#include "io/private_asio.hpp"
// The header above must come first.
#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/system/system_error.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <system_error>
#include <tuple>
#include <utility>
#include <vector>

#include "base/process.hpp"
#include "fake/tcp_server.hpp"
#include "fake/tcp_server_link.hpp"
#include "fake/tcp_server_tls.hpp"
#include "system/socket.hpp"
#include "system/thread.hpp"

namespace kafka::fake {

namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

/// The most that one read takes from a socket.
constexpr std::size_t read_bytes = 256U << 10U;
/// If more than this waits to be sent, the client does not read. Its next request then has to wait.
constexpr std::size_t unsent_bytes_max = 1U << 20U;
/// The most pieces that one write gathers.
constexpr std::size_t gathered_pieces = 64;

instant read_clocks() {
  return {std::chrono::steady_clock::now(),
          std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now())};
}

/// Boost converts the code, because MinGW's std::system_category does not match Winsock's errors with std::errc.
[[noreturn]] void refuse(const error_code& why, const tcp::endpoint& endpoint) {
  throw std::system_error(std::error_code(why),
                          "fake cluster: " + endpoint.address().to_string() + ":" + std::to_string(endpoint.port()));
}

/// The port of one node. While the node does not run, the port stays bound but refuses connections, so that nobody else
/// takes it. Where such a port would not refuse them, it is released instead.
class listener {
 public:
  listener(asio::io_context& context, std::int32_t node, const tcp::endpoint& endpoint)
      : node_(node), endpoint_(endpoint), acceptor_(context) {
    bind();
    endpoint_ = acceptor_.local_endpoint();
  }

  [[nodiscard]] std::int32_t node() const noexcept { return node_; }
  void set_node(std::int32_t node) noexcept { node_ = node; }
  [[nodiscard]] std::uint16_t port() const noexcept { return endpoint_.port(); }
  [[nodiscard]] bool listening() const noexcept { return listening_; }
  /// How often it has started to listen.
  [[nodiscard]] std::uint64_t runs() const noexcept { return runs_; }
  [[nodiscard]] tcp::acceptor& acceptor() noexcept { return acceptor_; }

  /// Set if the port is not a node's.
  std::function<void(accepted_socket&)> service;

  void listen() {
    if (!acceptor_.is_open()) bind();
    error_code failure;
    acceptor_.listen(asio::socket_base::max_listen_connections, failure);
    if (failure) refuse(failure, endpoint_);
    acceptor_.non_blocking(true);
    listening_ = true;
    ++runs_;
  }
  void stop() {
    error_code ignored;
    acceptor_.close(ignored);
    listening_ = false;
    if (system::bound_port_refuses) bind();
  }
  /// False if no connection waits to be accepted.
  [[nodiscard]] bool accept(tcp::socket& socket) {
    error_code failure;
    adopt(socket, system::accept_socket(acceptor_.native_handle()), failure);
    return !failure;
  }

 private:
  template <class Socket>
  void adopt(Socket& into, native_descriptor descriptor, error_code& failure) {
    if (descriptor == system::no_socket) {
      failure = {system::last_socket_error(), boost::system::system_category()};
      return;
    }
    into.assign(endpoint_.protocol(), descriptor, failure);
    if (failure) system::close_socket(descriptor);
  }

  void bind() {
    error_code failure;
    const tcp protocol = endpoint_.protocol();
    adopt(acceptor_, system::open_socket(protocol.family(), protocol.type(), protocol.protocol()), failure);
    if (!failure && !system::allow_rebinding(acceptor_.native_handle()))
      failure = {system::last_socket_error(), boost::system::system_category()};
    if (!failure) acceptor_.bind(endpoint_, failure);
    if (failure) refuse(failure, endpoint_);
  }

  std::int32_t node_;
  tcp::endpoint endpoint_;
  tcp::acceptor acceptor_;
  bool listening_ = false;
  std::uint64_t runs_ = 0;
};

struct session {
  session(connection_id its_id, std::int32_t its_node, server_socket its_socket)
      : id(its_id), node(its_node), socket(std::move(its_socket)) {}

  connection_id id;
  std::int32_t node;
  server_socket socket;
  std::unique_ptr<tls_socket> tls;  // null: plain
  std::deque<shared_bytes> unsent;
  std::size_t unsent_bytes = 0;
  bool writing = false;   // waits until the socket takes more
  bool reading = false;   // waits until the socket has something
  bool closing = false;   // to be closed when all is sent
  bool has_link = false;  // the socket is the broker's end of a link

  [[nodiscard]] bool has_output() const noexcept { return !unsent.empty() || (tls && tls->has_output()); }
};

using session_pointer = std::shared_ptr<session>;

}  // namespace

class tcp_server::impl {
 public:
  impl(const fake_cluster_options& options, std::shared_ptr<const net::tls_context> tls);
  ~impl();

  void run(const std::function<void(cluster&, instant)>& work);
  void add_node() {
    const auto id = static_cast<std::int32_t>(listeners_.size() + 1);
    const std::string& host = cluster_.state().options().host;
    const listener& opened = listeners_.emplace_back(context_, id, tcp::endpoint(asio::ip::make_address(host), 0));
    node_state& made = cluster_.state().nodes().emplace_back();
    made.id = id;
    made.host = host;
    made.port = opened.port();
  }
  std::uint16_t add_service(std::uint16_t port, const std::function<void(accepted_socket&)>& take) {
    const tcp::endpoint endpoint(asio::ip::make_address(cluster_.state().options().host), port);
    listener& opened = services_.emplace_back(context_, 0, endpoint);
    opened.service = take;
    opened.listen();
    accept_on(opened);
    return opened.port();
  }
  [[nodiscard]] bool is_inherited() const noexcept { return origin_.is_inherited(); }
  void set_tls(std::shared_ptr<const net::tls_context> tls) noexcept { tls_ = std::move(tls); }
  [[nodiscard]] std::uint16_t port(std::int32_t node) { return listener_of(node).port(); }
  void set_bandwidth(std::size_t bytes_per_second, std::int32_t node);
  void swap_addresses(std::int32_t first, std::int32_t second) {
    listener& one = listener_of(first);
    listener& other = listener_of(second);
    one.set_node(second);
    other.set_node(first);
    cluster_.swap_addresses(first, second);
  }

 private:
  [[nodiscard]] listener& listener_of(std::int32_t node) {
    for (listener& one : listeners_) {
      if (one.node() == node) return one;
    }
    throw std::out_of_range("fake cluster: no node " + std::to_string(node));
  }
  /// Puts a link in front of the session if it needs one and has none. Ends the session if that fails.
  void link_if_needed(const session_pointer& client);
  void accept_on(listener& from);
  void take_client(listener& from, server_socket socket);
  void read_when_ready(const session_pointer& client);
  void read(const session_pointer& client);
  void read_tls(const session_pointer& client, error_code& failure);
  void write(const session_pointer& client);
  void write_when_ready(const session_pointer& client);
  void forget(const session_pointer& client);
  /// Performs the cluster's actions until nothing more is due.
  void run_actions();
  void perform(send& order);
  void perform(const close& order);
  void follow_nodes();
  void arm();

  asio::io_context context_{1};
  asio::executor_work_guard<asio::io_context::executor_type> work_{context_.get_executor()};
  cluster cluster_;
  std::shared_ptr<const net::tls_context> tls_;
  std::chrono::milliseconds delay_;
  std::shared_ptr<node_links> links_ = std::make_shared<node_links>();
  std::deque<listener> listeners_;
  std::deque<listener> services_;
  std::map<connection_id, session_pointer> sessions_;
  /// Sessions that are not read, because the cluster has enough input from them.
  std::vector<session_pointer> paused_;
  asio::steady_timer timer_{context_};
  steady_time armed_ = never;
  std::vector<std::byte> buffer_ = std::vector<std::byte>(read_bytes);
  process_origin origin_;
  system::thread thread_;
};

tcp_server::impl::impl(const fake_cluster_options& options, std::shared_ptr<const net::tls_context> tls)
    : cluster_(options), tls_(std::move(tls)), delay_(options.delay) {
  if (delay_ < delay_.zero() || delay_ > std::chrono::hours(1)) {
    throw std::invalid_argument("fake cluster: the delay must be between zero and one hour");
  }
  error_code failure;
  const auto address = asio::ip::make_address(options.host, failure);
  if (failure) throw std::system_error(std::error_code(failure), "fake cluster: host " + options.host);
  for (auto& node : cluster_.state().nodes()) {
    const int port = options.port == 0 ? 0 : options.port + node.id - 1;
    listeners_.emplace_back(context_, node.id, tcp::endpoint(address, static_cast<std::uint16_t>(port)));
    node.port = listeners_.back().port();
  }
  follow_nodes();
  thread_ = system::thread([this] { context_.run(); });
}

tcp_server::impl::~impl() {
  context_.stop();
  thread_.join();
}

void tcp_server::impl::run(const std::function<void(cluster&, instant)>& work) {
  // On this thread, only a control function can be the caller. It may run inside a step, so the actions must wait.
  if (context_.get_executor().running_in_this_thread()) {
    if (!services_.empty()) asio::post(context_, [this] { run_actions(); });
    return work(cluster_, read_clocks());
  }
  std::packaged_task<void()> task([&] {
    work(cluster_, read_clocks());
    run_actions();
  });
  auto done = task.get_future();
  asio::post(context_, [&task] { task(); });
  done.get();
}

// --- sockets ---------------------------------------------------------------------------------------------------------

void tcp_server::impl::accept_on(listener& from) {
  if constexpr (!system::can_wait_for_listener) {
    return from.acceptor().async_accept(
        [this, &from, run = from.runs()](const error_code& failure, tcp::socket socket) {
          if (!from.listening() || from.runs() != run) return;
          if (!failure) {
            system::prevent_inheritance(socket.native_handle());
            take_client(from, std::move(socket));
          }
          accept_on(from);
        });
  }
  from.acceptor().async_wait(tcp::acceptor::wait_read, [this, &from](const error_code& stopped) {
    if (stopped || !from.listening()) return;
    for (;;) {
      tcp::socket socket(context_);
      if (!from.accept(socket)) break;
      take_client(from, std::move(socket));
    }
    accept_on(from);
  });
}

void tcp_server::impl::take_client(listener& from, server_socket socket) {
  if (from.service) {
    accepted_socket client{std::move(socket)};
    return from.service(client);
  }
  error_code failure;
  socket.set_option(tcp::no_delay(true), failure);
  socket.non_blocking(true, failure);
  const auto id = cluster_.connect(from.node(), read_clocks());
  if (failure || !id) return;
  auto client = std::make_shared<session>(*id, from.node(), std::move(socket));
  if (tls_) client->tls = std::make_unique<tls_socket>(tls_);
  sessions_.emplace(*id, client);
  link_if_needed(client);
  read_when_ready(client);
}

void tcp_server::impl::link_if_needed(const session_pointer& client) {
  const bool is_needed = delay_.count() != 0 || links_->of(client->node, link_direction::to_node).is_limited();
  if (!is_needed || std::exchange(client->has_link, true)) return;
  error_code failure;
  // The waits begin again, on the new socket.
  client->socket.cancel(failure);
  if (!failure) client->socket = through_delayed_link(std::move(client->socket), delay_, links_, client->node, failure);
  if (!failure) client->socket.non_blocking(true, failure);
  if (!failure) return;
  cluster_.disconnect(client->id);
  forget(client);
}

void tcp_server::impl::set_bandwidth(std::size_t bytes_per_second, std::int32_t node) {
  links_->set_bandwidth(bytes_per_second, node);
  const auto open = sessions_;
  for (const auto& [id, client] : open) link_if_needed(client);
}

void tcp_server::impl::read_when_ready(const session_pointer& client) {
  if (client->reading || client->closing) return;
  client->reading = true;
  client->socket.async_wait(server_socket::wait_read, [this, client](const error_code& stopped) {
    client->reading = false;
    if (client->closing) return;
    if (stopped == asio::error::operation_aborted) return read_when_ready(client);
    if (!stopped) return read(client);
    // On Windows, a reset fails the wait instead of making the socket readable.
    cluster_.disconnect(client->id);
    forget(client);
    run_actions();
  });
}

void tcp_server::impl::read(const session_pointer& client) {
  error_code failure;
  if (client->tls) {
    read_tls(client, failure);
  } else if (const std::size_t count = client->socket.read_some(asio::buffer(buffer_), failure); count > 0) {
    cluster_.accept(client->id, std::span(buffer_).first(count), read_clocks());
  }
  if (failure && failure != asio::error::would_block && failure != asio::error::try_again) {
    cluster_.disconnect(client->id);
    forget(client);
    return run_actions();
  }
  run_actions();
  if (client->closing || !client->socket.is_open()) return;
  if (cluster_.wants_input(client->id)) {
    read_when_ready(client);
  } else {
    paused_.push_back(client);
  }
}

void tcp_server::impl::read_tls(const session_pointer& client, error_code& failure) {
  const auto take = [&](std::span<const std::byte> bytes) {
    if (const std::string subject = client->tls->take_subject(); !subject.empty()) {
      cluster_.identify(client->id, "User:" + subject);
    }
    cluster_.accept(client->id, bytes, read_clocks());
  };
  client->tls->read(client->socket, buffer_, take, failure);
  // Output of the handshake, or the alert that says why it failed.
  if (!client->writing && client->has_output()) write(client);
}

void tcp_server::impl::write(const session_pointer& client) {
  while (client->has_output()) {
    std::array<asio::const_buffer, gathered_pieces> pieces;
    const std::size_t used = std::min(pieces.size(), client->unsent.size());
    for (std::size_t index = 0; index < used; ++index) {
      const auto& piece = client->unsent[index];
      pieces[index] = asio::const_buffer(piece.data(), piece.size());
    }
    error_code failure;
    const auto wanted = std::span(pieces).first(used);
    std::size_t sent =
        client->tls ? client->tls->write(client->socket, wanted, failure) : client->socket.write_some(wanted, failure);
    if (failure == asio::error::would_block || failure == asio::error::try_again) return write_when_ready(client);
    if (failure) {
      cluster_.disconnect(client->id);
      return forget(client);
    }
    client->unsent_bytes -= sent;
    while (!client->unsent.empty() && sent >= client->unsent.front().size()) {
      sent -= client->unsent.front().size();
      client->unsent.pop_front();
    }
    if (sent > 0) client->unsent.front() = client->unsent.front().slice(sent);
  }
  if (client->closing) forget(client);
}

void tcp_server::impl::write_when_ready(const session_pointer& client) {
  if (client->writing) return;
  client->writing = true;
  client->socket.async_wait(server_socket::wait_write, [this, client](const error_code& stopped) {
    client->writing = false;
    if ((stopped && stopped != asio::error::operation_aborted) || !client->socket.is_open()) return;
    const bool was_full = client->unsent_bytes > unsent_bytes_max;
    write(client);
    if (was_full && client->unsent_bytes <= unsent_bytes_max) cluster_.set_writable(client->id, true, read_clocks());
    run_actions();
  });
}

void tcp_server::impl::forget(const session_pointer& client) {
  client->closing = true;
  client->unsent.clear();
  if (client->tls) client->tls->close(client->socket);
  error_code ignored;
  client->socket.close(ignored);
  sessions_.erase(client->id);
}

// --- the cluster -----------------------------------------------------------------------------------------------------

void tcp_server::impl::perform(send& order) {
  const auto found = sessions_.find(order.connection);
  if (found == sessions_.end()) return;
  const session_pointer client = found->second;
  for (auto& piece : order.pieces) {
    if (piece.empty()) continue;
    client->unsent_bytes += piece.size();
    client->unsent.push_back(std::move(piece));
  }
  if (!client->writing) write(client);
  if (client->unsent_bytes > unsent_bytes_max) cluster_.set_writable(client->id, false, read_clocks());
}

void tcp_server::impl::perform(const close& order) {
  const auto found = sessions_.find(order.connection);
  if (found == sessions_.end()) return;
  const session_pointer client = found->second;
  client->closing = true;
  if (!client->has_output()) forget(client);
}

void tcp_server::impl::run_actions() {
  for (;;) {
    auto actions = cluster_.take_actions();
    for (auto& order : actions) {
      std::visit([this](auto& one) { perform(one); }, order);
    }
    const instant now = read_clocks();
    if (cluster_.deadline() <= now.steady) {
      cluster_.advance(now);
    } else if (actions.empty()) {
      break;
    }
  }
  follow_nodes();
  for (const auto& client : std::exchange(paused_, {})) {
    if (client->closing) continue;
    if (cluster_.wants_input(client->id)) {
      read_when_ready(client);
    } else {
      paused_.push_back(client);
    }
  }
  arm();
}

void tcp_server::impl::follow_nodes() {
  for (auto& one : listeners_) {
    const bool wanted = cluster_.state().is_running(one.node());
    if (wanted && !one.listening()) {
      one.listen();
      accept_on(one);
    } else if (!wanted && one.listening()) {
      one.stop();
    }
  }
}

void tcp_server::impl::arm() {
  const steady_time wanted = cluster_.deadline();
  if (wanted == armed_) return;
  armed_ = wanted;
  if (wanted == never) {
    timer_.cancel();
    return;
  }
  timer_.expires_at(wanted);
  timer_.async_wait([this](const error_code& stopped) {
    if (stopped) return;
    armed_ = never;
    run_actions();
  });
}

// --- the public class ------------------------------------------------------------------------------------------------

tcp_server::tcp_server(const fake_cluster_options& options, std::shared_ptr<const net::tls_context> tls) {
  try {
    impl_ = std::make_unique<impl>(options, std::move(tls));
  } catch (const boost::system::system_error& refused) {
    throw std::system_error(refused.code(), "fake cluster");
  }
}
tcp_server::~tcp_server() {
  if (impl_->is_inherited()) std::ignore = impl_.release();
}

void tcp_server::run(const std::function<void(cluster&, instant)>& work) {
  impl_->run(work);
}
void tcp_server::add_node() {
  impl_->run([&](cluster&, instant) { impl_->add_node(); });
}

std::uint16_t tcp_server::add_service(std::uint16_t port, const std::function<void(accepted_socket&)>& take) {
  impl_->run([&](cluster&, instant) { port = impl_->add_service(port, take); });
  return port;
}

void tcp_server::set_bandwidth(std::size_t bytes_per_second, std::int32_t node) {
  impl_->run([&](cluster&, instant) { impl_->set_bandwidth(bytes_per_second, node); });
}
void tcp_server::swap_addresses(std::int32_t first, std::int32_t second) {
  impl_->run([&](cluster&, instant) { impl_->swap_addresses(first, second); });
}

void tcp_server::set_tls(std::shared_ptr<const net::tls_context> tls) {
  impl_->run([&](cluster&, instant) { impl_->set_tls(std::move(tls)); });
}
std::uint16_t tcp_server::port(std::int32_t node) const {
  return impl_->port(node);
}

}  // namespace kafka::fake
