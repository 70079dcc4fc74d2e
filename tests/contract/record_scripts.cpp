// SPDX-License-Identifier: Apache-2.0
// Produce, Fetch, ListOffsets, OffsetForLeaderEpoch.
#include <stdexcept>
#include <utility>

#include "contract/requests.hpp"
#include "contract/scripts.hpp"
#include "protocol/messages/client_quotas.hpp"
#include "protocol/messages/delete_records.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/list_offsets.hpp"
#include "protocol/messages/offset_for_leader_epoch.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::contract {

namespace {

constexpr std::int64_t hour = 3'600'000;

std::vector<text_record> some_records(std::size_t count) {
  std::vector<text_record> out(count);
  for (std::size_t index = 0; index < count; ++index) {
    out[index].value = "value " + std::to_string(index);
    out[index].timestamp += static_cast<std::int64_t>(index);
  }
  return out;
}

// --- Produce ---------------------------------------------------------------------------------------------------------

/// Sends batches to one topic in one version of Produce.
struct producing {
  producing(stage& stage, std::int16_t produce_version, const std::string& name, const settings& configs = {})
      : on(stage), version(produce_version), topic(stage.name(name)), ids(make_topic(by, topic, 1, configs)) {}

  void send(const std::string& what, const shared_bytes& records, std::int16_t acks = -1, std::int32_t partition = 0) {
    on.step(what);
    by.ask(version, [&](side at) { return produce_of(version, topic, ids[at], records, acks, partition); });
  }
  void send(const std::string& what, const both<protocol::producer_stamp>& producer, std::int32_t sequence,
            std::size_t records = 1) {
    on.step(what);
    by.ask(version, [&](side at) {
      protocol::producer_stamp stamp = producer[at];
      stamp.base_sequence = sequence;
      return produce_of(version, topic, ids[at], batch_of(some_records(records), stamp));
    });
  }

  stage& on;
  std::int16_t version;
  client by{on};
  std::string topic;
  both<uuid> ids;
};

void produce_refused_records(stage& on, std::int16_t version) {
  producing compacted(on, version, "compacted", {{"cleanup.policy", "compact"}});
  compacted.send("a record with a key on a compacted topic", batch_of({{}}));
  compacted.send("no key on a compacted topic", batch_of({{.key = std::nullopt}}));
  compacted.send("two of three records without a key on a compacted topic",
                 batch_of({{}, {.key = std::nullopt}, {.key = std::nullopt}}));
  // Otherwise the broker may delete the old records meanwhile, which moves the beginning of its log.
  producing plain(on, version, "plain", {{"retention.ms", "-1"}});
  plain.send("a timestamp two hours ahead", batch_of({{.timestamp = start_time() + 2 * hour}}));
  plain.send("one of two timestamps two hours ahead", batch_of({{}, {.timestamp = start_time() + 2 * hour}}));
  plain.send("a timestamp of 1970", batch_of({{.timestamp = 0}}));
  plain.send("no timestamp", batch_of({{.timestamp = -1}}));
  producing strict(on, version, "strict", {{"message.timestamp.before.max.ms", "1000"}});
  strict.send("a timestamp that is too old", batch_of({{.timestamp = start_time() - hour}}));
  producing stamped(on, version, "stamped", {{"message.timestamp.type", "LogAppendTime"}});
  stamped.send("a topic that stamps records itself", batch_of({{.timestamp = start_time() + 2 * hour}}));
  producing small(on, version, "small", {{"max.message.bytes", "200"}});
  small.send("a batch as large as allowed", batch_of({{.value = std::string(100, 'x')}}));
  small.send("a batch that is too large", batch_of({{.value = std::string(300, 'x')}}));
}

void produce_refused_batches(stage& on, std::int16_t version) {
  producing to(on, version, "batches");
  const shared_bytes good = batch_of(some_records(2));
  std::vector<std::byte> bytes(good.span().begin(), good.span().end());
  bytes.back() ^= std::byte{1};
  to.send("a wrong CRC", shared_bytes::copy_of(std::span<const std::byte>(bytes)));
  to.send("a batch cut off", good.slice(0, good.size() - 3));
  std::vector<std::byte> two(good.span().begin(), good.span().end());
  two.insert(two.end(), good.span().begin(), good.span().end());
  to.send("two batches", shared_bytes::copy_of(std::span<const std::byte>(two)));
  to.send("no batch", shared_bytes());
  using header = protocol::record_batch_header;
  to.send("a control batch", with_header(good, [](header& one) { one.attributes |= 0x20; }));
  to.send("a count that is wrong", with_header(good, [](header& one) { one.record_count = 3; }));
  to.send("a last offset that is wrong", with_header(good, [](header& one) { one.last_offset_delta = 5; }));
  to.send("a base offset of its own", with_header(good, [](header& one) { one.base_offset = 77; }));
  to.send("an unknown codec", with_header(good, [](header& one) { one.attributes |= 7; }));
  to.send("a batch of format 1", with_header(good, [](header& one) { one.magic = 1; }));
  to.send("gzip", batch_of(some_records(3), {}, compression::gzip));
  to.send("zstd", batch_of(some_records(3), {}, compression::zstd));
}

void produce_sequences(stage& on, std::int16_t version) {
  producing to(on, version, "sequences");
  const auto producer = make_producer(to.by);
  to.send("the first batch", producer, 0, 2);
  to.send("the next batch", producer, 2);
  to.send("the first batch again", producer, 0, 2);
  to.send("a gap in sequences", producer, 7);
  to.send("half of a batch that is there", producer, 0, 1);
  for (std::int32_t sequence = 3; sequence < 9; ++sequence) to.send("more batches", producer, sequence);
  to.send("a batch of which nobody knows any more", producer, 0, 2);
  auto next = producer;
  for (const side at : sides) ++next[at].producer_epoch;
  to.send("a new epoch with an old sequence", next, 9);
  to.send("a new epoch", next, 0);
  to.send("an old epoch", producer, 9);
  to.send("a producer that is not known, in the middle", make_producer(to.by), 5);
  to.send("a sequence below none", producer, -1);
}

void produce_elsewhere(stage& on, std::int16_t version) {
  producing to(on, version, "elsewhere");
  const shared_bytes good = batch_of({{}});
  to.send("acks=1", good, 1);
  to.send("acks that nobody knows", good, 2);
  to.send("a partition that is not there", good, -1, 9);
  to.send("a partition below none", good, -1, -1);
  const protocol::producer_stamp transactional{
      .producer_id = 5, .producer_epoch = 0, .base_sequence = 0, .transactional = true};
  to.send("a transactional batch without an id", batch_of({{}}, transactional));
  on.step("a topic that is not there");
  to.by.ask(version, [&](side) {
    return produce_of(version, on.name("nowhere"), *uuid::parse("MTIzNDU2Nzg5MDEyMzQ1Ng"), good);
  });
  producing replicated(on, version, "replicated", {{"min.insync.replicas", "2"}});
  replicated.send("too few replicas", good);
  replicated.send("too few replicas, of which acks=1 knows nothing", good, 1);
  producing forbidden(on, version, "forbidden");
  forbid(to.by, resource::topic, forbidden.topic);
  forbidden.send("a topic that the client may not write to", good);
  delete_topic(to.by, to.topic);
  to.send("a deleted topic", good);
  make_topic(to.by, to.topic);
  to.send("a topic that was made again", good);
}

/// Only brokers are asked for a quota; the embedded cluster is told to throttle.
void set_quota(stage& on, const std::string& client_id) {
  protocol::alter_client_quotas_request set;
  set.entries.push_back({.entity = {{"client-id", client_id, {}}}, .ops = {{"producer_byte_rate", 100, false, {}}}});
  constexpr std::int16_t version = 1;
  protocol::encoded_message body;
  if (const error wrong = protocol::encode(set, version, body)) throw std::runtime_error(wrong.message());
  connection link(on.address(side::broker), "contract");
  link.send(set.api, version, body);
  shared_bytes ignored;
  if (!link.receive(set.api, version, ignored)) throw std::runtime_error("the broker sets no quota");
}

void produce_throttled(stage& on, std::int16_t version) {
  producing to(on, version, "throttled");
  const std::string hasty = on.name("hasty");
  set_quota(on, hasty);
  on.embedded().throttle(api_key::produce, std::chrono::milliseconds(200));
  // Brokers apply a new quota a moment later. A topic of its own: how often it is tried differs.
  producing first(on, version, "before-the-quota");
  client(on, hasty).prepare(
      [&](side at) {
        return produce_of(on.newest(api_key::produce), first.topic, first.ids[at],
                          batch_of({{.value = std::string(3000, 'x')}}));
      },
      [](const protocol::produce_response& response) { return response.throttle_time_ms > 0; });
  client by(on, hasty);
  on.step("more than the quota allows");
  by.ask(version, [&](side at) {
    return produce_of(version, to.topic, to.ids[at], batch_of({{.value = std::string(3000, 'x')}}));
  });
  on.embedded().throttle(api_key::produce, std::chrono::milliseconds(0));
}

void ask_produce(stage& on, std::int16_t version) {
  produce_throttled(on, version);
  produce_refused_records(on, version);
  produce_refused_batches(on, version);
  produce_sequences(on, version);
  produce_elsewhere(on, version);
}

// --- Fetch -----------------------------------------------------------------------------------------------------------

constexpr std::int16_t fetches_ids_since = 13;

/// Reads one topic in one version of Fetch.
struct fetching {
  fetching(stage& stage, std::int16_t fetch_version, const std::string& name, const settings& configs = {})
      : on(stage), version(fetch_version), topic(stage.name(name)), ids(make_topic(by, topic, 2, configs)) {}

  [[nodiscard]] protocol::fetch_request request(side at, std::int64_t offset, std::int32_t partition = 0) const {
    protocol::fetch_request out;
    out.max_bytes = 1 << 20;
    auto& wanted = out.topics.emplace_back();
    if (version >= fetches_ids_since) {
      wanted.topic_id = ids[at];
    } else {
      wanted.topic = topic;
    }
    auto& from = wanted.partitions.emplace_back();
    from.partition = partition;
    from.fetch_offset = offset;
    from.partition_max_bytes = 1 << 20;
    return out;
  }
  /// `edit(request)` changes what is asked.
  template <class Edit>
  auto fetch(const std::string& what, std::int64_t offset, const Edit& edit, std::int32_t partition = 0) {
    on.step(what);
    return by.ask(version, [&](side at) {
      auto out = request(at, offset, partition);
      edit(out);
      return out;
    });
  }
  auto fetch(const std::string& what, std::int64_t offset, std::int32_t partition = 0) {
    return fetch(what, offset, [](auto&) {}, partition);
  }

  stage& on;
  std::int16_t version;
  client by{on};
  std::string topic;
  both<uuid> ids;
};

void fetch_records(stage& on, std::int16_t version) {
  fetching from(on, version, "records");
  on.step("to be read");
  for (std::size_t count = 1; count < 4; ++count)
    append(from.by, on, from.topic, from.ids, batch_of(some_records(count)));
  from.fetch("from the start", 0);
  from.fetch("from within a batch", 2);
  from.fetch("from the end", 6);
  from.fetch("beyond the end", 7);
  from.fetch("before the start", -1);
  from.fetch("one byte of each partition", 0,
             [](auto& request) { request.topics[0].partitions[0].partition_max_bytes = 1; });
  from.fetch("one byte in all", 0, [](auto& request) { request.max_bytes = 1; });
  from.fetch("more than there is, for a moment", 6, [](auto& request) {
    request.min_bytes = 1;
    request.max_wait_ms = 50;
  });
  from.fetch("an empty partition", 0, 1);
  from.fetch("a partition that is not there", 0, 9);
  if (version >= 9) {
    from.fetch("with the leader's epoch", 0,
               [](auto& request) { request.topics[0].partitions[0].current_leader_epoch = 0; });
    from.fetch("with a later epoch", 0,
               [](auto& request) { request.topics[0].partitions[0].current_leader_epoch = 5; });
  }
  if (version >= 12) {
    from.fetch("after a record of this epoch", 3,
               [](auto& request) { request.topics[0].partitions[0].last_fetched_epoch = 0; });
    from.fetch("after a record that is gone", 9,
               [](auto& request) { request.topics[0].partitions[0].last_fetched_epoch = 0; });
    from.fetch("after a record of a later epoch", 3,
               [](auto& request) { request.topics[0].partitions[0].last_fetched_epoch = 3; });
  }
  on.step("records to be deleted");
  protocol::delete_records_request remove;
  remove.timeout_ms = 10'000;
  remove.topics.emplace_back().name = from.topic;
  remove.topics.back().partitions.push_back({0, 2, {}});
  from.by.ask(on.newest(api_key::delete_records), remove);
  from.fetch("a deleted record", 0);
  from.fetch("the first record that is left", 2);
  fetching forbidden(on, version, "forbidden");
  forbid(from.by, resource::topic, forbidden.topic);
  forbidden.fetch("a topic that the client may not read", 0);
  delete_topic(from.by, from.topic);
  from.fetch("a deleted topic", 0);
  make_topic(from.by, from.topic, 2);
  from.fetch("a topic that was made again", 0);
}

void fetch_sessions(stage& on, std::int16_t version) {
  if (version < 7) return;
  fetching from(on, version, "session");
  on.step("to be read in a session");
  append(from.by, on, from.topic, from.ids, batch_of({{}}));
  const auto opened = from.fetch("a new session", 0, [](auto& request) { request.session_epoch = 0; });
  const auto next = [&](const char* what, std::int32_t epoch, bool names_partitions) {
    on.step(what);
    from.by.ask(version, [&](side at) {
      auto request = from.request(at, 1);
      if (!names_partitions) request.topics.clear();
      request.session_id = opened[at].session_id;
      request.session_epoch = epoch;
      return request;
    });
  };
  next("the session goes on", 1, true);
  next("no news", 2, false);
  on.step("a record for the session");
  append(from.by, on, from.topic, from.ids, batch_of({{}}));
  next("news", 3, false);
  next("an epoch of before", 2, false);
  next("the session ends", -1, false);
  next("a session that has ended", 4, false);
  from.fetch("a session that nobody knows", 0, [](auto& request) {
    request.session_id = 123'456;
    request.session_epoch = 3;
  });
}

void fetch_transactions(stage& on, std::int16_t version) {
  fetching from(on, version, "transactions");
  const std::string id = on.name("id");
  for (const bool committed : {true, false, true}) {
    const auto producer = make_producer(from.by, id);
    on.step("records of a transaction");
    const std::int16_t newest = on.newest(api_key::produce);
    from.by.ask(newest, [&](side at) {
      auto request = produce_of(newest, from.topic, from.ids[at], batch_of({{}}, producer[at]));
      request.transactional_id = id;
      return request;
    });
    from.fetch("uncommitted records", 0);
    from.fetch("committed records while a transaction is open", 0, [](auto& request) { request.isolation_level = 1; });
    on.step("the end of a transaction");
    from.by.ask(on.newest(api_key::end_txn), [&](side at) {
      protocol::end_txn_request request;
      request.transactional_id = id;
      request.producer_id = producer[at].producer_id;
      request.producer_epoch = producer[at].producer_epoch;
      request.committed = committed;
      return request;
    });
    // The next InitProducerId succeeds when the markers are written.
  }
  make_producer(from.by, id);
  from.fetch("all records of transactions", 0);
  from.fetch("committed records and who aborted", 0, [](auto& request) { request.isolation_level = 1; });
}

/// What the cleaner leaves of a log whose first segment is closed.
void fetch_compacted(stage& on, std::int16_t version) {
  fetching from(on, version, "compacted",
                {{"cleanup.policy", "compact"}, {"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0.01"}});
  const std::int64_t before = start_time() - hour;
  on.step("to be compacted");
  const auto write = [&](const std::vector<text_record>& records) {
    append(from.by, on, from.topic, from.ids, batch_of(records));
  };
  write({{"a", "1", before}, {"b", "1", before}, {"a", "2", before}});
  write({{"a", "3", before}});
  write({{"b", "2", before}, {"c", "1", before}});
  write({{"z", "1"}});  // so much later that a segment begins with it
  const std::int16_t newest = on.newest(api_key::fetch);
  const auto ask = [&](side at) {
    auto request = from.request(at, 0);
    request.topics[0].topic = newest >= fetches_ids_since ? "" : from.topic;
    request.topics[0].topic_id = from.ids[at];
    return request;
  };
  const auto bytes_of = [](const protocol::fetch_response& response) {
    const auto& records = response.responses.at(0).partitions.at(0).records;
    return records ? records->size() : 0;
  };
  const std::size_t whole = bytes_of(from.by.prepare(ask, [](const auto&) { return true; }).broker);
  on.embedded().compact(from.topic, 0);
  from.by.prepare(ask, [&](const protocol::fetch_response& response) { return bytes_of(response) < whole; });
  from.fetch("a compacted log", 0);
  from.fetch("an offset that is compacted away", 1);
}

void ask_fetch(stage& on, std::int16_t version) {
  fetch_compacted(on, version);
  fetch_records(on, version);
  fetch_sessions(on, version);
  fetch_transactions(on, version);
}

// --- ListOffsets and OffsetForLeaderEpoch ----------------------------------------------------------------------------

void ask_list_offsets(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  const auto ids = make_topic(by, topic, 2);
  on.step("records to be found");
  append(by, on, topic, ids, batch_of({{.timestamp = start_time() - 3000}, {.timestamp = start_time() - 1000}}));
  append(by, on, topic, ids, batch_of({{.timestamp = start_time() - 2000}}));
  const auto find = [&](const char* what, std::int64_t timestamp, std::int32_t partition = 0, std::int32_t epoch = -1,
                        std::int8_t isolation = 0) {
    on.step(what);
    protocol::list_offsets_request request;
    request.replica_id = -1;
    request.isolation_level = isolation;
    request.topics.emplace_back().name = topic;
    request.topics.back().partitions.push_back({partition, epoch, timestamp, {}});
    by.ask(version, request);
  };
  find("the end", -1);
  find("the start", -2);
  find("the newest timestamp", -3);
  find("the start on the broker's own disk", -4);
  find("the end of tiered storage", -5);
  find("a timestamp that means nothing", -9);
  find("a time before the first record", 1000);
  find("the time of a record", start_time() - 1000);
  find("a time between records", start_time() - 2500);
  find("a time after the last record", start_time());
  find("the start of an empty partition", -2, 1);
  find("the end of an empty partition", -1, 1);
  find("a time in an empty partition", 1000, 1);
  find("the newest timestamp of an empty partition", -3, 1);
  find("a partition that is not there", -1, 9);
  if (version >= 2) find("the last stable offset", -1, 0, -1, 1);
  if (version >= 4) find("with the leader's epoch", -1, 0, 0);
  if (version >= 4) find("with a later epoch", -1, 0, 4);
  on.step("a partition twice");
  protocol::list_offsets_request request;
  request.replica_id = -1;
  request.topics.emplace_back().name = topic;
  request.topics.back().partitions = {{0, -1, -1, {}}, {0, -1, -1, {}}};
  by.ask(version, request);
  on.step("a topic that is not there");
  request.topics.back().name = on.name("nowhere");
  request.topics.back().partitions.resize(1);
  by.ask(version, request);
  on.step("a topic that the client may not see");
  forbid(by, resource::topic, topic);
  request.topics.back().name = topic;
  by.ask(version, request);
}

void ask_leader_epochs(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  const auto ids = make_topic(by, topic, 2);
  on.step("a record");
  append(by, on, topic, ids, batch_of({{}}));
  const auto ask = [&](const char* what, std::int32_t epoch, std::int32_t current = -1, std::int32_t partition = 0) {
    on.step(what);
    protocol::offset_for_leader_epoch_request request;
    if (version >= 3) request.replica_id = -1;
    request.topics.emplace_back().topic = topic;
    request.topics.back().partitions.push_back({partition, current, epoch, {}});
    by.ask(version, request);
  };
  ask("the epoch of all records", 0);
  ask("a later epoch", 4);
  ask("an epoch below none", -1);
  ask("with the leader's epoch", 0, 0);
  ask("with a later one than the leader's", 0, 4);
  ask("an empty partition", 0, -1, 1);
  ask("a partition that is not there", 0, -1, 9);
  forbid(by, resource::topic, topic);
  ask("a topic that the client may not see", 0);
}

constexpr script record_table[] = {
    {api_key::produce, ask_produce},
    {api_key::fetch, ask_fetch},
    {api_key::list_offsets, ask_list_offsets},
    {api_key::offset_for_leader_epoch, ask_leader_epochs},
};

}  // namespace

std::span<const script> record_scripts() noexcept {
  return record_table;
}

}  // namespace kafka::contract
