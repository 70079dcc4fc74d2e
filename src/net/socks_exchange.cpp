// SPDX-License-Identifier: Apache-2.0
#include "net/socks_exchange.hpp"

#include <iterator>
#include <utility>

#include "base/error_parts.hpp"
#include "system/addresses.hpp"

namespace kafka::net {

namespace {

namespace socks {

constexpr unsigned version = 5;
constexpr unsigned login_version = 1;
constexpr unsigned connect = 1;

// Authentication methods.
constexpr unsigned anonymous = 0;
constexpr unsigned password = 2;
constexpr unsigned none_acceptable = 255;

// Address types.
constexpr unsigned ipv4 = 1;
constexpr unsigned name = 3;
constexpr unsigned ipv6 = 4;

constexpr std::size_t header_size = 4;
constexpr std::size_t port_size = 2;
constexpr std::size_t name_size_max = 255;

struct reply_code {
  const char* text;
  error_class severity;
};

/// The meanings of the SOCKS5 reply codes 1 to 8. Proxies report a name that they cannot resolve with 1 or 4.
constexpr reply_code reply_codes[] = {
    {"the proxy could not connect to the broker: general failure", error_class::retriable},
    {"the proxy's rules do not allow this connection", error_class::fatal},
    {"the proxy could not connect to the broker: network unreachable", error_class::retriable},
    {"the proxy could not connect to the broker: host unreachable or unknown", error_class::retriable},
    {"the proxy could not connect to the broker: connection refused", error_class::retriable},
    {"the proxy could not connect to the broker: TTL expired", error_class::retriable},
    {"the proxy does not support the CONNECT command", error_class::fatal},
    {"the proxy does not support this type of address", error_class::fatal}};

error reply_error(unsigned code) {
  const reply_code known = code <= std::size(reply_codes)
                               ? reply_codes[code - 1]
                               : reply_code{"the proxy reported an unknown error", error_class::retriable};
  return {client_errc::connect_failed, known.text + (" (SOCKS5 reply " + std::to_string(code) + ")"), known.severity};
}

error violation(const char* what) {
  return error_parts::mended_by(remedy::proxy, {client_errc::connect_failed, what, error_class::fatal},
                                "; check socks5.proxy");
}

error rejection(const char* what) {
  return error_parts::mended_by(remedy::proxy, {client_errc::authentication_failed, what},
                                "; check socks5.username and socks5.password");
}

}  // namespace socks

}  // namespace

socks_exchange::socks_exchange(const socks_proxy& proxy, host_port target) : proxy_(proxy), target_(std::move(target)) {
  if (target_.host.size() > socks::name_size_max) {
    failure_ = {client_errc::connect_failed, "the host name is longer than the 255 bytes that SOCKS5 allows",
                error_class::fatal};
    return;
  }
  const bool has_login = !proxy_.username.empty();
  put(socks::version);
  put(has_login ? 2 : 1);
  put(socks::anonymous);
  if (has_login) put(socks::password);
}

void socks_exchange::put_counted(std::string_view text) {
  put(text.size());
  outgoing_ += text;
}

void socks_exchange::begin(stage next) noexcept {
  stage_ = next;
  received_ = 0;
}

std::size_t socks_exchange::reply_size() const noexcept {
  if (stage_ != stage::reply) return 2;
  if (received_ <= socks::header_size) return socks::header_size + 1;
  const unsigned type = byte_at(3);
  const std::size_t address_size = type == socks::ipv4 ? 4 : type == socks::ipv6 ? 16 : 1 + byte_at(4);
  return socks::header_size + address_size + socks::port_size;
}

std::span<std::byte> socks_exchange::prepare() noexcept {
  if (is_done() || failure_) return {};
  return std::span(reply_).subspan(received_, reply_size() - received_);
}

void socks_exchange::commit(std::size_t count) {
  received_ += count;
  if (is_done() || failure_ || received_ < 2) return;
  // Some proxies begin the response to a login with the SOCKS version, 5, although RFC 1929 specifies 1.
  if (byte_at(0) != socks::version && (stage_ != stage::login || byte_at(0) != socks::login_version)) {
    const bool is_http = byte_at(0) == 'H' && byte_at(1) == 'T';
    failure_ =
        socks::violation(is_http ? "the proxy responded with HTTP, not SOCKS5" : "the proxy's response is not SOCKS5");
  } else if (stage_ == stage::method) {
    take_method();
  } else if (stage_ == stage::login) {
    take_login_status();
  } else {
    take_reply();
  }
}

void socks_exchange::take_method() {
  const unsigned method = byte_at(1);
  const bool has_login = !proxy_.username.empty();
  if (method == socks::anonymous) {
    request_connect();
  } else if (method == socks::password && has_login) {
    put(socks::login_version);
    put_counted(proxy_.username);
    put_counted(proxy_.password.reveal());
    begin(stage::login);
  } else if (method == socks::password || method == socks::none_acceptable) {
    failure_ = socks::rejection(has_login ? "the proxy does not accept authentication by user name and password"
                                          : "the proxy requires authentication");
  } else {
    failure_ = socks::violation("the proxy chose an authentication method that the client did not offer");
  }
}

void socks_exchange::take_login_status() {
  if (byte_at(1) == 0) return request_connect();
  failure_ = socks::rejection("the proxy rejected the user name or password");
}

void socks_exchange::request_connect() {
  put(socks::version);
  put(socks::connect);
  put(0);
  std::array<char, 16> bytes{};
  if (const std::string_view address = system::address_bytes(target_.host, bytes); !address.empty()) {
    put(address.size() == bytes.size() ? socks::ipv6 : socks::ipv4);
    outgoing_ += address;
  } else {
    put(socks::name);
    put_counted(target_.host);
  }
  const auto port = static_cast<std::size_t>(target_.port);
  put(port / 256);
  put(port % 256);
  begin(stage::reply);
}

void socks_exchange::take_reply() {
  // A proxy that reports a failure may close the connection without sending the rest of its reply.
  if (byte_at(1) != 0) {
    failure_ = socks::reply_error(byte_at(1));
    return;
  }
  if (received_ < socks::header_size) return;
  if (const unsigned type = byte_at(3); type != socks::ipv4 && type != socks::name && type != socks::ipv6) {
    failure_ = socks::violation("the proxy's reply has an unknown address type");
  } else if (received_ == reply_size()) {
    begin(stage::done);
  }
}

void socks_exchange::lost(std::string_view reason) {
  if (is_done() || failure_) return;
  std::string text = "the proxy closed the connection";
  if (!reason.empty()) text.append(" (").append(reason).append(")");
  if (stage_ == stage::reply) {
    // If OpenSSH's proxy cannot reach the target, it closes the connection without sending a reply code.
    failure_ = {client_errc::connect_failed, text + ", probably because it could not connect to the broker"};
  } else {
    failure_ = error_parts::mended_by(remedy::proxy, {client_errc::connect_failed, text + " during the handshake"},
                                      "; check socks5.proxy");
  }
}

void socks_exchange::timed_out() {
  if (is_done() || failure_) return;
  if (stage_ == stage::reply) {
    failure_ = {client_errc::connect_failed, "timed out waiting for the proxy to connect to the broker"};
  } else {
    failure_ = error_parts::mended_by(remedy::proxy, {client_errc::connect_failed, "the SOCKS5 handshake timed out"},
                                      "; check socks5.proxy");
  }
}

}  // namespace kafka::net
