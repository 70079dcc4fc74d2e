// SPDX-License-Identifier: Apache-2.0
// Measures the client's CPU time for each call that a program can start without waiting, with 2,000 and with 20,000 of
// them started together. Exits with 1 if a call then costs over three times as much. The arguments select the rows that
// contain all of them.
#include <pthread.h>

#include <algorithm>
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <cstdio>
#include <ctime>
#include <functional>
#include <kafka/async.hpp>
#include <kafka/async_registry.hpp>
#include <kafka/fake_cluster.hpp>
#include <memory>
#include <numeric>
#include <optional>
#include <random>
#include <stdexcept>
#include <string>
#include <vector>

#include <librdkafka/rdkafka.h>

namespace {

namespace asio = boost::asio;
using namespace kafka;
using namespace std::chrono_literals;

constexpr std::size_t few = 2'000;
constexpr std::size_t many = 10 * few;
constexpr double ratio_max = 3;

/// What the broker does once the client is connected. Calls that it does not answer time out, or are cancelled.
enum class broker { answers, is_stopped, is_silent, is_silent_and_calls_are_cancelled };

double seconds_of(clockid_t clock) {
  timespec time{};
  clock_gettime(clock, &time);
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

struct result {
  double microseconds = 0;
  std::size_t failed = 0;
};

/// One measurement, with a cluster of its own.
class trial {
 public:
  trial(broker state, std::size_t count) : state_(state), count_(count), signals_(count) {
    cluster.create_topic("t");
    cluster.control(api_key::api_versions, [this](fake_request& request) {
      clockid_t own{};
      pthread_getcpuclockid(pthread_self(), &own);
      cluster_clock_ = own;
      return request.pass();
    });
  }

  /// The timeouts differ, so that the calls do not all end in one step.
  [[nodiscard]] std::chrono::milliseconds timeout(std::size_t call = 0) const {
    const bool times_out = state_ == broker::is_stopped || state_ == broker::is_silent;
    return times_out ? 1s + std::chrono::milliseconds(call / 40) : 5min;
  }
  template <class Config>
  [[nodiscard]] Config with_cluster(Config config) const {
    config.bootstrap_servers = cluster.bootstrap_servers();
    config.log = [](log_level, std::string_view) {};
    config.connection.on_request = [](const request_observation&) {};
    return config;
  }

  /// The completion token of a call.
  [[nodiscard]] auto token(std::size_t call = 0) {
    ++open_;
    const bool is_cancelled = state_ == broker::is_silent_and_calls_are_cancelled;
    return asio::bind_cancellation_slot(is_cancelled ? signals_[call].slot() : asio::cancellation_slot(),
                                        [this](boost::system::error_code failure, const auto&...) {
                                          --open_;
                                          if (failure) ++failed_;
                                        });
  }
  /// Waits for the calls that prepare a client.
  void prepare() {
    while (open_ > 0) context.run_one();
    if (failed_ > 0) throw std::runtime_error("the client could not be prepared");
  }

  /// Starts all calls. `await` returns when they have ended, with the number of failures.
  result measure(const std::function<void(std::size_t)>& start, const std::function<std::size_t()>& await) {
    if (state_ == broker::is_stopped) {
      cluster.stop_node(1);
    } else if (state_ != broker::answers) {
      using enum api_key;
      for (const api_key key : {metadata, produce, list_offsets, offset_commit, offset_fetch, find_coordinator,
                                describe_configs, share_fetch, share_acknowledge, get_telemetry_subscriptions})
        cluster.control(key, [](fake_request& request) { return request.swallow(); });
    }
    const double before = client_seconds();
    for (std::size_t call = 0; call < count_; ++call) start(call);
    const std::size_t failed = await();
    return {(client_seconds() - before) * 1e6 / static_cast<double>(count_), failed};
  }
  /// The same for calls that take token().
  result measure(const std::function<void(std::size_t)>& start) {
    return measure(start, [this] {
      if (state_ == broker::is_silent_and_calls_are_cancelled) cancel_all();
      while (open_ > 0) context.run_one();
      context.poll();
      return failed_;
    });
  }

  fake_cluster cluster{{.auto_create_topics = false, .recorded_requests_max = 1}};
  asio::io_context context;

 private:
  void cancel_all() {
    context.poll();
    std::vector<std::size_t> order(count_);
    std::iota(order.begin(), order.end(), 0);
    std::shuffle(order.begin(), order.end(), std::minstd_rand());
    for (const std::size_t call : order) {
      signals_[call].emit(asio::cancellation_type::terminal);
      context.poll();
    }
  }
  [[nodiscard]] double client_seconds() const {
    const clockid_t of_cluster = cluster_clock_;
    return seconds_of(CLOCK_PROCESS_CPUTIME_ID) - (of_cluster == unused ? 0 : seconds_of(of_cluster));
  }

  static constexpr clockid_t unused = CLOCK_REALTIME;
  const broker state_;
  const std::size_t count_;
  std::vector<asio::cancellation_signal> signals_;
  std::atomic<clockid_t> cluster_clock_ = unused;
  std::size_t open_ = 0;
  std::size_t failed_ = 0;
};

struct row {
  std::string name;
  std::function<result(trial&)> run;
  std::vector<broker> states = {broker::answers, broker::is_stopped, broker::is_silent,
                                broker::is_silent_and_calls_are_cancelled};
};

template <class Client>
using starter = void (*)(trial& on, Client& client, std::size_t call);

const std::vector<topic_partition>& partition() {
  static const std::vector<topic_partition> only{{"t", 0}};
  return only;
}

row of_producer(const std::string& name, starter<async::producer> start, std::size_t buffer_memory = 32U << 20U) {
  return {"producer " + name, [=](trial& on) {
            on.cluster.subscribe_to_telemetry();
            producer_config config{.buffer_memory = buffer_memory, .max_block = on.timeout()};
            config.delivery_timeout = on.timeout();
            async::producer client(on.context, on.with_cluster(config));
            client.async_send({.topic = "t"}, on.token());
            on.prepare();
            return on.measure([&](std::size_t call) { start(on, client, call); });
          }};
}

row of_consumer(const std::string& name, starter<async::consumer> start) {
  return {"consumer " + name, [=](trial& on) {
            async::consumer client(on.context, on.with_cluster(consumer_config{.group_id = "g"}));
            client.async_committed(partition(), on.token());
            on.prepare();
            client.async_end_offsets(partition(), on.token());
            on.prepare();
            return on.measure([&](std::size_t call) { start(on, client, call); });
          }};
}

row of_admin(const std::string& name, starter<async::admin> start) {
  return {"admin " + name, [=](trial& on) {
            async::admin client(on.context, on.with_cluster(admin_config{.api_timeout = on.timeout()}));
            client.async_describe_topics({"t"}, on.token());
            on.prepare();
            return on.measure([&](std::size_t call) { start(on, client, call); });
          }};
}

result flush_share_consumer(trial& on) {
  async::share_consumer client(on.context, on.with_cluster(consumer_config{.group_id = "g"}));
  client.subscribe({"t"});
  std::optional<acquired_records> jobs;
  client.async_poll([&](boost::system::error_code, acquired_records polled) { jobs = std::move(polled); });
  for (; !jobs; on.context.run_for(50ms)) on.cluster.append("t", 0, {{.value = "job"}});
  return on.measure([&](std::size_t call) {
    if (call == 0) jobs->accept_all();
    client.async_flush(on.timeout(call), on.token(call));
  });
}

result ask_silent_registry(trial& on) {
  const asio::ip::tcp::acceptor silent(on.context, {asio::ip::address_v4::loopback(), 0});
  registry::async_client client(
      on.context.get_executor(),
      {.url = "http://127.0.0.1:" + std::to_string(silent.local_endpoint().port()), .api_timeout = on.timeout()});
  return on.measure(
      [&](std::size_t call) { client.async_by_id({static_cast<std::int32_t>(call + 1)}, on.token(call)); });
}

/// A call of librdkafka's API whose result comes as an event. It cannot be cancelled.
row of_rdkafka(const std::string& name, void (*start)(rd_kafka_t*, const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*),
               std::vector<broker> states = {broker::answers, broker::is_stopped, broker::is_silent}) {
  const auto run = [=](trial& on) {
    rd_kafka_conf_t* const conf = rd_kafka_conf_new();
    rd_kafka_conf_set(conf, "bootstrap.servers", on.cluster.bootstrap_servers().c_str(), nullptr, 0);
    rd_kafka_conf_set(conf, "group.id", "g", nullptr, 0);
    rd_kafka_conf_set(conf, "log_level", "0", nullptr, 0);
    const std::shared_ptr<rd_kafka_t> client(rd_kafka_new(RD_KAFKA_CONSUMER, conf, nullptr, 0), rd_kafka_destroy);
    const std::shared_ptr<rd_kafka_queue_t> queue(rd_kafka_queue_new(client.get()), rd_kafka_queue_destroy);
    const std::shared_ptr<rd_kafka_AdminOptions_t> options(
        rd_kafka_AdminOptions_new(client.get(), RD_KAFKA_ADMIN_OP_ANY), rd_kafka_AdminOptions_destroy);
    rd_kafka_AdminOptions_set_request_timeout(options.get(), static_cast<int>(on.timeout().count()), nullptr, 0);
    std::size_t open = 0;
    const auto begin = [&](std::size_t) {
      ++open;
      start(client.get(), options.get(), queue.get());
    };
    const auto await = [&] {
      std::size_t failed = 0;
      for (; open > 0; --open) {
        rd_kafka_event_t* const event = rd_kafka_queue_poll(queue.get(), -1);
        if (rd_kafka_event_error(event) != RD_KAFKA_RESP_ERR_NO_ERROR) ++failed;
        rd_kafka_event_destroy(event);
      }
      return failed;
    };
    begin(0);
    if (await() > 0) throw std::runtime_error("the client could not be prepared");
    return on.measure(begin, await);
  };
  return {"librdkafka " + name, run, std::move(states)};
}

auto offset_list(std::int64_t offset) {
  std::shared_ptr<rd_kafka_topic_partition_list_t> list(rd_kafka_topic_partition_list_new(1),
                                                        rd_kafka_topic_partition_list_destroy);
  rd_kafka_topic_partition_list_add(list.get(), "t", 0)->offset = offset;
  return list;
}

void send_and_flush(trial& on, async::producer& client, std::size_t call) {
  static const std::string value(100, 'v');
  client.async_send({.topic = "t", .value = value}, [](boost::system::error_code, const delivery&) {});
  client.async_flush(on.timeout(call), on.token(call));
}

void commit(trial& on, async::consumer& client, std::size_t call) {
  client.async_commit(std::vector<group_offset>{{{"t", 0}, static_cast<std::int64_t>(call)}}, on.timeout(call),
                      on.token(call));
}

/// Admin calls all run in the same way, so there is one for each way to find the broker.
std::vector<row> all_rows() {
  constexpr std::size_t small_buffer = 64U << 10U;
  return {
      of_producer("send",
                  [](trial& on, auto& client, auto call) { client.async_send({.topic = "t"}, on.token(call)); }),
      of_producer("send, flush", send_and_flush),
      of_producer("send, flush, full buffer", send_and_flush, small_buffer),
      of_producer(
          "try_send, room",
          [](trial& on, auto& client, auto call) {
            static const std::string value(1000, 'v');
            while (client.try_send({.topic = "t", .value = value})) continue;
            client.async_room(on.token(call));
          },
          small_buffer),
      of_producer("wait_ready", [](trial& on, auto& client,
                                   auto call) { client.async_wait_ready({"t"}, on.timeout(call), on.token(call)); }),
      of_producer("instance_id", [](trial& on, auto& client,
                                    auto call) { client.async_instance_id(on.timeout(call), on.token(call)); }),
      of_consumer("commit", commit),
      of_consumer("committed",
                  [](trial& on, auto& client, auto call) {
                    client.async_committed(partition(), on.timeout(call), on.token(call));
                  }),
      of_consumer("commit, committed",
                  [](trial& on, auto& client, auto call) {
                    client.async_commit(std::vector<group_offset>{{{"t", 0}, 1}}, on.timeout(call),
                                        [](boost::system::error_code) {});
                    client.async_committed(partition(), on.timeout(call), on.token(call));
                  }),
      of_consumer("partitions_of",
                  [](trial& on, auto& client, auto call) {
                    client.async_partitions_of("t", on.timeout(call), on.token(call));
                  }),
      of_consumer("end_offsets",
                  [](trial& on, auto& client, auto call) {
                    client.async_end_offsets(partition(), on.timeout(call), on.token(call));
                  }),
      {"share consumer flush", flush_share_consumer},
      of_admin("describe_topics",
               [](trial& on, auto& client, auto call) { client.async_describe_topics({"t"}, on.token(call)); }),
      of_admin("describe missing topics",
               [](trial& on, auto& client, auto call) {
                 client.async_describe_topics({std::to_string(call)}, on.token(call));
               }),
      of_admin("list_offsets",
               [](trial& on, auto& client, auto call) {
                 client.async_list_offsets({{"t", 0, position::oldest()}}, on.token(call));
               }),
      of_admin("describe_groups",
               [](trial& on, auto& client, auto call) {
                 client.async_describe_groups({std::to_string(call)}, on.token(call));
               }),
      {"registry by_id", ask_silent_registry, {broker::is_silent, broker::is_silent_and_calls_are_cancelled}},
      of_rdkafka("DescribeCluster", rd_kafka_DescribeCluster),
      of_rdkafka("ListOffsets",
                 [](rd_kafka_t* client, const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
                   rd_kafka_ListOffsets(client, offset_list(RD_KAFKA_OFFSET_SPEC_LATEST).get(), options, queue);
                 }),
      of_rdkafka("commit_queue",
                 [](rd_kafka_t* client, const rd_kafka_AdminOptions_t*, rd_kafka_queue_t* queue) {
                   rd_kafka_commit_queue(client, offset_list(1).get(), queue, nullptr, nullptr);
                 },
                 {broker::answers}),  // it takes no timeout
  };
}

result run(const row& one, broker state, std::size_t count) {
  trial on(state, count);
  return one.run(on);
}

}  // namespace

int main(int argc, char** argv) try {
  const std::vector<std::string> wanted(argv + 1, argv + argc);
  constexpr const char* names[] = {"answered", "stopped", "silent", "cancelled"};
  std::printf("%-48s %8zu %8zu %6s  %s\n", "CPU us for each call", few, many, "ratio", "failed calls");
  bool is_level = true;
  for (const row& one : all_rows()) {
    for (const broker state : one.states) {
      const std::string name = one.name + ": " + names[static_cast<int>(state)];
      if (!std::ranges::all_of(wanted, [&](const std::string& word) { return name.find(word) != std::string::npos; }))
        continue;
      const result small = run(one, state, few);
      const result large = run(one, state, many);
      const double ratio = large.microseconds / small.microseconds;
      is_level = is_level && ratio <= ratio_max;
      std::printf("%-48s %8.1f %8.1f %6.1f  %zu, %zu\n", name.c_str(), small.microseconds, large.microseconds, ratio,
                  small.failed, large.failed);
      std::fflush(stdout);
    }
  }
  return is_level ? 0 : 1;
} catch (const std::exception& failure) {
  std::fprintf(stderr, "open_calls: %s\n", failure.what());
  return 2;
}
