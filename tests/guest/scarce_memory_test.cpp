// SPDX-License-Identifier: Apache-2.0
// Short runs of each client, in which each large allocation fails in turn.
#include "guest/scarce_memory.hpp"

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <climits>
#include <mutex>
#include <stop_token>

#include <kafka/async_consumer.hpp>
#include <kafka/kafka.hpp>

#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

void check_lack(const error& failure) {
  if (!failure) return;
  INFO(failure.what());
  REQUIRE(failure == client_errc::out_of_memory);
  REQUIRE(failure.retriable());
  REQUIRE_FALSE(failure.next_offset());
}

/// Counts the records for as long as each is the next one.
struct expected_records {
  void add(const record_view& one) {
    is_wrong = is_wrong || one.offset() != next || one.value().view() != scarce_memory::value_of(next);
    ++next;
  }
  void add(const records& polled, const error& failure) {
    check_lack(failure);
    REQUIRE((failure || !polled.empty()));
    for (const record_view& one : polled) add(one);
    REQUIRE_FALSE(is_wrong);
  }
  [[nodiscard]] bool is_over() const { return is_wrong || next == scarce_memory::count; }

  std::int64_t next = 0;
  bool is_wrong = false;
};

void poll_all(consumer& reader) {
  for (expected_records seen; !seen.is_over();) {
    error failure;
    const records polled = reader.poll(30s, failure);
    seen.add(polled, failure);
    if (failure) REQUIRE(reader.position_of({"t", 0}) == seen.next);
  }
}

void check_polls(scarce_memory& scene) {
  scene.for_each_allocation([&](int passing) {
    consumer reader(scene.reading);
    const failing_malloc lack(passing);
    reader.assign({{"t", 0, position::at(0)}});
    poll_all(reader);
  });
}

void check_sends(scarce_memory& scene, bool enqueues, const fake_topic_options& topic = {}) {
  scene.for_each_allocation([&](int passing) {
    scene.cluster.create_topic(scene.name, 1, topic);
    std::mutex mutex;
    std::multiset<int> delivered;
    int failed = 0;
    const auto report = [&](int index, const error& why) {
      const std::lock_guard lock(mutex);
      if (!why) delivered.insert(index);
      if (why == client_errc::out_of_memory && why.outcome() == write_outcome::not_written) ++failed;
    };
    producer sender(scene.sending);
    const std::string large = scarce_memory::value_of(0).append(40'000, 'x');
    {
      const failing_malloc lack(passing);
      for (int index = 0; index < scarce_memory::count; ++index) {
        const std::string usual = scarce_memory::value_of(index);
        const message record{.topic = scene.name, .value = index == 0 ? large : usual, .timestamp = index};
        const auto done = [&report, index](const delivery_result& result) { report(index, result.error()); };
        try {
          enqueues ? sender.enqueue(record, done) : sender.send(record, done);
        } catch (const error& why) {
          report(index, why);
        }
      }
      check_lack(sender.close(30s));
    }
    REQUIRE(std::ssize(delivered) + failed == scarce_memory::count);
    REQUIRE((scene.written() == delivered));
    REQUIRE(sender.metrics().buffer_bytes_used == 0);
  });
}

TEST_CASE("polls return each record once, whichever large allocation fails") {
  scarce_memory scene(
      GENERATE(compression::none, compression::gzip, compression::snappy, compression::lz4, compression::zstd));
  scene.reading.compression_threads = GENERATE(0, 2);
  CAPTURE(scene.sending.compression, scene.reading.compression_threads);
  check_polls(scene);
}

TEST_CASE("polls that do not wait return the last records, whichever large allocation fails") {
  scarce_memory scene;
  scene.for_each_allocation([&](int passing) {
    consumer reader(scene.reading);
    const failing_malloc lack(passing);
    reader.assign({{"t", 0, position::at(0)}});
    expected_records seen;
    REQUIRE(wait_until([&] {
      error failure;
      const records polled = reader.poll(0s, failure);
      if (failure || !polled.empty()) seen.add(polled, failure);
      return seen.is_over();
    }));
  });
}

TEST_CASE("asynchronous polls return each record once, whichever large allocation fails") {
  scarce_memory scene;
  scene.reading.compression_threads = 2;
  scene.for_each_allocation([&](int passing) {
    boost::asio::io_context context;
    async::consumer reader(context, scene.reading);
    const failing_malloc lack(passing);
    reader.assign({{"t", 0, position::at(0)}});
    for (expected_records seen; !seen.is_over();) {
      error failure;
      std::optional<records> polled;
      reader.async_poll(30s, failure, [&](boost::system::error_code, records result) { polled = std::move(result); });
      context.restart();
      while (!polled) context.run_one();
      seen.add(*polled, failure);
    }
  });
}

TEST_CASE("a loop continues and handles each record once, whichever large allocation fails") {
  scarce_memory scene;
  const bool is_parallel = GENERATE(false, true);
  CAPTURE(is_parallel);
  scene.for_each_allocation([&](int passing) {
    scene.reading.group_id = scene.name;
    consumer reader(scene.reading);
    expected_records seen;
    std::stop_source stop;
    const auto handle = [&](const record_view& one) {
      seen.add(one);
      if (seen.is_over()) stop.request_stop();
    };
    const failing_malloc lack(passing);
    reader.assign({{"t", 0, position::at(0)}});
    is_parallel ? reader.run_parallel(2, handle, stop.get_token(), check_lack)
                : reader.run(handle, stop.get_token(), check_lack);
    REQUIRE_FALSE(seen.is_wrong);
    REQUIRE_FALSE(reader.close());
    REQUIRE(scene.cluster.committed_offset(scene.name, "t", 0) == scarce_memory::count);
  });
}

TEST_CASE("a processor commits the output of each record once, whichever large allocation fails") {
  scarce_memory scene;
  scene.reading.offset_reset = offset_reset::earliest;
  scene.reading.read_committed = true;
  scene.for_each_allocation([&](int passing) {
    scene.cluster.create_topic(scene.name, 1);
    scene.sending.transactional_id = scene.reading.group_id = scene.name;
    transactional_processor processor({.consumer = scene.reading, .producer = scene.sending, .topics = {"t"}});
    for (const failing_malloc lack(passing);
         scene.cluster.committed_offset(scene.name, "t", 0) != scarce_memory::count;) {
      std::stop_source stop;
      const auto handle = [&](const record_view& one, transactional_output& output) {
        output.send({.topic = scene.name, .value = one.value()});
        if (one.offset() + 1 == scarce_memory::count) stop.request_stop();
      };
      processor.run(handle, stop.get_token(), [](const error& why) { CHECK(why == client_errc::out_of_memory); });
    }
    REQUIRE(processor.counts().records == scarce_memory::count);
    consumer reader(scene.reading);
    reader.assign({{scene.name, 0, position::at(0)}});
    for (int next = 0; next < scarce_memory::count;) {
      const records polled = reader.poll(30s);
      bool is_right = !polled.empty();
      for (const record_view& one : polled)
        is_right = is_right && one.value().view() == scarce_memory::value_of(next++);
      REQUIRE(is_right);
    }
  });
}

TEST_CASE("while memory stays short, a consumer paces its attempts and reads its other partitions") {
  scarce_memory scene;
  producer sender({.bootstrap_servers = scene.cluster.bootstrap_servers()});
  std::async(std::launch::async, [&] {
    consumer reader(scene.reading);
    reader.assign({{"t", 0, position::at(0)}, {"t", 1, position::at(0)}});
    REQUIRE(wait_until([&] { return reader.end_offset_of({"t", 0}) == scarce_memory::count; }));
    {
      const failing_malloc lack(0, INT_MAX);
      const auto begin = std::chrono::steady_clock::now();
      for (int attempt = 0; attempt < 4; ++attempt) REQUIRE_THROWS_AS(reader.poll(30s), error);
      CHECK(std::chrono::steady_clock::now() - begin >= 150ms);
      sender.send({.topic = "t", .partition = 1});
      error failure;
      REQUIRE(wait_until([&] { return reader.poll(1s, failure).size() == 1; }));
    }
    poll_all(reader);
  }).get();
}

TEST_CASE("a share consumer gets every record, whichever large allocation fails") {
  scarce_memory scene;
  scene.reading.compression_threads = 2;
  scene.for_each_allocation([&](int passing) {
    scene.create_share_group();
    scene.reading.group_id = scene.name;
    share_consumer member(scene.reading);
    const failing_malloc lack(passing);
    member.subscribe({"t"});
    for (std::set<std::int64_t> seen; std::ssize(seen) < scarce_memory::count;) {
      error failure;
      const acquired_records polled = member.poll(30s, failure);
      if (failure != client_errc::connection_lost) check_lack(failure);
      REQUIRE((failure || !polled.empty()));
      for (const acquired_record& one : polled) seen.insert(one.offset());
      polled.accept_all();
    }
  });
}

TEST_CASE("a share consumer without memory for a full poll returns its records at their first attempt") {
  scarce_memory scene;
  scene.reading.group_id = scene.name = "g";
  scene.create_share_group();
  std::async(std::launch::async, [&] {
    share_consumer member(scene.reading);
    member.subscribe({"t"});
    const acquired_records first = member.poll(30s);  // the rest of its batch waits
    const failing_malloc lack(0, INT_MAX);
    const acquired_records next = member.poll(30s);
    REQUIRE(failing_malloc::has_failed());
    REQUIRE_FALSE(next.empty());
    CHECK((*next.begin()).offset() == std::ssize(first));
    CHECK((*next.begin()).attempt() == 1);
  }).get();
}

TEST_CASE("a batch that is too large is split or fails as out_of_memory, whichever large allocation fails") {
  scarce_memory scene(compression::none);
  scene.sending.batch_bytes_max = 1'000'000;
  check_sends(scene, false, {.configs = {{"max.message.bytes", "500000"}}});
}

TEST_CASE("a record is either written or fails as not written, whichever large allocation fails") {
  scarce_memory scene(
      GENERATE(compression::none, compression::gzip, compression::snappy, compression::lz4, compression::zstd));
  scene.sending.compression_threads = GENERATE(0, 2);
  CAPTURE(scene.sending.compression, scene.sending.compression_threads);
  check_sends(scene, scene.sending.compression_threads != 0);
}

TEST_CASE("a connection with TLS is replaced, whichever of its buffers cannot be allocated") {
  scarce_memory scene(compression::none, security_protocol::ssl);
  check_polls(scene);
  check_sends(scene, false);
}

}  // namespace
}  // namespace kafka::test
