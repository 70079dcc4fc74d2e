// SPDX-License-Identifier: Apache-2.0
// Exit codes: 0 success (also when standard output was closed early, as by `| head`), 1 failure, 2 usage error, 130
// after Ctrl-C, 143 after SIGTERM, 129 after SIGHUP. The verifiable commands return 1 instead of 2, like Kafka's own
// tools. `apply --dry-run` returns 3 for drift. Data goes to standard output, everything else to standard error.
#include <cstdio>
#include <exception>

#include <kafka/error.hpp>

#include "cli/options.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/exit_status.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr int failed = 1;
constexpr int usage = 2;

int complain(const char* what, int code) {
  write_message("kafka-cli: " + visible(what) + '\n');
  return code;
}

/// Whether a setting is invalid, which is a usage error. A file of keys or certificates that cannot be read is none.
bool is_misprint(const error& failure) {
  return failure == client_errc::invalid_config && !failure.concerns_file();
}

/// Runs `step`, prints what it throws, and returns the exit code. `name` is the name of the command.
int guarded(const std::string& name, const std::function<void()>& step, const interrupts& interrupted) {
  try {
    step();
    return 0;
  } catch (const closed_pipe&) {
    if (interrupted.output_closed())
      complain((name + ": interrupted: the output is incomplete because its reader stopped reading").c_str(), 0);
    return 0;
  } catch (const exit_status& status) {
    return status.code;
  } catch (const usage_error& wrong) {
    return complain(wrong.what(), usage);
  } catch (const error& failure) {
    // The signal closed the client, and the exit code reports that.
    if (interrupted && failure == client_errc::closed) return failed;
    return complain((name + ": " + failure.what()).c_str(), is_misprint(failure) ? usage : failed);
  } catch (const std::exception& failure) {
    return complain((name + ": " + failure.what()).c_str(), failed);
  }
}

int run(const request& wanted) {
  interrupts interrupted;
  output out(output_descriptor);
  context work{out, interrupted, wanted.name};
  const int code = guarded(wanted.name, [&] { wanted.run(work); }, interrupted);
  // What was read before a failure is still valid output.
  const int written = guarded(wanted.name, [&] { out.flush(); }, interrupted);
  if (interrupted) return 128 + interrupted.signal();
  return code != 0 ? code : written;
}

int main_of(const std::vector<std::string>& args) {
  const request wanted = parse_command_line(args);
  if (wanted.quiet) silence_notices();
  if (wanted.run) return run(wanted);
  std::fputs(wanted.answer.c_str(), stdout);
  std::fputs(wanted.complaint.c_str(), stderr);
  return wanted.complaint.empty() ? 0 : wanted.complaint_code;
}

}  // namespace
}  // namespace kafka::cli

int main(int argc, char** argv) {
  try {
    return kafka::cli::main_of(kafka::cli::start_process(argc, argv));
  } catch (const std::exception& failure) {
    return kafka::cli::complain(failure.what(), kafka::cli::failed);
  }
}
