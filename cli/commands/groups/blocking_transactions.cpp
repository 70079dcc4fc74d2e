// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/groups/blocking_transactions.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/keys_of.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

std::string text_of_blocking(const open_transaction& one, std::size_t partitions, timestamp_ms now) {
  std::string text = "read_committed consumers of " + to_string(one.partition) + " must wait at offset " +
                     std::to_string(one.producer.transaction_start);
  if (partitions > 1) text += ", and in " + std::to_string(partitions - 1) + " more partition(s),";
  text += one.transactional_id ? " for transaction " + *one.transactional_id : " for an open transaction";
  if (one.producer.producer_id >= 0) text += " of producer " + std::to_string(one.producer.producer_id);
  if (one.started >= 0)
    text += ", open for " + std::to_string(std::max<std::int64_t>(0, now - one.started) / 1000) + " s";
  if (one.is_untracked) text += "; if this lasts, use kafka-cli transactions find-hanging";
  return text;
}

/// Finds only the start offsets.
blocking_transactions transactions_within(admin_session& admin, const std::map<topic_partition, unread_range>& ranges) {
  std::vector<assignment> queries;
  queries.reserve(ranges.size());
  for (const auto& [where, range] : ranges) queries.push_back({where.topic, where.partition, position::newest()});
  blocking_transactions out;
  if (queries.empty()) return out;
  error unknown;
  for (const offset_result& each : admin->list_offsets(queries, true, unknown)) {
    const topic_partition where{each.topic, each.partition};
    if (!each.failure && each.offset >= ranges.at(where).begin && each.offset < ranges.at(where).end)
      out[where] = {where, {.transaction_start = each.offset}};
  }
  return out;
}

}  // namespace

blocking_transactions find_blocking_transactions(admin_session& admin,
                                                 const std::map<topic_partition, unread_range>& ranges) {
  blocking_transactions out = transactions_within(admin, ranges);
  if (out.empty()) return out;
  const std::vector<topic_partition> partitions = keys_of(out);
  std::vector<error> failed;
  std::vector<open_transaction> open = find_open_transactions(admin, partitions, failed);
  // A transaction starts before the last stable offset if its first records were deleted.
  std::erase_if(open, [&](const open_transaction& each) {
    return each.producer.transaction_start > out.at(each.partition).producer.transaction_start;
  });
  for (open_transaction& each : open)
    each.producer.transaction_start = out.at(each.partition).producer.transaction_start;
  // The others have ended meanwhile.
  if (failed.empty()) out.clear();
  if (open.empty()) return out;
  admin_session brief = admin.for_details();
  ask_coordinators(brief, open, failed);
  for (const open_transaction& each : open) out[each.partition] = each;
  return out;
}

void report_blocking_transactions(const blocking_transactions& found, std::set<std::string>& noticed,
                                  const char* advice) {
  constexpr std::size_t notices_max = 5;
  std::map<std::pair<timestamp_ms, std::int64_t>, std::vector<const open_transaction*>> by_age;
  for (const auto& [where, each] : found) by_age[{each.started, each.producer.producer_id}].push_back(&each);
  std::size_t count = 0;
  for (const auto& [key, parts] : by_age) {
    if (++count > notices_max) break;
    if (noticed.insert("producer " + std::to_string(key.second)).second)
      notice(text_of_blocking(*parts.front(), parts.size(), wall_clock_now()));
  }
  if (count > notices_max && noticed.insert("more producers").second)
    notice(std::to_string(by_age.size() - notices_max) + " more transaction(s) are open; " + advice);
}

void append_json_transaction(std::string& out, const open_transaction& transaction) {
  append_json_name(out, "open_transaction");
  out += '{';
  append_json_number(out, "offset", transaction.producer.transaction_start);
  append_json_text(out, "transactional_id", transaction.transactional_id);
  append_json_number(out, "producer_id", known(transaction.producer.producer_id));
  append_json_number(out, "started", known(transaction.started));
  out += '}';
}

}  // namespace kafka::cli
