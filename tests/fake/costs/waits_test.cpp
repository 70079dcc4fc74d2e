// SPDX-License-Identifier: Apache-2.0
// Measures the waits in bounds.txt: how long records take while the cluster has a failure, and right after it.
#include <functional>
#include <kafka/fake_cluster.hpp>
#include <thread>

#include "fake/costs/bounds.hpp"

namespace kafka::test {
namespace {

constexpr int nodes = 3;

void on_all_nodes(fake_cluster& cluster, void (fake_cluster::*action)(std::int32_t)) {
  for (int node = 1; node <= nodes; ++node) (cluster.*action)(node);
}

/// A proxy without its broker accepts connections, and never serves those.
void accept_silently(fake_cluster& cluster, std::chrono::seconds time) {
  cluster.control(api_key::api_versions, [](fake_request& request) { return request.swallow(); });
  pass(time);
  cluster.remove_all_controls();
}

void restart_all(fake_cluster& cluster, std::chrono::seconds downtime) {
  on_all_nodes(cluster, &fake_cluster::stop_node);
  pass(downtime);
  on_all_nodes(cluster, &fake_cluster::start_node);
}

void restart_in_turn(fake_cluster& cluster) {
  for (int node = 1; node <= nodes; ++node) {
    cluster.stop_node(node);
    pass(3s);
    cluster.start_node(node);
    pass(1s);
  }
}

void drop_connections_twice(fake_cluster& cluster) {
  on_all_nodes(cluster, &fake_cluster::drop_connections);
  pass(4s);
  on_all_nodes(cluster, &fake_cluster::drop_connections);
}

void refuse_then_stay_silent(fake_cluster& cluster) {
  restart_all(cluster, 2s);
  accept_silently(cluster, 3s);
}

void restart_behind_proxy(fake_cluster& cluster) {
  on_all_nodes(cluster, &fake_cluster::drop_connections);
  accept_silently(cluster, 5s);
}

/// The coordinator freezes for good, and the cluster replaces it after a broker's session timeout.
void freeze_broker(fake_cluster& cluster) {
  for (int key = 0; key < 100; ++key) {
    cluster.control(static_cast<api_key>(key),
                    [](fake_request& one) { return one.node() == 1 ? one.swallow() : one.pass(); });
  }
  pass(9s);
  for (int partition = 0; partition < partitions; ++partition) cluster.set_replicas("t", partition, {2, 3});
  cluster.set_coordinator("g", 2);
  cluster.set_listed(1, false);
}

const std::map<std::string, void (*)(fake_cluster&)> cluster_failures{
    {"healthy", [](fake_cluster&) {}},
    {"dropped_connections", drop_connections_twice},
    {"rolling_restart", restart_in_turn},
    {"full_restart", [](fake_cluster& cluster) { restart_all(cluster, 5s); }},
    {"refusing_then_silent", refuse_then_stay_silent},
    {"restart_behind_proxy", restart_behind_proxy},
    {"frozen_broker", freeze_broker},
};

class wait_measurement {
 public:
  explicit wait_measurement(const workload& of) : of_(of) {
    cluster_.create_topic("t", partitions);
    cluster_.set_coordinator("g", 1);
  }

  figures of_producer() {
    any_producer client(of_.library == "rdkafka", cluster_.bootstrap_servers());
    const auto in_log = [this] {
      std::int64_t out = 0;
      for (int partition = 0; partition < partitions; ++partition) out += cluster_.end_offset("t", partition);
      return out;
    };
    return measure([&](int partition) { client.send(partition, "v"); }, in_log);
  }

  figures of_member() {
    const any_consumer client(of_.library == "rdkafka", cluster_.bootstrap_servers(), true, 0ms);
    return measure([this](int partition) { cluster_.append("t", partition, {{.value = "v"}}); },
                   [&] { return client.processed(); });
  }

 private:
  figures measure(const std::function<void(int)>& write, const std::function<std::int64_t()>& arrived) {
    std::int64_t written = 0;
    // Writes a record to each partition, and returns the milliseconds until all have arrived.
    const auto probe = [&] {
      for (int partition = 0; partition < partitions; ++partition) write(partition);
      written += partitions;
      std::chrono::milliseconds waited = 0ms;
      for (; arrived() < written && waited < 2min; waited += 50ms) pass(50ms);
      CHECK(arrived() == written);
      return waited.count();
    };
    (void)probe();
    pass(1200ms);

    figures out;
    std::jthread failure(cluster_failures.at(of_.load), std::ref(cluster_));
    pass(300ms);
    out["during"] = probe();
    failure.join();
    out["after"] = probe();
    return out;
  }

  const virtual_hour time_;
  const workload of_;
  fake_cluster cluster_{{.nodes = nodes, .broker_version = of_.version, .default_replication_factor = 3, .delay = 2ms}};
};

TEST_CASE("records stay within their waits during and after a failure of the cluster") {
  const std::string role = GENERATE("producer", "member");
  const std::string library = GENERATE("c++", "rdkafka");
  for (const auto& failure : cluster_failures) {
    const workload row{failure.first, role, library, "4.4"};
    INFO(row.load << ' ' << role << ' ' << library);
    check_bounds(row, role == "producer" ? wait_measurement(row).of_producer() : wait_measurement(row).of_member());
  }
}

}  // namespace
}  // namespace kafka::test
