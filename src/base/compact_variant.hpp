// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <type_traits>
#include <utility>
#include <variant>

namespace kafka {

template <class... Types>
struct one_of;
template <class Types>
class compact_variant;

/// Holds a value of one of many types, like std::variant. That compiles code for each pair of its types, again in each
/// source file, which takes many seconds once there are thirty large ones. Here a file compiles only what it does with
/// the types that it names; moving and destroying are compiled once.
///
/// One source file includes compact_variant_members.hpp and instantiates the class. holds, get_if, get and visit do
/// what their namesakes do for std::variant.
template <class... Types>
class compact_variant<one_of<Types...>> {
 public:
  static constexpr std::size_t size = sizeof...(Types);
  /// The index of a type, or `size` if the type is none of ours.
  template <class Type>
  static constexpr std::size_t index_of = [] {
    std::size_t index = 0;
    (void)((std::is_same_v<Type, Types> || (++index, false)) || ...);
    return index;
  }();

  /// Holds the first type.
  compact_variant();
  compact_variant(compact_variant&& other) noexcept;
  template <class Type>
    requires(index_of<std::remove_cvref_t<Type>> < size)
  compact_variant(Type&& value) : index_(index_of<std::remove_cvref_t<Type>>) {
    std::construct_at(static_cast<std::remove_cvref_t<Type>*>(storage()), std::forward<Type>(value));
  }
  compact_variant(const compact_variant&) = delete;
  compact_variant& operator=(compact_variant&& other) noexcept;
  compact_variant& operator=(const compact_variant&) = delete;
  ~compact_variant();

  [[nodiscard]] std::size_t index() const noexcept { return index_; }
  [[nodiscard]] void* storage() noexcept { return storage_; }
  [[nodiscard]] const void* storage() const noexcept { return storage_; }

 private:
  alignas(Types...) std::byte storage_[std::max({sizeof(Types)...})];
  std::size_t index_;
};

template <class Type, class... Types>
[[nodiscard]] bool holds(const compact_variant<one_of<Types...>>& one) noexcept {
  static_assert(compact_variant<one_of<Types...>>::template index_of<Type> < sizeof...(Types));
  return one.index() == compact_variant<one_of<Types...>>::template index_of<Type>;
}

template <class Type, class... Types>
[[nodiscard]] Type* get_if(compact_variant<one_of<Types...>>* one) noexcept {
  return one && holds<Type>(*one) ? static_cast<Type*>(one->storage()) : nullptr;
}
template <class Type, class... Types>
[[nodiscard]] const Type* get_if(const compact_variant<one_of<Types...>>* one) noexcept {
  return one && holds<Type>(*one) ? static_cast<const Type*>(one->storage()) : nullptr;
}

/// Throws std::bad_variant_access if the value has another type.
template <class Type, class... Types>
[[nodiscard]] Type& get(compact_variant<one_of<Types...>>& one) {
  if (!holds<Type>(one)) throw std::bad_variant_access();
  return *static_cast<Type*>(one.storage());
}
template <class Type, class... Types>
[[nodiscard]] const Type& get(const compact_variant<one_of<Types...>>& one) {
  if (!holds<Type>(one)) throw std::bad_variant_access();
  return *static_cast<const Type*>(one.storage());
}

/// Calls the function with the value. All types give the same type of result.
template <class Function, class First, class... Types>
decltype(auto) visit(Function&& function, compact_variant<one_of<First, Types...>>& one) {
  using result = std::invoke_result_t<Function&, First&>;
  using call = result (*)(Function&, void*);
  static constexpr std::array<call, 1 + sizeof...(Types)> calls{
      [](Function& with, void* value) -> result { return with(*static_cast<First*>(value)); },
      [](Function& with, void* value) -> result { return with(*static_cast<Types*>(value)); }...};
  return calls[one.index()](function, one.storage());
}
template <class Function, class First, class... Types>
decltype(auto) visit(Function&& function, const compact_variant<one_of<First, Types...>>& one) {
  using result = std::invoke_result_t<Function&, const First&>;
  using call = result (*)(Function&, const void*);
  static constexpr std::array<call, 1 + sizeof...(Types)> calls{
      [](Function& with, const void* value) -> result { return with(*static_cast<const First*>(value)); },
      [](Function& with, const void* value) -> result { return with(*static_cast<const Types*>(value)); }...};
  return calls[one.index()](function, one.storage());
}

}  // namespace kafka
