// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <cstdio>
#include <exception>
#include <string_view>

#include <kafka/error.hpp>

#include "bench/program/commands.hpp"
#include "bench/program/stopwatch.hpp"

namespace {

struct command {
  std::string_view name;
  const char* what;
  int (*run)(int argc, char** argv);
};

constexpr std::array commands{
    command{"run", "what a cluster can carry: throughput, latency and losses", kafka::bench::run},
    command{"report", "show, merge and compare the results of run", kafka::bench::report_results},
    command{"codec", "speed of writing and reading record batches", kafka::bench::codec},
    command{"produce", "producer throughput and CPU usage", kafka::bench::produce},
    command{"consume", "consumer throughput and CPU usage", kafka::bench::consume},
    command{"latency", "producer latency, one record at a time", kafka::bench::latency},
    command{"steady", "CPU usage, requests and latency at a given rate", kafka::bench::steady},
    command{"trace", "when each record gets through, with default settings", kafka::bench::trace},
    command{"growth", "overhead of many mostly idle topics or partitions", kafka::bench::growth},
};

int usage(std::FILE* out, int code) {
  std::fprintf(out, "usage: kafka-bench COMMAND [OPTIONS]   (see kafka-bench COMMAND --help for the options)\n\n");
  for (const command& each : commands)
    std::fprintf(out, "  %-10.*s %s\n", static_cast<int>(each.name.size()), each.name.data(), each.what);
  return code;
}

}  // namespace

int main(int argc, char** argv) {
  (void)kafka::bench::process_start();
  if (argc < 2) return usage(stderr, 2);
  const std::string_view wanted = argv[1];
  if (wanted == "--help" || wanted == "-h") return usage(stdout, 0);
  for (const command& each : commands) {
    if (each.name != wanted) continue;
    try {
      return each.run(argc - 1, argv + 1);
    } catch (const kafka::error& failure) {
      std::fprintf(stderr, "kafka-bench %s: %s\n", argv[1], failure.what());
      return failure == kafka::client_errc::invalid_config ? 2 : 1;
    } catch (const std::exception& failure) {
      std::fprintf(stderr, "kafka-bench %s: %s\n", argv[1], failure.what());
      return 1;
    }
  }
  std::fprintf(stderr, "kafka-bench: unknown benchmark %s\n", argv[1]);
  return usage(stderr, 2);
}
