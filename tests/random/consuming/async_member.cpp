// SPDX-License-Identifier: Apache-2.0
// A group member that uses async::consumer from a strand of a context with several threads. It makes its calls while a
// poll is pending, which may already have records that its handler has not received.
#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/strand.hpp>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

#include <kafka/async_consumer.hpp>

#include "random/consuming/group_member.hpp"

namespace kafka::test {
namespace {

class async_member final : public group_member {
 public:
  using group_member::group_member;

  [[nodiscard]] std::uint64_t successful_commits() const override { return client_->metrics().commits; }

 private:
  struct pending_seek {
    int ownership = 0;
    std::int64_t offset = 0;
  };

  void consume(const std::stop_token& stop) override {
    note({name_, " uses async_poll"});
    std::vector<std::jthread> threads;
    const auto work = boost::asio::make_work_guard(context_);
    client_.emplace(context_, config_);
    for (int left = between(2, 3); left > 0; --left) threads.emplace_back([this] { context_.run(); });
    post(&async_member::poll);
    while (!stop.stop_requested() && !is_ending_) {
      pass(500ms);
      if (!role_.is_reliable && chance(30)) post(&async_member::act);
    }
    post(&async_member::end);
    if (!pass_until([this] { return pending_ == 0; }, 100s)) broken("no-outcome", {"an operation of ", name_});
    // The listener runs on another strand, and must not use the consumer while it is destroyed.
    const std::lock_guard lock(destruction_mutex_);
    client_.reset();
  }

  void post(void (async_member::*step)()) {
    ++pending_;
    boost::asio::post(strand_, [this, step] {
      if (!is_ending_) (this->*step)();
      --pending_;
    });
  }

  void act_in_callback(const char* callback) override {
    const std::lock_guard lock(destruction_mutex_);
    if (!client_) return;
    if (habits_.has_slow_callbacks && chance(30)) pass(up_to(1s));
    if (habits_.commits_in_listener) commit(joined({callback, " of ", name_}));
  }

  void commit(const std::string& caller) {
    note({caller, " calls async_commit"});
    ++pending_;
    client_->async_commit(2000ms, [this](boost::system::error_code) { --pending_; });
  }

  // --- on the strand

  void poll() {
    is_interrupted_ = false;
    if (must_subscribe_.exchange(false)) client_->subscribe({history::topic});
    const auto on_records = [this](boost::system::error_code, const records& found) {
      if (poll_failure_ != client_errc::cancelled) report(poll_failure_);
      receive(found);
      if (!is_ending_) poll();
      --pending_;
    };
    ++pending_;
    client_->async_poll(
        one_of({1000ms, 20'000ms}), poll_failure_,
        boost::asio::bind_cancellation_slot(cancel_.slot(), boost::asio::bind_executor(strand_, on_records)));
  }

  void receive(const records& found) {
    if (found.empty()) return;
    for_each_owned(found, [this](const record_view& record) {
      judge_seek(record);
      if (!is_ending_ && retries(record)) return false;
      process(record, [&] { pass(time_for(record)); });
      if (habits_.keeps_alive && !is_ending_ && chance(15)) client_->keep_alive();
      return true;
    });
    if (--polls_left_ == 0) post(&async_member::end);
    if (!role_.is_reliable && chance(40)) post(&async_member::act);
  }

  void seek(const topic_partition& partition, position to) override {
    const int ownership = plan_.judge.ownership_of(role_.number, partition.partition);
    client_->seek(partition, to);
    seeks_[partition.partition] = {ownership, to.value()};
  }

  void judge_seek(const record_view& record) {
    const auto sought = seeks_.extract(record.partition());
    if (!sought || sought.mapped().ownership != plan_.judge.ownership_of(role_.number, record.partition())) return;
    const std::int64_t offset = sought.mapped().offset;
    if (record.offset() < offset || record.offset() > plan_.written.first_from(record.partition(), offset))
      broken("ignored-seek", {name_, " gets ", record.partition(), "/", record.offset(), " after a seek to ", offset});
  }

  void act() {
    pass(up_to(200ms));
    if (chance(30)) cancel();
    if (chance(50)) rewind();
    if (habits_.commits_in_handler && chance(50)) commit(name_);
    if (habits_.keeps_alive && chance(30))
      timed({name_, " calls keep_alive"}, never, [this] { client_->keep_alive(); });
    if (habits_.pauses && chance(50)) {
      note({name_, " pauses and resumes"});
      client_->pause({plan_.written.any_partition()});
      post(&async_member::resume);
    }
    if (habits_.makes_forbidden_calls && !is_interrupted_ && chance(50)) poll_twice();
    if (chance(10)) wake_up();
    pass(up_to(200ms));
  }

  void resume() { client_->resume(plan_.written.partitions()); }

  void wake_up() {
    is_interrupted_ = true;
    note({name_, " calls wakeup"});
    client_->wakeup();
  }

  void cancel() {
    is_interrupted_ = true;
    note({name_, " cancels its poll"});
    cancel_.emit(boost::asio::cancellation_type::terminal);
  }

  void poll_twice() {
    note({name_, " starts a second poll"});
    ++pending_;
    const auto failure = std::make_shared<error>();
    client_->async_poll(1000ms, *failure, [this, failure](boost::system::error_code, const records&) {
      if (*failure != client_errc::invalid_state)
        broken("forbidden-call", {"the second poll of ", name_, " ends with: ", *failure});
      --pending_;
    });
  }

  void end() {
    is_ending_ = true;
    pass(up_to(200ms));
    if (!closes_ || chance(60)) cancel();
    if (!closes_) return;
    note({name_, " closes"});
    ++pending_;
    client_->async_close(10'000ms, [this](boost::system::error_code code) {
      has_failed_to_close_ = code.failed();
      --pending_;
    });
    pass(up_to(200ms));
  }

  boost::asio::io_context context_;
  boost::asio::any_io_executor strand_ = boost::asio::make_strand(context_);
  boost::asio::cancellation_signal cancel_;
  error poll_failure_;
  /// The poll was cancelled or woken up, so it no longer waits and another one may start.
  bool is_interrupted_ = false;
  std::map<std::int32_t, pending_seek> seeks_;
  int polls_left_ = role_.is_reliable || !chance(plan_.failing_percent) ? -1 : between(1, 4);
  /// Operations and posted steps.
  std::atomic<int> pending_ = 0;
  std::atomic<bool> is_ending_ = false;
  std::mutex destruction_mutex_;
  std::optional<async::consumer> client_;
};

}  // namespace

std::unique_ptr<group_member> make_async_member(const group_plan& plan, member_role role) {
  return std::make_unique<async_member>(plan, role);
}

}  // namespace kafka::test
