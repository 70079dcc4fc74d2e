// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <stdexcept>
#include <string>
#include <string_view>

#include <kafka/diagnosis.hpp>

#include "base/syntax/words.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/consume/share_findings.hpp"
#include "cli/system/stop_sources.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {

namespace {

struct doctor_options {
  cluster_options cluster;
  /// Empty: none.
  std::string topic;
  std::string group;
  bool json = false;
};

constexpr std::size_t step_width = std::string_view("api_versions").size();
constexpr std::size_t time_width = std::string_view("12345 ms").size();

/// Prints findings as lines: the server, the step, its duration and its result; below, how to fix a problem.
class list {
 public:
  list(std::string& out, std::string_view servers) : out_(out) {
    for (const std::string_view server : split_at(servers, ','))
      subject_width_ = std::max(subject_width_, server.size());
  }

  void add(const finding& found) {
    const std::size_t begin = out_.size();
    append_visible(out_, found.subject);
    subject_width_ = std::max(subject_width_, out_.size() - begin);
    pad(begin + subject_width_ + 2);
    out_ += to_string(found.step);
    const std::size_t time_ends = begin + subject_width_ + 2 + step_width + 2 + time_width;
    const std::string time = time_text(found.time);
    pad(time_ends - std::min(time.size(), time_width));
    out_ += time + "  ";
    const std::size_t indent = out_.size() - begin;
    if (found.verdict == verdict::failed) out_ += "FAILED: ";
    if (found.verdict == verdict::warning) out_ += "WARNING: ";
    if (found.verdict == verdict::skipped) out_ += "skipped: ";
    append_visible(out_, found.text);
    out_ += '\n';
    if (found.mend.empty()) return;
    out_.append(indent, ' ');
    append_visible(out_, found.mend);
    out_ += '\n';
  }

 private:
  void pad(std::size_t end) { out_.resize(std::max(out_.size(), end), ' '); }
  static std::string time_text(std::chrono::microseconds time) {
    if (time.count() == 0) return "";
    return std::to_string(std::lround(static_cast<double>(time.count()) / 1000)) + " ms";
  }

  std::string& out_;
  std::size_t subject_width_ = 0;
};

void run_diagnosis(const doctor_options& options, context& work) {
  std::stop_source stop = make_stop_source();
  const interrupts::guard guard(work.interrupted, [&stop] { stop.request_stop(); });
  const admin_config config = make_admin_config(options.cluster);
  list lines(work.out.text, config.bootstrap_servers);
  const auto print = [&](const finding& found) {
    if (options.json) {
      append_line(work.out.text, true,
                  {{"subject", found.subject},
                   {"step", to_string(found.step)},
                   {"verdict", to_string(found.verdict)},
                   {"text", found.text},
                   {"mend", found.mend.empty() ? bytes_view() : bytes_view(found.mend)},
                   {"microseconds", found.time.count()}});
    } else {
      lines.add(found);
    }
    work.out.flush();
  };
  bool works = kafka::diagnose(config, {options.topic, options.group, stop.get_token()}, print);
  if (works && !options.group.empty()) {
    admin_session admin(options.cluster, work.interrupted);
    for (const finding& found : examine_share_group(admin, options.group, work.interrupted)) {
      print(found);
      works = works && found.verdict != verdict::failed;
    }
  }
  if (!works && !work.interrupted) throw std::runtime_error("a client would fail with this configuration");
}

}  // namespace

void declare_doctor(command_set& program) {
  const shared_options<doctor_options> options;
  const command doctor = program.add(
      "doctor", "Diagnose connection, authentication and permission problems, and suggest fixes",
      "Examples:\n"
      "  kafka-cli doctor -b broker1:9093 --command-config client.properties\n"
      "  kafka-cli doctor -F client.properties --topic orders --group billing\n"
      "The command connects to each bootstrap server, then to each address that the brokers advertise. It "
      "checks DNS, TCP, TLS, authentication and metadata, and changes nothing in the cluster. It does not "
      "retry rejected credentials, because that could lock the account.\n"
      "If a bootstrap server is reachable but the advertised addresses are not, it suggests a value for "
      "--address-map.\n"
      "The exit code is 0 if a client would work and 1 otherwise. --timeout limits the total time of the checks.\n");
  doctor.add("-t,--topic", options->topic, "Also check that this topic can be read and written");
  doctor.add("-g,--group", options->group,
             "Also check that this group can be joined. For a share group, also look for skipped records, an "
             "unusable dead-letter topic and blocked partitions.");
  doctor.flag("--json", options->json,
              "Print one JSON object per check, with subject, step, verdict (ok, warning, failed or skipped), text, "
              "mend (the suggested fix) and microseconds");
  doctor.runs(run_diagnosis, options);
}

}  // namespace kafka::cli
