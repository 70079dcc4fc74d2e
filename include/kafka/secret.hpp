// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <concepts>
#include <cstddef>
#include <memory>
#include <string_view>

#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// A password, key or token. It cannot be printed or converted to a string by accident; only reveal() returns the text.
/// Its memory is overwritten before it is freed. Like std::string, not thread-safe.
class secret {
 public:
  secret() noexcept = default;
  /// Copies the text. The caller must wipe its own copy.
  template <class Text>
    requires std::convertible_to<const Text&, std::string_view>
  secret(const Text& text) : secret(std::string_view(text), copied{}) {}
  secret(const secret& other) : secret(other.reveal(), copied{}) {}
  secret(secret&& other) noexcept;
  secret& operator=(secret other) noexcept;
  ~secret();

  /// Valid until this secret is changed or destroyed.
  [[nodiscard]] std::string_view reveal() const noexcept { return {text_.get(), size_}; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }

  /// For texts of the same length, the comparison takes the same time wherever they differ.
  friend bool operator==(const secret& left, const secret& right) noexcept { return left.equals(right); }

 private:
  struct copied {};
  secret(std::string_view text, copied);
  [[nodiscard]] bool equals(const secret& other) const noexcept;

  std::unique_ptr<char[]> text_;
  std::size_t size_ = 0;
};

}  // namespace kafka
KAFKA_END_EXPORTS
