// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/secret_file.hpp"

#include <chrono>
#include <string>

#include "base/syntax/base64.hpp"
#include "net/sasl/sasl_oauthbearer.hpp"
#include "support/catch.hpp"
#include "support/scratch_file.hpp"

using namespace kafka;
using namespace std::chrono_literals;

namespace {

const std::chrono::sys_seconds reading_time{1797930487s};

/// A token with these claims.
std::string jwt(const std::string& claims) {
  std::string out = "e30.";
  append_base64(out, claims);
  while (out.ends_with('=')) out.pop_back();
  return out + ".c2ln";
}

error read_token_text(const std::string& text, bearer_token& out) {
  const scratch_file file(text);
  const error why = net::read_token_file(file.path(), reading_time, out);
  if (why) CHECK_THAT(why.cause(), Catch::Matchers::Contains(file.path()));
  return why;
}

}  // namespace

TEST_CASE("a token expires by its own claim, if it has one") {
  CHECK(net::expiry_of(jwt(R"({"sub":"a","exp":1797930487})")) == reading_time);
  CHECK(net::expiry_of(jwt(R"({"exp":1797930487.9,"x":"\u00ff>?"})")) == reading_time);
  CHECK(net::expiry_of(jwt(R"({"exp":1e300})")) > reading_time);
  for (const std::string& token : {std::string("opaque"), std::string("a.b"), std::string("a.b.c"), jwt("{}"),
                                   jwt("[]"), jwt(R"({"exp":"1797930487"})"), jwt(R"({"exp":1797930487})") + ".d.e"}) {
    CAPTURE(token);
    CHECK_FALSE(net::expiry_of(token));
  }
}

TEST_CASE("a token from a file is trimmed, and is used for one authentication only") {
  const std::string text = jwt(R"({"exp":1797930488})");
  bearer_token token;
  CHECK_FALSE(read_token_text(" " + text + " \r\n", token));
  CHECK(token.value.reveal() == text);
  CHECK(token.expires == std::chrono::system_clock::time_point());
  CHECK_FALSE(read_token_text("opaque", token));
}

TEST_CASE("the error for an unusable token file names the file, and is retriable if a token may follow") {
  bearer_token token;
  const error missing = net::read_token_file("/nowhere/token", reading_time, token);
  CHECK(missing == client_errc::authentication_failed);
  CHECK_FALSE(missing.retriable());
  CHECK_THAT(missing.cause(), Catch::Matchers::Contains("/nowhere/token"));
  CHECK(read_token_text("\n", token).retriable());
  const error old = read_token_text(jwt(R"({"exp":1797930487})"), token);
  CHECK(old.retriable());
  CHECK_THAT(old.cause(), Catch::Matchers::Contains("expired at 2026-12-22T09:08:07Z"));
  const error text = read_token_text("root:hunter2 x", token);
  CHECK(text == client_errc::invalid_config);
  CHECK_THAT(text.cause(), !Catch::Matchers::Contains("hunter2"));
  CHECK(token.value.empty());
}

TEST_CASE("a directory in place of a token file is a final error") {
  bearer_token token;
  const error why = net::read_token_file(".", reading_time, token);
  CHECK(why.cause() == "the token file . cannot be read");
  CHECK_FALSE(why.retriable());
}
