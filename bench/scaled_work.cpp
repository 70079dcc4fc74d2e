// SPDX-License-Identifier: Apache-2.0
// The scaled jobs of bench/compare: scaled_work BROKERS WORK SIZE NAME. NAME is new for each run, and names its group.
// Prints a JSON object with the CPU seconds of each measured part. peers/rdkafka_scaled.c does the same, apart
// from the work with schemas.
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <exception>
#include <functional>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/async.hpp>
#include <kafka/async_serde.hpp>
#include <kafka/avro_serde.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

namespace {

using namespace std::chrono_literals;

struct work {
  std::string brokers;
  int size = 0;
  std::string name;
};

struct order {
  std::string item;
  std::int64_t count = 0;
};
BOOST_DESCRIBE_STRUCT(order, (), (item, count))

/// A registry in this process, so its CPU time is measured too. The schema of `orders` always gets the same id.
struct own_registry {
  own_registry() { (void)orders.serialize({}); }

  kafka::fake_cluster cluster{{.registry = true}};
  kafka::registry::client schemas{{.url = cluster.registry_url()}};
  kafka::registry::avro_serde<order> orders{schemas, {.auto_register = true, .topic = "t0"}};
};

void measure(const char* part, const std::function<void()>& run) {
  const std::clock_t before = std::clock();
  run();
  std::printf("{\"%s\":%.6f}\n", part, static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC);
}

template <class Results>
void require_all(const Results& results) {
  for (const auto& each : results) {
    if (each.failure) throw kafka::error(each.failure);
  }
}

std::string topic_of(int number) {
  return "t" + std::to_string(number);
}

void read(kafka::consumer& reader, int count) {
  while (count > 0) {
    const kafka::records found = reader.poll(60s);
    if (found.empty()) throw std::runtime_error("records are missing");
    for ([[maybe_unused]] const kafka::record_view& record : found) --count;
  }
}

// --- preparations

/// Creates the topics with one record in each partition.
void fill(const work& given, int topics, int partitions) {
  std::vector<kafka::new_topic> wanted;
  wanted.reserve(static_cast<std::size_t>(topics));
  for (int number = 0; number < topics; ++number) wanted.push_back({topic_of(number), partitions});
  require_all(kafka::admin({.bootstrap_servers = given.brokers}).create_topics(wanted));
  kafka::producer writer({.bootstrap_servers = given.brokers});
  for (const kafka::new_topic& topic : wanted) {
    for (int partition = 0; partition < partitions; ++partition)
      writer.enqueue({.topic = topic.name, .value = "v", .partition = partition}, kafka::detached);
  }
  if (const kafka::error failure = writer.flush()) throw kafka::error(failure);
}

/// Every second transaction is aborted.
void fill_transactions(const work& given) {
  fill(given, 1, 1);
  kafka::producer writer({.bootstrap_servers = given.brokers, .transactional_id = given.name});
  writer.init_transactions();
  for (int number = 0; number < given.size; ++number) {
    writer.begin();
    writer.send({.topic = "t0", .value = "v"});
    number % 2 == 0 ? writer.abort() : writer.commit();
  }
}

void fill_groups(const work& given) {
  constexpr int partitions = 12;
  fill(given, 1, partitions);
  std::vector<kafka::group_offset> offsets;
  offsets.reserve(partitions);
  for (int partition = 0; partition < partitions; ++partition) offsets.push_back({{"t0", partition}, 1});
  kafka::admin client({.bootstrap_servers = given.brokers});
  for (int number = 0; number < given.size; ++number)
    require_all(client.alter_group_offsets(given.name + std::to_string(number), offsets));
}

void fill_orders(const work& given) {
  require_all(kafka::admin({.bootstrap_servers = given.brokers}).create_topics({{"t0", 12}}));
  const own_registry registry;
  kafka::producer writer({.bootstrap_servers = given.brokers});
  for (int number = 0; number < given.size; ++number) {
    const std::string key = std::to_string(number);
    writer.send({.topic = "t0", .key = key, .value = registry.orders.serialize({"item " + key, 1})}, kafka::detached);
  }
  if (const kafka::error failure = writer.flush()) throw kafka::error(failure);
}

// --- measurements

void commit_topics(const work& given) {
  kafka::consumer reader({.bootstrap_servers = given.brokers, .group_id = given.name, .auto_commit = false});
  std::vector<kafka::assignment> partitions;
  partitions.reserve(static_cast<std::size_t>(given.size));
  for (int number = 0; number < given.size; ++number)
    partitions.push_back({topic_of(number), 0, kafka::position::oldest()});
  reader.assign(partitions);
  read(reader, given.size);
  measure("commit", [&] { reader.commit(); });
}

void alter_configs(const work& given) {
  std::vector<kafka::config_alteration> changes;
  changes.reserve(static_cast<std::size_t>(given.size));
  for (int number = 0; number < given.size; ++number)
    changes.push_back({{.name = topic_of(number)}, {{"retention.ms", "86400000"}}});
  kafka::admin client({.bootstrap_servers = given.brokers});
  measure("alter", [&] { require_all(client.alter_configs(changes)); });
}

/// A new group with default settings reads the first topic.
void read_as_new_group(const work& given, int records) {
  std::optional<kafka::consumer> reader;
  measure("read", [&] {
    reader.emplace(kafka::consumer_config{.bootstrap_servers = given.brokers, .group_id = given.name});
    reader->subscribe({"t0"});
    read(*reader, records);
  });
  measure("destroy", [&] { reader.reset(); });
}

void destroy_producer(const work& given) {
  const std::string value(100, 'v');
  int delivered = 0;
  std::optional<kafka::producer> writer(kafka::producer_config{.bootstrap_servers = given.brokers, .linger = 20s});
  for (int number = 0; number < given.size; ++number) {
    writer->send({.topic = "t0", .key = std::to_string(number), .value = value},
                 [&](const kafka::delivery_result& result) { delivered += result ? 1 : 0; });
  }
  measure("destroy", [&] { writer.reset(); });
  if (delivered != given.size) throw std::runtime_error("records were lost");
}

void decode_in_loops(const work& given) {
  const own_registry registry;
  std::atomic<std::int64_t> left = 0;
  const auto config_for = [&](const std::string& loop) {
    left = given.size;
    return kafka::consumer_config{.bootstrap_servers = given.brokers, .group_id = given.name + loop};
  };
  for (const std::string loop : {"run", "run_parallel"}) {
    kafka::consumer reader(config_for(loop));
    reader.subscribe({"t0"});
    const auto count = [&](const kafka::record_view& record) {
      if ((left -= registry.orders.deserialize(record).count) == 0) reader.stop();
    };
    measure(loop.c_str(), [&] { loop == "run" ? reader.run(count) : reader.run_parallel(2, count); });
  }
  boost::asio::io_context context;
  kafka::registry::async_client schemas(context.get_executor(), {.url = registry.cluster.registry_url()});
  const kafka::registry::async_avro_serde<order> orders(schemas);
  kafka::async::consumer reader(context, config_for("async_run"));
  reader.subscribe({"t0"});
  const auto count = [&](const kafka::record_view& record) -> boost::asio::awaitable<void> {
    const order one = co_await orders.async_deserialize(record);
    if ((left -= one.count) == 0) reader.stop();
  };
  reader.async_run(100, count, [&](boost::system::error_code) { context.stop(); });
  measure("async_run", [&] { context.run(); });
  if (left != 0) throw std::runtime_error("records are missing");
}

void use_many_schemas(const work& given) {
  own_registry registry;
  std::vector<std::string> values(static_cast<std::size_t>(given.size));
  measure("register", [&] {
    for (int number = 0; std::string & value : values) {
      const std::string name = topic_of(++number);
      const std::string text = R"({"type":"record","name":")" + name +
                               R"(","fields":[{"name":"item","type":"string"},{"name":"count","type":"int"}]})";
      kafka::registry::append_frame(value, {registry.schemas.register_schema(name, {.text = text})->id});
      value += "\2a\2";
    }
  });
  kafka::registry::client unprepared({.url = registry.cluster.registry_url()});
  const kafka::registry::avro_serde<order> orders(unprepared);
  measure("read", [&] {
    for (const std::string& value : values) {
      if (orders.deserialize(value, std::nullopt).count != 1) throw std::runtime_error("a record has changed");
    }
  });
}

}  // namespace

int main(int argc, char** argv) try {
  const std::map<std::string, void (*)(const work&)> works{
      {"fill-topics", [](const work& given) { fill(given, given.size, 1); }},
      {"fill-partitions", [](const work& given) { fill(given, 1, given.size); }},
      {"fill-one-topic", [](const work& given) { fill(given, 1, 100); }},
      {"fill-transactions", fill_transactions},
      {"fill-groups", fill_groups},
      {"fill-orders", fill_orders},
      {"serdes", decode_in_loops},
      {"registry", use_many_schemas},
      {"commit-topics", commit_topics},
      {"alter-configs", alter_configs},
      {"first-start", [](const work& given) { read_as_new_group(given, given.size); }},
      {"read-committed", [](const work& given) { read_as_new_group(given, 1 + (given.size / 2)); }},
      {"destroy-producer", destroy_producer}};
  if (argc != 5 || !works.contains(argv[2])) throw std::invalid_argument("expected BROKERS WORK SIZE NAME");
  works.at(argv[2])({argv[1], std::stoi(argv[3]), argv[4]});
  return 0;
} catch (const std::exception& failure) {
  std::fprintf(stderr, "scaled_work: %s\n", failure.what());
  return 1;
}
