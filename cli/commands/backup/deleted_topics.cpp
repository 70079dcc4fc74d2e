// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/deleted_topics.hpp"

#include <algorithm>
#include <future>
#include <set>
#include <span>
#include <utility>

#include "cli/commands/copy/copy_checks.hpp"

namespace kafka::cli::backups {
namespace {

/// Only a raw request can get the metadata of a specific broker, and the library does not export its codec. Version 10
/// is the first with topic ids, and version 4 the first that can refuse to create topics.
raw_request metadata_request_for(const topic_ids& topics, bool has_ids, std::int32_t broker) {
  raw_request out{.api = api_key::metadata, .version = static_cast<std::int16_t>(has_ids ? 10 : 4), .broker = broker};
  const auto zeros = [&](std::size_t count) { out.body.resize(out.body.size() + count); };
  const auto byte = [&](std::size_t value) { out.body.push_back(static_cast<std::byte>(value)); };
  const auto length = [&](std::size_t value, unsigned bytes) {
    if (has_ids) {
      for (++value; value >= 0x80; value >>= 7U) byte(value | 0x80U);
      byte(value);
    } else {
      while (bytes-- > 0) byte(value >> (8 * bytes));
    }
  };
  length(topics.size(), 4);
  for (const auto& [name, id] : topics) {
    zeros(has_ids ? 16 : 0);
    length(name.size(), 2);
    for (const char each : name) byte(static_cast<unsigned char>(each));
    zeros(has_ids ? 1 : 0);
  }
  zeros(has_ids ? 4 : 1);  // no automatic creation, authorized operations or tagged fields
  return out;
}

/// After the end of its bytes, it returns nothing and zeros.
struct response_reader {
  std::span<const std::byte> take(std::size_t count) {
    is_whole = is_whole && count <= rest.size();
    return is_whole ? std::exchange(rest, rest.subspan(count)).first(count) : std::span<const std::byte>();
  }
  template <class Int>
  Int integer() {
    std::uint32_t value = 0;
    for (const std::byte each : take(sizeof(Int))) value = value << 8U | std::to_integer<std::uint32_t>(each);
    return static_cast<Int>(value);
  }
  std::uint32_t unsigned_varint() {
    std::uint32_t value = 0;
    for (std::uint32_t shift = 0, next = 0x80; next >= 0x80 && shift < 32; shift += 7) {
      next = integer<std::uint8_t>();
      value |= (next & 0x7FU) << shift;
    }
    return value;
  }

  std::span<const std::byte> rest;
  bool is_whole = true;
};

std::set<std::string> missing_in(std::span<const std::byte> response, const topic_ids& topics, bool has_ids) {
  response_reader in{response};
  const auto length = [&](auto fixed) {
    const std::int64_t value = has_ids ? std::int64_t{in.unsigned_varint()} - 1 : in.integer<decltype(fixed)>();
    return static_cast<std::size_t>(std::max<std::int64_t>(value, 0));
  };
  const auto text = [&] { return in.take(length(std::int16_t())); };
  const auto each_entry = [&](const auto& read) {
    for (std::size_t left = length(std::int32_t()); left > 0 && in.is_whole; --left) {
      read();
      for (std::uint32_t tags = has_ids ? in.unsigned_varint() : 0; tags > 0 && in.is_whole; --tags) {
        in.unsigned_varint();
        in.take(in.unsigned_varint());
      }
    }
  };
  // With ZooKeeper, a broker that has just started knows neither brokers nor topics.
  bool knows_brokers = false;
  in.take(4);  // throttle time
  each_entry([&] {
    knows_brokers = true;
    for (int field = 0; field < 2; ++field) {  // id and host, port and rack
      in.take(4);
      text();
    }
  });
  text();      // cluster id
  in.take(4);  // controller
  std::set<std::string> missing;
  each_entry([&] {
    const auto code = static_cast<broker_errc>(in.integer<std::int16_t>());
    std::string name;
    for (const std::byte each : text()) name += static_cast<char>(each);
    uuid id;
    for (std::uint8_t& each : id.bytes) each = has_ids ? in.integer<std::uint8_t>() : std::uint8_t{0};
    in.take(1);  // whether it is internal
    each_entry([&] {
      in.take(has_ids ? 14 : 10);  // error, partition, leader and its epoch
      for (int lists = has_ids ? 3 : 2; lists > 0; --lists) in.take(4 * length(std::int32_t()));
    });
    in.take(has_ids ? 4 : 0);  // authorized operations
    if (!topics.contains(name)) return;
    if (code == broker_errc::unknown_topic_or_partition || copying::ids_differ(id, topics.at(name)))
      missing.insert(name);
  });
  return in.is_whole && knows_brokers ? missing : std::set<std::string>();
}

topic_ids missing_on_all_brokers(admin& client, const topic_ids& topics) {
  const bool has_ids = std::ranges::any_of(topics, [](const auto& each) { return !each.second.is_zero(); });
  error ignored;  // a failed call returns no brokers or no bytes, and so confirms nothing
  std::vector<std::future<std::set<std::string>>> responses;
  for (const node& broker : client.describe_cluster(ignored).brokers) {
    responses.push_back(std::async(std::launch::async, [&, id = broker.id] {
      error failure;
      return missing_in(client.request(metadata_request_for(topics, has_ids, id), failure), topics, has_ids);
    }));
  }
  topic_ids out = responses.empty() ? topic_ids() : topics;
  for (auto& response : responses) {
    const std::set<std::string> missing = response.get();
    std::erase_if(out, [&](const auto& each) { return !missing.contains(each.first); });
  }
  return out;
}

}  // namespace

topic_ids confirm_deleted(const admin_session& admin, topic_ids suspects, const interrupts& interrupted) {
  if (suspects.empty()) return {};
  admin_session brief = admin.for_details();
  suspects = missing_on_all_brokers(*brief, suspects);
  if (suspects.empty()) return {};
  interrupted.wait_until(std::chrono::steady_clock::now() + std::chrono::seconds(1));
  return missing_on_all_brokers(*brief, suspects);
}

}  // namespace kafka::cli::backups
