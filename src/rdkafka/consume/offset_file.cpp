// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/offset_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <system_error>

namespace kafka::rdkafka {

namespace {

std::string path_of(const rd_kafka_conf_t& conf, const rd_kafka_topic_t& topic, std::int32_t partition) {
  std::string out = topic.conf.texts.get("offset.store.path");
  if (struct stat found{}; ::stat(out.c_str(), &found) != 0 || !S_ISDIR(found.st_mode)) return out;
  std::string name = topic.name + "-" + std::to_string(partition);
  if (conf.texts.is_set("group.id")) name += "-" + conf.texts.get("group.id");
  if (!out.ends_with('/')) out += '/';
  for (const char letter : name)
    out += letter == '/' ? "%2F" : letter == ':' ? "%3A" : letter == '\\' ? "%5C" : std::string(1, letter);
  return out + ".offset";
}

}  // namespace

offset_file::offset_file(const rd_kafka_conf_t& conf, const rd_kafka_topic_t& topic, std::int32_t partition)
    : conf_(conf),
      path_(path_of(conf, topic, partition)),
      syncs_(topic.conf.texts.number("offset.store.sync.interval.ms") >= 0) {}

offset_file::~offset_file() {
  if (file_ >= 0) ::close(file_);
}

void offset_file::open() noexcept {
  if (file_ >= 0) return;
  constexpr int flags = O_CREAT | O_RDWR | O_CLOEXEC;
  constexpr mode_t mode = 0644;
  const int made =
      conf_.open_file ? conf_.open_file(path_.c_str(), flags, mode, conf_.opaque) : ::open(path_.c_str(), flags, mode);
  if (made < 0) {
    open_failure_ = errno;
  } else if (int none = -1; !file_.compare_exchange_strong(none, made)) {
    ::close(made);
  }
}

int offset_file::descriptor() const {
  if (file_ < 0) fail(open_failure_, "cannot open");
  return file_;
}

void offset_file::fail(int code, const char* what) const {
  throw std::system_error(code, std::generic_category(), std::string(what) + " the offset file " + path_);
}

std::int64_t offset_file::read() const {
  std::array<char, 32> text{};
  const ssize_t size = ::pread(descriptor(), text.data(), text.size() - 1, 0);
  if (size < 0) fail(errno, "cannot read");
  if (size == 0) return RD_KAFKA_OFFSET_INVALID;
  char* end = nullptr;
  const std::int64_t out = std::strtoll(text.data(), &end, 10);
  if (end == text.data() || out < 0) fail(EINVAL, "no valid offset in");
  return out;
}

/// Truncates last: a process that dies in between leaves a file that begins with the whole number.
void offset_file::write(std::int64_t offset) const {
  const std::string text = std::to_string(offset) + "\n";
  errno = EIO;  // for a short write
  if (::pwrite(descriptor(), text.data(), text.size(), 0) != std::ssize(text) ||
      ::ftruncate(file_, std::ssize(text)) != 0 || (syncs_ && ::fsync(file_) != 0))
    fail(errno, "cannot write");
}

}  // namespace kafka::rdkafka
