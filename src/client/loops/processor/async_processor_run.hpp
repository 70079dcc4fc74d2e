// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/async.hpp>
#include <memory>

#include "client/loops/async_run.hpp"
#include "client/loops/processor/processor_session.hpp"

namespace kafka::async {

/// The loop of transactional_processor::async_run. `handler` takes the place of `given.handler`.
[[nodiscard]] std::shared_ptr<run_operation> make_processor_run(run_operation::arguments&& given,
                                                                std::shared_ptr<client::processor_session> session,
                                                                transactional_processor::any_handler handler);

}  // namespace kafka::async
