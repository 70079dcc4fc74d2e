// SPDX-License-Identifier: Apache-2.0
// What an application does and meets while it reads. The journal checks the guarantees.
#include <algorithm>
#include <atomic>

#include <kafka/consumer.hpp>

#include "guarantees/consuming/stage.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

/// In a turn, the handler has not returned, or no poll has followed. So the library does not know that the application
/// has finished these records.
void allow_repeats_of_turn(stage& on) {
  on.records.allow_repeats(on.has(is_parallel) ? parallel_threads : on.config.poll_records_max);
}

// --- the application changes what it reads

void add_topic(stage& on) {
  // Assigning the same topics again goes back to the committed offsets.
  const bool is_repeated = std::ranges::count(on.records.expected_partitions(), "returns", &topic_partition::topic) > 0;
  if (is_repeated && !on.has(subscribes)) return;
  on.in_turn([&] { on.read({"orders", "refunds", "returns"}); });
  // docs/guarantees.md: the group would not notice the topic if this member restarted before it has joined.
  if (on.has(static_members) && on.has(three_members) && on.config.group_protocol == group_protocol::classic)
    on.catch_up();
}

void drop_topic_and_return(stage& on) {
  if (!on.has(subscribes)) allow_repeats_of_turn(on);
  on.in_turn([&] { on.read({"refunds"}); });
  pass(1s);
  on.in_turn([&] { on.read({"orders", "refunds"}); });
}

void unsubscribe_and_return(stage& on) {
  if (!on.has(subscribes) || on.has(has_handler)) allow_repeats_of_turn(on);
  on.in_turn([&] {
    on.app().read({});
    on.app().read(on.topics());
  });
}

// --- it commits

void commit_in_turn(stage& on) {
  on.focus_on({"orders", 0});
  on.in_turn([&] {
    const error failure = on.app().client().commit();
    // An earlier event may have deleted the topic to which the offsets belong.
    if (failure && failure != broker_errc::unknown_topic_id) broken(guarantee::commits_keep_up, failure.message());
  });
}

/// The callback runs while the following records are processed.
void repeat_commit_in_callback(stage& on) {
  if (on.may_be_rebalancing) on.settle();  // or the commit of a revocation might be the one that fails
  on.cluster().set_service_time(api_key::offset_commit, 15ms);
  on.in_turn([&] {
    on.cluster().control(
        api_key::offset_commit, [](fake_request& request) { return request.fail(broker_errc::unknown_server_error); },
        1);
    reader& client = on.app().client();
    client.commit_async([&client](const error&) { client.commit_async([](const error&) {}); });
  });
  // docs/guarantees.md: with async_poll, the second commit covers all received records, so a crash could skip some.
  if (!on.has(has_handler)) on.catch_up();
}

/// The coordinator is slow to apply a commit, and the application does not wait as long for its queries.
void query_during_commit(stage& on) {
  on.in_turn([&] {
    on.cluster().control(api_key::offset_commit, [](fake_request& request) { return request.delay(1s); }, 1);
    on.app().client().commit_async([](const error&) {});
    pass(5ms);
    on.app().client().query_offsets({"returns", 0}, 50ms);
  });
  on.in_turn([&] { (void)on.app().client().commit(); });
  pass(1s);
}

/// The application processes a few records, and is stuck in the next for longer than any interval of commits.
void stick_in_record(stage& on) {
  const topic_partition earlier{"orders", 0};
  on.focus_on(earlier);
  on.catch_up();
  on.await_commits();
  const std::int64_t end = on.records.end_of(earlier);
  const bool shares_poll = on.has(finishes_each_record);
  std::atomic<bool> is_over = false;
  on.app().at_record(earlier, end + 3, [&] {
    pass(shares_poll ? 300ms : on.times.auto_commit_interval + 300ms);
    if (on.records.committed(earlier) < end + 3)
      broken(guarantee::commits_keep_up, text("a slow record holds back the commit of ", earlier));
    is_over = true;
  });
  on.records.append(earlier, shares_poll ? 4 : 3);
  if (!shares_poll) {
    on.catch_up();
    on.records.append(earlier, 1);
  }
  on.await(on.completeness, [&] { return is_over ? "" : "the application processes no more records"; });
}

// --- it ends, and is started again

void restart(stage& on) {
  on.stop(on.app());
  on.start();
}

/// A deployment drops a topic. The coordinator may give a static member its old assignment back.
void restart_with_fewer_topics(stage& on) {
  const topic_partition dropped{"refunds", 0};
  on.stop_all();
  const std::size_t begun = on.records.begun(dropped).size();
  on.records.append(dropped, 5);
  on.expect({"orders"});
  on.start();
  on.catch_up();
  on.settle();
  const auto owns = [&](const member* one) { return one->owned().contains(dropped); };
  if (on.records.begun(dropped).size() > begun || std::ranges::any_of(on.instances(), owns))
    broken(guarantee::no_needless_repeats, text(dropped, " is still read after its topic was dropped"));
}

void close_in_turn(stage& on) {
  if (on.has(has_handler)) allow_repeats_of_turn(on);
  on.in_turn([&] { on.app().close(); });
  restart(on);
}

void commit_and_close_in_turn(stage& on) {
  if (on.has(interrupts_handlers)) allow_repeats_of_turn(on);
  on.in_turn([&] {
    (void)on.app().client().commit();
    on.app().close();
  });
  restart(on);
}

void throw_from_handler(stage& on) {
  on.records.allow_repeats();
  on.while_processing([] { throw processing_failure(); });
}

/// The last record takes so long that an automatic commit is due before the crash.
void crash(stage& on) {
  on.records.allow_repeats();
  on.while_processing([&] {
    pass(on.times.auto_commit_interval + 100ms);
    on.crash();
  });
  on.start();
}

void watch_from_second_thread(stage& on) {
  reader& client = on.app().client();
  for (int round = 0; round < 100; ++round, pass(7ms)) {
    (void)client.metrics();
    client.wakeup();
  }
}

// --- the group changes

/// Keeps the members busy for a while.
void supply_records(stage& on) {
  for (int round = 0; round < 6; ++round, pass(250ms)) on.records.append_to_all(8);
}

void neighbour_comes_and_goes(stage& on) {
  member& neighbour = on.start_neighbour();
  supply_records(on);
  on.stop(neighbour);
}

void commit_in_listener(stage& on) {
  on.app().on_revoked([&client = on.app().client()] { (void)client.commit(); });
  neighbour_comes_and_goes(on);
}

void restart_during_rebalance(stage& on) {
  on.records.append_to_all(30);
  member& neighbour = on.start_neighbour();
  pass(on.times.heartbeat_interval);
  restart(on);
  supply_records(on);
  on.stop(neighbour);
}

/// A record takes longer than max_poll_interval, and a neighbour takes over meanwhile.
void overstay(stage& on) {
  on.records.allow_repeats();
  member* neighbour = nullptr;
  on.outlast([&] {
    on.while_processing([&] {
      neighbour = &on.start_neighbour();
      pass(on.times.max_poll_interval + 3s);
    });
  });
  supply_records(on);
  on.stop(*neighbour);
}

/// While it processes a record, the member misses the responses that tell it of two rebalances. It is fenced, and gets
/// the same partitions again.
void fence(stage& on) {
  on.records.allow_repeats();
  on.while_processing([&] {
    const auto lose_response = [name = on.app().name()](fake_request& request) {
      return request.client_id() == name ? request.apply_then_drop() : request.pass();
    };
    const auto losses = {on.cluster().control(api_key::heartbeat, lose_response),
                         on.cluster().control(api_key::consumer_group_heartbeat, lose_response)};
    for (int round = 0; round < 2; ++round) {
      consumer visitor(on.config);
      visitor.subscribe({std::string(output_topic)});
      for (int polls = 0; polls < 4; ++polls, pass(500ms)) (void)visitor.poll(0ms);
      (void)visitor.close(1s);
    }
    for (const fake_cluster::control_id loss : losses) on.cluster().remove_control(loss);
    pass(3s);
  });
}

// --- the cluster changes

void drop_connections(stage& on) {
  for (int round = 0; round < 3; ++round, pass(130ms)) {
    on.cluster().drop_connections(1);
    on.cluster().drop_connections(2);
  }
}

void restart_brokers(stage& on) {
  for (const std::int32_t node : {1, 2}) {
    on.cluster().stop_node(node);
    on.records.append_to_all(10);
    pass(1s);
    on.cluster().start_node(node);
    pass(500ms);
  }
}

void move_coordinator(stage& on) {
  for (const std::int32_t node : {1, 2}) {
    on.cluster().set_coordinator(group_name, node, 700ms);
    supply_records(on);
  }
}

/// One partition has no leader for a while.
void lose_leader(stage& on) {
  on.focus_on({"orders", 0});
  on.catch_up();
  on.cluster().set_replicas("refunds", 0, {2});
  on.cluster().stop_node(2);
  pass(3s);
  const std::vector<std::string> topics = on.topics();
  on.expect({"orders"});
  on.records.append_to_all(25);
  on.await(guarantee::partitions_are_independent, [&] { return on.records.unprocessed(); }, 3s);
  on.cluster().start_node(2);
  on.expect(topics);
}

void lose_commit_responses(stage& on) {
  for (const api_key key : {api_key::offset_commit, api_key::txn_offset_commit, api_key::end_txn})
    on.cluster().control(key, [](fake_request& request) { return request.apply_then_drop(); }, 2);
}

void add_partition(stage& on) {
  if (on.has(transacts) && on.has(subscribes)) on.records.allow_repeats();  // the rebalance may abort a transaction
  const auto added = static_cast<std::int32_t>(on.records.partitions_of({"orders"}).size());
  on.records.grow("orders", added + 1);
  on.records.append({"orders", added}, 10);
}

/// Deletes the topic while the application has records of it. Its transaction may be aborted.
void delete_topic(stage& on) {
  if (on.has(transacts)) on.records.allow_repeats();
  on.records.delete_topic("orders");
}

void set_commit_time(stage& on, millis time) {
  for (const api_key key : {api_key::offset_commit, api_key::txn_offset_commit})
    on.cluster().set_service_time(key, time);
}

/// Once the application has got over the deletion, the other topic is read as fast as ever.
void delete_topic_and_go_on(stage& on) {
  delete_topic(on);
  // The first commit with the deleted topic waits for its failure. docs/groups.md: commit() leaves out an offset that
  // was acknowledged within four seconds.
  pass(5s);
  on.records.append_to_all(1);
  on.catch_up();
  set_commit_time(on, 0ms);  // an earlier event may have made an application wait for each of its commits
  pass(30s);
  // docs/groups.md: a static member of an earlier event keeps its partitions after it has closed.
  if (on.has(static_members)) pass(on.times.session_timeout);
  on.records.append_to_all(50);
  on.await(guarantee::partitions_are_independent, [&] { return on.records.unprocessed(); }, 3s);
}

void delete_topic_after_neighbour(stage& on) {
  neighbour_comes_and_goes(on);
  delete_topic_and_go_on(on);
}

void delete_idle_topic_and_wait_an_hour(stage& on) {
  on.catch_up();
  pass(1s);
  on.records.delete_topic("orders");
  pass(61min);
}

void recreate_topic(stage& on) {
  delete_topic(on);
  // src/client/README.md: if fetches name no topic id, a member relies on a recreation taking more than 100 ms.
  if (on.has(kafka_2_8) && on.has(transacts)) pass(150ms);
  on.records.grow("orders", 2);
  on.records.append_to_all(40);
}

void recreate_topic_and_restart(stage& on) {
  recreate_topic(on);
  restart(on);
}

void recreate_paused_topic(stage& on) {
  on.focus_on({"orders", 0});
  on.in_turn([&] { on.app().client().pause({"orders", 0}); });
  recreate_topic(on);
  pass(on.times.metadata_max_age + 1s);
  on.in_turn([&] { on.app().client().resume({"orders", 0}); });
}

/// No fetch tells the application of the new topic, and it must not leave the old offset to its successor.
template <bool Seeks>
void recreate_paused_topic_and_restart(stage& on) {
  const topic_partition paused{"refunds", 0};
  on.focus_on(paused);
  on.catch_up();
  on.in_turn([&] { on.app().client().pause(paused); });
  pass(2s);
  if (Seeks) {
    on.records.allow_repeats();
    on.records.allow_rewinds();
    on.in_turn([&] { on.app().client().seek(paused, position::at(3)); });
    pass(2s);
  }
  const auto old_end = static_cast<int>(on.records.end_of(paused));
  on.records.delete_topic(paused.topic);
  on.records.grow(paused.topic, 1);
  on.records.append(paused, old_end + 10);
  pass(on.times.auto_commit_interval + 3s);
  restart(on);
}

/// The members have joined one by one, so the coordinator divides the new topic differently, and they learn of that at
/// different times.
void recreate_shared_topic(stage& on) {
  if (on.records.partitions_of({"orders"}).size() < 6) on.records.grow("orders", 6);
  std::vector<member*> neighbours;
  while (neighbours.size() < 2) {
    pass(on.times.heartbeat_interval * 7 / 3);
    neighbours.push_back(&on.start_neighbour());
    on.settle();
  }
  pass(3 * on.times.heartbeat_interval);
  delete_topic(on);
  on.records.grow("orders", 6);
  on.records.append_to_all(40);
  on.catch_up();
  for (member* one : neighbours) on.stop(*one);
}

/// The partition's next owner has fetched nothing of the topic, so its metadata may still describe the old one.
void recreate_topic_before_handover(stage& on) {
  const topic_partition handed{"refunds", 0};
  on.focus_on(handed);
  on.await_commits();
  on.records.delete_topic(handed.topic);
  on.records.grow(handed.topic, 1);
  on.records.append(handed, 10);
  on.await_commits();
  on.focus_on(handed);
  on.stop(on.app());
  on.records.append(handed, 5);
  on.catch_up();
  on.start();
}

/// No fetch has shown which topic the position belongs to.
void recreate_topic_after_seek(stage& on) {
  on.focus_on({"orders", 0});
  on.records.allow_repeats();
  on.records.allow_rewinds();
  on.catch_up();  // or the seek may skip records
  on.in_turn([&] { on.app().client().pause({"orders", 0}); });
  pass(2s);  // librdkafka.so.1 goes on fetching during a short pause
  on.in_turn([&] { on.app().client().seek({"orders", 0}, position::at(3)); });
  recreate_paused_topic(on);
}

/// The group's offset arrives while the application is busy, and waits for its next poll.
void recreate_topic_before_first_poll(stage& on) {
  if (!on.has(subscribes) && on.has(is_parallel)) allow_repeats_of_turn(on);
  on.catch_up();
  on.in_turn([&] { on.read({"orders"}); });
  pass(2s);
  on.in_turn([&] {
    on.read({"orders", "refunds"});
    pass(2s);
    on.records.delete_topic("refunds");
    on.records.grow("refunds", 1);
    on.records.append({"refunds", 0}, 3 * stage::first_records);
    pass(std::min(on.times.metadata_max_age + 1s, on.times.max_poll_interval / 2));
  });
}

void recreate_smaller_topic(stage& on) {
  delete_topic(on);
  on.records.grow("orders", 1);
}

void recreate_topic_later(stage& on) {
  delete_topic(on);
  pass(5s);
  on.records.grow("orders", 2);
}

/// More records wait than any loop reads ahead.
void recreate_topic_with_backlog(stage& on) {
  on.records.append({"orders", 0}, 1500 * parallel_threads);
  pass(1s);
  recreate_topic(on);
}

/// Commits are still in flight when the event happens.
template <void (*Event)(stage&)>
void with_slow_commits(stage& on) {
  set_commit_time(on, 300ms);
  pass(150ms);
  Event(on);
}

constexpr timing patient{.session_timeout = 30s, .max_poll_interval = 60s};
/// The first automatic commit is still to come when the event happens.
constexpr timing rare_commits{.auto_commit_interval = 20s, .metadata_max_age = 5min};
constexpr timing sleepy{.heartbeat_interval = 60s,
                        .session_timeout = 5min,
                        .max_poll_interval = 5min,
                        .auto_commit_interval = 60s,
                        .fetch_wait_max = 25s,
                        .metadata_max_age = 5min,
                        .retry_backoff_max = 60s};

constexpr event reading_table[] = {
    {"nothing", [](stage&) {}},
    {"add_topic", add_topic, steers, adds_logs},
    {"drop_topic", drop_topic_and_return, steers},
    {"unsubscribe", unsubscribe_and_return, steers},
    {"commit", commit_in_turn, commits},
    {"commit_in_callback", repeat_commit_in_callback, commits},
    {"commit_in_listener", commit_in_listener, commits | subscribes},
    {"query_during_commit", query_during_commit, commits},
    {"stuck_in_record", stick_in_record, commits, comes_first},
    {"restart", restart},
    {"restart_with_fewer_topics", restart_with_fewer_topics, 0, comes_last, {}, static_members},
    {"close", close_in_turn},
    {"commit_and_close", commit_and_close_in_turn, commits},
    {"throw", throw_from_handler, has_handler},
    {"crash", crash},
    {"second_thread", watch_from_second_thread},
    {"neighbour", neighbour_comes_and_goes, subscribes},
    {"restart_in_rebalance", restart_during_rebalance, subscribes},
    {"overstay", overstay, subscribes},
    {"fence", fence, subscribes, comes_first, patient},
    {"drop_connections", drop_connections},
    {"restart_brokers", restart_brokers},
    {"move_coordinator", move_coordinator},
    {"lose_commit_responses", lose_commit_responses},
    {"add_partition", add_partition, follows_topics, adds_logs},
    {"delete_topic", delete_topic_and_go_on, 0, comes_last},
    {"delete_after_neighbour",
     delete_topic_after_neighbour,
     subscribes,
     comes_last,
     {},
     default_settings | three_members | static_members},
    {"lose_leader", lose_leader},
    {"delete_topic_for_an_hour", delete_idle_topic_and_wait_an_hour, is_default_mode, comes_first | comes_last, sleepy,
     0, default_settings},
    {"recreate_topic", recreate_topic, 0, adds_logs},
    {"recreate_topic_later", recreate_topic_later, 0, adds_logs},
    {"recreate_with_backlog", recreate_topic_with_backlog, 0, adds_logs},
    {"recreate_and_restart", recreate_topic_and_restart, 0, adds_logs},
    {"recreate_paused", recreate_paused_topic, steers, adds_logs},
    {"recreate_paused_and_restart", recreate_paused_topic_and_restart<false>, steers, adds_logs, rare_metadata,
     kafka_3_9},
    {"recreate_sought_and_restart", recreate_paused_topic_and_restart<true>, steers, adds_logs, rare_commits,
     kafka_3_9},
    {"recreate_shared", recreate_shared_topic, subscribes, adds_logs, {.heartbeat_interval = 1s}, 0, three_members},
    {"recreate_before_handover", recreate_topic_before_handover, subscribes, adds_logs | comes_first, rare_metadata,
     kafka_3_9 | three_members, one_member},
    {"recreate_after_seek", recreate_topic_after_seek, steers, adds_logs},
    {"recreate_before_poll", recreate_topic_before_first_poll, steers, adds_logs},
    {"recreate_smaller", recreate_smaller_topic, 0, adds_logs | comes_last},
    {"slow_commits_drop_topic", with_slow_commits<drop_topic_and_return>, steers},
    {"slow_commits_restart", with_slow_commits<restart>},
    {"slow_commits_neighbour", with_slow_commits<neighbour_comes_and_goes>, subscribes},
    {"slow_commits_recreate", with_slow_commits<recreate_topic>, 0, adds_logs},
};

}  // namespace

constexpr std::span<const event> reading_events = reading_table;

}  // namespace kafka::test
