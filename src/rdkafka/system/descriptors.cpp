// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/system/descriptors.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <iterator>

#include "rdkafka/system/cancellation.hpp"

namespace kafka::rdkafka {

int open_for_update(const char* path, open_callback custom, void* opaque) noexcept {
  const deferred_cancellation whole;
  constexpr int flags = O_CREAT | O_RDWR | O_CLOEXEC;
  constexpr mode_t mode = 0644;
  return custom ? custom(path, flags, mode, opaque) : ::open(path, flags, mode);
}

void close_descriptor(int descriptor) noexcept {
  const deferred_cancellation whole;
  ::close(descriptor);
}

std::ptrdiff_t read_from_start(int descriptor, std::span<char> into) noexcept {
  const deferred_cancellation whole;
  return ::pread(descriptor, into.data(), into.size(), 0);
}

bool replace_content(int descriptor, std::string_view text) noexcept {
  const deferred_cancellation whole;
  errno = EIO;  // for a short write
  return ::pwrite(descriptor, text.data(), text.size(), 0) == std::ssize(text) &&
         ::ftruncate(descriptor, std::ssize(text)) == 0;
}

bool sync_file(int descriptor) noexcept {
  const deferred_cancellation whole;
  return ::fsync(descriptor) == 0;
}

void try_write(int descriptor, std::string_view bytes) noexcept {
  const deferred_cancellation whole;
  [[maybe_unused]] const auto written = ::write(descriptor, bytes.data(), bytes.size());
}

}  // namespace kafka::rdkafka
