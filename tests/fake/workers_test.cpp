// SPDX-License-Identifier: Apache-2.0
// Batches that are compressed and decompressed on the library's workers, or on an executor.
#ifdef __linux__
#include <sys/resource.h>
#endif

#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <future>
#include <mutex>
#include <optional>
#include <random>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "client/runtime/worker_pool.hpp"
#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

/// Counts the workers that start for a client.
struct worker_census {
  [[nodiscard]] connection_config connection() {
    connection_config out;
    out.on_thread_start = [this](std::string_view purpose) { started += purpose == "compression" ? 1 : 0; };
    return out;
  }
  std::atomic<int> started{0};
};

struct workers_fixture {
  using task = std::function<void()>;

  workers_fixture() {
    cluster.create_topic("t", 3);
    std::minstd_rand random(1);
    std::ranges::generate(large, [&] { return static_cast<char>('a' + random() % 26); });
  }

  /// Keeps the tasks for take_tasks().
  [[nodiscard]] work_executor holding() {
    return [this](task work) {
      const std::lock_guard lock(mutex);
      tasks.push_back(std::move(work));
    };
  }
  std::vector<task> take_tasks(std::size_t least) {
    REQUIRE(wait_until([&] {
      const std::lock_guard lock(mutex);
      return tasks.size() >= least;
    }));
    const std::lock_guard lock(mutex);
    return std::exchange(tasks, {});
  }
  /// Each record fills a batch.
  void send_large(producer& to, int count) const {
    for (int index = 0; index < count; ++index)
      to.send({.topic = "t", .key = std::to_string(index), .value = large, .partition = 0}, detached);
  }
  void fill_topic(int count) const {
    producer sender(config);
    send_large(sender, count);
    REQUIRE_FALSE(sender.close());
  }
  void check_log(std::size_t count) const {
    const std::vector<fake_record> log = cluster.records("t", 0);
    REQUIRE(log.size() == count);
    for (const fake_record& one : log) CHECK((one.key == std::to_string(one.offset) && one.value == large));
  }
  void check_polls(consumer& from, std::int64_t count) const {
    for (std::int64_t next = 0; next < count;) {
      const auto polled = from.poll(30s);
      REQUIRE_FALSE(polled.empty());
      for (const record_view& one : polled) CHECK((one.offset() == next++ && one.value().view() == large));
    }
  }

  fake_cluster cluster;
  worker_census census;
  std::string large = std::string(60'000, ' ');
  std::mutex mutex;
  std::vector<task> tasks;
  producer_config config{.bootstrap_servers = cluster.bootstrap_servers(),
                         .connection = census.connection(),
                         .batch_bytes_max = 50'000,
                         .compression = compression::zstd};
  consumer_config reading{.bootstrap_servers = cluster.bootstrap_servers(), .connection = census.connection()};
};

TEST_CASE_METHOD(workers_fixture, "batches of one partition that are compressed in reverse are written in order") {
  config.compress_on = holding();
  producer sender(config);
  send_large(sender, 5);
  const std::vector<task> all = take_tasks(5);
  for (std::size_t index = 4; index > 0; --index) all[index]();
  CHECK(sender.flush(100ms) == client_errc::timed_out);
  CHECK(cluster.end_offset("t", 0) == 0);
  all[0]();
  REQUIRE_FALSE(sender.flush());
  check_log(5);
}

TEST_CASE_METHOD(workers_fixture, "batches that are due together share a request although one is compressed late") {
  config.compress_on = holding();
  config.linger = 1min;
  producer sender(config);
  for (const int partition : {0, 1, 2}) sender.send({.topic = "t", .value = "v", .partition = partition}, detached);
  CHECK(sender.flush(50ms) == client_errc::timed_out);
  for (const task& one : take_tasks(3)) {
    CHECK(sender.flush(50ms) == client_errc::timed_out);
    one();
  }
  REQUIRE_FALSE(sender.flush());
  CHECK(sender.metrics().brokers.at(1).requests == 1);
}

TEST_CASE_METHOD(workers_fixture, "records time out as not written if compress_on never runs their batch") {
  config.compress_on = holding();
  config.delivery_timeout = 1s;
  producer sender(config);
  error failure;
  sender.send({.topic = "t", .value = GENERATE(true, false) ? std::string_view(large) : "v"}, failure);
  CHECK(failure == client_errc::timed_out);
  CHECK(failure.outcome() == write_outcome::not_written);
  CHECK(failure.message().find("no worker had time") != std::string::npos);
  CHECK(sender.metrics().buffer_bytes_used == 0);
}

TEST_CASE_METHOD(workers_fixture, "purge, abort and close fail batches that wait for compress_on, without it") {
  config.compress_on = holding();
  config.transactional_id = "writer";
  std::atomic<int> failed = 0;
  config.on_delivery = [&](const delivery_batch& batch) { failed += batch ? 0 : 1; };
  std::optional<producer> sender(config);
  sender->init_transactions();
  sender->begin();
  send_large(*sender, 2);
  SECTION("purge") {
    sender->purge(purge::queued);
  }
  SECTION("abort") {
    sender->abort();
  }
  SECTION("close") {
    CHECK(sender->close(100ms));
  }
  CHECK(wait_until([&] { return failed == 2; }));
  const std::vector<task> all = take_tasks(2);
  all[0]();
  sender.reset();
  all[1]();
  check_log(0);
}

TEST_CASE_METHOD(workers_fixture, "batches that wait for compress_on count against buffer_memory") {
  config.compress_on = holding();
  config.buffer_memory = 4U << 16U;
  producer sender(config);
  send_large(sender, 4);
  CHECK_FALSE(sender.try_send({.topic = "t", .value = large}));
  for (const task& one : take_tasks(4)) one();
  CHECK_FALSE(sender.flush());
}

TEST_CASE_METHOD(workers_fixture, "a producer compresses by itself if compress_on throws") {
  config.compress_on = [](const task&) { throw std::runtime_error("no room"); };
  config.log = [](log_level, std::string_view) {};
  fill_topic(3);
  check_log(3);
}

TEST_CASE_METHOD(workers_fixture, "clients start no worker by default, nor for small batches at a low rate") {
  if (GENERATE(true, false)) {
    config.compression_threads = reading.compression_threads = -1;
    large.resize(500);
  }
  fill_topic(10);
  consumer reader(reading);
  reader.assign({{"t", 0, position::oldest()}});
  check_polls(reader, 10);
  CHECK(census.started == 0);
}

TEST_CASE_METHOD(workers_fixture, "many producers share their workers, which end when they are idle") {
  config.compression_threads = 2;
  std::vector<producer> senders;
  senders.reserve(10);
  for (int count = 0; count < 10; ++count) {
    send_large(senders.emplace_back(config), 4);
    REQUIRE_FALSE(senders.back().flush());
  }
  const int first = census.started;
  CHECK((first >= 1 && first <= 4));
  CHECK_FALSE(wait_until([&] { return census.started > first; }, 7s));
  send_large(senders.front(), 1);
  REQUIRE_FALSE(senders.front().flush());
  CHECK(census.started == first + 1);
}

TEST_CASE_METHOD(workers_fixture, "a consumer with workers returns all records in order, also after a seek") {
  fill_topic(60);
  reading.compression_threads = 3;
  reading.poll_records_max = 1;
  reading.prefetch_bytes_max = GENERATE(100'000U, 64U << 20U);
  {
    consumer reader(reading);
    reader.assign({{"t", 0, position::oldest()}});
    check_polls(reader, 5);
    reader.seek({"t", 0}, position::oldest());
    check_polls(reader, 60);
  }
  CHECK(census.started > 0);
}

TEST_CASE_METHOD(workers_fixture, "a share consumer hands batches to workers, and does not wait for busy ones") {
  fill_topic(10);
  admin manager({.bootstrap_servers = cluster.bootstrap_servers()});
  REQUIRE_FALSE(manager.alter_share_group_offsets("g", {{{"t", 0}, 0}}).at(0).failure);
  reading.group_id = "g";
  reading.compression_threads = 2;
  if (GENERATE(true, false)) reading.unpack_on = holding();
  {
    share_consumer member(reading);
    member.subscribe({"t"});
    for (std::int64_t next = 0; next < 10;) {
      const acquired_records polled = member.poll(30s);
      REQUIRE_FALSE(polled.empty());
      for (const acquired_record& one : polled) CHECK((one.offset() == next++ && one.value().view() == large));
      polled.accept_all();
    }
  }
  CHECK((census.started > 0) == !reading.unpack_on);
  for (const task& late : take_tasks(reading.unpack_on ? 1 : 0)) late();
}

TEST_CASE_METHOD(workers_fixture, "io_thread_cpu_us grows while the IO thread compresses", "[real_time]") {
  config.batch_bytes_max = 1'000'000;
  config.linger = 0ms;
  producer sender(config);
  const std::uint64_t before = sender.metrics().io_thread_cpu_us;
  CHECK(wait_until([&] {
    send_large(sender, 1);
    return sender.metrics().io_thread_cpu_us > before + 5000;
  }));
}

std::shared_ptr<client::worker_pool::task_queue> new_task_queue() {
  return std::make_shared<client::worker_pool::task_queue>(1, [] {}, nullptr);
}

/// Keeps one worker of the process's pool busy until its end.
struct busy_worker {
  busy_worker() : busy_worker(new_task_queue()) {}
  explicit busy_worker(std::shared_ptr<client::worker_pool::task_queue> of) : queue(std::move(of)) {
    std::function<void()> task = [begun = &has_begun, end = released.get_future().share()] {
      *begun = true;
      end.wait();
    };
    REQUIRE(pool->post(queue, task));
    REQUIRE(wait_until([&] { return has_begun.load(); }));
  }

  std::atomic<bool> has_begun = false;
  std::shared_ptr<client::worker_pool> pool = client::worker_pool::shared({});
  std::shared_ptr<client::worker_pool::task_queue> queue;
  std::promise<void> released;
};

TEST_CASE("the partitions of a client take turns on the workers, each in its own order") {
  std::string order;
  {
    const busy_worker first;
    const std::array<int, 2> partitions{};
    for (const char name : std::string_view("ABCDab")) {
      std::function<void()> task = [&order, name] { order += name; };
      REQUIRE(first.pool->post(first.queue, task, &partitions.at(name < 'a' ? 0 : 1)));
    }
  }
  CHECK(order == "AaBbCD");
}

TEST_CASE_METHOD(workers_fixture, "a producer gets a spare worker although other clients have one too") {
  const std::array<busy_worker, 2> others;
  config.compression_threads = 1;
  fill_topic(5);
  check_log(5);
  CHECK(census.started == 1);
}

TEST_CASE("a task that should not wait is refused while its client's workers are busy") {
  std::atomic<bool> has_run = false;
  std::function<void()> task = [&] { has_run = true; };
  std::optional<busy_worker> busy(std::in_place);
  const auto pool = busy->pool;
  const auto queue = busy->queue;
  CHECK_FALSE(pool->post_if_free(queue, task));
  busy.reset();
  CHECK(wait_until([&] { return pool->post_if_free(queue, task); }));
  CHECK(wait_until([&] { return has_run.load(); }));
}

TEST_CASE("a client without an IO thread gets a spare worker while another client has all workers") {
  std::atomic<bool> has_run = false;
  const busy_worker other;
  const busy_worker blocking(std::make_shared<client::worker_pool::task_queue>(1, [] {}, [](const auto&) {}));
  std::function<void()> task = [&] { has_run = true; };
  REQUIRE(other.pool->post(new_task_queue(), task));
  CHECK(wait_until([&] { return has_run.load(); }));
}

TEST_CASE_METHOD(workers_fixture, "a quiet partition does not wait for workers that have a backlog of full batches") {
  std::atomic<bool> is_delivered = false;
  config.compression_threads = 1;
  config.connection.on_thread_start = [&](std::string_view purpose) {
    if (purpose == "compression") wait_until([&] { return is_delivered.load(); });
  };
  producer sender(config);
  send_large(sender, 3);
  sender.send({.topic = "t", .value = large.substr(0, 40'000), .partition = 1});
  check_log(0);
  is_delivered = true;
}

#ifdef __linux__
TEST_CASE_METHOD(workers_fixture, "a worker does not inherit the low priority of the thread that sends") {
  std::optional<busy_worker> other;
  if (GENERATE(false, true)) other.emplace();  // then it is a spare one
  std::atomic<int> of_worker = 100;
  config.compression_threads = 1;
  config.connection.on_thread_start = [&](std::string_view purpose) {
    if (purpose == "compression") of_worker = getpriority(PRIO_PROCESS, 0);
  };
  producer sender(config);
  std::thread([&] {
    setpriority(PRIO_PROCESS, 0, 19);
    send_large(sender, 1);
  }).join();
  REQUIRE_FALSE(sender.flush());
  CHECK(of_worker == getpriority(PRIO_PROCESS, 0));
}
#endif

TEST_CASE("a client with short tasks is not limited to one for each long task of another") {
  std::string order;
  std::atomic<int> finished = 0;
  const busy_worker other;  // both clients share the spare worker
  for (const char name : {'L', 's'}) {
    const auto queue = new_task_queue();
    for (int count = 0; count < 3; ++count) {
      std::function<void()> task = [&, name] {
        order += name;
        if (name == 'L') wait_until([] { return false; }, 300ms);
        ++finished;
      };
      REQUIRE(other.pool->post(queue, task));
    }
  }
  REQUIRE(wait_until([&] { return finished == 6; }));
  CHECK(order == "LsssLL");
}

}  // namespace
}  // namespace kafka::test
