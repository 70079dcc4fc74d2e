// SPDX-License-Identifier: Apache-2.0
#include "net/tls/tls_context.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#if OPENSSL_VERSION_NUMBER >= 0x30000000L
#include <openssl/provider.h>
#endif

#include <algorithm>
#include <new>
#include <string_view>
#include <utility>

#include "base/error_parts.hpp"
#include "base/redact.hpp"
#include "base/syntax/pem.hpp"
#include "base/text.hpp"
#include "net/tls/cipher_suites.hpp"
#include "net/tls/key_files.hpp"
#include "net/tls/providers.hpp"
#include "net/tls/revocation_lists.hpp"
#include "net/tls/tls_library.hpp"
#include "net/tls/trusted_certificates.hpp"

namespace kafka::net {

namespace {

/// Why SSL_CTX_new has failed.
error explain_missing_context() {
  const bool lacks_memory = ERR_GET_REASON(ERR_peek_error()) == ERR_R_MALLOC_FAILURE;
  const std::string reason = take_openssl_reason();
  std::string details;
#if OPENSSL_VERSION_NUMBER >= 0x30000000L
  // The error queue does not name a provider that has failed to load.
  if (OSSL_PROVIDER_available(nullptr, "fips") != 1) {
    if (EVP_default_properties_is_fips_enabled(nullptr) == 1) {
      details = R"(; FIPS mode is on, but the provider "fips" is not loaded)";
    } else if (OSSL_PROVIDER_available(nullptr, "default") != 1) {
      details = R"(; neither the provider "default" nor "fips" is loaded)";
    }
  }
#endif
  if (lacks_memory && details.empty()) throw std::bad_alloc();
  return {client_errc::invalid_config,
          "OpenSSL cannot set up TLS: " + reason + details + "; check the providers in openssl.cnf (OPENSSL_CONF)"};
}

owned_context make_context(const SSL_METHOD* method, [[maybe_unused]] bool wants_fips, error& failure) {
  keep_openssl_at_exit();
  ERR_clear_error();
#if OPENSSL_VERSION_NUMBER >= 0x30000000L
  owned_context context(SSL_CTX_new_ex(nullptr, wants_fips ? "fips=yes" : nullptr, method));
#else
  owned_context context(SSL_CTX_new(method));
#endif
  if (!context) {
    failure = explain_missing_context();
    return nullptr;
  }
  // Require at least TLS 1.2, but keep a higher minimum that openssl.cnf has set.
  if (SSL_CTX_get_min_proto_version(context.get()) < TLS1_2_VERSION)
    SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION);
  SSL_CTX_set_options(context.get(), SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
  // The client does not resume TLS sessions, so OpenSSL need not cache them.
  SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  // SSL_MODE_RELEASE_BUFFERS is left off: it saves 34 KiB per idle connection, but halves the speed of small requests.
  SSL_CTX_set_mode(context.get(), SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  // Complete a lone certificate's chain from the truststore. Only in OpenSSL is that the default.
  SSL_CTX_clear_mode(context.get(), SSL_MODE_NO_AUTO_CHAIN);
  return context;
}

error allow_versions(SSL_CTX& context, const std::string& versions) {
  if (versions.empty()) return {};
  const std::string upper = to_upper(versions);
  const bool has_12 = upper.find("TLSV1.2") != std::string::npos;
  const bool has_13 = upper.find("TLSV1.3") != std::string::npos;
  if (!has_12 && !has_13) {
    return {client_errc::invalid_config,
            "ssl.enabled.protocols: neither TLSv1.2 nor TLSv1.3 is in \"" + quotable(versions) + '"'};
  }
  SSL_CTX_set_min_proto_version(&context, has_12 ? TLS1_2_VERSION : TLS1_3_VERSION);
  SSL_CTX_set_max_proto_version(&context, has_13 ? TLS1_3_VERSION : TLS1_2_VERSION);
  return {};
}

error present(SSL_CTX& context, const identity& own) {
  ERR_clear_error();
  bool is_taken = SSL_CTX_use_certificate(&context, own.chain.front().get()) == 1 &&
                  SSL_CTX_use_PrivateKey(&context, own.key.get()) == 1 && SSL_CTX_check_private_key(&context) == 1;
  for (std::size_t at = 1; is_taken && at < own.chain.size(); ++at) {
    is_taken = SSL_CTX_add1_chain_cert(&context, own.chain[at].get()) == 1;
  }
  if (is_taken) return {};
  return {client_errc::invalid_config,
          std::string(tls_library) + " rejected the configured certificate or key: " + take_openssl_reason()};
}

/// Reads a PEM text, or the file that another property names. `out` stays empty if neither is set.
error read_either(const char* text_property, const secret& text, const char* file_property, const std::string& file,
                  key_text& out) {
  if (!text.empty() && !file.empty()) {
    return error_parts::about(
        text_property,
        {client_errc::invalid_config, std::string("and ") + file_property + " are both set; remove one of them"}, " ");
  }
  if (!file.empty()) return read_file(file_property, file, out);
  out.property = text_property;
  out.bytes = text;
  return {};
}

error present_client(SSL_CTX& context, const security_config& config) {
  key_text key{{}, {}, config.key_password, "ssl.key.password"};
  key_text chain;
  identity own;
  if (error failure = read_either("ssl.keystore.key", config.key_pem, "ssl.key.location", config.key_location, key)) {
    return failure;
  }
  if (error failure = read_either("ssl.keystore.certificate.chain", config.certificate_pem, "ssl.certificate.location",
                                  config.certificate_location, chain)) {
    return failure;
  }
  if (!config.keystore_location.empty()) {
    if (!key.bytes.empty() || !chain.bytes.empty()) {
      return {client_errc::invalid_config, "ssl.keystore.location and " + (key.bytes.empty() ? chain : key).origin() +
                                               " are both set; remove one of them"};
    }
    key_text store{{}, {}, config.keystore_password, "ssl.keystore.password"};
    if (error failure = read_file("ssl.keystore.location", config.keystore_location, store)) return failure;
    store.key_password = config.key_password;
    store.key_password_property = "ssl.key.password";
    // Java uses ssl.key.password for the key in a PEM file.
    if (!config.key_password.empty() && is_pem(store.bytes.reveal())) {
      store.password = store.key_password;
      store.password_property = store.key_password_property;
    }
    if (error failure = read_identity(store, own)) return failure;
    return present(context, own);
  }
  if (key.bytes.empty() && chain.bytes.empty()) return {};
  if (chain.bytes.empty())
    return error_parts::about(
        key.origin(), {client_errc::invalid_config,
                       "its certificate is missing: set ssl.keystore.certificate.chain or ssl.certificate.location"});
  if (key.bytes.empty())
    return error_parts::about(chain.origin(), {client_errc::invalid_config,
                                               "its private key is missing: set ssl.keystore.key or ssl.key.location"});
  if (error failure = read_identity(key, chain, own)) return failure;
  return present(context, own);
}

error allow_curves(SSL_CTX& context, std::string names) {
  std::replace(names.begin(), names.end(), ',', ':');
  std::erase(names, ' ');
  ERR_clear_error();
  if (SSL_CTX_set1_groups_list(&context, names.c_str()) == 1) return {};
  ERR_clear_error();
  return {client_errc::invalid_config, "ssl.curves.list: " + std::string(tls_library) +
                                           " does not support one or more of the groups " + quotable(names)};
}

}  // namespace

std::shared_ptr<const tls_context> tls_context::make(const security_config& config, error& failure, tls_peer peer,
                                                     bool allows_empty_folder) {
  failure = load_providers(config.providers);
  if (failure) return nullptr;
  owned_context context = make_context(TLS_client_method(), is_fips_only(config.providers), failure);
  if (!context) return nullptr;
  failure = allow_versions(*context, config.tls_versions);
  prefer_quick_suites(*context);
  if (!failure && !config.cipher_suites.empty()) {
    const std::string why = allow_cipher_suites(*context, config.cipher_suites);
    if (!why.empty()) failure = {client_errc::invalid_config, "ssl.cipher.suites: " + why};
  }
  if (!failure && !config.curves.empty()) failure = allow_curves(*context, config.curves);
  if (!failure && config.check_certificate) failure = trust(*context, config, allows_empty_folder);
  if (!failure && peer.keeps_system_trust) static_cast<void>(trust(*context, {}, false));
  if (!failure && config.check_certificate && !config.crl_location.empty())
    failure = use_revocation_lists(*context, config.crl_location);
  if (!failure) failure = present_client(*context, config);
  if (failure) return nullptr;
  return std::shared_ptr<const tls_context>(
      new tls_context(context.release(), config.check_host_name, config.check_certificate, peer));
}

std::shared_ptr<const tls_context> tls_context::make_server(const std::string& chain_pem, const secret& key_pem,
                                                            const std::string& client_ca_pem,
                                                            bool needs_client_certificate, error& failure) {
  owned_context context = make_context(TLS_server_method(), false, failure);
  if (!context) return nullptr;
  identity own;
  failure = read_identity({"the server's key", key_pem}, {"the server's certificate", chain_pem}, own);
  if (!failure) failure = present(*context, own);
  if (!failure && !client_ca_pem.empty()) {
    std::vector<owned_certificate> authorities;
    failure = read_certificates({"the CA certificates for clients", client_ca_pem}, authorities);
    for (const owned_certificate& each : authorities) {
      if (X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), each.get()) != 1 ||
          SSL_CTX_add_client_CA(context.get(), each.get()) != 1) {
        throw std::bad_alloc();
      }
    }
    // Java's clients present the session tickets that they received. Without a session id context, OpenSSL would fail
    // the handshake of such a client.
    constexpr std::string_view name = "kafka";
    SSL_CTX_set_session_id_context(context.get(), reinterpret_cast<const unsigned char*>(name.data()), name.size());
    SSL_CTX_set_verify(context.get(),
                       SSL_VERIFY_PEER | (needs_client_certificate ? SSL_VERIFY_FAIL_IF_NO_PEER_CERT : 0), nullptr);
  }
  if (failure) return nullptr;
  return std::shared_ptr<const tls_context>(
      new tls_context(context.release(), false, !client_ca_pem.empty(), tls_peer::client));
}

tls_context::~tls_context() {
  SSL_CTX_free(context_);
}

}  // namespace kafka::net
