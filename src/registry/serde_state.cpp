// SPDX-License-Identifier: Apache-2.0
#include "registry/serde_state.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace kafka::registry {

namespace {

/// Empty if the settings lack a part of it.
std::string subject_for(const serde_config& settings, const std::string& record_name) {
  if (!settings.subject.empty()) return settings.subject;
  if (settings.naming == subject_naming::record)
    return record_name.empty() ? record_name : in_context_of(settings.topic, record_name);
  const char* const part = settings.is_key ? "key" : "value";
  const std::string suffix = settings.naming == subject_naming::topic ? part : record_name;
  return settings.topic.empty() || suffix.empty() ? std::string() : settings.topic + '-' + suffix;
}

/// Compilers turn the comparison of a std::array into a call.
bool is_for(const serde_plan& plan, const schema_id& id) noexcept {
  return plan.id.number == id.number && std::memcmp(&plan.id.guid, &id.guid, sizeof id.guid) == 0;
}

}  // namespace

serde_state::serde_state(const serde_config& settings, kafka::client::serde_format of)
    : format(std::move(of)), settings_(settings), subject_(subject_for(settings, format.record_name)) {}

/// The slot that has this id, or else the empty one where it belongs.
std::size_t serde_state::slot_of(const schema_id& id) const noexcept {
  for (std::size_t at = static_cast<std::uint32_t>(id.number) + id.guid.bytes[0];; ++at) {
    const serde_plan* const plan = readers_[at % slots].load(std::memory_order_acquire);
    if (!plan || is_for(*plan, id)) return at % slots;
  }
}

std::optional<schema_id> serde_state::read(bytes_view data, const std::optional<bytes_view>& header, void* to,
                                           error& failure) const {
  const std::optional<frame> framed = read_frame(data, header);
  if (!framed) {
    const client_errc code = data.is_null() ? client_errc::incompatible_record : client_errc::malformed_record;
    const char* const found = data.is_null() ? "null; check is_null() first" : "data without a schema id";
    failure = format.failure ? format.failure : kafka::client::unexpected_record(code, format.type_name, found);
    return std::nullopt;
  }
  // Another thread may have just filled the slot with another id.
  const serde_plan* plan = readers_[slot_of(framed->id)].load(std::memory_order_acquire);
  plan_ptr kept;
  if (!plan || !is_for(*plan, framed->id)) {
    const std::lock_guard lock(mutex_);
    const auto found = later_.find(framed->id);
    if (found == later_.end()) return framed->id;
    plan = (kept = found->second).get();
  }
  plan->read(*framed, to, failure);
  return std::nullopt;
}

plan_ptr serde_state::prepare(const std::optional<schema_id>& id, const asker& ask, error& failure) {
  if ((failure = format.failure)) return nullptr;
  return id ? prepare_reader(*id, ask, failure) : prepare_writer(ask, failure);
}

plan_ptr serde_state::prepare_reader(const schema_id& id, const asker& ask, error& failure) {
  const schema_ptr written = ask({.what = call::kind::by_id, .id = id, .subject = subject_}, failure);
  if (failure == errc::schema_not_found) failure = failure.about_record();
  if (!written) return nullptr;
  serde_plan made{.id = id};
  if (written->schema.type != format.type && !format.reads_any_type) {
    const std::string found = "data of the " + std::string(to_string(written->schema.type)) + " schema " + id.str();
    failure = kafka::client::unexpected_record(client_errc::incompatible_record, format.type_name, found);
  } else if (const auto rule = std::ranges::find_if(written->rules, kafka::client::changes_on_reading);
             rule != written->rules.end()) {
    failure = cannot_run(*rule, id);
  } else {
    made.read = format.make_reader(written, failure);
  }
  if (failure) return nullptr;
  plan_ptr plan = std::make_shared<const serde_plan>(std::move(made));
  const std::lock_guard lock(mutex_);
  std::atomic<const serde_plan*>& slot = readers_[slot_of(id)];
  if (slot.load()) return plan;
  if (lasting_.size() < slots / 2) {
    slot = lasting_.emplace_back(plan).get();
    return plan;
  }
  // What is dropped is compiled again from the registry client's cache.
  constexpr std::size_t later_max = 1000;
  if (later_.size() >= later_max) later_.clear();
  return later_[id] = plan;
}

plan_ptr serde_state::prepare_writer(const asker& ask, error& failure) {
  const schema_ptr own = find_own_schema(ask, failure);
  if (!own) return nullptr;
  serde_plan made;
  // Unlike a reader, a writer must not skip a condition.
  const auto rule = std::ranges::find(own->rules, true, &schema_rule::applies_to_writing);
  if (own->schema.type != format.type) {
    failure = {client_errc::invalid_config, format.serde_name + " cannot write with the " +
                                                std::string(to_string(own->schema.type)) + " schema of " + subject_};
  } else if (rule != own->rules.end()) {
    failure = cannot_run(*rule, {own->id});
  } else {
    made.write = format.make_writer(own, failure);
  }
  if (failure) return nullptr;
  plan_ptr plan = std::make_shared<const serde_plan>(std::move(made));
  const std::lock_guard lock(mutex_);
  if (!writer()) writer_ = lasting_.emplace_back(plan).get();
  return plan;
}

schema_ptr serde_state::find_own_schema(const asker& ask, error& failure) const {
  if (subject_.empty()) {
    const bool lacks_name = settings_.naming != subject_naming::topic && format.record_name.empty();
    failure = {client_errc::invalid_config, std::string(lacks_name ? "its schema has no name, so serde_config::subject"
                                                                   : "serde_config::subject or topic") +
                                                " is needed to serialize " + format.type_name};
  } else if (settings_.use_latest && settings_.auto_register) {
    failure = {client_errc::invalid_config, "set either serde_config::use_latest or auto_register"};
  } else if (!settings_.use_latest) {
    failure = format.own_schemas_failure;
  }
  if (failure) return nullptr;
  const auto find_or_register = [&](const resolved_reference& one) -> schema_ptr {
    error objection;
    if (settings_.auto_register && format.check_successor) {
      const schema_ptr latest = ask({.what = call::kind::by_subject, .subject = one.reference.subject}, failure);
      if (!latest && failure != errc::subject_not_found && failure != errc::version_not_found) return nullptr;
      failure = {};
      if (latest && latest->schema.type == format.type) objection = format.check_successor(one.schema, *latest);
    }
    // Despite an objection, a version that is already registered stays in use.
    const call::kind what = settings_.auto_register && !objection ? call::kind::add : call::kind::find;
    schema_ptr out = ask({.what = what, .subject = one.reference.subject, .schema = one.schema}, failure);
    if (what == call::kind::find && (failure == errc::subject_not_found || failure == errc::schema_not_found)) {
      if (objection) return failure = objection.with_context("the subject " + one.reference.subject), nullptr;
      const bool takes_text = format.type != schema_type::protobuf;
      failure = failure.with_context(
          "looking up " + one.reference.name + " without serde_config::auto_register (set it to register the schema, " +
          (takes_text ? "or `schema` to a registered text, " : "") + "or use_latest to write with the newest version)");
    }
    return out;
  };
  const schema_ptr found = settings_.use_latest
                               ? ask({.what = call::kind::by_subject, .subject = subject_}, failure)
                               : kafka::client::resolve_schemas(subject_, format.own_schemas(), find_or_register);
  // Readers get the schema by its id, and the registry may have rewritten the one that was sent.
  return found ? ask({.what = call::kind::by_id, .id = {found->id}, .subject = subject_}, failure) : nullptr;
}

error serde_state::cannot_run(const schema_rule& rule, const schema_id& id) const {
  return {client_errc::unsupported_feature, "schema " + id.str() + " has the rule " + rule.name + " (" + rule.type +
                                                "), which " + format.serde_name + " cannot run"};
}

error serde_state::at_record(const error& failure, const topic_partition& where, std::int64_t offset) {
  return failure.with_context(to_string(where) + " at offset " + std::to_string(offset)).with_partition(where);
}

}  // namespace kafka::registry
