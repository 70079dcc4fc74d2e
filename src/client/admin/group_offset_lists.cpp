// SPDX-License-Identifier: Apache-2.0
// list_group_offsets: OffsetFetch, for several groups at once if the broker supports that (KIP-709).
#include <map>
#include <optional>
#include <set>

#include "client/admin/coordinated_operation.hpp"

namespace kafka::client {

namespace {

using protocol::offset_fetch_request;
using protocol::offset_fetch_response;

/// Newer versions identify topics only by id.
constexpr std::int16_t fetched_by_name_until = 9;
/// The newest version for requests about a single group.
constexpr std::int16_t one_group_until = 7;

/// The partitions of a query, by topic, for both forms of the request.
template <class Topic>
std::optional<std::vector<Topic>> topics_of(const group_query& query) {
  if (!query.partitions) return std::nullopt;
  std::vector<Topic> out;
  for (const topic_partition& one : std::set(query.partitions->begin(), query.partitions->end())) {
    if (check_topic(one)) continue;
    last_topic(out, one.topic).partition_indexes.push_back(one.partition);
  }
  return out;
}

class group_offset_lookup : public coordinated_operation {
 public:
  group_offset_lookup(std::vector<group_query> queries, bool require_stable)
      : coordinated_operation(names_of(queries)),
        queries_(std::move(queries)),
        require_stable_(require_stable),
        reported_(size()),
        asked_alone_(size(), false) {}

  std::vector<group_offsets> result(const error& unfinished) {
    std::vector<group_offsets> out;
    for (std::size_t item = 0; item < size(); ++item) {
      group_offsets& one = out.emplace_back();
      one.group_id = group(item);
      one.failure = outcome(item, unfinished);
      // What is known counts although some partitions have no answer yet.
      if (one.failure && is_open(item) && reported_[item]) one.failure = {};
      if (!one.failure) one.offsets = in_order(item, unfinished);
    }
    return out;
  }

 private:
  using found_offsets = std::map<topic_partition, group_offset_result>;

  static std::vector<std::string> names_of(const std::vector<group_query>& queries) {
    std::vector<std::string> names;
    for (const group_query& query : queries) names.push_back(query.group_id);
    return names;
  }

  question ask(const items& asked) override {
    offset_fetch_request request;
    request.require_stable = require_stable_;
    if (one_at_a_time_) {
      asked_alone_[asked.front()] = true;
      request.group_id = group(asked.front());
      request.topics = topics_of<offset_fetch_request::topic>(queries_[asked.front()]);
      return {std::move(request), one_group_until};
    }
    for (const std::size_t item : asked) {
      auto& added = request.groups.emplace_back();
      added.group_id = group(item);
      added.topics = topics_of<offset_fetch_request::group_topic>(queries_[item]);
    }
    return {std::move(request), fetched_by_name_until};
  }

  bool finds_another_way(const items& asked) override {
    if (asked_alone_[asked.front()]) return false;
    one_at_a_time_ = true;
    set_weight_max(1);
    return true;
  }

  void on_answer(reply& answer, const items& asked) override {
    auto* response = get_if<offset_fetch_response>(&answer.response);
    if (!response) return;
    const std::string context = "OffsetFetch to " + answer.broker + " for group ";
    if (response->groups.empty() && answer.version <= one_group_until) {
      const std::size_t item = asked.front();
      if (served(item, response->error_code, context + group(item))) take(item, response->topics, context);
      return;
    }
    for (auto& reported : response->groups) {
      const std::size_t item = find(asked, reported.group_id);
      if (item != size() && served(item, reported.error_code, context + reported.group_id))
        take(item, reported.topics, context);
    }
  }

  template <class Topic>
  void take(std::size_t item, const std::vector<Topic>& topics, const std::string& context) {
    found_offsets found;
    error passing;
    for (const Topic& topic : topics) {
      for (const auto& partition : topic.partitions) {
        const topic_partition where{topic.name, partition.partition_index};
        group_offset_result& one = found[where];
        one.stored = {where, partition.committed_offset, partition.committed_leader_epoch,
                      partition.metadata.value_or("")};
        if (partition.error_code == 0) continue;
        one.failure =
            error(static_cast<broker_errc>(partition.error_code), context + group(item) + ", " + to_string(where))
                .with_partition(where);
        one.stored.offset = -1;
        if (!is_passing_offset_error(one.failure)) continue;
        passing = one.failure;
        // Before version 2, errors of the whole group are reported here.
        if (passing != broker_errc::unstable_offset_commit) return ask_again(item, passing);
      }
    }
    reported_[item] = std::move(found);
    // A partition in an open transaction holds back no other, and its coordinator stays the same.
    passing ? retry(item, passing) : complete(item);
  }

  std::vector<group_offset_result> in_order(std::size_t item, const error& unfinished) const {
    std::vector<group_offset_result> out;
    const found_offsets& found = *reported_[item];
    const auto add = [&](group_offset_result one) {
      const bool is_late = unfinished == client_errc::timed_out && is_passing_offset_error(one.failure);
      if (is_late) one.failure = timed_out_after(one.failure);
      out.push_back(std::move(one));
    };
    if (!queries_[item].partitions) {
      for (const auto& [where, one] : found) add(one);
      return out;
    }
    for (const topic_partition& where : *queries_[item].partitions) {
      const auto reported = found.find(where);
      if (reported != found.end()) {
        add(reported->second);
      } else if (error bad = check_topic(where)) {
        out.push_back({{where}, std::move(bad)});
      } else {
        const error silent(client_errc::malformed_response, "the OffsetFetch response omits " + to_string(where));
        out.push_back({{where}, silent.with_partition(where)});
      }
    }
    return out;
  }

  std::vector<group_query> queries_;
  bool require_stable_;
  /// No value: the coordinator has not answered for the group yet.
  std::vector<std::optional<found_offsets>> reported_;
  std::vector<bool> asked_alone_;
  bool one_at_a_time_ = false;
};

}  // namespace

admin_call<std::vector<group_offsets>> admin_calls::list_group_offsets(std::vector<group_query> queries,
                                                                       bool require_stable) {
  return prepare<group_offset_lookup>(std::move(queries), require_stable);
}

}  // namespace kafka::client

std::vector<kafka::group_offsets> kafka::admin::list_group_offsets(const std::vector<group_query>& queries,
                                                                   bool require_stable) {
  return run(client::admin_calls::list_group_offsets(queries, require_stable));
}
std::vector<kafka::group_offsets> kafka::admin::list_group_offsets(const std::vector<group_query>& queries,
                                                                   bool require_stable, error& failure) {
  return run(client::admin_calls::list_group_offsets(queries, require_stable), &failure);
}
