// SPDX-License-Identifier: Apache-2.0
#include "fake/registry/registry_api.hpp"

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/syntax/url.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "protocol/printer.hpp"
#include "schemas/json_value.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::fake {

namespace {

std::string json_text(std::string_view text) {
  std::string out;
  protocol::append_json_string(out, text);
  return out;
}

template <class Range, class Text>
std::string json_list(const Range& items, Text text) {
  return '[' + join_list(items, ",", text) + ']';
}

stored_schema schema_in(std::string_view body) {
  const schemas::json_value json = schemas::parse_json(body);
  stored_schema out{.text = std::string(json.text_of("schema"))};
  if (const std::string_view type = json.text_of("schemaType"); !type.empty()) out.type = type;
  for (const schemas::json_value& member : json.items) {
    if ((member.name == "metadata" || member.name == "ruleSet") && !member.items.empty())
      schemas::append_compact_json(out.contract += ",\"" + member.name + "\":", member.raw);
    if (member.name != "references") continue;
    for (const schemas::json_value& each : member.items) {
      const schemas::json_value* const version = each.find("version");
      out.references.push_back({std::string(each.text_of("name")), std::string(each.text_of("subject")),
                                parse_integer<std::int32_t>(version ? version->raw : "").value_or(0)});
    }
  }
  return out;
}

/// `more` is further members, each after a comma.
std::string json_of(const stored_schema& schema, const std::string& more = {}) {
  std::string out = R"({"schema":)" + json_text(schema.text) + R"(,"guid":)" + json_text(schema.guid) + more;
  if (schema.type != "AVRO") out += R"(,"schemaType":)" + json_text(schema.type);
  if (!schema.references.empty()) {
    out += R"(,"references":)" + json_list(schema.references, [](const fake_schema_reference& each) {
             return R"({"name":)" + json_text(each.name) + R"(,"subject":)" + json_text(each.subject) +
                    R"(,"version":)" + std::to_string(each.version) + '}';
           });
  }
  return out + schema.contract + '}';
}

std::string json_of(const schema_store::version& one) {
  return json_of(one.schema(), R"(,"subject":)" + json_text(one.of->name) + R"(,"version":)" +
                                   std::to_string(one.number) + R"(,"id":)" + std::to_string(one.schema().id));
}

/// Removes `/contexts/.NAME` from a path, and puts its subjects into that context instead. Returns the beginning of
/// such subjects, `:.NAME:`. Empty for the default context.
std::string take_context(std::vector<std::string>& path, std::string& queried_subject) {
  if (path.size() < 3 || path[0] != "contexts") return {};
  const std::string name(trimmed(path[1], ".:"));
  path.erase(path.begin(), path.begin() + 2);
  if (name.empty()) return {};
  std::string prefix = ":." + name + ':';
  const auto qualify = [&prefix](std::string& subject) {
    if (!subject.starts_with(":.")) subject.insert(0, prefix);
  };
  qualify(queried_subject);
  if (path.size() > 1 && (path[0] == "subjects" || path[0] == "config")) qualify(path[1]);
  if (path.size() > 2 && path[0] == "compatibility") qualify(path[2]);
  return prefix;
}

std::string body_for(const fake_registry_request& request, schema_store& store) {
  const std::size_t mark = std::min(request.target.find('?'), request.target.size());
  std::vector<std::string> path = words_of(request.target.substr(0, mark), "/");
  for (std::string& each : path) each = std::string(percent_decoded(each).view());
  std::map<std::string, std::string> query;
  for (std::string& each : words_of(request.target.substr(mark), "?&")) {
    std::ranges::replace(each, '+', ' ');
    const std::size_t equals = each.find('=');
    query[each.substr(0, equals)] = percent_decoded(each.substr(equals + 1)).view();
  }
  const std::string context = take_context(path, query["subject"]);
  const auto is = [&](std::string_view method, std::initializer_list<std::string_view> pattern) {
    const auto fits = [](std::string_view wanted, std::string_view given) { return wanted == "*" || wanted == given; };
    return request.method == method && std::ranges::equal(pattern, path, fits);
  };
  const auto is_set = [&](const char* name) { return equal_ignoring_case(query[name], "true"); };

  if (is("GET", {"schemas", "ids", "*"})) {
    // The subject tells the client in which context the references are.
    const auto [schema, subject] = store.by_id(path[2], query["subject"]);
    return json_of(*schema, subject.empty() ? "" : R"(,"subject":)" + json_text(subject));
  }
  if (is("GET", {"schemas", "ids", "*", "versions"})) {
    const stored_schema& schema = *store.by_id(path[2], query["subject"]).first;
    return json_list(store.versions_with(schema), [](const schema_store::version& each) {
      return R"({"subject":)" + json_text(each.of->name) + R"(,"version":)" + std::to_string(each.number) + '}';
    });
  }
  if (is("GET", {"schemas", "guids", "*"})) return json_of(*store.by_guid(path[2]).begin()->second);
  if (is("GET", {"schemas", "guids", "*", "ids"})) {
    return json_list(store.by_guid(path[2]), [](const auto& each) {
      return R"({"context":)" + json_text(each.first) + R"(,"id":)" + std::to_string(each.second->id) + '}';
    });
  }
  if (is("GET", {"subjects"})) {
    std::vector<std::string> names;
    for (const auto& [name, ignored] : store.subjects()) {
      if (name.starts_with(context)) names.push_back(name);
    }
    return json_list(names, json_text);
  }
  if (is("GET", {"subjects", "*", "versions"})) {
    std::size_t number = 0;
    return json_list(store.subject_named(path[1]).versions, [&](const auto&) { return std::to_string(++number); });
  }
  if (is("GET", {"subjects", "*", "versions", "*"})) return json_of(store.version_of(path[1], path[3]));
  if (is("POST", {"subjects", "*"})) return json_of(store.find(path[1], schema_in(request.body), is_set("normalize")));
  if (is("POST", {"subjects", "*", "versions"}))
    return json_of(store.add(path[1], schema_in(request.body), is_set("normalize")));
  if (is("POST", {"compatibility", "subjects", "*", "versions"}) ||
      is("POST", {"compatibility", "subjects", "*", "versions", "*"})) {
    const std::string why = store.conflict(path[2], schema_in(request.body), path.size() == 5 ? path[4] : "");
    return why.empty() ? R"({"is_compatible":true})" : R"({"is_compatible":false,"messages":[)" + json_text(why) + "]}";
  }
  const std::string subject = path.size() == 2 ? path[1] : context;
  if (is("GET", {"config"}) || is("GET", {"config", "*"}))
    return R"({"compatibilityLevel":)" + json_text(store.level_of(subject, is_set("defaultToGlobal"))) + '}';
  if (!is("PUT", {"config"}) && !is("PUT", {"config", "*"}))
    throw registry_error(404, "The fake registry does not serve " + request.method + ' ' + request.target);
  store.set_level(subject, schemas::parse_json(request.body).text_of("compatibility"));
  return R"({"compatibility":)" + json_text(store.level_of(subject, false)) + '}';
}

}  // namespace

fake_registry_verdict respond_to(const fake_registry_request& request, schema_store& store) {
  try {
    return fake_registry_request::respond(200, body_for(request, store));
  } catch (const registry_error& why) {
    return error_response(why);
  } catch (const schemas::schema_error& wrong) {
    return error_response({400, wrong.what()});
  }
}

fake_registry_verdict error_response(const registry_error& why) {
  return fake_registry_request::respond(
      why.code < 1000 ? why.code : why.code / 100,
      R"({"error_code":)" + std::to_string(why.code) + R"(,"message":)" + json_text(why.what()) + '}');
}

}  // namespace kafka::fake
