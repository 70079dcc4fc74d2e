// SPDX-License-Identifier: Apache-2.0
// What a seed prints, and how it fails. Any thread may call these functions.
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define PRINTF_LIKE(at) __attribute__((format(printf, at, (at) + 1)))

/// The library is librdkafka itself, so what only docs/librdkafka.md promises is not demanded.
extern bool is_reference;

/// A call or an observation, for the person who reads a failure.
PRINTF_LIKE(1) void note(const char* format, ...);
/// A result that the seed alone decides. Both libraries must give the same records in the same order.
PRINTF_LIKE(2) void record(const char* subject, const char* format, ...);
/// A number of bytes that may be lower than librdkafka's, but not much higher.
void measure(const char* subject, int64_t bytes);

/// Ends the process. Failures of one kind have the same `invariant`.
PRINTF_LIKE(2) _Noreturn void fail(const char* invariant, const char* format, ...);
#define REQUIRE(condition, ...) ((condition) ? (void)0 : fail(__VA_ARGS__))

/// The seed fails with `invariant` unless the next call of this function comes within the watchdog's patience. No other
/// check has an upper limit of time, so a busy machine fails none.
void expect(const char* invariant);
void start_watchdog(int patience_seconds);
/// For how long at a time the machine has not run this process, as far as the watchdog has seen.
int64_t longest_stall_ms(void);

/// For calls with a timeout: longer than the watchdog waits.
enum { FOREVER_MS = 600000 };

int64_t now_ms(void);
void idle_us(int microseconds);
void idle_ms(int milliseconds);
