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

namespace variant_detail {

struct lifetime {
  void (*move)(void* to, void* from) noexcept;
  void (*destroy)(void* value) noexcept;
};

template <class Type>
void move(void* to, void* from) noexcept {
  std::construct_at(static_cast<Type*>(to), std::move(*static_cast<Type*>(from)));
}
template <class Type>
void destroy(void* value) noexcept {
  std::destroy_at(static_cast<Type*>(value));
}
template <class Type>
inline constexpr lifetime lifetime_of{move<Type>, destroy<Type>};

template <class First, class...>
struct first_of {
  using type = First;
};

}  // namespace variant_detail

/// Holds a value of one of many types, like std::variant. That compiles code for each pair of its types, again in each
/// source file, which takes many seconds once there are thirty large ones. Here a file compiles only what it does with
/// the types that it names, and a program contains the code to move and destroy only the types that it stores.
///
/// holds, get_if, get and visit do what their namesakes do for std::variant.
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
  compact_variant() : lifetime_(&variant_detail::lifetime_of<first>) {
    std::construct_at(static_cast<first*>(storage()));
  }
  compact_variant(compact_variant&& other) noexcept { move_from(other); }
  template <class Type>
    requires(index_of<std::remove_cvref_t<Type>> < size)
  compact_variant(Type&& value)
      : index_(index_of<std::remove_cvref_t<Type>>),
        lifetime_(&variant_detail::lifetime_of<std::remove_cvref_t<Type>>) {
    std::construct_at(static_cast<std::remove_cvref_t<Type>*>(storage()), std::forward<Type>(value));
  }
  compact_variant(const compact_variant&) = delete;
  compact_variant& operator=(compact_variant&& other) noexcept {
    if (this != &other) {
      lifetime_->destroy(storage());
      move_from(other);
    }
    return *this;
  }
  compact_variant& operator=(const compact_variant&) = delete;
  ~compact_variant() { lifetime_->destroy(storage()); }

  [[nodiscard]] std::size_t index() const noexcept { return index_; }
  [[nodiscard]] void* storage() noexcept { return storage_; }
  [[nodiscard]] const void* storage() const noexcept { return storage_; }

 private:
  using first = typename variant_detail::first_of<Types...>::type;

  void move_from(compact_variant& other) noexcept {
    index_ = other.index_;
    lifetime_ = other.lifetime_;
    lifetime_->move(storage(), other.storage());
  }

  alignas(Types...) std::byte storage_[std::max({sizeof(Types)...})];
  std::size_t index_ = 0;
  const variant_detail::lifetime* lifetime_ = nullptr;
};

/// Declare aliases of a compact_variant with this, which completes the class first. If an alias is declared before
/// that, gcc 12 forgets that a struct with such a member provides storage for other types. It may then reorder a write
/// to the whole struct with a write to the value.
template <class Types>
  requires(sizeof(compact_variant<Types>) > 0)
using variant_of = compact_variant<Types>;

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
