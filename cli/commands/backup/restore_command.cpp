// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/restore_settings.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/produce_options.hpp"
#include "cli/commands/settings/change_requests.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace backups {
namespace {

class restoration {
 public:
  restoration(const backup_options& options, context& work)
      : options_(options),
        work_(work),
        topics_(read_counts(options.directory, work.interrupted)),
        files_{options.directory + "/cluster.yaml"},
        wanted_(read_settings(files_, work.interrupted)),
        target_("cluster", options.cluster, work.interrupted) {
    select(options, topics_, wanted_);
    for (const auto& [name, topic] : topics_) names_.push_back(name);
  }

  void run() {
    notice("checking the backup and " + describe_target(target_.admin));
    check_records();
    complete_settings(false);
    apply_settings();
    if (options_.dry_run) {
      for (const auto& [name, topic] : topics_) work_.out.text += plan_of(name, topic) + '\n';
      return notice("dry run: nothing was changed");
    }
    apply_late_limits();
    for (auto& [name, topic] : topics_) send(name, topic);
    compare_counts();
  }

 private:
  settings::cluster_reader reader() { return {target_.admin, options_.cluster.timeout, work_.interrupted}; }

  copying::partition_spans logs() {
    std::vector<topic_partition> partitions;
    for (const topic_description& topic : target_.describe(names_)) {
      for (const partition_description& each : topic.partitions) partitions.push_back({topic.name, each.partition});
    }
    return target_.logs_of(partitions, copying::copy_cluster::up_to::high_watermark);
  }

  void check_records() {
    for (const auto& [where, log] : logs()) {
      saved_topic& topic = topics_.at(where.topic);
      topic.partitions[where.partition].log = log;
      ++topic.existing_partitions;
      topic.existing_records += log.to - log.from;
    }
    const auto looked_at = std::chrono::steady_clock::now();
    read_last_records(target_, topics_);
    check_files(topics_, work_.interrupted);
    std::set<std::string> in_use;
    for (auto& [name, topic] : topics_) {
      if (topic.existing_records > 0) wanted_.topics.erase(name);
      if (!find_progress(topic)) {
        in_use.insert(name);
      } else if (topic.existing_records > 0 && topic.missing > 0) {
        work_.interrupted.wait_until(looked_at + std::chrono::seconds(2));  // the earlier restore may still be writing
      }
    }
    for (const auto& [where, log] : logs()) {
      saved_topic& topic = topics_.at(where.topic);
      if (!topic.path.empty() && log.to != topic.partitions[where.partition].log.to) in_use.insert(where.topic);
    }
    for (const std::string& name : in_use)
      problems_.add("topic " + name + " is not empty, and does not match the backup or is being written to");
    stop_at_problems(
        "nothing was changed; name the topics to restore, or append saved records to a topic with "
        "kafka-cli produce TOPIC --json --keep-partition --no-registry " +
        options_.directory + "/TOPIC.gz");
    for (const auto& [name, topic] : topics_) {
      const std::int32_t declared = wanted_.topics.contains(name) ? wanted_.topics.at(name).partitions : 0;
      const std::int32_t last = topic.partitions.empty() ? 0 : std::max(0, topic.partitions.rbegin()->first);
      if (declared >= 0 && last >= std::max(declared, topic.existing_partitions))
        problems_.add("topic " + name + " needs partition " + std::to_string(last) + "; add it to " + files_[0] +
                      " or the cluster");
    }
  }

  /// A broker may not know a new topic yet. Without it, the defaults could stay unknown, and its limits unset.
  void read_topics(settings::cluster_reader& cluster, bool must_exist) {
    using clock = std::chrono::steady_clock;
    const clock::time_point deadline = clock::now() + options_.cluster.timeout;
    for (std::vector<std::string> unread = names_; !unread.empty();) {
      cluster.read_topics(std::exchange(unread, {}), [&](const std::string& name, const error& why) {
        if (why != broker_errc::unknown_topic_or_partition || (must_exist && clock::now() >= deadline))
          throw error(why);
        if (must_exist) unread.push_back(name);
      });
      if (!unread.empty()) work_.interrupted.wait_until(clock::now() + std::chrono::milliseconds(200));
    }
  }

  /// Adds the inherited and lifted limits to wanted_, and returns whether there were any.
  bool complete_settings(bool were_created) {
    settings::cluster_reader cluster = reader();
    read_topics(cluster, were_created);
    copying::topic_settings defaults;
    for (const char* key : deciding_settings) {
      if (const auto value = cluster.default_of(key)) defaults[key] = *value;
    }
    if (options_.dry_run && !defaults.contains("message.timestamp.type"))
      print_warning("restore",
                    "this user cannot see the brokers' limits until the topics exist, so the plan omits them");
    bool has_added = false;
    for (auto& [name, topic] : topics_) {
      copying::topic_settings own;
      for (const settings::resources* source : {&cluster.state, &wanted_}) {
        if (!source->topics.contains(name)) continue;
        for (const auto& [key, each] : source->topics.at(name).configs) own[key] = each.value;
      }
      const settings_choice choice =
          choose_settings(name, topic, own, defaults, options_.keep_records, wall_clock_now());
      for (const auto& [key, value] : choice.added) wanted_.topics[name].configs[key] = {value};
      for (const std::string& each : choice.warnings) warn_once(each);
      for (const std::string& each : choice.rejections) problems_.add(each);
      topic.retention_ms = choice.retention_ms;
      has_added = has_added || !choice.added.empty();
    }
    stop_at_problems(were_created ? "no record was written" : "nothing was changed");
    return has_added;
  }

  void apply_settings() {
    const auto compare = [this] { return settings::plan_changes(wanted_, reader(), false); };
    const settings::change_plan plan = compare();
    settings::validate_changes(*target_.admin, plan, options_.dry_run);
    for (const std::string& each : plan.warnings) warn_once(each);
    for (const std::string& each : plan.conflicts) problems_.add(each);
    stop_at_problems("nothing was changed");
    try {
      work_.out.text += plan.difference;
      work_.out.flush();
    } catch (const closed_pipe&) {
      // Ending here, as other commands do after `| head`, would report success without a restore.
    }
    if (options_.dry_run || plan.changes == 0) return;
    settings::execute_changes(*target_.admin, plan, work_.interrupted);
    settings::await_changes(compare, options_.cluster.timeout, work_.interrupted);
  }

  /// A user without cluster permissions learns the brokers' defaults only from a topic that exists.
  void apply_late_limits() try {
    wanted_ = {std::move(wanted_.topics), {}, {}, {}};
    if (complete_settings(true)) apply_settings();
  } catch (...) {
    if (!work_.interrupted)
      print_warning("kafka-cli: restore: the topics exist now; resolve this error, and run the command again:");
    throw;
  }

  static std::string plan_of(const std::string& name, const saved_topic& topic) {
    return name + ": " + std::to_string(topic.missing) + " of " + std::to_string(topic.records) + " records to write";
  }

  void send(const std::string& name, saved_topic& topic) {
    if (topic.missing == 0) return;
    notice(plan_of(name, topic));
    produce_options sending;
    sending.cluster = options_.cluster;
    sending.cluster.properties.emplace_back("transactional.id=");  // markers would count as records
    sending.topic = name;
    sending.files = {topic.path + ".gz"};
    sending.json = sending.keep_partition = sending.is_restore = sending.schemas.registry.is_off = true;
    sending.compression = compression::zstd;  // retention.bytes applies to the compressed size
    sending.omits = [&topic](const message& record) {
      return topic.partitions[record.partition.value_or(any_partition)].restored-- > 0;
    };
    try {
      produce(sending, work_);
    } catch (...) {
      print_warning("kafka-cli: restore: " + name + " is incomplete; resolve this error, and run the command again:");
      throw;
    }
    if (work_.interrupted) throw error(client_errc::closed);
  }

  /// Each restored record has one offset. Retention lowers that count, but compaction does not.
  void compare_counts() {
    std::map<std::string, std::int64_t> present, written;
    for (const auto& [where, log] : logs()) {
      present[where.topic] += log.to - log.from;
      written[where.topic] += log.to - topics_.at(where.topic).partitions[where.partition].log.to;
    }
    for (const auto& [name, topic] : topics_) {
      if (topic.records == 0) continue;
      const std::string all = std::to_string(topic.records) + " records";
      const std::string state = ("topic " + name + " has " + std::to_string(present[name]) + " of ").append(all);
      const bool is_overdue = wall_clock_now() - topic.earliest > topic.retention_ms;
      if (written[name] != topic.missing || (present[name] != topic.records && !is_overdue)) {
        problems_.add(state + "; check its retention and other producers");
      } else if (is_overdue) {
        print_warning("restore", state + ", and its retention.ms deletes the overdue ones");
      } else {
        notice((name + ": has all ").append(all));
      }
    }
    stop_at_problems("everything else is restored");
  }

  void warn_once(const std::string& text) {
    if (warned_.insert(text).second) print_warning("restore", text);
  }

  void stop_at_problems(const std::string& state) const {
    if (problems_) throw std::runtime_error(problems_.summary() + "; " + state);
  }

  const backup_options& options_;
  context& work_;
  saved_topics topics_;
  std::vector<std::string> names_;
  /// wanted_ refers to this name.
  const std::vector<std::string> files_;
  settings::resources wanted_;
  copying::copy_cluster target_;
  settings::problem_log problems_;
  std::set<std::string> warned_;
};

void restore(const backup_options& options, context& work) try { restoration(options, work).run(); } catch (...) {
  if (work.interrupted) print_warning("kafka-cli: restore: interrupted; run the command again to continue");
  throw;
}

}  // namespace
}  // namespace backups

void declare_restore(command_set& program) {
  const shared_options<backups::backup_options> options;
  const command restore =
      program.add("restore", "Restore a backup, or some of its topics",
                  "Examples:\n"
                  "  kafka-cli restore monday --dry-run\n"
                  "  kafka-cli restore monday returns --keep-records\n"
                  "The command fills missing and empty topics, and continues an interrupted restore.\n");
  backups::declare_selection(restore, *options);
  restore.flag("--dry-run", options->dry_run, "Only check the backup and the cluster, and show the plan");
  restore.flag("--keep-records", options->keep_records,
               "Lift the retention and timestamp limits under which a topic would delete or reject saved records");
  restore.runs(backups::restore, options, client_kind::both, backups::check_options);
}

}  // namespace kafka::cli
