// SPDX-License-Identifier: Apache-2.0
// The auditor (rtld-audit(7)) that asio-kafka-run gives to glibc's loader. Whenever a process asks for a copy of
// librdkafka, the loader opens the librdkafka.so.1 beside this file instead. The copy is never mapped, and a process
// that asks for none loads nothing.
//
// This runs inside the loader, under its lock, with a C library of its own whose locale is set up for the first thread
// only. It therefore uses no C++ runtime, and after the start only system calls and functions on bytes.
#include <dlfcn.h>
#include <fcntl.h>
#include <gnu/libc-version.h>
#include <link.h>
#include <sys/uio.h>
#include <unistd.h>

#include <climits>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <string_view>

#include "rdkafka/launcher/elf_file.hpp"
#include "rdkafka/launcher/static_tls.hpp"

namespace kafka::launcher {

namespace {

using std::string_view;

/// Every copy of librdkafka has this function.
constexpr string_view entry_point = "rd_kafka_new";
/// The name of librdkafka's threads, by which a copy without symbols is recognized.
constexpr string_view thread_name = "rdk:broker%";

char library[PATH_MAX];  // ours
char report[PATH_MAX];   // the file of --check, or empty
char** arguments = nullptr;
bool is_starting = true;         // no code of the program has run
bool overrides_modules = false;  // our library is in the global scope, before whatever is loaded from now on
bool has_slow_calls = false;     // before glibc 2.35, an auditor sends every lazily bound call through the loader
std::size_t static_tls = 0;

string_view file_name(string_view path) {
  path.remove_prefix(path.rfind('/') + 1);
  return path;
}

bool remove_suffix(string_view& text, string_view suffix) {
  if (!text.ends_with(suffix)) return false;
  text.remove_suffix(suffix.size());
  return true;
}

/// librdkafka.so and librdkafka.so.1, also with the hash that wheels add, as in librdkafka-0a1b2c3d.so.1.
bool is_usual_name(string_view name) {
  constexpr std::size_t hash_size = 8;
  if (!remove_suffix(name, ".so.1") && !remove_suffix(name, ".so")) return false;
  const std::size_t dash = name.find_last_not_of("0123456789abcdef");
  if (dash != string_view::npos && name[dash] == '-' && name.size() - dash - 1 == hash_size) {
    name.remove_suffix(hash_size + 1);
  }
  return name == "librdkafka";
}

/// A copy with another name, such as centos8-librdkafka.so. The function tells it from librdkafka++ and from wrappers
/// with similar names.
bool is_renamed_copy(string_view name, const elf_file& file) {
  const auto is_similar = [](string_view each) {
    return each.find("librdkafka") != string_view::npos && each.find("librdkafka++") == string_view::npos;
  };
  return (is_similar(name) || is_similar(file.soname())) && file.exports(entry_point);
}

iovec part(string_view text) {
  return {const_cast<char*>(text.data()), text.size()};
}

/// Appends a line for --check: an event, which asio-kafka-run evaluates, and a text for the user.
void record(string_view event, string_view subject, string_view text) {
  if (!*report) return;
  const int file = open(report, O_WRONLY | O_APPEND | O_CLOEXEC | O_NOFOLLOW);
  if (file < 0) return;
  char program[PATH_MAX];
  const ssize_t length = readlink("/proc/self/exe", program, sizeof program);
  const iovec line[] = {part(event), part(" "),     part({program, length < 0 ? 0 : static_cast<std::size_t>(length)}),
                        part(": "),  part(subject), part(text),
                        part("\n")};
  [[maybe_unused]] const ssize_t written = writev(file, line, sizeof line / sizeof *line);
  close(file);
}

/// Names the functions of a newer librdkafka that a program or module needs. The loader names only one, does not
/// mention asio-kafka, and may not notice before the first call, which then ends the process.
void warn_of_missing_functions(const link_map& user) {
  const elf_file file(*user.l_name ? user.l_name : "/proc/self/exe");
  const elf_file ours(library);
  if (!ours.exports(entry_point)) return;  // it cannot be read
  const string_view subject = *user.l_name ? user.l_name : "the program";
  std::size_t index = 0;
  for (string_view name = file.next_import(index); !name.empty(); name = file.next_import(index)) {
    if (!name.starts_with("rd_kafka_") || ours.exports(name)) continue;
    const iovec line[] = {part("asio-kafka-run: "), part(subject), part(" needs "), part(name),
                          part(", which asio-kafka lacks: upgrade asio-kafka, or use an older binding\n")};
    [[maybe_unused]] const ssize_t written = writev(STDERR_FILENO, line, sizeof line / sizeof *line);
  }
}

/// Confluent's module for Node contains librdkafka, and calls it through the loader. Node looks up none of its
/// functions in the module, so all calls reach a library that is in the global scope first. For other modules that is
/// unknown, and takes --preload.
void override_node_module(const elf_file& module) {
  if (overrides_modules || !module.lets_override(entry_point)) return;
  overrides_modules = dlmopen(LM_ID_BASE, library, RTLD_NOW | RTLD_GLOBAL) != nullptr;
}

bool is_ours(const char* path, const elf_file& file) {
  // The loader may keep the path at which it looked for a copy that was replaced.
  const string_view name = file_name(path);
  return is_usual_name(name) || (!name.ends_with(".node") && is_renamed_copy(name, file));
}

void record_copy_in(const char* path, const elf_file& file) {
  if (!file.exports(entry_point) && !file.contains(thread_name)) return;
  if (!*path) {
    record("kept", "the executable", " still uses its built-in librdkafka: link it with the shared library");
  } else if (!file.lets_override(entry_point)) {
    record("kept", path, " still uses its built-in librdkafka: link it with the shared library");
  } else if (overrides_modules) {
    record("replaced", path, " has a built-in librdkafka, but calls asio-kafka");
  } else {
    record("kept", path, " still uses its built-in librdkafka: try --preload");
  }
}

/// glibc passes a library's constructors the arguments of main.
[[gnu::constructor]] void keep_arguments(int, char** given) {
  arguments = given;
}

bool find_library() {
  constexpr string_view name = "librdkafka.so.1";
  Dl_info self;
  if (dladdr(library, &self) == 0) return false;
  const std::size_t folder = std::strlen(self.dli_fname) - file_name(self.dli_fname).size();
  if (folder + name.size() >= sizeof library) return false;
  std::memcpy(library, self.dli_fname, folder);
  std::memcpy(library + folder, name.data(), name.size());
  return true;
}

}  // namespace

#pragma GCC visibility push(default)
extern "C" {

unsigned la_version(unsigned) {
  // A copy: servers overwrite their environment with the title of the process.
  const char* const named = std::getenv("ASIO_KAFKA_REPORT");
  if (named && std::strlen(named) < sizeof report) std::strcpy(report, named);
  const char* const binds_now = std::getenv("LD_BIND_NOW");
  has_slow_calls = strverscmp(gnu_get_libc_version(), "2.35") < 0 && !(binds_now && *binds_now);
  return find_library() ? 1 : 0;  // every glibc accepts the first version, which has all that is used here
}

/// Called with the name that was asked for, and then with each path at which the loader looks for it. The
/// cookie has the address of the link map of the file that asks.
char* la_objsearch(const char* path, std::uintptr_t* cookie, unsigned) {
  const string_view name = file_name(path);
  bool is_copy = is_usual_name(name);
  if (!is_copy && std::strchr(path, '/')) {
    const elf_file file(path);
    if (name.ends_with(".node")) {
      override_node_module(file);
    } else {
      is_copy = is_renamed_copy(name, file);
    }
  }
  if (!is_copy) return const_cast<char*>(path);
  if (std::strcmp(path, library) != 0) record("replaced", path, " is replaced");
  warn_of_missing_functions(*reinterpret_cast<const link_map*>(*cookie));
  return library;
}

unsigned la_objopen(link_map* object, Lmid_t, std::uintptr_t*) {
  if (!is_starting && !*report) return 0;
  const char* const path = object->l_name;         // empty for the executable
  if (*path && !std::strchr(path, '/')) return 0;  // the kernel's vDSO, which is no file
  const elf_file file(*path ? path : "/proc/self/exe");
  if (is_starting && *path) reserve_static_tls(static_tls += static_tls_of(file), arguments);
  if (!*report) return 0;
  if (is_ours(path, file)) {
    overrides_modules = overrides_modules || is_starting;
    record("loaded", library, " is loaded");
    if (has_slow_calls) record("note", "this glibc", " slows down calls between libraries: set LD_BIND_NOW=1");
  } else if (file_name(path) != "asio-kafka-audit.so") {
    record_copy_in(path, file);
  }
  return 0;
}

void la_activity(std::uintptr_t*, unsigned activity) {
  if (activity == LA_ACT_CONSISTENT) is_starting = false;
}
}
#pragma GCC visibility pop

}  // namespace kafka::launcher
