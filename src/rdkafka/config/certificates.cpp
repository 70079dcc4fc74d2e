// SPDX-License-Identifier: Apache-2.0
// Certificates and keys that programs pass in memory. They become the properties that take PEM.
#include <string>
#include <string_view>

#if KAFKA_WITH_TLS
#include <openssl/pem.h>
#endif

#include "net/tls/key_files.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/config/conf.hpp"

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
    return {client_errc::invalid_config, from.property + ": no private key can be read: " + net::take_openssl_reason()};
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
#else
error as_pem(const net::key_text&, rd_kafka_cert_type_t, rd_kafka_cert_enc_t, secret&) {
  return {client_errc::unsupported_feature, "this library was built without KAFKA_WITH_TLS"};
}
#endif

}  // namespace

}  // namespace kafka::rdkafka

rd_kafka_conf_res_t rd_kafka_conf_set_ssl_cert(rd_kafka_conf_t* conf, rd_kafka_cert_type_t type,
                                               rd_kafka_cert_enc_t encoding, const void* bytes, size_t size, char* text,
                                               size_t text_size) {
  const char* const name = type == RD_KAFKA_CERT_PUBLIC_KEY    ? "ssl.certificate.pem"
                           : type == RD_KAFKA_CERT_PRIVATE_KEY ? "ssl.key.pem"
                                                               : "ssl.ca.pem";
  if (!bytes) return conf->texts.set(name, nullptr, text, text_size);
  const kafka::net::key_text from{name, std::string_view(static_cast<const char*>(bytes), size),
                                  conf->texts.get("ssl.key.password"), "ssl.key.password"};
  kafka::secret pem;
  if (const kafka::error wrong = kafka::rdkafka::as_pem(from, type, encoding, pem)) {
    kafka::rdkafka::write_text(wrong.cause(), text, text_size);
    return RD_KAFKA_CONF_INVALID;
  }
  return conf->texts.set(name, std::string(pem.reveal()).c_str(), text, text_size);
}
