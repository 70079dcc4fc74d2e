// SPDX-License-Identifier: Apache-2.0
#include "registry/lookup.hpp"

#include <memory>
#include <utility>

namespace kafka::registry {

namespace {

rest_request first_request(const call& wanted) {
  switch (wanted.what) {
    case call::kind::by_id:
      return request_by_id(wanted.id, wanted.subject);
    case call::kind::by_subject:
      return request_by_subject(wanted.subject, wanted.version);
    case call::kind::find:
      return request_to_find(wanted.subject, wanted.schema);
    case call::kind::add:
      return request_to_register(wanted.subject, wanted.schema);
    case call::kind::versions:
      return request_for_versions(wanted.subject);
    case call::kind::subjects:
      break;
  }
  return request_for_subjects();
}

/// Below a URL that names a context, a registry finds an id only if the subject has it. Records of a copied topic, or
/// with subjects that are named after their types, have other ids. The user may also lack the permission for the
/// subject.
bool may_ask_without_subject(const call& wanted, const error& failure) {
  return wanted.what == call::kind::by_id && wanted.id.guid.is_zero() && !wanted.subject.empty() &&
         !wanted.subject.starts_with(":.") &&
         (failure.code().category() == category() || failure == client_errc::authentication_failed);
}

error too_large() {
  return {client_errc::limit_exceeded,
          "the schema and its references are larger than " + std::to_string(schema_bytes_max >> 20U) + " MiB"};
}

}  // namespace

std::string in_context_of(const std::string& parent, const std::string& subject) {
  if (!parent.starts_with(":.") || subject.starts_with(":.")) return subject;
  return parent.substr(0, parent.find(':', 1) + 1) + subject;
}

error check_call(const call& wanted) {
  if (wanted.what == call::kind::subjects) return {};
  if (wanted.what == call::kind::by_id) {
    const bool is_valid = wanted.id.number >= 0 || !wanted.id.guid.is_zero();
    return is_valid ? error() : error(client_errc::invalid_argument, "the schema id is negative");
  }
  // Servers remove such segments from a path.
  if (wanted.subject.empty() || wanted.subject == "." || wanted.subject == "..")
    return {client_errc::invalid_argument, "the subject cannot be \"" + wanted.subject + '"'};
  if (wanted.version < latest_version) return {client_errc::invalid_argument, "the version is negative"};
  return wanted.schema.text.size() > schema_bytes_max ? too_large() : error();
}

lookup::lookup(call wanted) : wanted_(std::move(wanted)), next_(first_request(wanted_)) {
  found_ = {.id = wanted_.id.number, .guid = wanted_.id.guid, .subject = wanted_.subject, .schema = wanted_.schema};
}

error lookup::take(const error& failure, std::string_view body) {
  next_.reset();
  if (step_ == step::first && failure && may_ask_without_subject(wanted_, failure)) {
    wanted_.subject.clear();
    next_ = first_request(wanted_);
    return {};
  }
  if (step_ == step::first && failure == errc::unexpected_response && !wanted_.id.guid.is_zero())
    return take_unknown_route(failure);
  if (step_ == step::sign_of_life) return take_sign_of_life(failure);
  if (step_ == step::first) return failure ? failure : take_first(body);
  if (step_ == step::reference) {
    const error why = failure ? failure : take_reference(body);
    return why ? why.with_context("the reference " + path_.back().one.reference.name) : walk();
  }
  if (step_ == step::context_of_guid) {
    // Not every registry has this request.
    if (!failure) subject_with_context_ = read_only_context(body);
    return walk();
  }
  // The schema is registered, even if another node of the registry does not know it yet.
  if (registered_schema again; !failure && !read_schema(body, true, again)) {
    found_.version = again.version;
    if (!again.rules.empty()) found_.rules = std::move(again.rules);
  }
  return walk();
}

// A registry without GUIDs responds like a proxy without a registry, or like a registry below a wrong path. A request
// that every registry knows tells them apart.
error lookup::take_unknown_route(const error& failure) {
  if (is_registry_up_)
    return {errc::schema_not_found, failure.cause() + ": the registry has no GUIDs", error_class::fatal};
  step_ = step::sign_of_life;
  next_ = request_by_id({.number = 0}, {});
  return {};
}

error lookup::take_sign_of_life(const error& failure) {
  if (failure && failure != errc::schema_not_found && failure != errc::subject_not_found) return failure;
  // The registry may have come back only now.
  is_registry_up_ = true;
  step_ = step::first;
  next_ = first_request(wanted_);
  return {};
}

error lookup::take_first(std::string_view body) {
  if (wanted_.what == call::kind::subjects) return read_subjects(body, result_.subjects);
  if (wanted_.what == call::kind::versions) return read_versions(body, result_.versions);
  if (error why = read_schema(body, wanted_.what != call::kind::add, found_)) return why;
  // The registry searches all contexts for a subject, and its response names the one that has it.
  subject_with_context_ = found_.subject.starts_with(":.") ? found_.subject : wanted_.subject;
  found_.subject = wanted_.what == call::kind::by_id ? std::string() : wanted_.subject;
  if (wanted_.what == call::kind::by_id) found_.version = -1;
  // The response for a GUID names no subject, and the default context may have other schemas for the references.
  if (!wanted_.id.guid.is_zero() && !found_.schema.references.empty() && !subject_with_context_.starts_with(":.")) {
    step_ = step::context_of_guid;
    next_ = request_for_contexts(wanted_.id);
    return {};
  }
  if (wanted_.what != call::kind::add || found_.version > 0) return walk();
  // Most registries respond only with the id.
  step_ = step::version_of_added;
  next_ = request_to_find(wanted_.subject, wanted_.schema);
  return {};
}

error lookup::take_reference(std::string_view body) {
  registered_schema read;
  if (error why = read_schema(body, true, read)) return why;
  reference_bytes_ += body.size();
  path_.back().one.schema = std::move(read.schema);
  if (read.subject.starts_with(":.")) path_.back().subject = std::move(read.subject);
  return {};
}

error lookup::walk() {
  step_ = step::reference;
  if (found_.schema.text.size() + reference_bytes_ > schema_bytes_max) return too_large();
  for (;;) {
    const schema& current = path_.empty() ? found_.schema : path_.back().one.schema;
    std::size_t& done = path_.empty() ? references_done_ : path_.back().references_done;
    if (done == current.references.size()) {
      if (path_.empty()) return {};
      found_.dependencies.push_back(std::move(path_.back().one));
      path_.pop_back();
      continue;
    }
    schema_reference reference = current.references[done++];
    // This also ends cycles.
    // In JSON Schema, a name is relative to the schema that uses it.
    const bool is_relative = found_.schema.type == schema_type::json;
    const std::string target = is_relative ? '\0' + reference.subject + '\0' + std::to_string(reference.version) : "";
    if (!names_.insert(reference.name + target).second) continue;
    if (names_.size() > references_max)
      return {client_errc::limit_exceeded,
              "the schema has more than " + std::to_string(references_max) + " references"};
    if (path_.size() == reference_depth_max) {
      return {client_errc::limit_exceeded,
              "references are nested more than " + std::to_string(reference_depth_max) + " levels deep"};
    }
    std::string subject =
        in_context_of(path_.empty() ? subject_with_context_ : path_.back().subject, reference.subject);
    next_ = request_for_reference(subject, reference.version);
    path_.push_back({.one = {.reference = std::move(reference)}, .subject = std::move(subject)});
    return {};
  }
}

call_result lookup::finish() {
  if (step_ != step::first) result_.schema = std::make_shared<const registered_schema>(std::move(found_));
  return std::move(result_);
}

}  // namespace kafka::registry
