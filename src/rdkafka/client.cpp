// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/client.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <utility>

#include <kafka/error.hpp>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/settings.hpp"
#include "rdkafka/consume/consumer_role.hpp"
#include "rdkafka/mock/mock.hpp"
#include "rdkafka/produce/producer.hpp"
#include "rdkafka/statistics.hpp"
#include "rdkafka/system/system_log.hpp"
#include "rdkafka/system/weak.hpp"

using namespace kafka::rdkafka;

namespace {

/// How many clients there are, for whoever waits for their end.
struct live_clients {
  std::mutex mutex;
  std::condition_variable changed;
  int count = 0;
};

void count_client(int change) {
  auto& all = kafka::per_process<live_clients>();
  {
    const std::lock_guard lock(all.mutex);
    all.count += change;
  }
  all.changed.notify_all();
}

}  // namespace

// In the same object as its caller, or the linker would search the archive for it, and could find the mock cluster.
KAFKA_WEAK std::shared_ptr<rd_kafka_mock_cluster_t> kafka::rdkafka::start_mock_cluster(rd_kafka_t&) {
  throw std::invalid_argument(
      "test.mock.num.brokers needs the mock cluster, which is not linked into this program: call an rd_kafka_mock_* "
      "function, pass `-u rd_kafka_mock_cluster_new` to the linker, or use the shared library");
}

client_instance::client_instance(rd_kafka_type_t what, const rd_kafka_conf_t& settings)
    : cluster_client(what, settings) {
  count_client(1);
}

void client_instance::start(const conf_interceptors& from, bool shares) {
  check_client(*this, shares);
  for (const auto& one : from.on_new) {
    char problem[512] = "";
    const rd_kafka_resp_err_t why = one.call(this, conf.get(), one.opaque, problem, sizeof problem);
    if (why != RD_KAFKA_RESP_ERR_NO_ERROR)
      log(severity::error, "ICFAIL", one.name + ": " + rd_kafka_err2str(why) + " " + problem);
  }
  if (conf->texts.number("test.mock.num.brokers") > 0) mock_ = start_mock_cluster(*this);
  if (brokers().add(mock_ ? mock_->bootstrap_servers : conf->texts.get("metadata.broker.list")) == 0) {
    log(severity::notice, "CONFWARN",
        "No `bootstrap.servers` configured: this client cannot connect to a cluster until brokers are added");
  }
  (void)login().tick(made_at);
  if (type == RD_KAFKA_PRODUCER) {
    role = std::make_unique<producer>(*this);
  } else if (!shares) {
    role = std::make_unique<consumer_role>(*this);
  }
  role->start();
  if (conf->on_background_event || wants(RD_KAFKA_EVENT_BACKGROUND)) start_background();
  timer_ = kafka::system::thread([this] { keep_time(); });
  log(severity::debug, "INIT",
      "asio-kafka as librdkafka v" + std::string(rd_kafka_version_str()) + ": " + name +
          " initialized (builtin.features " + conf->texts.get("builtin.features") + ", debug " +
          conf->texts.get("debug") + ")");
}

client_instance::~client_instance() {
  is_over_ = true;
  tick_soon();
  if (timer_.joinable()) timer_.join();
  // Admin calls end first, so that the background thread can still serve their results.
  end_admin_calls();
  has_last_results_ = true;
  background->interrupt();
  if (kafka::system::thread serving = (static_cast<void>(std::lock_guard(starting_)), std::move(background_thread_));
      serving.joinable())
    serving.join();
  end_admin_calls();
  if (consumer_role* const consumer = consumer_of(*this)) consumer->end_queries();
  wait_for_calls();
  login().end();
  role->end();
  brokers().end();
  for (const queue_ptr& one : {main, background, logs}) one->close();
  role = std::make_unique<client_role>();
  release_admin_engine();
  mock_.reset();
  count_client(-1);
}

bool client_instance::wait_for_all(kafka::steady_time end) {
  auto& all = per_process<live_clients>();
  std::unique_lock lock(all.mutex);
  return all.changed.wait_until(lock, end, [&] { return all.count == 0; });
}

// --- threads

void client_instance::start_background() {
  const std::lock_guard lock(starting_);
  if (is_over_ || background_thread_.joinable()) return;
  background_thread_ = kafka::system::thread([this] { serve_background(); });
}

void client_instance::serve_background() {
  const announced_thread announced(*this, RD_KAFKA_THREAD_BACKGROUND, "background");
  rd_kafka_queue_t from{background, this};
  while (true) {
    const bool is_last = has_last_results_;
    op_ptr next(rd_kafka_queue_poll(&from, is_last ? 0 : -1));
    if (!next && is_last) return;
    if (!next) continue;
    const bool has_callback = next->type() == RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH && conf->on_token_needed;
    if (conf->on_background_event && !has_callback) {
      conf->on_background_event(this, next.release(), conf->opaque);
    } else {
      next->serve();
    }
  }
}

void client_instance::keep_time() {
  const announced_thread announced(*this, RD_KAFKA_THREAD_MAIN, "main");
  const auto period = std::chrono::milliseconds(conf->texts.number("statistics.interval.ms"));
  kafka::steady_time statistics_at = period.count() > 0 ? made_at + period : kafka::never;
  while (!is_over_) {
    const kafka::steady_time now = std::chrono::steady_clock::now();
    if (statistics_at <= now) {
      statistics_at += period * (1 + (now - statistics_at) / period);
      emit_statistics();
    }
    wait_for_tick(std::min({now + std::chrono::hours(1), statistics_at, login().tick(now), role->tick(now)}));
  }
}

void client_instance::emit_statistics() {
  const auto call = [this](notice_op& op) {
    if (!conf->on_statistics) return;
    const std::string_view text = op.text();
    char* const copy = copy_text(text);
    // With 1, the application keeps the text, and frees it later.
    if (conf->on_statistics(this, copy, text.size(), conf->opaque) != 1) std::free(copy);
  };
  main->push(std::make_unique<notice_op>(RD_KAFKA_EVENT_STATS, RD_KAFKA_RESP_ERR_NO_ERROR, statistics_of(*this), call));
}
