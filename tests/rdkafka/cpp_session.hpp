// SPDX-License-Identifier: Apache-2.0
// What the tests of librdkafka's C++ API share: clients of an embedded cluster, and callbacks from functions.
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <librdkafka/rdkafka.h>
#include <librdkafka/rdkafkacpp.h>

#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace cpp_api_tests {

using namespace RdKafka;
using Catch::Matchers::Contains;
using kafka::test::wait_until;
using properties = std::vector<std::pair<std::string, std::string>>;
using partition_pointers = std::vector<TopicPartition*>;
using strings = std::vector<std::string>;
using numbers = std::vector<std::int64_t>;

constexpr int patient_ms = 30'000;

template <class Object>
std::unique_ptr<Object> own(Object* object) {
  return std::unique_ptr<Object>(object);
}

/// Deletes the error.
inline ErrorCode code_taken(Error* error) {
  return error ? own(error)->code() : ERR_NO_ERROR;
}

template <class Value>
void set(Conf& conf, const std::string& name, const Value& value) {
  std::string why;
  const Conf::ConfResult result = conf.set(name, value, why);
  INFO(why);
  REQUIRE(result == Conf::CONF_OK);
}

inline std::unique_ptr<Conf> conf_of(const properties& all, Conf::ConfType type = Conf::CONF_GLOBAL) {
  auto out = own(Conf::create(type));
  for (const auto& [name, value] : all) set(*out, name, value);
  return out;
}

template <class Client>
std::unique_ptr<Client> make(const std::unique_ptr<Conf>& conf) {
  std::string why;
  auto out = own(Client::create(conf.get(), why));
  INFO(why);
  REQUIRE(out);
  return out;
}

inline std::unique_ptr<Topic> topic_of(Handle& client, const Conf* conf = nullptr) {
  std::string why;
  auto out = own(Topic::create(&client, "t", conf, why));
  INFO(why);
  REQUIRE(out);
  return out;
}

/// Partitions of the topic `t`, with offsets.
struct partition_set {
  partition_set() = default;
  partition_set(std::initializer_list<std::pair<int, std::int64_t>> which) {
    for (const auto& [partition, offset] : which) all.push_back(TopicPartition::create("t", partition, offset));
  }
  partition_set(const partition_set&) = delete;
  partition_set& operator=(const partition_set&) = delete;
  ~partition_set() { TopicPartition::destroy(all); }

  partition_pointers all;
};

inline ErrorCode send(Producer& by, std::string value, std::int32_t partition = 0, std::int64_t timestamp = 0) {
  return by.produce("t", partition, Producer::RK_MSG_COPY, value.data(), value.size(), nullptr, 0, timestamp, nullptr);
}

inline std::string value_of(const Message& message) {
  return message.payload() ? std::string(static_cast<const char*>(message.payload()), message.len()) : "(null)";
}

/// The next record.
inline std::unique_ptr<Message> next(KafkaConsumer& from) {
  auto out = own(from.consume(patient_ms));
  REQUIRE(out->err() == ERR_NO_ERROR);
  return out;
}

/// A cluster with the topic `t`, which has two partitions.
struct cluster {
  explicit cluster(const kafka::fake_cluster_options& options = {}) : brokers(options) { brokers.create_topic("t", 2); }

  [[nodiscard]] std::unique_ptr<Conf> conf(properties more = {}) const {
    more.emplace_back("bootstrap.servers", brokers.bootstrap_servers());
    return conf_of(more);
  }
  [[nodiscard]] std::unique_ptr<Conf> member_conf(properties more = {}) const {
    more.insert(more.begin(), {{"group.id", "g"}, {"auto.offset.reset", "earliest"}, {"enable.auto.commit", "false"}});
    return conf(std::move(more));
  }
  /// Partition 0 gets the values 0, 1... with the timestamps 1000, 2000...
  void fill(int count) const {
    const auto producer = make<Producer>(conf());
    for (int number = 0; number < count; ++number)
      REQUIRE(send(*producer, std::to_string(number), 0, std::int64_t{1000} * (number + 1)) == ERR_NO_ERROR);
    REQUIRE(producer->flush(patient_ms) == ERR_NO_ERROR);
  }

  kafka::fake_cluster brokers;
};

struct on_delivery final : DeliveryReportCb {
  void dr_cb(Message& message) override { call(message); }
  std::function<void(Message&)> call;
};

struct on_event final : EventCb {
  void event_cb(Event& event) override { call(event); }
  std::function<void(Event&)> call;
};

struct on_message final : ConsumeCb {
  void consume_cb(Message& message, void* opaque) override { call(message, opaque); }
  std::function<void(Message&, void*)> call;
};

struct on_rebalance final : RebalanceCb {
  void rebalance_cb(KafkaConsumer* consumer, ErrorCode what, partition_pointers& partitions) override {
    call(*consumer, what, partitions);
  }
  std::function<void(KafkaConsumer&, ErrorCode, partition_pointers&)> call;
};

struct on_commit final : OffsetCommitCb {
  void offset_commit_cb(ErrorCode code, partition_pointers& offsets) override { call(code, offsets); }
  std::function<void(ErrorCode, partition_pointers&)> call;
};

struct on_token_needed final : OAuthBearerTokenRefreshCb {
  void oauthbearer_token_refresh_cb(Handle* client, const std::string& config) override { call(*client, config); }
  std::function<void(Handle&, const std::string&)> call;
};

struct on_partitioning final : PartitionerCb {
  std::int32_t partitioner_cb(const Topic* topic, const std::string* key, std::int32_t count,
                              void* /*opaque*/) override {
    return call(*topic, *key, count);
  }
  std::function<std::int32_t(const Topic&, const std::string&, std::int32_t)> call;
};

struct partition_by_size final : PartitionerKeyPointerCb {
  std::int32_t partitioner_cb(const Topic* /*topic*/, const void* /*key*/, std::size_t key_size, std::int32_t count,
                              void* /*opaque*/) override {
    return static_cast<std::int32_t>(key_size) % count;
  }
};

struct on_certificate final : SslCertificateVerifyCb {
  bool ssl_cert_verify_cb(const std::string& /*broker*/, std::int32_t /*id*/, int* finding, int /*depth*/,
                          const char* /*certificate*/, std::size_t size, std::string& why) override {
    return size > 0 && call(*finding, why);
  }
  std::function<bool(int&, std::string&)> call;
};

struct on_socket final : SocketCb {
  int socket_cb(int domain, int type, int protocol) override { return call(domain, type, protocol); }
  std::function<int(int, int, int)> call;
};

struct on_open final : OpenCb {
  int open_cb(const std::string& path, int flags, int mode) override { return call(path, flags, mode); }
  std::function<int(const std::string&, int, int)> call;
};

inline ErrorCode reach(Handle& client, int timeout_ms = patient_ms) {
  Metadata* found = nullptr;
  const ErrorCode code = client.metadata(true, nullptr, &found, timeout_ms);
  CHECK((own(found) != nullptr) == (code == ERR_NO_ERROR));
  return code;
}

/// Accepts the token `good` with the extension `tenant`.
inline kafka::fake_cluster_options with_tokens() {
  return {.security = {.protocol = kafka::security_protocol::sasl_plaintext,
                       .check_token = [](std::string_view token, const auto& extensions) {
                         return token == "good" && extensions.contains("tenant") ? "ann" : "";
                       }}};
}

inline std::unique_ptr<Conf> token_conf(const cluster& at, on_token_needed& callback) {
  auto out = at.conf({{"security.protocol", "sasl_plaintext"},
                      {"sasl.mechanism", "OAUTHBEARER"},
                      {"sasl.oauthbearer.config", "good"}});
  set(*out, "oauthbearer_token_refresh_cb", &callback);
  return out;
}

inline void give_token(Handle& client, const std::string& token) {
  std::string why;
  (void)client.oauthbearer_set_token(token, 4'000'000'000'000, "ann", {"tenant", "one"}, why);
}

}  // namespace cpp_api_tests
