// SPDX-License-Identifier: Apache-2.0
// File descriptors, which librdkafka's API exchanges with the application. Failures set errno.
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include <librdkafka/rdkafka.h>

namespace kafka::rdkafka {

/// The callback of rd_kafka_conf_set_open_cb().
using open_callback = int (*)(const char* path, int flags, mode_t mode, void* opaque);

/// Opens or creates a file for reading and writing, with `custom` unless that is null. Programs that the application
/// starts do not inherit it. Negative on failure.
[[nodiscard]] int open_for_update(const char* path, open_callback custom, void* opaque) noexcept;
void close_descriptor(int descriptor) noexcept;

/// Reads from the start of the file, and returns the number of bytes. Negative on failure.
[[nodiscard]] std::ptrdiff_t read_from_start(int descriptor, std::span<char> into) noexcept;
/// Truncates last: a process that dies in between leaves a file that begins with all of `text`.
[[nodiscard]] bool replace_content(int descriptor, std::string_view text) noexcept;
[[nodiscard]] bool sync_file(int descriptor) noexcept;

/// Makes one attempt to write, and ignores its result.
void try_write(int descriptor, std::string_view bytes) noexcept;

}  // namespace kafka::rdkafka
