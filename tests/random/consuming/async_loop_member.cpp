// SPDX-License-Identifier: Apache-2.0
// A group member that uses the asynchronous loops on a context with several threads. Other calls come from a strand of
// their own.
#include <utility>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <mutex>
#include <optional>
#include <set>
#include <thread>

#include <kafka/async_consumer.hpp>

#include "random/consuming/callback_calls.hpp"
#include "random/consuming/group_member.hpp"

namespace kafka::test {
namespace {

class async_loop_member final : public group_member {
 public:
  using group_member::group_member;

  [[nodiscard]] std::uint64_t successful_commits() const override { return client_->metrics().commits; }

 private:
  /// async_run follows an async_catch_up that has arrived.
  enum class loop : std::uint8_t { run, run_batches, catch_up };

  [[nodiscard]] bool ignores_stored_progress() const override { return habits_.retries; }
  void seek(const topic_partition& partition, position to) override { client_->seek(partition, to); }

  void consume(const std::stop_token& stop) override {
    constexpr const char* names[] = {"async_run", "async_run_batches", "async_catch_up"};
    note({name_, " uses ", names[static_cast<int>(loop_)], " with a concurrency of ", concurrency_});
    std::vector<std::jthread> threads;
    const auto work = boost::asio::make_work_guard(context_);
    client_.emplace(context_, config_);
    for (int left = between(2, 3); left > 0; --left) threads.emplace_back([this] { context_.run(); });
    post(&async_loop_member::run);
    while (!stop.stop_requested() && !is_ending_) {
      pass(500ms);
      if (!role_.is_reliable && chance(30)) post(&async_loop_member::act);
    }
    post(&async_loop_member::end);
    if (!pass_until([this] { return pending_ == 0; }, 100s)) broken("no-outcome", {"an operation of ", name_});
    const std::lock_guard lock(destruction_mutex_);
    client_.reset();
  }

  void post(void (async_loop_member::*step)()) {
    ++pending_;
    boost::asio::post(strand_, [this, step] {
      (this->*step)();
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

  void close(const std::string& caller) {
    if (has_closed_.exchange(true)) return;
    note({caller, " closes"});
    ++pending_;
    client_->async_close(10'000ms, [this](boost::system::error_code code) {
      has_failed_to_close_ = code.failed();
      --pending_;
    });
  }

  // --- on the loop's strand

  /// The judge sees only the part of a handler that does not suspend.
  class busy_key {
   public:
    busy_key(async_loop_member& of, const record_view& record) : of_(of), key_(record.partition(), record.key().str()) {
      if (!of.busy_keys_.insert(key_).second)
        broken("key-overlap", {of.name_, " handles two records of key ", key_.second, " at a time"});
      if (of.busy_keys_.size() > of.concurrency_) broken("key-overlap", {of.name_, " exceeds its concurrency"});
    }
    busy_key(const busy_key&) = delete;
    busy_key& operator=(const busy_key&) = delete;
    ~busy_key() { of_.busy_keys_.erase(key_); }

   private:
    async_loop_member& of_;
    const std::pair<std::int32_t, std::string> key_;
  };

  boost::asio::awaitable<void> handle(const record_view& record) {
    const busy_key busy(*this, record);
    if (retries(record, concurrency_ > 1)) co_return;
    const bool waits = chance(concurrency_ > 1 ? 90 : 50);
    if (waits) {
      // While one record stalls, the other handlers get far ahead.
      const bool stalls = concurrency_ > 1 && !role_.is_reliable && chance(5) && stalls_-- > 0;
      boost::asio::steady_timer timer(context_, stalls ? up_to(4s) : time_for(record));
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
    process(record, [&] {
      if (!waits) pass(time_for(record));
      if (calls_until_failure_-- == 0) throw callback_failure();
    });
    act_in_handler();
  }

  boost::asio::awaitable<void> handle_batch(const records& batch) {
    // Whatever ends the handler early, the whole batch comes again.
    try {
      boost::asio::steady_timer timer(context_, up_to(100ms));
      co_await timer.async_wait(boost::asio::use_awaitable);
      for_each_owned(batch, [this](const record_view& record) {
        if (retries(record)) return false;
        process(record, [&] {
          pass(time_for(record));
          if (calls_until_failure_-- == 0) throw callback_failure();
        });
        return true;
      });
    } catch (...) {
      for (const record_view& record : batch) plan_.judge.goes_back(role_.number, record.partition(), record.offset());
      throw;
    }
    act_in_handler();
  }

  void act_in_handler() {
    const std::string caller = "the handler of " + name_;
    if (habits_.commits_in_handler && chance(10)) commit(caller);
    if (habits_.keeps_alive && chance(15)) client_->keep_alive();
    if (chance(5)) rewind();
    if (habits_.ends_in_callback && chance(3)) {
      is_ending_ = true;
      chance(50) ? close(caller) : client_->stop();
    }
  }

  // --- on the strand of the other calls

  void run() {
    if (must_subscribe_.exchange(false)) client_->subscribe({history::topic});
    is_running_ = true;
    ++pending_;
    const async::consumer::run_options options{[this](const error& problem) { report(problem); }, concurrency_};
    const auto each = [this](const record_view& record) { return handle(record); };
    const auto all = [this](const records& batch) { return handle_batch(batch); };
    const auto complete = [this](boost::system::error_code, bool has_arrived = false) {
      on_end(has_arrived);
      --pending_;
    };
    auto done = boost::asio::bind_cancellation_slot(cancel_.slot(), boost::asio::bind_executor(strand_, complete));
    if (loop_ == loop::run_batches) return client_->async_run_batches(options, all, failure_, std::move(done));
    if (loop_ == loop::catch_up) return client_->async_catch_up(options, each, failure_, std::move(done));
    client_->async_run(options, each, failure_, std::move(done));
  }

  void on_end(bool has_arrived) {
    note({"the loop of ", name_, " ends: ", failure_});
    is_running_ = false;
    const bool was_cancelled = std::exchange(is_cancelled_, false) && failure_ == client_errc::cancelled;
    if (is_instance_conflict(plan_.cluster, failure_)) {
      report(failure_);
    } else if (failure_ == client_errc::handler_failed) {
      if (!habits_.alternates) is_ending_ = true;
    } else if (has_arrived) {
      loop_ = loop::run;
    } else if (!was_cancelled && !(is_ending_ && (!failure_ || failure_ == client_errc::closed))) {
      broken("loop-ends", {name_, ": ", failure_});
    }
    if (!is_ending_) return run();
    if (closes_) close(name_);
  }

  void act() {
    if (is_ending_) return;
    if (habits_.alternates && chance(30)) cancel();
    if (habits_.commits_in_listener && chance(50)) commit(name_);
    if (habits_.keeps_alive && chance(30)) client_->keep_alive();
    if (habits_.pauses && chance(50)) {
      note({name_, " pauses and resumes"});
      client_->pause({plan_.written.any_partition()});
      pass(up_to(300ms));
      client_->resume(plan_.written.partitions());
    }
    if (chance(10)) client_->wakeup();
  }

  void cancel() {
    using type = boost::asio::cancellation_type;
    note({name_, " cancels its loop"});
    is_cancelled_ = true;
    cancel_.emit(one_of({type::terminal, type::partial}));
  }

  void end() {
    is_ending_ = true;
    if (!is_running_) return;
    if (closes_ && chance(40)) return close(name_);
    chance(50) ? cancel() : client_->stop();
  }

  const std::size_t concurrency_ = one_of<std::size_t>({1, 1, 1, 1, 2, 4, 100});
  loop loop_ = concurrency_ > 1 ? loop::run : one_of({loop::run, loop::run_batches, loop::catch_up});
  int stalls_ = 2;
  std::set<std::pair<std::int32_t, std::string>> busy_keys_;
  boost::asio::io_context context_;
  boost::asio::any_io_executor strand_ = boost::asio::make_strand(context_);
  boost::asio::cancellation_signal cancel_;
  error failure_;
  bool is_running_ = false;
  bool is_cancelled_ = false;
  int calls_until_failure_ = role_.is_reliable || !chance(plan_.failing_percent) ? -1 : between(0, 20);
  /// Operations and posted steps.
  std::atomic<int> pending_ = 0;
  std::atomic<bool> is_ending_ = false;
  std::atomic<bool> has_closed_ = false;
  /// The listener must not use the consumer while it is destroyed.
  std::mutex destruction_mutex_;
  std::optional<async::consumer> client_;
};

}  // namespace

std::unique_ptr<group_member> make_async_loop_member(const group_plan& plan, member_role role) {
  return std::make_unique<async_loop_member>(plan, role);
}

}  // namespace kafka::test
