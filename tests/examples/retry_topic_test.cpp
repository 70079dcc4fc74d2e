// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <csignal>
#include <set>

#include "examples/stage.hpp"
#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

using payments = std::multiset<std::string>;

constexpr int partition_count = 3;
constexpr int an_hour = 3'600'000;

/// The values that a process has paid so far.
payments paid_by(const example_process& process) {
  std::string output = process.output();
  output.erase(output.rfind('\n') + 1);  // a line that is being written
  payments found;
  for (const std::string& line : lines_of(output)) {
    if (line.starts_with("paid ")) found.insert(line.substr(5));
  }
  return found;
}

payments operator+(payments some, payments others) {
  some.merge(others);
  return some;
}

struct retry_stage : stage {
  retry_stage() {
    for (const char* topic : {"payments", "payments.retry"}) cluster.create_topic(topic, partition_count);
    cluster.create_topic("payments.failed");
  }

  [[nodiscard]] example_process start(int backoff_ms) const {
    return {"retry_topic", {brokers, std::to_string(backoff_ms)}};
  }

  /// Appends payments whose values begin with `prefix`, in batches of 20 that go to the partitions in turn.
  payments order(int count, const std::string& prefix) {
    payments all;
    std::vector<fake_record> batch;
    for (int number = 1; number <= count; ++number) {
      batch.push_back({.key = std::to_string(number), .value = *all.insert(prefix + std::to_string(number))});
      if (number % 20 != 0 && number != count) continue;
      cluster.append("payments", number / 20 % partition_count, batch);
      batch.clear();
    }
    return all;
  }

  [[nodiscard]] std::vector<fake_record> records_of(const std::string& topic) const {
    std::vector<fake_record> all;
    for (int partition = 0; partition < partition_count; ++partition)
      std::ranges::copy(cluster.records(topic, partition), std::back_inserter(all));
    return all;
  }

  [[nodiscard]] std::int64_t lag_of(const std::string& topic) const {
    std::int64_t lag = 0;
    for (int partition = 0; partition < partition_count; ++partition)
      lag += cluster.end_offset(topic, partition) - cluster.committed_offset("payments", topic, partition).value_or(0);
    return lag;
  }

  void wait_until_forwarded() const {
    REQUIRE(wait_until([&] { return lag_of("payments") == 0; }));
  }

  /// Ends the only member, after it has processed everything.
  void finish(example_process& process) {
    wait_until_forwarded();
    // A retry is committed only after the next one is written, so compare with an end that has not moved.
    REQUIRE(wait_until([&] {
      const std::int64_t before = end_of_retries();
      return lag_of("payments.retry") == 0 && end_of_retries() == before;
    }));
    terminate(process);
    CHECK(members("payments").empty());
  }

  static void terminate(example_process& process) {
    process.signal(SIGTERM);
    const std::string how = process.end();
    CAPTURE(process.errors());
    CHECK(how == "exit 0");
  }

 private:
  [[nodiscard]] std::int64_t end_of_retries() const {
    std::int64_t sum = 0;
    for (int partition = 0; partition < partition_count; ++partition)
      sum += cluster.end_offset("payments.retry", partition);
    return sum;
  }
};

TEST_CASE_METHOD(retry_stage,
                 "retry_topic waits for the backoff before each retry, and gives up after three attempts") {
  constexpr int backoff = 500;
  const payments payable = order(1, "fail 1 ") + order(1, "at once ");
  order(1, "fail 3 ");
  example_process process = start(backoff);
  finish(process);
  CHECK(paid_by(process) == payable);

  std::vector<fake_record> attempts = records_of("payments.retry");
  std::ranges::copy(cluster.records("payments.failed", 0), std::back_inserter(attempts));
  std::erase_if(attempts, [](const fake_record& one) { return one.value != "fail 3 1"; });
  REQUIRE(attempts.size() == 3);
  CHECK(attempts[1].timestamp - attempts[0].timestamp >= backoff);
  CHECK(attempts[2].timestamp - attempts[1].timestamp >= backoff);
  CHECK(committed_values("payments.failed") == std::vector<std::string>{"fail 3 1"});
}

TEST_CASE_METHOD(retry_stage, "retry_topic pays new records while retries wait, and a restart pays those retries") {
  const int signal = GENERATE(SIGTERM, SIGKILL);
  const payments retried = order(200, "fail 1 ");
  example_process first = start(an_hour);
  wait_until_forwarded();
  // The fetch that has these payments also has the retries, which the process then keeps in memory.
  const payments direct = order(60, "at once ");
  wait_until_forwarded();
  first.signal(signal);
  CHECK(first.end() == (signal == SIGKILL ? "signal 9" : "exit 0"));
  CHECK(paid_by(first) == direct);
  CHECK(lag_of("payments.retry") == 200);
  if (signal == SIGKILL) expire_members("payments");
  REQUIRE(members("payments").empty());

  example_process second = start(0);
  finish(second);
  CHECK(paid_by(second) == retried);
}

TEST_CASE_METHOD(retry_stage, "retry_topic loses no payment if it is killed before its retry is written") {
  const payments retried = order(60, "fail 1 ");
  const auto held = on(api_key::produce, "payments.retry", [](const fake_request& send) { return send.swallow(); });
  example_process first = start(0);
  REQUIRE(wait_until([&] { return *held > 0; }));
  first.signal(SIGKILL);
  CHECK(first.end() == "signal 9");
  cluster.remove_all_controls();
  expire_members("payments");

  example_process second = start(0);
  finish(second);
  CHECK(paid_by(second) == retried);
}

TEST_CASE_METHOD(retry_stage, "retry_topic exits with 1 after a rejected send, and a restart pays that record") {
  const payments retried = order(60, "fail 1 ");
  reject(api_key::produce, "payments.retry", broker_errc::invalid_record);
  example_process first = start(0);
  CHECK(first.end() == "exit 1");
  CHECK_THAT(first.errors(), Catch::Matchers::Contains("INVALID_RECORD"));
  REQUIRE(members("payments").empty());
  cluster.remove_all_controls();

  example_process second = start(0);
  finish(second);
  CHECK(paid_by(second) == retried);
}

TEST_CASE_METHOD(retry_stage, "retry_topic hands waiting retries to a second member, and each is paid once") {
  constexpr int backoff = 2000;  // much longer than the rebalance usually takes
  const payments retried = order(200, "fail 1 ");
  example_process first = start(backoff);
  wait_until_forwarded();
  const payments before = order(60, "before ");
  wait_until_forwarded();

  example_process second = start(backoff);
  const auto has_partitions = [](const described_member& member) { return !member.assignment.empty(); };
  REQUIRE(wait_until([&] { return std::ranges::count_if(members("payments"), has_partitions) == 2; }));
  const payments after = order(60, "after ");
  wait_until_forwarded();
  REQUIRE(wait_until([&] { return lag_of("payments.retry") == 0; }));
  terminate(first);
  finish(second);
  CHECK_FALSE(paid_by(second).empty());
  CHECK(paid_by(first) + paid_by(second) == retried + before + after);
}

TEST_CASE_METHOD(retry_stage, "retry_topic skips expired and aborted payments, and no others") {
  cluster.append("payments", 0, {{.value = "expired"}});
  write_aborted({.topic = "payments", .value = "aborted", .partition = 0});
  const payments all = order(60, "at once ");
  const auto expired = expire_first_record({"payments", 0});
  example_process process = start(0);
  finish(process);
  CHECK(*expired == 1);
  CHECK(paid_by(process) == all);
}

TEST_CASE_METHOD(retry_stage, "retry_topic fetches at most ten times what it processes while 2 MB of retries wait") {
  constexpr std::size_t size = 1000;
  constexpr std::size_t count = 2000;
  example_process process = start(2000);
  // The retries become due one after the other, and each of them is a chance to fetch the others again.
  for (std::size_t ordered = 0; ordered < count; ordered += 20) {
    order(20, "fail 1 " + std::string(size, 'x'));
    wait_until_forwarded();
  }
  finish(process);
  CHECK(paid_by(process).size() == count);
  const std::string last = lines_of(process.output()).back();
  REQUIRE(last.starts_with("fetched "));
  const std::size_t fetched = std::stoul(last.substr(8));
  CHECK(fetched >= 2 * count * size);  // once from each topic
  CHECK(fetched <= 10 * count * size);
}

}  // namespace
}  // namespace kafka::test
