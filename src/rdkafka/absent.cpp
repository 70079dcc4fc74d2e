// SPDX-License-Identifier: Apache-2.0
// The functions that this library does not have yet. They are there, so that programs start, and fail when they are
// called.
#include <librdkafka/rdkafka_mock.h>

#include <mutex>
#include <set>
#include <string>
#include <type_traits>

#include "base/process.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/handle/handle.hpp"

namespace kafka::rdkafka {

namespace {

/// Once for each function.
void complain(const char* name) {
  struct complaints {
    std::mutex mutex;
    std::set<std::string> names;
  };
  complaints& logged = per_process<complaints>();
  std::unique_lock lock(logged.mutex);
  const bool is_new = logged.names.insert(name).second;
  lock.unlock();
  if (is_new) rd_kafka_log_print(nullptr, 4, "NOTIMPL", name);
}

/// What a function of this type returns when it fails.
template <class Result>
Result absent(const char* name) {
  complain(name);
  if constexpr (std::is_same_v<Result, rd_kafka_resp_err_t>) {
    return report(RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED);
  } else if constexpr (std::is_same_v<Result, rd_kafka_conf_res_t>) {
    return RD_KAFKA_CONF_INVALID;
  } else if constexpr (std::is_same_v<Result, rd_kafka_error_t*>) {
    return new_error(RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED, std::string(name) + "() is not implemented");
  } else if constexpr (std::is_same_v<Result, int>) {
    return RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED;
  } else if constexpr (!std::is_void_v<Result>) {
    return Result{};
  }
}

}  // namespace

}  // namespace kafka::rdkafka

#define KAFKA_ABSENT(result, name, parameters)    \
  result name parameters {                        \
    return kafka::rdkafka::absent<result>(#name); \
  }

KAFKA_ABSENT(void, rd_kafka_conf_set_engine_callback_data, (rd_kafka_conf_t*, void*))
KAFKA_ABSENT(void, rd_kafka_topic_conf_set_msg_order_cmp,
             (rd_kafka_topic_conf_t*, int (*)(const rd_kafka_message_t*, const rd_kafka_message_t*)))
KAFKA_ABSENT(int, rd_kafka_unittest, ())
KAFKA_ABSENT(rd_kafka_mock_cgrp_consumer_target_assignment_t*, rd_kafka_mock_cgrp_consumer_target_assignment_new,
             (char**, int, rd_kafka_topic_partition_list_t**))
KAFKA_ABSENT(void, rd_kafka_mock_cgrp_consumer_target_assignment_destroy,
             (rd_kafka_mock_cgrp_consumer_target_assignment_t*))
KAFKA_ABSENT(void, rd_kafka_mock_cgrp_consumer_target_assignment,
             (rd_kafka_mock_cluster_t*, const char*, rd_kafka_mock_cgrp_consumer_target_assignment_t*))
KAFKA_ABSENT(void, rd_kafka_mock_sharegroup_target_assignment,
             (rd_kafka_mock_cluster_t*, const char*, const char**, rd_kafka_topic_partition_list_t**, size_t))
KAFKA_ABSENT(rd_kafka_resp_err_t, rd_kafka_mock_sharegroup_get_member_ids,
             (rd_kafka_mock_cluster_t*, const char*, char***, size_t*))
