// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/schemas/record_decoder.hpp"

#include <utility>

#include "cli/commands/schemas/original_bytes.hpp"
#include "cli/schemas/schema_error.hpp"
#include "cli/schemas/schema_files.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

/// For how long records are not delayed again after the registry was unavailable.
constexpr std::chrono::seconds registry_pause{30};
constexpr std::size_t notices_max = 100;
/// Binary data that only looks like frames could have another id in each record.
constexpr std::size_t missing_ids_max = 100;
constexpr std::size_t known_ids_max = 100'000;

}  // namespace

record_decoder::record_decoder(const cluster_options& cluster, const schema_options& options, parts from_registry,
                               interrupts& interrupted)
    : registry_(cluster, options.registry, interrupted) {
  key_.use = from_registry.key;
  value_.use = from_registry.value;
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
}

bool record_decoder::decode(part& of, shown_record& record, bytes_view& data, std::string_view& description) {
  const auto id_header = record.headers.empty() ? std::nullopt : record.headers.find(of.header);
  const auto frame = registry::read_frame(data, id_header);
  try {
    if (of.file ? decode_with_file(of, data.view(), frame) : frame && decode_with_registry(of, *frame)) {
      description = of.description;
      if (of.use == registry_use::decode_with_original) {
        of.description_with_original.clear();
        append_with_original(of.description_with_original,
                             {of.json, of.parsed_description, id_header.value_or(bytes_view())}, data.view());
        description = of.description_with_original;
        (&of == &key_ ? record.has_original_key : record.has_original_value) = true;
      } else if (of.use == registry_use::decode_with_notice) {
        of.use = registry_use::decode;
        report("decoded",
               "records are decoded to JSON because schema.registry.url is set; use --no-registry to get their bytes");
      }
      data = bytes_view(of.json);
      return true;
    }
  } catch (const schema_error& wrong) {
    const std::string schema = of.file || !frame ? "the schema file" : "schema " + frame->id.str();
    report(of.name + schema + std::string(wrong.problem()),
           to_string(topic_partition{std::string(record.topic), record.partition}) + " offset " +
               std::to_string(record.offset) + ": the " + of.name + " does not fit " + schema + ": " + wrong.what() +
               "; such " + of.name + "s are shown unchanged");
  } catch (const error& failure) {
    if (failure == client_errc::closed) return false;
    throw;
  }
  if (of.is_required || (frame && of.is_wanted)) description = undecoded_schema;
  if (frame || of.file) return true;
  if (of.is_required) {
    report("no frame", "values without a schema ID are shown unchanged");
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

bool record_decoder::decode_with_registry(part& of, const registry::frame& frame) {
  const auto found = schemas_.find(frame.id);
  const known_schema* const known = found != schemas_.end() ? &found->second : look_up(of, frame.id);
  if (!known || !known->compiled) return false;
  of.has_found_id = true;
  decode_frame(of, *known->compiled, known->is_protobuf, frame);
  return true;
}

void record_decoder::decode_frame(part& of, compiled_schema& schema, bool is_protobuf, registry::frame frame) {
  if (is_protobuf && !registry::take_message_indexes(frame, indexes_))
    throw schema_error("the frame has no valid message indexes");
  decode_payload(of, schema, of.message ? *of.message : schema.at(indexes_), frame.payload, frame.id);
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
  of.description += is_complete ? "}" : R"(,"partial":true})";
  if (of.use == registry_use::decode_with_original) of.parsed_description = parse_json(of.description);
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
    report("settings", std::string("the schema registry is not used: ") + wrong.what());
    key_.is_wanted = value_.is_wanted = false;
  }
  of.is_wanted = false;
  return false;
}

const record_decoder::known_schema* record_decoder::look_up(part& of, const registry::schema_id& id) {
  if (!of.is_wanted || !has_registry(of) || std::chrono::steady_clock::now() < ask_again_at_) return nullptr;
  if (schemas_.size() == known_ids_max) std::erase_if(schemas_, [](const auto& one) { return !one.second.compiled; });
  const std::string unchanged = std::string(of.name) + "s with schema " + id.str() + " are shown unchanged: ";
  known_schema known;
  try {
    const registry::schema_ptr source =
        registry_.ask([&](registry::client& from, const std::stop_token& stop) { return from.by_id(id, stop); });
    known = {compile_schema(source), source->schema.type == registry::schema_type::protobuf};
  } catch (const schema_error& wrong) {
    report(id.str(), unchanged + wrong.what());
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    if (failure == client_errc::timed_out) {
      ask_again_at_ = std::chrono::steady_clock::now() + registry_pause;
      report("unavailable",
             "records with unknown schemas are shown unchanged until the registry responds: " + failure.cause());
      return nullptr;
    }
    const bool concerns_all = failure == client_errc::authentication_failed;
    report(concerns_all ? "rejected" : id.str(), unchanged + failure.cause());
    if (!of.has_found_id && ++of.missing_ids == missing_ids_max) of.is_wanted = false;
  }
  return &schemas_.emplace(id, std::move(known)).first->second;
}

void record_decoder::report(const std::string& cause, const std::string& line) {
  if (reported_.size() > notices_max || !reported_.insert(cause).second) return;
  notice("kafka-cli: consume: " +
         (reported_.size() > notices_max ? "further decoding problems are not reported" : line));
}

}  // namespace kafka::cli
