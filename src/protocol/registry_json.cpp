// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>

#include "protocol/messages/all.hpp"
#include "protocol/printer.hpp"
#include "protocol/registry.hpp"

namespace kafka::protocol {

namespace {

using json_printer = std::string (*)(const void* message, std::int16_t version);

template <class M>
std::string print(const void* message, std::int16_t version) {
  return to_json(*static_cast<const M*>(message), version);
}

/// In the order of all_messages().
template <class... Requests, class... Others>
constexpr auto make_printers(message_list<Requests...>, message_list<Others...>) noexcept {
  return std::array<json_printer, 2 * sizeof...(Requests) + sizeof...(Others)>{
      &print<Requests>..., &print<typename Requests::response>..., &print<Others>...};
}

}  // namespace

std::string any_message::to_json(std::int16_t version) const {
  static constexpr auto printers = make_printers(all_requests{}, other_messages{});
  const auto types = all_messages();
  const auto index = std::find(types.begin(), types.end(), type_) - types.begin();
  return printers.at(static_cast<std::size_t>(index))(message_.get(), version);
}

}  // namespace kafka::protocol
