// SPDX-License-Identifier: Apache-2.0
// One exchange of HTTP/1.1, as bytes. Pure.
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
#include "base/url.hpp"

namespace kafka::net {

struct http_request {
  http_url url = {};
  /// What errors call the server, such as "token endpoint idp.example".
  std::string peer = {};
  /// All bytes to send. They ask the server to close the connection after its response.
  secret text = {};
  /// Whether no proxy may see the request.
  bool is_direct = false;
  /// What errors call the server after its address.
  const char* role = "the token endpoint";
  /// The limit for the whole response, in MiB.
  unsigned response_mib_max = 1;
};

/// A response of limited size. Redirects are not followed.
class http_answer {
 public:
  /// `peer` begins the errors.
  http_answer(std::string peer, bool is_secure, unsigned mib_max = 1);

  /// The response to CONNECT: it ends with its head.
  void expect_no_body() noexcept { has_body_ = false; }

  /// Adds received bytes. True when the response has ended; the connection may then be closed.
  [[nodiscard]] bool received(std::string_view bytes);
  /// The connection was closed. Some responses only end that way.
  void ended();

  [[nodiscard]] const std::string& peer() const noexcept { return peer_; }
  /// After the end of the response: why it cannot be read. connection_lost (retriable), malformed_response,
  /// limit_exceeded.
  [[nodiscard]] const error& failure() const noexcept { return failure_; }
  [[nodiscard]] int status() const noexcept { return status_; }
  [[nodiscard]] bool is_good() const noexcept { return !failure_ && status_ >= 200 && status_ < 300; }
  [[nodiscard]] std::string_view body() const noexcept { return body_; }
  /// How long a busy peer wants to be left alone (Retry-After), at most retry_after_max. 0 if it does not say.
  [[nodiscard]] std::chrono::seconds retry_after(std::chrono::system_clock::time_point now) const;
  /// No peer is left alone for longer, whatever it says: the time may be a mistake, and clients wait for it.
  static constexpr std::chrono::minutes retry_after_max{10};
  /// The error for a status that is not good: retriable if the peer is busy or broken, otherwise
  /// authentication_failed. `words` explain it. Secrets that the peer may repeat must be gone from them.
  [[nodiscard]] error refusal(std::string_view words, std::chrono::system_clock::time_point now) const;

 private:
  enum class state : std::uint8_t { head, sized_body, open_body, chunk_size, chunk, complete };

  /// Parses as far as the received bytes allow. False when it needs more.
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
  std::size_t at_ = 0;  // the bytes before it are parsed
  state state_ = state::head;
  int status_ = 0;
  bool is_chunked_ = false;
  bool is_sized_ = false;
  bool has_body_ = true;
  std::string retry_after_;  // as the peer writes it
  std::size_t size_ = 0;     // of the body, or of the chunk
  secret_text body_;
  error failure_;
};

}  // namespace kafka::net
