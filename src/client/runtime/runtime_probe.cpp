// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/runtime_probe.hpp"

#include <variant>

#include "base/deadline.hpp"
#include "client/runtime/system_resources.hpp"

namespace kafka::client {

namespace {

constexpr net::connection_id only_connection = 1;

}  // namespace

void waiting_loop::waker::operator()() const {
  loop->post([] {});
}

waiting_loop::waiting_loop(const std::stop_token& stop, steady_time ends)
    : loop_(with_system_resources([] { return std::make_unique<io::loop>(); })),
      stop_(stop),
      ends_(ends),
      wake_(stop, waker{executor().get()}) {}

bool waiting_loop::pause(std::chrono::milliseconds length) {
  const steady_time over = deadline_after(std::chrono::steady_clock::now(), length);
  if (over >= ends_) return false;
  static_cast<void>(until([] { return false; }, over));
  return true;
}

probe::probe(waiting_loop& loop, std::shared_ptr<const net::connection_options> options, const node& server,
             net::broker_identity meant, std::vector<std::string> addresses,
             std::shared_ptr<net::endpoint_memory> memory)
    : loop_(loop),
      memory_(std::move(memory)),
      names_(loop.executor(),
             [known = net::resolution{std::move(addresses), {}}](const std::string&) { return known; }),
      connection_(std::make_shared<net::connection>(loop.executor(), std::move(options), memory_, only_connection,
                                                    server.host, server.port, std::move(meant))) {
  connection_->open(*this, names_);
}

probe::~probe() {
  connection_->detach();
}

void probe::on_event(net::connection_id, net::connection_event& what) {
  if (auto* got = std::get_if<net::event::response>(&what)) answer_ = std::move(got->body);
  if (const auto* closed = std::get_if<net::event::closed>(&what)) {
    end_ = closed->why ? closed->why : error(client_errc::connection_lost, "the connection was closed");
  }
}

error probe::exchange(net::request question, std::chrono::milliseconds timeout, shared_bytes& answer) {
  question.deadline = deadline_after(std::chrono::steady_clock::now(), timeout);
  answer_.reset();
  connection_->send(std::move(question));
  if (!loop_.until([this] { return answer_ || end_; }))
    return {client_errc::timed_out, "no response before the timeout"};
  if (!answer_) return end_;
  answer = std::move(*answer_);
  return {};
}

}  // namespace kafka::client
