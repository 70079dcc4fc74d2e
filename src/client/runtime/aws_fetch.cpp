// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/aws_fetch.hpp"

#include <chrono>
#include <utility>

#include "system/file.hpp"

namespace kafka::client {

namespace {

using std::chrono::system_clock;

/// Sends the requests of one aws_login, one after the other.
class aws_attempt : public std::enable_shared_from_this<aws_attempt> {
 public:
  aws_attempt(io::executor_ptr executor, std::shared_ptr<const net::http_fetch_options> options,
              net::aws_login_settings settings, const std::string& broker_host, fetched_token done)
      : executor_(std::move(executor)),
        options_(std::move(options)),
        login_(std::move(settings), options_->variables, broker_host),
        done_(std::move(done)) {}

  void start() { take(login_.start(system_clock::now(), system::home_of_account)); }

  void cancel() {
    done_ = nullptr;
    request_.reset();
  }

 private:
  void take(net::aws_login::step next) {
    if (next == net::aws_login::step::ask) {
      request_ = net::http_fetch(executor_, options_, login_.question(),
                                 [weak = weak_from_this()](const error& why, const net::http_answer& answer) {
                                   const auto self = weak.lock();
                                   if (!self || !self->done_) return;
                                   self->pause_ = answer.retry_after(system_clock::now());
                                   if (why) return self->take(self->login_.unanswered(why));
                                   self->take(self->login_.answered(answer, system_clock::now()));
                                 });
      return;
    }
    // Posted, because the result may be known before fetch_aws_token() returns.
    executor_->post([self = shared_from_this()] { self->finish(self->login_.failure(), self->login_.token()); });
  }

  void finish(const error& why, const bearer_token& token) {
    if (const fetched_token done = std::exchange(done_, nullptr)) done(why, token, pause_);
  }

  io::executor_ptr executor_;
  std::shared_ptr<const net::http_fetch_options> options_;
  net::aws_login login_;
  fetched_token done_;  // null after the call or a cancel
  std::shared_ptr<void> request_;
  std::chrono::milliseconds pause_{};
};

}  // namespace

std::shared_ptr<void> fetch_aws_token(const io::executor_ptr& executor,
                                      std::shared_ptr<const net::http_fetch_options> options,
                                      const net::aws_login_settings& settings, const std::string& broker_host,
                                      fetched_token done) {
  const auto made = std::make_shared<aws_attempt>(executor, std::move(options), settings, broker_host, std::move(done));
  made->start();
  return {made.get(), [made](void*) { made->cancel(); }};
}

}  // namespace kafka::client
