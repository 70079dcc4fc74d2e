// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/steady_report.hpp"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cstdio>

#include "bench/program/units.hpp"

namespace kafka::bench {
namespace {

struct steady_figures {
  explicit steady_figures(const steady_report& measured) : latencies(*measured.latencies) {
    const process_usage used = measured.end.usage - measured.start.usage;
    seconds = used.seconds;
    cpu_ms = (used.cpu_user_seconds + used.cpu_system_seconds) * 1e3;
    if (measured.records_while_measuring != 0)
      cpu_us_per_record = cpu_ms * 1e3 / static_cast<double>(measured.records_while_measuring);
    if (seconds <= 0) return;
    requests_per_second = static_cast<double>(measured.end.requests - measured.start.requests) / seconds;
    commits_per_second = static_cast<double>(measured.end.commits - measured.start.commits) / seconds;
    wakeups_per_second = static_cast<double>(measured.end.wakeups - measured.start.wakeups) / seconds;
  }

  [[nodiscard]] std::uint64_t latency_us(double share) const { return latencies.percentile(share) / 1000; }

  const fine_histogram& latencies;
  double seconds = 0;
  double cpu_ms = 0;
  double cpu_us_per_record = 0;
  double requests_per_second = 0;
  double commits_per_second = 0;
  double wakeups_per_second = 0;
};

double mebibytes(std::int64_t kib) {
  return static_cast<double>(kib) / 1024;
}

}  // namespace

std::string json_line(const steady_report& measured) {
  const steady_figures derived(measured);
  boost::json::object line{
      {"benchmark", "steady"},
      {"role", measured.role},
      {"records", measured.records},
      {"missing", measured.missing},
      {"records_while_measuring", measured.records_while_measuring},
      {"skipped", measured.skipped},
      {"oldest_skipped_ms", measured.oldest_skipped_ms},
      {"seconds", derived.seconds},
      {"first_record_ms", measured.first_record_ms},
      {"cpu_ms", derived.cpu_ms},
      {"cpu_us_per_record", derived.cpu_us_per_record},
      {"requests_per_second", derived.requests_per_second},
      {"commits_per_second", derived.commits_per_second},
      {"wakeups_per_second", derived.wakeups_per_second},
      {"rss_before_kib", measured.memory_at_start.kib},
      {"rss_kib", measured.memory_at_end.kib},
      {"peak_rss_kib", measured.memory_at_end.peak_kib},
      {"latency_us", boost::json::object{{"p50", derived.latency_us(0.5)},
                                         {"p90", derived.latency_us(0.9)},
                                         {"p99", derived.latency_us(0.99)},
                                         {"max", derived.latency_us(1)}}},
  };
  if (measured.first_wait_ms) line["first_wait_ms"] = *measured.first_wait_ms;
  if (!measured.error.empty()) line["error"] = measured.error;
  if (measured.interrupted) line["interrupted"] = true;
  return boost::json::serialize(line);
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
  row("records", "%llu in %.1f s%s", static_cast<unsigned long long>(measured.records), derived.seconds,
      measured.interrupted ? " (interrupted)" : "");
  if (measured.missing != 0) row("records missing", "%llu", static_cast<unsigned long long>(measured.missing));
  if (measured.skipped != 0) row("earlier records skipped", "%llu", static_cast<unsigned long long>(measured.skipped));
  row("first record, ms", "%.1f", measured.first_record_ms);
  if (measured.first_wait_ms) row("first job's wait, ms", "%.1f", *measured.first_wait_ms);
  row("CPU, ms", "%.1f", derived.cpu_ms);
  if (measured.records_while_measuring != 0) row("CPU per record, us", "%.2f", derived.cpu_us_per_record);
  row(produces ? "Produce requests/s" : "Fetch requests/s", "%.1f", derived.requests_per_second);
  if (!produces) row("commits/s", "%.1f", derived.commits_per_second);
  row("wakeups/s", "%.1f", derived.wakeups_per_second);
  row("memory, MiB", "%.1f before, %.1f after, peak %.1f", mebibytes(measured.memory_at_start.kib),
      mebibytes(measured.memory_at_end.kib), mebibytes(measured.memory_at_end.peak_kib));
  if (derived.latencies.count() != 0) {
    row(produces ? "until acknowledged, ms" : "until read, ms", "p50 %.2f, p90 %.2f, p99 %.2f, max %.2f",
        latency_ms(0.5), latency_ms(0.9), latency_ms(0.99), latency_ms(1));
  }
  return text;
}

int finish(const steady_report& measured, bool json) {
  print_now(json ? json_line(measured) + '\n' : table(measured));
  if (measured.missing == 0 && measured.error.empty()) return 0;
  std::string text(measured.role);
  if (measured.missing != 0) {
    text += ": " + std::to_string(measured.missing) + " of " + std::to_string(measured.missing + measured.records) +
            " records were not " + (measured.role == "producer" ? "acknowledged" : "read") +
            ", so the latencies lack them";
  } else if (!measured.error.empty() && measured.role == "consumer") {
    text += ": the latencies may lack records";
  }
  print_failure("steady", measured.error.empty() ? text : text + ": " + measured.error);
  return 1;
}

void steady_progress::draw(std::uint64_t records) {
  const auto now = std::chrono::steady_clock::now();
  if (!started_) return line_.draw("warming up", now);
  const double seconds = std::chrono::duration<double>(now - *started_).count();
  line_.draw(std::to_string(static_cast<std::uint64_t>(seconds)) + " of " + number_text(seconds_) + " s, " +
                 std::to_string(records) + " records " + std::string(outcome_),
             now);
}

}  // namespace kafka::bench
