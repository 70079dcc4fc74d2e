// SPDX-License-Identifier: Apache-2.0
// The order of a client's completion handlers.
#include <algorithm>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>
#include <kafka/async.hpp>
#include <string>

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
    return asio::bind_executor(strand, [&order, number](error_code, auto...) { order.push_back(number); });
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

}  // namespace
}  // namespace kafka
