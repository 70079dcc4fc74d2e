// SPDX-License-Identifier: Apache-2.0
// Code shared by the readers of all file layouts: plain properties, INI sections, Spring Boot and Quarkus.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/properties.hpp>

#include "client/config/file_layout.hpp"

namespace kafka::client {

constexpr std::string_view servers_key = "bootstrap.servers";

/// Collects the properties of a file one by one, and decides which of the client's properties take precedence.
class layout_sorter {
 public:
  /// `skipped` has the numbers of the lines whose properties take() does not add, and whose mistakes refuse() does not
  /// report.
  explicit layout_sorter(std::set<std::size_t> skipped) : skipped_(std::move(skipped)) {}

  /// Adds the property's line to file_content::optional_lines, so that an error in it only causes a warning. There are
  /// two exceptions for a property of this client: the settings that concerns_security() matches, and bootstrap.servers
  /// if the file has credentials for those servers. Misspelled names of these settings count too. `name` is the key
  /// without the layout's prefix, and `rank` is as for take().
  void mark_optional(const property& one, std::string_view name, bool is_for_client, int rank);
  /// Adds a property that applies to this client. Its key must be a Kafka name, without a prefix. It overrides
  /// properties of a lower `rank` for the same setting, including aliases. Ranks up to 0 are for the general settings
  /// that the file shares among all clients.
  void take(property one, int rank);
  /// Records a property that does not apply to this client, with the key as it is written in the file. `owner` is the
  /// section, prefix, channel or kind of client that the property is for. It is empty if there is no such owner, for
  /// example for the application's own properties, the settings of Spring or Quarkus themselves, and the properties of
  /// inactive profiles.
  void leave(property one, std::string owner);
  /// Reports an unknown property name as a mistake. The error contains `shown`, and suggests a known name that is
  /// similar to `searched`.
  void refuse_name(const property& one, std::string_view shown, std::string_view searched);
  /// Reports a mistake in the property's line.
  void refuse(const property& one, std::string cause);
  /// Undoes mark_optional().
  void mark_required(const property& one);

  /// Whether take() has added a property with this key or one of its aliases.
  [[nodiscard]] bool has(std::string_view key) const;
  /// The value with the highest rank that take() has added for this key so far, or an empty string.
  [[nodiscard]] std::string value_of(std::string_view key) const;
  [[nodiscard]] file_content finish();

 private:
  struct ranked {
    property what;
    int rank = 0;
  };
  struct left_out {
    property what;
    std::string owner;
  };

  /// Whether the file has credentials for the servers of a bootstrap.servers property with this `rank` (see take()). If
  /// that property were skipped, the client would send the credentials to other servers.
  [[nodiscard]] bool has_login_for_servers(int rank) const;

  std::set<std::size_t> skipped_;
  /// For each line in `optional_` that sets this client's bootstrap.servers, the `rank` that mark_optional() got.
  std::map<std::size_t, int> servers_ranks_;
  std::set<std::size_t> optional_;
  std::vector<ranked> taken_;
  std::vector<left_out> left_;
  std::vector<file_content::mistake> mistakes_;
};

/// The key that an alias stands for, or else the name itself.
[[nodiscard]] std::string row_key_of(const std::string& name);

/// Whether the name, in any spelling, is that of a setting of TLS or SASL, or begins with config.providers.
[[nodiscard]] bool concerns_security(std::string_view name);
/// Whether the key is bootstrap.servers, its alias, or a setting that concerns_security() matches.
[[nodiscard]] bool is_of_connection(const std::string& key);

/// Whether the property contains credentials, or makes the client use credentials.
[[nodiscard]] bool is_of_login(const property& one);

/// Whether the key identifies a client or its group, such as client.id or group.id. The clients of one application
/// usually have different values for such a key.
[[nodiscard]] bool names_one_client(std::string_view key) noexcept;

/// Whether the value refers to something that only the running application knows, such as `${random.uuid}`. `value`
/// must be a result of replace_placeholders.
[[nodiscard]] bool is_made_at_start(std::string_view value) noexcept;

/// Passes the properties of a Spring Boot file to `sorter`. `starts` has the line numbers of the separators between the
/// file's documents.
void read_spring(std::string_view client, const std::vector<std::size_t>& starts, std::vector<property> properties,
                 layout_sorter& sorter);
[[nodiscard]] bool is_of_spring(std::string_view key) noexcept;

/// Passes the properties of a Quarkus file to `sorter`, including those of its messaging channels.
void read_quarkus(std::string_view client, const std::vector<property>& winning, std::vector<property> properties,
                  layout_sorter& sorter);
[[nodiscard]] bool is_of_quarkus(const std::vector<property>& properties);

}  // namespace kafka::client
