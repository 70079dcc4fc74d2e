// SPDX-License-Identifier: Apache-2.0
#pragma once

/// The levels of librdkafka's log, which are those of syslog (RFC 5424).
namespace kafka::rdkafka::severity {

inline constexpr int emergency = 0;
inline constexpr int error = 3;
inline constexpr int warning = 4;
inline constexpr int notice = 5;
inline constexpr int info = 6;
inline constexpr int debug = 7;

}  // namespace kafka::rdkafka::severity

namespace kafka::rdkafka {

/// Writes "facility: client: line" to syslog.
void write_to_syslog(int level, const char* facility, const char* client, const char* line) noexcept;

}  // namespace kafka::rdkafka
