// SPDX-License-Identifier: Apache-2.0
// Runs each cell in a process of its own, and compares the guarantees that it breaks with the exceptions.
#include <malloc.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <iostream>
#include <map>
#include <set>
#include <system_error>

#include "guarantees/cell.hpp"
#include "guarantees/combinations.hpp"
#include "guarantees/promises.hpp"
#include "random/world/world.hpp"

namespace kafka::test {
namespace {

constexpr const char* usage =
    R"(usage: guarantees [--list | --trace] [--seed N] [--part K N] [--then EVENT] [--fresh SECONDS] [WORD...]
Runs the cells whose scenario, way, mode and event include all WORDs. A WORD may list alternatives with commas.
The WORDs `usual` and `varied` select by the variants. A variant's name, such as 3.9, applies it to the usual cells.
Some ways meet each event in only one mode, unless a WORD names the way.
--list    prints the names of the cells instead
--trace   prints what happens in each cell
--seed N  lets the threads take their turns in another order
--part    runs the K-th of N parts, counted from 1; the cells of a way are in the same part
--then    adds a second event to the usual cells
--fresh   for this long, lets the seeds from N on each draw a cell, its variants and a second event
)";

constexpr std::chrono::nanoseconds virtual_time_max = 2h;
/// For loops without a wait, and for waits that the scheduler does not know.
constexpr rlim_t processor_seconds_max = 120;
constexpr unsigned real_seconds_max = 600;

struct options {
  std::vector<std::string_view> words;
  bool lists = false;
  bool traces = false;
  std::uint64_t seed = 1;
  std::size_t part = 1;
  std::size_t parts = 1;
  unsigned variants = 0;
  std::string_view second_event;
  std::chrono::seconds fresh_time{};

  [[nodiscard]] bool varies_cells() const { return variants != 0 || !second_event.empty() || fresh_time > 0s; }
};

bool has_item(std::string_view list, std::string_view item) {
  return (',' + std::string(list) + ',').find(',' + std::string(item) + ',') != std::string::npos;
}

std::vector<std::string_view> names_of_variants(unsigned variants) {
  std::vector<std::string_view> out;
  for (; variants != 0; variants &= variants - 1) out.push_back(variant_names[std::countr_zero(variants)]);
  return out;
}

/// Whether one of the alternatives in `word` describes the cell.
bool matches(const cell& one, std::string_view word) {
  std::vector<std::string_view> names = names_of_variants(one.variants);
  names.insert(names.end(), {one.scenario, one.way, one.mode, one.event, one.second_event,
                             one.variants == one.usual ? "usual" : "varied"});
  return std::ranges::any_of(names, [&](std::string_view name) { return has_item(word, name); });
}

std::vector<cell> chosen_cells(const options& given) {
  std::vector<cell> all;
  for (const std::vector<cell>& usual : {consuming_cells(), periodic_cells(), sending_cells()}) {
    all.insert(all.end(), usual.begin(), usual.end());
    if (!given.varies_cells()) std::ranges::move(pairwise_cells(usual), std::back_inserter(all));
  }
  std::map<std::string_view, std::size_t> way_numbers;
  for (const cell& one : all) way_numbers.try_emplace(one.way, way_numbers.size());
  std::erase_if(all, [&](const cell& one) {
    const auto names_way = [&](std::string_view word) { return has_item(word, one.way); };
    if (one.is_optional && given.fresh_time == 0s && std::ranges::none_of(given.words, names_way)) return true;
    return way_numbers[one.way] % given.parts != given.part - 1 ||
           !std::ranges::all_of(given.words, [&](std::string_view word) { return matches(one, word); });
  });
  std::vector<cell> out;
  for (cell& one : all) {
    if (auto varied = varied_cell(std::move(one), given.variants, given.second_event))
      out.push_back(std::move(*varied));
  }
  return out;
}

[[noreturn]] void run_in_child(const cell& one, std::uint64_t seed) {
  const rlimit processor_time{processor_seconds_max, processor_seconds_max + 1};
  ::setrlimit(RLIMIT_CPU, &processor_time);
  ::alarm(real_seconds_max);
  // The threads take turns, which is cheapest on one processor and with one arena.
  cpu_set_t processors;
  CPU_ZERO(&processors);
  CPU_SET(static_cast<std::size_t>(std::max(0, ::sched_getcpu())), &processors);
  ::sched_setaffinity(0, sizeof processors, &processors);
  ::mallopt(M_ARENA_MAX, 1);
  world::enter(seed, world::threading::serial, virtual_time_max.count(), [] {
    broken("the cell", "it does not end");
    end_cell();
  });
  one.run(one);
  ::_exit(1);
}

/// Returns what the cell has printed.
std::string trace_of(const cell& one, std::uint64_t seed) {
  // A pipe would wake this process for each line.
  const int file = ::memfd_create("trace", 0);
  std::cout.flush();
  const pid_t child = file >= 0 ? ::fork() : -1;
  if (child < 0) throw std::system_error(errno, std::system_category(), "cannot start a cell");
  if (child == 0) {
    ::dup2(file, STDOUT_FILENO);
    ::dup2(file, STDERR_FILENO);
    run_in_child(one, seed);
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  ::lseek(file, 0, SEEK_SET);
  std::string out;
  char piece[65'536];
  for (ssize_t size = 0; (size = ::read(file, piece, sizeof piece)) > 0;)
    out.append(piece, static_cast<std::size_t>(size));
  ::close(file);
  if (WIFSIGNALED(status)) return text(out, '\n', broken_mark, "the cell: ", ::strsignal(WTERMSIG(status)), '\n');
  return status == 0 ? out : text(out, '\n', broken_mark, "the cell: exit status ", WEXITSTATUS(status), '\n');
}

/// The first reason for each broken guarantee.
std::map<std::string, std::string> verdicts_in(const std::string& trace) {
  std::map<std::string, std::string> out;
  std::istringstream lines(trace);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with(broken_mark)) continue;
    const std::size_t colon = line.find(':');
    out.try_emplace(line.substr(broken_mark.size(), colon - broken_mark.size()), line.substr(colon + 2));
  }
  return out;
}

const exception* exception_for(const cell& one, std::string_view broken_guarantee) {
  for (const exception& known : exceptions) {
    if (known.guarantee == broken_guarantee && known.way == one.way && (known.only.empty() || matches(one, known.only)))
      return &known;
  }
  return nullptr;
}

/// The arguments that select only this cell.
std::string name_of(const cell& one) {
  std::string out = text(one.scenario, ' ', one.way, ' ', one.mode, ' ', one.event);
  if (!one.second_event.empty()) out += text(" --then ", one.second_event);
  for (const std::string_view name : names_of_variants(one.variants & ~one.usual)) out += text(' ', name);
  return one.variants == one.usual ? out + " usual" : out;
}

/// Prints the exceptions of these cells' ways that no cell has needed, and returns their number.
std::size_t report_unneeded(const std::vector<cell>& cells, const std::set<const exception*>& needed) {
  std::size_t count = 0;
  for (const exception& known : exceptions) {
    if (needed.contains(&known) || std::ranges::find(cells, known.way, &cell::way) == cells.end()) continue;
    std::cout << "FAILED " << known.way << " keeps " << known.guarantee << " in all cells: remove the exception\n";
    ++count;
  }
  return count;
}

/// Prints the broken guarantees that are no exceptions, and adds the others to `needed`.
bool passes(const cell& one, std::string_view program, const options& given, std::set<const exception*>& needed) {
  const std::string trace = trace_of(one, given.seed);
  if (given.traces) std::cout << "--- " << name_of(one) << '\n' << trace;
  bool has_failed = false;
  for (const auto& [name, reason] : verdicts_in(trace)) {
    if (const exception* known = exception_for(one, name)) {
      needed.insert(known);
    } else {
      std::cout << "FAILED " << name_of(one) << ": " << name << ": " << reason << '\n';
      has_failed = true;
    }
  }
  if (has_failed)
    std::cout << "  again: " << program << " --trace --seed " << given.seed << ' ' << name_of(one) << '\n';
  return !has_failed;
}

bool run_fresh_seeds(const std::vector<cell>& cells, std::string_view program, options given) {
  std::set<const exception*> needed;
  std::size_t passed = 0, failed = 0;
  const auto end = std::chrono::steady_clock::now() + given.fresh_time;
  for (; std::chrono::steady_clock::now() < end; ++given.seed)
    ++(passes(drawn_cell(cells, given.variants, given.seed), program, given, needed) ? passed : failed);
  std::cout << passed << " seeds passed, " << failed << " failed\n";
  return failed == 0;
}

bool run_cells(std::string_view program, const options& given) {
  const std::vector<cell> cells = chosen_cells(given);
  if (cells.empty()) throw std::invalid_argument("no cell matches");
  if (given.lists) {
    for (const cell& one : cells) std::cout << name_of(one) << '\n';
    return true;
  }
  if (given.fresh_time > 0s) return run_fresh_seeds(cells, program, given);
  std::set<const exception*> needed;
  std::size_t failed = 0;
  for (const cell& one : cells) failed += !passes(one, program, given, needed);
  std::cout << failed << " of " << cells.size() << " cells failed\n";
  if (given.words.empty() && !given.varies_cells()) failed += report_unneeded(cells, needed);
  return failed == 0;
}

bool parse(const std::vector<std::string_view>& arguments, options& into) {
  for (std::size_t at = 0; at < arguments.size(); ++at) {
    const auto number = [&] { return ++at < arguments.size() ? std::strtoul(arguments[at].data(), nullptr, 10) : 0; };
    if (arguments[at] == "--list") {
      into.lists = true;
    } else if (arguments[at] == "--trace") {
      into.traces = true;
    } else if (arguments[at] == "--seed") {
      into.seed = number();
    } else if (arguments[at] == "--part") {
      into.part = number();
      into.parts = number();
    } else if (arguments[at] == "--then" && at + 1 < arguments.size()) {
      into.second_event = arguments[++at];
    } else if (arguments[at] == "--fresh") {
      into.fresh_time = std::chrono::seconds(number());
      if (into.fresh_time <= 0s) return false;
    } else if (const auto* name = std::ranges::find(variant_names, arguments[at]); name != std::end(variant_names)) {
      into.variants = changed(into.variants, 1U << static_cast<unsigned>(name - variant_names));
    } else if (arguments[at].starts_with('-')) {
      return false;
    } else {
      into.words.push_back(arguments[at]);
    }
  }
  return into.part >= 1 && into.part <= into.parts;
}

}  // namespace
}  // namespace kafka::test

int main(int argc, char** argv) try {
  kafka::test::options given;
  if (kafka::test::parse({argv + 1, argv + argc}, given)) return kafka::test::run_cells(argv[0], given) ? 0 : 1;
  std::cerr << kafka::test::usage;
  return 2;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 2;
}
