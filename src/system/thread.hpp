// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

namespace kafka::system {

/// A thread of the library. It differs from std::thread in four ways:
/// - By default, it receives only the signals of its own crashes. The others belong to the application, which may have
///   blocked them on all threads it knows.
/// - Its stack has at least `stack_bytes_min`, because it runs the application's callbacks. musl's default is 128 KiB.
/// - Destroying it, or assigning to it, joins it.
/// - A plugin that contains the library stays loaded until the thread has ended.
class thread {
 public:
  static constexpr std::size_t stack_bytes_min = std::size_t{1} << 20U;

  /// A thread that runs record handlers inherits its starter's mask, because it passes it on to child processes.
  enum class signals : std::uint8_t { blocked, inherited };

  thread() noexcept = default;
  /// Throws std::system_error if the system cannot start a thread. `function` is destroyed on the new thread.
  template <std::invocable Function>
  explicit thread(Function function, signals mask = signals::blocked) {
    start(std::make_unique<task_of<Function>>(std::move(function)), mask);
  }
  thread(thread&& other) noexcept
      : handle_(std::exchange(other.handle_, 0)), life_(std::exchange(other.life_, nullptr)) {}
  thread& operator=(thread other) noexcept {
    std::swap(handle_, other.handle_);
    std::swap(life_, other.life_);
    return *this;
  }
  ~thread() {
    if (joinable()) join();
  }

  [[nodiscard]] bool joinable() const noexcept { return handle_ != 0; }
  /// Whether this is the calling thread.
  [[nodiscard]] bool is_current() const noexcept;
  /// The CPU time of a thread that is running; 0 if the system does not report it. Any thread.
  [[nodiscard]] std::chrono::microseconds processor_time() const noexcept;
  /// Both need a joinable thread. A thread that joins itself is detached instead.
  void join();
  void detach() noexcept;

 private:
  struct life;
  struct task {
    life* shared = nullptr;
    virtual ~task() = default;
    virtual void run() = 0;
  };
  template <class Function>
  struct task_of final : task {
    explicit task_of(Function&& what) : function(std::move(what)) {}
    void run() override { function(); }
    Function function;
  };

  void start(std::unique_ptr<task> work, signals mask);

  std::uintptr_t handle_ = 0;
  life* life_ = nullptr;
};

}  // namespace kafka::system
