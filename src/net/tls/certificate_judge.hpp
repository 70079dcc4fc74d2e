// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka::net {

/// Has the last word on each certificate of a peer's chain, the root first; the peer's own has depth 0. `finding` is
/// OpenSSL's X509_V_ code, which it may change: the certificate is accepted if that is 0 in the end, and no error is
/// returned.
using certificate_judge = std::function<error(std::string_view der, int depth, int& finding)>;

}  // namespace kafka::net
