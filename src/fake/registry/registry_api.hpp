// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/fake_registry.hpp>

#include "fake/registry/schema_store.hpp"

namespace kafka::fake {

/// Applies a request of Confluent's REST API, and returns the status and the body of its response.
[[nodiscard]] fake_registry_verdict respond_to(const fake_registry_request& request, schema_store& store);

[[nodiscard]] fake_registry_verdict error_response(const registry_error& why);

}  // namespace kafka::fake
