// SPDX-License-Identifier: Apache-2.0
// Short runs of librdkafka's clients, in which each large allocation fails in turn.
#include "guest/scarce_memory.hpp"
#include "rdkafka/session.hpp"

namespace kafka::rdkafka_tests {
namespace {

using test::failing_malloc;
using test::scarce_memory;

constexpr rd_kafka_resp_err_t no_memory = RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE;

rd_kafka_conf_t* conf_for(const scarce_memory& scene, properties more) {
  more.insert(more.end(), {{"bootstrap.servers", scene.cluster.bootstrap_servers()}, {"log_level", "0"}});
  return conf_of(more);
}

TEST_CASE("rd_kafka_consumer_poll returns each message once, whichever large allocations fail") {
  scarce_memory scene;
  scene.for_each_allocation([&](int passing) {
    const auto reader = make_client(RD_KAFKA_CONSUMER, conf_for(scene, {{"group.id", scene.name}}));
    const failing_malloc lack(passing, 3);  // also the attempts after a worker's
    REQUIRE(rd_kafka_assign(reader.get(), list_of({{0, 0}}).get()) == 0);
    for (int next = 0; next < scarce_memory::count;) {
      const owned<rd_kafka_message_t> one(rd_kafka_consumer_poll(reader.get(), 30'000));
      REQUIRE(one);
      if (one->err != no_memory) REQUIRE((one->err == 0 && one->offset == next++));
    }
  });
}

TEST_CASE("rd_kafka_share_poll returns every message, whichever large allocation fails") {
  scarce_memory scene;
  scene.for_each_allocation([&](int passing) {
    scene.create_share_group();
    const std::shared_ptr<rd_kafka_share_t> member(
        rd_kafka_share_consumer_new(conf_for(scene, {{"group.id", scene.name}, {"fetch.wait.max.ms", "10"}}), nullptr,
                                    0),
        rd_kafka_share_destroy);
    const failing_malloc lack(passing);
    REQUIRE(rd_kafka_share_subscribe(member.get(), list_of({{0, 0}}).get()) == 0);
    for (std::set<std::int64_t> seen; std::ssize(seen) < scarce_memory::count;) {
      rd_kafka_messages_t* polled = nullptr;
      const owned<rd_kafka_error_t> why(rd_kafka_share_poll(member.get(), 30'000, &polled));
      REQUIRE((polled || rd_kafka_error_code(why.get()) == no_memory));
      for (std::size_t at = 0; at < rd_kafka_messages_count(polled); ++at)
        seen.insert(rd_kafka_messages_get(polled, at)->offset);
      rd_kafka_messages_destroy(polled);
    }
  });
}

TEST_CASE("a message is either written or reported as not persisted, whichever large allocation fails") {
  struct reports {
    std::multiset<int> delivered;
    int failed = 0;
  };
  scarce_memory scene;
  scene.for_each_allocation([&](int passing) {
    scene.cluster.create_topic(scene.name, 1);
    reports seen;
    rd_kafka_conf_t* const conf = conf_for(scene, {{"compression.type", "zstd"}, {"linger.ms", "60000"}});
    rd_kafka_conf_set_opaque(conf, &seen);
    rd_kafka_conf_set_dr_msg_cb(conf, [](rd_kafka_t*, const rd_kafka_message_t* one, void* opaque) {
      auto& all = *static_cast<reports*>(opaque);
      if (one->err == 0) all.delivered.insert(std::stoi(std::string(static_cast<char*>(one->payload), one->len)));
      if (one->err == no_memory && one->payload && rd_kafka_message_status(one) == RD_KAFKA_MSG_STATUS_NOT_PERSISTED)
        ++all.failed;
    });
    const auto sender = make_client(RD_KAFKA_PRODUCER, conf);
    const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(sender.get(), scene.name.c_str(), nullptr));
    {
      const failing_malloc lack(passing);
      for (int index = 0; index < scarce_memory::count; ++index) {
        std::string value = scarce_memory::value_of(index);
        if (rd_kafka_produce(topic.get(), 0, RD_KAFKA_MSG_F_COPY, value.data(), value.size(), nullptr, 0, nullptr) == 0)
          continue;
        REQUIRE(rd_kafka_last_error() == no_memory);
        ++seen.failed;
      }
      REQUIRE(rd_kafka_flush(sender.get(), 30'000) == 0);
    }
    REQUIRE(std::ssize(seen.delivered) + seen.failed == scarce_memory::count);
    REQUIRE((scene.written() == seen.delivered));
  });
}

}  // namespace
}  // namespace kafka::rdkafka_tests
