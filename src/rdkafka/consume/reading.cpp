// SPDX-License-Identifier: Apache-2.0
// The partitions that are read, and the way of their records into queues.
#include "rdkafka/consume/reading.hpp"

#include <algorithm>
#include <utility>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/cluster/settings.hpp"

namespace kafka::rdkafka {

namespace {

/// A queue needs only enough for the application to go on with. The engine keeps more, and that stays compressed.
constexpr std::int64_t queued_kbytes_max = 2048;

position position_of(const rd_kafka_topic_partition_t& from, bool has_group, offset_reset reset) {
  if (from.offset >= 0) return position::at(from.offset, rd_kafka_topic_partition_get_leader_epoch(&from));
  if (from.offset == RD_KAFKA_OFFSET_BEGINNING) return position::oldest();
  if (from.offset == RD_KAFKA_OFFSET_END) return position::newest();
  return has_group ? position::stored() : reset == offset_reset::earliest ? position::oldest() : position::newest();
}

std::vector<topic_partition> names_of(const std::vector<read_partition*>& all) {
  std::vector<topic_partition> out;
  out.reserve(all.size());
  for (const read_partition* const one : all) out.push_back(one->where);
  return out;
}

}  // namespace

reading::reading(rd_kafka_t& client)
    : client_role(kind::consumer),
      client_(client),
      has_group_(client.conf->texts.is_set("group.id")),
      stores_by_itself_(client.conf->texts.flag("enable.auto.offset.store")),
      is_cooperative_(client.conf->texts.get("group.protocol") == "consumer" ||
                      client.conf->texts.get("partition.assignment.strategy").starts_with("cooperative")),
      reports_ends_(client.conf->texts.flag("enable.partition.eof")),
      queued_bytes_max_(
          static_cast<std::size_t>(std::min(queued_kbytes_max, client.conf->texts.number("queued.max.messages.kbytes")))
          << 10U),
      messages_(std::make_shared<queue>(&client)) {}

void reading::start() {
  const std::lock_guard lock(mutex_);
  consumer_config config = consumer_settings(client_);
  config.on_partition_end = [this](const topic_partition& where, std::int64_t end) { on_end(where, end); };
  const auto running = brokers_of(client_).make_runtime(
      client::runtime_options_of(config),
      [this](const client::actions& step, const client::core& machine) { on_step(step, machine); });
  wake_ = [this, weak = std::weak_ptr(running)] {
    if (const auto alive = weak.lock()) alive->call([this] { pump(); });
  };
  engine_ = client::consumer_engine::make(std::move(config), running, true, [this] {
    const std::lock_guard turn(mutex_);
    take_offers();
  });
  wake_();
}

void reading::end() {
  if (!engine_) return;
  const auto ended = std::make_shared<client::promised<bool>>();
  {
    const std::lock_guard lock(mutex_);
    is_closing_ = is_leaving_ = true;
    ++*question_;
    outdate(assigned());
    for (auto& [where, one] : partitions_) {
      if (one.own_queue) one.own_queue->close();
    }
    messages_->close();
    engine_->shut_down([ended] { ended->set(true); });
  }
  (void)ended->get();
}

read_partition& reading::partition(const topic_partition& where) {
  const auto [found, is_new] = partitions_.try_emplace(where);
  read_partition& out = found->second;
  if (!is_new) return out;
  out.where = where;
  out.topic = &client_.topics->named(where.topic);
  out.progress->stores_by_itself = stores_by_itself_;
  return out;
}

read_partition* reading::find_assigned(const topic_partition& where) {
  const auto found = partitions_.find(where);
  return found != partitions_.end() && found->second.is_assigned ? &found->second : nullptr;
}

reading::some_partitions reading::assigned() {
  some_partitions out;
  for (auto& [where, one] : partitions_) {
    if (one.is_assigned) out.push_back(&one);
  }
  return out;
}

// --- from the engine into queues

bool reading::has_room() {
  if (!has_own_queues_) return !messages_->is_full(queued_bytes_max_, wake_);
  // A queue that nobody empties must not stop the others.
  some_partitions changed;
  bool any_room = false;
  for (read_partition* const one : assigned()) {
    const bool is_full = queue_for(*one).is_full(queued_bytes_max_, wake_);
    any_room = any_room || !is_full;
    if (is_full != one->is_held) changed.push_back(one);
  }
  if (!any_room) return false;
  for (read_partition* const one : changed) engine_->set_held({one->where}, one->is_held = !one->is_held);
  return true;
}

void reading::pump() {
  constexpr int polls_max = 16;  // then connections and other calls get their turn
  const std::lock_guard lock(mutex_);
  for (int polls = 0; !is_closing_ && has_room(); ++polls) {
    if (polls == polls_max) return wake_();
    error failure;
    std::vector<client::record_chunk> batches = engine_->poll_batches(failure);
    for (client::record_chunk& batch : batches) {
      read_partition& of = partition({*batch.topic, batch.partition});
      protocol::record_ref first;
      if (of.first_queued < 0 && protocol::record_cursor(batch.cursor).next(first)) of.first_queued = first.offset;
      of.is_at_end = false;
      of.messages += batch.count;
      of.bytes += batch.fetched_bytes;
      queue_for(of).push(std::make_unique<fetched_op>(of.progress, *of.topic, std::move(batch), of.broker));
    }
    if (!failure && batches.empty()) return engine_->on_ready(wake_);
    read_partition* const of = failure.partition() ? find_assigned(*failure.partition()) : nullptr;
    if (of && failure == client_errc::topic_recreated) {
      // Offsets of the old topic mean nothing in the new one.
      ++of->progress->course;
      outdate({of});
      of->progress->reset();
      of->committed = RD_KAFKA_OFFSET_INVALID;
      of->first_queued = -1;
      if (reset_of(of->topic->conf) == offset_reset::none)
        report(*of, RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET, failure.message());
    } else if (of) {
      const bool lacks_position = !engine_->position_of(of->where) && reset_of(of->topic->conf) == offset_reset::none;
      const rd_kafka_resp_err_t code = lacks_position ? RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET : code_of(failure);
      // Programs tell by this text why there is no position.
      const bool has_none_stored =
          code == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && of->sought < 0 && of->first_queued < 0;
      report(*of, code,
             has_none_stored ? failure.message() + ": " + rd_kafka_err2str(RD_KAFKA_RESP_ERR__NO_OFFSET)
                             : failure.message());
    }
  }
}

void reading::on_end(const topic_partition& where, std::int64_t end) {
  read_partition& of = partition(where);
  if (of.first_queued >= 0 ? of.records_to < end : of.has_skipped)
    of.progress->skip(of.first_queued >= 0 ? of.records_to : -1, {end, of.fetched_epoch});
  of.end = end;
  of.is_at_end = true;
  if (!of.is_paused && !of.is_going) report_end(of);
}

void reading::report_end(read_partition& of) {
  if (!reports_ends_ || !of.is_at_end) return;
  const std::string text = "reached the end of the partition at offset " + std::to_string(of.end);
  queue_for(of).push(std::make_unique<single_op>(
      make_notice(RD_KAFKA_RESP_ERR__PARTITION_EOF, text, of.topic, of.where.partition, of.end), of.progress));
}

void reading::report(rd_kafka_resp_err_t code, const std::string& text, rd_kafka_topic_t* topic) {
  messages_->push(std::make_unique<single_op>(
      make_notice(code, text, topic, RD_KAFKA_PARTITION_UA, RD_KAFKA_OFFSET_INVALID), nullptr));
}

void reading::report(read_partition& of, rd_kafka_resp_err_t code, const std::string& text) {
  const std::int64_t position = of.progress->position().offset;
  const std::int64_t offset = position < 0 && of.sought >= 0 ? of.sought : position;
  queue_for(of).push(
      std::make_unique<single_op>(make_notice(code, text, of.topic, of.where.partition, offset), of.progress));
}

void reading::on_step(const client::actions& step, const client::core& machine) {
  const std::lock_guard lock(mutex_);
  for (const client::fetched& result : step.fetches) {
    read_partition* const of = find_assigned(result.partition);
    if (!of || result.failure) continue;
    if (const client::partition_view* const known = machine.view().find(of->where.topic, of->where.partition))
      of->leader = *known;
    of->broker = result.follower >= 0 ? result.follower : of->leader.leader;
    of->fetched_to = result.next_offset;
    of->fetched_epoch = result.next_epoch;
    of->has_skipped = of->has_skipped || (result.batches.empty() && result.next_offset > result.from_offset);
    if (result.is_stored) of->committed = result.from_offset;
    if (!result.batches.empty()) of->records_to = result.batches.back().next_offset();
    if (result.log_start_offset >= 0) of->low = result.log_start_offset;
    if (result.high_watermark >= 0) of->high = result.high_watermark;
    if (result.last_stable_offset >= 0) of->stable = result.last_stable_offset;
  }
  for (const auto& [about, why] : step.outages) {
    const bool is_of_reading = about == client::outage::subject::group || about == client::outage::subject::stalled;
    if (is_of_reading && why && !why.retriable() && why.code().category() == broker_category())
      report(code_of(why), why.message());
  }
  if (std::exchange(checked_view_, machine.view().version) != machine.view().version) check_topics(machine.topics());
}

std::size_t reading::hand_over(rd_kafka_message_t** messages, std::size_t count) noexcept {
  const std::size_t kept = count_as_read({messages, count});
  if (client_.interceptors.on_consume.empty()) return kept;
  for (rd_kafka_message_t* const one : std::span(messages, kept)) {
    if (one->err == RD_KAFKA_RESP_ERR_NO_ERROR) client_.interceptors.on_consume.call(&client_, one);
  }
  return kept;
}

queue_ptr reading::queue_of(const topic_partition& where) {
  const std::lock_guard lock(mutex_);
  read_partition& of = partition(where);
  if (of.own_queue) return of.own_queue;
  of.own_queue = std::make_shared<queue>(&client_);
  if (has_group_) of.own_queue->forward(messages_);
  has_own_queues_ = true;
  const std::lock_guard inner(queues_mutex_);
  own_queues_[{of.where.topic, where.partition}] = of.own_queue;
  return of.own_queue;
}

queue_ptr reading::started_queue(const rd_kafka_topic_t& topic, std::int32_t index) {
  const std::lock_guard lock(queues_mutex_);
  const auto found = own_queues_.find({topic.name, index});
  return found == own_queues_.end() ? nullptr : found->second;
}

// --- positions

void reading::outdate(const some_partitions& which) {
  for (read_partition* const one : which) ++one->progress->version;
  for (read_partition* const one : which) {
    if (one->own_queue) one->own_queue->drop_outdated();
  }
  messages_->drop_outdated();
}

void reading::halt(const some_partitions& which) {
  engine_->set_paused(names_of(which), true);
  outdate(which);
  for (read_partition* const one : which) {
    const auto [offset, epoch] = one->progress->position();
    if (one->first_queued < 0 || offset == one->records_to || offset == one->fetched_to)
      continue;  // nothing was dropped
    one->is_at_end = false;
    (void)engine_->seek(one->where, offset >= 0 ? position::at(offset, epoch) : position::at(one->first_queued));
  }
}

void reading::resume(const some_partitions& which) {
  if (which.empty()) return;
  for (read_partition* const one : which) report_end(*one);
  engine_->set_paused(names_of(which), false);
}

void reading::read_from(std::span<const rd_kafka_topic_partition_t> entries) {
  some_partitions all;
  for (const rd_kafka_topic_partition_t& entry : entries)
    ++all.emplace_back(&partition(partition_of(entry)))->progress->course;
  outdate(all);
  std::map<offset_reset, std::vector<kafka::assignment>> by_policy;
  for (const rd_kafka_topic_partition_t& entry : entries) {
    read_partition& of = partition(partition_of(entry));
    of.progress->forget_position();
    of.sought = std::max<std::int64_t>(entry.offset, -1);
    of.first_queued = -1;
    of.has_skipped = false;
    of.is_at_end = false;
    if (std::exchange(of.is_held, false)) engine_->set_held({of.where}, false);
    if (entry.offset <= RD_KAFKA_OFFSET_TAIL_BASE) {
      read_tail(of, RD_KAFKA_OFFSET_TAIL_BASE - entry.offset);
    } else if (entry.partition >= 0 && *entry.topic) {
      const offset_reset reset = reset_of(of.topic->conf);
      by_policy[reset].push_back({entry.topic, entry.partition, position_of(entry, has_group_, reset)});
    }
  }
  for (const auto& [reset, partitions] : by_policy) engine_->add_partitions(partitions, reset);
  std::erase_if(all, [](const read_partition* one) { return !one->is_paused && !one->is_going; });
  if (!all.empty()) engine_->set_paused(names_of(all), true);
  wake_();
}

void reading::read_tail(read_partition& of, std::int64_t count) {
  engine_->remove_partitions({of.where});
  const auto begin = [this, &of, count, course = of.progress->course.load()](const error& why,
                                                                             const std::vector<offset_result>& ends) {
    const std::lock_guard lock(mutex_);
    if (is_closing_ || of.progress->course != course) return;
    if (why)
      return report(of, RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET,
                    std::string(rd_kafka_err2str(code_of(why))) + ": " + why.message());
    const list_ptr one = list_of(std::vector{of.where});
    one->elems->offset = std::max(ends[0].offset, ends[1].offset - count);
    read_from(entries_of(one.get()));
  };
  engine_->list_offsets({{of.where.topic, of.where.partition, position::oldest()},
                         {of.where.topic, of.where.partition, position::newest()}},
                        never, begin);
}

void reading::add(std::span<const rd_kafka_topic_partition_t> entries) {
  const bool commits = has_group_ && client_.conf->texts.flag("enable.auto.commit");
  for (const rd_kafka_topic_partition_t& entry : entries) {
    read_partition& of = partition(partition_of(entry));
    of.topic = &client_.topics->named(entry.topic);
    of.is_assigned = true;
    of.is_simple = of.stores_in_file = false;
    of.commits_by_itself = commits;
    of.begin = entry.offset == RD_KAFKA_OFFSET_INVALID ? RD_KAFKA_OFFSET_STORED : entry.offset;
    of.progress->reset();
    of.committed = RD_KAFKA_OFFSET_INVALID;
    of.assigned_at = std::chrono::steady_clock::now();
    of.stored_metadata.clear();
  }
  checked_view_ = 0;
  read_from(entries);
}

void reading::remove(const some_partitions& which) {
  if (which.empty()) return;
  for (read_partition* const one : which) ++one->progress->course;
  outdate(which);
  commit_automatically(which, true);
  engine_->remove_partitions(names_of(which));
  for (read_partition* const one : which) {
    one->is_assigned = one->is_going = one->is_held = false;
    one->progress->reset();
    one->file.reset();
    missing_.erase(one->where);
  }
}

void reading::seek(rd_kafka_topic_partition_list_t& partitions) {
  const bool has_connection = brokers_of(client_).has_connection();
  const std::lock_guard lock(mutex_);
  std::vector<rd_kafka_topic_partition_t> valid;
  for (rd_kafka_topic_partition_t& one : entries_of(&partitions)) {
    const topic_partition where = partition_of(one);
    const read_partition* const of = find_assigned(where);
    // librdkafka refuses until it has the stored offset. Here, only while no broker can be asked for it.
    const bool has_begun = of && (of->begin != RD_KAFKA_OFFSET_STORED || of->broker >= 0 || has_connection);
    one.err = !is_known(where)                       ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION
              : !has_begun                           ? RD_KAFKA_RESP_ERR__STATE
              : one.offset == RD_KAFKA_OFFSET_STORED ? RD_KAFKA_RESP_ERR__INVALID_ARG
                                                     : RD_KAFKA_RESP_ERR_NO_ERROR;
    if (one.err == RD_KAFKA_RESP_ERR_NO_ERROR) valid.push_back(one);
  }
  read_from(valid);
}

void reading::set_paused(rd_kafka_topic_partition_list_t& partitions, bool paused) {
  const std::lock_guard lock(mutex_);
  some_partitions changed;
  for (rd_kafka_topic_partition_t& one : entries_of(&partitions)) {
    one.err = is_known(partition_of(one)) ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    if (one.err != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    read_partition& of = partition(partition_of(one));
    if (std::exchange(of.is_paused, paused) != paused && of.is_assigned && !of.is_going) changed.push_back(&of);
  }
  paused ? halt(changed) : resume(changed);
}

void reading::positions(rd_kafka_topic_partition_list_t& partitions) {
  const std::lock_guard lock(mutex_);
  for (rd_kafka_topic_partition_t& one : entries_of(&partitions)) {
    const read_partition* const of = find_assigned(partition_of(one));
    const auto [offset, epoch] = of ? of->progress->position() : read_offset();
    one.offset = offset;
    rd_kafka_topic_partition_set_leader_epoch(&one, epoch);
    one.err = one.partition < 0 ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION : RD_KAFKA_RESP_ERR_NO_ERROR;
  }
}

std::pair<std::int64_t, std::int64_t> reading::watermarks(const topic_partition& where) {
  const std::lock_guard lock(mutex_);
  const auto found = partitions_.find(where);
  if (found == partitions_.end()) return {RD_KAFKA_OFFSET_INVALID, RD_KAFKA_OFFSET_INVALID};
  return {found->second.low, found->second.high};
}

reading::snapshot reading::state() {
  const std::lock_guard lock(mutex_);
  const char* const join_state = asked_ == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS   ? "wait-assign-call"
                                 : asked_ == RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS ? "wait-unassign-call"
                                 : granted_                                       ? "steady"
                                 : subscribed_.empty()                            ? "init"
                                                                                  : "wait-join";
  snapshot out{{}, join_state, rebalances_, rebalanced_at_, rebalance_reason_};
  for (const auto& [where, one] : partitions_) out.partitions.push_back(one);
  return out;
}

}  // namespace kafka::rdkafka
