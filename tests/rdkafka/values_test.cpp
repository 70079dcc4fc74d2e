// SPDX-License-Identifier: Apache-2.0
// Errors, lists of partitions, and memory.
#include <algorithm>
#include <cerrno>
#include <cstring>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

std::vector<std::int32_t> numbers_of(const owned<rd_kafka_topic_partition_list_t>& list) {
  std::vector<std::int32_t> out(static_cast<std::size_t>(list->cnt));
  std::transform(list->elems, list->elems + list->cnt, out.begin(), [](const auto& one) { return one.partition; });
  return out;
}

TEST_CASE("a list of partitions can be searched, changed, sorted and copied") {
  const auto list = list_of({{9, 90}});
  rd_kafka_topic_partition_list_add_range(list.get(), "t", 0, 3);
  CHECK(rd_kafka_topic_partition_list_del(list.get(), "t", 1) == 1);
  CHECK(rd_kafka_topic_partition_list_del(list.get(), "other", 0) == 0);
  CHECK(rd_kafka_topic_partition_list_del_by_idx(list.get(), 1) == 1);
  CHECK(rd_kafka_topic_partition_list_del_by_idx(list.get(), 3) == 0);
  CHECK(rd_kafka_topic_partition_list_set_offset(list.get(), "t", 2, 20) == no_error);
  CHECK(rd_kafka_topic_partition_list_set_offset(list.get(), "t", 1, 10) == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  rd_kafka_topic_partition_t* const second = rd_kafka_topic_partition_list_find(list.get(), "t", 2);
  rd_kafka_topic_partition_set_leader_epoch(second, 5);
  second->metadata = std::memcpy(rd_kafka_mem_malloc(nullptr, 2), "m", 2);
  second->metadata_size = 2;

  const owned<rd_kafka_topic_partition_list_t> copy(rd_kafka_topic_partition_list_copy(list.get()));
  CHECK(numbers_of(copy) == std::vector<std::int32_t>{9, 2, 3});
  rd_kafka_topic_partition_list_sort(copy.get(), nullptr, nullptr);
  CHECK(numbers_of(copy) == std::vector<std::int32_t>{2, 3, 9});
  CHECK(copy->elems[0].offset == 20);
  CHECK(rd_kafka_topic_partition_get_leader_epoch(&copy->elems[0]) == 5);
  CHECK(copy->elems[0].metadata != second->metadata);
  CHECK(text_or_null(static_cast<const char*>(copy->elems[0].metadata)) == "m");
  const auto backwards = [](const void* left, const void* right, void*) {
    using entry = const rd_kafka_topic_partition_t*;
    return static_cast<entry>(right)->partition - static_cast<entry>(left)->partition;
  };
  rd_kafka_topic_partition_list_sort(copy.get(), backwards, nullptr);
  CHECK(numbers_of(copy) == std::vector<std::int32_t>{9, 3, 2});
}

TEST_CASE("memory of mem_calloc is zeroed") {
  auto* const numbers = static_cast<int*>(rd_kafka_mem_calloc(nullptr, 100, sizeof(int)));
  CHECK(std::count(numbers, numbers + 100, 0) == 100);
  rd_kafka_mem_free(nullptr, numbers);
}

TEST_CASE("an error object has its code, name and formatted text, and no flags") {
  const owned<rd_kafka_error_t> made(rd_kafka_error_new(RD_KAFKA_RESP_ERR__STATE, "step %d", 3));
  CHECK(text_or_null(rd_kafka_error_name(made.get())) == "_STATE");
  CHECK(text_or_null(rd_kafka_error_string(made.get())) == "step 3");
  CHECK(rd_kafka_error_is_fatal(made.get()) == 0);
  CHECK(rd_kafka_error_is_retriable(made.get()) == 0);
  CHECK(rd_kafka_error_txn_requires_abort(made.get()) == 0);
  const owned<rd_kafka_error_t> plain(rd_kafka_error_new(RD_KAFKA_RESP_ERR__STATE, nullptr));
  CHECK(text_or_null(rd_kafka_error_string(plain.get())) == rd_kafka_err2str(RD_KAFKA_RESP_ERR__STATE));
}

TEST_CASE("the table of errors has the names and texts of the functions for single codes") {
  const rd_kafka_err_desc* all = nullptr;
  std::size_t count = 0;
  rd_kafka_get_err_descs(&all, &count);
  int named = 0;
  for (const rd_kafka_err_desc* one = all; one != all + count; ++one) {
    if (!one->desc) {
      CHECK(one->code == RD_KAFKA_RESP_ERR_NO_ERROR);  // by which bindings recognize unused entries
      continue;
    }
    ++named;
    CHECK(text_or_null(one->name) == rd_kafka_err2name(one->code));
    CHECK(text_or_null(one->desc) == rd_kafka_err2str(one->code));
  }
  CHECK(named > 150);
}

TEST_CASE("a failed call sets errno to the number that corresponds to its error") {
  const auto client = make_client(RD_KAFKA_PRODUCER, conf_of({{"log_level", "0"}, {"message.max.bytes", "1000"}}));
  const owned<rd_kafka_topic_t> topic(rd_kafka_topic_new(client.get(), "t", nullptr));
  std::string large(2000, 'x');
  const int result =
      rd_kafka_produce(topic.get(), 0, RD_KAFKA_MSG_F_COPY, large.data(), large.size(), nullptr, 0, nullptr);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
  const int number = rd_kafka_errno();
  CHECK(rd_kafka_errno2err(number) == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE);
#pragma GCC diagnostic pop
  CHECK(result == -1);
  CHECK(number == EMSGSIZE);
}

TEST_CASE("the first fatal error of a client reaches the error callback, and stays its fatal error") {
  int heard = 0;
  rd_kafka_conf_t* const conf = conf_of({});
  rd_kafka_conf_set_log_cb(conf, nullptr);
  rd_kafka_conf_set_opaque(conf, &heard);
  rd_kafka_conf_set_error_cb(conf, [](rd_kafka_t*, int code, const char*, void* to) { *static_cast<int*>(to) = code; });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  char why[128] = "";
  CHECK(rd_kafka_fatal_error(client.get(), why, sizeof why) == no_error);
  CHECK(rd_kafka_test_fatal_error(client.get(), RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH, "first") == no_error);
  CHECK(rd_kafka_test_fatal_error(client.get(), invalid_arg, "second") == RD_KAFKA_RESP_ERR__PREV_IN_PROGRESS);
  CHECK(rd_kafka_fatal_error(client.get(), why, sizeof why) == RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH);
  CHECK(std::string(why).ends_with("first"));
  CHECK(wait_until([&] { return rd_kafka_poll(client.get(), 100), heard == RD_KAFKA_RESP_ERR__FATAL; }));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
