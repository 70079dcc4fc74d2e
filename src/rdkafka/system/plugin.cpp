// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/system/plugin.hpp"

#include <dlfcn.h>

namespace kafka::rdkafka {

void* load_plugin_function(const std::string& path, const char* name, std::string& problem) {
#ifdef __APPLE__
  constexpr const char* extension = ".dylib";
#else
  constexpr const char* extension = ".so";
#endif
  void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (!library) library = ::dlopen((path + extension).c_str(), RTLD_NOW | RTLD_LOCAL);
  if (void* const function = library ? ::dlsym(library, name) : nullptr) return function;
  const char* const message = ::dlerror();  // null if the symbol exists and its value is null
  problem = message ? message : std::string(name) + " is not a function";
  return nullptr;
}

}  // namespace kafka::rdkafka
