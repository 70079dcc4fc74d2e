// SPDX-License-Identifier: Apache-2.0
#include <kafka/serde_core.hpp>

#include <algorithm>
#include <utility>

#include "base/syntax/base64.hpp"
#include "registry/lookup.hpp"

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

serde_core::serde_core(registry::client& schemas, registry::serde_config settings, format of)
    : schemas_(schemas), settings_(std::move(settings)), format_(std::move(of)) {}

std::string serde_core::prefix(error& failure, const std::stop_token& stop) {
  if (const std::lock_guard lock(mutex_); !prefix_.empty()) return prefix_;
  const registry::schema_ptr own = own_schema(failure, stop);
  if (!own) return {};
  // Unlike a reader, a writer must not skip a condition.
  const auto rule = std::ranges::find(own->rules, true, &registry::schema_rule::applies_to_writing);
  if (rule != own->rules.end()) failure = cannot_run(*rule, {own->id});
  std::vector<std::int32_t> indexes;
  if (!failure && format_.message_indexes) indexes = format_.message_indexes(*own, failure);
  if (failure) return {};
  std::string out;
  registry::append_frame(out, {own->id}, indexes);
  const std::lock_guard lock(mutex_);
  return prefix_ = out;
}

registry::schema_ptr serde_core::own_schema(error& failure, const std::stop_token& stop) {
  if (settings_.subject.empty()) {
    failure = {client_errc::invalid_config, "serde_config::subject is needed to serialize " + type_name()};
    return nullptr;
  }
  const auto find_or_register = [&](const registry::resolved_reference& one) {
    if (settings_.auto_register) return schemas_.register_schema(one.reference.subject, one.schema, failure, stop);
    registry::schema_ptr out = schemas_.find(one.reference.subject, one.schema, failure, stop);
    if (failure.code() == registry::errc::subject_not_found || failure.code() == registry::errc::schema_not_found)
      failure = failure.with_context("looking up " + one.reference.name + " without serde_config::auto_register");
    return out;
  };
  const registry::schema_ptr found = resolve_schemas(settings_.subject, format_.own_schemas(), find_or_register);
  // Readers get the schema by its id, and the registry may have rewritten the one that was sent.
  return found ? schemas_.by_id_in(settings_.subject, {found->id}, failure, stop) : nullptr;
}

serde_core::opened serde_core::open(bytes_view data, std::optional<bytes_view> header, error& failure,
                                    const std::stop_token& stop) {
  const std::optional<registry::frame> framed = registry::read_frame(data, header);
  if (!framed) {
    failure = mismatch(data.is_null() ? "null" : "data without a schema id");
    return {};
  }
  {
    const std::lock_guard lock(mutex_);
    if (const auto known = compiled_.find(framed->id); known != compiled_.end()) return {*framed, known->second};
  }
  return {*framed, compile(framed->id, failure, stop)};
}

std::shared_ptr<const void> serde_core::compile(const registry::schema_id& id, error& failure,
                                                const std::stop_token& stop) {
  const registry::schema_ptr written = schemas_.by_id_in(settings_.subject, id, failure, stop);
  if (!written) return nullptr;
  if (written->schema.type != format_.type) {
    failure = mismatch("data of the " + std::string(to_string(written->schema.type)) + " schema " + id.str());
  } else if (const auto rule = std::ranges::find_if(written->rules, changes_on_reading); rule != written->rules.end()) {
    failure = cannot_run(*rule, id);
  }
  std::shared_ptr<const void> out = failure ? nullptr : format_.compile(*written, failure);
  if (failure) return nullptr;
  // What is dropped is compiled again from the registry client's cache.
  constexpr std::size_t compiled_max = 1000;
  const std::lock_guard lock(mutex_);
  if (compiled_.size() >= compiled_max) compiled_.clear();
  return compiled_.try_emplace(id, std::move(out)).first->second;
}

error serde_core::mismatch(const std::string& found) const {
  return {client_errc::invalid_argument, "expected " + type_name() + ", but found " + found};
}

error serde_core::cannot_run(const registry::schema_rule& rule, const registry::schema_id& id) const {
  return {client_errc::unsupported_feature, "schema " + id.str() + " has the rule " + rule.name + " (" + rule.type +
                                                "), which " + format_.serde_name + " cannot run"};
}

error serde_core::at_record(const error& failure, const record_view& record) {
  const topic_partition where{std::string(record.topic()), record.partition()};
  return failure.with_context(to_string(where) + " at offset " + std::to_string(record.offset())).with_partition(where);
}

}  // namespace kafka::client
