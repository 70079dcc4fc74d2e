// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include <kafka/config.hpp>

#include "cli/commands/verifiable/verifiable_options.hpp"

namespace kafka::cli {

/// The configuration of the verifiable producer: no retries, unless its file says so. The file may contain any property
/// of Java's clients. Each one that this client cannot use is reported to `ignored` in a sentence, as Java does. Throws
/// std::runtime_error for an invalid value, and for an unusable property whose absence would make the connection less
/// secure.
[[nodiscard]] producer_config make_verifiable_config(const verifiable_producer_options& options,
                                                     const std::function<void(const std::string&)>& ignored);

/// The configuration of the verifiable consumer: the file, then the tool's own options. Otherwise as above. Also throws
/// if a session timeout is given with --group-protocol consumer, where the coordinator decides.
[[nodiscard]] consumer_config make_verifiable_config(const verifiable_consumer_options& options,
                                                     const std::function<void(const std::string&)>& ignored);

/// The same for the verifiable share consumer.
[[nodiscard]] consumer_config make_verifiable_config(const verifiable_share_options& options,
                                                     const std::function<void(const std::string&)>& ignored);

}  // namespace kafka::cli
