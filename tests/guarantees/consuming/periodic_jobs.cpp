// SPDX-License-Identifier: Apache-2.0
// The loops of the manual and the examples as a job that reads to the end, closes, and runs again later. It has default
// settings except for `latest`, and pauses for a drawn time before each call.
#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <set>

#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>

#include "guarantees/cell.hpp"
#include "guarantees/promises.hpp"
#include "system/random.hpp"

namespace kafka::test {
namespace {

class periodic_job {
 public:
  explicit periodic_job(const cell& self)
      : mode_(self.mode), cluster_({.broker_version = broker_version_in(self.variants)}) {
    cluster_.create_topic("orders", 2);
  }

  /// Each group begins anew, because a job's first run differs from the others.
  [[noreturn]] void check(void (periodic_job::*loop)()) {
    for (int group = 0; group < 6; ++group) {
      group_ = text("job-", group);
      processed_.clear();
      monitor();
      const std::int64_t first = cluster_.end_offset("orders", 0) + 2;
      for (int turn = 0; turn < 3; ++turn) {
        for (const topic_partition& one : all_)
          cluster_.append(one.topic, one.partition, {{.value = "a"}, {.value = "b"}});
        open();
        (this->*loop)();
        if (const error failure = client().close()) broken(guarantee::commits_keep_up, failure.message());
      }
      judge(first);
    }
    end_cell();
  }

  void until_at_end() {
    const auto is_at_end = [this](const topic_partition& one) { return client().is_at_end(one); };
    while (!std::ranges::all_of(all_, is_at_end)) poll();
  }
  void poll_first() {
    poll();
    until_at_end();
  }
  void one_by_one() {
    for (const topic_partition& one : all_) {
      client().assign({{one.topic, one.partition}});
      while (!client().is_at_end(one)) poll();
      if (!processed_.empty()) poll();  // unassigning repeats the records of the last poll
    }
  }
  void until_end_offset() {
    for (const topic_partition& one : all_) {
      for (bool is_over = false; !is_over;) {
        poll();
        is_over = client().position_of(one) >= client().end_offset_of(one).value_or(INT64_MAX);
      }
    }
  }
  void catch_up() {
    stops_at_ends_ = false;
    if (!client().catch_up([this](const record_view& record) { process(record); }))
      broken(guarantee::the_end_comes_last, "catch_up returns false without a stop");
  }
  void run() {
    client().run([this](const record_view& record) { process(record); });
  }
  void run_batches() {
    client().run_batches([this](const records& all) {
      for (const record_view& record : all) process(record);
    });
  }

 private:
  consumer& client() {
    constexpr millis pauses[] = {0ms, 0ms, 1ms, 50ms, 2s, 6s};
    pass(pauses[random_() % std::size(pauses)]);
    return *client_;
  }
  void open() {
    consumer_config config{.bootstrap_servers = cluster_.bootstrap_servers(),
                           .group_id = group_,
                           .offset_reset = offset_reset::latest,
                           .log = log_of(group_)};
    config.group_protocol = mode_ == "kip848" ? group_protocol::consumer : group_protocol::classic;
    config.on_partition_end = [this](const topic_partition& where, std::int64_t) {
      if (stops_at_ends_ && ended_.insert(where).second && ended_.size() == all_.size()) client_->stop();
    };
    ended_.clear();
    client_.emplace(config);
    if (mode_ == "assign") return client().assign({{"orders", 0}, {"orders", 1}});
    mode_ == "assign_topics" ? client().assign_topics({"orders"}) : client().subscribe({"orders"});
  }
  /// If it committed, the job would process records from before its own start.
  void monitor() {
    open();
    for (const topic_partition& one : all_) {
      while (mode_.starts_with("assign") && !client().is_at_end(one)) pass(10ms);
    }
    (void)client().end_offsets(all_);
    (void)client().close();
  }
  void poll() {
    for (const record_view& record : client().poll(100ms)) process(record);
  }
  void process(const record_view& record) { ++processed_[{record.partition(), record.offset()}]; }
  void judge(std::int64_t first) {
    for (const topic_partition& one : all_) {
      for (std::int64_t offset = 0; offset < cluster_.end_offset(one.topic, one.partition); ++offset) {
        const int times = processed_[{one.partition, offset}];
        const std::string what = text(group_, " has processed offset ", offset, " of ", one, ' ', times, " times");
        if (offset < first && times > 0) broken(guarantee::latest_skips_the_past, what);
        if (offset >= first && times == 0) broken(guarantee::latest_misses_nothing_new, what);
        if (times > 1) broken(guarantee::no_needless_repeats, what);
      }
    }
  }

  const std::vector<topic_partition> all_{{"orders", 0}, {"orders", 1}};
  std::string_view mode_;
  fake_cluster cluster_;
  std::mt19937_64 random_{
      kafka::system::random_number<std::uint32_t>()};  // virtual time derives it from the cell's seed
  std::string group_;
  bool stops_at_ends_ = true;
  std::set<topic_partition> ended_;
  std::map<std::pair<std::int32_t, std::int64_t>, int> processed_;
  std::optional<consumer> client_;
};

struct job_loop {
  std::string_view way;
  std::string_view event;
  void (periodic_job::*read)();
};

constexpr job_loop job_loops[] = {
    {"poll", "until_at_end", &periodic_job::until_at_end},
    {"poll", "poll_first", &periodic_job::poll_first},
    {"poll", "one_by_one", &periodic_job::one_by_one},
    {"poll", "until_end_offset", &periodic_job::until_end_offset},
    {"run", "until_partition_end", &periodic_job::run},
    {"run_batches", "until_partition_end", &periodic_job::run_batches},
    {"catch_up", "until_caught_up", &periodic_job::catch_up},
};

}  // namespace

std::vector<cell> periodic_cells() {
  std::vector<cell> out;
  constexpr unsigned usual = changed(simplest_variants, default_settings);
  for (const job_loop& loop : job_loops) {
    for (const std::string_view mode : {"assign", "assign_topics", "classic", "kip848"}) {
      if (loop.event == "one_by_one" && mode != "assign") continue;
      out.push_back({"periodic", loop.way, mode, loop.event, mode == "kip848" ? usual : usual | broker_versions, usual,
                     [] { return std::vector<sequel>(); },
                     [&loop](const cell& self) { periodic_job(self).check(loop.read); }});
    }
  }
  return out;
}

}  // namespace kafka::test
