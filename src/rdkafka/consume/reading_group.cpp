// SPDX-License-Identifier: Apache-2.0
// The questions that the group has for the application, and closing.
#include <syslog.h>

#include <algorithm>
#include <utility>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/consume/reading.hpp"

namespace kafka::rdkafka {

namespace {

using namespace std::chrono_literals;
using offer_kind = group::membership_news::kind;

/// A change of the assignment, which the application has to carry out.
class rebalance_op final : public rd_kafka_op_s {
 public:
  rebalance_op(rd_kafka_t& client, rd_kafka_resp_err_t what, list_ptr partitions,
               std::shared_ptr<std::atomic<std::uint64_t>> latest)
      : client_(client),
        what_(what),
        partitions_(std::move(partitions)),
        latest_(std::move(latest)),
        question_(++*latest_) {}

  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return RD_KAFKA_EVENT_REBALANCE; }
  /// Errors that explain it come first.
  [[nodiscard]] bool keeps_its_place() const noexcept override { return true; }
  [[nodiscard]] bool is_outdated() const noexcept override { return *latest_ != question_; }
  void serve() override {
    const auto call = client_.conf->on_rebalance;
    if (call) call(&client_, what_, partitions_.get(), client_.conf->opaque);
    if (!is_outdated()) consumer_of(client_)->answer_by_default(question_, call != nullptr);
  }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return what_; }
  [[nodiscard]] rd_kafka_topic_partition_list_t* partitions() const noexcept override { return partitions_.get(); }

 private:
  rd_kafka_t& client_;
  const rd_kafka_resp_err_t what_;
  const list_ptr partitions_;
  const std::shared_ptr<std::atomic<std::uint64_t>> latest_;
  const std::uint64_t question_;
};

}  // namespace

void reading::check_polls(steady_time now) {
  if (subscribed_.empty() || is_closing_) return;
  bool was_polled = messages_->was_polled();
  for (auto one = partitions_.begin(); has_own_queues_ && !was_polled && one != partitions_.end(); ++one) {
    was_polled = one->second.own_queue && one->second.own_queue->was_polled();
  }
  const std::chrono::milliseconds limit = engine_->config().max_poll_interval;
  if (now - polled_at_ >= limit && has_joined_ && !std::exchange(is_late_, true)) {
    const std::string text = "Application maximum poll interval (" + std::to_string(limit.count()) + "ms) exceeded";
    client_.log(LOG_WARNING, "MAXPOLL", text + ": leaving the group");
    report(RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED, text);
  }
  // Before it has joined, a member keeps nobody waiting.
  if (!was_polled && has_joined_) return;
  polled_at_ = now;
  is_late_ = false;
  engine_->report_poll();
}

// --- rebalances

void reading::take_offers() {
  if (engine_->is_losing()) check_polls(std::chrono::steady_clock::now());
  while (asked_ == RD_KAFKA_RESP_ERR_NO_ERROR && !is_closing_ && (offer_ || (offer_ = engine_->next_offer()))) {
    has_joined_ = has_joined_ || (offer_->what == offer_kind::assigned && !subscribed_.empty());
    if (offer_->what == offer_kind::assigned && granted_ && !is_cooperative_) {
      ask(RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS, {granted_->begin(), granted_->end()});  // none: each assignment ends so
      continue;
    }
    client::assignment_change news = std::move(*offer_);
    offer_.reset();
    is_expelled_ = news.what == offer_kind::lost || (is_expelled_ && news.what != offer_kind::assigned);
    if (news.what != offer_kind::assigned)
      std::erase_if(news.partitions, [this](const auto& one) { return !granted_ || !granted_->contains(one); });
    rebalance_reason_ = news.why ? news.why.message() : "the group has rebalanced";
    const auto is_missing = [this](const std::string& topic) {
      return missing_.contains({topic, RD_KAFKA_PARTITION_UA});
    };
    if (news.what == offer_kind::failed) {
      const bool is_fatal =
          news.why == broker_errc::fenced_instance_id || engine_->config().group_protocol == group_protocol::consumer;
      is_fatal ? (void)client_.fail(code_of(news.why), news.why.message())
               : report(code_of(news.why), news.why.message());
      if (!is_fatal) rejoin_at_ = client::after(2s);
      engine_->answer_offer();
    } else if (news.what == offer_kind::assigned &&
               !(news.partitions.empty() && std::ranges::all_of(subscribed_, is_missing))) {
      ask(RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS, std::move(news.partitions));
    } else if (news.what != offer_kind::assigned && granted_ && !(is_cooperative_ && news.partitions.empty())) {
      ask(RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS, std::move(news.partitions));
    } else {
      engine_->answer_offer();
    }
  }
}

void reading::ask(rd_kafka_resp_err_t what, std::vector<topic_partition> which) {
  asked_ = what;
  asked_partitions_ = std::move(which);
  ++rebalances_;
  rebalanced_at_ = std::chrono::steady_clock::now();
  for (const topic_partition& where : asked_partitions_) (void)partition(where);  // so that they can be paused
  if (!client_.conf->on_rebalance && !client_.wants(RD_KAFKA_EVENT_REBALANCE)) return apply_asked();
  // The question must not wait behind records.
  const some_partitions all = assigned();
  halt(all);
  for (read_partition* const one : all) one->is_going = true;
  messages_->push(std::make_unique<rebalance_op>(client_, what, list_of(asked_partitions_), question_));
}

void reading::apply_asked() {
  some_partitions going = assigned();
  const std::set named(asked_partitions_.begin(), asked_partitions_.end());
  std::erase_if(going, [&](const read_partition* one) { return is_cooperative_ && !named.contains(one->where); });
  remove(going);
  if (asked_ == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) add(entries_of(list_of(asked_partitions_).get()));
  on_answer();
}

void reading::answer_by_default(std::uint64_t question, bool only_closing) {
  const std::lock_guard lock(mutex_);
  if (question != *question_ || (only_closing && !waits_for_close_)) return;
  apply_asked();
  take_offers();
}

void reading::go_on(const std::function<bool(const read_partition&)>& which) {
  some_partitions staying;
  for (read_partition* const one : assigned()) {
    if (one->is_going && which(*one) && std::exchange(one->is_going, false) && !one->is_paused) staying.push_back(one);
  }
  resume(staying);
}

void reading::on_answer() {
  ++*question_;
  if (std::exchange(asked_, RD_KAFKA_RESP_ERR_NO_ERROR) == RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS) {
    if (!granted_) granted_.emplace();
    granted_->insert(asked_partitions_.begin(), asked_partitions_.end());
  } else if (is_cooperative_ && granted_) {
    for (const topic_partition& where : asked_partitions_) granted_->erase(where);
  } else {
    granted_.reset();
  }
  if (is_closing_) return leave();
  go_on([](const read_partition&) { return true; });
  if (!offer_) engine_->answer_offer();
}

rd_kafka_error_t* reading::check_change(const rd_kafka_topic_partition_list_t* partitions, change how) {
  if (std::string_view(protocol()) != "NONE" && is_cooperative_ == (how == change::replace)) {
    return new_error(RD_KAFKA_RESP_ERR__STATE,
                     is_cooperative_ ? "the COOPERATIVE protocol needs incremental_assign() and incremental_unassign()"
                                     : "the EAGER protocol needs assign()");
  }
  std::set<topic_partition> named;
  for (const rd_kafka_topic_partition_t& one : entries_of(partitions)) {
    const topic_partition where = partition_of(one);
    const bool is_start = one.offset >= RD_KAFKA_OFFSET_BEGINNING || one.offset == RD_KAFKA_OFFSET_STORED ||
                          one.offset == RD_KAFKA_OFFSET_INVALID || one.offset <= RD_KAFKA_OFFSET_TAIL_BASE;
    if (!named.insert(where).second)
      return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, to_string(where) + " is named twice");
    if (how == change::remove && !find_assigned(where))
      return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG, to_string(where) + " is not assigned");
    if (how == change::add && find_assigned(where))
      return new_error(RD_KAFKA_RESP_ERR__CONFLICT, to_string(where) + " is assigned already");
    if (how != change::remove && !is_start)
      return new_error(RD_KAFKA_RESP_ERR__INVALID_ARG,
                       to_string(where) + " cannot begin at " + std::to_string(one.offset));
  }
  return nullptr;
}

rd_kafka_error_t* reading::assign(const rd_kafka_topic_partition_list_t* partitions, change how) {
  const std::lock_guard lock(mutex_);
  if (is_closing_ || client_.has_failed) {
    partitions = nullptr;
    how = change::replace;
  } else if (rd_kafka_error_t* const refused = check_change(partitions, how)) {
    client_.log(LOG_WARNING, "ASSIGN", refused->text);
    return refused;
  }
  some_partitions going = how == change::replace ? assigned() : some_partitions();
  if (how == change::remove) {
    for (const topic_partition& where : partitions_of(partitions)) going.push_back(&partition(where));
  }
  remove(going);
  if (how != change::remove) add(entries_of(partitions));
  if (asked_ != RD_KAFKA_RESP_ERR_NO_ERROR) on_answer();
  take_offers();
  return nullptr;
}

list_ptr reading::assignment() {
  const std::lock_guard lock(mutex_);
  list_ptr out(rd_kafka_topic_partition_list_new(0));
  for (const read_partition* const one : assigned()) {
    if (!one->is_simple) rdkafka::add(*out, one->where).offset = one->begin;
  }
  return out;
}

const char* reading::protocol() {
  const std::lock_guard lock(mutex_);
  const bool is_member = asked_ != RD_KAFKA_RESP_ERR_NO_ERROR || (has_joined_ && !subscribed_.empty() && !is_leaving_);
  return !is_member ? "NONE" : is_cooperative_ ? "COOPERATIVE" : "EAGER";
}

// --- closing

rd_kafka_resp_err_t reading::begin_close(const queue_ptr& to) {
  const std::lock_guard lock(mutex_);
  if (!has_group_) return RD_KAFKA_RESP_ERR__UNKNOWN_GROUP;
  if (is_closed_) return RD_KAFKA_RESP_ERR__DESTROY;
  if (client_.has_failed) return RD_KAFKA_RESP_ERR__FATAL;
  is_closing_ = true;
  outdate(assigned());
  messages_->forward(to);
  if (is_leaving_) return RD_KAFKA_RESP_ERR_NO_ERROR;
  // An open question is void, wherever it waits.
  ++*question_;
  asked_ = RD_KAFKA_RESP_ERR_NO_ERROR;
  if (granted_ && !(is_cooperative_ && granted_->empty())) {
    ask(RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS, {granted_->begin(), granted_->end()});
  } else {
    leave();
  }
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

void reading::leave() {
  remove(assigned());
  is_leaving_ = true;
  subscribed_.clear();
  // Offsets are worth waiting for as long as the group does. A mere farewell is not.
  const bool is_member = !group().member_id.empty();
  const bool is_connected = brokers_of(client_).has_connection();
  closed_by_ = client::after(open_commits_ > 0           ? engine_->config().session_timeout + 1s
                             : is_member && is_connected ? 5s
                             : is_member || is_connected ? 500ms
                                                         : 0ms);
  client_.tick_soon();
  engine_->leave(closed_by_, [this] { finish_close(); });
}

void reading::finish_close() {
  if (!is_closed_.exchange(true))
    messages_->push(std::make_unique<notice_op>(RD_KAFKA_EVENT_NONE, RD_KAFKA_RESP_ERR_NO_ERROR, "",
                                                [](notice_op&) { yields = true; }));
}

rd_kafka_resp_err_t reading::close() {
  const auto own = std::make_shared<queue>(&client_);
  if (const rd_kafka_resp_err_t why = begin_close(own); why != RD_KAFKA_RESP_ERR_NO_ERROR) return why;
  waits_for_close_ = true;
  while (!is_closed_) (void)serve(client_, *own, 100);
  while (const op_ptr rest = own->pop_event(patience(0))) rest->serve();
  messages_->forward(nullptr);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

steady_time reading::tick(steady_time now) {
  const std::lock_guard lock(mutex_);
  if (now >= closed_by_) finish_close();
  if (is_closing_) return is_closed_ ? never : closed_by_;
  check_polls(now);
  if (now >= rejoin_at_) {
    rejoin_at_ = never;
    (void)subscribe(subscription().get());
  }
  const auto between_checks = std::clamp(engine_->config().max_poll_interval / 20, 10ms, 500ms);
  return std::min(commit_if_due(now), subscribed_.empty() ? never : now + between_checks);
}

}  // namespace kafka::rdkafka
