// SPDX-License-Identifier: Apache-2.0
// run_parallel: what waits for what, how much memory records in hand take, and what the next owner handles again.
#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct workers_fixture : group_cluster {
  workers_fixture() : group_cluster(1) {}

  /// Each with a key of its own.
  void write(std::int64_t count, const std::string& value = "v") {
    std::vector<fake_record> batch;
    batch.reserve(static_cast<std::size_t>(count));
    for (std::int64_t index = 0; index < count; ++index)
      batch.push_back({.key = std::to_string(index), .value = value});
    cluster.append("t", 0, batch);
  }
};

/// How often each offset was handled, by any thread.
class handled_offsets {
 public:
  std::size_t add(const record_view& record) {
    const std::lock_guard lock(mutex_);
    ++times_[record.offset()];
    return times_.size();
  }
  std::size_t different() const {
    const std::lock_guard lock(mutex_);
    return times_.size();
  }
  std::size_t repeated() const {
    const std::lock_guard lock(mutex_);
    std::size_t out = 0;
    for (const auto& [offset, count] : times_) out += count > 1 ? 1U : 0U;
    return out;
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::int64_t, int> times_;
};

TEST_CASE_METHOD(workers_fixture, "a busy key does not delay other keys while a thread is free") {
  // Later, after quick ones, it is taken together with others.
  const std::int64_t busy = GENERATE(0, 300);
  CAPTURE(busy);
  write(500);
  consumer reader = member();
  handled_offsets seen;
  std::atomic<bool> went_on = false;
  std::stop_source stop;
  reader.run_parallel(
      2,
      [&](const record_view& record) {
        if (record.offset() == busy) {
          went_on = until([&] { return seen.different() == 499; });
          stop.request_stop();
        }
        seen.add(record);
      },
      stop.get_token());
  REQUIRE(went_on);
  REQUIRE_FALSE(reader.close());
  REQUIRE(stored() == 500);
}

TEST_CASE_METHOD(workers_fixture, "records that were processed after an unfinished one are never processed again") {
  const std::string next_loop = GENERATE("run_parallel", "run", "run_batches");
  const std::string chosen = GENERATE("by a classic group", "by a group", "by hand");
  CAPTURE(next_loop, chosen);
  write(300);
  const auto reader = [&] {
    consumer out(settings(chosen == "by a group" ? group_protocol::consumer : group_protocol::classic));
    if (chosen == "by hand") {
      out.assign({{"t", 0}});
    } else {
      out.subscribe({"t"});
    }
    return out;
  };
  handled_offsets seen;
  consumer first = reader();
  const auto fail_at_3 = [&](const record_view& record) {
    if (record.offset() == 3) {
      (void)until([&] { return seen.different() == 299; });
      throw std::runtime_error("not now");
    }
    seen.add(record);
  };
  REQUIRE_THROWS_AS(first.run_parallel(4, fail_at_3), std::runtime_error);
  REQUIRE_FALSE(first.close());
  REQUIRE(stored() == 3);
  write(10);
  consumer second = reader();
  std::stop_source stop;
  const auto handle = [&](const record_view& record) {
    if (seen.add(record) == 310) stop.request_stop();
  };
  if (next_loop == "run_parallel") second.run_parallel(2, handle, stop.get_token());
  if (next_loop == "run") second.run(handle, stop.get_token());
  if (next_loop == "run_batches") {
    second.run_batches(
        [&](const records& batch) {
          for (const record_view& record : batch) handle(record);
        },
        stop.get_token());
  }
  REQUIRE_FALSE(second.close());
  REQUIRE(seen.different() == 310);
  REQUIRE(seen.repeated() == 0);
  REQUIRE(stored() == 310);
}

TEST_CASE_METHOD(workers_fixture, "a consumer resumes after a failure without processing any record twice") {
  write(200);
  handled_offsets seen;
  std::atomic<bool> has_failed = false;
  std::stop_source stop;
  consumer reader = member();
  const auto handle = [&](const record_view& record) {
    if (record.offset() == 50 && !has_failed.exchange(true)) throw std::runtime_error("once");
    if (seen.add(record) == 200) stop.request_stop();
  };
  REQUIRE_THROWS_AS(reader.run_parallel(8, handle, stop.get_token()), std::runtime_error);
  reader.run_parallel(8, handle, stop.get_token());
  REQUIRE_FALSE(reader.close());
  REQUIRE(seen.repeated() == 0);
  REQUIRE(stored() == 200);
}

TEST_CASE_METHOD(workers_fixture, "poll also returns records that were processed after the committed offset") {
  write(20);
  handled_offsets seen;
  consumer first = member();
  REQUIRE_THROWS(first.run_parallel(2, [&](const record_view& record) {
    if (record.offset() == 0) {
      (void)until([&] { return seen.different() == 19; });
      throw std::runtime_error("not now");
    }
    seen.add(record);
  }));
  REQUIRE_FALSE(first.close());
  consumer second = member();
  std::size_t count = 0;
  while (count < 20) count += second.poll(5s).size();
  REQUIRE(count == 20);
}

TEST_CASE_METHOD(workers_fixture, "the offset is still committed if the broker rejects its metadata") {
  fake_cluster other(quick({.broker_configs = {{"offset.metadata.max.bytes", "8"}}}));
  other.create_topic("t");
  for (int index = 0; index < 50; ++index) other.append("t", 0, {{.key = std::to_string(index), .value = "v"}});
  consumer_config config = settings();
  config.bootstrap_servers = other.bootstrap_servers();
  consumer reader = member(config);
  handled_offsets seen;
  REQUIRE_THROWS(reader.run_parallel(2, [&](const record_view& record) {
    if (record.offset() == 5) {
      (void)until([&] { return seen.different() == 49; });
      throw std::runtime_error("not now");
    }
    seen.add(record);
  }));
  REQUIRE_FALSE(reader.close());
  REQUIRE(other.committed_offset("g", "t", 0) == 5);
}

TEST_CASE_METHOD(workers_fixture, "a slow key does not block other records and partitions") {
  // Each batch has one record of the slow key: alone it must not keep the whole batch in memory.
  cluster.create_topic("u", 2);
  constexpr int batches = 60;
  for (int batch = 0; batch < batches; ++batch) {
    for (const std::int32_t partition : {0, 1}) {
      std::vector<fake_record> records{{.key = partition == 0 ? "slow" : "quick", .value = "v"}};
      for (int index = 0; index < 20; ++index) {
        records.push_back({.key = std::to_string(batch * 100 + index), .value = std::string(5000, 'x')});
      }
      cluster.append("u", partition, records);
    }
  }
  consumer_config config = settings();
  config.prefetch_bytes_max = 1'000'000;
  config.fetch_bytes_max = config.partition_fetch_bytes_max = 200'000;
  consumer reader(config);
  reader.subscribe({"u"});
  std::atomic<int> others = 0;
  std::atomic<bool> went_on = false;
  std::stop_source stop;
  reader.run_parallel(
      3,
      [&](const record_view& record) {
        if (record.key().view() != "slow") return void(++others);
        if (record.offset() == 0) went_on = until([&] { return others == batches * 41; });
        if (record.offset() == std::int64_t{batches - 1} * 21) stop.request_stop();
      },
      stop.get_token());
  REQUIRE(went_on);
  REQUIRE_FALSE(reader.close());
  REQUIRE(cluster.committed_offset("g", "u", 0) == batches * 21);
}

TEST_CASE_METHOD(workers_fixture,
                 "a loop that waits for its last handler does not commit records that it left to other members") {
  cluster.create_topic("u");
  cluster.append("u", 0, {{.value = "slow"}});
  consumer_config config = settings();
  config.auto_commit_interval = 20ms;
  consumer reader(config);
  reader.subscribe({"t", "u"});
  std::stop_source stop;
  bool skips = false;
  reader.run_parallel(
      2,
      [&](const record_view& record) {
        if (record.topic() == "t" && record.offset() == 9) stop.request_stop();
        if (record.topic() == "t") return;
        write(100);
        (void)until([&] { return stored() == 10; });
        skips = until([&] { return stored() > 10; }, 500ms);
      },
      stop.get_token());
  REQUIRE_FALSE(skips);
  REQUIRE(stored() == 10);
}

TEST_CASE_METHOD(workers_fixture,
                 "a loop that is stopped just before a revocation skips no records of its other partitions") {
  cluster.create_topic("u", 2);
  const auto write_both = [&] {
    for (const std::int32_t partition : {0, 1}) {
      std::vector<fake_record> batch;
      batch.reserve(20);
      for (int index = 0; index < 20; ++index) batch.push_back({.key = std::to_string(index), .value = "v"});
      cluster.append("u", partition, batch);
    }
  };
  write_both();
  consumer_config config = settings(group_protocol::consumer);
  config.commit_first_position = false;
  std::mutex mutex;
  std::map<std::pair<std::int32_t, std::int64_t>, int> times;
  const auto count = [&](const record_view& record) {
    const std::lock_guard lock(mutex);
    ++times[{record.partition(), record.offset()}];
    return times.size();
  };
  cluster.control(
      api_key::offset_commit, [](auto& request) { return request.fail(broker_errc::topic_authorization_failed); }, 1);
  consumer first(config);
  first.subscribe({"u"});
  consumer second(config);
  std::stop_source stop;
  std::atomic<bool> is_stopped = false;
  first.run_parallel(
      2,
      [&](const record_view& record) {
        (void)count(record);
        if (record.offset() >= 2) (void)until([&] { return is_stopped.load(); });
      },
      stop.get_token(),
      [&](const error&) {
        // On the polling thread: it finds all of this at once when it goes on.
        write_both();
        second.subscribe({"u"});
        (void)second.poll(500ms);
        stop.request_stop();
        is_stopped = true;
      });
  REQUIRE(is_stopped);
  REQUIRE_FALSE(first.close());
  std::stop_source end;
  std::thread watch([&] {
    (void)until([&] {
      const std::lock_guard lock(mutex);
      return times.size() == 80;
    });
    end.request_stop();
  });
  second.run_parallel(2, [&](const record_view& record) { (void)count(record); }, end.get_token());
  watch.join();
  REQUIRE(times.size() == 80);
}

TEST_CASE_METHOD(workers_fixture, "a loop that is stopped during a revocation leaves only the gaps to the next owner") {
  cluster.append("t", 0, {{.key = "a"}, {.key = "a"}, {.key = "b"}});
  consumer first = member();
  consumer second(settings());
  std::atomic<bool> has_last = false;
  std::atomic<bool> is_closed = false;
  std::stop_source stop;
  first.run_parallel(
      2,
      [&](const record_view& record) {
        if (record.offset() == 1) is_closed = true;
        if (record.offset() == 2) has_last = true;
        if (record.offset() != 0) return;
        (void)until([&] { return has_last.load(); });
        second.subscribe({"t"});
        (void)second.poll(300ms);  // the first member hears of it meanwhile
        stop.request_stop();
      },
      stop.get_token());
  REQUIRE_FALSE(is_closed);
  REQUIRE_FALSE(first.close());
  REQUIRE(stored() == 1);
  std::vector<std::int64_t> rest;
  write(1);
  second.run([&](const record_view& record) {
    rest.push_back(record.offset());
    if (record.offset() == 3) second.stop();
  });
  REQUIRE(rest == std::vector<std::int64_t>{1, 3});
}

TEST_CASE_METHOD(workers_fixture, "a new member gets partitions promptly, and no record is processed twice",
                 "[real_time]") {
  protocol = GENERATE(group_protocol::classic, group_protocol::consumer);
  CAPTURE(static_cast<int>(protocol));
  cluster.create_topic("u", 4);
  constexpr int count = 4000;
  for (int index = 0; index < count; ++index) {
    cluster.append("u", index % 4, {{.key = std::to_string(index % 97), .value = std::to_string(index)}});
  }
  std::mutex mutex;
  std::map<std::string, int> times;
  std::atomic<int> second_has = 0;
  std::stop_source stop;
  const auto run = [&](bool is_second) {
    consumer reader(settings(protocol));
    reader.subscribe({"u"});
    reader.run_parallel(
        8,
        [&](const record_view& record) {
          (void)until([] { return false; }, record.offset() % 50 == 0 ? 20ms : 1ms);
          if (!is_second && record.offset() > 250) (void)until([&] { return second_has > 0; }, 25ms);
          const std::lock_guard lock(mutex);
          ++times[record.value().str()];
          if (is_second) ++second_has;
          if (times.size() == count) stop.request_stop();
        },
        stop.get_token());
    (void)reader.close();
  };
  std::thread first([&] { run(false); });
  (void)until([&] {
    const std::lock_guard lock(mutex);
    return times.size() > 200;
  });
  std::thread second([&] { run(true); });
  first.join();
  second.join();
  REQUIRE(times.size() == count);
  REQUIRE(second_has > 0);
  REQUIRE(std::all_of(times.begin(), times.end(), [](const auto& one) { return one.second == 1; }));
}

TEST_CASE_METHOD(workers_fixture, "a handler on another thread may close the consumer") {
  write(100);
  consumer reader = member();
  error ended;
  std::mutex mutex;
  std::condition_variable closed;
  std::int64_t handled = 0;
  handled_offsets seen;
  try {
    reader.run_parallel(3, [&](const record_view& record) {
      // The 20th and 21st calls wait for the 22nd, so that no thread is between two records when it closes.
      std::unique_lock lock(mutex);
      seen.add(record);
      if (++handled == 22) {
        (void)reader.close();
        closed.notify_all();
      }
      closed.wait(lock, [&] { return handled < 20 || handled >= 22; });
    });
  } catch (const error& why) {
    ended = why;
  }
  REQUIRE(ended == client_errc::closed);
  REQUIRE(handled == 22);
  consumer next = member();
  next.run([&](const record_view& record) {
    if (seen.add(record) == 100) next.stop();
  });
  REQUIRE(seen.repeated() == 0);
}

TEST_CASE_METHOD(workers_fixture, "a handler on a worker thread gets no stale records after it pauses or seeks") {
  const bool is_seek = GENERATE(false, true);
  CAPTURE(is_seek);
  write(100);
  consumer reader = member();
  std::mutex mutex;
  std::vector<std::int64_t> order;
  std::stop_source stop;
  bool has_chosen = false;
  reader.run_parallel(
      1,
      [&](const record_view& record) {
        const std::lock_guard lock(mutex);
        order.push_back(record.offset());
        if (record.offset() == 10 && !std::exchange(has_chosen, true)) {
          if (is_seek) return reader.seek({"t", 0}, position::at(90));
          reader.pause({{"t", 0}});
          reader.resume({{"t", 0}});
        }
        if (record.offset() == 99) stop.request_stop();
      },
      stop.get_token());
  REQUIRE_FALSE(reader.close());
  REQUIRE(order.at(11) == (is_seek ? 90 : 11));
  REQUIRE(order.size() == (is_seek ? 21U : 100U));
  REQUIRE(stored() == 100);
}

}  // namespace
}  // namespace kafka
