// SPDX-License-Identifier: Apache-2.0
// Which offsets a commit without explicit offsets leaves out.
#include <atomic>
#include <cstddef>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/producer.hpp>

#include "fake/group_cluster.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using partition_set = std::set<int>;

/// A member that has read and committed one record of each of three partitions.
struct committed_member : group_cluster {
  committed_member() : group_cluster(3) {
    with_both_protocols();
    watch();
    consumer_config config = settings();
    config.auto_commit = config.commit_first_position = false;
    reader.emplace(member(config));
    for (const int partition : all) receive(partition);
    REQUIRE(commit() == all);
  }
  committed_member(const committed_member&) = delete;
  committed_member& operator=(const committed_member&) = delete;
  ~committed_member() { cluster.remove_all_controls(); }

  void watch() {
    cluster.control(api_key::offset_commit, [this](fake_request& request) {
      constexpr std::string_view field = R"("partitionIndex":)";
      const std::string body = request.body_json();
      const std::lock_guard lock(mutex);
      last_request.clear();
      for (auto at = body.find(field); at != std::string::npos; at = body.find(field, at + 1))
        last_request.insert(std::stoi(body.substr(at + field.size())));
      return request.pass();
    });
  }
  consumer& self() { return reader.value(); }
  void receive(int partition) {
    cluster.append("t", partition, {{.value = "v"}});
    REQUIRE(until([&] { return self().poll(100ms).size() == 1; }));
  }
  /// The partitions of its request.
  partition_set commit() {
    self().commit();
    const std::lock_guard lock(mutex);
    return std::exchange(last_request, {});
  }
  void commit_offset(int partition, std::int64_t offset, std::string metadata = {}) {
    const std::int32_t epoch = cluster.leader_epoch("t", partition);
    self().commit(std::vector<group_offset>{{{"t", partition}, offset, epoch, std::move(metadata)}});
  }

  const partition_set all{0, 1, 2};
  std::mutex mutex;
  partition_set last_request;
  std::optional<consumer> reader;
};

TEST_CASE_METHOD(committed_member, "commit sends only the offsets that have changed") {
  receive(1);
  CHECK(commit() == partition_set{1});
  receive(2);
  receive(0);
  CHECK(commit() == partition_set{0, 2});
  for (const int partition : all) CHECK(stored(partition) == 2);

  receive(2);
  std::atomic<bool> is_done = false;
  self().commit_async([&](const error& failure) { is_done = !failure; });
  REQUIRE(until([&] { return is_done.load(); }));
  CHECK(last_request == partition_set{2});
}

TEST_CASE_METHOD(committed_member, "a commit without any change still asks the coordinator") {
  CHECK(commit().size() == 1);
  cluster.control(api_key::offset_commit, [](auto& one) { return one.fail(broker_errc::unknown_member_id); }, 1);
  error failure;
  self().commit(failure);
  CHECK(failure == broker_errc::unknown_member_id);
  self().commit(failure);
  CHECK(failure == broker_errc::illegal_generation);
}

TEST_CASE_METHOD(committed_member, "commit renews unchanged offsets after a few seconds") {
  CHECK(until([&] { return commit() == all; }, 10s));
  receive(1);
  CHECK(commit() == partition_set{1});
}

TEST_CASE_METHOD(committed_member, "explicit offsets are all sent, even if they are unchanged") {
  const std::int32_t epoch = cluster.leader_epoch("t", 1);
  self().commit(std::vector<group_offset>{{{"t", 1}, 1, epoch}, {{"t", 2}, 1, epoch}});
  CHECK(last_request == partition_set{1, 2});
  receive(0);
  CHECK(commit() == partition_set{0});
}

TEST_CASE_METHOD(committed_member, "commit repeats an offset that may no longer be the group's") {
  const std::vector<group_offset> earlier{{{"t", 2}, 0}};
  error failure;
  SECTION("after a commit of another offset") {
    commit_offset(2, 0);
  }
  SECTION("after a commit with metadata") {
    commit_offset(2, 1, "note");
  }
  SECTION("after a commit with another leader epoch") {
    self().commit(std::vector<group_offset>{{{"t", 2}, 1, -1}});
  }
  SECTION("after a commit that was applied, but has failed") {
    cluster.control(
        api_key::offset_commit, [](auto& one) { return one.apply_then_fail(broker_errc::unknown_server_error); }, 1);
    self().commit(earlier, failure);
    REQUIRE(failure);
  }
  SECTION("after a commit that has timed out") {
    cluster.control(api_key::offset_commit, [](auto& one) { return one.delay(500ms); }, 1);
    self().commit(earlier, failure, 100ms);
    REQUIRE(failure == client_errc::timed_out);
  }
  SECTION("during another commit") {
    cluster.control(api_key::offset_commit, [](auto& one) { return one.delay(500ms); }, 1);
    self().commit_async(earlier);
  }
  SECTION("after a seek") {
    self().seek({"t", 2}, position::at(1, cluster.leader_epoch("t", 2)));
  }
  receive(1);
  CHECK(commit() == partition_set{1, 2});
  CHECK(stored(2) == 1);
}

TEST_CASE_METHOD(committed_member, "commit leaves out nothing with a manual assignment") {
  self().unsubscribe();
  self().assign({{"t", 0, position::at(1)}, {"t", 1, position::at(1)}, {"t", 2, position::at(1)}});
  for (const int partition : all) receive(partition);
  REQUIRE(until([&] {
    error failure;
    self().commit(failure);  // rejected until the member has left
    return !failure;
  }));
  CHECK(commit() == all);
}

TEST_CASE_METHOD(committed_member, "commit leaves out nothing if transactions may commit offsets") {
  producer writer({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "p"});
  writer.init_transactions();
  writer.begin();
  writer.send_offsets(std::vector<group_offset>{{{"t", 2}, 0}}, self().group_metadata());
  writer.commit();
  REQUIRE(until([&] { return stored(2) == 0; }));
  CHECK(commit() == all);
  CHECK(stored(2) == 1);
}

TEST_CASE_METHOD(committed_member, "commit leaves out nothing that was committed before the assignment") {
  self().unsubscribe();
  REQUIRE(until([&] { return self().poll(0ms).empty() && self().assigned().empty(); }));
  self().subscribe({"t"});
  receive(1);
  CHECK(commit() == all);
}

}  // namespace
}  // namespace kafka
