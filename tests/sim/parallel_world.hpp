// SPDX-License-Identifier: Apache-2.0
// Members of a group that handle records on several threads, in virtual time: the core of a client, key_schedule, and
// partition_table with what is committed beyond a position.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "client/engine/unpacking.hpp"
#include "client/progress/key_schedule.hpp"
#include "client/progress/partition_table.hpp"
#include "client/progress/processed_ranges.hpp"
#include "fake/control.hpp"
#include "sim/parallel_judge.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {

/// A handler takes seconds for a record with this timestamp, and no time for one with that.
constexpr timestamp_ms blocking_record = 2000;
constexpr timestamp_ms instant_record = 3000;

/// One member. Each call of poll() is a turn of its polling thread.
class parallel_member {
 public:
  using line = client::key_schedule::line;

  /// `run` and `poll` handle the records of a partition in order, and `poll` skips none.
  enum class loop : std::uint8_t { run_parallel, run, poll };

  parallel_member(simulated_network& network, const consumer_config& config, loop how, std::uint64_t seed,
                  parallel_judge& judge)
      : config_(config), loop_(how), judge_(judge), random_(seed), core_(settings(seed)), client_(network, core_) {
    core_.add_consumer(config_, std::make_shared<client::fetch_budget>(config_.prefetch_bytes_max),
                       {make_assignor("range")});
    client_.on_storm([this](const std::string& what) { judge_.storms(what); });
    client_.post(client::event::topics_subscribed{{"t"}, {}});
  }

  void poll() {
    hear();
    work();
    if (!going_ && !is_leaving_) client_.post(client::event::user_polled{});
    hear();
    const bool is_overtaken = std::any_of(news_.begin(), news_.end(), [](const auto& one) { return one.why; });
    if (going_ && (is_overtaken || is_done(going_->partitions))) give_up(!is_overtaken);
    while (!going_ && !news_.empty() && !is_leaving_) {
      client::assignment_change one = std::move(news_.front());
      news_.erase(news_.begin());
      obey(one);
    }
    if (is_leaving_ && !going_ && !has_asked_ && is_done(all())) leave();
    if (!is_leaving_) read();
    if (now() >= store_at_ && !has_asked_) {
      store_at_ = now() + (loop_ == loop::poll ? config_.auto_commit_interval : std::chrono::milliseconds(100));
      commit(progress(all()));
    }
    work();
  }
  /// Lets the running handlers finish, stores, and leaves the group.
  void close() {
    if (std::exchange(is_leaving_, true)) return;
    freeze(all());
  }
  /// Whether it uses `poll` and is in the middle of its records.
  [[nodiscard]] bool is_polling() const noexcept { return loop_ == loop::poll && !running_.empty(); }
  [[nodiscard]] bool has_left() const noexcept { return has_left_; }

 private:
  using kind = group::membership_news::kind;
  static constexpr std::size_t threads = 4;

  struct reading {
    line number = 0;
    bool is_open = false;
    std::int64_t polled_end = 0;
  };
  struct polled_record {
    topic_partition where;
    std::int64_t offset = 0;
    std::uint64_t number = 0;
    timestamp_ms timestamp = 0;
  };
  struct running {
    client::key_schedule::ticket ticket = 0;
    polled_record record;
    steady_time until{};
    /// Its partition was lost meanwhile. No client can keep such a call from ending after those of the next owner, so
    /// it counts like one in a member that was killed.
    bool is_lost = false;
  };
  struct going {
    std::vector<topic_partition> partitions;
  };

  static client::core_config settings(std::uint64_t seed) {
    client::core_config out;
    out.bootstrap = {{-1, "127.0.0.1", 9092, {}}};
    out.seed = seed;
    return out;
  }
  [[nodiscard]] steady_time now() const { return client_.now().steady; }
  [[nodiscard]] std::vector<topic_partition> all() const {
    std::vector<topic_partition> out;
    out.reserve(readings_.size());
    for (const auto& [where, one] : readings_) out.push_back(where);
    return out;
  }

  void hear() {
    (void)client_.take(&client::actions::requests);
    for (client::action::change_group& one : client_.take(&client::actions::group_changes)) {
      if (!one.renamed) news_.push_back(std::move(one.news));
    }
    for (client::fetched& one : client_.take(&client::actions::fetches)) {
      client::assigned_partition* const state = table_.current(one);
      if (!state) continue;
      if (auto again = table_.learn(*state, one)) {
        client_.post(client::event::position_sought{std::move(*again)});
      } else {
        sets_.push_back(std::move(one));
      }
    }
    for (const group::offsets::committed& one : client_.take(&client::actions::commits)) {
      if (!one.failure) table_.on_committed(one.what);
      if (removals_.erase(one.done) == 0) continue;
      for (const auto& [where, offset] : one.what) table_.end_removal(where);
    }
    has_left_ = client_.results().left_group;
  }
  [[nodiscard]] std::chrono::milliseconds duration_of(const polled_record& record) {
    if (record.timestamp == instant_record) return {};
    if (record.timestamp == blocking_record) return std::chrono::seconds(7);
    const bool is_slow = loop_ == loop::run_parallel && random_.below(40) == 0;
    return std::chrono::milliseconds(random_.below(is_slow ? 2000 : 30));
  }
  void work() {
    // Not all instant records in one turn, so that members also end in the middle of them.
    for (int round = 0; round < 10; ++round) {
      std::erase_if(running_, [this](const running& one) {
        if (now() < one.until) return false;
        if (!one.is_lost) judge_.handled(one.record.where, one.record.offset, one.record.number);
        schedule_.finish(one.ticket);
        return true;
      });
      while (running_.size() < threads && schedule_.ready() > 0) {
        // A thread may take some with the same key together.
        auto ticket = schedule_.take();
        for (steady_time until = now(); ticket != client::key_schedule::none;) {
          until += duration_of(records_.at(ticket));
          running_.push_back({ticket, records_.at(ticket), until});
          ticket = random_.below(3) == 0 ? schedule_.take_next(ticket) : client::key_schedule::none;
        }
      }
    }
  }
  /// Behind a tail that was dropped, nothing may be added.
  [[nodiscard]] bool is_going(const topic_partition& where) const {
    return going_ && std::find(going_->partitions.begin(), going_->partitions.end(), where) != going_->partitions.end();
  }
  void read() {
    const bool skips = loop_ != loop::poll;
    group::offsets::positions removals;
    for (client::fetched& set : std::exchange(sets_, {})) {
      client::assigned_partition* const state = table_.current(set);
      if (!state || is_going(set.partition)) continue;
      if (!table_.is_wanted(*state) || !table_.admits(set.partition, *state, skips, removals)) {
        sets_.push_back(std::move(set));
        continue;
      }
      std::vector<client::record_chunk> chunks;
      for (const protocol::record_batch& batch : set.batches) {
        REQUIRE_FALSE(
            client::open_batch(batch, {set.partition, state->topic, set.from_offset}, pool_, chunks.emplace_back()));
      }
      if (skips) (void)table_.skip_handled(set, chunks, 0);
      table_.move_through(*state, set, {set.next_offset, set.next_epoch});
      for (client::record_chunk& chunk : chunks) dispatch(set.partition, chunk);
    }
    if (removals.empty()) return;
    removals_.insert(next_operation_);
    commit(std::move(removals));
  }
  void dispatch(const topic_partition& where, client::record_chunk& chunk) {
    reading& to = readings_.at(where);
    protocol::record_ref record;
    for (std::size_t index = 0; index < chunk.count && chunk.cursor.next(record); ++index) {
      if (!std::exchange(to.is_open, true)) to.number = schedule_.open(record.offset, chunk.leader_epoch);
      if (record.offset < std::exchange(to.polled_end, record.offset + 1)) {
        std::vector<client::key_schedule::ticket> dropped;
        schedule_.rewind(to.number, record.offset, chunk.leader_epoch, dropped);
      }
      const std::uint64_t key = loop_ == loop::run_parallel ? std::hash<std::string_view>()(record.key.view())
                                                            : static_cast<std::uint64_t>(where.partition);
      const auto ticket = schedule_.add(to.number, record.offset, chunk.leader_epoch, key, 1);
      records_[ticket] = {where, record.offset, std::stoull(record.value.str()), record.timestamp};
    }
  }

  void obey(client::assignment_change& news) {
    if (news.what == kind::assigned) {
      client::event::partitions_added added;
      for (const topic_partition& where : news.partitions) {
        readings_[where] = {};
        const group::stored_offset& stored = news.stored[where];
        heard_[where] = news.since[where];
        const position from = position::at(std::max<std::int64_t>(stored.offset, 0), stored.leader_epoch);
        added.partitions.push_back({where, from, table_.add(where, stored, news.since[where]).version});
      }
      if (!added.partitions.empty()) client_.post(std::move(added));
    } else if (news.what == kind::revoking && !news.why) {
      freeze(news.partitions);
      going_ = {std::move(news.partitions)};
    } else {
      lose_running(news.partitions);
      forget(news.partitions);
      client_.post(client::event::partitions_given_up{news.partitions, news.what == kind::revoking, {}, never});
    }
  }
  void freeze(const std::vector<topic_partition>& which) {
    for (const topic_partition& where : which) {
      const auto found = readings_.find(where);
      if (found != readings_.end() && found->second.is_open) schedule_.freeze(found->second.number);
    }
  }
  void lose_running(const std::vector<topic_partition>& which) {
    for (running& one : running_) one.is_lost = one.is_lost || std::ranges::count(which, one.record.where) > 0;
  }
  void forget(const std::vector<topic_partition>& which) {
    std::vector<client::key_schedule::ticket> dropped;
    for (const topic_partition& where : which) {
      const auto found = readings_.find(where);
      if (found == readings_.end()) continue;
      if (found->second.is_open) schedule_.close(found->second.number, dropped);
      readings_.erase(found);
    }
    table_.remove(which);
  }
  /// Whether no record of these partitions is running.
  [[nodiscard]] bool is_done(const std::vector<topic_partition>& which) const {
    return std::ranges::all_of(which, [this](const topic_partition& where) {
      const auto found = readings_.find(where);
      return found == readings_.end() || !found->second.is_open || schedule_.in_hand(found->second.number) == 0;
    });
  }
  [[nodiscard]] group::offsets::positions progress(const std::vector<topic_partition>& which) const {
    group::offsets::positions out;
    for (const topic_partition& where : which) {
      const auto found = readings_.find(where);
      if (found == readings_.end() || !found->second.is_open) continue;
      const reading& one = found->second;
      const auto at = schedule_.position_of(one.number);
      const client::assigned_partition& state = *table_.find(where);
      out[where] = {at.offset, at.leader_epoch, {}, state.log.topic_id};
      if (state.log.filter)
        out[where].metadata =
            state.log.filter->metadata_for({config_.group_id, state.log.topic_id, where.partition, at.offset});
      if (loop_ != loop::run_parallel) continue;
      client::processed_ranges beyond =
          schedule_.beyond(one.number, state.log.filter ? state.log.filter->handled().end() : 0);
      if (state.log.filter) beyond.extend(state.log.filter->handled(), schedule_.end(one.number));
      out[where].metadata = client::text_of(beyond, {config_.group_id, state.log.topic_id, where.partition, at.offset});
    }
    return out;
  }
  [[nodiscard]] client::event::commit_requested commit_of(group::offsets::positions what) {
    table_.on_commit_requested(what);
    return {next_operation_++, std::move(what), now() + config_.session_timeout, heard_};
  }
  void commit(group::offsets::positions what) {
    if (!what.empty()) client_.post(commit_of(std::move(what)));
  }
  void give_up(bool may_store) {
    const std::vector<topic_partition> which = std::exchange(going_, std::nullopt)->partitions;
    client::event::partitions_given_up gone{which, true, {}, now() + config_.session_timeout / 2};
    if (may_store) {
      gone.last = commit_of(progress(which));
    } else {
      lose_running(which);
    }
    forget(which);
    client_.post(std::move(gone));
  }
  void leave() {
    has_asked_ = true;
    client::event::group_left left{{}, now() + config_.session_timeout};
    left.last = commit_of(progress(all()));
    forget(all());
    client_.post(std::move(left));
  }

  const consumer_config config_;
  const loop loop_;
  parallel_judge& judge_;
  random_source random_;
  client::core core_;
  simulated_client client_;
  buffer_pool pool_;

  client::key_schedule schedule_;
  client::partition_table table_{config_};
  std::set<client::operation_id> removals_;
  std::map<client::key_schedule::ticket, polled_record> records_;
  std::vector<running> running_;
  std::map<topic_partition, reading> readings_;
  std::vector<client::assignment_change> news_;
  std::vector<client::fetched> sets_;
  client::ownership_ids heard_;
  std::optional<going> going_;
  client::operation_id next_operation_ = 1;
  steady_time store_at_{};
  bool is_leaving_ = false;
  bool has_asked_ = false;
  bool has_left_ = false;
};

/// A group of such members that come and go as a seed decides.
class parallel_world : public cluster_fixture {
 public:
  static constexpr std::int32_t partitions = 3;

  enum class trouble : std::uint8_t {
    none,
    /// Some members are killed, and requests fail.
    crashes,
    /// The same; also, some members use run or poll, a blocked key leaves more ranges than a text has room for, and
    /// logs are truncated.
    everything,
  };

  parallel_world(std::uint64_t seed, group_protocol protocol, trouble level)
      : cluster_fixture(options()), network(cluster), random_(seed), protocol_(protocol), trouble_(level) {
    create_topic("t", partitions);
    if (level != trouble::none) {
      for (const api_key key : {api_key::offset_commit, api_key::offset_fetch, api_key::heartbeat,
                                api_key::consumer_group_heartbeat, api_key::fetch}) {
        cluster.control(key, [this](fake::call&) -> fake::verdict {
          if (is_healed_ || random_.below(100) >= 4) return {};
          using fate = fake_verdict::kind;
          return fake_verdict{random_.below(2) == 0 ? fate::drop_connection : fate::apply_then_drop, {}, {}};
        });
      }
    }
    add_member();
  }

  void run(int steps) {
    for (int step = 0; step < steps && judge.verdict().empty(); ++step) {
      if (random_.below(3) == 0) write(1 + random_.below(100), false);
      if (trouble_ == trouble::everything) {
        if (random_.below(15) == 0) write(3000, true);
        if (random_.below(10) == 0) truncate();
        if (random_.below(3) == 0) std::erase_if(members_, [](const auto& one) { return one->is_polling(); });
        if (members_.empty()) add_member();
      }
      if (random_.below(10) == 0) add_member();
      if (random_.below(15) == 0) members_[pick()]->close();
      if (trouble_ != trouble::none && random_.below(20) == 0)
        members_.erase(members_.begin() + static_cast<std::ptrdiff_t>(pick()));
      if (members_.empty()) add_member();
      pass(std::chrono::milliseconds(random_.below(1000)));
    }
  }
  /// Whether everything is handled in the end, when nothing goes wrong any more.
  bool finish() {
    is_healed_ = true;
    for (int turn = 0; turn < 3000 && judge.verdict().empty() && judge.missing() > 0; ++turn) {
      pass(std::chrono::milliseconds(100));
    }
    return judge.missing() == 0;
  }

  simulated_network network;
  parallel_judge judge;

 private:
  static fake_cluster_options options() {
    fake_cluster_options out = nodes(1);
    out.broker_configs = {{"group.initial.rebalance.delay.ms", "100"},
                          {"group.consumer.session.timeout.ms", "6000"},
                          {"group.consumer.heartbeat.interval.ms", "500"}};
    return out;
  }
  [[nodiscard]] std::size_t pick() { return random_.size_below(members_.size()); }
  void add_member() {
    if (members_.size() >= 4) return;
    consumer_config config;
    config.group_id = std::string("g");
    config.offset_reset = offset_reset::earliest;  // only an engine resolves `automatic`
    config.group_protocol = protocol_;
    config.max_poll_interval = std::chrono::seconds(30);
    if (protocol_ == group_protocol::classic) {
      config.session_timeout = std::chrono::seconds(6);
      config.heartbeat_interval = std::chrono::milliseconds(500);
    }
    // One batch per fetch, so that the first one often ends before the leader epoch of the ranges.
    if (made_ % 2 == 1) config.partition_fetch_bytes_max = 1;
    using loop = parallel_member::loop;
    const std::uint64_t choice = trouble_ == trouble::everything ? random_.below(5) : 2;
    const loop how = choice == 0 ? loop::poll : choice == 1 ? loop::run : loop::run_parallel;
    members_.push_back(std::make_unique<parallel_member>(network, config, how, ++made_ + 100, judge));
  }
  [[nodiscard]] topic_partition pick_partition() { return {"t", static_cast<std::int32_t>(random_.below(partitions))}; }
  void truncate() {
    const topic_partition where = pick_partition();
    fake::partition_state& of = partition("t", where.partition);
    const auto lost = static_cast<std::int64_t>(random_.below(random_.below(4) == 0 ? 3000 : 150));
    cluster.state().elect_uncleanly(of, of.leader, std::max<std::int64_t>(of.log.end_offset() - lost, 0));
    judge.truncated(where, of.log.end_offset());
    network.pump();
  }
  /// `is_burst`: the first record blocks its key, which a quarter of the others have.
  void write(std::uint64_t count, bool is_burst) {
    const topic_partition where = pick_partition();
    fake::partition_state& to = partition("t", where.partition);
    std::vector<fake_record> made;
    for (std::uint64_t index = 0; index < count; ++index) {
      std::string key = std::to_string(is_burst ? 30 + random_.below(200) : random_.below(30));
      if (is_burst && index % 4 == 0) key = "blocked " + std::to_string(where.partition);
      const timestamp_ms timestamp = !is_burst ? 1000 : index == 0 ? blocking_record : instant_record;
      made.push_back({-1, timestamp, key, std::to_string(judge.written(where, key, to.leader_epoch)), {}});
      if (made.size() < 100 && index + 1 < count) continue;
      to.log.append(fake::make_batch(made, network.now().wall, pool).span(), to.leader_epoch, std::nullopt);
      made.clear();
    }
    to.log.set_high_watermark(to.log.end_offset());
    cluster.state().signal(to.changed);
    network.pump();
  }
  void pass(std::chrono::milliseconds duration) {
    const steady_time end = network.now().steady + duration;
    while (network.now().steady < end) {
      network.run_for(std::chrono::milliseconds(20));
      for (const auto& one : members_) one->poll();
      std::erase_if(members_, [](const auto& one) { return one->has_left(); });
      if (members_.empty()) add_member();
      const uuid topic = cluster.state().find_topic("t")->id;
      for (std::int32_t index = 0; index < partitions; ++index) {
        const fake::committed_offset* found = cluster.state().offsets().find("g", {"t", index});
        if (!found) continue;
        const fake::partition_state& of = partition("t", index);
        const std::int64_t epoch_end = of.log.end_of_epoch(found->leader_epoch, of.leader_epoch).end_offset;
        const std::int64_t start = epoch_end < 0 ? found->offset : std::min(found->offset, epoch_end);
        judge.committed({"t", index}, found->offset, start, found->metadata.value_or(""), topic);
      }
    }
  }

  random_source random_;
  const group_protocol protocol_;
  const trouble trouble_;
  bool is_healed_ = false;
  std::uint64_t made_ = 0;
  std::vector<std::unique_ptr<parallel_member>> members_;
};

}  // namespace kafka::test
