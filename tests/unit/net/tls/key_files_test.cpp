// SPDX-License-Identifier: Apache-2.0
#include "net/tls/key_files.hpp"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/pkcs12.h>
#include <openssl/x509.h>
#if OPENSSL_VERSION_NUMBER >= 0x30000000L
#include <openssl/provider.h>
#endif

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <initializer_list>

#include "base/syntax/base64.hpp"
#include "net/tls/cipher_suites.hpp"
#include "net/tls/jks.hpp"
#include "net/tls/pem_text.hpp"
#include "net/tls/tls_library.hpp"
#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "support/skip.hpp"
#include "support/system.hpp"
#include "unit/net/tls_support.hpp"

using namespace kafka;
using namespace kafka::tls_test;
using Catch::Matchers::Contains;
using namespace std::string_literals;

namespace {

constexpr const char* planted = "hunter2-planted";

std::string number(std::uint64_t value, std::size_t size) {
  std::string out(size, '\0');
  for (std::size_t at = size; at-- != 0; value >>= 8U) out[at] = static_cast<char>(value & 0xFFU);
  return out;
}
std::string text(const std::string& value) {
  return number(value.size(), 2) + value;
}

/// DER of the first certificate.
std::string der(const std::string& pem) {
  const net::owned_certificate one(PEM_read_bio_X509(net::reading(pem).get(), nullptr, nullptr, nullptr));
  unsigned char* bytes = nullptr;
  const int size = i2d_X509(one.get(), &bytes);
  std::string out(reinterpret_cast<char*>(bytes), static_cast<std::size_t>(size));
  OPENSSL_free(bytes);
  return out;
}

/// As keytool writes it: trusted certificates, a private key if asked for, and a checksum that nobody looks at.
std::string jks(const std::vector<std::string>& certificates, bool with_key = false) {
  std::string out = "\xFE\xED\xFE\xED" + number(2, 4) + number(certificates.size() + (with_key ? 1U : 0U), 4);
  const std::string date(8, '\1');
  for (const std::string& each : certificates) {
    out += number(2, 4) + text("alias") + date + text("X.509") + number(each.size(), 4) + each;
  }
  if (with_key) out += number(1, 4) + text("mine") + date + number(5, 4) + "12345" + number(0, 4);
  return out + std::string(20, '#');
}

/// Made by keytool, with a key of its own password: storesecret for the file, keysecret for the key.
constexpr std::string_view jks_of_keytool =
    "/u3+7QAAAAIAAAABAAAAAQAEbWluZQAAAaKf6/oTAAAAfzB9MA4GCisGAQQBKgIRAQEFAARrJgOvFhBoxRfa9dpqxTc7pTl6sxIv"
    "HdesOxldcBEiyRb/oAai36hTKEyHHNkRJPxik16UEgYkVUynsX65iZJHLS8CNZ++qUARRl/TKoJPzVwFii3kNyKLQpWnd9BYLRaV"
    "k5uJtF6FzujlkVoAAAABAAVYLjUwOQAAATQwggEwMIHXoAMCAQICCAHn+OfBKSQ2MAoGCCqGSM49BAMCMAwxCjAIBgNVBAMTAXUw"
    "IBcNMjYxMjIyMjI0MjUxWhgPMjEyNjExMjgyMjQyNTFaMAwxCjAIBgNVBAMTAXUwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQz"
    "uhNj5YVwZAwwAwmYLGlvCFAmqnDhh++eiJvI1xTD5HJbBZX3F2+a4MksJ2L45LzwAVGfTRYNRmQYNrx/EQ00oyEwHzAdBgNVHQ4E"
    "FgQUfSsqtD79qFefxx5+Rk3gQ1OLg4gwCgYIKoZIzj0EAwIDSAAwRQIgEO2yWOGE32QpTt/j+cqQTATQ1XM7yDmd64lyL8tkh60C"
    "IQCABuCCdtfp8X6jKwT49TjgZTlgcW8mDt6LFVLamdvfMvg4CP9vohY01pEWnknAUHh0Mndi";

#if OPENSSL_VERSION_NUMBER >= 0x30000000L
using library_context = OSSL_LIB_CTX;
PKCS12* create(const char* password, EVP_PKEY* key, X509* own, STACK_OF(X509) * chain, int key_algorithm, int algorithm,
               library_context* library) {
  return PKCS12_create_ex(password, "x", key, own, chain, key_algorithm, algorithm, 1, 1, 0, library, nullptr);
}
#else
using library_context = void;
PKCS12* create(const char* password, EVP_PKEY* key, X509* own, STACK_OF(X509) * chain, int key_algorithm, int algorithm,
               library_context*) {
  return PKCS12_create(password, "x", key, own, chain, key_algorithm, algorithm, 1, 1, 0);
}
#endif

struct free_chain {
  void operator()(STACK_OF(X509) * chain) const noexcept { sk_X509_pop_free(chain, X509_free); }
};

/// The made certificate with its chain, and the key if there is one; the certificates encrypted by `algorithm` of the
/// `library`.
std::string pkcs12(const net::made_certificate& made, const char* password, int algorithm = 0,
                   library_context* library = nullptr) {
  const std::unique_ptr<STACK_OF(X509), free_chain> chain(sk_X509_new_null());
  const net::owned_bio bio = net::reading(made.chain_pem);
  const net::owned_key key(made.key_pem.empty() ? nullptr
                                                : PEM_read_bio_PrivateKey(net::reading(made.key_pem.reveal()).get(),
                                                                          nullptr, nullptr, nullptr));
  const net::owned_certificate own(key ? PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr) : nullptr);
  while (X509* next = PEM_read_bio_X509(bio.get(), nullptr, nullptr, nullptr)) sk_X509_push(chain.get(), next);
  const std::unique_ptr<PKCS12, decltype(&PKCS12_free)> file(
      create(password, key.get(), own.get(), chain.get(), algorithm == 0 ? 0 : NID_pbe_WithSHA1And3_Key_TripleDES_CBC,
             algorithm, library),
      &PKCS12_free);
  REQUIRE(file);
  const net::owned_bio out = net::writing();
  REQUIRE(i2d_PKCS12_bio(out.get(), file.get()) == 1);
  return std::string(net::written(*out));
}

/// As JDK 18 and later write trust stores: nothing is encrypted, and there is no checksum that a password could open.
constexpr std::string_view open_pkcs12 =
    "MIIBfgIBAzCCAXcGCSqGSIb3DQEHAaCCAWgEggFkMIIBYDCCAVwGCSqGSIb3DQEHAaCCAU0EggFJMIIBRTCCAUEGCyqGSIb3DQEM"
    "CgEDoIIBMDCCASwGCiqGSIb3DQEJFgGgggEcBIIBGDCCARQwgbsCFBCEjYtRjkm3/af/EOwG5BQcKwALMAoGCCqGSM49BAMCMAwx"
    "CjAIBgNVBAMMAXUwIBcNMjcwMTA0MTQ0NTIwWhgPMjEyNjEyMTExNDQ1MjBaMAwxCjAIBgNVBAMMAXUwWTATBgcqhkjOPQIBBggq"
    "hkjOPQMBBwNCAATY2PFil9LvKgnjE6FggfoIPnB6txK+pdYKb8iu05wNvAKbAtxIxZbH/i7Jc4gwsJCKrw7aU7HEQfpGoKJKogO5"
    "MAoGCCqGSM49BAMCA0gAMEUCIQDroGJoFy6GD9y5ogfXCKTnbg4nmkeQ8/knrYcBQkgixgIgeZTwpchHMMSrq8+giyPl8WuISbvp"
    "5ij8XoiyhDLhSuw=";

/// storesecret opens the file, and keysecret the key in it.
constexpr std::string_view pkcs12_with_two_passwords =
    "MIICvgIBAzCCAngGCSqGSIb3DQEHAaCCAmkEggJlMIICYTCCAl0GCSqGSIb3DQEHAaCCAk4EggJKMIICRjCCAUEGCyqGSIb3DQEM"
    "CgEDoIIBMDCCASwGCiqGSIb3DQEJFgGgggEcBIIBGDCCARQwgbsCFBCEjYtRjkm3/af/EOwG5BQcKwALMAoGCCqGSM49BAMCMAwx"
    "CjAIBgNVBAMMAXUwIBcNMjcwMTA0MTQ0NTIwWhgPMjEyNjEyMTExNDQ1MjBaMAwxCjAIBgNVBAMMAXUwWTATBgcqhkjOPQIBBggq"
    "hkjOPQMBBwNCAATY2PFil9LvKgnjE6FggfoIPnB6txK+pdYKb8iu05wNvAKbAtxIxZbH/i7Jc4gwsJCKrw7aU7HEQfpGoKJKogO5"
    "MAoGCCqGSM49BAMCA0gAMEUCIQDroGJoFy6GD9y5ogfXCKTnbg4nmkeQ8/knrYcBQkgixgIgeZTwpchHMMSrq8+giyPl8WuISbvp"
    "5ij8XoiyhDLhSuwwgf4GCyqGSIb3DQEMCgECoIHuMIHrMFYGCSqGSIb3DQEFDTBJMCgGCSqGSIb3DQEFDDAbBAgSy/nqIucaOQIB"
    "ATAMBggqhkiG9w0CCQUAMB0GCWCGSAFlAwQBKgQQ4+BSntCoWULlM8CcaoXkoQSBkENQ0rpfayg9KAYX+PMtXMfqKfVnZorIuUIC"
    "37DEekWoYF2SG+OO/A+uh55jX86ANSsDEL5/uWoaqGDXNaO4A+KPlccxL7Epx40N5PmuMVqZlnZ93d+0hvSwroe/qVB+Uzm7JPa6"
    "ue/wakBX3sGZzgE1r3Cyg8yRGuhLb4g7vrdalJJbjYG1T5wpheKhSqolwTA9MDEwDQYJYIZIAWUDBAIBBQAEIBwdPwYbQohYu9/U"
    "LyPkZDhN62El+5nP3j7A6oFuiPV3BAjksU5puYUMkQ==";

/// The key as PEM, encrypted with `planted`.
std::string encrypted(const secret& key_pem) {
  const net::owned_key key(PEM_read_bio_PrivateKey(net::reading(key_pem.reveal()).get(), nullptr, nullptr, nullptr));
  const net::owned_bio out = net::writing();
  std::string password(planted);
  REQUIRE(PEM_write_bio_PKCS8PrivateKey(out.get(), key.get(), EVP_aes_256_cbc(), password.data(), 15, nullptr,
                                        nullptr) == 1);
  return std::string(net::written(*out));
}

net::key_text given(const std::string& bytes, const std::string& password = "") {
  return {"THE PLACE", bytes, password, "THE PASSWORD"};
}

std::size_t certificates_in(const net::key_text& text) {
  std::vector<net::owned_certificate> out;
  const error failure = net::read_certificates(text, out);
  INFO(failure);
  CHECK_FALSE(failure);
  return out.size();
}

std::string why_no_certificates(const net::key_text& text) {
  std::vector<net::owned_certificate> out;
  const error failure = net::read_certificates(text, out);
  CHECK(failure == client_errc::invalid_config);
  CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith("THE PLACE: ") && !Contains(planted));
  return failure.cause();
}

std::string why_no_identity(const net::key_text& text) {
  net::identity out;
  const error failure = net::read_identity(text, out);
  CHECK(failure == client_errc::invalid_config);
  CHECK_THAT(failure.cause(), Catch::Matchers::StartsWith("THE PLACE: ") && !Contains(planted));
  return failure.cause();
}

net::made_certificate with_intermediate() {
  const auto department = make({.name = "Department", .is_authority = true}, &authority());
  return make({.name = "user"}, &department);
}

}  // namespace

TEST_CASE("trusted certificates are read from every kind of file, all of them") {
  const std::string one = authority().chain_pem;
  const std::string two = one + "some words\n" + make({.name = "Second CA", .is_authority = true}).chain_pem;
  CHECK(certificates_in(given(two)) == 2);
  CHECK(certificates_in(given("\xEF\xBB\xBF" + one)) == 1);
  CHECK(certificates_in(given(der(one))) == 1);
  CHECK(certificates_in(given(jks({der(one), der(one), der(one)}))) == 3);
  CHECK(certificates_in(given(pkcs12({two, {}}, planted), planted)) == 2);
}

TEST_CASE("the error for an unusable trust store gives the reason and the fix") {
  const std::string one = authority().chain_pem;
  CHECK_THAT(why_no_certificates(given("")), Contains("it is empty"));
  CHECK_THAT(why_no_certificates(given("hello")), Contains("not PEM, PKCS#12 or JKS"));
  CHECK_THAT(why_no_certificates(given("0 but no DER")), Contains("not in PKCS#12 format"));
  CHECK_THAT(why_no_certificates(given(std::string(authority().key_pem.reveal()))),
             Contains("no certificate was found"));
  std::string spoilt = one + one;
  spoilt.replace(one.size() + 100, 10, "AAAAAAAAAA");
  CHECK_THAT(why_no_certificates(given(spoilt)), Contains("certificate 2 cannot be read"));
  CHECK_THAT(why_no_certificates(given(jks({}))), Contains("the key store contains no certificate"));
  CHECK_THAT(why_no_certificates(given(jks({"junk"}))), Contains("cannot be read"));
  const std::string whole = jks({der(one)});
  CHECK_THAT(why_no_certificates(given(whole.substr(0, 200))), Contains("damaged"));
  const std::string locked = pkcs12({one, {}}, planted);
  CHECK_THAT(why_no_certificates(given(locked)), Contains("the file is encrypted: set THE PASSWORD"));
  CHECK_THAT(why_no_certificates(given(locked, "wrong")),
             Contains("THE PASSWORD does not decrypt the file") && !Contains("wrong"));
}

TEST_CASE("a JKS file with an inflated size field or truncated content is detected as damaged") {
  const std::string claims = "\xFE\xED\xFE\xED" + number(2, 4) + number(0xFFFFFFFF, 4) + number(2, 4) + text("a") +
                             std::string(8, '\0') + text("X.509") + number(0xFFFFFFFF, 4) + "x";
  CHECK_FALSE(net::read_jks(claims).is_intact);
  const std::string whole = jks({"first", "second"}, true);
  const net::jks_content all = net::read_jks(whole);
  CHECK(all.is_intact);
  CHECK(all.keys.size() == 1);
  CHECK(all.certificates == std::vector<std::string_view>{"first", "second"});
  for (std::size_t size = 0; size < whole.size() - 20; ++size)
    CHECK_FALSE(net::read_jks(whole.substr(0, size)).is_intact);
}

TEST_CASE("key and chain are read from PKCS#12 and PEM in any order, and unrelated certificates are dropped") {
  const auto made = with_intermediate();
  const std::string key(made.key_pem.reveal());
  const std::string stranger = make({.name = "stranger"}).chain_pem;
  const std::string locked = encrypted(made.key_pem);
  for (const net::key_text& text :
       {given(key + made.chain_pem), given(stranger + made.chain_pem + key), given(locked + made.chain_pem, planted),
        given(pkcs12(made, planted), planted), given(pkcs12(made, ""))}) {
    net::identity out;
    const error failure = net::read_identity(text, out);
    INFO(failure);
    REQUIRE_FALSE(failure);
    REQUIRE(out.chain.size() == 2);
    std::string pem;
    for (const auto& each : out.chain) net::append_pem(pem, *each);
    CHECK(pem == made.chain_pem);
    CHECK(X509_check_private_key(out.chain.front().get(), out.key.get()) == 1);
  }
}

TEST_CASE("an unusable key fails with the reason, and never prompts on the terminal") {
  const auto made = with_intermediate();
  const std::string key(made.key_pem.reveal());
  const std::string locked = encrypted(made.key_pem) + made.chain_pem;
  CHECK_THAT(why_no_identity(given(locked)), Contains("the private key is encrypted: set THE PASSWORD"));
  CHECK_THAT(why_no_identity(given(locked, "wrong")), Contains("THE PASSWORD does not decrypt the private key"));
  CHECK_THAT(why_no_identity(given(made.chain_pem)), Contains("no private key was found"));
  CHECK_THAT(why_no_identity(given(key)), Contains("no certificate was found"));
  CHECK_THAT(why_no_identity(given(key + authority().chain_pem)),
             Contains("does not match the certificate \"CN=Test CA\""));
  CHECK_THAT(why_no_identity(given(jks({der(made.chain_pem)}, true))), Contains("keytool -importkeystore"));
  CHECK_THAT(why_no_identity(given(jks({der(made.chain_pem)}))), Contains("no private key"));
  CHECK_THAT(why_no_identity(given(pkcs12({made.chain_pem, {}}, ""))),
             Contains("the key store contains no private key"));
  CHECK_THAT(why_no_identity(given(pkcs12(made, planted), "wrong")),
             Contains("THE PASSWORD does not decrypt the file"));
}

TEST_CASE("a trust store without a password is read, whatever password is given") {
  const net::key_text file = given(decode_base64(open_pkcs12).value(), GENERATE("", "changeit"));
  if (net::is_openssl_fork) {
    CHECK_THAT(why_no_certificates(file), Contains(std::string(net::tls_library)) && Contains("checksum"));
  } else {
    CHECK(certificates_in(file) == 1);
  }
}

TEST_CASE("a private key may have a password of its own, and the error says which password is wrong") {
  const std::string jks_bytes = decode_base64(jks_of_keytool).value();
  for (const std::string& file : {jks_bytes, decode_base64(pkcs12_with_two_passwords).value()}) {
    const auto opened_with = [&file](const char* password, const char* key_password) {
      return net::key_text{"THE PLACE", file, std::string(password), "THE PASSWORD", std::string(key_password),
                           "ITS OWN"};
    };
    if (net::is_openssl_fork && file != jks_bytes) {
      CHECK_THAT(why_no_identity(opened_with("storesecret", "keysecret")),
                 Contains(std::string(net::tls_library)) && Contains("one password for the file and the key"));
      continue;
    }
    net::identity out;
    const error failure = net::read_identity(opened_with("storesecret", "keysecret"), out);
    INFO(failure);
    REQUIRE_FALSE(failure);
    CHECK(X509_check_private_key(out.chain.front().get(), out.key.get()) == 1);
    CHECK_THAT(why_no_identity(opened_with("storesecret", "wrong")),
               Contains("ITS OWN does not decrypt the private key"));
    CHECK_THAT(why_no_identity(opened_with("storesecret", "")), Contains("set ITS OWN"));
    CHECK(certificates_in(opened_with("storesecret", "")) == 1);
  }
}

TEST_CASE("a JCEKS file is read unless its keys require Java, in which case the error names the format") {
  const std::string one = der(authority().chain_pem);
  const auto renamed = [](std::string bytes) { return bytes.replace(0, 4, "\xCE\xCE\xCE\xCE"); };
  CHECK(certificates_in(given(renamed(jks({one, one})))) == 2);
  CHECK_THAT(why_no_identity(given(renamed(jks({one}, true)))), Contains("this JCEKS file") && Contains("keytool"));
  std::string secret_key = renamed(jks({one}));
  secret_key.replace(12, 4, number(3, 4));
  CHECK_THAT(why_no_certificates(given(secret_key)), Contains("this JCEKS file") && Contains("keytool"));
  CHECK_THAT(why_no_certificates(given(renamed(jks({one})).substr(0, 100))), Contains("the JCEKS file is damaged"));
}

#if OPENSSL_VERSION_NUMBER >= 0x30000000L
TEST_CASE("a PKCS#12 file with legacy encryption is read if OpenSSL still supports it") {
  const std::unique_ptr<OSSL_LIB_CTX, decltype(&OSSL_LIB_CTX_free)> library(OSSL_LIB_CTX_new(), &OSSL_LIB_CTX_free);
  OSSL_PROVIDER* const common = OSSL_PROVIDER_load(library.get(), "default");
  OSSL_PROVIDER* const old = OSSL_PROVIDER_load(library.get(), "legacy");
  if (old) {
    const auto made = with_intermediate();
    const std::string file = pkcs12(made, planted, NID_pbe_WithSHA1And40BitRC2_CBC, library.get());
    net::identity out;
    const error failure = net::read_identity(given(file, planted), out);
    INFO(failure);
    CHECK_FALSE(failure);
    CHECK(out.chain.size() == 2);
    CHECK_THAT(why_no_identity(given(file, "wrong")), Contains("THE PASSWORD does not decrypt the file"));
    OSSL_PROVIDER_unload(old);
  } else {
    kafka::test::skip("this OpenSSL has no legacy provider");
  }
  OSSL_PROVIDER_unload(common);
}
#endif

TEST_CASE("single-line PEM text, as in Java client properties, is read") {
  const std::string pem = authority().chain_pem + authority().chain_pem;
  const auto with = [&](const std::string& between) {
    std::string out;
    for (const char each : pem) out += each == '\n' ? between : std::string(1, each);
    return out;
  };
  CHECK(certificates_in(given(with("\\n"))) == 2);
  CHECK(certificates_in(given(with("\\r\\n"))) == 2);
  CHECK(certificates_in(given(with(" "))) == 2);
  CHECK(certificates_in(given(with(""))) == 2);
  CHECK(certificates_in(given(with("\\n") + "\n")) == 2);
  CHECK(net::with_line_feeds(pem) == secret(pem));
  CHECK(net::with_line_feeds("-----BEGIN ") == secret("-----BEGIN "));
}

TEST_CASE("PEM is read as people paste it: indented, quoted, with escaped line feeds, or still in base64") {
  const auto made = with_intermediate();
  const std::string pem = made.chain_pem + std::string(made.key_pem.reveal());
  const auto with = [](const std::string& text, const std::string& between) {
    std::string out;
    for (const char each : text) out += each == '\n' ? between : std::string(1, each);
    return out;
  };
  std::string encoded;
  append_base64(encoded, pem);
  std::string wrapped = encoded;
  for (std::size_t at = 76; at < wrapped.size(); at += 77) wrapped.insert(at, 1, '\n');
  const std::string locked = encrypted(made.key_pem) + made.chain_pem;
  for (const net::key_text& text :
       {given("    " + with(pem, "\n    ")), given("\t" + with(pem, "\r\n\t")),
        given("ca: \"" + with(pem, "\\n") + "\"\n"),
        given(with(made.chain_pem, "\\n") + "\n" + std::string(made.key_pem.reveal())), given(encoded),
        given(wrapped + "\n"), given("  " + with(locked, "\n  "), planted)}) {
    net::identity out;
    const error failure = net::read_identity(text, out);
    INFO(failure);
    CHECK_FALSE(failure);
    CHECK(out.chain.size() == 2);
  }
  CHECK_THAT(why_no_certificates(given(encoded.substr(0, 50))), Contains("no certificate was found"));
}

TEST_CASE("a file that cannot be read is named with its property") {
  net::key_text out;
  CHECK_THAT(net::read_file("ssl.x", "/no/such/file", out).cause(), Contains("ssl.x: /no/such/file: No such file"));
  // Windows rejects a directory as "Permission denied", and has no endless file.
  CHECK_THAT(net::read_file("ssl.x", "/", out).cause(),
             Contains(test::on_windows ? "ssl.x: /: " : "ssl.x: /: Is a directory"));
  if (!test::on_windows) CHECK_THAT(net::read_file("ssl.x", "/dev/zero", out).cause(), Contains("larger than 16 MiB"));
}

TEST_CASE("ssl.key.password decrypts a PEM key store, but only the key of a PKCS#12 store") {
  const auto made = make({.name = "user"}, &authority());
  const scratch_folder files;
  const std::string pem = encrypted(made.key_pem) + made.chain_pem;
  for (const auto& [store, password, key_password] :
       {std::tuple(pem, "other", planted), std::tuple(pem, planted, ""),
        std::tuple(decode_base64(pkcs12_with_two_passwords).value(), "storesecret", "keysecret")}) {
    if (net::is_openssl_fork && store != pem) continue;
    security_config config = trusting(authority());
    config.keystore_location = files.write("store", store);
    config.keystore_password = password;
    config.key_password = key_password;
    net::tls_channel client(client_with(config), "b1");
    // The certificate in the PKCS#12 file is its own issuer.
    std::vector<net::owned_certificate> own;
    REQUIRE_FALSE(net::read_certificates(given(store, password), own));
    std::string issuers = authority().chain_pem;
    net::append_pem(issuers, *own.front());
    net::tls_channel server(server_with(make({.name = "b1", .hosts = {"b1"}}, &authority()), issuers));
    talk(client, server);
    CHECK(server.client_subject() == (store == pem ? "CN=user" : "CN=u"));
  }
}
