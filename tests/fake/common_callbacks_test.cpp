// SPDX-License-Identifier: Apache-2.0
// Calls from the callbacks that all clients have, shown with the admin client.
#include <future>
#include <optional>

#include <kafka/admin.hpp>
#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"

namespace kafka::test {
namespace {

/// Runs an action once in one of the callbacks, during or before the first list_groups.
struct admin_with_callback {
  admin_with_callback(std::string_view callback, const std::function<void(std::optional<admin>&)>& action) {
    std::promise<void> constructed;
    // The promise breaks when the client has destroyed its callbacks.
    const auto alive = std::make_shared<std::promise<void>>();
    released = alive->get_future();
    const auto enter = [this, callback, action, alive,
                        ready = constructed.get_future().share()](std::string_view name) {
      if (name != callback || calls++ > 0) return;
      ready.wait();
      action(client);
    };
    if (callback == "log")
      cluster.control(api_key::list_groups, [](fake_request& request) { return request.drop_connection(); }, 1);
    admin_config config{.bootstrap_servers = cluster.bootstrap_servers()};
    config.log = [enter](log_level, std::string_view) { enter("log"); };
    config.connection.on_request = [enter](const request_observation& request) {
      if (request.api == api_key::list_groups) enter("on_request");
    };
    config.connection.on_thread_start = [enter](std::string_view purpose) { enter(purpose); };
    config.connection.security.protocol = security_protocol::sasl_plaintext;
    config.connection.security.mechanism = "OAUTHBEARER";
    config.connection.security.token_provider = [enter](const token_request&, const token_answer& answer) {
      answer({}, {.value = "token"});
      enter("token_provider");
    };
    client.emplace(std::move(config));
    constructed.set_value();
  }

  fake_cluster cluster{{.nodes = 3, .security = {.protocol = security_protocol::sasl_plaintext}}};
  std::atomic<int> calls = 0;
  std::future<void> released;
  std::optional<admin> client;
};

TEST_CASE("a blocking call from a callback on the IO thread fails, and the client survives the exception") {
  const std::string_view callback = GENERATE("log", "on_request", "token_provider", "io");
  CAPTURE(callback);
  error failure;
  admin_with_callback used(callback, [&](std::optional<admin>& client) {
    (void)client->metrics();
    (void)client->describe_cluster(failure);
    throw failure;
  });
  REQUIRE(used.client->list_groups().groups.empty());
  REQUIRE(failure == client_errc::would_deadlock);
}

TEST_CASE("close in a callback on the IO thread returns, and later calls fail") {
  const std::string_view callback = GENERATE("log", "on_request", "token_provider", "io");
  CAPTURE(callback);
  admin_with_callback used(callback, [](std::optional<admin>& client) { client->close(); });
  error failure;
  for (int call = 0; call < 2; ++call) (void)used.client->list_groups({}, failure);
  REQUIRE(failure == client_errc::closed);
}

TEST_CASE("a client that on_thread_start destroys releases its callbacks") {
  const admin_with_callback used("io", [](std::optional<admin>& client) { client.reset(); });
  REQUIRE(used.released.wait_for(std::chrono::minutes(1)) == std::future_status::ready);
}

TEST_CASE("on_request is not called again after it has destroyed its admin client") {
  admin_with_callback used("on_request", [](std::optional<admin>& client) { client.reset(); });
  // Two requests are still in flight when the third broker responds.
  used.cluster.control(api_key::list_groups, [](fake_request& request) { return request.swallow(); }, 2);
  error ignored;
  (void)used.client->list_groups({}, ignored);
  used.released.wait();
  REQUIRE(used.calls == 1);
}

}  // namespace
}  // namespace kafka::test
