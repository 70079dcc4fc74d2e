// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/groups/offset_reset_plan.hpp"

#include <algorithm>

namespace kafka::cli {
namespace {

void clamp(std::int64_t wanted, partition_reset& partition) {
  partition.after = std::clamp(wanted, partition.oldest, std::max(partition.oldest, partition.newest));
  partition.clamped = partition.after != wanted;
}

/// Adds the numbers. If the sum overflows, returns the nearest possible number.
std::int64_t shifted(std::int64_t from, std::int64_t by) {
  if (by > 0 && from > INT64_MAX - by) return INT64_MAX;
  if (by < 0 && from < INT64_MIN - by) return INT64_MIN;
  return from + by;
}

}  // namespace

void plan_reset(const reset_target& target, partition_reset& partition) {
  using kind = reset_target::kind;
  if (partition.failure) return;
  switch (target.what) {
    case kind::earliest:
      partition.after = partition.oldest;
      return;
    case kind::latest:
      partition.after = partition.newest;
      return;
    case kind::current:
      return clamp(partition.before.value_or(partition.newest), partition);
    case kind::offset:
      return clamp(target.value, partition);
    case kind::shift:
      if (!partition.before) {
        partition.failure = {client_errc::invalid_argument,
                             to_string(partition.where) + ": there is no committed offset to shift"};
        return;
      }
      return clamp(shifted(*partition.before, target.value), partition);
    case kind::time:
      partition.after = partition.sought >= 0 ? partition.sought : partition.newest;
      return;
    case kind::file:
      return clamp(partition.sought, partition);
  }
}

}  // namespace kafka::cli
