// SPDX-License-Identifier: Apache-2.0
// The types that kafka::admin uses for access control: ACLs and SCRAM users.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/secret.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The type of resource that an ACL applies to. The values of this enumeration and the next three match Kafka's.
enum class acl_resource : std::int8_t {
  unknown = 0,
  /// Only in filters: every type.
  any = 1,
  topic = 2,
  group = 3,
  /// The resource of this type is always named `kafka-cluster`.
  cluster = 4,
  transactional_id = 5,
  delegation_token = 6,
  user = 7,
};

enum class acl_pattern : std::int8_t {
  unknown = 0,
  /// Only in filters: every pattern.
  any = 1,
  /// Only in filters: all ACLs that apply to the filter's resource name, whether literal, prefixed or with the name
  /// `*`.
  match = 2,
  /// The ACL applies to the resource with exactly this name, or to all resources if the name is `*`.
  literal = 3,
  /// All names with this prefix (KIP-290).
  prefixed = 4,
};

enum class acl_operation : std::int8_t {
  unknown = 0,
  /// Only in filters: every operation.
  any = 1,
  all = 2,
  read = 3,
  write = 4,
  create = 5,
  remove = 6,
  alter = 7,
  describe = 8,
  cluster_action = 9,
  describe_configs = 10,
  alter_configs = 11,
  idempotent_write = 12,
  create_tokens = 13,
  describe_tokens = 14,
  two_phase_commit = 15,
};

enum class acl_permission : std::int8_t { unknown = 0, any = 1, deny = 2, allow = 3 };

/// Kafka's names: `topic`, `transactional-id`; `literal`; `read`, `delete`, `describe-configs`; `allow`.
[[nodiscard]] std::string_view to_string(acl_resource value) noexcept;
[[nodiscard]] std::string_view to_string(acl_pattern value) noexcept;
[[nodiscard]] std::string_view to_string(acl_operation value) noexcept;
[[nodiscard]] std::string_view to_string(acl_permission value) noexcept;
/// Parses the names that to_string() returns. Ignores case, and accepts `_` for `-`. Empty for any other word.
[[nodiscard]] std::optional<acl_resource> parse_acl_resource(std::string_view text) noexcept;
[[nodiscard]] std::optional<acl_pattern> parse_acl_pattern(std::string_view text) noexcept;
[[nodiscard]] std::optional<acl_operation> parse_acl_operation(std::string_view text) noexcept;
[[nodiscard]] std::optional<acl_permission> parse_acl_permission(std::string_view text) noexcept;

/// An ACL of the cluster's authorizer. Java's AclBinding.
struct acl_binding {
  acl_resource type = acl_resource::topic;
  std::string name{};
  acl_pattern pattern = acl_pattern::literal;
  /// `User:alice`; `User:*` for all users.
  std::string principal{};
  /// An address, or `*` for all.
  std::string host = "*";
  acl_operation operation = acl_operation::read;
  acl_permission permission = acl_permission::allow;

  friend auto operator<=>(const acl_binding&, const acl_binding&) = default;
};

/// Describes the ACL, as in `allow User:alice from * to read topic orders`.
[[nodiscard]] std::string to_string(const acl_binding& value);

/// Selects ACLs. The defaults select all.
struct acl_filter {
  acl_resource type = acl_resource::any;
  std::optional<std::string> name{};
  acl_pattern pattern = acl_pattern::any;
  std::optional<std::string> principal{};
  std::optional<std::string> host{};
  acl_operation operation = acl_operation::any;
  acl_permission permission = acl_permission::any;
};

struct acl_result {
  acl_binding rule{};
  error failure{};
};

/// The result of admin::delete_acls for one filter.
struct acl_deletion {
  /// The ACLs that matched the filter. An ACL with a failure was not deleted.
  std::vector<acl_result> rules{};
  error failure{};
};

enum class scram_mechanism : std::int8_t { unknown = 0, sha_256 = 1, sha_512 = 2 };

/// `SCRAM-SHA-256`, `SCRAM-SHA-512`; or `unknown`.
[[nodiscard]] std::string_view to_string(scram_mechanism value) noexcept;

/// A user whose password the cluster stores as a hash (KIP-554).
struct scram_user {
  struct credential {
    scram_mechanism mechanism = scram_mechanism::unknown;
    std::int32_t iterations = 0;

    friend bool operator==(const credential&, const credential&) = default;
  };
  std::string name{};
  std::vector<credential> credentials{};
  /// Why the user could not be described, such as resource_not_found.
  error failure{};
};

/// Sets or deletes a user's password.
struct scram_change {
  std::string user{};
  scram_mechanism mechanism = scram_mechanism::sha_512;
  /// Unset: deletes the credential. Only the salted hash of the password is sent to the broker.
  std::optional<secret> password{};
  /// Brokers accept 4096 to 16384.
  std::int32_t iterations = 8192;
};

struct user_result {
  std::string user{};
  error failure{};
};

}  // namespace kafka
KAFKA_END_EXPORTS
