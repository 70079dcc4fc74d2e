// SPDX-License-Identifier: Apache-2.0
// In some seeds the brokers request client metrics (KIP-714), and fail some of these requests. They never do so for the
// reference, so a comparison also shows that telemetry changes no result. Only the main thread may call the functions.
#pragma once

#include <stdbool.h>
#include <stdint.h>

/// Whether all clients have enable.metrics.push=false.
extern bool refuses_telemetry;

/// Has dice of its own, so that the other choices of a seed are the same for both libraries.
void plan_telemetry(uint64_t seed);
/// When the brokers have started.
void start_telemetry(void);
/// Waits for the next push of the only client, which may have had one predecessor.
void await_push(void);
/// After the last client is destroyed.
void judge_telemetry(void);
