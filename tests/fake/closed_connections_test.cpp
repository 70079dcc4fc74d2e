// SPDX-License-Identifier: Apache-2.0
// A peer that closes connections is retried. Only its own response shows that it expects a login.
#include <kafka/admin.hpp>
#include <kafka/diagnosis.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <string>
#include <vector>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

void close_at(fake_cluster& cluster, api_key key, std::size_t times, std::int32_t node = 1) {
  cluster.control(
      key,
      [node](fake_request& request) { return request.node() == node ? request.drop_connection() : request.pass(); },
      times);
}

connection_config reconnecting_quickly(bool logs_in) {
  connection_config out;
  out.reconnect_backoff = out.reconnect_backoff_max = out.retry_backoff = out.retry_backoff_max = 5ms;
  if (logs_in)
    out.security = {
        .protocol = security_protocol::sasl_plaintext, .mechanism = "PLAIN", .username = "alice", .password = "sesame"};
  return out;
}

fake_cluster cluster_of(std::int32_t nodes, bool wants_login) {
  fake_cluster_options options{.nodes = nodes};
  if (wants_login) options.security = {.protocol = security_protocol::sasl_plaintext, .users = {{"alice", "sesame"}}};
  return fake_cluster(options);
}

/// The findings that failed.
std::vector<finding> failures_of(const fake_cluster& cluster, bool logs_in = false) {
  std::vector<finding> failed;
  const bool works =
      diagnose({.bootstrap_servers = cluster.bootstrap_servers(), .connection = reconnecting_quickly(logs_in)},
               {.group = "g"}, [&](const finding& found) {
                 if (found.verdict == verdict::failed) failed.push_back(found);
               });
  CHECK(works == failed.empty());
  return failed;
}

TEST_CASE("a record is delivered although its leader closes its first ten connections", "[real_time]") {
  const bool logs_in = GENERATE(false, true);
  fake_cluster cluster = cluster_of(2, logs_in);
  cluster.create_topic("t");
  cluster.set_replicas("t", 0, {2});
  close_at(cluster, api_key::produce, 10, 2);
  producer sender({.bootstrap_servers = "127.0.0.1:" + std::to_string(cluster.port(1)),
                   .connection = reconnecting_quickly(logs_in),
                   .idempotence = idempotence::off});
  CHECK(sender.send("t", "key", "value").offset == 0);
}

TEST_CASE("a call succeeds although the only bootstrap server closes its first ten connections", "[real_time]") {
  const bool logs_in = GENERATE(false, true);
  fake_cluster cluster = cluster_of(1, logs_in);
  close_at(cluster, api_key::metadata, 10);
  // A proxy may not know the request with which the client asks for logins.
  if (!logs_in && GENERATE(false, true)) close_at(cluster, api_key::sasl_handshake, fake_cluster::always);
  admin client({.bootstrap_servers = cluster.bootstrap_servers(), .connection = reconnecting_quickly(logs_in)});
  CHECK(client.list_topics().empty());
}

TEST_CASE("missing SASL settings are reported with the mechanisms that the listener offers", "[real_time]") {
  const fake_cluster cluster = cluster_of(1, true);
  error failure;
  (void)admin({.bootstrap_servers = cluster.bootstrap_servers()}).list_topics(false, failure);
  CHECK(failure == client_errc::authentication_failed);
  CHECK_THAT(failure.message(),
             Contains("requires SASL authentication") && Contains("PLAIN") && Contains("security.protocol"));
  const std::vector<finding> failed = failures_of(cluster);
  REQUIRE(failed.size() == 1);
  CHECK(failed[0].step == diagnosis_step::metadata);
  CHECK_THAT(failed[0].text, Contains("PLAIN"));
  CHECK_THAT(failed[0].mend, Contains("SASL_PLAINTEXT"));
}

TEST_CASE("diagnose reconnects and retries with an older ApiVersions version, as clients do", "[real_time]") {
  const bool logs_in = GENERATE(false, true);
  fake_cluster cluster = cluster_of(2, logs_in);
  cluster.control(api_key::api_versions, [](fake_request& request) {
    return request.version() > 3 ? request.drop_connection() : request.pass();
  });
  close_at(cluster, api_key::metadata, GENERATE(0U, 5U));
  CHECK(failures_of(cluster, logs_in).empty());
}

TEST_CASE("diagnose does not recommend SASL for a port that closes every connection but does not require it",
          "[real_time]") {
  fake_cluster cluster = cluster_of(1, false);
  close_at(cluster, api_key::metadata, fake_cluster::always);
  const std::vector<finding> failed = failures_of(cluster);
  REQUIRE(failed.size() == 1);
  CHECK(failed[0].step == diagnosis_step::metadata);
  CHECK_THAT(failed[0].text + failed[0].mend, !Contains("authentication") && !Contains("SASL"));
}

}  // namespace
}  // namespace kafka
