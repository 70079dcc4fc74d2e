// SPDX-License-Identifier: Apache-2.0
// The files in which the tools of Amazon Web Services keep profiles: ~/.aws/credentials and ~/.aws/config. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include <kafka/secret.hpp>

namespace kafka::net {

/// The settings of a profile. Names are in lower case.
using aws_profile = std::map<std::string, secret, std::less<>>;

/// ~/.aws/credentials has headings such as [team], and ~/.aws/config [profile team].
enum class aws_file : std::uint8_t { credentials, config };

/// Adds the settings of the profile `name` to `out`, without overwriting existing entries. Headings, comments, quotes
/// and white space are parsed as by the AWS CLI. If two headings name the profile, such as [default] and [profile
/// default], only the last section is used.
void read_aws_profile(std::string_view text, std::string_view name, aws_file kind, aws_profile& out);

}  // namespace kafka::net
