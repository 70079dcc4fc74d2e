// SPDX-License-Identifier: Apache-2.0
// A producer whose messages wait, or a consumer that is not polled, with random limits for its queue.
#include <malloc.h>

#include "clients.h"
#include "families.h"
#include "injection.h"
#include "statistics.h"

enum { KIB = 1024, MIB = KIB * KIB };

static int64_t heap_at_start, heap_peak;
static int reports;
static statistics newest;

/// Stays 0 with a sanitizer, which has a heap of its own.
static int64_t heap_bytes(void) {
  const struct mallinfo2 heap = mallinfo2();
  return (int64_t)(heap.uordblks + heap.hblkhd);
}

static void sample_heap(void) {
  const int64_t grown = heap_bytes() - heap_at_start;
  if (grown > heap_peak) heap_peak = grown;
}

/// Beside the messages there are their descriptions, requests, responses and the buffers of codecs.
static void judge_heap(const char* subject, int64_t limit) {
  measure(subject, heap_peak);
  REQUIRE(heap_peak <= 3 * limit + 6 * MIB, "memory follows the limit of the queue", "%s: %ld KiB with a limit of %ld",
          subject, (long)heap_peak / KIB, (long)limit / KIB);
}

static void count_report(rd_kafka_t* producer, const rd_kafka_message_t* message, void* unused) {
  (void)producer, (void)message, (void)unused;
  ++reports;
}

static void fill_producer(dice* random) {
  start_cluster(1, ONE_OF(random, int, 4, 16, PARTITIONS_MAX));
  const int limit = ONE_OF(random, int, 1, 2) * MIB, size = between(random, 1000, PAYLOAD_MAX);
  const bool lacks_leader = chance(random, 70);
  if (lacks_leader) set_leader(0, NO_LEADER);
  rd_kafka_conf_t* const conf = quiet_conf();
  set(conf, "queue.buffering.max.kbytes", "%d", limit / KIB);
  set(conf, "compression.type", "%s", ONE_OF(random, word, "none", "lz4", "snappy"));
  set_flag(conf, "enable.idempotence", chance(random, 30));
  rd_kafka_conf_set_dr_msg_cb(conf, count_report);
  rd_kafka_t* const producer = new_client(RD_KAFKA_PRODUCER, conf);
  heap_at_start = heap_bytes();

  // The messages of the first partition fill half of the queue in the end.
  const int count = limit / 2 / size * cluster.partitions;
  note("send %d messages of %d bytes to all partitions in turn", count, size);
  for (int id = 0; id < count; ++id) {
    expect("a partition without a leader does not stop the others");
    rd_kafka_resp_err_t code;
    while ((code = send_numbered(producer, id % cluster.partitions, id, size)) == ERR(_QUEUE_FULL))
      rd_kafka_poll(producer, 20);
    require_success("producev", code);
    REQUIRE((id + 1 - reports) * size <= limit, "queue.buffering.max.kbytes is a limit", "%d messages wait",
            id - reports);
    if (id % 256 == 0) sample_heap();
  }
  sample_heap();
  judge_heap("heap of a producer", limit);
  heal_cluster();
  expect("each message gets a report");
  require_success("flush", rd_kafka_flush(producer, FOREVER_MS));
  record("reports", "%d", reports);
  rd_kafka_destroy(producer);
}

static void neglect_consumer(dice* random) {
  enum { FETCH_BYTES = 64 * KIB };
  start_cluster(1, 1);
  const int size = between(random, 1000, PAYLOAD_MAX), rounds = between(random, 4, 12), each = MIB / size;
  const int messages_min = ONE_OF(random, int, 10, 200, 100000, 100000),
            kbytes_max = ONE_OF(random, int, 256, 65536, 65536);
  const int64_t by_count = (int64_t)messages_min * size, by_size = (int64_t)kbytes_max * KIB;
  const int64_t limit = by_count < by_size ? by_count : by_size;
  const bool holds_all = limit > 2 * rounds * MIB;
  rd_kafka_conf_t* const conf = consumer_conf(EAGER);
  set(conf, "queued.min.messages", "%d", messages_min);
  set(conf, "queued.max.messages.kbytes", "%d", kbytes_max);
  set(conf, "max.partition.fetch.bytes", "%d", FETCH_BYTES);
  set(conf, "statistics.interval.ms", "100");
  watch_statistics(conf, &newest);
  rd_kafka_t* const consumer = new_client(RD_KAFKA_CONSUMER, conf);
  heap_at_start = heap_bytes();
  partition_list* const list = list_of(1, 0);
  require_success("assign", rd_kafka_assign(consumer, list));
  rd_kafka_topic_partition_list_destroy(list);

  for (int round = 1; round <= rounds; ++round) {
    expect("watermarks follow the log while the queue has room");
    append(0, each, size);
    for (int64_t low = 0, high = 0; holds_all && high < round * each; idle_ms(20))
      rd_kafka_get_watermark_offsets(consumer, TOPIC, 0, &low, &high);
  }
  expect("statistics come");
  for (const int64_t until = now_ms() + 400; now_ms() < until || newest.count == 0;) rd_kafka_poll(consumer, 50);
  sample_heap();
  const int64_t fetched = number_in_statistics(&newest, "rx_bytes");
  REQUIRE(fetched <= 2 * limit + 4 * FETCH_BYTES, "a consumer reads ahead only up to the limits of its queue",
          "%ld KiB with a limit of %ld", (long)fetched / KIB, (long)limit / KIB);
  judge_heap("heap of a consumer", holds_all ? rounds * MIB : limit);

  expect("assigned partitions are read");
  for (int next = 0; next < each;) {
    rd_kafka_message_t* const message = rd_kafka_consumer_poll(consumer, 100);
    if (!message) continue;
    for (int copies = injected_copies(message); copies > 0; --copies)
      REQUIRE(message->err || message->offset == next++, "exactly the next message comes", "%ld",
              (long)message->offset);
    rd_kafka_message_destroy(message);
  }
  expect("destroy returns");
  rd_kafka_destroy(consumer);
  drop_statistics(&newest);
}

void run_memory(dice* random) {
  chance(random, 50) ? fill_producer(random) : neglect_consumer(random);
}
