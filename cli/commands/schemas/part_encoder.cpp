// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/schemas/part_encoder.hpp"

#include <utility>

#include <kafka/serde_core.hpp>

#include "cli/commands/schemas/original_bytes.hpp"
#include "cli/schemas/json.hpp"
#include "cli/schemas/schema_files.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

bool is_set(const registry::schema_id& id) noexcept {
  return id != registry::schema_id();
}

registry::schema_id id_in(const json_value* description) {
  const json_value* const number = description ? description->find("id") : nullptr;
  const json_value* const guid = description ? description->find("guid") : nullptr;
  if (!number && !guid) return {};
  const auto id = registry::schema_id::parse(guid ? guid->text : number->raw);
  if (!id) throw schema_error('"' + description->name + "\" has an invalid id");
  return *id;
}

void check_schema_hash(const json_value& description, const compiled_schema& used) {
  const std::string_view hash = description.text_of("hash");
  if (hash.empty() || hash == used.hash) return;
  const std::string prefix = description.name == "key_schema" ? "--key-" : "--";
  throw schema_error("it was decoded with another schema than the one for its ID here; choose a schema with " + prefix +
                     "subject or " + prefix + "schema-id, or copy records unchanged with consume --no-registry");
}

/// `takes_id`: whether the record will get the id in the description.
void check_description(const json_value& description, bool takes_id, const compiled_schema& used) {
  if (description.find("partial"))
    throw schema_error("it lacks fields of the original record; copy it with consume --no-registry");
  if (takes_id) check_schema_hash(description, used);
}

}  // namespace

part_encoder::part_encoder(const schema_options& options, const schema_choice& choice, std::string default_subject,
                           registry_session& from)
    : options_(options), choice_(choice), default_subject_(std::move(default_subject)), registry_(from) {
  if (!choice.files.empty()) {
    if (choice.version) throw usage_error("a schema file and a schema version cannot be used together");
    if (choice.id && options.registry.url)
      throw usage_error("with --registry, give either a schema file or a schema ID");
    chosen_ = from_files();
  } else if (choice.id) {
    chosen_ = std::move(from_id(schema_id_of(*choice.id)));
  } else if (choice.is_given()) {
    chosen_ = from_subject();
  }
  if (chosen_.schema) (void)chosen_.schema->named(choice.message);
}

part_encoder::target part_encoder::from_subject() {
  const registry::schema_ptr found = registry_.ask([&](registry::client& from, const std::stop_token& stop) {
    return from.by_subject(subject(), schema_version_of(choice_.version), stop);
  });
  return {compile_schema(found), {found->id, found->guid}};
}

part_encoder::target& part_encoder::from_id(const registry::schema_id& id) {
  target& known = by_id_[id];
  if (!known.schema) {
    const registry::schema_ptr found = registry_.ask(
        [&](registry::client& from, const std::stop_token& stop) { return from.by_id_in(subject(), id, stop); });
    // A GUID that was asked for is also written.
    known = {compile_schema(found), id.guid.is_zero() ? registry::schema_id{id.number, found->guid} : id};
  }
  return known;
}

compiled_schema* part_encoder::registered_as(const registry::schema_id& id) {
  const auto refuse = [&id](const std::string& cause) {
    return schema_error("cannot check schema " + id.str() + " in the target's registry: " + cause +
                        "; --no-registry writes the ID unchecked");
  };
  try {
    return registry_.exists() ? from_id(id).schema.get() : nullptr;
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    throw refuse(failure.cause());
  } catch (const std::runtime_error& wrong) {
    throw refuse(wrong.what());
  }
}

bool part_encoder::can_look_up(const registry::schema_id& id) {
  if (is_registry_down_ || unchecked_.contains(id)) return false;
  try {
    if (registry_.exists()) (void)from_id(id);
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    if (is_not_registered(failure)) return true;
    is_registry_down_ = failure == client_errc::timed_out;
    if (unchecked_.empty()) {
      print_warning("produce", "records are copied with ID " + id.str() +
                                   ", which cannot be checked in the target's registry: " + failure.cause());
    }
    unchecked_.insert(id);
    return false;
  } catch (const schema_error&) {
    return true;  // the registry has responded, with an invalid schema
  }
  return true;
}

void part_encoder::check_copy(const json_value& description) {
  const registry::schema_id id = id_in(&description);
  if (!options_.registry.url && !can_look_up(id)) return;
  if (const compiled_schema* const here = registered_as(id)) check_schema_hash(description, *here);
}

part_encoder::target part_encoder::from_files() {
  registry::registered_schema read = read_schema_files({choice_.files, options_.import_paths, choice_.message});
  target out{compile_schema(std::make_shared<registry::registered_schema>(read))};
  (void)out.schema->named(choice_.message);
  if (choice_.id) {
    out.id = schema_id_of(*choice_.id);
    if (const compiled_schema* const registered = registered_as(out.id)) out.schema->rules = registered->rules;
  }
  if (choice_.id || !(options_.registers || choice_.subject || registry_.exists())) return out;
  read.dependencies.push_back({.schema = std::move(read.schema)});
  const registry::schema_ptr found = client::resolve_schemas(
      subject(), std::move(read.dependencies),
      [this](const registry::resolved_reference& one) { return find_or_register(one.reference.subject, one.schema); });
  out.id = {found->id, found->guid};
  out.schema->rules = found->rules;
  return out;
}

registry::schema_ptr part_encoder::find_or_register(const std::string& subject, const registry::schema& wanted) {
  return registry_.ask([&](registry::client& from, const std::stop_token& stop) {
    if (options_.registers) {
      registry::schema_ptr added = from.register_schema(subject, wanted, stop);
      notice("kafka-cli: produce: subject " + subject + " has the schema with ID " + std::to_string(added->id));
      return added;
    }
    error failure;
    registry::schema_ptr found = from.find(subject, wanted, failure, stop);
    if (failure.code() == registry::errc::subject_not_found || failure.code() == registry::errc::schema_not_found)
      throw schema_error("subject " + subject + " does not have the schema of the file; add it with --register");
    if (failure) throw error(failure);
    return found;
  });
}

void part_encoder::take_registered_indexes(payload_codec& codec, const registry::schema_id& id) {
  // A schema that was found by its content can differ only in how it shows maps.
  if (!choice_.id && !codec.follows_map) return;
  const std::string risk = "readers may take " + codec.message + " for another message, because ";
  compiled_schema* const registered = registered_as(id);
  if (!registered) {
    if (codec.follows_map)
      print_warning("produce",
                    risk + "its index depends on how schema " + id.str() + " shows map fields; use --registry URL");
    return;
  }
  try {
    codec.message_indexes = registered->named('.' + codec.message).message_indexes;
  } catch (const schema_error&) {
    throw schema_error(risk + "schema " + id.str() + " has no message of this name");
  }
}

void part_encoder::check_rules(const target& to, const json_value& value, const json_value* description) {
  if (to.schema->rules.empty()) return;
  const registry::schema_id described = id_in(description);
  const bool has_check = description && description->text_of("hash") == to.schema->hash &&
                         description->find("data_check") &&
                         (described == to.id || (described.number >= 0 && described.number == to.id.number));
  const bool is_copy = has_check && matches_data_check({value.raw, *description, {}}, transforms_of(*to.schema));
  for (const registry::schema_rule& rule : to.schema->rules) {
    if (!rule.applies_to_writing) continue;
    const auto cause = [&] {
      return "schema " + registry::schema_id{to.id.number, to.id.number < 0 ? to.id.guid : uuid()}.str() + " has " +
             describe_rule(rule) + ", which kafka-cli cannot run";
    };
    if (rule.is_condition) {
      if (!std::exchange(has_reported_condition_, true))
        notice("kafka-cli: produce: " + cause() + ", so records are not checked against it");
    } else if (!is_copy) {
      throw schema_error(cause() + (has_check ? ", and the data or the rules have changed since consume" : "") +
                         "; write such records with a serializer that runs the rule, or copy them unchanged with "
                         "consume --no-registry");
    }
  }
}

part_encoder::encoded part_encoder::encode(const json_value& value, const json_value* description, bool is_for_header) {
  const registry::schema_id described = id_in(description);
  const bool is_described = !choice_.is_given() && is_set(described);
  if (is_described && !registry_.exists()) {
    throw schema_error("it was decoded with schema " + described.str() +
                       (description && description->find("base64") ? " and must be encoded again" : "") +
                       "; use --registry URL, or copy records unchanged with consume --no-registry");
  }
  if (!is_described && !chosen_.schema) chosen_ = from_subject();
  const target& to = is_described ? from_id(described) : chosen_;
  if (description) check_description(*description, is_set(described) && (is_described || !is_set(to.id)), *to.schema);
  check_rules(to, value, description);
  const bool takes_message = choice_.message.empty() && description && !to.schema->named({}).message.empty();
  payload_codec& codec = to.schema->named(takes_message ? description->text_of("message") : choice_.message);
  registry::schema_id id = is_set(to.id) ? to.id : described;
  if (options_.id_in_header && !is_set(id)) throw schema_error("there is no schema ID to put in a header");
  // Readers from before GUIDs know only numbers, and only in front of the payload.
  if (!is_for_header && id.number >= 0) id.guid = {};
  if (is_set(id) && !choice_.files.empty() && !codec.message.empty() && indexed_.insert(&codec).second)
    take_registered_indexes(codec, id.number >= 0 ? registry::schema_id{id.number} : id);
  bytes_.clear();
  if (is_set(id)) registry::append_frame(bytes_, id, codec.message_indexes);
  const std::size_t frame_size = bytes_.size();
  codec.encode(value, bytes_);
  const std::string_view whole = bytes_;
  return {is_set(id) ? std::optional(whole.substr(0, frame_size)) : std::nullopt, whole.substr(frame_size), whole};
}

}  // namespace kafka::cli
