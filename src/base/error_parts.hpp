// SPDX-License-Identifier: Apache-2.0
// What the library decides by when it has an error. Texts are for people: no code searches them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka {

/// What may mend the cause of an error. diagnosis.cpp has a sentence for each that connections meet.
enum class remedy : std::uint8_t {
  none,
  cipher_suites,
  tls_versions,
  token_file,
  token_scope,
  token_credentials,
  token_rights,
  proxy,
  protocol,         ///< TLS where the port has none, or the reverse
  https,            ///< a URL that begins with https://
  mechanism,        ///< another SASL mechanism
  truststore,       ///< the authority of the peer's certificate
  host_name,        ///< a name that the peer's certificate has
  renewal,          ///< of the peer's certificate; or this machine's clock is wrong
  own_certificate,  ///< another one
  keystore,         ///< a certificate of our own
  retry_later,      ///< the peer is busy or broken
  token_assertion,  ///< its file, key or claims
  token_identity,   ///< the managed identity, or the query that names it
  revoked,          ///< the peer needs a new certificate
  revocation_list,  ///< a current one from the issuer of the peer's certificate
  value,            ///< a setting's value, which the cause repeats
  continued_value,  ///< a backslash at the end of the line before
};

/// What is known of an error besides its code. The cause is `subject + separator + problem + advice`.
struct error_fields {
  /// The peer of a connection, or the setting at fault. More context makes it a part of the problem.
  std::string subject = {};
  std::string separator = {};
  std::string problem = {};
  std::string advice = {};
  kafka::remedy remedy = kafka::remedy::none;
  bool lacks_token = false;
  std::optional<topic_partition> partition = {};
  std::optional<std::int64_t> next_offset = {};
  std::error_code underlying = {};
};

/// Reads and replaces the fields of errors.
struct error_parts {
  [[nodiscard]] static const error_fields& fields_of(const error& why) noexcept;
  /// `why` with these fields, and the texts that follow from them.
  [[nodiscard]] static error with_fields(const error& why, error_fields fields);

  /// `why` with `subject` before its cause.
  [[nodiscard]] static error about(std::string_view subject, const error& why, std::string_view separator = ": ");
  [[nodiscard]] static std::string_view subject_of(const error& why) noexcept { return fields_of(why).subject; }
  [[nodiscard]] static error rename_subject(const error& why, std::string name);
  [[nodiscard]] static error without_subject(const error& why);
  /// For an error that stands for several partitions.
  [[nodiscard]] static error without_partition(const error& why);

  /// `why` with the underlying code of `last`, if that is set. The text does not change.
  [[nodiscard]] static error caused_by(const error& last, const error& why);

  /// `why` with `advice` after its cause.
  [[nodiscard]] static error mended_by(remedy what, const error& why, std::string_view advice = {});
  [[nodiscard]] static remedy remedy_of(const error& why) noexcept { return fields_of(why).remedy; }
  /// The cause without its advice.
  [[nodiscard]] static std::string_view problem_of(const error& why) noexcept {
    return std::string_view(why.cause()).substr(0, why.cause().size() - fields_of(why).advice.size());
  }

  /// `why` there is no token to log in with. It says nothing of the brokers.
  [[nodiscard]] static error lacking_token(const error& why);
  [[nodiscard]] static bool lacks_token(const error& why) noexcept { return fields_of(why).lacks_token; }
};

}  // namespace kafka
