// SPDX-License-Identifier: Apache-2.0
// The ways of kafka::consumer and kafka::transactional_processor.
#include <map>
#include <optional>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <kafka/transactional_processor.hpp>

#include "guarantees/consuming/way.hpp"

namespace kafka::test {
namespace {

class blocking_reader : public reader {
 public:
  using loop = std::function<void(consumer& client, application& app)>;

  blocking_reader(const reader_setup& setup, loop how)
      : app_(setup.app), client_(setup.consumer), loop_(std::move(how)) {}

  void run() override { loop_(client_, app_); }
  void stop() override { client_.stop(); }
  void wakeup() override { client_.wakeup(); }
  consumer_metrics metrics() override { return client_.metrics(); }
  error close() override { return client_.close(); }
  void subscribe(const std::vector<std::string>& topics) override { client_.subscribe(topics); }
  void subscribe_matching(const std::string& pattern) override { client_.subscribe_matching(pattern); }
  void assign(const std::vector<assignment>& partitions) override { client_.assign(partitions); }
  void assign_topics(const std::vector<std::string>& topics) override { client_.assign_topics(topics); }
  void seek(const topic_partition& partition, position to) override { client_.seek(partition, to); }
  void pause(const topic_partition& partition) override { client_.pause({partition}); }
  void resume(const topic_partition& partition) override { client_.resume({partition}); }
  error commit() override {
    error failure;
    client_.commit(failure);
    return failure;
  }
  void commit_async(const commit_callback& done) override { client_.commit_async(done); }
  error commit_retained(const record& kept) override {
    error failure;
    client_.commit(kept, failure);
    return failure;
  }
  void query_offsets(const topic_partition& partition, millis timeout) override {
    try {
      (void)client_.committed({partition}, timeout);
    } catch (const error& failure) {
      note_error(failure);
    }
    try {
      (void)client_.end_offsets({partition}, timeout);
    } catch (const error& failure) {
      note_error(failure);
    }
  }
  bool has_committed_offset(const topic_partition& partition) override {
    return !client_.committed({partition}).empty();
  }

 private:
  application& app_;
  consumer client_;
  loop loop_;
};

/// Passes the records of each poll to `handle`.
std::unique_ptr<reader> polling(const reader_setup& setup, std::function<void(consumer&, const records&)> handle) {
  const auto loop = [timeout = setup.poll_timeout, handle = std::move(handle)](consumer& client, application& app) {
    while (!app.is_stopping()) {
      error failure;
      const records polled = client.poll(timeout, failure);
      note_error(failure);
      if (polled.empty()) continue;
      handle(client, polled);
      app.take_turn();
    }
  };
  return std::make_unique<blocking_reader>(setup, loop);
}

auto record_handler(application& app) {
  return handler_for<void, const record_view&>(app, [&app](const record_view& record, const std::stop_token& stop) {
    app.use_token(stop);
    app.process(record);
    app.take_turn();
  });
}

/// Repeats a transaction call for as long as its outcome is unknown.
error settled(const std::function<void(error&)>& call) {
  error failure;
  do {
    call(failure);
    note_error(failure);
  } while (failure.retriable());
  return failure;
}

void copy_in_transaction(consumer& client, producer& output, application& app, const records& polled) {
  std::map<topic_partition, std::pair<std::int64_t, record_view>> spans;
  output.begin();
  for (const record_view& record : polled) {
    app.process(record);
    output.enqueue({.topic = output_topic, .value = record.value()});
    const topic_partition partition{std::string(record.topic()), record.partition()};
    spans.try_emplace(partition, record.offset(), record).first->second.second = record;
  }
  std::vector<group_offset> next;
  next.reserve(spans.size());
  for (const auto& [partition, span] : spans) {
    next.push_back({.partition = partition,
                    .offset = span.second.offset() + 1,
                    .leader_epoch = span.second.leader_epoch(),
                    .topic_id = client.topic_id_of(partition)});
  }

  // Unlike a commit, this need not be repeated after a timeout. For a deleted topic, it would never succeed.
  error failure;
  output.send_offsets(next, client.group_metadata(), failure, 5s);
  note_error(failure);
  if (!failure) failure = settled([&](error& result) { output.commit(result); });
  if (!failure) return;
  if (failure.severity() != error_class::fatal) failure = settled([&](error& result) { output.abort(result); });
  if (failure) throw failure;
  for (const topic_partition& partition : client.assigned()) {
    if (spans.contains(partition)) client.seek(partition, position::at(spans[partition].first));
  }
}

class processor_reader : public reader {
 public:
  explicit processor_reader(const reader_setup& setup) : setup_(setup) {}

  void run() override {
    const auto handler = [this](const record_view& record, transactional_output& output, const std::stop_token& stop) {
      const message copy{.topic = output_topic, .value = record.value()};
      setup_.app.use_token(stop);
      try {
        setup_.app.process(record);
      } catch (const bad_record&) {
        output.send(copy);  // it must stay invisible
        throw;
      }
      output.send(copy);
      setup_.app.take_turn();
    };
    processor_->run(handler_for<void, const record_view&, transactional_output&>(setup_.app, handler), {}, note_error);
  }
  void stop() override { processor_->stop(); }
  consumer_metrics metrics() override { return processor_->metrics(); }
  error close() override { return processor_->close(); }
  void subscribe(const std::vector<std::string>& topics) override {
    processor_.emplace(transactional_processor_config{setup_.consumer, setup_.producer, topics});
  }

 private:
  reader_setup setup_;
  std::optional<transactional_processor> processor_;
};

}  // namespace

std::unique_ptr<reader> read_by_poll(const reader_setup& setup) {
  return polling(setup, [&app = setup.app](consumer&, const records& polled) {
    for (const record_view& record : polled) app.process(record);
  });
}

std::unique_ptr<reader> read_by_poll_and_commit(const reader_setup& setup) {
  reader_setup manual = setup;
  manual.consumer.auto_commit = false;
  return polling(manual, [&app = setup.app](consumer& client, const records& polled) {
    for (const record_view& record : polled) app.process(record);
    error failure;
    client.commit(failure);
    note_error(failure);
  });
}

std::unique_ptr<reader> read_by_run(const reader_setup& setup) {
  return std::make_unique<blocking_reader>(
      setup, [](consumer& client, application& app) { client.run(record_handler(app), {}, note_error); });
}

std::unique_ptr<reader> read_by_run_batches(const reader_setup& setup) {
  return std::make_unique<blocking_reader>(setup, [](consumer& client, application& app) {
    const auto handler = [&app](const records& batch, const std::stop_token& stop) {
      app.use_token(stop);
      for (const record_view& record : batch) app.process(record);
      app.take_turn();
    };
    client.run_batches(handler_for<void, const records&>(app, handler), {}, note_error);
  });
}

std::unique_ptr<reader> read_by_run_parallel(const reader_setup& setup) {
  return std::make_unique<blocking_reader>(setup, [](consumer& client, application& app) {
    client.run_parallel(parallel_threads, record_handler(app), {}, note_error);
  });
}

std::unique_ptr<reader> read_by_catch_up(const reader_setup& setup) {
  return std::make_unique<blocking_reader>(setup, [](consumer& client, application& app) {
    if (client.catch_up(record_handler(app), {}, note_error)) client.run(record_handler(app), {}, note_error);
  });
}

std::unique_ptr<reader> read_in_own_transactions(const reader_setup& setup) {
  reader_setup manual = setup;
  manual.consumer.auto_commit = manual.consumer.commit_first_position = false;
  manual.consumer.read_committed = true;
  const auto output = std::make_shared<producer>(setup.producer);
  output->init_transactions();
  return polling(manual, [output, &app = setup.app](consumer& client, const records& polled) {
    copy_in_transaction(client, *output, app, polled);
  });
}

std::unique_ptr<reader> read_by_processor(const reader_setup& setup) {
  return std::make_unique<processor_reader>(setup);
}

}  // namespace kafka::test
