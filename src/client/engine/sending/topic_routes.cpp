// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/topic_routes.hpp"

#include <algorithm>
#include <chrono>

#include "base/thread_kept.hpp"
#include "client/engine/client_base.hpp"
#include "system/random.hpp"

namespace kafka::client {

namespace {

std::atomic<std::uint64_t> next_identity{1};

}  // namespace

const route_table::routes::value_type* route_table::find(std::string_view topic) const {
  const std::shared_ptr<const routes>& part = parts_[part_of(topic)];
  if (!part) return nullptr;
  const auto found = part->find(topic);
  return found == part->end() ? nullptr : &*found;
}

void route_table::set(const std::string& topic, std::shared_ptr<const topic_route> route) {
  std::shared_ptr<const routes>& part = parts_[part_of(topic)];
  auto changed = part ? std::make_shared<routes>(*part) : std::make_shared<routes>();
  if (route) {
    changed->insert_or_assign(topic, std::move(route));
  } else {
    changed->erase(topic);
  }
  part = std::move(changed);
}

topic_routes::topic_routes(const producer_config& config, accumulator& records, std::mutex& mutex)
    : config_(config),
      records_(records),
      mutex_(mutex),
      identity_(next_identity.fetch_add(1, std::memory_order_relaxed)),
      table_(std::make_shared<const route_table>()) {}

sender_id topic_routes::this_sender() noexcept {
  static constinit thread_local sender_id id = no_sender;
  if (id == no_sender) id = next_identity.fetch_add(1, std::memory_order_relaxed);
  return id;
}

topic_routes::last_send& topic_routes::last_sent() {
  return thread_kept<last_send>::get();
}

topic_routes::last_send& topic_routes::remembered() const {
  last_send& last = last_sent();
  if (last.identity != identity_ || last.table->version() != version_.load(std::memory_order_acquire)) refresh(last);
  return last;
}

KAFKA_NEVER_INLINE void topic_routes::refresh(last_send& last) const {
  last.replaced.push_back(std::move(last.table));
  last.identity = 0;
  if (last.partitioners == 0) last.replaced.clear();
  const std::lock_guard lock(mutex_);
  last.identity = identity_;
  last.table = table_;
  last.route = nullptr;
  last.misses_topic = false;
}

partition_chooser::choice topic_routes::choose_custom(const topic_route& route, std::span<const message> records) {
  struct inside {
    unsigned& count;
    ~inside() { --count; }
  } const until_return{++last_sent().partitioners};
  return route.chooser->choose(records);
}

const topic_route* topic_routes::route_to(std::string_view topic) const {
  last_send& last = remembered();
  if (last.route && last.topic == topic) return last.route;
  const auto* found = last.table->find(topic);
  if (!found) return nullptr;
  last.topic = found->first;
  last.route = found->second.get();
  return last.route;
}

std::shared_ptr<const topic_route> topic_routes::make_route(const cluster_view& view, const topic_view& topic) {
  auto route = std::make_shared<topic_route>();
  route->failure = topic.failure;
  route->failure_as_of = topic.failure_as_of;
  route->reported = topic;
  route->racks = view.racks;
  std::vector<std::int32_t> available;
  std::vector<std::int32_t> all;
  std::vector<const std::atomic<steady_time::duration>*> slowness;
  for (std::size_t index = 0; index < topic.partitions.size(); ++index) {
    all.push_back(static_cast<std::int32_t>(index));
    route->queues.push_back(&records_.queue_of(topic.name, all.back()));
    route->queues.back()->set_has_leader(topic.partitions[index].leader >= 0);
    slowness.push_back(&records_.slowness_of(topic.partitions[index].leader));
    if (topic.partitions[index].leader >= 0) available.push_back(all.back());
  }
  if (!all.empty()) {
    route->chooser = std::make_unique<partition_chooser>(
        config_, static_cast<std::int32_t>(all.size()), available.empty() ? all : available,
        [queues = route->queues](std::int32_t at) { return queues[static_cast<std::size_t>(at)]->backlog(); },
        system::random_number(), partitions_in_rack(config_, view, topic),
        [] { return std::chrono::steady_clock::now(); },
        [slowness = std::move(slowness)](std::int32_t at) {
          return slowness[static_cast<std::size_t>(at)]->load(std::memory_order_relaxed);
        });
  }
  return route;
}

std::shared_ptr<const route_table> topic_routes::make_table(const cluster_view& view,
                                                            const std::optional<std::vector<std::string>>& changed) {
  // Only the strand replaces `table_`, so this code on the strand may read it without the lock.
  const auto route_of = [&](const std::string& name, const topic_view& topic) {
    const auto* known = table_->find(name);
    const bool is_same = known && known->second->reported == topic && known->second->racks == view.racks;
    return is_same ? known->second : make_route(view, topic);
  };
  std::shared_ptr<route_table> table;
  if (changed) {
    table = std::make_shared<route_table>(*table_, view.version);
    for (const std::string& name : *changed) {
      const topic_view* topic = view.find(name);
      table->set(name, topic ? route_of(name, *topic) : nullptr);
    }
  } else {
    table = std::make_shared<route_table>(view.version);
    for (const auto& [name, topic] : view.topics) table->set(name, route_of(name, topic));
  }
  return table;
}

void topic_routes::publish(std::shared_ptr<const route_table> table) {
  std::erase_if(missing_, [&](const auto& one) {
    const auto* known = table->find(one.first.topic);
    const auto index = static_cast<std::size_t>(std::max(one.first.partition, 0));
    return !known || index < known->second->queues.size();
  });
  table_ = std::move(table);
  version_.store(table_->version(), std::memory_order_release);
}

const topic_route* topic_routes::current(std::string_view topic) const {
  const auto* const found = table_->find(topic);
  return found ? found->second.get() : nullptr;
}

steady_time::duration topic_routes::missing_for(topic_partition wanted, std::size_t known_partitions, steady_time now) {
  const auto [at, is_new] = missing_.try_emplace(std::move(wanted));
  missing_partition& missing = at->second;
  if (is_new || missing.known_partitions != known_partitions) missing = {now, known_partitions};
  return now - missing.since;
}

}  // namespace kafka::client
