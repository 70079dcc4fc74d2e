// SPDX-License-Identifier: Apache-2.0
#include "net/http/request_writer.hpp"

#include <string_view>
#include <utility>

#include "support/catch.hpp"

using namespace kafka;

TEST_CASE("an HTTP request without a body ends with its head and has no Content-Length") {
  CHECK(net::request_writer("GET", "/a?b=c", "server.example:8081").finish().reveal() ==
        "GET /a?b=c HTTP/1.1\r\nHost: server.example:8081\r\n\r\n");
}

TEST_CASE("an HTTP request has its headers in the order of the calls, then the length of its body in bytes") {
  net::request_writer out("POST", "/token", "server.example");
  out.authorization("Basic", "YTpi");
  out.user_agent();
  out.header("Connection", "close");
  const secret request = std::move(out).finish("a=\xC3\xA4");
  CHECK(request.reveal() ==
        "POST /token HTTP/1.1\r\nHost: server.example\r\nAuthorization: Basic YTpi\r\nUser-Agent: asio-kafka\r\n"
        "Connection: close\r\nContent-Length: 4\r\n\r\na=\xC3\xA4");
}

TEST_CASE("formatted HTTP headers get exactly one line end, and none if they are empty") {
  net::request_writer out("GET", "/", "server.example");
  for (const std::string_view lines : {"", "A: 1\r\nB: 2\r\n", "C: 3", ""}) out.formatted_headers(lines);
  const secret request = std::move(out).finish();
  CHECK(request.reveal() == "GET / HTTP/1.1\r\nHost: server.example\r\nA: 1\r\nB: 2\r\nC: 3\r\n\r\n");
}
