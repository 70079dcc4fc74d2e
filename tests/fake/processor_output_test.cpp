// SPDX-License-Identifier: Apache-2.0
// A blocking transactional processor holds the output of a call until its handler has returned.
#include <array>
#include <kafka/transactional_processor.hpp>
#include <stdexcept>
#include <string>
#include <vector>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct holding_processor : group_cluster {
  holding_processor() : group_cluster(1, {.auto_create_topics = false}) {
    for (const char* topic : {"out", "dead"}) cluster.create_topic(topic);
    cluster.append("t", 0, {{.value = "a"}, {.value = "bad"}, {.value = "c"}});
    config.consumer.on_failure = {.attempts = 2, .backoff = 1ms, .dead_letters = dead_letters_to("dead")};
  }

  /// Until the last record is processed.
  transactional_processor_counts process(const transactional_processor::record_handler& handler) {
    transactional_processor processor(config);
    const auto until_last = [&](const record_view& record, transactional_output& output) {
      handler(record, output);
      if (record.offset() == 2) processor.stop();
    };
    processor.run(until_last, {}, [](const error&) {});
    CHECK(stored() == 3);
    return processor.counts();
  }
  [[nodiscard]] std::vector<record> committed_in(const std::string& topic) const {
    consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
    reader.assign({{topic, 0, position::oldest()}});
    std::vector<record> out;
    while (!reader.is_at_end({topic, 0})) {
      for (const records some = reader.poll(10ms); const record_view& one : some) out.push_back(one.retain());
    }
    return out;
  }

  transactional_processor_config config{
      .consumer = settings(),
      .producer = {.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 1s, .transactional_id = "holder"},
      .topics = {"t"}};
};

TEST_CASE_METHOD(holding_processor, "a failed call costs an abort only if its output exceeds the producer's buffer") {
  config.producer.buffer_memory = 100'000;
  const std::size_t each = GENERATE(1U, 300U);
  const std::string value(1000, 'x');
  int calls = 0;
  const auto counts = process([&](const record_view& record, transactional_output& output) {
    ++calls;
    for (std::size_t count = 0; count < each; ++count)
      output.send({.topic = "out", .key = record.value(), .value = value});
    if (record.value() == "bad") throw std::runtime_error("bad");
  });
  CHECK(counts.aborted == (each == 1 ? 0 : 2));
  CHECK(calls == 4);
  const std::vector<record> written = committed_in("out");
  REQUIRE(written.size() == 2 * each);
  CHECK(written[each - 1].key == "a");
  CHECK(written[each].key == "c");
  CHECK(committed_in("dead").size() == 1);
}

TEST_CASE_METHOD(holding_processor, "output for a missing or invalid topic uses up the attempts of its record") {
  const std::string topic = GENERATE("missing", "not a name", "");
  const auto counts = process([&](const record_view& record, transactional_output& output) {
    output.send({.topic = "out", .value = record.value()});
    if (record.value() == "bad") output.send({.topic = topic});
  });
  CHECK(counts.aborted == 0);
  CHECK(committed_in("out").size() == 2);
  CHECK(committed_in("dead").size() == 1);
}

TEST_CASE_METHOD(holding_processor, "neighbors whose output a broker rejects do not abort each other's letters") {
  cluster.create_topic("small", 1, {.configs = {{"max.message.bytes", "700"}}});
  const std::string large(2000, 'x');
  int calls = 0;
  transactional_processor processor(config);
  const auto handler = [&](const record_view& record, transactional_output& output) {
    const bool is_last = record.offset() == 2;
    if (!is_last) output.send({.topic = "small", .value = large});
    const bool is_done = is_last && processor.counts().aborted > 0;
    if (is_done || ++calls == 20) processor.stop();
  };
  processor.run(handler, {}, [](const error&) {});
  CHECK(stored() == 3);
  CHECK(committed_in("dead").size() == 2);
}

TEST_CASE_METHOD(holding_processor, "held output keeps all parts of a record, and tells null from empty") {
  process([](const record_view& record, transactional_output& output) {
    if (record.offset() > 0) return;
    std::string text = "text";
    const std::array<header, 2> headers{{{"null", {}}, {"name", text}}};
    const std::array<bytes_view, 2> pieces{text, "s"};
    output.send({.topic = "out", .key = "", .headers = headers, .timestamp = 1234});
    output.send({.topic = "out", .value_pieces = pieces});
    text = "gone";
  });
  const std::vector<record> written = committed_in("out");
  REQUIRE(written.size() == 2);
  CHECK(written[0].key == "");
  CHECK_FALSE(written[0].value);
  CHECK(written[0].timestamp == 1234);
  CHECK(written[0].headers == decltype(record::headers){{"null", std::nullopt}, {"name", "text"}});
  CHECK_FALSE(written[1].key);
  CHECK(written[1].value == "texts");
}

TEST_CASE_METHOD(holding_processor, "only the broker judges the size of a processor's letter") {
  cluster.create_topic("large", 1, {.configs = {{"max.message.bytes", "5000000"}}});
  cluster.create_topic("large-dead", 1, {.configs = {{"max.message.bytes", "5000000"}}});
  cluster.append("large", 0, {{.value = std::string(2'000'000, 'x')}, {.value = "last"}});
  config.topics = {"large"};
  config.consumer.on_failure.dead_letters = dead_letters_to("large-dead");
  transactional_processor processor(config);
  const auto handler = [&](const record_view& record, transactional_output&) {
    if (record.offset() == 0) throw std::runtime_error("too large");
    processor.stop();
  };
  processor.run(handler, {}, [](const error&) {});
  CHECK(committed_in("large-dead").size() == 1);
}

}  // namespace
}  // namespace kafka
