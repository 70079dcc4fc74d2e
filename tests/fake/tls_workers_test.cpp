// SPDX-License-Identifier: Apache-2.0
// Large records over TLS, which the library's workers encrypt and decrypt.
#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

/// Nothing is compressed here, so only TLS can start a worker.
struct tls_workers_fixture {
  /// One such record puts a client under load, however slow the machine is.
  static constexpr std::size_t huge = 6'000'000;
  static constexpr std::int32_t partitions = 2;

  explicit tls_workers_fixture(const fake_security& security = {.protocol = security_protocol::ssl})
      : cluster({.nodes = partitions, .security = security}) {
    cluster.create_topic("t", partitions, {.configs = {{"max.message.bytes", std::to_string(2 * huge)}}});
    connection.security.protocol = security.protocol;
    connection.security.ca_pem = cluster.ca_pem();
    connection.on_thread_start = [this](std::string_view purpose) {
      if (purpose != "compression") return;
      ++workers;
      static_cast<void>(wait_until([this] { return !are_workers_stuck; }, 5min));
    };
  }

  [[nodiscard]] producer new_producer() const {
    return producer({.bootstrap_servers = cluster.bootstrap_servers(),
                     .connection = connection,
                     .request_bytes_max = 2 * huge,
                     .compression_threads = threads});
  }
  [[nodiscard]] consumer new_consumer() const {
    consumer out(
        {.bootstrap_servers = cluster.bootstrap_servers(), .connection = connection, .compression_threads = threads});
    out.assign_topics({"t"}, position::oldest());
    return out;
  }
  [[nodiscard]] std::string value_at(std::int64_t offset) const {
    std::string out(offset % 10 == 0 ? first_size : 100'000, static_cast<char>('a' + offset % 26));
    for (std::size_t at = 0; at < out.size(); at += 1000) out[at] = static_cast<char>(at / 1000);
    return out;
  }
  void send(producer& to, std::int64_t first, std::int64_t end) const {
    for (std::int64_t offset = first; offset < end; ++offset) {
      const std::string value = value_at(offset);
      for (std::int32_t partition = 0; partition < partitions; ++partition)
        to.send({.topic = "t", .value = value, .partition = partition}, detached);
    }
  }
  void check_polls(consumer& from, std::int64_t end) const {
    std::array<std::int64_t, partitions> next{};
    while (next[0] < end || next[1] < end) {
      const records polled = from.poll(30s);
      REQUIRE_FALSE(polled.empty());
      for (const record_view& one : polled) {
        CHECK(one.offset() == next.at(static_cast<std::size_t>(one.partition()))++);
        CHECK((one.value().view() == value_at(one.offset())));
      }
    }
  }
  /// Returns how many workers have started for it.
  int send_all(std::int64_t end) {
    {
      producer sender = new_producer();
      send(sender, 0, end);
      REQUIRE_FALSE(sender.close());
    }
    return workers.exchange(0);
  }
  int read_all(std::int64_t end) {
    {
      consumer reader = new_consumer();
      check_polls(reader, end);
    }
    return workers.exchange(0);
  }

  fake_cluster cluster;
  connection_config connection;
  std::int32_t threads = 2;
  std::size_t first_size = huge;
  std::atomic<int> workers = 0;
  std::atomic<bool> are_workers_stuck = false;
};

TEST_CASE_METHOD(tls_workers_fixture, "large records pass through TLS on workers, if the client may have any") {
  threads = GENERATE(0, 1, 2);
  const int sending = send_all(20);
  const int reading = read_all(20);
  CHECK((sending > 0) == (threads > 0));
  CHECK((reading > 0) == (threads > 0));
  CHECK(sending <= threads);
  CHECK(reading <= threads);
}

TEST_CASE_METHOD(tls_workers_fixture, "a few large records over TLS start no worker") {
  first_size = 500'000;
  CHECK(send_all(3) == 0);
  CHECK(read_all(3) == 0);
}

TEST_CASE_METHOD(tls_workers_fixture, "large records pass through TLS while the workers are stuck") {
  are_workers_stuck = true;
  producer sender = new_producer();
  consumer reader = new_consumer();
  send(sender, 0, 5);
  CHECK_FALSE(sender.flush());
  check_polls(reader, 5);
  CHECK(workers > 0);
  are_workers_stuck = false;
}

TEST_CASE("workers go on with TLS while logins expire, certificates change and nodes restart") {
  tls_workers_fixture with(
      {.protocol = security_protocol::sasl_ssl, .users = {{"alice", "sesame"}}, .session_lifetime = 2s});
  with.connection.security.mechanism = "PLAIN";
  with.connection.security.username = "alice";
  with.connection.security.password = "sesame";
  producer sender = with.new_producer();
  with.send(sender, 0, 10);
  REQUIRE_FALSE(sender.flush());
  static_cast<void>(wait_until([] { return false; }, 2s));
  with.send(sender, 10, 20);
  with.cluster.renew_certificate();
  with.cluster.stop_node(1);
  with.cluster.start_node(1);
  with.send(sender, 20, 30);
  REQUIRE_FALSE(sender.close());
  consumer reader = with.new_consumer();
  with.check_polls(reader, 30);
  CHECK(with.workers > 0);
}

}  // namespace
}  // namespace kafka::test
