// SPDX-License-Identifier: Apache-2.0
// The linter reads the switch through this file, because only the copy of the tree includes it otherwise.
#include "mutants/switch.hpp"

static_assert(kafka_mutant(0, false, true) && !kafka_mutant(0, true, false), "constant expressions keep their values");
