// SPDX-License-Identifier: Apache-2.0
// The blocking and asynchronous serdes against the embedded cluster's registry.
#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_future.hpp>
#include <chrono>
#include <cstdint>
#include <exception>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <kafka/async_serde.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "client/progress/failure_rules.hpp"
#include "support/catch.hpp"
#include "support/coroutine.hpp"

namespace kafka::registry {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using namespace std::string_literals;
using boost::system::error_code;
using Catch::Matchers::Contains;

struct sale {
  std::int64_t cents = 0;
  std::optional<std::string> note = {};
};
BOOST_DESCRIBE_STRUCT(sale, (), (cents, note))
struct receipt {
  std::unique_ptr<sale> paid = {};
};
BOOST_DESCRIBE_STRUCT(receipt, (), (paid))
struct price {
  std::optional<decimal> amount = {};
  std::chrono::sys_time<std::chrono::nanoseconds> at = {};
};
BOOST_DESCRIBE_STRUCT(price, (), (amount, at))

constexpr const char* first_sale = R"({"type":"record","name":"Sale","fields":[{"name":"cents","type":"int"}]})";

std::string framed(std::int32_t id, const std::string& payload) {
  std::string out;
  append_frame(out, {id});
  return out + payload;
}

struct serde_server {
  [[nodiscard]] config settings() const { return {.url = cluster.registry_url()}; }
  [[nodiscard]] std::size_t requests(const std::string& part) const {
    const auto has_part = [&](const fake_registry_request& each) {
      return each.target.find(part) != std::string::npos;
    };
    return static_cast<std::size_t>(std::ranges::count_if(cluster.registry_requests(), has_part));
  }
  void stop_responding() {
    cluster.control_registry([](const fake_registry_request&) { return fake_registry_request::swallow(); });
  }

  fake_cluster cluster{{.registry = true}};
  const std::int32_t first = cluster.register_schema("sales-value", first_sale);
};

TEST_CASE_METHOD(serde_server, "a serde that cannot find its schema says what to set") {
  client schemas(settings());
  CHECK_THROWS_WITH(avro_serde<sale>(schemas).serialize({}), Contains("serde_config::subject or topic"));
  error failure;
  CHECK(avro_serde<sale>(schemas, {.topic = "sales"}).serialize({}, failure).empty());
  CHECK_THAT(failure.message(), Contains("auto_register") && Contains("use_latest") && Contains("`schema`"));
  CHECK((failure == errc::schema_not_found && !failure.concerns_record()));
  CHECK_THROWS_WITH(json_serde<sale>(schemas, {.topic = "sales", .use_latest = true}).serialize({}),
                    Contains("AVRO schema"));
  CHECK_THROWS_WITH(avro_serde<sale>(schemas, {.schema = "["}).deserialize("x", std::nullopt),
                    Contains("invalid_config"));
}

TEST_CASE_METHOD(serde_server, "the subject follows from the topic, the naming and the part of the record") {
  client schemas(settings());
  const auto add = [&](serde_config how) {
    how.auto_register = true;
    (void)avro_serde<sale>(schemas, how).serialize({});
  };
  add({.topic = "t"});
  add({.topic = "t", .is_key = true});
  add({.naming = subject_naming::record});
  add({.topic = "t", .naming = subject_naming::topic_record});
  add({.subject = "u", .topic = "t"});
  CHECK(schemas.list_subjects() == std::vector<std::string>{"kafka.registry.sale", "sales-value",
                                                            "t-kafka.registry.sale", "t-key", "t-value", "u"});
  add({.topic = ":.eu:t", .naming = subject_naming::record});
  CHECK(schemas.list_versions(":.eu:kafka.registry.sale").size() == 1);
}

TEST_CASE_METHOD(serde_server, "auto_register does not change what a field's bytes mean") {
  const auto price_with = [](const std::string& amount, const std::string& unit) {
    return R"({"type":"record","name":"price","fields":[{"name":"amount","type":["null",{"type":"bytes","logicalType":)" +
           amount + R"(}]},{"name":"at","type":{"type":"long","logicalType":"timestamp-)" + unit + "\"}}]}";
  };
  const std::string cents = price_with(R"("decimal","precision":9,"scale":2)", "nanos");
  cluster.register_schema("a-value", cents);
  cluster.register_schema("b-value", price_with(R"("big-decimal")", "millis"));
  client schemas(settings());
  const auto write = [&](const std::string& topic, const std::string& own = {}) {
    return avro_serde<price>(schemas, {.auto_register = true, .topic = topic, .schema = own}).serialize({});
  };
  CHECK_THROWS_WITH(write("a"), Contains("invalid_config") && Contains("price.amount") && Contains("use_latest"));
  CHECK_THROWS_WITH(write("a", price_with(R"("decimal","precision":9,"scale":3)", "nanos")), Contains("price.amount"));
  CHECK_THROWS_WITH(write("b"), Contains("price.at"));
  CHECK(schemas.list_versions("a-value").size() == 1);
  CHECK_NOTHROW(write("a", price_with(R"("decimal","precision":12,"scale":2)", "nanos")));
  const std::string fresh = write("c");
  cluster.register_schema("c-value", cents);
  CHECK(write("c") == fresh);
}

TEST_CASE_METHOD(serde_server, "auto_register moves a record to another namespace only with an alias") {
  const auto sale_named = [](const std::string& naming) {
    return R"({"type":"record",)" + naming +
           R"(,"fields":[{"name":"cents","type":"long"},{"name":"note","type":["null","string"]}]})";
  };
  cluster.register_schema("a-value", sale_named(R"("name":"com.example.sale")"));
  client schemas(settings());
  const auto write = [&](const std::string& own) {
    return avro_serde<sale>(schemas, {.auto_register = true, .topic = "a", .schema = own}).serialize({});
  };
  CHECK_THROWS_WITH(write({}), Contains("invalid_config") && Contains("com.example.sale would become kafka.registry"));
  CHECK(schemas.list_versions("a-value").size() == 1);
  CHECK_NOTHROW(write(sale_named(R"("name":"shop.sale","aliases":["com.example.sale"])")));
}

TEST_CASE_METHOD(serde_server, "a JSON title counts for a single struct only if subjects are named after types") {
  client schemas(settings());
  const std::string value = framed(cluster.register_schema("r", R"({"title":"Refund"})", "JSON"), R"({"cents":3})");
  CHECK(json_serde<sale>(schemas).deserialize(value, std::nullopt).cents == 3);
  CHECK_THROWS_WITH(json_serde<sale>(schemas, {.naming = subject_naming::record}).deserialize(value, std::nullopt),
                    Contains("incompatible_record") && Contains("Refund"));
}

TEST_CASE_METHOD(serde_server, "a union with the same type twice is not registered") {
  client schemas(settings());
  const avro_serde<std::variant<std::int16_t, std::int32_t>> numbers(schemas, {.auto_register = true, .topic = "n"});
  CHECK_THROWS_WITH(numbers.serialize({}), Contains("invalid_config") && Contains("int twice"));
  error failure;
  (void)schemas.register_schema("n-value", {.text = R"(["int",{"type":"int","logicalType":"date"}])"}, failure);
  CHECK(failure == errc::invalid_schema);
}

TEST_CASE_METHOD(serde_server, "the name of the whole record counts only if subjects are named after types") {
  client schemas(settings());
  const std::string value = framed(
      cluster.register_schema("db", R"({"type":"record","name":"db.Value","fields":[{"name":"cents","type":"int"}]})"),
      "\6");
  CHECK(avro_serde<sale>(schemas).deserialize(value, std::nullopt).cents == 3);
  for (const subject_naming naming : {subject_naming::record, subject_naming::topic_record})
    CHECK_THROWS_WITH(avro_serde<sale>(schemas, {.naming = naming}).deserialize(value, std::nullopt),
                      Contains("found db.Value"));
}

TEST_CASE_METHOD(serde_server, "a 404 for a GUID is the record's fault only if the registry is up") {
  const std::string body = GENERATE("", R"({"error_code":404})");
  const bool is_up = GENERATE(true, false);
  cluster.control_registry([=](const fake_registry_request& asked) {
    return is_up && !asked.target.starts_with("/schemas/guids/") ? fake_registry_request::pass()
                                                                 : fake_registry_request::respond(404, body);
  });
  config chosen = settings();
  if (!is_up && body.empty()) chosen.api_timeout = 200ms;
  client schemas(chosen);
  error failure;
  (void)avro_serde<sale>(schemas).deserialize('\1' + std::string(20, 'x'), std::nullopt, failure);
  CHECK((failure == errc::schema_not_found) == is_up);
  CHECK(failure.concerns_record() == is_up);
  CHECK((failure == client_errc::timed_out) == (!is_up && body.empty()));
}

TEST_CASE_METHOD(serde_server, "references are registered before the schema, and use_latest finds them again") {
  client schemas(settings());
  const avro_serde<receipt> receipts(
      schemas,
      {.auto_register = true,
       .topic = "receipts",
       .schema = R"({"type":"record","name":"a.Receipt","fields":[{"name":"paid","type":"Sale"}]})",
       .references = {{"a.Note", R"({"type":"fixed","name":"a.Note","size":1})"},
                      {"a.Sale", R"({"type":"record","name":"a.Sale","fields":[{"name":"note","type":["null","string"]},
                                 {"name":"mark","type":"a.Note","default":"!"},{"name":"cents","type":"long"}]})",
                       "sale"}}});
  const receipt one{std::make_unique<sale>(sale{3})};
  const std::string written = receipts.serialize(one);
  CHECK(written.substr(5) == "\0!\6"s);
  CHECK(schemas.by_subject("receipts-value")->schema.references ==
        std::vector<schema_reference>{{"a.Sale", "sale", 1}});
  const avro_serde<receipt> latest(schemas, {.topic = "receipts", .use_latest = true});
  CHECK(latest.serialize(one) == written);
  CHECK(latest.deserialize(written, std::nullopt).paid->cents == 3);
}

TEST_CASE_METHOD(serde_server,
                 "a record's key and value are read with ids in front or in headers, but not a tombstone") {
  client schemas(settings());
  const json_serde<std::string> keys(schemas, {.auto_register = true, .topic = "sales", .is_key = true});
  const avro_serde<sale> values(schemas, {.topic = "sales"});
  const std::string key = keys.serialize("k");
  std::string guid;
  append_frame(guid, {.guid = schemas.by_subject("sales-value")->guid});
  const std::vector<header> in_headers{{value_schema_header, guid},
                                       {key_schema_header, std::string_view(key).substr(0, 5)}};
  producer writer({.bootstrap_servers = cluster.bootstrap_servers()});
  cluster.create_topic("sales");
  writer.send("sales", key, framed(first, "\4"));
  writer.send({.topic = "sales", .key = R"("k")", .value = "\4", .headers = in_headers});
  writer.send("sales", key, nullptr);
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
  reader.assign_topics({"sales"}, position::oldest());
  for (int seen = 0; seen < 3;) {
    for (const record_view& record : reader.poll(10s)) {
      CHECK(keys.deserialize(record) == "k");
      error failure;
      CHECK(values.deserialize(record, failure).cents == (++seen < 3 ? 2 : 0));
      CHECK((failure == client_errc::incompatible_record) == (seen == 3));
      if (failure) CHECK_THAT(failure.cause(), Contains("sales-0 at offset 2") && Contains("is_null()"));
    }
  }
}

TEST_CASE_METHOD(serde_server, "to_json converts any Avro or JSON record, blocking or not, and asks once for each id") {
  const std::int32_t numbers = cluster.register_schema("numbers", R"(["int","long"])");
  const std::int32_t text = cluster.register_schema("text", "{}", "JSON");
  const std::int32_t message = cluster.register_schema("message", "message M {}", "PROTOBUF");
  REQUIRE(cluster.register_schema(":.eu:notes-value", R"("string")") == first);
  struct conversion {
    std::string topic;
    std::optional<std::string> data;
    std::string value;
    std::string key = value;
  };
  const std::vector<conversion> conversions{{"sales", framed(first, "\6"), R"({"cents":3})"},
                                            {"sales", framed(first, "\4"), R"({"cents":2})"},
                                            {"sales", framed(numbers, "\2\2"), "1", R"({"long":1})"},
                                            {"sales", framed(text, "{ \"a\" :\n1.50 }"), R"({"a":1.50})"},
                                            {"sales", framed(text, "{"), "malformed_record"},
                                            {"sales", framed(first, "\6\6"), "malformed_record"},
                                            {"sales", "plain", "malformed_record"},
                                            {"sales", std::nullopt, "incompatible_record"},
                                            {"sales", framed(message, "\0"s), "unsupported_feature"},
                                            {"notes", framed(first, "\2x"), R"("x")", "malformed_record"}};
  producer writer({.bootstrap_servers = cluster.bootstrap_servers()});
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
  cluster.create_topic("sales");
  cluster.create_topic("notes");
  reader.assign_topics({"sales", "notes"}, position::oldest());
  client schemas(settings());
  asio::io_context context;
  async_client waiting(context.get_executor(), settings());
  for (const conversion& each : conversions) {
    writer.send(each.topic, bytes_view(each.data), bytes_view(each.data));
    writer.flush();
    const records polled = reader.poll(30s);
    REQUIRE(polled.size() == 1);
    const record_view record = *polled.begin();
    error failure;
    const auto outcome = [&](const std::string& json) {
      const std::string what = failure.what();
      return failure ? json + what.substr(0, what.find_first_of(": ")) : json;
    };
    const auto awaited = [&](std::future<std::string> result) {
      context.restart();
      context.run();
      return outcome(failure ? "" : result.get());
    };
    CHECK(outcome(schemas.to_json(record, failure)) == each.value);
    CHECK(outcome(schemas.key_to_json(record, failure)) == each.key);
    CHECK(awaited(waiting.async_to_json(record, failure, asio::use_future)) == each.value);
    CHECK(awaited(asio::co_spawn(context, waiting.async_key_to_json(record, failure), asio::use_future)) == each.key);
  }
  CHECK(requests("/schemas/ids/" + std::to_string(first) + "?subject=sales-value") == 2);
}

TEST_CASE_METHOD(serde_server, "threads share a serde, also with more ids than its table holds") {
  constexpr std::int32_t ids = 300;
  const auto schema_at = [](int at) { return R"({"maximum":)" + std::to_string(at) + '}'; };
  for (int at = 1; at <= ids; ++at)
    REQUIRE(cluster.register_schema(std::to_string(at), schema_at(at), "JSON") == first + at);
  client schemas(settings());
  const json_serde<int> numbers(schemas, {.auto_register = true, .topic = "n", .validate = true});
  const auto is_right = [&] {
    bool out = true;
    for (int round = 0; round < 2 * ids; ++round) {
      const int at = 1 + round % ids;
      error failure;
      (void)numbers.deserialize(framed(first + at, std::to_string(at + 1)), std::nullopt, failure);
      out = out && failure == client_errc::malformed_record &&
            numbers.deserialize(numbers.serialize(at), std::nullopt) == at &&
            numbers.deserialize(framed(first + at, std::to_string(at)), std::nullopt) == at;
    }
    return out;
  };
  std::vector<std::future<bool>> threads(4);
  for (auto& each : threads) each = std::async(std::launch::async, is_right);
  for (auto& each : threads) CHECK(each.get());
}

TEST_CASE_METHOD(serde_server, "a thousand handlers that meet a new schema share its requests") {
  asio::io_context context;
  async_client schemas(context.get_executor(), settings());
  const async_avro_serde<sale> in(schemas, {.topic = "sales"});
  const async_avro_serde<receipt> out(schemas, {.auto_register = true, .topic = "receipts"});
  std::int64_t sum = 0;
  const auto handle = [&]() -> asio::awaitable<void> {
    // The operations have their own copies of these temporaries.
    auto reading = in.async_deserialize(framed(first, "\6"), std::nullopt);
    const sale one = co_await std::move(reading);
    auto writing = [&] {
      const receipt paid{std::make_unique<sale>(one)};
      return out.async_serialize(paid);
    }();
    const std::string written = co_await std::move(writing);
    sum += written.substr(5) == "\2\6\0"s ? one.cents : 0;
  };
  for (int at = 0; at < 1000; ++at)
    asio::co_spawn(context, handle, [](const std::exception_ptr& thrown) { REQUIRE(!thrown); });
  context.run();
  CHECK(sum == 3000);
  CHECK(requests("/schemas/ids/" + std::to_string(first)) == 1);
  CHECK(requests("/receipts-value/versions/latest") == 1);
  CHECK(requests("/receipts-value/versions") == 2);
}

TEST_CASE_METHOD(serde_server, "with a known schema, a coroutine continues at once, and a callback runs later") {
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async_client schemas(context.get_executor(), settings());
    const async_avro_serde<sale> sales(schemas);
    const std::string value = framed(first, "\6");
    co_await sales.async_deserialize(value, std::nullopt);
    const auto called = std::make_shared<std::int64_t>(0);
    sales.async_deserialize(value, std::nullopt,
                            [called](error_code code, const sale& one) { *called = code ? -1 : one.cents; });
    error failure(client_errc::closed);
    const sale one = co_await sales.async_deserialize(value, std::nullopt, failure);
    CHECK((one.cents == 3 && !failure && *called == 0));
    co_await asio::post(context, asio::use_awaitable);
    CHECK(*called == 3);
  });
}

TEST_CASE_METHOD(serde_server, "what an awaited serde throws tells a failure policy whether the record is at fault") {
  const std::int32_t text = cluster.register_schema("text", R"("string")");
  config impatient = settings();
  const auto action_for = [&](const std::string& value, const serde_config& how = {}) {
    failure_action usual{};
    const failure_policy policy{.classify = [&](const handler_failure& failure) { return usual = failure.usual; }};
    try {
      run([&](asio::io_context& context) -> asio::awaitable<void> {
        async_client schemas(context.get_executor(), impatient);
        const async_avro_serde<sale> sales(schemas, how);
        co_await sales.async_deserialize(value, std::nullopt);
      });
      FAIL("nothing was thrown");
    } catch (const error&) {
      kafka::client::failure_count count;
      kafka::client::letter_allowance allowance(policy);
      (void)kafka::client::judge_failure(policy, {{}, std::current_exception()}, count, allowance);
    }
    return usual;
  };
  CHECK(action_for("plain") == failure_action::dead_letter);
  CHECK(action_for(framed(first, "")) == failure_action::dead_letter);
  CHECK(action_for(framed(text, "\0"s)) == failure_action::dead_letter);
  CHECK(action_for(framed(99, "\6")) == failure_action::retry);
  CHECK(action_for(framed(first, "\6"), {.schema = R"("string")"}) == failure_action::stop);
  cluster.control_registry([](const fake_registry_request&) { return fake_registry_request::respond(401); }, 1);
  CHECK(action_for(framed(first, "\6")) == failure_action::stop);
  stop_responding();
  impatient.api_timeout = 20ms;
  CHECK(action_for(framed(first, "\6")) == failure_action::wait);
}

TEST_CASE_METHOD(serde_server,
                 "a cancelled operation leaves the shared lookup to the others, and the last one ends it") {
  asio::io_context context;
  async_client schemas(context.get_executor(), settings());
  const async_avro_serde<sale> sales(schemas);
  const auto is_cancelled = [&](std::int32_t id) {
    asio::cancellation_signal signal;
    error_code ended;
    sales.async_deserialize(
        framed(id, "\6"), std::nullopt,
        asio::bind_cancellation_slot(signal.slot(), [&](error_code code, const sale&) { ended = code; }));
    signal.emit(asio::cancellation_type::total);
    context.restart();
    context.run();
    return ended == asio::error::operation_aborted;
  };
  std::future<sale> other = sales.async_deserialize(framed(first, "\6"), std::nullopt, asio::use_future);
  CHECK(is_cancelled(first));
  CHECK(other.get().cents == 3);
  stop_responding();
  CHECK(is_cancelled(first + 1));
}

TEST_CASE_METHOD(serde_server, "an operation ends with closed when its serde and its client are destroyed") {
  stop_responding();
  asio::io_context context;
  error failure;
  {
    async_client schemas(context.get_executor(), settings());
    const sale one;
    async_json_serde<sale>(schemas, {.topic = "t"}).async_serialize(one, failure, [](error_code, const std::string&) {
    });
  }
  context.run();
  CHECK(failure == client_errc::closed);
}

}  // namespace
}  // namespace kafka::registry
