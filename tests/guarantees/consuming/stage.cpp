// SPDX-License-Identifier: Apache-2.0
#include "guarantees/consuming/stage.hpp"

#include <algorithm>

#include <kafka/consumer.hpp>

#include "guarantees/login.hpp"
#include "guarantees/promises.hpp"
#include "guarantees/workers.hpp"
#include "support/cut_off.hpp"

namespace kafka::test {
namespace {

/// The first offsets of aborted and compacted input. Consumers get no record where there is a '-'.
constexpr std::string_view gaps = "rrrrr-----rrrrrr----rrrr---rrr";
static_assert(gaps.size() == stage::first_records);

timing default_timing(group_protocol protocol) {
  const consumer_config defaults;
  return {.heartbeat_interval = protocol == group_protocol::classic ? defaults.heartbeat_interval : 5s,
          .session_timeout = defaults.session_timeout,
          .max_poll_interval = defaults.max_poll_interval,
          .auto_commit_interval = defaults.auto_commit_interval,
          .fetch_wait_max = defaults.fetch_wait_max,
          .metadata_max_age = defaults.connection.metadata_max_age,
          .retry_backoff_max = defaults.connection.retry_backoff_max};
}

fake_topic_options input_options(unsigned variants) {
  return {.configs = {{"compression.type", variants & workers ? input_codec : "producer"}}};
}

fake_cluster_options cluster_options(unsigned variants, const timing& times, bool has_login = false) {
  return {.nodes = 2,
          .broker_version = broker_version_in(variants),
          .auto_create_topics = false,
          .default_replication_factor = 2,
          .broker_configs = {{"group.consumer.heartbeat.interval.ms", text(times.heartbeat_interval.count())},
                             {"group.consumer.session.timeout.ms", text(times.session_timeout.count())},
                             {"group.initial.rebalance.delay.ms", variants & default_settings ? "3000" : "0"},
                             {"replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"}},
          .racks = {"far", stage::rack_of_second_node},
          .recorded_requests_max = 1,
          .security = listener_security(has_login),
          .compress_appended = true};
}

}  // namespace

stage::stage(const way& how, const mode& assigned_by, unsigned variants, const timing& given, bool has_login)
    : times(variants & default_settings ? default_timing(assigned_by.protocol) : given),
      first_cluster(cluster_options(variants, times, has_login)),
      records(first_cluster, how.traits & is_parallel, how.traits & transacts, input_options(variants)),
      completeness(guarantee::at_least_once),
      way_(how),
      mode_(assigned_by),
      variants_(variants),
      instances_(has(three_members) ? 3 : 1) {
  config.bootstrap_servers = cluster().bootstrap_servers();
  config.connection.metadata_max_age = times.metadata_max_age;
  config.connection.retry_backoff_max = times.retry_backoff_max;
  config.connection.security = client_security(has_login);
  config.group_id = group_name;
  config.group_protocol = mode_.protocol;
  if (mode_.protocol == group_protocol::classic) {
    config.session_timeout = times.session_timeout;
    config.heartbeat_interval = times.heartbeat_interval;
    if (!has(default_settings) || !has(is_default_mode))
      config.assignors = mode_.assignor.empty() ? "range" : mode_.assignor;
  }
  config.max_poll_interval = times.max_poll_interval;
  config.auto_commit_interval = times.auto_commit_interval;
  config.fetch_wait_max = times.fetch_wait_max;
  if (!has(default_settings)) config.poll_records_max = 10;
  if (has(collecting_polls)) {
    config.poll_records_min = config.poll_records_max;
    config.poll_wait_max = times.fetch_wait_max;
  }
  if (has(immediate_commits)) config.loop_commit_interval = 0ms;
  if (has(workers)) use_workers(config, has(default_settings));
  if (!has(default_settings)) config.read_committed = has(aborted_input);

  cluster().create_topic(output_topic);
  records.grow("orders", 2);
  records.grow("refunds", 1);
  records.grow("returns", 1);
  if (has(three_members)) records.grow("parcels", 3);
  if (has(three_members) && has(transacts)) records.allow_repeats();  // a rebalance may abort a transaction
  if (has(kafka_2_8)) records.allow_fetches_by_name();
  write_first_records();
  expect({"orders", "refunds"});
}

void stage::write_first_records() {
  const std::vector<topic_partition> all = records.partitions_of({"orders", "refunds", "returns", "parcels"});
  if (!has(aborted_input)) {
    for (const topic_partition& partition : all)
      has(compacted_input) ? records.append_compacted(partition, gaps) : records.append(partition, first_records);
    return;
  }
  producer writer = transactional_writer();
  for (std::string_view rest = gaps; !rest.empty();) {
    const std::size_t count = std::min(rest.find_first_not_of(rest.front()), rest.size());
    if (rest.front() == '-') {
      records.append_aborted(all, static_cast<int>(count), writer);
    } else {
      for (const topic_partition& partition : all) records.append(partition, static_cast<int>(count));
    }
    rest.remove_prefix(count);
  }
}

producer stage::transactional_writer() {
  producer out({.bootstrap_servers = cluster().bootstrap_servers(),
                .connection = config.connection,
                .transactional_id = "writer"});
  out.init_transactions();
  return out;
}

member& stage::start(const std::string& id) {
  consumer_config own = config;
  own.client_id = text("member", members_.size() + 1);
  own.log = log_of(own.client_id);
  if (has(static_members)) own.group_instance_id = id;
  producer_config output{.bootstrap_servers = own.bootstrap_servers,
                         .client_id = own.client_id,
                         .connection = own.connection,
                         .transactional_id = id,
                         .log = own.log};
  if (has(workers)) use_workers(output, has(default_settings));
  return members_.emplace_back(records, way_, mode_, has(by_pattern), takes_tokens, own, output, topics_, before_loop);
}

void stage::start() {
  for (std::size_t index = 0; index < instances_.size(); ++index) {
    member*& instance = instances_[index];
    if (instance && instance->is_running()) continue;
    // With KIP-848, the coordinator rejects the instance id of a crashed member until its session ends.
    if (instance && !instance->has_ended() && has(static_members) && mode_.protocol == group_protocol::consumer)
      pass(times.session_timeout + 1s);
    instance = &start(text("instance", index + 1));
  }
  may_be_rebalancing |= has(three_members);
}

member& stage::start_neighbour() {
  if (has(transacts)) records.allow_repeats();  // the rebalance may abort a transaction
  return start(text("neighbour", members_.size() + 1));
}

std::string stage::unsettled() const {
  std::multiset<topic_partition> owned;
  for (const member& one : members_) {
    if (!one.is_running()) continue;
    if (one.owned().empty()) return one.name() + " gets no partition";
    owned.merge(one.owned());
  }
  for (const topic_partition& partition : records.expected_partitions()) {
    if (owned.count(partition) != 1) return text(partition, " has ", owned.count(partition), " owners");
  }
  return {};
}

void stage::settle() {
  if (!has(subscribes)) return;
  do {
    await(guarantee::at_least_once, [this] { return unsettled(); });
    if (may_be_rebalancing) pass(3 * times.heartbeat_interval);
  } while (!unsettled().empty());
  may_be_rebalancing = false;
}

void stage::focus_on(const topic_partition& partition) {
  if (may_be_rebalancing) settle();
  for (std::size_t index = 0; index < instances_.size(); ++index) {
    if (instances_[index]->owned().contains(partition)) focus_ = index;
  }
}

std::vector<position_move> stage::moves() const {
  std::vector<position_move> out;
  for (const member* one : instances_) std::ranges::copy(one->moves(), std::back_inserter(out));
  return out;
}

void stage::stop(member& one) {
  if (one.stop()) return;
  broken(guarantee::commits_keep_up, one.name() + " does not stop");
  end_cell();
}

void stage::stop_all() {
  for (member* one : instances_) {
    if (one->is_running()) stop(*one);
  }
}

void stage::crash() {
  cut_off(cluster(), app().name());
  app().freeze();
}

fake_cluster& stage::add_standby() {
  fake_cluster_options options = cluster_options(variants_, times);
  ++options.seed;
  standby_.emplace(options);
  if (has(shifted_mirror)) {
    // The mirror begins after retention has removed records of two topics, and has had other records in the third.
    for (const topic_partition& partition : records.partitions_of({"refunds", "returns"})) {
      records.excuse_before(partition, 10);
      cluster().delete_records_before(partition.topic, partition.partition, 10);
    }
    standby_->create_topic("orders", 2, input_options(variants_));
    standby_->append("orders", 1, std::vector<fake_record>(17));
    standby_->delete_records_before("orders", 1, 17);
  }
  standby_->mirror_from(cluster());  // topics cannot be created without running nodes
  for (const std::int32_t node : {1, 2}) standby_->stop_node(node);
  config.bootstrap_servers += "," + standby_->bootstrap_servers();
  return *standby_;
}

void stage::fail_over() {
  note("the cluster fails over");
  for (const std::int32_t node : {1, 2}) cluster().stop_node(node);
  records.move_to(*standby_);
  for (const std::int32_t node : {2, 1}) standby_->start_node(node);  // a replica needs its leader to get in sync
}

void stage::set_failure_policy() {
  records.expect_letters();
  config.on_failure = {.attempts = attempts_max, .dead_letters = dead_letters_to(letter_topic)};
  if (has(transacts)) return;
  letter_writer_.emplace(producer_config{.bootstrap_servers = config.bootstrap_servers,
                                         .connection = config.connection,
                                         .log = log_of("the letters' producer")});
  config.on_failure.dead_letters = dead_letters_to(*letter_writer_, letter_topic);
}

void stage::expect(const std::vector<std::string>& topics) {
  topics_ = topics;
  if (has(three_members) && std::ranges::count(topics, "parcels") == 0) topics_.emplace_back("parcels");
  records.expect_topics(topics_);
}

void stage::read(const std::vector<std::string>& topics) {
  expect(topics);
  app().read(topics_);
}

void stage::while_processing(const std::function<void()>& action) {
  records.append_to_all(5);
  if (app().while_processing(action)) return;
  broken(completeness, "the application processes no more records");
  end_cell();
}

void stage::in_turn(const std::function<void()>& action) {
  records.append_to_all(5);
  if (app().in_turn(action)) return;
  broken(completeness, "the application processes no more records, or one of its calls does not return");
  end_cell();
}

void stage::outlast(const std::function<void()>& delay) {
  const bool times_out = has(transacts) && times.max_poll_interval >= producer_config().transaction_timeout;
  if (!times_out || !(has(kafka_3_9) || has(kafka_2_8))) return delay();
  app().allow_fencing();
  delay();
  pass(1s);
  stop(app());
  start();
}

void stage::await(std::string_view promised, const std::function<std::string()>& problem, std::optional<millis> limit) {
  if (pass_until([&] { return problem().empty(); }, limit.value_or(90s + times.metadata_max_age))) return;
  broken(promised, problem());
  end_cell();
}

void stage::catch_up() {
  await(completeness, [this] { return records.note_letters(), records.unprocessed(); });
}

void stage::await_commits() {
  await(guarantee::commits_keep_up, [this] { return records.uncommitted(); }, 90s);
}

void stage::finish() {
  note("the event is over");
  records.append_to_all(5);
  catch_up();
  if (has(aborted_input)) {
    producer writer = transactional_writer();
    records.append_aborted(records.expected_partitions(), 3, writer);
  }
  await_commits();
  if (!pass_until([this] { return records.unreported_end().empty(); }, 30s + times.session_timeout))
    broken(guarantee::the_end_comes_last, records.unreported_end());

  records.append_to_all(2);
  catch_up();
  stop(app());
  if (has(three_members)) await_commits();  // a rebalance may let the last commit of a closing member fail
  stop_all();
  if (const std::string problem = records.uncommitted(); !problem.empty())
    broken(guarantee::commits_keep_up, "after close, " + problem);
  records.check_commits();
  if (has(transacts)) {
    std::vector<std::string> outputs = committed_values(output_topic);
    if (config.on_failure.attempts > 0) std::ranges::move(committed_values(letter_topic), std::back_inserter(outputs));
    records.check_outputs(outputs);
  }
  end_cell();
}

std::vector<std::string> stage::committed_values(std::string_view topic) {
  const topic_partition output{std::string(topic), 0};
  consumer client({.bootstrap_servers = records.cluster().bootstrap_servers(),
                   .connection = config.connection,
                   .read_committed = true});
  client.assign({{output.topic, 0, position::oldest()}});
  std::vector<std::string> out;
  while (client.position_of(output) != records.cluster().end_offset(output.topic, 0)) {
    for (const record_view& record : client.poll(100ms)) out.push_back(record.value().str());
  }
  return out;
}

}  // namespace kafka::test
