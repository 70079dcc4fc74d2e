// SPDX-License-Identifier: Apache-2.0
// Each kind of client with brokers that reject a login which they have accepted before, and with changing passwords.
#include <atomic>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>
#include <chrono>
#include <fstream>
#include <future>
#include <kafka/admin.hpp>
#include <kafka/async.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <kafka/share_consumer.hpp>
#include <kafka/transactional_processor.hpp>
#include <mutex>
#include <stdexcept>
#include <thread>

#include "support/catch.hpp"
#include "support/scratch_file.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

/// One broker that knows alice, and the topic `t` with one record.
struct guarded_broker {
  guarded_broker() {
    cluster.create_topic("t");
    append();
  }

  template <class Config>
  [[nodiscard]] Config settings(Config out = {}) {
    out.bootstrap_servers = cluster.bootstrap_servers();
    out.connection.security = security;
    out.log = [this](log_level level, std::string_view line) {
      if (level == log_level::warning && line.find("authentication_failed") != std::string_view::npos) ++warnings;
    };
    return out;
  }
  [[nodiscard]] consumer_config member() {
    return settings<consumer_config>({.group_id = "g", .offset_reset = offset_reset::earliest});
  }
  void append() { cluster.append("t", 0, {{.value = "v"}}); }
  /// The clients have to log in again, and the next `count` logins fail.
  void reject(std::size_t count) {
    cluster.control(
        api_key::sasl_authenticate, [](fake_request& one) { return one.fail(broker_errc::sasl_authentication_failed); },
        count);
    cluster.drop_connections(1);
  }

  /// The clients get their credentials from provide().
  void use_provider() {
    security.username.clear();
    security.password = {};
    security.credentials_provider = [this] {
      const std::lock_guard lock(mutex);
      if (provided.username.empty()) throw std::runtime_error("the vault is sealed");
      return provided;
    };
  }
  void provide(sasl_credentials account) {
    const std::lock_guard lock(mutex);
    provided = std::move(account);
  }

  std::atomic<int> warnings = 0;
  std::mutex mutex;
  sasl_credentials provided{"alice", "sesame"};
  security_config security{
      .protocol = security_protocol::sasl_plaintext, .mechanism = "PLAIN", .username = "alice", .password = "sesame"};
  fake_cluster cluster{{.broker_configs = {{"group.initial.rebalance.delay.ms", "0"}},
                        .security = {.protocol = security_protocol::sasl_plaintext, .users = {{"alice", "sesame"}}}}};
};

TEST_CASE_METHOD(guarded_broker, "a producer logs rejected logins and delivers its record after them") {
  producer sender(settings<producer_config>());
  sender.send("t", "key", "before");
  reject(3);
  CHECK(sender.send("t", "key", "after").offset == 2);
  CHECK(warnings > 0);
  CHECK(sender.metrics().connections.logins_failed == 3);
}

TEST_CASE_METHOD(guarded_broker, "a producer gets its producer id and a new topic after rejected logins") {
  cluster.create_topic("u");
  producer sender(settings<producer_config>());
  REQUIRE_FALSE(sender.wait_ready({"t"}));
  reject(3);
  CHECK(sender.send("u", "key", "first").offset == 0);
}

TEST_CASE_METHOD(guarded_broker, "a transaction commits after rejected logins") {
  producer sender(settings<producer_config>({.transactional_id = "mover"}));
  sender.init_transactions();
  sender.begin();
  reject(2);
  sender.send("t", "key", "value");
  reject(2);
  error failure;
  sender.commit(failure);
  CHECK(failure == error());
}

TEST_CASE_METHOD(guarded_broker, "a consumer's loop reports rejected logins, continues, and commits after them") {
  consumer reader(member());
  reader.subscribe({"t"});
  std::vector<error> problems;
  reader.run(
      [&](const record_view& record) {
        if (record.offset() == 1) return reader.stop();
        cluster.reject_logins(1h);
        cluster.drop_connections(1);
        append();
      },
      {},
      [&](const error& problem) {
        problems.push_back(problem);
        if (problem == client_errc::authentication_failed) cluster.reject_logins(0ms);
      });
  for (const error& one : problems) CHECK(one.retriable());
  reject(2);
  const std::vector<group_offset> offsets{{{"t", 0}, 1}};
  CHECK_NOTHROW(reader.commit(offsets));
}

TEST_CASE_METHOD(guarded_broker,
                 "a share consumer's loop continues after rejected logins that precede its first record") {
  REQUIRE_FALSE(admin(settings<admin_config>()).alter_share_group_offsets("g", {{{"t", 0}, 0}}).at(0).failure);
  std::atomic<bool> is_first = true;
  cluster.control(api_key::share_group_heartbeat, [&](fake_request& one) {
    if (!is_first.exchange(false)) return one.pass();
    reject(3);
    return one.drop_connection();
  });
  share_consumer worker(settings<consumer_config>({.group_id = "g"}));
  worker.subscribe({"t"});
  CHECK_NOTHROW(worker.run([&](const acquired_record&) { worker.stop(); }));
  CHECK(worker.metrics().connections.logins_failed == 3);
}

TEST_CASE_METHOD(guarded_broker, "an admin call succeeds after rejected logins, or names them at its deadline") {
  admin patient(settings<admin_config>());
  admin hasty(settings<admin_config>({.api_timeout = 3s}));
  (void)patient.list_topics();
  reject(2);
  CHECK(patient.list_topics() == std::vector<std::string>{"t"});
  error failure;
  do {
    (void)hasty.list_topics(false, failure);
  } while (failure == client_errc::timed_out);
  cluster.reject_logins(1h);
  cluster.drop_connections(1);
  (void)hasty.list_topics(false, failure);
  CHECK(failure == client_errc::timed_out);
  CHECK_THAT(failure.message(), Contains("authentication_failed") && Contains("Invalid username or password"));
}

TEST_CASE_METHOD(guarded_broker, "a call succeeds although another server responds at the broker's port for a moment") {
  admin manager(settings<admin_config>());
  (void)manager.list_topics();
  cluster.control(
      api_key::api_versions, [](fake_request& one) { return one.fail(broker_errc::unknown_server_error); }, 2);
  cluster.drop_connections(1);
  CHECK(manager.list_topics() == std::vector<std::string>{"t"});
}

TEST_CASE_METHOD(guarded_broker, "records flow on when a reauthentication and the next login are rejected",
                 "[real_time]") {
  cluster.set_session_lifetime(1100ms);
  producer sender(settings<producer_config>());
  std::int64_t offset = sender.send("t", "key", "value").offset;
  cluster.control(
      api_key::sasl_authenticate, [](fake_request& one) { return one.fail(broker_errc::sasl_authentication_failed); },
      2);
  while (sender.metrics().connections.logins_failed < 2) REQUIRE(sender.send("t", "key", "value").offset == ++offset);
  CHECK(sender.send("t", "key", "value").offset == ++offset);
}

TEST_CASE_METHOD(guarded_broker, "asynchronous clients complete their operations after rejected logins") {
  boost::asio::thread_pool pool(1);
  const auto& future = boost::asio::use_future;
  async::producer sender(pool.get_executor(), settings<producer_config>());
  async::admin manager(pool.get_executor(), settings<admin_config>());
  (void)sender.async_send({.topic = "t", .value = "before"}, future).get();
  (void)manager.async_list_topics(false, future).get();
  reject(2);
  CHECK(sender.async_send({.topic = "t", .value = "after"}, future).get().offset == 2);
  reject(2);
  CHECK(manager.async_list_topics(false, future).get() == std::vector<std::string>{"t"});
  sender.async_close(future).get();
  manager.async_close(future).get();
  pool.join();
}

TEST_CASE_METHOD(guarded_broker, "a transactional processor continues if the login of a new producer is rejected") {
  cluster.create_topic("out");
  // The error makes the processor replace its producer. The consumer's connections stay open.
  cluster.control(
      api_key::end_txn,
      [&](fake_request& one) {
        cluster.reject_logins(1h);
        return one.fail(broker_errc::unsupported_for_message_format);
      },
      1);
  transactional_processor processor(
      {.consumer = member(), .producer = settings<producer_config>({.transactional_id = "mover"}), .topics = {"t"}});
  int calls = 0;
  int rejections = 0;
  processor.run(
      [&](const record_view&, transactional_output& output) {
        output.send({.topic = "out", .value = "v"});
        if (++calls == 2) processor.stop();
      },
      {},
      [&](const error& problem) {
        if (problem == client_errc::authentication_failed && ++rejections == 1) cluster.reject_logins(0ms);
      });
  CHECK(rejections > 0);
  CHECK(processor.counts().committed == 1);
}

// --- rejected_login_timeout

struct limited_broker : guarded_broker {
  limited_broker() { security.rejected_login_timeout = limit; }

  void revoke() {
    revoked_at = std::chrono::steady_clock::now();
    cluster.set_password("alice", "revoked");
    cluster.drop_connections(1);
  }
  void check_final(const error& failure) const {
    CHECK(failure == client_errc::authentication_failed);
    CHECK_FALSE(failure.retriable());
    CHECK(std::chrono::steady_clock::now() - revoked_at >= limit);
  }
  /// Checks what `call` throws.
  template <class Call>
  void check_thrown(const Call& call) const {
    error failure;
    try {
      call();
    } catch (const error& thrown) {
      failure = thrown;
    }
    check_final(failure);
  }

  const std::chrono::milliseconds limit = GENERATE(0ms, 2000ms);
  std::chrono::steady_clock::time_point revoked_at;
};

TEST_CASE_METHOD(limited_broker, "a producer's calls fail after the limit of rejected logins, until one succeeds") {
  cluster.create_topic("u");
  producer sender(settings<producer_config>());
  sender.send("t", "key", "before");
  revoke();
  SECTION("a send") {
    check_thrown([&] { sender.send("t", "key", "value"); });
  }
  SECTION("a send to a new topic") {
    check_thrown([&] { sender.send("u", "key", "value"); });
  }
  SECTION("wait_ready") {
    check_final(sender.wait_ready({"t"}));
  }
  cluster.set_password("alice", "sesame");
  REQUIRE(test::wait_until([&] { return !sender.wait_ready({"t"}); }));
  if (limit > 0ms) reject(1);
  CHECK_NOTHROW(sender.send("t", "key", "after"));
}

TEST_CASE_METHOD(limited_broker, "a transaction's commit fails after the limit of rejected logins") {
  producer sender(settings<producer_config>({.transactional_id = "mover"}));
  sender.init_transactions();
  sender.begin();
  sender.send("t", "key", "value");
  revoke();
  check_thrown([&] { sender.commit(); });
}

TEST_CASE_METHOD(limited_broker, "an admin call fails after the limit of rejected logins") {
  admin manager(settings<admin_config>());
  (void)manager.list_topics();
  revoke();
  check_thrown([&] { (void)manager.list_topics(); });
}

TEST_CASE_METHOD(limited_broker, "a consumer's calls and loops fail after the limit of rejected logins") {
  consumer reader(member());
  GENERATE(true, false) ? reader.subscribe({"t"}) : reader.assign({{"t", 0, position::oldest()}});
  REQUIRE(test::wait_until([&] { return !reader.poll(100ms).empty(); }));
  revoke();
  const auto ignore = [](const record_view&) {};
  SECTION("a poll") {
    check_thrown([&] { (void)reader.poll(1min); });
  }
  SECTION("a commit") {
    check_thrown([&] { reader.commit(); });
  }
  SECTION("run") {
    check_thrown([&] { reader.run(ignore); });
  }
  SECTION("run_parallel") {
    check_thrown([&] { reader.run_parallel(2, ignore); });
  }
  SECTION("on_error decides") {
    error last;
    reader.run(ignore, {}, [&](const error& problem) {
      last = problem;
      if (!problem.retriable()) reader.stop();
    });
    check_final(last);
  }
  (void)reader.close(0ms);
}

TEST_CASE_METHOD(limited_broker, "a share consumer's loop ends after the limit of rejected logins") {
  REQUIRE_FALSE(admin(settings<admin_config>()).alter_share_group_offsets("g", {{{"t", 0}, 0}}).at(0).failure);
  share_consumer worker(settings<consumer_config>({.group_id = "g"}));
  worker.subscribe({"t"});
  check_thrown([&] { worker.run([&](const acquired_record&) { revoke(); }); });
  (void)worker.close(0ms);
}

TEST_CASE_METHOD(limited_broker, "asynchronous operations fail after the limit of rejected logins") {
  boost::asio::thread_pool pool(1);
  const auto& future = boost::asio::use_future;
  async::producer sender(pool.get_executor(), settings<producer_config>());
  async::consumer reader(pool.get_executor(), member());
  reader.assign({{"t", 0, position::oldest()}});
  REQUIRE_FALSE(reader.async_poll(1min, future).get().empty());
  cluster.create_topic("u");
  (void)sender.async_send({.topic = "u", .value = "before"}, future).get();
  revoke();
  CHECK_THROWS_WITH(sender.async_send({.topic = "u", .value = "after"}, future).get(),
                    Contains("Authentication failed"));
  CHECK(std::chrono::steady_clock::now() - revoked_at >= limit);
  CHECK_THROWS_WITH(reader.async_poll(1min, future).get(), Contains("Authentication failed"));
}

TEST_CASE_METHOD(limited_broker, "a transactional processor ends after the limit of rejected logins") {
  cluster.create_topic("out");
  SECTION("all connections are lost") {
    cluster.control(api_key::end_txn, [&](fake_request& one) { return revoke(), one.drop_connection(); }, 1);
  }
  SECTION("only a new producer has to log in") {
    cluster.control(
        api_key::end_txn,
        [&](fake_request& one) {
          revoked_at = std::chrono::steady_clock::now();
          cluster.reject_logins(1h);
          return one.fail(broker_errc::unsupported_for_message_format);
        },
        1);
  }
  transactional_processor processor(
      {.consumer = member(), .producer = settings<producer_config>({.transactional_id = "mover"}), .topics = {"t"}});
  check_thrown([&] {
    processor.run(
        [](const record_view&, transactional_output& output) { output.send({.topic = "out", .value = "v"}); });
  });
  (void)processor.close(0ms);
}

TEST_CASE(
    "a transactional processor ends after the limit of rejected logins, whichever broker it has to reconnect to") {
  const std::int32_t dropped = GENERATE(1, 2, 3, 4);
  const std::string version = GENERATE("3.9", "4.4");
  CAPTURE(dropped, version);
  fake_cluster cluster({.nodes = 4,
                        .broker_version = version,
                        .security = {.protocol = security_protocol::sasl_plaintext, .users = {{"alice", "sesame"}}}});
  cluster.create_topic("in");
  cluster.create_topic("out");
  cluster.move_leader("in", 0, 1);
  cluster.move_leader("out", 0, 2);
  cluster.set_coordinator("g", 3);
  cluster.set_coordinator("mover", 4);
  cluster.append("in", 0, {{.value = "v"}});
  transactional_processor_config config{
      .consumer = {.bootstrap_servers = cluster.bootstrap_servers(),
                   .group_id = "g",
                   .offset_reset = offset_reset::earliest},
      .producer = {.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "mover"},
      .topics = {"in"},
      .batch_records_max = 1};
  config.consumer.log = config.producer.log = [](log_level, std::string_view) {};
  config.consumer.connection.security =
      config.producer.connection.security = {.protocol = security_protocol::sasl_plaintext,
                                             .mechanism = "PLAIN",
                                             .username = "alice",
                                             .password = "sesame",
                                             .rejected_login_timeout = 1s};
  transactional_processor processor(config);
  const auto copy = [&](const record_view& record, transactional_output& output) {
    if (record.offset() == 3) {
      cluster.set_password("alice", "revoked");
      cluster.drop_connections(dropped);
    }
    if (record.offset() <= 3) cluster.append("in", 0, {{.value = "v"}});
    output.send({.topic = "out", .value = "v"});
  };
  error failure;
  std::atomic<bool> has_ended = false;
  std::thread runner([&] { processor.run(copy, failure), has_ended = true; });
  CHECK(test::wait_until([&] { return has_ended.load(); }, 30s));
  processor.stop();
  runner.join();
  CHECK(failure == client_errc::authentication_failed);
}

// --- credentials that change

TEST_CASE_METHOD(guarded_broker, "a record that waits for a login is delivered with the provider's new password") {
  security.mechanism = GENERATE("PLAIN", "SCRAM-SHA-256");
  use_provider();
  producer sender(settings<producer_config>());
  sender.send("t", "key", "before");
  const std::string user = GENERATE("alice", "bob");
  cluster.set_password("alice", "revoked");
  cluster.set_password(user, "rotated");
  cluster.drop_connections(1);
  sender.send({.topic = "t", .value = "after"}, nullptr);
  while (warnings == 0) REQUIRE(sender.flush(20ms) == client_errc::timed_out);
  provide({user, "rotated"});
  CHECK(sender.flush() == error());
}

TEST_CASE_METHOD(guarded_broker, "a call that follows a corrected password does not fail for the earlier rejections") {
  use_provider();
  provide({"alice", "wrong"});
  admin manager(settings<admin_config>());
  error failure;
  // From the second rejection on, even a call waits a second or more for the next attempt.
  while (manager.metrics().connections.logins_failed < 2) {
    (void)manager.list_topics(false, failure);
    REQUIRE(failure == client_errc::authentication_failed);
  }
  provide({"alice", "sesame"});
  (void)manager.list_topics(false, failure);
  CHECK(failure == error());
}

TEST_CASE_METHOD(guarded_broker, "an exception of the credentials provider fails the first call with its text") {
  use_provider();
  provide({});
  admin manager(settings<admin_config>());
  error failure;
  (void)manager.list_topics(false, failure);
  CHECK(failure == client_errc::authentication_failed);
  CHECK_THAT(failure.message(), Contains("the vault is sealed"));
  provide({"alice", "sesame"});
  CHECK(manager.list_topics().size() == 1);
}

TEST_CASE("a call that follows a renewed CA file does not fail for the earlier rejections") {
  const fake_cluster cluster({.security = {.protocol = security_protocol::ssl}});
  const scratch_file trusted(fake_cluster({.security = {.protocol = security_protocol::ssl}}).ca_pem());
  admin_config config{.bootstrap_servers = cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}};
  config.connection.security = {.protocol = security_protocol::ssl, .ca_location = trusted.path()};
  admin manager(config);
  error failure;
  while (manager.metrics().connections.failed < 2) {
    (void)manager.list_topics(false, failure);
    REQUIRE(failure == client_errc::authentication_failed);
  }
  std::ofstream(trusted.path(), std::ios::app) << cluster.ca_pem();
  (void)manager.list_topics(false, failure);
  CHECK(failure == error());
}

TEST_CASE("a record waits while the broker's certificate is not trusted, if it was before") {
  fake_cluster cluster({.security = {.protocol = security_protocol::ssl}});
  producer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}};
  config.connection.security = {.protocol = security_protocol::ssl, .ca_pem = cluster.ca_pem()};
  producer sender(config);
  sender.send("t", "key", "before");
  cluster.renew_certificate(fake_certificate::foreign_ca);
  cluster.drop_connections(1);
  sender.send({.topic = "t", .value = "after"}, nullptr);
  while (sender.metrics().connections.failed < 2) REQUIRE(sender.flush(20ms) == client_errc::timed_out);
  cluster.renew_certificate();
  CHECK(sender.flush() == error());
}

}  // namespace
}  // namespace kafka
