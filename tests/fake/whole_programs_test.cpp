// SPDX-License-Identifier: Apache-2.0
// Short programs that combine the public calls of several clients, as an application would.
#include <array>
#include <atomic>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <ios>
#include <set>

#include <kafka/async.hpp>

#include "fake/job_queue.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

TEST_CASE("a moved share consumer acknowledges records by hand, and counts each result") {
  using status = fake_share_state::status;
  job_queue jobs(4);
  consumer_config config = jobs.config();
  config.exact_records = true;
  std::atomic<std::uint64_t> results = 0;
  share_consumer original(config, [&](const decided_range& range) {
    if (range.decision != decision::renew) results += range.size();
  });
  share_consumer worker(std::move(original));
  worker.subscribe({"t"});
  worker.set_poll_records_max(3);
  const acquired_records found = worker.poll(30s);
  REQUIRE(found.size() == 3);
  REQUIRE(jobs.state().records == std::vector(3, fake_share_state::record{status::acquired, 1}));
  for (const acquired_record& job : found) {
    job.renew();
    REQUIRE(job.decide(
        std::array{decision::release, decision::reject, decision::accept}.at(static_cast<std::size_t>(job.offset()))));
    REQUIRE_FALSE(job.accept());
  }
  REQUIRE(worker.flush(10s, std::stop_token()).empty());
  REQUIRE(results == 3);
  REQUIRE(jobs.state().records == std::vector<fake_share_state::record>{
                                      {status::available, 1}, {status::archived, 1}, {status::acknowledged, 1}});

  std::set<std::pair<std::int64_t, int>> later;
  while (later.size() < 2) {
    const acquired_records more = worker.poll(30s);
    REQUIRE_FALSE(more.empty());
    for (const acquired_record& job : more) later.emplace(job.offset(), job.attempt());
    more.accept_all();
  }
  REQUIRE(later == std::set<std::pair<std::int64_t, int>>{{0, 2}, {3, 1}});
  worker.wakeup();
  REQUIRE(worker.poll(1h).empty());
  REQUIRE(worker.flush().empty());
  const share_metrics counts = worker.metrics();
  REQUIRE(std::vector{counts.acquired, counts.redelivered, counts.accepted, counts.released, counts.rejected} ==
          std::vector<std::uint64_t>{5, 1, 3, 1, 1});

  // An assignment closes the consumer that it replaces, so the group has no members afterwards.
  worker = share_consumer(jobs.cluster.bootstrap_servers(), "t", "other");
  error failure;
  REQUIRE_FALSE(jobs.manager.alter_share_group_offsets("g", {{{"t", 0}, 1}}, failure).at(0).failure);
  REQUIRE(jobs.manager.list_share_group_offsets({"g"}, failure).at(0).offsets.at(0).lag == 3);
  REQUIRE(jobs.manager.delete_share_group_offsets("missing", {"t"}, failure).at(0).failure);
  REQUIRE_FALSE(failure);
}

TEST_CASE("a share loop keeps a failed record until its missing dead-letter topic is created") {
  fake_cluster cluster({.auto_create_topics = false});
  cluster.create_topic("t");
  cluster.append("t", 0, {{.value = "poison"}});
  const std::string servers = cluster.bootstrap_servers();
  REQUIRE_FALSE(admin({.bootstrap_servers = servers}).alter_share_group_offsets("g", {{{"t", 0}, 0}}).at(0).failure);
  const log_handler quiet = [](log_level, std::string_view) {};
  producer writer({.bootstrap_servers = servers, .max_block = 1s, .delivery_timeout = 5s, .log = quiet});
  consumer_config config{.bootstrap_servers = servers, .group_id = "g", .log = quiet};
  config.on_failure = {.attempts = 1, .dead_letters = dead_letters_to(writer, "failed")};
  std::stop_source stop;
  share_consumer worker(config, [&](const decided_range&) { stop.request_stop(); });
  worker.subscribe({"t"});
  int failed_writes = 0;
  worker.run([](const acquired_record&) { throw std::runtime_error("poison"); }, stop.get_token(),
             [&](const error&) {
               CHECK(cluster.share_state("g", "t", 0).start_offset == 0);
               if (++failed_writes == 6) cluster.create_topic("failed");
             });
  REQUIRE(failed_writes >= 6);
  REQUIRE(cluster.records("failed", 0).size() == 1);
  REQUIRE(cluster.share_state("g", "t", 0).start_offset == 1);
}

boost::asio::awaitable<void> commit_with_timeouts(async::consumer& reader) {
  const std::vector<topic_partition> partitions{{"t", 0}};
  const std::vector<group_offset> start{{{"t", 0}, 0}};
  error failure;
  const records polled = co_await reader.async_poll();
  co_await reader.async_commit(start, 60s, failure, boost::asio::use_awaitable);
  std::vector<group_offset> committed = co_await reader.async_committed(partitions, 60s);
  CHECK(committed.at(0).offset == 0);
  co_await reader.async_commit(*polled.begin(), 60s, boost::asio::use_awaitable);
  committed = co_await reader.async_committed(partitions, 60s, boost::asio::use_awaitable);
  CHECK(committed.at(0).offset == 1);
  co_await reader.async_commit(polled, 60s, failure);
  co_await reader.async_commit(60s);
  committed = co_await reader.async_committed(partitions, 60s, failure, boost::asio::use_awaitable);
  CHECK(committed.at(0).offset == 2);
  CHECK_FALSE(failure);
}

TEST_CASE("a coroutine commits offsets, a record and a poll, each with a timeout") {
  const job_queue jobs(2);
  boost::asio::io_context context;
  async::consumer reader(
      context, {.bootstrap_servers = jobs.cluster.bootstrap_servers(), .group_id = "readers", .auto_commit = false});
  reader.subscribe({"t"});
  std::optional<std::exception_ptr> ended;
  boost::asio::co_spawn(context, commit_with_timeouts(reader),
                        [&](const std::exception_ptr& thrown) { ended = thrown; });
  while (!ended) context.run_one();
  if (*ended) std::rethrow_exception(*ended);
}

TEST_CASE("a retained record commits its leader epoch, but not after its offset was changed") {
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.set_leader_epoch("t", 0, 3);
  cluster.append("t", 0, {{.value = "v"}});
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .auto_commit = false});
  reader.assign({{"t", 0, position::oldest()}});
  const records polled = reader.poll(30s);
  REQUIRE(polled.size() == 1);
  record kept = (*polled.begin()).retain();
  REQUIRE(kept.epoch_to_commit() == 3);
  reader.commit(kept);
  REQUIRE(reader.committed({{"t", 0}}).at(0).leader_epoch == 3);
  kept.offset = 5;
  REQUIRE(kept.epoch_to_commit() == -1);
}

TEST_CASE("consumers report the CPU time of their IO thread, and start no codec threads by default", "[real_time]") {
  REQUIRE(producer_config().compression_threads == 0);
  REQUIRE(consumer_config().compression_threads == 0);
  const job_queue jobs(1);
  consumer reader({.bootstrap_servers = jobs.cluster.bootstrap_servers()});
  reader.assign({{"t", 0, position::oldest()}});
  share_consumer worker = jobs.member();
  REQUIRE(reader.poll(30s).size() == 1);
  REQUIRE(worker.poll(30s).size() == 1);
  std::set<std::string> names;
  const metric_visitor note = [&](const metric& one) { names.emplace(one.name); };
  for_each_metric(reader.metrics(), note);
  for_each_metric(worker.metrics(), note);
  REQUIRE(reader.metrics().io_thread_cpu_us > 0);
  REQUIRE(worker.metrics().io_thread_cpu_us > 0);
  REQUIRE(names.contains("kafka_consumer_io_thread_cpu_seconds_total"));
  REQUIRE(names.contains("kafka_share_consumer_io_thread_cpu_seconds_total"));
}

TEST_CASE("an error compares with any enumeration of error codes") {
  REQUIRE_FALSE(error(client_errc::authentication_failed) == std::io_errc::stream);
}

}  // namespace
}  // namespace kafka::test
