// SPDX-License-Identifier: Apache-2.0
// Commits whose offsets do not all have the same result.
#include "group/offsets.hpp"
#include "support/catch.hpp"

namespace kafka::group {
namespace {

struct mixed_commits {
  /// Sends the next commit and responds with one code for each of its partitions. Returns the offsets that were sent.
  std::vector<std::int64_t> exchange(const std::vector<broker_errc>& codes) {
    now += std::chrono::minutes(1);
    const auto sent = commits.next_commit({"g", "me", {}, 3}, ids, now);
    REQUIRE(sent);
    protocol::offset_commit_response response;
    response.topics.emplace_back().name = first.topic;
    std::vector<std::int64_t> out;
    for (const auto& partition : sent->request.topics.at(0).partitions) {
      const auto code = static_cast<std::int16_t>(codes.at(out.size()));
      response.topics[0].partitions.push_back({partition.partition_index, code, {}});
      out.push_back(partition.committed_offset);
    }
    commits.on_commit(&response, {}, "b:1", true, now);
    return out;
  }

  offsets commits{std::chrono::milliseconds(100), std::chrono::seconds(1), 1};
  steady_time now;
  topic_ids ids;
  const topic_partition first{"t", 0};
  const topic_partition second{"t", 1};
};

TEST_CASE_METHOD(mixed_commits, "a commit with a rejected partition fails even if the retry of another succeeds") {
  commits.commit(1, {{first, {10}}, {second, {20}}}, never);
  commits.commit(2, {{second, {21}}}, never);
  exchange({broker_errc::offset_metadata_too_large, broker_errc::coordinator_load_in_progress});
  REQUIRE(commits.take_committed().empty());
  CHECK(exchange({broker_errc::none}) == std::vector<std::int64_t>{21});
  const auto results = commits.take_committed();
  REQUIRE(results.size() == 2);
  CHECK(results[0].failure == broker_errc::offset_metadata_too_large);
  CHECK_FALSE(results[1].failure);
}

TEST_CASE_METHOD(mixed_commits, "a late commit for a deleted topic fails and keeps the offset of the new topic") {
  uuid deleted;
  deleted.bytes[0] = 1;
  ids["t"].bytes[0] = 2;
  commits.commit(1, {{first, {2, -1, {}, ids["t"]}}}, never, ids);
  commits.commit(2, {{first, {900, -1, {}, deleted}}}, never, ids);
  CHECK(exchange({broker_errc::none}) == std::vector<std::int64_t>{2});
  const auto results = commits.take_committed();
  REQUIRE(results.size() == 2);
  CHECK_FALSE(results[0].failure);
  CHECK(results[1].failure == broker_errc::unknown_topic_id);
}

}  // namespace
}  // namespace kafka::group
