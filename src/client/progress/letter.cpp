// SPDX-License-Identifier: Apache-2.0
#include "client/progress/letter.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/syntax/utf8.hpp"
#include "protocol/records/header_numbers.hpp"
#include "system/exception_type.hpp"

namespace kafka::client {

namespace {

constexpr std::size_t reason_bytes_max = 1000;

/// What a letter says about the failure.
struct failure_text {
  std::string exception_type;
  std::string message;
};

/// Removes the part of a UTF-8 character that the cut at `reason_bytes_max` may have left, which has up to three bytes.
void drop_cut_character(std::string& text) {
  for (int dropped = 0; dropped < 3; ++dropped) {
    if (text.size() + 3 <= reason_bytes_max) return;
    if (is_utf8(text)) return;
    text.pop_back();
  }
}

failure_text describe(const letter_reason& why) {
  failure_text out{{}, std::string(why.text.substr(0, reason_bytes_max))};
  try {
    if (why.thrown) std::rethrow_exception(why.thrown);
  } catch (const std::exception& known) {
    out.exception_type = system::current_exception_type();
    if (out.message.empty()) out.message = std::string_view(known.what()).substr(0, reason_bytes_max);
  } catch (...) {
    if (out.message.empty()) out.message = "the handler threw an exception";
  }
  drop_cut_character(out.message);
  return out;
}

/// Adds the headers of this style to a copy of the failed record. In each style, the first one names the topic, and the
/// last one has the message: make_letter() and shorten_letter() rely on that.
void add_letter_headers(record& copy, letter_headers style, const letter_reason& why) {
  auto [type, text] = describe(why);
  const std::string group(why.group);
  std::string prefix;
  const auto add = [&](const char* name, std::string value) {
    copy.headers.emplace_back(prefix + name, std::move(value));
  };
  const auto add_origin = [&] {
    add("topic", copy.topic);
    add("partition", std::to_string(copy.partition));
    add("offset", std::to_string(copy.offset));
  };
  switch (style) {
    case letter_headers::kafka:
      prefix = "__dlq.errors.";
      add_origin();
      add("group", group);
      add("delivery.count", std::to_string(why.attempts));
      add("message", std::move(text));
      break;
    case letter_headers::spring:
      prefix = "kafka_dlt-";
      add("original-topic", copy.topic);
      add("original-partition", protocol::header_number(copy.partition));
      add("original-offset", protocol::header_number(copy.offset));
      add("original-timestamp", protocol::header_number(copy.timestamp));
      add("original-timestamp-type",
          copy.timestamp_type == timestamp_type::create_time ? "CreateTime" : "LogAppendTime");
      add("original-consumer-group", group);
      add("exception-fqcn", std::move(type));
      add("exception-message", std::move(text));
      break;
    case letter_headers::connect:
      prefix = "__connect.errors.";
      add_origin();
      add("exception.class.name", std::move(type));
      add("exception.message", std::move(text));
      break;
    case letter_headers::streams:
      prefix = "__streams.errors.";
      add_origin();
      add("exception", std::move(type));
      add("message", std::move(text));
      break;
  }
}

}  // namespace

record make_letter(const dead_letter_topic& to, const record_view& failed, const letter_reason& why) {
  record copy = failed.retain();
  const std::size_t own_headers = copy.headers.size();
  add_letter_headers(copy, to.headers, why);

  const std::string& origin_header = copy.headers[own_headers].first;
  const bool is_own_letter = copy.topic == to.topic && failed.headers().find(origin_header);
  if (is_own_letter)
    throw error(client_errc::invalid_state, "the consumer reads its own dead letters from " + to.topic);

  // The timestamp is left out, because with the record's old one, retention could delete the letter at once.
  return {.topic = to.topic,
          .key = std::move(copy.key),
          .value = std::move(copy.value),
          .headers = std::move(copy.headers)};
}

bool shorten_letter(record& letter, const error& failure) {
  const bool is_too_large = failure == client_errc::record_too_large || failure == broker_errc::message_too_large;
  if (!is_too_large) return false;
  auto& reason = letter.headers.back().second;
  if (reason == "") return false;
  reason = std::string();
  return true;
}

void write_letter(const dead_letter_topic& to, record letter, letter_callback done) {
  const auto kept = std::make_shared<record>(std::move(letter));
  to.writer->enqueue(retained_message(*kept).get(), [to, kept, done = std::move(done)](const error& failure) {
    if (!failure) return done(failure);
    // This is a copy, because enqueue() may call back while it still reads the letter.
    record shorter = *kept;
    const bool is_shorter = shorten_letter(shorter, failure);
    if (!is_shorter) return done(failure);
    write_letter(to, std::move(shorter), done);
  });
}

}  // namespace kafka::client
