// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::test {

void run_copy_program();
void run_backup_program();

void run_unlisted_records();
void run_truncated_target();
void run_recreated_source();
void run_new_codec();
void run_idle_follower();
void run_abandoned_transaction();
void run_abandoned_request();
void run_late_request();
void run_late_request_with_lag();
void run_late_request_in_cut_over();
void run_late_request_after_range();
void run_finished_copy();
void run_killed_and_finished_copy();
void run_overtaken_checks();
void run_overtaken_refusal();
void run_recreated_target();
void run_grown_target();

}  // namespace kafka::test
