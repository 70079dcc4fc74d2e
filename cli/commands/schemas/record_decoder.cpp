// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/schemas/record_decoder.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include <kafka/serde_core.hpp>

#include "cli/commands/schemas/original_bytes.hpp"
#include "cli/schemas/json.hpp"
#include "cli/schemas/schema_files.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

/// For how long records are not delayed again after the registry was unavailable.
constexpr std::chrono::seconds registry_pause{30};
/// A node of a registry may not know a new schema yet. The backoff for an id doubles up to registry_pause.
constexpr std::chrono::seconds first_id_backoff{1};
/// Between the retries for any ids, so that many missing ids do not slow down reading.
constexpr std::chrono::milliseconds retry_spacing{100};
constexpr std::size_t notices_max = 100;
/// Binary data that only looks like frames could have another id in each record.
constexpr std::size_t missing_ids_max = 100;
constexpr std::size_t known_ids_max = 100'000;

std::string place_of_record(const shown_record& record) {
  return to_string(topic_partition{std::string(record.topic), record.partition}) + " offset " +
         std::to_string(record.offset);
}

[[noreturn]] void stop_at_record(const shown_record& record, const std::string& cause) {
  throw std::runtime_error("stopped at " + place_of_record(record) + ": " + cause);
}

}  // namespace

record_decoder::record_decoder(const cluster_options& cluster, const schema_options& options, parts from_registry,
                               interrupts& interrupted)
    : registry_(cluster, options.registry, interrupted) {
  key_.use = from_registry.key;
  value_.use = from_registry.value;
  key_.is_used = from_registry.needs_keys;
  key_.is_wanted = key_.use != registry_use::none && !options.registry.is_off;
  value_.is_wanted = value_.use != registry_use::none && !options.registry.is_off;
  value_.is_required = value_.is_wanted && options.registry.url;
  for (const auto& [of, choice] : {std::pair(&key_, &options.key), std::pair(&value_, &options.value)}) {
    if (choice->files.empty()) {
      if (!choice->message.empty()) throw usage_error("a Protobuf message can be named only for a schema file");
      continue;
    }
    const auto source = std::make_shared<registry::registered_schema>(
        read_schema_files({choice->files, options.import_paths, choice->message}));
    of->is_required = true;
    of->use = registry_use::none;
    of->file = compile_schema(source);
    of->file_type = source->schema.type;
    if (!choice->message.empty()) of->message = &of->file->named(choice->message);
  }
  if (!options.stops_on_error) return;
  const bool uses_registry = (key_.is_wanted || value_.is_wanted) && registry_.exists();
  if (!uses_registry && !key_.file && !value_.file)
    throw usage_error(
        "--stop-on-decode-error requires that records are decoded; use --registry URL or --schema-file FILE");
  value_.is_required = value_.is_required || (value_.is_wanted && uses_registry);
  value_.stops = true;
  key_.stops = from_registry.needs_keys || key_.file;
}

bool record_decoder::decode(part& of, shown_record& record, bytes_view& data, std::string_view& description) {
  of.registry_failure = {};
  const auto id_header = record.headers.empty() ? std::nullopt : record.headers.find(of.header);
  const auto frame = registry::read_frame(data, id_header);
  try {
    if (of.file ? decode_with_file(of, data.view(), frame) : frame && decode_with_registry(of, record, *frame)) {
      description = of.description;
      if (of.use == registry_use::decode_for_export)
        (&of == &key_ ? record.exports_key_schema : record.exports_value_schema) = true;
      if (!of.transforms.empty()) {
        of.description_with_check.clear();
        append_with_data_check(of.description_with_check, {of.json, of.parsed_description, {}}, of.transforms);
        description = of.description_with_check;
      }
      if (of.use == registry_use::decode_with_notice) {
        of.use = registry_use::decode;
        report("decoded",
               "records are decoded to JSON because schema.registry.url is set; use --no-registry to get their bytes");
      }
      data = bytes_view(of.json);
      return true;
    }
  } catch (const schema_error& wrong) {
    const std::string schema = of.file || !frame ? "the schema file" : "schema " + frame->id.str();
    const std::string cause = std::string("the ") + of.name + " does not fit " + schema + ": " + wrong.what();
    if (of.stops) stop_at_record(record, cause);
    report(of.name + schema + std::string(wrong.problem()),
           place_of_record(record) + ": " + cause + "; such " + of.name + "s are shown unchanged", of.is_used);
  } catch (const error& failure) {
    if (failure == client_errc::closed) return false;
    throw;
  }
  if (of.is_required || (frame && of.is_wanted)) description = undecoded_schema;
  if (frame || of.file) return true;
  if (of.is_required && of.stops) stop_at_record(record, "the value has no schema ID");
  if (of.is_required || of.has_found_id) {
    if (!std::exchange(of.has_reported_plain, true))
      report(std::string("no frame ") + of.name, std::string(of.name) + "s without a schema ID are shown unchanged");
  } else if (constexpr std::size_t searched_max = 1000; ++unframed_records_ == searched_max) {
    // Searching the headers of every record takes time, which is wasted without a registry.
    try {
      if (!registry_.exists()) key_.is_wanted = value_.is_wanted = false;
    } catch (const usage_error& wrong) {
      report("settings", std::string("the schema registry is not used: ") + wrong.what());
      key_.is_wanted = value_.is_wanted = false;
    }
  }
  return true;
}

std::string_view record_decoder::failure_of(part& of, const shown_record& record, bytes_view data,
                                            std::string_view description) {
  const std::string_view failure = description == undecoded_schema ? of.registry_failure : std::string_view();
  if (of.is_required || !of.is_wanted) return failure;
  // Text says nothing, because its writers may have moved to a schema. Nor does long data, whose size varies.
  constexpr std::size_t plain_size_max = 32;
  const auto is_binary = [](unsigned char each) { return each < '\t' || each > 0xF4; };
  const bool is_decoded = description.starts_with('{');
  if (failure.empty() && !is_decoded && (data.size() > plain_size_max || std::ranges::none_of(data.view(), is_binary)))
    return {};
  auto topic = of.topics.find(record.topic);
  if (topic == of.topics.end()) topic = of.topics.try_emplace(std::string(record.topic)).first;
  auto& [has_schema, plain_sizes] = topic->second;
  has_schema = has_schema || is_decoded;
  if (has_schema) return failure;
  if (!failure.empty())
    return plain_sizes.contains(data.size()) && !record.headers.find(of.header) ? std::string_view() : failure;
  plain_sizes.insert(data.size());
  return {};
}

bool record_decoder::decode_with_file(part& of, std::string_view data, const std::optional<registry::frame>& frame) {
  const bool is_protobuf = of.file_type == registry::schema_type::protobuf;
  const auto decode_as = [&](bool is_bare) {
    is_bare ? decode_payload(of, *of.file, of.message ? *of.message : of.file->named({}), data, {})
            : decode_frame(of, *of.file, is_protobuf, *frame);
  };
  // Only Avro payloads can begin like a frame.
  if (!frame || frame->header_rest || of.file_type != registry::schema_type::avro) {
    decode_as(!frame);
    return true;
  }
  try {
    decode_as(of.prefers_bare);
  } catch (const schema_error&) {
    decode_as(!of.prefers_bare);
    of.prefers_bare = !of.prefers_bare;
  }
  return true;
}

bool record_decoder::decode_with_registry(part& of, const shown_record& record, const registry::frame& frame) {
  const known_schema* const known = find_schema(of, record.topic, frame.id);
  if (known && !known->compiled && of.stops)
    stop_at_record(record, "schema " + frame.id.str() + " of the " + of.name + " cannot be used: " + known->failure);
  // No schema has the id 0, but small 8-byte integers seem to.
  if (known && known->is_unavailable && frame.id.number != 0) of.registry_failure = known->failure;
  if (!known || !known->compiled) return false;
  of.has_found_id = true;
  decode_frame(of, *known->compiled, known->is_protobuf, frame);
  return true;
}

void record_decoder::decode_frame(part& of, compiled_schema& schema, bool is_protobuf, registry::frame frame) {
  if (is_protobuf && !registry::take_message_indexes(frame, indexes_))
    throw schema_error("the frame has no valid message indexes");
  payload_codec& codec = of.message ? *of.message : schema.at(indexes_);
  // Only the registered schema shows how its writers count.
  if (const auto other = of.file && !of.message ? schema.other_message_at(indexes_) : ""; !other.empty()) {
    report(of.name + (" or " + codec.message),
           std::string(of.name) + "s that are read as " + codec.message + " may be " + std::string(other) +
               ", because writers count the messages after a map field differently; choose one with " +
               (&of == &key_ ? "--key-message" : "--message") + ", or use --registry");
  }
  decode_payload(of, schema, codec, frame.payload, frame.id);
}

void record_decoder::decode_payload(part& of, const compiled_schema& schema, payload_codec& codec,
                                    std::string_view payload, const registry::schema_id& id) {
  of.json.clear();
  const bool is_complete = codec.decode(payload, &of == &key_, of.json);
  if (of.described_codec == &codec && of.described_id == id && of.is_described_complete == is_complete) return;
  of.is_described_complete = is_complete;
  of.described_codec = &codec;
  of.described_id = id;
  of.description = "{";
  if (id.number >= 0) append_json_number(of.description, "id", id.number);
  if (!id.guid.is_zero()) append_json_text(of.description, "guid", id.str());
  if (!codec.message.empty()) append_json_text(of.description, "message", codec.message);
  append_json_text(of.description, "hash", schema.hash);
  // In the headers of CSV, this member tells a schema from a header.
  if (of.use == registry_use::decode_for_export) of.description += R"(,"check":"")";
  of.description += is_complete ? "}" : R"(,"partial":true})";
  of.transforms = transforms_of(schema);
  if (!of.transforms.empty()) of.parsed_description = parse_json(of.description);
  if (!is_complete)
    report("partial " + codec.message, "unknown fields and extensions of " + codec.message + " are not shown");
}

bool record_decoder::has_registry(part& of) {
  try {
    if (registry_.exists()) return true;
    if (&of == &value_)
      report("no registry",
             "the values seem to have schema IDs; to decode them, use --registry URL or --schema-file FILE");
  } catch (const usage_error& wrong) {
    report("settings", std::string("the schema registry is not used: ") + wrong.what(), true);
    key_.is_wanted = value_.is_wanted = false;
  }
  of.is_wanted = false;
  return false;
}

const record_decoder::known_schema* record_decoder::find_schema(part& of, std::string_view topic,
                                                                const registry::schema_id& id) {
  const auto found = of.schemas.find(std::tuple(id, topic));
  known_schema* const earlier = found != of.schemas.end() ? &found->second : nullptr;
  if (earlier && (earlier->compiled || clock::now() < std::max(earlier->retry_at, next_retry_at_))) return earlier;
  if (!of.is_wanted || !has_registry(of)) return nullptr;
  if (clock::now() < unavailable_.retry_at) return &unavailable_;
  std::optional<known_schema> known = look_up(of, topic, id, earlier ? earlier->backoff : std::chrono::seconds());
  if (!known) return &unavailable_;
  if (earlier) {
    if (known->compiled) {
      report("found " + id.str(), "schema " + id.str() + " is now available, and is used for the following records");
    } else {
      next_retry_at_ = clock::now() + retry_spacing;
    }
    *earlier = std::move(*known);
    return earlier;
  }
  const bool is_missing = known->backoff.count() > 0;
  if (is_missing && !of.has_found_id && ++of.missing_ids == missing_ids_max) of.is_wanted = false;
  if (of.schemas.size() == known_ids_max)
    std::erase_if(of.schemas, [](const auto& one) { return !one.second.compiled; });
  return &of.schemas.emplace(std::tuple(id, std::string(topic)), std::move(*known)).first->second;
}

std::optional<record_decoder::known_schema> record_decoder::look_up(part& of, std::string_view topic,
                                                                    const registry::schema_id& id,
                                                                    std::chrono::seconds backoff) {
  const std::string these = std::string(of.name) + "s with schema " + id.str();
  known_schema known;
  try {
    const registry::schema_ptr source = registry_.ask([&](registry::client& from, const std::stop_token& stop) {
      return from.by_id_in(std::string(topic) + '-' + of.name, id, stop);
    });
    known = {compile_schema(source), source->schema.type == registry::schema_type::protobuf};
    for (const registry::schema_rule& rule : source->rules) {
      if (client::changes_on_reading(rule))
        report("rule " + id.str(),
               these + " are shown as they are stored, because kafka-cli cannot run " + describe_rule(rule));
    }
    return known;
  } catch (const schema_error& wrong) {
    known.failure = wrong.what();
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    if (failure == client_errc::timed_out) {
      unavailable_ = {.failure = failure.cause(), .retry_at = clock::now() + registry_pause, .is_unavailable = true};
      return std::nullopt;
    }
    const bool concerns_all = failure == client_errc::authentication_failed;
    known.failure = failure.cause();
    known.is_unavailable =
        failure.code().category() == registry::category()
            ? failure.code() == registry::errc::rejected || failure.code() == registry::errc::unexpected_response
            : failure != client_errc::limit_exceeded && failure != client_errc::invalid_argument;
    known.backoff = concerns_all ? registry_pause : std::clamp(2 * backoff, first_id_backoff, registry_pause);
    if (failure != client_errc::limit_exceeded) known.retry_at = clock::now() + known.backoff;
  }
  // No schema has the id 0, but small 8-byte integers seem to.
  if (!of.stops && !known.is_unavailable)
    report(of.name + id.str(), these + " are shown unchanged: " + known.failure, of.is_used && id.number != 0);
  return known;
}

void record_decoder::report(const std::string& cause, const std::string& line, bool is_warning) {
  if (!is_warning && notices_are_silent()) return;
  if (reported_.size() > notices_max || !reported_.insert(cause).second) return;
  print_warning("kafka-cli: consume: " +
                (reported_.size() > notices_max ? "further decoding problems are not reported" : line));
}

}  // namespace kafka::cli
