// SPDX-License-Identifier: Apache-2.0
// Replaces jwt_signature.cpp in builds without OpenSSL.
#include "net/sasl/jwt_assertion.hpp"

namespace kafka::net {

error sign_assertion(const assertion_settings&, std::string_view, std::string&) {
  return {client_errc::unsupported_feature,
          "signing assertions needs OpenSSL: set sasl.oauthbearer.assertion.file, or build asio-kafka with "
          "KAFKA_WITH_TLS=ON"};
}

}  // namespace kafka::net
