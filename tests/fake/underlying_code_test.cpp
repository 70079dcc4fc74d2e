// SPDX-License-Identifier: Apache-2.0
// An error that wraps a last error gives the code of that one, at the public calls.
#include <kafka/admin.hpp>
#include <kafka/registry.hpp>

#include "fake/async_scene.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct failing_calls : async_scene {
  [[nodiscard]] producer_config impatient() const {
    producer_config out = producing();
    out.max_block = out.delivery_timeout = 3s;
    return out;
  }
  void stop_brokers() { cluster.stop_node(1); }
  /// Either stops the brokers, or lets them fail each request of this API. Returns the code that this leads to.
  std::error_code stop_or_fail(api_key key, broker_errc code) {
    if (GENERATE(true, false)) return stop_brokers(), make_error_code(client_errc::connect_failed);
    cluster.control(key, [code](fake_request& request) { return request.fail(code); });
    return make_error_code(code);
  }
  static void check(const error& failure, client_errc code, std::error_code underlying) {
    INFO(failure.message());
    CHECK(failure == code);
    CHECK(failure.underlying_code() == underlying);
  }
};

TEST_CASE("an error without an earlier error has its own code as the underlying code") {
  CHECK(error(client_errc::closed, "why").underlying_code() == make_error_code(client_errc::closed));
  CHECK_FALSE(error().underlying_code());
}

TEST_CASE_METHOD(failing_calls, "a producer's timeouts tell a missing topic from stopped brokers") {
  const bool is_stopped = GENERATE(false, true);
  if (is_stopped) stop_brokers();
  const std::error_code expected = is_stopped ? make_error_code(client_errc::connect_failed)
                                              : make_error_code(broker_errc::unknown_topic_or_partition);
  const message record{.topic = "missing"};
  SECTION("blocking") {
    producer sender(impatient());
    error failure;
    sender.send(record, failure);
    check(failure, client_errc::timed_out, expected);
    check(sender.wait_ready({"missing"}, 3s), client_errc::timed_out, expected);
    sender.enqueue(record, [](const delivery_result&) {});
    check(sender.flush(2s), client_errc::timed_out, expected);
    check(sender.close(100ms), client_errc::timed_out, expected);
  }
  SECTION("asynchronous") {
    async::producer sender(context, impatient());
    call& sending = new_call();
    call& cancelled = new_call();
    call& flushing = new_call();
    call& waiting = new_call();
    sender.async_send(record, sending.failure, sending.handler());
    sender.async_send(record, cancelled.failure, cancelled.handler());
    sender.async_flush(2s, flushing.failure, flushing.handler());
    sender.async_wait_ready({"missing"}, 3s, waiting.failure, waiting.handler());
    check(await(flushing).failure, client_errc::timed_out, expected);
    cancelled.cancel();
    check(await(cancelled).failure, client_errc::cancelled, expected);
    check(await(sending).failure, client_errc::timed_out, expected);
    check(await(waiting).failure, client_errc::timed_out, expected);
  }
}

TEST_CASE_METHOD(failing_calls, "a record that is not acknowledged in time has the code of its last attempt") {
  producer sender(impatient());
  sender.send({.topic = "t"});
  const std::error_code expected = stop_or_fail(api_key::produce, broker_errc::not_enough_replicas);
  error failure;
  sender.send({.topic = "t"}, failure);
  check(failure, client_errc::timed_out, expected);
}

TEST_CASE_METHOD(failing_calls, "a buffer that stays full because the brokers have stopped has their code") {
  producer_config config = producing();
  config.buffer_memory = 100'000;
  config.max_block = 3s;
  const std::string value(1000, 'v');
  const message record{.topic = "t", .value = value};
  const std::error_code expected = make_error_code(client_errc::connect_failed);
  SECTION("blocking") {
    producer sender(config);
    sender.send(record);
    stop_brokers();
    error failure;
    while (!failure) sender.send(record, [](const delivery_result&) {}, failure);
    check(failure, client_errc::buffer_full, expected);
  }
  SECTION("asynchronous") {
    async::producer sender(context, config);
    call& first = new_call();
    sender.async_send(record, first.handler());
    REQUIRE_FALSE(await(first).code);
    stop_brokers();
    while (sender.try_send(record, [](const delivery_result&) {})) continue;
    call& sending = new_call();
    sender.async_send(record, sending.failure, sending.handler());
    check(await(sending).failure, client_errc::buffer_full, expected);
  }
}

TEST_CASE_METHOD(failing_calls, "a transaction call that times out has the code of its last attempt") {
  const std::error_code expected = stop_or_fail(api_key::init_producer_id, broker_errc::coordinator_load_in_progress);
  producer_config config = producing();
  config.transactional_id = "id";
  error failure;
  producer(config).init_transactions(failure, 3s);
  check(failure, client_errc::timed_out, expected);
}

TEST_CASE_METHOD(failing_calls, "an offset query that times out has the code of its last attempt") {
  const std::error_code expected = stop_or_fail(api_key::list_offsets, broker_errc::offset_not_available);
  error failure;
  (void)consumer(settings()).end_offsets({{"t", 0}}, failure, 3s);
  check(failure, client_errc::timed_out, expected);

  async::consumer reader(context, settings());
  call& asking = new_call();
  reader.async_end_offsets({{"t", 0}}, 3s, asking.failure, asking.handler());
  check(await(asking).failure, client_errc::timed_out, expected);

  admin client({.bootstrap_servers = cluster.bootstrap_servers(), .api_timeout = 3s});
  check(client.list_offsets({{"t", 0, position::oldest()}}).at(0).failure, client_errc::timed_out, expected);
}

TEST_CASE_METHOD(failing_calls, "a lookup of committed offsets that times out has the code of its last attempt") {
  const std::error_code expected = stop_or_fail(api_key::offset_fetch, broker_errc::coordinator_load_in_progress);
  error failure;
  (void)consumer(settings()).committed({{"t", 0}}, failure, 3s);
  check(failure, client_errc::timed_out, expected);
}

TEST_CASE_METHOD(failing_calls, "a commit that times out has the code of its last attempt") {
  const std::error_code expected = stop_or_fail(api_key::offset_commit, broker_errc::coordinator_load_in_progress);
  async::consumer reader(context, settings());
  call& committing = new_call();
  reader.async_commit(std::vector<group_offset>{{{"t", 0}, 1}}, 3s, committing.failure, committing.handler());
  check(await(committing).failure, client_errc::timed_out, expected);
}

TEST_CASE_METHOD(failing_calls, "calls for metadata, an instance id or a schema have the code of a stopped server") {
  stop_brokers();
  const std::error_code expected = make_error_code(client_errc::connect_failed);
  consumer reader(settings());
  error failure;
  (void)reader.partitions_of("t", failure, 3s);
  check(failure, client_errc::timed_out, expected);
  (void)reader.instance_id(failure, 3s);
  check(failure, client_errc::timed_out, expected);
  (void)registry::client({.url = "http://" + cluster.bootstrap_servers(), .api_timeout = 3s}).by_id({1}, failure);
  check(failure, client_errc::timed_out, expected);
}

}  // namespace
}  // namespace kafka
