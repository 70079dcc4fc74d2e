// SPDX-License-Identifier: Apache-2.0
// What all clients of librdkafka's C++ API have: metadata, events, sockets, files and logins.
#include <fcntl.h>
#include <sys/socket.h>

#include <atomic>
#include <chrono>

#include "cpp_session.hpp"
#include "support/scratch_folder.hpp"

namespace cpp_api_tests {
namespace {

TEST_CASE("Metadata describes the brokers, topics and partitions, also after its client was deleted") {
  cluster at({.cluster_id = "the-cluster"});
  at.brokers.create_topic("u");
  auto client = make<Producer>(at.conf());
  Metadata* found = nullptr;
  REQUIRE(client->metadata(true, nullptr, &found, patient_ms) == ERR_NO_ERROR);
  CHECK(own(found)->topics()->size() >= 2);
  REQUIRE(client->metadata(false, topic_of(*client).get(), &found, patient_ms) == ERR_NO_ERROR);
  const auto metadata = own(found);
  CHECK(client->clusterid(patient_ms) == "the-cluster");
  const std::int32_t controller = client->controllerid(patient_ms);
  client.reset();

  REQUIRE(metadata->brokers()->size() == 1);
  const BrokerMetadata& broker = *metadata->brokers()->front();
  const std::string address = broker.host() + ':' + std::to_string(broker.port());
  CHECK(address == at.brokers.bootstrap_servers());
  CHECK_THAT(metadata->orig_broker_name(), Contains(address));
  CHECK(numbers{controller, metadata->orig_broker_id()} == numbers(2, broker.id()));
  REQUIRE(metadata->topics()->size() == 1);
  const TopicMetadata& topic = *metadata->topics()->front();
  CHECK((topic.topic() == "t" && topic.err() == ERR_NO_ERROR));
  REQUIRE(topic.partitions()->size() == 2);
  const PartitionMetadata& partition = *topic.partitions()->back();
  CHECK(numbers{partition.id(), partition.err(), partition.leader()} == numbers{1, 0, broker.id()});
  CHECK(*partition.replicas() == std::vector{broker.id()});
  CHECK(*partition.isrs() == std::vector{broker.id()});
}

TEST_CASE("the event callback gets statistics, throttle times, and the log through its queue") {
  cluster at;
  at.brokers.throttle(kafka::api_key::produce, std::chrono::milliseconds(7));
  std::string statistics;
  std::string throttled;
  std::string first_line;
  on_event callback;
  callback.call = [&](Event& event) {
    CHECK_FALSE(event.fatal());
    if (event.type() == Event::EVENT_STATS) statistics = event.str();
    if (event.type() == Event::EVENT_THROTTLE && event.throttle_time() == 7 && event.broker_id() >= 0)
      throttled = event.broker_name();
    if (event.type() == Event::EVENT_LOG && event.fac() == "INIT" && event.severity() == Event::EVENT_SEVERITY_DEBUG)
      first_line = event.str();
  };
  const auto conf = at.conf({{"statistics.interval.ms", "100"}, {"debug", "generic"}, {"log.queue", "true"}});
  set(*conf, "event_cb", &callback);
  const auto client = make<Producer>(conf);
  const auto logs = own(Queue::create(client.get()));
  REQUIRE(client->set_log_queue(logs.get()) == ERR_NO_ERROR);
  REQUIRE(send(*client, "v") == ERR_NO_ERROR);
  CHECK(wait_until([&] { return client->poll(100), !statistics.empty() && !throttled.empty(); }));
  CHECK_THAT(statistics, Contains(client->name()));
  CHECK_THAT(throttled, Contains(at.brokers.bootstrap_servers()));
  CHECK(first_line.empty());
  CHECK(logs->poll(0) > 0);
  CHECK_THAT(first_line, Contains("initialized"));
}

TEST_CASE("the event of a fatal error has its cause, as fatal_error has") {
  const cluster at;
  strings errors;
  on_event callback;
  callback.call = [&](Event& event) {
    if (event.type() == Event::EVENT_ERROR && event.fatal() && event.err() == ERR_OUT_OF_ORDER_SEQUENCE_NUMBER)
      errors.push_back(event.str());
  };
  const auto conf = at.conf();
  set(*conf, "event_cb", &callback);
  const auto client = make<Producer>(conf);
  std::string why = "untouched";
  CHECK((client->fatal_error(why) == ERR_NO_ERROR && why == "untouched"));
  rd_kafka_test_fatal_error(client->c_ptr(), RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER, "planned");
  client->poll(patient_ms);
  CHECK(client->fatal_error(why) == ERR_OUT_OF_ORDER_SEQUENCE_NUMBER);
  CHECK_THAT(why, Contains("planned"));
  CHECK(errors == strings{why});
}

TEST_CASE("the socket and open callbacks make a consumer's connections and its offset file", "[real_time]") {
  const cluster at;
  const kafka::scratch_folder folder;
  std::atomic<int> sockets{0};
  std::atomic<int> files{0};
  on_socket make_socket;
  make_socket.call = [&](int domain, int type, int protocol) { return ++sockets, ::socket(domain, type, protocol); };
  on_open open_file;
  open_file.call = [&](const std::string& path, int flags, int mode) {
    files += path.starts_with(folder.path()) ? 1 : 0;
    return ::open(path.c_str(), flags, mode);
  };
  const auto conf = at.conf();
  set(*conf, "socket_cb", &make_socket);
  set(*conf, "open_cb", &open_file);
  at.fill(1);
  const auto consumer = make<Consumer>(conf);
  const properties in_file{
      {"offset.store.path", folder.path()}, {"offset.store.method", "file"}, {"auto.offset.reset", "earliest"}};
  const auto topic = topic_of(*consumer, conf_of(in_file, Conf::CONF_TOPIC).get());
  REQUIRE(consumer->start(topic.get(), 0, Topic::OFFSET_STORED) == ERR_NO_ERROR);
  CHECK(value_of(*own(consumer->consume(topic.get(), 0, patient_ms))) == "0");
  CHECK(consumer->stop(topic.get(), 0) == ERR_NO_ERROR);
  CHECK(sockets > 0);
  CHECK(files > 0);
}

TEST_CASE("the token callback is served by poll, by the SASL queue or by the background thread") {
  const std::string way = GENERATE("poll", "queue", "background");
  const cluster at(with_tokens());
  on_token_needed callback;
  callback.call = give_token;
  const auto conf = token_conf(at, callback);
  std::string why;
  REQUIRE(conf->enable_sasl_queue(way != "poll", why) == Conf::CONF_OK);
  const auto client = make<Producer>(conf);
  const auto questions = own(client->get_sasl_queue());
  REQUIRE((questions == nullptr) == (way == "poll"));
  CHECK(own(client->get_background_queue()));
  if (way == "poll") CHECK(client->poll(patient_ms) == 1);
  if (way == "queue") CHECK(questions->poll(patient_ms) == 1);
  if (way == "background") CHECK(code_taken(client->sasl_background_callbacks_enable()) == ERR_NO_ERROR);
  CHECK(reach(*client) == ERR_NO_ERROR);

  CHECK(client->oauthbearer_set_token("good", 4'000'000'000'000, "ann", {"odd"}, why) == ERR__INVALID_ARG);
  CHECK_THAT(why, Contains("extension"));
  CHECK(client->oauthbearer_set_token_failure("") == ERR__INVALID_ARG);
}

TEST_CASE("a Handle authenticates with the credentials that were set last") {
  const cluster at({.security = {.protocol = kafka::security_protocol::sasl_plaintext, .users = {{"ann", "sesame"}}}});
  const auto client = make<Producer>(at.conf({{"security.protocol", "sasl_plaintext"},
                                              {"sasl.mechanism", "PLAIN"},
                                              {"sasl.username", "ann"},
                                              {"sasl.password", "old"},
                                              {"log_level", "0"}}));
  CHECK(reach(*client, 300) != ERR_NO_ERROR);
  REQUIRE(code_taken(client->sasl_set_credentials("ann", "sesame")) == ERR_NO_ERROR);
  CHECK(wait_until([&] { return reach(*client) == ERR_NO_ERROR; }));
}

#if KAFKA_WITH_TLS
TEST_CASE("a client trusts the CA that its Conf got from memory, unless its callback rejects the certificate") {
  const cluster at({.security = {.protocol = kafka::security_protocol::ssl}});
  const auto conf = at.conf({{"security.protocol", "ssl"}});
  const std::string authority = at.brokers.ca_pem();
  std::string why;
  CHECK(conf->set_ssl_cert(CERT_CA, CERT_ENC_DER, "nonsense", 8, why) == Conf::CONF_INVALID);
  CHECK_FALSE(why.empty());
  REQUIRE(conf->set_ssl_cert(CERT_CA, CERT_ENC_PEM, authority.data(), authority.size(), why) == Conf::CONF_OK);
  on_certificate judge;
  judge.call = [](int& finding, std::string&) { return finding == 0; };
  set(*conf, "ssl_cert_verify_cb", &judge);
  CHECK(reach(*make<Producer>(conf)) == ERR_NO_ERROR);

  const bool throws = GENERATE(false, true);
  judge.call = [=](int&, std::string& reason) {
    if (throws) throw 1;
    return reason = "not on my list" + std::string(1000, '.'), false;
  };
  std::string errors;
  on_event listener;
  listener.call = [&](Event& event) {
    if (event.type() == Event::EVENT_ERROR) errors += event.str();
  };
  set(*conf, "event_cb", &listener);
  const auto client = make<Producer>(conf);
  CHECK(reach(*client, 300) != ERR_NO_ERROR);
  const std::string expected = throws ? "ssl_cert_verify_cb threw" : "not on my list";
  CHECK(wait_until([&] { return client->poll(100), errors.find(expected) != std::string::npos; }));
}
#endif

}  // namespace
}  // namespace cpp_api_tests
