// SPDX-License-Identifier: Apache-2.0
// Services, which read until they are stopped, and periodic jobs, which read to the end.
#include <algorithm>
#include <array>
#include <stop_token>
#include <thread>

#include <kafka/admin.hpp>
#include <kafka/share_consumer.hpp>

#include "behaviour/rdkafka_handle.hpp"
#include "guarantees/consuming/way.hpp"

namespace kafka::test::behaviour {
namespace {

enum class joins : std::uint8_t { assign, classic, cooperative, kip848 };

struct reading {
  joins by;
  offset_reset reset;
};

/// One run of an application, from creating its client to closing it.
using program = std::function<void(scene&, const reading&, const std::stop_token&)>;

constexpr millis reset_duration = 1h;
constexpr millis poll_time = 500ms;
constexpr std::array<const char*, 4> join_names{"assign", "classic", "cooperative", "kip848"};

const char* name_of(offset_reset reset) {
  return std::array{"earliest", "latest", "none", "by_duration"}.at(static_cast<std::size_t>(reset));
}

/// What an application keeps in its database: the next offset of partition 0. It has none for the other partitions.
std::optional<std::int64_t> saved_offset;

void handle(scene& at, int partition, std::int64_t offset, std::string_view value) {
  at.receive(value);
  if (partition == 0) saved_offset = offset + 1;
}

// --- the C++ API

consumer_config config_of(scene& at, const reading& how) {
  auto out = at.config<consumer_config>();
  out.group_id = group;
  out.offset_reset = how.reset;
  if (how.reset == offset_reset::by_duration) out.offset_reset_duration = reset_duration;
  if (how.by == joins::cooperative) out.assignors = "cooperative-sticky";
  if (how.by == joins::kip848) out.group_protocol = group_protocol::consumer;
  out.on_position_moved = [&at](const position_move&) { at.events.insert("position_moved"); };
  return out;
}

void join(auto& client, const scene& at, const reading& how) {
  if (how.by != joins::assign) return client.subscribe({topic});
  std::vector<assignment> all;
  while (std::ssize(all) < std::max(nodes, at.partitions)) all.push_back({topic, static_cast<int>(all.size())});
  client.assign(all);
}

void poll_once(scene& at, consumer& client, millis timeout) {
  error failure;
  for (const record_view& one : client.poll(timeout, failure)) handle(at, one.partition(), one.offset(), one.value());
  note_error(failure);
}

struct receiver final : application {
  receiver(scene& where, std::stop_token token) : at(where), stop(std::move(token)) {}
  void process(const topic_partition&, std::int64_t, std::string_view value) override { at.receive(value); }
  void process(const record_view& record) override { at.receive(record.value()); }
  void take_turn() override {}
  [[nodiscard]] bool is_stopping() const override { return stop.stop_requested(); }

  scene& at;
  std::stop_token stop;
};

/// A way of tests/guarantees.
program loop(reader_factory* make, bool auto_commit = true) {
  return [=](scene& at, const reading& how, const std::stop_token& stop) {
    static std::vector<std::unique_ptr<reader>> readers;  // they must live until the process ends
    if (std::ranges::find(ways, make, &way::make)->traits & transacts) at.judged_topic = output_topic;
    receiver app(at, stop);
    reader_setup setup{app, config_of(at, how), at.config<producer_config>(), poll_time};
    setup.consumer.auto_commit = auto_commit;
    setup.producer.transactional_id = text(group, readers.size());
    reader& client = *readers.emplace_back(make(setup));
    join(client, at, how);
    const std::stop_callback on_stop(stop, [&] { client.stop(); });
    client.run();
    note_error(client.close());
  };
}

void poll_from_timer(scene& at, const reading& how, const std::stop_token& stop) {
  consumer client(config_of(at, how));
  for (join(client, at, how); !stop.stop_requested(); pass(250ms)) poll_once(at, client, 0ms);
  note_error(client.close());
}

void seek_to_saved(scene& at, const reading& how, const std::stop_token& stop) {
  std::optional<consumer> client;
  consumer_config config = config_of(at, how);
  config.on_rebalance.on_assigned = [&](const std::vector<topic_partition>& added) {
    if (saved_offset && std::ranges::count(added, 0, &topic_partition::partition) != 0)
      client->seek({topic, 0}, position::at(*saved_offset));
  };
  join(client.emplace(config), at, how);
  if (how.by == joins::assign) config.on_rebalance.on_assigned(client->assigned());
  while (!stop.stop_requested()) poll_once(at, *client, poll_time);
  note_error(client->close());
}

void share(scene& at, const reading& how, const std::stop_token& stop) {
  at.uses_offsets = false;
  auto config = at.config<consumer_config>();
  config.group_id = group;
  if (how.reset == offset_reset::earliest)
    admin(at.config<admin_config>())
        .alter_configs({{{config_resource::kind::group, group}, {{"share.auto.offset.reset", "earliest"}}}});
  share_consumer client(config);
  client.subscribe({topic});
  client.run([&](const acquired_record& one) { at.receive(one.value()); }, stop, note_error);
  note_error(client.close());
}

enum class ends : std::uint8_t { by_is_at_end, by_asking_twice, by_lag, by_end_offsets };

program read_to_end(ends by) {
  return [by](scene& at, const reading& how, const std::stop_token& stop) {
    consumer client(config_of(at, how));
    const std::vector<topic_partition> all = client.partitions_of(topic);
    std::map<topic_partition, std::int64_t> end_offsets;
    if (by == ends::by_end_offsets) end_offsets = client.end_offsets(all);
    join(client, at, how);
    pass(2s);  // opens a database
    const auto is_read = [&](const topic_partition& one) {
      if (by == ends::by_end_offsets) return client.position_of(one) >= end_offsets[one];
      return by == ends::by_lag ? client.lag_of(one) == 0 : client.is_at_end(one);
    };
    if (by == ends::by_asking_twice) note(text(std::ranges::count_if(all, is_read), " partitions have no work"));
    while (!std::ranges::all_of(all, is_read) && !stop.stop_requested()) poll_once(at, client, 100ms);
    note_error(client.close());
  };
}

// --- librdkafka's API

/// Handles and destroys a message. Returns false if there is none.
bool consume(scene& at, rdkafka_handle& client, rd_kafka_message_t* next) {
  if (!next) return false;
  if (client.check(next->err))
    handle(at, next->partition, next->offset, {static_cast<const char*>(next->payload), next->len});
  if (next->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
    at.events.insert(text("unknown_partition=", next->partition));
  rd_kafka_message_destroy(next);
  return true;
}

enum class saved : std::uint8_t { nothing, assigned, assigned_and_sought };

program rdkafka_loop(saved offsets_are) {
  return [=](scene& at, const reading& how, const std::stop_token& stop) {
    rdkafka_properties properties{
        {"auto.offset.reset", how.reset == offset_reset::none ? "error" : name_of(how.reset)}};
    if (how.by == joins::cooperative) properties["partition.assignment.strategy"] = "cooperative-sticky";
    if (how.by == joins::kip848) properties["group.protocol"] = "consumer";
    std::optional<rdkafka_handle> client;
    const std::function assign = [&](bool assigns, rdkafka_handle::partition_list& list) {
      const bool restores = assigns && saved_offset && offsets_are != saved::nothing;
      if (restores) rd_kafka_topic_partition_list_set_offset(&list, topic, 0, *saved_offset);
      client->check(rd_kafka_assign(client->get(), assigns ? &list : nullptr));
      if (!restores || offsets_are != saved::assigned_and_sought) return;
      client->check(rd_kafka_error_code(rd_kafka_seek_partitions(client->get(), &list, 5000)));
      for (int index = 0; index < list.cnt; ++index) client->check(list.elems[index].err);
    };
    client.emplace(at, RD_KAFKA_CONSUMER, properties, offsets_are == saved::nothing ? nullptr : assign);
    if (how.by == joins::assign) assign(true, *rdkafka_handle::partitions(std::max(nodes, at.partitions)));
    if (how.by != joins::assign) client->check(rd_kafka_subscribe(client->get(), rdkafka_handle::partitions(1).get()));
    while (!stop.stop_requested()) consume(at, *client, rd_kafka_consumer_poll(client->get(), poll_time.count()));
    client->check(rd_kafka_consumer_close(client->get()));
  };
}

/// Takes up to `most` messages of a backlog of 18 MB every three seconds, without waiting.
step rdkafka_timer(std::size_t most, bool takes_batches) {
  return [=](scene& at) {
    constexpr std::size_t record_bytes = 50'000, backlog = 360;
    for (std::size_t written = 0; written < backlog; written += std::size_t{4} * nodes) at.write(4, 0ms, record_bytes);
    at.uses_offsets = true;
    rdkafka_handle client(at, RD_KAFKA_CONSUMER, {{"auto.offset.reset", "earliest"}});
    client.check(rd_kafka_assign(client.get(), rdkafka_handle::partitions(nodes).get()));
    const std::shared_ptr<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()), rd_kafka_queue_destroy);
    for (std::size_t taken = 0; taken < backlog;) {
      pass(3s);
      std::vector<rd_kafka_message_t*> batch(most);
      if (takes_batches) rd_kafka_consume_batch_queue(queue.get(), 0, batch.data(), most);
      for (rd_kafka_message_t* next : batch) {
        if (!consume(at, client, takes_batches ? next : rd_kafka_consumer_poll(client.get(), 0))) break;
        ++taken;
      }
    }
    client.check(rd_kafka_consumer_close(client.get()));
  };
}

/// Collects messages of a backlog of 18 MB until a call without a wait gets none, and then writes them to a database.
step rdkafka_drain(std::size_t batch_max) {
  return [=](scene& at) {
    constexpr std::size_t record_bytes = 5000, backlog = 3600, queue_kbytes = 4000;
    for (std::size_t written = 0; written < backlog; written += std::size_t{40} * nodes)
      at.write(40, 0ms, record_bytes);
    at.uses_offsets = true;
    rdkafka_handle client(at, RD_KAFKA_CONSUMER,
                          {{"auto.offset.reset", "earliest"}, {"queued.max.messages.kbytes", text(queue_kbytes)}});
    client.check(rd_kafka_assign(client.get(), rdkafka_handle::partitions(nodes).get()));
    const std::shared_ptr<rd_kafka_queue_t> queue(rd_kafka_queue_get_consumer(client.get()), rd_kafka_queue_destroy);
    pass(3s);  // opens the database
    std::vector<rd_kafka_message_t*> batch(batch_max);
    for (std::size_t taken = 0; taken < backlog; pass(100ms)) {
      std::vector<rd_kafka_message_t*> held;
      while (const ssize_t count = rd_kafka_consume_batch_queue(queue.get(), 0, batch.data(), batch.size()))
        held.insert(held.end(), batch.begin(), batch.begin() + count);
      if (held.size() * record_bytes > 2 * queue_kbytes * 1024) at.events.insert("exceeds_queue_limit");
      for (rd_kafka_message_t* next : held) consume(at, client, next);
      taken += held.size();
    }
    client.check(rd_kafka_consumer_close(client.get()));
  };
}

// --- the life of a job

/// Runs the program while `meanwhile` does, which can see whether the program has ended.
void run_beside(scene& at, const reading& how, const program& body, const std::function<void(const bool&)>& meanwhile) {
  bool has_ended = false;
  const std::jthread running([&](const std::stop_token& stop) {
    note("a run begins");
    try {
      body(at, how, stop);
    } catch (const error& failure) {
      note_error(failure);
      at.events.insert("throws");
    }
    has_ended = true;
  });
  meanwhile(has_ended);
}

/// One run of a service: it reads its backlog, runs during `meanwhile`, and reads one more record of each partition.
void serve(scene& at, const reading& how, const program& body, const std::function<void()>& meanwhile) {
  at.run_second_member = [&](millis time) { run_beside(at, how, body, [time](const bool&) { pass(time); }); };
  run_beside(at, how, body, [&](const bool&) {
    at.await_records();
    meanwhile();
    at.write(1);
    at.await_records();
  });
}

void serve_last(scene& at, const reading& how, const program& body) {
  at.setting.while_stopped(at);
  at.write(3);
  serve(at, how, body, [] {});
}

void live_as_service(scene& at, const reading& how, const program& body) {
  serve(at, how, body, [] { pass(3s); });
  if (at.setting.trouble) serve(at, how, body, [&] { at.live_through([&] { at.write(1); }); });
  serve_last(at, how, body);
}

void live_idly(scene& at, const reading& how, const program& body) {
  serve(at, how, body, [] {});
  run_beside(at, how, body, [&](const bool&) { pass(3s), at.live_through([] {}); });
  serve_last(at, how, body);
}

void live_busily(scene& at, const reading& how, const program& body) {
  serve(at, how, body, [&] {
    const std::jthread writer([&](const std::stop_token& stop) {
      for (; !stop.stop_requested(); pass(20ms)) at.write(1);
    });
    pass(3s);
    at.live_through([] {});
  });
  serve_last(at, how, body);
}

void live_periodically(scene& at, const reading& how, const program& body) {
  const auto run = [&] {
    run_beside(at, how, body, [&](const bool& has_ended) {
      if (!pass_until([&] { return has_ended; }, at.setting.timeout)) at.events.insert("does_not_end");
    });
  };
  run();
  at.live_through([&] { at.write(1), run(); }, true);
  at.setting.while_stopped(at);
  for (int count = 0; count < 2; ++count) at.write(3), run();
}

job consuming(const char* name, const program& body, reading how, unsigned kinds,
              decltype(live_as_service)* live = live_as_service) {
  const auto run = [=](scene& at) {
    at.uses_offsets = true;
    if (how.reset == offset_reset::latest) at.wanted_age = 0ms;
    if (how.reset == offset_reset::by_duration) at.wanted_age = reset_duration;
    at.write(2, 24h);
    at.write(2, 30min);
    live(at, how, body);
  };
  return {text(name, '/', join_names.at(static_cast<std::size_t>(how.by)), '/', name_of(how.reset)), kinds, run};
}

}  // namespace

std::vector<job> consuming_jobs() {
  using enum joins;
  using enum offset_reset;
  constexpr unsigned usual = clusters | restarts | members;
  constexpr unsigned everything = usual | starts | outages | topics | offsets | reads | minutes;
  const auto periodic = [](const char* name, ends by, reading how, unsigned kinds) {
    return consuming(name, read_to_end(by), how, kinds, live_periodically);
  };
  return {
      consuming("poll", loop(read_by_poll), {classic, earliest}, usual | reads),
      consuming("poll", loop(read_by_poll), {classic, latest}, clusters | topics | offsets),
      consuming("poll", loop(read_by_poll), {classic, none}, 0),
      consuming("poll", loop(read_by_poll), {assign, latest}, topics | offsets | expiry),
      consuming("poll", loop(read_by_poll), {assign, by_duration}, offsets),
      consuming("poll_commit", loop(read_by_poll_and_commit), {cooperative, earliest}, usual | reads),
      consuming("poll_commit", loop(read_by_poll_and_commit), {assign, latest}, offsets | expiry),
      consuming("run", loop(read_by_run), {classic, earliest}, everything),
      consuming("run", loop(read_by_run), {classic, by_duration}, clusters | offsets),
      consuming("run", loop(read_by_run), {kip848, by_duration}, offsets),
      consuming("run", loop(read_by_run), {kip848, latest}, usual | outages | topics | offsets),
      consuming("run_no_auto_commit", loop(read_by_run, false), {assign, latest}, offsets | expiry | reads),
      consuming("run_no_auto_commit", loop(read_by_run, false), {kip848, latest}, expiry),
      consuming("run_batches", loop(read_by_run_batches), {cooperative, latest}, usual),
      consuming("run_parallel", loop(read_by_run_parallel), {classic, earliest}, usual | reads),
      consuming("run_parallel", loop(read_by_run_parallel), {assign, latest}, expiry),
      consuming("async_poll", loop(read_by_async_poll), {kip848, earliest}, restarts | members),
      consuming("async_run", loop(read_by_async_run), {classic, latest}, usual | offsets),
      consuming("async_concurrent", loop(read_by_async_run_concurrent), {classic, earliest}, usual | topics | reads),
      consuming("async_concurrent", loop(read_by_async_run_concurrent), {kip848, earliest}, restarts | members),
      consuming("async_concurrent", loop(read_by_async_run_concurrent), {assign, latest}, offsets | expiry),
      consuming("send_offsets", loop(read_in_own_transactions), {classic, earliest}, usual),
      consuming("processor", loop(read_by_processor), {classic, earliest}, usual | topics | writes),
      consuming("processor", loop(read_by_processor), {kip848, latest}, members | offsets),
      consuming("share", share, {kip848, earliest}, usual | outages | topics),
      consuming("timer", poll_from_timer, {classic, latest}, usual),
      consuming("saved_seek", seek_to_saved, {classic, latest}, usual | offsets),
      consuming("saved_seek", seek_to_saved, {assign, earliest}, clusters | offsets),

      consuming("idle_run", loop(read_by_run), {assign, earliest}, idles | assigns, live_idly),
      consuming("idle_no_auto_commit", loop(read_by_run, false), {assign, earliest}, idles | assigns, live_idly),
      consuming("idle_no_auto_commit", loop(read_by_run, false), {kip848, earliest}, idles, live_idly),
      consuming("busy_run", loop(read_by_run), {classic, earliest}, restarts | members, live_busily),
      consuming("busy_run_batches", loop(read_by_run_batches), {kip848, earliest}, members, live_busily),
      consuming("busy_run_parallel", loop(read_by_run_parallel), {classic, earliest}, 0, live_busily),
      consuming("busy_async_run", loop(read_by_async_run), {assign, earliest}, 0, live_busily),
      consuming("busy_async_concurrent", loop(read_by_async_run_concurrent), {classic, earliest}, members, live_busily),

      periodic("until_is_at_end", ends::by_is_at_end, {assign, earliest}, clusters | restarts | topics | offsets),
      periodic("until_is_at_end", ends::by_is_at_end, {assign, latest}, clusters | offsets),
      periodic("until_is_at_end", ends::by_is_at_end, {classic, latest}, clusters),
      periodic("asks_twice", ends::by_asking_twice, {assign, latest}, clusters),
      periodic("until_no_lag", ends::by_lag, {assign, earliest}, clusters | offsets),
      periodic("until_no_lag", ends::by_lag, {assign, latest}, clusters),
      periodic("until_end_offsets", ends::by_end_offsets, {assign, by_duration}, clusters | offsets),
      periodic("until_end_offsets", ends::by_end_offsets, {assign, latest}, clusters),
      periodic("until_end_offsets", ends::by_end_offsets, {kip848, latest}, offsets),

      consuming("rd_poll", rdkafka_loop(saved::nothing), {classic, earliest}, everything),
      consuming("rd_poll", rdkafka_loop(saved::nothing), {classic, none}, 0),
      consuming("rd_poll", rdkafka_loop(saved::nothing), {cooperative, latest}, members | offsets),
      consuming("rd_poll", rdkafka_loop(saved::nothing), {kip848, earliest}, restarts | members | topics),
      consuming("rd_poll", rdkafka_loop(saved::nothing), {assign, latest}, topics | expiry),
      consuming("rd_saved_assign", rdkafka_loop(saved::assigned), {classic, latest}, clusters | offsets),
      consuming("rd_saved_seek", rdkafka_loop(saved::assigned_and_sought), {classic, latest}, clusters | offsets),
      consuming("rd_saved_seek", rdkafka_loop(saved::assigned_and_sought), {assign, earliest}, clusters),
      {"rd_timer_batch", 0, rdkafka_timer(1000, true)},
      {"rd_timer_poll", 0, rdkafka_timer(1000, false)},
      {"rd_timer_slow", 0, rdkafka_timer(20, false)},
      {"rd_drain_batches", backlogs, rdkafka_drain(10'000)},
      {"rd_drain_messages", backlogs, rdkafka_drain(1)},
  };
}

}  // namespace kafka::test::behaviour
