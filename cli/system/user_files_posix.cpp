// SPDX-License-Identifier: Apache-2.0
#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cli/system/user_files.hpp"

namespace kafka::cli {
namespace {

std::optional<std::uint64_t> size_if_regular(const struct ::stat& status) {
  if (!S_ISREG(status.st_mode)) return std::nullopt;
  return static_cast<std::uint64_t>(status.st_size);
}

}  // namespace

std::filesystem::path path_of_text(const std::string& text) {
  return text;
}

std::string text_of_path(const std::filesystem::path& path) {
  return path.native();
}

int open_for_reading(const std::string& path) {
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) throw std::system_error(errno, std::generic_category(), path);
  return descriptor;
}

void close_descriptor(int descriptor) noexcept {
  ::close(descriptor);
}

std::optional<std::uint64_t> readable_size(const std::string& path) {
  struct ::stat status{};
  if (::stat(path.c_str(), &status) != 0 || ::access(path.c_str(), R_OK) != 0)
    throw std::system_error(errno, std::generic_category(), path);
  return size_if_regular(status);
}

std::optional<std::uint64_t> standard_input_size() {
  struct ::stat status{};
  if (::fstat(STDIN_FILENO, &status) != 0) throw std::system_error(errno, std::generic_category(), "standard input");
  return size_if_regular(status);
}

void create_private_file(const std::string& path, std::string_view text) {
  const int descriptor = ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  int failure = descriptor < 0 ? errno : 0;
  while (failure == 0 && !text.empty()) {
    const auto count = ::write(descriptor, text.data(), text.size());
    if (count >= 0) {
      text.remove_prefix(static_cast<std::size_t>(count));
    } else if (errno != EINTR) {
      failure = errno;
    }
  }
  if (descriptor >= 0 && ::close(descriptor) != 0 && failure == 0) failure = errno;
  if (failure != 0) throw std::system_error(failure, std::generic_category(), path);
}

void create_private_directory(const std::string& path) {
  if (::mkdir(path.c_str(), 0700) != 0) throw std::system_error(errno, std::generic_category(), path);
}

void sync_to_disk(const std::string& path) {
  const int descriptor = open_for_reading(path);
  const int failure = ::fsync(descriptor) == 0 ? 0 : errno;
  ::close(descriptor);
  // Some network file systems cannot synchronize a directory.
  if (failure != 0 && failure != EINVAL) throw std::system_error(failure, std::generic_category(), path);
}

bool others_can_read(const std::string& path) {
  struct ::stat status{};
  return ::stat(path.c_str(), &status) == 0 && (status.st_mode & (S_IRGRP | S_IROTH)) != 0;
}

std::string how_to_make_private(const std::string& path) {
  return "run chmod go= " + path;
}

}  // namespace kafka::cli
