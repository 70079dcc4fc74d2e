// SPDX-License-Identifier: Apache-2.0
#include "io/private_asio.hpp"
// The header above must come first.
#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <chrono>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/syntax/words.hpp"
#include "fake/registry/registry_api.hpp"
#include "fake/registry/tcp_server_registry.hpp"
#include "fake/tcp_server_link.hpp"
#include "net/http/http_answer.hpp"

namespace kafka::fake {

namespace {

/// Records the request, and asks the control functions.
fake_registry_verdict intercept(served_registry& registry, const fake_registry_request& request) {
  registry.requests.push_back({request.method, request.target});
  if (registry.requests.size() > registry.requests_max) registry.requests.pop_front();
  for (auto next = registry.controls.begin(); next != registry.controls.end();) {
    const auto [id, control] = *next;
    fake_registry_verdict verdict = control->function(request);
    if (verdict.what != fake_registry_verdict::kind::pass) {
      if (control->times != fake_cluster::always && --control->times == 0) registry.controls.erase(id);
      return verdict;
    }
    next = registry.controls.upper_bound(id);
  }
  return {};
}

/// Only its pending operation owns it, so it ends with the server's context at the latest.
class registry_connection : public std::enable_shared_from_this<registry_connection> {
 public:
  registry_connection(server_socket socket, std::shared_ptr<served_registry> registry)
      : socket_(std::move(socket)), registry_(std::move(registry)) {}

  /// Goes on until the client closes, because closing with unread input could discard the response.
  void read() {
    socket_.async_read_some(boost::asio::buffer(buffer_),
                            [self = shared_from_this()](const boost::system::error_code& failure, std::size_t size) {
                              if (failure) return;
                              if (self->is_complete_ || !self->take({self->buffer_.data(), size})) return self->read();
                              self->is_complete_ = true;
                              self->handle();
                            });
  }

 private:
  static constexpr std::size_t first_line_bytes_max = 16U << 10U;
  /// Twice the largest schema that the client sends, because of its escapes.
  static constexpr unsigned request_mib_max = 32;

  /// Whether the request is complete, or cannot be read. After its first line, a request has the syntax of a response,
  /// except that its body is empty by default.
  bool take(std::string_view bytes) {
    if (first_line_.ends_with('\n')) return rest_.received(bytes);
    const std::size_t size = std::min(bytes.find('\n'), bytes.size() - 1) + 1;
    first_line_ += bytes.substr(0, size);
    if (first_line_.size() > first_line_bytes_max) return true;
    return first_line_.ends_with('\n') &&
           (rest_.received("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n") || rest_.received(bytes.substr(size)));
  }

  void handle() {
    using verdict_kind = fake_registry_verdict::kind;
    if (first_line_.size() > first_line_bytes_max || rest_.failure() == client_errc::limit_exceeded)
      return send(error_response({413, "The request is larger than 32 MiB, or has a line of more than 16 KiB"}));
    const std::vector<std::string> words = words_of(first_line_, " ");
    if (words.size() != 3 || rest_.failure()) return send(error_response({400, "The request is not valid HTTP"}));
    fake_registry_request request{words[0], words[1], std::string(rest_.body())};
    const fake_registry_verdict verdict = intercept(*registry_, request);
    if (verdict.what == verdict_kind::drop_connection) return;
    if (verdict.what == verdict_kind::swallow) return read();
    if (verdict.what == verdict_kind::respond) return send(verdict);
    if (verdict.what == verdict_kind::pass) return send(respond_to(request, registry_->store));
    timer_.expires_after(std::clamp<std::chrono::milliseconds>(verdict.duration, {}, std::chrono::hours(1)));
    timer_.async_wait([self = shared_from_this(), delayed = std::move(request)](const boost::system::error_code&) {
      self->send(respond_to(delayed, self->registry_->store));
    });
  }

  void send(const fake_registry_verdict& response) {
    output_ = "HTTP/1.1 " + std::to_string(response.status) + (response.status == 200 ? " OK" : " Error") +
              "\r\nContent-Type: application/vnd.schemaregistry.v1+json\r\nConnection: close\r\nContent-Length: " +
              std::to_string(response.body.size()) + "\r\n\r\n" + response.body;
    boost::asio::async_write(socket_, boost::asio::buffer(output_),
                             [self = shared_from_this()](boost::system::error_code failure, std::size_t) {
                               self->socket_.shutdown(server_socket::shutdown_send, failure);
                               self->read();
                             });
  }

  server_socket socket_;
  boost::asio::steady_timer timer_{socket_.get_executor()};
  std::shared_ptr<served_registry> registry_;
  std::array<char, 16U << 10U> buffer_{};
  std::string first_line_;
  net::http_answer rest_{"the client", false, request_mib_max};
  bool is_complete_ = false;
  std::string output_;
};

}  // namespace

std::uint16_t serve_registry(tcp_server& server, std::uint16_t port, const std::shared_ptr<served_registry>& registry) {
  return server.add_service(port, [registry](accepted_socket& client) {
    std::make_shared<registry_connection>(std::move(client.socket), registry)->read();
  });
}

}  // namespace kafka::fake
