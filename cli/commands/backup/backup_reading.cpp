// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/backup_reading.hpp"

#include "cli/commands/backup/deleted_topics.hpp"
#include "cli/commands/copy/copy_cluster.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::backups {
namespace {

using namespace std::chrono_literals;

/// By default, brokers abort an abandoned transaction within 70 seconds.
cluster_options with_reading_timeout(cluster_options options) {
  if (!std::exchange(options.timeout_given, true)) options.timeout = 90s;
  return options;
}

consumer_config reader_config(const cluster_options& options, warning_log& warnings) {
  auto config = make_config(options, consumer_config{.client_id = options.program, .prefetch_bytes_max = 32U << 20U});
  config.group_id = config.group_instance_id = "";
  config.read_committed = true;
  config.offset_reset = offset_reset::none;
  config.allow_auto_create_topics = false;
  config.log = warnings.before(std::move(config.log));
  return config;
}

}  // namespace

backup_reading::backup_reading(const backup_options& options, admin_session& admin,
                               const std::vector<std::string>& names, const interrupts& interrupted)
    : cluster_(with_reading_timeout(options.cluster)),
      admin_(admin),
      interrupted_(interrupted),
      reader_(reader_config(cluster_, warnings_)) {
  for (const std::string& name : names) topics.try_emplace(name);
  std::size_t parts = 0;
  for_live_topics(names, [&](const std::vector<std::string>& asked, const topic_failure& failed) {
    for (const topic_description& each : admin->describe_topics(asked)) {
      if (each.failure && !options.topics.empty()) throw error(each.failure);
      if (each.failure) failed(each.name, each.failure);
      topics[each.name] = {each.id, std::exchange(parts, parts + each.partitions.size()), each.partitions.size()};
      for (const partition_description& one : each.partitions) open_[{each.name, one.partition}] = {};
    }
  });
  for_live_topics(names, std::bind_front(&backup_reading::find_ends, this));
  std::erase_if(open_, [](const auto& each) { return each.second.next >= each.second.end; });
  std::vector<assignment> starts;
  for (const auto& [where, rest] : open_) {
    starts.push_back({where.topic, where.partition, position::at(rest.next)});
    offsets_total_ += static_cast<double>(rest.end - rest.next);
  }
  reader_.assign(std::move(starts));
}

// The ends are high watermarks. A last stable offset would omit the committed records after an open transaction.
void backup_reading::find_ends(const std::vector<std::string>& names, const topic_failure& failed) {
  std::set<topic_partition> partitions;
  for (const std::string& name : names) {
    for (auto each = open_.lower_bound({name, 0}); each != open_.end() && each->first.topic == name; ++each)
      partitions.insert(each->first);
  }
  for (const auto& [where, log] : look_up_bounds(admin_, partitions)) {
    if (log.failure) failed(where.topic, log.failure);
    open_[where] = {log.oldest, log.newest};
  }
}

void backup_reading::for_live_topics(std::vector<std::string> names, const topic_step& step) {
  using clock = std::chrono::steady_clock;
  const clock::time_point deadline = clock::now() + cluster_.timeout;
  for (bool is_first = true;; is_first = false) {
    std::map<std::string, error> failures;
    std::set<std::string> suspects;
    step(names, [&](const std::string& name, const error& why) {
      if (why != broker_errc::unknown_topic_or_partition && why != client_errc::topic_recreated) throw error(why);
      failures[name] = why;
      suspects.insert(name);
    });
    names = drop_if_deleted(suspects);
    if (names.empty()) return;
    if (interrupted_) throw error(client_errc::closed);
    const error why = failures.at(names.front()).with_context("not all brokers confirm that the topic was deleted");
    if (clock::now() >= deadline) throw error(why);
    if (is_first) notice("kafka-cli: backup: waiting: " + why.message());
    interrupted_.wait_until(clock::now() + 500ms);
  }
}

void backup_reading::run(backup_writer& writer) {
  using clock = std::chrono::steady_clock;
  std::atomic<bool> is_waiting = true;
  std::atomic<clock::time_point> last_read = clock::now();
  const broker_watch watch(cluster_, warnings_,
                           {.command = "backup",
                            .consequence = "waiting to resume reading",
                            .patience = answer_patience + make_consumer_config(cluster_).fetch_wait_max,
                            .look = [&] { return signs_of(reader_.metrics(), is_waiting); },
                            .give_up = [this] { reader_.wakeup(); },
                            .stalled = [&] { return longest_stall(reader_.metrics().stalls, last_read); }});
  progress_meter meter(!open_.empty());
  for (clock::time_point checked; !open_.empty();) {
    if (interrupted_) throw error(client_errc::closed);
    if (const error verdict = watch.verdict()) throw error(verdict);
    error failure;
    const records batch = reader_.poll(20ms, failure);
    is_waiting = batch.empty();
    take(batch, writer);
    if (!is_waiting.exchange(true)) last_read = clock::now();
    if (failure && !watch.explains(failure)) handle(failure);
    done_.share = open_.empty() ? 1 : offsets_read_ / offsets_total_;
    meter.update(done_);
    // The errors of several partitions arrive in a row, and share one lookup.
    if (failure || clock::now() < (doubtful_.empty() ? std::max(checked, last_read.load()) : checked) + 500ms) continue;
    try {
      drop_if_deleted(suspected_topics());
      skip_deleted_records();
    } catch (const error& why) {
      if (!copying::is_transient(why)) throw;
    }
    checked = clock::now();
  }
}

void backup_reading::take(const records& batch, backup_writer& writer) {
  topic_partition where;
  source_topic* topic = nullptr;
  auto rest = open_.end();
  for (const record_view& record : batch) {
    if (record.partition() != where.partition || record.topic() != where.topic) {
      where = {std::string(record.topic()), record.partition()};
      rest = open_.find(where);
      topic = rest == open_.end() ? nullptr : &topics.at(where.topic);
    }
    if (topic && !advance(where, rest->second, record.offset())) topic = nullptr;
    if (!topic) continue;
    writer.add(topic->first_part + static_cast<std::size_t>(where.partition), record);
    ++topic->records;
    ++done_.records;
    done_.bytes += record.key().size() + record.value().size();
    if (!advance(where, rest->second, record.offset() + 1)) topic = nullptr;
  }
  // The last offsets of a partition may have no records.
  for (auto next = open_.begin(); batch.empty() && next != open_.end();) {
    auto& [partition, left] = *next++;
    if (reader_.end_offset_of(partition).value_or(left.end) < left.end) doubtful_.insert(partition);
    advance(partition, left, reader_.position_of(partition).value_or(left.next));
  }
}

bool backup_reading::advance(const topic_partition& where, unread& rest, std::int64_t position) {
  offsets_read_ += static_cast<double>(position - std::exchange(rest.next, position));
  // Compaction may have replaced an unread record by one after the end, and the backup would lack that key.
  if (position >= rest.end && topics.at(where.topic).is_compacted && !std::exchange(rest.was_extended, true))
    rest.end = reader_.position_of(where).value_or(0) + reader_.lag_of(where).value_or(0);
  if (position < rest.end) return true;
  reader_.pause({where});
  open_.erase(open_.find(where));
  return false;
}

void backup_reading::handle(const error& failure) {
  const auto& where = failure.partition();
  if (where && !open_.contains(*where)) return;
  if (where && failure == client_errc::topic_recreated) {
    // The consumer has lost its position, so this topic cannot be saved, even if the other id was a stale one.
    for_live_topics({}, [&](const std::vector<std::string>&, const topic_failure& failed) {
      if (!topics.contains(where->topic)) return;
      for (const std::string& name : suspected_topics()) failed(name, failure);
      failed(where->topic, failure);
    });
  } else if (where && failure == client_errc::no_such_offset) {
    doubtful_.insert(*where);
  } else if (!copying::is_transient(failure)) {
    throw error(failure);
  } else if (failure == broker_errc::unknown_topic_or_partition) {
    // run() finds out whether the topic was deleted.
  } else if (!breaks_connections(failure) && failure != client_errc::request_timed_out) {
    notice("kafka-cli: backup: waiting: " + failure.message());
  }
}

std::vector<std::string> backup_reading::drop_if_deleted(const std::set<std::string>& suspects) {
  topic_ids ids;
  for (const std::string& name : suspects) ids[name] = topics.contains(name) ? topics.at(name).id : uuid();
  const topic_ids deleted = confirm_deleted(admin_, std::move(ids), interrupted_);
  for (const auto& [name, id] : deleted) {
    if (topics.erase(name) > 0) print_warning("backup", "topic " + name + " was deleted meanwhile, and is not saved");
    for (auto each = open_.lower_bound({name, 0}); each != open_.end() && each->first.topic == name;)
      reader_.pause({open_.extract(each++).key()});
  }
  std::vector<std::string> others(suspects.begin(), suspects.end());
  std::erase_if(others, [&](const std::string& name) { return deleted.contains(name); });
  return others;
}

std::set<std::string> backup_reading::suspected_topics() {
  std::set<std::string> names;
  for (const auto& [where, rest] : open_) names.insert(where.topic);
  for (const topic_description& now : admin_->describe_topics(std::vector(names.begin(), names.end()))) {
    if (now.failure != broker_errc::unknown_topic_or_partition && !copying::ids_differ(now.id, topics.at(now.name).id))
      names.erase(now.name);
  }
  return names;
}

void backup_reading::skip_deleted_records() {
  std::erase_if(doubtful_, [this](const topic_partition& where) { return !open_.contains(where); });
  for (const auto& [where, log] : look_up_bounds(admin_, doubtful_)) {
    if (log.failure) throw error(log.failure);
    unread& rest = open_.at(where);
    if (log.newest < rest.end) throw std::runtime_error(to_string(where) + " was truncated while it was read");
    const std::int64_t next = std::max(rest.next, log.oldest);
    topics.at(where.topic).missed += std::min(next, rest.end) - rest.next;
    if (advance(where, rest, next)) reader_.seek(where, position::at(next));
    doubtful_.erase(where);
  }
}

}  // namespace kafka::cli::backups
