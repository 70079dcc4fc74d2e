// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/schemas/original_bytes.hpp"

#include <array>
#include <charconv>
#include <cstdint>

#include "base/fnv1a.hpp"
#include "base/syntax/base64.hpp"
#include "cli/schemas/json.hpp"
#include "cli/text/json_text.hpp"

namespace kafka::cli {
namespace {

/// Ends with the finalizer of SplitMix64, so that changes do not cancel out when results are added.
std::uint64_t chain_checksums(std::uint64_t first, std::uint64_t second) noexcept {
  std::uint64_t sum = first * 0x9E3779B97F4A7C15U + second;
  sum = (sum ^ sum >> 30U) * 0xBF58476D1CE4E5B9U;
  sum = (sum ^ sum >> 27U) * 0x94D049BB133111EBU;
  return sum ^ sum >> 31U;
}

/// Gives equal JSON values the same checksum. It runs for every record, so it builds no tree.
class json_checksum {
 public:
  explicit json_checksum(std::string_view valid_json) : rest_(valid_json) {}

  std::uint64_t next_value() {
    const char first = next_token();
    if (first == '"') return chain_checksums('"', next_string());
    if (first != '[' && first != '{') return next_scalar();
    take(1);
    std::uint64_t sum = 0;
    for (char next = next_token(); next != ']' && next != '}'; next = next_token()) {
      const std::uint64_t item = next_value();
      sum = first == '[' ? chain_checksums(sum, item) : sum + chain_checksums(item, next_value());
    }
    take(1);
    return chain_checksums(static_cast<unsigned char>(first), sum);
  }

 private:
  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  char next_token() {
    take(rest_.find_first_not_of(",: \t\r\n"));
    return rest_.empty() ? ']' : rest_.front();
  }

  std::uint64_t next_string() {
    std::size_t end = 1;
    while (end < rest_.size() && rest_[end] != '"') end += rest_[end] == '\\' ? 2U : 1U;
    const std::string_view token = take(end + 1);
    if (token.find('\\') == std::string_view::npos) return fnv1a_64(token.substr(1, end - 1));
    try {
      return fnv1a_64(parse_json(token).text);
    } catch (const schema_error&) {
      return ~fnv1a_64(token);  // half of a surrogate pair
    }
  }

  std::uint64_t next_scalar() {
    const std::string_view token = take(rest_.find_first_of(",]} \t\r\n"));
    const auto number = exact_number::parse(token);
    if (!number) return fnv1a_64(token);
    // The sign of a floating-point zero counts.
    const std::uint64_t digits = chain_checksums(token.starts_with('-') ? 1U : 0U, fnv1a_64(number->digits));
    return chain_checksums(digits, static_cast<std::uint64_t>(number->exponent));
  }

  std::string_view rest_;
};

using check_digits = std::array<char, 16>;

std::string_view check_of(const decoded_part& part, std::string_view bytes, check_digits& digits) {
  std::uint64_t sum = json_checksum(part.json).next_value();
  for (const std::string_view name : {"id", "guid", "message"}) {
    const json_value* const member = part.description.find(name);
    sum = chain_checksums(sum, member ? json_checksum(member->raw).next_value() : 0);
  }
  sum = chain_checksums(chain_checksums(sum, fnv1a_64(part.header.view())), fnv1a_64(bytes));
  return {digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), sum, 16).ptr};
}

}  // namespace

bool read_original(const decoded_part& given, std::string& bytes) {
  const std::string_view check = given.description.text_of("check");
  check_digits digits{};
  bytes.clear();
  return !check.empty() && decode_any_base64(given.description.text_of("base64"), bytes) &&
         check == check_of(given, bytes, digits);
}

void append_with_data_check(std::string& out, const decoded_part& shown, std::string_view transforms) {
  check_digits digits{};
  out += shown.description.raw;
  out.back() = ',';
  out.append(R"("data_check":")").append(check_of(shown, transforms, digits)).append("\"}");
}

bool matches_data_check(const decoded_part& given, std::string_view transforms) {
  check_digits digits{};
  return given.description.text_of("data_check") == check_of(given, transforms, digits);
}

}  // namespace kafka::cli
