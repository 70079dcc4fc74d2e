// SPDX-License-Identifier: Apache-2.0
// host FILE TOPIC: a program that uses its TLS library itself before it sends a record. Prints the library's version.
#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <array>
#include <exception>
#include <iostream>
#include <string>

#include <kafka/producer.hpp>
#include <kafka/properties.hpp>

int main(int count, char** arguments) try {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  if (count != 3 || EVP_Digest("", 0, digest.data(), nullptr, EVP_sha256(), nullptr) != 1) return 2;
  const std::string library = OpenSSL_version(OPENSSL_VERSION);
  std::cout << library << '\n';
  kafka::producer_config config;
  if (const kafka::error why = kafka::load_properties(arguments[1], config)) throw why;
  kafka::producer producer(config);
  producer.send(arguments[2], "key", "a record");
  return 0;
} catch (const std::exception& thrown) {
  std::cerr << thrown.what() << '\n';
  return 1;
}
