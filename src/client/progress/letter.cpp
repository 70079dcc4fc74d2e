// SPDX-License-Identifier: Apache-2.0
#include "client/progress/letter.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/syntax/utf8.hpp"
#include "client/progress/letter_styles.hpp"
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

/// Gives a copy of the failed record the headers of this style. The last one has the message: shorten_letter() relies
/// on that.
void set_letter_headers(record& copy, const letter_style& style, const letter_reason& why) {
  std::erase_if(copy.headers, [&](const auto& one) { return one.first.starts_with(style.prefix); });
  const auto add = [&](std::string_view name, std::string value) {
    if (!name.empty()) copy.headers.emplace_back(std::string(style.prefix).append(name), std::move(value));
  };
  const auto add_number = [&](std::string_view name, auto number) {
    add(name, style.has_binary_numbers ? protocol::header_number(number) : std::to_string(number));
  };
  failure_text text = describe(why);
  add(style.topic, copy.topic);
  add_number(style.partition, copy.partition);
  add_number(style.offset, copy.offset);
  add_number(style.timestamp, copy.timestamp);
  add(style.timestamp_type, copy.timestamp_type == timestamp_type::create_time ? "CreateTime" : "LogAppendTime");
  add(style.group, std::string(why.group));
  add_number(style.attempts, why.attempts);
  add(style.exception_type, std::move(text.exception_type));
  add(style.message, std::move(text.message));
}

}  // namespace

record make_letter(const dead_letter_topic& to, const record_view& failed, const letter_reason& why) {
  const letter_style& style = style_of(to.headers);
  const bool is_letter = failed.headers().find(std::string(style.prefix).append(style.topic)).has_value();
  if (is_letter && failed.topic() == to.topic)
    throw error(client_errc::invalid_state, "the consumer reads its own dead letters from " + to.topic);

  record copy = failed.retain();
  set_letter_headers(copy, style, why);
  // The timestamp is only in a header, because with the record's old one, retention could delete the letter at once.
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
