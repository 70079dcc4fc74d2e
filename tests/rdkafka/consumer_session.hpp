// SPDX-License-Identifier: Apache-2.0
// What the tests of consumers share.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "session.hpp"

namespace kafka::rdkafka_tests {

inline constexpr std::int16_t fetch_api = 1, offset_commit_api = 8, heartbeat_api = 12;

/// Also lets groups start without the mock's delay.
inline rd_kafka_conf_t* consumer_conf(const cluster& brokers, properties more = {}) {
  rd_kafka_mock_group_initial_rebalance_delay_ms(brokers.brokers.get(), 0);
  more.insert(more.begin(),
              {{"group.id", "g"}, {"auto.offset.reset", "earliest"}, {"log_level", "0"}, {"fetch.wait.max.ms", "20"}});
  return brokers.conf(std::move(more));
}

inline owned<rd_kafka_t> quiet_consumer(const cluster& brokers, properties more = {}) {
  return make_client(RD_KAFKA_CONSUMER, consumer_conf(brokers, std::move(more)));
}

/// In batches of about 20 kB.
inline void fill_with_kilobytes(const cluster& brokers, int count, std::int32_t partition = 0) {
  const auto client = brokers.producer({{"batch.size", "20000"}});
  for (int number = 0; number < count; ++number)
    REQUIRE(cluster::send(client.get(), std::string(1000, 'x'), partition) == 0);
  REQUIRE(rd_kafka_flush(client.get(), 30'000) == 0);
}

inline std::int64_t committed_offset(const cluster& brokers, std::int32_t partition = 0) {
  const auto asked = list_of({{partition, 0}});
  REQUIRE(rd_kafka_committed(quiet_consumer(brokers).get(), asked.get(), 30'000) == 0);
  return asked->elems->offset;
}

inline std::int64_t position_in(rd_kafka_t* client, std::int32_t partition = 0) {
  const auto asked = list_of({{partition, 0}});
  REQUIRE(rd_kafka_position(client, asked.get()) == 0);
  return asked->elems->offset;
}

inline int assignment_size(rd_kafka_t* client) {
  rd_kafka_topic_partition_list_t* all = nullptr;
  REQUIRE(rd_kafka_assignment(client, &all) == 0);
  return owned<rd_kafka_topic_partition_list_t>(all)->cnt;
}

inline rd_kafka_resp_err_t code_in(rd_kafka_error_t* error) {
  return rd_kafka_error_code(owned<rd_kafka_error_t>(error).get());
}

/// When the requests of an API came since the tracking began, in microseconds.
inline std::vector<std::int64_t> request_times(const cluster& brokers, std::int16_t api) {
  std::size_t count = 0;
  rd_kafka_mock_request_t** const all = rd_kafka_mock_get_requests(brokers.brokers.get(), &count);
  std::vector<std::int64_t> out;
  for (std::size_t at = 0; at < count; ++at) {
    if (rd_kafka_mock_request_api_key(all[at]) == api) out.push_back(rd_kafka_mock_request_timestamp(all[at]));
  }
  rd_kafka_mock_request_destroy_array(all, count);
  return out;
}

/// Polls until the condition holds, and drops the messages.
template <class Condition>
bool poll_until(rd_kafka_t* client, Condition condition) {
  return wait_until([&] {
    const owned<rd_kafka_message_t> dropped(rd_kafka_consumer_poll(client, 5));
    return condition();
  });
}

inline owned<rd_kafka_event_t> next_event(rd_kafka_queue_t* queue) {
  owned<rd_kafka_event_t> out(rd_kafka_queue_poll(queue, 30'000));
  REQUIRE(out);
  return out;
}

}  // namespace kafka::rdkafka_tests
