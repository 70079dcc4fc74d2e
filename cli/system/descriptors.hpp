// SPDX-License-Identifier: Apache-2.0
// Reads and writes of files, pipes and terminals that can be interrupted. On Windows, a descriptor is one of the C
// runtime. Bytes are never translated, except for a Windows console, which is read and written as UTF-8.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

namespace kafka::cli {

inline constexpr int input_descriptor = 0;
inline constexpr int output_descriptor = 1;
inline constexpr int error_descriptor = 2;

/// Ends waits for input. Once it is set, it stays set. Thread-safe.
class stop_event {
 public:
#ifdef _WIN32
  using native_type = void*;
#else
  using native_type = int;
#endif

  /// Throws std::system_error.
  stop_event();
  stop_event(const stop_event&) = delete;
  stop_event& operator=(const stop_event&) = delete;
  ~stop_event();

  /// Call this at most once.
  void set() noexcept;
  /// A descriptor that becomes readable, or on Windows an event.
  [[nodiscard]] native_type native() const noexcept { return waited_; }

 private:
  native_type waited_{};
#ifndef _WIN32
  int written_ = -1;
#endif
};

/// Waits for input and reads up to `size` bytes. Returns 0 at the end of the input, and nothing once `stop` (which may
/// be null) is set. Throws std::system_error with `name`.
[[nodiscard]] std::optional<std::size_t> read_some(int descriptor, char* to, std::size_t size, const stop_event* stop,
                                                   const std::string& name);

/// Writes to a descriptor, which it does not close. If the reader has closed a pipe, `failure` is
/// std::errc::broken_pipe, provided that SIGPIPE is ignored. Not thread-safe.
class descriptor_writer {
 public:
  explicit descriptor_writer(int descriptor) noexcept : descriptor_(descriptor) {}

  /// Waits until the start of `text` can be written. Returns how many bytes were written, possibly 0.
  std::size_t write(std::string_view text, std::error_code& failure);
  /// The same for a small piece. Returns nothing if the reader makes no room within `timeout`. On Windows, that piece
  /// is still written once there is room, and the next call with the same text reports it.
  std::optional<std::size_t> write_within(std::string_view text, std::chrono::milliseconds timeout,
                                          std::error_code& failure);
  /// How many written bytes are still in the pipe. Only Linux reports this to the writer; elsewhere it is 0.
  [[nodiscard]] std::size_t unread() const;

 private:
  int descriptor_;
#ifdef _WIN32
  std::optional<std::size_t> write_piece(std::string_view text, unsigned long timeout_ms, std::error_code& failure);
  std::shared_ptr<struct background_call> pending_;
#endif
};

/// Whether standard output is a pipe whose reader has closed it.
[[nodiscard]] bool output_reader_has_left();

}  // namespace kafka::cli
