// SPDX-License-Identifier: Apache-2.0
// Finds the type_shape of a C++ type. For internal use by the serdes of Avro and JSON.
#pragma once

#include <boost/version.hpp>
#if BOOST_VERSION < 107700
#error "avro_serde and json_serde need Boost.Describe, which is in Boost 1.77 and newer"
#endif

#include <array>
#include <boost/current_function.hpp>
#include <boost/describe/bases.hpp>
#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/describe/enumerators.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <ratio>
#include <string>
#include <string_view>
#include <type_traits>
#include <variant>
#include <vector>

#include <kafka/decimal.hpp>
#include <kafka/language.hpp>
#include <kafka/type_shape.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::client::described {

template <class T, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool is_a<Template<Arguments...>, Template> = true;

template <class T, class... Each>
concept one_of = (std::same_as<T, Each> || ...);
template <class T>
concept byte = one_of<T, std::uint8_t, std::byte>;
template <class T>
concept integer = std::integral<T> && sizeof(T) <= 8 && !one_of<T, bool, char, wchar_t, char8_t, char16_t, char32_t>;
template <class T>
concept fillable = std::is_default_constructible_v<T> && !std::is_const_v<T>;
template <class T>
concept time_unit = is_a<T, std::chrono::duration> && std::signed_integral<typename T::rep> &&
                    std::ratio_divide<typename T::period, std::nano>::den == 1;
template <class T>
concept instant = is_a<T, std::chrono::time_point> && time_unit<typename T::duration> &&
                  one_of<typename T::clock, std::chrono::system_clock, std::chrono::local_t>;
template <class T>
concept string_map = std::same_as<typename T::key_type, std::string> && fillable<typename T::mapped_type> &&
                     requires(T& map) { map.try_emplace(map.end(), std::string()); };
template <class T>
concept nullable = (is_a<T, std::optional> && fillable<typename T::value_type>) ||
                   (std::same_as<T, std::unique_ptr<typename T::element_type>> && fillable<typename T::element_type>);
template <class T>
using members_of =
    boost::describe::describe_members<T, boost::describe::mod_any_access | boost::describe::mod_inherited>;

template <class T>
const char* signature_with() {
  return BOOST_CURRENT_FUNCTION;
}

template <class T>
void describe(type_shape& out);

template <class T>
concept has_schema_names = requires { schema_names_of(std::type_identity<T>()); };
template <class T>
concept carries_avro_schema = requires { avro_schema_of(std::type_identity<T>()); };

/// Those of a derived struct come before those of its bases.
template <class T>
void add_member_names(std::vector<registry::schema_names::member>& out) {
  if constexpr (has_schema_names<T>) {
    const registry::schema_names given = schema_names_of(std::type_identity<T>());
    out.insert(out.end(), given.members.begin(), given.members.end());
  }
  if constexpr (std::is_class_v<T>) {
    using bases = boost::describe::describe_bases<T, boost::describe::mod_any_access>;
    boost::mp11::mp_for_each<bases>([&out]<class Base>(Base) { add_member_names<typename Base::type>(out); });
  }
}

template <class T>
void describe_named(type_shape& out) {
  out.name = signature_with<T>();
  if constexpr (has_schema_names<T>) out.given_names.type = schema_names_of(std::type_identity<T>()).type;
  add_member_names<T>(out.given_names.members);
}

template <class T, template <class...> class List, class... Member>
void describe_record(type_shape& out, List<Member...> /*members*/) {
  // offsetof takes no pointers to members.
  [[maybe_unused]] const auto probe = std::make_unique<T>();
  out.parts = {{describe<std::remove_reference_t<decltype((*probe).*Member::pointer)>>, Member::name,
                reinterpret_cast<const char*>(std::addressof((*probe).*Member::pointer)) -
                    reinterpret_cast<const char*>(probe.get())}...};
}

template <template <class...> class List, class... Enumerator>
void describe_enum(type_shape& out, List<Enumerator...> /*enumerators*/) {
  out.parts = {{nullptr, Enumerator::name, static_cast<std::int64_t>(Enumerator::value)}...};
}

template <class... Each>
void describe_variant(type_shape& out, std::type_identity<std::variant<Each...>> /*type*/) {
  using variant = std::variant<Each...>;
  out.parts = {{describe<Each>}...};
  if constexpr ((fillable<Each> && ...)) {
    out.prepare = [](void* value, std::size_t index) {
      return boost::mp11::mp_with_index<sizeof...(Each)>(index, [value](auto at) -> void* {
        return std::addressof(static_cast<variant*>(value)->template emplace<decltype(at)::value>());
      });
    };
  }
  out.inspect = [](const void* value, std::size_t& index) -> const void* {
    index = static_cast<const variant*>(value)->index();
    if (index == std::variant_npos) return nullptr;
    return boost::mp11::mp_with_index<sizeof...(Each)>(index, [value](auto at) -> const void* {
      return std::get_if<decltype(at)::value>(static_cast<const variant*>(value));
    });
  };
}

template <class T>
void describe_nullable(type_shape& out) {
  using item = std::remove_reference_t<decltype(*std::declval<T&>())>;
  out.is_optional = true;
  out.parts = {{describe<std::monostate>}, {describe<item>}};
  out.prepare = [](void* value, std::size_t index) -> void* {
    T& holder = *static_cast<T*>(value);
    if (index == 0) {
      holder.reset();
    } else if constexpr (is_a<T, std::optional>) {
      holder.emplace();
    } else {
      holder = std::make_unique<item>();
    }
    return holder ? std::addressof(*holder) : value;
  };
  out.inspect = [](const void* value, std::size_t& index) -> const void* {
    const T& holder = *static_cast<const T*>(value);
    index = holder ? 1 : 0;
    return holder ? std::addressof(*holder) : value;
  };
}

template <class T>
void describe_vector(type_shape& out) {
  out.parts = {{describe<typename T::value_type>}};
  if constexpr (!std::same_as<T, std::vector<bool>>) {
    out.prepare = [](void* value, std::size_t size) -> void* {
      static_cast<T*>(value)->resize(size);
      return static_cast<T*>(value)->data();
    };
    out.inspect = [](const void* value, std::size_t& size) -> const void* {
      size = static_cast<const T*>(value)->size();
      return static_cast<const T*>(value)->data();
    };
  }
}

template <class T>
void describe_map(type_shape& out) {
  out.parts = {{describe<typename T::mapped_type>}};
  out.prepare = [](void* value, std::size_t /*size*/) {
    static_cast<T*>(value)->clear();
    return value;
  };
  out.inspect = [](const void* value, std::size_t& size) {
    size = static_cast<const T*>(value)->size();
    return value;
  };
  out.insert = [](void* value, std::string_view key) -> void* {
    T& map = *static_cast<T*>(value);
    return std::addressof(map.try_emplace(map.end(), std::string(key))->second);
  };
  out.visit = [](const void* value, type_shape::entry_visitor visitor, void* context) {
    for (const auto& [key, item] : *static_cast<const T*>(value)) {
      if (!visitor(context, key, std::addressof(item))) return;
    }
  };
}

template <class T>
constexpr std::optional<type_shape::kind> kind_of() {
  using enum type_shape::kind;
  if constexpr (!fillable<T>) return std::nullopt;
  if constexpr (std::same_as<T, std::monostate>) return null;
  if constexpr (std::same_as<T, bool>) return boolean;
  if constexpr (described::integer<T>) return type_shape::kind::integer;
  if constexpr (one_of<T, float, double>) return std::same_as<T, float> ? float32 : float64;
  if constexpr (std::same_as<T, kafka::decimal>) return type_shape::kind::decimal;
  if constexpr (std::same_as<T, kafka::uuid>) return type_shape::kind::uuid;
  if constexpr (std::same_as<T, std::string>) return string;
  if constexpr (time_unit<T>) return type_shape::kind::time;
  if constexpr (instant<T>) {
    if (std::ratio_equal_v<typename T::period, std::chrono::days::period>) return date;
    return std::same_as<typename T::clock, std::chrono::local_t> ? local_timestamp : timestamp;
  }
  if constexpr (is_a<T, std::vector>) {
    using item = typename T::value_type;
    if (fillable<item>) return described::byte<item> ? bytes : array;
  }
  if constexpr (requires { requires std::same_as<T, std::array<typename T::value_type, sizeof(T)>>; }) {
    if (described::byte<typename T::value_type>) return fixed;
  }
  if constexpr (string_map<T>) return map;
  if constexpr (nullable<T> || is_a<T, std::variant>) return choice;
  if constexpr (requires { typename boost::describe::describe_enumerators<T>; }) return enumeration;
  if constexpr (requires { typename boost::describe::describe_members<T, boost::describe::mod_public>; }) {
    if (!std::is_union_v<T>) return record;
  }
  return std::nullopt;
}

template <class T>
void describe(type_shape& out) {
  using kind = type_shape::kind;
  constexpr bool is_mapped = kind_of<T>().has_value();
  static_assert(is_mapped,
                "This type has no form in Avro or JSON. Describe a struct with BOOST_DESCRIBE_STRUCT and an enum with "
                "BOOST_DESCRIBE_ENUM, in their own namespace. Each type needs a default constructor, and must not be "
                "const. docs/schemas.md lists the other types.");
  constexpr kind is = kind_of<T>().value_or(kind::null);
  out.is = is;
  out.size = sizeof(T);
  out.is_signed = !std::is_unsigned_v<T>;
  if constexpr (time_unit<T> || instant<T>) out.tick = std::ratio_divide<typename T::period, std::nano>::num;
  if constexpr (is == kind::record || is == kind::enumeration) describe_named<T>(out);
  if constexpr (is == kind::record) describe_record<T>(out, members_of<T>());
  if constexpr (is == kind::enumeration) {
    out.is_signed = std::is_signed_v<std::underlying_type_t<T>>;
    describe_enum(out, boost::describe::describe_enumerators<T>());
  }
  if constexpr (is == kind::array || is == kind::bytes) describe_vector<T>(out);
  if constexpr (is == kind::map) describe_map<T>(out);
  if constexpr (is == kind::choice && nullable<T>) describe_nullable<T>(out);
  if constexpr (is == kind::choice && !nullable<T>) describe_variant(out, std::type_identity<T>());
}

/// Not a part of `describe`, which must be the same in a file that knows T only as a member of another type.
template <class T>
serde_format avro_format_of(const registry::serde_config& settings) {
  std::optional<registry::carried_schema> carried;
  if constexpr (carries_avro_schema<T>) carried = avro_schema_of(std::type_identity<T>());
  return avro_format(describe<T>, settings, carried);
}

}  // namespace kafka::client::described
KAFKA_END_EXPORTS
