// SPDX-License-Identifier: Apache-2.0
#include "copy/migration.hpp"

#include <stdexcept>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>

namespace kafka::test {
namespace {

fake_cluster_options completed(fake_cluster_options options, std::uint64_t seed) {
  options.seed = seed;
  options.broker_configs["log.message.timestamp.after.max.ms"] = "86400000";
  options.auto_create_topics = false;
  options.default_replication_factor = static_cast<std::int16_t>(options.nodes);
  options.recorded_requests_max = 1;
  return options;
}

fake_topic_options settings_for(bool is_compacted, bool expires) {
  if (expires) return {.configs = {{"retention.ms", "604800000"}}};
  return {.configs = {{"retention.ms", "-1"}, {"cleanup.policy", is_compacted ? "compact" : "delete"}}};
}

cli_process& start_copy(const fake_cluster& from, const fake_cluster& to, words arguments) {
  arguments.insert(arguments.begin(), "copy");
  arguments.insert(arguments.end(), {"-b", from.bootstrap_servers(), "--to-brokers", to.bootstrap_servers()});
  // All runs would share the library's workers, which die with the run that has started them.
  arguments.insert(arguments.end(), {"-X", "compression.threads=0", "--to-property", "compression.threads=0"});
  return cli_process::start(std::move(arguments));
}

}  // namespace

int number_of(const std::optional<std::string>& value) {
  return std::stoi(value.value());
}

bool is_from_copy(const fake_request& request) {
  return request.client_id() == "kafka-cli";
}

migration::migration(const fake_cluster_options& from, const fake_cluster_options& to)
    : source(completed(from, 1)), target(completed(to, 2)) {
  const auto count = [this](fake_request& request) {
    if (is_from_copy(request)) count_request();
    return request.pass();
  };
  for (const api_key key : {api_key::produce, api_key::fetch, api_key::list_offsets, api_key::metadata,
                            api_key::init_producer_id, api_key::end_txn, api_key::offset_commit}) {
    source.control(key, count);
    target.control(key, count);
  }
}

migration::~migration() {
  source.remove_all_controls();
  target.remove_all_controls();
}

cli_process& migration::copy(words arguments) {
  return start_copy(source, target, std::move(arguments));
}

cli_process& migration::copy_back(words arguments) {
  return start_copy(target, source, std::move(arguments));
}

void migration::count_request() {
  const std::lock_guard lock(mutex_);
  if (requests_left_ == 0 || --requests_left_ > 0) return;
  if (at_once_) at_once_();
  counted_.notify_one();
}

bool migration::await_requests(int count, millis limit, std::function<void()> at_once) {
  std::unique_lock lock(mutex_);
  requests_left_ = count;
  at_once_ = std::move(at_once);
  counted_.wait_for(lock, limit, [this] { return requests_left_ == 0; });
  return std::exchange(requests_left_, 0) == 0;
}

void migration::create_source(const std::string& topic, int partitions, bool is_compacted) {
  note({"the source ", topic, " is created with ", partitions, is_compacted ? " compacted" : "", " partitions"});
  source.create_topic(topic, partitions, settings_for(is_compacted, false));
  source_topic& created = topics[topic];
  created.partitions.assign(static_cast<std::size_t>(partitions), {});
  created.is_compacted = is_compacted;
}

void migration::recreate_source(const std::string& topic) {
  end_transaction(false);
  source.delete_topic(topic);
  source_topic& known = topics.at(topic);
  create_source(topic, static_cast<int>(known.partitions.size()), known.is_compacted);
  known.recreated = now();
}

void migration::create_target(const std::string& topic, bool expires) {
  source_topic& known = topics.at(topic);
  const bool exists = target_has({topic, 0});
  note({"the target ", topic, exists ? " is recreated" : " is created", expires ? " with a shorter retention" : ""});
  if (exists) target.delete_topic(topic);
  try {
    target.create_topic(topic, static_cast<int>(known.partitions.size()), settings_for(known.is_compacted, expires));
  } catch (const std::invalid_argument&) {
    note({"a run has created it first"});
  }
  known.target_expires = expires;
  if (exists) known.recreated = now();
}

void migration::add_partition(const std::string& topic) {
  note({"the source ", topic, " gets a partition"});
  std::vector<source_partition>& partitions = topics.at(topic).partitions;
  partitions.emplace_back();
  source.add_partitions(topic, static_cast<int>(partitions.size()));
}

void migration::send(producer& writer, const topic_partition& where, int count, std::size_t size,
                     source_record::status state, timestamp_ms time) {
  const std::int64_t first = source.end_offset(where.topic, where.partition);
  note({to_string(where), " gets the records ", next_number, " to ", next_number + count - 1, " at offset ", first});
  for (int left = count; left > 0; --left) {
    // Compaction must leave enough records to show a gap.
    const std::string key = std::to_string(chance(50) ? next_number : -between(1, 4));
    const std::string value = joined({next_number++, std::string(size, '.')});
    const header headers[] = {{"key", key}};
    writer.send({.topic = where.topic,
                 .key = key,
                 .value = value,
                 .headers = headers,
                 .timestamp = time,
                 .partition = where.partition},
                detached);
  }
  raise(writer.flush());
  for (const fake_record& each : source.records(where.topic, where.partition)) {
    if (each.offset >= first) at(where).records[number_of(each.value)] = {each, state};
  }
}

void migration::write(const topic_partition& where, int count, compression codec, std::size_t size) {
  if (codec != compression::none) note({"the next records are compressed with ", to_string(codec)});
  producer writer({.bootstrap_servers = source.bootstrap_servers(), .compression = codec});
  send(writer, where, count, size, source_record::status::committed);
}

void migration::write_ahead(const topic_partition& where) {
  note({"the next record is two hours ahead"});
  producer writer({.bootstrap_servers = source.bootstrap_servers()});
  send(writer, where, 1, 10, source_record::status::committed,
       (std::chrono::system_clock::now().time_since_epoch() + 2h) / 1ms);
}

void migration::limit_timestamps(const std::string& topic, bool is_strict) {
  note({"the target ", topic, is_strict ? " rejects" : " accepts", " records that are ahead"});
  admin client({.bootstrap_servers = target.bootstrap_servers()});
  const config_change limit{"message.timestamp.after.max.ms", is_strict ? "3600000" : "86400000"};
  raise(client.alter_configs({{{config_resource::kind::topic, topic}, {limit}}}).at(0).failure);
  topics.at(topic).has_rejected |= is_strict;
}

void migration::open_transaction(const topic_partition& where, int count) {
  note({"a transaction begins with the next records"});
  producer_config config{.bootstrap_servers = source.bootstrap_servers(), .transactional_id = "application"};
  config.transaction_timeout = 15min;
  transaction_.emplace(config);
  transaction_->init_transactions();
  transaction_->begin();
  send(*transaction_, where, count, 10, source_record::status::open);
  open_partition = where;
}

void migration::end_transaction(bool commits) {
  using enum source_record::status;
  if (!open_partition) return;
  note({"the transaction ", commits ? "commits" : "aborts"});
  commits ? transaction_->commit() : transaction_->abort();
  for (auto& [number, each] : at(*open_partition).records) {
    if (each.state == open) each.state = commits ? committed : aborted;
  }
  transaction_.reset();
  open_partition.reset();
}

void migration::commit_offset(const std::string& group, const topic_partition& where, std::int64_t offset) {
  note({"group ", group, " commits offset ", offset, " of ", to_string(where)});
  admin client({.bootstrap_servers = source.bootstrap_servers()});
  raise(client.alter_group_offsets(group, {{where, offset}}).at(0).failure);
  at(where).groups[group] = offset;
}

void migration::delete_before(const topic_partition& where, std::int64_t offset) {
  note({"the source ", to_string(where), " now starts at offset ", offset});
  source.delete_records_before(where.topic, where.partition, offset);
  for (auto& [number, each] : at(where).records) {
    if (each.content.offset < offset) each.deleted = std::min(each.deleted, now());
  }
}

source_partition& migration::at(const topic_partition& where) {
  return topics.at(where.topic).partitions.at(static_cast<std::size_t>(where.partition));
}

std::vector<topic_partition> migration::partitions_of(const std::string& topic) const {
  std::vector<topic_partition> all;
  while (all.size() < topics.at(topic).partitions.size()) all.push_back({topic, static_cast<int>(all.size())});
  return all;
}

std::int64_t migration::stable_end(const topic_partition& where) {
  for (const auto& [number, each] : at(where).records) {
    if (each.state == source_record::status::open) return each.content.offset;
  }
  return source.end_offset(where.topic, where.partition);
}

bool migration::target_has(const topic_partition& where) const {
  try {
    return target.end_offset(where.topic, where.partition) >= 0;
  } catch (const std::invalid_argument&) {
    return false;
  }
}

std::vector<record> migration::copied(const topic_partition& where) const {
  if (!target_has(where) || target.end_offset(where.topic, where.partition) == 0) return {};
  return committed_records(target, where);
}

std::vector<record> committed_records(const fake_cluster& cluster, const topic_partition& where) {
  admin client({.bootstrap_servers = cluster.bootstrap_servers()});
  const offset_result end = client.list_offsets({{where.topic, where.partition, position::newest()}}, true).at(0);
  raise(end.failure);
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers(), .read_committed = true});
  reader.assign(std::vector<assignment>{{where.topic, where.partition, position::oldest()}});
  std::vector<record> all;
  while (reader.position_of(where).value_or(0) < end.offset) {
    for (const record_view& each : reader.poll(50ms)) all.push_back(each.retain());
  }
  return all;
}

}  // namespace kafka::test
