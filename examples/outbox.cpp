// SPDX-License-Identifier: Apache-2.0
// Sends each line of a growing file exactly once. The file position is committed as a group offset, in the same
// transaction as the lines. After an error, a new producer resumes from the committed position.
#include <chrono>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <string>
#include <thread>
#include <vector>

namespace {

const std::filesystem::path path =
    std::filesystem::temp_directory_path() /
    ("outbox-" + std::to_string(std::chrono::system_clock::now().time_since_epoch().count()));

/// Returns up to 500 complete lines, starting at this position.
std::vector<std::string> lines_from(std::int64_t position) {
  std::vector<std::string> found;
  std::ifstream file(path, std::ios::binary);
  file.seekg(position);
  for (std::string line; found.size() < 500 && std::getline(file, line) && !file.eof();) found.push_back(line);
  return found;
}

/// Sends the lines from the committed position up to `end`. A real service would run indefinitely.
void relay(const std::string& brokers, std::int64_t end) {
  kafka::producer producer({.bootstrap_servers = brokers, .transactional_id = "outbox", .log = kafka::log_to_stderr});
  producer.init_transactions();  // call this first: it resolves any transaction left by a crashed relay
  kafka::consumer reader({.bootstrap_servers = brokers, .group_id = "outbox", .log = kafka::log_to_stderr});
  const kafka::topic_partition place{"events", 0};  // any existing partition
  const std::vector<kafka::group_offset> stored = reader.committed({place});
  std::int64_t position = stored.empty() ? 0 : stored[0].offset;
  std::cout << "from byte " << position << '\n';

  auto stored_at = std::chrono::steady_clock::now();
  while (position < end) {
    const std::vector<std::string> lines = lines_from(position);
    // Brokers expire an offset after seven days without a commit, so commit daily even when idle.
    if (lines.empty() && std::chrono::steady_clock::now() < stored_at + std::chrono::hours(24)) {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      continue;
    }
    producer.begin();
    for (const std::string& line : lines) {
      producer.send({.topic = "events", .value = line}, kafka::detached);
      position += std::ssize(line) + 1;
    }
    const std::vector<kafka::group_offset> next{{.partition = place, .offset = position}};
    producer.send_offsets(next, {.group_id = "outbox"});
    producer.commit();
    stored_at = std::chrono::steady_clock::now();
  }
}

}  // namespace

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  std::ofstream(path, std::ios::binary) << "one\ntwo\n";
  relay(brokers, 8);
  {
    // Simulates a crash, which leaves the transaction open.
    kafka::producer dies({.bootstrap_servers = brokers, .transactional_id = "outbox"});
    dies.init_transactions();
    dies.begin();
    dies.send("events", nullptr, "three");
  }
  std::ofstream(path, std::ios::binary | std::ios::app) << "three\nfour\n";
  relay(brokers, 19);
  std::filesystem::remove(path);

  kafka::consumer check(
      {.bootstrap_servers = brokers, .offset_reset = kafka::offset_reset::earliest, .log = kafka::log_to_stderr});
  check.assign({{.topic = "events", .partition = 0, .from = kafka::position::oldest()}});
  while (!check.is_at_end({"events", 0})) {
    const kafka::records events = check.poll(std::chrono::milliseconds(100));
    for (const kafka::record_view& event : events) std::cout << event.value().view() << '\n';
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
