// SPDX-License-Identifier: Apache-2.0
// Calls that meet a batch which another thread is compressing, and compression that fails.
#include <future>
#include <optional>
#include <string>

#include "producer_scene.hpp"
#include "support/held_compression.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct sealing_scene : test::producer_scene {
  /// Writes "a". Then "b" is in a batch that is being compressed, and "c" in the open batch behind it.
  void start(const std::string& transactional_id = {}) {
    config.transactional_id = transactional_id;
    config.compression = compression::gzip;
    config.batch_bytes_max = 1000;
    sender = std::make_unique<producer>(config);
    if (!transactional_id.empty()) {
      sender->init_transactions();
      sender->begin();
    }
    sender->send(keyed("a"));
    sender->send({.topic = "t", .key = "b", .value = half}, sealing.callback());
    test::in_compression().arm();
    worker = std::async(std::launch::async,
                        [this] { sender->send({.topic = "t", .key = "c", .value = half}, behind.callback()); });
    REQUIRE(test::in_compression().wait_until_held());
  }
  /// Ends the compression once the call has had time to return too early.
  void during_compression(const std::function<void()>& call) {
    std::future<void> called = std::async(std::launch::async, call);
    CHECK(called.wait_for(200ms) == std::future_status::timeout);
    test::in_compression().release();
    called.get();
    worker.get();
  }

  const std::string half = std::string(600, 'v');
  test::record_outcome sealing;
  test::record_outcome behind;
  std::unique_ptr<producer> sender;
  std::future<void> worker;
};

TEST_CASE_METHOD(sealing_scene, "abort keeps a batch that is being compressed out of the next transaction") {
  start("id");
  error failure;
  sender->abort(failure, 200ms);
  CHECK(failure == client_errc::timed_out);
  test::in_compression().release();
  if (failure) sender->abort();
  sender->begin();
  sender->send(keyed("d"));
  sender->commit();
  CHECK(sealing.get() == client_errc::cancelled);
  CHECK(behind.get() == client_errc::cancelled);
  CHECK(written() == "ad");
}

TEST_CASE_METHOD(sealing_scene, "commit includes a batch that is being compressed") {
  start("id");
  during_compression([&] { sender->commit(); });
  CHECK(written() == "abc");
}

TEST_CASE_METHOD(sealing_scene, "close without time reports a batch that is being compressed") {
  start();
  during_compression([&] { (void)sender->close(0ms); });
  CHECK(sealing.is_known());
  CHECK(behind.is_known());
}

TEST_CASE_METHOD(sealing_scene, "purge discards a batch that is being compressed and no later record") {
  start();
  sender->purge(purge::queued);
  sender->send(keyed("d"), detached);
  during_compression([&] { (void)sender->flush(); });
  CHECK(sealing.get() == client_errc::cancelled);
  CHECK(behind.get() == client_errc::cancelled);
  CHECK(written() == "ad");
}

TEST_CASE_METHOD(sealing_scene, "a batch without memory for its compression fails unsent, and the next is written") {
  config.compression = compression::gzip;
  producer lacking(config);
  test::fails_next_compression = true;
  lacking.send(keyed("a"), sealing.callback());
  (void)lacking.flush();
  CHECK(sealing.get() == client_errc::out_of_memory);
  CHECK(sealing.get().outcome() == write_outcome::not_written);
  lacking.send(keyed("b"));
  CHECK(written() == "b");
}

}  // namespace
}  // namespace kafka
