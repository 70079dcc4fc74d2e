// SPDX-License-Identifier: Apache-2.0
// Brokers accept a timestamp before 1970 only in a batch that they need not recompress. Their error for the others is
// UNKNOWN_SERVER_ERROR, which producers retry, so the commands check in advance.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <kafka/types.hpp>

namespace kafka::cli {

/// The codec into which a topic with this compression.type converts batches. Nothing if it keeps the producer's.
[[nodiscard]] inline std::optional<compression> codec_of_topic(std::string_view setting) noexcept {
  return setting == "uncompressed" ? compression::none : parse_compression(setting);
}

/// `option` is what precedes a codec on the command line.
[[nodiscard]] inline std::string describe_recompression(const std::string& topic, compression codec,
                                                        const char* option = "-z ") {
  return "topic " + topic + " rejects a timestamp before 1970 if it has to recompress the batch; pass " + option +
         std::string(to_string(codec));
}

}  // namespace kafka::cli
