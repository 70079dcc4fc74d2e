// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/core/demangle.hpp>
#include <string>
#include <typeinfo>

namespace kafka::system {

/// The name of the type of the exception that is being handled; empty if the runtime does not tell. Needs no RTTI.
[[nodiscard]] inline std::string current_exception_type() {
#if __has_include(<cxxabi.h>)  // which Boost has then included
  if (const std::type_info* const type = abi::__cxa_current_exception_type())
    return boost::core::demangle(type->name());
#endif
  return {};
}

}  // namespace kafka::system
