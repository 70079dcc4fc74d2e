// SPDX-License-Identifier: Apache-2.0
// The functions for consumers, of groups and of single partitions.
#include <array>
#include <optional>
#include <string>
#include <utility>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/consume/consumer_role.hpp"
#include "rdkafka/handle/handle.hpp"

using namespace kafka::rdkafka;

namespace {

constexpr rd_kafka_resp_err_t no_consumer = RD_KAFKA_RESP_ERR__UNKNOWN_GROUP;

/// Null unless it is a consumer with a group.
consumer_role* member_of(const rd_kafka_t* client) {
  return consumer_of(*client) && consumer_of(*client)->has_group() ? consumer_of(*client) : nullptr;
}

/// Why a call cannot wait for the group's coordinator. A forked child lacks the thread that would end the wait.
rd_kafka_resp_err_t why_unanswered(const rd_kafka_t* client) {
  if (!member_of(client)) return no_consumer;
  return client->origin.is_inherited() ? RD_KAFKA_RESP_ERR__STATE : RD_KAFKA_RESP_ERR_NO_ERROR;
}

/// Waits for `max` messages until the time is over, and serves what comes meanwhile. As in librdkafka, rd_kafka_yield()
/// does not end the calls for batches.
std::size_t take(consumer_role& from, queue& queue, rd_kafka_message_t** to, std::size_t max, int timeout_ms,
                 bool is_batch = false) {
  call_timeout wait(timeout_ms);
  while (max > 0) {
    op_ptr other;
    if (const std::size_t count = queue.take(to, max, wait, other); count > 0) {
      if (count < max) report(RD_KAFKA_RESP_ERR_NO_ERROR);
      from.on_messages({to, count});
      return count;
    }
    if (!other) break;
    yields = false;
    const calling_back marked(from.owner());
    const queue::in_poll polling(queue, timeout_ms);
    other->serve();
    if (yields && !is_batch) return report(RD_KAFKA_RESP_ERR__INTR), 0;
    yields = false;
    // A batch may have fewer messages than it wants, which the next take() returns.
    if (max == 1 && !wait.is_none() && wait.end() <= std::chrono::steady_clock::now()) break;
  }
  report(RD_KAFKA_RESP_ERR__TIMED_OUT);
  return 0;
}

kafka::group_offset offset_behind(const rd_kafka_message_t& message) {
  return {{message.rkt->name, message.partition}, message.offset + 1, rd_kafka_message_leader_epoch(&message), {}, {}};
}

rd_kafka_error_t* error_of(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_NO_ERROR ? nullptr : new_error(code, rd_kafka_err2str(code));
}

/// For functions that return -1 and leave the error behind.
int result_of(rd_kafka_resp_err_t code) {
  return report(code) == RD_KAFKA_RESP_ERR_NO_ERROR ? 0 : -1;
}

int call_for_each(consumer_role& from, queue& queue, int timeout_ms, void (*call)(rd_kafka_message_t*, void*),
                  void* opaque, std::int64_t max = 0) {
  int count = 0;
  std::size_t left = 1;  // what comes during the call is for the next one
  rd_kafka_message_t* message = nullptr;
  std::optional<queue::in_poll> polling;
  while (left-- > 0 && take(from, queue, &message, 1, count == 0 ? timeout_ms : 0) == 1) {
    if (count == 0) {
      left = queue.size();
      polling.emplace(queue, timeout_ms);
    }
    yields = false;
    call(message, opaque);
    rd_kafka_message_destroy(message);
    ++count;
    if (yields || count == max) break;
  }
  return count;
}

}  // namespace

// --- members of groups

rd_kafka_resp_err_t rd_kafka_subscribe(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* topics) {
  if (!member_of(client) || !topics || topics->cnt == 0)
    return member_of(client) ? RD_KAFKA_RESP_ERR__INVALID_ARG : no_consumer;
  return consumer_of(*client)->subscribe(topics);
}
rd_kafka_resp_err_t rd_kafka_unsubscribe(rd_kafka_t* client) {
  return member_of(client) ? consumer_of(*client)->subscribe(nullptr) : no_consumer;
}
rd_kafka_resp_err_t rd_kafka_subscription(rd_kafka_t* client, rd_kafka_topic_partition_list_t** topics) {
  if (!member_of(client)) return no_consumer;
  *topics = consumer_of(*client)->subscribed().release();
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_message_t* rd_kafka_consumer_poll(rd_kafka_t* client, int timeout_ms) {
  if (!member_of(client)) return &make_notice(no_consumer, rd_kafka_err2str(no_consumer), nullptr, -1, -1)->message;
  rd_kafka_message_t* out = nullptr;
  return take(*member_of(client), *consumer_of(*client)->messages(), &out, 1, timeout_ms) == 1 ? out : nullptr;
}
rd_kafka_resp_err_t rd_kafka_poll_set_consumer(rd_kafka_t* client) {
  if (!member_of(client)) return no_consumer;
  client->main->forward(consumer_of(*client)->messages());
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_consumer_close(rd_kafka_t* client) {
  return member_of(client) ? consumer_of(*client)->close() : no_consumer;
}
rd_kafka_error_t* rd_kafka_consumer_close_queue(rd_kafka_t* client, rd_kafka_queue_t* queue) {
  rd_kafka_error_t* const out = error_of(!queue              ? RD_KAFKA_RESP_ERR__INVALID_ARG
                                         : member_of(client) ? consumer_of(*client)->begin_close(queue->to)
                                                             : no_consumer);
  if (out && out->code == RD_KAFKA_RESP_ERR__FATAL) {
    out->is_fatal = true;
    out->code = client->fatal_error(&out->text);
  }
  return out;
}
int rd_kafka_consumer_closed(rd_kafka_t* client) {
  return member_of(client) && consumer_of(*client)->is_closed() ? 1 : 0;
}

rd_kafka_resp_err_t rd_kafka_assign(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* partitions) {
  if (!member_of(client)) return no_consumer;
  const std::unique_ptr<rd_kafka_error_t> why(consumer_of(*client)->assign(partitions, rebalancer::change::replace));
  return rd_kafka_error_code(why.get());
}
rd_kafka_error_t* rd_kafka_incremental_assign(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* partitions) {
  if (!partitions) return error_of(RD_KAFKA_RESP_ERR__INVALID_ARG);
  return member_of(client) ? consumer_of(*client)->assign(partitions, rebalancer::change::add) : error_of(no_consumer);
}
rd_kafka_error_t* rd_kafka_incremental_unassign(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* partitions) {
  if (!partitions) return error_of(RD_KAFKA_RESP_ERR__INVALID_ARG);
  return member_of(client) ? consumer_of(*client)->assign(partitions, rebalancer::change::remove)
                           : error_of(no_consumer);
}
rd_kafka_resp_err_t rd_kafka_assignment(rd_kafka_t* client, rd_kafka_topic_partition_list_t** partitions) {
  if (!member_of(client)) return no_consumer;
  *partitions = consumer_of(*client)->assigned().release();
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
int rd_kafka_assignment_lost(rd_kafka_t* client) {
  return member_of(client) && consumer_of(*client)->is_assignment_lost() ? 1 : 0;
}
const char* rd_kafka_rebalance_protocol(rd_kafka_t* client) {
  return member_of(client) ? consumer_of(*client)->protocol() : "NONE";
}
char* rd_kafka_memberid(const rd_kafka_t* client) {
  return member_of(client) ? copy_text(consumer_of(*client)->group().member_id) : nullptr;
}

// --- offsets and positions

rd_kafka_resp_err_t rd_kafka_commit(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* offsets, int is_async) {
  if (is_async == 0 || !member_of(client)) return rd_kafka_commit_queue(client, offsets, nullptr, nullptr, nullptr);
  consumer_of(*client)->commit(copy_of(offsets), {});
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_commit_message(rd_kafka_t* client, const rd_kafka_message_t* message, int is_async) {
  if (!message || message->err != RD_KAFKA_RESP_ERR_NO_ERROR) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  list_ptr offsets = list_of(std::array{offset_behind(*message)});
  if (is_async == 0 || !member_of(client)) return rd_kafka_commit(client, offsets.get(), is_async);
  consumer_of(*client)->commit(std::move(offsets), {});
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_commit_queue(
    rd_kafka_t* client, const rd_kafka_topic_partition_list_t* offsets, rd_kafka_queue_t* queue,
    void (*call)(rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*, void*), void* opaque) {
  if (const rd_kafka_resp_err_t why = why_unanswered(client)) return why;
  const queue_ptr to = queue ? queue->to : std::make_shared<kafka::rdkafka::queue>(client);
  consumer_of(*client)->commit(copy_of(offsets), {to, call, opaque});
  if (queue) return RD_KAFKA_RESP_ERR_NO_ERROR;
  const op_ptr result = to->pop_event(call_timeout(-1));
  result->serve();
  return result->error_code();
}
rd_kafka_resp_err_t rd_kafka_committed(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions,
                                       int timeout_ms) {
  if (!partitions) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  if (const rd_kafka_resp_err_t why = why_unanswered(client)) return why;
  return consumer_of(*client)->committed(*partitions, timeout_ms);
}
rd_kafka_resp_err_t rd_kafka_position(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions) {
  if (!partitions) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  if (!consumer_of(*client)) return no_consumer;
  consumer_of(*client)->positions(*partitions);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_offsets_store(rd_kafka_t* client, rd_kafka_topic_partition_list_t* offsets) {
  if (!consumer_of(*client) || !offsets || consumer_of(*client)->stores_offsets())
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  bool has_any = offsets->cnt == 0;
  for (rd_kafka_topic_partition_t& one : entries_of(offsets)) {
    one.err = consumer_of(*client)->store(offset_of(one));
    has_any = has_any || one.err == RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  return has_any ? RD_KAFKA_RESP_ERR_NO_ERROR : entries_of(offsets).back().err;
}
rd_kafka_error_t* rd_kafka_offset_store_message(rd_kafka_message_t* message) {
  consumer_role* const by =
      message && message->err == RD_KAFKA_RESP_ERR_NO_ERROR ? consumer_of(*message->rkt->client) : nullptr;
  return error_of(by ? by->store(offset_behind(*message)) : RD_KAFKA_RESP_ERR__INVALID_ARG);
}
rd_kafka_resp_err_t rd_kafka_offset_store(rd_kafka_topic_t* topic, int32_t partition, int64_t offset) {
  consumer_role* const by = consumer_of(*topic->client);
  return by ? by->store({{topic->name, partition}, offset + 1, -1, {}, {}}) : RD_KAFKA_RESP_ERR__INVALID_ARG;
}
rd_kafka_resp_err_t rd_kafka_pause_partitions(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions) {
  if (!partitions) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  if (client->role->suspend(*partitions, true)) return RD_KAFKA_RESP_ERR_NO_ERROR;
  if (!consumer_of(*client)) return RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED;
  consumer_of(*client)->set_paused(*partitions, true);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_resp_err_t rd_kafka_resume_partitions(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions) {
  if (!partitions) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  if (client->role->suspend(*partitions, false)) return RD_KAFKA_RESP_ERR_NO_ERROR;
  if (!consumer_of(*client)) return RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED;
  consumer_of(*client)->set_paused(*partitions, false);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
rd_kafka_error_t* rd_kafka_seek_partitions(rd_kafka_t* client, rd_kafka_topic_partition_list_t* partitions, int) {
  if (!consumer_of(*client) || entries_of(partitions).empty()) return error_of(RD_KAFKA_RESP_ERR__INVALID_ARG);
  consumer_of(*client)->seek(*partitions);
  return nullptr;
}
rd_kafka_resp_err_t rd_kafka_seek(rd_kafka_topic_t* topic, int32_t partition, int64_t offset, int) {
  if (!consumer_of(*topic->client)) return no_consumer;
  const list_ptr one(rd_kafka_topic_partition_list_new(1));
  add(*one, {topic->name, partition}).offset = offset;
  if (partition < 0) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  // Unlike rd_kafka_seek_partitions, this does not accept just any partition of a topic in use.
  if (!consumer_of(*topic->client)->knows({topic->name, partition})) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  consumer_of(*topic->client)->seek(*one);
  return one->elems->err;
}

// --- single partitions

int rd_kafka_consume_start(rd_kafka_topic_t* topic, int32_t partition, int64_t offset) {
  return rd_kafka_consume_start_queue(topic, partition, offset, nullptr);
}
int rd_kafka_consume_start_queue(rd_kafka_topic_t* topic, int32_t partition, int64_t offset, rd_kafka_queue_t* queue) {
  consumer_role* const by = consumer_of(*topic->client);
  return result_of(by ? by->start_simple(*topic, partition, offset, queue ? queue->to : nullptr)
                      : RD_KAFKA_RESP_ERR__INVALID_ARG);
}
int rd_kafka_consume_stop(rd_kafka_topic_t* topic, int32_t partition) {
  return result_of(consumer_of(*topic->client) ? consumer_of(*topic->client)->stop_simple({topic->name, partition})
                                               : no_consumer);
}
ssize_t rd_kafka_consume_batch(rd_kafka_topic_t* topic, int32_t partition, int timeout_ms,
                               rd_kafka_message_t** messages, size_t messages_max) {
  consumer_role* const in = consumer_of(*topic->client);
  if (!in) return result_of(no_consumer);
  const queue_ptr from = in->existing_queue(*topic, partition);
  if (!from) return result_of(RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  return static_cast<ssize_t>(take(*in, *from, messages, messages_max, timeout_ms));
}
rd_kafka_message_t* rd_kafka_consume(rd_kafka_topic_t* topic, int32_t partition, int timeout_ms) {
  rd_kafka_message_t* out = nullptr;
  if (rd_kafka_consume_batch(topic, partition, timeout_ms, &out, 1) == 1) return out;
  return nullptr;
}
int rd_kafka_consume_callback(rd_kafka_topic_t* topic, int32_t partition, int timeout_ms,
                              void (*call)(rd_kafka_message_t*, void*), void* opaque) {
  consumer_role* const in = consumer_of(*topic->client);
  if (!in) return result_of(no_consumer);
  return call_for_each(*in, *in->queue_of({topic->name, partition}), timeout_ms, call, opaque,
                       topic->conf.texts.number("consume.callback.max.messages"));
}
ssize_t rd_kafka_consume_batch_queue(rd_kafka_queue_t* queue, int timeout_ms, rd_kafka_message_t** messages,
                                     size_t messages_max) {
  if (!consumer_of(*queue->client)) return result_of(no_consumer);
  return static_cast<ssize_t>(take(*consumer_of(*queue->client), *queue->to, messages, messages_max, timeout_ms, true));
}
rd_kafka_message_t* rd_kafka_consume_queue(rd_kafka_queue_t* queue, int timeout_ms) {
  rd_kafka_message_t* out = nullptr;
  consumer_role* const in = consumer_of(*queue->client);
  if (!in) report(no_consumer);
  return in && take(*in, *queue->to, &out, 1, timeout_ms) == 1 ? out : nullptr;
}
int rd_kafka_consume_callback_queue(rd_kafka_queue_t* queue, int timeout_ms, void (*call)(rd_kafka_message_t*, void*),
                                    void* opaque) {
  if (!consumer_of(*queue->client)) return result_of(no_consumer);
  return call_for_each(*consumer_of(*queue->client), *queue->to, timeout_ms, call, opaque);
}
