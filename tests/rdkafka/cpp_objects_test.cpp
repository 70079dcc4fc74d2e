// SPDX-License-Identifier: Apache-2.0
// The objects of librdkafka's C++ API that need no broker, and mocks.
#include <algorithm>
#include <array>
#include <cstring>
#include <iterator>

#include "cpp_mocks.hpp"
#include "cpp_session.hpp"

namespace cpp_api_tests {
namespace {

TEST_CASE("the free functions and constants of the C++ API have the results of the C API") {
  CHECK(version() == RD_KAFKA_VERSION);
  CHECK(version_str() == rd_kafka_version_str());
  CHECK(get_debug_contexts() == rd_kafka_get_debug_contexts());
  CHECK(err2str(ERR__QUEUE_FULL) == "Local: Queue full");
  CHECK(numbers{Topic::PARTITION_UA, Topic::OFFSET_BEGINNING, Topic::OFFSET_END, Topic::OFFSET_STORED,
                Topic::OFFSET_INVALID, Consumer::OffsetTail(5)} == numbers{-1, -2, -1, -1000, -1001, -2005});
  auto client = make<Producer>(conf_of({{"log_level", "0"}}));
  void* const memory = mem_malloc(8);
  CHECK(memory);
  client->mem_free(memory);
  mem_free(client->mem_malloc(8));
  CHECK(wait_destroyed(0) == -1);
  client.reset();
  CHECK(wait_destroyed(patient_ms) == 0);
}

TEST_CASE("an Error has its text unchanged, or else that of its code") {
  const std::string text = "100%s wrong";
  const auto error = own(Error::create(ERR_UNKNOWN_MEMBER_ID, &text));
  CHECK(error->code() == ERR_UNKNOWN_MEMBER_ID);
  CHECK(error->name() == "UNKNOWN_MEMBER_ID");
  CHECK(error->str() == text);
  CHECK_FALSE((error->is_fatal() || error->is_retriable() || error->txn_requires_abort()));
  CHECK(own(Error::create(ERR__STATE, nullptr))->str() == err2str(ERR__STATE));
}

TEST_CASE("a Conf returns and dumps the properties that were set, and explains those that it refuses") {
  const bool is_global = GENERATE(true, false);
  const auto conf = conf_of({{"message.timeout.ms", "1234"}}, is_global ? Conf::CONF_GLOBAL : Conf::CONF_TOPIC);
  CHECK((conf->c_ptr_global() != nullptr) == is_global);
  CHECK((conf->c_ptr_topic() != nullptr) != is_global);
  std::string text;
  CHECK(conf->get("message.timeout.ms", text) == Conf::CONF_OK);
  CHECK(conf->get("no.such", text) == Conf::CONF_UNKNOWN);
  CHECK(conf->get("dr_cb", text) == Conf::CONF_INVALID);
  CHECK(text == "1234");
  CHECK(conf->set("no.such", "1", text) == Conf::CONF_UNKNOWN);
  CHECK_THAT(text, Contains("no.such"));
  CHECK(conf->set("acks", "many", text) == Conf::CONF_INVALID);
  CHECK_THAT(text, Contains("many"));

  const auto all = own(conf->dump());
  const auto found = std::ranges::find(*all, is_global ? "client.id" : "message.timeout.ms");
  REQUIRE(found != all->end());
  CHECK(*std::next(found) == (is_global ? "rdkafka" : "1234"));
}

TEST_CASE("a Conf starts with two null pointers that a program may use for itself") {
  const auto conf = conf_of({{"client.id", "kept"}});
  std::array<void*, 2> pointers{};
  auto* const place = reinterpret_cast<unsigned char*>(conf.get()) + sizeof(Conf);
  std::memcpy(pointers.data(), place, sizeof pointers);
  REQUIRE(pointers == std::array<void*, 2>{});
  pointers.fill(&pointers);
  std::memcpy(place, pointers.data(), sizeof pointers);
  CHECK_THAT(make<Producer>(conf)->name(), Contains("kept"));
}

TEST_CASE("a Conf copies the default topic configuration, and refuses one of the other type") {
  const auto global = conf_of({});
  auto defaults = conf_of({{"message.timeout.ms", "77"}}, Conf::CONF_TOPIC);
  std::string text;
  CHECK(global->set("default_topic_conf", global.get(), text) == Conf::CONF_INVALID);
  CHECK(defaults->set("default_topic_conf", defaults.get(), text) == Conf::CONF_INVALID);
  CHECK(defaults->enable_sasl_queue(true, text) == Conf::CONF_INVALID);
  CHECK(defaults->set_engine_callback_data(nullptr, text) == Conf::CONF_INVALID);
  CHECK(defaults->set_ssl_cert(CERT_CA, CERT_ENC_PEM, "", 0, text) == Conf::CONF_INVALID);
  CHECK(global->set_engine_callback_data(nullptr, text) == Conf::CONF_OK);
  set(*global, "default_topic_conf", defaults.get());
  defaults.reset();
  CHECK(global->get("message.timeout.ms", text) == Conf::CONF_OK);
  CHECK(text == "77");
}

template <class Interface, class Callback>
void check_callback(const std::string& name, Conf::ConfType type = Conf::CONF_GLOBAL) {
  INFO(name);
  const auto right = conf_of({}, type);
  const auto wrong = conf_of({}, type == Conf::CONF_GLOBAL ? Conf::CONF_TOPIC : Conf::CONF_GLOBAL);
  Callback callback;
  Interface* found = &callback;
  std::string why;
  CHECK(wrong->set(name, &callback, why) == Conf::CONF_INVALID);
  CHECK_THAT(why, Contains(type == Conf::CONF_GLOBAL ? "CONF_GLOBAL" : "CONF_TOPIC"));
  CHECK(wrong->get(found) == Conf::CONF_INVALID);
  CHECK(right->set("consume_cb", &callback, why) == Conf::CONF_INVALID);
  CHECK((right->get(found) == Conf::CONF_OK && !found));
  set(*right, name, &callback);
  CHECK((right->get(found) == Conf::CONF_OK && found == &callback));
}

TEST_CASE("a Conf takes a callback only under its name and if it has the right type") {
  check_callback<DeliveryReportCb, on_delivery>("dr_cb");
  check_callback<EventCb, on_event>("event_cb");
  check_callback<OAuthBearerTokenRefreshCb, on_token_needed>("oauthbearer_token_refresh_cb");
  check_callback<OffsetCommitCb, on_commit>("offset_commit_cb");
  check_callback<OpenCb, on_open>("open_cb");
  check_callback<RebalanceCb, on_rebalance>("rebalance_cb");
  check_callback<SocketCb, on_socket>("socket_cb");
  check_callback<PartitionerCb, on_partitioning>("partitioner_cb", Conf::CONF_TOPIC);
  check_callback<PartitionerKeyPointerCb, partition_by_size>("partitioner_key_pointer_cb", Conf::CONF_TOPIC);
  if (KAFKA_WITH_TLS) check_callback<SslCertificateVerifyCb, on_certificate>("ssl_cert_verify_cb");
}

TEST_CASE("create returns null and says why if the configuration does not fit") {
  const auto for_topics = conf_of({}, Conf::CONF_TOPIC);
  const auto global = conf_of({{"log_level", "0"}});
  const auto refusal = [](const auto& create) {
    std::string why;
    CHECK(!own(create(why)));
    return why;
  };
  CHECK_THAT(refusal([&](auto& why) { return Producer::create(for_topics.get(), why); }), Contains("CONF_GLOBAL"));
  CHECK_THAT(refusal([&](auto& why) { return Consumer::create(for_topics.get(), why); }), Contains("CONF_GLOBAL"));
  CHECK_THAT(refusal([&](auto& why) { return KafkaConsumer::create(for_topics.get(), why); }), Contains("CONF_GLOBAL"));
  CHECK_THAT(refusal([&](auto& why) { return KafkaConsumer::create(global.get(), why); }), Contains("group.id"));
  CHECK_THAT(refusal([&](auto& why) { return KafkaConsumer::create(nullptr, why); }), Contains("group.id"));
  const auto contradictory = conf_of({{"enable.idempotence", "true"}, {"acks", "1"}});
  CHECK_THAT(refusal([&](auto& why) { return Producer::create(contradictory.get(), why); }), Contains("acks"));

  const auto client = make<Producer>(nullptr);
  CHECK_THAT(refusal([&](auto& why) { return Topic::create(client.get(), "t", global.get(), why); }),
             Contains("CONF_TOPIC"));
  CHECK(refusal([&](auto& why) { return Topic::create(client.get(), std::string(600, 't'), nullptr, why); }) ==
        err2str(ERR__INVALID_ARG));
}

strings described(const std::vector<Headers::Header>& headers) {
  strings out;
  for (const Headers::Header& one : headers)
    out.push_back(one.key() + '=' + (one.value() ? one.value_string() : "null"));
  return out;
}

TEST_CASE("Headers keep their order, repeated keys, and null values apart from empty ones") {
  const auto headers = own(Headers::create({{"a", "1", 1}, {"b", nullptr, 0}}));
  CHECK(headers->add("a", "2") == ERR_NO_ERROR);
  CHECK(headers->add("c", "", 0) == ERR_NO_ERROR);
  CHECK(headers->add({"d", "45", 1}) == ERR_NO_ERROR);
  CHECK(described(headers->get_all()) == strings{"a=1", "b=null", "a=2", "c=", "d=4"});
  CHECK(described(headers->get("a")) == strings{"a=1", "a=2"});
  CHECK(described({headers->get_last("a")}) == strings{"a=2"});
  CHECK(headers->remove("a") == ERR_NO_ERROR);
  CHECK(headers->remove("a") == ERR__NOENT);
  CHECK(headers->size() == 3);
  CHECK(headers->get("a").empty());
  CHECK(headers->get_last("a").err() == ERR__NOENT);
  CHECK(own(Headers::create())->size() == 0);
}

TEST_CASE("a copy of a Header has its own value") {
  Headers::Header copy("old", "x", 1, ERR__NOENT);
  CHECK(!copy.value());
  {
    const Headers::Header original("new", "a\0b", 3);
    copy = original;
    CHECK(copy.value() != original.value());
  }
  copy = std::as_const(copy);
  CHECK(copy.key() == "new");
  CHECK(copy.err() == ERR_NO_ERROR);
  CHECK(std::string(copy.value_string(), copy.value_size() + 1) == std::string("a\0b\0", 4));
}

TEST_CASE("a new TopicPartition has no offset, epoch, metadata or error, and destroy empties a vector") {
  partition_pointers all{TopicPartition::create("t", 3)};
  TopicPartition& one = *all[0];
  CHECK(one.topic() == "t");
  CHECK(numbers{one.partition(), one.offset(), one.get_leader_epoch(), one.err()} == numbers{3, -1001, -1, 0});
  CHECK(one.get_metadata().empty());
  TopicPartition::destroy(all);
  CHECK(all.empty());
}

TEST_CASE("mocks that were compiled as C++11 are called through the classes of the API") {
  CHECK(mocks::call_one_function_of_each() ==
        "code fac dump offset name get_all len poll host isrs topic brokers commitSync outq_len flush ");
}

TEST_CASE("create refuses mocks that have no C object") {
  struct hollow_conf : mocks::conf_mock {
    rd_kafka_conf_t* c_ptr_global() override { return nullptr; }
  } conf;
  struct hollow_producer : mocks::producer_mock {
    rd_kafka_t* c_ptr() override { return nullptr; }
  } producer;
  std::string why;
  CHECK(!Producer::create(&conf, why));
  CHECK(!Topic::create(&producer, "t", nullptr, why));
  CHECK(!Queue::create(&producer));
}

TEST_CASE("dynamic_cast finds the kind of a Handle") {
  const std::unique_ptr<Handle> client = make<Producer>(conf_of({{"client.id", "mine"}, {"log_level", "0"}}));
  CHECK(client->name().starts_with("mine#producer-"));
  CHECK(dynamic_cast<Producer*>(client.get()));
  CHECK(!dynamic_cast<KafkaConsumer*>(client.get()));
}

}  // namespace
}  // namespace cpp_api_tests
