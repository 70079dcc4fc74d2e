// SPDX-License-Identifier: Apache-2.0
// In the copy that scripts/mutants builds, each condition passes through kafka_mutant().
#pragma once

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstdlib>
#include <type_traits>

/// The condition that is disabled; 0: none.
inline const long kafka_mutant_id = std::getenv("MUTANT_ID") ? std::strtol(std::getenv("MUTANT_ID"), nullptr, 10) : 0;

/// One byte for each condition, which all processes of a test share. It is set when disabling would change the value.
inline char* const kafka_mutant_marks = []() -> char* {
  const char* const path = std::getenv("MUTANT_MARKS");
  const int file = path ? ::open(path, O_RDWR) : -1;
  if (file < 0) return nullptr;
  void* const marks = ::mmap(nullptr, static_cast<size_t>(::lseek(file, 0, SEEK_END)), PROT_WRITE, MAP_SHARED, file, 0);
  ::close(file);
  return marks == MAP_FAILED ? nullptr : static_cast<char*>(marks);
}();

constexpr bool kafka_mutant(long id, bool disabled_value, bool value) {
  if (std::is_constant_evaluated() || value == disabled_value) return value;
  if (kafka_mutant_marks) kafka_mutant_marks[id] = 1;
  return id == kafka_mutant_id ? disabled_value : value;
}
