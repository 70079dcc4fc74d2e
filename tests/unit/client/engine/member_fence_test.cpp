// SPDX-License-Identifier: Apache-2.0
#include "client/engine/member_fence.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

TEST_CASE("a member's generations from before a loss stay rejected after the loss is reported") {
  member_fence fence;
  fence.on_loss("m");
  for (const std::int32_t generation : {-1, 5, 6}) fence.on_generation(generation);
  CHECK(member_fence::rejects({"g", 5, "m"}));
  fence.on_loss_reported();
  CHECK(member_fence::rejects({"g", 4, "m"}));
  CHECK_FALSE(member_fence::rejects({"g", 5, "m"}));
  CHECK_FALSE(member_fence::rejects({"g", 4, "other"}));
  fence.on_loss("");
  CHECK_FALSE(member_fence::rejects({"g"}));
}

}  // namespace
}  // namespace kafka::client
