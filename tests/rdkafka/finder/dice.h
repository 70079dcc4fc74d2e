// SPDX-License-Identifier: Apache-2.0
// Random numbers that follow from a seed. Each thread has dice of its own, so that its calls do not depend on timing.
#pragma once

#include <stdbool.h>
#include <stdint.h>

typedef struct {
  uint64_t state;
} dice;

/// SplitMix64.
static inline uint64_t roll(dice* from) {
  uint64_t mixed = from->state += 0x9e3779b97f4a7c15U;
  mixed = (mixed ^ (mixed >> 30)) * 0xbf58476d1ce4e5b9U;
  mixed = (mixed ^ (mixed >> 27)) * 0x94d049bb133111ebU;
  return mixed ^ (mixed >> 31);
}

static inline dice split(dice* from) {
  return (dice){roll(from)};
}

/// From 0 to `limit` - 1.
static inline int below(dice* from, int limit) {
  return (int)(roll(from) % (uint64_t)limit);
}

/// Both ends included.
static inline int between(dice* from, int low, int high) {
  return low + below(from, high - low + 1);
}

static inline bool chance(dice* from, int percent) {
  return below(from, 100) < percent;
}

#define COUNT_OF(array) ((int)(sizeof(array) / sizeof *(array)))
#define ONE_OF(from, type, ...) ((type[]){__VA_ARGS__}[below(from, COUNT_OF(((type[]){__VA_ARGS__})))])
