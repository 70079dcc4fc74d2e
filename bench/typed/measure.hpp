// SPDX-License-Identifier: Apache-2.0
// What the C++ programs of bench/serdes share. They run in the folder that data.py has filled.
#pragma once

#include <time.h>

#include <algorithm>
#include <fstream>
#include <iostream>
#include <iterator>
#include <stdexcept>
#include <string>
#include <vector>

inline std::string read_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) throw std::runtime_error("cannot read " + path);
  return {std::istreambuf_iterator<char>(file), {}};
}

inline void require_same(const std::string& record, const std::string& left, const std::string& right) {
  if (left != right) throw std::runtime_error(record + " has changed in a conversion");
}

/// Prints the thread's nanoseconds for a call, as the median of 15 rounds with about 5 MB each.
template <class Call>
void measure(const char* who, const std::string& record, const char* what, std::size_t bytes, const Call& call) {
  const auto now = [] {
    timespec time{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return static_cast<double>(time.tv_sec) * 1e9 + static_cast<double>(time.tv_nsec);
  };
  const std::size_t calls = 5'000'000 / (bytes + 100);
  std::vector<double> rounds(15);
  for (double& round : rounds) {
    const double begin = now();
    for (std::size_t at = 0; at < calls; ++at) {
      const auto result = call();
      asm volatile("" : : "r"(&result) : "memory");
    }
    round = (now() - begin) / static_cast<double>(calls);
  }
  std::ranges::sort(rounds);
  std::cout << who << '\t' << record << '\t' << what << '\t' << rounds[rounds.size() / 2] << '\n';
}
