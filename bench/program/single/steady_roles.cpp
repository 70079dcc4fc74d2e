// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/steady_roles.hpp"

#include <chrono>
#include <cstring>
#include <stdexcept>
#include <utility>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

#include "bench/program/single/arrivals.hpp"
#include "bench/program/single/wall_clock.hpp"

namespace kafka::bench {
namespace {

std::int64_t ns_of(double seconds) {
  return static_cast<std::int64_t>(seconds * 1e9);
}

std::chrono::milliseconds ms_of(std::int64_t nanoseconds) {
  return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::nanoseconds(nanoseconds));
}

template <class Client>
steady_sample sample_of(const Client& client) {
  std::uint64_t requests = 0;
  for (const auto& [id, broker] : client.metrics().brokers) requests += broker.requests;
  return steady_sample::now(requests);
}

class load_generator {
 public:
  load_generator(producer& sender, const steady_load& load)
      : sender_(sender), load_(load), value_(load.size, 'x'), keys_(load.rate, {}, ~load.seed) {}

  void send_at_once(std::uint64_t count) {
    for (std::uint64_t sent = 0; sent < count; ++sent) send(wall_ns(), false);
  }

  /// Returns how many records were sent. A late record does not move the times of the others.
  std::uint64_t send_for(double seconds, bool timed) {
    arrivals schedule(load_.rate, std::chrono::microseconds(load_.tick_us), load_.seed);
    const std::int64_t start = wall_ns();
    const std::int64_t end = start + ns_of(seconds);
    std::uint64_t sent = 0;
    for (std::int64_t due = 0; (due = start + schedule.next_time().count()) < end; ++sent) {
      wait_until(due);
      send(due, timed);
    }
    wait_until(end);
    return sent;
  }

 private:
  void send(std::int64_t due, bool timed) {
    const std::uint64_t key = keys_.next_key();
    std::memcpy(value_.data(), &due, sizeof due);
    sender_.send({.topic = load_.topic,
                  .key = std::as_bytes(std::span<const std::uint64_t>(&key, std::size_t{1})),
                  .value = value_,
                  .opaque = timed ? static_cast<std::uint64_t>(due) : 0},
                 detached);
  }

  producer& sender_;
  const steady_load& load_;
  std::string value_;
  arrivals keys_;
};

/// Returns the number of records.
std::uint64_t add_latencies(const records& read, std::int64_t now, fine_histogram& latencies) {
  for (const record_view& record : read) {
    std::int64_t due = 0;
    if (record.value().size() < sizeof due) continue;
    std::memcpy(&due, record.value().data(), sizeof due);
    if (due > 0) latencies.add(now - due);
  }
  return read.size();
}

}  // namespace

steady_report produce_steadily(producer_config config, const steady_load& load, fine_histogram& latencies,
                               const steady_event& notify) {
  error first_failure;  // read only after a flush, which waits for the handler
  config.max_block = ms_of(ns_of(load.timeout_seconds));
  config.on_delivery = [&](const delivery_batch& batch) {
    if (!batch && !first_failure) first_failure = batch.error();
    const std::int64_t now = wall_ns();
    for (const std::uint64_t due : batch.opaques()) {
      if (due != 0) latencies.add(now - static_cast<std::int64_t>(due));
    }
  };
  steady_report measured{.role = "producer", .latencies = &latencies};
  const std::int64_t created = wall_ns();
  producer sender(std::move(config));
  const auto flush = [&] {
    if (const error failure = sender.flush(ms_of(ns_of(load.timeout_seconds)))) throw failure;
    if (first_failure) throw error(first_failure);
  };
  load_generator generator(sender, load);
  generator.send_at_once(1);
  flush();
  measured.first_record_ms = static_cast<double>(wall_ns() - created) / 1e6;
  notify("first_record");

  generator.send_for(load.warm_up_seconds, false);
  measured.memory_at_start = resident_memory::now();
  measured.start = sample_of(sender);
  if (load.burst != 0) {
    generator.send_at_once(load.burst);
    flush();
    notify("burst");
  }
  measured.records = load.burst + generator.send_for(load.seconds, true);
  measured.end = sample_of(sender);
  measured.memory_at_end = resident_memory::now();
  flush();
  return measured;
}

steady_report consume_steadily(consumer_config config, const steady_load& load, fine_histogram& latencies,
                               const steady_event& notify) {
  config.on_rebalance.on_assigned = [&notify, first = true](const std::vector<topic_partition>& partitions) mutable {
    if (!partitions.empty() && std::exchange(first, false)) notify("assigned");
  };
  steady_report measured{.role = "consumer", .latencies = &latencies};
  const std::int64_t created = wall_ns();
  consumer reader(std::move(config));
  reader.subscribe({load.topic});

  std::int64_t now = created;
  const auto read_until = [&](std::int64_t end) {
    records read = reader.poll(ms_of(end - now));
    now = wall_ns();
    return read;
  };
  {
    records first;
    for (const std::int64_t end = now + ns_of(load.timeout_seconds); first.empty(); first = read_until(end)) {
      if (now >= end) throw std::runtime_error("no record of " + load.topic + " arrived within --timeout");
    }
    if (load.warm_up_seconds == 0) measured.records = add_latencies(first, now, latencies);
  }
  measured.first_record_ms = static_cast<double>(now - created) / 1e6;
  notify("first_record");

  const std::int64_t warm_up_end = now + ns_of(load.warm_up_seconds);
  while (now < warm_up_end) read_until(warm_up_end);
  measured.memory_at_start = resident_memory::now();
  measured.start = sample_of(reader);
  const std::int64_t measuring_end = now + ns_of(load.seconds);
  while (now < measuring_end) {
    const records read = read_until(measuring_end);
    measured.records += add_latencies(read, now, latencies);
  }
  measured.end = sample_of(reader);
  measured.memory_at_end = resident_memory::now();
  if (const error failure = reader.close()) throw failure;
  return measured;
}

}  // namespace kafka::bench
