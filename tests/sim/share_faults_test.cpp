// SPDX-License-Identifier: Apache-2.0
// A member of a share group while brokers, connections and responses fail.
#include "errors/error_table.hpp"
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

using fetched_share = protocol::share_fetch_response::partition;

/// Changes the first response that has records.
void spoil(share_world& world, const std::function<void(fetched_share&)>& how) {
  world.answer(api_key::share_fetch,
               fake::verdict::edited<protocol::share_fetch_response>([how, done = std::make_shared<bool>()](auto& all) {
                 if (!all.responses.empty() && !std::exchange(*done, true)) how(all.responses[0].partitions.at(0));
               }));
}

/// A member that holds two records of the partition that node 1 leads.
struct holding : share_world {
  explicit holding(std::int32_t node_count = 1) : share_world(node_count, node_count) {
    cluster.state().set_leader(partition("t"), 1);
    fill(2);
    found = user.poll();
    REQUIRE(found.size() == 2);
  }
  share_user user{*this};
  acquired_records found;
};

TEST_CASE("other members get the records of a killed member within a second") {
  share_world world;
  world.fill(2);
  std::optional<share_user> killed(world);
  const acquired_records held = killed->poll();
  share_user other(world);
  REQUIRE(other.poll().empty());
  killed.reset();
  REQUIRE(other.poll(1s).size() == 2);
}

TEST_CASE("the records of a disconnected member are redelivered after the lock duration") {
  holding world;
  world.user.client.set_cut_off(true);
  share_user other(world);
  REQUIRE(other.poll(29s).empty());
  REQUIRE(other.drain(2s).size() == 2);
  world.user.client.set_cut_off(false);
  world.found.accept_all();
  REQUIRE(world.user.flush().at(0).failure == client_errc::lock_expired);
}

TEST_CASE("locks are marked as lost as soon as their connection closes, and the records are redelivered") {
  holding world;
  const bool restarts = GENERATE(false, true);
  restarts ? world.cluster.stop_node(1) : world.cluster.drop_connections(1);
  world.network.pump();
  REQUIRE(first_of(world.found).is_lost());
  world.cluster.start_node(1);
  const acquired_records again = world.user.poll();
  REQUIRE(first_of(again).attempt() == (restarts ? 1 : 2));
  world.found.accept_all();
  REQUIRE(world.user.flush().at(0).failure == client_errc::connection_lost);
  REQUIRE(world.state().start_offset == 0);
}

TEST_CASE("an acknowledgement whose response is lost has an unknown outcome") {
  holding world;
  world.answer(api_key::share_acknowledge, fake_verdict{fake_verdict::kind::apply_then_drop}, 1);
  world.found.accept_all();
  REQUIRE(world.user.flush().at(0).failure.outcome() == write_outcome::unknown);
  REQUIRE(world.user.drain().empty());
}

TEST_CASE("a new leader is found from the leader hint and gets no acknowledgements for old locks") {
  holding world(3);
  world.answer(api_key::metadata, fake_verdict{fake_verdict::kind::swallow});
  world.cluster.state().set_leader(world.partition("t"), 2);
  const acquired_records again = world.user.poll(2s);
  REQUIRE(again.size() == 2);
  world.found.accept_all();
  REQUIRE(world.user.flush().at(0).failure == broker_errc::not_leader_or_follower);
  REQUIRE(world.state().start_offset == 0);
}

TEST_CASE("a flush returns the acknowledgements that a leader change has invalidated") {
  holding world(3);
  world.found.accept_all();
  world.cluster.state().set_leader(world.partition("t"), 2);
  REQUIRE(world.user.flush().at(0).size() == 2);
  REQUIRE(world.user.drain().size() == 2);
}

TEST_CASE("a share partition without a leader is reported once and does not delay the others") {
  holding world(3);
  world.cluster.state().move_leader(world.partition("t"), -1, GENERATE(0s, 30s), world.network.now());
  world.fill(3, 1);
  world.cluster.clear_requests();
  REQUIRE(world.user.drain(30s).size() == 3);
  REQUIRE(world.requests(api_key::metadata) < 100);
  REQUIRE(world.user.problems.size() == 1);
  world.cluster.state().set_leader(world.partition("t"), 3);
  REQUIRE(world.user.drain().size() == 2);
}

TEST_CASE("acknowledgements survive a lost share session and a share coordinator change") {
  holding world;
  world.fail(api_key::share_acknowledge,
             GENERATE(broker_errc::share_session_not_found, broker_errc::invalid_share_session_epoch,
                      broker_errc::coordinator_not_available),
             3);
  world.found.accept_all();
  REQUIRE(world.user.flush().empty());
  REQUIRE(world.state().start_offset == 2);
}

TEST_CASE("repeatedly rejected share fetches back off and are reported once") {
  share_world world;
  share_user user(world);
  REQUIRE(user.poll().empty());
  const broker_errc code = GENERATE(broker_errc::invalid_share_session_epoch, broker_errc::share_session_limit_reached,
                                    broker_errc::group_authorization_failed);
  world.fail(api_key::share_fetch, code);
  if (code == broker_errc::group_authorization_failed) world.fail(api_key::share_group_heartbeat, code);
  world.cluster.clear_requests();
  REQUIRE(user.poll(60s).empty());
  REQUIRE(world.requests(api_key::share_fetch) < 80);
  REQUIRE(user.problems.size() == 1);
  REQUIRE(user.problems[0] == code);
  world.cluster.remove_all_controls();
  world.fill(1);
  REQUIRE(user.drain().size() == 1);
}

TEST_CASE("a member keeps fetching while its coordinator moves, loads or has lost the group") {
  holding world(3);
  const auto member = *world.cluster.state().shares().find("g")->members().begin();
  world.fail(
      api_key::share_group_heartbeat,
      GENERATE(broker_errc::group_id_not_found, broker_errc::unknown_member_id, broker_errc::fenced_member_epoch), 1);
  world.cluster.state().set_coordinator("g",
                                        world.cluster.state().coordinator(fake::coordinator_type::group, "g") % 3 + 1);
  world.cluster.state().groups().set_loading("g", world.now() + 20s);
  world.user.wait(10s);
  world.fill(1);
  REQUIRE(world.user.drain(1s).size() == 1);
  world.user.wait(2min);
  REQUIRE(world.cluster.state().shares().find("g")->members().contains(member.first));
  REQUIRE_FALSE(first_of(world.found).is_lost());
}

TEST_CASE("a member is rejected if the group id belongs to a consumer group or the cluster has no share groups") {
  share_world world;
  const int cause = GENERATE(0, 1, 2);
  if (cause == 0)
    REQUIRE(world.cluster.state().groups().commit("g", {}, {}, 9, world.network.now()) == broker_errc::none);
  if (cause == 1) world.cluster.state().set_feature("share.version", 0);
  if (cause == 2) world.cluster.state().find_node(1)->version_caps[api_key::share_group_heartbeat] = -1;
  share_user user(world);
  REQUIRE(user.poll().empty());
  REQUIRE(user.refusal.message().find(cause == 0 ? "is not a share group" : "share.version") != std::string::npos);
  REQUIRE(world.requests(api_key::share_group_heartbeat) <= 1);
}

TEST_CASE("a corrupt batch is rejected, and a batch with an unknown codec is released") {
  share_world world;
  world.fill(2);
  const std::size_t size = world.partition("t").log.size_bytes();
  world.fill(1);
  const bool is_corrupt = GENERATE(true, false);
  spoil(world, [&](fetched_share& part) {
    std::vector<std::byte> all(part.records.span().begin(), part.records.span().end());
    const std::span<std::byte> first(all.data(), size);
    protocol::record_batch_header header = protocol::read_batch_header(first);
    header.attributes = 7;
    protocol::write_batch_header(first, header);
    if (!is_corrupt) header.crc = protocol::batch_crc(first);
    protocol::write_batch_header(first, header);
    part.records = shared_bytes::copy_of(std::span<const std::byte>(all));
  });
  share_user user(world);
  REQUIRE(user.drain().size() == (is_corrupt ? 1 : 3));
  REQUIRE(user.problems.at(0).message().find("offsets 0 to 1") != std::string::npos);
  REQUIRE(world.state().start_offset == 3);
}

TEST_CASE("invalid acquired ranges are reported, and no record is lost") {
  share_world world;
  world.fill(3);
  const int fault = GENERATE(range(0, 6));
  spoil(world, [&](fetched_share& part) {
    if (fault == 0) part.acquired_records.push_back({1, 1, 1});
    if (fault == 1) part.records = part.records.slice(0, 5);
    if (fault == 2) part.acquired_records[0].last_offset = std::int64_t{1} << 40U;
    if (fault == 3) part.partition_index = -1;
    if (fault == 4) part.acquired_records[0].first_offset = INT64_MIN;
    if (fault == 5) part.records = part.records.slice(0, part.records.size() - 1);
  });
  share_user user(world);
  REQUIRE(user.drain(40s) == offsets_from(0, 3));
  REQUIRE(user.problems.at(0) == client_errc::malformed_response);
}

TEST_CASE("an assignment is requested again if its response was lost") {
  share_world world;
  world.fill(1);
  world.answer(
      api_key::share_group_heartbeat,
      fake::verdict::edited<protocol::share_group_heartbeat_response>([](auto& beat) { beat.assignment.reset(); }), 2);
  REQUIRE(share_user(world).drain().size() == 1);
}

TEST_CASE("a member that never gets partitions reports a stall that names the share coordinator's setting") {
  share_world world;
  world.answer(api_key::share_group_heartbeat, fake::verdict::edited<protocol::share_group_heartbeat_response>(
                                                   [](auto& beat) { beat.assignment.reset(); }));
  share_user user(world);
  REQUIRE(user.poll(20s).empty());
  REQUIRE(user.problems.empty());
  REQUIRE(user.poll(60s).empty());
  REQUIRE(user.problems.size() == 1);
  CHECK_THAT(user.problems[0].message(), Catch::Matchers::Contains("share.coordinator.state.topic.replication.factor"));
}

TEST_CASE("a member whose topic is created late waits three heartbeats for partitions without reporting a stall") {
  share_world world(1, 0);
  world.answer(api_key::share_group_heartbeat, fake::verdict::edited<protocol::share_group_heartbeat_response>(
                                                   [](auto& beat) { beat.assignment.reset(); }));
  share_user user(world);
  REQUIRE(user.poll(60s).empty());
  REQUIRE(user.problems.size() == 1);
  CHECK(user.problems[0] == broker_errc::unknown_topic_or_partition);
  world.create_topic("t");
  REQUIRE(user.poll(16s).empty());
  CHECK(user.problems.size() == 1);
  REQUIRE(user.poll(60s).empty());
  CHECK(user.problems.back() == broker_errc::coordinator_not_available);
}

TEST_CASE("records whose locks expired while the process was suspended are not returned") {
  share_world world;
  share_user user(world);
  REQUIRE(user.poll().empty());
  REQUIRE(user.poll_now().empty());
  user.wait(1s);
  user.client.set_stopped(true);
  world.fill(1);
  world.network.run_for(30s);
  user.client.set_stopped(false);
  REQUIRE(first_of(user.poll()).attempt() == 2);
}

TEST_CASE("an unresponsive broker does not delay close beyond its timeout") {
  holding world;
  world.answer(api_key::share_acknowledge, fake_verdict{fake_verdict::kind::swallow});
  world.found.accept_all();
  REQUIRE(world.user.close(2s) == client_errc::timed_out);
  REQUIRE(world.user.decided.at(0).failure.outcome() == write_outcome::unknown);
}

TEST_CASE("acknowledgements for a deleted topic fail, and the recreated topic is read") {
  holding world;
  REQUIRE(world.cluster.state().delete_topic("t"));
  world.create_topic("t");
  world.fill(3);
  const acquired_records again = world.user.poll();
  REQUIRE(again.size() == 3);
  world.found.accept_all();
  REQUIRE(world.user.flush().at(0).failure == client_errc::topic_recreated);
  REQUIRE(world.state().start_offset == 0);
}

TEST_CASE("no error code of a share API makes a member hang, flood the broker, hide the error or lose records") {
  const api_key key = GENERATE(api_key::share_group_heartbeat, api_key::share_fetch, api_key::share_acknowledge,
                               api_key::find_coordinator);
  try_every_code(key, protocol::find_api(key)->versions, [](const fault& what) -> std::string {
    share_world world;
    world.fill(2);
    what.limit_version(world.cluster);
    what.apply_to(world.cluster);
    share_user user(world);
    user.poll(11s).accept_all();
    const bool has_heard = !user.flush().empty() || !user.problems.empty() || user.refusal;
    if (world.state().start_offset != 2 && !has_heard) return "keeps silent";
    world.cluster.remove_all_controls();
    if (user.refusal) user.machine.subscribe({"t"});
    user.tick();
    return user.until([&] { return user.poll_now().accept_all(), world.state().start_offset == 2; }) ? ""
                                                                                                     : "does not go on";
  });
}

TEST_CASE("acquired records in adjacent ranges arrive once, each with its own delivery count") {
  share_world world;
  world.fill(4);
  spoil(world, [](fetched_share& part) { part.acquired_records = {{0, 0, 1}, {1, 2, 1}, {3, 3, 2}}; });
  share_user user(world);
  std::vector<std::pair<std::int64_t, int>> seen;
  for (const acquired_record& one : user.poll()) {
    seen.emplace_back(one.offset(), one.attempt());
    REQUIRE(one.accept());
  }
  CHECK(seen == decltype(seen){{0, 1}, {1, 1}, {2, 1}, {3, 2}});
  REQUIRE(user.flush().empty());
  CHECK(world.state().start_offset == 4);
}

TEST_CASE("acquired records with an offset beyond their batch are renumbered, or rejected if the batch has gaps") {
  const bool has_gap = GENERATE(false, true);
  share_world world;
  world.fill(1);
  const std::size_t size = world.partition("t").log.size_bytes();
  world.fill(1);
  const std::size_t second_end = world.partition("t").log.size_bytes();
  world.fill(1);
  spoil(world, [&](fetched_share& part) {
    std::vector<std::byte> all(part.records.span().begin(), part.records.span().end());
    if (has_gap)
      all.erase(all.begin() + static_cast<std::ptrdiff_t>(size), all.begin() + static_cast<std::ptrdiff_t>(second_end));
    const std::span<std::byte> first(all.data(), size);
    constexpr std::size_t offset_delta_at = 61 + 3;  // after the batch header, length, attributes and timestamp delta
    first[offset_delta_at] = std::byte{4};           // 2 as a varint
    protocol::record_batch_header header = protocol::read_batch_header(first);
    if (has_gap) header.last_offset_delta = 1;
    header.crc = protocol::batch_crc(first);
    protocol::write_batch_header(first, header);
    part.records = shared_bytes::copy_of(std::span<const std::byte>(all));
  });
  share_user user(world);
  CHECK(user.drain() == (has_gap ? offsets_from(2, 1) : offsets_from(0, 3)));
  REQUIRE(user.problems.size() == (has_gap ? 1 : 0));
  if (has_gap) CHECK(user.problems[0] == client_errc::corrupt_batch);
  CHECK(world.state().start_offset == 3);
}

TEST_CASE("acquired records that wait for their dead letter keep their first decision") {
  using client::record_state;
  const auto second = GENERATE(record_state::accept, record_state::release, record_state::reject);
  client::leased_chunk one;
  one.chunk.count = 1;
  client::share_lease lease(nullptr, 0, one.chunk, 1);
  REQUIRE(lease.set_states(0, 1, record_state::guarded));
  REQUIRE(lease.set_states(0, 1, record_state::reject));
  CHECK_FALSE(lease.set_states(0, 1, second));
  CHECK(lease.state_of(0).load() == record_state::reject_pending);
}

}  // namespace
}  // namespace kafka::test
