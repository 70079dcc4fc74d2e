// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/session/histogram.hpp"

namespace kafka::bench {

using cli::basic_histogram;

/// Exact to one part in 128.
using histogram = basic_histogram<8>;
/// Exact to one part in 4,096, for a few milliseconds on top of a long round trip.
using fine_histogram = basic_histogram<13>;

}  // namespace kafka::bench
