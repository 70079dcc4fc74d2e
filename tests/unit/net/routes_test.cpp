// SPDX-License-Identifier: Apache-2.0
// The address map, the proxy settings and the SOCKS5 exchange.
#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>

#include <kafka/properties.hpp>

#include "base/error_parts.hpp"
#include "client/config/route_settings.hpp"
#include "client/diagnosis/route_advice.hpp"
#include "net/route.hpp"
#include "net/socks_exchange.hpp"
#include "support/catch.hpp"
#include "support/scratch_file.hpp"

namespace kafka {
namespace {

using namespace std::string_literals;
using Catch::Matchers::Contains;
using net::socks_exchange;

/// Empty if the address is not mapped.
std::string mapped(std::string_view entries, const host_port& advertised) {
  address_map map;
  REQUIRE_FALSE(map.add(entries));
  return map.find(advertised).value_or(host_port{}).text();
}

error settings_error(const connection_config& config) {
  client::route_settings routes;
  return client::read_route_settings(config, routes);
}

/// Passes the bytes in pieces of at most this size, and returns those that the exchange did not read.
std::string feed(socks_exchange& exchange, std::string_view bytes, std::size_t piece = 1000) {
  while (!bytes.empty() && !exchange.prepare().empty()) {
    const std::size_t count = std::min({piece, bytes.size(), exchange.prepare().size()});
    std::memcpy(exchange.prepare().data(), bytes.data(), count);
    exchange.commit(count);
    bytes.remove_prefix(count);
  }
  return std::string(bytes);
}

std::string take_outgoing(socks_exchange& exchange) {
  std::string out(exchange.outgoing());
  exchange.sent(out.size());
  return out;
}

const net::socks_proxy open_proxy{{"proxy", 1080}};
const net::socks_proxy guarded_proxy{{"proxy", 1080}, "alice", "sesame"};

error failure_after(const net::socks_proxy& proxy, const std::string& bytes) {
  socks_exchange exchange(proxy, {"b1", 9092});
  feed(exchange, bytes);
  CHECK_FALSE(exchange.is_done());
  return exchange.failure();
}

TEST_CASE("an address map entry with a port takes precedence over one for the whole host") {
  for (const char* const entries : {"b1=near,b1:9093=other:1", " b1:9093 = other:1 ,, b1=near, "}) {
    CHECK(mapped(entries, {"b1", 9092}) == "near:9092");
    CHECK(mapped(entries, {"b1", 9093}) == "other:1");
    CHECK(mapped(entries, {"b2", 9093}).empty());
  }
  CHECK(mapped("b1:9092=near", {"b1", 9092}) == "near:9092");
  CHECK(mapped("b1:9092=near", {"b1", 9093}).empty());
  CHECK(mapped("b1=near:1", {"b1", 9092}) == "near:1");
}

TEST_CASE("an address map matches names in any case and IPv6 addresses in any notation") {
  CHECK(mapped("Kafka_1.Example.=near", {"KAFKA_1.example", 1}) == "near:1");
  CHECK(mapped("[fd00::A]:1=[::1]:2", {"fd00:0:0:0:0:0:0:a", 1}) == "[::1]:2");
  CHECK(mapped("[fd00::a]=[fe80::1%eth0]", {"fd00::a", 1}) == "[fe80::1%eth0]:1");
}

TEST_CASE("a mapped address is not mapped again") {
  CHECK(mapped("a=b,b=a", {"a", 1}) == "b:1");
}

TEST_CASE("an invalid address map entry is rejected with the property and the entry") {
  for (const std::string entry :
       {"b1", "b1:9092", "=b", "a=", "=", "a=b=c", "a:0=b", "a=b:65536", "a:x=b", "a:=b", "::1=b", "a=[b]", "a=[::1",
        "a b=c", "*=b", "a:1=19092", "a=http://b", "ok:1=other"}) {
    const error why = settings_error({.address_map = "ok:1=fine," + entry});
    CHECK(why == client_errc::invalid_config);
    CHECK_THAT(why.cause(), Contains("broker.address.map: \"" + entry + "\""));
  }
}

TEST_CASE("socks5.proxy accepts a SOCKS5 URL and defaults to port 1080") {
  for (const auto& [text, address] : {std::pair{"p:1", "p:1"},
                                      {"p", "p:1080"},
                                      {"[::1]", "[::1]:1080"},
                                      {"socks5://p:1", "p:1"},
                                      {"socks5h://[::1]:1/", "[::1]:1"}}) {
    client::route_settings routes;
    CHECK_FALSE(client::read_route_settings({.socks5_proxy = text}, routes));
    CHECK(routes.proxy.text() == address);
  }
}

TEST_CASE("invalid proxy settings are rejected with the property and without the password") {
  for (const char* const text : {"http://p:1", "1080", "p:0", "a:1,b:1", "me:sesame@p:1", "socks5://me:sesame"}) {
    CHECK_THAT(settings_error({.socks5_proxy = text}).cause(), Contains("socks5.proxy: ") && !Contains("sesame"));
  }
  CHECK_THAT(settings_error({.address_map = "a=me:sesame@b"}).cause(), Contains("user name") && !Contains("sesame"));
  const auto cause = [](const std::string& user, const std::string& password) {
    return settings_error({.socks5_proxy = "p", .socks5_username = user, .socks5_password = password}).cause();
  };
  CHECK(cause(std::string(255, 'u'), std::string(255, 'p')).empty());
  CHECK_THAT(cause("", "sesame"), Contains("socks5.username: ") && !Contains("sesame"));
  CHECK_THAT(cause(std::string(256, 'u'), "sesame"), Contains("socks5.username: "));
  CHECK_THAT(cause("me", ""), Contains("socks5.password: "));
  CHECK_THAT(cause("me", std::string(256, 'p')), Contains("socks5.password: ") && !Contains("ppp"));
}

TEST_CASE("a properties file sets the map and the proxy, and a schema registry's proxy is still skipped") {
  admin_config config;
  REQUIRE_FALSE(load_properties(scratch_file("proxy.host=registry\nproxy.port=3128\n").path(), config));
  CHECK(config.connection.socks5_proxy.empty());
  const scratch_file file(
      "broker.address.map=a:1=b:2,\\\n  c=d\nsocks5.proxy=p:1\nsocks5.username=me\nsocks5.password=pw \n");
  REQUIRE_FALSE(load_properties(file.path(), config));
  CHECK(config.connection.address_map == "a:1=b:2,c=d");
  CHECK(config.connection.socks5_proxy == "p:1");
  CHECK(config.connection.socks5_username == "me");
  CHECK(config.connection.socks5_password.reveal() == "pw ");
  CHECK(is_secret_property("socks5.password"));
}

TEST_CASE("a route applies the map first and passes the result to the proxy") {
  address_map map;
  REQUIRE_FALSE(map.add("[fd00::1]=inner"));
  const net::route route(map, {"proxy", 1080}, "[fd00::1]", 9092);
  CHECK(route.advertised == host_port{"fd00::1", 9092});
  CHECK(route.target == host_port{"inner", 9092});
  CHECK(route.first_hop == host_port{"proxy", 1080});
  CHECK(route.name() == "[fd00::1]:9092 via SOCKS5 proxy proxy:1080 to inner:9092 (broker.address.map)");
  CHECK(net::route(map, {}, "b1", 9092).name() == "b1:9092");
}

TEST_CASE("a suggested address map omits advertised names that are invalid or ambiguous") {
  CHECK_FALSE(client::suggest_address_map("s:1", "a=b", {{{"$(x)", 1}}}));
  CHECK_FALSE(client::suggest_address_map("s:1", "", {{{"twin", 1}}, {{"twin", 1}}}));
  const auto found = client::suggest_address_map("s:1", "a = b,", {{{"x;y", 1}}, {{"::2", 2}, host_port{"s", 1}}});
  REQUIRE(found);
  CHECK_THAT(found->mend, Catch::Matchers::EndsWith(" to a=b,[::2]:2=s:1"));
}

TEST_CASE("a SOCKS5 request has the broker's name, or its address in binary form") {
  for (const auto& [host, encoded] :
       {std::pair{"b1", "\3\2b1"s}, {"10.0.0.1", "\1\12\0\0\1"s}, {"::1", "\4"s + std::string(15, '\0') + "\1"}}) {
    socks_exchange exchange(open_proxy, {host, 9092});
    CHECK(take_outgoing(exchange) == "\5\1\0"s);
    feed(exchange, "\5\0"s);
    CHECK(take_outgoing(exchange) == "\5\1\0"s + encoded + "\x23\x84");
  }
}

TEST_CASE("SOCKS5 credentials are sent only if the proxy asks for them") {
  socks_exchange asked(guarded_proxy, {"b1", 9092});
  CHECK(take_outgoing(asked) == "\5\2\0\2"s);
  feed(asked, "\5\2");
  CHECK(take_outgoing(asked) == "\1\5alice\6sesame");
  feed(asked, "\1\0"s);
  CHECK(take_outgoing(asked) == "\5\1\0\3\2b1\x23\x84"s);

  socks_exchange not_asked(guarded_proxy, {"b1", 9092});
  feed(not_asked, "\5\0"s);
  CHECK(take_outgoing(not_asked) == "\5\2\0\2\5\1\0\3\2b1\x23\x84"s);
}

TEST_CASE("a SOCKS5 reply is read exactly to its end, in pieces of any size") {
  for (const std::string& bound : {"\1abcd"s, "\4" + std::string(16, 'a'), "\3\0"s, "\3\xFF" + std::string(255, 'a')}) {
    for (const std::size_t piece : {1U, 3U, 1000U}) {
      socks_exchange exchange(open_proxy, {"b1", 9092});
      CHECK(feed(exchange, "\5\0\5\0\0"s + bound + "ppKafka", piece) == "Kafka");
      CHECK(exchange.is_done());
    }
  }
}

TEST_CASE("each SOCKS5 reply code has its own text, and is retriable unless the proxy rejects the request") {
  const char* const texts[] = {"general failure", "rules",   "network unreachable", "host unreachable", "refused",
                               "TTL expired",     "CONNECT", "type of address",     "unknown error"};
  char code = 0;
  for (const char* const text : texts) {
    const error why = failure_after(open_proxy, "\5\0\5"s + ++code);
    CHECK(why == client_errc::connect_failed);
    CHECK(why.retriable() == (code != 2 && code != 7 && code != 8));
    CHECK_THAT(why.cause(), Contains(text) && Contains("reply " + std::to_string(code)));
  }
}

TEST_CASE("a proxy that rejects or lacks the credentials fails with authentication_failed") {
  for (const error& why : {failure_after(open_proxy, "\5\xFF"), failure_after(open_proxy, "\5\2"),
                           failure_after(guarded_proxy, "\5\xFF"), failure_after(guarded_proxy, "\5\2\1\1")}) {
    CHECK(why == client_errc::authentication_failed);
    CHECK_THAT(why.cause(), Contains("socks5.password") && !Contains("sesame"));
  }
}

TEST_CASE("a peer that violates SOCKS5 fails with an error that is not retriable") {
  for (const std::string& bytes : {"HTTP/1.1 400"s, "SSH-2.0"s, "\5\1"s, "\5\0\4\0"s, "\5\0\5\0\0\2"s}) {
    const error why = failure_after(open_proxy, bytes);
    CHECK(why == client_errc::connect_failed);
    CHECK_FALSE(why.retriable());
    CHECK_THAT(why.cause(), Contains("socks5.proxy"));
  }
}

TEST_CASE("a timeout or a closed connection is attributed to the proxy only before the request") {
  for (const bool has_requested : {false, true}) {
    for (const bool times_out : {false, true}) {
      socks_exchange exchange(open_proxy, {"b1", 9092});
      if (has_requested) feed(exchange, "\5\0"s);
      times_out ? exchange.timed_out() : exchange.lost("");
      CHECK(exchange.failure() == client_errc::connect_failed);
      CHECK(exchange.failure().retriable());
      CHECK((error_parts::remedy_of(exchange.failure()) == remedy::proxy) == !has_requested);
    }
  }
}

TEST_CASE("a host name that is too long for SOCKS5 fails before anything is sent") {
  CHECK_FALSE(socks_exchange(open_proxy, {std::string(255, 'a'), 1}).failure());
  const socks_exchange exchange(open_proxy, {std::string(256, 'a'), 1});
  CHECK(exchange.failure() == client_errc::connect_failed);
  CHECK(exchange.outgoing().empty());
}

}  // namespace
}  // namespace kafka
