// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka::test {

struct failed_seed {
  std::string_view family;
  std::uint64_t seed;
};

/// Add each seed that fails. They run with the default seeds.
constexpr failed_seed failed_seeds[] = {
    {"share", 1798371721844},     // a closing member releases a job on its last delivery
    {"producer", 1798410415354},  // a rejected batch without callbacks leaves a sequence gap
    {"producer", 2306},           // a record times out early after a stall
    {"processor", 891},           // partitions are lost between send_offsets and the commit
};

}  // namespace kafka::test
