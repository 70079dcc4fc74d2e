// SPDX-License-Identifier: Apache-2.0
#include "random/consuming/history.hpp"

#include <algorithm>
#include <stdexcept>

#include <kafka/consumer.hpp>

#include "random/frame/faults.hpp"
#include "random/frame/workers.hpp"

namespace kafka::test {

history::history(program_cluster& cluster, int nodes, bool may_truncate)
    : cluster_(cluster),
      nodes_(nodes),
      truncates_(may_truncate && chance(30) && planned_bug() == bug::none),
      has_transactions_(!truncates_ && chance(25)) {
  (void)create_partitions(cluster, topic, partition_count_);
}

std::vector<topic_partition> history::partitions() const {
  std::vector<topic_partition> out;
  out.reserve(partitions_max);
  for (int partition = 0; partition < partition_count_; ++partition) out.push_back({topic, partition});
  return out;
}

std::string history::any_key() const {
  return chance(busy_percent_) ? "busy" : std::to_string(between(1, keys_));
}

void history::append(std::int32_t partition, int count) {
  note({"records ", written_, " to ", written_ + count - 1, " go to partition ", partition, " from offset ",
        cluster_.end_offset(topic, partition), " on"});
  while (count > 0) {
    std::vector<fake_record> batch;
    for (int left = between(1, 5 + count / 4); left > 0 && count > 0; --left, --count)
      batch.push_back({.key = any_key(), .value = std::to_string(written_++)});
    cluster_.append(topic, partition, batch);
  }
}

void history::change() {
  const std::int32_t partition = any_partition().partition;
  if (compacts_ && chance(25)) {
    note({"partition ", partition, " is compacted"});
    return cluster_.compact(topic, partition);
  }
  const int node = between(1, nodes_);
  if (truncates_ && chance(40) && cluster_.is_running(node)) {
    const std::int64_t end = std::max<std::int64_t>(0, cluster_.end_offset(topic, partition) - between(1, 50));
    cluster_.elect_uncleanly(topic, partition, node, end);
    note({"an unclean election of node ", node, " cuts partition ", partition, " at ", end});
  }
  append(partition, between(1, one_of({3, 40})));
}

void history::recreate() {
  note({"the topic is deleted"});
  cluster_.delete_topic(topic);
  for (const topic_partition& one : create_partitions(cluster_, topic, partition_count_))
    append(one.partition, between(0, 40));
}

void history::grow(int added) {
  const int before = partition_count_;
  const int count = std::min(before + added, partitions_max);
  if (count == before) return;
  try {
    cluster_.add_partitions(topic, count);
  } catch (const std::invalid_argument&) {
    return;  // a node is stopped
  }
  partition_count_ = count;
  note({"the topic grows from ", before, " to ", count, " partitions"});
  for (int partition = before; partition < count; ++partition) append(partition, between(1, 5));
}

void history::write_transactions() {
  producer writer({.bootstrap_servers = cluster_.bootstrap_servers(),
                   .connection = cluster_.connection(),
                   .transactional_id = "history"});
  writer.init_transactions();
  for (int transactions = between(1, 4); transactions > 0; --transactions) {
    const bool commits = chance(50);
    const int first = written_;
    writer.begin();
    for (int left = between(1, 15); left > 0; --left) {
      if (const std::lock_guard lock(mutex_); !commits) aborted_.insert(written_);
      const std::string key = any_key(), value = std::to_string(written_++);
      writer.send({.topic = topic, .key = key, .value = value, .partition = any_partition().partition}, detached);
    }
    raise(writer.flush());
    note({"records ", first, " to ", written_ - 1, commits ? " are committed" : " are aborted"});
    if (chance(30)) append(any_partition().partition, 2);
    commits ? writer.commit() : writer.abort();
  }
}

bool history::is_aborted(int number) const {
  const std::lock_guard lock(mutex_);
  return aborted_.contains(number);
}

std::vector<fake_record> history::visible(std::int32_t partition) const {
  std::vector<fake_record> out = cluster_.records(topic, partition);
  if (has_transactions_)
    std::erase_if(out, [this](const fake_record& one) { return is_aborted(number_in(*one.value)); });
  return out;
}

std::optional<std::int64_t> history::first_from(std::int32_t partition, std::int64_t offset) const {
  for (const fake_record& one : visible(partition)) {
    if (one.offset >= offset) return one.offset;
  }
  return std::nullopt;
}

bool history::is_committed_by(const std::string& group) const {
  return std::ranges::all_of(partitions(), [&](const topic_partition& one) {
    return cluster_.committed_offset(group, topic, one.partition) == cluster_.end_offset(topic, one.partition);
  });
}

void commit_for(const program_cluster& cluster, const std::string& group, const group_offset& offset) {
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .connection = cluster.connection()};
  config.group_id = group;
  consumer(config).commit(std::span(&offset, 1));
}

std::optional<int> take_field(std::string_view& json, std::string_view name) {
  const std::size_t at = json.find(name);
  if (at == std::string_view::npos) return std::nullopt;
  json.remove_prefix(at + name.size());
  return number_in(json);
}

bool is_instance_conflict(const program_cluster& cluster, const error& problem) {
  return problem == broker_errc::unreleased_instance_id ||
         (problem == broker_errc::fenced_instance_id && cluster.expects_faults());
}

consumer_config any_consumer(const program_cluster& cluster, const std::string& name) {
  consumer_config out{.bootstrap_servers = cluster.bootstrap_servers(), .client_id = name};
  out.connection = cluster.any_connection();
  out.fetch_wait_max = one_of({500ms, 1000ms});
  out.partition_fetch_bytes_max = one_of({400, 1 << 20, 1 << 20});
  out.prefetch_bytes_max = one_of<std::size_t>({2000, 64 << 20, 64 << 20});
  out.poll_records_max = one_of<std::size_t>({3, 20, 500});
  out.log = log_as(name);
  choose_workers(out.compression_threads, out.unpack_on);
  note({name, ": partition_fetch_bytes_max ", out.partition_fetch_bytes_max, ", prefetch_bytes_max ",
        out.prefetch_bytes_max, ", poll_records_max ", out.poll_records_max, ", request_timeout ",
        out.connection.request_timeout});
  return out;
}

}  // namespace kafka::test
