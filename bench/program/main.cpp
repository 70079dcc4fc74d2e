// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <cstdio>
#include <exception>
#include <new>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>

#include "bench/program/commands.hpp"
#include "bench/program/stopwatch.hpp"
#include "cli/system/console.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/usage_error.hpp"

namespace {

struct command {
  std::string_view name;
  const char* what;
  int (*run)(int argc, char** argv);
  /// Set for the first command of a group.
  const char* heading = nullptr;
};

constexpr std::array commands{
    command{"run", "what a cluster can carry: throughput, latency and losses", kafka::bench::run,
            "Measuring a cluster"},
    command{"report", "show, merge and compare the results of run", kafka::bench::report_results},
    command{"clean", "list or delete the topics and groups that runs have left", kafka::bench::clean},
    command{"codec", "speed of writing and reading record batches", kafka::bench::codec,
            "Benchmarks of this client library"},
    command{"produce", "producer throughput and CPU usage", kafka::bench::produce},
    command{"consume", "consumer throughput and CPU usage", kafka::bench::consume},
    command{"latency", "producer latency, one record at a time", kafka::bench::latency},
    command{"steady", "CPU usage, requests and latency at a given rate", kafka::bench::steady},
    command{"trace", "when each record gets through, with default settings", kafka::bench::trace},
    command{"growth", "overhead of many mostly idle topics or partitions", kafka::bench::growth},
};

int usage(std::FILE* out, int code) {
  std::fprintf(out, "usage: kafka-bench COMMAND [OPTIONS]   (see kafka-bench COMMAND --help for the options)\n");
  for (const command& each : commands) {
    if (each.heading) std::fprintf(out, "\n%s:\n", each.heading);
    std::fprintf(out, "  %-10.*s %s\n", static_cast<int>(each.name.size()), each.name.data(), each.what);
  }
  std::fprintf(out, "\nOptions:\n  -V, --version  print the version\n");
  return code;
}

int complain(std::string_view name, std::string_view what, int code) {
  kafka::cli::write_message(std::string(name) + ": " + kafka::cli::visible(what) + '\n');
  return code;
}

int run_command(const command& wanted, std::vector<std::string>& arguments) {
  const std::string name = "kafka-bench " + arguments.front();
  std::vector<char*> words;
  words.reserve(arguments.size() + 1);
  for (std::string& each : arguments) words.push_back(each.data());
  words.push_back(nullptr);
  try {
    return wanted.run(static_cast<int>(arguments.size()), words.data());
  } catch (const kafka::cli::usage_error& wrong) {
    return complain(name, wrong.what(), 2);
  } catch (const kafka::error& failure) {
    return complain(name, failure.what(), failure == kafka::client_errc::invalid_config ? 2 : 1);
  } catch (const std::bad_alloc&) {
    return complain(name, "out of memory", 1);
  } catch (const std::exception& failure) {
    return complain(name, failure.what(), 1);
  }
}

int main_of(std::vector<std::string> arguments) {
  if (arguments.empty()) return usage(stderr, 2);
  const std::string& wanted = arguments.front();
  if (wanted == "--help" || wanted == "-h") return usage(stdout, 0);
  if (wanted == "--version" || wanted == "-V") return std::puts("kafka-bench " KAFKA_CLI_VERSION) < 0 ? 1 : 0;
  for (const command& each : commands) {
    if (each.name == wanted) return run_command(each, arguments);
  }
  return usage(stderr, complain("kafka-bench", "unknown benchmark " + wanted, 2));
}

}  // namespace

int main(int argc, char** argv) {
  (void)kafka::bench::process_start();
  try {
    return main_of(kafka::cli::start_process(argc, argv));
  } catch (const std::exception& failure) {
    return complain("kafka-bench", failure.what(), 1);
  }
}
