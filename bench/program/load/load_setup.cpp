// SPDX-License-Identifier: Apache-2.0
// What load_test does before the load: it meets the other processes, creates the topics and waits for the groups.
#include <utility>

#include <kafka/partitioner.hpp>

#include "base/syntax/words.hpp"
#include "bench/program/load/cluster_inquiry.hpp"
#include "bench/program/load/left_runs.hpp"
#include "bench/program/load/load_test.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"
#include "cli/text/usage_error.hpp"
#include "system/random.hpp"

namespace kafka::bench {
namespace {

std::int64_t checksum_of(const workload& load, const producer_config& config) {
  std::string text = std::to_string(load.rate) + " " + std::to_string(static_cast<int>(config.acks)) + " " +
                     std::to_string(config.linger.count()) + " " + std::string(to_string(config.compression));
  // The path of a payload file may differ between machines.
  for (const auto& [name, value] : describe(load)) text += name == "payload" ? "" : name + "=" + value + "\n";
  if (load.pace == pace::search) text += {load.producers_given ? 'p' : '-', load.members_given ? 'm' : '-'};
  return crc32_partition(text, INT32_MAX);
}

}  // namespace

void load_test::meet() {
  const std::string topic = "kafka-bench-" + load_.run_name;
  if (load_.index == 0) {
    listener_.on_names(topic);
    topics_.create_meeting_topic(topic);
  }
  set_up([&] { return topics_.exists(topic) ? "" : "process 0 has not created the topic " + topic; });
  team_.emplace(load_, plan_.clients, topic);
  // Until process 0 has written to it, the topic may be somebody else's.
  set_up([&] {
    return load_.index == 0 || team_->announced(team::step::joined).contains(0)
               ? ""
               : "process 0 has not joined the run in " + topic;
  });
  const std::int64_t own = system::random_number<std::uint32_t>();
  team_->announce(team::step::joined, own);
  set_up([&] {
    return team_->announced(team::step::joined).contains(load_.index) ? "" : "nothing was read from " + topic;
  });
  if (team_->announced(team::step::joined).at(load_.index) != own) {
    throw cli::usage_error("the run " + load_.run_name + " already has, or had, a process " +
                           std::to_string(load_.index) + ": check --index, or choose another --run-name");
  }
  is_in_team_ = true;
  const std::int64_t own_checksum = checksum_of(load_, plan_.clients.producer);
  team_->announce(team::step::agreed, own_checksum);
  set_up([&]() -> std::string {
    for (const auto& [index, checksum] : team_->announced(team::step::agreed)) {
      if (checksum != own_checksum)
        throw cli::usage_error("process " + std::to_string(index) + " has another workload: compare their --dry-run");
    }
    return team_->all_have(team::step::agreed) ? "" : team_->missing(team::step::agreed) + " has not joined the run";
  });
}

std::string load_test::unready_member() {
  const std::string group = topics_.unsettled_group(plan_.topics, clients_.members);
  return !group.empty() || generator_->members_are_ready() ? group : "a member does not know its offsets yet";
}

void load_test::mention_other_runs() {
  error untold;
  const auto runs = topics_by_run(topics_.asking().list_topics(false, untold));
  if (runs.empty()) return;
  listener_.on_notice("the cluster has topics of the run " + runs.begin()->first +
                      (runs.size() > 1 ? " and of " + count_text(runs.size() - 1) + " more" : "") +
                      "; kafka-bench clean deletes what a killed run has left");
}

void load_test::prepare() {
  for (const std::string& each : topics_.warnings()) listener_.on_warning(each);
  if (load_.index == 0) mention_other_runs();
  if (load_.processes > 1) meet();
  if (load_.index == 0) {
    plan_.tag = system::random_number<std::uint32_t>();
  } else {
    set_up([&] { return team_->announced(team::step::created).empty() ? "process 0 has not created the topics" : ""; });
    plan_.tag = static_cast<std::uint32_t>(team_->announced(team::step::created).begin()->second);
  }
  plan_.topics = topics_.names(plan_.tag);
  result_.id = topics_.prefix(plan_.tag);
  if (load_.index == 0) {
    if (!team_) listener_.on_names(result_.id);
    listener_.on_notice("preparing " + result_.id);
    if (const std::string warning = topics_.create(plan_.topics); !warning.empty()) listener_.on_warning(warning);
    set_up([&] { return topics_.unusable_topic(plan_.topics); });
    if (team_) team_->announce(team::step::created, plan_.tag);
  }
  plan_.most_clients = agree_on_clients(topics_.most_clients());
  generator_.emplace(plan_);
  recorder_.emplace(plan_, *generator_, result_, listener_.on_interval);
  set_up([&] { return unready_member(); });
  // A new cluster has no coordinator at first. That is no finding about the load.
  recorder_->collect();
  result_.errors.clear();

  result_.settings.emplace_back("threads", count_text(generator_->threads()));
  result_.settings.emplace_back("brokers", count_text(topics_.brokers()));
  if (!load_.existing_topics.empty()) {
    const auto count = [](const run_topic& each) { return count_text(each.partitions); };
    result_.settings.emplace_back("partitions per topic", join_list(plan_.topics, ", ", count));
  }
  // New topics are all alike.
  result_.cluster = ask_for_facts(
      topics_.asking(), load_.existing_topics.empty() ? std::vector{plan_.topics.front().name} : load_.existing_topics);
  add_facts(result_.cluster, result_.settings);
  if (plan_.clients.producer.compression != compression::none)
    result_.uncompressed_record_bytes = load_.mean_record_bytes();
  for (auto& each : describe(plan_.clients, load_)) result_.settings.push_back(std::move(each));

  disks_.emplace(plan_, topics_.asking());
  if (load_.follows_cluster())
    listener_.on_notice("brokers: " + count_text(topics_.brokers()) +
                        ", partitions per topic: " + count_text(load_.partitions));
  listener_.on_notice("disk budget: " + disks_->limit_text({}));
  if (load_.pace == pace::search) {
    const double records =
        disks_->budget().expected_room(0) * static_cast<double>(load_.processes) / (load_.mean_record_bytes() + 10);
    listener_.on_notice(
        "that is enough to search up to about " +
        rate_text(result_, round_rate(std::max(searchable_rate(records, load_.step_seconds, load_.seconds), 0.001))) +
        (result_.uncompressed_record_bytes > 0 ? ", times the compression ratio" : ""));
  }
  if (load_.pace == pace::fixed) listener_.on_notice("the run will write " + volume_text(load_));
  watch_disks();
  set_up([] { return ""; });  // throws if the run has ended meanwhile
}

}  // namespace kafka::bench
