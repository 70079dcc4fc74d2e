// SPDX-License-Identifier: Apache-2.0
// Parses the responses of AWS services to requests for access keys. Pure. No error quotes a response, since any part of
// it may be a key.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include <kafka/error.hpp>

#include "net/http/http_answer.hpp"
#include "net/sasl/aws_signature.hpp"

namespace kafka::net {

/// Reads the keys from a JSON response of the container credentials service or the EC2 instance metadata service. The
/// `id` of the result is empty if there are none.
[[nodiscard]] aws_keys read_json_keys(std::string_view text);

/// Reads the keys from an XML response of the Security Token Service (STS). The `id` of the result is empty if there
/// are none.
[[nodiscard]] aws_keys read_xml_keys(std::string_view xml);

/// The first line of a response, if it is a valid name for a role; otherwise empty.
[[nodiscard]] std::string read_role_name(std::string_view text);

/// The error for an unsuccessful response. It names the HTTP status and, if this client knows it, the AWS error code.
[[nodiscard]] error refusal_of(const http_answer& answer, std::chrono::system_clock::time_point now);

}  // namespace kafka::net
