// SPDX-License-Identifier: Apache-2.0
// Reads the dynamic symbols of a library or program before the loader maps it.
#pragma once

#include <link.h>

#include <cstddef>
#include <string_view>

namespace kafka::launcher {

/// A file that cannot be read, is damaged, or is for another word size has no soname and no symbols.
class elf_file {
 public:
  explicit elf_file(const char* path);
  elf_file(const elf_file&) = delete;
  elf_file& operator=(const elf_file&) = delete;
  ~elf_file();

  [[nodiscard]] std::string_view soname() const;
  [[nodiscard]] bool exports(std::string_view function) const { return index_of(function) != 0; }
  /// The first symbol after number `index` that another file must define, or an empty name. Sets `index` to its number.
  [[nodiscard]] std::string_view next_import(std::size_t& index) const;
  /// Whether the file exports the function and leaves its own calls of it to the loader, so that an earlier
  /// library's function of that name receives them.
  [[nodiscard]] bool lets_override(std::string_view function) const;
  [[nodiscard]] bool contains(std::string_view bytes) const;
  /// The bytes of its thread-local storage.
  [[nodiscard]] std::size_t tls_size() const;
  /// Whether the file's code needs thread-local storage at a fixed distance from each thread's descriptor.
  [[nodiscard]] bool asks_for_static_tls() const;

 private:
  using section = ElfW(Shdr);

  template <class Entry, class Test>
  const Entry* find(std::size_t offset, std::size_t count, Test test) const;
  template <class Test>
  const section* find_section(Test test) const;
  [[nodiscard]] const section* section_of_type(ElfW(Word) type) const;
  [[nodiscard]] const ElfW(Dyn) * dynamic_entry(ElfW(Sword) tag) const;
  [[nodiscard]] std::string_view text(const section& user, std::size_t offset) const;
  [[nodiscard]] std::size_t index_of(std::string_view function) const;

  const char* bytes_ = nullptr;
  std::size_t size_ = 0;
  ElfW(Ehdr) header_ {};
};

}  // namespace kafka::launcher
