// SPDX-License-Identifier: Apache-2.0
// What the stress programs share. Their atomics are relaxed, because any other order would synchronize the threads and
// hide the library's races from the sanitizer.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <random>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "support/wait_until.hpp"

namespace kafka::test::races {

/// New clients send records through a new topic. Thread-safe.
class round {
 public:
  static constexpr std::size_t record_count = 1200;

  /// Over TLS, one such record puts a client under load, so that its workers take over however slow the sanitizer is.
  static constexpr std::size_t huge_bytes = 6'000'000;

  round(std::string servers, std::string ca_file, unsigned number)
      : brokers(std::move(servers)), ca(std::move(ca_file)), name("round-" + std::to_string(number)), number_(number) {}

  const std::string brokers;
  /// The file with the brokers' CA; empty without TLS.
  const std::string ca;
  /// Of the topic, the group and the transactional id.
  const std::string name;

  [[nodiscard]] bool has_tls() const { return !ca.empty(); }

  /// A number below `count`, which is the same for the same `subject` in this round.
  [[nodiscard]] unsigned choose(std::string_view subject, unsigned count) const {
    return static_cast<unsigned>(std::hash<std::string>()(name + std::string(subject)) % count);
  }

  /// Large enough for batches to go to the workers. The record's key is its index.
  [[nodiscard]] std::string value(std::size_t index) const {
    if (has_tls() && index % 600 == 300) return noise().substr(index, huge_bytes);
    if (has_tls() && index % 60 == 0) return noise().substr(index, 100'000);
    return std::string(200 + index % 7 * 300, static_cast<char>('a' + (index + number_) % 26));
  }

  void receive(std::string_view key, std::string_view content) {
    const std::size_t index = std::stoul(std::string(key));
    require(content == value(index), "a record has changed");
    if (!is_received_.at(index).exchange(true, std::memory_order_relaxed))
      received_.fetch_add(1, std::memory_order_relaxed);
  }

  [[nodiscard]] bool is_complete() const { return received_.load(std::memory_order_relaxed) == record_count; }

  /// Calls `observe` again and again until all records have been received.
  void watch(const std::function<void()>& observe) const {
    const auto is_over = [&] {
      observe();
      return is_complete();
    };
    require(wait_until(is_over, std::chrono::minutes(2)), "records are missing");
  }

  /// Calls `send` with each index, from two threads.
  static void send_all(const std::function<void(std::size_t)>& send) {
    const auto send_half = [&](std::size_t first) {
      for (std::size_t index = first; index < record_count; index += 2) send(index);
    };
    const std::jthread other(send_half, 1U);
    send_half(0);
  }

  void require(bool holds, const char* otherwise) const {
    if (holds) return;
    std::fprintf(stderr, "%s: %s\n", name.c_str(), otherwise);
    std::_Exit(1);
  }

 private:
  /// Bytes that stay large when they are compressed.
  static const std::string& noise() {
    static const std::string made = [] {
      std::minstd_rand random(1);
      std::string out(huge_bytes + record_count, ' ');
      std::ranges::generate(out, [&] { return static_cast<char>(random() >> 8U); });
      return out;
    }();
    return made;
  }

  unsigned number_;
  std::array<std::atomic<bool>, record_count> is_received_{};
  std::atomic<std::size_t> received_ = 0;
};

/// Plays several rounds at a time, so that clients start and end while others use the process's workers.
inline int play_rounds(int argc, char** argv, void (*play)(round&)) {
  if (argc != 3 && argc != 4) {
    std::fprintf(stderr, "usage: %s BROKERS SECONDS [CA_FILE]\n", argv[0]);
    return 2;
  }
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(std::stoi(argv[2]));
  std::atomic<unsigned> played = 0;
  std::vector<std::jthread> players(6);
  for (std::jthread& player : players) {
    player = std::jthread([&] {
      do {
        round next(argv[1], argc == 4 ? argv[3] : "", played.fetch_add(1, std::memory_order_relaxed));
        play(next);
      } while (std::chrono::steady_clock::now() < end);
    });
  }
  players.clear();
  std::printf("%s: %u rounds%s\n", argv[0], played.load(), argc == 4 ? " over TLS" : "");
  return 0;
}

}  // namespace kafka::test::races
