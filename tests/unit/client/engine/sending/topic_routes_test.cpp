// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/topic_routes.hpp"

#include "producer_parts.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

TEST_CASE_METHOD(producer_parts, "a thread sees a changed route at once and keeps an unchanged one") {
  CHECK_FALSE(routes.route_to("t"));
  publish("t", 1);
  const topic_route* const first = routes.route_to("t");
  publish("other", 1);
  publish("t", 1);
  CHECK(routes.route_to("t") == first);
  publish("t", 3);
  CHECK(routes.route_to("t")->queues.size() == 3);
  const topic_routes of_another_producer(config, records, mutex);
  CHECK_FALSE(of_another_producer.route_to("t"));
}

TEST_CASE_METHOD(producer_parts, "the time for which a partition is missing restarts when the topic grows") {
  CHECK(routes.missing_for({"t", 5}, 1, steady_time(1s)) == 0s);
  CHECK(routes.missing_for({"t", 5}, 1, steady_time(3s)) == 2s);
  CHECK(routes.missing_for({"t", 5}, 2, steady_time(4s)) == 0s);
}

TEST_CASE_METHOD(producer_parts, "a route outlives a partitioner that sends after the route was replaced") {
  std::weak_ptr<const void> in_old_route;
  config.custom_partitioner = [&](auto&&...) {
    view.racks.reset();
    publish("t", 2);
    CHECK(routes.route_to("t")->queues.size() == 2);
    CHECK_FALSE(in_old_route.expired());
    return 0;
  };
  in_old_route = view.racks = std::make_shared<std::map<std::int32_t, std::string>>();
  publish("t", 1);
  const message record{.topic = "t"};
  CHECK(topic_routes::choose_custom(*routes.route_to("t"), {&record, 1}).partition == 0);
  publish("t", 3);
  REQUIRE(routes.route_to("t"));
  CHECK(in_old_route.expired());
}

}  // namespace
}  // namespace kafka::client
