// SPDX-License-Identifier: Apache-2.0
// What the serde_formats of Avro and JSON share.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/serde_core.hpp>

#include "schemas/output_buffer.hpp"
#include "schemas/typed/shapes.hpp"

namespace kafka::schemas {

/// A name as a string of JSON.
[[nodiscard]] std::string quoted_name(std::string_view name);

/// The schema and its references, each with those that it mentions.
[[nodiscard]] client::local_schemas local_schemas_of(registry::schema_type type, const std::string& name,
                                                     const std::string& text, const registry::serde_config& settings);

/// How the errors of a reader begin.
[[nodiscard]] std::string reading_context(const std::string& type_name, const registry::registered_schema& written);

/// Turns what `read(payload, to)` throws into an error.
template <class Read>
client::serde_format::reader guarded_reader(std::string context, Read read) {
  return [context = std::move(context), read = std::move(read)](const registry::frame& from, void* to, error& failure) {
    try {
      read(from.payload, to);
    } catch (...) {
      failure = caught_error(client_errc::malformed_record, context);
    }
  };
}

/// Codec is made from a shape, the settings and `more`. It has `type`, `serde_name`, `own_schemas` and `record_name`.
/// Its `reader` and `writer` take a registered schema, and return functions that may throw. A format that has rules for
/// registering also has `check_registrable` and `check_successor`, which throw.
template <class Codec, class... More>
client::serde_format make_typed_format(type_shape::describer type, const registry::serde_config& settings,
                                       const More&... more) {
  client::serde_format out{.type = Codec::type, .serde_name = Codec::serde_name, .type_name = "the serde's type"};
  const std::string& name = out.type_name;
  std::shared_ptr<const shape_set> shapes;
  std::shared_ptr<const Codec> codec;
  try {
    shapes = std::make_shared<const shape_set>(type);
    out.type_name = name_of(shapes->root());
    codec = std::make_shared<const Codec>(shapes, settings, more...);
  } catch (...) {
    out.failure =
        caught_error(client_errc::invalid_config, settings.schema.empty() ? name : "serde_config::schema for " + name);
    return out;
  }
  out.record_name = codec->record_name;
  out.own_schemas = [codec] { return codec->own_schemas; };
  if constexpr (requires { codec->check_registrable(); }) {
    const auto failure_of = [context = "registering " + name](const auto& check) {
      try {
        check();
        return error();
      } catch (...) {
        return caught_error(client_errc::invalid_config, context);
      }
    };
    out.own_schemas_failure = failure_of([&] { codec->check_registrable(); });
    out.check_successor = [codec, failure_of](const registry::schema& own, const registry::registered_schema& latest) {
      return failure_of([&] { codec->check_successor(own, latest); });
    };
  }
  out.copy = [shapes](const void* from, void* to, error& failure) { copy_value(shapes->root(), from, to, failure); };
  out.make_reader = [codec, name](const registry::schema_ptr& written, error& problem) -> client::serde_format::reader {
    const std::string context = reading_context(name, *written);
    try {
      // The plan points into the codec.
      return guarded_reader(
          context, [codec, read = codec->reader(written)](std::string_view payload, void* to) { read(payload, to); });
    } catch (...) {
      problem = caught_error(client_errc::invalid_config, context);
      return {};
    }
  };
  out.make_writer = [codec, name](const registry::schema_ptr& written, error& problem) -> client::serde_format::writer {
    const std::string context = "writing " + name + " with schema " + std::to_string(written->id);
    std::string prefix;
    registry::append_frame(prefix, {written->id});
    try {
      return [codec, context, prefix, write = codec->writer(written)](const void* from, error& failure) {
        try {
          output_buffer bytes;
          bytes.append(prefix);
          write(from, bytes);
          return bytes.finish();
        } catch (...) {
          failure = caught_error(client_errc::invalid_argument, context);
          return std::string();
        }
      };
    } catch (...) {
      problem = caught_error(client_errc::invalid_config, context);
      return {};
    }
  };
  return out;
}

}  // namespace kafka::schemas
