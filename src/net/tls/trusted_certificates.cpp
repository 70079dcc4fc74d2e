// SPDX-License-Identifier: Apache-2.0
#include "net/tls/trusted_certificates.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <new>
#include <system_error>

#include "base/error_parts.hpp"
#include "net/tls/key_files.hpp"
#include "net/tls/system_bundle.hpp"
#include "system/file.hpp"
#include "system/trust_store.hpp"

namespace kafka::net {

namespace {

namespace fs = std::filesystem;

/// Whether the binary brings its own OpenSSL to other systems, where the paths built into it may not fit.
#ifdef KAFKA_OWN_OPENSSL
constexpr bool has_own_openssl = true;
#else
constexpr bool has_own_openssl = false;
#endif

void add(X509_STORE& store, const std::vector<owned_certificate>& certificates) {
  for (const owned_certificate& each : certificates) {
    if (X509_STORE_add_cert(&store, each.get()) != 1) throw std::bad_alloc();
  }
}

error trust_folder(X509_STORE& store, const security_config& config, bool may_be_empty) {
  std::vector<owned_certificate> certificates;
  for (const std::string& path : files_at(config.ca_location)) {
    key_text file{{}, {}, config.ca_password, "ssl.truststore.password"};
    // Errors are ignored, because the folder may also contain files that are not certificates.
    if (!read_file("ssl.truststore.location", path, file)) static_cast<void>(read_certificates(file, certificates));
  }
  if (certificates.empty() && !may_be_empty) {
    return error_parts::about("ssl.truststore.location",
                              {client_errc::invalid_config,
                               "no file in the directory " + config.ca_location + " contains a certificate"})
        .about_file();
  }
  add(store, certificates);
  return {};
}

error trust_file(X509_STORE& store, const security_config& config) {
  key_text file{{}, {}, config.ca_password, "ssl.truststore.password"};
  std::vector<owned_certificate> certificates;
  if (error failure = read_file("ssl.truststore.location", config.ca_location, file)) return failure;
  if (error failure = read_certificates(file, certificates)) return failure;
  add(store, certificates);
  return {};
}

/// Whether `folder` has files that OpenSSL can look up by hash, with names such as 4042bcee.0.
bool has_hashed_files(const std::string& folder) {
  constexpr std::size_t hash_size = 8;
  std::error_code failure;
  for (fs::directory_iterator at(system::to_path(folder), failure), end; !failure && at != end; at.increment(failure)) {
    const std::string name = system::to_text(at->path().filename());
    if (name.find_first_not_of("0123456789abcdef") == hash_size && name[hash_size] == '.') return true;
  }
  return false;
}

/// Whether an OpenSSL from another system finds this system's certificate directory at its default `folder`, but
/// nothing at its default bundle `file`. The caller then looks for the system's bundle under other names. Never true
/// for an OpenSSL that is installed here, which has its openssl.cnf: its paths define what the system trusts, even
/// without a bundle.
bool misses_system_bundle(const std::string& file, const std::string& folder) {
  std::error_code ignored;
  const auto is_there = [&](const fs::path& path) {
    return fs::symlink_status(path, ignored).type() != fs::file_type::not_found;
  };
  fs::path bundle = system::to_path(file);
  if (is_there(bundle) || (!has_own_openssl && is_there(bundle.replace_filename("openssl.cnf")))) return false;
  return std::ranges::any_of(system::trusted_directories(),
                             [&](const char* each) { return fs::equivalent(system::to_path(folder), each, ignored); });
}

error trust_system_store(X509_STORE& store) {
  std::vector<owned_certificate> certificates;
  for (const std::string& bytes : system::trust_store_certificates()) {
    const auto* first = reinterpret_cast<const unsigned char*>(bytes.data());
    owned_certificate parsed(d2i_X509(nullptr, &first, static_cast<long>(bytes.size())));
    if (parsed) certificates.push_back(std::move(parsed));
  }
  ERR_clear_error();
  add(store, certificates);
  if (!certificates.empty()) return {};
  return error_parts::about("ssl.truststore.location",
                            {client_errc::invalid_config,
                             "is not set, and the system's certificate store has no trusted roots: specify a file"},
                            " ")
      .about_file();
}

/// Trusts the system's CA certificates, and fails if there are none. OpenSSL's own functions for the default paths
/// would report success in that case. A folder that the environment names (SSL_CERT_DIR) is accepted even if it is
/// empty.
error trust_system(SSL_CTX& context) {
  X509_STORE& store = *SSL_CTX_get_cert_store(&context);
  const char* named_file = std::getenv(X509_get_default_cert_file_env());
  if (named_file && *named_file == '\0') named_file = nullptr;
  const char* const named_folder = std::getenv(X509_get_default_cert_dir_env());
  if (system::has_trust_store && !named_file && !named_folder) return trust_system_store(store);
  const auto built_in = [](const char* path) { return system::has_trust_store ? "" : path; };
  const std::string file = named_file ? named_file : built_in(X509_get_default_cert_file());
  const std::string folder = named_folder ? named_folder : built_in(X509_get_default_cert_dir());
  bool found = add_system_bundle(store, file);
  if (!found && named_file) {
    ERR_clear_error();
    return error(client_errc::invalid_config, std::string(X509_get_default_cert_file_env()) + " points to " + file +
                                                  ", from which no certificates can be read")
        .about_file();
  }
  // Register the folder if the environment names it, or if it has files that OpenSSL can look up by hash. OpenSSL reads
  // those files later, when it verifies a certificate.
  const bool has_folder = (named_folder || has_hashed_files(folder)) &&
                          SSL_CTX_load_verify_locations(&context, nullptr, folder.c_str()) == 1;
  found = found || (has_folder && (named_folder || !misses_system_bundle(file, folder)));
  // The paths built into OpenSSL come from the system on which it was built. If they have no certificates here, try the
  // usual locations of other systems.
  std::string looked_at = file + ", " + folder;
  for (const char* const bundle : system::trusted_bundles()) {
    if (found) break;
    found = add_system_bundle(store, bundle);
    looked_at += std::string(", ") + bundle;
  }
  found = found || has_folder;
  for (const char* const each : system::trusted_directories()) {
    if (found) break;
    found = has_hashed_files(each) && SSL_CTX_load_verify_locations(&context, nullptr, each) == 1;
  }
  ERR_clear_error();
  if (found) return {};
  return error_parts::about("ssl.truststore.location",
                            {client_errc::invalid_config,
                             "is not set, and this system has no trusted CA certificates: install ca-certificates, or "
                             "specify a file (searched " +
                                 looked_at + ")"},
                            " ")
      .about_file();
}

}  // namespace

std::vector<std::string> files_at(const std::string& path) {
  std::error_code failure;
  if (!fs::is_directory(system::to_path(path), failure)) return {path};
  std::vector<std::string> files;
  for (fs::directory_iterator at(system::to_path(path), failure), end; !failure && at != end; at.increment(failure)) {
    std::error_code ignored;
    if (at->is_regular_file(ignored)) files.push_back(system::to_text(at->path()));
  }
  std::ranges::sort(files);
  return files;
}

error trust(ssl_ctx_st& context, const security_config& config, bool allows_empty_folder) {
  if (config.ca_location.empty() && config.ca_pem.empty()) return trust_system(context);
  X509_STORE& store = *SSL_CTX_get_cert_store(&context);
  // Trust each configured certificate, as Java does, even if it is not a root CA's but an intermediate CA's or the
  // broker's own.
  X509_STORE_set_flags(&store, X509_V_FLAG_PARTIAL_CHAIN);
  if (!config.ca_location.empty()) {
    std::error_code ignored;
    const bool is_folder = fs::is_directory(system::to_path(config.ca_location), ignored);
    if (error failure = is_folder ? trust_folder(store, config, allows_empty_folder) : trust_file(store, config))
      return failure;
  }
  if (!config.ca_pem.empty()) {
    std::vector<owned_certificate> certificates;
    if (error failure = read_certificates({"ssl.truststore.certificates", config.ca_pem}, certificates)) return failure;
    add(store, certificates);
  }
  return {};
}

}  // namespace kafka::net
