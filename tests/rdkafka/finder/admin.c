// SPDX-License-Identifier: Apache-2.0
// Admin calls and queries about topics and partitions that exist or not. The client may be destroyed while calls are
// open.
#include <stdatomic.h>

#include "clients.h"
#include "families.h"
#include "faults.h"

static rd_kafka_t* client;
static atomic_int background_results;

typedef enum { CREATE_TOPIC, DELETE_TOPIC, ADD_PARTITIONS, DELETE_RECORDS, LIST_OFFSETS, ADMIN_CALLS } admin_call;

static void start_call(dice* random, admin_call call, rd_kafka_queue_t* results) {
  const char* const topic = ONE_OF(random, word, "first", "second", "no/name");
  const int number = between(random, 1, 4);
  partition_list* const list = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_t* const one =
      rd_kafka_topic_partition_list_add(list, TOPIC, below(random, cluster.partitions + 1));
  note("admin call %d with topic %s and number %d, or partition %d", call, topic, number, one->partition);
  char why[200];
  if (call == CREATE_TOPIC) {
    rd_kafka_NewTopic_t* request = rd_kafka_NewTopic_new(topic, number, between(random, 1, 2), why, sizeof why);
    rd_kafka_CreateTopics(client, &request, 1, NULL, results);
    rd_kafka_NewTopic_destroy(request);
  } else if (call == DELETE_TOPIC) {
    rd_kafka_DeleteTopic_t* request = rd_kafka_DeleteTopic_new(topic);
    rd_kafka_DeleteTopics(client, &request, 1, NULL, results);
    rd_kafka_DeleteTopic_destroy(request);
  } else if (call == ADD_PARTITIONS) {
    rd_kafka_NewPartitions_t* request = rd_kafka_NewPartitions_new(topic, (size_t)number, why, sizeof why);
    rd_kafka_CreatePartitions(client, &request, 1, NULL, results);
    rd_kafka_NewPartitions_destroy(request);
  } else if (call == DELETE_RECORDS) {
    one->offset = ONE_OF(random, int64_t, number, RD_KAFKA_OFFSET_END, 1000);
    if (one->partition > 0 && chance(random, 70)) rd_kafka_topic_partition_list_add(list, TOPIC, 0)->offset = 1;
    rd_kafka_DeleteRecords_t* request = rd_kafka_DeleteRecords_new(list);
    rd_kafka_DeleteRecords(client, &request, 1, NULL, results);
    rd_kafka_DeleteRecords_destroy(request);
  } else {
    one->offset = ONE_OF(random, int64_t, RD_KAFKA_OFFSET_SPEC_EARLIEST, RD_KAFKA_OFFSET_SPEC_LATEST, 1);
    rd_kafka_ListOffsets(client, list, NULL, results);
  }
  rd_kafka_topic_partition_list_destroy(list);
}

static void record_partition(const char* subject, const rd_kafka_topic_partition_t* one) {
  record(subject, "partition %d: %s, offset %ld", one->partition, rd_kafka_err2name(one->err),
         one->err ? -1 : (long)one->offset);
}

static void record_result(admin_call call, rd_kafka_event_t* event) {
  const char* const subject = rd_kafka_event_name(event);
  size_t count = 0;
  if (rd_kafka_event_error(event)) {
    record(subject, "fails with %s", rd_kafka_err2name(rd_kafka_event_error(event)));
  } else if (call == DELETE_RECORDS) {
    const partition_list* const list = rd_kafka_DeleteRecords_result_offsets(event);
    for (int at = 0; at < list->cnt; ++at) record_partition(subject, &list->elems[at]);
  } else if (call == LIST_OFFSETS) {
    record_partition(subject,
                     rd_kafka_ListOffsetsResultInfo_topic_partition(*rd_kafka_ListOffsets_result_infos(event, &count)));
  } else {
    const rd_kafka_topic_result_t* const topic =
        *(call == CREATE_TOPIC   ? rd_kafka_CreateTopics_result_topics
          : call == DELETE_TOPIC ? rd_kafka_DeleteTopics_result_topics
                                 : rd_kafka_CreatePartitions_result_topics)(event, &count);
    record(subject, "%s: %s", rd_kafka_topic_result_name(topic), rd_kafka_err2name(rd_kafka_topic_result_error(topic)));
  }
}

static void query(dice* random) {
  const int partition = below(random, cluster.partitions);
  if (chance(random, 50)) {
    int64_t low = -1, high = -1;
    require_success("query_watermark_offsets",
                    rd_kafka_query_watermark_offsets(client, TOPIC, partition, &low, &high, 60000));
    record("watermarks", "partition %d: %ld to %ld", partition, (long)low, (long)high);
    return;
  }
  partition_list* const list = list_of(1U << partition, ONE_OF(random, int64_t, 1, INT64_MAX / 2));
  require_success("offsets_for_times", rd_kafka_offsets_for_times(client, list, 60000));
  record_partition("offsets_for_times", list->elems);
  rd_kafka_topic_partition_list_destroy(list);
}

static void on_background_event(rd_kafka_t* from, rd_kafka_event_t* event, void* unused) {
  (void)from, (void)unused;
  ++background_results;
  rd_kafka_event_destroy(event);
}

void run_admin(dice* random) {
  const int brokers = between(random, 1, 3);
  start_cluster(brokers, between(random, 1, 3));
  EACH_PARTITION(partition, all_partitions()) append(partition, between(random, 5, 20), 8);
  const bool is_consumer = chance(random, 40);
  rd_kafka_conf_t* const conf = is_consumer ? consumer_conf(EAGER) : quiet_conf();
  rd_kafka_conf_set_background_event_cb(conf, on_background_event);
  client = new_client(is_consumer ? RD_KAFKA_CONSUMER : RD_KAFKA_PRODUCER, conf);

  rd_kafka_queue_t* results = rd_kafka_queue_new(client);
  for (int steps = chance(random, 25) ? 0 : below(random, 15); steps > 0; --steps) {
    expect("an admin call gets a result");
    if (chance(random, 10)) delay_a_broker(random);
    if (chance(random, 25)) query(random);
    const admin_call call = (admin_call)below(random, ADMIN_CALLS);
    start_call(random, call, results);
    rd_kafka_event_t* const event = rd_kafka_queue_poll(results, FOREVER_MS);
    record_result(call, event);
    rd_kafka_event_destroy(event);
  }
  rd_kafka_queue_destroy(results);

  if (chance(random, 50)) set_broker_down(ALL_BROKERS);
  results = rd_kafka_queue_get_background(client);
  const int open_calls = below(random, 4);
  for (int at = 0; at < open_calls; ++at) start_call(random, (admin_call)below(random, ADD_PARTITIONS + 1), results);
  rd_kafka_queue_destroy(results);
  expect("destroy returns");
  rd_kafka_destroy(client);
  // librdkafka loses a few.
  REQUIRE(is_reference || background_results == open_calls, "an admin call gets a result when its client is destroyed",
          "%d results for %d calls", background_results, open_calls);
}
