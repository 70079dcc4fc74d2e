// SPDX-License-Identifier: Apache-2.0
// Replaces scram_server.cpp in builds without OpenSSL.
#include "fake/security/scram_server.hpp"

namespace kafka::fake {

std::unique_ptr<sasl_server> make_scram_server(std::string_view, const sasl_accounts&, std::string_view, bool) {
  return nullptr;
}

}  // namespace kafka::fake
