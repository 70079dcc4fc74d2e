// SPDX-License-Identifier: Apache-2.0
#include "net/http/request_writer.hpp"

#include <string>

namespace kafka::net {

request_writer::request_writer(std::string_view method, std::string_view target, std::string_view host) {
  text_ += method;
  text_ += " ";
  text_ += target;
  text_ += " HTTP/1.1\r\n";
  header("Host", host);
}

void request_writer::header(std::string_view name, std::string_view value) {
  text_ += name;
  text_ += ": ";
  text_ += value;
  text_ += "\r\n";
}

void request_writer::authorization(std::string_view scheme, std::string_view credentials) {
  secret_text value;
  value += scheme;
  value += " ";
  value += credentials;
  header("Authorization", value);
}

void request_writer::user_agent() {
  header("User-Agent", "asio-kafka");
}

void request_writer::formatted_headers(std::string_view lines) {
  text_ += lines;
  if (!lines.empty() && !lines.ends_with("\r\n")) text_ += "\r\n";
}

secret request_writer::finish(std::string_view body) && {
  if (!body.empty()) header("Content-Length", std::to_string(body.size()));
  text_ += "\r\n";
  text_ += body;
  return text_;
}

}  // namespace kafka::net
