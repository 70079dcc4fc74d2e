// SPDX-License-Identifier: Apache-2.0
#include "cli/session/broker_probe.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace kafka::cli {

broker_probe::~broker_probe() {
  if (client_) client_->close(std::chrono::milliseconds(0));
}

void broker_probe::ask(std::vector<std::int32_t> brokers) {
  if (!client_) {
    // The command's own limits are short, and these requests may queue behind its records.
    const connection_config usual;
    config_.connection.connect_timeout = usual.connect_timeout;
    config_.connection.connect_timeout_max = usual.connect_timeout_max;
    config_.connection.bootstrap_connect_timeout = usual.bootstrap_connect_timeout;
    config_.connection.push_metrics = false;
    config_.log = [](log_level, std::string_view) {};
    try {
      admin& client = client_.emplace(config_);
      thread_ = std::jthread([this, &client](const std::stop_token& stop) { run(stop, client); });
    } catch (const std::exception&) {
      // For example, no descriptor is left. The command goes on, and the next call tries again.
      client_.reset();
      return;
    }
  }
  const std::lock_guard lock(mutex_);
  if (!brokers_.empty()) return;
  brokers_ = std::move(brokers);
  asked_.notify_one();
}

void broker_probe::run(const std::stop_token& stop, admin& client) {
  constexpr std::chrono::milliseconds pause{500};
  const auto responds = [&client](std::int32_t broker) {
    error failure;
    (void)client.request({.api = api_key::api_versions, .broker = broker}, failure);
    return !failure;
  };
  std::unique_lock lock(mutex_);
  while (asked_.wait(lock, stop, [this] { return !brokers_.empty(); })) {
    const std::vector<std::int32_t> brokers = brokers_;
    lock.unlock();
    if (std::ranges::all_of(brokers, responds)) answered_.fetch_add(1, std::memory_order_relaxed);
    lock.lock();
    asked_.wait_for(lock, stop, pause, [] { return false; });
    brokers_.clear();
  }
}

}  // namespace kafka::cli
