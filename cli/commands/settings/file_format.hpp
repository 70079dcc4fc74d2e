// SPDX-License-Identifier: Apache-2.0
// Jikkou's words for quotas and ACLs, and what its format cannot express.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/commands/settings/resources.hpp"

namespace kafka::cli::settings {

enum class entity_part : std::uint8_t { absent, by_default, named };

struct quota_type {
  std::string_view word;
  entity_part user;
  entity_part client;
};

inline constexpr quota_type quota_types[] = {
    {"USER", entity_part::named, entity_part::absent},
    {"CLIENT", entity_part::absent, entity_part::named},
    {"USER_CLIENT", entity_part::named, entity_part::named},
    {"USER_ALL_CLIENTS", entity_part::named, entity_part::by_default},
    {"USERS_DEFAULT", entity_part::by_default, entity_part::absent},
    {"CLIENTS_DEFAULT", entity_part::absent, entity_part::by_default},
};

struct quota_key {
  const char* in_file;
  const char* in_kafka;
  bool is_whole;
};

inline constexpr quota_key quota_keys[] = {
    {"consumerByteRate", "consumer_byte_rate", true},
    {"producerByteRate", "producer_byte_rate", true},
    {"requestPercentage", "request_percentage", false},
};

/// Null if a file cannot express the entity.
[[nodiscard]] const quota_type* quota_type_of(const quota_entity& entity);
/// Null if a file cannot express this key of Kafka's.
[[nodiscard]] const quota_key* quota_key_of(std::string_view key);
/// The shortest text without an exponent that reads back as the same number.
[[nodiscard]] std::string quota_text(double value);

/// `User:alice`, with any type.
[[nodiscard]] bool is_principal(std::string_view text);
/// False for an ACL with, for example, an operation that only a later Kafka knows.
[[nodiscard]] bool is_expressible(const acl_binding& acl);

}  // namespace kafka::cli::settings
