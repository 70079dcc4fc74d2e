// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/sasl.hpp"

#include <string>
#include <string_view>

#include "support/catch.hpp"
#include "unit/net/sasl_support.hpp"

using namespace kafka;
using namespace kafka::net_test;
using namespace std::string_literals;

TEST_CASE("PLAIN sends the user name and password unchanged, and ignores data in the success response") {
  const auto login = login_of(user("PLAIN", "$ConnectionString", "a=b;c,d/\xC3\xA9 "));
  CHECK(login->start().reveal() == "\0$ConnectionString\0a=b;c,d/\xC3\xA9 "s);
  const auto step = login->answered("welcome");
  CHECK(step.is_done);
  CHECK_FALSE(step.failure);
}

TEST_CASE("a NUL in the user name or password, or a missing user name, is rejected before anything is sent") {
  CHECK(refusal_of(user("PLAIN", "a\0b"s, "p")) == client_errc::invalid_config);
  CHECK(refusal_of(user("PLAIN", "a", "p\0q"s)) == client_errc::invalid_config);
  CHECK(refusal_of(user("PLAIN", "", "p")) == client_errc::invalid_config);
}

TEST_CASE("an authentication error has the mechanism, user and broker's reason, with secrets redacted") {
  const auto login = login_of(user("PLAIN", "alice", "hunter2-hunter2"));
  CHECK(login->explain("Authentication failed: Invalid username or password") ==
        "PLAIN authentication as alice: Authentication failed: Invalid username or password");
  CHECK(login->explain("no hunter2-hunter2 here") == "PLAIN authentication as alice: no ... here");
  CHECK(login->explain("") == "PLAIN authentication as alice: the broker gave no reason");
  // Else the gap would tell what the password is.
  CHECK(login_of(user("PLAIN", "alice", "password"))->explain("wrong password") ==
        "PLAIN authentication as alice: wrong password");
}

TEST_CASE("the error for a rejected password mentions surrounding quotes or white space") {
  const auto reported = [](const std::string& password) {
    const std::string text = login_of(user("PLAIN", "alice", password))->explain("no");
    CHECK(text.find("hunter") == std::string::npos);
    return text;
  };
  const std::string plain = reported("hunter2");
  CHECK(reported("'hunter2") == plain);
  for (const char* password : {"\"hunter2\"", "'hunter2'"})
    CHECK(reported(password) == plain + "; the quotes around sasl.password are part of the password");
  for (const char* password : {" hunter2", "hunter2\t"})
    CHECK(reported(password) == plain + "; the white space around sasl.password is part of the password");
}

TEST_CASE("a token is sent with its extensions, byte for byte as Java clients send them") {
  net::credentials who = bearer("abc.def-1~+/==");
  who.token.extensions = {{"logicalCluster", "lkc-1"}, {"identityPoolId", "pool 2"}};
  const auto login = login_of(who);
  CHECK(login->start().reveal() == "n,,\1auth=Bearer abc.def-1~+/==\1identityPoolId=pool 2\1logicalCluster=lkc-1\1\1");
  CHECK(login->answered("").is_done);
}

TEST_CASE("a token rejection is acknowledged with one byte, and reported with all available detail") {
  const auto login = login_of(bearer("abc"));
  (void)login->start();
  const auto step = login->answered(R"({"status":"invalid_token"})");
  CHECK_FALSE(step.is_done);
  CHECK_FALSE(step.failure);
  CHECK(step.next.reveal() == "\x01");
  CHECK(login->explain(R"({"status":"invalid_token"})") == "OAUTHBEARER authentication: invalid_token");
  CHECK(login->explain("{\"status\":\"invalid_token\", \"scope\":\"kafka\"}") ==
        "OAUTHBEARER authentication: invalid_token (the broker requires the scope kafka)");
  CHECK(login->explain("Authentication failed") == "OAUTHBEARER authentication: invalid_token: Authentication failed");
  CHECK(login->explain("") == "OAUTHBEARER authentication: invalid_token");
  CHECK(login->answered("").failure == client_errc::authentication_failed);
}

TEST_CASE("invalid tokens and extensions are rejected without being echoed") {
  for (const char* token : {"", "=", "hunter2 x", "hunter2\n", "hunt=er2", "hunter2\x01", "hunter2,"}) {
    CAPTURE(token);
    const error why = refusal_of(bearer(token));
    CHECK(why == client_errc::invalid_config);
    CHECK(why.message().find("hunter2") == std::string::npos);
  }
  CHECK(refusal_of(bearer("abc\n")).cause().ends_with("at position 4 of 4"));
  for (const auto& [name, value] : {std::pair("auth", "x"), {"a_b", "x"}, {"", "x"}, {"a", ""}, {"a", "x\1y"}}) {
    net::credentials who = bearer("abc");
    who.token.extensions = {{name, value}};
    CHECK(refusal_of(who) == client_errc::invalid_config);
  }
}

TEST_CASE("the error for an unsupported mechanism suggests alternatives") {
  const auto advice = [](std::string_view mechanism) { return net::check_mechanism(mechanism).cause(); };
  CHECK(advice("PLAIN").empty());
  CHECK(advice("OAUTHBEARER").empty());
  CHECK(advice("GSSAPI").empty());
  CHECK(advice("SCRAM-SHA-1").find("choose PLAIN") != std::string::npos);
  CHECK(advice("SCRAM-SHA-1").find("SCRAM-SHA-1") != std::string::npos);
  CHECK(refusal_of(user("GSSAPI", "a", "b")) == client_errc::invalid_config);
}
