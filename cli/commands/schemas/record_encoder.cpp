// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/schemas/record_encoder.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "cli/commands/schemas/original_bytes.hpp"
#include "cli/schemas/json.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

const schema_options& checked(const schema_options& options) {
  if (options.registers && options.key.files.empty() && options.value.files.empty())
    throw usage_error("--register requires --schema-file or --key-schema-file");
  return options;
}

/// --no-registry leaves the registry to the options that cannot do without it, so that a key can be plain beside an
/// encoded value, or the reverse.
registry_options registry_for_encoding(const schema_options& options) {
  const auto needs_it = [](const schema_choice& choice) { return choice.is_given() && choice.files.empty(); };
  const bool is_needed = options.registry.url || needs_it(options.key) || needs_it(options.value);
  return {options.registry.url, options.registry.is_off && !is_needed};
}

/// A line, a cell, an argument or a whole file.
json_value parse_cell(std::string_view text) {
  constexpr std::string_view byte_order_mark = "\xEF\xBB\xBF";
  if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());
  try {
    return parse_json(text);
  } catch (const schema_error& wrong) {
    if (text.find_first_of("\"[{") != std::string_view::npos) throw;
    throw schema_error(std::string(wrong.what()) + "; a string needs double quotes");
  }
}

}  // namespace

record_encoder::record_encoder(const cluster_options& cluster, const schema_options& options, const std::string& topic,
                               bool has_json_lines, interrupts& interrupted)
    : id_in_header_(checked(options).id_in_header),
      registry_options_(registry_for_encoding(options)),
      registry_(cluster, registry_options_, interrupted),
      adviser_(cluster, options.registry, interrupted, registry_session::need::check),
      key_{"key",
           "key_schema",
           registry::key_schema_header,
           {options, options.key, topic + "-key", registry_},
           options.key.is_given()},
      value_{"value",
             "value_schema",
             registry::value_schema_header,
             {options, options.value, topic + "-value", registry_},
             options.value.is_given() || options.registry.url} {
  if (options.id_in_header && !has_json_lines && !key_.is_default && !value_.is_default)
    throw usage_error("--schema-id-in-header requires a schema");
}

void record_encoder::find_nested(part& of, const json_value& line) {
  const json_value* const data = line.find(of.name);
  const json_value* const description = line.find(of.description_name);
  of.is_in_line = data != nullptr;
  if (!data) return;
  if (description && description->is == json_value::kind::object) of.description = description;
  // `consume` could not decode it.
  const bool is_unchanged = description && description->is == json_value::kind::null;
  if (is_unchanged && of.encoder.is_chosen())
    throw schema_error(of.name, "it was not decoded, so it cannot be given a schema");
  // Without a description, null is a tombstone.
  if (of.description || (of.is_default && !is_unchanged && data->is != json_value::kind::null)) of.nested = data;
}

std::string_view record_encoder::take_nested(std::string_view line) {
  for (part* const each : {&key_, &value_}) {
    each->nested = each->description = nullptr;
    each->is_in_line = false;
  }
  if (!key_.is_default && !value_.is_default && line.find(R"(_schema")") == std::string_view::npos) return line;
  // Data that cannot be encoded, such as a map with a repeated key, can still be copied.
  const std::array<std::string_view, 2> parsed_later{key_.name, value_.name};
  line_ = parse_json(line, parsed_later);
  find_nested(key_, line_);
  find_nested(value_, line_);
  rest_of_line_.clear();
  for (const json_value& member : line_.items) {
    if (&member != key_.nested && &member != value_.nested) continue;
    const auto before = static_cast<std::size_t>(member.raw.data() - line.data());
    rest_of_line_.append(line.substr(0, before)).append("null");
    line.remove_prefix(before + member.raw.size());
  }
  return rest_of_line_.append(line);
}

void record_encoder::describe_cells(std::string_view key_schema, std::string_view value_schema) {
  for (const auto& [of, text] : {std::pair(&key_, key_schema), std::pair(&value_, value_schema)}) {
    of->description = nullptr;
    if (text.empty() || of->is_default) continue;
    of->cell_description = parse_json(text);
    of->cell_description.name = of->description_name;
    of->description = &of->cell_description;
  }
}

bool record_encoder::is_json_cell(std::string_view text) {
  try {
    compact_cell_.clear();
    append_compact_json(compact_cell_, text);
    return true;
  } catch (const schema_error&) {
    if (text.find_first_of("\"[{") == 0) throw;
    return false;
  }
}

bool record_encoder::copy_part(part& of, bytes_view& data) {
  if (!of.nested && !is_json_cell(data.view())) {
    if (!std::exchange(has_reported_text_, true))
      notice("kafka-cli: produce: edited cells that are not JSON are sent as they are, without their schema");
    return true;
  }
  if (of.encoder.is_chosen() || id_in_header_) return false;
  bytes_view id_header;
  for (const header& each : headers_) {
    if (each.key == of.header) id_header = each.value;
  }
  if (!read_original({of.nested ? of.nested->raw : data.view(), *of.description, id_header}, of.original)) return false;
  of.encoder.check_copy(*of.description);
  data = bytes_view(of.original);
  return true;
}

void record_encoder::check_plain(part& of, bytes_view data, const message& record) {
  if (data.is_null() || registry::read_frame(data) ||
      std::ranges::any_of(record.headers, [&](const header& one) { return one.key == of.header; }))
    return;
  if (has_subject(of)) {
    const std::string subject = of.encoder.subject();
    throw schema_error(std::string("the ") + of.name + " has no schema ID, although the registry has the subject " +
                       subject + "; to encode it, use " + (&of == &key_ ? "--key-subject " : "--subject ") + subject +
                       ", or send it as it is with --no-registry");
  }
  of.awaits_plain = false;
}

bool record_encoder::has_subject(const part& of) {
  std::string cause;
  try {
    if (is_adviser_down_ || !adviser_.exists()) return false;
    (void)adviser_.ask([&](registry::client& from, const std::stop_token& stop) {
      return from.by_subject(of.encoder.subject(), registry::latest_version, stop);
    });
    return true;
  } catch (const error& failure) {
    if (failure == client_errc::closed) throw;
    if (is_not_registered(failure)) return false;
    is_adviser_down_ = failure == client_errc::timed_out;
    cause = failure.cause();
  } catch (const usage_error& wrong) {
    cause = wrong.what();
  }
  // The command line has chosen what to encode, and a registry may grant access to those subjects alone.
  if (key_.is_default || value_.is_default || std::exchange(has_reported_adviser_, true)) return false;
  print_warning("produce",
                "data without a schema ID is sent, although the registry cannot say whether the topic has a "
                "subject: " +
                    cause + "; --no-registry skips this check");
  return false;
}

void record_encoder::encode_parts(message& record) {
  headers_.assign(record.headers.begin(), record.headers.end());
  encode_part(key_, record.key);
  encode_part(value_, record.value);
  record.headers = headers_;
}

void record_encoder::encode_part(part& of, bytes_view& data) {
  if (!of.nested && (of.is_in_line || !(of.is_default || of.description) || data.is_null())) return;
  try {
    if (of.description && copy_part(of, data)) return;
    // The header of a copied record would take precedence over a new frame.
    const bool had_header = std::erase_if(headers_, [&](const header& one) { return one.key == of.header; }) > 0;
    const bool is_for_header = id_in_header_ || had_header;
    const json_value parsed = of.nested ? parse_json(of.nested->raw) : parse_cell(data.view());
    const part_encoder::encoded made = of.encoder.encode(parsed, of.description, is_for_header);
    data = bytes_view(is_for_header ? made.payload : made.whole);
    if (is_for_header && made.frame) headers_.push_back({of.header, bytes_view(*made.frame)});
  } catch (const schema_error& wrong) {
    throw schema_error(of.name, wrong.what());
  }
}

}  // namespace kafka::cli
