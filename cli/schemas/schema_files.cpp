// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/schema_files.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <system_error>

#include "base/text.hpp"
#include "cli/schemas/json.hpp"
#include "cli/schemas/protobuf.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/usage_error.hpp"
#include "schemas/avro_schema.hpp"
#include "schemas/json_schema_set.hpp"

namespace kafka::cli {
namespace {

using registry::schema_type;

std::string read_schema_file(const std::string& path, bool is_text) {
  input_file file(path, nullptr, is_text ? input_file::form::text : input_file::form::unchanged);
  std::string out;
  for (char piece[4096]; const std::size_t count = file.read(piece, sizeof piece);) {
    out.append(piece, count);
    if (out.size() > registry::schema_bytes_max)
      throw schema_error(path + " is larger than " + std::to_string(registry::schema_bytes_max >> 20U) + " MiB");
  }
  return out;
}

std::size_t name_begin_of(const std::string& path) {
  return path.find_last_of("/\\") + 1;
}

bool has_extension(std::string_view path, std::string_view extension) {
  return equal_ignoring_case(path.substr(path.size() - std::min(path.size(), extension.size())), extension);
}

/// Follows the imports of Protobuf schemas.
class import_walk {
 public:
  import_walk(std::function<std::string(const std::string&)> find, registry::registered_schema& out)
      : find_(std::move(find)), out_(out) {}

  registry::schema read(std::string text, std::size_t depth = 0, const std::string& name = {}) {
    if (depth > registry::reference_depth_max || seen_.size() > registry::references_max)
      throw schema_error("the schema has too many imports, or they are nested too deeply");
    registry::schema one{schema_type::protobuf, std::move(text)};
    for (const std::string& path : imports_of(one.text, name)) {
      one.references.push_back({path, path});
      if (!seen_.insert(path).second) continue;
      registry::schema imported = read(find_(path), depth + 1, path);
      out_.dependencies.push_back({one.references.back(), std::move(imported)});
    }
    return one;
  }

 private:
  /// `name` is empty for the main file, which the caller names.
  static std::vector<std::string> imports_of(const std::string& text, const std::string& name) {
    try {
      return protobuf_imports(text);
    } catch (const schema_error& wrong) {
      if (name.empty()) throw;
      throw schema_error("the import " + name, wrong.what());
    }
  }

  std::function<std::string(const std::string&)> find_;
  registry::registered_schema& out_;
  std::set<std::string> seen_;
};

void read_proto(const std::string& path, std::vector<std::string> folders, registry::registered_schema& out) {
  folders.push_back(path.substr(0, name_begin_of(path)));
  folders.emplace_back();
  const auto find = [&folders](const std::string& imported) {
    for (const std::string& folder : folders) {
      try {
        return read_schema_file(folder.empty() ? imported : folder + '/' + imported, true);
      } catch (const std::system_error& failure) {
        if (failure.code() != std::errc::no_such_file_or_directory) throw;
      }
    }
    throw schema_error("the import " + imported + " was not found; name its directory with --import-path");
  };
  out.schema = import_walk(find, out).read(read_schema_file(path, true));
}

void read_descriptor_set(const std::string& path, const std::string& message, registry::registered_schema& out) {
  const auto files = split_descriptor_set(read_schema_file(path, false));
  const auto chosen = std::find_if(files.rbegin(), files.rend(), [&](const auto& one) {
    return message.empty() || has_protobuf_message(one.second, message);
  });
  if (chosen == files.rend()) throw schema_error("the descriptor set has no message " + message);
  const auto find = [&files](const std::string& imported) {
    for (const auto& [name, schema] : files) {
      if (name == imported) return schema;
    }
    throw schema_error("the descriptor set lacks " + imported + "; create it with protoc --include_imports");
  };
  out.schema = import_walk(find, out).read(chosen->second);
}

/// Each file may use all those before it. `current` is the one that is being read.
void read_avro(const std::vector<std::string>& paths, registry::registered_schema& out, std::string& current) {
  schemas::avro_schema types;
  std::vector<registry::schema_reference> earlier;
  for (const std::string& path : paths) {
    current = path;
    registry::schema one{schema_type::avro, read_schema_file(path, true), earlier};
    // Not every registry and client accepts comments.
    schemas::blank_json_comments(one.text);
    // Clients resolve each name once, but all unions are named "union". The first keeps that name, because registries
    // have such subjects from earlier releases.
    std::string name = types.add(one.text).name;
    const auto names_another = [&](const registry::resolved_reference& each) {
      return each.reference.name == name && each.schema.text != one.text;
    };
    for (const std::string& other : {types.first_definition(), path.substr(name_begin_of(path)), path}) {
      if (!other.empty() && std::ranges::any_of(out.dependencies, names_another)) name = other;
    }
    earlier.push_back({name, name});
    out.dependencies.push_back({earlier.back(), std::move(one)});
  }
  out.schema = std::move(out.dependencies.back().schema);
  out.dependencies.pop_back();
}

/// The same for JSON Schema. A reference is named as its `$ref` is written, and its subject is the name of its file.
void read_json(const std::vector<std::string>& paths, registry::registered_schema& out, std::string& current) {
  schemas::json_schema_set documents;
  std::map<const json_value*, registry::resolved_reference> earlier;
  std::set<std::pair<std::string, std::int32_t>> used;
  for (const std::string& path : paths) {
    current = path;
    out.schema = {schema_type::json, read_schema_file(path, true)};
    const auto root = documents.add(std::filesystem::path(path).lexically_normal().generic_string(), out.schema.text);
    if (root.schema->text_of("type") == "record")
      throw schema_error("this is an Avro schema, so its name must end with .avsc");
    documents.for_each_reference(root, [&](const schemas::json_schema_set::place& at, const std::string& reference) {
      const std::string name = reference.substr(0, reference.find('#'));
      (void)documents.resolve(at, reference);
      const auto found = earlier.find(documents.resolve(at, name).schema);
      if (found == earlier.end()) return;
      found->second.reference.name = name;
      const auto listed = std::ranges::find(out.schema.references, name, &registry::schema_reference::name);
      if (listed == out.schema.references.end()) {
        out.schema.references.push_back(found->second.reference);
      } else if (*listed != found->second.reference) {
        throw schema_error("the schema has a $ref that names several different schemas", name);
      }
      if (used.emplace(name, found->second.reference.version).second) out.dependencies.push_back(found->second);
    });
    // Files in different folders can have the same name and subject, so the version tells them apart.
    const auto version = static_cast<std::int32_t>(earlier.size());
    earlier[root.schema] = {{.subject = path.substr(name_begin_of(path)), .version = version}, out.schema};
  }
}

}  // namespace

registry::registered_schema read_schema_files(const schema_files& wanted) {
  registry::registered_schema out;
  std::string path = wanted.paths.back();
  try {
    if (has_extension(path, ".avsc")) {
      read_avro(wanted.paths, out, path);
    } else if (has_extension(path, ".json")) {
      read_json(wanted.paths, out, path);
    } else if (wanted.paths.size() > 1) {
      throw usage_error("a Protobuf schema has only one file; name the directories of its imports with --import-path");
    } else if (has_extension(path, ".proto")) {
      read_proto(path, wanted.import_paths, out);
    } else {
      read_descriptor_set(path, wanted.message, out);
    }
  } catch (const schema_error& wrong) {
    throw schema_error(path, wrong.what());
  }
  return out;
}

}  // namespace kafka::cli
