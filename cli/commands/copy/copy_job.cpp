// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_job.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "cli/text/notice.hpp"

namespace kafka::cli::copying {

copy_job::copy_job(const copy_options& given, interrupts& signals)
    : options(given),
      interrupted(signals),
      source("source", given.cluster, signals),
      target("target", given.target, signals),
      progress(target, given.progress_topic),
      closing_(signals, [this] {
        source.admin->close(std::chrono::milliseconds(0));
        target.admin->close(std::chrono::milliseconds(0));
      }) {}

void copy_job::warn(const std::string& text) {
  if (warnings_.insert(text).second) print_warning("kafka-cli: copy: warning: " + text);
}

void copy_job::report(const findings& found) {
  using needs = finding::needs;
  std::string last;
  for (const auto& [remedy, text] : found) {
    if (remedy == needs::nothing || (remedy == needs::force && options.forces) ||
        (remedy == needs::append && options.appends)) {
      warn(text);
      continue;
    }
    if (!last.empty()) print_warning("kafka-cli: copy: " + last);
    last = text;
    if (remedy != needs::repair) last += remedy == needs::force ? "; --force copies anyway" : "; --append adds to them";
  }
  if (!last.empty()) throw std::runtime_error(last);
}

std::vector<topic_partition> copy_job::selected(const topic_copy& topic) const {
  std::vector<topic_partition> partitions;
  for (std::int32_t each = 0; each < std::ssize(topic.source.partitions); ++each) {
    if (options.partitions.empty() || std::ranges::count(options.partitions, each) > 0)
      partitions.push_back({topic.source.name, each});
  }
  return partitions;
}

}  // namespace kafka::cli::copying
