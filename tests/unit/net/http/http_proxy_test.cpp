// SPDX-License-Identifier: Apache-2.0
#include "net/http/http_proxy.hpp"

#include <map>
#include <optional>
#include <string>

#include "support/catch.hpp"

using namespace kafka;
using net::http_proxy;

namespace {

using variables = std::map<std::string, std::string>;

net::environment environment_of(const variables& known) {
  return [known](const char* name) {
    const auto found = known.find(name);
    return found == known.end() ? std::string() : found->second;
  };
}

/// Host and port of the proxy for a URL; empty for none.
std::string proxy_for(const std::string& url, const variables& known) {
  std::optional<http_proxy> found;
  const error why = net::find_proxy(parse_http_url(url).value(), environment_of(known), found);
  INFO(why.what());
  CHECK_FALSE(why);
  return found ? found->url.host + ":" + std::to_string(found->url.port) : "";
}

http_proxy proxy_at(const std::string& value) {
  std::optional<http_proxy> found;
  CHECK_FALSE(net::find_proxy({}, environment_of({{"https_proxy", value}}), found));
  return found.value();
}

}  // namespace

TEST_CASE("http uses only lower-case http_proxy, https uses either case, and all_proxy applies to both") {
  CHECK(proxy_for("http://idp/", {{"http_proxy", "http://p:3128"}}) == "p:3128");
  CHECK(proxy_for("http://idp/", {{"HTTP_PROXY", "http://p:3128"}}).empty());
  CHECK(proxy_for("http://idp/", {{"https_proxy", "http://p:3128"}}).empty());
  CHECK(proxy_for("https://idp/", {{"https_proxy", "http://p:3128"}}) == "p:3128");
  CHECK(proxy_for("https://idp/", {{"HTTPS_PROXY", "http://p:3128"}}) == "p:3128");
  CHECK(proxy_for("https://idp/", {{"http_proxy", "http://p:3128"}}).empty());
  CHECK(proxy_for("https://idp/", {{"https_proxy", "http://a:1"}, {"HTTPS_PROXY", "http://b:2"}}) == "a:1");
  for (const char* url : {"http://idp/", "https://idp/"}) {
    CHECK(proxy_for(url, {{"all_proxy", "http://p:3128"}}) == "p:3128");
    CHECK(proxy_for(url, {{"ALL_PROXY", "http://p:3128"}}) == "p:3128");
    CHECK(proxy_for(url, {{"https_proxy", ""}, {"http_proxy", ""}}).empty());
  }
}

TEST_CASE("a proxy URL needs neither scheme nor port, and its path is ignored") {
  CHECK(proxy_for("https://idp/", {{"https_proxy", "p.example"}}) == "p.example:1080");
  CHECK(proxy_for("https://idp/", {{"https_proxy", "p.example:80"}}) == "p.example:80");
  CHECK(proxy_for("https://idp/", {{"https_proxy", "HTTP://p.example:8080/x?y"}}) == "p.example:8080");
  CHECK(proxy_for("https://idp/", {{"https_proxy", "http://[::1]"}}) == "::1:1080");
  CHECK(proxy_for("https://idp/", {{"https_proxy", "http://[::1]:3128"}}) == "::1:3128");
}

TEST_CASE("no_proxy matches domains with their subdomains, addresses and networks") {
  const auto [host, list, is_in] = GENERATE(table<std::string, std::string, bool>({
      {"idp.example", "*", true},
      {"idp.example", "a, *", false},
      {"idp.example", "idp.example", true},
      {"idp.example", "IDP.Example.", true},
      {"idp.example.", "idp.example", true},
      {"idp.example", "example", true},
      {"idp.example", ".example", true},
      {"idp.example", ".idp.example", true},
      {"idp.example", "dp.example", false},
      {"idp.example", "www.idp.example", false},
      {"idp.example", "idp.example:443", false},
      {"idp.example", "other, ,,idp.example", true},
      {"idp_example", "idp-example", false},
      {"idp.example", "", false},
      {"10.1.2.3", "10.1.2.3", true},
      {"10.1.2.3", "10.0.0.0/8", true},
      {"10.1.2.3", "10.1.2.0/31", false},
      {"10.1.2.3", "10.1.2.2/31", true},
      {"10.1.2.3", "10.0.0.0/33", false},
      {"10.1.2.3", "10.0.0.0/x", false},
      {"10.1.2.3", "2.3", false},
      {"fd00::1:2", "fd00::/9", true},
      {"fd00::1:2", "fd80::/9", false},
      {"fd00::1:2", "fd00:0::1:2", true},
      {"fd00::1:2", "10.0.0.0/8", false},
  }));
  CAPTURE(host, list);
  CHECK(net::is_listed(host, list) == is_in);
}

TEST_CASE("no_proxy takes precedence over NO_PROXY, and applies to each kind of proxy") {
  CHECK(proxy_for("https://idp/", {{"https_proxy", "http://p"}, {"no_proxy", "idp"}}).empty());
  CHECK(proxy_for("http://idp/", {{"all_proxy", "http://p"}, {"NO_PROXY", "idp"}}).empty());
  CHECK(proxy_for("http://idp/", {{"all_proxy", "http://p"}, {"no_proxy", "x"}, {"NO_PROXY", "idp"}}) == "p:1080");
}

TEST_CASE("user and password of a proxy go into its header, and nowhere else") {
  const http_proxy proxy = proxy_at("http://us%65r:p%40ss:w@rd@p:3128");
  // user:p@ss:w@rd
  CHECK(proxy.header.reveal() == "Proxy-Authorization: Basic dXNlcjpwQHNzOndAcmQ=\r\n");
  CHECK(proxy.name == "the proxy p:3128 (https_proxy)");
  CHECK(proxy_at("http://p:3128").header.empty());
}

TEST_CASE("an unusable proxy is rejected with the reason, without its password") {
  const auto [value, words] = GENERATE(table<std::string, std::string>({
      {"socks5://me:hunter2@p:1080", "https_proxy specifies a proxy with the scheme socks5"},
      {"https://me:hunter2@p", "https_proxy specifies a proxy with the scheme https"},
      {"me:hunter2://x", "https_proxy specifies a proxy with an unknown scheme"},
      {"http://me:hunter2@p:x", "https_proxy must specify a host and port"},
      {"http://me:hunter2@", "https_proxy must specify a host and port"},
  }));
  std::optional<http_proxy> found;
  const error why = net::find_proxy({}, environment_of({{"https_proxy", value}}), found);
  CHECK(why == client_errc::invalid_config);
  CHECK_THAT(why.cause(), Catch::Matchers::StartsWith(words) && !Catch::Matchers::Contains("hunter2"));
  CHECK_FALSE(found);
}

TEST_CASE("a proxy gets the whole URL for http, and opens a tunnel for https") {
  const http_proxy proxy = proxy_at("http://a:b@p");
  const net::http_request request{.url = parse_http_url("http://idp:8080/t?x=1").value(),
                                  .text = "POST /t?x=1 HTTP/1.1\r\nHost: idp:8080\r\n\r\nbody"};
  CHECK(net::request_through(proxy, request).reveal() ==
        "POST http://idp:8080/t?x=1 HTTP/1.1\r\nProxy-Authorization: Basic YTpi\r\nHost: idp:8080\r\n\r\nbody");
  CHECK(
      net::connect_request(proxy, parse_http_url("https://idp/t").value()).reveal() ==
      "CONNECT idp:443 HTTP/1.1\r\nHost: idp:443\r\nUser-Agent: asio-kafka\r\nProxy-Authorization: Basic YTpi\r\n\r\n");
}
