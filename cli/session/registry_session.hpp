// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <stop_token>
#include <string>

#include <kafka/registry.hpp>

#include "cli/session/cluster_options.hpp"
#include "cli/session/interrupts.hpp"

namespace kafka::cli {

struct registry_options {
  /// Replaces schema.registry.url of the properties.
  std::optional<std::string> url = {};
  /// Ignores schema.registry.url.
  bool is_off = false;
};

/// Whether the registry has said that it lacks what was asked for.
[[nodiscard]] inline bool is_not_registered(const error& failure) {
  return failure.code() == registry::errc::subject_not_found || failure.code() == registry::errc::version_not_found ||
         failure.code() == registry::errc::schema_not_found;
}

/// A command's schema registry, if it has one. The properties are read on first use, so that their errors do not
/// concern commands that need no schema.
class registry_session {
 public:
  /// What the command needs the registry for.
  enum class need : std::uint8_t {
    result,
    /// A precaution that the user can turn off, so calls fail within five seconds, and print no warnings.
    check,
  };

  /// The arguments must outlive this. Throws usage_error if `options` has a URL and the settings are invalid.
  registry_session(const cluster_options& cluster, const registry_options& options, interrupts& interrupted,
                   need needed = need::result);

  /// Whether a URL is configured. Throws usage_error for invalid settings.
  [[nodiscard]] bool exists();

  /// Returns `call(client, stop_token)`, which a signal ends with client_errc::closed. Throws usage_error if there is
  /// no registry, and kafka::error.
  template <class Call>
  auto ask(const Call& call) {
    registry::client& client = required();
    std::stop_source stop;
    const interrupts::guard waking(interrupted_, [&stop] { stop.request_stop(); });
    try {
      return call(client, stop.get_token());
    } catch (const error& failure) {
      if (failure == client_errc::cancelled) throw error(client_errc::closed);
      throw;
    }
  }

 private:
  [[nodiscard]] registry::client& required();

  const cluster_options& cluster_;
  const registry_options& options_;
  interrupts& interrupted_;
  const need needed_;
  bool is_read_ = false;
  std::optional<registry::client> client_;
};

}  // namespace kafka::cli
