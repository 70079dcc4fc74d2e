// SPDX-License-Identifier: Apache-2.0
// plugin_host PLUGIN static_library|shared_library: unloads a plugin while its client's name lookup is in progress, and
// then lets the lookup end.
// plugin_host PLUGIN idle: unloads it after the lookup.
// plugin_host PLUGIN workers BROKERS: unloads it after its client has used a worker.
// plugin_host PLUGIN loader BROKERS: has it send records while it is loaded and unloaded.
// plugin_host PLUGIN global: unloads it while its global client exists.
#include <dlfcn.h>
#include <netdb.h>

#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <iterator>
#include <mutex>
#include <string_view>
#include <thread>

#include "../support/wait_until.hpp"

namespace {

constexpr std::chrono::minutes patience{1};

std::mutex mutex;
std::condition_variable changed;
bool has_lookup = false;
bool may_respond = false;

void set(bool& flag) {
  const std::lock_guard lock(mutex);
  flag = true;
  changed.notify_all();
}

bool wait_for(const bool& flag) {
  std::unique_lock lock(mutex);
  return changed.wait_for(lock, patience, [&] { return flag; });
}

/// On a thread that ends, because the thread-local objects of a plugin keep it loaded.
template <class... Arguments>
void call(void* plugin, const char* function, Arguments... arguments) {
  std::thread(reinterpret_cast<void (*)(Arguments...)>(dlsym(plugin, function)), arguments...).join();
}

bool other_threads_end() {
  return kafka::test::wait_until(
      [] { return std::distance(std::filesystem::directory_iterator("/proc/self/task"), {}) <= 1; }, patience);
}

int fail(std::string_view why) {
  std::cerr << why << '\n';
  return 1;
}

}  // namespace

/// Replaces the system's function, so no query is sent.
extern "C" int getaddrinfo(const char*, const char*, const addrinfo*, addrinfo**) {
  set(has_lookup);
  wait_for(may_respond);
  return EAI_AGAIN;
}

int main(int argc, char** argv) {
  if (argc < 3) return 2;
  const std::string_view how = argv[2];
  if (how == "loader") {
    setenv("PLUGIN_GREETS", argv[3], 1);
    void* lazy = nullptr;
    std::thread([&] { lazy = dlopen(argv[1], RTLD_LAZY); }).join();
    return lazy ? dlclose(lazy) : fail("the plugin was not loaded");
  }
  void* const plugin = dlopen(argv[1], RTLD_NOW);
  if (!plugin) return fail(dlerror());
  if (how == "idle" || how == "workers") {
    set(may_respond);
    argc == 4 ? call<const char*>(plugin, "compress_in_plugin", argv[3]) : call(plugin, "use_plugin");
    call(plugin, "stop_plugin");
    dlclose(plugin);
    return dlopen(argv[1], RTLD_NOW | RTLD_NOLOAD) ? fail("the plugin was not unloaded") : 0;
  }
  call(plugin, "start_plugin");
  if (!wait_for(has_lookup)) return fail("no lookup started");
  if (how != "global") call(plugin, "stop_plugin");
  if (dlclose(plugin) != 0) return fail(dlerror());

  const bool is_loaded = how != "global" && dlopen(argv[1], RTLD_NOW | RTLD_NOLOAD) != nullptr;
  set(may_respond);
  if (how == "global") return 0;  // the exit destroys the client, unless the unloading has
  if (!other_threads_end()) return fail("the threads of the lookup did not end");
  if (is_loaded && how == "shared_library") return fail("the plugin was not unloaded");
}
