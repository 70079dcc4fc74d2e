// SPDX-License-Identifier: Apache-2.0
// alter_group_offsets sends an OffsetCommit without a member, delete_group_offsets an OffsetDelete.
#include <algorithm>
#include <map>
#include <set>

#include "client/admin/coordinated_operation.hpp"
#include "protocol/messages/group_offsets.hpp"

namespace kafka::client {

namespace {

/// Newer versions identify topics only by id.
constexpr std::int16_t topics_by_name_until = 9;

/// Partitions of one group, each with an outcome. A partition is open while the coordinator must still be asked about
/// it.
class group_offsets_change : public coordinated_operation {
 protected:
  using outcomes = std::map<topic_partition, error>;

  /// `refused`: partitions that are not sent to the coordinator, and why.
  group_offsets_change(const std::string& group, std::vector<topic_partition> partitions, outcomes refused = {})
      : coordinated_operation({group}), partitions_(std::move(partitions)), outcomes_(std::move(refused)) {
    refuse_nameless();
    for (const topic_partition& where : partitions_) {
      if (error bad = check_topic(where)) outcomes_[where] = std::move(bad);
    }
    const bool any_open =
        std::any_of(partitions_.begin(), partitions_.end(), [this](auto& one) { return is_open(one); });
    if (!any_open) complete(0);
  }

  [[nodiscard]] const std::vector<topic_partition>& partitions() const noexcept { return partitions_; }
  [[nodiscard]] bool is_open(const topic_partition& where) const { return !outcomes_.contains(where); }

  /// Stores the coordinator's result for each partition.
  template <class Topic>
  void take(const std::vector<Topic>& topics, const std::string& context) {
    error passing;
    for (const Topic& topic : topics) {
      for (const auto& partition : topic.partitions) {
        const topic_partition where{topic.name, partition.partition_index};
        const auto code = static_cast<broker_errc>(partition.error_code);
        if (code == broker_errc::none) {
          outcomes_[where] = {};
          continue;
        }
        const error why = error(code, context + ", " + to_string(where) + explanation(code)).with_partition(where);
        // A retry does not help if the topic or partition does not exist.
        if (why.retriable() && code != broker_errc::unknown_topic_or_partition) {
          causes_[where] = passing = why;
        } else {
          outcomes_[where] = why;
        }
      }
    }
    if (passing) return ask_again(0, passing);
    for (const topic_partition& where : partitions_) {
      if (is_open(where))
        outcomes_[where] =
            error(client_errc::malformed_response, context + ", " + to_string(where)).with_partition(where);
    }
    complete(0);
  }

  [[nodiscard]] error outcome_of(const topic_partition& where, const error& unfinished) const {
    if (const auto reported = outcomes_.find(where); reported != outcomes_.end()) return reported->second;
    const auto cause = causes_.find(where);
    if (unfinished != client_errc::timed_out || cause == causes_.end()) return outcome(0, unfinished);
    return timed_out_after(cause->second);
  }

 private:
  static std::string explanation(broker_errc code) {
    if (code != broker_errc::unknown_member_id && code != broker_errc::stale_member_epoch) return {};
    return ": while the group has members, only they can commit its offsets";
  }

  std::vector<topic_partition> partitions_;
  outcomes outcomes_;
  /// What the coordinator said last about partitions without an outcome.
  outcomes causes_;
};

class group_offsets_storing : public group_offsets_change {
 public:
  group_offsets_storing(const std::string& group, std::vector<group_offset> offsets)
      : group_offsets_change(group, partitions_in(offsets), impossible_among(offsets)), offsets_(std::move(offsets)) {}

  std::vector<group_offset_result> result(const error& unfinished) {
    std::vector<group_offset_result> out;
    for (group_offset& one : offsets_) {
      error failure = outcome_of(one.partition, unfinished);
      out.push_back({std::move(one), std::move(failure)});
    }
    return out;
  }

 private:
  /// The errors for offsets that no group can store. -1 on the wire would make the group forget its position.
  static outcomes impossible_among(const std::vector<group_offset>& offsets) {
    outcomes out;
    for (const group_offset& one : offsets) {
      if (one.offset < 0) {
        out[one.partition] = {client_errc::invalid_argument,
                              to_string(one.partition) + ": the offset is negative: " + std::to_string(one.offset)};
      } else if (one.metadata.size() > INT16_MAX) {
        out[one.partition] = {broker_errc::offset_metadata_too_large, to_string(one.partition)};
      }
    }
    for (auto& [where, why] : out) why = why.with_partition(where);
    return out;
  }

  question ask(const items&) override {
    std::map<topic_partition, const group_offset*> last;
    for (const group_offset& one : offsets_) {
      if (is_open(one.partition)) last[one.partition] = &one;
    }
    protocol::offset_commit_request request;
    request.group_id = group(0);
    for (const auto& [where, wanted] : last) {
      auto& partition = last_topic(request.topics, where.topic).partitions.emplace_back();
      partition.partition_index = where.partition;
      partition.committed_offset = wanted->offset;
      partition.committed_leader_epoch = wanted->leader_epoch;
      partition.committed_metadata = wanted->metadata;
    }
    return {std::move(request), topics_by_name_until};
  }

  void on_answer(reply& answer, const items&) override {
    const auto* response = get_if<protocol::offset_commit_response>(&answer.response);
    if (response) take(response->topics, "OffsetCommit to " + answer.broker + " for group " + group(0));
  }

  std::vector<group_offset> offsets_;
};

class group_offsets_deletion : public group_offsets_change {
 public:
  group_offsets_deletion(const std::string& group, std::vector<topic_partition> partitions)
      : group_offsets_change(group, std::move(partitions)) {}

  std::vector<partition_result> result(const error& unfinished) {
    std::vector<partition_result> out;
    for (const topic_partition& where : partitions()) out.push_back({where, outcome_of(where, unfinished)});
    return out;
  }

 private:
  question ask(const items&) override {
    protocol::offset_delete_request request;
    request.group_id = group(0);
    for (const topic_partition& where : std::set(partitions().begin(), partitions().end())) {
      if (!is_open(where)) continue;
      last_topic(request.topics, where.topic).partitions.push_back({where.partition});
    }
    return {remote(std::move(request))};
  }

  bool on_unknown_outcome(const items&) override { return may_be_gone_ = true; }

  void on_answer(reply& answer, const items&) override {
    const auto* response = response_to<protocol::offset_delete_request>(answer.response);
    if (!response) return;
    // A group without members is deleted with its last offset. So an earlier request succeeded; only its response was
    // lost.
    if (may_be_gone_ && static_cast<broker_errc>(response->error_code) == broker_errc::group_id_not_found)
      return complete(0);
    const std::string context = "OffsetDelete to " + answer.broker + " for group " + group(0);
    if (served(0, response->error_code, context)) take(response->topics, context);
  }

  bool may_be_gone_ = false;
};

}  // namespace

admin_call<std::vector<group_offset_result>> admin_calls::alter_group_offsets(const std::string& group,
                                                                              std::vector<group_offset> offsets) {
  return prepare<group_offsets_storing>(group, std::move(offsets));
}
admin_call<std::vector<partition_result>> admin_calls::delete_group_offsets(const std::string& group,
                                                                            std::vector<topic_partition> partitions) {
  return prepare<group_offsets_deletion>(group, std::move(partitions));
}

}  // namespace kafka::client

std::vector<kafka::group_offset_result> kafka::admin::alter_group_offsets(const std::string& group,
                                                                          const std::vector<group_offset>& offsets) {
  return run(client::admin_calls::alter_group_offsets(group, offsets));
}
std::vector<kafka::group_offset_result> kafka::admin::alter_group_offsets(const std::string& group,
                                                                          const std::vector<group_offset>& offsets,
                                                                          error& failure) {
  return run(client::admin_calls::alter_group_offsets(group, offsets), &failure);
}
std::vector<kafka::partition_result> kafka::admin::delete_group_offsets(
    const std::string& group, const std::vector<topic_partition>& partitions) {
  return run(client::admin_calls::delete_group_offsets(group, partitions));
}
std::vector<kafka::partition_result> kafka::admin::delete_group_offsets(const std::string& group,
                                                                        const std::vector<topic_partition>& partitions,
                                                                        error& failure) {
  return run(client::admin_calls::delete_group_offsets(group, partitions), &failure);
}
