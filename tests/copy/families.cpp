// SPDX-License-Identifier: Apache-2.0
#include "copy/families.hpp"

#include "random/families.hpp"

namespace kafka::test {

std::span<const family> families() {
  static constexpr family all[] = {
      {"copy", run_copy_program, true},
      {"backup", run_backup_program, true},
      {"unlisted-records", run_unlisted_records, true},
      {"truncated-target", run_truncated_target, true},
      {"recreated-source", run_recreated_source, true},
      {"new-codec", run_new_codec, true},
      {"idle-follower", run_idle_follower, true},
      {"abandoned-transaction", run_abandoned_transaction, true},
      {"abandoned-request", run_abandoned_request, true},
      {"late-request", run_late_request, true},
      {"late-request-with-lag", run_late_request_with_lag, true},
      {"late-request-in-cut-over", run_late_request_in_cut_over, true},
      {"late-request-after-range", run_late_request_after_range, true},
      {"finished-copy", run_finished_copy, true},
      {"killed-and-finished-copy", run_killed_and_finished_copy, true},
      {"overtaken-checks", run_overtaken_checks, true},
      {"overtaken-refusal", run_overtaken_refusal, true},
      {"recreated-target", run_recreated_target, true},
      {"grown-target", run_grown_target, true},
  };
  return all;
}

}  // namespace kafka::test
