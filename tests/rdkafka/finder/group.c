// SPDX-License-Identifier: Apache-2.0
// Members join and leave a group while messages arrive and brokers fail.
#include "families.h"
#include "faults.h"
#include "member.h"

enum { MEMBERS_MAX = 3 };  // any number of them divides the partitions evenly

static member* members[MEMBERS_MAX];
static int member_count;
static group_protocol protocol;
static int ends[GROUP_PARTITIONS];

static member_plan some_plan(dice* random) {
  member_plan plan = {.protocol = protocol, .style = (answer_style)below(random, 4)};
  plan.commits_automatically = chance(random, 50) || plan.style == NO_CALLBACK;
  plan.topic = chance(random, 20) ? "^" TOPIC ".*" : TOPIC;
  return plan;
}

static void join(dice* random, member_plan plan) {
  members[member_count++] = start_member(random, plan);
}

static void leave(dice* random, bool is_stable) {
  const int at = below(random, member_count);
  stop_member(members[at], is_stable);
  members[at] = members[--member_count];
}

static void grow(dice* random, partition_set partitions) {
  expect("the log can be filled");
  EACH_PARTITION(partition, partitions) {
    const int count = between(random, 1, 20);
    append(partition, count, 20);
    ends[partition] += count;
  }
}

static bool is_balanced(void) {
  partition_set covered = 0;
  for (int at = 0; at < member_count; ++at) {
    const partition_set partitions = assignment_of(members[at]->client);
    if (count_of(partitions) != GROUP_PARTITIONS / member_count || members[at]->owes_answer) return false;
    covered |= partitions;
  }
  return covered == all_partitions();
}

static void await_balance(void) {
  expect("the members share all partitions");
  while (!is_balanced()) idle_ms(30);
}

static void await_messages(void) {
  expect("the group reads to the end");
  EACH_PARTITION(partition, all_partitions()) {
    while (count_unread(partition, ends[partition] - 1, ends[partition]) > 0) idle_ms(20);
  }
}

/// When all members have left, so that none has a message in hand.
static void judge_messages(void) {
  EACH_PARTITION(partition, all_partitions()) {
    const int64_t unread = count_unread(partition, 0, ends[partition]);
    REQUIRE(unread == 0, "the group skips no message", "%ld of partition %d", (long)unread, partition);
  }
}

/// A poll stores the offset before it returns, so each member may have the committed messages of one poll in hand.
static void judge_commits(void) {
  int in_hand = 0;
  for (int at = 0; at < member_count; ++at) in_hand += members[at]->batch_size;
  expect("the committed offsets can be read");
  EACH_PARTITION(partition, all_partitions()) {
    const int64_t found = committed_offset(partition);
    REQUIRE(count_unread(partition, 0, found) <= in_hand, "only received messages are committed",
            "partition %d is committed at %ld", partition, (long)found);
  }
}

/// Several reports in a row must have one of the values: a state that is only passed through does not count.
static void await_state(member* of, const char* path, const char* values, const char* invariant) {
  note("member %d must reach %s: %s", of->number, path, values);
  expect(invariant);
  for (int since = of->newest.count; of->newest.count < since + 3; idle_ms(40)) {
    if (!statistics_say(&of->newest, path, values)) since = of->newest.count;
  }
}

static void interrupt_coordinator(void) {
  // A synchronous commit waits for the coordinator, and only a poll delivers statistics. The first wait below ends
  // after any such commit that has begun.
  members[0]->must_keep_polling = true;
  await_state(members[0], "cgrp state", "up", "cgrp.state is up while the coordinator is reached");
  set_broker_down(cluster.brokers);
  await_state(members[0], "cgrp state", "init query-coord wait-coord wait-broker wait-broker-transport",
              "cgrp.state is not up while the coordinator is down");
  set_broker_up(cluster.brokers);
  members[0]->must_keep_polling = false;
}

static void cause_fault(dice* random) {
  const int fault = below(random, 100);
  if (fault < 15) {
    hide_topic(random);
  } else if (fault < 55) {
    const int of_members = ONE_OF(random, int, API_JOIN_GROUP, API_SYNC_GROUP, API_HEARTBEAT, API_HEARTBEAT);
    push_passing_error(random, ONE_OF(random, int, API_FETCH, API_OFFSET_COMMIT, API_FIND_COORDINATOR,
                                      protocol == CONSUMER_PROTOCOL ? API_CONSUMER_GROUP_HEARTBEAT : of_members,
                                      protocol == CONSUMER_PROTOCOL ? API_CONSUMER_GROUP_HEARTBEAT : of_members));
  } else if (fault < 65) {
    delay_a_broker(random);
  } else if (fault < 80) {
    move_a_leader(random);
  } else {
    // A member whose request to join is cut off would stay in the group, unknown to itself, until its session ends.
    await_balance();
    interrupt_coordinator();
  }
}

static void subscribe_to_nothing(dice* random) {
  member_plan plan = some_plan(random);
  plan.topic = ONE_OF(random, word, "missing", "^missing.*");
  join(random, plan);
  await_state(members[0], "cgrp state", "up", "cgrp.state is up while the coordinator is reached");
  await_state(members[0], "cgrp join_state", "init wait-metadata steady", "a member without topics waits for no join");
  subscribe_to(members[0]->client, TOPIC);
}

static void run_slow_member(dice* random) {
  member_plan plan = some_plan(random);
  plan.style = IN_CALLBACK;
  plan.poll_interval_ms = 1000;
  join(random, plan);
  await_messages();
  leave(random, false);
  judge_messages();
  judge_commits();
}

/// The last member reads new messages of all partitions, and closes.
static void finish(dice* random, bool has_faults) {
  heal_cluster();
  while (member_count > 1) leave(random, false);
  members[0]->calls_from_callbacks = false;  // a seek would change the last commit
  await_balance();
  await_state(members[0], "cgrp join_state", "steady", "cgrp.join_state is steady after a rebalance");
  const int rebalances = members[0]->rebalances;
  grow(random, all_partitions());
  await_messages();
  const bool is_undisturbed =
      members[0]->plan.style == NO_CALLBACK ? !has_faults : members[0]->rebalances == rebalances;
  leave(random, is_undisturbed);
  judge_messages();
  judge_commits();
  EACH_PARTITION(partition, all_partitions()) {
    const int64_t found = committed_offset(partition);
    REQUIRE(found == ends[partition] || !is_undisturbed,
            "after close the group has the last stored or committed offset", "partition %d: %ld, not %d", partition,
            (long)found, ends[partition]);
  }
}

void run_group(dice* random) {
  start_cluster(between(random, 1, 3), GROUP_PARTITIONS);
  set_session_timeout(SESSION_TIMEOUT_MS);
  protocol = (group_protocol)below(random, 3);
  grow(random, all_partitions());
  if (chance(random, 8)) {
    run_slow_member(random);
    return;
  }
  // Without faults, and with one change at a time, the seed decides the rebalances.
  const bool is_comparable = chance(random, 35), has_faults = !is_comparable && chance(random, 75);
  chance(random, 15) ? subscribe_to_nothing(random) : join(random, some_plan(random));
  for (int steps = between(random, 2, is_comparable ? 4 : 9); steps > 0; --steps) {
    if (is_comparable) {
      await_balance();
      for (int at = 0; at < member_count; ++at) record_rebalances(members[at]);
    } else {
      idle_ms(below(random, 250));
    }
    const int step = below(random, has_faults ? 100 : 60);
    if (step < 45) {
      const bool joins = member_count == 1 || (member_count < MEMBERS_MAX && chance(random, 50));
      joins ? join(random, some_plan(random)) : leave(random, is_comparable);
    } else if (step < 60) {
      grow(random, (partition_set)roll(random));
    } else {
      cause_fault(random);
    }
    // The look-up would use up errors that are meant for the members.
    if (!has_faults) judge_commits();
  }
  finish(random, has_faults);
}
