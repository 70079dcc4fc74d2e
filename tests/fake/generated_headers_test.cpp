// SPDX-License-Identifier: Apache-2.0
// The generated header of an example with later versions of its schema. generated_headers.py writes the other tests of
// this program.
#include <chrono>
#include <optional>
#include <string>

#include "../../examples/customers.hpp"
#include "support/generated_records.hpp"

namespace kafka::test {
namespace {

using namespace std::string_literals;

/// The columns that no version drops are `id`, `name`, `credit` and `joined`.
generated_case::schema customers_with(const std::string& further_columns) {
  return {"customers-value", R"({"type":"record","name":"shop.customers.Envelope","fields":[
    {"name":"after","type":["null",{"type":"record","name":"Value","fields":[
      {"name":"id","type":"int"},{"name":"name","type":"string"},
      {"name":"credit","type":{"type":"bytes","logicalType":"decimal","precision":65,"scale":30}},
      {"name":"joined","type":{"type":"long","connect.name":"io.debezium.time.MicroTimestamp"}})" +
                                 further_columns + R"(]}]},{"name":"op","type":"string"}]})"};
}

TEST_CASE("a generated struct reads later versions with added and dropped optional columns") {
  fake_cluster cluster({.registry = true});
  registry::client schemas({.url = cluster.registry_url()});
  const registry::avro_serde<shop::customers::Envelope> changes(schemas);
  const auto read = [&](const std::string& columns, const std::string& their_values) {
    const std::string frame = register_case(cluster, {.schemas = {customers_with(columns)}, .payloads = {}});
    return changes.deserialize(frame + "\2\16\6Ada\2\0\4"s + their_values + "\2u", std::nullopt);
  };
  const std::string email = R"(,{"name":"email","type":["null","string"],"default":null})";
  const std::string rank = R"(,{"name":"class","type":["null","string"],"default":null})";
  shop::customers::Value row{.id = 7, .name = "Ada", .class_ = "gold"};
  row.joined += std::chrono::microseconds(2);
  CHECK(read(email + rank, "\2\2@\2\10gold") == shop::customers::Envelope{.after = row, .op = "u"});
  row.class_.reset();
  CHECK(read(email, "\0"s) == shop::customers::Envelope{.after = row, .op = "u"});
}

}  // namespace
}  // namespace kafka::test
