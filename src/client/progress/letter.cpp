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

/// The type of an exception and its text, which is shortened to whole characters.
std::pair<std::string, std::string> describe(const letter_reason& why) {
  std::string type;
  std::string text(why.text.substr(0, reason_bytes_max));
  try {
    if (why.thrown) std::rethrow_exception(why.thrown);
  } catch (const std::exception& known) {
    type = system::current_exception_type();
    if (text.empty()) text = std::string_view(known.what()).substr(0, reason_bytes_max);
  } catch (...) {
    if (text.empty()) text = "the handler threw an exception";
  }
  for (int cut = 0; cut < 3 && text.size() + 3 > reason_bytes_max && !is_utf8(text); ++cut) text.pop_back();
  return {std::move(type), std::move(text)};
}

}  // namespace

record make_letter(const dead_letter_topic& to, const record_view& failed, const letter_reason& why) {
  record out = failed.retain();
  const std::size_t own_headers = out.headers.size();
  auto [type, text] = describe(why);
  const std::string group(why.group);
  std::string prefix;
  const auto add = [&](const char* name, std::string value) {
    out.headers.emplace_back(prefix + name, std::move(value));
  };
  const auto add_origin = [&](const char* common) {
    prefix = common;
    add("topic", out.topic);
    add("partition", std::to_string(out.partition));
    add("offset", std::to_string(out.offset));
  };
  // The topic comes first, and the reason last.
  switch (to.headers) {
    case letter_headers::kafka:
      add_origin("__dlq.errors.");
      add("group", group);
      add("delivery.count", std::to_string(why.attempts));
      add("message", std::move(text));
      break;
    case letter_headers::spring:
      prefix = "kafka_dlt-";
      add("original-topic", out.topic);
      add("original-partition", protocol::header_number(out.partition));
      add("original-offset", protocol::header_number(out.offset));
      add("original-timestamp", protocol::header_number(out.timestamp));
      add("original-timestamp-type",
          out.timestamp_type == timestamp_type::create_time ? "CreateTime" : "LogAppendTime");
      add("original-consumer-group", group);
      add("exception-fqcn", std::move(type));
      add("exception-message", std::move(text));
      break;
    case letter_headers::connect:
      add_origin("__connect.errors.");
      add("exception.class.name", std::move(type));
      add("exception.message", std::move(text));
      break;
    case letter_headers::streams:
      add_origin("__streams.errors.");
      add("exception", std::move(type));
      add("message", std::move(text));
      break;
  }
  if (out.topic == to.topic && failed.headers().find(out.headers[own_headers].first))
    throw error(client_errc::invalid_state, "the consumer reads its own dead letters from " + to.topic);
  // With the record's old timestamp, retention could delete the letter at once.
  return {
      .topic = to.topic, .key = std::move(out.key), .value = std::move(out.value), .headers = std::move(out.headers)};
}

bool shorten_letter(record& letter, const error& failure) {
  const bool is_too_large = failure == client_errc::record_too_large || failure == broker_errc::message_too_large;
  return is_too_large && std::exchange(letter.headers.back().second, std::string()) != "";
}

void write_letter(const dead_letter_topic& to, record letter, letter_callback done) {
  const auto kept = std::make_shared<record>(std::move(letter));
  to.writer->enqueue(retained_message(*kept).get(), [to, kept, done = std::move(done)](const error& failure) {
    if (record shorter = failure ? *kept : record(); failure && shorten_letter(shorter, failure))
      return write_letter(to, std::move(shorter), done);
    done(failure);
  });
}

}  // namespace kafka::client
