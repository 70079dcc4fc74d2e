// SPDX-License-Identifier: Apache-2.0
#include "registry/lookup.hpp"

#include <map>

#include "support/catch.hpp"

namespace kafka::registry {
namespace {

using Catch::Matchers::Contains;

/// Runs a call with these responses, by the name of the request. Any other request is not found.
error run_lookup(call wanted, const std::map<std::string, std::string>& responses, call_result& out) {
  lookup requests(std::move(wanted));
  while (const rest_request* const next = requests.next()) {
    const auto found = responses.find(next->name());
    const bool is_found = found != responses.end();
    if (error why = requests.take(is_found ? error() : read_rejection(404, R"({"error_code":40401})"),
                                  is_found ? found->second : ""))
      return why;
  }
  out = requests.finish();
  return {};
}

std::string using_references(std::initializer_list<std::string> names) {
  std::string out = R"({"schema":"[,\"]", "references": [)";
  for (const std::string& each : names)
    out.append(R"({"name":")").append(each).append(R"(","subject":")").append(each).append(R"(/","version":2},)");
  out.back() = names.size() == 0 ? '[' : ' ';
  return out + "]}";
}

TEST_CASE("each reference is resolved once, after those that it uses") {
  call_result found;
  REQUIRE_FALSE(run_lookup({.id = {7}},
                           {{"GET /schemas/ids/7", using_references({"a", "b"})},
                            {"GET /subjects/a%2F/versions/2?deleted=true", using_references({"c"})},
                            {"GET /subjects/b%2F/versions/2?deleted=true", using_references({"c", "a"})},
                            {"GET /subjects/c%2F/versions/2?deleted=true", using_references({})}},
                           found));
  std::string order;
  for (const resolved_reference& each : found.schema->dependencies) order += each.reference.name;
  CHECK(order == "cab");
  CHECK((found.schema->id == 7 && found.schema->schema.type == schema_type::avro &&
         found.schema->schema.text == "[,\"]"));
}

TEST_CASE("a reference is looked up in the context of the subject that uses it") {
  call_result found;
  CHECK_FALSE(run_lookup({.what = call::kind::by_subject, .subject = ":.eu:s"},
                         {{"GET /subjects/%3A.eu%3As/versions/latest", using_references({"a", ":.us:b"})},
                          {"GET /subjects/%3A.eu%3Aa%2F/versions/2?deleted=true", using_references({})},
                          {"GET /subjects/%3A.us%3Ab%2F/versions/2?deleted=true", using_references({})}},
                         found));
}

TEST_CASE("a reference is looked up in the context that the registry reports for its user") {
  const std::string in_context = R"({"subject":":.eu:s",)" + using_references({"a"}).substr(1);
  const call::kind what = GENERATE(call::kind::by_id, call::kind::by_subject);
  call_result found;
  REQUIRE_FALSE(run_lookup({what, {7}, "s"},
                           {{"GET /schemas/ids/7?subject=s", in_context},
                            {"GET /subjects/s/versions/latest", in_context},
                            {"GET /subjects/%3A.eu%3Aa%2F/versions/2?deleted=true", using_references({})}},
                           found));
  CHECK(found.schema->subject == (what == call::kind::by_id ? "" : "s"));
}

TEST_CASE("an id that a subject lacks is requested alone, unless the subject names a context") {
  const std::map<std::string, std::string> responses{{"GET /schemas/ids/7", using_references({})}};
  call_result found;
  CHECK_FALSE(run_lookup({.id = {7}, .subject = "s"}, responses, found));
  CHECK(run_lookup({.id = {7}, .subject = ":.eu:s"}, responses, found));
}

TEST_CASE("an id is requested alone if the registry denies or rejects its subject") {
  lookup requests({.id = {7}, .subject = "s"});
  REQUIRE_FALSE(requests.take(read_rejection(GENERATE(400, 403, 422), "{}"), ""));
  CHECK(requests.next()->name() == "GET /schemas/ids/7");
}

TEST_CASE("a long rejection is shortened, and keeps its cause wherever that is") {
  const std::string schema(100'000, 'x');
  for (const std::string& text :
       {"CAUSE" + schema, schema + "CAUSE", std::string(schema).append(", details: CAUSE").append(schema)}) {
    const std::string cause = read_rejection(422, R"({"message":")" + text + "\"}").cause();
    CHECK_THAT(cause, Contains("CAUSE"));
    CHECK(cause.size() < 3000);
  }
}

TEST_CASE("the error for a missing reference names it") {
  call_result found;
  const error why = run_lookup({.id = {7}}, {{"GET /schemas/ids/7", using_references({"gone"})}}, found);
  CHECK(why == errc::subject_not_found);
  CHECK_THAT(why.cause(), Contains("the reference gone"));
}

TEST_CASE("a registration succeeds even if its version cannot be found afterwards") {
  const call added{.what = call::kind::add, .subject = "s", .schema = {schema_type::json, "{}"}};
  call_result found;
  REQUIRE_FALSE(run_lookup(added, {{"POST /subjects/s/versions", R"({"id":6})"}}, found));
  CHECK((found.schema->id == 6 && found.schema->version == -1 && found.schema->schema == added.schema));
  REQUIRE_FALSE(run_lookup(
      added, {{"POST /subjects/s/versions", R"({"id":6})"}, {"POST /subjects/s", R"({"version":3,"schema":""})"}},
      found));
  CHECK(found.schema->version == 3);
}

TEST_CASE("a response of another shape is malformed") {
  const std::string body = GENERATE(
      "", "<html>", "{}", "[{}]", "[1.5]", R"([1],"v":[2])", R"({"schema":1})", R"({"schema":"","schemaType":"XML"})",
      R"({"schema":"","references":[{"name":"a"}]})", R"({"schema":"","ruleSet":{"domainRules":[1]}})");
  CAPTURE(body);
  call_result found;
  for (const call::kind what : {call::kind::by_id, call::kind::subjects, call::kind::versions}) {
    CHECK(run_lookup({what, {1}, "s"},
                     {{"GET /schemas/ids/1", body}, {"GET /subjects", body}, {"GET /subjects/s/versions", body}}, found)
              .code() == errc::unexpected_response);
  }
}

TEST_CASE("only a busy or broken registry is retried") {
  for (const int status : {404, 408, 429, 500, 503}) CHECK(read_rejection(status, "").retriable());
  for (const int status : {301, 400, 401, 403, 409, 422}) CHECK_FALSE(read_rejection(status, "").retriable());
  CHECK_FALSE(read_rejection(404, R"({"error_code":404})").retriable());
}

TEST_CASE("only a 404 with the registry's own code says that a schema does not exist") {
  CHECK(read_rejection(404, R"({"error_code":40403})").code() == errc::schema_not_found);
  CHECK(read_rejection(502, R"({"error_code":40403})").code() == errc::rejected);
  for (const char* const body : {"<html>404</html>", R"({"message":"no route"})", R"({"error_code":40403,"mess)"}) {
    const error why = read_rejection(404, body);
    CHECK((why.code() == errc::rejected && why.retriable()));
  }
}

}  // namespace
}  // namespace kafka::registry
