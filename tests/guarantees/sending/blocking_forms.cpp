// SPDX-License-Identifier: Apache-2.0
// The forms of kafka::producer.
#include "guarantees/sending/form.hpp"

namespace kafka::test {
namespace {

class blocking_sender : public sender {
 public:
  using send_function = std::function<void(producer& client, std::span<const message> records)>;

  blocking_sender(const producer_config& config, send_function how) : client_(config), send_(std::move(how)) {}

  void send(std::span<const message> records) override { send_(client_, records); }
  error flush() override { return client_.flush(); }
  void purge() override { client_.purge(purge::all); }
  error close(millis timeout) override { return client_.close(timeout); }
  error transact(transaction_call call) override {
    error failure;
    if (call == transaction_call::init) client_.init_transactions(failure);
    if (call == transaction_call::begin) client_.begin(failure);
    if (call == transaction_call::commit) client_.commit(failure);
    if (call == transaction_call::abort) client_.abort(failure);
    return failure;
  }

 private:
  producer client_;
  send_function send_;
};

std::unique_ptr<sender> one_by_one(const producer_config& config, const outcome_handler& report,
                                   void (*send)(producer&, const message&, const delivery_callback&)) {
  return std::make_unique<blocking_sender>(config, [report, send](producer& client, std::span<const message> records) {
    send_each(records, report, [&](const message& record) { send(client, record, callback_for(record, report)); });
  });
}

}  // namespace

std::unique_ptr<sender> send_and_wait(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report, [](auto& client, auto& record, auto& done) { done(client.send(record)); });
}

std::unique_ptr<sender> send_with_callback(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report, [](auto& client, auto& record, auto& done) { client.send(record, done); });
}

std::unique_ptr<sender> send_detached(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report, [](auto& client, auto& record, auto&) { client.send(record, detached); });
}

std::unique_ptr<sender> send_several(const producer_config& config, const outcome_handler& report) {
  return std::make_unique<blocking_sender>(config, [report](auto& client, std::span<const message> records) {
    try {
      client.send(records, detached);
    } catch (const error& failure) {
      // The call does not say how many records it has accepted.
      for (const message& record : records) report(record.opaque, failure.with_outcome(write_outcome::unknown));
    }
  });
}

std::unique_ptr<sender> send_with_on_delivery(const producer_config& config, const outcome_handler& report) {
  producer_config reporting = config;
  reporting.on_delivery = [report](const delivery_batch& batch) {
    std::int64_t offset = batch.base_offset();
    for (const std::uint64_t id : batch.opaques())
      report(id, batch ? delivery_result(delivery{batch.partition(), offset++}) : delivery_result(batch.error()));
  };
  return send_detached(reporting, report);
}

std::unique_ptr<sender> enqueue_with_callback(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report, [](auto& client, auto& record, auto& done) { client.enqueue(record, done); });
}

std::unique_ptr<sender> enqueue_detached(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report, [](auto& client, auto& record, auto&) { client.enqueue(record, detached); });
}

std::unique_ptr<sender> try_send_with_callback(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report, [](auto& client, auto& record, auto& done) {
    keep_trying([&] { return client.try_send(record, done); });
  });
}

std::unique_ptr<sender> try_send_detached(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report,
                    [](auto& client, auto& record, auto&) { keep_trying([&] { return client.try_send(record); }); });
}

std::unique_ptr<sender> try_send_several(const producer_config& config, const outcome_handler& report) {
  return std::make_unique<blocking_sender>(config, [report](producer& client, std::span<const message> records) {
    try {
      keep_trying([&] { return (records = records.subspan(client.try_send(records))).empty(); });
    } catch (const error& failure) {
      for (const message& record : records) report(record.opaque, failure);
    }
  });
}

std::unique_ptr<sender> enqueue_then_send(const producer_config& config, const outcome_handler& report) {
  return std::make_unique<blocking_sender>(config, [report](producer& client, std::span<const message> records) {
    for (const message& record : records.first(records.size() - 1))
      client.enqueue(record, callback_for(record, report));
    send_each(records.last(1), report, [&](const message& record) { report(record.opaque, client.send(record)); });
  });
}

std::unique_ptr<sender> send_by_mixed_calls(const producer_config& config, const outcome_handler& report) {
  return one_by_one(config, report, [](auto& client, auto& record, auto& done) {
    if (record.opaque % 5 < 3) return client.enqueue(record, done);
    if (record.opaque % 5 == 3) return client.send(record, done);
    keep_trying([&] { return client.try_send(record, done); });
  });
}

}  // namespace kafka::test
