// SPDX-License-Identifier: Apache-2.0
// The embedded cluster's schema registry. integration/registry_peers_test.py tests it with Confluent's client.
#include <chrono>
#include <cstddef>
#include <future>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <string_view>
#include <system_error>
#include <tuple>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/registry.hpp>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

struct with_registry {
  /// A record with these fields.
  static std::string order(const std::string& fields, const std::string& naming = R"("name":"shop.Order")") {
    return R"({"type":"record",)" + naming + R"(,"fields":[)" + fields + "]}";
  }
  /// Whether the subject accepts the last of these schemas after the others.
  bool accepts(const std::string& level, const std::vector<std::string>& versions) {
    const std::string subject = std::to_string(++subjects);
    cluster.set_compatibility("NONE", subject);
    for (std::size_t at = 0; at + 1 < versions.size(); ++at) cluster.register_schema(subject, versions[at]);
    cluster.set_compatibility(level, subject);
    error failure;
    (void)schemas.register_schema(subject, {.text = versions.back()}, failure);
    if (failure) CHECK(failure.code() == registry::errc::incompatible_schema);
    return !failure;
  }

  fake_cluster cluster{{.registry = true}};
  registry::client schemas{{.url = cluster.registry_url()}};
  int subjects = 0;
};

TEST_CASE_METHOD(with_registry,
                 "the fake registry gives equal schemas one id, and finds them by id, GUID and subject") {
  const std::string text = order(R"({"name":"next","type":["null","Order"]},{"name":"n","type":"int"})");
  CHECK(cluster.register_schema("a/b c", text) == 1);
  CHECK(cluster.register_schema("other", order(R"({"type":["null", "shop.Order"], "name":"next"},
      {"name":"n","type":{"type":"int"}})",
                                               R"("namespace":"shop","name":"Order")")) == 1);
  CHECK(schemas.register_schema("a/b c", {.text = text})->version == 1);
  const registry::schema_ptr second = schemas.register_schema("a/b c", {.text = order("")});
  CHECK((second->id == 2 && second->version == 2));
  CHECK(schemas.by_id({1})->schema.text == text);
  CHECK(schemas.by_id({.guid = second->guid})->schema.text == order(""));
  CHECK(schemas.find("a/b c", {.text = text})->version == 1);
  CHECK(schemas.list_versions("a/b c") == std::vector{1, 2});
  CHECK(cluster.register_schema("list", R"({"type":"array","items":"shop.Order"})", "AVRO",
                                {{"shop.Order", "other"}}) == 3);
  CHECK(schemas.by_subject("list")->dependencies.at(0).schema.text == text);
}

TEST_CASE_METHOD(with_registry, "the fake registry rejects what it lacks or cannot parse, with Confluent's codes") {
  cluster.register_schema("s", R"("int")");
  const auto code_of = [](const auto& call) {
    error failure;
    (void)call(failure);
    return failure.code();
  };
  CHECK(code_of([&](error& why) { return schemas.by_subject("t", 1, why); }) == registry::errc::subject_not_found);
  CHECK(code_of([&](error& why) { return schemas.by_subject("s", 2, why); }) == registry::errc::version_not_found);
  CHECK(code_of([&](error& why) { return schemas.by_id({2}, why); }) == registry::errc::schema_not_found);
  CHECK(code_of([&](error& why) { return schemas.find("s", {.text = R"("long")"}, why); }) ==
        registry::errc::schema_not_found);
  for (const registry::schema& each :
       std::vector<registry::schema>{{},
                                     {.text = R"("Order")"},
                                     {registry::schema_type::json, "{"},
                                     {.text = R"("int")", .references = {{"a", "s", 2}}}})
    CHECK(code_of([&](error& why) { return schemas.register_schema("t", each, why); }) ==
          registry::errc::invalid_schema);
  CHECK_THROWS_WITH(cluster.register_schema("s", R"("string")"), Catch::Contains("int cannot be read as string"));
  CHECK_THROWS_WITH(cluster.register_schema("s", "{}", "JSON"), Catch::Contains("its type is AVRO"));
  CHECK_THROWS_AS(cluster.set_compatibility("SIDEWAYS"), std::invalid_argument);
  CHECK(schemas.list_subjects() == std::vector<std::string>{"s"});
}

TEST_CASE_METHOD(with_registry, "a URL of the fake registry may name a context") {
  cluster.register_schema("s", R"("int")");
  registry::client inside({.url = cluster.registry_url() + "/contexts/.test"});
  inside.register_schema("base", {.text = order("")});
  const registry::schema_ptr added =
      inside.register_schema("s", {.text = R"(["shop.Order"])", .references = {{"shop.Order", "base", 1}}});
  CHECK((added->id == 2 && added->version == 1));
  CHECK(inside.by_id({1})->schema.text == order(""));
  CHECK(inside.by_id({2})->dependencies.at(0).schema.text == order(""));
  CHECK(inside.list_subjects() == std::vector<std::string>{":.test:base", ":.test:s"});
  CHECK(schemas.by_subject("s")->schema.text == R"("int")");
}

TEST_CASE_METHOD(with_registry, "each compatibility level compares its own versions, in its own direction") {
  const std::string required = order(R"({"name":"n","type":"int"})");
  const std::string defaulted = order(R"({"name":"n","type":"int","default":0})");
  for (const std::string level : {"BACKWARD", "FORWARD", "FULL"}) {
    CAPTURE(level);
    CHECK(accepts(level, {required, order("")}) == (level == "BACKWARD"));
    CHECK(accepts(level, {order(""), required}) == (level == "FORWARD"));
    CHECK(accepts(level, {order(""), defaulted, required}));
    CHECK(accepts(level + "_TRANSITIVE", {order(""), defaulted, required}) == (level == "FORWARD"));
  }
  CHECK(accepts("NONE", {required, R"("string")"}));
}

TEST_CASE_METHOD(with_registry, "the fake registry knows Avro's promotions, unions, aliases and defaults") {
  const auto enumeration = [](const std::string& rest) {
    return R"({"type":"enum","name":"E","symbols":)" + rest + '}';
  };
  const auto fixed = [](const std::string& size) { return R"({"type":"fixed","name":"F","size":)" + size + '}'; };
  const auto linked = [](const std::string& type) {
    return order(R"({"name":"next","type":["null","Order"]},{"name":"n","type":")" + type + "\"}");
  };
  for (const auto& [writer, reader, is_readable] : std::vector<std::tuple<std::string, std::string, bool>>{
           {R"("long")", R"("float")", true},
           {R"("boolean")", R"("int")", false},
           {R"("bytes")", R"(["null","string"])", true},
           {R"(["int","long"])", R"("long")", true},
           {R"(["int","null"])", R"("long")", false},
           {R"({"type":"map","values":"long"})", R"({"type":"map","values":"int"})", false},
           {enumeration(R"(["A","B"])"), enumeration(R"(["A"])"), false},
           {enumeration(R"(["A","B"])"), enumeration(R"(["A"],"default":"A")"), true},
           {fixed("1"), fixed("2"), false},
           {order(""), order("", R"("name":"other.Order")"), true},
           {order(""), order("", R"("name":"shop.Sale")"), false},
           {order(""), order("", R"("name":"shop.Sale","aliases":["Order"])"), true},
           {order(R"({"name":"a","type":"int"})"), order(R"({"name":"b","aliases":["a"],"type":"int"})"), true},
           {linked("int"), linked("long"), true},
           {linked("long"), linked("int"), false}}) {
    CAPTURE(writer, reader);
    CHECK(accepts("BACKWARD", {writer, reader}) == is_readable);
  }
}

TEST_CASE_METHOD(with_registry, "control functions fail, drop and delay requests to the fake registry in their order") {
  cluster.control_registry([](auto& asked) { return asked.respond(503); }, 2);
  cluster.control_registry([](auto& asked) { return asked.drop_connection(); }, 1);
  cluster.control_registry([](auto& asked) { return asked.delay(std::chrono::milliseconds(1)); }, 1);
  registry::client patient({.url = cluster.registry_url(), .retry_backoff = std::chrono::milliseconds(1)});
  CHECK(patient.register_schema("s", {.text = R"("int")"})->id == 1);
  CHECK(cluster.registry_requests().size() == 4);
  const auto denial = cluster.control_registry([](auto& asked) { return asked.respond(401); });
  CHECK_THROWS_WITH(schemas.list_subjects(), Catch::Contains("HTTP 401"));
  cluster.remove_control(denial);
  cluster.clear_requests();
  CHECK(schemas.list_subjects().size() == 1);
  CHECK(cluster.registry_requests().at(0).target == "/subjects");
}

TEST_CASE("a delayed request holds up neither other requests to the fake registry nor its destruction") {
  std::optional<fake_cluster> cluster(std::in_place, fake_cluster_options{.registry = true});
  cluster->control_registry([](auto& asked) { return asked.delay(std::chrono::milliseconds::max()); }, 1);
  std::stop_source stop;
  registry::client schemas(
      {.url = cluster->registry_url(), .log = [&](log_level, std::string_view) { stop.request_stop(); }});
  auto delayed = std::async(std::launch::async, [&] { return schemas.list_subjects(stop.get_token()); });
  REQUIRE(test::wait_until([&] { return !cluster->registry_requests().empty(); }));
  CHECK_THROWS_WITH(schemas.by_id({1}), Catch::Contains("Schema 1 not found"));
  cluster.reset();
  CHECK_THROWS_WITH(delayed.get(), Catch::Contains("cancelled"));
}

TEST_CASE("a fake cluster has a registry only on request, and only on a free port") {
  const fake_cluster plain;
  CHECK_THROWS_AS(plain.registry_url(), std::invalid_argument);
  CHECK_THROWS_AS(fake_cluster({.registry = true, .registry_port = plain.port(1)}), std::system_error);
}

}  // namespace
}  // namespace kafka
