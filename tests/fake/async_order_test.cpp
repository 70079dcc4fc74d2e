// SPDX-License-Identifier: Apache-2.0
// The order of a client's completion handlers.
#include <algorithm>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>
#include <exception>
#include <functional>
#include <kafka/async.hpp>
#include <memory>
#include <new>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "producer_scene.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
namespace asio = boost::asio;
using boost::system::error_code;
using test::producer_scene;

/// Acts as if the thread were preempted before it submits a handler, while another thread runs the context.
struct overtaken_executor {
  asio::io_context* context;

  template <class Function>
  void execute(Function function) const {
    context->run_for(100ms);
    function();
  }
  friend bool operator==(const overtaken_executor&, const overtaken_executor&) noexcept = default;
};

TEST_CASE_METHOD(producer_scene, "the handlers of flush and commit and close do not overtake that of an earlier send") {
  const std::string_view call = GENERATE(as<std::string_view>(), "flush", "commit", "close");
  config.transactional_id = "id";
  asio::io_context context;
  async::producer sender(context, config);
  std::string order;
  const auto note = [&](char letter) {
    return [&order, letter](error_code failed, auto...) { order += failed ? '!' : letter; };
  };
  sender.async_init_transactions([&](error_code) { sender.async_begin(note('b')); });
  while (order.empty()) context.run_one();
  sender.async_send(keyed("a"), asio::bind_executor(overtaken_executor{&context}, note('s')));
  if (call == "flush") sender.async_flush(note('e'));
  if (call == "commit") sender.async_commit(note('e'));
  if (call == "close") sender.async_close(note('e'));
  while (order.size() < 3) REQUIRE(context.run_one_for(1min) == 1);
  CHECK(order == "bse");
}

TEST_CASE_METHOD(producer_scene, "handlers on one strand keep their order when several threads run the context",
                 "[real_time]") {
  constexpr int count = 20'000;
  asio::thread_pool pool(4);
  const auto strand = asio::make_strand(pool);
  async::producer sender(pool, config);
  std::vector<int> order;
  const auto note = [&](int number) {
    return asio::bind_executor(strand, [&order, number](error_code, const auto&...) { order.push_back(number); });
  };
  for (int number = 1; number < count; ++number) sender.async_send(keyed("a"), note(number));
  sender.async_close(note(count));
  pool.join();
  CHECK(order.size() == count);
  CHECK(std::ranges::is_sorted(order));
}

TEST_CASE_METHOD(producer_scene, "a handler that blocks does not delay later handlers on other threads",
                 "[real_time]") {
  asio::thread_pool pool(2);
  async::producer sender(pool, config);
  std::promise<error_code> closed;
  hold.arm();
  sender.async_send(keyed("a"), [&](error_code, delivery) { hold.pass(); });
  sender.async_close([&](error_code failed) { closed.set_value(failed); });
  REQUIRE(hold.wait_until_held());
  CHECK(closed.get_future().wait_for(30s) == std::future_status::ready);
  hold.release();
  pool.join();
}

// --- handlers that are due at the same time

/// The executor of an io_context, which counts its tasks, and can be made to have no memory for them.
struct watched_executor {
  struct state {
    int tasks = 0;
    bool is_out_of_memory = false;
  };
  asio::io_context* context;
  state* watched;

  template <class Function>
  void execute(Function function) const {
    if (watched->is_out_of_memory) throw std::bad_alloc();
    ++watched->tasks;
    asio::post(*context, std::move(function));
  }
  [[nodiscard]] asio::execution_context& query(asio::execution::context_t /*what*/) const noexcept { return *context; }
  [[nodiscard]] static constexpr asio::execution::blocking_t query(asio::execution::blocking_t /*what*/) noexcept {
    return asio::execution::blocking_t::never;
  }
  friend bool operator==(const watched_executor&, const watched_executor&) noexcept = default;
};

/// Calls functions at once. A copy that tracks work owns `*work`.
struct tracking_executor {
  using work_property = asio::execution::outstanding_work_t;

  const std::shared_ptr<int>* work;
  std::shared_ptr<int> tracked = {};

  template <class Function>
  void execute(Function function) const {
    function();
  }
  [[nodiscard]] work_property query(work_property /*what*/) const noexcept {
    if (tracked) return work_property::tracked;
    return work_property::untracked;
  }
  [[nodiscard]] tracking_executor require(work_property::tracked_t /*what*/) const { return {work, *work}; }
  [[nodiscard]] tracking_executor require(work_property::untracked_t /*what*/) const { return {work}; }
  friend bool operator==(const tracking_executor&, const tracking_executor&) noexcept = default;
};

struct due_handlers_scene : producer_scene {
  /// A send of no records has completed when this returns.
  template <class Token>
  static void complete_at_once(async::producer& sender, Token token) {
    sender.async_send(std::vector<message>(), std::move(token));
  }
  /// A handler that adds the letter to `order`.
  [[nodiscard]] auto noting(char letter) {
    return [this, letter](error_code, const auto&...) { order += letter; };
  }

  std::string order;
  watched_executor::state watched;
  asio::io_context context;
};

TEST_CASE_METHOD(due_handlers_scene, "handlers that are due together need no task each") {
  async::producer sender(watched_executor{&context, &watched}, config);
  context.poll();
  context.restart();
  watched.tasks = 0;
  for (int count = 0; count < 1000; ++count) complete_at_once(sender, noting('a'));
  CHECK(order.empty());
  context.poll();
  CHECK(order.size() == 1000);
  CHECK(watched.tasks < 100);
}

TEST_CASE_METHOD(due_handlers_scene, "the handler of a flush follows the work that delivery callbacks have posted") {
  async::producer sender(context, config);
  // try_send accepts records only for a topic that the producer has found.
  sender.async_send(keyed("a"), noting('a'));
  sender.async_flush(noting('f'));
  while (order != "af") context.run_one();

  sender.async_send(keyed("b"), noting('b'));
  const auto post_work = [this](const delivery_result&) { asio::post(context, [this] { order += '-'; }); };
  REQUIRE(sender.try_send(keyed("c"), post_work));
  sender.async_flush(noting('f'));
  while (order.size() < 5) context.run_one();
  CHECK(order == "afb-f");
}

TEST_CASE_METHOD(due_handlers_scene, "the work on another context ends before its handler starts") {
  async::producer sender(context, config);
  const auto work = std::make_shared<int>();
  std::optional<bool> is_tracked_in_handler;
  const auto check_work = [&](error_code, const auto&) { is_tracked_in_handler = work.use_count() > 1; };
  complete_at_once(sender, asio::bind_executor(tracking_executor{&work}, check_work));
  CHECK(work.use_count() > 1);
  context.poll();
  CHECK(is_tracked_in_handler == false);
}

TEST_CASE_METHOD(due_handlers_scene, "the handlers after one that throws are called when the context runs again") {
  const bool is_on_strand = GENERATE(false, true);
  async::producer sender(context, config);
  asio::any_io_executor executor = context.get_executor();
  if (is_on_strand) executor = asio::make_strand(context);
  complete_at_once(sender, noting('a'));
  complete_at_once(sender,
                   asio::bind_executor(executor, [](error_code, const auto&) { throw std::domain_error("b"); }));
  complete_at_once(sender, noting('c'));
  complete_at_once(sender, asio::bind_executor(executor, noting('d')));
  CHECK_THROWS_AS(context.poll(), std::domain_error);
  CHECK(order == "a");
  context.poll();
  CHECK(order == "acd");
}

TEST_CASE_METHOD(due_handlers_scene, "the exceptions of coroutines that resume together leave the context one by one") {
  async::producer sender(context, config);
  const auto send_and_throw = [&]() -> asio::awaitable<void> {
    const std::vector<message> none;
    co_await sender.async_send(none);
    throw std::domain_error("after the send");
  };
  const auto rethrow = [](const std::exception_ptr& thrown) { std::rethrow_exception(thrown); };
  for (int count = 0; count < 3; ++count) asio::co_spawn(context, send_and_throw, rethrow);
  for (int count = 0; count < 3; ++count) CHECK_THROWS_AS(context.poll(), std::domain_error);
}

TEST_CASE_METHOD(due_handlers_scene, "no handler follows one that stops the context until that is restarted") {
  async::producer sender(context, config);
  complete_at_once(sender, noting('a'));
  complete_at_once(sender, [&](error_code, const auto&) { context.stop(); });
  complete_at_once(sender, noting('c'));
  context.poll();
  CHECK(order == "a");
  context.restart();
  context.poll();
  CHECK(order == "ac");
}

TEST_CASE_METHOD(due_handlers_scene, "a handler that runs the context lets the later handlers run") {
  const bool is_on_strand = GENERATE(false, true);
  async::producer sender(context, config);
  asio::any_io_executor executor = context.get_executor();
  if (is_on_strand) executor = asio::make_strand(context);
  const auto run_nested = [&](error_code, const auto&) {
    order += '(';
    context.poll();
    order += ')';
  };
  complete_at_once(sender, asio::bind_executor(executor, run_nested));
  complete_at_once(sender, noting('b'));
  complete_at_once(sender, noting('c'));
  context.poll();
  CHECK(order == "(bc)");
}

TEST_CASE_METHOD(due_handlers_scene, "a chain of operations that complete at once lets other work run in between") {
  async::producer sender(context, config);
  std::function<void(error_code, std::vector<delivery_result>)> again = [&](error_code, const auto&) {
    if (order.empty()) asio::post(context, [&] { order += '-'; });
    if (order.size() < 6) complete_at_once(sender, again);
    order += 'a';
  };
  complete_at_once(sender, again);
  context.poll();
  CHECK(order == "a-aaaaa");
}

TEST_CASE_METHOD(due_handlers_scene, "a call that has no memory to post its handler throws and holds up no other") {
  async::producer sender(watched_executor{&context, &watched}, config);
  sender.async_send(keyed("a"), noting('s'));  // lingers
  auto owned = std::make_shared<int>();
  const std::weak_ptr<int> weak = owned;
  watched.is_out_of_memory = true;
  CHECK_THROWS_AS(complete_at_once(sender, [owned = std::move(owned)](error_code, const auto&) {}), std::bad_alloc);
  watched.is_out_of_memory = false;
  CHECK(weak.expired());
  complete_at_once(sender, noting('b'));
  context.poll();
  CHECK(order == "b");
}

TEST_CASE_METHOD(due_handlers_scene, "destroying the context destroys due handlers that own the client") {
  const bool has_pending_send = GENERATE(false, true);
  std::optional<asio::io_context> own_context(std::in_place);
  auto sender = std::make_shared<async::producer>(*own_context, config);
  const auto owning = [&] { return [this, sender](error_code, const auto&) { order += 'a'; }; };
  if (has_pending_send) sender->async_send(keyed("a"), owning());
  complete_at_once(*sender, owning());
  complete_at_once(*sender, asio::bind_executor(context, owning()));
  const std::weak_ptr<async::producer> weak = sender;
  sender.reset();
  own_context.reset();
  CHECK(weak.expired());
  context.run();  // returns, because no handler keeps it running
  CHECK(order.empty());
}

TEST_CASE_METHOD(due_handlers_scene, "handlers that another context has queued outlive the client's context") {
  {
    asio::io_context own_context;
    async::producer sender(own_context, config);
    complete_at_once(sender, asio::bind_executor(context, noting('b')));
    complete_at_once(sender, noting('a'));
    complete_at_once(sender, asio::bind_executor(context, noting('c')));
    own_context.poll();
  }
  context.run();
  CHECK(order == "abc");
}

TEST_CASE_METHOD(due_handlers_scene, "a deferred send keeps its record for each time that it is started") {
  async::producer sender(context, config);
  std::string key(100, 'k');
  auto send = sender.async_send(keyed(key), asio::deferred);
  key.assign(100, '-');
  std::as_const(send)(noting('a'));
  std::as_const(send)(noting('b'));
  std::move(send)(noting('c'));
  sender.async_close(noting('d'));
  context.run();
  CHECK(order == "abcd");
  CHECK(written() == std::string(300, 'k'));
}

}  // namespace
}  // namespace kafka
