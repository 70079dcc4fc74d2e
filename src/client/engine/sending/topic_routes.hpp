// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "client/cluster/cluster_view.hpp"
#include "client/produce/accumulator.hpp"
#include "client/produce/partition_chooser.hpp"

namespace kafka::client {

/// What a sending thread needs to know about one topic: the queues of its partitions, and how to choose among them.
struct topic_route {
  std::vector<accumulator::queue*> queues;
  error failure;
  steady_time failure_as_of{};
  /// Null if there are no partitions.
  std::unique_ptr<partition_chooser> chooser;
  /// The metadata from which this route was built. The route is reused as long as later metadata for the topic, and the
  /// racks of the brokers, stay the same.
  topic_view reported;
  std::shared_ptr<const std::map<std::int32_t, std::string>> racks;
};

/// The topic_route of each known topic. A route_table is never changed once the sending threads can see it. The topics
/// are spread over many small maps, so that the next route_table can share the maps that have not changed.
class route_table {
 public:
  using routes = std::map<std::string, std::shared_ptr<const topic_route>, std::less<>>;

  explicit route_table(std::uint64_t version = 0) : version_(version) {}
  route_table(const route_table& before, std::uint64_t version) : version_(version), parts_(before.parts_) {}

  [[nodiscard]] std::uint64_t version() const noexcept { return version_; }
  /// Null if the topic is not known. The name and the route live as long as the table.
  [[nodiscard]] const routes::value_type* find(std::string_view topic) const;
  /// A null route removes the topic.
  void set(const std::string& topic, std::shared_ptr<const topic_route> route);

 private:
  static constexpr std::size_t parts = 256;
  [[nodiscard]] static std::size_t part_of(std::string_view topic) noexcept {
    return std::hash<std::string_view>()(topic) % parts;
  }

  std::uint64_t version_;
  std::array<std::shared_ptr<const routes>, parts> parts_;
};

/// The topic metadata of a producer, as its sending threads see it.
class topic_routes {
 public:
  /// `mutex` is the engine's lock.
  topic_routes(const producer_config& config, accumulator& records, std::mutex& mutex);

  /// The version of the metadata (cluster_view) that was last passed to publish(). It increases with each update.
  /// Thread-safe.
  [[nodiscard]] std::uint64_t version() const noexcept { return version_.load(std::memory_order_acquire); }

  // --- without the lock

  /// The topic's route, from this thread's cache; null if the topic is not known. The pointer is valid until this
  /// thread uses a producer again.
  [[nodiscard]] const topic_route* route_to(std::string_view topic) const;
  [[nodiscard]] static sender_id this_sender() noexcept;
  /// Calls the application's partitioner. A route from route_to stays valid even if the partitioner itself uses a
  /// producer.
  [[nodiscard]] static partition_chooser::choice choose_custom(const topic_route& route,
                                                               std::span<const message> records);
  /// Whether the record that this thread tried to send last needs newer metadata than the producer has.
  [[nodiscard]] bool misses_topic() const { return remembered().misses_topic; }
  static void set_misses_topic(bool misses) { last_sent().misses_topic = misses; }
  /// Builds the route_table for new metadata. `changed` lists the topics that differ from the previous metadata, and is
  /// unset if any topic may differ. Call it on the strand.
  [[nodiscard]] std::shared_ptr<const route_table> make_table(const cluster_view& view,
                                                              const std::optional<std::vector<std::string>>& changed);

  // --- with the lock

  /// Makes `table` the current table for all sending threads. Call it on the strand.
  void publish(std::shared_ptr<const route_table> table);
  /// Null if the topic is not known. Valid while the lock is held.
  [[nodiscard]] const topic_route* current(std::string_view topic) const;
  /// How long this partition has been missing; partition -1 stands for any partition of the topic. The time starts at
  /// the first call, and again whenever `known_partitions` changes.
  [[nodiscard]] steady_time::duration missing_for(topic_partition wanted, std::size_t known_partitions,
                                                  steady_time now);
  /// The last unknown topic or partition that try_send was called for.
  [[nodiscard]] const topic_partition& last_missing() const noexcept { return last_missing_; }
  void set_last_missing(topic_partition wanted) { last_missing_ = std::move(wanted); }

 private:
  /// Each thread's cache of its last send. It lets a send avoid the lock that all threads share, and a lookup of the
  /// topic for each record.
  struct last_send {
    std::uint64_t identity = 0;
    std::shared_ptr<const route_table> table;
    std::string_view topic;
    const topic_route* route = nullptr;
    /// The record that this thread tried to send last needs newer metadata than `table` has.
    bool misses_topic = false;
    /// The number of partitioner calls that this thread is inside. During such a call, each outdated route_table is
    /// kept in `replaced`, because the interrupted send still uses one of its routes.
    unsigned partitioners = 0;
    std::vector<std::shared_ptr<const route_table>> replaced;
  };
  /// A partition that was passed to try_send but is not in the metadata: since when it has been missing, and how many
  /// partitions its topic has.
  struct missing_partition {
    steady_time since{};
    std::size_t known_partitions = 0;
  };

  /// The last_send of this thread. Until remembered() is called, it may be that of another producer, or have an
  /// outdated route_table.
  [[nodiscard]] static last_send& last_sent();
  [[nodiscard]] last_send& remembered() const;
  void refresh(last_send& last) const;
  [[nodiscard]] std::shared_ptr<const topic_route> make_route(const cluster_view& view, const topic_view& topic);

  const producer_config& config_;
  accumulator& records_;
  std::mutex& mutex_;
  const std::uint64_t identity_;
  std::shared_ptr<const route_table> table_;
  std::atomic<std::uint64_t> version_{0};
  std::map<topic_partition, missing_partition> missing_;
  topic_partition last_missing_;
};

}  // namespace kafka::client
