// SPDX-License-Identifier: Apache-2.0
// How run_batches finds the record that has failed a batch.
#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/producer.hpp>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// A handler that inserts all records of a batch or none. Each value is one character, and "!" cannot be inserted.
struct bulk_insert : group_cluster {
  using batches = std::vector<std::string>;

  bulk_insert() {
    cluster.create_topic("dead");
    config.on_failure = {.attempts = 2, .dead_letters = dead_letters_to(writer, "dead")};
  }
  void append(const std::string& values, std::int32_t partition = 0) {
    std::vector<fake_record> batch;
    for (const char one : values) batch.push_back({.value = std::string(1, one)});
    cluster.append("t", partition, batch);
  }
  /// The iteration ends at `last`, if the batch has that value.
  static std::string read(const records& batch, char last = 0) {
    std::string out;
    for (const record_view& record : batch) {
      out += record.value().view();
      if (out.back() == last) break;
    }
    return out;
  }
  /// Runs until the value "." is inserted, and closes the consumer.
  void run() {
    reader.emplace(config).subscribe({"t"});
    const auto insert = [&](const records& batch, const std::stop_token& token) {
      const std::string& rows = calls.emplace_back(read(batch, last_value));
      if (on_call) on_call(rows, token);
      if (rows.find('!') != std::string::npos) throw std::runtime_error("a row is invalid");
      inserted += rows;
      if (rows.ends_with('.')) reader->stop();
    };
    const auto plain = [&](const records& batch) { insert(batch, {}); };
    using handler = loop_handler<void, const records&>;
    reader->run_batches(takes_token ? handler(insert) : handler(plain), {}, [](const error&) {});
    CHECK_FALSE(reader->close());
  }
  [[nodiscard]] std::size_t letter_count() const { return cluster.records("dead", 0).size(); }

  producer writer{{.bootstrap_servers = cluster.bootstrap_servers()}};
  consumer_config config = settings();
  std::optional<consumer> reader;
  std::function<void(const std::string& rows, const std::stop_token& token)> on_call;
  bool takes_token = false;
  char last_value = 0;
  batches calls;
  std::string inserted;
};

TEST_CASE_METHOD(bulk_insert, "a failed batch is halved, and only a single record uses up attempts") {
  append("abcde!g.");
  run();
  CHECK(calls == batches{"abcde!g.", "abcd", "e!g.", "e!", "e", "!", "!", "g", "."});
  CHECK(letter_count() == 1);
  CHECK(stored() == 8);
}

TEST_CASE_METHOD(bulk_insert, "one bad record in 500 costs at most 25 calls") {
  const std::size_t bad = GENERATE(0U, 1U, 170U, 249U, 250U, 333U, 497U, 498U);
  CAPTURE(bad);
  std::string values = std::string(499, 'v') + ".";
  values[bad] = '!';
  append(values);
  config.on_failure.attempts = 3;
  run();
  REQUIRE(calls.front() == values);
  CHECK(calls.size() <= 25);
  CHECK(inserted == values.erase(bad, 1));
  CHECK(letter_count() == 1);
}

TEST_CASE_METHOD(bulk_insert, "among many bad records, each is passed only a few times, and whole polls follow") {
  const std::size_t distance = GENERATE(5U, 20U, 100U);
  CAPTURE(distance);
  constexpr std::size_t damaged = 2000;
  std::string values = std::string(damaged + 3000, 'v') + ".";
  for (std::size_t index = 3; index < damaged; index += distance) values[index] = '!';
  append(values);
  config.poll_records_max = 1000;
  config.on_failure.attempts = 1;
  run();
  std::size_t passed = 0;
  for (const std::string& rows : calls) passed += rows.size();
  CHECK(passed <= 3 * values.size());
  CHECK(calls.at(calls.size() - 2).size() == 1000);
  CHECK(letter_count() == damaged / distance);
}

TEST_CASE_METHOD(bulk_insert, "a batch that fails only once costs two more calls") {
  append("abcdefg.");
  on_call = [&](const std::string&, const std::stop_token&) {
    if (calls.size() == 1) throw std::runtime_error("a deadlock");
  };
  run();
  CHECK(calls == batches{"abcdefg.", "abcd", "efg."});
}

TEST_CASE_METHOD(bulk_insert, "the later batches of a poll leave out a partition whose record waits") {
  append("a!bcde");
  append("v!wxyz", 1);
  config.on_failure.backoff = 1h;
  on_call = [&](const std::string& rows, const std::stop_token&) {
    if (rows == "!" && std::ranges::count(calls, "!") == 2) reader->stop();
  };
  run();
  // Either partition may come first in the poll.
  REQUIRE(calls.front().size() == 12);
  const bool is_in_order = calls.front().front() == 'a';
  const batches expected = is_in_order ? batches{"a!bcde", "a!b", "a", "!b", "!", "v", "!wxyz", "!w", "!"}
                                       : batches{"v!wxyz", "v!w", "v", "!w", "!", "a", "!bcde", "!b", "!"};
  CHECK(batches(calls.begin() + 1, calls.end()) == expected);
  CHECK(stored(0) == 1);
  CHECK(stored(1) == 1);
}

TEST_CASE_METHOD(bulk_insert, "during an outage only the first record is retried, and whole batches follow") {
  append(std::string(499, 'v'));
  append(std::string(500, 'v') + ".");
  const auto end = std::chrono::steady_clock::now() + 5s;
  const bool is_known = GENERATE(false, true);
  config.on_failure.attempts = is_known ? 1 : 100;
  on_call = [&](const std::string&, const std::stop_token&) {
    if (std::chrono::steady_clock::now() >= end) return;
    if (is_known) throw error(client_errc::timed_out);
    throw std::runtime_error("the database is down");
  };
  run();
  REQUIRE(calls.size() < 25);
  CHECK(calls[calls.size() - 3].size() == 1);
  CHECK(calls[calls.size() - 2].size() == 499);
  CHECK(calls.back().size() == 500);
  CHECK(inserted.size() == 1000);
  CHECK(letter_count() == 0);
}

TEST_CASE_METHOD(bulk_insert, "the records of a half that its iteration has not reached are read again") {
  append("abcdef!.");
  on_call = [&](const std::string&, const std::stop_token&) { last_value = calls.size() == 1 ? 'b' : '\0'; };
  run();
  CHECK(calls.at(1) == "ab");
  CHECK(calls.at(2) == "cdef!.");
  CHECK(inserted == "abcdef.");
  CHECK(stored() == 8);
}

TEST_CASE_METHOD(bulk_insert, "a seek in a half takes effect before the next one") {
  append("abcde!g.");
  const std::int64_t target = GENERATE(2, 6);
  on_call = [&](const std::string&, const std::stop_token&) {
    if (calls.size() == 2) reader->seek({"t", 0}, position::at(target));
  };
  run();
  CHECK(inserted == (target == 2 ? "abcdcdeg." : "abcdg."));
  CHECK(letter_count() == (target == 2 ? 1 : 0));
  CHECK(stored() == 8);
}

TEST_CASE_METHOD(bulk_insert, "a pause in a half leaves out the later ones, and that half is committed") {
  append("abcde!gh");
  on_call = [&](const std::string&, const std::stop_token&) {
    if (calls.size() != 2) return;
    reader->pause({{"t", 0}});
    append(".", 1);
  };
  run();
  CHECK(calls == batches{"abcde!gh", "abcd", "."});
  CHECK(stored() == 4);
}

TEST_CASE_METHOD(bulk_insert, "a stop ends the halving, and a half whose token it triggers is not committed") {
  append("abcdef!h");
  takes_token = GENERATE(false, true);
  on_call = [&](const std::string& rows, const std::stop_token& token) {
    if (rows != "ef") return;
    CHECK_FALSE(token.stop_requested());
    reader->stop();
    if (takes_token) CHECK(until([&] { return token.stop_requested(); }));
  };
  run();
  CHECK(calls == batches{"abcdef!h", "abcd", "ef!h", "ef"});
  CHECK(stored() == (takes_token ? 4 : 6));
}

TEST_CASE_METHOD(bulk_insert, "a commit in a half covers no later record, and is taken back if that half fails") {
  append("abcde!gh");
  config.on_failure.backoff = 1h;
  std::vector<std::int64_t> offsets;
  on_call = [&](const std::string& rows, const std::stop_token&) {
    if (rows == "abcd" || rows == "e!") {
      reader->commit();
      offsets.push_back(stored());
    }
    if (rows == "!") append(".", 1);
  };
  run();
  CHECK(offsets == std::vector<std::int64_t>{4, 6});
  CHECK(stored() == 5);
}

TEST_CASE_METHOD(bulk_insert, "a member stays in its group while its halves take longer than max_poll_interval") {
  append(std::string(62, 'v') + "!.");
  config.max_poll_interval = 3s;
  int lost = 0;
  config.on_rebalance.on_lost = [&](const auto&) { ++lost; };
  on_call = [&](const std::string&, const std::stop_token&) { until([] { return false; }, 700ms); };
  run();
  CHECK(lost == 0);
  CHECK(inserted == std::string(62, 'v') + ".");
}

}  // namespace
}  // namespace kafka
