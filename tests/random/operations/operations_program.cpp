// SPDX-License-Identifier: Apache-2.0
// Asynchronous clients whose operations are cancelled, and that are closed, assigned to and destroyed at any moment.
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/strand.hpp>
#include <future>
#include <optional>
#include <thread>

#include "random/families.hpp"
#include "random/frame/faults.hpp"
#include "random/operations/async_clients.hpp"

namespace kafka::test {
namespace {

namespace asio = boost::asio;

class operations_program {
 public:
  void run() {
    using enum api_key;
    faults trouble(cluster_,
                   {{produce, fetch, list_offsets, offset_commit, offset_fetch, init_producer_id, end_txn, join_group,
                     share_fetch, share_acknowledge, create_topics, describe_groups},
                    partitions_,
                    {"sharers", "outbox"}},
                   50);
    may_switch_off_ = trouble.is_calm();
    if (may_switch_off_ && chance(40)) switch_cluster();
    if (chance(60)) append(between(1, 30));
    start_context();
    for (int steps = between(5, 40); steps > 0; --steps) {
      on_strand([this] { use(any_in(clients_)); });
      if (chance(40)) idle(up_to(2s));
    }
    if (off_since_ && chance(10)) idle(62s);  // beyond the longest default timeout of a consumer
    if (off_since_ && chance(70)) switch_cluster();
    idle(up_to(3s));
    site_.handlers_own_clients || chance(20) ? stop_context() : drain_context();
    site_.book.judge_handlers();
    for (const auto& consumer : site_.polled) consumer->judge_commit();
    for (const std::string& topic : never_sent_) {
      if (cluster_.topic_id(topic)) broken("sent-after-cancellation", {"topic ", topic, " was created"});
    }
  }

 private:
  void start_context() {
    site_.handlers_own_clients = chance(25);
    site_.executor = context_->get_executor();
    site_.strand = asio::make_strand(*context_);
    work_.emplace(context_->get_executor());
    const int threads = one_of({0, 1, 2, 3});
    note({threads, " other threads run the context", site_.handlers_own_clients ? "; handlers own their clients" : ""});
    for (int left = threads; left > 0; --left) runners_.emplace_back([this] { context_->run(); });
  }

  void on_strand(const std::function<void()>& work) {
    if (runners_.empty()) return work();
    std::promise<void> done;
    std::future<void> awaited = done.get_future();
    asio::post(site_.strand, [&work, done = std::move(done)]() mutable {
      work();
      done.set_value();
    });
    awaited.get();
  }

  void idle(millis duration) {
    runners_.empty() ? void(context_->run_for(duration)) : pass(duration);
    on_strand([this] { site_.book.judge_waiting(); });
  }

  /// While this occupies the handlers' strand, other threads complete operations whose handlers cannot run yet.
  void use(std::shared_ptr<async_client>& client) {
    for (int steps = one_of({1, 1, 2, 4}); steps > 0; --steps) {
      step(client);
      if (chance(40)) pass(up_to(8ms));
    }
    if (!client || !chance(4)) return;
    // As a service shuts down.
    for (operation* one : site_.book.open(client->number())) operation_book::cancel(*one);
    client->close();
    pass(up_to(8ms));
  }

  void append(int count) {
    cluster_.append("t", 0, std::vector<fake_record>(static_cast<std::size_t>(count), {.value = "v"}));
  }

  void step(std::shared_ptr<async_client>& client) {
    if (!client) client = make_any_client(site_);
    const int choice = between(0, 99);
    if (choice < 60) return client->start_any();
    if (choice < 65) return client->inspect();
    if (choice < 80) return cancel_one(*client);
    if (choice < 82) return client->close();
    if (choice < 85) return client->assign_over();
    if (choice < 88) return destroy(client);
    if (choice < 98) return append(between(1, 4));
    if (may_switch_off_) switch_cluster();
  }

  void cancel_one(const async_client& client) {
    const std::vector<operation*> open = site_.book.open(client.number());
    if (open.empty()) return;
    operation& chosen = *any_in(open);
    for (std::size_t at = off_since_.value_or(site_.creations.size()); at < site_.creations.size(); ++at) {
      if (site_.creations[at].first == &chosen) cancelled_while_off_.push_back(site_.creations[at].second);
    }
    operation_book::cancel(chosen);
    last_cancellation_ = now();
  }

  void destroy(std::shared_ptr<async_client>& client) {
    if (!client) return;
    note({"client ", client->number(), site_.handlers_own_clients ? " is left to its handlers" : " is destroyed"});
    if (!site_.handlers_own_clients) site_.book.ended(client->number(), "survives-destruction");
    client.reset();
  }

  /// While all nodes are stopped, no request can be sent.
  void switch_cluster() {
    cluster_.expect_faults();
    note({off_since_ ? "all nodes start" : "all nodes stop"});
    for (int node = 1; node <= options_.nodes; ++node)
      off_since_ ? cluster_.start_node(node) : cluster_.stop_node(node);
    // A cancellation takes a moment to reach the client's strand.
    if (now() - last_cancellation_ > 50ms)
      never_sent_.insert(never_sent_.end(), cancelled_while_off_.begin(), cancelled_while_off_.end());
    cancelled_while_off_.clear();
    off_since_ = off_since_ ? std::nullopt : std::optional(site_.creations.size());
  }

  /// The context runs until its clients are destroyed, and no longer.
  void drain_context() {
    on_strand([this] {
      for (std::shared_ptr<async_client>& client : clients_) destroy(client);
    });
    work_.reset();
    // A close may take six seconds, and a share consumer five to leave.
    context_->run_for(7s);
    if (!context_->stopped()) broken("context-keeps-running", {"all clients are destroyed"});
    context_->stop();
    runners_.clear();
    site_.book.judge_waiting();
    for (int client = 1; client <= site_.clients_made; ++client) {
      for (const operation* one : site_.book.open(client)) broken("no-outcome", {one->name});
    }
    destroy_context();
  }

  void stop_context() {
    note({"the context is stopped"});
    context_->stop();
    runners_.clear();
    work_.reset();
    for (std::shared_ptr<async_client>& client : clients_) destroy(client);
    destroy_context();
  }

  void destroy_context() {
    site_.executor = site_.strand = nullptr;
    timed({"the context is destroyed"}, 0ms, [this] { context_.reset(); });
  }

  fake_cluster_options options_ = any_cluster();
  program_cluster cluster_{options_};
  std::vector<topic_partition> partitions_ = create_partitions(cluster_, "t", between(1, 2));
  operation_site site_{cluster_};
  std::unique_ptr<asio::io_context> context_ = std::make_unique<asio::io_context>();
  std::optional<asio::executor_work_guard<asio::io_context::executor_type>> work_;
  std::vector<std::jthread> runners_;
  std::vector<std::shared_ptr<async_client>> clients_{static_cast<std::size_t>(between(1, 3))};
  bool may_switch_off_ = false;
  /// While all nodes are stopped: how many creations had been started before.
  std::optional<std::size_t> off_since_;
  millis last_cancellation_{};
  std::vector<std::string> cancelled_while_off_;
  std::vector<std::string> never_sent_;
};

}  // namespace

void run_operations_program() {
  operations_program().run();
}

}  // namespace kafka::test
