// SPDX-License-Identifier: Apache-2.0
// The checks for the headers of `kafka-cli schemas show --cpp`. fake/generated_headers.py writes the tests that call
// them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <kafka/avro_serde.hpp>
#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"

namespace kafka::test {

struct generated_case {
  struct schema {
    std::string subject;
    std::string text;
    /// Subjects, which are also the names of the references.
    std::vector<std::string> references = {};
  };

  /// The schema of the header is the last.
  std::vector<schema> schemas;
  std::vector<std::string> payloads;
  /// The payload of a value that has only defaults, if the header has them all.
  std::optional<std::string> defaults = {};
};

/// Returns the frame of the last schema.
inline std::string register_case(fake_cluster& cluster, const generated_case& one) {
  std::int32_t id = 0;
  for (const generated_case::schema& each : one.schemas) {
    std::vector<fake_schema_reference> references;
    references.reserve(each.references.size());
    for (const std::string& used : each.references) references.push_back({used, used});
    id = cluster.register_schema(each.subject, each.text, "AVRO", references);
  }
  std::string out;
  registry::append_frame(out, {id});
  return out;
}

/// Each value is written back with the same schema id and the same bytes.
template <class T>
void check_generated(const generated_case& one) {
  fake_cluster cluster({.registry = true});
  const std::string frame = register_case(cluster, one);
  registry::client schemas({.url = cluster.registry_url()});
  const registry::avro_serde<T> serde(schemas, {.subject = one.schemas.back().subject});
  for (const std::string& each : one.payloads)
    CHECK(serde.serialize(serde.deserialize(frame + each, std::nullopt)) == frame + each);
  if (one.defaults) CHECK(serde.serialize(T()) == frame + *one.defaults);
}

}  // namespace kafka::test
