// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka::net {

/// Makes the final decision on each certificate of a peer's chain, starting with the root; the peer's own certificate
/// has depth 0. `finding` is OpenSSL's X509_V_* result, which the function may change. The certificate is accepted if
/// `finding` is 0 afterwards and the function returns no error.
using certificate_judge = std::function<error(std::string_view der, int depth, int& finding)>;

}  // namespace kafka::net
