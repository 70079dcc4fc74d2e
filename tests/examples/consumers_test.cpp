// SPDX-License-Identifier: Apache-2.0
// The examples of consumers.hpp, each with every trouble that applies to it.
#include "examples/consumers.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <regex>
#include <set>
#include <sstream>

#include "examples/stage.hpp"
#include "support/catch.hpp"
#include "support/source_folder.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

using Catch::Matchers::Contains;
using values = std::vector<std::string>;

constexpr const char* aborted_value = "7777";
constexpr broker_errc denied = broker_errc::topic_authorization_failed;

/// One example, which may be started several times on the same cluster.
class trial : public stage {
 public:
  explicit trial(const consuming_example& example) : row(example) {
    cluster.create_topic(row.input, row.partitions);
    if (!row.output.empty()) cluster.create_topic(row.output);
    on(api_key::offset_fetch, row.group, [this](const fake_request& request) {
      has_joined_ = true;
      return request.pass();
    });
  }
  trial(const trial&) = delete;
  trial& operator=(const trial&) = delete;
  ~trial() { cluster.remove_all_controls(); }

  example_process& start() { return process_.emplace(row.name, values{brokers}); }

  /// Waits for the process, and checks what must hold whatever has ended it. Returns how it ended.
  std::string end() {
    std::string how = process_->end();
    output = process_->output();
    errors = process_->errors();
    for (const std::string& line : lines_of(output)) printed_.insert(line);
    CAPTURE(output, errors);
    if (how == "signal 9") {
      expire_members(row.group);
    } else {
      REQUIRE_THAT(how, Catch::Matchers::Matches("exit [01]"));
    }
    cluster.remove_all_controls();
    if (row.group.empty()) return how;
    REQUIRE(members(row.group).empty());
    const comparison committed = compare_before(committed_offsets());
    CAPTURE(committed.unprocessed, committed.other_results);
    CHECK(committed.unprocessed.empty());
    if (row.is_transactional) CHECK(committed.other_results.empty());
    return how;
  }

  std::string run() {
    start();
    return end();
  }

  void check_completion(const std::string& how) {
    CAPTURE(errors);
    CHECK(how == "exit 0");
    CHECK_THAT(output, Contains(row.prints));
  }

  void check_failure(const std::string& how) {
    CAPTURE(output, errors);
    CHECK(how == "exit 1");
    check_restart();
  }

  /// Each start writes more input and stops after a fixed number of records, so the rest may take two starts.
  void check_restart() {
    const offsets left = end_offsets();
    if (row.is_transactional) {
      run();
      CHECK_THAT(output, Contains(row.prints));
    }
    for (int starts = 0; starts < 2 && !compare_before(left).unprocessed.empty(); ++starts) run();
    const values unprocessed = compare_before(left).unprocessed;
    CAPTURE(unprocessed);
    CHECK(unprocessed.empty());
  }

  /// True from the start without a consumer group.
  [[nodiscard]] bool has_joined() const { return has_joined_; }

  /// Returns when the example has joined and waits for its first record. Its fetches fail with a retriable error until
  /// resume_fetches().
  example_process& start_until_fetch() {
    on(api_key::fetch, "", [this](const fake_request& fetch) {
      if (is_resumed_ || !has_joined()) return fetch.pass();
      is_waiting_ = true;
      return fetch.fail(broker_errc::not_leader_or_follower);
    });
    example_process& process = start();
    REQUIRE(wait_until([&] { return is_waiting_.load(); }));
    return process;
  }
  void resume_fetches() { is_resumed_ = true; }

  const consuming_example row;
  /// Of the last process.
  std::string output, errors;

 private:
  /// One for each partition of the input.
  using offsets = std::vector<std::int64_t>;

  struct comparison {
    values unprocessed;
    values other_results;
  };

  offsets committed_offsets() const {
    offsets found;
    for (std::int32_t partition = 0; partition < row.partitions; ++partition)
      found.push_back(cluster.committed_offset(row.group, row.input, partition).value_or(0));
    return found;
  }

  offsets end_offsets() const {
    offsets found;
    for (std::int32_t partition = 0; partition < row.partitions; ++partition)
      found.push_back(cluster.end_offset(row.input, partition));
    return found;
  }

  /// Pairs the input before these offsets with its results. Empty for the examples that print only a total.
  comparison compare_before(const offsets& limits) {
    if (!row.prints_each && !row.forwards_each) return {};
    std::multiset<std::string> printed = printed_;
    values forwarded = row.forwards_each ? committed_values(row.output) : values{};
    values missing;
    for (std::int32_t partition = 0; partition < row.partitions; ++partition) {
      for (const fake_record& record : cluster.records(row.input, partition)) {
        const std::string value = record.value.value_or("");
        if (record.offset >= limits.at(static_cast<std::size_t>(partition)) || value == aborted_value) continue;
        if (row.prints_each && printed.extract(*row.prints_each + value)) continue;
        const auto is_result = [&](const std::string& one) { return one == value || one.ends_with(' ' + value); };
        const auto result = std::ranges::find_if(forwarded, is_result);
        if (result == forwarded.end()) {
          missing.push_back(value);
        } else {
          forwarded.erase(result);
        }
      }
    }
    return {missing, forwarded};
  }

  std::optional<example_process> process_;
  std::multiset<std::string> printed_;
  std::atomic<bool> has_joined_ = row.group.empty() || row.is_shared;
  std::atomic<bool> is_waiting_ = false;
  std::atomic<bool> is_resumed_ = false;
};

/// Runs `test` in a section of its own for each example to which the trouble applies.
void for_examples(bool (*applies)(const consuming_example&), void (*test)(trial&)) {
  for (const consuming_example& row : consuming_examples) {
    if (!applies(row) || (row.name == "opentelemetry_main" && !is_built(row.name))) continue;
    DYNAMIC_SECTION(row.name << (row.group.empty() ? "" : ":") << row.group) {
      trial one(row);
      test(one);
    }
  }
}

bool all_examples(const consuming_example&) {
  return true;
}

const consuming_example& row_of(const std::string& name) {
  return *std::ranges::find(consuming_examples, name, &consuming_example::name);
}

std::string text_of(broker_errc code) {
  return make_error_code(code).message();
}

std::string text_of(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

// A denied read is an exception in a poll loop, and a call of the error handler in run.
TEST_CASE("an example whose read is denied names the cause, skips nothing and leaves its group") {
  for_examples(all_examples, [](trial& one) {
    one.reject(one.row.is_shared ? api_key::share_group_heartbeat : api_key::fetch, "", denied);
    const example_process& process = one.start();
    CHECK(wait_until([&] { return process.errors().find(text_of(denied)) != std::string::npos; }));
    one.cluster.remove_all_controls();
    if (one.row.after_denied_read == reaction::continues) return one.check_completion(one.end());
    one.check_failure(one.end());
  });
}

// An example without an output meets this when it writes its input.
TEST_CASE("an example whose sends are rejected names the cause, skips nothing and leaves its group") {
  for_examples(all_examples, [](trial& one) {
    // count_per_minute writes to its output before it joins, too.
    const auto reject_result = [&one](const fake_request& send) {
      return one.has_joined() ? send.fail(broker_errc::invalid_record) : send.pass();
    };
    if (one.row.output.empty()) {
      one.reject(api_key::produce, one.row.input, broker_errc::invalid_record);
    } else {
      one.on(api_key::produce, one.row.output, reject_result);
    }
    const std::string how = one.run();
    CHECK_THAT(one.output + one.errors, Contains(text_of(broker_errc::invalid_record)));
    one.check_failure(how);
  });
}

TEST_CASE("an example whose commits are rejected exits with 1 and leaves its group") {
  const auto commits = [](const consuming_example& row) {
    return !row.group.empty() && !row.is_shared && !row.is_transactional;
  };
  for_examples(commits, [](trial& one) {
    one.reject(api_key::offset_commit, one.row.group, denied);
    CHECK(one.run() == "exit 1");
    CHECK_THAT(one.errors, Contains(text_of(denied)));
  });
}

TEST_CASE("an example that gets SIGTERM while it waits for records leaves its group, and a restart processes them") {
  const auto handles_sigterm = [](const consuming_example& row) { return row.handles_sigterm; };
  for_examples(handles_sigterm, [](trial& one) {
    one.start_until_fetch().signal(SIGTERM);
    one.end();
    CHECK_THAT(one.output, !Contains(*one.row.prints_each));
    one.check_restart();
  });
}

TEST_CASE("an example that is killed before a result is written processes that record after a restart") {
  const auto forwards = [](const consuming_example& row) { return row.forwards_each || row.is_transactional; };
  for_examples(forwards, [](trial& one) {
    example_process& process = one.start_until_fetch();
    const auto held = one.on(api_key::produce, one.row.output, [](const fake_request& send) { return send.swallow(); });
    one.resume_fetches();
    REQUIRE(wait_until([&] { return *held > 0; }));
    process.signal(SIGKILL);
    CHECK(one.end() == "signal 9");
    one.check_restart();
  });
}

// In a share group, the broker moves the start offset whatever the example does.
TEST_CASE("an example whose first record expires before it is fetched reads all the others") {
  const auto has_position = [](const consuming_example& row) { return !row.is_shared; };
  for_examples(has_position, [](trial& one) {
    one.cluster.append(one.row.input, one.row.partition, {{.key = "old", .value = "old"}});
    const auto expired = one.expire_first_record({one.row.input, one.row.partition});
    one.run();  // some fail their own check of the offsets, which expects a new topic
    CHECK(*expired == 1);
    CHECK_THAT(one.output, Contains(one.row.prints));
  });
}

TEST_CASE("an example that reads committed records ignores aborted ones before and after its input") {
  const auto reads_committed = [](const consuming_example& row) { return row.reads_committed; };
  for_examples(reads_committed, [](trial& one) {
    const message aborted{.topic = one.row.input, .key = "apple", .value = aborted_value, .timestamp = 60'000};
    one.write_aborted(aborted);
    one.start_until_fetch();
    one.write_aborted(aborted);
    one.resume_fetches();
    one.check_completion(one.end());
    CHECK_THAT(one.output, !Contains(aborted_value));
  });
}

TEST_CASE("count_per_minute continues from a saved count although an older one expires during the load") {
  trial one(row_of("count_per_minute"));
  one.cluster.append("counts", 0, {{.key = "0 alice", .value = "1"}, {.key = "1 alice", .value = "100"}});
  one.expire_first_record({"counts", 0});
  CHECK(one.run() == "exit 0");
  CHECK_THAT(one.output, Contains("minute 1 alice: 104\n"));
}

TEST_CASE("count_per_minute exits with 1 and leaves its group if its handler throws for a damaged count") {
  trial one(row_of("count_per_minute"));
  one.cluster.append("counts", 0, {{.key = "1 alice", .value = "many"}});
  CHECK(one.run() == "exit 1");
  CHECK(one.cluster.committed_offset("counting", "clicks", 0).value_or(0) == 0);
}

TEST_CASE("prometheus reports that it is not ready while it cannot fetch") {
  trial one(row_of("prometheus"));
  const example_process& process = one.start_until_fetch();
  CHECK(wait_until([&] { return process.errors().find("not ready") != std::string::npos; }));
  one.resume_fetches();
  one.check_completion(one.end());
}

TEST_CASE("each example that creates a consumer has a row, a service test or a reason") {
  const std::filesystem::path folder = source_folder() + "/examples";
  const std::string targets = text_of(folder / "CMakeLists.txt");
  const std::regex creates_consumer(R"(kafka::(async::)?(consumer|share_consumer|transactional_processor)( \w|\(|>))");
  std::set<std::string> found;
  for (const auto& file : std::filesystem::directory_iterator(folder)) {
    if (file.path().extension() != ".cpp" || !std::regex_search(text_of(file), creates_consumer)) continue;
    const std::string name = file.path().stem().string();
    if (!std::regex_search(targets, std::regex("kafka_example\\(" + name + " (ASIO )?SERVICE"))) found.insert(name);
  }
  std::set<std::string> listed;
  for (const consuming_example& row : consuming_examples) listed.insert(row.name);
  for (const auto& [name, reason] : examples_without_row) listed.insert(name);
  CHECK(found == listed);
}

}  // namespace
}  // namespace kafka::test
