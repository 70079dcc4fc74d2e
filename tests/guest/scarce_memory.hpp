// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <random>
#include <set>
#include <string>

#include <kafka/admin.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "guest/failing_malloc.hpp"
#include "support/catch.hpp"

namespace kafka::test {

/// A cluster that never lacks memory. Partition 0 of its topic `t` has a few large batches.
struct scarce_memory {
  static constexpr int count = 2500;

  explicit scarce_memory(compression codec = compression::zstd,
                         security_protocol protocol = security_protocol::plaintext)
      : cluster({.security = {.protocol = protocol}}) {
    connection_config& connection = sending.connection;
    connection.reconnect_backoff = std::chrono::milliseconds(1);
    connection.security.protocol = protocol;
    if (protocol == security_protocol::ssl) connection.security.ca_pem = cluster.ca_pem();
    sending.compression = codec;
    sending.batch_bytes_max = 400'000;
    sending.linger = std::chrono::minutes(1);
    sending.log = reading.log = [](log_level, std::string_view) {};
    reading.connection = connection;
    reading.fetch_wait_max = std::chrono::milliseconds(10);
    cluster.create_topic("t", 2);
    failing_malloc::exempt_active_threads(true);
    producer sender(sending);
    for (int index = 0; index < count; ++index)
      sender.send({.topic = "t", .value = value_of(index), .partition = 0}, detached);
    REQUIRE_FALSE(sender.close());
    failing_malloc::exempt_active_threads(false);
  }

  /// Begins with the index. A batch of these grows tenfold when it is decompressed, and is worth a worker.
  [[nodiscard]] static std::string value_of(std::int64_t index) {
    std::minstd_rand random(static_cast<unsigned>(index));
    std::string out = std::to_string(index);
    while (out.size() < 24) out += static_cast<char>('a' + random() % 26);
    return out.append(230, 'x');
  }

  /// Calls `run` with 0, 1 and so on for its failing_malloc, until that fails nothing. Each call has a new `name` for
  /// its topic or group, and a new thread, because threads keep the memory of codecs.
  void for_each_allocation(const std::function<void(int passing)>& run) {
    int passing = 0;
    do {
      CAPTURE(passing);
      name = "run-" + std::to_string(passing);
      std::async(std::launch::async, run, passing++).get();
    } while (failing_malloc::has_failed());
    CHECK(passing > 1);
  }

  void create_share_group() const {
    admin manager({.bootstrap_servers = cluster.bootstrap_servers()});
    REQUIRE_FALSE(manager.alter_share_group_offsets(name, {{{"t", 0}, 0}}).at(0).failure);
  }

  [[nodiscard]] std::multiset<int> written() const {
    std::multiset<int> out;
    for (const fake_record& one : cluster.records(name, 0)) out.insert(std::stoi(one.value.value()));
    return out;
  }

  fake_cluster cluster;
  producer_config sending{.bootstrap_servers = cluster.bootstrap_servers()};
  consumer_config reading{.bootstrap_servers = cluster.bootstrap_servers()};
  std::string name;
};

}  // namespace kafka::test
