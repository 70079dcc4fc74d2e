// SPDX-License-Identifier: Apache-2.0
#include "copy/migration.hpp"

#include <stdexcept>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>

#include "copy/topic_configs.hpp"

namespace kafka::test {
namespace {

fake_cluster_options completed(fake_cluster_options options, std::uint64_t seed) {
  options.seed = seed;
  options.broker_configs.try_emplace("log.message.timestamp.after.max.ms", "86400000");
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
  arguments.insert(arguments.end(), {"--to-brokers", to.bootstrap_servers(), "--to-property", "compression.threads=0"});
  return start_on(from, std::move(arguments));
}

}  // namespace

cli_process& start_on(const fake_cluster& cluster, words arguments) {
  arguments.insert(arguments.end(), {"-b", cluster.bootstrap_servers()});
  // All runs would share the library's workers, which die with the run that has started them.
  arguments.insert(arguments.end(), {"-X", "compression.threads=0"});
  return cli_process::start(std::move(arguments));
}

int number_of(const std::optional<std::string>& value) {
  return std::stoi(value.value());
}

int number_of(const fake_record& content) {
  return number_of(content.value ? content.value : content.headers.back().second);
}

fake_cluster_options any_side(const char* role) {
  const fake_cluster_options options{
      .nodes = between(1, 3), .broker_version = one_of({"3.9", "4.4"}), .delay = one_of({0ms, 2ms, 20ms, 100ms})};
  note({"the ", role, " has ", options.nodes, " nodes of ", options.broker_version, " at ", options.delay});
  return options;
}

bool is_from_command(const fake_request& request) {
  return request.client_id() == "kafka-cli";
}

migration::migration(const fake_cluster_options& from, const fake_cluster_options& to)
    : source(completed(from, 1)), target(completed(to, 2)) {
  count_requests_of({api_key::produce, api_key::fetch, api_key::list_offsets, api_key::metadata,
                     api_key::init_producer_id, api_key::end_txn, api_key::offset_commit});
}

void migration::count_requests_of(std::initializer_list<api_key> keys) {
  const auto count = [this](fake_request& request) {
    if (is_from_command(request)) count_request();
    return request.pass();
  };
  for (const api_key key : keys) {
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
  create_source(topic, partitions, settings_for(is_compacted, false));
  topics.at(topic).is_compacted = is_compacted;
}

void migration::create_source(const std::string& topic, int partitions, const fake_topic_options& options) {
  note({"the source ", topic, " is created with ", partitions, " partitions", text_of(options.configs)});
  source.create_topic(topic, partitions, options);
  topics[topic].partitions.assign(static_cast<std::size_t>(partitions), {});
}

void migration::delete_source(const std::string& topic) {
  while (!transactions_.empty()) end_transaction(false, std::string(transactions_.begin()->first));
  note({"the source ", topic, " is deleted"});
  source.delete_topic(topic);
}

void migration::recreate_source(const std::string& topic) {
  delete_source(topic);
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
                     std::optional<int> transaction, timestamp_ms time) {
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
  note_records(where, first, transaction);
}

void migration::note_records(const topic_partition& where, std::int64_t from, std::optional<int> transaction) {
  const auto state = transaction ? source_record::status::open : source_record::status::committed;
  for (const fake_record& each : source.records(where.topic, where.partition)) {
    if (each.offset >= from) at(where).records[number_of(each)] = {each, state, never, transaction};
  }
}

void migration::append(const topic_partition& where, const std::vector<fake_record>& records) {
  const std::int64_t first = source.append(where.topic, where.partition, records);
  note({to_string(where), " gets the records ", number_of(records.front()), " to ", number_of(records.back()),
        " at offset ", first});
  note_records(where, first, {});
}

void migration::write(const topic_partition& where, int count, compression codec, std::size_t size) {
  if (codec != compression::none) note({"the next records are compressed with ", to_string(codec)});
  producer writer({.bootstrap_servers = source.bootstrap_servers(), .compression = codec});
  send(writer, where, count, size);
}

void migration::write_ahead(const topic_partition& where) {
  note({"the next record is two hours ahead"});
  producer writer({.bootstrap_servers = source.bootstrap_servers()});
  send(writer, where, 1, 10, {}, (std::chrono::system_clock::now().time_since_epoch() + 2h) / 1ms);
}

void migration::limit_timestamps(const std::string& topic, bool is_strict) {
  note({"the target ", topic, is_strict ? " rejects" : " accepts", " records that are ahead"});
  admin client({.bootstrap_servers = target.bootstrap_servers()});
  const config_change limit{"message.timestamp.after.max.ms", is_strict ? "3600000" : "86400000"};
  raise(client.alter_configs({{{config_resource::kind::topic, topic}, {limit}}}).at(0).failure);
  topics.at(topic).has_rejected |= is_strict;
}

void migration::write_in_transaction(const topic_partition& where, int count, const std::string& id) {
  note({"the next records are in the transaction of ", id});
  if (!has_transaction(id)) {
    producer_config config{.bootstrap_servers = source.bootstrap_servers(), .transactional_id = id};
    config.transaction_timeout = 15min;
    producer& writer = transactions_.emplace(id, open_transaction{producer(config), next_number}).first->second.writer;
    writer.init_transactions();
    writer.begin();
  }
  open_transaction& open = transactions_.at(id);
  send(open.writer, where, count, 10, open.first_number);
}

void migration::end_transaction(bool commits, const std::string& id) {
  using enum source_record::status;
  if (!has_transaction(id)) return;
  note({"the transaction of ", id, commits ? " commits" : " aborts"});
  open_transaction& ended = transactions_.at(id);
  commits ? ended.writer.commit() : ended.writer.abort();
  for (auto& [name, topic] : topics) {
    for (source_partition& partition : topic.partitions) {
      for (auto& [number, each] : partition.records) {
        if (each.transaction == ended.first_number) each.state = commits ? committed : aborted;
      }
    }
  }
  transactions_.erase(id);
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
