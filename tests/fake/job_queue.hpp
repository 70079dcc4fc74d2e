// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "support/catch.hpp"

namespace kafka::test {

/// The topic `t` with one batch of jobs, and the share group `g` at its start.
struct job_queue {
  explicit job_queue(std::size_t jobs, std::int32_t nodes = 1) : cluster({.nodes = nodes}) {
    cluster.create_topic("t");
    cluster.append("t", 0, std::vector(jobs, fake_record{.key = "k", .value = "v", .headers = {{"own", "header"}}}));
    REQUIRE_FALSE(manager.alter_share_group_offsets("g", {{{"t", 0}, 0}}).at(0).failure);
  }
  [[nodiscard]] consumer_config config() const {
    return {.bootstrap_servers = cluster.bootstrap_servers(),
            .group_id = "g",
            .log = [](log_level, std::string_view) {},
            .share_retry_backoff = retry_backoff};
  }
  [[nodiscard]] share_consumer member(decision_handler on_decided = {}) const {
    share_consumer out(config(), std::move(on_decided));
    out.subscribe({"t"});
    return out;
  }
  void set_limit(int limit) {
    const config_resource group{config_resource::kind::group, "g"};
    REQUIRE_FALSE(
        manager.alter_configs({{group, {{"share.delivery.count.limit", std::to_string(limit)}}}}).at(0).failure);
  }
  [[nodiscard]] fake_share_state state() const { return cluster.share_state("g", "t", 0); }

  std::chrono::milliseconds retry_backoff{10};
  fake_cluster cluster;
  admin manager{{.bootstrap_servers = cluster.bootstrap_servers()}};
};

}  // namespace kafka::test
