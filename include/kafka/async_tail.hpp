// SPDX-License-Identifier: Apache-2.0
// How the asynchronous clients take the optional arguments at the end of a call. For internal use by these clients.
#pragma once

#include <boost/asio/use_awaitable.hpp>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <tuple>
#include <type_traits>
#include <utility>

#include <kafka/error.hpp>
#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::client {

/// The type of an optional argument that a call leaves out, or writes as `{}`.
struct omitted {};

/// What an optional argument is. Timeout, failure and token are in the order in which a call takes them.
enum class argument_kind : std::uint8_t { omitted, timeout, failure, token, wrong };

/// `Argument` is as deduced for a forwarding reference.
template <class Argument>
constexpr argument_kind kind_of_argument() {
  using type = std::remove_cvref_t<Argument>;
  if (std::same_as<type, omitted>) return argument_kind::omitted;
  if (std::convertible_to<Argument, std::chrono::milliseconds>) return argument_kind::timeout;
  if (std::convertible_to<Argument, error&> || std::convertible_to<Argument, error*>) return argument_kind::failure;
  // Anything can be a token, but these were meant as something else, and deserve the message that says so.
  const bool is_like_timeout = std::is_arithmetic_v<type> || requires { typename type::period; };
  const bool is_like_failure = std::same_as<type, error> || std::same_as<type, const error*>;
  return is_like_timeout || is_like_failure ? argument_kind::wrong : argument_kind::token;
}

/// Whether each kind appears at most once and in its order, and none before `first`.
constexpr bool are_in_order(argument_kind first, std::initializer_list<argument_kind> kinds) {
  argument_kind previous = argument_kind::omitted;
  for (const argument_kind kind : kinds) {
    if (kind == argument_kind::omitted) continue;
    if (kind < first || kind <= previous || kind == argument_kind::wrong) return false;
    previous = kind;
  }
  return true;
}

/// Sorts the last arguments of a call by their types. Refers to the token, and so must not outlive the call.
///
/// An operation declares one parameter for each optional argument, and not a pack, because a pack cannot take `{}`.
/// The default of such a template parameter says what `{}` is there: std::chrono::milliseconds makes it zero.
/// The operation's explicit template arguments go to `Named`; the last is the token's type if the call has no token.
template <argument_kind First, class A, class B, class C, class... Named>
class call_tail {
  static constexpr bool fits =
      are_in_order(First, {kind_of_argument<A>(), kind_of_argument<B>(), kind_of_argument<C>()});
  // Named, because compilers quote the condition.
  static constexpr bool fits_timed_call = fits || First != argument_kind::timeout;
  static constexpr bool fits_untimed_call = fits || First != argument_kind::failure;
  static_assert(fits_timed_call,
                "After its operands, this call takes [timeout], [error], [token], in this order: a std::chrono "
                "duration of milliseconds or longer units, a kafka::error variable that is not const, and a completion "
                "token.");
  static_assert(fits_untimed_call,
                "After its operands, this call takes [error], [token], in this order: a kafka::error variable that is "
                "not const, and a completion token. It takes no timeout.");

  template <class Argument, class Otherwise>
  using token_or = std::conditional_t<kind_of_argument<Argument>() == argument_kind::token, Argument, Otherwise>;
  using given_token = token_or<C, token_or<B, token_or<A, void>>>;
  using default_token = std::tuple_element_t<sizeof...(Named), std::tuple<boost::asio::use_awaitable_t<>, Named...>>;

 public:
  call_tail(std::chrono::milliseconds default_timeout, A& first, B& second, C& third) : timeout_(default_timeout) {
    take<A>(first);
    take<B>(second);
    take<C>(third);
  }
  call_tail(A& first, B& second) {
    take<A>(first);
    take<B>(second);
  }

  [[nodiscard]] std::chrono::milliseconds timeout() const noexcept { return timeout_; }
  /// Null if the caller wants only the code.
  [[nodiscard]] error* failure() const noexcept { return failure_; }
  /// The caller's token, as if forwarded, or the default one.
  [[nodiscard]] decltype(auto) token() const {
    if constexpr (std::is_void_v<given_token>) {
      return std::remove_cvref_t<default_token>{};
    } else {
      return std::forward<given_token>(*token_);
    }
  }

 private:
  template <class Argument>
  void take([[maybe_unused]] Argument& argument) {
    if constexpr (std::same_as<Argument, given_token>) {
      token_ = std::addressof(argument);
    } else if constexpr (kind_of_argument<Argument>() == argument_kind::timeout) {
      timeout_ = std::forward<Argument>(argument);
    } else if constexpr (std::convertible_to<Argument, error&>) {
      failure_ = &static_cast<error&>(argument);
    } else if constexpr (std::convertible_to<Argument, error*>) {
      failure_ = argument;
    }
  }

  std::chrono::milliseconds timeout_ = {};
  error* failure_ = nullptr;
  std::remove_reference_t<given_token>* token_ = nullptr;
};

/// `[timeout], [error], [token]`
template <class A, class B, class C, class... Named>
using timed_tail = call_tail<argument_kind::timeout, A, B, C, Named...>;
/// `[error], [token]`
template <class A, class B, class... Named>
using untimed_tail = call_tail<argument_kind::failure, A, B, omitted, Named...>;

}  // namespace kafka::client
KAFKA_END_EXPORTS
