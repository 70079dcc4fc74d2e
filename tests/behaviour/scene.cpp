// SPDX-License-Identifier: Apache-2.0
#include "behaviour/scene.hpp"

#include <algorithm>
#include <iostream>
#include <thread>

#include "random/world/world.hpp"

namespace kafka::test::behaviour {
namespace {

millis elapsed() {
  return millis(world::elapsed_ns() / 1'000'000);
}

fake_cluster_options completed(fake_cluster_options out) {
  out.nodes = out.default_partitions = out.default_replication_factor = nodes;
  // With a delay, no response can overtake an application's next call, whatever the order of the threads.
  out.delay = std::max(out.delay, 2ms);
  return out;
}

}  // namespace

scene::scene(const situation& chosen) : setting(chosen), cluster(completed(chosen.options)) {
  error_observer = [this](const error& failure) { events.insert(failure.name()); };
  create_topic();
  cluster.set_coordinator(group, 1);
  setting.before_start(*this);
}

void scene::create_topic(int partition_count) {
  const bool exists = cluster.topic_id(topic).has_value();
  fake_topic_options options;
  if (setting.options.compress_appended) options.configs["compression.type"] = "gzip";
  if (!exists) cluster.create_topic(topic, partition_count, options);
  partitions = exists ? nodes : partition_count;
}

void scene::delete_topic() {
  partitions = 0;
  newest_.clear();
  if (judged_topic == topic) deleted_.merge(committed_records(topic));
  cluster.delete_topic(topic);
}

void scene::write(int count, millis age, std::size_t bytes) {
  const timestamp_ms timestamp = (std::chrono::system_clock::now().time_since_epoch() - age) / 1ms;
  for (int partition = 0; partition < partitions - is_last_partition_quiet; ++partition) {
    std::vector<fake_record> batch;
    while (std::ssize(batch) < count) {
      const std::size_t id = begin_item();
      items_[id].is_wanted = age <= wanted_age;
      if (items_[id].is_wanted) newest_[partition] = id;
      batch.push_back({.timestamp = timestamp, .value = text(id, std::string(bytes, ' '))});
    }
    cluster.append(topic, partition, batch);
  }
}

void scene::live_through(const std::function<void()>& work, bool only_once) {
  if (!setting.trouble) return;
  for (const millis end = elapsed() + setting.age; elapsed() < end; pass(1min))
    if (!only_once) work();
  pass(1200ms);
  is_troubled = true;
  std::thread([this] {
    note("the trouble begins");
    setting.trouble(*this);
    note("the trouble ends");
    is_troubled = false;
  }).detach();
  // Troubles act at whole seconds, so they do not race with the work.
  const millis begin = elapsed() + 300ms;
  for (pass(300ms); is_troubled; pass(2s - (elapsed() - begin) % 2s))
    if (!only_once || elapsed() < begin + 1s) work();
}

std::size_t scene::begin_item() {
  items_.push_back({elapsed()});
  return items_.size() - 1;
}

void scene::end_item(std::size_t id, bool is_right) {
  note(text("item ", id, is_right ? " is delivered" : " fails"));
  item& ended = items_.at(id);
  if (ended.deliveries == 0) longest_wait_ = std::max(longest_wait_, elapsed() - ended.begun_at);
  ended.deliveries += is_right;
  ended.has_failed = !is_right;
}

void scene::await_records() {
  const auto is_received = [this](const auto& newest) { return items_[newest.second].deliveries > 0; };
  if (!pass_until([&] { return std::ranges::all_of(newest_, is_received); }, setting.timeout)) newest_.clear();
}

std::multiset<std::size_t> scene::committed_records(const std::string& name) const {
  std::multiset<std::size_t> out;
  if (!cluster.topic_id(name)) return out;
  fake_cluster mirror({.seed = 2});  // it gets no records of aborted transactions
  mirror.mirror_from(cluster);
  for (int partition = 0; partition < std::max(nodes, name == topic ? partitions : 0); ++partition) {
    for (const fake_record& one : mirror.records(name, partition)) out.insert(std::stoul(one.value.value_or("")));
  }
  return out;
}

std::string scene::committed_offsets() const {
  if (!uses_offsets || partitions == 0) return "-";
  std::string out;
  for (int partition = 0; partition < partitions; ++partition) {
    const auto offset = cluster.committed_offset(group, topic, partition);
    const std::int64_t end = cluster.end_offset(topic, partition);
    out += !offset ? ",none" : *offset == end ? ",end" : text(',', std::showpos, *offset - end);
  }
  return out.substr(1);
}

void scene::report() {
  const millis total = elapsed();
  const std::multiset<std::size_t> available = committed_records(topic);
  std::multiset<std::size_t> logged = committed_records(judged_topic);
  logged.merge(deleted_);
  int delivered = 0, failed = 0, skipped = 0, repeated = 0, unwanted = 0;
  for (std::size_t id = 0; id < items_.size(); ++id) {
    const item& one = items_[id];
    const int copies = judged_topic.empty() ? one.deliveries : static_cast<int>(logged.count(id));
    const bool is_due = one.is_wanted && !one.has_failed && (judged_topic == topic || available.contains(id));
    (one.is_wanted ? delivered : unwanted) += one.deliveries > 0;
    failed += one.has_failed;
    skipped += is_due && copies == 0;
    repeated += std::max(0, copies - 1);
  }
  if (partitions == 0 && cluster.topic_id(topic)) events.insert("creates_topic");
  const std::vector<recorded_request> requests = cluster.requests();
  std::string names;
  for (const std::string& name : events) names += ',' + name;
  std::cout << text(delivered, ' ', failed, ' ', skipped, ' ', repeated, ' ', unwanted, ' ', committed_offsets(), ' ',
                    longest_wait_ / 1.0s, ' ', total / 1.0s, ' ', requests.size(), ' ',
                    std::ranges::count(requests, api_key::offset_commit, &recorded_request::key), ' ', net.sockets(),
                    ' ', warnings_, ' ', names.empty() ? "-" : names.substr(1), '\n')
            << std::flush;
}

}  // namespace kafka::test::behaviour
