// SPDX-License-Identifier: Apache-2.0
// Reads certificates and private keys in the formats PEM, DER, PKCS#12, JKS and JCEKS.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>

#include "net/tls/openssl_objects.hpp"

namespace kafka::net {

/// The key and certificates that a client or server presents.
struct identity {
  owned_key key = {};
  /// The certificate of the key, then those of its issuers as far as they are known.
  std::vector<owned_certificate> chain = {};
};

/// What a key store contains.
struct store_content {
  /// The first private key of the store. Null if the store has none, or if only its certificates were requested.
  owned_key key = {};
  std::vector<owned_certificate> certificates = {};
};

/// The content of a key, certificate or key store, with its passwords and, for error messages, the property and file
/// that it comes from.
struct key_text {
  std::string property;
  secret bytes;
  /// The password of the file, and the property that contains it.
  secret password = {};
  std::string password_property = {};
  /// For key stores whose private key has a password of its own.
  secret key_password = {};
  std::string key_password_property = {};
  std::string path = {};

  /// Names the source of the bytes in error messages.
  [[nodiscard]] std::string origin() const { return path.empty() ? property : property + ": " + path; }
};

/// Returns an invalid_config error whose message names the property and the file of `text`, followed by `why`.
[[nodiscard]] error unusable(const key_text& text, const std::string& why);

/// Reads a file of at most 16 MiB. The error is invalid_config with `property`, the file and the reason.
[[nodiscard]] error read_file(const std::string& property, const std::string& path, key_text& out);

/// Why the password does not open a key store, and what to set.
[[nodiscard]] std::string why_file_is_locked(const key_text& text);

/// Why no password opens the private key of a key store, and what to set.
[[nodiscard]] std::string why_key_is_locked(const key_text& text);

/// Appends all certificates of a PEM text, a PKCS#12, JKS or JCEKS file, or a DER certificate. It is an error if there
/// is none. The errors of this function, read_private_key() and read_identity() are invalid_config, and contain no keys
/// or passwords.
[[nodiscard]] error read_certificates(const key_text& text, std::vector<owned_certificate>& out);

/// Reads a key without a certificate: PEM or, as Java's clients also accept, PKCS#8 as DER or plain base64.
[[nodiscard]] error read_private_key(const key_text& text, owned_key& out);

/// Reads key and chain from one PKCS#12 or JKS file or PEM text.
[[nodiscard]] error read_identity(const key_text& text, identity& out);

/// Reads the private key from the PEM text `key`, and its certificates from `chain`.
[[nodiscard]] error read_identity(const key_text& key, const key_text& chain, identity& out);

}  // namespace kafka::net
