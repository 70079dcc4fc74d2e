// SPDX-License-Identifier: Apache-2.0
// processor_cases BROKERS CASE [RECORDS [RECORDS_PER_TRANSACTION]]: fills a new topic of 12 partitions with records of
// 100 bytes and 100,000 keys, processes them exactly once, and prints what that took. CASE is one of:
//   waiting  1,000 asynchronous handlers wait 20 ms each, and copy their record
//   stuck    the same, but the first handler of partition 0 takes a minute
//   empty    the handler of a blocking processor does nothing
//   copying  it copies its record
#include <sys/resource.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <cstdint>
#include <ctime>
#include <exception>
#include <iostream>
#include <kafka/admin.hpp>
#include <kafka/async.hpp>
#include <kafka/producer.hpp>
#include <kafka/transactional_processor.hpp>
#include <stdexcept>
#include <string>

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

constexpr std::int32_t partitions = 12;

/// Measures from the first call of a handler.
class meter {
 public:
  void count() {
    if (calls_++ > 0) return;
    begun_at_ = steady_clock::now();
    cpu_ = std::clock();
  }
  [[nodiscard]] std::uint64_t calls() const { return calls_; }

  void print(const kafka::transactional_processor_counts& counts) const {
    const double seconds = std::chrono::duration<double>(steady_clock::now() - begun_at_).count();
    const double cpu_seconds = static_cast<double>(std::clock() - cpu_) / CLOCKS_PER_SEC;
    const auto records = static_cast<double>(counts.records);
    ::rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    std::cout << counts.records << " records of " << calls_ << " calls in " << seconds << " s: " << records / seconds
              << " a second, " << 1e6 * cpu_seconds / records << " us of CPU each, " << counts.committed << " commits, "
              << counts.aborted << " aborts, peak memory " << usage.ru_maxrss / 1024 << " MiB\n";
  }

 private:
  std::uint64_t calls_ = 0;
  steady_clock::time_point begun_at_;
  std::clock_t cpu_ = 0;
};

struct job {
  kafka::transactional_processor_config config;
  std::string output_topic;
  std::uint64_t records = 0;
};

job prepare(const std::string& brokers, std::uint64_t records) {
  const std::string name = "processor-" + std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
  job out{{.consumer = {.bootstrap_servers = brokers, .group_id = name},
           .producer = {.bootstrap_servers = brokers, .transactional_id = name},
           .topics = {name}},
          name + "-out",
          records};
  kafka::admin admin({.bootstrap_servers = brokers});
  for (const auto& created : admin.create_topics({{name, partitions}, {out.output_topic, partitions}})) {
    if (created.failure) throw created.failure;
  }
  kafka::producer writer({.bootstrap_servers = brokers, .buffer_memory = std::size_t{4} << 20U});
  const std::string value(100, 'x');
  for (std::uint64_t index = 0; index < records; ++index)
    writer.send({.topic = name, .key = std::to_string(index % 100'000), .value = value}, kafka::detached);
  if (const kafka::error failure = writer.close()) throw failure;
  return out;
}

void run_blocking(const job& work, bool copies) {
  kafka::transactional_processor processor(work.config);
  meter measured;
  processor.run([&](const kafka::record_view& record, kafka::transactional_output& output) {
    measured.count();
    if (copies) output.send({.topic = work.output_topic, .key = record.key(), .value = record.value()});
    if (measured.calls() == work.records) processor.stop();
  });
  measured.print(processor.counts());
}

// --- asynchronous

asio::awaitable<void> wait_for(std::chrono::milliseconds time) {
  asio::steady_timer timer(co_await asio::this_coro::executor, time);
  co_await timer.async_wait(asio::use_awaitable);
}

asio::awaitable<void> run_waiting(const job& work, bool has_stuck_handler) {
  kafka::async::transactional_processor processor(co_await asio::this_coro::executor, work.config);
  meter measured;
  const auto copy = [&](const kafka::record_view& record,
                        kafka::transactional_output& output) -> asio::awaitable<void> {
    measured.count();
    if (measured.calls() == work.records) processor.stop();
    co_await wait_for(20ms);
    if (has_stuck_handler && record.partition() == 0 && record.offset() == 0) {
      for (int report = 0; report < 6; ++report) {
        co_await wait_for(10s);
        measured.print(processor.counts());
      }
    }
    output.send({.topic = work.output_topic, .key = record.key(), .value = record.value()});
  };
  co_await processor.async_run(1000, copy);
  measured.print(processor.counts());
  co_await processor.async_close();
}

void run_asynchronous(const job& work, bool has_stuck_handler) {
  asio::io_context context(1);
  asio::co_spawn(context, run_waiting(work, has_stuck_handler), [](const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
  });
  context.run();
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 3) throw std::invalid_argument("usage: processor_cases BROKERS CASE [RECORDS [RECORDS_PER_TRANSACTION]]");
  const std::string name = argv[2];
  const bool is_blocking = name == "empty" || name == "copying";
  if (!is_blocking && name != "waiting" && name != "stuck") throw std::invalid_argument("there is no case " + name);
  job work = prepare(argv[1], argc > 3 ? std::stoull(argv[3]) : 500'000);
  if (argc > 4) work.config.batch_records_max = std::stoul(argv[4]);
  if (is_blocking) run_blocking(work, name == "copying");
  if (!is_blocking) run_asynchronous(work, name == "stuck");
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
