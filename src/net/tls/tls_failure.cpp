// SPDX-License-Identifier: Apache-2.0
#include "net/tls/tls_failure.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <chrono>
#include <climits>

#include "base/error_parts.hpp"
#include "base/text.hpp"
#include "net/tls/certificates.hpp"
#include "net/tls/tls_library.hpp"

namespace kafka::net {

namespace {

/// Whether the alert is about a certificate. TLS libraries differ in which alert they send to reject one.
bool is_about_certificate(int alert) noexcept {
  return (alert >= SSL_AD_BAD_CERTIFICATE && alert <= SSL_AD_CERTIFICATE_UNKNOWN) || alert == SSL_AD_UNKNOWN_CA ||
         alert == SSL_AD_ACCESS_DENIED || alert == 116;  // certificate_required
}

/// The first bytes of a peer that does not use TLS, for an error text.
std::string greeting_text(std::string_view greeting) {
  std::string text;
  for (const char each : greeting) {
    if (each == '\r' || each == '\n') break;
    if (const auto code = static_cast<unsigned char>(each); code < 0x20 || code >= 0x7F) {
      text.clear();
      for (const char byte : greeting) {
        if (!text.empty()) text += ' ';
        append_hex_byte(text, byte);
      }
      return text;
    }
    text += each;
  }
  return '"' + text + '"';
}

bool lacks_certificate(const tls_progress& at, int alert) noexcept {
  // When a required client certificate is missing, Kafka sends the alert bad_certificate. Servers that use OpenSSL send
  // certificate_required or, with TLS 1.2, handshake_failure.
  return at.was_asked && !at.was_accepted && !SSL_get_certificate(at.connection) &&
         (is_about_certificate(alert) || alert == SSL_AD_HANDSHAKE_FAILURE);
}

error explain_alert(const tls_progress& at, int alert) {
  const std::string reported = std::string(" (alert: ") + SSL_alert_desc_string_long(alert) + ")";
  const std::string who = at.who();
  if (lacks_certificate(at, alert)) {
    return error_parts::mended_by(remedy::keystore,
                                  {client_errc::authentication_failed, who + " requires a client certificate"},
                                  ": set ssl.keystore.location, or ssl.keystore.certificate.chain and " +
                                      setting_for(at.peer, "ssl.keystore.key") + reported);
  }
  const X509* const own = SSL_get_certificate(at.connection);
  if (own && is_about_certificate(alert) && !at.was_accepted) {
    const std::string when = untimely(*own, std::chrono::system_clock::now());
    const std::string advice = at.peer == tls_peer::client ? "" : ": it must be issued by a CA that " + who + " trusts";
    return error_parts::mended_by(
        remedy::own_certificate,
        {client_errc::authentication_failed, who + " rejected our certificate \"" + subject_of(*own) + "\"" +
                                                 (when.empty() ? advice : ", which " + when) + reported});
  }
  if (at.is_ready) return {client_errc::connection_lost, who + " closed the TLS connection" + reported};
  switch (alert) {
    case SSL_AD_PROTOCOL_VERSION:
      return error_parts::mended_by(
          remedy::tls_versions,
          {client_errc::authentication_failed,
           who + " supports none of the TLS versions in " + setting_for(at.peer, "ssl.enabled.protocols") + reported});
    case SSL_AD_HANDSHAKE_FAILURE:
    case SSL_AD_INSUFFICIENT_SECURITY:
      return error_parts::mended_by(
          remedy::cipher_suites,
          {client_errc::authentication_failed, who + " found no common cipher suite, or requires a client certificate"},
          ": see ssl.cipher.suites, " + setting_for(at.peer, "ssl.enabled.protocols") + " and ssl.keystore.location" +
              reported);
    case SSL_AD_INTERNAL_ERROR:
    case SSL_AD_USER_CANCELLED:
    case SSL_AD_BAD_RECORD_MAC:
      return {client_errc::connection_lost, who + " aborted the TLS handshake" + reported};
    default:
      return {client_errc::authentication_failed, who + " rejected the TLS handshake" + reported};
  }
}

}  // namespace

error explain_tls_failure(const tls_progress& at, unsigned long first_error) {
  const auto code = static_cast<openssl_error>(first_error);
  const int reason = ERR_GET_REASON(code);
  if (ERR_GET_LIB(code) == ERR_LIB_SSL) {
    if (reason == SSL_R_CERTIFICATE_VERIFY_FAILED && at.objection) return at.objection;
    if (reason > SSL_AD_REASON_OFFSET && reason <= SSL_AD_REASON_OFFSET + UCHAR_MAX) {
      return explain_alert(at, reason - SSL_AD_REASON_OFFSET);
    }
  }
  const char* const known = ERR_reason_error_string(code);
  const std::string text = known ? known : "out of memory";
  const bool is_broken = at.is_ready || !known || reason == SSL_R_DECRYPTION_FAILED_OR_BAD_RECORD_MAC;
  if (is_broken) return {client_errc::connection_lost, "the TLS connection failed: " + text};
  const bool is_old = reason == SSL_R_UNSUPPORTED_PROTOCOL || reason == SSL_R_WRONG_SSL_VERSION;
  const std::string impossible = "cannot establish a TLS connection with " + at.who();
  if (!is_old) return {client_errc::authentication_failed, impossible + ": " + text};
  return error_parts::mended_by(remedy::tls_versions, {client_errc::authentication_failed, impossible},
                                ": " + text + " (see " + setting_for(at.peer, "ssl.enabled.protocols") +
                                    "; versions older than TLSv1.2 are insecure)");
}

bool is_tls_greeting(std::string_view greeting) noexcept {
  // Each record begins with its type, 20 to 24, and a version, 3.x.
  return (greeting.empty() || (greeting[0] >= 20 && greeting[0] <= 24)) && (greeting.size() < 2 || greeting[1] == 3);
}

error explain_greeting(const tls_progress& at, std::string_view greeting) {
  const std::string why = at.who() + " does not use TLS: its first bytes were " + greeting_text(greeting);
  if (at.peer == tls_peer::client) return {client_errc::not_kafka, why};
  return error_parts::mended_by(remedy::protocol, {client_errc::not_kafka, why + "; this may be a plaintext port"},
                                " (" + setting_for(at.peer, "security.protocol") + ")");
}

}  // namespace kafka::net
