// SPDX-License-Identifier: Apache-2.0
// The SOCKS5 exchange with a proxy whose replies are split, cut off or damaged.
#include <algorithm>
#include <cstring>
#include <string>

#include "net/socks_exchange.hpp"
#include "sim/damage.hpp"
#include "sim/seeds.hpp"

namespace kafka::test {
namespace {

using namespace std::string_literals;
using Catch::Matchers::Contains;

std::string counted(const std::string& text) {
  return static_cast<char>(text.size()) + text;
}

/// A valid SOCKS5 conversation.
struct socks_script {
  explicit socks_script(random_source& random) {
    const auto any_size = [&] { return random.below(4) == 0 ? std::size_t{255} : 1 + random.size_below(20); };
    const bool has_login = random.below(2) == 0;
    if (has_login) proxy = {{}, any_bytes(random, any_size()), "sesame" + std::string(random.size_below(250), 'p')};
    add(has_login ? "\5\2\0\2"s : "\5\1\0"s, has_login && random.below(4) != 0 ? "\5\2"s : "\5\0"s);
    if (replies[1] == 2) add("\1" + counted(proxy.username) + counted(std::string(proxy.password.reveal())), "\1\0"s);
    target = {std::string(any_size(), 'h'), static_cast<std::int32_t>(1 + random.below(65535))};
    const std::string port{static_cast<char>(target.port / 256), static_cast<char>(target.port % 256)};
    const std::string bound[] = {"\1" + any_bytes(random, 4), "\4" + any_bytes(random, 16), "\3\0"s,
                                 "\3" + counted(any_bytes(random, any_size()))};
    add("\5\1\0\3"s + counted(target.host) + port, "\5\0\0"s + bound[random.below(4)] + any_bytes(random, 2));
  }
  void add(const std::string& request, const std::string& reply) {
    requests += request;
    replies += reply;
  }

  net::socks_proxy proxy;
  host_port target;
  std::string requests;
  std::string replies;
};

struct socks_result {
  error failure;
  std::string sent;
  std::size_t read = 0;
};

/// Sends and reads pieces of at most `piece_max` bytes. After `replies`, the proxy closes the connection or hangs.
socks_result run_socks(const socks_script& script, std::string_view replies, bool hangs, random_source& random,
                       std::size_t piece_max) {
  net::socks_exchange exchange(script.proxy, script.target);
  socks_result out;
  while (!exchange.is_done() && !exchange.failure()) {
    const std::size_t piece = 1 + random.size_below(piece_max);
    if (const std::string_view next = exchange.outgoing().substr(0, piece); !next.empty()) {
      out.sent += next;
      exchange.sent(next.size());
    } else if (out.read == replies.size()) {
      hangs ? exchange.timed_out() : exchange.lost("");
      REQUIRE(exchange.failure().retriable());
    } else {
      const std::span<std::byte> room = exchange.prepare();
      if (room.empty()) FAIL("there is no room to read into");
      const std::size_t count = std::min({piece, room.size(), replies.size() - out.read});
      std::memcpy(room.data(), replies.data() + out.read, count);
      exchange.commit(count);
      out.read += count;
    }
  }
  out.failure = exchange.failure();
  // The end of the connection changes no result.
  exchange.lost("reset");
  REQUIRE(exchange.failure() == out.failure);
  REQUIRE(exchange.is_done() == !out.failure);
  REQUIRE(exchange.prepare().empty());
  return out;
}

TEST_CASE("a SOCKS5 exchange succeeds or fails with a typed error, however its replies are split, cut or damaged",
          "[seeded]") {
  const seeds all(2000);
  for (const std::uint64_t seed : all) {
    INFO(again(seed));
    random_source random(seed);
    const socks_script script(random);
    const bool hangs = random.below(2) == 0;
    const auto run = [&](std::string_view replies, std::size_t piece_max) {
      return run_socks(script, replies, hangs, random, piece_max);
    };
    const std::size_t piece_max = 1 + random.size_below(8);

    const socks_result intact = run(script.replies + "the broker's bytes", piece_max);
    REQUIRE_FALSE(intact.failure);
    REQUIRE(intact.sent == script.requests);
    REQUIRE(intact.read == script.replies.size());

    const socks_result cut = run(script.replies.substr(0, random.size_below(script.replies.size())), piece_max);
    REQUIRE(cut.failure == client_errc::connect_failed);
    REQUIRE(cut.failure.retriable());
    REQUIRE(script.requests.starts_with(cut.sent));

    std::string replies = script.replies;
    damage(random, replies);
    const socks_result damaged = run(replies, piece_max), unsplit = run(replies, SIZE_MAX);
    REQUIRE(damaged.failure == unsplit.failure);
    REQUIRE(damaged.sent == unsplit.sent);
    if (!replies.starts_with("\5\2")) REQUIRE(damaged.sent.find("sesame") == std::string::npos);
    if (damaged.failure) {
      REQUIRE(
          (damaged.failure == client_errc::connect_failed || damaged.failure == client_errc::authentication_failed));
      REQUIRE_THAT(damaged.failure.message(), !Contains("sesame"));
    } else {
      // SOCKS5 has no checksum, but each reply must still report success.
      REQUIRE(damaged.read == unsplit.read);
      REQUIRE((replies.starts_with("\5\0\5\0"s) || (replies.starts_with("\5\2") && replies.substr(3, 3) == "\0\5\0"s)));
    }
  }
}

}  // namespace
}  // namespace kafka::test
