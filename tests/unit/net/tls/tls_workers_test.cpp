// SPDX-License-Identifier: Apache-2.0
// Connections that lend their TLS streams to workers, on loopback. The tests decide when a job begins and ends.
#include "net/tls_workers.hpp"

#include <openssl/ssl.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "io/loop.hpp"
#include "net/stream_loan.hpp"
#include "support/catch.hpp"
#include "support/hold_point.hpp"
#include "support/scratch_folder.hpp"
#include "unit/net/loopback.hpp"
#include "unit/net/tls_support.hpp"
#ifdef KAFKA_TEST_FORKS
#include "support/child_process.hpp"
#endif

namespace kafka::net_test {
namespace {

using namespace std::chrono_literals;

/// Bytes in which a part that is lost, repeated or moved shows.
std::string numbered_bytes(std::size_t size) {
  std::string out;
  for (std::size_t number = 0; out.size() < size; ++number) out += std::to_string(number) + ' ';
  out.resize(size);
  return out;
}

/// Enough to put a client under load at once, however slow the machine is.
const std::string& huge_body() {
  static const std::string made = numbered_bytes(net::tls_workers::burst_bytes + (1U << 20U));
  return made;
}

/// One ready connection over TLS. The broker answers each request with `response`.
class lending {
 public:
  lending() {
    with.on_accept = [this](peer& one) {
      one.on_bytes = [this](peer& from, std::span<const std::byte> bytes) { serve(from, bytes); };
      one.stop();  // serve() reads on
      one.read();
    };
    with.open_and_wait(1);
  }
  lending(const lending&) = delete;
  lending& operator=(const lending&) = delete;
  ~lending() { end_job(); }

  /// The load stays, because its clock is ahead from now on.
  void put_under_load() const {
    static_cast<void>(workers->is_under_load(0, std::chrono::steady_clock::now() + 1h));
    workers->count(net::tls_workers::burst_bytes);
  }

  /// Sends request 1, which is huge or has a huge response, and returns when a job is offered for it.
  void offer_job(bool is_write, steady_time deadline = never) {
    if (!is_write) response = huge_body();
    net::request what = fetch(1, is_write ? huge_body() : "small", deadline);
    what.deadline_max = deadline;
    with.send(1, std::move(what));
    with.run_until([&] { return !tasks.empty(); });
  }
  /// Returns when a worker is inside TLS with the offered job. It stays there until end_job().
  void begin_job() {
    inside_tls.arm();
    worker_ = std::thread([this, task = take_task()] {
      worker_id_ = std::this_thread::get_id();
      task();
      worker_id_ = std::thread::id();
    });
    REQUIRE(inside_tls.wait_until_held());
  }
  void end_job() {
    inside_tls.release();
    if (worker_.joinable()) worker_.join();
  }
  /// Runs the executor, and each job on another thread.
  void work_until(const std::function<bool()>& done) {
    with.run_until([&] {
      do {
        while (!tasks.empty()) std::thread(take_task()).join();
        if (done()) return true;
      } while (!tasks.empty());
      return false;
    });
  }
  void work_until_reported(std::size_t count) {
    work_until([&] { return with.reported.size() >= count; });
  }
  void check_exchange(bool is_write) {
    work_until_reported(2);
    REQUIRE(with.story() == "ready 1; response 1; ");
    CHECK((requests.at(0) == (is_write ? huge_body() : "small")));
    CHECK((text_of(with.bodies[1]) == response));
  }
  /// Runs the executor for this time.
  void run_for(std::chrono::milliseconds time) {
    with.io.restart();
    with.io.run_for(time);
    REQUIRE_FALSE(with.io.stopped());
  }

  // The client's side.
  scratch_folder folder;
  std::shared_ptr<net::tls_source> certificates = source_of(folder.write("ca.pem", tls_test::authority().chain_pem));
  bool has_free_worker = true;
  std::size_t offers = 0;
  std::vector<std::function<void()>> tasks;
  std::shared_ptr<net::tls_workers> workers = std::make_shared<net::tls_workers>([this](std::function<void()> task) {
    ++offers;
    if (has_free_worker) tasks.push_back(std::move(task));
    return has_free_worker;
  });
  test::hold_point inside_tls;

  // The broker's side.
  std::vector<std::string> requests;
  std::string response = "small";
  bool answers = true;
  bool reads = true;
  bool corrupts = false;

 private:
  std::shared_ptr<net::tls_source> source_of(const std::string& ca_location) {
    security_config config;
    config.ca_location = ca_location;
    error failure;
    auto made = std::make_shared<net::tls_source>(config, failure);
    REQUIRE_FALSE(failure);
    // The library calls this for each TLS record.
    SSL_CTX* const context = made->current(std::chrono::steady_clock::now(), failure)->native();
    SSL_CTX_set_msg_callback_arg(context, this);
    SSL_CTX_set_msg_callback(context, [](int, int, int, const void*, std::size_t, SSL*, void* argument) {
      auto& self = *static_cast<lending*>(argument);
      if (self.worker_id_ == std::this_thread::get_id()) self.inside_tls.pass();
    });
    return made;
  }

  [[nodiscard]] net::connection_options client_options() const {
    net::connection_options out;
    out.stream.send_buffer_bytes = 64 << 10;  // so that jobs fill the socket
    out.tls = certificates;
    out.workers = workers;
    return out;
  }

  std::function<void()> take_task() {
    std::function<void()> out = std::move(tasks.at(0));
    tasks.erase(tasks.begin());
    return out;
  }

  void serve(peer& client, std::span<const std::byte> bytes) {
    while (!bytes.empty()) {
      const std::span<std::byte> room = server_.prepare();
      const std::size_t count = std::min(room.size(), bytes.size());
      std::ranges::copy(bytes.first(count), room.begin());
      server_.commit(count);
      bytes = bytes.subspan(count);
    }
    unread_ += tls_test::read(server_);
    std::string plain;
    for (heard& request : take_requests(unread_)) {
      if (request.key == api_key::api_versions) {
        plain += answer(request.correlation_id, encoded(spoken(), request.version));
        continue;
      }
      requests.push_back(std::move(request.body));
      if (answers) plain += answer(request.correlation_id, response);
    }
    std::string wire = encrypted(plain);
    if (corrupts && !wire.empty()) wire[wire.size() / 2] ^= 1;
    if (!wire.empty()) client.write_later(std::move(wire));
    if (reads) client.read();
  }

  /// Includes what TLS itself has to say.
  std::string encrypted(std::string_view plain) {
    std::string out;
    do {
      plain.remove_prefix(tls_test::say(server_, plain));
      out += text_of(server_.outgoing());
      server_.sent(server_.outgoing().size());
    } while (!plain.empty());
    return out;
  }

  net::tls_channel server_{tls_test::server_for({"127.0.0.1"})};
  std::string unread_;
  std::thread worker_;
  std::atomic<std::thread::id> worker_id_;

 public:
  loopback with{client_options()};  // last, because its destructor runs handlers
};

TEST_CASE("a client is under load after a burst, and as long as its rate stays high") {
  net::tls_workers workers({});
  steady_time now = start;
  const auto is_loaded_after = [&](int megabytes, std::chrono::milliseconds each) {
    bool is_loaded = false;
    for (int left = megabytes; left > 0; --left) {
      now += each;
      is_loaded = workers.is_under_load(1'000'000, now);
      workers.count(1'000'000);
    }
    return is_loaded;
  };
  CHECK_FALSE(is_loaded_after(1000, 40ms));
  CHECK_FALSE(is_loaded_after(3, 0ms));
  CHECK(is_loaded_after(1000, 20ms));
  CHECK_FALSE(is_loaded_after(1, 300ms));
}

TEST_CASE_METHOD(lending, "a huge request or response passes through workers") {
  const bool is_write = GENERATE(false, true);
  offer_job(is_write);
  begin_job();
  end_job();
  check_exchange(is_write);
}

TEST_CASE_METHOD(lending, "without load, large requests and responses do not go to workers") {
  response = numbered_bytes(1U << 20U);
  with.send(1, fetch(1, response));
  with.run_until_reported(2);
  CHECK(offers == 0);
}

TEST_CASE_METHOD(lending, "under load, small requests and responses do not go to workers") {
  put_under_load();
  response = numbered_bytes(100'000);
  with.send(1, fetch(1, response));
  with.run_until_reported(2);
  CHECK((text_of(with.bodies[1]) == response));
  CHECK(offers == 0);
}

TEST_CASE_METHOD(lending, "a connection does its TLS itself if no worker is free, or none comes") {
  has_free_worker = GENERATE(false, true);
  response = huge_body();
  with.send(1, fetch(1, huge_body()));
  with.run_until_reported(2);
  CHECK(offers != 0);
  check_exchange(true);  // late tasks find nothing to do
}

TEST_CASE_METHOD(lending, "a response that arrives during a job is reported after it") {
  with.send(1, fetch(1));
  with.run_until([&] { return requests.size() == 1; });
  with.call([&] {
    with.pool->hold();
    with.pool->send(1, fetch(2, huge_body()));
    with.pool->release();
  });
  begin_job();
  run_for(10ms);
  CHECK(with.story() == "ready 1; ");
  end_job();
  work_until_reported(3);
  CHECK(with.story() == "ready 1; response 1; response 2; ");
}

TEST_CASE_METHOD(lending, "a close takes back a job that has not begun, and its request is not written") {
  offer_job(true);
  with.close(1);
  with.run_until_reported(3);
  CHECK(with.story() == "ready 1; failed 1 not written; closed 1; ");
  with.pool.reset();
  work_until([&] { return with.peers.at(0)->ended; });
  CHECK(requests.empty());
}

TEST_CASE_METHOD(lending, "a close and the end of the pool wait for a job that has begun") {
  const bool is_write = GENERATE(false, true);
  const bool is_end = GENERATE(false, true);
  offer_job(is_write);
  begin_job();
  std::promise<void> closed;
  std::future<bool> has_waited = std::async(std::launch::async, [this, returned = closed.get_future()] {
    const bool is_waiting = returned.wait_for(50ms) == std::future_status::timeout;
    inside_tls.release();
    return is_waiting;
  });
  is_end ? with.pool.reset() : with.close(1);
  closed.set_value();
  CHECK(has_waited.get());
  end_job();
  work_until([&] { return with.peers.at(0)->ended && (is_end || with.reported.size() == 3); });
  CHECK(with.story() == (is_end ? "ready 1; " : "ready 1; failed 1 unknown; closed 1; "));
}

TEST_CASE_METHOD(lending, "a deadline that passes during a job does not block the executor, and counts after it") {
  answers = false;
  offer_job(true);
  begin_job();
  with.send(1, fetch(2, "late", std::chrono::steady_clock::now() + 100ms));
  run_for(110ms + net::tls_workers::patience);
  CHECK(with.story() == "ready 1; ");
  end_job();
  work_until_reported(2);
  CHECK(with.story() == "ready 1; failed 2 not written; ");
}

TEST_CASE_METHOD(lending, "a request times out although no worker begins its job") {
  answers = false;
  net::request what = fetch(1, huge_body(), std::chrono::steady_clock::now() + 50ms);
  what.deadline_max = what.deadline;
  with.send(1, std::move(what));
  with.run_until_reported(2);
  CHECK(with.reported[1].starts_with("failed 1"));
}

TEST_CASE_METHOD(lending, "requests that a worker may read or has encrypted cannot be taken back") {
  constexpr net::request_id count = 200;
  const std::string filling = numbered_bytes(50'000);
  put_under_load();
  answers = false;
  reads = false;
  for (net::request_id id = 1; id <= count; ++id) with.send(1, fetch(id, std::to_string(id) + filling));
  with.run_until([&] { return !tasks.empty(); });
  begin_job();
  CHECK_FALSE(with.pool->take_back(1, 2));
  end_job();
  work_until([&] {
    with.run_until_idle();
    return tasks.empty();  // the socket is full, and some encrypted bytes wait
  });

  std::vector<std::string> kept;
  for (net::request_id id = 1; id <= count; ++id) {
    if (!with.pool->take_back(1, id)) kept.push_back(std::to_string(id) + filling);
  }
  CHECK(kept.size() < count);
  with.send(1, fetch(count + 1, kept.emplace_back("last")));
  with.run_until_idle();
  reads = true;
  with.peers.at(0)->read();
  work_until([&] { return requests.size() == kept.size(); });
  CHECK((requests == kept));
}

TEST_CASE_METHOD(lending, "a job goes on with its certificates while they are reloaded") {
  const bool is_write = GENERATE(false, true);
  offer_job(is_write);
  begin_job();
  error warning;
  const steady_time now = std::chrono::steady_clock::now();
  const std::weak_ptr before = certificates->current(now, warning);
  const std::string other = tls_test::make({.name = "Other CA", .is_authority = true}).chain_pem;
  static_cast<void>(folder.write("ca.pem", tls_test::authority().chain_pem + other));
  CHECK(certificates->current(now + 1h, warning) != before.lock());
  CHECK_FALSE(before.expired());
  end_job();
  check_exchange(is_write);
}

TEST_CASE_METHOD(lending, "bytes that a worker finds corrupted end the connection with TLS's reason") {
  put_under_load();
  corrupts = true;
  offer_job(false);
  work_until_reported(3);
  CHECK(with.ends[1] == client_errc::connection_lost);
  CAPTURE(with.ends[1].message());
  CHECK(with.ends[1].message().find("TLS") != std::string::npos);
}

TEST_CASE_METHOD(lending, "an error that others have left in a worker's queue does not fail its job") {
  offer_job(false);
  std::thread([task = std::exchange(tasks, {}).at(0)] {
    static_cast<void>(SSL_CTX_new(nullptr));
    task();
  }).join();
  check_exchange(false);
}

TEST_CASE_METHOD(lending, "a connection that the broker resets during a job is lost") {
  const bool is_write = GENERATE(false, true);
  offer_job(is_write);
  begin_job();
  with.peers.at(0)->reset();
  end_job();
  work_until_reported(3);
  CHECK(with.story() == "ready 1; failed 1 unknown; closed 1; ");
  CHECK(with.ends[1] == client_errc::connection_lost);
}

#ifdef KAFKA_TEST_FORKS
TEST_CASE_METHOD(lending, "a child destroys a TLS connection, also during a job, and the parent's continues") {
  const bool is_during_job = GENERATE(false, true);
  offer_job(true);
  if (is_during_job) {
    begin_job();
  } else {
    check_exchange(true);
  }
  with.io.notify_fork(asio::io_context::fork_prepare);
  CHECK(test::result_in_child([&] {
          with.io.notify_fork(asio::io_context::fork_child);
          with.pool.reset();
          return true;
        }) == "true");
  with.io.notify_fork(asio::io_context::fork_parent);
  end_job();
  check_exchange(true);
  with.send(1, fetch(2));
  work_until_reported(3);
  CHECK(with.story() == "ready 1; response 1; response 2; ");
}

/// An executor inside whose post() a thread can be stopped.
struct halting_executor final : io::executor {
  void post(io::callback<> /*function*/) override {
    is_posting = true;
    in_post.pass();
    is_posting = false;
  }
  void dispatch(io::callback<> function) override { post(std::move(function)); }
  [[nodiscard]] bool inside() const noexcept override { return false; }
  [[nodiscard]] std::unique_ptr<io::timer> make_timer() override { return nullptr; }
  [[nodiscard]] std::unique_ptr<io::socket> make_socket() override { return nullptr; }

  test::hold_point in_post;
  std::atomic<bool> is_posting = false;
};

TEST_CASE("a fork waits for a worker that may hold the locks of the executor") {
  const io::loop events;
  net::stream unconnected(events.executor());
  halting_executor executor;
  net::stream_loan loan(unconnected, executor, [] {});
  std::future<void> worker;
  executor.in_post.arm();
  REQUIRE(loan.offer(net::stream_loan::read_job{}, [&](std::function<void()> task) {
    worker = std::async(std::launch::async, std::move(task));
    return true;
  }));
  REQUIRE(executor.in_post.wait_until_held());
  std::promise<void> forked;
  const std::future<void> releasing = std::async(std::launch::async, [&, returned = forked.get_future()] {
    static_cast<void>(returned.wait_for(50ms));
    executor.in_post.release();
  });
  CHECK(test::result_in_child([&] { return !executor.is_posting; }) == "true");
  forked.set_value();
}

TEST_CASE("a child's TLS does not use the parent's pool of buffers, whose lock a worker may have held") {
  const auto context = tls_test::server_for({"127.0.0.1"});
  // A pool lends the buffer that was returned last.
  const auto next_buffer = [&] { return reinterpret_cast<std::uintptr_t>(net::tls_channel(context).prepare().data()); };
  // The parent is a child itself, because other tests may have left no room in the pool.
  CHECK(test::result_in_child([&] {
          const std::uintptr_t of_parent = next_buffer();
          const bool is_reused = next_buffer() == of_parent;
          return is_reused && test::result_in_child([&] { return next_buffer() != of_parent; }) == "true";
        }) == "true");
}
#endif

}  // namespace
}  // namespace kafka::net_test
