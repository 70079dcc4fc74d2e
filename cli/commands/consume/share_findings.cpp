// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/share_findings.hpp"

#include <algorithm>

#include "cli/session/share_groups.hpp"

namespace kafka::cli {
namespace {

/// A partition counts as blocked if its oldest open record stays the same for this long.
constexpr std::chrono::seconds blocking_time{2};

class share_examination {
 public:
  share_examination(admin_session& admin, const std::string& group)
      : admin_(admin), group_(group), own_(settings_of_group(admin, group)) {}

  /// For a group that does not exist yet.
  [[nodiscard]] bool is_meant_to_share() const {
    return std::ranges::any_of(own_.entries, [](const config_entry& one) {
      return one.source == config_source::group &&
             (one.name.starts_with("share.") || one.name.starts_with("errors.deadletterqueue."));
    });
  }

  std::vector<finding> run(bool has_members, const interrupts& interrupted) {
    const std::string broker = std::to_string(admin_->describe_cluster().brokers.at(0).id);
    of_brokers_ = admin_->describe_configs({{config_resource::kind::broker, broker}}).at(0);
    const std::vector<share_offset> all = offsets();
    check_start(all);
    check_dead_letters();
    if (has_members) check_progress(all, interrupted);
    return found_;
  }

 private:
  [[nodiscard]] std::vector<share_offset> offsets() const {
    return admin_->list_share_group_offsets({group_}).at(0).offsets;
  }
  void add(verdict how, std::string text, std::string mend = {}) {
    found_.push_back({diagnosis_step::group, group_, how, std::move(text), std::move(mend)});
  }

  void check_start(const std::vector<share_offset>& all) {
    const bool has_begun =
        !all.empty() && std::ranges::all_of(all, [](const share_offset& one) { return one.start_offset >= 0; });
    if (has_begun || setting_in(own_, share_reset_key) != "latest") return;
    add(verdict::warning,
        "this share group starts at the latest offset, so it skips records written before it first reads a partition",
        command_for_oldest(group_));
  }

  void check_dead_letters() {
    const std::string topic = setting_in(own_, "errors.deadletterqueue.topic.name");
    if (topic.empty()) return;
    const auto unusable = [&](const std::string& why, std::string mend) {
      add(verdict::failed,
          "the dead-letter topic " + topic + " " + why + ", so failed records are dropped without a copy",
          std::move(mend));
    };
    constexpr std::string_view prefix_key = "errors.deadletterqueue.topic.name.prefix";
    const bool has_prefix = std::ranges::count(of_brokers_.entries, prefix_key, &config_entry::name) > 0;
    const std::string prefix = has_prefix ? setting_in(of_brokers_, prefix_key) : "dlq.";
    if (!topic.starts_with(prefix))
      return unusable("does not have the required prefix " + prefix, "use a topic whose name starts with " + prefix);
    const auto features = admin_->describe_features().features;
    if (std::ranges::none_of(features, [](const auto& one) { return one.name == "share.version" && one.level >= 2; }))
      return unusable("is not used while share.version is below 2", "upgrade the cluster feature share.version to 2");
    const std::string key = "errors.deadletterqueue.group.enable";
    const config_description settings = admin_->describe_configs({{config_resource::kind::topic, topic}}).at(0);
    if (settings.failure == broker_errc::unknown_topic_or_partition) {
      if (setting_in(of_brokers_, "errors.deadletterqueue.auto.create.topics.enable") != "true")
        return unusable("does not exist", "kafka-cli topics create " + topic + " --config " + key + "=true");
    } else if (settings.failure) {
      return add(verdict::skipped, "the dead-letter topic " + topic + ": " + settings.failure.message());
    } else if (setting_in(settings, key) != "true") {
      return unusable("does not have " + key + "=true", "kafka-cli configs set topic:" + topic + " " + key + "=true");
    }
    add(verdict::ok, "failed records go to the dead-letter topic " + topic);
  }

  /// Brokers do not show single records. But if most of the window behind the start offset is finished, few hold it.
  void check_progress(std::vector<share_offset> all, const interrupts& interrupted) {
    std::string limit = setting_in(own_, "share.partition.max.record.locks");
    if (limit.empty()) limit = setting_in(of_brokers_, "group.share.partition.max.record.locks");
    if (limit.empty()) return;
    const std::int64_t window = std::stoll(limit);
    std::erase_if(all, [&](const share_offset& one) {
      if (one.lag <= 0) return true;
      const std::int64_t behind =
          admin_->list_offsets({{one.partition.topic, one.partition.partition, position::newest()}}).at(0).offset -
          one.start_offset;
      return behind < window || behind - one.lag < window / 2;
    });
    if (all.empty()) return;
    interrupted.wait_until(std::chrono::steady_clock::now() + blocking_time);
    for (const share_offset& now : offsets()) {
      const auto before = std::ranges::find(all, now.partition, &share_offset::partition);
      if (before == all.end() || before->start_offset != now.start_offset || now.lag < before->lag) continue;
      add(verdict::warning,
          to_string(now.partition) + " is blocked: the record at offset " + std::to_string(now.start_offset) +
              ", or one shortly after it, has not been acknowledged, and the broker delivers at most " + limit +
              " offsets past it",
          "acknowledge the record or stop the member that holds it; share.partition.max.record.locks sets this limit");
    }
  }

  admin_session& admin_;
  const std::string& group_;
  config_description own_;
  config_description of_brokers_;
  std::vector<finding> found_;
};

}  // namespace

std::vector<finding> examine_share_group(admin_session& admin, const std::string& group,
                                         const interrupts& interrupted) {
  bool is_share = false;
  try {
    const group_description described = admin->describe_groups({group}).at(0);
    is_share = described.type == group_type::share;
    if (!is_share && described.failure != broker_errc::group_id_not_found) return {};
    share_examination examination(admin, group);
    is_share = is_share || examination.is_meant_to_share();
    if (is_share) return examination.run(!described.members.empty(), interrupted);
  } catch (const error& failure) {
    if (is_share) return {{diagnosis_step::group, group, verdict::skipped, failure.message()}};
  }
  return {};
}

}  // namespace kafka::cli
