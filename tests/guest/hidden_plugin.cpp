// SPDX-License-Identifier: Apache-2.0
// A plugin with hidden visibility. hidden_plugin.py reads its symbols, and errors_for_plugin.cpp calls it.
#include <kafka/producer.hpp>

extern "C" [[gnu::visibility("default")]] bool ship(const char* brokers) try {
  kafka::producer({.bootstrap_servers = brokers}).send("log", "key", "line");
  return true;
} catch (const kafka::error&) {
  return false;
}

extern "C" [[gnu::visibility("default")]] bool should_retry(const kafka::error& why) {
  return why == kafka::client_errc::timed_out || why == kafka::broker_errc::not_coordinator;
}
