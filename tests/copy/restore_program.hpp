// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "copy/backup_judge.hpp"

namespace kafka::test {

/// Restores the backup in the target, which has `nodes` nodes. The saved topics have `replicas` replicas.
void run_restores(migration& both, const saved_backup& saved, int nodes, std::int16_t replicas);

}  // namespace kafka::test
