// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/url.hpp"

#include "support/catch.hpp"

using namespace kafka;

TEST_CASE("a URL is split into the parts that a request needs") {
  auto url = parse_http_url("HTTPS://Idp.example:8443/a/b?c=d#e");
  REQUIRE(url);
  CHECK(url->is_secure);
  CHECK(url->host == "Idp.example");
  CHECK(url->port == 8443);
  CHECK(url->target == "/a/b?c=d");
  CHECK(url->authority() == "Idp.example:8443");

  url = parse_http_url("http://[::1]?x");
  REQUIRE(url);
  CHECK_FALSE(url->is_secure);
  CHECK(url->host == "::1");
  CHECK(url->port == 80);
  CHECK(url->target == "/?x");
  CHECK(url->authority() == "[::1]");
}

TEST_CASE("only addresses of the local machine count as loopback") {
  for (const char* text : {"http://localhost", "http://LOCALHOST:80/", "http://127.8.8.8/", "http://[::1]/"}) {
    CHECK(parse_http_url(text)->is_loopback());
  }
  for (const char* text : {"http://localhost.example", "http://127.0.0.1.example", "http://[::2]", "http://10.0.0.1"}) {
    CHECK_FALSE(parse_http_url(text)->is_loopback());
  }
}

TEST_CASE("a URL is rejected if it is malformed or contains a password or a line break") {
  for (const char* text : {"", "idp", "file:///x", "http:/x", "http://", "http://:80", "http://a:", "http://a:0",
                           "http://a:x", "http://a:65536", "http://a:80x", "http://u@a", "http://u:p@a/", "http://a/ b",
                           "http://a/\r\nb", "http://a\\b", "http://[::1", "http://[g]", "http://a/\xC3\xA9"}) {
    CAPTURE(text);
    CHECK_FALSE(parse_http_url(text));
  }
}

TEST_CASE("a file URL must contain an absolute local path") {
  for (const char* text : {"file:///run/a%20b", "file:/run/a%20b", "FILE://localhost/run/a b"}) {
    CAPTURE(text);
    CHECK(parse_file_url(text) == "/run/a b");
  }
  for (const char* text :
       {"", "/run/a", "file:", "file://", "file:a", "file://host/run/a", "file:///a%00b", "https://a/b"}) {
    CAPTURE(text);
    CHECK_FALSE(parse_file_url(text));
  }
  CHECK(percent_decoded("%41%4a%zz%4").view() == "AJ%zz%4");
}
