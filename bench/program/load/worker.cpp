// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/worker.hpp"

#include <utility>

#include "bench/program/system/resources.hpp"

namespace kafka::bench {
namespace {

void copy_values(const histogram& from, distribution& to) {
  from.for_each([&to](std::uint64_t highest, std::uint64_t times) { to.add(highest, times); });
}

}  // namespace

worker::worker(const plan& shared) : shared_(shared), thread_([this] { run(); }) {}

void worker::run() {
  while (!context_.stopped()) {
    try {
      context_.run();
    } catch (const std::exception& thrown) {
      note("generator", error(client_errc::handler_failed, thrown.what()));
    }
  }
}

void worker::stop() {
  context_.stop();
  if (thread_.joinable()) thread_.join();
}

void worker::publish() noexcept {
  const totals& now = figures_.totals;
  batch_bytes_.store(now.batch_bytes, std::memory_order_relaxed);
  due_flat_out_.store(now.due_flat_out, std::memory_order_relaxed);
  acknowledged_.store(now.acknowledged, std::memory_order_relaxed);
  failed_.store(now.failed, std::memory_order_relaxed);
  unsent_.store(now.unsent, std::memory_order_relaxed);
  read_.store(now.read, std::memory_order_relaxed);
  skipped_.store(now.skipped, std::memory_order_relaxed);
}

totals worker::published() const noexcept {
  return {due_flat_out_, acknowledged_, failed_, unsent_, read_, skipped_, batch_bytes_};
}

void worker::note(const char* client, const error& failure, std::uint64_t times) {
  error_count& seen = figures_.errors[client + (" " + failure.name())];
  if (seen.count == 0) seen.first = failure.what();
  seen.count += times;
  const bool ends_run =
      failure == client_errc::handler_failed || failure == client_errc::authentication_failed ||
      failure == client_errc::record_too_large || failure == client_errc::unsupported_feature ||
      failure == client_errc::unsupported_version || failure == broker_errc::topic_authorization_failed ||
      failure == broker_errc::group_authorization_failed || failure == broker_errc::cluster_authorization_failed ||
      failure == broker_errc::group_max_size_reached || failure == broker_errc::invalid_session_timeout ||
      failure == broker_errc::invalid_record || failure == broker_errc::message_too_large;
  if (ends_run && !figures_.fatal) figures_.fatal = failure;
}

void worker::observe(connection_config& config) {
  config.on_request = [this](const request_observation& request) {
    const bool is_produce = request.api == api_key::produce;
    if (request.broker.node_id < 0 || (!is_produce && request.api != api_key::fetch)) return;
    if (request.failure && (*request.failure == client_errc::closed || *request.failure == client_errc::cancelled))
      return;
    broker_figures& broker = current_phase().brokers[request.broker.node_id];
    if (broker.address.empty())
      broker.address = std::string(request.broker.host) + ":" + std::to_string(request.broker.port);
    if (request.failure) {
      ++broker.requests_failed;
    } else if (is_produce) {
      broker.bytes_sent += request.request_bytes;
      broker.produce_time.add(static_cast<std::uint64_t>(std::chrono::nanoseconds(request.duration).count()));
    } else {
      broker.bytes_fetched += request.response_bytes;
    }
  };
}

tally worker::take() {
  for (const auto& [index, counted] : latencies_) {
    phase& of = figures_.phases[index];
    copy_values(counted.until_acknowledged, of.until_acknowledged);
    copy_values(counted.until_read, of.until_read);
  }
  latencies_.clear();
  figures_.cpu_seconds = thread_cpu_seconds();
  figures_.time = load_time();
  return std::exchange(figures_, {.totals = figures_.totals, .blocked_seconds = figures_.blocked_seconds});
}

}  // namespace kafka::bench
