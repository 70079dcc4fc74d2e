// SPDX-License-Identifier: Apache-2.0
// A member of the group, with a thread that polls it. It checks its rebalances against those of the other members.
#pragma once

#include <pthread.h>

#include "clients.h"
#include "statistics.h"

enum { GROUP_PARTITIONS = 6, GROUP_MESSAGES_MAX = 1000, GROUP_BATCH_MAX = 8 };
/// A member that closes while it joins may stay in the group for this time.
enum { SESSION_TIMEOUT_MS = 8000 };

typedef enum { NO_CALLBACK, IN_CALLBACK, FROM_OTHER_THREAD, AS_EVENT } answer_style;

typedef struct {
  group_protocol protocol;
  answer_style style;
  bool commits_automatically;  ///< otherwise when partitions are revoked
  /// If not 0, max.poll.interval.ms and the session's timeout. The first assignment takes longer than that.
  int poll_interval_ms;
  const char* topic;
} member_plan;

typedef struct {
  member_plan plan;
  int number;
  rd_kafka_t* client;
  statistics newest;
  atomic_int rebalances;
  atomic_bool owes_answer;
  atomic_bool calls_from_callbacks;  ///< they commit, seek back, pause or take long
  atomic_bool must_keep_polling;     ///< callbacks do not wait for their commits
  int batch_size;                    ///< the most messages of one poll

  // The rest is for member.c alone.
  dice random;
  rd_kafka_queue_t* queue;
  pthread_t poller, answerer;
  bool has_answerer, is_group_stable;
  atomic_bool must_close, is_closing;
  _Atomic partition_set owned;     ///< from the callback that assigns to the call that unassigns
  _Atomic partition_set readable;  ///< the same, but until that call has returned
  rd_kafka_resp_err_t asked;
  partition_list* asked_for;
  int answer_delay_ms;
  int64_t last_poll_ms, longest_gap_ms;
  int64_t next[GROUP_PARTITIONS];  ///< after the last message since the partition was assigned
  char history[64];
} member;

member* start_member(dice* random, member_plan plan);
/// Closes and destroys it.
void stop_member(member* self, bool is_group_stable);
/// Records the rebalances since the last call. Successive ones of a kind count as one, since brokers may divide them.
void record_rebalances(member* self);

/// How many of the offsets from `first` to `end` - 1 no member has received.
int64_t count_unread(int partition, int64_t first, int64_t end);
