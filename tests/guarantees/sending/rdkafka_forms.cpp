// SPDX-License-Identifier: Apache-2.0
// The form of librdkafka.so.1's producer.
#include "guarantees/rdkafka_client.hpp"
#include "guarantees/sending/form.hpp"
#include "guarantees/workers.hpp"

namespace kafka::test {
namespace {

rdkafka_properties properties_of(const producer_config& config) {
  rdkafka_properties out{{"bootstrap.servers", config.bootstrap_servers},
                         {"enable.idempotence", "true"},
                         {"linger.ms", text(config.linger.count())},
                         {"message.timeout.ms", text(config.delivery_timeout.count())},
                         {"queue.buffering.max.kbytes", text(config.buffer_memory / 1024)}};
  if (config.compression == compression::zstd)
    out.insert({{"compression.type", "zstd"}, {"compression.level", text(slow_level)}});
  if (config.transactional_id.empty()) return out;
  out["transactional.id"] = config.transactional_id;
  out["message.timeout.ms"] = text(std::min(config.delivery_timeout, config.transaction_timeout).count());
  return out;
}

class rdkafka_sender : public sender {
 public:
  rdkafka_sender(const producer_config& config, outcome_handler report)
      : report_(std::move(report)),
        client_(new_rdkafka_client(RD_KAFKA_PRODUCER, properties_of(config), config.connection, this,
                                   [](rd_kafka_conf_t* conf) { rd_kafka_conf_set_dr_msg_cb(conf, on_report); })) {}

  void send(std::span<const message> records) override {
    send_each(records, report_, [this](const message& record) { keep_trying([&] { return produce(record); }); });
  }
  error flush() override { return error_of(rd_kafka_flush(client_, 180'000)); }
  void purge() override { rd_kafka_purge(client_, RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT); }
  /// What an application does before rd_kafka_destroy.
  error close(millis timeout) override {
    error failure = error_of(rd_kafka_flush(client_, static_cast<int>(timeout.count())));
    purge();
    rd_kafka_poll(client_, 0);
    return failure;
  }
  error transact(transaction_call call) override {
    rd_kafka_error_t* failure = call == transaction_call::init     ? rd_kafka_init_transactions(client_, 60'000)
                                : call == transaction_call::begin  ? rd_kafka_begin_transaction(client_)
                                : call == transaction_call::commit ? rd_kafka_commit_transaction(client_, 60'000)
                                                                   : rd_kafka_abort_transaction(client_, 60'000);
    if (!failure) return {};
    const error_class severity = rd_kafka_error_is_retriable(failure)         ? error_class::retriable
                                 : rd_kafka_error_txn_requires_abort(failure) ? error_class::abortable
                                                                              : error_class::fatal;
    error out = error_of(rd_kafka_error_code(failure)).with_severity(severity);
    rd_kafka_error_destroy(failure);
    return out;
  }

 private:
  /// False if the queue is full.
  bool produce(const message& record) {
    rd_kafka_topic_t* topic = rd_kafka_topic_new(client_, std::string(record.topic).c_str(), nullptr);
    const int result = rd_kafka_produce(topic, *record.partition, RD_KAFKA_MSG_F_COPY,
                                        const_cast<char*>(record.value.data()), record.value.size(), nullptr, 0,
                                        reinterpret_cast<void*>(static_cast<std::uintptr_t>(record.opaque)));
    const rd_kafka_resp_err_t code = result == 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : rd_kafka_last_error();
    rd_kafka_topic_destroy(topic);
    rd_kafka_poll(client_, 0);
    if (result != 0 && code != RD_KAFKA_RESP_ERR__QUEUE_FULL) throw error_of(code);
    return result == 0;
  }

  static void on_report(rd_kafka_t*, const rd_kafka_message_t* sent, void* self) {
    const bool is_absent = rd_kafka_message_status(sent) == RD_KAFKA_MSG_STATUS_NOT_PERSISTED;
    const error failure = error_of(sent->err);
    static_cast<rdkafka_sender*>(self)->report_(
        reinterpret_cast<std::uintptr_t>(sent->_private),
        failure ? delivery_result(failure.with_outcome(is_absent ? write_outcome::not_written : write_outcome::unknown))
                : delivery_result(delivery{sent->partition, sent->offset}));
  }

  outcome_handler report_;
  rd_kafka_t* client_;
};

}  // namespace

std::unique_ptr<sender> send_by_rdkafka(const producer_config& config, const outcome_handler& report) {
  return std::make_unique<rdkafka_sender>(config, report);
}

}  // namespace kafka::test
