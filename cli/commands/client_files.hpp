// SPDX-License-Identifier: Apache-2.0
// Configuration files for clients of a secured fake cluster.
#pragma once

#include <string>
#include <string_view>

#include <kafka/fake_cluster.hpp>

namespace kafka::cli {

/// The names that security.protocol uses. An unknown name means plaintext.
[[nodiscard]] std::string_view name_of(security_protocol protocol);
[[nodiscard]] security_protocol protocol_named(std::string_view name);

/// One `key=value` line of a properties file, escaped for java.util.Properties.
[[nodiscard]] std::string property_line(std::string_view key, std::string_view value);

/// The value of sasl.jaas.config for PLAIN and SCRAM.
[[nodiscard]] std::string jaas_config(std::string_view mechanism, std::string_view user, const secret& password);

/// Writes client.properties, and the certificates that it names, into `folder`, which is created if needed. Only the
/// owner can read the files. Returns the path of client.properties. Throws std::system_error.
std::string write_client_files(const fake_cluster& cluster, const fake_security& security, bool has_registry,
                               const std::string& folder);

}  // namespace kafka::cli
