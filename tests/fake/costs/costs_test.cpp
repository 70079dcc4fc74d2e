// SPDX-License-Identifier: Apache-2.0
// Measures the requests, bytes and connections in bounds.txt, which describes the workloads and figures.
#include <kafka/fake_cluster.hpp>

#include "fake/costs/bounds.hpp"
#include "fake/costs/socket_counts.hpp"

namespace kafka::test {
namespace {

class measurement {
 public:
  explicit measurement(const workload& of) : of_(of) {
    cluster_.create_topic("t", partitions);
    traffic.connections = 0;
    begin();
  }

  figures of_producer() {
    any_producer client(of_.library == "rdkafka", cluster_.bootstrap_servers());
    const auto send = [&](const std::string& value) { client.send(written_++ % partitions, value); };
    while (written_ < (of_.load == "starting" ? 1 : partitions)) send(small_);
    client.flush();
    if (of_.load == "starting") return result();
    settle();
    if (of_.load == "backlogged") {
      cluster_.set_bandwidth(1'000'000);
      while (written_ < partitions + 10'000) send(large_);
    } else {
      keep_pace([&] { send(small_); });
    }
    client.flush();
    std::int64_t in_log = 0;
    for (int partition = 0; partition < partitions; ++partition) in_log += cluster_.end_offset("t", partition);
    CHECK(in_log == written_);
    return result();
  }

  figures of_consumer() {
    const bool has_backlog = of_.load == "backlogged";
    const std::vector<fake_record> batch(has_backlog ? 100 : 1, {.value = has_backlog ? large_ : small_});
    const auto append = [&] { cluster_.append("t", written_++ % partitions, batch); };
    while (written_ < (has_backlog ? 400 : partitions)) append();
    const any_consumer client(of_.library == "rdkafka", cluster_.bootstrap_servers(), of_.role == "member", 10ms);
    REQUIRE(wait_until([&] { return client.processed() > 0; }));
    if (of_.load == "starting") return result();
    if (has_backlog) {
      begin();
      REQUIRE(wait_until([&] { return client.processed() >= 2'250; }));
    } else {
      settle();
      keep_pace(append);
      CHECK(client.processed() == written_);
    }
    return result();
  }

 private:
  void begin() {
    cluster_.clear_requests();
    traffic.sent = traffic.received = 0;
    begun_at_ = std::chrono::steady_clock::now();
  }
  void settle() {
    pass(12'250ms);  // no periodic request is due at this time
    begin();
  }
  void keep_pace(const std::function<void()>& write) const {
    if (of_.load == "idle") return pass(6min);
    for (int count = 0; count < 480; ++count) {
      write();
      pass(125ms);
    }
  }
  [[nodiscard]] figures result() const {
    figures out{{"connections", traffic.connections.load()},
                {"sent", traffic.sent.load()},
                {"received", traffic.received.load()}};
    for (const recorded_request& one : cluster_.requests()) ++out[std::string(to_string(one.key))];
    if (of_.load == "starting")
      out["round_trips"] = (std::chrono::steady_clock::now() - begun_at_ + round_trip_ / 2) / round_trip_;
    return out;
  }

  const virtual_hour time_;
  const workload of_;
  const std::chrono::milliseconds round_trip_ = of_.load == "starting" ? 50ms : 2ms;
  const std::string small_ = std::string(10, 'v');
  const std::string large_ = std::string(1000, 'v');
  fake_cluster cluster_{
      {.nodes = 3, .broker_version = of_.version, .default_replication_factor = 3, .delay = round_trip_}};
  std::chrono::steady_clock::time_point begun_at_;
  int written_ = 0;
};

void check_costs(const std::string& load, const std::string& role) {
  const std::string library = GENERATE("c++", "rdkafka");
  const workload row{load, role, library, GENERATE("2.8", "3.9", "4.4")};
  const figures measured = role == "producer" ? measurement(row).of_producer() : measurement(row).of_consumer();
  check_bounds(row, measured);
  for (const auto& one : measured) {
    INFO(one.first);
    if (load != "idle") CHECK(one.second > 0);  // or the sockets are used through a function that is not replaced
  }
}

TEST_CASE("a starting client stays within its round trips, requests, bytes and connections") {
  check_costs("starting", GENERATE("producer", "member", "reader"));
}

TEST_CASE("an idle client stays within its requests, bytes and connections") {
  check_costs("idle", GENERATE("producer", "member"));
}

TEST_CASE("a steady client stays within its requests, bytes and connections") {
  check_costs("steady", GENERATE("producer", "member"));
}

TEST_CASE("a backlogged client stays within its requests, bytes and connections") {
  check_costs("backlogged", GENERATE("producer", "member"));
}

}  // namespace
}  // namespace kafka::test
