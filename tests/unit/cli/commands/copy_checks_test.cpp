// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_checks.hpp"

#include "cli/commands/copy/lag_trend.hpp"
#include "cli/commands/copy/send_window.hpp"
#include "support/catch.hpp"

namespace kafka::cli::copying {
namespace {

using needs = finding::needs;

std::optional<needs> only_remedy(const findings& found) {
  REQUIRE(found.size() <= 1);
  return found.empty() ? std::nullopt : std::optional(found[0].remedy);
}

TEST_CASE("a target needs force only if its settings would lose or change records") {
  const topic_settings source{
      {"cleanup.policy", "delete"}, {"retention.ms", "1000"}, {"retention.bytes", "-1"}, {"max.message.bytes", "500"}};
  const auto remedy_for = [&source](const char* key, const char* value, std::int64_t age = 100) {
    topic_settings target = source;
    target[key] = value;
    findings found;
    check_settings("t", source, target, {age, age}, found);
    return only_remedy(found);
  };
  CHECK(remedy_for("max.message.bytes", "499") == needs::force);
  CHECK(remedy_for("message.timestamp.type", "LogAppendTime") == needs::force);
  CHECK(remedy_for("message.timestamp.before.max.ms", "99") == needs::force);
  CHECK(remedy_for("cleanup.policy", "compact,delete") == needs::force);
  CHECK(remedy_for("retention.bytes", "10") == needs::force);
  CHECK(remedy_for("retention.ms", "99") == needs::force);
  CHECK(remedy_for("retention.ms", "1000", 2000) == needs::nothing);
  CHECK_FALSE(remedy_for("retention.ms", "101"));
  CHECK_FALSE(remedy_for("retention.ms", "-1", 2000));
  CHECK_FALSE(remedy_for("max.message.bytes", "501"));
}

TEST_CASE("the limits of a target count only under their cleanup policy and against a known source") {
  const auto with = [](const char* policy, const char* key, const char* limit) {
    return topic_settings{{"cleanup.policy", policy}, {key, limit}};
  };
  const auto remedy_for = [](const topic_settings& source, const topic_settings& target) {
    findings found;
    check_settings("t", source, target, {100, 100}, found);
    return only_remedy(found);
  };
  for (const auto& [key, applies, other] : {std::array{"retention.ms", "delete", "compact"},
                                            {"retention.bytes", "delete", "compact"},
                                            {"delete.retention.ms", "compact", "delete"}}) {
    CHECK(remedy_for(with(applies, key, "2"), with(applies, key, "1")) == needs::force);
    CHECK_FALSE(remedy_for(with(other, key, "2"), with(other, key, "1")));
  }
  CHECK(remedy_for(with("compact", "retention.ms", "1"), with("delete", "retention.ms", "1")) == needs::force);
  CHECK_FALSE(remedy_for({}, with("compact", "max.message.bytes", "1")));
  CHECK(weaker_settings({}, {{future_limit_key, "1"}, {"flush.ms", "1"}}).empty());
  CHECK(timestamp_limit({{"message.timestamp.type", "LogAppendTime"}, {future_limit_key, "1"}}, future_limit_key) ==
        INT64_MAX);
}

TEST_CASE("a target deletes earlier than its source only by the limits that apply to each") {
  const char* const key = GENERATE("retention.ms", "retention.bytes");
  const auto with = [key](const char* policy, const char* limit) {
    return topic_settings{{"cleanup.policy", policy}, {key, limit}};
  };
  for (const topic_settings& keeps :
       {with("compact", "5"), with("delete", "8"), with("delete", "-1"), topic_settings()}) {
    CHECK(earlier_deletion(keeps, with("compact,delete", "7")).empty() == keeps.empty());
    CHECK(earlier_deletion(with("delete", "7"), keeps).empty());
    CHECK(earlier_deletion(keeps, keeps).empty());
  }
}

TEST_CASE("a copy resumes at its progress and reports what the target would lack") {
  progress_page stored{
      .range = "10:20", .begin = 10, .complete_from = 10, .from = 10, .next = 20, .records = 10, .runs = {{10, 0, 10}}};
  const auto expect = [&stored](std::int64_t start, const partition_logs& logs, std::int64_t next,
                                std::optional<needs> remedy) {
    findings found;
    CHECK(resume(stored, {.range = "other", .begin = start, .next = start}, logs, found).next == next);
    CHECK(only_remedy(found) == remedy);
  };
  expect(10, {"t", 0, 30, 11}, 20, {});
  expect(20, {"t", 20, 20, 10}, 20, {});
  expect(9, {"t", 0, 30, 11}, 20, needs::force);
  expect(21, {"t", 0, 30, 11}, 21, needs::force);
  expect(10, {"t", 25, 30, 11}, 25, needs::force);
  expect(10, {"t", 0, 19, 11}, 20, needs::repair);
  expect(10, {"t", 0, 30, 9}, 20, needs::repair);
  stored.records = 0;
  expect(0, {"t", 0, 30, 0}, 0, {});
  stored.may_repeat = true;
  expect(0, {"t", 0, 30, 11}, 20, needs::force);
}

TEST_CASE("only settings that make a target less durable or larger than its source are named") {
  const auto is_named = [](const char* key, const char* source, const char* target) {
    return !weaker_settings({{key, source}}, {{key, target}}).empty();
  };
  for (const auto& [key, strong, weak] : {std::array{"min.insync.replicas", "2", "1"},
                                          {"unclean.leader.election.enable", "false", "true"},
                                          {"flush.messages", "1", "9223372036854775807"},
                                          {"compression.type", "producer", "uncompressed"}}) {
    CHECK(is_named(key, strong, weak));
    CHECK_FALSE(is_named(key, weak, strong));
    CHECK_FALSE(is_named(key, weak, weak));
  }
  CHECK(weaker_settings({{"min.insync.replicas", "2"}}, {}).empty());
}

TEST_CASE("the lag of a copy causes a warning if it keeps growing, but not after a burst or with noise") {
  // The source gets 1,000 offsets a second.
  const auto warnings_for = [](std::int64_t (*lag_at)(std::int64_t)) {
    lag_trend trend;
    int count = 0;
    for (std::int64_t second = 0; second < 100; ++second)
      count += trend.grows(lag_at(second), 1000 * second, lag_trend::time_point(std::chrono::seconds(second)));
    return count;
  };
  CHECK(warnings_for([](std::int64_t second) { return 200 * second; }) == 2);
  CHECK(warnings_for([](std::int64_t second) { return second < 10 ? 0 : 100'000 - second; }) == 0);
  CHECK(warnings_for([](std::int64_t second) { return second * 37 % 900; }) == 0);
}

TEST_CASE("the window of a copy grows only while it is full and responses are fast") {
  send_window size;
  size.note_acknowledged(1, std::chrono::seconds(1));
  CHECK(size.limit() == send_window::least);
  for (int round = 0; round < 20; ++round) size.note_acknowledged(size.limit(), std::chrono::seconds(1));
  CHECK(size.limit() == send_window::most);
  size.note_acknowledged(size.limit(), std::chrono::seconds(20));
  CHECK(size.limit() == send_window::most / 4);
}

TEST_CASE("the send window of a copy leaves room in a buffer of Java's default size") {
  send_window size(32U << 20U);
  size.note_acknowledged(send_window::most, std::chrono::seconds(1));
  CHECK(size.limit() == 16U << 20U);
}

}  // namespace
}  // namespace kafka::cli::copying
