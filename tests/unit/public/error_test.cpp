// SPDX-License-Identifier: Apache-2.0
#include <kafka/error.hpp>

#include <cerrno>
#include <cstdlib>
#include <set>
#include <sstream>

#include "support/catch.hpp"

using namespace kafka;

TEST_CASE("a default error is no error") {
  const error none;
  CHECK_FALSE(none);
  CHECK(none.message().empty());
  CHECK(none.with_context("anything") == none);
  CHECK_FALSE(error(client_errc::ok));
  CHECK_FALSE(error(broker_errc::none));
  std::ostringstream out;
  out << none;
  CHECK(out.str() == "no error");
}

TEST_CASE("an error says name, sentence and cause in one line") {
  const error failure(broker_errc::request_timed_out, "produce to orders-3 at b1:9092 (id 1)");
  CHECK(failure);
  CHECK(failure.message() ==
        "REQUEST_TIMED_OUT: The broker could not complete the request within the request's timeout "
        "(produce to orders-3 at b1:9092 (id 1))");
  CHECK(std::string(failure.what()) == failure.message());
  CHECK(error(client_errc::closed).message() == "closed: The client is closed");
  std::ostringstream out;
  out << failure;
  CHECK(out.str() == failure.message());
}

TEST_CASE("an error stays one line, whatever a broker says") {
  const error refused(broker_errc::policy_violation, "CreateTopics: too many\r\npartitions");
  CHECK(refused.message().find_first_of("\r\n") == std::string::npos);
  CHECK(refused.cause() == "CreateTopics: too many\r\npartitions");
}

TEST_CASE("an unknown code of a broker, and a code of somebody else, are told by number") {
  CHECK(error(static_cast<broker_errc>(200)).message() == "UNKNOWN_CODE_200: The broker returned error code 200");
  const error foreign(std::make_error_code(std::errc::connection_refused), "connect");
  CHECK(foreign.message().find("generic:" + std::to_string(ECONNREFUSED) + ": ") == 0);
  CHECK(foreign.severity() == error_class::fatal);
}

TEST_CASE("context goes in front of the cause, and the rest stays") {
  const error failure = error(client_errc::connection_lost, "end of stream").with_outcome(write_outcome::unknown);
  const error reported = failure.with_context("fetch from b2:9092 (id 2)");
  CHECK(reported.cause() == "fetch from b2:9092 (id 2): end of stream");
  CHECK(reported.outcome() == write_outcome::unknown);
  CHECK(reported.severity() == error_class::retriable);
  CHECK(error(client_errc::closed).with_context("send").cause() == "send");
}

TEST_CASE("a broker's error is retriable as the table says, abortable when the broker asks for it, else fatal") {
  CHECK(error(broker_errc::not_leader_or_follower).severity() == error_class::retriable);
  CHECK(error(broker_errc::transaction_abortable).severity() == error_class::abortable);
  CHECK(error(broker_errc::producer_fenced).severity() == error_class::fatal);
  CHECK(error(broker_errc::not_controller).retriable());
}

TEST_CASE("of the client's own errors, those of time, connections and room are retriable") {
  const std::set<client_errc> retriable = {client_errc::timed_out,       client_errc::request_timed_out,
                                           client_errc::connection_lost, client_errc::resolve_failed,
                                           client_errc::connect_failed,  client_errc::no_brokers,
                                           client_errc::buffer_full,     client_errc::out_of_memory};
  for (int code = 1; code <= static_cast<int>(client_errc::out_of_memory); ++code) {
    const error failure(static_cast<client_errc>(code));
    INFO(failure.message());
    CHECK(failure.retriable() == (retriable.count(static_cast<client_errc>(code)) == 1));
  }
}

TEST_CASE("every error of the client has a name and a sentence of its own") {
  std::set<std::string> sentences;
  for (int code = 1; code <= static_cast<int>(client_errc::out_of_memory); ++code) {
    const std::string sentence = client_category().message(code);
    INFO(code << " " << sentence);
    CHECK(sentence.size() > 10);
    CHECK(sentences.insert(sentence).second);
    CHECK(error(static_cast<client_errc>(code)).message().find(": " + sentence) != std::string::npos);
  }
  CHECK(error(client_errc::value_not_encodable).message().find("value_not_encodable: ") == 0);
  CHECK(client_category().message(99) == "Unknown client error 99");
  CHECK(std::string(client_category().name()) == "kafka.client");
}

TEST_CASE("errors are equal when all that they say is") {
  const error failure(client_errc::timed_out, "flush");
  CHECK(failure == error(client_errc::timed_out, "flush"));
  CHECK(failure != error(client_errc::timed_out, "close"));
  CHECK(failure != failure.with_outcome(write_outcome::written));
  CHECK(failure != error(make_error_code(client_errc::timed_out), "flush", error_class::fatal));
  CHECK(failure == client_errc::timed_out);
  CHECK(failure != client_errc::closed);
  CHECK(error(broker_errc::not_coordinator) == broker_errc::not_coordinator);
}

TEST_CASE("an error can be thrown and caught as a std::exception") {
  try {
    throw error(client_errc::buffer_full, "send");
  } catch (const std::exception& failure) {
    CHECK(std::string(failure.what()) == "buffer_full: The buffer for unsent records is full (send)");
  }
}

TEST_CASE("what an error says may be asked until the process has ended") {
  // Made before the categories are, it ends after whatever ends at all: as threads do that outlive main.
  struct last {
    ~last() {
      if (std::error_code(client_errc::closed).message().empty()) std::abort();
      if (std::error_code(broker_errc::unknown_topic_or_partition).message().empty()) std::abort();
    }
  };
  static const last asks_at_the_end;
  REQUIRE(std::error_code(client_errc::closed).category() == client_category());
  REQUIRE(std::error_code(broker_errc::unknown_topic_or_partition).category() == broker_category());
}

TEST_CASE("partition and next offset survive every change of an error, and do not change its text") {
  const error plain(client_errc::corrupt_batch, "the CRC is wrong");
  CHECK_FALSE(plain.partition());
  CHECK_FALSE(plain.next_offset());
  const error located = plain.with_partition({"t", 3}, 17);
  CHECK(located.message() == plain.message());
  const error changed = located.with_context("fetch")
                            .with_outcome(write_outcome::unknown)
                            .with_severity(error_class::abortable)
                            .about_file();
  CHECK(changed.cause() == "fetch: the CRC is wrong");
  CHECK(changed.severity() == error_class::abortable);
  CHECK(changed.partition() == topic_partition{"t", 3});
  CHECK(changed.next_offset() == 17);
  CHECK_FALSE(error().with_partition({"t", 3}).partition());
}

TEST_CASE("an error from another copy of the library equals its code, and one of another category does not") {
  struct named_category final : std::error_category {
    explicit named_category(const char* given) : text(given) {}
    [[nodiscard]] const char* name() const noexcept override { return text; }
    [[nodiscard]] std::string message(int) const override { return {}; }
    const char* text;
  };
  const named_category copy("kafka.client");
  const named_category other("kafka.broker");
  const int value = static_cast<int>(client_errc::timed_out);
  const error of_copy(std::error_code(value, copy));
  CHECK(of_copy == client_errc::timed_out);
  CHECK(of_copy == error(client_errc::timed_out));
  CHECK(of_copy != client_errc::closed);
  CHECK(of_copy.name() == "timed_out");
  CHECK(error(std::error_code(value, other)) != client_errc::timed_out);
}
