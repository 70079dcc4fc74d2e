// SPDX-License-Identifier: Apache-2.0
// A transactional processor writes each output once, whatever its callbacks call or throw.
#include <atomic>
#include <kafka/transactional_processor.hpp>
#include <optional>
#include <stdexcept>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct copying_fixture : group_cluster {
  explicit copying_fixture(group_protocol by = group_protocol::classic) : group_cluster(1) {
    cluster.create_topic("copy");
    cluster.append("t", 0, std::vector<fake_record>(10, {.value = "v"}));
    copier.emplace(transactional_processor_config{
        .consumer = settings(by),
        .producer = {.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "copier"},
        .topics = {"t"},
        .batch_time_max = 30s});
  }
  /// Calls `then` after each output.
  void copy(const std::function<void(std::int64_t offset)>& then,
            const transactional_processor::error_handler& on_error = {}) {
    stop = {};
    const auto handler = [&](const record_view& record, transactional_output& output) {
      output.send({.topic = "copy", .value = record.value()});
      then(record.offset());
    };
    copier->run(handler, stop.get_token(), on_error);
  }
  [[nodiscard]] std::size_t outputs() const {
    consumer reader({.bootstrap_servers = cluster.bootstrap_servers(), .read_committed = true});
    reader.assign({{"copy", 0, position::oldest()}});
    std::size_t count = 0;
    REQUIRE(until([&] {
      count += reader.poll(10ms).size();
      return count > 0 && reader.is_at_end({"copy", 0});
    }));
    return count;
  }

  std::stop_source stop;
  std::optional<transactional_processor> copier;
};

TEST_CASE_METHOD(copying_fixture, "an on_error that throws ends the processor's run after the abort") {
  const api_key rejected = GENERATE(api_key::heartbeat, api_key::txn_offset_commit);
  int rounds = 0;
  const auto at_end = [&](std::int64_t offset) {
    if (offset != 9) return;
    if (++rounds == 1)
      cluster.control(rejected, [](auto& request) { return request.fail(broker_errc::unknown_member_id); }, 1);
    if (rounds > 1 || rejected != api_key::heartbeat) stop.request_stop();
  };
  const auto on_error = [](const error&) { throw std::domain_error("broken"); };
  REQUIRE_THROWS_AS(copy(at_end, on_error), std::domain_error);
  copy(at_end);
  CHECK(outputs() == 10);
  CHECK(stored() == 10);
}

TEST_CASE_METHOD(copying_fixture, "a processor that its handler closes commits each output with its offset") {
  REQUIRE_THROWS_AS(copy([&](std::int64_t offset) {
                      if (offset == 4) (void)copier->close();
                    }),
                    error);
  CHECK(outputs() == 5);
  CHECK(stored() == 5);
}

TEST_CASE_METHOD(copying_fixture, "run inside a processor's handler fails and leaves the transaction alone") {
  copy([&](std::int64_t offset) {
    if (offset != 9) return;
    stop.request_stop();
    CHECK_THROWS_AS(copier->run([](const record_view&, transactional_output&) {}, stop.get_token()), error);
  });
  CHECK(outputs() == 10);
  CHECK(stored() == 10);
}

TEST_CASE("a processor that loses and regains its partition while it sends offsets writes each output once") {
  enum class phase : std::uint8_t { copying, sending_offsets, fenced, rejoined };
  std::atomic<phase> now = phase::copying;
  const auto advance = [&now](phase from, phase to) { return now.compare_exchange_strong(from, to); };
  copying_fixture scene(group_protocol::consumer);
  scene.cluster.control(api_key::txn_offset_commit, [&](fake_request& request) {
    advance(phase::copying, phase::sending_offsets);
    return now == phase::rejoined ? request.pass() : request.fail(broker_errc::coordinator_load_in_progress);
  });
  scene.cluster.control(api_key::consumer_group_heartbeat, [&](fake_request& request) {
    return advance(phase::sending_offsets, phase::fenced) ? request.fail(broker_errc::unknown_member_id)
                                                          : request.pass();
  });
  scene.cluster.control(api_key::offset_fetch, [&](fake_request& request) {
    advance(phase::fenced, phase::rejoined);
    return request.pass();
  });

  const auto stop_at = [&scene](std::int64_t last) {
    return [&scene, last](std::int64_t offset) {
      if (offset == last) scene.stop.request_stop();
    };
  };
  scene.copy(stop_at(9));
  scene.cluster.append("t", 0, {{.value = "v"}});
  scene.copy(stop_at(10));
  CHECK(now == phase::rejoined);
  CHECK(scene.outputs() == 11);
}

}  // namespace
}  // namespace kafka
