// SPDX-License-Identifier: Apache-2.0
// The race takes the example's 20 seconds, so its source is compiled into this program, which has virtual time.
#pragma push_macro("main")
#undef main
#define main example_main
#include "../../examples/time_limit.cpp"
#pragma pop_macro("main")

#include <kafka/fake_cluster.hpp>
#include <sstream>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

TEST_CASE("time_limit neither throws nor denies a written record if acknowledgement and timer are due together") {
  using std::chrono::seconds;
  kafka::fake_cluster cluster;
  cluster.create_topic("notes");
  asio::io_context context;
  kafka::async::producer producer(context, {.bootstrap_servers = cluster.bootstrap_servers()});
  // Another handler occupies the thread from the arrival of the record until after the time limit.
  const auto occupy = [] { kafka::test::wait_until([] { return false; }, seconds(21)); };
  cluster.control(kafka::api_key::produce, [&](const kafka::fake_request& request) {
    asio::post(context, occupy);
    return request.apply_then_delay(seconds(1));
  });

  const std::string text = "milk";
  std::exception_ptr thrown;
  asio::co_spawn(context, send(producer, text), [&](const std::exception_ptr& result) {
    thrown = result;
    context.stop();
  });
  std::ostringstream printed;
  std::streambuf* const before = std::cout.rdbuf(printed.rdbuf());
  context.run();
  std::cout.rdbuf(before);

  CHECK(cluster.end_offset("notes", 0) == 1);
  CHECK(thrown == nullptr);
  CHECK_THAT(printed.str(), Catch::Matchers::StartsWith("sent: offset 0") || Catch::Matchers::StartsWith("possibly"));
}
