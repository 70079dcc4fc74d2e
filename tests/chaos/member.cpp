// SPDX-License-Identifier: Apache-2.0

// A group member that polls until SIGTERM. Unlike kafka-cli, it has the library's default settings, continues after
// errors, and can pause. It prints a JSON object per line:
//   {"value":"17"}      a record
//   {"got_over":"..."}  the error of a poll
//   {"at_end":100}      the end of a partition
//   {"paused":true}     with --pause-after, which counts records: each later poll, of up to a second
#include <atomic>
#include <csignal>
#include <cstdint>
#include <string>

#include <kafka/consumer.hpp>
#include <kafka/properties.hpp>

#include "tests/chaos/arguments.hpp"
#include "tests/chaos/json_line.hpp"

namespace kafka::chaos {
namespace {

std::atomic<bool> is_stopping = false;

int run(int argc, char** argv) {
  arguments words(argc, argv);
  consumer_config config{.bootstrap_servers = words.text("--brokers"), .group_id = words.text("--group")};
  if (const error wrong = set_property(config, "auto.offset.reset", words.text("--reset", "latest"))) throw wrong;
  const std::string topic = words.text("--topic");
  const auto pause_after = words.number<std::size_t>("--pause-after", SIZE_MAX);
  words.finish();
  config.on_partition_end = [](const topic_partition&, std::int64_t end) {
    print_line("{\"at_end\":" + std::to_string(end) + '}');
  };

  std::signal(SIGTERM, [](int) { is_stopping = true; });
  consumer member(config);
  member.subscribe({topic});
  for (std::size_t count = 0; !is_stopping;) {
    error failure;
    for (const record_view& record : member.poll(std::chrono::seconds(1), failure)) {
      print_line("{\"value\":" + in_quotes(record.value().view()) + '}');
      if (++count == pause_after) member.pause(member.assigned());
    }
    if (failure) print_line("{\"got_over\":" + in_quotes(failure.what()) + '}');
    if (count >= pause_after) print_line("{\"paused\":true}");
  }
  return member.close() ? 3 : 0;
}

}  // namespace
}  // namespace kafka::chaos

int main(int argc, char** argv) {
  return kafka::chaos::run(argc, argv);
}
