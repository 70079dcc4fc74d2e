// SPDX-License-Identifier: Apache-2.0
#include "random/world/scheduler.hpp"

#include <linux/futex.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <ctime>

namespace kafka::test::world {
namespace {

enum class state : std::uint8_t { unused, ready, waiting, ended };

struct task {
  state now = state::unused;
  int may_run = 0;  // a futex
  const void* object = nullptr;
  int descriptor = -1;
  short events = 0;
  std::int64_t deadline = never;
  bool was_woken = false;
  bool may_stall = false;
  pthread_t handle{};
  void* (*function)(void*) = nullptr;
  void* argument = nullptr;
};

constexpr int tasks_max = 256;
task tasks[tasks_max];
int tasks_used = 0;
thread_local task* self = nullptr;

std::uint64_t random_state = 0;
std::uint64_t preempt_one_in = 0;  // 0: never
std::int64_t clock_ns = 0;
std::int64_t clock_limit_ns = never;
void (*report_hang)() = nullptr;

struct stall_plan {
  int unlock_one_in = 0;  // 0: never
  int codec_one_in = 0;
  std::int64_t longest_ns = 0;
  // Limited, so that every program ends undisturbed.
  int short_ones_left = 1000;
  int long_ones_left = 8;
};
stall_plan stalling;

int draw_below(int count) {
  return static_cast<int>(draw() % static_cast<std::uint64_t>(count));
}

/// The sockets are local, so whatever was written can be read at once: nothing is under way when the clock jumps.
void poll_descriptors() {
  pollfd watched[tasks_max];
  for (int at = 0; at < tasks_used; ++at) {
    watched[at].fd = tasks[at].now == state::waiting ? tasks[at].descriptor : -1;
    watched[at].events = tasks[at].events;
    watched[at].revents = 0;
  }
  timespec no_wait{0, 0};
  KAFKA_REPLACED(syscall)(SYS_ppoll, watched, tasks_used, &no_wait, nullptr, 0);
  for (int at = 0; at < tasks_used; ++at) {
    if (watched[at].revents != 0) tasks[at].now = state::ready;
  }
}

task& choose_next() {
  for (bool polls = draw_below(4) == 0;; polls = true) {
    if (polls) poll_descriptors();
    for (;;) {
      task* ready[tasks_max];
      int count = 0;
      std::int64_t earliest = never;
      for (int at = 0; at < tasks_used; ++at) {
        task& one = tasks[at];
        if (one.now == state::waiting && one.deadline <= clock_ns) one.now = state::ready;
        if (one.now == state::waiting && one.deadline < earliest) earliest = one.deadline;
        if (one.now == state::ready) ready[count++] = &one;
      }
      if (count > 0) return *ready[draw_below(count)];
      if (!polls) break;
      if (earliest > clock_limit_ns) {
        self = nullptr;
        report_hang();
      }
      clock_ns = earliest;
    }
  }
}

void hand_over(task& next) {
  __atomic_store_n(&next.may_run, 1, __ATOMIC_RELEASE);
  KAFKA_REPLACED(syscall)(SYS_futex, &next.may_run, FUTEX_WAKE_PRIVATE, 1);
}

void await_turn(task& own) {
  while (__atomic_exchange_n(&own.may_run, 0, __ATOMIC_ACQUIRE) == 0)
    KAFKA_REPLACED(syscall)(SYS_futex, &own.may_run, FUTEX_WAIT_PRIVATE, 0, nullptr);
}

void reschedule() {
  const int callers_errno = errno;
  if (task& next = choose_next(); &next != self) {
    hand_over(next);
    await_turn(*self);
  }
  errno = callers_errno;
}

bool wait(const void* object, int descriptor, short events, std::int64_t deadline) {
  self->now = state::waiting;
  self->object = object;
  self->descriptor = descriptor;
  self->events = events;
  self->deadline = deadline;
  self->was_woken = false;
  reschedule();
  return self->was_woken;
}

bool draws_stall(int one_in) {
  return self && self->may_stall && one_in != 0 && draw_below(one_in) == 0;
}

void stall(int long_one_in, int short_ns_max) {
  if (stalling.long_ones_left > 0 && draw_below(long_one_in) == 0) {
    --stalling.long_ones_left;
    wake(&stalling, INT_MAX);
    stall_ns(stalling.longest_ns / 1000 * draw_below(1000));
  } else if (stalling.short_ones_left > 0) {
    --stalling.short_ones_left;
    stall_ns(draw_below(short_ns_max));
  }
}

struct thread_end {
  ~thread_end() {
    self->now = state::ended;
    wake(self, INT_MAX);
    task& next = choose_next();
    self = nullptr;
    hand_over(next);
  }
};

void* run_task(void* started) {
  task& own = *static_cast<task*>(started);
  await_turn(own);
  self = &own;
  // The first thread-local object is destroyed last, so the destructors of the others are scheduled, too.
  thread_local const thread_end last;
  return own.function(own.argument);
}

}  // namespace

void enter(std::uint64_t seed, std::int64_t limit_ns, void (*on_hang)()) {
  random_state = ~seed;
  constexpr std::uint64_t rates[] = {0, 400, 100, 20};
  preempt_one_in = rates[draw_below(4)];
  clock_limit_ns = limit_ns;
  report_hang = on_hang;
  self = &tasks[tasks_used++];
  self->now = state::ready;
}

bool is_inside() {
  return self != nullptr;
}

std::int64_t elapsed_ns() {
  return clock_ns;
}

std::int64_t read_clock() {
  return clock_ns += 1000;
}

std::uint64_t draw() {
  random_state = random_state * 6364136223846793005U + 1442695040888963407U;
  return random_state >> 32U;
}

void pass_ns(std::int64_t duration) {
  wait(nullptr, -1, 0, clock_ns + duration);
}

void maybe_preempt() {
  if (preempt_one_in == 0 || draw() % preempt_one_in != 0) return;
  if (draw_below(16) == 0) return pass_ns(draw_below(2'000'000));
  reschedule();
}

void allow_stalls(std::int64_t longest_ns) {
  if (!is_inside()) return;
  constexpr int unlock_rates[] = {0, 500, 100, 25};
  constexpr int codec_rates[] = {1, 3, 10};
  stalling.unlock_one_in = unlock_rates[draw_below(4)];
  stalling.codec_one_in = codec_rates[draw_below(3)];
  stalling.longest_ns = longest_ns;
  self->may_stall = true;
}

void pass_until_stall(std::int64_t duration) {
  if (!is_inside()) return pass_ns(duration);
  wait_on(&stalling, clock_ns + duration);
}

void maybe_stall_after_unlock() {
  if (draws_stall(stalling.unlock_one_in)) stall(20, 1'000'000);
}

void maybe_stall_in_codec() {
  if (!draws_stall(stalling.codec_one_in)) return;
  wake(&stalling, INT_MAX);
  stall(5, 5'000'000);
}

bool wait_on(const void* object, std::int64_t deadline) {
  return wait(object, -1, 0, deadline);
}

void wait_on_descriptor(int descriptor, short events, std::int64_t deadline) {
  wait(nullptr, descriptor, events, deadline);
}

int wake(const void* object, int most) {
  int woken = 0;
  const int first = most == 1 ? draw_below(tasks_used) : 0;
  for (int at = 0; at < tasks_used && woken < most; ++at) {
    task& one = tasks[(first + at) % tasks_used];
    if (one.now != state::waiting || one.object != object) continue;
    one.now = state::ready;
    one.was_woken = true;
    ++woken;
  }
  return woken;
}

int thread_count() {
  int count = 0;
  for (int at = 0; at < tasks_used; ++at) count += tasks[at].now == state::ready || tasks[at].now == state::waiting;
  return count;
}

int start_thread(pthread_t* handle, const pthread_attr_t* attributes, void* (*function)(void*), void* argument) {
  int at = 0;
  while (at < tasks_used && tasks[at].now != state::unused) ++at;
  if (at == tasks_max) return EAGAIN;
  task& added = tasks[at];
  added.function = function;
  added.argument = argument;
  added.may_stall = self->may_stall;
  if (const int failure = KAFKA_REPLACED(pthread_create)(handle, attributes, run_task, &added)) return failure;
  for (int other = 0; other < tasks_used; ++other) {
    // A detached thread had this handle before.
    if (tasks[other].now == state::ended && tasks[other].handle == *handle) tasks[other].now = state::unused;
  }
  added.handle = *handle;
  added.now = state::ready;
  if (at == tasks_used) ++tasks_used;
  return 0;
}

void wait_for_thread(pthread_t handle) {
  for (int at = 0; at < tasks_used; ++at) {
    task& one = tasks[at];
    if (one.now == state::unused || one.handle != handle || &one == self) continue;
    while (one.now != state::ended) wait_on(&one, never);
    one.now = state::unused;
    return;
  }
}

}  // namespace kafka::test::world
