// SPDX-License-Identifier: Apache-2.0
// Errors name their partition, and the offset at which reading can continue.
#include <future>
#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <mutex>
#include <string>
#include <vector>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct second_partition {
  second_partition() { cluster.create_topic("t", 2); }

  [[nodiscard]] consumer_config reading() const {
    return {.bootstrap_servers = cluster.bootstrap_servers(),
            .offset_reset = offset_reset::none,
            .log = [](log_level, std::string_view) {}};
  }
  void fail(api_key key, broker_errc code) {
    cluster.control(key, [code](fake_request& request) { return request.fail(code); });
  }
  /// Polls until there is an error, or `count` records have been read.
  error poll(consumer& reader, std::size_t count = SIZE_MAX) {
    error failure;
    for (const auto end = std::chrono::steady_clock::now() + 30s; !failure && offsets.size() < count;) {
      REQUIRE(std::chrono::steady_clock::now() < end);
      for (const record_view& record : reader.poll(100ms, failure)) offsets.push_back(record.offset());
    }
    return failure;
  }

  fake_cluster cluster{{.nodes = 2}};
  const topic_partition where{"t", 1};
  std::vector<std::int64_t> offsets;
};

TEST_CASE_METHOD(second_partition,
                 "a seek to the next offset of an error skips exactly the batch that cannot be read") {
  cluster.append("t", 1, {{.value = "before"}});
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .linger = 1min, .compression = compression::gzip});
  for (int count = 0; count < 3; ++count)
    sender.send({.topic = "t", .value = std::string(3000, 'x'), .partition = 1}, detached);
  sender.flush();
  cluster.append("t", 1, {{.value = "after"}});
  consumer_config config = reading();
  config.decompressed_batch_bytes_max = 2048;
  if (GENERATE(false, true)) config.unpack_on = [](const std::function<void()>& work) { work(); };
  consumer reader(config);
  reader.assign({{"t", 0, position::oldest()}, {"t", 1, position::oldest()}});
  const error failure = poll(reader);
  CHECK(failure == client_errc::limit_exceeded);
  REQUIRE(failure.partition() == where);
  REQUIRE(failure.next_offset() == 4);
  reader.seek(*failure.partition(), position::at(*failure.next_offset()));
  CHECK_FALSE(poll(reader, 2));
  CHECK(offsets == std::vector<std::int64_t>{0, 4});
}

TEST_CASE_METHOD(second_partition, "a fetch error has its partition, and has a next offset only if skipping helps") {
  cluster.append("t", 1, std::vector<fake_record>(5));
  consumer reader(reading());
  SECTION("a position outside the log") {
    reader.assign({{"t", 1, position::at(50)}});
    const error failure = poll(reader);
    CHECK(failure == client_errc::no_such_offset);
    CHECK(failure.partition() == where);
    CHECK_FALSE(failure.next_offset());
  }
  SECTION("no permission") {
    fail(api_key::fetch, broker_errc::topic_authorization_failed);
    reader.assign({{"t", 1, position::at(2)}});
    const error failure = poll(reader);
    CHECK(failure == broker_errc::topic_authorization_failed);
    CHECK(failure.partition() == where);
    CHECK_FALSE(failure.next_offset());
  }
  SECTION("a log that the broker finds damaged") {
    fail(api_key::fetch, broker_errc::corrupt_message);
    reader.assign({{"t", 1, position::at(2)}});
    const error failure = poll(reader);
    CHECK(failure == client_errc::corrupt_batch);
    CHECK(failure.partition() == where);
    CHECK(failure.next_offset() == 3);
  }
  SECTION("a truncated log") {
    cluster.append("t", 1, std::vector<fake_record>(5));
    reader.assign({{"t", 1, position::oldest()}});
    REQUIRE_FALSE(poll(reader, 10));
    cluster.elect_uncleanly("t", 1, 3 - cluster.leader("t", 1), 5);
    const error failure = poll(reader);
    CHECK(failure == client_errc::log_truncated);
    CHECK(failure.partition() == where);
    CHECK(failure.next_offset() == 5);
  }
  SECTION("a partition that does not exist") {
    reader.assign({{"t", 7, position::oldest()}});
    CHECK(poll(reader).partition() == topic_partition{"t", 7});
  }
}

TEST_CASE_METHOD(second_partition,
                 "the error of a rejected record names its partition, also at the commit of its transaction") {
  fail(api_key::produce, broker_errc::topic_authorization_failed);
  error failure;
  producer({.bootstrap_servers = cluster.bootstrap_servers()}).send({.topic = "t", .partition = 1}, failure);
  CHECK(failure == broker_errc::topic_authorization_failed);
  CHECK(failure.partition() == where);
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "id"});
  sender.init_transactions();
  sender.begin();
  sender.send({.topic = "t", .partition = 1}, detached);
  sender.commit(failure);
  CHECK(failure.severity() == error_class::abortable);
  CHECK(failure.partition() == where);
}

TEST_CASE_METHOD(second_partition, "the error of a rejected commit names its partition") {
  fail(api_key::offset_commit, broker_errc::topic_authorization_failed);
  consumer_config config = reading();
  config.group_id = "g";
  config.auto_commit = false;
  consumer reader(config);
  reader.assign({{"t", 1, position::oldest()}});
  const std::vector<group_offset> processed{{where, 3}};
  error failure;
  try {
    reader.commit(processed);
  } catch (const error& thrown) {
    failure = thrown;
  }
  CHECK(failure == broker_errc::topic_authorization_failed);
  CHECK(failure.partition() == where);
}

TEST_CASE_METHOD(second_partition, "the error of one item of an admin call names its partition") {
  admin client({.bootstrap_servers = cluster.bootstrap_servers()});
  const auto found = client.list_offsets({{"t", 1, position::newest()}, {"t", 7, position::newest()}});
  CHECK_FALSE(found.at(0).failure.partition());
  CHECK(found.at(1).failure.partition() == topic_partition{"t", 7});
}

TEST_CASE_METHOD(second_partition,
                 "run_parallel processes the records before an error's next offset before it reports the error") {
  const bool is_truncated = GENERATE(false, true);
  cluster.append("t", 1, std::vector<fake_record>(5));
  if (is_truncated) {
    cluster.append("t", 1, {{.value = "lost"}});
  } else {
    producer({.bootstrap_servers = cluster.bootstrap_servers(), .compression = compression::gzip})
        .send({.topic = "t", .value = std::string(3000, 'x'), .partition = 1});
    cluster.append("t", 1, {{.value = "last"}});
  }
  consumer_config config = reading();
  config.decompressed_batch_bytes_max = 2048;
  consumer reader(config);
  reader.assign({{"t", 1, position::oldest()}});
  std::promise<void> reported;
  const std::future<void> report = reported.get_future();
  std::vector<std::int64_t> handled_at_report;
  std::mutex mutex;
  const auto handle = [&](const record_view& record) {
    if (record.offset() == 0) {
      if (is_truncated) {
        cluster.elect_uncleanly("t", 1, 3 - cluster.leader("t", 1), 5);
        cluster.append("t", 1, {{.value = "last"}});
      }
      (void)report.wait_for(2s);  // ends early only if the error overtakes this record
    }
    const std::lock_guard lock(mutex);
    if (record.offset() < 5) offsets.push_back(record.offset());
    if (record.value().view() == "last") reader.stop();
  };
  reader.run_parallel(2, handle, {}, [&](const error& failure) {
    if (!failure.next_offset()) return;
    const std::lock_guard lock(mutex);
    handled_at_report = offsets;
    reader.seek(*failure.partition(), position::at(*failure.next_offset()));
    reported.set_value();
  });
  CHECK(handled_at_report == std::vector<std::int64_t>{0, 1, 2, 3, 4});
}

}  // namespace
}  // namespace kafka
