// SPDX-License-Identifier: Apache-2.0
#include "bench/program/files.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <system_error>

#include "bench/program/units.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

struct file_closer {
  void operator()(std::FILE* file) const noexcept { std::fclose(file); }
};
using open_file = std::unique_ptr<std::FILE, file_closer>;

[[noreturn]] void reject_file(const char* verb, const std::string& path) {
  const std::string why = std::generic_category().message(errno);
  throw cli::usage_error(std::string("cannot ") + verb + " " + path + ": " + why);
}

}  // namespace

std::string read_whole_file(const std::string& path, std::size_t bytes_max) {
  const open_file file(std::fopen(path.c_str(), "rb"));
  if (!file) reject_file("read", path);
  std::string content;
  std::array<char, 16384> piece{};
  while (const std::size_t count = std::fread(piece.data(), 1, piece.size(), file.get())) {
    if (content.append(piece.data(), count).size() > bytes_max)
      throw cli::usage_error(path + " exceeds the limit of " + count_text(bytes_max) + " bytes");
  }
  if (std::ferror(file.get()) != 0) reject_file("read", path);
  return content;
}

bool is_same_file(const std::string& one, const std::string& other) {
  if (one.empty() || other.empty()) return false;
  std::error_code ignored;
  const auto whole = [&ignored](const std::string& path) {
    return std::filesystem::absolute(path, ignored).lexically_normal();
  };
  return whole(one) == whole(other) || std::filesystem::equivalent(one, other, ignored);
}

void check_writable(const std::string& path) {
  std::error_code ignored;
  const bool existed = std::filesystem::exists(std::filesystem::symlink_status(path, ignored));
  // Closing a pipe would end its reader.
  if (std::filesystem::is_fifo(path, ignored)) return;
  if (!open_file(std::fopen(path.c_str(), "ab"))) reject_file("write", path);
  if (!existed) std::remove(path.c_str());
}

void write_whole_file(const std::string& path, std::string_view content) {
  open_file file(std::fopen(path.c_str(), "wb"));
  if (!file || std::fwrite(content.data(), 1, content.size(), file.get()) != content.size() ||
      std::fclose(file.release()) != 0) {
    throw std::system_error(errno, std::generic_category(), "cannot write " + path);
  }
}

}  // namespace kafka::bench
