// SPDX-License-Identifier: Apache-2.0
// Creating each kind of client in a process that has run out of file descriptors or threads.
#include <dlfcn.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <cerrno>
#include <functional>
#include <string>
#include <system_error>

#include <kafka/async.hpp>
#include <kafka/async_registry.hpp>
#include <kafka/diagnosis.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#if KAFKA_TEST_RDKAFKA
#include <librdkafka/rdkafka.h>
#endif

#include "support/catch.hpp"

namespace {

/// How many more threads this one may start; negative: any number. RLIMIT_NPROC would not apply to root.
int& threads_left() {
  thread_local int left = -1;
  return left;
}

}  // namespace

// NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name)
extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*run)(void*),
                              void* argument) {
  if (threads_left() == 0) return EAGAIN;
  if (threads_left() > 0) --threads_left();
  return reinterpret_cast<decltype(&pthread_create)>(::dlsym(RTLD_NEXT, "pthread_create"))(thread, attributes, run,
                                                                                           argument);
}

namespace kafka {
namespace {

constexpr std::errc no_descriptor = std::errc::too_many_files_open;
constexpr std::errc no_thread = std::errc::resource_unavailable_try_again;

/// While this exists, at most `left` more descriptors or threads are available.
class shortage {
 public:
  shortage(std::errc of, int left) {
    ::getrlimit(RLIMIT_NOFILE, &before_);
    if (of == no_thread) {
      threads_left() = left;
      return;
    }
    const int lowest_free = ::dup(STDOUT_FILENO);
    ::close(lowest_free);
    const rlimit few{static_cast<rlim_t>(lowest_free + left), before_.rlim_max};
    ::setrlimit(RLIMIT_NOFILE, &few);
  }
  shortage(const shortage&) = delete;
  shortage& operator=(const shortage&) = delete;
  ~shortage() {
    threads_left() = -1;
    ::setrlimit(RLIMIT_NOFILE, &before_);
  }

 private:
  rlimit before_{};
};

/// Allows one more of the resource each time, until `create` succeeds. Before that, it must throw an `Error`.
template <class Error = error>
void check_creation(std::errc lacking, const std::function<void()>& create) {
  for (int left = 0; left < 50; ++left) {
    CAPTURE(left);
    try {
      const shortage few(lacking, left);
      create();
    } catch (const Error& failure) {
      CHECK(failure.code() == lacking);
      continue;
    }
    CHECK(left > 0);
    return;
  }
  FAIL("it never succeeds");
}

struct stopped_cluster {
  stopped_cluster() { cluster.stop_node(1); }

  fake_cluster cluster;
  const std::string address = cluster.bootstrap_servers();
  const producer_config producing{.bootstrap_servers = address, .transactional_id = "id"};
  const consumer_config consuming{.bootstrap_servers = address, .group_id = "g"};
  const admin_config administering{.bootstrap_servers = address};
  const registry::config registering{.url = "http://" + address};
};

TEST_CASE_METHOD(stopped_cluster, "a blocking client that gets no descriptor or thread throws kafka::error") {
  const std::errc lacking = GENERATE(as<std::errc>(), no_descriptor, no_thread);
  check_creation(lacking, [&] { const producer client(producing); });
  check_creation(lacking, [&] { const consumer client(consuming); });
  check_creation(lacking, [&] { const share_consumer client(consuming); });
  check_creation(lacking, [&] { const admin client(administering); });
  check_creation(lacking, [&] {
    const transactional_processor client({.consumer = consuming, .producer = producing, .topics = {"t"}});
  });
}

template <class Client, class Config>
void check_on_new_context(const Config& config) {
  check_creation(no_descriptor, [&] {
    boost::asio::io_context context;
    const Client client(context.get_executor(), config);
    context.poll();
  });
}

TEST_CASE_METHOD(stopped_cluster, "an asynchronous client whose context gets no descriptor throws kafka::error") {
  check_on_new_context<async::producer>(producing);
  check_on_new_context<async::consumer>(consuming);
  check_on_new_context<async::share_consumer>(consuming);
  check_on_new_context<async::admin>(administering);
}

TEST_CASE_METHOD(stopped_cluster, "a schema registry client that gets no descriptor or thread throws kafka::error") {
  for (const std::errc lacking : {no_descriptor, no_thread}) {
    check_creation(lacking, [&] { const registry::client client(registering); });
  }
  check_on_new_context<registry::async_client>(registering);
}

TEST_CASE_METHOD(stopped_cluster, "diagnose throws kafka::error if its event loop gets no descriptor") {
  check_creation(no_descriptor, [&] { (void)diagnose(administering, {}, [](const finding&) {}); });
}

TEST_CASE("a fake cluster that gets no descriptor or thread throws std::system_error") {
  for (const std::errc lacking : {no_descriptor, no_thread}) {
    check_creation<std::system_error>(lacking, [] { const fake_cluster cluster({.nodes = 2}); });
  }
}

#if KAFKA_TEST_RDKAFKA
TEST_CASE_METHOD(stopped_cluster, "rd_kafka_new returns null and the reason if it gets no descriptor or thread") {
  const std::errc lacking = GENERATE(as<std::errc>(), no_descriptor, no_thread);
  const rd_kafka_type_t type = GENERATE(RD_KAFKA_PRODUCER, RD_KAFKA_CONSUMER);
  check_creation<std::system_error>(lacking, [&] {
    rd_kafka_conf_t* const conf = rd_kafka_conf_new();
    rd_kafka_conf_set(conf, "bootstrap.servers", address.c_str(), nullptr, 0);
    rd_kafka_conf_set(conf, "group.id", "g", nullptr, 0);
    rd_kafka_conf_set(conf, "log_level", "0", nullptr, 0);
    rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_BACKGROUND);
    std::array<char, 512> text{};
    if (rd_kafka_t* const client = rd_kafka_new(type, conf, text.data(), text.size())) return rd_kafka_destroy(client);
    rd_kafka_conf_destroy(conf);
    CHECK_THAT(text.data(), Catch::Contains(std::make_error_code(lacking).message()));
    throw std::system_error(std::make_error_code(lacking));
  });
}
#endif

}  // namespace
}  // namespace kafka
