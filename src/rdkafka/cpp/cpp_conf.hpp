// SPDX-License-Identifier: Apache-2.0
// Configurations: a C configuration, and the callback objects that were set.
#pragma once

#include <string>

#include "rdkafka/cpp/cpp_basics.hpp"

namespace kafka::rdkafka::cpp {

struct client_callbacks {
  RdKafka::ConsumeCb* consume = nullptr;
  RdKafka::DeliveryReportCb* delivery = nullptr;
  RdKafka::EventCb* event = nullptr;
  RdKafka::OAuthBearerTokenRefreshCb* token = nullptr;
  RdKafka::OffsetCommitCb* commit = nullptr;
  RdKafka::OpenCb* open = nullptr;
  RdKafka::RebalanceCb* rebalance = nullptr;
  RdKafka::SocketCb* socket = nullptr;
  RdKafka::SslCertificateVerifyCb* verify = nullptr;
};

/// If both are set, `by_string` counts.
struct topic_callbacks {
  RdKafka::PartitionerCb* by_string = nullptr;
  RdKafka::PartitionerKeyPointerCb* by_pointer = nullptr;
};

struct client_settings {
  owned<rd_kafka_conf_t> conf;
  client_callbacks callbacks;
};

struct topic_settings {
  owned<rd_kafka_topic_conf_t> conf;
  topic_callbacks callbacks;
};

/// Copies. If `from` has the other type, the copy has no `conf`, and `errstr` says so.
[[nodiscard]] client_settings copy_for_client(const RdKafka::Conf& from, std::string& errstr);
[[nodiscard]] topic_settings copy_for_topic(const RdKafka::Conf& from, std::string& errstr);

}  // namespace kafka::rdkafka::cpp
