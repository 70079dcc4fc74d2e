// SPDX-License-Identifier: Apache-2.0
// A plugin with hidden visibility. Never run: hidden_plugin.py reads its symbols.
#include <kafka/producer.hpp>

extern "C" [[gnu::visibility("default")]] bool ship(const char* brokers) try {
  kafka::producer({.bootstrap_servers = brokers}).send("log", "key", "line");
  return true;
} catch (const kafka::error&) {
  return false;
}
