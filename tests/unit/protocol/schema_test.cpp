// SPDX-License-Identifier: Apache-2.0
// Our messages against Kafka's own definitions, of which tests/golden/schema.jsonl.gz holds the facts.
#include "protocol/schema.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <fstream>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "golden/golden.hpp"
#include "protocol/messages/all.hpp"
#include "support/catch.hpp"
#include "support/source_folder.hpp"
#include "tools/json_value.hpp"

using namespace kafka;
using namespace kafka::protocol;

namespace {

using tools::json_value;

/// The schema of one field, in a form that can be compared with Kafka's definitions.
struct field_facts {
  std::string path;        // Topics.Partitions.FetchOffset
  std::string type;        // int32, []string, struct, []struct
  version_range versions;  // the versions that have the field, limited by those of its parents
  std::optional<version_range> null_in;
  std::optional<std::uint32_t> tag;
  std::string default_text;  // a number, true, false, empty, null, zero (of a uuid) or struct
  bool ignorable = false;
  bool never_flexible = false;
  bool initialiser_is_the_default = true;  // whether a fresh message holds the declared default
  bool tag_is_announced = true;            // whether the struct of a tagged field declares has_tagged_fields
};

/// The visitor that lists the fields of a message, those of nested structs after the field that holds them.
class schema_dump {
 public:
  /// All fields of M.
  template <described M>
  [[nodiscard]] static std::vector<field_facts> of() {
    schema_dump dump(M::api.versions, "", tagging<M>);
    const M fresh{};
    M::fields(fresh, dump);
    return std::move(dump.facts_);
  }

  template <class T, class... Attributes>
  void operator()(const char* name, const T& value, const Attributes&... attributes) {
    const field_spec spec = make_field_spec(attributes...);
    field_facts facts;
    facts.path = path_ + name;
    facts.type = type_name<T>();
    facts.versions = {std::max(spec.versions.min, versions_.min), std::min(spec.versions.max, versions_.max)};
    if (is_optional<T>) facts.null_in = {std::max(spec.nullable_since, facts.versions.min), facts.versions.max};
    if (spec.is_tagged) facts.tag = spec.tag;
    facts.default_text = default_text<T>(attributes...);
    facts.ignorable = spec.is_ignorable;
    facts.never_flexible = spec.is_never_flexible;
    facts.initialiser_is_the_default = has_default(value, attributes...);
    facts.tag_is_announced = announces_tags_ || !spec.is_tagged;
    facts_.push_back(facts);
    nested<T>(facts);
  }

 private:
  schema_dump(version_range versions, std::string path, bool announces_tags)
      : versions_(versions), path_(std::move(path)), announces_tags_(announces_tags) {}

  template <class T>
  void nested(const field_facts& parent) {
    if constexpr (is_optional<T> || is_vector<T>) {
      nested<typename T::value_type>(parent);
    } else if constexpr (described<T>) {
      schema_dump dump(parent.versions, parent.path + '.', tagging<T>);
      const T fresh{};
      T::fields(fresh, dump);
      facts_.insert(facts_.end(), dump.facts_.begin(), dump.facts_.end());
    }
  }

  template <class T>
  static std::string type_name() {
    if constexpr (is_optional<T>) {
      return type_name<typename T::value_type>();
    } else if constexpr (is_vector<T>) {
      return "[]" + type_name<typename T::value_type>();
    } else if constexpr (described<T>) {
      return "struct";
    } else if constexpr (std::is_same_v<T, bool>) {
      return "bool";
    } else if constexpr (std::is_integral_v<T>) {
      return (std::is_signed_v<T> ? "int" : "uint") + std::to_string(8 * sizeof(T));
    } else if constexpr (std::is_same_v<T, double>) {
      return "float64";
    } else if constexpr (std::is_same_v<T, uuid>) {
      return "uuid";
    } else {
      return std::is_same_v<T, std::string> ? "string" : "bytes";
    }
  }

  template <class T>
  static std::string default_text() {
    if constexpr (is_optional<T>) return "null";
    if constexpr (std::is_same_v<T, bool>) return "false";
    if constexpr (std::is_arithmetic_v<T>) return "0";
    if constexpr (std::is_same_v<T, uuid>) return "zero";
    return described<T> ? "struct" : "empty";
  }

  template <class T, class First, class... Rest>
  static std::string default_text(const First& first, const Rest&... rest) {
    if constexpr (is_default_value<First>) {
      return std::is_same_v<T, bool> ? (first.value ? "true" : "false") : std::to_string(first.value);
    } else if constexpr (std::is_same_v<First, empty_by_default_attribute>) {
      return "empty";
    } else {
      return default_text<T>(rest...);
    }
  }

  version_range versions_;
  std::string path_;
  bool announces_tags_;
  std::vector<field_facts> facts_;
};

std::string text_member(const json_value& object, std::string_view name, std::string otherwise = "") {
  const json_value* member = object.member(name);
  if (!member) return otherwise;
  if (const auto* text = member->get_if<std::string>()) return *text;
  if (const auto* number = member->get_if<json_value::number>()) return number->text;
  if (const auto* truth = member->get_if<bool>()) return *truth ? "true" : "false";
  return otherwise;
}

/// `3+`, `1-4`, `2` or `none`.
std::optional<version_range> range_of(const std::string& text) {
  if (text == "none") return std::nullopt;
  version_range out;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), out.min);
  REQUIRE(failure == std::errc());
  const std::string rest(end, text.data() + text.size());
  if (rest.empty()) {
    out.max = out.min;
  } else if (rest != "+") {
    out.max = static_cast<std::int16_t>(std::stoi(rest.substr(1)));
  }
  return out;
}

std::optional<version_range> both(std::optional<version_range> left, std::optional<version_range> right) {
  if (!left || !right) return std::nullopt;
  const version_range out{std::max(left->min, right->min), std::min(left->max, right->max)};
  return out.min <= out.max ? std::optional(out) : std::nullopt;
}

/// One message definition of Kafka's.
class definition {
 public:
  explicit definition(const std::string& line) : root_(*tools::parse_json(line)) {
    if (const json_value* structs = root_.member("commonStructs")) {
      for (const auto& entry : *structs->get_if<json_value::array>()) common_[text_member(entry, "name")] = &entry;
    }
  }

  [[nodiscard]] std::string get(std::string_view name, std::string otherwise = "") const {
    return text_member(root_, name, std::move(otherwise));
  }
  [[nodiscard]] std::optional<version_range> versions() const { return range_of(get("validVersions")); }

  /// Its fields as schema_dump would list ours.
  [[nodiscard]] std::vector<field_facts> facts() const {
    std::vector<field_facts> out;
    list(root_, *versions(), "", out);
    return out;
  }

 private:
  void list(const json_value& holder, version_range parent, const std::string& path,
            std::vector<field_facts>& out) const {
    for (const json_value& field : *holder.member("fields")->get_if<json_value::array>()) {
      const auto versions = both(parent, range_of(text_member(field, "versions")));
      if (!versions) continue;  // gone before the oldest version that is left
      std::string type = text_member(field, "type");
      const std::string prefix = type.starts_with("[]") ? "[]" : "";
      const std::string element = type.substr(prefix.size());
      const bool is_struct = element[0] >= 'A' && element[0] <= 'Z';
      field_facts facts;
      facts.path = path + text_member(field, "name");
      facts.type = prefix + (is_struct ? "struct" : element == "records" ? "bytes" : element);
      facts.versions = *versions;
      facts.null_in = both(versions, range_of(text_member(field, "nullableVersions", "none")));
      if (field.member("tag")) {
        facts.tag = static_cast<std::uint32_t>(std::stoul(text_member(field, "tag")));
        CHECK(both(parent, range_of(text_member(field, "taggedVersions"))) == versions);
      }
      facts.default_text = default_of(field, type, facts.null_in.has_value());
      facts.ignorable = text_member(field, "ignorable") == "true";
      facts.never_flexible = text_member(field, "flexibleVersions") == "none";
      out.push_back(facts);
      if (!is_struct) continue;
      list(field.member("fields") ? field : *common_.at(element), *versions, facts.path + '.', out);
    }
  }

  static std::string default_of(const json_value& field, const std::string& type, bool nullable) {
    const std::string text = text_member(field, "default");
    if (text == "null" || (type == "records" && nullable)) return "null";
    if (type.starts_with("[]") || type == "string" || type == "bytes" || type == "records")
      return text.empty() ? "empty" : text;
    if (type == "bool") return text.empty() ? "false" : text;
    if (type == "uuid") return "zero";
    if (type[0] >= 'A' && type[0] <= 'Z') return "struct";
    if (type == "float64") return text.empty() ? "0" : text;
    return std::to_string(text.empty() ? 0 : std::stoll(text, nullptr, 0));
  }

  json_value root_;
  std::map<std::string, const json_value*> common_;
};

std::map<std::string, definition> definitions() {
  std::map<std::string, definition> out;
  for (const std::string& line : golden::lines_of("schema.jsonl.gz")) {
    definition next(line);
    const std::string name = next.get("name");
    out.emplace(name, std::move(next));
  }
  return out;
}

std::string print(const field_facts& facts) {
  const auto range = [](version_range versions) {
    return std::to_string(versions.min) + "-" + std::to_string(versions.max);
  };
  return facts.path + " " + facts.type + " in " + range(facts.versions) +
         (facts.null_in ? " null in " + range(*facts.null_in) : "") +
         (facts.tag ? " tag " + std::to_string(*facts.tag) : "") + " default " + facts.default_text +
         (facts.ignorable ? " ignorable" : "") + (facts.never_flexible ? " never flexible" : "");
}

std::vector<std::string> printed(const std::vector<field_facts>& all) {
  std::vector<std::string> out;
  for (const auto& facts : all) out.push_back(print(facts));
  return out;
}

/// One of our messages. The tests below loop over values, since a loop over types would compile its body 116 times.
struct our_message {
  std::string name;
  api_spec api;
  std::vector<field_facts> fields;
};

const std::vector<our_message>& our_messages() {
  static const std::vector<our_message> all = [] {
    std::vector<our_message> out;
    for_each_message([&]<class M>() { out.push_back({M::name, M::api, schema_dump::of<M>()}); });
    return out;
  }();
  return all;
}

struct our_request {
  std::string name;
  api_spec api;
  api_key response_key;
};

std::vector<our_request> our_requests() {
  std::vector<our_request> out;
  all_requests::for_each(
      [&]<class Request>() { out.push_back({Request::name, Request::api, Request::response::api.key}); });
  return out;
}

}  // namespace

TEST_CASE("every field of every message has the attributes that Kafka's definitions give it, in their order") {
  const auto kafka = definitions();
  for (const our_message& ours : our_messages()) {
    INFO(ours.name);
    CHECK(printed(ours.fields) == printed(kafka.at(ours.name).facts()));
  }
}

TEST_CASE("every message of Kafka's is declared, unless we do not speak its API") {
  std::set<std::string> declared;
  for (const our_message& ours : our_messages()) declared.insert(ours.name);
  std::set<std::string> spoken;
  for (const our_request& ours : our_requests()) spoken.insert(std::to_string(static_cast<int>(ours.api.key)));
  std::set<std::string> expected;
  for (const auto& [name, theirs] : definitions()) {
    const std::string key = theirs.get("apiKey");  // headers and embedded messages have none
    if (key.empty() || spoken.contains(key)) expected.insert(name);
  }
  CHECK(declared == expected);
}

TEST_CASE("every message has the key, the versions and the flexible versions that Kafka's definitions give it") {
  const auto kafka = definitions();
  for (const our_message& ours : our_messages()) {
    INFO(ours.name);
    const definition& theirs = kafka.at(ours.name);
    CHECK(ours.api.versions == theirs.versions());
    const auto flexible = range_of(theirs.get("flexibleVersions"));
    CHECK(ours.api.flexible_since == (flexible ? flexible->min : no_version));
  }
  for (const our_request& ours : our_requests()) {
    INFO(ours.name);
    const definition& theirs = kafka.at(ours.name);
    CHECK(std::to_string(static_cast<int>(ours.api.key)) == theirs.get("apiKey"));
    const bool unstable = theirs.get("latestVersionUnstable") == "true";
    CHECK(ours.api.stable_max == ours.api.versions.max - (unstable ? 1 : 0));
    CHECK(ours.api.key == ours.response_key);
  }
}

TEST_CASE("every member is initialised with the default that its field declares") {
  for (const our_message& ours : our_messages()) {
    for (const field_facts& facts : ours.fields) {
      INFO(ours.name << " " << facts.path);
      CHECK(facts.initialiser_is_the_default);
    }
  }
}

TEST_CASE("every struct with tagged fields says so, without which they would not be sent") {
  for (const our_message& ours : our_messages()) {
    for (const field_facts& facts : ours.fields) {
      INFO(ours.name << " " << facts.path);
      CHECK(facts.tag_is_announced);
    }
  }
}

TEST_CASE("known tagged fields are listed in order of their tags, as the encoder writes them") {
  for (const our_message& ours : our_messages()) {
    std::map<std::string, std::int64_t> last;
    for (const field_facts& facts : ours.fields) {
      if (!facts.tag) continue;
      INFO(ours.name << " " << facts.path);
      const std::string parent = facts.path.substr(0, facts.path.find_last_of('.') + 1);
      const auto [before, first] = last.try_emplace(parent, -1);
      CHECK(before->second < *facts.tag);
      before->second = *facts.tag;
    }
  }
}

TEST_CASE("the README names every API of Kafka that we do not speak, and no other") {
  std::ifstream file(source_folder() + "/src/protocol/README.md");
  std::stringstream readme;
  readme << file.rdbuf();
  const std::size_t heading = readme.str().find("## Supported APIs");
  REQUIRE(heading != std::string::npos);
  const std::string unsupported = readme.str().substr(heading);
  const std::vector<our_request> ours = our_requests();
  for (const auto& [name, theirs] : definitions()) {
    if (theirs.get("type") != "request" || !theirs.versions()) continue;
    const std::string api = name.substr(0, name.size() - std::string_view("Request").size());
    const bool is_spoken = std::ranges::find(ours, name, &our_request::name) != ours.end();
    const bool is_listed = unsupported.find(" " + api + " " + theirs.get("apiKey")) != std::string::npos;
    INFO(api);
    CHECK(is_listed != is_spoken);
  }
}
