// SPDX-License-Identifier: Apache-2.0
// loop_growth BROKERS [CASE...]: measures the loops at one size and at ten times that size, and prints the CPU time for
// each unit of work as a Markdown table. It creates its topics, so give it a cluster for tests, such as kafka-cli fake.
#include <algorithm>
#include <atomic>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <exception>
#include <functional>
#include <iomanip>
#include <iostream>
#include <span>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/async.hpp>
#include <kafka/async_registry.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <kafka/registry.hpp>
#include <kafka/transactional_processor.hpp>

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

void ignore(const kafka::error& /*failure*/) {}

/// The CPU time of the process since its construction.
class cpu_meter {
 public:
  [[nodiscard]] double microseconds_per(std::size_t units) const {
    return 1e6 * static_cast<double>(std::clock() - begun_) / CLOCKS_PER_SEC / static_cast<double>(units);
  }

 private:
  std::clock_t begun_ = std::clock();
};

/// One measurement: its loop, its topics and its group.
class scene {
 public:
  /// `output` is null unless the loop is a processor's. In run_parallel, several threads call it.
  using handler = std::function<void(const kafka::record_view& record, kafka::transactional_output* output)>;

  scene(const std::string& brokers, std::string loop)
      : config{.bootstrap_servers = brokers, .group_id = topic, .log = [](kafka::log_level, std::string_view) {}},
        loop_(std::move(loop)) {}

  /// Creates the topics, and spreads records of 100 bytes evenly over the partitions of the input.
  void fill(std::size_t partitions, std::size_t records) {
    kafka::admin admin({.bootstrap_servers = config.bootstrap_servers});
    for (const auto& created : admin.create_topics({{topic, static_cast<std::int32_t>(partitions)}, {output, 1}})) {
      if (created.failure) throw created.failure;
    }
    const std::string value(100, 'v');
    for (std::size_t index = 0; index < records; ++index) {
      const auto partition = static_cast<std::int32_t>(index * partitions / records);
      writer.send({.topic = topic, .key = std::to_string(index), .value = value, .partition = partition},
                  kafka::detached);
    }
    if (const kafka::error failure = writer.flush()) throw failure;
  }

  /// Runs the loop until stop().
  void run(const handler& handle) {
    if (loop_ == "processor") return run_processor(handle);
    if (loop_ == "async processor") return run_async_processor(handle);
    if (loop_.starts_with("async_")) return run_coroutines(handle);
    kafka::consumer consumer(config);
    consumer.subscribe({topic});
    const auto each = [&](const kafka::record_view& record) { handle(record, nullptr); };
    const auto all = [&](const kafka::records& batch) { std::ranges::for_each(batch, each); };
    if (loop_ == "run_batches") return consumer.run_batches(all, stop_.get_token(), ignore);
    if (loop_ == "run_parallel") return consumer.run_parallel(4, each, stop_.get_token(), ignore);
    if (loop_ == "run") return consumer.run(each, stop_.get_token(), ignore);
    consumer.catch_up(each);
  }
  void stop() { stop_.request_stop(); }

  const std::string topic = "growth-" + std::to_string(std::chrono::system_clock::now().time_since_epoch().count());
  /// Also gets the dead letters.
  const std::string output = topic + "-out";
  kafka::consumer_config config;
  kafka::producer writer{{.bootstrap_servers = config.bootstrap_servers}};
  /// Of the asynchronous loops that accept more than one handler.
  std::size_t concurrency = 1;

 private:
  [[nodiscard]] kafka::transactional_processor_config processor_config() const {
    kafka::producer_config writing{.bootstrap_servers = config.bootstrap_servers, .transactional_id = topic};
    writing.buffer_memory = std::size_t{256} << 20U;  // it also bounds the held output
    return {config, writing, {topic}};
  }

  void run_processor(const handler& handle) {
    kafka::transactional_processor processor(processor_config());
    const auto each = [&](const kafka::record_view& record, kafka::transactional_output& to) { handle(record, &to); };
    processor.run(each, stop_.get_token(), ignore);
  }

  void run_async_processor(const handler& handle) {
    asio::io_context context(1);
    kafka::async::transactional_processor processor(context, processor_config());
    const auto each = [&](const kafka::record_view& record, kafka::transactional_output& to) -> asio::awaitable<void> {
      co_return handle(record, &to);
    };
    const std::stop_callback stopping(stop_.get_token(), [&] { processor.stop(); });
    const auto close = [&](boost::system::error_code) { processor.async_close(asio::detached); };
    processor.async_run({ignore, concurrency}, each, close);
    context.run();
  }

  void run_coroutines(const handler& handle) {
    asio::io_context context(1);
    kafka::async::consumer consumer(context, config);
    consumer.subscribe({topic});
    const auto each = [&](const kafka::record_view& record) -> asio::awaitable<void> {
      co_return handle(record, nullptr);
    };
    const auto all = [&](const kafka::records& batch) -> asio::awaitable<void> {
      for (const kafka::record_view& record : batch) handle(record, nullptr);
      co_return;
    };
    const std::stop_callback stopping(stop_.get_token(), [&] { consumer.stop(); });
    const auto close = [&](boost::system::error_code, auto...) { consumer.async_close(asio::detached); };
    if (loop_ == "async_run") consumer.async_run({ignore, concurrency}, each, close);
    if (loop_ == "async_run_batches") consumer.async_run_batches({ignore}, all, close);
    if (loop_ == "async_catch_up") consumer.async_catch_up(each, close);
    context.run();
  }

  const std::string loop_;
  std::stop_source stop_;
};

/// Runs the loop until `handle` has returned `count` times, and returns the CPU time for each of `units`.
double time_until_handled(scene& on, std::size_t count, std::size_t units, const scene::handler& handle) {
  std::atomic<std::size_t> handled = 0;
  const cpu_meter meter;
  on.run([&](const kafka::record_view& record, kafka::transactional_output* output) {
    handle(record, output);
    if (++handled == count) on.stop();
  });
  if (handled < count) throw std::runtime_error("the loop has ended early");
  return meter.microseconds_per(units);
}

/// An outage of four seconds holds back one record for each key or partition. Each is retried every second.
double time_outage(scene& on, std::size_t records) {
  const kafka::dead_letter_topic letters = kafka::dead_letters_to(on.writer, on.output);
  on.config.on_failure = {.attempts = 1, .backoff = 1s, .backoff_max = 1s, .dead_letters = letters};
  on.config.on_failure.letter_allowance = 0;
  on.config.prefetch_bytes_max = std::size_t{256} << 20U;
  std::atomic<std::size_t> calls = 0;
  const auto end = std::chrono::steady_clock::now() + 4s;
  const auto insert = [&](const kafka::record_view&, kafka::transactional_output*) {
    ++calls;
    if (std::chrono::steady_clock::now() < end) throw std::runtime_error("the database is down");
  };
  const double total = time_until_handled(on, records, 1, insert);
  std::cerr << calls << " calls\n";
  return total / static_cast<double>(calls);
}

double held_records(scene& on, std::size_t records) {
  on.fill(12, records);
  on.concurrency = 1000;
  return time_outage(on, records);
}

double held_partitions(scene& on, std::size_t partitions) {
  on.fill(partitions, partitions);
  return time_outage(on, partitions);
}

double halved_batches(scene& on, std::size_t batch_size) {
  constexpr std::size_t records = 200'000;
  on.fill(1, records);
  on.config.poll_records_max = batch_size;
  on.config.on_failure.dead_letters = kafka::dead_letters_to(on.writer, on.output);
  const auto insert = [&](const kafka::record_view& record, kafka::transactional_output*) {
    const auto offset = static_cast<std::size_t>(record.offset());
    if (offset % batch_size == batch_size / 3) throw kafka::error(kafka::client_errc::malformed_record);
    if (offset + 1 == records) on.stop();
  };
  const cpu_meter meter;
  on.run(insert);
  return meter.microseconds_per(records);
}

double output_of_call(scene& on, std::size_t outputs) {
  constexpr std::size_t total = 1'000'000;
  on.fill(12, total / outputs);
  const auto expand = [&](const kafka::record_view& record, kafka::transactional_output* output) {
    for (std::size_t count = 0; count < outputs; ++count) output->send({.topic = on.output, .value = record.value()});
  };
  return time_until_handled(on, total / outputs, total, expand);
}

/// The first record fails until all others are handled, whose output is held meanwhile.
double output_behind_record(scene& on, std::size_t records) {
  on.fill(1, records);
  on.concurrency = 1000;
  on.config.on_failure = {.attempts = 1000, .backoff_max = 100ms};
  std::size_t others = 0;
  const auto copy = [&](const kafka::record_view& record, kafka::transactional_output* output) {
    if (record.offset() == 0 && others + 1 < records) throw std::runtime_error("not yet");
    output->send({.topic = on.output, .value = record.key()});
    ++others;
  };
  return time_until_handled(on, records, records, copy);
}

double many_partitions(scene& on, std::size_t partitions) {
  const std::size_t records = 100 * partitions;
  on.fill(partitions, records);
  std::size_t handled = 0;
  const cpu_meter meter;
  on.run([&](const kafka::record_view&, kafka::transactional_output*) {
    if (++handled == records) on.stop();
  });
  if (handled != records) throw std::runtime_error("the loop has not read the whole topic");
  return meter.microseconds_per(partitions);
}

double concurrent_partitions(scene& on, std::size_t partitions) {
  const std::size_t records = 30 * partitions;
  on.fill(partitions, records);
  on.concurrency = 1000;
  const auto copy = [&](const kafka::record_view& record, kafka::transactional_output* output) {
    if (output) output->send({.topic = on.output, .value = record.key()});
  };
  return time_until_handled(on, records, records, copy);
}

/// Converts an Avro array of this many numbers, with a registry in this process.
double json_of_array(std::size_t items, bool is_awaited) {
  constexpr std::size_t block_size = 50;
  constexpr std::size_t total = 20'000'000;
  kafka::fake_cluster cluster({.registry = true});
  std::string value;
  kafka::registry::append_frame(value, {cluster.register_schema("t-value", R"({"type":"array","items":"long"})")});
  for (std::size_t done = 0; done < items; done += block_size) {
    value += static_cast<char>(2 * block_size);
    value.append(block_size, '\x54');
  }
  value += '\0';
  cluster.create_topic("t");
  cluster.append("t", 0, {{.value = value}});
  kafka::consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
  reader.assign_topics({"t"}, kafka::position::oldest());
  const kafka::records polled = reader.poll(30s);
  if (polled.empty()) throw std::runtime_error("the record has not arrived");
  const kafka::record_view record = *polled.begin();

  asio::io_context context(1);
  kafka::registry::client blocking({.url = cluster.registry_url()});
  kafka::registry::async_client awaited(context.get_executor(), {.url = cluster.registry_url()});
  const auto convert = [&]() -> asio::awaitable<void> {
    for (std::size_t done = 0; done < total; done += items) {
      if (is_awaited) {
        co_await awaited.async_to_json(record);
      } else {
        (void)blocking.to_json(record);
      }
    }
    context.stop();
  };
  const cpu_meter meter;
  asio::co_spawn(context, convert, [](const std::exception_ptr& thrown) {
    if (thrown) std::rethrow_exception(thrown);
  });
  context.run();
  return meter.microseconds_per(total / 1000);
}

struct growth_case {
  std::string_view name;
  std::string_view title;
  std::size_t size;
  std::vector<std::string> loops;
  std::function<double(const std::string& loop, std::size_t size)> measure;
};

std::vector<growth_case> cases_for(const std::string& brokers) {
  const auto in_scene = [brokers](double (*measure)(scene&, std::size_t)) {
    return [brokers, measure](const std::string& loop, std::size_t size) {
      scene on(brokers, loop);
      return measure(on, size);
    };
  };
  const auto to_json = [](const std::string& call, std::size_t size) { return json_of_array(size, call != "to_json"); };
  const std::vector<std::string> parallel{"run_parallel", "async_run", "async processor"};
  const std::vector<std::string> sequential{"run", "run_batches", "async_run", "processor"};
  const std::vector<std::string> batches{"run_batches", "async_run_batches"};
  const std::vector<std::string> processors{"processor", "async processor"};
  const std::vector<std::string> wide{"run_parallel", "async_run", "async processor", "processor"};
  const std::vector<std::string> readers{"run", "catch_up", "async_run", "async_catch_up"};
  return {
      {"records", "records that the allowance holds back: a call", 10'000, parallel, in_scene(held_records)},
      {"partitions", "partitions that it holds back: a call", 1000, sequential, in_scene(held_partitions)},
      {"halving", "records of a batch, of which one is bad: a record", 500, batches, in_scene(halved_batches)},
      {"output", "outputs of one call: an output", 1000, processors, in_scene(output_of_call)},
      {"held",
       "outputs behind a failing record: an output",
       10'000,
       {"async processor"},
       in_scene(output_behind_record)},
      {"table", "partitions of 100 records: a partition", 1000, readers, in_scene(many_partitions)},
      {"concurrent", "partitions of 30 records: a record", 1000, wide, in_scene(concurrent_partitions)},
      {"json", "items of an Avro array: 1,000 items", 1000, {"to_json", "async_to_json"}, to_json},
  };
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc < 2) throw std::invalid_argument("usage: loop_growth BROKERS [CASE...]");
  const std::span<char*> chosen(argv + 2, argv + argc);
  std::cout
      << "| size: µs of CPU for | call | size | µs | at ten times the size | ratio |\n|---|---|--:|--:|--:|--:|\n";
  for (const growth_case& each : cases_for(argv[1])) {
    if (!chosen.empty() && std::ranges::count(chosen, each.name) == 0) continue;
    for (const std::string& loop : each.loops) {
      const double small = each.measure(loop, each.size);
      const double large = each.measure(loop, 10 * each.size);
      std::cout << std::fixed << std::setprecision(2) << "| " << each.title << " | `" << loop << "` | " << each.size
                << " | " << small << " | " << large << " | " << large / small << " |\n"
                << std::flush;
    }
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
