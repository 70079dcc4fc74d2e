// SPDX-License-Identifier: Apache-2.0
// Cases that the random comparison with fastavro does not reach.
#include "schemas/avro_reader.hpp"
#include "schemas/avro_writer.hpp"
#include "support/catch.hpp"

namespace kafka::schemas {
namespace {

using namespace std::string_literals;
using Catch::Matchers::Contains;

std::string avro_of(const std::string& schema, const std::string& json) {
  avro_schema types;
  std::string out;
  append_json_as_avro(out, types.add(schema), parse_json(json));
  return out;
}

std::string avro_as_json(const std::string& schema, const std::string& payload) {
  avro_schema types;
  std::string out;
  append_avro_as_json(out, types.add(schema), payload);
  return out;
}

std::string shown_again(const std::string& schema, const std::string& json) {
  return avro_as_json(schema, avro_of(schema, json));
}

std::string logical(const std::string& type, const std::string& name, const std::string& more = {}) {
  return R"({"type":")" + type + R"(","logicalType":")" + name + '"' + more + '}';
}

TEST_CASE("an Avro double is shown as its shortest text") {
  for (const char* const text :
       {"0.0", "-0.0", "0.001", "1e-04", "-1.000001", "1.0000001", "10000.0", "1e+05", "100000.5", "999999999.999999"})
    CHECK(shown_again(R"("double")", text) == text);
}

TEST_CASE("an Avro union takes plain and wrapped values, and is shown wrapped only if it would be ambiguous") {
  CHECK(shown_again(R"(["null","string"])", R"({"string":"a"})") == R"("a")");
  CHECK(shown_again(R"(["int","long","double"])", R"({"long":5})") == "5");
  CHECK(avro_of(R"(["double","long"])", "5") == "\2\n");
  CHECK(shown_again(R"(["string","bytes"])", R"({"bytes":"YQ=="})") == R"({"bytes":"YQ=="})");
  CHECK(shown_again(R"(["null",{"type":"map","values":"int"}])", R"({"map":1})") == R"({"map":1})");
  const std::string events = R"([{"type":"record","name":"a.Made","fields":[{"name":"id","type":"int"}]},
      {"type":"record","name":"a.Gone","fields":[{"name":"id","type":"int"}]},
      {"type":"record","name":"a.Paid","fields":[{"name":"sum","type":"int"}]}])";
  CHECK(shown_again(events, R"({"a.Gone":{"id":1}})") == R"({"a.Gone":{"id":1}})");
  CHECK(shown_again(events, R"({"a.Paid":{"sum":1}})") == R"({"sum":1})");
  CHECK_THROWS_WITH(avro_of(events, R"({"x":1})"), Contains("one of the types a.Made, a.Gone, a.Paid"));
  CHECK_THROWS_WITH(avro_of(events, R"({"sum":1,"smu":2})"), "field smu: a.Paid has no such field");
  CHECK_THROWS_WITH(avro_of(events, R"({"id":1})"), Contains(R"(write {"a.Made": ...})"));
}

TEST_CASE("missing Avro fields get their defaults, which are in Avro's own JSON") {
  const std::string schema = R"({"type":"record","name":"R","fields":[{"name":"a","type":["null","int"],"default":null},
      {"name":"b","type":["bytes","string"],"default":"\u00ff"},
      {"name":"c","type":{"type":"bytes","logicalType":"decimal","precision":4,"scale":2},"default":"\u0004\u00d2"}]})";
  CHECK(shown_again(schema, "{}") == R"({"a":null,"b":{"bytes":"/w=="},"c":12.34})");
  CHECK_THROWS_WITH(avro_of(schema, R"({"d":1})"), "field d: R has no such field");
  CHECK_THROWS_WITH(avro_of(schema, R"({"a":1,"a":2})"), Contains("two members named"));
}

TEST_CASE("a JSON value that Avro would have to change is rejected") {
  const std::string price = logical("bytes", "decimal", R"(,"precision":4,"scale":2)");
  const auto [schema, json] = GENERATE_COPY(
      table<std::string, std::string>({{R"("int")", "2147483648"},
                                       {R"("long")", "9223372036854775808"},
                                       {R"("long")", "1.5"},
                                       {R"("float")", "1e39"},
                                       {R"("boolean")", "1"},
                                       {R"("string")", "1"},
                                       {R"("bytes")", R"("hi")"},
                                       {R"("string")", R"("\ud800")"},
                                       {price, "1.234"},
                                       {price, "100"},
                                       {price, "1e999999999999999999999"},
                                       {logical("long", "timestamp-millis"), R"("2026-01-01T00:00:00.0001Z")"},
                                       {logical("long", "timestamp-nanos"), R"("2263-01-01")"},
                                       {logical("long", "local-timestamp-millis"), R"("2026-01-01T00:00:00Z")"},
                                       {logical("int", "date"), R"("2026-02-30")"},
                                       {logical("int", "date"), R"("2026-01-01T12:00")"},
                                       {logical("string", "uuid"), R"("x")"},
                                       {R"({"type":"fixed","name":"F","size":2})", R"("YQ==")"}}));
  CAPTURE(schema, json);
  CHECK_THROWS(avro_of(schema, json));
}

TEST_CASE("a big-decimal is shown as a number, and keeps its digits and its scale") {
  const std::string big = logical("bytes", "big-decimal");
  CHECK(avro_of(big, "-129.95") == "\x08\x04\xcd\x3d\x04");
  for (const std::string text : {"0", "0.00", "12.30", "-0.005", "1200", "5e3", "-7e-2000", "1e2147483648"})
    CHECK(shown_again(big, text) == text);
  CHECK(shown_again(big, "1.50E+1") == "15.0");
  CHECK(shown_again(big, R"("BM09BA==")") == "-129.95");
  CHECK(shown_again(big, R"("1200")") == "1200");
  for (const std::string text : {"12.30", R"({"double":1.5})"})
    CHECK(shown_again(R"(["null","double",)" + big + ']', text) == text);
  for (const std::string& text : {"1e2147483649"s, std::string(1001, '1'), "true"s, R"("")"s, R"("null")"s})
    CHECK_THROWS_WITH(avro_of(big, text), Contains("at most 1000 digits"));
  for (const std::string& payload : {"\0"s, "\4\2a"s, "\x08\2a\0\0"s}) CHECK_THROWS(avro_as_json(big, payload));
}

TEST_CASE("an Avro float is rounded once, and keeps its sign down to zero") {
  CHECK(shown_again(R"("float")", "1.00000005960464477539062500001") == "1.0000001");
  CHECK(shown_again(R"("float")", "-0.0") == "-0.0");
  CHECK(shown_again(R"("float")", "-1e-999999999999999999999") == "-0.0");
  CHECK(shown_again(R"("double")", "0.05e-322") == "5e-324");
  CHECK(shown_again(R"("double")", "-1200.50E+1") == "-12005.0");
}

TEST_CASE("Avro times are exact at the ends of their range, and numbers beyond the calendar") {
  const std::string nanos = logical("long", "timestamp-nanos");
  CHECK(shown_again(nanos, "-9223372036854775808") == R"("1677-09-21T00:12:43.145224192Z")");
  CHECK(avro_of(nanos, R"("1677-09-21T00:12:43.145224192Z")") == avro_of(nanos, "-9223372036854775808"));
  CHECK(avro_of(nanos, R"("2262-04-11T23:47:16.854775807Z")") == avro_of(nanos, "9223372036854775807"));
  CHECK(shown_again(logical("long", "timestamp-millis"), R"("2026-01-01T02:00:00.5+02:00")") ==
        R"("2026-01-01T00:00:00.500Z")");
  CHECK(shown_again(logical("long", "timestamp-millis"), "9223372036854775807") == "9223372036854775807");
  CHECK(shown_again(logical("int", "time-millis"), "-1") == "-1");
}

TEST_CASE("an unknown or invalid logical type is its base type") {
  CHECK(avro_as_json(logical("long", "light-years"), "\2") == "1");
  CHECK(avro_as_json(logical("int", "timestamp-millis"), "\2") == "1");
  CHECK(avro_as_json(logical("bytes", "decimal", R"(,"precision":1,"scale":2)"), "\2a") == R"("YQ==")");
  const std::string id = R"("00112233-4455-6677-8899-aabbccddeeff")";
  CHECK(shown_again(logical("fixed", "uuid", R"(,"name":"U","size":16)"), id) == id);
}

TEST_CASE("Avro arrays may have several blocks, with or without their sizes") {
  CHECK(avro_as_json(R"({"type":"array","items":"int"})", "\3\4\2\4\2\6\0"s) == "[1,2,3]");
}

TEST_CASE("a damaged Avro payload is reported") {
  const auto [schema, payload] =
      GENERATE(table<std::string, std::string>({{R"("boolean")", "\2"},
                                                {R"("int")", "\x80\x80\x80\x80\x10"},
                                                {R"("long")", std::string(10, '\xFF')},
                                                {R"("string")", "\2\xFF"},
                                                {R"("bytes")", "\1"},
                                                {R"(["null"])", "\2"},
                                                {R"({"type":"enum","name":"E","symbols":["a"]})", "\1"}}));
  CAPTURE(schema);
  CHECK_THROWS(avro_as_json(schema, payload));
}

}  // namespace
}  // namespace kafka::schemas
