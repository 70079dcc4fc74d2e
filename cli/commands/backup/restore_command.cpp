// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "cli/commands/backup/restore_settings.hpp"
#include "cli/commands/backup/restored_groups.hpp"
#include "cli/commands/backup/saved_settings.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/produce_options.hpp"
#include "cli/commands/settings/change_requests.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/commands/target_cluster.hpp"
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

/// As the producer chooses it for zstd.
int zstd_level_of(const producer_config& config) {
  return config.compression_level.value_or(-1) != -1 ? *config.compression_level : config.zstd_level.value_or(0);
}

class restoration {
 public:
  restoration(const backup_options& options, context& work)
      : options_(options),
        work_(work),
        topics_(read_counts(options.directory, work.interrupted)),
        files_{options.directory + "/cluster.yaml"},
        wanted_(read_settings(files_, options.directory, topics_, work.interrupted)),
        target_("cluster", options.cluster, work.interrupted) {
    select(options, topics_, wanted_);
    for (const auto& [name, topic] : topics_) names_.push_back(name);
    if (!options.omits_groups) groups_ = read_groups(options, topics_, work.interrupted);
  }

  void run() {
    notice("checking the backup and " + describe_target(target_.admin));
    check_records();
    restored_groups groups(groups_, topics_, problems_, options_.cluster, work_.interrupted);
    check_groups(groups);
    if (std::ranges::any_of(topics_, [](const auto& each) { return each.second.existing_records > 0; })) note_ids();
    complete_settings(false);
    apply_settings();
    if (options_.dry_run) return show_plan();
    apply_late_limits();
    groups.rewind_stale_offsets();
    stop_at_problems("no record was written");
    send();
    const std::vector<topic_description> described = target_.describe(names_);
    for (const topic_description& each : described) {
      if (copying::ids_differ(each.id, topics_.at(each.name).id))
        problems_.add("topic " + each.name + " was recreated meanwhile");
    }
    stop_at_problems("run the command again");
    finish_settings();
    const partition_spans restored = acks_ == acks::all ? logs(described) : replicated_logs("all records were sent");
    compare_counts(restored);
    groups.position(restored);
    stop_at_problems("everything else is restored");
  }

 private:
  using clock = std::chrono::steady_clock;
  using partition_logs = std::map<std::int32_t, offset_span>;

  settings::cluster_reader reader() { return {target_.admin, options_.cluster.timeout, work_.interrupted}; }

  partition_spans logs(const std::vector<topic_description>& topics) {
    std::vector<topic_partition> partitions;
    for (const topic_description& topic : topics) {
      for (const partition_description& each : topic.partitions) partitions.push_back({topic.name, each.partition});
    }
    return target_.logs_of(partitions, copying::copy_cluster::up_to::high_watermark);
  }

  /// Waits until the high watermarks have passed what the leaders have now. Otherwise, the last records of an earlier
  /// restore could be invisible, and would be written again.
  partition_spans replicated_logs(const std::string& state = "nothing was changed") {
    const clock::time_point began = clock::now(), deadline = began + with_long_timeout(options_.cluster).timeout;
    std::map<topic_partition, std::int64_t> awaited;
    for (;;) {
      const std::vector<topic_description> topics = target_.describe(names_);
      const std::vector<offset_result> ends = client::tool_admin::log_ends(*target_.admin, topics);
      partition_spans now = logs(topics);
      std::string lack;
      for (const offset_result& each : ends) {
        const topic_partition where{each.topic, each.partition};
        if (!now.contains(where) || topics_.at(each.topic).records == 0) continue;
        // A service that does not support the lookup has only its high watermarks.
        if (each.failure && !is_transient(each.failure)) continue;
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
    for (const topic_description& each : target_.describe(names_)) {
      if (std::exchange(topics_.at(each.name).id, each.id) != each.id) has_new_ids_ = true;
    }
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
      } else if (topic.missing > 0 && topic.existing_partitions > 0) {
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

  /// Running consumers would process the restored records again, or skip them.
  void check_groups(restored_groups& groups) {
    stop_at_problems("nothing was changed");
    groups.check();
    stop_at_problems("nothing was changed; --no-groups positions no groups, and --groups only those that it names");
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

  /// An existing topic that this user may not alter does without the optional settings, unless it then keeps less.
  void omit_forbidden_settings(const settings::resources& present, const copying::topic_settings& defaults) {
    std::vector<config_alteration> trials;
    for (const auto& [name, topic] : topics_) {
      const target_settings target{settings_of(present, name), settings_of(wanted_, name), defaults};
      const auto added = choose_settings(name, topic, target, options_, wall_clock_now()).added;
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

  /// Only the target's size limits show which records need to be compressed for an estimate.
  settings_choice measure_and_choose(const std::string& name, saved_topic& topic, const target_settings& target) {
    const timestamp_ms now = wall_clock_now();
    const std::int64_t limit = choose_settings(name, topic, target, options_, now).batch_bytes_max;
    measure_large_records(topic, limit, zstd_level_, work_.interrupted);
    return choose_settings(name, topic, target, options_, now);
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
      const settings_choice choice = measure_and_choose(name, topic, target);
      for (const auto& [key, value] : choice.added) wanted_.topics[name].configs[key] = {value};
      for (const std::string& each : choice.warnings) warn_once(each);
      for (const std::string& each : choice.rejections) problems_.add(each);
      topic.retention_ms = choice.retention_ms;
      topic.may_reject_records = choice.may_reject_records;
      topic.batch_bytes_max = choice.batch_bytes_max;
      topic.required_codec = choice.required_codec;
      topic.ends_with_append_time = topic.ends_with_append_time || choice.ends_with_append_time;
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
    // A change that this user may not make also fails a dry run.
    settings::validate_changes(*target_.admin, plan, false, !options_.cluster.timeout_given);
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
    // A topic that is recreated meanwhile may lack the limits that were chosen for its predecessor.
    constexpr int rounds_max = 5;
    for (int round = 0; round < rounds_max; ++round) {
      has_new_ids_ = false;
      if (complete_settings(true)) apply_settings();
      if (!has_new_ids_) return;
    }
    throw std::runtime_error("the topics keep being recreated");
  } catch (...) {
    if (!work_.interrupted)
      print_warning("kafka-cli: restore: the topics exist now; resolve this error, and run the command again:");
    throw;
  }

  /// Sets LogAppendTime back, and raises retention.ms for records that have become overdue while they were written.
  void finish_settings() {
    std::vector<config_alteration> alterations;
    for (auto& [name, topic] : topics_) {
      config_alteration one{{config_resource::kind::topic, name}, {}};
      if (topic.ends_with_append_time) one.changes.push_back({"message.timestamp.type", "LogAppendTime"});
      if (const std::int64_t age = wall_clock_now() - topic.earliest;
          topic.missing > 0 && age > topic.retention_ms && !options_.keep_limits)
        one.changes.push_back(
            {"retention.ms", raised_retention(topic, "retention.ms", topic.retention_ms, age, options_)});
      if (!one.changes.empty()) alterations.push_back(std::move(one));
    }
    if (alterations.empty()) return;
    const std::vector<config_result> results = target_.admin->alter_configs(alterations);
    for (std::size_t index = 0; index < results.size(); ++index) {
      const std::string& name = alterations[index].resource.name;
      for (const config_change& each : alterations[index].changes) {
        const std::string setting = each.name + '=' + each.value;
        if (const error& failure = results[index].failure) {
          problems_.add(("topic " + name + " needs ").append(setting).append(": ").append(failure.message()));
        } else {
          notice(("topic " + name + " now has ").append(setting));
        }
      }
    }
  }

  static std::string plan_of(const std::string& name, const saved_topic& topic) {
    return name + ": " + std::to_string(topic.missing) + " of " + std::to_string(topic.records) + " records to write";
  }

  void show_plan() {
    for (const auto& [name, topic] : topics_) work_.out.text += plan_of(name, topic) + '\n';
    for (const auto& [name, offsets] : groups_) work_.out.text += "group " + name + ": to be positioned\n";
    for (const auto& [name, topic] : topics_) {
      partition_logs logs;
      for (const auto& [id, part] : topic.partitions) logs[id] = part.log;
      check_written_records(name, topic, logs);
    }
    stop_at_problems("nothing was changed");
    notice("dry run: nothing was changed");
  }

  /// Topics with the same properties share a producer.
  static std::vector<std::string> properties_for(const saved_topic& topic, const producer_config& config) {
    std::vector<std::string> properties{"compression.type=zstd"};  // retention.bytes applies to the compressed size
    if (!topic.required_codec.empty())
      properties = {"compression.type=" + topic.required_codec, "compression.level=-1"};
    // Without idempotence, a broker appends the batches that are in flight after one that is too large, which changes
    // the order or leaves a gap.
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
    auto current = topics_.end();
    std::map<std::int32_t, std::int64_t> passed;
    sending.omits = [&](const message& record) {
      if (current == topics_.end() || current->first != record.topic) {
        current = topics_.find(std::string(record.topic));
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

  /// Reports saved records that the target has deleted or changed. They cannot be put before the others again. Returns
  /// whether there are none.
  bool check_written_records(const std::string& name, const saved_topic& topic, const partition_logs& logs) {
    std::map<std::int32_t, std::int64_t> deleted;
    std::int64_t lost = 0;
    bool has_other_times = false;
    for (const auto& [id, log] : logs) {
      const saved_partition& part = topic.partitions.at(id);
      lost += deleted[id] = std::max<std::int64_t>(log.from - part.first_offset(), 0);
      has_other_times = has_other_times || (part.has_append_time && !topic.may_be_original());
    }
    if (topic.records == 0 || (lost == 0 && !has_other_times)) return true;
    const std::string loss = lost == 0 ? "topic " + name + " has replaced the saved timestamps under LogAppendTime"
                                       : "topic " + name + " has lost " + std::to_string(lost) + " of its " +
                                             std::to_string(topic.records) + " saved records";
    // Retention in the saved topic itself is no failure of a restore, nor is one that the user has asked for.
    if (!has_other_times && (topic.may_be_original() || options_.keep_limits) &&
        are_overdue(topic, std::move(deleted), wall_clock_now(), work_.interrupted)) {
      print_warning("restore", loss + ", which were older than its retention.ms");
    } else {
      problems_.add(loss + "; leave it out with --exclude, or restore it to a cluster that lacks it");
    }
    return false;
  }

  /// Each restored record has one offset, also after compaction.
  void compare_counts(const partition_spans& restored) {
    std::map<std::string, partition_logs> logs;
    std::map<std::string, std::int64_t> written;
    for (const auto& [where, log] : restored) {
      logs[where.topic][where.partition] = log;
      written[where.topic] += log.to - topics_.at(where.topic).partitions[where.partition].log.to;
    }
    for (const auto& [name, topic] : topics_) {
      if (topic.records == 0) continue;
      if (written[name] != topic.missing) {
        problems_.add("topic " + name + " has got " + std::to_string(written[name]) + " records instead of " +
                      std::to_string(topic.missing) + "; check its other producers");
      } else if (check_written_records(name, topic, logs[name])) {
        notice(name + ": has all " + std::to_string(topic.records) + " records");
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
  bool has_new_ids_ = false;
  acks acks_ = acks::all;
  const int zstd_level_ = zstd_level_of(make_producer_config(options_.cluster));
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
                  "  kafka-cli restore monday\n"
                  "  kafka-cli restore monday returns --keep-records\n"
                  "The command fills missing and empty topics, and continues an interrupted restore.\n"
                  "It raises a retention limit that saved records exceed, and positions the saved groups.\n"
                  "Stop their consumers first, or pass --no-groups.\n");
  backups::declare_selection(restore, *options);
  restore.flag("--dry-run", options->dry_run, "Only check the backup and the cluster, and show the plan");
  const option lifts = restore.flag("--keep-records", options->keep_records,
                                    "Lift the limits under which a topic would delete or reject saved records");
  restore
      .flag("--no-keep-records", options->keep_limits, "Raise no retention limit, so that brokers delete old records")
      .excludes(lifts);
  const option groups =
      restore.add("-g,--group,--groups", options->groups, "Position only these groups, such as billing,audit")
          .split_at(',');
  restore.flag("--no-groups", options->omits_groups, "Position no groups").excludes(groups);
  restore.repeatable("--exclude", options->excluded, "Leave out these topics, such as canary,audit").split_at(',');
  restore.runs(backups::restore, options, client_kind::both, backups::check_options);
}

}  // namespace kafka::cli
