// SPDX-License-Identifier: Apache-2.0
// What the services of Amazon Web Services answer to a request for access keys. Pure. No error repeats an answer, since
// any part of it may be a key.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include <kafka/error.hpp>

#include "net/http/http_answer.hpp"
#include "net/sasl/aws_signature.hpp"

namespace kafka::net {

/// The keys in an answer of a container's or an instance's service. Without an id if there are none.
[[nodiscard]] aws_keys read_json_keys(std::string_view text);

/// The same for the Security Token Service.
[[nodiscard]] aws_keys read_xml_keys(std::string_view xml);

/// The first line of an answer, if it can be the name of a role; otherwise empty.
[[nodiscard]] std::string read_role_name(std::string_view text);

/// Why a service gives no keys: the status of its answer and, if it is known, the error code.
[[nodiscard]] error refusal_of(const http_answer& answer, std::chrono::system_clock::time_point now);

}  // namespace kafka::net
