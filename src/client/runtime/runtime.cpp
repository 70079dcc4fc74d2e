// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/runtime.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/pool_sweeper.hpp"
#include "base/process.hpp"
#include "client/cluster/outages/silence_rule.hpp"
#include "client/config/config_table.hpp"
#include "client/runtime/alarm.hpp"
#include "client/runtime/canonical_names.hpp"
#include "client/runtime/credentials_watch.hpp"
#include "client/runtime/inherited.hpp"
#include "client/runtime/runtime_connections.hpp"
#include "client/runtime/runtime_loop.hpp"
#include "client/runtime/system_resources.hpp"
#include "client/runtime/thread_start.hpp"
#include "net/connection_pool.hpp"
#include "net/tls_workers.hpp"
#include "system/thread.hpp"

namespace kafka::client {

namespace {

/// A broker that does not respond to the terminating push must not use up the whole timeout of a close.
constexpr auto last_push_wait_max = std::chrono::seconds(1);

runtime_options with_bounded_waits(runtime_options options) {
  bound_waits(options.connection);
  return options;
}

/// The driver itself. Everything except post, wake, wake_by, inside and shut_down happens on `strand_`.
class driver final : public runtime, public net::connection_observer, public std::enable_shared_from_this<driver> {
 public:
  driver(io::executor_ptr strand, runtime_options options)
      : strand_(std::move(strand)),
        options_(with_bounded_waits(std::move(options))),
        meter_(options_.client_id, options_.connection.on_request, options_.log, monitor_) {
    connecting_ = make_connection_supply(options_, strand_);
    if (options_.observer) options_.observer->prepare(connecting_.options);
    credentials_.watch([tls = connecting_.options.tls, has_new_password = std::move(connecting_.has_new_password)] {
      return (tls && tls->has_changed()) || (has_new_password && has_new_password());
    });
  }

  void sweep(buffer_pool& pool) override { sweeper_.add(pool); }
  void share_tls_with(net::tls_workers::outlet workers) override {
    if (connecting_.options.tls) connecting_.options.workers = std::make_shared<net::tls_workers>(std::move(workers));
  }

  void start(std::unique_ptr<core> machine, action_sink sink) override {
    alarm_ = std::make_shared<alarm>(strand_, [running = weak_from_this()] {
      if (const auto alive = running.lock()) alive->begin(event::tick{});
    });
    core_ = std::move(machine);
    monitor_.start(core_->silence());
    if (options_.observer) options_.observer->prepare(core_->telemetry());
    core_->take_back_with([this](connection_id connection, request_id request) {
      if (!pool_ || !pool_->take_back(connection, request)) return false;
      meter_.forget(request);
      if (options_.observer) {
        options_.observer->on_event(
            connection, net::event::request_failed{request, client_errc::cancelled, write_outcome::not_written});
      }
      return true;
    });
    sink_ = std::move(sink);
    if (connecting_.tokens) {
      connecting_.tokens->on_wait([running = weak_from_this()](const error& why, bool has_failed) {
        if (const auto alive = running.lock()) alive->post(event::login_awaited{why, has_failed}, {});
      });
    }
    strand_->dispatch([self = shared_from_this()] {
      const net::resolve_function resolve = self->connecting_.options.resolve;
      self->pool_ = std::make_unique<net::connection_pool>(self->strand_, std::move(self->connecting_.options), *self);
      self->sweeper_.add(self->pool_->response_buffers());
      const connection_config& connection = self->options_.connection;
      if (connection.canonical_bootstrap_servers && connection.socks5_proxy.empty())
        return self->look_up_bootstrap_servers(resolve);
      self->step(self->options_.observer ? self->options_.observer->on_start() : any_event(event::tick{}));
    });
  }

  void post(any_event event, std::stop_token stop) override {
    strand_->post([self = shared_from_this(), event = std::move(event), stop = std::move(stop)]() mutable {
      if (!stop.stop_requested()) self->begin(std::move(event));
    });
  }

  void wake_by(steady_time when) override { alarm_->ring_by(when); }
  void wake_at(steady_time when) override { sink_due_ = std::min(sink_due_, when); }

  void call(std::function<void()> what) override {
    strand_->post([self = shared_from_this(), what = std::move(what)] { what(); });
  }

  void wake() override {
    if (wake_pending_.exchange(true, std::memory_order_acq_rel)) return;
    strand_->post([self = shared_from_this()] {
      // Reads what wake() has written, so that this tick sees everything that callers did before it. A store would not
      // ensure that: what follows it may be read before others see it.
      self->wake_pending_.exchange(false, std::memory_order_acq_rel);
      self->begin(event::tick{});
    });
  }

  const traffic_meter& meter() const override { return meter_; }
  void measure(const system::thread& io_thread) noexcept { meter_.measure(io_thread); }

  bool inside() const override { return strand_->inside(); }
  io::executor& strand() const override { return *strand_; }

  /// Whether nothing is in flight, nor due within this time. Only for the thread that runs the strand, also between two
  /// handlers.
  [[nodiscard]] bool is_quiet(std::chrono::milliseconds within) const {
    return pool_ && core_ && pool_->is_idle() && deadline() > std::chrono::steady_clock::now() + within;
  }

  void shut_down(error why, std::function<void()> done, steady_time push_by) override {
    strand_->post([self = shared_from_this(), why = std::move(why), done = std::move(done), push_by] {
      if (const auto pushing = self->last_push_.lock()) {
        pushing->then.push_back(done);
        return pushing->timer->cancel();
      }
      if (self->core_ && !self->is_closed_) {
        self->step(event::closed{why});
        self->is_closed_ = true;
        self->bootstrap_names_.reset();
        self->meter_.on_end(why);
        self->monitor_.on_end();
        if (self->await_last_push(push_by, done)) return;
        self->end();
      }
      if (done) done();
    });
  }

  void ask_instance_id(event::instance_id_wanted wanted, instance_id_callback done, std::stop_token stop) override {
    call([this, wanted, done = std::move(done), stop = std::move(stop)] {
      if (stop.stop_requested()) return done(client_errc::cancelled, {});
      if (!pool_ || is_closed_) return done({client_errc::closed, "the client was closed"}, {});
      id_calls_.emplace(wanted.operation, done);
      begin(wanted);
    });
  }

  void on_event(net::connection_id connection, net::connection_event& what) override {
    const bool is_check = broker_monitor::is_check(connection);
    if (options_.observer && !is_closed_ && !is_check) options_.observer->on_event(connection, what);
    if (!is_closed_ && !is_check) meter_.on_event(connection, what);
    const steady_time now = std::chrono::steady_clock::now();
    if (!is_closed_) monitor_.on_event(connection, what, now);
    if (is_check) return alarm_->ring_by(monitor_.deadline());
    const auto* const closed = std::get_if<net::event::closed>(&what);
    if (closed && is_rejection(closed->refused)) credentials_.on_rejection(now);
    step_at(now, connection, what);
  }
  bool allows_overlap(net::connection_id connection) override {
    return core_->silence().brokers().attempts().spend(connection, std::chrono::steady_clock::now());
  }

 private:
  /// The wait for the terminating push. The handler of its timer owns it, so that the callbacks and the engine that
  /// they hold are released even if nobody runs the executor any more.
  struct last_push {
    std::unique_ptr<io::timer> timer;
    std::vector<std::function<void()>> then;
  };

  /// False if there is nothing to wait for.
  bool await_last_push(steady_time push_by, const std::function<void()>& done) {
    const steady_time now = std::chrono::steady_clock::now();
    if (push_by <= now) return false;
    const steady_time until = std::min(push_by, now + last_push_wait_max);
    step(event::last_push_wanted{until});
    if (!core_->is_pushing_last()) return false;
    const std::shared_ptr<last_push> pushing(new last_push{strand_->make_timer(), {done}});
    last_push_ = pushing;
    pushing->timer->wait_until(until, [self = shared_from_this(), pushing](bool) {
      self->end();
      for (auto& then : pushing->then) {
        if (then) std::exchange(then, nullptr)();
      }
    });
    return true;
  }

  void end() {
    last_push_.reset();
    pool_.reset();
    connecting_.tokens.reset();
    credentials_ = {};
    core_.reset();
    alarm_->stop();
    sink_ = nullptr;
    if (options_.observer) options_.observer->on_end();
  }

  /// The core has no bootstrap servers until the first lookup ends, so that it never authenticates with an alias.
  void look_up_bootstrap_servers(const net::resolve_function& resolve) {
    bootstrap_names_ =
        look_up_canonical_names(strand_, resolve, options_.bootstrap_servers, [this](std::vector<node> servers) {
          step(any_event(event::login_awaited{}));
          begin(event::bootstrap_changed{std::move(servers)});
        });
    step(any_event(event::bootstrap_changed{}));
    step(any_event(event::login_awaited{
        {client_errc::resolve_failed, "the DNS lookup of bootstrap.servers has not finished (client.dns.lookup)"}}));
  }

  /// A step that does not come from a connection. What it requests of connections is done together at its end.
  void begin(any_event event) {
    if (!pool_ || (is_closed_ && !holds<event::tick>(event))) return;
    pool_->hold();
    if (credentials_.deadline() != never && !holds<event::tick>(event)) {
      // A call that follows a change of the credentials must not fail for the old ones.
      const steady_time now = std::chrono::steady_clock::now();
      if (core_->brokers().why_refused(any_node, now)) check_credentials(now);
    }
    step(std::move(event));
    if (pool_) pool_->release();
  }

  void step(any_event&& event) { step_at(std::chrono::steady_clock::now(), std::move(event)); }

  /// Passes an event to the core, which has one overload for those of connections.
  template <class... Event>
  void step_at(steady_time now, Event&&... event) {
    if (!core_) return;
    carry_out(core_->next(std::forward<Event>(event)..., now), now);
    if (now >= credentials_.deadline()) check_credentials(now);
    if (monitor_.is_due(now)) {
      network_actions checks = monitor_.check(now);
      pass_to_connections(checks);
    }
    sweeper_.step(now);
    alarm_->ring_by(deadline());
    if (!is_closed_ || core_->is_pushing_last()) return;
    if (const auto pushing = last_push_.lock()) pushing->timer->cancel();
  }

  void check_credentials(steady_time now) {
    if (credentials_.check(now) && !is_closed_) carry_out(core_->next(event::credentials_changed{}, now), now);
  }

  void pass_to_connections(network_actions& wanted) {
    for (const auto& [connection, why] : wanted.close) pool_->close(connection, why);
    for (auto& one : wanted.open) {
      pool_->open(one.connection, std::move(one.host), one.port,
                  {std::move(one.cluster_id), one.node_id, one.verifies_cluster});
    }
    for (const auto& [connection, by] : wanted.postpone) pool_->postpone(connection, by);
    for (auto& [connection, request] : wanted.send) pool_->send(connection, std::move(request));
  }

  void carry_out(actions& wanted, steady_time now) {
    if (!is_closed_) {
      if (options_.observer) options_.observer->on_step(wanted, *core_);
      meter_.on_step(wanted, core_->brokers());
      monitor_.on_step(wanted, now);
      monitor_.on_metadata(core_->topics(), now);
    }
    for (const auto& [level, line] : wanted.log) {
      if (options_.log) options_.log(level, line);
    }
    pass_to_connections(wanted);
    sink_due_ = never;
    if (sink_ && !is_closed_) sink_(wanted);
    for (instance_id_result& result : wanted.instance_ids) {
      id_calls_.extract(result.operation).mapped()(std::move(result.failure), result.id);
    }
    wanted.clear();
  }

  [[nodiscard]] steady_time deadline() const {
    return std::min({core_->deadline(), sink_due_, sweeper_.deadline(), monitor_.deadline(), credentials_.deadline()});
  }

  io::executor_ptr strand_;
  runtime_options options_;
  broker_monitor monitor_;
  traffic_meter meter_;
  connection_supply connecting_;  // the options until start
  credentials_watch credentials_;
  std::shared_ptr<alarm> alarm_;
  pool_sweeper sweeper_;
  steady_time sink_due_ = never;
  std::unique_ptr<core> core_;
  action_sink sink_;
  std::unique_ptr<net::connection_pool> pool_;
  std::unique_ptr<net::resolver> bootstrap_names_;
  std::atomic<bool> wake_pending_{false};
  std::map<operation_id, instance_id_callback> id_calls_;
  bool is_closed_ = false;  // only the terminating push remains
  std::weak_ptr<last_push> last_push_;
};

/// The loop is shared with its thread and with every call, because what a call posts may destroy this object.
class threaded_runtime final : public runtime {
 public:
  explicit threaded_runtime(runtime_options options)
      : loop_(make_loop(options.connection)), driver_(std::make_shared<driver>(loop_->executor(), std::move(options))) {
    thread_ = system::thread([loop = loop_, running = std::weak_ptr(driver_)] {
      loop->run([&] {
        const auto alive = running.lock();
        return alive && alive->is_quiet(runtime_loop::patience);
      });
    });
    driver_->measure(thread_);
  }

  ~threaded_runtime() override {
    const bool is_inside = inside();
    driver_->shut_down({client_errc::closed}, [loop = loop_] { loop->end(); }, without_last_push);
    driver_.reset();
    loop_->attend();
    if (is_inside) {
      thread_.detach();
    } else {
      thread_.join();
    }
  }
  threaded_runtime(const threaded_runtime&) = delete;
  threaded_runtime& operator=(const threaded_runtime&) = delete;

  void sweep(buffer_pool& pool) override { driver_->sweep(pool); }
  void share_tls_with(net::tls_workers::outlet workers) override { driver_->share_tls_with(std::move(workers)); }
  void start(std::unique_ptr<core> machine, action_sink sink) override {
    driver_->start(std::move(machine), std::move(sink));
  }
  void post(any_event event, std::stop_token stop) override {
    if (origin_.is_inherited()) return;
    const auto loop = loop_;
    driver_->post(std::move(event), std::move(stop));
    loop->attend();
  }
  /// A thread that has stepped aside returns by itself within the shortest linger time.
  void wake_by(steady_time when) override {
    if (!origin_.is_inherited()) driver_->wake_by(when);
  }
  void wake_at(steady_time when) override { driver_->wake_at(when); }
  void call(std::function<void()> what) override {
    if (origin_.is_inherited()) return;
    const auto loop = loop_;
    driver_->call(std::move(what));
    loop->attend();
  }
  void wake() override {
    if (origin_.is_inherited()) return;
    const auto loop = loop_;
    driver_->wake();
    loop->attend();
  }
  void ask_instance_id(event::instance_id_wanted wanted, instance_id_callback done, std::stop_token stop) override {
    if (origin_.is_inherited()) return done(inherited_client(), {});
    const auto loop = loop_;
    driver_->ask_instance_id(wanted, std::move(done), std::move(stop));
    loop->attend();
  }
  void shut_down(error why, std::function<void()> done, steady_time push_by) override {
    const auto loop = loop_;
    driver_->shut_down(std::move(why), std::move(done), push_by);
    loop->attend();
  }
  io::executor& strand() const override { return driver_->strand(); }
  const traffic_meter& meter() const override { return driver_->meter(); }
  bool inside() const override { return loop_->inside(); }
  bool has_io_thread() const override { return true; }
  void expect_call() override { loop_->expect_call(); }
  bool run_here(const std::function<bool()>& begin, const std::function<bool()>& over, steady_time until) override {
    const auto loop = loop_;
    return loop->run_here(begin, over, until);
  }

 private:
  /// on_thread_start is the loop's first handler, so that its blocking calls are rejected like those of other
  /// callbacks.
  static std::shared_ptr<runtime_loop> make_loop(const connection_config& config) {
    auto loop = std::make_shared<runtime_loop>();
    if (config.on_thread_start) loop->executor()->post([config] { begin_thread(config, "io"); });
    return loop;
  }

  std::shared_ptr<runtime_loop> loop_;
  std::shared_ptr<driver> driver_;
  system::thread thread_;
  /// Records that a child process destroys still call here, and must not reach the loop of the parent.
  process_origin origin_;
};

}  // namespace

std::shared_ptr<runtime> make_threaded_runtime(runtime_options options) {
  return with_system_resources([&] { return std::make_shared<threaded_runtime>(std::move(options)); });
}

std::shared_ptr<runtime> make_runtime(io::executor_ptr strand, runtime_options options) {
  return with_system_resources([&] { return std::make_shared<driver>(std::move(strand), std::move(options)); });
}

}  // namespace kafka::client
