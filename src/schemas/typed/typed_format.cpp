// SPDX-License-Identifier: Apache-2.0
#include "schemas/typed/typed_format.hpp"

#include <cstddef>

#include "schemas/json_scalars.hpp"

namespace kafka::schemas {

std::string quoted_name(std::string_view name) {
  std::string out;
  if (!append_json_string(out, name)) reject(client_errc::invalid_config, "a name of schema_names_of is not UTF-8");
  return out;
}

std::string reading_context(const std::string& type_name, const registry::registered_schema& written) {
  const registry::schema_id id{written.id, written.id < 0 ? written.guid : uuid()};
  return "reading " + type_name + " from schema " + id.str();
}

client::local_schemas local_schemas_of(registry::schema_type type, const std::string& name, const std::string& text,
                                       const registry::serde_config& settings) {
  client::local_schemas out;
  for (const registry::serde_reference& each : settings.references)
    out.push_back({{each.name, each.subject.empty() ? each.name : each.subject}, {type, each.schema}});
  out.push_back({{name, name}, {type, text}});
  // A registry finds a schema only with the references that it was registered with, which are usually the direct ones.
  for (std::size_t used = 0; used + 1 < out.size(); ++used) {
    const registry::schema_reference reference = out[used].reference;
    const std::string last(short_name(reference.name));
    bool is_mentioned = false;
    for (std::size_t user = used + 1; user < out.size(); ++user) {
      const auto has = [&](const std::string& part) { return out[user].schema.text.find(part) != std::string::npos; };
      const bool mentions = has('"' + reference.name + '"') ||
                            has(type == registry::schema_type::avro ? '"' + last + '"' : '"' + reference.name + '#');
      if (mentions || (!is_mentioned && user + 1 == out.size())) out[user].schema.references.push_back(reference);
      is_mentioned = is_mentioned || mentions;
    }
  }
  return out;
}

}  // namespace kafka::schemas
