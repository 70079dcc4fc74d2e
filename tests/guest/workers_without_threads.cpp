// SPDX-License-Identifier: Apache-2.0
// Clients whose workers cannot be started do the work themselves.
#include <dlfcn.h>
#include <pthread.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <random>
#include <string>

#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

namespace {

std::atomic<bool> is_denied{false};
std::atomic<int> denials{0};

}  // namespace

extern "C" int pthread_create(pthread_t* thread, const pthread_attr_t* how, void* (*run)(void*), void* with) noexcept {
  if (!is_denied)
    return reinterpret_cast<decltype(&pthread_create)>(dlsym(RTLD_NEXT, "pthread_create"))(thread, how, run, with);
  ++denials;
  return EAGAIN;
}

int main() {
  const kafka::fake_cluster cluster;
  kafka::producer sender({.bootstrap_servers = cluster.bootstrap_servers(),
                          .compression = kafka::compression::zstd,
                          .compression_threads = 2});
  kafka::consumer reader({.bootstrap_servers = cluster.bootstrap_servers(), .compression_threads = 2});
  is_denied = true;
  std::string value(100'000, ' ');
  for (std::minstd_rand random(1); char& one : value) one = static_cast<char>(random());
  sender.send({.topic = "t", .value = value});
  if (denials.exchange(0) == 0) return 1;
  reader.assign({{"t", 0, kafka::position::oldest()}});
  const kafka::records polled = reader.poll(std::chrono::minutes(1));
  return polled.size() == 1 && (*polled.begin()).value().view() == value && denials > 0 ? 0 : 2;
}
