// SPDX-License-Identifier: Apache-2.0
#include <kafka/serde_core.hpp>

#include <algorithm>
#include <map>
#include <utility>

#include "base/syntax/base64.hpp"
#include "registry/lookup.hpp"
#include "registry/serde_state.hpp"

namespace kafka::client {

registry::schema_ptr resolve_schemas(
    const std::string& subject, local_schemas schemas,
    const std::function<registry::schema_ptr(const registry::resolved_reference&)>& find_or_register) {
  std::map<std::pair<std::string, std::int32_t>, std::int32_t> versions;
  registry::schema_ptr out;
  for (registry::resolved_reference& each : schemas) {
    each.reference.subject =
        &each == &schemas.back() ? subject : registry::in_context_of(subject, each.reference.subject);
    for (registry::schema_reference& used : each.schema.references)
      used.version = versions.at({used.name, used.version});
    out = find_or_register(each);
    if (!out) break;
    versions[{each.reference.name, each.reference.version}] = out->version;
  }
  return out;
}

std::string text_of_descriptor(std::string_view bytes) {
  std::string out;
  append_base64(out, bytes);
  return out;
}

std::optional<std::string> descriptor_in(std::string_view text) {
  std::string digits(text);
  std::erase_if(digits, [](char one) { return one == '=' || one == '\n' || one == '\r'; });
  std::string out;
  return decode_any_base64(digits, out) ? std::optional(std::move(out)) : std::nullopt;
}

error unexpected_record(client_errc code, const std::string& type_name, const std::string& found) {
  return {code, "expected " + type_name + ", but found " + found};
}

namespace {

registry::serde_state::asker blocking_asker(registry::client& schemas, const std::stop_token& stop) {
  return [&schemas, &stop](const registry::call& wanted, error& failure) {
    using enum registry::call::kind;
    if (wanted.what == by_id) return schemas.by_id_in(wanted.subject, wanted.id, failure, stop);
    if (wanted.what == by_subject) return schemas.by_subject(wanted.subject, wanted.version, failure, stop);
    if (wanted.what == find) return schemas.find(wanted.subject, wanted.schema, failure, stop);
    return schemas.register_schema(wanted.subject, wanted.schema, failure, stop);
  };
}

}  // namespace

serde_core::serde_core(registry::client& schemas, const registry::serde_config& settings, serde_format format)
    : schemas_(&schemas), state_(std::make_shared<registry::serde_state>(settings, std::move(format))) {}

std::string serde_core::write(const void* from, error& failure, const std::stop_token& stop) const {
  if (failure) failure = {};
  if (!state_->writer() && !state_->prepare(std::nullopt, blocking_asker(*schemas_, stop), failure)) return {};
  return state_->writer()->write(from, failure);
}

void serde_core::read(bytes_view data, const std::optional<bytes_view>& header, void* to, error& failure,
                      const std::stop_token& stop) const {
  if (failure) failure = {};
  const std::optional<registry::schema_id> unknown = state_->read(data, header, to, failure);
  if (!unknown) return;
  if (const registry::plan_ptr plan = state_->prepare(unknown, blocking_asker(*schemas_, stop), failure))
    plan->read(*registry::read_frame(data, header), to, failure);
}

void serde_core::read(const record_view& record, void* to, error& failure, const std::stop_token& stop) const {
  read(state_->data_of(record), state_->header_of(record), to, failure, stop);
  if (failure) failure = registry::serde_state::at_record(failure, record.to_topic_partition(), record.offset());
}

}  // namespace kafka::client
