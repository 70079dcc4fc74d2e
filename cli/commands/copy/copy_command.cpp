// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_command.hpp"

#include <algorithm>
#include <chrono>
#include <span>

#include "cli/commands/copy/copy_plan.hpp"
#include "cli/commands/copy/copy_session.hpp"
#include "cli/commands/copy/copy_topics.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/progress.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli::copying {
namespace {

class copy_run {
 public:
  copy_run(const copy_options& options, context& work)
      : options_(options), out_(work.out), job_(options, work.interrupted), schemas_(job_), groups_(job_) {}

  void run() {
    notice("target: " + describe_target(job_.target.admin));
    find_topics(job_);
    findings found;
    for (topic_copy& topic : job_.topics) {
      plan_partitions(job_, topic, plan_stage::preview, found);
      check_topic(job_, topic, schemas_, found);
    }
    groups_.preview();
    if (options_.dry_run) print_plan();
    job_.report(found);
    if (options_.dry_run) return;

    prepare_target();
    copy_all();
    // Before any output, because a closed pipe ends the command with success.
    const findings unmoved = job_.interrupted ? findings() : groups_.move();
    print_rows();
    job_.report(unmoved);
    if (job_.interrupted && !options_.groups.empty())
      job_.warn("interrupted: the groups' offsets in the target may be out of date; a run without --follow moves them");
  }

 private:
  void prepare_target() {
    job_.progress.create_if_missing();
    std::vector<std::string> ids;
    for (topic_copy& topic : job_.topics) {
      if (topic.to_create) create_target(job_, topic);
      if (!topic.to_create) ids.push_back(job_.transactional_id(topic));
    }
    // A killed run may have left a transaction open that the first writer does not end, but would have to wait for.
    error ignored;
    if (!ids.empty() && (job_.topics.size() > 1 || options_.without_transactions) && !job_.progress.read_available())
      job_.target.admin->fence_producers(ids, ignored);
  }

  void copy_all() {
    progress_meter meter(true);
    meter.show_time_left();
    offsets_total_ = offsets_left();
    if (options_.follows) {
      copy(job_.topics, meter);
    } else {
      for (topic_copy& topic : job_.topics) copy({&topic, 1}, meter);
    }
    notice("copied " + summary_text(done_, meter.elapsed()));
  }

  /// Starts sessions until one reaches the end. Only an outage is waited for without limit.
  void copy(std::span<topic_copy> topics, progress_meter& meter) {
    constexpr int failures_max = 5;
    int failures = 0;
    const auto on_commit = [&](std::uint64_t count, std::uint64_t bytes) {
      if (count > 0) failures = 0;
      done_.records += count;
      done_.bytes += bytes;
      const double left = offsets_left();
      done_.share = left > 0 ? std::optional(1 - left / std::max(left, offsets_total_)) : std::nullopt;
      meter.update(done_);
    };
    while (!job_.interrupted) {
      try {
        if (copy_session(job_, topics, schemas_, groups_, on_commit).run()) return;
      } catch (const error& failure) {
        const bool gives_up =
            failure == client_errc::timed_out ? options_.cluster.timeout_given : ++failures == failures_max;
        if (gives_up || !is_transient(failure)) throw;
        notice("kafka-cli: copy: continuing from the stored progress after an error: " + failure.message());
        job_.interrupted.wait_until(std::chrono::steady_clock::now() + std::chrono::seconds(1));
        if (job_.interrupted) throw;
      }
    }
  }

  [[nodiscard]] double offsets_left() const {
    std::int64_t sum = 0;
    for (const topic_copy& topic : job_.topics) {
      for (const auto& [number, part] : topic.partitions)
        sum += std::max<std::int64_t>(part.likely_end - part.page.next, 0);
    }
    return static_cast<double>(sum);
  }

  void print_plan() {
    for (const topic_copy& topic : job_.topics) {
      if (!topic.to_create) continue;
      std::string text = "would create topic " + topic.target.name + ": partitions " +
                         std::to_string(topic.to_create->partitions) + ", replication factor " +
                         std::to_string(topic.to_create->replication_factor);
      for (const auto& [key, value] : topic.to_create->configs) text.append(", ").append(key).append("=").append(value);
      notice(text);
    }
    print_rows();
  }

  void print_rows() {
    const auto counted = [this](std::int64_t count) { return options_.dry_run ? std::nullopt : std::optional(count); };
    if (!options_.json)
      append_heading(out_.text, {"topic", "target", "partition", "from", "to", "read", "written", "total"});
    for (const topic_copy& topic : job_.topics) {
      for (const auto& [number, part] : topic.partitions) {
        append_line(out_.text, options_.json,
                    {{"topic", topic.source.name},
                     {"target", topic.target.name},
                     {"partition", number},
                     {"from", part.first},
                     {"to", options_.dry_run ? part.likely_end : part.page.next},
                     {"read", counted(part.read)},
                     {"written", counted(part.written)},
                     {"total", part.page.records}});
      }
    }
  }

  const copy_options& options_;
  output& out_;
  copy_job job_;
  schema_comparison schemas_;
  group_mover groups_;
  work_done done_;
  double offsets_total_ = 0;
};

}  // namespace

void copy_topics(const copy_options& options, context& work) {
  copy_run(options, work).run();
}

}  // namespace kafka::cli::copying
