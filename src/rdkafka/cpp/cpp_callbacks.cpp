// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cpp/cpp_callbacks.hpp"

#include <cerrno>
#include <string>
#include <string_view>

#include "rdkafka/cpp/cpp_exceptions.hpp"
#include "rdkafka/cpp/cpp_message.hpp"
#include "rdkafka/cpp/cpp_partitions.hpp"

namespace kafka::rdkafka::cpp {

namespace {

const client_context& context_in(void* opaque) {
  return *static_cast<const client_context*>(opaque);
}

// --- events

struct event_view final : RdKafka::Event {
  event_view(Type of, Severity at, std::string_view saying) noexcept : kind(of), level(at), text(saying) {}

  Type type() const override { return kind; }
  RdKafka::ErrorCode err() const override { return code; }
  Severity severity() const override { return level; }
  std::string fac() const override { return std::string(facility); }
  std::string str() const override { return std::string(text); }
  int throttle_time() const override { return throttle_ms; }
  std::string broker_name() const override { return kind == EVENT_THROTTLE ? str() : ""; }
  int broker_id() const override { return broker; }
  bool fatal() const override { return is_fatal; }

  Type kind;
  Severity level;
  std::string_view text;
  std::string_view facility;
  RdKafka::ErrorCode code = RdKafka::ERR_NO_ERROR;
  bool is_fatal = false;
  int throttle_ms = 0;
  int broker = 0;
};

void serve_event(rd_kafka_t* client, event_view& event) {
  serve_callback(client, "event_cb", [&] { context_of(client).callbacks.event->event_cb(event); });
}

void on_error(rd_kafka_t* client, int code, const char* text, void* /*opaque*/) {
  event_view event(event_view::EVENT_ERROR, event_view::EVENT_SEVERITY_ERROR, text);
  event.code = static_cast<RdKafka::ErrorCode>(code);
  text_buffer cause{};
  if (event.code == RdKafka::ERR__FATAL) {
    event.is_fatal = true;
    event.code = code_of(rd_kafka_fatal_error(client, cause.data(), cause.size()));
    event.text = cause.data();
  }
  serve_event(client, event);
}

int on_statistics(rd_kafka_t* client, char* json, size_t size, void* /*opaque*/) {
  event_view event(event_view::EVENT_STATS, event_view::EVENT_SEVERITY_INFO, {json, size});
  serve_event(client, event);
  return 0;  // the C library frees the text
}

void on_throttle(rd_kafka_t* client, const char* broker_name, int32_t broker, int throttle_ms, void* /*opaque*/) {
  event_view event(event_view::EVENT_THROTTLE, event_view::EVENT_SEVERITY_INFO, broker_name);
  event.broker = broker;
  event.throttle_ms = throttle_ms;
  serve_event(client, event);
}

/// Any call may log, also one that has a result to return, so none can throw for it.
void on_log(const rd_kafka_t* client, int level, const char* facility, const char* line) {
  event_view event(event_view::EVENT_LOG, static_cast<event_view::Severity>(level), line);
  event.facility = facility;
  try {
    context_of(client).callbacks.event->event_cb(event);
  } catch (...) {
    log_exception(client, "event_cb");
  }
}

// --- messages and groups

void on_delivery(rd_kafka_t* client, const rd_kafka_message_t* message, void* opaque) {
  const client_context& context = context_in(opaque);
  message_view view(*const_cast<rd_kafka_message_t*>(message), message_view::origin::delivery, *context.topics);
  serve_callback(client, "dr_cb", [&] { context.callbacks.delivery->dr_cb(view); });
}

void on_message(rd_kafka_message_t* message, void* opaque) {
  const client_context& context = context_in(opaque);
  message_view view(*message, message_view::origin::consumed, *context.topics);
  serve_callback(context.handle->c_ptr(), "consume_cb", [&] { context.callbacks.consume->consume_cb(view, nullptr); });
}

void on_commit(rd_kafka_t* client, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t* offsets, void* opaque) {
  report_commit(client, code, offsets, context_in(opaque).callbacks.commit);
}

/// Changes nothing if the callback has unassigned before it threw.
void finish_revocation(rd_kafka_t* client, const rd_kafka_topic_partition_list_t* partitions) {
  if (std::string_view(rd_kafka_rebalance_protocol(client)) == "COOPERATIVE") {
    const owned<rd_kafka_error_t> ignored(rd_kafka_incremental_unassign(client, partitions));
  } else {
    (void)rd_kafka_assign(client, nullptr);
  }
}

void on_rebalance(rd_kafka_t* client, rd_kafka_resp_err_t what, rd_kafka_topic_partition_list_t* partitions,
                  void* opaque) {
  const client_context& context = context_in(opaque);
  try {
    owned_partitions objects(partitions);
    context.callbacks.rebalance->rebalance_cb(context.member, code_of(what), objects.all);
  } catch (...) {
    serving_call::take_exception(client, "rebalance_cb");
    // The group and close() would wait for it. An assignment stays open: only the application knows where to start.
    if (what == RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS) finish_revocation(client, partitions);
  }
}

// --- connections and files

void on_token_needed(rd_kafka_t* client, const char* config, void* opaque) {
  const client_context& context = context_in(opaque);
  try {
    context.callbacks.token->oauthbearer_token_refresh_cb(context.handle, text_or_empty(config));
  } catch (...) {
    serving_call::take_exception(client, "oauthbearer_token_refresh_cb");
    // Without an outcome, the client would never ask again.
    (void)rd_kafka_oauthbearer_set_token_failure(client, "oauthbearer_token_refresh_cb threw an exception");
  }
}

int verify_certificate(rd_kafka_t* client, const char* broker_name, int32_t broker, int* finding, int depth,
                       const char* certificate, size_t size, char* text, size_t text_size, void* opaque) {
  std::string why;
  try {
    RdKafka::SslCertificateVerifyCb& callback = *context_in(opaque).callbacks.verify;
    if (callback.ssl_cert_verify_cb(broker_name, broker, finding, depth, certificate, size, why)) return 1;
  } catch (...) {
    log_exception(client, "ssl_cert_verify_cb");
    why = "ssl_cert_verify_cb threw an exception";
  }
  if (text_size > 0) text[why.copy(text, text_size - 1)] = '\0';
  return 0;
}

template <class Callback>
int descriptor_from(const char* name, const Callback& callback) {
  try {
    return callback();
  } catch (...) {
    log_exception(nullptr, name);
  }
  errno = ECANCELED;
  return -1;
}

int open_socket(int domain, int type, int protocol, void* opaque) {
  return descriptor_from("socket_cb",
                         [&] { return context_in(opaque).callbacks.socket->socket_cb(domain, type, protocol); });
}

int open_file(const char* path, int flags, mode_t mode, void* opaque) {
  return descriptor_from(
      "open_cb", [&] { return context_in(opaque).callbacks.open->open_cb(path, flags, static_cast<int>(mode)); });
}

}  // namespace

void report_commit(rd_kafka_t* client, rd_kafka_resp_err_t code, rd_kafka_topic_partition_list_t* offsets,
                   void* callback) {
  serve_callback(client, "offset_commit_cb", [&] {
    owned_partitions objects(offsets);
    static_cast<RdKafka::OffsetCommitCb*>(callback)->offset_commit_cb(code_of(code), objects.all);
  });
}

void install_callbacks(rd_kafka_conf_t* conf, rd_kafka_type_t type, client_context& context) {
  const client_callbacks& wanted = context.callbacks;
  rd_kafka_conf_set_opaque(conf, &context);
  if (wanted.event) {
    rd_kafka_conf_set_error_cb(conf, on_error);
    rd_kafka_conf_set_log_cb(conf, on_log);
    rd_kafka_conf_set_stats_cb(conf, on_statistics);
    rd_kafka_conf_set_throttle_cb(conf, on_throttle);
  }
  if (wanted.token) rd_kafka_conf_set_oauthbearer_token_refresh_cb(conf, on_token_needed);
  if (wanted.verify) (void)rd_kafka_conf_set_ssl_cert_verify_cb(conf, verify_certificate);  // Conf::set has tried it
  if (wanted.socket) rd_kafka_conf_set_socket_cb(conf, open_socket);
  if (wanted.open) rd_kafka_conf_set_open_cb(conf, open_file);
  if (type == RD_KAFKA_PRODUCER) {
    if (wanted.delivery) rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    return;
  }
  if (wanted.consume) rd_kafka_conf_set_consume_cb(conf, on_message);
  if (wanted.commit) rd_kafka_conf_set_offset_commit_cb(conf, on_commit);
  if (wanted.rebalance && context.member) rd_kafka_conf_set_rebalance_cb(conf, on_rebalance);
}

}  // namespace kafka::rdkafka::cpp
