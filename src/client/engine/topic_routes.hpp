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

/// Where the records of one topic go.
struct topic_route {
  std::vector<accumulator::queue*> queues;
  error failure;
  steady_time failure_as_of{};
  /// Null if there are no partitions.
  std::unique_ptr<partition_chooser> chooser;
  /// What it was made from. A later view that says the same takes the route over.
  topic_view reported;
  std::shared_ptr<const std::map<std::int32_t, std::string>> racks;
};

/// The routes of all topics. Never changed once the sending threads can see it: the next table shares what stayed the
/// same, which is why the topics are spread over many small maps.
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

  /// Increases with each published version of the cluster view. Thread-safe.
  [[nodiscard]] std::uint64_t version() const noexcept { return version_.load(std::memory_order_acquire); }

  // --- without the lock

  /// Null if the topic is not known. Valid until this thread uses a producer again.
  [[nodiscard]] const topic_route* route_to(std::string_view topic) const;
  [[nodiscard]] static sender_id this_sender() noexcept;
  /// Calls the application's partitioner. A route from route_to stays valid even if that function uses a producer.
  [[nodiscard]] static partition_chooser::choice choose_custom(const topic_route& route,
                                                               std::span<const message> records);
  /// Whether the record that this thread tried to send last needs newer metadata than the current.
  [[nodiscard]] bool misses_topic() const { return remembered().misses_topic; }
  static void set_misses_topic(bool misses) { last_sent().misses_topic = misses; }
  /// The table for a new view. `changed`: the topics that differ from the last view; unset if any may. On the strand.
  [[nodiscard]] std::shared_ptr<const route_table> make_table(const cluster_view& view,
                                                              const std::optional<std::vector<std::string>>& changed);

  // --- with the lock

  /// On the strand.
  void publish(std::shared_ptr<const route_table> table);
  /// Null if the topic is not known. Valid while the lock is held.
  [[nodiscard]] const topic_route* current(std::string_view topic) const;
  /// The time since the first call for this partition (-1: any) and this number of known partitions.
  [[nodiscard]] steady_time::duration missing_for(topic_partition wanted, std::size_t known_partitions,
                                                  steady_time now);
  /// The last unknown topic or partition that try_send was called for.
  [[nodiscard]] const topic_partition& last_missing() const noexcept { return last_missing_; }
  void set_last_missing(topic_partition wanted) { last_missing_ = std::move(wanted); }

 private:
  /// What a thread remembers of its last send. So sending takes no lock that all threads share, and the topic is not
  /// looked up for each record.
  struct last_send {
    std::uint64_t identity = 0;
    std::shared_ptr<const route_table> table;
    std::string_view topic;
    const topic_route* route = nullptr;
    /// The record that this thread tried to send last needs a newer table.
    bool misses_topic = false;
    /// While the thread is inside a partitioner, the tables that it replaces are kept.
    unsigned partitioners = 0;
    std::vector<std::shared_ptr<const route_table>> replaced;
  };
  /// A partition that try_send was asked for and brokers do not have: since when, and how many partitions there are
  /// instead.
  struct missing_partition {
    steady_time since{};
    std::size_t known_partitions = 0;
  };

  /// The last_send of this thread. Until remembered() is called, it may be that of another producer, or have an
  /// outdated table.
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
