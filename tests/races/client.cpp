// SPDX-License-Identifier: Apache-2.0
// Uses the C++ clients from as many threads as their contracts allow.
#include <algorithm>
#include <atomic>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>
#include <functional>
#include <set>
#include <stdexcept>
#include <stop_token>

#include <kafka/async.hpp>
#include <kafka/kafka.hpp>
#include <kafka/share_consumer.hpp>

#include "races/rounds.hpp"

namespace kafka::test::races {
namespace {

using namespace std::chrono_literals;
using boost::asio::use_future;

template <class Config>
Config config_of(const round& play) {
  Config config{.bootstrap_servers = play.brokers};
  config.log = [](auto&&...) {};
  if (play.has_tls()) {
    config.connection.security.protocol = security_protocol::ssl;
    config.connection.security.ca_location = play.ca;
  }
  return config;
}

producer_config sending_config(const round& play) {
  constexpr std::array codecs{compression::none, compression::gzip, compression::lz4, compression::zstd};
  auto config = config_of<producer_config>(play);
  config.compression = codecs.at(play.choose("codec", codecs.size()));
  config.compression_threads = static_cast<std::int32_t>(play.choose("compressing threads", 4));
  config.linger = 10ms * play.choose("linger", 3);
  config.batch_bytes_max = 64'000;
  if (play.has_tls()) {
    config.request_bytes_max = 2 * round::huge_bytes;
  } else if (play.choose("buffer", 2) == 0) {
    config.buffer_memory = 512'000;
  }
  return config;
}

consumer_config reading_config(const round& play) {
  auto config = config_of<consumer_config>(play);
  config.group_id = play.name;
  config.compression_threads = static_cast<std::int32_t>(play.choose("decompressing threads", 4));
  return config;
}

consumer_config member_config(const round& play) {
  consumer_config config = reading_config(play);
  config.group_protocol = play.choose("protocol", 2) == 0 ? group_protocol::classic : group_protocol::consumer;
  config.offset_reset = offset_reset::earliest;
  config.auto_commit_interval = 20ms;
  config.poll_records_max = 50;
  return config;
}

producer_config letter_config(const round& play) {
  auto config = config_of<producer_config>(play);
  config.request_bytes_max = 2 * round::huge_bytes;
  return config;
}

/// The failure policy and the stop_timeout of a round's loops. Destroy it after their consumers.
class failures {
 public:
  explicit failures(round& play) : play_(play), writer_(letter_config(play)) {}

  [[nodiscard]] consumer_config config(const std::string& letters = letter_topic) {
    consumer_config out = member_config(play_);
    if (play_.choose("stop timeout", 2) == 0) out.stop_timeout = 5ms * play_.choose("deadline", 3);
    if (!has_policy_) return out;
    out.on_failure = {.attempts = 3, .backoff = 1ms, .dead_letters = dead_letters_to(writer_, letters)};
    out.on_failure.classify = [](const handler_failure& failure) {
      return failure.is<std::logic_error>() ? failure_action::dead_letter : failure.usual;
    };
    return out;
  }

  /// Receives the record, unless it fails for now. Some records fail for ever, after they are received.
  void handle(const record_view& record, const std::stop_token& stop) {
    handle(record, stop, [&] { play_.receive(record.key(), record.value()); });
  }
  /// The same with other work.
  void handle(const record_view& record, const std::stop_token& stop, const auto& work) {
    const std::stop_callback on_stop(stop, [this] { stops_.fetch_add(1, std::memory_order_relaxed); });
    if (stop.stop_requested()) return;
    const unsigned call = has_policy_ ? calls_.fetch_add(1, std::memory_order_relaxed) : 1;
    if (call % 41 == 0) throw error(broker_errc::not_enough_replicas);
    work();
    if (call % 29 == 0) throw std::runtime_error("a failure that passes");
    if (has_policy_ && record.offset() % 97 == 5) throw std::logic_error("a failure that stays");
  }

  /// `handler`, whose last parameter is a stop token, or in some rounds one without that parameter.
  template <class Result, class... Arguments>
  [[nodiscard]] loop_handler<Result, Arguments...> maybe_with_token(const auto& handler) const {
    if (play_.choose("token", 2) == 0) return handler;
    return [handler](Arguments... arguments) { return handler(arguments..., {}); };
  }

  static constexpr const char* letter_topic = "letters";

 private:
  round& play_;
  const bool has_policy_ = play_.choose("policy", 3) != 0;
  producer writer_;
  std::atomic<unsigned> calls_ = 0;
  std::atomic<unsigned> stops_ = 0;
};

void send_blocking(const round& play) {
  producer_config config = sending_config(play);
  const bool is_transactional = play.choose("transaction", 3) == 0;
  if (is_transactional) config.transactional_id = play.name;
  producer client(std::move(config));
  const std::jthread observer([&] { play.watch([&] { (void)client.metrics(); }); });
  if (is_transactional) {
    client.init_transactions();
    client.begin();
  }
  const auto check = [&](const delivery_result& result) { play.require(!result.error(), result.error().what()); };
  round::send_all([&](std::size_t index) {
    const std::string key = std::to_string(index);
    const std::string value = play.value(index);
    const message record{.topic = play.name, .key = key, .value = value};
    if (index % 500 == 499) return (void)client.send(record);
    if (index % 3 != 0 || !client.try_send(record, check)) client.send(record, check);
    if (index == round::record_count / 2) (void)client.flush();
  });
  if (is_transactional) client.commit();
  play.require(!client.close(), "the producer could not be closed");
}

void send_asynchronously(const round& play) {
  boost::asio::thread_pool threads(2);
  async::producer client(threads, sending_config(play));
  round::send_all([&](std::size_t index) {
    const std::string key = std::to_string(index);
    const std::string value = play.value(index);
    client.async_send(message{.topic = play.name, .key = key, .value = value},
                      [&](boost::system::error_code code, delivery) { play.require(!code, "a record has failed"); });
  });
  play.watch([&] { (void)client.metrics(); });
  client.async_close(use_future).get();
}

/// Stops the client's loop at the end of the round.
std::jthread supervise(const round& play, auto& client) {
  return std::jthread([&] {
    play.watch([&] { (void)client.metrics(); });
    client.stop();
  });
}

void read_by_polls(round& play) {
  consumer client(member_config(play));
  client.subscribe({play.name});
  const std::jthread supervisor = supervise(play, client);
  for (unsigned polls = 0; !play.is_complete();) {
    error failure;
    const records batch = client.poll(50ms, failure);
    for (const record_view& record : batch) play.receive(record.key(), record.value());
    if (batch.empty()) continue;
    const std::vector<topic_partition> partitions = client.assigned();
    if (++polls == 3) client.seek(partitions.at(0), position::oldest());
    if (polls % 4 == 0) client.commit_async();
    if (polls % 7 == 0) {
      client.pause(partitions);
      client.resume(partitions);
    }
  }
}

void read_in_loop(round& play) {
  failures trouble(play);
  consumer client(trouble.config());
  client.subscribe({play.name});
  const std::jthread supervisor = supervise(play, client);
  const auto handle = trouble.maybe_with_token<void, const record_view&>(
      [&](const record_view& record, const std::stop_token& stop) { trouble.handle(record, stop); });
  const auto go_on = [](const error&) {};
  if (play.choose("catching up", 2) == 0) client.catch_up(handle, {}, go_on);
  play.choose("loop", 3) == 0 ? client.run(handle, {}, go_on) : client.run_parallel(3, handle, {}, go_on);
}

/// For a handler that has left its strand. At the end of the round, it stays there until a stop has cancelled it.
void linger_at_end(const round& play) {
  if (play.is_complete()) (void)wait_until([] { return false; }, 50ms);
}

void read_asynchronously(round& play) {
  failures trouble(play);
  boost::asio::thread_pool threads(2);
  async::consumer client(threads, trouble.config());
  client.subscribe({play.name});
  const std::jthread supervisor = supervise(play, client);
  const auto handle = trouble.maybe_with_token<boost::asio::awaitable<void>, const record_view&>(
      [&](const record_view& record, std::stop_token stop) -> boost::asio::awaitable<void> {
        const bool leaves = record.offset() % 2 == 1;
        if (leaves) co_await boost::asio::post(boost::asio::bind_executor(threads, boost::asio::use_awaitable));
        trouble.handle(record, stop);
        if (leaves) linger_at_end(play);
      });
  const auto handle_all = [&](const records& batch, std::stop_token stop) -> boost::asio::awaitable<void> {
    co_await boost::asio::post(boost::asio::bind_executor(threads, boost::asio::use_awaitable));
    // A batch fails as often as one record does. Otherwise nearly each would be halved.
    trouble.handle(*batch.begin(), stop, [&] {
      for (const record_view& record : batch) play.receive(record.key(), record.value());
    });
    linger_at_end(play);
  };
  const async::consumer::run_options options{.on_error = [](const error&) {}};
  if (play.choose("catching up", 2) == 0) client.async_catch_up(options, handle, use_future).wait();
  if (play.choose("batches", 2) == 0) {
    const auto each_batch = trouble.maybe_with_token<boost::asio::awaitable<void>, const records&>(handle_all);
    client.async_run_batches(options, each_batch, use_future).wait();
  } else {
    client.async_run(options, handle, use_future).wait();
  }
  client.async_close(use_future).wait();
}

/// Handlers wait, leave the strand and steer the consumer, while a second member comes and goes.
void read_concurrently(round& play) {
  namespace asio = boost::asio;
  failures trouble(play);
  asio::thread_pool threads(4);
  async::consumer client(threads, trouble.config());
  client.subscribe({play.name});
  const std::jthread supervisor = supervise(play, client);
  std::size_t begun = 0;  // only the loop's strand protects it
  const auto handle = [&](const record_view& record, std::stop_token stop) -> asio::awaitable<void> {
    const std::size_t number = ++begun;
    asio::steady_timer timer(threads, std::chrono::microseconds(number % 7 * 500));
    co_await timer.async_wait(asio::use_awaitable);
    if (number == 300) co_return client.seek(record.to_topic_partition(), position::at(record.offset()));
    if (number % 100 == 50) client.async_commit(asio::detached);
    const bool leaves = number % 2 == 1;
    if (leaves) co_await asio::post(asio::bind_executor(threads, asio::use_awaitable));
    trouble.handle(record, stop);
    if (leaves) linger_at_end(play);
  };
  const async::consumer::run_options options{.on_error = [](const error&) {}, .concurrency = 50};
  const std::future<void> loop = client.async_run(
      options, trouble.maybe_with_token<asio::awaitable<void>, const record_view&>(handle), use_future);
  {
    async::consumer visitor(threads, member_config(play));
    visitor.subscribe({play.name});
    const auto receive = [&](const record_view& record) -> asio::awaitable<void> {
      play.receive(record.key(), record.value());
      co_return visitor.stop();
    };
    const std::future<void> visit = visitor.async_run(options, receive, use_future);
    visit.wait_for(500ms);
    visitor.async_close(use_future).wait();
    visit.wait();
  }
  loop.wait();
  client.async_close(use_future).wait();
}

/// A node may stop before it responds, and an admin call is then not repeated. So call this until it returns true.
bool create_topics(admin& manager, const std::vector<new_topic>& topics) {
  const auto exists = [](const auto& one) { return !one.failure || one.failure == broker_errc::topic_already_exists; };
  return std::ranges::all_of(manager.create_topics(topics), exists);
}

/// Receives the committed records of `topic` until the round is complete, and calls `finish`. None may come twice.
void receive_once(round& play, const std::string& topic, const std::function<void()>& finish) {
  consumer reader(config_of<consumer_config>(play));
  reader.assign_topics({topic}, position::oldest());
  std::set<std::string> keys;
  std::stop_source complete;
  const auto receive = [&](const record_view& record) {
    play.require(keys.insert(record.key().str()).second, "a record has two outputs");
    play.receive(record.key(), record.value());
    if (play.is_complete()) complete.request_stop();
  };
  const auto go_on = [](const error&) {};
  reader.run(receive, complete.get_token(), go_on);
  finish();
  reader.catch_up(receive, {}, go_on);
}

/// Handlers wait, leave the strand and fail, while a second processor comes and goes. Aborts repeat their calls, so
/// only the output is judged. A dead letter stands for its record's copy there.
void read_by_processor(round& play) {
  namespace asio = boost::asio;
  const std::string copies = play.name + "-copies";
  admin manager(config_of<admin_config>(play));
  play.require(wait_until([&] { return create_topics(manager, {{.name = copies}}); }), "the copies have no topic");

  failures trouble(play);
  asio::thread_pool threads(4);
  const auto config_for = [&](const std::string& role) {
    transactional_processor_config out{trouble.config(copies), sending_config(play), {play.name}};
    out.producer.transactional_id = play.name + role;
    out.batch_records_max = 200;
    return out;
  };
  const auto copy = [&](const record_view& record, transactional_output& output,
                        std::stop_token stop) -> asio::awaitable<void> {
    asio::steady_timer timer(threads, std::chrono::microseconds(record.offset() % 7 * 200));
    co_await timer.async_wait(asio::use_awaitable);
    if (record.offset() % 2 == 1) co_await asio::post(asio::bind_executor(threads, asio::use_awaitable));
    trouble.handle(record, stop, [&] { output.send({.topic = copies, .key = record.key(), .value = record.value()}); });
  };
  const auto handler = trouble.maybe_with_token<asio::awaitable<void>, const record_view&, transactional_output&>(copy);
  const async::consumer::run_options options{.on_error = [](const error&) {},
                                             .concurrency = play.choose("concurrency", 4) == 0 ? 1U : 50U};

  async::transactional_processor client(threads, config_for("-processor"));
  const std::jthread supervisor = supervise(play, client);
  const std::jthread runner([&] {
    error failure;
    client.async_run(options, handler, failure, use_future).wait();
    play.require(play.is_complete(), failure.what());
  });
  {
    async::transactional_processor visitor(threads, config_for("-visitor"));
    const std::future<void> visit = visitor.async_run(options, handler, use_future);
    visit.wait_for(500ms);
    visitor.stop();
    visit.wait();
    visitor.async_close(use_future).wait();
  }
  receive_once(play, copies, [&] { client.async_close(use_future).wait(); });
}

void read_shared(round& play) {
  share_consumer client(reading_config(play));
  client.subscribe({play.name});
  const std::jthread supervisor = supervise(play, client);
  const auto handle = [&](const acquired_record& record) { play.receive(record.key(), record.value()); };
  client.run_parallel(3, handle, {}, [](const error&) {});
}

void play_with_clients(round& play) {
  admin manager(config_of<admin_config>(play));
  const auto is_prepared = [&] {
    const config_resource group{config_resource::kind::group, play.name};
    return create_topics(manager, {{.name = play.name}, {.name = failures::letter_topic}}) &&
           !manager.alter_configs({{group, {{"share.auto.offset.reset", "earliest"}}}}).at(0).failure;
  };
  play.require(wait_until(is_prepared), "the topic and the group could not be prepared");

  constexpr std::array readers{read_by_polls,     read_in_loop,      read_asynchronously,
                               read_concurrently, read_by_processor, read_shared};
  const std::jthread reader(readers.at(play.choose("reader", readers.size())), std::ref(play));
  play.choose("sender", 3) == 0 ? send_asynchronously(play) : send_blocking(play);
}

}  // namespace
}  // namespace kafka::test::races

int main(int argc, char** argv) {
  return kafka::test::races::play_rounds(argc, argv, kafka::test::races::play_with_clients);
}
