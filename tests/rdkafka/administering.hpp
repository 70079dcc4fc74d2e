// SPDX-License-Identifier: Apache-2.0
// For tests of admin calls, settings and logins: an embedded cluster with all its options, and calls that wait.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <kafka/fake_cluster.hpp>

#include "session.hpp"

namespace kafka::rdkafka_tests {

constexpr int patient_ms = 30'000;
constexpr rd_kafka_resp_err_t no_error = RD_KAFKA_RESP_ERR_NO_ERROR;
constexpr rd_kafka_resp_err_t invalid_arg = RD_KAFKA_RESP_ERR__INVALID_ARG;

/// Owns an object that `destroy` ends.
template <class Object, class Result>
std::shared_ptr<Object> keep(Object* object, Result (*destroy)(Object*)) {
  REQUIRE(object);
  return {object, destroy};
}

/// Destroys the error.
inline rd_kafka_resp_err_t code_taken(rd_kafka_error_t* why) {
  return rd_kafka_error_code(owned<rd_kafka_error_t>(why).get());
}

inline std::string text_or_null(const char* text) {
  return text ? text : "(null)";
}

/// The array that an accessor returns.
template <class Item, class Owner>
std::vector<Item> items_of(Item* (*get)(const Owner*, std::size_t*), const Owner* owner) {
  REQUIRE(owner);
  std::size_t count = 0;
  Item* const first = get(owner, &count);
  return {first, first + count};
}
template <class Item, class Owner>
std::vector<Item> items_of(const Item* (*get)(const Owner*, std::size_t*), const Owner* owner) {
  std::size_t count = 0;
  const Item* const first = get(owner, &count);
  return {first, first + count};
}
/// The same, if it must have one element.
template <class Item, class Owner>
Item only_item(Item* (*get)(const Owner*, std::size_t*), const Owner* owner) {
  const std::vector<Item> all = items_of(get, owner);
  REQUIRE(all.size() == 1);
  return all.front();
}

inline rd_kafka_conf_t* conf_for(const fake_cluster& brokers, properties more = {}) {
  more.insert(more.begin(), {{"bootstrap.servers", brokers.bootstrap_servers()}, {"log_level", "0"}});
  return conf_of(more);
}

/// Asks for the metadata of all topics.
inline rd_kafka_resp_err_t reach(rd_kafka_t* client, int timeout_ms = patient_ms) {
  const struct rd_kafka_metadata* all = nullptr;
  const rd_kafka_resp_err_t code = rd_kafka_metadata(client, 1, nullptr, &all, timeout_ms);
  if (code == no_error) rd_kafka_metadata_destroy(all);
  return code;
}

/// A client of a cluster whose topic `t` has two partitions. Partition 0 has records at the times 1000, 2000 and 3000.
struct administered {
  explicit administered(const fake_cluster_options& settings = {}) : brokers(settings) {
    brokers.create_topic("t", 2);
    for (const timestamp_ms time : {1000, 2000, 3000}) brokers.append("t", 0, {{.timestamp = time, .value = "v"}});
  }

  [[nodiscard]] std::shared_ptr<rd_kafka_AdminOptions_t> options(rd_kafka_admin_op_t call) const {
    return keep(rd_kafka_AdminOptions_new(client.get(), call), rd_kafka_AdminOptions_destroy);
  }
  /// Makes a call whose last parameter is the queue, and returns its event, which has the error `expected`.
  template <class Call, class... Arguments>
  owned<rd_kafka_event_t> result(rd_kafka_resp_err_t expected, Call call, Arguments... arguments) const {
    call(client.get(), arguments..., results.get());
    owned<rd_kafka_event_t> out(rd_kafka_queue_poll(results.get(), patient_ms));
    REQUIRE(out);
    INFO(text_or_null(rd_kafka_event_error_string(out.get())));
    REQUIRE(rd_kafka_event_error(out.get()) == expected);
    return out;
  }

  fake_cluster brokers;
  owned<rd_kafka_t> client{make_client(RD_KAFKA_PRODUCER, conf_for(brokers))};
  owned<rd_kafka_queue_t> results{rd_kafka_queue_new(client.get())};
};

}  // namespace kafka::rdkafka_tests
