// SPDX-License-Identifier: Apache-2.0
// Which records purge, flush and the end of a transaction cover.
#include <algorithm>
#include <future>

#include "producer_scene.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using test::producer_scene;
using test::record_outcome;

TEST_CASE_METHOD(producer_scene, "purge spares a later record while the IO thread is busy") {
  const purge what = GENERATE(purge::queued, purge::in_flight, purge::all);
  config.linger = 0ms;
  producer sender(config);
  hold.arm();
  sender.send(keyed("a"), [&](const delivery_result&) { hold.pass(); });
  REQUIRE(hold.wait_until_held());
  const record_outcome earlier;
  const record_outcome later;
  sender.send(keyed("b"), earlier.callback());
  sender.purge(what);
  sender.send(keyed("c"), later.callback());
  hold.release();
  CHECK_FALSE(later.get());
  CHECK((earlier.get() == client_errc::cancelled) == (what != purge::in_flight));
  CHECK(written() == (what == purge::in_flight ? "abc" : "ac"));
}

TEST_CASE_METHOD(producer_scene, "purge discards a record that waited for its topic and is in the partitioner") {
  const bool is_enqueued = GENERATE(false, true);
  call_from(false, [&](const message&) { hold.pass(); });
  producer sender(config);
  const record_outcome outcome;
  hold.arm();
  auto sent = std::async(std::launch::async, [&] {
    error failure;
    is_enqueued ? sender.enqueue(keyed("a"), outcome.callback()) : sender.send(keyed("a"), nullptr, failure);
    return failure;
  });
  REQUIRE(hold.wait_until_held());
  sender.purge(purge::queued);
  sender.enqueue(keyed("b"));
  hold.release();
  CHECK_FALSE(sender.flush());
  CHECK((is_enqueued ? outcome.get() : sent.get()) == client_errc::cancelled);
  CHECK(written() == "b");
}

TEST_CASE_METHOD(producer_scene,
                 "a send that is held up in a hook or partitioner neither joins nor fails the next transaction") {
  call_from(GENERATE(false, true), [&](const message&) { hold.pass(); });
  const bool commits = GENERATE(false, true);
  const std::string_view call = GENERATE(as<std::string_view>(), "send", "try_send", "enqueue");
  config.transactional_id = "id";
  producer sender(config);
  sender.init_transactions();
  sender.begin();
  sender.send(keyed("a"));
  const record_outcome outcome;
  hold.arm();
  auto sent = std::async(std::launch::async, [&] {
    error failure;
    if (call == "send") sender.send(keyed("b"), outcome.callback(), failure);
    if (call == "try_send") sender.try_send(keyed("b"), outcome.callback(), failure);
    if (call == "enqueue") sender.enqueue(keyed("b"), outcome.callback());
    if (failure) outcome.callback()(failure);
  });
  REQUIRE(hold.wait_until_held());
  commits ? sender.commit() : sender.abort();
  sender.begin();
  hold.release();
  sent.get();
  sender.send(keyed("c"));
  sender.commit();
  CHECK(outcome.get() == client_errc::invalid_state);
  CHECK(written() == "ac");
}

TEST_CASE_METHOD(producer_scene, "a record that is sent after its transaction failed is reported and never written") {
  config.transactional_id = "id";
  producer sender(config);
  sender.init_transactions();
  sender.begin();
  cluster.control(api_key::produce, [](fake_request& request) { return request.fail(broker_errc::invalid_record); }, 1);
  CHECK_THROWS_AS(sender.send(keyed("a")), error);
  sender.send(keyed("b"), detached);
  CHECK(sender.flush().severity() == error_class::abortable);
  CHECK_THROWS_AS(sender.commit(), error);
  sender.abort();
  sender.begin();
  sender.send(keyed("c"));
  sender.commit();
  CHECK(written() == "c");
}

TEST_CASE_METHOD(producer_scene, "flush and close without time succeed on an idle producer", "[real_time]") {
  config.connection.on_thread_start = [&](std::string_view) { hold.pass(); };
  hold.arm();
  producer sender(config);
  REQUIRE(hold.wait_until_held());
  CHECK_FALSE(sender.flush(0ms));
  hold.release();
  for (int round = 0; round < 100; ++round) {
    sender.send(keyed("a"));
    REQUIRE_FALSE(sender.flush(0ms));
  }
  CHECK_FALSE(sender.close(0ms));
}

TEST_CASE_METHOD(producer_scene,
                 "flush without time reports an earlier failure once and does not pass a running callback") {
  producer sender(config);
  sender.enqueue({.topic = ""});
  CHECK(sender.flush(0ms) == client_errc::invalid_argument);
  CHECK_FALSE(sender.flush(0ms));
  hold.arm();
  sender.enqueue({.topic = GENERATE(as<std::string_view>(), "", "t")}, [&](const delivery_result&) { hold.pass(); });
  auto flushed = std::async(std::launch::async, [&] { return sender.flush(); });
  REQUIRE(hold.wait_until_held());
  CHECK(sender.flush(0ms) == client_errc::timed_out);
  hold.release();
  CHECK_FALSE(flushed.get());
}

TEST_CASE("a commit that timed out and is retried after close reports an unknown outcome") {
  test::producer_scene scene;
  scene.config.transactional_id = "id";
  scene.cluster.control(api_key::end_txn, [](auto& request) { return request.fail(broker_errc::request_timed_out); });
  producer writer(scene.config);
  writer.init_transactions();
  writer.begin();
  writer.send(test::producer_scene::keyed("a"), detached);
  REQUIRE_FALSE(writer.flush());
  error failure;
  do {  // a commit that times out before its request is sent has a known outcome
    writer.commit(failure, 20ms);
    REQUIRE(failure == client_errc::timed_out);
  } while (std::ranges::count(scene.cluster.requests(), api_key::end_txn, &recorded_request::key) == 0);
  (void)writer.close();
  writer.commit(failure);
  CHECK(failure == client_errc::closed);
  CHECK(failure.outcome() == write_outcome::unknown);
}

}  // namespace
}  // namespace kafka
