// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/member_reading.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include "cli/session/rejoining.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/output_reader.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

/// In bytes. At most this much is printed twice if a partition is revoked while the reader of the output does not read.
constexpr std::size_t buffer_max = 16U << 10U;
constexpr std::chrono::milliseconds interval_max = 100ms;
constexpr std::chrono::milliseconds commit_patience = 5s;
constexpr std::chrono::milliseconds poll_patience = 1s;
constexpr std::chrono::milliseconds farewell = 2s;

/// Whether reading continues after this error. The group then decides what is read again.
bool is_passing(const error& why) {
  return why.retriable() || why == client_errc::timed_out || why == broker_errc::illegal_generation ||
         why == broker_errc::unknown_member_id || why == broker_errc::rebalance_in_progress;
}

/// The same for a poll. In addition, topics may be created later, or recreated.
bool is_passing_poll(const error& why) {
  return is_passing(why) || leads_to_rejoin(why) || why == client_errc::topic_recreated ||
         why == broker_errc::unknown_topic_or_partition || why == broker_errc::unknown_server_error;
}

bool names_reset_policy(const cluster_options& options) {
  consumer_config given{.offset_reset = offset_reset::none};
  apply_last(options, given);
  return given.offset_reset != offset_reset::none;
}

consumer_config for_lookups(const consumer_config& of_member) {
  consumer_config config{.bootstrap_servers = of_member.bootstrap_servers,
                         .client_id = of_member.client_id,
                         .connection = of_member.connection,
                         .read_committed = false,
                         .log = of_member.log};
  config.connection.push_metrics = false;
  return config;
}

/// `oldest`: the oldest offset of the log, if that is where the deleted records end.
std::string describe(const position_move& move, std::optional<std::int64_t> oldest) {
  std::string out = to_string(move.partition) + ": ";
  if (oldest) {
    out += "offsets " + std::to_string(move.from) + " to " + std::to_string(*oldest - 1) +
           " were deleted, by retention or on request, before the group read them";
  } else if (move.cause == broker_errc::inconsistent_cluster_id) {
    out += "offset " + std::to_string(move.from) + " belongs to a cluster that another one has replaced";
  } else if (move.cause == client_errc::no_such_offset) {
    out += "the group has no offset, and the records are presumed to be older than the group";
  } else {
    out += "the group's offset " + std::to_string(move.from) +
           " is not in the log, which was truncated or belongs to a recreated topic";
  }
  return out + "; continuing at offset " + std::to_string(move.to);
}

}  // namespace

member_reading::member_reading(const consume_options& options, consumer_config config,
                               std::optional<reading_plan> by_hand,
                               std::function<std::vector<topic_partition>(admin_session&)> look_up_wanted,
                               record_writer& writer, context& work)
    : options_(options),
      work_(work),
      by_hand_(std::move(by_hand)),
      max_poll_interval_(config.max_poll_interval),
      interval_(std::min(interval_max, config.max_poll_interval / 10)),
      writer_(writer),
      look_up_wanted_(std::move(look_up_wanted)),
      timer_(options.duration, options.idle_timeout, clock::now()),
      resumes_at_oldest_(!by_hand_ && !names_reset_policy(options.cluster)),
      lacks_reset_(by_hand_ && config.offset_reset == offset_reset::none),
      fetch_wait_max_(config.fetch_wait_max),
      uncommitted_(drains() && config.read_committed ? std::optional(consumer(for_lookups(config))) : std::nullopt),
      from_(listening(std::move(config))),
      watch_(options.cluster, warnings_, watched()) {
  if (!options.searches()) {
    done_.records_total = options.count;
  } else {
    done_.found = 0;
  }
}

consumer_config member_reading::listening(consumer_config config) {
  config.log = warnings_.before(std::move(config.log));
  config.on_rebalance.on_assigned = [this](const auto& partitions) {
    owned_ += static_cast<std::int64_t>(partitions.size());
    ++assignments_;
    timer_.note_activity(clock::now());
  };
  config.on_position_moved = [this](const position_move& move) {
    ++moves_heard_;
    // A poll reports a recreated topic as an error.
    if (move.cause != client_errc::topic_recreated) moves_.try_emplace(move.partition, move).first->second.to = move.to;
  };
  config.on_rebalance.on_revoked = [this](const auto& partitions) { on_going(partitions, true); };
  config.on_rebalance.on_lost_with_reason = [](const auto& partitions, const error& why) {
    notice("kafka-cli: consume: warning: lost " + std::to_string(partitions.size()) + " partition(s), including " +
           to_string(partitions.front()) + "; continuing: " + why.what());
  };
  config.on_rebalance.on_lost = [this](const auto& partitions) { on_going(partitions, false); };
  return config;
}

broker_watch::subject member_reading::watched() {
  return {.command = "consume",
          .consequence = "waiting to resume reading",
          .patience = answer_patience + fetch_wait_max_,
          .look =
              [this] {
                outage::signs seen = signs_of(from_.metrics(), waiting_ || asking_, owned_ == 0 && !asking_);
                seen.answers += assignments_;
                return seen;
              },
          .give_up = [this] { stop_.request_stop(); },
          .stalled = [this] { return longest_stall(from_.metrics().stalls, last_read_, *options_.group); }};
}

bool member_reading::finished() const {
  return (options_.count && shown_ >= *options_.count) || (by_hand_ && by_hand_->limits.finished()) || drained_ ||
         idled_ || !transactions_.given_up().empty() || (options_.duration && timer_.is_over(clock::now()));
}

std::vector<topic_partition> member_reading::unfinished() const {
  if (by_hand_ && by_hand_->limits.bounded()) return by_hand_->limits.unfinished();
  std::vector<topic_partition> open = from_.assigned();
  std::erase_if(open, [this](const topic_partition& where) {
    const auto position = from_.position_of(where);
    return position && member_ends_.passed(where, *position);
  });
  return open;
}

shortfall member_reading::find_shortfall() const {
  if (drained_ || (options_.count && shown_ >= *options_.count)) return {};
  const bool is_over = !idled_ && timer_.is_over(clock::now());
  shortfall found(from_, unfinished(), options_, transactions_, is_over);
  if (is_over && !by_hand_ && assignments_ == 0)
    found.add({client_errc::timed_out, "group " + *options_.group + " assigned no partitions within --duration"});
  return found;
}

bool member_reading::is_idle() {
  if (!timer_.is_idle(clock::now()) || misses_topic()) return false;
  if (from_.assigned().empty()) return gets_nothing();
  const std::vector<topic_partition> open = unfinished();
  const auto is_at_end = [this](const topic_partition& where) { return from_.is_at_end(where); };
  if (!std::ranges::all_of(open, is_at_end) || !stalls_of_brokers(from_).empty()) return false;
  if (transactions_.hides_records(from_, open)) return false;
  bool is_confirmed = false;
  error failure;
  waiting_ = true;
  try {
    is_confirmed = confirms_end(from_, open, watch_, timer_, lookup_patience(), stop_.get_token());
  } catch (const error& why) {
    failure = why;
  }
  waiting_ = false;
  if (failure) get_over(failure);
  return is_confirmed;
}

bool member_reading::accepts_position(const topic_partition& where, std::int64_t offset) {
  const auto found = moves_.find(where);
  if (found == moves_.end()) return true;
  // Records that were fetched before their deletion may come first.
  if (offset < found->second.from && offset < found->second.to) return true;
  return settle(moves_.extract(found).mapped());
}

void member_reading::settle_moves() {
  while (!moves_.empty()) (void)settle(moves_.extract(moves_.begin()).mapped());
}

bool member_reading::settle(position_move move) {
  const topic_partition& where = move.partition;
  if (std::ranges::count(from_.assigned(), where) == 0) return true;
  const auto move_back = [&](std::int64_t to) {
    gone_.insert(where);
    from_.seek(where, position::at(to));
    return false;
  };
  std::optional<std::int64_t> oldest;
  if (move.cause == broker_errc::offset_out_of_range && move.to > move.from) {
    try {
      oldest = from_.beginning_offsets({where}, lookup_patience(), stop_.get_token()).at(where);
    } catch (const error& why) {
      // The gap must not be committed before it is reported.
      move_back(move.from);
      if (!stop_.stop_requested()) get_over(why);
      return false;
    }
    if (*oldest <= move.from) oldest.reset();
  }
  const std::int64_t reset_to = move.to;
  if (resumes_at_oldest_ && oldest) {
    move.to = *oldest;
    deleted_ = {client_errc::no_such_offset,
                "records of " + to_string(where) + " were deleted before the group read them; the others were printed"};
  }
  print_warning("consume", describe(move, oldest));
  return move.to == reset_to || move_back(move.to);
}

bool member_reading::awaits_move() const {
  return from_.metrics().positions_moved != moves_heard_;
}

void member_reading::note_positions() {
  if (by_hand_) by_hand_->limits.set_positions(from_);
  positions_due_ = clock::now() + interval_;
}

std::chrono::milliseconds member_reading::lookup_patience() const {
  return std::min(std::max(commit_patience, options_.cluster.timeout), max_poll_interval_ / 2);
}

bool member_reading::is_drained() {
  if (from_.assigned().empty()) return !misses_topic() && gets_nothing();
  return buffered_.empty() && printed_.empty() && unfinished().empty() && !misses_topic();
}

std::map<topic_partition, error> member_reading::stalled_for(std::chrono::milliseconds time) const {
  std::map<topic_partition, error> out;
  for (const stall& one : from_.metrics().stalls) {
    if (!one.partition.topic.empty() && one.lasts >= time) out.emplace(one.partition, one.last_error);
  }
  return out;
}

void member_reading::check_stalled() {
  if (clock::now() - std::max(last_read_.load(), watch_.held_up_at()) < options_.cluster.timeout) return;
  const std::map<topic_partition, error> stalled = stalled_for(options_.cluster.timeout);
  if (stalled.empty()) return;
  const auto is_stalled = [&stalled](const topic_partition& where) { return stalled.contains(where); };
  if (std::ranges::all_of(unfinished(), is_stalled)) throw describe_failed(stalled);
}

bool member_reading::is_overdue(clock::time_point lost_at) const {
  return options_.cluster.timeout_given &&
         clock::now() - std::max(lost_at, last_read_.load()) >= options_.cluster.timeout;
}

bool member_reading::misses_topic() {
  if (lost_topics_.empty()) return false;
  for (const topic_partition& where : from_.assigned()) lost_topics_.erase(where.topic);
  if (clock::now() < lost_lookup_at_ || watch_.sees_outage()) return !lost_topics_.empty();
  for (const auto& [topic, lost_at] : std::map(lost_topics_)) {
    error failure;
    asking_ = true;
    try {
      (void)from_.partitions_of(topic, timer_.left(lookup_patience(), clock::now()), stop_.get_token());
    } catch (const error& why) {
      failure = why;
    }
    asking_ = false;
    if (stop_.stop_requested()) break;
    if (!failure || !is_passing(failure)) {
      lost_topics_.erase(topic);
      continue;
    }
    lost_lookup_at_ = clock::now() + poll_patience;
    if (failure != broker_errc::unknown_topic_or_partition) break;  // the watch reports an outage
    if (drains()) throw error(failure);
    if (is_overdue(lost_at)) throw failure.with_context("no progress for " + seconds_text(options_.cluster.timeout));
  }
  return !lost_topics_.empty();
}

void member_reading::check_deleted() {
  if (std::ranges::any_of(lost_topics_, [this](const auto& each) { return is_overdue(each.second); }))
    (void)misses_topic();
}

void member_reading::look_up_ends() {
  std::vector<topic_partition> unknown = member_ends_.unknown(from_.assigned());
  const clock::time_point began = clock::now();
  if (unknown.empty() || began < ask_at_) return;
  // One partition without a leader would keep the ends of all others from being found.
  std::map<topic_partition, error> stalled;
  for (const stall& one : stalls_of_brokers(from_)) stalled.emplace(one.partition, one.last_error);
  std::erase_if(unknown, [&](const topic_partition& where) { return stalled.contains(where); });
  if (unknown.empty()) return;
  // A lookup holds up reading, so it gets more time only if there is nothing to read.
  const auto has_records = [&](const topic_partition& where) {
    const auto position = from_.position_of(where);
    return !stalled.contains(where) && !(position && member_ends_.passed(where, *position)) && from_.lag_of(where) != 0;
  };
  if (vain_wait_ > 0ms && std::ranges::any_of(from_.assigned(), has_records)) vain_wait_ = 0ms;
  const auto patience = std::min(std::max(poll_patience, timer_.left(2 * vain_wait_, began)), lookup_patience());
  bool complete = true;
  error failure;
  waiting_ = true;
  try {
    consumer& asked = uncommitted_ ? *uncommitted_ : from_;
    for (const auto& [where, end] : asked.end_offsets(unknown, patience, stop_.get_token()))
      complete = member_ends_.note(where, from_.position_of(where), end) && complete;
  } catch (const error& why) {
    failure = why;
  }
  waiting_ = false;
  if (stop_.stop_requested()) return;
  vain_wait_ = failure == client_errc::timed_out ? patience : 0ms;
  if (failure) get_over(failure);
  // Leaves time for reading the other partitions while one has no leader.
  const clock::time_point now = clock::now();
  if (failure || !complete) ask_at_ = now + std::clamp<clock::duration>(now - began, interval_, poll_patience);
}

bool member_reading::gets_nothing() {
  const clock::time_point now = clock::now();
  if (assignments_ == 0 || now < ask_at_ || stop_.stop_requested()) return false;
  ask_at_ = now + poll_patience;
  bool is_unneeded = false;
  asking_ = true;
  try {
    admin_session admin(options_.cluster, work_.interrupted);
    const std::vector<topic_partition> wanted = wanted_partitions(admin);
    const group_description group = admin->describe_groups({*options_.group}).at(0);
    if (group.failure && group.failure != broker_errc::group_id_not_found) throw error(group.failure);
    is_unneeded = wanted.empty() || is_left_out(group, from_.group_metadata().member_id, wanted);
  } catch (const error& why) {
    if (!is_passing(why) && !work_.interrupted) throw;
    if (why == broker_errc::unknown_topic_or_partition && !options_.pattern) {
      for (const std::string& topic : options_.topics) lost_topics_.try_emplace(topic, now);
    }
  }
  asking_ = false;
  return is_unneeded;
}

std::vector<topic_partition> member_reading::wanted_partitions(admin_session& admin) const {
  try {
    return look_up_wanted_(admin);
  } catch (const error& why) {
    if (!options_.pattern || why != client_errc::invalid_argument) throw;
    // The last topic that matched was deleted, or may no longer be described.
    notice(std::string("kafka-cli: consume: nothing is left to read: ") + why.what());
    return {};
  }
}

void member_reading::run() {
  try {
    read();
  } catch (...) {
    // Leaves the group after any error, a closed pipe included, so that the next member need not wait for the session
    // timeout.
    leaving_ = true;
    (void)from_.close(std::min(farewell, work_.interrupted.closing_time()));
    throw;
  }
}

void member_reading::begin() {
  if (!by_hand_ && options_.pattern) return from_.subscribe_matching(*options_.pattern);
  if (!by_hand_) return from_.subscribe(options_.topics);
  using kind = starting_point::kind;
  const kind from = options_.range.from.what;
  if (from == kind::oldest || from == kind::newest) {
    std::map<topic_partition, assignment*> chosen;
    std::vector<topic_partition> names;
    for (assignment& each : by_hand_->partitions) {
      names.push_back({each.topic, each.partition});
      chosen[names.back()] = &each;
    }
    for (const group_offset& each : from_.committed(names, options_.cluster.timeout, stop_.get_token())) {
      chosen.at(each.partition)->from = position::at(each.offset, each.leader_epoch);
      stored_[each.partition] = each.offset;
      if (by_hand_->limits.bounded())
        by_hand_->limits.of(each.partition.topic).move_begin(each.partition.partition, each.offset);
    }
  }
  owned_ = static_cast<std::int64_t>(by_hand_->partitions.size());
  from_.assign(by_hand_->partitions);
}

void member_reading::read() {
  const interrupts::guard waking(work_.interrupted, [this] { stop_.request_stop(); });
  begin();
  progress_meter meter(shows_progress(options_, false));
  // A signal during a look-up wakes that alone, and does not stop polls.
  while ((!finished() || (whole_ && awaits_move())) && !stop_.stop_requested() && !work_.interrupted) {
    const records ready = next();
    // First, because writing may take long, and more may be written to the partitions in the meantime.
    if (drains()) look_up_ends();
    write(ready, meter);
    settle_moves();
    timer_.note_activity(ready.empty() ? watch_.unreachable_at() : clock::now());
    if (!finished()) {
      idled_ = ready.empty() && is_idle();
      drained_ = drains() && is_drained();
      if ((idled_ || drained_) && awaits_move()) idled_ = drained_ = false;
      // Other partitions may be so busy that no poll is empty.
      if (clock::now() >= positions_due_) note_positions();
      if (ready.empty() && options_.has_current_end()) transactions_.check_ends(from_, unfinished(), last_read_);
    }
    if (by_hand_) by_hand_->limits.pause_finished(from_);
    if (drains() && !finished()) check_stalled();
    if (!finished()) check_deleted();
    if (options_.count) done_.share = static_cast<double>(shown_) / static_cast<double>(*options_.count);
    meter.update(done_);
  }
  flush();
  const shortfall missing = find_shortfall();
  if (const error verdict = watch_.verdict(); verdict && !missing.is_overdue()) throw error(verdict);
  if (const error failure = try_to_store()) throw error(failure);
  store_positions();
  const error unclosed = from_.close(work_.interrupted ? work_.interrupted.closing_time() : 5000ms);
  missing.report(options_, work_.interrupted);
  if (unclosed) throw error(unclosed);
  if (deleted_) throw error(deleted_);
}

records member_reading::next() {
  error failure;
  if (!buffered_.empty() || !printed_.empty() || !work_.out.text.empty()) {
    records ready = from_.poll(0ms, failure);
    if (!ready.empty()) return ready;
    store_before(failure);
    if (!failure && drains()) return {};
  }
  // If something is not committed yet, the poll is short, so that the commit is soon retried.
  if (!failure) {
    const bool has_end = drains() || (by_hand_ && by_hand_->limits.bounded());
    waiting_ = true;
    const auto patience = timer_.wait(printed_.empty() && !has_end ? poll_patience : interval_, clock::now());
    records ready = from_.poll(patience, stop_.get_token(), failure);
    waiting_ = false;
    if (!failure) {
      if (!ready.empty()) return ready;
      check_reader();
      settle_moves();
      note_positions();
      store_positions();
      return ready;
    }
    store_before(failure);
  }
  get_over(failure);
  return {};
}

void member_reading::get_over(const error& why) {
  if (from_.is_refused() || !is_passing_poll(why)) throw error(why);
  // Without a reset policy, the consumer has stopped there for good.
  if (why == client_errc::topic_recreated && lacks_reset_) throw error(why);
  // A deleted topic has no end to wait for. This throws if brokers do not know it at all.
  if (drains() && !options_.pattern && why == broker_errc::unknown_topic_or_partition) {
    admin_session admin(options_.cluster, work_.interrupted);
    (void)look_up_wanted_(admin);
  }
  const bool is_from_broker = why == client_errc::authentication_failed || why == client_errc::topic_recreated;
  const bool is_covered = (watch_.sees_outage() && !is_from_broker) || watch_.explains(why);
  if (!is_covered && why.code() != poll_failure_.code())
    notice(std::string("kafka-cli: consume: continuing after an error: ") + why.what());
  poll_failure_ = why;
  work_.interrupted.wait_until(clock::now() + interval_);
}

void member_reading::write(const records& batch, progress_meter& meter) {
  gone_.clear();
  if (!batch.empty()) last_read_ = clock::now();
  for (const record_view& record : batch) {
    if (finished()) {
      whole_ = false;
      return;
    }
    write(record);
    if (done_.found) meter.update(done_);  // a batch may take long to search
    if (work_.out.text.size() >= buffer_max) flush();
    if (clock::now() >= store_at_) store_printed();
  }
}

void member_reading::write(const record_view& record) {
  topic_partition where{std::string(record.topic()), record.partition()};
  if (gone_.contains(where) || !accepts_position(where, record.offset())) return;
  if (by_hand_ && !by_hand_->limits.take(record)) {
    whole_ = false;
    return;
  }
  if (const auto end = member_ends_.passed(where, record.offset())) return cut_off(where, *end);
  bool shown = false;
  try {
    shown = writer_.write(record);
  } catch (const std::runtime_error&) {
    // The next run begins with the record that cannot be decoded.
    flush();
    (void)try_to_store();
    throw;
  }
  if (writer_.stopped()) {
    whole_ = false;
    return;
  }

  buffered_.insert_or_assign(where, group_offset{where, record.offset() + 1, record.leader_epoch(), {}});
  ++done_.records;
  done_.bytes += record.key().size() + record.value().size();
  if (!shown) return;
  ++shown_;
  if (done_.found) ++*done_.found;
}

void member_reading::cut_off(const topic_partition& where, std::int64_t end) {
  gone_.insert(where);
  from_.seek(where, position::at(end));
  from_.pause({where});
}

void member_reading::store_printed() {
  flush();
  store();
  from_.keep_alive();
  store_at_ = clock::now() + interval_;
}

void member_reading::flush() {
  flushing_ = true;
  std::size_t last_left = 0;
  clock::time_point since = clock::now();
  work_.out.flush([&](std::size_t left) {
    const clock::time_point now = clock::now();
    if (std::exchange(last_left, left) != left) since = now;
    if (now - since >= max_poll_interval_) return;
    if (!printed_.empty()) store();
    from_.keep_alive();
  });
  flushing_ = false;
  for (auto& [where, offset] : std::exchange(buffered_, {})) printed_.insert_or_assign(where, std::move(offset));
}

error member_reading::try_to_store() {
  if (printed_.empty()) return {};
  std::vector<group_offset> offsets;
  for (const auto& [where, offset] : printed_) offsets.push_back(offset);
  const auto patience = watch_.sees_outage() ? interval_ : std::min(commit_patience, max_poll_interval_ / 2);
  waiting_ = true;
  error failure;
  try {
    from_.commit(offsets, patience, work_.interrupted.late());
  } catch (const error& why) {
    failure = why;
  }
  waiting_ = false;
  if (failure) return failure;
  for (const auto& [where, offset] : std::exchange(printed_, {})) stored_[where] = offset.offset;
  failure_ = {};
  return {};
}

void member_reading::store() {
  const error failure = try_to_store();
  if (!failure) return;
  if (!is_passing(failure)) throw error(failure);
  // During an outage, the watch reports the problem.
  if (failure.code() != failure_.code() && !watch_.sees_outage()) {
    notice(std::string("kafka-cli: consume: commit failed, will retry: ") + failure.what());
  }
  failure_ = failure;
}

void member_reading::store_before(const error& why) {
  flush();
  // Offsets of the old topic mean nothing in the recreated one. Records of other topics will be read again.
  if (why == client_errc::topic_recreated) {
    printed_.clear();
    stored_.clear();
    member_ends_ = {};
    from_.resume(from_.assigned());
  }
  store();
}

void member_reading::store_positions() {
  if (!whole_ || !moves_.empty() || !buffered_.empty() || !printed_.empty()) return;
  std::map<topic_partition, std::int64_t> positions;
  bool moved = false;
  for (topic_partition& where : from_.assigned()) {
    const auto position = from_.position_of(where);
    if (!position) continue;
    const auto known = stored_.find(where);
    moved = moved || known == stored_.end() || known->second < *position;
    positions.emplace(std::move(where), *position);
  }
  if (!moved || awaits_move()) return;
  const auto patience = std::min(commit_patience, max_poll_interval_ / 2);
  try {
    if (warnings_.count() == 0) {
      from_.commit(patience, work_.interrupted.late());
    } else {
      // A position may be moved at any moment. The checked ones lack only their leader epochs.
      std::vector<group_offset> checked;
      checked.reserve(positions.size());
      for (const auto& [where, offset] : positions) checked.push_back({where, offset});
      from_.commit(checked, patience, work_.interrupted.late());
    }
  } catch (const error&) {
    // The commit is retried after the next poll. Even if it never succeeds, no record is read twice.
    return;
  }
  stored_ = std::move(positions);
}

void member_reading::on_going(const std::vector<topic_partition>& partitions, bool may_store) {
  std::exception_ptr thrown;  // the partitions go even if the output or the commit fails
  try {
    if (may_store && !flushing_) {
      work_.out.flush();
      for (auto& [where, offset] : std::exchange(buffered_, {})) printed_.insert_or_assign(where, std::move(offset));
    }
    if (may_store) leaving_ ? (void)try_to_store() : store();
  } catch (...) {
    thrown = std::current_exception();
  }
  owned_ -= static_cast<std::int64_t>(partitions.size());
  for (const topic_partition& one : partitions) {
    if (!options_.pattern) lost_topics_.insert_or_assign(one.topic, clock::now());
    gone_.insert(one);
    buffered_.erase(one);
    printed_.erase(one);
    stored_.erase(one);
    moves_.erase(one);
  }
  if (thrown) std::rethrow_exception(thrown);
}

}  // namespace kafka::cli
