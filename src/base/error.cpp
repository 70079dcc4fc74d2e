// SPDX-License-Identifier: Apache-2.0
#include <kafka/error.hpp>

#include <algorithm>
#include <iterator>
#include <ostream>
#include <utility>

#include "base/error_parts.hpp"
#include "base/everlasting.hpp"

namespace kafka {

namespace {

struct client_error {
  std::string_view name;
  bool retriable;
  const char* sentence;
};

constexpr bool retriable = true;
constexpr bool lasting = false;

/// In order of their codes.
constexpr client_error table[] = {
    {"ok", lasting, "No error"},
    {"invalid_argument", lasting, "An argument is not valid"},
    {"invalid_config", lasting, "A configuration value is not valid"},
    {"closed", lasting, "The client is closed"},
    {"would_deadlock", lasting, "A blocking call from a client callback would deadlock"},
    {"invalid_state", lasting, "The call is not allowed in the current state"},
    {"cancelled", lasting, "The operation was cancelled"},
    {"buffer_full", retriable, "The buffer for unsent records is full"},
    {"record_too_large", lasting, "The record exceeds the maximum batch or request size"},
    {"unsupported_feature", lasting, "The library was built without this feature"},
    {"unsupported_version", lasting, "The broker does not support the required version of the request"},
    {"no_such_offset", lasting, "The position is outside the log, and no reset policy is set"},
    {"log_truncated", lasting, "Records that were read are no longer in the log"},
    {"topic_recreated", lasting, "The topic was deleted and recreated under the same name"},
    {"timed_out", retriable, "The operation did not finish before its deadline"},
    {"request_timed_out", retriable, "The broker did not respond to the request in time"},
    {"resolve_failed", retriable, "The host name could not be resolved"},
    {"connect_failed", retriable, "Could not connect to the broker"},
    {"connection_lost", retriable, "The connection to the broker was lost"},
    {"not_kafka", lasting, "The peer does not speak the Kafka protocol"},
    {"no_brokers", retriable, "No broker could be reached"},
    {"authentication_failed", lasting, "Authentication failed or a certificate was rejected"},
    {"malformed_response", lasting, "The response does not conform to the Kafka protocol"},
    {"corrupt_batch", lasting, "A record batch is corrupt"},
    {"limit_exceeded", lasting, "A size or count exceeds its limit"},
    {"value_not_encodable", lasting, "A value cannot be encoded in this version of the request"},
    {"lock_expired", lasting, "The acquisition lock on the record has expired"},
    {"handler_failed", lasting, "A handler or listener threw an exception"},
    {"out_of_memory", retriable, "The process could not allocate memory"},
    {"malformed_record", lasting, "The record does not conform to its schema"},
    {"incompatible_record", lasting, "The record does not fit the application's type"},
};

static_assert(std::size(table) == 1 + static_cast<std::size_t>(client_errc::incompatible_record));

const client_error* find(int code) noexcept {
  return code >= 0 && code < static_cast<int>(std::size(table)) ? &table[code] : nullptr;
}

class client_error_category final : public std::error_category {
 public:
  [[nodiscard]] const char* name() const noexcept override { return "kafka.client"; }
  [[nodiscard]] std::string message(int code) const override {
    const client_error* row = find(code);
    return row ? row->sentence : "Unknown client error " + std::to_string(code);
  }
};

/// Each copy of the library in a process has its own category objects, so ours are compared by name.
bool same_category(const std::error_category& one, const std::error_category& other) noexcept {
  if (one == other) return true;
  const std::string_view name = one.name();
  return name.starts_with("kafka.") && name == other.name();
}

error_class default_class(const std::error_code& code) noexcept {
  if (same_category(code.category(), broker_category())) {
    const auto broker = static_cast<broker_errc>(code.value());
    if (broker == broker_errc::transaction_abortable) return error_class::abortable;
    return is_retriable(broker) ? error_class::retriable : error_class::fatal;
  }
  if (same_category(code.category(), client_category())) {
    const client_error* row = find(code.value());
    return row && row->retriable ? error_class::retriable : error_class::fatal;
  }
  return error_class::fatal;
}

/// Appends the documented name of the code. For a foreign category, appends the category's name and the number.
void append_code_name(std::string& out, const std::error_code& code) {
  if (same_category(code.category(), broker_category())) {
    const auto broker = static_cast<broker_errc>(code.value());
    out += broker_error_name(broker);
    if (broker_error_name(broker) == "UNKNOWN_CODE") out.append("_").append(std::to_string(code.value()));
  } else if (const client_error* row =
                 same_category(code.category(), client_category()) ? find(code.value()) : nullptr) {
    out += row->name;
  } else {
    out.append(code.category().name()).append(":").append(std::to_string(code.value()));
  }
}

/// The fields of `why` with `subject` before its cause. An earlier subject becomes a part of the problem.
error_fields fields_about(std::string_view subject, const error& why, std::string_view separator) {
  error_fields out = error_parts::fields_of(why);
  out.problem = error_parts::problem_of(why);
  out.subject = subject;
  out.separator = why.cause().empty() ? std::string_view() : separator;
  return out;
}

}  // namespace

/// Shared by the copies of an error, and never changed.
struct error::detail {
  detail() = default;
  detail(const std::error_code& code, error_fields parts)
      : fields(std::move(parts)), cause(fields.subject + fields.separator + fields.problem + fields.advice) {
    if (!code) return;
    append_code_name(text, code);
    text.append(": ").append(code.message());
    if (cause.empty()) return;
    text.append(" (").append(cause).append(")");
    // A cause may contain text from a broker, which may have several lines.
    std::replace_if(text.begin(), text.end(), [](char one) { return one == '\n' || one == '\r'; }, ' ');
  }

  static const detail& of(const error& why) noexcept { return why.detail_ ? *why.detail_ : everlasting<detail>(); }

  error_fields fields;
  std::string cause;
  std::string text;
};

const std::error_category& client_category() noexcept {
  return everlasting<client_error_category>();
}

std::error_code make_error_code(client_errc code) noexcept {
  return {static_cast<int>(code), client_category()};
}

error::error(std::error_code code, std::string cause) : error(code, std::move(cause), default_class(code)) {}

error::error(std::error_code code, std::string cause, error_class severity, write_outcome outcome)
    : code_(code), severity_(severity), outcome_(outcome) {
  if (code_ || !cause.empty()) detail_ = std::make_shared<detail>(code_, error_fields{.problem = std::move(cause)});
}

std::string error::name() const {
  std::string out;
  if (code_) append_code_name(out, code_);
  return out;
}

const std::error_code& error::underlying_code() const noexcept {
  const std::error_code& underlying = detail::of(*this).fields.underlying;
  return underlying ? underlying : code_;
}

const std::optional<topic_partition>& error::partition() const noexcept {
  return detail::of(*this).fields.partition;
}

std::optional<std::int64_t> error::next_offset() const noexcept {
  return detail::of(*this).fields.next_offset;
}

const std::string& error::message() const noexcept {
  return detail::of(*this).text;
}

const std::string& error::cause() const noexcept {
  return detail::of(*this).cause;
}

bool error::is_in(const std::error_category& category) const noexcept {
  return same_category(code_.category(), category);
}

bool error::equals(const error& other) const noexcept {
  return has(other.code_) && severity_ == other.severity_ && outcome_ == other.outcome_ &&
         detail::of(*this).cause == detail::of(other).cause;
}

error error::with_context(std::string_view context) const {
  if (!code_) return *this;
  error_fields fields = fields_about(context, *this, ": ");
  fields.problem.insert(0, std::exchange(fields.subject, {}) + std::exchange(fields.separator, {}));
  return error_parts::with_fields(*this, std::move(fields));
}

error error::with_partition(const topic_partition& where, std::optional<std::int64_t> next) const {
  if (!code_) return *this;
  error_fields fields = error_parts::fields_of(*this);
  fields.partition = where;
  fields.next_offset = next;
  return error_parts::with_fields(*this, std::move(fields));
}

error error::with_severity(error_class severity) const {
  error out(*this);
  out.severity_ = severity;
  return out;
}

error error::with_outcome(write_outcome outcome) const {
  error out(*this);
  out.outcome_ = outcome;
  return out;
}

error error::about_file() const {
  error out(*this);
  out.concerns_file_ = true;
  return out;
}

error error::about_record() const {
  error out(*this);
  out.concerns_record_ = true;
  return out;
}

const error_fields& error_parts::fields_of(const error& why) noexcept {
  return error::detail::of(why).fields;
}

error error_parts::with_fields(const error& why, error_fields fields) {
  error out(why);
  out.detail_ = std::make_shared<error::detail>(why.code_, std::move(fields));
  return out;
}

error error_parts::about(std::string_view subject, const error& why, std::string_view separator) {
  return with_fields(why, fields_about(subject, why, separator));
}

error error_parts::rename_subject(const error& why, std::string name) {
  error_fields fields = fields_of(why);
  fields.subject = std::move(name);
  return with_fields(why, std::move(fields));
}

error error_parts::without_subject(const error& why) {
  if (subject_of(why).empty()) return why;
  error_fields fields = fields_of(why);
  fields.subject.clear();
  fields.separator.clear();
  return with_fields(why, std::move(fields));
}

error error_parts::without_partition(const error& why) {
  if (!why.partition()) return why;
  error_fields fields = fields_of(why);
  fields.partition.reset();
  fields.next_offset.reset();
  return with_fields(why, std::move(fields));
}

error error_parts::caused_by(const error& last, const error& why) {
  if (!last || !why) return why;
  error_fields fields = fields_of(why);
  fields.underlying = last.underlying_code();
  return with_fields(why, std::move(fields));
}

error error_parts::mended_by(remedy what, const error& why, std::string_view advice) {
  if (!why) return why;
  error_fields fields = fields_of(why);
  fields.remedy = what;
  fields.advice += advice;
  return with_fields(why, std::move(fields));
}

error error_parts::lacking_token(const error& why) {
  const error out = why.with_context("getting a token for OAUTHBEARER");
  error_fields fields = fields_of(out);
  fields.lacks_token = true;
  return with_fields(out, std::move(fields));
}

void client::throw_if_set(const error& failure) {
  if (failure) throw error(failure);
}

std::ostream& operator<<(std::ostream& out, const error& value) {
  return out << (value ? value.what() : "no error");
}

}  // namespace kafka
