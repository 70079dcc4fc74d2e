// SPDX-License-Identifier: Apache-2.0
// The functions of share consumers: they check their arguments, and who may call.
#include "client/runtime/inherited.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/share/share_consumer.hpp"

using namespace kafka::rdkafka;

namespace {

/// Null: the calling thread is the consumer's user now.
rd_kafka_error_t* enter(rd_kafka_share_t* consumer) {
  if (!consumer) return new_error(RD_KAFKA_RESP_ERR__STATE, "the share consumer must not be NULL");
  if (consumer->client->origin.is_inherited()) return new_error(kafka::client::inherited_client());
  std::thread::id other;
  if (consumer->user.compare_exchange_strong(other, std::this_thread::get_id())) return nullptr;
  if (other == std::this_thread::get_id())
    return new_error(RD_KAFKA_RESP_ERR__STATE, "the share consumer cannot be called from one of its own callbacks");
  return new_error(RD_KAFKA_RESP_ERR__CONFLICT,
                   "a share consumer is not safe for multi-threaded access, and another thread is using it");
}

template <class Call>
rd_kafka_error_t* while_open(rd_kafka_share_t* consumer, const Call& call) {
  rd_kafka_error_t* out = enter(consumer);
  if (out) return out;
  try {
    out = consumer->is_closing()
              ? new_error(RD_KAFKA_RESP_ERR__STATE,
                          consumer->is_closed() ? "the share consumer is closed" : "the share consumer is being closed")
              : call();
  } catch (const kafka::error& failure) {
    out = new_error(failure);
  }
  consumer->user = std::thread::id();
  return out;
}

rd_kafka_resp_err_t code_taken(rd_kafka_error_t* from) {
  const std::unique_ptr<rd_kafka_error_t> owned(from);
  return owned ? owned->code : RD_KAFKA_RESP_ERR_NO_ERROR;
}

}  // namespace

rd_kafka_share_t* rd_kafka_share_consumer_new(rd_kafka_conf_t* conf, char* text, size_t text_size) {
  try {
    if (!conf)
      throw kafka::error(kafka::client_errc::invalid_config, "a share consumer needs a configuration with group.id");
    auto made = std::make_unique<rd_kafka_share_t>(*conf);
    made->client->conf->interceptors = std::move(conf->interceptors);
    delete conf;
    return made.release();
  } catch (const std::exception& wrong) {
    write_text(wrong.what(), text, text_size);
    report(RD_KAFKA_RESP_ERR__INVALID_ARG);
    return nullptr;
  }
}
rd_kafka_error_t* rd_kafka_share_consumer_close_queue(rd_kafka_share_t* consumer, rd_kafka_queue_t* to) {
  return while_open(consumer, [&] {
    const kafka::error skipped = consumer->close(to ? to->to : nullptr);
    return skipped ? new_error(skipped) : nullptr;
  });
}
rd_kafka_error_t* rd_kafka_share_consumer_close(rd_kafka_share_t* consumer) {
  return rd_kafka_share_consumer_close_queue(consumer, nullptr);
}
int rd_kafka_share_consumer_closed(rd_kafka_share_t* consumer) {
  return consumer && consumer->is_closed() ? 1 : 0;
}
rd_kafka_error_t* rd_kafka_share_destroy_flags(rd_kafka_share_t* consumer, int flags) {
  if (!consumer || consumer->client->origin.is_inherited()) return nullptr;
  if (rd_kafka_error_t* const refused = enter(consumer)) return refused;
  if (!consumer->is_closing() && !consumer->client->has_failed && (flags & RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE) == 0)
    (void)consumer->close(nullptr);
  delete consumer;
  return nullptr;
}
rd_kafka_error_t* rd_kafka_share_destroy(rd_kafka_share_t* consumer) {
  return rd_kafka_share_destroy_flags(consumer, 0);
}

// --- topics and records

rd_kafka_resp_err_t rd_kafka_share_subscribe(rd_kafka_share_t* consumer,
                                             const rd_kafka_topic_partition_list_t* topics) {
  std::vector<std::string> names;
  for (const rd_kafka_topic_partition_t& one : entries_of(topics)) names.emplace_back(one.topic);
  return code_taken(while_open(consumer, [&] { return consumer->subscribe(std::move(names)); }));
}
rd_kafka_resp_err_t rd_kafka_share_unsubscribe(rd_kafka_share_t* consumer) {
  return rd_kafka_share_subscribe(consumer, nullptr);
}
rd_kafka_resp_err_t rd_kafka_share_subscription(rd_kafka_share_t* consumer, rd_kafka_topic_partition_list_t** out) {
  return code_taken(while_open(consumer, [&] {
    *out = rd_kafka_topic_partition_list_new(0);
    for (const std::string& topic : consumer->topics) add(**out, {topic, RD_KAFKA_PARTITION_UA});
    return nullptr;
  }));
}
rd_kafka_error_t* rd_kafka_share_poll(rd_kafka_share_t* consumer, int timeout_ms, rd_kafka_messages_t** out) {
  if (!out) return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, "the output pointer for the messages must not be NULL");
  *out = nullptr;
  return while_open(consumer, [&] { return consumer->poll(timeout_ms, *out); });
}

size_t rd_kafka_messages_count(const rd_kafka_messages_t* all) {
  return all ? all->boxes.size() : 0;
}
rd_kafka_message_t* rd_kafka_messages_get(const rd_kafka_messages_t* all, size_t index) {
  return index < rd_kafka_messages_count(all) ? const_cast<rd_kafka_message_t*>(&all->boxes[index].message) : nullptr;
}
void rd_kafka_messages_destroy(rd_kafka_messages_t* all) {
  if (!all) return;
  for (const message_box& one : all->boxes) delete one.headers;
  delete all;
}

// --- decisions

rd_kafka_resp_err_t rd_kafka_share_acknowledge_offset(rd_kafka_share_t* consumer, const char* topic, int32_t partition,
                                                      int64_t offset, rd_kafka_share_AcknowledgeType_t type) {
  if (!topic || partition < 0 || offset < 0 || type < RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_ACCEPT ||
      type > RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT)
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  return code_taken(while_open(
      consumer, [&] { return consumer->acknowledge(topic, partition, offset, static_cast<kafka::decision>(type)); }));
}
rd_kafka_resp_err_t rd_kafka_share_acknowledge_type(rd_kafka_share_t* consumer, const rd_kafka_message_t* message,
                                                    rd_kafka_share_AcknowledgeType_t type) {
  if (!message || !message->rkt) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  return rd_kafka_share_acknowledge_offset(consumer, message->rkt->name.c_str(), message->partition, message->offset,
                                           type);
}
rd_kafka_resp_err_t rd_kafka_share_acknowledge(rd_kafka_share_t* consumer, const rd_kafka_message_t* message) {
  return rd_kafka_share_acknowledge_type(consumer, message, RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_ACCEPT);
}
rd_kafka_error_t* rd_kafka_share_commit_sync(rd_kafka_share_t* consumer, int timeout_ms,
                                             rd_kafka_topic_partition_list_t** out) {
  if (out) *out = nullptr;
  return while_open(consumer, [&] {
    list_ptr results = consumer->commit(timeout_ms);
    if (out) *out = results.release();
    return nullptr;
  });
}
rd_kafka_error_t* rd_kafka_share_commit_async(rd_kafka_share_t* consumer) {
  return rd_kafka_share_commit_sync(consumer, 0, nullptr);
}
rd_kafka_error_t* rd_kafka_share_set_acknowledgement_commit_cb(rd_kafka_share_t* consumer,
                                                               rd_kafka_share_t::commit_callback call, void* opaque) {
  return while_open(consumer, [&] {
    consumer->on_commit = call;
    consumer->commit_opaque = opaque;
    return nullptr;
  });
}

size_t rd_kafka_share_partition_offsets_list_count(const rd_kafka_share_partition_offsets_list_t* list) {
  return list ? 1 : 0;
}
const rd_kafka_share_partition_offsets_t* rd_kafka_share_partition_offsets_list_get(
    const rd_kafka_share_partition_offsets_list_t* list, size_t index) {
  return list && index == 0 ? &list->only : nullptr;
}
/// No function gives the application a list of its own.
void rd_kafka_share_partition_offsets_list_destroy(rd_kafka_share_partition_offsets_list_t*) {}
const rd_kafka_topic_partition_t* rd_kafka_share_partition_offsets_partition(
    const rd_kafka_share_partition_offsets_t* one) {
  return one->partition->elems;
}
const int64_t* rd_kafka_share_partition_offsets_offsets(const rd_kafka_share_partition_offsets_t* one) {
  return one->offsets.data();
}
size_t rd_kafka_share_partition_offsets_offsets_cnt(const rd_kafka_share_partition_offsets_t* one) {
  return one->offsets.size();
}

// --- as for other clients

rd_kafka_queue_t* rd_kafka_share_queue_get_sasl(rd_kafka_share_t* consumer) {
  return rd_kafka_queue_get_sasl(consumer->client.get());
}
rd_kafka_resp_err_t rd_kafka_share_oauthbearer_set_token(rd_kafka_share_t* consumer, const char* token,
                                                         int64_t expires_ms, const char* principal,
                                                         const char** extensions, size_t count, char* text,
                                                         size_t text_size) {
  return rd_kafka_oauthbearer_set_token(consumer->client.get(), token, expires_ms, principal, extensions, count, text,
                                        text_size);
}
rd_kafka_resp_err_t rd_kafka_share_oauthbearer_set_token_failure(rd_kafka_share_t* consumer, const char* why) {
  return rd_kafka_oauthbearer_set_token_failure(consumer->client.get(), why);
}
rd_kafka_error_t* rd_kafka_share_sasl_background_callbacks_enable(rd_kafka_share_t* consumer) {
  return rd_kafka_sasl_background_callbacks_enable(consumer->client.get());
}
rd_kafka_error_t* rd_kafka_share_sasl_set_credentials(rd_kafka_share_t* consumer, const char* user,
                                                      const char* password) {
  return rd_kafka_sasl_set_credentials(consumer->client.get(), user, password);
}
rd_kafka_error_t* rd_kafka_share_set_log_queue(rd_kafka_share_t* consumer, rd_kafka_queue_t* to) {
  const rd_kafka_resp_err_t code =
      consumer ? rd_kafka_set_log_queue(consumer->client.get(), to) : RD_KAFKA_RESP_ERR__INVALID_ARG;
  return code == RD_KAFKA_RESP_ERR_NO_ERROR ? nullptr
                                            : new_error(code, "a share consumer with log.queue=true is required");
}
