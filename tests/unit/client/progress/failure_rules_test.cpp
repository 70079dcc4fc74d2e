// SPDX-License-Identifier: Apache-2.0
// The verdict on a failed record, and its dead letter.
#include "client/progress/failure_rules.hpp"

#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "base/buffer_pool.hpp"
#include "client/engine/unpacking.hpp"
#include "client/progress/letter.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

/// The record at offset 7 of orders-2.
struct one_failed_record {
  using step = failure_verdict::step;
  using header_list = decltype(record::headers);

  explicit one_failed_record(const std::vector<header>& headers = {{"own", "x"}}) {
    protocol::record_batch_settings settings;
    settings.capacity = settings.bytes_max = 1000;
    protocol::record_batch_writer writer(pool, settings);
    REQUIRE(writer.append_at(0, 258, "key", "value", headers));
    protocol::record_batch_seal seal;
    seal.base_offset = 7;
    protocol::sealed_batch sealed;
    REQUIRE_FALSE(writer.seal(seal, sealed));
    protocol::record_batch_reader reader(sealed.bytes(), {});
    REQUIRE(reader.next() == protocol::batch_step::batch);
    record_chunk chunk;
    REQUIRE_FALSE(
        open_batch(reader.batch(), {{"orders", 2}, std::make_shared<const std::string>("orders"), 7}, pool, chunk));
    polled = records({chunk});
  }
  template <class Exception>
  failure_verdict judge(const Exception& thrown) {
    return judge_failure(policy, {*polled.begin(), std::make_exception_ptr(thrown), now, 1}, count, allowance);
  }
  record letter(letter_headers headers, const std::string& reason = "why") const {
    return make_letter({"dead", headers}, *polled.begin(),
                       {"g", 3, std::make_exception_ptr(std::runtime_error(reason))});
  }

  buffer_pool pool;
  records polled;
  failure_policy policy{.attempts = 3, .dead_letters = dead_letters_to("dead")};
  failure_count count;
  letter_allowance allowance{policy};
  steady_time now{};
};

TEST_CASE_METHOD(one_failed_record, "a failed record is retried with a growing backoff, and then becomes a letter") {
  for (const auto wait : {100ms, 200ms}) {
    const failure_verdict verdict = judge(std::runtime_error("no"));
    CHECK(verdict.next == step::retry);
    CHECK(verdict.wait >= wait * 0.8);
    CHECK(verdict.wait <= wait * 1.2);
  }
  const bool has_letters = GENERATE(true, false);
  if (!has_letters) policy.dead_letters = {};
  CHECK(judge(7).next == (has_letters ? step::write_letter : step::stop));
  CHECK(count.attempts == 3);
}

TEST_CASE_METHOD(one_failed_record, "the cause of a failure decides what usually becomes of its record") {
  const error outage(client_errc::timed_out);
  for (int turn = 0; turn < 100; ++turn) CHECK(judge(outage).wait <= 12s);
  CHECK(judge(std::system_error(outage.code())).next == step::retry);
  CHECK(count.attempts == 0);
  CHECK(judge(error(client_errc::record_too_large)).next == step::retry);
  CHECK(judge(error(client_errc::authentication_failed).about_record()).next == step::retry);
  CHECK(count.attempts == 2);
  count = {};
  CHECK(judge(error(client_errc::malformed_record)).next == step::write_letter);
  CHECK(judge(error(client_errc::authentication_failed)).next == step::stop);
  policy = {};
  CHECK(judge(outage).next == step::stop);
}

TEST_CASE_METHOD(one_failed_record, "classify sees a failure, and its own exception ends the loop") {
  policy.classify = [](const handler_failure& failure) {
    if (failure.attempt == 2) throw std::logic_error("unclassified");
    return failure.is<std::range_error>() ? failure_action::wait : failure.usual;
  };
  CHECK(judge(std::range_error("away")).next == step::retry);
  CHECK(count.attempts == 0);
  CHECK(judge(std::runtime_error("no")).next == step::retry);
  const failure_verdict verdict = judge(std::runtime_error("no"));
  CHECK(verdict.next == step::stop);
  CHECK_THROWS_AS(std::rethrow_exception(verdict.thrown), std::logic_error);
}

TEST_CASE_METHOD(one_failed_record, "a letter needs the allowance unless its record is known to be bad") {
  constexpr auto plain = client_errc::handler_failed;
  constexpr auto malformed = client_errc::malformed_record;
  constexpr auto incompatible = client_errc::incompatible_record;
  const auto [cause, chosen, is_guess] = GENERATE_COPY(table<client_errc, std::optional<failure_action>, bool>({
      {plain, std::nullopt, true},
      {plain, failure_action::retry, true},
      {plain, failure_action::dead_letter, false},
      {client_errc::timed_out, failure_action::retry, true},
      {client_errc::timed_out, failure_action::dead_letter, false},
      {malformed, std::nullopt, false},
      {malformed, failure_action::dead_letter, false},
      {malformed, failure_action::retry, true},
      {incompatible, std::nullopt, true},
      {incompatible, failure_action::dead_letter, true},
  }));
  CAPTURE(error(cause).message(), chosen.has_value());
  if (chosen) policy.classify = [action = *chosen](const handler_failure&) { return action; };
  for (int letters = 0; letters < 10; ++letters) {
    count.attempts = 2;
    REQUIRE(judge(error(cause)).next == step::write_letter);
  }
  count.attempts = 2;
  const failure_verdict verdict = judge(error(cause));
  CHECK(verdict.next == (is_guess ? step::retry : step::write_letter));
  CHECK((verdict.hold != nullptr) == is_guess);
}

TEST_CASE_METHOD(one_failed_record, "a record takes its letter from the allowance once, when it first fails here") {
  const std::runtime_error no("no");
  count.attempts = GENERATE(0, 1);  // in a share group, another member may have made the first attempt
  while (count.attempts < 2) REQUIRE(judge(no).next == step::retry);
  for (int letters = 0; letters < 9; ++letters) REQUIRE(allowance.take(now));
  CHECK_FALSE(allowance.take(now));
  CHECK(judge(no).next == step::write_letter);
  CHECK(judge(no).hold);
}

TEST_CASE_METHOD(one_failed_record, "a record that is held back backs off, and gets its letter when one is left") {
  for (int letters = 0; letters < 10; ++letters) REQUIRE(allowance.take(now));
  for (const auto wait : {100ms, 200ms, 400ms, 800ms, 1600ms}) {
    const failure_verdict verdict = judge(std::runtime_error("no"));
    CHECK(verdict.next == step::retry);
    CHECK(verdict.wait >= wait * 0.8);
    CHECK(allowance.stalls(now).size() == (wait > 200ms ? 1 : 0));
  }
  now += policy.backoff_max;
  CHECK(judge(std::runtime_error("no")).next == step::write_letter);
  CHECK(count.attempts == 3);
}

TEST_CASE_METHOD(one_failed_record, "a record that is held back backs off even if its policy retries at once") {
  for (int letters = 0; letters < 10; ++letters) REQUIRE(allowance.take(now));
  policy.backoff = 0ms;
  for (int attempt = 1; attempt < 3; ++attempt) CHECK(judge(std::runtime_error("no")).wait <= 1ms);
  CHECK(judge(std::runtime_error("no")).wait >= 300ms);
  CHECK(judge(std::runtime_error("no")).wait >= 600ms);
}

TEST_CASE_METHOD(one_failed_record, "without dead letters, the last attempt ends the loop whatever the allowance is") {
  for (int letters = 0; letters < 10; ++letters) REQUIRE(allowance.take(now));
  policy = {.attempts = 1, .classify = [](const handler_failure& failure) { return failure.usual; }};
  CHECK(judge(std::runtime_error("no")).next == step::stop);
}

TEST_CASE_METHOD(one_failed_record, "a letter has the content of its record and the headers of the chosen tool") {
  using namespace std::string_literals;
  const record usual = letter(letter_headers::kafka);
  CHECK(usual.topic == "dead");
  CHECK(usual.key == "key");
  CHECK(usual.value == "value");
  CHECK(usual.timestamp == -1);
  CHECK(usual.headers == header_list{{"own", "x"},
                                     {"__dlq.errors.topic", "orders"},
                                     {"__dlq.errors.partition", "2"},
                                     {"__dlq.errors.offset", "7"},
                                     {"__dlq.errors.timestamp", "258"},
                                     {"__dlq.errors.group", "g"},
                                     {"__dlq.errors.delivery.count", "3"},
                                     {"__dlq.errors.message", "why"}});
  CHECK(letter(letter_headers::spring).headers == header_list{{"own", "x"},
                                                              {"kafka_dlt-original-topic", "orders"},
                                                              {"kafka_dlt-original-partition", "\0\0\0\2"s},
                                                              {"kafka_dlt-original-offset", "\0\0\0\0\0\0\0\7"s},
                                                              {"kafka_dlt-original-timestamp", "\0\0\0\0\0\0\1\2"s},
                                                              {"kafka_dlt-original-timestamp-type", "CreateTime"},
                                                              {"kafka_dlt-original-consumer-group", "g"},
                                                              {"kafka_dlt-exception-fqcn", "std::runtime_error"},
                                                              {"kafka_dlt-exception-message", "why"}});
  const auto names = [&](letter_headers headers) {
    std::string out;
    for (const auto& [name, value] : letter(headers).headers) out += name + ' ';
    return out;
  };
  CHECK(names(letter_headers::connect) ==
        "own __connect.errors.topic __connect.errors.partition __connect.errors.offset __connect.errors.timestamp "
        "__connect.errors.exception.class.name __connect.errors.exception.message ");
  CHECK(names(letter_headers::streams) ==
        "own __streams.errors.topic __streams.errors.partition __streams.errors.offset __streams.errors.timestamp "
        "__streams.errors.exception __streams.errors.message ");
}

TEST_CASE_METHOD(one_failed_record,
                 "a long reason is cut between characters, and left out of a letter that is too large") {
  std::string reason;
  for (int index = 0; index < 1000; ++index) reason += "\xe2\x82\xac";
  std::vector<std::size_t> sizes;
  const auto reject = [&](const message& one, const letter_callback& done) {
    sizes.push_back(one.headers.back().value.size());
    done(client_errc::record_too_large);
  };
  error failure;
  write_letter({"dead", {}, std::make_shared<letter_writer>(letter_writer{reject})},
               letter(letter_headers::kafka, reason), [&](const error& why) { failure = why; });
  CHECK(sizes == std::vector<std::size_t>{999, 0});
  CHECK(failure == client_errc::record_too_large);
}

TEST_CASE("a replayed letter that fails again gets new headers in place of those of its style") {
  const one_failed_record replayed(std::vector<header>{{"__dlq.errors.offset", "1"},
                                                       {"own", "x"},
                                                       {"__dlq.errors.message", "earlier"},
                                                       {"kafka_dlt-exception-stacktrace", "earlier"}});
  auto expected = one_failed_record().letter(letter_headers::kafka).headers;
  expected.emplace(expected.begin() + 1, "kafka_dlt-exception-stacktrace", "earlier");
  CHECK(replayed.letter(letter_headers::kafka).headers == expected);
}

TEST_CASE("a letter that fails in its own topic does not become a letter again") {
  const one_failed_record earlier(std::vector<header>{{"__dlq.errors.topic", "elsewhere"}});
  CHECK_NOTHROW(make_letter({"dead"}, *earlier.polled.begin(), {}));
  CHECK_THROWS_AS(make_letter({"orders"}, *earlier.polled.begin(), {}), error);
}

}  // namespace
}  // namespace kafka::client
