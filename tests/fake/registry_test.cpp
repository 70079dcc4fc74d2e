// SPDX-License-Identifier: Apache-2.0
// The two registry clients against the embedded cluster's registry.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <optional>
#include <string>
#include <vector>

#include <kafka/async_registry.hpp>
#include <kafka/failure_policy.hpp>
#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"
#include "support/coroutine.hpp"
#include "support/heap_watch.hpp"

namespace kafka::registry {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using boost::system::error_code;
using Catch::Matchers::Contains;

const schema second_version{schema_type::json, R"({"maximum":5})"};

/// The ids 1 to 20 exist, and 4 and 5 are the versions of the subject `s`. Requests for the id 0 get no response.
struct registry_server {
  registry_server() {
    for (int id = 1; id <= 20; ++id)
      cluster.register_schema(id == 4 || id == 5 ? "s" : "a", R"({"maximum":)" + std::to_string(id) + '}', "JSON");
    cluster.control_registry([](auto& asked) { return asked.target.ends_with("/0") ? asked.swallow() : asked.pass(); });
  }

  [[nodiscard]] config settings() const { return {.url = cluster.registry_url()}; }
  [[nodiscard]] std::vector<std::string> requests() const {
    std::vector<std::string> out;
    for (const fake_registry_request& each : cluster.registry_requests())
      out.push_back(each.method + ' ' + each.target);
    return out;
  }

  fake_cluster cluster{{.registry = true}};
};

TEST_CASE_METHOD(registry_server,
                 "each blocking registry call returns its result, and only unchanging ones are cached") {
  client registry(settings());
  for (int round = 0; round < 2; ++round) {
    CHECK(registry.by_id({5})->schema == second_version);
    CHECK(registry.by_subject("s", 2)->id == 5);
    CHECK(registry.by_subject("s")->version == 2);
    CHECK(registry.find("s", second_version)->subject == "s");
    CHECK(registry.register_schema("s", second_version)->id == 5);
    CHECK(registry.list_subjects() == std::vector<std::string>{"a", "s"});
    CHECK(registry.list_versions("s") == std::vector{1, 2});
  }
  CHECK(requests().size() == 12);
  const support::heap_watch heap;
  (void)registry.by_id({5});
  const std::size_t allocations = heap.allocations();
  CHECK(allocations == 0);
}

TEST_CASE_METHOD(registry_server, "an id is cached for each subject, and found there without allocating") {
  client registry(settings());
  const std::string subject(40, 'a');
  const schema_ptr first = registry.by_id_in(subject, {5});
  CHECK((registry.by_id_in("b/c", {5}) != first && registry.by_id({5}) != first));
  CHECK(requests() == std::vector<std::string>{"GET /schemas/ids/5?subject=" + subject,
                                               "GET /schemas/ids/5?subject=b%2Fc", "GET /schemas/ids/5"});
  const support::heap_watch heap;
  const schema_ptr again = registry.by_id_in(subject, {5});
  const std::size_t allocations = heap.allocations();
  CHECK((again == first && allocations == 0));
}

TEST_CASE_METHOD(registry_server, "a missing id is remembered for missing_id_ttl") {
  config chosen = settings();
  chosen.missing_id_ttl = GENERATE(0ms, std::chrono::milliseconds::max());
  client registry(chosen);
  error failure;
  CHECK(registry.by_id({404}, failure) == nullptr);
  CHECK(failure.code() == errc::schema_not_found);
  CHECK_THROWS_WITH(registry.by_id({404}), Contains(chosen.url + ": GET /schemas/ids/404"));
  CHECK(requests().size() == (chosen.missing_id_ttl == 0ms ? 2U : 1U));
  CHECK(registry.by_id({5}, failure) != nullptr);
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(registry_server, "a missing id is forgotten when the client registers a schema") {
  config chosen = settings();
  chosen.missing_id_ttl = std::chrono::milliseconds::max();
  client registry(chosen);
  CHECK_THROWS_WITH(registry.by_id({21}), Contains("not found"));
  CHECK_THROWS_WITH(registry.by_id_in("new", {21}), Contains("not found"));
  REQUIRE(registry.register_schema("new", {.text = R"("int")"})->id == 21);
  CHECK((registry.by_id({21}) && registry.by_id_in("new", {21})));
}

TEST_CASE_METHOD(registry_server, "a call after a registration does not share a request from before it") {
  cluster.control_registry([](auto& asked) { return asked.swallow(); }, 1);
  asio::io_context context;
  config chosen = settings();
  chosen.request_timeout = 1h;
  std::optional<async_client> registry(std::in_place, context.get_executor(), chosen);
  registry->async_by_id({21}, [](error_code, const schema_ptr&) {});
  while (requests().empty()) context.run_for(1ms);
  schema_ptr found;
  registry->async_register_schema("new", {.text = R"("int")"}, [&](error_code, const schema_ptr&) {
    registry->async_by_id({21}, [&](error_code, const schema_ptr& one) {
      found = one;
      registry.reset();
    });
  });
  context.run();
  CHECK(found != nullptr);
}

TEST_CASE("by default a missing id is requested again by the first retry of a failure policy") {
  CHECK(config().missing_id_ttl > 0ms);
  CHECK(config().missing_id_ttl < failure_policy().backoff * 4 / 5);  // with its jitter
}

TEST_CASE_METHOD(registry_server, "a proxy's error page or a cut response is retried, and not remembered") {
  const fake_registry_verdict outage = GENERATE(
      fake_registry_request::respond(404, "<html>no backend</html>"), fake_registry_request::respond(200, "<html>"),
      fake_registry_request::respond(502, R"({"error_code":40403})"), fake_registry_request::respond(200, R"({"sche)"));
  CAPTURE(outage.status, outage.body);
  const auto proxy = cluster.control_registry([outage](auto&) { return outage; });
  config chosen = settings();
  chosen.missing_id_ttl = std::chrono::milliseconds::max();
  chosen.api_timeout = 1s;
  client registry(chosen);
  error failure;
  CHECK(registry.by_id_in("s", {5}, failure) == nullptr);
  CHECK((failure == client_errc::timed_out && failure.retriable()));
  cluster.remove_control(proxy);
  cluster.control_registry([outage](auto&) { return outage; }, 1);
  CHECK(registry.by_id_in("s", {5})->schema == second_version);
  CHECK(requests().back() == "GET /schemas/ids/5?subject=s");
}

TEST_CASE_METHOD(registry_server, "a full schema cache drops its oldest entry") {
  config chosen = settings();
  chosen.cache_bytes_max = 800;
  client registry(chosen);
  for (const std::int32_t id : {1, 2, 1, 3, 2, 1}) (void)registry.by_id({id});
  CHECK(requests().size() == 4);
}

TEST_CASE_METHOD(registry_server, "the path of the registry's URL precedes that of each request") {
  cluster.control_registry([](auto& asked) { return asked.respond(200, "[]"); });
  CHECK(client({.url = cluster.registry_url() + "/base"}).list_subjects().empty());
  CHECK(requests() == std::vector<std::string>{"GET /base/subjects"});
}

TEST_CASE_METHOD(registry_server, "an invalid id or subject is rejected without a request") {
  client registry(settings());
  CHECK_THROWS_WITH(registry.by_id({}), Contains("invalid_argument"));
  for (const char* const subject : {"", ".."})
    CHECK_THROWS_WITH(registry.by_subject(subject), Contains("invalid_argument"));
  CHECK(requests().empty());
}

TEST_CASE_METHOD(registry_server, "a registry that does not respond is retried and named until the timeout") {
  config chosen = settings();
  chosen.api_timeout = 1s;
  chosen.request_timeout = 50ms;
  CHECK_THROWS_WITH(client(chosen).by_id({0}),
                    Contains("timed_out") && Contains(chosen.url) && Contains("did not respond within 50 ms"));
  CHECK(requests().size() > 1);
}

TEST_CASE_METHOD(registry_server, "a stop request ends a blocking registry call, and its log handler cannot deadlock") {
  std::stop_source stop;
  std::optional<client> registry;
  error inside;
  config chosen = settings();
  chosen.request_timeout = 20ms;
  chosen.log = [&](log_level, std::string_view) {
    (void)registry->list_subjects(inside);
    stop.request_stop();
  };
  error failure;
  (void)registry.emplace(chosen).by_id({0}, failure, stop.get_token());
  CHECK(failure == client_errc::cancelled);
  CHECK(inside == client_errc::would_deadlock);
}

asio::awaitable<void> call_each(asio::io_context& context, config settings) {
  async_client registry(context.get_executor(), settings);
  const schema_id id{5};
  CHECK(registry.cached(id) == nullptr);
  const schema_ptr by_id = co_await registry.async_by_id(id);
  CHECK((by_id && registry.cached(id) == by_id));
  CHECK(registry.cached_in("s", id) == nullptr);
  const schema_ptr in_subject = co_await registry.async_by_id_in("s", id);
  CHECK((in_subject && registry.cached_in("s", id) == in_subject));
  const schema_ptr latest = co_await registry.async_by_subject("s");
  const schema_ptr found = co_await registry.async_find("s", second_version);
  const schema_ptr added = co_await registry.async_register_schema("s", second_version);
  CHECK((latest->version == 2 && found->id == 5 && added->id == 5));
  const std::vector<std::string> subjects = co_await registry.async_list_subjects();
  const std::vector<std::int32_t> versions = co_await registry.async_list_versions("s");
  CHECK((subjects.size() == 2 && versions.size() == 2));
}

TEST_CASE_METHOD(registry_server, "each asynchronous registry call returns its result") {
  run([this](asio::io_context& context) { return call_each(context, settings()); });
  CHECK(requests().size() == 7);
}

TEST_CASE_METHOD(registry_server,
                 "concurrent calls for an id share one request, and a cancelled call does not affect the others") {
  asio::io_context context;
  async_client registry(context.get_executor(), settings());
  asio::cancellation_signal cancel;
  error_code first;
  int found = 0;
  registry.async_by_id(
      {0}, asio::bind_cancellation_slot(cancel.slot(), [&](error_code code, const schema_ptr&) { first = code; }));
  for (std::int32_t each = 0; each < 200; ++each)
    registry.async_by_id({1 + each % 20}, [&](error_code, const schema_ptr& one) { found += one != nullptr; });
  cancel.emit(asio::cancellation_type::total);
  context.run();
  CHECK((first == asio::error::operation_aborted && found == 200));
  std::vector<std::string> sent = requests();
  std::erase(sent, "GET /schemas/ids/0");
  CHECK(sent.size() == 20);
}

TEST_CASE_METHOD(registry_server, "an asynchronous registry call reports its full error, and ends with its client") {
  asio::io_context context;
  std::optional<async_client> registry(std::in_place, context.get_executor(), settings());
  error missing, waiting;
  registry->async_by_id({0}, waiting, [](error_code, const schema_ptr&) {});
  registry->async_list_versions("missing", missing, [&](error_code code, const std::vector<std::int32_t>&) {
    CHECK(std::error_code(code) == errc::subject_not_found);
    registry.reset();
  });
  context.run();
  CHECK_THAT(missing.cause(), Contains("GET /subjects/missing/versions"));
  CHECK(waiting == client_errc::closed);
}

TEST_CASE_METHOD(registry_server, "destroying the context destroys a handler that owns its registry client") {
  std::weak_ptr<async_client> watched;
  {
    asio::io_context context;
    const auto registry = std::make_shared<async_client>(context.get_executor(), settings());
    watched = registry;
    registry->async_by_id({0}, [registry](error_code, const schema_ptr&) {});
    while (requests().empty()) context.run_for(1ms);
  }
  CHECK(watched.expired());
}

}  // namespace
}  // namespace kafka::registry
