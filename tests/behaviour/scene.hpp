// SPDX-License-Identifier: Apache-2.0
// A row of results.txt is one job in one situation. Threads switch only when they wait, so nothing here needs a lock.
#pragma once

#include <set>

#include <kafka/config.hpp>

#include "behaviour/network.hpp"
#include "guarantees/cell.hpp"

namespace kafka::test::behaviour {

constexpr const char* topic = "orders";
constexpr const char* group = "billing";

/// A job meets the healthy cluster, and the situations whose kinds it has all.
enum kind : unsigned {
  clusters = 1U << 0U,  ///< Other healthy clusters.
  starts = 1U << 1U,    ///< The first connection is difficult.
  restarts = 1U << 2U,
  outages = 1U << 3U,
  topics = 1U << 4U,
  offsets = 1U << 5U,  ///< Where a consumer continues.
  members = 1U << 6U,
  reads = 1U << 7U,
  writes = 1U << 8U,
  minutes = 1U << 9U,  ///< Takes minutes of virtual time, which is expensive while a consumer fetches.
  expiry = 1U << 10U,
  creation = 1U << 11U,  ///< Whether a producer creates a deleted topic again.
  endless = 1U << 12U,
  backlogs = 1U << 13U,
  idles = 1U << 14U,    ///< The consumer processes nothing during the trouble, and stops before `while_stopped`.
  assigns = 1U << 15U,  ///< The group has no members, so anybody can commit for it.
};

class scene;
using step = std::function<void(scene&)>;

struct situation {
  std::string name;
  unsigned kinds = 0;
  fake_cluster_options options = {};
  step before_start = [](scene&) {};
  /// Runs on a thread of its own, beside a job that has worked for `age`.
  step trouble = {};
  /// Before a consumer's last run.
  step while_stopped = [](scene&) {};
  millis age = {};
  /// How long a job waits for a record before it goes on without.
  millis timeout = 10s;
};

struct job {
  std::string name;
  unsigned kinds;
  step run;
};

[[nodiscard]] std::vector<situation> situations();
[[nodiscard]] std::vector<job> consuming_jobs();
[[nodiscard]] std::vector<job> producing_jobs();
[[nodiscard]] std::vector<job> querying_jobs();

/// The cluster, and the account of what a job has got. It lives until the process ends.
class scene {
 public:
  explicit scene(const situation& chosen);

  /// The default settings of a new client.
  template <class Config>
  [[nodiscard]] Config config() {
    Config out{.bootstrap_servers = net.servers_for_new_client()};
    out.log = [this](log_level level, std::string_view line) { log(level >= log_level::warning, line); };
    return out;
  }
  void log(bool is_warning, std::string_view line) { note(std::string(line)), warnings_ += is_warning; }

  /// Does nothing to a topic that a client has created meanwhile.
  void create_topic(int partition_count = nodes);
  void delete_topic();
  /// Appends records with this age to each partition, except a quiet one.
  void write(int count, millis age = {}, std::size_t bytes = 0);
  /// Lets the situation's age and trouble pass. Calls `work` every minute before the trouble and every two seconds
  /// during it, or `only_once`, when the trouble has begun.
  void live_through(const std::function<void()>& work, bool only_once = false);

  /// Begins an item: a record that the job sends, or a question that it asks. A record's value is the returned id.
  [[nodiscard]] std::size_t begin_item();
  void end_item(std::size_t id, bool is_right);
  void receive(std::string_view value) { end_item(std::stoul(std::string(value)), true); }
  /// Waits until the newest wanted record of each partition is received, or for the situation's timeout.
  void await_records();
  /// Prints the columns of results.txt.
  void report();

  const situation& setting;
  fake_cluster cluster;
  network net{cluster};
  /// 0 while the topic is missing.
  int partitions = 0;
  bool is_troubled = false;
  bool is_last_partition_quiet = false;
  /// The job does not want records that are written with a greater age.
  millis wanted_age = millis::max();
  bool uses_offsets = false;
  /// If set, skipped and repeated records are counted by what is committed to this topic.
  std::string judged_topic;
  /// Set by jobs of the kind `members`: runs another member for that time.
  std::function<void(millis)> run_second_member;
  /// The names of errors, and of other things that an application or operator would notice.
  std::set<std::string> events;

 private:
  struct item {
    millis begun_at;
    bool is_wanted = true;
    int deliveries = 0;
    bool has_failed = false;
  };

  [[nodiscard]] std::multiset<std::size_t> committed_records(const std::string& name) const;
  [[nodiscard]] std::string committed_offsets() const;

  std::vector<item> items_;
  std::map<int, std::size_t> newest_;
  std::multiset<std::size_t> deleted_;
  int warnings_ = 0;
  millis longest_wait_{};
};

}  // namespace kafka::test::behaviour
