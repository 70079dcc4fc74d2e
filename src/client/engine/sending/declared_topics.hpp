// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "client/engine/sending/declared_topic.hpp"
#include "client/engine/sending/topic_routes.hpp"
#include "client/produce/produce_messages.hpp"

namespace kafka::client {

/// The declared_topic objects of a producer. Records that have to wait for metadata are encoded into temporary batches
/// without a partition ("runs"), and each run is a single entry in waiting_records. All functions except append_run
/// need the engine's lock.
class declared_topics {
 public:
  /// For how long the client keeps requesting a topic's metadata. While records wait for the topic, each metadata
  /// response starts this period again.
  static constexpr std::chrono::seconds look_up_time{3};

  declared_topics(const topic_routes& routes, accumulator& records, buffer_pool& pool)
      : routes_(routes), records_(records), pool_(pool) {}

  /// Returns the topic with this name, and creates it if needed. Only the first call for a name sets the topic's
  /// settings and partitioner.
  [[nodiscard]] declared_topic& declare(const std::string& name, const topic_settings& settings,
                                        declared_topic::partitioner&& choose);
  /// Updates the topics in `changed` from the current metadata in topic_routes, or all declared topics if `changed` is
  /// unset.
  void follow_routes(const std::optional<std::vector<std::string>>& changed);
  /// Whether the topic has failed and its metadata should be requested again. True at most once per look_up_time.
  [[nodiscard]] static bool take_look_up(declared_topic& topic, steady_time now);
  void describe(produce_status& out) const;

  /// Copies a record that must wait for metadata into the topic's last run (a temporary batch of waiting records), and
  /// returns null. If the record needs a new run, returns the new run.
  [[nodiscard]] waiting_records::record_ptr keep(declared_topic& topic, const message& record, const record_note& note,
                                                 steady_time now);
  /// Stops adding records to this run (a temporary batch of waiting records). Later records start a new one.
  static void close_run(const waiting_record& run);
  using explanation = std::function<error(const accumulator::append_result&, const message&)>;
  /// Call it after close_run(). Moves the waiting records in `run` into the batches of their partitions, and returns
  /// the records that failed. Calls the partitioner.
  [[nodiscard]] std::vector<completed_batch> append_run(waiting_record& run, const declared_topic::queue_list& queues,
                                                        const explanation& why_refused);
  /// Call it when the waiting records in `run` have been appended or have failed. Once the topic has no more waiting
  /// records, sends append directly again.
  static void end_run(const waiting_record& run);

 private:
  void follow_route(declared_topic& topic);
  static void reopen(declared_topic& topic);

  const topic_routes& routes_;
  accumulator& records_;
  buffer_pool& pool_;
  std::map<std::string, declared_topic, std::less<>> declared_;
};

}  // namespace kafka::client
