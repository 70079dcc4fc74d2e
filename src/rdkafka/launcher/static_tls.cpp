// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/launcher/static_tls.hpp"

#include <gnu/libc-version.h>
#include <sys/auxv.h>
#include <unistd.h>

#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>

namespace kafka::launcher {

namespace {

constexpr char tunable[] = "glibc.rtld.optional_static_tls=";
constexpr std::size_t default_of_tunable = 512;
/// How much of glibc's reserve may be used here. The rest is for libraries that the program opens later.
constexpr std::size_t spare_bytes = 512;

bool has_tunable() {
  return strverscmp(gnu_get_libc_version(), "2.32") >= 0;
}

std::size_t tuned_size(const char* tunables) {
  std::size_t size = default_of_tunable;
  for (const char* at = tunables; (at = std::strstr(at, tunable));) {  // the last one counts
    at += sizeof tunable - 1;
    size = std::strtoul(at, nullptr, 0);
  }
  return size;
}

/// The path by which the program was started, which names the process; for a script, the path of its interpreter.
const char* program_path(char (&resolved)[PATH_MAX]) {
  if (!realpath("/proc/self/exe", resolved)) return nullptr;
  const auto* const given = reinterpret_cast<const char*>(getauxval(AT_EXECFN));
  char other[PATH_MAX];
  return given && realpath(given, other) && std::strcmp(other, resolved) == 0 ? given : resolved;
}

}  // namespace

std::size_t static_tls_of(const elf_file& library) {
  // The code of another file may need it, too. Without the tunable, counting too much would switch the auditor off.
  return has_tunable() || library.asks_for_static_tls() ? library.tls_size() : 0;
}

void reserve_static_tls(std::size_t bytes, char** arguments) {
  const char* const inherited = std::getenv("GLIBC_TUNABLES");
  const char* const tunables = inherited ? inherited : "";
  const bool is_tunable = has_tunable();
  if (bytes <= spare_bytes + (is_tunable ? tuned_size(tunables) : default_of_tunable)) return;
  // Where the loader itself is the program, as below ldd, its options are no longer among the arguments.
  if (getauxval(AT_BASE) == 0) return;
  char resolved[PATH_MAX];
  const char* const program = program_path(resolved);
  if (!program) return;
  if (is_tunable) {
    char* larger = nullptr;
    if (asprintf(&larger, "%s%s%s%zu", tunables, *tunables ? ":" : "", tunable, bytes + default_of_tunable) < 0) return;
    if (setenv("GLIBC_TUNABLES", larger, 1) != 0) return;
  } else {
    dprintf(STDERR_FILENO,
            "asio-kafka-run: %s needs more thread-local storage than glibc %s provides with LD_AUDIT, so asio-kafka "
            "replaces only the system's librdkafka, not bundled copies.\n",
            program, gnu_get_libc_version());
    if (!std::getenv("LD_AUDIT") || unsetenv("LD_AUDIT") != 0) return;
  }
  execv(program, arguments);
}

}  // namespace kafka::launcher
