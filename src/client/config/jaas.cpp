// SPDX-License-Identifier: Apache-2.0
#include "client/config/jaas.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <utility>
#include <variant>
#include <vector>

#include "base/secret_text.hpp"
#include "base/syntax/characters.hpp"
#include "base/syntax/utf8.hpp"
#include "base/text.hpp"

namespace kafka::client {

namespace {

bool is_octal(char one) noexcept {
  return one >= '0' && one <= '7';
}

/// Whether the character may be in a name, or in a value without quotes.
bool is_word_character(char one) noexcept {
  return is_alphanumeric(one, ".-_$") || (one & 0x80) != 0;
}

/// U+00A0 in UTF-8. Text that was copied from a web page or a document often has this character in place of a space.
constexpr std::string_view no_break_space = "\xC2\xA0";

/// Whether the text begins with a typographic quotation mark (U+2018 to U+201F), as word processors insert them.
bool begins_with_typographic_quote(std::string_view text) noexcept {
  return text.size() > 2 && text.starts_with("\xE2\x80") && text[2] >= '\x98' && text[2] <= '\x9F';
}

/// Splits the text into words, quoted texts and single characters.
class jaas_scanner {
 public:
  explicit jaas_scanner(std::string_view text) noexcept : text_(text) {}

  enum class token : std::uint8_t { end, text, character, open_quote, open_comment, typographic_quote };

  token next() {
    if (!skip_spaces()) return token::open_comment;
    start_ = at_;
    value_ = {};
    if (at_ == text_.size()) return token::end;
    const char first = text_[at_];
    if (first == '"' || first == '\'') return quoted(first) ? token::text : token::open_quote;
    if (begins_with_typographic_quote(text_.substr(at_))) return token::typographic_quote;
    const std::string_view rest = text_.substr(at_, text_.find(no_break_space, at_) - at_);
    const std::size_t stop =
        at_ + static_cast<std::size_t>(std::find_if_not(rest.begin(), rest.end(), is_word_character) - rest.begin());
    at_ = std::max(stop, at_ + 1);
    value_ = text_.substr(start_, at_ - start_);
    return stop == start_ ? token::character : token::text;
  }

  /// The text of the last token, without quotes and escapes.
  [[nodiscard]] const secret& value() const noexcept { return value_; }
  [[nodiscard]] bool is(char one) const noexcept { return value_.reveal() == std::string_view(&one, 1); }
  /// Where the last token begins, counted from 1.
  [[nodiscard]] std::size_t position() const noexcept { return start_ + 1; }

 private:
  /// Skips spaces, line ends and comments; false if a comment has no end.
  bool skip_spaces() noexcept {
    for (;;) {
      const std::string_view rest = text_.substr(at_);
      if (rest.starts_with("//")) {
        at_ = std::min(text_.find_first_of("\r\n", at_), text_.size());
      } else if (rest.starts_with("/*")) {
        const std::size_t end = text_.find("*/", at_ + 2);
        start_ = at_;
        if (end == std::string_view::npos) return false;
        at_ = end + 2;
      } else if (!rest.empty() && static_cast<unsigned char>(rest.front()) <= ' ') {
        ++at_;
      } else if (rest.starts_with(no_break_space)) {
        at_ += no_break_space.size();
      } else {
        return true;
      }
    }
  }

  /// Reads a text up to its closing quote; false if the line has none.
  bool quoted(char quote) {
    secret_text out;
    for (++at_; at_ != text_.size(); ++at_) {
      const char one = text_[at_];
      if (one == '\n' || one == '\r') return false;
      if (one == quote) {
        ++at_;
        value_ = out;
        return true;
      }
      if (one != '\\') {
        out.push_back(one);
      } else if (++at_ == text_.size()) {
        return false;
      } else if (is_octal(text_[at_])) {
        put_octal(out);
      } else {
        constexpr std::string_view names = "abfnrtv";
        constexpr std::string_view meanings = "\a\b\f\n\r\t\v";
        const std::size_t which = names.find(text_[at_]);
        out.push_back(which == std::string_view::npos ? text_[at_] : meanings[which]);
      }
    }
    return false;
  }

  /// Appends the character of an octal escape such as `\101`, up to `\377`. Leaves `at_` on the escape's last digit.
  void put_octal(secret_text& out) {
    const std::size_t digits = text_[at_] <= '3' ? 3 : 2;
    unsigned value = 0;
    std::size_t taken = 0;
    for (; taken != digits && at_ + taken != text_.size() && is_octal(text_[at_ + taken]); ++taken) {
      value = value * 8 + static_cast<unsigned>(text_[at_ + taken] - '0');
    }
    at_ += taken - 1;
    append_utf8(out, value);
  }

  std::string_view text_;
  std::size_t at_ = 0;
  std::size_t start_ = 0;
  secret value_;
};

using jaas_token = jaas_scanner::token;

bool is_flag(std::string_view text) {
  const std::string lower = to_lower(text);
  return lower == "required" || lower == "requisite" || lower == "sufficient" || lower == "optional";
}

/// How the names of an option begin in Strimzi's OAuth library and in Kafka.
constexpr std::array<std::pair<std::string_view, std::string_view>, 5> option_beginnings{
    {{"oauth.client.id", "clientId"},
     {"oauth.client.secret", "clientSecret"},
     {"oauth.scope", "scope"},
     {"oauth.ssl.", "ssl."},
     {"oauth.sasl.extension.", "extension_"}}};

/// Returns Kafka's own name for an option of Strimzi's OAuth library. Other names are returned unchanged.
std::string option_name(std::string_view name) {
  for (const auto& [strimzi, kafka] : option_beginnings) {
    if (name.starts_with(strimzi)) return std::string(kafka).append(name.substr(strimzi.size()));
  }
  return std::string(name);
}

/// The reverse of option_name().
std::string strimzi_name(std::string_view name) {
  for (const auto& [strimzi, kafka] : option_beginnings) {
    if (name.starts_with(kafka)) return std::string(strimzi).append(name.substr(kafka.size()));
  }
  return std::string(name);
}

/// The options of Strimzi's client that decide who logs in, where, and which provider is trusted.
constexpr auto strimzi_login_options = std::to_array<std::string_view>(
    {"oauth.access.token", "oauth.access.token.location", "oauth.audience", "oauth.client.assertion",
     "oauth.client.assertion.location", "oauth.client.assertion.type", "oauth.client.credentials.grant.type",
     "oauth.client.id", "oauth.client.secret", "oauth.password.grant.username", "oauth.refresh.token",
     "oauth.refresh.token.location", "oauth.scope", "oauth.ssl.endpoint.identification.algorithm",
     "oauth.ssl.truststore.certificates", "oauth.ssl.truststore.location", "oauth.ssl.truststore.password",
     "oauth.token.endpoint.uri"});

std::string strimzi_variable(std::string option) {
  for (char& one : option) one = one == '.' || one == '-' ? '_' : to_upper(one);
  return option;
}

/// Adds an option of Strimzi's with its default value. It only names Strimzi's metrics.
void mark_for_strimzi(jaas_entry& entry) {
  entry.options.emplace("oauth.config.id", "client");
}

/// Builds the error for a syntax error at the scanner's last token, which is of the kind `instead`. The message is
/// `expected`, unless that token is itself malformed.
error fault(const jaas_scanner& scanner, jaas_token instead, std::string_view expected) {
  std::string why = "sasl.jaas.config: ";
  if (instead == jaas_token::open_quote) {
    why += "unterminated quote";
  } else if (instead == jaas_token::open_comment) {
    why += "unterminated comment";
  } else if (instead == jaas_token::typographic_quote) {
    why += "expected \" or ' instead of the typographic quote";
  } else {
    why += expected;
  }
  return {client_errc::invalid_config, why + " at character " + std::to_string(scanner.position())};
}

/// A setting that can also be given in sasl.jaas.config. `key` is the name of the property, and `option` its name in
/// sasl.jaas.config.
struct shared_setting {
  std::string_view key;
  std::string_view option;
  std::variant<std::string security_config::*, secret security_config::*> member;
};
constexpr std::array shared_settings{
    shared_setting{"sasl.username", "username", &security_config::username},
    shared_setting{"sasl.password", "password", &security_config::password},
    shared_setting{"sasl.oauthbearer.token.endpoint.url", "oauth.token.endpoint.uri",
                   &security_config::token_endpoint_url},
    shared_setting{"sasl.oauthbearer.client.credentials.client.id", "clientId", &security_config::client_id},
    shared_setting{"sasl.oauthbearer.client.credentials.client.secret", "clientSecret",
                   &security_config::client_secret},
    shared_setting{"sasl.oauthbearer.scope", "scope", &security_config::scope},
    shared_setting{"sasl.oauthbearer.audience", "oauth.audience", &security_config::audience},
    shared_setting{"sasl.oauthbearer.assertion.file", "oauth.client.assertion.location",
                   &security_config::assertion_file},
    shared_setting{"https.ca.location", "ssl.truststore.location", &security_config::token_ca_location},
    shared_setting{"https.ca.pem", "ssl.truststore.certificates", &security_config::token_ca_pem},
    shared_setting{"sasl.kerberos.service.name", "serviceName", &security_config::kerberos_service},
    shared_setting{"sasl.kerberos.principal", "principal", &security_config::kerberos_principal},
    shared_setting{"sasl.kerberos.keytab", "keyTab", &security_config::kerberos_keytab},
};

/// The class name of the Java login module for a SASL mechanism, or an empty string if Kafka's Java client has none.
std::string_view module_of(std::string_view mechanism) noexcept {
  if (mechanism == "PLAIN") return "org.apache.kafka.common.security.plain.PlainLoginModule";
  if (mechanism == "GSSAPI") return kerberos_module;
  if (mechanism.starts_with("SCRAM-")) return "org.apache.kafka.common.security.scram.ScramLoginModule";
  return mechanism == "OAUTHBEARER" ? "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule" : "";
}

secret text_of(const jaas_entry& entry) {
  secret_text out;
  out += entry.module;
  out += " required";
  for (const auto& [name, value] : entry.options) {
    out += " \"";
    out += entry.is_for_strimzi ? strimzi_name(name) : name;
    out += "\"=\"";
    for (const char one : value.reveal()) {
      if (one == '"' || one == '\\') out.push_back('\\');
      if (one == '\n' || one == '\r') out.push_back('\\');
      out.push_back(one == '\n' ? 'n' : one == '\r' ? 'r' : one);
    }
    out.push_back('"');
  }
  out.push_back(';');
  return secret(out);
}

}  // namespace

option_variables apply_strimzi_variables(jaas_entry& entry) {
  std::vector<std::string> names(strimzi_login_options.begin(), strimzi_login_options.end());
  for (const auto& [name, value] : entry.options) {
    if (name.starts_with("extension_")) names.push_back(strimzi_name(name));  // variables add no extensions
  }
  option_variables out;
  for (const std::string& name : names) {
    for (const std::string& variable : {strimzi_variable(name), name}) {
      const char* const value = std::getenv(variable.c_str());
      if (!value) continue;
      entry.options.insert_or_assign(option_name(name), secret(value));
      out.emplace(option_name(name), variable);
      break;
    }
  }
  return out;
}

void admit_strimzi_variables(security_config& config) {
  jaas_entry entry{.module = std::string(module_of("OAUTHBEARER")), .options = {}};
  if (config.mechanism != "OAUTHBEARER") return;
  if (!config.jaas_config.empty() && (parse_jaas(config.jaas_config.reveal(), entry) || entry.is_for_strimzi)) return;
  if (jaas_entry changed = entry; apply_strimzi_variables(changed).empty()) return;
  mark_for_strimzi(entry);
  config.jaas_config = text_of(entry);
}

bool uses_kerberos(const security_config& config) {
  if (!config.mechanism.empty()) return config.mechanism == "GSSAPI";
  if (jaas_entry entry; !config.jaas_config.empty())
    return !parse_jaas(config.jaas_config.reveal(), entry) && entry.module.ends_with(kerberos_module);
  return config.username.empty() &&
         !(config.kerberos_service.empty() && config.kerberos_principal.empty() && config.kerberos_keytab.empty());
}

void yield_login(security_config& config, std::string_view key, std::string_view value) {
  jaas_entry entry;
  if (key == "sasl.jaas.config") {
    if (parse_jaas(value, entry)) return;
    for (const shared_setting& each : shared_settings) {
      if (entry.options.find(each.option) == entry.options.end()) continue;
      std::visit([&](auto member) { config.*member = {}; }, each.member);
    }
    return;
  }
  if (config.jaas_config.empty() || parse_jaas(config.jaas_config.reveal(), entry)) return;
  for (const shared_setting& each : shared_settings) {
    if (each.key == key) entry.options.erase(std::string(each.option));
  }
  if (entry.is_for_strimzi && entry.options.empty()) mark_for_strimzi(entry);
  const std::string_view module = key == "sasl.mechanism" ? module_of(value) : std::string_view();
  if (!entry.module.ends_with(module)) entry.module = module;
  config.jaas_config = text_of(entry);
}

error parse_jaas(std::string_view text, jaas_entry& out) {
  jaas_scanner scanner(text);
  jaas_token now = scanner.next();
  if (now != jaas_token::text || scanner.value().empty()) return fault(scanner, now, "expected a login module");
  jaas_entry found{.module = std::string(scanner.value().reveal()), .options = {}};
  now = scanner.next();
  if (now != jaas_token::text || !is_flag(scanner.value().reveal())) {
    return fault(scanner, now, "expected `required` after the login module");
  }
  for (now = scanner.next(); now == jaas_token::text; now = scanner.next()) {
    found.is_for_strimzi = found.is_for_strimzi || scanner.value().reveal().starts_with("oauth.");
    const std::string name = option_name(scanner.value().reveal());
    now = scanner.next();
    if (now != jaas_token::character || !scanner.is('='))
      return fault(scanner, now, "expected = after the option name");
    now = scanner.next();
    if (now != jaas_token::text) return fault(scanner, now, "missing or incorrectly quoted value");
    found.options.insert_or_assign(name, scanner.value());
  }
  if (now == jaas_token::end) return fault(scanner, now, "missing final semicolon");
  if (now != jaas_token::character || !scanner.is(';')) {
    return fault(scanner, now,
                 "expected an option or the final semicolon (a value with characters other than letters and digits "
                 "needs quotes)");
  }
  now = scanner.next();
  if (now != jaas_token::end)
    return fault(scanner, now, "only one login module is allowed, but there is more text after the semicolon");
  out = std::move(found);
  return {};
}

}  // namespace kafka::client
