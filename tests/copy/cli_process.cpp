// SPDX-License-Identifier: Apache-2.0
#include "copy/cli_process.hpp"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <list>
#include <sstream>
#include <thread>

#include "cli/options.hpp"

namespace kafka::test {

cli_process& cli_process::start(words arguments) {
  static std::list<cli_process> all;
  cli_process& started = all.emplace_back();
  started.name = joined({"run ", all.size()});
  std::string text;
  for (const std::string& word : arguments) text.append(" ").append(word);
  note({started.name, " starts:", text});
  started.arguments_ = std::move(arguments);
  std::thread([&started] {
    started.enter();
    started.end(started.run());
  }).detach();
  return started;
}

int cli_process::run() {
  const cli::request wanted = cli::parse_command_line(arguments_);
  if (!wanted.run) {
    broken("usage", {wanted.complaint});
    return 2;
  }
  const int file = ::memfd_create("output", 0);
  cli::interrupts interrupted;
  cli::output out(file);
  cli::context work{out, interrupted, wanted.name};
  try {
    wanted.run(work);
  } catch (const std::exception& thrown) {
    failure = thrown.what();
    write_error(failure + '\n');
  }
  out.flush();
  printed.resize(static_cast<std::size_t>(::lseek(file, 0, SEEK_END)));
  if (::pread(file, printed.data(), printed.size(), 0) < 0) printed.clear();
  ::close(file);
  if (interrupted) return 128 + interrupted.signal();
  return failure.empty() ? 0 : 1;
}

void cli_process::end(int code) {
  if (exit_code) return;
  kill();
  exit_code = code;
  ended = now();
  note({name, code == killed ? " is killed" : joined({" exits with ", code})});
}

void cli_process::interrupt() {
  note({name, " gets SIGINT"});
  send_signal(SIGINT);
}

int cli_process::wait(millis limit) {
  if (!pass_until([this] { return !is_running(); }, limit)) broken("no-progress", {name, " does not end"});
  end();
  return *exit_code;
}

void cli_process::write_error(std::string_view text) {
  if (exit_code) return;
  errors_ += text;
  if (text.ends_with('\n')) text.remove_suffix(1);
  note({name, " says: ", text});
}

bool cli_process::has(std::string_view option) const {
  return std::ranges::count(arguments_, option) > 0;
}

bool cli_process::warned(std::string_view subject, std::string_view cause) const {
  std::istringstream lines(errors_);
  for (std::string text; std::getline(lines, text);) {
    const auto has_phrase = [&text](std::string_view phrase) { return text.find(phrase) != std::string::npos; };
    if (has_phrase("warning: ") && has_phrase(subject) && has_phrase(cause)) return true;
  }
  return false;
}

}  // namespace kafka::test

// The linker directs the calls of fwrite and _exit here.
extern "C" {

std::size_t __real_fwrite(const void* data, std::size_t size, std::size_t count, std::FILE* file);
[[noreturn]] void __real__exit(int code);

std::size_t __wrap_fwrite(const void* data, std::size_t size, std::size_t count, std::FILE* file) {
  using kafka::test::cli_process;
  auto* const own = static_cast<cli_process*>(cli_process::current());
  if (!own || file != stderr) return __real_fwrite(data, size, count, file);
  own->write_error({static_cast<const char*>(data), size * count});
  return count;
}

[[noreturn]] void __wrap__exit(int code) {
  using kafka::test::cli_process;
  auto* const own = static_cast<cli_process*>(cli_process::current());
  if (!own) __real__exit(code);
  own->end(code);
  for (;;) kafka::test::pass(kafka::test::never);
}

}  // extern "C"
