// SPDX-License-Identifier: Apache-2.0
// Includes all headers except async.hpp (which needs Boost.Asio) and fake_cluster.hpp (which is a separate library).
#pragma once

#include <kafka/admin.hpp>
#include <kafka/api_key.hpp>
#include <kafka/assignor.hpp>
#include <kafka/broker_errc.hpp>
#include <kafka/close_guard.hpp>
#include <kafka/config.hpp>
#include <kafka/consumer.hpp>
#include <kafka/diagnosis.hpp>
#include <kafka/error.hpp>
#include <kafka/failure_policy.hpp>
#include <kafka/group.hpp>
#include <kafka/group_admin.hpp>
#include <kafka/log.hpp>
#include <kafka/loop_handler.hpp>
#include <kafka/metric_list.hpp>
#include <kafka/metrics.hpp>
#include <kafka/partitioner.hpp>
#include <kafka/producer.hpp>
#include <kafka/properties.hpp>
#include <kafka/record.hpp>
#include <kafka/send_hook.hpp>
#include <kafka/share_consumer.hpp>
#include <kafka/transactional_processor.hpp>
#include <kafka/types.hpp>
