// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <librdkafka/rdkafka.h>

#include <kafka/types.hpp>

struct rd_kafka_Node_s : kafka::node {};
