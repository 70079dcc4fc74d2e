// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/batch_headers.hpp"

#include <algorithm>
#include <string>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka::cli::copying {
namespace {

void put_number(std::vector<std::byte>& out, std::int64_t number, int size) {
  while (size-- > 0) out.push_back(static_cast<std::byte>(static_cast<std::uint64_t>(number) >> (8 * size)));
}

class wire_reader {
 public:
  explicit wire_reader(std::span<const std::byte> bytes) : rest_(bytes) {}

  [[nodiscard]] std::int64_t left() const noexcept { return std::ssize(rest_); }
  /// A negative size stands for null.
  std::span<const std::byte> take(std::int64_t size) {
    if (size > left()) throw error(client_errc::malformed_response, "a Fetch response ends too early");
    const auto taken = rest_.first(static_cast<std::size_t>(std::max<std::int64_t>(size, 0)));
    rest_ = rest_.subspan(taken.size());
    return taken;
  }
  template <class Number>
  std::int64_t number() {
    std::uint64_t value = 0;
    for (const std::byte each : take(sizeof(Number))) value = value << 8U | std::to_integer<std::uint64_t>(each);
    return static_cast<Number>(value);
  }

 private:
  std::span<const std::byte> rest_;
};

/// The last batch may be incomplete.
void summarize_batches(wire_reader batches, batch_summary& summary) {
  constexpr std::int64_t prefix = 12, fields = 15, codec_bits = 7, control_bit = 32;
  while (batches.left() >= prefix + fields) {
    const std::int64_t offset = batches.number<std::int64_t>();
    const std::int64_t size = batches.number<std::int32_t>();
    wire_reader batch(batches.take(std::min(size, batches.left())));
    batch.take(4);  // the leader epoch, or the checksum of a message of Kafka before 0.11
    const bool is_legacy = batch.number<std::int8_t>() < 2;
    if (!is_legacy) batch.take(5);  // the checksum, and the high byte of the attributes
    const std::int64_t attributes = batch.number<std::uint8_t>();
    const std::int64_t last_delta = is_legacy ? 0 : batch.number<std::uint32_t>();
    if (offset >= 0 && offset < summary.end - last_delta) summary.next = offset + last_delta + 1;
    const auto codec = static_cast<std::size_t>(attributes & codec_bits);
    if ((attributes & control_bit) == 0 && codec < summary.bytes.size()) summary.bytes[codec] += size;
  }
}

}  // namespace

std::vector<std::byte> encode_header_fetch(const std::map<topic_partition, std::int64_t>& offsets,
                                           std::int32_t partition_bytes_max) {
  std::map<std::string_view, std::map<std::int32_t, std::int64_t>> topics;
  for (const auto& [where, offset] : offsets) topics[where.topic][where.partition] = offset;
  std::vector<std::byte> out;
  put_number(out, -1, 4);       // replica_id
  put_number(out, 0, 4);        // max_wait_ms
  put_number(out, 0, 4);        // min_bytes
  put_number(out, 4 << 20, 4);  // max_bytes
  put_number(out, 0, 1);        // isolation_level
  put_number(out, 0, 4);        // session_id
  put_number(out, -1, 4);       // session_epoch
  put_number(out, std::ssize(topics), 4);
  for (const auto& [name, partitions] : topics) {
    put_number(out, std::ssize(name), 2);
    for (const char each : name) out.push_back(static_cast<std::byte>(each));
    put_number(out, std::ssize(partitions), 4);
    for (const auto& [partition, offset] : partitions) {
      put_number(out, partition, 4);
      put_number(out, -1, 4);  // current_leader_epoch
      put_number(out, offset, 8);
      put_number(out, -1, 8);  // log_start_offset
      put_number(out, partition_bytes_max, 4);
    }
  }
  put_number(out, 0, 4);  // forgotten_topics_data
  return out;
}

std::map<topic_partition, batch_summary> decode_header_fetch(std::span<const std::byte> response) {
  std::map<topic_partition, batch_summary> summaries;
  wire_reader in(response);
  in.take(10);  // throttle_time_ms, error_code, session_id
  for (auto topics = in.number<std::int32_t>(); topics > 0; --topics) {
    std::string name;
    for (const std::byte each : in.take(in.number<std::int16_t>())) name += static_cast<char>(each);
    for (auto partitions = in.number<std::int32_t>(); partitions > 0; --partitions) {
      batch_summary& summary = summaries[{name, static_cast<std::int32_t>(in.number<std::int32_t>())}];
      const bool has_failed = in.number<std::int16_t>() != 0;
      const std::int64_t end = in.number<std::int64_t>();
      summary.end = has_failed ? -1 : end;
      in.take(16);                              // last_stable_offset, log_start_offset
      in.take(16 * in.number<std::int32_t>());  // aborted_transactions
      summarize_batches(wire_reader(in.take(in.number<std::int32_t>())), summary);
    }
  }
  return summaries;
}

compression main_codec(const bytes_by_codec& bytes) noexcept {
  const auto most = std::max_element(bytes.begin() + 1, bytes.end());
  return *most == 0 ? compression::none : static_cast<compression>(most - bytes.begin());
}

}  // namespace kafka::cli::copying
