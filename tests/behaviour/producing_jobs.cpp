// SPDX-License-Identifier: Apache-2.0
#include <thread>

#include "behaviour/rdkafka_handle.hpp"
#include "guarantees/sending/form.hpp"

namespace kafka::test::behaviour {
namespace {

struct writer {
  /// Sends a record to each partition.
  std::function<void()> send;
  std::function<void()> flush;
  std::function<void()> close;
};

using writer_factory = std::function<writer(scene&)>;

void for_each_partition(scene& at, const std::function<void(const message&)>& send) {
  for (int partition = 0; partition < nodes; ++partition) {
    const std::size_t id = at.begin_item();
    const std::string value = text(id);
    send({.topic = topic, .value = value, .partition = partition, .opaque = id});
  }
}

outcome_handler reporter(scene& at) {
  return [&at](std::uint64_t id, const delivery_result& result) {
    note_error(result.error());
    at.end_item(id, static_cast<bool>(result));
  };
}

/// A form of tests/guarantees.
writer_factory native(sender_factory* make, bool creates_topics = true) {
  return [=](scene& at) {
    static std::vector<std::unique_ptr<sender>> senders;  // they must live until the process ends
    auto config = at.config<producer_config>();
    config.allow_auto_create_topics = creates_topics;
    sender& client = *senders.emplace_back(make(config, reporter(at)));
    return writer{[&] { for_each_partition(at, [&](const message& one) { client.send({&one, 1}); }); },
                  [&] { note_error(client.flush()); }, [&] { note_error(client.close(3min)); }};
  };
}

/// Reads `stalls` before each send, as a health check does.
writer monitored(scene& at) {
  const auto client = std::make_shared<producer>(at.config<producer_config>());
  const auto send = [client, &at, longest = 0ms]() mutable {
    const millis before = std::exchange(longest, 0ms);
    for (const stall& one : client->metrics().stalls) longest = std::max(longest, one.lasts);
    if (longest >= 10s) at.events.insert("stall");
    if (before >= 10s && longest < before && at.is_troubled) at.events.insert("stall_ends_early");
    for_each_partition(at, [&](const message& one) { client->enqueue(one, callback_for(one, reporter(at))); });
  };
  return {send, [client] { note_error(client->flush()); }, [client] { note_error(client->close()); }};
}

writer_factory rdkafka(const rdkafka_properties& properties) {
  return [=](scene& at) {
    const auto client = std::make_shared<rdkafka_handle>(at, RD_KAFKA_PRODUCER, properties);
    rd_kafka_topic_t* const target = rd_kafka_topic_new(client->get(), topic, nullptr);
    const auto poller = std::make_shared<std::jthread>([client](const std::stop_token& stop) {
      while (!stop.stop_requested()) rd_kafka_poll(client->get(), 500);
    });
    const auto produce = [=, &at](const message& one) {
      std::string value(one.value.view());
      if (rd_kafka_produce(target, one.partition.value_or(0), RD_KAFKA_MSG_F_COPY, value.data(), value.size(), nullptr,
                           0, nullptr) != 0)
        at.end_item(one.opaque, client->check(rd_kafka_last_error()));
    };
    const auto flush = [client] { client->check(rd_kafka_flush(client->get(), 360'000)); };
    return writer{[produce, &at] { for_each_partition(at, produce); }, flush,
                  [=] { flush(), *poller = {}, rd_kafka_topic_destroy(target), client->destroy(); }};
  };
}

/// Every producer sends at its start. A rare one also sends after the trouble, and a steady one all the time.
enum class pace : std::uint8_t { short_lived, idle, rare, steady };

step producing(pace how, const writer_factory& make) {
  return [=](scene& at) {
    at.judged_topic = topic;
    const writer client = make(at);
    client.send();
    if (how != pace::short_lived) {
      client.flush();
      at.live_through(how == pace::steady ? client.send : [] {});
      pass(how == pace::idle ? 6min : 1s);
      if (how != pace::idle) client.send();
    }
    client.close();
  };
}

}  // namespace

std::vector<job> producing_jobs() {
  using enum pace;
  constexpr unsigned troubles = restarts | outages | topics | creation | minutes;
  return {
      {"short_lived_send", clusters | starts, producing(short_lived, native(send_and_wait))},
      {"idle_send", topics | creation | minutes, producing(idle, native(send_and_wait))},
      {"rare_send", troubles, producing(rare, native(send_and_wait))},
      {"rare_send_no_auto_create", topics | creation | minutes, producing(rare, native(send_with_callback, false))},
      {"steady_enqueue", clusters | troubles | writes | endless, producing(steady, monitored)},
      {"steady_async_send", clusters | restarts | topics | writes, producing(steady, native(async_send_one))},
      {"rd_short_lived_produce", clusters | starts, producing(short_lived, rdkafka({}))},
      {"rd_short_lived_timeout_30s", starts, producing(short_lived, rdkafka({{"message.timeout.ms", "30000"}}))},
      {"rd_idle_produce", restarts | topics | creation | minutes, producing(idle, rdkafka({}))},
      {"rd_rare_produce", troubles, producing(rare, rdkafka({}))},
      {"rd_steady_produce", clusters | troubles | writes, producing(steady, rdkafka({}))},
      {"rd_steady_idempotent", restarts | outages | topics | writes,
       producing(steady, rdkafka({{"enable.idempotence", "true"}}))},
  };
}

}  // namespace kafka::test::behaviour
