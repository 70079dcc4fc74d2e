// SPDX-License-Identifier: Apache-2.0
// A field or symbol that is named like a keyword of C++ gets a trailing underscore in a program.
#pragma once

#include <string>
#include <string_view>

namespace kafka::schemas {

/// Whether `word` is in a list in which each word has a space before and after it.
[[nodiscard]] inline bool is_listed(std::string_view list, std::string_view word) {
  if (word.empty() || word.find(' ') != std::string_view::npos) return false;
  return list.find(' ' + std::string(word) + ' ') != std::string_view::npos;
}

[[nodiscard]] inline bool is_cpp_keyword(std::string_view name) {
  constexpr std::string_view keywords =
      " alignas alignof and and_eq asm auto bitand bitor bool break case catch char char16_t char32_t char8_t class"
      " co_await co_return co_yield compl concept const const_cast consteval constexpr constinit continue"
      " contract_assert decltype default delete do double dynamic_cast else enum explicit export extern false float"
      " for friend goto if inline int long mutable namespace new noexcept not not_eq nullptr operator or or_eq"
      " private protected public register reinterpret_cast requires return short signed sizeof static static_assert"
      " static_cast struct switch template this thread_local throw true try typedef typeid typename typeof union"
      " unsigned using virtual void volatile wchar_t while xor xor_eq ";
  return is_listed(keywords, name);
}

/// `class` for `class_`. Empty for a name that is not a keyword with an underscore.
[[nodiscard]] inline std::string_view keyword_in(std::string_view name) {
  if (!name.ends_with('_')) return {};
  name.remove_suffix(1);
  return is_cpp_keyword(name) ? name : std::string_view();
}

}  // namespace kafka::schemas
