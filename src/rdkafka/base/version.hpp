// SPDX-License-Identifier: Apache-2.0
// The version of librdkafka that the library reports.
#pragma once

namespace kafka::rdkafka {

/// Throws std::invalid_argument if ASIO_KAFKA_RDKAFKA_VERSION is set to something that is not a version.
/// rd_kafka_version() cannot fail, so the creation of a client reports that.
void check_version_variable();

}  // namespace kafka::rdkafka
