// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <initializer_list>
#include <new>
#include <type_traits>
#include <utility>

namespace kafka {

namespace vector_detail {

/// Owns the memory of a vector, but not its elements. It is compiled once for all types.
class storage {
 public:
  storage() noexcept = default;
  storage(storage&& other) noexcept
      : data_(std::exchange(other.data_, nullptr)),
        size_(std::exchange(other.size_, 0)),
        capacity_(std::exchange(other.capacity_, 0)) {}
  storage(const storage&) = delete;
  storage& operator=(storage&&) = delete;
  storage& operator=(const storage&) = delete;
  ~storage() {
    if (data_) ::operator delete(data_);
  }

  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }

 protected:
  /// There must be no memory yet. Throws std::bad_alloc.
  void allocate(std::size_t capacity, std::size_t element_size);
  void swap(storage& other) noexcept {
    std::swap(data_, other.data_);
    std::swap(size_, other.size_);
    std::swap(capacity_, other.capacity_);
  }
  /// Throws std::out_of_range unless there is such an element.
  void check_index(std::size_t index) const;

  void* data_ = nullptr;
  std::size_t size_ = 0;
  std::size_t capacity_ = 0;
};

}  // namespace vector_detail

/// The usual part of std::vector, with the same meaning. For std::vector, gcc compiles some sixty functions for each
/// type of element, in each source file, and messages alone have nearly two hundred such types. This needs about ten.
/// Moving an element must not throw.
template <class T>
class compact_vector : public vector_detail::storage {
 public:
  using value_type = T;

  compact_vector() noexcept = default;
  // The constructors delegate, so that the destructor runs if an element's constructor throws.
  explicit compact_vector(std::size_t count) : compact_vector() { resize(count); }
  compact_vector(std::initializer_list<T> elements) : compact_vector() { copy_from(elements.begin(), elements.size()); }
  compact_vector(const compact_vector& other) : compact_vector() { copy_from(other.data(), other.size_); }
  compact_vector(compact_vector&& other) noexcept = default;
  compact_vector& operator=(const compact_vector& other) {
    if (this != &other) *this = compact_vector(other);
    return *this;
  }
  compact_vector& operator=(compact_vector&& other) noexcept {
    // `other` may be part of one of the old elements.
    compact_vector taken(std::move(other));
    swap(taken);
    return *this;
  }
  ~compact_vector() { clear(); }

  [[nodiscard]] T* data() noexcept { return static_cast<T*>(data_); }
  [[nodiscard]] const T* data() const noexcept { return static_cast<const T*>(data_); }
  [[nodiscard]] T* begin() noexcept { return static_cast<T*>(data_); }
  [[nodiscard]] const T* begin() const noexcept { return static_cast<const T*>(data_); }
  [[nodiscard]] T* end() noexcept { return begin() + size_; }
  [[nodiscard]] const T* end() const noexcept { return begin() + size_; }
  [[nodiscard]] T& operator[](std::size_t index) noexcept { return begin()[index]; }
  [[nodiscard]] const T& operator[](std::size_t index) const noexcept { return begin()[index]; }
  [[nodiscard]] T& front() noexcept { return *begin(); }
  [[nodiscard]] const T& front() const noexcept { return *begin(); }
  [[nodiscard]] T& back() noexcept { return begin()[size_ - 1]; }
  [[nodiscard]] const T& back() const noexcept { return begin()[size_ - 1]; }
  [[nodiscard]] T& at(std::size_t index) {
    check_index(index);
    return begin()[index];
  }
  [[nodiscard]] const T& at(std::size_t index) const {
    check_index(index);
    return begin()[index];
  }

  template <class... Arguments>
  T& emplace_back(Arguments&&... arguments) {
    if (size_ < capacity_) {
      T* const made = ::new (begin() + size_) T(std::forward<Arguments>(arguments)...);
      ++size_;
      return *made;
    }
    // The arguments may refer to an element, so the new one is made before the others move.
    compact_vector larger;
    larger.allocate(size_ == 0 ? 1 : 2 * size_, sizeof(T));
    T* const made = ::new (larger.begin() + size_) T(std::forward<Arguments>(arguments)...);
    move_into(larger);
    ++size_;
    return *made;
  }
  void push_back(const T& element) { emplace_back(element); }
  void push_back(T&& element) { emplace_back(std::move(element)); }
  T* insert(const T* before, T element) {
    const auto index = static_cast<std::size_t>(before - begin());
    emplace_back(std::move(element));
    for (std::size_t at = size_ - 1; at > index; --at) std::swap(begin()[at], begin()[at - 1]);
    return begin() + index;
  }

  void reserve(std::size_t capacity) {
    if (capacity <= capacity_) return;
    compact_vector larger;
    larger.allocate(capacity, sizeof(T));
    move_into(larger);
  }
  void resize(std::size_t count) {
    while (size_ > count) begin()[--size_].~T();
    reserve(count);
    while (size_ < count) emplace_back();
  }
  void clear() noexcept {
    for (T *one = begin(), *last = one + size_; one != last; ++one) one->~T();
    size_ = 0;
  }

  template <class Predicate>
  friend void erase_if(compact_vector& from, Predicate is_unwanted) {
    std::size_t kept = 0;
    for (T& one : from) {
      if (is_unwanted(one)) continue;
      if (&one != &from[kept]) from[kept] = std::move(one);
      ++kept;
    }
    from.resize(kept);
  }

  friend bool operator==(const compact_vector& left, const compact_vector& right) {
    if (left.size_ != right.size_) return false;
    for (std::size_t index = 0; index < left.size_; ++index) {
      if (!(left[index] == right[index])) return false;
    }
    return true;
  }

 private:
  /// Moves the elements to the memory of `larger`, and swaps with it.
  void move_into(compact_vector& larger) noexcept {
    static_assert(std::is_nothrow_move_constructible_v<T> && alignof(T) <= __STDCPP_DEFAULT_NEW_ALIGNMENT__);
    T* to = larger.begin();
    for (T *one = begin(), *last = one + size_; one != last; ++one) ::new (to++) T(std::move(*one));
    larger.size_ = size_;
    swap(larger);
  }
  /// There must be no elements yet.
  void copy_from(const T* first, std::size_t count) {
    reserve(count);
    for (; size_ < count; ++size_) ::new (begin() + size_) T(first[size_]);
  }
};

}  // namespace kafka
