// SPDX-License-Identifier: Apache-2.0
// A SOCKS5 server on loopback. It resolves no names: it connects only to the loopback ports in its table.
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <utility>

#include "base/syntax/address_map.hpp"
#include "system/addresses.hpp"

namespace kafka::test {

struct socks_server_options {
  /// The port on 127.0.0.1 for each `host:port` that clients may request. Others get "host unreachable".
  std::map<std::string, std::uint16_t> ports = {};
  /// `user:password`. Empty: no authentication.
  std::string credentials = {};
  /// Replies to every request with this code, if it is not 0.
  int reply = 0;
  bool never_replies = false;
  /// As OpenSSH does when it cannot connect.
  bool closes_without_reply = false;
};

class socks_server {
 public:
  explicit socks_server(socks_server_options options) : options_(std::move(options)) {
    accept();
    thread_ = std::thread([this] { loop_.run(); });
  }
  socks_server(const socks_server&) = delete;
  socks_server& operator=(const socks_server&) = delete;
  ~socks_server() {
    loop_.stop();
    thread_.join();
  }

  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(port_); }
  /// The `host:port` of all CONNECT requests.
  [[nodiscard]] std::set<std::string> requested() const {
    const std::lock_guard lock(mutex_);
    return requested_;
  }
  [[nodiscard]] int rejected_logins() const {
    const std::lock_guard lock(mutex_);
    return rejected_logins_;
  }

 private:
  using tcp = boost::asio::ip::tcp;
  using socket = std::shared_ptr<tcp::socket>;
  using receiver = std::function<void(const std::string&)>;
  using error_code = boost::system::error_code;

  static tcp::endpoint loopback(std::uint16_t port) { return {boost::asio::ip::address_v4::loopback(), port}; }
  static std::size_t number(char byte) { return static_cast<unsigned char>(byte); }

  static void read(const socket& from, std::size_t count, receiver next) {
    const auto bytes = std::make_shared<std::string>(count, '\0');
    boost::asio::async_read(*from, boost::asio::buffer(*bytes),
                            [from, bytes, next = std::move(next)](const error_code& failure, std::size_t) {
                              if (!failure) next(*bytes);
                            });
  }
  static void read_counted(const socket& from, const receiver& next) {
    read(from, 1, [from, next](const std::string& size) { read(from, number(size[0]), next); });
  }
  static void write(const socket& to, std::string text, std::function<void()> next = [] {}) {
    const auto bytes = std::make_shared<std::string>(std::move(text));
    boost::asio::async_write(*to, boost::asio::buffer(*bytes),
                             [to, bytes, next = std::move(next)](const error_code& failure, std::size_t) {
                               if (!failure) next();
                             });
  }
  static void relay(const socket& from, const socket& to) {
    const auto bytes = std::make_shared<std::string>(16384, '\0');
    from->async_read_some(boost::asio::buffer(*bytes), [from, to, bytes](error_code failure, std::size_t count) {
      if (!failure) return write(to, bytes->substr(0, count), [from, to] { relay(from, to); });
      to->shutdown(tcp::socket::shutdown_send, failure);
    });
  }

  void accept() {
    const auto client = std::make_shared<tcp::socket>(loop_);
    acceptor_.async_accept(*client, [this, client](const error_code& failure) {
      if (!failure) read(client, 1, [this, client](const std::string&) { choose_method(client); });
      accept();
    });
  }

  void choose_method(const socket& client) {
    read_counted(client, [this, client](const std::string& offered) {
      const char wanted = options_.credentials.empty() ? '\0' : '\2';
      if (offered.find(wanted) == std::string::npos) return write(client, "\5\xFF");
      write(client, {'\5', wanted});
      if (wanted == '\0') return read_request(client);
      read(client, 1, [this, client](const std::string&) { authenticate(client); });
    });
  }

  void authenticate(const socket& client) {
    read_counted(client, [this, client](const std::string& user) {
      read_counted(client, [this, client, user](const std::string& password) {
        const bool is_right = user + ":" + password == options_.credentials;
        const std::lock_guard lock(mutex_);
        rejected_logins_ += is_right ? 0 : 1;
        write(client, {'\1', is_right ? '\0' : '\1'});
        if (is_right) read_request(client);
      });
    });
  }

  void read_request(const socket& client) {
    const auto with_host = [this, client](const std::string& host) {
      read(client, 2, [this, client, host](const std::string& port) {
        connect(client, host_port{host, static_cast<std::int32_t>(number(port[0]) * 256 + number(port[1]))}.text());
      });
    };
    read(client, 4, [client, with_host](const std::string& header) {
      if (header[3] == '\3') return read_counted(client, with_host);
      read(client, header[3] == '\1' ? 4 : 16,
           [with_host](const std::string& bytes) { with_host(system::address_text(bytes)); });
    });
  }

  void connect(const socket& client, const std::string& target) {
    const std::lock_guard lock(mutex_);
    requested_.insert(target);
    if (options_.closes_without_reply) return;
    if (options_.never_replies) return read(client, 1, [](const std::string&) {});
    const auto reply = [](int code) { return std::string{'\5', static_cast<char>(code), 0, 1, 0, 0, 0, 0, 0, 0}; };
    if (options_.reply != 0) return write(client, reply(options_.reply));
    const auto known = options_.ports.find(target);
    if (known == options_.ports.end()) return write(client, reply(4));
    const auto broker = std::make_shared<tcp::socket>(loop_);
    error_code failure;
    broker->connect(loopback(known->second), failure);
    if (failure) return write(client, reply(5));
    write(client, reply(0), [client, broker] {
      relay(client, broker);
      relay(broker, client);
    });
  }

  socks_server_options options_;
  mutable std::mutex mutex_;
  std::set<std::string> requested_;
  int rejected_logins_ = 0;
  boost::asio::io_context loop_;
  tcp::acceptor acceptor_{loop_, loopback(0)};
  std::uint16_t port_ = acceptor_.local_endpoint().port();
  std::thread thread_;
};

}  // namespace kafka::test
