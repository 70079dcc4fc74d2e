// SPDX-License-Identifier: Apache-2.0
// The SOCKS5 and GSSAPI exchanges with peers whose responses are split, cut off or damaged.
#include <algorithm>
#include <cstring>
#include <memory>
#include <string>
#include <vector>

#include "base/backoff.hpp"
#include "net/sasl/sasl_gssapi.hpp"
#include "net/socks_exchange.hpp"
#include "sim/seeds.hpp"
#include "support/fake_gss.hpp"

namespace kafka::test {
namespace {

using namespace std::string_literals;
using Catch::Matchers::Contains;

std::string any_bytes(random_source& random, std::size_t count) {
  std::string out(count, '\0');
  for (char& byte : out) byte = static_cast<char>(random.next());
  return out;
}

std::string counted(const std::string& text) {
  return static_cast<char>(text.size()) + text;
}

/// Cuts off, inserts or changes bytes. The result always differs.
void damage(random_source& random, std::string& bytes) {
  const std::size_t at = random.size_below(bytes.size());
  const std::uint64_t how = random.below(3);
  if (how == 0) bytes.resize(at);
  if (how == 1) bytes.insert(at, any_bytes(random, 1 + random.size_below(300)));
  if (how == 2) bytes[at] = static_cast<char>(bytes[at] ^ static_cast<char>(1U << random.below(8)));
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

TEST_CASE("a SOCKS5 exchange succeeds or fails with a typed error, however its replies are split, cut or damaged") {
  const seeds all(2000);
  for (std::uint64_t seed = all.first; seed < all.first + all.count; ++seed) {
    INFO(again(seed, "sim_exchanges"));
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

/// Makes one call of the library fail after it has produced its output, which must then still be released.
struct failing_gss {
  using status = system::gss::status;

  failing_gss(int failing_call, net::kerberos_code failure) : calls_left(failing_call), code(failure) {
    current = this;
    library.init_sec_context = [](status* minor, auto... rest) {
      return outcome(minor, current->gss.library.init_sec_context(minor, rest...));
    };
    library.unwrap = [](status* minor, auto... rest) {
      return outcome(minor, current->gss.library.unwrap(minor, rest...));
    };
    library.wrap = [](status* minor, auto... rest) {
      return outcome(minor, current->gss.library.wrap(minor, rest...));
    };
  }
  static status outcome(status* minor, status major) {
    if (current->calls_left-- != 0) return major;
    current->has_failed = true;
    *minor = 0x96C73A00U + static_cast<status>(current->code);
    return 0x000D0000;
  }

  static inline failing_gss* current = nullptr;
  fake_gss gss;
  system::gss::library library = gss.library;
  int calls_left;
  net::kerberos_code code;
  bool has_failed = false;
};

/// Returns the login's error, and adds what the client has sent.
error run_gssapi(const system::gss::library& library, const std::vector<std::string>& responses,
                 std::vector<std::string>& sent) {
  net::gssapi_start start{std::make_unique<net::gss_context>(library)};
  REQUIRE_FALSE(start.context->acquire({}, {}, {}));
  REQUIRE_FALSE(start.context->initiate("kafka", "host", start.token));
  const std::unique_ptr<net::sasl_login> login = net::make_gssapi_login(std::move(start));
  sent.emplace_back(login->start().reveal());
  for (const std::string& response : responses) {
    const net::sasl_login::step step = login->answered(response);
    if (step.failure || step.is_done) return step.failure;
    sent.emplace_back(step.next.reveal());
  }
  FAIL("the login does not end");
  return {};
}

TEST_CASE("a GSSAPI login succeeds only with valid tokens, and otherwise fails with a typed error and leaks nothing") {
  const std::vector<std::string> requests{"request kafka@host", "", "wrapped \1\0\0\0"s};
  const seeds all(2000);
  for (std::uint64_t seed = all.first; seed < all.first + all.count; ++seed) {
    INFO(again(seed, "sim_exchanges"));
    random_source random(seed);
    const bool is_temporary = random.below(2) == 0;
    // A login makes three calls after the first.
    failing_gss stand_in(1 + static_cast<int>(random.below(9)),
                         is_temporary ? net::kerberos_code::replay : net::kerberos_code::ticket_expired);
    stand_in.gss.grants_mutual = random.below(8) != 0;
    std::vector<std::string> responses{"reply", "wrapped " + any_bytes(random, 4), ""};
    if (random.below(2) == 0) damage(random, responses[random.size_below(2)]);
    if (random.below(8) == 0) std::swap(responses[random.size_below(2)], responses[1 + random.size_below(2)]);
    const std::string& offer = responses[1];
    const bool is_authenticated = responses[0] == "reply" && stand_in.gss.grants_mutual;
    const bool is_offer_valid = offer.size() == 12 && offer.starts_with("wrapped ") && (offer[8] & 1) != 0;

    std::vector<std::string> sent;
    const error failure = run_gssapi(stand_in.library, responses, sent);
    REQUIRE(stand_in.gss.objects == 0);
    REQUIRE(!failure == (is_authenticated && is_offer_valid && !stand_in.has_failed));
    REQUIRE(sent.size() <= (is_authenticated ? (failure ? 2U : 3U) : 1U));
    REQUIRE(std::equal(sent.begin(), sent.end(), requests.begin()));
    if (!failure) {
      REQUIRE(sent == requests);
      continue;
    }
    const bool may_retry = stand_in.has_failed && is_temporary;
    REQUIRE(failure == (may_retry ? client_errc::connection_lost : client_errc::authentication_failed));
    REQUIRE_THAT(failure.message(), Contains("GSSAPI") && !Contains("request kafka") && !Contains("wrapped"));
  }
}

}  // namespace
}  // namespace kafka::test
