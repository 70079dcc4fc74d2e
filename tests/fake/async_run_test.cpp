// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run.
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <optional>
#include <stdexcept>

#include "fake/async_scene.hpp"
#include "support/heap_watch.hpp"

namespace kafka {
namespace {

/// Offsets 0 to 9 of partition 0, in one batch. The handler calls `act` for the record at offset 3.
struct running_loop : async_scene {
  using task = boost::asio::awaitable<void>;
  using offsets = std::vector<std::int64_t>;

  running_loop() {
    cluster.append("t", 0, std::vector<fake_record>(10, {.value = "v"}));
    config.auto_commit = false;
    config.fetch_wait_max = std::chrono::milliseconds(10);
    config.log = [](log_level, std::string_view) {};
  }
  call& run(async::consumer::run_options options = {}) {
    if (!reader) {
      reader.emplace(context, config);
      reader->subscribe({"t"});
    }
    call& out = new_call();
    reader->async_run(
        std::move(options), [this](const record_view& one) { return handle(one); }, out.failure, out.handler());
    return out;
  }
  task handle(const record_view& one) {
    if (one.offset() == 3 && act) {
      const auto once = std::exchange(act, nullptr);
      co_await once();
    }
    handled.push_back(one.value() == "v" ? one.offset() : -1);
  }
  /// The handler waits at offset 3 until `gate` expires.
  call& run_to_gate() {
    act = [this] { return wait_at_gate(); };
    call& out = run();
    REQUIRE(run_until([this] { return !act; }));
    return out;
  }
  void close() {
    call& closing = new_call();
    reader->async_close(closing.handler());
    CHECK_FALSE(await(closing).code);
  }
  task wait_at_gate() {
    boost::system::error_code code;
    co_await gate.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, code));
    if (!is_gate_open) throw boost::system::system_error(code);
  }
  void open_gate() {
    is_gate_open = true;
    gate.cancel();
  }

  consumer_config config = settings();
  boost::asio::steady_timer gate{context, std::chrono::hours(1)};
  bool is_gate_open = false;
  std::function<task()> act;
  offsets handled;
  std::optional<async::consumer> reader;
};

TEST_CASE_METHOD(running_loop, "async_run handles and commits records as they arrive, until it is stopped") {
  config.group_protocol = GENERATE(group_protocol::classic, group_protocol::consumer);
  if (config.group_protocol == group_protocol::consumer)
    config.heartbeat_interval = consumer_config().heartbeat_interval;
  call& loop = run();
  REQUIRE(run_until([&] { return stored() == 10; }));
  reader->wakeup();
  cluster.append("t", 0, {{.value = "v"}});
  REQUIRE(run_until([&] { return stored() == 11; }));
  CHECK(handled == offsets{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10});
  CHECK_FALSE(loop.is_over);
  reader->stop();
  CHECK_FALSE(await(loop).code);
  CHECK_FALSE(await(run()).code);
}

TEST_CASE_METHOD(running_loop, "a commit that async_run holds back does not undo a later async_commit") {
  config.loop_commit_interval = std::chrono::hours(1);
  config.commit_first_position = false;
  call& loop = run();
  REQUIRE(run_until([&] { return stored() == 10; }));
  cluster.append("t", 0, {{.value = "v"}});
  REQUIRE(run_until([&] { return handled.size() == 11; }));
  context.poll();
  const std::vector<group_offset> rewound{{{"t", 0}, 5}};
  call& commit = new_call();
  reader->async_commit(rewound, commit.handler());
  CHECK_FALSE(await(commit).code);
  reader->stop();
  CHECK_FALSE(await(loop).code);
  close();
  CHECK(stored() == 5);
}

TEST_CASE_METHOD(running_loop, "stop and a partial cancellation let the handler of async_run finish its record") {
  const bool stops = GENERATE(true, false);
  call& loop = run_to_gate();
  stops ? reader->stop() : loop.cancel(boost::asio::cancellation_type::partial);
  context.poll();
  CHECK_FALSE(loop.is_over);
  open_gate();
  CHECK(await(loop).code == (stops ? boost::system::error_code() : boost::asio::error::operation_aborted));
  CHECK(handled == offsets{0, 1, 2, 3});
  close();
  CHECK(stored() == 4);
}

TEST_CASE_METHOD(running_loop, "a terminal cancellation of async_run cancels the handler, whose record comes again") {
  call& loop = run_to_gate();
  loop.cancel();
  CHECK(await(loop).code == boost::asio::error::operation_aborted);
  REQUIRE(run_until([&] { return stored() == 3; }));
  run();
  REQUIRE(run_until([&] { return stored() == 10; }));
  CHECK(handled == offsets{0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
}

TEST_CASE_METHOD(running_loop, "async_close cancels the handler of async_run and commits only finished records") {
  config.auto_commit = GENERATE(true, false);
  call& loop = run_to_gate();
  close();
  CHECK(await(loop).failure == client_errc::closed);
  CHECK(stored() == 3);
  CHECK(await(run()).failure == client_errc::closed);
}

TEST_CASE_METHOD(running_loop, "the handler of async_run may await async_close, and its record stays valid") {
  act = [this] { return reader->async_close(); };
  CHECK(await(run()).failure == client_errc::closed);
  CHECK(handled == offsets{0, 1, 2, 3});
  CHECK(stored() == 3);
}

TEST_CASE_METHOD(running_loop, "async_run starts each handler on its strand, even if the previous one left it") {
  namespace asio = boost::asio;
  reader.emplace(context, config);
  reader->subscribe({"t"});
  const auto leave_strand = [this](const record_view& one) -> task {
    const asio::any_io_executor own = co_await asio::this_coro::executor;
    if (own.target<asio::strand<asio::any_io_executor>>()->running_in_this_thread()) handled.push_back(one.offset());
    co_await asio::post(asio::bind_executor(context, asio::use_awaitable));
  };
  call& loop = new_call();
  reader->async_run(leave_strand, loop.handler());
  REQUIRE(run_until([&] { return stored() == 10; }));
  CHECK(handled == offsets{0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
  reader->stop();
  CHECK_FALSE(await(loop).code);
}

TEST_CASE_METHOD(running_loop, "destroying the consumer ends async_run with closed, also from its handler") {
  if (GENERATE(true, false)) {
    call& loop = run_to_gate();
    reader.reset();
    CHECK(await(loop).failure == client_errc::closed);
  } else {
    act = [this]() -> task { co_return reader.reset(); };
    CHECK(await(run()).failure == client_errc::closed);
    CHECK(handled.size() == 4);
  }
}

TEST_CASE_METHOD(running_loop, "destroying the context destroys a handler of async_run that owns the consumer") {
  std::weak_ptr<async::consumer> watched;
  {
    boost::asio::io_context own;
    const auto owned = std::make_shared<async::consumer>(own, config);
    watched = owned;
    owned->subscribe({"t"});
    bool is_waiting = false;
    const auto wait = [&, owned](const record_view& one) -> task {
      boost::asio::steady_timer timer(own, std::chrono::hours(1));
      is_waiting = one.offset() == 3;
      if (is_waiting) co_await timer.async_wait(boost::asio::use_awaitable);
    };
    owned->async_run(wait, [](boost::system::error_code) {});
    while (!is_waiting) own.run_one();
  }
  CHECK(watched.expired());
}

TEST_CASE_METHOD(running_loop, "a handler that throws ends async_run, and the next poll returns its record") {
  const bool commits = GENERATE(true, false);
  act = [&]() -> task {
    if (commits) {
      co_await reader->async_commit();
      CHECK(stored() == 4);
    }
    throw std::runtime_error("out of paper");
  };
  const error failure = await(run()).failure;
  CHECK(failure == client_errc::handler_failed);
  CHECK(mentions(failure, "offset 3 of t-0: out of paper"));
  REQUIRE(run_until([&] { return stored() == 3; }));
  std::int64_t first = -1;
  reader->async_poll([&](boost::system::error_code, const records& found) { first = found.begin()->offset(); });
  REQUIRE(run_until([&] { return first >= 0; }));
  CHECK(first == 3);
}

TEST_CASE_METHOD(running_loop, "async_run with the default token throws an exception that has the handler's own") {
  act = []() -> task { throw std::runtime_error("out of paper"); };
  reader.emplace(context, config);
  reader->subscribe({"t"});
  std::exception_ptr thrown;
  boost::asio::co_spawn(context, reader->async_run([this](const record_view& one) { return handle(one); }),
                        [&](std::exception_ptr with) { thrown = std::move(with); });
  REQUIRE(run_until([&] { return thrown != nullptr; }));
  try {
    std::rethrow_exception(thrown);
  } catch (const boost::system::system_error& failure) {
    CHECK(std::error_code(failure.code()) == client_errc::handler_failed);
    CHECK(std::string_view(failure.what()).starts_with("offset 3 of t-0: out of paper"));
  }
}

TEST_CASE_METHOD(running_loop, "a commit from outside async_run does not cover the record in progress") {
  act = [this] {
    (void)reader->position_of({"t", 0});  // tells the engine that the handler has received its record
    return wait_at_gate();
  };
  run();
  REQUIRE(run_until([this] { return !act; }));
  call& committing = new_call();
  reader->async_commit(committing.handler());
  CHECK_FALSE(await(committing).code);
  CHECK(stored() <= 3);
}

TEST_CASE_METHOD(running_loop, "a seek in the handler of async_run applies at once") {
  act = [this]() -> task { co_return reader->seek({"t", 0}, position::at(8)); };
  run();
  REQUIRE(run_until([&] { return stored() == 10; }));
  CHECK(handled == offsets{0, 1, 2, 3, 8, 9});
}

TEST_CASE_METHOD(running_loop, "async_run commits within a poll even if its handler never waits") {
  reader.emplace(context, config);
  reader->subscribe({"t"});
  cluster.append("t", 1, std::vector<fake_record>(400, {.value = "v"}));
  std::int64_t seen = 0;
  const auto work = [&](const record_view& one) -> task {
    if (one.partition() == 0) co_return;
    until([] { return false; }, std::chrono::milliseconds(20));
    seen = stored(1);
    if (seen > 0) reader->stop();
  };
  call& loop = new_call();
  reader->async_run(work, loop.handler());
  CHECK_FALSE(await(loop).code);
  CHECK(seen < 400);
}

TEST_CASE_METHOD(running_loop, "async_run excludes polls and other loops, and needs a handler") {
  call& loop = run_to_gate();
  CHECK(await(run()).failure == client_errc::invalid_state);
  call& refused = new_call();
  reader->async_poll(refused.failure, refused.handler());
  CHECK(await(refused).failure == client_errc::invalid_state);
  loop.cancel();
  await(loop);
  reader->pause({{"t", 0}});
  reader->async_poll(new_call().handler());
  CHECK(await(run()).failure == client_errc::invalid_state);
  call& empty = new_call();
  reader->async_run(nullptr, empty.failure, empty.handler());
  CHECK(await(empty).failure == client_errc::invalid_argument);
}

TEST_CASE_METHOD(running_loop, "on_error of async_run receives a failed commit, and ends the loop if it throws") {
  config.commit_first_position = false;
  cluster.control(api_key::offset_commit,
                  [](fake_request& request) { return request.fail(broker_errc::offset_metadata_too_large); });
  call& loop = run({.on_error = [](const error& problem) { throw problem; }});
  CHECK(await(loop).failure == broker_errc::offset_metadata_too_large);
}

TEST_CASE_METHOD(running_loop, "async_run without on_error ends if the group denies access") {
  cluster.control(api_key::join_group,
                  [](fake_request& request) { return request.fail(broker_errc::group_authorization_failed); });
  CHECK(await(run()).failure == broker_errc::group_authorization_failed);
}

TEST_CASE_METHOD(running_loop, "async_run does not allocate for each record") {
  cluster.append("t", 0, std::vector<fake_record>(19'990, {.value = "v"}));
  handled.reserve(20'000);
  run_to_gate();
  open_gate();
  const support::heap_watch heap;
  while (handled.size() < 20'000) context.run_one();
  CHECK(heap.allocations() < 5000);
}

}  // namespace
}  // namespace kafka
