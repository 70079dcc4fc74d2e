// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cluster/cluster_client.hpp"

#include <utility>

#include "client/engine/admin_engine.hpp"
#include "rdkafka/cluster/settings.hpp"

namespace kafka::rdkafka {

client::admin_engine& cluster_client::administration() {
  const std::lock_guard lock(making_);
  if (!administration_) {
    admin_config settings = admin_settings(*this);
    settings.connection.push_metrics = false;  // a handle is one client instance: its producer or consumer
    // The warnings about these settings were logged in rd_kafka_new, and must not reach the application under this
    // lock.
    const auto is_made = std::make_shared<std::atomic<bool>>(false);
    settings.log = [is_made, to = settings.log](kafka::log_level level, std::string_view line) {
      if (*is_made) to(level, line);
    };
    auto running = brokers_.make_runtime(client::runtime_options_of(settings), nullptr);
    administration_ = client::admin_engine::make(std::move(settings), std::move(running));
    *is_made = true;
  }
  return *administration_;
}

void cluster_client::end_admin_calls() {
  const auto calls = (static_cast<void>(std::lock_guard(making_)), administration_);
  if (calls) client::shut_down_and_wait(*calls, client::closed_by_user());
}

}  // namespace kafka::rdkafka
