// SPDX-License-Identifier: Apache-2.0
#include "registry/rest.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "base/everlasting.hpp"
#include "base/json_object.hpp"
#include "base/url.hpp"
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

std::string subject_path(std::string_view subject) {
  secret_text path;
  path += "/subjects/";
  append_percent_encoded(path, subject, "-._~");
  return std::string(path.view());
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
  const std::string_view text = member.text.reveal();
  std::int32_t out = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (member.is != json_kind::number || failure != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return out;
}

bool read_references(std::string_view body, std::vector<schema_reference>& out) {
  std::vector<json_field> fields;
  if (!split_json_object(body, fields)) return false;
  const auto found = std::ranges::find(fields, std::string_view("references"), &json_field::name);
  if (found == fields.end() || found->value == "null") return true;
  std::vector<std::string_view> elements;
  if (!split_json_array(found->value, elements)) return false;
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

errc code_for(int status, std::int32_t error_code) {
  if (error_code == 40401) return errc::subject_not_found;
  if (error_code == 40402) return errc::version_not_found;
  if (error_code == 40403) return errc::schema_not_found;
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

rest_request request_by_id(const schema_id& id) {
  return {.path = (id.guid.is_zero() ? "/schemas/ids/" : "/schemas/guids/") + id.str()};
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
  if (!read_json_object(body, members) || !read_references(body, out.schema.references) ||
      (needs_text ? text.is != json_kind::string : !number_in(id))) {
    return malformed("a schema");
  }
  out.id = number_in(id).value_or(out.id);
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

error read_rejection(int status, std::string_view body) {
  constexpr std::size_t text_max = 1000;
  std::string why = "HTTP " + std::to_string(status);
  if (status == 401) return {client_errc::authentication_failed, why + ": the credentials are missing or wrong"};
  if (status == 403) return {client_errc::authentication_failed, why + ": the credentials do not permit this request"};
  if (status == 407) return {client_errc::authentication_failed, why + ": the proxy requires a user name and password"};
  json_member members[] = {{"error_code"}, {"message"}};
  const auto& [code, message] = members;
  if (read_json_object(body, members) && message.is == json_kind::string) {
    std::string text = protocol::replace_malformed_utf8(message.text.reveal().substr(0, text_max));
    std::ranges::replace_if(text, [](char one) { return static_cast<unsigned char>(one) < ' '; }, ' ');
    why += ": " + text;
  } else if (status == 404) {
    why += ": check the path of schema.registry.url";
  }
  if (status >= 300 && status < 400) why += ": redirects are not followed, so configure the target URL instead";
  const bool may_pass = status == 408 || status == 429 || status >= 500;
  return {code_for(status, number_in(code).value_or(0)), why, may_pass ? error_class::retriable : error_class::fatal};
}

}  // namespace kafka::registry
