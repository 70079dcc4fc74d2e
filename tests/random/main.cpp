// SPDX-License-Identifier: Apache-2.0
// Runs each seed in a process of its own, several at a time, and reports the promises that were broken.
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "random/failed_seeds.hpp"
#include "random/frame/default_settings.hpp"
#include "random/frame/injection.hpp"
#include "random/frame/seed.hpp"

namespace kafka::test {
namespace {

constexpr const char* usage =
    R"([--parallel] [--defaults] [--jobs N] [--calls | --summary] [--inject BUG KINDS] [FAMILY...]
Runs KAFKA_SIM_SEEDS seeds from KAFKA_SIM_FIRST on, or without KAFKA_SIM_SEEDS as many as fit in KAFKA_RANDOM_SECONDS.
The families take turns. Without KAFKA_SIM_FIRST and KAFKA_SIM_SEEDS, the seeds that once failed run too.
--parallel runs the threads of a seed at the same time, so that a failure may need several runs to appear again
--defaults gives the clients no settings but their brokers, names and callbacks
--jobs N   how many seeds run at a time; by default one for each processor, or one with --parallel
--calls    prints the calls of every seed, not only those of the first seed that breaks each promise
--summary  prints no calls
--inject   tests the checkers: each program gets a bug of frame/injection.hpp, and must break exactly the promises
           in KINDS, which are sorted and separated by commas; only seeds with an opportunity for the bug count
families:)";

constexpr std::uint64_t usual_seeds = is_sanitized ? 70 : 700;
constexpr std::uint64_t usual_parallel_seeds = is_sanitized ? 70 : 245;
constexpr std::uint64_t usual_seeds_with_processes = is_sanitized ? 6 : 30;
/// How many seeds --inject may try for each one that counts.
constexpr std::uint64_t attempts_per_injection = 200;

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text ? std::strtoull(text, nullptr, 10) : otherwise;
}

struct options {
  std::vector<const family*> chosen;
  bool is_parallel = false;
  std::size_t jobs = 0;
  bool prints_all = false;
  bool prints_none = false;
  /// The KINDS of --inject.
  std::string expected;
};

struct attempt {
  const family* of = nullptr;
  std::uint64_t seed = 0;
  int output = -1;
  /// Differs among the seeds that run at the same time.
  std::size_t slot = 0;
};

/// The threads of a seed take turns, which is cheapest on one processor.
void use_one_processor(std::size_t slot) {
  cpu_set_t set;
  if (::sched_getaffinity(0, sizeof set, &set) != 0) return;
  std::vector<std::size_t> allowed;
  for (std::size_t processor = 0; processor < CPU_SETSIZE; ++processor) {
    if (CPU_ISSET(processor, &set)) allowed.push_back(processor);
  }
  CPU_ZERO(&set);
  CPU_SET(allowed[(static_cast<std::size_t>(::getppid()) + slot) % allowed.size()], &set);
  ::sched_setaffinity(0, sizeof set, &set);
}

int checked(int result, const char* call) {
  if (result < 0) throw std::system_error(errno, std::system_category(), call);
  return result;
}

std::string take_output(int descriptor) {
  std::string out(static_cast<std::size_t>(::lseek(descriptor, 0, SEEK_END)), '\0');
  checked(static_cast<int>(::pread(descriptor, out.data(), out.size(), 0)), "pread");
  ::close(descriptor);
  return out;
}

/// The first line of each kind of broken promise.
std::map<std::string, std::string> verdicts_in(const std::string& output, int status) {
  constexpr std::string_view mark = "\nBROKEN ";
  std::map<std::string, std::string> out;
  for (std::size_t at = output.find(mark); at != std::string::npos; at = output.find(mark, at)) {
    at += mark.size();
    out.try_emplace(output.substr(at, output.find(' ', at) - at), output.substr(at, output.find('\n', at) - at));
  }
  if (WIFSIGNALED(status)) {
    const bool is_stuck = WTERMSIG(status) == SIGXCPU || WTERMSIG(status) == SIGALRM;
    const std::string kind = is_stuck ? "stuck" : "crash";
    out[kind] = kind + ": " + ::strsignal(WTERMSIG(status));
  } else if (WEXITSTATUS(status) != 0) {
    out["crash"] = "crash: exit status " + std::to_string(WEXITSTATUS(status));
  }
  return out;
}

/// Empty if the checker has reported exactly the expected kinds.
std::map<std::string, std::string> verdicts_on_checker(const std::map<std::string, std::string>& verdicts,
                                                       const std::string& expected) {
  std::string kinds;
  for (const auto& [kind, words] : verdicts) kinds.append(kinds.empty() ? "" : ",").append(kind);
  if (kinds == expected) return {};
  return {{"checker", "the checker reports '" + kinds + "', not '" + expected + "'"}};
}

class runner {
 public:
  runner(std::string program, options given) : program_(std::move(program)), options_(std::move(given)) {}

  /// Whether seeds ran and all of them passed.
  bool run() {
    const std::uint64_t first = setting("KAFKA_SIM_FIRST", 1);
    const std::chrono::seconds time(std::getenv("KAFKA_SIM_SEEDS") ? 0 : setting("KAFKA_RANDOM_SECONDS", 0));
    std::uint64_t usual = options_.is_parallel ? usual_parallel_seeds : usual_seeds;
    if (options_.chosen.front()->has_processes) usual = usual_seeds_with_processes;
    const std::uint64_t count = time.count() > 0 ? UINT64_MAX : setting("KAFKA_SIM_SEEDS", usual);
    if (planned_bug() != bug::none) return run_with_bug(first, setting("KAFKA_SIM_SEEDS", 1));
    if (!std::getenv("KAFKA_SIM_FIRST") && !std::getenv("KAFKA_SIM_SEEDS")) start_failed_seeds();
    const auto end = std::chrono::steady_clock::now() + time;
    for (std::uint64_t done = 0; done < count && (time.count() == 0 || std::chrono::steady_clock::now() < end);
         ++done) {
      start(first + done);
    }
    while (!running_.empty()) collect();
    summarize();
    return !totals_.empty() && failed_ == 0;
  }

 private:
  struct family_total {
    std::uint64_t seeds = 0;
    double processor_ms = 0;
    std::map<std::string, std::vector<std::uint64_t>> failures;
  };

  bool run_with_bug(std::uint64_t first, std::uint64_t count) {
    for (std::uint64_t done = 0; injected_ < count && done < count * attempts_per_injection; ++done) {
      start(first + done);
      collect();
    }
    summarize();
    std::printf("%zu seeds had the bug\n", injected_);
    return injected_ == count && failed_ == 0;
  }

  void start_failed_seeds() {
    for (const failed_seed& one : failed_seeds) {
      const auto found = std::ranges::find(options_.chosen, one.family, &family::name);
      if (found != options_.chosen.end()) start(**found, one.seed);
    }
  }

  void start(std::uint64_t seed) { start(*options_.chosen[seed % options_.chosen.size()], seed); }

  void start(const family& of, std::uint64_t seed) {
    if (running_.size() == options_.jobs) collect();
    attempt next{&of, seed, checked(::memfd_create("calls", 0), "memfd_create")};
    while (std::ranges::any_of(running_, [&](const auto& other) { return other.second.slot == next.slot; }))
      ++next.slot;
    std::fflush(stdout);
    const pid_t child = checked(::fork(), "fork");
    if (child == 0) {
      ::dup2(next.output, STDOUT_FILENO);
      ::dup2(next.output, STDERR_FILENO);
      // The same descriptors are free in every run of a seed.
      ::close(next.output);
      for (const auto& [other, its] : running_) ::close(its.output);
      if (!options_.is_parallel) use_one_processor(next.slot);
      run_seed(*next.of, seed, options_.is_parallel ? world::threading::parallel : world::threading::serial);
    }
    running_[child] = next;
  }

  void collect() {
    int status = 0;
    rusage used{};
    const attempt ended = running_.extract(checked(::wait4(-1, &status, 0, &used), "wait4")).mapped();
    const std::string output = '\n' + take_output(ended.output);
    family_total& total = totals_[std::string(ended.of->name)];
    ++total.seeds;
    for (const timeval& time : {used.ru_utime, used.ru_stime})
      total.processor_ms += static_cast<double>(time.tv_sec) * 1e3 + static_cast<double>(time.tv_usec) / 1e3;

    auto verdicts = verdicts_in(output, status);
    if (output.find(injection_mark) != std::string::npos) {
      ++injected_;
      verdicts = verdicts_on_checker(verdicts, options_.expected);
    }
    bool is_new = false;
    for (const auto& [kind, words] : verdicts) {
      is_new |= total.failures[kind].empty();
      total.failures[kind].push_back(ended.seed);
    }
    const std::string seed = std::to_string(ended.seed), name(ended.of->name);
    if (options_.prints_all || (is_new && !options_.prints_none))
      std::printf("\nthe calls of %s, seed %s:%s", name.c_str(), seed.c_str(), output.c_str());
    if (verdicts.empty()) return;
    ++failed_;
    for (const auto& [kind, words] : verdicts)
      std::printf("%s, seed %s: %s\n", name.c_str(), seed.c_str(), words.c_str());
    if (options_.prints_none || planned_bug() != bug::none) return;
    std::printf("again: KAFKA_SIM_FIRST=%s KAFKA_SIM_SEEDS=1 %s%s%s %s\n", seed.c_str(), program_.c_str(),
                options_.is_parallel ? " --parallel" : "", has_default_settings ? " --defaults" : "", name.c_str());
  }

  void summarize() {
    std::uint64_t tried = 0;
    for (auto& [name, total] : totals_) {
      tried += total.seeds;
      std::printf("%s: %s seeds, %.1f ms of processor time each\n", name.c_str(), std::to_string(total.seeds).c_str(),
                  total.processor_ms / static_cast<double>(total.seeds));
      for (auto& [kind, seeds] : total.failures) {
        std::ranges::sort(seeds);
        std::string first;
        for (std::size_t at = 0; at < seeds.size() && at < 5; ++at) first.append(" ").append(std::to_string(seeds[at]));
        std::printf("  %s: %zu, first%s\n", kind.c_str(), seeds.size(), first.c_str());
      }
    }
    std::printf("%s seeds passed, %zu failed\n", std::to_string(tried - failed_).c_str(), failed_);
  }

  std::string program_;
  options options_;
  std::map<pid_t, attempt> running_;
  std::map<std::string, family_total> totals_;
  std::size_t failed_ = 0;
  std::size_t injected_ = 0;
};

bool parse(const std::vector<std::string_view>& arguments, options& into) {
  for (std::size_t at = 0; at < arguments.size(); ++at) {
    if (const auto named = std::ranges::find(families(), arguments[at], &family::name); named != families().end()) {
      into.chosen.push_back(&*named);
    } else if (arguments[at] == "--jobs" && at + 1 < arguments.size()) {
      into.jobs = std::strtoul(arguments[++at].data(), nullptr, 10);
      if (into.jobs == 0) return false;
    } else if (arguments[at] == "--parallel") {
      into.is_parallel = true;
    } else if (arguments[at] == "--defaults") {
      has_default_settings = true;
    } else if (arguments[at] == "--inject" && at + 2 < arguments.size()) {
      const std::map<std::string_view, bug> bugs{{"lost", bug::lost},           {"repeated", bug::repeated},
                                                 {"premature", bug::premature}, {"condemned", bug::condemned},
                                                 {"overtaken", bug::overtaken}, {"leaked", bug::leaked},
                                                 {"flooded", bug::flooded}};
      if (!bugs.contains(arguments[++at])) return false;
      plan_bug(bugs.at(arguments[at]));
      into.expected = arguments[++at];
    } else if (arguments[at] == "--calls") {
      into.prints_all = true;
    } else if (arguments[at] == "--summary") {
      into.prints_none = true;
    } else {
      return false;
    }
  }
  if (into.chosen.empty()) {
    for (const family& one : families()) into.chosen.push_back(&one);
  }
  if (into.jobs == 0) into.jobs = into.is_parallel ? 1 : std::max(1U, std::thread::hardware_concurrency());
  return !into.is_parallel || std::ranges::none_of(into.chosen, &family::has_processes);
}

}  // namespace
}  // namespace kafka::test

int main(int argc, char** argv) try {
  using namespace kafka::test;
  options given;
  if (parse({argv + 1, argv + argc}, given)) return runner(argv[0], std::move(given)).run() ? 0 : 1;
  std::string text = usage;
  for (const family& one : families()) text.append(" ").append(one.name);
  std::fprintf(stderr, "usage: %s %s\n", argv[0], text.c_str());
  return 2;
} catch (const std::system_error& failure) {
  std::fprintf(stderr, "%s\n", failure.what());
  return 2;
}
