// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/client_files.hpp"

#include <algorithm>
#include <array>
#include <filesystem>

#include "base/syntax/utf8.hpp"
#include "base/text.hpp"
#include "cli/system/user_files.hpp"

namespace kafka::cli {
namespace {

/// Escapes a character as UTF-16, because Java reads properties files as Latin-1.
void append_escaped(std::string& out, std::string_view character) {
  for (const unsigned unit : utf16_units(character)) {
    out += "\\u";
    for (const unsigned shift : {12U, 8U, 4U, 0U}) out += hex_digit(unit >> shift);
  }
}

constexpr std::array<std::string_view, 4> protocol_names{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"};

/// Puts a text into double quotes, as JAAS expects it.
std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    if (c == '\n') {
      out += "\\n";
    } else {
      out += c;
    }
  }
  return out + '"';
}

void write_file(const std::string& path, std::string_view text) {
  // The new file must not inherit the permissions of an old one.
  std::filesystem::remove(path_of_text(path));
  create_private_file(path, text);
}

}  // namespace

std::string_view name_of(security_protocol protocol) {
  return protocol_names.at(static_cast<std::size_t>(protocol));
}

security_protocol protocol_named(std::string_view name) {
  const auto found = std::find(protocol_names.begin(), protocol_names.end(), name);
  return static_cast<security_protocol>(found == protocol_names.end() ? 0 : found - protocol_names.begin());
}

std::string property_line(std::string_view key, std::string_view value) {
  std::string out(key);
  out += '=';
  for (bool is_first = true; !value.empty(); is_first = false) {
    const std::size_t length = character_length(value);
    const char c = value.front();
    if (length > 1) {
      append_escaped(out, value.substr(0, length));
    } else {
      if (c == '\\' || (is_first && c == ' ')) out += '\\';
      out += c;
    }
    value.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return out + '\n';
}

std::string jaas_config(std::string_view mechanism, std::string_view user, const secret& password) {
  const bool is_scram = mechanism.starts_with("SCRAM-");
  return std::string("org.apache.kafka.common.security.") +
         (is_scram ? "scram.ScramLoginModule" : "plain.PlainLoginModule") + " required username=" + in_quotes(user) +
         " password=" + in_quotes(password.reveal()) + ";";
}

std::string write_client_files(const fake_cluster& cluster, const fake_security& security, bool has_registry,
                               const std::string& folder) {
  const std::filesystem::path place = std::filesystem::absolute(path_of_text(folder));
  std::filesystem::create_directories(place);
  const bool has_tls = security.protocol == security_protocol::ssl || security.protocol == security_protocol::sasl_ssl;
  const bool has_login =
      security.protocol == security_protocol::sasl_plaintext || security.protocol == security_protocol::sasl_ssl;

  std::string text = property_line("bootstrap.servers", cluster.bootstrap_servers()) +
                     property_line("security.protocol", name_of(security.protocol));
  if (has_registry) text += property_line("schema.registry.url", cluster.registry_url());
  const auto add_file = [&](const char* name, const std::string& property, std::string_view content) {
    const std::string path = text_of_path(place / name);
    write_file(path, content);
    text += property_line(property + ".location", path) + property_line(property + ".type", "PEM");
  };
  if (has_tls) add_file("ca.pem", "ssl.truststore", cluster.ca_pem());
  if (has_tls && security.client_auth != fake_client_auth::none) {
    const fake_client_certificate own = cluster.make_client_certificate();
    add_file("client.pem", "ssl.keystore", std::string(own.key_pem.reveal()) + own.certificate_pem);
  }
  if (has_login) {
    const std::string& mechanism = security.mechanisms.front();
    text += property_line("sasl.mechanism", mechanism);
    if (mechanism != "OAUTHBEARER") {
      const auto& [user, password] = *security.users.begin();
      text += property_line("sasl.jaas.config", jaas_config(mechanism, user, password));
    }
  }
  const std::string path = text_of_path(place / "client.properties");
  write_file(path, text);
  return path;
}

}  // namespace kafka::cli
