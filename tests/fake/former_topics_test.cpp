// SPDX-License-Identifier: Apache-2.0
// What consumers request of topics that they no longer read.
#include <atomic>

#include <kafka/share_consumer.hpp>

#include "fake/group_cluster.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct request_counts {
  /// The Metadata requests in a row that have named only t.
  std::atomic<int> without_former = 0;
};

struct changing_topics : request_counts, group_cluster {
  changing_topics() {
    cluster.create_topic("former");
    cluster.control(api_key::metadata, [this](fake_request& request) {
      const std::string body = request.body_json();
      const bool is_right = body.find("former") == std::string::npos && body.find("\"t\"") != std::string::npos;
      without_former = is_right ? without_former + 1 : 0;
      return request.pass();
    });
  }
  bool forgets(auto& reader) {
    without_former = 0;
    return until([&] { return reader.poll(10ms).empty() && without_former > 5; });
  }
};

TEST_CASE_METHOD(changing_topics, "a consumer stops requesting a former topic, and can use its successor") {
  const std::string way = GENERATE("classic", "kip848", "assign", "assign_topics");
  CAPTURE(way);
  consumer_config config = settings(way == "kip848" ? group_protocol::consumer : group_protocol::classic);
  config.connection.metadata_max_age = 200ms;
  consumer one(config);
  const auto read = [&](const std::string& topic) {
    if (way == "assign") return one.assign({{topic, 0}});
    way == "assign_topics" ? one.assign_topics({topic}) : one.subscribe({topic});
  };
  error ignored;
  read("former");
  REQUIRE(until([&] { return one.poll(10ms).empty() && one.is_at_end({"former", 0}); }));
  read("t");
  CHECK(forgets(one));
  cluster.delete_topic("former");
  cluster.create_topic("former");
  cluster.append("former", 0, {{.value = "new"}});
  if (way == "assign") one.commit(std::vector<group_offset>{{{"former", 0}, 0}});
  read("former");
  CHECK(until([&] { return one.poll(10ms, ignored).size() == 1; }));
}

TEST_CASE_METHOD(changing_topics, "a share consumer stops requesting a former topic") {
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "jobs"};
  config.connection.metadata_max_age = 200ms;
  share_consumer one(config);
  one.subscribe({"former"});
  CHECK(one.poll(1s).empty());
  one.subscribe({"t"});
  CHECK(forgets(one));
}

TEST_CASE_METHOD(group_cluster, "a group's leader keeps following a topic that only another member reads") {
  cluster.create_topic("theirs");
  consumer_config config = settings();
  consumer follower(config);
  config.connection.metadata_max_age = 200ms;
  consumer leader = member(config);
  REQUIRE(until([&] { return leader.poll(10ms).empty() && !leader.assigned().empty(); }));
  follower.subscribe({"theirs"});
  const auto has = [&](std::size_t count) {
    return leader.poll(10ms).empty() && follower.poll(10ms).empty() && follower.assigned().size() == count;
  };
  REQUIRE(until([&] { return has(1); }));
  CHECK_FALSE(until([&] { return !has(1); }, 2s));
  cluster.add_partitions("theirs", 2);
  CHECK(until([&] { return has(2); }));
}

}  // namespace
}  // namespace kafka
