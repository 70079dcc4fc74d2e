// SPDX-License-Identifier: Apache-2.0
#include "support/storm_watch.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <string_view>
#include <vector>

#include "protocol/registry.hpp"

namespace kafka::test {

namespace {

/// JSON names of fields that may change from attempt to attempt.
constexpr std::array<std::string_view, 9> changing = {"generationId",  "generationIdOrMemberEpoch",
                                                      "memberId",      "memberEpoch",
                                                      "producerId",    "producerEpoch",
                                                      "sessionId",     "sessionEpoch",
                                                      "throttleTimeMs"};

/// Removes the values of all members with this name from a line of JSON.
void cut(std::string& json, std::string_view name) {
  const std::string key = '"' + std::string(name) + "\":";
  for (std::size_t at = json.find(key); at != std::string::npos; at = json.find(key, at)) {
    at += key.size();
    std::size_t end = at;
    const bool is_text = json[at] == '"';
    if (is_text) end = json.find('"', at + 1) + 1;
    while (end < json.size() && json[end] != ',' && json[end] != '}' && json[end] != ']') ++end;
    json.erase(at, end - at);
  }
}

std::string text_of(const protocol::message_type* type, const shared_bytes& body, std::int16_t version) {
  protocol::any_message message(*type);
  if (message.decode(body, version)) return "(unreadable)";
  std::string out = message.to_json(version);
  for (const std::string_view name : changing) cut(out, name);
  return out;
}

}  // namespace

void storm_watch::sent(const net::request& request, std::string peer, steady_time now) {
  if (!request.expects_response) return;
  under_way_[request.id] = {request.key, request.version, std::move(peer), request.body, {}, now};
}

std::string storm_watch::answered(client::request_id id, const shared_bytes& body, steady_time now) {
  const auto found = under_way_.find(id);
  if (found == under_way_.end()) return {};
  exchange done = std::move(found->second);
  under_way_.erase(found);
  // A broker that delays its response to a fetch limits the rate itself.
  if (done.key == api_key::fetch && now > done.at) return {};
  done.answer = body;
  done.at = now;
  history& known = answered_[done.key];
  while (!known.last.empty() && known.last.front().at + std::chrono::seconds(1) <= now) known.last.pop_front();
  known.last.push_back(std::move(done));
  if (++known.fresh <= limit || known.last.size() <= limit) return {};
  known.fresh = 0;
  return judge(known.last);
}

std::string storm_watch::judge(const std::deque<exchange>& last) {
  // Responses are compared first, because printing the records of every Produce request would take most of the time.
  std::map<std::string, std::vector<const exchange*>> by_answer;
  for (const exchange& one : last)
    by_answer[text_of(protocol::find_response(one.key), one.answer, one.version)].push_back(&one);
  for (const auto& [answer, alike] : by_answer) {
    if (alike.size() <= limit) continue;
    std::map<std::string, std::size_t> seen;
    for (const exchange* one : alike) {
      const std::string question = text_of(protocol::find_request(one->key), one->request.flatten(), one->version);
      if (++seen[question] <= limit) continue;
      return "a storm: " + std::string(to_string(one->key)) + " v" + std::to_string(one->version) + " to " + one->peer +
             " was asked more than " + std::to_string(limit) +
             " times in a second\nquestion: " + question.substr(0, 500) + "\nanswer: " + answer.substr(0, 500);
    }
  }
  return {};
}

}  // namespace kafka::test
