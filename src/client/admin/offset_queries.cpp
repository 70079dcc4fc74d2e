// SPDX-License-Identifier: Apache-2.0
// list_offsets: asks each partition's leader.
#include <map>

#include "client/admin/leader_operation.hpp"

namespace kafka::client {

namespace {

class offset_lookup : public leader_operation {
 public:
  offset_lookup(std::vector<assignment> queries, bool read_committed)
      : leader_operation(partitions_of(queries)), queries_(std::move(queries)), read_committed_(read_committed) {
    std::map<topic_partition, std::size_t> named;
    for (std::size_t item = 0; item < queries_.size(); ++item) {
      const position from = queries_[item].from;
      results_.push_back({queries_[item].topic, queries_[item].partition, -1, -1, {}});
      turns_.push_back(named[partition(item)]++);
      if (from.what() != position::kind::absolute || !is_open(item)) continue;
      results_[item].offset = from.value();  // nothing to look up
      if (from.value() >= 0) {
        complete(item);
      } else {
        complete(item, {client_errc::invalid_argument, to_string(partition(item)) + ": the offset is negative"});
      }
    }
  }

  std::vector<offset_result> result(const error& unfinished) {
    for (std::size_t item = 0; item < size(); ++item) results_[item].failure = outcome(item, unfinished);
    return std::move(results_);
  }

 private:
  static std::vector<topic_partition> partitions_of(const std::vector<assignment>& queries) {
    std::vector<topic_partition> out;
    out.reserve(queries.size());
    for (const assignment& one : queries) out.push_back({one.topic, one.partition});
    return out;
  }

  /// A request may name a partition only once: a second query about it goes into another request.
  std::size_t turn_of(std::size_t item) const override { return turns_[item]; }

  any_request ask_leader(const std::vector<named_partition>& led) override {
    return list_offsets(led, read_committed_, [this](const items& named) { return queries_[named.front()].from; });
  }

  void take(reply& answer) override {
    const auto* response = get_if<protocol::list_offsets_response>(&answer.response);
    if (!response) return;
    for (const auto& topic : response->topics) {
      for (const auto& partition : topic.partitions) {
        const items done = conclude({topic.name, partition.partition_index}, partition.error_code, std::nullopt,
                                    "ListOffsets to " + answer.broker);
        for (const std::size_t item : done) {
          if (partition.error_code != 0) continue;
          results_[item].offset = partition.offset;
          results_[item].timestamp = partition.timestamp;
          results_[item].leader_epoch = partition.leader_epoch;
        }
      }
    }
  }

  std::vector<assignment> queries_;
  bool read_committed_;
  std::vector<offset_result> results_;
  /// How many earlier queries are about the same partition.
  std::vector<std::size_t> turns_;
};

}  // namespace

admin_call<std::vector<offset_result>> admin_calls::list_offsets(std::vector<assignment> queries, bool read_committed) {
  return prepare<offset_lookup>(std::move(queries), read_committed);
}

}  // namespace kafka::client
