// SPDX-License-Identifier: Apache-2.0
// Kafka's properties in files that other programs lay out in their own way.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/properties.hpp>

namespace kafka::client {

/// What a file has for one kind of client.
struct file_content {
  struct mistake {
    std::size_t line = 0;
    std::string cause = {};
  };
  /// The properties for this client, under Kafka's own names. The last value of a name counts.
  std::vector<property> properties = {};
  /// Names that nobody knows, and settings that contradict each other.
  std::vector<mistake> mistakes = {};
  /// Properties that choose security.protocol for somebody else: for another profile, or another program.
  std::vector<property> protocols_elsewhere = {};
  /// The lines that may be skipped if they cannot be applied: they are written for another program, and have no bearing
  /// on this client's security.
  std::set<std::size_t> optional_lines = {};
};

/// Finds the properties of one kind of client in a file:
/// - In a file with sections, as an INI file, [default] is for all clients and `[client]` for this kind. The others are
///   for other programs.
/// - Kafka Streams and Kafka Connect have settings for one kind of client behind `consumer.` and the like.
/// - Spring Boot's names begin with `spring.kafka.`, those of Quarkus with `kafka.` and `mp.messaging.`. The others are
///   the application's. Their values may refer to variables: `${NAME}` or `${NAME:default}`.
/// Settings for one kind of client override those for all. A name behind one of these prefixes that nobody knows is a
/// mistake.
///
/// `client`: producer, consumer or admin. `text`: the file, for the marks between Spring's documents. `winning`: as in
/// load_options. `skipped`: lines that neither set anything nor count as mistakes.
/// Errors: invalid_config for sections without a [default], which may be for several clusters.
[[nodiscard]] error read_layout(std::string_view client, std::string_view text, std::vector<property> properties,
                                const std::vector<property>& winning, const std::set<std::size_t>& skipped,
                                file_content& content);

/// Whether an invalid value only causes a warning. That must hold for every property that a release accepted without
/// effect, unless it concerns security.
[[nodiscard]] constexpr bool tolerates_any_value(std::string_view key) noexcept {
  return key == "broker.address.family" || key == "client.dns.lookup" || key == "enable.metrics.push" ||
         key == "share.acquire.mode";
}

/// Whether the text has names whose values are indented below them, or the mark at the beginning of YAML. Flat YAML
/// reads as properties.
[[nodiscard]] bool looks_like_yaml(std::string_view text) noexcept;

}  // namespace kafka::client
