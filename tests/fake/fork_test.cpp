// SPDX-License-Identifier: Apache-2.0
// What a child process may do with the clients of its parent.
#ifdef __linux__
#include <malloc.h>
#endif

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include <kafka/async_producer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>
#include <kafka/registry.hpp>

#include "client/runtime/codec_workers.hpp"
#include "client/runtime/runtime.hpp"
#include "support/catch.hpp"
#include "support/child_process.hpp"
#include "support/hold_point.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

std::string next_value(consumer& from) {
  const records polled = from.poll(30s);
  return polled.empty() ? "nothing" : std::string((*polled.begin()).value().view());
}

consumer member_of(const std::string& servers, const std::string& group) {
  return {servers, "t", group, offset_reset::earliest};
}

TEST_CASE("a child's loop ends instead of waiting for a dead letter of the parent's producer") {
  fake_cluster cluster;
  cluster.create_topic("t", 1);
  cluster.append("t", 0, {{.value = "poison"}});
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}};
  config.on_failure.dead_letters = dead_letters_to(sender, "dead");
  REQUIRE(result_in_child([&] {
            consumer reader(config);
            reader.assign({{"t", 0, position::oldest()}});
            error failure;
            reader.run([](const record_view&) { throw error(client_errc::malformed_record); }, failure);
            return failure == client_errc::invalid_state;
          }) == "true");
}

TEST_CASE("a child destroys inherited clients and records, and the parent's clients continue") {
  std::optional<fake_cluster> cluster(std::in_place);
  cluster->create_topic("t", 1);
  const std::string servers = cluster->bootstrap_servers();
  std::optional<producer> sender(producer_config{.bootstrap_servers = servers});
  std::optional<consumer> reader(member_of(servers, "g"));
  std::optional<admin> manager(admin_config{.bootstrap_servers = servers});
  std::optional<share_consumer> worker(std::in_place, servers, "t", "workers");
  std::optional<transactional_processor> processor(
      transactional_processor_config{.consumer = {.bootstrap_servers = servers, .group_id = "processors"},
                                     .producer = {.bootstrap_servers = servers, .transactional_id = "p"},
                                     .topics = {"t"}});
  sender->send({.topic = "t", .value = "before"});
  std::optional<records> polled(reader->poll(30s));
  REQUIRE(polled->size() == 1);
  std::optional<acquired_records> acquired;
  for (int tries = 0; tries < 300 && (!acquired || acquired->empty()); ++tries) {
    sender->send({.topic = "t", .value = "job"});  // a share group begins at the end of the log
    acquired.emplace(worker->poll(100ms));
  }
  REQUIRE(!acquired->empty());
  const std::string member = reader->group_metadata().member_id;

  REQUIRE(result_in_child([&] {
            polled.reset();
            acquired.reset();
            sender.reset();
            reader.reset();
            manager.reset();
            worker.reset();
            processor.reset();
            cluster.reset();
            return true;
          }) == "true");

  acquired->accept_all();
  worker->flush();
  REQUIRE(worker->metrics().released == 0);
  reader->seek({"t", 0}, position::at(sender->send({.topic = "t", .value = "after"}).offset));
  REQUIRE(next_value(*reader) == "after");
  reader->commit();
  REQUIRE(reader->group_metadata().member_id == member);
  REQUIRE(manager->list_topics().size() == 1);
}

TEST_CASE("in a child, the calls of inherited clients fail at once, and the parent's clients continue") {
  fake_cluster cluster;
  cluster.create_topic("t", 1);
  const std::string servers = cluster.bootstrap_servers();
  producer sender(producer_config{.bootstrap_servers = servers});
  consumer reader = member_of(servers, "g");
  admin manager(admin_config{.bootstrap_servers = servers});
  share_consumer worker(servers, "t", "workers");
  transactional_processor processor({.consumer = {.bootstrap_servers = servers, .group_id = "processors"},
                                     .producer = {.bootstrap_servers = servers, .transactional_id = "p"},
                                     .topics = {"t"}});
  std::optional<registry::client> schemas(registry::config{.url = "http://" + servers});
  const message one{.topic = "t", .value = "before"};
  sender.send(one);

  const std::function<void(error&)> calls[] = {
      [&](error& why) { sender.send(one, why); },
      [&](error& why) { sender.send(one, detached, why); },
      [&](error& why) { (void)sender.try_send(one, nullptr, why); },
      [&](error& why) { sender.enqueue(one, [&](const delivery_result& result) { why = result.error(); }); },
      [&](error& why) { why = sender.flush(); },
      [&](error& why) { why = sender.wait_ready({"t"}); },
      [&](error& why) { sender.abort(why); },
      [&](error& why) { (void)sender.instance_id(why); },
      [&](error& why) {
        sender.purge(purge::all);
        why = sender.close();
      },
      [&](error& why) { (void)reader.poll(5min, why); },
      [&](error& why) { reader.seek({"t", 0}, position::oldest(), why); },
      [&](error& why) { reader.commit(why); },
      [&](error& why) { reader.commit_async([&](const error& result) { why = result; }); },
      [&](error& why) { (void)reader.end_offsets({{"t", 0}}, why); },
      [&](error& why) { reader.run([](const record_view&) {}, why); },
      [&](error& why) { reader.run_parallel(2, [](const record_view&) {}, why); },
      [&](error& why) {
        reader.pause(reader.assigned());
        why = reader.close();
      },
      [&](error& why) { (void)manager.list_topics(false, why); },
      [&](error& why) { why = manager.close(); },
      [&](error& why) { (void)worker.poll(5min, why); },
      [&](error& why) { (void)worker.flush(why); },
      [&](error& why) { why = worker.close(); },
      [&](error& why) { processor.run([](const record_view&, transactional_output&) {}, why); },
      [&](error& why) { why = processor.close(); },
      [&](error& why) {
        (void)schemas->list_subjects(why);
        schemas.reset();
      },
  };
  for (const auto& call : calls) {
    INFO("call " << &call - calls);
    CHECK(result_in_child([&] {
            error why;
            call(why);
            return why == client_errc::invalid_state && why.cause().find("fork") != std::string::npos;
          }) == "true");
  }

  REQUIRE(next_value(reader) == "before");
  REQUIRE(sender.send(one).offset == 1);
}

TEST_CASE("in a child, the guards of inherited clients do nothing, and the parent's clients continue") {
  fake_cluster cluster;
  cluster.create_topic("t", 1);
  const std::string servers = cluster.bootstrap_servers();
  producer sender(producer_config{.bootstrap_servers = servers, .transactional_id = "p"});
  consumer reader(consumer_config{.bootstrap_servers = servers, .group_id = "g", .read_committed = false});
  reader.subscribe({"t"});
  sender.init_transactions();
  sender.begin();
  sender.send({.topic = "t", .value = "before"});
  REQUIRE(next_value(reader) == "before");
  const std::string member = reader.group_metadata().member_id;

  REQUIRE(result_in_child([&] {
            const close_guard closing_sender(sender);
            const close_guard closing_reader(reader);
            return true;
          }) == "true");

  sender.commit();
  reader.commit();
  REQUIRE(reader.group_metadata().member_id == member);
}

TEST_CASE("a child replaces an inherited producer, and sends and reads with clients of its own") {
  fake_cluster cluster;
  cluster.create_topic("t", 1);
  const producer_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  producer sender(config);
  sender.send({.topic = "t", .value = "parent"});

  REQUIRE(result_in_child([&] {
            sender = producer(config);
            consumer reader = member_of(config.bootstrap_servers, "g");
            return next_value(reader) == "parent" && sender.send({.topic = "t", .value = "child"}).offset == 1;
          }) == "true");

  REQUIRE(sender.send({.topic = "t", .value = "parent"}).offset == 2);
}

TEST_CASE("a child destroys an asynchronous producer after notify_fork, and the parent's continues") {
  fake_cluster cluster;
  cluster.create_topic("t", 1);
  std::optional<boost::asio::io_context> context(std::in_place);
  std::optional<async::producer> sender(std::in_place, context->get_executor(),
                                        producer_config{.bootstrap_servers = cluster.bootstrap_servers()});
  const auto send = [&] {
    std::optional<std::int64_t> offset;
    sender->async_send({.topic = "t", .value = "x"}, [&](boost::system::error_code failure, const delivery& sent) {
      offset = failure ? -1 : sent.offset;
    });
    while (!offset && context->run_one_for(30s) != 0) {
    }
    return offset;
  };
  REQUIRE(send() == 0);

  context->notify_fork(boost::asio::io_context::fork_prepare);
  REQUIRE(result_in_child([&] {
            context->notify_fork(boost::asio::io_context::fork_child);
            sender.reset();
            context.reset();
            return true;
          }) == "true");
  context->notify_fork(boost::asio::io_context::fork_parent);

  REQUIRE(send() == 1);
}

#if __GLIBC__ == 2 && __GLIBC_MINOR__ >= 33
TEST_CASE("a daemon uses an asynchronous producer that was made before its fork, and its memory does not grow") {
  fake_cluster cluster;
  cluster.create_topic("t", 1);
  boost::asio::io_context context;
  async::producer sender(context.get_executor(), producer_config{.bootstrap_servers = cluster.bootstrap_servers()});
  const std::string value(100'000, 'x');
  const auto heap_after = [&](int records) {
    for (int left = records; left > 0; --left) {
      bool is_sent = false;
      sender.async_send({.topic = "t", .value = value},
                        [&](boost::system::error_code failure, const delivery&) { is_sent = !failure; });
      while (!is_sent) context.run_one();
    }
    return mallinfo2().uordblks + mallinfo2().hblkhd;
  };

  context.notify_fork(boost::asio::io_context::fork_prepare);
  REQUIRE(result_in_child([&] {
            context.notify_fork(boost::asio::io_context::fork_child);
            const std::size_t before = heap_after(5);
            return heap_after(50) < before + 10 * value.size();
          }) == "true");
  context.notify_fork(boost::asio::io_context::fork_parent);
}
#endif

TEST_CASE("a child ends a client's workers while one of the parent runs a task") {
  const auto running = client::make_threaded_runtime({});
  hold_point in_task;
  std::optional<client::codec_workers> workers(std::in_place, producer_config{.compression_threads = 1}, *running);
  in_task.arm();
  workers->outlet().post([&] { in_task.pass(); }, nullptr);
  REQUIRE(in_task.wait_until_held());
  CHECK(result_in_child([&] {
          workers.reset();
          return true;
        }) == "true");
  in_task.release();
}

TEST_CASE("a child starts workers of its own while those of the parent are alive") {
  const fake_cluster cluster;
  const producer_config config{
      .bootstrap_servers = cluster.bootstrap_servers(), .compression = compression::zstd, .compression_threads = 2};
  const std::string value(200'000, 'x');
  producer sender(config);
  sender.send({.topic = "t", .value = value});

  REQUIRE(result_in_child([&] {
            sender = producer(config);
            return sender.send({.topic = "t", .value = value}).offset == 1 && !sender.close();
          }) == "true");

  REQUIRE(sender.send({.topic = "t", .value = value}).offset == 2);
}

}  // namespace
}  // namespace kafka::test
