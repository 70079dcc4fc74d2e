// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/consumer_role.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <set>
#include <system_error>

#include "client/consume/fetch_machine.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/cluster/core_rules.hpp"
#include "rdkafka/cluster/settings.hpp"
#include "rdkafka/system/cancellation.hpp"

namespace kafka::rdkafka {

namespace {

/// Where librdkafka's consumer differs from kafka::consumer.
client::consumer_rules consumer_rules_of(const property_texts& texts) {
  client::consumer_rules out = fixed_consumer_rules;
  out.checks_crcs = !texts.is_set("check.crcs") || texts.flag("check.crcs");
  if (texts.is_set("fetch.error.backoff.ms"))
    out.fetch_error_backoff = std::chrono::milliseconds(texts.number("fetch.error.backoff.ms"));
  return out;
}

}  // namespace

void consumer_role::start() {
  consumer_config config = consumer_settings(context_.client);
  config.on_partition_end = [this](const topic_partition& where, std::int64_t end) { feeder_.on_end(where, end); };
  const auto running =
      brokers_of(context_.client)
          .make_runtime(
              client::runtime_options_of(config),
              [this](const client::actions& step, const client::core& machine) { on_step(step, machine); },
              [this] {
                const turn mine(context_);
                return polls_.handling_time(std::chrono::steady_clock::now());
              });
  context_.start(
      std::move(config), consumer_rules_of(context_.client.conf->texts), running, [this] { group_.advance(); },
      [this] { feeder_.feed(); }, [this](queue& polled) { return feeder_.refill(polled); });
}

void consumer_role::end() {
  if (!context_.has_started()) return;
  std::vector<queue_ptr> queues;
  {
    const turn mine(context_);
    group_.end();
    queues = partitions_.queues();
  }
  for (const queue_ptr& one : queues) one->close();
  context_.end();
}

void consumer_role::on_step(const client::actions& step, const client::core& machine) {
  const turn mine(context_);
  feeder_.on_step(step, machine.view());
  if (!step.new_cluster.empty()) partitions_.restart_all();
  monitor_.on_step(machine);
  const bool has_planned = std::exchange(seen_plans_, machine.fetcher()->plans()) != machine.fetcher()->plans();
  has_news_ = has_news_ || has_planned || !step.fetches.empty() || monitor_.is_rebalancing();
  if (has_news_ && std::exchange(is_idle_, false)) context_.client.tick_soon();
  if (std::exchange(seen_metadata_, machine.view().version) == machine.view().version) return;
  partitions_.on_metadata(machine.topics(), !group_.has_assignment());
  if (!group_.is_closing()) topics_.on_metadata(machine.topics());
}

steady_time consumer_role::tick(steady_time now) {
  const turn mine(context_);
  const auto is_flowing = [](const consumed_partition* one) {
    return !one->is_paused && one->flow == client::offering_engine::flow::open;
  };
  is_idle_ = !std::exchange(has_news_, false) && !monitor_.is_rebalancing() && !context_.engine().is_full() &&
             std::ranges::all_of(partitions_.read(), is_flowing);
  polls_.set_idle(is_idle_);
  const steady_time next = group_.tick(now);
  if (group_.is_closing()) return next;
  const steady_time commit_at = commits_.tick(now, monitor_.is_rebalancing());
  const steady_time feed_at = feeder_.tick(now);  // only has work for partitions that are held up
  return std::min({next, commit_at, partitions_.retry_tails(now), is_idle_ ? never : feed_at});
}

role_statistics consumer_role::describe() {
  const turn mine(context_);
  return monitor_.describe();
}

bool consumer_role::report_fatal_error(const std::string& text) {
  if (has_group()) context_.report(RD_KAFKA_RESP_ERR__FATAL, text);
  return has_group();
}

void consumer_role::on_messages(std::span<rd_kafka_message_t* const> taken) noexcept {
  for (rd_kafka_message_t* const one : taken) {
    if (one->err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    rd_kafka_t* const from = one->rkt->client;  // another consumer's queue may be forwarded here
    if (from->interceptors.on_consume.empty()) continue;
    const deferred_cancellation whole;
    from->interceptors.on_consume.call(from, one);
  }
}

queue_ptr consumer_role::queue_of(const topic_partition& where) {
  const turn mine(context_);
  return partitions_.own_queue(where);
}

// --- partitions

bool consumer_role::knows(const topic_partition& where) {
  const turn mine(context_);
  return partitions_.is_known(where) || partitions_.find(where);
}

void consumer_role::seek(rd_kafka_topic_partition_list_t& which) {
  const bool has_connection = brokers_of(context_.client).has_connection();
  const turn mine(context_);
  std::vector<rd_kafka_topic_partition_t> valid;
  for (rd_kafka_topic_partition_t& one : entries_of(&which)) {
    const topic_partition where = partition_of(one);
    consumed_partition* const of = partitions_.find_read(where);
    // librdkafka refuses until it has the committed offset. Here, only while no broker can be asked for it.
    const bool has_begun = of && (of->begin != RD_KAFKA_OFFSET_STORED || of->fetched.broker >= 0 || has_connection);
    one.err = !partitions_.accepts(where)            ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION
              : !has_begun                           ? RD_KAFKA_RESP_ERR__STATE
              : one.offset == RD_KAFKA_OFFSET_STORED ? RD_KAFKA_RESP_ERR__INVALID_ARG
                                                     : RD_KAFKA_RESP_ERR_NO_ERROR;
    if (one.err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    // RD_KAFKA_OFFSET_INVALID applies auto.offset.reset, except while an assignment waits for its committed offset.
    // Programs seek to the list that they have just assigned, and rely on librdkafka to reject these entries.
    if (one.offset != RD_KAFKA_OFFSET_INVALID) {
      valid.push_back(one);
    } else if (of->used == consumed_partition::use::assigned && !of->is_placed &&
               !context_.engine().position_of(where)) {
      continue;
    } else if (const offset_reset reset = reset_of(of->topic->conf); reset != offset_reset::none) {
      valid.emplace_back(one).offset =
          reset == offset_reset::earliest ? RD_KAFKA_OFFSET_BEGINNING : RD_KAFKA_OFFSET_END;
    } else {
      partitions_.stop({of});
      of->sought = -1;
      partitions_.report(*of, RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET,
                         "the seek in " + to_string(where) + " has no offset, and auto.offset.reset is error");
    }
  }
  partitions_.seek(valid);
}

void consumer_role::set_paused(rd_kafka_topic_partition_list_t& which, bool paused) {
  const turn mine(context_);
  assignment::partitions changed;
  for (rd_kafka_topic_partition_t& one : entries_of(&which)) {
    const topic_partition where = partition_of(one);
    one.err = partitions_.accepts(where) ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    if (one.err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    if (consumed_partition& of = partitions_.named(where); of.is_paused != paused) changed.push_back(&of);
  }
  if (changed.empty()) return;
  partitions_.set_paused(changed, paused);
  if (!paused) feeder_.on_resumed(changed);
}

void consumer_role::positions(rd_kafka_topic_partition_list_t& which) {
  const turn mine(context_);
  for (rd_kafka_topic_partition_t& one : entries_of(&which)) {
    const consumed_partition* const of = partitions_.find_read(partition_of(one));
    const auto [offset, epoch] = of ? of->buffer->position() : read_offset();
    one.offset = offset;
    rd_kafka_topic_partition_set_leader_epoch(&one, epoch);
    one.err = one.partition < 0 ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION : RD_KAFKA_RESP_ERR_NO_ERROR;
  }
}

std::pair<std::int64_t, std::int64_t> consumer_role::watermarks(const topic_partition& where) {
  const turn mine(context_);
  const consumed_partition* const of = partitions_.find(where);
  if (!of) return {RD_KAFKA_OFFSET_INVALID, RD_KAFKA_OFFSET_INVALID};
  return {of->fetched.low, of->fetched.high};
}

// --- the simple consumer

rd_kafka_resp_err_t consumer_role::start_simple(rd_kafka_topic_t& topic, std::int32_t index, std::int64_t offset,
                                                const queue_ptr& to) {
  if (index < 0) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  const bool is_stored = offset == RD_KAFKA_OFFSET_STORED;
  const bool is_in_file = is_stored && topic.conf.texts.get("offset.store.method") == "file";
  if (is_stored ? !has_group() && !is_in_file
                : offset < RD_KAFKA_OFFSET_BEGINNING && offset > RD_KAFKA_OFFSET_TAIL_BASE)
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  const offset_reset reset = reset_of(topic.conf);
  std::shared_ptr<offset_file> file;
  std::int64_t in_file = RD_KAFKA_OFFSET_INVALID;
  std::string problem;
  if (is_in_file) {
    file = std::make_shared<offset_file>(*context_.client.conf, topic, index);
    file->open();
    try {
      in_file = file->read();
    } catch (const std::system_error& why) {
      problem = why.what();
    }
    offset = in_file >= 0 ? in_file : reset == offset_reset::earliest ? RD_KAFKA_OFFSET_BEGINNING : RD_KAFKA_OFFSET_END;
  }
  const topic_partition where{topic.name, index};
  const list_ptr one = list_of(std::vector{where});
  one->elems->offset = offset;
  const turn mine(context_);
  partitions_.own_queue(where)->forward(to);
  partitions_.add(entries_of(one.get()), consumed_partition::use::simple);
  seen_metadata_ = 0;
  consumed_partition& of = partitions_.named(where);
  of.commits.is_automatic = is_stored && topic.conf.texts.flag("auto.commit.enable");
  of.commits.file = std::move(file);
  of.commits.last.offset = in_file;
  commits_.on_simple_started();
  const bool lacks_position = is_in_file && in_file < 0 && reset == offset_reset::none;
  if (lacks_position) partitions_.stop({&of});
  if (!problem.empty()) partitions_.report(of, RD_KAFKA_RESP_ERR__FS, problem);
  if (lacks_position)
    partitions_.report(of, RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET,
                       "no offset for " + to_string(where) + " was found in an offset file");
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t consumer_role::stop_simple(const topic_partition& where) {
  if (where.partition < 0) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  if (context_.client.origin.is_inherited()) return RD_KAFKA_RESP_ERR_NO_ERROR;  // the parent fetches and commits
  const auto file_of_partition = [&] {
    const turn mine(context_);
    const consumed_partition* const of = partitions_.find_read(where);
    return of ? of->commits.file : nullptr;
  };
  if (const std::shared_ptr<offset_file> file = file_of_partition()) file->open();
  const auto result = std::make_shared<queue>(&context_.client);
  {
    const turn mine(context_);
    consumed_partition* const of = partitions_.find_read(where);
    if (!of) return partitions_.find(where) ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    partitions_.stop({of});
    list_ptr last = committer::stored_offsets({of});
    const rd_kafka_resp_err_t written = of->commits.file ? commits_.write_file(*of) : RD_KAFKA_RESP_ERR_NO_ERROR;
    partitions_.remove({of});
    if (of->begin != RD_KAFKA_OFFSET_STORED || last->elems->offset < 0) return written;
    commits_.commit(std::move(last), {result});
  }
  (void)result->pop_event(call_timeout(-1));
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

// --- the group

rd_kafka_resp_err_t consumer_role::subscribe(const rd_kafka_topic_partition_list_t* topics) {
  std::set<std::string> names;
  for (const rd_kafka_topic_partition_t& one : entries_of(topics)) {
    if (!*one.topic || !names.insert(one.topic).second) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
  const turn mine(context_);
  if (topics && context_.client.has_failed) return RD_KAFKA_RESP_ERR__FATAL;
  if (group_.is_closing()) return topics ? RD_KAFKA_RESP_ERR__DESTROY : RD_KAFKA_RESP_ERR_NO_ERROR;
  seen_metadata_ = 0;
  return code_of(group_.subscribe(std::move(names)));
}

list_ptr consumer_role::subscribed() {
  const turn mine(context_);
  list_ptr out(rd_kafka_topic_partition_list_new(0));
  if (group_.is_closing()) return out;
  for (const std::string& one : topics_.names()) add(*out, {one, RD_KAFKA_PARTITION_UA});
  return out;
}

void consumer_role::on_topics_seen(const std::vector<topic_description>& topics) {
  const turn mine(context_);
  if (!group_.is_closing() && topics_.matches_new(topics, partitions_)) (void)topics_.set(topics_.names());
  if (!group_.is_closing()) topics_.refresh_changed(topics);
  for (const topic_description& one : topics) partitions_.learn(one.name, one.partitions.size());
}

rd_kafka_error_t* consumer_role::assign(const rd_kafka_topic_partition_list_t* which, rebalancer::change how) {
  const turn mine(context_);
  seen_metadata_ = 0;
  return group_.assign(which, how);
}

list_ptr consumer_role::assigned() {
  const turn mine(context_);
  list_ptr out(rd_kafka_topic_partition_list_new(0));
  for (const consumed_partition* const one : partitions_.read(consumed_partition::use::assigned))
    add(*out, one->where).offset = one->begin;
  return out;
}

const char* consumer_role::protocol() {
  const turn mine(context_);
  return group_.protocol();
}

rd_kafka_resp_err_t consumer_role::begin_close(const queue_ptr& to) {
  if (context_.client.origin.is_inherited()) return RD_KAFKA_RESP_ERR__STATE;  // the membership is the parent's
  const turn mine(context_);
  if (!has_group()) return RD_KAFKA_RESP_ERR__UNKNOWN_GROUP;
  if (group_.is_closed()) return RD_KAFKA_RESP_ERR__DESTROY;
  if (context_.client.has_failed) return RD_KAFKA_RESP_ERR__FATAL;
  partitions_.set_halted(true);  // so that no message goes to `to`
  context_.messages->forward(to);
  group_.close();
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t consumer_role::close() {
  const auto own = std::make_shared<queue>(&context_.client);
  if (const rd_kafka_resp_err_t why = begin_close(own); why != RD_KAFKA_RESP_ERR_NO_ERROR) return why;
  while (!is_closed()) (void)serve(context_.client, *own, 100);
  while (const op_ptr rest = own->pop_event(call_timeout(0))) rest->serve();
  context_.messages->forward(nullptr);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

// --- offsets

rd_kafka_resp_err_t consumer_role::store(const group_offset& offset) {
  const turn mine(context_);
  return commits_.store(offset);
}

void consumer_role::commit(list_ptr offsets, const commit_reply& reply) {
  const turn mine(context_);
  const rd_kafka_resp_err_t refusal = group_.commit_refusal(offsets == nullptr);
  commits_.commit(offsets ? std::move(offsets) : committer::stored_offsets(partitions_.read()), reply, refusal);
}

rd_kafka_resp_err_t consumer_role::committed(rd_kafka_topic_partition_list_t& which, int timeout_ms) {
  const std::vector<topic_partition> named = partitions_of(&which);
  const auto over = std::make_shared<client::promised<std::pair<error, group::offsets::positions>>>();
  context_.engine().look_up(
      {named.begin(), named.end()}, until(timeout_ms),
      [over](error why, group::offsets::positions found) { over->set({std::move(why), std::move(found)}); });
  auto [why, found] = over->get();
  for (rd_kafka_topic_partition_t& one : entries_of(&which)) {
    const group::stored_offset& stored = found[partition_of(one)];
    one.offset = stored.offset < 0 ? RD_KAFKA_OFFSET_INVALID : stored.offset;
    one.err = RD_KAFKA_RESP_ERR_NO_ERROR;
    rd_kafka_topic_partition_set_leader_epoch(&one, stored.leader_epoch);
    if (!stored.metadata.empty() || one.metadata) set_metadata(one, stored.metadata);
  }
  return code_of(why);
}

bool consumer_role::can_query() const {
  return context_.has_started() && !context_.client.origin.is_inherited() && !context_.engine().running().inside();
}

client::completed_call consumer_role::query(std::shared_ptr<client::admin_operation> what, int timeout_ms) {
  const auto over = std::make_shared<client::promised<client::completed_call>>();
  const auto id = queries_.add([over](client::completed_call result) { over->set(std::move(result)); });
  // The query is registered before this check, so either it ends here, or end_queries() finds it.
  if (has_ended_queries_) {
    end_queries();
  } else {
    context_.engine().query(std::move(what), until(timeout_ms), [this, id](client::completed_call result) {
      if (const auto done = queries_.take(id)) done(std::move(result));
    });
  }
  return over->get();
}

void consumer_role::end_queries() {
  has_ended_queries_ = true;
  for (const auto& [id, done] : queries_.take_all()) done({id, nullptr, client_errc::closed});
}

}  // namespace kafka::rdkafka
