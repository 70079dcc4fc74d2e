// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/schema_comparison.hpp"

#include <utility>

namespace kafka::cli::copying {
namespace {

/// The comparison of a subject stops after this many ids that the source's registry lacks. Binary data that only seems
/// to begin with a schema id could have a different id in each record.
constexpr int unregistered_max = 100;

/// Null if the registry does not have the id.
registry::schema_ptr schema_in(registry_session& session, const std::string& subject, const registry::schema_id& id) {
  try {
    return session.ask(
        [&](registry::client& from, const std::stop_token& stop) { return from.by_id_in(subject, id, stop); });
  } catch (const error& failure) {
    if (failure.code() == registry::errc::schema_not_found || failure.code() == registry::errc::subject_not_found)
      return nullptr;
    throw;
  }
}

/// The schema and its references without white space, because registries format the same schema differently.
std::string content_of(const registry::registered_schema& schema) {
  std::string text = std::string(to_string(schema.schema.type)) + schema.schema.text;
  for (const registry::resolved_reference& each : schema.dependencies) text += each.schema.text;
  std::erase_if(text, [](char each) { return each == ' ' || each == '\t' || each == '\r' || each == '\n'; });
  return text;
}

}  // namespace

schema_comparison::schema_comparison(copy_job& job)
    : source_(job.options.cluster, job.options.source_registry, job.interrupted),
      target_(job.options.target, job.options.target_registry, job.interrupted),
      is_active_(job.options.has_own_target),
      forces_(job.options.forces) {}

void schema_comparison::forget(const topic_copy& topic) {
  for (const std::string_view suffix : {"-key", "-value"}) seen_.erase({&topic, suffix});
}

void schema_comparison::check_record(const topic_copy& topic, const record_view& record, findings& found) {
  const auto frame_of = [&record](bytes_view data, std::string_view header) {
    return registry::read_frame(data, record.headers().empty() ? std::nullopt : record.headers().find(header));
  };
  const auto key = frame_of(record.key(), registry::key_schema_header);
  const auto value = frame_of(record.value(), registry::value_schema_header);
  if (!key && !value) return;
  if (!source_.exists() || !target_.exists()) {
    // A key alone causes no warning, because keys are often integers, which seem to begin with a schema id.
    if (!value) return;
    found.push_back({finding::needs::nothing, "the values of " + topic.source.name +
                                                  " seem to have schema IDs; to check that they mean the same in the "
                                                  "target cluster, use --registry and --to-registry"});
    is_active_ = false;
    return;
  }
  try {
    if (key) compare(topic, "-key", key->id, found);
    if (value) compare(topic, "-value", value->id, found);
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    found.push_back(
        {finding::needs::force, "cannot compare the schemas of " + topic.source.name + ": " + failure.cause()});
    // Without --force, the finding stops the copying of this topic, and the other topics are still checked. With
    // --force, the copy continues, and no more schemas are compared for any topic.
    is_active_ = !forces_;
    if (const auto now = std::chrono::steady_clock::now(); now >= failure_until_) {
      failure_ = failure;
      failure_until_ = now + std::chrono::seconds(10);
    }
    for (const std::string_view suffix : {"-key", "-value"}) seen_[{&topic, suffix}].unregistered = unregistered_max;
  }
}

void schema_comparison::compare(const topic_copy& topic, std::string_view suffix, const registry::schema_id& id,
                                findings& found) {
  seen_ids& seen = seen_[{&topic, suffix}];
  if (seen.unregistered == unregistered_max || !seen.all.insert(id).second) return;
  if (std::chrono::steady_clock::now() < failure_until_) throw error(failure_);
  const std::string subject = topic.source.name + std::string(suffix);
  const registry::schema_ptr original = schema_in(source_, subject, id);
  if (!original) {
    if (++seen.unregistered == unregistered_max)
      found.push_back(
          {finding::needs::nothing, "the schema IDs of " + subject +
                                        " are no longer compared, because the source's registry lacks many of them"});
    return;
  }
  const registry::schema_ptr other = schema_in(target_, topic.target.name + std::string(suffix), id);
  if (other && content_of(*other) == content_of(*original)) return;
  found.push_back({finding::needs::force, "schema ID " + id.str() + " of " + subject +
                                              (other ? " is another schema" : " is missing") +
                                              " in the target's registry"});
}

}  // namespace kafka::cli::copying
