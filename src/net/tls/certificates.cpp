// SPDX-License-Identifier: Apache-2.0
#include "net/tls/certificates.hpp"

#include <openssl/asn1.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string_view>
#include <vector>

#include "base/error_parts.hpp"
#include "base/syntax/phrases.hpp"
#include "net/tls/openssl_objects.hpp"
#include "net/tls/revocation_lists.hpp"
#include "net/tls/tls_library.hpp"
#include "system/addresses.hpp"

namespace kafka::net {

namespace {

constexpr std::size_t text_bytes_max = 200;
constexpr std::size_t hosts_shown_max = 8;

using asn1_time_ptr = std::unique_ptr<ASN1_TIME, decltype(&ASN1_TIME_free)>;
using names_ptr = std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)>;

/// Shortens a text from the peer's certificate and replaces its control characters, so that the peer cannot put line
/// feeds or escape sequences into a log.
std::string tame(std::string_view text) {
  std::string out(text.substr(0, text_bytes_max));
  if (text.size() > out.size()) out += "...";
  std::ranges::replace_if(out, [](char each) { return static_cast<unsigned char>(each) < 0x20 || each == 0x7F; }, '?');
  return out;
}

std::string name_text(const X509_NAME* name) {
  const owned_bio bio = writing();
  X509_NAME_print_ex(bio.get(), name, 0, XN_FLAG_RFC2253 & ~static_cast<unsigned long>(ASN1_STRFLGS_ESC_MSB));
  const std::string_view text = written(*bio);
  return text.empty() ? "(no name)" : tame(text);
}

std::string_view bytes_of(const ASN1_STRING* text) {
  return {reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<std::size_t>(ASN1_STRING_length(text))};
}

std::string time_text(const ASN1_TIME* time) {
  const asn1_time_ptr full(ASN1_TIME_to_generalizedtime(time, nullptr), &ASN1_TIME_free);
  if (!full) return "an unreadable date";
  const std::string digits(bytes_of(full.get()));  // YYYYMMDDhhmm, and more
  return digits.substr(0, 4) + '-' + digits.substr(4, 2) + '-' + digits.substr(6, 2) + ' ' + digits.substr(8, 2) + ':' +
         digits.substr(10, 2) + " UTC";
}

/// False if either time is unreadable.
bool is_before(const ASN1_TIME* earlier, const ASN1_TIME* later) {
  int days = 0;
  int seconds = 0;
  return ASN1_TIME_diff(&days, &seconds, earlier, later) == 1 && (days > 0 || seconds > 0);
}

asn1_time_ptr asn1_time(std::chrono::system_clock::time_point time) {
  return {ASN1_TIME_set(nullptr, std::chrono::system_clock::to_time_t(time)), &ASN1_TIME_free};
}

std::string address_text(std::string_view bytes) {
  const std::string text = system::address_text(bytes);
  return text.empty() ? "an unreadable address" : text;
}

/// The host names and addresses in the certificate; empty if it has none.
std::string named_hosts(const x509_st& certificate) {
  const names_ptr names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  std::vector<std::string> hosts;
  for (openssl_size at = 0; at < sk_GENERAL_NAME_num(names.get()); ++at) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), at);
    if (name->type == GEN_DNS) hosts.push_back(tame(bytes_of(name->d.dNSName)));
    if (name->type == GEN_IPADD) hosts.push_back(address_text(bytes_of(name->d.iPAddress)));
  }
  return join_first(hosts, hosts_shown_max);
}

/// The host names and addresses in the certificate. If it has none, returns its subject, because verifiers then use the
/// common name.
std::string hosts_text(const x509_st& certificate) {
  std::string hosts = named_hosts(certificate);
  if (hosts.empty()) hosts.append("\"").append(subject_of(certificate)).append("\"");
  return hosts;
}

error untrusted(std::string why) {
  return {client_errc::authentication_failed, std::move(why)};
}

bool is_signed_by_own_key(X509& certificate) {
  EVP_PKEY* const key = X509_get0_pubkey(&certificate);
  const bool is_own = key && X509_verify(&certificate, key) == 1;
  ERR_clear_error();
  return is_own;
}

/// The error for a certificate that leads to no trusted CA. On a client, it also says which setting to change. On a
/// server, it only says what is wrong.
error explain_trust(const certificate_finding& finding, const std::string& owner) {
  // BoringSSL has no code of its own for a self-signed certificate whose key usage is not that of a CA.
  const bool is_self_signed =
      finding.code == X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT ||
      (finding.code == X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY && is_signed_by_own_key(*finding.certificate));
  const std::string issuer = name_text(X509_get_issuer_name(finding.certificate));
  const error why = untrusted(owner + (is_self_signed ? " is self-signed and not trusted"
                                                      : " was issued by \"" + issuer + "\", which is not trusted"));
  if (finding.host.empty()) return why;
  return error_parts::mended_by(
      remedy::truststore, why,
      (is_self_signed ? ": if it is the expected certificate, add it to " : ": add the certificate of that CA to ") +
          setting_for(finding.peer, "ssl.truststore.location"));
}

error explain_revocation(const certificate_finding& finding, const std::string& owner) {
  std::string why = owner + " cannot be trusted: \"" + subject_of(*finding.certificate) + "\" was revoked";
  X509_REVOKED* entry = nullptr;
  if (finding.list && X509_CRL_get0_by_cert(finding.list, &entry, finding.certificate) == 1)
    why += " on " + time_text(X509_REVOKED_get0_revocationDate(entry));
  return error_parts::mended_by(remedy::revoked, untrusted(why + " (ssl.crl.location)"),
                                "; the broker's operator must replace it");
}

error explain_revocation_list(const certificate_finding& finding, const std::string& owner) {
  std::string why = owner + " cannot be checked: the revocation list of \"" +
                    name_text(X509_get_issuer_name(finding.certificate)) + "\" ";
  if (finding.code == X509_V_ERR_UNABLE_TO_GET_CRL) {
    why += "is missing";
  } else if (finding.code == X509_V_ERR_CRL_HAS_EXPIRED && finding.list) {
    why += "expired on " + time_text(X509_CRL_get0_nextUpdate(finding.list));
  } else if (finding.code == X509_V_ERR_CRL_NOT_YET_VALID && finding.list) {
    why += "is not valid before " + time_text(X509_CRL_get0_lastUpdate(finding.list));
  } else {
    why += std::string("was rejected (") + X509_verify_cert_error_string(finding.code) + ")";
  }
  return error_parts::mended_by(remedy::revocation_list, untrusted(why),
                                ": put a current list from that CA in ssl.crl.location");
}

}  // namespace

std::string subject_of(const x509_st& certificate) {
  return name_text(X509_get_subject_name(&certificate));
}

std::vector<shown_certificate> show_certificates(const std::string& pem, std::chrono::system_clock::time_point now) {
  std::vector<shown_certificate> all;
  const owned_bio from = reading(pem);
  const asn1_time_ptr today = asn1_time(now);
  while (const owned_certificate one{PEM_read_bio_X509(from.get(), nullptr, nullptr, nullptr)}) {
    const std::string subject = subject_of(*one);
    const std::string issuer = name_text(X509_get_issuer_name(one.get()));
    const std::string hosts = named_hosts(*one);
    int days = 0;
    int seconds = 0;
    ASN1_TIME_diff(&days, &seconds, today.get(), X509_get0_notAfter(one.get()));
    if (seconds < 0) --days;  // round down, so that an expiry an hour ago gives a negative number
    const ASN1_TIME* const from_when = X509_get0_notBefore(one.get());
    const bool has_begun = !is_before(today.get(), from_when);
    all.push_back({'"' + subject + '"' + (hosts.empty() ? "" : " for " + hosts) +
                       (issuer == subject ? ", self-signed" : ", issued by \"" + issuer + '"'),
                   days, has_begun ? "" : time_text(from_when)});
  }
  ERR_clear_error();
  return all;
}

std::string untimely(const x509_st& certificate, std::chrono::system_clock::time_point now) {
  const asn1_time_ptr time = asn1_time(now);
  const ASN1_TIME* from = X509_get0_notBefore(&certificate);
  const ASN1_TIME* until = X509_get0_notAfter(&certificate);
  if (is_before(until, time.get())) return "expired on " + time_text(until);
  if (is_before(time.get(), from)) {
    return "is not valid before " + time_text(from) + ", and the system time is " + time_text(time.get());
  }
  return "";
}

error explain(const certificate_finding& finding) {
  const bool is_of_client = finding.host.empty();
  const std::string owner = is_of_client ? "the client's certificate" : "the certificate of " + finding.host;
  if (lacks_revocation_list(finding.code)) return explain_revocation_list(finding, owner);
  switch (finding.code) {
    case X509_V_ERR_CERT_REVOKED:
      return explain_revocation(finding, owner);
    case X509_V_ERR_CERT_HAS_EXPIRED:
    case X509_V_ERR_CERT_NOT_YET_VALID: {
      // The invalid certificate may belong to an issuer and not to the peer, so the message names its subject.
      const std::string when = untimely(*finding.certificate, finding.now);
      const std::string operated_by =
          is_of_client ? "" : "; " + std::string(name_of(finding.peer)) + "'s operator must renew it";
      return error_parts::mended_by(
          remedy::renewal, untrusted(owner + " cannot be trusted: \"" + subject_of(*finding.certificate) + "\" " +
                                     (when.empty() ? "is not currently valid" : when) + operated_by));
    }
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return explain_trust(finding, owner);
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return error_parts::mended_by(
          remedy::host_name,
          untrusted("the certificate is for " + hosts_text(*finding.certificate) + ", not for " + finding.host),
          ": connect using a name in the certificate, or set " +
              setting_for(finding.peer, "ssl.endpoint.identification.algorithm") +
              " to an empty value to disable host name verification");
    default:
      return untrusted(owner + " was rejected: " + X509_verify_cert_error_string(finding.code) + " (\"" +
                       subject_of(*finding.certificate) + "\")");
  }
}

}  // namespace kafka::net
