// SPDX-License-Identifier: Apache-2.0
// Ownership and exceptions for Apache's avro-c, as far as avro_registry.cpp needs them.
#pragma once

#include <avro.h>

#include <cstddef>
#include <cstdint>
#include <kafka/registry.hpp>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>

namespace avro_support {

/// A value is damaged, so no program can read it. Every other failure is a plain std::runtime_error.
struct bad_data : std::runtime_error {
  using std::runtime_error::runtime_error;
};

inline void check(int result) {
  if (result != 0) throw std::runtime_error(avro_strerror());
}

inline void check_data(int result) {
  if (result != 0) throw bad_data(avro_strerror());
}

/// Takes ownership of an object that avro-c has returned. Null means that the call has failed.
template <class T, class Release>
std::shared_ptr<T> own(T* object, Release release) {
  if (object == nullptr) throw std::runtime_error(avro_strerror());
  return {object, release};
}

/// avro-c has no references between schemas. So a schema is a union here: its last branch is the type of the values,
/// and the earlier branches define the types to which that type refers.
using schema = std::shared_ptr<avro_obj_t>;
using value_class = std::shared_ptr<avro_value_iface_t>;

inline value_class own(avro_value_iface_t* made) {
  return own(made, [](avro_value_iface_t* owned) { avro_value_iface_decref(owned); });
}

inline int last_branch(avro_schema_t all) {
  return static_cast<int>(avro_schema_union_size(all)) - 1;
}

/// The result borrows from `all`.
inline avro_schema_t type_of(const schema& all) {
  return avro_schema_union_branch(all.get(), last_branch(all.get()));
}

inline schema parse(const kafka::registry::registered_schema& registered) {
  if (registered.schema.type != kafka::registry::schema_type::avro)
    throw std::runtime_error("the schema is not an Avro schema");
  std::string text = "[";
  for (const kafka::registry::resolved_reference& each : registered.dependencies) text += each.schema.text + ',';
  text += registered.schema.text + ']';
  avro_schema_t all = nullptr;
  check(avro_schema_from_json_length(text.data(), text.size(), &all));
  return own(all, avro_schema_decref);
}

inline bool has_field(const schema& record, const char* name) {
  return avro_schema_record_field_get_index(type_of(record), name) >= 0;
}

/// The record schema `reader` without the top-level fields that `writer` lacks. avro-c ignores defaults, and would
/// reject a reader schema with such fields.
inline schema with_common_fields(const schema& reader, const schema& writer) {
  if (type_of(writer)->type != AVRO_RECORD) throw std::runtime_error("the schema is not a record");
  avro_schema_t full = type_of(reader);
  const auto common = own(avro_schema_record(avro_schema_name(full), avro_schema_namespace(full)), avro_schema_decref);
  for (int index = 0; index < static_cast<int>(avro_schema_record_size(full)); ++index) {
    const char* const name = avro_schema_record_field_name(full, index);
    if (!has_field(writer, name)) continue;
    check(avro_schema_record_field_append(common.get(), name, avro_schema_record_field_get(full, name)));
  }
  if (avro_schema_record_size(common.get()) == 0)
    throw std::runtime_error("the schema has none of the reader's fields");
  schema all = own(avro_schema_union(), avro_schema_decref);
  check(avro_schema_union_append(all.get(), reader.get()));
  check(avro_schema_union_append(all.get(), common.get()));
  return all;
}

/// An empty value of a schema's type, from the class of that schema. The values of its fields borrow from this object.
class value : public avro_value_t {
 public:
  explicit value(const value_class& generic) {
    check(avro_generic_value_new(generic.get(), &union_));
    owner_.reset(&union_);
    check(avro_value_set_branch(&union_, last_branch(avro_value_get_schema(&union_)), this));
  }
  value(const value&) = delete;
  value& operator=(const value&) = delete;

 private:
  avro_value_t union_{};
  std::unique_ptr<avro_value_t, decltype(&avro_value_decref)> owner_{nullptr, avro_value_decref};
};

inline avro_value_t field(avro_value_t record, const char* name) {
  avro_value_t found{};
  check(avro_value_get_by_name(&record, name, &found, nullptr));
  return found;
}

inline std::int64_t get_long(avro_value_t from) {
  std::int64_t number = 0;
  check(avro_value_get_long(&from, &number));
  return number;
}

inline void set_long(avro_value_t to, std::int64_t number) {
  check(avro_value_set_long(&to, number));
}

// In avro-c, the size of a string includes its terminating zero.

inline std::string get_string(avro_value_t from) {
  const char* text = nullptr;
  std::size_t size = 0;
  check(avro_value_get_string(&from, &text, &size));
  return {text, size - 1};
}

inline void set_string(avro_value_t to, const std::string& text) {
  check(avro_value_set_string_len(&to, text.c_str(), text.size() + 1));
}

inline void append_encoded(std::string& out, value& from) {
  std::size_t size = 0;
  check(avro_value_sizeof(&from, &size));
  const std::size_t start = out.size();
  out.resize(start + size);
  const auto writer = own(avro_writer_memory(out.data() + start, static_cast<std::int64_t>(size)), avro_writer_free);
  check(avro_value_write(writer.get(), &from));
}

/// Whether a value of `type` can be nested to any depth. `is_open` has the records that were visited: true for those
/// that enclose `type`.
inline bool is_recursive(avro_schema_t type, std::map<avro_schema_t, bool>& is_open) {
  if (is_avro_link(type)) return is_recursive(avro_schema_link_target(type), is_open);
  if (is_avro_array(type)) return is_recursive(avro_schema_array_items(type), is_open);
  if (is_avro_map(type)) return is_recursive(avro_schema_map_values(type), is_open);
  if (is_avro_union(type)) {
    for (int index = 0; index <= last_branch(type); ++index) {
      if (is_recursive(avro_schema_union_branch(type, index), is_open)) return true;
    }
  } else if (is_avro_record(type)) {
    const auto [visited, is_new] = is_open.try_emplace(type, true);
    if (!is_new) return visited->second;
    for (int index = 0; index < static_cast<int>(avro_schema_record_size(type)); ++index) {
      if (is_recursive(avro_schema_record_field_get_by_index(type, index), is_open)) return true;
    }
    visited->second = false;
  }
  return false;
}

/// avro-c has no limit for the depth of a value. If a writer's schema is recursive, each byte can begin another level,
/// and a larger payload could overflow a stack of 8 MiB.
constexpr std::size_t recursive_payload_bytes_max = 16'384;

/// `resolver` comes from avro_resolved_writer_new, and converts from `writer` to the schema of `to`. Throws bad_data
/// only if the payload is not a value of `writer`.
inline void decode(std::string_view payload, const schema& writer, const value_class& resolver, value& to) {
  std::map<avro_schema_t, bool> is_open;
  if (payload.size() > recursive_payload_bytes_max && is_recursive(type_of(writer), is_open))
    throw std::runtime_error("the payload exceeds recursive_payload_bytes_max");
  avro_set_error("%s", "");  // avro-c would append its previous error to the next one
  avro_value_t resolved{};
  check(avro_resolved_writer_new_value(resolver.get(), &resolved));
  const auto owner = own(&resolved, avro_value_decref);
  avro_resolved_writer_set_dest(&resolved, &to);
  const auto reader = own(avro_reader_memory(payload.data(), std::ssize(payload)), avro_reader_free);
  // Skipping rejects a length that exceeds the payload. Reading alone would first allocate that much memory.
  check_data(avro_skip_data(reader.get(), type_of(writer)));
  if (avro_skip(reader.get(), 1) == 0) throw bad_data("the payload has bytes after its value");
  avro_reader_memory_set_source(reader.get(), payload.data(), std::ssize(payload));
  if (avro_value_read(reader.get(), &resolved) == 0) return;

  // The conversion also fails for a valid payload, if it has a branch of a union that `to` cannot hold.
  const std::string cause = avro_strerror();
  value unconverted(own(avro_generic_class_from_schema(writer.get())));
  avro_reader_memory_set_source(reader.get(), payload.data(), std::ssize(payload));
  check_data(avro_value_read(reader.get(), &unconverted));
  throw std::runtime_error(cause);
}

}  // namespace avro_support
