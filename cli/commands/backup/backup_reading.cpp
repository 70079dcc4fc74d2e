// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/backup_reading.hpp"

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
                               const std::vector<std::string>& names)
    : cluster_(with_reading_timeout(options.cluster)), admin_(admin), reader_(reader_config(cluster_, warnings_)) {
  for (const topic_description& each : admin->describe_topics(names)) {
    if (each.failure && (each.failure != broker_errc::unknown_topic_or_partition || !options.topics.empty()))
      throw error(each.failure);
    topics.try_emplace(each.name, source_topic{each.id, open_.size(), each.partitions.size()});
    for (const partition_description& one : each.partitions) open_[{each.name, one.partition}] = {};
    if (each.failure) drop(each.name);
  }
  find_ends();
  std::erase_if(open_, [](const auto& each) { return each.second.next >= each.second.end; });
  std::vector<assignment> starts;
  for (const auto& [where, rest] : open_) {
    starts.push_back({where.topic, where.partition, position::at(rest.next)});
    offsets_total_ += static_cast<double>(rest.end - rest.next);
  }
  reader_.assign(std::move(starts));
}

// The ends are high watermarks. A last stable offset would omit the committed records after an open transaction.
void backup_reading::find_ends() try {
  std::set<topic_partition> partitions;
  for (const auto& [where, rest] : open_) partitions.insert(where);
  for (const auto& [where, log] : look_up_bounds(admin_, partitions)) {
    if (log.failure) throw error(log.failure);
    open_[where] = {log.oldest, log.newest};
  }
} catch (const error&) {
  if (!drop_deleted_topics()) throw;
  find_ends();
}

void backup_reading::run(backup_writer& writer, const interrupts& interrupted) {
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
    if (interrupted) throw error(client_errc::closed);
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
      drop_deleted_topics();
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
  if (where && failure == client_errc::topic_recreated) return drop(where->topic);
  if (where && failure == client_errc::no_such_offset) {
    doubtful_.insert(*where);
  } else if (!copying::is_transient(failure)) {
    throw error(failure);
  } else if (failure == broker_errc::unknown_topic_or_partition) {
    // drop_deleted_topics() reports this, and the backup does not wait for that topic.
  } else if (!breaks_connections(failure) && failure != client_errc::request_timed_out) {
    notice("kafka-cli: backup: waiting: " + failure.message());
  }
}

void backup_reading::drop(const std::string& topic) {
  if (topics.erase(topic) > 0) print_warning("backup", "topic " + topic + " was deleted meanwhile, and is not saved");
  for (auto each = open_.lower_bound({topic, 0}); each != open_.end() && each->first.topic == topic;)
    reader_.pause({open_.extract(each++).key()});
}

bool backup_reading::drop_deleted_topics() {
  std::set<std::string> names;
  for (const auto& [where, rest] : open_) names.insert(where.topic);
  const std::size_t before = topics.size();
  for (const topic_description& now : admin_->describe_topics(std::vector(names.begin(), names.end()))) {
    if (now.failure == broker_errc::unknown_topic_or_partition || copying::ids_differ(now.id, topics.at(now.name).id))
      drop(now.name);
  }
  return topics.size() < before;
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
