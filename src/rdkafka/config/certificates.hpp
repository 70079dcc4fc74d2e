// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "rdkafka/config/conf.hpp"

namespace kafka::net {
class tls_context;
}

namespace kafka::rdkafka {

/// Reads all certificates and keys of a new client, which never needs their files again: programs remove them, change
/// their folder or give up their permissions. Afterwards `conf` has the authorities of the token endpoint, and no
/// longer shows ssl.key.pem. Returns the context for brokers; null without TLS. Throws kafka::error.
[[nodiscard]] std::shared_ptr<const net::tls_context> load_certificates(
    rd_kafka_conf_t& conf, const std::function<void(const std::string&)>& warn);

}  // namespace kafka::rdkafka
