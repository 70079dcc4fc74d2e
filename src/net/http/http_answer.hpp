// SPDX-License-Identifier: Apache-2.0
// An HTTP/1.1 request, and the parser for its response. Does no I/O.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>

#include "base/error_parts.hpp"
#include "base/secret_text.hpp"
#include "base/syntax/url.hpp"

namespace kafka::net {

struct http_request {
  http_url url = {};
  /// The name of the server in error messages, such as "token endpoint idp.example".
  std::string peer = {};
  /// The complete request. Its headers tell the server to close the connection after the response.
  secret text = {};
  /// If true, the request bypasses any proxy that the environment names.
  bool is_direct = false;
  /// Describes the server in the error for a read timeout: "HOST:PORT: the token endpoint did not respond ...".
  const char* role = "the token endpoint";
  /// The limit for the whole response, in MiB.
  unsigned response_mib_max = 1;
  /// Lowers the read timeout for this request.
  std::chrono::milliseconds read_timeout_max = std::chrono::milliseconds::max();
};

/// Parses an HTTP response of limited size. Redirects are not followed.
class http_answer {
 public:
  /// `peer` is the name of the server, with which each error message begins. `mib_max` limits the response, in MiB.
  http_answer(std::string peer, bool is_secure, unsigned mib_max = 1);

  /// Makes the response end after its headers, as the response to CONNECT does.
  void expect_no_body() noexcept { has_body_ = false; }

  /// Adds received bytes. True when the response has ended; the connection may then be closed.
  [[nodiscard]] bool received(std::string_view bytes);
  /// Call it when the connection has closed. That ends a body without a declared length; any other incomplete response
  /// fails.
  void ended();

  [[nodiscard]] const std::string& peer() const noexcept { return peer_; }
  /// Why the response cannot be read, once it has ended: connection_lost (retriable), malformed_response or
  /// limit_exceeded.
  [[nodiscard]] const error& failure() const noexcept { return failure_; }
  [[nodiscard]] int status() const noexcept { return status_; }
  [[nodiscard]] bool is_good() const noexcept { return !failure_ && status_ >= 200 && status_ < 300; }
  [[nodiscard]] std::string_view body() const noexcept { return body_; }
  /// How long to wait before a retry, from the Retry-After header of a 429 or 503 response. At most `retry_after_max`,
  /// and 0 without such a header.
  [[nodiscard]] std::chrono::seconds retry_after(std::chrono::system_clock::time_point now) const;
  /// The upper limit for Retry-After. A longer time may be a mistake of the server, and would stall the client.
  static constexpr std::chrono::minutes retry_after_max{10};
  /// The error for a status other than 2xx: the retriable connect_failed for 408, 429 and 5xx, otherwise
  /// authentication_failed. `words` is appended to the message, so the caller must first remove any secrets that the
  /// server may have repeated in it.
  [[nodiscard]] error refusal(std::string_view words, std::chrono::system_clock::time_point now) const;

 private:
  enum class state : std::uint8_t { head, sized_body, open_body, chunk_size, chunk, complete };

  /// Parses the next part of the response: a line, a chunk or the body. Returns false if there is nothing more to parse
  /// until further bytes arrive.
  bool advance();
  /// False if the line is not complete yet, or too long.
  bool take_line(std::string_view& line);
  bool read_head();
  void read_status(std::string_view line);
  void read_field(std::string_view line);
  bool read_sized_body();
  bool read_chunk_size();
  bool read_chunk();
  void fail(client_errc code, std::string_view why, remedy mend = remedy::none);
  void fail_for_size();
  [[nodiscard]] std::string_view rest() const noexcept { return input_.view().substr(at_); }

  std::string peer_;
  bool is_secure_;
  std::size_t bytes_max_;
  secret_text input_;
  std::size_t at_ = 0;  // how many bytes of `input_` have been parsed
  state state_ = state::head;
  int status_ = 0;
  bool is_chunked_ = false;
  bool is_sized_ = false;
  bool has_body_ = true;
  std::string retry_after_;  // the unparsed value of the Retry-After header
  std::size_t size_ = 0;     // the declared size of the body, or of the current chunk
  secret_text body_;
  error failure_;
};

}  // namespace kafka::net
