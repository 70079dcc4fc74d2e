// SPDX-License-Identifier: Apache-2.0
// The GSS-API library must not be in use when it is finalized. So the exit waits 200 ms for the threads of logins, even
// if they start after an earlier wait. Here they never end.
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <string_view>

#include "client/runtime/kerberos_login.hpp"
#include "io/loop.hpp"

namespace {

using std::chrono::steady_clock;

steady_clock::time_point last_login;

void start_login() {
  static const kafka::system::gss::library unused;
  static const kafka::io::loop& loop = *new kafka::io::loop;
  const auto hang = [](std::string_view) {
    for (;;) pause();
  };
  kafka::client::make_kerberos_supply(unused, {}, loop.executor(), {}, hang)
      .source({.host = "broker"}, [](const kafka::error&, const kafka::net::login_attempt&) {});
  last_login = steady_clock::now();
}

void check_wait() {
  if (steady_clock::now() - last_login >= std::chrono::milliseconds(200)) return;
  std::cerr << "the exit did not wait for the last login\n";
  std::_Exit(EXIT_FAILURE);
}

}  // namespace

int main() {
  if (std::atexit(check_wait) != 0 || std::atexit(start_login) != 0) return 1;
  start_login();
}
