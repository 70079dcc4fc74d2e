// SPDX-License-Identifier: Apache-2.0
// The headers of received records, passed on and looked up.
#include <atomic>
#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <kafka/share_consumer.hpp>
#include <string>
#include <type_traits>
#include <vector>

#include "support/catch.hpp"
#include "support/heap_watch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

// g++ 12 destroys aggregate temporaries in co_await expressions twice.
static_assert(std::is_trivially_destructible_v<message>);
static_assert(std::is_trivially_copyable_v<record_view>);

struct header_relay {
  static constexpr std::size_t count = 200;

  header_relay() {
    cluster.create_topic("in");
    cluster.create_topic("out");
    for (std::size_t at = 0; at < count; ++at) {
      fake_record& one = written.emplace_back(fake_record{.key = std::to_string(at)});
      if (at % 4 != 1) one.headers = {{"", ""}, {"trace", "old"}, {"null", std::nullopt}, {"trace", one.key}};
    }
    cluster.append("in", 0, written);
  }
  [[nodiscard]] consumer_config reading() const {
    return {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"};
  }
  static message copy_of(const record_view& record) {
    return {.topic = "out", .key = record.key(), .headers = record.headers()};
  }
  void check_copies() {
    sender.flush();
    const std::vector<fake_record> copies = cluster.records("out", 0);
    REQUIRE(copies.size() == count);
    for (const fake_record& one : copies) CHECK(one.headers == written.at(std::stoul(*one.key)).headers);
  }

  fake_cluster cluster;
  producer sender{{.bootstrap_servers = cluster.bootstrap_servers()}};
  std::vector<fake_record> written;
};

TEST_CASE_METHOD(header_relay, "a message keeps the headers of a record after more polls and a move of the records") {
  consumer_config config = reading();
  config.poll_records_max = 30;  // so that polls divide the batch
  std::vector<records> kept;
  std::vector<message> copies;
  {
    consumer reader(config);
    reader.assign({{"in", 0, position::oldest()}});
    while (copies.size() < count) {
      records some = reader.poll(30s);
      REQUIRE_FALSE(some.empty());
      for (const record_view& record : some) copies.push_back(copy_of(record));
      kept.push_back(std::move(some));
    }
  }
  for (const message& one : copies) sender.send(one, detached);
  check_copies();
}

TEST_CASE_METHOD(header_relay, "threads of run_parallel pass on the headers of one batch at the same time",
                 "[real_time]") {
  consumer reader(cluster.bootstrap_servers(), "in", "g", offset_reset::earliest);
  std::stop_source stop;
  std::atomic<std::size_t> left = count;
  const auto relay = [&](const record_view& record) {
    sender.send(copy_of(record), detached);
    if (--left == 0) stop.request_stop();
  };
  reader.run_parallel(4, relay, stop.get_token());
  check_copies();
}

TEST_CASE_METHOD(header_relay, "the headers of an acquired record can be passed on") {
  admin client({.bootstrap_servers = cluster.bootstrap_servers()});
  REQUIRE_FALSE(client.alter_share_group_offsets("g", {{{"in", 0}, 0}}).at(0).failure);
  share_consumer reader(cluster.bootstrap_servers(), "in", "g");
  for (std::size_t seen = 0; seen < count;) {
    const acquired_records some = reader.poll(30s);
    REQUIRE_FALSE(some.empty());
    for (const acquired_record& job : some)
      sender.send({.topic = "out", .key = job.key(), .headers = job.headers()}, detached);
    some.accept_all();
    seen += some.size();
  }
  check_copies();
}

TEST_CASE_METHOD(header_relay,
                 "find returns the last header of a name, and only the first conversion allocates memory") {
  consumer reader(reading());
  reader.assign({{"in", 0, position::oldest()}});
  const records all = reader.poll(30s);
  REQUIRE(all.size() == count);
  const record_view first = *all.begin();
  CHECK(first.headers().find("trace").value() == "0");
  CHECK(first.headers().find("null").value().is_null());
  CHECK(first.headers().find("").value() == bytes_view(""));
  CHECK_FALSE(first.headers().find("Trace").has_value());
  CHECK(copy_of(first).headers.size() == 4);

  std::size_t found = 0;
  std::size_t passed = 0;
  const support::heap_watch heap;
  for (const record_view& record : all) {
    found += record.headers().find("trace").has_value() ? 1U : 0U;
    passed += copy_of(record).headers.size();
  }
  const std::size_t allocations = heap.allocations();
  CHECK(allocations == 0);
  CHECK(found == count / 4 * 3);
  CHECK(passed == 4 * found);
}

TEST_CASE("converting headers that do not belong to a received record throws") {
  const header_range loose(std::string_view("\2a\2b", 4), 1);
  CHECK(loose.find("a").value() == "b");
  CHECK_THROWS_AS(message{.headers = loose}, error);
  CHECK(message{.headers = header_range()}.headers.empty());
}

}  // namespace
}  // namespace kafka
