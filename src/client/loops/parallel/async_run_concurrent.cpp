// SPDX-License-Identifier: Apache-2.0
#include "client/loops/parallel/async_run_concurrent.hpp"

#include <utility>

namespace kafka::async {

std::shared_ptr<run_operation> make_concurrent_run(run_operation::arguments&& given) {
  return std::make_shared<concurrent_run>(concurrent_run::limited(std::move(given)));
}

}  // namespace kafka::async
