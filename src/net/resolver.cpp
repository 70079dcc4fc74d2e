// SPDX-License-Identifier: Apache-2.0
#include "net/resolver.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <mutex>
#include <system_error>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "system/addresses.hpp"
#include "system/module_unloading.hpp"
#include "system/thread.hpp"

namespace kafka::net {

namespace {

constexpr std::chrono::minutes short_timeout_period{5};
/// Limits the threads that wait for a name server which ignores IPv6.
constexpr int slow_lookups_max = 16;

/// The loopback address does not come from a name server.
bool has_ipv6(const resolution& found) {
  return std::ranges::any_of(found.addresses,
                             [](const auto& one) { return one != "::1" && one.find(':') != std::string::npos; });
}

resolution ask_system(const std::string& host, int family) {
  system::host_addresses found = system::look_up_host(host, family);
  if (!found.problem.empty() && family != system::any_family)
    found.problem += family == system::ipv4_family ? " (for IPv4 only)" : " (for IPv6 only)";
  return {std::move(found.addresses), std::move(found.problem), found.is_temporary};
}

}  // namespace

resolution resolve_in_time(std::function<resolution()> whole, const std::function<resolution()>& ipv4,
                           lookup_state& state) {
  const steady_time start = std::chrono::steady_clock::now();
  const bool was_slow = start < state.short_until.load();
  if (was_slow && state.running >= slow_lookups_max) {
    if (resolution quick = ipv4(); !quick.addresses.empty()) return quick;
  }
  std::packaged_task<resolution()> work([whole = std::move(whole), &state, start] {
    ++state.running;
    resolution all = whole();
    --state.running;
    if (has_ipv6(all) && std::chrono::steady_clock::now() - start < state.timeout)
      state.short_until = steady_time::min();
    return all;
  });
  std::future<resolution> found = work.get_future();
  system::thread asking(std::move(work));
  if (found.wait_for(was_slow ? state.short_timeout : state.timeout) == std::future_status::ready) return found.get();
  resolution quick = ipv4();
  if (quick.addresses.empty() || system::is_module_unloading()) return found.get();
  if (found.wait_for(std::chrono::seconds(0)) == std::future_status::ready) {  // IPv4 was no faster
    if (resolution all = found.get(); !all.addresses.empty()) return all;
  }
  if (!was_slow) state.short_until = start + short_timeout_period;
  asking.detach();
  return quick;
}

resolution resolve_by_system(const std::string& host) {
  return resolve_family(host, system::any_family);
}

resolution resolve_family(const std::string& host, int family, const std::function<void()>& begin) {
  if (family != system::any_family) return ask_system(host, family);
  // Shared by all clients, because the name servers are.
  static constinit lookup_state state;
  const auto ipv4 = [&host] { return ask_system(host, system::ipv4_family); };
  const auto whole = [host, begin] {
    if (begin) begin();
    return ask_system(host, system::any_family);
  };
  try {
    return resolve_in_time(whole, ipv4, state);
  } catch (const std::system_error&) {  // there is no room for another thread
    return ask_system(host, system::any_family);
  }
}

namespace {

resolution resolve_without_throwing(const resolve_function& function, const std::string& host) noexcept {
  try {
    return function(host);
  } catch (const std::exception& failure) {
    return {{}, failure.what()};
  } catch (...) {
    return {{}, "the resolve function threw an exception"};
  }
}

}  // namespace

/// Shared by the resolver and the thread. `owner` and `executor` change under the mutex; the rest is only used on the
/// executor.
struct resolver::lookup : std::enable_shared_from_this<lookup> {
  std::mutex mutex;
  resolver* owner = nullptr;
  // Empty once a result was posted or the resolver is gone: the thread may outlive the execution context, but an
  // executor may not.
  io::executor_ptr executor;
  std::string host;
  std::vector<std::pair<ticket, handler>> waiting;
  system::thread asking;

  void run(const resolve_function& function) noexcept {
    resolution found = resolve_without_throwing(function, host);
    const std::lock_guard lock(mutex);
    if (!owner) return;
    // The execution context exists until complete() or orphan() has joined this thread.
    const io::executor_ptr here = std::exchange(executor, {});
    here->post([self = shared_from_this(), found = std::move(found)] { self->complete(found); });
  }

  void complete(const resolution& found) {
    if (asking.joinable()) asking.join();
    if (!owner) return;
    // A handler may destroy the resolver. Then `waiting` is empty and there is no owner.
    const auto keep = shared_from_this();
    while (!waiting.empty()) {
      const handler done = std::move(waiting.front().second);
      waiting.erase(waiting.begin());
      done(found);
    }
    if (owner) owner->lookups_.erase(host);
  }

  void orphan() {
    waiting.clear();
    std::unique_lock lock(mutex);
    owner = nullptr;
    const bool has_result = !std::exchange(executor, {});
    lock.unlock();
    if (!asking.joinable()) return;
    if (has_result || system::is_module_unloading()) return asking.join();
    asking.detach();  // a lookup cannot be cancelled
  }
};

resolver::resolver(io::executor_ptr executor, resolve_function function)
    : executor_(std::move(executor)), function_(std::move(function)) {}

resolver::~resolver() {
  for (auto& [host, running] : lookups_) running->orphan();
}

resolver::ticket resolver::resolve(const std::string& host, handler done) {
  std::shared_ptr<lookup>& slot = lookups_[host];
  const bool running = slot != nullptr;
  if (!running) {
    slot = std::make_shared<lookup>();
    slot->owner = this;
    slot->executor = executor_;
    slot->host = host;
  }
  slot->waiting.emplace_back(++last_ticket_, std::move(done));
  if (running) return last_ticket_;
  try {
    slot->asking = system::thread([state = slot, function = function_] { state->run(function); });
  } catch (const std::system_error& failure) {
    resolution none{{}, std::string("cannot start a thread for the DNS lookup: ") + failure.what()};
    executor_->post([state = slot, none = std::move(none)] { state->complete(none); });
  }
  return last_ticket_;
}

void resolver::cancel(ticket which) {
  for (auto& [host, running] : lookups_) {
    std::erase_if(running->waiting, [which](const auto& entry) { return entry.first == which; });
  }
}

}  // namespace kafka::net
