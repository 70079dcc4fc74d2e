// SPDX-License-Identifier: Apache-2.0
#include "cli/text/value_program.hpp"

#include <algorithm>
#include <stdexcept>

#include "cli/text/program_words.hpp"

namespace kafka::cli {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::size_t length_size = 4;
/// Text that a program prints by mistake, taken for a length, is longer than this.
constexpr std::size_t answer_max = 128U << 20U;

void append_length(std::string& out, std::size_t length) {
  for (const unsigned shift : {24U, 16U, 8U, 0U}) out += static_cast<char>(static_cast<unsigned char>(length >> shift));
}

std::size_t length_at(std::string_view text) {
  std::size_t length = 0;
  for (const char byte : text.substr(0, length_size)) length = length << 8U | static_cast<unsigned char>(byte);
  return length;
}

}  // namespace

value_program::value_program(const std::string& command, const std::string& option, milliseconds patience,
                             const stop_event* stop)
    : name_(option + ": \"" + command + "\""),
      patience_(patience),
      stop_(stop),
      program_(program_words(command, option), name_) {}

std::optional<std::string_view> value_program::answer_to(std::string_view value) {
  read_.clear();
  if (value.size() > answer_max) fail("cannot be given a value as large as " + std::to_string(value.size()) + " bytes");
  if (program_.read_available(read_) && !read_.empty()) {
    (void)has_answer();  // tells text from an answer
    fail("wrote output before it received the value");
  }
  request_.clear();
  append_length(request_, value.size());
  request_ += value;
  std::string_view left = request_;
  const auto deadline = steady_clock::now() + patience_;
  while (!has_answer()) {
    using outcome = child_program::outcome;
    const auto time_left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
    const outcome result =
        program_.transfer(left, read_, std::clamp(time_left, milliseconds(0), milliseconds(1'000'000)), stop_);
    if (result == outcome::timed_out && steady_clock::now() >= deadline) {
      fail("did not respond within " + std::to_string(patience_.count()) +
           " ms; make sure it flushes its output after each response, or increase --timeout");
    }
    if (result == outcome::stopped) return std::nullopt;
    // A program that has ended may still have responded.
    if (result == outcome::closed && !has_answer())
      fail(program_.finish().value_or("closed its output") + " before it responded");
  }
  if (!left.empty()) fail("responded before it had read the whole value");
  return std::string_view(read_).substr(length_size);
}

bool value_program::has_answer() const {
  if (read_.size() < length_size) return false;
  const std::size_t length = length_at(read_);
  if (length > answer_max)
    fail("wrote something other than a 4-byte length to standard output; it must write messages to standard error");
  if (read_.size() > length_size + length) fail("wrote extra data after its response");
  return read_.size() == length_size + length;
}

void value_program::fail(const std::string& what) const {
  throw std::runtime_error(name_ + " " + what);
}

}  // namespace kafka::cli
