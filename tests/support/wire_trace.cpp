// SPDX-License-Identifier: Apache-2.0
#include "support/wire_trace.hpp"

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <iostream>
#include <map>
#include <string>
#include <utility>
#include <variant>

#include "protocol/registry.hpp"

namespace kafka::test::wire_trace {
namespace {

bool is_on() {
  static const bool on = std::getenv("KAFKA_SIM_TRACE") != nullptr;  // NOLINT(concurrency-mt-unsafe): nothing sets it
  return on;
}

/// The key and the version of each request that awaits its response.
auto& awaited() {
  static std::map<std::pair<const void*, net::request_id>, std::pair<api_key, std::int16_t>> all;
  return all;
}

std::ostream& begin_line(const void* who, steady_time now) {
  static std::map<const void*, std::size_t> numbers;
  return std::cerr << std::chrono::duration_cast<std::chrono::milliseconds>(now.time_since_epoch()).count()
                   << " client " << numbers.try_emplace(who, numbers.size() + 1).first->second << ' ';
}

std::string text_of(const protocol::message_type& type, const shared_bytes& body, std::int16_t version) {
  protocol::any_message message(type);
  return std::string(type.name) + ' ' + (message.decode(body, version) ? "(unreadable)" : message.to_json(version));
}

}  // namespace

void sent(const void* who, const net::request& request, std::string_view peer, steady_time now) {
  if (!is_on()) return;
  awaited()[{who, request.id}] = {request.key, request.version};
  begin_line(who, now) << "> " << peer << " #" << request.id << ' '
                       << text_of(*protocol::find_request(request.key), request.body.flatten(), request.version)
                       << '\n';
}

void heard(const void* who, const net::connection_event& event, std::string_view peer, steady_time now) {
  if (!is_on()) return;
  if (const auto* response = std::get_if<net::event::response>(&event)) {
    const auto [key, version] = awaited().extract({who, response->id}).mapped();
    begin_line(who, now) << "< " << peer << " #" << response->id << ' '
                         << text_of(*protocol::find_response(key), response->body, version) << '\n';
  } else if (const auto* failed = std::get_if<net::event::request_failed>(&event)) {
    begin_line(who, now) << "< " << peer << " #" << failed->id << " failed: " << failed->why.message() << '\n';
  } else if (const auto* closed = std::get_if<net::event::closed>(&event)) {
    begin_line(who, now) << "< " << peer << " closed: " << closed->why.message() << '\n';
  }
}

void logged(const void* who, std::string_view line, steady_time now) {
  if (is_on()) begin_line(who, now) << "log: " << line << '\n';
}

}  // namespace kafka::test::wire_trace
