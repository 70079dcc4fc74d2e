// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace kafka::test {

/// What an example does after an error: it exits with 1, or it continues and completes its work.
enum class reaction : std::uint8_t { exits, continues };

/// An example that writes its own input, consumes it and exits. The rows decide which troubles it meets.
struct consuming_example {
  std::string name;
  std::string input;
  std::int32_t partitions = 1;
  /// A partition of the input that it reads from the beginning.
  std::int32_t partition = 0;
  std::string group = {};
  /// The topic of its results.
  std::string output = {};
  /// Part of what it prints if it has processed all of its input.
  std::string prints;
  /// It prints this prefix and the value for each processed record.
  std::optional<std::string> prints_each = {};
  /// Its output has a record that ends with the value of each record that it does not print.
  bool forwards_each = false;

  reaction after_denied_read = reaction::exits;
  bool is_shared = false;
  bool is_transactional = false;
  /// Only these promise not to show aborted records.
  bool reads_committed = false;
  /// SIGTERM ends the others like a crash.
  bool handles_sigterm = false;
};

// clang-format off
inline const std::vector<consuming_example> consuming_examples{
    // Members of consumer groups.
    {.name = "async_member", .input = "parcels", .group = "couriers", .prints = "parcel 19\ncommitted offset",
     .prints_each = "delivered: ", .after_denied_read = reaction::continues, .handles_sigterm = true},
    {.name = "dead_letters", .input = "payments", .group = "bank", .output = "payments.failed",
     .prints = "failed: a sack of gold", .prints_each = "booked ", .forwards_each = true,
     .after_denied_read = reaction::continues},
    {.name = "documented_group", .input = "parcels", .group = "shipping", .prints = "20 shipped",
     .prints_each = "ship "},
    {.name = "documented_group", .input = "parcels", .group = "packing", .prints = "20 packed",
     .prints_each = "pack ", .handles_sigterm = true},
    {.name = "insert_in_bulk", .input = "clicks", .group = "warehouse", .prints = "2000 clicks inserted",
     .after_denied_read = reaction::continues},
    {.name = "order_per_key", .input = "bookings", .partitions = 3, .group = "bank",
     .prints = "1000 bookings of 20 accounts, 0 out of order", .after_denied_read = reaction::continues},
    {.name = "process_batches", .input = "clicks", .group = "archivers", .output = "archive",
     .prints = "2000 clicks archived", .forwards_each = true, .after_denied_read = reaction::continues},
    {.name = "read_with_epoll", .input = "words", .group = "readers", .prints = "3 records", .prints_each = ""},
    {.name = "share_work", .input = "pictures", .partitions = 6, .group = "thumbnails",
     .prints = "all pictures processed by 3 workers", .after_denied_read = reaction::continues},
    {.name = "strict_order", .input = "journal", .group = "ledger", .prints = "100 entries, in order",
     .after_denied_read = reaction::continues},

    // Transactions.
    {.name = "count_per_minute", .input = "clicks", .group = "counting", .output = "counts",
     .prints = "minute 1 alice: 4\nminute 1 bob: 2\nminute 2 alice: 2\nminute 2 bob: 1\n",
     .is_transactional = true, .reads_committed = true},
    {.name = "exactly_once", .input = "orders", .group = "invoicing", .output = "invoices",
     .prints = "invoice for apples\ninvoice for pears\ninvoice for plums\n3 invoices", .forwards_each = true,
     .is_transactional = true, .reads_committed = true},
    {.name = "outbox", .input = "events", .prints = "8\none\ntwo\nthree\nfour\n", .reads_committed = true},
    {.name = "transaction", .input = "orders", .group = "invoices", .output = "invoices",
     .prints = "invoice for apples\ninvoice for pears\ninvoice for plums\n", .forwards_each = true,
     .is_transactional = true, .reads_committed = true},

    // Members of share groups.
    {.name = "coroutine_pool", .input = "pages", .group = "crawlers", .prints = "500 pages downloaded",
     .after_denied_read = reaction::continues, .is_shared = true},
    {.name = "poison_record", .input = "sums", .group = "bookkeepers", .output = "dlq.sums",
     .prints = "booked 30\nfailed: a sack of gold", .after_denied_read = reaction::continues, .is_shared = true},
    {.name = "slow_job", .input = "films", .group = "converters", .prints = "converted on attempt 1",
     .after_denied_read = reaction::continues, .is_shared = true},
    {.name = "worker_pool", .input = "uploads", .group = "resizers", .prints = "1000 pictures resized",
     .after_denied_read = reaction::continues, .is_shared = true},

    // Readers of assigned partitions.
    {.name = "coroutine_relay", .input = "in", .output = "out", .prints = "3 records relayed"},
    {.name = "documented_consuming", .input = "temperatures", .partitions = 5, .prints = "3 records in"},
    {.name = "documented_producing", .input = "readings", .prints = "3 records read"},
    {.name = "opentelemetry_main", .input = "orders", .prints = "processing three apples"},
    {.name = "own_partition", .input = "shop-orders", .partitions = 3, .partition = 1, .group = "tills",
     .prints = "till closed\nsalt for shop 1", .prints_each = "", .after_denied_read = reaction::continues},
    {.name = "prometheus", .input = "orders", .prints = "kafka_consumer_"},
    {.name = "read_partition", .input = "fruit", .prints = "plum\nagain: "},
    {.name = "slow_and_fast", .input = "conversions", .partitions = 2,
     .prints = "90 pictures finished before the first of 10 videos", .after_denied_read = reaction::continues},
    {.name = "table_in_memory", .input = "prices", .prints = "apple 1.30, plum ?\npear 1.60", .reads_committed = true},
};
// clang-format on

/// The examples with a consumer that have neither a row nor a class in tests/fake/services_test.py, and the reasons.
inline const std::map<std::string, std::string> examples_without_row{
    {"any_token", "it cancels its only poll, at the end of the log"},
    {"avro_registry", "it needs a schema registry; see avro_example_test.py"},
    {"protobuf_registry", "it needs a schema registry; see cli_schemas_test.py"},
    {"retry_topic", "see retry_topic_test.cpp"},
    {"test_failover", "it has clusters of its own"},
    {"time_limit", "its only poll is at the end of the log; see time_limit_test.cpp"},
    {"tutorial_test", "it has a cluster of its own"},
};

}  // namespace kafka::test
