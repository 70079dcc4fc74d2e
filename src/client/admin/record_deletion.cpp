// SPDX-License-Identifier: Apache-2.0
// delete_records makes each partition's leader advance the log start offset. To delete all records of a partition, it
// looks up the end offset first and sends that offset, so that a retry does not delete records that were written since.
#include <algorithm>
#include <cstdint>
#include <map>

#include "client/admin/leader_operation.hpp"
#include "protocol/messages/delete_records.hpp"

namespace kafka::client {

namespace {

class record_deletion : public leader_operation {
 public:
  explicit record_deletion(const std::vector<records_before>& wanted)
      : leader_operation(partitions_in(wanted)), wanted_(wanted), oldest_(wanted.size(), -1) {
    for (std::size_t item = 0; item < wanted_.size(); ++item) {
      if (wanted_[item].offset < -1)
        complete(item,
                 {client_errc::invalid_argument, to_string(wanted_[item].partition) + ": the offset is negative"});
      if (wanted_[item].offset == -1) ends_[wanted_[item].partition] = {};
    }
  }

  std::vector<deleted_records> result(const error& unfinished) {
    std::vector<deleted_records> out;
    out.reserve(wanted_.size());
    for (std::size_t item = 0; item < wanted_.size(); ++item)
      out.push_back({std::move(wanted_[item].partition), oldest_[item], outcome(item, unfinished)});
    return out;
  }

 private:
  /// The high watermark of a partition at this call's first lookup. A repeated lookup can only lower `offset`, so that
  /// records that were written meanwhile are not deleted.
  struct log_end {
    std::int64_t offset = INT64_MAX;
    bool is_known = false;
  };

  [[nodiscard]] bool lacks_end(const topic_partition& where) const {
    const auto found = ends_.find(where);
    return found != ends_.end() && !found->second.is_known;
  }
  std::size_t turn_of(std::size_t item) const override { return lacks_end(partition(item)) ? 0 : 1; }

  any_request ask_leader(const std::vector<named_partition>& led) override {
    if (lacks_end(led.front().where)) {
      return list_offsets(led, false, [](const items&) { return position::newest(); });
    }
    protocol::delete_records_request request;
    request.timeout_ms = timeout_ms();
    for (const auto& [where, epoch, named] : led) {
      last_topic(request.topics, where.topic).partitions.push_back({where.partition, highest(where, named), {}});
    }
    return remote(std::move(request));
  }

  /// The offset before which records are deleted. If the caller named the partition several times, this is the highest
  /// of the offsets, or the end offset if the caller has asked to delete all of its records.
  [[nodiscard]] std::int64_t highest(const topic_partition& where, const items& named) const {
    if (const auto end = ends_.find(where); end != ends_.end()) return end->second.offset;
    std::int64_t offset = 0;
    for (const std::size_t item : named) offset = std::max(offset, wanted_[item].offset);
    return offset;
  }

  void take_ends(const protocol::list_offsets_response& response, const std::string& broker) {
    for (const auto& topic : response.topics) {
      for (const auto& one : topic.partitions) {
        const topic_partition where{topic.name, one.partition_index};
        const items done = conclude(where, one.error_code, std::nullopt, "ListOffsets to " + broker);
        if (done.empty() || one.error_code != 0) continue;
        log_end& end = ends_[where];
        end = {std::min(end.offset, one.offset), true};
        for (const std::size_t item : done) reopen(item);
      }
    }
  }

  /// After offset_out_of_range, looks up the end offset again and retries, if all records are to be deleted. A new
  /// leader's high watermark may lag behind that of the old leader, or its log may have been truncated.
  void ask_again(const topic_partition& where, const items& refused) {
    const auto end = ends_.find(where);
    if (end == ends_.end()) return;
    end->second.is_known = false;
    for (const std::size_t item : refused) {
      const error why = outcome(item, {});
      reopen(item);
      retry(item, why);
    }
  }

  void take(reply& answer) override {
    if (const auto* ends = get_if<protocol::list_offsets_response>(&answer.response))
      return take_ends(*ends, answer.broker);
    const auto* response = response_to<protocol::delete_records_request>(answer.response);
    if (!response) return;
    for (const auto& topic : response->topics) {
      for (const auto& one : topic.partitions) {
        const topic_partition where{topic.name, one.partition_index};
        const items done = conclude(where, one.error_code, std::nullopt, "DeleteRecords to " + answer.broker);
        for (const std::size_t item : done) oldest_[item] = one.error_code == 0 ? one.low_watermark : -1;
        if (static_cast<broker_errc>(one.error_code) == broker_errc::offset_out_of_range) ask_again(where, done);
      }
    }
  }

  std::vector<records_before> wanted_;
  std::vector<std::int64_t> oldest_;
  /// The end offsets of the partitions in which all records are to be deleted.
  std::map<topic_partition, log_end> ends_;
};

}  // namespace

admin_call<std::vector<deleted_records>> admin_calls::delete_records(const std::vector<records_before>& partitions) {
  return prepare<record_deletion>(partitions);
}

}  // namespace kafka::client

std::vector<kafka::deleted_records> kafka::admin::delete_records(const std::vector<records_before>& partitions) {
  return run(client::admin_calls::delete_records(partitions));
}
std::vector<kafka::deleted_records> kafka::admin::delete_records(const std::vector<records_before>& partitions,
                                                                 error& failure) {
  return run(client::admin_calls::delete_records(partitions), &failure);
}
