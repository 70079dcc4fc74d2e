// SPDX-License-Identifier: Apache-2.0
// A job that outlasts its record lock. The client renews the lock, so no other member receives the job.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <iostream>
#include <kafka/async.hpp>

namespace asio = boost::asio;
using namespace std::chrono_literals;

asio::awaitable<void> convert(kafka::bytes_view) {
  asio::steady_timer work(co_await asio::this_coro::executor, 5s);
  co_await work.async_wait(asio::use_awaitable);
}

asio::awaitable<void> convert_one(kafka::async::share_consumer& films) {
  const kafka::acquired_records found = co_await films.async_poll();
  for (const kafka::acquired_record& film : found) {
    co_await convert(film.value());
    film.accept();
  }
  const std::vector<kafka::decided_range> failed = co_await films.async_flush();
  if (!failed.empty()) throw failed.front().failure;  // for example, the lock was lost
  std::cout << "converted on attempt " << (*found.begin()).attempt() << '\n';
}

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  kafka::admin admin({.bootstrap_servers = brokers});
  for (const kafka::topic_result& topic : admin.create_topics({{.name = "films"}})) {
    if (topic.failure && topic.failure != kafka::broker_errc::topic_already_exists) throw topic.failure;
  }
  const kafka::config_resource group{kafka::config_resource::kind::group, "converters"};
  for (const kafka::config_result& result : admin.alter_configs({{group, {{"share.auto.offset.reset", "earliest"}}}})) {
    if (result.failure) throw result.failure;
  }
  // Brokers accept such a short lock only if group.share.min.record.lock.duration.ms has been lowered.
  const bool is_short = !admin.alter_configs({{group, {{"share.record.lock.duration.ms", "2000"}}}}).at(0).failure;
  std::cout << (is_short ? "locks last 2 s\n" : "locks have the default duration\n");
  kafka::producer({.bootstrap_servers = brokers}).send("films", "7", "holidays");

  asio::io_context context;
  kafka::async::share_consumer films(context, {.bootstrap_servers = brokers,
                                               .group_id = "converters",
                                               .max_poll_interval = 1h,  // the maximum duration of a job
                                               .poll_records_max = 1,
                                               .log = kafka::log_to_stderr,  // says why a poll waits
                                               .exact_records = true});
  films.subscribe({"films"});
  std::exception_ptr thrown;
  asio::co_spawn(context, convert_one(films), [&](const std::exception_ptr& result) {
    thrown = result;
    films.async_close(5s, asio::detached);  // releases a film whose conversion has failed
  });
  context.run();  // returns when the consumer is closed
  if (thrown) std::rethrow_exception(thrown);
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
