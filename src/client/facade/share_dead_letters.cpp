// SPDX-License-Identifier: Apache-2.0
// Dead letters for brokers that write none themselves.
#include <charconv>

#include <kafka/admin.hpp>
#include <kafka/producer.hpp>
#include <kafka/share_consumer.hpp>

namespace kafka {

namespace {

void write_dead_letter(producer& writer, const dead_letter_options& options, const acquired_record& record,
                       std::string_view why) {
  if (record.attempt() < options.attempts) return;
  const std::string partition = std::to_string(record.partition());
  const std::string offset = std::to_string(record.offset());
  const std::string attempt = std::to_string(record.attempt());
  std::vector<header> headers;
  for (const header& own : record.headers()) headers.push_back(own);
  headers.insert(headers.end(), {{"__dlq.errors.topic", record.topic()},
                                 {"__dlq.errors.partition", partition},
                                 {"__dlq.errors.offset", offset},
                                 {"__dlq.errors.group", options.group},
                                 {"__dlq.errors.delivery.count", attempt},
                                 {"__dlq.errors.message", why}});
  writer.send({.topic = options.topic, .key = record.key(), .value = record.value(), .headers = headers});
  record.reject();
}

}  // namespace

int delivery_count_limit(admin& cluster, const std::string& group) {
  const auto look_up = [&](const config_resource& resource, std::string_view key) {
    const auto described = cluster.describe_configs({resource}).at(0);
    if (described.failure) throw described.failure;
    int out = 0;
    for (const auto& entry : described.entries) {
      if (entry.name == key && entry.value)
        std::from_chars(entry.value->data(), entry.value->data() + entry.value->size(), out);
    }
    return out;
  };
  if (const int own = look_up({config_resource::kind::group, group}, "share.delivery.count.limit")) return own;
  // Before Kafka 4.3, all groups have the same.
  const std::string broker = std::to_string(cluster.describe_cluster().brokers.at(0).id);
  if (const int common = look_up({config_resource::kind::broker, broker}, "group.share.delivery.count.limit"))
    return common;
  throw error(client_errc::unsupported_version, "broker " + broker + " has no group.share.delivery.count.limit");
}

share_consumer::record_handler with_dead_letters(producer& writer, dead_letter_options options,
                                                 share_consumer::record_handler handler) {
  if (options.topic.empty() || options.attempts < 1 || !handler)
    throw error(client_errc::invalid_argument, "dead letters need a topic, a number of attempts and a handler");
  return [&writer, options = std::move(options), handler = std::move(handler)](const acquired_record& record) {
    try {
      handler(record);
    } catch (const std::exception& thrown) {
      write_dead_letter(writer, options, record, thrown.what());
      throw;
    } catch (...) {
      write_dead_letter(writer, options, record, "the handler threw");
      throw;
    }
  };
}

}  // namespace kafka
