// SPDX-License-Identifier: Apache-2.0
// Clients and the diagnosis with brokers that are reachable only through an address map or a SOCKS5 proxy.
#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/diagnosis.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "support/catch.hpp"
#include "support/socks_server.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using Catch::Matchers::EndsWith;
using test::socks_server;

std::string local(std::uint16_t port) {
  return "127.0.0.1:" + std::to_string(port);
}

/// A bound socket that does not listen: connections fail, and no other test can take the port.
struct dead_port {
  boost::asio::io_context loop;
  boost::asio::ip::tcp::socket socket{loop, {boost::asio::ip::address_v4::loopback(), 0}};
  std::uint16_t port = socket.local_endpoint().port();
  std::string address = local(port);
};

/// Two brokers that advertise `host` with the ports 9091 and 9092. Each leads one partition of topic t.
struct hidden_cluster {
  explicit hidden_cluster(const std::string& host = "kafka.invalid", const fake_security& security = {},
                          const std::string& version = "4.4")
      : cluster({.nodes = 2, .broker_version = version, .security = security}),
        first(host_port{host, 9091}.text()),
        second(host_port{host, 9092}.text()) {
    cluster.create_topic("t", 2);
    for (const std::int32_t node : {1, 2}) {
      cluster.set_replicas("t", node - 1, {node});
      cluster.set_advertised_address(node, host, 9090 + node);
    }
    connection.on_thread_start = [count = lookups](std::string_view purpose) { *count += purpose == "lookup" ? 1 : 0; };
    connection.security.protocol = security.protocol;
  }

  void use_map() {
    connection.address_map = first + "=" + local(cluster.port(1)) + "," + second + "=" + local(cluster.port(2));
  }
  void use_swapped_map() {
    connection.address_map = first + "=" + local(cluster.port(2)) + "," + second + "=" + local(cluster.port(1));
  }
  void deny_describe_configs() {
    cluster.control(api_key::describe_configs,
                    [](fake_request& one) { return one.fail(broker_errc::cluster_authorization_failed); });
  }
  void use_proxy(test::socks_server_options options = {}) {
    options.ports = {{first, cluster.port(1)}, {second, cluster.port(2)}};
    proxy = std::make_unique<socks_server>(std::move(options));
    connection.socks5_proxy = proxy->address();
  }

  /// Writes a record to each broker, and reads both as a member of a group.
  void check_round_trip() const {
    producer writer({.bootstrap_servers = first, .connection = connection});
    const std::string large(300'000, 'x');
    writer.send({.topic = "t", .value = "small", .partition = 0}, detached);
    writer.send({.topic = "t", .value = large, .partition = 1}, detached);
    REQUIRE_FALSE(writer.flush());
    consumer reader({.bootstrap_servers = first,
                     .connection = connection,
                     .group_id = "g",
                     .offset_reset = offset_reset::earliest});
    reader.subscribe({"t"});
    std::set<std::string> values;
    while (values.size() < 2) {
      for (const record_view& each : reader.poll(100ms)) values.emplace(each.value().view());
    }
    CHECK((values == std::set<std::string>{"small", large}));
    CHECK(*lookups == 0);
  }

  /// The error of a first call that gives up when the bootstrap server has failed.
  [[nodiscard]] error first_failure() const {
    admin_config config{.bootstrap_servers = first, .connection = connection};
    config.connection.bootstrap_connect_timeout = 1ms;
    error failure;
    (void)admin(config).list_topics(false, failure);
    CHECK(*lookups == 0);
    return failure;
  }

  bool examine(const std::string& servers) {
    findings.clear();
    return diagnose({.bootstrap_servers = servers, .connection = connection}, {},
                    [this](const finding& found) { findings.push_back(found); });
  }
  /// The first one; an empty one if there is none.
  [[nodiscard]] finding finding_of(diagnosis_step step, verdict outcome) const {
    const auto found = std::find_if(findings.begin(), findings.end(),
                                    [&](const finding& each) { return each.step == step && each.verdict == outcome; });
    return found == findings.end() ? finding() : *found;
  }
  [[nodiscard]] std::string suggestion() const { return finding_of(diagnosis_step::metadata, verdict::warning).mend; }

  fake_cluster cluster;
  std::string first;
  std::string second;
  std::shared_ptr<std::atomic<int>> lookups = std::make_shared<std::atomic<int>>(0);
  connection_config connection;
  std::unique_ptr<socks_server> proxy;
  std::vector<finding> findings;
};

TEST_CASE("clients reach bootstrap servers and brokers at their mapped addresses") {
  hidden_cluster hidden(GENERATE("kafka.invalid", "2001:db8::1"));
  hidden.use_map();
  hidden.check_round_trip();
}

TEST_CASE_METHOD(hidden_cluster, "a map entry without ports keeps the advertised ports") {
  for (const std::int32_t node : {1, 2}) cluster.set_advertised_address(node, "kafka.invalid", cluster.port(node));
  first = "kafka.invalid:" + std::to_string(cluster.port(1));
  connection.address_map = "kafka.invalid=127.0.0.1";
  check_round_trip();
}

TEST_CASE("clients reach brokers through a SOCKS5 proxy without resolving their names") {
  hidden_cluster hidden(GENERATE("kafka.invalid", "192.0.2.1", "2001:db8::1"));
  hidden.use_proxy({.credentials = "alice:sesame"});
  hidden.connection.socks5_username = "alice";
  hidden.connection.socks5_password = "sesame";
  hidden.check_round_trip();
  CHECK(hidden.proxy->requested() == std::set{hidden.first, hidden.second});
}

TEST_CASE_METHOD(hidden_cluster, "a proxy is asked for the mapped address") {
  use_proxy();
  for (const std::int32_t node : {1, 2}) cluster.set_advertised_address(node, "outer.invalid", 9090 + node);
  connection.address_map = "outer.invalid=kafka.invalid";
  check_round_trip();
  CHECK(proxy->requested() == std::set{first, second});
}

TEST_CASE("a token provider gets the advertised address of a mapped or proxied broker") {
  hidden_cluster hidden("kafka.invalid", {.protocol = security_protocol::sasl_plaintext});
  GENERATE(true, false) ? hidden.use_map() : hidden.use_proxy();
  std::set<std::string> hosts;
  hidden.connection.security.mechanism = "OAUTHBEARER";
  hidden.connection.security.token_provider = [&](const token_request& request, const token_answer& answer) {
    hosts.insert(request.host);
    answer({}, {"token", std::chrono::system_clock::now() + 1h});
  };
  CHECK_FALSE(hidden.first_failure());
  CHECK(hosts == std::set<std::string>{"kafka.invalid"});
}

#if KAFKA_WITH_TLS
TEST_CASE("TLS accepts a certificate for the advertised name at a mapped or proxied address") {
  hidden_cluster hidden("other.example",
                        {.protocol = security_protocol::ssl, .certificate = fake_certificate::other_host});
  hidden.connection.security.ca_pem = hidden.cluster.ca_pem();
  GENERATE(true, false) ? hidden.use_map() : hidden.use_proxy();
  hidden.check_round_trip();
}

TEST_CASE("a client that gives up its unlisted certificate connects through the proxy again") {
  hidden_cluster hidden("other.example", {.protocol = security_protocol::sasl_ssl,
                                          .certificate = fake_certificate::other_host,
                                          .client_auth = fake_client_auth::requested,
                                          .users = {{"app", "sesame"}}});
  hidden.connection.security.mechanism = "PLAIN";
  hidden.connection.security.username = "app";
  hidden.connection.security.password = "sesame";
  const fake_client_certificate own = hidden.cluster.make_client_certificate("app", fake_certificate::foreign_ca);
  hidden.connection.security.ca_pem = hidden.cluster.ca_pem();
  hidden.connection.security.certificate_pem = own.certificate_pem;
  hidden.connection.security.key_pem = own.key_pem;
  hidden.use_proxy();
  hidden.check_round_trip();
  CHECK(hidden.examine(hidden.first));
}

TEST_CASE("TLS rejects a certificate that is only for the mapped address or the proxy") {
  hidden_cluster hidden("kafka.invalid", {.protocol = security_protocol::ssl});
  hidden.connection.security.ca_pem = hidden.cluster.ca_pem();
  GENERATE(true, false) ? hidden.use_map() : hidden.use_proxy();
  const error why = hidden.first_failure();
  CHECK(why == client_errc::authentication_failed);
  CHECK_THAT(why.cause(), Contains("not for kafka.invalid") && Contains(": via "));
}
#endif

TEST_CASE_METHOD(hidden_cluster, "an error at a mapped address names both addresses") {
  const dead_port dead;
  connection.address_map = first + "=" + dead.address;
  const error why = first_failure();
  CHECK(why == client_errc::connect_failed);
  CHECK_THAT(why.cause(), Contains(first) && Contains("via " + dead.address + " (broker.address.map)"));
  CHECK_FALSE(examine(first));
  CHECK_THAT(finding_of(diagnosis_step::tcp, verdict::failed).mend, Contains(dead.address + " in broker.address.map"));
}

TEST_CASE_METHOD(hidden_cluster, "each SOCKS5 reply code gives an error that names the proxy and the broker") {
  const int code = GENERATE(range(1, 10));
  use_proxy({.reply = code});
  const error why = first_failure();
  CHECK(why == client_errc::connect_failed);
  CHECK_THAT(why.cause(), Contains(first) && Contains("SOCKS5 proxy " + proxy->address()) &&
                              Contains("(SOCKS5 reply " + std::to_string(code) + ")"));
}

TEST_CASE_METHOD(hidden_cluster, "a proxy that closes the connection instead of replying is reported") {
  use_proxy({.closes_without_reply = true});
  CHECK_THAT(first_failure().cause(), Contains(first) && Contains("could not connect to the broker"));
}

TEST_CASE_METHOD(hidden_cluster, "the connect timeout ends a SOCKS5 exchange that gets no reply") {
  use_proxy({.never_replies = true});
  connection.connect_timeout = 200ms;
  const error why = first_failure();
  CHECK(why == client_errc::connect_failed);
  CHECK_THAT(why.cause(), Contains(proxy->address()) && Contains("timed out"));
}

TEST_CASE_METHOD(hidden_cluster, "a client does not connect directly when the proxy is unreachable") {
  const dead_port dead;
  connection.socks5_proxy = dead.address;
  first = local(cluster.port(1));
  CHECK_THAT(first_failure().cause(), Contains(first) && Contains(dead.address + ": the proxy is unreachable"));
  CHECK_FALSE(examine(first));
  CHECK_THAT(finding_of(diagnosis_step::tcp, verdict::failed).mend, Contains("socks5.proxy"));
  CHECK(cluster.requests().empty());
}

TEST_CASE_METHOD(hidden_cluster, "a wrong proxy password fails a call at once and is not in the error") {
  use_proxy({.credentials = "alice:sesame"});
  connection.socks5_username = "alice";
  connection.socks5_password = "hunter2";
  CHECK_FALSE(examine(first + "," + second));
  CHECK(proxy->rejected_logins() == 1);
  CHECK_THAT(finding_of(diagnosis_step::tcp, verdict::failed).mend, Contains("socks5.password"));
  error why;
  (void)admin({.bootstrap_servers = first, .connection = connection}).list_topics(false, why);
  CHECK(why == client_errc::authentication_failed);
  CHECK_THAT(why.message(), Contains(proxy->address()) && Contains("socks5.password") && !Contains("hunter2"));
}

TEST_CASE_METHOD(hidden_cluster, "a diagnosis reaches every broker through a map or a proxy") {
  GENERATE(true, false) ? use_map() : use_proxy();
  CHECK(examine(first));
  CHECK(std::all_of(findings.begin(), findings.end(), [](const finding& each) { return each.mend.empty(); }));
  CHECK_THAT(finding_of(diagnosis_step::tcp, verdict::ok).text,
             Contains(proxy ? proxy->address() : local(cluster.port(1))));
  CHECK(findings.back().subject == second);
}

TEST_CASE_METHOD(hidden_cluster, "a diagnosis suggests a map that leads to each broker's own bootstrap address") {
  const dead_port dead[2];
  for (const std::int32_t node : {1, 2}) cluster.set_advertised_address(node, "127.0.0.1", dead[node - 1].port);
  const std::string entries[] = {dead[0].address + "=" + local(cluster.port(1)),
                                 dead[1].address + "=" + local(cluster.port(2))};
  CHECK_FALSE(examine(local(cluster.port(2))));
  CHECK_THAT(suggestion(), Contains(" to " + dead[0].address + "=HOST:PORT," + entries[1] + " "));

  const std::string both = local(cluster.port(2)) + "," + local(cluster.port(1));
  CHECK_FALSE(examine(both));
  CHECK_THAT(suggestion(), EndsWith(" to " + entries[0] + "," + entries[1]));

  connection.address_map = entries[1];
  CHECK_FALSE(examine(both));
  CHECK_THAT(suggestion(), EndsWith(" to " + entries[1] + "," + entries[0]));

  connection.address_map = suggestion().substr(suggestion().rfind(' ') + 1);
  CHECK(examine(both));
}

TEST_CASE_METHOD(hidden_cluster, "a suggested map includes the brokers that the diagnosis had no time to check") {
  const dead_port dead[2];
  for (const std::int32_t node : {1, 2}) cluster.set_advertised_address(node, "127.0.0.1", dead[node - 1].port);
  const admin_config config{.bootstrap_servers = local(cluster.port(1)), .connection = connection, .api_timeout = 2s};
  std::promise<void> never_set;
  const std::future<void> nothing = never_set.get_future();
  CHECK_FALSE(diagnose(config, {}, [&](const finding& found) {
    findings.push_back(found);
    // Uses up the time, as an address does whose packets are dropped.
    if (found.verdict == verdict::failed) (void)nothing.wait_for(config.api_timeout);
  }));
  CHECK(finding_of(diagnosis_step::tcp, verdict::skipped).subject == dead[1].address);
  CHECK_THAT(suggestion(), Contains(" to " + dead[0].address + "=") && Contains("," + dead[1].address + "=HOST:PORT "));
}

TEST_CASE_METHOD(hidden_cluster, "a diagnosis suggests no map if one broker is down and the others are reachable") {
  const dead_port dead;
  cluster.set_advertised_address(1, "127.0.0.1", cluster.port(1));
  cluster.set_advertised_address(2, "127.0.0.1", dead.port);
  CHECK_FALSE(examine(local(cluster.port(1))));
  CHECK(finding_of(diagnosis_step::tcp, verdict::failed).subject == dead.address);
  CHECK(suggestion().empty());
}

TEST_CASE_METHOD(hidden_cluster, "a diagnosis reports a map entry that leads to another broker") {
  connection.address_map = "kafka.invalid=" + local(cluster.port(1));
  CHECK_FALSE(examine(first));
  CHECK_THAT(finding_of(diagnosis_step::api_versions, verdict::failed).mend, Contains("leads to a different broker"));
}

TEST_CASE("a diagnosis reports both entries of a swapped map, whichever brokers are bootstrap servers") {
  const auto [version, may_describe] =
      GENERATE(table<std::string, bool>({{"3.9", true}, {"4.4", true}, {"4.4", false}}));
  const auto protocol = GENERATE(security_protocol::plaintext, security_protocol::sasl_plaintext);
  hidden_cluster hidden("kafka.invalid", {.protocol = protocol}, version);
  if (protocol == security_protocol::sasl_plaintext) {
    hidden.connection.security.mechanism = "OAUTHBEARER";
    hidden.connection.security.token_provider = [](const token_request&, const token_answer& answer) {
      answer({}, {"token", std::chrono::system_clock::now() + 1h});
    };
  }
  if (!may_describe) hidden.deny_describe_configs();
  for (const std::string& servers : {hidden.first, hidden.first + "," + hidden.second}) {
    CAPTURE(version, may_describe, protocol, servers);
    hidden.use_map();
    CHECK(hidden.examine(servers));
    CHECK(std::ranges::all_of(hidden.findings, [](const finding& each) { return each.verdict == verdict::ok; }));
    hidden.use_swapped_map();
    CHECK_FALSE(hidden.examine(servers));
    CHECK(std::ranges::count_if(hidden.findings, [](const finding& each) {
            return each.verdict == verdict::failed && each.mend.ends_with("leads to a different broker");
          }) == 2);
  }
}

TEST_CASE("a diagnosis warns of a map entry that the broker cannot confirm") {
  hidden_cluster hidden("kafka.invalid", {}, "3.9");
  hidden.deny_describe_configs();
  hidden.use_swapped_map();
  CHECK(hidden.examine(hidden.first));
  CHECK_THAT(hidden.finding_of(diagnosis_step::api_versions, verdict::warning).mend,
             Contains("broker.address.map leads to broker 1"));
}

TEST_CASE("a diagnosis reports two brokers that advertise the same address") {
  hidden_cluster hidden("kafka.invalid", {}, GENERATE("3.9", "4.4"));
  for (const std::int32_t node : {1, 2})
    hidden.cluster.set_advertised_address(node, "127.0.0.1", hidden.cluster.port(1));
  CHECK_FALSE(hidden.examine(local(hidden.cluster.port(GENERATE(1, 2)))));
  CHECK_THAT(hidden.finding_of(diagnosis_step::api_versions, verdict::failed).mend,
             Contains("advertised.listeners of broker 2"));
}

}  // namespace
}  // namespace kafka
