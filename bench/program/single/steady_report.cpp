// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/steady_report.hpp"

#include <sys/resource.h>

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>
#include <fstream>

namespace kafka::bench {
namespace {

struct steady_figures {
  explicit steady_figures(const steady_report& measured) : latencies(*measured.latencies) {
    const process_usage used = measured.end.usage - measured.start.usage;
    seconds = used.seconds;
    cpu_ms = (used.cpu_user_seconds + used.cpu_system_seconds) * 1e3;
    if (measured.records != 0) cpu_us_per_record = cpu_ms * 1e3 / static_cast<double>(measured.records);
    if (seconds <= 0) return;
    requests_per_second = static_cast<double>(measured.end.requests - measured.start.requests) / seconds;
    wakeups_per_second = static_cast<double>(measured.end.wakeups - measured.start.wakeups) / seconds;
  }

  [[nodiscard]] std::uint64_t latency_us(double share) const { return latencies.percentile(share) / 1000; }

  const fine_histogram& latencies;
  double seconds = 0;
  double cpu_ms = 0;
  double cpu_us_per_record = 0;
  double requests_per_second = 0;
  double wakeups_per_second = 0;
};

double mebibytes(std::int64_t kib) {
  return static_cast<double>(kib) / 1024;
}

}  // namespace

steady_sample steady_sample::now(std::uint64_t requests) {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  return {process_usage::now(), used.ru_nvcsw, requests};
}

resident_memory resident_memory::now() {
  resident_memory found;
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word;) {
    if (word == "VmRSS:") status >> found.kib;
    if (word == "VmHWM:") status >> found.peak_kib;
  }
  return found;
}

std::string json_line(const steady_report& measured) {
  const steady_figures derived(measured);
  return boost::json::serialize(boost::json::object{
      {"benchmark", "steady"},
      {"role", measured.role},
      {"records", measured.records},
      {"seconds", derived.seconds},
      {"first_record_ms", measured.first_record_ms},
      {"cpu_ms", derived.cpu_ms},
      {"cpu_us_per_record", derived.cpu_us_per_record},
      {"requests_per_second", derived.requests_per_second},
      {"wakeups_per_second", derived.wakeups_per_second},
      {"rss_before_kib", measured.memory_at_start.kib},
      {"rss_kib", measured.memory_at_end.kib},
      {"peak_rss_kib", measured.memory_at_end.peak_kib},
      {"latency_us", boost::json::object{{"p50", derived.latency_us(0.5)},
                                         {"p90", derived.latency_us(0.9)},
                                         {"p99", derived.latency_us(0.99)},
                                         {"max", derived.latency_us(1)}}},
  });
}

std::string table(const steady_report& measured) {
  const steady_figures derived(measured);
  const bool produces = measured.role == "producer";
  std::string text = std::string(measured.role) + '\n';
  const auto row = [&text](const char* name, const char* format, auto... values) {
    char line[160];
    std::snprintf(line, sizeof line, "  %-24s ", name);
    text += line;
    std::snprintf(line, sizeof line, format, values...);
    text.append(line) += '\n';
  };
  const auto latency_ms = [&derived](double share) { return static_cast<double>(derived.latency_us(share)) / 1e3; };
  row("records", "%llu in %.1f s", static_cast<unsigned long long>(measured.records), derived.seconds);
  row("first record, ms", "%.1f", measured.first_record_ms);
  row("CPU, ms", "%.1f", derived.cpu_ms);
  if (measured.records != 0) row("CPU per record, us", "%.2f", derived.cpu_us_per_record);
  row(produces ? "Produce requests/s" : "Fetch requests/s", "%.1f", derived.requests_per_second);
  row("wakeups/s", "%.1f", derived.wakeups_per_second);
  row("memory, MiB", "%.1f before, %.1f after, peak %.1f", mebibytes(measured.memory_at_start.kib),
      mebibytes(measured.memory_at_end.kib), mebibytes(measured.memory_at_end.peak_kib));
  if (derived.latencies.count() != 0) {
    row(produces ? "until acknowledged, ms" : "until read, ms", "p50 %.2f, p90 %.2f, p99 %.2f, max %.2f",
        latency_ms(0.5), latency_ms(0.9), latency_ms(0.99), latency_ms(1));
  }
  return text;
}

}  // namespace kafka::bench
