// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <concepts>
#include <functional>
#include <stop_token>
#include <type_traits>
#include <utility>

#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The type of a loop's handler parameter: pass any function of `Arguments`, with or without a std::stop_token after
/// them. The token is triggered when the loop is stopped or fails, and when the record's partition is revoked or lost.
/// Callbacks on it may run on the client's IO thread, so they must not block.
///
/// The loop cannot know whether a handler has finished its work or has given up because of the token. So if a handler
/// takes the token and ends after it was triggered, its record is read again, and its exception is no failure. Leave
/// the token out of a quick handler: a clean stop then repeats nothing.
template <class Result, class... Arguments>
class loop_handler {
 public:
  using plain = std::function<Result(Arguments...)>;
  using stoppable = std::function<Result(Arguments..., const std::stop_token&)>;

  loop_handler() = default;
  template <std::convertible_to<plain> Handler>
  loop_handler(Handler&& handler) {  // NOLINT(bugprone-forwarding-reference-overload): a loop_handler is not `plain`
    // A blocking loop ends before its argument does, and a copy of the function would have state of its own.
    if constexpr (std::is_void_v<Result> && std::is_same_v<const std::remove_reference_t<Handler>, const plain> &&
                  std::is_lvalue_reference_v<Handler>) {
      borrowed_ = &handler;
    } else {
      plain_ = std::forward<Handler>(handler);
    }
  }
  template <class Handler>
    requires(!std::same_as<std::remove_cvref_t<Handler>, loop_handler> && !std::convertible_to<Handler, plain> &&
             std::convertible_to<Handler, stoppable>)
  loop_handler(Handler&& handler)  // NOLINT(bugprone-forwarding-reference-overload)
      : stoppable_(std::forward<Handler>(handler)) {}

  [[nodiscard]] explicit operator bool() const noexcept { return takes_token() || without_token(); }
  [[nodiscard]] bool takes_token() const noexcept { return static_cast<bool>(stoppable_); }
  /// Empty if the handler takes the token.
  [[nodiscard]] const plain& without_token() const noexcept { return borrowed_ ? *borrowed_ : plain_; }
  /// A coroutine may refer to `stop` until it ends.
  Result operator()(Arguments... arguments, const std::stop_token& stop) const {
    return stoppable_ ? stoppable_(arguments..., stop) : without_token()(arguments...);
  }

 private:
  const plain* borrowed_ = nullptr;
  plain plain_;
  stoppable stoppable_;
};

}  // namespace kafka
KAFKA_END_EXPORTS
