// SPDX-License-Identifier: Apache-2.0
// Replaces the addresses that brokers advertise with addresses that the client can reach.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>

namespace kafka {

struct host_port {
  /// A name or an IP address, without brackets.
  std::string host = {};
  /// 0: not specified.
  std::int32_t port = 0;

  /// `host:port` or `host`, with an IPv6 address in brackets.
  [[nodiscard]] std::string text() const;

  friend bool operator==(const host_port&, const host_port&) = default;
};

/// The reverse of host_port::text(). Returns nothing if the host or the port is not valid.
[[nodiscard]] std::optional<host_port> parse_host_port(std::string_view text);

class address_map {
 public:
  /// Adds comma-separated entries of the form `HOST[:PORT]=HOST[:PORT]`. Errors: invalid_config, naming the entry.
  [[nodiscard]] error add(std::string_view entries);

  /// The replacement for an address, if it has one. An entry with the port takes precedence over one without. Names
  /// match in any case, and IPv6 addresses in any notation. The result is not mapped again.
  [[nodiscard]] std::optional<host_port> find(const host_port& advertised) const;

 private:
  struct entry {
    host_port from;  // normalized
    host_port to;
  };

  [[nodiscard]] error add_entry(std::string_view text);
  [[nodiscard]] const entry* entry_for(const host_port& from) const noexcept;

  std::vector<entry> entries_;
};

}  // namespace kafka
