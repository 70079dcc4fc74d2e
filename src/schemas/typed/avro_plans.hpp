// SPDX-License-Identifier: Apache-2.0
// Compiles a match into steps that fill or write the application's value. The types and shapes must outlive the result,
// which is thread-safe. Everything here throws what caught_error takes.
#pragma once

#include <memory>
#include <string_view>

#include "schemas/output_buffer.hpp"
#include "schemas/typed/avro_rules.hpp"

namespace kafka::schemas {

struct avro_read_step;
struct avro_write_step;

class avro_decoder {
 public:
  /// Throws only if the application's schema does not fit its type. What does not fit in the payload's type fails when
  /// a record reaches it.
  explicit avro_decoder(const avro_match& root);
  ~avro_decoder();

  void decode(std::string_view payload, void* to) const;

 private:
  std::unique_ptr<avro_steps<avro_read_step>> steps_;
  const avro_read_step* root_;
};

class avro_encoder {
 public:
  /// Throws if the payload's type would lose a member, or needs one that is missing.
  explicit avro_encoder(const avro_match& root);
  ~avro_encoder();

  void encode(const void* from, output_buffer& out) const;

 private:
  std::unique_ptr<avro_steps<avro_write_step>> steps_;
  const avro_write_step* root_;
};

}  // namespace kafka::schemas
