// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/offset_file.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <system_error>

#include "rdkafka/system/descriptors.hpp"

namespace kafka::rdkafka {

namespace {

std::string path_of(const rd_kafka_conf_t& conf, const rd_kafka_topic_t& topic, std::int32_t partition) {
  std::string out = topic.conf.texts.get("offset.store.path");
  if (std::error_code ignored; !std::filesystem::is_directory(out, ignored)) return out;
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
  if (file_ >= 0) close_descriptor(file_);
}

void offset_file::open() noexcept {
  if (file_ >= 0) return;
  const int made = open_for_update(path_.c_str(), conf_.open_file, conf_.opaque);
  if (made < 0) {
    open_failure_ = errno;
  } else if (int none = -1; !file_.compare_exchange_strong(none, made)) {
    close_descriptor(made);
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
  const std::ptrdiff_t size = read_from_start(descriptor(), std::span(text).first(text.size() - 1));
  if (size < 0) fail(errno, "cannot read");
  if (size == 0) return RD_KAFKA_OFFSET_INVALID;
  char* end = nullptr;
  const std::int64_t out = std::strtoll(text.data(), &end, 10);
  if (end == text.data() || out < 0) fail(EINVAL, "no valid offset in");
  return out;
}

void offset_file::write(std::int64_t offset) const {
  const std::string text = std::to_string(offset) + "\n";
  if (!replace_content(descriptor(), text) || (syncs_ && !sync_file(file_))) fail(errno, "cannot write");
}

}  // namespace kafka::rdkafka
