// SPDX-License-Identifier: Apache-2.0
// Files of properties in all layouts. What is parsed can be written and parsed again. A file is loaded or refused as a
// whole, no message repeats a password, and a request for TLS is never dropped.
#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <map>
#include <string>
#include <vector>

#include <kafka/properties.hpp>

#include "client/config/config_table.hpp"
#include "fuzz/fuzz_input.hpp"

namespace {

using namespace kafka;
using fuzz::require;

constexpr std::string_view password = "Zq7-hidden-Xk2";

/// How a file of this layout begins, and what stands before Kafka's names in it.
struct layout {
  std::string_view start;
  std::string_view prefix;
};
constexpr std::array<layout, 9> layouts{{
    {"", ""},
    {"[default]\n", ""},
    {"application.id=a\n", "consumer."},
    {"group.id=connect\n", "producer.override."},
    {"spring.kafka.client-id=a\n", "spring.kafka."},
    {"spring.kafka.client-id=a\n", "spring.kafka.consumer.properties."},
    {"kafka.bootstrap.servers=a:1\n", "kafka."},
    {"kafka.bootstrap.servers=a:1\n", "%prod.kafka."},
    {"kafka.bootstrap.servers=a:1\n", "mp.messaging.outgoing.orders."},
}};

std::string escaped(std::string_view text) {
  std::string out;
  for (const char one : text) {
    if (one == '\n' || one == '\r') {
      out += one == '\n' ? "\\n" : "\\r";
    } else {
      if (std::string_view("\\=:#! \t\f").find(one) != std::string_view::npos) out += '\\';
      out += one;
    }
  }
  return out;
}

void check_round_trip(const std::vector<property>& first) {
  std::string text = "#\n";  // so that no key is taken for a byte order mark
  for (const property& each : first) text += escaped(each.key) + '=' + escaped(each.value) + '\n';
  std::vector<property> second;
  require(!parse_properties(text, second));
  require(std::equal(
      first.begin(), first.end(), second.begin(), second.end(),
      [](const property& left, const property& right) { return left.key == right.key && left.value == right.value; }));
}

template <class Config>
bool is_same(const Config& left, const Config& right) {
  for (const auto& row : client::config_rows<Config>()) {
    if (!client::same_member(row, left, right)) return false;
  }
  if constexpr (requires { left.connection; }) return is_same(left.connection, right.connection);
  if constexpr (requires { left.security; }) return is_same(left.security, right.security);
  return true;
}

/// Whether a value may refer to a file of this machine, which a fuzzer must not open.
bool may_name_a_file(std::string_view text) {
  std::vector<property> lines;
  (void)parse_properties(text, lines);
  const auto has = [&](std::string_view word) {
    return std::any_of(lines.begin(), lines.end(), [&](const property& each) {
      return each.key.find(word) != std::string::npos || each.value.find(word) != std::string::npos;
    });
  };
  return has("${") && (has("file:") || has("{file") || has("directory") || has("ConfigProvider"));
}

/// Returns whether the file was loaded.
template <class Config>
bool load(const std::string& text, Config& config) {
  if (may_name_a_file(text)) return false;
  std::map<std::string, std::string> texts{{"file", text}};
  std::vector<std::string> mistakes;
  std::vector<std::string> skipped;
  const error failure = load_properties("file", config, {.texts = &texts, .mistakes = &mistakes, .skipped = &skipped});
  require(texts.size() == 1 && static_cast<bool>(failure) == !mistakes.empty());
  if (failure) require(failure == client_errc::invalid_config && skipped.empty() && is_same(config, Config{}));
  require(failure.message().find(password) == std::string::npos);
  for (const std::string& each : skipped) require(each.find(password) == std::string::npos);
  return !failure;
}

template <class Config>
void check_file(std::string_view text, const layout& form) {
  Config config;
  (void)load(std::string(form.start) + std::string(text), config);

  // Each line gets the prefix, after two lines that ask for TLS and set a password.
  const std::string prefix(form.prefix);
  std::string file = std::string(form.start) + prefix + "security.protocol=SSL\n" + prefix + "ssl.key.password=";
  file.append(password).append("\n").append(prefix);
  for (const char one : text) one == '\n' ? file.append("\n").append(prefix) : file.append(1, one);
  std::vector<property> lines;
  if (parse_properties(file, lines)) return;
  const auto has_in = [&](std::string property::* part, std::string_view word) {
    return std::count_if(lines.begin(), lines.end(), [&](const property& each) {
      std::string letters;
      for (const char one : each.*part) {
        if (std::isalpha(static_cast<unsigned char>(one)) != 0) letters += static_cast<char>(one | 0x20);
      }
      return letters.find(word) != std::string::npos;
    });
  };
  // A file may copy its own password into another value, and errors repeat values that are no secrets.
  if (has_in(&property::value, "sslkeypassword") > 0 || has_in(&property::value, "hidden") != 1 ||
      has_in(&property::key, "hidden") > 0)
    return;
  Config secured;
  // Other protocols, or servers of its own for the client that has this one, are the file's own choice.
  if (!load(file, secured) || has_in(&property::key, "securityprotocol") > 1) return;
  if (has_in(&property::key, "bootstrapservers") > (form.start.starts_with("kafka.") ? 1 : 0)) return;
  require(secured.connection.security.protocol == security_protocol::ssl);
}

}  // namespace

/// Values may refer to variables, and a finding must not depend on them.
extern "C" int LLVMFuzzerInitialize(int*, char***) {
  return ::clearenv();
}

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::input choices(data, size);
  const layout& form = layouts[choices.number() % layouts.size()];
  const std::uint64_t client = choices.number() % 3;
  std::vector<property> parsed;
  const error broken = parse_properties(choices.rest(), parsed);
  require(!broken || broken == client_errc::invalid_config);
  check_round_trip(parsed);
  if (client == 0) check_file<producer_config>(choices.rest(), form);
  if (client == 1) check_file<consumer_config>(choices.rest(), form);
  if (client == 2) check_file<admin_config>(choices.rest(), form);
  return 0;
}
