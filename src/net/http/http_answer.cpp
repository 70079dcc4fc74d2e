// SPDX-License-Identifier: Apache-2.0
#include "net/http/http_answer.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "net/sasl/dates.hpp"

namespace kafka::net {

namespace {

// The limit for a status, header or chunk size line. It bounds the work, because an incomplete line is searched for its
// end again after every read.
constexpr std::size_t line_bytes_max = 16U << 10U;

std::string_view without_padding(std::string_view text) noexcept {
  return trimmed(text, " \t");
}

/// Parses all of `text` as a number in `base`; false if it is anything else. A 64-bit number that does not fit in `out`
/// becomes SIZE_MAX, so that 32-bit systems also reject it as too large rather than as malformed.
bool read_size(std::string_view text, int base, std::size_t& out) noexcept {
  std::uint64_t number = 0;
  const auto [stop, problem] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  out = static_cast<std::size_t>(std::min<std::uint64_t>(number, SIZE_MAX));
  return problem == std::errc() && stop == text.data() + text.size();
}

}  // namespace

http_answer::http_answer(std::string peer, bool is_secure, unsigned mib_max)
    : peer_(std::move(peer)), is_secure_(is_secure), bytes_max_(std::size_t{mib_max} << 20U) {}

bool http_answer::received(std::string_view bytes) {
  if (state_ == state::complete) return true;
  if (bytes.size() > bytes_max_ - input_.size()) {
    fail_for_size();
    return true;
  }
  input_ += bytes;
  while (state_ != state::complete && advance()) {
  }
  return state_ == state::complete;
}

void http_answer::ended() {
  if (state_ == state::open_body) {
    body_ += rest();
    state_ = state::complete;
  } else if (state_ != state::complete) {
    const bool is_for_https = !is_secure_ && input_.size() == 0;
    fail(client_errc::connection_lost,
         is_for_https ? "the server closed the connection without a response; the port may require https"
                      : "the server closed the connection before the response was complete",
         is_for_https ? remedy::https : remedy::none);
  }
}

bool http_answer::advance() {
  switch (state_) {
    case state::head:
      return read_head();
    case state::sized_body:
      return read_sized_body();
    case state::chunk_size:
      return read_chunk_size();
    case state::chunk:
      return read_chunk();
    case state::open_body:
    case state::complete:
      break;
  }
  return false;
}

bool http_answer::take_line(std::string_view& line) {
  constexpr std::string_view line_end = "\r\n";
  const std::string_view searched = rest().substr(0, line_bytes_max + line_end.size());
  const std::size_t end = searched.find(line_end);
  if (end == std::string_view::npos) {
    if (searched.size() == line_bytes_max + line_end.size())
      fail(client_errc::limit_exceeded, "a line of the response is longer than 16 KiB");
    return false;
  }
  line = searched.substr(0, end);
  at_ += end + line_end.size();
  return true;
}

/// Parses the status line, one header, or the empty line that ends the headers.
bool http_answer::read_head() {
  // A peer that uses another protocol may never end its first line, so check the first bytes without waiting for that.
  // If only the first byte of a TLS alert has arrived, wait for the second, so that the error can suggest https.
  constexpr std::string_view begin = "HTTP/1.";
  constexpr std::string_view tls_alert = "\x15\x03";
  if (status_ == 0 && !begin.starts_with(rest().substr(0, begin.size())) && rest() != tls_alert.substr(0, 1)) {
    const bool is_tls_alert = rest().starts_with(tls_alert);
    fail(client_errc::malformed_response,
         is_tls_alert ? "the response is not HTTP; the port may require https" : "the response is not HTTP",
         is_tls_alert ? remedy::https : remedy::none);
    return false;
  }
  std::string_view line;
  if (!take_line(line)) return false;
  if (status_ == 0) {
    read_status(line);
  } else if (!line.empty()) {
    read_field(line);
  } else if (status_ < 200) {
    status_ = 0;  // "100 Continue" and the like: the actual response follows
  } else if (!has_body_) {
    state_ = state::complete;
  } else if (is_chunked_) {
    state_ = state::chunk_size;
  } else {
    state_ = is_sized_ ? state::sized_body : state::open_body;
  }
  return true;
}

void http_answer::read_status(std::string_view line) {
  std::size_t status = 0;
  if (!line.starts_with("HTTP/1.") || line.size() < 12 || line[8] != ' ' || !read_size(line.substr(9, 3), 10, status) ||
      status < 100 || status > 599) {
    return fail(client_errc::malformed_response, "the response is not HTTP");
  }
  status_ = static_cast<int>(status);
}

void http_answer::read_field(std::string_view line) {
  const std::size_t colon = std::min(line.find(':'), line.size());
  const std::string_view name = line.substr(0, colon);
  const std::string_view value = without_padding(line.substr(std::min(colon + 1, line.size())));
  if (equal_ignoring_case(name, "transfer-encoding")) {
    is_chunked_ = equal_ignoring_case(value, "chunked");
    if (!is_chunked_) fail(client_errc::malformed_response, "the response uses an unsupported transfer encoding");
  } else if (equal_ignoring_case(name, "content-length")) {
    is_sized_ = true;
    if (!read_size(value, 10, size_))
      fail(client_errc::malformed_response, "the Content-Length of the response is not a number");
    if (size_ > bytes_max_) fail_for_size();
  } else if (equal_ignoring_case(name, "retry-after")) {
    retry_after_ = value;
  }
}

bool http_answer::read_sized_body() {
  if (rest().size() < size_) return false;
  body_ += rest().substr(0, size_);
  state_ = state::complete;
  return false;
}

bool http_answer::read_chunk_size() {
  std::string_view line;
  if (!take_line(line)) return false;
  if (!read_size(without_padding(line.substr(0, line.find(';'))), 16, size_)) {
    fail(client_errc::malformed_response, "a chunk of the response has no valid size");
  } else if (size_ > bytes_max_) {
    fail_for_size();
  } else {
    state_ = size_ == 0 ? state::complete : state::chunk;
  }
  return true;
}

bool http_answer::read_chunk() {
  if (rest().size() < size_ + 2) return false;
  body_ += rest().substr(0, size_);
  if (rest().substr(size_, 2) != "\r\n")
    fail(client_errc::malformed_response, "a chunk of the response does not match its declared size");
  at_ += size_ + 2;
  if (state_ != state::complete) state_ = state::chunk_size;
  return true;
}

void http_answer::fail(client_errc code, std::string_view why, remedy mend) {
  if (!failure_) failure_ = error_parts::mended_by(mend, {code, peer_ + ": " + std::string(why)});
  state_ = state::complete;
}

void http_answer::fail_for_size() {
  fail(client_errc::limit_exceeded, "the response is larger than " + std::to_string(bytes_max_ >> 20U) + " MiB");
}

std::chrono::seconds http_answer::retry_after(std::chrono::system_clock::time_point now) const {
  constexpr std::chrono::seconds none{0};
  if (status_ != 429 && status_ != 503) return none;
  std::size_t count = 0;
  if (read_size(retry_after_, 10, count)) {
    return std::chrono::seconds(std::min<std::size_t>(count, std::chrono::seconds(retry_after_max).count()));
  }
  const auto date = read_http_date(retry_after_);
  return date ? std::clamp<std::chrono::seconds>(std::chrono::ceil<std::chrono::seconds>(*date - now), none,
                                                 retry_after_max)
              : none;
}

error http_answer::refusal(std::string_view words, std::chrono::system_clock::time_point now) const {
  std::string why = peer_ + " returned HTTP " + std::to_string(status_) + std::string(words);
  if (const auto pause = retry_after(now); pause.count() != 0) {
    why += "; retrying at " + iso_time(std::chrono::ceil<std::chrono::seconds>(now + pause));
  }
  const bool is_passing = status_ == 408 || status_ == 429 || status_ >= 500;
  if (is_passing)
    return error_parts::mended_by(status_ >= 500 ? remedy::retry_later : remedy::none,
                                  {client_errc::connect_failed, why});
  if (status_ == 407) why += ": the proxy requires a user name and password, as in http://USER:PASSWORD@HOST:PORT";
  if (status_ >= 300 && status_ < 400) why += ": redirects are not followed, so configure the target URL instead";
  const remedy mend = status_ == 401                     ? remedy::token_credentials
                      : status_ == 400 || status_ == 403 ? remedy::token_rights
                                                         : remedy::none;
  return error_parts::mended_by(mend, {client_errc::authentication_failed, why});
}

}  // namespace kafka::net
