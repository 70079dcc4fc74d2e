// SPDX-License-Identifier: Apache-2.0
// What the error of a cancelled async_send says.
#include <optional>

#include "fake/async_scene.hpp"

namespace kafka {
namespace {

struct cancelled_sends : async_scene {
  call& send(const message& record) {
    if (!writer) writer.emplace(context, config);
    call& out = new_call();
    writer->async_send(record, out.failure, out.handler());
    return out;
  }
  error cancel(call& sending) {
    sending.cancel();
    CHECK(await(sending).code == boost::asio::error::operation_aborted);
    CHECK(sending.failure == client_errc::cancelled);
    return sending.failure;
  }
  /// The reason appears when the producer has learned it, which the test cannot observe otherwise.
  error cancel_until_it_mentions(const message& record, std::string_view reason) {
    send(record);
    error last;
    CHECK(run_until([&] {
      last = cancel(send(record));
      return last.cause().find(reason) != std::string::npos;
    }));
    return last;
  }

  producer_config config = producing();
  std::optional<async::producer> writer;
};

TEST_CASE_METHOD(cancelled_sends, "a cancelled send to a missing topic names the topic and the error of the broker") {
  const error failure = cancel_until_it_mentions({.topic = "misspelled"}, "UNKNOWN_TOPIC_OR_PARTITION");
  CHECK(mentions(failure, "waiting for the metadata of topic misspelled"));
  CHECK(failure.outcome() == write_outcome::not_written);
}

TEST_CASE_METHOD(cancelled_sends, "a cancelled send to a cluster that is down names the failed connection") {
  cluster.stop_node(1);
  const error failure = cancel_until_it_mentions({.topic = "t"}, "connect_failed");
  CHECK(mentions(failure, std::to_string(cluster.port(1))));
  CHECK_FALSE(mentions(failure, "UNKNOWN_TOPIC"));
}

TEST_CASE_METHOD(cancelled_sends, "a cancelled send to a missing partition says how many the topic has") {
  REQUIRE_FALSE(await(send({.topic = "t"})).code);
  CHECK(mentions(cancel(send({.topic = "t", .partition = 7})), "has 2 partitions, so there is no partition 7"));
}

TEST_CASE_METHOD(cancelled_sends, "a cancelled send that found the buffer full names buffer.memory") {
  config.buffer_memory = 8192;
  REQUIRE_FALSE(await(send({.topic = "t"})).code);
  cluster.control(api_key::produce, [](fake_request& request) { return request.swallow(); });
  const std::string value(3000, 'v');
  for (int left = 8; left > 0; --left) send({.topic = "t", .value = value});
  const error failure = cancel_until_it_mentions({.topic = "t", .value = value}, "waiting for space in buffer.memory");
  CHECK(failure.outcome() == write_outcome::not_written);
}

TEST_CASE_METHOD(cancelled_sends, "a cancelled send whose batch is retried names the error of the broker") {
  REQUIRE_FALSE(await(send({.topic = "t"})).code);
  cluster.control(api_key::produce,
                  [](fake_request& request) { return request.fail(broker_errc::not_enough_replicas); });
  call& sending = send({.topic = "t"});
  REQUIRE(run_until([&] { return !writer->metrics().stalls.empty(); }));
  const error failure = cancel(sending);
  CHECK(mentions(failure, "waiting for its acknowledgement in topic t"));
  CHECK(mentions(failure, "NOT_ENOUGH_REPLICAS"));
  CHECK(failure.outcome() == write_outcome::unknown);
}

}  // namespace
}  // namespace kafka
