// SPDX-License-Identifier: Apache-2.0
#include "fake/registry/avro_compatibility.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::fake {

namespace {

using schemas::avro_type;
using avro_kind = avro_type::kind;

bool is_promoted(avro_kind reader, avro_kind writer) {
  if (reader == avro_kind::bytes) return writer == avro_kind::string;
  if (reader == avro_kind::string) return writer == avro_kind::bytes;
  return avro_kind::int32 <= writer && writer < reader && reader <= avro_kind::float64;
}

class comparison {
 public:
  /// A pair that is being compared counts as compatible, which ends recursive types.
  std::string compare(const avro_type& reader, const avro_type& writer, std::size_t depth) {
    constexpr std::size_t depth_max = 256;
    if (depth > depth_max) return "the types are nested more than " + std::to_string(depth_max) + " levels deep";
    const auto [known, is_new] = verdicts_.try_emplace({&reader, &writer});
    if (is_new) known->second = decide(reader, writer, depth + 1);
    return known->second;
  }

 private:
  /// Without looking at what the types contain.
  [[nodiscard]] static bool matches(const avro_type& reader, const avro_type& writer) {
    if (reader.is != writer.is) return is_promoted(reader.is, writer.is);
    const std::size_t dot = reader.name.rfind('.') + 1;
    if (reader.name.substr(dot) == writer.name.substr(writer.name.rfind('.') + 1)) return true;
    return std::ranges::any_of(reader.aliases, [&](const std::string& alias) {
      const bool is_short = alias.find('.', 1) == std::string::npos;
      return (is_short ? reader.name.substr(0, dot) + std::string(trimmed_front(alias, ".")) : alias) == writer.name;
    });
  }

  std::string decide(const avro_type& reader, const avro_type& writer, std::size_t depth) {
    std::string why;
    if (writer.is == avro_kind::choice) {
      for (std::size_t at = 0; at < writer.branches.size() && why.empty(); ++at)
        why = compare(reader, *writer.branches[at].type, depth);
      return why;
    }
    for (const avro_type::branch& each : reader.branches) {
      if (!matches(*each.type, writer)) continue;
      why = compare(*each.type, writer, depth);
      if (why.empty()) return why;
    }
    if (!matches(reader, writer)) return why.empty() ? writer.name + " cannot be read as " + reader.name : why;
    if (reader.size != writer.size) return reader.name + " has another size";
    if (reader.items) return compare(*reader.items, *writer.items, depth);
    for (const std::string& each : writer.symbols) {
      if (!reader.indexes.contains(each) && !reader.indexes.contains(reader.default_symbol))
        return reader.name + " has neither the symbol " + each + " nor a default";
    }
    for (std::size_t at = 0; at < reader.fields.size(); ++at) {
      const avro_type::field& field = reader.fields[at];
      auto written = writer.indexes.find(field.name);
      for (const std::string& alias : field.aliases) {
        if (written == writer.indexes.end()) written = writer.indexes.find(alias);
      }
      if (written != writer.indexes.end()) {
        why = compare(*field.type, *writer.fields[written->second].type, depth);
      } else if (!field.default_value) {
        why = "the writer lacks it, and it has no default";
      }
      if (!why.empty()) return "field " + field.name + ": " + why;
    }
    return {};
  }

  std::map<std::pair<const avro_type*, const avro_type*>, std::string> verdicts_;
};

}  // namespace

avro_version::avro_version(const std::vector<std::string_view>& texts) {
  for (const std::string_view each : texts) root_ = &types_.add(std::string(each));
  if (!types_.repeated_branch().empty())
    throw schemas::schema_error("a union has the type " + types_.repeated_branch() + " twice");
}

std::string avro_version::why_cannot_read(const avro_version& writer) const {
  return comparison().compare(*root_, *writer.root_, 0);
}

}  // namespace kafka::fake
