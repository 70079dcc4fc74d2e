// SPDX-License-Identifier: Apache-2.0
// Clients of either library for the topic t. Their settings are the defaults, except that members start at the earliest
// offset.
#pragma once

#include <atomic>
#include <chrono>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>

#include "random/world/world.hpp"
#include "rdkafka/session.hpp"

namespace kafka::test {

inline void pass(std::chrono::nanoseconds time) {
  world::pass_ns(time.count());
}

class any_producer {
 public:
  any_producer(bool is_rdkafka, const std::string& servers) {
    if (is_rdkafka) {
      handle_ = rdkafka_tests::make_client(RD_KAFKA_PRODUCER, rdkafka_tests::conf_of({{"bootstrap.servers", servers}}));
    } else {
      own_.emplace(producer_config{.bootstrap_servers = servers});
    }
  }
  void send(std::int32_t partition, const std::string& value) {
    if (own_) return own_->send({.topic = "t", .value = value, .partition = partition}, detached);
    REQUIRE(rdkafka_tests::cluster::send(handle_.get(), value, partition) == 0);
  }
  void flush() { REQUIRE((own_ ? !own_->flush() : rd_kafka_flush(handle_.get(), 60'000) == 0)); }

 private:
  std::optional<producer> own_;
  rdkafka_tests::owned<rd_kafka_t> handle_;
};

/// Runs the library's usual loop on a thread. Unless it `is_member`, it reads partition 0 from its beginning.
class any_consumer {
 public:
  any_consumer(bool is_rdkafka, const std::string& servers, bool is_member, std::chrono::milliseconds time_per_record)
      : time_per_record_(time_per_record) {
    is_rdkafka ? start_rdkafka(servers, is_member) : start_own(servers, is_member);
  }
  [[nodiscard]] int processed() const { return processed_; }

 private:
  void start_own(const std::string& servers, bool is_member) {
    own_.emplace(consumer_config{
        .bootstrap_servers = servers, .group_id = is_member ? "g" : "", .offset_reset = offset_reset::earliest});
    is_member ? own_->subscribe({"t"}) : own_->assign({{"t", 0, position::oldest()}});
    loop_ = std::jthread(
        [this](const std::stop_token& stop) { own_->run([this](const record_view&) { process(); }, stop); });
  }
  void start_rdkafka(const std::string& servers, bool is_member) {
    using namespace rdkafka_tests;
    handle_ =
        make_client(RD_KAFKA_CONSUMER,
                    conf_of({{"bootstrap.servers", servers}, {"group.id", "g"}, {"auto.offset.reset", "earliest"}}));
    const auto choose = is_member ? rd_kafka_subscribe : rd_kafka_assign;
    REQUIRE(choose(handle_.get(), list_of({{0, RD_KAFKA_OFFSET_BEGINNING}}).get()) == 0);
    loop_ = std::jthread([this](const std::stop_token& stop) {
      while (!stop.stop_requested()) {
        const owned<rd_kafka_message_t> next(rd_kafka_consumer_poll(handle_.get(), 1000));
        if (next && next->err == 0) process();
      }
    });
  }
  void process() {
    ++processed_;
    pass(time_per_record_);
  }

  std::chrono::milliseconds time_per_record_;
  std::atomic<int> processed_ = 0;
  std::optional<consumer> own_;
  rdkafka_tests::owned<rd_kafka_t> handle_;
  std::jthread loop_;
};

}  // namespace kafka::test
