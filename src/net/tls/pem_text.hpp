// SPDX-License-Identifier: Apache-2.0
// PEM texts from properties and environment variables.
#pragma once

#include <string_view>

#include <kafka/secret.hpp>

namespace kafka::net {

/// Returns the PEM text in the layout that OpenSSL requires. Restores the line feeds that a one-line property cannot
/// have: they may be written as \n, replaced by spaces, or left out; Java's clients accept all three. Also removes
/// indentation, and decodes a text that is base64-encoded as a whole.
[[nodiscard]] secret with_line_feeds(std::string_view pem);

}  // namespace kafka::net
