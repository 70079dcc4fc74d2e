// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/rebalancer.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include "base/deadline.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/system/system_log.hpp"

namespace kafka::rdkafka {

namespace {

using namespace std::chrono_literals;
using offer_kind = group::membership_news::kind;
constexpr rd_kafka_resp_err_t assigning = RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS;
constexpr rd_kafka_resp_err_t revoking = RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS;
/// Programs without a rebalance callback may count on a rebalance that needs no poll of theirs.
constexpr std::chrono::milliseconds message_wait_max = messages_in_hand::handover_time + 2s;
/// Polls report to nobody, so that they stay cheap.
constexpr std::chrono::milliseconds message_check_period = 5ms;

}  // namespace

class rebalancer::question_op final : public rd_kafka_op_s {
 public:
  explicit question_op(rebalancer& of)
      : of_(of),
        is_over_(of.context_.end_flag()),
        question_(of.question_),
        partitions_(list_of(question_->partitions)) {}

  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return RD_KAFKA_EVENT_REBALANCE; }
  /// Errors that explain it come first.
  [[nodiscard]] bool keeps_its_place() const noexcept override { return true; }
  [[nodiscard]] bool is_outdated() const noexcept override {
    return *is_over_ || question_->state == question::delivery::withdrawn;
  }
  [[nodiscard]] bool claim() noexcept override {
    auto expected = question::delivery::waiting;
    return question_->state.compare_exchange_strong(expected, question::delivery::delivered);
  }
  void serve() override {
    rd_kafka_t& client = of_.context_.client;
    if (const auto call = client.conf->on_rebalance) {
      question_->served_by = std::this_thread::get_id();
      call(&client, question_->what, partitions_.get(), client.conf->opaque);
      question_->served_by = std::thread::id();
      return;
    }
    // The application has asked for events, but this call returns none.
    const consumer_context::turn mine(of_.context_);
    if (of_.to_follow_ == question_) of_.to_follow_.reset();
    if (of_.question_ != question_) return;
    of_.apply();
    of_.advance();
  }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return question_->what; }
  [[nodiscard]] rd_kafka_topic_partition_list_t* partitions() const noexcept override { return partitions_.get(); }

 private:
  rebalancer& of_;
  const std::shared_ptr<const std::atomic<bool>> is_over_;
  const std::shared_ptr<question> question_;
  const list_ptr partitions_;
};

rebalancer::rebalancer(consumer_context& context, assignment& partitions, committer& commits, subscription& topics,
                       poll_watch& polls)
    : context_(context),
      partitions_(partitions),
      commits_(commits),
      topics_(topics),
      polls_(polls),
      is_cooperative_(context.client.conf->texts.get("group.protocol") == "consumer" ||
                      context.client.conf->texts.get("partition.assignment.strategy").starts_with("cooperative")) {}

const char* rebalancer::protocol() const {
  const bool is_member = question_ || (has_joined_ && stage_ < stage::leaving);
  return !is_member ? "NONE" : is_cooperative_ ? "COOPERATIVE" : "EAGER";
}

rd_kafka_resp_err_t rebalancer::commit_refusal(bool of_stored) const {
  if (stage_ >= stage::leaving) return RD_KAFKA_RESP_ERR__DESTROY;
  if (of_stored) {
    const bool is_lost = context_.engine().is_losing() && !partitions_.read().empty();
    return is_lost ? RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST : RD_KAFKA_RESP_ERR_NO_ERROR;
  }
  // An empty group takes offsets from anybody, and these may be older than those of the partitions' next owner.
  const bool is_outsider = (is_expelled_ || polls_.is_late()) && !topics_.is_empty();
  return is_outsider ? RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID : RD_KAFKA_RESP_ERR_NO_ERROR;
}

error rebalancer::subscribe(std::set<std::string> names) {
  const bool is_same = !names.empty() && names == topics_.names();
  if (error why = topics_.set(std::move(names))) return why;
  if (is_same && !is_cooperative_ && granted_ && !question_ && !next_offer_) {
    // Programs wait for an assignment after each subscription. They get the same again; the group is not disturbed.
    next_offer_.emplace().what = offer_kind::assigned;
    next_offer_->partitions = {granted_->begin(), granted_->end()};
  }
  if (topics_.is_empty()) {
    has_joined_ = false;
    self_assigned_.clear();
    polls_.set_needed(false);
  }
  polls_.restart(std::chrono::steady_clock::now());
  ++unconfirmed_subscriptions_;
  context_.post([this] {
    --unconfirmed_subscriptions_;
    advance();
  });
  advance();
  context_.client.tick_soon();
  return {};
}

// --- questions

void rebalancer::advance() {
  client::offering_engine& engine = context_.engine();
  if (!is_closing() && !topics_.is_empty() && engine.is_losing()) (void)polls_.check(std::chrono::steady_clock::now());
  while (!question_ && !is_closing()) {
    if (revoke_unsubscribed()) continue;
    if (next_offer_ || (next_offer_ = engine.next_offer())) {
      if (awaits_messages(*next_offer_)) return;
      // Each eager assignment ends with a revocation, also an empty one.
      if (next_offer_->what == offer_kind::assigned && !is_cooperative_ && revoke_all()) continue;
      take(*std::exchange(next_offer_, std::nullopt));
    } else if (!assign_again()) {
      return;
    }
  }
}

/// The group revokes them only later, and the application is not asked again then.
bool rebalancer::revoke_unsubscribed() {
  if (!granted_) return false;
  std::vector<topic_partition> going;
  for (const topic_partition& where : *granted_) {
    if (!topics_.may_include(where.topic)) going.push_back(where);
  }
  if (going.empty() && (is_cooperative_ || !topics_.is_empty())) return false;
  rebalances_.reason = topics_.is_empty() ? "unsubscribe" : "the subscription has changed";
  if (!is_cooperative_) return revoke_all();
  ask(revoking, std::move(going));
  return true;
}

/// If a topic is subscribed to again before the group has revoked its partitions, the group sees nothing to assign.
bool rebalancer::assign_again() {
  if (!is_cooperative_ || unconfirmed_subscriptions_ > 0) return false;
  std::vector<topic_partition> kept = context_.engine().owned();
  std::erase_if(kept, [this](const topic_partition& where) {
    return !topics_.may_include(where.topic) || (granted_ && granted_->contains(where));
  });
  if (kept.empty()) return false;
  has_joined_ = true;
  ask(assigning, std::move(kept));
  return true;
}

bool rebalancer::has_listener() const {
  return context_.client.conf->on_rebalance || context_.client.wants(RD_KAFKA_EVENT_REBALANCE);
}

assignment::partitions rebalancer::replaced_by(const std::vector<topic_partition>& named) {
  assignment::partitions out = partitions_.read(consumed_partition::use::assigned);
  const std::set sorted(named.begin(), named.end());
  std::erase_if(out, [&](const consumed_partition* one) { return is_cooperative_ && !sorted.contains(one->where); });
  return out;
}

bool rebalancer::awaits_messages(const client::assignment_change& offer) {
  if (has_listener() || offer.what == offer_kind::failed || offer.what == offer_kind::lost) return false;
  const assignment::partitions going = replaced_by(offer.partitions);
  if (!going.empty()) partitions_.set_halted(true);  // first, so that no poll takes a message after the check
  const steady_time now = std::chrono::steady_clock::now();
  if (awaits_messages_until_ == never) {
    // The group waits for this member only for max.poll.interval.ms.
    awaits_messages_until_ = now + std::min(message_wait_max, context_.engine().config().max_poll_interval / 2);
    context_.client.tick_soon();
  }
  const auto is_unfinished = [](const consumed_partition* one) { return committer::has_unfinished(*one); };
  if (now < awaits_messages_until_ && std::ranges::any_of(going, is_unfinished)) return true;
  for (const consumed_partition* const one : going) committer::leave_out_unfinished(*one);
  awaits_messages_until_ = never;
  partitions_.set_halted(false);  // messages are offered again only in a later turn
  return false;
}

void rebalancer::take(client::assignment_change offer) {
  std::vector<topic_partition>& which = offer.partitions;
  is_expelled_ = offer.what == offer_kind::lost || (is_expelled_ && offer.what != offer_kind::assigned);
  rebalances_.reason = offer.why ? offer.why.message() : "the group has rebalanced";
  if (offer.what == offer_kind::assigned) {
    has_joined_ = !topics_.is_empty();
    const auto outdated = std::erase_if(which, [this](const auto& one) { return !topics_.may_include(one.topic); });
    // An eager member whose subscription has changed joins again.
    const bool is_void = (outdated > 0 && !is_cooperative_) || (which.empty() && topics_.is_all_missing());
    if (!is_void) return ask(assigning, std::move(which));
  } else if (offer.what != offer_kind::failed) {
    std::erase_if(which, [this](const auto& one) { return !granted_ || !granted_->contains(one); });
    if (granted_ && !(is_cooperative_ && which.empty())) return ask(revoking, std::move(which));
  } else if (offer.why == broker_errc::fenced_instance_id ||
             context_.engine().config().group_protocol == group_protocol::consumer) {
    context_.fail(code_of(offer.why), offer.why.message());
  } else {
    context_.report(code_of(offer.why), offer.why.message());
    rejoin_at_ = client::after(2s);
  }
  context_.engine().answer_offer();
}

bool rebalancer::revoke_all() {
  if (!granted_ || (is_cooperative_ && granted_->empty())) return false;
  ask(revoking, {granted_->begin(), granted_->end()});
  return true;
}

void rebalancer::ask(rd_kafka_resp_err_t what, std::vector<topic_partition> which) {
  question_ = std::make_shared<question>();
  question_->what = what;
  question_->partitions = std::move(which);
  question_->follows_unsubscribe = topics_.is_empty();
  if (what == assigning) to_follow_ = question_;
  ++rebalances_.count;
  rebalances_.last_at = std::chrono::steady_clock::now();
  for (const topic_partition& where : question_->partitions)
    (void)partitions_.named(where);  // so that it can be paused
  if (!has_listener()) return apply();
  partitions_.set_halted(true);  // the question must not wait behind records
  context_.messages->push(std::make_unique<question_op>(*this));
}

// --- answers

/// Programs call subscribe, then assign at an offset, and expect to read from there. With librdkafka they do, because
/// it joins so late that they have read and stored offsets by then. Here the group's assignment may come first.
bool rebalancer::keeps_position(const topic_partition& where) const {
  const consumed_partition* const of = self_assigned_.contains(where) ? partitions_.find_read(where) : nullptr;
  return of && of->used == consumed_partition::use::assigned && of->is_placed;
}

void rebalancer::follow(assignment::partitions going, assignment::entries which) {
  std::set<topic_partition> kept;
  std::vector<rd_kafka_topic_partition_t> added;
  for (const rd_kafka_topic_partition_t& one : which) {
    if (one.offset == RD_KAFKA_OFFSET_INVALID && keeps_position(partition_of(one))) {
      kept.insert(partition_of(one));
    } else {
      added.push_back(one);
    }
  }
  std::erase_if(going, [&](const consumed_partition* one) { return kept.contains(one->where); });
  commits_.release(going);
  partitions_.add(added, consumed_partition::use::assigned);
  to_follow_.reset();
  // The consumer protocol may begin with an empty assignment, and add the partitions later.
  std::erase_if(self_assigned_, [&](const auto& one) { return kept.contains(one) || !partitions_.find_read(one); });
  for (const rd_kafka_topic_partition_t& one : added) self_assigned_.erase(partition_of(one));
}

void rebalancer::apply() {
  assignment::partitions going = replaced_by(question_->partitions);
  if (question_->what == assigning && !is_closing()) {
    follow(std::move(going), entries_of(list_of(question_->partitions).get()));
  } else {
    commits_.release(going);
  }
  on_answer();
}

void rebalancer::settle() {
  const std::shared_ptr<const question> over = std::exchange(question_, nullptr);
  if (over->what == assigning) {
    if (!granted_) granted_.emplace();
    granted_->insert(over->partitions.begin(), over->partitions.end());
    polls_.set_needed(!topics_.is_empty());
  } else if (is_cooperative_ && granted_) {
    for (const topic_partition& where : over->partitions) granted_->erase(where);
  } else {
    granted_.reset();
  }
}

void rebalancer::on_answer() {
  settle();
  if (is_closing()) return leave();
  partitions_.set_halted(false);
  if (!next_offer_) context_.engine().answer_offer();
}

rd_kafka_error_t* rebalancer::check(const rd_kafka_topic_partition_list_t* which, change how) {
  if (std::string_view(protocol()) != "NONE" && is_cooperative_ == (how == change::replace)) {
    return new_error(RD_KAFKA_RESP_ERR__STATE,
                     is_cooperative_ ? "the COOPERATIVE protocol needs incremental_assign() and incremental_unassign()"
                                     : "the EAGER protocol needs assign()");
  }
  std::set<topic_partition> named;
  for (const rd_kafka_topic_partition_t& one : entries_of(which)) {
    const topic_partition where = partition_of(one);
    const bool is_start = one.offset >= RD_KAFKA_OFFSET_BEGINNING || one.offset == RD_KAFKA_OFFSET_STORED ||
                          one.offset == RD_KAFKA_OFFSET_INVALID || one.offset <= RD_KAFKA_OFFSET_TAIL_BASE;
    if (!named.insert(where).second)
      return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, to_string(where) + " is listed more than once");
    if (how == change::remove && !partitions_.find_read(where))
      return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, to_string(where) + " is not assigned");
    if (how == change::add && partitions_.find_read(where) &&
        !(one.offset == RD_KAFKA_OFFSET_INVALID && is_following() && keeps_position(where)))
      return new_error(RD_KAFKA_RESP_ERR__CONFLICT, to_string(where) + " is already assigned");
    if (how != change::remove && !is_start)
      return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG,
                       to_string(where) + " cannot start at offset " + std::to_string(one.offset));
  }
  return nullptr;
}

rd_kafka_error_t* rebalancer::assign(const rd_kafka_topic_partition_list_t* which, change how) {
  if (is_closing() || context_.client.has_failed) {
    which = nullptr;
    how = change::replace;
  } else if (rd_kafka_error_t* const refused = check(which, how)) {
    context_.log(severity::warning, "ASSIGN", refused->text);
    return refused;
  }
  assignment::partitions going;
  if (how == change::replace) going = partitions_.read(consumed_partition::use::assigned);
  if (how == change::remove) {
    for (const topic_partition& where : partitions_of(which)) going.push_back(&partitions_.named(where));
  }
  const bool adds = which && how != change::remove;
  if (adds && is_following()) {
    follow(std::move(going), entries_of(which));
  } else {
    for (const consumed_partition* const one : going) self_assigned_.erase(one->where);
    commits_.release(going);
    if (adds) partitions_.add(entries_of(which), consumed_partition::use::assigned);
    if (adds && !topics_.is_empty()) {
      for (topic_partition& where : partitions_of(which)) self_assigned_.insert(std::move(where));
    }
  }
  // A question that the application has not seen yet is answered only by what it asks for, and is still delivered.
  if (question_ && (question_->state == question::delivery::delivered || adds == (question_->what == assigning)))
    on_answer();
  advance();
  return nullptr;
}

steady_time rebalancer::tick(steady_time now) {
  // The last callback counts as polling, because its commit must find the member in its group.
  const bool is_parting = question_ && (is_closing() || topics_.is_empty());
  if (is_parting && question_->served_by != std::thread::id()) {
    context_.engine().report_poll();
    if (is_closing()) stage_ends_at_ = deadline_after(now, context_.engine().config().max_poll_interval);
  }
  if (now >= stage_ends_at_ && stage_ == stage::revoking) {
    context_.log(severity::warning, "CLOSE",
                 "the application did not handle the final rebalance within max.poll.interval.ms: leaving the group");
    leave();
  } else if (now >= stage_ends_at_) {
    finish_close();
  }
  if (awaits_messages_until_ != never) advance();
  const steady_time check_at = awaits_messages_until_ == never || is_closing() ? never : now + message_check_period;
  if (is_closing() || topics_.is_empty())
    return std::min({stage_ends_at_, check_at, is_parting ? now + polls_.period() : never});
  if (now >= rejoin_at_) {
    rejoin_at_ = never;
    (void)subscribe(topics_.names());
  }
  return std::min(check_at, polls_.check(now));
}

// --- closing

void rebalancer::close() {
  if (stage_ >= stage::leaving) return;
  commits_.on_closing();
  const bool is_repeated = stage_.exchange(stage::revoking) == stage::revoking;
  stage_ends_at_ = client::after(context_.engine().config().max_poll_interval);
  context_.client.tick_soon();
  partitions_.set_halted(true);
  if (!topics_.is_empty() && !polls_.is_late()) polls_.restart(std::chrono::steady_clock::now());
  // A question that waits may be in a queue that nobody serves any more.
  auto unseen = question::delivery::waiting;
  if (question_ && question_->state.compare_exchange_strong(unseen, question::delivery::withdrawn)) question_.reset();
  if (!question_) {
    if (!revoke_all()) leave();
    return;
  }
  // A callback that closes cannot be waited for.
  if (question_->served_by == std::this_thread::get_id()) question_->served_by = std::thread::id();
  // The application has a question in hand. Whether it still has to answer is as in librdkafka.
  if (is_repeated || question_->follows_unsubscribe) return;
  if (!is_cooperative_) return leave();
  const std::shared_ptr<question> open = question_;
  settle();
  if (!revoke_all()) question_ = open;
}

void rebalancer::leave() {
  question_.reset();
  commits_.release(partitions_.read());
  stage_ = stage::leaving;
  // Offsets are worth waiting for as long as the group does. A mere farewell is not.
  client::offering_engine& engine = context_.engine();
  const bool is_member = !engine.metadata_of_group().member_id.empty();
  const bool is_connected = brokers_of(context_.client).has_connection();
  stage_ends_at_ = client::after(commits_.has_open_commits() ? engine.config().session_timeout + 1s
                                 : is_member && is_connected ? 5s
                                 : is_member || is_connected ? 500ms
                                                             : 0ms);
  context_.client.tick_soon();
  engine.leave(stage_ends_at_, [this] {
    const consumer_context::turn mine(context_);
    finish_close();
  });
}

void rebalancer::finish_close() {
  stage_ends_at_ = never;
  if (stage_.exchange(stage::closed) == stage::closed) return;
  context_.messages->push(std::make_unique<notice_op>(RD_KAFKA_EVENT_NONE, RD_KAFKA_RESP_ERR_NO_ERROR, "",
                                                      [](notice_op&) { yields = true; }));
}

void rebalancer::end() {
  stage_ = stage::closed;
  if (question_) std::exchange(question_, nullptr)->state = question::delivery::withdrawn;
  const assignment::partitions all = partitions_.read();
  partitions_.stop(all);
  partitions_.remove(all);
}

}  // namespace kafka::rdkafka
