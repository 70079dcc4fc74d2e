// SPDX-License-Identifier: Apache-2.0
// The codecs of avro_serde and json_serde.
#include <array>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include "base/backoff.hpp"
#include "schemas/avro_binary.hpp"
#include "schemas/avro_writer.hpp"
#include "support/catch.hpp"
#include "support/typed_records.hpp"

namespace kafka::typed {
namespace {

using namespace std::chrono_literals;
using namespace std::string_literals;
using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;
using std::chrono::sys_time;
using millis = sys_time<std::chrono::milliseconds>;

template <class T>
struct box {
  T value = {};
  BOOST_DESCRIBE_CLASS(box, (), (value), (), ())
};
struct pay {
  std::int64_t cents = 0;
  std::optional<std::string> note = {};
};
BOOST_DESCRIBE_STRUCT(pay, (), (cents, note))
struct refund {
  std::int64_t cents = 0;
};
BOOST_DESCRIBE_STRUCT(refund, (), (cents))
struct link {
  std::unique_ptr<link> next = {};
};
BOOST_DESCRIBE_STRUCT(link, (), (next))

namespace order {
struct created {};
BOOST_DESCRIBE_STRUCT(created, (), ())
}  // namespace order
namespace payment {
struct created {};
BOOST_DESCRIBE_STRUCT(created, (), ())
}  // namespace payment

BOOST_DEFINE_ENUM_CLASS(access, public_, private_, read_only)
struct stamped {
  std::int32_t timestamp = 0;
};
BOOST_DESCRIBE_STRUCT(stamped, (), (timestamp))
struct pod : stamped {
  std::optional<std::string> class_ = {};
  access mode = access::public_;
};
BOOST_DESCRIBE_STRUCT(pod, (stamped), (class_, mode))
struct misnamed : stamped {};
BOOST_DESCRIBE_STRUCT(misnamed, (stamped), ())

registry::schema_names schema_names_of(std::type_identity<access> /*type*/) {
  return {.members = {{"read_only", "read-only"}}};
}
registry::schema_names schema_names_of(std::type_identity<stamped> /*type*/) {
  return {.type = "clock.stamped.v1", .members = {{"timestamp", "@timestamp"}}};
}
registry::schema_names schema_names_of(std::type_identity<misnamed> /*type*/) {
  return {.members = {{"time", "@timestamp"}}};
}

auto fails(const std::string& code, const std::string& text) {
  struct matcher : Catch::MatcherBase<std::string> {
    matcher(std::string name, std::string part) : first(std::move(name)), second(std::move(part)) {}
    bool match(const std::string& what) const override {
      return what.starts_with(first) && Contains(second).match(what);
    }
    std::string describe() const override { return "is " + first + " with " + second; }
    std::string first;
    std::string second;
  };
  return matcher(code, text);
}
auto malformed(const std::string& text) {
  return fails("malformed_record", text);
}
auto incompatible(const std::string& text) {
  return fails("incompatible_record", text);
}
auto bad_value(const std::string& text) {
  return fails("invalid_argument", text);
}
auto bad_config(const std::string& text) {
  return fails("invalid_config", text);
}

std::string record_of(const std::string& name, const std::vector<std::pair<std::string, std::string>>& fields) {
  std::string out = R"({"type":"record","name":")" + name + R"(","fields":[)";
  for (const auto& [field, type] : fields)
    out += (out.ends_with('[') ? "" : ",") + (R"({"name":")" + field + R"(","type":)" + type + '}');
  return out + "]}";
}
std::string logical(const std::string& base, const std::string& name, const std::string& more = {}) {
  return R"({"type":")" + base + R"(","logicalType":")" + name + '"' + more + '}';
}
std::string decimal_of(int precision, int scale) {
  return logical("bytes", "decimal",
                 ",\"precision\":" + std::to_string(precision) + ",\"scale\":" + std::to_string(scale));
}
std::string array_of(const std::string& items) {
  return R"({"type":"array","items":)" + items + '}';
}
/// By the codec of kafka-cli.
std::string payload_of(const std::string& schema, const std::string& value) {
  schemas::avro_schema types;
  std::string out;
  schemas::append_json_as_avro(out, types.add(schema), schemas::parse_json(value));
  return out;
}
template <class T>
T avro_as(const std::string& writer, const std::string& value, const std::string& own = {}) {
  const auto boxed = [](const std::string& type) { return record_of("box", {{"value", type}}); };
  const std::string name = avro<box<T>>().own_schema().substr(9);
  const std::string schema =
      own.empty() ? record_of(name.substr(0, name.find('"')), {{"value", writer}}) : boxed(writer);
  return avro<box<T>>(own.empty() ? own : boxed(own)).read(payload_of(writer, value), schema).value;
}

const std::string sample_json =
    R"({"count":7,"flag":true,"tiny":-128,"huge":9223372036854775807,"single":0.1,"real":-2.0,"amount":-12.30,)"
    R"("id":"f8010000-0000-0000-0000-000000000000","tint":"blue","text":"é\"\n","bytes":"AP8=","code":"AQID",)"
    R"("day":"2026-11-24","clock":"08:00:00.250","at":"2026-11-24T00:00:00.000000001Z","local":"1969-12-31T23:59:59",)"
    R"("bits":[false,true],"nulls":[null,null],"leaves":{"a":{"count":1},"b":null},"choice":5.0,"children":[{)";

TEST_CASE("a decimal keeps its digits and its scale, and compares by value") {
  const std::string most = "170141183460469231731687303715884105727";
  for (const std::string& text : {"0"s, "-0.05"s, "12.340"s, most, '-' + most, "5e3"s, "1e-61"s})
    CHECK(decimal::parse(text)->str() == text);
  for (const std::string& text :
       {""s, "-"s, "1."s, ".5"s, "1e"s, "1e+-2"s, "1x2"s, "1e9999999999"s, most + '0', "0." + most + '0'})
    CHECK(!decimal::parse(text));
  CHECK(decimal(15, 1) == decimal(150, 2));
  CHECK((decimal(-1, 0) < decimal(1, 30) && decimal(1, -60) > *decimal::parse(most) &&
         decimal(-1, 3) > decimal(-1, -60)));
  CHECK(decimal(UINT64_MAX, 0).str() == "18446744073709551615");
  CHECK(decimal(-1230, 3).unscaled(2) == -123);
  CHECK((!decimal(1234, 3).unscaled(2) && !decimal(INT64_MAX, 0).unscaled(1) && !decimal(1, 0).with_scale(INT32_MAX)));
}

TEST_CASE("every kind of member survives Avro, JSON and a copy, whatever its initial value") {
  json<everything> text({}, true);
  const std::string written = text.write(sample());
  CHECK_THAT(written, StartsWith(sample_json));
  CHECK(text.write(text.read(written)) == written);
  avro<everything> binary;
  CHECK(text.write(binary.read(binary.write(sample()))) == written);
  CHECK(text.write(binary.copy(sample())) == written);
  using table = std::unordered_map<std::string, std::vector<std::string>>;
  const table large{{"", {std::string(10'000, 'x'), "y"}}};
  CHECK(avro<table>().read(avro<table>().write(large)) == large);
}

TEST_CASE("a derived schema has the type's name, and defaults only for optional members") {
  CHECK(avro<pay>().own_schema() ==
        R"({"name":"pay","namespace":"kafka.typed","type":"record","fields":[{"name":"cents","type":"long"},)"
        R"({"name":"note","type":["null","string"],"default":null}]})");
  CHECK(!avro<pay>().read("\2", record_of("shop.Pay", {{"cents", R"("int")"}})).note);
  CHECK_THROWS_WITH(avro<pay>().read("", record_of("Pay", {})), incompatible("field cents: it is missing"));
  CHECK(avro<pay>().read("\2", record_of("db.Value", {{"cents", R"("long")"}})).cents == 1);
  CHECK(avro_as<refund>(record_of("Any", {{"cents", R"("long")"}}), R"({"cents":4})").cents == 4);
}

TEST_CASE("an Avro number is converted only if it keeps its value") {
  CHECK(avro_as<std::uint8_t>(R"("int")", "255") == 255);
  CHECK_THROWS_WITH(avro_as<std::uint8_t>(R"("int")", "256"), incompatible("field value: the number is out of"));
  CHECK_THROWS_WITH(avro_as<std::uint64_t>(R"("long")", "-1"), incompatible("range"));
  CHECK_THROWS_WITH(avro_as<std::int32_t>(R"("long")", "1"), incompatible("expected int, but found long"));
  CHECK_THROWS_WITH(avro_as<float>(R"("int")", "16777217"), incompatible("exactly"));
  CHECK_THROWS_WITH(avro_as<double>(R"("long")", "9223372036854775807"), incompatible("exactly"));
  CHECK_THROWS_WITH(avro<std::uint64_t>().write(UINT64_MAX), bad_value("range"));
  CHECK_THROWS_WITH(avro<std::int64_t>(R"("int")").write(INT64_C(1) << 31), bad_value("range"));
}

TEST_CASE("an Avro time is converted to the member's unit or rejected, and never changes its kind") {
  const std::string micros = logical("long", "timestamp-micros");
  const std::string in_millis = logical("long", "timestamp-millis");
  CHECK(avro_as<millis>(micros, "-2000") == millis(-2ms));
  CHECK(avro_as<std::int64_t>(in_millis, "2", micros) == 2000);
  CHECK(avro_as<std::chrono::milliseconds>(logical("long", "time-micros"), "3000") == 3ms);
  CHECK_THROWS_WITH(avro_as<millis>(micros, "2001"), incompatible("exactly"));
  CHECK_THROWS_WITH(avro_as<sys_time<std::chrono::nanoseconds>>(in_millis, "9223372036855"), incompatible("exactly"));
  CHECK_THROWS_WITH(avro_as<millis>(logical("long", "local-timestamp-millis"), "1"), incompatible("local timestamp"));
  CHECK_THROWS_WITH(avro_as<millis>(logical("int", "date"), "1", R"("long")"), incompatible("date"));
  CHECK_THROWS_WITH(avro_as<millis>(R"("long")", "1"), incompatible("found long"));
  CHECK_THROWS_WITH(avro_as<std::int64_t>(micros, "1"), incompatible("found timestamp"));
  CHECK(avro_as<millis>(R"("long")", "1", in_millis) == millis(1ms));
  CHECK(avro<std::int64_t>(in_millis).write(2, micros) == payload_of(micros, "2000"));
  CHECK_THROWS_WITH(avro<sys_time<std::chrono::microseconds>>(in_millis).write(millis() + 1us), bad_value("round it"));
  CHECK_THROWS_WITH(avro<std::chrono::milliseconds>().write(24h), bad_value("time of day"));
}

TEST_CASE("an Avro decimal is rescaled or rejected") {
  CHECK(avro_as<decimal>(decimal_of(9, 2), "12.34", decimal_of(9, 4)).str() == "12.3400");
  CHECK(avro_as<decimal>(decimal_of(9, 4), "-1.2").str() == "-1.2000");
  CHECK_THROWS_WITH(avro_as<decimal>(decimal_of(9, 4), "0.1234", decimal_of(9, 2)), incompatible("scale"));
  CHECK_THROWS_WITH(avro_as<decimal>(decimal_of(50, 0), "2e38"), incompatible("128 bits"));
  CHECK_THROWS_WITH(avro_as<decimal>(R"("bytes")", R"("AA==")"), incompatible("found bytes"));
  CHECK_THROWS_WITH(avro_as<decimal>(R"("bytes")", R"("")", decimal_of(9, 2)), malformed("no digits"));
  CHECK_THROWS_WITH(avro_as<std::vector<std::uint8_t>>(decimal_of(9, 4), "1", decimal_of(9, 2)),
                    incompatible("decimal"));
  const std::string fixed = logical("fixed", "decimal", R"(,"name":"F","size":20,"precision":38,"scale":2)");
  for (const std::string& text :
       {"0"s, "1.27"s, "1.28"s, "-1.28"s, "-1.29"s, std::string(36, '9'), '-' + std::string(36, '9')}) {
    for (const std::string& type : {fixed, decimal_of(38, 2)}) {
      avro<box<decimal>> both(record_of("B", {{"value", type}}));
      CHECK(both.write({*decimal::parse(text)}) == payload_of(type, text));
      CHECK(both.read(payload_of(type, text)).value == *decimal::parse(text));
    }
  }
  for (const decimal value : {decimal(100, 0), decimal(-100, 0), decimal(1, 3)})
    CHECK_THROWS_WITH(avro<decimal>(decimal_of(4, 2)).write(value), bad_value("precision 4 and the scale 2"));
}

TEST_CASE("a decimal with a large scale is read and written if it fits without the zeros of its fraction") {
  const std::string fixed = logical("fixed", "decimal", R"(,"name":"F","size":28,"precision":65,"scale":30)");
  for (const std::string& type : {fixed, decimal_of(65, 30)}) {
    avro<box<decimal>> both(record_of("B", {{"value", type}}));
    for (const char* const text : {"250000000.25", "-250000000.25", "1000000000000", "999.99"}) {
      CHECK(both.read(payload_of(type, text)).value == *decimal::parse(text));
      CHECK(avro_as<decimal>(type, text) == *decimal::parse(text));
      CHECK(both.write({*decimal::parse(text)}) == payload_of(type, text));
    }
    CHECK_THROWS_WITH(both.read(payload_of(type, "250000000." + std::string(30, '1'))), incompatible("128 bits"));
    CHECK_THROWS_WITH(both.write({decimal(1, -35)}), bad_value("precision 65"));
  }
}

TEST_CASE("the times of Debezium and Kafka Connect have their units in members that are times") {
  const auto named = [](const std::string& base, const std::string& name) {
    return R"({"type":")" + base + R"(","connect.name":")" + name + "\"}";
  };
  const std::string micros = named("long", "io.debezium.time.MicroTimestamp");
  const std::string days = named("int", "org.apache.kafka.connect.data.Date");
  const std::string span = named("long", "io.debezium.time.MicroTime");
  const std::string zoned = named("string", "io.debezium.time.ZonedTimestamp");
  const bool has_schema = GENERATE(false, true);
  const auto own = [&](const std::string& type) { return has_schema ? type : ""; };
  CHECK(avro_as<millis>(micros, "2000", own(micros)) == millis(2ms));
  CHECK(avro_as<std::chrono::local_seconds>(micros, "3000000", own(micros)).time_since_epoch() == 3s);
  CHECK(avro_as<std::int64_t>(micros, "2000", own(micros)) == 2000);
  CHECK(avro_as<std::chrono::sys_days>(days, "3", own(days)).time_since_epoch() == 72h);
  CHECK(avro_as<std::chrono::seconds>(span, "-90000000000", own(span)) == -25h);
  CHECK(avro_as<millis>(zoned, R"("1970-01-01T01:00:00.25+01:00")", own(zoned)) == millis(250ms));
  CHECK(avro_as<std::string>(zoned, R"("infinity")", own(zoned)) == "infinity");
  CHECK_THROWS_WITH(avro_as<millis>(zoned, R"("infinity")", own(zoned)), incompatible("not a time"));
  CHECK_THROWS_WITH(avro_as<millis>(micros, "2001", own(micros)), incompatible("exactly"));
  CHECK_THROWS_WITH(avro_as<millis>(days, "3", own(micros)), incompatible("field value"));
  CHECK(avro<millis>(own(micros)).write(millis(2ms), micros) == payload_of(micros, "2000"));
  CHECK(avro<std::chrono::seconds>(own(span)).write(-25h, span) == payload_of(span, "-90000000000"));
  CHECK(avro<millis>(own(zoned)).write(millis(250ms), zoned) == payload_of(zoned, R"("1970-01-01T00:00:00.250Z")"));
  CHECK(avro_as<std::int64_t>(named("long", "io.debezium.time.Timestamp"), "2", micros) == 2000);
  CHECK_THROWS_WITH(avro_as<std::string>(logical("long", "timestamp-millis"), "2", zoned), incompatible("cannot hold"));
  CHECK_THROWS_WITH(avro<millis>(days), bad_config("cannot hold"));
}

TEST_CASE("the times that Debezium writes as ISO strings are converted for members that are times") {
  const bool has_schema = GENERATE(false, true);
  const auto check = [has_schema]<class Time>(const std::string& name, const std::string& text, Time value) {
    const std::string type = R"({"type":"string","connect.name":"io.debezium.time.)" + name + "\"}";
    const std::string own = has_schema ? type : "";
    CHECK(avro_as<Time>(type, text, own) == value);
    CHECK(avro<Time>(own).write(value, type) == payload_of(type, text));
    CHECK_THROWS_WITH(avro_as<Time>(type, R"("soon")", own), incompatible("not a time"));
  };
  check("IsoDate", R"("1970-01-04Z")", std::chrono::sys_days(std::chrono::days(3)));
  check("IsoTime", R"("01:00:00.250Z")", 1h + 250ms);
  check("IsoTimestamp", R"("1970-01-01T00:00:00.250Z")", millis(250ms));
}

TEST_CASE("a string holds the symbol of an Avro enum") {
  const std::string two = R"({"type":"enum","name":"E","symbols":["a","b"]})";
  const std::string one = R"({"type":"enum","name":"E","symbols":["a"],"default":"a"})";
  CHECK(avro_as<std::string>(two, R"("b")") == "b");
  CHECK(avro_as<std::string>(two, R"("b")", two) == "b");
  CHECK(avro_as<std::string>(two, R"("b")", one) == "a");
  CHECK(avro<std::string>().write("b", two) == "\2");
  CHECK_THROWS_WITH(avro<std::string>(two).write("c"), bad_value("no symbol"));
  CHECK_THROWS_WITH(avro_as<uuid>(two, R"("b")"), incompatible("found E"));
}

TEST_CASE("in Avro, a member or enumerator matches its exact name first, and then a keyword") {
  const auto pod_with = [](const std::string& field, const std::string& symbols) {
    return record_of("Pod", {{"@timestamp", R"("int")"},
                             {field, R"(["null","string"])"},
                             {"mode", R"({"type":"enum","name":"A","symbols":[)" + symbols + "]}"}});
  };
  const std::string theirs = pod_with("class", R"("read-only","private","public")");
  const std::string payload = "\2\2\2x\2";
  for (const std::string& own : {""s, theirs}) {
    const pod read = avro<pod>(own).read(payload, theirs);
    CHECK((read.timestamp == 1 && read.class_ == "x" && read.mode == access::private_));
    CHECK(avro<pod>(own).write(read, theirs) == payload);
  }
  CHECK_THAT(avro<pod>().own_schema(), Contains(R"("class_")") && Contains(R"("public_","private_","read-only")"));
  CHECK(avro<pod>().read(payload).class_ == "x");
  const std::string both = record_of("Pod", {{"class", R"("string")"},
                                             {"class_", R"("string")"},
                                             {"@timestamp", R"("int")"},
                                             {"mode", avro<access>().own_schema()}});
  CHECK(avro<pod>().read("\2a\2b\2\2", both).class_ == "b");
  CHECK_THROWS_WITH(avro<misnamed>(), bad_config("names time, which"));
}

TEST_CASE("in JSON, a member or enumerator matches its exact name first, and then a keyword") {
  const std::string theirs = R"({"properties":{"@timestamp":{},"class":{},"mode":{"enum":["private"]}}})";
  const std::string payload = R"({"@timestamp":1,"class":"x","mode":"private"})";
  for (const std::string& own : {""s, theirs}) {
    const pod read = json<pod>(own).read(payload, theirs);
    CHECK((read.timestamp == 1 && read.class_ == "x" && read.mode == access::private_));
    CHECK(json<pod>(own).write(read, theirs) == payload);
  }
  CHECK(json<pod>({}, true).write(json<pod>().read(payload)) == R"({"@timestamp":1,"class_":"x","mode":"private_"})");
  CHECK(json<pod>().read(R"({"class":"a","class_":"b","@timestamp":1,"mode":"read-only"})").class_ == "b");
  CHECK(json<pod>().read(R"({"class_":"b","class":"a","@timestamp":1,"mode":"read-only"})").class_ == "b");
  CHECK_THROWS_WITH(json<pod>().read(R"({"class":"a","class_":"b","@timestamp":1})"),
                    incompatible("mode: it is missing"));
}

TEST_CASE("Avro is written in the order and with the defaults of the registered schema, or not at all") {
  const std::string cents = R"("long")";
  const std::string note = R"(["string","null"])";
  const std::string other = record_of("Pay", {{"note", note}, {"kind", R"("int","default":3)"}, {"cents", cents}});
  CHECK(avro<pay>(other).write({1, "a"}) == "\0\2a\6\2"s);
  CHECK(avro<pay>().write({1, {}}, other) == "\2\6\2");
  CHECK(avro<refund>().write({1}, record_of("Refund", {{"sum", R"("long","aliases":["cents"])"}})) == "\2");
  const auto write_with = [](const std::vector<std::pair<std::string, std::string>>& fields) {
    return avro<pay>().write({}, record_of("Pay", fields));
  };
  CHECK_THROWS_WITH(write_with({{"cents", cents}}), bad_config("no field note"));
  CHECK_THROWS_WITH(write_with({{"cents", cents}, {"note", note}, {"tax", cents}}), bad_config("Pay.tax has neither"));
  CHECK_THROWS_WITH(write_with({{"cents", R"("double")"}, {"note", note}}), bad_config("field Pay.cents"));
  CHECK_THROWS_WITH(write_with({{"cents", cents}, {"note", R"(["null","int"])"}}), bad_config("field Pay.note"));
  CHECK_THROWS_WITH(write_with({{"cents", cents}, {"note", R"("string")"}}), bad_value("field note"));
}

TEST_CASE("an own schema that does not fit the type is an error of the configuration") {
  CHECK_THROWS_WITH(avro<pay>("{"), bad_config("invalid JSON"));
  CHECK_THROWS_WITH(avro<pay>(record_of("P", {{"cents", R"("long")"}})), bad_config("P has no field note"));
  CHECK_THROWS_WITH(avro<refund>(record_of("R", {{"cents", R"(["null","long"])"}})), bad_config("field R.cents"));
  CHECK_THROWS_WITH(avro<colour>(R"({"type":"enum","name":"C","symbols":["pink"]})"), bad_config("no enumerator pink"));
  CHECK_THROWS_WITH(avro<refund>(record_of("R", {{"cents", R"("long","default":"x")"}})).read("", record_of("R", {})),
                    bad_config("default"));
}

TEST_CASE("the alternatives of a variant find their branches by name") {
  using event = std::variant<pay, refund>;
  const std::string of_refund = record_of("Refund", {{"cents", R"("long")"}});
  const std::string both = '[' + of_refund + ',' + avro<pay>().own_schema() + ']';
  CHECK(avro<event>(both).write(refund{1}) == "\0\2"s);
  CHECK(avro<event>().read("\0\2"s, both).index() == 1);
  CHECK(avro<event>().read("\2", of_refund).index() == 1);
  CHECK_THROWS_WITH(avro_as<pay>(both, R"({"Refund":{"cents":1}})"), incompatible("found Refund"));
  CHECK_THROWS_WITH(json<event>().read(R"({"cents":1})"), incompatible("several"));
  CHECK(json<event>().read(R"({"cents":1,"note":null,"new":2})").index() == 0);
  CHECK_THROWS_WITH(json<event>().read("{}"), incompatible("no alternative"));
  using twins = std::variant<box<int>, box<std::int64_t>>;
  CHECK_THROWS_WITH(json<twins>().read(R"({"value":1})"), incompatible("several"));
  CHECK_THROWS_WITH((json<std::variant<std::string, std::vector<std::uint8_t>>>()), bad_config("another alternative"));
}

TEST_CASE("alternatives with the same short name are told apart by their namespaces, and never by their order") {
  using event = std::variant<order::created, payment::created>;
  const auto union_of = [](const std::string& one, const std::string& other) {
    return '[' + record_of(one, {}) + ',' + record_of(other, {}) + ']';
  };
  const std::string both = union_of("acme.payment.Created", "acme.order.Created");
  CHECK(avro<event>().read("\0"s, both).index() == 1);
  CHECK(avro<event>().write(order::created(), both) == "\2");
  CHECK(avro<event>(both).write(order::created()) == "\2");
  CHECK_THROWS_WITH(avro<order::created>().read("\0"s, both), incompatible("found acme.payment.Created"));
  CHECK_THROWS_WITH(avro<event>().write(payment::created(), record_of("order.Created", {})), bad_value("payment"));
  CHECK_THROWS_WITH(avro<event>().read("", record_of("acme.Created", {})), bad_config("could be any"));
  CHECK_THROWS_WITH(avro<event>().write({}, union_of("a.Created", "b.Created")), bad_config("could be any"));
  CHECK_THROWS_WITH(avro<event>(union_of("a.Created", "b.Created")), bad_config("which alternative"));
  CHECK_THROWS_WITH(avro<event>(union_of("Paid", "Ordered")), bad_config("which alternative"));
  CHECK(avro<event>(union_of("Paid", "order.Created")).write(payment::created()) == "\0"s);
}

TEST_CASE("a JSON alternative follows the writer's title, and is not written if it looks like another") {
  using event = std::variant<pay, refund>;
  CHECK(json<event>().read(R"({"cents":1})", R"({"title":"Pay"})").index() == 0);
  CHECK(json<event>().read(R"({"cents":1,"note":""})", R"({"title":"Refund"})").index() == 1);
  CHECK_THROWS_WITH(json<event>().write(pay()), bad_config("refund could be taken for kafka.typed.pay"));
  CHECK(json<event>().write(refund{1}, R"({"title":"Refund"})") == R"({"cents":1})");
  CHECK_THROWS_WITH(json<event>().write(refund{1}, R"({"title":"Pay"})"), bad_value("refund"));
  CHECK_THROWS_WITH((json<std::variant<refund, std::map<std::string, int>>>().write({})), bad_config("map could be"));
  json<std::variant<pay, leaf>> distinct;
  CHECK(distinct.read(distinct.write(leaf{1})).index() == 1);
}

TEST_CASE("a JSON title that names none of a variant's structs is another type") {
  using event = std::variant<pay, stamped>;
  const std::string payload = R"({"cents":1,"@timestamp":2})";
  CHECK(json<event>().read(payload, R"({"title":"clock.stamped.v1"})").index() == 1);
  for (const char* const schema :
       {R"({"title":"Chargeback"})", R"({"title":"clock.stopped.v1"})",
        R"({"title":"Chargeback","properties":{"cents":{}},"anyOf":[{"required":["cents"]}]})",
        R"({"title":"Chargeback","allOf":[{"$ref":"elsewhere.json"}]})",
        R"({"$ref":"#/$defs/a","$defs":{"a":{"$ref":"#/$defs/b"},"b":{"title":"Chargeback"}}})",
        R"({"$ref":"#/$defs/a","$defs":{"a":{"title":"Chargeback","properties":{},"anyOf":[{}]}}})"})
    CHECK_THROWS_WITH(json<event>().read(payload, schema), incompatible("named like its title"));
  CHECK(json<event>().read(R"({"cents":1})", R"({"title":"Any","oneOf":[{}]})").index() == 0);
  CHECK(json<event>().read(R"({"cents":1})", R"({"allOf":[{"title":"Base"}]})").index() == 0);
  CHECK(json<event>().read(payload, R"({"$ref":"#/$defs/a","$defs":{"a":{"title":"clock.stamped.v1"}}})").index() == 1);
  CHECK(json<std::optional<pay>>().read(payload, R"({"title":"Chargeback"})")->cents == 1);
  using with_rest = std::variant<pay, stamped, std::map<std::string, int>>;
  CHECK(json<with_rest>().read(payload, R"({"title":"Chargeback"})").index() == 2);
}

TEST_CASE("an empty optional is written as null only where its JSON Schema certainly allows that") {
  const auto write = [](const std::string& note, const std::string& more = {}) {
    return json<pay>({}, true).write({}, R"({"allOf":[{"$ref":"#/definitions/base"}],"properties":{"note":)" + note +
                                             '}' + more +
                                             R"(,"definitions":{"base":{"properties":{"cents":{"type":"integer"}}}}})");
  };
  for (const char* const note :
       {"{}", "true", R"({"type":["null","string"]})", R"({"enum":["a",null]})",
        R"({"oneOf":[{"type":"null"},{"type":"string"}]})", R"({"type":["string","null"],"not":{"const":""}})",
        R"({"if":{"type":"string"},"then":{"enum":["a"]}})", R"({"if":{"minLength":2},"then":{"pattern":"^a"}})"}) {
    CHECK(write(note) == R"({"cents":0,"note":null})");
    CHECK(write(note, R"(,"required":["note"])") == R"({"cents":0,"note":null})");
  }
  for (const char* const note :
       {R"({"type":"string"})", R"({"enum":["a"]})", R"({"const":"a"})", R"({"oneOf":[{},{}]})",
        R"({"allOf":[{"type":"string"},{"minLength":1}]})", R"({"not":{"type":"null"}})",
        R"({"if":{"minLength":2},"then":{"type":"string"}})", R"({"if":{"type":"string"},"else":{"const":"a"}})"}) {
    CHECK(write(note) == R"({"cents":0})");
    CHECK_THROWS_WITH(write(note, R"(,"required":["note"])"), bad_value("field note: the schema requires it"));
  }
  const auto extending = [](const std::string& base) {
    return json<pay>().write({}, R"({"properties":{"note":{}},"allOf":[)" + base + "]}");
  };
  CHECK(extending(R"({"properties":{"note":{"type":"string"}}})") == R"({"cents":0})");
  CHECK_THROWS_WITH(extending(R"({"required":["tax"]})"), bad_config("tax"));
  CHECK_THROWS_WITH(extending(R"({"properties":{"cents":{"type":"string"}}})"), bad_config("no integer"));
  CHECK_THROWS_WITH(extending(R"({"properties":{"note":{}},"additionalProperties":false})"), bad_config("pay.cents"));
}

TEST_CASE("additionalProperties beside a $ref forbids a member only from the draft of 2019 on") {
  const std::string rest = R"("$ref":"#/definitions/pay","additionalProperties":false,)"
                           R"("definitions":{"pay":{"properties":{"cents":{},"note":{}}}}})";
  CHECK(json<pay>({}, true).write({1, "a"}, '{' + rest) == R"({"cents":1,"note":"a"})");
  CHECK_THROWS_WITH(json<pay>().write({}, R"({"$schema":"https://json-schema.org/draft/2019-09/schema",)" + rest),
                    bad_config("pay.cents"));
}

TEST_CASE("an empty optional that may be null is not read back as its default") {
  const auto with_default = [](const std::string& value) {
    return R"({"anyOf":[{"required":["cents"]}],"properties":{"cents":{},"note":{"default":)" + value + "}}}";
  };
  json<pay> both(with_default(R"("a")"), true);
  CHECK_FALSE(both.read(both.write({})).note.has_value());
  CHECK(json<pay>(with_default("null"), true).write({}) == R"({"cents":0})");
}

TEST_CASE("JSON times are also read in Jackson's numeric forms, if their unit is certain") {
  const std::chrono::sys_days day = std::chrono::year(2026) / 1 / 1;
  const std::string in_millis = R"({"type":"integer","format":"utc-millisec"})";
  CHECK(json<millis>().read("1767225600.123000000") == day + 123ms);
  CHECK(json<std::optional<millis>>().read("1767225600123", in_millis) == day + 123ms);
  CHECK(json<millis>(in_millis).read("-5", "{}") == millis(-5ms));
  CHECK(json<box<millis>>().read(R"({"value":5})", R"({"properties":{"value":)" + in_millis + "}}").value ==
        millis(5ms));
  CHECK_THROWS_WITH(json<millis>().read("1767225600123"), incompatible("utc-millisec"));
  CHECK_THROWS_WITH(json<millis>().read("-1.5"), incompatible("before 1970"));
  for (const char* const text : {"1.0001", "1767225600123.0"})
    CHECK_THROWS_WITH(json<millis>().read(text), incompatible("cannot hold"));
  CHECK(json<std::chrono::sys_days>().read("[2026, 1, 1]") == day);
  CHECK(json<std::chrono::local_seconds>().read("[2026,1,1,8,15]").time_since_epoch() ==
        (day + 8h + 15min).time_since_epoch());
  CHECK(json<std::chrono::milliseconds>().read("[8,15]") == 8h + 15min);
  CHECK(json<std::chrono::milliseconds>().read("[8,15,1,2000000]") == 8h + 15min + 1002ms);
  for (const char* const text : {"[]", "[2026,1]", "[2026,2,30]", "[2026,1,1,1]", "[2026,1,101]", "[2026,-1,1]"})
    CHECK_THROWS_WITH(json<std::chrono::sys_days>().read(text), incompatible("cannot hold"));
}

TEST_CASE("an own JSON Schema must fit the type for reading too") {
  const auto with = [](const std::string& type) { return R"({"properties":{"value":{"type":")" + type + "\"}}}"; };
  CHECK_THROWS_WITH(json<box<int>>(with("string")), bad_config("no integer"));
  CHECK_THROWS_WITH(json<box<std::optional<int>>>(with("string")), bad_config("no integer"));
  CHECK_THROWS_WITH(json<pay>(R"({"properties":{"cents":{},"notes":{}}})"), bad_config("pay.note"));
  CHECK(json<box<decimal>>(with("string")).read(R"({"value":"1.5"})").value == decimal(15, 1));
  CHECK(
      json<pay>(R"({"allOf":[{"properties":{"cents":{}}},{"properties":{"note":{}}}]})").read(R"({"cents":1})").cents ==
      1);
}

TEST_CASE("a record is not blamed for a default that the member cannot hold, or for a schema that cannot be parsed") {
  const auto with = [](const std::string& type) { return record_of("B", {{"value", type}}); };
  const std::string empty = record_of("B", {});
  CHECK_THROWS_WITH(avro<box<uuid>>(with(R"("string","default":"")")).read("", empty),
                    bad_config("value: the default"));
  CHECK_THROWS_WITH(avro<box<std::uint32_t>>(with(R"("long","default":-1)")).read("", empty), bad_config("default"));
  CHECK_THROWS_WITH(avro<box<decimal>>(with(decimal_of(4, 2) + R"(,"default":"")")).read("", empty),
                    bad_config("default"));
  CHECK_THROWS_WITH(json<box<int>>(R"({"properties":{"value":{"default":null}}})").read("{}"), bad_config("default"));
  CHECK_THROWS_WITH(avro<pay>().read("", R"("unknown")"), fails("unsupported_feature", "not defined"));
}

TEST_CASE("a derived type without a namespace gets that of the record around it") {
  using code = std::array<std::uint8_t, 3>;
  CHECK_THAT((avro<box<std::variant<code, std::vector<code>>>>().own_schema()),
             Contains(R"("name":"fixed3","namespace":"kafka.typed")") && Contains(R"("items":"kafka.typed.fixed3")"));
}

TEST_CASE("whole values of type bytes have no length, and strings must be UTF-8") {
  CHECK(avro<std::vector<std::uint8_t>>().write({'a', 'b'}) == "ab");
  CHECK(avro<std::string>().read("ab", R"("bytes")") == "ab");
  CHECK_THROWS_WITH(avro<std::string>().read("\xFF", R"("bytes")"), incompatible("UTF-8"));
  for (std::size_t size = 1; size < 20; ++size) {
    for (std::size_t at = 0; at < size; ++at) {
      const std::string text = std::string(size, 'a').replace(at, 1, "\xC3");
      CHECK_THROWS_WITH(avro<std::string>().read(static_cast<char>(2 * size) + text), malformed("UTF-8"));
      CHECK_THROWS_WITH(avro<std::string>().write(text), bad_value("UTF-8"));
      CHECK_THROWS_WITH(json<std::string>().read('"' + text + '"'), malformed("UTF-8"));
      CHECK_THROWS_WITH(json<std::string>().write(text), bad_value("UTF-8"));
    }
  }
}

TEST_CASE("an error has the path of its field, but neither values nor keys") {
  using nested = box<std::map<std::string, std::vector<pay>>>;
  CHECK_THROWS_WITH(json<nested>().read(R"({"value":{"secret":[{"cents":1},{"cents":"secret"}]}})"),
                    Catch::Matchers::EndsWith("field value[0][1].cents: expected integer, but found a string)") &&
                        !Contains("secret"));
  CHECK_THROWS_WITH(avro<nested>().read("\2\2k\4\2\0\2\4"s), malformed("field value[0][1].note: a union has no such"));
  CHECK_THROWS_WITH(avro<pay>().read("\2\0\0"s), malformed("more bytes"));
}

TEST_CASE("a small record cannot demand much memory, time or stack") {
  const std::string billion = payload_of(R"("long")", "1000000000");
  const std::string large = "too large";
  CHECK(avro<std::vector<std::monostate>>().read(payload_of(R"("long")", "1000") + '\0').size() == 1000);
  CHECK_THROWS_WITH(avro<std::vector<std::monostate>>().read(billion + '\0'), malformed(large));
  CHECK_THROWS_WITH(avro<link>().read(billion + '\0', record_of("link", {{"x", array_of(R"("null")")}})),
                    malformed(large));
  const std::string with_default =
      record_of("B", {{"value", R"("string","default":")" + std::string(9000, 'x') + '"'}});
  CHECK_THROWS_WITH(avro<std::vector<box<std::string>>>(array_of(with_default))
                        .read(payload_of(R"("long")", "100000") + '\0', array_of(record_of("B", {}))),
                    malformed(large));
  std::string doubling = record_of("T0", {});
  for (int level = 1; level < 60; ++level)
    doubling =
        record_of('T' + std::to_string(level), {{"a", doubling}, {"b", "\"T" + std::to_string(level - 1) + '"'}});
  CHECK_THROWS_WITH(avro<link>().read("", record_of("link", {{"x", doubling}})), malformed(large));

  CHECK(avro<link>().read(std::string(schemas::avro_depth_max - 1, '\2') + '\0').next);
  CHECK_THROWS_WITH(avro<link>().read(std::string(100'000, '\2')), malformed("levels deep"));
  std::string deep;
  for (int level = 0; level < 100'000; ++level) deep += R"({"next":)";
  CHECK_THROWS_WITH(json<link>().read(deep), malformed("levels deep"));
  CHECK_THROWS_WITH(json<pay>().read(deep), malformed("levels deep"));
  link chain;
  for (int level = 0; level < 600; ++level)
    chain.next = std::make_unique<link>(link{std::exchange(chain.next, nullptr)});
  CHECK_THROWS_WITH(avro<link>().write(chain), bad_value("levels deep"));
  CHECK_THROWS_WITH(json<link>().write(chain), bad_value("levels deep"));
}

TEST_CASE("JSON may have members in any order and others besides, but none twice or missing") {
  CHECK(json<pay>().read(" { \"x\" : [{}] , \"note\" : null , \"c\\u0065nts\" : 2 } ").cents == 2);
  CHECK_THROWS_WITH(json<pay>().read("{}"), incompatible("field cents: it is missing"));
  CHECK_THROWS_WITH(json<pay>().read(R"({"cents":null})"), incompatible("found null"));
  CHECK_THROWS_WITH(json<pay>().read(R"({"cents":1,"cents":2})"), malformed("twice"));
  CHECK_THROWS_WITH((json<std::map<std::string, int>>().read(R"({"a":1,"a":2})")), malformed("twice"));
  for (const char* const text : {"", "{", R"({"cents":1,})", R"({"cents":01})", R"({"cents":-})", R"({"cents":1.})",
                                 R"({"cents":NaN})", R"({"cents":1}x)"})
    CHECK_THROWS_WITH(json<pay>().read(text), malformed("invalid JSON"));
  CHECK_THROWS_WITH(json<bool>().read("tnull"), malformed("invalid JSON"));
}

TEST_CASE("a JSON number or time is read exactly or rejected") {
  CHECK(json<int>().read("1.20e2") == 120);
  CHECK(json<std::uint64_t>().read(json<std::uint64_t>().write(UINT64_MAX)) == UINT64_MAX);
  for (const char* const text : {"1.5", "2147483648", "1e400", "-9223372036854775809"})
    CHECK_THROWS_WITH(json<int>().read(text), incompatible("cannot hold"));
  CHECK_THROWS_WITH(json<unsigned>().read("-1"), incompatible("cannot hold"));
  CHECK_THROWS_WITH(json<double>().read("1e400"), incompatible("cannot hold"));
  for (const char* const text : {"1e39", "1e-60"})
    CHECK_THROWS_WITH(json<float>().read(text), incompatible("cannot hold"));
  CHECK(json<float>().read("1.00000005960464477539062500001") == std::nextafter(1.0F, 2.0F));
  CHECK_THROWS_WITH(json<double>().write(std::numeric_limits<double>::quiet_NaN()), bad_value("NaN"));
  CHECK(json<millis>().read(R"("1970-01-01T01:00:00.5+01:00")") == millis(500ms));
  for (const char* const text : {"5", R"("1970-01-01T00:00:00")", R"("1970-01-01T00:00:00.0001Z")"})
    CHECK_THROWS_WITH(json<millis>().read(text), incompatible("sys_time"));
  CHECK_THROWS_WITH(json<std::chrono::local_seconds>().read(R"("1970-01-01T00:00:00Z")"), incompatible("local_time"));
  CHECK_THROWS_WITH(json<colour>().read(R"("pink")"), incompatible("colour"));
}

TEST_CASE("a double keeps its value in JSON, with any number of digits") {
  json<double> format;
  json<std::vector<double>> list;
  for (const char* const text : {"0.0", "-0.0", "0.001", "-1.000001", "999999999.999999", "1200.0", "1e+09", "1e-07"})
    CHECK(format.write(format.read(text)) == text);
  random_source random(1);
  for (int round = 0; round < 2000; ++round) {
    const auto digits = static_cast<double>(static_cast<std::int64_t>(random.next()) >> random.below(64));
    const double value = digits / std::pow(10.0, static_cast<double>(random.below(12)));
    REQUIRE(format.read(format.write(value)) == value);
    REQUIRE(list.read(list.write({value}))[0] == value);
  }
}

TEST_CASE("a JSON Schema supplies defaults, refuses a type that it excludes, and validates on request") {
  const std::string schema = R"({"$ref":"#/definitions/p","definitions":{"p":{"type":"object","properties":{
    "cents":{"type":"integer","minimum":0,"default":5},"note":{"type":"string"}}}}})";
  CHECK(json<pay>(schema).read("{}").cents == 5);
  CHECK(json<pay>(schema).write({-1, {}}) == R"({"cents":-1})");
  CHECK_THROWS_WITH(json<pay>(schema, true).write({-1, {}}), bad_value("field cents: expected at least 0"));
  CHECK_THROWS_WITH(json<pay>({}, true).read(R"({"cents":-1})", schema), malformed("at least 0"));
  CHECK_THROWS_WITH(json<pay>({}, true).read("{}", R"({"unevaluatedProperties":false})"),
                    fails("unsupported_feature", ""));
  CHECK_THROWS_WITH(json<pay>().write({}, json<refund>().own_schema()),
                    bad_config("no property for kafka.typed.pay.note"));
  CHECK_THROWS_WITH(json<pay>().write({}, R"({"properties":{},"required":["tax"]})"), bad_config("tax"));
  CHECK_THROWS_WITH(json<pay>().write({}, R"({"properties":{"cents":{"type":"string"}}})"), bad_config("no integer"));
}

TEMPLATE_TEST_CASE("a randomly damaged record is refused, or gives a value that can be written and read again", "",
                   avro<everything>, json<everything>) {
  TestType format;
  const std::string good = format.write(sample());
  random_source random(1);
  int accepted = 0;
  for (int round = 0; round < 3000; ++round) {
    std::string damaged = good;
    damaged.replace(random.size_below(good.size()), random.size_below(3), random.size_below(3),
                    good[random.size_below(good.size())]);
    try {
      damaged = format.write(format.read(damaged));
    } catch (const error& failure) {
      REQUIRE((failure == client_errc::malformed_record || failure == client_errc::incompatible_record ||
               failure == client_errc::invalid_argument));
      continue;
    }
    ++accepted;
    REQUIRE(format.write(format.read(damaged)) == damaged);
  }
  CHECK((accepted > 100 && accepted < 2000));
}

}  // namespace
}  // namespace kafka::typed
