// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/restore_settings.hpp"
#include "cli/commands/backup/saved_groups.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/produce_options.hpp"
#include "cli/commands/settings/change_requests.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "client/facade/tool_admin.hpp"

namespace kafka::cli {
namespace backups {
namespace {

copying::topic_settings settings_of(const settings::resources& in, const std::string& topic) {
  copying::topic_settings own;
  if (!in.topics.contains(topic)) return own;
  for (const auto& [key, each] : in.topics.at(topic).configs) own[key] = each.value;
  return own;
}

/// Exists while a restore sends this topic, and remains if it fails or is killed. Its first request may then still
/// arrive, and an empty topic does not show that. The backup itself may be read-only.
std::filesystem::path mark_of(const saved_topic& topic) {
  std::error_code failure;
  const std::size_t hash = hash_value(std::filesystem::weakly_canonical(path_of_text(topic.path + ".gz"), failure));
  const std::filesystem::path folder = std::filesystem::temp_directory_path(failure);
  return failure ? folder : folder / ("kafka-cli-restoring-" + std::to_string(hash));
}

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
    groups_ = read_groups(options, topics_, work.interrupted);
  }

  void run() {
    notice("checking the backup and " + describe_target(target_.admin));
    check_records();
    for (const auto& [name, why] : obstacles_of(groups_, target_.admin))
      print_warning("restore", ("group " + name + " cannot be positioned now: ").append(why));
    if (std::ranges::any_of(topics_, [](const auto& each) { return each.second.existing_records > 0; })) note_ids();
    complete_settings(false);
    apply_settings();
    if (options_.dry_run) return show_plan();
    apply_late_limits();
    send();
    for (const auto& [name, topic] : topics_) std::filesystem::remove(mark_of(topic), ignored_);
    const std::vector<topic_description> described = target_.describe(names_);
    for (const topic_description& each : described) {
      if (copying::ids_differ(each.id, topics_.at(each.name).id))
        problems_.add("topic " + each.name + " was recreated meanwhile");
    }
    stop_at_problems("run the command again");
    const copying::partition_spans restored =
        acks_ == acks::all ? logs(described) : replicated_logs("all records were sent");
    compare_counts(restored);
    position_groups(groups_, topics_, restored, target_.admin, problems_);
    stop_at_problems("everything else is restored");
  }

 private:
  using clock = std::chrono::steady_clock;

  settings::cluster_reader reader() { return {target_.admin, options_.cluster.timeout, work_.interrupted}; }

  copying::partition_spans logs(const std::vector<topic_description>& topics) {
    std::vector<topic_partition> partitions;
    for (const topic_description& topic : topics) {
      for (const partition_description& each : topic.partitions) partitions.push_back({topic.name, each.partition});
    }
    return target_.logs_of(partitions, copying::copy_cluster::up_to::high_watermark);
  }

  /// Waits until the high watermarks have passed what the leaders have now. Otherwise, the last records of an earlier
  /// restore could be invisible, and would be written again.
  copying::partition_spans replicated_logs(const std::string& state = "nothing was changed") {
    const clock::time_point began = clock::now(), deadline = began + with_long_timeout(options_.cluster).timeout;
    std::map<topic_partition, std::int64_t> awaited;
    for (;;) {
      const std::vector<topic_description> topics = target_.describe(names_);
      const std::vector<offset_result> ends = client::tool_admin::log_ends(*target_.admin, topics);
      copying::partition_spans now = logs(topics);
      std::string lack;
      for (const offset_result& each : ends) {
        const topic_partition where{each.topic, each.partition};
        if (!now.contains(where) || topics_.at(each.topic).records == 0) continue;
        // A service that does not support the lookup has only its high watermarks.
        if (each.failure && !copying::is_transient(each.failure)) continue;
        std::int64_t& end = awaited.try_emplace(where, INT64_MAX).first->second;
        if (!each.failure) end = std::min(end, each.offset);
        if (now.at(where).to >= end) continue;
        lack = to_string(where) +
               (each.failure ? ": " + each.failure.message() : " has records that are not replicated yet");
      }
      if (lack.empty()) return now;
      if (clock::now() >= deadline)
        throw std::runtime_error(lack.append("; ").append(state) +
                                 "; run the command again when its replicas have caught up");
      if (clock::now() - began > std::chrono::seconds(1) && warned_.insert(lack).second)
        notice("kafka-cli: restore: waiting: " + lack);
      target_.pause();
    }
  }

  void note_ids() {
    for (const topic_description& each : target_.describe(names_)) topics_.at(each.name).id = each.id;
  }

  void check_records() {
    for (const auto& [where, log] : replicated_logs()) {
      saved_topic& topic = topics_.at(where.topic);
      topic.partitions[where.partition].log = log;
      ++topic.existing_partitions;
      topic.existing_records += log.to - log.from;
    }
    const auto looked_at = clock::now();
    read_last_records(target_, topics_);
    check_files(topics_, work_.interrupted);
    std::set<std::string> in_use;
    for (auto& [name, topic] : topics_) {
      if (topic.existing_records > 0) wanted_.topics.erase(name);
      if (!find_progress(topic)) {
        in_use.insert(name);
      } else if (topic.missing > 0 &&
                 (topic.existing_records > 0 || (topic.existing_partitions > 0 && exists(mark_of(topic), ignored_)))) {
        // An earlier restore may still be writing. Even after a kill, its first request can be on its way.
        work_.interrupted.wait_until(looked_at + std::chrono::seconds(2));
      }
    }
    for (const auto& [where, log] : replicated_logs()) {
      saved_topic& topic = topics_.at(where.topic);
      if (!topic.path.empty() && log.to != topic.partitions[where.partition].log.to) in_use.insert(where.topic);
    }
    std::string others;
    for (const std::string& name : in_use) {
      problems_.add("topic " + name + " is not empty, and does not match the backup or is being written to" +
                    (find_progress(topics_.at(name)) ? "; if that is an earlier restore, run the command again" : ""));
      others.append(others.empty() ? "" : ",").append(name);
    }
    stop_at_problems("nothing was changed; name the topics to restore, or leave these out with --exclude " + others);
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

  /// An existing topic that this user may not alter does without the optional settings, and gets a warning instead.
  void omit_forbidden_settings(const settings::resources& present, const copying::topic_settings& defaults) {
    std::vector<config_alteration> trials;
    for (const auto& [name, topic] : topics_) {
      const target_settings target{settings_of(present, name), settings_of(wanted_, name), defaults};
      const auto added = choose_settings(name, topic, target, options_.keep_records, wall_clock_now()).added;
      const auto is_added = [&added](const char* key) { return added.contains(key); };
      if (!present.topics.contains(name) || std::ranges::none_of(optional_settings, is_added)) continue;
      trials.push_back({{config_resource::kind::topic, name}, {}});
      for (const auto& [key, value] : added) trials.back().changes.push_back({key, value});
    }
    if (trials.empty()) return;
    for (const config_result& each : target_.admin->alter_configs(trials, true)) {
      if (each.failure != broker_errc::topic_authorization_failed && each.failure != broker_errc::policy_violation)
        continue;
      for (const char* key : optional_settings) topics_.at(each.resource.name).inherited.erase(key);
    }
  }

  /// Adds the inherited and lifted limits to wanted_, and returns whether the topics lack any of them.
  bool complete_settings(bool were_created) {
    settings::cluster_reader cluster = reader();
    read_topics(cluster, were_created);
    copying::topic_settings defaults;
    const auto read_default = [&](const char* key) {
      if (const auto value = cluster.default_of(key)) defaults[key] = *value;
    };
    for (const auto& [key, policy] : copying::keeping_settings) read_default(key);
    std::ranges::for_each(other_deciding_settings, read_default);
    if (options_.dry_run && !defaults.contains("message.timestamp.type"))
      print_warning("restore",
                    "this user cannot see the brokers' limits until the topics exist, so the plan omits them");
    omit_forbidden_settings(cluster.state, defaults);
    bool lacks_any = false;
    for (auto& [name, topic] : topics_) {
      const target_settings target{settings_of(cluster.state, name), settings_of(wanted_, name), defaults};
      const settings_choice choice = choose_settings(name, topic, target, options_.keep_records, wall_clock_now());
      for (const auto& [key, value] : choice.added) wanted_.topics[name].configs[key] = {value};
      for (const std::string& each : choice.warnings) warn_once(each);
      for (const std::string& each : choice.rejections) problems_.add(each);
      topic.retention_ms = choice.retention_ms;
      topic.may_reject_records = choice.may_reject_records;
      topic.batch_bytes_max = choice.batch_bytes_max;
      // Somebody may have recreated the topic since it got the wanted settings. Other keys may never show, because some
      // services ignore them.
      copying::topic_settings effective = target.present;
      effective.insert(defaults.begin(), defaults.end());
      lacks_any = lacks_any || !choice.added.empty();
      for (const auto& each : copying::keeping_settings) lacks_any |= keeps_less(each, target.wanted, effective);
    }
    stop_at_problems(were_created ? "no record was written" : "nothing was changed");
    return lacks_any;
  }

  void apply_settings() {
    const auto compare = [this] {
      note_ids();
      return settings::plan_changes(wanted_, reader(), false);
    };
    const settings::change_plan plan = compare();
    settings::validate_changes(*target_.admin, plan, options_.dry_run, !options_.cluster.timeout_given);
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
    settings::execute_changes(*target_.admin, plan, work_.interrupted, !options_.cluster.timeout_given);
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

  void show_plan() {
    for (const auto& [name, topic] : topics_) work_.out.text += plan_of(name, topic) + '\n';
    for (const auto& [name, offsets] : groups_) work_.out.text += "group " + name + ": to be positioned\n";
    for (const auto& [name, topic] : topics_) {
      if (const std::string loss = loss_of(name, topic); !loss.empty()) print_warning("restore", loss);
    }
    notice("dry run: nothing was changed");
  }

  /// Without idempotence, a broker appends the batches that are in flight after one that is too large, which changes
  /// the order or leaves a gap. So topics with a low limit get a producer of their own, with these properties.
  static std::vector<std::string> properties_for(const saved_topic& topic, const producer_config& config) {
    std::vector<std::string> properties;
    if (config.acks == acks::all && config.idempotence != idempotence::off) return properties;
    // Compression can make a batch a little larger.
    const std::int64_t size = std::max<std::int64_t>(topic.batch_bytes_max - topic.batch_bytes_max / 32 - 128, 1);
    if (std::cmp_less(size, config.batch_bytes_max)) properties.push_back("batch.size=" + std::to_string(size));
    if (topic.may_reject_records) properties.emplace_back("max.in.flight.requests.per.connection=1");
    return properties;
  }

  void send() {
    if (std::ranges::all_of(topics_, [](const auto& each) { return each.second.missing == 0; })) return;
    cluster_options cluster = options_.cluster;
    // Markers would count as records. A topic that is deleted meanwhile must not come back with the default settings.
    for (const char* property : {"transactional.id=", "allow.auto.create.topics=false"})
      cluster.properties.emplace_back(property);
    const producer_config config = make_producer_config(cluster);
    acks_ = config.acks;
    // Without responses, the records could be counted before they arrive. acks=all could fail where acks=0 works.
    if (acks_ == acks::none) cluster.properties.emplace_back("acks=1");
    std::map<std::vector<std::string>, std::vector<std::string>> by_properties;
    for (const auto& [name, topic] : topics_) {
      if (topic.missing > 0) by_properties[properties_for(topic, config)].push_back(name);
    }
    for (const auto& [properties, names] : by_properties) {
      cluster_options own = cluster;
      own.properties.insert(own.properties.end(), properties.begin(), properties.end());
      send(names, std::move(own));
    }
  }

  void send(const std::vector<std::string>& names, cluster_options cluster) {
    produce_options sending;
    sending.cluster = std::move(cluster);
    sending.topic = names.front();
    sending.topics_of_files = names;
    for (const std::string& name : names) sending.files.push_back(topics_.at(name).path + ".gz");
    sending.json = sending.keep_partition = sending.is_restore = sending.schemas.registry.is_off = true;
    sending.compression = compression::zstd;  // retention.bytes applies to the compressed size
    auto current = topics_.end();
    std::map<std::int32_t, std::int64_t> passed;
    sending.omits = [&](const message& record) {
      if (current == topics_.end() || current->first != record.topic) {
        // The previous topic is acknowledged by now.
        if (current != topics_.end()) std::filesystem::remove(mark_of(current->second), ignored_);
        current = topics_.find(std::string(record.topic));
        std::filesystem::create_directory(mark_of(current->second), ignored_);
        notice(plan_of(current->first, current->second));
        passed.clear();
      }
      const std::int32_t id = record.partition.value_or(any_partition);
      return passed[id]++ < current->second.partitions[id].restored;
    };
    try {
      produce(sending, work_);
    } catch (...) {
      print_warning("kafka-cli: restore: " + (current == topics_.end() ? sending.topic : current->first) +
                    " is incomplete; resolve this error, and run the command again:");
      throw;
    }
    if (work_.interrupted) throw error(client_errc::closed);
  }

  static bool is_overdue(const saved_topic& topic) { return wall_clock_now() - topic.earliest > topic.retention_ms; }

  /// The error if the target has deleted saved records, which cannot be put before the others again. Empty otherwise.
  static std::string loss_of(const std::string& name, const saved_topic& topic) {
    const std::int64_t lost = topic.records - topic.missing - topic.existing_records;
    // Retention in the saved topic itself is no failure of a restore.
    if (topic.records == 0 || lost <= 0 || (topic.may_be_original() && is_overdue(topic))) return "";
    return "topic " + name + " has lost " + std::to_string(lost) + " of its " + std::to_string(topic.records) +
           " saved records; leave it out with --exclude, or restore it with --keep-records to a cluster that lacks it";
  }

  /// Each restored record has one offset. Retention lowers that count, but compaction does not.
  void compare_counts(const copying::partition_spans& logs) {
    std::map<std::string, std::int64_t> present, written;
    for (const auto& [where, log] : logs) {
      present[where.topic] += log.to - log.from;
      written[where.topic] += log.to - topics_.at(where.topic).partitions[where.partition].log.to;
    }
    for (const auto& [name, topic] : topics_) {
      if (topic.records == 0) continue;
      const std::string all = std::to_string(topic.records) + " records";
      const std::string state = ("topic " + name + " has " + std::to_string(present[name]) + " of ").append(all);
      if (const std::string loss = loss_of(name, topic); !loss.empty()) {
        problems_.add(loss);
      } else if (written[name] != topic.missing || (present[name] != topic.records && !is_overdue(topic))) {
        problems_.add(state + "; check its retention and other producers");
      } else if (is_overdue(topic)) {
        print_warning("restore", state + ", and its retention.ms deletes the overdue ones");
      } else {
        notice((name + ": has all ").append(all));
      }
    }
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
  saved_groups groups_;
  /// wanted_ refers to this name.
  const std::vector<std::string> files_;
  settings::resources wanted_;
  copying::copy_cluster target_;
  settings::problem_log problems_;
  std::set<std::string> warned_;
  acks acks_ = acks::all;
  /// A restore must also work without a temporary directory.
  std::error_code ignored_;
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
                  "  kafka-cli restore monday --groups\n"
                  "  kafka-cli restore monday returns --keep-records\n"
                  "The command fills missing and empty topics, and continues an interrupted restore.\n");
  backups::declare_selection(restore, *options);
  restore.flag("--dry-run", options->dry_run, "Only check the backup and the cluster, and show the plan");
  restore.flag("--keep-records", options->keep_records,
               "Lift the limits under which a topic would delete or reject saved records");
  restore
      .add("-g,--group,--groups", options->groups,
           "Position these groups, such as billing,audit, at their next unprocessed records. Without names: all groups")
      .split_at(',');
  restore.repeatable("--exclude", options->excluded, "Leave out these topics, such as canary,audit").split_at(',');
  restore.runs(backups::restore, options, client_kind::both, backups::check_options);
}

}  // namespace kafka::cli
