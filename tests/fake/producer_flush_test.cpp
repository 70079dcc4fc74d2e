// SPDX-License-Identifier: Apache-2.0
// Who learns of the failure of a record that was sent without a callback.
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <future>
#include <kafka/async_producer.hpp>
#include <latch>
#include <thread>

#include "client/engine/sending/unreported_failures.hpp"
#include "fake/producer_scene.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// The broker rejects all records while `rejects` is set.
struct rejecting_scene : test::producer_scene {
  static constexpr broker_errc rejection = broker_errc::invalid_timestamp;

  rejecting_scene() {
    cluster.control(api_key::produce, [rejects = rejects](fake_request& request) {
      return *rejects ? request.fail(rejection) : request.pass();
    });
    config.log = [errors = errors](log_level level, std::string_view line) {
      if (level == log_level::error) errors->append(line);
    };
  }
  static error on_other_thread(const std::function<error()>& call) {
    return std::async(std::launch::async, call).get();
  }

  std::shared_ptr<std::atomic<bool>> rejects = std::make_shared<std::atomic<bool>>(true);
  std::shared_ptr<std::string> errors = std::make_shared<std::string>();
};

TEST_CASE_METHOD(rejecting_scene, "a sender's flush reports its failure once, although another thread flushed first") {
  if (GENERATE(false, true)) config.on_send = [](const message&, header_list&) { return [](const auto&) {}; };
  producer sender(config);
  error expected = rejection;
  SECTION("send") {
    sender.send(keyed("a"), detached);
  }
  SECTION("a record that waits for its topic") {
    sender.enqueue(keyed("a"));
  }
  SECTION("a record that fails at once") {
    sender.enqueue({.topic = ""});
    expected = client_errc::invalid_argument;
  }
  CHECK(on_other_thread([&] { return sender.flush(); }).code() == expected.code());
  CHECK_FALSE(on_other_thread([&] { return sender.flush(); }));
  CHECK(sender.flush().code() == expected.code());
  CHECK_FALSE(sender.flush());
  CHECK_FALSE(sender.close());
}

TEST_CASE_METHOD(rejecting_scene, "threads whose records fail in one batch all get the failure from flush",
                 "[real_time]") {
  producer sender(config);
  std::latch have_sent(3);
  const auto write = [&] {
    sender.send(keyed("a"), detached);
    have_sent.arrive_and_wait();
    return sender.flush();
  };
  std::future<error> results[] = {std::async(std::launch::async, write), std::async(std::launch::async, write),
                                  std::async(std::launch::async, write)};
  for (std::future<error>& result : results) CHECK(result.get() == rejection);
}

TEST_CASE_METHOD(rejecting_scene, "a failure that was reported reaches neither other senders nor later threads") {
  producer sender(config);
  *rejects = false;
  sender.send(keyed("a"), detached);
  sender.send(keyed("b"));
  *rejects = true;
  (void)on_other_thread([&] { return sender.send(keyed("c"), detached), error(); });
  CHECK(on_other_thread([&] { return sender.flush(); }) == rejection);
  CHECK_FALSE(on_other_thread([&] { return sender.flush(); }));  // this thread may have the sender's id
  CHECK_FALSE(sender.flush());
}

TEST_CASE_METHOD(rejecting_scene, "a sender's close reports its failure after another thread's flush or close") {
  const bool other_closes = GENERATE(false, true);
  producer sender(config);
  sender.send(keyed("a"), detached);
  CHECK(on_other_thread([&] { return other_closes ? sender.close() : sender.flush(); }) == rejection);
  CHECK(sender.close() == rejection);
  CHECK_FALSE(sender.close());
}

TEST_CASE_METHOD(rejecting_scene, "all asynchronous flushes in progress report a failure, and later ones do not") {
  boost::asio::io_context context;
  async::producer sender(context, config);
  while (!sender.try_send(keyed("a"))) context.run_one_for(10ms);
  std::vector<std::error_code> results;
  const auto flush = [&] { sender.async_flush([&](std::error_code result) { results.push_back(result); }); };
  flush();
  flush();
  while (results.size() < 2) context.run_one();
  context.restart();
  flush();
  while (results.size() < 3) context.run_one();
  CHECK(results == std::vector<std::error_code>{rejection, rejection, {}});
}

TEST_CASE("a sender whose failure was dropped to limit memory still gets a failure, once") {
  client::unreported_failures failures;
  const client::sender_id last = client::unreported_failures::senders_max + 10;
  for (client::sender_id one = 1; one <= last; ++one) failures.add({&one, 1}, 1, client_errc::timed_out);
  const auto flush = [&](client::sender_id one) { return failures.take(failures.begin_flush(one)); };
  CHECK(flush(last + 1));
  for (client::sender_id one = 1; one <= last; ++one) {
    REQUIRE(flush(one));
    REQUIRE_FALSE(flush(one));
  }
  CHECK_FALSE(flush(last + 1));
}

TEST_CASE_METHOD(rejecting_scene, "a producer that is destroyed logs how many records no callback reports") {
  *rejects = false;
  if (GENERATE(false, true)) config.on_send = [](const message&, header_list&) { return [](const auto&) {}; };
  {
    producer sender(config);
    sender.send(keyed("acknowledged"), detached);
    sender.send(keyed("awaited"));
    *rejects = true;
    sender.send(keyed("with a callback"), [](const delivery_result&) {});
    for (int count = 0; count < 3; ++count) sender.send(keyed("lost"), detached);
    sender.enqueue({.topic = "t", .partition = 7});
  }
  CHECK_THAT(*errors, Catch::Matchers::Contains("destroyed with 4 unacknowledged records"));
}

TEST_CASE_METHOD(rejecting_scene, "an asynchronous producer that is destroyed logs its records without its executor") {
  boost::asio::io_context context;
  {
    async::producer sender(context, config);
    while (!sender.try_send(keyed("a"))) context.run_one_for(10ms);
  }
  CHECK_THAT(*errors, Catch::Matchers::Contains("destroyed with 1 unacknowledged record "));
}

TEST_CASE_METHOD(rejecting_scene, "a producer that is destroyed logs nothing if its records were reported") {
  const int way = GENERATE(0, 1, 2, 3);
  if (way == 0) config.on_delivery = [](const delivery_batch&) {};
  if (way == 2) cluster.remove_all_controls();
  if (way == 2) cluster.control(api_key::produce, [](fake_request& request) { return request.swallow(); });
  {
    producer sender(config);
    sender.send(keyed("a"), detached);
    if (way == 1) CHECK(sender.flush());
    if (way == 2) CHECK(sender.close(0ms));
    if (way == 3) sender.purge(purge::all);
  }
  CHECK(errors->empty());
}

}  // namespace
}  // namespace kafka
