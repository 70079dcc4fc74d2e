// SPDX-License-Identifier: Apache-2.0
// What the readers of all layouts of files share.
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

/// Takes the properties of a file one by one, and puts those for the client in order.
class layout_sorter {
 public:
  /// `skipped`: lines for which take() and refuse() do nothing.
  explicit layout_sorter(std::set<std::size_t> skipped) : skipped_(std::move(skipped)) {}

  /// Adds the property to file_content::optional_lines, unless it is for this client and `name`, its key without the
  /// layout's prefix, is, resembles or ends with a setting of TLS or SASL, or with the servers that a login is meant
  /// for. `rank`: as for take().
  void mark_optional(const property& one, std::string_view name, bool is_for_client, int rank);
  /// A property for this client. Its key is Kafka's. One of a higher rank replaces those of lower ranks, under any of
  /// its names. Ranks up to 0 are for all clients and profiles.
  void take(property one, int rank);
  /// A property for somebody else, with the key as the file has it. `owner` names whom. It is empty if that is the same
  /// application at another time, as with profiles.
  void leave(property one, std::string owner);
  /// A name that nobody knows. `shown` is the name in the error; `searched`, its part that may be misspelled.
  void refuse_name(const property& one, std::string_view shown, std::string_view searched);
  void refuse(const property& one, std::string cause);
  /// Like refuse(), but the file still loads, with a warning.
  void skip(const property& one, std::string cause);

  /// Whether something for the client sets this key.
  [[nodiscard]] bool has(std::string_view key) const;
  /// Its value so far, or an empty text.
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

  /// Whether a login would go to servers that it was not written for if the servers of this rank were skipped.
  [[nodiscard]] bool has_login_for_servers(int rank) const;

  std::set<std::size_t> skipped_;
  /// By line: the optional properties that choose this client's servers.
  std::map<std::size_t, int> servers_ranks_;
  std::set<std::size_t> optional_;
  std::vector<ranked> taken_;
  std::vector<left_out> left_;
  std::vector<file_content::mistake> mistakes_;
};

/// Removes `beginning` from the front of `text`; false if it is not there.
[[nodiscard]] bool take_off(std::string_view& text, std::string_view beginning) noexcept;

/// Whether the name, in any spelling, is that of a setting of TLS or SASL.
[[nodiscard]] bool concerns_security(std::string_view name);
/// Whether the key is such a name, or selects the servers.
[[nodiscard]] bool is_of_connection(const std::string& key);

/// Whether the property has credentials, or makes the client use them.
[[nodiscard]] bool is_of_login(const property& one);

/// Whether the key names one client, so that each client of an application has its own value: its id, or its group.
[[nodiscard]] bool names_one_client(std::string_view key) noexcept;

/// Whether only the running application knows the value, such as `${random.uuid}`. The value is the result of
/// replace_placeholders.
[[nodiscard]] bool is_made_at_start(std::string_view value) noexcept;

/// Spring Boot. `starts`: the lines at which documents behind the first one begin.
void read_spring(std::string_view client, const std::vector<std::size_t>& starts, std::vector<property> properties,
                 layout_sorter& sorter);
[[nodiscard]] bool is_of_spring(std::string_view key) noexcept;

/// Quarkus, with the channels of its messaging.
void read_quarkus(std::string_view client, const std::vector<property>& winning, std::vector<property> properties,
                  layout_sorter& sorter);
[[nodiscard]] bool is_of_quarkus(const std::vector<property>& properties);

}  // namespace kafka::client
