// SPDX-License-Identifier: Apache-2.0
// Bugs that a program commits on purpose, to test its checks.
#pragma once

#include <stdbool.h>

#include "cluster.h"

/// The first message of partition 0 is lost or repeated. PREMATURE: a commit or flush covers a message that is not
/// done.
typedef enum { NO_BUG, LOST, REPEATED, PREMATURE } bug;

extern bug injected_bug;

/// False if no bug has this name.
bool inject(const char* name);
/// How often the checks get a message that a consumer has returned.
int injected_copies(const rd_kafka_message_t* message);
/// `log` must have room for one more message. Returns the new count.
int inject_into_log(int partition, logged* log, int count);
int64_t inject_into_commit(int partition, int64_t offset);
