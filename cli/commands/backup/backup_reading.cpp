// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/backup_reading.hpp"

#include "base/keys_of.hpp"
#include "cli/commands/backup/deleted_topics.hpp"
#include "cli/commands/copy/copy_cluster.hpp"
#include "cli/session/range_scan.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::backups {
namespace {

using namespace std::chrono_literals;

consumer_config reader_config(const cluster_options& options, warning_log& warnings) {
  auto config = make_config(options, consumer_config{.client_id = options.program, .prefetch_bytes_max = 32U << 20U});
  config.group_id = config.group_instance_id = "";
  config.read_committed = true;
  config.offset_reset = offset_reset::none;
  config.allow_auto_create_topics = false;
  config.log = warnings.before(std::move(config.log));
  return config;
}

/// Whether a broker reports the topic as unknown, or with another id.
bool seems_deleted(const topic_description& now, const source_topic& saved) {
  return now.failure == broker_errc::unknown_topic_or_partition || copying::ids_differ(now.id, saved.id);
}

}  // namespace

backup_reading::backup_reading(const backup_options& options, admin_session& admin,
                               const std::vector<std::string>& names, interrupts& interrupted)
    : cluster_(with_long_timeout(options.cluster)),
      admin_(admin),
      patient_(cluster_, interrupted),
      interrupted_(interrupted),
      reader_(reader_config(cluster_, warnings_)),
      compacted_(cluster_, interrupted) {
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
  lookup_.emplace(patient_, keys_of(open_), options.omits_groups);
  for_live_topics(names, std::bind_front(&backup_reading::find_ends, this));
  start();
}

void backup_reading::await_groups() {
  if (!lookup_) return;
  group_lookup::result found = lookup_->take();
  lookup_.reset();
  groups = std::move(found.groups);
  std::ranges::move(found.gaps, std::back_inserter(gaps));
  std::set<std::string> suspects;
  for (const topic_description& now : found.topics) {
    if (topics.contains(now.name) && seems_deleted(now, topics.at(now.name))) suspects.insert(now.name);
  }
  for (const std::string& name : drop_if_deleted(suspects)) topics.at(name).may_precede_groups = true;
  std::erase_if(finished_, [this](const auto& each) { return !topics.contains(each.first.topic); });
  std::vector<topic_partition> lacking = keys_of(open_);
  std::ranges::move(keys_of(finished_), std::back_inserter(lacking));
  std::erase_if(lacking, [&](const topic_partition& where) { return found.ends.contains(where); });
  if (!lacking.empty() && !groups.empty()) found.ends.merge(ends_of(patient_, lacking, false));
  for (auto* const partitions : {&open_, &finished_}) {
    for (auto& [where, rest] : *partitions) {
      source_topic& topic = topics.at(where.topic);
      topic.may_precede_groups |= !found.ends.contains(where) && !groups.empty();
      const std::int64_t end = found.ends.contains(where) && !suspects.contains(where.topic) ? found.ends.at(where) : 0;
      if (end > rest.end) offsets_total_ += static_cast<double>(end - std::exchange(rest.end, end));
      if (!found.stable.contains(where) || found.stable.at(where) != rest.end) unsettled_[where] = rest.end;
    }
  }
  // Starting again discards what was fetched, so it is only done if necessary.
  if (std::ranges::none_of(finished_, [](const auto& each) { return each.second.next < each.second.end; })) return;
  open_.merge(finished_);
  start();
}

void backup_reading::start() {
  for (auto each = open_.begin(); each != open_.end();) {
    if (const auto current = each++; current->second.next >= current->second.end)
      finished_.insert(open_.extract(current));
  }
  std::vector<assignment> starts;
  offsets_total_ = offsets_read_;
  for (const auto& [where, rest] : open_) {
    starts.push_back({where.topic, where.partition, position::at(rest.next)});
    offsets_total_ += static_cast<double>(rest.end - rest.next);
  }
  reader_.assign(std::move(starts));
  reader_.resume(keys_of(open_));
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
  constexpr int rounds_max = 4;
  if (lookup_->is_ready()) await_groups();
  progress_meter meter(!open_.empty());
  read(writer, meter);
  await_groups();
  for (int round = 1; round == 1 || !open_.empty(); ++round) {
    read(writer, meter);
    std::erase_if(finished_, [this](const auto& each) { return !topics.contains(each.first.topic); });
    if (!std::exchange(needs_pause_, false)) continue;
    std::erase_if(unsettled_, [this](const auto& each) { return !finished_.contains(each.first); });
    if (round == 1) keep_transactional(unsettled_);
    if (round > 1 || !unsettled_.empty()) find_pause(clock::now() + 2s, round < rounds_max);
  }
  for (auto& [name, offsets] : groups) {
    std::erase_if(offsets, [this](const group_offset& each) {
      return !finished_.contains(each.partition) || !topics.contains(each.partition.topic);
    });
    // An offset beyond the end is from before a truncation, and does not show what the group has processed.
    for (group_offset& each : offsets) {
      if (each.offset > finished_.at(each.partition).next) each = {each.partition, 0};
    }
  }
}

std::vector<topic_partition> backup_reading::outrun() const {
  std::set<topic_partition> saved;
  for (const topic_partition& where : compacted_.outrun()) {
    if (topics.contains(where.topic)) saved.insert(where);
  }
  return {saved.begin(), saved.end()};
}

// If a partition's last stable offset equals its later high watermark, it had no open transaction in between. If that
// holds for all partitions at once, no transaction spans those offsets. At first, the positions serve as the former.
void backup_reading::find_pause(clock::time_point deadline, bool may_reopen) {
  partition_offsets stable, grown;
  for (const auto& [where, rest] : finished_) stable[where] = rest.next;
  const auto is_busy = [&](const auto& each) {
    return finished_.at(each.first).is_transactional && stable[each.first] != each.second;
  };
  for (;; stable = ends_of(patient_, keys_of(finished_), true)) {
    grown = ends_of(patient_, keys_of(finished_), false);
    // All records are read, so a failed lookup is no reason to discard them.
    for (const auto& [where, rest] : finished_) topics.at(where.topic).may_cut_transactions |= !grown.contains(where);
    std::erase_if(grown, [this](const auto& each) { return each.second <= finished_.at(each.first).next; });
    keep_transactional(grown);
    if (may_reopen && std::ranges::none_of(grown, is_busy)) break;
    if (!may_reopen || clock::now() >= deadline) {
      for (const auto& [where, end] : grown)
        topics.at(where.topic).may_cut_transactions |= finished_.at(where).is_transactional;
      return;
    }
    interrupted_.wait_until(clock::now() + 10ms);
  }
  if (grown.empty()) return;
  for (const auto& [where, end] : grown) open_.insert(finished_.extract(where)).position->second.end = end;
  start();
}

void backup_reading::keep_transactional(partition_offsets& partitions) {
  std::vector<topic_partition> unknown;
  for (const auto& [where, end] : partitions) {
    if (!finished_.at(where).is_transactional) unknown.push_back(where);
  }
  const auto has_transactions = [](const active_producer& each) {
    return each.transaction_start >= 0 || each.coordinator_epoch >= 0;
  };
  // Before Kafka 2.8, only the gaps that markers leave show transactions, and those may be in the unread offsets.
  for (const topic_partition& where : unknown) finished_.at(where).is_transactional = finished_.at(where).has_gap;
  error unsupported;
  for (const partition_producers& each : patient_->describe_producers(unknown, unsupported)) {
    if (each.failure) continue;
    const bool has_any = std::ranges::any_of(each.producers, has_transactions);
    finished_.at(each.partition).is_transactional = has_any;
    if (!has_any) partitions.erase(each.partition);
  }
}

void backup_reading::read(backup_writer& writer, progress_meter& meter) {
  if (open_.empty()) return;
  std::atomic<bool> is_waiting = true;
  std::atomic<clock::time_point> last_read = clock::now();
  const broker_watch watch(cluster_, warnings_,
                           {.command = "backup",
                            .consequence = "waiting to resume reading",
                            .patience = answer_patience + make_consumer_config(cluster_).fetch_wait_max,
                            .look = [&] { return signs_of(reader_.metrics(), is_waiting); },
                            .give_up = [this] { reader_.wakeup(); },
                            .stalled = [&] { return longest_stall(reader_.metrics().stalls, last_read); }});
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
      if (!is_transient(why)) throw;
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
      // The consumer notices only a topic that is recreated after its first fetch.
      if (open_.contains(where) && copying::ids_differ(reader_.topic_id_of(where), topics.at(where.topic).id))
        handle(error(client_errc::topic_recreated, to_string(where)).with_partition(where));
      rest = open_.find(where);
      topic = rest == open_.end() ? nullptr : &topics.at(where.topic);
    }
    if (topic && !skip_to(where, rest->second, record.offset())) topic = nullptr;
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
    skip_to(partition, left, reader_.position_of(partition).value_or(left.next));
  }
}

bool backup_reading::skip_to(const topic_partition& where, unread& rest, std::int64_t position) {
  if (position > rest.next) {
    if (!rest.has_gap && !rest.is_transactional) needs_pause_ = true;
    rest.has_gap = true;
  }
  return advance(where, rest, position);
}

bool backup_reading::advance(const topic_partition& where, unread& rest, std::int64_t position) {
  offsets_read_ += static_cast<double>(position - std::exchange(rest.next, position));
  if (position < rest.end) return true;
  if (const std::int64_t head = compacted_.extend(reader_, where, position); head > position) {
    offsets_total_ += static_cast<double>(head - std::exchange(rest.end, head));
    needs_pause_ = true;
    unsettled_[where] = head;
    return true;
  }
  reader_.pause({where});
  finished_.insert(open_.extract(where));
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
  } else if (!is_transient(failure)) {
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
    if (topics.erase(name) > 0) gaps.push_back("topic " + name + " was deleted meanwhile, and is not saved");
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
    if (!seems_deleted(now, topics.at(now.name))) names.erase(now.name);
  }
  return names;
}

void backup_reading::skip_deleted_records() {
  std::erase_if(doubtful_, [this](const topic_partition& where) { return !open_.contains(where); });
  for (const auto& [where, log] : look_up_bounds(admin_, doubtful_)) {
    if (log.failure) throw error(log.failure);
    unread& rest = open_.at(where);
    if (log.newest < rest.end) {
      if (drop_if_deleted({where.topic}).empty()) return;  // it was recreated since the last check
      throw std::runtime_error(to_string(where) + " was truncated while it was read");
    }
    const std::int64_t next = std::max(rest.next, log.oldest);
    topics.at(where.topic).missed += std::min(next, rest.end) - rest.next;
    if (skip_to(where, rest, next)) reader_.seek(where, position::at(next));
    doubtful_.erase(where);
  }
}

}  // namespace kafka::cli::backups
