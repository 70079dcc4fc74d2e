// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <concepts>
#include <cstddef>
#include <memory>
#include <new>
#include <type_traits>
#include <utility>

namespace kafka::io {

/// A function that can be moved but not copied. Unlike std::function, it allocates nothing for the handlers of reads,
/// writes and timers.
template <class... Arguments>
class callback {
 public:
  /// Larger functions are allocated, as are those whose move may throw.
  static constexpr std::size_t inline_bytes = 56;

  template <class Function>
    requires(!std::same_as<Function, callback> && std::invocable<Function&, Arguments...>)
  callback(Function function) {
    if constexpr (fits<Function>) {
      hold(std::move(function));
    } else {
      hold(allocated<Function>{std::make_unique<Function>(std::move(function))});
    }
  }
  callback(callback&& other) noexcept : type_(std::exchange(other.type_, nullptr)) {
    if (type_) type_->relocate(other.storage_.data(), storage_.data());
  }
  callback(const callback&) = delete;
  callback& operator=(callback&&) = delete;
  callback& operator=(const callback&) = delete;
  ~callback() {
    if (type_) type_->destroy(storage_.data());
  }

  /// Must not have been moved from.
  void operator()(Arguments... arguments) { type_->call(storage_.data(), std::forward<Arguments>(arguments)...); }

 private:
  struct operations {
    void (*call)(void* held, Arguments... arguments);
    void (*relocate)(void* held, void* to) noexcept;
    void (*destroy)(void* held) noexcept;
  };

  template <class Function>
  struct allocated {
    std::unique_ptr<Function> function;
    void operator()(Arguments... arguments) const { (*function)(std::forward<Arguments>(arguments)...); }
  };

  template <class Function>
  static constexpr bool fits = sizeof(Function) <= inline_bytes && std::is_nothrow_move_constructible_v<Function> &&
                               alignof(Function) <= alignof(void*);

  template <class Function>
  struct operations_of {
    static Function& in(void* held) noexcept { return *std::launder(static_cast<Function*>(held)); }
    static void call(void* held, Arguments... arguments) { in(held)(std::forward<Arguments>(arguments)...); }
    static void destroy(void* held) noexcept { std::destroy_at(&in(held)); }
    static void relocate(void* held, void* to) noexcept {
      std::construct_at(static_cast<Function*>(to), std::move(in(held)));
      destroy(held);
    }
    static constexpr operations all{call, relocate, destroy};
  };

  template <class Function>
  void hold(Function function) noexcept {
    std::construct_at(static_cast<Function*>(static_cast<void*>(storage_.data())), std::move(function));
    type_ = &operations_of<Function>::all;
  }

  const operations* type_ = nullptr;
  alignas(void*) std::array<std::byte, inline_bytes> storage_;
};

}  // namespace kafka::io
