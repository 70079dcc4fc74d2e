// SPDX-License-Identifier: Apache-2.0
#include "random/sharing/member_client.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/thread_pool.hpp>
#include <future>
#include <optional>

#include <kafka/async.hpp>

#include "random/sharing/job_board.hpp"

namespace kafka::test {
namespace {

namespace asio = boost::asio;

template <class Client>
void make_quick_call(Client& client, std::size_t poll_records_max) {
  const int call = between(0, 3);
  if (call == 0) (void)client.metrics();
  if (call == 1) client.wakeup();
  if (call == 2) client.set_poll_records_max(chance(50) ? 1 : poll_records_max);
  if (call == 3) timed({"subscribe"}, 0ms, [&] { client.subscribe({job_board::topic}); });
}

class blocking_member_client final : public member_client {
 public:
  blocking_member_client(const consumer_config& config, const decision_handler& on_decided)
      : poll_records_max_(config.poll_records_max), client_(config, on_decided) {
    client_.subscribe({job_board::topic});
  }

  acquired_records poll(millis timeout, error& problem, const std::stop_token& stop) override {
    return client_.poll(timeout, problem, stop);
  }
  void run(const loop_plan& plan, const std::stop_token& stop) override {
    const auto handler = [&plan](const acquired_record& record) {
      pass(plan.begin(record));
      plan.end(record);
    };
    client_.run_parallel(plan.concurrency, handler, stop, plan.on_error);
  }
  void flush(millis timeout) override { client_.flush(timeout); }
  error close(millis timeout, const share_consumer::record_handler&) override { return client_.close(timeout); }
  [[nodiscard]] share_metrics metrics() const override { return client_.metrics(); }
  void call_without_waiting() override { make_quick_call(client_, poll_records_max_); }
  share_consumer* blocking() override { return &client_; }

 private:
  std::size_t poll_records_max_;
  share_consumer client_;
};

/// Starts and cancels operations on a strand of a context with several threads.
class async_member_client final : public member_client {
 public:
  async_member_client(const consumer_config& config, const decision_handler& on_decided)
      : poll_records_max_(config.poll_records_max), client_(std::in_place, pool_, config, on_decided) {
    client_->subscribe({job_board::topic});
  }
  ~async_member_client() override {
    client_.reset();
    pool_.join();
  }

  acquired_records poll(millis timeout, error& problem, const std::stop_token& stop) override {
    acquired_records out;
    await(stop, [&](const completion& done) {
      start_poll(timeout, problem, out, done);
      if (!chance(20)) return;
      pass(up_to(30ms));
      cancel();
    });
    if (problem == client_errc::cancelled) problem = {};
    return out;
  }
  void run(const loop_plan& plan, const std::stop_token& stop) override {
    const auto handler = [&](const acquired_record& record) { return handle(plan, record); };
    error failure;
    await(stop, [&](const completion& done) {
      client_->async_run({plan.concurrency, plan.on_error}, handler, failure,
                         asio::bind_cancellation_slot(signal_.slot(), asio::bind_executor(strand_, done)));
    });
    if (failure != client_errc::cancelled) raise(failure);
  }
  void flush(millis timeout) override {
    await({}, [&](const completion& done) {
      client_->async_flush(timeout, [done](boost::system::error_code code, const auto&) { done(code); });
    });
  }
  error close(millis timeout, const share_consumer::record_handler& receive) override {
    error failure;
    error problem;
    acquired_records last;
    await({}, [&](const completion& done) {
      const auto open = std::make_shared<int>(receive ? 2 : 1);
      const completion count = [open, done](boost::system::error_code code) {
        if (--*open == 0) done(code);
      };
      if (receive) start_poll(never, problem, last, count);
      pass(up_to(300ms));
      if (chance(50)) cancel();
      client_->async_close(timeout, failure, asio::bind_executor(strand_, count));
      pass(up_to(10ms));
    });
    for (const acquired_record& record : last) receive(record);
    return failure;
  }
  [[nodiscard]] share_metrics metrics() const override { return client_->metrics(); }
  void call_without_waiting() override { make_quick_call(*client_, poll_records_max_); }

 private:
  using completion = std::function<void(boost::system::error_code)>;

  /// Swallows a cancellation, so that only the loop can keep the job from being accepted.
  asio::awaitable<void> handle(const loop_plan& plan, const acquired_record& record) {
    if (const millis duration = plan.begin(record); duration > 0ms) {
      asio::steady_timer timer(pool_, duration);
      boost::system::error_code cancelled;
      co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, cancelled));
    }
    const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
    (state.cancelled() == asio::cancellation_type::none ? plan.end : plan.cancelled)(record);
  }

  void start_poll(millis timeout, error& problem, acquired_records& into, const completion& done) {
    const auto receive = [&into, done](boost::system::error_code code, acquired_records found) {
      into = std::move(found);
      done(code);
    };
    client_->async_poll(timeout, problem,
                        asio::bind_cancellation_slot(signal_.slot(), asio::bind_executor(strand_, receive)));
  }

  void cancel() {
    const bool is_terminal = chance(50);
    note({is_terminal ? "terminal" : "total", " cancellation"});
    signal_.emit(is_terminal ? asio::cancellation_type::terminal : asio::cancellation_type::total);
  }

  void await(const std::stop_token& stop, const std::function<void(const completion&)>& start) {
    const auto over = std::make_shared<std::promise<void>>();
    std::future<void> awaited = over->get_future();
    asio::post(strand_, [start, over] { start([over](boost::system::error_code) { over->set_value(); }); });
    const std::stop_callback on_stop(stop, [this] { asio::post(strand_, [this] { cancel(); }); });
    awaited.get();
  }

  std::size_t poll_records_max_;
  asio::cancellation_signal signal_;
  asio::thread_pool pool_{one_of<std::size_t>({2, 3})};
  asio::any_io_executor strand_ = asio::make_strand(pool_);
  std::optional<async::share_consumer> client_;
};

}  // namespace

std::unique_ptr<member_client> make_member_client(bool is_asynchronous, const consumer_config& config,
                                                  const decision_handler& on_decided) {
  if (is_asynchronous) return std::make_unique<async_member_client>(config, on_decided);
  return std::make_unique<blocking_member_client>(config, on_decided);
}

}  // namespace kafka::test
