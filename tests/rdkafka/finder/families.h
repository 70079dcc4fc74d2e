// SPDX-License-Identifier: Apache-2.0
// The kinds of random programs. A process runs one of them once.
#pragma once

#include "dice.h"

void run_producer(dice* random);
void run_transactions(dice* random);
void run_reader(dice* random);
void run_group(dice* random);
void run_pollers(dice* random);
void run_memory(dice* random);
void run_admin(dice* random);
void run_fork(dice* random);
