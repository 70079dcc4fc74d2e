// SPDX-License-Identifier: Apache-2.0
// Lists, alters and deletes the start offsets of share groups. The requests go to the group coordinator, not to the
// share coordinators.
#include "protocol/messages/share_offsets.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "client/admin/coordinated_operation.hpp"

namespace kafka::client {

namespace {

template <class Part>
error failure_of(const Part& part, const std::string& context, const std::string& name) {
  if (part.error_code == 0) return {};
  return {static_cast<broker_errc>(part.error_code), with_message(context + ", " + name, part.error_message)};
}

class share_offset_lookup : public coordinated_operation {
 public:
  explicit share_offset_lookup(std::vector<std::string> groups)
      : coordinated_operation(std::move(groups)), found_(size()) {
    refuse_nameless();
  }

  std::vector<share_group_offsets> result(const error& unfinished) {
    std::vector<share_group_offsets> out;
    for (std::size_t item = 0; item < size(); ++item) {
      // If the call ends while some partitions are still being retried, return the last response, with its errors per
      // partition, instead of failing the whole group.
      error failure = is_open(item) && !found_[item].empty() ? error() : outcome(item, unfinished);
      out.push_back({group(item), std::move(found_[item]), std::move(failure)});
    }
    return out;
  }

 private:
  using request = protocol::describe_share_group_offsets_request;

  question ask(const items& asked) override {
    request out;
    for (const std::size_t item : asked) out.groups.push_back({group(item), std::nullopt});
    return {remote(std::move(out))};
  }

  void on_answer(reply& answer, const items& asked) override {
    for (const auto& one : response_to<request>(answer.response)->groups) {
      const std::size_t item = find(asked, one.group_id);
      const std::string context =
          context_of("DescribeShareGroupOffsets", answer.broker, one.group_id, one.error_message);
      if (item == size() || !served(item, one.error_code, context)) continue;
      std::vector<share_offset>& all = found_[item];
      all.clear();
      for (const auto& topic : one.topics) {
        for (const auto& part : topic.partitions) {
          const topic_partition where{topic.topic_name, part.partition_index};
          all.push_back({where, part.error_code == 0 ? part.start_offset : -1, part.lag,
                         failure_of(part, context, to_string(where))});
        }
      }
      std::ranges::sort(all, {}, &share_offset::partition);
      const auto passing = std::ranges::find_if(all, is_passing_offset_error, &share_offset::failure);
      passing != all.end() ? retry(item, passing->failure) : complete(item);
    }
  }

  std::vector<std::vector<share_offset>> found_;
};

/// The base of the calls that alter or delete the offsets of one share group. admin_operation tracks and retries the
/// call as a whole (item 0); this class keeps the result of each partition or topic, by name.
class share_group_change : public coordinated_operation {
 protected:
  explicit share_group_change(std::string group) : coordinated_operation({std::move(group)}) { refuse_nameless(); }

  void set_outcome(const std::string& name, error why) {
    (is_passing_offset_error(why) ? passing_ : outcomes_[name]) = std::move(why);
  }
  [[nodiscard]] bool has_outcome(const std::string& name) const { return outcomes_.contains(name); }
  void end_answer() { passing_ ? ask_again(0, std::exchange(passing_, {})) : complete(0); }
  [[nodiscard]] error outcome_of(const std::string& name, const error& unfinished) const {
    if (has_outcome(name)) return outcomes_.at(name);
    const error whole = outcome(0, unfinished);
    return whole ? whole : error(client_errc::malformed_response, "the coordinator returned no result for " + name);
  }

 private:
  std::map<std::string, error> outcomes_;
  error passing_;
};

class share_offset_change : public share_group_change {
 public:
  share_offset_change(std::string group, std::vector<group_offset> offsets)
      : share_group_change(std::move(group)), offsets_(std::move(offsets)) {
    for (const group_offset& one : offsets_) {
      const std::string name = to_string(one.partition);
      if (error bad = check_topic(one.partition)) set_outcome(name, std::move(bad));
      if (one.offset < 0) set_outcome(name, {client_errc::invalid_argument, name + ": the offset is negative"});
    }
    if (std::ranges::all_of(offsets_,
                            [this](const group_offset& one) { return has_outcome(to_string(one.partition)); }))
      complete(0);
  }

  std::vector<partition_result> result(const error& unfinished) {
    std::vector<partition_result> out;
    out.reserve(offsets_.size());
    for (const group_offset& one : offsets_)
      out.push_back({one.partition, outcome_of(to_string(one.partition), unfinished)});
    return out;
  }

 private:
  using request = protocol::alter_share_group_offsets_request;

  question ask(const items&) override {
    std::map<topic_partition, std::int64_t> last;
    for (const group_offset& one : offsets_) last[one.partition] = one.offset;
    request out{group(0)};
    for (const auto& [where, offset] : last) {
      if (has_outcome(to_string(where))) continue;
      if (out.topics.empty() || out.topics.back().topic_name != where.topic) out.topics.push_back({where.topic});
      out.topics.back().partitions.push_back({where.partition, offset});
    }
    return {remote(std::move(out))};
  }

  void on_answer(reply& answer, const items&) override {
    const auto& response = *response_to<request>(answer.response);
    const std::string context = context_of("AlterShareGroupOffsets", answer.broker, group(0), response.error_message);
    if (!served(0, response.error_code, context)) return;
    for (const auto& topic : response.responses) {
      for (const auto& part : topic.partitions) {
        const std::string name = to_string(topic_partition{topic.topic_name, part.partition_index});
        set_outcome(name, failure_of(part, context, name));
      }
    }
    end_answer();
  }

  std::vector<group_offset> offsets_;
};

class share_offset_deletion : public share_group_change {
 public:
  share_offset_deletion(std::string group, std::vector<std::string> topics)
      : share_group_change(std::move(group)), topics_(std::move(topics)) {
    for (const std::string& topic : topics_) {
      if (error bad = check_name("topic", topic)) set_outcome(topic, std::move(bad));
    }
    if (std::ranges::all_of(topics_, [this](const std::string& topic) { return has_outcome(topic); })) complete(0);
  }

  std::vector<topic_result> result(const error& unfinished) {
    std::vector<topic_result> out;
    out.reserve(topics_.size());
    for (const std::string& topic : topics_) out.push_back({topic, ids_[topic], outcome_of(topic, unfinished)});
    return out;
  }

 private:
  using request = protocol::delete_share_group_offsets_request;

  question ask(const items&) override {
    request out{group(0)};
    for (const std::string& topic : std::set(topics_.begin(), topics_.end())) {
      if (!has_outcome(topic)) out.topics.push_back({topic});
    }
    return {remote(std::move(out))};
  }

  bool on_unknown_outcome(const items&) override { return may_be_gone_ = true; }

  void on_answer(reply& answer, const items&) override {
    const auto& response = *response_to<request>(answer.response);
    const std::string context = context_of("DeleteShareGroupOffsets", answer.broker, group(0), response.error_message);
    if (!served(0, response.error_code, context)) return;
    for (const auto& topic : response.responses) {
      const error why = failure_of(topic, context, topic.topic_name);
      set_outcome(topic.topic_name, may_be_gone_ && why == broker_errc::unknown_topic_or_partition ? error() : why);
      ids_[topic.topic_name] = topic.topic_id;
    }
    end_answer();
  }

  std::vector<std::string> topics_;
  std::map<std::string, uuid> ids_;
  /// Whether an earlier request, which got no response, may have deleted the offsets. If so, unknown_topic_or_partition
  /// counts as success.
  bool may_be_gone_ = false;
};

}  // namespace

admin_call<std::vector<share_group_offsets>> admin_calls::list_share_group_offsets(std::vector<std::string> groups) {
  return prepare<share_offset_lookup>(std::move(groups));
}
admin_call<std::vector<partition_result>> admin_calls::alter_share_group_offsets(std::string group,
                                                                                 std::vector<group_offset> offsets) {
  return prepare<share_offset_change>(std::move(group), std::move(offsets));
}
admin_call<std::vector<topic_result>> admin_calls::delete_share_group_offsets(std::string group,
                                                                              std::vector<std::string> topics) {
  return prepare<share_offset_deletion>(std::move(group), std::move(topics));
}

}  // namespace kafka::client

std::vector<kafka::share_group_offsets> kafka::admin::list_share_group_offsets(const std::vector<std::string>& groups) {
  return run(client::admin_calls::list_share_group_offsets(groups));
}
std::vector<kafka::share_group_offsets> kafka::admin::list_share_group_offsets(const std::vector<std::string>& groups,
                                                                               error& failure) {
  return run(client::admin_calls::list_share_group_offsets(groups), &failure);
}
std::vector<kafka::partition_result> kafka::admin::alter_share_group_offsets(const std::string& group,
                                                                             const std::vector<group_offset>& offsets) {
  return run(client::admin_calls::alter_share_group_offsets(group, offsets));
}
std::vector<kafka::partition_result> kafka::admin::alter_share_group_offsets(const std::string& group,
                                                                             const std::vector<group_offset>& offsets,
                                                                             error& failure) {
  return run(client::admin_calls::alter_share_group_offsets(group, offsets), &failure);
}
std::vector<kafka::topic_result> kafka::admin::delete_share_group_offsets(const std::string& group,
                                                                          const std::vector<std::string>& topics) {
  return run(client::admin_calls::delete_share_group_offsets(group, topics));
}
std::vector<kafka::topic_result> kafka::admin::delete_share_group_offsets(const std::string& group,
                                                                          const std::vector<std::string>& topics,
                                                                          error& failure) {
  return run(client::admin_calls::delete_share_group_offsets(group, topics), &failure);
}
