// SPDX-License-Identifier: Apache-2.0
#include "client/loops/transactional_loop.hpp"

#include <algorithm>
#include <utility>

#include "base/keys_of.hpp"
#include "client/engine/client_base.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/loops/sequential/current_poll.hpp"
#include "client/progress/failure_rules.hpp"
#include "client/progress/letter.hpp"
#include "system/random.hpp"

namespace kafka::client {

namespace {

using namespace std::chrono_literals;

/// The time for one attempt of a call that is repeated until its outcome is known.
constexpr auto attempt = 1000ms;
/// How long such a call may take before on_error hears of it. A new coordinator needs some seconds to load its log.
constexpr auto report_after = 10s;
/// How long to wait for a transaction's outcome after a stop was requested.
constexpr auto grace = 30s;
constexpr backoff between_failures{100ms, 1000ms};

/// What a healthy cluster responds to a new processor, while it creates the log of transactions or aborts the last
/// transaction of a predecessor.
bool is_starting_coordinator(const std::error_code& cause) {
  return cause == broker_errc::coordinator_load_in_progress || cause == broker_errc::coordinator_not_available ||
         cause == broker_errc::not_coordinator || cause == broker_errc::concurrent_transactions;
}

/// Whether the records that a transaction call waits for are rejected, or their connection fails. The call's timeout
/// does not tell.
bool is_failing(const stall& output) {
  const error& cause = output.last_error;
  return cause && cause != client_errc::timed_out;
}

error invalid(const char* why) {
  return {client_errc::invalid_config, why};
}

transactional_processor_config checked(transactional_processor_config config) {
  if (config.consumer.group_id.empty()) throw invalid("a transactional processor requires group.id");
  if (config.producer.transactional_id.empty()) throw invalid("a transactional processor requires transactional.id");
  if (config.topics.empty()) throw invalid("a transactional processor requires topics to read");
  if (config.batch_records_max == 0) throw invalid("batch_records_max: must be at least 1");
  if (config.batch_time_max < 0ms || config.batch_time_max >= config.producer.transaction_timeout) {
    throw invalid("batch_time_max: must be at least 0 and less than transaction.timeout.ms");
  }
  return config;
}

bool is_fenced(const error& why) noexcept {
  return why == broker_errc::producer_fenced || why == broker_errc::invalid_producer_epoch;
}

/// Whether the call's own deadline passed, so that the same call must be repeated. The severity decides this and not
/// the code, since the timeout of a record has the same code.
bool is_open_outcome(const error& why) noexcept {
  return why == client_errc::timed_out && why.retriable();
}

/// Whether processing the same records again cannot succeed until somebody removes the cause.
bool is_permanent(const error& why, const connection_config& connection) noexcept {
  const bool is_rejected_output = is_rejected_by_broker(why) || why == broker_errc::unsupported_compression_type ||
                                  why == broker_errc::policy_violation;
  const bool is_stopped_input =
      why == client_errc::no_such_offset || why == client_errc::log_truncated || why.next_offset();
  return needs_help(why) || is_rejected_output || is_stopped_input || exceeds_login_limit(why, connection.security);
}

/// Keeps the flag true while this exists.
class raised_flag {
 public:
  explicit raised_flag(bool& flag) : flag_(flag) { flag_ = true; }
  raised_flag(const raised_flag&) = delete;
  raised_flag& operator=(const raised_flag&) = delete;
  ~raised_flag() { flag_ = false; }

 private:
  bool& flag_;
};

}  // namespace

transactional_loop::transactional_loop(transactional_processor_config config, blocking_clients clients,
                                       std::chrono::milliseconds store_again)
    : config_(checked(std::move(config))),
      clients_(clients),
      records_max_(config_.batch_records_max),
      store_again_(store_again),
      store_again_at_(clock::now() + store_again),
      random_(system::random_number()) {
  consumer_config reader = config_.consumer;
  reader.read_committed = true;
  reader.auto_commit = false;
  reader.poll_records_max = std::min(reader.poll_records_max, config_.batch_records_max);
  reader.poll_records_min = std::min(reader.poll_records_min, config_.batch_records_max);
  const rebalance_listener& user = config_.consumer.on_rebalance;
  using listener = std::function<void(const std::vector<topic_partition>&)>;
  const auto both = [this](void (transactional_loop::*first)(const std::vector<topic_partition>&), listener second) {
    return [this, first, second = std::move(second)](const std::vector<topic_partition>& partitions) {
      try {
        (this->*first)(partitions);
      } catch (const abandoned&) {
        return;  // the call that led here ends soon
      }
      if (second) second(partitions);
    };
  };
  reader.on_rebalance.on_assigned = both(&transactional_loop::forget, user.on_assigned);
  reader.on_rebalance.on_revoked = both(&transactional_loop::on_revoked, user.on_revoked);
  reader.on_rebalance.on_lost = both(&transactional_loop::on_lost, user.on_lost);
  producer_.emplace(config_.producer);
  // Committed outside the transactions, a first position could come late and move the group back.
  consumer_ = clients_.make_consumer(std::move(reader), {.has_first_positions = true});
  if (error failure = engine().subscribe(config_.topics)) throw failure;
}

transactional_loop::~transactional_loop() {
  // Only an open transaction has records, so the producer needs no time to send any. Its abort comes first, because the
  // next owners of the partitions wait for it.
  const steady_time until = after(close_guard::default_timeout);
  if (open_ && producer_) const close_guard aborting(*producer_, close_guard::default_timeout / 2);
  if (producer_) (void)producer_->close(0ms);
  consumer_->abandon(until);
}

consumer_engine& transactional_loop::engine() const noexcept {
  return consumer_->engine();
}

bool transactional_loop::must_stop() const noexcept {
  return options_.stop.stop_requested() || engine().loops_stopped() || close_then_;
}

std::shared_ptr<transactional_loop> transactional_loop::make(transactional_processor_config config,
                                                             blocking_clients clients) {
  auto whole = std::make_shared<transactional_loop>(std::move(config), clients);
  transactional_loop* const seen = whole.get();
  return {seen, [whole = std::move(whole)](transactional_loop*) mutable {
            whole->is_abandoned_ = true;
            whole->engine().wakeup();
            whole.reset();
          }};
}

// --- what the group decides

void transactional_loop::on_revoked(const std::vector<topic_partition>& partitions) {
  // The next member starts where the transaction ends, so it has to end now.
  (void)end(!in_the_middle_);
  (void)commit_first_positions();
  forget(partitions);
}

void transactional_loop::on_lost(const std::vector<topic_partition>& partitions) {
  // The new owner reads the same records, so ours must not count. The group would refuse them anyway.
  forget(partitions);
  if (open_) give_up({broker_errc::illegal_generation, "the partitions were reassigned during the transaction"});
}

void transactional_loop::forget(const std::vector<topic_partition>& partitions) {
  for (const topic_partition& one : partitions) {
    first_.erase(one);
    restart_.erase(one);
    suspects_.erase(one);
  }
}

// --- the loop

void transactional_loop::run(const transactional_processor::any_handler& handler, loop_options options) {
  if (closed_) throw error(client_errc::closed, "the processor was closed");
  if (in_hand_) throw error(client_errc::invalid_state, "run was called from a callback of the processor");
  options_ = std::move(options);
  stopped_at_.reset();
  std::exception_ptr thrown;
  try {
    loop_control control(engine(), options_.stop, handler.takes_token(), loop_control::letter_sender::transaction);
    current_poll in_hand(engine(), control, record_loop::style::transactional);
    control_ = &control;
    in_hand_ = &in_hand;
    run_rounds(handler);
  } catch (const abandoned&) {
    thrown = to_throw_;  // an open transaction ends as that of a destroyed producer
  } catch (...) {
    thrown = std::current_exception();
  }
  in_hand_ = nullptr;
  control_ = nullptr;
  options_.on_error = nullptr;
  to_throw_ = nullptr;
  retries_.end();
  if (close_then_ && !is_abandoned_) {
    (void)close(*close_then_);
    if (!thrown) throw error(client_errc::closed, "a callback has closed the processor");
  }
  if (thrown) std::rethrow_exception(thrown);
}

void transactional_loop::run_rounds(const transactional_processor::any_handler& handler) {
  try {
    while (!must_stop()) {
      round(handler);
      check_callbacks();
    }
    if (end(true)) (void)commit_first_positions();
    check_callbacks();
    if (is_fenced(fatal_) || fatal_ == client_errc::timed_out) throw error(fatal_);
  } catch (...) {
    if (is_abandoned_) throw;
    if (open_) {
      records_max_ = std::max<std::size_t>(handled_count_, 1);
      give_up({});
    } else if (!fatal_ && ready_) {  // otherwise only the group's offsets show where to continue
      go_back();
    }
    (void)commit_first_positions();
    throw;
  }
}

void transactional_loop::check_callbacks() const {
  check_abandoned();
  if (to_throw_) std::rethrow_exception(to_throw_);
  if (const std::exception_ptr thrown = engine().take_listener_exception()) std::rethrow_exception(thrown);
}

void transactional_loop::round(const transactional_processor::any_handler& handler) {
  if (fatal_) replace_producer();
  make_ready();
  if (!ready_) return;
  if (!open_ && must_store_again()) (void)begin();
  read(handler);
  if (is_due()) (void)end(true);
  if (went_back_) pause();
}

void transactional_loop::make_ready() {
  if (ready_) return;
  if (!initialized_) {
    const error failure = insist(0s, [this](error& reported) { producer_->init_transactions(reported, attempt); });
    if (is_open_outcome(failure)) return;  // run() is ending
    if (failure == client_errc::authentication_failed && retries_login()) {
      report(failure);
      return pause();
    }
    rejected_since_.reset();
    if (failure) {
      fatal_ = failure;
      throw error(failure);
    }
    initialized_ = was_accepted_ = true;
  }
  if (!restart_.empty() && !ask_where_to_go_on()) return pause();
  ready_ = true;
  if (failures_ == 0) retries_.end();
}

bool transactional_loop::retries_login() {
  // A new producer does not know that its credentials have worked.
  if (!was_accepted_) return false;
  const clock::time_point now = clock::now();
  if (!rejected_since_) rejected_since_ = now;
  const auto& limit = config_.producer.connection.security.rejected_login_timeout;
  return !limit || now < deadline_after(*rejected_since_, *limit);
}

bool transactional_loop::ask_where_to_go_on() {
  const std::vector<topic_partition> which = keys_of(restart_);
  try {
    for (const auto& [where, one] : consumer_->committed(which, attempt)) {
      if (one.offset < 0) continue;
      first_.erase(where);
      restart_[where].offset = one.offset;
      restart_[where].leader_epoch = one.leader_epoch;
    }
  } catch (const error& failure) {
    if (!failure.retriable()) throw;
    report_attempt(failure);
    return false;
  }
  go_back();
  return true;
}

void transactional_loop::replace_producer() {
  if (is_fenced(fatal_) || replaced_) {
    replaced_ = false;  // running the loop again makes another attempt
    throw error(fatal_);
  }
  // Its successor does not wait for the limit once more.
  if (exceeds_login_limit(fatal_, config_.producer.connection.security)) was_accepted_ = false;
  replaced_ = true;
  ready_ = initialized_ = false;
  (void)producer_->close(0ms);
  producer_.emplace(config_.producer);
  fatal_ = {};
}

void transactional_loop::forget_replaced() {
  spans_recreation_ = true;
  const auto is_replaced = [this](const auto& one) {
    const auto& [where, offset] = one;
    return !offset.topic_id.is_zero() && offset.topic_id != engine().topic_of(where);
  };
  std::erase_if(restart_, is_replaced);
}

std::vector<record_chunk> transactional_loop::poll(error& failure) {
  if (std::vector<record_chunk> due = in_hand_->failures().take_due(); !due.empty()) return due;
  const auto is_ending = [this] { return must_stop() || is_abandoned_ || to_throw_; };
  const steady_time until = std::min(after(poll_timeout()), in_hand_->failures().next_check());
  while (!is_ending()) {
    std::vector<record_chunk> polled = engine().poll_ahead(failure, consumer_engine::error_filter::all);
    if (!polled.empty() || failure || engine().may_have_first_positions()) return polled;
    check_callbacks();
    if (!engine().wait(until, is_ending)) break;
  }
  // Nothing waits for another attempt, for example because its partition is gone.
  if (!open_ && first_.empty()) retries_.end();
  if (!is_ending()) failure = engine().end_of_membership();
  return {};
}

void transactional_loop::read(const transactional_processor::any_handler& handler) {
  went_back_ = false;
  error failure;
  if (error lacking = in_hand_->begin(poll(failure))) failure = std::move(lacking);
  check_callbacks();
  if (failure) {
    const bool is_unheard = !options_.on_error && is_permanent(failure, config_.consumer.connection);
    if (failure == client_errc::closed || engine().is_refused() || is_unheard) throw error(failure);
    if (failure == client_errc::topic_recreated) forget_replaced();
    // The consumer reports each problem once, and has its own stalls.
    options_.on_error ? call_on_error(failure) : engine().config().log(log_level::error, failure.what());
    check_callbacks();
  }
  topic_partition where;
  for (const record_view& record : in_hand_->all()) {
    if (where.partition == record.partition() && where.topic == record.topic()) continue;
    where = {std::string(record.topic()), record.partition()};
    if (!restart_.contains(where))
      restart_[where] = {where, record.offset(), record.leader_epoch(), {}, engine().topic_of(where)};
  }
  if (commit_first_positions() && !fatal_ && !close_then_) work_on(handler);
  in_hand_->end();
  control_->report(options_.on_error ? loop_options::error_handler([this](const error& why) {
    if (!to_throw_) call_on_error(why);
  })
                                     : nullptr);
}

void transactional_loop::work_on(const transactional_processor::any_handler& handler) {
  const raised_flag until_all_is_handled(in_the_middle_);
  for (const record_view& record : in_hand_->all()) {
    if (must_stop()) {
      if (end(false)) go_back();
      return;
    }
    if (!in_hand_->receive(record)) continue;
    if (!begin() || !handle(handler, record)) return;
    if (must_stop()) continue;
    if (is_due() && !end(false)) return;
    if (!in_hand_->is_keep_alive_due()) continue;
    in_hand_->schedule_next_keep_alive();
    if (!keep_alive()) return;
  }
}

bool transactional_loop::keep_alive() {
  const bool before = std::exchange(went_back_, false);
  consumer_->keep_alive();
  (void)commit_first_positions();
  check_callbacks();
  const bool all_again = went_back_ || fatal_;
  went_back_ = went_back_ || before;
  return !all_again;
}

bool transactional_loop::handle(const transactional_processor::any_handler& handler, const record_view& record) {
  const failed_record* const before = in_hand_->previous_failure();
  const bool is_retry = before != nullptr;
  has_retry_ = has_retry_ || is_retry;
  has_sent_ = false;
  checks_output_ = is_retry || is_suspect(record);
  std::exception_ptr thrown;
  const bool is_letter = is_retry && before->letter();
  if (is_letter) {
    if (!write_letter(before->letter()->content)) return false;
  } else {
    transactional_output output(*this);
    try {
      handler(record, output, in_hand_->stop());
    } catch (...) {
      if (is_abandoned_) throw;
      thrown = std::current_exception();
    }
  }
  check_abandoned();
  if (!open_) return false;  // see send()
  if (!send_failure_ && !thrown) send_failure_ = await_output();
  if (const error why = send_failure_) {
    if (!(checks_output_ ? rejects_record(why) : is_rejected_by_producer(why))) {
      give_up(why);
      return false;
    }
    thrown = std::make_exception_ptr(why);
  }
  if (is_letter) {
    in_hand_->on_letter_written();
  } else if (!in_hand_->on_handler_ended(thrown)) {
    if (!has_sent_) return true;
    give_up({});
    went_back_ = false;  // only the record's partition has to wait
    return false;
  }
  if (done_.empty() || last_done_->partition != record.partition() || last_done_->topic != record.topic())
    last_done_ = &*done_.insert(record.to_topic_partition()).first;
  ++handled_count_;
  has_retry_ = has_retry_ || is_retry;
  return true;
}

bool transactional_loop::is_suspect(const record_view& record) {
  const auto found = suspects_.empty() ? suspects_.end() : suspects_.find(record.to_topic_partition());
  if (found == suspects_.end()) return false;
  if (record.offset() < found->second) return true;
  suspects_.erase(found);
  return false;
}

error transactional_loop::await_output() {
  if (!checks_output_ || !has_sent_) return {};
  const error failure = insist(grace, [this](error& reported) { reported = producer_->flush(attempt); });
  if (failure) return failure;
  // With on_delivery, flush reports no failed records. This call does, and sends no request without offsets.
  return insist(
      grace, [this](error& reported) { producer_->send_offsets({}, engine().metadata_of_group(), reported, attempt); });
}

bool transactional_loop::write_letter(record& letter) {
  if (has_unchecked_output_ && !(end(false) && begin())) return false;
  has_sent_ = true;
  error why;
  producer_->send(retained_message(letter).get(), detached, why);
  if (!why) why = await_output();
  if (!why) {
    ++letters_;
    checks_output_ = false;  // that is done
    return true;
  }
  const bool is_shorter = shorten_letter(letter, why);
  const bool is_missing = why.underlying_code() == broker_errc::unknown_topic_or_partition;
  if (!is_shorter && (rejects_record(why) || is_permanent(why, config_.producer.connection) || is_missing))
    throw letter_failure(config_.consumer.on_failure.dead_letters, why);
  give_up(is_shorter ? error() : why);
  return false;
}

void transactional_loop::send(const message& record) {
  if (!open_) throw error(client_errc::invalid_state, "send was called outside the processor's handler");
  if (send_failure_) throw error(send_failure_);
  const bool commits_first = has_retry_ || (checks_output_ && has_unchecked_output_);
  if (!std::exchange(has_sent_, true) && commits_first && handled_count_ > 0 && !(end(false) && begin()))
    throw error(broker_errc::transaction_abortable, "the transaction before this record was aborted");
  has_unchecked_output_ = has_unchecked_output_ || !checks_output_;
  try {
    producer_->send(record, detached);
  } catch (const error& failure) {
    send_failure_ = failure;
    throw;
  }
}

bool transactional_loop::begin() {
  if (open_) return true;
  error failure;
  producer_->begin(failure);
  if (failure) {
    give_up(failure);
    return false;
  }
  open_ = true;
  spans_recreation_ = false;
  opened_at_ = clock::now();
  handled_count_ = letters_ = 0;
  has_retry_ = has_unchecked_output_ = false;
  send_failure_ = {};
  return true;
}

bool transactional_loop::is_due() const {
  return open_ && (handled_count_ >= records_max_ || clock::now() >= opened_at_ + config_.batch_time_max);
}

std::chrono::milliseconds transactional_loop::poll_timeout() const {
  if (!open_) return 1s;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(opened_at_ + config_.batch_time_max - clock::now());
  return std::max<std::chrono::milliseconds>(left, 0ms);
}

// --- the end of a transaction

std::vector<group_offset> transactional_loop::positions() const {
  std::vector<topic_partition> which(done_.begin(), done_.end());
  if (must_store_again()) which = engine().assignment_now();
  std::vector<group_offset> out;
  for (const auto& [where, one] : engine().offsets_of(which, progress_stage::processed)) {
    out.push_back({where, one.offset, one.leader_epoch, {}, engine().topic_of(where)});
  }
  return out;
}

std::set<topic_partition> transactional_loop::deleted_among(const std::vector<group_offset>& offsets) {
  std::set<topic_partition> out;
  std::map<std::string, topic_description> topics;
  for (const group_offset& one : offsets) {
    const auto [known, is_new] = topics.try_emplace(one.partition.topic);
    topic_description& topic = known->second;
    try {
      if (is_new) topic = consumer_->describe_topic(one.partition.topic, attempt);
    } catch (const error& failure) {
      if (failure != broker_errc::unknown_topic_or_partition) break;
    }
    if (group::differ(one.topic_id, topic.id) ||
        std::cmp_greater_equal(one.partition.partition, topic.partitions.size()))
      out.insert(one.partition);
  }
  return out;
}

error transactional_loop::send_offsets(std::vector<group_offset>& stored) {
  const clock::time_point until = clock::now() + grace;
  while (!stored.empty()) {
    error failure;
    producer_->send_offsets(stored, engine().metadata_of_group(), failure, attempt);
    if (!is_open_outcome(failure) || must_stop() || clock::now() >= until) return failure;
    note_retry(failure);
    // The coordinator rejects a deleted partition with an error that it also uses for one that it does not know yet.
    const std::set<topic_partition> deleted = deleted_among(stored);
    std::erase_if(first_, [&](const auto& one) { return deleted.contains(one.first) && !done_.contains(one.first); });
    const auto is_deleted = [&](const topic_partition& one) { return deleted.contains(one); };
    if (std::erase_if(stored, [&](const group_offset& one) { return is_deleted(one.partition); }) == 0) continue;
    // No output is committed without the offset of its record, and no transaction after an incomplete send_offsets.
    if (stored.empty() || std::ranges::any_of(done_, is_deleted)) {
      if (stored.empty() && must_store_again()) store_again_at_ = clock::now() + store_again_;
      return error(broker_errc::unknown_topic_or_partition, to_string(*deleted.begin()) + " was deleted")
          .with_partition(*deleted.begin());
    }
  }
  return {};
}

bool transactional_loop::end(bool all_handled) {
  if (!open_) return true;
  const bool stores_all = must_store_again();
  std::vector<group_offset> stored = positions();
  if (!commit(stored)) return false;
  for (const group_offset& one : stored) restart_[one.partition] = one;
  if (all_handled) restart_.clear();
  if (stores_all) store_again_at_ = clock::now() + store_again_;
  records_max_ = config_.batch_records_max;
  return true;
}

bool transactional_loop::commit_first_positions() {
  if (!in_hand_ || !ready_ || fatal_ || to_throw_) return true;
  for (const auto& [where, one] : engine().take_first_positions()) {
    first_[where] = {where, one.offset, one.leader_epoch, {}, one.topic};
    spans_recreation_ = spans_recreation_ || group::differ(one.topic, engine().topic_of(where));
  }
  // Ending it before all partitions are in the new topic would abort the output of records that no longer exist.
  if (first_.empty() || (open_ && spans_recreation_)) return true;
  if (!end(false)) return false;
  std::vector<group_offset> offsets;
  offsets.reserve(first_.size());
  for (const auto& [where, one] : first_) offsets.push_back(one);
  return offsets.empty() || (begin() && commit(offsets));
}

bool transactional_loop::commit(std::vector<group_offset>& stored) {
  const bool has_offsets = !stored.empty();
  const clock::time_point begun = clock::now();
  const error refused = send_offsets(stored);
  const error failure =
      refused ? refused : insist(grace, [this](error& reported) { producer_->commit(reported, attempt); });
  if (has_offsets) engine().count_commit(clock::now() - begun, static_cast<bool>(failure));
  if (failure) {
    if (!refused && is_open_outcome(failure)) {
      open_ = false;
      fatal_ = failure;  // the next producer with this transactional id will find out
      done_.clear();
    } else {
      give_up(failure);
    }
    return false;
  }
  for (const group_offset& one : stored) {
    if (first_.contains(one.partition) && !group::differ(first_[one.partition].topic_id, one.topic_id))
      first_.erase(one.partition);
  }
  open_ = replaced_ = false;
  failures_ = 0;
  retries_.end();
  done_.clear();
  records_ += handled_count_;
  engine().failures.dead_letters += letters_;
  ++committed_;
  return true;
}

void transactional_loop::give_up(const error& why) {
  if (why) ++failures_;
  const bool seeks_culprit = control_ && control_->has_policy() && is_rejected_by_broker(why);
  if (seeks_culprit) {
    for (const auto& [where, end] : engine().offsets_of(keys_of(restart_), progress_stage::received))
      suspects_[where] = std::max(suspects_[where], end.offset);
  }
  open_ = false;
  went_back_ = true;
  send_failure_ = {};
  done_.clear();
  fatal_ = insist(grace, [this](error& reported) { producer_->abort(reported, attempt); });
  if (!fatal_) {
    ++aborted_;
    go_back();
  }
  if (in_hand_ && !options_.on_error && !seeks_culprit && is_permanent(why, config_.producer.connection))
    to_throw_ = std::make_exception_ptr(why);
  const dead_letter_topic& letters = config_.consumer.on_failure.dead_letters;
  if (letters_ > 0 && !seeks_culprit && why.partition() && why.partition()->topic == letters.topic &&
      is_permanent(why, config_.producer.connection))
    to_throw_ = std::make_exception_ptr(letter_failure(letters, why));
  if (why) report(why);
}

void transactional_loop::go_back() {
  for (const auto& [where, from] : std::exchange(restart_, {})) {
    (void)engine().seek(where, position::at(from.offset, from.leader_epoch));  // fails if the partition is gone
  }
}

template <class Call>
error transactional_loop::insist(std::chrono::seconds after_stop, Call call) {
  for (;;) {
    error failure;
    call(failure);
    if (!is_open_outcome(failure)) return failure;
    if (must_stop()) {
      if (!stopped_at_) stopped_at_ = clock::now();
      if (control_) control_->stop();
      if (clock::now() >= std::min(*stopped_at_ + after_stop, control_ ? control_->deadline() : never)) return failure;
    }
    report_attempt(failure);
    if (to_throw_) return failure;
  }
}

void transactional_loop::note_retry(const error& failure) {
  const std::optional<log_level> level = retries_.add(failure, is_open_outcome(failure), clock::now());
  if (level && in_hand_ && !options_.on_error)
    engine().config().log(*level, "the processor retries after " + failure.message());
}

void transactional_loop::report(const error& failure) {
  if (is_abandoned_ || to_throw_ || !in_hand_) return;
  note_retry(failure);
  if (options_.on_error) call_on_error(failure);
}

void transactional_loop::report_attempt(const error& failure) {
  const std::error_code& cause = failure.underlying_code();
  const bool is_silent =
      cause == failure.code() && !(producer_ && std::ranges::any_of(clients_.stalls_of(*producer_), is_failing));
  const bool only_waits = is_open_outcome(failure) && (is_silent || (!was_accepted_ && is_starting_coordinator(cause)));
  // The series begins when its first attempt has ended.
  if (!only_waits || retries_.lasts(report_after - attempt, clock::now())) return report(failure);
  if (!is_abandoned_ && !to_throw_ && in_hand_) note_retry(failure);
}

void transactional_loop::call_on_error(const error& failure) {
  try {
    options_.on_error(failure);
  } catch (...) {
    to_throw_ = std::current_exception();
  }
  check_abandoned();
}

void transactional_loop::pause() {
  check_callbacks();
  const auto length = between_failures.wait(failures_, random_);
  (void)engine().wait_for([this] { return must_stop(); }, engine().wakeups(), after(length), options_.stop);
}

transactional_processor_counts transactional_loop::counts() const noexcept {
  return {records_.load(), committed_.load(), aborted_.load()};
}

consumer_metrics transactional_loop::metrics() const {
  consumer_metrics out = engine().metrics();
  if (auto stalled = retries_.as_stall(clock::now())) out.stalls.push_back(std::move(*stalled));
  return out;
}

error transactional_loop::close(std::chrono::milliseconds timeout) {
  if (in_hand_) {
    // Leaving now would commit the output of the current record without its offset.
    close_then_ = timeout;
    return {};
  }
  if (std::exchange(closed_, true)) return {};
  const steady_time until = after(timeout);
  error left = consumer_->close(timeout);
  const auto rest = std::chrono::duration_cast<std::chrono::milliseconds>(until - clock::now());
  (void)producer_->close(std::max<std::chrono::milliseconds>(rest, 0ms));
  return left;
}

}  // namespace kafka::client
