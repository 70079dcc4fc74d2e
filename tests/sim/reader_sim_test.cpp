// SPDX-License-Identifier: Apache-2.0
// What must hold for a reader of compressed, transactional and recreated topics whatever goes wrong: it gets each
// record that it may see once and in order, nothing of a transaction that was aborted or is still open, and nothing of
// a topic that is gone after the first record of its successor. After a failover, it continues at the group's offset in
// the mirror.
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "fake/control.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "sim/cluster_events.hpp"
#include "sim/seeded_rules.hpp"
#include "sim/silences.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

/// What a seed draws once: how the reader is set, and how often what goes wrong, in percent of requests or of steps.
struct reader_plan {
  explicit reader_plan(std::uint64_t seed) : random(seed) {
    config.read_committed = random.below(3) != 0;
    config.offset_reset = random.below(2) == 0 ? offset_reset::latest : offset_reset::earliest;
    config.partition_fetch_bytes_max = 1 + static_cast<std::int32_t>(random.below(3000));
    config.fetch_bytes_max = 1 + static_cast<std::int32_t>(random.below(6000));
    config.prefetch_bytes_max = 1 + random.size_below(20'000);
    config.connection.request_timeout = std::chrono::milliseconds(800 + random.below(3000));
    fetches_by_name = random.below(4) == 0;
    refusals = random.below(2) == 0 ? 0 : random.below(20);
    losses = random.below(2) == 0 ? 0 : random.below(20);
    delays = random.below(3) == 0 ? random.below(20) : 0;
    moves = random.below(2) == 0 ? 0 : random.below(10);
    crashes = random.below(2) == 0 ? 0 : random.below(8);
    pauses = random.below(3) == 0 ? random.below(10) : 0;
    recreations = random.below(2) == 0 ? 0 : random.below(8);
    seeks = recreations == 0 && random.below(2) == 0 ? random.below(15) : 0;
  }

  /// Not for seeds that once failed, so that they keep their course.
  void draw_cluster_events() {
    events.draw(random);
    if (events.rebuilds > 0) config.client_rack = cluster_events::client_rack;
    if (events.fails_over) config.group_id = "g";
    if (events.has_copied_offsets) seeks = 1 + random.below(4);
    if (events.fails_over || events.has_copied_offsets) recreations = 0;
  }

  random_source random;
  cluster_events events;
  consumer_config config;
  /// The brokers know topic ids, but Fetch names topics (2.8 to 3.0).
  bool fetches_by_name = false;
  std::uint64_t refusals = 0, losses = 0, delays = 0, moves = 0, crashes = 0, pauses = 0, recreations = 0, seeks = 0;
};

/// What the writers of one partition left, and how far the reader is. Knows nothing of the reader but what it got.
class partition_judge {
 public:
  explicit partition_judge(bool committed_only) : committed_only_(committed_only) {}

  /// `producer`: whose open transaction the record belongs to; 0: none.
  void written(std::int64_t offset, std::string value, std::int64_t producer) {
    topics_.back().push_back({offset, std::move(value), producer, false});
  }
  void ended(std::int64_t producer, bool committed) {
    for (record& one : topics_.back()) {
      if (one.producer != producer) continue;
      one.producer = 0;
      one.aborted = !committed;
    }
  }
  void recreated() { topics_.emplace_back(); }
  void reported_recreated() noexcept { was_reported_ = true; }
  /// The mirror's records were written since recreated(). The reader must continue with the one at `offset`.
  void arrived_in_mirror(std::int64_t offset) {
    const std::size_t last = topics_.size() - 1;
    if (std::exchange(topic_, last) != last) sought(offset);
  }
  void sought(std::int64_t offset) {
    next_ = 0;
    while (next_ < topics_.back().size() && topics_.back()[next_].offset < offset) ++next_;
  }

  /// What is wrong with this record being the next one; empty if nothing is.
  std::string received(const std::string& value) {
    for (std::size_t topic = topic_; topic < topics_.size(); ++topic) {
      const std::size_t at = due(topic, topic == topic_ ? next_ : 0);
      if (at == topics_[topic].size() || topics_[topic][at].value != value) continue;
      if (topic != topic_ && next_ > 0 && !std::exchange(was_reported_, false)) {
        return value + ": nobody said that the topic was recreated";
      }
      topic_ = topic;
      next_ = at + 1;
      const bool is_open = topics_[topic][at].producer != 0;
      return is_open && committed_only_ ? value + " was read before its transaction had ended" : std::string();
    }
    const std::size_t at = due(topic_, next_);
    return value + " came instead of " + (at == topics_[topic_].size() ? "nothing" : topics_[topic_][at].value);
  }
  /// A record of the present topic that the reader has yet to get; empty if there is none.
  [[nodiscard]] std::string missing() const {
    const std::size_t last = topics_.size() - 1;
    const std::size_t at = due(last, topic_ == last ? next_ : 0);
    return at == topics_[last].size() ? std::string() : topics_[last][at].value;
  }

 private:
  struct record {
    std::int64_t offset;
    std::string value;
    std::int64_t producer;
    bool aborted;
  };
  /// The first record from `at` on that the reader may see one day.
  [[nodiscard]] std::size_t due(std::size_t topic, std::size_t at) const {
    while (at < topics_[topic].size() && topics_[topic][at].aborted && committed_only_) ++at;
    return at;
  }

  bool committed_only_;
  std::vector<std::vector<record>> topics_{1};  // all that had this name
  std::size_t topic_ = 0;
  std::size_t next_ = 0;
  bool was_reported_ = false;
};

class reader_world : private standby_cluster, public consumer_fixture {
 public:
  static constexpr std::int32_t partitions = 3;
  static constexpr std::int32_t node_count = 3;
  static constexpr std::int64_t producers = 4;

  explicit reader_world(std::uint64_t seed, const client::consumer_rules& rules = {})
      : reader_world(reader_plan(seed), rules) {}
  reader_world(reader_plan drawn, const client::consumer_rules& rules)
      : standby_cluster(drawn.events.with_racks(nodes(node_count))),
        consumer_fixture(drawn.config, drawn.events.with_racks(nodes(node_count)), rules),
        plan(std::move(drawn)),
        judges(partitions, partition_judge(plan.config.read_committed)),
        versions(partitions) {
    disturb(cluster);
    disturb(standby);
    create_topic("t", partitions, node_count);
    plan.events.raise_epochs(cluster.state());
    client.on_storm([this](const std::string& what) {
      if (verdict.empty()) verdict = what;
    });
    client::event::partitions_assigned all;
    for (std::int32_t index = 0; index < partitions; ++index) {
      all.partitions.push_back({{"t", index}, position::oldest(), next_version(index)});
    }
    client.post(std::move(all));
  }

  void run(int steps) {
    for (int step = 0; step < steps && verdict.empty(); ++step) {
      if (chance(60)) write_some();
      if (chance(20)) end_some();
      end_overdue();
      silent.strike_sometimes(client);
      if (chance(plan.moves)) move_a_leader();
      if (chance(plan.crashes)) crash_or_start();
      if (chance(plan.recreations)) recreate();
      if (chance(plan.seeks) && !has_failed_over) seek_somewhere();
      if (plan.events.rebuild_sometimes(live().state(), plan.random, client.now().steady)) client.nudge();
      const bool knows_cluster = !core.brokers().cluster_id().empty();  // otherwise no client could notice
      if (plan.events.fails_over && !has_failed_over)
        chance(4) && knows_cluster ? fail_over_to_mirror() : commit_positions();
      client.run_for(std::chrono::milliseconds(below(400)));
      if (!chance(plan.pauses)) poll();
    }
  }
  /// All is well from here on: every transaction ends, and everything must be read.
  bool heal() {
    healed = true;
    silent.end(client);
    cluster_events::catch_up(live().state());
    start_all();
    write_some();
    for (std::int64_t producer = 1; producer <= producers; ++producer) end(producer, chance(50));
    return client.run_until(
        [this] {
          poll();
          return !verdict.empty() || missing().empty();
        },
        std::chrono::seconds(60));
  }
  [[nodiscard]] std::string missing() const {
    for (const partition_judge& one : judges) {
      if (std::string value = one.missing(); !value.empty()) return value;
    }
    return {};
  }

  reader_plan plan;
  silences silent;
  std::vector<partition_judge> judges;
  std::vector<std::uint64_t> versions;
  std::string verdict;
  std::size_t received = 0;
  std::size_t recreated = 0;
  bool healed = false;
  using standby_cluster::has_failed_over;

 private:
  fake::cluster& live() { return has_failed_over ? standby : cluster; }
  fake::partition_state& live_partition(std::int32_t index) { return *live().state().find_partition("t", index); }
  std::uint64_t below(std::uint64_t bound) { return plan.random.below(bound); }
  bool chance(std::uint64_t percent) { return below(100) < percent; }
  std::uint64_t next_version(std::int32_t index) { return versions[static_cast<std::size_t>(index)] = ++version; }

  // --- writers

  void write_some() {
    const auto index = static_cast<std::int32_t>(below(partitions));
    const auto producer = static_cast<std::int64_t>(below(producers + 1));  // 0: outside of transactions
    protocol::record_batch_writer writer(pool);
    std::vector<std::string> values;
    for (std::uint64_t count = 1 + below(6); count > 0; --count) {
      values.push_back(std::to_string(index) + ":" + std::to_string(++written_) +
                       std::string(static_cast<std::size_t>(below(60)), '.'));
      REQUIRE(writer.append(1000, nullptr, values.back()));
    }
    protocol::record_batch_seal seal;
    seal.codec = static_cast<compression>(below(5));
    if (producer != 0) {
      opened_.try_emplace(producer, client.now().steady);
      seal.producer = {producer, 0, sequence_, true};
      sequence_ += writer.record_count();
    }
    protocol::sealed_batch batch;
    if (writer.seal(seal, batch)) {  // this build lacks the codec
      seal.codec = compression::none;
      REQUIRE_FALSE(writer.seal(seal, batch));
    }
    std::int64_t offset =
        live().state().append(*live().state().find_topic("t"), live_partition(index), batch.bytes(), client.now());
    for (std::string& value : values) {
      judges[static_cast<std::size_t>(index)].written(offset++, std::move(value), producer);
    }
    client.nudge();
  }
  void end_some() { end(1 + static_cast<std::int64_t>(below(producers)), chance(60)); }
  /// Coordinators do not leave transactions open for long, either.
  void end_overdue() {
    for (const auto& [producer, since] : std::map(opened_)) {
      if (since + std::chrono::seconds(5) <= client.now().steady) end(producer, false);
    }
  }
  void end(std::int64_t producer, bool committed) {
    opened_.erase(producer);
    for (std::int32_t index = 0; index < partitions; ++index) {
      if (!live_partition(index).transactions.is_open(producer)) continue;
      judges[static_cast<std::size_t>(index)].ended(producer, committed);
      live().state().append_marker(*live().state().find_topic("t"), live_partition(index),
                                   {.producer_id = producer, .producer_epoch = 0}, committed, client.now());
    }
    client.nudge();
  }

  // --- the reader

  void poll() {
    for (const client::fetched& result : client.take(&client::actions::fetches)) take(result);
    if (!client.take(&client::actions::new_cluster).empty()) carry_over();
    if (has_failed_over && verdict.empty() && standby.state().offsets().all("g") != mirrored_offsets_)
      verdict = "an offset of the first cluster was committed to the mirror";
    client.post(client::event::tick{});  // the budget has room again
  }
  /// As the engine does after a failover.
  void carry_over() {
    for (const auto& [where, offset] : positions_) {
      client.post(client::event::position_sought{{.partition = where,
                                                  .from = position::stored(),
                                                  .version = next_version(where.partition),
                                                  .otherwise = client::start_cause::failover}});
    }
  }
  void take(const client::fetched& result) {
    const auto index = static_cast<std::size_t>(result.partition.partition);
    if (result.version != versions[index]) return;
    if (result.failure == client_errc::topic_recreated) judges[index].reported_recreated();
    if (result.failure) failures.push_back(result.failure);
    if (has_failed_over && result.topic_id == standby.state().find_topic("t")->id) {
      const auto found = mirrored_offsets_.find({"t", result.partition.partition});
      judges[index].arrived_in_mirror(found == mirrored_offsets_.end() ? 0 : found->second.offset);
    } else if (!result.failure) {
      positions_[result.partition] = {result.next_offset, result.next_epoch};
    }
    for (const protocol::record_batch& batch : result.batches) {
      protocol::batch_records content;
      REQUIRE_FALSE(batch.open(pool, content));
      protocol::record_cursor cursor = content.cursor();
      for (protocol::record_ref record; cursor.next(record);) {
        if (record.offset < result.from_offset) continue;
        ++received;
        const std::string wrong = judges[index].received(record.value.str());
        if (verdict.empty()) verdict = wrong;
      }
    }
  }
  void seek_somewhere() {
    const auto index = static_cast<std::int32_t>(below(partitions));
    const fake::partition_log& log = live_partition(index).log;
    const auto to = static_cast<std::int64_t>(below(static_cast<std::uint64_t>(log.high_watermark()) + 1));
    judges[static_cast<std::size_t>(index)].sought(to);
    const std::int32_t epoch = plan.events.has_copied_offsets ? cluster_events::foreign_epoch : -1;
    positions_[{"t", index}] = {to, epoch};
    client.post(client::event::position_sought{{{"t", index}, position::at(to, epoch), next_version(index)}});
  }
  void commit_positions() {
    if (chance(30)) client.post(client::event::commit_requested{++commits_, positions_});
  }

  // --- what goes wrong

  void disturb(fake::cluster& one) {
    if (plan.fetches_by_name) {
      for (auto& node : one.state().nodes()) node.version_caps[api_key::fetch] = 12;
    }
    for (const api_key key :
         {api_key::fetch, api_key::list_offsets, api_key::metadata, api_key::offset_for_leader_epoch}) {
      one.control(key, [this, key](fake::call&) { return misfortune(key); });
    }
  }
  /// The mirror has other offsets, because it lacks markers and aborted records. It may lack the group's offsets, too.
  void fail_over_to_mirror() {
    fail_over(client.network());
    if (chance(25)) standby.state().offsets().forget_group("g");
    mirrored_offsets_ = standby.state().offsets().all("g");
    opened_.clear();
    for (std::int32_t index = 0; index < partitions; ++index) {
      partition_judge& judge = judges[static_cast<std::size_t>(index)];
      judge.recreated();
      for (const fake_record& one : fake::read_records(live_partition(index).log, pool))
        judge.written(one.offset, *one.value, 0);
    }
    client.post(client::event::commit_requested{++commits_, positions_});
  }
  fake::verdict misfortune(api_key key) {
    using kind = fake_verdict::kind;
    if (healed) return {};
    if (chance(plan.refusals)) {
      static constexpr broker_errc of_leaders[] = {
          broker_errc::not_leader_or_follower, broker_errc::leader_not_available, broker_errc::fenced_leader_epoch,
          broker_errc::unknown_leader_epoch,   broker_errc::kafka_storage_error,  broker_errc::unknown_server_error};
      static constexpr broker_errc of_sessions[] = {broker_errc::fetch_session_id_not_found,
                                                    broker_errc::invalid_fetch_session_epoch};
      if (key == api_key::metadata) return fake_verdict{kind::fail, broker_errc::leader_not_available, {}};
      if (key == api_key::fetch && below(3) == 0) return fake_verdict{kind::fail, of_sessions[below(2)], {}};
      return fake_verdict{kind::fail, of_leaders[below(std::size(of_leaders))], {}};
    }
    if (chance(plan.losses)) {
      static constexpr kind ways[] = {kind::drop_connection, kind::swallow, kind::apply_then_drop,
                                      kind::apply_then_swallow};
      return fake_verdict{ways[below(std::size(ways))], {}, {}};
    }
    if (chance(plan.delays)) {
      const std::chrono::milliseconds duration(below(3000));
      return fake_verdict{below(2) == 0 ? kind::delay : kind::apply_then_delay, {}, duration};
    }
    return {};
  }
  void move_a_leader() {
    fake::partition_state& moved = live_partition(static_cast<std::int32_t>(below(partitions)));
    const auto to = static_cast<std::int32_t>(1 + below(node_count));
    if (!live().state().is_running(to)) return;
    live().state().move_leader(moved, to, std::chrono::milliseconds(below(3000)), client.now());
    client.nudge();
  }
  void crash_or_start() {
    const auto node = static_cast<std::int32_t>(1 + below(node_count));
    std::int32_t running = 0;
    for (std::int32_t id = 1; id <= node_count; ++id) running += live().state().is_running(id) ? 1 : 0;
    if (!live().state().is_running(node)) {
      live().start_node(node);
    } else if (running > 1) {
      live().stop_node(node);
    }
    client.nudge();
  }
  void start_all() {
    for (std::int32_t node = 1; node <= node_count; ++node) live().start_node(node);
    client.nudge();
  }
  void recreate() {
    start_all();  // a new topic needs all its replicas
    live().state().delete_topic("t");
    // Where Fetch names topics, the client relies on this taking 100 ms at least.
    if (plan.fetches_by_name || chance(50)) client.run_for(std::chrono::milliseconds(100 + below(2000)));
    create_topic("t", partitions, node_count);
    opened_.clear();
    for (partition_judge& one : judges) one.recreated();
    ++recreated;
    client.nudge();
  }

  std::map<std::int64_t, steady_time> opened_;  // since when each producer has a transaction
  group::offsets::positions positions_;
  client::operation_id commits_ = 0;
  fake::group_offsets::offsets mirrored_offsets_;
  std::uint64_t written_ = 0;
  std::int32_t sequence_ = 0;
};

TEST_CASE("a partition at its end is reported in time if a fetch without it hangs, or an empty response was late") {
  const std::uint64_t seed = GENERATE(1231507031U, 1231504852U);
  reader_plan plan(seed);
  plan.draw_cluster_events();
  const rule_set rules = seed % 2 == 0 ? rule_set::librdkafka : rule_set::native;
  reader_world world(std::move(plan), consumer_rules_of(rules, seed));
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.verdict, Catch::Matchers::Equals(""));
}

TEST_CASE("a late response neither hides a recreated topic, nor counts as silence if its leader has been replaced") {
  const std::uint64_t seed = GENERATE(std::uint64_t{1799100689201}, std::uint64_t{339163465});
  CAPTURE(seed);
  reader_plan plan(seed);
  plan.draw_cluster_events();
  reader_world world(std::move(plan), consumer_rules_of(rule_set::native, seed));
  world.silent.draw(seed);
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.verdict, Catch::Matchers::Equals(""));
}

TEST_CASE("the pause before a repeated request does not outlast a short request timeout") {
  const std::uint64_t seed = 1799499787906;
  reader_plan plan(seed);
  plan.draw_cluster_events();
  reader_world world(std::move(plan), consumer_rules_of(rule_set::librdkafka, seed));
  world.silent.draw(seed);
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.verdict, Catch::Matchers::Equals(""));
}

TEST_CASE("a reader gets each visible record once and in order, whatever happens to brokers, transactions and topics",
          "[seeded]") {
  const seeds tried(500, /*once_failed=*/{1166, 93002065});
  std::size_t received = 0;
  std::size_t recreated = 0;
  std::size_t failovers = 0;
  for (const auto& [seed, rules] : with_rules(tried)) {
    INFO(rules_name(rules) << ", " << again(seed));
    reader_plan plan(seed);
    if (!tried.once_failed(seed)) plan.draw_cluster_events();
    INFO(plan.events.text());
    reader_world world(std::move(plan), consumer_rules_of(rules, seed));
    if (!tried.once_failed(seed)) world.silent.draw(seed);
    world.run(60);
    const bool over = world.heal();
    INFO("the last error: " << (world.failures.empty() ? "none" : world.failures.back().message()));
    REQUIRE_THAT(world.verdict, Catch::Matchers::Equals(""));
    REQUIRE_THAT(world.missing(), Catch::Matchers::Equals(""));
    REQUIRE(over);
    received += world.received;
    recreated += world.recreated;
    failovers += world.has_failed_over ? 1U : 0U;
  }
  if (tried.count < 20) return;  // a few seeds may do without
  REQUIRE(received > 30 * tried.count);
  REQUIRE(recreated > 0);
  REQUIRE(failovers > 0);
}

TEST_CASE("a partition that comes after others in the responses of its leader is not reported as silent") {
  reader_world world(93002065);
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.verdict, Catch::Matchers::Equals(""));
}

TEST_CASE("the checker of the reader simulation detects injected bugs") {
  const auto judged = [](bool committed_only, const std::vector<std::string>& read) {
    partition_judge judge(committed_only);
    judge.written(0, "a", 0);
    judge.written(1, "gone", 7);
    judge.ended(7, false);
    judge.written(3, "b", 0);
    judge.written(4, "open", 8);
    judge.written(5, "c", 0);
    std::string wrong;
    for (const std::string& value : read) {
      if (wrong.empty()) wrong = judge.received(value);
    }
    return wrong;
  };
  REQUIRE_THAT(judged(true, {"a", "b"}), Catch::Matchers::Equals(""));
  REQUIRE_THAT(judged(false, {"a", "gone", "b", "open", "c"}), Catch::Matchers::Equals(""));
  REQUIRE(judged(true, {"a", "gone"}) == "gone came instead of b");
  REQUIRE(judged(true, {"b"}) == "b came instead of a");
  REQUIRE(judged(true, {"a", "a"}) == "a came instead of b");
  REQUIRE(judged(true, {"a", "b", "open"}) == "open was read before its transaction had ended");

  partition_judge judge(true);
  judge.written(0, "old", 0);
  judge.written(1, "older", 0);
  REQUIRE_THAT(judge.received("old"), Catch::Matchers::Equals(""));
  judge.recreated();
  judge.written(0, "new", 0);
  REQUIRE(judge.missing() == "new");
  partition_judge reported = judge;
  reported.reported_recreated();
  REQUIRE_THAT(reported.received("new"), Catch::Matchers::Equals(""));
  REQUIRE_THAT(reported.missing(), Catch::Matchers::Equals(""));
  REQUIRE(reported.received("older") == "older came instead of nothing");
}

}  // namespace
}  // namespace kafka::test
