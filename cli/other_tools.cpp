// SPDX-License-Identifier: Apache-2.0
#include "cli/other_tools.hpp"

#include <algorithm>

#include "base/syntax/phrases.hpp"

namespace kafka::cli {
namespace {

struct foreign_word {
  std::string_view command;
  std::string_view word;
  std::string_view here;
};

constexpr foreign_word foreign_words[] = {
    {"", "-C", "kafka-cli consume TOPIC"},
    {"", "-P", "kafka-cli produce TOPIC"},
    {"", "-L", "kafka-cli topics list, topics describe TOPIC or cluster describe"},
    {"", "-Q", "kafka-cli offsets TOPIC --since @MILLISECONDS"},
    {"", "-G", "kafka-cli consume TOPIC -g GROUP"},
    {"", "version", "kafka-cli --version"},
    {"consume", "-J", "--json"},
    {"consume", "-G", "-g GROUP"},
    {"consume", "--property", "--json, or -f '%k\\t%s\\n' for keys and values"},
    {"consume", "--formatter-property", "--json, or -f '%k\\t%s\\n' for keys and values"},
    {"consume", "--formatter", "--decode-with PROGRAM"},
    {"consume", "--timeout-ms", "--idle-timeout 5s, or -e to exit at the end of the partitions"},
    {"consume", "--isolation-level", "-X isolation.level=..."},
    {"consume", "--consumer-property", "-X KEY=VALUE"},
    {"consume", "--command-property", "-X KEY=VALUE"},
    {"consume", "--consumer.config", "-F FILE"},
    {"produce", "-l", "kafka-cli produce TOPIC FILE"},
    {"produce", "--property", "-K DELIMITER for lines with keys"},
    {"produce", "--reader-property", "-K DELIMITER for lines with keys"},
    {"produce", "--compression-codec", "-z CODEC"},
    {"produce", "--request-required-acks", "--acks"},
    {"produce", "--broker-list", "-b"},
    {"produce", "--producer-property", "-X KEY=VALUE"},
    {"produce", "--command-property", "-X KEY=VALUE"},
    {"produce", "--producer.config", "-F FILE"},
    {"topics", "consume", "kafka-cli consume TOPIC"},
    {"topics", "produce", "kafka-cli produce TOPIC"},
    {"topics", "alter-config", "kafka-cli configs set TOPIC KEY=VALUE"},
    {"groups", "--describe", "kafka-cli groups lag GROUP, or groups members GROUP"},
    {"groups", "seek", "kafka-cli groups reset-offsets"},
    {"configs", "--describe", "kafka-cli configs get TOPIC"},
    {"configs", "--alter", "kafka-cli configs set TOPIC KEY=VALUE, or configs unset TOPIC KEY"},
    {"cluster", "info", "kafka-cli cluster describe"},
    {"cluster", "metadata", "kafka-cli cluster describe"},
    {"offsets", "--time", "--since"},
};

}  // namespace

std::string_view word_here(std::string_view command, std::string_view word) {
  for (const foreign_word& each : foreign_words) {
    if (each.command == command && each.word == word) return each.here;
  }
  return {};
}

std::string nearest_word(std::string_view word, const std::vector<std::string>& candidates) {
  // Of two or three letters, any word could be a misprint of any other.
  std::size_t least = word.size() < 5 ? 2 : 3;
  std::string found;
  for (const std::string& each : candidates) {
    const std::size_t edits = word.size() > 3 && each.starts_with(word) ? 1 : edit_distance(word, each);
    if (edits >= least || edits * 2 >= word.size()) continue;
    least = edits;
    found = each;
  }
  return found;
}

}  // namespace kafka::cli
