// SPDX-License-Identifier: Apache-2.0
#include "registry/rest.hpp"

#include <algorithm>
#include <optional>

#include "base/everlasting.hpp"
#include "base/syntax/json_object.hpp"
#include "base/syntax/url.hpp"
#include "base/text.hpp"
#include "protocol/printer.hpp"

namespace kafka::registry {

namespace {

using json_kind = json_member::kind;

class registry_category final : public std::error_category {
 public:
  [[nodiscard]] const char* name() const noexcept override { return "kafka.registry"; }
  [[nodiscard]] std::string message(int code) const override {
    switch (static_cast<errc>(code)) {
      case errc::ok:
        return "No error";
      case errc::subject_not_found:
        return "The subject does not exist";
      case errc::version_not_found:
        return "The subject has no such version";
      case errc::schema_not_found:
        return "The schema is not registered";
      case errc::invalid_schema:
        return "The schema is invalid";
      case errc::incompatible_schema:
        return "The schema is incompatible with an earlier version";
      case errc::unexpected_response:
        return "The response is not that of a schema registry";
      case errc::rejected:
        break;
    }
    return "The schema registry rejected the request";
  }
};

std::string escaped_subject(std::string_view subject) {
  secret_text out;
  append_percent_encoded(out, subject, "-._~");
  return std::string(out.view());
}

std::string subject_path(std::string_view subject) {
  return "/subjects/" + escaped_subject(subject);
}

std::string body_of(const schema& one) {
  std::string out = R"({"schema":)";
  protocol::append_json_string(out, one.text);
  // Registries from before Protobuf support reject these members.
  if (one.type != schema_type::avro) out.append(R"(,"schemaType":")").append(to_string(one.type)) += '"';
  if (one.references.empty()) return out + '}';
  out += R"(,"references":[)";
  for (const schema_reference& each : one.references) {
    out += R"({"name":)";
    protocol::append_json_string(out, each.name);
    out += R"(,"subject":)";
    protocol::append_json_string(out, each.subject);
    out += R"(,"version":)" + std::to_string(each.version) + "},";
  }
  out.back() = ']';
  return out + '}';
}

error malformed(std::string_view expected) {
  return error(errc::unexpected_response, "the response is not " + std::string(expected));
}

std::optional<std::int32_t> number_in(const json_member& member) {
  return member.is == json_kind::number ? parse_integer<std::int32_t>(member.text.reveal()) : std::nullopt;
}

/// The JSON of a member. Empty if it is missing or null.
std::string_view json_of(const std::vector<json_field>& fields, std::string_view name) {
  const auto found = std::ranges::find(fields, name, &json_field::name);
  return found == fields.end() || found->value == "null" ? std::string_view() : found->value;
}

std::string string_of(const std::vector<json_field>& fields, std::string_view name) {
  return std::string(read_json_value(json_of(fields, name)).text.reveal());
}

bool read_rule_list(std::string_view list, std::vector<schema_rule>& out) {
  std::vector<std::string_view> elements;
  if (!list.empty() && !split_json_array(list, elements)) return false;
  for (const std::string_view each : elements) {
    std::vector<json_field> rule;
    if (!split_json_object(each, rule)) return false;
    if (json_of(rule, "disabled") == "true") continue;
    const std::string mode = string_of(rule, "mode");
    out.push_back({.name = string_of(rule, "name"),
                   .type = string_of(rule, "type"),
                   .is_condition = string_of(rule, "kind") == "CONDITION",
                   .applies_to_writing = mode != "READ",
                   .applies_to_reading = mode != "WRITE"});
  }
  return true;
}

/// Skips migration rules, which concern only readers that convert records to another version.
bool read_rules(std::string_view rule_set, std::vector<schema_rule>& out) {
  if (rule_set.empty()) return true;
  std::vector<json_field> fields;
  if (!split_json_object(rule_set, fields)) return false;
  const std::string place = string_of(fields, "enableAt");
  if (!place.empty() && place != "ALL" && place != "CLIENT") return true;
  return read_rule_list(json_of(fields, "domainRules"), out) && read_rule_list(json_of(fields, "encodingRules"), out);
}

bool read_references(std::string_view list, std::vector<schema_reference>& out) {
  if (list.empty()) return true;
  std::vector<std::string_view> elements;
  if (!split_json_array(list, elements)) return false;
  out.clear();
  for (const std::string_view each : elements) {
    json_member members[] = {{"name"}, {"subject"}, {"version"}};
    const auto& [name, subject, version] = members;
    if (!read_json_object(each, members)) return false;
    const auto number = number_in(version);
    if (name.is != json_kind::string || subject.is != json_kind::string || !number) return false;
    out.push_back({std::string(name.text.reveal()), std::string(subject.text.reveal()), *number});
  }
  return true;
}

std::string without_middle(std::string_view text) {
  constexpr std::size_t head = 1000;
  constexpr std::size_t tail = 400;
  if (text.size() <= head + tail) return std::string(text);
  return std::string(text.substr(0, head)).append(" ... ").append(text.substr(text.size() - tail));
}

/// A registry may repeat a whole schema before the cause, after it, or both. Confluent's marks where the cause begins.
std::string shortened_rejection(std::string_view text) {
  const std::size_t mark = std::min(text.find(", details: "), text.size());
  return without_middle(text.substr(0, mark)) + without_middle(text.substr(mark));
}

errc code_for(int status, std::int32_t error_code) {
  if (status == 404 && error_code == 40401) return errc::subject_not_found;
  if (status == 404 && error_code == 40402) return errc::version_not_found;
  if (status == 404 && error_code == 40403) return errc::schema_not_found;
  if (error_code == 42201) return errc::invalid_schema;
  return status == 409 ? errc::incompatible_schema : errc::rejected;
}

}  // namespace

const std::error_category& category() noexcept {
  return everlasting<registry_category>();
}

std::error_code make_error_code(errc code) noexcept {
  return {static_cast<int>(code), category()};
}

std::string_view to_string(schema_type type) noexcept {
  if (type == schema_type::avro) return "AVRO";
  return type == schema_type::protobuf ? "PROTOBUF" : "JSON";
}

rest_request request_by_id(const schema_id& id, std::string_view subject) {
  if (!id.guid.is_zero()) return {.path = "/schemas/guids/" + id.str(), .may_be_unknown = true};
  return {.path = "/schemas/ids/" + id.str() + (subject.empty() ? "" : "?subject=" + escaped_subject(subject))};
}

rest_request request_for_contexts(const schema_id& guid) {
  return {.path = "/schemas/guids/" + guid.str() + "/ids"};
}

rest_request request_by_subject(std::string_view subject, std::int32_t version) {
  const bool is_latest = version == latest_version;
  return {.path = subject_path(subject) + "/versions/" + (is_latest ? "latest" : std::to_string(version)),
          .is_cacheable = !is_latest};
}

rest_request request_for_reference(std::string_view subject, std::int32_t version) {
  rest_request out = request_by_subject(subject, version);
  out.path += "?deleted=true";
  return out;
}

rest_request request_to_find(std::string_view subject, const schema& wanted) {
  return {subject_path(subject), body_of(wanted)};
}

rest_request request_to_register(std::string_view subject, const schema& added) {
  return {subject_path(subject) + "/versions", body_of(added)};
}

rest_request request_for_subjects() {
  return {"/subjects"};
}

rest_request request_for_versions(std::string_view subject) {
  return {subject_path(subject) + "/versions"};
}

error read_schema(std::string_view body, bool needs_text, registered_schema& out) {
  json_member members[] = {{"id"}, {"guid"}, {"version"}, {"schemaType"}, {"schema"}};
  const auto& [id, guid, version, type, text] = members;
  std::vector<json_field> fields;
  if (!read_json_object(body, members) || !split_json_object(body, fields) ||
      !read_references(json_of(fields, "references"), out.schema.references) ||
      !read_rules(json_of(fields, "ruleSet"), out.rules) ||
      (needs_text ? text.is != json_kind::string : !number_in(id))) {
    return malformed("a schema");
  }
  out.id = number_in(id).value_or(out.id);
  if (std::string subject = string_of(fields, "subject"); !subject.empty()) out.subject = std::move(subject);
  out.version = number_in(version).value_or(out.version);
  if (const auto parsed = schema_id::parse(guid.text.reveal()); parsed && !parsed->guid.is_zero())
    out.guid = parsed->guid;
  if (text.is == json_kind::string) out.schema.text = text.text.reveal();
  if (type.is != json_kind::string) return {};
  for (const schema_type each : {schema_type::avro, schema_type::protobuf, schema_type::json}) {
    if (to_string(each) != type.text.reveal()) continue;
    out.schema.type = each;
    return {};
  }
  return malformed("a schema of type AVRO, PROTOBUF or JSON");
}

error read_subjects(std::string_view body, std::vector<std::string>& out) {
  std::vector<std::string_view> elements;
  if (!split_json_array(body, elements)) return malformed("a list of subjects");
  for (const std::string_view each : elements) {
    const json_member subject = read_json_value(each);
    if (subject.is != json_kind::string) return malformed("a list of subjects");
    out.emplace_back(subject.text.reveal());
  }
  std::ranges::sort(out);
  return {};
}

error read_versions(std::string_view body, std::vector<std::int32_t>& out) {
  std::vector<std::string_view> elements;
  if (!split_json_array(body, elements)) return malformed("a list of versions");
  for (const std::string_view each : elements) {
    const auto version = number_in(read_json_value(each));
    if (!version) return malformed("a list of versions");
    out.push_back(*version);
  }
  std::ranges::sort(out);
  return {};
}

std::string read_only_context(std::string_view body) {
  std::vector<std::string_view> elements;
  std::vector<json_field> fields;
  if (!split_json_array(body, elements) || elements.size() != 1 || !split_json_object(elements[0], fields)) return {};
  const std::string context = string_of(fields, "context");
  return context.size() > 1 && context.starts_with('.') ? ':' + context + ':' : std::string();
}

error check_json(std::string_view body) {
  if (read_json_value(body).is != json_kind::missing) return {};
  return malformed("JSON, or is incomplete").with_severity(error_class::retriable);
}

error read_rejection(int status, std::string_view body, bool may_be_unknown) {
  std::string why = "HTTP " + std::to_string(status);
  if (status == 401) return {client_errc::authentication_failed, why + ": the credentials are missing or wrong"};
  if (status == 403) return {client_errc::authentication_failed, why + ": the credentials do not permit this request"};
  if (status == 407) return {client_errc::authentication_failed, why + ": the proxy requires a user name and password"};
  json_member members[] = {{"error_code"}, {"message"}};
  const auto& [code, message] = members;
  const bool is_json = read_json_object(body, members);
  const std::int32_t own_code = is_json ? number_in(code).value_or(0) : 0;
  if (is_json && message.is == json_kind::string) {
    std::string text = protocol::replace_malformed_utf8(shortened_rejection(message.text.reveal()));
    std::ranges::replace_if(text, [](char one) { return static_cast<unsigned char>(one) < ' '; }, ' ');
    why += ": " + text;
  }
  if (may_be_unknown && status == 404 && own_code != 40403) return {errc::unexpected_response, why, error_class::fatal};
  // A proxy responds like this for a wrong path, but also while it has no registry behind it.
  const bool is_unrouted = status == 404 && own_code == 0;
  if (is_unrouted)
    why += ": the response is not the registry's; if it is running, check the path of schema.registry.url";
  if (status >= 300 && status < 400) why += ": redirects are not followed, so configure the target URL instead";
  const bool may_pass = is_unrouted || status == 408 || status == 429 || status >= 500;
  return {code_for(status, own_code), why, may_pass ? error_class::retriable : error_class::fatal};
}

}  // namespace kafka::registry
