// SPDX-License-Identifier: Apache-2.0
#include "guarantees/consuming/stage.hpp"

#include <kafka/consumer.hpp>

#include "guarantees/login.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

fake_cluster_options cluster_options(const timing& times, bool has_login = false) {
  return {.nodes = 2,
          .auto_create_topics = false,
          .default_replication_factor = 2,
          .broker_configs = {{"group.consumer.heartbeat.interval.ms", text(times.heartbeat_interval.count())},
                             {"group.consumer.session.timeout.ms", text(times.session_timeout.count())},
                             {"replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"}},
          .racks = {"far", stage::rack_of_second_node},
          .recorded_requests_max = 1,
          .security = listener_security(has_login)};
}

}  // namespace

stage::stage(const way& how, const mode& assigned_by, const timing& given, bool has_login)
    : times(given),
      cluster(cluster_options(given, has_login)),
      records(cluster, how.traits & is_parallel),
      completeness(guarantee::at_least_once),
      way_(how),
      mode_(assigned_by) {
  config.bootstrap_servers = cluster.bootstrap_servers();
  config.connection.metadata_max_age = times.metadata_max_age;
  config.connection.retry_backoff_max = times.retry_backoff_max;
  config.connection.security = client_security(has_login);
  config.group_id = group_name;
  config.group_protocol = mode_.protocol;
  if (mode_.protocol == group_protocol::classic) {
    config.session_timeout = times.session_timeout;
    config.heartbeat_interval = times.heartbeat_interval;
    config.assignors = mode_.assignor.empty() ? "range" : mode_.assignor;
  }
  config.max_poll_interval = times.max_poll_interval;
  config.auto_commit_interval = times.auto_commit_interval;
  config.fetch_wait_max = times.fetch_wait_max;
  config.poll_records_max = 10;
  config.offset_reset = offset_reset::earliest;

  cluster.create_topic(output_topic);
  records.grow("orders", 2);
  records.grow("refunds", 1);
  records.grow("returns", 1);
  for (const topic_partition& partition : records.partitions_of({"orders", "refunds", "returns"}))
    records.append(partition, first_records);
  records.expect_topics(topics_);
}

member& stage::start(const std::string& transactional_id) {
  consumer_config own = config;
  own.client_id = text("member", members_.size() + 1);
  own.log = log_of(own.client_id);
  const producer_config output{.bootstrap_servers = own.bootstrap_servers,
                               .client_id = own.client_id,
                               .connection = own.connection,
                               .transactional_id = transactional_id,
                               .log = own.log};
  return members_.emplace_back(records, way_, mode_, own, output, topics_);
}

void stage::start() {
  app_ = &start("first");
}

member& stage::start_neighbour() {
  if (has(transacts)) records.allow_repeats();  // the rebalance may abort a transaction
  return start("second");
}

void stage::stop(member& one) {
  if (one.stop()) return;
  broken(guarantee::commits_keep_up, one.name() + " does not stop");
  end_cell();
}

void stage::disconnect() {
  for (const api_key key :
       {api_key::produce, api_key::fetch, api_key::metadata, api_key::offset_commit, api_key::join_group,
        api_key::heartbeat, api_key::leave_group, api_key::sync_group, api_key::init_producer_id, api_key::end_txn,
        api_key::txn_offset_commit, api_key::consumer_group_heartbeat}) {
    cluster.control(key, [name = app().name()](fake_request& request) {
      return request.client_id() == name ? request.swallow() : request.pass();
    });
  }
}

fake_cluster& stage::add_standby() {
  fake_cluster_options options = cluster_options(times);
  ++options.seed;
  standby_.emplace(options);
  standby_->mirror_from(cluster);  // topics cannot be created without running nodes
  for (const std::int32_t node : {1, 2}) standby_->stop_node(node);
  config.bootstrap_servers += "," + standby_->bootstrap_servers();
  return *standby_;
}

void stage::fail_over() {
  note("the cluster fails over");
  for (const std::int32_t node : {1, 2}) cluster.stop_node(node);
  records.move_to(*standby_);
  for (const std::int32_t node : {1, 2}) standby_->start_node(node);
}

void stage::read(const std::vector<std::string>& topics) {
  topics_ = topics;
  records.expect_topics(topics);
  app().read(topics);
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

void stage::await(std::string_view promised, const std::function<std::string()>& problem, millis limit) {
  if (pass_until([&] { return problem().empty(); }, limit)) return;
  broken(promised, problem());
  end_cell();
}

void stage::catch_up() {
  await(completeness, [this] { return records.unprocessed(); });
}

void stage::finish() {
  note("the event is over");
  records.append_to_all(5);
  catch_up();
  await(guarantee::commits_keep_up, [this] { return records.uncommitted(); });
  if (!pass_until([this] { return records.unreported_end().empty(); }, 30s))
    broken(guarantee::the_end_comes_last, records.unreported_end());

  records.append_to_all(2);
  catch_up();
  stop(app());
  if (const std::string problem = records.uncommitted(); !problem.empty())
    broken(guarantee::commits_keep_up, "after close, " + problem);
  records.check_commits();
  if (has(transacts)) records.check_outputs(committed_outputs());
  end_cell();
}

std::vector<std::string> stage::committed_outputs() {
  const topic_partition output{std::string(output_topic), 0};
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
