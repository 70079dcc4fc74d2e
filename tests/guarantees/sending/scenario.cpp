// SPDX-License-Identifier: Apache-2.0
// The scenario of the guarantees about sending: a round of records for each event, and one before and after them.
#include <algorithm>
#include <atomic>
#include <optional>
#include <thread>
#include <utility>

#include "guarantees/login.hpp"
#include "guarantees/promises.hpp"
#include "guarantees/sending/ledger.hpp"
#include "guarantees/workers.hpp"

namespace kafka::test {
namespace {

fake_cluster_options cluster_options(unsigned variants, bool has_login) {
  return {.nodes = 2,
          .port = 9092,
          .broker_version = broker_version_in(variants),
          .auto_create_topics = false,
          .default_replication_factor = 2,
          .security = listener_security(has_login),
          .cluster_id = "cluster1"};
}

struct sending_stage {
  sending_stage(const form& its_form, unsigned variants, bool has_transactions, bool has_login)
      : how(its_form), options(cluster_options(variants, has_login)), cluster(options), records(cluster, how.outcomes) {
    cluster->create_topic(ledger::topic, ledger::partitions);
    config.bootstrap_servers = cluster->bootstrap_servers();
    config.connection.security = client_security(has_login);
    if (variants & short_intervals) {
      config.connection.request_timeout = 3s;
      config.linger = 20ms;
      config.batch_bytes_max = 16 << 10;
      config.buffer_memory = 256 << 10;
      config.max_block = 5s;
      config.delivery_timeout = 8s;
    }
    if (variants & workers) {
      use_workers(config, variants & default_settings);
      size = 1500;  // see slow_level
    }
    config.transactional_id = has_transactions ? "payer" : "";
    config.log = log_of("the producer");
    client = make_sender(config);
  }

  std::unique_ptr<sender> make_sender(const producer_config& settings) {
    return how.make(settings, [this](std::uint64_t id, const delivery_result& result) { records.report(id, result); });
  }

  const form& how;
  fake_cluster_options options;
  std::optional<fake_cluster> cluster;
  ledger records;
  producer_config config;
  std::unique_ptr<sender> client;
  /// The producers that start in the cluster after a failover.
  std::vector<std::unique_ptr<sender>> newcomers;
  /// What each thread sends in a round.
  std::atomic<std::size_t> count = 6;
  std::atomic<std::size_t> size = 10;
  std::atomic<bool> has_ended = false;
};

// --- modes: who sends in a round, and how it ends

struct flush_call {
  std::vector<message> records;
  std::chrono::steady_clock::time_point started_at = {};
  std::chrono::steady_clock::time_point failed_at = std::chrono::steady_clock::time_point::max();
};

flush_call send_and_flush(sending_stage& on, int thread, millis before_flush) {
  flush_call out{on.records.make(thread, on.count, on.size)};
  on.client->send(out.records);
  pass(before_flush);
  note(text("the flush after record ", out.records.back().opaque, " starts"));
  out.started_at = std::chrono::steady_clock::now();
  const error failure = on.client->flush();
  if (failure) out.failed_at = std::chrono::steady_clock::now();
  on.records.flushed(out.records, failure);
  return out;
}

std::pair<flush_call, flush_call> send_on_two_threads(sending_stage& on, millis before_second_flush) {
  std::pair<flush_call, flush_call> out;
  std::jthread second([&] { out.second = send_and_flush(on, 1, before_second_flush); });
  out.first = send_and_flush(on, 0, 2ms);
  second.join();
  return out;
}

/// If a thread falls behind, so that the flushes do not overlap, the exception to "Flush tells" applies.
void flush_together(sending_stage& on) {
  const auto [first, second] = send_on_two_threads(on, 2ms);
  if (on.how.make != async_try_send_detached) return;
  constexpr millis handover_max = 1ms;  // between a thread and the producer's context
  if (first.failed_at < second.started_at + handover_max) on.records.disregard_flush(second.records);
  if (second.failed_at < first.started_at + handover_max) on.records.disregard_flush(first.records);
}

error settled_call(sender& client, transaction_call call) {
  error failure = client.transact(call);
  while (failure.retriable()) failure = client.transact(call);
  return failure;
}

void send_in_transaction(sending_stage& on) {
  if (const error failure = on.client->transact(transaction_call::begin)) {
    if (!on.has_ended) broken(guarantee::all_or_nothing, text("no transaction can begin: ", failure));
    return;
  }
  const auto expiry = std::chrono::steady_clock::now() + on.config.transaction_timeout;
  const std::vector<message> records = on.records.make(0, on.count, on.size);
  on.client->send(records);
  // The manual says to abort if a record was not accepted.
  const error failure = on.records.has_failure(records)
                            ? error(client_errc::cancelled, "a record has failed").with_severity(error_class::abortable)
                            : settled_call(*on.client, transaction_call::commit);
  on.records.ended(records, failure);
  // The coordinator has aborted the transaction, and may have fenced its producer.
  if (std::chrono::steady_clock::now() >= expiry) on.has_ended = true;
  if (!failure || failure.severity() != error_class::abortable) return;
  if (const error not_aborted = settled_call(*on.client, transaction_call::abort)) note(not_aborted.message());
}

struct sending_mode {
  std::string_view name;
  void (*round)(sending_stage& on);
  bool has_transactions = false;
};

constexpr sending_mode sending_modes[] = {
    {"one_thread", [](sending_stage& on) { send_and_flush(on, 0, 0ms); }},
    {"two_threads", flush_together},
    {"late_flush", [](sending_stage& on) { send_on_two_threads(on, 2 * on.config.delivery_timeout); }},
    {"transaction", send_in_transaction, true},
};

// --- events: their round begins 10 ms after them

template <fake_verdict::kind What, std::size_t Times, broker_errc Code = broker_errc::none>
void disturb_produce(sending_stage& on) {
  on.cluster->control(api_key::produce, [](fake_request&) { return fake_verdict{What, Code, 1s}; }, Times);
}

void lose_end_txn_response(sending_stage& on) {
  on.cluster->control(api_key::end_txn, [](fake_request& request) { return request.apply_then_drop(); }, 2);
}

/// Another thread sends while the coordinator has the commit, and flushes after its end.
void send_during_commit(sending_stage& on) {
  const auto is_ending = std::make_shared<std::atomic<bool>>();
  const auto hold = [is_ending](fake_request& request) {
    *is_ending = true;
    return request.delay(1s);
  };
  on.cluster->control(api_key::end_txn, hold, 1);
  if (pass_until([&] { return is_ending->load(); }, 10s)) send_and_flush(on, 1, 2s);
}

/// Returns when the round's first records are in flight.
void await_requests(sending_stage& on) {
  on.cluster->control(api_key::produce, [](fake_request& request) { return request.apply_then_delay(1s); }, 2);
  pass(100ms);
}

void move_leaders(sending_stage& on) {
  await_requests(on);
  for (std::int32_t partition = 0; partition < ledger::partitions; ++partition)
    on.cluster->move_leader(ledger::topic, partition, 3 - on.cluster->leader(ledger::topic, partition));
}

void stop_broker(sending_stage& on) {
  await_requests(on);
  on.cluster->stop_node(1);
  pass(2s);
  on.cluster->start_node(1);
}

/// An empty cluster with the same id takes over the addresses. A new producer there gets the id that the first one had
/// in the old cluster, and sends batches of the same sizes.
void rebuild_cluster(sending_stage& on) {
  for (const std::int32_t node : {1, 2}) on.cluster->stop_node(node);
  on.records.leave_cluster();
  ++on.options.seed;
  on.cluster.emplace(on.options);
  on.cluster->create_topic(ledger::topic, ledger::partitions);
  producer_config config = on.config;
  config.transactional_id.clear();
  sender& newcomer = *on.newcomers.emplace_back(on.make_sender(config));
  const std::vector<message> records = on.records.make(2, on.count, on.size);
  newcomer.send(records);
  on.records.flushed(records, newcomer.close(1min));
}

void fail_over(sending_stage& on) {
  on.options.cluster_id = text("cluster", on.options.seed + 1);
  rebuild_cluster(on);
}

/// The old cluster has acknowledged some of the round's records, and has written others without a response.
void fail_over_in_flight(sending_stage& on) {
  on.cluster->control(api_key::produce, [](fake_request& request) { return request.apply_then_swallow(); }, 1);
  pass(100ms);
  fail_over(on);
}

void fill_buffer(sending_stage& on) {
  on.count = 40;
  on.size = 10'000;
  await_requests(on);
}

void send_huge_records(sending_stage& on) {
  on.size = 2 << 20;
  on.count = 2;
}

void delete_sent_topic(sending_stage& on, millis until_recreation) {
  on.cluster->control(api_key::produce, [](fake_request& request) { return request.delay(1s); }, 2);
  pass(100ms);
  on.records.delete_topic();
  pass(until_recreation);
  on.cluster->create_topic(ledger::topic, ledger::partitions);
}

void purge_records(sending_stage& on) {
  await_requests(on);
  on.client->purge();
}

void close_early(sending_stage& on) {
  on.has_ended = true;
  await_requests(on);
  note(text("close returns ", on.client->close(100ms)));
}

void fence_producer(sending_stage& on) {
  on.has_ended = true;
  await_requests(on);
  producer(on.config).init_transactions();
}

enum sending_trait : unsigned {
  is_harmless = 0,
  fails_records = 1U << 0U,
  needs_transactions = 1U << 1U,
  needs_login = 1U << 2U,
  ends_producer = 1U << 3U,
  applies_late = 1U << 4U,
};

struct sending_event {
  std::string_view name;
  void (*happen)(sending_stage& on);
  unsigned traits = is_harmless;
};

using verdict = fake_verdict::kind;
constexpr std::size_t always = fake_cluster::always;
constexpr broker_errc not_leader = broker_errc::not_leader_or_follower;

constexpr sending_event sending_events[] = {
    {"nothing", [](sending_stage&) {}},
    {"lose_requests", disturb_produce<verdict::drop_connection, 3>},
    {"lose_responses", disturb_produce<verdict::apply_then_drop, 3>},
    {"apply_late", disturb_produce<verdict::drop_then_apply, 2>, applies_late},
    {"reject_briefly", disturb_produce<verdict::fail, 3, broker_errc::not_enough_replicas>},
    {"reject_after_append", disturb_produce<verdict::apply_then_fail, 3, not_leader>},
    {"move_leaders", move_leaders},
    {"fail_over", fail_over},
    {"stop_broker", stop_broker},
    {"reject_logins", [](sending_stage& on) { reject_logins_briefly(*on.cluster); }, needs_login},
    {"lose_end_txn_response", lose_end_txn_response, needs_transactions},
    {"fill_buffer", fill_buffer, fails_records},
    {"huge_records", send_huge_records, fails_records},
    {"reject_once", disturb_produce<verdict::fail, 1, broker_errc::invalid_record>, fails_records},
    {"reject_until_timeout", disturb_produce<verdict::fail, always, broker_errc::not_enough_replicas>, fails_records},
    {"reject_after_append_until_timeout", disturb_produce<verdict::apply_then_fail, always, not_leader>, fails_records},
    {"fail_over_in_flight", fail_over_in_flight, fails_records},
    {"rebuild_cluster", rebuild_cluster, fails_records},
    {"send_during_commit", send_during_commit, fails_records | needs_transactions},
    {"never_respond", disturb_produce<verdict::apply_then_swallow, always>, fails_records},
    {"delete_topic", [](sending_stage& on) { delete_sent_topic(on, 2 * on.config.delivery_timeout); }, fails_records},
    {"recreate_topic", [](sending_stage& on) { delete_sent_topic(on, 0ms); }, fails_records},
    {"purge", purge_records, fails_records},
    {"close", close_early, fails_records | ends_producer},
    {"fence", fence_producer, fails_records | ends_producer | needs_transactions},
};

void disturb_round(sending_stage& on, const sending_mode& who, const sending_event& what) {
  note(text("the event ", what.name, " begins"));
  const std::size_t usual_count = on.count, usual_size = on.size;
  std::thread disturbed([&] {
    pass(10ms);
    who.round(on);
  });
  what.happen(on);
  disturbed.join();
  on.cluster->remove_all_controls();
  on.count = usual_count;
  on.size = usual_size;
}

[[noreturn]] void run_sending(const form& how, const sending_mode& who, const sending_event& what, const cell& self) {
  const sending_event* second =
      self.second_event.empty() ? nullptr : std::ranges::find(sending_events, self.second_event, &sending_event::name);
  const unsigned traits = what.traits | (second ? second->traits : 0);
  sending_stage on(how, self.variants, who.has_transactions, (traits & needs_login) != 0);
  if ((what.traits & applies_late) && (self.variants & (kafka_3_9 | kafka_2_8))) on.records.allow_late_copies();
  if (who.has_transactions) (void)on.client->transact(transaction_call::init);
  who.round(on);
  disturb_round(on, who, what);
  if (second) disturb_round(on, who, *second);
  pass(2s);

  note("the event is over");
  who.round(on);
  (void)on.client->close(1min);
  on.records.check(traits & fails_records, on.config.connection);
  end_cell();
}

bool fits(const sending_mode& who, const sending_event& what) {
  return who.has_transactions || !(what.traits & needs_transactions);
}

std::vector<sequel> sequels_of(const sending_mode& who, const sending_event& first) {
  std::vector<sequel> out;
  if (first.traits & ends_producer) return out;
  for (const sending_event& next : sending_events) {
    if (fits(who, next)) out.push_back({next.name, all_variants});
  }
  return out;
}

constexpr unsigned sending_variants = simplest_variants | broker_versions | default_settings | workers;

}  // namespace

std::vector<cell> sending_cells() {
  std::vector<cell> out;
  for (const sending_event& what : sending_events) {
    for (const form& how : forms) {
      for (const sending_mode& who : sending_modes) {
        if (!fits(who, what)) continue;
        out.push_back({"sending", how.name, who.name, what.name, sending_variants, simplest_variants,
                       [&] { return sequels_of(who, what); },
                       [&](const cell& self) { run_sending(how, who, what, self); }});
      }
    }
  }
  return out;
}

}  // namespace kafka::test
