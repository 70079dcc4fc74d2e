// SPDX-License-Identifier: Apache-2.0
// The replies of a SOCKS5 proxy, and the text of an address map. Replies give the same result in pieces of any size.
#include <algorithm>
#include <cstring>
#include <string>

#include "base/syntax/address_map.hpp"
#include "fuzz/fuzz_input.hpp"
#include "net/socks_exchange.hpp"

namespace {

using namespace kafka;
using fuzz::require;

constexpr std::string_view password = "sesame";

struct result {
  bool is_done = false;
  error failure;
  std::string sent;
  /// Only after success.
  std::size_t unread = 0;

  friend bool operator==(const result&, const result&) = default;
};

result exchange_with(std::string_view replies, std::size_t piece, bool has_login) {
  const net::socks_proxy proxy{{"proxy", 1080}, has_login ? "alice" : "", has_login ? password : ""};
  net::socks_exchange exchange(proxy, {"b1", 9092});
  while (!replies.empty() && !exchange.is_done() && !exchange.failure()) {
    const std::span<std::byte> room = exchange.prepare();
    require(!room.empty());
    const std::size_t count = std::min({piece, replies.size(), room.size()});
    std::memcpy(room.data(), replies.data(), count);
    exchange.commit(count);
    replies.remove_prefix(count);
  }
  exchange.lost("");
  require(exchange.is_done() != static_cast<bool>(exchange.failure()));
  require(exchange.failure().message().find(password) == std::string::npos);
  return {exchange.is_done(), exchange.failure(), std::string(exchange.outgoing()),
          exchange.is_done() ? replies.size() : 0};
}

void check_addresses(std::string_view text) {
  address_map map;
  const error failure = map.add(text);
  require(!failure || failure == client_errc::invalid_config);
  const std::optional<host_port> address = parse_host_port(text);
  if (!address) return;
  require(parse_host_port(address->text()) == address);
  require(!map.add(address->text() + "=near:1"));
  require(map.find({address->host, address->port != 0 ? address->port : 9092}) == host_port{"near", 1});
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::input choices(data, size);
  const auto piece = static_cast<std::size_t>(choices.number()) + 1;
  const bool has_login = (choices.number() & 1U) != 0;
  const std::string_view replies = choices.rest();

  const result whole = exchange_with(replies, replies.size(), has_login);
  require(whole == exchange_with(replies, piece, has_login));
  require((whole.sent.find(password) != std::string::npos) == (has_login && replies.starts_with("\5\2")));
  if (whole.is_done) {
    // A reply that is cut off is never a success.
    require(!exchange_with(replies.substr(0, replies.size() - whole.unread - 1), piece, has_login).is_done);
  }
  check_addresses(replies);
  return 0;
}
