// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/report.hpp"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <cerrno>
#include <cmath>
#include <cstdio>
#include <system_error>

#include "bench/program/system/process.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/escapes.hpp"

namespace kafka::bench {
namespace {

// Rounds to the precision of the clocks. More digits would be noise.
double rounded(double value, double steps) {
  return std::round(value * steps) / steps;
}

double microseconds(std::uint64_t nanoseconds) {
  return rounded(static_cast<double>(nanoseconds) / 1e3, 10);
}

double ratio(double value, double by) {
  return by > 0 ? value / by : 0;
}

struct figures {
  explicit figures(const report& measured)
      : records_per_second(ratio(static_cast<double>(measured.records), measured.used.seconds)),
        megabytes_per_second(ratio(static_cast<double>(measured.bytes) / 1e6, measured.used.seconds)),
        cpu_per_million(ratio(measured.used.cpu_user_seconds + measured.used.cpu_system_seconds,
                              static_cast<double>(measured.records) / 1e6)) {}
  double records_per_second;
  double megabytes_per_second;
  double cpu_per_million;
};

}  // namespace

std::string json_line(const report& measured) {
  const figures derived(measured);
  boost::json::object line{
      {"benchmark", measured.benchmark},
      {"records", measured.records},
      {"failed", measured.failed},
      {"bytes", measured.bytes},
      {"seconds", rounded(measured.used.seconds, 1e6)},
      {"records_per_second", static_cast<std::uint64_t>(derived.records_per_second)},
      {"megabytes_per_second", rounded(derived.megabytes_per_second, 1e3)},
      {"cpu_user_seconds", rounded(measured.used.cpu_user_seconds, 1e6)},
      {"cpu_system_seconds", rounded(measured.used.cpu_system_seconds, 1e6)},
      {"cpu_seconds_per_million_records", rounded(derived.cpu_per_million, 1e5)},
      {"peak_rss_kib", resident_memory::now().peak_kib},
  };
  if (measured.latencies) {
    line["latency_us"] = boost::json::object{{"p50", microseconds(measured.latencies->percentile(0.5))},
                                             {"p95", microseconds(measured.latencies->percentile(0.95))},
                                             {"p99", microseconds(measured.latencies->percentile(0.99))},
                                             {"p999", microseconds(measured.latencies->percentile(0.999))},
                                             {"max", microseconds(measured.latencies->max())}};
  }
  if (measured.first_record_ms) line["first_record_ms"] = rounded(*measured.first_record_ms, 1e3);
  if (measured.checksum) line["checksum"] = *measured.checksum;
  if (measured.busiest_thread_seconds) line["busiest_thread_seconds"] = rounded(*measured.busiest_thread_seconds, 1e6);
  if (measured.longest_send_seconds) line["longest_send_us"] = rounded(*measured.longest_send_seconds * 1e6, 10);
  if (measured.commits) {
    line["commit_requests"] = measured.commits->requests;
    line["failed_commits"] = measured.commits->failed;
  }
  if (!measured.error.empty()) line["error"] = measured.error;
  if (measured.interrupted) line["interrupted"] = true;
  return boost::json::serialize(line);
}

std::string table(const report& measured) {
  const figures derived(measured);
  std::string text;
  const auto row = [&text](const char* name, const char* format, auto... values) {
    char line[160];
    int length = std::snprintf(line, sizeof line, "%-24s ", name);
    text.append(line, static_cast<std::size_t>(length));
    length = std::snprintf(line, sizeof line, format, values...);
    text.append(line, static_cast<std::size_t>(length)) += '\n';
  };
  row(("records " + std::string(measured.outcome)).c_str(), "%llu", static_cast<unsigned long long>(measured.records));
  if (measured.failed != 0) row("records failed", "%llu", static_cast<unsigned long long>(measured.failed));
  row("seconds", "%.3f%s", measured.used.seconds, measured.interrupted ? " (interrupted)" : "");
  if (measured.first_record_ms) row("first record, ms", "%.3f", *measured.first_record_ms);
  row("records/s", "%.0f", derived.records_per_second);
  row("MB/s", "%.1f", derived.megabytes_per_second);
  row("CPU seconds", "%.3f user, %.3f system", measured.used.cpu_user_seconds, measured.used.cpu_system_seconds);
  row("CPU s/million records", "%.4f", derived.cpu_per_million);
  if (measured.busiest_thread_seconds) row("busiest thread, CPU s", "%.3f", *measured.busiest_thread_seconds);
  if (measured.longest_send_seconds) row("longest send, CPU us", "%.0f", *measured.longest_send_seconds * 1e6);
  if (measured.commits) {
    row("commits", "%llu requests, %llu failed", static_cast<unsigned long long>(measured.commits->requests),
        static_cast<unsigned long long>(measured.commits->failed));
  }
  row("peak memory, MiB", "%.1f", static_cast<double>(resident_memory::now().peak_kib) / 1024);
  if (measured.latencies) {
    const histogram& latencies = *measured.latencies;
    row("latency, us", "p50 %.0f, p95 %.0f, p99 %.0f, p99.9 %.0f, max %.0f", microseconds(latencies.percentile(0.5)),
        microseconds(latencies.percentile(0.95)), microseconds(latencies.percentile(0.99)),
        microseconds(latencies.percentile(0.999)), microseconds(latencies.max()));
  }
  return text;
}

bool try_print_now(const std::string& text) {
  return std::fputs(text.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
}

void print_now(const std::string& text) {
  if (!try_print_now(text)) throw std::system_error(errno, std::generic_category(), "standard output");
}

void print_failure(std::string_view benchmark, std::string_view text) {
  cli::write_message("kafka-bench " + std::string(benchmark) + ": " + cli::visible(text) + '\n');
}

int finish(const report& measured, bool json) {
  if (!try_print_now(json ? json_line(measured) + '\n' : table(measured))) {
    std::perror("kafka-bench: standard output");
    return 1;
  }
  if (measured.error.empty() && measured.failed == 0) return 0;
  std::string text;
  if (measured.failed != 0)
    text = std::to_string(measured.failed) + " of " + std::to_string(measured.failed + measured.records) +
           " records failed: ";
  print_failure(measured.benchmark, text + measured.error);
  return 1;
}

progress_line::progress_line(std::uint64_t records_total)
    : shown_(cli::is_terminal(cli::error_descriptor)),
      total_(records_total),
      started_(std::chrono::steady_clock::now()),
      next_(started_) {}

progress_line::~progress_line() {
  if (drawn_) std::fputc('\n', stderr);
}

void progress_line::update(std::uint64_t records, std::chrono::steady_clock::time_point now) {
  if (!shown_ || (now < next_ && records != total_)) return;
  const double seconds = std::chrono::duration<double>(now - started_).count();
  draw(std::to_string(records) + (total_ == 0 ? "" : " of " + std::to_string(total_)) + " records, " +
           std::to_string(std::llround(ratio(static_cast<double>(records), seconds))) + " records/s",
       now);
}

void progress_line::draw(const std::string& text, std::chrono::steady_clock::time_point now) {
  next_ = now + std::chrono::milliseconds(200);
  cli::write_message('\r' + text + "\x1b[K");
  drawn_ = true;
}

}  // namespace kafka::bench
