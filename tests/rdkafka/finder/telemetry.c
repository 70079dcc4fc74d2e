// SPDX-License-Identifier: Apache-2.0
#include "telemetry.h"

#include "cluster.h"
#include "faults.h"
#include "journal.h"

enum { ERRORS_MAX = 3 };

bool refuses_telemetry;

static dice choices;
/// 0: no telemetry.
static int interval_ms;
static int64_t started_ms;

void plan_telemetry(uint64_t seed) {
  choices = (dice){~seed};
  if (is_reference || !chance(&choices, 30)) return;
  interval_ms = ONE_OF(&choices, int, 30, 200);
  refuses_telemetry = chance(&choices, 15);
  if (refuses_telemetry) note("enable.metrics.push=false");
}

void start_telemetry(void) {
  if (interval_ms == 0) return;
  started_ms = now_ms();
  request_metrics(interval_ms);
  for (int errors = between(&choices, 0, ERRORS_MAX); errors > 0; --errors)
    push_passing_error(&choices, chance(&choices, 25) ? API_GET_TELEMETRY_SUBSCRIPTIONS : API_PUSH_TELEMETRY);
}

void await_push(void) {
  if (interval_ms == 0 || refuses_telemetry) return;
  expect("metrics are pushed after faults");
  const int64_t before = count_requests(API_PUSH_TELEMETRY);
  int64_t pushes = before;
  for (; pushes == before; pushes = count_requests(API_PUSH_TELEMETRY)) idle_ms(interval_ms);
  // The first push of a client may come early, and the client before it has sent a terminating one.
  const int64_t elapsed_ms = now_ms() - started_ms;
  REQUIRE(pushes <= elapsed_ms / interval_ms + 3 + ERRORS_MAX, "metrics are pushed once per interval",
          "%ld pushes in %ld ms", (long)pushes, (long)elapsed_ms);
}

void judge_telemetry(void) {
  if (!refuses_telemetry) return;
  REQUIRE(count_requests(API_GET_TELEMETRY_SUBSCRIPTIONS) + count_requests(API_PUSH_TELEMETRY) == 0,
          "enable.metrics.push=false sends no telemetry request", "the brokers have received some");
}
