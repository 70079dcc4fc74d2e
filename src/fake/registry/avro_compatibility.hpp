// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "schemas/avro_schema.hpp"

namespace kafka::fake {

/// An Avro schema, for comparing it with other versions.
class avro_version {
 public:
  /// The schema comes last, and each of its references after those that it uses. Throws schemas::schema_error.
  explicit avro_version(const std::vector<std::string_view>& texts);

  /// Why this schema cannot read every value of `writer`; empty if it can. The verdict is that of Java's
  /// SchemaCompatibility, which registries use. Unlike a serde, it ignores logical types.
  [[nodiscard]] std::string why_cannot_read(const avro_version& writer) const;

 private:
  schemas::avro_schema types_;
  const schemas::avro_type* root_ = nullptr;
};

}  // namespace kafka::fake
