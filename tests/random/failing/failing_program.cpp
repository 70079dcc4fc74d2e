// SPDX-License-Identifier: Apache-2.0
// Members with a failure policy come and go, while their handlers fail on records with skewed keys.
#include <algorithm>
#include <list>
#include <map>
#include <thread>
#include <utility>

#include "random/failing/failing_member.hpp"
#include "random/families.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {
namespace {

class failing_program {
 public:
  void run() {
    note({plan_.has_new_protocol ? "the consumer protocol" : plan_.assignors, "; order ", static_cast<int>(plan_.order),
          plan_.has_policy ? "; attempts " : "; no policy, not ", plan_.attempts, ", backoff ", plan_.backoff, " to ",
          plan_.backoff_max, plan_.has_letters ? ", letters, allowance " : ", no letters, not ", plan_.letter_allowance,
          "; the busiest key takes ", plan_.busy_time});
    if (plan_.is_large) book_.append(0, 3000);
    for (const topic_partition& one : book_.partitions()) book_.append(one.partition, between(0, 30));
    maybe_allow_short_stalls();
    book_.inject_at_start();
    const bool can_flood = plan_.has_letters && !plan_.is_large;
    if (can_flood && injects(bug::flooded)) flood();
    faults trouble(cluster_, any_faults(), 55);
    for (int steps = between(3, 10); steps > 0; --steps) step();
    for (running& one : members_) one.member->stop("the program");
    trouble.heal();
    if (!await_members()) return;

    for (const topic_partition& one : book_.partitions()) book_.append(one.partition, between(1, 3));
    add_member(true);
    bool reaches_end = await_end();
    if (reaches_end && plan_.has_letters && plan_.backoff_max >= 2s && chance(30)) {
      hold_back();
      add_member(true);
      reaches_end = await_end();
    }
    members_.back().member->stop("the program");
    if (await_members() && reaches_end) book_.judge_end();
  }

 private:
  using outage = attempt_book::outage;

  struct running {
    explicit running(std::unique_ptr<failing_member> made)
        : member(std::move(made)), thread([this] { member->live(); }) {}
    [[nodiscard]] bool has_ended() const { return member->has_ended(); }

    std::unique_ptr<failing_member> member;
    std::jthread thread;
  };

  [[nodiscard]] fault_plan any_faults() const {
    using enum api_key;
    const api_key beat = plan_.has_new_protocol ? consumer_group_heartbeat : heartbeat;
    const api_key commit = plan_.has_processors ? txn_offset_commit : offset_commit;
    fault_plan out{.requests = {produce, commit, fetch, offset_fetch, init_producer_id, beat},
                   .partitions = book_.partitions(),
                   .coordinated = {failing_plan::group},
                   .outages = {produce, commit},
                   .expels_with = beat};
    out.partitions.push_back({failing_plan::letters, 0});
    if (plan_.has_processors) out.requests.push_back(end_txn);
    return out;
  }

  void step() {
    if (std::ranges::count(members_, false, &running::has_ended) < members_max_) add_member(false);
    if (plan_.has_policy && chance(15)) book_.begin_outage(outage::recognized, now() + up_to(6s));
    // Without letters, it would end the loops.
    if (plan_.has_letters && chance(20)) book_.begin_outage(outage::unrecognized, now() + up_to(12s));
    if (chance(60)) book_.append(any_in(book_.partitions()).partition, between(1, 20));
    plan_.rejects_letters&& chance(40) ? reject_letters_for(up_to(3s)) : pass(up_to(3s));
    book_.judge_offsets();
    if (chance(40))
      std::next(members_.begin(), between(0, static_cast<int>(members_.size()) - 1))->member->stop("the program");
    members_.remove_if([](const running& one) { return one.has_ended(); });
  }

  /// An outage begins on a healthy cluster with one reliable member. The backlog would last longer than the limits
  /// below, so the members must commit, rebalance and stop while they hold records back. Ends the outage.
  void hold_back() {
    book_.begin_outage(outage::unrecognized, never);
    for (const topic_partition& one : book_.partitions()) book_.append(one.partition, 50);
    pass(5s + up_to(10s));

    const std::map<std::int32_t, std::int64_t> due = book_.due_offsets();
    const auto is_committed = [this](const auto& one) { return book_.committed(one.first) >= one.second; };
    if (!pass_until([&] { return std::ranges::all_of(due, is_committed); }, 10s))
      broken("late-commit", {"a member that holds back does not commit the records of its letters"});

    add_member(true);
    const failing_member& joining = *members_.back().member;
    if (!pass_until([&] { return book_.partitions().size() == 1 || joining.has_had_partitions(); }, 20s))
      broken("late-rebalance", {"a member that holds back gives up no partition"});

    for (running& one : members_) one.member->stop("the program");
    if (!pass_until([this] { return have_all_ended(); }, 15s))
      broken("late-stop", {"a member that holds back does not stop"});
    book_.begin_outage(outage::unrecognized, now());
  }

  /// The injected bug.
  void flood() {
    book_.begin_outage(outage::unrecognized, now() + 20s);
    book_.append(0, 100);
    add_member(true, /*floods=*/true);
    pass(20s);
    members_.back().member->stop("the program");
    (void)await_members();
  }

  void reject_letters_for(millis time) {
    note({"the brokers reject all records for ", time});
    if (plan_.has_processors) cluster_.expect_faults();  // their copies too
    const auto control = cluster_.control(
        api_key::produce, [](fake_request& request) { return request.fail(broker_errc::topic_authorization_failed); });
    pass(time);
    cluster_.remove_control(control);
  }

  void add_member(bool is_reliable, bool floods = false) {
    failing_setup setup{cluster_, plan_, book_, ++started_, 0, is_reliable, floods};
    const auto has_slot = [&](const running& one) { return !one.has_ended() && one.member->slot() == setup.slot; };
    while (std::ranges::any_of(members_, has_slot)) ++setup.slot;
    const auto make = plan_.has_processors ? one_of({&make_failing_processor, &make_failing_async_processor})
                                           : one_of({&make_failing_consumer, &make_failing_async_consumer});
    members_.emplace_back(make(setup));
  }

  [[nodiscard]] bool await_end() {
    // The sessions and transactions of crashed members must expire first.
    if (pass_until([this] { return book_.is_all_committed(); }, 15min, 700ms)) return true;
    broken("no-progress", {"the group does not reach the end on a healthy cluster"});
    return false;
  }

  [[nodiscard]] bool have_all_ended() const { return std::ranges::all_of(members_, &running::has_ended); }

  bool await_members() {
    if (pass_until([this] { return have_all_ended(); }, 2min, 300ms)) return true;
    broken("no-progress", {"a member does not stop"});
    return false;
  }

  program_cluster cluster_{any_cluster()};
  const failing_plan plan_;
  attempt_book book_{cluster_, plan_};
  const std::ptrdiff_t members_max_ = one_of({1, 1, 2, 3});
  int started_ = 0;
  std::list<running> members_;
};

}  // namespace

void run_failing_program() {
  failing_program().run();
}

}  // namespace kafka::test
