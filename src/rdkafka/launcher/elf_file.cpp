// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/launcher/elf_file.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>

namespace kafka::launcher {

namespace {

constexpr bool has_64_bits = sizeof(void*) == 8;

template <class Relocation>
std::size_t symbol_of(const Relocation& relocation) {
  return relocation.r_info >> (has_64_bits ? 32 : 8);
}

}  // namespace

elf_file::elf_file(const char* path) {
  const int file = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
  if (file < 0) return;
  const off_t size = lseek(file, 0, SEEK_END);
  ElfW(Ehdr) header{};
  if (pread(file, &header, sizeof header, 0) == sizeof header && std::memcmp(header.e_ident, ELFMAG, SELFMAG) == 0 &&
      header.e_ident[EI_CLASS] == (has_64_bits ? ELFCLASS64 : ELFCLASS32) && size > 0) {
    void* const mapped = mmap(nullptr, static_cast<std::size_t>(size), PROT_READ, MAP_PRIVATE, file, 0);
    if (mapped != MAP_FAILED) {
      bytes_ = static_cast<const char*>(mapped);
      size_ = static_cast<std::size_t>(size);
      header_ = header;
    }
  }
  close(file);
}

elf_file::~elf_file() {
  if (bytes_) munmap(const_cast<char*>(bytes_), size_);
}

/// The first entry of a table that passes the test; none if the table is not inside the file.
template <class Entry, class Test>
const Entry* elf_file::find(std::size_t offset, std::size_t count, Test test) const {
  if (offset > size_ || count > (size_ - offset) / sizeof(Entry) || offset % alignof(Entry) != 0) return nullptr;
  const auto* const entries = reinterpret_cast<const Entry*>(bytes_ + offset);
  for (std::size_t index = 0; index < count; ++index) {
    if (test(entries[index], index)) return entries + index;
  }
  return nullptr;
}

template <class Test>
const elf_file::section* elf_file::find_section(Test test) const {
  return find<section>(header_.e_shoff, header_.e_shnum, test);
}

const elf_file::section* elf_file::section_of_type(ElfW(Word) type) const {
  return find_section([&](const section& each, std::size_t) { return each.sh_type == type; });
}

const ElfW(Dyn) * elf_file::dynamic_entry(ElfW(Sword) tag) const {
  const section* const table = section_of_type(SHT_DYNAMIC);
  if (!table) return nullptr;
  return find<ElfW(Dyn)>(table->sh_offset, table->sh_size / sizeof(ElfW(Dyn)),
                         [&](const ElfW(Dyn) & each, std::size_t) { return each.d_tag == tag; });
}

/// A text in the string table of the section `user`.
std::string_view elf_file::text(const section& user, std::size_t offset) const {
  const section* const table = find_section([&](const section&, std::size_t index) { return index == user.sh_link; });
  if (!table || table->sh_offset > size_ || offset >= size_ - table->sh_offset) return {};
  const std::size_t start = table->sh_offset + offset;
  return {bytes_ + start, strnlen(bytes_ + start, size_ - start)};
}

std::string_view elf_file::soname() const {
  const auto* const entry = dynamic_entry(DT_SONAME);
  return entry ? text(*section_of_type(SHT_DYNAMIC), entry->d_un.d_val) : std::string_view();
}

std::size_t elf_file::index_of(std::string_view function) const {
  const section* const table = section_of_type(SHT_DYNSYM);
  if (!table) return 0;
  std::size_t found = 0;
  find<ElfW(Sym)>(table->sh_offset, table->sh_size / sizeof(ElfW(Sym)), [&](const ElfW(Sym) & each, std::size_t index) {
    if (each.st_shndx != SHN_UNDEF && text(*table, each.st_name) == function) found = index;
    return found != 0;
  });
  return found;
}

std::string_view elf_file::next_import(std::size_t& index) const {
  const section* const table = section_of_type(SHT_DYNSYM);
  if (!table) return {};
  const std::size_t count = table->sh_size / sizeof(ElfW(Sym));
  const std::size_t first = index + 1;
  if (first >= count) return {};
  const auto is_import = [&](const ElfW(Sym) & each, std::size_t distance) {
    index = first + distance;
    return each.st_shndx == SHN_UNDEF && ELF64_ST_BIND(each.st_info) == STB_GLOBAL;  // the same for 32 bits
  };
  const auto* const found = find<ElfW(Sym)>(table->sh_offset + first * sizeof(ElfW(Sym)), count - first, is_import);
  return found ? text(*table, found->st_name) : std::string_view();
}

bool elf_file::lets_override(std::string_view function) const {
  const std::size_t symbol = index_of(function);
  const auto names_it = [&](const auto& relocation, std::size_t) { return symbol_of(relocation) == symbol; };
  return symbol != 0 && find_section([&](const section& each, std::size_t) {
           if (each.sh_type == SHT_REL) {
             return find<ElfW(Rel)>(each.sh_offset, each.sh_size / sizeof(ElfW(Rel)), names_it) != nullptr;
           }
           return each.sh_type == SHT_RELA &&
                  find<ElfW(Rela)>(each.sh_offset, each.sh_size / sizeof(ElfW(Rela)), names_it) != nullptr;
         });
}

bool elf_file::contains(std::string_view bytes) const {
  return bytes_ && memmem(bytes_, size_, bytes.data(), bytes.size());
}

bool elf_file::asks_for_static_tls() const {
#if defined(__x86_64__) || defined(__i386__)
  const auto* const flags = dynamic_entry(DT_FLAGS);
  return flags && (flags->d_un.d_val & DF_STATIC_TLS) != 0;
#else
  return true;  // linkers for other processors do not always set the flag
#endif
}

std::size_t elf_file::tls_size() const {
  const auto* const segment = find<ElfW(Phdr)>(
      header_.e_phoff, header_.e_phnum, [](const ElfW(Phdr) & each, std::size_t) { return each.p_type == PT_TLS; });
  return segment ? segment->p_memsz + segment->p_align : 0;
}

}  // namespace kafka::launcher
