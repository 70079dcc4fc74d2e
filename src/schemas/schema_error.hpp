// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace kafka::schemas {

/// A schema is invalid, or a value does not fit its schema.
class schema_error : public std::runtime_error {
 public:
  /// `problem` is the same for all values that have the same fault. `detail` is about this one.
  explicit schema_error(const std::string& problem, const std::string& detail = {})
      : std::runtime_error(detail.empty() ? problem : problem + ": " + detail), problem_size_(problem.size()) {}

  [[nodiscard]] std::string_view problem() const noexcept { return {what(), problem_size_}; }

 private:
  std::size_t problem_size_;
};

/// Where a part of a JSON value is, for errors: `items[2].price`.
class field_path {
 public:
  /// Extends the path for as long as it exists.
  class step {
   public:
    step(field_path& of, std::string_view member) : text_(of.text_), size_(text_.size()) {
      text_.append(size_ == 0 ? "" : ".").append(member);
    }
    step(field_path& of, std::size_t index) : text_(of.text_), size_(text_.size()) {
      text_.append("[").append(std::to_string(index)).append("]");
    }
    step(const step&) = delete;
    step& operator=(const step&) = delete;
    ~step() { text_.resize(size_); }

   private:
    std::string& text_;
    std::size_t size_;
  };

  /// `field items[2].price: PROBLEM`, or the problem alone for the whole value.
  [[nodiscard]] std::string describe(const std::string& problem) const {
    return text_.empty() ? problem : "field " + text_ + ": " + problem;
  }

 private:
  std::string text_;
};

}  // namespace kafka::schemas
