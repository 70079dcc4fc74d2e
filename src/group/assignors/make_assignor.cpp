// SPDX-License-Identifier: Apache-2.0
#include <kafka/assignor.hpp>

#include "group/assignors/assignor_kind.hpp"
#include "group/assignors/range.hpp"
#include "group/assignors/round_robin.hpp"
#include "group/assignors/sticky.hpp"

namespace kafka {

std::shared_ptr<assignor> make_assignor(std::string_view name) {
  switch (group::assignor_kind_of(name)) {
    case group::assignor_kind::range:
      return std::make_shared<group::range_assignor>();
    case group::assignor_kind::round_robin:
      return std::make_shared<group::round_robin_assignor>();
    case group::assignor_kind::sticky:
      return std::make_shared<group::sticky_assignor>();
    case group::assignor_kind::cooperative_sticky:
      return std::make_shared<group::cooperative_sticky_assignor>();
    case group::assignor_kind::unknown:
      break;
  }
  return nullptr;
}

}  // namespace kafka
