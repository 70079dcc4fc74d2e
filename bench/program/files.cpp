// SPDX-License-Identifier: Apache-2.0
#include "bench/program/files.hpp"

#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <system_error>

#include "bench/program/units.hpp"
#include "cli/text/files/utf8_source.hpp"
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

/// A file of limited size, which may be a pipe.
class limited_file final : public cli::byte_source {
 public:
  limited_file(const std::string& path, std::size_t bytes_max)
      : path_(path), bytes_max_(bytes_max), file_(std::fopen(path.c_str(), "rb")) {
    if (!file_) reject_file("read", path);
  }

  std::size_t read(char* to, std::size_t size) override {
    const std::size_t count = std::fread(to, 1, size, file_.get());
    if (std::ferror(file_.get()) != 0) reject_file("read", path_);
    check_size(taken_ += count);
    return count;
  }

  /// `source` is this file, or reads from it.
  [[nodiscard]] std::string read_through(cli::byte_source& source) const {
    try {
      std::string content;
      std::error_code unknown;
      if (const std::uintmax_t size = std::filesystem::file_size(path_, unknown); !unknown) {
        check_size(size);
        content.reserve(static_cast<std::size_t>(size));
      }
      std::array<char, 16384> piece{};
      while (const std::size_t count = source.read(piece.data(), piece.size())) content.append(piece.data(), count);
      return content;
    } catch (const std::bad_alloc&) {
      reject_for_memory(path_);
    } catch (const std::runtime_error& failure) {
      throw cli::usage_error(failure.what());
    }
  }

 private:
  void check_size(std::uintmax_t size) const {
    if (size > bytes_max_) throw cli::usage_error(path_ + " exceeds the limit of " + count_text(bytes_max_) + " bytes");
  }

  const std::string& path_;
  std::size_t bytes_max_;
  open_file file_;
  std::uintmax_t taken_ = 0;
};

}  // namespace

std::string read_whole_file(const std::string& path, std::size_t bytes_max) {
  limited_file file(path, bytes_max);
  return file.read_through(file);
}

std::string read_text_file(const std::string& path, std::size_t bytes_max) {
  limited_file file(path, bytes_max);
  cli::utf8_source text(file, path);
  return file.read_through(text);
}

void reject_for_memory(const std::string& path) {
  throw cli::usage_error(path + " is too large for the memory that this process may use");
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
