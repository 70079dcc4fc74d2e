// SPDX-License-Identifier: Apache-2.0
// The functions for queues and events.
#include <cstdlib>
#include <string>
#include <system_error>
#include <utility>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/client.hpp"
#include "rdkafka/consume/consumer_role.hpp"

using namespace kafka::rdkafka;

namespace {

rd_kafka_queue_t* reference_to(rd_kafka_t* client, queue_ptr to) {
  return to ? new rd_kafka_queue_t{std::move(to), client} : nullptr;
}

constexpr std::pair<rd_kafka_event_type_t, const char*> names[] = {
    {RD_KAFKA_EVENT_NONE, "(NONE)"},
    {RD_KAFKA_EVENT_DR, "DeliveryReport"},
    {RD_KAFKA_EVENT_FETCH, "Fetch"},
    {RD_KAFKA_EVENT_LOG, "Log"},
    {RD_KAFKA_EVENT_ERROR, "Error"},
    {RD_KAFKA_EVENT_REBALANCE, "Rebalance"},
    {RD_KAFKA_EVENT_OFFSET_COMMIT, "OffsetCommit"},
    {RD_KAFKA_EVENT_STATS, "Stats"},
    {RD_KAFKA_EVENT_CREATETOPICS_RESULT, "CreateTopicsResult"},
    {RD_KAFKA_EVENT_DELETETOPICS_RESULT, "DeleteTopicsResult"},
    {RD_KAFKA_EVENT_CREATEPARTITIONS_RESULT, "CreatePartitionsResult"},
    {RD_KAFKA_EVENT_ALTERCONFIGS_RESULT, "AlterConfigsResult"},
    {RD_KAFKA_EVENT_DESCRIBECONFIGS_RESULT, "DescribeConfigsResult"},
    {RD_KAFKA_EVENT_DELETERECORDS_RESULT, "DeleteRecordsResult"},
    {RD_KAFKA_EVENT_DELETEGROUPS_RESULT, "DeleteGroupsResult"},
    {RD_KAFKA_EVENT_DELETECONSUMERGROUPOFFSETS_RESULT, "DeleteConsumerGroupOffsetsResult"},
    {RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH, "SaslOAuthBearerTokenRefresh"},
    {RD_KAFKA_EVENT_CREATEACLS_RESULT, "CreateAclsResult"},
    {RD_KAFKA_EVENT_DESCRIBEACLS_RESULT, "DescribeAclsResult"},
    {RD_KAFKA_EVENT_DELETEACLS_RESULT, "DeleteAclsResult"},
    {RD_KAFKA_EVENT_LISTCONSUMERGROUPS_RESULT, "ListConsumerGroupsResult"},
    {RD_KAFKA_EVENT_DESCRIBECONSUMERGROUPS_RESULT, "DescribeConsumerGroupsResult"},
    {RD_KAFKA_EVENT_LISTCONSUMERGROUPOFFSETS_RESULT, "ListConsumerGroupOffsetsResult"},
    {RD_KAFKA_EVENT_ALTERCONSUMERGROUPOFFSETS_RESULT, "AlterConsumerGroupOffsetsResult"},
    {RD_KAFKA_EVENT_INCREMENTALALTERCONFIGS_RESULT, "IncrementalAlterConfigsResult"},
    {RD_KAFKA_EVENT_DESCRIBEUSERSCRAMCREDENTIALS_RESULT, "DescribeUserScramCredentials"},
    {RD_KAFKA_EVENT_ALTERUSERSCRAMCREDENTIALS_RESULT, "AlterUserScramCredentials"},
    {RD_KAFKA_EVENT_DESCRIBETOPICS_RESULT, "DescribeTopicsResult"},
    {RD_KAFKA_EVENT_DESCRIBECLUSTER_RESULT, "DescribeClusterResult"},
    {RD_KAFKA_EVENT_LISTOFFSETS_RESULT, "ListOffsetsResult"},
    {RD_KAFKA_EVENT_ELECTLEADERS_RESULT, "ElectLeadersResult"},
};

/// A message that was taken out of its queue, as an event.
class message_op final : public rd_kafka_op_s {
 public:
  message_op(const rd_kafka_t& client, rd_kafka_message_t* message)
      : message_(message), code_(message->err == RD_KAFKA_RESP_ERR__FATAL ? client.fatal_error() : message->err) {}
  ~message_op() override { rd_kafka_message_destroy(message_); }

  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override {
    return message_->err == RD_KAFKA_RESP_ERR_NO_ERROR ? RD_KAFKA_EVENT_FETCH : RD_KAFKA_EVENT_ERROR;
  }
  /// It stays the event's.
  [[nodiscard]] rd_kafka_message_t* next_message() override {
    return std::exchange(was_shown_, true) ? nullptr : message_;
  }
  [[nodiscard]] std::size_t message_count() const noexcept override { return type() == RD_KAFKA_EVENT_FETCH ? 1 : 0; }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return code_; }
  [[nodiscard]] bool is_fatal() const noexcept override { return message_->err == RD_KAFKA_RESP_ERR__FATAL; }
  [[nodiscard]] const rd_kafka_message_t* only_message() const noexcept override { return message_; }
  [[nodiscard]] const char* text() const noexcept override { return rd_kafka_message_errstr(message_); }

 private:
  rd_kafka_message_t* message_;
  rd_kafka_resp_err_t code_;
  bool was_shown_ = false;
};

}  // namespace

// --- queues

rd_kafka_queue_t* rd_kafka_queue_new(rd_kafka_t* client) {
  return new rd_kafka_queue_t{std::make_shared<queue>(client), client, true};
}
void rd_kafka_queue_destroy(rd_kafka_queue_t* queue) {
  if (!queue || queue->origin.is_inherited()) return;
  if (queue->is_owner) queue->to->close();
  delete queue;
}
rd_kafka_queue_t* rd_kafka_queue_get_main(rd_kafka_t* client) {
  return reference_to(client, client->main);
}
rd_kafka_queue_t* rd_kafka_queue_get_background(rd_kafka_t* client) {
  try {
    client_instance::of(*client).start_background();
  } catch (const std::system_error&) {
    return nullptr;
  }
  return reference_to(client, client->background);
}
rd_kafka_queue_t* rd_kafka_queue_get_consumer(rd_kafka_t* client) {
  return consumer_of(*client) && consumer_of(*client)->has_group()
             ? reference_to(client, consumer_of(*client)->messages())
             : nullptr;
}
rd_kafka_queue_t* rd_kafka_queue_get_partition(rd_kafka_t* client, const char* topic, int32_t partition) {
  return consumer_of(*client) ? reference_to(client, consumer_of(*client)->queue_of({topic, partition})) : nullptr;
}
void rd_kafka_queue_forward(rd_kafka_queue_t* from, rd_kafka_queue_t* to) {
  from->to->forward(to ? to->to : nullptr);
}
size_t rd_kafka_queue_length(rd_kafka_queue_t* queue) {
  return queue->to->size();
}
void rd_kafka_queue_io_event_enable(rd_kafka_queue_t* queue, int fd, const void* payload, size_t size) {
  queue->to->signal_with(fd, std::string(static_cast<const char*>(payload ? payload : ""), payload ? size : 0));
}
void rd_kafka_queue_cb_event_enable(rd_kafka_queue_t* queue, void (*call)(rd_kafka_t*, void*), void* opaque) {
  queue->to->signal_with(call, opaque);
}
void rd_kafka_queue_yield(rd_kafka_queue_t* queue) {
  queue->to->interrupt();
}
int rd_kafka_queue_poll_callback(rd_kafka_queue_t* queue, int timeout_ms) {
  return serve(*queue->client, *queue->to, timeout_ms);
}
rd_kafka_event_t* rd_kafka_queue_poll(rd_kafka_queue_t* queue, int timeout_ms) {
  call_timeout wait(timeout_ms);
  while (true) {
    rd_kafka_message_t* message = nullptr;
    op_ptr other;
    if (queue->to->take(&message, 1, wait, other) == 1) {
      queue->client->role->on_messages({&message, 1});
      return new message_op(*queue->client, message);
    }
    if (other && other->type() == RD_KAFKA_EVENT_NONE) {
      yields = false;
      other->serve();  // a callback for which there is no event
      if (yields) return nullptr;
    } else {
      return other.release();
    }
  }
}

// --- events

rd_kafka_event_type_t rd_kafka_event_type(const rd_kafka_event_t* event) {
  return event ? event->type() : RD_KAFKA_EVENT_NONE;
}
const char* rd_kafka_event_name(const rd_kafka_event_t* event) {
  for (const auto& [type, name] : names) {
    if (type == rd_kafka_event_type(event)) return name;
  }
  return "?unknown?";
}
void rd_kafka_event_destroy(rd_kafka_event_t* event) {
  delete event;
}
const rd_kafka_message_t* rd_kafka_event_message_next(rd_kafka_event_t* event) {
  return event->next_message();
}
size_t rd_kafka_event_message_array(rd_kafka_event_t* event, const rd_kafka_message_t** messages, size_t size) {
  size_t count = 0;
  while (count < size && (messages[count] = event->next_message())) ++count;
  return count;
}
size_t rd_kafka_event_message_count(rd_kafka_event_t* event) {
  return event->message_count();
}
const char* rd_kafka_event_config_string(rd_kafka_event_t* event) {
  return event->type() == RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH && *event->text() ? event->text() : nullptr;
}
rd_kafka_resp_err_t rd_kafka_event_error(rd_kafka_event_t* event) {
  return event->error_code();
}
const char* rd_kafka_event_error_string(rd_kafka_event_t* event) {
  if (event->error_code() == RD_KAFKA_RESP_ERR_NO_ERROR) return rd_kafka_err2str(RD_KAFKA_RESP_ERR_NO_ERROR);
  const char* const text = event->text();
  return text && *text ? text : rd_kafka_err2str(event->error_code());
}
int rd_kafka_event_error_is_fatal(rd_kafka_event_t* event) {
  return event->is_fatal() ? 1 : 0;
}
void* rd_kafka_event_opaque(rd_kafka_event_t* event) {
  return event->opaque();
}
int rd_kafka_event_debug_contexts(rd_kafka_event_t* event, char* to, size_t to_size) {
  if (event->type() != RD_KAFKA_EVENT_LOG) return -1;
  write_text("generic", to, to_size);
  return 0;
}
const char* rd_kafka_event_stats(rd_kafka_event_t* event) {
  return event->type() == RD_KAFKA_EVENT_STATS ? event->text() : nullptr;
}
rd_kafka_topic_partition_list_t* rd_kafka_event_topic_partition_list(rd_kafka_event_t* event) {
  return event->partitions();
}
rd_kafka_topic_partition_t* rd_kafka_event_topic_partition(rd_kafka_event_t* event) {
  const rd_kafka_message_t* const about = event ? event->only_message() : nullptr;
  if (!about || !about->rkt || about->partition < 0 || message_box::of(about)->is_about_topic) return nullptr;
  auto* const out = static_cast<rd_kafka_topic_partition_t*>(std::calloc(1, sizeof(rd_kafka_topic_partition_t)));
  if (!out) return nullptr;
  out->topic = copy_text(about->rkt->name);
  out->partition = about->partition;
  out->offset = about->offset;
  out->err = event->error_code();
  return out;
}
