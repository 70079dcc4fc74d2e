// SPDX-License-Identifier: Apache-2.0
// Every asynchronous operation of every client, with every way in which it can end before a broker responds.
#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/io_context.hpp>
#include <fstream>
#include <functional>
#include <kafka/async.hpp>
#include <kafka/fake_cluster.hpp>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "support/catch.hpp"
#include "support/source_folder.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
namespace asio = boost::asio;
using boost::system::error_code;
using std::chrono::milliseconds;

/// One client of each kind. The admin client has no timeouts per call.
struct clients {
  clients(asio::io_context& context, const std::string& brokers, milliseconds limit)
      : producer(context, {.bootstrap_servers = brokers, .max_block = limit, .idempotence = idempotence::off}),
        transactional(context, {.bootstrap_servers = brokers, .transactional_id = "id"}),
        consumer(context, {.bootstrap_servers = brokers, .group_id = "g"}),
        share(context, {.bootstrap_servers = brokers, .group_id = "s"}),
        admin(context, {.bootstrap_servers = brokers, .client_id = "admin", .api_timeout = limit}) {}

  async::producer producer;
  async::producer transactional;
  async::consumer consumer;
  async::share_consumer share;
  async::admin admin;
};

/// What the handler of the operation under test has seen.
struct outcome {
  int calls = 0;
  error_code code;
};

/// Fits every operation. May own the clients, as a coroutine does.
struct any_handler {
  using cancellation_slot_type = asio::cancellation_slot;

  [[nodiscard]] cancellation_slot_type get_cancellation_slot() const noexcept { return slot; }
  template <class... Result>
  void operator()(error_code code, const Result&... /*result*/) const {
    ++seen->calls;
    seen->code = code;
  }

  std::shared_ptr<outcome> seen = std::make_shared<outcome>();
  cancellation_slot_type slot = {};
  std::shared_ptr<clients> owned = {};
};

void run_until_called(asio::io_context& context, const outcome& seen) {
  const auto until = std::chrono::steady_clock::now() + 30s;
  context.restart();
  while (seen.calls == 0 && context.run_one_until(until) > 0) {
  }
  REQUIRE(seen.calls == 1);
}

void succeed(asio::io_context& context, const std::function<void(const any_handler&)>& start) {
  const any_handler handler;
  start(handler);
  run_until_called(context, *handler.seen);
  REQUIRE_FALSE(handler.seen->code);
}

enum class needs : std::uint8_t { nothing, transaction, membership, acquired };
enum class at_timeout : std::uint8_t { fails, ends, has_none };

struct operation {
  /// The header's name and the function's.
  std::string name;
  std::function<void(clients&, milliseconds, const any_handler&)> start;
  needs before = needs::nothing;
  at_timeout late = at_timeout::fails;
  /// Requests that only this operation would cause.
  std::set<api_key> sends = {};
  /// The clients' own timeouts must not expire before that of the operation.
  bool waits_for_other_calls = false;
};

// NOLINTNEXTLINE(cppcoreguidelines-macro-usage): a row names its function once
#define KAFKA_ADMIN_ROW(function, ...)                            \
  operation {                                                     \
    "admin " #function,                                           \
        [](clients& all, milliseconds, const any_handler& done) { \
          all.admin.function(__VA_ARGS__ __VA_OPT__(, ) done);    \
        },                                                        \
        needs::nothing, at_timeout::ends                          \
  }

std::vector<operation> admin_operations() {
  static const topic_partition t0{"t", 0};
  static const std::vector<std::string> names{"t"};
  static const std::vector<topic_partition> partitions{t0};
  static const std::vector<group_offset> offsets{{t0, 1}};
  static const config_resource topic{config_resource::kind::topic, "t"};
  return {
      KAFKA_ADMIN_ROW(async_list_topics),
      KAFKA_ADMIN_ROW(async_describe_topics, names),
      KAFKA_ADMIN_ROW(async_describe_cluster),
      KAFKA_ADMIN_ROW(async_create_topics, {new_topic{"new"}}),
      KAFKA_ADMIN_ROW(async_delete_topics, names),
      KAFKA_ADMIN_ROW(async_create_partitions, {new_partitions{"t", 2}}),
      KAFKA_ADMIN_ROW(async_delete_records, {records_before{t0, 1}}),
      KAFKA_ADMIN_ROW(async_describe_configs, {topic}),
      KAFKA_ADMIN_ROW(async_alter_configs, {config_alteration{topic, {{"retention.ms", "1"}}}}),
      KAFKA_ADMIN_ROW(async_list_offsets, {assignment{"t", 0, position::newest()}}),
      KAFKA_ADMIN_ROW(async_list_groups),
      KAFKA_ADMIN_ROW(async_describe_groups, names),
      KAFKA_ADMIN_ROW(async_delete_groups, names),
      KAFKA_ADMIN_ROW(async_list_group_offsets, {group_query{"g"}}),
      KAFKA_ADMIN_ROW(async_alter_group_offsets, "g", offsets),
      KAFKA_ADMIN_ROW(async_delete_group_offsets, "g", partitions),
      KAFKA_ADMIN_ROW(async_list_share_group_offsets, names),
      KAFKA_ADMIN_ROW(async_alter_share_group_offsets, "s", offsets),
      KAFKA_ADMIN_ROW(async_delete_share_group_offsets, "s", names),
      KAFKA_ADMIN_ROW(async_remove_group_members, "g", names),
      KAFKA_ADMIN_ROW(async_describe_acls),
      KAFKA_ADMIN_ROW(async_create_acls, {acl_binding{.name = "t", .principal = "User:a"}}),
      KAFKA_ADMIN_ROW(async_delete_acls, {acl_filter{}}),
      KAFKA_ADMIN_ROW(async_describe_quotas),
      KAFKA_ADMIN_ROW(async_alter_quotas, {quota_alteration{{{"user", "a"}}, {{"producer_byte_rate", 1e6}}}}),
      KAFKA_ADMIN_ROW(async_describe_scram_users),
      KAFKA_ADMIN_ROW(async_alter_scram_users, {scram_change{"a"}}),
      KAFKA_ADMIN_ROW(async_describe_log_dirs),
      KAFKA_ADMIN_ROW(async_describe_features),
      KAFKA_ADMIN_ROW(async_update_features, {feature_update{"share.version", 1}}),
      KAFKA_ADMIN_ROW(async_describe_quorum),
      KAFKA_ADMIN_ROW(async_list_fenced_brokers),
      KAFKA_ADMIN_ROW(async_elect_leaders, election::preferred),
      KAFKA_ADMIN_ROW(async_alter_reassignments, {replica_placement{t0}}),
      KAFKA_ADMIN_ROW(async_list_reassignments),
      KAFKA_ADMIN_ROW(async_describe_producers, partitions),
      KAFKA_ADMIN_ROW(async_list_transactions),
      KAFKA_ADMIN_ROW(async_describe_transactions, names),
      KAFKA_ADMIN_ROW(async_abort_transactions, {hanging_transaction{t0, 1, 0, 0}}),
      KAFKA_ADMIN_ROW(async_fence_producers, names),
      KAFKA_ADMIN_ROW(async_request, raw_request{api_key::list_groups}),
      {"admin async_instance_id",
       [](clients& all, milliseconds limit, const any_handler& done) { all.admin.async_instance_id(limit, done); }},
      {.name = "admin async_close",
       .start =
           [](clients& all, milliseconds limit, const any_handler& done) {
             all.admin.async_list_topics(any_handler());
             all.admin.async_close(limit, done);
           },
       .waits_for_other_calls = true},
  };
}

std::vector<operation> producer_operations() {
  static const message record{.topic = "t", .value = "v"};
  return {
      {.name = "producer async_send",
       .start = [](clients& all, milliseconds, const any_handler& done) { all.producer.async_send(record, done); },
       .sends = {api_key::produce}},
      {"producer async_wait_ready", [](clients& all, milliseconds limit,
                                       const any_handler& done) { all.producer.async_wait_ready({"t"}, limit, done); }},
      {"producer async_room",
       [](clients& all, milliseconds, const any_handler& done) {
         REQUIRE_FALSE(all.producer.try_send(record));
         all.producer.async_room(done);
       }},
      {"producer async_flush",
       [](clients& all, milliseconds limit, const any_handler& done) {
         REQUIRE(all.transactional.try_send(record));
         all.transactional.async_flush(limit, done);
       },
       needs::transaction},
      {"producer async_instance_id",
       [](clients& all, milliseconds limit, const any_handler& done) { all.producer.async_instance_id(limit, done); }},
      {"producer async_close",
       [](clients& all, milliseconds limit, const any_handler& done) {
         REQUIRE(all.transactional.try_send(record));
         all.transactional.async_close(limit, done);
       },
       needs::transaction,
       at_timeout::fails,
       {api_key::produce}},
      {.name = "producer async_init_transactions",
       .start = [](clients& all, milliseconds limit,
                   const any_handler& done) { all.transactional.async_init_transactions(limit, done); },
       .sends = {api_key::init_producer_id}},
      {"producer async_send_offsets",
       [](clients& all, milliseconds limit, const any_handler& done) {
         all.transactional.async_send_offsets({{{"t", 0}, 1}}, {.group_id = "g"}, limit, done);
       },
       needs::transaction,
       at_timeout::fails,
       {api_key::add_offsets_to_txn, api_key::txn_offset_commit}},
      {"producer async_commit",
       [](clients& all, milliseconds limit, const any_handler& done) { all.transactional.async_commit(limit, done); },
       needs::transaction,
       at_timeout::fails,
       {api_key::end_txn}},
      {"producer async_abort",
       [](clients& all, milliseconds limit, const any_handler& done) { all.transactional.async_abort(limit, done); },
       needs::transaction},
  };
}

std::vector<operation> consumer_operations() {
  static const topic_partition t0{"t", 0};
  return {
      {"consumer async_poll",
       [](clients& all, milliseconds limit, const any_handler& done) {
         all.consumer.subscribe({"t"});
         all.consumer.async_poll(limit, done);
       },
       needs::nothing, at_timeout::ends},
      {.name = "consumer async_commit",
       .start =
           [](clients& all, milliseconds limit, const any_handler& done) {
             all.consumer.async_commit(std::vector<group_offset>{{t0, 1}}, limit, done);
           },
       .sends = {api_key::offset_commit}},
      {"consumer async_committed", [](clients& all, milliseconds limit,
                                      const any_handler& done) { all.consumer.async_committed({t0}, limit, done); }},
      {"consumer async_partitions_of",
       [](clients& all, milliseconds limit, const any_handler& done) {
         all.consumer.async_partitions_of("t", limit, done);
       }},
      {.name = "consumer async_offsets_for_times",
       .start = [](clients& all, milliseconds limit,
                   const any_handler& done) { all.consumer.async_offsets_for_times({{t0, 0}}, limit, done); },
       .sends = {api_key::list_offsets}},
      {.name = "consumer async_beginning_offsets",
       .start = [](clients& all, milliseconds limit,
                   const any_handler& done) { all.consumer.async_beginning_offsets({t0}, limit, done); },
       .sends = {api_key::list_offsets}},
      {.name = "consumer async_end_offsets",
       .start = [](clients& all, milliseconds limit,
                   const any_handler& done) { all.consumer.async_end_offsets({t0}, limit, done); },
       .sends = {api_key::list_offsets}},
      {"consumer async_instance_id",
       [](clients& all, milliseconds limit, const any_handler& done) { all.consumer.async_instance_id(limit, done); }},
      {"consumer async_close",
       [](clients& all, milliseconds limit, const any_handler& done) { all.consumer.async_close(limit, done); },
       needs::membership},
      {"consumer async_run",
       [](clients& all, milliseconds, const any_handler& done) {
         all.consumer.subscribe({"t"});
         all.consumer.async_run([](const record_view&) -> asio::awaitable<void> { co_return; }, done);
       },
       needs::nothing, at_timeout::has_none},
      {"consumer async_run_batches",
       [](clients& all, milliseconds, const any_handler& done) {
         all.consumer.subscribe({"t"});
         all.consumer.async_run_batches([](const records&) -> asio::awaitable<void> { co_return; }, done);
       },
       needs::nothing, at_timeout::has_none},
      {"consumer async_catch_up",
       [](clients& all, milliseconds, const any_handler& done) {
         all.consumer.subscribe({"t"});
         all.consumer.async_catch_up([](const record_view&) -> asio::awaitable<void> { co_return; }, done);
       },
       needs::nothing, at_timeout::has_none},
      {"share_consumer async_poll",
       [](clients& all, milliseconds limit, const any_handler& done) {
         all.share.subscribe({"t"});
         all.share.async_poll(limit, done);
       },
       needs::nothing, at_timeout::ends},
      {"share_consumer async_run",
       [](clients& all, milliseconds, const any_handler& done) {
         all.share.subscribe({"t"});
         all.share.async_run(2, [](const acquired_record&) -> asio::awaitable<void> { co_return; }, done);
       },
       needs::nothing, at_timeout::has_none},
      {"share_consumer async_flush",
       [](clients& all, milliseconds limit, const any_handler& done) { all.share.async_flush(limit, done); },
       needs::acquired, at_timeout::ends},
      {"share_consumer async_instance_id",
       [](clients& all, milliseconds limit, const any_handler& done) { all.share.async_instance_id(limit, done); }},
      {"share_consumer async_close",
       [](clients& all, milliseconds limit, const any_handler& done) { all.share.async_close(limit, done); },
       needs::acquired, at_timeout::ends},
  };
}

std::vector<operation> all_operations() {
  std::vector<operation> all = admin_operations();
  for (operation& one : producer_operations()) all.push_back(std::move(one));
  for (operation& one : consumer_operations()) all.push_back(std::move(one));
  return all;
}

/// An operation that has begun, and that waits because the cluster does not respond.
struct waiting_operation {
  waiting_operation(const operation& what, milliseconds limit, bool handler_owns_clients = false)
      : all(std::make_shared<clients>(*context, cluster.bootstrap_servers(), what.waits_for_other_calls ? 1h : limit)) {
    cluster.create_topic("t");
    prepare(what.before);
    any_handler handler{seen, signal.slot()};
    if (handler_owns_clients) handler.owned = all;
    what.start(*all, limit, handler);
    REQUIRE(seen->calls == 0);
    context->restart();
    context->poll();
  }

  void prepare(needs before) {
    if (before == needs::transaction) {
      succeed(*context, [&](const any_handler& done) { all->transactional.async_init_transactions(done); });
      succeed(*context, [&](const any_handler& done) { all->transactional.async_begin(done); });
      succeed(*context, [&](const any_handler& done) { all->transactional.async_send({.topic = "t"}, done); });
    } else if (before == needs::membership) {
      all->consumer.subscribe({"t"});
      while (all->consumer.assigned().empty()) {
        succeed(*context, [&](const any_handler& done) { all->consumer.async_poll(10ms, done); });
      }
      return swallow({api_key::offset_commit, api_key::leave_group, api_key::consumer_group_heartbeat});
    } else if (before == needs::acquired) {
      return acquire();
    }
    cluster.stop_node(1);
    // A request would otherwise go to a connection that the client still takes for open, and count as sent.
    while (before == needs::transaction && is_connected()) context->run_one_for(10ms);
  }
  [[nodiscard]] bool is_connected() const {
    const producer_metrics now = all->transactional.metrics();
    return std::ranges::any_of(now.brokers, [](const auto& one) { return one.second.connected; });
  }
  void swallow(std::initializer_list<api_key> keys) {
    for (const api_key key : keys) cluster.control(key, [](fake_request& request) { return request.swallow(); });
  }
  void acquire() {
    cluster.append("t", 0, {{.value = "job"}});
    succeed(*context,
            [&](const any_handler& done) { all->admin.async_alter_share_group_offsets("s", {{{"t", 0}, 0}}, done); });
    all->share.subscribe({"t"});
    succeed(*context, [&](const any_handler& done) {
      all->share.async_poll([this, done](error_code code, const acquired_records& jobs) {
        swallow({api_key::share_fetch, api_key::share_acknowledge});
        jobs.accept_all();
        done(code);
      });
    });
  }
  [[nodiscard]] error_code result() {
    run_until_called(*context, *seen);
    return seen->code;
  }
  /// The context runs out of work, and the handler is not called again.
  void require_nothing_left() {
    cluster.stop_node(1);
    all.reset();
    context->restart();
    context->run_for(30s);
    REQUIRE(context->stopped());
    REQUIRE(seen->calls == 1);
    REQUIRE(seen.use_count() == 1);
  }

  fake_cluster cluster;
  asio::cancellation_signal signal;
  std::optional<asio::io_context> context{std::in_place};
  std::shared_ptr<clients> all;
  std::shared_ptr<outcome> seen = std::make_shared<outcome>();
};

/// A share consumer that is destroyed still tries to send its decisions, and its close reports the result of that.
bool outlives_its_client(const operation& what) {
  return what.name == "share_consumer async_close";
}

TEST_CASE("the table of asynchronous operations has a row for each operation in the headers") {
  std::set<std::string> declared;
  for (const std::string client : {"admin", "consumer", "producer", "share_consumer"}) {
    std::ifstream header(source_folder() + "/include/kafka/async_" + client + ".hpp");
    for (std::string line; std::getline(header, line);) {
      const std::size_t at = line.find("auto async_");
      if (at != std::string::npos) declared.insert(client + line.substr(at + 4, line.find('(') - at - 4));
    }
  }
  std::set<std::string> tested{"producer async_begin"};  // never waits for a broker; it has a test of its own
  for (const operation& one : all_operations()) tested.insert(one.name);
  REQUIRE(declared == tested);
}

TEST_CASE("each asynchronous operation that is cancelled ends with operation_aborted and sends nothing later") {
  for (const operation& one : all_operations()) {
    INFO(one.name);
    waiting_operation waiting(one, 1h);
    REQUIRE(waiting.seen->calls == 0);
    waiting.signal.emit(asio::cancellation_type::terminal);
    REQUIRE(waiting.result() == asio::error::operation_aborted);
    const bool is_admin = one.name.starts_with("admin") && one.name != "admin async_close";
    if (is_admin || !one.sends.empty()) {
      waiting.cluster.clear_requests();
      waiting.cluster.start_node(1);
      // Twice, so that a request that needs a look-up first would have had its turn.
      for (int round = 0; round < 2; ++round) {
        succeed(*waiting.context, [&](const any_handler& done) { waiting.all->admin.async_list_topics(done); });
      }
      if (!is_admin) waiting.context->run_for(500ms);  // other clients connect after their back-off
      for (const recorded_request& sent : waiting.cluster.requests()) {
        INFO(to_string(sent.key));
        REQUIRE_FALSE(one.sends.contains(sent.key));
        if (sent.client_id == "admin") REQUIRE((sent.key == api_key::api_versions || sent.key == api_key::metadata));
      }
    }
    waiting.require_nothing_left();
  }
}

TEST_CASE("each asynchronous operation ends with closed when its client is destroyed") {
  for (const operation& one : all_operations()) {
    INFO(one.name);
    waiting_operation waiting(one, 1h);
    waiting.all.reset();
    const error_code code = waiting.result();
    if (!outlives_its_client(one)) REQUIRE(code == error_code(make_error_code(client_errc::closed)));
    waiting.require_nothing_left();
  }
}

TEST_CASE("each asynchronous operation ends with closed when another client is assigned to its client") {
  for (const operation& one : all_operations()) {
    INFO(one.name);
    waiting_operation waiting(one, 1h);
    *waiting.all = clients(*waiting.context, waiting.cluster.bootstrap_servers(), 1h);
    const error_code code = waiting.result();
    if (!outlives_its_client(one)) REQUIRE(code == error_code(make_error_code(client_errc::closed)));
    waiting.require_nothing_left();
  }
}

TEST_CASE("the handler of each asynchronous operation is destroyed with the context, although it owns its client") {
  for (const operation& one : all_operations()) {
    INFO(one.name);
    waiting_operation waiting(one, 1h, true);
    const std::weak_ptr<clients> owned = std::exchange(waiting.all, nullptr);
    REQUIRE_FALSE(owned.expired());
    waiting.context.reset();
    REQUIRE(owned.expired());
    REQUIRE(waiting.seen->calls == 0);
    REQUIRE(waiting.seen.use_count() == 1);
  }
}

TEST_CASE("each asynchronous operation ends at its timeout") {
  for (const operation& one : all_operations()) {
    if (one.late == at_timeout::has_none) continue;
    INFO(one.name);
    // Preparing a share consumer takes an admin call, which must not time out.
    waiting_operation waiting(one, one.before == needs::acquired ? 2s : 20ms);
    const error_code code = waiting.result();
    if (one.late == at_timeout::fails) REQUIRE(code == error_code(make_error_code(client_errc::timed_out)));
    REQUIRE(code != error_code(make_error_code(client_errc::closed)));
    waiting.require_nothing_left();
  }
}

TEST_CASE("an operation that is cancelled before the context runs sends nothing on an open connection") {
  fake_cluster cluster;
  cluster.create_topic("t");
  asio::io_context context;
  clients all(context, cluster.bootstrap_servers(), 1min);
  const auto cancel = [&](const std::function<void(const any_handler&)>& start) {
    asio::cancellation_signal signal;
    const any_handler handler{.slot = signal.slot()};
    start(handler);
    signal.emit(asio::cancellation_type::total);
    run_until_called(context, *handler.seen);
    REQUIRE(handler.seen->code == asio::error::operation_aborted);
  };
  const auto commit = [&](std::int64_t offset, const any_handler& done) {
    all.consumer.async_commit(std::vector<group_offset>{{{"t", 0}, offset}}, done);
  };
  succeed(context, [&](const any_handler& done) { commit(1, done); });
  cancel([&](const any_handler& done) { commit(2, done); });
  succeed(context, [&](const any_handler& done) { all.consumer.async_committed({{"t", 0}}, {}, done); });
  REQUIRE(cluster.committed_offset("g", "t", 0) == 1);

  succeed(context, [&](const any_handler& done) { all.admin.async_delete_topics({"missing"}, done); });
  cancel([&](const any_handler& done) { all.admin.async_delete_topics({"t"}, done); });
  succeed(context, [&](const any_handler& done) { all.admin.async_delete_topics({"missing"}, done); });
  REQUIRE(cluster.topic_id("t").has_value());

  succeed(context, [&](const any_handler& done) { all.transactional.async_init_transactions(done); });
  cancel([&](const any_handler& done) { all.transactional.async_begin(done); });
  succeed(context, [&](const any_handler& done) { all.transactional.async_begin(done); });
  succeed(context, [&](const any_handler& done) { all.transactional.async_send({.topic = "t"}, done); });
  error why;
  cancel([&](const any_handler& done) { all.transactional.async_commit(why, done); });
  REQUIRE(why.outcome() == write_outcome::not_written);
  succeed(context, [&](const any_handler& done) { all.transactional.async_abort(done); });
}

TEST_CASE("cancelling a consumer's commit leaves an earlier commit of the same partition in effect") {
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.stop_node(1);
  asio::io_context context;
  async::consumer reader(context, {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"});
  asio::cancellation_signal signal;
  const any_handler earlier;
  reader.async_commit(std::vector<group_offset>{{{"t", 0}, 1}}, earlier);
  reader.async_commit(std::vector<group_offset>{{{"t", 0}, 2}}, any_handler{.slot = signal.slot()});
  context.poll();
  signal.emit(asio::cancellation_type::terminal);
  cluster.start_node(1);
  run_until_called(context, *earlier.seen);
  REQUIRE_FALSE(earlier.seen->code);
  REQUIRE(cluster.committed_offset("g", "t", 0) == 1);
}

TEST_CASE("a commit that is cancelled after its request was sent has an unknown outcome and can only be retried") {
  fake_cluster cluster;
  asio::io_context context;
  async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "id"});
  succeed(context, [&](const any_handler& done) { sender.async_init_transactions(done); });
  succeed(context, [&](const any_handler& done) { sender.async_begin(done); });
  succeed(context, [&](const any_handler& done) { sender.async_send({.topic = "t"}, done); });
  cluster.control(api_key::end_txn, [](fake_request& request) { return request.apply_then_swallow(); }, 1);
  asio::cancellation_signal signal;
  const any_handler commit{.slot = signal.slot()};
  error why;
  sender.async_commit(why, commit);
  while (cluster.requests().back().key != api_key::end_txn) context.run_one_for(10ms);
  signal.emit(asio::cancellation_type::terminal);
  run_until_called(context, *commit.seen);
  REQUIRE(why == client_errc::cancelled);
  REQUIRE(why.outcome() == write_outcome::unknown);
  const any_handler abort;
  sender.async_abort(why, abort);
  run_until_called(context, *abort.seen);
  REQUIRE(why == client_errc::invalid_state);
  cluster.drop_connections(1);
  succeed(context, [&](const any_handler& done) { sender.async_commit(done); });
}

TEST_CASE("a share poll that is cancelled after acquiring records passes them to the next poll at the same attempt") {
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.append("t", 0, {{.value = "job"}});
  asio::io_context context;
  clients all(context, cluster.bootstrap_servers(), 1min);
  succeed(context,
          [&](const any_handler& done) { all.admin.async_alter_share_group_offsets("s", {{{"t", 0}, 0}}, done); });
  all.share.subscribe({"t"});
  asio::io_context late;  // the handler's; it runs only after the cancellation
  asio::cancellation_signal signal;
  const any_handler cancelled{.slot = signal.slot()};
  all.share.async_poll(asio::bind_executor(late, cancelled));
  while (all.share.metrics().acquired == 0) context.run_one();
  context.poll();
  signal.emit(asio::cancellation_type::terminal);
  run_until_called(late, *cancelled.seen);
  REQUIRE(cancelled.seen->code == asio::error::operation_aborted);
  int attempt = 0;
  succeed(context, [&](const any_handler& done) {
    all.share.async_poll([&attempt, done](error_code code, const acquired_records& jobs) {
      if (!jobs.empty()) attempt = (*jobs.begin()).attempt();
      done(code);
    });
  });
  REQUIRE(attempt == 1);
}

TEST_CASE("a partial cancellation does not end async_close") {
  fake_cluster cluster;
  asio::io_context context;
  async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers()});
  asio::cancellation_signal signal;
  const any_handler close{.slot = signal.slot()};
  sender.async_send({.topic = "t", .partition = 0}, any_handler());
  sender.async_close(close);
  signal.emit(asio::cancellation_type::partial);
  run_until_called(context, *close.seen);
  REQUIRE_FALSE(close.seen->code);
  REQUIRE(cluster.records("t", 0).size() == 1);
}

}  // namespace
}  // namespace kafka
