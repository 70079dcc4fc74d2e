// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/dead_letters/replay_writer.hpp"

#include <algorithm>
#include <vector>

#include "cli/commands/produce_options.hpp"
#include "client/facade/tool_producer.hpp"

namespace kafka::cli::letters {
namespace {

/// These bound how long the readers of an origin wait, and what a killed run leaves aborted.
constexpr std::uint64_t transaction_records_max = 10'000;
constexpr std::size_t transaction_bytes_max = 4U << 20U;
constexpr std::chrono::seconds transaction_age_max{1};

producer_config replay_config(const cluster_options& cluster, const std::string& transactional_id) {
  producer_config config = make_producer_config(cluster, std::chrono::milliseconds(100));
  lift_size_limit(config);
  // The properties may be an application's. They must neither weaken the guarantees nor fence that application.
  config.transactional_id = transactional_id;
  config.transactions_optional = false;
  config.idempotence = idempotence::on;
  config.acks = acks::all;
  config.retries = producer_config().retries;
  config.in_flight_max = std::min(config.in_flight_max, 5);
  config.allow_auto_create_topics = false;
  return config;
}

}  // namespace

replay_writer::replay_writer(const cluster_options& cluster, const replay_progress& progress, interrupts& interrupted)
    : progress_(progress),
      interrupted_(interrupted),
      producer_(client::tool_producer::for_input(replay_config(cluster, progress.name()))) {
  const interrupts::guard closing(interrupted, [this] { (void)producer_.close(std::chrono::milliseconds(0)); });
  error failure;
  producer_.init_transactions(failure, cluster.timeout);
  if (failure) throw progress.explained(failure);
}

replay_writer::~replay_writer() {
  // If this fails, the next run or the coordinator aborts the transaction.
  error ignored;
  if (open_) producer_.abort(ignored, interrupted_.closing_time());
  (void)producer_.close(std::chrono::milliseconds(0));
}

void replay_writer::send(const message& record) {
  transaction& open = open_transaction();
  producer_.send(record, detached);
  ++open.records;
  open.bytes += record.key.size() + record.value.size();
  for (const header& each : record.headers) open.bytes += each.key.size() + each.value.size();
}

void replay_writer::advance(const topic_partition& where, std::int64_t next) {
  next_offsets_[where] = next;
}

bool replay_writer::is_commit_due() const {
  if (!open_) return false;
  if (open_->records >= transaction_records_max || open_->bytes >= transaction_bytes_max) return true;
  return std::chrono::steady_clock::now() - open_->began_at >= transaction_age_max;
}

void replay_writer::commit() {
  std::vector<group_offset> offsets;
  offsets.reserve(next_offsets_.size());
  for (const auto& [where, next] : next_offsets_) offsets.push_back(progress_.offset_at(where, next));
  const std::uint64_t records = open_transaction().records;
  producer_.send_offsets(offsets, {.group_id = progress_.name()});
  producer_.commit();
  committed_count_ += records;
  open_.reset();
}

replay_writer::transaction& replay_writer::open_transaction() {
  if (open_) return *open_;
  producer_.begin();
  open_ = transaction{.began_at = std::chrono::steady_clock::now()};
  return *open_;
}

}  // namespace kafka::cli::letters
