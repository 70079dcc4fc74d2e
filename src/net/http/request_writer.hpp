// SPDX-License-Identifier: Apache-2.0
// Builds the text of an HTTP/1.1 request. Does no I/O.
#pragma once

#include <string_view>

#include <kafka/secret.hpp>

#include "base/secret_text.hpp"

namespace kafka::net {

/// Writes headers in the order of the calls, and leaves no copy of any part in memory. It escapes nothing: callers must
/// reject line breaks in their input, because only they can name the faulty setting in the error.
class request_writer {
 public:
  /// Writes the request line and the Host header.
  request_writer(std::string_view method, std::string_view target, std::string_view host);

  void header(std::string_view name, std::string_view value);
  /// Writes the Authorization header with a scheme such as Basic.
  void authorization(std::string_view scheme, std::string_view credentials);
  /// Writes the User-Agent header of this client.
  void user_agent();
  /// Writes headers that are already formatted, if there are any. The last one may lack its line end.
  void formatted_headers(std::string_view lines);

  /// Ends the headers and returns the whole request. Content-Length is the last header, unless the body is empty.
  [[nodiscard]] secret finish(std::string_view body = {}) &&;

 private:
  secret_text text_;
};

}  // namespace kafka::net
