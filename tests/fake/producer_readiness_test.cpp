// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <boost/asio/deferred.hpp>
#include <future>

#include "fake/async_scene.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct readiness : async_scene {
  readiness() : async_scene(2) {}

  /// On a busy machine, a short timeout may pass before the first response.
  static bool times_out_with(producer& writer, const std::vector<std::string>& topics, std::string_view reason) {
    return until([&] {
      const error failure = writer.wait_ready(topics, 200ms);
      return failure == client_errc::timed_out && failure.cause().find(reason) != std::string::npos;
    });
  }
  void count_metadata_requests() {
    cluster.control(api_key::metadata, [seen = lookups](fake_request& request) {
      ++*seen;
      return request.pass();
    });
  }

  std::shared_ptr<std::atomic<int>> lookups = std::make_shared<std::atomic<int>>(0);
};

TEST_CASE_METHOD(readiness, "wait_ready succeeds on a healthy cluster, and asks the brokers again on every call") {
  producer writer(producing());
  CHECK_FALSE(writer.wait_ready({}, 1min));
  CHECK_FALSE(writer.wait_ready({"t", "t"}, 1min));
  cluster.stop_node(1);
  cluster.stop_node(2);
  CHECK(times_out_with(writer, {}, "connect_failed"));
  cluster.start_node(1);
  cluster.start_node(2);
  CHECK_FALSE(writer.wait_ready({"t"}, 1min));
}

TEST_CASE_METHOD(readiness, "try_send accepts a record right after wait_ready") {
  producer writer(producing());
  REQUIRE_FALSE(writer.wait_ready({"t"}, 1min));
  CHECK(writer.try_send({.topic = "t"}));

  async::producer other(context, producing());
  call& ready = new_call();
  other.async_wait_ready({"t"}, ready.handler());
  REQUIRE_FALSE(await(ready).code);
  error failure;
  CHECK_FALSE(other.try_send({.topic = ""}, failure));
  CHECK(failure == client_errc::invalid_argument);
  CHECK(other.try_send({.topic = "t"}, failure));
  CHECK_FALSE(failure);
}

TEST_CASE("wait_ready names a missing topic and does not create it") {
  const fake_cluster cluster;
  producer writer({.bootstrap_servers = cluster.bootstrap_servers(), .allow_auto_create_topics = true});
  CHECK(readiness::times_out_with(writer, {"absent"}, "UNKNOWN_TOPIC_OR_PARTITION"));
  CHECK(readiness::times_out_with(writer, {"absent"}, "topic absent"));
  CHECK_FALSE(cluster.topic_id("absent"));
}

TEST_CASE_METHOD(readiness, "wait_ready still names a missing topic if its last request gets no response") {
  producer writer(producing());
  REQUIRE_FALSE(writer.wait_ready({}, 1min));
  CHECK(until([&] {
    const auto hang = cluster.control(api_key::metadata, [seen = 0](fake_request& request) mutable {
      return ++seen == 1 ? request.pass() : request.swallow();
    });
    const error failure = writer.wait_ready({"absent"}, 500ms);
    cluster.remove_control(hang);
    return mentions(failure, "UNKNOWN_TOPIC_OR_PARTITION") && mentions(failure, "; then ");
  }));
}

TEST_CASE_METHOD(readiness, "wait_ready names a partition without a leader") {
  cluster.set_replicas("t", 0, {1});
  cluster.set_replicas("t", 1, {2});
  cluster.stop_node(2);
  producer writer(producing());
  CHECK(times_out_with(writer, {"t"}, "LEADER_NOT_AVAILABLE"));
  CHECK(times_out_with(writer, {"t"}, "t-1"));
  CHECK_FALSE(writer.wait_ready({}, 1min));
}

TEST_CASE_METHOD(readiness, "wait_ready fails for a leader that cannot be reached, until another broker leads") {
  cluster.move_leader("t", 0, 1);
  cluster.move_leader("t", 1, 2);
  const std::uint16_t closed_port = fake_cluster().port(1);
  cluster.set_advertised_address(2, "127.0.0.1", closed_port);
  producer_config config = producing();
  config.bootstrap_servers = "127.0.0.1:" + std::to_string(cluster.port(1));
  producer writer(config);
  CHECK(times_out_with(writer, {"t"}, std::to_string(closed_port)));

  async::producer other(context, config);
  call& waiting = new_call();
  other.async_wait_ready({"t"}, 1min, waiting.handler());
  REQUIRE(run_until([&] { return other.metrics().connections.failed > 0; }));
  CHECK_FALSE(waiting.is_over);
  cluster.move_leader("t", 1, 1);
  CHECK_FALSE(await(waiting).code);
}

TEST_CASE_METHOD(readiness, "wait_ready returns at once what waiting cannot resolve") {
  producer writer(producing());
  CHECK(writer.wait_ready({"t", ""}, 1min) == client_errc::invalid_argument);
  cluster.control(api_key::metadata,
                  [](fake_request& request) { return request.fail(broker_errc::topic_authorization_failed); });
  CHECK(writer.wait_ready({"t"}, 1min) == broker_errc::topic_authorization_failed);
  CHECK_FALSE(writer.close());
  CHECK(writer.wait_ready({}, 1min) == client_errc::closed);
}

TEST_CASE("wait_ready returns a rejected login at once") {
  const fake_cluster cluster({.security = {.protocol = security_protocol::sasl_plaintext}});
  producer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}};
  security_config& login = config.connection.security;
  login.protocol = security_protocol::sasl_plaintext;
  login.mechanism = "PLAIN";
  login.username = "nobody";
  login.password = "wrong";
  const error failure = producer(config).wait_ready({}, 1min);
  CHECK(failure);
  CHECK(failure != client_errc::timed_out);
}

TEST_CASE_METHOD(readiness, "wait_ready fails with would_deadlock inside a callback") {
  std::promise<error> inside;
  producer writer(producing());
  writer.send({.topic = "t"}, [&](const delivery_result&) { inside.set_value(writer.wait_ready({}, 1min)); });
  CHECK(inside.get_future().get() == client_errc::would_deadlock);
}

TEST_CASE_METHOD(readiness, "async_wait_ready waits until its topic is created, it is cancelled or the producer ends") {
  const std::string end = GENERATE("create", "cancel", "close", "destroy");
  CAPTURE(end);
  count_metadata_requests();
  std::optional<async::producer> writer(std::in_place, context, producing());
  call& waiting = new_call();
  writer->async_wait_ready({"late"}, 1min, waiting.failure, boost::asio::deferred)(waiting.handler());
  REQUIRE(run_until([&] { return *lookups >= 3; }));
  CHECK_FALSE(waiting.is_over);
  if (end == "create") {
    cluster.create_topic("late");
    CHECK_FALSE(await(waiting).code);
  } else if (end == "cancel") {
    waiting.cancel();
    CHECK(await(waiting).code == boost::asio::error::operation_aborted);
  } else if (end == "close") {
    call& closing = new_call();
    writer->async_close(closing.handler());
    await(closing);
    CHECK(waiting.failure == client_errc::closed);
  } else {
    writer.reset();
    CHECK(await(waiting).failure == client_errc::closed);
  }
}

TEST_CASE_METHOD(readiness, "a readiness request without a response does not delay the metadata of a send") {
  async::producer writer(context, producing());
  const auto send_to = [&](std::string_view topic) {
    call& sending = new_call();
    writer.async_send({.topic = topic}, sending.handler());
    return await(sending).code;
  };
  REQUIRE_FALSE(send_to("t"));
  cluster.control(api_key::metadata, [seen = lookups](fake_request& request) {
    return ++*seen == 1 ? request.swallow() : request.pass();
  });
  call& waiting = new_call();
  writer.async_wait_ready({"t"}, 1h, waiting.handler());
  REQUIRE(run_until([&] { return *lookups > 0; }));
  cluster.create_topic("late");
  CHECK_FALSE(send_to("late"));
  CHECK_FALSE(waiting.is_over);
}

TEST_CASE_METHOD(readiness, "async_wait_ready takes a timeout and an error, each of which is optional") {
  async::producer writer(context, producing());
  writer.async_wait_ready({"t"}, new_call().handler());
  writer.async_wait_ready({}, 1min, new_call().handler());
  call& with_error = new_call();
  writer.async_wait_ready({"t"}, with_error.failure, with_error.handler());
  for (call& one : calls) CHECK_FALSE(await(one).code);
  static_assert(std::is_same_v<decltype(writer.async_wait_ready({})), boost::asio::awaitable<void>>);
}

}  // namespace
}  // namespace kafka
