// SPDX-License-Identifier: Apache-2.0
// errors_for_plugin PLUGIN: passes errors to hidden_plugin.cpp, which has its own copy of the library.
#include <dlfcn.h>

#include <kafka/error.hpp>

int main(int argc, char** argv) {
  void* const plugin = argc == 2 ? dlopen(argv[1], RTLD_NOW) : nullptr;
  if (!plugin) return 2;
  const auto should_retry = reinterpret_cast<bool (*)(const kafka::error&)>(dlsym(plugin, "should_retry"));
  // The number of a code in one category is another code in the other.
  const auto same_number = static_cast<kafka::broker_errc>(kafka::client_errc::timed_out);
  const bool finds = should_retry(kafka::client_errc::timed_out) && should_retry(kafka::broker_errc::not_coordinator);
  return finds && !should_retry(kafka::client_errc::closed) && !should_retry(same_number) ? 0 : 1;
}
