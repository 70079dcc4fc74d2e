// SPDX-License-Identifier: Apache-2.0
#include "contract/stage.hpp"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <stdexcept>

#include <kafka/broker_errc.hpp>

#include "protocol/frame.hpp"
#include "protocol/messages/api_versions.hpp"

namespace kafka::contract {

namespace {

constexpr int silence_ms_max = 30'000;

protocol::api_versions ask_versions(const std::string& address) {
  connection link(address, "contract");
  protocol::api_versions_request request;
  request.client_software_name = "contract";
  request.client_software_version = "1";
  constexpr std::int16_t version = 3;
  protocol::encoded_message body;
  if (protocol::encode(request, version, body)) throw std::logic_error("ApiVersions cannot be encoded");
  link.send(request.api, version, body);
  shared_bytes received;
  protocol::api_versions_response response;
  if (!link.receive(request.api, version, received) || protocol::decode(received, version, response)) {
    throw std::runtime_error(address + " does not answer ApiVersions");
  }
  return protocol::api_versions(response);
}

/// All error codes in an answer, by the names of their fields.
void collect_errors(const tools::json_value& value, std::set<std::int16_t>& out) {
  if (const auto* list = value.get_if<tools::json_value::array>()) {
    for (const auto& one : *list) collect_errors(one, out);
  }
  if (const auto* members = value.get_if<tools::json_value::object>()) {
    for (const auto& [name, member] : *members) {
      const auto* number = member.get_if<tools::json_value::number>();
      const bool is_error = number && (name.ends_with("errorCode") || name.ends_with("ErrorCode"));
      if (is_error && number->text != "0") out.insert(static_cast<std::int16_t>(std::stoi(number->text)));
      collect_errors(member, out);
    }
  }
}

}  // namespace

// --- the stage -------------------------------------------------------------------------------------------------------

stage::stage(std::string broker_address, const fake_cluster_options& options) : embedded_(options) {
  addresses_ = {std::move(broker_address), embedded_.bootstrap_servers()};
  speaks_ = {ask_versions(addresses_.broker), ask_versions(addresses_.embedded)};
}

std::vector<std::int16_t> stage::versions(api_key key) const {
  const protocol::api_spec* ours = protocol::find_api(key);
  const auto broker = speaks_.broker.range(key);
  const auto embedded = speaks_.embedded.range(key);
  std::vector<std::int16_t> out;
  if (!ours || !broker || !embedded) return out;
  const std::int16_t last = std::min({ours->stable_max, broker->max, embedded->max});
  for (std::int16_t version = std::max({ours->versions.min, broker->min, embedded->min}); version <= last; ++version) {
    out.push_back(version);
  }
  return out;
}

void stage::begin(std::string script) {
  script_ = std::move(script);
  step_.clear();
  known_ = {};
}

void stage::compare(const protocol::api_spec& api, std::int16_t version, const both<answer>& answers) {
  ++found_.answers;
  found_.versions[api.key].insert(version);
  const auto note = [&](const std::string& what) {
    found_.differences.push_back(std::string(to_string(api.key)) + " v" + std::to_string(version) +
                                 (step_.empty() ? "" : ", " + step_) + ": " + what);
  };
  if (answers.broker.closed != answers.embedded.closed) {
    return note(answers.broker.closed ? "broker closes the connection, embedded answers " + answers.embedded.json
                                      : "broker answers " + answers.broker.json + ", embedded closes the connection");
  }
  if (answers.broker.closed) return;
  const auto broker = tools::parse_json(answers.broker.json);
  const auto embedded = tools::parse_json(answers.embedded.json);
  if (!broker || !embedded) throw std::logic_error("to_json wrote no JSON: " + answers.broker.json);
  std::set<std::int16_t> errors;
  collect_errors(*broker, errors);
  for (const std::int16_t code : errors) found_.refusals.emplace(api.key, code);
  // About share groups the embedded cluster has the same codes, but sentences of its own.
  const bool has_own_words = to_string(api.key).find("Share") != std::string_view::npos;
  for (const std::string& line : differences(*broker, *embedded, known_)) {
    if (!has_own_words || !line.substr(0, line.find(':')).ends_with("rrorMessage")) note(line);
  }
  if (answers.broker.batches == answers.embedded.batches) return;
  for (const side at : sides) {
    std::string all = at == side::broker ? "records: broker " : "records: embedded ";
    for (const std::string& one : answers[at].batches) all += one + ';';
    note(all);
  }
}

bool is_settling(const std::string& broker_json, const std::string& embedded_json) {
  using enum broker_errc;
  constexpr broker_errc transient[] = {
      coordinator_load_in_progress, coordinator_not_available,  not_coordinator,  concurrent_transactions,
      not_leader_or_follower,       unknown_topic_or_partition, unknown_topic_id, leader_not_available,
      rebalance_in_progress};
  return std::any_of(std::begin(transient), std::end(transient), [&](broker_errc code) {
    const std::string text = "rrorCode\":" + std::to_string(static_cast<int>(code));
    const auto has = [&](const std::string& json) {
      const std::size_t at = json.find(text);
      return at != std::string::npos && (json[at + text.size()] == ',' || json[at + text.size()] == '}');
    };
    return has(broker_json) && !has(embedded_json);
  });
}

// --- one connection --------------------------------------------------------------------------------------------------

connection::connection(const std::string& address, std::string client_id)
    : client_id_(std::move(client_id)), reader_(std::make_unique<protocol::frame_reader>()) {
  reader_->trust(64U << 20U);
  const std::size_t colon = address.rfind(':');
  addrinfo wanted{};
  wanted.ai_family = AF_INET;
  wanted.ai_socktype = SOCK_STREAM;
  wanted.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.substr(0, colon).c_str(), address.substr(colon + 1).c_str(), &wanted, &found) != 0) {
    throw std::runtime_error("not an address and a port: " + address);
  }
  descriptor_ = ::socket(found->ai_family, found->ai_socktype | SOCK_CLOEXEC, 0);
  const bool connected = ::connect(descriptor_, found->ai_addr, found->ai_addrlen) == 0;
  ::freeaddrinfo(found);
  if (connected) return;
  ::close(descriptor_);
  throw std::runtime_error("nobody listens on " + address);
}

connection::~connection() {
  ::close(descriptor_);
}

void connection::send(const protocol::api_spec& api, std::int16_t version, const protocol::encoded_message& body) {
  std::vector<std::byte> out;
  if (!protocol::append_request_prefix(out, api, version, 7, client_id_, body.size)) {
    throw std::logic_error("the request is too large");
  }
  for (const auto& piece : body.pieces) out.insert(out.end(), piece.span().begin(), piece.span().end());
  for (std::span<const std::byte> left = out; !left.empty();) {
    const auto sent = ::send(descriptor_, left.data(), left.size(), MSG_NOSIGNAL);
    if (sent <= 0) return;  // receive() finds out that the cluster hung up
    left = left.subspan(static_cast<std::size_t>(sent));
  }
}

bool connection::receive(const protocol::api_spec& api, std::int16_t version, shared_bytes& body) {
  shared_bytes frame;
  while (!reader_->next(frame)) {
    pollfd waiting{descriptor_, POLLIN, 0};
    if (::poll(&waiting, 1, silence_ms_max) != 1) {
      throw std::runtime_error("no answer to " + std::string(to_string(api.key)) + " v" + std::to_string(version));
    }
    const auto room = reader_->prepare();
    const auto count = ::recv(descriptor_, room.data(), room.size(), 0);
    if (count <= 0) return false;
    reader_->commit(static_cast<std::size_t>(count));
  }
  protocol::response_prefix prefix;
  if (protocol::read_response_prefix(frame, api.response_header_version(version), prefix)) {
    throw std::runtime_error("a response without a header");
  }
  body = frame.slice(prefix.body_offset);
  return true;
}

void let_pass(std::chrono::milliseconds time) {
  ::poll(nullptr, 0, static_cast<int>(time.count()));
}

}  // namespace kafka::contract
