// SPDX-License-Identifier: Apache-2.0
// Creates each client with an error&, first with a missing CA file. It is also compiled with -fno-exceptions, and then
// has the asynchronous clients only if the library's Asio matches.
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>
#include <kafka/registry.hpp>
#include <memory>
#include <string_view>
#include <utility>

#if defined(__cpp_exceptions) || defined(BOOST_ASIO_NO_EXCEPTIONS)
#define KAFKA_TEST_ASYNC
#include <boost/asio/io_context.hpp>
#include <boost/throw_exception.hpp>
#include <kafka/async.hpp>
#include <kafka/async_registry.hpp>
#endif

#ifdef BOOST_NO_EXCEPTIONS
void boost::throw_exception(const std::exception&) {
  std::abort();
}
void boost::throw_exception(const std::exception&, const boost::source_location&) {
  std::abort();
}
#endif

namespace {

constexpr std::chrono::minutes patience{1};

void require(bool holds, std::string_view what, const kafka::error& failure) {
  if (holds) return;
  std::cerr << what << ": " << failure.what() << '\n';
  std::_Exit(EXIT_FAILURE);
}

/// `create(security, failure)` must reject a missing CA file. Returns the client that it creates without TLS.
template <class Create>
auto checked(std::string_view name, const Create& create) {
  kafka::security_config security;
  security.protocol = kafka::security_protocol::ssl;
  security.ca_location = "no-such-file.pem";
  kafka::error failure;
  require(!create(security, failure), name, failure);
  require(failure == (KAFKA_WITH_TLS ? kafka::client_errc::invalid_config : kafka::client_errc::unsupported_feature),
          name, failure);
  auto client = create({}, failure);
  require(client && !failure, name, failure);
  return std::move(*client);
}

template <class Config>
Config settings(const kafka::fake_cluster& cluster, const kafka::security_config& security) {
  Config out;
  out.bootstrap_servers = cluster.bootstrap_servers();
  out.connection.security = security;
  if constexpr (requires { out.group_id; }) out.group_id = "readers";
  return out;
}

/// Checks a client whose create takes `before` and a Config.
template <class Client, class Config>
Client checked_client(std::string_view name, const kafka::fake_cluster& cluster, const auto&... before) {
  return checked(name, [&](const kafka::security_config& security, kafka::error& failure) {
    return Client::create(before..., settings<Config>(cluster, security), failure);
  });
}

/// The client must keep the handler.
template <class Client>
void check_decision_handler(std::string_view name, const kafka::fake_cluster& cluster, const auto&... before) {
  const auto owners = std::make_shared<int>();
  const Client client = checked(name, [&](const kafka::security_config& security, kafka::error& failure) {
    return Client::create(
        before..., settings<kafka::consumer_config>(cluster, security), [owners](const auto&...) {}, failure);
  });
  require(owners.use_count() > 1, name, {});
}

template <class Client>
void check_registry(std::string_view name, const auto&... before) {
  checked(name, [&](const kafka::security_config& security, kafka::error& failure) {
    const char* const url = security.ca_location.empty() ? "http://127.0.0.1" : "https://127.0.0.1";  // never contacted
    return Client::create(before..., {.url = url, .tls = security}, failure);
  });
}

void check_blocking_clients(const kafka::fake_cluster& cluster) {
  kafka::error failure;
  checked_client<kafka::producer, kafka::producer_config>("producer", cluster)
      .send({.topic = "log", .value = "line"}, failure);
  require(!failure, "send", failure);
  auto consumer = checked_client<kafka::consumer, kafka::consumer_config>("consumer", cluster);
  consumer.assign({{.topic = "log", .partition = 0, .from = kafka::position::oldest()}});
  require(!consumer.poll(patience, failure).empty(), "poll", failure);

  checked_client<kafka::admin, kafka::admin_config>("admin", cluster);
  checked_client<kafka::share_consumer, kafka::consumer_config>("share_consumer", cluster);
  check_decision_handler<kafka::share_consumer>("share_consumer with a handler", cluster);
  check_registry<kafka::registry::client>("registry::client");
  checked("transactional_processor", [&](const kafka::security_config& security, kafka::error& reported) {
    kafka::transactional_processor_config config{
        settings<kafka::consumer_config>(cluster, {}), settings<kafka::producer_config>(cluster, security), {"log"}};
    config.producer.transactional_id = "copier";
    return kafka::transactional_processor::create(config, reported);
  });
}

#ifdef KAFKA_TEST_ASYNC
void check_asynchronous_clients(const kafka::fake_cluster& cluster) {
  namespace async = kafka::async;
  boost::asio::io_context context;
  const auto executor = context.get_executor();
  checked_client<async::consumer, kafka::consumer_config>("async::consumer", cluster, executor);
  checked_client<async::admin, kafka::admin_config>("async::admin", cluster, executor);
  checked_client<async::share_consumer, kafka::consumer_config>("async::share_consumer", cluster, executor);
  check_decision_handler<async::share_consumer>("async::share_consumer with a handler", cluster, executor);
  check_registry<kafka::registry::async_client>("registry::async_client", executor);

  auto producer = checked_client<async::producer, kafka::producer_config>("async::producer", cluster, executor);
  bool is_delivered = false;
  const kafka::message record{.topic = "log", .value = "line"};
  producer.async_send(record, [&](boost::system::error_code code, kafka::delivery) {
    is_delivered = !code;
    context.stop();
  });
  context.run_for(patience);
  require(is_delivered, "async_send", {});
}
#endif

}  // namespace

int main() {
  kafka::fake_cluster cluster;
  cluster.create_topic("log", 1);
  check_blocking_clients(cluster);
#ifdef KAFKA_TEST_ASYNC
  check_asynchronous_clients(cluster);
#endif
}
