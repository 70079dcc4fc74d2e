// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_summary.hpp"

#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli::copying {
namespace {

void print_rows(const copy_job& job, output& out) {
  const bool is_plan = job.options.dry_run;
  const auto counted = [is_plan](std::int64_t count) { return is_plan ? std::nullopt : std::optional(count); };
  if (!job.options.json)
    append_heading(out.text, {"topic", "target", "partition", "from", "to", "read", "written", "total"});
  for (const auto& [name, topic] : job.topics) {
    for (const auto& [number, part] : topic.partitions) {
      // After a failure, `page` may have records that were aborted.
      const progress_page& page = part.stored && !is_plan ? *part.stored : part.page;
      append_line(out.text, job.options.json,
                  {{"topic", name},
                   {"target", topic.target.name},
                   {"partition", number},
                   {"from", part.first},
                   {"to", is_plan ? part.likely_end : page.next},
                   {"read", counted(part.read)},
                   {"written", counted(part.written)},
                   {"total", page.records},
                   {"state", topic.state(), cell::form::json}});
    }
  }
}

}  // namespace

void print_plan(const copy_job& job, output& out) {
  for (const auto& [name, topic] : job.topics) {
    if (!topic.to_create || topic.has_ended()) continue;
    std::string text = "would create topic " + topic.target.name + ": partitions " +
                       std::to_string(topic.to_create->partitions) + ", replication factor " +
                       std::to_string(topic.to_create->replication_factor);
    for (const auto& [key, value] : topic.to_create->configs) text.append(", ").append(key).append("=").append(value);
    notice(text);
  }
  print_rows(job, out);
}

void print_summary(copy_job& job, const std::set<std::string>& left_out, std::chrono::duration<double> elapsed,
                   output& out) {
  notice("copied " + summary_text(job.done, elapsed));
  std::map<std::string, std::vector<std::string>> by_state;
  for (const auto& [name, topic] : job.topics) by_state[topic.state()].push_back(name);
  for (const auto& [state, names] : by_state) {
    if (!job.is_single()) notice(state + ": " + list_names(names));
  }
  if (!left_out.empty())
    job.warn("not copied, because they were created later: " + list_names({left_out.begin(), left_out.end()}));
  print_rows(job, out);
}

}  // namespace kafka::cli::copying
