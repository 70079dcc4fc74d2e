// SPDX-License-Identifier: Apache-2.0
// RdKafka::KafkaConsumer, RdKafka::Consumer and their queues.
#include <poll.h>
#include <unistd.h>

#include <array>

#include "cpp_session.hpp"

namespace cpp_api_tests {
namespace {

std::int64_t committed_offset(KafkaConsumer& by) {
  partition_set found{{0, 0}};
  REQUIRE(by.committed(found.all, patient_ms) == ERR_NO_ERROR);
  return found.all[0]->offset();
}

TEST_CASE("a subscribed KafkaConsumer returns a record with all its parts, which outlives the consumer") {
  const cluster at;
  const auto producer = make<Producer>(at.conf());
  std::string value = "v";
  REQUIRE(producer->produce("t", 1, 0, value.data(), 1, "a\0b", 3, 55, nullptr) == ERR_NO_ERROR);
  auto consumer = make<KafkaConsumer>(at.member_conf());
  CHECK(consumer->subscribe({}) == ERR__INVALID_ARG);
  REQUIRE(consumer->subscribe({"t"}) == ERR_NO_ERROR);
  const auto record = next(*consumer);
  CHECK_FALSE(consumer->memberid().empty());
  strings topics{"left over"};
  CHECK(consumer->subscription(topics) == ERR_NO_ERROR);
  CHECK(topics == strings{"t"});
  partition_set assigned;
  CHECK(consumer->assignment(assigned.all) == ERR_NO_ERROR);
  CHECK(assigned.all.size() == 2);
  CHECK(consumer->unsubscribe() == ERR_NO_ERROR);
  CHECK((consumer->subscription(topics) == ERR_NO_ERROR && topics.empty()));
  CHECK(consumer->close() == ERR_NO_ERROR);
  consumer.reset();

  CHECK(strings{record->topic_name(), *record->key(), value_of(*record), record->errstr()} ==
        strings{"t", {"a\0b", 3}, "v", ""});
  CHECK(numbers{record->partition(), record->offset(), record->timestamp().timestamp, record->leader_epoch(),
                record->latency()} == numbers{1, 0, 55, 0, -1});
  CHECK((record->key_pointer() == record->c_ptr()->key && record->key_len() == 3));
  CHECK(!record->topic());
  ErrorCode code = ERR_NO_ERROR;
  CHECK((!record->headers(&code) && code == ERR__NOENT));
}

TEST_CASE("without a record, consume returns a timeout, on which every function may be called") {
  const cluster at;
  const auto consumer = make<KafkaConsumer>(at.member_conf());
  const auto none = own(consumer->consume(10));
  CHECK(none->err() == ERR__TIMED_OUT);
  CHECK(strings{none->errstr(), none->topic_name(), value_of(*none)} == strings{err2str(ERR__TIMED_OUT), "", "(null)"});
  CHECK_FALSE((none->topic() || none->key() || none->headers() || none->msg_opaque()));
  CHECK(numbers{none->latency(), none->broker_id(), none->leader_epoch(), none->timestamp().timestamp} ==
        numbers(4, -1));
  CHECK(none->timestamp().type == MessageTimestamp::MSG_TIMESTAMP_NOT_AVAILABLE);
  CHECK(none->status() == Message::MSG_STATUS_NOT_PERSISTED);
  CHECK(code_taken(none->offset_store()) == ERR__INVALID_ARG);
  CHECK(consumer->commitSync(none.get()) == ERR__INVALID_ARG);
}

TEST_CASE("each form of commit commits its offset and reports it to the callback") {
  const cluster at;
  at.fill(10);
  numbers configured;
  numbers passed;
  const auto collect = [](numbers& to) {
    return [&to](ErrorCode code, partition_pointers& offsets) {
      to.push_back(code ? std::int64_t{code} : offsets.at(0)->offset());
    };
  };
  on_commit of_conf;
  on_commit of_call;
  of_conf.call = collect(configured);
  of_call.call = collect(passed);
  const auto conf = at.member_conf();
  set(*conf, "offset_commit_cb", &of_conf);
  const auto consumer = make<KafkaConsumer>(conf);
  REQUIRE(consumer->assign(partition_set{{0, 0}}.all) == ERR_NO_ERROR);
  const auto has_committed = [&](ErrorCode code, std::int64_t offset) {
    return code == ERR_NO_ERROR && wait_until([&] { return committed_offset(*consumer) == offset; });
  };

  CHECK(has_committed(consumer->commitSync(next(*consumer).get()), 1));
  CHECK(has_committed(consumer->commitAsync(next(*consumer).get()), 2));
  CHECK(has_committed((next(*consumer), consumer->commitSync()), 3));
  CHECK(has_committed((next(*consumer), consumer->commitAsync()), 4));
  partition_set five{{0, 5}};
  CHECK(has_committed(consumer->commitSync(five.all), 5));
  CHECK(has_committed(consumer->commitAsync(partition_set{{0, 6}}.all), 6));
  CHECK(wait_until([&] { return own(consumer->consume(10))->err() == ERR__TIMED_OUT && configured.size() == 6; }));
  CHECK(configured == numbers{1, 2, 3, 4, 5, 6});

  CHECK(consumer->commitSync(&of_call) == ERR_NO_ERROR);
  CHECK(consumer->commitSync(five.all, &of_call) == ERR_NO_ERROR);
  CHECK(passed == numbers{10, 5});
}

TEST_CASE("the metadata and leader epoch of a TopicPartition are committed and read back") {
  const cluster at;
  const auto consumer = make<KafkaConsumer>(at.member_conf());
  partition_set sent{{0, 0}};
  std::vector<unsigned char> bytes{'a', 'b'};
  sent.all[0]->set_offset(3);
  sent.all[0]->set_leader_epoch(0);
  sent.all[0]->set_metadata(bytes);
  REQUIRE(consumer->commitSync(sent.all) == ERR_NO_ERROR);
  partition_set found{{1, 9}, {0, 9}};
  REQUIRE(consumer->committed(found.all, patient_ms) == ERR_NO_ERROR);
  CHECK(numbers{found.all[0]->offset(), found.all[1]->offset(), found.all[1]->get_leader_epoch()} ==
        numbers{Topic::OFFSET_INVALID, 3, 0});
  CHECK(found.all[1]->get_metadata() == bytes);
}

TEST_CASE("a successful commitSync clears the error that an earlier call has left in a partition") {
  const cluster at;
  const auto consumer = make<KafkaConsumer>(at.member_conf({{"enable.auto.offset.store", "false"}}));
  partition_set offsets{{0, 3}};
  REQUIRE(consumer->offsets_store(offsets.all) != ERR_NO_ERROR);
  REQUIRE(offsets.all[0]->err() != ERR_NO_ERROR);
  REQUIRE(consumer->commitSync(offsets.all) == ERR_NO_ERROR);
  CHECK(offsets.all[0]->err() == ERR_NO_ERROR);
  CHECK(offsets.all[0]->offset() == 3);
}

TEST_CASE("committed leaves its partitions unchanged if it fails") {
  const auto consumer = make<KafkaConsumer>(conf_of({{"group.id", "g"}, {"log_level", "0"}}));
  partition_set asked{{0, 9}};
  CHECK(consumer->committed(asked.all, 10) != ERR_NO_ERROR);
  CHECK(asked.all[0]->offset() == 9);
}

TEST_CASE("offsets that the application stores are committed, and a partition that is not assigned gets an error") {
  const cluster at;
  at.fill(3);
  const auto consumer = make<KafkaConsumer>(at.member_conf({{"enable.auto.offset.store", "false"}}));
  REQUIRE(consumer->assign(partition_set{{0, 0}}.all) == ERR_NO_ERROR);
  const auto after_commit = [&] { return consumer->commitSync() == ERR_NO_ERROR ? committed_offset(*consumer) : -1; };
  CHECK(code_taken(next(*consumer)->offset_store()) == ERR_NO_ERROR);
  CHECK(after_commit() == 1);
  CHECK(topic_of(*consumer)->offset_store(0, 1) == ERR_NO_ERROR);
  CHECK(after_commit() == 2);
  partition_set offsets{{1, 3}, {0, 3}};
  CHECK(consumer->offsets_store(offsets.all) == ERR_NO_ERROR);
  CHECK(numbers{offsets.all[0]->err(), offsets.all[1]->err()} == numbers{ERR__STATE, ERR_NO_ERROR});
  CHECK(after_commit() == 3);
}

TEST_CASE("a KafkaConsumer finds an offset by time, seeks to it, pauses and resumes") {
  const cluster at;
  at.fill(5);
  const auto consumer = make<KafkaConsumer>(at.member_conf());
  REQUIRE(consumer->assign(partition_set{{0, 0}}.all) == ERR_NO_ERROR);
  CHECK(next(*consumer)->offset() == 0);
  std::int64_t low = -1;
  std::int64_t high = -1;
  CHECK((consumer->get_watermark_offsets("t", 0, &low, &high) == ERR_NO_ERROR && high == 5));
  CHECK(consumer->query_watermark_offsets("t", 1, &low, &high, patient_ms) == ERR_NO_ERROR);
  CHECK(numbers{low, high} == numbers{0, 0});

  partition_set where{{0, 3500}};
  REQUIRE(consumer->offsetsForTimes(where.all, patient_ms) == ERR_NO_ERROR);
  REQUIRE(consumer->seek(*where.all[0], patient_ms) == ERR_NO_ERROR);
  CHECK(next(*consumer)->offset() == 3);
  REQUIRE(consumer->position(where.all) == ERR_NO_ERROR);
  CHECK(where.all[0]->offset() == 4);
  REQUIRE(consumer->pause(where.all) == ERR_NO_ERROR);
  CHECK(own(consumer->consume(100))->err() == ERR__TIMED_OUT);
  REQUIRE(consumer->resume(where.all) == ERR_NO_ERROR);
  CHECK(next(*consumer)->offset() == 4);
}

TEST_CASE("a rebalance callback sets where its partitions start, and may delete them itself") {
  const bool is_eager = GENERATE(true, false);
  const cluster at;
  at.fill(3);
  strings calls;
  on_rebalance callback;
  callback.call = [&](KafkaConsumer& consumer, ErrorCode what, partition_pointers& partitions) {
    const bool assigns = what == ERR__ASSIGN_PARTITIONS;
    calls.push_back(consumer.rebalance_protocol() + (assigns ? " +" : " -") + std::to_string(partitions.size()));
    CHECK_FALSE(consumer.assignment_lost());
    for (TopicPartition* const one : partitions) one->set_offset(one->partition() == 0 ? 2 : 0);
    if (is_eager) CHECK((assigns ? consumer.assign(partitions) : consumer.unassign()) == ERR_NO_ERROR);
    if (is_eager) return TopicPartition::destroy(partitions);
    CHECK(code_taken(assigns ? consumer.incremental_assign(partitions) : consumer.incremental_unassign(partitions)) ==
          0);
  };
  const auto conf = at.member_conf({{"partition.assignment.strategy", is_eager ? "range" : "cooperative-sticky"}});
  set(*conf, "rebalance_cb", &callback);
  const auto consumer = make<KafkaConsumer>(conf);
  REQUIRE(consumer->subscribe({"t"}) == ERR_NO_ERROR);
  CHECK(next(*consumer)->offset() == 2);

  const auto queue = own(Queue::create(consumer.get()));
  CHECK_FALSE(consumer->closed());
  REQUIRE(code_taken(consumer->close(queue.get())) == ERR_NO_ERROR);
  CHECK(wait_until([&] { return queue->poll(100), consumer->closed(); }));
  CHECK(calls == (is_eager ? strings{"EAGER +2", "EAGER -2"} : strings{"COOPERATIVE +2", "COOPERATIVE -2"}));
}

TEST_CASE("deleting a KafkaConsumer without close neither calls back nor commits") {
  const cluster at;
  at.fill(1);
  int calls = 0;
  on_rebalance callback;
  callback.call = [&](KafkaConsumer& consumer, ErrorCode, partition_pointers& partitions) {
    ++calls;
    consumer.assign(partitions);
  };
  const auto conf = at.member_conf({{"enable.auto.commit", "true"}, {"auto.commit.interval.ms", "1000000"}});
  set(*conf, "rebalance_cb", &callback);
  auto consumer = make<KafkaConsumer>(conf);
  REQUIRE(consumer->subscribe({"t"}) == ERR_NO_ERROR);
  next(*consumer);
  consumer.reset();
  CHECK(calls == 1);
  CHECK(committed_offset(*make<KafkaConsumer>(conf)) == Topic::OFFSET_INVALID);
}

TEST_CASE("a partition's queue that is forwarded to another one signals a descriptor and returns the record there") {
  const cluster at;
  std::array<int, 2> ends{};
  REQUIRE(::pipe(ends.data()) == 0);
  const auto consumer = make<KafkaConsumer>(at.member_conf());
  const partition_set first{{0, 0}};
  REQUIRE(consumer->assign(first.all) == ERR_NO_ERROR);
  const auto source = own(consumer->get_partition_queue(first.all[0]));
  const auto mine = own(Queue::create(consumer.get()));
  CHECK(source->forward(mine.get()) == ERR_NO_ERROR);
  CHECK(own(mine->consume(0))->err() == ERR__TIMED_OUT);
  mine->io_event_enable(ends[1], "!", 1);
  at.fill(1);
  pollfd watched{ends[0], POLLIN, 0};
  CHECK(wait_until([&] { return ::poll(&watched, 1, 0) == 1; }));
  CHECK(value_of(*own(mine->consume(patient_ms))) == "0");
  mine->io_event_enable(-1, nullptr, 0);
  CHECK(source->forward(nullptr) == ERR_NO_ERROR);
  for (const int end : ends) ::close(end);
  CHECK(!make<Producer>(at.conf())->get_partition_queue(first.all[0]));
}

TEST_CASE("poll passes records to the consume callback of the configuration") {
  const cluster at;
  at.fill(2);
  strings values;
  on_message callback;
  callback.call = [&](Message& message, void*) { values.push_back(value_of(message)); };
  const auto conf = at.member_conf();
  set(*conf, "consume_cb", &callback);
  const auto consumer = make<KafkaConsumer>(conf);
  REQUIRE(consumer->assign(partition_set{{0, 0}}.all) == ERR_NO_ERROR);
  CHECK(wait_until([&] { return consumer->poll(100), values.size() == 2; }));
  CHECK(values == strings{"0", "1"});
}

TEST_CASE("a simple Consumer reads a partition, directly or through a queue, and its records have their Topic") {
  const bool has_queue = GENERATE(true, false);
  const cluster at;
  at.fill(4);
  const auto consumer = make<Consumer>(at.conf({{"enable.partition.eof", "true"}}));
  const auto topic = topic_of(*consumer);
  const auto queue = own(Queue::create(consumer.get()));
  const auto consume = [&](int timeout_ms) {
    return own(has_queue ? consumer->consume(queue.get(), timeout_ms) : consumer->consume(topic.get(), 0, timeout_ms));
  };
  CHECK(consumer->start(topic.get(), -1, 0) == ERR__UNKNOWN_PARTITION);
  const std::int64_t last = Consumer::OffsetTail(1);
  REQUIRE((has_queue ? consumer->start(topic.get(), 0, last, queue.get()) : consumer->start(topic.get(), 0, last)) ==
          0);
  const auto record = consume(patient_ms);
  CHECK((value_of(*record) == "3" && record->topic() == topic.get()));
  CHECK(consume(patient_ms)->err() == ERR__PARTITION_EOF);
  CHECK(consume(10)->err() == ERR__TIMED_OUT);

  REQUIRE(consumer->seek(topic.get(), 0, 2, patient_ms) == ERR_NO_ERROR);
  numbers offsets;
  on_message callback;
  callback.call = [&](Message& message, void* to) {
    if (!message.err() && message.topic() == topic.get()) static_cast<numbers*>(to)->push_back(message.offset());
  };
  CHECK(wait_until([&] {
    has_queue ? consumer->consume_callback(queue.get(), 100, &callback, &offsets)
              : consumer->consume_callback(topic.get(), 0, 100, &callback, &offsets);
    return offsets == numbers{2, 3};
  }));
  CHECK(consumer->stop(topic.get(), 0) == ERR_NO_ERROR);
}

}  // namespace
}  // namespace cpp_api_tests
