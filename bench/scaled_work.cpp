// SPDX-License-Identifier: Apache-2.0
// The scaled jobs of bench/compare: scaled_work BROKERS WORK SIZE NAME. NAME is new for each run, and names its group.
// Prints a JSON object with the CPU seconds of each measured part. peers/rdkafka_scaled.c does the same.
#include <chrono>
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
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

namespace {

using namespace std::chrono_literals;

struct work {
  std::string brokers;
  int size = 0;
  std::string name;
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

}  // namespace

int main(int argc, char** argv) try {
  const std::map<std::string, void (*)(const work&)> works{
      {"fill-topics", [](const work& given) { fill(given, given.size, 1); }},
      {"fill-partitions", [](const work& given) { fill(given, 1, given.size); }},
      {"fill-one-topic", [](const work& given) { fill(given, 1, 100); }},
      {"fill-transactions", fill_transactions},
      {"fill-groups", fill_groups},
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
