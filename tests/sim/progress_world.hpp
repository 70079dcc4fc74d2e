// SPDX-License-Identifier: Apache-2.0
// A cluster, a producer and a reader for the simulations that judge progress. They note times and amounts.
#pragma once

#include <algorithm>
#include <deque>
#include <initializer_list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/backoff.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/partition_chooser.hpp"
#include "sim/share_world.hpp"
#include "support/simulated_member.hpp"

namespace kafka::test {

using std::chrono::milliseconds;

template <class Value>
Value any_of(random_source& random, std::initializer_list<Value> values) {
  return *(values.begin() + random.size_below(values.size()));
}

inline milliseconds in_ms(steady_time::duration time) {
  return std::chrono::ceil<milliseconds>(time);
}

/// The time in which a link carries these bytes; zero without a limit.
inline milliseconds transfer_time(std::size_t bytes, std::size_t bandwidth) {
  return milliseconds(bandwidth == 0 ? 0 : std::uint64_t{bytes} * 1000 / bandwidth);
}

/// Has the topic `t` with a replica on each node, unless `partitions` is zero.
class progress_world : public share_world {
 public:
  progress_world(std::int32_t node_count, std::int32_t partitions, const std::string& version = "4.4")
      : share_world(options_for(node_count, version), partitions) {}

  [[nodiscard]] client::core_config client_settings(const connection_config& connection) {
    client::core_config out;
    out.connection = connection;
    out.seed = next_seed++;
    for (const auto& one : cluster.state().nodes()) out.bootstrap.push_back({-one.id, one.host, one.port, {}});
    return out;
  }
  /// Appends one batch to `t`, and returns its size.
  std::size_t append(std::int32_t index, std::size_t records, std::size_t value_bytes) {
    const std::vector<fake_record> made(records, {.value = std::string(value_bytes, 'v')});
    const shared_bytes batch = fake::make_batch(made, network.now().wall, pool);
    cluster.state().append(topic(), *topic().find_partition(index), batch, network.now());
    return batch.size();
  }

 private:
  static fake_cluster_options options_for(std::int32_t node_count, const std::string& version) {
    fake_cluster_options out = nodes(node_count, version);
    out.recorded_requests_max = 0;
    out.broker_configs["group.initial.rebalance.delay.ms"] = "0";
    return out;
  }
};

/// A producer that notes how long each record waits for its result.
class timed_producer {
 public:
  struct result {
    topic_partition partition;
    steady_time sent{};
    milliseconds wait{};
  };

  timed_producer(progress_world& world, producer_config settings)
      : world_(world),
        config_(std::move(settings)),
        records_(config_, pool_, {[] {}, [&world] { return world.now(); }}),
        core_(world.client_settings(config_.connection)),
        client(world.network, core_) {
    core_.add_producer(config_, records_, pool_);
  }

  /// False if the buffer has no room.
  bool send(const topic_partition& to, std::string_view value) {
    const message record{.topic = to.topic, .value = value};
    const timestamp_ms stamp = client.now().wall.time_since_epoch().count();
    if (records_.append(records_.queue_of(to.topic, to.partition), {&record, 1}, stamp, nullptr, false).count == 0)
      return false;
    waiting_[to].push_back(world_.now());
    ++unfinished_;
    return true;
  }
  /// Chooses partitions of `t` as the engine does, but in virtual time. Leaders must not change afterwards.
  [[nodiscard]] std::unique_ptr<client::partition_chooser> make_chooser(std::uint64_t seed) {
    std::vector<std::int32_t> all;
    for (const fake::partition_state& one : world_.topic().partitions) all.push_back(one.index);
    return std::make_unique<client::partition_chooser>(
        config_, static_cast<std::int32_t>(all.size()), all,
        [this](std::int32_t index) { return records_.queue_of("t", index).backlog(); }, seed,
        std::vector<std::int32_t>{}, [this] { return world_.now(); },
        [this](std::int32_t index) {
          return records_.slowness_of(world_.topic().find_partition(index)->leader).load();
        });
  }

  /// Lets the core see what was sent, and time pass.
  void run_for(milliseconds time) {
    client.post(client::event::tick{});
    client.run_for(time);
    collect();
  }
  /// Runs until each record has a result, which the delivery timeout guarantees.
  void finish() {
    client.post(client::event::tick{});
    REQUIRE(client.run_until([this] { return collect(), unfinished_ == 0; }, 2 * config_.delivery_timeout));
  }

 private:
  void collect() {
    for (const client::completed_batch& one : client.take(&client::actions::batches)) {
      std::deque<steady_time>& times = waiting_.at(one.batch->partition);
      for (std::int32_t left = one.batch->record_count(); left > 0; --left, --unfinished_, times.pop_front()) {
        if (!one.failure)
          written.push_back({one.batch->partition, times.front(), in_ms(one.completed_at - times.front())});
        if (one.failure && failed++ == 0) first_failure = one.failure.message();
      }
    }
    client.forget();
  }

  progress_world& world_;
  producer_config config_;
  buffer_pool pool_;
  client::accumulator records_;
  client::core core_;
  std::map<topic_partition, std::deque<steady_time>> waiting_;
  std::size_t unfinished_ = 0;

 public:
  simulated_client client;
  std::vector<result> written;
  std::size_t failed = 0;
  std::string first_failure;
};

enum class reader_kind : std::uint8_t { classic, consumer, share };

inline std::string name_of(reader_kind kind) {
  if (kind == reader_kind::share) return "share consumer";
  return kind == reader_kind::classic ? "classic member" : "consumer protocol member";
}

/// A member of a group of any kind that subscribes to `t` and processes records at once.
class counting_reader {
 public:
  counting_reader(progress_world& world, reader_kind kind, consumer_config config = {}) {
    if (kind == reader_kind::share) {
      sharing_.emplace(world, std::move(config));
      return;
    }
    config.group_id = "members";
    config.group_protocol = kind == reader_kind::classic ? group_protocol::classic : group_protocol::consumer;
    member_.emplace(world.network, std::move(config), world.next_seed++, "reader");
    member_->subscribe({"t"});
  }

  [[nodiscard]] simulated_client& client() { return member_ ? member_->process() : sharing_->client; }
  /// Takes the records that have arrived, and asks for more.
  void poll() {
    if (member_) {
      member_->poll();
      count += member_->take_processed().size();
    } else {
      for (acquired_records found; !(found = sharing_->poll_now()).empty(); found.accept_all()) count += found.size();
    }
  }
  /// Polls and returns whether `total` records have been processed.
  bool has_read(std::size_t total) { return poll(), count >= total; }

  /// Records that were delivered twice count twice.
  std::size_t count = 0;

 private:
  std::optional<simulated_member> member_;
  std::optional<share_user> sharing_;
};

}  // namespace kafka::test
