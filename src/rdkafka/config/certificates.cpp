// SPDX-License-Identifier: Apache-2.0
// Certificates and keys: those that programs pass in memory, and the files that properties name.
#include "rdkafka/config/certificates.hpp"

#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#if KAFKA_WITH_TLS
#include <openssl/pem.h>
#endif

#include <kafka/properties.hpp>

#include "client/config/property_names.hpp"
#include "net/tls/key_files.hpp"
#include "net/tls/providers.hpp"
#include "net/tls/tls_context.hpp"
#include "rdkafka/base/errors.hpp"

namespace kafka::rdkafka {

namespace {

#if KAFKA_WITH_TLS
error key_as_pem(const net::key_text& from, rd_kafka_cert_enc_t encoding, secret& out) {
  net::identity read;
  const net::owned_bio bytes = net::reading(from.bytes.reveal());
  std::string password(from.password.reveal());
  if (encoding == RD_KAFKA_CERT_ENC_PKCS12) {
    if (error wrong = net::read_identity(from, read)) return wrong;
  } else {
    read.key.reset(encoding == RD_KAFKA_CERT_ENC_DER
                       ? d2i_PrivateKey_bio(bytes.get(), nullptr)
                       : PEM_read_bio_PrivateKey(bytes.get(), nullptr, nullptr, password.data()));
  }
  const net::owned_bio pem = net::writing();
  if (!read.key || PEM_write_bio_PrivateKey(pem.get(), read.key.get(), nullptr, nullptr, 0, nullptr, nullptr) != 1) {
    return {client_errc::invalid_config,
            from.property + ": cannot read the private key: " + net::take_openssl_reason()};
  }
  out = net::written(*pem);
  return {};
}

error as_pem(const net::key_text& from, rd_kafka_cert_type_t type, rd_kafka_cert_enc_t encoding, secret& out) {
  if (type == RD_KAFKA_CERT_PRIVATE_KEY) return key_as_pem(from, encoding, out);
  net::identity read;
  const bool has_key = type == RD_KAFKA_CERT_PUBLIC_KEY && encoding == RD_KAFKA_CERT_ENC_PKCS12;
  if (error wrong = has_key ? net::read_identity(from, read) : net::read_certificates(from, read.chain)) return wrong;
  std::string pem;
  for (const net::owned_certificate& one : read.chain) net::append_pem(pem, *one);
  out = pem;
  return {};
}

/// Empty if `path` is no file of certificates: then the client of the token endpoint says what is wrong, or reads the
/// folder.
std::string authorities_in(const std::string& path) {
  net::key_text file;
  secret pem;
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(path, ignored) || net::read_file("https.ca.location", path, file) ||
      as_pem(file, RD_KAFKA_CERT_CA, RD_KAFKA_CERT_ENC_PEM, pem))
    return {};
  return std::string(pem.reveal());
}
#else
std::string authorities_in(const std::string&) {
  return {};
}

error as_pem(const net::key_text&, rd_kafka_cert_type_t, rd_kafka_cert_enc_t, secret&) {
  return {client_errc::unsupported_feature, "this library was built without KAFKA_WITH_TLS"};
}
#endif

/// What a client's configuration shows in place of ssl.key.pem.
constexpr const char* redacted = "(REDACTED)";

/// Of several certificates or keys, librdkafka uses the key store, else the text, else the file, else those in memory.
/// Authorities in memory replace all others.
security_config tls_settings(const rd_kafka_conf_t& conf) {
  admin_config all;
  for (const char* const name :
       {"ssl.cipher.suites", "ssl.curves.list", "ssl.key.location", "ssl.key.password", "ssl.key.pem",
        "ssl.certificate.location", "ssl.certificate.pem", "ssl.ca.location", "ssl.ca.pem", "ssl.keystore.location",
        "ssl.keystore.password", "ssl.crl.location", "ssl.providers", "enable.ssl.certificate.verification",
        "ssl.endpoint.identification.algorithm"}) {
    const std::string* const value = conf.texts.find_set(name);
    if (error why = value && *value != redacted ? set_property(all, name, *value) : error()) throw why;
  }
  security_config out = std::move(all.connection.security);
  if (const secret& more = conf.certificates[RD_KAFKA_CERT_CA]; !more.empty()) {
    out.ca_pem = more.reveal();
    out.ca_location.clear();
  }
  const auto choose = [&out](auto& text, std::string& file, const secret& in_memory) {
    if (text.empty() && file.empty()) text = in_memory.reveal();
    if (!out.keystore_location.empty()) text = std::string_view();
    if (!out.keystore_location.empty() || !text.empty()) file.clear();
  };
  choose(out.certificate_pem, out.certificate_location, conf.certificates[RD_KAFKA_CERT_PUBLIC_KEY]);
  choose(out.key_pem, out.key_location, conf.certificates[RD_KAFKA_CERT_PRIVATE_KEY]);
  return out;
}

}  // namespace

std::shared_ptr<const net::tls_context> load_certificates(rd_kafka_conf_t& conf,
                                                          const std::function<void(const std::string&)>& warn) {
  if (conf.texts.get("security.protocol") != "plaintext") {
    if (error why = net::load_providers(conf.texts.get("ssl.providers"))) throw why;
  }
  conf.token_authorities = authorities_in(conf.texts.get("https.ca.location"));
  if (!conf.texts.get("security.protocol").ends_with("ssl")) return nullptr;
  security_config settings = tls_settings(conf);
  error why;
  const bool has_certificate = !settings.certificate_location.empty() || !settings.certificate_pem.empty();
  if (has_certificate && settings.key_location.empty() && settings.key_pem.empty()) {
    // librdkafka only reads it.
    (void)net::tls_context::make({.protocol = security_protocol::ssl,
                                  .ca_location = std::exchange(settings.certificate_location, {}),
                                  .ca_pem = std::exchange(settings.certificate_pem, {})},
                                 why);
    if (why) throw why.with_context("ssl.certificate.location or ssl.certificate.pem");
    warn("the client's certificate has no key, so it is not presented: set ssl.key.location");
  }
  auto out = net::tls_context::make(settings, why, net::tls_peer::broker, true);
  if (why) throw client::with_both_names(why);
  if (!settings.check_certificate)
    warn("enable.ssl.certificate.verification is false: anyone can impersonate a broker");
  if (const std::string* const key = conf.texts.find_set("ssl.key.pem"); key && *key != redacted) {
    conf.certificates[RD_KAFKA_CERT_PRIVATE_KEY] = *key;  // for copies of this configuration
    (void)conf.texts.set("ssl.key.pem", redacted, nullptr, 0);
  }
  return out;
}

}  // namespace kafka::rdkafka

rd_kafka_conf_res_t rd_kafka_conf_set_ssl_cert(rd_kafka_conf_t* conf, rd_kafka_cert_type_t type,
                                               rd_kafka_cert_enc_t encoding, const void* bytes, size_t size, char* text,
                                               size_t text_size) {
  if (type < 0 || type >= RD_KAFKA_CERT__CNT || encoding < 0 || encoding >= RD_KAFKA_CERT_ENC__CNT) {
    kafka::rdkafka::write_text("Invalid certificate type or encoding", text, text_size);
    return RD_KAFKA_CONF_INVALID;
  }
  const char* const name = type == RD_KAFKA_CERT_PUBLIC_KEY    ? "ssl_certificate"
                           : type == RD_KAFKA_CERT_PRIVATE_KEY ? "ssl_key"
                                                               : "ssl_ca";
  kafka::secret pem;
  if (bytes) {
    const kafka::net::key_text from{name, std::string_view(static_cast<const char*>(bytes), size),
                                    conf->texts.get("ssl.key.password"), "ssl.key.password"};
    if (const kafka::error wrong = kafka::rdkafka::as_pem(from, type, encoding, pem)) {
      kafka::rdkafka::write_text(wrong.cause(), text, text_size);
      return RD_KAFKA_CONF_INVALID;
    }
  }
  conf->certificates[type] = std::move(pem);
  return RD_KAFKA_CONF_OK;
}
