// SPDX-License-Identifier: Apache-2.0
// Asynchronous calls with other completion tokens: a future, and a callback that is cancelled after a timeout.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>
#include <iostream>
#include <kafka/async.hpp>

namespace asio = boost::asio;

int main(int argc, char** argv) try {
  const std::string brokers = argc > 1 ? argv[1] : "127.0.0.1:9092";
  asio::thread_pool context(1);

  {
    kafka::async::admin admin(context.get_executor(), {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
    const auto created = admin.async_create_topics({{.name = "words", .partitions = 1}}, asio::use_future).get();
    const kafka::error& failure = created.at(0).failure;
    if (failure && failure != kafka::broker_errc::topic_already_exists) throw failure;
    std::cout << created.at(0).name << (failure ? " exists\n" : " created\n");

    kafka::async::producer producer(context.get_executor(),
                                    {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
    const kafka::message record{.topic = "words", .value = "hello"};
    const kafka::delivery sent = producer.async_send(record, asio::use_future).get();
    std::cout << "offset " << sent.offset << '\n';

    // Nothing arrives at the end of the partition, so the timer cancels this poll after 50 ms.
    kafka::async::consumer consumer(context.get_executor(),
                                    {.bootstrap_servers = brokers, .log = kafka::log_to_stderr});
    consumer.assign({{.topic = "words", .partition = 0, .from = kafka::position::newest()}});
    asio::cancellation_signal stop;
    std::promise<boost::system::error_code> over;
    consumer.async_poll(asio::bind_cancellation_slot(
        stop.slot(), [&](boost::system::error_code code, const kafka::records&) { over.set_value(code); }));
    asio::steady_timer timer(context, std::chrono::milliseconds(50));
    timer.async_wait([&](boost::system::error_code) { stop.emit(asio::cancellation_type::all); });
    const boost::system::error_code result = over.get_future().get();
    std::cout << "poll: " << (result == asio::error::operation_aborted ? "cancelled" : result.message()) << '\n';
  }
  context.join();
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
