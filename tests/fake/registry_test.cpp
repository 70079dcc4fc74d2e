// SPDX-License-Identifier: Apache-2.0
// The two registry clients against an HTTP server on a loopback port.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <future>
#include <list>
#include <mutex>
#include <thread>

#include <kafka/async_registry.hpp>

#include "support/catch.hpp"
#include "support/coroutine.hpp"
#include "support/heap_watch.hpp"

namespace kafka::registry {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using asio::ip::tcp;
using boost::system::error_code;
using Catch::Matchers::Contains;

/// The id 404 and the subject `missing` do not exist. Requests for the id 0 get no response.
class registry_server {
 public:
  registry_server() { accept(); }
  ~registry_server() { context_.stop(); }

  [[nodiscard]] config settings() const { return {.url = "http://127.0.0.1:" + std::to_string(port_) + "/base"}; }
  [[nodiscard]] std::vector<std::string> requests() const {
    const std::lock_guard lock(mutex_);
    return requests_;
  }

 private:
  struct connection {
    tcp::socket socket;
    std::string text = {};
  };

  void accept() {
    acceptor_.async_accept([this](error_code, tcp::socket socket) {
      connection& one = connections_.emplace_back(connection{std::move(socket)});
      asio::async_read_until(one.socket, asio::dynamic_buffer(one.text), "\r\n\r\n",
                             [this, &one](error_code failure, std::size_t) {
                               if (!failure) respond(one);
                             });
      accept();
    });
  }

  void respond(connection& to) {
    const std::string request = to.text.substr(0, to.text.find(" HTTP/"));
    const std::lock_guard lock(mutex_);
    requests_.push_back(request);
    if (request.ends_with("/ids/0")) return;
    const bool is_missing = request.ends_with("/404") || request.find("/missing") != std::string::npos;
    std::string body = R"({"id":5,"version":2,"schemaType":"JSON","schema":"{}"})";
    if (is_missing) body = request.ends_with("/404") ? R"({"error_code":40403})" : R"({"error_code":40401})";
    if (request == "GET /base/subjects") body = R"(["b","a"])";
    if (request == "GET /base/subjects/s/versions") body = "[2,1]";
    const std::string head = is_missing ? "HTTP/1.1 404 No\r\nContent-Length: " : "HTTP/1.1 200 OK\r\nContent-Length: ";
    error_code ignored;
    asio::write(to.socket, asio::buffer(head + std::to_string(body.size()) + "\r\n\r\n" + body), ignored);
  }

  asio::io_context context_;
  tcp::acceptor acceptor_{context_, {asio::ip::address_v4::loopback(), 0}};
  std::uint16_t port_ = acceptor_.local_endpoint().port();
  std::list<connection> connections_;
  mutable std::mutex mutex_;
  std::vector<std::string> requests_;
  asio::executor_work_guard<asio::io_context::executor_type> work_{context_.get_executor()};
  std::jthread thread_{[this] { context_.run(); }};
};

TEST_CASE_METHOD(registry_server,
                 "each blocking registry call returns its result, and only unchanging ones are cached") {
  client registry(settings());
  for (int round = 0; round < 2; ++round) {
    CHECK(registry.by_id({5})->schema == schema{schema_type::json, "{}"});
    CHECK(registry.by_subject("s", 2)->id == 5);
    CHECK(registry.by_subject("s")->version == 2);
    CHECK(registry.find("s", {})->subject == "s");
    CHECK(registry.register_schema("s", {})->id == 5);
    CHECK(registry.list_subjects() == std::vector<std::string>{"a", "b"});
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
  CHECK(requests() == std::vector<std::string>{"GET /base/schemas/ids/5?subject=" + subject,
                                               "GET /base/schemas/ids/5?subject=b%2Fc", "GET /base/schemas/ids/5"});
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

TEST_CASE_METHOD(registry_server, "a full schema cache drops its oldest entry") {
  config chosen = settings();
  chosen.cache_bytes_max = 800;
  client registry(chosen);
  for (const std::int32_t id : {1, 2, 1, 3, 2, 1}) (void)registry.by_id({id});
  CHECK(requests().size() == 4);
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
  const schema any;
  CHECK(registry.cached(id) == nullptr);
  const schema_ptr by_id = co_await registry.async_by_id(id);
  CHECK((by_id && registry.cached(id) == by_id));
  CHECK(registry.cached_in("s", id) == nullptr);
  const schema_ptr in_subject = co_await registry.async_by_id_in("s", id);
  CHECK((in_subject && registry.cached_in("s", id) == in_subject));
  const schema_ptr latest = co_await registry.async_by_subject("s");
  const schema_ptr found = co_await registry.async_find("s", any);
  const schema_ptr added = co_await registry.async_register_schema("s", any);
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
  std::erase(sent, "GET /base/schemas/ids/0");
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
