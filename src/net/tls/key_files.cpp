// SPDX-License-Identifier: Apache-2.0
#include "net/tls/key_files.hpp"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdio>
#include <cstring>
#include <iterator>
#include <memory>
#include <system_error>
#include <utility>

#include "base/error_parts.hpp"
#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/syntax/pem.hpp"
#include "net/tls/certificates.hpp"
#include "net/tls/java_store.hpp"
#include "net/tls/jks.hpp"
#include "net/tls/pem_text.hpp"
#include "net/tls/pkcs12.hpp"
#include "system/file.hpp"

namespace kafka::net {

namespace {

constexpr std::size_t file_bytes_max = 16U << 20U;

/// Provides the password of a key to OpenSSL's PEM_read_* functions, which would otherwise prompt on the terminal.
struct pem_password {
  std::string_view text;
  bool was_asked = false;

  static int copy_password(char* to, int room, int, void* self) noexcept {
    auto& password = *static_cast<pem_password*>(self);
    password.was_asked = true;
    if (password.text.empty() || password.text.size() > static_cast<std::size_t>(room)) return -1;
    std::memcpy(to, password.text.data(), password.text.size());
    return static_cast<int>(password.text.size());
  }
};

error read_pem_certificates(const key_text& text, std::vector<owned_certificate>& out) {
  const secret lines = with_line_feeds(text.bytes.reveal());
  const owned_bio bio = reading(lines.reveal());
  const std::size_t before = out.size();
  pem_password none;
  ERR_clear_error();
  // This also reads TRUSTED CERTIFICATE, whose settings for trusted and rejected uses OpenSSL applies when it verifies.
  while (owned_certificate one{PEM_read_bio_X509_AUX(bio.get(), nullptr, &pem_password::copy_password, &none)}) {
    out.push_back(std::move(one));
  }
  const bool is_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string reason = take_openssl_reason();
  if (!is_end) {
    return unusable(text, "certificate " + std::to_string(out.size() - before + 1) + " cannot be read: " + reason);
  }
  if (out.size() == before) return unusable(text, "no certificate was found (-----BEGIN CERTIFICATE-----)");
  return {};
}

error read_pem_key(const key_text& text, owned_key& out) {
  keep_openssl_at_exit();
  const secret lines = with_line_feeds(text.bytes.reveal());
  pem_password password{text.password.reveal()};
  ERR_clear_error();
  out.reset(PEM_read_bio_PrivateKey(reading(lines.reveal()).get(), nullptr, &pem_password::copy_password, &password));
  const bool is_missing = lines.reveal().find("PRIVATE KEY-----") == std::string_view::npos;
  const std::string reason = take_openssl_reason();
  if (out) return {};
  if (password.was_asked) {
    return unusable(text, password.text.empty()
                              ? "the private key is encrypted: set " + text.password_property
                              : text.password_property + " does not decrypt the private key (" + reason + ")");
  }
  if (is_missing) return unusable(text, "no private key was found (-----BEGIN PRIVATE KEY-----)");
  return unusable(text, "the private key cannot be read: " + reason);
}

/// Reads a PKCS#12, JKS or JCEKS file.
error read_store(const key_text& text, bool wants_key, store_content& out) {
  keep_openssl_at_exit();
  const std::string why = looks_like_jks(text.bytes.reveal()) || looks_like_jceks(text.bytes.reveal())
                              ? read_java_store(text, wants_key, out)
                              : read_pkcs12(text, wants_key, out);
  return why.empty() ? error() : unusable(text, why);
}

/// Builds the chain: the key's own certificate first, and after each certificate its issuer. Leaves out unrelated
/// certificates.
error assemble(const key_text& text, owned_key key, std::vector<owned_certificate> certificates, identity& out) {
  const auto own = std::ranges::find_if(
      certificates, [&](const owned_certificate& each) { return X509_check_private_key(each.get(), key.get()) == 1; });
  ERR_clear_error();
  if (own == certificates.end()) {
    return unusable(text, certificates.empty() ? "a private key was found, but no certificate"
                                               : "the private key does not match the certificate \"" +
                                                     subject_of(*certificates.front()) + "\"");
  }
  out.chain.clear();
  for (auto next = own; next != certificates.end();) {
    out.chain.push_back(std::move(*next));
    certificates.erase(next);
    X509* const last = out.chain.back().get();
    next = std::ranges::find_if(certificates, [last](const owned_certificate& each) {
      return X509_check_issued(each.get(), last) == X509_V_OK;
    });
  }
  out.key = std::move(key);
  return {};
}

enum class format { pem, der, java, unknown };

format format_of(std::string_view bytes) {
  if (looks_like_jks(bytes) || looks_like_jceks(bytes)) return format::java;
  if (is_pem(bytes)) return format::pem;
  return bytes.starts_with('\x30') ? format::der : format::unknown;
}

const char* why_unknown(const key_text& text) {
  return text.bytes.empty() ? "it is empty" : "the format is not PEM, PKCS#12 or JKS";
}

}  // namespace

error unusable(const key_text& text, const std::string& why) {
  const error failure(client_errc::invalid_config, why);
  return text.path.empty() ? error_parts::about(text.property, failure)
                           : error_parts::about(text.property, failure.with_context(text.path)).about_file();
}

error read_file(const std::string& property, const std::string& path, key_text& out) {
  out.property = property;
  out.path = path;
  const system::owned_file file = system::open_for_reading(path);
  if (!file) return unusable(out, std::generic_category().message(errno));
  // The file may hold a private key. Disable stdio's buffer and wipe each block after use, so that no copy stays in
  // memory.
  std::setvbuf(file.get(), nullptr, _IONBF, 0);
  std::string bytes;
  std::size_t filled = 0;
  std::size_t count = 0;
  do {
    filled += count;
    if (bytes.size() - filled == 0) {
      std::string larger(std::max<std::size_t>(64U << 10U, bytes.size() * 4), '\0');
      std::copy_n(bytes.begin(), filled, larger.begin());
      OPENSSL_cleanse(bytes.data(), bytes.size());
      bytes = std::move(larger);
    }
    errno = 0;
    count = std::fread(bytes.data() + filled, 1, bytes.size() - filled, file.get());
  } while (count != 0 && filled + count <= file_bytes_max);
  const int failure = std::ferror(file.get()) != 0 ? errno : 0;
  out.bytes = std::string_view(bytes).substr(0, filled);
  OPENSSL_cleanse(bytes.data(), bytes.size());
  if (failure != 0) return unusable(out, std::generic_category().message(failure));
  if (count != 0) return unusable(out, "the file is larger than 16 MiB, which is too large for keys or certificates");
  return {};
}

std::string why_file_is_locked(const key_text& text) {
  return text.password.empty() ? "the file is encrypted: set " + text.password_property
                               : text.password_property + " does not decrypt the file";
}

std::string why_key_is_locked(const key_text& text) {
  if (!text.key_password.empty()) return text.key_password_property + " does not decrypt the private key";
  if (text.password.empty()) return "the private key is encrypted: set " + text.password_property;
  return text.password_property + " does not decrypt the private key" +
         (text.key_password_property.empty() ? ""
                                             : "; if the key has its own password, set " + text.key_password_property);
}

error read_certificates(const key_text& text, std::vector<owned_certificate>& out) {
  keep_openssl_at_exit();
  const std::string_view bytes = text.bytes.reveal();
  const format kind = format_of(bytes);
  if (kind == format::pem) return read_pem_certificates(text, out);
  if (kind == format::unknown) return unusable(text, why_unknown(text));
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  if (kind == format::der) {
    if (owned_certificate one{d2i_X509(nullptr, &at, static_cast<long>(bytes.size()))}) {
      out.push_back(std::move(one));
      return {};
    }
  }
  store_content content;
  if (error failure = read_store(text, false, content)) return failure;
  if (content.certificates.empty()) return unusable(text, "the key store contains no certificate");
  std::ranges::move(content.certificates, std::back_inserter(out));
  return {};
}

error read_private_key(const key_text& text, owned_key& out) {
  const std::string_view bytes = text.bytes.reveal();
  const format kind = format_of(bytes);
  // Wrap DER, or its plain base64 (which begins with M), into a PEM text. Anything else is read as PEM directly.
  if (kind != format::der && (kind != format::unknown || !bytes.starts_with('M'))) return read_pem_key(text, out);
  const std::string label = text.password.empty() ? "PRIVATE KEY-----" : "ENCRYPTED PRIVATE KEY-----";
  secret_text pem;
  pem += "-----BEGIN " + label;
  if (kind == format::der) {
    append_base64(pem, bytes);
  } else {
    for (const char each : bytes) pem.push_back(each == '\r' || each == '\n' ? ' ' : each);
  }
  pem += "-----END " + label;
  key_text wrapped = text;
  wrapped.bytes = pem.view();
  return read_pem_key(wrapped, out);
}

error read_identity(const key_text& text, identity& out) {
  const format kind = format_of(text.bytes.reveal());
  if (kind == format::pem) return read_identity(text, text, out);
  if (kind == format::unknown) return unusable(text, why_unknown(text));
  store_content content;
  if (error failure = read_store(text, true, content)) return failure;
  if (!content.key) return unusable(text, "the key store contains no private key");
  return assemble(text, std::move(content.key), std::move(content.certificates), out);
}

error read_identity(const key_text& key, const key_text& chain, identity& out) {
  owned_key own;
  if (error failure = read_pem_key(key, own)) return failure;
  std::vector<owned_certificate> certificates;
  if (error failure = read_certificates(chain, certificates)) return failure;
  return assemble(key, std::move(own), std::move(certificates), out);
}

}  // namespace kafka::net
