// SPDX-License-Identifier: Apache-2.0
#include "journal.h"

#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

bool is_reference;

static int64_t started_ms;
static _Atomic(const char*) expected = "the program starts";
static atomic_int ticks;
static int ticks_max;
static _Atomic int64_t last_tick_ms, stall_ms;

enum { TICK_MS = 250 };

int64_t now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

void idle_us(int microseconds) {
  nanosleep(&(struct timespec){microseconds / 1000000, microseconds % 1000000 * 1000L}, NULL);
}

void idle_ms(int milliseconds) {
  idle_us(milliseconds * 1000);
}

/// One write and no lock: lines survive a crash, and a child after fork can print.
static void print_line(const char* tag, const char* subject, const char* format, va_list values) {
  char text[700], line[1000];
  vsnprintf(text, sizeof text, format, values);
  const int size = snprintf(line, sizeof line, "%s %.200s: %s\n", tag, subject, text);
  if (write(STDOUT_FILENO, line, (size_t)size) < 0) _exit(2);
}

#define PRINT_LINE(tag, subject)            \
  va_list values;                           \
  va_start(values, format);                 \
  print_line(tag, subject, format, values); \
  va_end(values)

void note(const char* format, ...) {
  char time[32];
  snprintf(time, sizeof time, "%5ld ms", (long)(now_ms() - started_ms));
  PRINT_LINE(" ", time);
}

void record(const char* subject, const char* format, ...) {
  PRINT_LINE("record", subject);
}

void measure(const char* subject, int64_t bytes) {
  dprintf(STDOUT_FILENO, "measure %s: %ld\n", subject, (long)bytes);
}

void fail(const char* invariant, const char* format, ...) {
  PRINT_LINE("broken", invariant);
  _exit(1);
}

void expect(const char* invariant) {
  ticks = 0;
  expected = invariant;
}

int64_t longest_stall_ms(void) {
  const int64_t current = now_ms() - last_tick_ms - TICK_MS;
  return current > stall_ms ? current : stall_ms;
}

/// Counts its own ticks rather than time: while the machine does not run this process, patience is not used up.
static void* watch(void* unused) {
  while (++ticks <= ticks_max) {
    idle_ms(TICK_MS);
    stall_ms = longest_stall_ms();
    last_tick_ms = now_ms();
  }
  fail(expected, "still waiting after %d s", ticks_max * TICK_MS / 1000);
  return unused;
}

void start_watchdog(int patience_seconds) {
  last_tick_ms = started_ms = now_ms();
  ticks_max = patience_seconds * 1000 / TICK_MS;
  pthread_t thread;
  pthread_create(&thread, NULL, watch, NULL);
  pthread_detach(thread);
}
