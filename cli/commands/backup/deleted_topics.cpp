// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/deleted_topics.hpp"

#include <algorithm>
#include <future>
#include <utility>

#include "base/keys_of.hpp"
#include "cli/commands/copy/copy_checks.hpp"
#include "client/facade/tool_admin.hpp"

namespace kafka::cli::backups {
namespace {

topic_ids missing_on_all_brokers(admin& client, const topic_ids& topics) {
  const bool has_ids = std::ranges::any_of(topics, [](const auto& each) { return !each.second.is_zero(); });
  const std::vector<std::string> names = keys_of(topics);
  error ignored;  // a failed call returns no brokers or no topics, and so confirms nothing
  std::vector<std::future<std::map<std::string, topic_description>>> responses;
  for (const node& broker : client.describe_cluster(ignored).brokers) {
    responses.push_back(std::async(std::launch::async, &client::tool_admin::describe_topics_at, std::ref(client),
                                   broker.id, names, has_ids));
  }
  topic_ids out = responses.empty() ? topic_ids() : topics;
  for (auto& response : responses) {
    const std::map<std::string, topic_description> described = response.get();
    std::erase_if(out, [&](const auto& each) {
      const auto now = described.find(each.first);
      return now == described.end() || (now->second.failure != broker_errc::unknown_topic_or_partition &&
                                        !copying::ids_differ(now->second.id, each.second));
    });
  }
  return out;
}

}  // namespace

topic_ids confirm_deleted(const admin_session& admin, topic_ids suspects, const interrupts& interrupted) {
  if (suspects.empty()) return {};
  admin_session brief = admin.for_details();
  suspects = missing_on_all_brokers(*brief, suspects);
  if (suspects.empty()) return {};
  interrupted.wait_until(std::chrono::steady_clock::now() + std::chrono::seconds(1));
  return missing_on_all_brokers(*brief, suspects);
}

}  // namespace kafka::cli::backups
