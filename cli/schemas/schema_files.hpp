// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include <kafka/registry.hpp>

namespace kafka::cli {

struct schema_files {
  /// `.avsc`, `.proto`, `.json` (JSON Schema) in any case, or else a Protobuf descriptor set. The last file has the
  /// schema. For Avro and JSON Schema, the files before it have the types that it uses.
  std::vector<std::string> paths = {};
  /// Where to look for the imports of .proto files, before the directory of the file itself.
  std::vector<std::string> import_paths = {};
  /// Selects the file of a descriptor set. Empty: its last one.
  std::string message = {};
};

/// Reads a schema and its references, as a registry would return them. The subject of a reference is its name, or
/// that of its file for JSON Schema. There are no ids, and versions only tell files apart. Throws a std::exception that
/// names the file.
[[nodiscard]] registry::registered_schema read_schema_files(const schema_files& wanted);

}  // namespace kafka::cli
