// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/dead_letters/letter_reader.hpp"

#include <algorithm>
#include <type_traits>

#include "base/text.hpp"
#include "client/progress/letter_styles.hpp"

namespace kafka::cli::letters {
namespace {

using client::letter_style;
using client::style_of;

constexpr std::size_t topic_name_bytes_max = 249;
constexpr std::size_t group_id_bytes_max = 32'767;
/// More than any writer adds. It bounds the search for repeated names.
constexpr std::size_t set_size_max = 64;

/// The style of the last header that names a topic. Null if there is none.
const letter_style* last_style(const header_range& headers) {
  const letter_style* found = nullptr;
  for (const header& each : headers) {
    for (const letter_style& style : client::letter_styles) {
      if (each.key.starts_with(style.prefix) && each.key.substr(style.prefix.size()) == style.topic) found = &style;
    }
  }
  return found;
}

/// The last set among the headers of one style. No name occurs twice in a set.
class header_set {
 public:
  header_set(const letter_style& style, std::span<const header> all) : style_(style) {
    while (set_.size() < std::min(all.size(), set_size_max)) {
      const std::span<const header> longer = all.last(set_.size() + 1);
      if (has(longer.front().key)) break;
      set_ = longer;
    }
  }

  [[nodiscard]] bool has(std::string_view name) const { return find(name) != set_.end(); }

  /// Empty if the header is missing or null.
  [[nodiscard]] std::string_view text(std::string_view name) const {
    const auto found = find(name);
    return found == set_.end() || name.empty() ? std::string_view() : found->value.view();
  }

  template <class Number>
  [[nodiscard]] std::optional<Number> number(std::string_view name) const {
    const std::string_view value = text(name);
    if (!style_.has_binary_numbers) return parse_integer<Number>(value);
    if (value.size() != sizeof(Number)) return std::nullopt;
    std::make_unsigned_t<Number> bits = 0;
    for (const char byte : value) bits = bits << 8U | static_cast<unsigned char>(byte);
    return static_cast<Number>(bits);
  }

  /// Only Kafka's own Connect and Streams write these headers. They give the letter the record's timestamp, whereas
  /// this library gives it the time of writing.
  [[nodiscard]] bool is_from_connect() const { return is_in(letter_headers::connect) && has("connector.name"); }
  [[nodiscard]] bool is_from_streams() const { return is_in(letter_headers::streams) && has("stacktrace"); }
  /// A broker's letter looks like one of release 0.12.0. Later releases add the timestamp.
  [[nodiscard]] bool may_be_from_broker() const { return is_in(letter_headers::kafka) && !has(style_.timestamp); }

 private:
  [[nodiscard]] std::span<const header>::iterator find(std::string_view name) const {
    return std::ranges::find(set_, name, &header::key);
  }
  [[nodiscard]] bool is_in(letter_headers style) const { return &style_ == &style_of(style); }

  const letter_style& style_;
  std::span<const header> set_;
};

/// For a letter without a header for it.
timestamp_ms kept_timestamp(const record_view& record, const header_set& set) {
  if (record.timestamp_type() != timestamp_type::create_time) return -1;
  return set.is_from_connect() || set.is_from_streams() ? record.timestamp() : -1;
}

/// Brokers copy a record only with errors.deadletterqueue.copy.record.enable, and Streams only while it has the bytes.
/// Both otherwise leave out the key too, which a tombstone has.
bool has_record(const record_view& record, const header_set& set, std::span<const header> own) {
  if (!record.key().is_null() || !record.value().is_null()) return true;
  if (set.may_be_from_broker()) return !own.empty();
  return !set.is_from_streams();
}

}  // namespace

std::optional<letter> letter_reader::read(const record_view& record) {
  const letter_style* style = last_style(record.headers());
  if (!style) return std::nullopt;
  styled_.clear();
  own_.clear();
  for (const header& each : record.headers()) {
    if (each.key.starts_with(style->prefix)) {
      styled_.push_back({each.key.substr(style->prefix.size()), each.value});
    } else {
      own_.push_back(each);
    }
  }
  const header_set set(*style, styled_);
  const std::string_view message = set.text(style->message);
  const letter found{.topic = set.text(style->topic),
                     .partition = set.number<std::int32_t>(style->partition).value_or(-1),
                     .offset = set.number<std::int64_t>(style->offset).value_or(-1),
                     .timestamp = set.number<timestamp_ms>(style->timestamp).value_or(kept_timestamp(record, set)),
                     .group = set.text(style->group),
                     .reason = message.empty() ? set.text(style->exception_type) : message,
                     .has_record = has_record(record, set, own_),
                     .may_lack_headers = set.is_from_streams() && own_.empty(),
                     .own_headers = own_};
  if (found.topic.empty() || found.partition < 0 || found.offset < 0) return std::nullopt;
  if (found.topic.size() > topic_name_bytes_max || found.group.size() > group_id_bytes_max) return std::nullopt;
  return found;
}

}  // namespace kafka::cli::letters
